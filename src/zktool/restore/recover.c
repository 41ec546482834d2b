/* recover.c -- zktool recover: compares the data that has survived a loss of disks, and restores the most complete.
 * recover_at.c handles the option --at.
 *
 * Only one tree is in memory at a time, so the chosen source is loaded twice. */
#include "zktool/tool.h"

#include <inttypes.h>
#include <string.h>

#include <apr_strings.h>

#include "base/file.h"
#include "zktool/configured.h"
#include "zktool/history/archive_files.h"
#include "zktool/history/history_files.h"
#include "zktool/history/history_progress.h"
#include "zktool/restore/backup_read.h"
#include "zktool/restore/candidate.h"
#include "zktool/restore/expire_sessions.h"
#include "zktool/restore/lineage.h"
#include "zktool/restore/recover_at.h"
#include "zktool/text.h"

typedef struct survivor {
    zk_candidate_t data; /* first, so that a pointer to it is one to the survivor */
    const char *full_path;
    const struct survivor *base; /* provides the state from which these logs continue; or NULL */
} survivor_t;

typedef struct recover_job {
    zk_tool_t *tool;
    apr_array_header_t *survivors; /* of zk_candidate_t *, the best first once they are sorted */
    int alternatives;
    zk_tool_progress_t progress;
    int64_t known_epoch;
} recover_job_t;

static survivor_t *survivor_at(const recover_job_t *job, int index)
{
    return (survivor_t *)APR_ARRAY_IDX(job->survivors, index, zk_candidate_t *);
}

static zk_candidate_t **candidates(const recover_job_t *job)
{
    return (zk_candidate_t **)(void *)job->survivors->elts;
}

/* ---- finding the sources ---- */

static const char *full_path(const char *name, apr_pool_t *pool)
{
    char *path;

    return apr_filepath_merge(&path, NULL, apr_pstrcat(pool, name, "/", NULL), 0, pool) == APR_SUCCESS ? path : name;
}

static survivor_t *find_survivor(const recover_job_t *job, const char *name)
{
    const char *path = full_path(name, job->tool->pool);

    for (int i = 0; i < job->survivors->nelts; i++)
        if (strcmp(survivor_at(job, i)->full_path, path) == 0)
            return survivor_at(job, i);
    return NULL;
}

static zk_candidate_t *add_survivor(recover_job_t *job, const char *name)
{
    survivor_t *survivor = find_survivor(job, name);

    if (survivor == NULL) {
        survivor = apr_pcalloc(job->tool->pool, sizeof(*survivor));
        survivor->full_path = full_path(name, job->tool->pool);
        APR_ARRAY_PUSH(job->survivors, zk_candidate_t *) = &survivor->data;
    }
    survivor->data.name = name;
    return &survivor->data;
}

/* Add DIR, or each subdirectory if it is an archive. */
static void add_directory(recover_job_t *job, const char *dir)
{
    const apr_array_header_t *folders = zk_tool_list_archive(dir, job->tool->pool);

    for (int i = 0; i < folders->nelts; i++) {
        const char *folder = APR_ARRAY_IDX(folders, i, const char *);

        (void)zk_candidate_open(add_survivor(job, folder), &folder, 1, job->tool->pool);
    }
}

/* PATH is a backup or a configuration. */
static void add_file(recover_job_t *job, const char *path)
{
    apr_pool_t *pool = job->tool->pool;
    zk_tool_config_t config;
    zk_note_t note = {""};

    if (zk_tool_looks_like_backup(path, pool)) {
        zk_candidate_t *backup = add_survivor(job, path);

        (void)zk_tool_open_backup(&backup->history, path, pool, &backup->problem);
        return;
    }
    if (zk_tool_read_config(&config, path, pool, &note) != APR_SUCCESS) {
        zk_note(&add_survivor(job, path)->problem, ZK_E_USAGE, "neither a complete backup nor a configuration: %s",
                note.text);
        return;
    }
    if (zk_file_is_dir(config.data_dir, pool) && (config.log_dir == NULL || zk_file_is_dir(config.log_dir, pool))) {
        (void)zk_candidate_open(add_survivor(job, path), &path, 1, pool);
    } else {
        add_directory(job, config.data_dir);
        if (config.log_dir != NULL)
            add_directory(job, config.log_dir);
    }
    if (zk_tool_config_value(&config, "archive.dir") != NULL)
        add_directory(job, zk_tool_config_value(&config, "archive.dir"));
}

