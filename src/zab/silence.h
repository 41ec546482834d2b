/* silence.h -- notices that the leader has fallen silent, and asks the voters before this server leaves it. */
#ifndef ZK_ZAB_SILENCE_H
#define ZK_ZAB_SILENCE_H

#include "zab/recent.h"
#include "zab/zab.h"

/* Of one role as learner.  Times are those of `running_ms`. */
typedef struct zk_silence {
    int64_t running_ms; /* how long this process has run since it began to serve, without its pauses */
    int64_t counted_ms; /* the monotonic time up to which that is counted */
    int64_t heard_ms;   /* the leader's last packet, or answer to a question */
    int64_t useful_ms;  /* its last confirmation, or such an answer */
    int64_t confirmed_ms;
    zk_recent_t gaps; /* between confirmations */
    int64_t next_question_ms;
    int64_t promised_ms;               /* monotonic: when this server last sent its agreement; 0: none */
    bool misses;                       /* the voters are being asked */
    int64_t agreed_ms[ZK_VOTERS_MAX];  /* by place: when that voter last had no leader, either; 0: it has ours */
} zk_silence_t;

/* This server begins to serve. */
void zk_silence_begin(zk_zab_t *zab);
/* A packet of the leader has come; and it had a newer confirmation. */
void zk_silence_heard(zk_zab_t *zab);
void zk_silence_confirmed(zk_zab_t *zab);
/* As learner. */
void zk_silence_tick(zk_zab_t *zab, zk_zab_outputs_t *outputs);
/* In any state: BYTES have come from server SID on the election port.  Answer a question, and count an answer. */
void zk_silence_receive(zk_zab_t *zab, int64_t sid, zk_str_t bytes, zk_zab_outputs_t *outputs);

#endif
