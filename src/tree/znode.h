/* znode.h -- private to tree/: defines the layout of znodes in memory and the index by path.
 *
 * A znode is a slot of 16 bytes, whose address never changes: the hash for the index, and the address of the body, one
 * cell that holds everything else (body.h).  Znodes refer to each other by the 32-bit numbers of their slots.  Slot,
 * body and index take at most 64 bytes besides name and data, until the znode is changed.
 *
 * A chunk of slots begins at a multiple of its size, so the address of a znode gives its chunk, the chunk gives the
 * tree, and readers need only the znode.  The number of children is kept where the first child would have its
 * predecessor.
 *
 * Lookup is linear hashing over the full path: buckets are split one at a time as znodes are added,
 * so no insertion waits for a rehash of the whole index.  Children are added to the front of their
 * parent's list, so that a running walk is not disturbed.
 *
 * Slot 0 means none; a free slot has body NULL and the next free one as its successor. */
#ifndef ZK_TREE_ZNODE_H
#define ZK_TREE_ZNODE_H

#include "base/charset.h"
#include "base/map.h"
#include "tree/body.h"
#include "tree/tree.h"

struct zk_znode {
    zk_body_t *body;
    uint32_t hash;           /* of the full path */
    uint32_t next_in_bucket; /* slot */
};

#define ZK_CHUNK_BYTES ((size_t)128 * 1024)
#define ZK_CHUNK_ZNODES ((uint32_t)8192)

/* The first slot has the chunk's own data, so that a number leads to its slot without a division. */
typedef union zk_znode_chunk {
    struct {
        zk_tree_t *tree;
        uint32_t number;
    } own;
    zk_znode_t znodes[ZK_CHUNK_ZNODES];
} zk_znode_chunk_t;

typedef struct zk_znode_slab {
    zk_znode_chunk_t **chunks;
    uint32_t chunks_count; /* in use */
    uint32_t chunks_ready; /* allocated */
    uint32_t chunks_capacity;
    void **blocks; /* allocated by malloc, several chunks each */
    uint32_t blocks_count;
    zk_cells_t bodies;
    uint32_t used;       /* highest slot ever used, plus one; slot 0 counts */
    uint32_t free_first; /* chain of free slots */
    uint32_t next_moved; /* the slot at which the compaction continues; 0: none runs */
    const zk_znode_t *highest; /* see sequence.h; may be NULL */
    int32_t highest_sequence;
} zk_znode_slab_t;

#define ZK_BUCKETS_FIRST 64u
#define ZK_BUCKET_SEGMENT 4096u

typedef struct zk_znode_index {
    uint32_t **segments; /* ZK_BUCKET_SEGMENT buckets each; a bucket is a slot number */
    uint32_t segments_count;
    uint32_t segments_capacity;
    uint32_t mask;  /* buckets at the beginning of this round - 1 */
    uint32_t split; /* next bucket to split; buckets in use: mask + 1 + split */
    uint32_t count;
    uint32_t
        waiting_from; /* while a snapshot is loaded: znodes from this slot on are in no bucket yet; else 0 */
} zk_znode_index_t;

/* A session's ephemerals by slot, in order of creation. */
typedef struct zk_ephemeral_set {
    zk_map64_t znodes;
} zk_ephemeral_set_t;

#define ZK_DIGEST_HISTORY_MAX 1024
#define ZK_DIGEST_HISTORY_INTERVAL 128

#define ZK_KEPT_MARKS 4096

/* The state of kept_list.c. */
typedef struct zk_kept_lists {
    zk_map64_t lists; /* by the slot of their parent */
    int64_t bytes, bytes_max;
    int32_t incomplete_count;
    int32_t misfit_children;       /* of the last list that found no room; 0: none lately */
    uint32_t marks[ZK_KEPT_MARKS]; /* slots of parents that were listed once, each in the place of its hash */
} zk_kept_lists_t;

