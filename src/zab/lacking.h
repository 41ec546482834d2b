/* lacking.h -- decides when a leader may be elected although some voters have no state.
 *
 * A voter lacks a state when its disk was lost or damaged.  It does not know what it acknowledged,
 * so its vote does not count.  There is one exception: when every voter of the list takes part, no
 * data is hidden on a server that is away.  The best remaining history may then be used, unless the
 * damaged files of a voter prove that it held more. */
#ifndef ZK_ZAB_LACKING_H
#define ZK_ZAB_LACKING_H

#include "base/buffer.h"
#include "membership/voters.h"

/* The last zxid that the files of a voter without a state prove it held, if that is unknown. */
#define ZK_HELD_UNKNOWN INT64_MAX

typedef struct zk_lacking {
    bool is_set;        /* this voter reported that it has no state */
    int64_t peer_epoch; /* its currentEpoch; 0 on an empty disk */
    int64_t held_zxid;  /* 0: nothing */
} zk_lacking_t;

/* Does a server with the history (PEER_EPOCH, ZXID) have everything that LACKING held? */
bool zk_lacking_is_covered(const zk_lacking_t *lacking, int64_t peer_epoch, int64_t zxid);

/* Is every voter either in AGREES or without a state, and covered by (PEER_EPOCH, ZXID)?  Both
 * arrays are by place in VOTERS. */
bool zk_lacking_complete(const zk_voters_t *voters, const bool *agrees, const zk_lacking_t *lacking,
                         int64_t peer_epoch, int64_t zxid);

/* If voters without a state prevent an election, append which ones, and what an operator can do.  ZXID is the end of
 * the best history so far, HEARD the voters that sent a vote.  Returns whether all voters take part. */
bool zk_lacking_explain(const zk_voters_t *voters, const bool *heard, const zk_lacking_t *lacking, int64_t peer_epoch,
                        int64_t zxid, zk_buffer_t *out);

/* Log the same. */
void zk_lacking_log(const zk_voters_t *voters, const bool *heard, const zk_lacking_t *lacking,
                    int64_t peer_epoch, int64_t zxid);

#endif
