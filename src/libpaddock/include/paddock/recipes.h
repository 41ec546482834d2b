/* recipes.h -- provides locks, elections, groups and a cache of a subtree.
 *
 * They work with servers of Paddock and of ZooKeeper, on threaded handles.  Any thread may call these functions, also
 * in a callback.  Close each lock and cache before its handle, and only when no other call is using it.  A TIMEOUT_MS
 * of -1 is no limit; an ACL of NULL is ZOO_OPEN_ACL_UNSAFE.  Missing parents are created as containers, with that
 * ACL.
 *
 * Timeouts also apply when no server responds.  Acquiring, joining and leaving always allow the servers a minimum
 * response time: a sixteenth of the session timeout, and at least one second.  A release waits at most that long.
 *
 *     paddock_lock_t *lock = paddock_lock_open(zh, "/locks/report", PADDOCK_EXCLUSIVE, "host-7", NULL);
 *
 *     if (paddock_lock_acquire(lock, -1) == ZOK) {
 *         while (has_work() && paddock_lock_remaining_ms(lock) > STEP_MS)
 *             do_step(paddock_lock_token(lock));
 *     }
 *     paddock_lock_close(lock); */
#ifndef PADDOCK_RECIPES_H
#define PADDOCK_RECIPES_H

#include <stdint.h>

#include <zookeeper/zookeeper.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- locks and elections ---- */

/* The kinds of lock, and the recipes that each excludes (Curator's; kazoo's). */
typedef enum paddock_lock_kind {
    PADDOCK_EXCLUSIVE = 0, /* InterProcessMutex; Lock */
    PADDOCK_READ = 1,      /* the write lock of InterProcessReadWriteLock; WriteLock.  Readers share it */
    PADDOCK_WRITE = 2,     /* both locks of InterProcessReadWriteLock; ReadLock and WriteLock */
    PADDOCK_ELECTION = 3   /* LeaderLatch and LeaderSelector; Election.  The holder is the leader */
} paddock_lock_kind_t;

typedef struct paddock_lock paddock_lock_t;

/* Create a contender for the lock PATH.  NAME identifies it to others; it may be NULL, and can have up to 64 KiB.
 * Sends no request.  Returns NULL and sets errno if ZH is not threaded or an argument is invalid. */
ZOOAPI paddock_lock_t *paddock_lock_open(zhandle_t *zh, const char *path, paddock_lock_kind_t kind, const char *name,
                                         const struct ACL_vector *acl);

/* Wait for the lock, across connection losses; a TIMEOUT_MS of 0 tries once.  On failure the contender leaves the
 * queue, at the latest when a server is reachable again.
 *
 * Returns ZOPERATIONTIMEOUT if another client holds the lock, ZCONNECTIONLOSS if no server responded in time,
 * ZCLOSING if another thread released it, and ZINVALIDSTATE if it is already acquired (locks are not reentrant).
 * Server and session errors are passed through. */
ZOOAPI int paddock_lock_acquire(paddock_lock_t *lock, int timeout_ms);

/* The fencing token, which is the czxid of the lock's znodes.  It is greater than the token of every earlier
 * conflicting holder.  Returns 0 before the lock is acquired and after it is released. */
ZOOAPI int64_t paddock_lock_token(paddock_lock_t *lock);

/* How long the lock is guaranteed to stay held, because the session cannot expire earlier; 0 if it is not held.  The
 * library extends this time in the background while the ensemble responds. */
ZOOAPI int paddock_lock_remaining_ms(paddock_lock_t *lock);

/* Wait until the lock is lost, and return the cause: ZCONNECTIONLOSS (the guaranteed time ran out), ZNONODE (its
 * znode was deleted) or ZSESSIONEXPIRED.  Returns ZOK if it is still held after TIMEOUT_MS, and ZCLOSING if it was
 * released.  A lost lock is never regained automatically, and must still be released. */
ZOOAPI int paddock_lock_wait_lost(paddock_lock_t *lock, int timeout_ms);

