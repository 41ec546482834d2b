/* past_logs.c -- reads the logs that precede a member's snapshot, so that histories can be compared after a restart.
 *
 * To keep the start short, only the beginning of each log is read.  The last log is read completely if the load has
 * replayed nothing, because a leader continues from its last transaction. */
#include "server/past_logs.h"

#include "replica/snapshots/load_past.h"
#include "store/continuity.h"
#include "store/datadir.h"
#include "store/needed.h"
#include "store/txnlog_read.h"

enum { LOGS_MAX = 32, BEGINNING_BYTES = 256 * 1024 };

/* Read the log at PATH up to its first record that is not below CHANGE, which becomes LINK->zxid.  Returns true if that
 * record is CHANGE. */
static bool read_up_to(const zk_store_t *store, const char *path, zk_mark_t change, zk_log_link_t *link,
                       apr_pool_t *scratch)
{
    zk_txnlog_reader_t *reader;
    zk_txnlog_item_t item = {.find = ZK_TXNLOG_RECORD};
    bool is_found = false;

    if (zk_txnlog_reader_open(&reader, path, store->options.record_bytes_max, scratch, NULL) != APR_SUCCESS)
        return false;
    while (link->zxid == 0 && zk_txnlog_next(reader, &item, NULL) == APR_SUCCESS && item.find == ZK_TXNLOG_RECORD) {
        if (item.zxid < change.zxid) {
            link->seen = link->after = item.zxid;
            continue;
        }
        link->zxid = item.zxid;
        link->named = item.named_before;
        is_found = item.zxid == change.zxid && (uint32_t)item.txn.header.time == change.crc;
    }
    if (link->zxid == 0)
        link->end = (zk_log_end_t){path, item.offset, item.find != ZK_TXNLOG_END};
    zk_txnlog_reader_close(reader);
    return is_found;
}

bool zk_past_logs_lack_change(const void *logs, zk_mark_t change, bool *is_logged)
{
    const zk_store_t *store = logs;
    zk_log_link_t link = {.seen = -1};
    const zk_data_file_t *files;
    size_t count;
    bool is_found = false, lacks;
    apr_pool_t *scratch;

    apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL);
    if (zk_needed_verify(store->needed, NULL) != APR_SUCCESS ||
        zk_store_files_list(store, &files, &count, "log", scratch, NULL) != APR_SUCCESS)
        count = 0;
    for (size_t i = 0; i < count && link.zxid == 0; i++)
        if (i + 1 == count || files[i + 1].zxid > change.zxid)
            is_found = read_up_to(store, files[i].path, change, &link, scratch);
    if (link.zxid <= change.zxid)
        lacks = link.zxid == change.zxid && !is_found;
    else if (link.named > 0)
        lacks = link.named < change.zxid;
    else
        lacks = link.seen > 0 && zk_store_leads_on(store, &link, scratch);
    apr_pool_destroy(scratch);
    *is_logged = is_found;
    return lacks;
}

void zk_past_logs_load(const zk_store_t *store, zk_replica_t *replica, apr_pool_t *scratch)
{
    const zk_zab_t *zab = zk_replica_zab(replica);
    int64_t base = zk_zab_delivered_from(zab);
    const zk_data_file_t *files;
    size_t count;

    if (zk_data_files_list(&files, &count, zk_store_log_dir(store), "log", scratch, NULL) != APR_SUCCESS)
        return;
    while (count > 0 && files[count - 1].zxid > base)
        count--;
    for (size_t i = count > LOGS_MAX ? count - LOGS_MAX : 0; i < count; i++) {
        bool reads_all = i + 1 == count && base == zk_zab_last_logged(zab);
        zk_txnlog_reader_t *reader;
        zk_txnlog_item_t item;

        if (zk_txnlog_reader_open(&reader, files[i].path, store->options.record_bytes_max, scratch, NULL) !=
            APR_SUCCESS)
            continue;
        while (zk_txnlog_next(reader, &item, NULL) == APR_SUCCESS && item.find == ZK_TXNLOG_RECORD &&
               item.zxid <= base && (reads_all || item.offset < BEGINNING_BYTES))
            zk_replica_load_past(replica, item.zxid, item.payload);
        zk_txnlog_reader_close(reader);
    }
}
