/* disk.c -- makes system calls for files fail on command; disk.py preloads it into a server.
 *
 * ZK_FAULT_FILE names a small text file "KIND PART AFTER": once it exists, the call number AFTER (from 1) of KIND on a
 * file whose path contains PART fails, and so do all later ones of that kind on such files.
 *
 *   write   the write fails with EIO
 *   short   half of the bytes are written, then ENOSPC
 *   full    nothing is written: ENOSPC
 *   stall   the write waits until the control file is removed, and then succeeds
 *   sync    fdatasync or fsync fails with EIO
 *   rename  rename fails with EIO
 *   open    creating the file fails with EACCES
 *   dirsync fsync of a directory fails with EINVAL, as on file systems without that call
 *   dirfail fsync of a directory fails with EIO, but only the call number AFTER
 *
 * ZK_HANG_FILE names a file: while it exists, fdatasync does not return.
 *
 * ZK_SLOW_FILE names a file: while it exists, fsync takes three seconds.  If it is not empty, fdatasync takes one.
 *
 * ZK_DISK_JOURNAL names a file that receives a line for each write to a log and each sync of one: "W OFFSET SIZE PATH",
 * "S 0 0 PATH", or "F 0 0 PATH" for a sync that failed.  From it a test knows what the disk contains after a power cut:
 * the kernel marks pages that it could not write as clean, so only a later write and sync write them to the disk.
 * "D 0 0 PATH" is the fsync of a directory.
 *
 * ZK_TRACE_FILE names a file that, if it exists, receives "sync|rename main|background PATH" after each such call.
 *
 * The control file is read again when it is created or no longer empty, so a test first lets the server
 * work, then writes it.  Linux only: file names come from /proc/self/fd. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <unistd.h>

static char kind[16], part[128];
static long after;
static atomic_int loaded;
static atomic_long seen;

#define REAL(type, name) ((type)dlsym(RTLD_NEXT, name))

static void load(void)
{
    const char *path = getenv("ZK_FAULT_FILE");
    struct stat st;
    FILE *file;

    if (atomic_load(&loaded) || path == NULL || stat(path, &st) != 0 || st.st_size == 0)
        return;
    file = fopen(path, "r");
    if (file == NULL)
        return;
    if (fscanf(file, "%15s %127s %ld", kind, part, &after) == 3)
        atomic_store(&loaded, 1);
    fclose(file);
}

/* Whether this call of WHAT on PATH must fail. */
static int must_fail_path(const char *what, const char *path)
{
    long number;

    load();
    if (!atomic_load(&loaded) || strcmp(kind, what) != 0 || strstr(path, part) == NULL)
        return 0;
    number = atomic_fetch_add(&seen, 1) + 1;
    return strcmp(kind, "dirfail") == 0 ? number == after : number >= after;
}

static int must_fail_fd(const char *what, int fd)
{
    char link[64], path[4096];
    ssize_t n;

    load();
    if (!atomic_load(&loaded) || strcmp(kind, what) != 0)
        return 0;
    snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
    n = readlink(link, path, sizeof(path) - 1);
    if (n < 0)
        return 0;
    path[n] = '\0';
    return must_fail_path(what, path);
}

/* ---- the journal of writes to the disk ---- */

static int path_of(int fd, char *path, size_t size)
{
    char link[64];
    ssize_t n;

    snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
    n = readlink(link, path, size - 1);
    if (n < 0)
        return 0;
    path[n] = '\0';
    return 1;
}

static void note(char what, int fd, long offset, size_t size)
{
    const char *journal = getenv("ZK_DISK_JOURNAL");
    char path[4096], line[4200];
    int to, length;

    if (journal == NULL || !path_of(fd, path, sizeof(path)) || (what != 'D' && strstr(path, "/log.") == NULL))
        return;
    length = snprintf(line, sizeof(line), "%c %ld %zu %s\n", what, offset, size, path);
    to =
        REAL(int (*)(const char *, int, ...), "open")(journal, O_WRONLY | O_CREAT | O_APPEND, 0644);
    if (to < 0)
        return;
    if (REAL(ssize_t(*)(int, const void *, size_t), "write")(to, line, (size_t)length) != length)
        abort();
    close(to);
}

static void trace(const char *call, const char *path)
{
    const char *name = getenv("ZK_TRACE_FILE");
    int to = name != NULL ? REAL(int (*)(const char *, int, ...), "open")(name, O_WRONLY | O_APPEND) : -1;

    if (to < 0)
        return;
    dprintf(to, "%s %s %s\n", call, gettid() == getpid() ? "main" : "background", path);
    close(to);
}

static int traced_sync(const char *call, int fd)
{
    int result = REAL(int (*)(int), call)(fd);
    char path[4096];

    if (result == 0 && path_of(fd, path, sizeof(path)))
        trace("sync", path);
    return result;
}

