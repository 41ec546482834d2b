/* znodes.c -- reads znodes for the console: their children in pages, and value, stat and ACL of one.
 *
 * Requests go through the client session of the browser, so that ACLs apply to it.  Children are sorted by name, at
 * most 500 in an answer, each with its number of children and bytes.  `after` is the last name of the page before: so
 * no name is missing or repeated if children are created and deleted meanwhile. */
#include "console/console_internal.h"

#include <inttypes.h>
#include <string.h>

#include "auth/subtree_rules.h"
#include "base/value.h"
#include "wire/opcode.h"

enum { PAGE = 200, PAGE_MAX = 500 };

/* ---- for all files that read or change znodes ---- */

void zk_console_answer_json(zk_http_exchange_t *exchange, zk_buffer_t *out)
{
    zk_http_add_header(exchange, "Cache-Control", "no-store");
    zk_http_begin(exchange, 200, "application/json", (int64_t)zk_buffer_size(out));
    zk_http_write_buffer(exchange, out);
    zk_http_end(exchange);
    zk_buffer_free(out);
}

void zk_console_refuse_code(zk_http_exchange_t *exchange, zk_code_t code, const char *path)
{
    const char *text = zk_code_text(code);

    switch (code) {
    case ZK_CODE_NO_NODE:
        zk_http_refuse(exchange, 404, "there is no znode %s", path);
        break;
    case ZK_CODE_NO_AUTH:
        zk_http_refuse(exchange, 403,
                       "the ACL of %s does not allow this, or a subtree rule does not; log in as somebody whom "
                       "they name, with the right password",
                       path);
        break;
    case ZK_CODE_AUTH_FAILED:
    case ZK_CODE_SESSION_CLOSED_REQUIRE_SASL_AUTH:
        zk_http_refuse(exchange, 401, "this server does not accept the login any more; log in again");
        break;
    case ZK_CODE_BAD_VERSION:
        zk_http_refuse(exchange, 409, "%s was changed by somebody else meanwhile", path);
        break;
    case ZK_CODE_NODE_EXISTS:
        zk_http_refuse(exchange, 409, "%s exists already", path);
        break;
    case ZK_CODE_NOT_EMPTY:
        zk_http_refuse(exchange, 409, "%s has children; delete them first", path);
        break;
    case ZK_CODE_NO_CHILDREN_FOR_EPHEMERALS:
        zk_http_refuse(exchange, 409, "an ephemeral znode has no children");
        break;
    case ZK_CODE_QUOTA_EXCEEDED:
        zk_http_refuse(exchange, 403, "a quota above %s does not allow this, or the tree is at its memory limit", path);
        break;
    case ZK_CODE_BAD_ARGUMENTS:
        zk_http_refuse(exchange, 400,
                       "%s cannot be changed like this: it belongs to the server, or its name has "
                       "characters that znodes cannot have",
                       path);
        break;
    case ZK_CODE_INVALID_ACL:
        zk_http_refuse(exchange, 400,
                       "the ACL has a scheme that this server does not know, or an id that does not fit its scheme: "
                       "world:anyone, ip:ADDRESS[/BITS], digest:USER:HASH, sasl:USER, x509:SUBJECT, auth:");
        break;
    case ZK_CODE_NOT_READ_ONLY:
        zk_http_refuse(exchange, 503, "this server has no quorum, so it only reads now");
        break;
    case ZK_CODE_CONNECTION_LOSS:
        zk_http_refuse(exchange, 503,
                       "this server does not answer clients now; look at the overview, or use the "
                       "console of another server");
        break;
    default:
        zk_http_refuse(exchange, 500, "%s: %s (%d)", path, text != NULL ? text : "unknown error",
                       (int)code);
    }
}

const char *zk_console_path(zk_http_exchange_t *exchange)
{
    const char *path = zk_http_query(exchange, "path", 0);
    const char *at = path;

    while (at != NULL && *at == '/') {
        size_t size = strcspn(at + 1, "/");

        if (size == 0 || (size == 1 && at[1] == '.') ||
            (size == 2 && strncmp(at + 1, "..", 2) == 0))
            break;
        at += size + 1;
    }
    if (path != NULL && (strcmp(path, "/") == 0 || (*path == '/' && *at == '\0')))
        return path;
    if (path == NULL)
        zk_http_refuse(exchange, 400, "the query needs path=/...");
    else
        zk_http_refuse(exchange, 400, "a path begins with a slash, and has no name that is empty, '.' or '..'");
    return NULL;
}

