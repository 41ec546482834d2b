/* legacy.h -- reads files with ciphers that OpenSSL 3 has only in its provider "legacy". */
#ifndef ZK_TLS_LEGACY_H
#define ZK_TLS_LEGACY_H

#include "tls/stores.h"

typedef apr_status_t zk_tls_decode_fn_t(zk_tls_content_t *content, const zk_tls_source_t *source);

/* Call DECODE with those ciphers at hand, and add the keys and certificates that it finds to CONTENT.  Returns
 * APR_ENOTIMPL if the provider is not available or OpenSSL is in FIPS mode, and ZK_E_MALFORMED if DECODE fails. */
apr_status_t zk_tls_legacy_decode(zk_tls_content_t *content, const zk_tls_source_t *source,
                                  zk_tls_decode_fn_t *decode);

#endif
