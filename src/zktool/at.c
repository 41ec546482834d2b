/* at.c -- zktool get, ls and export: what a znode or a subtree was at a moment, from snapshots and
 * logs.
 *
 * Output is that of zkcli's commands of the same names, so that `zkcli import` takes an export. */
#include "zktool/at.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <apr_strings.h>

#include "base/moment.h"
#include "base/plat.h"
#include "zktool/history_progress.h"
#include "zktool/history_text.h"
#include "zktool/text.h"

/* ---- a moment ---- */

/* Refuse a ZXID that HISTORY does not reach. */
static apr_status_t check_reach(const zk_past_t *past, const zk_history_t *history, int64_t zxid,
                                const char *text, apr_pool_t *pool, zk_note_t *note)
{
    if (past->zxid >= zxid || zk_history_time_after(history, zxid, pool) >= 0)
        return APR_SUCCESS;
    return zk_note(note, ZK_E_NOT_FOUND, "zxid %s has not happened: the last one is 0x%" PRIx64,
                   text, (uint64_t)past->zxid);
}

apr_status_t zk_tool_open_past(zk_past_t **past, const zk_history_t *history, const char *option,
                               const char *text, const char *path, apr_pool_t *pool,
                               zk_note_t *note)
{
    int64_t zxid = INT64_MAX;
    zk_moment_t moment;
    apr_status_t rv = APR_SUCCESS;

    if (text != NULL && strcmp(text, "now") != 0)
        rv = zk_tool_find_moment(&zxid, history, option, text, pool, note);
    if (rv == APR_SUCCESS) {
        rv = zk_past_open(past, history, zxid, zk_str(path), pool, note);
        if (rv != APR_SUCCESS)
            return zk_tool_add_rest(history, rv, pool, note);
    }
    if (rv != APR_SUCCESS || zxid == INT64_MAX || !zk_moment_read(&moment, text, 0) ||
        !moment.is_zxid)
        return rv;
    return check_reach(*past, history, zxid, text, pool, note);
}

/* ---- walking ---- */

static int compare_names(const void *left, const void *right)
{
    const zk_znode_t *const *a = left;
    const zk_znode_t *const *b = right;

    return zk_str_compare(zk_znode_name(*b), zk_znode_name(*a));
}

/* Append the children of ZNODE to STACK, the first name last. */
static void push_children(zk_buffer_t *stack, const zk_znode_t *znode)
{
    const zk_znode_t *child = zk_znode_first_child(znode);
    size_t count = 0;

    for (; child != NULL; child = zk_znode_next_sibling(child), count++)
        zk_buffer_append(stack, &child, sizeof(const zk_znode_t *));
    if (count > 1)
        qsort(stack->data + stack->length - count * sizeof(const zk_znode_t *), count,
              sizeof(const zk_znode_t *), compare_names);
}

void zk_tool_visit(const zk_znode_t *top,
                   bool (*visit)(void *baton, const zk_znode_t *znode, zk_str_t path), void *baton)
{
    zk_buffer_t stack = ZK_BUFFER_INIT;
    zk_buffer_t path = ZK_BUFFER_INIT;

    zk_buffer_append(&stack, &top, sizeof(const zk_znode_t *));
    while (stack.length > 0) {
        const zk_znode_t *znode;

        stack.length -= sizeof(znode);
        memcpy(&znode, stack.data + stack.length, sizeof(znode));
        zk_buffer_clear(&path);
        zk_znode_path(znode, &path);
        if (visit(baton, znode, zk_str_n((const char *)path.data, path.length)))
            push_children(&stack, znode);
    }
    zk_buffer_free(&path);
    zk_buffer_free(&stack);
}

/* ---- output ---- */

