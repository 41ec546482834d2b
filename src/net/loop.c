/* loop.c -- the loop of one thread: polls the sockets, then runs timers and writes output.
 *
 * A pass reports connections that ended since the last one, waits, reads every readable connection
 * once, calls the handlers, runs the timers, and writes the collected output once per connection.
 * The pollset's entries change only when a write does not fit or reading must stop.
 *
 * The work of one pass is limited, so that clients with large answers do not keep all others
 * waiting: connections that it does not reach wait in a queue for the next passes.  Connections
 * whose last turn was expensive have a queue of their own, and those with small requests for a
 * while hardly ever wait.
 *
 * A turn is short, and those of the expensive connections come last, when the answers to the others are written.  So a
 * quiet client waits for at most one turn of each busy one.  A write to a socket costs as much as half a turn, so the
 * answers of a connection that has more requests waiting are gathered.
 *
 * Waking: the thread that finds the flag clear sets it and writes to the pollset's pipe; others
 * find it set and do nothing.  The flag is cleared after the wait and before the caller checks its
 * queues, so no earlier item is missed.
 *
 * Timers are first-in-first-out lists, one per timeout, so that only their first entries need
 * checking. */
#include "net/net_internal.h"

#include <string.h>

#include <apr_atomic.h>

#include "base/compiler.h"
#include "base/log.h"
#include "base/plat.h"
#include "transport/poll.h"

/* Cleanup of the pool: close all connections without calling handlers. */
static apr_status_t destroy(void *data)
{
    zk_net_t *net = data;

    for (uint32_t i = 0; i < net->slots_used; i++) {
        zk_conn_t *conn = net->slots[i];
        zk_stream_close(&conn->stream);
        zk_buffer_free(&conn->in);
        zk_outbox_clear(&conn->out, &net->account);
        zk_buffer_free(&conn->out.copied);
        zk_free(conn);
    }
    if (net->relay != NULL)
        zk_relay_destroy(net->relay);
    for (size_t i = 0; i < net->spares_count; i++)
        zk_buffer_free(&net->spares[i]);
    zk_free(net->slots);
    zk_free(net->free_slots);
    zk_free(net->dirty.items);
    zk_free(net->ready.items);
    zk_free(net->ready_heavy.items);
    zk_free(net->gone.items);
    zk_free(net->input);
    zk_map_str_free(&net->by_address);
    zk_map64_free(&net->account.holders);
    zk_overflow_close_all(net);
    zk_guest_free_all(net);
    zk_insides_free(net);
    return APR_SUCCESS;
}

apr_status_t zk_net_create(zk_net_t **net, const zk_net_options_t *options,
                           const zk_net_handlers_t *handlers, apr_pool_t *pool, zk_note_t *note)
{
    zk_net_t *made = apr_pcalloc(pool, sizeof(*made));
    apr_status_t rv;

    ZK_ASSERT(options->frame_bytes_max > 0);
    ZK_ASSERT(handlers->opened != NULL && handlers->frame != NULL);
    ZK_ASSERT(handlers->word != NULL && handlers->gone != NULL);
    rv = apr_pool_create_ex(&made->pool, pool, zk_pool_abort, NULL);
    if (rv == APR_SUCCESS)
        rv = apr_pool_create_ex(&made->accept_scratch, made->pool, zk_pool_abort, NULL);
    if (rv == APR_SUCCESS)
        rv = apr_pollset_create(&made->pollset, ZK_NET_POLL_MAX, made->pool,
                                APR_POLLSET_WAKEABLE | APR_POLLSET_NOCOPY);
    if (rv == APR_SUCCESS)
        rv = zk_insides_create(made);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create a pollset");
    made->options = *options;
    made->handlers = *handlers;
    made->by_address = ZK_MAP_STR_INIT;
    made->input = zk_malloc(ZK_NET_READ_BYTES);
    made->now_ms = plat_monotonic_ms();
    zk_net_set_buffers_max(made, options->buffers_bytes_max);
    made->small_bytes =
        options->output_bytes_max > 0 && options->output_bytes_max < ZK_NET_TIGHT_OUTPUT_MAX
            ? options->output_bytes_max
            : ZK_NET_TIGHT_OUTPUT_MAX;
    apr_pool_cleanup_register(made->pool, made, destroy, apr_pool_cleanup_null);
    *net = made;
    return APR_SUCCESS;
}

