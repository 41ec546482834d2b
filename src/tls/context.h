/* context.h -- makes OpenSSL's context, which all connections share, of settings and the files they name. */
#ifndef ZK_TLS_CONTEXT_H
#define ZK_TLS_CONTEXT_H

#include <apr_tables.h>
#include <openssl/ssl.h>

#include "tls/tls.h"

/* Read the files of SETTINGS, which have to live as long as CONTEXT is used.  EXPIRES is when the first certificate of
 * our chain does, as zk_tls_expires.  Adds sentences to WARNINGS, whose pool is also scratch. */
apr_status_t zk_tls_context_create(SSL_CTX **context, int64_t *expires,
                                   const zk_tls_settings_t *settings, apr_array_header_t *warnings,
                                   zk_note_t *note);

/* TIME of a certificate in seconds since 1970; 0 if it is not valid. */
int64_t zk_tls_time_seconds(const ASN1_TIME *time);

#endif
