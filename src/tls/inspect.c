/* inspect.c -- describes the certificates that a configuration names, and tells which of them peers refuse. */
#include "tls/inspect.h"

#include <time.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include "tls/context.h"
#include "tls/names.h"
#include "tls/roles.h"
#include "tls/side.h"
#include "tls/trust.h"

static apr_status_t release_proof(void *proof)
{
    zk_proof_release(proof);
    return APR_SUCCESS;
}

static void describe(apr_array_header_t *list, const X509 *certificate)
{
    zk_tls_description_t *one = apr_array_push(list);
    zk_proof_facts_t facts = {.protocol = "", .cipher = ""};

    zk_tls_names_read(&facts, certificate, list->pool);
    one->subject = facts.subject;
    one->issuer = zk_tls_name_text(X509_get_issuer_name(certificate), list->pool);
    one->hosts = zk_tls_names_line(certificate, list->pool);
    one->starts_s = zk_tls_time_seconds(X509_get0_notBefore(certificate));
    one->ends_s = zk_tls_time_seconds(X509_get0_notAfter(certificate));
    one->proof = zk_proof_create(&facts);
    apr_pool_cleanup_register(list->pool, one->proof, release_proof, apr_pool_cleanup_null);
}

/* Why a peer with the same CONTEXTS would reject the certificate of ROLE; X509_V_OK: it would not, or there is none. */
static int verify(const zk_tls_contexts_t *contexts, zk_tls_role_t role)
{
    const SSL_CTX *peer = contexts->of[zk_tls_peer_role(role)];
    X509 *own = SSL_CTX_get0_certificate(contexts->of[role]);
    X509_STORE_CTX *check;
    STACK_OF(X509) *chain = NULL;
    int error = X509_V_OK;

    if (own == NULL)
        return error;
    check = X509_STORE_CTX_new();
    SSL_CTX_get0_chain_certs(contexts->of[role], &chain);
    X509_STORE_CTX_init(check, SSL_CTX_get_cert_store(peer), own, chain);
    X509_STORE_CTX_set_default(check, role == ZK_TLS_AS_SERVER ? "ssl_server" : "ssl_client");
    if (!zk_tls_trust_verify(peer, check))
        error = X509_STORE_CTX_get_error(check);
    X509_STORE_CTX_free(check);
    ERR_clear_error();
    return error;
}

static const char *refusal(int error)
{
    return error == X509_V_OK ? NULL : X509_verify_cert_error_string(error);
}

static void describe_own(apr_array_header_t *list, const zk_tls_contexts_t *contexts, zk_tls_role_t role)
{
    SSL_CTX *context = contexts->of[role];
    X509 *own = SSL_CTX_get0_certificate(context);
    STACK_OF(X509) *chain = NULL;
    const X509 *anchor = NULL;

    if (own == NULL)
        return;
    describe(list, own);
    SSL_CTX_get0_chain_certs(context, &chain);
    for (int i = 0; anchor == NULL && i < sk_X509_num(chain); i++) {
        anchor = zk_tls_trust_anchor(contexts->of[zk_tls_peer_role(role)], sk_X509_value(chain, i));
        describe(list, anchor != NULL ? anchor : sk_X509_value(chain, i));
    }
}

static void describe_trusted(apr_array_header_t *list, SSL_CTX *context)
{
    STACK_OF(X509) *all = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(context));

    for (int i = 0; i < sk_X509_num(all); i++)
        describe(list, sk_X509_value(all, i));
    sk_X509_pop_free(all, X509_free);
}

static void describe_all(zk_tls_report_t *report, const zk_tls_contexts_t *contexts, const zk_tls_settings_t *settings,
                         const apr_array_header_t *warnings, apr_pool_t *pool)
{
    *report = (zk_tls_report_t){.own = apr_array_make(pool, 2, sizeof(zk_tls_description_t)),
                                .trusted = apr_array_make(pool, 2, sizeof(zk_tls_description_t)),
                                .client_own = apr_array_make(pool, 2, sizeof(zk_tls_description_t)),
                                .server_trusted = apr_array_make(pool, 2, sizeof(zk_tls_description_t)),
                                .server_refusal = refusal(verify(contexts, ZK_TLS_AS_SERVER)),
                                .client_refusal = refusal(verify(contexts, ZK_TLS_AS_CLIENT)),
                                .warnings = warnings};
    describe_own(report->own, contexts, ZK_TLS_AS_SERVER);
    describe_trusted(report->trusted, contexts->of[ZK_TLS_AS_CLIENT]);
    if (settings->client_key.path != NULL)
        describe_own(report->client_own, contexts, ZK_TLS_AS_CLIENT);
    if (settings->server_trust.path != NULL)
        describe_trusted(report->server_trusted, contexts->of[ZK_TLS_AS_SERVER]);
}

void zk_tls_describe(zk_tls_report_t *report, const zk_tls_t *tls, apr_pool_t *pool)
{
    apr_thread_mutex_lock(tls->lock);
    describe_all(report, &tls->contexts, &tls->settings, tls->warnings, pool);
    apr_thread_mutex_unlock(tls->lock);
}

void zk_tls_set_judge(zk_tls_t *tls, zk_tls_judge_t *judge, const void *baton)
{
    tls->judge = judge;
    tls->judge_baton = baton;
}

