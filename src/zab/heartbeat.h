/* heartbeat.h -- exchanges heartbeats, and tells for how long they let a server answer its clients. */
#ifndef ZK_ZAB_HEARTBEAT_H
#define ZK_ZAB_HEARTBEAT_H

#include "zab/recent.h"
#include "zab/witness.h"
#include "zab/zab.h"

enum { ZK_HEARTBEAT_BITS = 32 /* of zk_zab_server_bit */ };

/* What a leader, or a follower that observers follow, knows from the heartbeats of one learner. */
typedef struct zk_peer_heartbeat {
    int64_t followed_ms;      /* it followed this server at this time or later */
    int64_t stamp, came_ms;   /* the last time that it told, by its clock, and when that came */
    int64_t sent_ms;          /* about when it sent that, by this server's clock */
    int64_t silent_since_ms;  /* came_ms, postponed by stalls of this server */
    bool has_plain_observers; /* observers without heartbeats follow it */
    uint64_t link_id;
    int64_t link_followed_ms, link_stamp; /* followed_ms and stamp by the quorum link alone */
    int64_t bypassed_ms;                  /* when its last answer on the election link came */
    int64_t reported_stamp;               /* it has reported all sessions that were active before this stamp */
    int32_t observer_lag_ms;              /* how far the reports of its observers lag */
    bool has_lagging_observer;            /* at its last report, or since then */
} zk_peer_heartbeat_t;

/* Of one role. */
typedef struct zk_heartbeat {
    int64_t confirmed_ms; /* no later leader began before this time; INT64_MAX: this server needs no lease */
    int64_t renewed_ms;   /* when that confirmation came */
    int64_t renewals;     /* how many have come */
    zk_recent_t ages;     /* how old the last few were when they came, negated */
    zk_witnesses_t witnesses;
    int32_t timeout_ms;   /* leader_timeout_ms; the leader's, if that is longer */
    int32_t pause_ms;     /* how long one step of the leader may take; never part of the lease */
    zk_recent_t pauses;   /* leader: recent estimates of that */
    int64_t quorum_ms;    /* leader: up to when a quorum has responded; see session_reports.c */
    int64_t stall_ms;     /* leader: the stalls that zk_zab_take_stall_ms has not returned yet */
    int64_t next_beat_ms;
    int64_t greeted_ms; /* learner: when it sent its first packet; its stamps count from then */
    int64_t beat_ms;    /* learner: when the newest heartbeat first came */
    int64_t leader_stamp; /* learner: of the newest heartbeat */
    int64_t link_stamp;   /* learner: the same by the quorum link alone */
    int64_t link_lag_ms;  /* learner: how far the quorum link was behind the election link at renewed_ms */
    uint64_t link_id;     /* learner: as its leader has chosen it */
    bool is_early;      /* the leader may be replaced before sync_limit */
    bool postpones;     /* the leader postpones the deadlines of sessions while it hears no quorum */
    bool is_mode_logged, is_doubt_logged;
    bool has_lost_observer;               /* to be told to the leader */
    int64_t missed_ms[ZK_HEARTBEAT_BITS]; /* by bit: see zk_zab_missed_ms; 0: never */
} zk_heartbeat_t;

struct zk_peer;

/* A role begins. */
void zk_heartbeat_begin(zk_zab_t *zab);
void zk_heartbeat_tick(zk_zab_t *zab, zk_zab_outputs_t *outputs);
/* If the notification BYTES from server SID carries a heartbeat, handle it and return true. */
bool zk_heartbeat_receive(zk_zab_t *zab, int64_t sid, zk_str_t bytes, zk_zab_outputs_t *outputs);
/* The shortest time without a heartbeat after which the leader is suspected. */
int64_t zk_heartbeat_suspicion_ms(const zk_zab_t *zab);
/* How often they are sent. */
int64_t zk_heartbeat_interval_ms(const zk_zab_t *zab);
/* The least time that a confirmation has lately needed to come here: about a round trip. */
int64_t zk_heartbeat_round_trip_ms(const zk_zab_t *zab);

/* ---- the leader's side ---- */

/* PEER has sent its first packet. */
void zk_heartbeat_welcome(const zk_zab_t *zab, struct zk_peer *peer);
/* As leader: find out since when the voters confirm this server. */
void zk_heartbeat_count(zk_zab_t *zab);
/* Send one to PEER, if it knows them. */
void zk_heartbeat_send(const zk_zab_t *zab, const struct zk_peer *peer, zk_zab_outputs_t *outputs);
/* Take PEER's answer; false: it does not decode. */
bool zk_heartbeat_take_answer(zk_zab_t *zab, struct zk_peer *peer, zk_str_t data);
/* The link of PEER has ended. */
void zk_heartbeat_lose(zk_zab_t *zab, const struct zk_peer *peer);
/* As leader: may the others have replaced this server by now? */
bool zk_heartbeat_is_overdue(const zk_zab_t *zab);

/* ---- the learner's side ---- */

/* Take one from the leader and answer it; false: it does not decode. */
bool zk_heartbeat_answer(zk_zab_t *zab, zk_str_t data, zk_zab_outputs_t *outputs);

/* Leader: one of its steps may take PAUSE_MS.  Its learners wait at least that long, until later calls have named
 * less for some seconds. */
void zk_heartbeat_allow_pause(zk_zab_t *zab, int64_t pause_ms);
/* The same, and tell the learners at once, before the proposal that causes the pause. */
void zk_heartbeat_announce_pause(zk_zab_t *zab, int64_t pause_ms, zk_zab_outputs_t *outputs);
/* The caller is about to block in fsync: tell the learners to wait up to syncLimit for the next heartbeat. */
void zk_heartbeat_announce_fsync(zk_zab_t *zab, zk_zab_outputs_t *outputs);

#endif
