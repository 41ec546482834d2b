/* tls.c -- checks the keys for TLS on the ports of clients, and reads the certificates that they name.
 *
 * A Java server starts with a wrong value or a missing file and then closes each connection.  Here every such
 * value is refused when the configuration is loaded, by a start and by `--check` alike.  But where the stores are not
 * even named, clients of the plain port are served, and the secure one stays closed.
 *
 * Facts: upstream X509Util.java, ClientX509Util.java, QuorumPeerConfig.java (configureSSLAuth). */
#include "config/config_internal.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "tls/inspect.h"
#include "tls/roles.h"

/* NULL for an empty VALUE, which is the same as none for Java. */
static const char *given(const char *value)
{
    return value != NULL && *value != '\0' ? value : NULL;
}

static bool is_listed(const char *const *words, const char *value)
{
    while (*words != NULL && !zk_value_same_word(*words, value))
        words++;
    return *words != NULL;
}

bool zk_config_serves_tls(const zk_config_t *config)
{
    return config->secure_client_port >= 0 ||
           (config->client_port_unification && given(config->ssl_key_store) != NULL);
}

zk_tls_store_t zk_config_trust_or_jvms(const zk_config_t *config, zk_tls_store_t store)
{
    if (given(store.path) != NULL)
        return store;
    return (zk_tls_store_t){
        .path = given(zk_config_property(config, "javax.net.ssl.trustStore")),
        .type = given(zk_config_property(config, "javax.net.ssl.trustStoreType")),
        .password = given(zk_config_property(config, "javax.net.ssl.trustStorePassword"))};
}

/* ---- values ---- */

bool zk_config_is_client_auth(const char *word)
{
    static const char *const words[] = {"need", "want", "none", NULL};

    return given(word) == NULL || is_listed(words, word);
}

static apr_status_t check_client_auth(const zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, "ssl.clientAuth");

    if (zk_config_is_client_auth(config->ssl_client_auth))
        return APR_SUCCESS;
    return zk_config_refuse(&place, note, "'%s' is none of need, want and none",
                            config->ssl_client_auth);
}

static apr_status_t check_provider(const zk_config_t *config, const char *name, zk_note_t *note)
{
    static const char *const words[] = {"JDK", "OPENSSL", "OPENSSL_REFCNT", NULL};
    const config_place_t place = zk_config_place(config, name, "ssl.sslProvider");
    const config_place_t supplier = zk_config_place(config, name, "ssl.context.supplier.class");

    if (given(config->ssl_provider) != NULL && !is_listed(words, config->ssl_provider))
        return zk_config_refuse(&place, note, "'%s' is none of JDK, OPENSSL and OPENSSL_REFCNT",
                                config->ssl_provider);
    if (given(config->ssl_supplier) != NULL)
        return zk_config_refuse(&supplier, note,
                                "'%s' is a Java class, which this server cannot load: name the "
                                "certificates with ssl.keyStore.location and "
                                "ssl.trustStore.location",
                                config->ssl_supplier);
    return APR_SUCCESS;
}

/* The scheme of certificates has another name if an authProvider.NAME says so. */
static apr_status_t check_scheme(const zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, "ssl.authProvider");
    const char *scheme = given(config->ssl_auth_provider);
    const char *class_name;

    if (scheme == NULL || strcmp(scheme, "x509") == 0)
        return APR_SUCCESS;
    class_name = zk_config_property(
        config, apr_pstrcat(config->pool, ZK_CONFIG_PROPERTY_PREFIX "authProvider.", scheme, NULL));
    if (class_name != NULL && strcmp(class_name, ZK_CONFIG_X509_PROVIDER) == 0)
        return APR_SUCCESS;
    return zk_config_refuse(&place, note,
                            "No auth provider configured for the SSL authentication scheme '%s'. "
                            "Remove the key, or set it to x509",
                            scheme);
}

/* Warn of keys for TLS where clients cannot connect with it: somebody may count on its protection. */
static void say_unused(zk_config_t *config)
{
    int i;

    if (config->client_port_unification)
        zk_config_say(config, ZK_LOG_ERROR,
                      "client.portUnification has no effect: without ssl.keyStore.location clients "
                      "can only connect without TLS");
    for (i = 0; i < config->entries->nelts; i++) {
        const char *key = APR_ARRAY_IDX(config->entries, i, zk_property_t).key;

        if (strncmp(key, "ssl.", 4) == 0 && strncmp(key, "ssl.quorum.", 11) != 0) {
            zk_config_say(config, ZK_LOG_WARN,
                          "%s has no effect, nor have the other keys for TLS with clients: neither "
                          "secureClientPort nor client.portUnification is set",
                          key);
            return;
        }
    }
}

/* The key of a store that TLS with clients needs, and that is not set; NULL: none. */
static const char *find_missing_store(const zk_config_t *config)
{
    zk_tls_settings_t settings;

    zk_config_tls_settings(&settings, config);
    if (settings.key.path == NULL)
        return "ssl.keyStore.location";
    if (zk_tls_trust_store(&settings, ZK_TLS_AS_SERVER)->path == NULL && settings.client_auth == ZK_TLS_AUTH_NEED &&
        zk_config_is_client_auth(config->ssl_client_auth))
        return "ssl.trustStore.location";
    return NULL;
}

