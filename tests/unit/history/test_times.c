/* test_times.c -- tests finding the zxid that belongs to a time. */
#include "history_fixture.h"

ZK_TEST(a_time_is_found_in_any_file)
{
    zk_history_t *history;
    const char *dir = fixture_logs("a", 1, 105, 7);
    int64_t zxid;

    fixture_pack(dir, "log.8");
    history = fixture_history(dir, NULL);
    for (zxid = 1; zxid <= 105; zxid++) {
        int64_t at = FIXTURE_TIME(zxid);

        CU_ASSERT_EQUAL(zk_history_find_time(history, at, zk_test_pool(), NULL), zxid);
        CU_ASSERT_EQUAL(zk_history_find_time(history, at + 999, zk_test_pool(), NULL), zxid);
        CU_ASSERT_EQUAL(zk_history_time_after(history, zxid - 1, zk_test_pool()), at);
    }
    CU_ASSERT_EQUAL(zk_history_find_time(history, FIXTURE_TIME(0), zk_test_pool(), NULL), -1);
    CU_ASSERT_EQUAL(zk_history_time_after(history, 105, zk_test_pool()), -1);
}

ZK_TEST(files_without_records_are_passed_over)
{
    zk_history_t *history;
    const char *dir;

    fixture_log("a", 1, 5);
    dir = fixture_log("a", 9, 12);
    zk_test_write_text(apr_pstrcat(zk_test_pool(), dir, "/log.6", NULL), "");
    zk_test_write_text(apr_pstrcat(zk_test_pool(), dir, "/log.7", NULL), "");
    history = fixture_history(dir, NULL);
    CU_ASSERT_EQUAL(zk_history_find_time(history, FIXTURE_TIME(3), zk_test_pool(), NULL), 3);
    CU_ASSERT_EQUAL(zk_history_find_time(history, FIXTURE_TIME(7), zk_test_pool(), NULL), 5);
    CU_ASSERT_EQUAL(zk_history_find_time(history, FIXTURE_TIME(10), zk_test_pool(), NULL), 10);
}

static bool is_in_gap(const char *dir, int64_t second)
{
    zk_note_t gap = {""};

    (void)zk_history_find_time(fixture_history(dir, NULL), FIXTURE_TIME(second), zk_test_pool(), &gap);
    return *gap.text != '\0';
}

ZK_TEST(a_time_in_a_missing_log_is_reported)
{
    const char *dir = fixture_log("a", 1, 5);

    fixture_log("a", 9, 12);
    CU_ASSERT_FALSE(is_in_gap(dir, 4));
    CU_ASSERT_TRUE(is_in_gap(dir, 7));
    CU_ASSERT_FALSE(is_in_gap(dir, 9));
    CU_ASSERT_FALSE(is_in_gap(dir, 100));
}

ZK_TEST(a_damaged_log_before_a_new_epoch_is_a_gap)
{
    const char *dir = fixture_log("a", 1, 5);

    fixture_log("a", 0x100000001, 0x100000003);
    CU_ASSERT_PTR_NULL(strchr(fixture_read(fixture_history(dir, NULL), 0, NULL), '!'));
    zk_test_write_text(apr_pstrcat(zk_test_pool(), dir, "/log.6.gz", NULL), "this is no gzip file at all");
    CU_ASSERT_PTR_NOT_NULL(strchr(fixture_read(fixture_history(dir, NULL), 0, NULL), '!'));
}

/* The times of the fixture begin again with each epoch. */
ZK_TEST(a_time_that_occurs_twice_is_reported)
{
    const char *dir = fixture_log("a", 1, 5);
    zk_note_t doubt;

    fixture_log("a", 6, 9);
    fixture_log("a", 10, 12);
    fixture_log("a", 0x100000001, 0x100000020);
    CU_ASSERT_EQUAL(zk_history_find_time(fixture_history(dir, NULL), FIXTURE_TIME(3), zk_test_pool(), NULL), 3);
    (void)zk_history_find_time(fixture_history(dir, NULL), FIXTURE_TIME(3), zk_test_pool(), &doubt);
    CU_ASSERT_PTR_NOT_NULL(strstr(doubt.text, "first after zxid 0x3 and last after zxid 0x100000003"));
    CU_ASSERT_FALSE(is_in_gap(dir, 20));
}

enum { MANY_LOGS = 200 };

/* Log number N has the records 2N + 1 and 2N + 2. */
static const char *write_many_logs(void)
{
    return fixture_logs("a", 1, 2 * MANY_LOGS, 2);
}

ZK_TEST(each_time_is_found_among_many_logs)
{
    const zk_history_t *history = fixture_history(write_many_logs(), NULL);
    zk_note_t doubt;

    CU_ASSERT_EQUAL(history->logs_count, MANY_LOGS);
    for (int64_t zxid = 0; zxid <= 2 * MANY_LOGS; zxid += zxid < 30 || zxid > 2 * MANY_LOGS - 30 ? 1 : 17) {
        CU_ASSERT_EQUAL(zk_history_find_time(history, FIXTURE_TIME(zxid), zk_test_pool(), &doubt),
                        zxid > 0 ? zxid : -1);
        CU_ASSERT_STRING_EQUAL(doubt.text, "");
    }
}

ZK_TEST(a_clock_that_was_set_back_is_noticed_among_many_logs)
{
    const char *dir = write_many_logs();
    zk_note_t doubt;

    fixture_log("a", 0x100000001, 0x100000020);
    (void)zk_history_find_time(fixture_history(dir, NULL), FIXTURE_TIME(25), zk_test_pool(), &doubt);
    CU_ASSERT_PTR_NOT_NULL(strstr(doubt.text, "first after zxid 0x19 and last after zxid 0x100000019"));
}

ZK_TEST(a_zxid_is_rounded_down_to_a_record)
{
    const char *dir = fixture_log("a", 3, 5);
    const zk_history_t *history;

    fixture_log("a", 0x100000001, 0x100000003);
    history = fixture_history(dir, NULL);
    CU_ASSERT_EQUAL(zk_history_find_zxid(history, 2, zk_test_pool()), -1);
    CU_ASSERT_EQUAL(zk_history_find_zxid(history, 4, zk_test_pool()), 4);
    CU_ASSERT_EQUAL(zk_history_find_zxid(history, 0x100000000, zk_test_pool()), 5);
    CU_ASSERT_EQUAL(zk_history_find_zxid(history, INT64_MAX, zk_test_pool()), 0x100000003);
}

ZK_TEST_SUITE(suite_times, "history/times", NULL, NULL);
