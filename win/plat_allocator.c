/* plat_allocator.c -- maps and returns pages.  Threads share one heap, which releases free memory by itself. */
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

size_t plat_allocator_page_bytes(void)
{
    return PAGE_BYTES;
}

void *plat_allocator_map(size_t size)
{
    return VirtualAlloc(NULL, size, MEM_RESERVE | MEM_COMMIT, PAGE_READWRITE);
}

/* True if no page of the reservation at BASE is committed. */
static BOOL is_unused(char *base)
{
    MEMORY_BASIC_INFORMATION region;

    if (VirtualQuery(base, &region, sizeof(region)) == 0 || region.State != MEM_RESERVE)
        return FALSE;
    return VirtualQuery(base + region.RegionSize, &region, sizeof(region)) == 0 || region.State == MEM_FREE ||
           region.AllocationBase != base;
}

/* Windows releases a reservation only as a whole, so that is done with its last pages. */
void plat_allocator_unmap(void *memory, size_t size)
{
    static SRWLOCK lock = SRWLOCK_INIT;
    MEMORY_BASIC_INFORMATION region;

    AcquireSRWLockExclusive(&lock);
    if (VirtualFree(memory, size, MEM_DECOMMIT) && VirtualQuery(memory, &region, sizeof(region)) != 0 &&
        is_unused(region.AllocationBase))
        VirtualFree(region.AllocationBase, 0, MEM_RELEASE);
    ReleaseSRWLockExclusive(&lock);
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
