/* restore_thread.c -- receives an upload, loads it into a second replica, and saves that; see restore.c. */
#include "server/restore_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "base/budget.h"
#include "base/file.h"
#include "base/file_in_use.h"
#include "base/log.h"
#include "server/load.h"
#include "server/server_internal.h"
#include "server/settings.h"
#include "server/space.h"
#include "store/restored.h"
#include "store/snapshot_read.h"

#define UPLOAD_NAME "tmp-snapshot.upload" /* a start removes what is left of it */
#define LOOK_EVERY_BYTES (INT64_C(8) << 20)
#define SESSION_BYTES 256 /* of memory */

/* The next order; NULL: the server ends. */
static restore_order_t *next_order(zk_restore_t *restore)
{
    void *order;

    return zk_queue_take_wait(restore->orders, &order, 1) > 0 ? order : NULL;
}

/* ---- messages to the main thread ---- */

static void take_nothing(zk_inquiry_t *inquiry, zk_buffer_t *part, bool is_last)
{
    (void)inquiry;
    (void)part;
    (void)is_last;
}

static void destroy_message(zk_inquiry_t *inquiry)
{
    zk_restore_release(((restore_message_t *)inquiry)->restore);
    zk_free(inquiry);
}

/* Have the main thread call STEP. */
static void tell(zk_restore_t *restore,
                 bool (*step)(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts,
                              zk_buffer_t *out))
{
    restore_message_t *message = zk_malloc(sizeof(*message));
    apr_status_t rv;
    uint64_t id;

    *message = (restore_message_t){{step, take_nothing, destroy_message}, restore};
    atomic_fetch_add(&restore->references, 1);
    while ((rv = zk_inquiries_ask(restore->server->inquiries, &message->inquiry, &id)) ==
               ZK_E_FULL &&
           !atomic_load(&restore->is_stopped))
        apr_sleep(10000);
    if (rv != APR_SUCCESS)
        destroy_message(&message->inquiry);
}

/* ---- the upload ---- */

static apr_status_t check_room(zk_restore_t *restore, int64_t size)
{
    const char *dir = zk_store_snapshot_dir(restore->server->store);
    int64_t free_bytes;

    if (zk_space_fits_snapshot(restore->server->store, size, &free_bytes))
        return APR_SUCCESS;
    return zk_note(&restore->note, APR_ENOSPC,
                   "the disk of '%s' has too little room for the snapshot and the log", dir);
}

/* Write the upload to FILE until it is complete. */
static apr_status_t write_upload(zk_restore_t *restore, apr_file_t *file)
{
    apr_status_t rv = APR_SUCCESS;
    int64_t written = 0;

    while (rv == APR_SUCCESS) {
        restore_order_t *order = next_order(restore);
        order_type_t type = order == NULL ? ORDER_LOST : order->type;

        if (type == ORDER_PART &&
            written / LOOK_EVERY_BYTES != (written + (int64_t)order->size) / LOOK_EVERY_BYTES)
            rv = check_room(restore, LOOK_EVERY_BYTES);
        if (type == ORDER_PART && rv == APR_SUCCESS) {
            rv = apr_file_write_full(file, order->bytes, order->size, NULL);
            if (rv != APR_SUCCESS)
                zk_note(&restore->note, rv, "the upload cannot be written");
            written += (int64_t)order->size;
            zk_http_go_on(restore->exchange);
        }
        zk_free(order);
        if (type == ORDER_CHECK)
            return rv;
        if (type != ORDER_PART)
            return zk_note(&restore->note, ZK_E_CLOSED, "the upload was broken off");
    }
    return rv;
}

