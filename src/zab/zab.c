/* zab.c -- creates and loads the state of this module, and dispatches events to the present phase and role.
 *
 * roles.c has the table of phases, and what begins and ends them. */
#include "zab/zab.h"

#include <inttypes.h>

#include "base/mutation.h"
#include "base/log.h"
#include "base/status.h"
#include "zab/lost_log.h"
#include "zab/machine.h"

enum {
    HISTORY_COUNT = 500,
    HISTORY_BYTES = 32 * 1024 * 1024,
    LINK_BYTES = 256 * 1024 * 1024,
    EPOCH_WAIT_TICKS = 2
};

/* ---- create and destroy ---- */

/* Let VOTERS be those of an ensemble of one. */
static void list_itself(zk_voters_t *voters, int64_t sid)
{
    const zk_member_t self = {.sid = sid, .client_port = -1, .weight = 1};
    zk_server_list_t *list = zk_server_list_create(&self, 1, false, 0);

    zk_voters_init(voters, list);
    zk_server_list_release(list);
}

zk_zab_t *zk_zab_create(const zk_zab_options_t *options)
{
    zk_zab_t *zab = zk_calloc(1, sizeof(*zab));
    zk_zab_options_t *own = &zab->options;

    ZK_ASSERT(options->is_alone || options->servers != NULL);
    *own = *options;
    own->servers = own->next_servers = NULL; /* see zab->voters */
    if (own->is_alone)
        list_itself(&zab->voters, own->self);
    else
        zk_voters_init(&zab->voters, options->servers);
    zab->will_observe = own->is_observer;
    zab->appointed = zab->silent_sid = zab->handover.announced = zab->preference.candidate = -1;
    own->features &= ~(uint32_t)ZK_ZAB_FEATURE_HEARTBEAT; /* the timeout alone decides */
    if (own->leader_timeout_ms > 0)
        own->features |= ZK_ZAB_FEATURE_HEARTBEAT;
    if (own->first_counter <= 0)
        own->first_counter = 1;
    if (own->history_count_max <= 0)
        own->history_count_max = HISTORY_COUNT;
    if (own->history_bytes_max <= 0)
        own->history_bytes_max = HISTORY_BYTES;
    if (own->link_bytes_max <= 0)
        own->link_bytes_max = LINK_BYTES;
    if (own->connect_limit <= 0)
        own->connect_limit = own->init_limit;
    if (own->epoch_wait_max_ms == 0)
        own->epoch_wait_max_ms = EPOCH_WAIT_TICKS * own->tick_ms;
    zab->leader_sid = -1;
    zab->accepted_epoch = zab->current_epoch = 0;
    zab->held_zxid = ZK_HELD_UNKNOWN;
    zab->stepped_down_ms = INT64_MIN;
    zab->arena = zk_arena_create();
    zk_random_seed(&zab->random, own->random_seed);
    zab->next_master = (uint32_t)zk_random_below(&zab->random, ZK_VOTERS_MAX);
    zk_zab_history_init(&zab->history, own->is_alone ? 0 : (size_t)own->history_count_max,
                        own->history_bytes_max);
    if (!own->is_alone)
        zab->election = zk_election_create(own, &zab->voters);
    if (options->next_servers != NULL)
        zk_reconfig_load(zab, options->next_servers);
    return zab;
}

static void free_peers(zk_zab_t *zab)
{
    size_t i;

    for (i = 0; i < zab->lead.count; i++)
        zab->lead.peers[i]->is_gone = true;
    zk_leader_sweep(zab);
    zk_free(zab->lead.peers);
}

void zk_zab_set_limits(zk_zab_t *zab, int64_t history_bytes, int64_t link_bytes, int64_t disk_bytes)
{
    if (history_bytes > 0)
        zab->options.history_bytes_max = zab->history.bytes_max = history_bytes;
    if (link_bytes > 0)
        zab->options.link_bytes_max = link_bytes;
    if (disk_bytes > 0)
        zab->options.disk_bytes_max = disk_bytes;
}

void zk_zab_destroy(zk_zab_t *zab)
{
    if (zab == NULL)
        return;
    free_peers(zab);
    zk_buffer_free(&zab->learner.deferred);
    zk_election_destroy(zab->election);
    zk_server_list_release(zab->announced);
    zk_voters_free(&zab->voters);
    zk_zab_history_free(&zab->history);
    zk_arena_destroy(zab->arena);
    zk_free(zab);
}

