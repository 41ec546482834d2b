/* replica_internal.h -- the state of a replica: what its files share, and the parts that one file
 * each owns.
 *
 * A part is a pointer to a type that only its file knows (`syncs` is private to syncs.c); the other
 * files call the functions of its header.
 *
 * The order of calls: replica.c receives an event and passes it to the file that handles it.
 * inbox.c, receive.c and dispatch.c route a client's frame: a write goes to prepare.c at once, a read is
 * answered by read.c at once unless the client still waits for something (reply_order.c).  commit.c
 * applies what zab delivers and calls reply.c to answer. */
#ifndef ZK_REPLICA_REPLICA_INTERNAL_H
#define ZK_REPLICA_REPLICA_INTERNAL_H

#include "base/arena.h"
#include "base/log.h"
#include "base/random.h"
#include "replica/diagnostics/survey_health.h"
#include "replica/replica.h"
#include "replica/writes/pending.h"
#include "wire/opcode.h"

/* What this server does for its clients. */
typedef enum zk_role {
    ZK_ROLE_NONE,     /* nothing: there is no leader */
    ZK_ROLE_LEADER,   /* prepare their writes; also a standalone server */
    ZK_ROLE_LEARNER,  /* forward them */
    ZK_ROLE_READ_ONLY /* answer reads of clients that accept read-only mode */
} zk_role_t;

struct zk_replica {
    zk_replica_options_t options; /* constant, but for its limits */
    int32_t quota_reserve_used;   /* writes of quotas since the tree became full */
    zk_random_t random;
    zk_tree_t *tree;
    zk_watch_table_t *watches;
    zk_session_table_t *sessions;
    zk_zab_t *zab;
    zk_zab_outputs_t outputs; /* of zab, until zk_zab_events_carry_out */
    zk_pending_t pending;     /* leader */
    zk_replica_stats_t stats;

    /* the current step */
    zk_actions_t *actions; /* NULL during recovery */
    int64_t wall_ms;
    int64_t mono_ms;
    int64_t mono_us;
    zk_arrival_t came; /* when the frame came that is being handled */
    int32_t reply_code; /* of the reply that was begun last */
    bool zab_moved;    /* zab was stepped in it */
    bool watches_added;
    bool carrying_out; /* zab's outputs are being carried out */

    /* scratch memory: the arena is emptied at each step and each delivery, a buffer by whoever uses
     * it next */
    zk_arena_t *arena;
    zk_buffer_t record; /* the txn being encoded */
    zk_buffer_t parts;  /* sub-records of a multi */
    zk_buffer_t text;

    /* changed by replica.c only */
    bool started;
    bool shutting_down;
    bool drained;
    bool deliveries_wait;    /* zab may have more to deliver */
    int64_t last_tick_ms;    /* monotonic */
    int64_t activity_due_ms; /* activity.c: when to look for silent clients again */
    zk_usage_meter_t *meter; /* may be NULL */
    void *meter_baton;
    zk_health_reporter_t *health_reporter; /* may be NULL */
    void *health_baton;
    zk_applied_t *applied; /* may be NULL */
    void *applied_baton;

    /* changed by roles.c only */
    zk_role_t role;
    bool has_state; /* the loaded state may be read without a leader */
    int64_t looking_since_ms;

    /* changed by one other file each */
    bool truncating;         /* zab_events.c: waiting for RELOADED */
    int64_t next_session_id; /* handshake.c */
    int64_t loaded_zxid;     /* recovery.c: the state up to here was loaded, not delivered */
    bool answers_wait; /* reply_order.c: the next step sends them, and applies nothing before */
    bool output_overflows; /* client_memory.c: output has exceeded a limit in this step */
    int64_t next_watch_warning_ms; /* client_memory.c */
    int32_t suspended_clients;     /* lease.c */
    int64_t settled_ms;            /* lease.c: the confirmation with which they were last compared */

    int64_t large_response_bytes; /* stuck_clients.c: it is told of every longer response */

    size_t held_output_bytes; /* hold.c, lease.c: in the outboxes of all clients */

    struct zk_replica_clients *clients;
    struct zk_reply_order *reply_order;
    struct zk_replica_client *scheduled_clients; /* inbox.c */
    struct zk_long_reads *long_reads;
    struct zk_shares *shares;
    struct zk_rate_limits *rate_limits;
    struct zk_subtrees *subtrees;
    struct zk_throttle *throttle;
    struct zk_throttle_queue *throttle_queue;
    struct zk_throttle_connections *throttle_connections;
    struct zk_outstanding_txns *outstanding_txns;
    struct zk_log_messages *log_messages;
    struct zk_writer_notes *writer_notes; /* NULL: none are taken */
    struct zk_recovery *recovery;
    struct zk_snapshots *snapshots;
    struct zk_expired_znodes *expired_znodes;
    struct zk_shedding *shedding;
    struct zk_maintenance *maintenance;
    struct zk_keeper *keeper;
    struct zk_surveys *surveys;
    struct zk_traffic *traffic;
    struct zk_stuck_clients *stuck_clients;
    /* members of an ensemble */
    struct zk_hold *hold;
    struct zk_syncs *syncs;
    struct zk_snapshot_transfer *snapshot_transfer;
    struct zk_learner_requests *learner_requests;
    struct zk_observer_requests *observer_requests;
    struct zk_learner_loads *learner_loads;
    struct zk_proposals *proposals;
};

static inline int64_t zk_replica_last_zxid(const zk_replica_t *replica)
{
    return zk_tree_last_zxid(replica->tree);
}

/* The last txn that was applied or logged. */
static inline int64_t zk_replica_last_known_zxid(const zk_replica_t *replica)
{
    int64_t logged = zk_zab_last_logged(replica->zab), delivered = zk_zab_last_delivered(replica->zab);

    return logged > delivered ? logged : delivered;
}

static inline void zk_replica_count_usage(const zk_replica_t *replica, zk_usage_t usage,
                                          zk_str_t path, int64_t bytes)
{
    if (replica->meter != NULL && replica->actions != NULL) /* loading data is not counted as use */
        replica->meter(replica->meter_baton, usage, path, bytes);
}

/* Fetch the memory that the next ZK_REPLICA_FETCH_MAX deliveries need: it may have left the processor's caches since
 * their txns were prepared. */
void zk_replica_fetch_commits(const zk_replica_t *replica);

/* Everything accepted before the shutdown is durable and answered: report that, once. */
void zk_replica_report_drained(zk_replica_t *replica);

#endif