void zk_net_wake(zk_net_t *net)
{
    if (apr_atomic_cas32(&net->woken, 1, 0) == 0)
        (void)apr_pollset_wakeup(net->pollset);
}

/* ---- one pass ---- */

static void tell_gone(zk_net_t *net)
{
    /* A handler may close other connections, but never adds to this list. */
    for (size_t i = 0; i < net->gone.count; i++) {
        zk_conn_t *conn = zk_conn_find(net, net->gone.items[i]);

        if (conn == NULL || conn->told)
            continue;
        ZK_ASSERT(conn->state == ZK_CONN_BROKEN || conn->state == ZK_CONN_LINGER);
        conn->told = true;
        net->handlers.gone(net->handlers.baton, net->gone.items[i], conn->why);
        if (conn->state == ZK_CONN_BROKEN)
            zk_conn_release(net, conn);
    }
    net->gone.count = 0;
}

/* Serve CONN, whose socket reported EVENTS (0: only its own buffer waits), and remember what its
 * requests cost. */
static void serve(zk_net_t *net, zk_conn_t *conn, apr_int16_t events, bool is_waiting)
{
    uint64_t begun = net->handled_bytes;
    uint64_t frames = net->frames;

    if (is_waiting && conn->state == ZK_CONN_OPEN)
        zk_conn_deliver_waiting(net, conn);
    if (events != 0)
        zk_conn_event(net, conn, events);
    if (net->frames == frames)
        return; /* only an old answer was written, or a part of a request came */
    conn->heavy = conn->is_cut || net->handled_bytes - begun > ZK_NET_TURN_HEAVY;
    if (conn->is_cut || net->frames - frames >= ZK_NET_AHEAD_FRAMES)
        conn->small_turns = 0;
    else if (conn->small_turns < ZK_NET_QUIET_TURNS)
        conn->small_turns++;
    else
        net->short_turns_until_ms = net->now_ms + ZK_NET_QUIET_MS;
    if (conn->heavy)
        conn->light_turns = 0;
    else if (conn->light_turns < ZK_NET_LIGHT_TURNS)
        conn->light_turns++;
}

/* Serve those of LIST in order until they have cost half of what a pass may do.  That is at least
 * one, whatever the other list has cost. */
static void serve_waiting(zk_net_t *net, zk_net_list_t *list)
{
    uint64_t begun = net->handled_bytes;
    size_t count = list->count;
    size_t done;

    for (done = 0; done < count && net->handled_bytes - begun < ZK_NET_PASS_BYTES_MAX / 2; done++) {
        zk_conn_t *conn = zk_conn_find(net, list->items[done]);
        apr_int16_t events;

        if (conn == NULL)
            continue;
        conn->in_ready = false;
        events = conn->events;
        conn->events = 0;
        serve(net, conn, events, true);
    }
    if (done == 0)
        return;
    /* Connections that handlers added meanwhile are for the next pass. */
    memmove(list->items, list->items + done, (list->count - done) * sizeof(*list->items));
    list->count -= done;
}

/* The socket of CONN reported EVENTS.  It waits if it is heavy or the pass is full; connections with small
 * requests for a while have a higher limit. */
static void serve_or_queue(zk_net_t *net, zk_conn_t *conn, apr_int16_t events)
{
    uint64_t most = ZK_NET_PASS_BYTES_MAX * (conn->light_turns == ZK_NET_LIGHT_TURNS ? 4 : 1);

    if (!conn->in_ready && !conn->heavy && net->handled_bytes - net->pass_bytes < most) {
        serve(net, conn, events, false);
        return;
    }
    conn->events |= events;
    zk_conn_mark_ready(net, conn);
}

/* Will the next turn of CONN add to its output, which is still small? */
static bool gathers(const zk_conn_t *conn)
{
    return conn->is_cut && conn->in_ready && conn->state == ZK_CONN_OPEN &&
           zk_outbox_size(&conn->out) < ZK_NET_GATHER_BYTES;
}

