/* relay_thread.c -- runs a thread of a relay: waits for its sockets and for orders, and hands over reports.
 *
 * Connections whose handshake is over come first in a pass, and only a few steps of handshakes follow, since
 * one may cost a millisecond. */
#include "transport/relay_internal.h"

#include "transport/poll.h"

enum {
    POLL_MAX = 32768,   /* descriptors of a pollset */
    USER_BUSY_US = 500, /* pause while too many reports wait */
    ORDERS_MAX = 64     /* batches with orders that may wait */
};

/* ---- reports ---- */

zk_relay_item_t *zk_relay_report(zk_relayed_t *conn, zk_relay_what_t what, size_t size)
{
    zk_relay_thread_t *thread = conn->thread;

    if (thread->reports == NULL)
        thread->reports = zk_relay_batch_get(&thread->spares);
    thread->is_due = thread->is_due || what != ZK_REPORT_INPUT;
    return zk_relay_batch_add(thread->reports, conn, what, size);
}

bool zk_relay_has_much(const zk_relay_thread_t *thread)
{
    return thread->reports != NULL &&
           zk_buffer_size(&thread->reports->items) >= ZK_RELAY_BATCH_BYTES;
}

void zk_relay_hand_over(zk_relay_thread_t *thread)
{
    zk_relay_t *relay = thread->relay;
    size_t size;
    apr_status_t rv;

    if (!thread->is_due && !zk_relay_has_much(thread))
        return;
    if (atomic_load_explicit(&relay->reported, memory_order_relaxed) > ZK_RELAY_REPORTED_MAX)
        return; /* the user is busy */
    size = zk_buffer_size(&thread->reports->items);
    atomic_fetch_add_explicit(&relay->reported, size, memory_order_relaxed);
    rv = zk_queue_put(relay->reports, thread->reports);
    if (rv != APR_SUCCESS)
        atomic_fetch_sub_explicit(&relay->reported, size, memory_order_relaxed);
    if (rv == ZK_E_FULL)
        return;
    if (rv != APR_SUCCESS)
        zk_relay_batch_free(thread->reports); /* the relay is being destroyed */
    thread->reports = NULL;
    thread->is_due = false;
}

static void count_off(_Atomic(size_t) *total, size_t *bytes)
{
    if (*bytes > 0)
        atomic_fetch_sub_explicit(total, *bytes, memory_order_relaxed);
    *bytes = 0;
}

/* Tell the user how much has left our memory. */
static void count_off_written(zk_relay_thread_t *thread)
{
    size_t blobs_written = thread->blob_total - thread->account.waiting_bytes;
    size_t offset;

    thread->written_total += thread->written;
    offset = thread->account.held_bytes - (thread->written_total - blobs_written);
    if (offset != atomic_load_explicit(&thread->memory_offset, memory_order_relaxed))
        atomic_store_explicit(&thread->memory_offset, offset, memory_order_relaxed);
    count_off(&thread->relay->unsent, &thread->written);
}

/* ---- orders ---- */

static void take_orders(zk_relay_thread_t *thread)
{
    zk_relay_item_t *item;
    void *taken;

    while (zk_queue_take_some(thread->orders, &taken, 1) > 0) {
        zk_relay_batch_t *batch = taken;

        apr_thread_mutex_lock(thread->lock);
        zk_relay_expect(batch);
        while ((item = zk_relay_batch_take(batch)) != NULL) {
            if (item->what == ZK_ORDER_STOP)
                thread->is_stopping = true;
            else
                zk_relay_carry_out(item);
        }
        zk_relay_batch_give(&thread->spares, batch);
        apr_thread_mutex_unlock(thread->lock);
        count_off_written(thread);
        count_off(&thread->relay->queued, &thread->taken);
    }
}

/* ---- sockets ---- */

