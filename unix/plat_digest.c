/* plat_digest.c -- makes random bytes and digests on POSIX systems. */
#include "base/plat.h"

#include <errno.h>
#include <unistd.h>
#if defined(__linux__) || defined(__APPLE__)
#include <sys/random.h>
#endif

#include <openssl/evp.h>

#include "base/status.h"

apr_status_t plat_random_bytes(void *bytes, size_t length)
{
    uint8_t *at = bytes;

#ifdef __linux__
    while (length > 0) {
        ssize_t got = getrandom(at, length, 0);

        if (got < 0 && errno == EINTR)
            continue;
        if (got < 0)
            return errno;
        at += got;
        length -= (size_t)got;
    }
#else
    while (length > 0) {
        size_t part = length < 256 ? length : 256; /* getentropy's limit */

        if (getentropy(at, part) != 0)
            return errno;
        at += part;
        length -= part;
    }
#endif
    return APR_SUCCESS;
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
    const EVP_MD *method = digest_method(kind);
    unsigned written = 0;

    ZK_ASSERT((unsigned)kind < PLAT_DIGEST_KINDS);
    /* A host in FIPS mode refuses MD5: this is reported as a failure of the system. */
    if (method == NULL ||
        EVP_Digest(length > 0 ? data : "", length, out, &written, method, NULL) != 1)
        return APR_ENOTIMPL;
    ZK_ASSERT(written <= PLAT_DIGEST_BYTES_MAX);
    *out_length = written;
    return APR_SUCCESS;
}
