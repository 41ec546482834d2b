/* walk.c -- takes a snapshot of a live tree in bounded steps while writes continue.
 *
 * The cursor is the next znode to visit, in preorder.  A bitmap with one bit per slot marks the
 * znodes that are done: emitted, created after the start, or deleted.  Before a znode that is not
 * done changes, its image (stat, data, ACL) is saved, and emitted in its place when the cursor
 * reaches it; before it is deleted, the image moves to the ghosts.  New children are added to the
 * front of lists with their bit set, so they are never emitted.
 *
 * Invariants
 *   1. The cursor is 0 (end) or a znode of the tree; before its znode is deleted it moves to the
 *      successor.
 *   2. Every znode that was there at the start is emitted exactly once.
 *   3. A parent comes before its children: existing znodes in preorder, then ghosts in reverse
 *      order of their deletion (a parent is deleted after its children); a ghost's parent is
 *      already emitted or a ghost that was deleted later.
 *   4. Every ACL list that the walk refers to was in the table at the start: images hold references
 *      to theirs, so no other list gets its id.
 *
 * Costs: an image per changed znode that the walk has not reached; nothing else is copied.  A step
 * is limited in bytes and in visited znodes, including skipped ones.  Several walks may run, such
 * as one to the disk and one to a learner; each has its own bitmap and images. */
#include "tree/walk.h"

#include <string.h>

#include "base/compiler.h"
#include "tree/acl_encoder.h"
#include "tree/digest.h"
#include "tree/znode.h"

#define ACL_AND_STAT_BYTES 68
#define ENTRY_BYTES 48 /* that malloc and the map add to an image */
#define FETCH_ZNODES 32
#define FETCH_BYTES 192 /* a body or an image with short data */

typedef struct image {
    zk_stat_persisted_t stat;
    zk_acl_list_t *acl; /* one reference */
    int32_t data_length;
    int32_t path_length; /* ghosts only */
    uint8_t bytes[];     /* data, then the path of a ghost */
} image_t;

struct zk_walk {
    zk_tree_t *tree;
    zk_walk_t *next; /* the next running walk */
    int64_t zxid;
    uint64_t digest;
    zk_acl_encoder_t acl_encoder;
    zk_buffer_t acls; /* encoded lists that are not emitted yet */
    uint8_t *done;    /* a bit per slot below slots_count; slots above are newer than the walk */
    uint8_t *changed; /* a bit per slot: has an image, so that the others need no lookup */
    uint32_t slots_count;
    uint32_t cursor;
    zk_map64_t images; /* by slot */
    image_t **ghosts;  /* in order of deletion */
    size_t ghosts_count;
    size_t ghosts_capacity;
    int64_t images_bytes; /* of images and ghosts */
    bool ended; /* the end marker was emitted */
};

static bool has_bit(const uint8_t *bits, uint32_t slot)
{
    return (bits[slot / 8] >> slot % 8 & 1) != 0;
}

static void set_bit(uint8_t *bits, uint32_t slot)
{
    bits[slot / 8] = (uint8_t)(bits[slot / 8] | 1U << slot % 8);
}

static bool is_done(const zk_walk_t *walk, uint32_t slot)
{
    return slot >= walk->slots_count || has_bit(walk->done, slot);
}

static void set_done(zk_walk_t *walk, uint32_t slot)
{
    if (slot < walk->slots_count)
        set_bit(walk->done, slot);
}

/* ---- images ---- */

static int64_t bytes_of(const image_t *image)
{
    return (int64_t)sizeof(*image) + ENTRY_BYTES + (image->data_length > 0 ? image->data_length : 0) +
           image->path_length;
}

static image_t *take_image(zk_walk_t *walk, const zk_znode_t *znode, bool with_path)
{
    const zk_tree_t *tree = walk->tree;
    zk_str_t data = zk_znode_data(znode);
    size_t path_size = with_path && znode->body->parent != 0 ? zk_znode_path_size(znode) : 0;
    image_t *image = zk_malloc(sizeof(*image) + zk_str_size(data) + path_size);
    zk_buffer_t path = ZK_BUFFER_INIT;

    zk_znode_stat_persisted(znode, &image->stat);
    image->acl = zk_acl_hold(zk_acl_at(tree->acls, zk_body_acl(znode->body)));
    image->data_length = data.length;
    image->path_length = (int32_t)path_size;
    if (data.length > 0)
        memcpy(image->bytes, data.data, zk_str_size(data));
    if (path_size > 0) {
        zk_znode_path(znode, &path);
        memcpy(image->bytes + zk_str_size(data), path.data, path_size);
        zk_buffer_free(&path);
    }
    walk->images_bytes += bytes_of(image);
    return image;
}

