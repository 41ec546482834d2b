/* output.c -- writes output: masked at a terminal, unchanged in a pipe; colours; progress. */
#include "zkcli/output.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <apr_env.h>

#include "base/mask.h"
#include "base/plat.h"
#include "base/plat_terminal.h"
#include "zkcli/edit.h"
#include "zkcli/shell.h"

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

static void write_masked(zk_shell_t *shell, FILE *file, const uint8_t *bytes, size_t size)
{
    zk_buffer_t masked = ZK_BUFFER_INIT;

    zk_mask(&masked, bytes, size);
    if (zk_buffer_size(&masked) > 0)
        write_bytes(shell, file, zk_buffer_bytes(&masked), zk_buffer_size(&masked));
    zk_buffer_free(&masked);
}

static void write_colour(zk_shell_t *shell, zk_cli_colour_t colour)
{
    static const char *const sequences[ZK_CLI_COLOURS] = {"\x1b[0m",  "\x1b[2m",  "\x1b[31m",
                                                          "\x1b[32m", "\x1b[33m", "\x1b[34m"};

    write_bytes(shell, stdout, sequences[colour], strlen(sequences[colour]));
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
        write_masked(shell, stdout, bytes + at, mark.at - at);
        write_colour(shell, mark.colour);
        at = mark.at;
    }
    write_masked(shell, stdout, bytes + at, zk_buffer_size(&shell->out) - at);
}

static void write_out(zk_shell_t *shell, zk_buffer_t *buffer, FILE *file, bool is_terminal)
{
    if (zk_buffer_size(buffer) == 0)
        return;
    zk_cli_end_progress(shell);
    if (!is_terminal)
        write_bytes(shell, file, zk_buffer_bytes(buffer), zk_buffer_size(buffer));
    else if (file == stdout)
        write_coloured(shell);
    else
        write_masked(shell, file, zk_buffer_bytes(buffer), zk_buffer_size(buffer));
    if (fflush(file) != 0)
        note_failure(shell, file);
    zk_buffer_clear(buffer);
}

void zk_shell_flush(zk_shell_t *shell)
{
    if (shell->is_gathering)
        return;
    write_out(shell, &shell->out, stdout, shell->output.out_is_terminal);
    zk_buffer_clear(&shell->output.marks);
    write_out(shell, &shell->err, stderr, shell->output.err_is_terminal);
}

/* ---- colours ---- */

void zk_cli_output_init(zk_shell_t *shell, bool no_colour)
{
    zk_cli_output_t *output = &shell->output;
    char *text;

    plat_output_keep_bytes();
    output->out_is_terminal = plat_is_terminal(stdout);
    output->err_is_terminal = plat_is_terminal(stderr);
    if (apr_env_get(&text, "NO_COLOR", shell->pool) == APR_SUCCESS && text[0] != '\0')
        no_colour = true;
    output->has_colour = !no_colour && plat_output_takes_escapes(false);
}

void zk_cli_output_free(zk_shell_t *shell)
{
    zk_buffer_free(&shell->output.marks);
}

void zk_cli_set_colour(zk_shell_t *shell, zk_cli_colour_t colour)
{
    mark_t mark = {zk_buffer_size(&shell->out), colour};

    ZK_ASSERT(colour < ZK_CLI_COLOURS);
    if (!shell->output.has_colour || colour == shell->output.colour)
        return;
    shell->output.colour = colour;
    zk_buffer_append(&shell->output.marks, &mark, sizeof(mark));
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
    fprintf(stderr, "\r%*s\r", shell->output.progress_columns, "");
    fflush(stderr);
    shell->output.progress_columns = 0;
}