void zk_console_write_stat(zk_json_writer_t *json, const zk_stat_t *stat)
{
    zk_json_open_object(json, "stat");
    zk_json_hex(json, "czxid", stat->czxid);
    zk_json_hex(json, "mzxid", stat->mzxid);
    zk_json_hex(json, "pzxid", stat->pzxid);
    zk_json_integer(json, "ctime", stat->ctime);
    zk_json_integer(json, "mtime", stat->mtime);
    zk_json_integer(json, "version", stat->version);
    zk_json_integer(json, "cversion", stat->cversion);
    zk_json_integer(json, "aversion", stat->aversion);
    zk_json_hex(json, "ephemeralOwner", stat->ephemeral_owner);
    zk_json_integer(json, "dataLength", stat->data_length);
    zk_json_integer(json, "numChildren", stat->num_children);
    zk_json_close(json);
}

/* A request to read something of one znode, and the answer to it. */
typedef struct znode_reading {
    zk_console_t *console;
    zk_console_session_t *session;
    zk_http_exchange_t *exchange;
    const char *path;
    zk_json_writer_t json;
    zk_arena_t *arena;
} znode_reading_t;

/* Answer EXCHANGE with an object that has the path and the members that WRITE writes. */
static void answer_about(zk_console_t *console, zk_http_exchange_t *exchange,
                         zk_code_t (*write)(znode_reading_t *reading))
{
    znode_reading_t reading = {.console = console, .exchange = exchange, .path = zk_console_path(exchange)};
    zk_console_visitor_t *visitor =
        reading.path != NULL ? zk_console_enter(console, exchange) : NULL;
    zk_buffer_t out = ZK_BUFFER_INIT;
    zk_code_t code;

    if (visitor == NULL)
        return;
    reading.session = zk_console_session_of(visitor);
    reading.arena = zk_arena_create();
    zk_json_begin(&reading.json, &out);
    zk_json_open_object(&reading.json, NULL);
    zk_json_text(&reading.json, "path", reading.path);
    code = write(&reading);
    if (code == ZK_CODE_OK) {
        zk_json_close(&reading.json);
        zk_console_answer_json(exchange, &out);
    } else {
        zk_buffer_free(&out);
        zk_console_refuse_code(exchange, code, reading.path);
    }
    zk_arena_destroy(reading.arena);
    zk_console_leave(console, visitor);
}

/* ---- children ---- */

/* PARENT/NAME, in ARENA. */
static zk_str_t join(const char *parent, zk_str_t name, zk_arena_t *arena)
{
    size_t size = strcmp(parent, "/") == 0 ? 0 : strlen(parent);
    char *path = zk_arena_alloc(arena, size + 1 + zk_str_size(name));

    memcpy(path, parent, size);
    path[size] = '/';
    memcpy(path + size + 1, name.data, zk_str_size(name));
    return zk_str_n(path, size + 1 + zk_str_size(name));
}

/* Write the COUNT children NAMES with what `exists` tells of them: nulls for those that the session may not read.
 * Those deleted meanwhile are left out. */
static zk_code_t write_page(znode_reading_t *reading, const zk_str_t *names, int32_t count)
{
    zk_json_writer_t *json = &reading->json;
    zk_arena_t *arena = reading->arena;
    zk_str_t *paths = zk_arena_calloc(arena, (size_t)count + 1, sizeof(*paths));
    zk_code_t *codes = zk_arena_calloc(arena, (size_t)count + 1, sizeof(*codes));
    zk_stat_t *stats = zk_arena_calloc(arena, (size_t)count + 1, sizeof(*stats));
    zk_code_t code;

    for (int32_t i = 0; i < count; i++)
        paths[i] = join(reading->path, names[i], arena);
    code = zk_console_session_exists(reading->session, paths, count, codes, stats, arena);
    for (int32_t i = 0; i < count && code == ZK_CODE_OK; i++) {
        if (codes[i] == ZK_CODE_NO_NODE)
            continue;
        zk_json_open_object(json, NULL);
        zk_json_string(json, "name", names[i]);
        if (codes[i] == ZK_CODE_OK) {
            zk_json_integer(json, "children", stats[i].num_children);
            zk_json_integer(json, "bytes", stats[i].data_length);
            zk_json_bool(json, "ephemeral", stats[i].ephemeral_owner != 0);
        } else {
            zk_json_null(json, "children");
            zk_json_null(json, "bytes");
            zk_json_null(json, "ephemeral");
        }
        zk_json_close(json);
    }
    return code;
}

