/* rules.h -- sets which versions of TLS and which ciphers a context uses, by Java's names. */
#ifndef ZK_TLS_RULES_H
#define ZK_TLS_RULES_H

#include <apr_tables.h>
#include <openssl/ssl.h>

#include "tls/tls.h"

/* Apply protocol, protocols and ciphersuites of SETTINGS to CONTEXT.  What they name and cannot be used is left out,
 * with a sentence in WARNINGS, as long as something remains. */
apr_status_t zk_tls_rules_apply(SSL_CTX *context, const zk_tls_settings_t *settings,
                                apr_array_header_t *warnings, zk_note_t *note);

#endif
