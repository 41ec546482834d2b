/* plat_allocator.c -- maps pages, and keeps the allocator from holding on to free memory.
 *
 * glibc gives each thread a heap of its own, which only that thread uses again, and it puts blocks of up to 32 MB
 * there.  Each heap then keeps the most that its thread ever had, and together they exceed what was ever in use. */
#include "base/plat_allocator.h"

#include <sys/mman.h>
#include <unistd.h>

#include "base/status.h"

size_t plat_allocator_page_bytes(void)
{
    return (size_t)sysconf(_SC_PAGESIZE);
}

void *plat_allocator_map(size_t size)
{
    void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON, -1, 0);

    return memory == MAP_FAILED ? NULL : memory;
}

void plat_allocator_unmap(void *memory, size_t size)
{
    if (munmap(memory, size) != 0) /* splitting the mapping would exceed vm.max_map_count */
        plat_allocator_discard(memory, size);
}

void plat_allocator_discard(void *memory, size_t size)
{
    size_t page = plat_allocator_page_bytes(), skipped = (page - (uintptr_t)memory % page) % page;

    if (size >= skipped + page)
        madvise((char *)memory + skipped, (size - skipped) / page * page, MADV_DONTNEED);
}

#ifdef __GLIBC__
#include <malloc.h>

#define HEAP_EVERY_BYTES (INT64_C(512) << 20)

enum {
    HEAPS_MAX = 8,          /* with memory for more, the defaults stay */
    MAPPED_BYTES = 1280 * 1024, /* above a record or a request of the usual limit, of which there are many */
    KEPT_BYTES = 8 * 1024 * 1024
};

void plat_allocator_fit(int64_t bytes)
{
    int64_t heaps = (bytes + HEAP_EVERY_BYTES - 1) / HEAP_EVERY_BYTES;

    if (bytes <= 0 || heaps > HEAPS_MAX)
        return;
    mallopt(M_ARENA_MAX, (int)heaps);
    if (heaps > 2)
        return;
    mallopt(M_MMAP_THRESHOLD, MAPPED_BYTES);
    mallopt(M_TRIM_THRESHOLD, KEPT_BYTES);
}

void plat_allocator_trim(void)
{
    malloc_trim(0);
}

/* glibc empties its fast bins before it allocates a piece that is too large for the thread's cache. */
void plat_allocator_merge(void)
{
    void *volatile piece = zk_malloc(2048);

    zk_free(piece);
}
#else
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
#endif
