/* library.h -- keeps OpenSSL from files that other users may write. */
#ifndef ZK_TLS_LIBRARY_H
#define ZK_TLS_LIBRARY_H

#include <openssl/ssl.h>

/* Let CONTEXT trust the authorities of SSL_CERT_FILE and SSL_CERT_DIR, or else those in OpenSSL's own folder if that
 * is safe. */
void zk_tls_library_trust_files(SSL_CTX *context);

/* Load the provider NAME into CONTEXT; NULL if it is not available.  Unless it is built in, it comes from
 * OPENSSL_MODULES, or else from OpenSSL's own directory if that is safe. */
OSSL_PROVIDER *zk_tls_library_load_provider(OSSL_LIB_CTX *context, const char *name);

#endif
