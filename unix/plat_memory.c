/* plat_memory.c -- allocates large blocks of memory, and finds how much memory this process may use: the lowest of the
 * machine's memory, the limits of the process and those of its control groups. */
#include "base/plat.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/cgroup.h"
#include "base/status.h"

enum { LARGE_PAGE_BYTES = 2 * 1024 * 1024 };

static int64_t least(int64_t a, int64_t b)
{
    return a < 0 || (b >= 0 && b < a) ? b : a;
}

/* The value of LIMIT, for which getrlimit returned STATUS; -1: no limit. */
static int64_t limit_of(int status, const struct rlimit *limit)
{
    if (status != 0 || limit->rlim_cur == RLIM_INFINITY || limit->rlim_cur > INT64_MAX)
        return -1;
    return (int64_t)limit->rlim_cur;
}

/* The limit that also counts memory that is mapped but never used (ulimit -v, -d); -1: none. */
static int64_t mapped_bytes_max(void)
{
    struct rlimit limit;
    int64_t bytes = limit_of(getrlimit(RLIMIT_DATA, &limit), &limit);

#ifdef RLIMIT_AS
    bytes = least(bytes, limit_of(getrlimit(RLIMIT_AS, &limit), &limit));
#endif
    return bytes;
}

/* An aligned block maps one more large page, which would add a quarter to a tree under such a limit. */
void *plat_malloc_large(size_t size)
{
    size_t whole = (size + LARGE_PAGE_BYTES - 1) & ~(size_t)(LARGE_PAGE_BYTES - 1);
    void *memory;

    if (size < LARGE_PAGE_BYTES || mapped_bytes_max() >= 0 || posix_memalign(&memory, LARGE_PAGE_BYTES, whole) != 0)
        return zk_malloc(size);
#ifdef MADV_HUGEPAGE
    madvise(memory, whole, MADV_HUGEPAGE); /* advice: without it everything works, more slowly */
#endif
    return memory;
}

int64_t plat_memory_max_bytes(void)
{
    int64_t pages = sysconf(_SC_PHYS_PAGES);
    int64_t bytes = least(pages > 0 ? pages * sysconf(_SC_PAGESIZE) : -1, mapped_bytes_max());

    return least(bytes, zk_cgroup_memory_bytes("/proc/self/cgroup", "/sys/fs/cgroup"));
}
