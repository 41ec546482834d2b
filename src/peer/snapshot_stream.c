/* snapshot_stream.c -- finds the end of the stream that follows SNAP.
 *
 * The stream has no length: it is the body of a snapshot, whose end mark is found only by decoding
 * it, and then a signature.  The part with the end mark is held back until the signature has come,
 * so that a broken stream is never used as a whole one.
 *
 * Facts: LearnerHandler.java, Learner.java (syncWithLeader); docs/developing/quorum-protocol.md. */
#include "peer/peer_internal.h"

#include <string.h>

static const uint8_t signature[] = {0, 0, 0, 10, 'B', 'e', 'n', 'W', 'a', 's', 'H', 'e', 'r', 'e'};

static const zk_store_sink_t nobody = {.baton = NULL};

void zk_peer_snapshot_begin(zk_peer_snapshot_t *snapshot, int64_t record_bytes_max)
{
    zk_peer_snapshot_end(snapshot);
    zk_snapshot_body_init(&snapshot->body, &nobody, record_bytes_max);
    snapshot->begun = true;
    snapshot->has_input = snapshot->is_packed = false;
    snapshot->unpacked = ZK_BUFFER_INIT;
    snapshot->held = 0;
}

void zk_peer_snapshot_end(zk_peer_snapshot_t *snapshot)
{
    if (snapshot->begun) {
        zk_snapshot_body_free(&snapshot->body);
        zk_buffer_free(&snapshot->unpacked);
    }
    snapshot->begun = false;
}

zk_peer_snapshot_scan_t zk_peer_snapshot_feed(zk_peer_snapshot_t *snapshot, const uint8_t *data,
                                              size_t size, size_t *part, size_t *used,
                                              zk_note_t *note)
{
    size_t taken = 0;

    ZK_ASSERT(snapshot->begun && size >= snapshot->held);
    *part = *used = 0;
    if (snapshot->body.part != ZK_SNAPSHOT_DONE) {
        if (zk_snapshot_body_feed(&snapshot->body, data, size, &taken, note) != APR_SUCCESS)
            return ZK_PEER_SNAPSHOT_REFUSED;
        if (snapshot->body.part != ZK_SNAPSHOT_DONE) {
            *part = *used = taken;
            return ZK_PEER_SNAPSHOT_MORE;
        }
        snapshot->held = taken;
    }
    if (size - snapshot->held < sizeof(signature))
        return ZK_PEER_SNAPSHOT_MORE;
    if (memcmp(data + snapshot->held, signature, sizeof(signature)) != 0) {
        zk_note(note, ZK_E_MALFORMED, "the signature behind the snapshot is missing");
        return ZK_PEER_SNAPSHOT_REFUSED;
    }
    *part = snapshot->held;
    *used = snapshot->held + sizeof(signature);
    snapshot->held = 0;
    return ZK_PEER_SNAPSHOT_LAST;
}
