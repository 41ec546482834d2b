/* pass_times.c -- measures the passes of a server's main thread: its CPU time between two polls of its sockets, during
 * which it serves no client and sends no heartbeat.
 *
 * steps.py loads it into a server with LD_PRELOAD.  ZK_PASS_TIMES names a file that holds a pass_times_t, which may be
 * set to zeros at any time.  CPU time hardly depends on what else the machine does.
 *
 * The announced pause is read from the heartbeats that the server writes to its sockets, because an announcement that
 * is still in a buffer does not help.  Their format is in docs/developing/quorum-protocol.md. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { BEAT_BYTES = 33, PAUSE_OFFSET = 21 };

typedef struct pass_times {
    _Atomic int64_t longest_ns;
    _Atomic int64_t unannounced_ns; /* the longest pass that exceeded the pause announced before it began */
    _Atomic int64_t announced_ns;   /* the longest pause announced before a pass began */
} pass_times_t;

static const char heartbeat_header[16] = {[3] = 120, [15] = BEAT_BYTES}; /* type, zxid, length */

static pass_times_t *times;
static int64_t woke_ns;
static int64_t sent_pause_ns, pause_ns; /* in the latest heartbeat; in the last one before this pass */
static int (*wait_really)(int, struct epoll_event *, int, int);
static ssize_t (*send_really)(int, const void *, size_t, int);
static ssize_t (*sendmsg_really)(int, const struct msghdr *, int);

static int64_t thread_ns(void)
{
    struct timespec time;

    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return (int64_t)time.tv_sec * 1000000000 + time.tv_nsec;
}

__attribute__((constructor)) static void open_file(void)
{
    const char *path = getenv("ZK_PASS_TIMES");
    int file = path == NULL ? -1 : open(path, O_RDWR);
    void *memory = file < 0 ? MAP_FAILED : mmap(NULL, sizeof(*times), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);

    wait_really = (int (*)(int, struct epoll_event *, int, int))dlsym(RTLD_NEXT, "epoll_wait");
    send_really = (ssize_t (*)(int, const void *, size_t, int))dlsym(RTLD_NEXT, "send");
    sendmsg_really = (ssize_t (*)(int, const struct msghdr *, int))dlsym(RTLD_NEXT, "sendmsg");
    times = memory == MAP_FAILED ? NULL : memory;
}

static bool is_measured(void)
{
    return times != NULL && gettid() == getpid();
}

static void raise_to(_Atomic int64_t *maximum, int64_t value)
{
    if (value > atomic_load(maximum))
        atomic_store(maximum, value);
}

/* The time of this search is not counted as the server's. */
static void find_heartbeats(const char *bytes, size_t size)
{
    const char *end = bytes + size;
    int64_t began_ns = thread_ns();

    while ((bytes = memmem(bytes, (size_t)(end - bytes), heartbeat_header, sizeof(heartbeat_header))) != NULL) {
        uint32_t pause_ms;

        bytes += sizeof(heartbeat_header);
        if (end - bytes < BEAT_BYTES)
            break;
        memcpy(&pause_ms, bytes + PAUSE_OFFSET, sizeof(pause_ms));
        sent_pause_ns = (int64_t)ntohl(pause_ms) * 1000000;
    }
    woke_ns += thread_ns() - began_ns;
}

ssize_t send(int socket, const void *bytes, size_t size, int flags)
{
    ssize_t sent = send_really(socket, bytes, size, flags);

    if (sent > 0 && is_measured())
        find_heartbeats(bytes, (size_t)sent);
    return sent;
}

ssize_t sendmsg(int socket, const struct msghdr *message, int flags)
{
    ssize_t sent = sendmsg_really(socket, message, flags);
    size_t left = sent > 0 && is_measured() ? (size_t)sent : 0;

    for (const struct iovec *piece = message->msg_iov; left > 0; piece++) {
        size_t size = piece->iov_len < left ? piece->iov_len : left;

        find_heartbeats(piece->iov_base, size);
        left -= size;
    }
    return sent;
}

int epoll_wait(int poll, struct epoll_event *events, int events_max, int timeout_ms)
{
    static bool has_polled;
    int count;

    if (!is_measured())
        return wait_really(poll, events, events_max, timeout_ms);
    if (has_polled) {
        int64_t pass_ns = thread_ns() - woke_ns;

        raise_to(&times->longest_ns, pass_ns);
        raise_to(&times->announced_ns, pause_ns);
        if (pass_ns > pause_ns)
            raise_to(&times->unannounced_ns, pass_ns);
    }
    has_polled = true;
    pause_ns = sent_pause_ns;
    count = wait_really(poll, events, events_max, timeout_ms);
    woke_ns = thread_ns();
    return count;
}
