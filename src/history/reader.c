/* reader.c -- reads the records of overlapping log files, each once and in order.
 *
 * For the record after `last`, the file is chosen whose name is the highest that is not above it:
 * no other begins closer to it.  Files of the same folder do not overlap, so a file whose successor
 * there begins at or below the record is not opened.  When a file ends or is damaged, the choice is
 * made again without it; a gap is reported only when no file can fill it.
 *
 * Invariants
 *   1. Records are returned with strictly increasing zxids.
 *   2. Each choice of a file is followed by a higher `last`, or a higher `usable_from` of that
 *      file, so that reading ends. */
#include "history/history.h"

#include <stdio.h>
#include <string.h>

#include "store/datadir.h"

#define EXHAUSTED INT64_MAX

struct zk_history_reader {
    const zk_history_t *history;
    apr_pool_t *pool;        /* of the open file; cleared for each */
    int64_t *usable_from;    /* by file: no record below it can be read; EXHAUSTED: nor above it */
    zk_txnlog_reader_t *log; /* NULL: a file is to be chosen */
    size_t current;
    int64_t seen; /* zxid of the last record read in the open file */
    size_t first; /* the file read first; SIZE_MAX before */
    int64_t last; /* zxid of the record returned last, or after which to begin */
    bool any_first;
    zk_txnlog_item_t item;
    bool is_held;     /* ITEM comes after a reported gap, and is still to be returned */
    zk_note_t damage; /* found since the last record; empty: none */
    bool is_harmless; /* it counts only if records are missing after it: a record that is cut short,
                       * or that another file has */
    int64_t records;  /* read */
    int64_t bytes_done;
    int64_t offset; /* in the open file */
};

bool zk_history_follows(int64_t before, int64_t zxid)
{
    return zxid == before + 1 || (zxid >> 32 > before >> 32 && (zxid & INT64_C(0xffffffff)) == 1);
}

void zk_history_reader_open(zk_history_reader_t **reader, const zk_history_t *history,
                            int64_t after, bool may_begin_later, apr_pool_t *pool)
{
    zk_history_reader_t *made = apr_pcalloc(pool, sizeof(*made));

    apr_pool_create(&made->pool, pool);
    *reader = made;
    made->history = history;
    made->usable_from = apr_pcalloc(pool, (history->logs_count + 1) * sizeof(int64_t));
    made->last = after;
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

        if (at < best) {
            best = at;
            *number = i;
        }
    }
    return best != EXHAUSTED;
}

/* Leave the open file: records below USABLE_FROM cannot be read from it. */
static void leave(zk_history_reader_t *reader, int64_t usable_from)
{
    reader->usable_from[reader->current] = usable_from;
    reader->bytes_done += reader->history->logs[reader->current].bytes;
    reader->offset = 0;
    reader->seen = 0;
    zk_history_reader_close(reader);
}

/* The open file has been read to its end: its copies have nothing more. */
static void finish(zk_history_reader_t *reader)
{
    const zk_history_file_t *logs = reader->history->logs;
    int64_t zxid = logs[reader->current].zxid;
    size_t i;

    leave(reader, EXHAUSTED);
    for (i = reader->current + 1; i < reader->history->logs_count && logs[i].zxid == zxid; i++)
        reader->usable_from[i] = EXHAUSTED;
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

/* Whether only padding follows ITEM, the remains of a write that a crash interrupted. */
static bool is_torn_end(zk_history_reader_t *reader, const zk_txnlog_item_t *item)
{
    const char *path = reader->history->logs[reader->current].path;
    zk_txnlog_behind_t behind;

    return item->find == ZK_TXNLOG_BAD_CHECKSUM &&
           zk_data_name_compression(path) == ZK_COMPRESSION_NONE &&
           zk_txnlog_look_behind(reader->log, item->end_offset, 0, &behind, NULL) == APR_SUCCESS &&
           behind.only_zeros;
}

static void note_damage(zk_history_reader_t *reader, const zk_txnlog_item_t *item)
{
    static const char *const whys[] = {
        [ZK_TXNLOG_PARTIAL] = "the record is cut short",
        [ZK_TXNLOG_BAD_LENGTH] = "the length of the record cannot be right",
        [ZK_TXNLOG_BAD_CHECKSUM] = "the checksum of the record is wrong",
        [ZK_TXNLOG_BAD_BODY] = "the checksum is right, but the transaction does not decode"};

    zk_note(&reader->damage, ZK_E_CORRUPT, "log file '%s' is damaged at offset %" PRId64 ": %s",
            reader->history->logs[reader->current].path, item->offset, whys[item->find]);
    reader->is_harmless = item->find == ZK_TXNLOG_PARTIAL ||
                          (item->has_zxid && item->zxid <= reader->last) ||
                          reader->seen < reader->usable_from[reader->current];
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
        switch (item->find) {
        case ZK_TXNLOG_RECORD:
            reader->seen = item->zxid;
            if (reader->history->progress != NULL &&
                reader->records++ % ZK_HISTORY_PROGRESS_EVERY == 0)
                show_progress(reader);
            if (item->zxid > reader->last)
                return true;
            break;
        case ZK_TXNLOG_END:
            if (*reader->damage.text == '\0')
                finish(reader);
            else
                leave(reader, EXHAUSTED);
            return false;
        case ZK_TXNLOG_BAD_CHECKSUM:
        case ZK_TXNLOG_BAD_BODY:
            if (is_torn_end(reader, item)) {
                leave(reader, EXHAUSTED);
                return false;
            }
            note_damage(reader, item);
            break;
        case ZK_TXNLOG_PARTIAL: /* also the end of a log that is being written */
        case ZK_TXNLOG_BAD_LENGTH:
            note_damage(reader, item);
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

/* ITEM does not follow `last`, and no file has what is between. */
static apr_status_t report_gap(zk_history_reader_t *reader, zk_note_t *note)
{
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
    return zk_note(note, ZK_E_NOT_FOUND,
                   "no log in %s has %s; if there is an archive or a backup of them, name its "
                   "folder too",
                   reader->history->folders, range);
}

/* Whether nothing is missing before ITEM.  Before a new epoch only damage can show that something is. */
static bool is_next(const zk_history_reader_t *reader)
{
    bool is_damaged = *reader->damage.text != '\0';

    if (is_damaged && !reader->is_harmless)
        return reader->item.zxid == reader->last + 1;
    return zk_history_follows(reader->last, reader->item.zxid) || (reader->any_first && !is_damaged);
}

static void deliver(zk_history_reader_t *reader, const zk_txnlog_item_t **item)
{
    ZK_ASSERT(reader->item.zxid > reader->last);
    reader->last = reader->item.zxid;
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
        if (reader->log == NULL && !open_next(reader)) {
            if (*reader->damage.text == '\0' || reader->is_harmless)
                return APR_SUCCESS;
            zk_note(note, ZK_E_CORRUPT, "transactions after 0x%" PRIx64 " cannot be read: %s",
                    (uint64_t)reader->last, reader->damage.text);
            reader->damage.text[0] = '\0';
            return ZK_E_CORRUPT;
        }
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
