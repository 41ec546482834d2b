/* activity.c -- detects that a client is alive while its connection is not being read.
 *
 * The pings of a paused, stalled or closing connection are not delivered.  Its client counts as active if
 *   - the amount of unread input has grown, or
 *   - output was waiting for the socket, and the client has taken some of it.  A write that did not have to wait proves
 *     nothing, because the system of a frozen client accepts data until its buffers are full; or
 *   - so much input is unread that the client may be unable to send more, and no output is waiting for it.  Only the
 *     server can end that state, so the client is not at fault. */
#include "net/net_internal.h"

#include "base/plat.h"

/* A receive buffer may be full with this much input.  The defaults are at least 64 KiB, including overhead. */
#define BACKLOG_BYTES ((size_t)16 * 1024)

static bool has_input_activity(zk_conn_t *conn)
{
    uint32_t before = conn->unread_bytes;
    size_t unread = 0;

    if (conn->state == ZK_CONN_OPEN && (conn->paused || conn->stalled))
        unread = plat_socket_unread_bytes(conn->stream.socket) +
                 (zk_conn_is_relayed(conn) ? zk_relay_unread_of(&conn->stream) : 0);
    conn->unread_bytes = (uint32_t)unread;
    return unread > before || (unread >= BACKLOG_BYTES && !conn->blocked);
}

/* A socket becomes writable only when a large part of its buffer is free, which can take a slow client longer than its
 * session timeout.  The length of the send queue shows progress earlier. */
static bool has_output_activity(const zk_net_t *net, zk_conn_t *conn)
{
    bool was_waiting = conn->was_waiting;
    uint32_t before = conn->unsent_bytes;
    bool has_thread_written;

    conn->was_waiting = (conn->paused || conn->stalled || conn->state == ZK_CONN_CLOSING) && conn->blocked;
    if (!conn->was_waiting)
        return false;
    conn->unsent_bytes = (uint32_t)plat_socket_unsent_bytes(conn->stream.socket);
    has_thread_written = conn->state == ZK_CONN_OPEN && zk_conn_is_relayed(conn) && zk_relay_has_moved(&conn->stream);
    /* The first check sees the writes that filled the socket.  If they counted as progress, relief.c would close
     * clients that are in the middle of a request before those that have stopped reading. */
    if (!was_waiting)
        return false;
    if (has_thread_written)
        conn->moved_ms = net->now_ms;
    return conn->unsent_bytes != before || conn->moved_ms > net->activity_checked_ms;
}

static bool is_active(const zk_net_t *net, zk_conn_t *conn)
{
    bool has_input, has_output;

    if (conn->state == ZK_CONN_INSIDE) /* its client is a thread of this process */
        return conn->paused;
    if (conn->state != ZK_CONN_OPEN && conn->state != ZK_CONN_CLOSING)
        return false;
    has_input = has_input_activity(conn);
    has_output = has_output_activity(net, conn);
    return has_input || has_output;
}

void zk_net_check_activity(zk_net_t *net, void (*active)(void *baton, uint64_t client))
{
    for (uint32_t i = 0; i < net->slots_used; i++)
        if (is_active(net, net->slots[i]))
            active(net->handlers.baton, zk_conn_number(net->slots[i]));
    net->activity_checked_ms = net->now_ms;
}
