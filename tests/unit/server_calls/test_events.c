/* test_events.c -- tests which events are passed to the replica, which pause a link and which stop
 * the server. */
#include "lib/zk_test.h"

#include <string.h>

#include "lib/texts.h"
#include "server_calls/recorder.h"

/* ---- connections of clients ---- */

static void events_of_clients_are_passed_to_the_replica(void)
{
    zk_net_handlers_t handlers = zk_server_client_handlers(&recorder.server);
    const uint64_t clients[] = {5, 6};
    const zk_str_t inputs[] = {zk_str("frame and more"), zk_str("other")};

    handlers.opened(handlers.baton, 5, zk_str("/10.0.0.1"), 99);
    handlers.ahead(handlers.baton, clients, inputs, 2);
    handlers.frame(handlers.baton, 5, zk_str("frame"));
    handlers.gone(handlers.baton, 5, ZK_NET_GONE_OURS);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "event CLIENT_OPENED client 5 port 99 '/10.0.0.1'\n"
                                            "fetch for 5 'frame and more'\nfetch for 6 'other'\n"
                                            "event CLIENT_FRAME client 5 'frame'\n"
                                            "login_forget 5\nevent CLIENT_GONE client 5\n");
}

static void a_complete_login_gives_an_identity_before_its_answer(void)
{
    zk_login_answer_t answer = {.client = 5, .identity = "bob", .token = zk_str("proof")};

    recorder.login_answer = &answer;
    zk_server_take_reports(&recorder.server);
    CU_ASSERT_STRING_EQUAL(
        recorder_take(),
        "event CLIENT_PROVED client 5 'bob'\nevent CLIENT_ANSWERED client 5 'proof'\n");
    answer = (zk_login_answer_t){.client = 6, .why = "wrong password"};
    recorder.login_answer = &answer;
    zk_server_take_reports(&recorder.server);
    CU_ASSERT_PTR_NOT_NULL(
        strstr(recorder_take(), "event CLIENT_ANSWERED client 6 'wrong password'"));
}

static void changes_that_the_log_lacks_are_looked_for_in_the_archive(void)
{
    zk_feed_answer_t answer = {.client = 5, .batch = {.zxid = 9}};

    recorder.log_answer = &answer;
    zk_server_take_reports(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "event CHANGES_READ client 5\n");
    answer.batch.zxid = -1;
    recorder.log_answer = &answer;
    zk_server_take_reports(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "feed_take_over archive 5\n");
    recorder.archive_answer = &answer;
    zk_server_take_reports(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "event CHANGES_READ client 5\n");
    recorder.log_answer = &answer;
    recorder.feed_is_full = true;
    zk_server_take_reports(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(),
                           "feed_take_over archive 5\nevent CHANGES_READ client 5\n");
}

static void parts_of_a_backup_are_passed_to_the_replica(void)
{
    zk_backup_part_t part = {5, zk_str("part")};

    recorder.backup_part = &part;
    zk_server_take_reports(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "event BACKUP_READ client 5 'part'\n");
}

static void four_letter_words_are_not_passed_to_the_replica(void)
{
    zk_net_handlers_t handlers = zk_server_client_handlers(&recorder.server);

    CU_ASSERT_TRUE(handlers.word(handlers.baton, 5, 1, zk_str("")));
    CU_ASSERT_FALSE(handlers.word(handlers.baton, 5, 2, zk_str("")));
    CU_ASSERT_STRING_EQUAL(recorder_take(), "source_answer_word 5 1\nsource_answer_word 5 2\n");
}

/* Return what is logged when client 1, with session 0xabc, is closed for the reason WHY. */
static const char *logged_of_gone(zk_net_gone_t why)
{
    zk_net_handlers_t handlers = zk_server_client_handlers(&recorder.server);

    zk_test_begin_log(ZK_LOG_INFO);
    handlers.gone(handlers.baton, 1, why);
    return zk_test_end_log();
}