static int is_directory(int fd)
{
    struct stat st;

    return fstat(fd, &st) == 0 && S_ISDIR(st.st_mode);
}

/* The result of a write of SIZE bytes: -1 with errno, a short count, or -2 to write normally. */
static ssize_t broken_write(int fd, const void *data, size_t size)
{
    const char *control = getenv("ZK_FAULT_FILE");

    while (control != NULL && must_fail_fd("stall", fd) && access(control, F_OK) == 0)
        usleep(1000);
    if (must_fail_fd("write", fd)) {
        errno = EIO;
        return -1;
    }
    if (must_fail_fd("full", fd)) {
        errno = ENOSPC;
        return -1;
    }
    if (must_fail_fd("short", fd)) {
        if (size > 1 && atomic_load(&seen) == after)
            return REAL(ssize_t(*)(int, const void *, size_t), "write")(fd, data, size / 2);
        errno = ENOSPC;
        return -1;
    }
    return -2;
}

ssize_t write(int fd, const void *data, size_t size)
{
    ssize_t n = broken_write(fd, data, size);

    if (n == -2)
        note('W', fd, lseek(fd, 0, SEEK_CUR), size);
    return n != -2 ? n : REAL(ssize_t(*)(int, const void *, size_t), "write")(fd, data, size);
}

ssize_t pwrite(int fd, const void *data, size_t size, off_t offset)
{
    ssize_t n = broken_write(fd, data, size);

    return n != -2 ? n
                   : REAL(ssize_t(*)(int, const void *, size_t, off_t), "pwrite")(fd, data, size,
                                                                                  offset);
}

ssize_t pwrite64(int fd, const void *data, size_t size, off_t offset)
{
    ssize_t n = broken_write(fd, data, size);

    return n != -2 ? n
                   : REAL(ssize_t(*)(int, const void *, size_t, off_t), "pwrite64")(fd, data, size,
                                                                                    offset);
}

ssize_t writev(int fd, const struct iovec *vector, int count)
{
    ssize_t n =
        broken_write(fd, count > 0 ? vector[0].iov_base : NULL, count > 0 ? vector[0].iov_len : 0);

    return n != -2 ? n
                   : REAL(ssize_t(*)(int, const struct iovec *, int), "writev")(fd, vector, count);
}

int fdatasync(int fd)
{
    const char *hang = getenv("ZK_HANG_FILE"), *slow = getenv("ZK_SLOW_FILE");
    struct stat info;

    while (hang != NULL && access(hang, F_OK) == 0)
        usleep(20000);
    if (slow != NULL && stat(slow, &info) == 0 && info.st_size > 0)
        sleep(1);
    if (must_fail_fd("sync", fd)) {
        note('F', fd, 0, 0);
        errno = EIO;
        return -1;
    }
    note('S', fd, 0, 0);
    return traced_sync("fdatasync", fd);
}

int fsync(int fd)
{
    const char *slow = getenv("ZK_SLOW_FILE");

    if (is_directory(fd))
        note('D', fd, 0, 0);
    if (slow != NULL && access(slow, F_OK) == 0)
        sleep(3);
    if (is_directory(fd) && must_fail_fd("dirsync", fd)) {
        errno = EINVAL;
        return -1;
    }
    if (must_fail_fd("sync", fd) || (is_directory(fd) && must_fail_fd("dirfail", fd))) {
        errno = EIO;
        return -1;
    }
    return traced_sync("fsync", fd);
}

int rename(const char *from, const char *to)
{
    if (must_fail_path("rename", to)) {
        errno = EIO;
        return -1;
    }
    if (REAL(int (*)(const char *, const char *), "rename")(from, to) != 0)
        return -1;
    trace("rename", to);
    return 0;
}

static int broken_open(const char *path, int flags)
{
    const char *hang = getenv("ZK_READ_HANG_FILE"); /* its new size tells the test that a read waits */

    while (hang != NULL && (flags & O_ACCMODE) == O_RDONLY && strstr(path, "/log.") != NULL && truncate(hang, 1) == 0)
        usleep(10000);
    if ((flags & O_CREAT) == 0 || !must_fail_path("open", path))
        return 0;
    errno = EACCES;
    return 1;
}

int open(const char *path, int flags, ...)
{
    mode_t mode = 0;
    va_list arguments;

    va_start(arguments, flags);
    if ((flags & O_CREAT) != 0)
        mode = (mode_t)va_arg(arguments, int);
    va_end(arguments);
    return broken_open(path, flags)
               ? -1
               : REAL(int (*)(const char *, int, ...), "open")(path, flags, mode);
}

int open64(const char *path, int flags, ...)
{
    mode_t mode = 0;
    va_list arguments;

    va_start(arguments, flags);
    if ((flags & O_CREAT) != 0)
        mode = (mode_t)va_arg(arguments, int);
    va_end(arguments);
    return broken_open(path, flags)
               ? -1
               : REAL(int (*)(const char *, int, ...), "open64")(path, flags, mode);
}
