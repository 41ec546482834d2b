/* published.h -- fetches what authorities publish about revoked certificates, on a thread of its own, and keeps it.
 *
 * That is lists (CRLs), and answers about a single certificate (OCSP).  Handshakes never wait for either.  The first
 * certificate that needs one is refused, and it is there when its owner tries again. */
#ifndef ZK_TLS_PUBLISHED_H
#define ZK_TLS_PUBLISHED_H

#include <openssl/ocsp.h>
#include <openssl/x509.h>

#include "base/status.h"

enum {
    ZK_TLS_LISTS_MAX = 64,      /* of one configuration */
    ZK_TLS_ANSWERS_MAX = 10000, /* the same */
    ZK_TLS_ANSWER_BYTES_MAX = 65536,
    ZK_TLS_REFRESH_MS = 600000, /* a document is fetched again after that at the latest */
    ZK_TLS_LIST_MS = 30000,     /* a list after that for each ZK_TLS_LIST_STEP_BYTES that it has */
    ZK_TLS_LIST_STEP_BYTES = 256 * 1024,
    ZK_TLS_MOMENT_MS = 10000, /* an answer that names no time of the next one */
    ZK_TLS_RETRY_MS = 5000,   /* and that long after it could not be */
    ZK_TLS_FETCH_TIMEOUT_S = 10
};

typedef struct zk_tls_published zk_tls_published_t;

zk_tls_published_t *zk_tls_published_create(void);
void zk_tls_published_destroy(zk_tls_published_t *published); /* NULL is allowed; does not wait */

/* Both may be called by any thread.  If the document is not here, NOTE says why, and fetching it begins:
 * ZK_E_BUSY: it may be here soon; another status: it could not be fetched, or there is none. */

/* Add the lists that CERTIFICATE names to LISTS, which then owns a reference of each; one is enough. */
apr_status_t zk_tls_published_list(zk_tls_published_t *published, const X509 *certificate,
                                   STACK_OF(X509_CRL) * lists, zk_note_t *note);

/* Get what the responder that CERTIFICATE names answers about ID, unverified; the caller frees *ANSWER. */
apr_status_t zk_tls_published_answer(zk_tls_published_t *published, OCSP_RESPONSE **answer,
                                     X509 *certificate, const OCSP_CERTID *id, zk_note_t *note);

#endif
