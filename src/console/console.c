/* console.c -- creates and stops the web console, passes requests to their handlers, and runs its periodic work. */
#include "console/console_internal.h"

#include <stdio.h>
#include <string.h>
#include <apr_strings.h>

#include "base/host.h"

#define API "/api/v1/"

enum { CREDENTIAL_BYTES_MAX = 4096 };

typedef enum body_kind { BODY_NONE, BODY_CREDENTIAL, BODY_VALUE } body_kind_t;

typedef struct api_request {
    const char *path;
    unsigned method;
    body_kind_t body;
    zk_console_answer_fn_t *answer; /* NULL: a stream */
} api_request_t;

/* Requests below /api/v1/; those with the same path stand together, because they share a route. */
static const api_request_t requests[] = {
    {"acl", ZK_HTTP_PUT, BODY_VALUE, zk_console_answer_set_acl},
    {"all_sessions", ZK_HTTP_GET, BODY_NONE, zk_console_answer_all_sessions},
    {"children", ZK_HTTP_GET, BODY_NONE, zk_console_answer_children},
    {"du", ZK_HTTP_GET, BODY_NONE, zk_console_answer_du},
    {"history", ZK_HTTP_GET, BODY_NONE, zk_console_answer_history},
    {"kick", ZK_HTTP_POST, BODY_NONE, zk_console_answer_kick},
    {"live", ZK_HTTP_GET, BODY_NONE, NULL},
    {"locks", ZK_HTTP_GET, BODY_NONE, zk_console_answer_locks},
    {"login", ZK_HTTP_POST, BODY_CREDENTIAL, zk_console_answer_login},
    {"logout", ZK_HTTP_POST, BODY_NONE, zk_console_answer_logout},
    {"me", ZK_HTTP_GET, BODY_NONE, zk_console_answer_me},
    {"overview", ZK_HTTP_GET, BODY_NONE, zk_console_answer_overview},
    {"restore", ZK_HTTP_POST, BODY_NONE, zk_console_answer_restore},
    {"session", ZK_HTTP_GET, BODY_NONE, zk_console_answer_session},
    {"sessions", ZK_HTTP_GET, BODY_NONE, zk_console_answer_sessions},
    {"settings", ZK_HTTP_GET, BODY_NONE, zk_console_answer_settings},
    {"top", ZK_HTTP_GET, BODY_NONE, zk_console_answer_top},
    {"watchers", ZK_HTTP_GET, BODY_NONE, zk_console_answer_watchers},
    {"writers", ZK_HTTP_GET, BODY_NONE, zk_console_answer_writers},
    {"znode", ZK_HTTP_GET, BODY_NONE, zk_console_answer_znode},
    {"znode", ZK_HTTP_POST, BODY_VALUE, zk_console_answer_create},
    {"znode", ZK_HTTP_PUT, BODY_VALUE, zk_console_answer_set},
    {"znode", ZK_HTTP_DELETE, BODY_NONE, zk_console_answer_delete},
};
#define REQUESTS_COUNT (sizeof(requests) / sizeof(requests[0]))

/* ---- threads ---- */

/* Do what is due once a second. */
static void run_clock(void *baton)
{
    zk_console_t *console = baton;

    plat_thread_set_name("zk-console-tick");
    while (!atomic_load(&console->is_stopping)) {
        zk_console_tend_ensemble(console);
        zk_console_tend_visitors(console);
        zk_console_lock(console);
        if (!atomic_load(&console->is_stopping))
            (void)apr_thread_cond_timedwait(console->changed, console->lock,
                                            apr_time_from_msec(1000));
        zk_console_unlock(console);
    }
}

/* Start the threads that do not run yet.  The lock orders this with `stop`, which joins those that it finds. */
static bool start_threads(zk_console_t *console)
{
    bool has_all;

    zk_console_lock(console);
    if (!console->has_clock && !atomic_load(&console->is_stopping) && zk_console_start_workers(console) == APR_SUCCESS)
        console->has_clock = plat_thread_start(&console->clock, run_clock, console) == APR_SUCCESS;
    has_all = console->has_clock;
    zk_console_unlock(console);
    return has_all;
}

/* ---- requests ---- */

/* Does another site send EXCHANGE?  Browsers say so; other programs need not say anything. */
static bool is_foreign(const zk_http_exchange_t *exchange)
{
    const char *site = zk_http_header(exchange, "Sec-Fetch-Site");

    return site != NULL && strcmp(site, "same-origin") != 0 && strcmp(site, "none") != 0;
}

