/* relay_stream.c -- a stream made of memory, whose socket belongs to a thread: the user's side of a connection.
 *
 * Received bytes stay where the thread has put them while the user reads them; only what it leaves is copied
 * to the connection. */
#include "transport/relay_internal.h"

#include <string.h>

/* ---- what a stream can do ---- */

/* Bytes that the socket of CONN has not accepted. */
static size_t unsent(const zk_relayed_t *conn)
{
    return conn->user.is_discarded
               ? 0
               : (size_t)(conn->user.sent -
                          atomic_load_explicit(&conn->written, memory_order_relaxed));
}

/* The unread input of CONN has changed: free its memory if it is empty, and count it. */
static void count_unread(zk_relayed_t *conn)
{
    zk_relay_t *relay = conn->user.thread->relay;

    zk_buffer_shrink(&conn->user.unread, 0);
    relay->unread += conn->user.unread.capacity - conn->user.counted;
    conn->user.counted = conn->user.unread.capacity;
}

static size_t unread(const zk_relayed_t *conn)
{
    return zk_buffer_size(&conn->user.unread) + conn->user.fresh_size;
}

apr_int16_t zk_relay_possible(const zk_relayed_t *conn)
{
    apr_int16_t events = 0;
    bool is_broken = conn->user.output_status != APR_SUCCESS;

    if (conn->user.data == NULL)
        return 0;
    if (unread(conn) > 0 || conn->user.is_news || conn->user.input_status != APR_SUCCESS)
        events |= APR_POLLIN;
    if (is_broken || (conn->user.is_secured && !conn->user.is_full &&
                      conn->user.is_ending == conn->user.is_ended))
        events |= APR_POLLOUT;
    events &= conn->user.wanted;
    return is_broken || conn->user.is_hung_up ? events | APR_POLLERR : events;
}

/* Let the thread read, or stop it, as far as CONN is watched and its input is read. */
static void steer(zk_relayed_t *conn)
{
    bool is_read = (conn->user.wanted & APR_POLLIN) != 0 && unread(conn) <= ZK_RELAY_UNREAD_MAX;

    if (is_read == conn->user.is_read)
        return;
    conn->user.is_read = is_read;
    zk_relay_end_loan(conn);
    if (is_read)
        conn->user.is_hung_up = false;
    zk_relay_order(conn, is_read ? ZK_ORDER_READ : ZK_ORDER_PAUSE, 0);
}

void zk_relay_watch(const zk_stream_t *stream, void *data, apr_int16_t wanted)
{
    zk_relayed_t *conn = stream->state;

    conn->user.data = data;
    conn->user.wanted = wanted;
    steer(conn);
    if (zk_relay_possible(conn) != 0)
        zk_relay_list(conn);
}

/* ---- the layer ---- */

static zk_relayed_t *make_conn(zk_relay_t *relay)
{
    zk_relay_thread_t *thread = &relay->threads[relay->next_thread];
    zk_relayed_t *conn = thread->free;

    relay->next_thread = (relay->next_thread + 1) % relay->threads_count;
    if (conn != NULL) {
        thread->free = conn->user.next;
        memset(&conn->user, 0, sizeof(conn->user));
        conn->user.thread = thread;
        return conn;
    }
    conn = zk_calloc(1, sizeof(*conn));
    conn->thread = conn->user.thread = thread;
    conn->next_of_all = relay->all;
    relay->all = conn;
    return conn;
}

/* Free what CONN held, so that it can be used again. */
static void recycle(zk_relayed_t *conn)
{
    ZK_ASSERT(!conn->user.is_listed);
    zk_free(conn->name);
    zk_free(conn->failure);
    zk_proof_release(conn->proof);
    conn->name = conn->failure = NULL;
    conn->proof = NULL;
    conn->user.next = conn->user.thread->free;
    conn->user.thread->free = conn;
}

static void hand_over_socket(zk_relayed_t *conn)
{
    conn->user.is_handed_over = conn->user.is_read = true;
    zk_relay_order(conn, ZK_ORDER_OPEN, 0);
}

static apr_status_t begin(const zk_layer_t *layer, zk_stream_t *stream, const char *name)
{
    const zk_relay_layer_t *relayed = (const zk_relay_layer_t *)layer;
    zk_relayed_t *conn = make_conn(relayed->relay);
    size_t size = name != NULL ? strlen(name) + 1 : 0;

    conn->layer = relayed;
    conn->user.socket = stream->socket;
    apr_os_sock_get(&conn->descriptor, stream->socket);
    atomic_store_explicit(&conn->written, 0, memory_order_relaxed);
    if (name != NULL)
        conn->name = memcpy(zk_malloc(size), name, size);
    stream->state = conn;
    if (name != NULL)
        return APR_SUCCESS; /* the user polls until the socket is connected */
    conn->user.is_secured = true;
    hand_over_socket(conn);
    return APR_SUCCESS;
}

