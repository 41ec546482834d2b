/* server.c -- creates an HTTP server and runs its thread.
 *
 * A pass of the thread: look at exchanges about which other threads have said something, wait, serve the
 * connections that are ready, accept others.  Accepting comes last, because it may close a connection that poll
 * has reported. */
#include "http/http_internal.h"

#include <stdio.h>
#include <string.h>

#include "base/host.h"
#include "base/log.h"
#include "transport/poll.h"

enum {
    BACKLOG = 128,
    ACCEPTS_PER_PASS = 64,
    LOOK_MS = 1000, /* between two looks at connections that may be too slow */
    POOL_BYTES_KEPT = 256 * 1024
};

/* ---- creation ---- */

static apr_status_t listen_on(zk_http_t *http, zk_note_t *note)
{
    const zk_http_options_t *options = &http->options;
    apr_status_t rv;

    rv = zk_listener_open(&http->listener, options->address, options->port, BACKLOG, http->pool);
    if (rv != APR_SUCCESS)
        return zk_listener_explain(rv, options->address, options->port, http->pool, note);
    http->listener_entry.p = http->pool;
    http->listener_entry.desc_type = APR_POLL_SOCKET;
    http->listener_entry.desc.s = http->listener.socket;
    http->listener_entry.reqevents = APR_POLLIN;
    rv = apr_pollset_create(&http->pollset, (apr_uint32_t)options->connections_max + 2, http->pool,
                            APR_POLLSET_WAKEABLE | APR_POLLSET_NOCOPY);
    if (rv == APR_SUCCESS)
        rv = apr_pollset_add(http->pollset, &http->listener_entry);
    if (rv != APR_SUCCESS)
        zk_listener_close(&http->listener);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot wait for connections");
}

apr_status_t zk_http_create(zk_http_t **out, const zk_http_options_t *options, zk_note_t *note)
{
    static const zk_http_parser_calls_t no_calls = {NULL, NULL, NULL};
    zk_http_parser_t *parser = zk_http_parser_create(&no_calls, NULL);
    apr_pool_t *pool;
    zk_http_t *http;
    apr_status_t rv;

    *out = NULL;
    if (parser == NULL)
        return zk_note(note, ZK_E_UNSUPPORTED,
                       "this build has no HTTP: llhttp was missing when it was made");
    zk_http_parser_free(parser);
    ZK_ASSERT(options->connections_max > 0 && options->idle_timeout_ms > 0);
    rv = apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create a pool");
    apr_allocator_max_free_set(apr_pool_allocator_get(pool), POOL_BYTES_KEPT);
    http = apr_pcalloc(pool, sizeof(*http));
    http->pool = pool;
    http->options = *options;
    http->references = 1;
    atomic_init(&http->is_ready, options->not_ready == NULL);
    atomic_init(&http->plain_requests, 0);
    if (apr_gethostname(http->machine, sizeof(http->machine), pool) != APR_SUCCESS)
        http->machine[0] = '\0';
    rv = apr_thread_mutex_create(&http->lock, APR_THREAD_MUTEX_DEFAULT, pool);
    if (rv == APR_SUCCESS)
        rv = listen_on(http, note);
    if (rv == APR_SUCCESS)
        *out = http;
    else
        apr_pool_destroy(pool);
    return rv;
}

void zk_http_add(zk_http_t *http, const zk_http_route_t *route)
{
    ZK_ASSERT(!http->has_thread && http->routes_count < ZK_HTTP_ROUTES_MAX);
    http->routes[http->routes_count++] = *route;
}

void zk_http_add_early(zk_http_t *http, const zk_http_route_t *route)
{
    http->is_early[http->routes_count] = true;
    zk_http_add(http, route);
}

void zk_http_set_ready(zk_http_t *http)
{
    atomic_store(&http->is_ready, true);
}

int32_t zk_http_connections_max(const zk_http_t *http)
{
    return http->options.connections_max;
}

