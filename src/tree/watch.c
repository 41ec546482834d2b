/* watch.c -- adds, removes and fires watches.
 *
 * Both of upstream's tables are in the mode bits of a record: data (DATA, PERSISTENT_DATA,
 * RECURSIVE) and child (CHILD, PERSISTENT_CHILD); so "deleted" is sent to each client once without
 * a list of clients already notified.
 *
 * A client may leave with a million watches.  It is told nothing more, and its watches are removed in steps.
 *
 * Invariants
 *   1. A record has at least one mode; a path at least one record; a client at least one record.
 *   2. A record is in exactly one path's list and in exactly one client's hash.
 *   3. The counts equal a count over all records.
 *
 * Facts: upstream WatchManager.java, WatchStats.java, PathParentIterator.java at 3.9.5. */
#include "tree/watch_internal.h"

#include "base/plat_allocator.h"
#include "base/status.h"
#include "tree/path.h"
#include "wire/opcode.h"

/* ---- counts ---- */

static int64_t change_of(unsigned old, unsigned modes, unsigned mask)
{
    return ((modes & mask) != 0) - ((old & mask) != 0);
}

/* Set the MODES of RECORD of CLIENT, and update all counts. */
static void set_modes(zk_watch_table_t *table, client_t *client, record_t *record, unsigned modes)
{
    unsigned old = modes_of(record);
    path_t *path = path_at(table, path_of(record));
    int64_t data = change_of(old, modes, MODES_DATA);

    table->data_count += data;
    table->child_count += change_of(old, modes, MODES_CHILD);
    table->recursive_count += change_of(old, modes, ZK_WATCH_RECURSIVE);
    if (data > 0) {
        table->data_paths += path->data_count++ == 0;
        table->data_clients += client->data_count++ == 0;
    } else if (data < 0) {
        table->data_paths -= --path->data_count == 0;
        table->data_clients -= --client->data_count == 0;
    }
    record->path_modes = path_of(record) << MODE_BITS | modes;
}

/* ---- adding and removing ---- */

static void append_to_path(zk_watch_table_t *table, path_t *path, uint32_t number)
{
    record_t *record = record_at(table, number);

    record->next = 0;
    record->prev = path->last;
    if (path->last != 0)
        record_at(table, path->last)->next = number;
    else
        path->first = number;
    path->last = number;
}

static void take_from_path(zk_watch_table_t *table, path_t *path, const record_t *record)
{
    if (record->prev != 0)
        record_at(table, record->prev)->next = record->next;
    else
        path->first = record->next;
    if (record->next != 0)
        record_at(table, record->next)->prev = record->prev;
    else
        path->last = record->prev;
}

void zk_watch_add(zk_watch_table_t *table, uint32_t client_number, zk_str_t text, unsigned modes)
{
    client_t *client;
    uint32_t path;
    uint32_t number;

    ZK_ASSERT((modes & ~MODES_ALL) == 0);
    if (modes == 0)
        return;
    client = zk_watch_ensure_client(table, client_number);
    path = zk_watch_find_path(table, text);
    if (path == 0)
        path = zk_watch_add_path(table, text);
    number = zk_watch_record_of(table, client, path);
    if (number == 0) {
        record_t *record;

        number = zk_watch_take_record(table);
        record = record_at(table, number);
        record->path_modes = path << MODE_BITS;
        record->client = client->place;
        append_to_path(table, path_at(table, path), number);
        table->records_count++;
        client->text_bytes += path_at(table, path)->length;
        zk_watch_keep_record(table, client, number);
        set_modes(table, client, record, modes);
        return;
    }
    set_modes(table, client, record_at(table, number), modes_of(record_at(table, number)) | modes);
}

/* Remove the record, which has no modes left, from its path; the path is freed with its last
 * record. */
static void free_record(zk_watch_table_t *table, uint32_t number)
{
    record_t *record = record_at(table, number);
    uint32_t path_number = path_of(record);
    path_t *path = path_at(table, path_number);

    take_from_path(table, path, record);
    if (path->first == 0)
        zk_watch_remove_path(table, path_number);
    record->next = table->records.free;
    table->records.free = number;
    table->records_count--;
}

static void drop_record(zk_watch_table_t *table, client_t *client, uint32_t number)
{
    client->text_bytes -= path_at(table, path_of(record_at(table, number)))->length;
    zk_watch_forget_record(table, client, number);
    free_record(table, number);
    if (client->count == 0) {
        zk_map64_remove(&table->clients, client->number);
        zk_watch_free_client(table, client);
    }
}

/* Remove MODES from the record; it is freed when none is left. */
static void take_modes(zk_watch_table_t *table, client_t *client, uint32_t number, unsigned modes)
{
    record_t *record = record_at(table, number);

    set_modes(table, client, record, modes_of(record) & ~modes);
    if (modes_of(record) == 0)
        drop_record(table, client, number);
}

/* Number of CLIENT's record for the path TEXT, or 0. */
static uint32_t find_record(const zk_watch_table_t *table, const client_t *client, zk_str_t text)
{
    uint32_t path = client == NULL ? 0 : zk_watch_find_path(table, text);

    return path == 0 ? 0 : zk_watch_record_of(table, client, path);
}

unsigned zk_watch_remove(zk_watch_table_t *table, uint32_t client_number, zk_str_t text,
                         unsigned modes)
{
    client_t *client = zk_watch_find_client(table, client_number);
    uint32_t number = find_record(table, client, text);
    unsigned removed;

    if (number == 0)
        return 0;
    removed = modes_of(record_at(table, number)) & modes;
    take_modes(table, client, number, removed);
    return removed;
}

