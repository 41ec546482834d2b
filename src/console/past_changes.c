/* past_changes.c -- lists what has happened to a znode or a subtree, the oldest change first.
 *
 * The changes come from the feed, in the client session of the browser, so its rules decide what is shown.  An answer
 * is one of the feed's: the browser names the zxid to go on after.  With `search`, the answer has no changes, and
 * names the last logged zxid up to that one. */
#include "console/console_internal.h"

#include <string.h>
#include <apr_lib.h>

#include "base/hex.h"
#include "wire/opcode.h"

enum { SKIPS_MAX = 3 }; /* logs may be purged between two requests */

const char *zk_console_read_hex(const char *text, int64_t *value)
{
    uint64_t number = 0;
    int digits = 0;

    if (strncmp(text, "0x", 2) != 0)
        return NULL;
    for (text += 2; apr_isxdigit(*text) && digits < 16; text++, digits++)
        number = number << 4 | (uint64_t)zk_hex_value(*text);
    *value = (int64_t)number;
    return digits > 0 ? text : NULL;
}

/* The zxid after which EXCHANGE asks; false: it is none, and EXCHANGE is answered. */
static bool read_after(zk_http_exchange_t *exchange, int64_t *zxid)
{
    const char *text = zk_http_query(exchange, "after", 0);
    const char *rest = zk_console_read_hex(text != NULL ? text : "0x0", zxid);

    if (rest != NULL && *rest == '\0' && *zxid >= 0)
        return true;
    zk_http_refuse(exchange, 400, "after= takes a zxid, such as 0x100000005");
    return false;
}

static void write_change(zk_json_writer_t *json, const zk_znode_change_t *change)
{
    zk_json_open_object(json, NULL);
    zk_json_integer(json, "time", change->time);
    zk_json_hex(json, "zxid", change->zxid);
    zk_json_hex(json, "session", change->session_id);
    zk_json_text(json, "op", zk_opcode_name(change->type));
    zk_json_string(json, "path", change->path);
    if (change->type == ZK_OP_CREATE)
        zk_json_bool(json, "ephemeral", change->flags == ZK_CREATE_EPHEMERAL);
    else if (change->type != ZK_OP_DELETE)
        zk_json_integer(json, "version", change->version);
    if (change->withheld)
        zk_json_bool(json, "withheld", true);
    else if (change->type == ZK_OP_CREATE || change->type == ZK_OP_SET_DATA)
        zk_json_base64(json, "data", change->data);
    zk_json_close(json);
}

/* SKIPPED_ZXID: up to which one changes are missing before those of RESPONSE; 0: none is. */
static void answer(zk_http_exchange_t *exchange, const char *path, const zk_changes_response_t *response,
                   int64_t skipped_zxid)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    zk_json_writer_t json;

    zk_json_begin(&json, &out);
    zk_json_open_object(&json, NULL);
    zk_json_text(&json, "path", path);
    zk_json_hex(&json, "next", response->zxid);
    zk_json_bool(&json, "end", response->is_end);
    if (skipped_zxid > 0)
        zk_json_hex(&json, "skipped", skipped_zxid);
    zk_json_open_array(&json, "changes");
    for (int32_t i = 0; i < response->changes.count; i++)
        write_change(&json, &response->changes.items[i]);
    zk_json_close(&json);
    zk_json_close(&json);
    zk_console_answer_json(exchange, &out);
}

static void search_log(zk_http_exchange_t *exchange, zk_console_visitor_t *visitor, const char *path, int64_t zxid)
{
    const zk_search_request_t request = {{zk_str(path), false, -1, 0}, {.limit = zxid}};
    zk_changes_response_t response = {.zxid = 0};
    zk_arena_t *arena = zk_arena_create();
    zk_code_t code = zk_console_session_call(zk_console_session_of(visitor), ZK_OP_CHANGES, &zk_record_search_request,
                                             &request, &zk_record_changes_response, &response, arena);

    if (code != ZK_CODE_OK || response.zxid < 0) /* reading from the beginning reports a failure */
        response = (zk_changes_response_t){.zxid = 0};
    answer(exchange, path, &response, 0);
    zk_arena_destroy(arena);
}

void zk_console_answer_history(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    const char *path = zk_console_path(exchange);
    zk_changes_request_t request = {.subtree = zk_http_query(exchange, "subtree", 0) != NULL};
    zk_changes_response_t response = {.zxid = -1};
    zk_console_visitor_t *visitor;
    int64_t skipped_zxid = 0;
    zk_arena_t *arena;
    zk_code_t code;

    (void)body;
    if (path == NULL || !read_after(exchange, &request.after_zxid) ||
        (visitor = zk_console_enter(console, exchange)) == NULL)
        return;
    if (zk_http_query(exchange, "search", 0) != NULL) {
        search_log(exchange, visitor, path, request.after_zxid);
        zk_console_leave(console, visitor);
        return;
    }
    request.path = zk_str(path);
    arena = zk_arena_create();
    for (int skips = 0;; skips++) {
        code = zk_console_session_call(zk_console_session_of(visitor), ZK_OP_CHANGES, &zk_record_changes_request,
                                       &request, &zk_record_changes_response, &response, arena);
        if (code != ZK_CODE_OK || response.zxid >= 0 || response.oldest_zxid < 0 || skips == SKIPS_MAX)
            break;
        request.after_zxid = skipped_zxid = response.oldest_zxid;
    }
    if (code == ZK_CODE_NO_AUTH)
        zk_http_refuse(exchange, 403, ZK_CONSOLE_PAST_DENIED, console->superuser_help);
    else if (code != ZK_CODE_OK)
        zk_console_refuse_code(exchange, code, path);
    else if (response.zxid < 0)
        zk_http_refuse(exchange, 410, "the log of this server does not lead on from zxid 0x%" PRIx64
                       "; try the console of another one", (uint64_t)request.after_zxid);
    else
        answer(exchange, path, &response, skipped_zxid);
    zk_arena_destroy(arena);
    zk_console_leave(console, visitor);
}
