/* acl.c -- interns ACL lists and checks permissions.
 *
 * Lists are in an array of slots; a hash of the content finds an equal one.  Slots are reused, ids
 * are not: an id identifies a list in a snapshot, and a snapshot being written may still refer to a
 * list that no znode uses any more.  Ids of a snapshot that is read are translated at once and then
 * dropped, so a table never has two lists for one id, nor an id without a list (upstream's
 * ZOOKEEPER-4689, -4846).
 *
 * Invariants
 *   1. Slot 0 is the open list (id -1); it is never freed and not counted.
 *   2. Known lists of equal content are one list, found by hash.  Unknown lists are in no chain, so
 *      that zk_acl_intern never returns one.
 *   3. ids ascend in the order of creation and are never used twice.
 *
 * Facts: upstream ReferenceCountedACLCache.java, ZooKeeperServer.java (checkACL). */
#include "tree/acl.h"

#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "tree/acl_encoder.h"
#include "tree/segments.h"
#include "wire/opcode.h"

#define BUCKETS_FIRST 64
/* With this many entries or more, a list caches its last answer: one request may ask thousands of
 * times for the same znode, and a list can have tens of thousands of entries. */
#define LONG_LIST 32

enum { LIST_BYTES = 56 };      /* that the allocators and the table add to a list */
enum { FREE_SLOT_BYTES = 100 }; /* the gap that a list leaves in malloc's heap, and its part of the table */
enum { ENCODED_SLOTS_MAX = 2048, ENCODED_BYTES_MAX = 1 << 20 }; /* in one step */

struct zk_acl_table {
    zk_segments_t *segments; /* NULL: entries come from malloc */
    zk_acl_list_t **slots; /* NULL where free */
    uint32_t slots_used;   /* slots ever used, the free ones included */
    uint32_t slots_capacity;
    uint32_t *free_slots; /* stack of free ones */
    uint32_t free_count;
    uint32_t free_capacity;
    zk_acl_list_t **buckets;
    uint32_t bucket_mask, split; /* linear hashing, as in the index of znodes: mask + 1 + split buckets are in use */
    zk_acl_encoder_t *encoders;
    uint32_t count; /* lists in use, without the open one */
    int64_t bytes;  /* their memory */
    int64_t last_id;
    int64_t loaded_mark;
    zk_map64_t by_loaded_id;
    zk_acl_list_t open;
    zk_acl_t open_entry;
};

/* ---- content ---- */

static uint32_t hash_acl(const zk_acl_vector_t *acl)
{
    uint64_t hash = 0;
    int32_t i;

    for (i = 0; i < acl->count; i++) {
        const zk_acl_t *entry = &acl->items[i];

        hash = zk_hash_u64(hash + (uint32_t)entry->perms);
        hash = zk_hash_bytes(entry->id.scheme.data, zk_str_size(entry->id.scheme), hash);
        hash = zk_hash_bytes(entry->id.id.data, zk_str_size(entry->id.id), hash);
    }
    return (uint32_t)(hash ^ hash >> 32);
}

static bool acl_equal(const zk_acl_vector_t *a, const zk_acl_vector_t *b)
{
    int32_t i;

    if (a->count != b->count)
        return false;
    for (i = 0; i < a->count; i++) {
        const zk_acl_t *x = &a->items[i];
        const zk_acl_t *y = &b->items[i];

        if (x->perms != y->perms || !zk_str_equal(x->id.scheme, y->id.scheme) ||
            !zk_str_equal(x->id.id, y->id.id))
            return false;
    }
    return true;
}

static zk_str_t copy_str(char **at, zk_str_t str)
{
    zk_str_t copy = {*at, str.length};

    if (zk_str_is_null(str))
        return ZK_STR_NULL;
    memcpy(*at, str.length > 0 ? str.data : "", zk_str_size(str));
    *at += zk_str_size(str);
    return copy;
}

static size_t size_of_entries(const zk_acl_vector_t *acl)
{
    size_t size = (size_t)acl->count * sizeof(zk_acl_t);

    for (int32_t i = 0; i < acl->count; i++)
        size += zk_str_size(acl->items[i].id.scheme) + zk_str_size(acl->items[i].id.id);
    return size;
}

