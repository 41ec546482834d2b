/* test_needed.c -- tests which deleted files count as a loss. */
#include "store_fixture.h"

#include <apr_file_io.h>

#include "base/plat_identity.h"
#include "store/extra.h"
#include "store/needed.h"
#include "store/txnlog_read.h"

static zk_files_loss_t check(void)
{
    return zk_needed_check(fixture_store(), zk_test_pool(), NULL);
}

static zk_files_loss_t check_without(const char *name)
{
    CU_ASSERT_EQUAL(apr_file_remove(fixture_path(name), zk_test_pool()), APR_SUCCESS);
    return check();
}

static void write_snapshot(int64_t zxid)
{
    CU_ASSERT_EQUAL(fixture_write_snapshot(fixture_store(), zxid, 1, zxid), APR_SUCCESS);
}

static void only_the_newest_snapshot_and_logs_with_later_records_are_needed(void)
{
    fixture_result_t result;

    write_snapshot(0);
    fixture_write_log(fixture_store(), 1, 3);
    fixture_write_log(fixture_store(), 4, 6);
    fixture_write_log(fixture_store(), 7, 9);
    write_snapshot(5);
    fixture_close();
    CU_ASSERT_EQUAL_FATAL(fixture_load(fixture_store(), &result), APR_SUCCESS);
    CU_ASSERT_EQUAL(check_without("snapshot.0"), ZK_FILES_COMPLETE);
    CU_ASSERT_EQUAL(check_without("log.1"), ZK_FILES_COMPLETE);
    CU_ASSERT_EQUAL(check_without("log.4"), ZK_FILES_LOST);
    write_snapshot(6);
    CU_ASSERT_EQUAL(check(), ZK_FILES_COMPLETE);
    CU_ASSERT_EQUAL(check_without("snapshot.6"), ZK_FILES_LOST);
}

static void a_lost_open_log_needs_a_roll_and_a_snapshot_of_its_last_record(void)
{
    zk_needed_add_log(fixture_store(), fixture_path("log.1"), ZK_NEEDED_OPEN, 0);
    write_snapshot(2);
    CU_ASSERT_EQUAL(check(), ZK_FILES_LOST_OPEN_LOG);
    zk_needed_add_log(fixture_store(), fixture_path("log.1"), 3, 100);
    CU_ASSERT_EQUAL(check(), ZK_FILES_LOST);
    write_snapshot(3);
    CU_ASSERT_EQUAL(check(), ZK_FILES_COMPLETE);
}

static void files_that_a_leader_replaces_are_no_loss(void)
{
    write_snapshot(0);
    fixture_write_log(fixture_store(), 1, 3);
    fixture_write_log(fixture_store(), 4, 6);
    CU_ASSERT_EQUAL(zk_store_truncate(fixture_store(), 2, zk_test_pool(), NULL), APR_SUCCESS);
    CU_ASSERT_EQUAL(check(), ZK_FILES_COMPLETE);
    fixture_write_log(fixture_store(), 3, 5);
    CU_ASSERT_EQUAL(fixture_receive_snapshot(fixture_store(), 9, 1, 9), APR_SUCCESS);
    CU_ASSERT_EQUAL(zk_store_install(fixture_store(), 9, zk_test_pool(), NULL), APR_SUCCESS);
    CU_ASSERT_EQUAL(check(), ZK_FILES_COMPLETE);
    CU_ASSERT_EQUAL(check_without("snapshot.9"), ZK_FILES_DETACHED); /* it was the only data file */
}

static void withdrawn_records_are_no_loss_and_the_others_stay_needed(void)
{
    fixture_result_t result;

    write_snapshot(0);
    fixture_write_log(fixture_store(), 1, 3);
    fixture_write_log(fixture_store(), 4, 6);
    fixture_write_log(fixture_store(), 7, 9);
    CU_ASSERT_EQUAL(zk_store_withdraw(fixture_store(), 5, zk_test_pool(), NULL), APR_SUCCESS);
    CU_ASSERT_EQUAL(check(), ZK_FILES_COMPLETE);
    CU_ASSERT_EQUAL(zk_store_withdraw(fixture_store(), 3, zk_test_pool(), NULL), APR_SUCCESS);
    CU_ASSERT_EQUAL(check(), ZK_FILES_COMPLETE);
    fixture_write_log(fixture_store(), 4, 5);
    CU_ASSERT_EQUAL(zk_store_withdraw(fixture_store(), 4, zk_test_pool(), NULL), APR_SUCCESS);
    CU_ASSERT_EQUAL(fixture_load(fixture_store(), &result), APR_SUCCESS);
    CU_ASSERT_EQUAL(result.loaded.last_zxid, 4);
    fixture_write_log(fixture_store(), 5, 6);
    CU_ASSERT_EQUAL(zk_store_withdraw(fixture_store(), 5, zk_test_pool(), NULL), APR_SUCCESS);
    CU_ASSERT_EQUAL(check_without("log.5"), ZK_FILES_LOST);
}

