/* expired_znodes.c -- deletes empty containers and expired TTL znodes, a few at a time.
 *
 * A round checks all of them.  It begins when the check interval has passed since the last one and
 * something may be due by then, so that an idle server can sleep however short the interval is.
 * Deletions are paced by the time that has passed, at the rate of container.maxPerMinute, so a
 * large round spreads over many ticks.
 *
 * Facts: upstream ContainerManager.java. */
#include "replica/writes/expired_znodes.h"

#include "replica/replica_internal.h"
#include "replica/writes/prepare.h"
#include "tree/reaper.h"

enum { BATCH_MAX = 256, MINUTE_MS = 60000 };

struct zk_expired_znodes {
    bool running; /* a round is under way */
    zk_reaper_cursor_t cursor;
    int64_t next_ms;      /* monotonic: no round begins before */
    int64_t last_ms;      /* of the last tick */
    int64_t allowance_ms; /* accrued time that still pays for deletions */
    int64_t due_ms; /* wall clock: when the next znode seen in the last round may be deleted */
    int64_t zxid;   /* of the tree when that round began */
};

zk_expired_znodes_t *zk_expired_znodes_create(void)
{
    return zk_calloc(1, sizeof(zk_expired_znodes_t));
}

void zk_expired_znodes_destroy(zk_expired_znodes_t *expired)
{
    zk_free(expired);
}

void zk_expired_znodes_begin_role(zk_replica_t *replica)
{
    zk_expired_znodes_t *expired = replica->expired_znodes;

    expired->running = false;
    expired->zxid = -1;
    expired->last_ms = replica->mono_ms;
    expired->next_ms = replica->mono_ms + replica->options.container_check_ms;
}

typedef struct expired_batch {
    zk_replica_t *replica;
    zk_str_t paths[BATCH_MAX];
    int32_t count;
} expired_batch_t;

/* Skips a znode that a proposal in flight writes or replaces, because the new one has not expired. */
static void note(void *baton, const zk_znode_t *znode)
{
    expired_batch_t *batch = baton;
    zk_buffer_t *text = &batch->replica->text;
    zk_pending_znode_t proposed;
    zk_stat_persisted_t stat;
    size_t size;

    ZK_ASSERT(batch->count < BATCH_MAX);
    zk_buffer_clear(text);
    zk_znode_path(znode, text);
    size = zk_buffer_size(text);
    zk_znode_stat_persisted(znode, &stat);
    if (!zk_pending_look(&batch->replica->pending, zk_str_n((const char *)zk_buffer_bytes(text), size), &proposed) ||
        proposed.stat.mzxid != stat.mzxid)
        return;
    batch->paths[batch->count++] =
        zk_str_n(zk_arena_copy(batch->replica->arena, zk_buffer_bytes(text), size), size);
}

/* The time between two deletions at the configured rate; 0: no limit. */
static int64_t price_ms(const zk_replica_t *replica)
{
    int64_t per_minute = replica->options.container_max_per_minute;

    return per_minute <= 0 ? 0 : (MINUTE_MS + per_minute - 1) / per_minute;
}

/* Add the time that has passed to the allowance for deletions; while there are none to make, it
 * holds one at most. */
static void earn(zk_replica_t *replica)
{
    zk_expired_znodes_t *expired = replica->expired_znodes;
    int64_t elapsed_ms = replica->mono_ms - expired->last_ms;
    int64_t price = price_ms(replica);

    expired->last_ms = replica->mono_ms;
    expired->allowance_ms += elapsed_ms > MINUTE_MS ? MINUTE_MS : elapsed_ms;
    if (!expired->running && expired->allowance_ms > price)
        expired->allowance_ms = price;
}

/* How many deletions may be made now. */
static int32_t affordable(const zk_replica_t *replica)
{
    const zk_expired_znodes_t *expired = replica->expired_znodes;
    int64_t per_minute = replica->options.container_max_per_minute;
    int64_t count;

    if (per_minute <= 0)
        return BATCH_MAX;
    count = expired->allowance_ms * per_minute / MINUTE_MS;
    return count > BATCH_MAX ? BATCH_MAX : (int32_t)count;
}

/* Has the tree changed since the last round began?  If so, it is not known what is due. */
static bool has_changed(const zk_replica_t *replica)
{
    return replica->expired_znodes->zxid != zk_replica_last_zxid(replica);
}

/* How long until a round may find something; INT64_MAX: not before the tree changes. */
static int64_t round_wait_ms(const zk_replica_t *replica, int64_t wall_ms, int64_t mono_ms)
{
    const zk_expired_znodes_t *expired = replica->expired_znodes;
    int64_t wait_ms = expired->next_ms - mono_ms;

    if (replica->options.container_check_ms <= 0 || !zk_reaper_has_work(replica->tree))
        return INT64_MAX;
    if (!has_changed(replica) && expired->due_ms == INT64_MAX)
        return INT64_MAX;
    if (!has_changed(replica) && expired->due_ms > wall_ms && expired->due_ms - wall_ms > wait_ms)
        wait_ms = expired->due_ms - wall_ms;
    return wait_ms > 0 ? wait_ms : 0;
}

int64_t zk_expired_znodes_wait_ms(const zk_replica_t *replica, int64_t wall_ms, int64_t mono_ms)
{
    const zk_expired_znodes_t *expired = replica->expired_znodes;
    int64_t wait_ms;

    if (replica->role != ZK_ROLE_LEADER || replica->shutting_down)
        return INT64_MAX;
    if (!expired->running)
        return round_wait_ms(replica, wall_ms, mono_ms);
    wait_ms = expired->last_ms + price_ms(replica) - expired->allowance_ms - mono_ms;
    return wait_ms > 0 ? wait_ms : 0;
}

static void begin_round(zk_replica_t *replica)
{
    zk_expired_znodes_t *expired = replica->expired_znodes;

    expired->next_ms = replica->mono_ms + replica->options.container_check_ms;
    expired->running = true;
    expired->cursor.entry = 0;
    expired->due_ms = INT64_MAX;
    expired->zxid = zk_replica_last_zxid(replica);
}

void zk_expired_znodes_tick(zk_replica_t *replica)
{
    zk_expired_znodes_t *expired = replica->expired_znodes;
    zk_reaper_limits_t limits = {replica->options.container_never_used_ms};
    expired_batch_t batch;
    int32_t max;
    int32_t i;

    earn(replica);
    if (!expired->running) {
        if (round_wait_ms(replica, replica->wall_ms, replica->mono_ms) > 0)
            return;
        begin_round(replica);
    }
    max = affordable(replica);
    if (max == 0)
        return;
    batch.replica = replica;
    batch.count = 0;
    zk_reaper_candidates(replica->tree, &limits, replica->wall_ms, &expired->cursor,
                         &expired->due_ms, max, note, &batch);
    if (replica->options.container_max_per_minute > 0)
        expired->allowance_ms -=
            (int64_t)batch.count * MINUTE_MS / replica->options.container_max_per_minute;
    for (i = 0; i < batch.count; i++)
        zk_prepare_delete_container(replica, batch.paths[i]);
    expired->running = expired->cursor.entry != 0;
}