struct zk_tree {
    uint32_t known_digest_base; /* of the next data to be set, if knows_digest_base */
    bool knows_digest_base;
    zk_tree_options_t options;
    zk_tree_listener_t listener;
    zk_acl_table_t *acls;
    zk_segments_t acl_segments; /* have the entries of those lists */
    zk_znode_slab_t slab;
    zk_znode_index_t index;
    zk_znode_t *root; /* NULL between load_begin and the load of the root */
    int64_t approximate_bytes;
    int64_t bytes_max;   /* the memory limit; 0: none */
    int64_t held_bytes;  /* used and idle memory after the last operation */
    int64_t least_bytes; /* the least memory that znodes have used since malloc's heap was trimmed */
    uint64_t digest;
    int64_t last_zxid;
    zk_map64_t owners; /* session id -> zk_ephemeral_set_t */
    zk_map64_t ttl_like_sessions; /* ids of open sessions that look like a TTL; the value is not used */
    int64_t ephemerals_count;
    zk_map64_t reaped;   /* containers and TTL znodes by slot */
    int64_t ttls_count;  /* TTL znodes among them */
    zk_map_str_t quotas; /* active quota paths; the value is not used */
    zk_digest_entry_t history[ZK_DIGEST_HISTORY_MAX];
    size_t history_first;
    size_t history_count;
    struct zk_walk *walks; /* running walks, NULL without any */
    struct zk_scan *scans; /* running scans, NULL without any */
    zk_map64_t sorted;     /* slot of a parent -> its children by name (sorted.c) */
    int32_t sorting_count; /* of those lists that are not complete */
    int64_t sorted_bytes;
    zk_kept_lists_t kept;
    zk_map64_t unordered; /* by slot: the parents that order.c has yet to sort */
    int64_t loaded_czxid; /* the highest in the loaded snapshot */
    bool has_legacy_offsets;
    uint64_t legacy_offsets[ZK_CHARSETS_COUNT]; /* the digest in each charset minus `digest` */
};

/* ---- slots ---- */

static inline zk_znode_t *zk_znode_at(const zk_tree_t *tree, uint32_t slot)
{
    return slot == 0 ? NULL : &tree->slab.chunks[slot / ZK_CHUNK_ZNODES]->znodes[slot % ZK_CHUNK_ZNODES];
}

/* The first znode from SLOT on, in the order of slots; NULL: there is none. */
zk_znode_t *zk_znode_from(const zk_tree_t *tree, uint32_t slot);

static inline const zk_znode_chunk_t *zk_znode_chunk(const zk_znode_t *znode)
{
    return (const zk_znode_chunk_t *)((uintptr_t)znode & ~(uintptr_t)(ZK_CHUNK_BYTES - 1));
}

static inline uint32_t zk_znode_slot(const zk_znode_t *znode)
{
    const zk_znode_chunk_t *chunk = zk_znode_chunk(znode);

    return chunk->own.number * ZK_CHUNK_ZNODES + (uint32_t)(znode - chunk->znodes);
}

static inline zk_tree_t *zk_znode_tree(const zk_znode_t *znode)
{
    return zk_znode_chunk(znode)->own.tree;
}

/* The allocator for the pieces of ZNODE. */
static inline zk_cells_t *zk_znode_cells(zk_tree_t *tree, const zk_znode_t *znode)
{
    tree->slab.bodies.owner = zk_znode_slot(znode);
    return &tree->slab.bodies;
}

/* A znode that is in no list yet.  The ACL is that in the slot ACL of the table. */
zk_znode_t *zk_znode_create(zk_tree_t *tree, zk_str_t name, zk_str_t data, uint32_t acl,
                            const zk_stat_persisted_t *stat);

/* Replace the stat, and the data unless DATA is NULL. */
void zk_znode_change(zk_tree_t *tree, zk_znode_t *znode, const zk_str_t *data, const zk_stat_persisted_t *stat);

void zk_znode_set_acl(zk_tree_t *tree, zk_znode_t *znode, uint32_t acl);

/* Free slot and body; the znode must not be in any list. */
void zk_znode_free(zk_tree_t *tree, zk_znode_t *znode);

/* Remove all znodes and free the chunks. */
void zk_znode_slab_clear(zk_tree_t *tree);

/* ---- children ---- */

void zk_znode_link(zk_tree_t *tree, zk_znode_t *parent, zk_znode_t *child);
void zk_znode_link_after(zk_tree_t *tree, zk_znode_t *previous, zk_znode_t *child);
void zk_znode_unlink(zk_tree_t *tree, zk_znode_t *child);

/* Link CHILD, which was created at CZXID.  During a load, PREVIOUS may be the sibling that was loaded before it. */
void zk_order_add(zk_tree_t *tree, zk_znode_t *parent, zk_znode_t *previous, zk_znode_t *child, int64_t czxid);
/* Put the children in order that were created at FROM_ZXID or later.  No cursor may point to one of them. */
void zk_order_sort(zk_tree_t *tree, int64_t from_zxid);
void zk_order_after_txn(zk_tree_t *tree, int64_t zxid);
void zk_order_clear(zk_tree_t *tree);

/* The znode after ZNODE in preorder within the subtree of TOP, or NULL; without ZNODE's own
 * children where SKIP_CHILDREN. */
zk_znode_t *zk_znode_preorder(const zk_tree_t *tree, const zk_znode_t *znode, const zk_znode_t *top,
                              bool skip_children);

/* Can PATH be the only name of a znode?  False for aliases: no leading '/', "/" itself,
 * "//name". */