static void free_image(zk_walk_t *walk, image_t *image)
{
    walk->images_bytes -= bytes_of(image);
    zk_acl_release(walk->tree->acls, image->acl);
    zk_free(image);
}

/* The image of the znode in SLOT, which is not done, or NULL; it then belongs to the caller. */
static image_t *remove_image(zk_walk_t *walk, uint32_t slot)
{
    return has_bit(walk->changed, slot) ? zk_map64_remove(&walk->images, slot) : NULL;
}

/* Add the path of its ZNODE to IMAGE. */
static image_t *add_path(zk_walk_t *walk, image_t *image, const zk_znode_t *znode)
{
    size_t data_size = image->data_length > 0 ? (size_t)image->data_length : 0;
    zk_buffer_t path = ZK_BUFFER_INIT;
    size_t path_size;

    zk_znode_path(znode, &path);
    path_size = zk_buffer_size(&path);
    image = zk_realloc(image, sizeof(*image) + data_size + path_size);
    image->path_length = (int32_t)path_size;
    walk->images_bytes += (int64_t)path_size;
    memcpy(image->bytes + data_size, path.data, path_size);
    zk_buffer_free(&path);
    return image;
}

static void add_ghost(zk_walk_t *walk, const zk_znode_t *znode)
{
    image_t *image = remove_image(walk, zk_znode_slot(znode));

    image = image == NULL ? take_image(walk, znode, true) : add_path(walk, image, znode);
    if (walk->ghosts_count == walk->ghosts_capacity) {
        walk->ghosts_capacity = walk->ghosts_capacity == 0 ? 64 : walk->ghosts_capacity * 2;
        walk->ghosts = zk_realloc(walk->ghosts, walk->ghosts_capacity * sizeof(image_t *));
    }
    walk->ghosts[walk->ghosts_count++] = image;
}

static void note_change(zk_walk_t *walk, const zk_znode_t *znode, bool gone)
{
    const zk_tree_t *tree = walk->tree;
    uint32_t slot = zk_znode_slot(znode);

    if (gone && walk->cursor == slot) {
        const zk_znode_t *next = zk_znode_preorder(tree, znode, tree->root, true);

        walk->cursor = next == NULL ? 0 : zk_znode_slot(next);
    }
    if (is_done(walk, slot))
        return;
    if (gone) {
        add_ghost(walk, znode);
        set_done(walk, slot);
    } else if (!has_bit(walk->changed, slot)) {
        set_bit(walk->changed, slot);
        (void)zk_map64_set(&walk->images, slot, take_image(walk, znode, false));
    }
}

void zk_walk_before_change(zk_tree_t *tree, const zk_znode_t *znode, bool gone)
{
    zk_walk_t *walk;

    for (walk = tree->walks; walk != NULL; walk = walk->next)
        note_change(walk, znode, gone);
}

void zk_walk_after_birth(zk_tree_t *tree, const zk_znode_t *znode)
{
    zk_walk_t *walk;

    for (walk = tree->walks; walk != NULL; walk = walk->next)
        set_done(walk, zk_znode_slot(znode));
}

/* ---- begin and end ---- */

zk_walk_t *zk_walk_begin(zk_tree_t *tree)
{
    zk_walk_t *walk = zk_calloc(1, sizeof(*walk));

    walk->tree = tree;
    walk->zxid = tree->last_zxid;
    walk->digest = tree->digest;
    zk_acl_encoder_begin(&walk->acl_encoder, tree->acls,
                         tree->listener.mark != NULL ? tree->listener.mark(tree->listener.baton) : -1, &walk->acls);
    walk->slots_count = tree->slab.used;
    walk->done = zk_calloc((size_t)walk->slots_count / 8 + 1, 1);
    walk->changed = zk_calloc((size_t)walk->slots_count / 8 + 1, 1);
    walk->cursor = tree->root == NULL ? 0 : zk_znode_slot(tree->root);
    walk->next = tree->walks;
    tree->walks = walk;
    return walk;
}

