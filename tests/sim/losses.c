/* losses.c -- decides which servers may lose data without breaking what the protocol promises.
 *
 * The protocol tolerates a lost disk as long as its data is still on enough other disks; the
 * ensemble may have to wait for those.  While the server list changes, that must be true for every
 * list that a server may go by: the last committed one, and those in the servers' files. */
#include "sim/sim.h"

#include "membership/quorum.h"

enum { LISTS_MAX = 2 * SIM_SERVERS_MAX + 2 };

typedef struct lists {
    const zk_server_list_t *items[LISTS_MAX];
    int count;
} lists_t;

static void add_list(lists_t *lists, const zk_server_list_t *list)
{
    int i;

    for (i = 0; i < lists->count; i++)
        if (list == NULL || zk_quorum_is_same(lists->items[i], list))
            return;
    lists->items[lists->count++] = list;
}

static void find_lists(const sim_t *sim, lists_t *lists)
{
    int i;

    lists->count = 0;
    add_list(lists, sim->servers_list);
    for (i = 0; i < sim->servers_count; i++) {
        const sim_server_t *server = &sim->servers[i];

        add_list(lists, server->servers != NULL ? server->servers : sim->configured);
        add_list(lists, server->next_servers);
    }
}

static const sim_disk_t *disk_of(const sim_t *sim, const zk_server_list_t *list, int place)
{
    return &sim->servers[list->voters[place]->sid - 1].disk;
}

/* How many voters of LIST may be without their data.  With weights none: each quorum needs the
 * voters with high weights. */
static int losses_max(const zk_server_list_t *list)
{
    return list->is_hierarchical ? 0 : (list->voters_count - 1) / 2;
}

/* The last zxid that others may depend on DISK having, or having had.  Records that were written and
 * not synced count: the next start finds them, and damaged files prove that they were there. */
static int64_t reach_of(const sim_disk_t *disk)
{
    int64_t zxid = sim_disk_durable(disk);

    if (disk->count > 0 && disk->records[disk->count - 1].zxid > zxid)
        zxid = disk->records[disk->count - 1].zxid;
    if (disk->promised_zxid > zxid)
        zxid = disk->promised_zxid;
    return !sim_disk_is_sound(disk) && disk->lost_zxid > zxid ? disk->lost_zxid : zxid;
}

/* The current epoch of DISK, or the one that is being written: a crash may let that through. */
static int64_t epoch_reach_of(const sim_disk_t *disk)
{
    const sim_lane_t *lane = &disk->lanes[SIM_LANE_EPOCHS];
    int64_t epoch = disk->current_epoch;

    for (int i = 0; i < lane->count; i++) {
        const sim_disk_op_t *op = &lane->ops[(lane->first + i) % SIM_DISK_OPS_MAX];

        if (op->kind == SIM_DISK_SAVE_EPOCH && op->is_current && op->epoch > epoch)
            epoch = op->epoch;
    }
    return epoch;
}

/* Does an undamaged voter other than that of DISK have all data that any voter has or had? */
static bool is_covered(const sim_t *sim, const zk_server_list_t *list, const sim_disk_t *lost)
{
    int64_t wanted = 0, best = -1, epoch = 0;
    int i;

    for (i = 0; i < list->voters_count; i++) {
        const sim_disk_t *disk = disk_of(sim, list, i);

        if (reach_of(disk) > wanted)
            wanted = reach_of(disk);
        if (epoch_reach_of(disk) > epoch)
            epoch = epoch_reach_of(disk);
    }
    for (i = 0; i < list->voters_count; i++) {
        const sim_disk_t *disk = disk_of(sim, list, i);

        if (disk != lost && sim_disk_is_sound(disk) && disk->current_epoch == epoch &&
            sim_disk_durable(disk) > best)
            best = sim_disk_durable(disk);
    }
    return best >= wanted && wanted > 0;
}

/* Does DISK look as if it never had a state?  Without an epoch, a state that a leader has sent does not
 * count yet. */
static bool is_new(const sim_disk_t *disk)
{
    return disk->emptied || disk->current_epoch == 0;
}

