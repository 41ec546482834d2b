/* inside.c -- carries frames between the main thread and connections without a socket.
 *
 *   opened by its user -> admitted, with a slot          [admit]
 *                      -> refused by a limit, ended      [admit]
 *   admitted           -> ended: closed by either side   [finish]
 *   ended              -> freed when its user has closed it too
 *
 * The user appends frames to `requests`, the main thread takes them in its next pass; answers take the
 * opposite way.  Both are under one lock, which nobody holds for longer than a copy. */
#include "net/net_internal.h"

#include <stdatomic.h>
#include <apr_thread_cond.h>
#include <apr_thread_mutex.h>

#include "base/budget.h"
#include "base/host.h"
#include "net/inside.h"
#include "wire/frame.h"

/* Frames of one connection that are delivered in one pass. */
enum { FRAMES_PER_PASS = 64 };

struct zk_inside {
    zk_net_t *net;
    zk_net_address_t address;
    uint16_t port;
    zk_proof_t *proof;
    /* under the lock */
    zk_inside_t *next;
    zk_buffer_t requests;
    zk_buffer_t answers;
    bool is_closed; /* by its user */
    bool has_ended; /* for the server */
    /* of the main thread */
    zk_conn_t *conn;     /* NULL: not admitted yet, or ended */
    zk_buffer_t waiting; /* frames not yet delivered */
    bool is_ending;      /* the server closes it */
    bool is_bad;         /* its frames are not valid */
};

struct zk_insides {
    apr_thread_mutex_t *lock;
    apr_thread_cond_t *answered; /* some connection has an answer, or has ended */
    zk_inside_t *first;
    int count;
    size_t unread;      /* answers of all */
    bool is_over;       /* there is no further pass */
    atomic_bool is_due; /* the main thread has something to do */
};

static void lock(zk_net_t *net)
{
    (void)apr_thread_mutex_lock(net->insides->lock);
}

static void unlock(zk_net_t *net)
{
    (void)apr_thread_mutex_unlock(net->insides->lock);
}

apr_status_t zk_insides_create(zk_net_t *net)
{
    apr_status_t rv;

    net->insides = apr_pcalloc(net->pool, sizeof(*net->insides));
    rv = apr_thread_mutex_create(&net->insides->lock, APR_THREAD_MUTEX_DEFAULT, net->pool);
    if (rv == APR_SUCCESS)
        rv = apr_thread_cond_create(&net->insides->answered, net->pool);
    return rv;
}

static void free_inside(zk_inside_t *inside)
{
    zk_buffer_free(&inside->requests);
    zk_buffer_free(&inside->answers);
    zk_buffer_free(&inside->waiting);
    zk_proof_release(inside->proof);
    zk_free(inside);
}

void zk_insides_free(zk_net_t *net)
{
    while (net->insides->first != NULL) {
        zk_inside_t *inside = net->insides->first;

        net->insides->first = inside->next;
        free_inside(inside);
    }
}

/* ---- the user's side ---- */

static void wake(zk_net_t *net)
{
    atomic_store(&net->insides->is_due, true);
    zk_net_wake(net);
}

static apr_status_t read_address(zk_net_address_t *address, const char *text)
{
    apr_sockaddr_t *found = NULL;
    apr_pool_t *scratch;
    apr_status_t rv;

    if (!zk_host_is_numeric(text))
        return ZK_E_USAGE;
    apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL);
    rv = apr_sockaddr_info_get(&found, text, APR_UNSPEC, 0, 0, scratch);
    if (rv == APR_SUCCESS)
        zk_net_address_from(address, found);
    apr_pool_destroy(scratch);
    return rv == APR_SUCCESS ? rv : ZK_E_USAGE;
}

