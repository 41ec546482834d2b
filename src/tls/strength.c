/* strength.c -- decides which keys and signatures of certificates are too weak, with every build of OpenSSL.
 *
 * OpenSSL's default security level is 1 or 2, depending on its version and build options.  Version 3.0 checks the
 * signatures of a program's own certificates, and 3.5.9 and 3.6.4 do not.  So we set the minimum, and check our own
 * certificates here.  As in the verification of a peer, the signature on a trust anchor does not count. */
#include "tls/strength.h"

#include <openssl/x509v3.h>

enum { LEVEL_MIN = 2, LEVEL_MAX = 5 };

/* The bits of security that each level requires; see SSL_CTX_set_security_level(3). */
static const int level_bits[LEVEL_MAX + 1] = {0, 80, 112, 128, 192, 256};

int zk_tls_strength_level(const SSL_CTX *context)
{
    int level = SSL_CTX_get_security_level(context);

    return level < LEVEL_MIN ? LEVEL_MIN : level > LEVEL_MAX ? LEVEL_MAX : level;
}

/* True if CERTIFICATE is self-signed or in the trust store.  An issuer may be a cross-signed copy of a trusted one. */
static bool is_anchor(const SSL_CTX *context, X509 *certificate, bool is_issuer)
{
    STACK_OF(X509) *all = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(context));
    bool is_trusted = false;

    for (int i = 0; !is_trusted && i < sk_X509_num(all); i++) {
        const X509 *trusted = sk_X509_value(all, i);

        if (X509_subject_name_cmp(trusted, certificate) != 0)
            continue;
        is_trusted = is_issuer ? X509_PUBKEY_eq(X509_get_X509_PUBKEY(trusted), X509_get_X509_PUBKEY(certificate)) == 1
                               : X509_cmp(trusted, certificate) == 0;
    }
    sk_X509_pop_free(all, X509_free);
    return is_trusted || (X509_get_extension_flags(certificate) & EXFLAG_SS) != 0;
}

const char *zk_tls_strength_check(const SSL_CTX *context, X509 *own, const STACK_OF(X509) * chain)
{
    int bits_min = level_bits[zk_tls_strength_level(context)];
    bool is_anchored = false;

    for (int depth = 0; depth <= sk_X509_num(chain); depth++) {
        X509 *one = depth == 0 ? own : sk_X509_value(chain, depth - 1);
        const EVP_PKEY *key = X509_get0_pubkey(one);
        int bits = 0;

        if (key == NULL || EVP_PKEY_get_security_bits(key) < bits_min)
            return depth == 0 ? "ee key too small" : "ca key too small"; /* OpenSSL's messages */
        is_anchored = is_anchored || is_anchor(context, one, depth > 0);
        if (!is_anchored && (X509_get_signature_info(one, NULL, NULL, &bits, NULL) != 1 || bits < bits_min))
            return "ca md too weak";
    }
    return NULL;
}

/* The context still has OpenSSL's callback, which decides everything else. */
static int is_allowed(const SSL *ssl, const SSL_CTX *context, int operation, int bits, int nid, void *other,
                      void *baton)
{
    return operation == SSL_SECOP_CA_MD ||
           SSL_CTX_get_security_callback(SSL_get_SSL_CTX(ssl))(ssl, context, operation, bits, nid, other, baton);
}

void zk_tls_strength_install(SSL *ssl)
{
    SSL_set_security_callback(ssl, is_allowed);
}