/* ---- reading them ---- */

/* The state of the newest snapshot that loads, or else the empty tree if the logs start there; NULL otherwise. */
static zk_past_t *load_snapshot(const zk_history_t *history, apr_pool_t *pool, zk_note_t *problem)
{
    zk_past_t *past;

    zk_note(problem, ZK_E_NOT_FOUND, "there is no snapshot from which its logs continue");
    for (size_t i = history->snapshots_count; i > 0; i--)
        if (zk_past_load(&past, history, &history->snapshots[i - 1], INT64_MAX, zk_str("/"), pool, problem) ==
            APR_SUCCESS)
            return past;
    return zk_history_has_beginning(history) ? zk_past_create(zk_str("/"), false, pool) : NULL;
}

/* The last state of SURVIVOR before any gap or corruption, which PROBLEM then describes; NULL if there is none. */
static zk_past_t *load_survivor(const survivor_t *survivor, apr_pool_t *pool, zk_note_t *problem)
{
    const zk_history_t *history = survivor->data.history;
    zk_past_t *past =
        survivor->base != NULL ? load_survivor(survivor->base, pool, problem) : load_snapshot(history, pool, problem);

    if (past == NULL)
        return NULL;
    problem->text[0] = '\0';
    (void)zk_past_replay(past, history, INT64_MAX, pool, problem);
    return past;
}

static void examine(recover_job_t *job, survivor_t *survivor)
{
    apr_pool_t *scratch;
    zk_past_t *past;

    if (survivor->data.history == NULL)
        return;
    apr_pool_create(&scratch, job->tool->pool);
    zk_tool_progress_begin(&job->progress, job->tool, survivor->data.history);
    job->known_epoch = zk_candidate_epoch(&survivor->data, job->known_epoch, scratch);
    past = load_survivor(survivor, scratch, &survivor->data.problem);
    if (past != NULL)
        zk_candidate_describe(&survivor->data, past, scratch);
    zk_tool_progress_clear(&job->progress);
    apr_pool_destroy(scratch);
}

/* Logs that lack a snapshot, or follow a gap, may continue the state of another source.  True if one was found. */
static bool find_base(recover_job_t *job, survivor_t *survivor)
{
    if (survivor->data.history == NULL || survivor->data.problem.text[0] == '\0')
        return false;
    for (int i = 0; i < job->survivors->nelts; i++) {
        const survivor_t *base = survivor_at(job, i);
        survivor_t joined = *survivor;

        if (!base->data.is_usable || base->data.last.zxid <= survivor->data.last.zxid ||
            zk_history_time_after(survivor->data.history, base->data.last.zxid, job->tool->pool) < 0)
            continue;
        joined.base = apr_pmemdup(job->tool->pool, base, sizeof(*base)); /* it may get another base later */
        examine(job, &joined);
        if (joined.data.last.zxid > base->data.last.zxid && !joined.data.has_bad_digest) {
            *survivor = joined;
            return true;
        }
    }
    return false;
}

static void examine_all(recover_job_t *job)
{
    bool has_advanced = true;

    for (int i = 0; i < job->survivors->nelts; i++)
        examine(job, survivor_at(job, i));
    while (has_advanced) {
        zk_lineage_sort(candidates(job), job->survivors->nelts);
        has_advanced = false;
        for (int i = 0; i < job->survivors->nelts; i++)
            has_advanced |= find_base(job, survivor_at(job, i));
    }
    job->alternatives = zk_lineage_compare(candidates(job), job->survivors->nelts, job->tool->pool);
    zk_tool_progress_clear(&job->progress);
}

