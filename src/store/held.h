/* held.h -- finds the last zxid of the history in damaged files. */
#ifndef ZK_STORE_HELD_H
#define ZK_STORE_HELD_H

#include "store/store.h"

/* *ZXID receives the highest zxid that the damaged files (zk_store_ignore_data, zk_store_set_aside) prove,
 * 0 when there are none.  ZK_E_CORRUPT where the end of the last log can not be read: then it may
 * have held more, and how much is unknown. */
apr_status_t zk_store_held_zxid(const zk_store_t *store, int64_t *zxid, apr_pool_t *scratch,
                                zk_note_t *note);

/* After a load up to LAST_ZXID: record that damaged data has no vote, or end that if a repair has lost nothing. */
apr_status_t zk_store_update_vote(const zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch, zk_note_t *note);

/* Remove the vote of a member's data that is opened without its logs.  Call it before the log directory is locked,
 * because later starts do not notice that loss. */
apr_status_t zk_store_record_lost_logs(const zk_store_t *store, apr_pool_t *scratch, zk_note_t *note);

/* Before a standalone server writes after LAST_ZXID: keep its transactions from counting as a repair. */
apr_status_t zk_store_end_repair(const zk_store_t *store, int64_t last_zxid, apr_pool_t *scratch, zk_note_t *note);

#endif
