/* service.h -- runs the verbs for services of Windows and units of systemd. */
#ifndef ZK_ZKSERVER_SERVICE_SERVICE_H
#define ZK_ZKSERVER_SERVICE_SERVICE_H

#include "zkserver/verbs_internal.h"

/* Verbs for services only; like all verbs they return the exit code. */
int zk_verb_install(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                    const zk_instance_t *instance);
int zk_verb_config(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                   const zk_instance_t *instance);
int zk_verb_list(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                 const zk_instance_t *instance);
int zk_verb_uninstall(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                      const zk_instance_t *instance);
int zk_verb_restart_services(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance);

/* Find the service for WORDS: the one they name, else the one that runs INSTANCE, else, if one is
 * NEEDED, that of the default name.  If there is none, WORDS->service is NULL afterwards, and the
 * result is ZK_VERB_OK unless one is NEEDED.  Otherwise INSTANCE becomes that of the service, and
 * relative paths begin where the service resolves them. */
int zk_service_find(zk_verbs_t *verbs, zk_verb_arguments_t *words, const zk_instance_t **instance,
                    bool needed);

/* The service of this installation that runs INSTANCE; NULL if there is none. */
const char *zk_service_of_instance(const zk_instance_t *instance, apr_pool_t *pool);

/* Does the service NAME run INSTANCE, or could it be installed for it?  Else prints why; returns the exit code. */
int zk_service_may_run(zk_verbs_t *verbs, const char *name, const zk_instance_t *instance);

/* Call RUN for INSTANCE, or OF_SERVICE if WORDS name a service or one runs it; returns the exit code. */
int zk_service_run(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                   const zk_instance_t *instance, zk_verb_fn_t *run,
                   zk_verb_fn_t *of_service);

/* The verbs of these names, for the service WORDS->service. */
int zk_service_start(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                     const zk_instance_t *instance);
int zk_service_stop(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                    const zk_instance_t *instance);
int zk_service_status(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                      const zk_instance_t *instance);

/* As zk_verb_uninstall, for a server whose files are removed too: does not print which files are
 * kept. */
int zk_service_retire(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                      const zk_instance_t *instance);

/* ---- package_unit.c ---- */

/* The units (plat_package_unit_t) that a package has installed for this binary. */
const apr_array_header_t *zk_package_unit_list(apr_pool_t *pool);

/* The unit NAME among them; NULL if there is none, or NAME is NULL. */
const plat_package_unit_t *zk_package_unit_named(const char *name, apr_pool_t *pool);

/* The unit that runs INSTANCE, should start it, or runs another file in its place; NULL if there is none. */
const plat_package_unit_t *zk_package_unit_of(const zk_verb_arguments_t *words, const zk_instance_t *instance);

/* Apply RUN, which is `start`, `stop`, `restart` or `force-reload`, to UNIT.  Fails if UNIT does not have the
 * configuration of INSTANCE.  Returns the exit code. */
int zk_package_unit_run(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance,
                        const plat_package_unit_t *unit, zk_verb_fn_t *run);

#endif
