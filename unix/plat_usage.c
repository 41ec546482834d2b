/* plat_usage.c -- tells how much processor time this process has used, as the operating system counts it. */
#include "base/plat.h"

#include <sys/resource.h>

int64_t plat_process_cpu_us(void)
{
    struct rusage usage;

    if (getrusage(RUSAGE_SELF, &usage) != 0)
        return -1;
    return ((int64_t)usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1000000 +
           usage.ru_utime.tv_usec + usage.ru_stime.tv_usec;
}
