/* support.c -- refuses a configuration that requires features missing in this version.
 *
 * The start of a server and `zkserver --check` both load a configuration, and loading ends with
 * these checks, so that both always agree.  A server that started without a protection in its file
 * would only seem safe; missing features that do not protect access cause a message only
 * (idle.c). */
#include "config/config_internal.h"

#include <inttypes.h>
#include <string.h>

#include "base/plat.h"

#define PROVIDER_KEY ZK_CONFIG_PROPERTY_PREFIX "authProvider."
#define PROVIDER_PACKAGE "org.apache.zookeeper.server.auth."

/* ---- authentication ---- */

/* Check PROPERTY, an authProvider.N. */
static apr_status_t check_provider(zk_config_t *config, const zk_config_property_t *property,
                                   const char *name, zk_note_t *note)
{
    const config_place_t place =
        zk_config_place(config, name, property->name + strlen(ZK_CONFIG_PROPERTY_PREFIX));
    size_t length = strlen(PROVIDER_PACKAGE);
    const char *own =
        strncmp(property->value, PROVIDER_PACKAGE, length) == 0 ? property->value + length : "";
    const char *why = "is a Java class, which this server cannot load";

    if (*property->value == '\0' || strcmp(own, "DigestAuthenticationProvider") == 0 ||
        strcmp(own, "IPAuthenticationProvider") == 0)
        return APR_SUCCESS;
    if (strcmp(own, "EnsembleAuthenticationProvider") == 0) {
        config->ensemble_provider = true;
        return APR_SUCCESS;
    }
    if (strcmp(own, "X509AuthenticationProvider") == 0) {
        config->x509_provider = true;
        return APR_SUCCESS;
    }
    if (strcmp(own, "SASLAuthenticationProvider") == 0) {
        config->sasl_provider = true;
        return APR_SUCCESS;
    }
    return zk_config_refuse(&place, note,
                            "'%s' %s: remove the key, and let clients authenticate by 'digest'",
                            property->value, why);
}

static apr_status_t check_providers(zk_config_t *config, const char *name, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;
    int i;

    for (i = 0; i < config->properties->nelts && rv == APR_SUCCESS; i++) {
        const zk_config_property_t *property =
            &APR_ARRAY_IDX(config->properties, i, zk_config_property_t);

        if (strncmp(property->name, PROVIDER_KEY, strlen(PROVIDER_KEY)) == 0)
            rv = check_provider(config, property, name, note);
    }
    return rv;
}

/* Refuse an unknown digest algorithm: no password would match, not even the super user's. */
static apr_status_t check_digest(const zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t place =
        zk_config_place(config, name, "DigestAuthenticationProvider.digestAlg");
    uint8_t digest[PLAT_DIGEST_BYTES_MAX];
    size_t size;

    /* Every system has SHA1; to try it would cost 2 MB of memory for the code of OpenSSL. */
    if (!config->digest_auth_enabled || strcmp(config->digest_auth_algorithm, "SHA1") == 0 ||
        plat_digest(config->digest_auth_algorithm, NULL, 0, digest, &size) == APR_SUCCESS)
        return APR_SUCCESS;
    return zk_config_refuse(&place, note,
                            "this system has no digest algorithm '%s' ('SHA1', 'SHA-256', "
                            "'SHA-512' or 'SHA3-256' is expected)",
                            config->digest_auth_algorithm);
}

config_place_t zk_config_enforcing_place(const zk_config_t *config, const char *name)
{
    return zk_config_place(config, name,
                           config->require_sasl ? "sessionRequireClientSASLAuth"
                                                : "enforce.auth.schemes");
}

static bool is_available(const zk_config_t *config, const char *scheme)
{
    return strcmp(scheme, "ip") == 0 ||
           (strcmp(scheme, "digest") == 0 && config->digest_auth_enabled) ||
           (strcmp(scheme, "x509") == 0 && zk_config_serves_tls(config)) ||
           (strcmp(scheme, "sasl") == 0 && zk_config_has_jaas(config));
}

static apr_array_header_t *enforced_schemes(const zk_config_t *config)
{
    apr_array_header_t *schemes = zk_value_split(config->enforce_auth_schemes, ',', config->pool);

    for (int i = 0; i < schemes->nelts; i++)
        APR_ARRAY_IDX(schemes, i, const char *) =
            zk_value_trim(APR_ARRAY_IDX(schemes, i, const char *), config->pool);
    return schemes;
}

bool zk_config_serves_without_sasl(const zk_config_t *config)
{
    const apr_array_header_t *schemes = enforced_schemes(config);

    for (int i = 0; i < schemes->nelts; i++) {
        const char *scheme = APR_ARRAY_IDX(schemes, i, const char *);

        if (strcmp(scheme, "sasl") != 0 && is_available(config, scheme))
            return true;
    }
    return false;
}

static void warn_if_open(zk_config_t *config, const char *scheme)
{
    if (strcmp(scheme, "ip") == 0)
        zk_config_say(config, ZK_LOG_WARN,
                      "enforce.auth.schemes=ip admits every client, because every client has an address");
    if (strcmp(scheme, "digest") == 0 && config->digest_auth_enabled && config->digest_users_source == NULL)
        zk_config_say(config, ZK_LOG_WARN, "enforce.auth.schemes=digest admits any user with any password: list the "
                                           "known users in enforce.auth.digestUsers");
}

/* Refuse enforced schemes if clients cannot use any of them: all clients would be locked out. */
static apr_status_t check_enforced(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t place = zk_config_enforcing_place(config, name);
    const apr_array_header_t *schemes;
    int available = 0;
    int i;

    if (!config->enforce_auth_enabled)
        return APR_SUCCESS;
    schemes = enforced_schemes(config);
    for (i = 0; i < schemes->nelts; i++) {
        const char *scheme = APR_ARRAY_IDX(schemes, i, const char *);

        warn_if_open(config, scheme);
        if (is_available(config, scheme))
            available++;
        else
            zk_config_say(
                config, ZK_LOG_ERROR,
                "enforce.auth.schemes names '%s', by which no client can authenticate here",
                scheme);
    }
    if (available > 0)
        return APR_SUCCESS;
    return zk_config_refuse(&place, note,
                            "no client could authenticate by '%s': let enforce.auth.schemes name "
                            "'digest', or set up TLS or SASL",
                            config->enforce_auth_schemes);
}

/* ---- other features ---- */

static apr_status_t check_client_port(const zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t place = {name, 0, NULL, NULL, false, NULL};

    if (config->client_port >= 0 || config->secure_client_port >= 0)
        return APR_SUCCESS;
    return zk_config_refuse(&place, note,
                            "no client port: set clientPort (2181 is usual), or clients cannot "
                            "connect%s",
                            zk_config_hint(config, "clientPort"));
}

apr_status_t zk_config_check_support(zk_config_t *config, const char *name, zk_note_t *note)
{
    apr_status_t rv = zk_config_check_tls(config, name, note);

    zk_config_check_sasl(config);
    if (rv == APR_SUCCESS)
        rv = zk_config_check_quorum_tls(config, name, note);
    if (rv == APR_SUCCESS)
        rv = zk_config_check_quorum_sasl(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_providers(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_digest(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_enforced(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_client_port(config, name, note);
    return rv;
}
