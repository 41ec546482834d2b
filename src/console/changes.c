/* changes.c -- creates, changes and deletes znodes, and sets their ACLs, for a browser that may change them.
 *
 * Requests to change or delete a znode carry the version and the czxid that the browser has shown.  They fail if the
 * znode has others by then, so that nobody overwrites a change that they have not seen.  The write checks the version.
 * No write checks a czxid, so a read does that directly before it. */
#include "console/console_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "wire/codec.h"
#include "wire/opcode.h"

enum { REQUEST_HEADER_BYTES = 8, ANY_VERSION = -1 };

/* The version that EXCHANGE asks for; false: there is none, and EXCHANGE is answered. */
static bool read_version(zk_http_exchange_t *exchange, int32_t *version)
{
    const char *text = zk_http_query(exchange, "version", 0);
    char *end = NULL;
    long value = text != NULL ? strtol(text, &end, 10) : -1;

    *version = (int32_t)value;
    if (text != NULL && end != text && *end == '\0' && value >= 0 && value <= INT32_MAX)
        return true;
    zk_http_refuse(exchange, 400, "the query needs version=N, that of the znode as it was shown");
    return false;
}

/* A user may have the permission to delete a znode, but not to read its version. */
static bool read_version_to_delete(zk_http_exchange_t *exchange, int32_t *version)
{
    const char *text = zk_http_query(exchange, "version", 0);

    *version = ANY_VERSION;
    return (text != NULL && strcmp(text, "any") == 0) || read_version(exchange, version);
}

/* Would the server accept REQUEST, of kind DESC?  It closes the connection after a longer one, so EXCHANGE is answered
 * here if not. */
static bool fits(const zk_console_t *console, zk_http_exchange_t *exchange, const zk_record_desc_t *desc,
                 const void *request)
{
    zk_buffer_t encoded = ZK_BUFFER_INIT;
    int64_t excess;

    zk_record_encode(desc, request, &encoded);
    excess = REQUEST_HEADER_BYTES + (int64_t)zk_buffer_size(&encoded) - console->config->frame_bytes_max;
    zk_buffer_free(&encoded);
    if (excess > 0)
        zk_http_refuse(exchange, 413, "the request is %" PRId64 " bytes too long for the limit jute.maxbuffer", excess);
    return excess <= 0;
}

/* Is PATH still the znode whose czxid EXCHANGE names, if it names one?  If not, EXCHANGE is answered. */
static bool is_same_znode(zk_http_exchange_t *exchange, zk_console_visitor_t *visitor, const char *path,
                          zk_arena_t *arena)
{
    zk_console_session_t *session = zk_console_session_of(visitor);
    const char *text = zk_http_query(exchange, "czxid", 0);
    zk_get_acl_response_t reply;
    int64_t czxid = -1;
    zk_code_t code;

    if (text == NULL)
        return true;
    (void)zk_console_read_hex(text, &czxid);
    code = zk_console_session_call(session, ZK_OP_SYNC, &zk_record_sync_request, &(zk_sync_request_t){zk_str(path)},
                                   NULL, NULL, arena);
    if (code == ZK_CODE_OK)
        code = zk_console_session_call(session, ZK_OP_GET_ACL, &zk_record_get_acl_request,
                                       &(zk_get_acl_request_t){zk_str(path)}, &zk_record_get_acl_response, &reply,
                                       arena);
    if (code != ZK_CODE_OK)
        zk_console_refuse_code(exchange, code, path);
    else if (reply.stat.czxid != czxid)
        zk_http_refuse(exchange, 409, "%s was deleted and created again by somebody else meanwhile", path);
    return code == ZK_CODE_OK && reply.stat.czxid == czxid;
}

static void answer(zk_http_exchange_t *exchange, zk_code_t code, const char *path,
                   const zk_stat_t *stat)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    zk_json_writer_t json;

    if (code != ZK_CODE_OK) {
        zk_console_refuse_code(exchange, code, path);
        return;
    }
    zk_json_begin(&json, &out);
    zk_json_open_object(&json, NULL);
    zk_json_text(&json, "path", path);
    if (stat != NULL)
        zk_console_write_stat(&json, stat);
    zk_json_close(&json);
    zk_console_answer_json(exchange, &out);
}

