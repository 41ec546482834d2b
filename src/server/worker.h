/* worker.h -- runs a thread that takes jobs from the main thread by one bounded queue, and returns results by another.
 *
 * The owner embeds a zk_worker_t and says what its jobs and results are; it also bounds their bytes, since the queues
 * count items only.  All workers of a server are in one list, which its loop asks before it sleeps.
 *
 * Whoever puts an item gives it away, and what it wrote before is visible to whoever takes it. */
#ifndef ZK_SERVER_WORKER_H
#define ZK_SERVER_WORKER_H

#include <stdatomic.h>

#include "base/buffer.h"
#include "base/plat.h"
#include "base/queue.h"

typedef struct zk_workers {
    void (*wake)(void *baton); /* called by a worker's thread when it has a result and the main thread may sleep */
    void *baton;
    struct zk_worker *first;
} zk_workers_t;

typedef struct zk_worker_options {
    const char *name; /* of the thread */
    size_t jobs_max, results_max;
    void (*run)(void *owner); /* the thread: takes jobs until there is none */
    void *owner;
    void (*free_result)(void *result); /* for those that are not taken */
} zk_worker_options_t;

/* Private to worker.c. */
typedef struct zk_worker {
    /* constant while the thread runs */
    zk_worker_options_t options;
    apr_pool_t *pool;
    zk_queue_t *jobs, *results;
    /* main thread */
    zk_workers_t *list; /* NULL: stopped */
    struct zk_worker *next;
    plat_thread_t thread;
    bool has_thread;
    zk_buffer_t own_results; /* pointers */
    /* both */
    atomic_bool is_cancelled, has_ended;
} zk_worker_t;

/* ---- the main thread ---- */

/* Add WORKER, which is zeroed, to LIST, which must outlive it.  It has no thread and no queues yet. */
void zk_worker_init(zk_worker_t *worker, zk_workers_t *list, const zk_worker_options_t *options);

/* Start the thread unless it runs.  May be called again after a failure. */
apr_status_t zk_worker_start(zk_worker_t *worker);
bool zk_worker_has_thread(const zk_worker_t *worker);

/* As zk_queue_put and zk_queue_put_wait; ZK_E_CLOSED without a thread. */
apr_status_t zk_worker_put(zk_worker_t *worker, void *job);
apr_status_t zk_worker_put_wait(zk_worker_t *worker, void *job);

/* Add a RESULT for which no thread was needed.  These come before the thread's; the caller bounds their number. */
void zk_worker_add_result(zk_worker_t *worker, void *result);
/* The next result, or NULL. */
void *zk_worker_take_result(zk_worker_t *worker);

/* False if a result of any worker in LIST is waiting; else the next one calls `wake`. */
bool zk_workers_may_sleep(zk_workers_t *list);

/* Wait until the thread has done all jobs, for whose results there must be room; free the results that are left, and
 * leave the list.  A second call does nothing. */
void zk_worker_stop(zk_worker_t *worker);

/* The same for a thread that may hang: it is to drop its jobs, and calls `free_result` itself.  False: it has not ended
 * within WAIT_MS and is left behind, so WORKER and whatever its thread uses must never be freed. */
bool zk_worker_cancel(zk_worker_t *worker, int64_t wait_ms);

/* ---- the worker's thread ---- */

/* Wait for the next job; NULL: the worker stops, and none is left. */
void *zk_worker_wait_job(zk_worker_t *worker);
/* Take up to MAX more into JOBS without waiting; returns their number. */
size_t zk_worker_take_jobs(zk_worker_t *worker, void **jobs, size_t max);
/* Pass RESULT to the main thread; waits for room. */
void zk_worker_reply(zk_worker_t *worker, void *result);
bool zk_worker_is_cancelled(zk_worker_t *worker);

#endif
