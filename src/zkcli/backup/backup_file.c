/* backup_file.c -- writes a snapshot that arrives in parts, and verifies it before the file gets its name.
 *
 * The parts are written as they come if they have the form that is wanted.  Plain ones are compressed on the way.
 * Others are kept in a second file, which is unpacked at the end. */
#include "zkcli/backup/backup_file.h"

#include <inttypes.h>
#include <string.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file_in_use.h"
#include "base/plat.h"
#include "store/datadir.h"
#include "store/snapshot_stream.h"

enum { UNPACK_BYTES = 64 * 1024 };

/* A file being written. */
typedef struct output {
    const char *path;
    apr_file_t *file; /* NULL: not open */
    zk_snapshot_pack_t *pack;
} output_t;

struct zk_cli_backup_file {
    const char *name;
    apr_pool_t *pool;
    output_t whole; /* gets the name */
    output_t raw;   /* the parts, in a form that is not wanted */
};

static const char *extension_of(zk_compression_t compression)
{
    return compression == ZK_COMPRESSION_GZIP     ? ".gz"
           : compression == ZK_COMPRESSION_SNAPPY ? ".snappy"
                                                  : "";
}

/* ---- output ---- */

static apr_status_t open_output(output_t *output, const char *path, zk_compression_t compression,
                                apr_pool_t *pool, zk_note_t *note)
{
    apr_status_t rv;

    output->path = path;
    rv = plat_copy_create(&output->file, path, 0, NULL, pool);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create '%s'", path);
    output->pack = zk_snapshot_pack_create(output->file, compression, NULL, pool);
    return APR_SUCCESS;
}

static apr_status_t write_output(output_t *output, const void *bytes, size_t size, zk_note_t *note)
{
    apr_status_t rv = zk_snapshot_pack_write(output->pack, bytes, size, note);

    return rv == APR_SUCCESS ? rv : zk_note_prefix(note, rv, "'%s'", output->path);
}

static apr_status_t finish_output(output_t *output, zk_note_t *note)
{
    apr_status_t rv = zk_snapshot_pack_finish(output->pack, note);
    apr_status_t closed;

    if (rv != APR_SUCCESS)
        return zk_note_prefix(note, rv, "'%s'", output->path);
    rv = plat_file_datasync(output->file);
    closed = apr_file_close(output->file);
    output->file = NULL;
    rv = rv != APR_SUCCESS ? rv : closed;
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot write '%s'", output->path);
}

static void drop_output(output_t *output, apr_pool_t *pool)
{
    if (output->file != NULL)
        (void)apr_file_close(output->file);
    output->file = NULL;
    if (output->path != NULL)
        (void)apr_file_remove(output->path, pool);
    output->path = NULL;
}

/* ---- the file ---- */

apr_status_t zk_cli_backup_file_begin(zk_cli_backup_file_t **out, const char *name,
                                      zk_str_t extension, apr_pool_t *pool, zk_note_t *note)
{
    zk_cli_backup_file_t *file = apr_pcalloc(pool, sizeof(*file));
    const char *sent_as =
        apr_psprintf(pool, "snapshot%.*s", (int)zk_str_size(extension), extension.data);
    zk_compression_t sent = zk_data_name_compression(sent_as);
    zk_compression_t wanted = zk_data_name_compression(name);
    apr_status_t rv;

    file->name = name;
    file->pool = pool;
    rv = open_output(&file->whole, apr_pstrcat(pool, name, ".part", extension_of(wanted), NULL),
                     sent == wanted ? ZK_COMPRESSION_NONE : wanted, pool, note);
    if (rv == APR_SUCCESS && sent != wanted && sent != ZK_COMPRESSION_NONE)
        rv = open_output(&file->raw, apr_pstrcat(pool, name, ".sent", extension_of(sent), NULL),
                         ZK_COMPRESSION_NONE, pool, note);
    if (rv != APR_SUCCESS)
        zk_cli_backup_file_drop(file);
    *out = rv == APR_SUCCESS ? file : NULL;
    return rv;
}

apr_status_t zk_cli_backup_file_add(zk_cli_backup_file_t *file, zk_str_t part, zk_note_t *note)
{
    return write_output(file->raw.path != NULL ? &file->raw : &file->whole, part.data,
                        zk_str_size(part), note);
}

/* Write what is in the raw file in the form that is wanted. */
static apr_status_t unpack(zk_cli_backup_file_t *file, zk_note_t *note)
{
    char *bytes = apr_palloc(file->pool, UNPACK_BYTES);
    zk_snapshot_stream_t *stream;
    size_t got = 1;
    apr_status_t rv = finish_output(&file->raw, note);

    if (rv == APR_SUCCESS)
        rv = zk_snapshot_stream_open(&stream, file->raw.path, file->pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    while (rv == APR_SUCCESS && got > 0) {
        rv = zk_snapshot_stream_read(stream, bytes, UNPACK_BYTES, &got, note);
        if (rv == APR_SUCCESS && got > 0)
            rv = write_output(&file->whole, bytes, got, note);
    }
    zk_snapshot_stream_close(stream);
    drop_output(&file->raw, file->pool);
    return rv;
}

static apr_status_t publish(zk_cli_backup_file_t *file, int64_t *bytes, zk_note_t *note)
{
    const char *slash = strrchr(file->name, '/');
    const char *dir = slash == NULL         ? "."
                      : slash == file->name ? "/"
                                            : apr_pstrmemdup(file->pool, file->name,
                                                             (apr_size_t)(slash - file->name));
    apr_finfo_t info = {.size = 0};
    apr_status_t rv = zk_file_replace_within(file->whole.path, file->name, ZK_PATIENCE_COMMAND);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create '%s'", file->name);
    file->whole.path = NULL;
    (void)apr_stat(&info, file->name, APR_FINFO_SIZE, file->pool);
    *bytes = info.size;
    rv = plat_dir_sync(dir);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot make '%s' durable", file->name);
}

apr_status_t zk_cli_backup_file_finish(zk_cli_backup_file_t *file, int64_t zxid,
                                       const zk_store_sink_t *sink, zk_snapshot_info_t *info,
                                       int64_t *bytes, zk_note_t *note)
{
    apr_status_t rv = file->raw.path != NULL ? unpack(file, note) : APR_SUCCESS;

    if (rv == APR_SUCCESS)
        rv = finish_output(&file->whole, note);
    if (rv == APR_SUCCESS)
        rv = zk_snapshot_read(file->whole.path, INT32_MAX, sink, info, file->pool, note);
    if (rv == APR_SUCCESS && zxid != ZK_CLI_BACKUP_ANY_ZXID && info->last_zxid != zxid)
        rv = zk_note(note, ZK_E_CORRUPT,
                     "the file is of zxid 0x%" PRIx64 ", not of 0x%" PRIx64 " as the server says",
                     (uint64_t)info->last_zxid, (uint64_t)zxid);
    if (rv == APR_SUCCESS)
        rv = publish(file, bytes, note);
    if (rv != APR_SUCCESS)
        zk_cli_backup_file_drop(file);
    return rv;
}

void zk_cli_backup_file_drop(zk_cli_backup_file_t *file)
{
    drop_output(&file->whole, file->pool);
    drop_output(&file->raw, file->pool);
}
