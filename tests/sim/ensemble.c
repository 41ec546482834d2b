/* ensemble.c -- simulates the additional parts of a member of an ensemble: links to other servers,
 * epochs, truncation, received snapshots.
 *
 * A learner's link is a stream: QuorumPackets without any outer length, and after a SNAP the raw
 * body of a snapshot with its end mark and a signature.  As in src/peer, the receiver finds where
 * each of them ends.
 *
 * Damaged data is put aside, and it is stored durably (disk.lost) that this server has no vote
 * until a leader has sent it a state. */
#include "sim/ensemble.h"

#include <stdio.h>
#include <string.h>

#include "base/mutation.h"
#include "replica/snapshots/load_past.h"
#include "sim/packets.h"
#include "wire/codec.h"

enum { CONNECT_TRIES = 5, CONNECT_PAUSE_MS = 100, CNX_TIMEOUT_MS = 5000 };

/* ---- options ---- */

/* The lists that SERVER finds in its files, and its role by them. */
static void use_files(const sim_t *sim, const sim_server_t *server, zk_zab_options_t *zab)
{
    const zk_member_t *self;

    zab->servers = server->servers != NULL ? server->servers : sim->configured;
    zab->next_servers = server->next_servers;
    self = zk_server_list_find(zab->servers, server->sid);
    if (self == NULL && zab->next_servers != NULL)
        self = zk_server_list_find(zab->next_servers, server->sid);
    zab->is_observer = self != NULL && self->is_observer;
}

/* Write the lists that SERVER goes by to its files, at once and durably.  A failure does not stop it. */
static void save_lists(sim_t *sim, sim_server_t *server)
{
    const zk_zab_t *zab = zk_replica_zab(server->replica);
    const zk_server_list_t *next = zk_zab_next_servers(zab);

    if (server->disk.full || server->disk.fails_next)
        return;
    zk_server_list_release(server->servers);
    zk_server_list_release(server->next_servers);
    server->servers = zk_server_list_hold(zk_zab_servers(zab));
    server->next_servers = next != NULL ? zk_server_list_hold(next) : NULL;
    sim_changes_proposed(sim, server);
}

void sim_ensemble_reconfigured(sim_t *sim, const sim_server_t *server, zk_str_t text, int64_t zxid)
{
    zk_server_list_t *list = NULL;
    zk_note_t note;

    if (zk_server_list_parse(&list, text, false, &note) != APR_SUCCESS) {
        sim_fail(sim, "the reconfiguration 0x%" PRIx64 " sets no list: %s", (uint64_t)zxid,
                 note.text);
        return;
    }
    zk_server_list_release(sim->servers_list);
    sim->servers_list = list;
    sim->stats.lists++;
    sim->changed_us = sim->now_us;
    sim_check_durable(sim, server, zxid);
    sim_changes_committed(sim);
}

void sim_ensemble_options(sim_t *sim, sim_server_t *server, zk_replica_options_t *options)
{
    zk_zab_options_t *zab = &options->zab;

    options->in_ensemble = true;
    options->hold_ms = sim->config.hold_ms;
    options->leader_serves = sim->config.leader_serves;
    zab->self = server->sid;
    use_files(sim, server, zab);
    if (sim->config.changes_servers) {
        options->reconfig_enabled = zab->reconfig_enabled = true;
        options->voters_min = 1;
        options->auth.skip_acl = true;
    }
    zab->tick_ms = sim->config.tick_ms;
    zab->init_limit = sim->config.init_limit;
    zab->sync_limit = sim->config.sync_limit;
    zab->leader_timeout_ms = server->sid == sim->config.plain_sid ? 0 : sim->config.leader_timeout_ms;
    zab->notification_min_ms = 200;
    zab->notification_max_ms = sim->config.notification_max_ms;
    zab->epoch_wait_max_ms = sim->config.epoch_wait_max_ms;
    zab->observer_logs = sim->config.observer_logs;
    zab->observer_masters = sim->config.observer_masters;
    zab->trunc_peers = sim->config.trunc_peers;
    zab->force_snapshot_sync = sim->config.force_snapshot_sync;
    zab->history_count_max = sim->config.history_count_max;
    zab->history_bytes_max = 64 * 1024 * 1024;
    zab->link_bytes_max = sim->config.link_bytes_max;
    if (sim_knows_handovers(sim, server->index)) {
        zab->features |= ZK_ZAB_FEATURE_HANDOVER | (sim->config.surveys ? ZK_ZAB_FEATURE_SURVEY : 0);
        zab->features |= ZK_ZAB_FEATURE_BYPASS | ZK_ZAB_FEATURE_JOIN | ZK_ZAB_FEATURE_DIGEST;
        zab->features |= ZK_ZAB_FEATURE_PREFERENCE;
        zab->disk_timeout_ms = sim->config.disk_timeout_ms;
    }
    zab->first_counter = sim->config.first_counter;
    zab->random_seed = zk_random_next(&sim->server_random);
}

