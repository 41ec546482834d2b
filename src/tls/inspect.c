/* inspect.c -- describes the certificates that a configuration names, and tells which of them peers refuse. */
#include "tls/inspect.h"

#include <openssl/err.h>

#include "tls/context.h"
#include "tls/names.h"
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

/* What the check of the other side would say to the certificate of CONTEXT, which shows it for PURPOSE. */
static const char *refusal(SSL_CTX *context, const char *purpose)
{
    X509_STORE_CTX *check = X509_STORE_CTX_new();
    STACK_OF(X509) *chain = NULL;
    const char *text = NULL;

    SSL_CTX_get0_chain_certs(context, &chain);
    X509_STORE_CTX_init(check, SSL_CTX_get_cert_store(context), SSL_CTX_get0_certificate(context),
                        chain);
    X509_STORE_CTX_set_default(check, purpose);
    if (!zk_tls_trust_verify(context, check))
        text = X509_verify_cert_error_string(X509_STORE_CTX_get_error(check));
    X509_STORE_CTX_free(check);
    ERR_clear_error();
    return text;
}

static void describe_own(zk_tls_report_t *report, SSL_CTX *context)
{
    X509 *own = SSL_CTX_get0_certificate(context);
    STACK_OF(X509) *chain = NULL;
    const X509 *anchor = NULL;

    if (own == NULL)
        return;
    describe(report->own, own);
    SSL_CTX_get0_chain_certs(context, &chain);
    for (int i = 0; anchor == NULL && i < sk_X509_num(chain); i++) {
        anchor = zk_tls_trust_anchor(context, sk_X509_value(chain, i));
        describe(report->own, anchor != NULL ? anchor : sk_X509_value(chain, i));
    }
    report->server_refusal = refusal(context, "ssl_server");
    report->client_refusal = refusal(context, "ssl_client");
}

static void describe_trusted(zk_tls_report_t *report, SSL_CTX *context)
{
    STACK_OF(X509_OBJECT) *all = X509_STORE_get0_objects(SSL_CTX_get_cert_store(context));

    for (int i = 0; i < sk_X509_OBJECT_num(all); i++) {
        const X509 *certificate = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(all, i));

        if (certificate != NULL)
            describe(report->trusted, certificate);
    }
}

static void describe_all(zk_tls_report_t *report, SSL_CTX *context,
                         const apr_array_header_t *warnings, apr_pool_t *pool)
{
    *report = (zk_tls_report_t){.own = apr_array_make(pool, 2, sizeof(zk_tls_description_t)),
                                .trusted = apr_array_make(pool, 2, sizeof(zk_tls_description_t)),
                                .warnings = warnings};
    describe_own(report, context);
    describe_trusted(report, context);
}

void zk_tls_describe(zk_tls_report_t *report, const zk_tls_t *tls, apr_pool_t *pool)
{
    describe_all(report, tls->context, tls->warnings, pool);
}

apr_status_t zk_tls_inspect(zk_tls_report_t *report, const zk_tls_settings_t *settings,
                            apr_pool_t *pool, zk_note_t *note)
{
    apr_array_header_t *warnings = apr_array_make(pool, 2, sizeof(const char *));
    SSL_CTX *context;
    int64_t expires;
    apr_status_t rv = zk_tls_context_create(&context, &expires, settings, warnings, note);

    if (rv == APR_SUCCESS)
        describe_all(report, context, warnings, pool);
    SSL_CTX_free(context);
    return rv;
}