static void move(const char *from, const char *to)
{
    CU_ASSERT_EQUAL(apr_file_rename(fixture_path(from), fixture_path(to), zk_test_pool()), APR_SUCCESS);
}

/* Delete the file LOST and move the file "backup" to NAME, usually in the same tick of the file clock as a check. */
static zk_files_loss_t check_restored(const char *lost, const char *name)
{
    apr_sleep(apr_time_from_msec(30)); /* a later tick than that of the store's own files */
    CU_ASSERT_EQUAL(check(), ZK_FILES_COMPLETE);
    CU_ASSERT_EQUAL(apr_file_remove(fixture_path(lost), zk_test_pool()), APR_SUCCESS);
    move("backup", name);
    return check();
}

static void a_snapshot_that_is_moved_in_just_after_a_check_is_a_restore(void)
{
    write_snapshot(0);
    move("snapshot.0", "backup");
    write_snapshot(3);
    fixture_write_log(fixture_store(), 4, 6);
    CU_ASSERT_EQUAL(check_restored("log.4", "snapshot.9"), ZK_FILES_DETACHED);
}

static void a_log_that_arrives_before_its_snapshot_is_a_restore(void)
{
    fixture_write_log(fixture_store(), 1, 3);
    write_snapshot(6);
    move("log.1", "backup");
    CU_ASSERT_EQUAL(check_restored("snapshot.6", "log.1"), ZK_FILES_DETACHED);
}

static void an_old_ctime_rules_out_a_restore_only_if_no_copy_can_keep_it(void)
{
    write_snapshot(0);
    write_snapshot(3);
    CU_ASSERT_EQUAL(check_without("snapshot.3"), plat_copy_can_keep_ctime() ? ZK_FILES_DETACHED : ZK_FILES_LOST);
}

static void a_snapshot_that_the_store_keeps_young_is_no_restore(void)
{
    write_snapshot(0);
    apr_sleep(apr_time_from_msec(30));
    CU_ASSERT_EQUAL(apr_file_mtime_set(fixture_path("snapshot.0"), apr_time_now() / 2, zk_test_pool()), APR_SUCCESS);
    CU_ASSERT_EQUAL(check(), ZK_FILES_COMPLETE);
    fixture_write_log(fixture_store(), 1, 3);
    CU_ASSERT_EQUAL(check_without("log.1"), ZK_FILES_LOST);
}

/* Write snapshot.3 and log.1, which ends at LAST_ZXID, and wait for a later tick of the file clock. */
static void write_history(int64_t last_zxid)
{
    fixture_write_log(fixture_store(), 1, last_zxid);
    write_snapshot(3);
    CU_ASSERT_EQUAL(check(), ZK_FILES_COMPLETE);
    apr_sleep(apr_time_from_msec(30));
}

static void a_log_that_a_start_rewrites_is_no_restore(void)
{
    fixture_result_t result;

    write_history(3);
    for (int start = 0; start < 2; start++) { /* the second one finds no padding, and only rewrites the records */
        CU_ASSERT_EQUAL_FATAL(fixture_load(fixture_store(), &result), APR_SUCCESS);
        apr_sleep(apr_time_from_msec(30));
    }
    CU_ASSERT_EQUAL(check_without("snapshot.3"), ZK_FILES_LOST);
}

static void a_log_that_a_purge_shortens_is_no_restore(void)
{
    zk_data_file_t log = {.mtime = apr_time_now()};

    write_history(3);
    log.path = fixture_path("log.1");
    log.bytes = zk_test_size(log.path);
    zk_extra_cut_padding(fixture_store(), &log, zk_test_pool());
    CU_ASSERT_TRUE(zk_test_size(log.path) < log.bytes);
    CU_ASSERT_EQUAL(check_without("snapshot.3"), ZK_FILES_LOST);
}

static void a_log_whose_records_are_withdrawn_is_no_restore(void)
{
    write_history(5);
    CU_ASSERT_EQUAL(zk_store_withdraw(fixture_store(), 3, zk_test_pool(), NULL), APR_SUCCESS);
    CU_ASSERT_EQUAL(check_without("snapshot.3"), ZK_FILES_LOST);
}

