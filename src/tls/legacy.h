/* legacy.h -- reads files with ciphers that OpenSSL 3 has only in its provider "legacy". */
#ifndef ZK_TLS_LEGACY_H
#define ZK_TLS_LEGACY_H

#include "tls/stores.h"

typedef apr_status_t zk_tls_decode_fn_t(zk_tls_content_t *content, const zk_tls_source_t *source);

/* Call DECODE with those ciphers at hand, and add the keys and certificates that it finds to CONTENT.  False if it
 * fails, or the provider is not installed. */
bool zk_tls_legacy_decode(zk_tls_content_t *content, const zk_tls_source_t *source,
                          zk_tls_decode_fn_t *decode);

#endif
