/* history.c -- keeps the proposals that are not delivered yet, and the latest that are, in one ring. */
#include "zab/history.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/status.h"
#include "checksum/checksum.h"
#include "wire/txn.h"

enum {
    FIRST_CAPACITY = 64,
    TXN_TIME_OFFSET = 20,
    TXN_HEADER_BYTES = 32 /* of a payload */
};

void zk_zab_history_init(zk_zab_history_t *history, size_t count_max, int64_t bytes_max)
{
    memset(history, 0, sizeof(*history));
    history->count_max = count_max;
    history->bytes_max = bytes_max;
    history->capacity = FIRST_CAPACITY;
    history->ring = zk_malloc(history->capacity * sizeof(*history->ring));
    history->marks = zk_malloc(ZK_MARKS_MAX * sizeof(*history->marks));
}

static void release_from(zk_zab_history_t *history, size_t position)
{
    size_t i;

    for (i = position; i != history->tail; i++)
        zk_blob_release(zk_zab_history_at(history, i)->payload);
}

void zk_zab_history_free(zk_zab_history_t *history)
{
    if (history->ring == NULL)
        return;
    release_from(history, history->first);
    zk_free(history->ring);
    zk_free(history->marks);
    history->ring = NULL;
}

void zk_zab_history_reset(zk_zab_history_t *history, int64_t zxid)
{
    release_from(history, history->first);
    history->first = history->delivered = history->committed = 0;
    history->durable = history->logged = history->tail = 0;
    history->kept_bytes = 0;
    history->base = zxid;
    history->dropped = (zk_history_end_t){.last.mark.zxid = zxid, .write.mark.zxid = zxid};
    memset(&history->past, 0, sizeof(history->past));
    history->marks_count = 0;
}

zk_proposal_t *zk_zab_history_at(const zk_zab_history_t *history, size_t position)
{
    ZK_ASSERT(position >= history->first && position < history->tail);
    return &history->ring[position & (history->capacity - 1)];
}

int64_t zk_zab_history_before(const zk_zab_history_t *history, size_t position)
{
    return position == history->first ? history->base : zk_zab_history_at(history, position - 1)->zxid;
}

static void grow(zk_zab_history_t *history)
{
    size_t capacity = history->capacity * 2;
    zk_proposal_t *ring = zk_malloc(capacity * sizeof(*ring));
    size_t i;

    for (i = history->first; i != history->tail; i++)
        ring[i & (capacity - 1)] = *zk_zab_history_at(history, i);
    zk_free(history->ring);
    history->ring = ring;
    history->capacity = capacity;
}

zk_mark_t zk_zab_history_mark(int64_t zxid, zk_str_t payload)
{
    size_t size = zk_str_size(payload) < TXN_HEADER_BYTES ? zk_str_size(payload) : TXN_HEADER_BYTES;

    return (zk_mark_t){zxid, zk_crc32(0, payload.data, size)};
}

static void add_mark(zk_zab_history_t *history, int64_t zxid, zk_str_t payload)
{
    int64_t counter = zk_zxid_counter(zxid);
    size_t at;

    if ((counter & (counter - 1)) != 0)
        return;
    if (history->marks_count == ZK_MARKS_MAX) {
        history->marks_count -= ZK_MARKS_MAX / 2;
        memmove(history->marks, history->marks + ZK_MARKS_MAX / 2,
                history->marks_count * sizeof(*history->marks));
    }
    at = history->marks_count;
    while (at > 0 && history->marks[at - 1].zxid > zxid)
        at--;
    if (at > 0 && history->marks[at - 1].zxid == zxid)
        return;
    memmove(history->marks + at + 1, history->marks + at, (history->marks_count++ - at) * sizeof(*history->marks));
    history->marks[at] = zk_zab_history_mark(zxid, payload);
}

static zk_point_t make_point(int64_t zxid, zk_str_t payload, zk_tree_state_t tree)
{
    int64_t wall_ms = zk_str_size(payload) < TXN_HEADER_BYTES ? 0 : (int64_t)zk_get_u64(payload.data + TXN_TIME_OFFSET);

    return (zk_point_t){zk_zab_history_mark(zxid, payload), true, tree, wall_ms};
}

static zk_point_t point_of(const zk_proposal_t *proposal)
{
    return make_point(proposal->zxid, zk_zab_history_bytes(proposal->payload), proposal->tree);
}

static void extend(zk_history_end_t *end, zk_point_t point, zk_str_t payload)
{
    end->last = point;
    if (zk_txn_is_client_write(payload))
        end->write = point;
}

void zk_zab_history_add_past(zk_zab_history_t *history, int64_t zxid, zk_str_t payload)
{
    zk_history_end_t *past = &history->past;

    if (zxid <= past->last.mark.zxid || zxid > history->base)
        return;
    if (zxid != past->last.mark.zxid + 1)
        past->write = (zk_point_t){.mark.zxid = zxid - 1}; /* the gap may hide one */
    extend(past, make_point(zxid, payload, (zk_tree_state_t){.is_known = false}), payload);
    add_mark(history, zxid, payload);
    if (zxid == history->base) {
        past->last.tree = history->dropped.last.tree;
        history->dropped = *past;
    }
}

