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
#include "replica/requests/keeper.h"

#include <inttypes.h>

#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/replication/zab_events.h"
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

static bool supports(uint32_t features)
{
    return (features & ZK_ZAB_FEATURE_KEEPER) == ZK_ZAB_FEATURE_KEEPER;
}

static bool lists(const keeper_census_t *voters, int64_t sid)
{
    for (int32_t i = 0; i < voters->count; i++)
        if (voters->able[i] == sid)
            return true;
    return false;
}

/* ---- the census ---- */

/* Release 0.7.0 expects the census twice, separated by NOBODY. */
static void send_census(zk_replica_t *replica, uint64_t link)
{
    const keeper_census_t *census = &replica->keeper->census;
    zk_buffer_t data = ZK_BUFFER_INIT;

    for (int copy = 0; copy < 2; copy++) {
        if (copy > 0)
            zk_write_long(&data, NOBODY);
        zk_write_long(&data, census->unable);
        for (int32_t i = 0; i < census->count; i++)
            zk_write_long(&data, census->able[i]);
    }
    zk_zab_events_send(replica, link, ZK_PACKET_KEEPER, -1, zk_buffer_str(&data), NULL);
    zk_buffer_free(&data);
}

/* Send the census on the link ONLY; 0: to all learners. */
static void tell_learners(zk_replica_t *replica, uint64_t only)
{
    size_t index = 0;
    uint32_t features;
    uint64_t link;
    int64_t sid;

    while (zk_zab_next_learner(replica->zab, &index, &sid, &link, &features))
        if (supports(features) && (only == 0 || link == only))
            send_census(replica, link);
}

/* Log what CENSUS announces, unless the previous census has said the same. */
static void log_census(const zk_replica_t *replica, const keeper_census_t *census)
{
    const zk_keeper_t *keeper = replica->keeper;
    int64_t master = zk_zab_master(replica->zab), unable = census->unable;
    bool is_unclear = census->count == 0 && master >= 0 && master != unable; /* of a follower's offer */
    const char *other = is_unclear ? ", or the follower in between," : "";

    if (keeper->has_census && keeper->census.unable == unable)
        return;
    if (unable == NOBODY)
        zk_info("All voters have keeper.extensions: ClickHouse Keeper's feature flags are announced");
    else
        zk_warn("ClickHouse Keeper's feature flags are not announced: server %" PRId64
                "%s is not known to run Paddock with keeper.extensions=true",
                unable, other);
}

static bool is_same(const keeper_census_t *a, const keeper_census_t *b)
{
    return a->unable == b->unable && a->count == b->count && memcmp(a->able, b->able, sizeof(a->able)) == 0;
}

/* Go by CENSUS, and pass it on if it is news. */
static void adopt(zk_replica_t *replica, const keeper_census_t *census)
{
    zk_keeper_t *keeper = replica->keeper;

    if (keeper->has_census && is_same(census, &keeper->census))
        return;
    log_census(replica, census);
    keeper->census = *census;
    keeper->has_census = true;
    tell_learners(replica, 0);
}

static bool is_able(const zk_replica_t *replica, int64_t sid)
{
    uint32_t features;
    uint64_t link;

    if (zk_zab_find_learner(replica->zab, sid, &link, &features))
        return supports(features);
    return sid == replica->options.zab.self || lists(&replica->keeper->census, sid);
}

static void count_list(const zk_replica_t *replica, const zk_server_list_t *list, keeper_census_t *voters)
{
    for (int32_t i = 0; list != NULL && i < list->count; i++) {
        int64_t sid = list->members[i].sid;

        if (list->members[i].is_observer || lists(voters, sid))
            continue;
        if (is_able(replica, sid) && voters->count < ZK_VOTERS_MAX)
            voters->able[voters->count++] = sid;
        else
            voters->unable = sid;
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
    if (supports(zk_zab_leader_features(replica->zab)))
        zk_zab_events_send(replica, 0, ZK_PACKET_KEEPER, -1, ZK_STR_NULL, NULL);
    else
        adopt(replica, &census);
}

/* Read the first copy of the census. */
static void read_voters(keeper_census_t *voters, zk_reader_t *reader)
{
    int64_t sid;

    voters->unable = zk_read_long(reader);
    while (zk_reader_left(reader) >= SID_BYTES && (sid = zk_read_long(reader)) != NOBODY)
        if (voters->count < ZK_VOTERS_MAX)
            voters->able[voters->count++] = sid;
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
            tell_learners(replica, link);
        return;
    }
    if (zk_reader_left(&reader) < SID_BYTES)
        return;
    read_voters(&census, &reader);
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

/* The flags that a new session reads; null: none. */
static zk_str_t announced_flags(const zk_replica_t *replica)
{
    enum {
        BASIC = ZK_KEEPER_FILTERED_LIST | ZK_KEEPER_MULTI_READ | ZK_KEEPER_CHECK_NOT_EXISTS |
                ZK_KEEPER_CREATE_IF_NOT_EXISTS | ZK_KEEPER_REMOVE_RECURSIVE,
        FIRST = BASIC | ZK_KEEPER_CHECK_STAT | ZK_KEEPER_PERSISTENT_WATCHES,
        SECOND = ZK_KEEPER_CREATE_WITH_STATS | ZK_KEEPER_LIST_WITH_STAT_AND_DATA | ZK_KEEPER_CREATE_CONTAINER
    };
    /* ClickHouse may look at one byte more than its flags need. */
    static const uint8_t without_ttl[] = {FIRST, SECOND, 0}, all[] = {FIRST, SECOND | ZK_KEEPER_CREATE_TTL, 0};

    if (replica->options.in_ensemble && (!replica->keeper->has_census || replica->keeper->census.unable != NOBODY))
        return ZK_STR_NULL;
    return zk_str_n((const char *)(replica->options.extended_types_enabled ? all : without_ttl), sizeof(all));
}

bool zk_keeper_serves(zk_replica_t *replica, zk_str_t path, zk_str_t *data)
{
    *data = ZK_STR_NULL;
    if (!zk_str_equal_c(path, ZK_KEEPER_FLAGS_PATH))
        return zk_str_equal_c(path, ZK_KEEPER_VERSION_PATH);
    *data = announced_flags(replica);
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

static uint32_t features_for(int32_t type)
{
    return zk_opcode(type)->is_keeper ? ZK_ZAB_FEATURE_KEEPER : 0;
}

/* The features that a link needs to carry WRITE. */
static uint32_t needed_features(const zk_write_request_t *write)
{
    uint32_t features = features_for(write->type);

    for (int32_t i = 0; write->type == ZK_OP_MULTI && i < write->list.count; i++)
        features |= features_for(write->list.ops[i].type);
    return features;
}

bool zk_keeper_admit(zk_replica_t *replica, zk_replica_client_t *client, const zk_write_request_t *write)
{
    if ((needed_features(write) & ~zk_zab_leader_features(replica->zab)) == 0)
        return true;
    zk_log_message_unable_leader(replica, client);
    zk_replica_client_finish(replica, client);
    return false;
}

bool zk_keeper_suits_learner(zk_replica_t *replica, int64_t sid, const zk_write_request_t *write)
{
    uint32_t needed = needed_features(write), features;
    uint64_t link;

    return needed == 0 || (zk_zab_find_learner(replica->zab, sid, &link, &features) && (needed & ~features) == 0);
}
