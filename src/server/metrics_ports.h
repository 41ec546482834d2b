/* metrics_ports.h -- serves the metrics to Prometheus, at the ports that metricsProvider.* name, and at that of the
 * JMX exporter; the former answer the probes too. */
#ifndef ZK_SERVER_METRICS_PORTS_H
#define ZK_SERVER_METRICS_PORTS_H

#include <apr_pools.h>

#include "admin/inquiry.h"
#include "auth/admission.h"
#include "config/config.h"
#include "server/probes.h"

typedef struct zk_metrics_ports zk_metrics_ports_t;

/* Listen, if CONFIG has such ports; else the result is NULL.  A port that cannot be had is logged, and
 * the server runs without it.  CERTIFIED says which clients need a certificate. */
zk_metrics_ports_t *zk_metrics_ports_start(const zk_config_t *config, zk_certified_t certified,
                                           zk_inquiries_t *inquiries, zk_probes_t *probes, apr_pool_t *pool);

/* To be called when the client ports have changed; accepts NULL. */
void zk_metrics_ports_set_certified(zk_metrics_ports_t *ports, zk_certified_t certified);

/* The connections that those ports may have together. */
int32_t zk_metrics_ports_connections(const zk_config_t *config);

/* To be called before the inquiries are destroyed; accepts NULL. */
void zk_metrics_ports_stop(zk_metrics_ports_t *ports);

#endif
