/* snapshot_thread.c -- writes snapshots, purges old files and watches the free disk space, in a
 * thread of its own, so that neither requests nor the log wait for a large file.
 *
 * Jobs are small tagged structs in one queue, in order.  A job of kind CHUNK_WRITTEN is sent back
 * for each chunk, so that the main thread learns through the same queue that there is room and that
 * reports are ready. */
#include "server/snapshot_thread.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <string.h>
#include <apr_strings.h>

#include "base/file_in_use.h"
#include "base/log.h"
#include "base/plat.h"
#include "server/space.h"
#include "store/extra.h"
#include "store/history_start.h"
#include "store/owner.h"
#include "wire/health.h"

enum {
    JOBS_MAX = 1024,
    CHUNKS_UNDER_WAY_MAX = 4,
    HUNG_MS = 10000,
    /* Between two updates of the marker in the data directory that shows that this server runs. */
    TOUCH_MS = 600000,
    /* Between two purges while another program has a file open that is to be removed, or while a disk stays full. */
    PURGE_RETRY_MS = 10000,
    /* How long an exported snapshot keeps its name, so that its senders can open it. */
    EXPORT_KEEP_MS = 10000,
    /* Between two searches for the start of the history, which a cleanup job or a leader's snapshot can move. */
    HISTORY_CHECK_MS = 10000,
    /* How long a start on a full disk waits for its purge. */
    START_PURGE_MS_MAX = 20000
};

typedef enum snapshot_job_kind {
    JOB_BEGIN,
    JOB_CHUNK,
    JOB_END,
    JOB_ABORT,
    JOB_PURGE,
    JOB_LOOK,
    JOB_CHECK
} snapshot_job_kind_t;

typedef struct snapshot_job {
    snapshot_job_kind_t kind;
    int64_t zxid;
    uint64_t digest;
    zk_blob_t *chunk;
    bool is_received; /* JOB_BEGIN */
    bool is_backup;   /* JOB_BEGIN */
    bool is_scheduled; /* JOB_PURGE */
    int64_t size;     /* JOB_BEGIN, JOB_LOOK: bytes of that snapshot, or of the next one */
    bool may_purge;   /* JOB_LOOK */
    bool is_extra;    /* JOB_END */
    zk_extra_t extra;
} snapshot_job_t;

/* A message to the main thread: a report, that a chunk is written, or only that it should wake up. */
typedef struct news {
    bool is_report;
    bool is_wakeup;
    zk_snapshot_report_t report;
} news_t;

struct zk_snapshot_thread {
    zk_store_t *store;
    int retain_count;
    bool spares_history;
    zk_worker_t worker;
    apr_pool_t *pool;
    /* main thread */
    bool active;   /* begun and not ended */
    bool received; /* its chunks come from a leader, not from our own tree */
    bool is_extra;
    zk_extra_t extra;
    bool is_backup_next;
    int under_way;
    bool stopped;
    /* snapshot thread */
    apr_pool_t *file_pool;
    zk_snapshot_writer_t *writer;
    int64_t zxid, began_ms;
    bool is_received, is_export;
    apr_pool_t *exports; /* removes the exported snapshots when it is cleared */
    int64_t exports_end_ms;
    apr_status_t status;
    zk_note_t note;
    zk_space_t spaces[2]; /* of the disks of snapshots and of logs */
    zk_spared_t spared;
    int64_t snapshot_bytes; /* of the next one, as of the last check of the space */
    int64_t touched_ms;
    int64_t next_history_ms; /* when to search for the start of the history again */
    int64_t purge_retry_ms;  /* 0: no purge is put off for a file in use */
    zk_purge_t put_off_kind; /* the most thorough of those that are */
    bool was_in_use;         /* a file, at the last attempt */
    int64_t full_purge_ms;   /* while a disk stays full: when to repeat the ordinary purge */
    bool has_purge_failed;   /* the last one for space */
    bool has_repair_failed;  /* the last snapshot for lost files */
    /* both threads */
    atomic_bool has_waiting_write, is_check_queued, is_log_lost, has_saved_again, has_late_logs;
    atomic_int looks; /* requested and not done */
    atomic_int loss;  /* a zk_files_loss_t */
    atomic_int space_level; /* a zk_space_level_t */
    _Atomic(int64_t) free_bytes, full_in_ms;
    _Atomic(int64_t) history_start_ms; /* see store/history_start.h */
    _Atomic(int64_t) job_ms; /* when the current job began; 0: there is none, or it purges, which can take long */
};

