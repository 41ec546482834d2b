/* fourlw_lists.c -- writes the replies that list sessions, ephemerals and watches, of which there can be millions.
 *
 * Each step writes a few hundred lines, and between two steps clients are served.  What comes or goes meanwhile may be
 * in the reply or not; what is there all the time is in it once.  A line is only written while the reply may still grow
 * (`has_room`); the first one without room is replaced by a note that the rest is missing.
 *
 * Dates in `dump` are UTC.  A connection's expiry there is computed from its last answer: upstream keeps a queue for
 * it, we close idle connections with their session.
 *
 * Facts: upstream DumpCommand, WatchCommand, ExpiryQueue. */
#include "admin/fourlw_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <apr_time.h>

#include "base/log.h"
#include "tree/watch.h"

enum { EPHEMERALS_PER_STEP = 300 };

static bool has_room(zk_fourlw_list_t *list)
{
    return zk_fourlw_has_room(&list->out, list->sent_bytes, &list->is_cut);
}

/* Any client can choose PATH, and the response usually goes to a terminal. */
static void put_path_line(zk_fourlw_list_t *list, const char *indent, zk_str_t path)
{
    zk_buffer_append(&list->out, indent, strlen(indent));
    zk_log_escape(&list->out, path.data, zk_str_size(path), false);
    zk_buffer_append(&list->out, "\n", 1);
}

/* ---- dump ---- */

/* "Sun Nov 22 10:19:09 UTC 2026", of a monotonic time. */
static void put_date(const zk_fourlw_t *fourlw, int64_t mono_ms, zk_buffer_t *out)
{
    const zk_admin_facts_t *source = fourlw->source;
    int64_t wall_ms = source->wall_ms + (mono_ms - source->mono_ms);
    apr_time_exp_t date;

    if (apr_time_exp_gmt(&date, wall_ms * 1000) != APR_SUCCESS)
        memset(&date, 0, sizeof(date));
    zk_buffer_printf(out, "%s %s %02d %02d:%02d:%02d UTC %d", apr_day_snames[date.tm_wday],
                     apr_month_snames[date.tm_mon], date.tm_mday, date.tm_hour, date.tm_min,
                     date.tm_sec, date.tm_year + 1900);
}

static void count_bucket(void *baton, int64_t expires_mono_ms, const zk_session_t *const *sessions,
                         uint32_t count)
{
    (void)expires_mono_ms;
    (void)sessions;
    (void)count;
    ++*(int *)baton;
}

static void list_bucket(void *baton, int64_t expires_mono_ms, const zk_session_t *const *sessions,
                        uint32_t count)
{
    zk_fourlw_list_t *list = baton;

    if (!has_room(list))
        return;
    zk_buffer_printf(&list->out, "%" PRIu32 " expire at ", count);
    put_date(list->fourlw, expires_mono_ms, &list->out);
    zk_buffer_append(&list->out, ":\n", 2);
    for (uint32_t i = 0; i < count && has_room(list); i++)
        zk_buffer_printf(&list->out, "\t0x%" PRIx64 "\n", (uint64_t)sessions[i]->id);
}

static void list_sessions(zk_fourlw_list_t *list)
{
    zk_session_table_t *sessions = zk_replica_sessions(list->fourlw->source->replica);
    int buckets = 0;

    zk_session_visit_buckets(sessions, count_bucket, &buckets);
    zk_buffer_printf(&list->out, "SessionTracker dump:\nSession Sets (%d)/(%" PRIu32 "):\n",
                     buckets, zk_session_count(sessions));
    zk_session_visit_buckets(sessions, list_bucket, list);
}

static void count_owner(void *baton, int64_t session_id)
{
    (void)session_id;
    ++*(int *)baton;
}

/* Returns whether there are more. */
static bool list_ephemerals(zk_fourlw_list_t *list)
{
    const zk_tree_t *tree = zk_replica_tree(list->fourlw->source->replica);
    const zk_znode_t *znode = NULL;

    for (int i = 0; i < EPHEMERALS_PER_STEP && has_room(list); i++) {
        zk_buffer_t path = ZK_BUFFER_INIT;

        znode = zk_tree_next_ephemeral(tree, &list->ephemerals);
        if (znode == NULL)
            return false;
        if (!list->has_group || list->session_id != list->ephemerals.session_id)
            zk_buffer_printf(&list->out, "0x%" PRIx64 ":\n", (uint64_t)list->ephemerals.session_id);
        list->has_group = true;
        list->session_id = list->ephemerals.session_id;
        zk_znode_path(znode, &path);
        put_path_line(list, "\t", zk_buffer_str(&path));
        zk_buffer_free(&path);
    }
    return !list->is_cut;
}

/* One connection and the end of its interval. */
typedef struct word_expiry {
    int64_t mono_ms;
    uint64_t client;
    int64_t session_id;
} word_expiry_t;

typedef struct expiries {
    const zk_fourlw_t *fourlw;
    word_expiry_t *items;
    size_t count, capacity;
} expiries_t;