/* A copy of ACL for the list in SLOT: entries, then the text, in one piece of memory. */
static zk_acl_vector_t copy_entries(zk_acl_table_t *table, const zk_acl_vector_t *acl, uint32_t slot)
{
    size_t size = size_of_entries(acl) + 1;
    zk_acl_t *items = table->segments != NULL ? zk_segments_alloc(table->segments, size, slot) : zk_malloc(size);
    char *at = (char *)(items + acl->count);

    for (int32_t i = 0; i < acl->count; i++) {
        items[i].perms = acl->items[i].perms;
        items[i].id.scheme = copy_str(&at, acl->items[i].id.scheme);
        items[i].id.id = copy_str(&at, acl->items[i].id.id);
    }
    return (zk_acl_vector_t){acl->count, items};
}

static void free_entries(zk_acl_table_t *table, zk_acl_t *items)
{
    if (table->segments != NULL)
        zk_segments_free(table->segments, items);
    else
        zk_free(items);
}

static void encode_list(const zk_acl_list_t *list, zk_buffer_t *buffer)
{
    int32_t i;

    zk_write_long(buffer, list->id);
    zk_write_int(buffer, list->acl.count);
    for (i = 0; i < list->acl.count; i++) {
        zk_write_int(buffer, list->acl.items[i].perms);
        zk_write_str(buffer, list->acl.items[i].id.scheme);
        zk_write_str(buffer, list->acl.items[i].id.id);
    }
}

/* ---- the table ---- */

zk_acl_table_t *zk_acl_table_create(void)
{
    return zk_acl_table_create_in(NULL);
}

zk_acl_table_t *zk_acl_table_create_in(zk_segments_t *segments)
{
    zk_acl_table_t *table = zk_calloc(1, sizeof(*table));

    table->segments = segments;
    table->open_entry.perms = ZK_PERM_ALL;
    table->open_entry.id.scheme = zk_str("world");
    table->open_entry.id.id = zk_str("anyone");
    table->loaded_mark = -1;
    table->open.id = -1;
    table->open.acl.count = 1;
    table->open.acl.items = &table->open_entry;
    table->bucket_mask = BUCKETS_FIRST - 1;
    table->buckets = zk_calloc(BUCKETS_FIRST, sizeof(*table->buckets));
    table->slots_capacity = 16;
    table->slots = zk_calloc(table->slots_capacity, sizeof(*table->slots));
    table->slots[ZK_ACL_SLOT_OPEN] = &table->open;
    table->slots_used = 1;
    return table;
}

static void free_list(zk_acl_table_t *table, zk_acl_list_t *list)
{
    zk_identities_release(list->asked_by);
    free_entries(table, list->acl.items);
    zk_free(list);
}

void zk_acl_table_destroy(zk_acl_table_t *table)
{
    uint32_t i;

    if (table == NULL)
        return;
    for (i = 1; i < table->slots_used; i++)
        if (table->slots[i] != NULL)
            free_list(table, table->slots[i]);
    zk_map64_free(&table->by_loaded_id);
    zk_free(table->slots);
    zk_free(table->free_slots);
    zk_free(table->buckets);
    zk_free(table);
}

static zk_acl_list_t **bucket_of(const zk_acl_table_t *table, uint32_t hash)
{
    uint32_t bucket = hash & table->bucket_mask;

    return &table->buckets[bucket < table->split ? hash & (table->bucket_mask * 2 + 1) : bucket];
}

static void add_to_bucket(zk_acl_table_t *table, zk_acl_list_t *list)
{
    zk_acl_list_t **bucket = bucket_of(table, list->hash);

    list->next = *bucket;
    *bucket = list;
}

/* Add one bucket, so that no write waits for a rehash of the whole table. */
static void split_bucket(zk_acl_table_t *table)
{
    size_t half = (size_t)table->bucket_mask + 1;
    zk_acl_list_t *list = table->buckets[table->split];

    if (table->split == 0)
        table->buckets = zk_realloc(table->buckets, 2 * half * sizeof(*table->buckets));
    table->buckets[table->split] = table->buckets[table->split + half] = NULL;
    if (++table->split == half) {
        table->bucket_mask = table->bucket_mask * 2 + 1;
        table->split = 0;
    }
    while (list != NULL) {
        zk_acl_list_t *next = list->next;

        add_to_bucket(table, list);
        list = next;
    }
}

