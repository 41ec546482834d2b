/* past_logs.c -- reads the logs that precede a member's snapshot, so that histories can be compared after a restart.
 *
 * To keep the start short, only the beginning of each log is read.  The last log is read completely if the load has
 * replayed nothing, because a leader continues from its last transaction. */
#include "server/past_logs.h"

#include "replica/load_past.h"
#include "store/datadir.h"
#include "store/txnlog_read.h"

enum { LOGS_MAX = 32, BEGINNING_BYTES = 256 * 1024 };

void zk_past_logs_load(const zk_store_t *store, zk_replica_t *replica, apr_pool_t *scratch)
{
    const zk_zab_t *zab = zk_replica_zab(replica);
    int64_t base = zk_zab_delivered_from(zab);
    const zk_data_file_t *files;
    size_t count;

    zk_replica_compare_ancestry(replica);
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