int64_t zk_http_plain_requests(const zk_http_t *http)
{
    return atomic_load(&http->plain_requests);
}

uint16_t zk_http_port(const zk_http_t *http)
{
    return http->options.port != 0 ? http->options.port : zk_listener_port(&http->listener);
}

/* ---- connections ---- */

/* Close the connection that has waited longest for its client, preferably one without a request.  Returns
 * whether there was one. */
static bool make_room(zk_http_t *http)
{
    zk_http_conn_t *longest = NULL;

    for (zk_http_conn_t *conn = http->conns; conn != NULL; conn = conn->next) {
        if (zk_http_conn_idle_ms(conn) < 0)
            continue;
        if (longest == NULL || (conn->exchange == NULL) > (longest->exchange == NULL) ||
            ((conn->exchange == NULL) == (longest->exchange == NULL) &&
             zk_http_conn_idle_ms(conn) > zk_http_conn_idle_ms(longest)))
            longest = conn;
    }
    if (longest != NULL)
        zk_http_conn_close(longest);
    return longest != NULL;
}

/* While answers that are not read hold too much memory, close the connection that holds most; a single one may. */
static void relieve(zk_http_t *http)
{
    for (;;) {
        zk_http_conn_t *worst = NULL;
        size_t held = 0;

        for (zk_http_conn_t *conn = http->conns; conn != NULL; conn = conn->next) {
            if (zk_buffer_size(&conn->out) == 0)
                continue;
            held += conn->out.capacity;
            if (worst == NULL || conn->out.capacity >= worst->out.capacity)
                worst = conn;
        }
        if (worst == NULL || (int64_t)(held - worst->out.capacity) <= zk_budget_bytes(ZK_BUDGET_HTTP) / 2)
            return;
        zk_http_conn_close(worst);
    }
}

static void accept_some(zk_http_t *http)
{
    for (int i = 0; i < ACCEPTS_PER_PASS; i++) {
        apr_socket_t *socket;
        apr_pool_t *pool;
        apr_status_t rv;
        char text[128];

        apr_pool_create_ex(&pool, http->pool, zk_pool_abort, NULL);
        rv = zk_listener_accept(&http->listener, &socket, http->now_ms, pool);
        if (rv != APR_SUCCESS) {
            apr_pool_destroy(pool);
            if (APR_STATUS_IS_EAGAIN(rv))
                return;
            if (!http->has_warned)
                zk_warn("Error accepting new connection (port %u): %s",
                        (unsigned)zk_http_port(http), zk_status_text(rv, text, sizeof(text)));
            http->has_warned = true;
            (void)apr_pollset_remove(http->pollset, &http->listener_entry);
            return;
        }
        if (!zk_socket_is_affordable(socket, ZK_BUDGET_RANK_HTTP) ||
            (http->conns_count >= http->options.connections_max && !make_room(http)))
            apr_pool_destroy(pool); /* closes the socket */
        else
            zk_http_conn_open(http, socket, pool);
    }
}

/* Accept again after a pause. */
static void resume_listener(zk_http_t *http)
{
    if (http->listener.paused_until_ms != 0 && zk_listener_resume(&http->listener, http->now_ms))
        (void)apr_pollset_add(http->pollset, &http->listener_entry);
}

/* ---- a pass ---- */

/* Another thread may post an exchange again as soon as it is not marked as posted, which changes its
 * `next_posted`: so the mark stays until that was read. */
static void look_at_posted(zk_http_t *http)
{
    zk_http_exchange_t *exchange;

    zk_http_lock(http);
    exchange = http->posted;
    http->posted = NULL;
    while (exchange != NULL) {
        zk_http_exchange_t *next = exchange->next_posted;

        exchange->is_posted = false;
        zk_http_unlock(http);
        if (exchange->conn != NULL)
            zk_http_conn_go_on(exchange->conn);
        if (exchange->conn != NULL && exchange->conn->out.capacity > ZK_HTTP_READ_BYTES)
            relieve(http);
        zk_http_exchange_drop(exchange);
        exchange = next;
        zk_http_lock(http);
    }
    zk_http_unlock(http);
}

