/* address_check.c -- finds out that the leader's address does not answer while another one does.
 *
 * When a network is cut, a connection over it hangs: only syncLimit would end it, and by then the
 * leader may have lost its quorum, and sessions their time.  A leader sends a ping every half tick.
 * If none comes, two attempts to connect to its quorum port are made side by side:
 *
 *   at the link's address   at any address   the link
 *   answers, or refuses     -                stays: the leader is slow
 *   no answer in time       answers          the caller is told
 *   no answer in time       no answer        stays: the leader is gone, or all networks are
 *
 * Both connections are closed without a byte; the leader reads their end. */
#include "peer/learner_internal.h"

#include <string.h>

#include "base/log.h"
#include "transport/dialer.h"

/* The tick reads the state of both attempts. */
static void ignore(void *baton)
{
    (void)baton;
}

void zk_address_check_end(zk_address_check_t *check)
{
    if (check->present != NULL)
        zk_dial_drop(check->present);
    if (check->any != NULL)
        zk_dial_drop(check->any);
    *check = (zk_address_check_t){0};
}

static bool has_timed_out(const zk_dial_t *dial)
{
    apr_status_t rv = zk_dial_status(dial);

    return zk_dial_state(dial) == ZK_DIAL_FAILED && !APR_STATUS_IS_ECONNREFUSED(rv);
}

/* Begin to check the address of LINK, which leads to MEMBER. */
static void begin(zk_peers_t *peers, const zk_learner_link_t *link, const zk_member_t *member)
{
    zk_address_check_t *check = &peers->check;
    zk_endpoint_t targets[ZK_PEER_ADDRESSES_MAX];
    zk_endpoint_t present = {.port = link->base.port};
    int count = zk_endpoints_of(peers, targets, member, link->kind);
    int64_t end_ms = peers->now_ms + peers->options.address_check_ms;

    memcpy(present.host, link->base.ip, sizeof(link->base.ip));
    check->present = zk_dial_start(peers, link->sid, &present, 1, false, end_ms, ignore, NULL);
    check->any = zk_dial_start(peers, link->sid, targets, count, false,
                               end_ms + (int64_t)(count - 1) * ZK_DIALER_STAGGER_MS, ignore, NULL);
}

bool zk_address_check_tick(zk_peers_t *peers, zk_learner_link_t *link)
{
    zk_address_check_t *check = &peers->check;
    const zk_member_t *member = zk_peers_find(peers, link->sid);
    char shown[ZK_PEER_SHOWN_BYTES];

    if (peers->options.address_check_ms <= 0 || member == NULL || member->addresses_count < 2 ||
        !link->is_pinged)
        return false;
    if (peers->now_ms - link->quiet_ms < peers->options.ping_wait_ms) {
        zk_address_check_end(check);
        return true;
    }
    if (check->present == NULL)
        begin(peers, link, member);
    zk_dial_tick(check->present, peers->now_ms);
    zk_dial_tick(check->any, peers->now_ms);
    if (zk_dial_state(check->present) == ZK_DIAL_UNDER_WAY ||
        (has_timed_out(check->present) && zk_dial_state(check->any) == ZK_DIAL_UNDER_WAY))
        return true;
    link->quiet_ms = peers->now_ms; /* the next check begins after the same time */
    if (has_timed_out(check->present) && zk_dial_state(check->any) == ZK_DIAL_CONNECTED) {
        zk_warn("Server %" PRId64 " is no longer reached at /%s:%u, but at %s", link->sid,
                link->base.ip, (unsigned)link->base.port, zk_dial_show(check->any, shown));
        if (peers->handlers.address_lost != NULL)
            peers->handlers.address_lost(peers->handlers.baton, link->number);
    }
    zk_address_check_end(check);
    return true;
}
