/* hold.h -- keeps clients connected while this server has no role, and answers them when it serves again. */
#ifndef ZK_REPLICA_SESSIONS_HOLD_H
#define ZK_REPLICA_SESSIONS_HOLD_H

#include "replica/requests/reply_order.h"
#include "replica/writes/outstanding_txns.h"

typedef struct zk_hold zk_hold_t;

zk_hold_t *zk_hold_create(void);
/* After the clients are gone. */
void zk_hold_destroy(zk_replica_t *replica);

/* ---- roles and time ---- */

/* The role ends: hold the clients that can be held, and close the others.  Call zk_hold_attach once the session table
 * is reset. */
void zk_hold_begin(zk_replica_t *replica);
void zk_hold_attach(zk_replica_t *replica);
/* A role begins, and all that is committed is applied at once. */
void zk_hold_before_role(zk_replica_t *replica);
/* Close all held connections, for the reason WHY. */
void zk_hold_give_up(zk_replica_t *replica, const char *why);
/* Let clients go on, as far as this step has made that possible.  Returns whether any did. */
bool zk_hold_settle(zk_replica_t *replica);
bool zk_hold_has_more(const zk_replica_t *replica);
/* True if any client is held. */
bool zk_hold_has_clients(const zk_replica_t *replica);
/* Close the connections that were held for too long. */
void zk_hold_tick(zk_replica_t *replica);

/* The state is about to be replaced by a leader's snapshot, or else truncated to ZXID. */
void zk_hold_before_reload(zk_replica_t *replica, bool is_snapshot, int64_t zxid);
void zk_hold_reloaded(zk_replica_t *replica, bool is_usable);

/* Is this the leader's answer to a claim of session ID?  IS_JUDGED: the leader has checked the claim. */
bool zk_hold_take_answer(zk_replica_t *replica, int64_t id, bool is_valid, bool is_judged);
/* The sync after the claims is done. */
void zk_hold_synced(zk_replica_t *replica);

/* ---- one client ---- */

/* Must the next frame of CLIENT, which has a session, wait?  If so the client is paused until it may go on. */
bool zk_hold_takes(zk_replica_t *replica, zk_replica_client_t *client);
/* Account for LENGTH more bytes in the outbox of CLIENT, which is held; 0 records a watch that fired without an event.
 * Returns false if they exceed the limit: the output is then discarded, and the client will be disconnected. */
bool zk_hold_reserve_output(zk_replica_t *replica, zk_replica_client_t *client, size_t length);
/* Where events of the audit log about clients' writes wait; NULL: they do not. */
zk_buffer_t *zk_hold_audit(zk_replica_t *replica);
/* CLIENT is closed or gone: drop what was kept for it. */
void zk_hold_forget(zk_replica_t *replica, zk_replica_client_t *client);

/* ---- hold_writes.c ---- */

/* Keep with REQUEST, a write with BODY, what is needed to submit it again. */
void zk_hold_keep_write(const zk_replica_t *replica, zk_request_t *request, zk_reader_t body);
/* Is the txn with HEADER that of a held write?  It is then removed into *TAKEN. */
bool zk_hold_take_txn(zk_replica_t *replica, const zk_txn_header_t *header, zk_outstanding_txn_t *taken);
/* TXN is applied next, for REQUEST of this server or, with NULL, for another's. */
void zk_hold_note_write(zk_replica_t *replica, const zk_txn_decoded_t *txn, const zk_request_t *request);
/* No write of SESSION that this server has applied has a higher zxid. */
int64_t zk_hold_last_write(const zk_replica_t *replica, const zk_session_t *session);
/* For checks: the held writes whose client is gone. */
size_t zk_hold_count_abandoned(const zk_replica_t *replica);

#endif
