/* kept_list.c -- keeps the encoded children of parents, and updates them with the tree.  See kept_list.h.
 *
 * A list is an array of parts.  A part is a blob, which replies on their way may still hold, so a change replaces the
 * one part that it concerns.  Siblings are mostly in the order of their creation: the czxids of a part tell in which
 * one to look for a name.
 *
 * Invariants
 *   1. The parts, one after the other, are the children that come before `rest` among their siblings.  New ones are
 *      added to the front of those.
 *   2. No part is empty, and the czxid of each of its children is within its span.
 *   3. The parent of a list has a child, so its slot is not given to another znode.
 *   4. After each call the lists take no more memory than they may. */
#include "tree/kept_list.h"

#include <string.h>

#include "base/mutation.h"
#include "tree/znode.h"

enum {
    LENGTH_BYTES = 4,
    LIST_BYTES = 256, /* of a list without its parts, and */
    PART_BYTES = 80,  /* of a part without its names, with what malloc and spare places add */
    /* Work is counted in names that are compared. */
    ENCODING_WORK = 8, /* of a child */
    COPIED_BYTES_PER_WORK = 64
};

typedef struct czxid_span {
    int64_t least, most;
} czxid_span_t;

typedef struct kept_list {
    zk_blobs_t names;
    zk_tree_t *tree;
    czxid_span_t *spans; /* of each part */
    uint32_t capacity;   /* of both arrays */
    uint32_t parent;     /* slots */
    uint32_t rest;       /* the child that is added next; 0: the list is complete */
    int64_t work;        /* for changes since it was asked for */
    bool is_used;
} kept_list_t;

/* ---- parts ---- */

static size_t part_bytes_max(const zk_tree_t *tree)
{
    return tree->options.kept_part_bytes > 0 ? (size_t)tree->options.kept_part_bytes : ZK_KEPT_PART_BYTES;
}

static czxid_span_t span_of(const zk_znode_t *child)
{
    zk_stat_persisted_t stat;

    zk_body_stat(child->body, &stat);
    return (czxid_span_t){stat.czxid, stat.czxid};
}

static czxid_span_t span_of_both(czxid_span_t a, czxid_span_t b)
{
    return (czxid_span_t){a.least < b.least ? a.least : b.least, a.most > b.most ? a.most : b.most};
}

/* NAMES become the part NUMBER, before the one that had this number. */
static void insert_part(kept_list_t *list, uint32_t number, zk_blob_t *names, czxid_span_t span)
{
    zk_blobs_t *all = &list->names;

    if (all->count == list->capacity) {
        list->capacity = list->capacity * 2 + 1;
        all->items = zk_realloc(all->items, list->capacity * sizeof(zk_blob_t *));
        list->spans = zk_realloc(list->spans, list->capacity * sizeof(*list->spans));
    }
    memmove(all->items + number + 1, all->items + number, (all->count - number) * sizeof(zk_blob_t *));
    memmove(list->spans + number + 1, list->spans + number, (all->count - number) * sizeof(*list->spans));
    all->items[number] = names;
    list->spans[number] = span;
    all->count++;
    all->bytes += names->size;
    list->tree->kept.bytes += PART_BYTES + (int64_t)names->size;
}

static void remove_part(kept_list_t *list, uint32_t number)
{
    zk_blobs_t *all = &list->names;

    all->count--;
    all->bytes -= all->items[number]->size;
    list->tree->kept.bytes -= PART_BYTES + (int64_t)all->items[number]->size;
    zk_blob_release(all->items[number]);
    memmove(all->items + number, all->items + number + 1, (all->count - number) * sizeof(zk_blob_t *));
    memmove(list->spans + number, list->spans + number + 1, (all->count - number) * sizeof(*list->spans));
}

/* Replace the part NUMBER by a copy in which ADDED bytes, which the caller fills, take the place of REMOVED ones from
 * AT on.  Returns that place. */
