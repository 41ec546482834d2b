/* deletion.c -- finds the deletes that removed a subtree, and builds the subtree as it would be without them.
 *
 * Logs can only be read forward.  The search begins at the newest snapshot, and goes back twice as far each time that
 * it finds only the work of applications, or a deletion that may have begun earlier.  Its cost therefore depends on the
 * age of the deletion.  No rule for choosing a deletion may need older transactions. */
#include "history/deletion.h"

#include <stdlib.h>

#include <apr_lib.h>
#include <apr_strings.h>

#include "history/subtree.h"
#include "tree/path.h"
#include "wire/opcode.h"

enum { RANK_CONSUMER, RANK_ROUTINE, RANK_MISTAKE };

typedef struct found_run {
    zk_delete_run_t deletes;
    int64_t young;       /* deleted znodes that were created during the run */
    int64_t closed_zxid; /* of the create by its session that ended it; 0: none */
    int64_t top_czxid, top_ctime_ms;
    int64_t known_ms;    /* the time from which all transactions before the run were read; 0: from the first one */
    bool has_created;    /* its session, earlier */
    bool removes_old;    /* a znode that had existed for longer than a pause */
    bool removes_named;  /* a znode without a sequence number */
    bool removes_top;
    bool is_chosen;
} found_run_t;

typedef struct deleter {
    found_run_t *run; /* that its next delete continues; may be NULL */
    bool has_created;
} deleter_t;

typedef struct deletion_search {
    const zk_history_t *history;
    zk_str_t path;
    int64_t until;
    bool wants_next; /* read beyond `until`, to the next delete */
    bool is_abandoned;
    apr_pool_t *pool;
    zk_past_t *past;
    zk_map64_t sessions;      /* id -> deleter_t */
    apr_array_header_t *runs; /* of found_run_t * */
    apr_array_header_t *free; /* of found_run_t *, for reuse */
    int merged_count;         /* of `runs` after the last merge */
    found_run_t *next;        /* the run of that next delete */
    int64_t known_ms;         /* as in found_run_t; -1: the time of the next transaction */
    int64_t top_zxid;         /* of the last delete of `path`, which no run continues */
    int64_t gap_zxid;         /* after which the first gap in the logs begins; INT64_MAX without one */
} deletion_search_t;

/* ---- runs ---- */

static void add_run(zk_delete_run_t *sum, const zk_delete_run_t *run)
{
    if (sum->count == 0 || run->first_zxid < sum->first_zxid) {
        sum->first_zxid = run->first_zxid;
        sum->first_ms = run->first_ms;
    }
    if (run->last_zxid > sum->last_zxid) {
        sum->last_zxid = run->last_zxid;
        sum->last_ms = run->last_ms;
        sum->session_id = run->session_id;
    }
    sum->count += run->count;
}

static bool is_consumer(const found_run_t *run)
{
    return !run->removes_top && run->young > 0 && 2 * run->young >= run->deletes.count;
}

/* How likely RUN is the mistake that is to be undone.  Applications delete short-lived znodes: their own, and the
 * sequential items of a queue. */
static int rank_of(const found_run_t *run)
{
    if (is_consumer(run))
        return RANK_CONSUMER;
    if (run->removes_old || run->removes_top)
        return RANK_MISTAKE;
    return run->removes_named && !run->has_created ? RANK_MISTAKE : RANK_ROUTINE;
}

static bool has_sequence_number(zk_str_t path)
{
    enum { SEQUENCE_DIGITS = 10 };
    size_t start = zk_str_size(path);

    while (start > 0 && apr_isdigit(path.data[start - 1]))
        start--;
    return zk_str_size(path) - start >= SEQUENCE_DIGITS;
}

static int compare_ends(const void *left, const void *right)
{
    const found_run_t *const *a = left, *const *b = right;

    return ((*a)->deletes.last_zxid > (*b)->deletes.last_zxid) - ((*a)->deletes.last_zxid < (*b)->deletes.last_zxid);
}

/* An application can begin a run with each delete.  Of a series of such runs, only the last one can be chosen, so keep
 * only the sum of the others. */
