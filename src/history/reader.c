/* reader.c -- reads the records of overlapping log files, each once and in order.
 *
 * For the record after `last`, the file is chosen whose name is the highest that is not above it:
 * no other begins closer to it.  Files of the same folder do not overlap, so a file whose successor
 * there begins at or below the record is not opened.  When a file ends or is damaged, the choice is
 * made again without it; a gap is reported only when no file can fill it.
 *
 * Whether a record is the next one is decided by store/continuity.h.  A leader's snapshot breaks the
 * logs of the server that got it, not those of the others: so between two records of a folder that
 * has snapshots only those count, as also where the header of a log names the record before.
 *
 * Invariants
 *   1. Records are returned with strictly increasing zxids.
 *   2. Each choice of a file is followed by a higher `last`, or a higher `usable_from` of that
 *      file, so that reading ends. */
#include "history/history.h"

#include <stdio.h>
#include <string.h>

#include "store/datadir.h"
#include "store/txnlog_end.h"

#define EXHAUSTED INT64_MAX

struct zk_history_reader {
    const zk_history_t *history;
    apr_pool_t *pool;        /* of the open file; cleared for each */
    int64_t *usable_from;    /* by file: no record below it can be read; EXHAUSTED: nor above it */
    zk_txnlog_reader_t *log; /* NULL: a file is to be chosen */
    size_t current;
    int64_t seen; /* zxid of the highest record read in the open file */
    size_t first; /* the file read first; SIZE_MAX before */
    int64_t last; /* zxid of the record returned last, or after which to begin */
    int64_t reached; /* the highest record that was read and is not above `last`; -1: none */
    const zk_snapshot_list_t *reached_in; /* its folder */
    int64_t finished; /* name of the log that was read to its end since the last record; -1: none */
    const zk_log_marks_t *marks; /* may be NULL */
    zk_log_end_t end;
    bool any_first;
    bool has_ended; /* what is missing at the end was reported */
    zk_txnlog_item_t item;
    bool is_held;     /* ITEM comes after a reported gap, and is still to be returned */
    zk_note_t damage; /* found since the last record; empty: none */
    bool is_harmless; /* it counts only if records are missing after it: a record that is cut short,
                       * or that another file has */
    int64_t records;  /* read */
    int64_t bytes_done;
    int64_t offset; /* in the open file */
};

void zk_history_reader_open(zk_history_reader_t **reader, const zk_history_t *history,
                            int64_t after, bool may_begin_later, apr_pool_t *pool)
{
    zk_history_reader_t *made = apr_pcalloc(pool, sizeof(*made));

    apr_pool_create(&made->pool, pool);
    *reader = made;
    made->history = history;
    made->usable_from = apr_pcalloc(pool, (history->logs_count + 1) * sizeof(int64_t));
    made->last = after;
    made->reached = made->finished = -1;
    made->any_first = may_begin_later;
    made->first = SIZE_MAX;
}

void zk_history_reader_close(zk_history_reader_t *reader)
{
    if (reader->log != NULL)
        zk_txnlog_reader_close(reader->log);
    reader->log = NULL;
    apr_pool_clear(reader->pool);
}

void zk_history_reader_use(zk_history_reader_t *reader, const zk_log_marks_t *marks)
{
    reader->marks = marks;
}

zk_log_mark_t zk_history_reader_mark(const zk_history_reader_t *reader)
{
    return (zk_log_mark_t){reader->history->logs[reader->current].zxid, reader->item.zxid,
                           zk_txnlog_reader_place(reader->log, reader->item.offset)};
}

/* ---- choosing a file ---- */

/* Where file NUMBER may have the record NEEDED or a later one; EXHAUSTED if it has neither. */
static int64_t position(const zk_history_reader_t *reader, size_t number, int64_t needed)
{
    const zk_history_file_t *file = &reader->history->logs[number];

    if (reader->usable_from[number] == EXHAUSTED || file->next_zxid <= needed)
        return EXHAUSTED;
    return file->zxid > reader->usable_from[number] ? file->zxid : reader->usable_from[number];
}

/* The file to read the record NEEDED from; with MAY_BE_LATER, else the one that begins next.  False
 * if there is none. */
