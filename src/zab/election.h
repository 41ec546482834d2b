/* election.h -- fast leader election: elects the server with the longest history.
 *
 * Every server votes for the best candidate it knows, better meaning a higher (peer epoch, zxid,
 * id), and sends its vote to all voters whenever it changes.  When a quorum has the same vote and
 * no better one comes for a moment, the election is over.  A server that finds the others already
 * following or leading joins them instead.  Rounds keep votes of different elections apart.
 *
 * Facts: upstream FastLeaderElection.java; docs/developing/quorum-protocol.md. */
#ifndef ZK_ZAB_ELECTION_H
#define ZK_ZAB_ELECTION_H

#include "zab/lacking.h"
#include "zab/zab.h"

typedef struct zk_vote {
    int64_t leader;
    int64_t zxid;
    int64_t round; /* electionEpoch */
    int64_t peer_epoch;
} zk_vote_t;

/* Flags of a notification; see silence.c. */
enum {
    ZK_NOTIFICATION_ASKS = 1,   /* the sender wants an answer, though it has a leader */
    ZK_NOTIFICATION_MISSES = 2, /* that leader is silent */
    ZK_NOTIFICATION_WAITS = 4,  /* the same, but the sender's backoff has not run out; only 70266398 reads it */
    ZK_NOTIFICATION_HEARTBEAT = 8 /* it only carries a heartbeat; see heartbeat.c */
};

/* One message of the election port. */
typedef struct zk_notification {
    zk_server_state_t state; /* of the sender */
    zk_vote_t vote;
    int32_t version;      /* 0 in the short forms */
    zk_str_t config_text; /* null where the form has none */
    /* Of a sender without a state (zxid -1): the last zxid that its files prove it held.  It
     * follows the text, where upstream does not read; ZK_HELD_UNKNOWN if it is absent. */
    int64_t held_zxid;
    /* Of a sender that is LOOKING and has a state: the proposed list, if its txn is in the log of the
     * sender or of the server it votes for, at the same place; null if it is absent. */
    zk_str_t next_text;
    uint8_t flags;      /* after one of those two */
    zk_str_t heartbeat; /* after the flags, with ZK_NOTIFICATION_HEARTBEAT */
} zk_notification_t;

/* Decode a frame body in any of the forms that upstream accepts; false: ignore it. */
bool zk_notification_decode(zk_notification_t *notification, zk_str_t bytes);
void zk_notification_encode(const zk_notification_t *notification, zk_buffer_t *buffer);

/* What the data of a candidate is worth, before epoch and zxid are compared.  A server with a txn of an epoch has
 * entered that epoch, so peer epoch 0 with a zxid of a later one is free to mark the data of standing.c. */
typedef enum zk_vote_rank { ZK_RANK_EMPTY, ZK_RANK_UNCONFIRMED, ZK_RANK_SERVED } zk_vote_rank_t;
zk_vote_rank_t zk_vote_rank(const zk_vote_t *vote);

/* A total order: is A a better candidate than B?  Servers without weight in the list in force never
 * are: a proposed list may not be known to all voters, who then could not agree on its servers. */
bool zk_vote_is_better(const zk_voters_t *voters, const zk_vote_t *a, const zk_vote_t *b);

/* Does the history of the candidate of VOTE have the txn that proposed the next list?  Only txns
 * of the same epoch tell: in a later epoch the list is in force already, or its txn was discarded. */
bool zk_vote_has_next(const zk_voters_t *voters, const zk_vote_t *vote);

typedef struct zk_election zk_election_t;

/* OPTIONS and VOTERS must outlive the election (they are zab's own). */
zk_election_t *zk_election_create(const zk_zab_options_t *options, const zk_voters_t *voters);
void zk_election_destroy(zk_election_t *election);

/* The voters have changed as MOVES says: what is known of each moves with it. */
void zk_election_move_voters(zk_election_t *election, const zk_voters_moves_t *moves);

/* After zk_election_begin: decide at once for LEADER, which the former leader named. */
void zk_election_appoint(zk_election_t *election, int64_t leader, int64_t mono_ms);
/* The same for the voter LEADER of a handover, and tell all members. */
void zk_election_announce(zk_election_t *election, int64_t leader, int64_t mono_ms, zk_zab_outputs_t *outputs);
/* Is no other server list known, for which an election might be held back? */
bool zk_election_may_be_skipped(const zk_election_t *election, int64_t mono_ms);

