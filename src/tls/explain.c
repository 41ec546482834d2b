/* explain.c -- finds the sentence that tells why a connection has failed, and what helps.
 *
 * In TLS the side that accepts is the server and the other one the client, also between two servers of an ensemble. */
#include "tls/explain.h"

#include <stdarg.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include "base/buffer.h"
#include "base/utf8.h"
#include "tls/names.h"
#include "tls/roles.h"
#include "tls/stores.h"

enum { SENTENCE_BYTES_MAX = 1000 };

static const char *prefix_of(const zk_tls_side_t *side)
{
    return side->tls->settings.prefix;
}

static zk_tls_role_t role_of(const zk_tls_side_t *side)
{
    return side->is_accepted ? ZK_TLS_AS_SERVER : ZK_TLS_AS_CLIENT;
}

static const char *trust_name_of(const zk_tls_side_t *side)
{
    return zk_tls_trust_name(&side->tls->settings, role_of(side));
}

/* A stranger's certificate may have names of any length. */
static void cut(zk_buffer_t *text)
{
    if (text->length <= SENTENCE_BYTES_MAX)
        return;
    text->length = zk_utf8_boundary(text->data, SENTENCE_BYTES_MAX);
    zk_buffer_append(text, "...", 3);
}

void zk_tls_explain(zk_tls_side_t *side, const char *format, ...)
{
    zk_buffer_t text = ZK_BUFFER_INIT;
    va_list arguments;

    if (side->failure != NULL)
        return;
    va_start(arguments, format);
    zk_buffer_vprintf(&text, format, arguments);
    va_end(arguments);
    cut(&text);
    zk_buffer_append(&text, "", 1);
    side->failure = (char *)text.data;
}

/* ---- errors of the handshake ---- */

/* The other side has sent the alert of REASON about certificates. */
static void explain_refused(zk_tls_side_t *side, const char *alert)
{
    if (side->is_accepted)
        zk_tls_explain(side,
                       "the client refuses our certificate (%s): its trust store needs the "
                       "authority that has issued it, and "
                       "the certificate the host name that the client connects to; or it has "
                       "expired, or lacks the usage serverAuth",
                       alert);
    else if (SSL_get_certificate(side->ssl) == NULL)
        zk_tls_explain(side,
                       "the server wants a certificate (%s), and %skeyStore.location is not set",
                       alert, prefix_of(side));
    else
        zk_tls_explain(side,
                       "the server refuses our certificate (%s): its trust store needs the "
                       "authority that has issued it, or it has expired, or lacks the usage "
                       "clientAuth; the server's log tells",
                       alert);
}

static void explain_no_cipher(zk_tls_side_t *side, const char *reason)
{
    if (side->is_accepted && SSL_get_certificate(side->ssl) == NULL)
        zk_tls_explain(side, "%skeyStore.location is not set, and a server needs a certificate",
                       prefix_of(side));
    else
        zk_tls_explain(side,
                       "the two sides have no cipher in common (%s): compare %sciphersuites, and "
                       "the kind of the server's key",
                       reason, prefix_of(side));
}

static void explain_version(zk_tls_side_t *side, const char *reason)
{
    zk_tls_explain(
        side,
        "the two sides have no version of TLS in common (%s): compare %senabledProtocols of both",
        reason, prefix_of(side));
}

static void explain_plain(zk_tls_side_t *side)
{
    if (side->is_accepted)
        zk_tls_explain(side, "the client does not speak TLS, which this port requires");
    else
        zk_tls_explain(side, "the server does not speak TLS at this port");
}

static void explain_end(zk_tls_side_t *side)
{
    if (side->is_accepted && BIO_number_read(SSL_get_rbio(side->ssl)) < SSL3_RT_HEADER_LENGTH)
        return; /* a probe that only connects, or tries a four-letter word */
    if (side->is_accepted)
        zk_tls_explain(side, "the client has ended the connection during the TLS handshake; it may "
                             "not trust our certificate");
    else
        zk_tls_explain(side, "the server has ended the connection during the TLS handshake; it may "
                             "not speak TLS at this port, "
                             "or its log tells why");
}

static void explain_reason(zk_tls_side_t *side, int number, const char *reason)
{
    const char *cause = side->tls->settings.client_auth_cause;

    switch (number) {
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
        zk_tls_explain(side,
                       "the client showed no certificate, and %s%s; a Java program "
                       "shows none that no authority in %s%s.location has issued",
                       cause != NULL ? "" : prefix_of(side),
                       cause != NULL ? cause : "clientAuth is need", prefix_of(side), trust_name_of(side));
        break;
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
    case SSL_R_TLSV1_ALERT_ACCESS_DENIED:
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
        explain_refused(side, reason);
        break;
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE:
        /* A server that has sent its certificate has found a cipher.  In TLS 1.2, it also sends this alert if our
         * certificate is missing. */
        if (!side->is_accepted && SSL_get0_peer_certificate(side->ssl) != NULL)
            explain_refused(side, reason);
        else
            explain_no_cipher(side, reason);
        break;
    case SSL_R_NO_SHARED_CIPHER:
    case SSL_R_NO_SUITABLE_SIGNATURE_ALGORITHM:
        explain_no_cipher(side, reason);
        break;
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_NO_PROTOCOLS_AVAILABLE:
    case SSL_R_VERSION_TOO_LOW:
    case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION:
        explain_version(side, reason);
        break;
    case SSL_R_HTTP_REQUEST:
    case SSL_R_HTTPS_PROXY_REQUEST:
    case SSL_R_WRONG_VERSION_NUMBER:
    case SSL_R_UNKNOWN_PROTOCOL:
    case SSL_R_RECORD_LENGTH_MISMATCH:
        explain_plain(side);
        break;
    default:
        zk_tls_explain(side, "TLS has failed: %s", reason);
    }
}

