/* zab_events.c -- turns outputs of zab into actions, and events of peers into events of zab.
 *
 * Outputs are worked through in order, in one loop.  Handling one may produce more (a learner's
 * request becomes a proposal), which are appended to the same list.  zab is never stepped from
 * inside the loop, because a packet in the list is valid only until the next step.
 *
 * zab writes what is to be sent into actions->bytes itself, so that nothing is copied. */
#include "replica/replication/zab_events.h"

#include "base/mutation.h"
#include "replica/actions.h"
#include "replica/diagnostics/surveys.h"
#include "replica/replica_internal.h"
#include "replica/replication/leader_requests.h"
#include "replica/replication/learner_requests.h"
#include "replica/replication/maintenance.h"
#include "replica/replication/observer_requests.h"
#include "replica/replication/roles.h"
#include "replica/replication/syncs.h"
#include "replica/requests/keeper.h"
#include "replica/sessions/hold.h"
#include "replica/snapshots/snapshot_transfer.h"
#include "replica/snapshots/snapshots.h"

/* ---- outputs ---- */

static void emit_bytes(zk_replica_t *replica, zk_action_type_t type, const zk_zab_output_t *output)
{
    zk_action_t *action = zk_action_add(replica, type, 0);

    action->sid = output->sid;
    action->link = output->link;
    action->offset = output->offset;
    action->length = output->length;
    action->tells_drained = output->tells_drained;
}

static void answer_sync(zk_replica_t *replica, uint64_t link)
{
    const zk_quorum_packet_t packet = {.type = ZK_PACKET_SYNC, .authinfo = {.count = -1}};
    size_t before = replica->outputs.count;

    zk_zab_send_packet(replica->zab, link, &packet, &replica->outputs);
    if (replica->outputs.count == before + 1) {
        zk_zab_output_t answer = replica->outputs.items[--replica->outputs.count];

        ZK_ASSERT(answer.type == ZK_ZAB_PEER_SEND);
        emit_bytes(replica, ZK_ACTION_PEER_SEND, &answer);
    }
}

static void send_to_peer(zk_replica_t *replica, const zk_zab_output_t *output)
{
    const char *packet = (const char *)replica->outputs.bytes->data + output->offset;
    int32_t type = (int32_t)zk_get_u32(packet);
    bool is_commit = type == ZK_PACKET_COMMIT || type == ZK_PACKET_COMMIT_AND_ACTIVATE ||
                     type == ZK_PACKET_INFORM || type == ZK_PACKET_INFORM_AND_ACTIVATE;
    size_t count = is_commit ? zk_syncs_take_before(replica, output->link,
                                                    (int64_t)zk_get_u64(packet + sizeof(type)))
                             : 0;

    for (; count > 0; count--)
        answer_sync(replica, output->link);
    emit_bytes(replica, ZK_ACTION_PEER_SEND, output);
}

static void connect_leader(zk_replica_t *replica, const zk_zab_output_t *output)
{
    zk_action_t *action = zk_action_add(replica, ZK_ACTION_CONNECT_LEADER, 0);

    action->sid = output->sid;
    action->for_observers = output->for_observers;
}

static void append_log(zk_replica_t *replica, const zk_zab_output_t *output)
{
    zk_action_t *append = zk_action_add(replica, ZK_ACTION_APPEND_LOG, 0);
    size_t bytes = output->blob->size;

    append->zxid = output->zxid;
    append->blob = output->blob;
    zk_snapshots_logged(replica, output->zxid, bytes);
}

static void save_epoch(zk_replica_t *replica, const zk_zab_output_t *output)
{
    zk_action_t *save = zk_action_add(replica, ZK_ACTION_SAVE_EPOCH, 0);

    save->epoch = output->epoch;
    save->is_current = output->is_current;
}

static void close_link(zk_replica_t *replica, uint64_t link)
{
    if (link != 0) {
        zk_snapshot_transfer_stop(replica, link);
        zk_snapshot_transfer_link_ends(replica, link, false);
    }
    zk_action_add(replica, ZK_ACTION_PEER_CLOSE, 0)->link = link;
}

static void truncate_log(zk_replica_t *replica, int64_t zxid)
{
    ZK_ASSERT(replica->role == ZK_ROLE_NONE);
    zk_snapshots_abort(replica);
    zk_hold_before_reload(replica, false, zxid);
    replica->truncating = true;
    zk_action_add(replica, ZK_ACTION_TRUNCATE_LOG, 0)->zxid = zxid;
}

