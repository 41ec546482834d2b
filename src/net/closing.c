/* closing.c -- decides what a connection is polled for, and ends it.
 *
 * After our last byte the sending side is shut down, and input that still comes is discarded, within
 * limits of bytes and time.  Closing a socket with unread input would send a reset, which can
 * destroy our last bytes on their way.  A connection that cannot be polled is lost.
 *
 * Facts: upstream NIOServerCnxn.java (closeSock). */
#include "net/net_internal.h"

/* ---- polling ---- */

apr_status_t zk_conn_watch(zk_net_t *net, zk_conn_t *conn, apr_int16_t wanted)
{
    apr_int16_t events;
    apr_status_t rv;

    conn->wanted = wanted;
    if (zk_conn_is_relayed(conn)) {
        zk_relay_watch(&conn->stream, conn, wanted);
        conn->registered = true;
        return APR_SUCCESS;
    }
    events = zk_stream_events(&conn->stream, wanted);
    if (conn->registered && conn->poll.reqevents == events)
        return APR_SUCCESS;
    if (conn->registered) {
        (void)apr_pollset_remove(net->pollset, &conn->poll);
        conn->registered = false;
    }
    conn->poll.reqevents = events;
    rv = apr_pollset_add(net->pollset, &conn->poll);
    conn->registered = rv == APR_SUCCESS;
    return rv;
}

static void unwatch(zk_net_t *net, zk_conn_t *conn)
{
    if (zk_conn_is_relayed(conn))
        zk_relay_watch(&conn->stream, NULL, 0);
    else if (conn->registered)
        (void)apr_pollset_remove(net->pollset, &conn->poll);
    conn->registered = false;
}

void zk_conn_set_interest(zk_net_t *net, zk_conn_t *conn, apr_int16_t add, apr_int16_t drop)
{
    apr_int16_t wanted = (apr_int16_t)((conn->wanted | add) & ~drop);

    if (conn->registered && conn->wanted == wanted && (conn->stream.layer == NULL || conn->is_relayed))
        return; /* the usual case */
    if (zk_conn_watch(net, conn, wanted) != APR_SUCCESS)
        zk_conn_abandon(net, conn);
}

void zk_conn_mark_pending(zk_net_t *net, zk_conn_t *conn)
{
    conn->events |= APR_POLLIN;
    zk_conn_mark_ready(net, conn);
}

void zk_conn_read_on(zk_net_t *net, zk_conn_t *conn)
{
    if (conn->stream.has_pending)
        zk_conn_mark_pending(net, conn);
    if (zk_buffer_size(&conn->in) > 0)
        zk_conn_mark_ready(net, conn);
    zk_conn_set_interest(net, conn, APR_POLLIN, 0);
}

/* ---- ending ---- */

void zk_conn_abandon(zk_net_t *net, zk_conn_t *conn)
{
    if (conn->state != ZK_CONN_OPEN && conn->state != ZK_CONN_CLOSING)
        return;
    zk_buffers_give_output(net, conn);
    if (zk_conn_is_relayed(conn))
        zk_relay_discard(&conn->stream);
    if (conn != net->delivering) /* else a handler still uses it: the next flush frees it */
        zk_buffers_give(net, &conn->in);
    zk_buffers_count(net, conn);
    conn->blocked = false;
    conn->state = ZK_CONN_CLOSING;
    zk_conn_mark_dirty(net, conn);
}

/* Release what only an OPEN or CLOSING connection needs. */
static void retire(zk_net_t *net, zk_conn_t *conn, zk_net_gone_t why)
{
    ZK_ASSERT(conn->state == ZK_CONN_OPEN || conn->state == ZK_CONN_CLOSING);
    zk_conn_count_out(net, conn);
    if (conn->shaking && zk_net_handshake_end(net, conn, why) && why == ZK_NET_GONE_PEER)
        why = ZK_NET_GONE_HANDSHAKE;
    zk_buffers_give(net, &conn->in);
    zk_buffers_give_output(net, conn);
    zk_buffers_count(net, conn);
    zk_conn_set_timer(conn, NULL, 0);
    conn->why = why;
    zk_net_list_push(&net->gone, zk_conn_number(conn));
}

void zk_conn_drop(zk_net_t *net, zk_conn_t *conn, zk_net_gone_t why)
{
    if (conn->state == ZK_CONN_LINGER) {
        zk_conn_end_linger(net, conn);
        return;
    }
    if (conn->state == ZK_CONN_CLOSING)
        why = ZK_NET_GONE_OURS;
    if (why == ZK_NET_GONE_PEER)
        net->dropped++;
    retire(net, conn, why);
    unwatch(net, conn);
    zk_stream_close(&conn->stream);
    conn->state = ZK_CONN_BROKEN;
}

void zk_conn_begin_linger(zk_net_t *net, zk_conn_t *conn)
{
    bool ended = conn->input_ended;

    retire(net, conn, ZK_NET_GONE_OURS);
    conn->state = ZK_CONN_LINGER;
    zk_conn_set_timer(conn, &net->lingering, net->now_ms + ZK_NET_LINGER_MS);
    if (ended || zk_conn_watch(net, conn, APR_POLLIN) != APR_SUCCESS)
        zk_conn_end_linger(net, conn);
}

void zk_conn_end_linger(zk_net_t *net, zk_conn_t *conn)
{
    ZK_ASSERT(conn->state == ZK_CONN_LINGER);
    zk_conn_set_timer(conn, NULL, 0);
    unwatch(net, conn);
    zk_stream_close(&conn->stream);
    conn->state = ZK_CONN_BROKEN;
    if (conn->told)
        zk_conn_release(net, conn);
}