void zk_tls_explain_error(zk_tls_side_t *side)
{
    const char *words = "";
    unsigned long error = ERR_peek_error_data(&words, NULL);
    bool is_shaking = side->proof == NULL;
    const char *reason;

    if (ERR_GET_LIB(error) == ERR_LIB_USER) { /* of signer.c */
        zk_tls_explain(side, "%s%s.location: %s", prefix_of(side), zk_tls_key_name(&side->tls->settings, role_of(side)),
                       words);
        ERR_clear_error();
        return;
    }
    reason = zk_tls_library_error();
    if (error != 0 && ERR_GET_LIB(error) == ERR_LIB_SSL &&
        ERR_GET_REASON(error) != SSL_R_UNEXPECTED_EOF_WHILE_READING)
        explain_reason(side, ERR_GET_REASON(error), reason);
    else if (error != 0 && !side->is_eof)
        zk_tls_explain(side, "TLS has failed: %s", reason);
    else if (is_shaking)
        explain_end(side);
}

/* ---- refused certificates ---- */

static void explain_host(zk_tls_side_t *side, const X509 *certificate, apr_pool_t *pool)
{
    if (side->is_accepted)
        zk_tls_explain(side,
                       "the certificate '%s' is for %s, and not for the client's address; "
                       "%sclientHostnameVerification checks that",
                       zk_tls_name_text(X509_get_subject_name(certificate), pool),
                       zk_tls_names_line(certificate, pool), prefix_of(side));
    else
        zk_tls_explain(
            side,
            "the server's certificate '%s' is for %s, and not for the host that we connect to; "
            "%shostnameVerification checks that",
            zk_tls_name_text(X509_get_subject_name(certificate), pool),
            zk_tls_names_line(certificate, pool), prefix_of(side));
}

/* OpenSSL requires the usage of every certificate in the chain.  SUBJECT is that of the one that lacks it. */
static void explain_usage(zk_tls_side_t *side, X509_STORE_CTX *check, const char *subject)
{
    const char *who = side->is_accepted ? "client" : "server";
    const uint32_t usages = X509_get_extended_key_usage(X509_STORE_CTX_get_current_cert(check));
    const char *why = "its key usage or Netscape certificate type forbids that";

    if ((usages & (side->is_accepted ? XKU_SSL_CLIENT : XKU_SSL_SERVER)) == 0)
        why = side->is_accepted ? "its extended key usage lacks clientAuth" : "its extended key usage lacks serverAuth";
    if (X509_STORE_CTX_get_error_depth(check) > 0)
        zk_tls_explain(side, "the CA '%s' may not issue the certificate of a %s: %s", subject, who, why);
    else
        zk_tls_explain(side, "the %s's certificate '%s' may not be used by a %s: %s", who, subject, who, why);
}

void zk_tls_explain_refusal(zk_tls_side_t *side, X509_STORE_CTX *check)
{
    int error = X509_STORE_CTX_get_error(check);
    const X509 *certificate = X509_STORE_CTX_get_current_cert(check);
    const char *who = side->is_accepted ? "client" : "server";
    const char *text = X509_verify_cert_error_string(error);
    const char *subject;
    apr_pool_t *pool;

    if (certificate == NULL)
        certificate = X509_STORE_CTX_get0_cert(check);
    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL) == APR_SUCCESS);
    subject = zk_tls_name_text(X509_get_subject_name(certificate), pool);
    switch (error) {
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
        explain_host(side, certificate, pool);
        break;
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_CERT_UNTRUSTED:
        zk_tls_explain(side,
                       "the %s's certificate '%s' was issued by '%s', which %s%s.location "
                       "does not have",
                       who, subject, zk_tls_name_text(X509_get_issuer_name(certificate), pool),
                       prefix_of(side), trust_name_of(side));
        break;
    case X509_V_ERR_EE_KEY_TOO_SMALL:
    case X509_V_ERR_CA_KEY_TOO_SMALL:
    case X509_V_ERR_CA_MD_TOO_WEAK:
        zk_tls_explain(
            side,
            "the %s's certificate '%s' is weak (%s): replace it; %sallowWeakCertificates=true "
            "accepts RSA from 1,024 bits on, and SHA-1",
            who, subject, text, prefix_of(side));
        break;
    case X509_V_ERR_INVALID_PURPOSE:
        explain_usage(side, check, subject);
        break;
    default:
        zk_tls_explain(side, "the %s's certificate is refused: '%s': %s", who, subject, text);
    }
    apr_pool_destroy(pool);
}