static void read_log(zk_replica_t *replica, const zk_zab_output_t *output)
{
    zk_action_t *read = zk_action_add(replica, ZK_ACTION_READ_LOG, 0);

    read->zxid = output->zxid;
    read->link = output->link;
    read->length = output->length;
}

static void pass_packet(zk_replica_t *replica, const zk_zab_output_t *output)
{
    if (!zk_zab_is_serving(replica->zab) && !ZK_MUTATION(request_after_role))
        return; /* the role has ended in the step that brought it, and its link with it */
    if (output->packet->type == ZK_PACKET_MAINTENANCE)
        zk_maintenance_packet(replica, output->link, output->packet->data);
    else if (output->packet->type == ZK_PACKET_QUESTION || output->packet->type == ZK_PACKET_ANSWER)
        zk_surveys_packet(replica, output->link, output->packet);
    else if (output->packet->type == ZK_PACKET_KEEPER)
        zk_keeper_packet(replica, output->link, output->packet->data);
    else if (zk_zab_state(replica->zab) == ZK_SERVER_LEADING)
        zk_leader_requests_packet(replica, output->sid, output->link, output->packet);
    else if (output->link != 0)
        zk_observer_requests_packet(replica, output->sid, output->link, output->packet);
    else
        zk_learner_requests_packet(replica, output->packet);
}

static void learner_gone(zk_replica_t *replica, uint64_t link)
{
    zk_snapshot_transfer_stop(replica, link);
    zk_leader_requests_link_gone(replica, link);
}

/* Carry out an OUTPUT for links or disk; false where it is neither. */
static bool carry_out_io(zk_replica_t *replica, const zk_zab_output_t *output)
{
    switch (output->type) {
    case ZK_ZAB_NOTIFY:
        emit_bytes(replica, ZK_ACTION_NOTIFY, output);
        return true;
    case ZK_ZAB_PEER_SEND:
        send_to_peer(replica, output);
        return true;
    case ZK_ZAB_LISTEN:
        zk_action_add(replica, ZK_ACTION_LISTEN, 0)->for_observers = output->for_observers;
        return true;
    case ZK_ZAB_UNLISTEN:
        zk_action_add(replica, ZK_ACTION_UNLISTEN, 0);
        return true;
    case ZK_ZAB_SERVERS:
        zk_action_add(replica, ZK_ACTION_USE_SERVERS, 0);
        return true;
    case ZK_ZAB_CONNECT_LEADER:
        connect_leader(replica, output);
        return true;
    case ZK_ZAB_PEER_CLOSE:
        close_link(replica, output->link);
        return true;
    case ZK_ZAB_SAVE_EPOCH:
        save_epoch(replica, output);
        return true;
    case ZK_ZAB_SAVE_REFUSAL:
        zk_action_add(replica, ZK_ACTION_SAVE_REFUSAL, 0)->epoch = output->epoch;
        return true;
    case ZK_ZAB_SAVE_NO_VOTE:
        zk_action_add(replica, ZK_ACTION_SAVE_NO_VOTE, 0);
        return true;
    case ZK_ZAB_APPEND_LOG:
        append_log(replica, output);
        return true;
    case ZK_ZAB_TRUNCATE_LOG:
        truncate_log(replica, output->zxid);
        return true;
    case ZK_ZAB_WITHDRAW:
        zk_action_add(replica, ZK_ACTION_WITHDRAW, 0)->zxid = output->zxid;
        return true;
    case ZK_ZAB_READ_LOG:
        read_log(replica, output);
        return true;
    default:
        return false;
    }
}

static void carry_out(zk_replica_t *replica, const zk_zab_output_t *output)
{
    if (carry_out_io(replica, output))
        return;
    switch (output->type) {
    case ZK_ZAB_RECEIVE_SNAPSHOT:
        zk_snapshot_transfer_receive(replica, output->link, output->zxid);
        break;
    case ZK_ZAB_SEND_SNAPSHOT:
        zk_snapshot_transfer_send(replica, output->link, output->is_packed);
        break;
    case ZK_ZAB_SERVE:
        zk_role_comes(replica);
        break;
    case ZK_ZAB_STOP_SERVING:
        zk_role_ends(replica);
        break;
    case ZK_ZAB_REPLICA_PACKET:
        pass_packet(replica, output);
        break;
    case ZK_ZAB_LEARNER_GONE:
        learner_gone(replica, output->link);
        break;
    case ZK_ZAB_CONFIRMED:
        zk_syncs_confirmed(replica, output->zxid);
        break;
    case ZK_ZAB_STOPPED:
        zk_replica_report_drained(replica);
        break;
    default:
        break;
    }
}

