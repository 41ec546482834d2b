/* ticket_none.c -- refuses keytabs and ticket caches in builds without Kerberos. */
#include "sasl/ticket.h"

apr_status_t zk_sasl_ticket_get(void **ticket, const char *principal, const char *cache, const char *key_table,
                                zk_note_t *note)
{
    (void)principal;
    *ticket = NULL;
    return zk_note(note, ZK_E_UNSUPPORTED, "this build cannot use '%s': it has no Kerberos",
                   key_table != NULL ? key_table : cache);
}

void zk_sasl_ticket_free(void *ticket)
{
    (void)ticket;
}
