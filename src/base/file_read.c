/* file_read.c -- lists directories, examines paths and reads whole files.
 *
 * It is separate from file_write.c so that the client library does not link the code that sets permissions. */
#include "base/file.h"

#include <stdlib.h>
#include <string.h>
#include <apr_file_io.h>
#include <apr_strings.h>
#include <apr_tables.h>

#include "base/file_in_use.h"
#include "base/file_readers.h"
#include "base/text.h"

apr_status_t zk_dir_list(const char *const **names, const char *dir, apr_pool_t *pool, zk_note_t *note)
{
    apr_array_header_t *list = apr_array_make(pool, 16, sizeof(const char *));
    apr_dir_t *handle = NULL;
    apr_finfo_t entry;
    apr_status_t rv = apr_dir_open(&handle, dir, pool);

    if (rv == APR_SUCCESS) {
        while ((rv = apr_dir_read(&entry, APR_FINFO_NAME, handle)) == APR_SUCCESS || rv == APR_INCOMPLETE)
            if (strcmp(entry.name, ".") != 0 && strcmp(entry.name, "..") != 0)
                APR_ARRAY_PUSH(list, const char *) = apr_pstrdup(pool, entry.name);
        (void)apr_dir_close(handle);
        rv = APR_STATUS_IS_ENOENT(rv) ? APR_SUCCESS : rv; /* the end of the entries */
    }
    if (rv != APR_SUCCESS)
        apr_array_clear(list);
    qsort(list->elts, (size_t)list->nelts, sizeof(const char *), zk_text_compare_items);
    APR_ARRAY_PUSH(list, const char *) = NULL;
    *names = (const char *const *)(void *)list->elts;
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot list directory '%s'", dir);
}

/* Read at most LIMIT bytes of FILE; *TEXT has space for one more than it gets, unless that is LIMIT.  The reported size
 * only saves memory: pipes have none, and a file may grow. */
static apr_status_t read_up_to(char **text, size_t *size, apr_file_t *file, size_t limit, apr_pool_t *pool)
{
    apr_finfo_t info;
    bool is_small = apr_file_info_get(&info, APR_FINFO_SIZE, file) == APR_SUCCESS && info.size < (apr_off_t)limit;
    size_t first = is_small ? (size_t)info.size + 1 : limit;
    size_t more = 0;
    apr_status_t rv;

    *text = apr_palloc(pool, first);
    rv = apr_file_read_full(file, *text, first, size);
    if (rv == APR_SUCCESS && first < limit) {
        *text = memcpy(apr_palloc(pool, limit), *text, first);
        rv = apr_file_read_full(file, *text + first, limit - first, &more);
        *size += more;
    }
    return APR_STATUS_IS_EOF(rv) ? APR_SUCCESS : rv;
}

apr_status_t zk_file_read(char **text, size_t *size, const char *path, size_t bytes_max, apr_pool_t *pool,
                          zk_note_t *note)
{
    apr_file_t *file = NULL;
    size_t length = 0;
    zk_file_reader_t *reader = zk_file_readers_add(path, ZK_FILE_USE_SHORT_READ, pool);
    apr_status_t rv = zk_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, pool);

    if (rv == APR_SUCCESS) {
        rv = read_up_to(text, &length, file, bytes_max + 1, pool);
        (void)apr_file_close(file);
    }
    zk_file_readers_remove(reader);
    if (rv != APR_SUCCESS) {
        zk_note(note, rv, "cannot read '%s'", path);
        *text = apr_palloc(pool, 1);
        length = 0;
    } else if (length > bytes_max) {
        rv = zk_note(note, ZK_E_TOO_LARGE, "'%s' has more than %" PRIu64 " bytes", path, (uint64_t)bytes_max);
        length = bytes_max;
    }
    (*text)[length] = '\0';
    if (size != NULL)
        *size = length;
    return rv;
}

apr_status_t zk_file_find(const char *path, apr_pool_t *scratch, zk_note_t *note)
{
    apr_finfo_t info;
    apr_status_t rv = apr_stat(&info, path, APR_FINFO_TYPE, scratch);

    if (rv == APR_SUCCESS || rv == APR_INCOMPLETE)
        return APR_SUCCESS;
    return APR_STATUS_IS_ENOENT(rv) ? rv : zk_note(note, rv, "cannot look at '%s'", path);
}

bool zk_file_exists(const char *path, apr_pool_t *scratch)
{
    return zk_file_find(path, scratch, NULL) == APR_SUCCESS;
}

static bool has_type(const char *path, apr_filetype_e type, apr_pool_t *scratch)
{
    apr_finfo_t info;
    apr_status_t rv = apr_stat(&info, path, APR_FINFO_TYPE, scratch);

    return (rv == APR_SUCCESS || rv == APR_INCOMPLETE) && info.filetype == type;
}

bool zk_file_is_dir(const char *path, apr_pool_t *scratch)
{
    return has_type(path, APR_DIR, scratch);
}

bool zk_file_is_regular(const char *path, apr_pool_t *scratch)
{
    return has_type(path, APR_REG, scratch);
}

bool zk_file_is_same(const char *a, const char *b, apr_pool_t *scratch)
{
    apr_finfo_t of_a, of_b;

    if (strcmp(a, b) == 0)
        return true;
    return apr_stat(&of_a, a, APR_FINFO_IDENT, scratch) == APR_SUCCESS &&
           apr_stat(&of_b, b, APR_FINFO_IDENT, scratch) == APR_SUCCESS && of_a.device == of_b.device &&
           of_a.inode == of_b.inode;
}

int64_t zk_file_size(const char *path, apr_pool_t *scratch)
{
    apr_finfo_t info;

    return apr_stat(&info, path, APR_FINFO_SIZE, scratch) == APR_SUCCESS ? info.size : 0;
}

const char *zk_file_absolute(const char *dir, const char *path, apr_pool_t *pool)
{
    char *merged = NULL;

    return apr_filepath_merge(&merged, dir, path, APR_FILEPATH_NATIVE, pool) == APR_SUCCESS ? merged : path;
}
