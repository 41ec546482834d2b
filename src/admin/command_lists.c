/* command_lists.c -- writes the answers that list sessions, ephemerals and watches, of which there can be millions.
 *
 * Each step writes a few hundred entries.  What comes or goes between two steps may be in the answer or not; what is
 * there all the time is in it once.
 *
 * `dump` groups sessions by the time at which they expire, and a session that is active moves to a later time all the
 * while.  So the ids are collected first, which takes milliseconds, and written afterwards. */
#include "admin/command_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum {
    SESSIONS_PER_STEP = 1000,
    IDS_PER_STEP = 2000,
    EPHEMERALS_PER_STEP = 300,
    IDS_PER_CHUNK = 1000
};

/* ---- sessions by the time of their expiry ---- */

typedef struct id_chunk {
    struct id_chunk *next;
    uint32_t count;
    int64_t ids[IDS_PER_CHUNK];
} id_chunk_t;

typedef struct command_expiry {
    int64_t mono_ms;
    id_chunk_t *chunks;
} command_expiry_t;

struct zk_expiries {
    command_expiry_t *items; /* sorted by time */
    size_t count, capacity, next;
};

static void free_chunk(command_expiry_t *expiry)
{
    id_chunk_t *chunk = expiry->chunks;

    expiry->chunks = chunk->next;
    zk_free(chunk);
}

void zk_expiries_free(struct zk_expiries *expiries)
{
    if (expiries == NULL)
        return;
    for (size_t i = 0; i < expiries->count; i++)
        while (expiries->items[i].chunks != NULL)
            free_chunk(&expiries->items[i]);
    zk_free(expiries->items);
    zk_free(expiries);
}

/* The entry of MONO_MS, which may be new. */
static command_expiry_t *expiry_at(struct zk_expiries *expiries, int64_t mono_ms)
{
    size_t low = 0;
    size_t high = expiries->count;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (expiries->items[middle].mono_ms < mono_ms)
            low = middle + 1;
        else
            high = middle;
    }
    if (low < expiries->count && expiries->items[low].mono_ms == mono_ms)
        return &expiries->items[low];
    if (expiries->count == expiries->capacity) {
        expiries->capacity = expiries->capacity > 0 ? expiries->capacity * 2 : 64;
        expiries->items = zk_realloc(expiries->items, expiries->capacity * sizeof(command_expiry_t));
    }
    memmove(expiries->items + low + 1, expiries->items + low,
            (expiries->count++ - low) * sizeof(command_expiry_t));
    expiries->items[low] = (command_expiry_t){mono_ms, NULL};
    return &expiries->items[low];
}

static void note_expiry(struct zk_expiries *expiries, const zk_session_t *session)
{
    command_expiry_t *expiry = expiry_at(expiries, session->expires_mono_ms);
    id_chunk_t *chunk = expiry->chunks;

    if (chunk == NULL || chunk->count == IDS_PER_CHUNK) {
        chunk = zk_malloc(sizeof(*chunk));
        chunk->next = expiry->chunks;
        chunk->count = 0;
        expiry->chunks = chunk;
    }
    chunk->ids[chunk->count++] = session->id;
}

/* Returns whether there are more sessions. */
static bool collect_sessions(zk_command_t *command, const zk_admin_facts_t *facts)
{
    const zk_session_table_t *sessions = zk_replica_sessions(facts->replica);
    const zk_session_t *session;

    for (int i = 0; i < SESSIONS_PER_STEP; i++) {
        session = zk_session_next(sessions, command->last, &command->cursor);
        if (session == NULL)
            return false;
        command->last = session->id;
        if (session->expires_mono_ms != 0) /* else it is being closed, or the leader watches it */
            note_expiry(command->expiries, session);
    }
    return true;
}

/* Returns whether there are more ids. */
static bool write_expiries(zk_command_t *command)
{
    struct zk_expiries *expiries = command->expiries;
    char time[24];
    uint32_t written = 0;

    for (; expiries->next < expiries->count; expiries->next++) {
        command_expiry_t *expiry = &expiries->items[expiries->next];

        if (written >= IDS_PER_STEP)
            return true;
        if (!command->has_group) {
            snprintf(time, sizeof(time), "%" PRId64, expiry->mono_ms);
            zk_json_open_array(&command->json, time);
            command->has_group = true;
        }
        for (; expiry->chunks != NULL && written < IDS_PER_STEP; free_chunk(expiry)) {
            for (uint32_t i = 0; i < expiry->chunks->count; i++)
                zk_json_integer(&command->json, NULL, expiry->chunks->ids[i]);
            written += expiry->chunks->count;
        }
        if (expiry->chunks != NULL)
            return true;
        zk_json_close(&command->json);
        command->has_group = false;
    }
    return false;
}

/* ---- ephemerals ---- */

