/* watch_list.c -- counts and lists watches for operators, and checks the invariants of watch.c. */
#include "tree/watch_internal.h"

#include <stdio.h>

/* ---- memory ---- */

int64_t zk_watch_bytes(const zk_watch_table_t *table)
{
    return table->records_count * RECORD_BYTES + table->paths_count * PATH_BYTES + table->text_bytes;
}

int64_t zk_watch_allocated_bytes(const zk_watch_table_t *table)
{
    return table->records.used * RECORD_BYTES + table->paths.used * PATH_BYTES + table->text_bytes;
}

int64_t zk_watch_client_bytes(const zk_watch_table_t *table, uint32_t client)
{
    const client_t *found = zk_watch_find_client(table, client);

    return found == NULL ? 0 : found->count * (RECORD_BYTES + PATH_BYTES) + found->text_bytes;
}

/* ---- counts and listings ---- */

int64_t zk_watch_count(const zk_watch_table_t *table)
{
    return table->data_count + table->child_count;
}

int64_t zk_watch_data_count(const zk_watch_table_t *table)
{
    return table->data_count;
}

int32_t zk_watch_client_count(const zk_watch_table_t *table, uint32_t client)
{
    const client_t *found = zk_watch_find_client(table, client);

    return found == NULL ? 0 : (int32_t)found->count;
}

int64_t zk_watch_data_paths(const zk_watch_table_t *table)
{
    return table->data_paths;
}

int64_t zk_watch_data_clients(const zk_watch_table_t *table)
{
    return table->data_clients;
}

/* A client's records are in the order of a salted hash, so the first ones are as good as any. */
void zk_watch_sample(const zk_watch_table_t *table, uint32_t most,
                     void (*visit)(void *baton, const zk_watch_sample_t *sample), void *baton)
{
    uint32_t stride = (uint32_t)(zk_watch_count(table) / most) + 1;
    uint32_t passed = 0; /* records of clients that have less than a stride */
    uint32_t cursor = 0;
    zk_map64_entry_t *entry;

    while ((entry = zk_map64_next(&table->clients, &cursor)) != NULL) {
        const client_t *client = entry->value;
        zk_watch_sample_t sample = {.client = client->number, .is_of_counted = client->count >= stride};
        uint32_t count = client->count / stride;
        uint32_t place = 0;

        if (sample.is_of_counted) {
            sample.weight = (double)client->count / count;
        } else {
            passed += client->count;
            count = passed / stride;
            passed %= stride;
            sample.weight = stride;
        }
        for (; count > 0; count--) {
            sample.path = text_of(path_at(table, path_of(record_at(table, zk_watch_next_record(client, &place)))));
            visit(baton, &sample);
        }
    }
}

void zk_watch_visit_all(const zk_watch_table_t *table,
                        void (*visit)(void *baton, uint32_t client, zk_str_t path, unsigned modes), void *baton)
{
    for (uint32_t number = 1; number < table->records.used; number++) {
        const record_t *record = record_at(table, number);

        if (modes_of(record) != 0 && !owner_of(table, record)->has_left)
            visit(baton, owner_of(table, record)->number, text_of(path_at(table, path_of(record))), modes_of(record));
    }
}

/* ---- listings in steps ----
 *
 * A path or client with few watches is listed in one step.  One with many is found by looking at all records, whose
 * numbers do not change while other watches come and go. */

enum { PAIRS_PER_STEP = 300, GROUPS_PER_STEP = 2000, RECORDS_PER_STEP = 10000, FEW = 500 };

typedef struct lister {
    const zk_watch_table_t *table;
    void (*visit)(void *baton, uint32_t client, zk_str_t path);
    void *baton;
    int32_t left; /* of PAIRS_PER_STEP */
    unsigned modes; /* that are listed */
} lister_t;

static void list_record(lister_t *lister, const record_t *record)
{
    const client_t *client = owner_of(lister->table, record);

    if ((modes_of(record) & lister->modes) == 0 || client->has_left)
        return;
    lister->visit(lister->baton, client->number, text_of(path_at(lister->table, path_of(record))));
    lister->left--;
}

/* Look at some more records for those of CLIENT, or if that is NULL, of the path that is PLACE's group.  Returns false
 * when all were looked at. */
static bool search_records(lister_t *lister, zk_watch_place_t *place, const client_t *client)
{
    uint32_t end = lister->table->records.used;

    if (end > place->record + RECORDS_PER_STEP)
        end = place->record + RECORDS_PER_STEP;
    for (; place->record < end && lister->left > 0; place->record++) {
        const record_t *record = record_at(lister->table, place->record);

        if (modes_of(record) != 0 &&
            (client != NULL ? record->client == client->place : path_of(record) == place->group))
            list_record(lister, record);
    }
    return place->record < lister->table->records.used;
}

static void list_client(lister_t *lister, const client_t *client)
{
    uint32_t cursor = 0;
    uint32_t number;

    while ((number = zk_watch_next_record(client, &cursor)) != 0)
        list_record(lister, record_at(lister->table, number));
}

bool zk_watch_list_by_client(const zk_watch_table_t *table, zk_watch_place_t *place,
                             uint32_t clients_max,
                             void (*visit)(void *baton, uint32_t client, zk_str_t path),
                             void *baton)
{
    lister_t lister = {table, visit, baton, PAIRS_PER_STEP,
                       place->has_children ? MODES_ALL : MODES_DATA};

    for (int i = 0; i < GROUPS_PER_STEP && lister.left > 0 && place->group < clients_max; i++) {
        const client_t *client = zk_watch_find_client(table, place->group);

        if (client != NULL && (client->places.size > FEW * 4 || place->record > 0)) {
            place->record = place->record == 0 ? 1 : place->record;
            if (search_records(&lister, place, client))
                return true;
        } else if (client != NULL) {
            list_client(&lister, client);
        }
        place->record = 0;
        place->group++;
    }
    return place->group < clients_max;
}

