/* election_internal.h -- the state of an election, shared by election.c, election_votes.c and election_lists.c. */
#ifndef ZK_ZAB_ELECTION_INTERNAL_H
#define ZK_ZAB_ELECTION_INTERNAL_H

#include "base/log_limit.h"
#include "zab/election.h"
#include "zab/foreign_lists.h"
#include "zab/outputs.h"

/* The last vote of one voter. */
typedef struct ballot {
    bool is_set;
    zk_server_state_t state;
    int32_t version;
    zk_vote_t vote;
} ballot_t;

struct zk_election {
    const zk_zab_options_t *options;
    const zk_voters_t *voters;
    zk_server_state_t state;
    int64_t round;
    zk_vote_t proposal; /* while LOOKING */
    zk_vote_t own;      /* this server's vote for itself when the election began */
    zk_vote_t current;  /* of the last decision; sent to servers that are LOOKING while this one is
                         * not */
    bool is_decided;
    ballot_t votes[ZK_VOTERS_MAX];       /* by place in the voter list */
    ballot_t settled[ZK_VOTERS_MAX];     /* the same */
    bool leads_by[ZK_VOTERS_MAX];        /* the voters that elected this server as leader */
    bool is_absent[ZK_VOTERS_MAX];       /* its process has ended, and it has sent nothing
                                          * since */
    bool has_responded[ZK_VOTERS_MAX];   /* to a sole voter; by place in the list of all members */
    bool is_answered[ZK_VOTERS_MAX];     /* our proposal was sent to it once more */
    zk_lacking_t lacking[ZK_VOTERS_MAX]; /* voters that reported in this election that they
                                          * have no state */
    ballot_t offers[ZK_VOTERS_MAX];      /* the last vote of each voter for itself */
    int64_t shunned_until_ms[ZK_VOTERS_MAX];
    bool is_unreachable[ZK_VOTERS_MAX]; /* see zk_election_exclude */
    int64_t excluded_until_ms;          /* for all of those; 0: there are none */
    bool is_new;            /* never had a state of the ensemble */
    int64_t refused_epoch;  /* see zk_election_set_refused; 0: it was not */
    int64_t held_zxid;      /* while this server may not vote */
    int64_t own_list_epoch; /* the last one in which this server served, if its leader had our static list; else 0 */
    bool has_served;        /* there was a decision before, so all voters have had time to start */
    int64_t settle_mono_ms; /* when the quorum's vote becomes final; 0: no quorum */
    int64_t resend_mono_ms;
    int64_t resend_wait_ms;
    int64_t began_mono_ms;
    int64_t took_ms;
    zk_foreign_lists_t foreign;
    bool held_back_said; /* logged in this election */
    zk_log_limit_t unreadable_log_limit;
};

static inline int32_t own_place(const zk_election_t *election)
{
    return zk_voters_place(election->voters, election->options->self);
}

/* ---- election_votes.c ---- */

/* Check whether a quorum has our vote.  If so it becomes final after a moment, or at once when all
 * voters agree, but not while two leaders could be elected. */
void zk_election_settle(zk_election_t *election, int64_t mono_ms);

/* Count this server's own vote, which has changed. */
void zk_election_count_own(zk_election_t *election, int64_t mono_ms);

/* The server at PLACE follows or leads: is there a leader to join? */
void zk_election_join(zk_election_t *election, int32_t place, const zk_notification_t *notification,
                      int64_t mono_ms);

/* ---- election_lists.c ---- */

/* Must the quorum AGREES, which has our vote, wait because another server uses another list?  Logs it once in an
 * election. */
bool zk_election_is_held_back(zk_election_t *election, const bool *agrees, int64_t mono_ms);

/* Is this server the only voter of a list with other members?  Its quorum then shows nothing about another leader. */
bool zk_election_asks_members(const zk_election_t *election);

/* Server SID has sent a vote or refused a connection.  A sole voter stops waiting when all members have. */
void zk_election_note_response(zk_election_t *election, int64_t sid, int64_t mono_ms);

/* Should CANDIDATE be left out, because a voter with another list cannot vote for it, and the voters of both lists can
 * elect one of themselves? */
bool zk_election_passes_over(const zk_election_t *election, int64_t candidate, int64_t mono_ms);

/* Is our list the result of a reconfiguration?  A member that slept through it may know none of the others. */
bool zk_election_is_reconfigured(const zk_election_t *election);

#endif
