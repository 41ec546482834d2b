/* network.c -- simulates TCP connections, and frames of the election port.
 *
 * A connection consists of two FIFOs.  Messages in one are never lost, duplicated or reordered;
 * they may be late, are held back while the route is blocked, and end with the connection.
 * Different connections are not ordered among each other.  A sender to a side that no longer has
 * the connection gets its end, as after a reset.
 *
 * Election frames are in order for each sender and receiver, but may be lost, duplicated, and
 * replaced by a newer one while they wait for a blocked route. */
#include "sim/sim.h"

#include <string.h>

#include "sim/packets.h"
#include "wire/packet.h"

enum { VOTES_PER_SECOND_MAX = 5000, READ_BYTES = 16 * 1024 };

static bool is_place_up(const sim_t *sim, int place)
{
    return place >= SIM_SERVERS_MAX || sim->servers[place].up;
}

int64_t sim_delay(sim_t *sim)
{
    int64_t delay = (int64_t)sim_between(&sim->net_random, (uint64_t)sim->config.net_min_us,
                                         (uint64_t)sim->config.net_max_us);

    if (sim_percent(&sim->net_random, 2))
        delay *= 10;
    return sim->slow_net > 0 ? delay * 50 : delay;
}

/* Record a fault that delays messages between servers by DELAY_US. */
static void note_slow_links(sim_t *sim, int64_t delay_us)
{
    if (sim->now_us > sim->slow_until_us + 10 * SIM_SECOND || delay_us > sim->slow_delay_us)
        sim->slow_delay_us = delay_us;
    if (sim->slow_until_us < sim->now_us + delay_us)
        sim->slow_until_us = sim->now_us + delay_us;
}

/* In a run with mixed clients, every other one has a link that takes up to a 40th of the shortest timeout. */
static int64_t client_delay(sim_t *sim, int place)
{
    if (!sim->config.mixes_clients || (place - sim_client_place(0)) % 2 == 0)
        return 0;
    return (int64_t)sim_between(&sim->net_random, 0, (uint64_t)(sim->config.session_timeout_ms * SIM_MS / 40));
}

static int64_t route_delay(sim_t *sim, int from, int to)
{
    int64_t delay = sim_delay(sim);

    if (from >= SIM_SERVERS_MAX || to >= SIM_SERVERS_MAX)
        return delay + client_delay(sim, from > to ? from : to);
    if (sim->far_us != 0)
        delay += (int64_t)sim_between(&sim->net_random, (uint64_t)sim->far_us / 2, (uint64_t)sim->far_us * 3 / 2);
    if (sim->far_us != 0 || sim->slow_net > 0)
        note_slow_links(sim, delay);
    return delay;
}

bool sim_is_blocked(const sim_t *sim, int from, int to)
{
    return sim->blocked[from][to] > 0;
}

/* ---- connections ---- */

static void deliver(sim_t *sim, void *object, uint64_t side_number, uint64_t b);

static void schedule(sim_t *sim, sim_conn_t *conn, int side)
{
    sim_direction_t *direction = &conn->toward[side];

    if (direction->scheduled || direction->first == NULL || !conn->reads[side] ||
        sim_is_blocked(sim, conn->end[1 - side], conn->end[side]))
        return;
    direction->scheduled = true;
    sim_at(sim, direction->first->ready_us, deliver, conn, (uint64_t)side, 0);
}

/* The frames of a client reach the socket of its server, whether or not the server is running and reading. */
static void arrive(sim_t *sim, void *object, uint64_t a, uint64_t b)
{
    sim_conn_t *conn = object;
    sim_message_t *message;

    (void)a;
    (void)b;
    if (conn->kind != SIM_CONN_CLIENT || sim_is_blocked(sim, conn->end[0], conn->end[1]))
        return;
    for (message = conn->toward[1].first; message != NULL && message->ready_us <= sim->now_us; message = message->next)
        if (message->kind == SIM_MESSAGE_BYTES && !message->has_arrived) {
            message->has_arrived = conn->has_new_input = true;
            sim_belief_asked(sim, conn);
        }
}

