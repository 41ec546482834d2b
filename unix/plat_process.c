/* plat_process.c -- prepares this process, and finds and ends others, on POSIX systems. */
#include "base/plat.h"
#include "base/plat_arguments.h"
#include "base/plat_exit.h"
#include "base/plat_reload.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <apr_strings.h>

#include "base/file.h"
#include "kernel.h"

static bool was_hangup_ignored;

/* Returns whether it was ignored before. */
static bool ignore_signal(int number)
{
    struct sigaction action, before;

    memset(&action, 0, sizeof(action));
    action.sa_handler = SIG_IGN;
    sigemptyset(&action.sa_mask);
    return sigaction(number, &action, &before) == 0 && before.sa_handler == SIG_IGN;
}

/* The parent may have closed a standard input or output.  The next file that we open, a transaction
 * log or a pipe, would then get its number, and printed text would be written there. */
static void fill_standard_descriptors(void)
{
    int descriptor;

    do {
        descriptor = open("/dev/null", O_RDWR);
    } while (descriptor >= 0 && descriptor <= STDERR_FILENO);
    if (descriptor >= 0)
        close(descriptor);
}

void plat_process_init(void)
{
    fill_standard_descriptors();
    ignore_signal(SIGPIPE);
    was_hangup_ignored = ignore_signal(SIGHUP);
}

bool plat_was_hangup_ignored(void)
{
    return was_hangup_ignored;
}

int64_t plat_process_id(void)
{
    return (int64_t)getpid();
}

const char *plat_real_path(const char *path, apr_pool_t *pool)
{
    char real[PATH_MAX];

    return path != NULL && realpath(path, real) != NULL ? apr_pstrdup(pool, real) : NULL;
}

/* The variable is inherited, so it counts only if it names the file that is open. */
const char *plat_output_path(apr_pool_t *pool)
{
    struct stat output, named;
    const char *path;

    if (fstat(STDOUT_FILENO, &output) != 0 || !S_ISREG(output.st_mode))
        return NULL;
    path = plat_kernel_file_path(STDOUT_FILENO, pool);
    if (path != NULL && *path == '/')
        return path;
    path = plat_real_path(getenv(PLAT_OUTPUT_VARIABLE), pool);
    if (path == NULL || stat(path, &named) != 0 || named.st_dev != output.st_dev || named.st_ino != output.st_ino)
        return NULL;
    return path;
}

static bool is_same_file(int one, int other)
{
    struct stat first, second;

    return fstat(one, &first) == 0 && fstat(other, &second) == 0 && first.st_dev == second.st_dev &&
           first.st_ino == second.st_ino;
}

/* The new file replaces the old one under the same descriptor in one step, so a thread that is
 * writing a line writes it to one of them. */
apr_status_t plat_output_reopen(const char *path)
{
    int file = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644);
    bool both = is_same_file(STDOUT_FILENO, STDERR_FILENO);
    apr_status_t rv = APR_SUCCESS;

    if (file < 0)
        return errno;
    if (dup2(file, STDOUT_FILENO) < 0 || (both && dup2(file, STDERR_FILENO) < 0))
        rv = errno;
    close(file);
    return rv;
}

/* kill(0) and kill(-1) mean groups of processes; never reach them with a wrong id. */
static apr_status_t send_signal(int64_t pid, int number)
{
    if (pid <= 0 || pid > INT_MAX)
        return ESRCH;
    return kill((pid_t)pid, number) != 0 ? errno : APR_SUCCESS;
}

apr_status_t plat_process_stop(int64_t pid)
{
    return send_signal(pid, SIGTERM);
}

apr_status_t plat_process_reload(int64_t pid)
{
    return send_signal(pid, SIGHUP);
}

apr_status_t plat_process_kill(int64_t pid)
{
    return send_signal(pid, SIGKILL);
}

bool plat_process_alive(int64_t pid)
{
    apr_status_t rv = send_signal(pid, 0);

    return rv == EPERM || (rv == APR_SUCCESS && !plat_kernel_is_zombie((pid_t)pid));
}

const int64_t *plat_process_list(apr_pool_t *pool)
{
    apr_array_header_t *pids = apr_array_make(pool, 64, sizeof(int64_t));
    const char *const *names;

    for ((void)zk_dir_list(&names, "/proc", pool, NULL); *names != NULL; names++)
        if (apr_atoi64(*names) > 0)
            APR_ARRAY_PUSH(pids, int64_t) = apr_atoi64(*names);
    APR_ARRAY_PUSH(pids, int64_t) = 0;
    return (const int64_t *)pids->elts;
}

const char *const *plat_process_arguments(int64_t pid, apr_pool_t *pool)
{
    enum { LINE_BYTES_MAX = 1 << 20 };
    apr_array_header_t *arguments = apr_array_make(pool, 8, sizeof(const char *));
    const char *path = apr_psprintf(pool, "/proc/%" APR_INT64_T_FMT "/cmdline", (apr_int64_t)pid);
    size_t size;
    char *line;

    if (zk_file_read(&line, &size, path, LINE_BYTES_MAX, pool, NULL) == APR_SUCCESS)
        for (size_t at = strlen(line) + 1; at < size; at += strlen(line + at) + 1)
            APR_ARRAY_PUSH(arguments, const char *) = line + at;
    APR_ARRAY_PUSH(arguments, const char *) = NULL;
    return (const char *const *)arguments->elts;
}

const char *plat_process_resolve(int64_t pid, const char *path, apr_pool_t *pool)
{
    return apr_psprintf(pool, "/proc/%" APR_INT64_T_FMT "/%s%s", (apr_int64_t)pid, *path == '/' ? "root" : "cwd/",
                        path);
}

const char *plat_state_dir(const char *name, apr_pool_t *pool)
{
    const char *state = getenv("XDG_STATE_HOME");
    const char *home = getenv("HOME");
    struct passwd *user;

    /* The base directory specification requires that relative paths are ignored. */
    if (state != NULL && state[0] == '/')
        return apr_pstrcat(pool, state, "/", name, NULL);
    if (home == NULL || home[0] != '/') {
        user = getpwuid(getuid());
        home = user != NULL ? user->pw_dir : NULL;
    }
    if (home == NULL || home[0] != '/')
        return NULL;
    return apr_pstrcat(pool, home, "/.local/state/", name, NULL);
}

const char *plat_config_root(apr_pool_t *pool)
{
    (void)pool;
    return NULL;
}

void plat_exit_now(int code)
{
    _Exit(code);
}
