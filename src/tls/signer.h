/* signer.h -- gives OpenSSL a private key that it cannot read: another party signs with it. */
#ifndef ZK_TLS_SIGNER_H
#define ZK_TLS_SIGNER_H

#include <openssl/evp.h>

#include "base/plat_certificates.h"

/* A key, and the functions of plat_certificates.h for it. */
typedef struct zk_tls_signer {
    plat_key_t *key;
    apr_status_t (*sign)(plat_key_t *key, plat_signature_t kind, zk_str_t digest,
                         uint8_t *signature, size_t *size, zk_note_t *note);
    void (*close)(plat_key_t *key);
} zk_tls_signer_t;

/* Make the private *KEY for PUBLIC_KEY, of RSA or EC, and check by one signature that SIGNER has it.  *KEY can sign as
 * TLS does, and cannot decrypt.  SIGNER is closed with it, or at once after a failure. */
apr_status_t zk_tls_signer_key(EVP_PKEY **key, EVP_PKEY *public_key, zk_tls_signer_t signer,
                               zk_note_t *note);

#endif
