/* test_commit_mark.c -- tests the record of a committed zxid. */
#include "store/commit_mark.h"

#include "store_fixture.h"

static void the_file_is_created_only_on_request(void)
{
    CU_ASSERT_FALSE(zk_commit_mark_write(fixture_store(), 5, false, zk_test_pool()));
    CU_ASSERT_EQUAL(zk_commit_mark_read(fixture_store(), zk_test_pool()), 0);
    CU_ASSERT_TRUE(zk_commit_mark_write(fixture_store(), 5, true, zk_test_pool()));
    CU_ASSERT_EQUAL(zk_commit_mark_read(fixture_store(), zk_test_pool()), 5);
}

static void a_shorter_number_replaces_a_longer_one(void)
{
    CU_ASSERT_TRUE(zk_commit_mark_write(fixture_store(), INT64_MAX, true, zk_test_pool()));
    CU_ASSERT_EQUAL(zk_commit_mark_read(fixture_store(), zk_test_pool()), INT64_MAX);
    CU_ASSERT_TRUE(zk_commit_mark_write(fixture_store(), 18, false, zk_test_pool()));
    CU_ASSERT_EQUAL(zk_commit_mark_read(fixture_store(), zk_test_pool()), 18);
}

static const zk_test_t tests[] = {{"the file is created only on request", the_file_is_created_only_on_request},
                                  {"a shorter number replaces a longer one", a_shorter_number_replaces_a_longer_one},
                                  {NULL, NULL}};

ZK_TEST_SUITE(suite_commit_mark, "store/commit_mark", tests, NULL, fixture_close);