zk_point_t zk_zab_history_point(const zk_zab_history_t *history, int64_t zxid)
{
    size_t position = zk_zab_history_above(history, zxid);

    if (zxid < history->base)
        return (zk_point_t){.mark.zxid = -1};
    return position > history->first ? point_of(zk_zab_history_at(history, position - 1)) : history->dropped.last;
}

zk_mark_t zk_zab_history_find_mark(const zk_zab_history_t *history, int64_t zxid)
{
    const zk_point_t *write = &history->dropped.write;
    zk_point_t point = zk_zab_history_point(history, zxid);
    zk_mark_t found = write->has_crc && write->mark.zxid <= zxid ? write->mark : (zk_mark_t){0, 0};

    if (point.has_crc)
        return point.mark;
    for (size_t i = 0; i < history->marks_count && history->marks[i].zxid <= zxid; i++)
        if (history->marks[i].zxid > found.zxid)
            found = history->marks[i];
    return found;
}

zk_point_t zk_zab_history_last_write(const zk_zab_history_t *history)
{
    for (size_t position = history->tail; position > history->first; position--)
        if (zk_txn_is_client_write(zk_zab_history_bytes(zk_zab_history_at(history, position - 1)->payload)))
            return point_of(zk_zab_history_at(history, position - 1));
    return history->dropped.write;
}

void zk_zab_history_push(zk_zab_history_t *history, int64_t zxid, zk_blob_t *payload)
{
    ZK_ASSERT(payload != NULL);
    ZK_ASSERT(zk_zxid_follows(zk_zab_history_before(history, history->tail), zxid));
    if (history->tail - history->first == history->capacity)
        grow(history);
    history->tail++;
    *zk_zab_history_at(history, history->tail - 1) =
        (zk_proposal_t){.zxid = zxid, .payload = zk_blob_hold(payload), .bytes_before = history->pushed_bytes};
    history->pushed_bytes += (int64_t)payload->size + ZK_BLOB_QUEUED_BYTES;
    add_mark(history, zxid, zk_zab_history_bytes(payload));
}

size_t zk_zab_history_above(const zk_zab_history_t *history, int64_t zxid)
{
    size_t low = history->first, high = history->tail;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (zk_zab_history_at(history, middle)->zxid > zxid)
            high = middle;
        else
            low = middle + 1;
    }
    return low;
}

static void trim(zk_zab_history_t *history)
{
    while (history->first < history->delivered && history->first < history->durable &&
           (history->delivered - history->first > history->count_max ||
            history->kept_bytes > history->bytes_max)) {
        zk_proposal_t *oldest = zk_zab_history_at(history, history->first);

        history->kept_bytes -= (int64_t)oldest->payload->size;
        history->base = oldest->zxid;
        extend(&history->dropped, point_of(oldest), zk_zab_history_bytes(oldest->payload));
        zk_blob_release(oldest->payload);
        history->first++;
    }
}

void zk_zab_history_deliver(zk_zab_history_t *history, int64_t *zxid, zk_blob_t **payload)
{
    zk_proposal_t *proposal = zk_zab_history_at(history, history->delivered);

    ZK_ASSERT(history->delivered < history->committed);
    *zxid = proposal->zxid;
    *payload = zk_blob_hold(proposal->payload);
    history->kept_bytes += (int64_t)proposal->payload->size;
    history->delivered++;
    trim(history);
}

static int64_t bytes_before(const zk_zab_history_t *history, size_t position)
{
    return position == history->tail ? history->pushed_bytes : zk_zab_history_at(history, position)->bytes_before;
}

int64_t zk_zab_history_undurable_bytes(const zk_zab_history_t *history)
{
    if (history->durable >= history->committed)
        return 0;
    return bytes_before(history, history->committed) - bytes_before(history, history->durable);
}

void zk_zab_history_drop_unlogged(zk_zab_history_t *history)
{
    ZK_ASSERT(history->delivered <= history->logged);
    release_from(history, history->logged);
    history->tail = history->logged;
    while (history->marks_count > 0 && history->marks[history->marks_count - 1].zxid >
                                           zk_zab_history_before(history, history->tail))
        history->marks_count--;
    if (history->committed > history->tail)
        history->committed = history->tail;
}

const char *zk_zab_history_check(const zk_zab_history_t *history, char *text, size_t size)
{
    int64_t before = history->base;
    size_t i;

    if (history->first > history->delivered || history->delivered > history->committed ||
        history->committed > history->tail || history->first > history->durable ||
        history->durable > history->logged || history->logged > history->tail) {
        snprintf(text, size, "positions of the history are not in order");
        return text;
    }
    for (i = history->first; i != history->tail; i++) {
        int64_t zxid = zk_zab_history_at(history, i)->zxid;

        if (!zk_zxid_follows(before, zxid)) {
            snprintf(text, size, "proposal 0x%" PRIx64 " follows 0x%" PRIx64, (uint64_t)zxid,
                     (uint64_t)before);
            return text;
        }
        before = zxid;
    }
    return NULL;
}
