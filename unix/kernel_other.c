/* kernel_other.c -- finds the running program on any other POSIX system, and reports the rest as unknown. */
#include "kernel.h"

#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <apr_strings.h>

/* The program NAME, as a shell finds it. */
static const char *search_path(const char *name, apr_pool_t *pool)
{
    const char *folders = getenv("PATH");
    char *rest = apr_pstrdup(pool, folders != NULL ? folders : "");
    const char *folder;

    while ((folder = apr_strtok(NULL, ":", &rest)) != NULL) {
        const char *path = apr_pstrcat(pool, folder, "/", name, NULL);

        if (access(path, X_OK) == 0)
            return path;
    }
    return NULL;
}

/* The loader knows a program by its path or by argv[0]. */
const char *plat_process_path(apr_pool_t *pool)
{
    static const char in_the_program = 0;
    Dl_info info;

    if (dladdr(&in_the_program, &info) == 0 || info.dli_fname == NULL)
        return NULL;
    return plat_real_path(strchr(info.dli_fname, '/') ? info.dli_fname : search_path(info.dli_fname, pool), pool);
}

const char *plat_process_program(int64_t pid, apr_pool_t *pool)
{
    return pid == getpid() ? plat_process_path(pool) : NULL;
}

const char *plat_kernel_file_path(int descriptor, apr_pool_t *pool)
{
    (void)descriptor;
    (void)pool;
    return NULL;
}

bool plat_kernel_is_zombie(pid_t pid)
{
    (void)pid;
    return false;
}

const char *plat_mount_type(const char *path, apr_pool_t *pool)
{
    (void)path;
    (void)pool;
    return "";
}

int64_t plat_open_files_count(void)
{
    return -1;
}

int64_t plat_kernel_open_files_max(void)
{
    return -1;
}

int64_t plat_memory_resident_bytes(void)
{
    return -1;
}

int64_t plat_memory_virtual_bytes(void)
{
    return -1;
}

void plat_kernel_name_thread(const char *name)
{
    (void)name;
}
