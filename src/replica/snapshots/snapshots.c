/* snapshots.c -- decides when to take a snapshot, and encodes it in steps while the tree changes.
 *
 * With snapCount or snapSizeLimitInKb set, a snapshot begins after a random number of records or
 * bytes between half of the limit and all of it, so that the servers of an ensemble do not all do
 * it at once.  With neither set, the log since the last snapshot is also compared with the size of
 * that snapshot (S), so that with many writes the log takes at most a multiple of the data's size:
 *
 *      0      max(S/2, L/2) .. max(S, L)       max(S, 128 MB) .. max(2 S, 256 MB)
 *      |- no snapshot -|- when snapCount is reached -|- in any case
 *
 * Any other snapshot is an extra one: the counts go on, so the regular ones, which decide how much history a purge
 * keeps, come as they would without it.  Besides those that somebody asks for, there are two that cleanup and backup
 * scripts for ZooKeeper rely on: one after each start, and one at most POSTPONED_MS_MAX after snapCount is reached.
 *
 * L is the option snap_log_least.  Without it, a small tree with many writes would have several snapshots a second, and
 * each one begins a new log file, which delays the writes of that moment by milliseconds.
 *
 * Records replayed at a start count as logged: servers that restart often would otherwise replay
 * more each time.
 *
 * Cleanup scripts may keep only the newest snapshot and the newest log.  So each roll made here is followed by a
 * snapshot that begins when the last txn of the old log is applied.  An extra snapshot does not wait, because a backup
 * must work while commits are stalled; it rolls the log only if every logged txn is applied.
 *
 * A snapshot is a walk of the tree.  Each step encodes a bounded part; writes go
 * on between the steps, and the walk still shows the state at the zxid where it began.  The session
 * table is encoded at once, at that same zxid.  No second snapshot begins while one is under way.
 *
 * Facts: upstream SyncRequestProcessor.java; docs/developing/data-safety.md. */
#include "replica/snapshots/snapshots.h"

#include <inttypes.h>

#include "base/mutation.h"
#include "replica/actions.h"
#include "replica/replica_internal.h"
#include "replica/snapshots/snapshot_transfer.h"
#include "tree/walk.h"
#include "zab/lost_log.h"

#define CHUNK_BYTES ((size_t)256 * 1024)
#define CHUNK_ZNODES ((size_t)2048)
#define RECORD_FRAMING_BYTES 13 /* checksum, length and end byte in the log */
/* Bytes of a znode in a snapshot, in addition to its path and data: two lengths, number of its ACL,
 * stat. */
#define ZNODE_FIXED_BYTES 76
/* A log as long as this is worth a snapshot, however small the last one was. */
#define LOG_BYTES_WORTH (INT64_C(256) * 1024 * 1024)

/* What an extra snapshot counts as, for the log file that it ends: so their number has a bound. */
#define EXTRA_BYTES ((int64_t)64 << 10)

#define POSTPONED_MS_MAX (INT64_C(3600) * 1000)

struct zk_snapshots {
    int64_t records; /* logged since the last trigger, or replayed above the snapshot loaded */
    int64_t bytes;
    int64_t records_trigger; /* the current random thresholds */
    int64_t bytes_trigger;
    int64_t bytes_least; /* below this many bytes no snapshot begins, however many records there
                          * are */
    int64_t last_bytes;  /* approximate size of the last snapshot */
    zk_walk_t *walk;     /* NULL: no snapshot is being produced */
    bool awaits_done;    /* between BEGIN and SNAPSHOT_DONE */
    int32_t aborted;     /* number of SNAPSHOT_DONE events still to come for aborted snapshots */
    bool moved;          /* a chunk was produced since the last tick */
    int64_t forced_bytes; /* of chunks since the writer last had room */
    bool has_given_up;   /* for lack of memory, and the writer has not answered yet */
    bool is_extra;       /* the last one that began */
    bool is_wanted;      /* by zk_snapshots_want */
    bool is_needed;      /* by zk_replica_need_snapshot */
    bool was_needed;     /* the last one that began */
    int64_t unsaved_records; /* logged since the last snapshot of any kind */
    int64_t deadline_ms;     /* for the next one; 0: none */
    int64_t rolled_zxid;     /* the last txn before the newest roll */
    int64_t awaited_zxid;    /* a snapshot begins when this is applied; 0: none.  Later rolls do not postpone it */
    int64_t zxid;
};

zk_snapshots_t *zk_snapshots_create(void)
{
    return zk_calloc(1, sizeof(zk_snapshots_t));
}

void zk_snapshots_destroy(zk_snapshots_t *snapshots)
{
    if (snapshots->walk != NULL)
        zk_walk_end(snapshots->walk);
    zk_free(snapshots);
}

bool zk_snapshots_is_encoding(const zk_replica_t *replica)
{
    return replica->snapshots->walk != NULL;
}

