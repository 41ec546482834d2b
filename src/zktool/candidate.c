/* candidate.c -- describes and ranks the sources from which data can be restored.
 *
 * Within one history, the source with the highest zxid has all commits of the others, as in an election.
 * But servers that started on empty disks count from zero again.  Such a history is recognized by a zxid that is lower
 * than one of another source, and yet later. */
#include "zktool/candidate.h"

#include <inttypes.h>

#include <apr_strings.h>

#include "zktool/archive_files.h"
#include "zktool/at.h"
#include "zktool/text.h"

static void raise_to(int64_t *value, int64_t least)
{
    if (*value < least)
        *value = least;
}

apr_status_t zk_candidate_open(zk_candidate_t *candidate, const char *const *words, int count, apr_pool_t *pool)
{
    apr_status_t rv;

    *candidate = (zk_candidate_t){.name = count > 0 ? words[0] : "zoo.cfg"};
    rv = zk_tool_open_history(&candidate->history, words, count, pool, &candidate->problem);
    candidate->is_archive = rv == APR_SUCCESS;
    for (size_t i = 0; candidate->is_archive && i < candidate->history->dirs_count; i++)
        candidate->is_archive = zk_tool_is_archived(candidate->history->dirs[i], pool);
    if (candidate->is_archive)
        candidate->checkpoint = zk_archive_checkpoint_read(candidate->history->dirs[0], pool);
    return rv;
}

int64_t zk_candidate_epoch(const zk_candidate_t *candidate, int64_t known, apr_pool_t *pool)
{
    const zk_history_t *history = candidate->history;

    if (history == NULL)
        return known;
    raise_to(&known, history->epoch);
    raise_to(&known, zk_history_find_time(history, INT64_MAX, pool, NULL) >> 32);
    if (history->snapshots_count > 0)
        raise_to(&known, history->snapshots[history->snapshots_count - 1].zxid >> 32);
    return known;
}

static bool note_znode(void *baton, const zk_znode_t *znode, zk_str_t path)
{
    zk_candidate_t *candidate = baton;
    zk_stat_t stat;

    if (zk_str_equal_c(path, "/zookeeper")) /* servers change it without a transaction */
        return false;
    zk_znode_stat(znode, &stat);
    if (stat.czxid > 0 && (candidate->oldest.zxid == 0 || stat.czxid < candidate->oldest.zxid))
        candidate->oldest = (zk_dated_zxid_t){stat.czxid, stat.ctime};
    if (stat.mzxid > candidate->newest.zxid)
        candidate->newest = (zk_dated_zxid_t){stat.mzxid, stat.mtime};
    raise_to(&candidate->rank, stat.mzxid);
    raise_to(&candidate->rank, stat.pzxid);
    return true;
}

static bool is_unused_restore(const zk_history_t *history, const zk_past_t *past, apr_pool_t *pool)
{
    return (uint32_t)past->zxid == 0 && history->dirs_count > 0 &&
           zk_tool_is_file(apr_pstrcat(pool, history->dirs[0], "/" ZK_STORE_UNCONFIRMED, NULL), pool);
}

void zk_candidate_describe(zk_candidate_t *candidate, const zk_past_t *past, apr_pool_t *pool)
{
    const zk_history_t *history = candidate->history;

    candidate->rank = 0;
    candidate->oldest = candidate->newest = (zk_dated_zxid_t){0, 0};
    zk_tool_visit(zk_tree_find(past->tree, zk_str("/")), note_znode, candidate);
    candidate->is_usable = true;
    candidate->is_empty = candidate->rank == 0;
    candidate->has_bad_digest = !zk_past_agrees(past);
    candidate->last = (zk_dated_zxid_t){past->zxid, past->time_ms};
    candidate->znodes = zk_tree_count(past->tree) - 1; /* the root counts twice */
    if (!is_unused_restore(history, past, pool))
        candidate->rank = past->zxid;
    if (zk_history_has_beginning(history)) /* nothing precedes its first record, whatever the epoch */
        candidate->oldest = (zk_dated_zxid_t){0, zk_history_time_after(history, 0, pool)};
    candidate->complete_ms = past->time_ms > 0 ? past->time_ms : candidate->newest.time_ms;
    if (candidate->checkpoint.zxid <= past->zxid)
        raise_to(&candidate->complete_ms, candidate->checkpoint.time_ms);
}

bool zk_candidate_is_better(const zk_candidate_t *a, const zk_candidate_t *b)
{
    if (a->is_usable != b->is_usable)
        return a->is_usable;
    if (a->is_empty != b->is_empty)
        return b->is_empty;
    if (a->rank != b->rank)
        return a->rank > b->rank;
    if (a->has_bad_digest != b->has_bad_digest)
        return b->has_bad_digest;
    return a->complete_ms > b->complete_ms;
}

static bool contradicts(zk_dated_zxid_t a, zk_dated_zxid_t b)
{
    return a.time_ms > 0 && b.time_ms > 0 &&
           ((a.zxid <= b.zxid && a.time_ms > b.time_ms) || (b.zxid <= a.zxid && b.time_ms > a.time_ms));
}

bool zk_candidate_is_unrelated(const zk_candidate_t *a, const zk_candidate_t *b)
{
    return !a->is_empty && !b->is_empty &&
           (contradicts(a->oldest, b->oldest) || contradicts(a->oldest, b->newest) ||
            contradicts(a->newest, b->oldest) || contradicts(a->newest, b->newest));
}

const char *zk_candidate_position(const zk_candidate_t *candidate, apr_pool_t *pool)
{
    const char *text = apr_psprintf(pool, "zxid 0x%" APR_UINT64_T_HEX_FMT, (apr_uint64_t)candidate->last.zxid);

    if (candidate->last.time_ms <= 0)
        return text;
    return apr_psprintf(pool, "%s (%s)", text, zk_cli_time(candidate->last.time_ms, ZK_TIME_ISO).text);
}

apr_status_t zk_candidate_restore(const zk_candidate_t *candidate, zk_past_t *past, zk_new_dirs_t *dirs,
                                  int64_t known_epoch, zk_note_t *note)
{
    const zk_history_t *history = candidate->history;
    const char *source = history->snapshots_count > 0 ? history->snapshots[history->snapshots_count - 1].path : NULL;
    int64_t epoch = zk_new_dirs_choose_epoch(dirs, past->zxid >> 32 > known_epoch ? past->zxid >> 32 : known_epoch);
    apr_status_t rv = dirs->dry_run ? APR_SUCCESS : zk_new_dirs_write(dirs, past, epoch, source, note);

    if (rv == APR_SUCCESS && !dirs->dry_run)
        rv = zk_new_dirs_finish(dirs, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (candidate->has_bad_digest)
        fprintf(dirs->tool->err,
                "restore: warning: the tree at zxid 0x%" PRIx64
                " does not have the digest that the log says; compare it with a server's\n",
                (uint64_t)past->zxid);
    fprintf(dirs->tool->out, "%s %" PRId64 " znodes as of %s, as the beginning of epoch %" PRId64 "\n",
            dirs->dry_run ? "would restore" : "restored", candidate->znodes,
            zk_candidate_position(candidate, dirs->tool->pool), epoch);
    zk_new_dirs_print(dirs);
    return APR_SUCCESS;
}
