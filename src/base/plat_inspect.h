/* plat_inspect.h -- asks Windows what `zkserver selftest` checks; see plat.h for the rules.
 *
 * Other systems have no self-test, and answer NULL, false or APR_ENOTIMPL. */
#ifndef ZK_BASE_PLAT_INSPECT_H
#define ZK_BASE_PLAT_INSPECT_H

#include "base/plat_rights.h"
#include "base/plat_service.h"

/* The name and version of this system, and of the file system that holds PATH, in POOL. */
const char *plat_inspect_system(const char *path, apr_pool_t *pool);

/* Is this wine, which only pretends to have accounts, rights, recovery and an event log? */
bool plat_inspect_is_wine(void);

/* Has this process the rights of an administrator? */
bool plat_inspect_is_elevated(apr_pool_t *scratch);

/* The access to PATH that the entries for ACCOUNT (as for plat_rights_grant) give; ENTER for less than READ. */
plat_access_t plat_inspect_access(const char *account, const char *path, apr_pool_t *scratch);

/* Is ACCOUNT the owner of PATH?  *OWNER is the name of who is, in POOL. */
bool plat_inspect_owns(const char **owner, const char *account, const char *path, apr_pool_t *pool);

/* Is EVENT of the service NAME among the newest of the system's event log? */
bool plat_inspect_has_event(const char *name, plat_service_event_t event);

/* Keep file PATH open until POOL is cleared, as scanners do: others may read and write it, but not rename or delete. */
apr_status_t plat_inspect_hold(const char *path, apr_pool_t *pool);

/* plat_process_kill, for an administrator and the process of a service. */
apr_status_t plat_inspect_kill(int64_t pid);

#endif