void zk_zab_load_begin(zk_zab_t *zab, int64_t zxid)
{
    zk_zab_history_reset(&zab->history, zxid);
    if (zab->is_reloading) {
        zk_reconfig_reload(zab, zxid);
        zab->standing = ZK_ZAB_MEMBER;
    }
    zab->load_began = true;
}

void zk_zab_load_txn(zk_zab_t *zab, int64_t zxid, zk_blob_t *payload)
{
    zk_zab_history_t *history = &zab->history;
    int64_t before = zk_zab_history_before(history, history->tail);
    zk_blob_t *delivered;

    if (zxid <= before)
        return; /* it is in the snapshot */
    if (!zk_zxid_is_next(before, zxid, zab->options.first_counter)) {
        zk_warn("gap in the log between 0x%" PRIx64 " and 0x%" PRIx64
                ": learners that need older transactions get a snapshot",
                (uint64_t)before, (uint64_t)zxid);
        zk_zab_history_reset(history, zxid);
        return;
    }
    zk_reconfig_proposed(zab, zxid, zk_str_n((const char *)payload->bytes, payload->size), NULL);
    zk_zab_history_push(history, zxid, payload);
    history->committed = history->logged = history->durable = history->tail;
    zk_zab_history_deliver(history, &zxid, &delivered);
    zk_blob_release(delivered);
}

void zk_zab_load_past(zk_zab_t *zab, int64_t zxid, zk_str_t payload)
{
    zk_zab_history_add_past(&zab->history, zxid, payload);
}

void zk_zab_applied(zk_zab_t *zab, uint64_t digest, bool is_exact)
{
    zk_zab_history_t *history = &zab->history;
    zk_tree_state_t tree = {digest, true, is_exact};

    if (history->delivered > history->first)
        zk_zab_history_at(history, history->delivered - 1)->tree = tree;
    else
        history->dropped.last.tree = tree;
}

void zk_zab_held(zk_zab_t *zab, int64_t zxid)
{
    zab->held_zxid = zxid;
}

/* ---- writing to disk ---- */

void zk_machine_save_epoch(zk_zab_t *zab, int64_t epoch, bool is_current, zk_zab_outputs_t *outputs)
{
    zk_zab_output_t *output = zk_zab_output(outputs, ZK_ZAB_SAVE_EPOCH);

    ZK_ASSERT(epoch >= (is_current ? zab->current_epoch : zab->accepted_epoch));
    output->epoch = epoch;
    output->is_current = is_current;
    zab->saves_pending++;
}

void zk_machine_append(zk_zab_t *zab, size_t position, zk_zab_outputs_t *outputs)
{
    zk_zab_history_t *history = &zab->history;

    ZK_ASSERT(position <= history->tail && history->durable <= history->logged);
    for (; history->logged < position; history->logged++) {
        const zk_proposal_t *proposal = zk_zab_history_at(history, history->logged);
        zk_zab_output_t *output;

        if (zab->options.is_observer && !zab->options.observer_logs)
            continue;
        output = zk_zab_output(outputs, ZK_ZAB_APPEND_LOG);
        output->zxid = proposal->zxid;
        output->blob = zk_blob_hold(proposal->payload);
        if (ZK_MUTATION(ack_before_sync) && zab->state == ZK_SERVER_FOLLOWING && zab->is_serving)
            zk_learner_send(zab, ZK_PACKET_ACK, proposal->zxid, ZK_STR_NULL, outputs);
    }
    if (zab->options.is_observer && !zab->options.observer_logs)
        history->durable = history->logged;
}

/* ---- events ---- */

static void progress(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    if (zab->leaves && zab->history.delivered == zab->history.committed)
        zk_machine_leave(zab, outputs);
    zk_disk_watch_progress(zab, outputs);
    zk_lost_log_progress(zab, outputs);
    zk_handover_progress(zab, outputs);
    zk_machine_next_role(zab, outputs);
    if (!zk_machine_has_role(zab))
        return;
    if (zab->state == ZK_SERVER_LEADING)
        zk_leader_progress(zab, outputs);
    else
        zk_learner_progress(zab, outputs);
    if (zab->is_observer_master)
        zk_sync_progress(zab, outputs);
}

