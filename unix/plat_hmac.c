/* plat_hmac.c -- computes HMAC-SHA-256 and PBKDF2 on POSIX systems, with OpenSSL. */
#include "base/plat_hmac.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

bool plat_hmac(uint8_t out[PLAT_HMAC_BYTES], const uint8_t key[PLAT_HMAC_BYTES], zk_str_t text)
{
    return HMAC(EVP_sha256(), key, PLAT_HMAC_BYTES, (const uint8_t *)text.data, zk_str_size(text),
                out, NULL) != NULL;
}

bool plat_pbkdf2(uint8_t out[PLAT_HMAC_BYTES], const char *password, zk_str_t salt,
                 int32_t iterations)
{
    return PKCS5_PBKDF2_HMAC(password, -1, (const uint8_t *)salt.data, salt.length, iterations,
                             EVP_sha256(), PLAT_HMAC_BYTES, out) == 1;
}