static bool lets_all_read(const zk_acl_vector_t *acl)
{
    int32_t i;

    for (i = 0; i < acl->count; i++)
        if ((acl->items[i].perms & ZK_PERM_READ) != 0 &&
            zk_str_equal_c(acl->items[i].id.scheme, "world") &&
            zk_str_equal_c(acl->items[i].id.id, "anyone"))
            return true;
    return false;
}

static int64_t bytes_of(const zk_acl_list_t *list)
{
    return (int64_t)(sizeof(*list) + LIST_BYTES + size_of_entries(&list->acl));
}

int64_t zk_acl_table_bytes(const zk_acl_table_t *table)
{
    return table->bytes;
}

int64_t zk_acl_table_idle_bytes(const zk_acl_table_t *table)
{
    return (int64_t)table->free_count * FREE_SLOT_BYTES;
}

int64_t zk_acl_move(zk_acl_table_t *table, uint32_t slot)
{
    zk_acl_list_t *list = zk_acl_at(table, slot);
    const zk_acl_vector_t old = list->acl;

    list->acl = copy_entries(table, &old, slot);
    free_entries(table, old.items);
    return bytes_of(list);
}

/* Put a list with a copy of ACL into a free slot. */
static zk_acl_list_t *create_list(zk_acl_table_t *table, const zk_acl_vector_t *acl, uint32_t hash)
{
    zk_acl_list_t *list = zk_calloc(1, sizeof(*list));

    if (table->free_count > 0) {
        list->slot = table->free_slots[--table->free_count];
    } else {
        if (table->slots_used == table->slots_capacity) {
            table->slots_capacity *= 2;
            table->slots =
                zk_realloc(table->slots, (size_t)table->slots_capacity * sizeof(*table->slots));
        }
        list->slot = table->slots_used++;
    }
    table->slots[list->slot] = list;
    list->acl = copy_entries(table, acl, list->slot);
    list->hash = hash;
    list->id = ++table->last_id;
    list->hides = list->acl.count > 0 && !lets_all_read(&list->acl);
    list->references = 1;
    table->count++;
    table->bytes += bytes_of(list);
    return list;
}

static void give_slot(zk_acl_table_t *table, uint32_t slot)
{
    if (table->free_count == table->free_capacity) {
        table->free_capacity = table->free_capacity == 0 ? 16 : table->free_capacity * 2;
        table->free_slots =
            zk_realloc(table->free_slots, (size_t)table->free_capacity * sizeof(uint32_t));
    }
    table->bytes -= bytes_of(table->slots[slot]);
    table->slots[slot] = NULL;
    table->free_slots[table->free_count++] = slot;
    table->count--;
}

zk_acl_list_t *zk_acl_at(const zk_acl_table_t *table, uint32_t slot)
{
    ZK_ASSERT(slot < table->slots_used && table->slots[slot] != NULL);
    return table->slots[slot];
}

static zk_acl_list_t *find_list(const zk_acl_table_t *table, const zk_acl_vector_t *acl, uint32_t hash)
{
    zk_acl_list_t *list = *bucket_of(table, hash);

    while (list != NULL && (list->hash != hash || !acl_equal(&list->acl, acl)))
        list = list->next;
    return list;
}

bool zk_acl_is_known(const zk_acl_table_t *table, const zk_acl_vector_t *acl)
{
    return acl->count < 0 || acl_equal(acl, &table->open.acl) || find_list(table, acl, hash_acl(acl)) != NULL;
}

zk_acl_list_t *zk_acl_intern(zk_acl_table_t *table, const zk_acl_vector_t *acl)
{
    zk_acl_list_t *list;
    uint32_t hash;

    if (acl->count < 0 || acl_equal(acl, &table->open.acl))
        return &table->open;
    hash = hash_acl(acl);
    list = find_list(table, acl, hash);
    if (list != NULL)
        return zk_acl_hold(list);
    if (table->count > table->bucket_mask + table->split)
        split_bucket(table);
    list = create_list(table, acl, hash);
    add_to_bucket(table, list);
    return list;
}

zk_acl_list_t *zk_acl_hold(zk_acl_list_t *list)
{
    if (list->id != -1) {
        ZK_ASSERT(list->references > 0 && list->references < UINT32_MAX);
        list->references++;
    }
    return list;
}

