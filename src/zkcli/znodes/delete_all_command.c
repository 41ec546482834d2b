/* delete_all_command.c -- deletes a znode and everything below it, in batches: deleteall.
 *
 * The subtree is walked twice.  The first walk only counts, and checks that all of it may be
 * listed: if not, nothing is deleted.  The second one deletes each znode once all below it has been
 * visited.
 *
 * A server that announces the recursive remove of ClickHouse Keeper gets that in the place of the second walk, if the
 * subtree fits one transaction. */
#include <inttypes.h>

#include "base/plat.h"
#include "base/value.h"
#include "client/path.h"
#include "client/requests.h"
#include "zkcli/commands.h"
#include "zkcli/tools.h"
#include "zkcli/znodes/delete_walk.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/keeper.h"
#include "wire/opcode.h"

enum {
    BATCH_DEFAULT = 1000,         /* znodes in one request unless -b sets another number */
    BATCH_BYTES_MAX = 512 * 1024, /* bytes of their paths in one request */
    ENTRY_BYTES = 12,             /* what a delete takes in a transaction besides its path */
    REQUESTS_MAX = 10             /* requests under way */
};

typedef struct deletion {
    zk_shell_t *shell;
    int64_t batch;       /* znodes in one request; 0: one by one */
    int64_t found;       /* znodes found by the first walk */
    int64_t found_bytes; /* what their deletes take in a transaction */
    int64_t deleted;     /* including those under way */
    zk_batch_t writes;
} deletion_t;

/* ---- the first walk ---- */

static bool count_znode(zk_shell_t *shell, const zk_cli_znode_t *znode, void *baton)
{
    deletion_t *deletion = baton;

    (void)shell;
    deletion->found++;
    deletion->found_bytes += ENTRY_BYTES + (int64_t)zk_str_size(znode->path);
    return true;
}

/* ---- the second walk ---- */

static bool delete_znode(void *baton, zk_batch_change_t *change)
{
    deletion_t *deletion = baton;

    zk_cli_show_progress(deletion->shell, "deleteall: %" PRId64 " of %" PRId64 " znodes deleted", deletion->deleted++,
                         deletion->found);
    change->version = -1;
    return zk_batch_add(&deletion->writes, change);
}

static int delete_tree(zk_shell_t *shell, deletion_t *deletion, const char *root)
{
    const zk_cli_walk_t options = {.needs_all = true, .depth_max = -1};
    zk_batch_t *writes = &deletion->writes;
    const char *where = "";
    int exit_code;
    int32_t code;

    *writes = zk_cli_batch(shell);
    writes->bytes_max = writes->bytes_max < BATCH_BYTES_MAX ? writes->bytes_max : BATCH_BYTES_MAX;
    writes->changes_max = deletion->batch > 0 ? (size_t)deletion->batch : 1;
    writes->requests_max = deletion->batch > 0 ? REQUESTS_MAX : 1;
    code = zk_cli_walk_to_delete(shell, root, &options, NULL, delete_znode, deletion, &where);
    if (zk_batch_finish(writes)) {
        bool is_cut_off = plat_interrupt_seen() || shell->output.has_failed;

        exit_code = is_cut_off ? ZK_CLI_FAILED : zk_cli_finish(shell, code, where);
    } else if (deletion->batch == 0) {
        exit_code = zk_cli_finish(shell, writes->code, writes->failed.path.data);
    } else {
        zk_cli_complain(shell, "Failed to delete some node(s) in the subtree!");
        exit_code = zk_cli_fail_by_code(shell, writes->code);
    }
    zk_batch_free(writes);
    return exit_code;
}

/* ---- the recursive remove ---- */

/* A znode that somebody has copied to that path has a zxid, and promises nothing. */
static bool has_recursive_remove(zk_shell_t *shell)
{
    zk_get_data_request_t request = {zk_str(ZK_KEEPER_FLAGS_PATH), false};
    zk_get_data_response_t flags;

    return zk_client_call(shell->client, ZK_OP_GET_DATA, &zk_record_get_data_request, &request,
                          &zk_record_get_data_response, &flags, shell->arena) == ZK_CODE_OK &&
           flags.stat.czxid == 0 && flags.data.length > 0 && (flags.data.data[0] & ZK_KEEPER_REMOVE_RECURSIVE) != 0;
}

/* Delete ROOT in one transaction of at most LIMIT znodes, with the result *CODE.  False: it is left to batches, which
 * have no such limit and need no right on the leaves. */
static bool remove_at_once(zk_shell_t *shell, const deletion_t *deletion, const char *root, int64_t limit,
                           int32_t *code)
{
    zk_delete_request_t request = {ZK_STR_NULL, (int32_t)limit};

    zk_arena_reset(shell->arena);
    if (deletion->found > limit || deletion->found_bytes > BATCH_BYTES_MAX || !has_recursive_remove(shell) ||
        plat_interrupt_seen()) /* Ctrl+C may have ended the first walk */
        return false;
    request.path = zk_client_path_absolute(zk_client_chroot(shell->client), zk_str(root), shell->arena);
    *code = zk_client_call(shell->client, ZK_OP_REMOVE_RECURSIVE, &zk_record_delete_request, &request, NULL, NULL,
                           shell->arena);
    return *code != ZK_CODE_NOT_EMPTY && *code != ZK_CODE_NO_AUTH && *code != ZK_CODE_BAD_ARGUMENTS;
}

int zk_cli_run_delete_all(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    zk_cli_walk_t options = {.needs_all = true, .depth_max = -1, .title = "deleteall"};
    const char *text = zk_arguments_value(arguments, "b");
    deletion_t deletion = {.shell = shell, .batch = BATCH_DEFAULT};
    const char *where = "";
    const char *root;
    int32_t code;

    if (text != NULL && !zk_value_parse_int(text, &deletion.batch, INT32_MIN, INT32_MAX))
        return zk_cli_refuse(shell, "-b argument must be an int value");
    if (deletion.batch < 0)
        deletion.batch = 0;
    root = arguments->words[0];
    if (!zk_cli_path_is_valid(shell, root, false))
        return ZK_CLI_FAILED;
    code = zk_cli_walk(shell, root, &options, count_znode, &deletion, &where);
    if (code != ZK_CODE_OK)
        return zk_cli_finish(shell, code, where);
    if (remove_at_once(shell, &deletion, root, text != NULL ? deletion.batch : INT32_MAX, &code))
        return zk_cli_finish(shell, code, root);
    return delete_tree(shell, &deletion, root);
}
