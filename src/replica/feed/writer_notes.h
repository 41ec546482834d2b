/* writer_notes.h -- notes the address and identities of the clients whose writes this server sees, for history. */
#ifndef ZK_REPLICA_FEED_WRITER_NOTES_H
#define ZK_REPLICA_FEED_WRITER_NOTES_H

#include "replica/replica.h"

struct zk_request;

/* ---- for the caller of the replica ---- */

/* Begin to take notes, after those in LINES.  Without this call there are none. */
void zk_writer_notes_start(zk_replica_t *replica, zk_str_t lines);

/* The lines of the notes that are not saved yet; the caller empties it.  NULL: no notes are taken. */
zk_buffer_t *zk_writer_notes_unsaved(zk_replica_t *replica);

/* TO replaces FROM, and goes on with its notes; zk_writer_notes_unsaved stays the same buffer. */
void zk_writer_notes_move(zk_replica_t *to, zk_replica_t *from);

/* ---- for the replica ---- */

void zk_writer_notes_destroy(zk_replica_t *replica);

/* The txn with HEADER, for which REQUEST (may be NULL) of a client of this server waits, is applied next. */
void zk_writer_notes_own(zk_replica_t *replica, const struct zk_request *request, const zk_txn_header_t *header);

/* A leader has proposed the txn with HEADER for a learner's client, who has IDENTITIES. */
void zk_writer_notes_forwarded(zk_replica_t *replica, const zk_identities_t *identities,
                               const zk_txn_header_t *header);

#endif
