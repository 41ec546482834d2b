/* initiator.c -- chooses who makes the tokens that prove who we are. */
#include "sasl/initiator.h"

#include <string.h>

#include "sasl/credentials.h"
#include "sasl/initiator_kinds.h"

apr_status_t zk_sasl_initiator_create(zk_sasl_initiator_t **initiator,
                                      const zk_sasl_initiator_settings_t *settings, zk_note_t *note)
{
    *initiator = NULL;
    if (settings->callbacks == NULL && strcmp(settings->mechanism, ZK_SASL_DIGEST_MD5) == 0)
        return zk_sasl_initiator_digest(initiator, settings, note);
    if (settings->callbacks == NULL && strcmp(settings->mechanism, ZK_SASL_SCRAM_SHA_256) == 0)
        return zk_sasl_initiator_scram(initiator, settings, note);
    return zk_sasl_initiator_system(initiator, settings, note);
}

char *zk_sasl_copy(const char *text)
{
    size_t size = text != NULL ? strlen(text) + 1 : 0;

    return size > 0 ? memcpy(zk_malloc(size), text, size) : NULL;
}

void zk_sasl_free_password(char *password)
{
    volatile char *at = password; /* else the compiler leaves out what nobody reads */

    while (*at != '\0')
        *at++ = '\0';
    zk_free(password);
}

apr_status_t zk_sasl_initiator_unproved(const char *mechanism, zk_note_t *note)
{
    return zk_note(
        note, ZK_E_CONFIG,
        "SASL login by %s: the server has ended it without proof; either it does no SASL "
        "(its JAAS file needs a section for it), or it has refused the credentials",
        mechanism);
}