/* A random number between half of LIMIT and all of it. */
static int64_t draw(zk_replica_t *replica, int64_t limit)
{
    int64_t half = limit / 2;

    return half < 1 ? 1 : half + (int64_t)zk_random_below(&replica->random, (uint64_t)half);
}

int64_t zk_replica_snapshot_bytes(const zk_replica_t *replica)
{
    return zk_tree_approximate_bytes(replica->tree) +
           zk_tree_count(replica->tree) * ZNODE_FIXED_BYTES;
}

/* Set the sizes of the log between which the next snapshot begins, after one of LAST_BYTES. */
static void follow_size(zk_replica_t *replica)
{
    zk_snapshots_t *snapshots = replica->snapshots;
    int64_t most = snapshots->last_bytes * 2;

    if (most < LOG_BYTES_WORTH)
        most = LOG_BYTES_WORTH;
    if (most > replica->options.snap_bytes_max && replica->options.snap_bytes_max > 0)
        most = replica->options.snap_bytes_max;
    snapshots->bytes_least = draw(replica, snapshots->last_bytes > replica->options.snap_log_least
                                               ? snapshots->last_bytes
                                               : replica->options.snap_log_least);
    snapshots->bytes_trigger = draw(replica, most);
}

static void restart_counts(zk_replica_t *replica)
{
    zk_snapshots_t *snapshots = replica->snapshots;

    snapshots->records = 0;
    snapshots->bytes = 0;
    snapshots->unsaved_records = snapshots->deadline_ms = 0;
    snapshots->last_bytes = zk_replica_snapshot_bytes(replica);
    if (replica->options.snap_follows_size)
        follow_size(replica);
}

void zk_snapshots_begin_count(zk_replica_t *replica)
{
    replica->snapshots->rolled_zxid = replica->snapshots->awaited_zxid = 0; /* they may have been truncated */
    restart_counts(replica);
}

void zk_snapshots_reset(zk_replica_t *replica)
{
    zk_snapshots_t *snapshots = replica->snapshots;

    snapshots->records_trigger = draw(replica, replica->options.snap_count);
    snapshots->bytes_trigger = replica->options.snap_bytes_max > 0
                                   ? draw(replica, replica->options.snap_bytes_max)
                                   : INT64_MAX;
    restart_counts(replica);
}

static bool is_due(const zk_snapshots_t *snapshots)
{
    return snapshots->bytes > snapshots->bytes_trigger ||
           (snapshots->records > snapshots->records_trigger &&
            snapshots->bytes > snapshots->bytes_least);
}

/* Records that are logged or applied without a role may be truncated later. */
static bool has_role(const zk_replica_t *replica)
{
    return replica->role == ZK_ROLE_LEADER || replica->role == ZK_ROLE_LEARNER || ZK_MUTATION(snapshot_without_role);
}

/* Without a log, the tree must be saved or backed up regardless.  No role can begin while a write waits. */
static bool lacks_log(const zk_replica_t *replica)
{
    const zk_log_state_t log = zk_zab_log_state(replica->zab);

    return (log.has_waiting_write || (log.is_lost && replica->role == ZK_ROLE_READ_ONLY)) &&
           zk_replica_saving(replica).is_possible;
}

static bool can_begin(const zk_replica_t *replica)
{
    return (has_role(replica) || lacks_log(replica)) && !replica->snapshots->awaits_done &&
           !replica->snapshots->has_given_up;
}

static bool is_applied(const zk_replica_t *replica, int64_t zxid)
{
    return zk_zab_last_delivered(replica->zab) >= zxid;
}

static void roll_after(zk_replica_t *replica, int64_t zxid)
{
    zk_action_add(replica, ZK_ACTION_ROLL_LOG, 0);
    replica->snapshots->rolled_zxid = zxid;
    if (replica->snapshots->awaited_zxid == 0)
        replica->snapshots->awaited_zxid = zxid;
}

static void emit_chunk(zk_replica_t *replica)
{
    zk_action_t *chunk = zk_action_add(replica, ZK_ACTION_SNAPSHOT_CHUNK, 0);

    chunk->zxid = replica->snapshots->zxid;
    chunk->blob = zk_blob_copy(zk_buffer_bytes(&replica->text), zk_buffer_size(&replica->text));
    zk_buffer_clear(&replica->text);
    replica->snapshots->moved = true;
    replica->snapshots->forced_bytes += (int64_t)chunk->blob->size;
}

