/* output.c -- collects answers and events in a connection's buffer and writes them once per pass.
 *
 * A stream that a thread serves is a buffer itself: a client with one request at a time needs no other.
 *
 * The pollset watches for writing only after a write was cut short.  Above a limit nothing more is
 * read from a peer that does not read its answers.  Output that is still added, events and the
 * answers to writes under way, has a higher limit, above which the connection is closed. */
#include "net/net_internal.h"

#include <string.h>

#include "base/log.h"

/* Would SIZE more bytes exceed what CONN may leave unread? */
static bool is_overdue(const zk_net_t *net, const zk_conn_t *conn, size_t size)
{
    size_t waiting = zk_outbox_size(&conn->out);
    size_t events_max = net->options.events_bytes_max;

    if (size > ZK_NET_OUTPUT_HARD_MAX || waiting > ZK_NET_OUTPUT_HARD_MAX - size)
        return true;
    return conn->stalled && events_max > 0 && waiting - conn->asked_bytes > events_max;
}

static void close_overdue(zk_net_t *net, zk_conn_t *conn)
{
    char text[ZK_NET_ADDRESS_BYTES];

    zk_net_address_print(&conn->address, text);
    zk_warn("Closed the connection of /%s:%u: it has not read the last %zu MB of its answers and "
            "events",
            text, conn->port, zk_outbox_size(&conn->out) >> 20);
    net->dropped++;
    zk_conn_abandon(net, conn);
}

/* Is nothing before the next output of CONN, so that its stream may get it at once? */
static bool is_clear(const zk_conn_t *conn)
{
    return !conn->blocked && zk_outbox_size(&conn->out) == 0;
}

/* Is it also the cheapest way for the output, however small? */
static bool passes_on(const zk_conn_t *conn)
{
    return conn->passes_on && is_clear(conn);
}

static uint32_t least(size_t size, uint32_t limit)
{
    return size < limit ? (uint32_t)size : limit;
}

/* SIZE bytes of output came, and belong to the answer that is expected, if there is one. */
static void take_expected(zk_conn_t *conn, size_t size)
{
    conn->expected_bytes -= least(size, conn->expected_bytes);
}

/* The stream of CONN has taken SIZE bytes at once, which saves a copy; a connection that broke shows at the next
 * flush. */
static void count_direct(zk_net_t *net, zk_conn_t *conn, size_t size)
{
    net->handled_bytes += size;
    conn->moved_ms = net->now_ms;
    take_expected(conn, size);
    if (conn->out.copied.data != NULL) /* made for a long reply: the flush gives it back */
        zk_conn_mark_dirty(net, conn);
}

/* SIZE bytes were added to the output of CONN, ASKED of them for an answer: look at the limits. */
static void count_queued(zk_net_t *net, zk_conn_t *conn, size_t size, uint32_t asked)
{
    size_t waiting = zk_outbox_size(&conn->out);

    zk_buffers_count(net, conn);
    net->handled_bytes += size;
    if (conn->stalled)
        conn->asked_bytes += asked;
    take_expected(conn, size);
    if (!conn->stalled && net->options.output_bytes_max > 0 &&
        waiting > zk_buffers_output_max(net)) {
        conn->stalled = true;
        conn->asked_bytes = (uint32_t)waiting;
    }
    zk_conn_mark_dirty(net, conn);
    zk_net_relieve(net);
}

/* Queue output that may reach a limit, or pass it to the stream at once. */
static void send_large(zk_net_t *net, zk_conn_t *conn, const uint8_t *bytes, size_t size)
{
    size_t taken = size;

    if (is_overdue(net, conn, size)) {
        close_overdue(net, conn);
        return;
    }
    if ((passes_on(conn) || (size >= ZK_NET_DIRECT_BYTES && is_clear(conn))) &&
        zk_stream_send(&conn->stream, bytes, &taken) == APR_SUCCESS) {
        count_direct(net, conn, taken);
        bytes += taken;
        size -= taken;
    }
    if (size == 0)
        return;
    zk_buffers_take(net, &conn->out.copied);
    zk_buffer_append(&conn->out.copied, bytes, size);
    count_queued(net, conn, size, least(size, conn->expected_bytes));
}

static inline void send_open(zk_net_t *net, zk_conn_t *conn, const void *bytes, size_t size)
{
    if (passes_on(conn) || conn->stalled || zk_outbox_size(&conn->out) + size > net->small_bytes) {
        send_large(net, conn, bytes, size);
        return;
    }
    take_expected(conn, size);
    if (conn->out.copied.capacity - conn->out.copied.length < size) {
        zk_buffers_take(net, &conn->out.copied);
        zk_buffer_append(&conn->out.copied, bytes, size);
        zk_buffers_count(net, conn);
        zk_net_relieve(net);
    } else {
        memcpy(zk_buffer_extend(&conn->out.copied, size), bytes, size);
    }
    net->handled_bytes += size;
    if (!conn->in_dirty)
        zk_conn_mark_dirty(net, conn);
}

static void append_translated(void *baton, const void *bytes, size_t size)
{
    zk_buffer_append(baton, bytes, size);
}

/* Sent as one piece: of several, those after the first above the limit would count as output that nobody asked for. */
static void send_translated(zk_net_t *net, zk_conn_t *conn, const void *bytes, size_t size)
{
    zk_buffer_t translated = ZK_BUFFER_INIT;

    zk_buffers_take(net, &translated);
    zk_long_xids_replies(&conn->xids, bytes, size, append_translated, &translated);
    if (zk_buffer_size(&translated) > 0)
        send_open(net, conn, zk_buffer_bytes(&translated), zk_buffer_size(&translated));
    zk_buffers_give(net, &translated);
}

