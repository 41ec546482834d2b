/* relay_socket.c -- reads and writes the socket of one connection for a relay, and carries out its layer.
 *
 * States of a connection:
 *
 *   opened -> secured     its first bytes came, or its handshake is over       [secure]
 *   any -> ended          the other side sends no more, or reading failed      [end_input]
 *   any -> broken         writing failed                                       [break_output]
 *   any -> closed         the user closed it                                   [close_conn] */
#include "transport/relay_internal.h"

#include <string.h>

#include "base/text.h"

enum { READS_PER_TURN = 4 }; /* while a layer holds more */

#define BROKEN (APR_POLLERR | APR_POLLHUP | APR_POLLNVAL)

/* ---- polling ---- */

static apr_int16_t wanted(const zk_relayed_t *conn)
{
    bool writes = conn->own.is_blocked || conn->own.is_ending;
    apr_int16_t events = 0;

    if (conn->name != NULL && !conn->own.is_secured)
        return APR_POLLOUT; /* see zk_stream_continue */
    if (conn->own.is_read && !conn->own.is_ended)
        events |= APR_POLLIN;
    return writes ? events | APR_POLLOUT : events;
}

static void unwatch(zk_relayed_t *conn)
{
    if (conn->own.is_registered)
        (void)apr_pollset_remove(conn->thread->pollset, &conn->own.poll);
    conn->own.is_registered = false;
}

static void break_output(zk_relayed_t *conn, apr_status_t rv);

/* Poll for what CONN needs next; without anything a broken connection is still reported. */
static void watch(zk_relayed_t *conn)
{
    apr_int16_t events;
    apr_status_t rv;

    if (conn->own.is_broken || conn->own.is_hung_up) {
        unwatch(conn);
        return;
    }
    events = zk_stream_events(&conn->own.stream, wanted(conn));
    if (conn->own.is_registered && conn->own.poll.reqevents == events)
        return;
    unwatch(conn);
    conn->own.poll.reqevents = events;
    rv = apr_pollset_add(conn->thread->pollset, &conn->own.poll);
    conn->own.is_registered = rv == APR_SUCCESS;
    if (rv != APR_SUCCESS)
        break_output(conn, rv);
}

/* ---- the end of a connection ---- */

/* Count SIZE bytes as gone from our memory. */
static void count_written(zk_relayed_t *conn, size_t size)
{
    atomic_fetch_add_explicit(&conn->written, size, memory_order_relaxed);
    conn->thread->written += size;
}

static void discard(zk_relayed_t *conn)
{
    count_written(conn, zk_outbox_size(&conn->own.out));
    zk_outbox_clear(&conn->own.out, &conn->thread->account);
    zk_buffer_free(&conn->own.out.copied);
    conn->own.is_blocked = false;
}

/* Keep why the layer has ended the connection, for zk_stream_failure. */
static void keep_failure(zk_relayed_t *conn)
{
    const char *why = conn->own.stream.is_open ? zk_stream_failure(&conn->own.stream) : NULL;

    if (why != NULL && conn->failure == NULL)
        conn->failure = zk_text_copy(why);
}

static void break_output(zk_relayed_t *conn, apr_status_t rv)
{
    if (conn->own.is_broken)
        return;
    conn->own.is_broken = true;
    conn->own.is_ending = false;
    discard(conn);
    keep_failure(conn);
    zk_relay_report(conn, ZK_REPORT_BROKEN, 0)->status = rv;
    unwatch(conn);
}

static void end_input(zk_relayed_t *conn, apr_status_t rv)
{
    conn->own.is_ended = true;
    keep_failure(conn);
    zk_relay_report(conn, ZK_REPORT_INPUT_ENDED, 0)->status = rv;
}

/* ---- reading ---- */

/* The handshake is over: keep what it has proved. */
static void secure(zk_relayed_t *conn)
{
    zk_proof_t *proof = zk_stream_proof(&conn->own.stream);

    conn->own.is_secured = true;
    if (proof != NULL)
        conn->proof = zk_proof_hold(proof);
}

/* To be called for all input, so that it knows where the next message begins. */
static bool is_worth_a_wake_up(zk_relayed_t *conn, const uint8_t *bytes, size_t size)
{
    const zk_relay_layer_t *layer = conn->layer;

    return layer->completes == NULL ||
           layer->completes(layer->baton, &conn->own.place, bytes, size);
}

static void keep_pending(zk_relayed_t *conn)
{
    if (conn->own.is_pending)
        return;
    conn->own.is_pending = true;
    conn->own.next_pending = conn->thread->pending;
    conn->thread->pending = conn;
}

