/* recorder.c -- see recorder.h. */
#include "server_calls/recorder.h"

#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "lib/texts.h"
#include "lib/zk_test.h"
#include "server/backup.h"
#include "server/load.h"
#include "server/restore.h"
#include "server/member_epochs.h"
#include "server/port_notice.h"
#include "server/server_list.h"
#include "server/settings.h"

recorder_t recorder;
static zk_buffer_t lines;

/* The server only passes on what its pointers to other modules point to. */
static char somewhere;
static char elsewhere;

void recorder_setup(void)
{
    memset(&recorder, 0, sizeof(recorder));
    recorder.config.snapshot_size_factor = 0.33;
    recorder.server.config = &recorder.config;
    recorder.server.pool = zk_test_pool();
    recorder.server.peers = (zk_peers_t *)(void *)&somewhere;
    recorder.server.logins = (zk_login_thread_t *)(void *)&somewhere;
    recorder.server.feed = (zk_feed_thread_t *)(void *)&somewhere;
    recorder.server.feed_archive = (zk_feed_thread_t *)(void *)&elsewhere;
    recorder.server.wall_ms = 1000;
    recorder.server.mono_ms = 10;
    lines = ZK_BUFFER_INIT;
    zk_test_begin_log(ZK_LOG_ERROR); /* errors are expected here: keep them out of the output */
}

void recorder_teardown(void)
{
    zk_buffer_free(&recorder.server.actions.bytes);
    zk_buffer_free(&lines);
}

const char *recorder_take(void)
{
    const char *text = zk_test_buffer_text(&lines);

    zk_buffer_clear(&lines);
    return text;
}

void recorder_carry_out(zk_action_t *items, size_t count, const char *bytes)
{
    zk_actions_t *actions = &recorder.server.actions;

    actions->items = items;
    actions->count = count;
    zk_buffer_append(&actions->bytes, bytes, strlen(bytes));
    zk_server_carry_out(&recorder.server);
}

/* ---- replica ---- */

static void record_client(const char *name, uint64_t client, zk_str_t text)
{
    zk_buffer_printf(&lines, "%s client %" PRIu64, name, client);
    if (text.length > 0)
        zk_buffer_printf(&lines, " '%.*s'", (int)text.length, text.data);
}

static void record_client_event(const zk_event_t *event)
{
    switch (event->type) {
    case ZK_EVENT_CLIENT_OPENED:
        zk_buffer_printf(&lines, "CLIENT_OPENED client %" PRIu64 " port %u '%.*s'", event->client_opened.client,
                         event->client_opened.port, (int)event->client_opened.address.length,
                         event->client_opened.address.data);
        break;
    case ZK_EVENT_CLIENT_PROVED:
        record_client("CLIENT_PROVED", event->client_proved.client, event->client_proved.id);
        break;
    case ZK_EVENT_CLIENT_ANSWERED:
        record_client("CLIENT_ANSWERED", event->client_answered.client, event->client_answered.token);
        if (event->client_answered.failure != NULL)
            zk_buffer_printf(&lines, " '%s' failed", event->client_answered.failure);
        break;
    case ZK_EVENT_CLIENT_FRAME:
        record_client("CLIENT_FRAME", event->client_frame.client, event->client_frame.frame);
        break;
    case ZK_EVENT_CHANGES_READ:
        record_client("CHANGES_READ", event->changes_read.client, ZK_STR_NULL);
        break;
    case ZK_EVENT_BACKUP_READ:
        record_client("BACKUP_READ", event->backup_read.client, event->backup_read.response);
        break;
    case ZK_EVENT_CLIENT_GONE:
        record_client("CLIENT_GONE", event->client_gone.client, ZK_STR_NULL);
        break;
    default:
        zk_buffer_printf(&lines, "of type %d", (int)event->type);
    }
}

static void record_zxid(const char *name, int64_t zxid, bool failed)
{
    zk_buffer_printf(&lines, "%s zxid %" PRId64 "%s", name, zxid, failed ? " failed" : "");
}

