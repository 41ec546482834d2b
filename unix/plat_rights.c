/* plat_rights.c -- reports folders that every user can change, on POSIX systems. */
#include "base/plat_rights.h"

#include <sys/stat.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/plat_owner.h"

bool plat_rights_are_ours(void)
{
    return false;
}

const char *plat_rights_service_folder(apr_pool_t *pool)
{
    (void)pool;
    return NULL;
}

const char *plat_rights_system_folder(apr_pool_t *pool)
{
    (void)pool;
    return NULL;
}

bool plat_rights_are_remote(const char *path, apr_pool_t *scratch)
{
    (void)path;
    (void)scratch;
    return false;
}

static apr_status_t not_here(const char *path, zk_note_t *note)
{
    zk_note(note, APR_SUCCESS, "the rights of '%s' are set with chmod on this system", path);
    return APR_ENOTIMPL;
}

apr_status_t plat_rights_close(const char *path, plat_rights_kind_t kind, bool insists, apr_pool_t *scratch,
                               zk_note_t *note)
{
    (void)kind;
    (void)insists;
    (void)scratch;
    return not_here(path, note);
}

apr_status_t plat_rights_make_folder(const char *path, plat_rights_kind_t kind, apr_pool_t *scratch)
{
    (void)kind;
    return plat_owner_make_directories(path, scratch);
}

apr_status_t plat_rights_grant(const char *account, const char *path, plat_access_t access, bool is_deep,
                               apr_pool_t *scratch, zk_note_t *note)
{
    (void)account;
    (void)access;
    (void)is_deep;
    (void)scratch;
    return not_here(path, note);
}

/* In a folder with the sticky bit, such as /tmp, users can replace only their own files. */
const char *plat_rights_find_crowd(const char *path, plat_rights_use_t use, apr_pool_t *pool)
{
    struct stat info;

    if (stat(use == PLAT_RIGHTS_REPLACE ? apr_pstrcat(pool, path, "/..", NULL) : path, &info) != 0 ||
        !(S_ISDIR(info.st_mode) || S_ISREG(info.st_mode)))
        return NULL;
    if (use == PLAT_RIGHTS_READ)
        return (info.st_mode & S_IROTH) != 0 ? "every user" : NULL;
    return (info.st_mode & (S_IWOTH | S_ISVTX)) == S_IWOTH ? "every user" : NULL;
}

/* A server has an account of its own here, which owns its files and is not known to a check. */
const char *plat_rights_find_user(const char *path, plat_rights_use_t use, apr_pool_t *pool)
{
    (void)use;
    return plat_rights_foreign_owner(path, pool);
}

const char *plat_rights_foreign_owner(const char *path, apr_pool_t *pool)
{
    (void)path;
    (void)pool;
    return NULL;
}

const char *plat_rights_find_link(const char *path, apr_pool_t *pool)
{
    (void)path;
    (void)pool;
    return NULL;
}
