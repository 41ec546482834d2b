/* pkcs12.h -- decodes the format PKCS12. */
#ifndef ZK_TLS_PKCS12_H
#define ZK_TLS_PKCS12_H

#include "tls/stores.h"

/* Add all certificates of SOURCE to CONTENT, and its keys if they are wanted.  APR_EMISMATCH: the password is wrong.
 * After another failure OpenSSL has the error. */
apr_status_t zk_tls_pkcs12_read(zk_tls_content_t *content, const zk_tls_source_t *source);

/* True if SOURCE has the MAC of RFC 9579.  The usual MAC needs a key derivation that OpenSSL's FIPS provider lacks. */
bool zk_tls_pkcs12_has_pbmac1(const zk_tls_source_t *source);

#endif