static void begin(zk_replica_t *replica, bool is_extra)
{
    zk_snapshots_t *snapshots = replica->snapshots;
    zk_action_t *action;

    snapshots->walk = zk_walk_begin(replica->tree);
    ZK_ASSERT(snapshots->walk != NULL);
    snapshots->awaits_done = true;
    snapshots->was_needed = snapshots->is_needed;
    snapshots->is_needed = false;
    snapshots->unsaved_records = snapshots->deadline_ms = 0;
    snapshots->zxid = zk_walk_zxid(snapshots->walk);
    if (is_applied(replica, snapshots->awaited_zxid))
        snapshots->awaited_zxid = is_applied(replica, snapshots->rolled_zxid) ? 0 : snapshots->rolled_zxid;
    action = zk_action_add(replica, ZK_ACTION_SNAPSHOT_BEGIN, 0);
    action->zxid = snapshots->zxid;
    action->size = is_extra ? zk_replica_snapshot_bytes(replica) : snapshots->last_bytes;
    action->is_extra = snapshots->is_extra = is_extra;
    action->logged.records = snapshots->records;
    action->logged.bytes = snapshots->bytes;
    zk_buffer_clear(&replica->text);
    zk_session_table_encode(replica->sessions, &replica->text);
    emit_chunk(replica);
}

void zk_snapshots_replayed(zk_replica_t *replica, size_t bytes)
{
    replica->snapshots->records++;
    replica->snapshots->bytes += (int64_t)bytes + RECORD_FRAMING_BYTES;
}

static bool exceed_limit(const zk_replica_t *replica, int64_t images)
{
    int64_t max = replica->options.limits.tree_bytes, extra;
    zk_tree_memory_t memory;

    if (max <= 0 || images <= max / 8)
        return false;
    memory = zk_tree_memory(replica->tree);
    extra = images + memory.idle_bytes;
    return extra > max / 4 && extra > memory.used_bytes / 4 && memory.used_bytes + extra - max / 4 > max;
}

/* A snapshot whose disk stalls keeps the old image of every znode that changes, up to a second tree.  The log has
 * everything, so it can be given up. */
static void give_up_if_too_costly(zk_replica_t *replica)
{
    int64_t images = zk_walk_images_bytes(replica->tree);

    if (!exceed_limit(replica, images))
        return;
    zk_warn("The snapshot of zxid 0x%" PRIx64 " is given up: the znodes that have changed since it began take %" PRId64
            " MB more; is the disk of dataDir slow, or does it hang?",
            (uint64_t)replica->snapshots->zxid, images >> 20);
    zk_snapshots_abort(replica);
    replica->snapshots->has_given_up = true;
}

void zk_snapshots_before_close(zk_replica_t *replica, int64_t session_id)
{
    int64_t added = zk_walk_ephemerals_bytes(replica->tree, session_id);

    if (added == 0 || !exceed_limit(replica, zk_walk_images_bytes(replica->tree) + added))
        return;
    zk_warn("Snapshots in progress are cancelled: closing session 0x%" PRIx64 " would make them keep %" PRId64
            " MB of deleted ephemerals in memory", (uint64_t)session_id, added >> 20);
    zk_snapshot_transfer_cancel(replica);
    if (replica->snapshots->walk != NULL) {
        zk_snapshots_abort(replica);
        replica->snapshots->has_given_up = true;
    }
}

void zk_replica_load_extra(zk_replica_t *replica, int64_t records, int64_t bytes)
{
    replica->snapshots->records += records;
    replica->snapshots->bytes += bytes;
}

static void begin_wanted(zk_replica_t *replica)
{
    zk_snapshots_t *snapshots = replica->snapshots;
    bool rolls = snapshots->is_wanted || (snapshots->deadline_ms != 0 && replica->mono_ms >= snapshots->deadline_ms);
    int64_t logged = zk_zab_last_logged(replica->zab);
    bool is_extra;

    if (!(rolls || snapshots->is_needed) || !can_begin(replica))
        return;
    snapshots->is_wanted = false;
    if (zk_tree_last_zxid(replica->tree) != snapshots->zxid)
        snapshots->bytes += EXTRA_BYTES;
    is_extra = !is_due(snapshots);
    if (!is_extra)
        zk_snapshots_reset(replica);
    if (rolls && (!is_extra || is_applied(replica, logged)))
        roll_after(replica, logged);
    begin(replica, is_extra || !is_applied(replica, snapshots->awaited_zxid)); /* the awaited one is regular */
}

void zk_snapshots_logged(zk_replica_t *replica, int64_t zxid, size_t bytes)
{
    zk_snapshots_t *snapshots = replica->snapshots;

    zk_snapshots_replayed(replica, bytes);
    if (++snapshots->unsaved_records > snapshots->records_trigger && snapshots->deadline_ms == 0)
        snapshots->deadline_ms = replica->mono_ms + POSTPONED_MS_MAX;
    if (snapshots->walk != NULL)
        give_up_if_too_costly(replica);
    if (snapshots->is_needed) /* a start begins a new log too, and the server may stop before the next tick */
        begin_wanted(replica);
    if (!has_role(replica) || !is_due(snapshots) || snapshots->has_given_up)
        return;
    if (snapshots->awaits_done && (replica->options.snap_follows_size || snapshots->is_extra))
        return; /* begins as soon as that one is done */
    zk_snapshots_reset(replica);
    if (snapshots->awaits_done)
        zk_warn("Too busy to snap, skipping");
    else
        roll_after(replica, zxid);
}

