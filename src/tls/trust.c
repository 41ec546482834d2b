/* trust.c -- makes a context trust the certificates of a trust store, in the way that Java does.
 *
 * For Java such a certificate is a name and a key: its dates do not count, nor, where the other side shows that very
 * certificate (it is pinned), its usage or who has signed it.  Ensembles with self-signed certificates run for years on
 * that.  Hosts and the size of keys are checked all the same, and nothing is forgiven where the authorities of the
 * system are trusted too.
 *
 * Facts: the JDK's sun.security.validator.PKIXValidator and Validator; jdk.certpath.disabledAlgorithms. */
#include "tls/trust.h"

#include <string.h>
#include <apr_strings.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include "base/plat.h"
#include "tls/context.h"
#include "tls/library.h"
#include "tls/names.h"
#include "tls/roles.h"
#include "tls/stores.h"
#include "tls/strength.h"

enum {
    SETTINGS_INDEX = 0, /* of the data of a store: the one that OpenSSL leaves to the application */
    PRESENTED_MAX = 10, /* as in Java */
    WEAK_LEVEL = 1,     /* OpenSSL's for keys of 80 bits, such as RSA with 1,024 */
    STRONG_BITS = 112   /* those of its next level */
};

/* ---- what Java accepts and OpenSSL does not ---- */

static const zk_tls_settings_t *settings_of(const X509_STORE_CTX *check)
{
    return X509_STORE_get_ex_data(X509_STORE_CTX_get0_store(check), SETTINGS_INDEX);
}

static bool is_self_issued(const X509 *certificate)
{
    return X509_NAME_cmp(X509_get_subject_name(certificate), X509_get_issuer_name(certificate)) ==
           0;
}

static bool is_spelled_alike(const X509 *left, const X509 *right)
{
    const unsigned char *der[2];
    size_t size[2];

    return X509_NAME_get0_der(X509_get_subject_name(left), &der[0], &size[0]) == 1 &&
           X509_NAME_get0_der(X509_get_subject_name(right), &der[1], &size[1]) == 1 &&
           size[0] == size[1] && memcmp(der[0], der[1], size[0]) == 0;
}

static const ASN1_OCTET_STRING *hosts_of(const X509 *certificate)
{
    int index = X509_get_ext_by_NID(certificate, NID_subject_alt_name, -1);

    return index < 0 ? NULL : X509_EXTENSION_get_data(X509_get_ext(certificate, index));
}

/* Is SHOWN the self-signed certificate TRUSTED of the same name, signed again as by `keytool -selfcert`?  Whoever has
 * the key can do that, so it must not name other hosts, nor spell the name in another way. */
static bool is_renewal(const X509 *shown, const X509 *trusted)
{
    const ASN1_OCTET_STRING *hosts = hosts_of(shown);
    const ASN1_OCTET_STRING *former = hosts_of(trusted);

    return is_self_issued(shown) && is_self_issued(trusted) && is_spelled_alike(shown, trusted) &&
           X509_PUBKEY_eq(X509_get_X509_PUBKEY(shown), X509_get_X509_PUBKEY(trusted)) == 1 &&
           (hosts == NULL || former == NULL ? hosts == former
                                            : ASN1_OCTET_STRING_cmp(hosts, former) == 0);
}

/* Does the trust store have CERTIFICATE?  MAY_BE_RENEWED: or one that it is a renewal of. */
static bool is_in_store(X509_STORE_CTX *check, const X509 *certificate, bool may_be_renewed)
{
    STACK_OF(X509) *all = X509_STORE_CTX_get1_certs(check, X509_get_subject_name(certificate));
    bool is_found = false;

    for (int i = 0; i < sk_X509_num(all) && !is_found; i++)
        is_found = X509_cmp(sk_X509_value(all, i), certificate) == 0 ||
                   (may_be_renewed && is_renewal(certificate, sk_X509_value(all, i)));
    sk_X509_pop_free(all, X509_free);
    return is_found;
}

static bool is_forgiven(X509_STORE_CTX *check)
{
    const zk_tls_settings_t *settings = settings_of(check);
    X509 *certificate = X509_STORE_CTX_get_current_cert(check);
    int error = X509_STORE_CTX_get_error(check);
    int digest = NID_undef;

    if (error == X509_V_ERR_CA_MD_TOO_WEAK && settings->allows_weak &&
        X509_get_signature_info(certificate, &digest, NULL, NULL, NULL) == 1 && digest == NID_sha1)
        return true;
    if (settings->trusts_system)
        return false;
    switch (error) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
    case X509_V_ERR_CERT_NOT_YET_VALID:
        return is_in_store(check, certificate, false) ||
               is_in_store(check, X509_STORE_CTX_get0_cert(check), true);
    case X509_V_ERR_INVALID_PURPOSE:
    case X509_V_ERR_CA_MD_TOO_WEAK:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
        return is_in_store(check, X509_STORE_CTX_get0_cert(check), true);
    default:
        return false;
    }
}