bool sim_conn_check_activity(sim_conn_t *conn)
{
    bool is_active = conn->has_new_input && !conn->reads[1] && conn->toward[1].first != NULL &&
                     conn->toward[1].first->has_arrived;

    conn->has_new_input = false;
    return is_active;
}

static void drop_messages(sim_direction_t *direction)
{
    sim_message_t *message;

    while ((message = direction->first) != NULL) {
        direction->first = message->next;
        zk_blob_release(message->bytes);
        zk_free(message);
    }
    direction->last = NULL;
}

static void push(sim_t *sim, sim_conn_t *conn, int side, sim_message_kind_t kind, zk_blob_t *bytes)
{
    sim_direction_t *direction = &conn->toward[side];
    sim_message_t *message = zk_calloc(1, sizeof(*message));

    message->kind = kind;
    message->bytes = bytes;
    message->ready_us = sim->now_us + route_delay(sim, conn->end[0], conn->end[1]);
    if (conn->kind == SIM_CONN_LEARNER)
        message->ready_us += sim->congestion_us[conn->end[0]][side];
    if (conn->kind == SIM_CONN_CLIENT && side == 0 && kind == SIM_MESSAGE_BYTES)
        message->counts_until_us = sim_belief_deadline(sim, conn);
    if (message->ready_us < direction->last_ready_us)
        message->ready_us = direction->last_ready_us;
    direction->last_ready_us = message->ready_us;
    if (direction->last == NULL)
        direction->first = message;
    else
        direction->last->next = message;
    direction->last = message;
    if (conn->kind == SIM_CONN_CLIENT && side == 1)
        sim_at(sim, message->ready_us, arrive, conn, 0, 0);
    schedule(sim, conn, side);
}

/* SIDE is gone: report the end to the sender. */
static void answer_with_reset(sim_t *sim, sim_conn_t *conn, int side)
{
    drop_messages(&conn->toward[side]);
    if (conn->open[1 - side])
        push(sim, conn, 1 - side, SIM_MESSAGE_END, NULL);
}

static bool is_of_broadcast(const sim_message_t *message)
{
    return message != NULL && message->kind == SIM_MESSAGE_BYTES && message->bytes->size >= sizeof(int32_t) &&
           zk_packet_is_broadcast((int32_t)zk_get_u32(message->bytes->bytes));
}

/* Append the messages of the broadcast that have arrived with MESSAGE, as one read of a socket returns them. */
static void merge_arrived(const sim_t *sim, sim_message_t *message)
{
    while (is_of_broadcast(message) && is_of_broadcast(message->next) && message->next->ready_us <= sim->now_us &&
           message->bytes->size < READ_BYTES) {
        sim_message_t *next = message->next;
        zk_blob_t *both = zk_blob_create((size_t)message->bytes->size + next->bytes->size);

        memcpy(both->bytes, message->bytes->bytes, message->bytes->size);
        memcpy(both->bytes + message->bytes->size, next->bytes->bytes, next->bytes->size);
        zk_blob_release(message->bytes);
        zk_blob_release(next->bytes);
        message->bytes = both;
        message->next = next->next;
        zk_free(next);
    }
}

static void hand_over(sim_t *sim, sim_conn_t *conn, int side, const sim_message_t *message)
{
    int place = conn->end[side];

    if (place < SIM_SERVERS_MAX)
        sim_server_receive(sim, &sim->servers[place], conn, side, message);
    else
        sim_client_receive(sim, &sim->clients[place - SIM_SERVERS_MAX], conn, message);
}

