/* edit_command.c -- lets the user edit the data of a znode in a text editor.
 *
 * The file is removed only if its text is in the znode, or if the user has left it unchanged or empty. */
#include <string.h>
#include <apr_strings.h>
#include <apr_thread_proc.h>

#include "base/decode.h"
#include "base/file.h"
#include "base/log_settings.h"
#include "base/plat.h"
#include "base/plat_service.h"
#include "base/utf8.h"
#include "client/requests.h"
#include "wire/code.h"
#include "zkcli/commands.h"
#include "zkcli/tools.h"

enum {
    STEP_MS = 50,
    ATTEMPTS_MAX = 3,
    LOOK_MS_MIN = 1000 /* an editor that exits sooner has probably passed the file to a window that is already open */
};

static bool is_text(const char *bytes, size_t size)
{
    return size == 0 || (memchr(bytes, '\0', size) == NULL && zk_utf8_is_valid(bytes, size));
}

/* The command line that opens FILE.  The editor is a path, which may have spaces, or a command with arguments. */
static const char **editor_command(const char *file, apr_pool_t *pool)
{
    const char *editor = plat_environment("VISUAL", pool), **argv;
    zk_command_words_t words = {1, &editor};

    if (editor == NULL && (editor = plat_environment("EDITOR", pool)) == NULL)
        editor = plat_service_can_install() ? "notepad" : "vi";
    if (strpbrk(editor, "/\\") == NULL || zk_file_find(editor, pool, NULL) != APR_SUCCESS)
        zk_cli_split_line(&words, editor, false, pool);
    argv = apr_pcalloc(pool, ((size_t)words.count + 2) * sizeof(*argv));
    memcpy(argv, words.items, (size_t)words.count * sizeof(*argv));
    argv[words.count] = file;
    return argv;
}

/* Keep the session alive meanwhile, and leave the terminal and Ctrl+C to the editor. */
static bool run_editor(zk_shell_t *shell, const char **argv, zk_note_t *note)
{
    zk_log_level_t level = zk_log_level();
    apr_exit_why_e why = APR_PROC_SIGNAL;
    apr_procattr_t *attributes;
    apr_proc_t process;
    int code = 0;
    apr_status_t rv;

    zk_shell_flush(shell);
    apr_procattr_create(&attributes, shell->scratch);
    apr_procattr_cmdtype_set(attributes, APR_PROGRAM_PATH);
    rv = apr_proc_create(&process, argv[0], argv, NULL, attributes, shell->scratch);
    /* Only cmd.exe finds scripts such as code.cmd.  Elsewhere, a missing program is an exit code. */
    if (APR_STATUS_IS_ENOENT(rv) && apr_procattr_cmdtype_set(attributes, APR_SHELLCMD_ENV) == APR_SUCCESS)
        rv = apr_proc_create(&process, argv[0], argv, NULL, attributes, shell->scratch);
    shell->holds_events = true;
    zk_log_set_level(ZK_LOG_ERROR);
    while (rv == APR_SUCCESS && apr_proc_wait(&process, &code, &why, APR_NOWAIT) == APR_CHILD_NOTDONE) {
        zk_client_step(shell->client, 0);
        apr_sleep(apr_time_from_msec(STEP_MS));
        if (plat_interrupt_seen()) {
            plat_interrupt_release();
            plat_interrupt_hold();
        }
    }
    zk_log_set_level(level);
    zk_shell_release_events(shell);
    zk_note(note, rv, "the editor '%s' failed or was not found; VISUAL or EDITOR selects it", argv[0]);
    return rv == APR_SUCCESS && why == APR_PROC_EXIT && code == 0;
}

/* Undo what editors do unasked: *TEXT gets the byte-order mark of OLD, and no CRLF or final newline that OLD lacks. */
static bool restore_format(zk_str_t *text, const char *old, apr_pool_t *pool)
{
    size_t size = zk_str_size(*text), length = zk_decode_mark_size(old, strlen(old));
    bool has_cr = strchr(old, '\r') != NULL;
    const char *edited = text->data;
    char *value;

    zk_decode_to_utf8(&edited, &size, pool);
    value = memcpy(apr_palloc(pool, length + size + 1), old, length);
    if (size > 0 && edited[size - 1] == '\n' && (*old == '\0' || old[strlen(old) - 1] != '\n'))
        size -= size > 1 && edited[size - 2] == '\r' ? 2 : 1;
    for (size_t i = 0; i < size; i++)
        if (has_cr || edited[i] != '\r' || edited[i + 1] != '\n')
            value[length++] = edited[i];
    *text = zk_str_n(value, length);
    return is_text(value, length);
}