static void trim_history(zk_snapshot_thread_t *thread, int64_t snapshot_bytes);

static bool is_repairable(zk_files_loss_t loss)
{
    return loss == ZK_FILES_LOST || loss == ZK_FILES_LOST_OPEN_LOG;
}

static void check_files(zk_snapshot_thread_t *thread)
{
    const bool has_waiting_write = atomic_load(&thread->has_waiting_write);
    const bool is_receiving = thread->is_received && thread->file_pool != NULL;
    bool is_log_lost, was_log_lost, has_late_logs;
    zk_files_loss_t loss, before;
    apr_pool_t *scratch;
    zk_note_t note;
    news_t *news;

    apr_pool_create_ex(&scratch, thread->pool, zk_pool_abort, NULL);
    loss = zk_needed_check(thread->store, has_waiting_write || is_receiving, scratch, &note);
    has_late_logs = loss == ZK_FILES_DETACHED && zk_owner_has_awaited_logs(thread->store, scratch);
    apr_pool_destroy(scratch);
    if (has_late_logs) {
        atomic_store(&thread->has_late_logs, true);
        return;
    }
    thread->has_repair_failed &= is_repairable(loss);
    is_log_lost = zk_needed_is_beyond_repair(thread->store) || (has_waiting_write && thread->has_repair_failed);
    was_log_lost = atomic_exchange(&thread->is_log_lost, is_log_lost);
    if (is_repairable(loss))
        atomic_store(&thread->has_saved_again, true);
    before = (zk_files_loss_t)atomic_exchange(&thread->loss, (int)loss);
    if (loss == ZK_FILES_COMPLETE && before != ZK_FILES_COMPLETE)
        zk_info("The data files are complete again");
    if (loss == ZK_FILES_DETACHED && before != ZK_FILES_DETACHED)
        zk_error("The data directory %s. " ZK_HEALTH_DETACHED_HELP, note.text);
    if (is_repairable(loss) && !is_repairable(before))
        zk_error("Data files are missing: %s. The server takes a snapshot; do not stop it until then", note.text);
    if (is_log_lost && !was_log_lost)
        zk_error("This server " ZK_HEALTH_LOG_LOST ". " ZK_HEALTH_LOG_LOST_HELP);
    if (loss == before && is_log_lost == was_log_lost)
        return;
    news = zk_calloc(1, sizeof(*news));
    news->is_wakeup = true;
    zk_worker_reply(&thread->worker, news);
}

static void drop_file(zk_snapshot_thread_t *thread)
{
    if (thread->writer != NULL)
        zk_snapshot_abort(thread->writer);
    thread->writer = NULL;
    if (thread->file_pool != NULL)
        apr_pool_destroy(thread->file_pool);
    thread->file_pool = NULL;
}

/* Refuse to begin a snapshot that would fill the disk: the log would have no room, which ends the
 * server. */
static apr_status_t check_room(zk_snapshot_thread_t *thread, int64_t size)
{
    const char *dir = zk_store_snapshot_dir(thread->store);
    int64_t free_bytes;
    char wanted[24], left[24];

    if (!zk_space_fits_snapshot(thread->store, size, &free_bytes))
        trim_history(thread, size);
    if (zk_space_fits_snapshot(thread->store, size, &free_bytes))
        return APR_SUCCESS;
    zk_space_print_bytes(size, wanted, sizeof(wanted));
    zk_space_print_bytes(free_bytes, left, sizeof(left));
    return zk_note(
        &thread->note, APR_ENOSPC,
        "the disk of '%s' has %s left, too little for a snapshot of about %s and the log", dir,
        left, wanted);
}