/* Have as many voters of LIST lost their data as the others can tolerate? */
static bool is_at_limit(const sim_t *sim, const zk_server_list_t *list)
{
    int lost = 0, i;

    for (i = 0; i < list->voters_count; i++)
        lost += !sim_disk_is_sound(disk_of(sim, list, i)) || is_new(disk_of(sim, list, i));
    return lost >= losses_max(list);
}

/* Count the new voters: a quorum of them forms a new ensemble, whatever the others have. */
static int count_new(const sim_t *sim, const zk_server_list_t *list)
{
    int count = 0, i;

    for (i = 0; i < list->voters_count; i++)
        count += is_new(disk_of(sim, list, i));
    return count;
}

/* Do so many other voters of LIST have the data of DISK that they are a quorum?  A leader that has its ack may count
 * that later, when the data has gone. */
static bool is_held_by_others(const sim_t *sim, const zk_server_list_t *list, const sim_disk_t *old)
{
    int64_t zxid = reach_of(old);
    int count = 0, i;

    for (i = 0; i < list->voters_count; i++) {
        const sim_disk_t *disk = disk_of(sim, list, i);

        count += disk != old && sim_disk_is_sound(disk) && sim_disk_holds(disk, zxid) &&
                 disk->current_epoch >= old->current_epoch;
    }
    return count > list->voters_count / 2;
}

/* ---- may a server lose its data? ---- */

/* Do servers go by different lists? */
static bool is_changing(const sim_t *sim)
{
    lists_t lists;

    find_lists(sim, &lists);
    return lists.count > 1;
}

/* Beyond the limit another voter must have everything, and all voters must take part before clients
 * are served.  That is promised for a list that does not change: in the middle of a change, servers
 * without data may not find the leader that needs them. */
static bool may_lose(const sim_t *sim, const zk_server_list_t *list, const sim_disk_t *disk)
{
    return !is_at_limit(sim, list) ||
           (losses_max(list) > 0 && !is_changing(sim) && is_covered(sim, list, disk));
}

static bool may_empty(const sim_t *sim, const zk_server_list_t *list, const sim_disk_t *disk)
{
    return count_new(sim, list) < losses_max(list) && may_lose(sim, list, disk);
}

static bool may_go_back(const sim_t *sim, const zk_server_list_t *list, const sim_disk_t *disk)
{
    return losses_max(list) > 0 && is_held_by_others(sim, list, disk);
}

typedef bool may_t(const sim_t *sim, const zk_server_list_t *list, const sim_disk_t *disk);

/* Is MAY true by every list in which SERVER has a vote? */
static bool by_every_list(const sim_t *sim, const sim_server_t *server, may_t *may)
{
    lists_t lists;
    int i;

    find_lists(sim, &lists);
    for (i = 0; i < lists.count; i++)
        if (zk_quorum_place(lists.items[i], server->sid) >= 0 &&
            !may(sim, lists.items[i], &server->disk))
            return false;
    return true;
}

bool sim_has_vote(const sim_t *sim, const sim_server_t *server)
{
    lists_t lists;
    int i;

    find_lists(sim, &lists);
    for (i = 0; i < lists.count; i++)
        if (zk_quorum_place(lists.items[i], server->sid) >= 0)
            return true;
    return false;
}

bool sim_may_lose_disk(const sim_t *sim, const sim_server_t *server)
{
    return sim->config.in_ensemble && by_every_list(sim, server, may_lose);
}

bool sim_may_empty_disk(const sim_t *sim, const sim_server_t *server)
{
    return by_every_list(sim, server, may_empty);
}

bool sim_may_set_disk_back(const sim_t *sim, const sim_server_t *server)
{
    return by_every_list(sim, server, may_go_back);
}

static bool is_below_limit(const sim_t *sim, const zk_server_list_t *list, const sim_disk_t *disk)
{
    (void)disk;
    return !is_at_limit(sim, list);
}

bool sim_is_last_loss(const sim_t *sim, const sim_server_t *server)
{
    return !by_every_list(sim, server, is_below_limit);
}