apr_status_t zk_inside_open(zk_inside_t **inside, zk_net_t *net, const char *address, uint16_t port,
                            const zk_proof_facts_t *facts)
{
    zk_inside_t *made;
    zk_net_address_t from;
    apr_status_t rv = read_address(&from, address);
    bool is_full;

    if (rv != APR_SUCCESS)
        return rv;
    made = zk_calloc(1, sizeof(*made));
    made->net = net;
    made->address = from;
    made->port = port;
    made->proof = facts != NULL ? zk_proof_create(facts) : NULL;
    lock(net);
    is_full = net->insides->count == ZK_INSIDE_MAX || net->insides->is_over;
    if (!is_full) {
        net->insides->count++;
        made->next = net->insides->first;
        net->insides->first = made;
    }
    unlock(net);
    if (is_full) {
        free_inside(made);
        return ZK_E_FULL;
    }
    *inside = made;
    wake(net);
    return APR_SUCCESS;
}

void zk_inside_send(zk_inside_t *inside, const void *bytes, size_t size)
{
    lock(inside->net);
    if (!inside->has_ended)
        zk_buffer_append(&inside->requests, bytes, size);
    unlock(inside->net);
    wake(inside->net);
}

apr_status_t zk_inside_receive(zk_inside_t *inside, zk_buffer_t *bytes, int32_t timeout_ms)
{
    zk_net_t *net = inside->net;
    apr_time_t end = apr_time_now() + apr_time_from_msec(timeout_ms);
    apr_status_t rv = APR_SUCCESS;

    lock(net);
    while (zk_buffer_size(&inside->answers) == 0 && !inside->has_ended &&
           !net->insides->is_over) {
        apr_interval_time_t left = end - apr_time_now();

        if (left <= 0 || left > apr_time_from_msec(timeout_ms)) /* the clock may have been set */
            break;
        (void)apr_thread_cond_timedwait(net->insides->answered, net->insides->lock, left);
    }
    if (zk_buffer_size(&inside->answers) > 0) {
        zk_buffer_append(bytes, zk_buffer_bytes(&inside->answers),
                         zk_buffer_size(&inside->answers));
        net->insides->unread -= zk_buffer_size(&inside->answers);
        zk_buffer_free(&inside->answers);
    } else
        rv = inside->has_ended || net->insides->is_over ? APR_EOF : APR_TIMEUP;
    unlock(net);
    return rv;
}

void zk_inside_close(zk_inside_t *inside)
{
    zk_net_t *net = inside->net;

    lock(net);
    inside->is_closed = true; /* the main thread may free INSIDE as soon as the lock is free */
    unlock(net);
    wake(net);
}

/* ---- the main thread's side ---- */

/* The server has ended INSIDE, or refused it. */
static void set_ended(zk_inside_t *inside)
{
    zk_net_t *net = inside->net;

    lock(net);
    inside->has_ended = true;
    (void)apr_thread_cond_broadcast(net->insides->answered);
    unlock(net);
}

static void admit(zk_inside_t *inside)
{
    zk_net_t *net = inside->net;
    char text[ZK_NET_ADDRESS_BYTES];
    zk_conn_t *conn;

    if (!zk_net_admits(net, &inside->address)) {
        set_ended(inside);
        return;
    }
    conn = zk_conn_take_slot(net);
    ZK_ASSERT(conn->state == ZK_CONN_FREE && conn->timers == NULL);
    conn->state = ZK_CONN_INSIDE;
    conn->inside = inside;
    conn->address = inside->address;
    conn->port = inside->port;
    conn->paused = false;
    inside->conn = conn;
    zk_conn_count_in(net, conn);
    zk_net_address_print(&conn->address, text);
    net->handlers.opened(net->handlers.baton, zk_conn_number(conn), zk_str(text), conn->port);
    if (inside->proof != NULL && net->proved != NULL)
        net->proved(net->handlers.baton, zk_conn_number(conn), zk_proof_facts(inside->proof));
}

static void finish(zk_inside_t *inside)
{
    zk_net_t *net = inside->net;
    zk_conn_t *conn = inside->conn;

    zk_conn_count_out(net, conn);
    net->handlers.gone(net->handlers.baton, zk_conn_number(conn),
                       inside->is_bad ? ZK_NET_GONE_BAD_FRAME : ZK_NET_GONE_OURS);
    inside->conn = NULL;
    conn->inside = NULL;
    conn->state = ZK_CONN_BROKEN;
    conn->told = true;
    zk_conn_release(net, conn);
    set_ended(inside);
}

