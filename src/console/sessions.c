/* sessions.c -- lists the clients of this server, what one session holds, and who watches a znode.
 *
 * The main thread reads all of it, in short steps.  A list ends after as many entries as a page can show, and the
 * answer says whether there are more. */
#include "console/console_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tree/path.h"
#include "wire/opcode.h"

enum {
    PAGE = 200,
    ENTRIES_MAX = 500,       /* ephemerals, watches or watchers in one answer */
    CLIENTS_PER_STEP = 1000, /* looked at */
    ENTRIES_PER_STEP = 200   /* written */
};

/* A question to the main thread, and the answer as far as it is written. */
typedef struct session_listing {
    zk_console_question_t question;
    zk_buffer_t out;
    zk_json_writer_t json;
    uint32_t slot; /* the next client to look at */
    int32_t count; /* entries in the present list */
    bool is_cut;
    int part;
    /* what is asked for */
    char *word; /* part of an address or session id; NULL: any */
    char *path;
    int64_t session_id;
    zk_ephemerals_place_t ephemerals;
    zk_watch_place_t watches;
    const zk_watch_table_t *table;
    uint8_t modes[ENTRIES_MAX]; /* of the watches that were listed */
} session_listing_t;

static void clear(zk_console_question_t *question)
{
    session_listing_t *listing = (session_listing_t *)question;

    zk_buffer_free(&listing->out);
    zk_free(listing->word);
    zk_free(listing->path);
}

static session_listing_t *create(bool (*read)(zk_console_question_t *, const zk_admin_facts_t *))
{
    session_listing_t *listing = zk_calloc(1, sizeof(*listing));

    listing->question.read = read;
    listing->question.clear = clear;
    zk_json_begin(&listing->json, &listing->out);
    zk_json_open_object(&listing->json, NULL);
    return listing;
}

/* Ask, answer EXCHANGE, and free LISTING. */
static void answer(zk_console_t *console, zk_http_exchange_t *exchange, session_listing_t *listing)
{
    if (zk_console_ask(console, &listing->question))
        zk_console_answer_json(exchange, &listing->out);
    else
        zk_http_refuse(exchange, 503, "this server is busy or ends; try again in a few seconds");
    zk_console_release(&listing->question);
}

/* May EXCHANGE learn names of znodes?  If not, it is answered. */
static bool may_see_names(zk_console_t *console, zk_http_exchange_t *exchange)
{
    zk_console_visitor_t *visitor = zk_console_enter(console, exchange);

    if (visitor != NULL)
        zk_console_leave(console, visitor);
    return visitor != NULL;
}

static void write_modes(zk_json_writer_t *json, unsigned modes)
{
    zk_json_bool(json, "data", (modes & (ZK_WATCH_DATA | ZK_WATCH_PERSISTENT_DATA)) != 0);
    zk_json_bool(json, "children", (modes & (ZK_WATCH_CHILD | ZK_WATCH_PERSISTENT_CHILD)) != 0);
    zk_json_bool(json, "recursive", (modes & ZK_WATCH_RECURSIVE) != 0);
    zk_json_bool(json, "persistent", (modes & ~(unsigned)(ZK_WATCH_DATA | ZK_WATCH_CHILD)) != 0);
}

static void end_list(session_listing_t *listing, const char *key)
{
    zk_json_close(&listing->json);
    zk_json_bool(&listing->json, key, listing->is_cut);
    listing->count = 0;
    listing->is_cut = false;
}

/* ---- connections ---- */

static bool is_chosen(const session_listing_t *listing, const zk_admin_facts_t *facts,
                      const zk_replica_client_view_t *view)
{
    bool is_ipv6 = memchr(view->address.data, ':', zk_str_size(view->address)) != NULL;
    char text[160];

    if (listing->word == NULL)
        return true;
    snprintf(text, sizeof(text), "0x%" PRIx64 " %s%.*s%s:%d", (uint64_t)view->session_id, is_ipv6 ? "[" : "",
             (int)view->address.length, view->address.data, is_ipv6 ? "]" : "",
             (int)zk_net_peer_port(facts->net, view->client));
    return strstr(text, listing->word) != NULL;
}

