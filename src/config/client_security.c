/* client_security.c -- makes settings for TLS and a login by SASL of the properties of ZooKeeper's client.
 *
 * Facts: upstream ClientX509Util.java, ZooKeeperSaslClient.java, SaslServerPrincipal.java. */
#include "config/client.h"

#include <string.h>
#include <apr_lib.h>
#include <apr_env.h>
#include <apr_strings.h>

#include "sasl/credentials.h"

/* ---- TLS ---- */

/* The value of the property whose name is START and END; NULL if it is empty. */
static const char *text_of(const zk_client_config_t *config, const char *start, const char *end,
                           apr_pool_t *pool)
{
    const char *value = zk_client_config_property(config, apr_pstrcat(pool, start, end, NULL));

    return value != NULL && *value != '\0' ? value : NULL;
}

/* The store of the properties zookeeper.ssl.NAME.*, or else that of the JVM, javax.net.ssl.NAME. */
static zk_tls_store_t find_store(const zk_client_config_t *config, const char *name,
                                 bool may_be_javas, apr_pool_t *pool)
{
    const char *own = apr_pstrcat(pool, "zookeeper.ssl.", name, NULL);
    const char *javas = apr_pstrcat(pool, "javax.net.ssl.", name, NULL);
    zk_tls_store_t store = {
        .path = text_of(config, own, ".location", pool),
        .type = text_of(config, own, ".type", pool),
        .password = zk_client_config_property(config, apr_pstrcat(pool, own, ".password", NULL)),
        .password_path = text_of(config, own, ".passwordPath", pool)};

    if (store.path != NULL || !may_be_javas || text_of(config, javas, "", pool) == NULL)
        return store;
    store = (zk_tls_store_t){.path = text_of(config, javas, "", pool),
                             .type = text_of(config, javas, "Type", pool),
                             .password = text_of(config, javas, "Password", pool)};
    if (store.type == NULL && strchr(apr_filepath_name_get(store.path), '.') == NULL)
        store.type = "JKS"; /* cacerts */
    return store;
}

void zk_client_config_tls(zk_tls_settings_t *settings, const zk_client_config_t *config,
                          apr_pool_t *pool)
{
    const zk_tls_store_t client_key = find_store(config, "client.keyStore", false, pool);

    *settings = (zk_tls_settings_t){
        .prefix = "zookeeper.ssl.",
        .key = client_key.path != NULL ? client_key : find_store(config, "keyStore", false, pool),
        .is_client_key = client_key.path != NULL,
        .trust = find_store(config, "trustStore", true, pool),
        .client_auth = ZK_TLS_AUTH_NONE,
        .protocol = zk_client_config_property(config, "zookeeper.ssl.protocol"),
        .protocols = zk_client_config_property(config, "zookeeper.ssl.enabledProtocols"),
        .ciphersuites = zk_client_config_property(config, "zookeeper.ssl.ciphersuites"),
        .verifies_server =
            zk_client_config_is_true(config, "zookeeper.ssl.hostnameVerification", true),
        .allows_weak =
            zk_client_config_is_true(config, "zookeeper.ssl.allowWeakCertificates", false),
        .crl = zk_client_config_is_true(config, "zookeeper.ssl.crl", false),
        .ocsp = zk_client_config_is_true(config, "zookeeper.ssl.ocsp", false)};
}

/* ---- SASL ---- */

apr_status_t zk_client_config_login_as(zk_sasl_initiator_t **initiator, const char *user,
                                       const char *password, zk_note_t *note)
{
    const zk_sasl_initiator_settings_t settings = {.mechanism = ZK_SASL_DIGEST_MD5,
                                                   .service = ZK_SASL_SERVICE,
                                                   .host = ZK_SASL_DIGEST_HOST,
                                                   .user = user,
                                                   .password = password};

    return zk_sasl_initiator_create(initiator, &settings, note);
}

