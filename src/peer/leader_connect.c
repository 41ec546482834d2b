/* leader_connect.c -- connects to the quorum port of the leader, with several tries. */
#include "peer/learner_internal.h"

#include "base/log.h"

void zk_leader_dial_end(zk_leader_dial_t *leader)
{
    if (leader->dial != NULL)
        zk_dial_drop(leader->dial);
    leader->dial = NULL;
    leader->active = false;
    if (leader->pending != NULL)
        zk_learner_link_break(leader->pending);
    leader->failed = false;
}

/* The pause until the next try; the first quick ones do not count as tries. */
static int32_t next_pause_ms(zk_peers_t *peers)
{
    zk_leader_dial_t *leader = &peers->leader;
    int32_t pause_ms = ZK_PEER_QUICK_PAUSE_MS << leader->quick_tries;

    if (leader->quick_tries == ZK_PEER_QUICK_TRIES ||
        pause_ms >= peers->options.leader_retry_delay_ms)
        return peers->options.leader_retry_delay_ms;
    leader->quick_tries++;
    leader->tries--;
    return pause_ms;
}

/* We are connected with the leader HOST: log in if that is needed, and call `connected` after it. */
static void begin_link(zk_peers_t *peers, zk_stream_t stream, apr_pool_t *pool, const char *host)
{
    zk_learner_link_t *link = zk_learner_link_make(peers, stream, pool, true);

    if (link == NULL) {
        peers->leader.failed = true;
        return;
    }
    link->told = true; /* nobody knows it yet */
    peers->leader.pending = link;
    zk_peer_login_begin(&link->base, host);
    zk_learner_link_continue_login(link);
}

/* Keep the REASON why the current try has failed for the health check. */
static void record_failure(zk_peers_t *peers, const char *reason)
{
    const char *refusal = zk_dial_refusal(peers->leader.dial);
    char shown[ZK_PEER_SHOWN_BYTES];

    peers->unreached_leader = peers->leader.sid;
    zk_note(&peers->leader_failure, APR_SUCCESS, "%s: %s", zk_dial_show(peers->leader.dial, shown),
            *refusal != '\0' ? refusal : reason);
}

static void leader_done(void *baton)
{
    zk_peers_t *peers = baton;
    zk_leader_dial_t *leader = &peers->leader;
    char shown[ZK_PEER_SHOWN_BYTES];
    char reason[128];
    char host[ZK_PEER_HOST_BYTES];
    zk_stream_t stream;
    apr_pool_t *pool;

    if (zk_dial_state(leader->dial) == ZK_DIAL_CONNECTED) {
        apr_cpystrn(host, zk_dial_host(leader->dial), sizeof(host));
        stream = zk_dial_take(leader->dial, &pool);
        zk_leader_dial_end(leader);
        peers->leader_failure.text[0] = '\0';
        begin_link(peers, stream, pool, host);
        return;
    }
    record_failure(peers, zk_status_text(zk_dial_status(leader->dial), reason, sizeof(reason)));
    if (!zk_dial_log_refusal(leader->dial))
        zk_warn("Unexpected exception, tries=%d, connecting to %s: %s",
                leader->tries + leader->quick_tries - 1, zk_dial_show(leader->dial, shown),
                zk_status_text(zk_dial_status(leader->dial), reason, sizeof(reason)));
    zk_dial_drop(leader->dial);
    leader->dial = NULL;
    leader->next_try_ms = peers->now_ms + next_pause_ms(peers);
    if (leader->tries >= ZK_PEER_CONNECT_TRIES || leader->next_try_ms >= leader->deadline_ms) {
        zk_leader_dial_end(leader);
        leader->failed = true;
    }
}

static void try_leader(zk_peers_t *peers)
{
    zk_leader_dial_t *leader = &peers->leader;
    const zk_member_t *member = zk_peers_find(peers, leader->sid);
    zk_endpoint_t targets[ZK_PEER_ADDRESSES_MAX];
    int count = member != NULL ? zk_endpoints_of(peers, targets, member, leader->kind) : 0;

    if (count == 0) {
        zk_warn("Couldn't find the leader with id = %" PRId64, leader->sid);
        zk_leader_dial_end(leader);
        leader->failed = true;
        return;
    }
    leader->tries++;
    leader->dial = zk_dial_start(peers, leader->sid, targets, count, false, leader->deadline_ms,
                                 leader_done, peers);
}

void zk_peers_connect(zk_peers_t *peers, int64_t sid, bool for_observers)
{
    zk_leader_dial_t *leader = &peers->leader;

    zk_leader_dial_end(leader);
    *leader = (zk_leader_dial_t){.active = true,
                                 .sid = sid,
                                 .kind = for_observers ? ZK_PORT_OBSERVERS : ZK_PORT_QUORUM,
                                 .deadline_ms = peers->now_ms + peers->options.leader_connect_ms};
    try_leader(peers);
}

/* A TLS or SASL handshake may take until the deadline, because a busy leader delays it.  TCP connects regardless. */
static void give_up_if_unanswered(zk_peers_t *peers)
{
    zk_leader_dial_t *leader = &peers->leader;
    char shown[ZK_PEER_SHOWN_BYTES];

    if (leader->dial == NULL || !zk_dial_is_unanswered(leader->dial))
        return;
    record_failure(peers, "timed out");
    zk_warn("Cannot connect to %s: no response within cnxTimeout", zk_dial_show(leader->dial, shown));
    zk_leader_dial_end(leader);
    leader->failed = true;
}

bool zk_leader_dial_tick(zk_peers_t *peers)
{
    zk_leader_dial_t *leader = &peers->leader;

    if (leader->active && leader->dial != NULL)
        zk_dial_tick(leader->dial, peers->now_ms);
    else if (leader->active && peers->now_ms >= leader->next_try_ms)
        try_leader(peers);
    give_up_if_unanswered(peers);
    if (leader->pending != NULL && peers->now_ms >= leader->deadline_ms)
        zk_learner_link_break(leader->pending);
    if (leader->failed) {
        leader->failed = false;
        peers->handlers.connect_failed(peers->handlers.baton);
    }
    return leader->active || leader->failed;
}