/* The same for a create or a delete, which the ACL of the parent decides. */
static void answer_as_child(zk_http_exchange_t *exchange, zk_code_t code, const char *path, const zk_stat_t *stat)
{
    int size = (int)(strrchr(path, '/') - path);

    if (code == ZK_CODE_NO_AUTH)
        zk_http_refuse(exchange, 403, "the ACL of the parent, %.*s, does not allow this, or a subtree rule does not",
                       size > 0 ? size : 1, path);
    else if (code == ZK_CODE_INVALID_ACL)
        zk_http_refuse(exchange, 400, "no ACL can name this login, so it cannot create a private znode");
    else
        answer(exchange, code, path, stat);
}

void zk_console_answer_create(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    const char *path;
    zk_console_visitor_t *visitor = zk_console_enter_to_write(console, exchange, &path);
    zk_acl_t acl = {ZK_PERM_ALL, {{"world", 5}, {"anyone", 6}}};
    zk_arena_t *arena;
    zk_create_request_t request;
    zk_create2_response_t reply;

    if (visitor == NULL)
        return;
    if (zk_http_query(exchange, "private", 0) != NULL) /* for those with this login only */
        acl.id = (zk_id_t){{"auth", 4}, {"", 0}};
    arena = zk_arena_create();
    request = (zk_create_request_t){zk_str(path), body, {1, &acl}, ZK_CREATE_PERSISTENT};
    if (fits(console, exchange, &zk_record_create_request, &request)) {
        zk_code_t code = zk_console_session_call(zk_console_session_of(visitor), ZK_OP_CREATE2,
                                                 &zk_record_create_request, &request, &zk_record_create2_response,
                                                 &reply, arena);

        answer_as_child(exchange, code, path, &reply.stat);
    }
    zk_arena_destroy(arena);
    zk_console_leave(console, visitor);
}

void zk_console_answer_set(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    const char *path;
    zk_console_visitor_t *visitor = zk_console_enter_to_write(console, exchange, &path);
    zk_arena_t *arena = zk_arena_create();
    bool is_null = zk_http_query(exchange, "null", 0) != NULL;
    zk_set_data_request_t request = {zk_str(path), is_null ? ZK_STR_NULL : body, 0};
    zk_set_data_response_t reply;

    if (visitor != NULL && read_version(exchange, &request.version) &&
        fits(console, exchange, &zk_record_set_data_request, &request) &&
        is_same_znode(exchange, visitor, path, arena)) {
        zk_code_t code = zk_console_session_call(zk_console_session_of(visitor), ZK_OP_SET_DATA,
                                                 &zk_record_set_data_request, &request,
                                                 &zk_record_set_data_response, &reply, arena);

        answer(exchange, code, path, &reply.stat);
    }
    zk_arena_destroy(arena);
    if (visitor != NULL)
        zk_console_leave(console, visitor);
}

void zk_console_answer_delete(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    const char *path;
    zk_console_visitor_t *visitor = zk_console_enter_to_write(console, exchange, &path);
    zk_arena_t *arena = zk_arena_create();
    int32_t version;

    (void)body;
    if (visitor != NULL && read_version_to_delete(exchange, &version) &&
        is_same_znode(exchange, visitor, path, arena)) {
        zk_delete_request_t request = {zk_str(path), version};

        answer_as_child(exchange,
                        zk_console_session_call(zk_console_session_of(visitor), ZK_OP_DELETE,
                                                &zk_record_delete_request, &request, NULL, NULL, arena),
                        path, NULL);
    }
    zk_arena_destroy(arena);
    if (visitor != NULL)
        zk_console_leave(console, visitor);
}

void zk_console_answer_set_acl(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    const char *path;
    zk_console_visitor_t *visitor = zk_console_enter_to_write(console, exchange, &path);
    zk_arena_t *arena = zk_arena_create();
    zk_set_acl_request_t request = {.path = zk_str(path)};
    zk_set_acl_response_t reply;
    bool is_valid;

    is_valid = visitor != NULL && read_version(exchange, &request.version) &&
               zk_console_read_acl(exchange, body, &request.acl, arena);
    if (is_valid)
        zk_console_hash_passwords(console, &request.acl, arena);
    if (is_valid && fits(console, exchange, &zk_record_set_acl_request, &request) &&
        is_same_znode(exchange, visitor, path, arena)) {
        answer(exchange,
               zk_console_session_call(zk_console_session_of(visitor), ZK_OP_SET_ACL, &zk_record_set_acl_request,
                                       &request, &zk_record_set_acl_response, &reply, arena),
               path, &reply.stat);
    }
    zk_arena_destroy(arena);
    if (visitor != NULL)
        zk_console_leave(console, visitor);
}
