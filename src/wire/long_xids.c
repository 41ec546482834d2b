/* long_xids.c -- translates between ClickHouse's handshakes and 64-bit xids, and the ordinary protocol.
 *
 *   64 bits                32 bits
 *   1 to 2^63 - 2          1 to CYCLE, and round again
 *   2^63 - 1               2^31 - 1: the xid of ClickHouse's closeSession
 *   0, negative            the lower half: pings, logins, events
 *
 * Facts: ClickHouse's ZooKeeperImpl.cpp (sendHandshake, receiveHandshake); its client 26.7.2. */
#include "wire/long_xids.h"

#include <string.h>

#include "base/bytes.h"
#include "base/status.h"
#include "wire/frame.h"
#include "wire/keeper.h"

#define CYCLE (INT64_C(0x7fffffff) - 1)

enum { VERSION_END = 8 }; /* of a ConnectRequest, with its length */

uint32_t zk_long_xids_uncounted(uint64_t head)
{
    if (head >> 32 != ZK_KEEPER_CONNECT_BYTES)
        return 0;
    return (uint32_t)head == ZK_PROTOCOL_TRACING ? 2 : (uint32_t)head == ZK_PROTOCOL_LONG_XIDS ? 1 : 0;
}

bool zk_long_xids_open(zk_opening_t *opening, uint8_t *data, size_t size)
{
    uint32_t version;
    size_t flags;

    *opening = (zk_opening_t){0, false};
    if (size >= ZK_FRAME_PREFIX_BYTES && zk_get_u32(data) != ZK_KEEPER_CONNECT_BYTES)
        return true;
    if (size < VERSION_END)
        return false;
    version = zk_get_u32(data + ZK_FRAME_PREFIX_BYTES);
    flags = zk_long_xids_uncounted(zk_get_u64(data));
    if (flags == 0)
        return true;
    if (size < ZK_FRAME_PREFIX_BYTES + ZK_KEEPER_CONNECT_BYTES + flags)
        return false;
    if (version == ZK_PROTOCOL_LONG_XIDS && data[VERSION_END] != 0)
        version = ZK_PROTOCOL_COMPRESSION;
    zk_put_u32(data + flags, ZK_KEEPER_CONNECT_BYTES);
    zk_put_u32(data + flags + ZK_FRAME_PREFIX_BYTES, version);
    *opening = (zk_opening_t){flags, version == ZK_PROTOCOL_LONG_XIDS};
    return true;
}

static int32_t shortened(int64_t xid)
{
    if (xid == INT64_MAX)
        return INT32_MAX;
    return xid > 0 ? (int32_t)((xid - 1) % CYCLE + 1) : (int32_t)(uint32_t)(uint64_t)xid;
}

static int64_t lengthened(const zk_long_xids_t *xids, int32_t xid)
{
    int64_t ahead = (int64_t)xid - shortened(xids->last);

    if (xid <= 0 || xid == INT32_MAX)
        return xid <= 0 ? xid : INT64_MAX;
    if (ahead > CYCLE / 2)
        ahead -= CYCLE;
    else if (ahead < -CYCLE / 2)
        ahead += CYCLE;
    return (int64_t)((uint64_t)xids->last + (uint64_t)ahead);
}

size_t zk_long_xids_request(zk_long_xids_t *xids, uint8_t *body, size_t size)
{
    bool is_first = !xids->has_asked;
    int64_t xid;

    xids->has_asked = true;
    if (is_first || size < sizeof(xid)) /* what is that short ends the connection */
        return 0;
    xid = (int64_t)zk_get_u64(body);
    if (xid > 0 && xid < INT64_MAX)
        xids->last = xid;
    zk_put_u32(body + ZK_LONG_XID_EXTRA_BYTES, (uint32_t)shortened(xid));
    return ZK_LONG_XID_EXTRA_BYTES;
}

/* The head of a reply is complete: write it to HEAD as the client needs it; returns its size.  The first reply has the
 * protocol version in the place of an xid. */
static size_t translate_head(zk_long_xids_t *xids, uint8_t *head)
{
    uint32_t length = zk_get_u32(xids->head);
    bool is_first = !xids->is_welcomed;

    xids->left = length - (uint32_t)sizeof(int32_t);
    xids->head_bytes = 0;
    xids->is_welcomed = true;
    zk_put_u32(head, length + (is_first ? 0 : ZK_LONG_XID_EXTRA_BYTES));
    if (is_first) {
        zk_put_u32(head + ZK_FRAME_PREFIX_BYTES, ZK_PROTOCOL_LONG_XIDS);
        return sizeof(xids->head);
    }
    zk_put_u64(head + ZK_FRAME_PREFIX_BYTES,
               (uint64_t)lengthened(xids, (int32_t)zk_get_u32(xids->head + ZK_FRAME_PREFIX_BYTES)));
    return sizeof(xids->head) + ZK_LONG_XID_EXTRA_BYTES;
}

void zk_long_xids_replies(zk_long_xids_t *xids, const uint8_t *bytes, size_t size,
                          void (*send)(void *baton, const void *bytes, size_t size), void *baton)
{
    uint8_t head[sizeof(xids->head) + ZK_LONG_XID_EXTRA_BYTES];

    while (size > 0) {
        size_t wanted = xids->left > 0 ? xids->left : sizeof(xids->head) - xids->head_bytes;
        size_t taken = wanted < size ? wanted : size;

        if (xids->left > 0) {
            xids->left -= (uint32_t)taken;
            send(baton, bytes, taken);
        } else {
            memcpy(xids->head + xids->head_bytes, bytes, taken);
            xids->head_bytes = (uint8_t)(xids->head_bytes + taken);
            if (taken == wanted)
                send(baton, head, translate_head(xids, head));
        }
        bytes += taken;
        size -= taken;
    }
}

void zk_long_xids_pass(zk_long_xids_t *xids, uint32_t size)
{
    ZK_ASSERT(size <= xids->left);
    xids->left -= size;
}
