/* feed.h -- follows the changes of znodes: each one once and in order, from any zxid.
 *
 * Paddock's own; ZooKeeper's library has nothing like it, and its servers answer ZUNIMPLEMENTED.  For threaded handles:
 *
 *     paddock_feed_t *feed = paddock_feed_open(zh, "/app", last_zxid);
 *     paddock_change_t change;
 *     int rc;
 *
 *     while ((rc = paddock_feed_next(feed, &change, -1)) == ZOK) {
 *         use(&change);
 *         if (change.ends_transaction)
 *             remember(change.zxid);           go on after it next time, also with another ensemble member
 *     }
 *     paddock_feed_close(feed);
 *
 * Lost connections and other servers of the ensemble are no matter: nothing is lost or repeated. */
#ifndef PADDOCK_FEED_H
#define PADDOCK_FEED_H

#include <stdint.h>

#include <zookeeper/zookeeper.h>

#ifdef __cplusplus
extern "C" {
#endif

/* A result beside those of ZOO_ERRORS: no server's log leads on from the zxid. */
enum { PADDOCK_FEED_GONE = -7001 };

typedef enum paddock_operation {
    PADDOCK_CREATE = 1,
    PADDOCK_DELETE = 2,
    PADDOCK_SET_DATA = 5,
    PADDOCK_SET_ACL = 7
} paddock_operation_t;

typedef struct paddock_change {
    int64_t zxid;
    int64_t time_ms; /* since 1970 */
    int64_t session; /* whose request it was; 0: the server's own */
    int operation;   /* paddock_operation_t */
    int flags;   /* of a create: 0 persistent, 1 ephemeral, 4 container, 5 with a time to live */
    int version; /* after a set; else 0 */
    const char *path;
    const char *data; /* after a create or setData, with a NUL after it; else NULL */
    int data_length;  /* -1: there is no data */
    int is_withheld;  /* there was data that this client may not read; with PADDOCK_SET_ACL: changes may be missing */
    int ends_transaction;
} paddock_change_t;

typedef struct paddock_feed paddock_feed_t;

/* Follow PATH and everything below it from after AFTER_ZXID; 0: from the first change, -1: from now on.  Sends nothing
 * yet.  NULL with errno: ZH has no threads, or PATH is bad. */
ZOOAPI paddock_feed_t *paddock_feed_open(zhandle_t *zh, const char *path, int64_t after_zxid);

/* Wait for the next change, TIMEOUT_MS at most (-1: without limit); what CHANGE points to is valid until the next call.
 * ZOPERATIONTIMEOUT: there was none.  PADDOCK_FEED_GONE: see paddock_feed_oldest.  ZINVALIDSTATE, ZSESSIONEXPIRED: the
 * session is over; open another handle, and a feed from paddock_feed_zxid.  Not to be called by a callback. */
ZOOAPI int paddock_feed_next(paddock_feed_t *feed, paddock_change_t *change, int timeout_ms);

/* The zxid to go on after, once all changes returned so far are handled.  It moves with the other changes of the tree,
 * too, so remember it now and then even if nothing happens below the path. */
ZOOAPI int64_t paddock_feed_zxid(const paddock_feed_t *feed);

/* After PADDOCK_FEED_GONE: the oldest zxid to go on after; -1: none. */
ZOOAPI int64_t paddock_feed_oldest(const paddock_feed_t *feed);

/* To be called before the handle is closed.  NULL is allowed. */
ZOOAPI void paddock_feed_close(paddock_feed_t *feed);

#ifdef __cplusplus
}
#endif

#endif
