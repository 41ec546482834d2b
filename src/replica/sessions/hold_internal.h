/* hold_internal.h -- the state of a hold, shared by hold.c, hold_writes.c and hold_watches.c. */
#ifndef ZK_REPLICA_SESSIONS_HOLD_INTERNAL_H
#define ZK_REPLICA_SESSIONS_HOLD_INTERNAL_H

#include "replica/replica_internal.h"
#include "replica/sessions/hold.h"

typedef enum zk_hold_phase {
    ZK_HOLD_OFF,
    ZK_HOLD_WAITS,  /* for a role */
    ZK_HOLD_CLAIMS, /* a learner has sent its claims, and a sync after them */
    ZK_HOLD_READY   /* the clients may go on */
} zk_hold_phase_t;

typedef struct zk_held_client {
    bool is_told;       /* it has held output, or a watch was used up without an event */
    bool is_lost;       /* it cannot go on, and is closed as soon as that is possible */
    bool is_fenced;     /* its claim was checked: no write of the former link can become a txn any more */
    bool is_local;      /* its session */
} zk_held_client_t;

struct zk_hold {
    zk_hold_phase_t phase;
    int64_t began_ms;
    int64_t epoch;        /* of the role that has ended */
    int64_t zxid;         /* the last txn applied in it */
    int32_t clients;      /* that are held */
    int32_t closed;       /* that were, for the log */
    size_t claims_open;   /* without an answer */
    bool is_reloading;
    bool has_snapshot;    /* the state comes from a leader's snapshot, which hides the txns before it */
    bool has_stalled;     /* frames of clients that are not held may wait */
    zk_buffer_t audit;    /* events of held writes that were applied */
    zk_outstanding_txns_t *writes;  /* under way when the role ended, and not applied since */
    struct zk_hold_notes *notes;    /* hold_watches.c, while a snapshot is installed */
};

/* ---- hold_writes.c ---- */

/* Take the writes of held clients from the outstanding txns, and drop the others. */
void zk_hold_writes_begin(zk_replica_t *replica);
/* No txn can come any more for those that are left: they are lost. */
void zk_hold_writes_end(zk_replica_t *replica);
/* The oldest write of CLIENT that has no txn yet, or NULL. */
const zk_request_t *zk_hold_first_write(const zk_replica_client_t *client);
/* May the session of CLIENT have written on another connection since it did on this one? */
bool zk_hold_has_moved(const zk_replica_t *replica, const zk_replica_client_t *client);

/* ---- hold_watches.c ---- */

/* Before a snapshot replaces the tree: note the watched znodes.  After that: mark the clients as lost whose events
 * the difference does not tell, and then fire the watches.  zk_hold_watches_end frees the notes. */
void zk_hold_watches_note(zk_replica_t *replica);
void zk_hold_watches_compare(zk_replica_t *replica);
void zk_hold_watches_end(zk_hold_t *hold);

#endif