void zk_walk_end(zk_walk_t *walk)
{
    zk_walk_t **link;
    uint32_t cursor = 0;
    zk_map64_entry_t *entry;

    if (walk == NULL)
        return;
    for (link = &walk->tree->walks; *link != walk; link = &(*link)->next)
        ZK_ASSERT(*link != NULL);
    *link = walk->next;
    zk_acl_encoder_end(&walk->acl_encoder, walk->tree->acls);
    while ((entry = zk_map64_next(&walk->images, &cursor)) != NULL)
        free_image(walk, entry->value);
    while (walk->ghosts_count > 0)
        free_image(walk, walk->ghosts[--walk->ghosts_count]);
    zk_map64_free(&walk->images);
    zk_buffer_free(&walk->acls);
    zk_free(walk->ghosts);
    zk_free(walk->done);
    zk_free(walk->changed);
    zk_free(walk);
}

int64_t zk_walk_images_bytes(const zk_tree_t *tree)
{
    int64_t bytes = 0;

    for (const zk_walk_t *walk = tree->walks; walk != NULL; walk = walk->next)
        bytes += walk->images_bytes;
    return bytes;
}

typedef struct ghost_estimate {
    const zk_walk_t *walk;
    int64_t bytes;
} ghost_estimate_t;

static void estimate_ghost(void *baton, zk_znode_t *znode)
{
    ghost_estimate_t *estimate = baton;
    image_t image = {.data_length = zk_znode_data(znode).length, .path_length = (int32_t)zk_znode_path_size(znode)};

    if (!is_done(estimate->walk, zk_znode_slot(znode)))
        estimate->bytes += bytes_of(&image);
}

int64_t zk_walk_ephemerals_bytes(const zk_tree_t *tree, int64_t session_id)
{
    ghost_estimate_t estimate = {tree->walks, 0};

    for (; estimate.walk != NULL; estimate.walk = estimate.walk->next)
        zk_tree_visit_ephemerals(tree, session_id, estimate_ghost, &estimate);
    return estimate.bytes;
}

int64_t zk_walk_zxid(const zk_walk_t *walk)
{
    return walk->zxid;
}

uint64_t zk_walk_digest(const zk_walk_t *walk)
{
    return walk->digest;
}

/* ---- emitting ---- */

static void emit(zk_buffer_t *buffer, zk_str_t data, int64_t acl_id,
                 const zk_stat_persisted_t *stat)
{
    uint8_t *at;

    zk_write_str(buffer, data);
    at = zk_buffer_extend(buffer, ACL_AND_STAT_BYTES);
    zk_put_u64(at, (uint64_t)acl_id);
    zk_put_u64(at + 8, (uint64_t)stat->czxid);
    zk_put_u64(at + 16, (uint64_t)stat->mzxid);
    zk_put_u64(at + 24, (uint64_t)stat->ctime);
    zk_put_u64(at + 32, (uint64_t)stat->mtime);
    zk_put_u32(at + 40, (uint32_t)stat->version);
    zk_put_u32(at + 44, (uint32_t)stat->cversion);
    zk_put_u32(at + 48, (uint32_t)stat->aversion);
    zk_put_u64(at + 52, (uint64_t)stat->ephemeral_owner);
    zk_put_u64(at + 60, (uint64_t)stat->pzxid);
}

static void emit_image(zk_buffer_t *buffer, const image_t *image)
{
    zk_str_t data = {(const char *)image->bytes, image->data_length};

    emit(buffer, data, image->acl->id, &image->stat);
}

static void emit_path(zk_buffer_t *buffer, const zk_znode_t *znode)
{
    size_t begin;

    zk_write_int(buffer, 0);
    if (znode->body->parent == 0)
        return; /* the root is written "" */
    begin = zk_buffer_size(buffer);
    zk_znode_path(znode, buffer);
    zk_put_u32(zk_buffer_bytes(buffer) + begin - 4, (uint32_t)(zk_buffer_size(buffer) - begin));
}

