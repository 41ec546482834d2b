/* arena.h -- allocates scratch memory for one pass: all of it is freed at once, and reused without
 * system calls.
 *
 * The replica decodes requests and builds replies in an arena, and calls zk_arena_reset at the
 * beginning of each step; that invalidates all pointers from it. */
#ifndef ZK_BASE_ARENA_H
#define ZK_BASE_ARENA_H

#include <stddef.h>

#include "base/bytes.h"

typedef struct zk_arena zk_arena_t;

zk_arena_t *zk_arena_create(void);
void zk_arena_destroy(zk_arena_t *arena);

/* SIZE bytes aligned for any type, undefined content. */
void *zk_arena_alloc(zk_arena_t *arena, size_t size);

/* COUNT * SIZE zeroed bytes; aborts on overflow (the caller has checked counts against bytes left).
 */
void *zk_arena_calloc(zk_arena_t *arena, size_t count, size_t size);

/* A copy of SIZE bytes with a NUL after it. */
char *zk_arena_copy(zk_arena_t *arena, const void *data, size_t size);

/* The same for TEXT; null stays null. */
zk_str_t zk_arena_copy_str(zk_arena_t *arena, zk_str_t text);

/* Free all allocations; keeps a limited amount of memory for the next pass. */
void zk_arena_reset(zk_arena_t *arena);

#endif
