/* recover_at.c -- zktool recover --at: makes the data directory of a new server, or those
 * of a whole new ensemble, from the state at a moment.
 *
 * The restored state begins a new epoch, above all that the old servers have seen: no zxid is given
 * to two transactions, and clients that saw later ones may connect.  Counters of sequential names
 * are those of that moment.  Sessions expire (expire_sessions.h).  The list of servers in
 * /zookeeper/config is not restored: a new ensemble has its own. */
#include "zktool/restore/recover_at.h"

#include <inttypes.h>
#include <string.h>

#include <apr_strings.h>

#include "base/plat.h"
#include "zktool/history/archive_files.h"
#include "zktool/history/at.h"
#include "zktool/history/history_files.h"
#include "zktool/history/history_progress.h"
#include "zktool/restore/candidate.h"
#include "zktool/restore/lineage.h"
#include "zktool/text.h"

typedef struct restore_source {
    zk_candidate_t data; /* first, so that a pointer to it is one to the source */
    apr_status_t status;
    bool continues; /* it has transactions after the requested point */
    bool reaches;   /* as far as its own files show, it lacks none before that point */
} restore_source_t;

typedef struct restore_job {
    zk_tool_t *tool;
    const char *at;
    const char *fixed_at; /* the same, but a relative time does not move while sources are read */
    zk_moment_t moment;
    bool wants_newest;
    int64_t known_epoch;
    apr_array_header_t *parts; /* of const char *: the arguments that form the last source together */
    zk_tool_progress_t progress;
} restore_job_t;

static void open_source(restore_job_t *job, restore_source_t *source, const char *const *words, int count)
{
    *source = (restore_source_t){.reaches = false};
    source->status = zk_candidate_open(&source->data, words, count, job->tool->pool);
    job->known_epoch = zk_candidate_epoch(&source->data, job->known_epoch, job->tool->pool);
}

/* The tree of SOURCE at the requested point, in POOL; NULL after a failure. */
static zk_past_t *load_source(restore_job_t *job, restore_source_t *source, apr_pool_t *pool)
{
    zk_candidate_t *data = &source->data;
    zk_past_t *past = NULL;

    if (source->status != APR_SUCCESS)
        return NULL;
    zk_tool_progress_begin(&job->progress, job->tool, data->history);
    source->status = zk_tool_open_past(&past, data->history, "--at", job->fixed_at, "/", pool, &data->problem);
    if (source->status == APR_SUCCESS) {
        zk_candidate_describe(data, past, pool);
        source->continues = !job->wants_newest && zk_history_time_after(data->history, past->zxid, pool) >= 0;
        source->reaches = job->wants_newest || job->moment.is_zxid || source->continues || !data->is_archive ||
                          data->complete_ms >= job->moment.time_ms;
    }
    zk_tool_progress_clear(&job->progress);
    return source->status == APR_SUCCESS ? past : NULL;
}

static void examine_source(restore_job_t *job, restore_source_t *source)
{
    apr_pool_t *scratch;

    apr_pool_create(&scratch, job->tool->pool);
    (void)load_source(job, source, scratch);
    apr_pool_destroy(scratch);
}

/* Each backup and each subdirectory of an archive is a source of its own; the other arguments together form one. */
static apr_array_header_t *open_sources(restore_job_t *job, const zk_arguments_t *arguments)
{
    apr_pool_t *pool = job->tool->pool;
    apr_array_header_t *sources = apr_array_make(pool, 4, sizeof(restore_source_t));

    job->parts = apr_array_make(pool, 4, sizeof(const char *));
    for (int i = 0; i < arguments->count; i++) {
        const apr_array_header_t *folders = zk_tool_list_archive(arguments->words[i], pool);
        bool is_part = folders->nelts == 1 && !zk_tool_is_backup(arguments->words[i], pool);

        if (is_part)
            APR_ARRAY_PUSH(job->parts, const char *) = arguments->words[i];
        for (int k = 0; !is_part && k < folders->nelts; k++)
            open_source(job, apr_array_push(sources), &APR_ARRAY_IDX(folders, k, const char *), 1);
    }
    if (job->parts->nelts > 0 || sources->nelts == 0)
        open_source(job, apr_array_push(sources), (const char *const *)(void *)job->parts->elts, job->parts->nelts);
    return sources;
}

