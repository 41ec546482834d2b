/* space.h -- predicts from samples of the free space when a disk will be full, and decides when to
 * warn. */
#ifndef ZK_SERVER_SPACE_H
#define ZK_SERVER_SPACE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <apr_pools.h>

#include "store/shortage.h"

/* One sample each ten seconds, for ten minutes. */
enum { ZK_SPACE_SAMPLES_MAX = 61 };

/* In addition to the next snapshot a disk needs room for the log: this much is allocated in
 * advance. */
#define ZK_SPACE_LOG_BYTES (INT64_C(64) * 1024 * 1024)

typedef struct zk_space {
    int64_t free_bytes, total_bytes; /* of the last check */
    int64_t bytes_per_s;             /* the rate at which it fills; 0: it does not, or is not known
                                      * yet */
    int64_t full_in_ms;              /* -1: it does not fill */
    struct {
        int64_t mono_ms, free_bytes;
    } samples[ZK_SPACE_SAMPLES_MAX]; /* ring */
    int32_t samples_count, samples_first;
    int64_t told_free_bytes; /* at the last warning; 0: there was none */
    int64_t told_ms;
} zk_space_t;

/* The disk has FREE_BYTES of TOTAL_BYTES left at MONO_MS.  To be called about once a second. */
void zk_space_look(zk_space_t *space, int64_t mono_ms, int64_t free_bytes, int64_t total_bytes);

/* Is the disk too full, or soon full?  NEED_BYTES is what the next snapshot takes. */
bool zk_space_is_short(const zk_space_t *space, int64_t need_bytes);

/* Whether a warning is due at MONO_MS: the first time, when half of what was left then is gone, and
 * once an hour. */
bool zk_space_is_news(zk_space_t *space, int64_t mono_ms, int64_t need_bytes);

/* Whether a snapshot of SIZE bytes fits in STORE, and leaves space for the log if that shares the disk.  True if
 * the free space is unknown; otherwise *FREE_BYTES receives it. */
bool zk_space_fits_snapshot(const zk_store_t *store, int64_t size, int64_t *free_bytes);

/* What STORE lacks now for a snapshot of SIZE bytes, and for the log. */
zk_shortage_t zk_space_snapshot_shortage(const zk_store_t *store, int64_t size);
zk_shortage_t zk_space_log_shortage(const zk_store_t *store);

/* Whether STORE lacks the space or the inodes for a snapshot of SIZE bytes or for the log now; no forecast counts. */
bool zk_space_is_exhausted(const zk_store_t *store, int64_t size);

/* "1.4 GB" */
void zk_space_print_bytes(int64_t bytes, char *text, size_t size);

/* How full, how fast, and when it is full: half a sentence, such as "is 93 % full, ...". */
void zk_space_describe(const zk_space_t *space, int64_t wall_ms, char *text, size_t size);

/* What takes the space in STORE's directories, and which command frees some of it. */
void zk_space_advise(const zk_store_t *store, int retain_count, char *text, size_t size,
                     apr_pool_t *scratch);

#endif
