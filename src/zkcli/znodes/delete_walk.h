/* delete_walk.h -- visits a subtree in the order in which its znodes can be deleted, for deleteall and --prune. */
#ifndef ZK_ZKCLI_ZNODES_DELETE_WALK_H
#define ZK_ZKCLI_ZNODES_DELETE_WALK_H

#include "wire/batch.h"
#include "zkcli/znodes/walk.h"

/* False ends the walk. */
typedef bool zk_cli_delete_fn_t(void *baton, zk_batch_change_t *deletion);

/* Call REMOVE for each znode at and below ROOT, children first, except those for which STAYS is true, and their
 * ancestors.  STAYS may be NULL.  OPTIONS must have `needs_all`.  Returns as zk_cli_walk does. */
int32_t zk_cli_walk_to_delete(zk_shell_t *shell, const char *root, const zk_cli_walk_t *options,
                              zk_cli_walk_fn_t *stays, zk_cli_delete_fn_t *remove, void *baton, const char **where);

#endif