static void merge_routine_runs(deletion_search_t *search)
{
    found_run_t **runs = (void *)search->runs->elts;
    int kept = 0, series = 0;

    qsort(runs, (size_t)search->runs->nelts, sizeof(*runs), compare_ends);
    for (int i = 0; i < search->runs->nelts; i++) {
        found_run_t *run = runs[i];
        const bool is_routine = run->closed_zxid > 0 && run->has_created && rank_of(run) == RANK_ROUTINE;

        series = is_routine && run != search->next ? series + 1 : 0;
        if (series > 2) {
            kept--;
            add_run(&runs[kept - 1]->deletes, &runs[kept]->deletes);
            APR_ARRAY_PUSH(search->free, found_run_t *) = runs[kept];
        }
        runs[kept++] = run;
    }
    search->merged_count = search->runs->nelts = kept;
}

static found_run_t *run_for(deletion_search_t *search, deleter_t *deleter, const zk_txn_header_t *header)
{
    found_run_t *run = deleter->run, **reused;
    zk_stat_persisted_t top;

    if (run != NULL && run->deletes.last_zxid > search->top_zxid &&
        header->time - run->deletes.last_ms < ZK_DELETION_PAUSE_MS)
        return run;
    if (search->runs->nelts > 2 * search->merged_count)
        merge_routine_runs(search);
    reused = apr_array_pop(search->free);
    deleter->run = run = reused != NULL ? *reused : apr_palloc(search->pool, sizeof(*run));
    zk_znode_stat_persisted(zk_tree_find(search->past->tree, search->path), &top);
    *run = (found_run_t){.top_czxid = top.czxid,
                         .top_ctime_ms = top.ctime,
                         .known_ms = search->known_ms,
                         .has_created = deleter->has_created};
    APR_ARRAY_PUSH(search->runs, found_run_t *) = run;
    return run;
}

static void take_change(void *baton, const zk_change_t *change)
{
    deletion_search_t *search = baton;
    const zk_txn_header_t *header = change->header;
    const bool is_create = change->kind == ZK_OP_CREATE;
    zk_stat_persisted_t stat;
    deleter_t *deleter;
    found_run_t *run;

    if ((!is_create && change->type != ZK_OP_DELETE) ||
        (is_create ? change->znode_kind : zk_znode_kind(change->before, NULL)) == ZK_ZNODE_EPHEMERAL)
        return;
    deleter = zk_map64_get(&search->sessions, (uint64_t)header->client_id);
    if (deleter == NULL) {
        deleter = apr_pcalloc(search->pool, sizeof(*deleter));
        zk_map64_set(&search->sessions, (uint64_t)header->client_id, deleter);
    }
    if (is_create) {
        if (deleter->run != NULL)
            deleter->run->closed_zxid = header->zxid;
        *deleter = (deleter_t){.has_created = true};
        return;
    }
    run = run_for(search, deleter, header);
    add_run(&run->deletes,
            &(zk_delete_run_t){header->client_id, header->zxid, header->zxid, header->time, header->time, 1});
    zk_znode_stat_persisted(change->before, &stat);
    run->young += stat.czxid > run->deletes.first_zxid;
    run->removes_old |= stat.ctime <= header->time - ZK_DELETION_PAUSE_MS;
    run->removes_named |= !has_sequence_number(change->path);
    run->removes_top = zk_str_equal(change->path, search->path);
    if (run->removes_top)
        search->top_zxid = header->zxid;
    if (header->zxid > search->until && !is_consumer(run) &&
        (!run->has_created || run->deletes.first_zxid <= search->until))
        search->next = run;
}

/* ---- reading ---- */

/* A server, which sets may_go_on, has little memory for a search. */
static bool may_go_on(deletion_search_t *search)
{
    enum { SERVER_RUNS_MAX = 10000 };
    const zk_history_t *history = search->history;

    if (history->may_go_on != NULL)
        search->is_abandoned |= !history->may_go_on(history->progress_baton, search->past->tree) ||
                                (uint32_t)search->runs->nelts + zk_map64_count(&search->sessions) > SERVER_RUNS_MAX;
    return !search->is_abandoned;
}

