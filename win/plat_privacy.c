/* plat_privacy.c -- makes new data directories and copies private, on Windows.
 *
 * A copy is never open to a crowd, whatever its source is.  In a folder that is closed it inherits, because the account
 * of a service depends on that; but a source that has rights of its own passes them on.  What came from a server is
 * for its maker, the administrators, and the services that its folder lets in.
 *
 * A file gets its rights when it is created: a handle that another user opened before a change would stay good.  On
 * another machine nothing is set. */
#include "plat_acl.h"

#include "base/plat.h"
#include "base/plat_folder.h"
#include "base/plat_public.h"

/* The list for the new file PATH, a copy of SOURCE; false if it is to inherit. */
static bool choose_list(plat_acl_t *acl, const char *path, const char *source, apr_pool_t *pool)
{
    if (plat_rights_are_remote(path, pool))
        return false;
    if (source != NULL && !plat_rights_are_remote(source, pool) &&
        plat_acl_read(acl, source, pool) == ERROR_SUCCESS && !acl->is_folder && acl->is_protected) {
        acl->owner = NULL; /* the accounts that are named on it can read it, whoever owns it */
        return true;
    }
    if (plat_acl_foresee(acl, path, false, pool) != ERROR_SUCCESS)
        return true;
    return source == NULL || plat_acl_find_crowd(acl, FILE_ALL_ACCESS, false) != NULL;
}

/* Create PATH with ACL, and open it.  Nobody can replace the file while the first handle is open. */
static apr_status_t create_with(apr_file_t **file, const char *path, apr_int32_t flags, const plat_acl_t *acl,
                                apr_pool_t *pool)
{
    wchar_t *wide = plat_win_wide_path(path);
    HANDLE first;
    apr_status_t rv;

    if (wide == NULL)
        return APR_EBADPATH;
    first = CreateFileW(wide, GENERIC_READ, FILE_SHARE_READ | FILE_SHARE_WRITE, plat_acl_attributes(acl), CREATE_NEW,
                        FILE_ATTRIBUTE_NORMAL, NULL);
    rv = first == INVALID_HANDLE_VALUE ? plat_win_last_error()
                                       : apr_file_open(file, path, flags, APR_FPROT_OS_DEFAULT, pool);
    if (first != INVALID_HANDLE_VALUE)
        CloseHandle(first);
    zk_free(wide);
    return rv;
}

apr_status_t plat_copy_create(apr_file_t **file, const char *path, apr_int32_t flags,
                              const char *source, apr_pool_t *pool)
{
    bool replaces = (flags & APR_FOPEN_EXCL) == 0;
    plat_acl_t acl;
    bool has_list = choose_list(&acl, path, source, pool);
    apr_status_t rv;

    flags |= APR_FOPEN_WRITE | APR_FOPEN_BINARY;
    if (replaces)
        (void)apr_file_remove(path, pool);
    if (has_list) {
        acl.path = path;
        plat_acl_close(&acl, PLAT_RIGHTS_PRIVATE);
        rv = create_with(file, path, flags & ~(APR_FOPEN_EXCL | APR_FOPEN_CREATE), &acl, pool);
        if (!replaces || !APR_STATUS_IS_EEXIST(rv))
            return rv;
    }
    rv = apr_file_open(file, path, flags | APR_FOPEN_CREATE | (replaces ? APR_FOPEN_TRUNCATE : 0),
                       APR_FPROT_OS_DEFAULT, pool);
    if (rv == APR_SUCCESS && has_list) /* a file that is open elsewhere has stayed */
        (void)plat_acl_write(&acl, NULL);
    return rv;
}

void plat_copy_restrict(const char *path, const char *source, apr_pool_t *scratch)
{
    plat_acl_t acl;

    if (plat_rights_are_remote(path, scratch) || plat_acl_read(&acl, path, scratch) != ERROR_SUCCESS ||
        (source != NULL && plat_acl_find_crowd(&acl, FILE_ALL_ACCESS, true) == NULL))
        return;
    plat_acl_close(&acl, PLAT_RIGHTS_PRIVATE);
    (void)plat_acl_write(&acl, NULL);
}

apr_status_t plat_folder_make_for_data(const char *path, apr_pool_t *scratch)
{
    return plat_rights_make_folder(path, PLAT_RIGHTS_PRIVATE, scratch);
}

void plat_folder_take_rights(const char *path, const char *old)
{
    apr_pool_t *scratch;
    plat_acl_t acl;

    apr_pool_create_ex(&scratch, NULL, zk_pool_abort, NULL);
    if (plat_acl_read(&acl, old, scratch) == ERROR_SUCCESS && acl.is_folder && acl.is_protected) {
        acl.path = path;
        (void)plat_acl_write(&acl, NULL);
    }
    apr_pool_destroy(scratch);
}

bool plat_file_is_public(const char *path, apr_pool_t *scratch)
{
    (void)path;
    (void)scratch;
    return false;
}

void plat_file_deny_others(const char *path)
{
    (void)path;
}

void plat_file_keep_for_server(const char *path, const char *data_dir)
{
    (void)path;
    (void)data_dir;
}
