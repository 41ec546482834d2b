/* tools.c -- has functions that the commands share: errors, arguments, walking a tree. */
#include "zkcli/tools.h"

#include <string.h>
#include <apr_strings.h>
#include <apr_tables.h>

#include "base/value.h"
#include "client/path.h"
#include "client/requests.h"
#include "tree/path.h"
#include "zkcli/commands.h"
#include "zkcli/print.h"
#include "wire/acl.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/opcode.h"

/* ---- messages ---- */

size_t zk_cli_request_bytes_max(const zk_shell_t *shell)
{
    int32_t bytes = shell->connector.properties.frame_bytes_max;

    return (size_t)(bytes > 0 ? bytes : ZK_CLI_REQUEST_BYTES_USUAL);
}

zk_batch_t zk_cli_batch(zk_shell_t *shell)
{
    return (zk_batch_t){.pipeline.channel = zk_client_channel(shell->client),
                        .chroot = zk_client_chroot(shell->client),
                        .bytes_max = zk_cli_request_bytes_max(shell),
                        .requests_max = 1};
}

int zk_cli_usage(zk_shell_t *shell, const char *name)
{
    zk_cli_print_command_usage(&shell->err, zk_cli_find_command(name), shell->scratch);
    return zk_cli_fail(shell, ZK_CLI_USAGE);
}

int zk_cli_complain(zk_shell_t *shell, const char *sentence)
{
    zk_buffer_printf(&shell->err, "%s\n", sentence);
    return ZK_CLI_FAILED;
}

int zk_cli_refuse(zk_shell_t *shell, const char *sentence)
{
    zk_cli_complain(shell, sentence);
    return zk_cli_fail(shell, ZK_CLI_USAGE);
}

zk_buffer_t *zk_cli_remarks(zk_shell_t *shell)
{
    return shell->options.is_quiet ? &shell->err : &shell->out;
}

void zk_cli_hint(zk_shell_t *shell, const char *sentence)
{
    if (zk_dialect_has(shell->dialect, ZK_DIALECT_DEPRECATION))
        zk_buffer_printf(&shell->err, "hint: %s\n", sentence);
}

/* A znode was not found: check whether the chroot itself is missing. */
static bool is_chroot_missing(zk_shell_t *shell)
{
    zk_stat_t stat;

    return *zk_client_chroot(shell->client) != '\0' &&
           zk_client_exists(shell->client, zk_str("/"), false, &stat, shell->arena) ==
               ZK_CODE_NO_NODE;
}

void zk_cli_hint_parent(zk_shell_t *shell, const char *path)
{
    const char *slash = strrchr(path, '/');

    if (slash != NULL && slash != path && !is_chroot_missing(shell))
        zk_cli_hint(shell, apr_psprintf(shell->scratch, "create its parent %.*s first, or use -p",
                                        (int)(slash - path), path));
}

void zk_cli_hint_size(zk_shell_t *shell, int32_t code, size_t bytes)
{
    if (code == ZK_CODE_CONNECTION_LOSS && bytes > ZK_CLI_REQUEST_BYTES_USUAL)
        zk_cli_hint(shell, apr_psprintf(shell->scratch,
                                        "a server takes no request of more than jute.maxbuffer, by "
                                        "default %d bytes; this one had %" APR_SIZE_T_FMT,
                                        ZK_CLI_REQUEST_BYTES_USUAL, bytes));
}

/* Say so if CODE may come from an answer that was too long for this client or for the server. */
static void hint_long_answer(zk_shell_t *shell, int32_t code)
{
    int32_t bytes = code == ZK_CODE_CONNECTION_LOSS && shell->client != NULL
                        ? zk_client_last_failure(shell->client)->refused_bytes
                        : 0;

    if (bytes > 0)
        zk_cli_hint(shell, apr_psprintf(shell->scratch,
                                        "the answer is too long; allow it with "
                                        "CLIENT_JVMFLAGS=-Djute.maxbuffer=%d",
                                        (int)bytes));
    if (code == ZK_CODE_MARSHALLING_ERROR)
        zk_cli_hint(shell, "the server rejects a list over 512 MiB or a sixteenth of its memory; getAllChildrenNumber "
                           "counts the children, and zktool ls lists them");
}

