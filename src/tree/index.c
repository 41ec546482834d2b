/* index.c -- finds znodes by path: linear hashing, see znode.h.
 *
 * In a large tree nearly all time of a lookup is spent waiting for memory: for the bucket, the znode's slot and its
 * body, one after the other.  Where several paths are known in advance, zk_tree_fetch begins to fetch each of these for
 * all paths before it needs the first one.  An example is the requests that one read of a socket returned.  With
 * 5 million znodes, prefetching cut the time of a read to two thirds, and of a write to three quarters. */
#include <string.h>

#include "base/compiler.h"
#include "tree/znode.h"

#define SEGMENTS_PER_BLOCK 128u /* 2 MB */

uint32_t zk_index_hash(const zk_tree_t *tree, zk_str_t path)
{
    uint64_t hash = zk_hash_bytes(path.data, zk_str_size(path), tree->options.hash_seed);

    return (uint32_t)(hash ^ hash >> 32);
}

static uint32_t *bucket_of(const zk_znode_index_t *index, uint32_t hash)
{
    uint32_t bucket = hash & index->mask;

    if (bucket < index->split)
        bucket = hash & (index->mask * 2 + 1);
    return &index->segments[bucket / ZK_BUCKET_SEGMENT][bucket % ZK_BUCKET_SEGMENT];
}

zk_znode_t *zk_index_find(const zk_tree_t *tree, zk_str_t path, uint32_t hash)
{
    uint32_t slot;

    if (tree->index.count == 0)
        return NULL;
    for (slot = *bucket_of(&tree->index, hash); slot != 0;) {
        zk_znode_t *znode = zk_znode_at(tree, slot);

        if (znode->hash == hash && zk_znode_has_path(tree, znode, path))
            return znode;
        slot = znode->next_in_bucket;
    }
    return NULL;
}

/* ---- paths known in advance ---- */

/* With fewer znodes the processor's caches hold most of what lookups need. */
#define LARGE_TREE_ZNODES 8000u
#define FETCH_BODY_BYTES 192 /* a body with short data */

bool zk_tree_is_large(const zk_tree_t *tree)
{
    return tree->index.count >= LARGE_TREE_ZNODES;
}

/* Begin to fetch the body of ZNODE, which may begin anywhere in a cache line, and the head of its chunk: all heads have
 * the same low address bits, so caches keep few of them. */
static void fetch_body(const zk_znode_t *znode)
{
    size_t done;

    for (done = 0; done <= FETCH_BODY_BYTES; done += ZK_CACHE_LINE_BYTES)
        zk_prefetch((const uint8_t *)znode->body + done);
    zk_prefetch(zk_znode_chunk(znode));
}

/* Move each of ZNODES along its bucket to the first one with its hash, or NULL, and begin to fetch that one's body.
 * All advance by one znode in each round, so that they wait for memory together. */
static void search_buckets(const zk_tree_t *tree, const zk_znode_t **znodes, const uint32_t *hashes, size_t count)
{
    size_t searching[ZK_TREE_FETCH_MAX];
    size_t i, left = 0;

    for (i = 0; i < count; i++)
        if (znodes[i] != NULL)
            searching[left++] = i;
    while (left > 0) {
        size_t round = left;

        for (i = left = 0; i < round; i++) {
            size_t which = searching[i];

            if (znodes[which]->hash == hashes[which]) {
                fetch_body(znodes[which]);
            } else if ((znodes[which] = zk_znode_at(tree, znodes[which]->next_in_bucket)) != NULL) {
                zk_prefetch(znodes[which]);
                searching[left++] = which;
            }
        }
    }
}

/* Begin to fetch the stat of ZNODES that were changed, which is not in their bodies, and their parents, whose names a
 * lookup compares too. */
static void fetch_references(const zk_tree_t *tree, const zk_znode_t **znodes, size_t count)
{
    size_t i;

    for (i = 0; i < count; i++) {
        if (znodes[i] == NULL)
            continue;
        zk_prefetch(zk_body_birth(znodes[i]->body));
        znodes[i] = zk_znode_at(tree, znodes[i]->body->parent);
        if (znodes[i] != NULL)
            zk_prefetch(znodes[i]);
    }
    for (i = 0; i < count; i++) {
        if (znodes[i] == NULL)
            continue;
        zk_prefetch(znodes[i]->body);
        zk_prefetch((const uint8_t *)znodes[i]->body + ZK_CACHE_LINE_BYTES);
    }
}

