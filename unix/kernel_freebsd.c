/* kernel_freebsd.c -- asks FreeBSD about processes, by sysctl. */
#include "kernel.h"

#include <sys/param.h> /* before the others of sys */

#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <pthread_np.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/proc.h>
#include <sys/sysctl.h>
#include <sys/user.h>
#include <unistd.h>

#include <apr_strings.h>

/* Ask QUESTION about process PID; the answer has up to SIZE bytes.  False if there is none. */
static bool ask(int question, pid_t pid, void *answer, size_t size)
{
    const int name[] = {CTL_KERN, KERN_PROC, question, pid};

    return sysctl(name, 4, answer, &size, NULL, 0) == 0 && size > 0;
}

const char *plat_process_path(apr_pool_t *pool)
{
    return plat_process_program(getpid(), pool);
}

const char *plat_process_program(int64_t pid, apr_pool_t *pool)
{
    char path[PATH_MAX];

    if (pid <= 0 || pid > INT_MAX || !ask(KERN_PROC_PATHNAME, (pid_t)pid, path, sizeof(path)))
        return NULL;
    return apr_pstrdup(pool, path);
}

/* The kernel knows a path only while it is in the cache of names. */
const char *plat_kernel_file_path(int descriptor, apr_pool_t *pool)
{
#ifdef F_KINFO /* since 13.1 */
    struct kinfo_file file = {.kf_structsize = (int)sizeof(file)};

    return fcntl(descriptor, F_KINFO, &file) != -1 ? apr_pstrdup(pool, file.kf_path) : NULL;
#else
    (void)descriptor;
    (void)pool;
    return NULL;
#endif
}

bool plat_kernel_is_zombie(pid_t pid)
{
    struct kinfo_proc process;

    return ask(KERN_PROC_PID, pid, &process, sizeof(process)) && process.ki_stat == SZOMB;
}

/* FUSE is "fusefs" or "fusefs.PROGRAM" here. */
const char *plat_mount_type(const char *path, apr_pool_t *pool)
{
    struct statfs mounted;

    if (statfs(path, &mounted) != 0)
        return "";
    if (strncmp(mounted.f_fstypename, "fusefs", 6) == 0)
        return apr_pstrcat(pool, "fuse", mounted.f_fstypename + 6, NULL);
    return apr_pstrdup(pool, mounted.f_fstypename);
}

/* /dev/fd lists only 0, 1 and 2 unless fdescfs is mounted.  This question is about the process that asks: 0. */
int64_t plat_open_files_count(void)
{
    int count = 0;

    return ask(KERN_PROC_NFDS, 0, &count, sizeof(count)) ? count : -1;
}

int64_t plat_kernel_open_files_max(void)
{
    return -1;
}

int64_t plat_memory_resident_bytes(void)
{
    struct kinfo_proc process;

    return ask(KERN_PROC_PID, getpid(), &process, sizeof(process)) ? (int64_t)process.ki_rssize * getpagesize() : -1;
}

int64_t plat_memory_virtual_bytes(void)
{
    struct kinfo_proc process;

    return ask(KERN_PROC_PID, getpid(), &process, sizeof(process)) ? (int64_t)process.ki_size : -1;
}

void plat_kernel_name_thread(const char *name)
{
    pthread_set_name_np(pthread_self(), name);
}