unsigned zk_watch_modes(const zk_watch_table_t *table, uint32_t client_number, zk_str_t text)
{
    uint32_t number = find_record(table, zk_watch_find_client(table, client_number), text);

    return number == 0 ? 0 : modes_of(record_at(table, number));
}

/* ---- clients that leave ---- */

/* Remove up to COUNT watches of CLIENT, which has left, and free it with the last. */
static bool remove_some(zk_watch_table_t *table, client_t *client, uint32_t count)
{
    uint32_t number = 0;
    uint32_t i;

    for (i = 0; i < count; i++) {
        if (i % ZK_WATCH_RECORDS_FETCHED == 0)
            zk_watch_fetch_records(table, client);
        number = zk_watch_next_record(client, &client->cursor);
        if (number == 0)
            break;
        set_modes(table, client, record_at(table, number), 0);
        free_record(table, number);
        client->count--;
    }
    if (client->count > 0)
        return false;
    zk_watch_free_client(table, client);
    return true;
}

void zk_watch_remove_client(zk_watch_table_t *table, uint32_t client_number, uint32_t watches_max)
{
    client_t *client = zk_watch_find_client(table, client_number);

    if (client == NULL)
        return;
    zk_map64_remove(&table->clients, client_number);
    client->has_left = true;
    if (remove_some(table, client, watches_max))
        return;
    client->leaving_next = table->leaving;
    table->leaving = client;
}

bool zk_watch_has_leaving(const zk_watch_table_t *table)
{
    return table->leaving != NULL;
}

void zk_watch_remove_leaving(zk_watch_table_t *table, uint32_t watches_max)
{
    client_t *client = table->leaving;
    client_t *next = client == NULL ? NULL : client->leaving_next;

    if (client != NULL && remove_some(table, client, watches_max))
        table->leaving = next;
    plat_allocator_merge(); /* the texts of their paths */
}

/* ---- triggering ---- */

typedef struct trigger {
    zk_watch_table_t *table;
    unsigned matching; /* modes that match the event on the path itself */
    unsigned consumed; /* of these, the one-shot ones */
    bool mark;         /* a client may match more than once: mark clients that were notified */
    int32_t told;
    void (*fired)(void *baton, uint32_t client);
    void *baton;
} trigger_t;

static void tell(trigger_t *trigger, client_t *client)
{
    if (trigger->mark) {
        if (client->told == trigger->table->trigger)
            return;
        client->told = trigger->table->trigger;
    }
    trigger->told++;
    if (trigger->fired != NULL)
        trigger->fired(trigger->baton, client->number);
}

static void trigger_path(trigger_t *trigger, uint32_t path, unsigned matching, unsigned consumed)
{
    zk_watch_table_t *table = trigger->table;
    uint32_t number = path_at(table, path)->first;

    while (number != 0) {
        const record_t *record = record_at(table, number);
        uint32_t next = record->next;
        unsigned modes = modes_of(record);
        client_t *client = owner_of(table, record);

        if ((modes & matching) != 0 && !client->has_left) {
            tell(trigger, client);
            if ((modes & consumed) != 0)
                take_modes(table, client, number, consumed);
        }
        number = next;
    }
}

/* Fire recursive watches on the ancestors of TEXT, nearest first. */
static void trigger_ancestors(trigger_t *trigger, zk_str_t text)
{
    while (text.length > 1 && trigger->table->recursive_count > 0) {
        uint32_t path;

        do
            text.length--;
        while (text.length > 0 && text.data[text.length] != '/');
        path = zk_watch_find_path(trigger->table, text.length > 0 ? text : zk_str("/"));
        if (path != 0)
            trigger_path(trigger, path, ZK_WATCH_RECURSIVE, 0);
    }
}

int32_t zk_watch_trigger(zk_watch_table_t *table, int event_type, zk_str_t text,
                         void (*fired)(void *baton, uint32_t client), void *baton)
{
    trigger_t trigger = {.table = table, .fired = fired, .baton = baton};
    uint32_t path;

    if (table->paths_count == 0)
        return 0;
    if (event_type != ZK_EVENT_TYPE_CHILDREN_CHANGED) {
        trigger.matching |= MODES_DATA;
        trigger.consumed |= ZK_WATCH_DATA;
    }
    if (event_type == ZK_EVENT_TYPE_CHILDREN_CHANGED || event_type == ZK_EVENT_TYPE_DELETED) {
        trigger.matching |= MODES_CHILD;
        trigger.consumed |= ZK_WATCH_CHILD;
    }
    trigger.mark = table->recursive_count > 0;
    table->trigger++;
    path = zk_watch_find_path(table, text);
    if (path != 0)
        trigger_path(&trigger, path, trigger.matching, trigger.consumed);
    if ((trigger.matching & ZK_WATCH_RECURSIVE) != 0)
        trigger_ancestors(&trigger, text);
    return trigger.told;
}

int32_t zk_watch_count_events(zk_watch_table_t *table, zk_str_t text)
{
    trigger_t trigger = {.table = table}; /* consumes nothing, and notifies nobody */
    uint32_t path, parent;

    if (table->paths_count == 0 || !zk_str_starts_with(text, "/"))
        return 0;
    path = zk_watch_find_path(table, text);
    if (path != 0)
        trigger_path(&trigger, path, MODES_ALL, 0);
    parent = zk_watch_find_path(table, zk_path_parent(text).length > 0 ? zk_path_parent(text) : zk_str("/"));
    if (parent != 0)
        trigger_path(&trigger, parent, ZK_WATCH_PERSISTENT_CHILD, 0);
    trigger_ancestors(&trigger, text);
    return trigger.told;
}
