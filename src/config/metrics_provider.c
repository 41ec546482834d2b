/* metrics_provider.c -- derives the ports for Prometheus from the keys metricsProvider.*, and reads the certificates
 * that they name.
 *
 * Where those are missing or wrong, the server starts without the port: clients are not to suffer from monitoring. */
#include "config/config_internal.h"

#include <string.h>

enum { PORT_DEFAULT = 7000 };

bool zk_config_has_prometheus(const zk_config_t *config)
{
    return strcmp(config->metrics_class,
                  "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider") == 0;
}

int32_t zk_config_metrics_port(const zk_config_t *config)
{
    if (config->metrics_port >= 0 || config->metrics_https_port >= 0)
        return config->metrics_port;
    return PORT_DEFAULT;
}

static const char *given(const char *text)
{
    return text != NULL && *text != '\0' ? text : NULL;
}

void zk_config_open_metrics_tls(zk_config_t *config, const char *name)
{
    const zk_tls_settings_t settings = {
        .prefix = "metricsProvider.ssl.",
        .key = {.path = given(config->metrics_ssl_key_store),
                .type = given(config->metrics_ssl_key_type),
                .password = given(config->metrics_ssl_key_password),
                .password_path = given(config->metrics_ssl_key_password_path)},
        .trust = {.path = given(config->metrics_ssl_trust_store),
                  .type = given(config->metrics_ssl_trust_type),
                  .password = given(config->metrics_ssl_trust_password),
                  .password_path = given(config->metrics_ssl_trust_password_path)},
        .protocols = given(config->metrics_ssl_protocols),
        .ciphersuites = given(config->metrics_ssl_ciphers),
        .allows_weak = config->metrics_ssl_allows_weak,
        .client_auth = config->metrics_ssl_needs_auth   ? ZK_TLS_AUTH_NEED
                       : config->metrics_ssl_wants_auth ? ZK_TLS_AUTH_WANT
                                                        : ZK_TLS_AUTH_NONE,
    };
    zk_note_t note;
    apr_status_t rv = ZK_E_CONFIG;

    if (!zk_config_has_prometheus(config) || config->metrics_https_port < 0)
        return;
    if (settings.key.path == NULL)
        zk_note(&note, APR_SUCCESS, "metricsProvider.ssl.keyStore.location is not set");
    else
        rv = zk_config_create_tls(config, &config->metrics_tls, &settings, name,
                                  "metricsProvider.httpsPort", &note);
    if (rv != APR_SUCCESS)
        zk_config_say(config, ZK_LOG_ERROR,
                      "Cannot start /metrics server: this server runs without "
                      "metricsProvider.httpsPort: %s",
                      note.text);
}
