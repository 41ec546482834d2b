/* calls.c -- times calls of ZooKeeper's C API, for library.py.
 *
 *   calls HOST:PORT get|set IN_FLIGHT COUNT
 *
 * Makes COUNT calls in batches of IN_FLIGHT, and prints the elapsed time and the CPU time of all threads per call, in
 * microseconds.  With THREADED, a batch of one is a synchronous call. */
#include <poll.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <zookeeper/zookeeper.h>

static zhandle_t *zh;
static char path[64], value[128];
static int is_set, pending;
static sem_t batch_done;

static void check(int rc)
{
    if (rc == ZOK)
        return;
    fprintf(stderr, "calls: %s\n", zerror(rc));
    exit(1);
}

static void on_set(int rc, const struct Stat *stat, const void *data)
{
    (void)stat, (void)data;
    check(rc);
    if (--pending == 0)
        sem_post(&batch_done);
}

static void on_get(int rc, const char *bytes, int length, const struct Stat *stat, const void *data)
{
    (void)bytes;
    on_set(rc == ZOK && length != sizeof(value) ? ZDATAINCONSISTENCY : rc, stat, data);
}

static void on_create(int rc, const char *created, const void *data)
{
    if (rc == ZOK)
        snprintf(path, sizeof(path), "%s", created);
    on_set(rc, NULL, data);
}

static void wait_for_batch(void)
{
#ifndef THREADED
    while (pending > 0) {
        struct pollfd socket;
        struct timeval wait;
        int interest;

        check(zookeeper_interest(zh, &socket.fd, &interest, &wait));
        socket.events = (interest & ZOOKEEPER_READ ? POLLIN : 0) | (interest & ZOOKEEPER_WRITE ? POLLOUT : 0);
        if (poll(&socket, 1, wait.tv_sec * 1000 + wait.tv_usec / 1000) > 0)
            zookeeper_process(zh, (socket.revents & ~POLLOUT ? ZOOKEEPER_READ : 0) |
                                      (socket.revents & POLLOUT ? ZOOKEEPER_WRITE : 0));
    }
#endif
    sem_wait(&batch_done);
}

static void run_batch(int size)
{
#ifdef THREADED
    if (size == 1) {
        int length = sizeof(value);

        check(is_set ? zoo_set(zh, path, value, length, -1) : zoo_get(zh, path, 0, value, &length, NULL));
        return;
    }
#endif
    pending = size;
    for (int i = 0; i < size; i++)
        check(is_set ? zoo_aset(zh, path, value, sizeof(value), -1, on_set, NULL)
                     : zoo_aget(zh, path, 0, on_get, NULL));
    wait_for_batch();
}

static double read_us(clockid_t clock)
{
    struct timespec now;

    clock_gettime(clock, &now);
    return now.tv_sec * 1e6 + now.tv_nsec / 1e3;
}

int main(int argc, char **argv)
{
    int in_flight, count, done;
    double began_us, used_us;

    if (argc != 5 || (in_flight = atoi(argv[3])) < 1 || (count = atoi(argv[4])) < 1) {
        fputs("usage: calls HOST:PORT get|set IN_FLIGHT COUNT\n", stderr);
        return 2;
    }
    is_set = strcmp(argv[2], "set") == 0;
    sem_init(&batch_done, 0, 0);
    zoo_set_debug_level(ZOO_LOG_LEVEL_ERROR);
    zh = zookeeper_init(argv[1], NULL, 30000, NULL, NULL, 0);
    /* By default ZooKeeper's library resolves its hosts in every iteration.  This is its fastest setting. */
    check(zoo_set_servers_resolution_delay(zh, -1));
    pending = 1;
    check(zoo_acreate(zh, "/calls", value, sizeof(value), &ZOO_OPEN_ACL_UNSAFE, ZOO_EPHEMERAL_SEQUENTIAL, on_create,
                      NULL));
    wait_for_batch();
    run_batch(in_flight);
    began_us = read_us(CLOCK_MONOTONIC);
    used_us = read_us(CLOCK_PROCESS_CPUTIME_ID);
    for (done = 0; done < count; done += in_flight)
        run_batch(in_flight);
    printf("%f %f\n", (read_us(CLOCK_MONOTONIC) - began_us) / done,
           (read_us(CLOCK_PROCESS_CPUTIME_ID) - used_us) / done);
    zookeeper_close(zh);
    return 0;
}
