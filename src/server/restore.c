/* restore.c -- serves the AdminServer's command `restore`: replaces the whole tree by an uploaded snapshot.
 *
 *   thread of HTTP      restore_thread.c                   main thread
 *   part after part --> write a file
 *                       load it into a second replica
 *                       (any damage ends it here)     -->  FREEZE  close clients, refuse new ones, let what was
 *                                                                  accepted become durable
 *                                                          ARCHIVE wait until the archive has the last log
 *                       save the second replica       <--  SAVE    under a zxid above all that were in use
 *                                                     -->  INSTALL the disk thread puts the old files aside
 *                       free the first replica        <--  serve the second replica, answer 200
 *
 * The running tree and its files are untouched until the upload is complete, checked and durable.  After a crash the
 * next start finds either the old state or the new one.
 *
 * With an archive the old files are not put aside: it may be away, and takes them when it is back.  Until then purging
 * spares them, as any others.  No start applies them, because all their zxids are below that of the new snapshot.
 *
 * Clients keep their sessions if the snapshot has them; all reconnect, so that they set their watches again.  The zxid
 * never goes back, because clients refuse a server that is behind what they have seen.
 *
 * Facts: upstream Commands.java (RestoreCommand), ZooKeeperServer.java (restoreFromSnapshot). */
#include "server/restore_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "admin/access.h"
#include "admin/command.h"
#include "admin/command_http.h"
#include "base/json.h"
#include "audit/event.h"
#include "base/log.h"
#include "replica/feed/writer_notes.h"
#include "server/backup.h"
#include "server/server_internal.h"
#include "server/server_list.h"

#define UPLOAD_BYTES_MAX (INT64_C(1) << 40)

enum { ORDERS_MAX = 16, ARCHIVE_MS_MAX = 5000 /* that clients wait for the archive */ };

void zk_restore_release(zk_restore_t *restore)
{
    void *order;

    if (atomic_fetch_sub(&restore->references, 1) > 1)
        return;
    while (zk_queue_take_some(restore->orders, &order, 1) > 0)
        zk_free(order);
    zk_replica_destroy(restore->replica);
    zk_http_release(restore->exchange);
    apr_pool_destroy(restore->pool);
    zk_free(restore);
}

void zk_restore_order(zk_restore_t *restore, order_type_t type, int64_t zxid, const void *bytes,
                      size_t size)
{
    restore_order_t *order = zk_malloc(sizeof(*order) + size);

    order->type = type;
    order->zxid = zxid;
    order->size = size;
    if (size > 0)
        memcpy(order->bytes, bytes, size);
    if (zk_queue_put(restore->orders, order) != APR_SUCCESS) /* closed */
        zk_free(order);
}

/* ---- the main thread ---- */

static void set_frozen(zk_server_t *server, bool is_frozen)
{
    zk_replica_client_view_t view;
    uint32_t slot = 0;

    server->is_frozen = is_frozen;
    while (is_frozen && zk_replica_next_client(server->replica, &slot, &view))
        zk_net_close(server->net, view.client);
}

bool zk_restore_is_freezing(const zk_server_t *server)
{
    return server->is_frozen;
}

bool zk_restore_is_draining(const zk_server_t *server)
{
    return server->restore != NULL && server->restore->phase == PHASE_FREEZE;
}

bool zk_restore_freeze(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    zk_restore_t *restore = ((restore_message_t *)inquiry)->restore;

    (void)out;
    zk_info("Before restore database. lastProcessedZxid=0x%" PRIx64 ", nodeCount=%" PRId64
            ", sessionCount=%" PRIu32,
            (uint64_t)zk_tree_last_zxid(zk_replica_tree(facts->replica)),
            zk_tree_count(zk_replica_tree(facts->replica)),
            zk_session_count(zk_replica_sessions(facts->replica)));
    set_frozen(restore->server, true);
    restore->phase = PHASE_FREEZE;
    zk_restore_pass(restore->server);
    return false;
}

void zk_restore_pass(zk_server_t *server)
{
    zk_restore_t *restore = server->restore;
    const zk_zab_t *zab = zk_replica_zab(server->replica);
    int64_t last;

    if (restore == NULL || (restore->phase != PHASE_FREEZE && restore->phase != PHASE_ARCHIVE))
        return;
    if (zk_disk_thread_awaits_files(server->disk)) { /* a frozen server does not replace them */
        restore->phase = PHASE_OVER;
        zk_restore_order(restore, ORDER_END, 0, NULL, 0);
        return;
    }
    if (zk_zab_outstanding(zab) > 0 || zk_disk_thread_queued(server->disk) > 0 || zk_backup_is_busy(server->backup))
        return;
    last = zk_zab_last_logged(zab);
    if (restore->phase == PHASE_FREEZE) {
        if (zk_replica_has_more(server->replica))
            return;
        restore->phase = PHASE_ARCHIVE;
        restore->archive_until_ms = server->mono_ms + ARCHIVE_MS_MAX;
        restore->keeps_files = server->archive != NULL;
        if (restore->keeps_files)
            zk_disk_thread_roll(server->disk);
    }
    if (restore->keeps_files && !zk_archive_close_log(server->archive, last) &&
        server->mono_ms < restore->archive_until_ms)
        return;
    restore->phase = PHASE_SAVE;
    zk_restore_order(restore, ORDER_SAVE, restore->zxid > last ? restore->zxid : last + 1, NULL, 0);
}

