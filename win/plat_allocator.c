/* plat_allocator.c -- leaves the allocator of Windows as it is: its threads share one heap. */
#include "base/plat_allocator.h"

void plat_allocator_fit(int64_t bytes)
{
    (void)bytes;
}