void sim_ensemble_list_servers(sim_t *sim)
{
    zk_member_address_t addresses[SIM_SERVERS_MAX];
    zk_member_t members[SIM_SERVERS_MAX];
    int count = sim->config.voters + sim->config.observers, i;

    for (i = 0; i < count; i++) {
        bool is_observer = i >= sim->config.voters;

        addresses[i] =
            (zk_member_address_t){"127.0.0.1", (uint16_t)(2881 + i), (uint16_t)(3881 + i)};
        members[i] = (zk_member_t){.sid = i + 1,
                                   .is_observer = is_observer,
                                   .addresses = &addresses[i],
                                   .addresses_count = 1,
                                   .client_host = "0.0.0.0",
                                   .client_port = 2181 + i,
                                   .weight = 1};
        if (sim->config.is_hierarchical && !is_observer) { /* two groups with weight, one without */
            members[i].has_group = members[i].has_weight = true;
            members[i].group = i % 3;
            members[i].weight = i % 3 == 2 ? 0 : 1 + i % 2;
        }
    }
    sim->configured = zk_server_list_create(members, count, sim->config.is_hierarchical, 0);
    sim->servers_list = zk_server_list_hold(sim->configured);
}

/* ---- start and end ---- */

bool sim_ensemble_takes_clients(const sim_server_t *server)
{
    return server->up && zk_replica_is_serving(server->replica);
}

bool sim_server_serves(const sim_t *sim, const sim_server_t *server)
{
    if (!server->up)
        return false;
    return !sim->config.in_ensemble || zk_zab_is_serving(zk_replica_zab(server->replica));
}

bool sim_server_observes(const sim_server_t *server)
{
    return server->up && zk_zab_state(zk_replica_zab(server->replica)) == ZK_SERVER_OBSERVING;
}

bool sim_server_leads(const sim_t *sim, const sim_server_t *server)
{
    if (!sim_server_serves(sim, server))
        return false;
    return !sim->config.in_ensemble ||
           zk_zab_state(zk_replica_zab(server->replica)) == ZK_SERVER_LEADING;
}

/* Read the epochs from the files, and repair them after a crash between a record and
 * currentEpoch. */
static void settle_epochs(sim_t *sim, sim_server_t *server, zk_stored_state_t *stored)
{
    sim_disk_t *disk = &server->disk;
    int64_t epoch = sim_server_delivered(server) >> 32;

    if (disk->restored_epoch != 0 && disk->current_epoch == 0 && !ZK_MUTATION(restored_epoch_counts) &&
        sim_server_delivered(server) == disk->restored_epoch << 32) {
        disk->has_epochs = true;
        stored->standing = ZK_ZAB_RESTORED;
        return;
    }
    if (disk->refused_epoch != 0 && disk->refused_epoch == disk->current_epoch)
        stored->standing = ZK_ZAB_REFUSED;
    if (!disk->has_epochs) {
        disk->accepted_epoch = disk->current_epoch = epoch;
        disk->has_epochs = true;
    }
    /* A new member saves its epochs after the leader's state: a crash came in between. */
    if (disk->accepted_epoch == 0 && epoch > 0) {
        disk->accepted_epoch = disk->current_epoch = epoch;
        disk->lost = true;
        disk->lost_zxid = sim_server_delivered(server);
    }
    if (epoch > disk->accepted_epoch)
        sim_fail(sim,
                 "I1: server %" PRId64 " holds a record of epoch %" PRId64
                 ", but accepted only %" PRId64,
                 server->sid, epoch, disk->accepted_epoch);
    if (epoch > disk->current_epoch)
        disk->current_epoch = epoch;
}

