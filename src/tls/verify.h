/* verify.h -- checks the certificate of the other side. */
#ifndef ZK_TLS_VERIFY_H
#define ZK_TLS_VERIFY_H

#include "tls/side.h"

/* Let CONTEXT check certificates for sides, which are the application data of their connections. */
void zk_tls_verify_install(SSL_CTX *context);

/* Say which certificate SIDE accepts.  NAME is the host that we connect to, "" if unknown; NULL: the other
 * side connects to us. */
apr_status_t zk_tls_verify_begin(zk_tls_side_t *side, const char *name);

/* Would TLS accept the certificate that a client has shown to SIDE, whose handshake is complete? */
bool zk_tls_verify_again(const zk_tls_side_t *side, const zk_tls_t *tls);

#endif
