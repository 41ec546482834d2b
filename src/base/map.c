/* map.c -- implements hash maps that iterate in order of insertion.
 *
 * Entries are in a dense array in the order of insertion; a separate index holds entry numbers and
 * is searched by linear probing.  Removal only empties the entry: its place in the index stays
 * taken, so that probes still continue past it, until the array is full and both are rebuilt
 * without holes.
 *
 * Invariants
 *   1. places of the index = 2 * capacity, a power of two: every probe reaches an empty place.
 *   2. An entry is live exactly when its value is not NULL; live <= used <= capacity.
 *   3. A rebuild leaves at least half of the array free, so its cost is constant per change.
 *   4. While a large map of 64-bit keys grows, each insertion moves a few entries to the new array and index; all
 *      are moved before the map is full again.
 */
#include "base/map.h"

#define FIRST_CAPACITY 8u
#define LARGE_CAPACITY 16384u /* maps of 64-bit keys from this size on grow in steps */
#define MOVED_AT_ONCE 4u
#define CAPACITY_MAX (UINT32_MAX / 4 + 1) /* 2^30: index places fit 32 bits */

static uint32_t little_endian_32(const uint8_t *at)
{
    return at[0] | (uint32_t)at[1] << 8 | (uint32_t)at[2] << 16 | (uint32_t)at[3] << 24;
}

/* The 1 to 7 bytes at AT as one word.  After a memcpy the processor would have to wait for its stores. */
static uint64_t last_word(const uint8_t *at, size_t size)
{
    size_t middle = size / 2, last = size - 1;

    if (size < 4)
        return at[0] | (uint64_t)at[middle] << 8 * middle | (uint64_t)at[last] << 8 * last;
    return little_endian_32(at) | (uint64_t)little_endian_32(at + size - 4) << 8 * (size - 4);
}

uint64_t zk_hash_bytes(const void *data, size_t size, uint64_t seed)
{
    const uint64_t prime = 0x9e3779b97f4a7c15ULL;
    const uint8_t *at = data;
    uint64_t hash = seed ^ ((uint64_t)size * prime);
    uint64_t word;

    for (; size >= 8; size -= 8, at += 8) {
        memcpy(&word, at, 8);
        hash = (hash ^ word) * prime;
        hash ^= hash >> 32;
    }
    if (size > 0)
        hash = (hash ^ last_word(at, size)) * prime;
    return zk_hash_u64(hash);
}

/* Capacity after a rebuild with LIVE entries: at least half stays free; a much too large one is
 * halved. */
static uint32_t next_capacity(uint32_t capacity, uint32_t live)
{
    if (capacity == 0)
        return FIRST_CAPACITY;
    if (live > capacity / 2) {
        ZK_ASSERT(capacity < CAPACITY_MAX);
        return capacity * 2;
    }
    return live < capacity / 8 && capacity > FIRST_CAPACITY ? capacity / 2 : capacity;
}

/* ---- the index ---- */

/* Empty INDEX, with places for CAPACITY entries. */
static void index_reset(zk_map_index_t *index, uint32_t capacity)
{
    size_t places = (size_t)capacity * 2;

    if (index->places != NULL && index->mask == places - 1) {
        memset(index->places, 0, places * sizeof(*index->places));
        return;
    }
    zk_free(index->places);
    index->places = zk_calloc(places, sizeof(*index->places));
    index->mask = (uint32_t)places - 1;
}

static void index_put(zk_map_index_t *index, uint32_t hash, uint32_t number)
{
    uint32_t at = hash & index->mask;

    while (index->places[at] != 0)
        at = (at + 1) & index->mask;
    index->places[at] = number + 1;
}

/* Probe: *AT starts at the hash.  Receives in *NUMBER an entry to compare; false: no more. */
static bool index_next(const zk_map_index_t *index, uint32_t *at, uint32_t *number)
{
    uint32_t place = index->places[*at & index->mask];

    *number = place - 1;
    (*at)++;
    return place != 0;
}

/* ---- 64-bit keys ---- */

static zk_map64_entry_t *entry_at(const zk_map64_t *map, uint32_t number)
{
    return map->old_entries != NULL && number >= map->moved && number < map->moved_end ? &map->old_entries[number]
                                                                                       : &map->entries[number];
}

static zk_map64_entry_t *find64_in(const zk_map64_t *map, const zk_map_index_t *index, uint64_t key, uint32_t *number)
{
    uint32_t at = (uint32_t)zk_hash_u64(key);

    while (index_next(index, &at, number)) {
        zk_map64_entry_t *entry = entry_at(map, *number);

        if (entry->key == key && entry->value != NULL)
            return entry;
    }
    return NULL;
}

/* The entry of KEY, and its place in *NUMBER; NULL if there is none, or it was removed. */
static zk_map64_entry_t *find64(const zk_map64_t *map, uint64_t key, uint32_t *number)
{
    zk_map64_entry_t *entry;

    if (map->live == 0)
        return NULL;
    entry = find64_in(map, &map->index, key, number);
    if (entry == NULL && map->old_index.places != NULL)
        entry = find64_in(map, &map->old_index, key, number);
    return entry;
}

