/* watch_commands.c -- sets and removes watches, switches the display of events, and runs sync. */
#include <stdlib.h>
#include <string.h>
#include <apr_strings.h>

#include "base/value.h"
#include "client/path.h"
#include "client/requests.h"
#include "zkcli/commands.h"
#include "zkcli/print.h"
#include "zkcli/tools.h"
#include "wire/code.h"
#include "wire/opcode.h"

int zk_cli_run_add_watch(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *mode = zk_arguments_value(arguments, "m");
    int32_t number = ZK_ADD_WATCH_RECURSIVE;
    const char *path;

    if (mode != NULL && zk_value_same_word(mode, "PERSISTENT"))
        number = ZK_ADD_WATCH_PERSISTENT;
    else if (mode != NULL && !zk_value_same_word(mode, "PERSISTENT_RECURSIVE"))
        return zk_cli_usage(shell, "addWatch");
    path = arguments->words[0];
    if (!zk_cli_path_is_valid(shell, path, false))
        return ZK_CLI_FAILED;
    return zk_cli_finish(
        shell, zk_client_add_watch(shell->client, zk_str(path), number, shell->arena), path);
}

int zk_cli_run_remove_watches(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    static const struct {
        const char *option;
        int32_t type;
    } types[] = {{"c", ZK_WATCHER_CHILDREN},
                 {"d", ZK_WATCHER_DATA},
                 {"p", ZK_WATCHER_PERSISTENT},
                 {"r", ZK_WATCHER_PERSISTENT_RECURSIVE},
                 {"a", ZK_WATCHER_ANY}};
    int32_t type = ZK_WATCHER_ANY;
    const char *path;
    int i;

    path = arguments->words[0];
    for (i = (int)(sizeof(types) / sizeof(types[0])) - 1; i >= 0; i--)
        if (zk_arguments_has(arguments, types[i].option))
            type = types[i].type;
    return zk_cli_finish(shell,
                         zk_client_remove_watches(shell->client, zk_str(path), type,
                                                  zk_arguments_has(arguments, "l"), shell->arena),
                         path);
}

int zk_cli_run_print_watches(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    if (arguments->count == 0)
        zk_buffer_printf(&shell->out, "%s%s\n", shell->options.is_quiet ? "" : "printwatches is ",
                         shell->print_watches ? "on" : "off");
    else
        shell->print_watches = strcmp(arguments->words[0], "on") == 0;
    zk_cli_tell_if_closed(shell);
    return ZK_CLI_OK;
}

int zk_cli_run_sync(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *path;
    int32_t code;

    path = arguments->words[0];
    code = zk_client_sync(shell->client, zk_str(path), shell->arena);
    if (shell->options.is_quiet)
        return zk_cli_finish(shell, code, path);
    if (zk_dialect_has(shell->dialect, ZK_DIALECT_SYNC_RETURNED))
        zk_buffer_printf(&shell->out, "Sync returned %d\n", (int)code);
    else if (code == ZK_CODE_OK)
        zk_buffer_printf(&shell->out, "Sync is OK\n");
    else
        zk_buffer_printf(&shell->out, "Sync has failed. rc=%d\n", (int)code);
    return ZK_CLI_OK;
}
