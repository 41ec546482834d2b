/* openssl.c -- computes digests, HMAC-SHA-256 and PBKDF2 with OpenSSL. */
#include "base/openssl.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/plat.h"
#include "base/status.h"

void zk_openssl_start(void)
{
    /* The first choice holds for the process.  If this fails, so does the next function, and is reported. */
    if (!plat_openssl_folder_is_safe())
        (void)OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
}

/* NULL where libcrypto does not have KIND. */
static const EVP_MD *digest_method(plat_digest_kind_t kind)
{
    switch (kind) {
    case PLAT_DIGEST_MD5:
        return EVP_md5();
    case PLAT_DIGEST_SHA1:
        return EVP_sha1();
    case PLAT_DIGEST_SHA256:
        return EVP_sha256();
    case PLAT_DIGEST_SHA384:
        return EVP_sha384();
    case PLAT_DIGEST_SHA512:
        return EVP_sha512();
    case PLAT_DIGEST_SHA224:
        return EVP_sha224();
    case PLAT_DIGEST_SHA512_224:
        return EVP_get_digestbyname("SHA512-224");
    case PLAT_DIGEST_SHA512_256:
        return EVP_get_digestbyname("SHA512-256");
    case PLAT_DIGEST_SHA3_224:
        return EVP_get_digestbyname("SHA3-224");
    case PLAT_DIGEST_SHA3_256:
        return EVP_get_digestbyname("SHA3-256");
    case PLAT_DIGEST_SHA3_384:
        return EVP_get_digestbyname("SHA3-384");
    case PLAT_DIGEST_SHA3_512:
        return EVP_get_digestbyname("SHA3-512");
    case PLAT_DIGEST_KINDS:
        break;
    }
    return NULL;
}

apr_status_t plat_digest_kind(plat_digest_kind_t kind, const void *data, size_t length,
                              uint8_t out[PLAT_DIGEST_BYTES_MAX], size_t *out_length)
{
    const EVP_MD *method;
    unsigned written = 0;

    ZK_ASSERT((unsigned)kind < PLAT_DIGEST_KINDS);
    zk_openssl_start();
    method = digest_method(kind);
    /* A host in FIPS mode refuses MD5: this is reported as a failure of the system. */
    if (method == NULL ||
        EVP_Digest(length > 0 ? data : "", length, out, &written, method, NULL) != 1)
        return APR_ENOTIMPL;
    ZK_ASSERT(written <= PLAT_DIGEST_BYTES_MAX);
    *out_length = written;
    return APR_SUCCESS;
}

bool zk_hmac(uint8_t out[ZK_HMAC_BYTES], const uint8_t key[ZK_HMAC_BYTES], zk_str_t text)
{
    zk_openssl_start();
    return HMAC(EVP_sha256(), key, ZK_HMAC_BYTES, (const uint8_t *)text.data, zk_str_size(text),
                out, NULL) != NULL;
}

bool zk_pbkdf2(uint8_t out[ZK_HMAC_BYTES], const char *password, zk_str_t salt, int32_t iterations)
{
    zk_openssl_start();
    return PKCS5_PBKDF2_HMAC(password, -1, (const uint8_t *)salt.data, salt.length, iterations,
                             EVP_sha256(), ZK_HMAC_BYTES, out) == 1;
}
