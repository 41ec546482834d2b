/* kernel_macos.c -- asks macOS about processes, by libproc and sysctl. */
#include "kernel.h"

#include <fcntl.h>
#include <libproc.h>
#include <limits.h>
#include <pthread.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/param.h>
#include <sys/sysctl.h>
#include <unistd.h>

#include <apr_strings.h>

const char *plat_process_path(apr_pool_t *pool)
{
    return plat_process_program(getpid(), pool);
}

const char *plat_process_program(int64_t pid, apr_pool_t *pool)
{
    char path[PROC_PIDPATHINFO_MAXSIZE];

    if (pid <= 0 || pid > INT_MAX || proc_pidpath((int)pid, path, sizeof(path)) <= 0)
        return NULL;
    return apr_pstrdup(pool, path);
}

const char *plat_kernel_file_path(int descriptor, apr_pool_t *pool)
{
    char path[MAXPATHLEN];

    return fcntl(descriptor, F_GETPATH, path) != -1 ? apr_pstrdup(pool, path) : NULL;
}

bool plat_kernel_is_zombie(pid_t pid)
{
    int name[] = {CTL_KERN, KERN_PROC, KERN_PROC_PID, pid};
    struct kinfo_proc process;
    size_t size = sizeof(process);

    return sysctl(name, 4, &process, &size, NULL, 0) == 0 && size == sizeof(process) && process.kp_proc.p_stat == SZOMB;
}

/* FUSE is "macfuse" or "osxfuse" here. */
const char *plat_mount_type(const char *path, apr_pool_t *pool)
{
    struct statfs mounted;

    if (statfs(path, &mounted) != 0)
        return "";
    return strstr(mounted.f_fstypename, "fuse") != NULL ? "fuse" : apr_pstrdup(pool, mounted.f_fstypename);
}

int64_t plat_open_files_count(void)
{
    return plat_count_descriptors("/dev/fd");
}

/* The hard limit is usually infinite, and the soft one 256. */
int64_t plat_kernel_open_files_max(void)
{
    int most = 0;
    size_t size = sizeof(most);

    return sysctlbyname("kern.maxfilesperproc", &most, &size, NULL, 0) == 0 && most > 0 ? most : OPEN_MAX;
}

static bool read_task(struct proc_taskinfo *task)
{
    return proc_pidinfo(getpid(), PROC_PIDTASKINFO, 0, task, (int)sizeof(*task)) == (int)sizeof(*task);
}

int64_t plat_memory_resident_bytes(void)
{
    struct proc_taskinfo task;

    return read_task(&task) ? (int64_t)task.pti_resident_size : -1;
}

int64_t plat_memory_virtual_bytes(void)
{
    struct proc_taskinfo task;

    return read_task(&task) ? (int64_t)task.pti_virtual_size : -1;
}

void plat_kernel_name_thread(const char *name)
{
    pthread_setname_np(name);
}
