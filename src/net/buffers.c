/* buffers.c -- counts the memory of all connections' buffers, and uses buffers again.
 *
 * A buffer holds answers and events that a peer has not read yet, or frames that it has not
 * finished.  One connection may hold a few megabytes, and thousands of them would hold more than
 * the process may use.  Above ZK_NET_TIGHT_BYTES, or half of the limit, a connection therefore has
 * to read its answers before more is read from it; relief.c says what happens above the limit. */
#include "net/net_internal.h"

/* ---- buffer reuse ---- */

void zk_buffers_take(zk_net_t *net, zk_buffer_t *buffer)
{
    if (buffer->data == NULL && net->spares_count > 0)
        *buffer = net->spares[--net->spares_count];
}

void zk_buffers_give(zk_net_t *net, zk_buffer_t *buffer)
{
    zk_buffer_clear(buffer);
    if (buffer->data == NULL)
        return;
    if (net->spares_count < ZK_NET_SPARES_MAX && buffer->capacity <= ZK_NET_SPARE_BYTES_MAX) {
        net->spares[net->spares_count++] = *buffer;
        *buffer = ZK_BUFFER_INIT;
        return;
    }
    zk_buffer_free(buffer);
}

void zk_buffers_give_output(zk_net_t *net, zk_conn_t *conn)
{
    if (conn->out.blobs != NULL)
        zk_outbox_clear(&conn->out, &net->account);
    zk_buffers_give(net, &conn->out.copied);
}

/* ---- memory of all buffers ---- */

void zk_buffers_count(zk_net_t *net, zk_conn_t *conn)
{
    size_t held = conn->in.capacity + zk_outbox_memory(&conn->out);

    if (held == conn->held_bytes)
        return;
    ZK_ASSERT(net->held_bytes >= conn->held_bytes);
    if (conn->held_bytes == 0)
        conn->moved_ms = net->now_ms;
    net->held_bytes = net->held_bytes - conn->held_bytes + held;
    conn->held_bytes = held;
}

size_t zk_buffers_output_max(const zk_net_t *net)
{
    size_t max = net->options.output_bytes_max;

    if (net->tight_bytes == 0 || zk_net_buffers_bytes(net) <= net->tight_bytes)
        return max;
    return max > 0 && max < ZK_NET_TIGHT_OUTPUT_MAX ? max : ZK_NET_TIGHT_OUTPUT_MAX;
}

size_t zk_net_buffers_bytes(const zk_net_t *net)
{
    return net->held_bytes + net->account.held_bytes + (net->relay != NULL ? zk_relay_memory(net->relay) : 0);
}

void zk_net_set_buffers_max(zk_net_t *net, size_t bytes)
{
    net->options.buffers_bytes_max = bytes;
    net->tight_bytes = bytes / 2 < ZK_NET_TIGHT_BYTES ? bytes / 2 : ZK_NET_TIGHT_BYTES;
}