static void deliver(zk_inside_t *inside)
{
    zk_net_t *net = inside->net;
    zk_frame_t frame;
    int count = 0;

    while (!inside->conn->paused && !inside->is_ending && zk_buffer_size(&inside->waiting) > 0) {
        zk_frame_scan_t found =
            zk_frame_scan(&frame, zk_buffer_bytes(&inside->waiting),
                          zk_buffer_size(&inside->waiting), net->options.frame_bytes_max);

        if (found != ZK_FRAME_WHOLE) {
            inside->is_ending = inside->is_bad = true;
            return;
        }
        if (count++ == FRAMES_PER_PASS) {
            atomic_store(&net->insides->is_due, true);
            return;
        }
        net->frames++;
        net->handlers.frame(net->handlers.baton, zk_conn_number(inside->conn),
                            zk_str_n((const char *)frame.body, (size_t)frame.length));
        zk_buffer_consume(&inside->waiting, frame.bytes);
    }
    zk_buffer_shrink(&inside->waiting, 0);
}

/* Take frames, deliver them, and end what is to end.  Returns whether INSIDE can be freed. */
static bool serve(zk_inside_t *inside)
{
    zk_net_t *net = inside->net;
    bool is_closed;
    bool has_ended;

    lock(net);
    is_closed = inside->is_closed;
    has_ended = inside->has_ended;
    zk_buffer_append(&inside->waiting, zk_buffer_bytes(&inside->requests),
                     zk_buffer_size(&inside->requests));
    zk_buffer_free(&inside->requests);
    unlock(net);
    if (inside->conn == NULL && !has_ended && !is_closed)
        admit(inside);
    if (inside->conn != NULL)
        deliver(inside);
    if (inside->conn != NULL && (inside->is_ending || is_closed))
        finish(inside);
    return is_closed;
}

void zk_inside_end_all(zk_net_t *net)
{
    lock(net);
    net->insides->is_over = true;
    (void)apr_thread_cond_broadcast(net->insides->answered);
    unlock(net);
}

bool zk_insides_are_due(const zk_net_t *net)
{
    return atomic_load_explicit(&net->insides->is_due, memory_order_relaxed);
}

void zk_insides_serve(zk_net_t *net)
{
    zk_inside_t *inside;
    zk_inside_t *next;

    if (!zk_insides_are_due(net) || !atomic_exchange(&net->insides->is_due, false))
        return;
    lock(net);
    inside = net->insides->first;
    unlock(net);
    for (; inside != NULL; inside = next) { /* other threads only add before the first */
        zk_inside_t **at = &net->insides->first;

        next = inside->next;
        if (!serve(inside))
            continue;
        lock(net);
        while (*at != inside)
            at = &(*at)->next;
        *at = next;
        net->insides->count--;
        net->insides->unread -= zk_buffer_size(&inside->answers);
        unlock(net);
        free_inside(inside);
    }
}

/* With the lock: would SIZE more bytes for INSIDE be too many?  One that has read everything gets its next answer. */
static bool is_too_much(const zk_inside_t *inside, size_t size)
{
    size_t unread = zk_buffer_size(&inside->answers);

    return unread > 0 && (int64_t)(inside->net->insides->unread + size) > zk_budget_bytes(ZK_BUDGET_CONSOLE) / 2;
}

void zk_inside_answer(zk_net_t *net, zk_conn_t *conn, const void *bytes, size_t size)
{
    zk_inside_t *inside = conn->inside;

    if (inside->is_ending)
        return;
    lock(net);
    inside->is_ending = is_too_much(inside, size);
    if (!inside->is_ending) {
        zk_buffer_append(&inside->answers, bytes, size);
        net->insides->unread += size;
    }
    (void)apr_thread_cond_broadcast(net->insides->answered);
    unlock(net);
    if (inside->is_ending)
        atomic_store(&net->insides->is_due, true);
}

void zk_inside_end(zk_net_t *net, zk_conn_t *conn)
{
    conn->inside->is_ending = true;
    atomic_store(&net->insides->is_due, true);
}

void zk_inside_pause(zk_net_t *net, zk_conn_t *conn, bool pauses)
{
    conn->paused = pauses;
    if (!pauses)
        atomic_store(&net->insides->is_due, true);
}
