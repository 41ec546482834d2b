/* common_point.h -- compares a learner's history with its leader's by content.
 *
 * Equal zxids prove nothing: a standalone server, or an ensemble that began again on empty disks, uses them too.  Two
 * histories agree at a zxid if they have the same transaction there.  Where only a snapshot is left of it, they agree
 * if their trees have the same digest.  The latest point that can be compared decides.  Without such a point, they
 * differ if the leader's tree cannot descend from the learner's (ancestry.h).
 *
 *   the learner                                                           verdict
 *   agrees where the leader's DIFF or TRUNC continues                     accept
 *   has no client's znode                                                 accept only a snapshot
 *   differs, was refused by this leader, or has data that no quorum has
 *     acknowledged (unless it was never a member, and both began alike), and
 *     the leader is not known to have the last write of its clients       refuse
 *   otherwise                                                             accept only a snapshot
 *
 * A leader describes its history up to the zxid that the learner has reported, in the data of DIFF, TRUNC and SNAP
 * (docs/developing/quorum-protocol.md).  To compare an earlier point, the learner connects again and reports that
 * one.  ZooKeeper describes nothing, so the learner reports the zxid before the point and reads the first proposal.
 *
 * A learner without a vote is judged alike, because its data may be the last copy.  It reports its zxid only on a
 * second connection, which does not count as a vote, and it accepts only a snapshot. */
#ifndef ZK_ZAB_COMMON_POINT_H
#define ZK_ZAB_COMMON_POINT_H

#include "base/arena.h"
#include "zab/history.h"
#include "zab/zab.h"

enum { ZK_POINT_BYTES = 12, ZK_POINTS_MAX = 64, ZK_POINTS_DIGEST_BYTES = 9 };

typedef struct zk_points {
    char bytes[(ZK_POINTS_MAX + 7) * ZK_POINT_BYTES + ZK_POINTS_DIGEST_BYTES];
} zk_points_t;

/* One side's data, for the operator who has to choose. */
typedef struct zk_data_summary {
    uint32_t znodes; /* 0: not known */
    int64_t write_zxid;
    uint32_t write_s; /* since 1970; 0: not known, and the last write may be earlier than write_zxid */
} zk_data_summary_t;

/* What a learner has found out about one leader, on all its connections. */
typedef struct zk_evidence {
    int64_t reported;  /* the zxid in ACKEPOCH; -1 requests a snapshot */
    int64_t offered;   /* the zxid from which the leader would continue; -1: it sends a snapshot */
    int64_t queried;   /* the lowest zxid that a connection was made to compare; 0: none */
    int64_t equal;     /* the highest zxid with the same transaction on both; 0: none */
    int64_t different; /* the highest zxid at which they differ; 0: none */
    int64_t leader_end; /* the leader lacks what the learner has after this zxid; 0: not known */
    bool is_repeated;  /* this is not the first connection, and `reported` is chosen already */
    bool is_query;     /* this connection only compares `queried` */
    bool has_points;   /* the leader describes its history */
    bool trees_agree;  /* at `offered` */
    bool had_tree;     /* the leader once had a tree that the learner has had since its last write */
    bool began_alike;  /* the learner has the leader's oldest top-level znode */
    bool lacks_write;  /* the leader certainly lacks the learner's last write */
    bool lacks_commit; /* the leader lacks a transaction that the learner has seen committed */
    bool was_refused;  /* the leader has refused to follow a server with the learner's history */
    zk_data_summary_t leader;
} zk_evidence_t;

typedef enum zk_sync_verdict {
    ZK_SYNC_ACCEPT,
    ZK_SYNC_WAIT,      /* for the next packet */
    ZK_SYNC_RECONNECT, /* and report zk_evidence_t.reported */
    ZK_SYNC_REFUSE
} zk_sync_verdict_t;

/* Describe the history up to ZXID in POINTS, for a learner with FEATURES.  LOGGED is its latest point, if known. */
zk_str_t zk_common_points(const zk_zab_t *zab, int64_t zxid, const zk_point_t *logged, uint32_t features,
                          zk_points_t *points);

/* A summary of this server's data. */
zk_data_summary_t zk_common_point_summary(const zk_zab_t *zab);

/* The point of PAYLOAD, a record from the log.  Allocates in ARENA. */
zk_point_t zk_common_point_of_record(int64_t zxid, const zk_blob_t *payload, zk_arena_t *arena);

/* The leader's latest transaction that is not above the reported zxid; -1 if POINTS do not name it. */
int64_t zk_common_points_latest(zk_str_t points);

/* For a learner with data: add PACKET, the leader's response to ACKEPOCH, to the evidence, and decide. */
zk_sync_verdict_t zk_common_point_judge(zk_zab_t *zab, const zk_quorum_packet_t *packet);

/* For a learner with restored data: refuse if POINTS show that the leader's tree cannot descend from it. */
zk_sync_verdict_t zk_common_point_judge_restored(zk_zab_t *zab, zk_str_t points);

#endif
