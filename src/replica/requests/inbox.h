/* inbox.h -- queues a client's frames until they may be handled. */
#ifndef ZK_REPLICA_REQUESTS_INBOX_H
#define ZK_REPLICA_REQUESTS_INBOX_H

#include "replica/sessions/clients.h"

/* The server stops reading from a client whose deferred frames exceed this size. */
#define ZK_INBOX_BYTES_MAX ((size_t)64 * 1024)

typedef struct zk_inbox_frame {
    struct zk_inbox_frame *next;
    zk_arrival_t arrival;
    size_t size;
    char bytes[];
} zk_inbox_frame_t;

/* Handle a CLIENT_FRAME event: pass FRAME to receive.c, or queue a copy. */
void zk_inbox_receive(zk_replica_t *replica, uint64_t handle, zk_str_t frame);
/* Discard all frames of CLIENT, which is closed or disconnected. */
void zk_inbox_clear(zk_replica_t *replica, zk_replica_client_t *client);
/* Return a description of a violated invariant, or NULL. */
const char *zk_inbox_check(const zk_replica_client_t *client);

/* ---- throttled frames ---- */

/* The oldest throttled frame of CLIENT, which must have one. */
const zk_inbox_frame_t *zk_inbox_first_throttled(const zk_replica_client_t *client);
/* Handle or defer that frame. */
void zk_inbox_admit_throttled(zk_replica_t *replica, zk_replica_client_t *client);
/* Discard that frame. */
void zk_inbox_drop_throttled(zk_replica_t *replica, zk_replica_client_t *client);

/* ---- deferred frames ---- */

/* Mark the start and the end of a slow request (zk_request_is_slow), which defers the later frames of CLIENT. */
void zk_inbox_begin_slow_request(zk_replica_client_t *client);
void zk_inbox_end_slow_request(zk_replica_t *replica, zk_replica_client_t *client);
/* Call when a reason for deferring has ended.  Schedules CLIENT for zk_inbox_run if no other reason is left. */
void zk_inbox_wake(zk_replica_t *replica, zk_replica_client_t *client);
/* Handle the deferred frames of scheduled clients.  Returns whether there were any. */
bool zk_inbox_run(zk_replica_t *replica);
/* Whether zk_inbox_run has work left for the next step. */
bool zk_inbox_has_more(const zk_replica_t *replica);

#endif