/* Returns whether there are more. */
static bool write_ephemerals(zk_command_t *command, const zk_admin_facts_t *facts)
{
    zk_buffer_t path = ZK_BUFFER_INIT;
    const zk_znode_t *znode = NULL;
    char sid[24];

    for (int i = 0; i < EPHEMERALS_PER_STEP; i++) {
        znode = zk_tree_next_ephemeral(zk_replica_tree(facts->replica), &command->ephemerals);
        if (command->has_group &&
            (znode == NULL || command->ephemerals.session_id != command->last)) {
            zk_json_close(&command->json);
            command->has_group = false;
        }
        if (znode == NULL)
            break;
        command->last = command->ephemerals.session_id;
        if (!command->has_group) {
            snprintf(sid, sizeof(sid), "%" PRId64, command->last);
            zk_json_open_array(&command->json, sid);
            command->has_group = true;
        }
        zk_buffer_clear(&path);
        zk_znode_path(znode, &path);
        zk_json_string(&command->json, NULL, zk_buffer_str(&path));
    }
    zk_buffer_free(&path);
    return znode != NULL;
}

bool zk_command_dump(zk_command_t *command, const zk_admin_facts_t *facts)
{
    switch (command->part) {
    case 0:
        if (command->expiries == NULL)
            command->expiries = zk_calloc(1, sizeof(*command->expiries));
        if (collect_sessions(command, facts))
            return true;
        zk_json_open_object(&command->json, "expiry_time_to_session_ids");
        command->part++;
        return true;
    case 1:
        if (write_expiries(command))
            return true;
        zk_json_close(&command->json);
        zk_json_open_object(&command->json, "session_id_to_ephemeral_paths");
        command->part++;
        return true;
    default:
        if (command->withheld == NULL && write_ephemerals(command, facts))
            return true;
        zk_json_close(&command->json);
        return false;
    }
}

/* ---- watches ---- */

bool zk_command_watch_summary(zk_command_t *command, const zk_admin_facts_t *facts)
{
    const zk_watch_table_t *watches = zk_replica_watches(facts->replica);

    zk_json_integer(&command->json, "num_connections", zk_watch_data_clients(watches));
    zk_json_integer(&command->json, "num_paths", zk_watch_data_paths(watches));
    zk_json_integer(&command->json, "num_total_watches", zk_watch_data_count(watches));
    return false;
}

typedef struct watch_list {
    zk_command_t *command;
    const zk_replica_t *replica;
} watch_list_t;

/* Close the group before, if this pair belongs to another one; returns whether to open one. */
static bool is_new_group(zk_command_t *command)
{
    if (command->has_group && command->group == command->watches.group)
        return false;
    if (command->has_group)
        zk_json_close(&command->json);
    command->has_group = true;
    command->group = command->watches.group;
    return true;
}

static void write_watched_path(void *baton, uint32_t client, zk_str_t path)
{
    watch_list_t *list = baton;
    zk_command_t *command = list->command;
    int64_t session_id = zk_replica_session_of(list->replica, client);
    char sid[24];

    if (is_new_group(command)) {
        snprintf(sid, sizeof(sid), "%" PRId64, session_id);
        zk_json_open_array(&command->json, sid);
        command->last = session_id;
    }
    if (command->last == session_id) /* else another client came in its place between two steps */
        zk_json_string(&command->json, NULL, path);
}

static void write_watcher(void *baton, uint32_t client, zk_str_t path)
{
    watch_list_t *list = baton;
    zk_command_t *command = list->command;

    if (is_new_group(command)) {
        zk_json_key(&command->json, path);
        zk_json_open_array(&command->json, NULL);
    }
    zk_json_integer(&command->json, NULL, zk_replica_session_of(list->replica, client));
}

static bool write_watches(zk_command_t *command, const zk_admin_facts_t *facts, bool by_path)
{
    const zk_watch_table_t *watches = zk_replica_watches(facts->replica);
    watch_list_t list = {command, facts->replica};
    bool has_more;

    if (command->part++ == 0)
        zk_json_open_object(&command->json,
                            by_path ? "path_to_session_ids" : "session_id_to_watched_paths");
    command->part = 1;
    if (command->withheld != NULL)
        has_more = false;
    else if (by_path)
        has_more = zk_watch_list_by_path(watches, &command->watches, write_watcher, &list);
    else
        has_more = zk_watch_list_by_client(watches, &command->watches,
                                           zk_replica_slots_max(facts->replica), write_watched_path,
                                           &list);
    if (has_more)
        return true;
    if (command->has_group)
        zk_json_close(&command->json);
    zk_json_close(&command->json);
    return false;
}

bool zk_command_watches(zk_command_t *command, const zk_admin_facts_t *facts)
{
    return write_watches(command, facts, false);
}

bool zk_command_watches_by_path(zk_command_t *command, const zk_admin_facts_t *facts)
{
    return write_watches(command, facts, true);
}
