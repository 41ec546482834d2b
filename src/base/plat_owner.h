/* plat_owner.h -- gives the files that root creates for a server to the server's account; see plat.h for the rules.
 *
 * That account is the owner of the directory in which a file is created or, if that is root, a group that may write
 * there while others have no access.  On Windows, files inherit their permissions anyway. */
#ifndef ZK_BASE_PLAT_OWNER_H
#define ZK_BASE_PLAT_OWNER_H

#include <apr_pools.h>

/* From now on, this process writes for a server.  Call it before other threads exist. */
void plat_owner_enable(void);

/* Hand over the empty file or directory PATH, which was just created.  plat_file_open and plat_copy_create do that. */
void plat_owner_inherit(const char *path, apr_pool_t *scratch);

/* Create the directory PATH and its missing parents, and hand over each. */
apr_status_t plat_owner_make_directories(const char *path, apr_pool_t *scratch);

#endif