static apr_status_t handshake(zk_stream_t *stream)
{
    zk_relayed_t *conn = stream->state;

    if (!conn->user.is_handed_over)
        hand_over_socket(conn);
    if (conn->user.output_status != APR_SUCCESS)
        return conn->user.output_status;
    return conn->user.is_secured ? APR_SUCCESS : APR_EAGAIN;
}

static apr_status_t receive(zk_stream_t *stream, void *bytes, size_t *size)
{
    zk_relayed_t *conn = stream->state;
    size_t held = zk_buffer_size(&conn->user.unread);
    size_t part = held < *size ? held : *size;
    size_t more = *size - part < conn->user.fresh_size ? *size - part : conn->user.fresh_size;

    *size = part + more;
    conn->user.is_news = false;
    if (*size == 0)
        return conn->user.input_status != APR_SUCCESS ? conn->user.input_status : APR_EAGAIN;
    if (part > 0) {
        memcpy(bytes, zk_buffer_bytes(&conn->user.unread), part);
        zk_buffer_consume(&conn->user.unread, part);
        count_unread(conn);
    }
    if (more > 0) {
        memcpy((uint8_t *)bytes + part, conn->user.fresh, more);
        conn->user.fresh += more;
        conn->user.fresh_size -= more;
    }
    if (!conn->user.is_read)
        steer(conn);
    return APR_SUCCESS;
}

/* Cut *SIZE down to what CONN has room for, and count that as sent. */
static apr_status_t take_room(zk_relayed_t *conn, size_t *size)
{
    size_t wanted = *size, room;

    *size = 0;
    if (conn->user.output_status != APR_SUCCESS)
        return conn->user.output_status;
    if (conn->user.is_full || !conn->user.is_secured)
        return APR_EAGAIN;
    if (conn->user.sent - conn->user.seen + wanted >= ZK_RELAY_UNSENT_MAX)
        conn->user.seen = conn->user.sent - unsent(conn);
    room = ZK_RELAY_UNSENT_MAX - (size_t)(conn->user.sent - conn->user.seen);
    *size = wanted < room ? wanted : room;
    conn->user.is_full = *size == room;
    conn->user.sent += *size;
    conn->user.thread->relay->ordered += *size;
    return APR_SUCCESS;
}

static apr_status_t send_bytes(zk_stream_t *stream, const void *bytes, size_t *size)
{
    zk_relayed_t *conn = stream->state;
    apr_status_t rv = take_room(conn, size);

    if (rv != APR_SUCCESS)
        return rv;
    memcpy(zk_relay_item_bytes(zk_relay_order(conn, ZK_ORDER_SEND, *size)), bytes, *size);
    conn->user.thread->relay->copied_total += *size;
    if (conn->user.is_full)
        zk_relay_order(conn, ZK_ORDER_TELL_ROOM, 0);
    return APR_SUCCESS;
}

static apr_status_t send_blob(zk_stream_t *stream, zk_blob_t *blob, size_t from, size_t *size)
{
    zk_relayed_t *conn = stream->state;
    apr_status_t rv = take_room(conn, size);
    zk_relay_slice_t slice;

    if (rv != APR_SUCCESS)
        return rv;
    slice = (zk_relay_slice_t){zk_blob_hold(blob), (uint32_t)from, (uint32_t)*size};
    memcpy(zk_relay_item_bytes(zk_relay_order(conn, ZK_ORDER_SEND_BLOB, sizeof(slice))), &slice, sizeof(slice));
    if (conn->user.is_full)
        zk_relay_order(conn, ZK_ORDER_TELL_ROOM, 0);
    return APR_SUCCESS;
}

static apr_status_t end(zk_stream_t *stream)
{
    zk_relayed_t *conn = stream->state;

    if (conn->user.output_status != APR_SUCCESS)
        return conn->user.output_status;
    if (!conn->user.is_ending)
        zk_relay_order(conn, ZK_ORDER_END, 0);
    conn->user.is_ending = true;
    return conn->user.is_ended ? APR_SUCCESS : APR_EAGAIN;
}

