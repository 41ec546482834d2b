/* delete_walk.c -- visits a subtree in the order in which its znodes can be deleted. */
#include "zkcli/znodes/delete_walk.h"

#include "base/plat.h"
#include "wire/code.h"

/* A znode whose descendants are still being visited. */
typedef struct open_znode {
    size_t path_size;
    int32_t version;
    bool stays;
} open_znode_t;

typedef struct delete_walk {
    zk_cli_walk_fn_t *stays;
    zk_cli_delete_fn_t *remove;
    void *baton;
    apr_array_header_t *open; /* of open_znode_t, by depth */
    zk_buffer_t path;         /* of the last znode; those of the open ones are its prefixes */
    bool goes_on;
} delete_walk_t;

static void close_down_to(delete_walk_t *walk, int depth)
{
    while (walk->goes_on && walk->open->nelts > depth) {
        const open_znode_t *znode = apr_array_pop(walk->open);
        zk_batch_change_t deletion = {.action = ZK_BATCH_DELETE, .version = znode->version};

        deletion.path = zk_str_n((const char *)zk_buffer_bytes(&walk->path), znode->path_size);
        if (!znode->stays)
            walk->goes_on = walk->remove(walk->baton, &deletion);
        else if (walk->open->nelts > 0)
            APR_ARRAY_IDX(walk->open, walk->open->nelts - 1, open_znode_t).stays = true;
    }
}

static bool visit(zk_shell_t *shell, const zk_cli_znode_t *znode, void *baton)
{
    delete_walk_t *walk = baton;

    close_down_to(walk, znode->depth);
    APR_ARRAY_PUSH(walk->open, open_znode_t) = (open_znode_t){
        zk_str_size(znode->path), znode->stat.version, walk->stays != NULL && walk->stays(shell, znode, walk->baton)};
    zk_buffer_clear(&walk->path);
    zk_buffer_append(&walk->path, znode->path.data, zk_str_size(znode->path));
    return walk->goes_on;
}

int32_t zk_cli_walk_to_delete(zk_shell_t *shell, const char *root, const zk_cli_walk_t *options,
                              zk_cli_walk_fn_t *stays, zk_cli_delete_fn_t *remove, void *baton, const char **where)
{
    delete_walk_t walk = {stays, remove, baton, apr_array_make(shell->scratch, 16, sizeof(open_znode_t)),
                          ZK_BUFFER_INIT, true};
    int32_t code = zk_cli_walk(shell, root, options, visit, &walk, where);

    ZK_ASSERT(options->needs_all);
    if (code == ZK_CODE_OK && !plat_interrupt_seen() && !shell->output.has_failed)
        close_down_to(&walk, 0);
    zk_buffer_free(&walk.path);
    return code;
}