static void receive_notification(zk_zab_t *zab, const zk_zab_event_t *event,
                                 zk_zab_outputs_t *outputs)
{
    if (zab->election == NULL || zk_heartbeat_receive(zab, event->sid, event->bytes, outputs))
        return;
    if (zab->shuts_down || zk_handover_hear(zab, event->sid, event->bytes))
        return;
    if (zab->phase == ZK_ZAB_LEAVING && (zk_disk_watch_hangs(zab) || zk_zab_is_log_blocked(zab)))
        return; /* its answer would name a role that has ended */
    if (zab->phase == ZK_ZAB_ELECTION &&
        zk_reconfig_receive(zab, event->sid, event->bytes, outputs))
        zk_machine_look(zab, outputs);
    if (zk_election_receive(zab->election, event->sid, event->bytes, zab->now_ms, outputs) &&
        zab->state == ZK_SERVER_LEADING)
        zab->lead.voter_left = true;
    if (zab->state == ZK_SERVER_LEADING && zab->is_serving)
        zk_leader_hear(zab, event->sid, event->bytes, outputs);
    zk_silence_receive(zab, event->sid, event->bytes, outputs);
}

static bool is_next_synced(const zk_zab_history_t *history, int64_t synced_zxid)
{
    return history->durable < history->logged && zk_zab_history_at(history, history->durable)->zxid <= synced_zxid;
}

static void log_synced(zk_zab_t *zab, const zk_zab_event_t *event, zk_zab_outputs_t *outputs)
{
    zk_zab_history_t *history = &zab->history;

    while (is_next_synced(history, event->zxid)) {
        int64_t zxid = zk_zab_history_at(history, history->durable)->zxid;

        history->durable++;
        /* A Paddock leader treats an ACK as cumulative.  ZooKeeper needs one for each proposal. */
        if (zab->learner.features != 0 && is_next_synced(history, event->zxid))
            continue;
        if (zab->state == ZK_SERVER_FOLLOWING && zab->is_serving)
            zk_learner_send(zab, ZK_PACKET_ACK, zxid, ZK_STR_NULL, outputs);
    }
    if (zab->state == ZK_SERVER_LEADING && zab->phase != ZK_ZAB_LEAVING)
        zk_broadcast_ack(zab, zab->options.self, zk_zab_last_durable(zab));
}

static void epoch_saved(zk_zab_t *zab, const zk_zab_event_t *event, zk_zab_outputs_t *outputs)
{
    int64_t *epoch = event->is_current ? &zab->current_epoch : &zab->accepted_epoch;

    ZK_ASSERT(zab->saves_pending > 0 && event->epoch >= *epoch);
    zab->saves_pending--;
    zab->disk_moved_ms = zab->now_ms;
    *epoch = event->epoch;
    if (event->is_current)
        zab->standing = ZK_ZAB_MEMBER;
    if (!zk_machine_has_role(zab))
        return;
    if (zab->state == ZK_SERVER_LEADING)
        zk_discovery_saved(zab, event->is_current, outputs);
    else
        zk_learner_event(zab, event, outputs);
}

/* Handle the end of a reload: log and tree were truncated, or replaced by a leader's snapshot. */
static void reloaded(zk_zab_t *zab, const zk_zab_event_t *event, zk_zab_outputs_t *outputs)
{
    if (!zab->is_reloading || zab->is_truncating != (event->type == ZK_ZAB_RELOADED))
        return;
    zab->is_reloading = false;
    zk_reconfig_loaded(zab, outputs);
    if (event->failed && (zab->is_truncating || zab->load_began)) {
        zk_error("no state is left to start from: this server has no vote until a leader has "
                 "given it one");
        zk_zab_history_reset(&zab->history, -1);
        zab->may_vote = false;
    }
    if (zab->phase != ZK_ZAB_LEAVING)
        zk_learner_event(zab, event, outputs);
}

/* Is EVENT for the present role?  Links that the role does not expect are closed. */
static bool belongs_to_a_role(zk_zab_t *zab, const zk_zab_event_t *event, zk_zab_outputs_t *outputs)
{
    bool has_role = zk_machine_has_role(zab);

    if (event->type == ZK_ZAB_PEER_OPENED &&
        (!has_role || (zab->state != ZK_SERVER_LEADING && !zab->is_observer_master)))
        zk_machine_close(event->link, outputs);
    else if (event->type == ZK_ZAB_PEER_CONNECTED && (!has_role || zab->state == ZK_SERVER_LEADING))
        zk_machine_close(event->link, outputs);
    else
        return has_role;
    return false;
}

