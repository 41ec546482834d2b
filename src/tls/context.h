/* context.h -- makes OpenSSL's contexts, which all connections share, of settings and the files they name. */
#ifndef ZK_TLS_CONTEXT_H
#define ZK_TLS_CONTEXT_H

#include <apr_tables.h>
#include <openssl/ssl.h>

#include "tls/tls.h"

/* The context of each role.  Without a store for one role, both are the same object. */
typedef struct zk_tls_contexts {
    SSL_CTX *of[ZK_TLS_ROLES];
    int64_t expires_s[ZK_TLS_ROLES]; /* as zk_tls_expires; 0 for a client that shares the context */
} zk_tls_contexts_t;

/* Read the files of SETTINGS, which must outlive CONTEXTS.  WARNINGS receives sentences (const char *), and its pool
 * serves as scratch memory.  After a failure, CONTEXTS is empty. */
apr_status_t zk_tls_contexts_create(zk_tls_contexts_t *contexts, const zk_tls_settings_t *settings,
                                    apr_array_header_t *warnings, zk_note_t *note);

/* Release CONTEXTS, which may be empty, and leave it empty. */
void zk_tls_contexts_free(zk_tls_contexts_t *contexts);

/* TIME of a certificate in seconds since 1970; 0 if it is not valid. */
int64_t zk_tls_time_seconds(const ASN1_TIME *time);

/* Has the validity of CERTIFICATE ended? */
bool zk_tls_has_expired(const X509 *certificate);

#endif
