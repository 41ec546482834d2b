/* roles.c -- begins and ends the roles of a server: it looks for a leader, and then leads, follows or observes.
 *
 *   from        to                                                                 [where]
 *   (created)   ELECTION, or for a server alone BROADCAST                          [zk_zab_start]
 *   ELECTION    DISCOVERY, as what the election decided                            [enter_role]
 *   any role    LEAVING                                                   [zk_machine_leave]
 *   LEAVING     ELECTION, or stopped                                               [finish_leaving]
 *
 * LEAVING lasts until no work of the old role can change durable state any more: appends are
 * synced, epochs saved, a truncation or an incoming snapshot done, and every logged proposal
 * delivered. Then tree and log are equal, whether or not the proposals were committed, and the next
 * election neither waits for a tree to be loaded nor offers a zxid that is not on disk.
 *
 * A leader that has lost its quorum withdraws the proposals that it has not committed, as if its disk had never written
 * them.  Only it could have committed them, so nobody relies on its copy.  If it applied them, the next leader would
 * make it load its state again and disconnect their clients.  With an oracle it may go on alone, and keeps them. */
#include "zab/machine.h"

#include <inttypes.h>

#include "base/mutation.h"
#include "base/log.h"
#include "base/status.h"

/* The longest pause of an observer before it looks for a leader again. */
enum { OBSERVER_PAUSE_MS = 200 };

void zk_machine_serve(zk_zab_t *zab, int64_t epoch, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zab->options.is_alone || (zab->phase == ZK_ZAB_SYNCHRONIZATION && zab->current_epoch == epoch));
    ZK_ASSERT(!zab->is_serving);
    zab->phase = ZK_ZAB_BROADCAST;
    zab->is_serving = zab->has_served = true;
    zk_standing_note_commit(zab, zk_zab_last_delivered(zab));
    zab->refusal[0] = '\0';
    zab->was_not_followed = false;
    zk_disk_watch_begin(zab);
    if (zab->election != NULL)
        zk_election_synced(zab->election, epoch);
    zk_zab_output(outputs, ZK_ZAB_SERVE);
}

void zk_machine_leave(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    if (zab->phase == ZK_ZAB_LEAVING)
        return;
    zab->was_cut_off = zk_zab_confirmed_ms(zab) <= zab->now_ms - zk_machine_ms(zab, zab->options.sync_limit) &&
                       !ZK_MUTATION(cut_off_server_holds);
    zk_observer_master_end(zab, outputs);
    if (zab->state == ZK_SERVER_LEADING)
        zk_leader_end(zab, outputs);
    else if (zab->state != ZK_SERVER_LOOKING)
        zk_learner_end(zab, outputs);
    if (zab->is_serving)
        zk_zab_output(outputs, ZK_ZAB_STOP_SERVING);
    zab->is_serving = false;
    zab->leaves = false;
    if (zab->state == ZK_SERVER_OBSERVING && zab->appointed == -1 && !zab->handover.is_between)
        zab->look_ms = zab->now_ms + (int64_t)zk_random_below(&zab->random, OBSERVER_PAUSE_MS);
    zab->phase = ZK_ZAB_LEAVING;
    zk_zab_history_drop_unlogged(&zab->history);
    zab->withdraws = zab->withdraws && zab->history.committed < zab->history.logged;
    if (!zab->withdraws)
        zab->history.committed = zab->history.logged;
}

static void withdraw(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    const zk_zab_history_t *history = &zab->history;

    if (!zab->is_withdrawing && zab->log_state.has_waiting_write) { /* a snapshot must replace the whole lost log */
        zab->withdraws = false;
        zab->history.committed = history->logged;
        return;
    }
    if (zab->is_withdrawing || history->durable < history->tail)
        return;
    zk_info("Withdrawing %" PRId64 " proposals that were not committed", (int64_t)(history->tail - history->committed));
    zk_zab_output(outputs, ZK_ZAB_WITHDRAW)->zxid = zk_zab_last_committed(zab);
    zab->is_withdrawing = true;
}

void zk_machine_withdrawn(zk_zab_t *zab, bool has_failed)
{
    zk_zab_history_t *history = &zab->history;

    if (!zab->is_withdrawing)
        return;
    ZK_ASSERT(zab->phase == ZK_ZAB_LEAVING && history->durable == history->tail);
    zab->withdraws = zab->is_withdrawing = false;
    if (!has_failed) {
        history->durable = history->logged = history->committed;
        zk_zab_history_drop_unlogged(history);
    }
    history->committed = history->logged;
}

bool zk_machine_is_new(const zk_zab_t *zab)
{
    return (zab->accepted_epoch <= 0 || ZK_MUTATION(accepted_epoch_counts_for_nothing)) &&
           zab->current_epoch <= 0 &&
           (zk_zab_last_durable(zab) <= 0 || zab->standing == ZK_ZAB_RESTORED);
}

/* Take over the role that the server list gives to this server.  What an observer did not log is
 * not there for a voter: it begins with a snapshot. */