void zk_net_flush(zk_net_t *net)
{
    bool may_gather = net->now_ms - net->gathered_ms < ZK_NET_GATHER_MS;
    size_t left = 0;

    if (!may_gather)
        net->gathered_ms = net->now_ms;
    for (size_t i = 0; i < net->dirty.count; i++) {
        zk_conn_t *conn = zk_conn_find(net, net->dirty.items[i]);

        if (conn == NULL)
            continue;
        if (may_gather && gathers(conn)) {
            net->dirty.items[left++] = net->dirty.items[i];
            continue;
        }
        conn->in_dirty = false;
        if (!conn->blocked)
            zk_conn_flush(net, conn);
    }
    net->dirty.count = left;
    if (net->relay == NULL)
        return;
    zk_relay_flush(net->relay);
    zk_net_relieve(net); /* the threads' memory counts too */
}

/* Run the timers that are due; returns ms until the next one, -1: there is none. */
static int64_t run_timers(zk_net_t *net)
{
    const zk_conn_timers_t *lists[] = {&net->sessionless, &net->awaiting_head, &net->lingering, &net->closing};
    int64_t overflow_ms = zk_overflow_expire(net), wait_ms;
    zk_conn_t *conn;

    while ((conn = net->sessionless.first) != NULL && conn->deadline_ms <= net->now_ms) {
        net->sessionless_expired++;
        zk_conn_drop(net, conn, ZK_NET_GONE_IDLE);
    }
    while ((conn = net->awaiting_head.first) != NULL && conn->deadline_ms <= net->now_ms)
        zk_conn_head_timed_out(net, conn);
    while ((conn = net->lingering.first) != NULL && conn->deadline_ms <= net->now_ms)
        zk_conn_end_linger(net, conn);
    while ((conn = net->closing.first) != NULL && conn->deadline_ms <= net->now_ms) {
        if (zk_conn_is_relayed(conn) && zk_relay_has_moved(&conn->stream))
            zk_conn_set_timer(conn, &net->closing, net->now_ms + ZK_NET_CLOSE_STALL_MS);
        else
            zk_conn_drop(net, conn, ZK_NET_GONE_OURS);
    }
    wait_ms = zk_net_ports_resume(net);
    if (overflow_ms >= 0 && (wait_ms < 0 || overflow_ms < wait_ms))
        wait_ms = overflow_ms;
    for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++) {
        conn = lists[i]->first;
        if (conn != NULL && (wait_ms < 0 || conn->deadline_ms - net->now_ms < wait_ms))
            wait_ms = conn->deadline_ms - net->now_ms;
    }
    return wait_ms;
}

/* EVENTS were reported for what DATA points to. */
static void hand_out(zk_net_t *net, void *data, apr_int16_t events)
{
    switch (*(const zk_net_kind_t *)data) {
    case ZK_NET_KIND_PORT:
        if (((zk_net_port_t *)data)->registered)
            zk_net_port_accept(net, data);
        break;
    case ZK_NET_KIND_GUEST:
        zk_guest_event(data, events);
        break;
    case ZK_NET_KIND_CONN:
        serve_or_queue(net, data, events);
        break;
    }
}

/* With one request each, connections mostly wait for their memory: fetch that of the next ones all at once. */
static void look_ahead(zk_net_t *net)
{
    void *data[ZK_NET_AHEAD_FRAMES];
    uint64_t clients[ZK_NET_AHEAD_FRAMES];
    zk_str_t inputs[ZK_NET_AHEAD_FRAMES];
    size_t count = zk_relay_ahead(net->relay, data, inputs, ZK_NET_AHEAD_FRAMES), ready = 0;

    if (count < 2)
        return;
    for (size_t i = 0; i < count; i++)
        zk_prefetch_all(data[i], sizeof(zk_conn_t));
    for (size_t i = 0; i < count; i++) {
        const zk_conn_t *conn = data[i];

        if (*(const zk_net_kind_t *)data[i] != ZK_NET_KIND_CONN || !conn->passes_on || zk_buffer_size(&conn->in) > 0)
            continue;
        zk_prefetch(&net->slots[conn->slot]);
        clients[ready] = zk_conn_number(conn);
        inputs[ready++] = inputs[i];
    }
    if (ready > 1 && net->handlers.ahead != NULL)
        net->handlers.ahead(net->handlers.baton, clients, inputs, ready);
}