/* Release the lock, or cancel paddock_lock_acquire in another thread.  With ZOK, its znodes are deleted or will
 * expire with the session.  With ZCONNECTIONLOSS, the library deletes them as soon as it can.  The lock can then be
 * acquired again. */
ZOOAPI int paddock_lock_release(paddock_lock_t *lock);

/* Release the lock and free it.  NULL is allowed. */
ZOOAPI void paddock_lock_close(paddock_lock_t *lock);

/* Copy the name of the leader of the election PATH, or of the first holder of that lock, into NAME: at most SIZE bytes,
 * with a NUL at the end.  TOKEN, which may be NULL, gets its fencing token.  Returns ZNONODE if there is no leader or
 * holder. */
ZOOAPI int paddock_election_leader(zhandle_t *zh, const char *path, char *name, int size, int64_t *token);

/* ---- groups ---- */

/* Join the group PATH as NAME, or replace that member's DATA.  The member is the ephemeral znode PATH/NAME, so a
 * cache of PATH tracks the group.  It lasts until paddock_group_leave or the end of the session.  Returns
 * ZNODEEXISTS if another session uses the name.  Connection losses are retried for TIMEOUT_MS.  After
 * ZCONNECTIONLOSS the outcome is unknown, and both join and leave are safe to repeat. */
ZOOAPI int paddock_group_join(zhandle_t *zh, const char *path, const char *name, const char *data, int data_length,
                              const struct ACL_vector *acl, int timeout_ms);

/* Returns ZOK even if this session is not that member.  It never deletes another session's znode. */
ZOOAPI int paddock_group_leave(zhandle_t *zh, const char *path, const char *name, int timeout_ms);

/* ---- the cache of a subtree ---- */

/* An additional error code: the subtree exceeds the cache's memory limit. */
enum { PADDOCK_CACHE_FULL = -7002 };

typedef struct paddock_cache paddock_cache_t;

/* Called on the callback thread after the cache has changed, also while it loads.  TYPE is ZOO_CREATED_EVENT,
 * ZOO_CHANGED_EVENT or ZOO_DELETED_EVENT (with the last data); parents are created before their children, and deleted
 * after them.  Changes that follow each other quickly may come as one.  DATA_LENGTH is -1 where there is no data. */
typedef void paddock_cache_fn(void *context, int type, const char *path, const char *data, int data_length,
                              const struct Stat *stat);

/* Cache the readable znodes of the subtree PATH, which need not exist, in at most BYTES_MAX of memory (0: 256 MiB).
 * FN may be NULL.  Requires servers of release 3.6 or later.  Returns NULL and sets errno if ZH is not threaded, its
 * session has ended, or an argument is invalid. */
ZOOAPI paddock_cache_t *paddock_cache_open(zhandle_t *zh, const char *path, int64_t bytes_max, paddock_cache_fn *fn,
                                           void *context);

/* Wait until the subtree is loaded, initially or after a connection loss.  Returns ZOPERATIONTIMEOUT if it is still
 * loading.  After any other error, such as PADDOCK_CACHE_FULL or session expiry, the cache stops updating.  Does not
 * wait when called from a callback. */
ZOOAPI int paddock_cache_wait(paddock_cache_t *cache, int timeout_ms);

/* Like zoo_get and zoo_get_children, but from memory.  Returns ZOK, ZNONODE, or the error that stopped the cache.
 * The stat dates from the last data change.  Free CHILDREN with deallocate_String_vector. */
ZOOAPI int paddock_cache_get(paddock_cache_t *cache, const char *path, char *buffer, int *buffer_len,
                             struct Stat *stat);
ZOOAPI int paddock_cache_children(paddock_cache_t *cache, const char *path, struct String_vector *children);

/* Free the cache.  Its callback is not called after this function returns.  NULL is allowed. */
ZOOAPI void paddock_cache_close(paddock_cache_t *cache);

#ifdef __cplusplus
}
#endif

#endif
