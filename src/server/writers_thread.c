/* writers_thread.c -- loads the notes of who has written, and saves new ones in a thread of its own.
 *
 * While the thread has a job and another one waits, further notes gather in the replica, which bounds them. */
#include "server/writers_thread.h"

#include <apr_strings.h>

#include "audit/writers.h"
#include "base/log.h"
#include "replica/feed/writer_notes.h"
#include "store/needed.h"
#include "store/writers_file.h"

enum { STOP_MS_MAX = 2000 };

struct zk_writers_thread {
    zk_worker_t worker;
    zk_buffer_t *unsaved; /* the replica's */
    atomic_bool has_job;  /* that the thread has not taken */
    bool has_failed;      /* to start it */
    const char *dir;
    zk_needed_t *needed;
    apr_pool_t *pool; /* the thread's, once it runs */
};

static void run(void *baton)
{
    zk_writers_thread_t *thread = baton;
    bool is_failing = false;
    zk_buffer_t *lines;
    apr_pool_t *scratch;

    apr_pool_create_ex(&scratch, thread->pool, zk_pool_abort, NULL);
    while ((lines = zk_worker_wait_job(&thread->worker)) != NULL) {
        zk_note_t note = {""};
        apr_status_t rv;

        atomic_store(&thread->has_job, false);
        rv = zk_needed_verify(thread->needed, &note);
        if (rv == APR_SUCCESS)
            rv = zk_writers_file_append(thread->dir, zk_buffer_str(lines), ZK_WRITERS_GENERATION_BYTES, scratch, &note);
        if (rv != APR_SUCCESS && !is_failing)
            zk_warn("History will not name the clients of some changes: %s", note.text);
        is_failing = rv != APR_SUCCESS;
        zk_buffer_free(lines);
        zk_free(lines);
        apr_pool_clear(scratch);
    }
}

zk_writers_thread_t *zk_writers_thread_create(zk_replica_t *replica, const zk_store_t *store, zk_workers_t *workers)
{
    const char *dir = zk_store_snapshot_dir(store);
    zk_writers_thread_t *thread = zk_calloc(1, sizeof(*thread));
    const zk_worker_options_t options = {.name = "zk-writers",
                                         .jobs_max = 2, /* one more for the stop */
                                         .results_max = 1,
                                         .run = run,
                                         .owner = thread,
                                         .free_result = zk_free};
    zk_buffer_t lines = ZK_BUFFER_INIT;
    zk_note_t note = {""};

    apr_pool_create_unmanaged_ex(&thread->pool, zk_pool_abort, NULL);
    thread->dir = apr_pstrdup(thread->pool, dir);
    thread->needed = store->needed;
    zk_needed_retain(thread->needed, thread->pool);
    if (zk_writers_file_read(&lines, dir, ZK_WRITERS_GENERATION_BYTES, thread->pool, &note) != APR_SUCCESS)
        zk_warn("History will not name the clients of earlier changes: %s", note.text);
    zk_writer_notes_start(replica, zk_buffer_str(&lines));
    zk_buffer_free(&lines);
    thread->unsaved = zk_writer_notes_unsaved(replica);
    zk_worker_init(&thread->worker, workers, &options);
    return thread;
}

static void give_job(zk_writers_thread_t *thread)
{
    zk_buffer_t *lines;

    if (zk_worker_start(&thread->worker) != APR_SUCCESS) {
        if (!thread->has_failed)
            zk_warn("History will not name the clients of some changes: no thread could be started to save them");
        thread->has_failed = true;
        zk_buffer_clear(thread->unsaved);
        return;
    }
    lines = zk_malloc(sizeof(*lines));
    *lines = *thread->unsaved;
    *thread->unsaved = ZK_BUFFER_INIT;
    atomic_store(&thread->has_job, true);
    ZK_ASSERT(zk_worker_put(&thread->worker, lines) == APR_SUCCESS);
}

void zk_writers_thread_flush(zk_writers_thread_t *thread)
{
    if (thread != NULL && zk_buffer_size(thread->unsaved) > 0 && !atomic_load(&thread->has_job))
        give_job(thread);
}

void zk_writers_thread_stop(zk_writers_thread_t *thread)
{
    if (thread == NULL)
        return;
    if (zk_buffer_size(thread->unsaved) > 0)
        give_job(thread);
    if (!zk_worker_cancel(&thread->worker, STOP_MS_MAX))
        return;
    apr_pool_destroy(thread->pool);
    zk_free(thread);
}
