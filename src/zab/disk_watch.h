/* disk_watch.h -- tells whether this server's disk hangs, or is far slower than those of the other voters. */
#ifndef ZK_ZAB_DISK_WATCH_H
#define ZK_ZAB_DISK_WATCH_H

#include "zab/zab.h"

typedef enum zk_disk_health { ZK_DISK_HEALTH_GOOD, ZK_DISK_HEALTH_SLOW, ZK_DISK_HEALTH_HUNG } zk_disk_health_t;

/* Always good on a standalone server, which has no others to go on. */
zk_disk_health_t zk_disk_watch_health(const zk_zab_t *zab);

/* About how far this voter's disk is behind the proposals; 0 if it has none to write. */
int64_t zk_disk_watch_lag_ms(const zk_zab_t *zab);

#endif
