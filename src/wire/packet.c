/* packet.c -- finds the packets of the broadcast that a learner can handle in one step. */
#include "wire/packet.h"

#include "base/bytes.h"

enum { LENGTH_AT = 12, EMPTY_BYTES = 20, RUN_PACKETS_MAX = 64, RUN_BYTES_MAX = 64 * 1024 };

bool zk_packet_is_broadcast(int32_t type)
{
    return type == ZK_PACKET_PROPOSAL || type == ZK_PACKET_COMMIT || type == ZK_PACKET_INFORM;
}

zk_packet_run_t zk_packet_find_run(const uint8_t *data, size_t size, int64_t record_bytes_max)
{
    size_t left = size < RUN_BYTES_MAX ? size : RUN_BYTES_MAX;
    zk_packet_run_t run = {0, 0};

    while (run.count < RUN_PACKETS_MAX && left >= EMPTY_BYTES) {
        const uint8_t *packet = data + run.bytes;
        int32_t length = (int32_t)zk_get_u32(packet + LENGTH_AT);
        size_t bytes = EMPTY_BYTES + (size_t)(length > 0 ? length : 0);

        if (!zk_packet_is_broadcast((int32_t)zk_get_u32(packet)) || length < -1 || length > record_bytes_max ||
            bytes > left || (int32_t)zk_get_u32(packet + bytes - sizeof(int32_t)) != -1) /* it has identities */
            break;
        run.count++;
        run.bytes += bytes;
        left -= bytes;
    }
    return run;
}