/* Serve the plain port alone, since the key MISSING is not set. */
static void close_ports(zk_config_t *config, const char *missing)
{
    zk_config_say(config, ZK_LOG_WARN, "%s: TLS needs %s, which is not set%s",
                  config->secure_client_port >= 0 ? "secureClientPort stays closed"
                                                  : "client.portUnification has no effect",
                  missing, zk_config_hint(config, missing));
    config->secure_client_port = -1;
    config->client_port_unification = false;
    config->x509_provider = true; /* as in Java, for ACLs that name clients of other servers */
}

apr_status_t zk_config_check_tls(zk_config_t *config, const char *name, zk_note_t *note)
{
    const char *missing = find_missing_store(config);
    apr_status_t rv;

    if (zk_server_list_has_secure_ports(config->servers))
        config->x509_provider = true; /* as in close_ports */
    if (!zk_config_serves_tls(config)) {
        say_unused(config);
        return APR_SUCCESS;
    }
    if (missing != NULL && config->client_port >= 0 && given(config->ssl_supplier) == NULL) {
        close_ports(config, missing);
        return APR_SUCCESS;
    }
    rv = check_client_auth(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_provider(config, name, note);
    return rv == APR_SUCCESS ? check_scheme(config, name, note) : rv;
}

/* ---- files ---- */

zk_tls_client_auth_t zk_config_client_auth(const char *word)
{
    if (given(word) == NULL)
        return ZK_TLS_AUTH_NEED;
    if (zk_value_same_word(word, "want"))
        return ZK_TLS_AUTH_WANT;
    return zk_value_same_word(word, "none") ? ZK_TLS_AUTH_NONE : ZK_TLS_AUTH_NEED;
}

void zk_config_tls_settings(zk_tls_settings_t *settings, const zk_config_t *config)
{
    *settings = (zk_tls_settings_t){
        .prefix = "ssl.",
        .key = {.path = given(config->ssl_key_store),
                .type = given(config->ssl_key_type),
                .password = given(config->ssl_key_password),
                .password_path = given(config->ssl_key_password_path)},
        .trust = {.path = given(config->ssl_trust_store),
                  .type = given(config->ssl_trust_type),
                  .password = given(config->ssl_trust_password),
                  .password_path = given(config->ssl_trust_password_path)},
        .client_key = {.path = given(config->ssl_client_key_store),
                       .type = given(config->ssl_client_key_type),
                       .password = given(config->ssl_client_key_password),
                       .password_path = given(config->ssl_client_key_password_path)},
        .server_trust = {.path = given(config->ssl_server_trust_store),
                         .type = given(config->ssl_server_trust_type),
                         .password = given(config->ssl_server_trust_password),
                         .password_path = given(config->ssl_server_trust_password_path)},
        .protocol = given(config->ssl_protocol),
        .protocols = given(config->ssl_protocols),
        .ciphersuites = given(config->ssl_ciphers),
        .client_auth = zk_config_client_auth(config->ssl_client_auth),
        .verifies_server = config->ssl_verifies_server,
        .verifies_client = config->ssl_verifies_server && config->ssl_verifies_client,
        .allows_weak = config->ssl_allows_weak,
        .crl = config->ssl_crl,
        .ocsp = config->ssl_ocsp,
    };
    if (settings->client_auth != ZK_TLS_AUTH_NONE)
        settings->trust = zk_config_trust_or_jvms(config, settings->trust);
    /* Java trusts the authorities of its system then: clients without a certificate get in, and those with one of a
     * private authority do not. */
    if (settings->client_auth == ZK_TLS_AUTH_WANT && zk_tls_trust_store(settings, ZK_TLS_AS_SERVER)->path == NULL)
        settings->trusts_system = true;
}

/* Refuse with what the failing call wrote into NOTE, which begins with the key.  CAUSE is the key that asks
 * for TLS. */
static apr_status_t refuse(const zk_config_t *config, const char *name, const char *cause, zk_note_t *note)
{
    const char *text = apr_pstrdup(config->pool, note->text);
    size_t length = strcspn(text, ": ");
    const char *key = apr_pstrmemdup(config->pool, text, length);
    config_place_t place = zk_config_place(config, name, cause);

    if (strncmp(text, "ssl.", 4) == 0) {
        place = zk_config_place(config, name, key);
        text += text[length] == ':' ? length + 2 : 0;
    }
    return zk_config_refuse(&place, note, "%s%s", text,
                            place.line == 0 ? zk_config_hint(config, key) : "");
}

/* Warn if every account of this machine can read the secret in PATH, which the key PREFIX and KEY names. */
static void say_exposed(zk_config_t *config, const char *prefix, const char *key, const char *path)
{
    apr_finfo_t info;

    if (path != NULL && apr_stat(&info, path, APR_FINFO_PROT, config->pool) == APR_SUCCESS &&
        (info.protection & APR_FPROT_WREAD) != 0)
        zk_config_say(
            config, ZK_LOG_WARN,
            "%s%s: '%s' can be read by every account of this machine: take that right away "
            "(chmod o-r)",
            prefix, key, path);
}

/* Warn if a certificate that this server shows has expired. */
static void say_expired(zk_config_t *config, const zk_tls_settings_t *settings, const zk_tls_t *tls)
{
    for (zk_tls_role_t role = ZK_TLS_AS_SERVER; role < ZK_TLS_ROLES; role++) {
        zk_tls_expiry_t expiry = zk_tls_expiry(tls, role);

        if (expiry.expires_s != 0 && expiry.expires_s * 1000 <= plat_wall_ms())
            zk_config_say(config, ZK_LOG_WARN,
                          "%s%s.location: a certificate in '%s' has expired, and others refuse it unless "
                          "their trust store has that very one: %s",
                          settings->prefix, expiry.store, zk_tls_key_store(settings, role)->path,
                          expiry.is_system ? "name the thumbprint of a new one" : "replace the file");
    }
}

static void say_unwise(zk_config_t *config, const zk_tls_settings_t *settings, const zk_tls_t *tls)
{
    zk_tls_report_t report;
    apr_pool_t *scratch;

    ZK_ASSERT(apr_pool_create(&scratch, config->pool) == APR_SUCCESS);
    zk_tls_describe(&report, tls, scratch);
    for (int i = 0; i < report.warnings->nelts; i++)
        zk_config_say(config, ZK_LOG_WARN, "%s", APR_ARRAY_IDX(report.warnings, i, const char *));
    apr_pool_destroy(scratch);
    if (settings->allows_weak)
        zk_config_say(config, ZK_LOG_WARN,
                      "%sallowWeakCertificates=true accepts certificates that can be forged: "
                      "replace those that need it, and remove the key",
                      settings->prefix);
}

static apr_status_t close_tls(void *data)
{
    zk_tls_destroy(data);
    return APR_SUCCESS;
}

apr_status_t zk_config_create_tls(zk_config_t *config, zk_tls_t **tls,
                                  const zk_tls_settings_t *settings, const char *name,
                                  const char *cause, zk_note_t *note)
{
    apr_status_t rv = zk_tls_create(tls, settings, note);

    if (settings->trust.path != NULL &&
        settings->trust.path == zk_config_property(config, "javax.net.ssl.trustStore"))
        zk_config_say(config, ZK_LOG_WARN,
                      "%strustStore.location is not set: as in Java, every authority of "
                      "-Djavax.net.ssl.trustStore is trusted ('%s')",
                      settings->prefix, settings->trust.path);
    if (rv != APR_SUCCESS)
        return refuse(config, name, cause, note);
    say_expired(config, settings, *tls);
    say_unwise(config, settings, *tls);
    say_exposed(config, settings->prefix, "keyStore.location", settings->key.path);
    say_exposed(config, settings->prefix, "keyStore.passwordPath", settings->key.password_path);
    say_exposed(config, settings->prefix, "client.keyStore.location", settings->client_key.path);
    say_exposed(config, settings->prefix, "client.keyStore.passwordPath", settings->client_key.password_path);
    apr_pool_cleanup_register(config->pool, *tls, close_tls, apr_pool_cleanup_null);
    return APR_SUCCESS;
}

/* A reconfiguration can give a server a secure port that it has not at its start.  Stores that cannot be used for that
 * do not end the start. */
static void prepare_tls(zk_config_t *config, const char *name)
{
    zk_tls_settings_t settings;
    zk_note_t note = {""};

    if (!config->distributed || !config->reconfig_enabled || find_missing_store(config) != NULL)
        return;
    zk_config_tls_settings(&settings, config);
    if (check_client_auth(config, name, &note) != APR_SUCCESS || check_provider(config, name, &note) != APR_SUCCESS ||
        check_scheme(config, name, &note) != APR_SUCCESS ||
        zk_config_create_tls(config, &config->client_tls, &settings, name, "ssl.keyStore.location", &note) !=
            APR_SUCCESS)
        zk_config_say(config, ZK_LOG_WARN, "a reconfiguration cannot open a secure client port here: %s", note.text);
}

apr_status_t zk_config_open_tls(zk_config_t *config, const char *name, zk_note_t *note)
{
    zk_tls_settings_t settings;

    if (!zk_config_serves_tls(config)) {
        prepare_tls(config, name);
        return APR_SUCCESS;
    }
    zk_config_tls_settings(&settings, config);
    if (settings.key.path == NULL) {
        const config_place_t place = zk_config_place(config, name, "ssl.keyStore.location");

        return zk_config_refuse(&place, note,
                                "secureClientPort needs a certificate, and this key, which names "
                                "the file with it, is not set%s",
                                zk_config_hint(config, "ssl.keyStore.location"));
    }
    return zk_config_create_tls(config, &config->client_tls, &settings, name, "secureClientPort",
                                note);
}
