/* main.c -- runs the tests of the module store, a suite per file. */
#include <string.h>

#include "lib/zk_test.h"
#include "store_fixture.h"

extern const zk_test_suite_t suite_extra, suite_failures, suite_start_verdict, suite_needed, suite_writers_file;
extern const zk_test_suite_t suite_aside, suite_log_part, suite_log_range, suite_datadir,
    suite_epoch_file, suite_keep, suite_golden, suite_held, suite_marker, suite_lost_logs, suite_purge,
    suite_read_ahead, suite_recover, suite_removal, suite_restore, suite_settle, suite_snappy,
    suite_snapshot_body, suite_snapshot_pace, suite_snapshot_read, suite_snapshot_stream,
    suite_snapshot_write, suite_truncate, suite_txnlog_read, suite_txnlog_write,
    suite_continuity, suite_restored, suite_spared, suite_history_start;

/* Run as the second process of a test: exit 0 if the lock on DIR is refused. */
static int try_lock(const char *dir)
{
    zk_store_options_t options = {
        .data_dir = dir, .autocreate_dirs = true, .record_bytes_max = 1048575};
    apr_pool_t *pool;
    zk_store_t *store;

    if (apr_initialize() != APR_SUCCESS || apr_pool_create(&pool, NULL) != APR_SUCCESS)
        return 3;
    return zk_store_open(&store, &options, pool, NULL) == ZK_E_LOCKED ? 0 : 4;
}

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_datadir,       &suite_epoch_file,    &suite_snappy,        &suite_snapshot_stream,
        &suite_snapshot_body, &suite_snapshot_pace, &suite_snapshot_read, &suite_snapshot_write,
        &suite_txnlog_read,   &suite_txnlog_write,  &suite_read_ahead,    &suite_recover,
        &suite_truncate,      &suite_extra, &suite_purge,         &suite_keep,          &suite_aside,
        &suite_log_part,      &suite_golden,        &suite_lost_logs,     &suite_restore,
        &suite_settle,        &suite_held, &suite_marker,          &suite_log_range,     &suite_removal,
        &suite_continuity,    &suite_restored,      &suite_failures,      &suite_writers_file,
        &suite_needed,        &suite_start_verdict, &suite_spared, &suite_history_start, NULL};

    if (argc == 3 && strcmp(argv[1], "--try-lock") == 0)
        return try_lock(argv[2]);
    return zk_test_run(argc, argv, suites);
}