static void do_begin(zk_snapshot_thread_t *thread, const snapshot_job_t *job)
{
    drop_file(thread);
    apr_pool_create_ex(&thread->file_pool, thread->pool, zk_pool_abort, NULL);
    thread->zxid = job->zxid;
    thread->began_ms = plat_monotonic_ms();
    thread->is_received = job->is_received;
    check_files(thread);
    thread->is_export = job->is_backup && (zk_snapshot_thread_loss(thread) == ZK_FILES_DETACHED ||
                                           zk_snapshot_thread_is_log_lost(thread));
    if (thread->is_export) {
        thread->status =
            zk_snapshot_export(&thread->writer, thread->store, job->zxid, thread->file_pool, &thread->note);
        return;
    }
    thread->status = job->size > 0 ? check_room(thread, job->size) : APR_SUCCESS;
    if (thread->status == APR_SUCCESS)
        thread->status = (job->is_received ? zk_snapshot_receive : zk_snapshot_begin)(
            &thread->writer, thread->store, job->zxid, thread->file_pool, &thread->note);
}

static void do_chunk(zk_snapshot_thread_t *thread, const snapshot_job_t *job)
{
    if (thread->status == APR_SUCCESS && thread->writer != NULL)
        thread->status =
            zk_snapshot_append(thread->writer, job->chunk->bytes, job->chunk->size, &thread->note);
    zk_blob_release(job->chunk);
    zk_worker_reply(&thread->worker, zk_calloc(1, sizeof(news_t)));
}

static apr_status_t remove_export(void *path)
{
    apr_pool_t *scratch;

    apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL);
    (void)apr_file_remove(path, scratch);
    apr_pool_destroy(scratch);
    return APR_SUCCESS;
}

static void report_export(zk_snapshot_thread_t *thread, zk_snapshot_report_t *report, const char *path)
{
    apr_cpystrn(report->export_path, path, sizeof(report->export_path));
    if (thread->exports == NULL)
        apr_pool_create_ex(&thread->exports, thread->pool, zk_pool_abort, NULL);
    apr_pool_cleanup_register(thread->exports, apr_pstrdup(thread->exports, path), remove_export,
                              apr_pool_cleanup_null);
    thread->exports_end_ms = plat_monotonic_ms() + EXPORT_KEEP_MS;
}

static void do_end(zk_snapshot_thread_t *thread, const snapshot_job_t *job)
{
    news_t *news = zk_calloc(1, sizeof(*news));
    const char *name;

    if (thread->status == APR_SUCCESS && thread->writer != NULL) {
        zk_extra_mark(thread->store, thread->zxid, job->is_extra ? &job->extra : NULL,
                      thread->file_pool);
        thread->status = zk_snapshot_finish(thread->writer, (int64_t)job->digest, &name,
                                            &news->report.bytes, &thread->note);
        if (thread->status == APR_SUCCESS)
            thread->writer = NULL;
        if (thread->status == APR_SUCCESS && thread->is_export)
            report_export(thread, &news->report, name);
    }
    news->is_report = true;
    news->report.status = thread->status;
    news->report.is_received = thread->is_received;
    news->report.is_own = !thread->is_received;
    news->report.zxid = thread->zxid;
    news->report.took_ms = plat_monotonic_ms() - thread->began_ms;
    news->report.note = thread->note;
    drop_file(thread);
    if (news->report.status == APR_SUCCESS)
        zk_info("Snapshot taken in %" PRId64 " ms", news->report.took_ms);
    if (!thread->is_export) /* a file that was deleted with the others can be written at the next attempt */
        thread->has_repair_failed = thread->status != APR_SUCCESS && !APR_STATUS_IS_ENOENT(thread->status);
    check_files(thread);
    news->report.lacks_files = zk_snapshot_thread_loss(thread) != ZK_FILES_COMPLETE;
    zk_worker_reply(&thread->worker, news);
}

