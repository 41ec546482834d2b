/* handover.h -- tells whether a leader can hand over, and what became of its last attempt.
 *
 * The event ZK_ZAB_HANDOVER begins one; handover.c has the steps. */
#ifndef ZK_ZAB_HANDOVER_H
#define ZK_ZAB_HANDOVER_H

#include "zab/zab.h"

/* Instead of a sid: the voter that is ready first. */
#define ZK_HANDOVER_ANY INT64_C(-1)

typedef enum zk_handover_refusal {
    ZK_HANDOVER_POSSIBLE,
    ZK_HANDOVER_STANDALONE,
    ZK_HANDOVER_NOT_LEADER, /* or a leader that does not serve yet */
    ZK_HANDOVER_BUSY,       /* a handover is under way */
    ZK_HANDOVER_RECONFIGURING,
    ZK_HANDOVER_LEADS_ALREADY, /* the named server is this one */
    ZK_HANDOVER_UNKNOWN_SERVER,
    ZK_HANDOVER_OBSERVER,
    ZK_HANDOVER_NO_WEIGHT,
    ZK_HANDOVER_NOT_FOLLOWING,
    ZK_HANDOVER_UNSUPPORTED,  /* the named server runs ZooKeeper, or too many others do */
    ZK_HANDOVER_LISTS_DIFFER, /* only an election compares the members' server lists */
    ZK_HANDOVER_NO_QUORUM     /* the voters that follow could not go on with another leader */
} zk_handover_refusal_t;

/* Why ZK_ZAB_HANDOVER to SID, or to ZK_HANDOVER_ANY, would do nothing now. */
zk_handover_refusal_t zk_handover_refusal(const zk_zab_t *zab, int64_t sid);
/* That in words, for a message: no capital and no full stop. */
const char *zk_handover_refusal_text(zk_handover_refusal_t refusal);

/* Why a leader hands over although it could continue.  HANDOVER carries the value. */
typedef enum zk_handover_cause {
    ZK_HANDOVER_REQUIRED = 0, /* not voluntary: a command, a shutdown, or the end of the epoch */
    ZK_HANDOVER_HUNG_DISK = 1,
    ZK_HANDOVER_SLOW_DISK = 2,
    ZK_HANDOVER_PREFERENCE = 3,
    ZK_HANDOVER_CAUSES
} zk_handover_cause_t;

/* The time until a leader may hand over for CAUSE again; 0: it may now. */
int64_t zk_handover_wait_ms(const zk_zab_t *zab, zk_handover_cause_t cause);

typedef enum zk_handover_state {
    ZK_HANDOVER_NONE,      /* none since this server started */
    ZK_HANDOVER_UNDER_WAY, /* it serves as leader, and waits for the successor to be ready: five seconds at most */
    ZK_HANDOVER_GIVEN_UP,  /* no successor was ready in time, or the role ended otherwise */
    ZK_HANDOVER_LEFT       /* it has left its role.  zk_zab_leader tells who leads once it serves again: a successor
                            * that fails or stalls is replaced by an election */
} zk_handover_state_t;

/* The last handover that this server began as leader. */
typedef struct zk_handover_view {
    zk_handover_state_t state;
    int64_t number;    /* counts them, from 1 */
    int64_t successor; /* ZK_HANDOVER_ANY: not chosen, or left to an election */
} zk_handover_view_t;

zk_handover_view_t zk_handover_view(const zk_zab_t *zab);

#endif
