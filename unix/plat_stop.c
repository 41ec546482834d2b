/* plat_stop.c -- calls a function when a signal asks this process to stop, on POSIX systems.
 *
 * The handler only writes a byte to a pipe; a thread of ours reads it and calls the registered function.  No signal
 * is blocked with sigprocmask, so programs that we start inherit ordinary signals. */
#include "base/plat.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "base/log.h"
#include "base/status.h"

/* A signal handler gets no argument of ours, so this state is global. */
static struct {
    plat_stop_fn_t *fn;
    void *baton;
    int pipe[2]; /* read end, write end */
} stop;
static pthread_mutex_t stop_lock = PTHREAD_MUTEX_INITIALIZER;

static void on_stop_signal(int number)
{
    int saved = errno;
    char byte = (char)number;
    ssize_t written;

    do {
        written = write(stop.pipe[1], &byte, 1);
    } while (written < 0 && errno == EINTR);
    errno = saved; /* a full pipe means that a stop was already requested */
}

static void *stop_thread(void *unused)
{
    char byte;
    ssize_t got;

    (void)unused;
    plat_thread_set_name("signals");
    for (;;) {
        got = read(stop.pipe[0], &byte, 1);
        if (got == 1 && byte == SIGHUP)
            plat_reload_raise();
        else if (got == 1 && (byte == SIGQUIT || byte == SIGUSR2))
            zk_info("Ignoring %s: this server is not a JVM, and has no thread dump",
                    byte == SIGQUIT ? "SIGQUIT" : "SIGUSR2");
        else if (got == 1)
            stop.fn(stop.baton, byte == SIGINT ? "SIGINT" : "SIGTERM");
        else if (got == 0 || errno != EINTR)
            return NULL;
    }
}

static apr_status_t stop_start(void)
{
    struct sigaction action;
    pthread_attr_t attributes;
    pthread_t thread;
    int error;

    if (pipe(stop.pipe) != 0)
        return errno;
    fcntl(stop.pipe[0], F_SETFD, FD_CLOEXEC);
    fcntl(stop.pipe[1], F_SETFD, FD_CLOEXEC);
    fcntl(stop.pipe[1], F_SETFL, O_NONBLOCK);
    pthread_attr_init(&attributes);
    pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
    error = pthread_create(&thread, &attributes, stop_thread, NULL);
    pthread_attr_destroy(&attributes);
    if (error != 0) {
        close(stop.pipe[0]);
        close(stop.pipe[1]);
        return error;
    }
    memset(&action, 0, sizeof(action));
    action.sa_handler = on_stop_signal;
    action.sa_flags = SA_RESTART;
    sigemptyset(&action.sa_mask);
    sigaction(SIGTERM, &action, NULL);
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGHUP, &action, NULL);
    /* A JVM handles these signals itself, and tools such as jstack send SIGQUIT. */
    sigaction(SIGQUIT, &action, NULL);
    sigaction(SIGUSR2, &action, NULL);
    action.sa_handler = SIG_IGN; /* the write fails instead, which the caller reports */
    sigaction(SIGXFSZ, &action, NULL);
    return APR_SUCCESS;
}

apr_status_t plat_stop_listen(plat_stop_fn_t *fn, void *baton)
{
    apr_status_t rv = APR_EEXIST;

    ZK_ASSERT(fn != NULL);
    pthread_mutex_lock(&stop_lock);
    if (stop.fn == NULL) {
        stop.fn = fn;
        stop.baton = baton;
        rv = stop_start();
        if (rv != APR_SUCCESS)
            stop.fn = NULL;
    }
    pthread_mutex_unlock(&stop_lock);
    return rv;
}

void plat_stop_raise(const char *reason)
{
    plat_stop_fn_t *fn;
    void *baton;

    pthread_mutex_lock(&stop_lock);
    fn = stop.fn;
    baton = stop.baton;
    pthread_mutex_unlock(&stop_lock);
    if (fn != NULL)
        fn(baton, reason);
}
