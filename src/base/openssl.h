/* openssl.h -- starts OpenSSL, and computes HMAC-SHA-256 and PBKDF2 with it. */
#ifndef ZK_BASE_OPENSSL_H
#define ZK_BASE_OPENSSL_H

#include "base/bytes.h"

enum { ZK_HMAC_BYTES = 32 };

/* The HMAC of TEXT with KEY (RFC 2104).  Both functions are safe from any thread; false: the library refuses. */
bool zk_hmac(uint8_t out[ZK_HMAC_BYTES], const uint8_t key[ZK_HMAC_BYTES], zk_str_t text);

/* The key that PBKDF2 (RFC 8018) makes of PASSWORD and SALT in ITERATIONS, at least 1. */
bool zk_pbkdf2(uint8_t out[ZK_HMAC_BYTES], const char *password, zk_str_t salt, int32_t iterations);

/* Call this before the first function of OpenSSL, which would load a configuration and the modules that it names.
 * Any thread may, and again. */
void zk_openssl_start(void);

#endif