static void close_stream(zk_stream_t *stream)
{
    zk_relayed_t *conn = stream->state;
    apr_os_sock_t none = (apr_os_sock_t)-1;

    if (conn->user.thread->relay->current == conn)
        conn->user.thread->relay->current = NULL;
    zk_relay_end_loan(conn);
    conn->user.is_closed = true;
    conn->user.data = NULL;
    conn->user.fresh_size = 0;
    zk_buffer_clear(&conn->user.unread);
    count_unread(conn);
    stream->state = NULL;
    if (!conn->user.is_handed_over) {
        recycle(conn); /* the socket is still the user's */
        return;
    }
    (void)apr_os_sock_put(&stream->socket, &none, NULL);
    zk_relay_order(conn, ZK_ORDER_CLOSE, 0);
}

static zk_proof_t *proof(const zk_stream_t *stream)
{
    const zk_relayed_t *conn = stream->state;

    return conn->user.is_proved ? conn->proof : NULL;
}

static const char *failure(const zk_stream_t *stream)
{
    const zk_relayed_t *conn = stream->state;

    return conn->user.input_status != APR_SUCCESS || conn->user.output_status != APR_SUCCESS
               ? conn->failure
               : NULL;
}

const zk_layer_t *zk_relay_layer(zk_relay_t *relay, const zk_layer_t *inner,
                                 zk_relay_completes_t *completes, const void *baton)
{
    zk_relay_layer_t *made = apr_palloc(relay->pool, sizeof(*made));

    *made = (zk_relay_layer_t){
        .layer = {begin, handshake, receive, send_bytes, end, close_stream, proof, failure, send_blob},
        .relay = relay,
        .inner = inner,
        .completes = completes,
        .baton = baton};
    return &made->layer;
}

zk_relay_t *zk_relay_of(const zk_stream_t *stream)
{
    const zk_relayed_t *conn = stream->state;

    return stream->layer != NULL && stream->layer->begin == begin && conn->user.is_handed_over
               ? conn->user.thread->relay
               : NULL;
}

/* ---- reports ---- */

void zk_relay_keep(zk_relayed_t *conn, const uint8_t *bytes, size_t size)
{
    zk_buffer_append(&conn->user.unread, bytes, size);
    conn->user.fresh_size = 0;
    count_unread(conn);
    steer(conn);
}

zk_relayed_t *zk_relay_apply(zk_relay_item_t *item)
{
    zk_relayed_t *conn = item->conn;

    if (item->what == ZK_REPORT_CLOSED)
        recycle(conn);
    if (conn->user.is_closed)
        return NULL;
    switch (item->what) {
    case ZK_REPORT_INPUT:
        conn->user.fresh = zk_relay_item_bytes(item);
        conn->user.fresh_size = item->size;
        conn->user.is_proved = true;
        zk_relay_count_input(conn, item->size);
        break;
    case ZK_REPORT_LENT:
        zk_relay_begin_loan(conn, item->status == APR_SUCCESS);
        break;
    case ZK_REPORT_SECURED:
        conn->user.is_secured = conn->user.is_proved = conn->user.is_news = true;
        break;
    case ZK_REPORT_INPUT_ENDED:
        conn->user.input_status = item->status;
        break;
    case ZK_REPORT_ROOM:
        conn->user.is_full = false;
        break;
    case ZK_REPORT_ENDED:
        conn->user.is_ended = true;
        break;
    case ZK_REPORT_BROKEN:
        conn->user.output_status = item->status;
        if (conn->user.input_status == APR_SUCCESS)
            conn->user.input_status = item->status;
        break;
    case ZK_REPORT_HUNG_UP:
        conn->user.is_hung_up = !conn->user.is_read;
        break;
    default:
        zk_assert_failed("a report", __FILE__, __LINE__);
    }
    return conn;
}

/* ---- memory ---- */

size_t zk_relay_held_of(const zk_stream_t *stream)
{
    const zk_relayed_t *conn = stream->state;

    return unsent(conn) + conn->user.counted;
}

size_t zk_relay_unread_of(const zk_stream_t *stream)
{
    return unread(stream->state);
}

void zk_relay_discard(const zk_stream_t *stream)
{
    zk_relayed_t *conn = stream->state;

    conn->user.is_discarded = true;
    zk_relay_order(conn, ZK_ORDER_DISCARD, 0);
}

bool zk_relay_has_moved(const zk_stream_t *stream)
{
    zk_relayed_t *conn = stream->state;
    uint64_t written = atomic_load_explicit(&conn->written, memory_order_relaxed);
    bool has_moved = written != conn->user.moved;

    conn->user.moved = written;
    return has_moved;
}
