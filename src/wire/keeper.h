/* keeper.h -- defines the numbers with which ClickHouse Keeper extends the client protocol; its opcodes are in
 * opcodes.def.
 *
 * Facts: ClickHouse's ZooKeeperConstants.h, KeeperFeatureFlags.h and ZooKeeperImpl.cpp; its client 26.7.2. */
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
    ZK_KEEPER_REMOVE_RECURSIVE = 0x08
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

/* Read the filter of a filtered list. */
static inline uint8_t zk_keeper_read_filter(zk_reader_t *reader)
{
    const uint8_t *filter = zk_read_raw(reader, 1);

    return filter != NULL ? *filter : ZK_FILTER_ALL;
}

#endif
