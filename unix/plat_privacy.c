/* plat_privacy.c -- makes new data directories private, and a copy as private as its source, on POSIX systems.
 *
 * Who can read a source depends on its mode and on every folder above it: most data directories are closed, with files
 * of mode 644 inside.  Folders that also hold the copy protect both, and are left out.
 *
 * Failures to set a mode or an owner are ignored, because many mounts have neither.  A file is then no more open than
 * its source, for it is created closed and opened afterwards. */
#include "base/plat.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <apr_portable.h>
#include <apr_strings.h>

#include "base/plat_folder.h"
#include "base/plat_owner.h"
#include "base/plat_public.h"

/* Who can read a source, besides its owner. */
typedef struct readers {
    struct stat source;
    bool group, others;
    bool is_beside; /* the source is a file in the folder of the copy */
} readers_t;

/* The folder that holds PATH. */
static const char *folder_of(const char *path, apr_pool_t *pool)
{
    const char *slash = strrchr(path, '/');

    return slash == NULL ? "." : apr_pstrmemdup(pool, path, (size_t)(slash - path) + 1);
}

/* PATH without links, and with END after it; NULL if it is missing. */
static char *resolve(const char *path, const char *end, apr_pool_t *pool)
{
    char *real = realpath(path, NULL);
    char *result = real == NULL ? NULL : apr_pstrcat(pool, real, end, NULL);

    free(real);
    return result;
}

/* Readers of the source have to get through FOLDER. */
static void pass_through(readers_t *readers, const char *folder)
{
    struct stat info;

    if (stat(folder, &info) != 0)
        info = (struct stat){.st_mode = 0};
    readers->others = readers->others && (info.st_mode & S_IXOTH) != 0;
    readers->group = readers->group &&
                     (info.st_mode & (info.st_gid == readers->source.st_gid ? S_IXGRP : S_IXOTH)) != 0;
}

/* Find the READERS of SOURCE, for its copy COPY.  False if SOURCE is missing. */
static bool find_readers(readers_t *readers, const char *copy, const char *source, apr_pool_t *pool)
{
    const char *place;
    char *path, *slash;
    bool is_folder;

    *readers = (readers_t){.group = false};
    if (source == NULL)
        return true;
    path = resolve(source, "", pool);
    if (path == NULL || stat(path, &readers->source) != 0)
        return false;
    place = resolve(folder_of(copy, pool), "/", pool);
    is_folder = S_ISDIR(readers->source.st_mode);
    readers->group = (readers->source.st_mode & (is_folder ? S_IXGRP : S_IRGRP)) != 0;
    readers->others = (readers->source.st_mode & (is_folder ? S_IXOTH : S_IROTH)) != 0;
    readers->is_beside = !is_folder && place != NULL && strcmp(place, folder_of(path, pool)) == 0;
    while ((slash = strrchr(path, '/')) != NULL) {
        slash[1] = '\0';
        if (place != NULL && strncmp(place, path, strlen(path)) == 0)
            break;
        pass_through(readers, path);
        *slash = '\0';
    }
    return true;
}

/* Give the file DESCRIPTOR the group of the source; false if this user may not. */
static bool take_group(int descriptor, const readers_t *readers)
{
    struct stat info;

    return (fstat(descriptor, &info) == 0 && info.st_gid == readers->source.st_gid) ||
           fchown(descriptor, (uid_t)-1, readers->source.st_gid) == 0;
}

static mode_t group_as_others(mode_t mode)
{
    return (mode_t)((mode & ~(mode_t)S_IRWXG) | (mode & S_IRWXO) << 3);
}

/* Open the new file DESCRIPTOR, which only its owner can read, to READERS. */
static void open_to(int descriptor, const readers_t *readers)
{
    mode_t mode = readers->is_beside ? readers->source.st_mode & 0777 : 0640;

    if (!take_group(descriptor, readers)) /* the members of its own group are others to the source */
        mode = group_as_others(mode);
    if (readers->is_beside && readers->source.st_uid != geteuid() &&
        fchown(descriptor, readers->source.st_uid, (gid_t)-1) != 0) /* only root may */
        mode |= S_IRUSR | S_IWUSR;
    (void)fchmod(descriptor, mode);
}