void zk_zab_events_carry_out(zk_replica_t *replica)
{
    zk_zab_outputs_t *outputs = &replica->outputs;
    size_t i;

    if (replica->carrying_out)
        return; /* the loop below handles it */
    replica->carrying_out = true;
    replica->zab_moved = replica->zab_moved || outputs->count > 0;
    for (i = 0; i < outputs->count; i++) {
        zk_zab_output_t output = outputs->items[i];

        outputs->items[i].blob = NULL; /* the action owns it now */
        carry_out(replica, &output);
    }
    zk_zab_outputs_clear(outputs);
    replica->carrying_out = false;
}

/* ---- packets ---- */

bool zk_zab_events_find_way(const zk_replica_t *replica, int64_t sid, int64_t via, bool may_go_up, uint64_t *link,
                            uint32_t *features)
{
    if (zk_zab_find_learner(replica->zab, sid, link, features) ||
        zk_zab_find_learner(replica->zab, via, link, features))
        return true;
    *link = 0;
    *features = zk_zab_leader_features(replica->zab);
    return may_go_up && replica->role == ZK_ROLE_LEARNER;
}

void zk_zab_events_send(zk_replica_t *replica, uint64_t link, int32_t type, int64_t zxid,
                        zk_str_t data, const zk_id_vector_t *authinfo)
{
    zk_quorum_packet_t packet;

    packet.type = type;
    packet.zxid = zxid;
    packet.data = data;
    packet.authinfo.count = -1;
    packet.authinfo.items = NULL;
    if (authinfo != NULL)
        packet.authinfo = *authinfo;
    zk_zab_send_packet(replica->zab, link, &packet, &replica->outputs);
    zk_zab_events_carry_out(replica);
}

/* ---- events ---- */

void zk_zab_events_step(zk_replica_t *replica, zk_zab_event_t *event)
{
    ZK_ASSERT(!replica->carrying_out);
    event->mono_ms = replica->mono_ms;
    replica->zab_moved = true;
    zk_zab_step(replica->zab, event, &replica->outputs);
    zk_zab_events_carry_out(replica);
}

/* Their writes and new sessions would wait for an operator. */
static void disconnect_waiting(zk_replica_t *replica)
{
    zk_replica_client_t *client;
    uint32_t slot = 0;

    while ((client = zk_replica_client_next(replica, &slot)) != NULL)
        if (client->first != NULL && client->held == NULL &&
            (client->first->kind == ZK_REQUEST_WRITE || client->first->kind == ZK_REQUEST_CONNECT))
            zk_replica_client_cut(replica, client);
}

