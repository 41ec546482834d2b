/* recovery.h -- loads a snapshot and the records after it, and checks their digests.
 *
 * The functions that load are in replica.h. */
#ifndef ZK_REPLICA_SNAPSHOTS_RECOVERY_H
#define ZK_REPLICA_SNAPSHOTS_RECOVERY_H

#include "replica/feed/former_acls.h"
#include "replica/replica.h"

typedef struct zk_recovery zk_recovery_t;

zk_recovery_t *zk_recovery_create(void);
void zk_recovery_destroy(zk_recovery_t *recovery);

/* Give REPLICA a new tree, whose listeners are watches, usage and former ACLs. */
void zk_recovery_make_tree(zk_replica_t *replica);

/* The ACLs that znodes of this tree have lost. */
const zk_former_acls_t *zk_recovery_former_acls(const zk_replica_t *replica);

/* Is DIGEST, given for the tree at ZXID, that of our tree?  Also true where that cannot be known:
 * upstream's servers apply txns while they write a snapshot, so it holds some of those that follow
 * it. */
bool zk_recovery_digest_agrees(zk_replica_t *replica, int64_t zxid, uint64_t digest);
/* Must the digest of a txn ZXID agree? */
bool zk_recovery_digest_is_exact(const zk_replica_t *replica, int64_t zxid);
/* A role begins, so everything that the loaded snapshot may hold is in the log: digests of later
 * records count. */
void zk_recovery_trust_digests(zk_replica_t *replica);

/* Pass the tree's digest to zab, which compares histories by it.  This does not depend on digest.enabled. */
void zk_recovery_report_digest(zk_replica_t *replica);

/* Tell zab what the loaded data is worth, and how to compare it with that of a leader. */
void zk_recovery_take_stored(zk_replica_t *replica, const zk_stored_state_t *stored);

#endif
