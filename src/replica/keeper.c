/* keeper.c -- decides whether the operations of ClickHouse Keeper are announced to clients, and may be used.
 *
 * ClickHouse reads the flags once in a session.  Its writes need the leader, and any voter may lead next, so the flags
 * are served only while all voters, of a proposed list too, are *able*: they offer ZK_ZAB_FEATURE_KEEPER.  The leader
 * sees that on their links, and tells its learners, which ask when they begin to serve.
 *
 * A voter that is away counts as what it was last: else the flags would vanish just when ClickHouse loses a server and
 * opens a new session.  So learners also get the list of able voters, and go on with it when they lead.  It is not
 * stored: a voter that nobody has seen since the start is not able.
 *
 * A voter may return as another program and be elected at once.  So a learner never forwards such a write to a leader
 * without the feature.  It closes the connection, and ClickHouse reads the flags again in its next session.
 *
 * Facts: ClickHouse's ZooKeeperImpl.cpp (initFeatureFlags); docs/developing/quorum-protocol.md. */
#include "replica/keeper.h"

#include <inttypes.h>

#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/zab_events.h"
#include "tree/path.h"
#include "wire/packet.h"

enum { COUNT_INTERVAL_MS = 100, COPY_INTERVAL_MS = 1000, SID_BYTES = 8 };

#define NOBODY INT64_C(-1)

/* What the leader tells its learners. */
typedef struct keeper_census {
    int64_t unable; /* a voter; NOBODY: the flags are announced */
    int32_t count;
    int64_t able[ZK_VOTERS_MAX];
} keeper_census_t;

struct zk_keeper {
    keeper_census_t census;
    bool has_census;
    bool has_copy; /* the tree has flags of its own, and that is logged */
    int64_t count_due_ms, copy_due_ms;
};

zk_keeper_t *zk_keeper_create(void)
{
    return zk_calloc(1, sizeof(zk_keeper_t));
}

void zk_keeper_destroy(zk_keeper_t *keeper)
{
    zk_free(keeper);
}

static bool has_feature(uint32_t features)
{
    return (features & ZK_ZAB_FEATURE_KEEPER) != 0;
}

static bool lists(const keeper_census_t *census, int64_t sid)
{
    for (int32_t i = 0; i < census->count; i++)
        if (census->able[i] == sid)
            return true;
    return false;
}

/* ---- the census ---- */

static void send_census(zk_replica_t *replica, uint64_t link)
{
    const keeper_census_t *census = &replica->keeper->census;
    char data[SID_BYTES * (ZK_VOTERS_MAX + 1)];
    size_t size = SID_BYTES;

    zk_put_u64(data, (uint64_t)census->unable);
    for (int32_t i = 0; i < census->count; i++, size += SID_BYTES)
        zk_put_u64(data + size, (uint64_t)census->able[i]);
    zk_zab_events_send(replica, link, ZK_PACKET_KEEPER, -1, zk_str_n(data, size), NULL);
}

static void log_census(const zk_replica_t *replica, const keeper_census_t *census)
{
    int64_t master = zk_zab_master(replica->zab);
    bool is_unclear = census->count == 0 && master >= 0 && master != census->unable; /* of a follower's offer */

    if (census->unable == NOBODY)
        zk_info("All voters have keeper.extensions: ClickHouse Keeper's feature flags are announced");
    else
        zk_warn("ClickHouse Keeper's feature flags are not announced: server %" PRId64
                "%s is not known to run Paddock with keeper.extensions=true",
                census->unable, is_unclear ? ", or the follower in between," : "");
}

/* Go by CENSUS, and pass it on if it is news. */
static void adopt(zk_replica_t *replica, const keeper_census_t *census)
{
    zk_keeper_t *keeper = replica->keeper;
    size_t index = 0;
    uint32_t features;
    uint64_t link;
    int64_t sid;

    if (!keeper->has_census || census->unable != keeper->census.unable)
        log_census(replica, census);
    else if (census->count == keeper->census.count &&
             memcmp(census->able, keeper->census.able, sizeof(census->able)) == 0)
        return;
    keeper->census = *census;
    keeper->has_census = true;
    while (zk_zab_next_learner(replica->zab, &index, &sid, &link, &features))
        if (has_feature(features))
            send_census(replica, link);
}

static bool is_able(const zk_replica_t *replica, int64_t sid)
{
    uint32_t features;
    uint64_t link;

    if (zk_zab_find_learner(replica->zab, sid, &link, &features))
        return has_feature(features);
    return sid == replica->options.zab.self || lists(&replica->keeper->census, sid);
}

static void count_list(const zk_replica_t *replica, const zk_server_list_t *list, keeper_census_t *census)
{
    for (int32_t i = 0; list != NULL && i < list->count; i++) {
        int64_t sid = list->members[i].sid;

        if (list->members[i].is_observer || lists(census, sid))
            continue;
        if (is_able(replica, sid) && census->count < ZK_VOTERS_MAX)
            census->able[census->count++] = sid;
        else
            census->unable = sid;
    }
}

static void count_voters(zk_replica_t *replica)
{
    keeper_census_t census = {.unable = NOBODY};

    if (replica->role != ZK_ROLE_LEADER || !replica->options.in_ensemble || !replica->options.has_keeper_extensions)
        return;
    count_list(replica, zk_zab_servers(replica->zab), &census);
    count_list(replica, zk_zab_next_servers(replica->zab), &census);
    adopt(replica, &census);
}