/* Examine and compare the COUNT sources in LIST.  *SORTED is as from zk_lineage_compare, whose result is returned. */
static int compare_sources(zk_candidate_t ***sorted, restore_job_t *job, restore_source_t *list, int count)
{
    int alternatives;

    *sorted = apr_palloc(job->tool->pool, (size_t)count * sizeof(**sorted));
    for (int i = 0; i < count; i++) {
        examine_source(job, &list[i]);
        (*sorted)[i] = &list[i].data;
    }
    alternatives = zk_lineage_compare(*sorted, count, job->tool->pool);
    zk_tool_progress_clear(&job->progress);
    return alternatives;
}

static apr_status_t require_choice(const restore_job_t *job, zk_candidate_t *const *sorted, int count, zk_note_t *note)
{
    zk_lineage_print_alternatives(job->tool->out, sorted, count, job->tool->pool);
    return zk_note(note, ZK_E_USAGE, "the sources have different histories; pass only the one to restore");
}

/* The one of the COUNT sources in LIST that contains all others; NULL, with a note, if there is none. */
static restore_source_t *choose_source(restore_job_t *job, restore_source_t *list, int count, zk_note_t *note)
{
    zk_candidate_t **sorted;
    int alternatives = compare_sources(&sorted, job, list, count);
    restore_source_t *best = (restore_source_t *)sorted[0];

    for (restore_source_t *source = list; source < list + count; source++)
        if (!best->reaches && source->reaches && source->data.last.zxid == best->data.last.zxid)
            best = source;
    for (restore_source_t *source = list; source < list + count; source++)
        if (source != best && !source->data.is_usable &&
            (job->wants_newest || !best->reaches || source->data.history == NULL))
            fprintf(job->tool->err, "recover: warning: skipping '%s': %s\n", source->data.name,
                    source->data.problem.text);
    if (alternatives <= 1)
        return best;
    (void)require_choice(job, sorted, count, note);
    return NULL;
}

/* Directories that are read as one source yield the state with the highest zxid.  MERGED must contain each of them. */
static apr_status_t check_parts(restore_job_t *job, restore_source_t *merged, zk_note_t *note)
{
    int count = job->parts->nelts;
    restore_source_t *parts = apr_palloc(job->tool->pool, (size_t)count * sizeof(*parts));
    zk_candidate_t **sorted;
    int alternatives;

    examine_source(job, merged);
    if (!merged->data.is_usable)
        return APR_SUCCESS;
    for (int i = 0; i < count; i++)
        open_source(job, &parts[i], &APR_ARRAY_IDX(job->parts, i, const char *), 1);
    alternatives = compare_sources(&sorted, job, parts, count);
    for (int i = 0; i < alternatives; i++)
        if (!zk_lineage_contains(&merged->data, sorted[i], job->tool->pool))
            return require_choice(job, sorted, count, note);
    return APR_SUCCESS;
}

/* The operator has named the files of one server: warn if another directory of its archive has more. */
static void check_neighbors(restore_job_t *job, const restore_source_t *named)
{
    apr_pool_t *pool = job->tool->pool;
    const apr_array_header_t *folders = zk_tool_list_neighbors(named->data.history, pool);

    for (int i = 0; i < folders->nelts; i++) {
        restore_source_t other;

        open_source(job, &other, &APR_ARRAY_IDX(folders, i, const char *), 1); /* its epoch always counts */
        if (other.status != APR_SUCCESS)
            fprintf(job->tool->err, "recover: warning: a part of the archive was not compared: %s\n",
                    other.data.problem.text);
        if (named->continues || job->moment.is_zxid)
            continue;
        examine_source(job, &other);
        if (other.data.is_usable && !zk_lineage_contains(&named->data, &other.data, pool))
            fprintf(job->tool->err, "recover: warning: '%s' has %s, up to %s; pass the whole archive to compare\n",
                    other.data.name,
                    zk_lineage_contains(&other.data, &named->data, pool) ? "later changes" : "a different history",
                    zk_dated_zxid_text(other.data.last, pool));
    }
}