static uint8_t *edit_part(kept_list_t *list, uint32_t number, size_t at, size_t removed, size_t added)
{
    zk_blob_t *old = list->names.items[number];
    zk_blob_t *made = zk_blob_create(old->size - removed + added);

    memcpy(made->bytes, old->bytes, at);
    memcpy(made->bytes + at + added, old->bytes + at + removed, old->size - at - removed);
    zk_blob_release(old);
    list->names.items[number] = made;
    list->names.bytes = list->names.bytes - removed + added;
    list->tree->kept.bytes += (int64_t)added - (int64_t)removed;
    list->work += made->size / COPIED_BYTES_PER_WORK;
    return made->bytes + at;
}

/* Make one of the part NUMBER and the next, if both are small. */
static void merge(kept_list_t *list, uint32_t number)
{
    zk_blob_t *const *parts = list->names.items + number;

    if (number + 1 >= list->names.count || (size_t)parts[0]->size + parts[1]->size > part_bytes_max(list->tree) / 2)
        return;
    memcpy(edit_part(list, number, parts[0]->size, 0, parts[1]->size), parts[1]->bytes, parts[1]->size);
    list->spans[number] = span_of_both(list->spans[number], list->spans[number + 1]);
    remove_part(list, number + 1);
}

/* ---- names ---- */

static size_t encoded_bytes(zk_str_t name)
{
    return LENGTH_BYTES + zk_str_size(name);
}

static void encode(uint8_t *to, zk_str_t name)
{
    zk_put_u32(to, (uint32_t)name.length);
    memcpy(to + LENGTH_BYTES, name.data, zk_str_size(name));
}

static bool has_name(const uint8_t *at, zk_str_t name)
{
    size_t size = zk_str_size(name);

    return zk_get_u32(at) == size && (size == 0 || at[LENGTH_BYTES + size - 1] == (uint8_t)name.data[size - 1]) &&
           memcmp(at + LENGTH_BYTES, name.data, size) == 0; /* sequential names differ at their end */
}

static void add_first(kept_list_t *list, const zk_znode_t *child)
{
    zk_str_t name = zk_znode_name(child);
    size_t size = encoded_bytes(name);

    if (list->names.count > 0 && list->names.items[0]->size + size <= part_bytes_max(list->tree)) {
        encode(edit_part(list, 0, 0, 0, size), name);
        list->spans[0] = span_of_both(list->spans[0], span_of(child));
        return;
    }
    insert_part(list, 0, zk_blob_create(size), span_of(child));
    encode(list->names.items[0]->bytes, name);
}

/* Returns whether the part NUMBER had NAME. */
static bool take_from(kept_list_t *list, uint32_t number, zk_str_t name)
{
    const zk_blob_t *part = list->names.items[number];
    size_t at = 0;

    for (; at < part->size && !has_name(part->bytes + at, name); list->work++)
        at += LENGTH_BYTES + zk_get_u32(part->bytes + at);
    if (at == part->size)
        return false;
    if (part->size == encoded_bytes(name)) {
        remove_part(list, number);
    } else {
        (void)edit_part(list, number, at, encoded_bytes(name), 0);
        merge(list, number);
    }
    if (number > 0)
        merge(list, number - 1);
    return true;
}

/* Were the changes of LIST since its last use more work than to encode it again? */
static bool is_too_dear(const kept_list_t *list)
{
    int64_t children = zk_znode_num_children(zk_znode_at(list->tree, list->parent));

    return list->work > (children + ZK_KEPT_CHILDREN_MIN) * ENCODING_WORK;
}

/* Begins with the oldest children, which locks and queues delete. */
static void take_out(kept_list_t *list, const zk_znode_t *child)
{
    int64_t czxid = span_of(child).least;

    for (uint32_t number = list->names.count; number-- > 0; list->work++)
        if (czxid >= list->spans[number].least && czxid <= list->spans[number].most &&
            take_from(list, number, zk_znode_name(child)))
            return;
    ZK_ASSERT(list->rest != 0);
}

static void set_rest(kept_list_t *list, uint32_t slot)
{
    list->tree->kept.incomplete_count += (slot != 0) - (list->rest != 0);
    list->rest = slot;
}

