/* subtree_compare.c -- finds what differs between a subtree as it was and the running ensemble.
 *
 * Data and ACL of each znode are asked for, many at a time.  Ephemeral znodes are left out: the
 * sessions that they belonged to are over. */
#include "history/subtree.h"

#include <string.h>

#include <apr_lib.h>

#include "base/arena.h"
#include "tree/path.h"
#include "wire/acl.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/opcode.h"

enum { SEQUENCE_DIGITS = 10 };

typedef struct compare {
    zk_subtree_t *put;
    int32_t code; /* of the first failure */
    size_t failed;
    zk_arena_t *arena;
} compare_t;

/* ---- the list ---- */

static void add(zk_subtree_t *put, size_t *capacity, const zk_znode_t *znode, bool is_above)
{
    if (put->count == *capacity) {
        *capacity = *capacity == 0 ? 64 : *capacity * 2;
        put->items = zk_realloc(put->items, *capacity * sizeof(*put->items));
    }
    put->items[put->count++] = (zk_subtree_item_t){.znode = znode, .is_above = is_above};
}

/* Is ZNODE, which is at or below TOP, reached through /zookeeper? */
static bool is_system(const zk_znode_t *znode, const zk_znode_t *top, const zk_znode_t *system)
{
    while (znode != top && znode != system)
        znode = zk_znode_parent(znode);
    return znode == system;
}

static void list(zk_subtree_t *put, const zk_tree_t *tree, zk_str_t path, const zk_znode_t *top)
{
    const zk_znode_t *system = zk_tree_find(tree, zk_str("/zookeeper"));
    size_t capacity = 0;

    for (int32_t end = 1; end < path.length; end++)
        if (end == 1 || path.data[end] == '/')
            add(put, &capacity, zk_tree_find(tree, zk_str_n(path.data, (size_t)end)), true);
    for (const zk_znode_t *znode = top; znode != NULL; znode = zk_znode_next_below(top, znode)) {
        if (is_system(znode, top, system))
            continue;
        if (zk_znode_kind(znode, NULL) == ZK_ZNODE_EPHEMERAL)
            put->ephemerals++;
        else
            add(put, &capacity, znode, false);
    }
}

/* ---- answers ---- */

/* Decode the response with CODE for item I into RECORD.  False if the znode is missing, or the read has failed. */
static bool take_response(compare_t *compare, size_t i, int32_t code, zk_str_t body, const zk_record_desc_t *desc,
                          void *record)
{
    zk_arena_reset(compare->arena);
    code = zk_response_decode(desc, record, code, body, compare->arena);
    if (code != ZK_CODE_OK && code != ZK_CODE_NO_NODE && compare->code == ZK_CODE_OK) {
        compare->code = code;
        compare->failed = i;
    }
    return code == ZK_CODE_OK;
}

static void take_stat(zk_subtree_item_t *item, const zk_stat_t *stat)
{
    item->is_ephemeral_now = stat->ephemeral_owner != 0;
    item->version = stat->version;
    item->mzxid = stat->mzxid;
    item->counter = zk_stat_next_sequence(stat);
}

static void on_exists(void *baton, size_t i, int32_t code, zk_str_t body)
{
    compare_t *compare = baton;
    zk_exists_response_t answer;

    compare->put->items[i].is_missing = code == ZK_CODE_NO_NODE;
    if (take_response(compare, i, code, body, &zk_record_exists_response, &answer))
        take_stat(&compare->put->items[i], &answer.stat);
}

static void on_data(void *baton, size_t i, int32_t code, zk_str_t body)
{
    compare_t *compare = baton;
    zk_subtree_item_t *item = &compare->put->items[i];
    zk_get_data_response_t answer;

    item->is_missing = code == ZK_CODE_NO_NODE;
    if (!take_response(compare, i, code, body, &zk_record_get_data_response, &answer))
        return;
    item->has_other_data = !zk_str_equal(answer.data, zk_znode_data(item->znode));
    take_stat(item, &answer.stat);
}

static void on_acl(void *baton, size_t i, int32_t code, zk_str_t body)
{
    compare_t *compare = baton;
    zk_subtree_item_t *item = &compare->put->items[i];
    zk_get_acl_response_t answer;

    if (!take_response(compare, i, code, body, &zk_record_get_acl_response, &answer))
        return;
    item->has_other_acl = !zk_acl_matches(&zk_znode_acl(item->znode)->acl, &answer.acl);
    item->perms = zk_acl_perms(&answer.acl);
    item->aversion = answer.stat.aversion;
}

static void ask_all(compare_t *compare)
{
    zk_subtree_t *put = compare->put;
    zk_pipeline_t pipeline = {.channel = put->session, .baton = compare};
    size_t i;

    for (i = 0; i < put->count && compare->code == ZK_CODE_OK; i++) {
        zk_str_t path = zk_str(zk_subtree_path(put, &put->items[i]));
        const zk_get_data_request_t data = {path, false};
        const zk_get_acl_request_t acl = {path};

        if (put->items[i].is_above) { /* a subtree rule may deny anything else there */
            zk_pipeline_send(&pipeline, ZK_OP_EXISTS, &zk_record_exists_request, &(zk_exists_request_t){path, false},
                             on_exists, i);
            continue;
        }
        zk_pipeline_send(&pipeline, ZK_OP_GET_DATA, &zk_record_get_data_request, &data, on_data, i);
        zk_pipeline_send(&pipeline, ZK_OP_GET_ACL, &zk_record_get_acl_request, &acl, on_acl, i);
    }
    zk_pipeline_finish(&pipeline);
}

