/* own_changes.h -- remembers when this process last changed each log, so that the change is not taken for a restore. */
#ifndef ZK_STORE_OWN_CHANGES_H
#define ZK_STORE_OWN_CHANGES_H

#include <stdint.h>

#include <apr_time.h>

/* A list, which is empty if NULL.  The caller serializes all access. */
typedef struct zk_own_change zk_own_change_t;

/* The time of a change that has not ended. */
#define ZK_OWN_CHANGE_IN_PROGRESS INT64_MAX

/* Record that this process has given the file at PATH the ctime CHANGED. */
void zk_own_changes_set(zk_own_change_t **list, const char *path, apr_time_t changed);

/* The time that was recorded last for PATH, or 0. */
apr_time_t zk_own_changes_find(const zk_own_change_t *list, const char *path);

/* Free the entries up to the time UNTIL. */
void zk_own_changes_drop(zk_own_change_t **list, apr_time_t until);

#endif
