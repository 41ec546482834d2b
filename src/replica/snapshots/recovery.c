/* recovery.c -- loads a snapshot and the records after it, and checks their digests.
 *
 * Upstream's servers apply txns while they write a snapshot, so it may hold effects of records that
 * follow it.  Digests of those are ignored; where a snapshot does not say how far it reaches, all
 * are ignored until one agrees.  The digest in a snapshot is that of the last txn that was complete,
 * and the snapshot may hold the one that was in progress too. */
#include "replica/snapshots/recovery.h"

#include "replica/replica_internal.h"
#include "replica/requests/watches.h"
#include "replica/snapshots/load_past.h"
#include "replica/snapshots/snapshot_transfer.h"
#include "replica/snapshots/snapshots.h"
#include "replica/writes/commit.h"
#include "replica/writes/config_node.h"
#include "tree/digest.h"
#include "tree/kept_list.h"
#include "tree/legacy_digest.h"
#include "zab/ancestry.h"

struct zk_recovery {
    bool has_znodes;     /* of the snapshot being loaded, one was read */
    int64_t fuzzy_until; /* digests of records before this zxid are ignored */
    bool reach_unknown;  /* digests are ignored until one agrees: the snapshot does not record its
                          * last zxid */
    bool may_hide_acls;  /* the snapshot may lack ACLs that records after it took away */
    zk_former_acls_t *former_acls;
};

zk_recovery_t *zk_recovery_create(void)
{
    return zk_calloc(1, sizeof(zk_recovery_t));
}

void zk_recovery_destroy(zk_recovery_t *recovery)
{
    if (recovery != NULL)
        zk_former_acls_destroy(recovery->former_acls);
    zk_free(recovery);
}

static void count_write(void *baton, zk_str_t path, int64_t bytes)
{
    zk_replica_count_usage(baton, ZK_USAGE_WRITE, path, bytes + path.length);
}

static void keep_acl(void *baton, zk_str_t path, const zk_acl_list_t *acl, int64_t zxid)
{
    const zk_replica_t *replica = baton;

    zk_former_acls_add(replica->recovery->former_acls, path, acl, zxid);
}

/* A new tree has no past, and its snapshot is ZooKeeper's to the byte. */
static int64_t mark_snapshot(void *baton)
{
    const zk_replica_t *replica = baton;

    return zk_tree_last_zxid(replica->tree) > 0
               ? zk_former_acls_last_zxid(replica->recovery->former_acls)
               : -1;
}

void zk_recovery_make_tree(zk_replica_t *replica)
{
    zk_tree_options_t options = {.emulate_353_ttl = replica->options.emulate_353_ttl,
                                 .hash_seed = zk_random_next(&replica->random),
                                 .ttl_counts = &replica->stats.ttls,
                                 .kept_part_bytes = replica->options.kept_part_bytes};
    zk_tree_listener_t listener = {replica,  zk_replica_watch_changed, count_write, zk_replica_watch_fetch,
                                   keep_acl, mark_snapshot};

    zk_former_acls_destroy(replica->recovery->former_acls);
    replica->recovery->former_acls =
        zk_former_acls_create(replica->options.has_no_feed ? 0 : ZK_FORMER_ACLS_BYTES_MAX);
    replica->tree = zk_tree_create(&options);
    zk_tree_listen(replica->tree, &listener);
    zk_kept_lists_limit(replica->tree, replica->options.limits.kept_bytes);
    zk_tree_limit_memory(replica->tree, replica->options.limits.tree_bytes);
}

/* ---- loading ---- */

void zk_replica_load_begin(zk_replica_t *replica, int64_t zxid)
{
    ZK_ASSERT(!replica->started || replica->truncating ||
              zk_snapshot_transfer_is_installing(replica));
    ZK_ASSERT(replica->role == ZK_ROLE_NONE && !zk_snapshots_is_encoding(replica));
    zk_zab_load_begin(replica->zab, zxid);
    zk_pending_free(&replica->pending);
    zk_tree_destroy(replica->tree);
    zk_recovery_make_tree(replica);
    zk_session_clear(replica->sessions);
    replica->loaded_zxid = 0;
    replica->recovery->has_znodes = false;
    replica->recovery->fuzzy_until = 0;
    replica->recovery->may_hide_acls = false;
    replica->recovery->reach_unknown = false;
    zk_snapshots_begin_count(replica);
    zk_recovery_report_digest(replica);
}

/* Called for the first znode or ACL of a snapshot: removes what a new tree holds by default. */
static void expect_znodes(zk_replica_t *replica)
{
    if (!replica->recovery->has_znodes)
        zk_tree_load_begin(replica->tree);
    replica->recovery->has_znodes = true;
}

bool zk_replica_load_session(zk_replica_t *replica, int64_t session_id, int32_t timeout_ms)
{
    if (session_id == 0 || timeout_ms < 0)
        return false;
    zk_session_add(replica->sessions, session_id, timeout_ms);
    zk_tree_add_session(replica->tree, session_id);
    return true;
}

