/* candidate.c -- describes and ranks the sources from which data can be restored. */
#include "zktool/restore/candidate.h"

#include <inttypes.h>
#include <string.h>

#include <apr_strings.h>

#include "store/logged.h"
#include "store/restored.h"
#include "wire/opcode.h"
#include "zktool/history/archive_files.h"
#include "zktool/history/at.h"
#include "zktool/history/history_files.h"
#include "zktool/restore/expire_sessions.h"
#include "zktool/restore/new_epoch.h"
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
    if (rv == APR_SUCCESS)
        candidate->logged_zxid = zk_tool_logged_zxid(candidate->history, pool);
    candidate->is_archive = rv == APR_SUCCESS && candidate->history->dirs_count > 0;
    for (size_t i = 0; candidate->is_archive && i < candidate->history->dirs_count; i++)
        candidate->is_archive = zk_tool_is_archived(candidate->history->dirs[i], pool);
    if (candidate->is_archive)
        candidate->checkpoint = zk_archive_checkpoint_read(candidate->history->dirs[0], pool);
    for (size_t i = 0; rv == APR_SUCCESS && i < candidate->history->dirs_count; i++)
        raise_to(&candidate->restored_zxid, zk_store_restored_zxid(candidate->history->dirs[i], pool));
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

/* ---- the zxids of a state ---- */