static bool choose(const zk_history_reader_t *reader, int64_t needed, bool may_be_later,
                   size_t *number)
{
    int64_t best = -1;
    size_t i;

    for (i = 0; i < reader->history->logs_count; i++) {
        int64_t at = position(reader, i, needed);

        if (at <= needed && reader->history->logs[i].zxid > best) {
            best = reader->history->logs[i].zxid;
            *number = i;
        }
    }
    if (best >= 0 || !may_be_later)
        return best >= 0;
    best = EXHAUSTED;
    for (i = 0; i < reader->history->logs_count; i++) {
        int64_t at = position(reader, i, needed);

        if (at < best || (at == best && at != EXHAUSTED &&
                          reader->history->logs[i].beside == reader->reached_in)) {
            best = at;
            *number = i;
        }
    }
    return best != EXHAUSTED;
}

/* Leave the open file: records below USABLE_FROM cannot be read from it. */
static void leave(zk_history_reader_t *reader, int64_t usable_from)
{
    /* A log of the same name is read because another server's may be longer; a damaged copy costs nothing. */
    if (reader->history->logs[reader->current].zxid == reader->finished)
        reader->damage.text[0] = '\0';
    if (usable_from == EXHAUSTED && reader->offset > 0)
        reader->end = (zk_log_end_t){reader->history->logs[reader->current].path, reader->offset, false};
    reader->usable_from[reader->current] = usable_from;
    reader->bytes_done += reader->history->logs[reader->current].bytes;
    reader->offset = 0;
    reader->seen = 0;
    zk_history_reader_close(reader);
}

/* The open file has a record of ZXID, which is not above `last`. */
static void reach(zk_history_reader_t *reader, int64_t zxid)
{
    if (zxid < 0 || zxid < reader->reached)
        return;
    reader->reached = zxid;
    reader->reached_in = reader->history->logs[reader->current].beside;
}

/* Open the next file.  False at the end of the history.  A file that cannot be opened is damage. */
static bool open_next(zk_history_reader_t *reader)
{
    size_t number = 0;

    while (choose(reader, reader->last + 1, true, &number)) {
        zk_note_t note = {""};
        const char *path = reader->history->logs[number].path;
        apr_status_t rv;

        reader->current = number;
        if (reader->first == SIZE_MAX)
            reader->first = number;
        if (reader->history->logs[number].bytes < ZK_TXNLOG_HEADER_BYTES) {
            leave(reader, EXHAUSTED); /* a crash, or a server that is just about to write */
            continue;
        }
        rv = zk_txnlog_reader_open_packed(&reader->log, path, ZK_HISTORY_RECORD_BYTES_MAX,
                                          reader->pool, &note);
        if (rv == APR_SUCCESS && reader->marks != NULL)
            reach(reader, zk_log_marks_skip(reader->marks, reader->log,
                                            reader->history->logs[number].zxid, reader->last));
        if (rv == APR_SUCCESS)
            return true;
        if (rv < APR_OS_START_ERROR || rv >= APR_OS_START_SYSERR) /* the system refuses */
            zk_note(&note, rv, "cannot open log '%s'", path);
        reader->damage = note;
        reader->is_harmless = false;
        reader->log = NULL;
        leave(reader, EXHAUSTED);
    }
    return false;
}

/* ---- damage ---- */

static void note_damage(zk_history_reader_t *reader, const char *why, bool is_harmless)
{
    zk_note(&reader->damage, ZK_E_CORRUPT, "log file '%s' is damaged at offset %" PRId64 ": %s",
            reader->history->logs[reader->current].path, reader->item.offset, why);
    reader->is_harmless = is_harmless;
}

/* Move past the damaged ITEM, so that the records after it show what is missing.  False if none can be read. */
static bool skip_damage(zk_history_reader_t *reader, const zk_txnlog_end_t *end)
{
    const zk_txnlog_item_t *item = &reader->item;

    if (item->find == ZK_TXNLOG_BAD_CHECKSUM || item->find == ZK_TXNLOG_BAD_BODY) {
        note_damage(reader, end->why,
                    (item->has_zxid && item->zxid <= reader->last) ||
                        reader->seen < reader->usable_from[reader->current]);
        return true;
    }
    /* ITEM itself was the next record, so another with that zxid can only be part of a znode's data. */
    if (!end->behind.has_record || end->behind.zxid - 1 == reader->seen) {
        note_damage(reader, end->why, false);
        return false;
    }
    note_damage(reader, end->why, end->behind.zxid <= reader->last);
    zk_txnlog_reader_seek(reader->log, end->behind.offset);
    return true;
}

