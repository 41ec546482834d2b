/* stores.h -- reads the files that hold keys and certificates: PEM, PKCS12 and JKS. */
#ifndef ZK_TLS_STORES_H
#define ZK_TLS_STORES_H

#include <apr_pools.h>
#include <openssl/x509.h>

#include "tls/layout.h"
#include "tls/tls.h"

#define ZK_TLS_FILE_BYTES_MAX (16 << 20) /* of one such file */

typedef struct zk_tls_content {
    EVP_PKEY **keys; /* in the order of the file; of a PEM file the first one only */
    int keys_count;
    STACK_OF(X509) * certificates; /* in the order of the file */
    STACK_OF(X509_CRL) * lists;    /* of revoked certificates, which only PEM files have */
} zk_tls_content_t;

/* A file that is being read, for the decoders of the formats. */
typedef struct zk_tls_source {
    const zk_tls_store_t *store;
    const char *name;         /* as in zk_tls_store_read */
    const char *password;     /* NULL: none */
    const char *password_key; /* of the configuration, which has given it */
    bool wants_keys;
    const unsigned char *bytes;
    size_t size;
    zk_tls_layout_t *layout; /* filled by the decoders; may be NULL */
} zk_tls_source_t;

/* Read STORE, which has a path.  NAME is what its keys of the configuration begin with, such as
 * "ssl.keyStore"; messages name them.  CONTENT is to be freed, also after a failure. */
apr_status_t zk_tls_store_read(zk_tls_content_t *content, const zk_tls_store_t *store,
                               const char *name, apr_pool_t *scratch, zk_note_t *note);

/* The same for a trust store: private keys in it are not opened. */
apr_status_t zk_tls_store_read_trusted(zk_tls_content_t *content, const zk_tls_store_t *store,
                                       const char *name, apr_pool_t *scratch, zk_note_t *note);

/* The same for SOURCE, of which the caller sets store, name, wants_keys and layout. */
apr_status_t zk_tls_source_read(zk_tls_content_t *content, zk_tls_source_t *source, apr_pool_t *scratch,
                                zk_note_t *note);

/* Read the file PATH, of at most SIZE_MAX bytes, into POOL; a NUL follows its *SIZE BYTES. */
apr_status_t zk_tls_file_read(const unsigned char **bytes, size_t *size, const char *path,
                              size_t size_max, apr_pool_t *pool);

void zk_tls_content_init(zk_tls_content_t *content);
void zk_tls_content_add_key(zk_tls_content_t *content,
                            EVP_PKEY *key); /* which then belongs to it */
void zk_tls_content_free(zk_tls_content_t *content);

/* What OpenSSL's oldest error says; empties its queue. */
const char *zk_tls_library_error(void);

#endif