static void put_aside(sim_t *sim, sim_server_t *server)
{
    sim->stats.damaged_starts++;
    sim_disk_put_aside(&server->disk);
    server->disk.lost = true;
    zk_replica_load_begin(server->replica, 0);
    sim_server_first_snapshot(server, 0);
}

/* Does the work of src/server/past_logs.c. */
static bool lacks_change(const void *logs, zk_mark_t change, bool *is_logged)
{
    enum { TIME_LOW_OFFSET = 24 }; /* in the header of a record */
    const sim_disk_t *disk = logs;
    size_t at = sim_disk_above(disk, change.zxid - 1);

    *is_logged = false;
    for (size_t i = 0; i <= at; i++)
        if (i == disk->count || disk->records[i].damaged)
            return false;
    if (disk->records[at].zxid != change.zxid) /* these logs do not record whether they have a gap */
        return false;
    *is_logged = zk_get_u32(disk->records[at].blob->bytes + TIME_LOW_OFFSET) == change.crc;
    return !*is_logged;
}

void sim_ensemble_join(sim_t *sim, sim_server_t *server, sim_recovery_t recovery)
{
    zk_stored_state_t stored = {.lacks_change = lacks_change, .logs = &server->disk};

    if (recovery == SIM_RECOVERY_DAMAGED)
        put_aside(sim, server);
    server->delivered = sim_server_delivered(server);
    settle_epochs(sim, server, &stored);
    stored.accepted_epoch = server->disk.accepted_epoch;
    stored.current_epoch = server->disk.current_epoch;
    stored.may_vote = !(server->disk.lost || server->disk.has_no_vote) || ZK_MUTATION(damaged_server_votes);
    stored.damaged_zxid = server->disk.lost ? server->disk.lost_zxid : 0;
    stored.has_standalone_writes = server->delivered > 0 && server->delivered == server->disk.standalone_zxid;
    stored.syncs_log = true;
    zk_replica_join(server->replica, &stored, sim_clock_wall_ms(&server->clock, sim->now_us),
                    sim_clock_mono_ms(&server->clock, sim->now_us), &server->actions);
    sim_server_carry_out(sim, server);
}

/* ---- the election port ---- */

void sim_server_notified(sim_t *sim, sim_server_t *server, int from, zk_blob_t *bytes)
{
    zk_event_t event = {.type = ZK_EVENT_PEER_NOTIFICATION, .peer_notification.sid = from + 1};

    event.peer_notification.frame = zk_str_n((const char *)bytes->bytes, bytes->size);
    sim_server_step(sim, server, &event);
}

static void trace_vote(sim_t *sim, const sim_server_t *server, int64_t to, const uint8_t *bytes)
{
    static const char *const states[] = {"looking", "following", "leading", "observing"};

    sim_trace(sim,
              "  server %" PRId64 ", %s, to %" PRId64 ": vote for %" PRId64 " with 0x%" PRIx64
              " of epoch %" PRId64 " in round %" PRId64,
              server->sid, states[zk_get_u32(bytes) % 4], to, (int64_t)zk_get_u64(bytes + 4),
              zk_get_u64(bytes + 12), (int64_t)zk_get_u64(bytes + 28),
              (int64_t)zk_get_u64(bytes + 20));
}

static void notify(sim_t *sim, sim_server_t *server, const zk_action_t *action)
{
    const uint8_t *bytes = server->actions.bytes.data + action->offset;

    if (action->sid < 1 || action->sid > sim->servers_count || action->sid == server->sid)
        return;
    trace_vote(sim, server, action->sid, bytes);
    sim_check_vote(sim, server, bytes, action->length);
    sim_notify(sim, server->index, (int)action->sid - 1, zk_blob_copy(bytes, action->length));
}

/* ---- connecting to the leader ---- */

static void dial(sim_t *sim, sim_server_t *server)
{
    server->dialled = sim_connect(sim, SIM_CONN_LEARNER, server->index, (int)server->dial_sid - 1);
    server->dial_tries++;
}

static void stop_dialling(sim_t *sim, sim_server_t *server)
{
    if (server->dialled != NULL)
        sim_conn_close(sim, server->dialled, 0, false);
    server->dialled = NULL;
    server->dial_number++;
}