static void a_connection_ended_by_the_client_is_logged_with_its_session(void)
{
    CU_ASSERT_PTR_NOT_NULL(
        strstr(logged_of_gone(ZK_NET_GONE_PEER), "address = /127.0.0.1:4321, session = 0xabc"));
    CU_ASSERT_PTR_NOT_NULL(strstr(logged_of_gone(ZK_NET_GONE_BAD_FRAME), "Close of session 0xabc"));
    CU_ASSERT_STRING_EQUAL(logged_of_gone(ZK_NET_GONE_OURS), "");
}

/* ---- links to other servers ---- */

static const char *stream_part(zk_event_type_t type)
{
    zk_event_t event = type == ZK_EVENT_PEER_STREAM   ? (zk_event_t){.type = type, .peer_stream.link = 7}
                       : type == ZK_EVENT_PEER_PACKET ? (zk_event_t){.type = type, .peer_packet.link = 7}
                                                      : (zk_event_t){.type = type, .peer_connected.link = 7};

    zk_server_peer_event(&recorder.server, &event);
    return recorder_take();
}

static void reading_pauses_while_a_snapshot_arrives_faster_than_it_is_written(void)
{
    CU_ASSERT_STRING_EQUAL(stream_part(ZK_EVENT_PEER_STREAM), "event PEER_STREAM link 7\n");
    recorder.snapshot_is_behind = true;
    CU_ASSERT_STRING_EQUAL(stream_part(ZK_EVENT_PEER_STREAM),
                           "event PEER_STREAM link 7\npeers_pause 7\n");
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "peers_tick\n");
    recorder.snapshot_is_behind = false;
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "peers_resume 7\npeers_tick\n");
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "peers_tick\n");
}

static void reading_from_the_leader_pauses_while_the_disk_is_behind(void)
{
    recorder.disk_is_behind = true;
    CU_ASSERT_STRING_EQUAL(stream_part(ZK_EVENT_PEER_PACKET), "event PEER_PACKET link 7\n"); /* of a learner */
    (void)stream_part(ZK_EVENT_PEER_CONNECTED);
    CU_ASSERT_STRING_EQUAL(stream_part(ZK_EVENT_PEER_PACKET), "event PEER_PACKET link 7\npeers_pause 7\n");
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "peers_tick\n");
    recorder.disk_is_behind = false;
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "peers_resume 7\npeers_tick\n");
}

static void other_packets_do_not_pause_their_link(void)
{
    recorder.snapshot_is_behind = true;
    CU_ASSERT_STRING_EQUAL(stream_part(ZK_EVENT_PEER_PACKET), "event PEER_PACKET link 7\n");
}

static void the_next_time_limit_of_links_is_stored(void)
{
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_EQUAL(recorder.server.peers_due_ms, 33);
    (void)recorder_take();
    recorder.server.peers = NULL;
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "");
}

static void a_server_that_cannot_listen_on_its_election_port_stops(void)
{
    recorder.listen_failed = true;
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_PTR_NOT_NULL(strstr(recorder_take(), "fail with 14 in ListenerHandler: "));
}

static void the_replica_learns_when_the_oracle_changes(void)
{
    static int somewhere;

    recorder.server.oracle = (zk_oracle_t *)(void *)&somewhere;
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "peers_tick\n");
    recorder.is_granted = true;
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "event ORACLE granted\npeers_tick\n");
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "peers_tick\n");
    recorder.is_granted = false;
    zk_server_tick_peers(&recorder.server);
    CU_ASSERT_STRING_EQUAL(recorder_take(), "event ORACLE\npeers_tick\n");
}

/* ---- reports of the disk thread ---- */

/* Return the calls that follow a report of KIND with STATUS. */
static const char *report_disk(zk_disk_kind_t kind, apr_status_t status)
{
    zk_disk_report_t report = {.kind = kind, .status = status, .zxid = 6, .epoch = 2, .link = 0};

    snprintf(report.note.text, sizeof(report.note.text), "cannot write");
    if (kind == ZK_DISK_LOG_READ) {
        report.zxid = 0;
        report.link = 7;
        report.payloads_count = status == APR_SUCCESS ? 3 : 0;
    }
    recorder.disk_report = &report;
    zk_server_take_reports(&recorder.server);
    return recorder_take();
}

