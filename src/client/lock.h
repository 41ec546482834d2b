/* lock.h -- queues for a lock, holds it, and says until when nobody else can have it.
 *
 *   WAITING -> HELD    nobody before it excludes it, and the session is sure to last
 *   HELD    -> LOST    its time has run out, or a znode of it was deleted
 *   any     -> LEAVING released; while WAITING also: refused, or timed out
 *   any     -> GONE    its znodes are deleted, or the session has ended
 *
 * A contender creates one znode for each library that is to see it (wire/contenders.h), all in one multi.  Their names
 * have a UUID, by which it finds them after a lost connection.  The holder checks them in a multi eight times per
 * session timeout; each success moves `safe_until_ms` on, as far as contacts.h allows.
 *
 * It belongs to the thread of its client, which calls zk_lock_step between the client's steps.
 *
 * Invariants
 *   1. At most one request is under way, and none once it is GONE.
 *   2. A holder's znodes are deleted only after zk_lock_release, also when the lock is LOST.
 *   3. A lock that is LOST is not HELD again. */
#ifndef ZK_CLIENT_LOCK_H
#define ZK_CLIENT_LOCK_H

#include "client/client.h"

enum { ZK_LOCK_DATA_BYTES_MAX = 64 * 1024 };

typedef struct zk_lock zk_lock_t;

typedef enum zk_lock_kind { ZK_LOCK_EXCLUSIVE, ZK_LOCK_READ, ZK_LOCK_WRITE, ZK_LOCK_ELECTION } zk_lock_kind_t;

typedef enum zk_lock_state {
    ZK_LOCK_WAITING,
    ZK_LOCK_HELD,
    ZK_LOCK_LOST,
    ZK_LOCK_LEAVING,
    ZK_LOCK_GONE
} zk_lock_state_t;

typedef struct zk_lock_options {
    zk_lock_kind_t kind;
    const char *chroot; /* of the client */
    const char *path;   /* valid, and relative to that; created as containers where it is missing */
    zk_str_t data;      /* of its znodes */
    zk_acl_vector_t acl;
    /* Leave with OPERATION_TIMEOUT if others are still before it then, with CONNECTION_LOSS if no server can tell.
     * INT64_MAX: never. */
    int64_t give_up_ms;
    bool *has_news; /* set whenever a step is due before the time that the last one returned; may be NULL */
} zk_lock_options_t;

typedef struct zk_lock_status {
    zk_lock_state_t state;
    /* Why it is lost or gone, the first reason; OK: released.  CONNECTION_LOSS: its time has run out; NO_NODE: deleted,
     * or the chroot is missing; NODE_EXISTS: the parent's sequence numbers are used up. */
    int32_t code;
    int64_t token;         /* the czxid of its znodes, once it is HELD */
    int64_t safe_until_ms; /* while it is HELD, by plat_monotonic_ms */
    int64_t asked_ms;      /* when the request under way was sent; 0: there is none */
} zk_lock_status_t;

/* A contender; OPTIONS are copied.  Does not use CLIENT yet, so any thread may call it.  NULL if the system has no
 * random numbers. */
zk_lock_t *zk_lock_create(zk_client_t *client, const zk_lock_options_t *options);

/* Send what is due.  Returns the time of the next step. */
int64_t zk_lock_step(zk_lock_t *lock);

/* To be called with every event of the client. */
void zk_lock_take_event(zk_lock_t *lock, const zk_client_event_t *event);

/* Give the lock up, or the place in its queue.  Steps go on until it is GONE. */
void zk_lock_release(zk_lock_t *lock);

const zk_lock_status_t *zk_lock_status(const zk_lock_t *lock);

/* The path of its first znode, relative to the chroot; while it is HELD. */
const char *zk_lock_znode(const zk_lock_t *lock);

/* The path of the znode that it waits for, relative to the chroot; NULL if none is known.  Valid until the client's
 * next step. */
const char *zk_lock_blocker(const zk_lock_t *lock);

/* While the lock is HELD, move the client off an unresponsive server early enough to try others before the lock is
 * lost.  Calls back, like a step of the client. */
void zk_lock_skip_silent_server(zk_lock_t *lock);

/* When no request is under way: it is GONE, or the client is closed. */
void zk_lock_destroy(zk_lock_t *lock);

#endif
