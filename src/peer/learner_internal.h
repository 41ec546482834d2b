/* learner_internal.h -- the links of the quorum port, shared by the files that handle them.
 *
 *   learner_link.c    opens, writes and ends links
 *   learner_input.c   packets and snapshots that come
 *   leader_connect.c  our link to the leader
 *   address_check.c   whether the leader's address still answers
 *   figures.c         what was sent and received, for operators */
#ifndef ZK_PEER_LEARNER_INTERNAL_H
#define ZK_PEER_LEARNER_INTERNAL_H

#include "peer/peer_internal.h"

typedef enum zk_learner_state {
    ZK_LEARNER_OPEN,
    ZK_LEARNER_CLOSING, /* output is being written, then the link ends */
    ZK_LEARNER_LINGER,  /* sending is shut down, waiting for the peer to close */
    ZK_LEARNER_BROKEN   /* socket closed */
} zk_learner_state_t;

/* One connection of the quorum port. */
struct zk_learner_link {
    zk_peer_link_t base;
    uint64_t number;
    int64_t sid; /* of our leader, or what a learner claims; -1: not known yet */
    zk_port_kind_t kind;
    zk_learner_state_t state;
    zk_buffer_t in;
    size_t needed; /* bytes needed in `in` for the next packet */
    bool paused;
    bool awaited; /* call `drained` when the output is written */
    bool waiting; /* the next tick reads `in` again */
    bool told;    /* `gone` was called */
    bool in_snapshot;
    zk_peer_snapshot_t snapshot;
    int64_t deadline_ms; /* CLOSING, LINGER */
    bool is_pinged;      /* UPTODATE has come: from then on our leader sends pings */
    int64_t quiet_ms;    /* since when nothing came, or when its address last answered */
    int64_t opened_ms;
    int64_t received, requests, sent; /* packets since then, or since zk_peers_reset_figures */
    int64_t queued;                   /* packets since the output was empty last */
    size_t largest_bytes;             /* of one zk_peers_send since then */
    struct zk_learner_link *next;
};

/* ---- learner_link.c ---- */

/* Make a link of STREAM in POOL; DIALLED: ours to the leader.  NULL when it cannot be polled. */
zk_learner_link_t *zk_learner_link_make(zk_peers_t *peers, zk_stream_t stream, apr_pool_t *pool,
                                        bool dialled);
/* Close the socket at once; the next tick calls `gone` and frees the memory. */
void zk_learner_link_break(zk_learner_link_t *link);
/* The same, and log WHY. */
void zk_learner_link_refuse(zk_learner_link_t *link, const char *why);

/* ---- learner_input.c ---- */

/* Read once from LINK, and deliver what is complete. */
void zk_learner_link_read(zk_learner_link_t *link);
/* Deliver what was received earlier, unless LINK is paused. */
void zk_learner_link_deliver_waiting(zk_learner_link_t *link);
/* Continue the login of LINK.  When it is over, packets follow. */
void zk_learner_link_continue_login(zk_learner_link_t *link);

/* ---- leader_connect.c ---- */

/* End the attempt, and the link that is not logged in yet. */
void zk_leader_dial_end(zk_leader_dial_t *leader);
/* Run the timers of the attempt; returns whether it is under way. */
bool zk_leader_dial_tick(zk_peers_t *peers);

#endif
