/* plat_in_use.c -- opens, renames and removes files on Windows, and tells whether another program is in the way.
 *
 *   the other program                        what fails                   with
 *   does not share deletion                  rename, removal              ERROR_SHARING_VIOLATION
 *   does not share writing, or reading       opening for that             ERROR_SHARING_VIOLATION
 *   has mapped the file                      cutting                      ERROR_USER_MAPPED_FILE
 *   has it open in any way                   replacing it                 ERROR_ACCESS_DENIED
 *   has it open, and it was removed          every use of its name        ERROR_ACCESS_DENIED
 *
 * ERROR_ACCESS_DENIED is also the answer to missing rights, for which nobody should wait.  So the last two cases are
 * recognised here, and returned as ERROR_SHARING_VIOLATION.
 *
 * Facts, from Microsoft's pages:
 *   DeleteFileW, FILE_DISPOSITION_INFORMATION_EX   a deleted open file keeps its name until closed, or loses it at once
 *   FILE_RENAME_INFORMATION                        an open file cannot be replaced, and its directory cannot be renamed
 *   CreateFileW                                    an open file can be renamed if every handle shares deletion
 *   SetEndOfFile                                   a mapped file cannot be truncated
 *   LockFileEx                                     a locked file can be read only through the handle that locked it
 *   Dynamic-Link Library Updates                   a loaded DLL can be renamed */
#include "plat_win.h"

#include "base/plat_in_use.h"

#include <string.h>

#include <apr_portable.h>

#include "base/plat.h"

#define IN_USE plat_win_status(ERROR_SHARING_VIOLATION)
#define DENIED plat_win_status(ERROR_ACCESS_DENIED)
#define NT_DELETE_PENDING ((NTSTATUS)0xC0000056)

bool plat_status_is_in_use(apr_status_t rv)
{
    return rv == IN_USE || rv == plat_win_status(ERROR_LOCK_VIOLATION) ||
           rv == plat_win_status(ERROR_USER_MAPPED_FILE) || rv == plat_win_status(ERROR_DELETE_PENDING);
}

/* Locks are mandatory, even beyond the end of a file, so this locks one byte that nobody reads. */
apr_status_t plat_file_lock(apr_file_t *file, int type)
{
    const DWORD flags = ((type & APR_FLOCK_NONBLOCK) != 0 ? LOCKFILE_FAIL_IMMEDIATELY : 0u) |
                        ((type & APR_FLOCK_TYPEMASK) == APR_FLOCK_EXCLUSIVE ? LOCKFILE_EXCLUSIVE_LOCK : 0u);
    OVERLAPPED place = {0};
    apr_os_file_t handle;

    place.OffsetHigh = 0x40000000;
    (void)apr_os_file_get(&handle, file);
    return LockFileEx(handle, flags, 0, 1, 0, &place) ? APR_SUCCESS : plat_win_status(GetLastError());
}

bool plat_status_is_lock_unsupported(apr_status_t rv)
{
    return rv == plat_win_status(ERROR_NOT_SUPPORTED) || rv == plat_win_status(ERROR_INVALID_FUNCTION) ||
           rv == plat_win_status(ERROR_CALL_NOT_IMPLEMENTED);
}

/* What an attempt to open a file for its removal shows. */
typedef enum access { REMOVABLE, MISSING, OPEN_ELSEWHERE, BEING_REMOVED, FORBIDDEN } access_t;

static access_t try_access(const wchar_t *name)
{
    FARPROC found = GetProcAddress(GetModuleHandleW(L"ntdll.dll"), "RtlGetLastNtStatus");
    NTSTATUS(NTAPI * last_status)(void);
    HANDLE file = CreateFileW(name, DELETE, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, NULL,
                              OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, NULL);
    DWORD error = GetLastError();

    if (file != INVALID_HANDLE_VALUE) {
        CloseHandle(file);
        return REMOVABLE;
    }
    memcpy(&last_status, &found, sizeof(last_status));
    if (last_status != NULL && last_status() == NT_DELETE_PENDING)
        return BEING_REMOVED;
    if (error == ERROR_FILE_NOT_FOUND || error == ERROR_PATH_NOT_FOUND)
        return MISSING;
    return error == ERROR_SHARING_VIOLATION ? OPEN_ELSEWHERE : FORBIDDEN;
}

static access_t try_path(const char *path)
{
    wchar_t *name = plat_win_wide_path(path);
    access_t access = name != NULL ? try_access(name) : FORBIDDEN;

    zk_free(name);
    return access;
}

/* Opening it without any sharing fails if somebody has it open. */
bool plat_file_is_in_use(const char *path)
{
    wchar_t *name = plat_win_wide_path(path);
    HANDLE file = name != NULL ? CreateFileW(name, GENERIC_READ, 0, NULL, OPEN_EXISTING, 0, NULL) : NULL;
    bool is_in_use = file == INVALID_HANDLE_VALUE && GetLastError() == ERROR_SHARING_VIOLATION;

    if (file != NULL && file != INVALID_HANDLE_VALUE)
        CloseHandle(file);
    zk_free(name);
    return is_in_use;
}