static void deliver(sim_t *sim, void *object, uint64_t side_number, uint64_t b)
{
    sim_conn_t *conn = object;
    int side = (int)side_number;
    sim_direction_t *direction = &conn->toward[side];
    sim_message_t *message = direction->first;
    int place = conn->end[side];

    (void)b;
    direction->scheduled = false;
    if (side == 1)
        arrive(sim, conn, 0, 0);
    if (message == NULL || !conn->reads[side] ||
        sim_is_blocked(sim, conn->end[1 - side], conn->end[side]))
        return;
    if (place < SIM_SERVERS_MAX && sim_server_is_paused(sim, &sim->servers[place])) {
        direction->scheduled = true;
        sim_at(sim, sim->servers[place].paused_until_us, deliver, conn, side_number, 0);
        return;
    }
    if (!is_place_up(sim, place) || (!conn->open[side] && message->kind != SIM_MESSAGE_OPEN)) {
        if (message->kind != SIM_MESSAGE_END)
            answer_with_reset(sim, conn, side);
        else
            drop_messages(direction);
        return;
    }
    if (conn->kind == SIM_CONN_LEARNER && conn->stream[side] == NULL)
        merge_arrived(sim, message);
    direction->first = message->next;
    if (direction->first == NULL)
        direction->last = NULL;
    hand_over(sim, conn, side, message);
    zk_blob_release(message->bytes);
    zk_free(message);
    schedule(sim, conn, side);
}

sim_conn_t *sim_connect(sim_t *sim, sim_conn_kind_t kind, int from, int to)
{
    sim_conn_t *conn = zk_calloc(1, sizeof(*conn));

    if (sim->conns_count == sim->conns_capacity) {
        sim->conns_capacity = sim->conns_capacity == 0 ? 64 : sim->conns_capacity * 2;
        sim->conns = zk_realloc(sim->conns, sim->conns_capacity * sizeof(sim_conn_t *));
    }
    sim->conns[sim->conns_count++] = conn;
    conn->id = sim->conns_count;
    conn->kind = kind;
    conn->end[0] = from;
    conn->end[1] = to;
    conn->open[0] = true;
    conn->reads[0] = conn->reads[1] = true;
    push(sim, conn, 1, SIM_MESSAGE_OPEN, NULL);
    return conn;
}

void sim_conn_send(sim_t *sim, sim_conn_t *conn, int side, sim_message_kind_t kind,
                   zk_blob_t *bytes)
{
    if (!conn->open[side]) {
        zk_blob_release(bytes);
        return;
    }
    push(sim, conn, 1 - side, kind, bytes);
}

void sim_conn_close(sim_t *sim, sim_conn_t *conn, int side, bool silent)
{
    if (!conn->open[side])
        return;
    conn->open[side] = false;
    drop_messages(&conn->toward[side]);
    if (!silent && (conn->open[1 - side] || conn->toward[1 - side].first != NULL))
        push(sim, conn, 1 - side, SIM_MESSAGE_END, NULL);
}

void sim_conn_read(sim_t *sim, sim_conn_t *conn, int side, bool on)
{
    conn->reads[side] = on;
    schedule(sim, conn, side);
}

void sim_network_place_gone(sim_t *sim, int place, bool silent)
{
    size_t i;

    for (i = sim->conns_live_from; i < sim->conns_count; i++) {
        sim_conn_t *conn = sim->conns[i];
        int side;

        for (side = 0; side < 2; side++)
            if (conn->end[side] == place)
                sim_conn_close(sim, conn, side, silent);
        if (i == sim->conns_live_from && !conn->open[0] && !conn->open[1] &&
            conn->toward[0].first == NULL && conn->toward[1].first == NULL &&
            !conn->toward[0].scheduled && !conn->toward[1].scheduled)
            sim->conns_live_from++;
    }
}

/* ---- routes ---- */

static void reopen(sim_t *sim, int from, int to)
{
    size_t i;

    for (i = sim->conns_live_from; i < sim->conns_count; i++) {
        sim_conn_t *conn = sim->conns[i];
        int side;

        if (conn->end[0] == from && conn->end[1] == to)
            arrive(sim, conn, 0, 0);
        for (side = 0; side < 2; side++)
            if (conn->end[1 - side] == from && conn->end[side] == to)
                schedule(sim, conn, side);
    }
    if (from < SIM_SERVERS_MAX && to < SIM_SERVERS_MAX && sim->votes[from][to] != NULL) {
        zk_blob_t *vote = sim->votes[from][to];

        sim->votes[from][to] = NULL;
        sim_notify(sim, from, to, vote);
    }
}