void zk_snapshots_run(zk_replica_t *replica)
{
    int64_t awaited = replica->snapshots->awaited_zxid;

    if (awaited != 0 && can_begin(replica) && (is_applied(replica, awaited) || ZK_MUTATION(snapshot_without_role)))
        begin(replica, false);
}

void zk_snapshots_want(zk_replica_t *replica)
{
    replica->snapshots->is_wanted = true;
    begin_wanted(replica);
}

void zk_replica_need_snapshot(zk_replica_t *replica)
{
    replica->snapshots->is_needed = !zk_snapshot_transfer_is_installing(replica);
}

zk_replica_saving_t zk_replica_saving(const zk_replica_t *replica)
{
    const zk_snapshots_t *snapshots = replica->snapshots;

    return (zk_replica_saving_t){
        .is_possible = replica->has_state && !replica->truncating && !zk_snapshot_transfer_is_installing(replica),
        .is_in_progress = snapshots->awaits_done && snapshots->was_needed,
        .records = snapshots->records,
        .bytes = snapshots->bytes};
}

static void produce_chunk(zk_replica_t *replica)
{
    zk_snapshots_t *snapshots = replica->snapshots;
    zk_action_t *end;
    bool more;

    if (snapshots->walk == NULL)
        return;
    zk_buffer_clear(&replica->text);
    more = zk_walk_step(snapshots->walk, &replica->text, CHUNK_BYTES, CHUNK_ZNODES);
    emit_chunk(replica);
    if (more)
        return;
    end = zk_action_add(replica, ZK_ACTION_SNAPSHOT_END, 0);
    end->zxid = snapshots->zxid;
    end->digest = zk_walk_digest(snapshots->walk);
    zk_walk_end(snapshots->walk);
    snapshots->walk = NULL;
}

void zk_snapshots_step(zk_replica_t *replica)
{
    replica->snapshots->forced_bytes = 0;
    produce_chunk(replica);
}

void zk_snapshots_tick(zk_replica_t *replica)
{
    begin_wanted(replica);
    if (!replica->snapshots->moved && replica->snapshots->forced_bytes < replica->options.limits.step_bytes)
        produce_chunk(replica);
    replica->snapshots->moved = false;
}

void zk_snapshots_done(zk_replica_t *replica, int64_t zxid, bool failed)
{
    if (replica->snapshots->aborted > 0) {
        replica->snapshots->aborted--;
        replica->snapshots->has_given_up = false;
        return;
    }
    if (zk_snapshot_transfer_done(replica, failed))
        return;
    replica->snapshots->awaits_done = false;
    if (failed) {
        zk_warn("snapshot of zxid 0x%" PRIx64 " failed", (uint64_t)zxid);
        if (replica->snapshots->walk != NULL)
            zk_walk_end(replica->snapshots->walk);
        replica->snapshots->walk = NULL;
        return;
    }
    replica->stats.snapshots++;
    replica->stats.last_snapshot_zxid = zxid;
    replica->stats.last_snapshot_wall_ms = replica->wall_ms;
}

void zk_snapshots_abort(zk_replica_t *replica)
{
    zk_snapshots_t *snapshots = replica->snapshots;

    if (snapshots->walk != NULL)
        zk_walk_end(snapshots->walk);
    snapshots->walk = NULL;
    if (!snapshots->awaits_done)
        return;
    snapshots->awaits_done = false;
    snapshots->aborted++;
    zk_action_add(replica, ZK_ACTION_SNAPSHOT_ABORT, 0)->zxid = snapshots->zxid;
}

void zk_replica_snapshot_now(zk_replica_t *replica, zk_buffer_t *body,
                             void (*take)(void *baton, zk_buffer_t *body), void *baton,
                             int64_t *zxid, uint64_t *digest)
{
    zk_walk_t *walk = zk_walk_begin(replica->tree);
    bool more = true;

    ZK_ASSERT(walk != NULL);
    zk_session_table_encode(replica->sessions, body);
    while (more) {
        more = zk_walk_step(walk, body, CHUNK_BYTES, CHUNK_ZNODES);
        if (take != NULL)
            take(baton, body);
    }
    *zxid = zk_walk_zxid(walk);
    *digest = zk_walk_digest(walk);
    zk_walk_end(walk);
    if (replica->role == ZK_ROLE_NONE) /* the first one of a directory */
        zk_snapshots_begin_count(replica);
}
