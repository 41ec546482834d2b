/* program.c -- runs zkcli: a command of its arguments, or lines, and ends with the exit code.
 *
 * The program ends in one of two ways.  A command on the command line does not close its session,
 * as in upstream: scripts rely on seeing an ephemeral znode for a moment.  Otherwise the session is
 * closed, by `quit` or at the end of input. */
#include "zkcli/program.h"

#include <stdlib.h>

#include "base/log.h"
#include "base/plat.h"
#include "base/plat_exit.h"
#include "base/version.h"
#include "client/requests.h"
#include "zkcli/commands.h"
#include "zkcli/shell/plain_input.h"
#include "zkcli/shell/shell.h"
#include "zkcli/shell/terminal.h"

enum { FIRST_PROMPT_WAIT_MS = 1000 };

static void greet(zk_shell_t *shell)
{
    if (!shell->options.is_quiet)
        zk_buffer_printf(&shell->out, "Welcome to ZooKeeper!\n%s",
                         shell->is_terminal ? "JLine support is enabled\n" : "");
    zk_shell_flush(shell);
    if (shell->is_terminal)
        zk_client_wait_connected(shell->client, FIRST_PROMPT_WAIT_MS);
}

/* Was output lost that another program may need?  Upstream's commands ignore that their reader has
 * gone. */
static bool has_lost_output(const zk_shell_t *shell)
{
    return shell->output.has_failed &&
           (!shell->output.has_no_reader || shell->options.is_quiet ||
            zk_cli_is_bare(&shell->options.command, shell->pool));
}

/* Report that output was lost.  Returns the exit code. */
static int tell_lost_output(zk_shell_t *shell)
{
    if (!shell->output.has_no_reader) /* no message if the reader has closed the pipe */
        zk_buffer_printf(&shell->err, "not all of the result could be written\n");
    zk_buffer_clear(&shell->out);
    zk_shell_flush(shell);
    return ZK_CLI_FAILED;
}

/* Run lines without an editor until quit or the end of input; returns only if no thread could be
 * started. */
static int run_plain_lines(zk_shell_t *shell)
{
    if (!zk_plain_input_run(shell))
        return ZK_CLI_FAILED;
    shell->is_input_over = !shell->is_quitting;
    zk_client_close(shell->client);
    zk_shell_flush(shell);
    if (has_lost_output(shell))
        shell->exit_code = tell_lost_output(shell);
    /* The reader thread may be blocked in a read that cannot be ended, so the process ends without
     * it; and no code here may use standard input, whose lock it holds.  Both outputs have been
     * flushed. */
    plat_exit_now(shell->exit_code);
}

/* Run lines until quit or the end of input; returns the exit code. */
static int run_lines(zk_shell_t *shell)
{
    greet(shell);
    if (!shell->is_terminal || !zk_terminal_open(shell))
        return run_plain_lines(shell);
    zk_terminal_run(shell);
    zk_client_close(shell->client);
    return shell->exit_code;
}

/* ---- start and end ---- */

static int run_words(zk_shell_t *shell)
{
    const zk_cli_command_t *command = zk_cli_find_command(shell->options.command.items[0]);
    int exit_code = zk_shell_run(shell, &shell->options.command);

    if (shell->is_quitting || (command != NULL && (command->traits & ZK_CLI_ENDS_SESSION) != 0))
        zk_client_close(shell->client);
    return exit_code;
}

static int run_connected(zk_shell_t *shell)
{
    if (shell->options.wait_for_connection &&
        !zk_client_wait_connected(shell->client, shell->options.timeout_ms)) {
        zk_buffer_printf(&shell->err, "KeeperErrorCode = ConnectionLoss\n");
        return zk_cli_fail_unconnected(shell);
    }
    apr_pool_create(&shell->scratch, shell->pool);
    return shell->options.command.count > 0 ? run_words(shell) : run_lines(shell);
}