/* ---- the report ---- */

static void print_loss(const recover_job_t *job, const zk_candidate_t *data)
{
    const zk_candidate_t *best = &survivor_at(job, 0)->data;
    FILE *out = job->tool->out;

    if (data->is_empty)
        fputs("an empty tree\n", out);
    else if (data->is_alternative)
        fputs(job->alternatives == 1 ? "the most complete\n" : "a different history\n", out);
    else if (job->alternatives > 1 || data->rank > best->rank)
        fprintf(out, "contained in %s\n", data->contained_in->name);
    else if (data->rank == best->rank)
        fputs("the same as the first source\n", out);
    else if (data->rank >> 32 == best->rank >> 32)
        fprintf(out, "would lose %" PRId64 " more transaction%s\n", best->rank - data->rank,
                best->rank - data->rank == 1 ? "" : "s");
    else
        fprintf(out, "would lose at least %" PRIu32 " more transactions, of a later epoch\n", (uint32_t)best->rank);
}

static void print_survivor(const recover_job_t *job, const survivor_t *survivor)
{
    const zk_candidate_t *data = &survivor->data;
    FILE *out = job->tool->out;

    fputs(data->name, out);
    for (const survivor_t *base = survivor->base; base != NULL; base = base->base)
        fprintf(out, ", continuing %s", base->data.name);
    if (!data->is_usable) {
        fprintf(out, "\n  unusable: %s\n", data->problem.text);
        return;
    }
    fprintf(out, "\n  %" PRId64 " znodes at %s: ", data->znodes, zk_dated_zxid_text(data->last, job->tool->pool));
    print_loss(job, data);
    if (data->history->dirs_count > 0 && strcmp(data->history->dirs[data->history->dirs_count - 1], data->name) != 0)
        fprintf(out, "  read from %s\n", data->history->folders);
    if (data->rank != data->last.zxid)
        fprintf(out, "  probably a restored copy: unchanged since %s\n",
                zk_dated_zxid_text(data->change, job->tool->pool));
    if (data->problem.text[0] != '\0')
        fprintf(out, "  warning: the rest is unreadable: %s\n", data->problem.text);
    if (zk_candidate_missing_logs(data) != NULL)
        fprintf(out, "  warning: %s\n", zk_candidate_missing_logs(data));
    if (data->has_bad_digest)
        fputs("  warning: the tree does not match the digest in the log\n", out);
}

/* ---- restoring ---- */

/* The source named USE, or else the best; NULL, with a note, if the operator has to decide. */
static survivor_t *choose_survivor(const recover_job_t *job, const char *use, zk_note_t *note)
{
    survivor_t *chosen = use != NULL ? find_survivor(job, use) : survivor_at(job, 0);

    if (chosen == NULL || !chosen->data.is_usable || (use == NULL && chosen->data.is_empty)) {
        zk_note(note, ZK_E_NOT_FOUND, "%s", use != NULL ? "--use must name a usable source" : "no source has data");
        return NULL;
    }
    if (use == NULL && job->alternatives > 1) {
        fputc('\n', job->tool->out);
        zk_lineage_print_alternatives(job->tool->out, candidates(job), job->survivors->nelts, job->tool->pool);
        zk_note(note, ZK_E_NOT_FOUND,
                "the sources have different histories, and none is known to contain all others; choose one with --use");
        return NULL;
    }
    return chosen;
}

