/* plat_thread.c -- starts, names and joins threads on POSIX systems. */
#include "base/plat.h"

#include <pthread.h>
#include <sys/resource.h>

#include <apr_strings.h>

#include "base/status.h"
#include "kernel.h"

/* The usual 8 MB count against `ulimit -d` and `-v` even if unused, and a server has dozens of threads. */
enum { STACK_BYTES = 512 * 1024 };

typedef struct thread_start {
    void (*run)(void *baton);
    void *baton;
} thread_start_t;

static void *run_thread(void *baton)
{
    thread_start_t start = *(thread_start_t *)baton;

    zk_free(baton);
    start.run(start.baton);
    return NULL;
}

apr_status_t plat_thread_start(plat_thread_t *thread, void (*run)(void *baton), void *baton)
{
    thread_start_t *start = zk_malloc(sizeof(*start));
    pthread_attr_t attributes;
    pthread_t made;
    int error;

    start->run = run;
    start->baton = baton;
    error = pthread_attr_init(&attributes);
    if (error == 0) {
        (void)pthread_attr_setstacksize(&attributes, STACK_BYTES); /* where refused, the usual size stays */
        error = pthread_create(&made, &attributes, run_thread, start);
        pthread_attr_destroy(&attributes);
    }
    if (error != 0) {
        zk_free(start);
        return error;
    }
    thread->handle = (uintptr_t)made;
    return APR_SUCCESS;
}

void plat_thread_join(plat_thread_t thread)
{
    ZK_ASSERT(pthread_join((pthread_t)thread.handle, NULL) == 0);
}

void plat_thread_detach(plat_thread_t thread)
{
    ZK_ASSERT(pthread_detach((pthread_t)thread.handle) == 0);
}

bool plat_thread_is_current(plat_thread_t thread)
{
    return pthread_equal((pthread_t)thread.handle, pthread_self()) != 0;
}

void plat_thread_set_name(const char *name)
{
    char cut[16]; /* Linux refuses longer names */

    apr_cpystrn(cut, name, sizeof(cut));
    plat_kernel_name_thread(cut);
}

void plat_thread_set_background(void)
{
#ifdef __linux__ /* elsewhere this would be the whole process */
    (void)setpriority(PRIO_PROCESS, 0, 19);
#endif
}
