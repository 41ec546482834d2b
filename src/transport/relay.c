/* relay.c -- starts and stops the threads of a relay, and finds out which streams can be used. */
#include "transport/relay_internal.h"

#include "transport/socket.h"

/* A longer answer is written by the thread in any case. */
#define SINGLE_BYTES_MAX ((size_t)4 * 1024)

enum { FEW_ORDERS = 8 }; /* such as a commit for each follower, and the response */

/* ---- orders ---- */

zk_relay_item_t *zk_relay_order(zk_relayed_t *conn, zk_relay_what_t what, size_t size)
{
    zk_relay_thread_t *thread = conn->user.thread;

    if (thread->unsent_orders == NULL)
        thread->unsent_orders = zk_relay_batch_get(&thread->relay->spares);
    return zk_relay_batch_add(thread->unsent_orders, conn, what, size);
}

/* Count SIZE bytes of CONN as accepted by its socket. */
static void count_written(zk_relayed_t *conn, size_t size)
{
    zk_relay_t *relay = conn->user.thread->relay;

    atomic_fetch_add_explicit(&conn->written, size, memory_order_relaxed);
    atomic_fetch_sub_explicit(&relay->unsent, size, memory_order_relaxed);
    atomic_fetch_sub_explicit(&relay->queued, size, memory_order_relaxed);
    relay->copied_total -= size;
}

/* Write to the real stream of CONN.  A layer has state, so it is used only after its handshake, and only while its
 * thread is idle. */
static apr_status_t send_directly(zk_relayed_t *conn, const uint8_t *bytes, size_t *size)
{
    zk_relay_thread_t *thread = conn->user.thread;
    apr_status_t rv = APR_EAGAIN;

    if (conn->layer->inner == NULL)
        return zk_socket_send(conn->user.socket, bytes, size);
    if (!conn->user.is_proved || apr_thread_mutex_trylock(thread->lock) != APR_SUCCESS)
        return APR_EAGAIN;
    if (!conn->own.is_broken)
        rv = zk_stream_send(&conn->own.stream, bytes, size);
    if (thread->spares.count == 0) /* without orders, no batch returns to the thread */
        zk_relay_batch_give(&thread->spares, zk_relay_batch_get(&thread->relay->spares));
    apr_thread_mutex_unlock(thread->lock);
    return rv;
}

/* If BATCH has at most COUNT_MAX orders, carry out the small writes at its front here: that costs less than waking the
 * thread, and they leave earlier.  Returns whether nothing is left to order. */
static bool send_few(zk_relay_batch_t *batch, int count_max)
{
    size_t at = batch->items.start;

    while (zk_relay_batch_next(batch, &at) != NULL)
        if (count_max-- == 0)
            return false;
    while (zk_buffer_size(&batch->items) > 0) {
        zk_relay_item_t *item = (void *)zk_buffer_bytes(&batch->items);
        zk_relayed_t *conn = item->conn;
        size_t taken = item->size;

        if (item->what != ZK_ORDER_SEND || taken > SINGLE_BYTES_MAX || conn->user.is_closed ||
            conn->user.sent - atomic_load(&conn->written) != taken ||
            send_directly(conn, zk_relay_item_bytes(item), &taken) != APR_SUCCESS)
            return false; /* an error is for the thread to find */
        count_written(conn, taken);
        if (taken < item->size) {
            zk_relay_batch_skip(batch, taken);
            return false;
        }
        (void)zk_relay_batch_take(batch);
    }
    return true;
}

static void count_ordered(zk_relay_t *relay)
{
    if (relay->ordered == 0)
        return;
    atomic_fetch_add_explicit(&relay->unsent, relay->ordered, memory_order_relaxed);
    atomic_fetch_add_explicit(&relay->queued, relay->ordered, memory_order_relaxed);
    relay->ordered = 0;
}

