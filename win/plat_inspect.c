/* plat_inspect.c -- asks Windows what `zkserver selftest` checks.
 *
 * Facts: ReadEventLogW describes how to read the newest records.  OpenProcess documents the access with which the
 * self-test kills the process of another account. */
#include "plat_acl.h"

#include "base/plat_inspect.h"

#include <apr_strings.h>

#include "base/plat.h"

#define EVENTS_BYTES 0x7ffff /* the most that one call reads */
#define EVENT_READS_MAX 16

static void (*find_in_ntdll(const char *name))(void)
{
    return (void (*)(void))GetProcAddress(GetModuleHandleW(L"ntdll.dll"), name);
}

bool plat_inspect_is_wine(void)
{
    return find_in_ntdll("wine_get_version") != NULL;
}

static const char *file_system_of(const char *path, apr_pool_t *pool)
{
    wchar_t *wide = plat_win_wide_path(path);
    wchar_t root[MAX_PATH + 1], name[MAX_PATH + 1];
    bool is_known = wide != NULL && GetVolumePathNameW(wide, root, MAX_PATH) &&
                    GetVolumeInformationW(root, NULL, 0, NULL, NULL, NULL, name, MAX_PATH);

    zk_free(wide);
    return is_known ? plat_win_narrow(name, pool) : "unknown";
}

const char *plat_inspect_system(const char *path, apr_pool_t *pool)
{
    typedef LONG WINAPI version_fn_t(OSVERSIONINFOEXW *version);
    typedef const char *wine_fn_t(void);
    version_fn_t *get_version = (version_fn_t *)find_in_ntdll("RtlGetVersion");
    wine_fn_t *get_wine = (wine_fn_t *)find_in_ntdll("wine_get_version");
    OSVERSIONINFOEXW version = {.dwOSVersionInfoSize = sizeof(version)};

    if (get_version != NULL)
        get_version(&version);
    return apr_psprintf(pool, "%sWindows%s %lu.%lu.%lu, language %04x, code page %u, file system %s",
                        get_wine != NULL ? apr_pstrcat(pool, "wine ", get_wine(), " as ", NULL) : "",
                        version.wProductType == VER_NT_WORKSTATION ? "" : " Server", version.dwMajorVersion,
                        version.dwMinorVersion, version.dwBuildNumber, GetSystemDefaultLangID(), GetACP(),
                        file_system_of(path, pool));
}

bool plat_inspect_is_elevated(apr_pool_t *scratch)
{
    return plat_sid_is_elevated(scratch);
}

plat_access_t plat_inspect_access(const char *account, const char *path, apr_pool_t *scratch)
{
    DWORD rights = 0;
    plat_acl_t acl;
    PSID sid;

    if (plat_sid_find(&sid, account, scratch) == ERROR_SUCCESS && plat_acl_read(&acl, path, scratch) == ERROR_SUCCESS)
        rights = plat_acl_rights_of(&acl, sid);
    if ((rights & PLAT_ACL_READ) != PLAT_ACL_READ)
        return rights != 0 ? PLAT_ACCESS_ENTER : PLAT_ACCESS_NONE;
    return (rights & (FILE_GENERIC_WRITE | DELETE)) == (FILE_GENERIC_WRITE | DELETE) ? PLAT_ACCESS_MODIFY
                                                                                     : PLAT_ACCESS_READ;
}

bool plat_inspect_owns(const char **owner, const char *account, const char *path, apr_pool_t *pool)
{
    plat_acl_t acl;
    PSID sid;

    *owner = "nobody";
    if (plat_acl_read(&acl, path, pool) != ERROR_SUCCESS || acl.owner == NULL)
        return false;
    *owner = plat_sid_name(acl.owner, pool);
    return plat_sid_find(&sid, account, pool) == ERROR_SUCCESS && EqualSid(sid, acl.owner);
}

/* The name of its source follows each record. */
static bool is_among(const BYTE *records, DWORD bytes, const wchar_t *source, plat_service_event_t event)
{
    for (DWORD at = 0; at + sizeof(EVENTLOGRECORD) <= bytes;) {
        const EVENTLOGRECORD *record = (const EVENTLOGRECORD *)(const void *)(records + at);

        if (record->Length <= sizeof(*record))
            return false;
        if (LOWORD(record->EventID) == (WORD)event && _wcsicmp((const wchar_t *)(record + 1), source) == 0)
            return true;
        at += record->Length;
    }
    return false;
}

bool plat_inspect_has_event(const char *name, plat_service_event_t event)
{
    HANDLE log = OpenEventLogW(NULL, L"Application");
    wchar_t *source = plat_win_wide(name);
    BYTE *records = zk_calloc(1, EVENTS_BYTES + 1 + sizeof(wchar_t));
    bool is_found = false;
    DWORD bytes, needed;

    for (int i = 0; i < EVENT_READS_MAX && !is_found && log != NULL && source != NULL; i++) {
        if (!ReadEventLogW(log, EVENTLOG_SEQUENTIAL_READ | EVENTLOG_BACKWARDS_READ, 0, records, EVENTS_BYTES, &bytes,
                           &needed))
            break;
        is_found = is_among(records, bytes, source, event);
    }
    if (log != NULL)
        CloseEventLog(log);
    zk_free(records);
    zk_free(source);
    return is_found;
}

static apr_status_t release(void *file)
{
    CloseHandle(file);
    return APR_SUCCESS;
}

apr_status_t plat_inspect_hold(const char *path, apr_pool_t *pool)
{
    wchar_t *wide = plat_win_wide_path(path);
    HANDLE file;
    apr_status_t rv;

    if (wide == NULL)
        return APR_EBADPATH;
    file = CreateFileW(wide, GENERIC_READ, FILE_SHARE_READ | FILE_SHARE_WRITE, NULL, OPEN_EXISTING, 0, NULL);
    rv = file != INVALID_HANDLE_VALUE ? APR_SUCCESS : plat_win_last_error();
    zk_free(wide);
    if (rv == APR_SUCCESS)
        apr_pool_cleanup_register(pool, file, release, apr_pool_cleanup_null);
    return rv;
}

/* The process of another account needs a privilege that administrators have, but switched off. */
apr_status_t plat_inspect_kill(int64_t pid)
{
    apr_pool_t *scratch;
    apr_status_t rv;

    apr_pool_create_ex(&scratch, NULL, zk_pool_abort, NULL);
    plat_sid_use_privilege(L"SeDebugPrivilege", scratch);
    rv = plat_process_kill(pid);
    apr_pool_destroy(scratch);
    return rv;
}