static apr_status_t check_reach(const restore_job_t *job, const restore_source_t *source, zk_note_t *note)
{
    const zk_candidate_t *data = &source->data;

    if (!source->reaches)
        return zk_note(note, ZK_E_NOT_FOUND,
                       "'%s' is complete only up to %s, which is before '%s'; '--at now' restores its newest state",
                       data->name, zk_cli_time(data->complete_ms, ZK_TIME_ISO).text, job->at);
    if (data->is_archive && data->is_empty && job->wants_newest)
        return zk_note(note, ZK_E_NOT_FOUND, "'%s' contains only an empty tree", data->name);
    if (data->is_archive && !source->continues && data->complete_ms > 0)
        fprintf(job->tool->out, "using '%s', which is complete up to %s\n", data->name,
                zk_cli_time(data->complete_ms, ZK_TIME_ISO).text);
    else if (data->is_archive)
        fprintf(job->tool->out, "using '%s'\n", data->name);
    else
        fprintf(job->tool->out, "using %s\n", data->history->folders);
    if (!source->continues && !job->moment.is_zxid && zk_candidate_missing_logs(data) != NULL)
        fprintf(job->tool->err, "recover: warning: %s\n", zk_candidate_missing_logs(data));
    return APR_SUCCESS;
}

static apr_status_t restore_at(restore_job_t *job, const zk_arguments_t *arguments, zk_new_dirs_t *dirs,
                               zk_note_t *note)
{
    const apr_array_header_t *sources = open_sources(job, arguments);
    restore_source_t *source = &APR_ARRAY_IDX(sources, 0, restore_source_t);
    zk_past_t *past;
    apr_status_t rv = job->parts->nelts > 1 ? check_parts(job, source + sources->nelts - 1, note) : APR_SUCCESS;

    if (rv != APR_SUCCESS)
        return rv;
    if (sources->nelts > 1)
        source = choose_source(job, source, sources->nelts, note);
    if (source == NULL)
        return ZK_E_USAGE;
    past = load_source(job, source, job->tool->pool);
    if (past == NULL) {
        *note = source->data.problem;
        return source->status;
    }
    if (sources->nelts == 1)
        check_neighbors(job, source);
    zk_tool_progress_clear(&job->progress);
    rv = check_reach(job, source, note);
    if (rv == APR_SUCCESS && sources->nelts > 1)
        zk_candidate_print_restore(job->tool->out, &source->data);
    if (rv != APR_SUCCESS)
        return rv;
    if (dirs->to != NULL)
        return zk_candidate_restore(&source->data, past, dirs, job->known_epoch, note);
    fprintf(job->tool->out, "%" PRId64 " znodes at %s\n", source->data.znodes,
            zk_dated_zxid_text(source->data.last, job->tool->pool));
    return APR_SUCCESS;
}

static const char *fix_time(const restore_job_t *job)
{
    zk_moment_t later;

    if (job->wants_newest || job->moment.is_zxid ||
        (zk_moment_read(&later, job->at, plat_wall_ms() + 1) && later.time_ms == job->moment.time_ms))
        return job->at;
    return apr_psprintf(job->tool->pool, "%013" APR_INT64_T_FMT, (apr_int64_t)job->moment.time_ms);
}

apr_status_t zk_tool_recover_at(zk_tool_t *tool, const zk_arguments_t *arguments, zk_new_dirs_t *dirs, zk_note_t *note)
{
    restore_job_t job = {.tool = tool, .at = zk_arguments_value(arguments, "--at")};
    apr_status_t rv = zk_tool_read_moment(&job.moment, "--at", job.at, note);

    if (rv != APR_SUCCESS)
        return rv;
    job.wants_newest = strcmp(job.at, "now") == 0;
    job.fixed_at = fix_time(&job);
    return restore_at(&job, arguments, dirs, note);
}