bool zk_restore_install(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    zk_restore_t *restore = ((restore_message_t *)inquiry)->restore;
    const zk_disk_report_t in_place = {.status = restore->saved, .note = restore->note};

    (void)facts;
    (void)out;
    restore->phase = PHASE_INSTALL;
    if (restore->keeps_files)
        (void)zk_restore_installed(restore->server, &in_place);
    else
        zk_disk_thread_install(restore->server->disk, restore->zxid);
    return false;
}

static void audit(const zk_restore_t *restore, const char *result)
{
    zk_audit_log_admin(restore->server->audit, restore->user, restore->address, "restore", result);
}

static void answer(const zk_restore_t *restore)
{
    zk_buffer_t body = ZK_BUFFER_INIT;
    zk_json_writer_t json;

    zk_json_begin(&json, &body);
    zk_json_open_object(&json, NULL);
    zk_json_integer(&json, "last_zxid", restore->zxid);
    zk_json_text(&json, "command", "restore");
    zk_json_null(&json, "error");
    zk_json_close(&json);
    zk_http_answer(restore->exchange, 200, "application/json", zk_buffer_bytes(&body),
                   zk_buffer_size(&body));
    zk_buffer_free(&body);
}

static void answer_failure(const zk_restore_t *restore)
{
    zk_buffer_t body = ZK_BUFFER_INIT;

    zk_command_write_error("restore", restore->note.text, &body);
    zk_http_answer(restore->exchange, 500, "application/json", zk_buffer_bytes(&body),
                   zk_buffer_size(&body));
    zk_buffer_free(&body);
}

bool zk_restore_installed(zk_server_t *server, const zk_disk_report_t *report)
{
    zk_restore_t *restore = server->restore;
    zk_replica_t *former = server->replica;
    int64_t took_ms;

    if (restore == NULL || restore->phase != PHASE_INSTALL)
        return false;
    restore->phase = PHASE_OVER;
    if (report->status !=
        APR_SUCCESS) { /* the files are neither old nor new until the next start */
        zk_server_fail(server, ZK_EXIT_DATA_DIR, PLAT_SERVICE_EVENT_DISK, "restore",
                       report->note.text);
        return true;
    }
    server->replica = restore->replica;
    restore->replica = former;
    zk_writer_notes_move(server->replica, former);
    zk_server_follow_ports(server);
    zk_source_use_replica(server->source, server->replica);
    zk_replica_start(server->replica, server->wall_ms, server->mono_ms);
    zk_source_set_serving(server->source, true);
    zk_source_find_snapshot(server->source);
    set_frozen(server, false);
    took_ms = server->mono_ms - restore->began_ms;
    zk_summary_add(&zk_source_facts(server->source)->metrics->restore_time, took_ms);
    zk_info("Restored to a new database. lastProcessedZxid=0x%" PRIx64 ", nodeCount=%" PRId64
            ", sessionCount=%" PRIu32,
            (uint64_t)restore->zxid, zk_tree_count(zk_replica_tree(server->replica)),
            zk_session_count(zk_replica_sessions(server->replica)));
    zk_info("Restore taken in %" PRId64 " ms", took_ms);
    audit(restore, ZK_AUDIT_SUCCESS);
    answer(restore);
    zk_restore_order(restore, ORDER_END, 0, NULL, 0);
    return true;
}

bool zk_restore_conclude(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    zk_restore_t *restore = ((restore_message_t *)inquiry)->restore;
    zk_server_t *server = restore->server;

    (void)out;
    if (server->restore != restore) /* the server ends */
        return false;
    plat_thread_join(restore->thread);
    if (restore->status != APR_SUCCESS) {
        set_frozen(server, false);
        zk_counter_add(&facts->metrics->restore_error_count, 1);
        zk_warn("The tree is not replaced: %s", restore->note.text);
        audit(restore, ZK_AUDIT_FAILURE);
        server->restored_us = 0; /* the next one need not wait */
        answer_failure(restore);
    }
    server->restore = NULL;
    zk_restore_release(restore);
    return false;
}

