/* recipes.h -- provides locks, elections, groups and a cache of a subtree.
 *
 * They work with servers of Paddock and of ZooKeeper, on threaded handles.  Any thread may call these functions, also
 * in a callback.  Close each lock and cache before its handle, when no other call of it is under way.  A TIMEOUT_MS of
 * -1 is no limit; an ACL of NULL is ZOO_OPEN_ACL_UNSAFE.  Missing parents are created as containers, with that ACL.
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

/* Each kind, and the recipes of Curator and kazoo that it excludes on the same path. */
typedef enum paddock_lock_kind {
    PADDOCK_EXCLUSIVE = 0, /* InterProcessMutex; Lock */
    PADDOCK_READ = 1,      /* shared with other readers: the writer of InterProcessReadWriteLock; WriteLock */
    PADDOCK_WRITE = 2,     /* both sides of InterProcessReadWriteLock; ReadLock and WriteLock */
    PADDOCK_ELECTION = 3   /* its holder is the leader: LeaderLatch and LeaderSelector; Election */
} paddock_lock_kind_t;

typedef struct paddock_lock paddock_lock_t;

/* A contender for the lock PATH, which others see by the text NAME (NULL: none; at most 64 KiB).  Sends nothing yet.
 * NULL with errno: ZH has no threads, or an argument is bad. */
ZOOAPI paddock_lock_t *paddock_lock_open(zhandle_t *zh, const char *path, paddock_lock_kind_t kind, const char *name,
                                         const struct ACL_vector *acl);

/* Queue for the lock and wait until it is held, over lost connections; a TIMEOUT_MS of 0 only tries.  After any result
 * but ZOK it has left the queue, or does as soon as a server can be reached.
 *
 * ZOPERATIONTIMEOUT: others were before it.  ZCONNECTIONLOSS: no server could tell in that time.  ZCLOSING: another
 * thread has released it.  ZINVALIDSTATE: it was acquired and not released; locks are not reentrant.  Else the
 * server's refusal, or the end of the session. */
ZOOAPI int paddock_lock_acquire(paddock_lock_t *lock, int timeout_ms);

/* The fencing token: greater than that of every earlier holder whom this one excludes.  It is the czxid of the lock's
 * znodes.  0 unless the lock was acquired and not released. */
ZOOAPI int64_t paddock_lock_token(paddock_lock_t *lock);

/* For how long the session is sure to last, so that nobody else gets the lock; 0: it is not held.  While the ensemble
 * answers, the library renews it in the background. */
ZOOAPI int paddock_lock_remaining_ms(paddock_lock_t *lock);

/* Wait until the lock is lost, and return why: ZCONNECTIONLOSS (its time has run out), ZNONODE (somebody has deleted
 * it), ZSESSIONEXPIRED.  ZOK: it is still held after TIMEOUT_MS.  ZCLOSING: it is released.  A lock that is lost stays
 * so, and is to be released like one that is held. */
ZOOAPI int paddock_lock_wait_lost(paddock_lock_t *lock, int timeout_ms);

/* Give the lock up, or end a call of paddock_lock_acquire in another thread.  ZOK: its znodes are deleted, or end with
 * the session.  ZCONNECTIONLOSS: the library deletes them as soon as it can.  It may then be acquired again. */
ZOOAPI int paddock_lock_release(paddock_lock_t *lock);

/* Release and free it.  NULL is allowed. */
ZOOAPI void paddock_lock_close(paddock_lock_t *lock);

/* Copy the name of the leader of the election PATH, or of the first holder of that lock, into NAME: at most SIZE bytes,
 * with a NUL at the end.  TOKEN, which may be NULL, gets its fencing token.  ZNONODE: there is none. */
ZOOAPI int paddock_election_leader(zhandle_t *zh, const char *path, char *name, int size, int64_t *token);

/* ---- groups ---- */

/* Be the member NAME of the group PATH until paddock_group_leave or the end of the session, or replace its DATA.  A
 * member is the ephemeral znode PATH/NAME; a cache of PATH follows them all.  ZNODEEXISTS: another session has that
 * name.  A request that is lost with its connection is repeated for TIMEOUT_MS; after ZCONNECTIONLOSS the outcome is
 * unknown, and either call may be made again. */
ZOOAPI int paddock_group_join(zhandle_t *zh, const char *path, const char *name, const char *data, int data_length,
                              const struct ACL_vector *acl, int timeout_ms);

/* ZOK also if this session is no such member; another session's znode stays. */
ZOOAPI int paddock_group_leave(zhandle_t *zh, const char *path, const char *name, int timeout_ms);

/* ---- the cache of a subtree ---- */

/* A result beside those of ZOO_ERRORS: the subtree needs more memory than was allowed. */
enum { PADDOCK_CACHE_FULL = -7002 };

typedef struct paddock_cache paddock_cache_t;

/* Called on the callback thread after the cache has changed, also while it loads.  TYPE is ZOO_CREATED_EVENT,
 * ZOO_CHANGED_EVENT or ZOO_DELETED_EVENT (with the last data); parents are created before their children, and deleted
 * after them.  Changes that follow each other quickly may come as one.  DATA_LENGTH is -1 where there is no data. */
typedef void paddock_cache_fn(void *context, int type, const char *path, const char *data, int data_length,
                              const struct Stat *stat);

/* Keep a copy of the znode PATH, which need not exist, and of all below it that this client may read, in at most
 * BYTES_MAX of memory (0: 256 MiB).  FN may be NULL.  Needs servers of release 3.6 or later.  NULL with errno: ZH has
 * no threads, its session is over, or an argument is bad. */
ZOOAPI paddock_cache_t *paddock_cache_open(zhandle_t *zh, const char *path, int64_t bytes_max, paddock_cache_fn *fn,
                                           void *context);

/* Wait until the subtree has been read, at first and after a lost connection.  ZOPERATIONTIMEOUT: not yet.  After other
 * results (PADDOCK_CACHE_FULL, the end of the session) the cache does not change any more.  In a callback it does not
 * wait. */
ZOOAPI int paddock_cache_wait(paddock_cache_t *cache, int timeout_ms);

/* As zoo_get and zoo_get_children, from memory: ZOK, ZNONODE, or why the cache has ended.  The stat is as of the last
 * change of the data.  Free CHILDREN with deallocate_String_vector. */
ZOOAPI int paddock_cache_get(paddock_cache_t *cache, const char *path, char *buffer, int *buffer_len,
                             struct Stat *stat);
ZOOAPI int paddock_cache_children(paddock_cache_t *cache, const char *path, struct String_vector *children);

/* FN is not called after this has returned.  NULL is allowed. */
ZOOAPI void paddock_cache_close(paddock_cache_t *cache);

#ifdef __cplusplus
}
#endif

#endif