/* Set the state of this server for the next elections.  IS_NEW: it has never had a state but a
 * restored or standalone one, so it votes only as long as no candidate has an epoch or a higher rank.  HELD_ZXID: the
 * last zxid that its damaged files prove it held, sent to the others while it may not vote. */
void zk_election_set_state(zk_election_t *election, bool is_new, int64_t held_zxid);

/* After that: this server was refused, and gives up its vote like a new one.  It then tells that it holds EPOCH and
 * ZXID. */
void zk_election_set_refused(zk_election_t *election, int64_t epoch, int64_t zxid);

/* Enter LOOKING with this server as the first candidate: its last durable ZXID (-1: it may not vote
 * nor be voted for) and its currentEpoch.  OUTPUTS NULL: the vote is not sent. */
void zk_election_begin(zk_election_t *election, int64_t zxid, int64_t peer_epoch, int64_t mono_ms,
                       zk_zab_outputs_t *outputs);

/* Handle a frame from SID, in any state: answer it if necessary, and count it while LOOKING.
 * Returns true when a voter of the vote that made us the leader looks for another one, or when another voter leads
 * too. */
bool zk_election_receive(zk_election_t *election, int64_t sid, zk_str_t bytes, int64_t mono_ms,
                         zk_zab_outputs_t *outputs);

/* Did server SID send a list that differs from ours and names the same voters under the same rule?
 * If so, a later version of its list does not matter: each quorum of one list shares a member with
 * each quorum of the other. */
bool zk_election_has_our_voters(const zk_election_t *election, int64_t sid);

/* Did SID last send a list under which a quorum needs none of our voters?  False for one of our voters, because every
 * quorum that it joins has one of them. */
bool zk_election_could_secede(const zk_election_t *election, int64_t sid);

/* Does server SID use a list with other voters, which it will not replace by ours? */
bool zk_election_has_other_list(const zk_election_t *election, int64_t sid, int64_t mono_ms);

/* Server SID has no running process: do not wait for its vote. */
void zk_election_refused(zk_election_t *election, int64_t sid, int64_t mono_ms);

/* After zk_election_begin: do not wait for the vote of SID, unless it sends one.  -1: nobody. */
void zk_election_do_without(zk_election_t *election, int64_t sid);

/* Send SID this server's state and vote, with FLAGS. */
void zk_election_tell(zk_election_t *election, int64_t sid, uint8_t flags, zk_zab_outputs_t *outputs);

/* The same with a HEARTBEAT, from a server that has a role. */
void zk_election_send_heartbeat(zk_election_t *election, int64_t sid, zk_str_t heartbeat, zk_zab_outputs_t *outputs);

/* Resend votes, and decide when no better vote has come for a moment. */
void zk_election_tick(zk_election_t *election, int64_t mono_ms, zk_zab_outputs_t *outputs);

/* This server leads, and member SID does not follow it: send it our vote and list, if it may have slept through a
 * reconfiguration. */
void zk_election_call(zk_election_t *election, int64_t sid, zk_zab_outputs_t *outputs);

/* Is there a decision?  From then on the state is no longer LOOKING, and *VOTE is the current
 * vote. */
bool zk_election_is_decided(const zk_election_t *election, zk_vote_t *vote);
zk_server_state_t zk_election_state(const zk_election_t *election);

/* False when this server took part without a vote. */
bool zk_election_has_vote(const zk_election_t *election);

/* The last vote of SID for itself, with its currentEpoch and zxid.  False: none was received. */
bool zk_election_offer(const zk_election_t *election, int64_t sid, zk_vote_t *offer);

/* Server SID has another history: votes for it are ignored until UNTIL_MS. */
void zk_election_shun(zk_election_t *election, int64_t sid, int64_t until_ms);

/* This server could not connect to its leader SID.  If the remaining voters are a quorum, ignore votes for SID and for
 * servers excluded before, until this server serves or UNTIL_MS. */
void zk_election_exclude(zk_election_t *election, int64_t sid, int64_t until_ms);

/* This server serves in EPOCH: include that in its answers to servers that are LOOKING. */
void zk_election_synced(zk_election_t *election, int64_t epoch);

/* While LOOKING: see zk_zab_explain. */
void zk_election_explain(const zk_election_t *election, int64_t mono_ms, zk_buffer_t *out);

int64_t zk_election_took_ms(const zk_election_t *election);

/* Voters whose vote is known in this election, this server's own included. */
int32_t zk_election_heard(const zk_election_t *election);

#endif
