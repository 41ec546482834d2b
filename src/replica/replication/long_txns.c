/* long_txns.c -- announces to the learners that a large txn will block the leader.
 *
 * A closeSession is prepared in the step that receives it, which is too late for an announcement.  So every heartbeat
 * allows for all ephemerals of the tree.  A leader that was replaced for such a pause would leave the session, and the
 * same pause, to its successor.
 *
 * A txn is applied in a later step, which also builds all its watch events.  Their number is the product of its changes
 * and their watchers.  Counting them would take a long step too, so the number is estimated from a sample of paths. */
#include "replica/replication/long_txns.h"

#include "replica/replica_internal.h"
#include "zab/heartbeat.h"

enum {
    /* low estimates, for a slow machine */
    PREPARED_EPHEMERALS_PER_MS = 500,
    DELETED_EPHEMERALS_PER_MS = 100, /* with a quota to update */
    EVENTS_PER_MS = 2000,

    ANNOUNCED_MS_MIN = 10,
    SAMPLES_MAX = 32
};

static int64_t preparation_ms(const zk_replica_t *replica)
{
    return zk_tree_ephemerals_count(replica->tree) / PREPARED_EPHEMERALS_PER_MS;
}

static void announce(zk_replica_t *replica, int64_t pause_ms)
{
    if (pause_ms >= ANNOUNCED_MS_MIN)
        zk_heartbeat_announce_pause(replica->zab, pause_ms < INT32_MAX ? pause_ms : INT32_MAX, &replica->outputs);
}

void zk_long_txns_begin_role(zk_replica_t *replica)
{
    announce(replica, preparation_ms(replica));
}

void zk_long_txns_tick(zk_replica_t *replica)
{
    zk_heartbeat_allow_pause(replica->zab, preparation_ms(replica));
}

/* Every entry of a successful multi begins with its path. */
static zk_str_t path_at(const zk_txn_decoded_t *txn, int64_t index)
{
    zk_reader_t reader;
    zk_str_t entry;

    if (txn->header.type == ZK_OP_CLOSE_SESSION)
        return txn->body.close_session.paths2_delete.items[index];
    entry = txn->body.multi.txns.items[index].data;
    reader = zk_reader(entry.data, zk_str_size(entry));
    return zk_read_str(&reader);
}

/* How long the events of TXN take, which makes CHANGES changes and has the paths of LISTED of them. */
static int64_t events_ms(zk_replica_t *replica, const zk_txn_decoded_t *txn, int64_t listed, int64_t changes)
{
    int64_t samples = listed < SAMPLES_MAX ? listed : SAMPLES_MAX;
    int64_t events = 0;

    if (samples <= 0 || changes * zk_watch_data_clients(replica->watches) / EVENTS_PER_MS < ANNOUNCED_MS_MIN ||
        (txn->header.type == ZK_OP_MULTI && zk_txn_multi_failed(&txn->body.multi)))
        return 0;
    for (int64_t i = 0; i < samples; i++)
        events += zk_watch_count_events(replica->watches, path_at(txn, i * listed / samples));
    return events * changes / samples / EVENTS_PER_MS;
}

void zk_long_txns_announce(zk_replica_t *replica, const zk_txn_decoded_t *txn)
{
    int64_t listed, deleted;

    if (txn->header.type == ZK_OP_MULTI) {
        announce(replica, events_ms(replica, txn, txn->body.multi.txns.count, txn->body.multi.txns.count));
        return;
    }
    listed = txn->body.close_session.paths2_delete.count;
    deleted = zk_tree_session_ephemerals_count(replica->tree, txn->header.client_id);
    if (deleted < listed) /* some are not applied yet */
        deleted = listed;
    announce(replica, deleted / DELETED_EPHEMERALS_PER_MS + events_ms(replica, txn, listed, deleted));
}