/* The server's Kerberos name: zookeeper.server.principal, or a service at the host that we connect to. */
static void name_server(zk_sasl_initiator_settings_t *settings, const zk_client_config_t *config,
                        apr_pool_t *pool)
{
    const char *principal = zk_client_config_property(config, "zookeeper.server.principal");
    const char *user = zk_client_config_property(config, "zookeeper.sasl.client.username");
    const char *slash = principal != NULL ? strchr(principal, '/') : NULL;

    settings->service = user != NULL ? user : ZK_SASL_SERVICE;
    settings->wants_canonical_host =
        slash == NULL &&
        zk_client_config_is_true(config, "zookeeper.sasl.client.canonicalize.hostname", true);
    if (slash == NULL)
        return;
    settings->service = apr_pstrmemdup(pool, principal, (apr_size_t)(slash - principal));
    settings->host = apr_pstrmemdup(pool, slash + 1, strcspn(slash + 1, "@"));
}

static bool use_credentials(zk_sasl_initiator_t **initiator, const zk_sasl_credentials_t *found,
                            const zk_client_config_t *config, zk_password_ask_fn_t *ask,
                            apr_pool_t *pool, zk_note_t *note)
{
    zk_sasl_initiator_settings_t settings = {.mechanism = found->mechanism,
                                             .service = ZK_SASL_SERVICE,
                                             .host = ZK_SASL_DIGEST_HOST,
                                             .user = found->user,
                                             .password = zk_secret_reveal(found->password)};

    if (strcmp(found->mechanism, ZK_SASL_GSSAPI) == 0) {
        const char *krb5_file = text_of(config, "java.security.krb5.conf", "", pool);

        if (krb5_file != NULL)
            apr_env_set("KRB5_CONFIG", krb5_file, pool);
        settings.host = NULL;
        settings.user = found->principal;
        settings.ticket_cache = found->ticket_cache;
        settings.key_table = found->uses_key_table ? found->key_table : NULL;
        name_server(&settings, config, pool);
    } else if (settings.user != NULL && settings.password == NULL && ask != NULL) {
        settings.password = ask(settings.user, pool);
    }
    return zk_sasl_initiator_create(initiator, &settings, note) == APR_SUCCESS;
}

static const char *find_property(void *baton, const char *name)
{
    return zk_client_config_property(baton, name);
}

/* The variable with the path is often that of a server on the same machine, whose file has no section for clients or is
 * out of the user's reach.  Then, like ZooKeeper's, this client goes on without a login, unless a property asks for
 * one. */
bool zk_client_config_login(zk_sasl_initiator_t **initiator, const zk_client_config_t *config,
                            zk_password_ask_fn_t *ask, zk_buffer_t *complaints, apr_pool_t *pool,
                            zk_note_t *note)
{
    const char *path = text_of(config, "java.security.auth.login.config", "", pool);
    const char *name = text_of(config, "zookeeper.sasl.clientconfig", "", pool);
    const zk_jaas_section_t *section = NULL;
    zk_sasl_credentials_t credentials;
    zk_jaas_t *jaas;

    *initiator = NULL;
    if (path == NULL || !zk_client_config_is_true(config, "zookeeper.sasl.client", true))
        return true;
    if (zk_jaas_read(&jaas, path, find_property, (void *)(uintptr_t)config, pool, note) ==
        APR_SUCCESS)
        section = zk_jaas_find(jaas, name != NULL ? name : "Client", note);
    if (section == NULL && name == NULL &&
        !zk_client_config_is_true(config, "zookeeper.sasl.client", false)) {
        zk_buffer_printf(complaints, "note: connecting without a SASL login: %s\n", note->text);
        return true;
    }
    if (section != NULL &&
        zk_sasl_credentials_read(&credentials, section, pool, note) == APR_SUCCESS &&
        zk_sasl_credentials_check_files(&credentials, note) == APR_SUCCESS &&
        use_credentials(initiator, &credentials, config, ask, pool, note))
        return true;
    zk_note_prefix(note, ZK_E_CONFIG, "no SASL login (-Dzookeeper.sasl.client=false goes without)");
    return false;
}
