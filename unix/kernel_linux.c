/* kernel_linux.c -- asks Linux about processes: by /proc, and where that is not mounted, by system calls. */
#include "kernel.h"

#include <limits.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <apr_lib.h>
#include <apr_strings.h>

static const char *read_link(const char *name, apr_pool_t *pool)
{
    char path[PATH_MAX];
    ssize_t length = readlink(name, path, sizeof(path));

    if (length <= 0 || (size_t)length >= sizeof(path))
        return NULL;
    return apr_pstrmemdup(pool, path, (apr_size_t)length);
}

/* AT_EXECFN is the path that was given to exec.  It may be relative, and our programs stay in their directory. */
const char *plat_process_path(apr_pool_t *pool)
{
    const char *path = read_link("/proc/self/exe", pool);

    return path != NULL ? path : plat_real_path((const char *)getauxval(AT_EXECFN), pool);
}

/* Empty if the process has none, or if it cannot be read. */
static const char *first_argument(int64_t pid, apr_pool_t *pool)
{
    char words[2 * PATH_MAX] = "";
    FILE *file = fopen(apr_psprintf(pool, "/proc/%" APR_INT64_T_FMT "/cmdline", (apr_int64_t)pid), "re");
    size_t size;

    if (file == NULL)
        return "";
    size = fread(words, 1, sizeof(words) - 1, file);
    fclose(file);
    return strlen(words) < size ? apr_pstrdup(pool, words + strlen(words) + 1) : "";
}

/* In a container for another processor, the executable is an emulator, and its first argument is the program. */
const char *plat_process_program(int64_t pid, apr_pool_t *pool)
{
    const char *path = read_link(apr_psprintf(pool, "/proc/%" APR_INT64_T_FMT "/exe", (apr_int64_t)pid), pool);
    const char *name = path != NULL ? apr_filepath_name_get(path) : "";
    bool is_emulator = strncmp(name, "qemu-", strlen("qemu-")) == 0 || strcmp(name, "rosetta") == 0;
    const char *emulated = is_emulator ? first_argument(pid, pool) : "";

    return *emulated != '\0' && *emulated != '-' ? emulated : path;
}

const char *plat_kernel_file_path(int descriptor, apr_pool_t *pool)
{
    return read_link(apr_psprintf(pool, "/proc/self/fd/%d", descriptor), pool);
}

/* Since Linux 5.3 a process has a descriptor, which becomes readable when its last thread has ended. */
static bool has_ended(pid_t pid)
{
    struct pollfd process = {.fd = -1, .events = POLLIN};
    bool is_readable;

#ifdef SYS_pidfd_open
    process.fd = (int)syscall(SYS_pidfd_open, pid, 0);
#else
    (void)pid;
#endif
    if (process.fd < 0)
        return false;
    is_readable = poll(&process, 1, 0) == 1;
    close(process.fd);
    return is_readable;
}

/* The state is the letter after the name, which is in parentheses and may contain some itself.  It is that of the first
 * thread.  While others have not ended, sockets and files of the process are still open. */
bool plat_kernel_is_zombie(pid_t pid)
{
    static const int threads_after_state = 17; /* number of threads: the field that far after it */
    char text[512];
    const char *state, *field;
    size_t size;
    FILE *file;
    int i;

    snprintf(text, sizeof(text), "/proc/%d/stat", (int)pid);
    file = fopen(text, "re");
    if (file == NULL)
        return has_ended(pid);
    size = fread(text, 1, sizeof(text) - 1, file);
    fclose(file);
    text[size] = '\0';
    state = strrchr(text, ')');
    if (state == NULL || state[1] != ' ' || (state[2] != 'Z' && state[2] != 'X'))
        return false;
    field = state + 2;
    for (i = 0; i < threads_after_state && field != NULL; i++)
        field = strchr(field + 1, ' ');
    return field == NULL || strtol(field, NULL, 10) <= 1;
}

const char *plat_mount_type(const char *path, apr_pool_t *pool)
{
    const char *type = "";
    struct stat info;
    FILE *mounts = stat(path, &info) == 0 ? fopen("/proc/self/mountinfo", "re") : NULL;
    char *line = NULL;
    size_t room = 0;

    if (mounts == NULL)
        return type;
    while (*type == '\0' && getline(&line, &room, mounts) > 0) { /* ID PARENT MAJOR:MINOR ... - TYPE ... */
        const char *rest = strstr(line, " - ");
        unsigned high, low;

        if (rest != NULL && sscanf(line, "%*u %*u %u:%u", &high, &low) == 2 && makedev(high, low) == info.st_dev)
            type = apr_pstrmemdup(pool, rest + 3, strcspn(rest + 3, " "));
    }
    free(line);
    fclose(mounts);
    return type;
}

int64_t plat_open_files_count(void)
{
    return plat_count_descriptors("/proc/self/fd");
}

int64_t plat_kernel_open_files_max(void)
{
    return -1;
}

static int64_t memory_bytes(bool only_resident)
{
    FILE *statm = fopen("/proc/self/statm", "re");
    long long all, resident;
    int got;

    if (statm == NULL)
        return -1;
    got = fscanf(statm, "%lld %lld", &all, &resident);
    fclose(statm);
    return got == 2 ? (int64_t)(only_resident ? resident : all) * sysconf(_SC_PAGESIZE) : -1;
}

int64_t plat_memory_resident_bytes(void)
{
    return memory_bytes(true);
}

int64_t plat_memory_virtual_bytes(void)
{
    return memory_bytes(false);
}

void plat_kernel_name_thread(const char *name)
{
    pthread_setname_np(pthread_self(), name);
}
