/* output.c -- writes the output of commands, through cli/output.h; colours; progress. */
#include "zkcli/output.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/plat.h"
#include "base/plat_terminal.h"
#include "cli/output.h"
#include "zkcli/shell/edit.h"
#include "zkcli/shell/shell.h"

enum { PROGRESS_AFTER_MS = 500, PROGRESS_EVERY_MS = 200, PROGRESS_BYTES_MAX = 200 };

typedef struct mark {
    size_t at;
    zk_cli_colour_t colour;
} mark_t;

/* ---- writing ---- */

static void note_failure(zk_shell_t *shell, FILE *file)
{
    if (file != stdout || shell->output.has_failed)
        return;
    shell->output.has_failed = true;
    shell->output.has_no_reader = errno == EPIPE;
}

static void write_bytes(zk_shell_t *shell, FILE *file, const void *bytes, size_t size)
{
    if (fwrite(bytes, 1, size, file) != size)
        note_failure(shell, file);
}

static void write_colour(zk_cli_colour_t colour)
{
    static const char *const sequences[ZK_CLI_COLOURS] = {"\x1b[0m",  "\x1b[2m",  "\x1b[31m",
                                                          "\x1b[32m", "\x1b[33m", "\x1b[34m"};

    zk_cli_send_control(stdout, sequences[colour]);
}

/* Write the output that waits for standard output, in pieces of one colour. */
static void write_coloured(zk_shell_t *shell)
{
    zk_buffer_t *marks = &shell->output.marks;
    const uint8_t *bytes = zk_buffer_bytes(&shell->out);
    size_t at = 0;

    while (zk_buffer_size(marks) >= sizeof(mark_t)) {
        mark_t mark;

        memcpy(&mark, zk_buffer_bytes(marks), sizeof(mark));
        zk_buffer_consume(marks, sizeof(mark));
        write_bytes(shell, stdout, bytes + at, mark.at - at);
        write_colour(mark.colour);
        at = mark.at;
    }
    write_bytes(shell, stdout, bytes + at, zk_buffer_size(&shell->out) - at);
}

static void write_out(zk_shell_t *shell, zk_buffer_t *buffer, FILE *file)
{
    if (zk_buffer_size(buffer) == 0)
        return;
    zk_cli_end_progress(shell);
    if (file == stdout)
        write_coloured(shell);
    else
        write_bytes(shell, file, zk_buffer_bytes(buffer), zk_buffer_size(buffer));
    if (fflush(file) != 0)
        note_failure(shell, file);
    zk_buffer_clear(buffer);
}

void zk_shell_flush(zk_shell_t *shell)
{
    if (shell->is_gathering)
        return;
    write_out(shell, &shell->out, stdout);
    zk_buffer_clear(&shell->output.marks);
    write_out(shell, &shell->err, stderr);
}

void zk_shell_repaint(zk_shell_t *shell)
{
    zk_cli_send_control(stdout, "\x1b[H\x1b[J\x1b[?7l"); /* home, erase, do not wrap */
    zk_shell_flush(shell);
    zk_cli_send_control(stdout, "\x1b[?7h");
    fflush(stdout);
}

/* ---- colours ---- */

void zk_cli_output_init(zk_shell_t *shell, bool no_colour)
{
    zk_cli_output_t *output = &shell->output;

    plat_output_keep_bytes();
    output->out_is_terminal = plat_is_terminal(stdout);
    output->err_is_terminal = plat_is_terminal(stderr);
    if (plat_environment("NO_COLOR", shell->pool) != NULL)
        no_colour = true;
    output->has_colour = !no_colour && plat_output_takes_escapes(false);
}

void zk_cli_output_free(zk_shell_t *shell)
{
    zk_buffer_free(&shell->output.marks);
}

static void add_mark(zk_shell_t *shell, size_t at, zk_cli_colour_t colour)
{
    mark_t mark = {at, colour};

    ZK_ASSERT(colour < ZK_CLI_COLOURS);
    if (!shell->output.has_colour || colour == shell->output.colour)
        return;
    shell->output.colour = colour;
    zk_buffer_append(&shell->output.marks, &mark, sizeof(mark));
}

void zk_cli_set_colour(zk_shell_t *shell, zk_cli_colour_t colour)
{
    add_mark(shell, zk_buffer_size(&shell->out), colour);
}

void zk_cli_colour_word(zk_shell_t *shell, size_t at, zk_cli_colour_t colour)
{
    add_mark(shell, at, colour);
    while (at < zk_buffer_size(&shell->out) && zk_buffer_bytes(&shell->out)[at] != ' ')
        at++;
    add_mark(shell, at, ZK_CLI_PLAIN);
}

/* ---- progress ---- */

void zk_cli_begin_progress(zk_shell_t *shell)
{
    shell->output.began_ms = plat_monotonic_ms();
    shell->output.progress_due_ms = shell->output.began_ms + PROGRESS_AFTER_MS;
}

void zk_cli_show_progress(zk_shell_t *shell, const char *format, ...)
{
    char text[PROGRESS_BYTES_MAX];
    int columns = zk_edit_columns() - 1;
    int64_t now_ms;
    va_list arguments;
    int length;

    if (!shell->output.err_is_terminal || shell->is_gathering)
        return;
    now_ms = plat_monotonic_ms();
    if (now_ms < shell->output.progress_due_ms)
        return;
    shell->output.progress_due_ms = now_ms + PROGRESS_EVERY_MS;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    zk_cli_end_progress(shell);
    length = (int)strlen(text);
    length = length > columns ? columns : length;
    if (length <= 0)
        return;
    fprintf(stderr, "%.*s", length, text);
    fflush(stderr);
    shell->output.progress_columns = length;
}

void zk_cli_end_progress(zk_shell_t *shell)
{
    if (shell->output.progress_columns == 0)
        return;
    zk_cli_send_control(stderr, "\r"); /* blanks, for terminals without escape sequences */
    fprintf(stderr, "%*s", shell->output.progress_columns, "");
    zk_cli_send_control(stderr, "\r");
    fflush(stderr);
    shell->output.progress_columns = 0;
}