/* Pass on EVENT if it is for zab; false: it is another one. */
static bool pass_on(zk_replica_t *replica, const zk_event_t *event)
{
    zk_zab_event_t step;

    switch (event->type) {
    case ZK_EVENT_LOG_SYNCED:
        step = (zk_zab_event_t){.type = ZK_ZAB_LOG_SYNCED, .zxid = event->log_synced.zxid};
        break;
    case ZK_EVENT_PEER_NOTIFICATION:
        step = (zk_zab_event_t){.type = ZK_ZAB_PEER_NOTIFICATION,
                                .sid = event->peer_notification.sid,
                                .bytes = event->peer_notification.frame};
        break;
    case ZK_EVENT_PEER_REFUSED:
        step = (zk_zab_event_t){.type = ZK_ZAB_PEER_REFUSED, .sid = event->peer_refused.sid};
        break;
    case ZK_EVENT_PEER_WAITING:
        step = (zk_zab_event_t){.type = ZK_ZAB_PEER_WAITING, .sid = event->peer_waiting.sid};
        break;
    case ZK_EVENT_PEER_CONNECTED:
        step = (zk_zab_event_t){.type = ZK_ZAB_PEER_CONNECTED, .link = event->peer_connected.link};
        step.holds_clients = zk_hold_has_clients(replica);
        break;
    case ZK_EVENT_PEER_CONNECT_FAILED:
        step = (zk_zab_event_t){.type = ZK_ZAB_PEER_CONNECT_FAILED};
        break;
    case ZK_EVENT_PEER_OPENED:
        step = (zk_zab_event_t){
            .type = ZK_ZAB_PEER_OPENED, .link = event->peer_opened.link, .bytes = event->peer_opened.address};
        break;
    case ZK_EVENT_PEER_PACKET:
        step = (zk_zab_event_t){
            .type = ZK_ZAB_PEER_PACKET, .link = event->peer_packet.link, .bytes = event->peer_packet.packet};
        break;
    case ZK_EVENT_PEER_ADDRESS_LOST:
        step = (zk_zab_event_t){.type = ZK_ZAB_PEER_ADDRESS_LOST, .link = event->peer_address_lost.link};
        break;
    case ZK_EVENT_LOG_STATE:
        step = (zk_zab_event_t){.type = ZK_ZAB_LOG_STATE, .log_state = event->log_state};
        if (event->log_state.is_lost && event->log_state.has_waiting_write)
            disconnect_waiting(replica);
        break;
    case ZK_EVENT_ORACLE:
        step = (zk_zab_event_t){.type = ZK_ZAB_ORACLE, .is_granted = event->oracle.is_granted};
        break;
    case ZK_EVENT_HANDOVER:
        step = (zk_zab_event_t){.type = ZK_ZAB_HANDOVER, .sid = event->handover.sid};
        break;
    case ZK_EVENT_EPOCH_SAVED:
        step = (zk_zab_event_t){
            .type = ZK_ZAB_EPOCH_SAVED, .epoch = event->epoch_saved.epoch, .is_current = event->epoch_saved.is_current};
        break;
    case ZK_EVENT_WITHDRAWN:
        step = (zk_zab_event_t){.type = ZK_ZAB_WITHDRAWN, .failed = event->withdrawn.failed};
        break;
    case ZK_EVENT_LOG_READ:
        step = (zk_zab_event_t){.type = ZK_ZAB_LOG_READ, .link = event->log_read.link, .log = event->log_read.part};
        break;
    default:
        return false;
    }
    zk_zab_events_step(replica, &step);
    return true;
}

static void take_stream(zk_replica_t *replica, uint64_t link, zk_str_t part, bool is_last)
{
    zk_zab_event_t step = {.type = ZK_ZAB_STREAM_PART, .link = link, .last = is_last};

    zk_snapshot_transfer_part(replica, link, part, is_last);
    zk_zab_events_step(replica, &step);
}

static void link_drained(zk_replica_t *replica, uint64_t link)
{
    zk_zab_event_t step = {.type = ZK_ZAB_PEER_GONE, .link = link};

    if (zk_snapshot_transfer_is_cancelled(replica, link)) {
        close_link(replica, link);
        learner_gone(replica, link);
    } else {
        step.type = zk_snapshot_transfer_drained(replica, link) ? ZK_ZAB_SNAPSHOT_SENT : ZK_ZAB_STREAM_PART;
    }
    zk_zab_events_step(replica, &step);
}

static void link_gone(zk_replica_t *replica, uint64_t link)
{
    zk_zab_event_t step = {.type = ZK_ZAB_PEER_GONE, .link = link};

    learner_gone(replica, link);
    if (zk_snapshot_transfer_link_ends(replica, link, true))
        zk_zab_events_step(replica, &step);
}

static void reloaded(zk_replica_t *replica, int64_t zxid, bool failed)
{
    zk_zab_event_t step = {.type = ZK_ZAB_RELOADED, .zxid = zxid, .failed = failed};

    if (zk_snapshot_transfer_reloaded(replica, failed))
        return;
    ZK_ASSERT(replica->truncating);
    replica->truncating = false;
    zk_role_state_loaded(replica, !failed);
    zk_zab_events_step(replica, &step);
}

bool zk_zab_events_handle(zk_replica_t *replica, const zk_event_t *event)
{
    switch (event->type) {
    case ZK_EVENT_PEER_STREAM:
        take_stream(replica, event->peer_stream.link, event->peer_stream.part, event->peer_stream.is_last);
        return true;
    case ZK_EVENT_PEER_DRAINED:
        link_drained(replica, event->peer_drained.link);
        return true;
    case ZK_EVENT_PEER_GONE:
        link_gone(replica, event->peer_gone.link);
        return true;
    case ZK_EVENT_RELOADED:
        reloaded(replica, event->reloaded.zxid, event->reloaded.failed);
        return true;
    default:
        return pass_on(replica, event);
    }
}