static void do_abort(zk_snapshot_thread_t *thread)
{
    news_t *news = zk_calloc(1, sizeof(*news));

    news->is_report = true;
    news->report.status = thread->status != APR_SUCCESS ? thread->status : ZK_E_CLOSED;
    news->report.is_aborted = thread->status == APR_SUCCESS;
    news->report.lacks_files = zk_snapshot_thread_loss(thread) != ZK_FILES_COMPLETE;
    news->report.is_own = !thread->is_received;
    news->report.zxid = thread->zxid;
    news->report.note = thread->note;
    drop_file(thread);
    zk_worker_reply(&thread->worker, news);
}

static void purged(void *baton, const char *path, apr_time_t mtime)
{
    char date[APR_CTIME_LEN];

    (void)baton;
    apr_ctime(date, mtime);
    zk_info("Removing file: %s\t%s", date, path);
}

static void report_purge(zk_snapshot_thread_t *thread, apr_status_t rv, const zk_note_t *note)
{
    if (plat_status_is_in_use(rv) && !thread->was_in_use)
        zk_warn("The purge is put off until another program closes a file: %s", note->text);
    else if (rv != APR_SUCCESS && rv != ZK_E_DETACHED && !plat_status_is_in_use(rv))
        zk_error("Error occurred while purging: %s", note->text);
}

static void attempt_purge(zk_snapshot_thread_t *thread, zk_purge_t kind)
{
    apr_pool_t *scratch;
    zk_note_t note;
    apr_status_t rv;

    apr_pool_create_ex(&scratch, thread->pool, zk_pool_abort, NULL);
    atomic_store(&thread->job_ms, 0);
    if (thread->spares_history)
        zk_space_measure_room(&thread->spared, thread->store, thread->snapshot_bytes);
    rv = zk_store_purge_own(thread->store, thread->retain_count, kind, thread->spares_history ? &thread->spared : NULL,
                            purged, NULL, scratch, &note);
    report_purge(thread, rv, &note);
    thread->next_history_ms = 0;
    thread->was_in_use = plat_status_is_in_use(rv);
    if (thread->purge_retry_ms == 0 || kind >= thread->put_off_kind) {
        thread->purge_retry_ms = thread->was_in_use ? plat_monotonic_ms() + PURGE_RETRY_MS : 0;
        thread->put_off_kind = kind;
    }
    apr_pool_destroy(scratch);
}

static void do_purge(zk_snapshot_thread_t *thread, zk_purge_t kind)
{
    zk_info("Purge task started.");
    attempt_purge(thread, kind);
    zk_info("Purge task completed.");
}

/* ---- free disk space ---- */

/* Spared files give way to other programs, and to a growing tree, long before the space is short. */
static void trim_history(zk_snapshot_thread_t *thread, int64_t snapshot_bytes)
{
    thread->snapshot_bytes = snapshot_bytes;
    if (thread->spared.files == 0)
        return;
    zk_space_measure_room(&thread->spared, thread->store, thread->snapshot_bytes);
    if (zk_spared_lacks_room(&thread->spared))
        attempt_purge(thread, ZK_PURGE_LIGHT);
}

static void look(const zk_snapshot_thread_t *thread, zk_space_t *space, const char *dir)
{
    const zk_spared_disk_t disk = space == &thread->spaces[0] ? ZK_SPARED_SNAPSHOTS : ZK_SPARED_LOGS;
    int64_t free_bytes, total_bytes;

    if (plat_disk_space(dir, &free_bytes, &total_bytes) == APR_SUCCESS)
        zk_space_look(space, plat_monotonic_ms(), free_bytes, thread->spared.taken[disk].bytes, total_bytes);
}

