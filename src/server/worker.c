/* worker.c -- starts and ends worker threads, and passes jobs and results between them and the main thread. */
#include "server/worker.h"

#include <string.h>
#include <apr_time.h>

/* ---- the worker's thread ---- */

static void run(void *baton)
{
    zk_worker_t *worker = baton;

    plat_thread_set_name(worker->options.name);
    worker->options.run(worker->options.owner);
    atomic_store(&worker->has_ended, true);
}

void *zk_worker_wait_job(zk_worker_t *worker)
{
    void *job = NULL;

    return zk_queue_take_wait(worker->jobs, &job, 1) == 1 ? job : NULL;
}

size_t zk_worker_take_jobs(zk_worker_t *worker, void **jobs, size_t max)
{
    return zk_queue_take_some(worker->jobs, jobs, max);
}

void zk_worker_reply(zk_worker_t *worker, void *result)
{
    if (zk_queue_put_wait(worker->results, result) != APR_SUCCESS)
        worker->options.free_result(result);
}

bool zk_worker_is_cancelled(zk_worker_t *worker)
{
    return atomic_load(&worker->is_cancelled);
}

/* ---- the main thread ---- */

void zk_worker_init(zk_worker_t *worker, zk_workers_t *list, const zk_worker_options_t *options)
{
    worker->options = *options;
    worker->list = list;
    worker->next = list->first;
    list->first = worker;
}

apr_status_t zk_worker_start(zk_worker_t *worker)
{
    const zk_workers_t *list = worker->list;
    apr_status_t rv;

    ZK_ASSERT(list != NULL);
    if (worker->has_thread)
        return APR_SUCCESS;
    apr_pool_create_unmanaged_ex(&worker->pool, zk_pool_abort, NULL); /* it may outlive all others */
    rv = zk_queue_create(&worker->jobs, worker->options.jobs_max, NULL, NULL, worker->pool);
    if (rv == APR_SUCCESS)
        rv = zk_queue_create(&worker->results, worker->options.results_max, list->wake, list->baton, worker->pool);
    if (rv == APR_SUCCESS)
        rv = plat_thread_start(&worker->thread, run, worker);
    if (rv != APR_SUCCESS)
        apr_pool_destroy(worker->pool);
    worker->has_thread = rv == APR_SUCCESS;
    return rv;
}

bool zk_worker_has_thread(const zk_worker_t *worker)
{
    return worker->has_thread;
}

apr_status_t zk_worker_put(zk_worker_t *worker, void *job)
{
    return worker->has_thread ? zk_queue_put(worker->jobs, job) : ZK_E_CLOSED;
}

apr_status_t zk_worker_put_wait(zk_worker_t *worker, void *job)
{
    return worker->has_thread ? zk_queue_put_wait(worker->jobs, job) : ZK_E_CLOSED;
}

void zk_worker_add_result(zk_worker_t *worker, void *result)
{
    zk_buffer_append(&worker->own_results, &result, sizeof(result));
}

void *zk_worker_take_result(zk_worker_t *worker)
{
    void *result = NULL;

    if (zk_buffer_size(&worker->own_results) > 0) {
        memcpy(&result, zk_buffer_bytes(&worker->own_results), sizeof(result));
        zk_buffer_consume(&worker->own_results, sizeof(result));
    } else if (worker->has_thread) {
        (void)zk_queue_take_some(worker->results, &result, 1);
    }
    return result;
}

bool zk_workers_may_sleep(zk_workers_t *list)
{
    for (zk_worker_t *worker = list->first; worker != NULL; worker = worker->next)
        if (zk_buffer_size(&worker->own_results) > 0 || (worker->has_thread && !zk_queue_sleep(worker->results)))
            return false;
    return true;
}

/* Free the results that are left, and take WORKER off its list. */
static void leave(zk_worker_t *worker)
{
    zk_worker_t **place = &worker->list->first;
    void *result;

    while ((result = zk_worker_take_result(worker)) != NULL)
        worker->options.free_result(result);
    zk_buffer_free(&worker->own_results);
    while (*place != worker)
        place = &(*place)->next;
    *place = worker->next;
    worker->list = NULL;
    worker->has_thread = false;
}

void zk_worker_stop(zk_worker_t *worker)
{
    bool had_thread = worker->has_thread;

    if (worker->list == NULL)
        return;
    if (had_thread) {
        zk_queue_close(worker->jobs);
        plat_thread_join(worker->thread);
    }
    leave(worker);
    if (had_thread)
        apr_pool_destroy(worker->pool);
}

bool zk_worker_cancel(zk_worker_t *worker, int64_t wait_ms)
{
    int64_t until_ms = plat_monotonic_ms() + wait_ms;

    if (worker->has_thread) {
        atomic_store(&worker->is_cancelled, true);
        zk_queue_close(worker->jobs);
        zk_queue_close(worker->results); /* no later result calls `wake` */
        while (!atomic_load(&worker->has_ended) && plat_monotonic_ms() < until_ms)
            apr_sleep(1000);
        if (!atomic_load(&worker->has_ended)) {
            plat_thread_detach(worker->thread);
            leave(worker);
            return false;
        }
    }
    zk_worker_stop(worker);
    return true;
}
