/* sleeps.c -- records whether a thread had slept until a timeout when it began to read a socket; a test preloads it.
 *
 * Each time that a thread asks epoll to report input, one letter is appended to the file ZK_SLEEPS_FILE: 't' if its
 * last wait had ended by a timeout, and '.' otherwise.  Each sync takes 10 ms longer, so that the network is faster
 * than the disk.  Linux only. */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

static _Thread_local bool has_timed_out;

int epoll_wait(int poll, struct epoll_event *events, int events_max, int timeout_ms)
{
    int (*real)(int, struct epoll_event *, int, int) = dlsym(RTLD_NEXT, "epoll_wait");
    int count = real(poll, events, events_max, timeout_ms);

    has_timed_out = count == 0 && timeout_ms > 0;
    return count;
}

int epoll_ctl(int poll, int operation, int descriptor, struct epoll_event *event)
{
    int (*real)(int, int, int, struct epoll_event *) = dlsym(RTLD_NEXT, "epoll_ctl");

    if (operation != EPOLL_CTL_DEL && (event->events & EPOLLIN) != 0) {
        int file = open(getenv("ZK_SLEEPS_FILE"), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);

        if (write(file, has_timed_out ? "t" : ".", 1) != 1)
            abort();
        close(file);
    }
    return real(poll, operation, descriptor, event);
}

int fdatasync(int descriptor)
{
    int (*real)(int) = dlsym(RTLD_NEXT, "fdatasync");

    usleep(10000);
    return real(descriptor);
}