/* Read into the batch of reports; a layer that holds more is read again, a few times. */
static void read_conn(zk_relayed_t *conn)
{
    zk_relay_thread_t *thread = conn->thread;
    apr_status_t rv = APR_SUCCESS;
    int reads = 0;

    while (rv == APR_SUCCESS && (reads == 0 || conn->own.stream.has_pending)) {
        bool was_due = thread->is_due;
        size_t size = ZK_RELAY_READ_BYTES;
        zk_relay_item_t *item;

        if (reads++ == READS_PER_TURN || zk_relay_has_much(thread)) {
            keep_pending(conn);
            return;
        }
        item = zk_relay_report(conn, ZK_REPORT_INPUT, size);
        rv = zk_stream_receive(&conn->own.stream, zk_relay_item_bytes(item), &size);
        zk_relay_batch_cut(thread->reports, item, rv == APR_SUCCESS ? size : 0);
        if (rv != APR_SUCCESS)
            break;
        thread->is_due = is_worth_a_wake_up(conn, zk_relay_item_bytes(item), size) || was_due;
        if (!conn->own.is_secured)
            secure(conn);
        if (zk_relay_has_much(thread))
            zk_relay_hand_over(thread);
    }
    if (rv != APR_SUCCESS && !APR_STATUS_IS_EAGAIN(rv) && !APR_STATUS_IS_EINTR(rv))
        end_input(conn, rv);
    if (!conn->own.is_secured && zk_stream_proof(&conn->own.stream) != NULL) {
        secure(conn);
        zk_relay_report(conn, ZK_REPORT_SECURED, 0);
    }
}

/* Does CONN wait for nothing but input on its socket? */
static bool can_be_lent(const zk_relayed_t *conn)
{
    return !conn->own.is_ended && !conn->own.is_broken && !conn->own.is_blocked && !conn->own.is_ending &&
           !conn->own.stream.has_pending && zk_stream_events(&conn->own.stream, APR_POLLIN) == APR_POLLIN;
}

bool zk_relay_read_lent(zk_relayed_t *conn, uint8_t *bytes, size_t *size, apr_status_t *status)
{
    apr_status_t rv = can_be_lent(conn) ? zk_stream_receive(&conn->own.stream, bytes, size) : APR_EAGAIN;

    if (rv == APR_SUCCESS)
        (void)is_worth_a_wake_up(conn, bytes, *size);
    else
        *size = 0;
    if (rv != APR_SUCCESS && !APR_STATUS_IS_EAGAIN(rv) && !APR_STATUS_IS_EINTR(rv)) {
        conn->own.is_ended = true;
        keep_failure(conn);
        *status = rv;
    }
    return can_be_lent(conn);
}

/* ---- writing ---- */

/* SIZE bytes were written, with the status RV. */
static void wrote(zk_relayed_t *conn, size_t size, apr_status_t rv)
{
    count_written(conn, size);
    conn->own.is_blocked = zk_outbox_size(&conn->own.out) > 0;
    if (rv != APR_SUCCESS && !APR_STATUS_IS_EAGAIN(rv) && !APR_STATUS_IS_EINTR(rv))
        break_output(conn, rv);
}

/* All output is written: tell the user if it waits for that, and carry out an end. */
static void finish_output(zk_relayed_t *conn)
{
    apr_status_t rv;

    if (conn->own.is_asked_for_room)
        zk_relay_report(conn, ZK_REPORT_ROOM, 0);
    conn->own.is_asked_for_room = false;
    if (!conn->own.is_ending)
        return;
    rv = zk_stream_end(&conn->own.stream);
    if (APR_STATUS_IS_EAGAIN(rv))
        return;
    conn->own.is_ending = false;
    zk_relay_report(conn, ZK_REPORT_ENDED, 0);
}

static void write_conn(zk_relayed_t *conn)
{
    size_t size;
    apr_status_t rv = zk_outbox_write(&conn->own.out, &conn->thread->account, &conn->own.stream, &size);

    zk_buffer_shrink(&conn->own.out.copied, 0);
    wrote(conn, size, rv);
    if (!conn->own.is_blocked && !conn->own.is_broken)
        finish_output(conn);
}

/* Write SIZE BYTES, which are all that CONN has to send, from where they are. */
static void write_in_place(zk_relayed_t *conn, const uint8_t *bytes, size_t size)
{
    size_t taken = size;
    apr_status_t rv = zk_stream_send(&conn->own.stream, bytes, &taken);

    zk_buffer_append(&conn->own.out.copied, bytes + taken, size - taken);
    wrote(conn, taken, rv);
}

static void send_item(zk_relayed_t *conn, zk_relay_item_t *item)
{
    const uint8_t *bytes = zk_relay_item_bytes(item);
    zk_relay_slice_t slice = {.size = item->size};
    bool is_last = --conn->own.sends_left == 0;

    if (item->what == ZK_ORDER_SEND_BLOB)
        memcpy(&slice, bytes, sizeof(slice));
    conn->thread->taken += slice.size;
    if (slice.blob != NULL) {
        conn->thread->blob_total += slice.size;
        zk_outbox_add_blob(&conn->own.out, &conn->thread->account, slice.blob, slice.from, slice.size);
    } else if (is_last && !conn->own.is_broken && zk_outbox_size(&conn->own.out) == 0) {
        write_in_place(conn, bytes, item->size);
        return;
    } else {
        zk_buffer_append(&conn->own.out.copied, bytes, item->size);
    }
    if (conn->own.is_broken)
        discard(conn);
    else if (is_last && !conn->own.is_blocked)
        write_conn(conn);
}

/* ---- orders ---- */