static bool is_old_dial(sim_t *sim, sim_server_t *server, uint64_t life, sim_run_t *run,
                        uint64_t number)
{
    return sim_server_is_not_now(sim, server, life, run, number) || server->dial_number != number;
}

static void dial_again(sim_t *sim, void *object, uint64_t life, uint64_t number)
{
    if (!is_old_dial(sim, object, life, dial_again, number))
        dial(sim, object);
}

static void dial_failed(sim_t *sim, void *object, uint64_t life, uint64_t number)
{
    sim_server_t *server = object;
    zk_event_t event = {.type = ZK_EVENT_PEER_CONNECT_FAILED};

    if (is_old_dial(sim, server, life, dial_failed, number))
        return;
    stop_dialling(sim, server);
    sim_server_step(sim, server, &event);
}

static void connect_leader(sim_t *sim, sim_server_t *server, int64_t sid)
{
    int64_t init_ms = (int64_t)sim->config.init_limit * sim->config.tick_ms;

    stop_dialling(sim, server);
    server->dial_sid = sid;
    server->dial_tries = 0;
    sim_at(sim, sim->now_us + (init_ms < CNX_TIMEOUT_MS ? init_ms : CNX_TIMEOUT_MS) * SIM_MS,
           dial_failed, server, server->life, server->dial_number);
    dial(sim, server);
}

/* ---- links ---- */

static int side_of(const sim_server_t *server, const sim_conn_t *conn)
{
    return conn->end[0] == server->index ? 0 : 1;
}

static sim_conn_t *link_of(sim_t *sim, const sim_server_t *server, uint64_t link)
{
    sim_conn_t *conn = link >= 1 && link <= sim->conns_count ? sim->conns[link - 1] : NULL;

    if (conn == NULL || conn->kind != SIM_CONN_LEARNER || !conn->open[side_of(server, conn)] ||
        conn->end[side_of(server, conn)] != server->index)
        return NULL;
    return conn;
}

static void link_drained(sim_t *sim, void *object, uint64_t life, uint64_t link)
{
    sim_server_t *server = object;
    zk_event_t event = {.type = ZK_EVENT_PEER_DRAINED, .peer_drained.link = link};

    if (sim_server_is_not_now(sim, server, life, link_drained, link) ||
        link_of(sim, server, link) == NULL)
        return;
    sim_server_step(sim, server, &event);
}

static void link_gone(sim_t *sim, void *object, uint64_t life, uint64_t link)
{
    sim_server_t *server = object;
    zk_event_t event = {.type = ZK_EVENT_PEER_GONE, .peer_gone.link = link};

    if (sim_server_is_not_now(sim, server, life, link_gone, link))
        return;
    sim_server_step(sim, server, &event);
}

/* Send a correct ACK of a proposal received during synchronisation, before that of NEWLEADER. */
static void ack_early(sim_t *sim, sim_server_t *server, sim_conn_t *conn)
{
    zk_quorum_packet_t packet = {.type = 3, .zxid = sim_disk_durable(&server->disk)};
    zk_buffer_t bytes = {0};

    if ((uint32_t)packet.zxid == 0)
        return;
    zk_record_encode(&zk_record_quorum_packet, &packet, &bytes);
    sim_trace(sim, "server %" PRId64 " acks 0x%" PRIx64 " early", server->sid,
              (uint64_t)packet.zxid);
    sim_conn_send(sim, conn, side_of(server, conn), SIM_MESSAGE_BYTES,
                  zk_blob_copy(zk_buffer_bytes(&bytes), zk_buffer_size(&bytes)));
    zk_buffer_free(&bytes);
}

static void peer_send(sim_t *sim, sim_server_t *server, const zk_action_t *action)
{
    sim_conn_t *conn = link_of(sim, server, action->link);
    const uint8_t *bytes = server->actions.bytes.data + action->offset;
    int64_t at_us = sim->now_us + (int64_t)sim_between(&sim->net_random, 10, 2000);

    if (conn == NULL)
        return;
    if (server->acks_early && sim_packets_is_first_ack(sim, server, bytes))
        ack_early(sim, server, conn);
    sim_packets_sent(sim, server, conn, side_of(server, conn), bytes, action->length);
    sim_conn_send(sim, conn, side_of(server, conn), SIM_MESSAGE_BYTES,
                  zk_blob_copy(bytes, action->length));
    if (action->tells_drained)
        sim_at(sim, at_us, link_drained, server, server->life, action->link);
}

