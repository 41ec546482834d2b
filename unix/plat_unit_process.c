/* plat_unit_process.c -- inspects the process of a systemd unit through /proc, and runs a function in its place. */
#include "base/plat_unit.h"

#include <errno.h>
#include <grp.h>
#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif
#include <apr_strings.h>

enum { CALL_FAILED = 255 };

struct plat_unit_context {
    uid_t user;
    gid_t group;
    apr_array_header_t *groups; /* of gid_t */
    char **environment;
    char directory[PATH_MAX];
};

static const char *path_of(int64_t pid, const char *file, apr_pool_t *pool)
{
    return apr_psprintf(pool, "/proc/%" APR_INT64_T_FMT "/%s", (apr_int64_t)pid, file);
}

/* The records of a file that SEPARATOR terminates, followed by NULL.  An unreadable file has none. */
static char **read_records(const char *path, int separator, apr_pool_t *pool)
{
    apr_array_header_t *records = apr_array_make(pool, 16, sizeof(char *));
    FILE *file = fopen(path, "r");
    char *record = NULL;
    size_t capacity = 0;

    if (file != NULL) {
        while (getdelim(&record, &capacity, separator, file) > 0)
            APR_ARRAY_PUSH(records, char *) = apr_pstrdup(pool, record);
        free(record);
        fclose(file);
    }
    APR_ARRAY_PUSH(records, char *) = NULL;
    return (char **)(void *)records->elts;
}

static char *find_field(char **lines, const char *name)
{
    for (; *lines != NULL; lines++)
        if (strncmp(*lines, name, strlen(name)) == 0)
            return *lines + strlen(name);
    return NULL;
}

apr_status_t plat_unit_inspect(plat_unit_process_t *process, int64_t pid, apr_pool_t *pool, zk_note_t *note)
{
    struct plat_unit_context *context = apr_pcalloc(pool, sizeof(*context));
    char **status = read_records(path_of(pid, "status", pool), '\n', pool);
    const char *user = find_field(status, "Uid:"), *group = find_field(status, "Gid:");
    char *groups = find_field(status, "Groups:");

    process->argv = (const char *const *)read_records(path_of(pid, "cmdline", pool), '\0', pool);
    if (user == NULL || group == NULL || groups == NULL || process->argv[0] == NULL)
        return zk_note(note, APR_ENOENT, "cannot inspect process %" PRId64, pid);
    context->user = (uid_t)apr_atoi64(user);
    context->group = (gid_t)apr_atoi64(group);
    context->groups = apr_array_make(pool, 4, sizeof(gid_t));
    while ((group = apr_strtok(NULL, " \t\n", &groups)) != NULL)
        APR_ARRAY_PUSH(context->groups, gid_t) = (gid_t)apr_atoi64(group);
    /* In a container without CAP_SYS_PTRACE, even root cannot read these two. */
    context->environment = read_records(path_of(pid, "environ", pool), '\0', pool);
    if (readlink(path_of(pid, "cwd", pool), context->directory, sizeof(context->directory) - 1) < 0)
        context->directory[0] = '/';
    process->context = context;
    return APR_SUCCESS;
}

/* The new session keeps the unit's user from typing into root's terminal. */
static bool enter(const struct plat_unit_context *context)
{
    if (setsid() < 0 || freopen("/dev/null", "r", stdin) == NULL ||
        setgroups((uint16_t)context->groups->nelts, (const gid_t *)(void *)context->groups->elts) != 0 ||
        setgid(context->group) != 0 || setuid(context->user) != 0)
        return false;
#ifdef __linux__
    prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
    for (char **variable = context->environment; *variable != NULL; variable++)
        putenv(*variable);
    return chdir(context->directory) == 0 || chdir("/") == 0;
}

int plat_unit_call(const plat_unit_process_t *process, int (*fn)(void *), void *baton)
{
    int status = -1;
    pid_t child;

    fflush(NULL);
    child = fork();
    if (child == 0) {
        int result = CALL_FAILED;

        if (enter(process->context))
            result = fn(baton);
        else
            perror("cannot switch to the user of the service");
        fflush(NULL);
        _exit(result);
    }
    if (child < 0)
        perror("cannot start a process");
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR)
        continue;
    return WIFEXITED(status) && WEXITSTATUS(status) != CALL_FAILED ? WEXITSTATUS(status) : -1;
}
