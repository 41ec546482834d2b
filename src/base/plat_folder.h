/* plat_folder.h -- sets the permissions of a new data directory; see plat.h for the rules. */
#ifndef ZK_BASE_PLAT_FOLDER_H
#define ZK_BASE_PLAT_FOLDER_H

#include <apr_pools.h>

/* Create the directory PATH, which other accounts cannot enter from its first moment, and its missing parents, which
 * they can.  Its group keeps what the umask allows, for backups.  Succeeds, and changes nothing, if PATH exists. */
apr_status_t plat_folder_make_for_data(const char *path, apr_pool_t *scratch);

/* Give the new, empty folder PATH the mode of the folder OLD, and its owner and group as far as this user may.  On
 * Windows: the rights that OLD has of its own.  Nothing changes if OLD is no folder. */
void plat_folder_take_rights(const char *path, const char *old);

#endif
