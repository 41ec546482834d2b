/* plat_spawn.c -- starts a process that goes on after this one has ended, on POSIX systems. */
#include "base/plat.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <string.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/syscall.h>
#endif

#include <apr_strings.h>
#include <apr_tables.h>

#include "kernel.h"

#ifndef __linux__
extern char **environ;
#endif

/* The number of descriptors that are marked one by one if the system cannot mark them all at once. */
#define DESCRIPTORS_MARKED_MAX 65536

/* Let exec close every descriptor above the three standard ones. */
static void mark_descriptors(void)
{
    long max = sysconf(_SC_OPEN_MAX);
    int fd;

#if defined(SYS_close_range) && defined(CLOSE_RANGE_CLOEXEC)
    if (syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC) == 0)
        return;
#endif
    if (max < 0 || max > DESCRIPTORS_MARKED_MAX)
        max = DESCRIPTORS_MARKED_MAX;
    for (fd = STDERR_FILENO + 1; fd < (int)max; fd++)
        fcntl(fd, F_SETFD, FD_CLOEXEC);
}

/* Our environment, and the variable that names OUTPUT: not every system tells a process the path of an open file. */
static char **make_environment(const char *output, apr_pool_t *pool)
{
    static const char start[] = PLAT_OUTPUT_VARIABLE "=";
    apr_array_header_t *all = apr_array_make(pool, 64, sizeof(char *));

    for (char **one = environ; one != NULL && *one != NULL; one++)
        if (strncmp(*one, start, sizeof(start) - 1) != 0)
            APR_ARRAY_PUSH(all, char *) = *one;
    APR_ARRAY_PUSH(all, char *) = apr_pstrcat(pool, start, output, NULL);
    APR_ARRAY_PUSH(all, char *) = NULL;
    return (char **)all->elts;
}

/* In the grandchild: a session of its own, outputs to OUTPUT, then ARGV.  Returns errno. */
static int become(const char *const *argv, char **environment, const char *output)
{
    int in = open("/dev/null", O_RDONLY);
    int out = open(output, O_WRONLY | O_CREAT | O_APPEND, 0666);

    if (in < 0 || out < 0 || setsid() < 0)
        return errno;
    if (dup2(in, STDIN_FILENO) < 0 || dup2(out, STDOUT_FILENO) < 0 || dup2(out, STDERR_FILENO) < 0)
        return errno;
    if (in > STDERR_FILENO)
        close(in);
    if (out > STDERR_FILENO)
        close(out);
    mark_descriptors();
    execve(argv[0], (char *const *)(uintptr_t)argv, environment);
    return errno;
}

/* The messages of the grandchild in the pipe: its id, and later an error if it cannot start. */
struct birth {
    int64_t pid;
    int error;
};

static void tell_birth(int pipe_end, int error)
{
    struct birth birth = {(int64_t)getpid(), error};

    if (write(pipe_end, &birth, sizeof(birth)) != (ssize_t)sizeof(birth))
        _exit(127);
}

static apr_status_t read_birth(int pipe_end, int64_t *pid)
{
    struct birth birth;
    apr_status_t rv = APR_EGENERAL; /* for a child that sent no message */
    ssize_t got;

    for (;;) {
        got = read(pipe_end, &birth, sizeof(birth));
        if (got < 0 && errno == EINTR)
            continue;
        if (got != (ssize_t)sizeof(birth))
            return rv;
        *pid = birth.pid;
        rv = birth.error;
    }
}

/* Forks twice, so that the new process is not our child and leaves no zombie.  A successful exec
 * closes the pipe; before that it reports an error. */
apr_status_t plat_process_spawn(int64_t *pid, const char *const *argv, const char *output,
                                apr_pool_t *scratch)
{
    char **environment = make_environment(output, scratch);
    apr_status_t rv;
    int ends[2];
    pid_t child;

    if (pipe(ends) != 0)
        return errno;
    fcntl(ends[0], F_SETFD, FD_CLOEXEC);
    fcntl(ends[1], F_SETFD, FD_CLOEXEC);
    child = fork();
    if (child < 0) {
        rv = errno;
        close(ends[0]);
        close(ends[1]);
        return rv;
    }
    if (child == 0) {
        child = fork();
        if (child == 0) {
            tell_birth(ends[1], 0);
            tell_birth(ends[1], become(argv, environment, output));
            _exit(127);
        }
        _exit(child < 0 ? 1 : 0);
    }
    close(ends[1]);
    rv = read_birth(ends[0], pid);
    close(ends[0]);
    while (waitpid(child, NULL, 0) < 0 && errno == EINTR)
        continue;
    return rv;
}
