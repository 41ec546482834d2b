/* proposals.c -- validates a leader's proposal before it is logged.
 *
 * Every logged record is applied here and read again at the next start, so each is decoded
 * completely first: a damaged or hostile leader, or one of a release with more kinds of txns, must
 * not put a record into the log that stops this server now or at every later start.  zab calls this
 * check for each proposal before keeping it, and ends the link where it fails.
 *
 * A record may be larger than those that this server proposes itself (an older release may have to
 * read those), but not larger than its own log reader accepts. */
#include "replica/replication/proposals.h"

#include <inttypes.h>

#include "base/log.h"
#include "wire/codec.h"
#include "wire/opcode.h"
#include "wire/txn.h"

struct zk_proposals {
    int64_t bytes_max;
    zk_arena_t *arena; /* zab asks in the middle of a step, whose own arena is in use */
};

zk_proposals_t *zk_proposals_create(int64_t bytes_max)
{
    zk_proposals_t *proposals = zk_calloc(1, sizeof(*proposals));

    proposals->bytes_max = bytes_max;
    proposals->arena = zk_arena_create();
    return proposals;
}

void zk_proposals_destroy(zk_proposals_t *proposals)
{
    zk_arena_destroy(proposals->arena);
    zk_free(proposals);
}

/* The type of the first entry of MULTI that cannot be applied, at *AT; false: there is none. */
static bool find_bad_entry(const zk_multi_txn_t *multi, zk_arena_t *arena, int32_t *at)
{
    for (*at = 0; *at < multi->txns.count; (*at)++) {
        const zk_txn_t *entry = &multi->txns.items[*at];
        zk_reader_t reader = zk_reader(entry->data.data, zk_str_size(entry->data));
        zk_txn_body_t body;

        if (!zk_opcode(entry->type)->in_multi_txn || !zk_txn_decode_body(&body, entry->type, &reader, arena))
            return true;
    }
    return false;
}

static bool refuse(int64_t zxid, size_t bytes, const char *why, int64_t detail)
{
    zk_error("Proposal 0x%" PRIx64 " of the leader, %zu bytes, %s %" PRId64
             ": it is not logged, and the link to the leader ends",
             (uint64_t)zxid, bytes, why, detail);
    return false;
}

bool zk_proposals_accept(void *baton, int64_t zxid, zk_str_t payload)
{
    zk_proposals_t *proposals = baton;
    size_t bytes = zk_str_size(payload);
    int64_t limit = proposals->bytes_max;
    zk_arena_t *arena = proposals->arena;
    zk_reader_t reader = zk_reader(payload.data, bytes);
    zk_txn_header_t header = {.type = 0};
    zk_txn_decoded_t txn;
    int32_t at;

    zk_arena_reset(arena);
    if (limit > 0 && bytes > (size_t)limit)
        return refuse(zxid, bytes,
                      "is larger than this server can read back (jute.maxbuffer):", limit);
    if (!zk_record_decode(&zk_record_txn_header, &header, &reader, arena))
        return refuse(zxid, bytes, "is shorter than the header of a txn:", (int64_t)bytes);
    if (header.zxid != zxid)
        return refuse(zxid, bytes, "bears another zxid inside:", header.zxid);
    if (!zk_txn_decode(&txn, payload.data, bytes, arena))
        return refuse(zxid, bytes, "does not decode as a txn of type", header.type);
    if (txn.header.type == ZK_OP_MULTI && find_bad_entry(&txn.body.multi, arena, &at))
        return refuse(zxid, bytes, "is a multi with an operation that does not decode, of type",
                      txn.body.multi.txns.items[at].type);
    return true;
}
