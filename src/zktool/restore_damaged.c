/* restore_damaged.c -- zktool restore: restores a backup, or data files that a server put aside as damaged,
 * if they load.
 *
 * A member of an ensemble puts its files aside when they do not load.  If they were not damaged, or
 * if no other server has the data, an administrator may need them again. */
#include "zktool/tool.h"

#include <inttypes.h>
#include <string.h>

#include <apr_file_info.h>

#include "base/moment.h"
#include "store/restore.h"
#include "zktool/backup.h"

/* As in check.c: the length of a record is limited only by the file. */
#define RECORD_BYTES_MAX ((int64_t)1 << 30)

static void print_forms(FILE *to)
{
    fputs(
        "usage: zktool restore --at T --to DIR [--ids N,N...] [CONFIG | DIR ...]\n"
        "    makes the data directory of a new server of what the data was at T; with --ids 1,2,3\n"
        "    DIR gets the dataDirs 1, 2 and 3 of an ensemble, each with its myid\n"
        "  zktool restore --at T --path PATH --into HOST:PORT [--dry-run | --yes] [--auth FILE]\n"
        "                 [--tls...] [--user NAME] [CONFIG | DIR ...]\n"
        "    brings a subtree of a running ensemble back to what it was at T; FILE has what one\n"
        "    types after addauth in zkcli, such as: digest bob:secret; --tls... and --user are\n"
        "    those of zkcli\n"
        "  zktool restore [--dry-run] FILE DATADIR\n"
        "    makes a data directory of a file that 'zktool backup' wrote\n"
        "  zktool restore [--dry-run] DATADIR [DATALOGDIR]\n"
        "    gives files that a server put aside as damaged their names back, when they load\n"
        "T is " ZK_MOMENT_EXAMPLES "\n",
        to);
}

int zk_tool_restore_use(const zk_tool_t *tool, const char *missing)
{
    if (missing != NULL)
        fprintf(tool->err, "restore: %s is missing\n", missing);
    print_forms(tool->err);
    return ZK_TOOL_INVALID;
}

static int fail(const zk_tool_t *tool, const zk_note_t *note)
{
    fprintf(tool->err, "%s\n", note->text);
    return ZK_TOOL_FAILED;
}

/* Print the content of the files.  Returns whether they can be restored. */
static bool describe(const zk_tool_t *tool, const zk_store_aside_t *aside)
{
    if (aside->count == 0)
        fputs("no files were put aside as damaged\n", tool->out);
    else if (!aside->is_whole)
        fprintf(tool->out, "%" PRId32 " files were put aside, and they do not load: %s\n",
                aside->count, aside->why.text);
    else
        fprintf(tool->out,
                "%" PRId32 " files were put aside, and they load: snapshot of zxid 0x%" PRIx64
                " and %" PRId64 " transactions, up to zxid 0x%" PRIx64 "\n",
                aside->count, (uint64_t)aside->loaded.snapshot_zxid, aside->loaded.txns_count,
                (uint64_t)aside->loaded.last_zxid);
    return aside->count > 0 && aside->is_whole;
}

/* Open the store, which takes its lock: no server may use the directory meanwhile. */
static int restore(const zk_tool_t *tool, const zk_store_options_t *options, bool dry_run,
                   apr_pool_t *pool)
{
    zk_store_aside_t aside;
    zk_note_t note = {""};
    zk_store_t *store;
    apr_status_t rv = zk_store_open(&store, options, pool, &note);

    if (rv == APR_SUCCESS)
        rv = zk_store_look_aside(store, &aside, pool, &note);
    if (rv != APR_SUCCESS)
        return fail(tool, &note);
    if (!describe(tool, &aside))
        return aside.count > 0 ? ZK_TOOL_FAILED : ZK_TOOL_OK;
    if (dry_run)
        return ZK_TOOL_OK;
    if (zk_store_restore(store, &aside, pool, &note) != APR_SUCCESS)
        return fail(tool, &note);
    fputs("restored; what was there before now ends in .replaced\n", tool->out);
    return ZK_TOOL_OK;
}

static bool has_word(int argc, const char *const *argv, const char *word)
{
    while (argc > 0)
        if (strcmp(argv[--argc], word) == 0)
            return true;
    return false;
}

/* Say what is wrong where DATADIR [DATALOGDIR] are expected, and return the exit code. */
static int check_words(const zk_tool_t *tool, int argc, const char *const *argv)
{
    apr_finfo_t info;
    apr_status_t rv = apr_stat(&info, argv[0], APR_FINFO_TYPE, tool->pool);

    if (APR_STATUS_IS_ENOENT(rv)) {
        fprintf(tool->err, "'%s' does not exist\n", argv[0]);
        return ZK_TOOL_FAILED;
    }
    if (argc == 1 && zk_tool_is_backup(argv[0], tool->pool)) {
        fprintf(
            tool->err,
            "'%s' is a file; name the data directory to make of it: zktool restore %s DATADIR\n",
            argv[0], argv[0]);
        return ZK_TOOL_INVALID;
    }
    if (argc == 2 && zk_tool_is_backup(argv[1], tool->pool)) {
        fprintf(tool->err, "'%s' is a file; the backup comes first: zktool restore %s %s\n",
                argv[1], argv[1], argv[0]);
        return ZK_TOOL_INVALID;
    }
    return ZK_TOOL_OK;
}

int zk_tool_restore(zk_tool_t *tool, int argc, const char *const *argv)
{
    zk_store_options_t options = {.record_bytes_max = RECORD_BYTES_MAX, .force_sync = true};
    bool dry_run = argc > 0 && strcmp(argv[0], "--dry-run") == 0;
    apr_pool_t *pool;
    int code;

    if (has_word(argc, argv, "--help") || has_word(argc, argv, "-h")) {
        print_forms(tool->out);
        return ZK_TOOL_OK;
    }
    if (has_word(argc, argv, "--to"))
        return zk_tool_restore_at(tool, argc, argv);
    if (has_word(argc, argv, "--into") || has_word(argc, argv, "--path"))
        return zk_tool_restore_subtree(tool, argc, argv);
    if (has_word(argc, argv, "--at"))
        return zk_tool_restore_use(tool, "--to DIR, or --path PATH --into HOST:PORT,");
    argc -= dry_run;
    argv += dry_run;
    if (argc < 1 || argc > 2 || argv[0][0] == '-' || (argc == 2 && argv[1][0] == '-'))
        return zk_tool_restore_use(tool, NULL);
    if (argc == 2 && zk_tool_is_backup(argv[0], tool->pool))
        return zk_tool_restore_backup(tool, argv[0], argv[1], dry_run);
    code = check_words(tool, argc, argv);
    if (code != ZK_TOOL_OK)
        return code;
    options.data_dir = zk_tool_data_dir(argv[0], tool->pool);
    options.log_dir = argc == 2 ? zk_tool_data_dir(argv[1], tool->pool) : NULL;
    apr_pool_create(&pool, tool->pool);
    code = restore(tool, &options, dry_run, pool);
    apr_pool_destroy(pool); /* releases the lock */
    return code;
}