static void put_json_stat(FILE *to, const zk_znode_t *znode)
{
    zk_stat_t stat;

    zk_znode_stat(znode, &stat);
    fprintf(to,
            "\"stat\":{\"czxid\":\"0x%" PRIx64 "\",\"mzxid\":\"0x%" PRIx64 "\",\"ctime\":%" PRId64
            ",\"mtime\":%" PRId64 ",\"version\":%" PRId32 ",\"cversion\":%" PRId32
            ",\"aversion\":%" PRId32 ",\"ephemeralOwner\":\"0x%" PRIx64 "\",\"dataLength\":%" PRId32
            ",\"numChildren\":%" PRId32 ",\"pzxid\":\"0x%" PRIx64 "\"}",
            (uint64_t)stat.czxid, (uint64_t)stat.mzxid, stat.ctime, stat.mtime, stat.version,
            stat.cversion, stat.aversion, (uint64_t)stat.ephemeral_owner, stat.data_length,
            stat.num_children, (uint64_t)stat.pzxid);
}

static void put_json_path(FILE *to, zk_str_t path)
{
    fputs("{\"path\":\"", to);
    zk_tool_put_json(to, path);
    fputs("\",", to);
}

static void get(FILE *to, const zk_past_t *past, const zk_znode_t *znode, bool as_json)
{
    zk_str_t data = zk_znode_data(znode);

    if (as_json) {
        put_json_path(to, past->top);
        zk_tool_put_json_data(to, "data", data);
        fputs(",\"acl\":", to);
        zk_tool_put_json_acl(to, &zk_znode_acl(znode)->acl);
        putc(',', to);
        put_json_stat(to, znode);
        putc('}', to);
    } else if (zk_str_is_null(data)) {
        fputs("null", to);
    } else if (to == stdout && plat_output_takes_escapes(false)) {
        zk_tool_put_text(to, data); /* control characters could change the terminal */
    } else {
        fwrite(data.data, 1, zk_str_size(data), to);
    }
    putc('\n', to);
}

typedef struct listing {
    FILE *to;
    const zk_znode_t *top;
    bool as_json;
    int64_t count;
} listing_t;

static bool list_child(void *baton, const zk_znode_t *znode, zk_str_t path)
{
    listing_t *listing = baton;

    (void)path;
    if (znode == listing->top)
        return true;
    fputs(listing->count++ > 0 ? (listing->as_json ? "," : ", ") : "", listing->to);
    if (listing->as_json) {
        putc('"', listing->to);
        zk_tool_put_json(listing->to, zk_znode_name(znode));
        putc('"', listing->to);
    } else {
        zk_tool_put_text(listing->to, zk_znode_name(znode));
    }
    return false;
}

static void list(FILE *to, const zk_past_t *past, const zk_znode_t *znode, bool as_json)
{
    listing_t listing = {to, znode, as_json, 0};

    if (as_json) {
        put_json_path(to, past->top);
        fputs("\"children\":", to);
    }
    putc('[', to);
    zk_tool_visit(znode, list_child, &listing);
    putc(']', to);
    if (as_json) {
        putc(',', to);
        put_json_stat(to, znode);
        putc('}', to);
    }
    putc('\n', to);
}

static bool list_path(void *baton, const zk_znode_t *znode, zk_str_t path)
{
    (void)znode;
    zk_tool_put_text(baton, path);
    putc('\n', (FILE *)baton);
    return true;
}

static bool list_path_json(void *baton, const zk_znode_t *znode, zk_str_t path)
{
    listing_t *listing = baton;

    fputs(znode == listing->top ? "\"" : ",\"", listing->to);
    zk_tool_put_json(listing->to, path);
    putc('"', listing->to);
    return true;
}

static void list_paths_json(FILE *to, const zk_past_t *past, const zk_znode_t *znode)
{
    listing_t listing = {to, znode, true, 0};

    put_json_path(to, past->top);
    fputs("\"paths\":[", to);
    zk_tool_visit(znode, list_path_json, &listing);
    fputs("]}\n", to);
}