/* OpenSSL asks after each fault whether to go on. */
static int judge(int is_right, X509_STORE_CTX *check)
{
    if (!is_right && !is_forgiven(check))
        return 0;
    X509_STORE_CTX_set_error(check, X509_V_OK);
    return 1;
}

/* The search for issuers can verify a signature for each pair of certificates, so it gets only the first ones. */
bool zk_tls_trust_verify(const SSL_CTX *context, X509_STORE_CTX *check)
{
    STACK_OF(X509) *presented = X509_STORE_CTX_get0_untrusted(check), *first = sk_X509_dup(presented);
    bool is_trusted;

    while (sk_X509_num(first) > PRESENTED_MAX)
        (void)sk_X509_pop(first);
    X509_STORE_CTX_set0_untrusted(check, first);
    X509_VERIFY_PARAM_set_auth_level(
        X509_STORE_CTX_get0_param(check),
        settings_of(check)->allows_weak ? WEAK_LEVEL : zk_tls_strength_level(context));
    is_trusted = X509_verify_cert(check) > 0;
    X509_STORE_CTX_set0_untrusted(check, presented);
    sk_X509_free(first);
    return is_trusted;
}

/* ---- the trust store ---- */

#if OPENSSL_VERSION_MAJOR >= 4
typedef const X509 checked_certificate_t;
#else
typedef X509 checked_certificate_t;
#endif

/* OpenSSL takes the first authority of the right name.  Where an old and a renewed one have the same name, the
 * signature tells which it is. */
static int is_issued_by(X509_STORE_CTX *check, checked_certificate_t *issued, checked_certificate_t *issuer)
{
    (void)check;
    if (X509_check_issued(issuer, issued) != X509_V_OK)
        return 0;
    if (X509_verify(issued, X509_get0_pubkey(issuer)) == 1)
        return 1;
    ERR_clear_error();
    return 0;
}

static void compare_authorities(SSL_CTX *context, const zk_tls_content_t *content)
{
    for (int i = 0; i < sk_X509_num(content->certificates); i++)
        for (int k = 0; k < i; k++)
            if (X509_subject_name_cmp(sk_X509_value(content->certificates, i),
                                      sk_X509_value(content->certificates, k)) == 0)
                X509_STORE_set_check_issued(SSL_CTX_get_cert_store(context), is_issued_by);
}

/* Clients are told all authorities or none: Java's show no certificate of one that is left out, and refuse a message
 * of more than 32 KiB. */
static void name_authorities(SSL_CTX *context, const zk_tls_content_t *content)
{
    int bytes = 0;

    for (int i = 0; i < sk_X509_num(content->certificates); i++)
        bytes +=
            2 + i2d_X509_NAME(X509_get_subject_name(sk_X509_value(content->certificates, i)), NULL);
    for (int i = 0; bytes <= ZK_TLS_NAMES_BYTES_MAX && i < sk_X509_num(content->certificates); i++)
        SSL_CTX_add_client_CA(context, sk_X509_value(content->certificates, i));
}

static bool is_weak(const X509 *certificate)
{
    const EVP_PKEY *key = X509_get0_pubkey(certificate);

    return key != NULL && EVP_PKEY_get_security_bits(key) < STRONG_BITS;
}

/* "'CN=a'" or "'CN=a' and 2 more", of the certificates that have FAULT; NULL: none has. */
static const char *name_those(const zk_tls_content_t *content, bool (*fault)(const X509 *),
                              apr_pool_t *pool)
{
    const char *first = NULL;
    int more = -1;

    for (int i = 0; i < sk_X509_num(content->certificates); i++) {
        const X509 *one = sk_X509_value(content->certificates, i);

        if (fault(one) && ++more == 0)
            first = zk_tls_name_text(X509_get_subject_name(one), pool);
    }
    if (first == NULL)
        return NULL;
    return more == 0 ? apr_psprintf(pool, "'%s'", first)
                     : apr_psprintf(pool, "'%s' and %d more", first, more);
}