static void only_a_successful_sync_is_passed_to_the_replica(void)
{
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_SYNCED, APR_SUCCESS),
                           "source_log_synced 6\nevent LOG_SYNCED zxid 6\ndisk_report_free\n");
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_SYNCED, APR_EGENERAL),
                           "fail with 1 in SyncThread:1: cannot write\ndisk_report_free\n");
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_SYNCED, APR_SUCCESS),
                           "source_log_synced 6\ndisk_report_free\n");
}

static void a_damaged_log_stops_the_server_with_the_exit_code_for_damaged_data(void)
{
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_SYNCED, ZK_E_CORRUPT),
                           "fail with 3 in SyncThread:1: cannot write\ndisk_report_free\n");
}

static void a_full_disk_stops_the_server_with_advice(void)
{
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_SYNCED, APR_ENOSPC),
                           "fail with 1 in SyncThread:1: disk full, with advice\n"
                           "disk_report_free\n");
}

static void an_epoch_is_passed_to_the_replica_after_it_is_saved(void)
{
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_EPOCH_SAVED, APR_SUCCESS),
                           "event EPOCH_SAVED accepted 2\ndisk_report_free\n");
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_EPOCH_SAVED, ZK_E_NO_SNAPSHOT),
                           "fail with 3 in SyncThread:1: cannot write\ndisk_report_free\n");
}

static void files_that_changed_are_loaded_again(void)
{
    recorder.load_zxid = 4;
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_TRUNCATED, APR_SUCCESS),
                           "load\nmanager_loaded\nevent RELOADED zxid 4\ndisk_report_free\n");
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_INSTALLED, APR_SUCCESS),
                           "load\nmanager_loaded\nevent RELOADED zxid 4\ndisk_report_free\n");
}

/* The leader then sends its data. */
static void files_that_cannot_be_loaded_are_reported_to_the_replica(void)
{
    recorder.load_status = ZK_E_CORRUPT;
    CU_ASSERT_STRING_EQUAL(
        report_disk(ZK_DISK_INSTALLED, APR_SUCCESS),
        "load\nmanager_loaded\nevent RELOADED zxid 6 failed\ndisk_report_free\n");
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_TRUNCATED, ZK_E_NO_SNAPSHOT),
                           "manager_loaded\nevent RELOADED zxid 6 failed\ndisk_report_free\n");
}

static void a_truncation_that_cannot_be_written_stops_the_server(void)
{
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_TRUNCATED, APR_EGENERAL),
                           "fail with 1 in SyncThread:1: cannot write\ndisk_report_free\n");
}

static void a_log_that_cannot_be_read_for_a_learner_is_replaced_by_a_snapshot(void)
{
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_LOG_READ, APR_SUCCESS),
                           "event LOG_READ link 7 records 3\ndisk_report_free\n");
    CU_ASSERT_STRING_EQUAL(report_disk(ZK_DISK_LOG_READ, APR_EGENERAL),
                           "event LOG_READ link 7 records 0 not usable\ndisk_report_free\n");
}

/* ---- reports of the snapshot thread ---- */

static const char *report_snapshot(apr_status_t status, bool is_received, bool is_aborted)
{
    recorder.snapshot_report = zk_calloc(1, sizeof(*recorder.snapshot_report));
    *recorder.snapshot_report = (zk_snapshot_report_t){
        .status = status, .zxid = 6, .is_received = is_received, .is_aborted = is_aborted};
    snprintf(recorder.snapshot_report->note.text, sizeof(recorder.snapshot_report->note.text),
             "cannot write");
    zk_server_take_reports(&recorder.server);
    return recorder_take();
}

static void a_new_snapshot_is_counted_and_old_ones_are_purged_if_that_is_configured(void)
{
    CU_ASSERT_STRING_EQUAL(report_snapshot(APR_SUCCESS, false, false),
                           "event SNAPSHOT_DONE zxid 6\nsource_snapshot_taken 6\n");
    recorder.server.purges_often = true;
    CU_ASSERT_STRING_EQUAL(report_snapshot(APR_SUCCESS, false, false),
                           "event SNAPSHOT_DONE zxid 6\nsource_snapshot_taken 6\nsnapshot_purge\n");
}

