/* survey_links.h -- spreads the question of a survey over the links between servers, and brings the answers back. */
#ifndef ZK_REPLICA_DIAGNOSTICS_SURVEY_LINKS_H
#define ZK_REPLICA_DIAGNOSTICS_SURVEY_LINKS_H

#include "replica/replica.h"

/* Send the encoded QUESTION on all links but *CAME_BY (may be NULL), and append a zk_survey_neighbour_t for each of
 * them to NEIGHBOURS. */
void zk_survey_links_spread(zk_replica_t *replica, zk_str_t question, const uint64_t *came_by, zk_buffer_t *neighbours);
/* The same at the ORIGIN, for REQUEST of a client with IDENTITIES.  False: it is too long for a packet. */
bool zk_survey_links_ask(zk_replica_t *replica, const zk_survey_origin_t *origin, const zk_survey_request_t *request,
                         const zk_identities_t *identities, zk_buffer_t *neighbours);

/* Send the WHOLE answer of this server, in pieces that fit a packet. */
void zk_survey_links_answer(zk_replica_t *replica, const zk_survey_piece_t *whole);
/* Send the encoded PIECE one link nearer to ORIGIN; MAY_GO_UP: also to the server that this one follows. */
void zk_survey_links_pass_on(zk_replica_t *replica, const zk_survey_origin_t *origin, zk_str_t piece, bool may_go_up);

#endif