static void warn_of_space(zk_snapshot_thread_t *thread, const zk_space_t *space, const char *dir)
{
    zk_patience_t patience = zk_file_set_patience(ZK_PATIENCE_NONE);
    char state[256], advice[768];
    apr_pool_t *scratch;

    apr_pool_create_ex(&scratch, thread->pool, zk_pool_abort, NULL);
    zk_space_describe(space, plat_wall_ms(), state, sizeof(state));
    zk_space_advise(thread->store, thread->retain_count, advice, sizeof(advice), scratch);
    zk_warn("The disk of '%s' %s. Without room for its log this server ends. Now %s", dir, state,
            advice);
    apr_pool_destroy(scratch);
    zk_file_set_patience(patience);
}

/* The size of the next snapshot on the disk of SPACE.  A separate disk for logs stores no snapshots. */
static int64_t need_bytes(const zk_snapshot_thread_t *thread, const zk_space_t *space, const snapshot_job_t *job)
{
    return space == &thread->spaces[0] ? job->size : 0;
}

/* Check the free space on the disk of DIR; before a warning, remove what retention no longer keeps, and then the
 * superseded files. */
static void look_and_warn(zk_snapshot_thread_t *thread, zk_space_t *space, const char *dir,
                          const snapshot_job_t *job)
{
    look(thread, space, dir);
    if (!zk_space_is_news(space, plat_monotonic_ms(), need_bytes(thread, space, job)))
        return;
    for (int is_thorough = 0; job->may_purge && is_thorough <= 1; is_thorough++) {
        attempt_purge(thread, is_thorough ? ZK_PURGE_THOROUGH : ZK_PURGE_LIGHT);
        look(thread, space, dir);
        if (zk_space_level(space, need_bytes(thread, space, job)) == ZK_SPACE_OK)
            return;
    }
    warn_of_space(thread, space, dir);
}

/* The disk that fills first need not be the disk with less free space. */
static void publish_space(zk_snapshot_thread_t *thread, const snapshot_job_t *job)
{
    int64_t free_bytes = -1, full_in_ms = -1;
    zk_space_level_t worst = ZK_SPACE_OK;

    for (const zk_space_t *space = thread->spaces; space < thread->spaces + 2; space++) {
        zk_space_level_t level = zk_space_level(space, need_bytes(thread, space, job));

        if (space->total_bytes <= 0)
            continue;
        if (free_bytes < 0 || space->free_bytes < free_bytes)
            free_bytes = space->free_bytes;
        if (space->full_in_ms >= 0 && (full_in_ms < 0 || space->full_in_ms < full_in_ms))
            full_in_ms = space->full_in_ms;
        if (level > worst)
            worst = level;
    }
    atomic_store(&thread->space_level, (int)worst);
    atomic_store(&thread->full_in_ms, full_in_ms);
    atomic_store(&thread->free_bytes, free_bytes);
}

static void purge_for_space(zk_snapshot_thread_t *thread, zk_shortage_t shortage)
{
    apr_pool_t *scratch;
    int32_t unarchived;
    zk_note_t note;
    apr_status_t rv;

    if (shortage.missing_bytes <= 0 || thread->has_purge_failed)
        return;
    apr_pool_create_ex(&scratch, thread->pool, zk_pool_abort, NULL);
    rv = zk_store_purge_for_space(&unarchived, thread->store, thread->retain_count, &shortage, purged, NULL, scratch,
                                  &note);
    apr_pool_destroy(scratch);
    report_purge(thread, rv, &note);
    thread->has_purge_failed = rv != APR_SUCCESS;
    if (unarchived > 0)
        zk_warn("Disk space is low: removed %d old files that are not archived yet, so the archive may have a gap",
                (int)unarchived);
}

/* If the next snapshot or the log has no space now, remove files in the order of their value: those that an ordinary
 * purge removes, those that are kept for a day (store/keep.c), and those that only the archive or the history needs. */