bool zk_replica_load_acl(zk_replica_t *replica, int64_t acl_id, const zk_acl_vector_t *acl)
{
    expect_znodes(replica);
    zk_acl_load(zk_tree_acls(replica->tree), acl_id, acl);
    return true;
}

bool zk_replica_load_znode(zk_replica_t *replica, zk_str_t path, zk_str_t data, int64_t acl_id,
                           const zk_stat_persisted_t *stat)
{
    expect_znodes(replica);
    return zk_tree_load_node(replica->tree, path, data, acl_id, stat);
}

/* The snapshot of ZXID has none of the ACLs that went before it.  Its mark tells when the last one did. */
static void read_mark(zk_replica_t *replica, int64_t zxid)
{
    int64_t mark = zk_acl_table_loaded_mark(zk_tree_acls(replica->tree));

    replica->recovery->may_hide_acls = mark < 0 && zxid > 0;
    zk_former_acls_forget(replica->recovery->former_acls, mark >= 0 ? mark : zxid);
}

/* The snapshot may hold the effect of the record ZXID, which then took no ACL away that was seen here. */
static void doubt_acls(zk_replica_t *replica, int64_t zxid)
{
    if (replica->recovery->may_hide_acls && !zk_recovery_digest_is_exact(replica, zxid))
        zk_former_acls_forget(replica->recovery->former_acls, zxid);
}

bool zk_replica_load_snapshot_end(zk_replica_t *replica, int64_t zxid, int64_t digest_zxid,
                                  int32_t digest_version, int64_t digest, bool *digest_ok)
{
    *digest_ok = true;
    if (zxid < 0 || zxid > ZK_ZXID_MAX)
        return false;
    zk_zab_load_begin(replica->zab, zxid);
    replica->loaded_zxid = zxid;
    if (!replica->recovery->has_znodes && zxid == 0) {
        zk_recovery_report_digest(replica);
        return true; /* a new tree, unchanged */
    }
    expect_znodes(replica);
    if (!zk_tree_load_end(replica->tree, zxid))
        return false;
    zk_snapshots_begin_count(replica);
    zk_config_node_loaded(replica);
    read_mark(replica, zxid);
    if (digest_version != ZK_DIGEST_VERSION || digest_zxid < zxid) {
        replica->recovery->reach_unknown = true;
        zk_recovery_report_digest(replica);
        return true;
    }
    if (digest_zxid == zxid && zxid != 0)
        *digest_ok = zk_tree_has_digest(replica->tree, (uint64_t)digest);
    if (digest_zxid != zxid || !*digest_ok) {
        replica->recovery->fuzzy_until = digest_zxid + 1;
        doubt_acls(replica, digest_zxid);
    }
    zk_recovery_report_digest(replica);
    return true;
}

void zk_replica_load_as(zk_replica_t *replica, int64_t zxid)
{
    ZK_ASSERT(!replica->started && zxid >= zk_tree_last_zxid(replica->tree));
    zk_tree_applied(replica->tree, zxid);
    zk_zab_load_begin(replica->zab, zxid);
}

static void add_to_history(zk_replica_t *replica, int64_t zxid, zk_str_t payload)
{
    zk_blob_t *blob = zk_blob_copy(payload.data, zk_str_size(payload));

    zk_zab_load_txn(replica->zab, zxid, blob);
    zk_blob_release(blob);
}

void zk_replica_load_past(zk_replica_t *replica, int64_t zxid, zk_str_t payload)
{
    zk_zab_load_past(replica->zab, zxid, payload);
}

static bool is_empty(const zk_tree_t *tree)
{
    const zk_znode_t *config = zk_tree_find(tree, zk_str("/zookeeper/config"));
    zk_stat_persisted_t stat;

    for (const zk_znode_t *znode = zk_tree_find(tree, zk_str("/")); znode != NULL;
         znode = zk_znode_next_below(NULL, znode)) {
        zk_znode_stat_persisted(znode, &stat);
        if (stat.czxid > 0 || (znode != config && zk_str_size(zk_znode_data(znode)) > 0))
            return false;
    }
    return true;
}