void zk_relay_flush(zk_relay_t *relay)
{
    count_ordered(relay);
    for (int i = 0; i < relay->threads_count; i++) {
        zk_relay_thread_t *thread = &relay->threads[i];

        if (thread->unsent_orders == NULL)
            continue;
        if (send_few(thread->unsent_orders, zk_relay_is_busy(relay) ? 1 : FEW_ORDERS)) {
            zk_relay_batch_give(&relay->spares, thread->unsent_orders);
            thread->unsent_orders = NULL;
        } else if (zk_queue_put(thread->orders, thread->unsent_orders) == APR_SUCCESS)
            thread->unsent_orders = NULL; /* else the queue is full: more is added to them */
    }
}

/* ---- reports ---- */

void zk_relay_list(zk_relayed_t *conn)
{
    zk_relay_t *relay = conn->user.thread->relay;

    if (conn->user.is_listed)
        return;
    conn->user.is_listed = true;
    conn->user.next = NULL;
    *relay->listed_end = conn;
    relay->listed_end = &conn->user.next;
}

/* The next connection that something may have changed for; NULL: the pass is over. */
static zk_relayed_t *next_conn(zk_relay_t *relay)
{
    zk_relayed_t *conn = relay->due;
    zk_relay_item_t *item;

    if (conn != NULL) {
        relay->due = conn->user.next;
        conn->user.is_listed = false;
        return conn;
    }
    while (relay->batch < relay->batches_count) {
        item = zk_relay_batch_take(relay->batches[relay->batch]);
        if (item == NULL) {
            zk_relay_batch_give(&relay->spares, relay->batches[relay->batch++]);
            relay->foreseen = 0;
        } else if ((conn = zk_relay_apply(item)) != NULL) {
            return conn;
        }
    }
    return NULL;
}

static void begin_pass(zk_relay_t *relay)
{
    relay->is_in_pass = true;
    relay->due = relay->listed;
    relay->listed = NULL;
    relay->listed_end = &relay->listed;
    relay->batch = 0;
    relay->batches_count =
        zk_queue_take_some(relay->reports, (void **)relay->batches, ZK_RELAY_THREADS_MAX);
    for (size_t i = 0; i < relay->batches_count; i++)
        atomic_fetch_sub_explicit(&relay->reported, zk_buffer_size(&relay->batches[i]->items),
                                  memory_order_relaxed);
}

bool zk_relay_next(zk_relay_t *relay, void **data, apr_int16_t *events)
{
    zk_relayed_t *conn = relay->current;

    if (!relay->is_in_pass)
        begin_pass(relay);
    for (;;) {
        if (conn != NULL) {
            if (conn->user.fresh_size > 0)
                zk_relay_keep(conn, conn->user.fresh, conn->user.fresh_size);
            if (zk_relay_possible(conn) != 0)
                zk_relay_list(conn);
        }
        conn = next_conn(relay);
        if (conn == NULL)
            break;
        *events = zk_relay_possible(conn);
        if (*events != 0) {
            *data = conn->user.data;
            relay->current = conn;
            return true;
        }
    }
    relay->current = NULL;
    relay->is_in_pass = relay->has_input = false;
    return false;
}

size_t zk_relay_ahead(zk_relay_t *relay, void **data, zk_str_t *inputs, size_t count_max)
{
    const zk_relay_batch_t *batch;
    zk_relay_item_t *item;
    size_t count = 0, watched = 0;

    if (!relay->is_in_pass)
        begin_pass(relay);
    if (relay->batch == relay->batches_count || relay->batches[relay->batch]->items.start < relay->foreseen)
        return 0;
    batch = relay->batches[relay->batch];
    relay->foreseen = batch->items.start;
    while (count < count_max && (item = zk_relay_batch_next(batch, &relay->foreseen)) != NULL) {
        if (item->what != ZK_REPORT_INPUT)
            continue;
        zk_prefetch_all(&item->conn->user, sizeof(item->conn->user));
        data[count] = item->conn;
        inputs[count++] = zk_str_n((const char *)zk_relay_item_bytes(item), item->size);
    }
    for (size_t i = 0; i < count; i++) {
        data[watched] = ((const zk_relayed_t *)data[i])->user.data;
        inputs[watched] = inputs[i];
        watched += data[watched] != NULL;
    }
    return watched;
}

