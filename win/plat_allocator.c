/* plat_allocator.c -- returns pages to Windows.  Its threads share one heap, which releases free memory by itself. */
#include "base/plat_allocator.h"

#include <windows.h>

enum { PAGE_BYTES = 4096 };

void plat_allocator_fit(int64_t bytes)
{
    (void)bytes;
}

void plat_allocator_trim(void)
{
}

void plat_allocator_merge(void)
{
}

void plat_allocator_discard(void *memory, size_t size)
{
    size_t skipped = (PAGE_BYTES - (uintptr_t)memory % PAGE_BYTES) % PAGE_BYTES;
    char *first = (char *)memory + skipped;

    if (size < skipped + PAGE_BYTES)
        return;
    size = (size - skipped) / PAGE_BYTES * PAGE_BYTES;
    if (VirtualAlloc(first, size, MEM_RESET, PAGE_READWRITE) != NULL)
        VirtualUnlock(first, size); /* removes pages that are not locked from the working set */
}
