/* jobs.c -- handles requests in worker threads, because the thread that serves HTTP must not block. */
#include "console/console_internal.h"

#include <string.h>

struct zk_console_job {
    zk_console_job_t *next;
    zk_console_t *console;
    zk_http_exchange_t *exchange; /* held */
    zk_console_answer_fn_t *answer;
    zk_buffer_t body;
};

void zk_console_lock(zk_console_t *console)
{
    (void)apr_thread_mutex_lock(console->lock);
}

void zk_console_unlock(zk_console_t *console)
{
    (void)apr_thread_mutex_unlock(console->lock);
}

static void free_job(zk_console_job_t *job)
{
    zk_http_release(job->exchange);
    if (zk_buffer_size(&job->body) > 0)
        memset(zk_buffer_bytes(&job->body), 0, zk_buffer_size(&job->body)); /* perhaps a password */
    zk_buffer_free(&job->body);
    zk_free(job);
}

/* ---- workers ---- */

static bool may_be_slow(const zk_console_job_t *job)
{
    return job->answer != zk_console_answer_overview;
}

/* Remove the first job that may run now from the queue; NULL: there is none.  Under the lock. */
static zk_console_job_t *dequeue(zk_console_t *console)
{
    zk_console_job_t *before = NULL, *job = console->first_job;

    for (; job != NULL && may_be_slow(job) && console->slow_count >= ZK_CONSOLE_WORKERS - 1; job = job->next)
        before = job;
    if (job == NULL)
        return NULL;
    *(before != NULL ? &before->next : &console->first_job) = job->next;
    if (job == console->last_job)
        console->last_job = before;
    console->jobs_count--;
    console->slow_count += may_be_slow(job);
    return job;
}

static void run_job(zk_console_t *console, zk_console_job_t *job)
{
    zk_console_extend_login(console, job->exchange);
    if (zk_console_has_expected_login(console, job->exchange))
        job->answer(console, job->exchange,
                    zk_str_n((const char *)zk_buffer_bytes(&job->body), zk_buffer_size(&job->body)));
    free_job(job);
}

static void work(void *baton)
{
    zk_console_t *console = baton;

    plat_thread_set_name("zk-console");
    zk_console_lock(console);
    while (!atomic_load(&console->is_stopping)) {
        zk_console_job_t *job = dequeue(console);
        bool is_slow = job != NULL && may_be_slow(job);

        if (job == NULL) {
            (void)apr_thread_cond_wait(console->changed, console->lock);
            continue;
        }
        zk_console_unlock(console);
        run_job(console, job);
        zk_console_lock(console);
        console->slow_count -= is_slow;
    }
    zk_console_unlock(console);
}

apr_status_t zk_console_start_workers(zk_console_t *console)
{
    apr_status_t rv = APR_SUCCESS;

    while (console->workers_count < ZK_CONSOLE_WORKERS && rv == APR_SUCCESS) {
        rv = plat_thread_start(&console->workers[console->workers_count], work, console);
        console->workers_count += rv == APR_SUCCESS;
    }
    return rv;
}

void zk_console_stop_workers(zk_console_t *console)
{
    for (int i = 0; i < console->workers_count; i++)
        plat_thread_join(console->workers[i]);
    while (console->first_job != NULL) {
        zk_console_job_t *job = console->first_job;

        console->first_job = job->next;
        free_job(job);
    }
}

/* ---- the thread of HTTP ---- */

static void enqueue(zk_console_job_t *job)
{
    zk_console_t *console = job->console;
    bool is_full;

    zk_console_lock(console);
    is_full = console->jobs_count >= ZK_CONSOLE_JOBS_MAX || atomic_load(&console->is_stopping);
    if (!is_full) {
        if (console->first_job == NULL)
            console->first_job = job;
        else
            console->last_job->next = job;
        console->last_job = job;
        console->jobs_count++;
        (void)apr_thread_cond_broadcast(console->changed);
    }
    zk_console_unlock(console);
    if (is_full) {
        zk_http_refuse(job->exchange, 503,
                       "%d requests of the console are waiting; try again in a few seconds",
                       ZK_CONSOLE_JOBS_MAX);
        free_job(job);
    }
}

/* Collects the body of a job; belongs to the thread of HTTP. */
typedef struct collector {
    zk_console_job_t *job; /* NULL: it was given to the workers */
} collector_t;

static bool take_body(void *baton, zk_http_exchange_t *exchange, const void *bytes, size_t size,
                      bool is_last)
{
    collector_t *collector = baton;
    zk_console_job_t *job = collector->job;

    (void)exchange;
    zk_buffer_append(&job->body, bytes, size);
    if (is_last) {
        collector->job = NULL;
        enqueue(job);
    }
    return true;
}

/* The exchange is over, perhaps before its body was complete. */
static void drop_collector(void *baton, zk_http_exchange_t *exchange)
{
    collector_t *collector = baton;

    (void)exchange;
    if (collector->job != NULL)
        free_job(collector->job);
    zk_free(collector);
}

void zk_console_give_job(zk_console_t *console, zk_http_exchange_t *exchange,
                         zk_console_answer_fn_t *answer, bool has_body)
{
    static const zk_http_events_t events = {.closed = drop_collector};
    collector_t *collector;
    zk_console_job_t *job = zk_calloc(1, sizeof(*job));

    job->console = console;
    job->exchange = zk_http_hold(exchange);
    job->answer = answer;
    if (!has_body) {
        enqueue(job);
        return;
    }
    collector = zk_malloc(sizeof(*collector));
    collector->job = job;
    zk_http_set_events(exchange, &events, collector);
    zk_http_receive(exchange, take_body, collector);
}
