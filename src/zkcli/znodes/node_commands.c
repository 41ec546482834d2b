/* node_commands.c -- runs create, delete, get, set, stat and the commands that count znodes. */
#include <string.h>
#include <apr_strings.h>

#include "base/value.h"
#include "cli/print.h"
#include "client/pages.h"
#include "client/path.h"
#include "client/requests.h"
#include "tree/path.h"
#include "zkcli/commands.h"
#include "zkcli/history/past.h"
#include "zkcli/print.h"
#include "zkcli/tools.h"
#include "zkcli/znodes/value.h"
#include "wire/acl.h"
#include "wire/code.h"
#include "wire/opcode.h"

#define TTL_MS_MAX INT64_C(1099511627775)

/* Bytes of requests besides path, data and ACL; those of an entry of an ACL besides scheme and id. */
enum { CREATE_BYTES = 24, SET_BYTES = 20, ACL_ENTRY_BYTES = 12 };

/* ---- create, delete ---- */

/* Check the modes of create and determine flags and TTL.  Returns an error message, or NULL. */
static const char *take_create_mode(const zk_arguments_t *arguments, int32_t *flags,
                                    int64_t *ttl_ms)
{
    const char *ttl = zk_arguments_value(arguments, "t");
    bool is_ephemeral = zk_arguments_has(arguments, "e");
    bool is_sequential = zk_arguments_has(arguments, "s");
    bool is_container = zk_arguments_has(arguments, "c");

    *ttl_ms = 0;
    if (is_container && (is_ephemeral || is_sequential))
        return "-c cannot be combined with -s or -e. Containers cannot be ephemeral or sequential.";
    if (ttl != NULL && !zk_value_parse_int(ttl, ttl_ms, INT64_MIN, INT64_MAX))
        return "-t argument must be a long value";
    if (ttl != NULL && is_ephemeral)
        return "TTLs cannot be used with Ephemeral znodes";
    if (ttl != NULL && is_container)
        return "TTLs cannot be used with Container znodes";
    if (ttl != NULL && (*ttl_ms <= 0 || *ttl_ms > TTL_MS_MAX))
        return "ttl must be positive and cannot be larger than: 1099511627775";
    if (is_container)
        *flags = ZK_CREATE_CONTAINER;
    else if (ttl != NULL)
        *flags = is_sequential ? ZK_CREATE_TTL_SEQUENTIAL : ZK_CREATE_TTL;
    else if (is_ephemeral)
        *flags = is_sequential ? ZK_CREATE_EPHEMERAL_SEQUENTIAL : ZK_CREATE_EPHEMERAL;
    else
        *flags = is_sequential ? ZK_CREATE_PERSISTENT_SEQUENTIAL : ZK_CREATE_PERSISTENT;
    return NULL;
}

/* Report that REQUEST has failed with CODE at the znode WHERE. */
static int report_create(zk_shell_t *shell, const zk_arguments_t *arguments, const zk_create_ttl_request_t *request,
                         int32_t code, const char *where)
{
    size_t bytes = CREATE_BYTES + zk_str_size(request->path) + zk_str_size(request->data);

    if (code == ZK_CODE_EPHEMERAL_ON_LOCAL_SESSION)
        zk_cli_complain(shell, "Unable to create ephemeral node on a local session");
    if (code == ZK_CODE_INVALID_ACL) {
        zk_cli_print_code(&shell->err, code, where);
        zk_buffer_append(&shell->err, "\n", 1);
    }
    zk_cli_finish(shell, code, where);
    if (code == ZK_CODE_NO_NODE && !zk_arguments_has(arguments, "p"))
        zk_cli_hint_parent(shell, where);
    if (code == ZK_CODE_UNIMPLEMENTED && request->ttl > 0)
        zk_cli_complain(shell, "(server key extendedTypesEnabled=true is needed for TTL nodes)");
    for (int32_t i = 0; i < request->acl.count; i++)
        bytes += ACL_ENTRY_BYTES + zk_str_size(request->acl.items[i].id.scheme) +
                 zk_str_size(request->acl.items[i].id.id);
    zk_cli_hint_size(shell, code, bytes);
    return ZK_CLI_FAILED;
}

static int32_t send_create(zk_shell_t *shell, const zk_create_ttl_request_t *request, zk_str_t *created)
{
    return zk_client_create_node(shell->client, request->path, request->data, request->acl, request->flags,
                                 request->ttl, created, shell->arena);
}

/* Send REQUEST, whose path a NUL follows.  With -p, missing parents get its ACL: with an open one, everybody could
 * delete the znode. */
