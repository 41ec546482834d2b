/* foreign_lists.h -- server lists of peers that differ from ours, and what those peers last said.
 *
 * An operator changes the lists one server at a time, so peers may use another list for a while.
 * Votes carry the sender's list; the ones that differ are kept here.  election_lists.c says what
 * they mean for an election. */
#ifndef ZK_ZAB_FOREIGN_LISTS_H
#define ZK_ZAB_FOREIGN_LISTS_H

#include "zab/election.h"

typedef struct zk_foreign_list {
    int64_t sid;               /* of the server that uses it */
    int64_t heard_mono_ms;     /* 0: it now has our list */
    int64_t ended_mono_ms;     /* since when it refuses connections; 0: it does not */
    zk_server_state_t state;   /* of its last notification ... */
    zk_vote_t vote;            /* ... and the vote in it */
    zk_str_t text;             /* owned by this struct */
    zk_server_list_t *servers; /* what it says; NULL when it does not parse */
} zk_foreign_list_t;

typedef struct zk_foreign_lists {
    zk_foreign_list_t *items;
    int32_t count, capacity;
} zk_foreign_lists_t;

void zk_foreign_lists_free(zk_foreign_lists_t *lists);

/* Server SID has sent NOTIFICATION.  Keep its list if it differs from OURS, and log the difference once. */
void zk_foreign_lists_note(zk_foreign_lists_t *lists, const zk_server_list_t *ours, int64_t sid,
                           const zk_notification_t *notification, int64_t mono_ms);

/* Server SID has no running process. */
void zk_foreign_lists_ended(zk_foreign_lists_t *lists, int64_t sid, int64_t mono_ms);

/* What is kept of server SID; NULL: it never sent another list. */
zk_foreign_list_t *zk_foreign_lists_find(const zk_foreign_lists_t *lists, int64_t sid);

/* Did server SID send a list that differs from OURS and names the same voters under the same
 * rule? */
bool zk_foreign_lists_has_our_voters(const zk_foreign_lists_t *lists, const zk_server_list_t *ours,
                                     int64_t sid);

/* The list that server SID uses: OURS unless it sent another one; NULL if that does not parse. */
const zk_server_list_t *zk_foreign_lists_of(const zk_foreign_lists_t *lists,
                                            const zk_server_list_t *ours, int64_t sid);

#endif
