/* held_frames.h -- keeps what a client sends while files are read for it or it is slowed, and answers its pings. */
#ifndef ZK_REPLICA_HELD_FRAMES_H
#define ZK_REPLICA_HELD_FRAMES_H

#include "replica/clients.h"

/* Bytes kept for one client; with more, nothing is read from it until they go on. */
#define ZK_HELD_BYTES_MAX ((size_t)64 * 1024)

typedef struct zk_held_frames zk_held_frames_t;

zk_held_frames_t *zk_held_frames_create(void);
void zk_held_frames_destroy(zk_held_frames_t *held);

/* Begin and end of a request of CLIENT for which files are read. */
void zk_held_frames_begin(zk_replica_client_t *client);
void zk_held_frames_end(zk_replica_t *replica, zk_replica_client_t *client);

/* A pause of CLIENT has ended, which later frames had to wait for. */
void zk_held_frames_go_on(zk_replica_t *replica, zk_replica_client_t *client);

/* Take FRAME, a request of CLIENT's session, if it has to wait, or is a ping that came meanwhile.  False: handle it. */
bool zk_held_frames_take(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame);

/* Keep the session of CLIENT alive, and answer a ping that it may have sent.  False: this server cannot answer now. */
bool zk_held_frames_reassure(zk_replica_t *replica, zk_replica_client_t *client);

/* Handle the waiting requests of clients for which no file is being read any more.  Returns whether there were any. */
bool zk_held_frames_run(zk_replica_t *replica);
/* zk_held_frames_run has left some to the next step. */
bool zk_held_frames_has_more(const zk_replica_t *replica);

/* CLIENT is closed or gone: drop its frames. */
void zk_held_frames_forget(zk_replica_t *replica, zk_replica_client_t *client);

/* A broken invariant, or NULL. */
const char *zk_held_frames_check(const zk_replica_client_t *client);

#endif