void zk_keeper_begin_role(zk_replica_t *replica)
{
    keeper_census_t census = {.unable = zk_zab_leader(replica->zab)};

    count_voters(replica);
    if (replica->role != ZK_ROLE_LEARNER || !replica->options.has_keeper_extensions)
        return;
    if (has_feature(zk_zab_leader_features(replica->zab)))
        zk_zab_events_send(replica, 0, ZK_PACKET_KEEPER, -1, ZK_STR_NULL, NULL);
    else
        adopt(replica, &census);
}

void zk_keeper_packet(zk_replica_t *replica, uint64_t link, zk_str_t data)
{
    keeper_census_t census = {.count = 0};
    zk_reader_t reader = zk_reader(data.data, zk_str_size(data));

    if (!replica->options.has_keeper_extensions)
        return;
    if (link != 0) {
        count_voters(replica);
        if (replica->keeper->has_census)
            send_census(replica, link);
        return;
    }
    census.unable = zk_read_long(&reader);
    while (zk_reader_left(&reader) >= SID_BYTES && census.count < ZK_VOTERS_MAX)
        census.able[census.count++] = zk_read_long(&reader);
    if (!reader.failed)
        adopt(replica, &census);
}

/* ---- /keeper ---- */

static void look_for_copy(zk_replica_t *replica)
{
    bool has_copy = zk_tree_find(replica->tree, zk_str(ZK_KEEPER_FLAGS_PATH)) != NULL ||
                    zk_tree_find(replica->tree, zk_str(ZK_KEEPER_VERSION_PATH)) != NULL;

    if (has_copy && !replica->keeper->has_copy)
        zk_warn("The tree has " ZK_KEEPER_FLAGS_PATH " or " ZK_KEEPER_VERSION_PATH ", as if copied from ClickHouse "
                "Keeper. At a server without keeper.extensions ClickHouse believes them, and fails: "
                "delete " ZK_KEEPER_ROOT);
    replica->keeper->has_copy = has_copy;
}

void zk_keeper_tick(zk_replica_t *replica)
{
    zk_keeper_t *keeper = replica->keeper;

    if (replica->mono_ms < keeper->count_due_ms || replica->role == ZK_ROLE_NONE)
        return;
    keeper->count_due_ms = replica->mono_ms + COUNT_INTERVAL_MS;
    count_voters(replica);
    if (replica->mono_ms < keeper->copy_due_ms)
        return;
    keeper->copy_due_ms = replica->mono_ms + COPY_INTERVAL_MS;
    look_for_copy(replica);
}

bool zk_keeper_serves(zk_replica_t *replica, zk_str_t path, zk_str_t *data)
{
    /* ClickHouse may look at one byte more than its flags need. */
    static const uint8_t flags[] = {ZK_KEEPER_FILTERED_LIST | ZK_KEEPER_MULTI_READ | ZK_KEEPER_CHECK_NOT_EXISTS |
                                        ZK_KEEPER_CREATE_IF_NOT_EXISTS | ZK_KEEPER_REMOVE_RECURSIVE,
                                    0};
    const zk_keeper_t *keeper = replica->keeper;

    *data = ZK_STR_NULL;
    if (!zk_str_equal_c(path, ZK_KEEPER_FLAGS_PATH))
        return zk_str_equal_c(path, ZK_KEEPER_VERSION_PATH);
    if (!replica->options.in_ensemble || (keeper->has_census && keeper->census.unable == NOBODY))
        *data = zk_str_n((const char *)flags, sizeof(flags));
    return true;
}

bool zk_keeper_reserves(const zk_replica_t *replica, zk_str_t path)
{
    return replica->options.has_keeper_extensions && zk_path_is_within(path, zk_str(ZK_KEEPER_ROOT));
}

/* ---- writes ---- */

zk_multi_kind_t zk_keeper_multi_kind(const zk_replica_t *replica, zk_multi_kind_t kind)
{
    if (!replica->options.has_keeper_extensions)
        return kind;
    return kind == ZK_MULTI_READ ? ZK_MULTI_KEEPER_READ : ZK_MULTI_KEEPER_WRITE;
}

/* Is this write one of Keeper's, or a multi with one? */
static bool is_extended(const zk_write_request_t *write)
{
    for (int32_t i = 0; write->type == ZK_OP_MULTI && i < write->list.count; i++)
        if (zk_opcode(write->list.ops[i].type)->is_keeper)
            return true;
    return zk_opcode(write->type)->is_keeper;
}

bool zk_keeper_admit(zk_replica_t *replica, zk_replica_client_t *client, const zk_write_request_t *write)
{
    if (has_feature(zk_zab_leader_features(replica->zab)) || !is_extended(write))
        return true;
    zk_log_message_unable_leader(replica, client);
    zk_replica_client_finish(replica, client);
    return false;
}

bool zk_keeper_suits_learner(zk_replica_t *replica, int64_t sid, const zk_write_request_t *write)
{
    uint32_t features;
    uint64_t link;

    return !is_extended(write) || (zk_zab_find_learner(replica->zab, sid, &link, &features) && has_feature(features));
}
