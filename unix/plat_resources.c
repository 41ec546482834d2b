/* plat_resources.c -- counts open files and processors on POSIX systems, and raises limits. */
#include "base/plat.h"

#include <dirent.h>
#include <sys/resource.h>
#include <unistd.h>
#ifdef __linux__
#include <sched.h>
#endif

#include "kernel.h"

int64_t plat_count_descriptors(const char *folder)
{
    DIR *dir = opendir(folder);
    const struct dirent *entry;
    int64_t count = 0;

    if (dir == NULL)
        return -1;
    while ((entry = readdir(dir)) != NULL)
        if (entry->d_name[0] != '.')
            count++;
    closedir(dir);
    return count - 1; /* the one that counted */
}

int64_t plat_open_files_max(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY)
        return -1;
    return (int64_t)limit.rlim_cur;
}

int64_t plat_open_files_raise(void)
{
    int64_t most = plat_kernel_open_files_max();
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        limit.rlim_cur = most > 0 && (rlim_t)most < limit.rlim_max ? (rlim_t)most : limit.rlim_max;
        setrlimit(RLIMIT_NOFILE, &limit); /* where refused, the old limit stays */
    }
    return plat_open_files_max();
}

int plat_cpu_count(void)
{
    long count;
#ifdef __linux__
    cpu_set_t allowed;

    if (sched_getaffinity(0, sizeof(allowed), &allowed) == 0 && CPU_COUNT(&allowed) > 0)
        return CPU_COUNT(&allowed);
#endif
    count = sysconf(_SC_NPROCESSORS_ONLN);
    return count < 1 ? 1 : (int)count;
}
