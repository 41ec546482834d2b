/* sorted.c -- keeps the children of large parents in the order of their names.  See sorted.h.
 *
 * A list is an array of blocks, and a block an array of slots: two binary searches find a name, and a change moves
 * entries of one block.  A child takes 4 bytes in a full block.
 *
 * Invariants
 *   1. No block is empty, and two neighbours together are more than half of a full one: at most 16 bytes a child.
 *   2. The list has the children that come before `unsorted` among their siblings.  New ones are added to the front of
 *      those, so they are inserted at once.
 *   3. The parent of a list in the tree has a child, so its slot is not given to another znode. */
#include "tree/sorted.h"

#include <string.h>

#include "tree/znode.h"

#define BLOCK_SLOTS 512u
#define BLOCK_BYTES (BLOCK_SLOTS * sizeof(uint32_t))

typedef struct sorted_block {
    uint32_t *slots;
    uint32_t count;
} sorted_block_t;

typedef struct sorted_list {
    zk_tree_t *tree;
    sorted_block_t *blocks;
    uint32_t count, capacity; /* of blocks */
    uint32_t unsorted;        /* slot of the child that is inserted next; 0: the list is complete */
    bool is_used;
} sorted_list_t;

typedef struct sorted_place {
    uint32_t block, at;
} sorted_place_t;

/* ---- blocks ---- */

static void add_block(sorted_list_t *list, uint32_t number)
{
    if (list->count == list->capacity) {
        list->capacity = list->capacity * 2 + 4;
        list->blocks = zk_realloc(list->blocks, (size_t)list->capacity * sizeof(*list->blocks));
    }
    memmove(list->blocks + number + 1, list->blocks + number, (list->count - number) * sizeof(*list->blocks));
    list->blocks[number] = (sorted_block_t){zk_malloc(BLOCK_BYTES), 0};
    list->count++;
    list->tree->sorted_bytes += (int64_t)(BLOCK_BYTES + sizeof(*list->blocks));
}

static void remove_block(sorted_list_t *list, uint32_t number)
{
    zk_free(list->blocks[number].slots);
    list->count--;
    memmove(list->blocks + number, list->blocks + number + 1, (list->count - number) * sizeof(*list->blocks));
    list->tree->sorted_bytes -= (int64_t)(BLOCK_BYTES + sizeof(*list->blocks));
}

/* Move the slots of FROM, from the one AT on, to the end of TO. */
static void move_slots(sorted_block_t *to, sorted_block_t *from, uint32_t at)
{
    memcpy(to->slots + to->count, from->slots + at, (from->count - at) * sizeof(uint32_t));
    to->count += from->count - at;
    from->count = at;
}

/* Make one of the block NUMBER and the next, if both are small. */
static bool merge(sorted_list_t *list, uint32_t number)
{
    sorted_block_t *block = list->blocks + number;

    if (number + 1 >= list->count || block[0].count + block[1].count > BLOCK_SLOTS / 2)
        return false;
    move_slots(&block[0], &block[1], 0);
    remove_block(list, number + 1);
    return true;
}

/* Make room at PLACE, whose block is full; returns where that is afterwards.  Names that come in order, as sequential
 * ones do, leave full blocks. */
static sorted_place_t split(sorted_list_t *list, sorted_place_t place)
{
    if (place.at == 0) {
        add_block(list, place.block);
        return place;
    }
    add_block(list, place.block + 1);
    if (place.at == BLOCK_SLOTS && place.block + 2 == list->count)
        return (sorted_place_t){place.block + 1, 0};
    move_slots(&list->blocks[place.block + 1], &list->blocks[place.block], BLOCK_SLOTS / 2);
    return place.at <= BLOCK_SLOTS / 2 ? place : (sorted_place_t){place.block + 1, place.at - BLOCK_SLOTS / 2};
}

/* ---- one list ---- */

static zk_str_t name_at(const sorted_list_t *list, uint32_t block, uint32_t at)
{
    return zk_body_name(zk_znode_at(list->tree, list->blocks[block].slots[at])->body);
}

/* The place after the last name that is not greater than NAME, in the block of that one; else the very first. */
static sorted_place_t place_after(const sorted_list_t *list, zk_str_t name)
{
    uint32_t low = 0, high = list->count, block;

    while (low < high) {
        uint32_t middle = low + (high - low) / 2;

        if (zk_str_compare(name_at(list, middle, 0), name) <= 0)
            low = middle + 1;
        else
            high = middle;
    }
    if (low == 0)
        return (sorted_place_t){0, 0};
    block = low - 1;
    for (low = 1, high = list->blocks[block].count; low < high;) {
        uint32_t middle = low + (high - low) / 2;

        if (zk_str_compare(name_at(list, block, middle), name) <= 0)
            low = middle + 1;
        else
            high = middle;
    }
    return (sorted_place_t){block, low};
}

static void insert(sorted_list_t *list, const zk_znode_t *child)
{
    sorted_place_t place = place_after(list, zk_znode_name(child));
    sorted_block_t *block;

    if (list->count == 0)
        add_block(list, 0);
    else if (list->blocks[place.block].count == BLOCK_SLOTS)
        place = split(list, place);
    block = &list->blocks[place.block];
    memmove(block->slots + place.at + 1, block->slots + place.at, (block->count - place.at) * sizeof(uint32_t));
    block->slots[place.at] = zk_znode_slot(child);
    block->count++;
}

