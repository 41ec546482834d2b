/* trust.h -- makes a context trust the certificates of a trust store, in the way that Java does. */
#ifndef ZK_TLS_TRUST_H
#define ZK_TLS_TRUST_H

#include <apr_tables.h>
#include <openssl/ssl.h>

#include "tls/tls.h"

#define ZK_TLS_NAMES_BYTES_MAX 24000 /* of the authorities that a client is told */

/* Let CONTEXT trust what SETTINGS name, which have to live as long as it is used.  Adds to WARNINGS, whose pool is
 * also scratch. */
apr_status_t zk_tls_trust_load(SSL_CTX *context, const zk_tls_settings_t *settings, zk_tls_role_t role,
                               apr_array_header_t *warnings, zk_note_t *note);

/* NULL unless CONTEXT trusts a root with the name and key of ISSUER, which may be a cross-signed copy.
 * Otherwise the copy that expires last.  A verification stops there, so the certificates above it do not matter. */
const X509 *zk_tls_trust_anchor(const SSL_CTX *context, const X509 *issuer);

/* X509_verify_cert for CHECK, which has the store of CONTEXT, with the strength of keys that CONTEXT asks for. */
bool zk_tls_trust_verify(const SSL_CTX *context, X509_STORE_CTX *check);

#endif
