/* test_path.c -- tests which paths are valid, with the limits of the Java server. */
#include "lib/zk_test.h"
#include "tree/path.h"

static bool valid(const char *path)
{
    return zk_path_is_valid(zk_str(path));
}

static void ordinary_paths_are_valid(void)
{
    CU_ASSERT_TRUE(valid("/"));
    CU_ASSERT_TRUE(valid("/a"));
    CU_ASSERT_TRUE(valid("/a/b c:\\d"));
    CU_ASSERT_TRUE(valid("/.../.x/..x/x../x."));
    CU_ASSERT_TRUE(valid("/\xc3\xa4\xe2\x82\xac"));
}

static void paths_of_a_wrong_form_are_refused(void)
{
    CU_ASSERT_FALSE(valid(NULL));
    CU_ASSERT_FALSE(valid(""));
    CU_ASSERT_FALSE(valid("a"));
    CU_ASSERT_FALSE(valid("/a/"));
    CU_ASSERT_FALSE(valid("//a"));
    CU_ASSERT_FALSE(valid("/a//b"));
    CU_ASSERT_FALSE(valid("/."));
    CU_ASSERT_FALSE(valid("/.."));
    CU_ASSERT_FALSE(valid("/a/./b"));
    CU_ASSERT_FALSE(valid("/a/../b"));
    CU_ASSERT_FALSE(valid("/a/.."));
    CU_ASSERT_FALSE(zk_path_is_valid(zk_str_n("/a\0b", 4)));
}

static void the_same_characters_are_refused_as_in_java(void)
{
    CU_ASSERT_FALSE(valid("/\x01"));
    CU_ASSERT_FALSE(valid("/\x1f"));
    CU_ASSERT_TRUE(valid("/\x20"));
    CU_ASSERT_TRUE(valid("/\x7e"));
    CU_ASSERT_FALSE(valid("/\x7f"));
    CU_ASSERT_FALSE(valid("/\xc2\x80"));
    CU_ASSERT_FALSE(valid("/\xc2\x9f"));
    CU_ASSERT_TRUE(valid("/\xc2\xa0"));
    CU_ASSERT_TRUE(valid("/\xed\x9f\xbf"));      /* U+D7FF */
    CU_ASSERT_FALSE(valid("/\xee\x80\x80"));     /* U+E000 */
    CU_ASSERT_FALSE(valid("/\xef\xa3\xbf"));     /* U+F8FF */
    CU_ASSERT_TRUE(valid("/\xef\xa4\x80"));      /* U+F900 */
    CU_ASSERT_TRUE(valid("/\xef\xbf\xaf"));      /* U+FFEF */
    CU_ASSERT_FALSE(valid("/\xef\xbf\xb0"));     /* U+FFF0 */
    CU_ASSERT_FALSE(valid("/\xef\xbf\xbd"));     /* U+FFFD */
    CU_ASSERT_FALSE(valid("/\xf0\x9f\x90\xb4")); /* a surrogate pair in Java */
}

static void malformed_utf8_is_refused(void)
{
    CU_ASSERT_FALSE(valid("/\x80"));
    CU_ASSERT_FALSE(valid("/\xc3"));
    CU_ASSERT_FALSE(valid("/\xc0\xaf"));
    CU_ASSERT_FALSE(valid("/\xe0\x9f\xbf"));
    CU_ASSERT_FALSE(valid("/\xe2\x82/x"));
    CU_ASSERT_FALSE(valid("/\xed\xa0\x80"));
}

static void the_parent_and_the_name_of_a_path_are_found(void)
{
    CU_ASSERT_TRUE(zk_str_equal_c(zk_path_parent(zk_str("/a")), ""));
    CU_ASSERT_TRUE(zk_str_equal_c(zk_path_parent(zk_str("/a/b")), "/a"));
    CU_ASSERT_TRUE(zk_str_equal_c(zk_path_above(zk_str("/a/b")), "/a"));
    CU_ASSERT_TRUE(zk_str_equal_c(zk_path_above(zk_str("/a")), "/"));
    CU_ASSERT_TRUE(zk_str_equal_c(zk_path_above(zk_str("/")), ""));
    CU_ASSERT_TRUE(zk_str_equal_c(zk_path_name(zk_str("/a/b")), "b"));
    CU_ASSERT_TRUE(zk_str_equal_c(zk_path_name(zk_str("/a/")), ""));
}

static void the_weaker_rule_requires_a_slash_and_no_nul(void)
{
    CU_ASSERT_TRUE(zk_path_has_parent_form(zk_str("a/")));
    CU_ASSERT_FALSE(zk_path_has_parent_form(zk_str("a")));
    CU_ASSERT_FALSE(zk_path_has_parent_form(zk_str("")));
    CU_ASSERT_FALSE(zk_path_has_parent_form(zk_str(NULL)));
    CU_ASSERT_FALSE(zk_path_has_parent_form(zk_str_n("/\0", 2)));
}

static void a_path_is_within_another_by_whole_components(void)
{
    CU_ASSERT_TRUE(zk_path_is_within(zk_str("/a/b"), zk_str("/a")));
    CU_ASSERT_TRUE(zk_path_is_within(zk_str("/"), zk_str("/")));
    CU_ASSERT_FALSE(zk_path_is_within(zk_str("/"), zk_str("/a")));
    CU_ASSERT_TRUE(zk_path_is_within(zk_str("/a"), zk_str("/a")));
    CU_ASSERT_FALSE(zk_path_is_within(zk_str("/ab"), zk_str("/a")));
    CU_ASSERT_FALSE(zk_path_is_within(zk_str("/"), zk_str("/a")));
    CU_ASSERT_TRUE(zk_path_is_within(zk_str("/a"), zk_str("/")));
}

static void four_paths_are_special(void)
{
    CU_ASSERT_TRUE(zk_path_is_special(zk_str("/")));
    CU_ASSERT_TRUE(zk_path_is_special(zk_str("/zookeeper")));
    CU_ASSERT_TRUE(zk_path_is_special(zk_str("/zookeeper/quota")));
    CU_ASSERT_TRUE(zk_path_is_special(zk_str("/zookeeper/config")));
    CU_ASSERT_FALSE(zk_path_is_special(zk_str("/zookeeper/quota/a")));
    CU_ASSERT_FALSE(zk_path_is_special(zk_str("")));
}

static const zk_test_t tests[] = {
    {"ordinary paths are valid", ordinary_paths_are_valid},
    {"paths of a wrong form are refused", paths_of_a_wrong_form_are_refused},
    {"the same characters are refused as in Java", the_same_characters_are_refused_as_in_java},
    {"malformed UTF-8 is refused", malformed_utf8_is_refused},
    {"the parent and the name of a path are found", the_parent_and_the_name_of_a_path_are_found},
    {"the weaker rule requires a slash and no NUL", the_weaker_rule_requires_a_slash_and_no_nul},
    {"a path is within another by whole components", a_path_is_within_another_by_whole_components},
    {"four paths are special", four_paths_are_special},
    {NULL, NULL},
};

ZK_TEST_SUITE(suite_path, "tree/path", tests, NULL, NULL);
