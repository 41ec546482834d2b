/* import_prune.c -- finds the znodes that the input of an import lacks, and that may be deleted.
 *
 * An ephemeral belongs to a running client, so it stays, and so do its ancestors. */
#include <string.h>

#include "base/plat.h"
#include "client/path.h"
#include "client/requests.h"
#include "wire/code.h"
#include "zkcli/tools.h"
#include "zkcli/transfer/import.h"
#include "zkcli/znodes/walk.h"

#define SYSTEM_PATH "/zookeeper"

/* A znode whose descendants are still being visited. */
typedef struct open_znode {
    size_t path_size;
    int32_t version;
    bool stays;
} open_znode_t;

typedef struct pruning {
    zk_import_t *import;
    apr_array_header_t *open; /* of open_znode_t, by depth */
    zk_buffer_t path;         /* of the last znode; those of the open ones are its prefixes */
} pruning_t;

static void close_down_to(pruning_t *pruning, int depth)
{
    while (pruning->open->nelts > depth) {
        const open_znode_t *znode = apr_array_pop(pruning->open);
        zk_import_change_t change = {.action = ZK_IMPORT_DELETE, .version = znode->version};

        change.znode.path = zk_str_n((const char *)zk_buffer_bytes(&pruning->path), znode->path_size);
        if (!znode->stays)
            zk_import_write(pruning->import, &change);
        else if (pruning->open->nelts > 0)
            APR_ARRAY_IDX(pruning->open, pruning->open->nelts - 1, open_znode_t).stays = true;
    }
}

static bool visit(zk_shell_t *shell, const zk_cli_znode_t *znode, void *baton)
{
    pruning_t *pruning = baton;
    zk_import_t *import = pruning->import;

    (void)shell;
    if (znode->code != ZK_CODE_OK) {
        zk_import_fail(import, 0, znode->code, znode->path);
        return false;
    }
    close_down_to(pruning, znode->depth);
    APR_ARRAY_PUSH(pruning->open, open_znode_t) = (open_znode_t){
        zk_str_size(znode->path), znode->stat.version,
        znode->stat.ephemeral_owner != 0 || zk_import_knows(import, znode->path)};
    zk_buffer_clear(&pruning->path);
    zk_buffer_append(&pruning->path, znode->path.data, zk_str_size(znode->path));
    return !import->has_failed;
}

void zk_import_prune(zk_import_t *import)
{
    zk_shell_t *shell = import->shell;
    const char *root = zk_import_target(import), *where = root;
    zk_str_t absolute = zk_client_path_absolute(zk_client_chroot(shell->client), zk_str(root), shell->arena);
    zk_cli_walk_t options = {.depth_max = -1, .title = "import: pruning"};
    pruning_t pruning = {import, apr_array_make(shell->scratch, 16, sizeof(open_znode_t)), ZK_BUFFER_INIT};
    int32_t code;

    if (zk_cli_is_below(absolute, zk_str(SYSTEM_PATH))) {
        zk_import_reject(import, 0, "--prune does not delete below " SYSTEM_PATH);
        return;
    }
    options.without = absolute.length == 1 ? SYSTEM_PATH : NULL;
    code = zk_cli_walk(shell, root, &options, visit, &pruning, &where);
    if (code != ZK_CODE_OK)
        zk_import_fail(import, 0, code, zk_str(where));
    else if (shell->output.has_failed) /* that ends a walk */
        zk_import_reject(import, 0, "the changes cannot be printed");
    else if (!import->has_failed && !plat_interrupt_seen())
        close_down_to(&pruning, 0);
    zk_buffer_free(&pruning.path);
}