void zk_tree_fetch(const zk_tree_t *tree, const zk_str_t *paths, size_t count)
{
    const uint32_t *buckets[ZK_TREE_FETCH_MAX];
    const zk_znode_t *znodes[ZK_TREE_FETCH_MAX];
    uint32_t hashes[ZK_TREE_FETCH_MAX];
    size_t i;

    ZK_ASSERT(count <= ZK_TREE_FETCH_MAX);
    if (count < 2 || tree->index.count == 0)
        return;
    for (i = 0; i < count; i++) {
        hashes[i] = zk_index_hash(tree, paths[i]);
        buckets[i] = bucket_of(&tree->index, hashes[i]);
        zk_prefetch(buckets[i]);
    }
    for (i = 0; i < count; i++) {
        znodes[i] = zk_znode_at(tree, *buckets[i]);
        if (znodes[i] != NULL)
            zk_prefetch(znodes[i]);
    }
    search_buckets(tree, znodes, hashes, count);
    fetch_references(tree, znodes, count);
}

void zk_tree_fetch_from(const zk_tree_t *tree, const zk_str_t *paths, int32_t count, int32_t place)
{
    int32_t left = count - place;

    if (place % ZK_TREE_FETCH_MAX == 0 && zk_tree_is_large(tree))
        zk_tree_fetch(tree, paths + place, left < ZK_TREE_FETCH_MAX ? (size_t)left : ZK_TREE_FETCH_MAX);
}

/* ---- adding ---- */

/* Whether the segment NUMBER is the first of a block; the first SEGMENTS_PER_BLOCK have blocks of their own. */
static bool begins_block(uint32_t number)
{
    return number < SEGMENTS_PER_BLOCK || number % SEGMENTS_PER_BLOCK == 0;
}

static uint32_t *segment_at(const zk_znode_index_t *index, uint32_t number)
{
    uint32_t *segment;

    if (number < SEGMENTS_PER_BLOCK)
        return zk_calloc(ZK_BUCKET_SEGMENT, sizeof(uint32_t));
    segment = begins_block(number) ? zk_malloc_large(SEGMENTS_PER_BLOCK * ZK_BUCKET_SEGMENT * sizeof(uint32_t))
                                   : index->segments[number - 1] + ZK_BUCKET_SEGMENT;
    memset(segment, 0, ZK_BUCKET_SEGMENT * sizeof(uint32_t));
    return segment;
}

static void add_segment(zk_znode_index_t *index)
{
    if (index->segments_count == index->segments_capacity) {
        index->segments_capacity = index->segments_capacity * 2 + 8;
        index->segments =
            zk_realloc(index->segments, (size_t)index->segments_capacity * sizeof(uint32_t *));
    }
    index->segments[index->segments_count] = segment_at(index, index->segments_count);
    index->segments_count++;
}

#define FETCH_SPLITS_AHEAD 8u

static uint32_t first_in(const zk_znode_index_t *index, uint32_t bucket)
{
    return bucket > index->mask ? 0 : index->segments[bucket / ZK_BUCKET_SEGMENT][bucket % ZK_BUCKET_SEGMENT];
}

/* Fetch the slots that the splits after that of BUCKET will change: the first ones of a bucket, and later the second
 * one. */
static void fetch_splits(const zk_tree_t *tree, uint32_t bucket)
{
    uint32_t soon = first_in(&tree->index, bucket + FETCH_SPLITS_AHEAD);
    uint32_t later = first_in(&tree->index, bucket + 2 * FETCH_SPLITS_AHEAD);

    if (later != 0)
        zk_prefetch(zk_znode_at(tree, later));
    if (soon != 0 && zk_znode_at(tree, soon)->next_in_bucket != 0)
        zk_prefetch(zk_znode_at(tree, zk_znode_at(tree, soon)->next_in_bucket));
}

/* Add a bucket, and move about half of the znodes of an older one there. */
static void split_bucket(zk_tree_t *tree)
{
    zk_znode_index_t *index = &tree->index;
    uint32_t from = index->split;
    uint32_t to = from + index->mask + 1;
    uint32_t *low = &index->segments[from / ZK_BUCKET_SEGMENT][from % ZK_BUCKET_SEGMENT];
    uint32_t slot = *low;
    uint32_t *high;

    if (index->mask >= UINT32_MAX / 4)
        return; /* at the maximum of buckets, chains grow longer instead */
    if (to / ZK_BUCKET_SEGMENT >= index->segments_count)
        add_segment(index);
    fetch_splits(tree, from);
    high = &index->segments[to / ZK_BUCKET_SEGMENT][to % ZK_BUCKET_SEGMENT];
    *low = 0;
    while (slot != 0) {
        zk_znode_t *znode = zk_znode_at(tree, slot);
        uint32_t next = znode->next_in_bucket;
        uint32_t *bucket = (znode->hash & (index->mask * 2 + 1)) == from ? low : high;

        znode->next_in_bucket = *bucket;
        *bucket = slot;
        slot = next;
    }
    if (++index->split > index->mask) {
        index->mask = index->mask * 2 + 1;
        index->split = 0;
    }
}

