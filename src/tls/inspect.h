/* inspect.h -- describes the certificates that a configuration names, and tells which of them peers refuse. */
#ifndef ZK_TLS_INSPECT_H
#define ZK_TLS_INSPECT_H

#include <apr_tables.h>

#include "tls/tls.h"

typedef struct zk_tls_description {
    const char *subject, *issuer;
    const char *hosts;        /* whom it is for, in one line */
    int64_t starts_s, ends_s; /* seconds since 1970 */
    zk_proof_t *proof;        /* for zk_proof_is_for; lives as long as the pool */
} zk_tls_description_t;

typedef struct zk_tls_report {
    apr_array_header_t
        *own; /* of zk_tls_description_t: the certificate that is shown, and those above it */
    apr_array_header_t *trusted; /* the same of the trust store */
    apr_array_header_t *client_own, *server_trusted; /* the same of the stores for one role; empty: not set */
    /* Why a peer with the same trust stores would refuse our certificate, as that of a server and of a client; NULL:
     * it accepts it. */
    const char *server_refusal, *client_refusal;
    const apr_array_header_t
        *warnings; /* of const char *: what is unwise or left out, each with its key */
} zk_tls_report_t;

/* Describe the present certificates of TLS in POOL.  The warnings live as long as TLS. */
void zk_tls_describe(zk_tls_report_t *report, const zk_tls_t *tls, apr_pool_t *pool);

/* Describe in POOL what SETTINGS name.  Fails as zk_tls_create does. */
apr_status_t zk_tls_inspect(zk_tls_report_t *report, const zk_tls_settings_t *settings,
                            apr_pool_t *pool, zk_note_t *note);

/* Returns why peers would reject the certificates of REPORT, in POOL; NULL if they would not. */
typedef const char *zk_tls_judge_t(const void *baton, const zk_tls_report_t *report, apr_pool_t *pool);

/* Keep a certificate that passes JUDGE instead of a new one that does not: zk_tls_check and zk_tls_reload then fail
 * with ZK_E_TLS.  Call it before another thread uses TLS. */
void zk_tls_set_judge(zk_tls_t *tls, zk_tls_judge_t *judge, const void *baton);

/* Could the files of TLS be loaded now?  They are read if they have changed or were unusable, but they are not applied.
 * For the thread that calls zk_tls_reload.  Fails as zk_tls_create does. */
apr_status_t zk_tls_check(zk_tls_t *tls, zk_note_t *note);

/* Does STORE, which has a path, name a store of Windows (system_store.h) instead of a file? */
bool zk_tls_is_system_store(const zk_tls_store_t *store);

typedef struct zk_tls_expiry {
    const char *store; /* its name in the settings, after the prefix: "keyStore" or "client.keyStore" */
    int64_t expires_s; /* as zk_tls_expires */
    bool is_system;    /* it is a store of Windows, which is not read again */
} zk_tls_expiry_t;

/* The expiry of ROLE's certificate.  EXPIRES_S is 0 if TLS is NULL or has none, and for a client that shares the
 * server's key store, so that a loop over the roles reports each store once. */
zk_tls_expiry_t zk_tls_expiry(const zk_tls_t *tls, zk_tls_role_t role);

#endif
