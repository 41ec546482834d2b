/* roles.c -- starts and stops serving clients when this server's role changes.
 *
 *   NONE --- SERVE ---> LEADER or LEARNER --- STOP_SERVING ---> NONE
 *   NONE --- no leader for two seconds or a tick ---> READ_ONLY --- no longer looking ---> NONE
 *
 * At the end of a role connections are held (hold.c) or closed: what was proposed or forwarded may
 * still be committed or not.  Deliveries go on without a role.  The state of sessions beyond the
 * applied txns (their owner, whether they are being closed or expire) is reset, because the next
 * leader decides it again.
 *
 * A leader gives every session its full timeout when it begins, because it does not know when each
 * was last active, and closes those that own ephemerals and are not in the session table.
 *
 * Facts: upstream LeaderZooKeeperServer, LearnerZooKeeperServer, ReadOnlyZooKeeperServer.java,
 * QuorumPeer.run. */
#include "replica/replication/roles.h"

#include <inttypes.h>

#include "replica/diagnostics/surveys.h"
#include "replica/replica_internal.h"
#include "replica/replication/learner_loads.h"
#include "replica/replication/learner_requests.h"
#include "replica/replication/long_txns.h"
#include "replica/replication/observer_requests.h"
#include "replica/replication/syncs.h"
#include "replica/requests/keeper.h"
#include "replica/sessions/hold.h"
#include "replica/sessions/sessions.h"
#include "replica/snapshots/recovery.h"
#include "replica/snapshots/snapshot_transfer.h"
#include "replica/writes/commit.h"
#include "replica/writes/config_node.h"
#include "replica/writes/expired_znodes.h"
#include "replica/writes/prepare.h"
#include "zab/lost_log.h"

enum { READ_ONLY_GRACE_MS = 2000 };

typedef struct orphans {
    const zk_session_table_t *sessions;
    int64_t *ids;
    size_t count, capacity;
} orphans_t;

static void note_orphan(void *baton, int64_t session_id)
{
    orphans_t *orphans = baton;

    if (zk_session_find(orphans->sessions, session_id) != NULL)
        return;
    if (orphans->count == orphans->capacity) {
        orphans->capacity = orphans->capacity == 0 ? 16 : orphans->capacity * 2;
        orphans->ids = zk_realloc(orphans->ids, orphans->capacity * sizeof(*orphans->ids));
    }
    orphans->ids[orphans->count++] = session_id;
}

/* Find owners of ephemerals that are not in the session table. */
static orphans_t find_orphans(const zk_replica_t *replica)
{
    orphans_t orphans = {replica->sessions, NULL, 0, 0};

    zk_tree_visit_owners(replica->tree, note_orphan, &orphans);
    return orphans;
}

/* All members must delete the same znodes, so this is done by txns. */
static void close_orphans(zk_replica_t *replica)
{
    orphans_t orphans = find_orphans(replica);
    size_t i;

    for (i = 0; i < orphans.count; i++) {
        zk_warn("Session 0x%" PRIx64 " is in no table and owns ephemerals, closing it",
                (uint64_t)orphans.ids[i]);
        zk_prepare_close_forwarded(replica, orphans.ids[i], 0);
    }
    zk_free(orphans.ids);
}

void zk_role_drop_orphans(zk_replica_t *replica)
{
    orphans_t orphans = find_orphans(replica);
    size_t i;

    for (i = 0; i < orphans.count; i++)
        zk_tree_drop_ephemerals(replica->tree, orphans.ids[i]);
    zk_free(orphans.ids);
}

/* Nothing is proposed any more: reset the pending state to that of the tree. */
static void forget_pending(zk_replica_t *replica)
{
    zk_pending_free(&replica->pending);
    zk_pending_init(&replica->pending, replica->tree, replica->options.digest_enabled);
}

static void begin_leading(zk_replica_t *replica)
{
    zk_replica_session_wake_all(replica);
    zk_expired_znodes_begin_role(replica);
    zk_long_txns_begin_role(replica);
    if (replica->options.in_ensemble)
        close_orphans(replica);
}