static void tick(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_disk_watch_tick(zab);
    if (zab->phase == ZK_ZAB_ELECTION) {
        zk_election_tick(zab->election, zab->now_ms, outputs);
        zk_sole_voter_elect(zab);
    } else if (zab->phase == ZK_ZAB_LEAVING)
        return;
    else if (zab->state == ZK_SERVER_LEADING)
        zk_leader_tick(zab, outputs);
    else
        zk_learner_tick(zab, outputs);
    zk_observer_master_tick(zab, outputs);
    zk_heartbeat_tick(zab, outputs);
    zk_preference_tick(zab, outputs);
}

static void shut_down(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zab->shuts_down = true;
    if (!zk_handover_before_stop(zab, outputs))
        zk_machine_leave(zab, outputs);
}

void zk_zab_step(zk_zab_t *zab, const zk_zab_event_t *event, zk_zab_outputs_t *outputs)
{
    zk_arena_reset(zab->arena);
    if (event->mono_ms > zab->now_ms)
        zab->now_ms = event->mono_ms;
    switch (event->type) {
    case ZK_ZAB_TICK:
        tick(zab, outputs);
        break;
    case ZK_ZAB_PEER_NOTIFICATION:
        receive_notification(zab, event, outputs);
        break;
    case ZK_ZAB_PEER_REFUSED:
        if (zab->phase == ZK_ZAB_ELECTION)
            zk_election_refused(zab->election, event->sid, zab->now_ms);
        break;
    case ZK_ZAB_PEER_WAITING:
        if (zab->phase == ZK_ZAB_BROADCAST && !zab->shuts_down)
            zk_election_tell(zab->election, event->sid, 0, outputs);
        break;
    case ZK_ZAB_LOG_SYNCED:
        log_synced(zab, event, outputs);
        break;
    case ZK_ZAB_EPOCH_SAVED:
        epoch_saved(zab, event, outputs);
        break;
    case ZK_ZAB_RELOADED:
    case ZK_ZAB_STREAMED:
        reloaded(zab, event, outputs);
        break;
    case ZK_ZAB_WITHDRAWN:
        zk_machine_withdrawn(zab, event->failed);
        break;
    case ZK_ZAB_LOG_STATE:
        zab->log_state = event->log_state;
        break;
    case ZK_ZAB_ORACLE:
        zab->is_granted = event->is_granted && zab->options.has_oracle;
        break;
    case ZK_ZAB_HANDOVER:
        zk_handover_command(zab, event->sid, outputs);
        break;
    case ZK_ZAB_SHUTDOWN:
        shut_down(zab, outputs);
        break;
    case ZK_ZAB_PEER_CONNECTED:
    case ZK_ZAB_PEER_CONNECT_FAILED:
    case ZK_ZAB_PEER_OPENED:
    case ZK_ZAB_PEER_PACKET:
    case ZK_ZAB_PEER_ADDRESS_LOST:
    case ZK_ZAB_PEER_GONE:
    case ZK_ZAB_SNAPSHOT_SENT:
    case ZK_ZAB_LOG_READ:
    case ZK_ZAB_STREAM_PART:
        if (!belongs_to_a_role(zab, event, outputs))
            break;
        if (zab->state == ZK_SERVER_LEADING || zk_observer_master_has(zab, event))
            zk_leader_event(zab, event, outputs);
        else
            zk_learner_event(zab, event, outputs);
        break;
    }
    progress(zab, outputs);
    zk_leader_sweep(zab);
}

bool zk_machine_is_deliverable(const zk_zab_t *zab)
{
    const zk_zab_history_t *history = &zab->history;

    if (history->delivered == history->committed || history->delivered == history->logged)
        return false;
    /* Txns that a learner receives before it serves are applied only once they are durable. */
    return zab->phase != ZK_ZAB_SYNCHRONIZATION || history->delivered < history->durable;
}

bool zk_zab_deliver(zk_zab_t *zab, int64_t *zxid, zk_blob_t **payload, zk_zab_outputs_t *outputs)
{
    if (zab->is_reloading || !zk_machine_is_deliverable(zab)) {
        /* All delivered txns are applied now: continue what waited for that. */
        progress(zab, outputs);
        zk_leader_sweep(zab);
        return false;
    }
    zk_zab_history_deliver(&zab->history, zxid, payload);
    if (zab->is_serving) /* otherwise uncommitted transactions are delivered too */
        zk_standing_note_commit(zab, *zxid);
    return true;
}