/* A line as zkcli's export writes it, with the kind and the counter as they are stored. */
static bool export_znode(void *baton, const zk_znode_t *znode, zk_str_t path)
{
    int64_t owner = zk_znode_owner(znode);
    listing_t *listing = baton;
    zk_stat_persisted_t stat;
    int64_t ttl_ms = 0;
    FILE *to = listing->to;

    if (zk_str_equal_c(path, "/zookeeper") && zk_str_equal_c(zk_znode_name(listing->top), ""))
        return false; /* znodes of the server itself */
    zk_znode_stat_persisted(znode, &stat);
    put_json_path(to, path);
    fprintf(to, "\"kind\":\"%s\",", zk_tool_kind_name(owner));
    if (owner != 0 && zk_owner_kind(owner, false, &ttl_ms) == ZK_ZNODE_TTL)
        fprintf(to, "\"ttlMs\":%" PRId64 ",", ttl_ms);
    if (owner != 0 && zk_owner_kind(owner, false, NULL) == ZK_ZNODE_EPHEMERAL)
        fprintf(to, "\"owner\":\"0x%" PRIx64 "\",", (uint64_t)owner);
    zk_tool_put_json_data(to, "data", zk_znode_data(znode));
    fputs(",\"acl\":", to);
    zk_tool_put_json_acl(to, &zk_znode_acl(znode)->acl);
    if (stat.cversion > 0)
        fprintf(to, ",\"nextSequence\":%" PRId32, stat.cversion);
    fputs("}\n", to);
    listing->count++;
    return true;
}

static void export(FILE *to, const zk_past_t *past, const zk_znode_t *znode)
{
    listing_t listing = {to, znode, true, 0};

    fputs("{\"format\":\"paddock-export\",\"version\":1,\"root\":\"", to);
    zk_tool_put_json(to, past->top);
    fputs("\"}\n", to);
    zk_tool_visit(znode, export_znode, &listing);
    fprintf(to, "{\"end\":true,\"znodes\":%" PRId64 "}\n", listing.count);
}

/* ---- the commands ---- */

typedef struct at_words {
    const char *name;
    const char *at;
    bool as_json;
    bool recurse;
} at_words_t;

static void print(FILE *to, const at_words_t *words, const zk_past_t *past, const zk_znode_t *znode)
{
    if (strcmp(words->name, "get") == 0)
        get(to, past, znode, words->as_json);
    else if (strcmp(words->name, "export") == 0)
        export(to, past, znode);
    else if (words->recurse && words->as_json)
        list_paths_json(to, past, znode);
    else if (words->recurse)
        zk_tool_visit(znode, list_path, to);
    else
        list(to, past, znode, words->as_json);
}

static int run(const zk_tool_t *tool, const at_words_t *words, const zk_arguments_t *arguments)
{
    const char *path = arguments->words[0];
    zk_tool_progress_t progress = {.err = NULL};
    const zk_znode_t *znode;
    zk_history_t *history;
    zk_note_t note = {""};
    zk_past_t *past;
    apr_status_t rv = zk_tool_take_path(&path, tool->pool, &note);

    if (rv == APR_SUCCESS)
        rv = zk_tool_open_history(&history, arguments->words + 1, arguments->count - 1, tool->pool, &note);
    if (rv == APR_SUCCESS) {
        zk_tool_progress_begin(&progress, tool, history);
        rv = zk_tool_open_past(&past, history, "--at", words->at, path, tool->pool, &note);
        zk_tool_progress_clear(&progress);
    }
    if (rv != APR_SUCCESS)
        return zk_tool_fail(tool, words->name, rv, &note);
    znode = zk_tree_find(past->tree, zk_str(path));
    if (znode == NULL) {
        fprintf(tool->err,
                "%s: there was no znode '%s' at zxid 0x%" PRIx64
                "; 'zktool history %s' says when there was\n",
                words->name, path, (uint64_t)past->zxid, path);
        return ZK_TOOL_FAILED;
    }
    print(tool->out, words, past, znode);
    return ZK_TOOL_OK;
}

int zk_tool_print_at(zk_tool_t *tool, const zk_arguments_t *arguments)
{
    const at_words_t words = {.name = arguments->syntax->name,
                              .at = zk_arguments_value(arguments, "--at"),
                              .as_json = zk_arguments_has(arguments, "--json"),
                              .recurse = zk_arguments_has(arguments, "-R")};

    return run(tool, &words, arguments);
}
