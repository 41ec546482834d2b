/* prometheus_http.c -- answers the requests of a Prometheus server, at the path /metrics. */
#include "admin/prometheus_http.h"

#include <string.h>

#include "admin/http_inquiry.h"
#include "admin/prometheus.h"
#include "base/status.h"

/* Further names are ignored; the head of a request has room for a few hundred. */
enum { NAMES_MAX = 64 };

typedef struct scrape {
    zk_http_inquiry_t http;
    zk_prometheus_t *prometheus;
} scrape_t;

static bool step(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    return zk_prometheus_step(((scrape_t *)inquiry)->prometheus, facts, out);
}

static void destroy(zk_inquiry_t *inquiry)
{
    zk_prometheus_destroy(((scrape_t *)inquiry)->prometheus);
    zk_free(inquiry);
}

static void answer(void *baton, zk_http_exchange_t *exchange)
{
    const zk_prometheus_http_t *source = baton;
    const char *types = zk_http_query(exchange, "types", 0);
    const char *names[NAMES_MAX];
    zk_prometheus_options_t options = {.has_process = source->has_process,
                                       .hides_znodes = atomic_load(&source->hides_znodes),
                                       .is_typed = types != NULL && strcmp(types, "upstream") == 0};
    scrape_t *scrape = zk_calloc(1, sizeof(*scrape));

    while (options.names_count < NAMES_MAX &&
           (names[options.names_count] =
                zk_http_query(exchange, "name[]", (size_t)options.names_count)) != NULL)
        options.names_count++;
    options.names = options.names_count > 0 ? names : NULL;
    scrape->prometheus = zk_prometheus_create(&options);
    scrape->http.type = ZK_PROMETHEUS_CONTENT_TYPE;
    scrape->http.inquiry.step = step;
    scrape->http.inquiry.destroy = destroy;
    zk_http_inquire(&scrape->http, source->inquiries, exchange);
}

void zk_prometheus_http_add_routes(zk_http_t *http, const zk_prometheus_http_t *source)
{
    zk_http_add(http, &(zk_http_route_t){.path = "/metrics",
                                         .methods = ZK_HTTP_GET | ZK_HTTP_POST,
                                         .handle = answer,
                                         .baton = (void *)source});
}
