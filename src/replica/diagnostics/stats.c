/* stats.c -- counts what the replica does, and how long its answers take.
 *
 * The clock stands still during a pass of the server's loop, and most reads are answered in the pass in which
 * they came.  So these are only counted at first, and get their time from zk_replica_answers_sent at the end
 * of the pass: two clock readings for all of its requests. */
#include "replica/diagnostics/stats.h"

#include <string.h>

#include "replica/replica_internal.h"
#include "wire/opcode.h"

/* The place of TYPE in zk_replica_stats_t.request_time; -1: it is not measured. */
static int place_of(int32_t type)
{
    if (type == ZK_OP_PING || type == ZK_OP_AUTH || type == ZK_OP_SASL)
        return -1;
    if (type == ZK_OP_CREATE_SESSION || type == ZK_OP_CLOSE_SESSION)
        type = -type; /* where notifications and pings would be */
    return type > 0 && type < ZK_REQUEST_TIMES ? type : 0;
}

const char *zk_replica_request_time_name(int place)
{
    if (place == 0)
        return "other";
    return zk_opcode_name(place == -ZK_OP_CREATE_SESSION || place == -ZK_OP_CLOSE_SESSION ? -place
                                                                                          : place);
}

void zk_stats_answered(zk_replica_t *replica, int32_t type, int64_t received_us)
{
    int place = place_of(type);

    if (place < 0)
        return;
    if (received_us == replica->mono_us)
        replica->stats.answered_at_once[place]++;
    else
        zk_histogram_add(&replica->stats.request_time[place],
                         replica->mono_us - received_us, 1);
}

void zk_stats_applied(zk_replica_t *replica, int64_t proposed_us)
{
    int64_t took_us = replica->mono_us - proposed_us;

    zk_histogram_add(&replica->stats.commit_time, took_us, 1);
    if (replica->options.in_ensemble && replica->role == ZK_ROLE_LEADER)
        zk_reservoir_add(&replica->stats.quorum_ack_latency, took_us / 1000);
}

void zk_replica_answers_sent(zk_replica_t *replica, int64_t took_us)
{
    zk_replica_stats_t *stats = &replica->stats;

    for (int place = 0; place < ZK_REQUEST_TIMES; place++) {
        if (stats->answered_at_once[place] == 0)
            continue;
        zk_histogram_add(&stats->request_time[place], took_us, stats->answered_at_once[place]);
        stats->answered_at_once[place] = 0;
    }
}

const zk_replica_stats_t *zk_replica_stats(const zk_replica_t *replica)
{
    return &replica->stats;
}

/* Call HANDLE for each summary, those of reservoirs included. */
static void each_summary(zk_replica_stats_t *stats, void (*handle)(zk_summary_t *summary))
{
    handle(&stats->read_latency.summary);
    handle(&stats->update_latency.summary);
    handle(&stats->propagation_latency.summary);
    handle(&stats->quorum_ack_latency.summary);
    handle(&stats->throttle_time.summary);
    handle(&stats->token_deficit);
    for (int type = 0; type < 5; type++)
        handle(&stats->watch_told[type]);
}

static void turn(zk_summary_t *summary)
{
    zk_quantiles_turn(&summary->quantiles);
}

void zk_replica_turn_stats(zk_replica_t *replica)
{
    each_summary(&replica->stats, turn);
}

void zk_replica_reset_stats(zk_replica_t *replica)
{
    zk_replica_stats_t *stats = &replica->stats;
    zk_replica_stats_t old;

    each_summary(stats, zk_summary_reset);
    old = *stats;
    *stats = (zk_replica_stats_t){
        .outstanding = old.outstanding,
        .response_last_bytes = -1,
        .response_min_bytes = -1,
        .response_max_bytes = -1,
        .snapshots = old.snapshots,
        .last_snapshot_zxid = old.last_snapshot_zxid,
        .last_snapshot_wall_ms = old.last_snapshot_wall_ms,
        .pending_syncs = old.pending_syncs,
        .read_latency = old.read_latency,
        .update_latency = old.update_latency,
        .propagation_latency = old.propagation_latency,
        .quorum_ack_latency = old.quorum_ack_latency,
        .throttle_time = old.throttle_time,
        .connection_drop_probability = old.connection_drop_probability,
        .token_deficit = old.token_deficit,
    };
    memcpy(stats->watch_told, old.watch_told, sizeof(stats->watch_told));
    zk_zab_reset_counts(replica->zab);
}

void zk_stats_free(zk_replica_t *replica)
{
    zk_replica_stats_t *stats = &replica->stats;

    zk_reservoir_free(&stats->read_latency);
    zk_reservoir_free(&stats->update_latency);
    zk_reservoir_free(&stats->propagation_latency);
    zk_reservoir_free(&stats->quorum_ack_latency);
    zk_reservoir_free(&stats->throttle_time);
    each_summary(stats, zk_summary_free);
}
