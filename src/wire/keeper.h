/* keeper.h -- defines the numbers with which ClickHouse Keeper extends the client protocol; its opcodes are in
 * opcodes.def.
 *
 * Facts: ClickHouse's ZooKeeperConstants.h, KeeperFeatureFlags.h, ZooKeeperCommon.cpp and ZooKeeperImpl.cpp; its
 * clients 26.7.2 and 26.11.1. */
#ifndef ZK_WIRE_KEEPER_H
#define ZK_WIRE_KEEPER_H

#include "base/bytes.h"
#include "wire/opcode.h"

#define ZK_KEEPER_ROOT "/keeper"
#define ZK_KEEPER_FLAGS_PATH "/keeper/feature_flags"
#define ZK_KEEPER_VERSION_PATH "/keeper/api_version"

/* The first byte of the flags. */
enum {
    ZK_KEEPER_FILTERED_LIST = 0x80,
    ZK_KEEPER_MULTI_READ = 0x40,
    ZK_KEEPER_CHECK_NOT_EXISTS = 0x20,
    ZK_KEEPER_CREATE_IF_NOT_EXISTS = 0x10,
    ZK_KEEPER_REMOVE_RECURSIVE = 0x08,
    ZK_KEEPER_CHECK_STAT = 0x02,
    ZK_KEEPER_PERSISTENT_WATCHES = 0x01
};

/* The second byte. */
enum {
    ZK_KEEPER_CREATE_WITH_STATS = 0x80,
    ZK_KEEPER_LIST_WITH_STAT_AND_DATA = 0x20,
    ZK_KEEPER_CREATE_TTL = 0x08,
    ZK_KEEPER_CREATE_CONTAINER = 0x04
};

/* The children that a filtered list has. */
enum { ZK_FILTER_ALL = 0, ZK_FILTER_PERSISTENT = 1, ZK_FILTER_EPHEMERAL = 2 };

/* The length that ClickHouse gives its ConnectRequest, and the protocol versions in it. */
enum {
    ZK_KEEPER_CONNECT_BYTES = 45,
    ZK_PROTOCOL_COMPRESSION = 10,
    ZK_PROTOCOL_LONG_XIDS = 11,
    ZK_PROTOCOL_TRACING = 12
};

/* What a request for a child list asks for.  All zeros: the names of all children. */
typedef struct zk_list_options {
    uint8_t filter;            /* ZK_FILTER_*, or any other number */
    bool with_stat, with_data; /* the details of each child */
} zk_list_options_t;

/* Read the options that follow the path and the watch flag in a request of TYPE, which may have none. */
static inline zk_list_options_t zk_keeper_read_list_options(int32_t type, zk_reader_t *reader)
{
    zk_list_options_t options = {ZK_FILTER_ALL, false, false};

    if (type == ZK_OP_FILTERED_LIST || type == ZK_OP_DETAILED_LIST) {
        const uint8_t *filter = zk_read_raw(reader, 1);

        options.filter = filter != NULL ? *filter : ZK_FILTER_ALL;
    }
    if (type == ZK_OP_DETAILED_LIST) {
        options.with_stat = zk_read_bool(reader);
        options.with_data = zk_read_bool(reader);
    }
    return options;
}

static inline bool zk_list_has_details(zk_list_options_t options)
{
    return options.with_stat || options.with_data;
}

#endif
