/* vote.c -- encodes and decodes election messages, and compares two votes.
 *
 * The message has a form per age: 28 bytes, 40 with the peer epoch and a version, and the same with a
 * text of the sender's server list.  Encoding and decoding are side by side.
 * Messages of all releases since 3.4.6 are accepted; a frame is ignored if its text does not fit,
 * or if its round is impossibly high, because ours is raised to it and must still be incremented.
 *
 * Facts: upstream FastLeaderElection.java (WorkerReceiver, buildMsg);
 * docs/developing/quorum-protocol.md. */
#include "zab/election.h"

#include "base/mutation.h"

enum {
    OLDEST_BYTES = 28, /* state, leader, zxid, round */
    EPOCH_BYTES = 40,  /* also the peer epoch, and an int that has no meaning by itself */
    VERSION_WITHOUT_LIST = 1,
    NOTIFICATION_VERSION = 2
};

#define ROUND_MAX (INT64_C(1) << 62)

/* Read what this program appends to the text, where upstream does not read.  Another program may append
 * something else. */
static void read_extension(zk_notification_t *notification, zk_reader_t reader)
{
    if (notification->vote.zxid == -1) {
        int64_t held_zxid = zk_read_long(&reader);

        notification->held_zxid = reader.failed ? ZK_HELD_UNKNOWN : held_zxid;
    } else {
        zk_str_t text = zk_read_str(&reader);

        notification->next_text = reader.failed ? ZK_STR_NULL : text;
    }
    if (!reader.failed && zk_reader_left(&reader) > 0)
        notification->flags = *(const uint8_t *)zk_read_raw(&reader, 1);
    if ((notification->flags & ZK_NOTIFICATION_HEARTBEAT) != 0) {
        zk_str_t heartbeat = zk_read_str(&reader);

        notification->heartbeat = reader.failed ? ZK_STR_NULL : heartbeat;
    }
}

static void read_config_text(zk_notification_t *notification, zk_reader_t *reader)
{
    if (notification->version < NOTIFICATION_VERSION)
        return;
    notification->config_text = zk_read_str(reader);
    if (zk_str_is_null(notification->config_text))
        reader->failed = true;
    if (!reader->failed)
        read_extension(notification, *reader);
}

bool zk_notification_decode(zk_notification_t *notification, zk_str_t bytes)
{
    size_t size = zk_str_size(bytes);
    zk_reader_t reader = zk_reader(bytes.data, size);
    int32_t state;

    if (size < OLDEST_BYTES || (size > OLDEST_BYTES && size < EPOCH_BYTES))
        return false;
    notification->config_text = notification->next_text = notification->heartbeat = ZK_STR_NULL;
    notification->held_zxid = ZK_HELD_UNKNOWN;
    notification->version = 0;
    notification->flags = 0;
    state = zk_read_int(&reader);
    notification->vote.leader = zk_read_long(&reader);
    notification->vote.zxid = zk_read_long(&reader);
    notification->vote.round = zk_read_long(&reader);
    notification->vote.peer_epoch = notification->vote.zxid >> 32;
    if (size >= EPOCH_BYTES)
        notification->vote.peer_epoch = zk_read_long(&reader);
    if (size > EPOCH_BYTES + 3) {
        notification->version = zk_read_int(&reader);
        read_config_text(notification, &reader);
    }
    if (reader.failed || state < ZK_SERVER_LOOKING || state > ZK_SERVER_OBSERVING ||
        notification->vote.round > ROUND_MAX)
        return false;
    notification->state = (zk_server_state_t)state;
    return true;
}

void zk_notification_encode(const zk_notification_t *notification, zk_buffer_t *buffer)
{
    bool has_flags = notification->flags != 0;

    zk_write_int(buffer, (int32_t)notification->state);
    zk_write_long(buffer, notification->vote.leader);
    zk_write_long(buffer, notification->vote.zxid);
    zk_write_long(buffer, notification->vote.round);
    zk_write_long(buffer, notification->vote.peer_epoch);
    if (zk_str_is_null(notification->config_text)) {
        zk_write_int(buffer, VERSION_WITHOUT_LIST);
        return;
    }
    zk_write_int(buffer, NOTIFICATION_VERSION);
    zk_write_str(buffer, notification->config_text);
    if (notification->vote.zxid == -1 && (has_flags || notification->held_zxid != ZK_HELD_UNKNOWN))
        zk_write_long(buffer, notification->held_zxid);
    else if (notification->vote.zxid != -1 && (has_flags || zk_str_size(notification->next_text) > 0))
        zk_write_str(buffer, notification->next_text);
    if (has_flags)
        zk_write_raw(buffer, &notification->flags, 1);
    if ((notification->flags & ZK_NOTIFICATION_HEARTBEAT) != 0)
        zk_write_str(buffer, notification->heartbeat);
}

bool zk_vote_has_next(const zk_voters_t *voters, const zk_vote_t *vote)
{
    if (voters->next == NULL || vote->zxid < voters->next->version)
        return false;
    /* The zxid of a leader's snapshot does not tell, but a voter of the next list alone stands only with the txn. */
    if ((uint32_t)vote->zxid == 0 && zk_quorum_weight(voters->servers, vote->leader) <= 0 &&
        zk_voters_weight(voters, vote->leader) > 0 && !ZK_MUTATION(early_snapshot_cannot_lead))
        return true;
    return vote->zxid >> 32 == voters->next->version >> 32;
}

/* May the candidate of VOTE lead?  The proposed list gives a vote only to candidates that have its
 * txn: otherwise servers that know the list would vote for others than those that do not. */
static bool is_eligible(const zk_voters_t *voters, const zk_vote_t *vote)
{
    return zk_quorum_weight(voters->servers, vote->leader) > 0 ||
           ((zk_vote_has_next(voters, vote) || ZK_MUTATION(lost_list_has_candidates)) &&
            zk_voters_weight(voters, vote->leader) > 0);
}

zk_vote_rank_t zk_vote_rank(const zk_vote_t *vote)
{
    if (vote->peer_epoch > 0)
        return ZK_RANK_SERVED;
    if (vote->zxid <= 0)
        return ZK_RANK_EMPTY;
    return vote->zxid >> 32 > 0 ? ZK_RANK_UNCONFIRMED : ZK_RANK_SERVED; /* by a standalone server */
}

bool zk_vote_is_better(const zk_voters_t *voters, const zk_vote_t *a, const zk_vote_t *b)
{
    if (!is_eligible(voters, a))
        return false;
    if (b->leader == INT64_MIN)
        return true; /* its sender knows no candidate yet */
    if (zk_vote_rank(a) != zk_vote_rank(b))
        return zk_vote_rank(a) > zk_vote_rank(b);
    if (a->peer_epoch != b->peer_epoch)
        return a->peer_epoch > b->peer_epoch;
    if (a->zxid != b->zxid)
        return a->zxid > b->zxid;
    return a->leader > b->leader;
}