/* Hand out what the threads have reported. */
static void serve_relayed(zk_net_t *net)
{
    apr_int16_t events;
    void *data;

    for (look_ahead(net); zk_relay_next(net->relay, &data, &events); look_ahead(net))
        hand_out(net, data, events);
}

apr_status_t zk_net_pass(zk_net_t *net, int32_t timeout_ms)
{
    const apr_pollfd_t *found = NULL;
    apr_int32_t count = 0;
    int64_t wait_ms;
    int64_t due_ms;
    bool is_behind;
    apr_status_t rv;

    ZK_ASSERT(!net->in_pass);
    net->in_pass = true;
    net->now_ms = plat_monotonic_ms();
    zk_net_flush(net);
    tell_gone(net);
    due_ms = run_timers(net);
    if (net->relay != NULL)
        zk_relay_flush(net->relay);
    wait_ms = timeout_ms;
    if (due_ms >= 0 && (wait_ms < 0 || due_ms < wait_ms))
        wait_ms = due_ms;
    if (net->ready.count > 0 || net->ready_heavy.count > 0 || net->gone.count > 0 ||
        net->dirty.count > 0 || net->has_pending_guests || zk_insides_are_due(net))
        wait_ms = 0;
    is_behind = net->relay != NULL && zk_relay_is_behind(net->relay);
    if (is_behind)
        wait_ms = 1;
    else if (net->relay != NULL && wait_ms != 0 && !zk_relay_may_sleep(net->relay))
        wait_ms = 0;
    rv = zk_poll(net->pollset, wait_ms < 0 ? -1 : wait_ms * 1000, &count, &found);
    apr_atomic_xchg32(&net->woken, 0);
    net->now_ms = plat_monotonic_ms();
    if (rv != APR_SUCCESS) {
        count = 0;
        if (APR_STATUS_IS_EINTR(rv) || APR_STATUS_IS_TIMEUP(rv))
            rv = APR_SUCCESS;
    }
    if (net->woke != NULL)
        net->woke(net->handlers.baton);
    net->pass_bytes = net->handled_bytes;
    if (!is_behind)
        serve_waiting(net, &net->ready);
    zk_guest_serve_pending(net);
    for (int32_t i = 0; i < count; i++)
        if (net->relay == NULL || !zk_relay_take_polled(net->relay, &found[i]))
            hand_out(net, found[i].client_data, found[i].rtnevents);
    if (net->relay != NULL && !is_behind)
        serve_relayed(net);
    zk_insides_serve(net);
    if (net->ready_heavy.count > 0 && !is_behind) {
        zk_net_flush(net);
        serve_waiting(net, &net->ready_heavy);
    }
    zk_guest_bury(net);
    zk_net_flush(net);
    tell_gone(net);
    net->in_pass = false;
    return rv;
}

/* ---- statistics ---- */

int32_t zk_net_count(const zk_net_t *net)
{
    return net->count;
}

int64_t zk_net_bytes_received(const zk_net_t *net)
{
    return net->bytes_received;
}

int64_t zk_net_rejected(const zk_net_t *net)
{
    return net->rejected;
}

int64_t zk_net_sessionless_expired(const zk_net_t *net)
{
    return net->sessionless_expired;
}

int64_t zk_net_dropped(const zk_net_t *net)
{
    return net->dropped;
}

void zk_net_set_woke(zk_net_t *net, void (*woke)(void *baton))
{
    net->woke = woke;
}

bool zk_net_is_idle(const zk_net_t *net)
{
    if (net->relay != NULL && zk_relay_unsent(net->relay) > 0)
        return false;
    for (uint32_t i = 0; i < net->slots_used; i++) {
        const zk_conn_t *conn = net->slots[i];

        if (conn->state == ZK_CONN_CLOSING || conn->state == ZK_CONN_LINGER)
            return false;
        if (conn->state == ZK_CONN_OPEN && zk_outbox_size(&conn->out) > 0)
            return false;
    }
    return true;
}
