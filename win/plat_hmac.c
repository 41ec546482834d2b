/* plat_hmac.c -- computes HMAC-SHA-256 and PBKDF2 on Windows, with CNG. */
#include "plat_win.h"

#include "base/plat_hmac.h"

#include <bcrypt.h>

/* NULL: the system refuses. */
static BCRYPT_ALG_HANDLE open_provider(void)
{
    BCRYPT_ALG_HANDLE provider = NULL;
    NTSTATUS status = BCryptOpenAlgorithmProvider(&provider, BCRYPT_SHA256_ALGORITHM, NULL,
                                                  BCRYPT_ALG_HANDLE_HMAC_FLAG);

    return status >= 0 ? provider : NULL;
}

bool plat_hmac(uint8_t out[PLAT_HMAC_BYTES], const uint8_t key[PLAT_HMAC_BYTES], zk_str_t text)
{
    BCRYPT_ALG_HANDLE provider = open_provider();
    BCRYPT_HASH_HANDLE hash = NULL;
    bool is_done;

    if (provider == NULL)
        return false;
    is_done = BCryptCreateHash(provider, &hash, NULL, 0, (PUCHAR)(uintptr_t)key, PLAT_HMAC_BYTES,
                               0) >= 0 &&
              BCryptHashData(hash, (PUCHAR)(uintptr_t)text.data, (ULONG)text.length, 0) >= 0 &&
              BCryptFinishHash(hash, out, PLAT_HMAC_BYTES, 0) >= 0;
    if (hash != NULL)
        BCryptDestroyHash(hash);
    BCryptCloseAlgorithmProvider(provider, 0);
    return is_done;
}

bool plat_pbkdf2(uint8_t out[PLAT_HMAC_BYTES], const char *password, zk_str_t salt,
                 int32_t iterations)
{
    BCRYPT_ALG_HANDLE provider = open_provider();
    NTSTATUS status;

    if (provider == NULL)
        return false;
    status = BCryptDeriveKeyPBKDF2(provider, (PUCHAR)(uintptr_t)password, (ULONG)strlen(password),
                                   (PUCHAR)(uintptr_t)salt.data, (ULONG)salt.length,
                                   (ULONGLONG)iterations, out, PLAT_HMAC_BYTES, 0);
    BCryptCloseAlgorithmProvider(provider, 0);
    return status >= 0;
}
