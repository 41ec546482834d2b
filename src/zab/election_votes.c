/* election_votes.c -- counts the votes of an election, and decides when a quorum has the same one.
 *
 * election.c has the overview and the invariants. */
#include "zab/election_internal.h"

#include <string.h>

#include "base/mutation.h"

enum {
    FINALIZE_WAIT_MS = 200,
    MEMBERS_WAIT_MS = 1000 /* for the members that a sole voter asks; they may need a new connection */
};

/* Whether two votes are equal depends on the version and state of their senders. */
static bool is_same_vote(const ballot_t *ballot, const ballot_t *sought)
{
    const zk_vote_t *a = &ballot->vote;
    const zk_vote_t *b = &sought->vote;

    if (!ballot->is_set || a->leader != b->leader)
        return false;
    if (ballot->state == ZK_SERVER_LOOKING || sought->state == ZK_SERVER_LOOKING)
        return a->zxid == b->zxid && a->round == b->round && a->peer_epoch == b->peer_epoch;
    if ((ballot->version > 0) != (sought->version > 0))
        return true;
    return a->peer_epoch == b->peer_epoch;
}

static void find_votes(const zk_election_t *election, const ballot_t *ballots,
                       const ballot_t *sought, bool *agrees)
{
    int32_t i;

    for (i = 0; i < election->voters->count; i++)
        agrees[i] = is_same_vote(&ballots[i], sought);
}

static bool find_quorum(const zk_election_t *election, const ballot_t *ballots,
                        const ballot_t *sought, bool *agrees)
{
    find_votes(election, ballots, sought, agrees);
    return zk_voters_reached(election->voters, agrees);
}

/* Do enough voters follow the leader of SOUGHT?  While the server list changes, a quorum of either
 * list is enough to join them: the leader itself needs both. */
static bool find_followers(const zk_election_t *election, const ballot_t *ballots,
                           const ballot_t *sought, bool *agrees)
{
    find_votes(election, ballots, sought, agrees);
    return zk_voters_reached_any(election->voters, agrees);
}

static bool all_agree(const zk_election_t *election, const bool *agrees)
{
    int32_t i;

    for (i = 0; i < election->voters->count; i++)
        if (!agrees[i] && !election->lacking[i].is_set &&
            !(election->has_served && election->is_absent[i]))
            return false;
    return true;
}

static void decide(zk_election_t *election, const zk_vote_t *vote, const bool *agrees,
                   int64_t mono_ms)
{
    election->current = *vote;
    election->is_decided = true;
    election->has_served = true;
    election->settle_mono_ms = 0;
    election->took_ms = mono_ms - election->began_mono_ms;
    if (vote->leader == election->options->self) {
        election->state = ZK_SERVER_LEADING;
        memcpy(election->leads_by, agrees, sizeof(election->leads_by));
    } else {
        election->state =
            election->options->is_observer ? ZK_SERVER_OBSERVING : ZK_SERVER_FOLLOWING;
    }
}

void zk_election_appoint(zk_election_t *election, int64_t leader, int64_t mono_ms)
{
    const bool nobody[ZK_VOTERS_MAX] = {false};
    zk_vote_t vote = {leader, election->own.zxid, election->round, election->own.peer_epoch};

    if (zk_voters_place(election->voters, leader) >= 0)
        decide(election, &vote, nobody, mono_ms);
}

/* Does the best vote have a quorum, or the votes of all voters that have a state while no voter is
 * missing? */
static bool is_carried(const zk_election_t *election, const ballot_t *sought, bool *agrees)
{
    const zk_voters_t *voters = election->voters;

    return sought->vote.zxid != -1 && sought->vote.leader != INT64_MIN &&
           (find_quorum(election, election->votes, sought, agrees) ||
            zk_lacking_complete(voters, agrees, election->lacking, sought->vote.peer_epoch,
                                sought->vote.zxid));
}

void zk_election_settle(zk_election_t *election, int64_t mono_ms)
{
    const ballot_t sought = {true, ZK_SERVER_LOOKING, 0, election->proposal};
    bool agrees[ZK_VOTERS_MAX] = {false};
    const bool asks_members = zk_election_asks_members(election);

    if (election->options->is_observer || !is_carried(election, &sought, agrees)) {
        election->settle_mono_ms = 0;
        return;
    }
    if (election->settle_mono_ms == 0)
        election->settle_mono_ms = mono_ms + (asks_members ? MEMBERS_WAIT_MS : FINALIZE_WAIT_MS);
    if (mono_ms < election->settle_mono_ms && (asks_members || !all_agree(election, agrees)))
        return;
    if (!zk_election_is_held_back(election, agrees, mono_ms))
        decide(election, &election->proposal, agrees, mono_ms);
}