/* Serve those whose layers held input before this pass. */
static void serve_pending(zk_relay_thread_t *thread)
{
    zk_relayed_t *conn = thread->pending;

    thread->pending = NULL;
    while (conn != NULL) {
        zk_relayed_t *next = conn->own.next_pending;

        conn->own.is_pending = false;
        zk_relay_serve(conn, APR_POLLIN);
        conn = next;
    }
}

/* Takes one step of the handshake of READY, if it is at the stage HAS_BEGUN.  Returns the number of steps taken. */
static int step_handshake(const apr_pollfd_t *ready, bool has_begun)
{
    zk_relayed_t *conn = ready->client_data;

    if (conn->own.is_secured || conn->own.has_begun != has_begun)
        return 0;
    conn->own.has_begun = true;
    zk_relay_serve(conn, zk_stream_ready(&conn->own.stream, ready->rtnevents));
    return 1;
}

/* In order of arrival, an overloaded thread would reach each handshake just as its client gives up, and complete none.
 * So handshakes that have begun come first, and then the newest.  The next poll reports the remaining ones again. */
static void serve_handshakes(const apr_pollfd_t *found, apr_int32_t count)
{
    int left = ZK_RELAY_HANDSHAKES_PER_PASS;

    for (apr_int32_t i = 0; i < count && left > 1; i++)
        left -= step_handshake(&found[i], true);
    for (apr_int32_t i = count - 1; i >= 0 && left > 0; i--)
        left -= step_handshake(&found[i], false);
}

static void wait_and_serve(zk_relay_thread_t *thread)
{
    const apr_pollfd_t *found = NULL;
    apr_int32_t count = 0;
    int handshakes = 0;
    bool sleeps;

    if (thread->is_due || zk_relay_has_much(thread)) { /* not taken: the sockets have to wait */
        apr_sleep(USER_BUSY_US);
        return;
    }
    sleeps = thread->pending == NULL && zk_queue_sleep(thread->orders);
    if (zk_poll(thread->pollset, sleeps ? -1 : 0, &count, &found) != APR_SUCCESS)
        count = 0;
    apr_thread_mutex_lock(thread->lock);
    serve_pending(thread);
    for (apr_int32_t i = 0; i < count; i++) {
        zk_relayed_t *conn = found[i].client_data;

        if (conn->own.is_secured)
            zk_relay_serve(conn, zk_stream_ready(&conn->own.stream, found[i].rtnevents));
        else
            handshakes++;
    }
    if (handshakes > 0)
        serve_handshakes(found, count);
    apr_thread_mutex_unlock(thread->lock);
}

static void run(void *baton)
{
    zk_relay_thread_t *thread = baton;

    plat_thread_set_name("zk-sockets");
    while (!thread->is_stopping) {
        take_orders(thread);
        zk_relay_hand_over(thread);
        if (!thread->is_stopping)
            wait_and_serve(thread);
        count_off_written(thread);
        zk_relay_hand_over(thread);
    }
    zk_relay_batch_free(thread->reports);
    zk_relay_spares_free(&thread->spares);
}

/* ---- creation ---- */

static void wake(void *baton)
{
    (void)apr_pollset_wakeup(baton);
}

apr_status_t zk_relay_thread_start(zk_relay_thread_t *thread)
{
    apr_status_t rv = apr_pool_create_unmanaged_ex(&thread->pool, zk_pool_abort, NULL);

    if (rv != APR_SUCCESS)
        return rv;
    rv = apr_pollset_create(&thread->pollset, POLL_MAX, thread->pool,
                            APR_POLLSET_WAKEABLE | APR_POLLSET_NOCOPY);
    if (rv == APR_SUCCESS)
        rv = zk_queue_create(&thread->orders, ORDERS_MAX, wake, thread->pollset, thread->pool);
    if (rv == APR_SUCCESS)
        rv = apr_thread_mutex_create(&thread->lock, APR_THREAD_MUTEX_DEFAULT, thread->pool);
    if (rv == APR_SUCCESS)
        rv = plat_thread_start(&thread->thread, run, thread);
    if (rv != APR_SUCCESS)
        apr_pool_destroy(thread->pool);
    return rv;
}
