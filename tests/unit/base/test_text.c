/* test_text.c -- tests comparing, matching and copying of C strings. */
#include "lib/zk_test.h"

#include <apr_fnmatch.h>

#include "base/status.h"
#include "base/text.h"

static void a_text_may_equal_its_start_but_not_its_suffix(void)
{
    CU_ASSERT_TRUE(zk_text_starts_with("group", "group"));
    CU_ASSERT_FALSE(zk_text_starts_with("gro", "group"));
    CU_ASSERT_TRUE(zk_text_has_suffix("a.local", ".local"));
    CU_ASSERT_FALSE(zk_text_has_suffix(".local", ".local"));
    CU_ASSERT_FALSE(zk_text_has_suffix("a.local.b", ".local"));
}

static void any_pattern_of_a_list_may_match(void)
{
    CU_ASSERT_TRUE(zk_text_matches("ssl.protocol", "admin.* ssl.*", 0, zk_test_pool()));
    CU_ASSERT_FALSE(zk_text_matches("SSL.protocol", "admin.* ssl.*", 0, zk_test_pool()));
    CU_ASSERT_TRUE(zk_text_matches("SSL.protocol", "admin.* ssl.*", APR_FNM_CASE_BLIND, zk_test_pool()));
}

static void a_copy_ends_with_nul(void)
{
    char *part = zk_text_copy_n("abc", 2);
    char *empty = zk_text_copy_n(NULL, 0);

    CU_ASSERT_STRING_EQUAL(part, "ab");
    CU_ASSERT_STRING_EQUAL(empty, "");
    CU_ASSERT_PTR_NULL(zk_text_copy(NULL));
    zk_free(part);
    zk_free(empty);
}

static const zk_test_t tests[] = {
    {"a text may equal its start, but not its suffix", a_text_may_equal_its_start_but_not_its_suffix},
    {"any pattern of a list may match", any_pattern_of_a_list_may_match},
    {"a copy ends with NUL", a_copy_ends_with_nul},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_text, "base/text", tests, NULL, NULL);