static void record_event(const zk_event_t *event)
{
    switch (event->type) {
    case ZK_EVENT_LOG_SYNCED:
        record_zxid("LOG_SYNCED", event->log_synced.zxid, false);
        break;
    case ZK_EVENT_SNAPSHOT_DONE:
        record_zxid("SNAPSHOT_DONE", event->snapshot_done.zxid, event->snapshot_done.failed);
        break;
    case ZK_EVENT_RELOADED:
        record_zxid("RELOADED", event->reloaded.zxid, event->reloaded.failed);
        break;
    case ZK_EVENT_EPOCH_SAVED:
        zk_buffer_printf(&lines, "EPOCH_SAVED %s %" PRId64, event->epoch_saved.is_current ? "current" : "accepted",
                         event->epoch_saved.epoch);
        break;
    case ZK_EVENT_LOG_READ:
        zk_buffer_printf(&lines, "LOG_READ link %" PRIu64 " records %zu%s", event->log_read.link,
                         event->log_read.part->count, event->log_read.part->usable ? "" : " not usable");
        break;
    case ZK_EVENT_PEER_STREAM:
        zk_buffer_printf(&lines, "PEER_STREAM link %" PRIu64, event->peer_stream.link);
        break;
    case ZK_EVENT_PEER_PACKET:
        zk_buffer_printf(&lines, "PEER_PACKET link %" PRIu64, event->peer_packet.link);
        break;
    case ZK_EVENT_ORACLE:
        zk_buffer_printf(&lines, "ORACLE%s", event->oracle.is_granted ? " granted" : "");
        break;
    default:
        record_client_event(event);
    }
}

void zk_replica_step(zk_replica_t *replica, const zk_event_t *event, zk_actions_t *actions)
{
    zk_buffer_printf(&lines, "event ");
    record_event(event);
    zk_buffer_printf(&lines, "\n");
    CU_ASSERT_EQUAL(event->wall_ms, recorder.server.wall_ms);
    CU_ASSERT_EQUAL(event->mono_ms, recorder.server.mono_ms);
    (void)replica;
    (void)actions;
}

void zk_replica_fetch_requests(const zk_replica_t *replica, const uint64_t *clients, const zk_str_t *inputs,
                               size_t count)
{
    (void)replica;
    for (size_t i = 0; i < count; i++)
        zk_buffer_printf(&lines, "fetch for %" PRIu64 " '%.*s'\n", clients[i], (int)inputs[i].length, inputs[i].data);
}

int64_t zk_replica_session_of(const zk_replica_t *replica, uint32_t client_slot)
{
    (void)replica;
    return client_slot == 1 ? 0xabc : 0;
}

void zk_actions_clear(zk_actions_t *actions)
{
    for (size_t i = 0; i < actions->count; i++)
        if (actions->items[i].type == ZK_ACTION_SEND_BLOB)
            zk_blob_release(actions->items[i].blob);
    actions->count = 0;
    zk_buffer_clear(&actions->bytes);
}

/* ---- connections of clients ---- */

void zk_net_send(zk_net_t *net, uint64_t client, const void *bytes, size_t size)
{
    zk_buffer_printf(&lines, "net_send %" PRIu64 " '%.*s'\n", client, (int)size,
                     (const char *)bytes);
    (void)net;
}

void zk_net_send_blob(zk_net_t *net, uint64_t client, zk_blob_t *blob)
{
    zk_buffer_printf(&lines, "net_send_blob %" PRIu64 " '%.*s'\n", client, (int)blob->size, (const char *)blob->bytes);
    (void)net;
}

void zk_net_expect(zk_net_t *net, uint64_t client, size_t size)
{
    zk_buffer_printf(&lines, "net_expect %" PRIu64 " %zu\n", client, size);
    (void)net;
}

void zk_net_close(zk_net_t *net, uint64_t client)
{
    zk_buffer_printf(&lines, "net_close %" PRIu64 "\n", client);
    (void)net;
}

void zk_net_abort(zk_net_t *net, uint64_t client)
{
    zk_buffer_printf(&lines, "net_abort %" PRIu64 "\n", client);
    (void)net;
}

void zk_net_pause(zk_net_t *net, uint64_t client)
{
    zk_buffer_printf(&lines, "net_pause %" PRIu64 "\n", client);
    (void)net;
}

void zk_net_resume(zk_net_t *net, uint64_t client)
{
    zk_buffer_printf(&lines, "net_resume %" PRIu64 "\n", client);
    (void)net;
}

uint16_t zk_net_peer_port(const zk_net_t *net, uint64_t client)
{
    (void)net;
    (void)client;
    return 4321;
}

