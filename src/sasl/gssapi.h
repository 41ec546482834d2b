/* gssapi.h -- private to sasl/: what logins by Kerberos need of the system.
 *
 * gssapi_mit.c does it with MIT's library and a key table, win/gssapi_sspi.c with the account of the process.  Results
 * are appended to the buffers. */
#ifndef ZK_SASL_GSSAPI_H
#define ZK_SASL_GSSAPI_H

#include "sasl/mechanism.h"

/* An offer or a choice of layers: a byte with a bit for each, and three with the size of messages. */
enum { ZK_GSSAPI_LAYERS_BYTES = 4, ZK_GSSAPI_NO_LAYER = 1 };

/* The security context of one login. */
typedef struct zk_gssapi zk_gssapi_t;

/* Find our key, as zk_sasl_mechanism_t's `prepare`. */
apr_status_t zk_gssapi_prepare(zk_sasl_acceptor_t *acceptor, zk_note_t *note);

zk_gssapi_t *zk_gssapi_create(void);
void zk_gssapi_destroy(zk_gssapi_t *context);

/* Take the client's next token.  An anonymous ticket is refused. */
apr_status_t zk_gssapi_accept(zk_gssapi_t *context, const zk_sasl_acceptor_t *acceptor,
                              zk_str_t received, zk_buffer_t *answer, bool *is_established,
                              zk_note_t *note);

/* With an established CONTEXT: sign a message without encrypting it, check one, and tell the client's principal with
 * its realm. */
apr_status_t zk_gssapi_wrap(zk_gssapi_t *context, zk_str_t plain, zk_buffer_t *wrapped,
                            zk_note_t *note);
apr_status_t zk_gssapi_unwrap(zk_gssapi_t *context, zk_str_t wrapped, zk_buffer_t *plain,
                              zk_note_t *note);
apr_status_t zk_gssapi_client(zk_gssapi_t *context, zk_buffer_t *principal, zk_note_t *note);

#endif
