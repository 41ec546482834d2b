/* feed_thread.c -- reads transactions for clients that follow the changes, in a thread of its own.
 *
 * One request is read at a time, and only as much as ZK_FEED_READ_BYTES_MAX: a client that comes from far behind asks
 * many times, and others have their turn in between.  A thread that is left behind at the end keeps its memory, and
 * calls nothing of the server's any more. */
#include "server/feed_thread.h"

#include <string.h>

#include "base/budget.h"
#include "base/file_in_use.h"
#include "base/log.h"
#include "wire/codec.h"

enum { STOP_MS_MAX = 2000 };

typedef struct feed_job {
    zk_feed_answer_t answer; /* first, so that its address is the job's */
    int64_t upto_zxid;
    uint8_t *request; /* encoded */
    size_t size;
} feed_job_t;

struct zk_feed_thread {
    zk_feed_source_t source;
    zk_worker_t worker;
    size_t under_way; /* in its queues */
};

/* ---- the thread ---- */

static int64_t find_time(const zk_history_t *history, const zk_log_search_t *search, apr_pool_t *scratch)
{
    zk_note_t doubt;

    if (search->wants_last)
        return zk_history_find_time(history, search->limit, scratch, &doubt);
    if (zk_history_time_after(history, 0, scratch) > search->limit) /* the first occurrence is before these files */
        return -1;
    return zk_history_find_time(history, search->limit, scratch, NULL);
}

/* The zxid that SEARCH finds among the committed transactions; -1: none. */
static int64_t search_log(const zk_feed_source_t *source, const zk_log_search_t *search, int64_t upto_zxid)
{
    const zk_history_t *history;
    apr_pool_t *scratch;
    int64_t zxid = -1;

    apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL);
    history = source->list(source->state, upto_zxid, scratch);
    if (history != NULL)
        zxid = search->is_time ? find_time(history, search, scratch)
                               : zk_history_find_zxid(history, search->limit, scratch);
    apr_pool_destroy(scratch);
    return zxid < upto_zxid ? zxid : upto_zxid;
}

static void read_for(zk_feed_thread_t *thread, feed_job_t *job)
{
    zk_reader_t reader = zk_reader(job->request, job->size);
    int64_t oldest_zxid = job->answer.batch.oldest_zxid; /* by the source that was asked before */
    zk_changes_request_t request;
    zk_log_search_t search;
    zk_feed_batch_t *batch = &job->answer.batch;

    zk_feed_batch_free(batch);
    zk_feed_batch_init(batch, 0);
    /* the replica has decoded it before */
    ZK_ASSERT(zk_record_decode(&zk_record_changes_request, &request, &reader, batch->arena));
    if (request.after_zxid < 0) {
        ZK_ASSERT(zk_record_decode(&zk_record_log_search, &search, &reader, batch->arena));
        batch->is_search = true;
        batch->zxid = search_log(&thread->source, &search, job->upto_zxid);
        return;
    }
    batch->zxid = request.after_zxid;
    thread->source.read(thread->source.state, &request, job->upto_zxid, batch);
    if (batch->zxid < 0 && batch->oldest_zxid < 0)
        batch->oldest_zxid = oldest_zxid;
}

static void run(void *baton)
{
    zk_feed_thread_t *thread = baton;
    feed_job_t *job;

    zk_file_set_patience(ZK_PATIENCE_ENDLESS); /* a log that cannot be read would be reported as a gap */
    while ((job = zk_worker_wait_job(&thread->worker)) != NULL) {
        if (!zk_worker_is_cancelled(&thread->worker))
            read_for(thread, job);
        if (zk_worker_is_cancelled(&thread->worker) || zk_file_has_given_up())
            zk_feed_answer_free(&job->answer);
        else
            zk_worker_reply(&thread->worker, job);
    }
}

static void free_answer(void *answer)
{
    zk_feed_answer_free(answer);
}

/* ---- the main thread ---- */

/* The answers that may wait for the main thread; with more this thread waits.  A server has two such threads. */
static size_t answers_max(void)
{
    return 1 + (size_t)(zk_budget_least_bytes(ZK_BUDGET_FEED) / 2 / ZK_FEED_BYTES_MAX);
}

zk_feed_thread_t *zk_feed_thread_create(zk_feed_source_t source, zk_workers_t *workers)
{
    zk_feed_thread_t *thread = zk_calloc(1, sizeof(*thread));
    const zk_worker_options_t options = {.name = source.name,
                                         .jobs_max = ZK_FEED_REQUESTS_MAX,
                                         .results_max = answers_max(),
                                         .run = run,
                                         .owner = thread,
                                         .free_result = free_answer};

    thread->source = source;
    zk_worker_init(&thread->worker, workers, &options);
    return thread;
}

static bool can_take(zk_feed_thread_t *thread)
{
    if (thread->under_way < ZK_FEED_REQUESTS_MAX && zk_worker_start(&thread->worker) == APR_SUCCESS)
        return true;
    zk_warn("A client that follows changes cannot be answered: %s",
            zk_worker_has_thread(&thread->worker) ? "too many ask at the same time"
                                                  : "no thread could be started to read for it");
    return false;
}

static void put(zk_feed_thread_t *thread, feed_job_t *job)
{
    thread->under_way++;
    ZK_ASSERT(zk_worker_put(&thread->worker, job) == APR_SUCCESS);
}

bool zk_feed_thread_take(zk_feed_thread_t *thread, uint64_t client, zk_str_t request,
                         int64_t upto_zxid)
{
    feed_job_t *job;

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
    put(thread, (feed_job_t *)answer);
    return true;
}

zk_feed_answer_t *zk_feed_thread_answer(zk_feed_thread_t *thread)
{
    zk_feed_answer_t *answer = zk_worker_take_result(&thread->worker);

    if (answer != NULL)
        thread->under_way--;
    return answer;
}

void zk_feed_answer_free(zk_feed_answer_t *answer)
{
    feed_job_t *job = (feed_job_t *)answer;

    zk_feed_batch_free(&job->answer.batch);
    zk_free(job->request);
    zk_free(job);
}

void zk_feed_thread_stop(zk_feed_thread_t *thread)
{
    if (thread == NULL || !zk_worker_cancel(&thread->worker, STOP_MS_MAX))
        return;
    thread->source.close(thread->source.state);
    zk_free(thread);
}
