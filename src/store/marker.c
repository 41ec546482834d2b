/* marker.c -- reads, creates and removes the marker files of markers.def. */
#include "store/datadir.h"

#include <errno.h>
#include <stdlib.h>

#include <apr_file_io.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/decode.h"
#include "base/file.h"
#include "base/file_in_use.h"
#include "base/log.h"

enum { TEXT_BYTES_MAX = 16384 /* two paths and a number */ };

typedef struct marker_row {
    const char *name;
    enum { IN_SNAPSHOTS, IN_LOGS, IN_BOTH } directory;
    bool is_synced;
    const char *format;
    enum { POLICY_FAIL, POLICY_NEEDS_READ, POLICY_TOLERATE } policy;
    const char *effect;
} marker_row_t;

static const marker_row_t rows[] = {
#define ZK_MARKER(name, directory, is_synced, format, policy, effect)                                                  \
    {name, IN_##directory, is_synced, format, POLICY_##policy, effect},
#include "store/markers.def"
#undef ZK_MARKER
    {.name = NULL}};

static const marker_row_t *find_row(const char *name)
{
    const marker_row_t *row = rows;

    while (row->name != NULL && !zk_str_starts_with(zk_str(name), row->name))
        row++;
    ZK_ASSERT(row->name != NULL);
    return row;
}

static bool take_number(int64_t *number, const char **text, bool is_hex)
{
    char *end;

    if (!apr_isxdigit((*text)[**text == '-']))
        return false;
    errno = 0;
    *number = is_hex ? (int64_t)strtoull(*text, &end, 16) : (int64_t)strtoll(*text, &end, 10);
    *text = end;
    return errno == 0;
}

static bool parse(zk_marker_t *marker, const char *format, const char *text, apr_pool_t *pool)
{
    int64_t *number = marker->numbers;
    const char **field = marker->texts;

    for (; *format != '\0'; format++) {
        if (*format == '#' || *format == '%') {
            if (!take_number(number++, &text, *format == '%'))
                return false;
        } else if (*format == '*') {
            *field = apr_pstrmemdup(pool, text, strcspn(text, "\r\n"));
            text += strlen(*field++);
        } else if (*format == '|') {
            if (text[strspn(text, "\r\n")] == '\0')
                return true;
        } else {
            text += *format == '\n' && *text == '\r';
            if (*text++ != *format)
                return false;
        }
    }
    return strcspn(text, "\r\n") == 0;
}

static apr_status_t read_content(zk_marker_t *marker, const char *path, const char *format, apr_pool_t *pool,
                                 zk_note_t *note)
{
    char *bytes;
    size_t size;
    apr_status_t rv = zk_file_read(&bytes, &size, path, TEXT_BYTES_MAX, pool, note);
    const char *text = bytes;

    if (rv != APR_SUCCESS && rv != ZK_E_TOO_LARGE)
        return rv;
    zk_decode_text(&text, &size, pool); /* an operator may have repaired it in an editor */
    return parse(marker, format, apr_pstrmemdup(pool, text, size), pool)
               ? APR_SUCCESS
               : zk_note(note, ZK_E_CORRUPT, "the file '%s' is empty or invalid", path);
}

apr_status_t zk_marker_read(zk_marker_t *marker, const char *dir, const char *name, apr_pool_t *pool, zk_note_t *note)
{
    const marker_row_t *row = find_row(name);
    const char *path = apr_pstrcat(pool, dir, "/", name, NULL);
    zk_marker_t found = {.state = ZK_MARKER_VALID};
    zk_note_t why = {""};
    apr_status_t rv =
        row->format != NULL ? read_content(&found, path, row->format, pool, &why) : zk_file_find(path, pool, &why);

    if (rv == APR_SUCCESS || APR_STATUS_IS_ENOENT(rv)) {
        *marker = rv == APR_SUCCESS ? found : (zk_marker_t){.state = ZK_MARKER_ABSENT};
        return APR_SUCCESS;
    }
    *marker = (zk_marker_t){.state = ZK_MARKER_DAMAGED};
    zk_note(note, APR_SUCCESS, "%s%s%s", why.text, *row->effect != '\0' ? "; " : "", row->effect);
    return row->policy == POLICY_FAIL || (row->policy == POLICY_NEEDS_READ && rv != ZK_E_CORRUPT) ? rv : APR_SUCCESS;
}

/* Is the file at PATH empty or zeroed, as a power failure leaves an unsynced write? */
static bool is_blank(const char *path, apr_pool_t *scratch)
{
    char *text;
    size_t size;

    return zk_file_read(&text, &size, path, TEXT_BYTES_MAX, scratch, NULL) == APR_SUCCESS &&
           (size == 0 || text[0] == '\0');
}

void zk_markers_warn_of_damage(const zk_store_t *store, apr_pool_t *scratch)
{
    zk_patience_t patience = zk_file_set_patience(ZK_PATIENCE_NONE);

    for (const marker_row_t *row = rows; row->name != NULL; row++) {
        const char *dir = row->directory == IN_LOGS ? store->log_dir : store->snapshot_dir;
        zk_marker_t marker;
        zk_note_t note;

        if (row->policy == POLICY_FAIL)
            continue;
        (void)zk_marker_read(&marker, dir, row->name, scratch, &note);
        if (marker.state == ZK_MARKER_DAMAGED &&
            (row->is_synced || !is_blank(apr_pstrcat(scratch, dir, "/", row->name, NULL), scratch)))
            zk_warn("A marker file is unusable: %s", note.text);
    }
    zk_file_set_patience(patience);
}

static const char *path_of(const zk_store_t *store, const char *name, apr_pool_t *scratch)
{
    return apr_pstrcat(scratch, store->snapshot_dir, "/", name, NULL);
}

apr_status_t zk_store_marker_set(const zk_store_t *store, const char *name, apr_pool_t *scratch,
                                 zk_note_t *note)
{
    const char *path = path_of(store, name, scratch);
    apr_file_t *file = NULL;
    apr_status_t rv =
        zk_disk_open(&file, path, APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_TRUNCATE, store->faults, scratch);

    rv = zk_disk_finish(file, rv, store->faults);
    if (rv == APR_SUCCESS)
        rv = zk_disk_sync_dir(store->snapshot_dir, store->faults, NULL);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot write '%s'", path);
    return APR_SUCCESS;
}

apr_status_t zk_store_marker_find(const zk_store_t *store, const char *name, bool *found,
                                  apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = zk_file_find(path_of(store, name, scratch), scratch, note);

    *found = rv == APR_SUCCESS;
    return APR_STATUS_IS_ENOENT(rv) ? APR_SUCCESS : rv;
}

apr_status_t zk_store_marker_remove(const zk_store_t *store, const char *name, apr_pool_t *scratch,
                                    zk_note_t *note)
{
    bool found;
    apr_status_t rv = zk_store_marker_find(store, name, &found, scratch, note);

    if (rv != APR_SUCCESS || !found)
        return rv;
    rv = zk_disk_remove(path_of(store, name, scratch), store->faults, scratch);
    if (rv == APR_SUCCESS)
        rv = zk_disk_sync_dir(store->snapshot_dir, store->faults, NULL);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot remove '%s'", path_of(store, name, scratch));
    return APR_SUCCESS;
}