void zk_acl_release(zk_acl_table_t *table, zk_acl_list_t *list)
{
    zk_acl_list_t **link;

    if (list->id == -1)
        return;
    ZK_ASSERT(list->references > 0 && table->slots[list->slot] == list);
    if (--list->references > 0)
        return;
    if (!list->unknown) {
        link = bucket_of(table, list->hash);
        while (*link != list) {
            ZK_ASSERT(*link != NULL);
            link = &(*link)->next;
        }
        *link = list->next;
    }
    for (zk_acl_encoder_t *encoder = table->encoders; encoder != NULL; encoder = encoder->next)
        if (list->slot >= encoder->slot && list->id <= encoder->last_id)
            encode_list(list, encoder->buffer);
    give_slot(table, list->slot);
    free_list(table, list);
}

/* ---- loading ---- */

/* The map holds one reference per id, which zk_acl_load_end releases. */
void zk_acl_load(zk_acl_table_t *table, int64_t id, const zk_acl_vector_t *acl)
{
    zk_acl_list_t *old;

    if (id < -1 && acl->count == 0) {
        table->loaded_mark = id - INT64_MIN;
        return;
    }
    old = zk_map64_set(&table->by_loaded_id, (uint64_t)id, zk_acl_intern(table, acl));
    if (old != NULL)
        zk_acl_release(table, old);
}

static zk_acl_list_t *create_unknown(zk_acl_table_t *table)
{
    zk_acl_t nothing = {0, {zk_str("world"), zk_str("anyone")}};
    zk_acl_vector_t acl = {1, &nothing};
    zk_acl_list_t *list = create_list(table, &acl, 0);

    list->unknown = true;
    return list;
}

zk_acl_list_t *zk_acl_by_id(zk_acl_table_t *table, int64_t id)
{
    zk_acl_list_t *list;

    if (id == -1)
        return &table->open;
    list = zk_map64_get(&table->by_loaded_id, (uint64_t)id);
    if (list == NULL) {
        list = create_unknown(table);
        (void)zk_map64_set(&table->by_loaded_id, (uint64_t)id, list);
    }
    return zk_acl_hold(list);
}

void zk_acl_load_end(zk_acl_table_t *table)
{
    uint32_t cursor = 0;
    zk_map64_entry_t *entry;

    while ((entry = zk_map64_next(&table->by_loaded_id, &cursor)) != NULL)
        zk_acl_release(table, entry->value);
    zk_map64_free(&table->by_loaded_id);
    table->by_loaded_id = ZK_MAP64_INIT;
}

/* ---- writing ---- */

static int compare_ids(const void *a, const void *b)
{
    int64_t x = (*(const zk_acl_list_t *const *)a)->id;
    int64_t y = (*(const zk_acl_list_t *const *)b)->id;

    return (x > y) - (x < y);
}

void zk_acl_table_encode(const zk_acl_table_t *table, zk_buffer_t *buffer)
{
    zk_acl_table_encode_marked(table, -1, buffer);
}

/* Append the number of lists and the mark. */
static zk_acl_encoder_t begin_encoding(const zk_acl_table_t *table, int64_t zxid, zk_buffer_t *buffer)
{
    bool has_mark = zxid >= 0 && zxid < INT64_MAX;

    zk_write_int(buffer, (int32_t)table->count + has_mark);
    if (has_mark)
        encode_list(&(zk_acl_list_t){.id = INT64_MIN + zxid}, buffer);
    return (zk_acl_encoder_t){table->encoders, buffer, 1, table->slots_used, table->last_id};
}

/* Append the lists of up to SLOTS_MAX slots, or about BYTES_MAX of them, in the order of their ids. */
static void encode_slots(zk_acl_encoder_t *encoder, const zk_acl_table_t *table, uint32_t slots_max, int64_t bytes_max)
{
    zk_acl_list_t **lists = zk_malloc((size_t)slots_max * sizeof(zk_acl_list_t *));
    uint32_t count = 0;

    for (; slots_max > 0 && bytes_max > 0 && zk_acl_encoder_has_more(encoder); slots_max--) {
        zk_acl_list_t *list = table->slots[encoder->slot++];

        if (list != NULL && list->id <= encoder->last_id) {
            lists[count++] = list;
            bytes_max -= bytes_of(list);
        }
    }
    qsort(lists, count, sizeof(zk_acl_list_t *), compare_ids);
    for (uint32_t i = 0; i < count; i++)
        encode_list(lists[i], encoder->buffer);
    zk_free(lists);
}

