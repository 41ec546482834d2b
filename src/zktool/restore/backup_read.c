/* backup_read.c -- reads a snapshot whose name may not match its compression, such as a renamed backup.
 *
 * The store trusts the name of a file, as ZooKeeper does.  So a misnamed file is mapped, and read from memory. */
#include "zktool/restore/backup_read.h"

#include <string.h>

#include <apr_mmap.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/file_in_use.h"
#include "cli/backup_format.h"
#include "store/datadir.h"
#include "zktool/tool.h"

/* By the name if PATH cannot be read, or does not begin like a snapshot. */
static zk_compression_t find_compression(const char *path, apr_pool_t *scratch)
{
    apr_file_t *file;
    char first = 0;

    if (zk_file_is_regular(path, scratch) && /* a pipe can be read only once */
        zk_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, scratch) == APR_SUCCESS) {
        (void)apr_file_getc(&first, file);
        apr_file_close(file);
    }
    return zk_data_name_compression(zk_cli_backup_format(first, path));
}

/* STREAM and the mapping live in POOL. */
static apr_status_t open_mapped(zk_snapshot_stream_t **stream, const char *path, zk_compression_t compression,
                                apr_pool_t *pool, zk_note_t *note)
{
    apr_file_t *file;
    apr_finfo_t info;
    apr_mmap_t *map;
    apr_status_t rv = zk_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, pool);

    if (rv == APR_SUCCESS)
        rv = apr_file_info_get(&info, APR_FINFO_SIZE, file);
    if (rv == APR_SUCCESS)
        rv = (apr_off_t)(apr_size_t)info.size == info.size
                 ? apr_mmap_create(&map, file, 0, (apr_size_t)info.size, APR_MMAP_READ, pool)
                 : APR_ENOMEM;
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot read '%s' under this name; give it the extension of its compression", path);
    return zk_snapshot_stream_open_memory(stream, map->mm, map->size, compression, pool, note);
}

apr_status_t zk_tool_read_backup(const char *path, int64_t string_bytes_max, const zk_store_sink_t *sink,
                                 zk_snapshot_info_t *info, apr_pool_t *scratch, zk_note_t *note)
{
    const zk_compression_t compression = find_compression(path, scratch);
    zk_snapshot_stream_t *stream = NULL;
    apr_pool_t *pool;
    apr_status_t rv;

    if (compression == zk_data_name_compression(path))
        return zk_snapshot_read(path, string_bytes_max, sink, info, scratch, note);
    memset(info, 0, sizeof(*info));
    apr_pool_create(&pool, scratch);
    rv = open_mapped(&stream, path, compression, pool, note);
    if (rv == APR_SUCCESS)
        rv = zk_snapshot_read_stream(stream, path, string_bytes_max, sink, info, note);
    if (rv != APR_SUCCESS && note != NULL && strstr(note->text, path) == NULL)
        zk_note_prefix(note, rv, "'%s'", path);
    apr_pool_destroy(pool);
    return rv;
}

static apr_status_t on_node(void *baton, zk_str_t path, zk_str_t data, int64_t acl_id,
                            const zk_stat_persisted_t *stat)
{
    int64_t *last = baton;

    (void)path;
    (void)data;
    (void)acl_id;
    *last = stat->mzxid > *last ? stat->mzxid : *last;
    *last = stat->pzxid > *last ? stat->pzxid : *last;
    return APR_SUCCESS;
}

apr_status_t zk_tool_open_backup(zk_history_t **history, const char *path, apr_pool_t *pool, zk_note_t *note)
{
    zk_history_file_t *file = apr_palloc(pool, sizeof(*file));
    const zk_store_sink_t sink = {.baton = &file->zxid, .node = on_node};
    zk_snapshot_info_t info;
    apr_status_t rv;

    *file = (zk_history_file_t){.path = path, .reader = zk_tool_read_backup};
    rv = zk_tool_read_backup(path, INT32_MAX, &sink, &info, pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (info.has_last_zxid && info.last_zxid > file->zxid) /* before ZooKeeper 3.9, only the znodes show the zxid */
        file->zxid = info.last_zxid;
    *history = apr_palloc(pool, sizeof(**history));
    **history = (zk_history_t){
        .snapshots = file, .snapshots_count = 1, .folders = apr_psprintf(pool, "'%s'", path), .pool = pool};
    return APR_SUCCESS;
}

static bool has_snapshot_magic(const char *path, apr_pool_t *scratch)
{
    apr_file_t *file;
    uint8_t magic[4] = {0};

    if (zk_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, scratch) == APR_SUCCESS) {
        (void)apr_file_read_full(file, magic, sizeof(magic), NULL);
        apr_file_close(file);
    }
    return zk_get_u32(magic) == ZK_SNAPSHOT_MAGIC;
}

bool zk_tool_looks_like_backup(const char *path, apr_pool_t *scratch)
{
    return zk_file_is_regular(path, scratch) &&
           (zk_data_name_compression(path) != ZK_COMPRESSION_NONE ||
            find_compression(path, scratch) != ZK_COMPRESSION_NONE || has_snapshot_magic(path, scratch));
}