static void relieve_shortage(zk_snapshot_thread_t *thread, int64_t snapshot_bytes)
{
    if (!zk_space_is_exhausted(thread->store, snapshot_bytes)) {
        thread->full_purge_ms = 0;
        return;
    }
    if (plat_monotonic_ms() >= thread->full_purge_ms) {
        thread->full_purge_ms = plat_monotonic_ms() + PURGE_RETRY_MS;
        thread->has_purge_failed = false;
        attempt_purge(thread, ZK_PURGE_THOROUGH);
    }
    if (zk_store_is_keeping(thread->store) && zk_space_is_exhausted(thread->store, snapshot_bytes)) {
        zk_warn("Disk space is low: snapshots and logs from before purging was enabled are no longer kept for "
                "24 hours");
        zk_store_stop_keeping(thread->store);
        do_purge(thread, ZK_PURGE_THOROUGH);
    }
    purge_for_space(thread, zk_space_snapshot_shortage(thread->store, snapshot_bytes));
    purge_for_space(thread, zk_space_log_shortage(thread->store));
}

static void publish_history(zk_snapshot_thread_t *thread)
{
    apr_pool_t *scratch;

    if (plat_monotonic_ms() < thread->next_history_ms)
        return;
    thread->next_history_ms = plat_monotonic_ms() + HISTORY_CHECK_MS;
    apr_pool_create_ex(&scratch, thread->pool, zk_pool_abort, NULL);
    atomic_store(&thread->history_start_ms, zk_store_history_start_ms(thread->store, scratch));
    apr_pool_destroy(scratch);
}

static void do_look(zk_snapshot_thread_t *thread, const snapshot_job_t *job)
{
    const char *snapshot_dir = zk_store_snapshot_dir(thread->store);
    const char *log_dir = zk_store_log_dir(thread->store);
    apr_pool_t *scratch;

    check_files(thread);
    if (thread->exports != NULL && plat_monotonic_ms() >= thread->exports_end_ms)
        apr_pool_clear(thread->exports);
    if (thread->purge_retry_ms != 0 && plat_monotonic_ms() >= thread->purge_retry_ms)
        attempt_purge(thread, thread->put_off_kind);
    trim_history(thread, job->size);
    if (job->may_purge)
        relieve_shortage(thread, job->size);
    look_and_warn(thread, &thread->spaces[0], snapshot_dir, job);
    if (strcmp(snapshot_dir, log_dir) != 0) {
        look(thread, &thread->spaces[1], log_dir);
        if (thread->spaces[1].free_bytes != thread->spaces[0].free_bytes)
            look_and_warn(thread, &thread->spaces[1], log_dir, job);
    }
    publish_space(thread, job);
    publish_history(thread);
    if (plat_monotonic_ms() - thread->touched_ms >= TOUCH_MS) {
        thread->touched_ms = plat_monotonic_ms();
        apr_pool_create_ex(&scratch, thread->pool, zk_pool_abort, NULL);
        zk_store_keep_touch(thread->store, scratch);
        apr_pool_destroy(scratch);
    }
    atomic_fetch_sub(&thread->looks, 1);
}

/* ---- the thread ---- */

static void run(void *baton)
{
    zk_snapshot_thread_t *thread = baton;
    snapshot_job_t *job;

    zk_log_name_thread("Snapshot Thread");
    zk_file_set_patience(ZK_PATIENCE_ENDLESS);
    while ((job = zk_worker_wait_job(&thread->worker)) != NULL) {
        atomic_store(&thread->job_ms, plat_monotonic_ms());
        switch (job->kind) {
        case JOB_BEGIN:
            do_begin(thread, job);
            break;
        case JOB_CHUNK:
            do_chunk(thread, job);
            break;
        case JOB_END:
            do_end(thread, job);
            break;
        case JOB_ABORT:
            do_abort(thread);
            break;
        case JOB_PURGE:
            (job->is_scheduled ? do_purge : attempt_purge)(thread, ZK_PURGE_LIGHT);
            break;
        case JOB_LOOK:
            do_look(thread, job);
            break;
        case JOB_CHECK:
            atomic_store(&thread->is_check_queued, false);
            check_files(thread);
            break;
        }
        atomic_store(&thread->job_ms, 0);
        zk_free(job);
    }
    drop_file(thread);
}