static void drop_old(zk_map64_t *map)
{
    zk_free(map->old_entries);
    zk_free(map->old_index.places);
    map->old_entries = NULL;
    map->old_index = (zk_map_index_t){NULL, 0};
}

/* Move some more of the entries from before the growth. */
static void move64(zk_map64_t *map)
{
    uint32_t end = map->moved + MOVED_AT_ONCE;

    if (end > map->moved_end)
        end = map->moved_end;
    for (; map->moved < end; map->moved++) {
        map->entries[map->moved] = map->old_entries[map->moved];
        if (map->entries[map->moved].value != NULL)
            index_put(&map->index, (uint32_t)zk_hash_u64(map->entries[map->moved].key), map->moved);
    }
    if (map->moved == map->moved_end)
        drop_old(map);
}

/* Prepare the index of twice the capacity.  In a map that is three quarters full, each insertion clears 64 bytes of it,
 * because clearing a large index at once takes milliseconds. */
static void prepare64(zk_map64_t *map)
{
    uint32_t begin = map->capacity - map->capacity / 4;
    uint32_t step = map->used - begin;

    if (map->capacity < LARGE_CAPACITY || map->used < begin)
        return;
    if (step == 0) {
        zk_free(map->next_index.places);
        map->next_index.places = zk_malloc((size_t)map->capacity * 4 * sizeof(uint32_t));
        map->next_index.mask = map->capacity * 4 - 1;
    }
    if (map->next_index.places != NULL)
        memset(map->next_index.places + (size_t)step * 16, 0, 16 * sizeof(uint32_t));
}

static void drop_next(zk_map64_t *map)
{
    zk_free(map->next_index.places);
    map->next_index = (zk_map_index_t){NULL, 0};
}

/* Double the capacity and keep the holes, so that no single insertion waits for a million others. */
static void grow64(zk_map64_t *map)
{
    ZK_ASSERT(map->old_entries == NULL && map->used == map->capacity);
    map->capacity = next_capacity(map->capacity, map->live);
    map->old_entries = map->entries;
    map->entries = zk_malloc(map->capacity * sizeof(*map->entries));
    map->old_index = map->index;
    map->index = map->next_index;
    map->next_index = (zk_map_index_t){NULL, 0};
    if (map->index.places == NULL)
        index_reset(&map->index, map->capacity);
    ZK_ASSERT(map->index.mask == map->capacity * 2 - 1);
    map->moved = 0;
    map->moved_end = map->used;
}

static void rebuild64(zk_map64_t *map, uint32_t capacity)
{
    uint32_t kept = 0;
    uint32_t i;

    ZK_ASSERT(map->old_entries == NULL);
    drop_next(map);
    for (i = 0; i < map->used; i++)
        if (map->entries[i].value != NULL)
            map->entries[kept++] = map->entries[i];
    ZK_ASSERT(kept == map->live && kept < capacity);
    map->used = kept;
    if (capacity != map->capacity) {
        map->entries = zk_realloc(map->entries, capacity * sizeof(*map->entries));
        map->capacity = capacity;
    }
    index_reset(&map->index, capacity);
    for (i = 0; i < kept; i++)
        index_put(&map->index, (uint32_t)zk_hash_u64(map->entries[i].key), i);
}

void *zk_map64_get(const zk_map64_t *map, uint64_t key)
{
    uint32_t number;
    const zk_map64_entry_t *entry = find64(map, key, &number);

    return entry == NULL ? NULL : entry->value;
}

void *zk_map64_set(zk_map64_t *map, uint64_t key, void *value)
{
    uint32_t number;
    zk_map64_entry_t *entry = find64(map, key, &number);

    ZK_ASSERT(value != NULL);
    if (entry != NULL) {
        void *before = entry->value;

        entry->value = value;
        return before;
    }
    if (map->old_index.places != NULL)
        move64(map);
    if (map->used == map->capacity && map->capacity >= LARGE_CAPACITY && map->live > map->capacity / 2)
        grow64(map);
    else if (map->used == map->capacity)
        rebuild64(map, next_capacity(map->capacity, map->live));
    prepare64(map);
    map->entries[map->used].key = key;
    map->entries[map->used].value = value;
    index_put(&map->index, (uint32_t)zk_hash_u64(key), map->used);
    map->used++;
    map->live++;
    return NULL;
}

/* The entry after the one that was removed last, if it has KEY: entries are often removed in the order in which they
 * came, and then the index, which is in no order, need not be read. */
static zk_map64_entry_t *next_removed(const zk_map64_t *map, uint64_t key)
{
    uint32_t number = map->removed + 1;
    zk_map64_entry_t *entry = number < map->used ? entry_at(map, number) : NULL;

    return entry != NULL && entry->key == key && entry->value != NULL ? entry : NULL;
}

void *zk_map64_remove(zk_map64_t *map, uint64_t key)
{
    zk_map64_entry_t *entry = next_removed(map, key);
    uint32_t number = map->removed + 1;
    void *value;

    if (entry == NULL)
        entry = find64(map, key, &number);
    if (entry == NULL)
        return NULL;
    map->removed = number;
    value = entry->value;
    entry->value = NULL;
    map->live--;
    return value;
}