void zk_acl_table_encode_marked(const zk_acl_table_t *table, int64_t zxid, zk_buffer_t *buffer)
{
    zk_acl_encoder_t encoder = begin_encoding(table, zxid, buffer);

    encode_slots(&encoder, table, table->slots_used, INT64_MAX);
}

void zk_acl_encoder_begin(zk_acl_encoder_t *encoder, zk_acl_table_t *table, int64_t zxid, zk_buffer_t *buffer)
{
    *encoder = begin_encoding(table, zxid, buffer);
    table->encoders = encoder;
    zk_acl_encoder_step(encoder, table);
}

void zk_acl_encoder_step(zk_acl_encoder_t *encoder, const zk_acl_table_t *table)
{
    if (zk_acl_encoder_has_more(encoder))
        encode_slots(encoder, table, ENCODED_SLOTS_MAX, ENCODED_BYTES_MAX);
}

void zk_acl_encoder_end(zk_acl_encoder_t *encoder, zk_acl_table_t *table)
{
    zk_acl_encoder_t **link;

    for (link = &table->encoders; *link != encoder; link = &(*link)->next)
        ZK_ASSERT(*link != NULL);
    *link = encoder->next;
}

int64_t zk_acl_table_loaded_mark(const zk_acl_table_t *table)
{
    return table->loaded_mark;
}

int32_t zk_acl_table_count(const zk_acl_table_t *table)
{
    return (int32_t)table->count;
}

uint64_t zk_acl_references(const zk_acl_table_t *table)
{
    uint64_t sum = 0;
    uint32_t i;

    for (i = 1; i < table->slots_used; i++)
        sum += table->slots[i] != NULL ? table->slots[i]->references : 0;
    return sum;
}

int32_t zk_acl_unknown_count(const zk_acl_table_t *table)
{
    int32_t count = 0;
    uint32_t i;

    for (i = 1; i < table->slots_used; i++)
        count += table->slots[i] != NULL && table->slots[i]->unknown;
    return count;
}

/* ---- permission ---- */

bool zk_acl_vector_allows(const zk_auth_config_t *config, const zk_acl_vector_t *acl, int32_t perm,
                          const zk_identities_t *identities)
{
    int32_t i;

    for (i = 0; i < acl->count; i++) {
        const zk_acl_t *entry = &acl->items[i];

        if ((entry->perms & perm) != 0 && zk_auth_matches(config, &entry->id, identities))
            return true;
    }
    return acl->count <= 0;
}

bool zk_acl_allows(const zk_auth_config_t *config, const zk_acl_list_t *list, int32_t perm,
                   const zk_identities_t *identities)
{
    zk_acl_list_t *asked = (zk_acl_list_t *)list;

    if (list->id == -1 || config->skip_acl || list->acl.count <= 0)
        return true;
    if (zk_identities_is_super(identities))
        return true;
    if (list->acl.count < LONG_LIST)
        return zk_acl_vector_allows(config, &list->acl, perm, identities);
    if (asked->asked_by != identities || asked->asked_perm != perm) {
        zk_identities_release(asked->asked_by);
        asked->asked_by = zk_identities_hold((zk_identities_t *)identities);
        asked->asked_perm = perm;
        asked->allowed = zk_acl_vector_allows(config, &list->acl, perm, identities);
    }
    return asked->allowed;
}

static bool has_digest(const zk_acl_vector_t *acl)
{
    int32_t i;

    for (i = 0; i < acl->count; i++)
        if (zk_str_equal_c(acl->items[i].id.scheme, "digest"))
            return true;
    return false;
}

bool zk_acl_table_shows_all(const zk_auth_config_t *config, const zk_acl_table_t *table,
                            const zk_identities_t *identities)
{
    uint32_t i;

    if (config->skip_acl || zk_identities_is_super(identities))
        return true;
    for (i = 1; i < table->slots_used; i++) {
        const zk_acl_list_t *list = table->slots[i];

        if (list != NULL &&
            (!zk_acl_allows(config, list, ZK_PERM_READ, identities) ||
             (has_digest(&list->acl) && !zk_acl_allows(config, list, ZK_PERM_ADMIN, identities))))
            return false;
    }
    return true;
}