bool zk_net_is_local(const zk_net_t *net, uint64_t client)
{
    (void)net;
    (void)client;
    return false;
}

bool zk_net_is_inside(const zk_net_t *net, uint64_t client)
{
    return zk_net_is_local(net, client);
}

bool zk_net_peer_address(const zk_net_t *net, uint64_t client, char text[ZK_NET_ADDRESS_BYTES])
{
    (void)net;
    (void)client;
    snprintf(text, ZK_NET_ADDRESS_BYTES, "127.0.0.1");
    return true;
}

/* ---- links to other servers ---- */

void zk_server_send_vote(zk_server_t *server, int64_t sid, zk_str_t vote)
{
    zk_buffer_printf(&lines, "peers_notify %" PRId64 " '%.*s'\n", sid, (int)zk_str_size(vote), vote.data);
    (void)server;
}

void zk_server_note_ports(zk_server_t *server, int64_t sid, zk_str_t vote)
{
    zk_buffer_printf(&lines, "note_ports %" PRId64 " '%.*s'\n", sid, (int)zk_str_size(vote), vote.data);
    (void)server;
}

void zk_peers_listen(zk_peers_t *peers)
{
    zk_buffer_printf(&lines, "peers_listen\n");
    (void)peers;
}

void zk_peers_listen_for_observers(zk_peers_t *peers)
{
    zk_buffer_printf(&lines, "peers_listen for observers\n");
    (void)peers;
}

void zk_server_save_no_vote(zk_server_t *server)
{
    (void)server;
    zk_buffer_printf(&lines, "save_no_vote\n");
}

void zk_server_save_refusal(zk_server_t *server, int64_t epoch)
{
    zk_buffer_printf(&lines, "save_refusal %d\n", (int)epoch);
    (void)server;
}

void zk_server_use_servers(zk_server_t *server)
{
    zk_buffer_printf(&lines, "use_servers\n");
    (void)server;
}

void zk_peers_unlisten(zk_peers_t *peers)
{
    zk_buffer_printf(&lines, "peers_unlisten\n");
    (void)peers;
}

void zk_peers_connect(zk_peers_t *peers, int64_t sid, bool for_observers)
{
    zk_buffer_printf(&lines, "peers_connect %" PRId64 "%s\n", sid,
                     for_observers ? " for observers" : "");
    (void)peers;
}

void zk_peers_send(zk_peers_t *peers, uint64_t link, const void *bytes, size_t size)
{
    zk_buffer_printf(&lines, "peers_send %" PRIu64 " '%.*s'\n", link, (int)size,
                     (const char *)bytes);
    (void)peers;
}

void zk_peers_send_packed(zk_peers_t *peers, uint64_t link, const void *bytes, size_t size)
{
    zk_buffer_printf(&lines, "packed ");
    zk_peers_send(peers, link, bytes, size);
}

void zk_peers_flush(zk_peers_t *peers)
{
    zk_buffer_printf(&lines, "peers_flush\n");
    (void)peers;
}

void zk_peers_await_drained(zk_peers_t *peers, uint64_t link)
{
    zk_buffer_printf(&lines, "peers_await_drained %" PRIu64 "\n", link);
    (void)peers;
}

void zk_peers_close(zk_peers_t *peers, uint64_t link)
{
    zk_buffer_printf(&lines, "peers_close %" PRIu64 "\n", link);
    (void)peers;
}

void zk_peers_pause(zk_peers_t *peers, uint64_t link)
{
    zk_buffer_printf(&lines, "peers_pause %" PRIu64 "\n", link);
    (void)peers;
}

void zk_peers_resume(zk_peers_t *peers, uint64_t link)
{
    zk_buffer_printf(&lines, "peers_resume %" PRIu64 "\n", link);
    (void)peers;
}

int32_t zk_peers_tick(zk_peers_t *peers, int64_t mono_ms)
{
    zk_buffer_printf(&lines, "peers_tick\n");
    CU_ASSERT_EQUAL(mono_ms, recorder.server.mono_ms);
    (void)peers;
    return 33;
}

void zk_peers_set_settled(zk_peers_t *peers, bool is_settled)
{
    CU_ASSERT_TRUE(is_settled); /* see zk_zab_phase */
    (void)peers;
}

bool zk_oracle_grants(const zk_oracle_t *oracle, int64_t mono_ms)
{
    CU_ASSERT_EQUAL(mono_ms, recorder.server.mono_ms);
    (void)oracle;
    return recorder.is_granted;
}

