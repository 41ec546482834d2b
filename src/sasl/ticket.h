/* ticket.h -- gets Kerberos tickets from a ticket cache or a keytab that a JAAS file names. */
#ifndef ZK_SASL_TICKET_H
#define ZK_SASL_TICKET_H

#include "base/status.h"

/* Get *TICKET, a gss_cred_id_t, for PRINCIPAL (NULL: the first one of the file) from CACHE, or if that has none, with
 * its key in KEY_TABLE; one of the two may be NULL.  May ask the key distribution centre, and waits for its answer.
 * ZK_E_UNSUPPORTED: this build has no Kerberos. */
apr_status_t zk_sasl_ticket_get(void **ticket, const char *principal, const char *cache, const char *key_table,
                                zk_note_t *note);

void zk_sasl_ticket_free(void *ticket); /* NULL is allowed */

#endif