/* The index of the first of ENDS that is at least ZXID. */
static int find_end(const apr_array_header_t *ends, int64_t zxid)
{
    int low = 0, high = ends->nelts;

    while (low < high) {
        int middle = low + (high - low) / 2;

        if (APR_ARRAY_IDX(ends, middle, int64_t) < zxid)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

int64_t zk_candidate_end_from(const zk_candidate_t *candidate, int64_t zxid)
{
    int i = find_end(candidate->epoch_ends, zxid);

    return i < candidate->epoch_ends->nelts ? APR_ARRAY_IDX(candidate->epoch_ends, i, int64_t) : -1;
}

int64_t zk_candidate_end_before(const zk_candidate_t *candidate, int64_t zxid)
{
    int i = find_end(candidate->epoch_ends, zxid);

    return i > 0 ? APR_ARRAY_IDX(candidate->epoch_ends, i - 1, int64_t) : 0;
}

static void note_zxid(apr_array_header_t *ends, int64_t zxid)
{
    int i;

    if (zxid <= 0)
        return;
    i = find_end(ends, zxid >> 32 << 32);
    if (i == ends->nelts || APR_ARRAY_IDX(ends, i, int64_t) >> 32 != zxid >> 32) {
        int64_t *all;

        (void)apr_array_push(ends);
        all = (int64_t *)(void *)ends->elts;
        memmove(all + i + 1, all + i, (size_t)(ends->nelts - 1 - i) * sizeof(*all));
        all[i] = zxid;
    }
    raise_to(&APR_ARRAY_IDX(ends, i, int64_t), zxid);
}

static bool note_znode(void *baton, const zk_znode_t *znode, zk_str_t path)
{
    zk_candidate_t *candidate = baton;
    zk_stat_t stat;

    if (zk_str_equal_c(path, "/zookeeper/config")) /* servers change it without a transaction */
        return false;
    zk_znode_stat(znode, &stat);
    if (stat.czxid > 0 && (candidate->oldest.zxid == 0 || stat.czxid < candidate->oldest.zxid))
        candidate->oldest = (zk_dated_zxid_t){stat.czxid, stat.ctime};
    if (stat.mzxid > candidate->newest.zxid)
        candidate->newest = (zk_dated_zxid_t){stat.mzxid, stat.mtime};
    note_zxid(candidate->epoch_ends, stat.czxid);
    note_zxid(candidate->epoch_ends, stat.mzxid);
    note_zxid(candidate->epoch_ends, stat.pzxid);
    return true;
}

/* The last change up to the zxid LAST, given that of the tree.  Only the logs show a setACL, and date a deletion. */
static zk_dated_zxid_t find_last_change(const zk_history_t *history, zk_dated_zxid_t in_tree, int64_t last,
                                        apr_pool_t *pool)
{
    const zk_txnlog_item_t *item = NULL;
    zk_dated_zxid_t change = in_tree;
    zk_history_reader_t *reader;
    int64_t zxid = in_tree.zxid > 0 ? in_tree.zxid - 1 : 0;

    zk_history_reader_open(&reader, history, zxid, true, pool);
    while (zxid < last) {
        if (zk_history_next(reader, &item, NULL) != APR_SUCCESS) {
            if (change.zxid > in_tree.zxid) /* a restore may have undone what precedes the gap */
                change = in_tree;
            continue;
        }
        if (item == NULL || item->zxid > last)
            break;
        zxid = item->zxid;
        if (zxid == in_tree.zxid || item->txn.header.type == ZK_OP_SET_ACL)
            change = (zk_dated_zxid_t){zxid, item->txn.header.time};
    }
    zk_history_reader_close(reader);
    return change;
}

static int64_t find_last_restore(const apr_array_header_t *ends)
{
    for (int i = ends->nelts - 1; i > 0; i--)
        if (zk_new_epoch_may_be_restore(APR_ARRAY_IDX(ends, i - 1, int64_t) >> 32,
                                        APR_ARRAY_IDX(ends, i, int64_t) >> 32))
            return APR_ARRAY_IDX(ends, i - 1, int64_t);
    return 0;
}

void zk_candidate_describe(zk_candidate_t *candidate, const zk_past_t *past, apr_pool_t *pool)
{
    const zk_history_t *history = candidate->history;
    int64_t in_tree;

    candidate->epoch_ends = apr_array_make(history->pool, 8, sizeof(int64_t));
    candidate->oldest = candidate->newest = (zk_dated_zxid_t){0, 0};
    zk_tool_visit(zk_tree_find(past->tree, zk_str("/")), note_znode, candidate);
    in_tree = zk_candidate_end_before(candidate, INT64_MAX);
    candidate->change = find_last_change(
        history, (zk_dated_zxid_t){in_tree, in_tree == candidate->newest.zxid ? candidate->newest.time_ms : 0},
        past->zxid, pool);
    note_zxid(candidate->epoch_ends, candidate->change.zxid);
    note_zxid(candidate->epoch_ends, past->zxid);
    candidate->before_restore = find_last_restore(candidate->epoch_ends);
    candidate->is_usable = true;
    candidate->is_empty = in_tree == 0;
    candidate->has_bad_digest = !zk_past_agrees(past);
    candidate->last = (zk_dated_zxid_t){past->zxid, past->time_ms};
    candidate->znodes = zk_tree_count(past->tree) - 1; /* the root counts twice */
    candidate->rank = in_tree > 0 && candidate->before_restore == candidate->change.zxid ? candidate->change.zxid
                                                                                         : past->zxid;
    if (zk_history_has_beginning(history)) /* nothing precedes its first record, whatever the epoch */
        candidate->oldest = (zk_dated_zxid_t){0, zk_history_time_after(history, 0, pool)};
    candidate->complete_ms = past->time_ms > 0 ? past->time_ms : candidate->newest.time_ms;
    if (candidate->checkpoint.zxid <= past->zxid)
        raise_to(&candidate->complete_ms, candidate->checkpoint.time_ms);
}

static bool is_data_dir(const zk_candidate_t *candidate)
{
    return candidate->is_usable && !candidate->is_archive && candidate->history->dirs_count > 0;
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
    if (a->last.zxid != b->last.zxid) /* the original, and a restored copy */
        return a->last.zxid < b->last.zxid;
    if (is_data_dir(a) != is_data_dir(b)) /* its server can continue without a restore */
        return is_data_dir(a);
    return a->complete_ms > b->complete_ms;
}

/* ---- reporting and restoring ---- */

const char *zk_candidate_missing_logs(const zk_candidate_t *candidate)
{
    const zk_history_t *history = candidate->history;
    const char *loss;

    if (candidate->is_archive || history->dirs_count == 0)
        return NULL;
    loss = zk_logged_describe_loss(candidate->logged_zxid, candidate->last.zxid, history->pool);
    if (loss != NULL)
        return loss;
    for (size_t i = 0; i < history->logs_count; i++)
        if (zk_data_name_compression(history->logs[i].path) == ZK_COMPRESSION_NONE) /* not the archive's */
            return NULL;
    return ZK_TOOL_NO_LOGS;
}

void zk_candidate_print_restore(FILE *out, const zk_candidate_t *candidate)
{
    if (candidate->before_restore > 0)
        fprintf(out, "This data was probably restored before. If the original ensemble kept running, its writes after "
                     "zxid 0x%" PRIx64 " may be lost too.\n", (uint64_t)candidate->before_restore);
}

const char *zk_dated_zxid_text(zk_dated_zxid_t position, apr_pool_t *pool)
{
    const char *text = apr_psprintf(pool, "zxid 0x%" APR_UINT64_T_HEX_FMT, (apr_uint64_t)position.zxid);

    if (position.time_ms <= 0)
        return text;
    return apr_psprintf(pool, "%s (%s)", text, zk_cli_time(position.time_ms, ZK_TIME_ISO).text);
}

apr_status_t zk_candidate_restore(const zk_candidate_t *candidate, zk_past_t *past, zk_new_dirs_t *dirs,
                                  int64_t known_epoch, zk_note_t *note)
{
    const zk_history_t *history = candidate->history;
    const char *source = history->snapshots_count > 0 ? history->snapshots[history->snapshots_count - 1].path : NULL;
    int64_t epoch = zk_new_dirs_choose_epoch(dirs, past->zxid >> 32 > known_epoch ? past->zxid >> 32 : known_epoch);
    const char *expired = dirs->expires_sessions ? zk_expire_sessions_in_tree(past, dirs->tool->pool) : "";
    apr_status_t rv = dirs->dry_run ? APR_SUCCESS : zk_new_dirs_write(dirs, past, epoch, source, note);

    if (rv == APR_SUCCESS && !dirs->dry_run)
        rv = zk_new_dirs_finish(dirs, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (candidate->has_bad_digest)
        fprintf(dirs->tool->err,
                "recover: warning: the tree at zxid 0x%" PRIx64
                " does not have the digest that the log says; compare it with a server's\n",
                (uint64_t)past->zxid);
    fputs(expired, dirs->tool->out);
    fprintf(dirs->tool->out, "%s %" PRId64 " znodes as of %s, as the beginning of epoch %" PRId64 "\n",
            dirs->dry_run ? "would restore" : "restored", zk_tree_count(past->tree) - 1,
            zk_dated_zxid_text(candidate->last, dirs->tool->pool), epoch);
    zk_new_dirs_print(dirs);
    return APR_SUCCESS;
}
