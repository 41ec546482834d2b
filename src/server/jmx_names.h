/* jmx_names.h -- serves metrics by the names that Prometheus's JMX exporter gives to those of a Java server. */
#ifndef ZK_SERVER_JMX_NAMES_H
#define ZK_SERVER_JMX_NAMES_H

#include "admin/inquiry.h"
#include "config/config.h"
#include "http/http.h"

typedef struct zk_jmx_names {
    zk_inquiries_t *inquiries;
    const zk_config_t *config;
} zk_jmx_names_t;

/* Serve them by HTTP.  SOURCE must live as long. */
void zk_jmx_names_add_routes(zk_http_t *http, const zk_jmx_names_t *source);

#endif