bool zk_relay_may_sleep(zk_relay_t *relay)
{
    if (relay->listed != NULL)
        return false;
    for (int i = 0; i < relay->threads_count; i++)
        if (relay->threads[i].unsent_orders != NULL)
            return false;
    return zk_queue_sleep(relay->reports);
}

bool zk_relay_is_behind(const zk_relay_t *relay)
{
    return atomic_load_explicit(&relay->queued, memory_order_relaxed) + relay->ordered > ZK_RELAY_QUEUED_MAX;
}

/* ---- memory ---- */

size_t zk_relay_unsent(const zk_relay_t *relay)
{
    return atomic_load_explicit(&relay->unsent, memory_order_relaxed) + relay->ordered;
}

size_t zk_relay_memory(const zk_relay_t *relay)
{
    size_t bytes = relay->unread + relay->copied_total;

    for (int i = 0; i < relay->threads_count; i++)
        bytes += atomic_load_explicit(&relay->threads[i].memory_offset, memory_order_relaxed);
    return bytes;
}

size_t zk_relay_held(const zk_relay_t *relay)
{
    return zk_relay_unsent(relay) + relay->unread;
}

/* ---- creation ---- */

apr_status_t zk_relay_create(zk_relay_t **out, int threads, void (*wake)(void *baton), void *baton)
{
    zk_relay_t *relay = zk_calloc(1, sizeof(*relay));
    apr_status_t rv;

    ZK_ASSERT(threads > 0 && threads <= ZK_RELAY_THREADS_MAX);
    relay->listed_end = &relay->listed;
    apr_pool_create_unmanaged_ex(&relay->pool, zk_pool_abort, NULL);
    rv = zk_queue_create(&relay->reports, (size_t)threads * ZK_RELAY_BATCHES_MAX, wake, baton,
                         relay->pool);
    if (rv != APR_SUCCESS) {
        apr_pool_destroy(relay->pool);
        zk_free(relay);
        return rv;
    }
    while (rv == APR_SUCCESS && relay->threads_count < threads) {
        zk_relay_thread_t *thread = &relay->threads[relay->threads_count];

        thread->relay = relay;
        rv = zk_relay_thread_start(thread);
        if (rv == APR_SUCCESS)
            relay->threads_count++;
    }
    if (rv != APR_SUCCESS)
        zk_relay_destroy(relay);
    else
        *out = relay;
    return rv;
}

/* End THREAD after it has carried out the orders that are still there. */
static void stop_thread(zk_relay_t *relay, zk_relay_thread_t *thread)
{
    if (thread->unsent_orders == NULL)
        thread->unsent_orders = zk_relay_batch_get(&relay->spares);
    zk_relay_batch_add(thread->unsent_orders, NULL, ZK_ORDER_STOP, 0);
    (void)zk_queue_put_wait(thread->orders, thread->unsent_orders);
    thread->unsent_orders = NULL;
    plat_thread_join(thread->thread);
}

void zk_relay_destroy(zk_relay_t *relay)
{
    void *batch;

    count_ordered(relay);
    zk_queue_close(relay->reports); /* no thread waits for room there */
    for (int i = 0; i < relay->threads_count; i++)
        stop_thread(relay, &relay->threads[i]);
    while (zk_queue_take_some(relay->reports, &batch, 1) > 0)
        zk_relay_batch_free(batch);
    for (; relay->batch < relay->batches_count; relay->batch++)
        zk_relay_batch_free(relay->batches[relay->batch]);
    while (relay->all != NULL) {
        zk_relayed_t *conn = relay->all;

        relay->all = conn->next_of_all;
        zk_relay_forget(conn);
        zk_buffer_free(&conn->user.unread);
        zk_free(conn->name);
        zk_free(conn->failure);
        zk_proof_release(conn->proof);
        zk_free(conn);
    }
    for (int i = 0; i < relay->threads_count; i++) {
        zk_map64_free(&relay->threads[i].account.holders);
        apr_pool_destroy(relay->threads[i].pool);
    }
    zk_relay_spares_free(&relay->spares);
    apr_pool_destroy(relay->pool);
    zk_free(relay);
}