void zk_index_add(zk_tree_t *tree, zk_znode_t *znode, uint32_t hash)
{
    zk_znode_index_t *index = &tree->index;
    uint32_t slot = zk_znode_slot(znode);
    uint32_t *bucket;

    znode->hash = hash;
    if (index->waiting_from != 0)
        return;
    if (index->segments_count == 0) {
        add_segment(index);
        index->mask = ZK_BUCKETS_FIRST - 1;
    }
    if (index->count > index->mask + index->split)
        split_bucket(tree);
    bucket = bucket_of(index, hash);
    znode->next_in_bucket = *bucket;
    *bucket = slot;
    index->count++;
}

/* ---- the index of a snapshot that is loaded ---- */

/* How many znodes ahead of the one that is added memory is fetched: nearly all time is spent waiting for it. */
#define FETCH_BUCKETS_AHEAD 48u
#define FETCH_SLOTS_AHEAD 32u
#define FETCH_SECOND_SLOTS_AHEAD 16u
#define BUCKETS_MAX (UINT32_C(1) << 30)

void zk_index_wait(zk_tree_t *tree)
{
    ZK_ASSERT(tree->index.count == 0 && tree->slab.used <= 1);
    tree->index.waiting_from = 1;
}

void zk_index_end_wait(zk_tree_t *tree)
{
    tree->index.waiting_from = 0;
}

/* Make buckets for COUNT znodes, up to twice as many: the log after a snapshot creates more znodes, and need not split
 * buckets then. */
static void make_buckets(zk_znode_index_t *index, uint32_t count)
{
    uint32_t buckets = count < ZK_BUCKETS_FIRST ? ZK_BUCKETS_FIRST : count;

    buckets = buckets > BUCKETS_MAX ? BUCKETS_MAX : UINT32_C(1) << (zk_highest_bit(buckets - 1) + 1);
    index->mask = buckets - 1;
    while ((buckets - 1) / ZK_BUCKET_SEGMENT >= index->segments_count)
        add_segment(index);
}

/* The bucket in which the znode in SLOT belongs. */
static const uint32_t *bucket_for(const zk_tree_t *tree, uint32_t slot)
{
    return bucket_of(&tree->index, zk_znode_at(tree, slot)->hash);
}

static void fetch_ahead(const zk_tree_t *tree, uint32_t slot)
{
    const zk_znode_t *first;

    if (tree->slab.used - slot <= FETCH_BUCKETS_AHEAD)
        return;
    zk_prefetch(bucket_for(tree, slot + FETCH_BUCKETS_AHEAD));
    zk_prefetch(zk_znode_at(tree, *bucket_for(tree, slot + FETCH_SLOTS_AHEAD)));
    first = zk_znode_at(tree, *bucket_for(tree, slot + FETCH_SECOND_SLOTS_AHEAD));
    if (first != NULL)
        zk_prefetch(zk_znode_at(tree, first->next_in_bucket));
}

static bool are_same(const zk_znode_t *a, const zk_znode_t *b)
{
    return a->hash == b->hash && a->body->parent == b->body->parent &&
           zk_str_equal(zk_znode_name(a), zk_znode_name(b));
}

/* Add ZNODE to its bucket, unless another one there has the same path. */
static bool add_waiting(zk_tree_t *tree, zk_znode_t *znode)
{
    uint32_t *bucket;
    const zk_znode_t *other;

    if (tree->index.count > tree->index.mask + tree->index.split)
        split_bucket(tree);
    bucket = bucket_of(&tree->index, znode->hash);
    for (other = zk_znode_at(tree, *bucket); other != NULL; other = zk_znode_at(tree, other->next_in_bucket))
        if (are_same(other, znode))
            return false;
    znode->next_in_bucket = *bucket;
    *bucket = zk_znode_slot(znode);
    tree->index.count++;
    return true;
}

bool zk_index_fill(zk_tree_t *tree)
{
    zk_znode_index_t *index = &tree->index;
    zk_znode_t *znode;

    ZK_ASSERT(index->waiting_from != 0);
    if (index->segments_count == 0)
        make_buckets(index, tree->slab.used);
    while ((znode = zk_znode_from(tree, index->waiting_from)) != NULL) {
        fetch_ahead(tree, index->waiting_from);
        if (znode != tree->root && !add_waiting(tree, znode))
            return false;
        index->waiting_from = zk_znode_slot(znode) + 1;
    }
    return true;
}

void zk_index_remove(zk_tree_t *tree, zk_znode_t *znode)
{
    uint32_t slot = zk_znode_slot(znode);
    uint32_t *at = bucket_of(&tree->index, znode->hash);

    while (*at != slot) {
        ZK_ASSERT(*at != 0);
        at = &zk_znode_at(tree, *at)->next_in_bucket;
    }
    *at = znode->next_in_bucket;
    tree->index.count--;
}

void zk_index_clear(zk_tree_t *tree)
{
    zk_znode_index_t *index = &tree->index;
    uint32_t i;

    for (i = 0; i < index->segments_count; i++)
        if (begins_block(i))
            zk_free(index->segments[i]);
    zk_free(index->segments);
    memset(index, 0, sizeof(*index));
}