static bool describe_ancestry(void *baton, int64_t from, zk_ancestry_t *ancestry)
{
    enum { CHILDREN_MAX = 10000 }; /* more would delay requests */
    const zk_znode_t *root = zk_tree_find(zk_replica_tree(baton), zk_str("/"));
    zk_stat_persisted_t stat;

    if (root == NULL || zk_znode_num_children(root) > CHILDREN_MAX)
        return false;
    zk_znode_stat_persisted(root, &stat);
    *ancestry = (zk_ancestry_t){.created = (uint32_t)stat.cversion, .deleted = (uint32_t)stat.cversion};
    ancestry->znodes = (uint32_t)zk_tree_count(zk_replica_tree(baton));
    ancestry->is_empty = is_empty(zk_replica_tree(baton));
    for (const zk_znode_t *child = zk_znode_first_child(root); child != NULL; child = zk_znode_next_sibling(child)) {
        zk_znode_stat_persisted(child, &stat);
        if (stat.czxid <= 0) /* built in */
            continue;
        ancestry->deleted--;
        if (stat.czxid >= from && (ancestry->oldest.zxid == 0 || stat.czxid < ancestry->oldest.zxid))
            ancestry->oldest = (zk_mark_t){stat.czxid, (uint32_t)stat.ctime};
        if (zk_znode_kind(child, NULL) == ZK_ZNODE_EPHEMERAL)
            ancestry->ephemerals++;
        else if (ancestry->oldest_persistent.zxid == 0 || stat.czxid < ancestry->oldest_persistent.zxid)
            ancestry->oldest_persistent = (zk_mark_t){stat.czxid, (uint32_t)stat.ctime};
    }
    return ancestry->deleted <= ancestry->created;
}

static zk_mark_t find_change(void *baton, int64_t zxid, int64_t znodes_max)
{
    const zk_znode_t *znode = zk_tree_find(zk_replica_tree(baton), zk_str("/"));
    zk_mark_t latest = {0, 0};
    zk_stat_persisted_t stat;

    for (; znode != NULL && znodes_max-- > 0; znode = zk_znode_next_below(NULL, znode)) {
        zk_znode_stat_persisted(znode, &stat);
        if (stat.czxid <= 0) /* built in; each server sets the time of /zookeeper/config */
            continue;
        if (stat.czxid <= zxid && stat.czxid > latest.zxid)
            latest = (zk_mark_t){stat.czxid, (uint32_t)stat.ctime};
        if (stat.mzxid <= zxid && stat.mzxid > latest.zxid)
            latest = (zk_mark_t){stat.mzxid, (uint32_t)stat.mtime};
    }
    return latest;
}

void zk_recovery_take_stored(zk_replica_t *replica, const zk_stored_state_t *stored)
{
    const zk_ancestry_source_t source = {describe_ancestry, find_change, stored->lacks_change, replica, stored->logs};

    ZK_ASSERT(stored->lacks_change != NULL);
    zk_zab_set_ancestry(replica->zab, &source);
    zk_zab_set_standing(replica->zab, stored->standing);
    if (!stored->may_vote)
        zk_zab_held(replica->zab, stored->damaged_zxid);
    if (stored->has_standalone_writes)
        zk_zab_protect_standalone_writes(replica->zab);
    if (stored->syncs_log)
        zk_zab_protect_commits(replica->zab);
}

bool zk_replica_load_txn(zk_replica_t *replica, const zk_txn_decoded_t *txn, zk_str_t payload)
{
    if (replica->options.in_ensemble)
        add_to_history(replica, txn->header.zxid, payload);
    zk_arena_reset(replica->arena);
    zk_snapshots_replayed(replica, zk_str_size(payload));
    zk_commit_replayed(replica, txn);
    replica->loaded_zxid = zk_replica_last_zxid(replica);
    doubt_acls(replica, txn->header.zxid);
    zk_recovery_report_digest(replica);
    if (!replica->options.digest_enabled || !txn->has_digest ||
        txn->digest.version != ZK_DIGEST_VERSION ||
        zk_recovery_digest_agrees(replica, txn->header.zxid, (uint64_t)txn->digest.tree_digest))
        return true;
    replica->stats.digest_mismatches++;
    return false;
}

const zk_former_acls_t *zk_recovery_former_acls(const zk_replica_t *replica)
{
    return replica->recovery->former_acls;
}

/* ---- digests ---- */

bool zk_recovery_digest_agrees(zk_replica_t *replica, int64_t zxid, uint64_t digest)
{
    if (zk_tree_has_digest(replica->tree, digest)) {
        replica->recovery->reach_unknown = false;
        return true;
    }
    return !zk_recovery_digest_is_exact(replica, zxid);
}

bool zk_recovery_digest_is_exact(const zk_replica_t *replica, int64_t zxid)
{
    return !replica->recovery->reach_unknown && zxid >= replica->recovery->fuzzy_until;
}

void zk_recovery_report_digest(zk_replica_t *replica)
{
    zk_zab_applied(replica->zab, zk_tree_digest(replica->tree),
                   zk_recovery_digest_is_exact(replica, zk_tree_last_zxid(replica->tree)));
}

/* The content of a leader's snapshot was committed before the leader sent UPTODATE. */
void zk_recovery_trust_digests(zk_replica_t *replica)
{
    zk_recovery_t *recovery = replica->recovery;
    int64_t logged = zk_zab_last_logged(replica->zab);

    doubt_acls(replica, logged);
    if (recovery->reach_unknown && logged >= recovery->fuzzy_until)
        recovery->fuzzy_until = logged + 1;
    recovery->reach_unknown = false;
}