/* ITEM is not a valid record.  True if the open file has more to read. */
static bool continues_after_item(zk_history_reader_t *reader)
{
    const zk_history_t *history = reader->history;
    const zk_history_file_t *file = &history->logs[reader->current];
    const zk_txnlog_item_t *item = &reader->item;
    zk_txnlog_end_t end = {.verdict = ZK_TXNLOG_CLEAN};

    if (file->next_zxid - 1 > reader->seen) /* else the next log continues exactly */
        (void)zk_txnlog_judge_end(&end, reader->log, item, reader->seen, reader->pool, NULL);
    if (end.verdict == ZK_TXNLOG_DAMAGED || (end.verdict == ZK_TXNLOG_HOLE && file->next_zxid != INT64_MAX))
        return skip_damage(reader, &end);
    if (end.verdict == ZK_TXNLOG_HOLE && history->warn != NULL)
        history->warn(history, zk_txnlog_describe_hole(file->path, item->offset, reader->pool));
    if (*reader->damage.text == '\0' && end.verdict == ZK_TXNLOG_CLEAN)
        reader->finished = file->zxid;
    else if (*reader->damage.text == '\0')
        note_damage(reader, end.why, true);
    return false;
}

static void show_progress(const zk_history_reader_t *reader)
{
    const zk_history_t *history = reader->history;
    int64_t done = reader->bytes_done + reader->offset;
    int64_t total = 0;
    size_t i;

    for (i = reader->first; i < history->logs_count; i++)
        total += history->logs[i].bytes;
    history->progress(history->progress_baton, done < total ? done : total, total,
                      reader->item.txn.header.time);
}

/* Read on in the open file, to a record above `last` or to its end.  False at its end. */
static bool read_file(zk_history_reader_t *reader)
{
    zk_txnlog_item_t *item = &reader->item;
    zk_note_t note;

    note.text[0] = '\0'; /* clearing all of it would take longer than decoding the record */
    while (zk_txnlog_next(reader->log, item, &note) == APR_SUCCESS) {
        reader->offset = item->offset;
        if (item->find == ZK_TXNLOG_RECORD) {
            reader->seen = item->zxid > reader->seen ? item->zxid : reader->seen;
            if (reader->history->progress != NULL &&
                reader->records++ % ZK_HISTORY_PROGRESS_EVERY == 0)
                show_progress(reader);
            if (item->zxid > reader->last)
                return true;
            reach(reader, item->zxid);
        } else if (!continues_after_item(reader)) {
            leave(reader, EXHAUSTED);
            return false;
        }
    }
    reader->damage = note;
    reader->is_harmless = false;
    leave(reader, EXHAUSTED);
    return false;
}

/* ---- the caller's side ---- */

/* The snapshots that can show a break before ITEM. */
static const zk_snapshot_list_t *witnesses(const zk_history_reader_t *reader)
{
    const zk_snapshot_list_t *beside = reader->history->logs[reader->current].beside;

    if ((beside == reader->reached_in && beside->count > 0) ||
        (reader->item.named_before > 0 && reader->item.named_before == reader->last))
        return beside;
    return &reader->history->all_beside;
}

/* The logs end with the record of ZXID, and the history goes on from SNAPSHOT. */
static apr_status_t report_break(const zk_history_reader_t *reader, int64_t zxid,
                                 const zk_data_file_t *snapshot, zk_note_t *note)
{
    return zk_note(note, ZK_E_NOT_FOUND,
                   "no log in %s leads from zxid 0x%" PRIx64 " to snapshot '%s': a restore has undone "
                   "transactions, or some are missing; if another server or an archive has them, "
                   "name its folder too",
                   reader->history->folders, (uint64_t)zxid, snapshot->path);
}