/* Does PATH have at most FEW watches, those for children included? */
static bool has_few(const zk_watch_table_t *table, const path_t *path)
{
    uint32_t number = path->first;
    int count;

    for (count = 0; number != 0 && count <= FEW; count++)
        number = record_at(table, number)->next;
    return count <= FEW;
}

static void list_path(lister_t *lister, const path_t *path)
{
    uint32_t number = path->first;

    for (; number != 0; number = record_at(lister->table, number)->next)
        list_record(lister, record_at(lister->table, number));
}

bool zk_watch_list_by_path(const zk_watch_table_t *table, zk_watch_place_t *place,
                           void (*visit)(void *baton, uint32_t client, zk_str_t path), void *baton)
{
    lister_t lister = {table, visit, baton, PAIRS_PER_STEP,
                       place->has_children ? MODES_ALL : MODES_DATA};

    place->group = place->group == 0 ? 1 : place->group;
    for (int i = 0; i < GROUPS_PER_STEP && lister.left > 0 && place->group < table->paths.used;
         i++) {
        const path_t *path = path_at(table, place->group);
        bool is_same = place->record == 0 || (path->text != NULL && path->hash == place->hash);

        if (path->text != NULL && is_same && (place->record > 0 || !has_few(table, path))) {
            place->hash = path->hash;
            place->record = place->record == 0 ? 1 : place->record;
            if (search_records(&lister, place, NULL))
                return true;
        } else if (path->text != NULL && is_same) {
            list_path(&lister, path);
        }
        place->record = 0;
        place->group++;
    }
    return place->group < table->paths.used;
}

/* ---- invariants ---- */

typedef struct watch_sums {
    int64_t records, data, child, recursive, data_paths, data_clients, paths;
} watch_sums_t;

static const char *check_path(const zk_watch_table_t *table, uint32_t number, watch_sums_t *sums)
{
    const path_t *path = path_at(table, number);
    uint32_t at = path->first;
    uint32_t before = 0;
    uint32_t data = 0;

    if (zk_watch_find_path(table, text_of(path)) != number)
        return "a watched path is not found";
    if (at == 0)
        return "a watched path has no watch";
    for (; at != 0; before = at, at = record_at(table, at)->next) {
        const record_t *record = record_at(table, at);
        unsigned modes = modes_of(record);
        const client_t *client = owner_of(table, record);

        if (record->prev != before || path_of(record) != number)
            return "the list of a path's watches is torn";
        if (modes == 0)
            return "a watch has no mode";
        if (client->place != record->client || (!client->has_left && zk_watch_record_of(table, client, number) != at))
            return "a watch is not in its client's hash";
        data += (modes & MODES_DATA) != 0;
        sums->child += (modes & MODES_CHILD) != 0;
        sums->recursive += (modes & ZK_WATCH_RECURSIVE) != 0;
        sums->records++;
    }
    sums->paths++;
    sums->data += data;
    sums->data_paths += data > 0;
    return path->data_count != data || path->last != before ? "a path's counts are wrong" : NULL;
}

static const char *check_client(const zk_watch_table_t *table, const client_t *client,
                                watch_sums_t *sums)
{
    uint32_t count = 0;
    uint32_t data = 0;
    int64_t text_bytes = 0;
    uint32_t cursor = client->cursor;
    uint32_t number;

    while ((number = zk_watch_next_record(client, &cursor)) != 0) {
        count++;
        data += (modes_of(record_at(table, number)) & MODES_DATA) != 0;
        text_bytes += path_at(table, path_of(record_at(table, number)))->length;
    }
    if (!client->has_left && text_bytes != client->text_bytes)
        return "a client's memory is miscounted";
    sums->records -= count;
    sums->data_clients += data > 0;
    return count == 0 || count != client->count || data != client->data_count
               ? "a client's counts are wrong"
               : NULL;
}

const char *zk_watch_check(const zk_watch_table_t *table, char *text, size_t size)
{
    watch_sums_t sums = {0};
    const char *broken = NULL;
    uint32_t cursor = 0;
    zk_map64_entry_t *entry;
    const client_t *client;
    uint32_t i;

    for (i = 1; i < table->paths.used && broken == NULL; i++)
        if (path_at(table, i)->text != NULL)
            broken = check_path(table, i, &sums);
    if (broken == NULL && sums.records != table->records_count)
        broken = "the table's records are miscounted";
    while (broken == NULL && (entry = zk_map64_next(&table->clients, &cursor)) != NULL)
        broken = check_client(table, entry->value, &sums);
    for (client = table->leaving; client != NULL && broken == NULL; client = client->leaving_next)
        broken = check_client(table, client, &sums);
    if (broken == NULL &&
        (sums.records != 0 || sums.data != table->data_count || sums.child != table->child_count ||
         sums.recursive != table->recursive_count || sums.data_paths != table->data_paths ||
         sums.data_clients != table->data_clients || sums.paths != table->paths_count))
        broken = "the table's counts are wrong";
    if (broken == NULL)
        return NULL;
    snprintf(text, size, "%s", broken);
    return text;
}
