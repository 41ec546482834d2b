/* undelete.c -- zktool undelete: finds the most recent deletion of a subtree, and creates its znodes again. */
#include "zktool/history/restore_subtree.h"

#include <inttypes.h>
#include <string.h>

#include <apr_strings.h>

#include "base/file.h"
#include "base/host.h"
#include "config/config.h"
#include "history/deletion.h"
#include "zktool/configured.h"
#include "zktool/history/history_files.h"
#include "zktool/history/history_progress.h"
#include "zktool/history/history_text.h"
#include "zktool/history/history_writers.h"
#include "zktool/text.h"

enum { DELETERS_SHOWN_MAX = 5 };

/* The client address of the server that the file PATH configures; NULL if it is unknown. */
static const char *find_server(const char *path, bool wants_tls, apr_pool_t *pool)
{
    const zk_member_t *self;
    const zk_config_t *server;
    zk_tool_config_t config;
    zk_note_t ignored = {""};
    const char *host;
    bool is_secure;
    int32_t port;

    if (path == NULL || !zk_file_is_regular(path, pool) ||
        zk_tool_read_config(&config, path, pool, &ignored) != APR_SUCCESS)
        return NULL;
    server = config.server;
    self = server->servers != NULL ? zk_server_list_find(server->servers, server->server_id) : NULL;
    is_secure = server->secure_client_port > 0 && (wants_tls || server->client_port <= 0);
    host = is_secure ? server->secure_client_address : server->client_address;
    port = is_secure ? server->secure_client_port : server->client_port;
    if ((host == NULL || zk_host_is_wildcard(host)) && self != NULL) /* its certificate has this name */
        host = self->addresses[0].host;
    if (host == NULL || zk_host_is_wildcard(host))
        host = "localhost";
    host = zk_host_plain(host, pool);
    return port > 0 ? zk_host_with_port(host, port, pool) : NULL;
}

static void print_deletes(FILE *to, const char *title, const zk_delete_run_t *run)
{
    fprintf(to, "%s: %" PRId64 " znode%s, from %s (zxid 0x%" PRIx64 ") to %s (zxid 0x%" PRIx64 ")\n", title, run->count,
            run->count == 1 ? "" : "s", zk_cli_time(run->first_ms, ZK_TIME_SECONDS).text, (uint64_t)run->first_zxid,
            zk_cli_time(run->last_ms, ZK_TIME_SECONDS).text, (uint64_t)run->last_zxid);
}

static void print_deleters(const zk_tool_t *tool, const zk_history_t *history, const apr_array_header_t *runs)
{
    zk_tool_writers_t writers = {.count = 0};
    zk_buffer_t text = ZK_BUFFER_INIT;
    zk_note_t note = {""};

    if (zk_tool_read_writers(&writers, history, tool->pool, &note) != APR_SUCCESS)
        fprintf(tool->err, "warning: %s\n", note.text);
    for (int i = 0; i < runs->nelts && i < DELETERS_SHOWN_MAX; i++) {
        const zk_delete_run_t *run = &APR_ARRAY_IDX(runs, i, zk_delete_run_t);
        const zk_writer_t writer = zk_tool_find_writer(&writers, run->session_id, run->last_zxid);

        zk_buffer_printf(&text, "  %" PRId64 " by session 0x%" PRIx64, run->count, (uint64_t)run->session_id);
        if (writer.identity.length > 0) {
            zk_buffer_printf(&text, " of ");
            zk_cli_print_text(&text, writer.identity);
        }
        zk_buffer_printf(&text, " from ");
        zk_cli_print_text(&text, writer.address.length > 0 ? writer.address : zk_str("an address not recorded here"));
        zk_buffer_printf(&text, "\n");
    }
    if (runs->nelts > DELETERS_SHOWN_MAX)
        zk_buffer_printf(&text, "  the others by %d more sessions\n", runs->nelts - DELETERS_SHOWN_MAX);
    zk_cli_put_buffer(tool->out, &text);
}

static void describe(const zk_tool_t *tool, const zk_history_t *history, const zk_deletion_t *deletion,
                     const char *path)
{
    print_deletes(tool->out, "Deleted", &deletion->whole);
    print_deleters(tool, history, deletion->runs);
    if (deletion->earlier.count > 0)
        print_deletes(tool->out, "Earlier deletes, which stay", &deletion->earlier);
    if (deletion->later.count > 0) {
        print_deletes(tool->out, "Later deletes, which stay", &deletion->later);
        fputs("  'zktool history' lists them. To undo one, pass its path to this command.\n", tool->out);
    }
    fprintf(tool->out, "To search for an earlier deletion, repeat this command with --until 0x%" PRIx64 ".\n",
            (uint64_t)deletion->whole.first_zxid - 1);
    if (deletion->top_czxid > 0)
        fprintf(tool->out, "'%s' was created at %s. If it was deleted before that, use --until 0x%" PRIx64 ".\n", path,
                zk_cli_time(deletion->top_ctime_ms, ZK_TIME_SECONDS).text, (uint64_t)deletion->top_czxid);
    fflush(tool->out);
    if (deletion->may_begin_earlier)
        fprintf(tool->err, "warning: the files lack the minute before this deletion, so it may have begun earlier%s\n",
                zk_tool_describe_rest(history, tool->pool));
}

int zk_tool_undelete(zk_tool_t *tool, const zk_arguments_t *arguments)
{
    const char *until = zk_arguments_value(arguments, "--until");
    zk_tool_subtree_t words;
    zk_tool_progress_t progress;
    zk_deletion_t deletion = {.runs = NULL};
    zk_history_t *history;
    zk_past_t *past = NULL;
    zk_note_t note = {""};
    int64_t zxid = INT64_MAX;
    int code = zk_tool_read_subtree(&words, tool, arguments, arguments->words[0]);
    apr_status_t rv;

    if (code != ZK_TOOL_OK)
        return code;
    rv = zk_tool_open_changes(&history, tool, arguments->words + 1, arguments->count - 1, &note);
    if (rv == APR_SUCCESS && until != NULL)
        rv = zk_tool_find_moment(&zxid, history, "--until", until, tool->pool, &note);
    if (rv != APR_SUCCESS)
        return zk_tool_fail(tool, "undelete", rv, &note);
    if (words.into == NULL)
        words.into = find_server(arguments->count > 1 ? arguments->words[1] : zk_tool_find_config(tool->pool),
                                 zk_connect_options_demand_tls(&words.connection), tool->pool);
    if (words.into == NULL)
        return zk_tool_refuse(tool, arguments, "pass --into HOST:PORT, or a zoo.cfg that has a client port");
    zk_tool_progress_begin(&progress, tool, history);
    rv = zk_deletion_find(&deletion, history, zk_str(words.path), zxid, tool->pool, &note);
    if (rv == APR_SUCCESS)
        rv = zk_deletion_undo(&past, history, &deletion, zk_str(words.path), tool->pool, &note);
    zk_tool_progress_clear(&progress);
    if (rv != APR_SUCCESS)
        return zk_tool_fail(tool, "undelete", zk_tool_add_rest(history, rv, tool->pool, &note), &note);
    describe(tool, history, &deletion, words.path);
    words.if_kept = apr_psprintf(tool->pool, "to overwrite them, use 'zktool restore-subtree --at 0x%"
                                 APR_UINT64_T_HEX_FMT "'", (apr_uint64_t)deletion.whole.first_zxid - 1);
    return zk_tool_put_back(tool, &words, past);
}
