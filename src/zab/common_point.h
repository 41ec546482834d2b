/* common_point.h -- compare a leader's history with a learner's at transactions that both hold.
 *
 * A history uses each zxid once.  If two servers hold different transactions with the same zxid,
 * their histories began separately: disks were lost, and an ensemble began again without the data
 * that the other server still has.  Such servers must not be synchronised, because one of them
 * would serve a mixture, or lose what it acknowledged.
 *
 * The leader adds points of its history to its DIFF, TRUNC or SNAP, as data: first its latest
 * transaction that is not above the learner's last, then marks of older ones.  A point is an int64
 * zxid and an int32 CRC of the transaction's header.  Upstream sends no data there and ignores it;
 * then nothing is compared. */
#ifndef ZK_ZAB_COMMON_POINT_H
#define ZK_ZAB_COMMON_POINT_H

#include "base/bytes.h"
#include "zab/history.h"

enum { ZK_POINT_BYTES = 12, ZK_POINTS_MAX = 64 };

typedef struct zk_points {
    char bytes[ZK_POINTS_MAX * ZK_POINT_BYTES];
} zk_points_t;

/* Write the points of HISTORY up to ZXID, the last one of a learner, into POINTS.  LATEST: the
 * transaction ZXID if it came from the log because HISTORY no longer has it; else NULL. */
zk_str_t zk_common_points(const zk_zab_history_t *history, int64_t zxid, const zk_blob_t *latest,
                          zk_points_t *points);

/* For a learner: could HISTORY and that of the leader of EPOCH, which sent POINTS, be the same?
 * True also when there is nothing to compare. */
bool zk_common_points_agree(const zk_zab_history_t *history, zk_str_t points, int64_t epoch);

/* The leader's latest transaction that is not above the learner's last one; -1 if POINTS do not name it. */
int64_t zk_common_points_latest(zk_str_t points);

#endif
