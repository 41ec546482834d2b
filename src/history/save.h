/* save.h -- writes a tree of the past as a snapshot that servers load. */
#ifndef ZK_HISTORY_SAVE_H
#define ZK_HISTORY_SAVE_H

#include "history/past.h"
#include "store/store.h"

/* Write the whole tree of PAST and its sessions as the snapshot of ZXID, which is not below
 * PAST->zxid, into STORE (opened, or only described).  *PATH (in POOL) and *BYTES are those of the
 * finished, durable file.  After a failure there is none. */
apr_status_t zk_past_save(zk_past_t *past, zk_store_t *store, int64_t zxid, const char **path,
                          int64_t *bytes, apr_pool_t *pool, zk_note_t *note);

/* Make STORE, whose folder exists and has no data, that of a server that begins EPOCH with PAST.  The list of servers
 * in /zookeeper/config is left out: the new servers have their own.  *PATH (in POOL) is the snapshot; after a failure
 * there is none. */
apr_status_t zk_past_restore(zk_past_t *past, zk_store_t *store, int64_t epoch, const char **path,
                             apr_pool_t *pool, zk_note_t *note);

#endif
