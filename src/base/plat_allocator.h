/* plat_allocator.h -- maps pages, and keeps malloc from holding on to free memory; see plat.h for the rules. */
#ifndef ZK_BASE_PLAT_ALLOCATOR_H
#define ZK_BASE_PLAT_ALLOCATOR_H

#include <stddef.h>
#include <stdint.h>

/* The process is to use at most BYTES (<= 0: not known): have malloc keep little that is free.  To be called before
 * threads are started. */
void plat_allocator_fit(int64_t bytes);

/* Return the free memory in the allocator's heaps to the system. */
void plat_allocator_trim(void);

/* Merge the small pieces that were freed.  Call after each step of freeing very many; otherwise the allocator may put
 * that off, and then merge them all at once. */
void plat_allocator_merge(void);

/* Return the whole pages within SIZE bytes at MEMORY to the system.  They stay allocated, with undefined content. */
void plat_allocator_discard(void *memory, size_t size);

/* The size of a page. */
size_t plat_allocator_page_bytes(void);

/* Allocate SIZE bytes, a number of whole pages, without malloc.  NULL: the system refuses. */
void *plat_allocator_map(size_t size);

/* Free some or all of the pages from one call of plat_allocator_map.  Any thread may call this. */
void plat_allocator_unmap(void *memory, size_t size);

#endif
