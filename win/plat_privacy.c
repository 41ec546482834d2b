/* plat_privacy.c -- makes a copy as private as its source, on Windows.
 *
 * Files and folders inherit their rights from the folder that they are in, and the account of a service depends on
 * that.  So only a file that was given rights of its own, without inheritance, passes them on to its copy,
 * and such a folder to the one that replaces it. */
#include "plat_win.h"

#include "base/plat.h"
#include "base/plat_folder.h"

#include <aclapi.h>

/* Does nothing unless SOURCE is of the same kind as COPY, which IS_FOLDER tells. */
static void pass_rights_on(const char *copy, const char *source, bool is_folder)
{
    wchar_t *from = plat_win_wide_path(source);
    wchar_t *to = plat_win_wide_path(copy);
    PSECURITY_DESCRIPTOR descriptor = NULL;
    SECURITY_DESCRIPTOR_CONTROL control = 0;
    DWORD revision;
    PACL rights = NULL;

    if (from != NULL && to != NULL &&
        ((GetFileAttributesW(from) & FILE_ATTRIBUTE_DIRECTORY) != 0) == is_folder &&
        GetNamedSecurityInfoW(from, SE_FILE_OBJECT, DACL_SECURITY_INFORMATION, NULL, NULL, &rights,
                              NULL, &descriptor) == ERROR_SUCCESS) {
        if (GetSecurityDescriptorControl(descriptor, &control, &revision) &&
            (control & SE_DACL_PROTECTED) != 0)
            (void)SetNamedSecurityInfoW(to, SE_FILE_OBJECT,
                                        DACL_SECURITY_INFORMATION | PROTECTED_DACL_SECURITY_INFORMATION,
                                        NULL, NULL, rights, NULL);
        LocalFree(descriptor);
    }
    zk_free(from);
    zk_free(to);
}

apr_status_t plat_copy_create(apr_file_t **file, const char *path, apr_int32_t flags,
                              const char *source, apr_pool_t *pool)
{
    apr_status_t rv;

    if ((flags & APR_FOPEN_EXCL) == 0) {
        (void)apr_file_remove(path, pool);
        flags |= APR_FOPEN_TRUNCATE; /* a file that is open elsewhere may stay */
    }
    rv = apr_file_open(file, path, flags | APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_BINARY,
                       APR_FPROT_OS_DEFAULT, pool);
    if (rv == APR_SUCCESS && source != NULL)
        pass_rights_on(path, source, false);
    return rv;
}

void plat_copy_restrict(const char *path, const char *source, apr_pool_t *scratch)
{
    (void)path;
    (void)source;
    (void)scratch;
}

void plat_folder_take_rights(const char *path, const char *old)
{
    pass_rights_on(path, old, true);
}