bool zk_peers_listen_failed(const zk_peers_t *peers)
{
    (void)peers;
    return recorder.listen_failed;
}

/* ---- backup and restore ---- */

void zk_backup_begun(zk_backup_t *backup)
{
    (void)backup;
}

void zk_backup_ended(zk_backup_t *backup, const zk_snapshot_report_t *report)
{
    (void)backup;
    (void)report;
}

void zk_backup_sender_begun(zk_backup_sender_t *sender)
{
    (void)sender;
}

void zk_backup_sender_ended(zk_backup_sender_t *sender, const zk_snapshot_report_t *report)
{
    (void)sender;
    (void)report;
}

void zk_backup_sender_ask(zk_backup_sender_t *sender, uint64_t client)
{
    zk_buffer_printf(&lines, "backup_ask %" PRIu64 "\n", client);
    (void)sender;
}

void zk_backup_sender_read(zk_backup_sender_t *sender, uint64_t client, int64_t from)
{
    zk_buffer_printf(&lines, "backup_read %" PRIu64 " from %" PRId64 "\n", client, from);
    (void)sender;
}

void zk_backup_sender_forget(zk_backup_sender_t *sender, uint64_t client)
{
    (void)sender;
    (void)client;
}

zk_backup_part_t *zk_backup_sender_answer(zk_backup_sender_t *sender)
{
    zk_backup_part_t *part = recorder.backup_part;

    recorder.backup_part = NULL;
    (void)sender;
    return part;
}

void zk_backup_part_free(zk_backup_part_t *part)
{
    (void)part;
}

bool zk_restore_is_freezing(const zk_server_t *server)
{
    return server->is_frozen;
}

bool zk_restore_installed(zk_server_t *server, const zk_disk_report_t *report)
{
    (void)report;
    return server->restore != NULL;
}

/* ---- the audit log ---- */

void zk_audit_log_count_lost(zk_audit_log_t *log, int64_t events)
{
    if (events > 0)
        zk_buffer_printf(&lines, "audit lost %" PRId64 "\n", events);
    (void)log;
}

void zk_audit_log_write(zk_audit_log_t *log, zk_str_t events, int64_t wall_ms)
{
    zk_buffer_printf(&lines, "audit %" PRId64 " '%.*s'\n", wall_ms, events.length, events.data);
    (void)log;
}

/* ---- logins ---- */

bool zk_login_thread_take(zk_login_thread_t *thread, uint64_t client, zk_str_t token)
{
    zk_buffer_printf(&lines, "login_take %" PRIu64 " '%.*s'\n", client, token.length, token.data);
    (void)thread;
    return !recorder.login_is_full;
}

zk_login_answer_t *zk_login_thread_answer(zk_login_thread_t *thread)
{
    zk_login_answer_t *answer = recorder.login_answer;

    recorder.login_answer = NULL;
    (void)thread;
    return answer;
}

void zk_login_answer_free(zk_login_answer_t *answer)
{
    (void)answer;
}

void zk_login_thread_forget(zk_login_thread_t *thread, uint64_t client)
{
    zk_buffer_printf(&lines, "login_forget %" PRIu64 "\n", client);
    (void)thread;
}

/* ---- changes ---- */

static const char *feed_name(const zk_feed_thread_t *thread)
{
    return thread == recorder.server.feed ? "log" : "archive";
}

bool zk_feed_thread_take(zk_feed_thread_t *thread, uint64_t client, zk_str_t request,
                         int64_t upto_zxid)
{
    zk_buffer_printf(&lines, "feed_take %s %" PRIu64 " '%.*s' up to %" PRId64 "\n",
                     feed_name(thread), client, request.length, request.data, upto_zxid);
    return !recorder.feed_is_full;
}

bool zk_feed_thread_take_over(zk_feed_thread_t *thread, zk_feed_answer_t *answer)
{
    zk_buffer_printf(&lines, "feed_take_over %s %" PRIu64 "\n", feed_name(thread), answer->client);
    return !recorder.feed_is_full;
}

zk_feed_answer_t *zk_feed_thread_answer(zk_feed_thread_t *thread)
{
    zk_feed_answer_t **next =
        thread == recorder.server.feed ? &recorder.log_answer : &recorder.archive_answer;
    zk_feed_answer_t *answer = *next;

    *next = NULL;
    return answer;
}