static void peer_close(sim_t *sim, sim_server_t *server, uint64_t link)
{
    sim_conn_t *conn = link_of(sim, server, link);

    if (link == 0) {
        stop_dialling(sim, server);
    } else if (conn != NULL) {
        sim_conn_close(sim, conn, side_of(server, conn), false);
        sim_at(sim, sim->now_us, link_gone, server, server->life, link);
    }
}

static void opened(sim_t *sim, sim_server_t *server, sim_conn_t *conn)
{
    zk_event_t event = {.type = ZK_EVENT_PEER_OPENED, .peer_opened = {conn->id, zk_str("127.0.0.1")}};

    conn->open[1] = true;
    if (server->drops_connects)
        return;
    if (!server->listens || server->listens_for_observers != sim->servers[conn->end[0]].dials_for_observers) {
        sim_conn_close(sim, conn, 1, false);
        return;
    }
    sim_conn_send(sim, conn, 1, SIM_MESSAGE_OPENED, NULL);
    sim_server_step(sim, server, &event);
}

static void ended(sim_t *sim, sim_server_t *server, sim_conn_t *conn, int side)
{
    zk_event_t event = {.type = ZK_EVENT_PEER_GONE, .peer_gone.link = conn->id};

    if (!conn->open[side])
        return;
    if (sim->config.several_addresses && side == 0 && server->dialled != conn) {
        /* Before the link ends, the leader was found at another address; it may be gone by now. */
        event = (zk_event_t){.type = ZK_EVENT_PEER_ADDRESS_LOST, .peer_address_lost.link = conn->id};
        sim_server_step(sim, server, &event);
        if (!server->up || !conn->open[side])
            return;
        event = (zk_event_t){.type = ZK_EVENT_PEER_GONE, .peer_gone.link = conn->id};
    }
    sim_conn_close(sim, conn, side, true);
    if (server->dialled != conn) {
        sim_server_step(sim, server, &event);
        return;
    }
    server->dialled = NULL;
    if (server->dial_tries < CONNECT_TRIES)
        sim_at(sim, sim->now_us + CONNECT_PAUSE_MS * SIM_MS, dial_again, server, server->life,
               server->dial_number);
    else
        dial_failed(sim, server, server->life, server->dial_number);
}

void sim_ensemble_receive(sim_t *sim, sim_server_t *server, sim_conn_t *conn, int side,
                          const sim_message_t *message)
{
    zk_event_t event = {.type = ZK_EVENT_PEER_CONNECTED, .peer_connected.link = conn->id};

    switch (message->kind) {
    case SIM_MESSAGE_OPEN:
        opened(sim, server, conn);
        break;
    case SIM_MESSAGE_OPENED:
        if (server->dialled != conn)
            return;
        server->dialled = NULL;
        server->dial_number++;
        sim_server_step(sim, server, &event);
        break;
    case SIM_MESSAGE_END:
        ended(sim, server, conn, side);
        break;
    case SIM_MESSAGE_BYTES:
        sim_packets_received(sim, server, conn, side, message->bytes);
        break;
    }
}

/* ---- disk ---- */

static void disk_op(sim_t *sim, sim_server_t *server, sim_disk_op_kind_t kind,
                    const zk_action_t *action)
{
    sim_disk_op_t op = {.kind = kind,
                        .zxid = action->zxid,
                        .epoch = action->epoch,
                        .is_current = action->is_current,
                        .is_part = action->length > 0,
                        .link = action->link};

    sim_server_disk_op(sim, server, &op);
}

/* The writer of a snapshot reports that it has stopped, in the same way as its completion. */
static void snapshot_aborted(sim_t *sim, void *object, uint64_t life, uint64_t zxid)
{
    sim_server_t *server = object;
    zk_event_t event = {.type = ZK_EVENT_SNAPSHOT_DONE, .snapshot_done = {.zxid = (int64_t)zxid, .failed = true}};

    if (!sim_server_is_not_now(sim, server, life, snapshot_aborted, zxid))
        sim_server_step(sim, server, &event);
}

