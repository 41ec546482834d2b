/* quorum_tls.c -- checks the keys for TLS between servers, and reads the certificates that they name.
 *
 *   sslQuorum  portUnification  connects with  accepts
 *   false      false            plain          plain
 *   false      true             plain          plain and TLS
 *   true       true             TLS            plain and TLS
 *   true       false            TLS            TLS
 *
 * An ensemble changes from the first row to the last one row by row, since servers of neighbouring rows
 * understand each other.
 *
 * Facts: upstream QuorumPeerConfig.java, QuorumX509Util.java, UnifiedServerSocket.java. */
#include "config/config_internal.h"

#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "base/host.h"
#include "tls/inspect.h"
#include "tls/roles.h"

static const char *given(const char *value)
{
    return value != NULL && *value != '\0' ? value : NULL;
}

bool zk_config_has_quorum_tls(const zk_config_t *config)
{
    return config->distributed && (config->ssl_quorum || config->ssl_quorum_port_unification);
}

/* Warn of certificates that are named and not used: somebody may count on them. */
static void say_unused(zk_config_t *config)
{
    if (config->distributed && (given(config->quorum_ssl_key_store) != NULL ||
                                given(config->quorum_ssl_trust_store) != NULL ||
                                given(config->quorum_ssl_client_key_store) != NULL ||
                                given(config->quorum_ssl_server_trust_store) != NULL))
        zk_config_say(config, ZK_LOG_WARN,
                      "ssl.quorum.* is prepared but not in use: servers connect without TLS until "
                      "portUnification, and after it sslQuorum, is true on all of them");
}

static void say_weak(zk_config_t *config)
{
    if (zk_config_client_auth(config->quorum_ssl_client_auth) != ZK_TLS_AUTH_NEED)
        zk_config_say(config, ZK_LOG_WARN,
                      "ssl.quorum.clientAuth=%s lets servers without a certificate join: whoever "
                      "reaches the ports of this server can vote",
                      config->quorum_ssl_client_auth);
    if (!config->quorum_ssl_verifies)
        zk_config_say(config, ZK_LOG_WARN,
                      "ssl.quorum.hostnameVerification=false lets everybody with a certificate of "
                      "the trusted authorities join as any server");
}

apr_status_t zk_config_check_quorum_tls(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t auth = zk_config_place(config, name, "ssl.quorum.clientAuth");
    const config_place_t supplier =
        zk_config_place(config, name, "ssl.quorum.context.supplier.class");
    const config_place_t key = zk_config_place(config, name, "ssl.quorum.keyStore.location");
    const config_place_t trust = zk_config_place(config, name, "ssl.quorum.trustStore.location");
    const zk_tls_store_t trusted =
        zk_config_trust_or_jvms(config, (zk_tls_store_t){.path = config->quorum_ssl_trust_store});
    const char *missing = given(config->quorum_ssl_key_store) == NULL
                              ? "ssl.quorum.keyStore.location"
                          : trusted.path == NULL ? "ssl.quorum.trustStore.location"
                                                 : NULL;

    if (!zk_config_has_quorum_tls(config)) {
        say_unused(config);
        return APR_SUCCESS;
    }
    if (!zk_config_is_client_auth(config->quorum_ssl_client_auth))
        return zk_config_refuse(&auth, note, "'%s' is none of need, want and none",
                                config->quorum_ssl_client_auth);
    if (given(config->quorum_ssl_supplier) != NULL)
        return zk_config_refuse(&supplier, note,
                                "'%s' is a Java class, which this server cannot load: name the "
                                "certificates with ssl.quorum.keyStore.location and "
                                "ssl.quorum.trustStore.location",
                                config->quorum_ssl_supplier);
    if (missing != NULL && !config->ssl_quorum) {
        zk_config_say(config, ZK_LOG_WARN,
                      "portUnification has no effect, and servers that connect with TLS are "
                      "refused: %s is not set%s",
                      missing, zk_config_hint(config, missing));
        config->ssl_quorum_port_unification = false;
        return APR_SUCCESS;
    }
    if (given(config->quorum_ssl_key_store) == NULL)
        return zk_config_refuse(
            &key, note,
            "sslQuorum needs a certificate of this server, and this key, which names "
            "the file with it, is not set%s",
            zk_config_hint(config, "ssl.quorum.keyStore.location"));
    if (trusted.path == NULL)
        return zk_config_refuse(
            &trust, note,
            "sslQuorum needs the authority whose certificates other servers show, and "
            "this key, which names the file with it, is not set%s",
            zk_config_hint(config, "ssl.quorum.trustStore.location"));
    say_weak(config);
    return APR_SUCCESS;
}

