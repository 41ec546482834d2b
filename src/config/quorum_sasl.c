/* quorum_sasl.c -- checks the keys for logins between servers, and makes of the JAAS file what they log in with.
 *
 *   enableSasl  learnerRequireSasl  serverRequireSasl  logs in  others
 *   true        false               false              no       may log in
 *   true        true                false              yes      may log in
 *   true        true                true               yes      have to
 *
 * An ensemble begins to use logins row by row.
 *
 * Facts: upstream QuorumPeer.java (initialize), SaslQuorumAuthLearner.java, SaslQuorumAuthServer.java. */
#include "config/config_internal.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_strings.h>

#include "sasl/kerberos.h"

#define JAAS_KEY "java.security.auth.login.config"
#define ACCOUNTS_KEY "quorum.auth.kerberos.accounts"
#define ANY_HOST "_HOST" /* stands for the host of the server that we connect to */

bool zk_config_has_quorum_sasl(const zk_config_t *config)
{
    return config->distributed && config->quorum_sasl;
}

apr_status_t zk_config_check_quorum_sasl(const zk_config_t *config, const char *name,
                                         zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, "quorum.auth.enableSasl");

    if (!zk_config_has_quorum_sasl(config) || zk_config_has_jaas(config))
        return APR_SUCCESS;
    return zk_config_refuse(&place, note,
                            "servers cannot log in without a JAAS file: set " JAAS_KEY
                            " to its path, here or with -D, or remove this key");
}

/* Read section SECTION, which KEY names, into *CREDENTIALS. */
static apr_status_t read_section(zk_sasl_credentials_t **credentials, zk_config_t *config,
                                 const char *section, const char *key, zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, config->file, key);
    const zk_jaas_section_t *found = zk_jaas_find(config->jaas, section, note);
    apr_status_t rv;

    if (found == NULL)
        return zk_config_refuse(&place, note,
                                "SASL-authentication failed because the specified JAAS "
                                "configuration section '%s' could not be found: %s",
                                section, apr_pstrdup(config->pool, note->text));
    *credentials = apr_palloc(config->pool, sizeof(**credentials));
    rv = zk_sasl_credentials_read(*credentials, found, config->pool, note);
    return rv == APR_SUCCESS
               ? rv
               : zk_config_refuse(&place, note, "%s", apr_pstrdup(config->pool, note->text));
}

/* ---- others log in ---- */

/* The first part of a principal SERVICE/HOST@REALM. */
static const char *service_of(const zk_config_t *config, const char *principal)
{
    return principal != NULL ? apr_pstrmemdup(config->pool, principal, strcspn(principal, "/@"))
                             : NULL;
}

static apr_status_t set_realm(zk_config_t *config, const char *principal,
                              const config_place_t *place, zk_note_t *note)
{
    const char *realm = principal != NULL ? strrchr(principal, '@') : NULL;

    config->quorum_realm = realm != NULL ? realm + 1 : zk_sasl_default_realm(config->pool);
    if (*config->quorum_realm != '\0')
        return APR_SUCCESS;
    return zk_config_refuse(place, note,
                            "the Kerberos realm of other servers is not known: write the principal "
                            "in section '%s' as SERVICE/HOST@REALM",
                            config->quorum_server_context);
}

static apr_status_t create_acceptor(zk_config_t *config, zk_note_t *note)
{
    static const char key[] = "quorum.auth.server.saslLoginContext";
    const config_place_t place = zk_config_place(config, config->file, key);
    zk_sasl_acceptor_settings_t settings = {.service = ZK_SASL_QUORUM_SERVICE,
                                            .realm = ZK_SASL_QUORUM_DIGEST_HOST,
                                            .cache_dir = config->data_dir_absolute};
    const char *lack;
    zk_sasl_credentials_t *credentials;
    apr_status_t rv = read_section(&credentials, config, config->quorum_server_context, key, note);

    if (rv != APR_SUCCESS)
        return rv;
    lack = zk_config_judge_users(config, credentials);
    if (lack != NULL && config->quorum_learner_sasl)
        return zk_config_refuse(&place, note, "section '%s': %s", config->quorum_server_context,
                                lack);
    if (lack != NULL)
        zk_config_say(config, ZK_LOG_WARN, "Servers cannot log in by SASL: section '%s': %s",
                      config->quorum_server_context, lack);
    settings.credentials = credentials;
    if (zk_sasl_acceptor_create(&config->quorum_acceptor, &settings, config->pool, note) !=
        APR_SUCCESS)
        return zk_config_refuse(&place, note, "section '%s': %s", config->quorum_server_context,
                                apr_pstrdup(config->pool, note->text));
    if (strcmp(credentials->mechanism, ZK_SASL_GSSAPI) != 0)
        return APR_SUCCESS;
    if (credentials->principal != NULL && zk_sasl_kerberos_is_by_account())
        zk_config_say(config, ZK_LOG_WARN,
                      "The option principal=\"%s\" of section '%s' chooses no key, only the service and the realm of "
                      "other servers: tickets for every name of the account that runs the server are accepted",
                      credentials->principal, config->quorum_server_context);
    config->quorum_services[0] = service_of(config, credentials->principal);
    return set_realm(config, credentials->principal, &place, note);
}

/* ---- we log in ---- */

static apr_status_t destroy_initiator(void *initiator)
{
    zk_sasl_initiator_destroy(initiator);
    return APR_SUCCESS;
}

