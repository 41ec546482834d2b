/* pages.c -- lets simulated clients list children by pages, and checks each page.
 *
 * A client keeps its cursors over connections, servers and sessions.  A page has ascending names above the cursor, each
 * of a child that was there at its zxid, and lacks none up to its last name (on the last page: none at all) that was
 * there then and still is.  So a child that exists throughout a listing is in exactly one page. */
#include "sim/pages.h"

#include <stdio.h>
#include <string.h>

#include "wire/codec.h"

/* The parents are /, /s and /e. */
static int cursor_number(const sim_op_t *op)
{
    return op->path[1] == '\0' ? 0 : op->path[1] == 's' ? 1 : 2;
}

bool sim_pages_ask(const sim_client_t *client, sim_op_t *op, zk_children_page_request_t *request)
{
    op->is_page = op->xid % 2 == 0;
    if (!op->is_page)
        return false;
    memcpy(op->path2, client->cursors[cursor_number(op)], SIM_PATH_BYTES);
    *request = (zk_children_page_request_t){zk_str(op->path), op->watch, zk_str(op->path2), op->xid / 2 % 4};
    return true;
}

static bool has_name(const zk_str_vector_t *names, zk_str_t name)
{
    for (int32_t i = 0; i < names->count; i++)
        if (zk_str_equal(names->items[i], name))
            return true;
    return false;
}

static bool was_child(const sim_t *sim, const char *parent, zk_str_t name, int64_t zxid)
{
    char path[2 * SIM_PATH_BYTES + 2];
    const sim_change_t *change;

    snprintf(path, sizeof(path), "%.*s/%.*s", parent[1] == '\0' ? 0 : SIM_PATH_BYTES, parent, (int)name.length,
             name.data);
    change = sim_history_at(&sim->history, path, zxid, false);
    return change != NULL ? change->exists : strcmp(path, "/zookeeper") == 0;
}

/* Does PAGE, which follows AFTER and ends with LAST, lack a child of PATH that was there at ZXID and still is? */
static bool lacks_a_child(const sim_t *sim, const char *path, const zk_children_page_response_t *page, zk_str_t after,
                          zk_str_t last, int64_t zxid)
{
    const zk_znode_t *parent = zk_tree_find(sim->history.tree, zk_str(path));
    const zk_znode_t *child = parent == NULL ? NULL : zk_znode_first_child(parent);

    for (; child != NULL; child = zk_znode_next_sibling(child)) {
        zk_str_t name = zk_znode_name(child);

        if (zk_str_compare(name, after) > 0 && (page->left == 0 || zk_str_compare(name, last) <= 0) &&
            !has_name(&page->children, name) && was_child(sim, path, name, zxid))
            return true;
    }
    return false;
}

void sim_pages_answered(sim_t *sim, sim_client_t *client, const sim_op_t *op, int64_t zxid, zk_reader_t *body)
{
    zk_children_page_response_t page;
    zk_str_t last = zk_str(op->path2);

    if (!zk_record_decode(&zk_record_children_page_response, &page, body, sim->arena)) {
        sim_fail(sim, "client %d got a page that does not decode", client->index);
        return;
    }
    for (int32_t i = 0; i < page.children.count; last = page.children.items[i++])
        if (zk_str_compare(page.children.items[i], last) <= 0 ||
            !was_child(sim, op->path, page.children.items[i], zxid))
            sim_fail(sim, "client %d reads a page of %s at 0x%" PRIx64 " with a name that does not belong there",
                     client->index, op->path, (uint64_t)zxid);
    if (lacks_a_child(sim, op->path, &page, zk_str(op->path2), last, zxid))
        sim_fail(sim, "client %d reads a page of %s at 0x%" PRIx64 " that lacks a child", client->index, op->path,
                 (uint64_t)zxid);
    snprintf(client->cursors[cursor_number(op)], SIM_PATH_BYTES, "%.*s", page.left > 0 ? (int)last.length : 0,
             last.data);
}
