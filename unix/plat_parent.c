/* plat_parent.c -- ties this process to the one that has started it, on POSIX systems.
 *
 * An orphan gets another parent, so the id is compared.  PR_SET_PDEATHSIG would not do: it fires when the parent's
 * thread ends, and Go and Java start processes from threads that come and go. */
#include "base/plat_parent.h"

#include <errno.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <apr_time.h>

enum { RETRY_MS = 50 };

static pid_t parent; /* -1: it had ended already */

/* A child is in the session of its parent, unless it leads one itself. */
static bool is_adopted_by(pid_t pid)
{
    pid_t session = getsid(pid);

    return session != -1 && session != getsid(0) && getsid(0) != getpid();
}

/* Outside the group Ctrl+C does not reach us.  It closes a pipe, though, and a background job is not to get it. */
static bool may_leave_group(void)
{
    struct sigaction interrupt;
    struct stat input;

    if (fstat(STDIN_FILENO, &input) == 0 && (S_ISFIFO(input.st_mode) || S_ISSOCK(input.st_mode)))
        return true;
    return sigaction(SIGINT, NULL, &interrupt) == 0 && interrupt.sa_handler == SIG_IGN;
}

void plat_parent_attach(void)
{
    parent = getppid();
    if (is_adopted_by(parent))
        parent = -1;
    signal(SIGTTIN, SIG_IGN); /* in the background of a terminal, reading and writing would suspend us */
    signal(SIGTTOU, SIG_IGN);
    if (may_leave_group())
        (void)setpgid(0, 0);
}

bool plat_parent_has_ended(void)
{
    return getppid() != parent;
}

bool plat_parent_has_input(void)
{
    struct stat input;

    return fstat(STDIN_FILENO, &input) == 0 && (!S_ISCHR(input.st_mode) || isatty(STDIN_FILENO) == 1);
}

size_t plat_parent_read(char *bytes, size_t size)
{
    for (;;) {
        ssize_t got = read(STDIN_FILENO, bytes, size);

        if (got >= 0)
            return (size_t)got;
        if (errno != EINTR && errno != EAGAIN && errno != EIO) /* EIO: the terminal belongs to another job */
            return 0;
        apr_sleep(apr_time_from_msec(RETRY_MS));
    }
}