void sim_ensemble_carry_out(sim_t *sim, sim_server_t *server, zk_action_t *action)
{
    switch (action->type) {
    case ZK_ACTION_NOTIFY:
        notify(sim, server, action);
        break;
    case ZK_ACTION_LISTEN:
        server->listens = true;
        server->listens_for_observers = action->for_observers;
        break;
    case ZK_ACTION_UNLISTEN:
        server->listens = false;
        break;
    case ZK_ACTION_DRAINED:
        sim_stopped(sim, server);
        break;
    case ZK_ACTION_USE_SERVERS:
        save_lists(sim, server);
        break;
    case ZK_ACTION_SAVE_REFUSAL:
        if (!sim->has_two_histories)
            sim_fail(sim, "server %" PRId64 " takes the history of the ensemble for another one", server->sid);
        server->disk.refused_epoch = action->epoch;
        break;
    case ZK_ACTION_SAVE_NO_VOTE:
        server->disk.has_no_vote = true;
        break;
    case ZK_ACTION_CONNECT_LEADER:
        server->dials_for_observers = action->for_observers;
        connect_leader(sim, server, action->sid);
        break;
    case ZK_ACTION_PEER_SEND:
        peer_send(sim, server, action);
        break;
    case ZK_ACTION_PEER_CLOSE:
        peer_close(sim, server, action->link);
        break;
    case ZK_ACTION_SAVE_EPOCH:
        if (action->is_current && server->disk.synced < server->disk.count)
            sim_fail(sim,
                     "I3: server %" PRId64 " enters epoch %" PRId64
                     " before its history is durable",
                     server->sid, action->epoch);
        disk_op(sim, server, SIM_DISK_SAVE_EPOCH, action);
        break;
    case ZK_ACTION_READ_LOG:
        disk_op(sim, server, SIM_DISK_READ_LOG, action);
        break;
    case ZK_ACTION_WITHDRAW:
        disk_op(sim, server, SIM_DISK_WITHDRAW, action);
        break;
    case ZK_ACTION_TRUNCATE_LOG:
        disk_op(sim, server, SIM_DISK_TRUNCATE, action);
        break;
    case ZK_ACTION_SNAPSHOT_ABORT:
        if (server->snapshot_open)
            sim_at(sim, sim->now_us + SIM_MS, snapshot_aborted, server, server->life,
                   (uint64_t)action->zxid);
        server->snapshot_open = false;
        zk_buffer_clear(&server->snapshot);
        break;
    case ZK_ACTION_INSTALL_SNAPSHOT:
        zk_map64_set(&sim->history.installed, (uint64_t)action->zxid + 1, &sim->history);
        disk_op(sim, server, SIM_DISK_INSTALL, action);
        break;
    default:
        break;
    }
}

static void epoch_saved(sim_t *sim, sim_server_t *server, const sim_disk_op_t *op)
{
    sim_disk_t *disk = &server->disk;
    zk_event_t event = {.type = ZK_EVENT_EPOCH_SAVED, .epoch_saved = {op->epoch, op->is_current}};
    int64_t *file = op->is_current ? &disk->current_epoch : &disk->accepted_epoch;

    if (op->epoch < *file)
        sim_fail(sim, "I1: server %" PRId64 " takes an epoch back from %" PRId64 " to %" PRId64,
                 server->sid, *file, op->epoch);
    *file = op->epoch;
    disk->has_no_vote &= !op->is_current;
    if (op->is_current)
        disk->restored_epoch = disk->refused_epoch = 0;
    if (disk->current_epoch > disk->accepted_epoch)
        sim_fail(sim, "I1: server %" PRId64 " is in epoch %" PRId64 ", having accepted %" PRId64,
                 server->sid, disk->current_epoch, disk->accepted_epoch);
    sim_server_step(sim, server, &event);
}

/* Load the present content of the disk, and report it. */
static void reload(sim_t *sim, sim_server_t *server, bool usable)
{
    zk_event_t event = {.type = ZK_EVENT_RELOADED};

    if (usable && sim_disk_recover(sim, &server->disk, server->replica) == SIM_RECOVERY_DAMAGED) {
        put_aside(sim, server);
        usable = false;
    } else if (!usable) {
        zk_replica_load_begin(server->replica, 0);
    }
    event.reloaded.failed = !usable;
    event.reloaded.zxid = sim_server_delivered(server);
    server->delivered = event.reloaded.zxid;
    if (usable)
        sim_check_recovered(sim, server);
    sim_server_step(sim, server, &event);
}