/* Receive the upload into a file; its *PATH names the compression. */
static apr_status_t receive(zk_restore_t *restore, const char **path)
{
    const char *dir = zk_store_snapshot_dir(restore->server->store);
    const char *plain = apr_pstrcat(restore->pool, dir, "/" UPLOAD_NAME, NULL);
    uint8_t magic[2] = {0, 0};
    apr_off_t start = 0;
    apr_file_t *file;
    apr_status_t rv = zk_needed_verify(restore->server->store->needed, NULL);

    *path = plain;
    if (rv == APR_SUCCESS)
        rv = apr_file_open(&file, plain,
                           APR_FOPEN_READ | APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_TRUNCATE | APR_FOPEN_BINARY,
                           APR_FPROT_UREAD | APR_FPROT_UWRITE, restore->pool);
    if (rv != APR_SUCCESS)
        return zk_note(&restore->note, rv, "cannot create '%s'", plain);
    rv = write_upload(restore, file);
    if (rv == APR_SUCCESS)
        rv = apr_file_seek(file, APR_SET, &start);
    if (rv == APR_SUCCESS && apr_file_read_full(file, magic, sizeof(magic), NULL) != APR_SUCCESS)
        rv = zk_note(&restore->note, ZK_E_CORRUPT,
                     "the upload is empty; `curl --data-binary @FILE` sends a file");
    (void)apr_file_close(file);
    if (rv != APR_SUCCESS || (magic[0] != 0x1f && magic[0] != 0x82))
        return rv;
    *path = apr_pstrcat(restore->pool, plain, magic[0] == 0x1f ? ".gz" : ".snappy", NULL);
    return zk_file_replace(plain, *path);
}

/* ---- the second replica ---- */

/* The upload has grown, if IS_LOADED: does it still fit beside the running tree? */
static apr_status_t count_memory(const zk_restore_t *restore, bool is_loaded)
{
    int64_t tree = zk_tree_memory(zk_replica_tree(restore->replica)).used_bytes;
    int64_t sessions = zk_session_count(zk_replica_sessions(restore->replica));

    if (!is_loaded)
        return ZK_E_CORRUPT;
    return zk_budget_set_upload(tree + sessions * SESSION_BYTES) ? APR_SUCCESS : ZK_E_TOO_LARGE;
}

static apr_status_t on_session(void *baton, int64_t session_id, int32_t timeout_ms)
{
    const zk_restore_t *restore = baton;

    return count_memory(restore, zk_replica_load_session(restore->replica, session_id, timeout_ms));
}

static apr_status_t on_acl(void *baton, int64_t acl_id, const zk_acl_vector_t *acl)
{
    const zk_restore_t *restore = baton;

    return count_memory(restore, zk_replica_load_acl(restore->replica, acl_id, acl));
}

static apr_status_t on_node(void *baton, zk_str_t path, zk_str_t data, int64_t acl_id,
                            const zk_stat_persisted_t *stat)
{
    zk_restore_t *restore = baton;
    const int64_t zxids[] = {stat->czxid, stat->mzxid, stat->pzxid};

    for (int i = 0; i < 3; i++)
        if (zxids[i] > restore->zxid)
            restore->zxid = zxids[i];
    return count_memory(restore, zk_replica_load_znode(restore->replica, path, data, acl_id, stat));
}

/* Load the snapshot at PATH.  Files of releases before 3.9 do not say their zxid; it is then the highest in them. */
static apr_status_t load(zk_restore_t *restore, const char *path)
{
    const zk_store_sink_t sink = {
        .baton = restore, .session = on_session, .acl = on_acl, .node = on_node,
        .item_bytes_max = (size_t)zk_budget_bytes(ZK_BUDGET_REQUESTS)};
    zk_replica_options_t options;
    zk_store_options_t limits;
    zk_snapshot_info_t info;
    bool is_digest_right = true;
    apr_status_t rv;

    zk_settings_replica(&options, restore->server->config);
    options.auth.owner_password = restore->server->owner_password;
    zk_settings_store(&limits, restore->server->config);
    restore->replica = zk_replica_create(&options);
    restore->zxid = 0;
    zk_replica_load_begin(restore->replica, 0);
    rv = zk_snapshot_read(path, limits.record_bytes_max, &sink, &info, restore->pool,
                          &restore->note);
    if (rv == ZK_E_TOO_LARGE)
        return zk_note(&restore->note, ZK_E_TOO_LARGE,
                       "the upload does not fit into the memory beside the running tree; give the server more, or "
                       "stop it and use `zktool recover`");
    if (rv != APR_SUCCESS)
        return zk_note_prefix(&restore->note, rv,
                              "the upload cannot be used; send a snapshot byte for byte, as `curl "
                              "--data-binary @FILE` does");
    if (info.has_last_zxid && info.last_zxid > restore->zxid)
        restore->zxid = info.last_zxid;
    if (!zk_replica_load_snapshot_end(restore->replica, restore->zxid, info.digest_zxid,
                                      info.digest_version, info.digest, &is_digest_right))
        return zk_note(&restore->note, ZK_E_CORRUPT, "the upload has no tree");
    if (!is_digest_right)
        return zk_note(&restore->note, ZK_E_CORRUPT,
                       "the digest in the upload does not agree with its tree");
    return APR_SUCCESS;
}

