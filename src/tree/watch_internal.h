/* watch_internal.h -- the state of the watch table, shared by watch.c, watch_store.c and watch_list.c. */
#ifndef ZK_TREE_WATCH_INTERNAL_H
#define ZK_TREE_WATCH_INTERNAL_H

#include "tree/watch.h"

#include "base/map.h"

#define MODE_BITS 5
#define MODES_ALL 31u
#define MODES_DATA (ZK_WATCH_DATA | ZK_WATCH_PERSISTENT_DATA | ZK_WATCH_RECURSIVE)
#define MODES_CHILD (ZK_WATCH_CHILD | ZK_WATCH_PERSISTENT_CHILD)
#define PATHS_MAX (UINT32_MAX >> MODE_BITS)

#define RECORDS_PER_CHUNK 4096u
#define PATHS_PER_CHUNK 1024u

/* The memory of a record and of a path without its text, with their parts of hash tables and allocator overhead. */
#define RECORD_BYTES INT64_C(24)
#define PATH_BYTES INT64_C(56)

typedef struct record {
    uint32_t path_modes; /* path << MODE_BITS | modes */
    uint32_t client;     /* its place in `members` of the table */
    uint32_t next; /* next record of the same path, or next free one */
    uint32_t prev;
} record_t;

typedef struct path {
    char *text; /* NULL in a free one */
    int32_t length;
    uint32_t hash;
    uint32_t hash_next; /* next path in the same bucket, or next free one */
    uint32_t first;
    uint32_t last;
    uint32_t data_count; /* records in the data table */
} path_t;

/* Record numbers by path, 0 where empty. */
typedef struct places {
    uint32_t *records;
    uint32_t size;
} places_t;

typedef struct client {
    uint32_t number; /* the caller's */
    uint32_t place;  /* in `members` */
    uint32_t count;
    uint32_t data_count;
    int64_t text_bytes; /* of the paths that it watches; not updated after it has left */
    places_t places;
    places_t old;   /* while the places are replaced by more or fewer: those that are not moved yet; may hold GONE */
    uint32_t moved; /* old places below this are moved */
    uint64_t told;    /* number of the last trigger that notified this client */
    uint64_t salt;    /* different for each client: see home_of in watch_store.c */
    uint32_t cursor;  /* once it has left: the next of its places to empty */
    struct client *leaving_next;
    bool has_left; /* its watches are being removed, and nothing is sent to it */
} client_t;

/* Items of one kind in chunks that never move, each identified by a number; 0 means none. */
typedef struct numbered {
    void **chunks;
    uint32_t used; /* numbers below this were used at least once */
    uint32_t free; /* the first freed number */
} numbered_t;

struct zk_watch_table {
    numbered_t records;
    numbered_t paths;
    uint32_t records_count;
    uint32_t paths_count;
    int64_t text_bytes; /* from malloc: with size classes, a few lasting watches would pin the pages of leaked ones */
    uint32_t *buckets;
    uint32_t buckets_capacity;
    uint32_t mask; /* as in the index of znodes: buckets in use are mask + 1 + split */
    uint32_t split;
    zk_map64_t clients;  /* by number, without those that have left */
    client_t **members;  /* all, by place */
    uint32_t members_used, members_capacity;
    uint32_t *free_members; /* places below members_used without a client */
    uint32_t free_count;
    client_t *leaving; /* clients that have left with many watches */
    int64_t data_count;
    int64_t child_count;
    int64_t data_paths;
    int64_t data_clients;
    int64_t recursive_count;
    uint64_t clients_ever;
    uint64_t trigger; /* number of the running one */
    uint64_t seed;
};

static inline record_t *record_at(const zk_watch_table_t *table, uint32_t number)
{
    record_t *chunk = table->records.chunks[number / RECORDS_PER_CHUNK];

    return &chunk[number % RECORDS_PER_CHUNK];
}

static inline path_t *path_at(const zk_watch_table_t *table, uint32_t number)
{
    path_t *chunk = table->paths.chunks[number / PATHS_PER_CHUNK];

    return &chunk[number % PATHS_PER_CHUNK];
}

static inline unsigned modes_of(const record_t *record)
{
    return record->path_modes & MODES_ALL;
}

static inline uint32_t path_of(const record_t *record)
{
    return record->path_modes >> MODE_BITS;
}

static inline zk_str_t text_of(const path_t *path)
{
    return zk_str_n(path->text, (size_t)path->length);
}

static inline client_t *owner_of(const zk_watch_table_t *table, const record_t *record)
{
    return table->members[record->client];
}

/* ---- watch_store.c ---- */

/* Take a record for a new watch, and return its number; the caller sets all of its fields. */
uint32_t zk_watch_take_record(zk_watch_table_t *table);

/* The number of the path TEXT; 0 when no client watches it. */
uint32_t zk_watch_find_path(const zk_watch_table_t *table, zk_str_t text);

/* Add the path TEXT, which is not there; returns its number.  Remove one without records. */
uint32_t zk_watch_add_path(zk_watch_table_t *table, zk_str_t text);
void zk_watch_remove_path(zk_watch_table_t *table, uint32_t number);

/* The client NUMBER; NULL when it has no watches. */
client_t *zk_watch_find_client(const zk_watch_table_t *table, uint32_t number);

/* The same, but a new one in place of NULL. */
client_t *zk_watch_ensure_client(zk_watch_table_t *table, uint32_t number);

/* Free CLIENT, which is not in `clients` any more. */
void zk_watch_free_client(zk_watch_table_t *table, client_t *client);

/* Add the record NUMBER to those of CLIENT, which has none for its path, or take it from them. */
void zk_watch_keep_record(const zk_watch_table_t *table, client_t *client, uint32_t number);
void zk_watch_forget_record(const zk_watch_table_t *table, client_t *client, uint32_t number);

/* The number of CLIENT's record of PATH; 0 when it has none. */
uint32_t zk_watch_record_of(const zk_watch_table_t *table, const client_t *client, uint32_t path);

/* The number of CLIENT's next record, in any order; 0 at the end.  *CURSOR begins at 0. */
uint32_t zk_watch_next_record(const client_t *client, uint32_t *cursor);

/* Begin to fetch the memory that is needed to remove the records after the cursor of CLIENT. */
#define ZK_WATCH_RECORDS_FETCHED 16u
void zk_watch_fetch_records(const zk_watch_table_t *table, const client_t *client);

#endif
