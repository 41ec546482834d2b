/* archive.c -- copies the logs and snapshots of a running server to its archive, on a thread of
 * its own.
 *
 * The thread looks for new files each second and archives them one after another, at low priority.
 * After a failure it tries again, less and less often.
 *
 * Twice per archive.maxAge it takes a checkpoint: it copies the committed part of the active log over the previous
 * copy, so that a quiet server adds few files.  When such a copy is large, or consists mostly of records that were
 * already archived, the server starts a new log.  The bytes written therefore stay in proportion to the changes.
 *
 * Invariants
 *   1. The number in paddock.archive rises only after the copy of a file was read again, and its directory was synced.
 *   2. The thread uses no memory of others, because it may be blocked in the archive when they end. */
#include "archive/archive.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <string.h>

#include <apr_allocator.h>
#include <apr_file_io.h>
#include <apr_strings.h>
#include <apr_thread_cond.h>

#include "archive/checkpoint.h"
#include "archive/claim.h"
#include "archive/copy.h"
#include "archive/expire.h"
#include "archive/mount.h"
#include "archive/place.h"
#include "archive/plan.h"
#include "base/file.h"
#include "base/file_in_use.h"
#include "base/log.h"
#include "base/plat.h"
#include "store/needed.h"

enum {
    LOOK_MS = 1000,
    RETRY_MS_MIN = 5000,
    RETRY_MS_MAX = 60000,
    HOUR_MS = 3600000,
    DAY_MS = 86400000,
    SLOW_MS = 600000, /* without a complete file, or with too many logs that wait */
    SLOW_LOGS = 16,
    STALL_MS_MAX = 2000,
    ACTIVE_BYTES_MAX = 2 << 20, /* a larger active log is not copied again, but finished */
    SMALL_LOG_BYTES = 128 << 10, /* so is a log above this size ... */
    COPY_TO_GROWTH_MAX = 16,     /* ... if a copy is this many times as large as its new part */
    SNAPSHOTS_KEPT_MIN = 4, /* after a jump of the clock, all earlier ones look expired */
    SHARES_OF_KEEP = 30 /* an archived snapshot at least each 30th of archive.keep */
};

/* What the server had committed at a monotonic time. */
typedef struct commit_sample {
    int64_t zxid, at_ms;
} commit_sample_t;

struct zk_archive {
    zk_archive_options_t options;
    apr_pool_t *pool;
    plat_thread_t thread;
    apr_thread_mutex_t *mutex; /* protects `has_ended` */
    apr_thread_cond_t *changed;
    bool has_ended;
    /* all threads */
    atomic_bool is_stopped;
    _Atomic(int64_t) committed_zxid, done_zxid, waiting_logs, failing_since_ms, progress_ms;
    _Atomic(int64_t) closed_zxid, closed_done_zxid; /* see zk_archive_close_log */
    _Atomic(int64_t) committed_ms;                  /* when committed_zxid was last confirmed */
    _Atomic(int64_t) covered_zxid, covered_ms;      /* the newest sample that is archived completely */
    _Atomic(int64_t) truncated_zxid;                /* see zk_archive_report_truncation; INT64_MAX: none */
    atomic_bool wants_new_log;
    /* the archiving thread */
    zk_archive_checkpoint_t checkpoint;
    int64_t checkpoint_ms;    /* when the last one was taken */
    commit_sample_t previous; /* of the last idle pass */
    zk_archive_copy_t active; /* the last copy of an active log */
    zk_archive_place_t place; /* folder NULL: not found yet */
    zk_archive_plan_t plan;
    int64_t told_ms, retry_ms, expire_ms, saved_ms;
    /* the main thread */
    int64_t told_slow_ms;
    int64_t complete_ms; /* when the archive last had every committed change */
    int64_t kept_up_ms; /* when less than SLOW_LOGS waited last */
};

/* ---- one file ---- */

static int64_t interval_ms(const zk_archive_t *archive)
{
    int64_t share = archive->options.keep_ms / SHARES_OF_KEEP;

    return share < DAY_MS ? share : DAY_MS;
}

