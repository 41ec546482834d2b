/* protect.h -- gives the places of a server (places.h) their rights, and warns of those that others can change. */
#ifndef ZK_ZKSERVER_SERVICE_PROTECT_H
#define ZK_ZKSERVER_SERVICE_PROTECT_H

#include "zkserver/service/places.h"
#include "zkserver/verbs_internal.h"

/* `protect`; returns the exit code. */
int zk_verb_protect(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance);

/* Create those of PLACES that a service needs.  Fills NOTE. */
apr_status_t zk_protect_create(const apr_array_header_t *places, apr_pool_t *scratch, zk_note_t *note);

/* Close PLACES, whatever rights they have been given, and let SERVICE in; NULL: there is none.  Prints failures to ERR,
 * and returns whether there was none. */
bool zk_protect_places(const apr_array_header_t *places, const char *service, FILE *err, apr_pool_t *scratch);

/* Before the server of CONFIG starts, with its log in LOG_FILE (may be NULL): create its places, close those that still
 * inherit rights, and let SERVICE in.  Prints failures to ERR, or logs them if that is NULL.  Windows only. */
void zk_protect_start(const zk_config_t *config, const char *log_file, const char *service, FILE *err,
                      apr_pool_t *scratch);

/* Warn if this process is root and a data directory of CONFIG belongs to another account.  Prints to ERR, or logs if
 * that is NULL. */
void zk_protect_warn_of_root(const zk_config_t *config, FILE *err, apr_pool_t *scratch);

/* Take the rights of SERVICE on PLACES back, before it is removed. */
void zk_protect_revoke(const apr_array_header_t *places, const char *service, apr_pool_t *scratch);

/* Print a warning to ERR for each of PLACES that other users can change, or replace by way of a folder above it. */
void zk_protect_warn(const apr_array_header_t *places, FILE *err, apr_pool_t *scratch);

#endif