static void settle_role(zk_zab_t *zab)
{
    zk_zab_options_t *options = &zab->options;
    bool observes = zk_reconfig_observes(zab);

    if (options->is_observer && !observes && !options->observer_logs) {
        zab->may_vote = false;
        zab->held_zxid = 0;
    }
    options->is_observer = observes;
}

void zk_machine_look(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    int64_t successor;

    ZK_ASSERT(!zk_machine_has_role(zab) && !zab->is_reloading && zab->saves_pending == 0);
    settle_role(zab);
    zk_reconfig_look(zab);
    successor = zk_handover_end(zab);
    zab->state = ZK_SERVER_LOOKING;
    zab->phase = ZK_ZAB_ELECTION;
    zab->former_leader = zab->leader_sid;
    zab->leader_sid = -1;
    zab->is_sole = false;
    zab->look_began_ms = zab->now_ms;
    zk_info("LOOKING");
    zk_standing_begin_election(zab, successor == -1 ? outputs : NULL);
    zk_election_do_without(zab->election, zab->silent_sid);
    zab->silent_sid = -1;
    if (successor != -1)
        zk_election_announce(zab->election, successor, zab->now_ms, outputs);
    else if (zab->appointed != -1 && (zab->appointed != zab->options.self || zab->may_vote))
        zk_election_appoint(zab->election, zab->appointed, zab->now_ms);
    zab->appointed = -1;
}

/* A server with a txn of an epoch has the whole initial history of its leader, because txns come in
 * order: it may raise its epochs to that, and must, or it could lose an election that it ought to
 * win. */
static bool repair_epochs(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    int64_t epoch = zk_zxid_epoch(zk_zab_last_durable(zab));

    if (zab->options.is_alone || !zab->may_vote || zab->standing == ZK_ZAB_RESTORED)
        return false;
    if (epoch > zab->accepted_epoch)
        zk_machine_save_epoch(zab, epoch, false, outputs);
    if (epoch > zab->current_epoch)
        zk_machine_save_epoch(zab, epoch, true, outputs);
    return zab->saves_pending > 0;
}

static void finish_leaving(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    const zk_zab_history_t *history = &zab->history;

    if (zab->withdraws)
        withdraw(zab, outputs);
    if (zab->is_stopped || zab->is_reloading || zab->withdraws || zab->saves_pending > 0 ||
        (history->durable < history->tail && !ZK_MUTATION(role_ends_without_drain)) ||
        (history->delivered < history->tail && !ZK_MUTATION(tail_not_applied)))
        return;
    if (ZK_MUTATION(tail_not_applied))
        zab->history.delivered = zab->history.tail;
    if (repair_epochs(zab, outputs))
        return;
    if (zab->shuts_down) {
        zab->is_stopped = true;
        zk_zab_output(outputs, ZK_ZAB_STOPPED);
    } else if (zab->now_ms >= zab->look_ms && !zk_handover_waits(zab)) {
        zk_machine_look(zab, outputs);
    }
}

static void enter_role(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    zk_vote_t vote;

    if (!zk_election_is_decided(zab->election, &vote))
        return;
    zab->state = zk_election_state(zab->election);
    zab->phase = ZK_ZAB_DISCOVERY;
    zab->leader_sid = vote.leader;
    zk_heartbeat_begin(zab);
    if (zab->may_vote && !zab->options.is_observer && !zk_election_has_vote(zab->election))
        zk_standing_without_vote(zab, outputs); /* others have data that counts for more */
    zk_info("%s - LEADER ELECTION TOOK - %" PRId64 " MS",
            zab->state == ZK_SERVER_LEADING     ? "LEADING"
            : zab->state == ZK_SERVER_FOLLOWING ? "FOLLOWING"
                                                : "OBSERVING",
            zk_election_took_ms(zab->election));
    if (zab->state == ZK_SERVER_LEADING)
        zk_leader_begin(zab, outputs);
    else
        zk_learner_begin(zab, outputs);
}

void zk_machine_next_role(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    if (zab->phase == ZK_ZAB_LEAVING)
        finish_leaving(zab, outputs);
    if (zab->phase == ZK_ZAB_ELECTION)
        enter_role(zab, outputs);
}

void zk_zab_start(zk_zab_t *zab, int64_t accepted_epoch, int64_t current_epoch, bool may_vote,
                  int64_t mono_ms, zk_zab_outputs_t *outputs)
{
    ZK_ASSERT(zab->history.delivered == zab->history.tail);
    zab->now_ms = zab->disk_moved_ms = mono_ms;
    zab->accepted_epoch = accepted_epoch;
    zab->current_epoch = current_epoch;
    zab->may_vote = may_vote;
    if (zab->options.is_alone) {
        zk_leader_begin_alone(zab, outputs);
        return;
    }
    zk_reconfig_loaded(zab, outputs);
    zab->phase = ZK_ZAB_LEAVING; /* as if a role had ended */
    zk_machine_next_role(zab, outputs);
}