static void open_conn(zk_relayed_t *conn)
{
    zk_relay_thread_t *thread = conn->thread;
    apr_socket_t *socket = conn->own.socket;
    uint32_t sends_left = conn->own.sends_left;
    apr_status_t rv;

    memset(&conn->own, 0, sizeof(conn->own));
    conn->own.sends_left = sends_left;
    conn->own.is_read = true;
    rv = apr_os_sock_put(&socket, &conn->descriptor, thread->pool);
    if (rv == APR_SUCCESS)
        rv = apr_socket_timeout_set(socket, 0);
    conn->own.socket = socket;
    if (rv == APR_SUCCESS)
        rv = zk_stream_open(&conn->own.stream, socket, conn->layer->inner, conn->name);
    if (rv != APR_SUCCESS) {
        break_output(conn, rv);
        return;
    }
    conn->own.poll = (apr_pollfd_t){
        .p = thread->pool, .desc_type = APR_POLL_SOCKET, .desc.s = socket, .client_data = conn};
    if (conn->layer->inner == NULL) {
        secure(conn);
        if (conn->name != NULL)
            zk_relay_report(conn, ZK_REPORT_SECURED, 0);
    }
    watch(conn);
}

static void close_conn(zk_relayed_t *conn)
{
    zk_relayed_t **at = &conn->thread->pending;

    unwatch(conn);
    discard(conn);
    while (conn->own.is_pending && *at != conn)
        at = &(*at)->own.next_pending;
    if (conn->own.is_pending)
        *at = conn->own.next_pending;
    zk_stream_close(&conn->own.stream);
    zk_relay_report(conn, ZK_REPORT_CLOSED, 0);
}

void zk_relay_expect(const zk_relay_batch_t *batch)
{
    const zk_relay_item_t *item;
    size_t at = batch->items.start;

    while ((item = zk_relay_batch_next(batch, &at)) != NULL)
        if (item->what == ZK_ORDER_SEND || item->what == ZK_ORDER_SEND_BLOB)
            item->conn->own.sends_left++;
}

void zk_relay_carry_out(zk_relay_item_t *item)
{
    zk_relayed_t *conn = item->conn;

    switch (item->what) {
    case ZK_ORDER_OPEN:
        open_conn(conn);
        return;
    case ZK_ORDER_CLOSE:
        close_conn(conn);
        return;
    case ZK_ORDER_SEND:
    case ZK_ORDER_SEND_BLOB:
        send_item(conn, item);
        break;
    case ZK_ORDER_TELL_ROOM:
        conn->own.is_asked_for_room = true;
        if (!conn->own.is_broken && zk_outbox_size(&conn->own.out) == 0)
            finish_output(conn);
        break;
    case ZK_ORDER_READ:
        conn->own.is_read = true;
        conn->own.is_hung_up = false;
        if (conn->own.stream.has_pending)
            keep_pending(conn);
        break;
    case ZK_ORDER_PAUSE:
        conn->own.is_read = false;
        break;
    case ZK_ORDER_LEND:
        conn->own.is_read = !can_be_lent(conn);
        zk_relay_report(conn, ZK_REPORT_LENT, 0)->status = conn->own.is_read ? APR_EAGAIN : APR_SUCCESS;
        break;
    case ZK_ORDER_DISCARD:
        discard(conn);
        break;
    case ZK_ORDER_END:
        conn->own.is_ending = !conn->own.is_broken;
        if (conn->own.is_ending && zk_outbox_size(&conn->own.out) == 0)
            finish_output(conn);
        break;
    default:
        zk_assert_failed("an order", __FILE__, __LINE__);
    }
    watch(conn);
}

/* ---- polled ---- */

static void go_on_connecting(zk_relayed_t *conn, apr_int16_t events)
{
    apr_status_t rv = zk_stream_continue(&conn->own.stream, events);

    if (rv == APR_SUCCESS) {
        secure(conn);
        zk_relay_report(conn, ZK_REPORT_SECURED, 0);
    } else if (!APR_STATUS_IS_EAGAIN(rv)) {
        break_output(conn, rv);
    }
}

void zk_relay_serve(zk_relayed_t *conn, apr_int16_t events)
{
    bool reads = conn->own.is_read && !conn->own.is_ended;

    if (conn->name != NULL && !conn->own.is_secured) {
        go_on_connecting(conn, events);
        watch(conn);
        return;
    }
    if ((events & APR_POLLOUT) != 0)
        write_conn(conn);
    if (reads && (events & (APR_POLLIN | BROKEN)) != 0 && !conn->own.is_broken) {
        read_conn(conn);
    } else if (!reads && (events & BROKEN) != 0 && !conn->own.is_broken) {
        if (conn->own.is_ended) {
            break_output(conn, APR_ECONNRESET);
        } else { /* input may be left, for a user that goes on reading */
            conn->own.is_hung_up = true;
            zk_relay_report(conn, ZK_REPORT_HUNG_UP, 0);
        }
    }
    watch(conn);
}

void zk_relay_forget(zk_relayed_t *conn)
{
    zk_stream_close(&conn->own.stream);
    discard(conn);
}
