/* plat_allocator.h -- adapts the system's allocator to a process with little memory; see plat.h for the rules. */
#ifndef ZK_BASE_PLAT_ALLOCATOR_H
#define ZK_BASE_PLAT_ALLOCATOR_H

#include <stdint.h>

/* The process is to use at most BYTES (<= 0: not known): have malloc keep little that is free.  To be called before
 * threads are started. */
void plat_allocator_fit(int64_t bytes);

#endif
