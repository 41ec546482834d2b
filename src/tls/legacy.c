/* legacy.c -- reads files with ciphers that OpenSSL 3 has only in its provider "legacy".
 *
 * Java wrote PKCS12 with RC2 until version 11.0.11, and reads PEM keys with DES and RC4.  The provider is loaded into a
 * library context of its own, which this thread uses for the one file, so that nothing else can use its ciphers; what
 * was read is encoded again to leave that context. */
#include "tls/legacy.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/provider.h>

#include "tls/library.h"

static void move_key(zk_tls_content_t *content, const EVP_PKEY *key)
{
    PKCS8_PRIV_KEY_INFO *info = EVP_PKEY2PKCS8(key);
    EVP_PKEY *moved = info != NULL ? EVP_PKCS82PKEY(info) : NULL;

    if (moved != NULL)
        zk_tls_content_add_key(content, moved);
    PKCS8_PRIV_KEY_INFO_free(info);
}

static void move_certificate(zk_tls_content_t *content, const X509 *certificate)
{
    unsigned char *der = NULL;
    int size = i2d_X509(certificate, &der);
    const unsigned char *at = der;
    X509 *moved = size > 0 ? d2i_X509(NULL, &at, size) : NULL;

    if (moved != NULL)
        sk_X509_push(content->certificates, moved);
    OPENSSL_free(der);
}

static bool decode_in(OSSL_LIB_CTX *context, zk_tls_content_t *content,
                      const zk_tls_source_t *source, zk_tls_decode_fn_t *decode)
{
    OSSL_LIB_CTX *former = OSSL_LIB_CTX_set0_default(context);
    zk_tls_content_t found;
    bool is_read;

    zk_tls_content_init(&found);
    is_read = decode(&found, source) == APR_SUCCESS;
    OSSL_LIB_CTX_set0_default(former);
    for (int i = 0; is_read && i < found.keys_count; i++)
        move_key(content, found.keys[i]);
    for (int i = 0; is_read && i < sk_X509_num(found.certificates); i++)
        move_certificate(content, sk_X509_value(found.certificates, i));
    zk_tls_content_free(&found);
    return is_read;
}

apr_status_t zk_tls_legacy_decode(zk_tls_content_t *content, const zk_tls_source_t *source,
                                  zk_tls_decode_fn_t *decode)
{
    OSSL_LIB_CTX *context;
    OSSL_PROVIDER *legacy;
    OSSL_PROVIDER *usual;
    apr_status_t rv = APR_ENOTIMPL;

    if (EVP_default_properties_is_fips_enabled(NULL)) /* a context of our own would bypass the host's policy */
        return rv;
    context = OSSL_LIB_CTX_new();
    legacy = zk_tls_library_load_provider(context, "legacy");
    usual = OSSL_PROVIDER_load(context, "default");
    if (legacy != NULL && usual != NULL)
        rv = decode_in(context, content, source, decode) ? APR_SUCCESS : ZK_E_MALFORMED;
    if (legacy != NULL)
        OSSL_PROVIDER_unload(legacy);
    if (usual != NULL)
        OSSL_PROVIDER_unload(usual);
    OSSL_LIB_CTX_free(context);
    ERR_clear_error();
    return rv;
}