/* Remove what an earlier process did not complete. */
static void remove_temporaries(const char *folder, apr_pool_t *scratch)
{
    static const char prefix[] = ZK_ARCHIVE_TEMP_PREFIX;
    const char *const *names;

    for ((void)zk_dir_list(&names, folder, scratch, NULL); *names != NULL; names++)
        if (strncmp(*names, prefix, sizeof(prefix) - 1) == 0)
            (void)apr_file_remove(apr_pstrcat(scratch, folder, "/", *names, NULL), scratch);
}

static apr_status_t find_place(zk_archive_t *archive, apr_pool_t *scratch, zk_note_t *note)
{
    const zk_archive_options_t *options = &archive->options;
    zk_archive_place_t place;
    apr_status_t rv =
        zk_archive_find_place(&place, options->dir, options->name, options->snapshot_dir,
                              options->last_zxid, scratch, note);

    if (rv != APR_SUCCESS)
        return rv;
    place.folder = apr_pstrdup(archive->pool, place.folder);
    place.archived.dir = options->dir;
    place.archived.folder = apr_pstrdup(archive->pool, place.archived.folder);
    plat_copy_restrict(place.folder, options->snapshot_dir, scratch);
    remove_temporaries(place.folder, scratch);
    archive->options.last_zxid = INT64_MAX - 1; /* from here on only a truncation takes the data back */
    archive->place = place;
    archive->checkpoint = zk_archive_checkpoint_read(place.folder, scratch);
    atomic_store(&archive->covered_zxid, archive->checkpoint.zxid);
    archive->plan = zk_archive_plan(place.archived.zxid);
    atomic_store(&archive->done_zxid, place.archived.zxid);
    zk_info("Logs and snapshots are archived to '%s'", place.folder);
    if (zk_archive_mount_writes_back(place.folder, scratch))
        zk_warn("'%s' is mounted by rclone with a cache for writes: files count as archived, and are purged, "
                "before the store has them. Mount it with --vfs-cache-mode off",
                options->dir);
    return APR_SUCCESS;
}

/* Before each file.  If the folder has become another's, the place is forgotten, and the next pass finds a new one. */
static apr_status_t claim_place(zk_archive_t *archive, apr_pool_t *scratch, zk_note_t *note)
{
    const zk_archive_claimant_t who = {archive->options.snapshot_dir, archive->options.name};
    bool has_it;
    apr_status_t rv = zk_archive_claim(&has_it, archive->place.folder, &who, scratch, note);

    if (rv == APR_SUCCESS && !has_it)
        archive->place.folder = NULL;
    return rv;
}

/* Forget the place if it has transactions that were truncated.  The beginning of an epoch is not a transaction. */
static void leave_truncated_place(zk_archive_t *archive)
{
    int64_t zxid = atomic_exchange(&archive->truncated_zxid, INT64_MAX);

    if (archive->checkpoint.zxid <= zxid || (uint32_t)archive->checkpoint.zxid == 0)
        return;
    zk_warn("The leader lacks the archived transactions after zxid 0x%" PRIx64 ". They remain in '%s', and this server "
            "continues in a new directory; see \"Disaster recovery\" in the manual",
            (uint64_t)zxid, archive->place.folder);
    archive->options.last_zxid = zxid;
    archive->place.folder = NULL;
}

static void tell_copied(const zk_data_file_t *file, const zk_archive_copy_t *copy, int64_t took_ms)
{
    if (copy->is_damaged)
        zk_warn("'%s' is damaged: %s", file->path,
                copy->packed_bytes > 0 ? "it was archived as it is"
                                       : "it is not archived, the next snapshot is");
    else
        zk_info("Archived %s: %" PRId64 " kB, %" PRId64 " kB compressed, in %" PRId64 " ms",
                file->name, copy->bytes / 1000, copy->packed_bytes / 1000, took_ms);
}