/* Fill CHOSEN from the server's pages, of which a search reads all.  *TOTAL is the number of children. */
static zk_code_t read_names(znode_reading_t *reading, zk_console_names_t *chosen, int32_t *total)
{
    bool searches = chosen->word != NULL;
    zk_children_page_request_t request = {zk_str(reading->path), false, searches ? ZK_STR_NULL : chosen->after, 0};
    zk_children_page_response_t page = {.left = 1};
    zk_arena_t *arena = zk_arena_create();
    zk_buffer_t last = ZK_BUFFER_INIT;
    zk_code_t code = ZK_CODE_OK;

    while (page.left > 0 && (searches || chosen->count < chosen->count_max)) {
        request.count_max = searches ? 0 : chosen->count_max - chosen->count;
        zk_arena_reset(arena);
        code = zk_console_session_call(reading->session, ZK_OP_CHILDREN_PAGE, &zk_record_children_page_request,
                                       &request, &zk_record_children_page_response, &page, arena);
        if (code != ZK_CODE_OK)
            break;
        zk_console_choose_names(chosen, &page.children, reading->arena);
        if (page.children.count > 0) {
            request.after = page.children.items[page.children.count - 1];
            zk_buffer_clear(&last);
            zk_buffer_append(&last, request.after.data, zk_str_size(request.after));
            request.after.data = (const char *)zk_buffer_bytes(&last);
        }
    }
    *total = page.stat.num_children;
    if (!searches) {
        chosen->found = *total;
        chosen->from = *total - page.left > chosen->count ? *total - page.left - chosen->count : 0;
    }
    zk_buffer_free(&last);
    zk_arena_destroy(arena);
    return code;
}

static zk_code_t write_children(znode_reading_t *reading)
{
    const char *limit = zk_http_query(reading->exchange, "limit", 0);
    const char *after = zk_http_query(reading->exchange, "after", 0);
    const char *word = zk_http_query(reading->exchange, "search", 0);
    zk_str_t items[PAGE_MAX];
    zk_console_names_t chosen = {.word = word != NULL && *word != '\0' ? word : NULL,
                                 .after = after != NULL ? zk_str(after) : ZK_STR_NULL,
                                 .items = items};
    zk_json_writer_t *json = &reading->json;
    int64_t page = PAGE;
    zk_code_t code;
    int32_t total;

    if (limit != NULL && !zk_value_parse_int(limit, &page, 1, PAGE_MAX))
        page = PAGE_MAX;
    chosen.count_max = (int32_t)page;
    code = read_names(reading, &chosen, &total);
    if (code != ZK_CODE_OK)
        return code;
    zk_json_integer(json, "total", total);
    zk_json_integer(json, "found", chosen.found);
    zk_json_integer(json, "from", chosen.from);
    zk_json_open_array(json, "children");
    code = write_page(reading, items, chosen.count);
    zk_json_close(json);
    zk_json_bool(json, "more", chosen.from + chosen.count < chosen.found);
    return code;
}

void zk_console_answer_children(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    (void)body;
    answer_about(console, exchange, write_children);
}

/* ---- one znode ---- */

typedef struct rule_question {
    zk_console_question_t question;
    zk_buffer_t lines;
    char path[];
} rule_question_t;

static bool read_rule(zk_console_question_t *question, const zk_admin_facts_t *facts)
{
    rule_question_t *asked = (rule_question_t *)question;
    const zk_subtree_rules_t *rules = zk_replica_subtree_rules(facts->replica);

    if (rules != nullptr)
        zk_subtree_rules_describe(rules, zk_str(asked->path), &asked->lines);
    return false;
}

static void clear_rule(zk_console_question_t *question)
{
    zk_buffer_free(&((rule_question_t *)question)->lines);
}