void zk_feed_answer_free(zk_feed_answer_t *answer)
{
    (void)answer;
}

/* ---- disk thread ---- */

void zk_disk_thread_append(zk_disk_thread_t *thread, zk_blob_t *record)
{
    zk_buffer_printf(&lines, "disk_append %u bytes\n", (unsigned)record->size);
    zk_blob_release(record);
    (void)thread;
}

bool zk_disk_thread_is_behind(const zk_disk_thread_t *thread)
{
    (void)thread;
    return recorder.disk_is_behind;
}

void zk_disk_thread_roll(zk_disk_thread_t *thread)
{
    zk_buffer_printf(&lines, "disk_roll\n");
    (void)thread;
}

void zk_disk_thread_save_epoch(zk_disk_thread_t *thread, int64_t epoch, bool is_current)
{
    zk_buffer_printf(&lines, "disk_save_epoch %s %" PRId64 "\n",
                     is_current ? "current" : "accepted", epoch);
    (void)thread;
}

void zk_disk_thread_truncate(zk_disk_thread_t *thread, int64_t zxid)
{
    zk_buffer_printf(&lines, "disk_truncate %" PRId64 "\n", zxid);
    (void)thread;
}

void zk_archive_report_truncation(zk_archive_t *archive, int64_t zxid)
{
    zk_buffer_printf(&lines, "archive_truncation %" PRId64 "\n", zxid);
    (void)archive;
}

void zk_disk_thread_withdraw(zk_disk_thread_t *thread, int64_t zxid)
{
    zk_buffer_printf(&lines, "disk_withdraw %" PRId64 "\n", zxid);
    (void)thread;
}

void zk_disk_thread_install(zk_disk_thread_t *thread, int64_t zxid)
{
    zk_buffer_printf(&lines, "disk_install %" PRId64 "\n", zxid);
    (void)thread;
}

void zk_disk_thread_read_log(zk_disk_thread_t *thread, int64_t zxid, uint64_t link,
                             int64_t bytes_max)
{
    zk_buffer_printf(&lines,
                     "disk_read_log above %" PRId64 " link %" PRIu64 " at most %" PRId64 "\n", zxid,
                     link, bytes_max);
    (void)thread;
}

zk_disk_report_t *zk_disk_thread_report(zk_disk_thread_t *thread)
{
    zk_disk_report_t *report = recorder.disk_report;

    recorder.disk_report = NULL;
    (void)thread;
    return report;
}

void zk_disk_report_free(zk_disk_report_t *report)
{
    zk_buffer_printf(&lines, "disk_report_free\n");
    (void)report;
}

/* ---- snapshot thread ---- */

void zk_snapshot_thread_begin(zk_snapshot_thread_t *thread, int64_t zxid, int64_t size,
                              bool is_received)
{
    zk_buffer_printf(&lines, "snapshot_begin %" PRId64 " size %" PRId64 "%s\n", zxid, size,
                     is_received ? " received" : "");
    (void)thread;
}

void zk_snapshot_thread_expect_backup(zk_snapshot_thread_t *thread)
{
    (void)thread;
}

void zk_snapshot_thread_extra(zk_snapshot_thread_t *thread, int64_t records, int64_t bytes)
{
    zk_buffer_printf(&lines, "snapshot_extra %" PRId64 " %" PRId64 "\n", records, bytes);
    (void)thread;
}

void zk_snapshot_thread_chunk(zk_snapshot_thread_t *thread, zk_blob_t *chunk)
{
    zk_buffer_printf(&lines, "snapshot_chunk %u bytes\n", (unsigned)chunk->size);
    zk_blob_release(chunk);
    (void)thread;
}

void zk_snapshot_thread_end(zk_snapshot_thread_t *thread, uint64_t digest)
{
    zk_buffer_printf(&lines, "snapshot_end %" PRIu64 "\n", digest);
    (void)thread;
}

void zk_snapshot_thread_abort(zk_snapshot_thread_t *thread)
{
    zk_buffer_printf(&lines, "snapshot_abort\n");
    (void)thread;
}

void zk_snapshot_thread_purge(zk_snapshot_thread_t *thread, bool is_scheduled)
{
    zk_buffer_printf(&lines, "snapshot_purge%s\n", is_scheduled ? " scheduled" : "");
    (void)thread;
}

