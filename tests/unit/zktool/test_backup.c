/* test_backup.c -- tests backups of data directories, and data directories made of them. */
#include "tool_fixture.h"

#include <stdlib.h>
#include <string.h>

#include <apr_file_io.h>

#include "zktool/tool.h"

static const char *backup;

static void setup(void)
{
    backup = zk_test_path("backup.gz");
}

/* The znodes and sessions in SNAPSHOT, as zktool prints them, without the last zxid. */
static const char *content(const char *snapshot)
{
    ran_t ran = run_tool("", "snapshot", "-d", snapshot, NULL);

    const char *end = strstr(ran.out, "Last zxid:");

    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_OK);
    CU_ASSERT_PTR_NOT_NULL_FATAL(end);
    return apr_pstrmemdup(zk_test_pool(), ran.out, (apr_size_t)(end - ran.out));
}

/* Back up the data of golden NAME, whose last transaction is ZXID, and start again from that. */
static void check_round_trip(const char *name, const char *zxid)
{
    const char *dir = join(zk_untar_golden(name), "data");
    const char *again = zk_test_path("again");
    const char *epoch;
    const char *file;
    ran_t ran = run_tool("", "backup", backup, dir, NULL);

    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_OK);
    CU_ASSERT_STRING_EQUAL(ran.err, "");
    contains(ran.out, apr_pstrcat(zk_test_pool(), "at zxid 0x", zxid, NULL));
    CU_ASSERT_FALSE(zk_test_exists(zk_test_path("backup.gz.tmp")));
    CU_ASSERT_EQUAL(run_tool("", "restore", backup, again, "--dry-run", NULL).code, ZK_TOOL_OK);
    CU_ASSERT_FALSE(zk_test_exists(again));
    CU_ASSERT_EQUAL(run_tool("", "restore-backup", "--keep-sessions", backup, again, NULL).code, ZK_TOOL_OK);
    epoch = zk_test_read_text(join(again, "version-2/currentEpoch"));
    CU_ASSERT_STRING_EQUAL(zk_test_read_text(join(again, "version-2/acceptedEpoch")), epoch);
    CU_ASSERT_TRUE(strtoll(epoch, NULL, 10) > 0);
    file = apr_psprintf(zk_test_pool(), "%s/version-2/snapshot.%" APR_UINT64_T_HEX_FMT ".gz", again,
                        (uint64_t)strtoll(epoch, NULL, 10) << 32);
    CU_ASSERT_STRING_EQUAL(content(file), content(backup));
}

static void a_backup_has_everything_that_the_log_has(void)
{
    check_round_trip("paddock-0.1.0/standalone", "5c");
}

static void data_of_a_java_server_is_backed_up_too(void)
{
    check_round_trip("java-3.8/standalone", "5c");
}

static void a_damaged_log_gives_no_backup(void)
{
    const char *dir = join(zk_untar_golden("paddock-0.1.0/standalone"), "data");
    ran_t ran;

    flip(join(dir, "version-2/log.4f"), 200, 1);
    ran = run_tool("", "backup", backup, dir, NULL);
    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_FAILED);
    contains(ran.err, "log.4f");
    CU_ASSERT_FALSE(zk_test_exists(backup));
}

static void a_damaged_backup_restores_nothing(void)
{
    const char *dir = join(zk_untar_golden("paddock-0.1.0/standalone"), "data");
    ran_t ran;

    CU_ASSERT_EQUAL(run_tool("", "backup", backup, dir, NULL).code, ZK_TOOL_OK);
    flip(backup, 100, 1);
    ran = run_tool("", "restore", backup, zk_test_path("again"), NULL);
    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_FAILED);
    contains(ran.err, "backup.gz");
    CU_ASSERT_FALSE(zk_test_exists(zk_test_path("again")));
}

static void nothing_is_overwritten(void)
{
    const char *dir = join(zk_untar_golden("paddock-0.1.0/standalone"), "data");
    ran_t ran;

    CU_ASSERT_EQUAL(run_tool("", "backup", backup, dir, NULL).code, ZK_TOOL_OK);
    ran = run_tool("", "backup", backup, dir, NULL);
    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_FAILED);
    contains(ran.err, "exists, and is not overwritten; the new file comes first");
    CU_ASSERT_EQUAL(run_tool("", "backup", "-", dir, NULL).code, ZK_TOOL_INVALID);
    ran = run_tool("", "restore", backup, dir, NULL);
    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_FAILED);
    contains(ran.err, "has data of a server");
    ran = run_tool("", "restore", dir, backup, NULL);
    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_INVALID);
    contains(ran.err, "restore it with: zktool recover --to DIR ");
    contains(run_tool("", "restore-backup", dir, backup, NULL).err, "the backup comes first");
    contains(run_tool("", "restore-backup", dir, dir, NULL).err, "'zktool recover'");
    CU_ASSERT_EQUAL(run_tool("", "restore-damaged", backup, zk_test_path("new"), NULL).code, ZK_TOOL_INVALID);
    CU_ASSERT_FALSE(zk_test_exists(zk_test_path("new")));
    ran = run_tool("", "restore", backup, NULL);
    CU_ASSERT_EQUAL(ran.code, ZK_TOOL_INVALID);
    contains(ran.err, "restore it with: zktool recover --to DIR ");
}

static void wrong_arguments_are_refused(void)
{
    CU_ASSERT_EQUAL(run_tool("", "backup", NULL).code, ZK_TOOL_INVALID);
    CU_ASSERT_EQUAL(run_tool("", "backup", "--all", "x", NULL).code, ZK_TOOL_INVALID);
    CU_ASSERT_EQUAL(run_tool("", "backup", backup, zk_test_path("none"), NULL).code,
                    ZK_TOOL_FAILED);
}

static const zk_test_t tests[] = {
    {"a backup has everything that the log has", a_backup_has_everything_that_the_log_has},
    {"data of a Java server is backed up, too", data_of_a_java_server_is_backed_up_too},
    {"a damaged log gives no backup", a_damaged_log_gives_no_backup},
    {"a damaged backup restores nothing", a_damaged_backup_restores_nothing},
    {"nothing is overwritten", nothing_is_overwritten},
    {"wrong arguments are refused", wrong_arguments_are_refused},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_backup, "zktool/backup", tests, setup, NULL);