/* Name the service that we log in to: of Kerberos by quorum.auth.kerberos.servicePrincipal. */
static void set_service(zk_sasl_initiator_settings_t *settings, const zk_config_t *config,
                        const zk_sasl_credentials_t *credentials)
{
    const char *host = strchr(config->quorum_principal, '/');

    settings->service = ZK_SASL_QUORUM_SERVICE;
    settings->host = ZK_SASL_QUORUM_DIGEST_HOST;
    settings->user = credentials->user;
    settings->password = zk_secret_reveal(credentials->password);
    if (strcmp(credentials->mechanism, ZK_SASL_GSSAPI) != 0)
        return;
    host = host != NULL ? apr_pstrmemdup(config->pool, host + 1, strcspn(host + 1, "@")) : ANY_HOST;
    settings->service = service_of(config, config->quorum_principal);
    settings->host = strcmp(host, ANY_HOST) == 0 ? NULL : host;
    settings->user = credentials->principal;
    settings->password = NULL;
    settings->ticket_cache = credentials->ticket_cache;
    settings->key_table = credentials->uses_key_table ? credentials->key_table : NULL;
}

static apr_status_t create_initiator(zk_config_t *config, zk_note_t *note)
{
    static const char key[] = "quorum.auth.learner.saslLoginContext";
    const config_place_t place = zk_config_place(config, config->file, key);
    zk_sasl_initiator_settings_t settings = {0};
    zk_sasl_credentials_t *credentials;
    zk_sasl_initiator_t *initiator;
    bool is_kerberos;
    apr_status_t rv = read_section(&credentials, config, config->quorum_learner_context, key, note);

    if (rv != APR_SUCCESS)
        return rv;
    is_kerberos = strcmp(credentials->mechanism, ZK_SASL_GSSAPI) == 0;
    if (is_kerberos)
        config->quorum_services[config->quorum_services[0] != NULL] =
            service_of(config, credentials->principal);
    if (!config->quorum_learner_sasl)
        return APR_SUCCESS;
    settings.mechanism = credentials->mechanism;
    set_service(&settings, config, credentials);
    if (zk_sasl_credentials_check_files(credentials, note) != APR_SUCCESS ||
        zk_sasl_initiator_create(&initiator, &settings, note) != APR_SUCCESS ||
        zk_sasl_initiator_renewable(&config->quorum_initiator, initiator) != APR_SUCCESS)
        return zk_config_refuse(&place, note, "section '%s': %s", config->quorum_learner_context,
                                apr_pstrdup(config->pool, note->text));
    config->quorum_initiator_waits = is_kerberos;
    apr_pool_cleanup_register(config->pool, config->quorum_initiator, destroy_initiator,
                              apr_pool_cleanup_null);
    if (!is_kerberos && !config->ssl_quorum)
        zk_config_say(config, ZK_LOG_WARN,
                      "Servers log in by %s without TLS: whoever records a login can guess the "
                      "password; sslQuorum protects it",
                      credentials->mechanism);
    return APR_SUCCESS;
}

zk_sasl_initiator_t *zk_config_take_initiator(zk_config_t *config)
{
    apr_pool_cleanup_kill(config->pool, config->quorum_initiator, destroy_initiator);
    return config->quorum_initiator;
}

/* Warn if no ticket can have the name ACCOUNT. */
static void judge_account(zk_config_t *config, const char *account)
{
    const char *slash = strrchr(account, '\\');
    const char *realm = strchr(account, '@');

    if (slash != NULL)
        zk_config_say(config, ZK_LOG_WARN, ACCOUNTS_KEY ": '%s' matches no login: write %s, or %s@REALM", account,
                      slash + 1, slash + 1);
    else if (realm != NULL && strcmp(realm + 1, config->quorum_realm) != 0 &&
             apr_cstr_casecmp(realm + 1, config->quorum_realm) == 0)
        zk_config_say(config, ZK_LOG_WARN,
                      ACCOUNTS_KEY ": '%s' matches no login, because case counts in a realm: write %.*s@%s", account,
                      (int)(realm - account), account, config->quorum_realm);
}

/* Accounts count only with Kerberos, and Windows has nothing else to log in with. */
static void judge_accounts(zk_config_t *config)
{
    const bool has_accounts = config->quorum_accounts != NULL && *config->quorum_accounts != '\0';

    if (has_accounts && config->quorum_realm == NULL)
        zk_config_say(config, ZK_LOG_WARN,
                      ACCOUNTS_KEY " has no effect: servers do not log in by Kerberos");
    else if (!has_accounts && config->quorum_realm != NULL && zk_sasl_kerberos_is_by_account())
        zk_config_say(config, ZK_LOG_WARN,
                      "Servers on Windows cannot log in here: " ACCOUNTS_KEY
                      " has to name the accounts that run them, such as ZK1$,ZK2$,ZK3$");
    if (has_accounts && config->quorum_realm != NULL) {
        const apr_array_header_t *accounts = apr_cstr_split(config->quorum_accounts, ", \t", 1, config->pool);

        for (int i = 0; i < accounts->nelts; i++)
            judge_account(config, APR_ARRAY_IDX(accounts, i, const char *));
    }
}

apr_status_t zk_config_open_quorum_sasl(zk_config_t *config, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    if (zk_config_has_quorum_sasl(config))
        rv = create_acceptor(config, note);
    if (zk_config_has_quorum_sasl(config) && rv == APR_SUCCESS)
        rv = create_initiator(config, note);
    if (rv == APR_SUCCESS)
        judge_accounts(config);
    return rv;
}