apr_status_t plat_copy_create(apr_file_t **file, const char *path, apr_int32_t flags,
                              const char *source, apr_pool_t *pool)
{
    readers_t readers;
    bool is_public = !find_readers(&readers, path, source, pool) ||
                     (readers.group && readers.others && !readers.is_beside);
    apr_os_file_t descriptor;
    apr_status_t rv;

    if ((flags & APR_FOPEN_EXCL) == 0)
        (void)unlink(path); /* it has a mode of its own, and somebody may have it open */
    rv = apr_file_open(file, path,
                       flags | APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_EXCL | APR_FOPEN_BINARY,
                       is_public ? APR_FPROT_OS_DEFAULT : APR_FPROT_UREAD | APR_FPROT_UWRITE, pool);
    if (rv == APR_SUCCESS && !is_public && (readers.group || readers.is_beside) &&
        apr_os_file_get(&descriptor, *file) == APR_SUCCESS)
        open_to(descriptor, &readers);
    if (rv == APR_SUCCESS && !readers.is_beside)
        plat_owner_inherit(path, pool);
    return rv;
}

void plat_copy_restrict(const char *path, const char *source, apr_pool_t *scratch)
{
    readers_t readers;
    struct stat info;
    int descriptor;

    if (!find_readers(&readers, path, source, scratch) || (readers.group && readers.others))
        return;
    descriptor = open(path, O_RDONLY | O_CLOEXEC);
    if (descriptor < 0)
        return;
    if (fstat(descriptor, &info) == 0) {
        mode_t mode = info.st_mode & 07777 & ~(mode_t)S_IRWXO;
        /* as a volume that root has handed to a server by way of its group */
        bool is_handed_over =
            S_ISDIR(info.st_mode) && (mode & S_IWGRP) != 0 && info.st_gid != getegid();

        if (!is_handed_over && !(readers.group && take_group(descriptor, &readers)))
            mode &= ~(mode_t)S_IRWXG;
        if (mode != (info.st_mode & 07777))
            (void)fchmod(descriptor, mode);
    }
    close(descriptor);
}

/* A later chmod could drop the inherited setgid bit, by which a volume gives new files its group. */
apr_status_t plat_folder_make_for_data(const char *path, apr_pool_t *scratch)
{
    apr_status_t rv = plat_owner_make_directories(dirname(apr_pstrdup(scratch, path)), scratch);

    if (rv != APR_SUCCESS)
        return rv;
    if (mkdir(path, S_IRWXU | S_IRWXG) != 0)
        return errno == EEXIST ? APR_SUCCESS : APR_FROM_OS_ERROR(errno);
    plat_owner_inherit(path, scratch);
    return APR_SUCCESS;
}

void plat_folder_take_rights(const char *path, const char *old)
{
    readers_t readers;
    int descriptor;
    mode_t mode;

    if (stat(old, &readers.source) != 0 || !S_ISDIR(readers.source.st_mode))
        return;
    descriptor = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (descriptor < 0)
        return;
    mode = readers.source.st_mode & 07777;
    if (!take_group(descriptor, &readers)) /* the members of its own group are others to the old one */
        mode = group_as_others(mode);
    if (fchown(descriptor, readers.source.st_uid, (gid_t)-1) != 0) /* only root may */
        mode |= S_IRWXU;
    (void)fchmod(descriptor, mode);
    close(descriptor);
}

bool plat_file_is_public(const char *path, apr_pool_t *scratch)
{
    readers_t readers;

    return find_readers(&readers, "/", path, scratch) && readers.others;
}

void plat_file_deny_others(const char *path)
{
    int descriptor = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    struct stat info;

    if (descriptor < 0)
        return;
    if (fstat(descriptor, &info) == 0)
        (void)fchmod(descriptor, info.st_mode & (S_IRWXU | S_IRWXG));
    close(descriptor);
}

void plat_file_keep_for_server(const char *path, const char *data_dir)
{
    int descriptor = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    struct stat file, data;

    if (descriptor < 0)
        return;
    /* Whoever can write the directory can exchange the file, and must gain no private or linked one. */
    if (fstat(descriptor, &file) == 0 && S_ISREG(file.st_mode) && file.st_nlink == 1 && (file.st_mode & S_IROTH) != 0) {
        mode_t mode = file.st_mode & (S_IRWXU | S_IRWXG);
        bool is_known = data_dir != NULL && stat(data_dir, &data) == 0;
        bool has_owner = is_known && (file.st_uid == data.st_uid ||
                                      (file.st_uid == 0 && fchown(descriptor, data.st_uid, (gid_t)-1) == 0));
        /* The server may also write the directory by way of its group, as on a volume of Kubernetes. */
        bool needs_group = is_known && data.st_gid != 0 && data.st_gid != file.st_gid &&
                           (!has_owner || (data.st_mode & S_IWGRP) != 0);

        if (needs_group && fchown(descriptor, (uid_t)-1, data.st_gid) == 0)
            mode = (mode & S_IRWXU) | S_IRGRP;
        (void)fchmod(descriptor, mode);
    }
    close(descriptor);
}