int zk_cli_finish(zk_shell_t *shell, int32_t code, const char *path)
{
    if (code == ZK_CODE_OK)
        return ZK_CLI_OK;
    zk_cli_print_error(&shell->err, code, path, shell->dialect);
    zk_buffer_append(&shell->err, "\n", 1);
    hint_long_answer(shell, code);
    if (code == ZK_CODE_QUOTA_EXCEEDED)
        zk_cli_hint(shell, "the cause is a quota (see listquota) or the tree's memory limit (see 'zkserver health')");
    if (code == ZK_CODE_NO_NODE && is_chroot_missing(shell))
        zk_cli_hint(shell,
                    apr_psprintf(shell->scratch,
                                 "the chroot %s does not exist; connect without it and create it",
                                 zk_client_chroot(shell->client)));
    return zk_cli_fail_by_code(shell, code);
}

bool zk_cli_path_is_valid(zk_shell_t *shell, const char *path, bool is_sequential)
{
    zk_note_t note;

    if (zk_client_path_check(zk_str(path), is_sequential, &note))
        return true;
    if (zk_dialect_has(shell->dialect, ZK_DIALECT_COMMAND_FAILED))
        zk_buffer_printf(&shell->err, "Command failed: java.lang.IllegalArgumentException: ");
    zk_cli_refuse(shell, note.text);
    return false;
}

const char *zk_cli_input_holds(const zk_shell_t *shell)
{
    const char *auth_file = shell->options.connection.auth_file;

    if (shell->options.command.count == 0)
        return "the commands";
    return auth_file != NULL && strcmp(auth_file, "-") == 0 ? "the login of --auth" : NULL;
}

bool zk_cli_take_acl(zk_shell_t *shell, zk_acl_vector_t *acl, const char *text)
{
    if (zk_cli_parse_acl(acl, text, &shell->err, shell->arena) || !shell->options.is_quiet)
        return true;
    zk_cli_refuse(shell, "the ACL is not valid; nothing was sent");
    return false;
}

bool zk_cli_take_number(zk_shell_t *shell, const zk_arguments_t *arguments, const char *name, int64_t min, int64_t max,
                        int64_t *value, const char *mistake)
{
    const char *text = zk_arguments_value(arguments, name);

    if (text == NULL || zk_value_parse_int(text, value, min, max))
        return true;
    zk_cli_refuse(shell, mistake);
    return false;
}

bool zk_cli_take_version(zk_shell_t *shell, const zk_arguments_t *arguments, int word,
                         int32_t *version)
{
    int64_t number = -1;

    if (!zk_cli_take_number(shell, arguments, "v", INT32_MIN, INT32_MAX, &number, "-v must be an int value"))
        return false;
    if (!zk_arguments_has(arguments, "v") && arguments->count > word &&
        !zk_value_parse_int(arguments->words[word], &number, INT32_MIN, INT32_MAX))
        number = -1;
    *version = (int32_t)number;
    return true;
}

bool zk_cli_take_watch(zk_shell_t *shell, const zk_arguments_t *arguments,
                       const char *deprecation)
{
    if (arguments->count > 1) {
        zk_cli_deprecate(shell, deprecation);
        return true;
    }
    return zk_arguments_has(arguments, "w");
}

void zk_cli_note_old_form(zk_shell_t *shell)
{
    if (!shell->is_terminal || shell->old_form_noted ||
        !zk_dialect_has(shell->dialect, ZK_DIALECT_DEPRECATION))
        return;
    shell->old_form_noted = true;
    zk_cli_complain(shell, "note: ZooKeeper 3.4 syntax accepted; start with -compat 3.4 to see "
                           "output as 3.4 printed it");
    zk_shell_flush(shell);
}

