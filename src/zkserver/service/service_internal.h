/* service_internal.h -- declares functions shared by the files for services. */
#ifndef ZK_ZKSERVER_SERVICE_SERVICE_INTERNAL_H
#define ZK_ZKSERVER_SERVICE_SERVICE_INTERNAL_H

#include "base/plat_service.h"
#include "zkserver/service/service.h"
#include "zkserver/service/unit_text.h"

#define ZK_SERVICE_DEFAULT_NAME (plat_service_can_install() ? "Paddock" : "paddock")

enum { ZK_SERVICE_STOP_MS_MAX = 60000 };

/* Print why the service manager refused; returns the exit code. */
int zk_service_refused(zk_verbs_t *verbs, apr_status_t rv, const zk_note_t *note);

/* The service of this installation that runs the configuration FILE (absolute); NULL if there is
 * none. */
const char *zk_service_of(const char *file, apr_pool_t *pool);

/* Do A and B name the same file?  On Windows, both must come from zk_verb_absolute. */
bool zk_service_is_same_file(const char *a, const char *b, apr_pool_t *pool);

/* START as text, as `config` and `list` show it. */
const char *zk_service_start_text(plat_service_start_t start);

/* ---- unit_install.c ---- */

/* Fill UNIT with what is known before the configuration is read.  Relative paths are still the caller's. */
void zk_unit_begin(zk_unit_t *unit, const plat_service_t *service, const plat_service_parameters_t *parameters,
                   const apr_array_header_t *defines, apr_pool_t *pool);

/* Install UNIT for the server of CONFIG, to start with the system if IS_ENABLED; returns the exit code. */
int zk_unit_install(zk_verbs_t *verbs, zk_unit_t *unit, const zk_config_t *config, bool is_enabled);

#endif
