/* paired.h -- compares the service that clients get with the defaults and with ZooKeeper's behaviour. */
#ifndef SIM_PAIRED_H
#define SIM_PAIRED_H

#include "sim/run.h"

enum { SIM_PAIRED_FAULTS_MAX = 3 };

typedef enum sim_paired_kind {
    SIM_PAIRED_STALL,
    SIM_PAIRED_STALLS, /* of whichever server leads, six times in a minute */
    SIM_PAIRED_CRASH,
    SIM_PAIRED_CUT,         /* from the other servers */
    SIM_PAIRED_UNREACHABLE, /* also for clients */
    SIM_PAIRED_CUT_ALL,
    SIM_PAIRED_SLOW_LINKS,
    SIM_PAIRED_CONGESTION, /* of the quorum link */
    SIM_PAIRED_SLOW_DISK,
    SIM_PAIRED_KINDS
} sim_paired_kind_t;

/* Faults overlap within an episode.  It begins with a healthy ensemble and evenly spread clients, so that both runs are
 * comparable even if they have different leaders.  Roles are numbered then: 0 leads, and observers come last. */
typedef struct sim_paired_fault {
    sim_paired_kind_t kind;
    int episode, role;
    int64_t begin_ms, length_ms; /* within the episode */
    bool is_left_out;
} sim_paired_fault_t;

typedef struct sim_paired_plan {
    sim_config_t config;
    bool has_member_down; /* the last follower, throughout each episode */
    int dying_role;       /* of the server whose extra client dies at the beginning of each episode */
    sim_paired_fault_t faults[SIM_PAIRED_FAULTS_MAX];
    int faults_count, episodes;
} sim_paired_plan_t;

/* What happened in one episode. */
typedef struct sim_paired_result {
    int64_t expired, disconnects; /* of live clients */
    int64_t near_timeouts;        /* a client would have disconnected, had its last response come a request earlier */
    int64_t read_ms, write_ms;    /* the longest waits */
    int64_t lock_ms;              /* until the session of the dead client was closed */
    int64_t elections, departures; /* new epochs; voters that have left their role, also to return to it */
    int64_t isolated_ms; /* the longest time for which the faults kept a running server from reaching a quorum */
    int64_t leader_silent_ms; /* the longest time for which they kept a leader from a quorum, or stalled it */
} sim_paired_result_t;

/* Run one episode of PLAN on SIM (paired_episode.c). */
void sim_paired_episode(sim_t *sim, const sim_paired_plan_t *plan, int episode, sim_paired_result_t *result);

/* Run SEED twice, and fail if the defaults are worse (paired.c). */
void sim_paired_run(const sim_run_options_t *options, uint64_t seed, sim_outcome_t *outcome);

#endif
