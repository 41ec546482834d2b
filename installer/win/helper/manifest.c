/* manifest.c -- reads, writes and searches the manifest; see manifest.h. */
#include "manifest.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/hex.h"
#include "base/plat.h"

enum { DIGEST_CHARS = 64, FILE_BYTES_MAX = 256 * 1024 * 1024 };

apr_status_t manifest_load(char **bytes, apr_size_t *size, const char *path, apr_pool_t *pool,
                           zk_note_t *note)
{
    apr_file_t *file;
    apr_finfo_t info;
    apr_status_t rv =
        apr_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, APR_FPROT_OS_DEFAULT, pool);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot open '%s'", path);
    rv = apr_file_info_get(&info, APR_FINFO_SIZE, file);
    if (rv == APR_SUCCESS && info.size > FILE_BYTES_MAX)
        rv = ZK_E_TOO_LARGE;
    if (rv == APR_SUCCESS) {
        *size = (apr_size_t)info.size;
        *bytes = apr_palloc(pool, *size + 1);
        (*bytes)[*size] = '\0';
        rv = apr_file_read_full(file, *bytes, *size, NULL);
    }
    apr_file_close(file);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot read '%s'", path);
}

apr_status_t manifest_digest(const char **digest, const char *path, apr_pool_t *pool,
                             zk_note_t *note)
{
    uint8_t binary[PLAT_DIGEST_BYTES_MAX];
    apr_size_t size = 0;
    size_t length = 0;
    apr_pool_t *scratch;
    apr_status_t rv;
    char *text;
    char *bytes;

    apr_pool_create_ex(&scratch, pool, zk_pool_abort, NULL);
    rv = manifest_load(&bytes, &size, path, scratch, note);
    if (rv == APR_SUCCESS) {
        rv = plat_digest_kind(PLAT_DIGEST_SHA256, bytes, size, binary, &length);
        if (rv != APR_SUCCESS)
            zk_note(note, rv, "cannot digest '%s'", path);
    }
    apr_pool_destroy(scratch);
    if (rv != APR_SUCCESS)
        return rv;
    text = apr_pcalloc(pool, DIGEST_CHARS + 1);
    zk_hex_write(text, binary, length);
    *digest = text;
    return APR_SUCCESS;
}

/* Whether PATH stays below the folder that it is relative to. */
static bool is_inside(const char *path)
{
    return *path != '\0' && *path != '/' && strpbrk(path, "\\:") == NULL &&
           strstr(path, "..") == NULL;
}

apr_status_t manifest_read(apr_array_header_t **entries, const char *path, apr_pool_t *pool,
                           zk_note_t *note)
{
    apr_size_t size = 0;
    apr_status_t rv;
    char *state;
    char *text;
    char *line;

    *entries = apr_array_make(pool, 32, sizeof(manifest_entry_t));
    rv = manifest_load(&text, &size, path, pool, note);
    if (APR_STATUS_IS_ENOENT(rv) || APR_STATUS_IS_ENOTDIR(rv))
        return APR_SUCCESS;
    if (rv != APR_SUCCESS)
        return rv;
    for (line = apr_strtok(text, "\r\n", &state); line != NULL;
         line = apr_strtok(NULL, "\r\n", &state)) {
        if (*line == '#')
            continue;
        if (strspn(line, "0123456789abcdef") != DIGEST_CHARS || line[DIGEST_CHARS] != ' ' ||
            line[DIGEST_CHARS + 1] != ' ' || !is_inside(line + DIGEST_CHARS + 2))
            return zk_note(note, ZK_E_MALFORMED, "'%s' has a line that names no file: '%s'", path,
                           line);
        manifest_add(*entries, line + DIGEST_CHARS + 2, apr_pstrndup(pool, line, DIGEST_CHARS));
    }
    return APR_SUCCESS;
}

apr_status_t manifest_write(const char *path, const apr_array_header_t *entries,
                            apr_pool_t *scratch, zk_note_t *note)
{
    const char *temp = apr_pstrcat(scratch, path, ".tmp", NULL);
    apr_status_t closed;
    apr_file_t *file;
    apr_status_t rv;
    int i;

    rv = apr_file_open(&file, temp,
                       APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_TRUNCATE | APR_FOPEN_BINARY,
                       APR_FPROT_OS_DEFAULT, scratch);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot write '%s'", temp);
    for (i = 0; i < entries->nelts && rv == APR_SUCCESS; i++) {
        const manifest_entry_t *entry = &APR_ARRAY_IDX(entries, i, manifest_entry_t);
        const char *line = apr_pstrcat(scratch, entry->digest, "  ", entry->path, "\n", NULL);

        rv = apr_file_write_full(file, line, strlen(line), NULL);
    }
    closed = apr_file_close(file);
    rv = rv != APR_SUCCESS ? rv : closed;
    if (rv == APR_SUCCESS)
        rv = plat_file_replace(temp, path);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot write '%s'", path);
}

bool manifest_has(const apr_array_header_t *entries, const char *path, const char *digest)
{
    int i;

    for (i = 0; i < entries->nelts; i++) {
        const manifest_entry_t *entry = &APR_ARRAY_IDX(entries, i, manifest_entry_t);

        if (apr_cstr_casecmp(entry->path, path) == 0 &&
            (digest == NULL || strcmp(entry->digest, digest) == 0))
            return true;
    }
    return false;
}

void manifest_add(apr_array_header_t *entries, const char *path, const char *digest)
{
    manifest_entry_t *entry = &APR_ARRAY_PUSH(entries, manifest_entry_t);

    entry->path = path;
    entry->digest = digest;
}
