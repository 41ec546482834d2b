/* continuity.h -- decides whether a log leads on from one zxid to another, for every reader of logs.
 *
 * Within an epoch the numbers say it.  They cannot say where an epoch has ended, so the first record of a new one
 * follows only if the reader stands at a place of this history, and nothing shows that there was more in between:
 *
 *   - a snapshot whose zxid lies between the two.  A server's own snapshots have the zxid of a record, so this one came
 *     from a leader or a restore, or the log with that record is gone;
 *   - the header of a log that begins with the epoch, in which Paddock names the zxid before it.  That also holds
 *     when the snapshot is gone;
 *   - unless that header names the reader's zxid: damage where the reading of the log before has ended. */
#ifndef ZK_STORE_CONTINUITY_H
#define ZK_STORE_CONTINUITY_H

#include "store/datadir.h"
#include "store/txnlog_read.h"

/* Where the reading of a log has ended, with no record since. */
typedef struct zk_log_end {
    const char *path; /* NULL: there is no such log */
    int64_t offset;
    bool is_damaged; /* a record there cannot be read, and no crash explains it */
} zk_log_end_t;

/* A reader wants to go on after one zxid, and the next record that it finds has another. */
typedef struct zk_log_link {
    int64_t seen;  /* the highest record that it has read, not above `after`; -1: none */
    int64_t after; /* up to which it has everything */
    int64_t zxid;  /* of the record, above `after` */
    int64_t named; /* zk_txnlog_item_t's `named_before` of that record */
    zk_log_end_t end;
} zk_log_link_t;

/* The snapshots of the server whose logs are read, in any order. */
typedef struct zk_snapshot_list {
    const zk_data_file_t *files;
    size_t count;
} zk_snapshot_list_t;

/* Do the numbers allow that ZXID comes right after BEFORE? */
static inline bool zk_log_may_follow(int64_t before, int64_t zxid)
{
    return zxid > before &&
           (zxid - 1 == before || (zxid >> 32 > before >> 32 && (zxid & INT64_C(0xffffffff)) == 1));
}

/* Is ZXID that of the very first transaction: 1, or in an ensemble counter 1 of epoch 1? */
bool zk_store_is_first_zxid(int64_t zxid);
bool zk_store_is_epoch_start(int64_t zxid);

/* Is nothing missing or undone between the two zxids of LINK? */
bool zk_log_leads_on(const zk_log_link_t *link, const zk_snapshot_list_t *snapshots,
                     apr_pool_t *scratch);

/* The same with the snapshots of STORE, which are listed only where an epoch begins. */
bool zk_store_leads_on(const zk_store_t *store, const zk_log_link_t *link, apr_pool_t *scratch);

/* The last of SNAPSHOTS above AFTER and below BELOW: a state to which no record there leads.  NULL without one. */
const zk_data_file_t *zk_log_find_break(const zk_snapshot_list_t *snapshots, int64_t after,
                                        int64_t below, apr_pool_t *scratch);

#endif
