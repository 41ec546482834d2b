/* odd_stat.c -- a preloaded library that imitates file systems with unreliable inode numbers or link counts.
 *
 * ZK_ODD_STAT lists what is wrong: with "inodes" each query gets a new number, and with "links" the count is 0.
 * With "cached" all numbers change at every seventh query, as when cached attributes expire.
 * With "written" a number changes only after its file has grown, or after a touch. */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <fcntl.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static atomic_uint touches;

static int query(int dir, const char *path, struct stat *info, int flags)
{
    static atomic_uint count;
    const char *oddities = getenv("ZK_ODD_STAT");
    int result = fstatat(dir, path, info, flags);

    if (result != 0 || oddities == NULL)
        return result;
    if (strstr(oddities, "inodes") != NULL)
        info->st_ino = 1000 + atomic_fetch_add(&count, 1);
    if (strstr(oddities, "cached") != NULL)
        info->st_ino += 1 + atomic_fetch_add(&count, 1) / 7;
    if (strstr(oddities, "written") != NULL)
        info->st_ino += (ino_t)info->st_size + atomic_load(&touches);
    if (strstr(oddities, "links") != NULL)
        info->st_nlink = 0;
    return 0;
}

int stat(const char *path, struct stat *info)
{
    return query(AT_FDCWD, path, info, 0);
}

int fstat(int fd, struct stat *info)
{
    return query(fd, "", info, AT_EMPTY_PATH);
}

int statx(int dir, const char *path, int flags, unsigned mask, struct statx *info)
{
    int result = (int)syscall(SYS_statx, dir, path, flags, mask, info);
    struct stat odd;

    if (result == 0 && (mask & STATX_INO) != 0 && query(dir, path, &odd, flags) == 0)
        info->stx_ino = odd.st_ino;
    return result;
}

int utimensat(int dir, const char *path, const struct timespec times[2], int flags)
{
    atomic_fetch_add(&touches, 1);
    return (int)syscall(SYS_utimensat, dir, path, times, flags);
}