/* The lines of the subtree rule that covers the znode; nothing if there is none. */
static void write_rule(znode_reading_t *reading)
{
    size_t size = strlen(reading->path) + 1;
    rule_question_t *asked = zk_calloc(1, sizeof(*asked) + size);

    asked->question.read = read_rule;
    asked->question.clear = clear_rule;
    memcpy(asked->path, reading->path, size);
    if (zk_console_ask(reading->console, &asked->question) && zk_buffer_size(&asked->lines) > 0)
        zk_json_string(&reading->json, "rule", zk_buffer_str(&asked->lines));
    zk_console_release(&asked->question);
}

/* The ACL and the subtree rule, if their own entries let the session read it; with the stat if HAS_STAT. */
static zk_code_t write_acl(znode_reading_t *reading, bool has_stat)
{
    const zk_get_acl_request_t request = {zk_str(reading->path)};
    zk_get_acl_response_t reply;
    zk_code_t code = zk_console_session_call(reading->session, ZK_OP_GET_ACL, &zk_record_get_acl_request, &request,
                                             &zk_record_get_acl_response, &reply, reading->arena);

    if (code != ZK_CODE_OK) {
        zk_json_null(&reading->json, "acl");
        return code;
    }
    zk_console_write_acl(&reading->json, "acl", &reply.acl, false);
    write_rule(reading);
    if (has_stat)
        zk_console_write_stat(&reading->json, &reply.stat);
    return code;
}

static zk_code_t write_only_acl(znode_reading_t *reading)
{
    return write_acl(reading, true);
}

/* A stat does not tell a container or a time to live from a persistent znode; only the tree does. */
typedef struct owner_question {
    zk_console_question_t question;
    int64_t czxid;
    bool is_found;
    zk_znode_kind_t kind;
    int64_t ttl_ms;
    char path[];
} owner_question_t;

static bool read_owner(zk_console_question_t *question, const zk_admin_facts_t *facts)
{
    owner_question_t *asked = (owner_question_t *)question;
    const zk_znode_t *znode = zk_tree_find(zk_replica_tree(facts->replica), zk_str(asked->path));
    zk_stat_persisted_t stat;

    if (znode == NULL)
        return false;
    zk_znode_stat_persisted(znode, &stat);
    asked->is_found = stat.czxid == asked->czxid;
    asked->kind = zk_znode_kind(znode, &asked->ttl_ms);
    return false;
}

/* The kind of the znode that has STAT; null if it is gone meanwhile. */
static void write_kind(znode_reading_t *reading, const zk_stat_t *stat)
{
    static const char *const names[] = {[ZK_ZNODE_PERSISTENT] = "persistent",
                                        [ZK_ZNODE_EPHEMERAL] = "ephemeral",
                                        [ZK_ZNODE_CONTAINER] = "container",
                                        [ZK_ZNODE_TTL] = "ttl"};
    size_t size = strlen(reading->path) + 1;
    owner_question_t *asked = zk_calloc(1, sizeof(*asked) + size);
    const char *name = NULL;
    int64_t ttl_ms = 0;

    asked->question.read = read_owner;
    asked->czxid = stat->czxid;
    memcpy(asked->path, reading->path, size);
    if (zk_console_ask(reading->console, &asked->question) && asked->is_found) {
        name = names[asked->kind];
        ttl_ms = asked->ttl_ms;
    }
    zk_console_release(&asked->question);
    zk_json_text(&reading->json, "kind", name);
    if (ttl_ms > 0)
        zk_json_integer(&reading->json, "ttl_ms", ttl_ms);
}

static zk_code_t write_znode(znode_reading_t *reading)
{
    const zk_get_data_request_t request = {zk_str(reading->path), false};
    zk_get_data_response_t reply;
    zk_code_t code =
        zk_console_session_call(reading->session, ZK_OP_GET_DATA, &zk_record_get_data_request,
                                &request, &zk_record_get_data_response, &reply, reading->arena);

    if (code != ZK_CODE_OK)
        return code;
    zk_json_base64(&reading->json, "data", reply.data);
    zk_console_write_stat(&reading->json, &reply.stat);
    write_kind(reading, &reply.stat);
    (void)write_acl(reading, false);
    return ZK_CODE_OK;
}

void zk_console_answer_znode(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    (void)body;
    answer_about(console, exchange, zk_http_query(exchange, "acl", 0) != NULL ? write_only_acl : write_znode);
}