static apr_status_t read_logs(deletion_search_t *search, zk_note_t *note)
{
    const zk_txnlog_item_t *item = NULL;
    zk_history_reader_t *reader;
    apr_status_t rv = APR_SUCCESS;
    int64_t until_ms = 0;

    zk_history_reader_open(&reader, search->history, search->past->zxid, false, search->pool);
    while (search->next == NULL && (rv = zk_history_next(reader, &item, note)) == APR_SUCCESS && item != NULL) {
        const int64_t time_ms = item->txn.header.time;

        if (!may_go_on(search))
            break;
        if (item->zxid <= search->until || until_ms == 0)
            until_ms = time_ms;
        if (item->zxid > search->until && (!search->wants_next || time_ms - until_ms >= ZK_DELETION_PAUSE_MS))
            break;
        if (search->known_ms < 0 || item->zxid <= search->past->settled)
            search->known_ms = time_ms;
        zk_past_apply(search->past, &item->txn, take_change, search);
    }
    zk_history_reader_close(reader);
    return rv;
}

/* The end of a message about something that was not found: where HISTORY begins, unless it is complete. */
static const char *describe_beginning(const zk_history_t *history, apr_pool_t *pool)
{
    if (history->snapshots_count == 0 || zk_history_has_beginning(history))
        return "";
    return apr_psprintf(pool, "; the files before zxid 0x%" APR_UINT64_T_HEX_FMT " were purged or are missing, so an "
                        "earlier deletion needs an archive or a backup", (apr_uint64_t)history->snapshots[0].zxid);
}

/* Collect the runs from the snapshot with the index FIRST on; -1 is the empty tree before the first transaction.  After
 * a gap in the logs, continue from the next of the COUNT snapshots. */
static apr_status_t collect_runs(deletion_search_t *search, int64_t first, int64_t count, zk_note_t *note)
{
    const zk_history_t *history = search->history;
    apr_status_t rv = zk_note(note, ZK_E_NOT_FOUND, "there is no snapshot of that time in %s%s", history->folders,
                              count == 0 ? describe_beginning(history, search->pool) : "");
    int64_t reached = -1;

    apr_pool_clear(search->pool);
    search->runs = apr_array_make(search->pool, 16, sizeof(found_run_t *));
    search->free = apr_array_make(search->pool, 16, sizeof(found_run_t *));
    search->merged_count = 0;
    search->next = NULL;
    search->gap_zxid = INT64_MAX;
    search->top_zxid = 0;
    for (int64_t i = first; i < count && rv != APR_SUCCESS; i++) {
        if (i < 0)
            search->past = zk_past_create(search->path, false, search->pool);
        else if (history->snapshots[i].zxid <= reached ||
                 zk_past_load(&search->past, history, &history->snapshots[i], INT64_MAX, search->path, search->pool,
                              reached < 0 ? note : NULL) != APR_SUCCESS)
            continue;
        search->sessions = ZK_MAP64_INIT;
        search->known_ms = zk_tree_find(search->past->tree, search->path) == NULL || i < 0 ? 0 : -1;
        rv = read_logs(search, note);
        if (rv != APR_SUCCESS && reached < 0)
            search->gap_zxid = search->past->zxid;
        reached = search->past->zxid;
        zk_past_close(search->past);
        zk_map64_free(&search->sessions);
    }
    return rv;
}

/* ---- choosing ---- */

/* True if RUN is the ordinary work of an application, and not a part of the deletion that ends with LAST. */
static bool is_application(const found_run_t *run, const zk_delete_run_t *last)
{
    return run->has_created || is_consumer(run) ||
           (run->closed_zxid > 0 && run->closed_zxid < last->first_zxid && run->deletes.session_id != last->session_id);
}