/* Add a part at the end, with up to STEP of the rest; returns their number. */
static int32_t add_part(kept_list_t *list, int32_t step)
{
    const zk_znode_t *first = zk_znode_at(list->tree, list->rest), *child = first;
    czxid_span_t span = span_of(first);
    size_t size = 0;
    int32_t count = 0;
    zk_blob_t *part;

    do {
        size += encoded_bytes(zk_znode_name(child));
        span = span_of_both(span, span_of(child));
        child = zk_znode_next_sibling(child);
    } while (++count < step && child != NULL &&
             size + encoded_bytes(zk_znode_name(child)) <= part_bytes_max(list->tree));
    part = zk_blob_create(size);
    for (size = 0; first != child; first = zk_znode_next_sibling(first)) {
        encode(part->bytes + size, zk_znode_name(first));
        size += encoded_bytes(zk_znode_name(first));
    }
    insert_part(list, list->names.count, part, span);
    set_rest(list, child == NULL ? 0 : zk_znode_slot(child));
    return count;
}

/* ---- the lists of a tree ---- */

static void drop(kept_list_t *list)
{
    zk_tree_t *tree = list->tree;

    (void)zk_map64_remove(&tree->kept.lists, list->parent);
    set_rest(list, 0);
    while (list->names.count > 0)
        remove_part(list, list->names.count - 1);
    tree->kept.bytes -= LIST_BYTES;
    zk_free(list->names.items);
    zk_free(list->spans);
    zk_free(list);
}

/* Returns whether LIST is still there.  If not, lists of its size are not tried again for a while. */
static bool drop_unless_it_fits(kept_list_t *list)
{
    zk_kept_lists_t *kept = &list->tree->kept;

    if (kept->bytes <= kept->bytes_max)
        return true;
    kept->misfit_children = zk_znode_num_children(zk_znode_at(list->tree, list->parent));
    drop(list);
    return false;
}

static bool add_rest(kept_list_t *list, int32_t step)
{
    while (step > 0 && list->rest != 0 && list->tree->kept.bytes <= list->tree->kept.bytes_max)
        step -= add_part(list, step);
    return drop_unless_it_fits(list);
}

/* PARENT is listed, and has no list: begin one if it was listed shortly before, and may fit. */
static kept_list_t *admit(zk_tree_t *tree, const zk_znode_t *parent)
{
    zk_kept_lists_t *kept = &tree->kept;
    uint32_t slot = zk_znode_slot(parent), *mark = &kept->marks[zk_hash_u64(slot) % ZK_KEPT_MARKS];
    bool is_again = *mark == slot;
    kept_list_t *list;

    *mark = is_again ? 0 : slot;
    if (!is_again || zk_map64_count(&kept->lists) == ZK_KEPT_LISTS_MAX ||
        (kept->misfit_children > 0 && zk_znode_num_children(parent) > kept->misfit_children / 2))
        return NULL;
    list = zk_calloc(1, sizeof(*list));
    list->tree = tree;
    list->parent = slot;
    set_rest(list, zk_body_first_child(parent->body));
    zk_map64_set(&kept->lists, slot, list);
    kept->bytes += LIST_BYTES;
    return list;
}

const zk_blobs_t *zk_kept_list_of(zk_tree_t *tree, const zk_znode_t *parent, int32_t step)
{
    int32_t children_min = tree->options.kept_part_bytes > 0 ? 1 : ZK_KEPT_CHILDREN_MIN;
    kept_list_t *list;

    if (zk_znode_num_children(parent) < children_min || tree->kept.bytes_max == 0)
        return NULL;
    list = zk_map64_get(&tree->kept.lists, zk_znode_slot(parent));
    if (list == NULL && (list = admit(tree, parent)) == NULL)
        return NULL;
    list->is_used = true;
    list->work = 0;
    if (list->rest != 0 && !add_rest(list, step))
        return NULL;
    return list->rest == 0 ? &list->names : NULL;
}

void zk_kept_lists_limit(zk_tree_t *tree, int64_t bytes)
{
    uint32_t cursor = 0;

    tree->kept.bytes_max = bytes;
    while (tree->kept.bytes > bytes)
        drop(zk_map64_next(&tree->kept.lists, &cursor)->value);
}

