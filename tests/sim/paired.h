/* paired.h -- compares the service that clients get with the defaults and with ZooKeeper's behaviour. */
#ifndef SIM_PAIRED_H
#define SIM_PAIRED_H

#include "sim/run.h"

enum {
    SIM_PAIRED_FAULTS_MAX = 3,
    SIM_PAIRED_WRITE_PAUSE_MS = 400,
    SIM_PAIRED_DIAL_PAUSE_MS = 500 /* the mean of the Java client's */
};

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
    SIM_PAIRED_SLOW_DISKS, /* of its role and all higher roles */
    SIM_PAIRED_EMPTIED_DISK,
    SIM_PAIRED_RECONFIGURATION,
    SIM_PAIRED_HANDOVER,
    SIM_PAIRED_KINDS
} sim_paired_kind_t;

/* Faults overlap within an episode.  It begins with a healthy ensemble and evenly spread clients, so that both runs are
 * comparable even if they have different leaders.  Roles are numbered then: 0 leads, and observers come last. */
typedef struct sim_paired_fault {
    sim_paired_kind_t kind;
    int episode, role;
    int64_t begin_ms, length_ms; /* within the episode */
    int sync_ms;                 /* of slow disks */
    bool is_left_out;
} sim_paired_fault_t;

typedef struct sim_paired_plan {
    uint64_t seed;
    sim_config_t config;
    bool has_member_down; /* the last follower, throughout each episode */
    int dying_role;       /* of the server whose extra client dies at the beginning of each episode */
    bool has_watches;     /* the readers have persistent watches */
    int batch;            /* the writer of role 1 sends so many writes at once */
    sim_paired_fault_t faults[SIM_PAIRED_FAULTS_MAX];
    int faults_count, episodes;
} sim_paired_plan_t;

/* What one client experienced. */
typedef struct sim_paired_service {
    int64_t expired, disconnects;
    int64_t near_timeouts; /* it would have disconnected, had its last response come a request earlier */
    int64_t wait_ms;       /* the longest */
    bool has_abandoned;    /* a connection attempt, whose request can still arrive and take the session away */
    bool has_visited[SIM_SERVERS_MAX]; /* by role: it was connected to that server */
} sim_paired_service_t;

/* What the faults did to one server. */
typedef struct sim_paired_exposure {
    int64_t restarts;
    int64_t unresponsive_ms; /* the longest time for which it was stalled, or unreachable for clients */
    int64_t isolated_ms;     /* the longest time for which it ran and could not reach a quorum */
    int64_t commit_ms;       /* the longest time that slow disks and links added to a write */
    int64_t overdue_ms;      /* for how long that exceeded the read timeout of the clients */
} sim_paired_exposure_t;

/* What happened in one episode. */
typedef struct sim_paired_result {
    sim_paired_service_t clients[SIM_CLIENTS_MAX];  /* a reader and a writer for each role */
    sim_paired_exposure_t servers[SIM_SERVERS_MAX]; /* by role */
    int64_t lock_ms;               /* until the session of the dead client was closed */
    int64_t join_ms;               /* from the end of the faults until all servers served */
    int64_t elections, departures; /* new epochs; voters that have left their role, also to return to it */
    bool was_leader_silent;        /* for leaderTimeoutMs */
} sim_paired_result_t;

/* Run one episode of PLAN on SIM (paired_episode.c). */
void sim_paired_episode(sim_t *sim, const sim_paired_plan_t *plan, int episode, sim_paired_result_t *result);

/* Fail SIM if the result with the defaults (OURS) is worse than THEIRS (paired_verdict.c). */
void sim_paired_judge(sim_t *sim, const sim_paired_plan_t *plan, int episode, const sim_paired_result_t *ours,
                      const sim_paired_result_t *theirs);

/* Run SEED twice, and fail if the defaults are worse (paired.c). */
void sim_paired_run(const sim_run_options_t *options, uint64_t seed, sim_outcome_t *outcome);

#endif