/* ---- renewals ---- */

static bool is_about_issuer(int error)
{
    return error == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT || error == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY ||
           error == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT || error == X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN ||
           error == X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE || error == X509_V_ERR_CERT_SIGNATURE_FAILURE;
}

static bool is_issued_by_name(const X509 *certificate, const X509 *issuer)
{
    return X509_NAME_cmp(X509_get_issuer_name(certificate), X509_get_subject_name(issuer)) == 0;
}

/* Does CONTEXT trust one CA, with any intermediates, and not the PRESENT certificate itself?  Only such a trust store
 * is likely to be that of the other servers too. */
static bool trusts_one_authority(const SSL_CTX *context, const X509 *present)
{
    STACK_OF(X509) *all = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(context));
    bool has_present = false;
    int authorities = 0;

    for (int i = 0; i < sk_X509_num(all) && authorities <= 1; i++) {
        const X509 *one = sk_X509_value(all, i);
        bool is_intermediate = false;

        for (int k = 0; k < sk_X509_num(all) && !is_issued_by_name(one, one); k++)
            is_intermediate |= is_issued_by_name(one, sk_X509_value(all, k));
        authorities += is_intermediate ? 0 : 1;
        has_present |= present != NULL && X509_cmp(one, present) == 0;
    }
    sk_X509_pop_free(all, X509_free);
    return authorities == 1 && !has_present;
}

/* Why a peer that trusts its issuer would reject OWN.  It ignores the dates and the usage of a pinned one (trust.c). */
static int verify_without_issuer(X509 *own, zk_tls_role_t role)
{
    if (is_issued_by_name(own, own))
        return X509_V_OK;
    if (zk_tls_has_expired(own))
        return X509_V_ERR_CERT_HAS_EXPIRED;
    if (ASN1_TIME_cmp_time_t(X509_get0_notBefore(own), time(NULL)) > 0)
        return X509_V_ERR_CERT_NOT_YET_VALID;
    if (X509_check_purpose(own, role == ZK_TLS_AS_SERVER ? X509_PURPOSE_SSL_SERVER : X509_PURPOSE_SSL_CLIENT, 0) != 1)
        return X509_V_ERR_INVALID_PURPOSE;
    return X509_V_OK;
}

/* Why the other servers would reject the certificate of ROLE in CONTEXTS, as far as this server can tell. */
static const char *refusal_by_others(const zk_tls_t *tls, const zk_tls_contexts_t *contexts, zk_tls_role_t role)
{
    int error = verify(contexts, role);

    if (is_about_issuer(error) &&
        !trusts_one_authority(contexts->of[zk_tls_peer_role(role)], SSL_CTX_get0_certificate(tls->contexts.of[role])))
        error = verify_without_issuer(SSL_CTX_get0_certificate(contexts->of[role]), role);
    return refusal(error);
}

static bool has_fault(const zk_tls_t *tls, const zk_tls_contexts_t *contexts, apr_pool_t *scratch, zk_note_t *note)
{
    zk_tls_report_t report;
    const char *fault;

    describe_all(&report, contexts, &tls->settings, tls->warnings, scratch);
    report.server_refusal = refusal_by_others(tls, contexts, ZK_TLS_AS_SERVER);
    report.client_refusal = refusal_by_others(tls, contexts, ZK_TLS_AS_CLIENT);
    fault = tls->judge(tls->judge_baton, &report, scratch);
    if (fault != NULL)
        zk_note(note, APR_SUCCESS, "%s", fault);
    return fault != NULL;
}

static bool is_replaced(const zk_tls_t *tls, const zk_tls_contexts_t *contexts, zk_tls_role_t role)
{
    const X509 *present = SSL_CTX_get0_certificate(tls->contexts.of[role]);
    const X509 *next = SSL_CTX_get0_certificate(contexts->of[role]);

    return present != NULL && next != NULL && X509_cmp(present, next) != 0;
}

/* A change of only the trust store always applies, because it may withdraw the trust in a CA. */
apr_status_t zk_tls_judge_renewal(const zk_tls_t *tls, const zk_tls_contexts_t *contexts, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;
    apr_pool_t *scratch;

    if (tls->judge == NULL ||
        !(is_replaced(tls, contexts, ZK_TLS_AS_SERVER) || is_replaced(tls, contexts, ZK_TLS_AS_CLIENT)))
        return APR_SUCCESS;
    ZK_ASSERT(apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL) == APR_SUCCESS);
    if (!has_fault(tls, &tls->contexts, scratch, NULL) && has_fault(tls, contexts, scratch, note))
        rv = ZK_E_TLS;
    apr_pool_destroy(scratch);
    return rv;
}

apr_status_t zk_tls_inspect(zk_tls_report_t *report, const zk_tls_settings_t *settings,
                            apr_pool_t *pool, zk_note_t *note)
{
    apr_array_header_t *warnings = apr_array_make(pool, 2, sizeof(const char *));
    zk_tls_contexts_t contexts;
    apr_status_t rv = zk_tls_contexts_create(&contexts, settings, warnings, note);

    if (rv == APR_SUCCESS)
        describe_all(report, &contexts, settings, warnings, pool);
    zk_tls_contexts_free(&contexts);
    return rv;
}
