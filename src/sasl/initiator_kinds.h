/* initiator_kinds.h -- private to sasl/: makes initiators, by mechanism. */
#ifndef ZK_SASL_INITIATOR_KINDS_H
#define ZK_SASL_INITIATOR_KINDS_H

#include "sasl/initiator.h"

/* DIGEST-MD5 with a user and a password, in every build. */
apr_status_t zk_sasl_initiator_digest(zk_sasl_initiator_t **initiator,
                                      const zk_sasl_initiator_settings_t *settings,
                                      zk_note_t *note);

/* The same for SCRAM-SHA-256. */
apr_status_t zk_sasl_initiator_scram(zk_sasl_initiator_t **initiator,
                                     const zk_sasl_initiator_settings_t *settings, zk_note_t *note);

/* All other mechanisms, and callbacks: with Cyrus SASL, or on Windows with SSPI. */
apr_status_t zk_sasl_initiator_system(zk_sasl_initiator_t **initiator,
                                      const zk_sasl_initiator_settings_t *settings,
                                      zk_note_t *note);

/* A copy of TEXT for zk_free; NULL stays NULL. */
char *zk_sasl_copy(const char *text);

/* Overwrite such a copy of a password, and free it. */
void zk_sasl_free_password(char *password);

/* The server has answered with no token before it proved anything. */
apr_status_t zk_sasl_initiator_unproved(const char *mechanism, zk_note_t *note);

#endif
