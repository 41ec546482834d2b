/* commands.c -- finds the commands of zkcli in their table, parses their words, and prints their usage.
 *
 * The table is in command_table.c; the commands themselves are in X_commands.c, by subject. */
#include "zkcli/commands.h"

#include <string.h>

#include "base/value.h"
#include "cli/help.h"
#include "cli/nearest.h"

const zk_cli_command_t *zk_cli_find_command(const char *name)
{
    for (const zk_cli_command_t *command = zk_cli_commands; command->run != NULL; command++)
        if (strcmp(command->syntax.name, name) == 0)
            return command;
    return NULL;
}

const char *zk_cli_guess_command(const char *name)
{
    static const char *const foreign[][2] = {
        {"bye", "quit"},     {"cat", "get"},      {"rm", "delete"},    {"del", "delete"},
        {"mkdir", "create"}, {"touch", "create"}, {"dir", "ls"},       {"list", "ls"},
        {"put", "set"},      {"exists", "stat"},  {"rmdir", "delete"},
    };
    zk_nearest_t nearest = {.typed = name};

    for (size_t i = 0; i < sizeof(foreign) / sizeof(foreign[0]); i++)
        if (zk_value_same_word(foreign[i][0], name))
            return foreign[i][1];
    for (const zk_cli_command_t *command = zk_cli_commands; command->run != NULL; command++)
        zk_nearest_offer(&nearest, command->syntax.name);
    return nearest.name;
}

const zk_cli_command_t *zk_cli_parse_command(zk_arguments_t *arguments, const zk_command_words_t *words,
                                             apr_pool_t *pool, zk_note_t *note)
{
    const zk_cli_command_t *command = words->count > 0 ? zk_cli_find_command(words->items[0]) : NULL;

    if (command != NULL)
        zk_arguments_parse(arguments, &command->syntax, words->count - 1, words->items + 1, pool, note);
    return command;
}

bool zk_cli_is_ours(const zk_cli_command_t *command, const zk_arguments_t *arguments)
{
    return (command->traits & ZK_CLI_IS_OURS) != 0 || (command->run == zk_cli_run_history && arguments->count > 0) ||
           (command->run == zk_cli_run_get_acl && zk_arguments_has(arguments, "R"));
}

bool zk_cli_is_extension(const zk_cli_command_t *command, const zk_arguments_t *arguments)
{
    if (command->run == zk_cli_run_create || command->run == zk_cli_run_set)
        return zk_arguments_has(arguments, "p") || zk_arguments_has(arguments, "file");
    if (command->run == zk_cli_run_set_acl)
        return zk_arguments_has(arguments, "add") || zk_arguments_has(arguments, "remove");
    return zk_cli_is_ours(command, arguments) || zk_arguments_has(arguments, "json") ||
           zk_arguments_has(arguments, "at");
}

bool zk_cli_is_bare(const zk_command_words_t *words, apr_pool_t *scratch)
{
    zk_arguments_t arguments;
    const zk_cli_command_t *command = zk_cli_parse_command(&arguments, words, scratch, NULL);

    return command != NULL && (zk_cli_is_ours(command, &arguments) || zk_arguments_has(&arguments, "json") ||
                               zk_arguments_has(&arguments, "at"));
}

/* ---- usage ---- */

/* Print the name of COMMAND and the line at FORM; returns the next line, or NULL. */
static const char *print_form(zk_buffer_t *out, const char *indent, const zk_cli_command_t *command, const char *form)
{
    size_t length = strcspn(form, "\n");

    zk_buffer_printf(out, "%s%s %.*s\n", indent, command->syntax.name, (int)length, form);
    return form[length] != '\0' ? form + length + 1 : NULL;
}

void zk_cli_print_usage(zk_buffer_t *out)
{
    zk_buffer_printf(out, "ZooKeeper -server host:port -client-configuration properties-file cmd args\n");
    for (const zk_cli_command_t *command = zk_cli_commands; command->run != NULL; command++)
        if ((command->traits & ZK_CLI_IS_OURS) == 0)
            print_form(out, "\t", command, command->syntax.usage);
}

void zk_cli_print_extras(zk_buffer_t *out, apr_pool_t *scratch)
{
    zk_buffer_printf(out, "Beyond ZooKeeper's own zkCli:\n");
    for (const zk_cli_command_t *command = zk_cli_commands; command->run != NULL; command++) {
        const char *form = command->syntax.usage;

        if ((command->traits & ZK_CLI_IS_OURS) == 0)
            form = strchr(form, '\n') != NULL ? strchr(form, '\n') + 1 : NULL;
        while (form != NULL)
            form = print_form(out, "\t", command, form);
    }
    zk_buffer_printf(out, "Options before the command:\n");
    zk_help_write_options(out, zk_cli_program.syntax, scratch);
}

void zk_cli_print_command_usage(zk_buffer_t *out, const zk_cli_command_t *command, apr_pool_t *scratch)
{
    print_form(out, "", command, command->syntax.usage);
    if ((command->traits & ZK_CLI_IS_OURS) != 0)
        zk_help_write_options(out, &command->syntax, scratch);
    else if (command->upstream_options != NULL)
        zk_buffer_printf(out, "%s\n", command->upstream_options);
}