void zk_net_send(zk_net_t *net, uint64_t client, const void *bytes, size_t size)
{
    zk_conn_t *conn = zk_conn_find(net, client);

    if (conn == NULL || size == 0)
        return;
    if (conn->state == ZK_CONN_OPEN && !conn->has_long_xids)
        send_open(net, conn, bytes, size);
    else if (conn->state == ZK_CONN_OPEN)
        send_translated(net, conn, bytes, size);
    else if (conn->state == ZK_CONN_INSIDE)
        zk_inside_answer(net, conn, bytes, size);
}

static void send_blob_open(zk_net_t *net, zk_conn_t *conn, zk_blob_t *blob)
{
    size_t taken = blob->size;

    if (is_overdue(net, conn, blob->size)) {
        close_overdue(net, conn);
        return;
    }
    if (conn->has_long_xids)
        zk_long_xids_pass(&conn->xids, blob->size);
    if (passes_on(conn) && conn->stream.layer->send_blob(&conn->stream, blob, 0, &taken) == APR_SUCCESS)
        count_direct(net, conn, taken);
    else
        taken = 0;
    if (taken == blob->size)
        return;
    zk_outbox_add_blob(&conn->out, &net->account, zk_blob_hold(blob), taken, blob->size - taken);
    count_queued(net, conn, blob->size - taken, (uint32_t)(blob->size - taken));
}

void zk_net_send_blob(zk_net_t *net, uint64_t client, zk_blob_t *blob)
{
    zk_conn_t *conn = zk_conn_find(net, client);

    if (conn != NULL && conn->state == ZK_CONN_OPEN)
        send_blob_open(net, conn, blob);
    else if (conn != NULL && conn->state == ZK_CONN_INSIDE)
        zk_inside_answer(net, conn, blob->bytes, blob->size);
}

void zk_net_expect(zk_net_t *net, uint64_t client, size_t size)
{
    zk_conn_t *conn = zk_conn_find(net, client);

    if (conn == NULL || conn->state != ZK_CONN_OPEN || size > ZK_NET_OUTPUT_HARD_MAX)
        return;
    size += conn->has_long_xids ? ZK_LONG_XID_EXTRA_BYTES : 0;
    conn->expected_bytes = (uint32_t)size;
    if (size >= ZK_NET_LARGE_BYTES && zk_outbox_size(&conn->out) == 0) {
        zk_buffer_take_large(&conn->out.copied, size);
    } else {
        zk_buffers_take(net, &conn->out.copied);
        zk_buffer_grow(&conn->out.copied, size);
    }
    zk_buffers_count(net, conn);
}

/* Output fell below half of its limit: resume reading. */
static void unstall(zk_net_t *net, zk_conn_t *conn)
{
    conn->stalled = false;
    if (conn->state == ZK_CONN_OPEN && !conn->paused)
        zk_conn_read_on(net, conn);
}

/* Write as much as the socket accepts; false if CONN was lost. */
static bool write_out(zk_net_t *net, zk_conn_t *conn)
{
    size_t size;
    apr_status_t rv = zk_outbox_write(&conn->out, &net->account, &conn->stream, &size);

    if (rv != APR_SUCCESS && !APR_STATUS_IS_EAGAIN(rv) && !APR_STATUS_IS_EINTR(rv)) {
        zk_conn_drop(net, conn, ZK_NET_GONE_PEER);
        return false;
    }
    if (size == 0)
        return true;
    conn->asked_bytes -= least(size, conn->asked_bytes);
    conn->moved_ms = net->now_ms;
    net->handled_bytes += size;
    if (conn->timers == &net->closing)
        zk_conn_set_timer(conn, &net->closing, net->now_ms + ZK_NET_CLOSE_STALL_MS);
    return true;
}

/* All output of CONN, which is closing, is written: shut down sending. */
static void end_output(zk_net_t *net, zk_conn_t *conn)
{
    apr_status_t rv = zk_stream_end(&conn->stream);

    conn->blocked = APR_STATUS_IS_EAGAIN(rv);
    if (conn->blocked)
        zk_conn_set_interest(net, conn, APR_POLLOUT, 0);
    else
        zk_conn_begin_linger(net, conn);
}

void zk_conn_flush(zk_net_t *net, zk_conn_t *conn)
{
    if (conn->state != ZK_CONN_OPEN && conn->state != ZK_CONN_CLOSING)
        return;
    if (conn->is_aborted) {
        zk_conn_drop(net, conn, ZK_NET_GONE_OURS);
        return;
    }
    if (zk_outbox_size(&conn->out) > 0 && !write_out(net, conn))
        return;
    if (conn->stalled && zk_outbox_size(&conn->out) <= zk_buffers_output_max(net) / 2)
        unstall(net, conn);
    if (conn->state != ZK_CONN_OPEN && conn->state != ZK_CONN_CLOSING)
        return;
    if (zk_outbox_size(&conn->out) > 0) {
        conn->blocked = true;
        zk_conn_set_interest(net, conn, APR_POLLOUT, 0);
        return;
    }
    if (conn->expected_bytes == 0) /* else the buffer is large enough for what comes */
        zk_buffers_give_output(net, conn);
    zk_buffers_count(net, conn);
    conn->blocked = false;
    if (conn->state == ZK_CONN_CLOSING)
        end_output(net, conn);
    else
        zk_conn_set_interest(net, conn, 0, APR_POLLOUT);
}
