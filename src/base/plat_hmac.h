/* plat_hmac.h -- computes HMAC-SHA-256, and keys of passwords with it, by the system's library. */
#ifndef ZK_BASE_PLAT_HMAC_H
#define ZK_BASE_PLAT_HMAC_H

#include "base/bytes.h"

enum { PLAT_HMAC_BYTES = 32 };

/* The HMAC of TEXT with KEY (RFC 2104).  Both functions are safe from any thread; false: the library refuses. */
bool plat_hmac(uint8_t out[PLAT_HMAC_BYTES], const uint8_t key[PLAT_HMAC_BYTES], zk_str_t text);

/* The key that PBKDF2 (RFC 8018) makes of PASSWORD and SALT in ITERATIONS, at least 1. */
bool plat_pbkdf2(uint8_t out[PLAT_HMAC_BYTES], const char *password, zk_str_t salt,
                 int32_t iterations);

#endif
