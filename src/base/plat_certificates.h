/* plat_certificates.h -- reads the stores of certificates that the system keeps, and signs with their keys.
 *
 * Only Windows has such stores.  A key never leaves the system. */
#ifndef ZK_BASE_PLAT_CERTIFICATES_H
#define ZK_BASE_PLAT_CERTIFICATES_H

#include "base/bytes.h"
#include "base/plat.h"

typedef struct plat_store {
    const char *name; /* "MY": own certificates; "CA": intermediate authorities; "ROOT" */
    bool is_machines; /* else that of the account which runs the process */
} plat_store_t;

bool plat_has_stores(void);

/* Call FN(BATON) for each certificate of STORE; one that cannot be opened has none. */
void plat_store_each(plat_store_t store, plat_trusted_fn_t *fn, void *baton);

/* The same without those that the system distrusts, or has limited to other purposes than TLS. */
void plat_store_each_trusted(plat_store_t store, plat_trusted_fn_t *fn, void *baton);

typedef struct plat_key plat_key_t;

typedef enum plat_signature {
    PLAT_SIGNATURE_PKCS1,
    PLAT_SIGNATURE_PSS,  /* with a salt as long as the digest */
    PLAT_SIGNATURE_ECDSA /* r and s, each as long as the key */
} plat_signature_t;

/* Open the key of CERTIFICATE, which STORE has, in DER.  Never asks the user.  ZK_E_NOT_FOUND: STORE does not
 * have it; else NOTE says what helps. */
apr_status_t plat_key_open(plat_key_t **key, plat_store_t store, zk_str_t certificate,
                           zk_note_t *note);

/* Sign DIGEST, one of SHA-1 or SHA-2, into SIGNATURE, which has room for *SIZE bytes and then has *SIZE.  Safe from any
 * thread. */
apr_status_t plat_key_sign(plat_key_t *key, plat_signature_t kind, zk_str_t digest,
                           uint8_t *signature, size_t *size, zk_note_t *note);

void plat_key_close(plat_key_t *key);

#endif