static inline bool zk_path_is_plain(zk_str_t path)
{
    return path.length > 1 && path.data[0] == '/' && path.data[1] != '/';
}

/* Is PATH the path of ZNODE?  The root's is "". */
bool zk_znode_has_path(const zk_tree_t *tree, const zk_znode_t *znode, zk_str_t path);

/* Bytes of the full path; "/" has 1. */
size_t zk_znode_path_size(const zk_znode_t *znode);

/* ---- index ---- */

uint32_t zk_index_hash(const zk_tree_t *tree, zk_str_t path);
zk_znode_t *zk_index_find(const zk_tree_t *tree, zk_str_t path, uint32_t hash);
void zk_index_add(zk_tree_t *tree, zk_znode_t *znode, uint32_t hash);
/* While TREE, which is empty, is loaded: zk_index_add keeps the hash only, and zk_index_fill adds all znodes at once,
 * which takes a fourth of the time.  False when a path comes twice; then later calls fail as well. */
void zk_index_wait(zk_tree_t *tree);
bool zk_index_fill(zk_tree_t *tree);
/* Nothing waits any more. */
void zk_index_end_wait(zk_tree_t *tree);
void zk_index_remove(zk_tree_t *tree, zk_znode_t *znode);
void zk_index_clear(zk_tree_t *tree);

/* ---- shared by apply.c, tree.c, quota.c and walk.c ---- */

/* After an operation: compact the tree as far as its memory bound requires (memory.c). */
void zk_tree_bound_memory(zk_tree_t *tree);

/* The present digest of ZNODE. */
uint64_t zk_znode_digest(const zk_znode_t *znode);

/* Add ZNODE at PATH to the legacy offsets (SIGN 1) or subtract it (-1), if the tree maintains them. */
void zk_legacy_digest_count(zk_tree_t *tree, const zk_znode_t *znode, zk_str_t path, int sign);

/* Create a znode at PATH below PARENT (NULL: the root), and add it to all sets and sums.  Takes
 * over the reference to ACL. */
zk_znode_t *zk_tree_add_znode(zk_tree_t *tree, zk_znode_t *parent, zk_str_t path, zk_str_t data,
                              zk_acl_list_t *acl, const zk_stat_persisted_t *stat);

/* Take ZNODE at PATH, without children, out of all sets and sums, and free it. */
void zk_tree_remove_znode(zk_tree_t *tree, zk_znode_t *znode, zk_str_t path);

/* Undo zk_tree_add_session. */
void zk_tree_remove_session(zk_tree_t *tree, int64_t session_id);

/* Create /zookeeper/config and its ancestors if missing (as in an old snapshot); returns the
 * znode. */
zk_znode_t *zk_tree_ensure_config(zk_tree_t *tree);

/* Running walks keep the image of ZNODE, which is about to change, or to be deleted when GONE. */
void zk_walk_before_change(zk_tree_t *tree, const zk_znode_t *znode, bool gone);
/* ZNODE was created: running walks will skip it. */
void zk_walk_after_birth(zk_tree_t *tree, const zk_znode_t *znode);

/* Running scans visit ZNODE, which is about to be deleted, if they have not yet. */
void zk_scan_before_removal(zk_tree_t *tree, const zk_znode_t *znode);
/* ZNODE was created: running scans will skip it. */
void zk_scan_after_birth(zk_tree_t *tree, const zk_znode_t *znode);

/* ZNODE was created, or is about to be deleted: update the sorted list of its parent, if there is one. */
void zk_sorted_after_birth(zk_tree_t *tree, const zk_znode_t *znode);
void zk_sorted_before_removal(zk_tree_t *tree, const zk_znode_t *znode);
void zk_sorted_clear(zk_tree_t *tree);

/* The same for the kept list of its parent. */
void zk_kept_list_after_birth(zk_tree_t *tree, const zk_znode_t *znode);
void zk_kept_list_before_removal(zk_tree_t *tree, const zk_znode_t *znode);
void zk_kept_lists_clear(zk_tree_t *tree);
/* NULL, or a sentence about the first broken invariant. */
const char *zk_kept_lists_check(const zk_tree_t *tree);

/* Update quota usage after a change at PATH was applied; BYTES is the size of its data, or its
 * growth. */
void zk_quota_after_create(zk_tree_t *tree, zk_str_t path, int64_t bytes);
void zk_quota_after_delete(zk_tree_t *tree, zk_str_t path, int64_t bytes);
void zk_quota_after_set(zk_tree_t *tree, zk_str_t path, int64_t bytes_delta);
/* Find all limits and recount, after a load. */
void zk_quota_rebuild(zk_tree_t *tree);

#endif