void zk_election_count_own(zk_election_t *election, int64_t mono_ms)
{
    int32_t place = own_place(election);

    if (place < 0 || election->own.zxid == -1)
        return;
    election->votes[place] = (ballot_t){true, ZK_SERVER_LOOKING, 0, election->proposal};
    zk_election_settle(election, mono_ms);
}

/* ---- servers that follow or lead already ---- */

/* Does the leader named by SOUGHT confirm that it leads?  If it is this server: is the vote of this
 * very round, and does this server still have a state? */
static bool leader_says_so(const zk_election_t *election, const ballot_t *ballots,
                           const ballot_t *sought)
{
    int32_t place = zk_voters_place(election->voters, sought->vote.leader);

    if (sought->vote.leader == election->options->self)
        return sought->vote.round == election->round && election->own.zxid != -1;
    return place >= 0 && ballots[place].is_set && ballots[place].state == ZK_SERVER_LEADING;
}

/* Does a leader need this server, which has no vote?  If only this server and others without a
 * state are missing from its quorum, no others can confirm that they follow it: its own word is
 * enough. */
static bool is_called(const zk_election_t *election, const ballot_t *said, bool *agrees)
{
    const zk_voters_t *voters = election->voters;
    int32_t i;

    if (election->own.zxid != -1 || election->options->is_observer ||
        !leader_says_so(election, election->settled, said))
        return false;
    for (i = 0; i < voters->count; i++)
        agrees[i] |= election->lacking[i].is_set || voters->sids[i] == election->options->self;
    return zk_voters_reached_any(voters, agrees);
}

/* Is this a vote of the other one of two voters, which leads?  With an oracle it may lead alone, and no
 * third server can confirm it. */
static bool is_sole_leader(const zk_election_t *election, int32_t place, const ballot_t *said)
{
    return election->options->has_oracle && election->voters->count == 2 &&
           said->state == ZK_SERVER_LEADING && election->voters->sids[place] == said->vote.leader;
}

/* Does a leader have a quorum of our list once this server follows it?  Then it need not wait for another follower to
 * confirm that, which may be down or in another list only.  A leader of our own list must be of a later epoch than
 * ours: otherwise it may be the one that is being replaced. */
static bool completes_quorum(const zk_election_t *election, const ballot_t *said, bool *agrees,
                             int64_t mono_ms)
{
    const zk_server_list_t *other =
        zk_foreign_lists_of(&election->foreign, election->voters->servers, said->vote.leader);

    if (!zk_election_has_vote(election) || own_place(election) < 0 ||
        !leader_says_so(election, election->settled, said))
        return false;
    find_votes(election, election->settled, said, agrees);
    agrees[own_place(election)] = true;
    if (!zk_voters_reached(election->voters, agrees))
        return false;
    if (!zk_election_has_other_list(election, said->vote.leader, mono_ms))
        return said->vote.peer_epoch > election->own.peer_epoch && !ZK_MUTATION(needed_voter_waits);
    return zk_quorum_place(other, election->options->self) >= 0 &&
           !zk_voters_could_split(election->voters, agrees, other) && !ZK_MUTATION(leader_of_other_list_not_joined);
}

void zk_election_join(zk_election_t *election, int32_t place, const zk_notification_t *notification,
                      int64_t mono_ms)
{
    const ballot_t said = {true, notification->state, notification->version, notification->vote};
    bool agrees[ZK_VOTERS_MAX] = {false};

    if (said.vote.round == election->round) {
        election->votes[place] = said;
        election->votes[place].version = 0;
        if (find_followers(election, election->votes, &said, agrees) &&
            leader_says_so(election, election->votes, &said) &&
            (ZK_MUTATION(joins_although_held_back) ||
             !zk_election_is_held_back(election, agrees, mono_ms))) {
            decide(election, &said.vote, agrees, mono_ms);
            return;
        }
    }
    election->settled[place] = said;
    if ((find_followers(election, election->settled, &said, agrees) &&
         leader_says_so(election, election->settled, &said)) ||
        is_called(election, &said, agrees) || is_sole_leader(election, place, &said) ||
        completes_quorum(election, &said, agrees, mono_ms)) {
        election->round = said.vote.round;
        decide(election, &said.vote, agrees, mono_ms);
    }
}
