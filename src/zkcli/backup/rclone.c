/* rclone.c -- runs rclone, which transfers backups to and from object stores.
 *
 * Only subcommands and options of rclone 1.60 are used.  Credentials stay in rclone's configuration file. */
#include "zkcli/backup/rclone.h"

#include <apr_env.h>
#include <apr_thread_proc.h>

#include "base/plat.h"
#include "base/plat_child.h"

enum { READ_BYTES = 64 * 1024, WORDS_MAX = 11, EXEC_FAILED = 255 /* the exit code of APR's child process */ };

#define NOT_STARTED "cannot run rclone, which must be in PATH"

/* With rclone's own defaults, a large file takes more than 100 MB of memory, and a store that is down is retried for
 * many minutes.  The user's variables take precedence. */
static void set_defaults(apr_pool_t *pool)
{
    static const char *const defaults[][2] = {{"RCLONE_BUFFER_SIZE", "0"},
                                              {"RCLONE_MULTI_THREAD_STREAMS", "0"},
                                              {"RCLONE_S3_UPLOAD_CONCURRENCY", "1"},
                                              {"RCLONE_LOW_LEVEL_RETRIES", "5"},
                                              {"GOGC", "20"}};
    char *value;

    for (size_t i = 0; i < sizeof(defaults) / sizeof(defaults[0]); i++)
        if (apr_env_get(&value, defaults[i][0], pool) != APR_SUCCESS)
            (void)apr_env_set(defaults[i][0], defaults[i][1], pool);
}

static apr_status_t start(apr_proc_t *process, const zk_rclone_call_t *call, apr_pool_t *pool)
{
    const char *words[WORDS_MAX] = {"rclone", call->subcommand, "--ask-password=false"};
    int count = 3;
    apr_procattr_t *attributes;
    apr_status_t rv = apr_procattr_create(&attributes, pool);

    if (call->config != NULL) {
        words[count++] = "--config";
        words[count++] = call->config;
    }
    for (int i = 0; i < 2 && call->options[i] != NULL; i++)
        words[count++] = call->options[i];
    words[count++] = "--";
    words[count++] = call->paths[0];
    words[count] = call->paths[1];
    set_defaults(pool);
    if (rv == APR_SUCCESS)
        rv = apr_procattr_io_set(attributes, APR_NO_PIPE, APR_FULL_BLOCK, APR_NO_PIPE);
    if (rv == APR_SUCCESS)
        rv = apr_procattr_cmdtype_set(attributes, APR_PROGRAM_PATH);
    return rv == APR_SUCCESS ? apr_proc_create(process, words[0], words, NULL, attributes, pool) : rv;
}

apr_status_t zk_cli_consume_file(apr_file_t *file, const char *name, zk_cli_consume_fn_t *consume, void *baton,
                                 apr_pool_t *scratch, zk_note_t *note)
{
    char *bytes = apr_palloc(scratch, READ_BYTES);
    apr_status_t rv = APR_SUCCESS;

    while (rv == APR_SUCCESS) {
        apr_size_t size = READ_BYTES;

        rv = apr_file_read(file, bytes, &size);
        if (APR_STATUS_IS_EOF(rv))
            return APR_SUCCESS;
        if (rv != APR_SUCCESS)
            return zk_note(note, rv, "cannot read '%s'", name);
        if (consume != NULL)
            rv = consume(baton, (zk_str_t){.data = bytes, .length = (int32_t)size}, note);
    }
    return rv;
}

static apr_status_t run(const zk_rclone_call_t *call, apr_pool_t *pool, zk_note_t *note)
{
    apr_proc_t process;
    apr_exit_why_e why = APR_PROC_SIGNAL;
    int code = 0;
    apr_status_t rv = start(&process, call, pool);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, NOT_STARTED);
    plat_child_bind(&process);
    rv = zk_cli_consume_file(process.out, "rclone", call->consume, call->baton, pool, note);
    if (rv != APR_SUCCESS)
        (void)apr_proc_kill(&process, 9); /* SIGKILL, which Windows does not define */
    (void)apr_file_close(process.out);
    (void)apr_proc_wait(&process, &code, &why, APR_WAIT);
    plat_child_release();
    if (rv == APR_SUCCESS && plat_interrupt_seen())
        return zk_note(note, ZK_E_CLOSED, "interrupted");
    if (rv != APR_SUCCESS || (why == APR_PROC_EXIT && code == 0))
        return rv;
    if (why == APR_PROC_EXIT && code == EXEC_FAILED)
        return zk_note(note, ZK_E_NOT_FOUND, NOT_STARTED);
    return zk_note(note, ZK_E_CLOSED, "rclone %s failed with %s %d", call->subcommand,
                   why == APR_PROC_EXIT ? "exit code" : "signal", code);
}

apr_status_t zk_rclone_run(const zk_rclone_call_t *call, apr_pool_t *scratch, zk_note_t *note)
{
    apr_pool_t *pool;
    apr_status_t rv;

    apr_pool_create(&pool, scratch);
    rv = run(call, pool, note);
    apr_pool_destroy(pool);
    return rv;
}
