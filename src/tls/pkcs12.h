/* pkcs12.h -- decodes the format PKCS12. */
#ifndef ZK_TLS_PKCS12_H
#define ZK_TLS_PKCS12_H

#include "tls/stores.h"

/* Add all certificates of SOURCE to CONTENT, and its keys if they are wanted.  APR_EMISMATCH: the password is wrong.
 * After another failure OpenSSL has the error. */
apr_status_t zk_tls_pkcs12_read(zk_tls_content_t *content, const zk_tls_source_t *source);

#endif
