/* no_leader.h -- adds to the response to `srvr` why a member has no leader. */
#ifndef ZK_ADMIN_NO_LEADER_H
#define ZK_ADMIN_NO_LEADER_H

#include "admin/fourlw.h"

/* Append the line ZK_HEALTH_NO_LEADER_KEY, if the member knows a reason other than a refusal of its own. */
void zk_no_leader_print(const zk_admin_facts_t *facts, zk_buffer_t *out);

/* As zk_fourlw_answer, with that line.  Does nothing and returns false unless WORD is `srvr` and there is a reason. */
bool zk_no_leader_answer(zk_fourlw_t *fourlw, const zk_admin_facts_t *facts, uint64_t client, uint32_t word,
                         zk_str_t argument);

#endif
