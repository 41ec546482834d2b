/* preference.h -- moves the leader role to a preferred voter, and explains why none leads. */
#ifndef ZK_ZAB_PREFERENCE_H
#define ZK_ZAB_PREFERENCE_H

#include "zab/zab.h"

/* What a leader knows of one learner. */
typedef struct zk_peer_preference {
    bool is_awaited;       /* it has not responded to the last poll */
    bool is_late;          /* that was so when the next poll was due */
    uint32_t flags;        /* of its last response */
    int32_t healthy_polls; /* consecutive polls at which it could have led */
    const char *failure;   /* why the last attempt to make it the leader failed; NULL: none did */
} zk_peer_preference_t;

typedef struct zk_preference {
    /* The caller sets these two directly. */
    bool is_drained;
    bool lacks_storage; /* the disk is nearly full, or data files are missing */

    int64_t sids[ZK_VOTERS_MAX];
    int32_t count;
    int64_t commanded_epoch; /* the one after this server's last handover, if an operator requested that; else 0 */
    int64_t candidate;       /* the voter to which the members test their connections; -1: none */
    uint32_t probe_flag;     /* the result of this server's test; 0: none yet */
    int32_t probe_polls;     /* leader: polls since it chose the candidate */
    int64_t next_poll_ms;
} zk_preference_t;

/* The state of ZAB that the caller may update between two steps. */
zk_preference_t *zk_zab_preference(zk_zab_t *zab);

/* Prefer the COUNT servers in SIDS, at most ZK_VOTERS_MAX.  With none, every leader keeps its role. */
void zk_preference_set(zk_preference_t *preference, const int64_t *sids, int32_t count);

/* The server to which the caller must test a new connection; -1: none.  To be called about once a second. */
int64_t zk_preference_probe_target(const zk_preference_t *preference);
/* Report the result of that test. */
void zk_preference_probed(zk_preference_t *preference, bool can_connect);

/* If no preferred voter leads and this server knows why, append the reason to OUT and return true. */
bool zk_preference_explain(const zk_zab_t *zab, zk_buffer_t *out);

#endif