static DWORD disposition_of(apr_int32_t flags)
{
    if ((flags & APR_FOPEN_CREATE) == 0)
        return (flags & APR_FOPEN_TRUNCATE) != 0 ? TRUNCATE_EXISTING : OPEN_EXISTING;
    if ((flags & APR_FOPEN_EXCL) != 0)
        return CREATE_NEW;
    return (flags & APR_FOPEN_TRUNCATE) != 0 ? CREATE_ALWAYS : OPEN_ALWAYS;
}

/* APR ignores a file that is already closed. */
static apr_status_t close_file(void *file)
{
    return apr_file_close(file);
}

/* apr_file_open always shares writing and deletion. */
static apr_status_t open_file(apr_file_t **file, const char *path, apr_int32_t flags, apr_pool_t *pool)
{
    DWORD rights = ((flags & APR_FOPEN_READ) != 0 ? GENERIC_READ : FILE_READ_ATTRIBUTES) |
                   ((flags & APR_FOPEN_WRITE) != 0 ? GENERIC_WRITE : 0);
    DWORD sharing = FILE_SHARE_READ | ((flags & PLAT_FOPEN_DENY_WRITE) != 0 ? 0 : FILE_SHARE_WRITE) |
                    ((flags & PLAT_FOPEN_DENY_DELETE) != 0 ? 0 : FILE_SHARE_DELETE);
    apr_status_t rv;
    wchar_t *name;
    HANDLE handle;

    if ((flags & PLAT_FOPEN_DENY_CHANGES) == 0)
        return apr_file_open(file, path, flags, APR_FPROT_OS_DEFAULT, pool);
    name = plat_win_wide_path(path);
    if (name == NULL)
        return APR_EBADPATH;
    handle = CreateFileW(name, rights, sharing, NULL, disposition_of(flags), 0, NULL);
    rv = handle == INVALID_HANDLE_VALUE
             ? plat_win_last_error()
             : apr_os_file_put(file, &handle, flags & (APR_FOPEN_READ | APR_FOPEN_WRITE), pool);
    zk_free(name);
    if (rv == APR_SUCCESS)
        apr_pool_cleanup_register(pool, *file, close_file, apr_pool_cleanup_null);
    return rv;
}

apr_status_t plat_file_open(apr_file_t **file, const char *path, apr_int32_t flags, apr_pool_t *pool)
{
    apr_status_t rv = open_file(file, path, flags, pool);

    if (rv != DENIED)
        return rv;
    if (try_path(path) == BEING_REMOVED)
        return IN_USE;
    return open_file(file, path, flags, pool); /* its removal may just have ended */
}

apr_status_t plat_file_remove(const char *path, apr_pool_t *scratch)
{
    apr_status_t rv = apr_file_remove(path, scratch);
    access_t access;

    if (rv != APR_SUCCESS && rv != DENIED)
        return rv;
    access = try_path(path);
    if (access == MISSING)
        return APR_SUCCESS;
    return rv == APR_SUCCESS || access == BEING_REMOVED ? IN_USE : rv;
}

/* Was the rename of FROM to TO denied although nothing but an open file can be the reason?  For a folder that is
 * any file in it. */
static bool is_denied_for_use(const wchar_t *from, const wchar_t *to)
{
    DWORD target = GetFileAttributesW(to);
    access_t access = try_access(to);

    if (try_access(from) == FORBIDDEN || access == FORBIDDEN)
        return false;
    if (access == MISSING)
        return (GetFileAttributesW(from) & FILE_ATTRIBUTE_DIRECTORY) != 0;
    return access == BEING_REMOVED || (target & (FILE_ATTRIBUTE_DIRECTORY | FILE_ATTRIBUTE_READONLY)) == 0;
}

static apr_status_t move(const wchar_t *from, const wchar_t *to)
{
    return MoveFileExW(from, to, MOVEFILE_REPLACE_EXISTING | MOVEFILE_WRITE_THROUGH) ? APR_SUCCESS
                                                                                     : plat_win_last_error();
}

apr_status_t plat_file_replace(const char *from, const char *to)
{
    wchar_t *old_name = plat_win_wide_path(from);
    wchar_t *new_name = plat_win_wide_path(to);
    apr_status_t rv = old_name != NULL && new_name != NULL ? move(old_name, new_name) : APR_EBADPATH;

    if (rv == DENIED) /* again, because the removal of TO may just have ended */
        rv = is_denied_for_use(old_name, new_name) ? IN_USE : move(old_name, new_name);
    zk_free(old_name);
    zk_free(new_name);
    return rv;
}