int64_t zk_kept_lists_bytes(const zk_tree_t *tree)
{
    return tree->kept.bytes;
}

bool zk_kept_lists_has_more(const zk_tree_t *tree)
{
    return tree->kept.incomplete_count > 0;
}

void zk_kept_lists_step(zk_tree_t *tree, int32_t step)
{
    uint32_t cursor = 0;

    while (tree->kept.incomplete_count > 0) {
        kept_list_t *list = zk_map64_next(&tree->kept.lists, &cursor)->value;

        if (list->rest != 0) {
            (void)add_rest(list, step);
            return;
        }
    }
}

void zk_kept_lists_drop_unused(zk_tree_t *tree)
{
    const zk_map64_entry_t *entry;
    uint32_t cursor = 0;

    tree->kept.misfit_children = 0;
    while ((entry = zk_map64_next(&tree->kept.lists, &cursor)) != NULL) {
        kept_list_t *list = entry->value;

        if (list->is_used)
            list->is_used = false;
        else
            drop(list);
    }
}

void zk_kept_lists_clear(zk_tree_t *tree)
{
    int64_t bytes_max = tree->kept.bytes_max;

    zk_kept_lists_limit(tree, 0);
    zk_map64_free(&tree->kept.lists);
    memset(&tree->kept, 0, sizeof(tree->kept));
    tree->kept.bytes_max = bytes_max;
}

/* ---- changes of the tree ---- */

static kept_list_t *list_with(const zk_tree_t *tree, const zk_znode_t *child)
{
    return zk_map64_count(&tree->kept.lists) == 0 ? NULL : zk_map64_get(&tree->kept.lists, child->body->parent);
}

void zk_kept_list_after_birth(zk_tree_t *tree, const zk_znode_t *znode)
{
    kept_list_t *list = list_with(tree, znode);

    if (list == NULL)
        return;
    if (is_too_dear(list)) {
        drop(list);
        return;
    }
    add_first(list, znode);
    (void)drop_unless_it_fits(list);
}

void zk_kept_list_before_removal(zk_tree_t *tree, const zk_znode_t *znode)
{
    kept_list_t *list = list_with(tree, znode);

    if (list == NULL)
        return;
    if (zk_znode_num_children(zk_znode_parent(znode)) == 1 || is_too_dear(list))
        drop(list);
    else if (list->rest == zk_znode_slot(znode))
        set_rest(list, znode->body->next);
    else if (!ZK_MUTATION(kept_list_keeps_deleted))
        take_out(list, znode);
}

/* ---- invariants ---- */

static bool is_right(const kept_list_t *list)
{
    const zk_znode_t *child = zk_znode_first_child(zk_znode_at(list->tree, list->parent));
    size_t bytes = 0;

    for (uint32_t number = 0; number < list->names.count; number++) {
        const zk_blob_t *part = list->names.items[number];
        czxid_span_t span = list->spans[number];
        size_t at = 0;

        do {
            if (child == NULL || part->size - at < encoded_bytes(zk_znode_name(child)) ||
                !has_name(part->bytes + at, zk_znode_name(child)) || span_of(child).least < span.least ||
                span_of(child).most > span.most)
                return false;
            at += encoded_bytes(zk_znode_name(child));
            child = zk_znode_next_sibling(child);
        } while (at < part->size);
        bytes += at;
    }
    return bytes == list->names.bytes && child == zk_znode_at(list->tree, list->rest);
}

const char *zk_kept_lists_check(const zk_tree_t *tree)
{
    const zk_map64_entry_t *entry;
    uint32_t cursor = 0;
    int64_t bytes = 0;

    while ((entry = zk_map64_next(&tree->kept.lists, &cursor)) != NULL) {
        const kept_list_t *list = entry->value;

        if (!is_right(list))
            return "a kept list differs from the children of its parent";
        bytes += LIST_BYTES + (int64_t)list->names.count * PART_BYTES + (int64_t)list->names.bytes;
    }
    return bytes == tree->kept.bytes && bytes <= tree->kept.bytes_max ? NULL : "kept lists miscount their memory";
}