static void emit_znode(zk_walk_t *walk, const zk_znode_t *znode, zk_buffer_t *buffer)
{
    image_t *image = remove_image(walk, zk_znode_slot(znode));
    zk_stat_persisted_t stat;

    emit_path(buffer, znode);
    if (image != NULL) {
        emit_image(buffer, image);
        free_image(walk, image);
        return;
    }
    zk_znode_stat_persisted(znode, &stat);
    emit(buffer, zk_znode_data(znode), zk_znode_acl(znode)->id, &stat);
}

static void emit_ghost(zk_walk_t *walk, zk_buffer_t *buffer)
{
    image_t *image = walk->ghosts[--walk->ghosts_count];
    size_t data_size = image->data_length > 0 ? (size_t)image->data_length : 0;
    zk_str_t path = {(const char *)image->bytes + data_size, image->path_length};

    zk_write_str(buffer, path);
    emit_image(buffer, image);
    free_image(walk, image);
}

static void fetch(const void *begin)
{
    size_t done;

    for (done = 0; done <= FETCH_BYTES; done += ZK_CACHE_LINE_BYTES)
        zk_prefetch((const uint8_t *)begin + done);
}

/* Begin to fetch the memory of FETCH_ZNODES znodes from ZNODE on.  Images and the stat of changed znodes lie anywhere,
 * and waiting for many of them together takes hardly longer than for one. */
static void fetch_ahead(const zk_walk_t *walk, const zk_znode_t *znode)
{
    uint32_t changed[FETCH_ZNODES];
    size_t i, changed_count = 0;

    for (i = 0; i < FETCH_ZNODES && znode != NULL; i++) {
        uint32_t slot = zk_znode_slot(znode);
        bool skip = is_done(walk, slot);

        if (!skip && has_bit(walk->changed, slot))
            changed[changed_count++] = slot;
        fetch(znode->body);
        zk_prefetch(zk_body_birth(znode->body));
        znode = zk_znode_preorder(walk->tree, znode, walk->tree->root, skip);
    }
    for (i = 0; i < changed_count; i++)
        fetch(zk_map64_get(&walk->images, changed[i]));
}

bool zk_walk_step(zk_walk_t *walk, zk_buffer_t *buffer, size_t max_bytes, size_t max_znodes)
{
    size_t begin = zk_buffer_size(buffer);
    size_t left, looked_at = 0;

    if (zk_buffer_size(&walk->acls) < max_bytes)
        zk_acl_encoder_step(&walk->acl_encoder, walk->tree->acls);
    left = zk_buffer_size(&walk->acls);
    if (left > 0) {
        left = left < max_bytes ? left : max_bytes;
        zk_buffer_append(buffer, zk_buffer_bytes(&walk->acls), left);
        zk_buffer_consume(&walk->acls, left);
    }
    if (zk_buffer_size(&walk->acls) > 0 || zk_acl_encoder_has_more(&walk->acl_encoder))
        return true;
    while (walk->cursor != 0) {
        const zk_znode_t *znode = zk_znode_at(walk->tree, walk->cursor);
        bool skip = is_done(walk, walk->cursor);
        const zk_znode_t *next;

        if (looked_at >= max_znodes || zk_buffer_size(buffer) - begin >= max_bytes)
            return true;
        if (looked_at++ % FETCH_ZNODES == 0)
            fetch_ahead(walk, znode);
        if (!skip) {
            emit_znode(walk, znode, buffer);
            set_done(walk, walk->cursor);
        }
        /* A skipped znode was created later, and so were all below it. */
        next = zk_znode_preorder(walk->tree, znode, walk->tree->root, skip);
        walk->cursor = next == NULL ? 0 : zk_znode_slot(next);
    }
    while (walk->ghosts_count > 0) {
        if (looked_at++ >= max_znodes || zk_buffer_size(buffer) - begin >= max_bytes)
            return true;
        emit_ghost(walk, buffer);
    }
    if (!walk->ended) {
        ZK_ASSERT(zk_map64_count(&walk->images) == 0);
        zk_write_str(buffer, zk_str("/"));
        walk->ended = true;
    }
    return false;
}