static void an_aborted_snapshot_does_not_stop_the_server(void)
{
    CU_ASSERT_STRING_EQUAL(report_snapshot(APR_EGENERAL, true, true),
                           "event SNAPSHOT_DONE zxid 6 failed\n");
}

/* The log has all data of a local snapshot. */
static void a_full_disk_stops_the_server_only_for_a_snapshot_from_the_leader(void)
{
    CU_ASSERT_STRING_EQUAL(report_snapshot(APR_ENOSPC, false, false),
                           "event SNAPSHOT_DONE zxid 6 failed\n");
    CU_ASSERT_STRING_EQUAL(report_snapshot(APR_ENOSPC, true, false),
                           "event SNAPSHOT_DONE zxid 6 failed\n"
                           "fail with 10 in Snapshot Thread: disk full, with advice\n");
}

static void a_snapshot_that_cannot_be_written_stops_the_server(void)
{
    CU_ASSERT_STRING_EQUAL(report_snapshot(APR_EGENERAL, false, false),
                           "event SNAPSHOT_DONE zxid 6 failed\n"
                           "fail with 10 in Snapshot Thread: cannot write\n");
}

static const zk_test_t tests[] = {
    {"reading from the leader pauses while the disk is behind",
     reading_from_the_leader_pauses_while_the_disk_is_behind},
    {"events of clients are passed to the replica", events_of_clients_are_passed_to_the_replica},
    {"a complete login gives an identity before its answer",
     a_complete_login_gives_an_identity_before_its_answer},
    {"changes that the log lacks are looked for in the archive",
     changes_that_the_log_lacks_are_looked_for_in_the_archive},
    {"parts of a backup are passed to the replica", parts_of_a_backup_are_passed_to_the_replica},
    {"four-letter words are not passed to the replica",
     four_letter_words_are_not_passed_to_the_replica},
    {"a connection ended by the client is logged with its session",
     a_connection_ended_by_the_client_is_logged_with_its_session},
    {"reading pauses while a snapshot arrives faster than it is written",
     reading_pauses_while_a_snapshot_arrives_faster_than_it_is_written},
    {"other packets do not pause their link", other_packets_do_not_pause_their_link},
    {"the next time limit of links is stored", the_next_time_limit_of_links_is_stored},
    {"the replica learns when the oracle changes", the_replica_learns_when_the_oracle_changes},
    {"a server that cannot listen on its election port stops",
     a_server_that_cannot_listen_on_its_election_port_stops},
    {"only a successful sync is passed to the replica",
     only_a_successful_sync_is_passed_to_the_replica},
    {"a damaged log stops the server with the exit code for damaged data",
     a_damaged_log_stops_the_server_with_the_exit_code_for_damaged_data},
    {"a full disk stops the server with advice", a_full_disk_stops_the_server_with_advice},
    {"an epoch is passed to the replica after it is saved",
     an_epoch_is_passed_to_the_replica_after_it_is_saved},
    {"files that changed are loaded again", files_that_changed_are_loaded_again},
    {"files that cannot be loaded are reported to the replica",
     files_that_cannot_be_loaded_are_reported_to_the_replica},
    {"a truncation that cannot be written stops the server",
     a_truncation_that_cannot_be_written_stops_the_server},
    {"a log that cannot be read for a learner is replaced by a snapshot",
     a_log_that_cannot_be_read_for_a_learner_is_replaced_by_a_snapshot},
    {"a new snapshot is counted, and old ones are purged if that is configured",
     a_new_snapshot_is_counted_and_old_ones_are_purged_if_that_is_configured},
    {"an aborted snapshot does not stop the server", an_aborted_snapshot_does_not_stop_the_server},
    {"a full disk stops the server only for a snapshot from the leader",
     a_full_disk_stops_the_server_only_for_a_snapshot_from_the_leader},
    {"a snapshot that cannot be written stops the server",
     a_snapshot_that_cannot_be_written_stops_the_server},
    {NULL, NULL},
};

ZK_TEST_SUITE(suite_events, "server/events", tests, recorder_setup, recorder_teardown);