void zk_cli_deprecate(zk_shell_t *shell, const char *sentence)
{
    zk_cli_note_old_form(shell);
    if (zk_dialect_has(shell->dialect, ZK_DIALECT_DEPRECATION))
        zk_cli_complain(shell, sentence);
    zk_shell_flush(shell); /* before the results */
}

void zk_cli_print_stat_of_era(zk_shell_t *shell, const zk_arguments_t *arguments,
                              const zk_stat_t *stat)
{
    if (zk_arguments_has(arguments, "s") ||
        (zk_dialect_has(shell->dialect, ZK_DIALECT_STAT_ALWAYS) && !shell->options.is_quiet))
        zk_cli_print_stat(&shell->out, stat);
}

void zk_cli_print_stat_if_asked(zk_shell_t *shell, const zk_arguments_t *arguments,
                                const zk_stat_t *stat)
{
    if (zk_arguments_has(arguments, "s"))
        zk_cli_print_stat(&shell->out, stat);
}

/* ---- requests ---- */

bool zk_cli_is_connected(const zk_shell_t *shell)
{
    zk_client_state_t state = zk_client_state(shell->client);

    return state == ZK_CLIENT_CONNECTED || state == ZK_CLIENT_CONNECTED_READ_ONLY;
}

/* Climbs until a parent exists, and then descends.  A server checks the right to create before it looks whether the
 * znode exists, so creating from the top would be refused wherever the root is protected.  A parent's ACL is read anew
 * each time, because another client may have created that parent.  The climb only reads, because a create that fails
 * is a transaction too. */
int32_t zk_cli_create_with_parents(zk_shell_t *shell, zk_str_t path, zk_str_t data, const zk_acl_vector_t *given,
                                   const char **where)
{
    int32_t end = path.length, code;

    for (;;) {
        zk_acl_vector_t acl = given != NULL ? *given : (zk_acl_vector_t){0, NULL};
        zk_str_t znode = {path.data, end}, parent = zk_path_above(znode);

        if (given == NULL)
            code = zk_client_get_acl(shell->client, parent, &acl, NULL, shell->arena);
        else if ((code = zk_client_exists(shell->client, parent, false, NULL, shell->arena)) == ZK_CODE_NO_AUTH)
            code = ZK_CODE_OK; /* it exists, but may not be read */
        if (code == ZK_CODE_NO_AUTH || (given == NULL && code == ZK_CODE_OK && zk_acl_is_masked(&acl))) {
            zk_buffer_printf(&shell->err, "cannot copy the ACL of %.*s, which the server hides without the permission "
                             "a; use create with an ACL\n", (int)parent.length, parent.data);
            code = ZK_CODE_NO_AUTH;
        }
        if (code == ZK_CODE_OK)
            code = zk_client_create_node(shell->client, znode, end == path.length ? data : ZK_STR_NULL, acl,
                                         ZK_CREATE_PERSISTENT, 0, NULL, shell->arena);
        if (code == ZK_CODE_NO_NODE && parent.length > 1)
            end = parent.length;
        else if (end < path.length && (code == ZK_CODE_OK || code == ZK_CODE_NODE_EXISTS))
            end += 1 + (int32_t)strcspn(path.data + end + 1, "/");
        else
            break;
    }
    *where = apr_pstrmemdup(shell->scratch, path.data, (size_t)end);
    return code;
}

void zk_cli_print_line(zk_shell_t *shell, zk_str_t text)
{
    enum { PIECE_BYTES = 64 * 1024 };

    zk_buffer_append(&shell->out, text.data, zk_str_size(text));
    zk_buffer_append(&shell->out, "\n", 1);
    if (zk_buffer_size(&shell->out) > PIECE_BYTES)
        zk_shell_flush(shell);
}