static void a_log_that_is_written_after_its_snapshot_is_no_restore(void)
{
    write_history(2);
    fixture_write_log(fixture_store(), 3, 3);
    CU_ASSERT_EQUAL(check_without("snapshot.3"), ZK_FILES_LOST);
}

static void a_log_that_arrives_after_the_store_has_changed_its_namesake_is_a_restore(void)
{
    write_history(2);
    fixture_write_log(fixture_store(), 3, 3);
    move("log.3", "backup");
    apr_sleep(apr_time_from_msec(30));
    move("backup", "log.3");
    CU_ASSERT_EQUAL(check_without("snapshot.3"), ZK_FILES_DETACHED);
}

static void a_change_by_the_store_does_not_hide_another_log(void)
{
    write_history(2);
    move("log.1", "log.2");
    fixture_write_log(fixture_store(), 3, 3);
    CU_ASSERT_EQUAL(check_without("snapshot.3"), ZK_FILES_DETACHED);
}

/* Replace the records of the log NAME with padding, without changing its size or inode number. */
static void overwrite_with_older_copy(const char *name)
{
    const size_t size = (size_t)zk_test_size(fixture_path(name)) - ZK_TXNLOG_HEADER_BYTES;
    apr_off_t offset = ZK_TXNLOG_HEADER_BYTES;
    apr_file_t *file;

    CU_ASSERT_EQUAL_FATAL(apr_file_open(&file, fixture_path(name), APR_FOPEN_WRITE, 0, zk_test_pool()), APR_SUCCESS);
    CU_ASSERT_EQUAL(apr_file_seek(file, APR_SET, &offset), APR_SUCCESS);
    CU_ASSERT_EQUAL(apr_file_write_full(file, apr_pcalloc(zk_test_pool(), size), size, NULL), APR_SUCCESS);
    apr_file_close(file);
}

static void an_older_copy_of_a_closed_log_is_a_loss(void)
{
    write_history(6);
    fixture_write_log(fixture_store(), 7, 9);
    CU_ASSERT_TRUE(zk_needed_is_stored(fixture_store(), zk_test_pool()));
    overwrite_with_older_copy("log.1");
    CU_ASSERT_FALSE(zk_needed_is_stored(fixture_store(), zk_test_pool()));
    CU_ASSERT_EQUAL(check(), ZK_FILES_LOST);
}

static void an_older_copy_of_the_last_log_with_a_snapshot_is_a_restore(void)
{
    write_history(6);
    overwrite_with_older_copy("log.1");
    move("snapshot.3", "snapshot.0");
    CU_ASSERT_EQUAL(check(), ZK_FILES_DETACHED);
}

static const zk_test_t tests[] = {
    {"only the newest snapshot and logs with later records are needed",
     only_the_newest_snapshot_and_logs_with_later_records_are_needed},
    {"a lost open log needs a roll and a snapshot of its last record",
     a_lost_open_log_needs_a_roll_and_a_snapshot_of_its_last_record},
    {"files that a leader replaces are no loss", files_that_a_leader_replaces_are_no_loss},
    {"withdrawn records are no loss, and the others stay needed",
     withdrawn_records_are_no_loss_and_the_others_stay_needed},
    {"a snapshot that is moved in just after a check is a restore",
     a_snapshot_that_is_moved_in_just_after_a_check_is_a_restore},
    {"a log that arrives before its snapshot is a restore",
     a_log_that_arrives_before_its_snapshot_is_a_restore},
    {"an old ctime rules out a restore only if no copy can keep it",
     an_old_ctime_rules_out_a_restore_only_if_no_copy_can_keep_it},
    {"a snapshot that the store keeps young is no restore",
     a_snapshot_that_the_store_keeps_young_is_no_restore},
    {"a log that a start rewrites is no restore", a_log_that_a_start_rewrites_is_no_restore},
    {"a log that a purge shortens is no restore", a_log_that_a_purge_shortens_is_no_restore},
    {"a log whose records are withdrawn is no restore", a_log_whose_records_are_withdrawn_is_no_restore},
    {"a log that is written after its snapshot is no restore", a_log_that_is_written_after_its_snapshot_is_no_restore},
    {"a log that arrives after the store has changed its namesake is a restore",
     a_log_that_arrives_after_the_store_has_changed_its_namesake_is_a_restore},
    {"a change by the store does not hide another log", a_change_by_the_store_does_not_hide_another_log},
    {"an older copy of a closed log is a loss", an_older_copy_of_a_closed_log_is_a_loss},
    {"an older copy of the last log with a snapshot is a restore",
     an_older_copy_of_the_last_log_with_a_snapshot_is_a_restore},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_needed, "store/needed", tests, NULL, fixture_close);