/* Whether the last checkpoint has already copied all records of LOG, which is now finished. */
static bool is_in_checkpoint(const zk_archive_t *archive, const zk_archive_files_t *files, const zk_data_file_t *log,
                             apr_pool_t *scratch)
{
    const zk_archive_copy_t *copy = &archive->active;
    const char *path = apr_pstrcat(scratch, archive->place.folder, "/", log->name, ".gz", NULL);
    bool has_successor = false;
    apr_finfo_t info;

    for (size_t i = 1; i < files->logs_count; i++)
        has_successor |= files->logs[i - 1].zxid == log->zxid && files->logs[i].zxid == copy->last_zxid + 1;
    return has_successor && copy->first_zxid == log->zxid && !copy->is_damaged &&
           apr_stat(&info, path, APR_FINFO_SIZE, scratch) == APR_SUCCESS && info.size == copy->packed_bytes;
}

static apr_status_t carry_out(zk_archive_t *archive, const zk_archive_files_t *files, const zk_archive_step_t *step,
                              apr_pool_t *scratch, zk_note_t *note)
{
    const char *folder = archive->place.folder;
    int64_t start_ms = plat_monotonic_ms();
    zk_archive_copy_t copy = {0};
    apr_status_t rv = APR_SUCCESS;

    if (step->kind == ZK_ARCHIVE_LOG && is_in_checkpoint(archive, files, &step->file, scratch))
        copy = archive->active;
    else if (step->kind != ZK_ARCHIVE_SKIP)
        rv = (step->kind == ZK_ARCHIVE_LOG ? zk_archive_copy_log : zk_archive_copy_snapshot)(
            &copy, &step->file, folder, &archive->is_stopped, scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (step->kind != ZK_ARCHIVE_SKIP)
        tell_copied(&step->file, &copy, plat_monotonic_ms() - start_ms);
    zk_archive_done(&archive->plan, step, &copy, plat_wall_ms());
    return APR_SUCCESS;
}

/* Make the names of the copies durable.  After a failure the system may have dropped them, and a second sync could
 * succeed without them, so everything since the last saved progress is copied again. */
static apr_status_t sync_place(zk_archive_t *archive, zk_note_t *note)
{
    apr_status_t rv = plat_dir_sync(archive->place.folder);

    if (rv == APR_SUCCESS)
        return APR_SUCCESS;
    archive->plan = zk_archive_plan(archive->place.archived.zxid);
    archive->active = (zk_archive_copy_t){0};
    return zk_note(note, rv, "cannot sync directory '%s'", archive->place.folder);
}

/* Note on the disk, and for purges, what is archived.  Under load that happens once a second rather than after each
 * file, because the log waits for every sync of another file. */
static apr_status_t save_progress(zk_archive_t *archive, apr_pool_t *scratch, zk_note_t *note)
{
    zk_store_archived_t archived = archive->place.archived;
    apr_status_t rv;

    archived.zxid = zk_archive_plan_zxid(&archive->plan);
    if (archive->place.folder == NULL || archived.zxid == archive->place.archived.zxid)
        return APR_SUCCESS;
    rv = sync_place(archive, note);
    if (rv == APR_SUCCESS)
        rv = zk_needed_verify(archive->options.needed, note);
    if (rv == APR_SUCCESS)
        rv = zk_store_archived_save(&archived, archive->options.snapshot_dir, scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    archive->place.archived = archived;
    archive->saved_ms = plat_monotonic_ms();
    atomic_store(&archive->done_zxid, archived.zxid);
    return APR_SUCCESS;
}

static apr_status_t expire(zk_archive_t *archive, apr_pool_t *scratch, zk_note_t *note)
{
    int64_t now_ms = plat_monotonic_ms();
    const zk_archive_claimant_t who = {archive->options.snapshot_dir, archive->options.name};
    bool is_ours;
    int32_t count;
    apr_status_t rv;

    if (archive->options.keep_ms == INT64_MAX || now_ms < archive->expire_ms)
        return APR_SUCCESS;
    archive->expire_ms = now_ms + (interval_ms(archive) < HOUR_MS ? interval_ms(archive) : HOUR_MS);
    rv = zk_archive_may_claim(&is_ours, archive->place.folder, &who, scratch, note);
    if (rv != APR_SUCCESS || !is_ours)
        return rv;
    return zk_archive_expire(archive->place.folder, plat_wall_ms() - archive->options.keep_ms, SNAPSHOTS_KEPT_MIN,
                             &count, scratch, note);
}

static apr_status_t list_files(const zk_archive_options_t *options, zk_archive_files_t *files,
                               apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = zk_data_files_list(&files->logs, &files->logs_count, options->log_dir, "log",
                                         scratch, note);

    return rv != APR_SUCCESS ? rv
                             : zk_data_files_list(&files->snapshots, &files->snapshots_count,
                                                  options->snapshot_dir, "snapshot", scratch, note);
}

/* ---- checkpoints ---- */

static void advance(int64_t *value, int64_t to)
{
    if (to > *value)
        *value = to;
}

/* Whether it is too wasteful to replace COPY, of the active log, once more.  It has replaced PREVIOUS. */
static bool is_wasteful(const zk_archive_copy_t *copy, const zk_archive_copy_t *previous)
{
    int64_t growth = copy->bytes - (copy->first_zxid == previous->first_zxid ? previous->bytes : 0);

    return copy->bytes > ACTIVE_BYTES_MAX ||
           (copy->bytes > SMALL_LOG_BYTES && copy->bytes > growth * COPY_TO_GROWTH_MAX);
}

/* All finished files are archived: add the active log up to COMMITTED_ZXID, and advance the checkpoint's zxid. */
static apr_status_t copy_active_log(zk_archive_t *archive, const zk_archive_files_t *files, int64_t committed_zxid,
                                    apr_pool_t *scratch, zk_note_t *note)
{
    int64_t *zxid = &archive->checkpoint.zxid;
    zk_archive_copy_t copy;
    size_t log = 0;
    apr_status_t rv;

    advance(zxid, archive->plan.last_zxid);
    for (size_t i = 0; i < files->snapshots_count && files->snapshots[i].zxid < archive->plan.next_snapshot; i++)
        advance(zxid, files->snapshots[i].zxid);
    while (log < files->logs_count && files->logs[log].zxid < archive->plan.next_log)
        log++;
    if (log == files->logs_count || committed_zxid == atomic_load(&archive->covered_zxid))
        return APR_SUCCESS;
    rv = zk_archive_copy_active_log(&copy, &files->logs[log], *zxid, committed_zxid, archive->place.folder,
                                    &archive->is_stopped, scratch, note);
    if (rv != APR_SUCCESS || copy.bytes == 0)
        return rv;
    rv = sync_place(archive, note);
    if (rv != APR_SUCCESS)
        return rv;
    advance(zxid, copy.last_zxid);
    atomic_store(&archive->wants_new_log, is_wasteful(&copy, &archive->active));
    archive->active = copy;
    return APR_SUCCESS;
}

/* The beginning of an epoch has no record, and everything before it is logged. */
static bool covers(const zk_archive_t *archive, const commit_sample_t *sample)
{
    return sample->zxid >= 0 && (sample->zxid <= archive->checkpoint.zxid || (uint32_t)sample->zxid == 0);
}

static apr_status_t take_checkpoint(zk_archive_t *archive, const zk_archive_files_t *files, commit_sample_t sample,
                                    apr_pool_t *scratch, zk_note_t *note)
{
    int64_t now_ms = plat_monotonic_ms();
    commit_sample_t previous = archive->previous;
    apr_status_t rv;

    archive->previous = sample;
    if (sample.zxid < 0 || now_ms - archive->checkpoint_ms < archive->options.max_age_ms / 2)
        return APR_SUCCESS;
    rv = claim_place(archive, scratch, note);
    if (rv == APR_SUCCESS && archive->place.folder != NULL)
        rv = copy_active_log(archive, files, sample.zxid, scratch, note);
    if (rv != APR_SUCCESS || archive->place.folder == NULL)
        return rv;
    if (!covers(archive, &sample)) /* a member may apply a change before it has logged it */
        sample = previous;
    if (covers(archive, &sample)) {
        archive->checkpoint.time_ms = plat_wall_ms() - (plat_monotonic_ms() - sample.at_ms);
        atomic_store(&archive->covered_ms, sample.at_ms);
        atomic_store(&archive->covered_zxid, sample.zxid);
    }
    rv = zk_archive_checkpoint_save(
        &archive->checkpoint, archive->place.folder,
        apr_pstrcat(scratch, archive->options.snapshot_dir, "/" ZK_STORE_ARCHIVED_NAME, NULL), scratch, note);
    if (rv == APR_SUCCESS)
        archive->checkpoint_ms = now_ms;
    return rv;
}

/* ---- one pass ---- */

/* Archive the next file; *IS_IDLE when there is none. */
static apr_status_t one_pass(zk_archive_t *archive, bool *is_idle, apr_pool_t *scratch,
                             zk_note_t *note)
{
    zk_archive_files_t files = {.closed_zxid = atomic_load(&archive->closed_zxid)};
    int64_t committed_ms = atomic_load(&archive->committed_ms);
    int64_t committed_zxid = atomic_load(&archive->committed_zxid); /* the files are not older than this */
    zk_archive_step_t step;
    apr_status_t rv = list_files(&archive->options, &files, scratch, note);

    *is_idle = false;
    if (rv == APR_SUCCESS)
        rv = zk_needed_verify(archive->options.needed, note);
    if (rv != APR_SUCCESS)
        return rv;
    zk_archive_next(&archive->plan, &files, committed_zxid, plat_wall_ms(), interval_ms(archive), &step);
    atomic_store(&archive->waiting_logs, step.waiting_count);
    if (archive->place.folder != NULL)
        leave_truncated_place(archive);
    if (archive->place.folder == NULL)
        return find_place(archive, scratch, note);
    if (step.kind == ZK_ARCHIVE_LOG || step.kind == ZK_ARCHIVE_SNAPSHOT)
        rv = claim_place(archive, scratch, note);
    if (rv != APR_SUCCESS || archive->place.folder == NULL)
        return rv;
    *is_idle = step.kind == ZK_ARCHIVE_NOTHING;
    if (!*is_idle)
        rv = carry_out(archive, &files, &step, scratch, note);
    if (rv == APR_SUCCESS && (*is_idle || plat_monotonic_ms() - archive->saved_ms >= LOOK_MS))
        rv = save_progress(archive, scratch, note);
    if (rv == APR_SUCCESS && *is_idle)
        atomic_store(&archive->closed_done_zxid, files.closed_zxid);
    if (rv == APR_SUCCESS)
        rv = expire(archive, scratch, note);
    if (rv == APR_SUCCESS && *is_idle)
        rv = take_checkpoint(archive, &files, (commit_sample_t){committed_zxid, committed_ms}, scratch, note);
    return rv;
}

/* ---- failures ---- */

static void tell_failure(zk_archive_t *archive, const zk_note_t *note)
{
    int64_t now_ms = plat_monotonic_ms();
    int64_t since_ms = atomic_load(&archive->failing_since_ms);

    if (since_ms == 0) {
        atomic_store(&archive->failing_since_ms, now_ms);
        zk_warn(
            "Cannot archive: %s. The server goes on and tries again; files that are not archived "
            "are removed only if the disk gets short of space",
            note->text);
        archive->told_ms = now_ms;
        archive->retry_ms = RETRY_MS_MIN;
        return;
    }
    if (archive->retry_ms < RETRY_MS_MAX)
        archive->retry_ms *= 2;
    if (now_ms - archive->told_ms < HOUR_MS)
        return;
    archive->told_ms = now_ms;
    zk_warn("Nothing was archived for %" PRId64 " hours, %" PRId64 " logs wait: %s",
            (now_ms - since_ms) / HOUR_MS, atomic_load(&archive->waiting_logs), note->text);
}

static void tell_success(zk_archive_t *archive)
{
    int64_t since_ms = atomic_exchange(&archive->failing_since_ms, 0);

    if (since_ms != 0)
        zk_warn("The archive works again, after %" PRId64 " s",
                (plat_monotonic_ms() - since_ms) / 1000);
}

/* ---- the thread ---- */

/* Sleep for MS; false when the thread has to end. */
static bool rest(zk_archive_t *archive, int64_t ms)
{
    apr_thread_mutex_lock(archive->mutex);
    if (!atomic_load(&archive->is_stopped) && ms > 0)
        (void)apr_thread_cond_timedwait(archive->changed, archive->mutex, ms * 1000);
    apr_thread_mutex_unlock(archive->mutex);
    return !atomic_load(&archive->is_stopped);
}

static void run(void *baton)
{
    zk_archive_t *archive = baton;
    apr_pool_t *scratch;
    int64_t wait_ms = 0;

    plat_thread_set_name("zk-archive");
    zk_log_name_thread("Archive");
    plat_thread_set_background();
    zk_file_set_patience(ZK_PATIENCE_ENDLESS); /* a snapshot that cannot be read would be skipped as damaged */
    apr_pool_create_ex(&scratch, archive->pool, zk_pool_abort, NULL);
    while (rest(archive, wait_ms)) {
        zk_note_t note = {""};
        bool is_idle;
        apr_status_t rv = one_pass(archive, &is_idle, scratch, &note);

        apr_pool_clear(scratch);
        if (rv == APR_SUCCESS) {
            tell_success(archive);
            atomic_store(&archive->progress_ms, plat_monotonic_ms());
        } else if (!atomic_load(&archive->is_stopped)) {
            tell_failure(archive, &note);
        }
        wait_ms = rv != APR_SUCCESS ? archive->retry_ms : is_idle ? LOOK_MS : 0;
    }
    (void)save_progress(archive, scratch,
                        NULL); /* if it fails, the last files are archived again */
    apr_thread_mutex_lock(archive->mutex);
    archive->has_ended = true;
    apr_thread_cond_broadcast(archive->changed);
    apr_thread_mutex_unlock(archive->mutex);
}

static void copy_options(zk_archive_t *archive, const zk_archive_options_t *options)
{
    apr_pool_t *pool = archive->pool;

    archive->options = *options;
    zk_needed_retain(options->needed, pool);
    archive->options.dir = apr_pstrdup(pool, options->dir);
    archive->options.name = apr_pstrdup(pool, options->name);
    archive->options.snapshot_dir = apr_pstrdup(pool, options->snapshot_dir);
    archive->options.log_dir = apr_pstrdup(pool, options->log_dir);
}

/* What a purge may remove before the thread has found the archive. */
static int64_t known_zxid(const zk_archive_options_t *options, apr_pool_t *pool)
{
    zk_store_archived_t archived;

    return zk_store_archived_read(&archived, options->snapshot_dir, pool, NULL) == APR_SUCCESS &&
                   strcmp(archived.dir, options->dir) == 0 &&
                   archived.zxid <= options->last_zxid + 1
               ? archived.zxid
               : 0;
}

apr_status_t zk_archive_start(zk_archive_t **out, const zk_archive_options_t *options,
                              zk_note_t *note)
{
    apr_allocator_t *allocator;
    zk_archive_t *archive;
    apr_pool_t *pool;
    apr_status_t rv = apr_allocator_create(&allocator);

    *out = NULL;
    /* Not a child of another pool: the thread may still be blocked when that one is destroyed. */
    if (rv == APR_SUCCESS)
        rv = apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, allocator);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "no memory for the archive");
    apr_allocator_owner_set(allocator, pool);
    archive = apr_pcalloc(pool, sizeof(*archive));
    archive->pool = pool;
    copy_options(archive, options);
    archive->plan = zk_archive_plan(known_zxid(options, pool));
    atomic_init(&archive->done_zxid, zk_archive_plan_zxid(&archive->plan));
    atomic_init(&archive->committed_zxid, -1);
    atomic_init(&archive->truncated_zxid, INT64_MAX);
    archive->previous.zxid = -1;
    archive->kept_up_ms = archive->complete_ms = archive->checkpoint_ms = plat_monotonic_ms();
    atomic_init(&archive->progress_ms, archive->kept_up_ms);
    rv = apr_thread_mutex_create(&archive->mutex, APR_THREAD_MUTEX_DEFAULT, pool);
    if (rv == APR_SUCCESS)
        rv = apr_thread_cond_create(&archive->changed, pool);
    if (rv == APR_SUCCESS)
        rv = plat_thread_start(&archive->thread, run, archive);
    if (rv != APR_SUCCESS) {
        apr_pool_destroy(pool);
        return zk_note(note, rv, "cannot start the thread of the archive");
    }
    *out = archive;
    return APR_SUCCESS;
}