/* ---- the restoring thread ---- */

/* The snapshot was saved beside the old files, with the result RV.  Once it has its name a start loads it, so the old
 * tree may not be served on, even if that name is not durable. */
static apr_status_t take_effect(zk_restore_t *restore, apr_status_t rv)
{
    zk_store_t *store = restore->server->store;

    if (rv != APR_SUCCESS && !zk_file_exists(zk_snapshot_path(store, restore->zxid, restore->pool), restore->pool))
        return rv;
    restore->saved = rv;
    return APR_SUCCESS;
}

/* Save the second replica when the main thread has chosen the zxid. */
static apr_status_t save(zk_restore_t *restore)
{
    restore_order_t *order = next_order(restore);
    apr_status_t rv = APR_SUCCESS;

    while (order != NULL &&
           order->type == ORDER_LOST) { /* the client does not wait for the answer */
        zk_free(order);
        order = next_order(restore);
    }
    if (order == NULL)
        return zk_note(&restore->note, ZK_E_CLOSED, "the server ends");
    if (order->type == ORDER_END) {
        zk_free(order);
        return zk_note(&restore->note, ZK_E_CLOSED,
                       "data files are missing, and a write is waiting for them; try again when `zkserver health` no "
                       "longer reports the loss");
    }
    ZK_ASSERT(order->type == ORDER_SAVE);
    restore->zxid = order->zxid;
    zk_free(order);
    zk_replica_load_as(restore->replica, restore->zxid);
    rv = check_room(restore, zk_replica_snapshot_bytes(restore->replica));
    if (rv == APR_SUCCESS)
        rv = zk_save_snapshot(restore->server->store, restore->replica, !restore->keeps_files,
                              restore->pool, &restore->note);
    /* Without this file readers still stop at the restore, but get what it has undone before that, and zktool takes the
     * new state for a continuation of the old one. */
    if (rv == APR_SUCCESS &&
        zk_store_set_restored(restore->server->store, restore->zxid, restore->pool, &restore->note) != APR_SUCCESS)
        zk_warn("%s", restore->note.text);
    return restore->keeps_files ? take_effect(restore, rv) : rv;
}

static void wait_for_end(zk_restore_t *restore)
{
    restore_order_t *order;
    bool is_end = false;

    while (!is_end && (order = next_order(restore)) != NULL) {
        is_end = order->type == ORDER_END;
        zk_free(order);
    }
}

void zk_restore_run(void *baton)
{
    zk_restore_t *restore = baton;
    const char *path;

    zk_log_name_thread("restore");
    plat_thread_set_name("zk-restore");
    zk_file_set_patience(ZK_PATIENCE_COMMAND);
    restore->status = receive(restore, &path);
    if (restore->status == APR_SUCCESS)
        restore->status = load(restore, path);
    (void)apr_file_remove(path, restore->pool);
    if (restore->status == APR_SUCCESS) {
        tell(restore, zk_restore_freeze);
        restore->status = save(restore);
    }
    if (restore->status == APR_SUCCESS) {
        tell(restore, zk_restore_install);
        wait_for_end(restore);
    }
    zk_replica_destroy(restore->replica);
    restore->replica = NULL;
    (void)zk_budget_set_upload(0);
    tell(restore, zk_restore_conclude);
    zk_restore_release(restore);
}
