/* lineage.c -- decides whether one source has all changes of another, and which sources are alternatives.
 *
 * Zxids order the states of one history only.  A restore continues an earlier state under a higher zxid, a copied data
 * directory can be started elsewhere, and servers on empty disks count from zero again.  So A contains B only if A has
 * passed through the last change of B.  The evidence, in this order:
 *
 *   - A has a change that B would have in the same history, or their times contradict their zxids: no;
 *   - the logs of A skip that change, or have another one under its zxid: no.  It may have been a proposal that was
 *     never committed, but the files cannot show that;
 *   - A has a zxid of the same epoch that is not lower, or its logs lead on from that change: yes;
 *   - the first snapshot of A after that change does not contain B: no;
 *   - otherwise yes, unless the epochs that no file covers leave room for a restore. */
#include "zktool/restore/lineage.h"

#include <inttypes.h>

#include "zktool/restore/new_epoch.h"

/* ---- two sources ---- */

static bool contradicts(zk_dated_zxid_t a, zk_dated_zxid_t b)
{
    return a.time_ms > 0 && b.time_ms > 0 &&
           ((a.zxid <= b.zxid && a.time_ms > b.time_ms) || (b.zxid <= a.zxid && b.time_ms > a.time_ms));
}

static bool have_contradicting_times(const zk_candidate_t *a, const zk_candidate_t *b)
{
    return contradicts(a->oldest, b->oldest) || contradicts(a->oldest, b->newest) ||
           contradicts(a->newest, b->oldest) || contradicts(a->newest, b->newest);
}

/* A znode keeps its zxids until it changes, so a later state has no zxid of a finished epoch that B lacks. */
static bool has_foreign_change(const zk_candidate_t *a, const zk_candidate_t *b)
{
    for (int i = 0; i < a->epoch_ends->nelts; i++) {
        int64_t end = APR_ARRAY_IDX(a->epoch_ends, i, int64_t);

        if (end >> 32 < b->change.zxid >> 32 &&
            zk_candidate_end_from(b, end) >> 32 != end >> 32)
            return true;
    }
    return false;
}

/* Read the logs of HISTORY from CHANGE on, up to a gap or the zxid UNTIL.  *REACHED is the last zxid read, or the one
 * before CHANGE.  False if the logs show that CHANGE is not part of HISTORY. */
static bool follow_logs(int64_t *reached, const zk_history_t *history, zk_dated_zxid_t change, int64_t until,
                        apr_pool_t *pool)
{
    const zk_txnlog_item_t *item = NULL;
    zk_history_reader_t *reader;
    bool agrees = true;

    *reached = change.zxid - 1;
    if (history->logs_count == 0 || history->logs[0].zxid > change.zxid)
        return true;
    zk_history_reader_open(&reader, history, *reached, true, pool);
    while (agrees && *reached < until && zk_history_next(reader, &item, NULL) == APR_SUCCESS && item != NULL) {
        if (*reached < change.zxid)
            agrees = item->zxid == change.zxid && (change.time_ms <= 0 || item->txn.header.time == change.time_ms);
        *reached = item->zxid;
    }
    zk_history_reader_close(reader);
    return agrees;
}

/* Describe the first snapshot of A that is above AFTER and older than the state of A.  False if none loads. */
static bool describe_snapshot(zk_candidate_t *snapshot, const zk_candidate_t *a, int64_t after, apr_pool_t *pool)
{
    *snapshot = (zk_candidate_t){.history = a->history, .restored_zxid = a->restored_zxid};
    for (size_t i = 0; i < a->history->snapshots_count && !snapshot->is_usable; i++) {
        const zk_history_file_t *file = &a->history->snapshots[i];
        zk_note_t note = {""};
        apr_pool_t *scratch;
        zk_past_t *past;

        if (file->zxid <= after || file->zxid >= a->last.zxid)
            continue;
        apr_pool_create(&scratch, pool);
        if (zk_past_load(&past, a->history, file, INT64_MAX, zk_str("/"), scratch, &note) == APR_SUCCESS)
            zk_candidate_describe(snapshot, past, scratch);
        apr_pool_destroy(scratch);
    }
    return snapshot->is_usable;
}