static int create(zk_shell_t *shell, const zk_arguments_t *arguments, const zk_create_ttl_request_t *request)
{
    const char *path = request->path.data;
    zk_str_t created = ZK_STR_NULL;
    int32_t code = send_create(shell, request, &created);

    if (code == ZK_CODE_NO_NODE && zk_arguments_has(arguments, "p")) {
        const char *parent = path;

        if ((zk_acl_perms(&request->acl) & ZK_PERM_CREATE) == 0)
            return zk_cli_refuse(shell, "-p gives missing parents the same ACL, and this one lets nobody create a "
                                        "child: add the permission c, or create the parent first");
        if (strrchr(path, '/') != path)
            code = zk_cli_create_with_parents(shell, zk_path_above(request->path), ZK_STR_NULL, &request->acl,
                                              &parent);
        if (code != ZK_CODE_OK && code != ZK_CODE_NODE_EXISTS && parent != path)
            return zk_cli_finish(shell, code, parent);
        code = send_create(shell, request, &created);
    }
    if (code != ZK_CODE_OK)
        return report_create(shell, arguments, request, code, path);
    if (shell->options.is_quiet)
        zk_buffer_printf(&shell->out, "%.*s\n", (int)created.length, created.data);
    else
        zk_buffer_printf(&shell->err, "Created %.*s\n", (int)created.length, created.data);
    return ZK_CLI_OK;
}

int zk_cli_run_create(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    zk_create_ttl_request_t request = {.acl = zk_client_acl_open()};
    bool has_file = zk_arguments_has(arguments, "file");
    int acl_at = has_file ? 1 : 2;
    const char *sentence;

    if (has_file && (arguments->count > 2 || (arguments->count == 2 && strchr(arguments->words[1], ':') == NULL)))
        return zk_cli_refuse(shell, "--file stands for the data: create --file file path [acl]");
    sentence = take_create_mode(arguments, &request.flags, &request.ttl);
    if (sentence != NULL)
        return zk_cli_refuse(shell, sentence);
    if ((arguments->count > acl_at && !zk_cli_take_acl(shell, &request.acl, arguments->words[acl_at])) ||
        !zk_cli_path_is_valid(shell, arguments->words[0], zk_arguments_has(arguments, "s")))
        return ZK_CLI_FAILED;
    if (request.acl.count == 0) {
        zk_cli_complain(shell, "KeeperErrorCode = InvalidACL");
        return zk_cli_finish(shell, ZK_CODE_INVALID_ACL, "null");
    }
    request.path = zk_str(arguments->words[0]);
    if (!zk_cli_take_value(shell, arguments, false, &request.data))
        return ZK_CLI_FAILED;
    return create(shell, arguments, &request);
}

int zk_cli_run_delete(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *path;
    int32_t version;

    path = arguments->words[0];
    if (arguments->count > 1)
        zk_cli_deprecate(shell,
                         "'delete path [version]' has been deprecated. Please use 'delete [-v "
                         "version] path' instead.");
    if (!zk_cli_take_version(shell, arguments, 1, &version) ||
        !zk_cli_path_is_valid(shell, path, false))
        return ZK_CLI_FAILED;
    return zk_cli_finish(
        shell, zk_client_delete(shell->client, zk_str(path), version, shell->arena), path);
}

/* ---- data ---- */

/* Does a line end follow the data of get?  With -q it would change the value; it stays where people read, and where
 * more output may follow. */
static bool ends_line(const zk_shell_t *shell, const zk_arguments_t *arguments)
{
    return !shell->options.is_quiet || shell->output.out_is_terminal || shell->options.command.count == 0 ||
           zk_arguments_has(arguments, "s");
}

/* Print DATA of PATH as the options say; STAT may be NULL. */
static int print_data(zk_shell_t *shell, const zk_arguments_t *arguments, const char *path,
                      zk_str_t data, const zk_stat_t *stat)
{
    bool as_hex = zk_arguments_has(arguments, "x");
    bool as_bytes = zk_arguments_has(arguments, "b");

    if (zk_arguments_has(arguments, "json")) {
        zk_json_writer_t json;

        if (as_hex)
            return zk_cli_refuse(shell, "-x and --json exclude each other");
        zk_cli_begin_json(&json, &shell->out, zk_str(path));
        zk_cli_json_data(&json, "data", data, as_bytes);
        zk_cli_end_json(&json, stat);
        return ZK_CLI_OK;
    }
    if (zk_str_is_null(data))
        data = zk_str(shell->options.is_quiet ? "" : "null");
    if (as_hex) {
        zk_cli_print_hex(&shell->out, data);
    } else if (as_bytes) {
        zk_cli_print_base64(&shell->out, data);
    } else {
        zk_buffer_append(&shell->out, data.data, zk_str_size(data));
        if (ends_line(shell, arguments))
            zk_buffer_append(&shell->out, "\n", 1);
    }
    if (stat != NULL)
        zk_cli_print_stat_of_era(shell, arguments, stat);
    return ZK_CLI_OK;
}

/* `get --at`: the stat of that time is not known. */
static int get_past(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *path = arguments->words[0];
    zk_str_t data = ZK_STR_NULL;
    int exit_code;

    if (!zk_cli_path_is_valid(shell, path, false))
        return ZK_CLI_FAILED;
    exit_code = zk_cli_find_past(shell, path, zk_arguments_value(arguments, "at"), &data);
    return exit_code != ZK_CLI_OK ? exit_code : print_data(shell, arguments, path, data, NULL);
}

