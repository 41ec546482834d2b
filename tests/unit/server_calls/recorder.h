/* recorder.h -- records the calls that events.c, step.c and actions.c make to the rest of a server.
 *
 * recorder.c has a body for each function that those files call: it writes the call as a line, and
 * returns what the test has set here.  So each decision shows without sockets, threads or files:
 *
 *   recorder.snapshot_is_behind = true;
 *   zk_server_peer_event(&recorder.server, &event);
 *   CU_ASSERT_STRING_EQUAL(recorder_take(), "event PEER_STREAM link 7\npeers_pause 7\n"); */
#ifndef ZK_TEST_RECORDER_H
#define ZK_TEST_RECORDER_H

#include "server/server_internal.h"

typedef struct recorder {
    zk_server_t server; /* of an ensemble, unless a test sets peers to NULL */
    zk_config_t config;
    bool disk_is_behind;     /* zk_disk_thread_is_behind */
    bool snapshot_is_behind; /* zk_snapshot_thread_is_behind */
    bool listen_failed;      /* zk_peers_listen_failed */
    bool is_granted;         /* zk_oracle_grants */
    apr_status_t load_status;
    int64_t load_zxid;
    int64_t snapshot_bytes;                /* zk_store_sizes */
    zk_login_answer_t *login_answer;       /* the next one */
    bool login_is_full;                    /* zk_login_thread_take refuses */
    bool feed_is_full;                     /* zk_feed_thread_take and _take_over refuse */
    zk_feed_answer_t *log_answer;          /* the next one of the thread that reads the log */
    zk_feed_answer_t *archive_answer;      /* the same of the archive's */
    zk_backup_part_t *backup_part;         /* the next one */
    zk_disk_report_t *disk_report;         /* the next one */
    zk_snapshot_report_t *snapshot_report; /* the next one, from zk_malloc */
} recorder_t;

extern recorder_t recorder;

/* Before each test: a server without failures and without calls. */
void recorder_setup(void);

/* After each test. */
void recorder_teardown(void);

/* The calls since the last look, one a line. */
const char *recorder_take(void);

/* Have the server carry out the COUNT actions at ITEMS, whose bytes are BYTES. */
void recorder_carry_out(zk_action_t *items, size_t count, const char *bytes);

#endif
