/* watch_store.c -- keeps the records of the watch table, and finds them by path and by client.
 *
 * One record per (client, path), 16 bytes, in chunks, identified by 32-bit numbers.  A path has the
 * list of its records in order of registration; a client has a small open hash of its records by
 * path (4 bytes each, loaded to between 7/12 and 7/8), which answers "has this client a watch here"
 * and lists the client's watches when it disconnects.  Paths are found by a hash that grows one
 * bucket at a time, so a registration never waits for a rehash.
 *
 * A client's number may be another client's as soon as it has left, so a record has not the number, but the client's
 * place in a table. */
#include "tree/watch_internal.h"

#include "base/compiler.h"
#include "base/status.h"

#define BUCKETS_FIRST 64u
#define CLIENT_PLACES_FIRST 4u
#define MOVED_AT_ONCE 8u       /* places; at least as many as the next growth needs per watch */
#define FETCH_PATHS_MIN 10000u /* fewer are in the processor's caches */
#define GONE UINT32_MAX        /* in an old place: the record was moved or removed */

/* ---- records and paths in chunks ---- */

/* Make room for one more item of KIND, and return its number.  Items of SIZE bytes are in chunks of PER_CHUNK. */
static uint32_t next_number(numbered_t *kind, uint32_t per_chunk, size_t size)
{
    uint32_t number = kind->used;
    uint32_t chunk = number / per_chunk;

    if (kind->chunks == NULL || number % per_chunk == 0) {
        kind->chunks = zk_realloc(kind->chunks, ((size_t)chunk + 1) * sizeof(*kind->chunks));
        kind->chunks[chunk] = zk_malloc(per_chunk * size);
    }
    kind->used++;
    return number;
}

static void free_chunks(numbered_t *kind, uint32_t per_chunk)
{
    uint32_t i;

    for (i = 0; kind->chunks != NULL && i <= (kind->used - 1) / per_chunk; i++)
        zk_free(kind->chunks[i]);
    zk_free(kind->chunks);
}

uint32_t zk_watch_take_record(zk_watch_table_t *table)
{
    uint32_t number = table->records.free;

    if (number == 0) {
        ZK_ASSERT(table->records.used < UINT32_MAX);
        return next_number(&table->records, RECORDS_PER_CHUNK, sizeof(record_t));
    }
    table->records.free = record_at(table, number)->next;
    return number;
}

static uint32_t take_path(zk_watch_table_t *table)
{
    uint32_t number = table->paths.free;

    if (number == 0) {
        ZK_ASSERT(table->paths.used < PATHS_MAX);
        return next_number(&table->paths, PATHS_PER_CHUNK, sizeof(path_t));
    }
    table->paths.free = path_at(table, number)->hash_next;
    return number;
}

/* ---- create and destroy ---- */

zk_watch_table_t *zk_watch_create(void)
{
    zk_watch_table_t *table = zk_calloc(1, sizeof(*table));

    table->records.used = 1;
    table->paths.used = 1;
    table->buckets_capacity = BUCKETS_FIRST;
    table->buckets = zk_calloc(BUCKETS_FIRST, sizeof(uint32_t));
    table->mask = BUCKETS_FIRST - 1;
    return table;
}

void zk_watch_seed(zk_watch_table_t *table, uint64_t seed)
{
    ZK_ASSERT(table->paths_count == 0);
    table->seed = seed;
}

static void free_text(zk_watch_table_t *table, path_t *path)
{
    table->text_bytes -= path->length;
    zk_free(path->text);
}

void zk_watch_free_client(zk_watch_table_t *table, client_t *client)
{
    table->free_members[table->free_count++] = client->place;
    zk_free(client->places.records);
    zk_free(client->old.records);
    zk_free(client);
}

void zk_watch_destroy(zk_watch_table_t *table)
{
    uint32_t cursor = 0;
    zk_map64_entry_t *entry;
    uint32_t i;

    if (table == NULL)
        return;
    while ((entry = zk_map64_next(&table->clients, &cursor)) != NULL)
        zk_watch_free_client(table, entry->value);
    while (table->leaving != NULL) {
        client_t *client = table->leaving;

        table->leaving = client->leaving_next;
        zk_watch_free_client(table, client);
    }
    zk_map64_free(&table->clients);
    zk_free(table->members);
    zk_free(table->free_members);
    for (i = 1; i < table->paths.used; i++)
        free_text(table, path_at(table, i));
    free_chunks(&table->paths, PATHS_PER_CHUNK);
    free_chunks(&table->records, RECORDS_PER_CHUNK);
    zk_free(table->buckets);
    zk_free(table);
}

/* ---- paths by text ---- */

static uint32_t hash_text(const zk_watch_table_t *table, zk_str_t text)
{
    uint64_t hash = zk_hash_bytes(text.data, zk_str_size(text), table->seed);

    return (uint32_t)(hash ^ hash >> 32);
}

static uint32_t *bucket_of(const zk_watch_table_t *table, uint32_t hash)
{
    uint32_t bucket = hash & table->mask;

    if (bucket < table->split)
        bucket = hash & (table->mask * 2 + 1);
    return &table->buckets[bucket];
}

