/* common_point.c -- compares a leader's history with a learner's at transactions that both hold.
 *
 * Both remember the 1st, 2nd, 4th, 8th and so on transaction of each epoch (a mark), so that two
 * histories of any length can be compared at some of them.  The latest transaction proves more: transactions that a
 * learner has and its leader lacks were never acknowledged, and come after the last one that both
 * have.  So the learner must have the leader's latest one that is not above its own last. */
#include "zab/common_point.h"

#define NOT_KNOWN INT64_C(-1)

static void write_point(zk_points_t *points, size_t *count, zk_mark_t mark)
{
    char *at = points->bytes + *count * ZK_POINT_BYTES;

    zk_put_u64(at, (uint64_t)mark.zxid);
    zk_put_u32(at + 8, mark.crc);
    ++*count;
}

static zk_mark_t read_point(zk_str_t points, size_t number)
{
    const char *at = points.data + number * ZK_POINT_BYTES;

    return (zk_mark_t){(int64_t)zk_get_u64(at), zk_get_u32(at + 8)};
}

/* The latest transaction of HISTORY up to ZXID. */
static zk_mark_t find_latest(const zk_zab_history_t *history, int64_t zxid)
{
    size_t position = zk_zab_history_above(history, zxid);

    if (position > history->first)
        return zk_zab_history_mark(zk_zab_history_at(history, position - 1)->zxid,
                                   zk_zab_history_at(history, position - 1)->payload);
    /* If the whole history is in memory, there is certainly none. */
    return (zk_mark_t){history->base == 0 ? 0 : NOT_KNOWN, 0};
}

zk_str_t zk_common_points(const zk_zab_history_t *history, int64_t zxid, const zk_blob_t *latest,
                          zk_points_t *points)
{
    size_t count = 0, i = history->marks_count;

    if (zxid <= 0)
        return ZK_STR_NULL;
    write_point(points, &count,
                latest == NULL ? find_latest(history, zxid) : zk_zab_history_mark(zxid, latest));
    for (; i > 0 && count < ZK_POINTS_MAX; i--)
        if (history->marks[i - 1].zxid <= zxid)
            write_point(points, &count, history->marks[i - 1]);
    return zk_str_n(points->bytes, count * ZK_POINT_BYTES);
}

static bool has_mark(const zk_zab_history_t *history, zk_mark_t mark)
{
    size_t i = history->marks_count;

    while (i > 0 && history->marks[i - 1].zxid > mark.zxid)
        i--;
    return i == 0 || history->marks[i - 1].zxid != mark.zxid ||
           history->marks[i - 1].crc == mark.crc;
}

/* Does this server have LATEST, the leader's latest transaction that is not above our last one?
 * True if that is too old to be compared. */
static bool has_latest(const zk_zab_history_t *history, zk_mark_t latest, int64_t epoch)
{
    int64_t last = zk_zab_history_before(history, history->logged);
    size_t position;

    if (latest.zxid == NOT_KNOWN)
        return true;
    /* A transaction of the leader's own epoch came from this leader, so the leader has it. */
    if (zk_zxid_epoch(last) == epoch && zk_zxid_counter(last) != 0 && latest.zxid != last)
        return false;
    /* Those of epoch 0 were acknowledged by a standalone server, and this leader has none of them. */
    if (zk_zxid_epoch(last) == 0 && latest.zxid == 0)
        return false;
    if (latest.zxid <= history->base)
        return has_mark(history, latest);
    position = zk_zab_history_above(history, latest.zxid);
    return zk_zab_history_before(history, position) == latest.zxid &&
           zk_zab_history_mark(latest.zxid, zk_zab_history_at(history, position - 1)->payload).crc ==
               latest.crc;
}

bool zk_common_points_agree(const zk_zab_history_t *history, zk_str_t points, int64_t epoch)
{
    size_t count = zk_str_size(points) / ZK_POINT_BYTES, i;

    if (count == 0 || zk_zab_history_before(history, history->logged) <= 0)
        return true;
    for (i = 1; i < count; i++)
        if (!has_mark(history, read_point(points, i)))
            return false;
    return has_latest(history, read_point(points, 0), epoch);
}

int64_t zk_common_points_latest(zk_str_t points)
{
    return zk_str_size(points) < ZK_POINT_BYTES ? NOT_KNOWN : read_point(points, 0).zxid;
}
