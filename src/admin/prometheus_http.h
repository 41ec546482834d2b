/* prometheus_http.h -- answers the requests of a Prometheus server, at the path /metrics.
 *
 *   name[]=SAMPLE          only samples of this name; may be repeated
 *   types=upstream         the types that a Java server states, see zk_prometheus_type */
#ifndef ZK_ADMIN_PROMETHEUS_HTTP_H
#define ZK_ADMIN_PROMETHEUS_HTTP_H

#include <stdatomic.h>

#include "admin/inquiry.h"
#include "http/http.h"

typedef struct zk_prometheus_http {
    zk_inquiries_t *inquiries;
    bool has_process; /* the answer includes the process: processor time, memory, files */
    atomic_bool hides_znodes; /* see zk_prometheus_options_t; another thread may change it */
} zk_prometheus_http_t;

/* Serve /metrics by HTTP.  SOURCE must live as long. */
void zk_prometheus_http_add_routes(zk_http_t *http, const zk_prometheus_http_t *source);

#endif
