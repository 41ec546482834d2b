/* watches.h -- sets, checks and removes clients' watches, and sends their events. */
#ifndef ZK_REPLICA_REQUESTS_WATCHES_H
#define ZK_REPLICA_REQUESTS_WATCHES_H

#include "replica/sessions/clients.h"

/* Add a watch.  The memory limit is enforced at the end of the step. */
void zk_replica_watch_add(zk_replica_t *replica, const zk_replica_client_t *client, zk_str_t path, unsigned modes);

/* Answer a request of TYPE: setWatches, addWatch, checkWatches or removeWatches. */
void zk_replica_watch_answer(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid,
                             int32_t type, zk_reader_t *reader);

/* A setWatches or setWatches2 request, which may be carried out in steps. */
typedef struct zk_watch_setting {
    zk_set_watches2_t set;
    int list; /* of `set`, in its order: the one that is being set */
    int32_t place;
    zk_code_t code; /* of the answer, at the end */
} zk_watch_setting_t;

/* Decode the request of TYPE that READER is at, into ARENA; false: it does not decode. */
bool zk_watch_setting_begin(zk_watch_setting_t *setting, int32_t type, zk_reader_t *reader, zk_arena_t *arena);
/* Set up to PATHS_MAX more watches of CLIENT.  Events that it has missed are sent at once, or added to LATER if that is
 * not NULL.  Returns whether there are more; no txn may be applied in between. */
bool zk_watch_setting_step(zk_replica_t *replica, zk_replica_client_t *client, zk_watch_setting_t *setting,
                           int32_t paths_max, zk_buffer_t *later);

/* The tree's listener: events on PATHS come soon. */
void zk_replica_watch_fetch(void *baton, const zk_str_t *paths, size_t count);
/* The tree's listener: send events to clients that watch. */
void zk_replica_watch_changed(void *baton, int event_type, zk_str_t path, const zk_acl_list_t *acl,
                              int64_t zxid);

/* Tell CLIENT at once about a change that it has missed, or add the event to LATER if that is not NULL. */
void zk_replica_watch_replay(zk_replica_t *replica, zk_replica_client_t *client, int event_type, zk_str_t path,
                             zk_buffer_t *later);

#endif
