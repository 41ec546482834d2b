/* plain_input.c -- reads lines from standard input without an editor, while the session is kept
 * alive.
 *
 * A second thread only reads lines and puts them into a bounded queue, so events are shown between
 * lines. */
#include "zkcli/plain_input.h"

#include <string.h>
#include <apr_thread_proc.h>

#include "base/charset.h"
#include "base/plat.h"
#include "base/queue.h"
#include "base/utf8.h"

enum {
    LINE_BYTES_MAX = 2 * 1024 * 1024, /* more than a server accepts */
    LINES_QUEUED_MAX = 64,
    STEP_MS = 60000
};

typedef enum input_encoding { INPUT_UNKNOWN, INPUT_UTF8, INPUT_CODE_PAGE } input_encoding_t;

typedef struct reader {
    zk_shell_t *shell;
    zk_queue_t *lines; /* of malloc'ed strings; end_of_input is the last */
} reader_t;

static char end_of_input[] = "";
static char too_long[] = ""; /* represents a line that is too long */

static void wake_client(void *baton)
{
    zk_shell_t *shell = baton;

    apr_thread_mutex_lock(shell->client_lock);
    zk_client_wake(shell->client);
    apr_thread_mutex_unlock(shell->client_lock);
}

static void put_line(reader_t *reader, const char *line, size_t size)
{
    char *copy = zk_malloc(size);

    memcpy(copy, line, size);
    if (zk_queue_put_wait(reader->lines, copy) != APR_SUCCESS)
        zk_free(copy);
}

static void *APR_THREAD_FUNC read_lines(apr_thread_t *thread, void *baton)
{
    reader_t *reader = baton;
    char *line = zk_malloc(LINE_BYTES_MAX);
    bool is_rest = false; /* the rest of a too long line, which must not be run as a line */

    (void)thread;
    while (plat_input_read_line(line, LINE_BYTES_MAX)) {
        size_t size = strlen(line) + 1;
        bool is_piece = size == LINE_BYTES_MAX;

        if (is_piece && !is_rest)
            zk_queue_put_wait(reader->lines, too_long);
        else if (!is_piece && !is_rest)
            put_line(reader, line, size);
        is_rest = is_piece;
    }
    zk_free(line);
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
 * end_of_input or too_long. */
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

static void refuse_line(zk_shell_t *shell)
{
    zk_buffer_printf(&shell->err, "a line of more than %d bytes was passed over\n",
                     LINE_BYTES_MAX - 2);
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
        line += strncmp(line, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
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
    if (zk_queue_create(&reader->lines, LINES_QUEUED_MAX, wake_client, shell, shell->pool) !=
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
        if (line == too_long) {
            refuse_line(shell);
            continue;
        }
        run_line(shell, line, &encoding);
        zk_free(line);
    } while (!shell->is_quitting);
    return true;
}
