/* pending_children.c -- lists the children that a znode will have.
 *
 * They are those in the tree, unless they are to be deleted, and those that proposed txns create.  The entry of such a
 * child is in a list at the entry of its parent, newest first.  The creation touches the parent, whose entry therefore
 * stays until the child is in the tree. */
#include "replica/writes/pending_internal.h"

void zk_pending_leave_parent(zk_pending_change_t *change)
{
    if (change->sibling_link == NULL)
        return;
    *change->sibling_link = change->sibling_next;
    if (change->sibling_next != NULL)
        change->sibling_next->sibling_link = change->sibling_link;
    change->sibling_link = NULL;
    change->sibling_next = NULL;
}

void zk_pending_join_parent(zk_pending_change_t *change, zk_pending_change_t *parent)
{
    zk_pending_leave_parent(change);
    change->sibling_next = parent->created;
    if (parent->created != NULL)
        parent->created->sibling_link = &change->sibling_next;
    change->sibling_link = &parent->created;
    parent->created = change;
}

/* Will CHILD, at PATH in the tree, exist without being in the list of its parent? */
static bool stays(const zk_pending_t *pending, const zk_znode_t *child, zk_str_t path)
{
    const zk_pending_change_t *change = zk_pending_find(pending, path);

    if (change == NULL)
        return !zk_pending_has_ended(pending, child);
    return change->now.exists && change->sibling_link == NULL;
}

bool zk_pending_visit_children(const zk_pending_t *pending, zk_str_t path, int32_t count, zk_buffer_t *text,
                               bool (*visit)(void *baton, zk_str_t path), void *baton)
{
    const zk_pending_change_t *change = zk_pending_find(pending, path);
    const zk_znode_t *znode = zk_tree_find(pending->tree, path);

    for (change = change != NULL ? change->created : NULL; change != NULL && count > 0; change = change->sibling_next) {
        if (!change->now.exists)
            continue;
        count--;
        if (!visit(baton, zk_pending_change_path(change)))
            return false;
    }
    for (znode = znode != NULL ? zk_znode_first_child(znode) : NULL; znode != NULL && count > 0;
         znode = zk_znode_next_sibling(znode)) {
        zk_str_t name = zk_znode_name(znode), child;

        zk_buffer_clear(text);
        zk_buffer_append(text, path.data, zk_str_size(path));
        zk_buffer_append(text, "/", 1);
        zk_buffer_append(text, name.data, zk_str_size(name));
        child = zk_buffer_str(text);
        if (!stays(pending, znode, child))
            continue;
        count--;
        if (!visit(baton, child))
            return false;
    }
    ZK_ASSERT(count == 0);
    return true;
}
