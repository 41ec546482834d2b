/* test_tool.c -- tests how zktool finds its subcommands. */
#include "tool_fixture.h"

#include "zktool/tool.h"

static void help_names_every_subcommand(void)
{
    static const char *const names[] = {"txnlog",  "snapshot", "check",
                                        "cleanup", "compare",  "summary"};
    ran_t ran = run_tool("", "help", NULL);
    size_t i;

    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_OK);
    for (i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        contains(ran.out, names[i]);
}

static void help_explains_a_subcommand_or_a_group(void)
{
    contains(run_tool("", "help", "restore-subtree", NULL).out, "usage: zktool restore-subtree --path PATH");
    contains(run_tool("", "certs", "-h", NULL).out, "usage: zktool certs check CONFIG");
    contains(run_tool("", "-h", NULL).out, "restore-subtree");
    CU_ASSERT_EQUAL(run_tool("", "nosuch", "--help", NULL).code, ZK_TOOL_INVALID);
}

static void an_unknown_subcommand_is_refused(void)
{
    ran_t ran = run_tool("", "nosuch", NULL);

    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_INVALID);
    contains(ran.err, "'nosuch'");
    CU_ASSERT_EQUAL(run_tool("", NULL).code, ZK_TOOL_INVALID);
}

static void the_version_is_printed(void)
{
    ran_t ran = run_tool("", "version", NULL);

    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_OK);
    contains(ran.out, PADDOCK_VERSION);
}

static const zk_test_t tests[] = {
    {"help names every subcommand", help_names_every_subcommand},
    {"help explains a subcommand or a group", help_explains_a_subcommand_or_a_group},
    {"an unknown subcommand is refused", an_unknown_subcommand_is_refused},
    {"the version is printed", the_version_is_printed},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_tool, "zktool/tool", tests, NULL, NULL);
