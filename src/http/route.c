/* route.c -- chooses the handler of a request, or says why there is none. */
#include "http/http_internal.h"

#include <string.h>

#include "http/guard.h"

static const struct {
    const char *text;
    zk_http_method_t method;
} methods[] = {{"GET", ZK_HTTP_GET},
               {"HEAD", ZK_HTTP_HEAD},
               {"POST", ZK_HTTP_POST},
               {"PUT", ZK_HTTP_PUT},
               {"DELETE", ZK_HTTP_DELETE}};

enum { METHODS_COUNT = sizeof(methods) / sizeof(methods[0]) };

static zk_http_method_t find_method(const char *text)
{
    for (size_t i = 0; i < METHODS_COUNT; i++)
        if (strcmp(methods[i].text, text) == 0)
            return methods[i].method;
    return 0;
}

/* What of PATH follows that of ROUTE; NULL: ROUTE does not serve it. */
static const char *match(const zk_http_route_t *route, const char *path)
{
    size_t length = strlen(route->path);

    if (length > 0 && route->path[length - 1] == '/' && route->has_paths_below)
        length--; /* "/" serves all */
    if (strncmp(path, route->path, length) != 0)
        return NULL;
    path += length;
    return *path == '\0' || (*path == '/' && route->has_paths_below) ? path : NULL;
}

/* Choose the route with the longest path. */
static const zk_http_route_t *find_route(const zk_http_t *http, zk_http_exchange_t *exchange)
{
    const zk_http_route_t *best = NULL;
    const char *below;

    for (size_t i = 0; i < http->routes_count; i++) {
        below = match(&http->routes[i], exchange->path);
        if (below == NULL || (best != NULL && strlen(http->routes[i].path) <= strlen(best->path)))
            continue;
        best = &http->routes[i];
        exchange->below = below;
    }
    return best;
}

static unsigned served_methods(const zk_http_route_t *route)
{
    return route->methods | ((route->methods & ZK_HTTP_GET) != 0 ? ZK_HTTP_HEAD : 0);
}

/* Write the methods that ROUTE serves into LIST, and add them as the header Allow. */
static void add_allow(zk_http_exchange_t *exchange, const zk_http_route_t *route, zk_buffer_t *list)
{
    for (size_t i = 0; i < METHODS_COUNT; i++)
        if ((served_methods(route) & methods[i].method) != 0)
            zk_buffer_printf(list, "%s, ", methods[i].text);
    zk_buffer_append(list, "OPTIONS", sizeof("OPTIONS"));
    zk_http_add_header(exchange, "Allow", (const char *)zk_buffer_bytes(list));
}

void zk_http_dispatch(zk_http_exchange_t *exchange, const char *method)
{
    const zk_http_route_t *route;
    zk_buffer_t list = ZK_BUFFER_INIT;

    exchange->method = find_method(method); /* first: HEAD decides about the answer's body */
    if (!zk_http_check_headers(exchange) || !zk_http_guard(exchange))
        return;
    route = find_route(exchange->http, exchange);
    if (route == NULL) {
        zk_http_refuse(exchange, 404, "Nothing is served at %s", exchange->path);
    } else if (!atomic_load(&exchange->http->is_ready) &&
               !exchange->http->is_early[route - exchange->http->routes]) {
        zk_http_refuse(exchange, 503, "%s", exchange->http->options.not_ready);
    } else if (strcmp(method, "OPTIONS") == 0) {
        add_allow(exchange, route, &list);
        zk_http_answer(exchange, 200, NULL, "", 0);
    } else if ((served_methods(route) & exchange->method) == 0) {
        add_allow(exchange, route, &list);
        zk_http_refuse(exchange, 405, "%s does not serve %s; it serves %s", exchange->path, method,
                       (const char *)zk_buffer_bytes(&list));
    } else if (exchange->body_bytes > route->body_bytes_max) {
        zk_http_refuse(exchange, 413, "The body has %" PRId64 " bytes, and %s takes %" PRId64,
                       exchange->body_bytes, exchange->path, route->body_bytes_max);
    } else {
        exchange->route = route;
        route->handle(route->baton, exchange);
    }
    zk_buffer_free(&list);
}
