/* memory_ahead.h -- prepares large blocks of memory on another thread while a data directory is loaded.
 *
 * The first write to each page of a new block waits until the system has cleared it, and in a virtual machine perhaps
 * until its host has one: together up to two fifths of the time that a large tree takes to load. */
#ifndef ZK_BASE_MEMORY_AHEAD_H
#define ZK_BASE_MEMORY_AHEAD_H

#include <stddef.h>

/* About the most that is prepared for a tree: two blocks each of cells, slots and buckets. */
#define ZK_MEMORY_AHEAD_BYTES (40 << 20)

/* Until zk_memory_ahead_end, blocks that the calling thread gets from zk_malloc_large may have been prepared.  The
 * other thread is started only when the caller has taken several megabytes. */
void zk_memory_ahead_begin(void);

/* Free what was prepared and not used. */
void zk_memory_ahead_end(void);

/* For zk_malloc_large: a prepared block of SIZE bytes, or NULL. */
void *zk_memory_ahead_take(size_t size);

#endif
