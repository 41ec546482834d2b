/* feed.h -- follows the changes of znodes: each one once and in order, from any zxid.
 *
 * A Paddock extension; ZooKeeper servers return ZUNIMPLEMENTED.  Unless the server has feed.enabled=true, it returns
 * ZNOAUTH to all but the superuser.  For threaded handles:
 *
 *     paddock_feed_t *feed = paddock_feed_open(zh, "/app", last_zxid);
 *     paddock_change_t change;
 *     int rc;
 *
 *     while ((rc = paddock_feed_next(feed, &change, -1)) == ZOK) {
 *         use(&change);
 *         if (change.ends_transaction)
 *             remember(change.zxid);           resume from here next time, on any member
 *     }
 *     paddock_feed_close(feed);
 *
 * Changes are neither lost nor repeated after a reconnect, even to another server. */
#ifndef PADDOCK_FEED_H
#define PADDOCK_FEED_H

#include <stdint.h>

#include <zookeeper/zookeeper.h>

#ifdef __cplusplus
extern "C" {
#endif

/* An additional error code: no server's log still contains the changes after the zxid. */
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

/* Follow the subtree PATH, starting after AFTER_ZXID; 0 starts at the first change, and -1 starts now.  Sends no
 * request.  Returns NULL and sets errno if ZH is not threaded or PATH is invalid. */
ZOOAPI paddock_feed_t *paddock_feed_open(zhandle_t *zh, const char *path, int64_t after_zxid);

/* Wait up to TIMEOUT_MS (-1: forever) for the next change.  The contents of CHANGE are valid until the next call.
 * Returns ZOPERATIONTIMEOUT if there was no change, and PADDOCK_FEED_GONE if changes were purged (see
 * paddock_feed_oldest).  After ZINVALIDSTATE or ZSESSIONEXPIRED, open a new handle and resume from
 * paddock_feed_zxid.  Do not call this from a callback. */
ZOOAPI int paddock_feed_next(paddock_feed_t *feed, paddock_change_t *change, int timeout_ms);

/* The zxid to resume from once all returned changes are processed.  Changes elsewhere in the tree also advance it,
 * so save it periodically even if the subtree is idle. */
ZOOAPI int64_t paddock_feed_zxid(const paddock_feed_t *feed);

/* After PADDOCK_FEED_GONE, the oldest zxid from which a feed can resume, or -1. */
ZOOAPI int64_t paddock_feed_oldest(const paddock_feed_t *feed);

/* Free the feed.  Call this before you close the handle.  NULL is allowed. */
ZOOAPI void paddock_feed_close(paddock_feed_t *feed);

#ifdef __cplusplus
}
#endif

#endif