static void put_job(zk_snapshot_thread_t *thread, snapshot_job_t proto)
{
    snapshot_job_t *job = zk_malloc(sizeof(*job));

    *job = proto;
    if (zk_worker_put_wait(&thread->worker, job) != APR_SUCCESS) {
        zk_blob_release(job->chunk);
        zk_free(job);
    }
}

static apr_status_t stop_cleanup(void *baton)
{
    zk_snapshot_thread_stop(baton);
    return APR_SUCCESS;
}

apr_status_t zk_snapshot_thread_start(zk_snapshot_thread_t **out, zk_store_t *store, int retain_count,
                                      bool spares_history, zk_workers_t *workers, apr_pool_t *pool, zk_note_t *note)
{
    zk_snapshot_thread_t *thread = apr_pcalloc(pool, sizeof(*thread));
    const zk_worker_options_t options = {.name = "zk-snapshot",
                                         .jobs_max = JOBS_MAX,
                                         .results_max = JOBS_MAX,
                                         .run = run,
                                         .owner = thread,
                                         .free_result = zk_free};
    apr_status_t rv;

    zk_needed_watch(store); /* the disk thread can change files before this thread first runs */
    thread->store = store;
    thread->retain_count = retain_count;
    thread->spares_history = spares_history;
    thread->touched_ms = plat_monotonic_ms();
    atomic_init(&thread->free_bytes, -1);
    atomic_init(&thread->full_in_ms, -1);
    atomic_init(&thread->history_start_ms, -1);
    zk_worker_init(&thread->worker, workers, &options);
    /* Its own pool: APR pools belong to one thread. */
    rv = apr_pool_create_ex(&thread->pool, NULL, zk_pool_abort, NULL);
    if (rv == APR_SUCCESS)
        rv = zk_worker_start(&thread->worker);
    if (rv != APR_SUCCESS) {
        zk_worker_stop(&thread->worker);
        return zk_note(note, rv, "cannot start the snapshot thread");
    }
    apr_pool_pre_cleanup_register(pool, thread, stop_cleanup);
    *out = thread;
    return APR_SUCCESS;
}

void zk_snapshot_thread_begin(zk_snapshot_thread_t *thread, int64_t zxid, int64_t size,
                              bool is_received)
{
    thread->active = true;
    thread->received = is_received;
    thread->is_extra = false;
    put_job(thread, (snapshot_job_t){.kind = JOB_BEGIN, .zxid = zxid, .size = size, .is_received = is_received,
                                     .is_backup = thread->is_backup_next && !is_received});
    thread->is_backup_next = thread->is_backup_next && is_received;
}

void zk_snapshot_thread_expect_backup(zk_snapshot_thread_t *thread)
{
    thread->is_backup_next = true;
}

void zk_snapshot_thread_extra(zk_snapshot_thread_t *thread, int64_t records, int64_t bytes)
{
    thread->is_extra = true;
    thread->extra = (zk_extra_t){records, bytes};
}

void zk_snapshot_thread_chunk(zk_snapshot_thread_t *thread, zk_blob_t *chunk)
{
    thread->under_way++;
    put_job(thread, (snapshot_job_t){.kind = JOB_CHUNK, .chunk = chunk});
}

void zk_snapshot_thread_end(zk_snapshot_thread_t *thread, uint64_t digest)
{
    thread->active = false;
    put_job(thread, (snapshot_job_t){.kind = JOB_END,
                            .digest = digest,
                            .is_extra = thread->is_extra,
                            .extra = thread->extra});
}

void zk_snapshot_thread_abort(zk_snapshot_thread_t *thread)
{
    if (!thread->active)
        return;
    thread->active = false;
    put_job(thread, (snapshot_job_t){.kind = JOB_ABORT});
}

void zk_snapshot_thread_purge(zk_snapshot_thread_t *thread, bool is_scheduled)
{
    put_job(thread, (snapshot_job_t){.kind = JOB_PURGE, .is_scheduled = is_scheduled});
}

