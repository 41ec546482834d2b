/* revocation.c -- refuses certificates that their authority has revoked, and those for which that cannot be told.
 *
 * Lists come from the trust store and from where a certificate says; OCSP responders are asked where a certificate
 * says.  These addresses are used only after the certificate has been accepted otherwise, so that strangers cannot make
 * a server fetch what they like.  As in Java, with `ocsp` the lists count for certificates about which no responder can
 * tell.
 *
 * Facts: upstream X509Util.java (createTrustManager); the JDK's RevocationChecker.java. */
#include "tls/revocation.h"

#include <apr_strings.h>
#include <openssl/err.h>

#include "tls/explain.h"
#include "tls/names.h"
#include "tls/published.h"

enum { CLOCK_SKEW_S = 900 }; /* between a responder and us, as in the JDK */

/* ---- OCSP ---- */

/* What ANSWER says about ID, if it is signed by the authority of CHAIN that issued the certificate, or by whom that one
 * has allowed to. */
static apr_status_t judge(OCSP_RESPONSE *answer, OCSP_CERTID *id, STACK_OF(X509) * chain,
                          X509_STORE *store, int *state, zk_note_t *note)
{
    OCSP_BASICRESP *basic = OCSP_response_get1_basic(answer);
    ASN1_GENERALIZEDTIME *from = NULL;
    ASN1_GENERALIZEDTIME *until = NULL;
    apr_status_t rv = APR_SUCCESS;

    if (basic == NULL || OCSP_basic_verify(basic, chain, store, 0) != 1)
        rv = zk_note(note, ZK_E_NOT_FOUND,
                     "the answer of the OCSP responder is not signed by the certificate's "
                     "authority, or by a certificate that this one has issued for OCSP");
    else if (OCSP_resp_find_status(basic, id, state, NULL, NULL, &from, &until) != 1 ||
             *state == V_OCSP_CERTSTATUS_UNKNOWN)
        rv = zk_note(note, ZK_E_NOT_FOUND, "the OCSP responder does not know the certificate");
    else if (OCSP_check_validity(from, until, CLOCK_SKEW_S, until == NULL ? CLOCK_SKEW_S : -1) != 1)
        rv = zk_note(note, ZK_E_NOT_FOUND,
                     "the answer of the OCSP responder is too old, or from the future: "
                     "compare the clocks");
    OCSP_BASICRESP_free(basic);
    ERR_clear_error();
    return rv;
}

/* Ask the responder that CERTIFICATE, issued by ISSUER, names.  APR_SUCCESS: *ERROR is OpenSSL's for the answer.
 * APR_EAGAIN: the answer may be here soon.  Otherwise it cannot tell. */
static apr_status_t ask(zk_tls_side_t *side, X509_STORE_CTX *check, X509 *certificate, X509 *issuer,
                        int *error, zk_note_t *note)
{
    OCSP_CERTID *id = OCSP_cert_to_id(NULL, certificate, issuer);
    OCSP_RESPONSE *answer = NULL;
    int state = V_OCSP_CERTSTATUS_UNKNOWN;
    apr_status_t rv = zk_tls_published_answer(side->tls->published, &answer, certificate, id, note);

    if (rv == APR_SUCCESS)
        rv = judge(answer, id, X509_STORE_CTX_get0_chain(check), X509_STORE_CTX_get0_store(check),
                   &state, note);
    *error = state == V_OCSP_CERTSTATUS_GOOD ? X509_V_OK : X509_V_ERR_CERT_REVOKED;
    OCSP_RESPONSE_free(answer);
    OCSP_CERTID_free(id);
    return rv;
}

/* ---- lists ---- */

/* Check CERTIFICATE alone, against LISTS and those of STORE; returns OpenSSL's error. */
static int compare(X509_STORE *store, X509 *certificate, STACK_OF(X509) * chain,
                   STACK_OF(X509_CRL) * lists)
{
    X509_STORE_CTX *check = X509_STORE_CTX_new();
    int error;

    X509_STORE_CTX_init(check, store, certificate, chain);
    X509_STORE_CTX_set0_crls(check, lists);
    X509_VERIFY_PARAM_set_flags(X509_STORE_CTX_get0_param(check),
                                X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_CRL_CHECK);
    error = X509_verify_cert(check) == 1 ? X509_V_OK : X509_STORE_CTX_get_error(check);
    X509_STORE_CTX_free(check);
    return error;
}

static int look_up(zk_tls_side_t *side, X509_STORE_CTX *check, X509 *certificate, zk_note_t *note)
{
    STACK_OF(X509_CRL) *lists = sk_X509_CRL_new_null();
    int error;

    (void)zk_tls_published_list(side->tls->published, certificate, lists, note);
    error = compare(X509_STORE_CTX_get0_store(check), certificate, X509_STORE_CTX_get0_chain(check),
                    lists);
    sk_X509_CRL_pop_free(lists, X509_CRL_free);
    return error;
}

/* ---- both ---- */

/* ANSWER and LIST tell why a responder and a list could not say anything; "" if they could, or were not asked. */
static const char *reason_of(int error, const zk_note_t *answer, const zk_note_t *list,
                             apr_pool_t *pool)
{
    bool is_both = answer->text[0] != '\0' && list->text[0] != '\0';

    if (error != X509_V_ERR_UNABLE_TO_GET_CRL || (answer->text[0] == '\0' && list->text[0] == '\0'))
        return X509_verify_cert_error_string(error);
    return apr_pstrcat(pool, answer->text, is_both ? "; " : "", list->text, NULL);
}

static void explain(zk_tls_side_t *side, const X509 *certificate, int error,
                    const zk_note_t *answer, const zk_note_t *list)
{
    apr_pool_t *pool;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL) == APR_SUCCESS);
    zk_tls_explain(side, "the %s's certificate is refused, since %s%s is true: '%s': %s",
                   side->is_accepted ? "client" : "server", side->tls->settings.prefix,
                   side->tls->settings.ocsp ? "ocsp" : "crl",
                   zk_tls_name_text(X509_get_subject_name(certificate), pool),
                   reason_of(error, answer, list, pool));
    apr_pool_destroy(pool);
}

/* Check the certificate at INDEX of the chain. */
static bool check_one(zk_tls_side_t *side, X509_STORE_CTX *check, int index)
{
    STACK_OF(X509) *chain = X509_STORE_CTX_get0_chain(check);
    X509 *certificate = sk_X509_value(chain, index);
    zk_note_t answer = {""};
    zk_note_t list = {""};
    int error = X509_V_ERR_UNABLE_TO_GET_CRL;
    apr_status_t rv = ZK_E_NOT_FOUND;

    if (side->tls->settings.ocsp)
        rv = ask(side, check, certificate, sk_X509_value(chain, index + 1), &error, &answer);
    if (rv == APR_EAGAIN)
        error = X509_V_ERR_UNABLE_TO_GET_CRL;
    else if (rv != APR_SUCCESS)
        error = look_up(side, check, certificate, &list);
    if (error != X509_V_OK)
        explain(side, certificate, error, &answer, &list);
    return error == X509_V_OK;
}

bool zk_tls_revocation_check(zk_tls_side_t *side, X509_STORE_CTX *check)
{
    int authority = sk_X509_num(X509_STORE_CTX_get0_chain(check)) - 1;
    bool is_accepted = true;

    for (int i = 0; i < authority && is_accepted; i++)
        is_accepted = check_one(side, check, i);
    return is_accepted;
}
