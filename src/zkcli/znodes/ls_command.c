/* ls_command.c -- lists the children of a znode, or all below it: ls.
 *
 * Names are printed page by page.  A list that fails on the way ends its line without the closing bracket, so that it
 * cannot pass for a whole one. */
#include "cli/print.h"
#include "client/requests.h"
#include "wire/code.h"
#include "zkcli/commands.h"
#include "zkcli/print.h"
#include "zkcli/tools.h"
#include "zkcli/znodes/children.h"
#include "zkcli/znodes/walk.h"

/* ---- ls -R ---- */

static void print_path(zk_shell_t *shell, zk_str_t path, void *baton)
{
    (void)baton;
    zk_cli_print_line(shell, path);
}

static void add_path_json(zk_shell_t *shell, zk_str_t path, void *baton)
{
    (void)shell;
    zk_json_string(baton, NULL, path);
}

/* ls -R --json: prints only after the whole list is known. */
static int list_below_json(zk_shell_t *shell, const char *path, bool watch)
{
    zk_buffer_t paths = ZK_BUFFER_INIT;
    zk_json_writer_t json;
    int32_t code;

    zk_cli_begin_json(&json, &paths, zk_str(path));
    zk_json_open_array(&json, "paths");
    code = zk_cli_list_subtree(shell, path, watch, add_path_json, &json, &path);
    if (code == ZK_CODE_OK) {
        zk_json_close(&json);
        zk_cli_end_json(&json, NULL);
        zk_buffer_append(&shell->out, zk_buffer_bytes(&paths), zk_buffer_size(&paths));
    }
    zk_buffer_free(&paths);
    return zk_cli_finish(shell, code, path);
}

static int list_below(zk_shell_t *shell, const char *path, bool watch)
{
    int32_t code = zk_cli_list_subtree(shell, path, watch, print_path, NULL, &path);

    return zk_cli_finish(shell, code, path);
}

/* ---- the children ---- */

typedef struct ls_output {
    const char *path;
    bool is_json;
    zk_json_writer_t json;
    bool has_begun; /* a name is printed */
    bool is_whole;
    zk_stat_t stat; /* with the last page */
} ls_output_t;

static void begin_list(zk_shell_t *shell, ls_output_t *output)
{
    if (output->is_json) {
        zk_cli_begin_json(&output->json, &shell->out, zk_str(output->path));
        zk_json_open_array(&output->json, "children");
    } else if (!shell->options.is_quiet) {
        zk_buffer_append(&shell->out, "[", 1);
    }
}

static void print_page(zk_shell_t *shell, const zk_children_page_response_t *page, void *baton)
{
    ls_output_t *output = baton;

    shell->holds_events = true;
    output->is_whole = page->left == 0;
    output->stat = page->stat;
    for (int32_t i = 0; i < page->children.count; i++) {
        zk_str_t name = page->children.items[i];

        if (!output->has_begun)
            begin_list(shell, output);
        if (output->is_json) {
            zk_json_string(&output->json, NULL, name);
        } else if (shell->options.is_quiet) {
            zk_cli_print_line(shell, name);
        } else {
            zk_buffer_append(&shell->out, ", ", output->has_begun ? 2 : 0);
            zk_buffer_append(&shell->out, name.data, zk_str_size(name));
        }
        output->has_begun = true;
    }
    if (!output->is_whole)
        zk_shell_flush(shell);
}

static void end_list(zk_shell_t *shell, const zk_arguments_t *arguments, ls_output_t *output)
{
    if (!output->has_begun)
        begin_list(shell, output);
    if (output->is_json) {
        zk_json_close(&output->json);
        zk_cli_end_json(&output->json, &output->stat);
        return;
    }
    if (!shell->options.is_quiet)
        zk_buffer_append(&shell->out, "]\n", 2);
    zk_cli_print_stat_if_asked(shell, arguments, &output->stat);
}

static int list_by_pages(zk_shell_t *shell, const zk_arguments_t *arguments, const char *path, bool watch)
{
    ls_output_t output = {.path = path, .is_json = zk_arguments_has(arguments, "json")};
    int32_t code = zk_cli_list_children(shell, zk_str(path), ZK_STR_NULL, watch, print_page, &output);

    if (output.is_whole)
        end_list(shell, arguments, &output);
    else if (output.has_begun && (output.is_json || !shell->options.is_quiet))
        zk_buffer_append(&shell->out, "\n", 1);
    zk_shell_release_events(shell);
    return code == ZK_CODE_OK && !output.is_whole ? ZK_CLI_FAILED : zk_cli_finish(shell, code, path);
}

/* The order of 3.4 needs the whole list; one that the server does not send is printed by name. */
static int list_in_java_order(zk_shell_t *shell, const zk_arguments_t *arguments, const char *path, bool watch)
{
    zk_str_vector_t children;
    zk_stat_t stat;
    int32_t code = zk_client_get_children(shell->client, zk_str(path), watch, &children, &stat, shell->arena);

    if (code == ZK_CODE_MARSHALLING_ERROR)
        return list_by_pages(shell, arguments, path, watch);
    if (code != ZK_CODE_OK)
        return zk_cli_finish(shell, code, path);
    zk_cli_print_list_java(&shell->out, &children);
    zk_cli_print_stat_if_asked(shell, arguments, &stat);
    return ZK_CLI_OK;
}

int zk_cli_run_ls(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    bool is_json = zk_arguments_has(arguments, "json");
    const char *path;
    bool watch;

    if (zk_arguments_has(arguments, "?"))
        zk_buffer_printf(&shell->out, "usage: ls [options] path\n -?   help\n -R   recurse\n"
                                      " -s   stat\n -w   watch\n");
    watch = zk_cli_take_watch(
        shell, arguments,
        "'ls path [watch]' has been deprecated. Please use 'ls [-w] path' instead.");
    if (arguments->count < 1)
        return zk_cli_usage(shell, "ls");
    path = arguments->words[0];
    if (!zk_cli_path_is_valid(shell, path, false))
        return ZK_CLI_FAILED;
    if (zk_arguments_has(arguments, "R"))
        return is_json ? list_below_json(shell, path, watch) : list_below(shell, path, watch);
    if (zk_dialect_has(shell->dialect, ZK_DIALECT_JAVA_ORDER) && !shell->options.is_quiet && !is_json)
        return list_in_java_order(shell, arguments, path, watch);
    return list_by_pages(shell, arguments, path, watch);
}
