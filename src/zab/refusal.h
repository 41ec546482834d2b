/* refusal.h -- reports why a member refuses its leader. */
#ifndef ZK_ZAB_REFUSAL_H
#define ZK_ZAB_REFUSAL_H

#include "zab/zab.h"

/* Why this server has refused its last leader, as "refuses to follow server N: ..."; NULL if it has not.  The
 * operator's choices follow from ZK_HEALTH_CHOICES on. */
const char *zk_zab_refusal(const zk_zab_t *zab);

#endif