static void note_expiry(void *baton, const zk_replica_client_view_t *view)
{
    expiries_t *expiries = baton;
    const zk_admin_facts_t *source = expiries->fourlw->source;
    int64_t interval_ms = source->sessionless_timeout_ms > 0 ? source->sessionless_timeout_ms : 1;
    int64_t since_ms = source->mono_ms - (source->wall_ms - view->established_wall_ms);
    int64_t patience_ms = source->sessionless_timeout_ms;

    if (view->session_id != 0) {
        patience_ms = view->timeout_ms;
        if (view->last_response_mono_ms > since_ms)
            since_ms = view->last_response_mono_ms;
    }
    if (expiries->count == expiries->capacity) {
        expiries->capacity = expiries->capacity > 0 ? expiries->capacity * 2 : 64;
        expiries->items = zk_realloc(expiries->items, expiries->capacity * sizeof(word_expiry_t));
    }
    expiries->items[expiries->count++] = (word_expiry_t){
        ((since_ms + patience_ms) / interval_ms + 1) * interval_ms, view->client, view->session_id};
}

static int compare_expiries(const void *a, const void *b)
{
    const word_expiry_t *x = a;
    const word_expiry_t *y = b;

    if (x->mono_ms != y->mono_ms)
        return x->mono_ms < y->mono_ms ? -1 : 1;
    return x->client < y->client ? -1 : x->client > y->client;
}

/* The number of items at the front of ITEMS with the same interval. */
static size_t bucket_size(const word_expiry_t *items, size_t count)
{
    size_t size = 1;

    while (size < count && items[size].mono_ms == items[0].mono_ms)
        size++;
    return size;
}

static void list_connections(zk_fourlw_list_t *list)
{
    expiries_t all = {.fourlw = list->fourlw};
    size_t buckets = 0;
    size_t size;

    zk_replica_visit_clients(list->fourlw->source->replica, note_expiry, &all);
    if (all.count > 0)
        qsort(all.items, all.count, sizeof(word_expiry_t), compare_expiries);
    for (size_t i = 0; i < all.count; i += bucket_size(all.items + i, all.count - i))
        buckets++;
    zk_buffer_printf(&list->out, "Connections dump:\nConnections Sets (%d)/(%d):\n", (int)buckets,
                     (int)all.count);
    for (size_t i = 0; i < all.count && has_room(list); i += size) {
        size = bucket_size(all.items + i, all.count - i);
        zk_buffer_printf(&list->out, "%d expire at ", (int)size);
        put_date(list->fourlw, all.items[i].mono_ms, &list->out);
        zk_buffer_append(&list->out, ":\n", 2);
        for (size_t j = i; j < i + size && has_room(list); j++) {
            zk_buffer_printf(&list->out, "\tip: ");
            zk_fourlw_put_address(list->fourlw, all.items[j].client, &list->out);
            zk_buffer_printf(&list->out, " sessionId: 0x%" PRIx64 "\n",
                             (uint64_t)all.items[j].session_id);
        }
    }
    zk_free(all.items);
}

bool zk_fourlw_step_dump(zk_fourlw_list_t *list)
{
    int owners = 0;

    if (list->part++ == 0) {
        list_sessions(list);
        zk_tree_visit_owners(zk_replica_tree(list->fourlw->source->replica), count_owner, &owners);
        zk_buffer_printf(&list->out, "ephemeral nodes dump:\nSessions with Ephemerals (%d):\n", owners);
        return true;
    }
    if (list_ephemerals(list))
        return true;
    list_connections(list);
    return false;
}

/* ---- watches ---- */

void zk_fourlw_reply_wchs(zk_fourlw_t *fourlw, zk_buffer_t *out)
{
    const zk_watch_table_t *watches = zk_replica_watches(fourlw->source->replica);

    zk_buffer_printf(
        out, "%" PRId64 " connections watching %" PRId64 " paths\nTotal watches:%" PRId64 "\n",
        zk_watch_data_clients(watches), zk_watch_data_paths(watches), zk_watch_data_count(watches));
}

/* Does this pair belong to another client or path than the one before? */
static bool is_new_group(zk_fourlw_list_t *list)
{
    bool is_new = !list->has_group || list->group != list->watches.group;

    list->has_group = true;
    list->group = list->watches.group;
    return is_new;
}

static void list_watched_path(void *baton, uint32_t client, zk_str_t path)
{
    zk_fourlw_list_t *list = baton;
    int64_t session_id = zk_replica_session_of(list->fourlw->source->replica, client);

    if (!has_room(list))
        return;
    if (is_new_group(list) || list->session_id != session_id) /* its number is another client's since the last step */
        zk_buffer_printf(&list->out, "0x%" PRIx64 "\n", (uint64_t)session_id);
    list->session_id = session_id;
    put_path_line(list, "\t", path);
}

static void list_watcher(void *baton, uint32_t client, zk_str_t path)
{
    zk_fourlw_list_t *list = baton;

    if (!has_room(list))
        return;
    if (is_new_group(list))
        put_path_line(list, "", path);
    zk_buffer_printf(&list->out, "\t0x%" PRIx64 "\n",
                     (uint64_t)zk_replica_session_of(list->fourlw->source->replica, client));
}

/* End the reply unless it HAS_MORE, which is returned. */
static bool end_watches(zk_fourlw_list_t *list, bool has_more)
{
    if (has_more && !list->is_cut)
        return true;
    zk_buffer_append(&list->out, "\n", 1);
    return false;
}

bool zk_fourlw_step_wchc(zk_fourlw_list_t *list)
{
    const zk_replica_t *replica = list->fourlw->source->replica;

    return end_watches(list, zk_watch_list_by_client(zk_replica_watches(list->fourlw->source->replica), &list->watches,
                                                     zk_replica_slots_max(replica), list_watched_path, list));
}

bool zk_fourlw_step_wchp(zk_fourlw_list_t *list)
{
    return end_watches(list, zk_watch_list_by_path(zk_replica_watches(list->fourlw->source->replica), &list->watches,
                                                   list_watcher, list));
}