/* The same as zk_lineage_contains, for the part of A's history after REACHED and up to UNTIL, which no log covers. */
static bool bridges_gap(const zk_candidate_t *a, const zk_candidate_t *b, int64_t reached, int64_t until,
                        apr_pool_t *pool)
{
    int64_t known = reached >= b->change.zxid ? reached : zk_candidate_end_before(a, b->change.zxid);
    zk_candidate_t snapshot;

    if (describe_snapshot(&snapshot, a, reached, pool)) {
        if (!zk_lineage_contains(&snapshot, b, pool))
            return false;
        known = reached = snapshot.last.zxid;
    }
    if (a->restored_zxid > reached && a->restored_zxid <= until)
        return a->change.zxid < a->restored_zxid; /* the restored tree itself has a later change than B */
    return !zk_new_epoch_may_be_restore(known >> 32, until >> 32) &&
           until >> 32 < (reached >> 32) + ZK_RESTORE_EPOCH_STEP;
}

bool zk_lineage_contains(const zk_candidate_t *a, const zk_candidate_t *b, apr_pool_t *pool)
{
    int64_t change = b->change.zxid, next = zk_candidate_end_from(a, change), until, reached;

    if (a->is_empty || b->is_empty)
        return b->is_empty;
    if (next < 0 || have_contradicting_times(a, b) || has_foreign_change(a, b))
        return false;
    until = next >> 32 == change >> 32 ? change : next >> 32 << 32;
    if (a->restored_zxid > until && a->restored_zxid <= a->last.zxid)
        until = a->restored_zxid;
    if (!follow_logs(&reached, a->history, b->change, until, pool))
        return false;
    if (until == change || reached >= until || a->change.zxid == change)
        return true;
    return a->change.zxid > change && bridges_gap(a, b, reached, until, pool);
}

/* ---- all sources ---- */

/* Mark the sources that FROM contains, directly or through others, except ROOT. */
static void mark_contained(zk_candidate_t **list, int count, const zk_candidate_t *from, const zk_candidate_t *root,
                           apr_pool_t *pool)
{
    for (int i = 0; i < count; i++)
        if (list[i] != root && list[i]->is_alternative && zk_lineage_contains(from, list[i], pool)) {
            list[i]->is_alternative = false;
            list[i]->contained_in = from;
        }
    for (int i = 0; i < count; i++)
        if (list[i]->contained_in == from)
            mark_contained(list, count, list[i], root, pool);
}

static bool precedes(const zk_candidate_t *a, const zk_candidate_t *b)
{
    return a->is_alternative != b->is_alternative ? a->is_alternative : zk_candidate_is_better(a, b);
}

/* The sort is stable, so the order of the arguments breaks ties. */
static void sort(zk_candidate_t **list, int count)
{
    for (int i = 1; i < count; i++)
        for (int k = i; k > 0 && precedes(list[k], list[k - 1]); k--) {
            zk_candidate_t *earlier = list[k];

            list[k] = list[k - 1];
            list[k - 1] = earlier;
        }
}

void zk_lineage_sort(zk_candidate_t **list, int count)
{
    for (int i = 0; i < count; i++) {
        list[i]->is_alternative = list[i]->is_usable;
        list[i]->contained_in = NULL;
    }
    sort(list, count);
}

int zk_lineage_compare(zk_candidate_t **list, int count, apr_pool_t *pool)
{
    int alternatives = 0;

    zk_lineage_sort(list, count);
    for (int i = 0; i < count; i++)
        if (list[i]->is_alternative)
            mark_contained(list, count, list[i], list[i], pool);
    sort(list, count);
    while (alternatives < count && list[alternatives]->is_alternative)
        alternatives++;
    return alternatives;
}

void zk_lineage_print_alternatives(FILE *out, zk_candidate_t *const *list, int count, apr_pool_t *pool)
{
    fputs("The alternatives are:\n", out);
    for (int i = 0; i < count && list[i]->is_alternative; i++) {
        const zk_candidate_t *source = list[i];

        fprintf(out, "  %s: %" PRId64 " znodes, last changed at %s", source->name, source->znodes,
                zk_dated_zxid_text(source->change.time_ms > 0 ? source->change : source->newest, pool));
        if (source->before_restore > 0)
            fprintf(out, ", probably restored after zxid 0x%" PRIx64, (uint64_t)source->before_restore);
        fputc('\n', out);
    }
    fflush(out);
}