static void look_at_all(zk_http_t *http)
{
    zk_http_conn_t *next;

    if (http->now_ms < http->next_look_ms)
        return;
    http->next_look_ms = http->now_ms + LOOK_MS;
    for (zk_http_conn_t *conn = http->conns; conn != NULL; conn = next) {
        next = conn->next;
        zk_http_conn_look(conn);
    }
}

/* Serve the connections whose layers hold input. */
static void serve_pending(zk_http_t *http)
{
    zk_http_conn_t *next;

    if (!http->has_pending)
        return;
    http->has_pending = false;
    for (zk_http_conn_t *conn = http->conns; conn != NULL; conn = next) {
        next = conn->next;
        if (conn->stream.has_pending)
            zk_http_conn_serve(conn, 0);
    }
}

/* How long the thread may wait, in microseconds. */
static apr_interval_time_t wait_us(zk_http_t *http)
{
    int64_t wait_ms = http->next_look_ms - http->now_ms;

    if (http->has_pending)
        return 0;
    if (http->listener.paused_until_ms != 0)
        return ZK_LISTENER_PAUSE_MS * 1000;
    if (http->conns == NULL)
        return -1;
    return wait_ms > 0 ? wait_ms * 1000 : 0;
}

/* Whether the thread may wait: nothing was posted.  Other threads wake it from then on. */
static bool fall_asleep(zk_http_t *http)
{
    bool sleeps;

    zk_http_lock(http);
    sleeps = http->posted == NULL && !http->is_stopping;
    http->is_asleep = sleeps;
    zk_http_unlock(http);
    return sleeps;
}

static bool wake_up(zk_http_t *http)
{
    bool is_stopping;

    zk_http_lock(http);
    http->is_asleep = false;
    is_stopping = http->is_stopping;
    zk_http_unlock(http);
    return !is_stopping;
}

/* Returns false when the server stops. */
static bool wait_and_serve(zk_http_t *http)
{
    const apr_pollfd_t *found = NULL;
    apr_int32_t count = 0;
    bool accepts = false;
    apr_status_t rv;

    rv = zk_poll(http->pollset, fall_asleep(http) ? wait_us(http) : 0, &count, &found);
    if (rv != APR_SUCCESS)
        count = 0; /* the time is over, or another thread has woken this one */
    if (!wake_up(http))
        return false;
    http->now_ms = plat_monotonic_ms();
    for (apr_int32_t i = 0; i < count; i++) {
        if (found[i].client_data == NULL)
            accepts = true;
        else
            zk_http_conn_serve(found[i].client_data, found[i].rtnevents);
    }
    if (accepts)
        accept_some(http);
    return true;
}

static void run(void *baton)
{
    zk_http_t *http = baton;

    plat_thread_set_name(http->options.thread_name);
    zk_log_name_thread(http->options.thread_name);
    http->now_ms = plat_monotonic_ms();
    while (wait_and_serve(http)) {
        serve_pending(http);
        look_at_posted(http);
        look_at_all(http);
        resume_listener(http);
    }
    while (http->conns != NULL)
        zk_http_conn_close(http->conns);
    look_at_posted(http); /* gives up their references */
}

apr_status_t zk_http_start(zk_http_t *http, zk_note_t *note)
{
    apr_status_t rv = plat_thread_start(&http->thread, run, http);

    http->has_thread = rv == APR_SUCCESS;
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "no thread could be started for HTTP");
}

void zk_http_destroy(zk_http_t *http)
{
    if (http == NULL)
        return;
    zk_http_lock(http);
    http->is_stopping = true;
    (void)apr_pollset_wakeup(http->pollset);
    zk_http_unlock(http);
    if (http->has_thread)
        plat_thread_join(http->thread);
    zk_listener_close(&http->listener);
    zk_http_drop(http);
}
