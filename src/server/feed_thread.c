/* feed_thread.c -- reads transactions for clients that follow the changes, in a thread of its own.
 *
 * One request is read at a time, and only as much as ZK_FEED_READ_BYTES_MAX: a client that comes from far behind asks
 * many times, and others have their turn in between.  A thread that is left behind at the end keeps its memory, and
 * calls nothing of the server's any more. */
#include "server/feed_thread.h"

#include <stdatomic.h>
#include <string.h>
#include <apr_time.h>

#include "base/budget.h"
#include "base/file_in_use.h"
#include "base/log.h"
#include "base/plat.h"
#include "base/queue.h"
#include "wire/codec.h"

enum { STOP_MS_MAX = 2000 };

typedef struct job {
    zk_feed_answer_t answer; /* first, so that its address is the job's */
    int64_t upto_zxid;
    uint8_t *request; /* encoded */
    size_t size;
} job_t;

struct zk_feed_thread {
    zk_feed_source_t source;
    void (*wake)(void *baton);
    void *baton;
    apr_pool_t *pool;
    zk_queue_t *jobs;    /* to the thread */
    zk_queue_t *answers; /* from it */
    size_t under_way;    /* in both */
    bool has_thread;
    _Atomic(bool) stops;
    _Atomic(bool) has_ended;
    plat_thread_t thread;
};

/* ---- the thread ---- */

static void read_for(zk_feed_thread_t *thread, job_t *job)
{
    zk_reader_t reader = zk_reader(job->request, job->size);
    int64_t oldest_zxid = job->answer.batch.oldest_zxid; /* by the source that was asked before */
    zk_changes_request_t request;
    zk_feed_batch_t *batch = &job->answer.batch;

    zk_feed_batch_free(batch);
    zk_feed_batch_init(batch, 0);
    /* the replica has decoded it before */
    ZK_ASSERT(zk_record_decode(&zk_record_changes_request, &request, &reader, batch->arena));
    batch->zxid = request.after_zxid;
    thread->source.read(thread->source.state, &request, job->upto_zxid, batch);
    if (batch->zxid < 0 && batch->oldest_zxid < 0)
        batch->oldest_zxid = oldest_zxid;
}

static void run(void *baton)
{
    zk_feed_thread_t *thread = baton;
    void *job;

    plat_thread_set_name(thread->source.name);
    zk_file_set_patience(ZK_PATIENCE_ENDLESS); /* a log that cannot be read would be reported as a gap */
    while (zk_queue_take_wait(thread->jobs, &job, 1) == 1) {
        if (!atomic_load(&thread->stops))
            read_for(thread, job);
        if (atomic_load(&thread->stops) || zk_file_has_given_up() ||
            zk_queue_put_wait(thread->answers, job) != APR_SUCCESS)
            zk_feed_answer_free(&((job_t *)job)->answer);
    }
    atomic_store(&thread->has_ended, true);
}

/* ---- the main thread ---- */

zk_feed_thread_t *zk_feed_thread_create(zk_feed_source_t source, void (*wake)(void *baton),
                                        void *baton)
{
    zk_feed_thread_t *thread = zk_calloc(1, sizeof(*thread));

    thread->source = source;
    thread->wake = wake;
    thread->baton = baton;
    return thread;
}

/* The answers that may wait for the main thread; with more this thread waits.  A server has two such threads. */
static size_t answers_max(void)
{
    return 1 + (size_t)(zk_budget_least_bytes(ZK_BUDGET_FEED) / 2 / ZK_FEED_BYTES_MAX);
}

static bool start(zk_feed_thread_t *thread)
{
    apr_status_t rv = APR_SUCCESS;

    if (thread->has_thread)
        return true;
    if (thread->pool == NULL) {
        apr_pool_create_unmanaged_ex(&thread->pool, zk_pool_abort, NULL);
        rv = zk_queue_create(&thread->jobs, ZK_FEED_REQUESTS_MAX, NULL, NULL, thread->pool);
        if (rv == APR_SUCCESS)
            rv = zk_queue_create(&thread->answers, answers_max(), thread->wake, thread->baton, thread->pool);
    }
    if (rv == APR_SUCCESS)
        rv = plat_thread_start(&thread->thread, run, thread);
    thread->has_thread = rv == APR_SUCCESS;
    return thread->has_thread;
}

static bool can_take(zk_feed_thread_t *thread)
{
    if (thread->under_way < ZK_FEED_REQUESTS_MAX && start(thread))
        return true;
    zk_warn("A client that follows changes cannot be answered: %s",
            thread->has_thread ? "too many ask at the same time"
                               : "no thread could be started to read for it");
    return false;
}

static void put(zk_feed_thread_t *thread, job_t *job)
{
    thread->under_way++;
    ZK_ASSERT(zk_queue_put(thread->jobs, job) == APR_SUCCESS);
}

bool zk_feed_thread_take(zk_feed_thread_t *thread, uint64_t client, zk_str_t request,
                         int64_t upto_zxid)
{
    job_t *job;

    if (!can_take(thread))
        return false;
    job = zk_calloc(1, sizeof(*job));
    job->answer.client = client;
    job->answer.batch.oldest_zxid = -1;
    job->upto_zxid = upto_zxid;
    job->size = zk_str_size(request);
    job->request = zk_malloc(job->size + 1);
    memcpy(job->request, request.data, job->size);
    put(thread, job);
    return true;
}

bool zk_feed_thread_take_over(zk_feed_thread_t *thread, zk_feed_answer_t *answer)
{
    if (!can_take(thread))
        return false;
    put(thread, (job_t *)answer);
    return true;
}

zk_feed_answer_t *zk_feed_thread_answer(zk_feed_thread_t *thread)
{
    void *job;

    if (!thread->has_thread || zk_queue_take_some(thread->answers, &job, 1) == 0)
        return NULL;
    thread->under_way--;
    return &((job_t *)job)->answer;
}

void zk_feed_answer_free(zk_feed_answer_t *answer)
{
    job_t *job = (job_t *)answer;

    zk_feed_batch_free(&job->answer.batch);
    zk_free(job->request);
    zk_free(job);
}

bool zk_feed_thread_may_sleep(zk_feed_thread_t *thread)
{
    return !thread->has_thread || zk_queue_sleep(thread->answers);
}

/* Wait for the thread to end; false if it does not. */
static bool join(zk_feed_thread_t *thread)
{
    int64_t until_ms = plat_monotonic_ms() + STOP_MS_MAX;

    atomic_store(&thread->stops, true);
    zk_queue_close(thread->jobs);
    zk_queue_close(thread->answers);
    while (!atomic_load(&thread->has_ended) && plat_monotonic_ms() < until_ms)
        apr_sleep(1000);
    if (!atomic_load(&thread->has_ended)) {
        plat_thread_detach(thread->thread);
        return false;
    }
    plat_thread_join(thread->thread);
    return true;
}

void zk_feed_thread_stop(zk_feed_thread_t *thread)
{
    zk_feed_answer_t *answer;

    if (thread == NULL || (thread->has_thread && !join(thread)))
        return;
    while ((answer = zk_feed_thread_answer(thread)) != NULL)
        zk_feed_answer_free(answer);
    thread->source.close(thread->source.state);
    if (thread->pool != NULL)
        apr_pool_destroy(thread->pool);
    zk_free(thread);
}