/* Choose RUNS[LAST] and the runs that lead up to it.  Returns the one that began first. */
static const found_run_t *choose_from(found_run_t *const *runs, int count, int last)
{
    const found_run_t *first = runs[last];

    for (int i = 0; i < count; i++)
        runs[i]->is_chosen = i == last;
    for (int i = last - 1; i >= 0 && !runs[i]->removes_top && runs[i]->known_ms == first->known_ms &&
                           first->deletes.first_ms - runs[i]->deletes.last_ms < ZK_DELETION_PAUSE_MS; i--) {
        runs[i]->is_chosen = !is_application(runs[i], &runs[last]->deletes);
        if (runs[i]->is_chosen && runs[i]->deletes.first_zxid < first->deletes.first_zxid)
            first = runs[i];
    }
    return first;
}

/* Choose the runs of the deletion.  True if older logs are not needed. */
static bool choose(zk_deletion_t *deletion, const deletion_search_t *search)
{
    found_run_t **runs = (void *)search->runs->elts;
    const int count = search->runs->nelts;
    const found_run_t *first;
    int last = -1;

    *deletion = (zk_deletion_t){.runs = NULL};
    qsort(runs, (size_t)count, sizeof(*runs), compare_ends);
    for (int i = 0; i < count; i++)
        if (search->wants_next ? runs[i] == search->next : last < 0 || rank_of(runs[i]) >= rank_of(runs[last]))
            last = i;
    if (last < 0)
        return search->wants_next;
    first = choose_from(runs, count, last);
    deletion->may_begin_earlier = first->deletes.first_ms - first->known_ms < ZK_DELETION_PAUSE_MS;
    deletion->top_czxid = runs[last]->removes_top ? 0 : first->top_czxid;
    deletion->top_ctime_ms = first->top_ctime_ms;
    return (search->wants_next || rank_of(runs[last]) == RANK_MISTAKE) &&
           (!deletion->may_begin_earlier || first->deletes.first_zxid > search->gap_zxid);
}

static void summarize(zk_deletion_t *deletion, const deletion_search_t *search, apr_pool_t *pool)
{
    deletion->runs = apr_array_make(pool, 1, sizeof(zk_delete_run_t));
    for (int i = search->runs->nelts - 1; i >= 0; i--) {
        const found_run_t *run = APR_ARRAY_IDX(search->runs, i, found_run_t *);

        if (run->is_chosen)
            APR_ARRAY_PUSH(deletion->runs, zk_delete_run_t) = run->deletes;
        add_run(run->is_chosen ? &deletion->whole : deletion->whole.count > 0 ? &deletion->earlier : &deletion->later,
                &run->deletes);
    }
}

static apr_status_t find(zk_deletion_t *deletion, deletion_search_t *search, apr_pool_t *pool, zk_note_t *note)
{
    const zk_history_t *history = search->history;
    const int64_t oldest = zk_history_has_beginning(history) ? -1 : 0;
    apr_status_t rv = APR_SUCCESS;
    bool is_final = false;
    int64_t count = 0;

    *deletion = (zk_deletion_t){.runs = NULL};
    while ((size_t)count < history->snapshots_count && history->snapshots[count].zxid <= search->until)
        count++;
    apr_pool_create(&search->pool, pool);
    for (int64_t back = 1; !is_final && !search->is_abandoned; back *= 2) {
        is_final = count - back <= oldest;
        rv = collect_runs(search, is_final ? oldest : count - back, count, note);
        is_final |= choose(deletion, search) && rv == APR_SUCCESS;
    }
    summarize(deletion, search, pool);
    apr_pool_destroy(search->pool);
    if (rv != APR_SUCCESS || deletion->whole.count > 0)
        return rv;
    return zk_note(note, ZK_E_NOT_FOUND, "the logs in %s show no deletion of a persistent znode at or below '%.*s'%s",
                   history->folders, (int)search->path.length, search->path.data, describe_beginning(history, pool));
}

apr_status_t zk_deletion_find(zk_deletion_t *deletion, const zk_history_t *history, zk_str_t path, int64_t until,
                              apr_pool_t *pool, zk_note_t *note)
{
    return find(deletion, &(deletion_search_t){.history = history, .path = path, .until = until}, pool, note);
}

