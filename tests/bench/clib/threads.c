/* threads.c -- makes synchronous calls of ZooKeeper's C API from many threads, or opens handles, for interfaces.py.
 *
 *   threads HOST:PORT THREADS CALLS     all threads together make CALLS reads on one handle
 *   threads HOST:PORT 0 HANDLES         opens a handle, reads once and closes it, HANDLES times */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <zookeeper/zookeeper.h>

enum { THREADS_MAX = 1000 };

static zhandle_t *zh;

static void check(int rc)
{
    if (rc == ZOK)
        return;
    fprintf(stderr, "threads: %s\n", zerror(rc));
    exit(1);
}

static void *read_value(void *count)
{
    for (long i = 0; i < *(const long *)count; i++) {
        char value[2048];
        int length = sizeof(value);

        check(zoo_get(zh, "/value", 0, value, &length, NULL));
    }
    return NULL;
}

static void use_handle(const char *hosts, long threads, long calls_each)
{
    pthread_t started[THREADS_MAX];

    zh = zookeeper_init(hosts, NULL, 30000, NULL, NULL, 0);
    /* By default ZooKeeper's library resolves its hosts in every iteration.  This is its fastest setting. */
    check(zoo_set_servers_resolution_delay(zh, -1));
    for (long i = 0; i < threads; i++)
        check(pthread_create(&started[i], NULL, read_value, &calls_each) == 0 ? ZOK : ZSYSTEMERROR);
    for (long i = 0; i < threads; i++)
        pthread_join(started[i], NULL);
    if (threads == 0)
        read_value(&calls_each);
    check(zookeeper_close(zh));
}

int main(int argc, char **argv)
{
    long threads, count;

    if (argc != 4 || (threads = atol(argv[2])) < 0 || threads > THREADS_MAX || (count = atol(argv[3])) < 1) {
        fputs("usage: threads HOST:PORT THREADS COUNT\n", stderr);
        return 2;
    }
    zoo_set_debug_level(0);
    if (threads > 0)
        use_handle(argv[1], threads, count / threads);
    for (long i = 0; threads == 0 && i < count; i++)
        use_handle(argv[1], 0, 1);
    return 0;
}