static void truncated(sim_t *sim, sim_server_t *server, const sim_disk_op_t *op)
{
    bool usable = server->disk.snapshots_count > 0 && server->disk.snapshots[0].zxid <= op->zxid;

    sim->stats.truncations++;
    if (usable)
        sim_disk_truncate(&server->disk, op->zxid);
    reload(sim, server, usable);
}

static void withdrawn(sim_t *sim, sim_server_t *server, const sim_disk_op_t *op)
{
    zk_event_t event = {.type = ZK_EVENT_WITHDRAWN};
    const sim_snapshot_t *newest = sim_disk_newest(&server->disk);

    if (server->disk.promised_zxid > op->zxid || (newest != NULL && newest->zxid > op->zxid))
        sim_fail(sim, "I4: server %" PRId64 " withdraws records above 0x%" PRIx64 " on which others rely", server->sid,
                 (uint64_t)op->zxid);
    sim_disk_truncate(&server->disk, op->zxid);
    sim_server_step(sim, server, &event);
}

static void installed(sim_t *sim, sim_server_t *server, const sim_disk_op_t *op)
{
    const sim_snapshot_t *received = &server->disk.received;

    sim->stats.snapshots_received++;
    if (received->body == NULL || received->zxid != op->zxid) {
        sim_fail(sim, "server %" PRId64 " installs a snapshot that it does not have", server->sid);
        return;
    }
    sim_disk_install(&server->disk);
    reload(sim, server, true);
}

/* See zk_store_read_log. */
static int64_t find_epoch_end(const sim_t *sim, const sim_disk_t *disk, int64_t zxid)
{
    size_t next = sim_disk_above(disk, zxid);

    if (next == 0 || next >= disk->synced || disk->records[next].zxid == zxid + 1 ||
        disk->records[next - 1].damaged || disk->records[next].damaged ||
        !sim_begins_epoch(sim, disk->records[next].zxid))
        return 0;
    return disk->records[next - 1].zxid;
}

/* The records above ZXID that are durable, whole and without a gap. */
static void log_read(sim_t *sim, sim_server_t *server, const sim_disk_op_t *op)
{
    const sim_disk_t *disk = &server->disk;
    size_t first = sim_disk_above(disk, op->zxid), count = 0, i;
    int64_t *zxids = zk_calloc(disk->count + 1, sizeof(*zxids));
    zk_blob_t **payloads = zk_calloc(disk->count + 1, sizeof(*payloads));
    zk_zab_log_part_t part = {zxids, payloads, 0, true, find_epoch_end(sim, disk, op->zxid)};
    zk_event_t event = {.type = ZK_EVENT_LOG_READ, .log_read = {op->link, &part}};
    int64_t before = op->zxid;
    size_t count_max = op->is_part ? (size_t)1 << sim_between(&sim->disk_random, 0, 9) : SIZE_MAX;

    sim->stats.log_reads++;
    if (sim_disk_find(disk, op->zxid) == NULL && (first >= disk->count || disk->records[first].zxid != op->zxid + 1))
        part.usable = op->is_part && (uint32_t)op->zxid == 0;
    for (i = first; i < disk->synced && part.usable && count < count_max; i++) {
        int64_t zxid = disk->records[i].zxid;

        if (disk->records[i].damaged || (zxid != before + 1 && !sim_begins_epoch(sim, zxid) &&
                                         !ZK_MUTATION(snap_keeps_old_log)))
            part.usable = false;
        zxids[count] = zxid;
        payloads[count++] = disk->records[i].blob;
        before = zxid;
    }
    part.count = part.usable ? count : 0;
    sim_server_step(sim, server, &event);
    zk_free(zxids);
    zk_free(payloads);
}

void sim_ensemble_disk_done(sim_t *sim, sim_server_t *server, sim_disk_op_t *op)
{
    switch (op->kind) {
    case SIM_DISK_SAVE_EPOCH:
        epoch_saved(sim, server, op);
        break;
    case SIM_DISK_TRUNCATE:
        truncated(sim, server, op);
        break;
    case SIM_DISK_WITHDRAW:
        withdrawn(sim, server, op);
        break;
    case SIM_DISK_INSTALL:
        installed(sim, server, op);
        break;
    case SIM_DISK_READ_LOG:
        log_read(sim, server, op);
        break;
    default:
        break;
    }
}