void sim_block(sim_t *sim, int from, int to, bool on)
{
    if (from == to)
        return;
    sim->blocked[from][to] += on ? 1 : -1;
    ZK_ASSERT(sim->blocked[from][to] >= 0);
    if (sim->blocked[from][to] == 0)
        reopen(sim, from, to);
}

/* ---- election frames ---- */

static void refusal_arrives(sim_t *sim, void *object, uint64_t life, uint64_t sid)
{
    zk_event_t event = {.type = ZK_EVENT_PEER_REFUSED, .peer_refused.sid = (int64_t)sid};

    if (!sim_server_is_not_now(sim, object, life, refusal_arrives, sid))
        sim_server_step(sim, object, &event);
}

static void vote_arrives(sim_t *sim, void *object, uint64_t from, uint64_t to)
{
    zk_blob_t *bytes = object;
    sim_server_t *server = &sim->servers[to];

    if (sim_is_blocked(sim, (int)from, (int)to)) {
        zk_blob_release(
            sim->votes[from][to]); /* the newest is kept, as the sender's queue of one does */
        sim->votes[from][to] = bytes;
        return;
    }
    if (server->up && sim_server_is_paused(sim, server)) {
        sim_at(sim, server->paused_until_us, vote_arrives, bytes, from, to);
        return;
    }
    if (server->up)
        sim_server_notified(sim, server, (int)from, bytes);
    else if (sim->config.refuses && !server->is_off && !sim_is_blocked(sim, (int)to, (int)from))
        sim_at(sim, sim->now_us + sim_delay(sim), refusal_arrives, &sim->servers[from],
               sim->servers[from].life, to + 1);
    zk_blob_release(bytes);
}

void sim_notify(sim_t *sim, int from, int to, zk_blob_t *bytes)
{
    int64_t *ready = &sim->votes_ready_us[from][to];
    int64_t at_us = sim->now_us + route_delay(sim, from, to);

    if (sim->votes_second != sim->now_us / SIM_SECOND)
        sim->votes_count = 0;
    sim->votes_second = sim->now_us / SIM_SECOND;
    if (++sim->votes_count > VOTES_PER_SECOND_MAX)
        sim_fail(sim, "servers %d and %d answer each other's votes without end", from + 1, to + 1);
    if (!sim->calm && sim_percent(&sim->net_random, sim->config.election_loss_percent)) {
        zk_blob_release(bytes);
        return;
    }
    if (at_us < *ready)
        at_us = *ready;
    *ready = at_us;
    if (!sim->calm && sim_percent(&sim->net_random, sim->config.election_copy_percent))
        sim_at(sim, at_us, vote_arrives, zk_blob_hold(bytes), (uint64_t)from, (uint64_t)to);
    sim_at(sim, at_us, vote_arrives, bytes, (uint64_t)from, (uint64_t)to);
}

void sim_network_init(sim_t *sim)
{
    sim->conns_live_from = 0;
}

void sim_network_free(sim_t *sim)
{
    size_t i;
    int from, to;

    for (i = 0; i < sim->conns_count; i++) {
        drop_messages(&sim->conns[i]->toward[0]);
        drop_messages(&sim->conns[i]->toward[1]);
        sim_packets_free(sim->conns[i]);
        zk_free(sim->conns[i]);
    }
    zk_free(sim->conns);
    for (from = 0; from < SIM_SERVERS_MAX; from++)
        for (to = 0; to < SIM_SERVERS_MAX; to++)
            zk_blob_release(sim->votes[from][to]);
    for (i = 0; i < sim->jobs_count; i++)
        if (sim->jobs[i].run == vote_arrives)
            zk_blob_release(sim->jobs[i].object);
}
