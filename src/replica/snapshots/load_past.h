/* load_past.h -- passes what a member has stored besides its tree to the replica: older transactions and epochs. */
#ifndef ZK_REPLICA_SNAPSHOTS_LOAD_PAST_H
#define ZK_REPLICA_SNAPSHOTS_LOAD_PAST_H

#include "replica/replica.h"
#include "zab/ancestry.h"

/* After a load: see zk_zab_load_past.  The transaction is not applied. */
void zk_replica_load_past(zk_replica_t *replica, int64_t zxid, zk_str_t payload);

struct zk_stored_state {
    int64_t accepted_epoch, current_epoch;
    bool may_vote; /* false: there is no usable state, so this server has no vote until a leader has sent it one */
    zk_zab_standing_t standing;
    int64_t damaged_zxid;       /* without a vote: the last zxid in its files, or ZK_HELD_UNKNOWN */
    bool has_standalone_writes; /* its history ends with writes that it acknowledged as a standalone server */
    bool syncs_log;             /* false: a power failure may undo committed transactions */
    /* Access to the logs, as in zk_ancestry_source_t.  The function is required. */
    bool (*lacks_change)(const void *logs, zk_mark_t change, bool *is_logged);
    const void *logs;
};

#endif