bool zk_deletion_spans(zk_deletion_t *deletion, const zk_history_t *history, zk_str_t path, int64_t zxid,
                       apr_pool_t *pool)
{
    deletion_search_t search = {.history = history, .path = path, .until = zxid, .wants_next = true};
    zk_note_t ignored = {""};

    return find(deletion, &search, pool, &ignored) == APR_SUCCESS && deletion->whole.first_zxid <= zxid;
}

/* ---- undoing ---- */

typedef struct undoing {
    zk_past_t *past;
    zk_str_t path;
    zk_map64_t sessions; /* id -> zk_delete_run_t, the sum of its runs in the deletion */
    zk_map64_t restored; /* by address: the znodes whose deletes were undone */
    int64_t last_zxid;   /* of the deletion */
} undoing_t;

/* The deleting sessions may also have opened ACLs, so none of their changes count.  After the deletion, only the
 * deletes of znodes that had survived it are applied, so that these znodes do not come back. */
static bool is_undone(void *baton, const zk_txn_header_t *header, const zk_txn_op_t *op)
{
    undoing_t *undoing = baton;
    const zk_delete_run_t *run = zk_map64_get(&undoing->sessions, (uint64_t)header->client_id);
    zk_past_t *past = undoing->past;
    const zk_znode_t *znode = zk_tree_find(past->tree, op->path);
    const bool is_later = header->zxid > undoing->last_zxid;

    if (znode == NULL)
        return is_later;
    if (run != NULL && header->zxid >= run->first_zxid && header->zxid <= run->last_zxid) {
        if (op->kind == ZK_OP_DELETE)
            zk_map64_set(&undoing->restored, (uintptr_t)znode, undoing);
        return true;
    }
    if (op->kind == ZK_OP_DELETE && (zk_znode_first_child(znode) != NULL || zk_str_equal(op->path, undoing->path)))
        return true;
    if (is_later)
        return op->kind != ZK_OP_DELETE || zk_map64_get(&undoing->restored, (uintptr_t)znode) != NULL;
    if (op->kind == ZK_OP_DELETE)
        zk_map64_remove(&undoing->restored, (uintptr_t)znode);
    if (op->kind != ZK_OP_CREATE)
        return false;
    /* A deleted znode was created again.  An empty one is only a parent that some client needed. */
    if (zk_str_size(op->data) == 0 || op->flags == ZK_CREATE_EPHEMERAL)
        return true;
    zk_tree_apply_op(past->tree, header, ZK_OP_SET_DATA,
                     &(zk_txn_body_t){.set_data = {.path = op->path, .data = op->data}}, past->arena);
    return false;
}

apr_status_t zk_deletion_undo(zk_past_t **past, const zk_history_t *history, const zk_deletion_t *deletion,
                              zk_str_t path, apr_pool_t *pool, zk_note_t *note)
{
    undoing_t undoing = {
        .path = path, .sessions = ZK_MAP64_INIT, .restored = ZK_MAP64_INIT, .last_zxid = deletion->whole.last_zxid};
    apr_status_t rv = zk_past_open(past, history, deletion->whole.first_zxid - 1, zk_subtree_scope(path), pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    for (int i = 0; i < deletion->runs->nelts; i++) {
        const zk_delete_run_t *run = &APR_ARRAY_IDX(deletion->runs, i, zk_delete_run_t);
        zk_delete_run_t *sum = zk_map64_get(&undoing.sessions, (uint64_t)run->session_id);

        if (sum == NULL)
            sum = apr_pcalloc(pool, sizeof(*sum));
        add_run(sum, run);
        zk_map64_set(&undoing.sessions, (uint64_t)run->session_id, sum);
    }
    undoing.past = *past;
    (*past)->skips = is_undone;
    (*past)->skips_baton = &undoing;
    rv = zk_past_replay(*past, history, deletion->whole.last_zxid, pool, note);
    if (rv == APR_SUCCESS && deletion->later.count > 0) /* a later gap in the logs must not prevent the restore */
        (void)zk_past_replay(*past, history, deletion->later.last_zxid, pool, &(zk_note_t){""});
    zk_map64_free(&undoing.restored);
    (*past)->skips = NULL;
    (*past)->skips_baton = NULL;
    zk_map64_free(&undoing.sessions);
    return rv;
}
