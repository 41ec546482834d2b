/* legacy_digest.c -- maintains the difference between the tree's digest and its digest in each legacy charset. */
#include "tree/legacy_digest.h"

#include "tree/digest.h"
#include "tree/znode.h"

void zk_legacy_digest_count(zk_tree_t *tree, const zk_znode_t *znode, zk_str_t path, int sign)
{
    zk_buffer_t encoded = ZK_BUFFER_INIT;
    zk_stat_persisted_t stat;

    if (!tree->has_legacy_offsets || zk_charset_is_ascii(path) || !zk_digest_counts(path))
        return;
    zk_znode_stat_persisted(znode, &stat);
    for (int charset = 0; charset < ZK_CHARSETS_COUNT; charset++) {
        uint32_t base;

        zk_buffer_clear(&encoded);
        zk_charset_encode(&encoded, (zk_charset_t)charset, path);
        base = zk_digest_base(zk_buffer_str(&encoded),
                              zk_znode_data(znode));
        tree->legacy_offsets[charset] += (uint64_t)sign * (zk_digest_znode(base, &stat) - zk_znode_digest(znode));
    }
    zk_buffer_free(&encoded);
}

static void count_subtree(zk_tree_t *tree, const zk_znode_t *top)
{
    zk_buffer_t path = ZK_BUFFER_INIT;

    for (const zk_znode_t *znode = top; znode != NULL; znode = zk_znode_preorder(tree, znode, top, false)) {
        zk_buffer_clear(&path);
        zk_znode_path(znode, &path);
        zk_legacy_digest_count(tree, znode, zk_buffer_str(&path), 1);
    }
    zk_buffer_free(&path);
}

static void compute_offsets(zk_tree_t *tree)
{
    tree->has_legacy_offsets = true;
    for (int charset = 0; charset < ZK_CHARSETS_COUNT; charset++)
        tree->legacy_offsets[charset] = 0;
    for (const zk_znode_t *znode = tree->root; znode != NULL;) {
        bool is_affected = !zk_charset_is_ascii(zk_znode_name(znode));

        if (is_affected)
            count_subtree(tree, znode);
        znode = zk_znode_preorder(tree, znode, tree->root, is_affected);
    }
}

bool zk_tree_has_digest(zk_tree_t *tree, uint64_t digest)
{
    if (digest == tree->digest)
        return true;
    if (!tree->has_legacy_offsets)
        compute_offsets(tree);
    for (int charset = 0; charset < ZK_CHARSETS_COUNT; charset++)
        if (digest == tree->digest + tree->legacy_offsets[charset])
            return true;
    return false;
}

const char *zk_tree_digest_hint(const zk_tree_t *tree)
{
    return tree->has_legacy_offsets && tree->legacy_offsets[ZK_CHARSET_ASCII] != 0
               ? " (some paths are not ASCII: the data may be intact if a Java server wrote it with a default charset "
                 "other than UTF-8)"
               : "";
}
