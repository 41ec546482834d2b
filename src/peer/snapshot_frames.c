/* snapshot_frames.c -- compresses the stream that follows SNAP between Paddock servers, and decompresses it.
 *
 * A frame is the negated size of a snappy block, in four bytes, and that block.  A plain stream begins with the number
 * of sessions, and a packet with its type, so a negative number tells a frame from both. */
#include "peer/peer_internal.h"

#include "store/snappy.h"

enum { HEAD_BYTES = 4, BLOCK_BYTES_MAX = 2 * ZK_SNAPPY_BLOCK_BYTES };

void zk_peer_frames_pack(const uint8_t *data, size_t size, zk_buffer_t *out)
{
    for (size_t done = 0; done < size; done += ZK_SNAPPY_BLOCK_BYTES) {
        size_t head = out->length;

        zk_write_int(out, 0);
        zk_snappy_pack(data + done, size - done < ZK_SNAPPY_BLOCK_BYTES ? size - done : ZK_SNAPPY_BLOCK_BYTES, out);
        zk_put_u32(out->data + head, 0u - (uint32_t)(out->length - head - HEAD_BYTES));
    }
}

bool zk_peer_frames_begin(const uint8_t *data)
{
    return (data[0] & 0x80) != 0;
}

bool zk_peer_frames_unpack(const uint8_t *data, size_t size, size_t *used, zk_buffer_t *out)
{
    uint8_t block[ZK_SNAPPY_BLOCK_BYTES];
    uint32_t bytes, length;
    size_t header_bytes;

    *used = 0;
    if (size < HEAD_BYTES)
        return true;
    bytes = 0u - zk_get_u32(data);
    if (bytes == 0 || bytes > BLOCK_BYTES_MAX)
        return false;
    if (size - HEAD_BYTES < bytes)
        return true;
    if (!zk_snappy_length(data + HEAD_BYTES, bytes, &length, &header_bytes) || length > sizeof(block) ||
        !zk_snappy_unpack(data + HEAD_BYTES, bytes, block, length))
        return false;
    zk_buffer_append(out, block, length);
    *used = HEAD_BYTES + bytes;
    return true;
}
