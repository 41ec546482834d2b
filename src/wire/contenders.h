/* contenders.h -- reads the names of the znodes below a lock or an election: whose layout, which order, read or write.
 *
 *   Curator    _c_UUID-lock-N   _c_UUID-__WRIT__N   _c_UUID-__READ__N   _c_UUID-latch-N
 *   kazoo      HEX__lock__N     HEX__rlock__N
 *   Go         _c_HEX-lock-N
 *   ZooKeeper  x-SESSION-N      n_N                 and of its manual: GUID-lock-N, write-N, read-N
 *   Paddock    _c_UUID-paddock- and an ending of Curator's or kazoo's
 *
 * N is the ten digits of a sequential znode, and alone decides the order.  Curator and kazoo each overlook the other's
 * ending, so one contender of Paddock's has several znodes with consecutive numbers, one for each of them.
 *
 * Facts: StandardLockInternalsDriver.java, InterProcessReadWriteLock.java and LeaderLatch.java of Curator;
 * kazoo/recipe/lock.py; lock.go of go-zookeeper; WriteLock.java, zoo_lock.c and LeaderElectionSupport.java upstream. */
#ifndef ZK_WIRE_CONTENDERS_H
#define ZK_WIRE_CONTENDERS_H

#include "wire/records.h"

/* What the names of one contender of Paddock's begin with, around a UUID, and the length of the three together. */
#define ZK_CONTENDER_BEFORE_UUID "_c_"
#define ZK_CONTENDER_AFTER_UUID "-paddock-"
enum { ZK_CONTENDER_PREFIX_BYTES = 48 };

typedef struct zk_contender {
    zk_str_t name;      /* of its znode; of the first one if it has several */
    int64_t number;     /* N of that name */
    const char *layout; /* "curator", "kazoo", "go", "zookeeper", "paddock" or "other"; static */
    bool is_reader;     /* shares the lock with other readers */
    bool holds;         /* nobody before it excludes it; set by zk_contenders_order */
} zk_contender_t;

/* Read NAME, to which CONTENDER then points.  False if it does not end in a number: it is no contender. */
bool zk_contender_parse(zk_contender_t *contender, zk_str_t name);

/* Write the contenders among CHILDREN into CONTENDERS, which has room for as many, in the order in which they get the
 * lock.  Returns their number. */
int32_t zk_contenders_order(zk_contender_t *contenders, const zk_str_vector_t *children);

#endif
