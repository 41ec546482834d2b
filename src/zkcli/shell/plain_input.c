/* plain_input.c -- reads lines from standard input without an editor, while the session is kept
 * alive.
 *
 * A second thread only reads lines and puts them into a bounded queue, so events are shown between
 * lines. */
#include "zkcli/shell/plain_input.h"

#include <string.h>
#include <apr_file_io.h>
#include <apr_thread_proc.h>

#include "base/charset.h"
#include "base/decode.h"
#include "base/pasted.h"
#include "base/plat.h"
#include "base/queue.h"
#include "base/text.h"
#include "base/utf8.h"

enum {
    LINE_BYTES_MAX = 2 * 1024 * 1024, /* more than a server accepts */
    LINES_QUEUED_MAX = 64,
    CHUNK_BYTES = 4096,
    CTRL_Z = 0x1a,
    STEP_MS = 60000
};

typedef enum input_encoding { INPUT_UNKNOWN, INPUT_UTF8, INPUT_CODE_PAGE } input_encoding_t;

typedef struct reader {
    zk_shell_t *shell;
    zk_queue_t *lines; /* of malloc'ed strings; end_of_input is the last */
    apr_file_t *pipe;  /* standard input; NULL: it is a terminal */
} reader_t;

static char end_of_input[] = "";
static char too_long[] = ""; /* represents a line that is too long */
static char with_nul[] = ""; /* represents a line that contains a NUL */

static void put_line(reader_t *reader, const char *line, size_t length)
{
    char *copy;

    while (length > 0 && (line[length - 1] == '\r' || line[length - 1] == '\0'))
        length--;
    if (length > LINE_BYTES_MAX - 2 || memchr(line, '\0', length) != NULL) {
        zk_queue_put_wait(reader->lines, length > LINE_BYTES_MAX - 2 ? too_long : with_nul);
        return;
    }
    copy = zk_text_copy_n(line, length);
    if (zk_queue_put_wait(reader->lines, copy) != APR_SUCCESS)
        zk_free(copy);
}

/* A terminal limits the length of a line itself. */
static void read_terminal(reader_t *reader)
{
    char *line = zk_malloc(LINE_BYTES_MAX);

    while (plat_input_read_line(line, LINE_BYTES_MAX))
        put_line(reader, line, strlen(line));
    zk_free(line);
}

/* Reads bytes, because the text mode of stdio on Windows damages UTF-16. */
static void read_pipe(reader_t *reader)
{
    char *line = zk_malloc(LINE_BYTES_MAX);
    zk_transcoder_t transcoder = {0};
    zk_buffer_t text = ZK_BUFFER_INIT;
    size_t length = 0;
    apr_size_t size;

    do {
        char chunk[CHUNK_BYTES];

        size = sizeof(chunk);
        if (apr_file_read(reader->pipe, chunk, &size) != APR_SUCCESS)
            size = 0;
        zk_transcoder_feed(&transcoder, &text, chunk, size);
        for (size_t i = 0; i < zk_buffer_size(&text); i++) {
            char byte = (char)zk_buffer_bytes(&text)[i];

            if (byte == '\n') {
                put_line(reader, line, length);
                length = 0;
            } else if (length < LINE_BYTES_MAX) {
                line[length++] = byte;
            } else {
                line[length - 1] = ' '; /* so that it stays too long when its end is trimmed */
            }
        }
        zk_buffer_clear(&text);
    } while (size > 0);
    if (length > 0 && line[length - 1] == CTRL_Z) /* `copy A+B` ends a file with it */
        length--;
    if (length > 0)
        put_line(reader, line, length);
    zk_buffer_free(&text);
    zk_free(line);
}

static void *APR_THREAD_FUNC read_lines(apr_thread_t *thread, void *baton)
{
    reader_t *reader = baton;

    (void)thread;
    if (reader->pipe != NULL)
        read_pipe(reader);
    else
        read_terminal(reader);
    zk_queue_put_wait(reader->lines, end_of_input);
    return NULL;
}

static void print_prompt(zk_shell_t *shell)
{
    if (!shell->is_terminal)
        return;
    zk_buffer_printf(&shell->out, "%s", zk_shell_prompt(shell));
    zk_shell_flush(shell);
    shell->event_printed = false;
}

/* Wait for the next line, and keep the session alive meanwhile.  The caller frees it unless it is
 * end_of_input, too_long or with_nul. */
static char *next_line(zk_shell_t *shell, zk_queue_t *lines)
{
    void *line;

    for (;;) {
        if (zk_queue_take_some(lines, &line, 1) == 1)
            return line;
        if (!zk_queue_sleep(lines))
            continue;
        zk_client_step(shell->client, STEP_MS);
        if (shell->event_printed && !zk_dialect_has(shell->dialect, ZK_DIALECT_NO_REDRAW))
            print_prompt(shell);
    }
}

static void refuse_line(zk_shell_t *shell, const char *line)
{
    if (line == too_long)
        zk_buffer_printf(&shell->err, "a line of more than %d bytes was passed over\n", LINE_BYTES_MAX - 2);
    else
        zk_buffer_printf(&shell->err, "a line was not run: it contains %s\n", zk_pasted_describe(0, shell->scratch));
    zk_shell_remember(shell, "");
    zk_shell_end_line(shell, ZK_CLI_FAILED);
}

/* Run LINE as UTF-8, like arguments.  On Windows, pipes and files may be in the system's code page instead.  A short
 * line can be valid in both encodings, so the first non-ASCII line sets *ENCODING for such lines. */
static void run_line(zk_shell_t *shell, const char *line, input_encoding_t *encoding)
{
    const char *decoded = NULL;
    apr_pool_t *pool;

    if (*encoding == INPUT_UNKNOWN && !zk_charset_is_ascii(zk_str(line))) {
        *encoding = zk_charset_is_likely_utf8(zk_str(line)) ? INPUT_UTF8 : INPUT_CODE_PAGE;
        line += zk_decode_mark_size(line, strlen(line));
    }
    apr_pool_create_ex(&pool, NULL, zk_pool_abort, NULL);
    if (*encoding == INPUT_CODE_PAGE || !zk_utf8_is_valid(line, strlen(line)))
        decoded = plat_code_page_text(line, pool);
    zk_shell_run_line(shell, decoded != NULL ? decoded : line);
    apr_pool_destroy(pool);
}

bool zk_plain_input_run(zk_shell_t *shell)
{
    reader_t *reader = apr_palloc(shell->pool, sizeof(*reader)); /* the thread outlives this call */
    input_encoding_t encoding = plat_input_is_terminal() ? INPUT_UTF8 : INPUT_UNKNOWN;
    apr_thread_t *thread;
    char *line;

    reader->shell = shell;
    if (plat_input_is_terminal() || apr_file_open_stdin(&reader->pipe, shell->pool) != APR_SUCCESS)
        reader->pipe = NULL;
    if (zk_queue_create(&reader->lines, LINES_QUEUED_MAX, zk_shell_wake_client, shell, shell->pool) !=
            APR_SUCCESS ||
        apr_thread_create(&thread, NULL, read_lines, reader, shell->pool) != APR_SUCCESS) {
        zk_buffer_printf(&shell->err, "cannot start a thread to read lines\n");
        return false;
    }
    do {
        print_prompt(shell);
        line = next_line(shell, reader->lines);
        if (line == end_of_input)
            break;
        if (line == too_long || line == with_nul) {
            refuse_line(shell, line);
            continue;
        }
        run_line(shell, line, &encoding);
        zk_free(line);
    } while (!shell->is_quitting);
    return true;
}
