/* expired_znodes.h -- deletes empty containers and expired TTL znodes, a few at a time. */
#ifndef ZK_REPLICA_WRITES_EXPIRED_ZNODES_H
#define ZK_REPLICA_WRITES_EXPIRED_ZNODES_H

#include "replica/replica.h"

typedef struct zk_expired_znodes zk_expired_znodes_t;

zk_expired_znodes_t *zk_expired_znodes_create(void);
void zk_expired_znodes_destroy(zk_expired_znodes_t *expired);

/* This server begins to lead: the first round begins one check interval from now. */
void zk_expired_znodes_begin_role(zk_replica_t *replica);
/* Propose deletions, as many as the configured rate allows. */
void zk_expired_znodes_tick(zk_replica_t *replica);
/* The ms until the next tick can delete something; INT64_MAX: not before the tree changes. */
int64_t zk_expired_znodes_wait_ms(const zk_replica_t *replica, int64_t wall_ms, int64_t mono_ms);

#endif