static apr_status_t recover_newest(recover_job_t *job, const zk_arguments_t *arguments, zk_new_dirs_t *dirs,
                                   zk_note_t *note)
{
    const zk_tool_t *tool = job->tool;
    survivor_t *chosen;
    zk_past_t *past;

    for (int i = 0; i < arguments->count; i++)
        (zk_file_is_regular(arguments->words[i], tool->pool) ? add_file : add_directory)(job, arguments->words[i]);
    examine_all(job);
    for (int i = 0; i < job->survivors->nelts; i++)
        print_survivor(job, survivor_at(job, i));
    fflush(tool->out);
    chosen = choose_survivor(job, zk_arguments_value(arguments, "--use"), note);
    if (chosen == NULL)
        return ZK_E_NOT_FOUND;
    fprintf(tool->out, "\nUsing %s. Any writes after %s are lost.\n", chosen->data.name,
            zk_dated_zxid_text(chosen->data.last, tool->pool));
    if (chosen->data.is_archive && chosen->data.complete_ms > chosen->data.last.time_ms)
        fprintf(tool->out, "Its server had no later write up to %s.\n",
                zk_cli_time(chosen->data.complete_ms, ZK_TIME_ISO).text);
    zk_candidate_print_restore(tool->out, &chosen->data);
    if (dirs->to == NULL)
        return APR_SUCCESS;
    past = load_survivor(chosen, tool->pool, note);
    zk_tool_progress_clear(&job->progress);
    if (past == NULL || past->zxid != chosen->data.last.zxid)
        return zk_note(note, ZK_E_CORRUPT, "'%s' has changed; stop all servers and try again", chosen->data.name);
    return zk_candidate_restore(&chosen->data, past, dirs, job->known_epoch, note);
}

int zk_tool_recover(zk_tool_t *tool, const zk_arguments_t *arguments)
{
    recover_job_t job = {.tool = tool, .survivors = apr_array_make(tool->pool, 8, sizeof(zk_candidate_t *))};
    bool has_time = zk_arguments_has(arguments, "--at");
    zk_note_t note = {""};
    zk_new_dirs_t dirs;
    int code = zk_new_dirs_parse(&dirs, tool, arguments);
    apr_status_t rv;

    if (code != ZK_TOOL_OK)
        return code;
    if (!has_time && arguments->count == 0)
        return zk_tool_refuse(tool, arguments, "SOURCE is missing");
    if (has_time && zk_arguments_has(arguments, "--use"))
        return zk_tool_refuse(tool, arguments, "--at and --use exclude each other; pass only the source to restore");
    for (int i = 0; i < arguments->count; i++)
        if (!zk_file_is_regular(arguments->words[i], tool->pool) && !zk_file_is_dir(arguments->words[i], tool->pool))
            return zk_tool_refuse(tool, arguments, "'%s' does not exist or is not accessible", arguments->words[i]);
    dirs.dry_run = zk_arguments_has(arguments, "--dry-run");
    dirs.expires_sessions = zk_expire_sessions_is_wanted(arguments);
    dirs.may_be_data_dir =
        dirs.ids_count == 0 && arguments->count == 1 && zk_tool_looks_like_backup(arguments->words[0], tool->pool);
    rv = zk_tool_check_distinct_configs(arguments->words, arguments->count, tool->pool, &note);
    if (rv == APR_SUCCESS && dirs.to != NULL)
        rv = zk_new_dirs_take(&dirs, &note);
    if (rv != APR_SUCCESS)
        return zk_tool_fail(tool, "recover", rv, &note);
    rv = has_time ? zk_tool_recover_at(tool, arguments, &dirs, &note) : recover_newest(&job, arguments, &dirs, &note);
    if (rv != APR_SUCCESS && dirs.to != NULL)
        zk_new_dirs_remove(&dirs);
    if (rv == APR_SUCCESS && dirs.to == NULL)
        fputs("Nothing was written. To create data directories, add --to DIR --ids N,N...\n", tool->out);
    return rv == APR_SUCCESS ? ZK_TOOL_OK : zk_tool_fail(tool, "recover", rv, &note);
}
