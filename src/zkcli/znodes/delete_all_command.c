/* delete_all_command.c -- deletes a znode and everything below it, in batches: deleteall.
 *
 * The subtree is walked twice.  The first walk only counts, and checks that all of it may be
 * listed: if not, nothing is deleted.  The second one deletes each znode once all below it has been
 * visited.  It keeps in memory the path visited last, whose parents must still wait, one batch, and
 * a few requests under way.
 *
 * A server that announces the recursive remove of ClickHouse Keeper gets that in the place of the second walk, if the
 * subtree fits one transaction. */
#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "base/value.h"
#include "client/path.h"
#include "client/requests.h"
#include "zkcli/commands.h"
#include "zkcli/tools.h"
#include "zkcli/znodes/walk.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/keeper.h"
#include "wire/multi.h"
#include "wire/opcode.h"

enum {
    BATCH_DEFAULT = 1000,         /* znodes in one request unless -b sets another number */
    BATCH_BYTES_MAX = 512 * 1024, /* bytes of their paths in one request */
    ENTRY_BYTES = 12,             /* what a delete takes in a transaction besides its path */
    REQUESTS_MAX = 10,            /* requests under way */
    STEP_MS = 100
};

typedef struct deletion {
    int64_t batch;       /* znodes in one request; 0: one by one, without a transaction */
    int64_t found;       /* znodes found by the first walk */
    int64_t found_bytes; /* what their deletes take in a transaction */
    int64_t deleted;     /* including those under way */
    const char *refused; /* a znode whose children may not be listed, or NULL */
    zk_buffer_t last;    /* the path visited last, without a NUL */
    int last_depth;      /* -1: none */
    zk_buffer_t paths;   /* the batch, with a NUL each */
    int32_t count;       /* of paths */
    int waiting;         /* requests under way */
    int32_t code;        /* of the request that failed first */
    const char *failed;  /* its znode, where it had one */
} deletion_t;

/* ---- the first walk ---- */

static bool count_znode(zk_shell_t *shell, const zk_cli_znode_t *znode, void *baton)
{
    deletion_t *deletion = baton;

    deletion->found++;
    deletion->found_bytes += ENTRY_BYTES + (int64_t)zk_str_size(znode->path);
    if (znode->code != ZK_CODE_OK)
        deletion->refused = apr_pstrdup(shell->scratch, znode->path.data);
    return deletion->refused == NULL;
}

/* ---- the second walk ---- */

/* Wait until no more than COUNT requests are under way; false when one has failed. */
static bool wait_for_answers(zk_shell_t *shell, deletion_t *deletion, int count)
{
    while (deletion->waiting > count) {
        zk_cli_show_progress(shell, "deleteall: %" PRId64 " of %" PRId64 " znodes deleted",
                             deletion->deleted, deletion->found);
        zk_client_step(shell->client, STEP_MS);
    }
    return deletion->code == ZK_CODE_OK;
}

static void on_deleted(void *baton, int32_t code, zk_str_t body)
{
    deletion_t *deletion = baton;

    deletion->waiting--;
    if (deletion->code == ZK_CODE_OK)
        deletion->code = code == ZK_CODE_OK ? zk_multi_code(body) : code;
}

/* One transaction for the whole batch. */
static void submit_batch(zk_shell_t *shell, deletion_t *deletion)
{
    const char *at = (const char *)zk_buffer_bytes(&deletion->paths);
    zk_client_request_t request = {ZK_OP_MULTI, NULL,          NULL,
                                   ZK_STR_NULL, ZK_WATCH_NONE, ZK_STR_NULL};
    zk_buffer_t body = ZK_BUFFER_INIT;
    int32_t i;

    for (i = 0; i < deletion->count; i++) {
        zk_delete_request_t record = {ZK_STR_NULL, -1};

        zk_arena_reset(shell->arena);
        record.path =
            zk_client_path_absolute(zk_client_chroot(shell->client), zk_str(at), shell->arena);
        zk_multi_header_encode(&body, ZK_OP_DELETE, false, -1);
        zk_record_encode(&zk_record_delete_request, &record, &body);
        at += strlen(at) + 1;
    }
    zk_multi_end_encode(&body);
    request.raw = zk_str_n((const char *)zk_buffer_bytes(&body), zk_buffer_size(&body));
    deletion->waiting++;
    zk_client_submit(shell->client, &request, on_deleted, deletion);
    zk_buffer_free(&body);
}