void zk_config_quorum_tls_settings(zk_tls_settings_t *settings, const zk_config_t *config)
{
    *settings = (zk_tls_settings_t){
        .prefix = "ssl.quorum.",
        .key = {.path = given(config->quorum_ssl_key_store),
                .type = given(config->quorum_ssl_key_type),
                .password = given(config->quorum_ssl_key_password),
                .password_path = given(config->quorum_ssl_key_password_path)},
        .trust = {.path = given(config->quorum_ssl_trust_store),
                  .type = given(config->quorum_ssl_trust_type),
                  .password = given(config->quorum_ssl_trust_password),
                  .password_path = given(config->quorum_ssl_trust_password_path)},
        .client_key = {.path = given(config->quorum_ssl_client_key_store),
                       .type = given(config->quorum_ssl_client_key_type),
                       .password = given(config->quorum_ssl_client_key_password),
                       .password_path = given(config->quorum_ssl_client_key_password_path)},
        .server_trust = {.path = given(config->quorum_ssl_server_trust_store),
                         .type = given(config->quorum_ssl_server_trust_type),
                         .password = given(config->quorum_ssl_server_trust_password),
                         .password_path = given(config->quorum_ssl_server_trust_password_path)},
        .protocol = given(config->quorum_ssl_protocol),
        .protocols = given(config->quorum_ssl_protocols),
        .ciphersuites = given(config->quorum_ssl_ciphers),
        .client_auth = zk_config_client_auth(config->quorum_ssl_client_auth),
        .allows_weak = config->quorum_ssl_allows_weak,
        .crl = config->quorum_ssl_crl,
        .ocsp = config->quorum_ssl_ocsp,
        /* The module `peer` compares host names, since it knows whom a server claims to be. */
        .verifies_server = false,
        .verifies_client = false,
    };
}

/* The hosts of this server's line, if PROOF is for none of them.  NULL also where only others can tell: a wildcard
 * stands for the host in their lists, and reverse DNS is theirs to ask. */
static const char *find_lacking_hosts(const zk_config_t *config, const zk_proof_t *proof, apr_pool_t *pool)
{
    const zk_member_t *self = zk_server_list_find(config->servers, config->server_id);
    const char *hosts = NULL;

    for (int32_t i = 0; self != NULL && i < self->addresses_count; i++) {
        const char *host = self->addresses[i].host;

        if (zk_host_is_wildcard(host) || zk_proof_is_for(proof, host) ||
            (config->quorum_ssl_reverse_lookup && zk_host_is_numeric(host)))
            return NULL;
        hosts = hosts == NULL ? host : apr_pstrcat(pool, hosts, " or ", host, NULL);
    }
    return hosts;
}

/* The advice for a certificate with PROOF that is not for the line that myid selects. */
static const char *advise_on_hosts(const zk_config_t *config, const zk_proof_t *proof)
{
    for (int32_t i = 0; i < config->servers->count; i++) {
        const zk_member_t *member = &config->servers->members[i];

        for (int32_t j = 0; j < member->addresses_count; j++)
            if (zk_proof_is_for(proof, member->addresses[j].host))
                return apr_psprintf(config->pool,
                                    "it matches server.%" APR_INT64_T_FMT ", so either '%s/myid' or the key store "
                                    "belongs to another member", (apr_int64_t)member->sid, config->data_dir);
    }
    return "issue one for that host, or set ssl.quorum.hostnameVerification=false on all servers";
}

/* Warn if the first certificate of CHAIN, which ROLE presents, does not match this server's line. */
static void say_wrong_host(zk_config_t *config, const zk_tls_settings_t *settings, zk_tls_role_t role,
                           const apr_array_header_t *chain)
{
    const zk_tls_description_t *own = &APR_ARRAY_IDX(chain, 0, zk_tls_description_t);
    const char *lacking = config->quorum_ssl_verifies ? find_lacking_hosts(config, own->proof, config->pool) : NULL;

    if (lacking != NULL)
        zk_config_say(config, ZK_LOG_WARN,
                      "ssl.quorum.%s.location: the certificate in '%s' is for %s, and not for %s, the host in "
                      "server.%" PRId64 ". Paddock servers refuse it, also where Java servers do not: %s",
                      zk_tls_key_name(settings, role), zk_tls_key_store(settings, role)->path, own->hosts, lacking,
                      config->server_id, advise_on_hosts(config, own->proof));
}