/* ---- the main thread ---- */

/* Warn once an hour while logs wait and the archive takes them too slowly, or not at all. */
static void tell_slow(zk_archive_t *archive, int64_t now_ms)
{
    int64_t idle_ms = now_ms - atomic_load(&archive->progress_ms);
    int64_t waiting = atomic_load(&archive->waiting_logs);

    if (waiting < SLOW_LOGS)
        archive->kept_up_ms = now_ms;
    if (waiting == 0 || atomic_load(&archive->failing_since_ms) != 0 ||
        (idle_ms < SLOW_MS && now_ms - archive->kept_up_ms < SLOW_MS) ||
        (archive->told_slow_ms != 0 && now_ms - archive->told_slow_ms < HOUR_MS))
        return;
    archive->told_slow_ms = now_ms;
    zk_warn("The archive '%s' is too slow: %" PRId64
            " logs wait, and the last file was complete %" PRId64 " s ago",
            archive->options.dir, waiting, idle_ms / 1000);
}

static bool is_complete(const zk_archive_t *archive)
{
    return atomic_load(&archive->committed_zxid) <= atomic_load(&archive->covered_zxid);
}

int64_t zk_archive_look(zk_archive_t *archive, int64_t committed_zxid)
{
    int64_t now_ms = plat_monotonic_ms();

    if (committed_zxid >= 0) {
        atomic_store(&archive->committed_zxid, committed_zxid);
        atomic_store(&archive->committed_ms, now_ms);
    }
    advance(&archive->complete_ms, is_complete(archive) ? now_ms : atomic_load(&archive->covered_ms));
    tell_slow(archive, now_ms);
    return atomic_load(&archive->done_zxid);
}