/* ---- the sum ---- */

/* Items are in preorder, so the parent of each is the item before it, or an ancestor of that. */
static void count_created(zk_subtree_t *put)
{
    size_t i;

    for (i = 1; i < put->count; i++) {
        size_t parent = i - 1;

        while (parent > 0 && put->items[parent].znode != zk_znode_parent(put->items[i].znode))
            parent = put->items[parent].parent;
        put->items[i].parent = parent;
        put->items[parent].created_children += put->items[i].is_missing;
    }
}

static bool is_sequential(zk_str_t name)
{
    int32_t digits = 0;

    while (digits < name.length && apr_isdigit(name.data[name.length - 1 - digits]))
        digits++;
    return digits >= SEQUENCE_DIGITS;
}

zk_str_t zk_subtree_scope(zk_str_t top)
{
    zk_str_t scope = top;
    zk_str_t path;

    for (path = top; path.length > 1; path = zk_path_parent(path))
        if (is_sequential(path))
            scope = zk_path_parent(path);
    return scope.length > 0 ? scope : zk_str("/");
}

/* An ancestor keeps its counter, unless a sequential child comes back: the counter would reach that name, and stay
 * there. */
static bool keeps_counter(const zk_subtree_t *put, size_t i)
{
    const zk_subtree_item_t *item = &put->items[i];

    return item->is_above && (item->created_children == 0 || !is_sequential(zk_znode_name(put->items[i + 1].znode)));
}

static void keep(zk_subtree_t *put, zk_subtree_item_t *item)
{
    if (item->has_other_acl)
        item->perms = ZK_PERM_ALL; /* so that no interim ACL replaces the present one */
    item->is_kept = item->has_other_data || item->has_other_acl || item->is_ephemeral_now;
    item->has_other_data = item->has_other_acl = false;
    put->kept += item->is_kept;
}

static void sum(zk_subtree_t *put)
{
    size_t i;

    count_created(put);
    for (i = 0; i < put->count; i++) {
        zk_subtree_item_t *item = &put->items[i];
        zk_stat_persisted_t stat;
        int64_t lacking;

        if (put->keeps_present)
            keep(put, item);
        put->missing += item->is_missing;
        put->other_data += item->has_other_data;
        put->other_acl += item->has_other_acl;
        if (keeps_counter(put, i) || item->is_ephemeral_now)
            continue;
        zk_znode_stat_persisted(item->znode, &stat);
        lacking = (int64_t)stat.cversion - item->counter - item->created_children;
        if (lacking > ZK_SUBTREE_NUMBERS_MAX) {
            put->low_counters++;
        } else if (lacking > 0) {
            item->skipped_numbers = (int32_t)lacking;
            put->raised++;
        }
    }
}

/* What is written to an ephemeral znode would go with its session. */
static apr_status_t refuse_ephemerals(zk_subtree_t *put, zk_note_t *note)
{
    size_t i;

    for (i = 0; i < put->count; i++)
        if (put->items[i].is_ephemeral_now && (!put->keeps_present || put->items[i].created_children > 0))
            return zk_note(note, APR_EGENERAL,
                           "'%s' is an ephemeral znode now, unlike then: delete it, or wait until its session ends",
                           zk_subtree_path(put, &put->items[i]));
    return APR_SUCCESS;
}

apr_status_t zk_subtree_list(zk_subtree_t *put, const zk_tree_t *tree, zk_str_t top, zk_note_t *note)
{
    const zk_znode_t *znode = zk_tree_find(tree, top);

    *put = (zk_subtree_t){.path = ZK_BUFFER_INIT};
    if (znode == NULL)
        return zk_note(note, ZK_E_NOT_FOUND, "there was no znode '%.*s' at that time",
                       (int)zk_str_size(top), top.data);
    list(put, tree, top, znode);
    return APR_SUCCESS;
}

apr_status_t zk_subtree_compare(zk_subtree_t *put, zk_channel_t session, zk_note_t *note)
{
    compare_t compare = {.put = put};

    put->session = session;
    compare.arena = zk_arena_create();
    ask_all(&compare);
    zk_arena_destroy(compare.arena);
    put->refusal = compare.code;
    if (compare.code != ZK_CODE_OK)
        return zk_note(note, APR_EGENERAL, "cannot read '%s': %s",
                       zk_subtree_path(put, &put->items[compare.failed]), zk_code_text(compare.code));
    sum(put);
    return refuse_ephemerals(put, note);
}

const char *zk_subtree_path(zk_subtree_t *put, const zk_subtree_item_t *item)
{
    zk_buffer_clear(&put->path);
    zk_znode_path(item->znode, &put->path);
    zk_buffer_append(&put->path, "", 1);
    return (const char *)zk_buffer_bytes(&put->path);
}

void zk_subtree_free(zk_subtree_t *put)
{
    zk_free(put->items);
    zk_buffer_free(&put->path);
    *put = (zk_subtree_t){.items = NULL};
}