static void write_client(session_listing_t *listing, const zk_admin_facts_t *facts,
                         const zk_replica_client_view_t *view)
{
    zk_json_writer_t *json = &listing->json;

    zk_json_open_object(json, NULL);
    zk_json_hex(json, "session", view->session_id);
    zk_json_string(json, "address", view->address);
    zk_json_integer(json, "port", zk_net_peer_port(facts->net, view->client));
    zk_json_integer(json, "since", view->established_wall_ms);
    zk_json_integer(json, "timeout_ms", view->timeout_ms);
    zk_json_integer(json, "received", view->received);
    zk_json_integer(json, "sent", view->sent);
    zk_json_integer(json, "outstanding", view->outstanding);
    zk_json_text(json, "last", zk_opcode_name(view->last_op));
    zk_json_real(
        json, "latency_ms",
        view->latency_count > 0 ? (double)view->total_latency_ms / (double)view->latency_count : 0);
    zk_json_integer(json, "latency_max_ms", view->max_latency_ms);
    zk_json_integer(json, "ephemerals",
                    view->session_id == 0 ? 0
                                          : zk_tree_session_ephemerals_count(
                                                zk_replica_tree(facts->replica), view->session_id));
    zk_json_close(json);
}

static bool read_clients(zk_console_question_t *question, const zk_admin_facts_t *facts)
{
    session_listing_t *listing = (session_listing_t *)question;
    zk_replica_client_view_t view;

    for (int i = 0; i < CLIENTS_PER_STEP; i++) {
        if (listing->count == PAGE ||
            !zk_replica_next_client(facts->replica, &listing->slot, &view)) {
            zk_json_close(&listing->json);
            zk_json_integer(&listing->json, "connections", zk_net_count(facts->net));
            if (listing->count == PAGE)
                zk_json_integer(&listing->json, "next", listing->slot);
            else
                zk_json_null(&listing->json, "next");
            zk_json_close(&listing->json);
            return false;
        }
        if (!is_chosen(listing, facts, &view))
            continue;
        write_client(listing, facts, &view);
        if (++listing->count % (ENTRIES_PER_STEP / 4) == 0)
            return true;
    }
    return true;
}

void zk_console_answer_sessions(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    const char *from = zk_http_query(exchange, "from", 0);
    const char *word = zk_http_query(exchange, "search", 0);
    session_listing_t *listing = create(read_clients);

    (void)body;
    listing->slot = from != NULL ? (uint32_t)strtoul(from, NULL, 10) : 0;
    if (word != NULL && *word != '\0')
        listing->word = memcpy(zk_malloc(strlen(word) + 1), word, strlen(word) + 1);
    zk_json_open_array(&listing->json, "sessions");
    answer(console, exchange, listing);
}

/* ---- one session ---- */

static bool read_ephemerals(session_listing_t *listing, const zk_admin_facts_t *facts)
{
    zk_buffer_t path = ZK_BUFFER_INIT;
    bool has_more = true;

    for (int i = 0; i < ENTRIES_PER_STEP && has_more; i++) {
        const zk_znode_t *znode = zk_tree_next_of_owner(zk_replica_tree(facts->replica), &listing->ephemerals);

        listing->is_cut = znode != NULL && listing->count == ENTRIES_MAX;
        has_more = znode != NULL && !listing->is_cut;
        if (!has_more)
            break;
        zk_buffer_clear(&path);
        zk_znode_path(znode, &path);
        zk_json_string(&listing->json, NULL,
                       zk_str_n((const char *)zk_buffer_bytes(&path), zk_buffer_size(&path)));
        listing->count++;
    }
    zk_buffer_free(&path);
    return has_more;
}

static void write_watch(void *baton, uint32_t client, zk_str_t path)
{
    session_listing_t *listing = baton;

    listing->is_cut = listing->count >= ENTRIES_MAX;
    if (listing->is_cut)
        return;
    zk_json_string(&listing->json, NULL, path);
    listing->modes[listing->count++] = (uint8_t)zk_watch_modes(listing->table, client, path);
}

/* End the list of watches, and add one with the kind of each. */
static void end_watches(session_listing_t *listing)
{
    zk_json_close(&listing->json);
    zk_json_open_array(&listing->json, "watch_kinds");
    for (int32_t i = 0; i < listing->count; i++) {
        zk_json_open_object(&listing->json, NULL);
        write_modes(&listing->json, listing->modes[i]);
        zk_json_close(&listing->json);
    }
    end_list(listing, "more_watches");
}