static void destroy_shell(zk_shell_t *shell)
{
    int i;

    if (shell->client != NULL)
        zk_client_destroy(shell->client);
    for (i = 0; i < ZK_CLI_HISTORY_LINES; i++)
        zk_free(shell->history[i]);
    zk_arena_destroy(shell->arena);
    zk_buffer_free(&shell->out);
    zk_buffer_free(&shell->err);
    zk_cli_output_free(shell);
}

/* At a terminal the log also shows the connected server. */
static zk_log_level_t choose_log_level(const zk_shell_t *shell)
{
    if (shell->options.has_log_level)
        return shell->options.log_level;
    return shell->is_terminal && !shell->options.is_quiet ? ZK_LOG_INFO : ZK_LOG_WARN;
}

static void clear_for_log(void *baton)
{
    zk_cli_end_progress(baton);
}

/* Print the help that the program's or the command's --help asks for; false if there is neither. */
static bool answer_help(zk_shell_t *shell)
{
    const zk_syntax_t *syntax = zk_cli_program.syntax;
    zk_arguments_t arguments = {0};
    const zk_cli_command_t *command = zk_cli_parse_command(&arguments, &shell->options.command, shell->pool, NULL);

    if (!shell->options.help && !arguments.wants_help)
        return false;
    zk_program_print_help(&zk_cli_program, command != NULL ? &command->syntax : syntax, stdout, shell->pool);
    return true;
}

static int connect_and_run(zk_shell_t *shell)
{
    const zk_cli_options_t *options = &shell->options;
    int exit_code;

    shell->dialect = options->dialect;
    shell->dialect_name = options->dialect_name;
    shell->is_terminal = options->command.count == 0 && plat_input_is_terminal();
    zk_log_setup(stderr, choose_log_level(shell), -1);
    zk_log_announce(clear_for_log, shell);
    shell->print_watches =
        options->is_quiet ? options->command.count == 0 : !zk_cli_is_bare(&options->command, shell->pool);
    if (shell->print_watches && !options->is_quiet)
        zk_buffer_printf(&shell->out, "Connecting to %s\n", options->connect);
    zk_shell_flush(shell);
    exit_code = zk_shell_connect(shell, options->connect) ? run_connected(shell) : ZK_CLI_FAILED;
    return zk_cli_take_exit_code(shell, exit_code);
}

static int run(zk_shell_t *shell, int argc, const char *const *argv)
{
    zk_note_t note = {""};
    bool is_understood;

    if (zk_program_describe(&zk_cli_program, argc, argv, stdout, shell->pool))
        return ZK_CLI_OK;
    is_understood = zk_cli_parse_options(&shell->options, argc, argv, &shell->err, shell->pool, &note);
    zk_cli_output_init(shell, shell->options.no_colour);
    if (is_understood && answer_help(shell))
        return ZK_CLI_OK;
    if (is_understood && shell->options.version) {
        zk_buffer_printf(&shell->out, "Paddock zkcli version %s\n", zk_version());
        return ZK_CLI_OK;
    }
    if (is_understood &&
        zk_connector_prepare(&shell->connector, &shell->options.connection, &shell->err, shell->pool, &note))
        return connect_and_run(shell);
    zk_buffer_printf(&shell->err, "%s\n", note.text);
    if (is_understood)
        zk_cli_name_variables(shell);
    return ZK_CLI_USAGE;
}

int zk_cli_main(int argc, const char *const *argv)
{
    static zk_shell_t shell;
    int exit_code;

    apr_pool_create(&shell.pool, NULL);
    apr_thread_mutex_create(&shell.client_lock, APR_THREAD_MUTEX_DEFAULT, shell.pool);
    shell.arena = zk_arena_create();
    shell.out = ZK_BUFFER_INIT;
    shell.err = ZK_BUFFER_INIT;
    exit_code = run(&shell, argc, argv);
    zk_shell_flush(&shell);
    if (has_lost_output(&shell))
        exit_code = tell_lost_output(&shell);
    if (shell.has_stray_thread)
        plat_exit_now(exit_code); /* it still uses memory that would be freed now */
    destroy_shell(&shell);
    apr_pool_destroy(shell.pool);
    return exit_code;
}
