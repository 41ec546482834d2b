/* metrics_ports.c -- serves the metrics to Prometheus, at the ports that metricsProvider.* name, and at that of the
 * JMX exporter; the former answer the probes too.
 *
 * These ports authenticate no ZooKeeper user.  If clients need a login or a certificate, the metrics therefore omit the
 * names of znodes.  The exporter's samples have none.
 *
 * Facts: upstream PrometheusMetricsProvider.java, whose server ends if a port is taken.  This one goes on: clients
 * are not to suffer from monitoring. */
#include "server/metrics_ports.h"

#include "admin/prometheus_http.h"
#include "base/host.h"
#include "base/log.h"
#include "base/plat.h"
#include "http/http.h"
#include "server/jmx_names.h"

enum {
    /* Prometheus keeps its connection from one scrape to the next. */
    IDLE_TIMEOUT_MS = 2 * 60 * 1000,
    CONNECTIONS_MAX = 8
};

struct zk_metrics_ports {
    zk_prometheus_http_t source;
    bool requires_login; /* of clients */
    zk_probes_t *probes;
    zk_http_t *plain, *encrypted; /* NULL: none; ENCRYPTED may be both */
    zk_jmx_names_t names;
    zk_http_t *exporter; /* NULL: none */
};

static apr_status_t create(zk_http_t **http, const char *host, int32_t port, const zk_layer_t *layer, zk_note_t *note)
{
    const zk_http_options_t options = {
        .address = zk_host_is_wildcard(host) ? NULL : host,
        .port = (uint16_t)port,
        .layer = layer,
        .thread_name = "zk-metrics",
        /* Whoever reaches this port may read it, as upstream's: the names by which are many. */
        .allowed_hosts = "*",
        .idle_timeout_ms = IDLE_TIMEOUT_MS,
        .connections_max = CONNECTIONS_MAX,
    };

    return zk_http_create(http, &options, note);
}

/* Listen on PORT, through LAYER unless it is NULL; NULL: the reason was logged. */
static zk_http_t *listen_on(const zk_metrics_ports_t *ports, const zk_config_t *config,
                            int32_t port, const zk_layer_t *layer)
{
    zk_http_t *http = NULL;
    zk_note_t note;
    apr_status_t rv = create(&http, config->metrics_host, port, layer, &note);

    if (rv == APR_SUCCESS) {
        zk_prometheus_http_add_routes(http, &ports->source);
        zk_probes_add_routes(ports->probes, http);
        rv = zk_http_start(http, &note);
        if (rv != APR_SUCCESS)
            zk_http_destroy(http);
    }
    if (rv != APR_SUCCESS) {
        zk_error("Cannot start /metrics server: this server runs without its port %d for "
                 "Prometheus: %s%s",
                 port, note.text,
                 plat_status_is_port_taken(rv)
                     ? "; metricsProvider.httpPort, or httpsPort, chooses another one"
                     : "");
        return NULL;
    }
    zk_info("Starting /metrics %s endpoint at host: %s, port: %u, exportJvmInfo: %s",
            layer != NULL ? "HTTPS" : "HTTP", config->metrics_host, (unsigned)zk_http_port(http),
            config->metrics_process_info ? "true" : "false");
    return http;
}

/* The same for the port of the JMX exporter. */
static zk_http_t *listen_as_exporter(const zk_jmx_names_t *names)
{
    const zk_config_exporter_t *exporter = &names->config->exporter;
    zk_http_t *http = NULL;
    zk_note_t note;
    apr_status_t rv = create(&http, exporter->host, exporter->port, NULL, &note);

    if (rv == APR_SUCCESS) {
        zk_jmx_names_add_routes(http, names);
        rv = zk_http_start(http, &note);
        if (rv != APR_SUCCESS)
            zk_http_destroy(http);
    }
    if (rv != APR_SUCCESS) {
        zk_error("This server runs without port %d of the JMX exporter: %s", exporter->port, note.text);
        return NULL;
    }
    zk_info("Serving the names of the JMX exporter at host: %s, port: %d", exporter->host, exporter->port);
    return http;
}

static void start_provider(zk_metrics_ports_t *ports, const zk_config_t *config, zk_inquiries_t *inquiries)
{
    int32_t port = zk_config_metrics_port(config);
    bool is_shared = config->metrics_https_port == port;

    ports->source.inquiries = inquiries;
    ports->source.has_process = config->metrics_process_info;
    if (config->metrics_tls != NULL)
        ports->encrypted = listen_on(ports, config, config->metrics_https_port,
                                     is_shared ? zk_tls_layer_or_plain(config->metrics_tls)
                                               : zk_tls_layer(config->metrics_tls));
    if (port >= 0 && (config->metrics_tls == NULL || !is_shared))
        ports->plain = listen_on(ports, config, port, NULL);
}

void zk_metrics_ports_set_certified(zk_metrics_ports_t *ports, zk_certified_t certified)
{
    if (ports != NULL)
        atomic_store(&ports->source.hides_znodes, ports->requires_login || certified != ZK_CERTIFIED_NONE);
}

zk_metrics_ports_t *zk_metrics_ports_start(const zk_config_t *config, zk_certified_t certified,
                                           zk_inquiries_t *inquiries, zk_probes_t *probes, apr_pool_t *pool)
{
    zk_metrics_ports_t *ports;

    if (zk_metrics_ports_connections(config) == 0)
        return NULL;
    ports = apr_pcalloc(pool, sizeof(*ports));
    ports->probes = probes;
    ports->requires_login = config->enforce_auth_enabled;
    zk_metrics_ports_set_certified(ports, certified);
    if (zk_config_has_prometheus(config))
        start_provider(ports, config, inquiries);
    ports->names = (zk_jmx_names_t){inquiries, config};
    if (config->exporter.port != 0)
        ports->exporter = listen_as_exporter(&ports->names);
    return ports;
}

int32_t zk_metrics_ports_connections(const zk_config_t *config)
{
    int32_t count = !zk_config_has_prometheus(config) ? 0 : config->metrics_tls != NULL ? 2 : 1;

    return CONNECTIONS_MAX * (count + (config->exporter.port != 0));
}

void zk_metrics_ports_stop(zk_metrics_ports_t *ports)
{
    if (ports == NULL)
        return;
    zk_http_destroy(ports->plain);
    zk_http_destroy(ports->encrypted);
    zk_http_destroy(ports->exporter);
}