/* Number of the path TEXT, or 0. */
uint32_t zk_watch_find_path(const zk_watch_table_t *table, zk_str_t text)
{
    uint32_t hash = hash_text(table, text);
    uint32_t number = *bucket_of(table, hash);

    while (number != 0) {
        const path_t *path = path_at(table, number);

        if (path->hash == hash && zk_str_equal(text_of(path), text))
            return number;
        number = path->hash_next;
    }
    return 0;
}

void zk_watch_fetch(const zk_watch_table_t *table, const zk_str_t *paths, size_t count)
{
    const uint32_t *buckets[ZK_WATCH_FETCH_MAX];
    size_t i;

    ZK_ASSERT(count <= ZK_WATCH_FETCH_MAX);
    if (table->paths_count < FETCH_PATHS_MIN)
        return;
    for (i = 0; i < count; i++) {
        buckets[i] = bucket_of(table, hash_text(table, paths[i]));
        zk_prefetch(buckets[i]);
    }
    for (i = 0; i < count; i++)
        if (*buckets[i] != 0)
            zk_prefetch(path_at(table, *buckets[i]));
}

static void split_bucket(zk_watch_table_t *table)
{
    uint32_t from = table->split;
    uint32_t to = from + table->mask + 1;
    uint32_t number = table->buckets[from];

    if (to == table->buckets_capacity) {
        table->buckets_capacity *= 2;
        table->buckets =
            zk_realloc(table->buckets, (size_t)table->buckets_capacity * sizeof(uint32_t));
    }
    table->buckets[from] = 0;
    table->buckets[to] = 0;
    while (number != 0) {
        path_t *path = path_at(table, number);
        uint32_t next = path->hash_next;
        uint32_t *bucket = &table->buckets[path->hash & (table->mask * 2 + 1)];

        path->hash_next = *bucket;
        *bucket = number;
        number = next;
    }
    if (++table->split > table->mask) {
        table->mask = table->mask * 2 + 1;
        table->split = 0;
    }
}

uint32_t zk_watch_add_path(zk_watch_table_t *table, zk_str_t text)
{
    uint32_t number = take_path(table);
    path_t *path = path_at(table, number);
    uint32_t *bucket;

    if (table->paths_count > table->mask + table->split)
        split_bucket(table);
    memset(path, 0, sizeof(*path));
    path->text = zk_malloc(zk_str_size(text) + 1);
    table->text_bytes += (int64_t)zk_str_size(text);
    if (zk_str_size(text) > 0)
        memcpy(path->text, text.data, zk_str_size(text));
    path->length = (int32_t)zk_str_size(text);
    path->hash = hash_text(table, text);
    bucket = bucket_of(table, path->hash);
    path->hash_next = *bucket;
    *bucket = number;
    table->paths_count++;
    return number;
}

void zk_watch_remove_path(zk_watch_table_t *table, uint32_t number)
{
    path_t *path = path_at(table, number);
    uint32_t *link = bucket_of(table, path->hash);

    while (*link != number) {
        ZK_ASSERT(*link != 0);
        link = &path_at(table, *link)->hash_next;
    }
    *link = path->hash_next;
    free_text(table, path);
    path->text = NULL;
    path->hash_next = table->paths.free;
    table->paths.free = number;
    table->paths_count--;
}

/* ---- records of a client by path ---- */

/* The home of PATH in a client's hash, in a different order for each client.  A client that
 * disconnects frees its path numbers in the order of its places; with the same order the next
 * client, which gets them in that order, would fill its hash from one end and probe through all of
 * them. */
static uint32_t home_of(const client_t *client, const places_t *places, uint32_t path)
{
    return (uint32_t)((zk_hash_u64(path ^ client->salt) >> 32) * places->size >> 32);
}

static uint32_t place_after(const places_t *places, uint32_t at)
{
    return at + 1 == places->size ? 0 : at + 1;
}

/* Steps from FROM to TO, around the end. */
static uint32_t distance(const places_t *places, uint32_t from, uint32_t to)
{
    return to >= from ? to - from : to + places->size - from;
}

/* The place where CLIENT's record for PATH is, or the empty one where it would go. */
static uint32_t place_of(const zk_watch_table_t *table, const client_t *client,
                         const places_t *places, uint32_t path)
{
    uint32_t at = home_of(client, places, path);

    while (places->records[at] != 0 &&
           (places->records[at] == GONE || path_of(record_at(table, places->records[at])) != path))
        at = place_after(places, at);
    return at;
}

uint32_t zk_watch_record_of(const zk_watch_table_t *table, const client_t *client, uint32_t path)
{
    uint32_t number = client->places.records[place_of(table, client, &client->places, path)];

    if (number == 0 && client->old.records != NULL)
        number = client->old.records[place_of(table, client, &client->old, path)];
    return number;
}