void zk_role_comes(zk_replica_t *replica)
{
    if (replica->role != ZK_ROLE_NONE)
        zk_role_ends(replica);
    zk_hold_before_role(replica);
    zk_commit_all(replica);
    zk_recovery_trust_digests(replica);
    zk_config_node_write(replica);
    forget_pending(replica);
    replica->has_state = true;
    zk_syncs_begin_role(replica);
    if (zk_zab_state(replica->zab) == ZK_SERVER_LEADING) {
        replica->role = ZK_ROLE_LEADER;
        begin_leading(replica);
    } else {
        replica->role = ZK_ROLE_LEARNER;
    }
    zk_keeper_begin_role(replica);
}

void zk_role_ends(zk_replica_t *replica)
{
    zk_hold_begin(replica);
    zk_learner_loads_forget(replica, 0);
    zk_syncs_drop(replica);
    zk_surveys_end_role(replica->surveys);
    zk_snapshot_transfer_stop(replica, 0);
    zk_pending_free(&replica->pending);
    zk_session_end_role(replica->sessions);
    zk_hold_attach(replica);
    zk_learner_requests_end_role(replica);
    zk_observer_requests_end_role(replica);
    replica->role = ZK_ROLE_NONE;
    replica->looking_since_ms = -1;
}

void zk_role_state_loaded(zk_replica_t *replica, bool is_usable)
{
    replica->has_state = is_usable;
    zk_hold_reloaded(replica, is_usable);
}

int64_t zk_role_reached_zxid(const zk_replica_t *replica)
{
    int64_t zxid = zk_replica_last_zxid(replica);
    int64_t begun;

    if (!replica->options.in_ensemble ||
        (replica->role != ZK_ROLE_LEADER && replica->role != ZK_ROLE_LEARNER))
        return zxid;
    begun = (int64_t)((uint64_t)zk_zab_current_epoch(replica->zab) << 32);
    return begun > zxid ? begun : zxid;
}

/* ---- read-only mode ---- */

/* A server that has lost its log uses this mode even if it is disabled, but then only for backups (handshake.c). */
static bool may_be_read_only(const zk_replica_t *replica)
{
    if (zk_zab_is_log_blocked(replica->zab) && zk_zab_phase(replica->zab) == ZK_ZAB_LEAVING)
        return true;
    return (replica->options.read_only_mode || zk_zab_log_state(replica->zab).is_lost) &&
           zk_zab_state(replica->zab) == ZK_SERVER_LOOKING && zk_zab_phase(replica->zab) == ZK_ZAB_ELECTION;
}

void zk_role_settle(zk_replica_t *replica)
{
    if (replica->role == ZK_ROLE_READ_ONLY && !may_be_read_only(replica)) {
        zk_info("Leaving read-only mode");
        zk_role_ends(replica);
    }
}

void zk_role_tick(zk_replica_t *replica)
{
    int64_t grace_ms = replica->options.tick_ms;

    if (!replica->options.in_ensemble)
        return;
    if (replica->role != ZK_ROLE_NONE || !may_be_read_only(replica) || replica->shutting_down) {
        replica->looking_since_ms = -1;
        return;
    }
    if (replica->looking_since_ms < 0)
        replica->looking_since_ms = replica->mono_ms;
    if (grace_ms < READ_ONLY_GRACE_MS)
        grace_ms = READ_ONLY_GRACE_MS;
    if (zk_zab_is_log_blocked(replica->zab))
        grace_ms = 0;
    if (!replica->has_state || replica->deliveries_wait || replica->mono_ms - replica->looking_since_ms < grace_ms)
        return;
    zk_hold_give_up(replica, "there is no leader");
    zk_info("No leader, starting read-only mode");
    zk_info("Read-only server started"); /* ZooKeeper's line, for which test suites wait */
    zk_config_node_write(replica);
    forget_pending(replica);
    replica->role = ZK_ROLE_READ_ONLY;
}

/* ---- queries ---- */

const zk_zab_t *zk_replica_zab(const zk_replica_t *replica)
{
    return replica->zab;
}

bool zk_replica_is_serving(const zk_replica_t *replica)
{
    return replica->started && zk_role_takes_clients(replica);
}

int64_t zk_replica_shown_zxid(const zk_replica_t *replica)
{
    return replica->role == ZK_ROLE_LEADER ? zk_role_reached_zxid(replica)
                                           : zk_replica_last_zxid(replica);
}

bool zk_replica_is_read_only(const zk_replica_t *replica)
{
    return replica->role == ZK_ROLE_READ_ONLY;
}