int zk_cli_run_get(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *path;
    zk_stat_t stat;
    zk_str_t data;
    int32_t code;
    bool watch;

    if (zk_arguments_has(arguments, "at"))
        return get_past(shell, arguments);
    path = arguments->words[0];
    watch =
        zk_cli_take_watch(shell, arguments,
                          "'get path [watch]' has been deprecated. Please use 'get [-s] [-w] path' "
                          "instead.");
    if (!zk_cli_path_is_valid(shell, path, false))
        return ZK_CLI_FAILED;
    code = zk_client_get_data(shell->client, zk_str(path), watch, &data, &stat, shell->arena);
    if (code != ZK_CODE_OK)
        return zk_cli_finish(shell, code, path);
    return print_data(shell, arguments, path, data, &stat);
}

int zk_cli_run_set(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    bool has_file = zk_arguments_has(arguments, "file");
    const char *path, *where;
    zk_str_t data;
    zk_stat_t stat;
    int32_t version;
    int32_t code;

    if (arguments->count < (has_file ? 1 : 2))
        return zk_cli_usage(shell, "set");
    if (has_file && arguments->count > 1)
        return zk_cli_refuse(shell, "--file stands for the data: set --file file path");
    if (zk_arguments_has(arguments, "p") && (arguments->count > 2 || zk_arguments_has(arguments, "v")))
        return zk_cli_refuse(shell, "-p takes one value, and no version: set -p path data");
    if (arguments->count > 2)
        zk_cli_note_old_form(shell);
    path = arguments->words[0];
    if (!zk_cli_take_version(shell, arguments, 2, &version) || !zk_cli_path_is_valid(shell, path, false) ||
        !zk_cli_take_value(shell, arguments, zk_arguments_has(arguments, "b"), &data))
        return ZK_CLI_FAILED;
    code = zk_client_set_data(shell->client, zk_str(path), data, version, &stat, shell->arena);
    while (code == ZK_CODE_NO_NODE && zk_arguments_has(arguments, "p") && path[1] != '\0') {
        code = zk_cli_create_with_parents(shell, zk_str(path), data, NULL, &where);
        if (code == ZK_CODE_OK && zk_client_exists(shell->client, zk_str(path), false, &stat, shell->arena) != code)
            return ZK_CLI_OK; /* created, but there is no stat to print */
        if (code != ZK_CODE_NODE_EXISTS)
            break;
        code = zk_client_set_data(shell->client, zk_str(path), data, version, &stat, shell->arena);
    }
    if (code == ZK_CODE_OK) {
        zk_cli_print_stat_of_era(shell, arguments, &stat);
        return ZK_CLI_OK;
    }
    zk_cli_finish(shell, code, path);
    zk_cli_hint_size(shell, code, SET_BYTES + strlen(path) + zk_str_size(data));
    return ZK_CLI_FAILED;
}

int zk_cli_run_stat(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *path;
    zk_stat_t stat;
    int32_t code;
    bool watch;

    path = arguments->words[0];
    watch = zk_cli_take_watch(
        shell, arguments,
        "'stat path [watch]' has been deprecated. Please use 'stat [-w] path' instead.");
    if (!zk_cli_path_is_valid(shell, path, false))
        return ZK_CLI_FAILED;
    code = zk_client_exists(shell->client, zk_str(path), watch, &stat, shell->arena);
    if (code == ZK_CODE_OK && zk_arguments_has(arguments, "json")) {
        zk_json_writer_t json;

        zk_cli_begin_json(&json, &shell->out, zk_str(path));
        zk_cli_end_json(&json, &stat);
    } else if (code == ZK_CODE_OK) {
        zk_cli_print_stat(&shell->out, &stat);
    }
    return zk_cli_finish(shell, code, path);
}

/* ---- children ---- */

/* Print NAMES in order: as upstream's list, or with -q one a line. */
static void print_names(zk_shell_t *shell, zk_str_vector_t *names)
{
    if (!shell->options.is_quiet) {
        zk_cli_print_list(&shell->out, names);
        return;
    }
    zk_client_sort_names(names);
    for (int32_t i = 0; i < names->count; i++)
        zk_cli_print_line(shell, names->items[i]);
}

int zk_cli_run_get_all_children_number(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *path;
    int32_t count;
    int32_t code;

    path = arguments->words[0];
    code = zk_client_count_descendants(shell->client, zk_str(path), &count, shell->arena);
    if (code == ZK_CODE_OK)
        zk_buffer_printf(&shell->out, "%d\n", (int)count);
    return zk_cli_finish(shell, code, path);
}

int zk_cli_run_get_ephemerals(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *prefix = arguments->count > 0 ? arguments->words[0] : "/";
    zk_str_vector_t paths;
    int32_t code;

    code = zk_client_get_ephemerals(shell->client, zk_str(prefix), &paths, shell->arena);
    if (code == ZK_CODE_OK)
        print_names(shell, &paths);
    return zk_cli_finish(shell, code, prefix);
}
