/* admin_tls.c -- reads the certificates for administration by HTTP, which are those for other servers.
 *
 * Where they are missing or wrong, the server starts without administration, as a Java server does: clients are not
 * to suffer from it. */
#include "config/config_internal.h"

#include "tls/roles.h"

bool zk_config_has_admin_tls(const zk_config_t *config)
{
    return config->admin_enabled && (config->admin_force_https || config->admin_port_unification);
}

void zk_config_open_admin_tls(zk_config_t *config, const char *name)
{
    zk_tls_settings_t settings;
    zk_note_t note;
    apr_status_t rv = ZK_E_CONFIG;

    if (!zk_config_has_admin_tls(config)) {
        if (config->admin_enabled && config->admin_client_auth)
            zk_config_say(config, ZK_LOG_WARN,
                          "admin.needClientAuth has no effect: neither admin.forceHttps nor "
                          "admin.portUnification is true, so administration has no TLS");
        return;
    }
    zk_config_quorum_tls_settings(&settings, config);
    settings.client_key = (zk_tls_store_t){.path = NULL}; /* this port only accepts */
    settings.client_auth = config->admin_client_auth ? ZK_TLS_AUTH_NEED : ZK_TLS_AUTH_NONE;
    settings.client_auth_cause = "admin.needClientAuth is true";
    if (zk_config_serves_tls(config) && zk_config_client_auth(config->ssl_client_auth) != ZK_TLS_AUTH_NONE)
        settings.names_by = config->client_tls; /* an identity is one that a client could have */
    if (settings.key.path == NULL || zk_tls_trust_store(&settings, ZK_TLS_AS_SERVER)->path == NULL)
        zk_note(&note, APR_SUCCESS, "ssl.quorum.%s.location is not set",
                settings.key.path == NULL ? "keyStore" : "trustStore");
    else
        rv = zk_config_create_tls(
            config, &config->admin_tls, &settings, name,
            config->admin_force_https ? "admin.forceHttps" : "admin.portUnification", &note);
    if (rv != APR_SUCCESS)
        zk_config_say(
            config, ZK_LOG_ERROR,
            "Failed to load authentication certificates for admin server. This server runs "
            "without administration by HTTP: %s",
            note.text);
}