bool zk_archive_close_log(zk_archive_t *archive, int64_t zxid)
{
    if (atomic_exchange(&archive->closed_zxid, zxid) != zxid) {
        apr_thread_mutex_lock(archive->mutex);
        apr_thread_cond_broadcast(archive->changed);
        apr_thread_mutex_unlock(archive->mutex);
    }
    return atomic_load(&archive->closed_done_zxid) >= zxid ||
           atomic_load(&archive->failing_since_ms) != 0;
}

void zk_archive_report_truncation(zk_archive_t *archive, int64_t zxid)
{
    if (zxid < atomic_load(&archive->truncated_zxid))
        atomic_store(&archive->truncated_zxid, zxid);
}

bool zk_archive_wants_new_log(zk_archive_t *archive)
{
    return atomic_exchange(&archive->wants_new_log, false);
}

void zk_archive_figures(const zk_archive_t *archive, zk_archive_figures_t *figures)
{
    int64_t since_ms = atomic_load(&archive->failing_since_ms);

    figures->waiting_logs = atomic_load(&archive->waiting_logs);
    figures->lag_ms = is_complete(archive) ? 0 : plat_monotonic_ms() - archive->complete_ms;
    figures->failing_ms = since_ms == 0 ? 0 : plat_monotonic_ms() - since_ms;
}

void zk_archive_stop(zk_archive_t *archive)
{
    int64_t until_ms = plat_monotonic_ms() + STALL_MS_MAX;
    bool has_ended;

    if (archive == NULL)
        return;
    apr_thread_mutex_lock(archive->mutex);
    atomic_store(&archive->is_stopped, true);
    apr_thread_cond_broadcast(archive->changed);
    while (!archive->has_ended && plat_monotonic_ms() < until_ms)
        (void)apr_thread_cond_timedwait(archive->changed, archive->mutex, 100000);
    has_ended = archive->has_ended;
    apr_thread_mutex_unlock(archive->mutex);
    if (!has_ended) {
        zk_warn("The archive '%s' does not respond: the server stops without it, and its process may stay behind",
                archive->options.dir);
        plat_thread_detach(archive->thread); /* it still uses the memory */
        return;
    }
    plat_thread_join(archive->thread);
    apr_pool_destroy(archive->pool);
}
