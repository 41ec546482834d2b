/* live.c -- sends changes below a path to a browser as they happen.
 *
 * Each stream has a thread and a session with a persistent recursive watch, so that ACLs are checked for each event
 * as for any client.  Events are sent as Server-Sent Events, one JSON object each.  If the connection is lost, because
 * the server looks for a leader for example, the stream ends with the event "lost", and the page begins another.
 * The same happens when its login ends, or the server no longer admits its browser. */
#include "console/console_internal.h"

#include <string.h>

#include "base/budget.h"
#include "wire/opcode.h"

enum { WAIT_MS = 500, PART_BYTES = 320 /* that an event takes beside its text */ };

struct zk_console_stream {
    zk_console_t *console;
    zk_http_exchange_t *exchange; /* held */
    zk_console_session_t *session;
    const char *path;      /* belongs to the exchange */
    bool has_login;
    atomic_bool is_over;   /* the browser has gone */
    atomic_int unsent;     /* bytes of events that the browser has not taken */
    atomic_int references; /* the thread and the exchange */
};

static const char *name_of(int32_t type)
{
    switch (type) {
    case ZK_EVENT_TYPE_CREATED:
        return "created";
    case ZK_EVENT_TYPE_DELETED:
        return "deleted";
    case ZK_EVENT_TYPE_DATA_CHANGED:
        return "changed";
    default:
        return "children";
    }
}

static void send_event(zk_console_stream_t *stream, const zk_watcher_event_t *event)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    zk_json_writer_t json;

    zk_json_begin(&json, &out);
    zk_json_open_object(&json, NULL);
    zk_json_text(&json, "type", name_of(event->type));
    zk_json_string(&json, "path", event->path);
    zk_json_integer(&json, "time", plat_wall_ms());
    zk_json_close(&json);
    zk_buffer_append(&out, "", 1);
    zk_http_write_event(stream->exchange, "change", (const char *)zk_buffer_bytes(&out));
    atomic_fetch_add(&stream->unsent, (int)zk_buffer_size(&out) + PART_BYTES);
    zk_buffer_free(&out);
}

static void release(zk_console_stream_t *stream)
{
    if (atomic_fetch_sub(&stream->references, 1) > 1)
        return;
    zk_free(stream);
}

static void set_over(void *baton, zk_http_exchange_t *exchange)
{
    zk_console_stream_t *stream = baton;

    (void)exchange;
    atomic_store(&stream->is_over, true);
    release(stream);
}

static void set_sent(void *baton, zk_http_exchange_t *exchange)
{
    zk_console_stream_t *stream = baton;

    (void)exchange;
    atomic_store(&stream->unsent, 0);
}

/* Set the watch of STREAM; false: that failed, and the exchange is answered. */
static bool begin(zk_console_stream_t *stream)
{
    zk_console_visitor_t *visitor = zk_console_enter(stream->console, stream->exchange);
    zk_arena_t *arena;
    zk_add_watch_request_t request = {zk_str(stream->path), ZK_ADD_WATCH_RECURSIVE};
    zk_code_t code;

    if (visitor == NULL)
        return false;
    stream->session = zk_console_session_like(stream->console, visitor);
    stream->has_login = zk_console_has_login(visitor);
    zk_console_leave(stream->console, visitor);
    arena = zk_arena_create();
    code = zk_console_session_call(stream->session, ZK_OP_ADD_WATCH, &zk_record_add_watch_request,
                                   &request, NULL, NULL, arena);
    zk_arena_destroy(arena);
    if (code != ZK_CODE_OK)
        zk_console_refuse_code(stream->exchange, code, stream->path);
    return code == ZK_CODE_OK;
}

static void pass_on(zk_console_stream_t *stream)
{
    zk_arena_t *arena = zk_arena_create();
    zk_watcher_event_t event;
    bool is_lost = false;

    zk_http_begin_events(stream->exchange);
    while (!is_lost && !atomic_load(&stream->is_over) &&
           !atomic_load(&stream->console->is_stopping) &&
           atomic_load(&stream->unsent) < zk_budget_bytes(ZK_BUDGET_CONSOLE) / 4 / ZK_CONSOLE_STREAMS_MAX) {
        bool has_event = zk_console_session_event(stream->session, WAIT_MS, &event, &is_lost, arena);

        if (!zk_console_still_admits(stream->console, stream->exchange, stream->has_login))
            break;
        if (has_event)
            send_event(stream, &event);
        zk_console_session_ping(stream->session);
        zk_arena_reset(arena);
    }
    zk_http_write_event(stream->exchange, "lost", "{}");
    zk_http_end(stream->exchange);
    zk_arena_destroy(arena);
}

static void run(void *baton)
{
    zk_console_stream_t *stream = baton;
    zk_console_t *console = stream->console;

    plat_thread_set_name("zk-live");
    if (begin(stream))
        pass_on(stream);
    zk_http_release(stream->exchange);
    if (stream->session != NULL)
        zk_console_session_destroy(stream->session);
    release(stream);
    zk_console_lock(console);
    console->streams_count--;
    (void)apr_thread_cond_broadcast(console->changed);
    zk_console_unlock(console);
}

/* Count one more stream; false: there are too many. */
static bool count_in(zk_console_t *console)
{
    bool has_room;

    zk_console_lock(console);
    has_room = console->streams_count < console->streams_max && !atomic_load(&console->is_stopping);
    console->streams_count += has_room;
    zk_console_unlock(console);
    return has_room;
}

void zk_console_begin_live(zk_console_t *console, zk_http_exchange_t *exchange)
{
    static const zk_http_events_t events = {.sent = set_sent, .closed = set_over};
    const char *path = zk_console_path(exchange);
    zk_console_stream_t *stream;
    plat_thread_t thread;

    if (path == NULL)
        return;
    if (!count_in(console)) {
        zk_http_refuse(exchange, 503,
                       "%d browsers watch changes at this server, and no more can; use the console "
                       "of another one",
                       console->streams_max);
        return;
    }
    stream = zk_calloc(1, sizeof(*stream));
    stream->console = console;
    stream->path = path;
    stream->exchange = zk_http_hold(exchange);
    atomic_init(&stream->references, 2);
    zk_http_set_events(exchange, &events, stream);
    if (plat_thread_start(&thread, run, stream) == APR_SUCCESS) {
        plat_thread_detach(thread);
        return;
    }
    zk_http_refuse(exchange, 503, "no thread could be started; try again later");
    zk_http_release(exchange);
    release(stream);
    zk_console_lock(console);
    console->streams_count--;
    zk_console_unlock(console);
}
