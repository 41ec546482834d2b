/* queries.c -- reports the role, epochs and last transactions of this server, and checks that they agree. */
#include "zab/machine.h"

#include <inttypes.h>
#include <stdio.h>

zk_server_state_t zk_zab_state(const zk_zab_t *zab)
{
    return zab->state;
}

zk_zab_phase_t zk_zab_phase(const zk_zab_t *zab)
{
    return zab->phase;
}

bool zk_zab_is_serving(const zk_zab_t *zab)
{
    return zab->is_serving;
}

bool zk_zab_was_cut_off(const zk_zab_t *zab)
{
    return zab->was_cut_off;
}

int64_t zk_zab_leader(const zk_zab_t *zab)
{
    return zab->leader_sid;
}

int64_t zk_zab_master(const zk_zab_t *zab)
{
    return zab->state == ZK_SERVER_OBSERVING ? zab->learner.master : -1;
}

uint32_t zk_zab_leader_features(const zk_zab_t *zab)
{
    return zab->learner.features;
}

bool zk_zab_has_member_34(const zk_zab_t *zab)
{
    return zab->state == ZK_SERVER_LEADING ? zab->lead.sids_34_count > 0 : zab->learner.follows_34;
}

bool zk_zab_is_observer_master(const zk_zab_t *zab)
{
    return zab->is_observer_master;
}

bool zk_zab_may_vote(const zk_zab_t *zab)
{
    return zab->may_vote;
}

int64_t zk_zab_accepted_epoch(const zk_zab_t *zab)
{
    return zab->accepted_epoch;
}

int64_t zk_zab_current_epoch(const zk_zab_t *zab)
{
    return zab->current_epoch;
}

int64_t zk_zab_last_logged(const zk_zab_t *zab)
{
    return zk_zab_history_before(&zab->history, zab->history.logged);
}

int64_t zk_zab_last_durable(const zk_zab_t *zab)
{
    return zk_zab_history_before(&zab->history, zab->history.durable);
}

int64_t zk_zab_last_committed(const zk_zab_t *zab)
{
    return zk_zab_history_before(&zab->history, zab->history.committed);
}

int64_t zk_zab_last_delivered(const zk_zab_t *zab)
{
    return zk_zab_history_before(&zab->history, zab->history.delivered);
}

size_t zk_zab_outstanding(const zk_zab_t *zab)
{
    return zab->history.tail - zab->history.delivered;
}

int64_t zk_zab_election_ms(const zk_zab_t *zab)
{
    return zab->election == NULL ? 0 : zk_election_took_ms(zab->election);
}

int32_t zk_zab_heard(const zk_zab_t *zab)
{
    return zab->election == NULL ? 0 : zk_election_heard(zab->election);
}

void zk_zab_explain(const zk_zab_t *zab, zk_buffer_t *out)
{
    const size_t before = zk_buffer_size(out);

    if (zab->election != NULL && zab->state == ZK_SERVER_LOOKING)
        zk_election_explain(zab->election, zab->now_ms, out);
    if (zab->was_not_followed && zk_buffer_size(out) == before)
        zk_buffer_printf(out, "this server " ZK_NOT_FOLLOWED);
}

const char *zk_zab_check(const zk_zab_t *zab, char *text, size_t size)
{
    const char *fault = zk_zab_history_check(&zab->history, text, size);
    bool is_settled = zab->phase == ZK_ZAB_BROADCAST || zab->phase == ZK_ZAB_ELECTION;

    if (fault != NULL)
        return fault;
    if (zab->is_serving && zab->phase != ZK_ZAB_BROADCAST) {
        snprintf(text, size, "serves in phase %d", (int)zab->phase);
        return text;
    }
    if (zab->options.is_alone || zab->saves_pending > 0)
        return NULL;
    if (zab->accepted_epoch < zab->current_epoch) {
        snprintf(text, size, "acceptedEpoch %" PRId64 " is below currentEpoch %" PRId64,
                 zab->accepted_epoch, zab->current_epoch);
        return text;
    }
    if (is_settled && zab->may_vote && zab->standing != ZK_ZAB_RESTORED &&
        zk_zxid_epoch(zk_zab_last_delivered(zab)) > zab->current_epoch) {
        snprintf(text, size, "0x%" PRIx64 " is delivered in epoch %" PRId64,
                 (uint64_t)zk_zab_last_delivered(zab), zab->current_epoch);
        return text;
    }
    return NULL;
}
