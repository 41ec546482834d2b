/* mounts.c -- imitates the limits of network file systems; mounts.py preloads it into a program.
 *
 * ZK_SMB_JOURNAL enables the imitation of SMB, as observed with the cifs client of Linux 6.1 and Samba 4.17: a rename
 * onto an open file fails with EACCES, and that file is deleted.  A descriptor with O_PATH does not count.  The journal
 * receives the target of each such rename.  Unlike SMB, the imitation sees only the calling process's descriptors, and
 * deletes the file at once instead of at its last close.
 *
 * ZK_MOUNTINFO names a file that is read in place of /proc/self/mountinfo.
 *
 * ZK_LOCK_ERRNO is the number of an error with which every file lock fails. */
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static bool is_open(const struct stat *file)
{
    DIR *descriptors = opendir("/proc/self/fd");
    bool is_found = false;
    struct dirent *entry;
    struct stat info;

    if (descriptors == NULL)
        abort();
    while (!is_found && (entry = readdir(descriptors)) != NULL)
        is_found = fstatat(dirfd(descriptors), entry->d_name, &info, 0) == 0 && info.st_dev == file->st_dev &&
                   info.st_ino == file->st_ino && (fcntl(atoi(entry->d_name), F_GETFL) & O_PATH) == 0;
    closedir(descriptors);
    return is_found;
}

static bool rename_fails(int from_dir, const char *from, int to_dir, const char *to)
{
    const char *journal = getenv("ZK_SMB_JOURNAL");
    struct stat info;
    int fd;

    if (journal == NULL || fstatat(from_dir, from, &info, AT_SYMLINK_NOFOLLOW) != 0 ||
        fstatat(to_dir, to, &info, AT_SYMLINK_NOFOLLOW) != 0 || !S_ISREG(info.st_mode) || !is_open(&info))
        return false;
    fd = open(journal, O_WRONLY | O_APPEND | O_CLOEXEC);
    if (fd < 0 || dprintf(fd, "%s\n", to) < 0)
        abort();
    close(fd);
    unlinkat(to_dir, to, 0);
    errno = EACCES;
    return true;
}

int rename(const char *from, const char *to)
{
    return rename_fails(AT_FDCWD, from, AT_FDCWD, to) ? -1 : REAL(rename)(from, to);
}

int renameat(int from_dir, const char *from, int to_dir, const char *to)
{
    return rename_fails(from_dir, from, to_dir, to) ? -1 : REAL(renameat)(from_dir, from, to_dir, to);
}

FILE *fopen(const char *path, const char *mode)
{
    const char *mounts = getenv("ZK_MOUNTINFO");

    return REAL(fopen)(mounts != NULL && strcmp(path, "/proc/self/mountinfo") == 0 ? mounts : path, mode);
}

FILE *fopen64(const char *path, const char *mode) __attribute__((alias("fopen")));

static bool lock_fails(void)
{
    const char *number = getenv("ZK_LOCK_ERRNO");

    if (number != NULL)
        errno = atoi(number);
    return number != NULL;
}

int flock(int fd, int operation)
{
    return lock_fails() ? -1 : REAL(flock)(fd, operation);
}

int fcntl(int fd, int command, ...)
{
    bool is_lock = command == F_SETLK || command == F_SETLKW || command == F_OFD_SETLK || command == F_OFD_SETLKW;
    va_list arguments;
    void *value;

    va_start(arguments, command);
    value = va_arg(arguments, void *);
    va_end(arguments);
    return is_lock && lock_fails() ? -1 : REAL(fcntl)(fd, command, value);
}

int fcntl64(int fd, int command, ...) __attribute__((alias("fcntl")));