/* Write TEXT if the znode still has the stat READ.  The version alone would miss a znode that was created again. */
static int32_t write_if_unchanged(zk_shell_t *shell, zk_str_t path, zk_str_t text, const zk_stat_t *read)
{
    int32_t code = ZK_CODE_CONNECTION_LOSS;
    zk_stat_t now;

    for (int i = 0; i < ATTEMPTS_MAX && code != ZK_CODE_OK && !plat_interrupt_seen(); i++)
        if (zk_client_is_alive(shell->client) || zk_shell_connect(shell, shell->connect))
            code = zk_client_sync(shell->client, path, shell->arena);
    if (code != ZK_CODE_OK || (code = zk_client_exists(shell->client, path, false, &now, shell->arena)) != ZK_CODE_OK)
        return code;
    if (now.mzxid == read->mzxid)
        return zk_client_set_data(shell->client, path, text, read->version, NULL, shell->arena);
    zk_cli_complain(shell, "another client has changed the znode during the edit, so nothing was written");
    return ZK_CODE_BAD_VERSION;
}

static int edit_file(zk_shell_t *shell, const char *path, const char *old, const zk_stat_t *stat, const char *file)
{
    zk_note_t note;
    int64_t started_ms = plat_monotonic_ms();
    bool has_succeeded = run_editor(shell, editor_command(file, shell->scratch), &note);
    bool has_returned_at_once = has_succeeded && plat_monotonic_ms() - started_ms < LOOK_MS_MIN;
    int exit_code = has_succeeded ? ZK_CLI_OK : zk_cli_complain(shell, note.text);
    zk_str_t text;
    char *bytes;
    size_t size;

    if (zk_file_read(&bytes, &size, file, ZK_CLI_ANSWER_BYTES_MAX, shell->scratch, &note) != APR_SUCCESS)
        return zk_cli_complain(shell, note.text);
    text = zk_str_n(bytes, size);
    if (!restore_format(&text, old, shell->scratch)) {
        exit_code = zk_cli_complain(shell, "the file is not UTF-8 text, so nothing was written");
    } else if (zk_str_equal_c(text, old) && has_returned_at_once) {
        exit_code =
            zk_cli_complain(shell, "the editor has returned at once with the text unchanged, so nothing was written");
        zk_cli_hint(shell,
                    "if it is still open, save the file and store it with set --file; VISUAL selects an editor that "
                    "waits, such as 'code -w'");
    } else if (zk_str_equal_c(text, old)) {
        zk_cli_complain(shell, "the text is unchanged, so nothing was written");
        (void)apr_file_remove(file, shell->scratch);
        return exit_code;
    } else if (size == 0) { /* the editor may have failed to save */
        (void)apr_file_remove(file, shell->scratch);
        return zk_cli_complain(shell, "the file is empty, so nothing was written; use set to store an empty value");
    } else if (has_succeeded) {
        int32_t code = write_if_unchanged(shell, zk_str(path), text, stat);

        exit_code = zk_cli_finish(shell, code, path);
        zk_cli_hint_size(shell, code, strlen(path) + size);
    }
    if (exit_code != ZK_CLI_OK || apr_file_remove(file, shell->scratch) != APR_SUCCESS)
        zk_buffer_printf(&shell->err, "your text is kept in %s\n", file);
    return exit_code;
}

int zk_cli_run_edit(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *path = arguments->words[0], *directory = ".";
    char *file;
    uint64_t random = 0;
    zk_str_t data;
    zk_stat_t stat;
    zk_note_t note;
    int32_t code;

    if (shell->options.command.count == 0 && shell->edit == NULL) /* a thread reads ahead in standard input */
        return zk_cli_refuse(shell, "the editor needs standard input, which holds the commands: run 'zkcli edit PATH'");
    code = zk_client_get_data(shell->client, zk_str(path), false, &data, &stat, shell->arena);
    if (code != ZK_CODE_OK)
        return zk_cli_finish(shell, code, path);
    if (!is_text(data.data, zk_str_size(data)))
        return zk_cli_complain(shell, "the data is not UTF-8 text; use 'zkcli -q get' and 'set --file'");
    (void)apr_temp_dir_get(&directory, shell->scratch);
    plat_random_bytes(&random, sizeof(random));
    file = apr_psprintf(shell->scratch, "%s/zkcli-%016" APR_UINT64_T_HEX_FMT ".txt", directory, random);
    (void)apr_filepath_merge(&file, NULL, file, APR_FILEPATH_NATIVE, shell->scratch);
    if (zk_file_write(file, data, ZK_FILE_EXCLUSIVE | ZK_FILE_PRIVATE | ZK_FILE_UNSYNCED, shell->scratch, &note) !=
        APR_SUCCESS)
        return zk_cli_complain(shell, note.text);
    return edit_file(shell, path, zk_arena_copy(shell->arena, data.data, zk_str_size(data)), &stat, file);
}