static void take_out(sorted_list_t *list, const zk_znode_t *child)
{
    sorted_place_t place = place_after(list, zk_znode_name(child));
    sorted_block_t *block;

    if (place.at == 0 || list->blocks[place.block].slots[place.at - 1] != zk_znode_slot(child)) {
        ZK_ASSERT(list->unsorted != 0);
        return;
    }
    block = &list->blocks[place.block];
    memmove(block->slots + place.at - 1, block->slots + place.at, (block->count - place.at) * sizeof(uint32_t));
    if (--block->count == 0)
        remove_block(list, place.block);
    else if (!merge(list, place.block) && place.block > 0)
        (void)merge(list, place.block - 1);
}

static void set_unsorted(sorted_list_t *list, uint32_t slot)
{
    list->tree->sorting_count += (slot != 0) - (list->unsorted != 0);
    list->unsorted = slot;
}

static void sort_on(sorted_list_t *list, int32_t step)
{
    for (; step > 0 && list->unsorted != 0; step--) {
        const zk_znode_t *child = zk_znode_at(list->tree, list->unsorted);

        insert(list, child);
        set_unsorted(list, child->body->next);
    }
}

/* Returns how many names are before the first one that VISIT has not taken. */
static uint32_t visit_after(const sorted_list_t *list, zk_str_t after, zk_sorted_visit_t *visit, void *baton)
{
    sorted_place_t place = place_after(list, after);
    uint32_t passed = place.at;

    for (uint32_t i = 0; i < place.block; i++)
        passed += list->blocks[i].count;
    for (; place.block < list->count; place.block++, place.at = 0)
        for (; place.at < list->blocks[place.block].count; place.at++, passed++)
            if (!visit(baton, name_at(list, place.block, place.at)))
                return passed;
    return passed;
}

/* ---- the lists of a tree ---- */

static sorted_list_t *list_of(zk_tree_t *tree, const zk_znode_t *parent)
{
    sorted_list_t *list = zk_map64_get(&tree->sorted, zk_znode_slot(parent));

    if (list != NULL)
        return list;
    list = zk_calloc(1, sizeof(*list));
    list->tree = tree;
    set_unsorted(list, zk_body_first_child(parent->body));
    zk_map64_set(&tree->sorted, zk_znode_slot(parent), list);
    return list;
}

static void drop(zk_tree_t *tree, uint64_t parent_slot)
{
    sorted_list_t *list = zk_map64_remove(&tree->sorted, parent_slot);

    set_unsorted(list, 0);
    while (list->count > 0)
        remove_block(list, list->count - 1);
    zk_free(list->blocks);
    zk_free(list);
}

int32_t zk_sorted_visit(zk_tree_t *tree, const zk_znode_t *parent, zk_str_t after, int32_t step,
                        zk_sorted_visit_t *visit, void *baton)
{
    int32_t count = zk_znode_num_children(parent);
    int32_t left = count;
    sorted_list_t *list;

    if (count == 0)
        return 0;
    list = list_of(tree, parent);
    list->is_used = true;
    sort_on(list, step);
    if (list->unsorted == 0)
        left -= (int32_t)visit_after(list, after, visit, baton);
    if (count <= step)
        drop(tree, zk_znode_slot(parent));
    return left;
}

bool zk_sorted_has_more(const zk_tree_t *tree)
{
    return tree->sorting_count > 0;
}

void zk_sorted_step(zk_tree_t *tree, int32_t step)
{
    uint32_t cursor = 0;

    while (tree->sorting_count > 0) {
        sorted_list_t *list = zk_map64_next(&tree->sorted, &cursor)->value;

        if (list->unsorted != 0) {
            sort_on(list, step);
            return;
        }
    }
}

void zk_sorted_drop_unused(zk_tree_t *tree)
{
    const zk_map64_entry_t *entry;
    uint32_t cursor = 0;

    while ((entry = zk_map64_next(&tree->sorted, &cursor)) != NULL) {
        sorted_list_t *list = entry->value;

        if (list->is_used)
            list->is_used = false;
        else
            drop(tree, entry->key);
    }
}

void zk_sorted_clear(zk_tree_t *tree)
{
    const zk_map64_entry_t *entry;
    uint32_t cursor = 0;

    while ((entry = zk_map64_next(&tree->sorted, &cursor)) != NULL)
        drop(tree, entry->key);
    zk_map64_free(&tree->sorted);
    tree->sorted = ZK_MAP64_INIT;
}

/* ---- changes of the tree ---- */

static sorted_list_t *list_with(const zk_tree_t *tree, const zk_znode_t *child)
{
    return zk_map64_count(&tree->sorted) == 0 ? NULL : zk_map64_get(&tree->sorted, child->body->parent);
}

void zk_sorted_after_birth(zk_tree_t *tree, const zk_znode_t *znode)
{
    sorted_list_t *list = list_with(tree, znode);

    if (list != NULL)
        insert(list, znode);
}

void zk_sorted_before_removal(zk_tree_t *tree, const zk_znode_t *znode)
{
    sorted_list_t *list = list_with(tree, znode);

    if (list == NULL)
        return;
    if (zk_znode_num_children(zk_znode_parent(znode)) == 1)
        drop(tree, znode->body->parent);
    else if (list->unsorted == zk_znode_slot(znode))
        set_unsorted(list, znode->body->next);
    else
        take_out(list, znode);
}