static void handle(void *baton, zk_http_exchange_t *exchange)
{
    zk_console_t *console = baton;
    const char *path = zk_http_path(exchange) + strlen(API);
    unsigned method = (unsigned)zk_http_method(exchange);

    if (method == ZK_HTTP_HEAD)
        method = ZK_HTTP_GET;
    if (is_foreign(exchange)) {
        zk_http_refuse(exchange, 403, "requests of other sites are refused");
        return;
    }
    for (size_t i = 0; i < REQUESTS_COUNT; i++) {
        if (strcmp(requests[i].path, path) != 0 || requests[i].method != method)
            continue;
        if (!start_threads(console))
            zk_http_refuse(exchange, 503, "no thread could be started; try again later");
        else if (requests[i].answer == NULL)
            zk_console_begin_live(console, exchange);
        else
            zk_console_give_job(console, exchange, requests[i].answer,
                                requests[i].body != BODY_NONE);
        return;
    }
    zk_http_refuse(exchange, 405, "%s is not answered for this method", path);
}

/* Serve the requests with the same path as the one at FIRST; returns the place after them. */
static size_t add_route(zk_console_t *console, zk_http_t *http, size_t first)
{
    zk_http_route_t route = {.path = apr_pstrcat(console->pool, API, requests[first].path, NULL),
                             .handle = handle,
                             .baton = console};
    size_t i;

    for (i = first; i < REQUESTS_COUNT && strcmp(requests[i].path, requests[first].path) == 0;
         i++) {
        route.methods |= requests[i].method;
        if (requests[i].body == BODY_CREDENTIAL)
            route.body_bytes_max = CREDENTIAL_BYTES_MAX;
        else if (requests[i].body == BODY_VALUE)
            route.body_bytes_max = console->config->frame_bytes_max;
    }
    zk_http_add(http, &route);
    return i;
}

void zk_console_add_routes(zk_console_t *console, zk_http_t *http)
{
    /* A stream keeps its connection, and others need some too. */
    console->streams_max = zk_http_connections_max(http) / 2;
    if (console->streams_max > ZK_CONSOLE_STREAMS_MAX)
        console->streams_max = ZK_CONSOLE_STREAMS_MAX;
    for (size_t i = 0; i < REQUESTS_COUNT;)
        i = add_route(console, http, i);
    snprintf(console->cookie, sizeof(console->cookie), "console-%u", zk_http_port(http));
    zk_console_add_page(http);
}

/* ---- beginning and end ---- */

/* Called before anything else in the pool is destroyed: the threads use the net. */
static apr_status_t stop(void *baton)
{
    zk_console_t *console = baton;

    zk_console_lock(console);
    atomic_store(&console->is_stopping, true);
    (void)apr_thread_cond_broadcast(console->changed);
    zk_console_unlock(console);
    zk_inside_end_all(console->net);
    zk_console_stop_workers(console);
    if (console->has_clock)
        plat_thread_join(console->clock);
    zk_console_lock(console);
    while (console->streams_count > 0)
        (void)apr_thread_cond_wait(console->changed, console->lock);
    zk_console_unlock(console);
    zk_console_free_visitors(console);
    zk_console_free_ensemble(&console->ensemble);
    return APR_SUCCESS;
}

/* The command names the client port, because each server of a pseudo-cluster has its own password. */
static const char *describe_superuser(const zk_config_t *config, apr_pool_t *pool)
{
    bool is_plain = config->client_port > 0;
    int32_t port = is_plain ? config->client_port : config->secure_client_port;
    const char *host = is_plain ? config->client_address : config->secure_client_address;

    if (host == NULL || zk_host_is_wildcard(host))
        host = "localhost";
    return apr_psprintf(pool, "log in as super, with the password that `zkserver password %s` prints on this server's "
                              "machine",
                        port > 0 ? zk_host_with_port(host, port, pool) : "CONFIG");
}

apr_status_t zk_console_create(zk_console_t **made, const zk_config_t *config,
                               const zk_access_rules_t *rules, zk_net_t *net,
                               zk_inquiries_t *inquiries, apr_pool_t *pool, zk_note_t *note)
{
    zk_console_t *console = apr_pcalloc(pool, sizeof(*console));
    apr_status_t rv;

    console->config = config;
    console->superuser_help = describe_superuser(config, pool);
    console->writers = zk_console_read_writers(config, pool);
    console->rules = rules;
    console->net = net;
    console->inquiries = inquiries;
    console->pool = pool;
    rv = apr_thread_mutex_create(&console->lock, APR_THREAD_MUTEX_DEFAULT, pool);
    if (rv == APR_SUCCESS)
        rv = apr_thread_cond_create(&console->changed, pool);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create the console");
    apr_pool_pre_cleanup_register(pool, console, stop);
    *made = console;
    return APR_SUCCESS;
}
