/* session_reports.h -- tracks how complete the learners' reports of active sessions are. */
#ifndef ZK_ZAB_SESSION_REPORTS_H
#define ZK_ZAB_SESSION_REPORTS_H

#include "zab/zab.h"

struct zk_peer;

/* Server SID, last heard at HEARD_MS, may have served clients that it could not report. */
void zk_session_reports_missed(zk_zab_t *zab, int64_t sid, int64_t heard_ms);
/* PEER has answered a PING, with its active sessions. */
void zk_session_reports_received(struct zk_peer *peer);
/* As a follower: how far the reports of its observers lag; 0: they do not. */
int32_t zk_session_reports_lag_ms(const zk_zab_t *zab);
/* Note the learners that have sent no heartbeat for leader_timeout_ms before CLOCK_MS as missed. */
void zk_session_reports_note_silent(zk_zab_t *zab, int64_t clock_ms);
/* As leader, after each heartbeat: note up to when a quorum has responded, and account for a stall that has ended. */
void zk_session_reports_count_quorum(zk_zab_t *zab);

#endif
