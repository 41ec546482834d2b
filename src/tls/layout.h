/* layout.h -- records how a store is encoded, which matters to Java but not to Paddock. */
#ifndef ZK_TLS_LAYOUT_H
#define ZK_TLS_LAYOUT_H

#include <apr_tables.h>
#include <openssl/x509.h>

/* How a certificate is stored: as that of a key, further up in a chain, or as a trusted entry. */
enum { ZK_TLS_ROLE_OWN = 1, ZK_TLS_ROLE_CHAIN = 2, ZK_TLS_ROLE_TRUSTED = 4 };

typedef struct zk_tls_layout {
    const char *format;             /* "PEM", "PKCS12" or "JKS" */
    const char *text;               /* PEM: the unchanged file */
    apr_array_header_t *algorithms; /* of int: the NIDs of ciphers, digests and unusual PKCS12 bags */
    apr_array_header_t *roles;      /* of int; PKCS12 and JKS: one for each certificate that was read */
} zk_tls_layout_t;

/* Record the role of the next certificate.  LAYOUT may be NULL. */
void zk_tls_layout_add_role(zk_tls_layout_t *layout, int role);

/* Record ALGORITHM and the algorithms in its parameters; NID_undef for NULL.  LAYOUT may be NULL. */
void zk_tls_layout_add_algorithm(zk_tls_layout_t *layout, const X509_ALGOR *algorithm);

#endif