bool zk_snapshot_thread_is_behind(const zk_snapshot_thread_t *thread)
{
    (void)thread;
    return recorder.snapshot_is_behind;
}

zk_snapshot_report_t *zk_snapshot_thread_report(zk_snapshot_thread_t *thread)
{
    zk_snapshot_report_t *report = recorder.snapshot_report;

    recorder.snapshot_report = NULL;
    (void)thread;
    return report;
}

/* ---- files and settings ---- */

apr_status_t zk_store_sizes(const zk_store_t *store, int64_t *snapshot_bytes, int64_t *log_bytes,
                            apr_pool_t *scratch)
{
    *snapshot_bytes = recorder.snapshot_bytes;
    *log_bytes = 0;
    (void)store;
    (void)scratch;
    return APR_SUCCESS;
}

const char *zk_store_sync_thread_name(const zk_store_t *store)
{
    (void)store;
    return "SyncThread:1";
}

void zk_disk_thread_read_part(zk_disk_thread_t *thread, int64_t zxid, uint64_t link, int64_t bytes)
{
    zk_buffer_printf(&lines, "part ");
    zk_disk_thread_read_log(thread, zxid, link, bytes);
}

const zk_zab_t *zk_replica_zab(const zk_replica_t *replica)
{
    (void)replica;
    return NULL;
}

zk_zab_phase_t zk_zab_phase(const zk_zab_t *zab)
{
    (void)zab;
    return ZK_ZAB_BROADCAST;
}

bool zk_zab_is_behind(const zk_zab_t *zab)
{
    (void)zab;
    return false;
}

uint64_t zk_zab_encode_loading(const zk_zab_t *zab, zk_buffer_t *packet)
{
    (void)zab;
    (void)packet;
    return 0;
}

apr_status_t zk_load_watched(zk_store_t *store, zk_replica_t *replica, zk_source_t *source,
                             const zk_load_watcher_t *watcher, int64_t *last_zxid, zk_note_t *note)
{
    (void)watcher;
    zk_buffer_printf(&lines, "load\n");
    *last_zxid = recorder.load_zxid;
    snprintf(note->text, sizeof(note->text), "log.5 is damaged");
    (void)store;
    (void)replica;
    (void)source;
    return recorder.load_status;
}

int64_t zk_settings_packed_bytes(const zk_config_t *config, int64_t bytes)
{
    (void)config;
    return bytes / 4;
}

/* ---- figures for operators ---- */

void zk_source_set_clocks(zk_source_t *source, int64_t wall_ms, int64_t mono_ms)
{
    (void)source;
    (void)wall_ms;
    (void)mono_ms;
}

void zk_source_proposed(zk_source_t *source, size_t bytes)
{
    zk_buffer_printf(&lines, "source_proposed %zu\n", bytes);
    (void)source;
}

bool zk_source_answer_word(zk_source_t *source, uint64_t client, uint32_t word, zk_str_t argument)
{
    zk_buffer_printf(&lines, "source_answer_word %" PRIu64 " %u\n", client, (unsigned)word);
    (void)source;
    (void)argument;
    return word == 1;
}

void zk_source_log_synced(zk_source_t *source, const zk_disk_report_t *report)
{
    zk_buffer_printf(&lines, "source_log_synced %" PRId64 "\n", report->zxid);
    (void)source;
}

void zk_source_snapshot_taken(zk_source_t *source, const zk_snapshot_report_t *report)
{
    zk_buffer_printf(&lines, "source_snapshot_taken %" PRId64 "\n", report->zxid);
    (void)source;
}

void zk_manager_loaded(zk_manager_t *manager)
{
    zk_buffer_printf(&lines, "manager_loaded\n");
    (void)manager;
}

/* ---- failure ---- */

void zk_server_fail(zk_server_t *server, int exit_code, plat_service_event_t event,
                    const char *thread, const char *why)
{
    zk_buffer_printf(&lines, "fail with %d in %s: %s\n", exit_code, thread, why);
    server->failed = true;
    (void)event;
}

void zk_server_advise(zk_server_t *server, apr_status_t rv, zk_note_t *note)
{
    (void)server;
    if (APR_STATUS_IS_ENOSPC(rv))
        zk_note(note, APR_SUCCESS, "disk full, with advice");
}
