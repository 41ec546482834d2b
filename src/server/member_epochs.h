/* member_epochs.h -- loads the epochs of a member, and tells the replica what its data is worth in elections. */
#ifndef ZK_SERVER_MEMBER_EPOCHS_H
#define ZK_SERVER_MEMBER_EPOCHS_H

#include "replica/snapshots/load_past.h"
#include "server/server.h"
#include "store/store.h"

/* After the load of a member's data, which ends at LAST_ZXID (-1: there is none): what zk_replica_join needs. */
apr_status_t zk_server_load_epochs(zk_server_t *server, int64_t last_zxid, zk_stored_state_t *stored,
                                   apr_pool_t *scratch, zk_note_t *note);

/* After the load of a standalone server: see zk_standalone_run_begin.  A failure is logged. */
void zk_server_record_standalone(zk_server_t *server, int64_t last_zxid, apr_pool_t *scratch);

/* Carry out ZK_ACTION_SAVE_REFUSAL.  A failure is logged. */
void zk_server_save_refusal(zk_server_t *server, int64_t epoch);

/* Carry out ZK_ACTION_SAVE_NO_VOTE.  A failure is logged. */
void zk_server_save_no_vote(zk_server_t *server);

#endif
