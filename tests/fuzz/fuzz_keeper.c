/* fuzz_keeper.c -- sends requests to a standalone replica with the extensions of ClickHouse Keeper.
 *
 * The input is frames of a session.  A request with an odd xid leaves its txn pending, so that the next is checked
 * against the pending changes.  Records and steps are small, so that their limits are met.  The replica must keep its
 * invariants, and every txn must have the digest that was foreseen. */
#include "fuzz.h"

#include <apr_general.h>

#include "base/log.h"
#include "replica/replica.h"
#include "wire/frame.h"

enum { CLIENT = 1, RECORD_BYTES = 400 };

typedef struct fuzzed_server {
    zk_replica_t *replica;
    int64_t logged, synced;
} fuzzed_server_t;

static void step(fuzzed_server_t *server, zk_event_t event)
{
    zk_actions_t actions;
    char text[256];

    zk_actions_init(&actions);
    event.wall_ms = event.mono_ms = 1000;
    zk_replica_step(server->replica, &event, &actions);
    for (size_t i = 0; i < actions.count; i++)
        if (actions.items[i].type == ZK_ACTION_APPEND_LOG) {
            ZK_ASSERT(actions.items[i].blob->size <= RECORD_BYTES);
            server->logged = actions.items[i].zxid;
        }
    zk_actions_free(&actions);
    ZK_ASSERT(zk_replica_check(server->replica, text, sizeof(text)) == NULL);
}

static void send_frame(fuzzed_server_t *server, const uint8_t *body, size_t size, bool syncs)
{
    step(server,
         (zk_event_t){.type = ZK_EVENT_CLIENT_FRAME, .client_frame = {CLIENT, zk_str_n((const char *)body, size)}});
    if (syncs && server->logged > server->synced) {
        server->synced = server->logged;
        step(server, (zk_event_t){.type = ZK_EVENT_LOG_SYNCED, .log_synced = {server->synced}});
    }
    while (zk_replica_has_more(server->replica))
        step(server, (zk_event_t){.type = ZK_EVENT_TICK});
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const uint8_t connect[45] = {[27] = 16}; /* the length of the password */
    zk_replica_options_t options = {.server_id = 1,
                                    .tick_ms = 2000,
                                    .session_timeout_min_ms = 4000,
                                    .session_timeout_max_ms = 40000,
                                    .snap_count = INT32_MAX / 2,
                                    .digest_enabled = true,
                                    .enforce_quota = true,
                                    .has_keeper_extensions = true,
                                    .has_no_feed = true,
                                    .outstanding_max = 1000,
                                    .record_bytes_max = RECORD_BYTES,
                                    .read_step_cost = 2,
                                    .kept_part_bytes = 16,
                                    .limits.kept_bytes = 1200,
                                    .large_request_threshold = -1,
                                    .container_check_ms = 60000,
                                    .container_max_per_minute = 1,
                                    .audited = true,
                                    .auth = {.digest_enabled = true, .digest_algorithm = "SHA1"}};
    static bool is_initialized;
    fuzzed_server_t server = {NULL, 0, 0};
    zk_frame_t frame;

    if (!is_initialized) {
        ZK_ASSERT(apr_initialize() == APR_SUCCESS);
        zk_log_setup(stderr, ZK_LOG_ERROR, -1);
        is_initialized = true;
    }
    server.replica = zk_replica_create(&options);
    zk_replica_start(server.replica, 1000, 1000);
    step(&server,
         (zk_event_t){.type = ZK_EVENT_CLIENT_OPENED, .client_opened = {.client = CLIENT, .address = zk_str("::1")}});
    send_frame(&server, connect, sizeof(connect), true);
    for (; zk_frame_scan(&frame, data, size, INT32_MAX) == ZK_FRAME_WHOLE && frame.length >= 8; size -= frame.bytes) {
        send_frame(&server, frame.body, (size_t)frame.length, frame.body[3] % 2 == 0);
        data += frame.bytes;
    }
    ZK_ASSERT(zk_replica_stats(server.replica)->digest_mismatches == 0);
    zk_replica_destroy(server.replica);
    return 0;
}
