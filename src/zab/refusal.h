/* refusal.h -- reports why a member refuses its leader, or has none. */
#ifndef ZK_ZAB_REFUSAL_H
#define ZK_ZAB_REFUSAL_H

#include "zab/zab.h"

/* Why this server has refused its last leader, as "refuses to follow server N: ..."; NULL if it has not.  The
 * operator's choices follow from ZK_HEALTH_CHOICES on. */
const char *zk_zab_refusal(const zk_zab_t *zab);

/* Has this server refused a leader that serves?  If the refused server is only a candidate, it may be the one at fault,
 * and a failed health check would restart or replace the intact members. */
bool zk_zab_has_lasting_refusal(const zk_zab_t *zab);

#define ZK_NOT_FOLLOWED                                                                                                \
    "was elected, but too few members followed it. Run 'zkserver status' on the others. If they refuse its data, "     \
    "stop this server, so that they can elect another one"

/* If this server knows more than missing votes about why it has no leader, append the reason, a period, and advice. */
void zk_zab_explain(const zk_zab_t *zab, zk_buffer_t *out);

#endif