/* Delete the znodes of the batch; false when a deletion has failed. */
static bool send_batch(zk_shell_t *shell, deletion_t *deletion)
{
    const char *path = (const char *)zk_buffer_bytes(&deletion->paths);

    if (deletion->count == 0)
        return true;
    if (deletion->batch > 0) {
        submit_batch(shell, deletion);
    } else {
        zk_arena_reset(shell->arena);
        deletion->code = zk_client_delete(shell->client, zk_str(path), -1, shell->arena);
        if (deletion->code != ZK_CODE_OK)
            deletion->failed = apr_pstrdup(shell->scratch, path);
    }
    deletion->deleted += deletion->count;
    zk_buffer_clear(&deletion->paths);
    deletion->count = 0;
    return wait_for_answers(shell, deletion, REQUESTS_MAX - 1);
}

/* All znodes below `last` have been visited: delete it. */
static bool delete_last(zk_shell_t *shell, deletion_t *deletion)
{
    if (zk_buffer_size(&deletion->last) == 0)
        zk_buffer_append(&deletion->paths, "/", 1); /* the root znode */
    zk_buffer_append(&deletion->paths, zk_buffer_bytes(&deletion->last),
                     zk_buffer_size(&deletion->last));
    zk_buffer_append(&deletion->paths, "", 1);
    deletion->count++;
    return (deletion->count < deletion->batch &&
            zk_buffer_size(&deletion->paths) < BATCH_BYTES_MAX) ||
           send_batch(shell, deletion);
}

/* Delete the znode visited last and its parents up to DEPTH. */
static bool delete_down_to(zk_shell_t *shell, deletion_t *deletion, int depth)
{
    zk_buffer_t *last = &deletion->last;

    while (deletion->last_depth >= depth) {
        if (!delete_last(shell, deletion))
            return false;
        while (last->length > last->start && last->data[--last->length] != '/')
            ;
        deletion->last_depth--;
    }
    return true;
}

static bool delete_znode(zk_shell_t *shell, const zk_cli_znode_t *znode, void *baton)
{
    deletion_t *deletion = baton;

    if (!delete_down_to(shell, deletion, znode->depth))
        return false;
    zk_buffer_clear(&deletion->last);
    zk_buffer_append(&deletion->last, znode->path.data, zk_str_size(znode->path));
    deletion->last_depth = znode->depth;
    return true;
}

static int finish(zk_shell_t *shell, const deletion_t *deletion, int32_t code, const char *where)
{
    if (deletion->failed != NULL)
        return zk_cli_finish(shell, deletion->code, deletion->failed);
    if (deletion->code != ZK_CODE_OK) {
        zk_cli_complain(shell, "Failed to delete some node(s) in the subtree!");
        return zk_cli_fail_by_code(shell, deletion->code);
    }
    if (code == ZK_CODE_OK && deletion->deleted == 0)
        return ZK_CLI_FAILED; /* the walk was interrupted */
    return zk_cli_finish(shell, code, where);
}

static int delete_tree(zk_shell_t *shell, deletion_t *deletion, const char *root)
{
    zk_cli_walk_t options = {.depth_max = -1};
    const char *where = "";
    int32_t code;

    deletion->last = ZK_BUFFER_INIT;
    deletion->paths = ZK_BUFFER_INIT;
    deletion->last_depth = -1;
    code = zk_cli_walk(shell, root, &options, delete_znode, deletion, &where);
    if (code == ZK_CODE_OK && deletion->code == ZK_CODE_OK && delete_down_to(shell, deletion, 0))
        send_batch(shell, deletion);
    wait_for_answers(shell, deletion, 0);
    zk_buffer_free(&deletion->last);
    zk_buffer_free(&deletion->paths);
    return finish(shell, deletion, code, where);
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
    zk_cli_walk_t options = {.depth_max = -1, .title = "deleteall"};
    const char *text = zk_arguments_value(arguments, "b");
    deletion_t deletion = {.batch = BATCH_DEFAULT};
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
    if (deletion.refused != NULL)
        return zk_cli_finish(shell, ZK_CODE_NO_AUTH, deletion.refused);
    if (remove_at_once(shell, &deletion, root, text != NULL ? deletion.batch : INT32_MAX, &code))
        return zk_cli_finish(shell, code, root);
    return delete_tree(shell, &deletion, root);
}
