/* initiator_none.c -- refuses, in builds without Cyrus SASL, the logins that need it. */
#include "sasl/initiator_kinds.h"

apr_status_t zk_sasl_initiator_system(zk_sasl_initiator_t **initiator,
                                      const zk_sasl_initiator_settings_t *settings, zk_note_t *note)
{
    *initiator = NULL;
    return zk_note(note, ZK_E_UNSUPPORTED,
                   "this build has no %s: of the mechanisms of SASL it has DIGEST-MD5 and "
                   "SCRAM-SHA-256",
                   settings->mechanism);
}