/* ITEM does not follow `last`, and no file has what is between. */
static apr_status_t report_gap(zk_history_reader_t *reader, zk_note_t *note)
{
    const zk_data_file_t *snapshot =
        zk_log_find_break(witnesses(reader), reader->last, reader->item.zxid, reader->pool);
    int64_t from = reader->last + 1;
    char range[64];

    reader->is_held = true;
    reader->last = reader->item.zxid - 1;
    if (from == reader->last)
        snprintf(range, sizeof(range), "transaction 0x%" PRIx64, (uint64_t)from);
    else
        snprintf(range, sizeof(range), "transactions 0x%" PRIx64 " to 0x%" PRIx64, (uint64_t)from,
                 (uint64_t)reader->last);
    if (*reader->damage.text != '\0')
        return zk_note(note, ZK_E_CORRUPT, "%s cannot be read: %s", range, reader->damage.text);
    /* Any snapshot may lie among missing records; these are what a leader or a restore leaves. */
    if (snapshot != NULL && (snapshot->zxid == from || snapshot->zxid >> 32 > from >> 32))
        return report_break(reader, from - 1, snapshot, note);
    return zk_note(note, ZK_E_NOT_FOUND,
                   "no log in %s has %s; if there is an archive or a backup of them, name its "
                   "folder too",
                   reader->history->folders, range);
}

/* Whether nothing is missing before ITEM. */
static bool is_next(const zk_history_reader_t *reader)
{
    bool is_damaged = *reader->damage.text != '\0';
    zk_log_link_t link = {reader->reached, reader->last, reader->item.zxid, reader->item.named_before,
                          reader->end};

    if (link.zxid - 1 == link.after || (reader->any_first && link.seen < 0 && !is_damaged))
        return true;
    link.end.is_damaged = is_damaged && !reader->is_harmless;
    if (reader->any_first && link.seen >= 0 && link.seen < link.after) {
        zk_log_link_t around = link;

        around.after = link.seen;
        if (zk_log_leads_on(&around, witnesses(reader), reader->pool))
            return true;
    }
    return zk_log_leads_on(&link, witnesses(reader), reader->pool);
}

/* No file has another record: is that the end of the history? */
static apr_status_t report_end(zk_history_reader_t *reader, zk_note_t *note)
{
    const zk_data_file_t *snapshot;

    if (*reader->damage.text != '\0' && !reader->is_harmless) {
        zk_note(note, ZK_E_CORRUPT, "transactions after 0x%" PRIx64 " cannot be read: %s",
                (uint64_t)reader->last, reader->damage.text);
        reader->damage.text[0] = '\0';
        reader->has_ended = true;
        return ZK_E_CORRUPT;
    }
    if (reader->has_ended || (reader->any_first && reader->reached < 0))
        return APR_SUCCESS;
    reader->has_ended = true;
    snapshot = zk_log_find_break(&reader->history->all_beside, reader->last, INT64_MAX, reader->pool);
    return snapshot == NULL ? APR_SUCCESS : report_break(reader, reader->last, snapshot, note);
}

static void deliver(zk_history_reader_t *reader, const zk_txnlog_item_t **item)
{
    ZK_ASSERT(reader->item.zxid > reader->last);
    reader->last = reader->item.zxid;
    reach(reader, reader->last);
    reader->finished = -1;
    reader->end.path = NULL;
    reader->any_first = false;
    reader->is_held = false;
    reader->damage.text[0] = '\0';
    *item = &reader->item;
}

apr_status_t zk_history_next(zk_history_reader_t *reader, const zk_txnlog_item_t **item,
                             zk_note_t *note)
{
    size_t other;

    *item = NULL;
    while (!reader->is_held) {
        if (reader->log == NULL && !open_next(reader))
            return report_end(reader, note);
        if (!read_file(reader))
            continue;
        if (is_next(reader))
            break;
        reader->usable_from[reader->current] = reader->item.zxid;
        if (!choose(reader, reader->last + 1, false, &other))
            return report_gap(reader, note);
        leave(reader, reader->item.zxid);
    }
    deliver(reader, item);
    return APR_SUCCESS;
}