void zk_restore_stop(zk_server_t *server)
{
    zk_restore_t *restore = server->restore;

    if (restore == NULL)
        return;
    server->restore = NULL;
    atomic_store(&restore->is_stopped, true);
    zk_queue_close(restore->orders);
    plat_thread_join(restore->thread);
    zk_restore_release(restore);
}

/* ---- HTTP ---- */

typedef struct restore_request {
    zk_backup_request_t request;
    zk_restore_t *restore;
} restore_request_t;

static void destroy_request(zk_inquiry_t *inquiry)
{
    zk_restore_release(((restore_request_t *)inquiry)->restore);
    zk_backup_free_request((zk_backup_request_t *)inquiry);
}

/* Keep who has sent REQUEST, which was granted, for the audit log. */
static void keep_asker(zk_restore_t *restore, const zk_backup_request_t *request)
{
    const zk_access_claim_t claim = {request->authorization, request->address, request->subject};
    zk_str_t user = zk_access_user(&claim);

    restore->user = apr_pstrmemdup(restore->pool, user.data, zk_str_size(user));
    restore->address = apr_pstrdup(restore->pool, request->address);
}

static bool begin_restore(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    restore_request_t *asked = (restore_request_t *)inquiry;
    zk_restore_t *restore = asked->restore;
    zk_server_t *server = asked->request.server;
    const zk_backup_rules_t rules = {
        .is_enabled = server->config->admin_restore_enabled,
        .key = "admin.restore.enabled",
        .interval_us = (int64_t)server->config->admin_rate_interval_ms * 1000,
        .last_us = &server->restored_us,
        .refused_count = &facts->metrics->restore_rate_limited_count,
    };

    (void)out;
    if (zk_backup_refuses(&asked->request, facts, &rules))
        return false;
    if (server->config->distributed || server->restore != NULL || server->stopping) {
        zk_backup_answer(
            &asked->request, 409,
            server->config->distributed
                ? "This server is a member of an ensemble, whose state comes from the leader: "
                  "stop all servers, run 'zktool recover --to DIR --ids ALL_IDS FILE', replace the dataDir of each "
                  "server with its new directory, and start all servers"
                : "Another restore is in progress, or the server is stopping");
        if (server->restore == NULL)
            server->restored_us = 0;
        return false;
    }
    zk_info("Restore from an upload of %s begins", asked->request.address);
    restore->began_ms = server->mono_ms;
    keep_asker(restore, &asked->request);
    atomic_fetch_add(&restore->references, 2); /* of the server and of the thread */
    if (plat_thread_start(&restore->thread, zk_restore_run, restore) == APR_SUCCESS) {
        server->restore = restore;
        return false;
    }
    server->restored_us = 0;
    zk_restore_release(restore);
    zk_restore_release(restore);
    zk_backup_answer(&asked->request, 500, "No thread could be started");
    return false;
}

/* The next part waits until this one is written. */
static bool take_part(void *baton, zk_http_exchange_t *exchange, const void *bytes, size_t size,
                      bool is_last)
{
    (void)exchange;
    if (size > 0)
        zk_restore_order(baton, ORDER_PART, 0, bytes, size);
    if (is_last)
        zk_restore_order(baton, ORDER_CHECK, 0, NULL, 0);
    return size == 0;
}

static void closed(void *baton, zk_http_exchange_t *exchange)
{
    (void)exchange;
    zk_restore_order(baton, ORDER_LOST, 0, NULL, 0);
    zk_restore_release(baton);
}

static void handle(void *baton, zk_http_exchange_t *exchange)
{
    static const zk_http_events_t events = {NULL, NULL, closed};
    zk_restore_t *restore = zk_calloc(1, sizeof(*restore));
    restore_request_t *asked = zk_calloc(1, sizeof(*asked));

    apr_pool_create_ex(&restore->pool, NULL, zk_pool_abort, NULL);
    (void)zk_queue_create(&restore->orders, ORDERS_MAX, NULL, NULL, restore->pool);
    atomic_init(&restore->references, 2);
    restore->server = baton;
    restore->exchange = zk_http_hold(exchange);
    asked->restore = restore;
    asked->request.inquiry.destroy = destroy_request;
    zk_http_set_events(exchange, &events, restore);
    zk_http_receive(exchange, take_part, restore);
    (void)zk_backup_ask(&asked->request, baton, exchange, "restore", begin_restore);
}

void zk_restore_add_routes(zk_server_t *server, zk_http_t *http, const char *url)
{
    static const char *const names[] = {"/restore", "/rest"};

    for (int i = 0; i < 2; i++)
        zk_http_add(http,
                    &(zk_http_route_t){apr_pstrcat(server->pool, zk_command_url(url, server->pool),
                                                   names[i], NULL),
                                       ZK_HTTP_POST, false, UPLOAD_BYTES_MAX, handle, server});
}