void zk_snapshot_thread_look(zk_snapshot_thread_t *thread, int64_t size, bool may_purge)
{
    if (atomic_load(&thread->looks) > 0)
        return;
    atomic_fetch_add(&thread->looks, 1);
    put_job(thread, (snapshot_job_t){.kind = JOB_LOOK, .size = size, .may_purge = may_purge});
}

void zk_snapshot_thread_make_space(zk_snapshot_thread_t *thread)
{
    int64_t until_ms = plat_monotonic_ms() + START_PURGE_MS_MAX;

    if (!zk_space_is_exhausted(thread->store, 0))
        return;
    zk_snapshot_thread_look(thread, 0, true);
    while (atomic_load(&thread->looks) > 0 && plat_monotonic_ms() < until_ms)
        apr_sleep(1000);
}

zk_space_level_t zk_snapshot_thread_space(zk_snapshot_thread_t *thread, int64_t *free_bytes, int64_t *full_in_ms)
{
    *free_bytes = atomic_load(&thread->free_bytes);
    *full_in_ms = atomic_load(&thread->full_in_ms);
    return (zk_space_level_t)atomic_load(&thread->space_level);
}

int64_t zk_snapshot_thread_history_ms(zk_snapshot_thread_t *thread)
{
    const int64_t start_ms = thread != NULL ? atomic_load(&thread->history_start_ms) : -1;
    const int64_t now_ms = plat_wall_ms();

    if (start_ms < 0)
        return -1;
    return now_ms > start_ms ? now_ms - start_ms : 0;
}

zk_files_loss_t zk_snapshot_thread_loss(zk_snapshot_thread_t *thread)
{
    return (zk_files_loss_t)atomic_load(&thread->loss);
}

void zk_snapshot_thread_check_files(zk_snapshot_thread_t *thread, bool has_waiting_write)
{
    atomic_store(&thread->has_waiting_write, has_waiting_write);
    if (!atomic_exchange(&thread->is_check_queued, true))
        put_job(thread, (snapshot_job_t){.kind = JOB_CHECK});
}

bool zk_snapshot_thread_has_late_logs(zk_snapshot_thread_t *thread)
{
    return atomic_load(&thread->has_late_logs);
}

bool zk_snapshot_thread_is_log_lost(zk_snapshot_thread_t *thread)
{
    return atomic_load(&thread->is_log_lost);
}

bool zk_snapshot_thread_has_saved_again(zk_snapshot_thread_t *thread)
{
    return atomic_load(&thread->has_saved_again);
}

bool zk_snapshot_thread_is_hung(zk_snapshot_thread_t *thread)
{
    const int64_t since_ms = thread != NULL ? atomic_load(&thread->job_ms) : 0;

    return since_ms != 0 && plat_monotonic_ms() - since_ms > HUNG_MS;
}

bool zk_snapshot_thread_has_room(const zk_snapshot_thread_t *thread)
{
    return thread->active && !thread->received && thread->under_way < CHUNKS_UNDER_WAY_MAX;
}

bool zk_snapshot_thread_is_behind(const zk_snapshot_thread_t *thread)
{
    return thread->active && thread->received && thread->under_way >= CHUNKS_UNDER_WAY_MAX;
}

zk_snapshot_report_t *zk_snapshot_thread_report(zk_snapshot_thread_t *thread)
{
    zk_snapshot_report_t *report;
    news_t *news;

    while ((news = zk_worker_take_result(&thread->worker)) != NULL) {
        if (!news->is_report) {
            thread->under_way -= news->is_wakeup ? 0 : 1;
            zk_free(news);
            continue;
        }
        report = zk_malloc(sizeof(*report));
        *report = news->report;
        zk_free(news);
        return report;
    }
    return NULL;
}

void zk_snapshot_thread_stop(zk_snapshot_thread_t *thread)
{
    if (thread->stopped)
        return;
    thread->stopped = true;
    zk_worker_stop(&thread->worker);
    apr_pool_destroy(thread->pool);
}