static void warn(const zk_tls_content_t *content, const zk_tls_settings_t *settings, zk_tls_role_t role,
                 apr_array_header_t *warnings)
{
    const char *name = zk_tls_trust_name(settings, role), *path = zk_tls_trust_store(settings, role)->path;
    const char *expired = name_those(content, zk_tls_has_expired, warnings->pool);
    const char *weak = name_those(content, is_weak, warnings->pool);

    if (expired != NULL && !settings->trusts_system)
        APR_ARRAY_PUSH(warnings, const char *) = apr_psprintf(
            warnings->pool,
            "%s%s.location: '%s' has expired certificates (%s), which are trusted all the "
            "same, as in Java: replace or remove them",
            settings->prefix, name, path, expired);
    if (weak != NULL && !settings->allows_weak)
        APR_ARRAY_PUSH(warnings, const char *) = apr_psprintf(
            warnings->pool,
            "%s%s.location: '%s' has certificates with weak keys (%s), and who depends on "
            "them is refused: replace them, or set %sallowWeakCertificates=true",
            settings->prefix, name, path, weak, settings->prefix);
}

static apr_status_t load_file(SSL_CTX *context, const zk_tls_settings_t *settings, zk_tls_role_t role,
                              apr_array_header_t *warnings, zk_note_t *note)
{
    const char *name = apr_pstrcat(warnings->pool, settings->prefix, zk_tls_trust_name(settings, role), NULL);
    const zk_tls_store_t *file = zk_tls_trust_store(settings, role);
    X509_STORE *store = SSL_CTX_get_cert_store(context);
    zk_tls_content_t content;
    apr_status_t rv =
        zk_tls_store_read_trusted(&content, file, name, warnings->pool, note);

    if (rv == APR_SUCCESS && sk_X509_num(content.certificates) == 0)
        rv = zk_note(note, ZK_E_CONFIG, "%s.location: '%s' has no certificate in it", name, file->path);
    if (rv == APR_SUCCESS) {
        for (int i = 0; i < sk_X509_num(content.certificates); i++)
            X509_STORE_add_cert(store, sk_X509_value(content.certificates, i));
        for (int i = 0; i < sk_X509_CRL_num(content.lists); i++)
            X509_STORE_add_crl(store, sk_X509_CRL_value(content.lists, i));
        compare_authorities(context, &content);
        name_authorities(context, &content);
        warn(&content, settings, role, warnings);
    }
    zk_tls_content_free(&content);
    ERR_clear_error();
    return rv;
}

static void trust_system(void *context, const unsigned char *der, size_t size)
{
    X509 *authority = d2i_X509(NULL, &der, (long)size);

    if (authority != NULL)
        X509_STORE_add_cert(SSL_CTX_get_cert_store(context), authority);
    X509_free(authority);
}

apr_status_t zk_tls_trust_load(SSL_CTX *context, const zk_tls_settings_t *settings, zk_tls_role_t role,
                               apr_array_header_t *warnings, zk_note_t *note)
{
    X509_STORE *store = SSL_CTX_get_cert_store(context);

    ZK_ASSERT(X509_STORE_set_ex_data(store, SETTINGS_INDEX, (void *)(uintptr_t)settings) == 1);
    X509_STORE_set_verify_cb(store, judge);
    /* As in Java, each certificate of the trust store is trusted, not only those that issued themselves. */
    X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
    if (settings->trusts_system) {
        zk_tls_library_trust_files(context);
        plat_trusted_each(trust_system, context);
        ERR_clear_error();
    }
    if (zk_tls_trust_store(settings, role)->path != NULL)
        return load_file(context, settings, role, warnings, note);
    if (role == ZK_TLS_AS_SERVER && !settings->trusts_system && settings->client_auth != ZK_TLS_AUTH_NONE)
        return zk_note(note, ZK_E_CONFIG,
                       "%strustStore.location is not set, so that no certificate could be "
                       "accepted; name a file with the "
                       "certificates of the authorities to trust, or set %sclientAuth=none",
                       settings->prefix, settings->prefix);
    return APR_SUCCESS;
}

const X509 *zk_tls_trust_anchor(const SSL_CTX *context, const X509 *issuer)
{
    STACK_OF(X509) *all = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(context));
    const X509 *last = issuer;
    bool is_trusted = false;

    for (int i = 0; i < sk_X509_num(all); i++) {
        const X509 *trusted = sk_X509_value(all, i);

        if (X509_subject_name_cmp(trusted, issuer) != 0 ||
            X509_NAME_cmp(X509_get_issuer_name(trusted), X509_get_subject_name(trusted)) != 0 ||
            X509_PUBKEY_eq(X509_get_X509_PUBKEY(trusted), X509_get_X509_PUBKEY(issuer)) != 1)
            continue;
        is_trusted = true;
        if (ASN1_TIME_compare(X509_get0_notAfter(trusted), X509_get0_notAfter(last)) > 0)
            last = trusted;
    }
    sk_X509_pop_free(all, X509_free); /* the store keeps its own reference to LAST */
    return is_trusted ? last : NULL;
}
