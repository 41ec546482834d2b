/* tool.h -- zktool: examines and repairs logs and snapshots without a server.
 *
 * One executable, one file per subcommand; a subcommand reads its arguments, writes to the given
 * streams and returns the exit code.  Output is the same as that of upstream's tool, if there is
 * one, so that programs can still parse it; exit codes are not zero after a failure, and a failure
 * leaves no incomplete file. */
#ifndef ZK_ZKTOOL_TOOL_H
#define ZK_ZKTOOL_TOOL_H

#include <stdio.h>
#include <apr_pools.h>

typedef struct zk_tool {
    FILE *in;
    FILE *out;
    FILE *err;
    apr_pool_t *pool;
} zk_tool_t;

enum {
    ZK_TOOL_OK = 0,
    ZK_TOOL_FAILED = 1, /* upstream's UNEXPECTED_ERROR */
    ZK_TOOL_INVALID = 2 /* upstream's INVALID_INVOCATION */
};

/* Run the subcommand ARGV[1] with the arguments after it; returns the exit code. */
int zk_tool_run(zk_tool_t *tool, int argc, const char *const *argv);

/* The subcommands: ARGV[0] is the first argument after the subcommand. */
int zk_tool_txnlog(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_snapshot(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_cleanup(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_check(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_restore(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_restore_subtree(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_backup(zk_tool_t *tool, int argc, const char *const *argv);
/* `restore --at T --to DIR`, which zk_tool_restore passes on. */
int zk_tool_restore_at(zk_tool_t *tool, int argc, const char *const *argv);
/* Say which option of `restore` is MISSING (NULL: the arguments are wrong otherwise), and print all
 * its forms.  Returns the exit code. */
int zk_tool_restore_use(const zk_tool_t *tool, const char *missing);
int zk_tool_history(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_get(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_ls(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_export(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_diff(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_compare(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_certs(zk_tool_t *tool, int argc, const char *const *argv);
int zk_tool_summary(zk_tool_t *tool, int argc, const char *const *argv);

/* DIR without a final version-2, because users may give that directory, too. */
const char *zk_tool_data_dir(const char *dir, apr_pool_t *pool);

#endif