void zk_map64_shrink(zk_map64_t *map)
{
    if (map->live >= map->capacity / 4 || map->capacity <= FIRST_CAPACITY)
        return;
    while (map->old_entries != NULL)
        move64(map);
    rebuild64(map, map->capacity / 2);
}

zk_map64_entry_t *zk_map64_next(const zk_map64_t *map, uint32_t *cursor)
{
    if (map->live == 0)
        return NULL;
    while (*cursor < map->used) {
        zk_map64_entry_t *entry = entry_at(map, (*cursor)++);

        if (entry->value != NULL)
            return entry;
    }
    return NULL;
}

void zk_map64_resume(const zk_map64_t *map, uint64_t key, uint32_t *cursor)
{
    uint32_t number;

    if (*cursor == 0 || (*cursor <= map->used && entry_at(map, *cursor - 1)->key == key))
        return;
    if (find64(map, key, &number) != NULL)
        *cursor = number + 1;
}

void zk_map64_free(zk_map64_t *map)
{
    zk_free(map->entries);
    zk_free(map->index.places);
    drop_old(map);
    drop_next(map);
    *map = ZK_MAP64_INIT;
}

/* ---- byte-string keys ---- */

static uint32_t hash_str(zk_str_t key)
{
    return (uint32_t)zk_hash_bytes(key.data, zk_str_size(key), 0);
}

static zk_map_str_entry_t *find_str(const zk_map_str_t *map, zk_str_t key, uint32_t hash)
{
    uint32_t at = hash;
    uint32_t number;

    if (map->live == 0)
        return NULL;
    while (index_next(&map->index, &at, &number)) {
        zk_map_str_entry_t *entry = &map->entries[number];

        if (entry->hash == hash && entry->value != NULL && entry->key_length == key.length &&
            (key.length == 0 || memcmp(entry->key, key.data, zk_str_size(key)) == 0))
            return entry;
    }
    return NULL;
}

static void rebuild_str(zk_map_str_t *map)
{
    uint32_t capacity = next_capacity(map->capacity, map->live);
    uint32_t kept = 0;
    uint32_t i;

    for (i = 0; i < map->used; i++)
        if (map->entries[i].value != NULL)
            map->entries[kept++] = map->entries[i];
    ZK_ASSERT(kept == map->live && kept < capacity);
    map->used = kept;
    if (capacity != map->capacity) {
        map->entries = zk_realloc(map->entries, capacity * sizeof(*map->entries));
        map->capacity = capacity;
    }
    index_reset(&map->index, capacity);
    for (i = 0; i < kept; i++)
        index_put(&map->index, map->entries[i].hash, i);
}

void *zk_map_str_get(const zk_map_str_t *map, zk_str_t key)
{
    zk_map_str_entry_t *entry;

    ZK_ASSERT(!zk_str_is_null(key));
    entry = find_str(map, key, hash_str(key));
    return entry == NULL ? NULL : entry->value;
}

void *zk_map_str_set(zk_map_str_t *map, zk_str_t key, void *value)
{
    uint32_t hash;
    zk_map_str_entry_t *entry;

    ZK_ASSERT(!zk_str_is_null(key) && value != NULL);
    hash = hash_str(key);
    entry = find_str(map, key, hash);
    if (entry != NULL) {
        void *before = entry->value;

        entry->value = value;
        return before;
    }
    if (map->used == map->capacity)
        rebuild_str(map);
    entry = &map->entries[map->used];
    entry->key = zk_malloc(zk_str_size(key) + 1);
    if (key.length > 0)
        memcpy(entry->key, key.data, zk_str_size(key));
    entry->key[key.length] = '\0';
    entry->key_length = key.length;
    entry->hash = hash;
    entry->value = value;
    index_put(&map->index, hash, map->used);
    map->used++;
    map->live++;
    return NULL;
}

void *zk_map_str_remove(zk_map_str_t *map, zk_str_t key)
{
    zk_map_str_entry_t *entry;
    void *value;

    ZK_ASSERT(!zk_str_is_null(key));
    entry = find_str(map, key, hash_str(key));
    if (entry == NULL)
        return NULL;
    value = entry->value;
    entry->value = NULL;
    zk_free(entry->key);
    entry->key = NULL;
    map->live--;
    return value;
}

zk_map_str_entry_t *zk_map_str_next(const zk_map_str_t *map, uint32_t *cursor)
{
    if (map->live == 0)
        return NULL;
    while (*cursor < map->used) {
        zk_map_str_entry_t *entry = &map->entries[(*cursor)++];

        if (entry->value != NULL)
            return entry;
    }
    return NULL;
}

void zk_map_str_free(zk_map_str_t *map)
{
    uint32_t i;

    for (i = 0; i < map->used; i++)
        if (map->entries[i].value != NULL)
            zk_free(map->entries[i].key);
    zk_free(map->entries);
    zk_free(map->index.places);
    *map = ZK_MAP_STR_INIT;
}