/* Warn that peers reject the certificate of ROLE, unless REFUSAL is NULL. */
static void say_untrusted(zk_config_t *config, const zk_tls_settings_t *settings, zk_tls_role_t role,
                          const char *refusal)
{
    if (refusal != NULL)
        zk_config_say(config, ZK_LOG_WARN,
                      "ssl.quorum.%s.location: servers that trust what '%s' has refuse the certificate in '%s': %s",
                      zk_tls_key_name(settings, role), zk_tls_trust_store(settings, zk_tls_peer_role(role))->path,
                      zk_tls_key_store(settings, role)->path, refusal);
}

/* Warn if servers with the same settings would refuse this one.  It starts all the same: theirs may be others. */
static void say_refused(zk_config_t *config, const zk_tls_settings_t *settings)
{
    bool has_client_key = settings->client_key.path != NULL;
    zk_tls_report_t report;
    apr_pool_t *scratch;

    ZK_ASSERT(apr_pool_create(&scratch, config->pool) == APR_SUCCESS);
    zk_tls_describe(&report, config->quorum_tls, scratch);
    say_wrong_host(config, settings, ZK_TLS_AS_SERVER, report.own);
    say_untrusted(config, settings, ZK_TLS_AS_SERVER, report.server_refusal);
    if (settings->client_auth != ZK_TLS_AUTH_NONE) {
        if (has_client_key && config->quorum_ssl_verifies_accepted)
            say_wrong_host(config, settings, ZK_TLS_AS_CLIENT, report.client_own);
        if (has_client_key || report.server_refusal == NULL)
            say_untrusted(config, settings, ZK_TLS_AS_CLIENT, report.client_refusal);
    }
    apr_pool_destroy(scratch);
}

/* Why servers with the settings of CONFIG would reject the first certificate of CHAIN; NULL if they would not. */
static const char *find_fault(const zk_config_t *config, const apr_array_header_t *chain, bool checks_host,
                              const char *refusal, apr_pool_t *pool)
{
    const char *lacking = refusal == NULL && checks_host && config->quorum_ssl_verifies &&
                                  !atomic_load(config->has_moved)
                              ? find_lacking_hosts(config, APR_ARRAY_IDX(chain, 0, zk_tls_description_t).proof, pool)
                              : NULL;

    return lacking != NULL ? apr_pstrcat(pool, "it is not for the host ", lacking, NULL) : refusal;
}

/* The checks of say_refused, for a renewal. */
static const char *judge_renewal(const void *baton, const zk_tls_report_t *report, apr_pool_t *pool)
{
    const zk_config_t *config = baton;
    const bool has_client_key = report->client_own->nelts > 0;
    const char *fault = find_fault(config, report->own, true, report->server_refusal, pool);
    const char *store = "keyStore";

    if (fault == NULL && zk_config_client_auth(config->quorum_ssl_client_auth) != ZK_TLS_AUTH_NONE) {
        fault = find_fault(config, report->client_own, has_client_key && config->quorum_ssl_verifies_accepted,
                           report->client_refusal, pool);
        store = has_client_key ? "client.keyStore" : store;
    }
    return fault == NULL ? NULL
                         : apr_psprintf(pool, "the other servers would reject the new certificate of "
                                        "ssl.quorum.%s.location (%s)", store, fault);
}

apr_status_t zk_config_open_quorum_tls(zk_config_t *config, const char *name, zk_note_t *note)
{
    zk_tls_settings_t settings;
    apr_status_t rv;

    if (!zk_config_has_quorum_tls(config))
        return APR_SUCCESS;
    zk_config_quorum_tls_settings(&settings, config);
    settings.trust = zk_config_trust_or_jvms(config, settings.trust); /* not for administration */
    rv = zk_config_create_tls(config, &config->quorum_tls, &settings, name,
                              config->ssl_quorum ? "sslQuorum" : "portUnification", note);
    if (rv == APR_SUCCESS) {
        say_refused(config, &settings);
        config->has_moved = apr_pcalloc(config->pool, sizeof(*config->has_moved));
        zk_tls_set_judge(config->quorum_tls, judge_renewal, config);
    }
    return rv;
}
