/* continuity.c -- decides whether a log leads on from one zxid to another; see continuity.h.
 *
 * Facts: Learner.java (syncWithLeader) keeps the logs from before a leader's snapshot, and LearnerHandler.java sends
 * one to each member of a new ensemble. */
#include "store/continuity.h"

#include "store/snapshot_read.h"

bool zk_store_is_first_zxid(int64_t zxid)
{
    return zxid == 1 || zxid == INT64_C(0x100000001);
}

bool zk_store_is_epoch_start(int64_t zxid)
{
    return (uint32_t)zxid == 0;
}

static apr_status_t refuse_change(void *baton, zk_str_t path, zk_str_t data, int64_t acl_id,
                                  const zk_stat_persisted_t *stat)
{
    (void)baton;
    (void)data;
    (void)acl_id;
    if (zk_str_equal_c(path, "/zookeeper/config")) /* ensembles set it without a transaction */
        return APR_SUCCESS;
    return stat->mzxid > 0 || stat->pzxid > 0 ? ZK_E_NOT_FOUND : APR_SUCCESS;
}

/* Does SNAPSHOT have the tree from before the first transaction?  Reading ends at the first changed znode. */
static bool is_beginning(const zk_data_file_t *snapshot, apr_pool_t *scratch)
{
    static const zk_store_sink_t sink = {.node = refuse_change};
    zk_snapshot_info_t info;

    return zk_store_is_epoch_start(snapshot->zxid) &&
           zk_snapshot_read(snapshot->path, INT32_MAX, &sink, &info, scratch, NULL) == APR_SUCCESS;
}

static const zk_data_file_t *find(const zk_snapshot_list_t *snapshots, int64_t zxid)
{
    size_t i;

    for (i = 0; i < snapshots->count; i++)
        if (snapshots->files[i].zxid == zxid)
            return &snapshots->files[i];
    return NULL;
}

const zk_data_file_t *zk_log_find_break(const zk_snapshot_list_t *snapshots, int64_t after,
                                        int64_t below, apr_pool_t *scratch)
{
    const zk_data_file_t *last = NULL;
    size_t i;

    for (i = 0; i < snapshots->count; i++) {
        const zk_data_file_t *file = &snapshots->files[i];

        /* No server has gone on from a snapshot that was not finished. */
        if (file->zxid > (last != NULL ? last->zxid : after) && file->zxid < below &&
            !zk_snapshot_is_unfinished(file->path, scratch) &&
            !(after == 0 && is_beginning(file, scratch)))
            last = file;
    }
    return last;
}

/* Is `after` a place in the history that these files hold, and not one in another, or in what is gone? */
static bool is_place(const zk_log_link_t *link, const zk_snapshot_list_t *snapshots)
{
    if (link->seen == link->after || find(snapshots, link->after) != NULL)
        return true;
    if (link->after == 0)
        return zk_store_is_first_zxid(link->zxid);
    return link->seen >= 0 && zk_store_is_epoch_start(link->after); /* of an epoch without records */
}

/* May the log that has ended have records above AFTER that were not reached? */
static bool hides_records(const zk_log_end_t *end, int64_t after, apr_pool_t *scratch)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_behind_t behind;
    apr_status_t rv;

    if (end->is_damaged || end->path == NULL || zk_data_name_compression(end->path) != ZK_COMPRESSION_NONE)
        return end->is_damaged;
    if (zk_txnlog_reader_open(&reader, end->path, INT32_MAX, scratch, NULL) != APR_SUCCESS)
        return true;
    rv = zk_txnlog_look_behind(reader, end->offset, after, &behind, NULL);
    zk_txnlog_reader_close(reader);
    return rv != APR_SUCCESS || behind.has_record;
}

bool zk_log_leads_on(const zk_log_link_t *link, const zk_snapshot_list_t *snapshots,
                     apr_pool_t *scratch)
{
    if (!zk_log_may_follow(link->after, link->zxid))
        return false;
    if (link->zxid == link->after + 1)
        return true;
    if (link->named > link->after) {
        const zk_data_file_t *named = find(snapshots, link->named);

        return link->after == 0 && named != NULL && is_beginning(named, scratch);
    }
    if (zk_log_find_break(snapshots, link->after, link->zxid, scratch) != NULL)
        return false;
    return (link->named > 0 && link->named == link->after) ||
           (is_place(link, snapshots) && !hides_records(&link->end, link->after, scratch));
}

bool zk_store_leads_on(const zk_store_t *store, const zk_log_link_t *link, apr_pool_t *scratch)
{
    zk_snapshot_list_t snapshots = {NULL, 0};

    if (link->zxid - 1 == link->after)
        return true;
    return zk_store_files_list(store, &snapshots.files, &snapshots.count, "snapshot", scratch,
                               NULL) == APR_SUCCESS &&
           zk_log_leads_on(link, &snapshots, scratch);
}