static bool read_session(zk_console_question_t *question, const zk_admin_facts_t *facts)
{
    session_listing_t *listing = (session_listing_t *)question;
    const zk_session_t *session =
        zk_session_find(zk_replica_sessions(facts->replica), listing->session_id);

    if (listing->part == 0) {
        if (read_ephemerals(listing, facts))
            return true;
        end_list(listing, "more_ephemerals");
        zk_json_bool(&listing->json, "known", session != NULL);
        zk_json_bool(&listing->json, "here", session != NULL && session->attached);
        zk_json_open_array(&listing->json, "watches");
        listing->part++;
        listing->watches.group = session != NULL ? (uint32_t)session->client : 0;
        listing->watches.has_children = true;
        return true;
    }
    listing->table = zk_replica_watches(facts->replica);
    if (session != NULL && session->attached && !listing->is_cut &&
        listing->watches.group == (uint32_t)session->client &&
        zk_watch_list_by_client(listing->table, &listing->watches, (uint32_t)session->client + 1,
                                write_watch, listing))
        return true;
    end_watches(listing);
    zk_json_close(&listing->json);
    return false;
}

void zk_console_answer_session(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    const char *id = zk_http_query(exchange, "id", 0);
    session_listing_t *listing;
    char *end;
    uint64_t number = id != NULL ? strtoull(id, &end, 16) : 0;

    (void)body;
    if (number == 0 || *end != '\0') {
        zk_http_refuse(exchange, 400, "the query needs id=0x..., that of a session");
        return;
    }
    if (!may_see_names(console, exchange))
        return;
    listing = create(read_session);
    listing->session_id = listing->ephemerals.session_id = (int64_t)number;
    zk_json_hex(&listing->json, "session", listing->session_id);
    zk_json_open_array(&listing->json, "ephemerals");
    answer(console, exchange, listing);
}

/* ---- who watches a znode ---- */

/* The nearest znode above PATH that CLIENT watches with all below it; null: none. */
static zk_str_t watched_above(const zk_watch_table_t *table, uint32_t client, zk_str_t path)
{
    while (path.length > 1) {
        path = zk_path_above(path);
        if ((zk_watch_modes(table, client, path) & ZK_WATCH_RECURSIVE) != 0)
            return path;
    }
    return ZK_STR_NULL;
}

/* Add the client of VIEW to the list if it watches the path. */
static void write_watcher(session_listing_t *listing, const zk_watch_table_t *table,
                          const zk_replica_client_view_t *view)
{
    unsigned modes = zk_watch_modes(table, (uint32_t)view->client, zk_str(listing->path));
    zk_str_t above = watched_above(table, (uint32_t)view->client, zk_str(listing->path));
    zk_json_writer_t *json = &listing->json;

    if (modes == 0 && zk_str_is_null(above))
        return;
    listing->is_cut = listing->count == ENTRIES_MAX;
    if (listing->is_cut)
        return;
    zk_json_open_object(json, NULL);
    zk_json_hex(json, "session", view->session_id);
    zk_json_string(json, "address", view->address);
    write_modes(json, zk_str_is_null(above) ? modes : modes | ZK_WATCH_RECURSIVE);
    if (!zk_str_is_null(above))
        zk_json_string(json, "above", above);
    zk_json_close(json);
    listing->count++;
}

static bool read_watchers(zk_console_question_t *question, const zk_admin_facts_t *facts)
{
    session_listing_t *listing = (session_listing_t *)question;
    zk_replica_client_view_t view;
    int lookups = 1; /* for each client */

    for (const char *at = listing->path; *at != '\0'; at++)
        lookups += *at == '/';
    for (int i = 0; i < CLIENTS_PER_STEP; i += lookups) {
        if (!zk_replica_next_client(facts->replica, &listing->slot, &view)) {
            end_list(listing, "more");
            zk_json_close(&listing->json);
            return false;
        }
        write_watcher(listing, zk_replica_watches(facts->replica), &view);
    }
    return true;
}

void zk_console_answer_watchers(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    const char *path = zk_console_path(exchange);
    session_listing_t *listing;

    (void)body;
    if (path == NULL || !may_see_names(console, exchange))
        return;
    listing = create(read_watchers);
    listing->path = memcpy(zk_malloc(strlen(path) + 1), path, strlen(path) + 1);
    zk_json_text(&listing->json, "path", path);
    zk_json_open_array(&listing->json, "watchers");
    answer(console, exchange, listing);
}
