/* owner.h -- reads and writes the owner file, which records who used a directory last, and with which other one. */
#ifndef ZK_STORE_OWNER_H
#define ZK_STORE_OWNER_H

#include "store/store.h"

#define ZK_OWNER_LATER_LOGS "Later logs were written into another directory at that path, and a mount may hide them"

/* Write the owner file of DIR, a directory of STORE that this process has locked.  A failure is ignored. */
void zk_owner_write(const zk_store_t *store, const char *dir, apr_pool_t *scratch);

/* The process that took the lock of DIR last; 0 if that is unknown. */
int64_t zk_owner_process(const char *dir, apr_pool_t *scratch);

/* Set the history IDs of STORE, whose directories are separate.  Without data, it begins a new history. */
void zk_owner_choose_history(zk_store_t *store, apr_pool_t *scratch);

bool zk_owner_has_history(const char *dir, apr_pool_t *scratch);

/* Has STORE replaced a log directory, and is this not the replacement? */
bool zk_owner_has_replaced_logs(const zk_store_t *store, apr_pool_t *scratch);

/* Are the logs that were missing when STORE was opened now at their path? */
bool zk_owner_has_awaited_logs(const zk_store_t *store, apr_pool_t *scratch);

/* Before STORE, which awaits its logs, installs a leader's snapshot: give up the former log directory. */
apr_status_t zk_owner_adopt_log_dir(zk_store_t *store, apr_pool_t *scratch, zk_note_t *note);

/* The log directory DIR has no logs.  Do the owner files show that STORE's snapshots were written with another one? */
bool zk_owner_is_other_log_dir(const zk_store_t *store, const char *dir, apr_pool_t *scratch);

/* ZK_E_CONFIG if the owner files show that the snapshots and logs in these directories have different histories,
 * unless the logs continue the newest snapshot. */
apr_status_t zk_owner_check_logs(const char *snapshot_dir, const char *log_dir, apr_pool_t *scratch, zk_note_t *note);

#endif