uint32_t zk_watch_next_record(const client_t *client, uint32_t *cursor)
{
    while (*cursor < client->places.size + client->old.size) {
        uint32_t at = (*cursor)++;
        uint32_t number = at < client->places.size ? client->places.records[at]
                                                   : client->old.records[at - client->places.size];

        if (number != 0 && number != GONE)
            return number;
    }
    return 0;
}

/* Move records from up to COUNT old places. */
static void move_places(const zk_watch_table_t *table, client_t *client, uint32_t count)
{
    places_t *old = &client->old;

    for (; old->records != NULL && count > 0; count--) {
        uint32_t number = old->records[client->moved];

        if (number != 0 && number != GONE) {
            uint32_t path = path_of(record_at(table, number));

            client->places.records[place_of(table, client, &client->places, path)] = number;
            old->records[client->moved] = GONE;
        }
        if (++client->moved == old->size) {
            zk_free(old->records);
            *old = (places_t){NULL, 0};
        }
    }
}

/* Begin to use SIZE places.  The next changes of the client's watches move its records there, so
 * that none of them waits for all. */
static void resize_places(const zk_watch_table_t *table, client_t *client, uint32_t size)
{
    move_places(table, client, UINT32_MAX);
    client->old = client->places;
    client->moved = 0;
    client->places = (places_t){zk_calloc(size, sizeof(uint32_t)), size};
    move_places(table, client, MOVED_AT_ONCE);
}

/* Empty the place AT and close the gap, so that every probe still finds its record. */
static void empty_place(const zk_watch_table_t *table, const client_t *client, uint32_t at)
{
    const places_t *places = &client->places;
    uint32_t probe = at;

    for (;;) {
        uint32_t home;

        probe = place_after(places, probe);
        if (places->records[probe] == 0)
            break;
        home = home_of(client, places, path_of(record_at(table, places->records[probe])));
        if (distance(places, home, probe) >= distance(places, at, probe)) {
            places->records[at] = places->records[probe];
            at = probe;
        }
    }
    places->records[at] = 0;
}

void zk_watch_keep_record(const zk_watch_table_t *table, client_t *client, uint32_t number)
{
    uint32_t path = path_of(record_at(table, number));

    client->places.records[place_of(table, client, &client->places, path)] = number;
    move_places(table, client, MOVED_AT_ONCE);
    if (++client->count > client->places.size - client->places.size / 8 - 1)
        resize_places(table, client, client->places.size + client->places.size / 2);
}

void zk_watch_forget_record(const zk_watch_table_t *table, client_t *client, uint32_t number)
{
    uint32_t path = path_of(record_at(table, number));
    uint32_t at = place_of(table, client, &client->places, path);

    if (client->places.records[at] == number)
        empty_place(table, client, at);
    else
        client->old.records[place_of(table, client, &client->old, path)] = GONE;
    move_places(table, client, MOVED_AT_ONCE);
    client->count--;
    if (client->places.size > CLIENT_PLACES_FIRST && client->old.records == NULL &&
        client->count > 0 && client->count < client->places.size / 8)
        resize_places(table, client, client->places.size / 2);
}

client_t *zk_watch_find_client(const zk_watch_table_t *table, uint32_t number)
{
    return zk_map64_get(&table->clients, number);
}

static uint32_t take_member(zk_watch_table_t *table, client_t *client)
{
    uint32_t place =
        table->free_count > 0 ? table->free_members[--table->free_count] : table->members_used++;

    if (place >= table->members_capacity) {
        table->members_capacity = table->members_capacity * 2 + 16;
        table->members =
            zk_realloc(table->members, table->members_capacity * sizeof(*table->members));
        table->free_members =
            zk_realloc(table->free_members, table->members_capacity * sizeof(uint32_t));
    }
    table->members[place] = client;
    return place;
}

client_t *zk_watch_ensure_client(zk_watch_table_t *table, uint32_t number)
{
    client_t *client = zk_watch_find_client(table, number);

    if (client != NULL)
        return client;
    client = zk_calloc(1, sizeof(*client));
    client->number = number;
    client->place = take_member(table, client);
    client->salt = zk_hash_u64(table->seed + ++table->clients_ever);
    client->places =
        (places_t){zk_calloc(CLIENT_PLACES_FIRST, sizeof(uint32_t)), CLIENT_PLACES_FIRST};
    zk_map64_set(&table->clients, number, client);
    return client;
}

void zk_watch_fetch_records(const zk_watch_table_t *table, const client_t *client)
{
    uint32_t cursor = client->cursor;
    uint32_t numbers[ZK_WATCH_RECORDS_FETCHED];
    uint32_t count = 0;
    uint32_t i;

    while (count < ZK_WATCH_RECORDS_FETCHED &&
           (numbers[count] = zk_watch_next_record(client, &cursor)) != 0)
        zk_prefetch(record_at(table, numbers[count++]));
    for (i = 0; i < count; i++)
        zk_prefetch(path_at(table, path_of(record_at(table, numbers[i]))));
    for (i = 0; i < count; i++) {
        const path_t *path = path_at(table, path_of(record_at(table, numbers[i])));

        zk_prefetch(bucket_of(table, path->hash));
        zk_prefetch(path->text);
    }
}
