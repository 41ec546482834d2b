/* plat_child.c -- passes the signals that end this process on to a child. */
#include "base/plat_child.h"

#include <signal.h>
#include <string.h>

static const int signals[] = {SIGINT, SIGTERM};
enum { SIGNALS_COUNT = sizeof(signals) / sizeof(signals[0]) };

static struct {
    pid_t pid;
    struct sigaction before[SIGNALS_COUNT];
} bound;

/* The raised signal is blocked until this handler returns. */
static void pass_on(int number)
{
    (void)kill(bound.pid, number);
    plat_child_release();
    (void)raise(number);
}

void plat_child_bind(const apr_proc_t *child)
{
    struct sigaction action;

    memset(&action, 0, sizeof(action));
    action.sa_handler = pass_on;
    sigemptyset(&action.sa_mask);
    bound.pid = child->pid;
    for (int i = 0; i < SIGNALS_COUNT; i++)
        sigaction(signals[i], NULL, &bound.before[i]);
    for (int i = 0; i < SIGNALS_COUNT; i++)
        if (bound.before[i].sa_handler != SIG_IGN)
            sigaction(signals[i], &action, NULL);
}

void plat_child_release(void)
{
    for (int i = 0; i < SIGNALS_COUNT; i++)
        sigaction(signals[i], &bound.before[i], NULL);
}
