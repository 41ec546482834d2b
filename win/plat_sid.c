/* plat_sid.c -- finds the numbers (SIDs) of accounts, and tells the trusted from the crowds.
 *
 * Facts: Microsoft's list of well-known SIDs.  Numbers are used because names differ with the system's language.
 * NetUserGetLocalGroups also recognises an administrator through a domain group. */
#include "plat_acl.h"

#include <string.h>

#include <lm.h>
#include <sddl.h>
#include <apr_strings.h>

#include "base/plat_inspect.h"
#include "plat_library.h"

#define NAME_CHARS_MAX 257
#define SERVICE_SID_PARTS 6 /* S-1-5-80 and five numbers; S-1-5-80-0 stands for all services */
#define DOMAIN_SID_PARTS 5  /* S-1-5-21, three numbers of the domain, and the account */

static PSID copy_sid(PSID sid, apr_pool_t *pool)
{
    return apr_pmemdup(pool, sid, GetLengthSid(sid));
}

PSID plat_sid_parse(const char *text, apr_pool_t *pool)
{
    PSID parsed = NULL;
    PSID sid;

    if (strncmp(text, "S-1-", 4) != 0 || !ConvertStringSidToSidA(text, &parsed))
        return NULL;
    sid = copy_sid(parsed, pool);
    LocalFree(parsed);
    return sid;
}

const char *plat_sid_name(PSID sid, apr_pool_t *pool)
{
    wchar_t name[NAME_CHARS_MAX], domain[NAME_CHARS_MAX];
    DWORD name_chars = NAME_CHARS_MAX, domain_chars = NAME_CHARS_MAX;
    const char *copy;
    char *number = NULL;
    SID_NAME_USE use;

    if (LookupAccountSidW(NULL, sid, name, &name_chars, domain, &domain_chars, &use))
        return plat_win_narrow(name, pool);
    if (!ConvertSidToStringSidA(sid, &number))
        return "an unknown account";
    copy = apr_pstrdup(pool, number);
    LocalFree(number);
    return copy;
}

/* A process can always read its own token. */
static void *read_token(TOKEN_INFORMATION_CLASS part, apr_pool_t *pool)
{
    HANDLE token = NULL;
    DWORD bytes = 0;
    BOOL is_read = OpenProcessToken(GetCurrentProcess(), TOKEN_QUERY, &token);
    void *value;

    (void)GetTokenInformation(token, part, NULL, 0, &bytes);
    value = apr_pcalloc(pool, bytes);
    is_read = is_read && GetTokenInformation(token, part, value, bytes, &bytes);
    ZK_ASSERT(is_read);
    CloseHandle(token);
    return value;
}

PSID plat_sid_user(apr_pool_t *pool)
{
    return ((TOKEN_USER *)read_token(TokenUser, pool))->User.Sid;
}

PSID plat_sid_maker(apr_pool_t *pool)
{
    TOKEN_GROUPS *groups = read_token(TokenGroups, pool);
    const SID_AND_ATTRIBUTES *group = groups->Groups;

    for (DWORD i = 0; i < groups->GroupCount; i++)
        if (plat_sid_is_service(group[i].Sid))
            return group[i].Sid;
    return plat_sid_user(pool);
}

PSID plat_sid_administrators(apr_pool_t *pool)
{
    return plat_sid_parse("S-1-5-32-544", pool);
}

PSID plat_sid_system(apr_pool_t *pool)
{
    return plat_sid_parse("S-1-5-18", pool);
}

/* Is SID S-1-AUTHORITY-FIRST-..., with PARTS numbers after the authority? */
static bool has_form(PSID sid, BYTE authority, DWORD first, BYTE parts)
{
    return GetSidIdentifierAuthority(sid)->Value[5] == authority && *GetSidSubAuthorityCount(sid) == parts &&
           *GetSidSubAuthority(sid, 0) == first;
}

bool plat_sid_is_service(PSID sid)
{
    return has_form(sid, 5, SECURITY_SERVICE_ID_BASE_RID, SERVICE_SID_PARTS);
}

bool plat_sid_is_crowd(PSID sid)
{
    static const struct {
        BYTE authority, parts;
        DWORD first, last;
    } crowds[] = {
        {1, 1, 0, 0},                   /* Everyone */
        {2, 1, 0, 0},                   /* Local */
        {2, 1, 1, 1},                   /* Console Logon */
        {5, 1, 2, 2},                   /* Network */
        {5, 1, 3, 3},                   /* Batch */
        {5, 1, 4, 4},                   /* Interactive */
        {5, 1, 6, 6},                   /* Service */
        {5, 1, 7, 7},                   /* Anonymous */
        {5, 1, 11, 11},                 /* Authenticated Users */
        {5, 1, 13, 13},                 /* Terminal Server Users */
        {5, 1, 14, 14},                 /* Remote Interactive Logon */
        {5, 1, 15, 15},                 /* This Organization */
        {5, 1, 113, 113},               /* Local account */
        {5, 2, 32, 545},                /* Users */
        {5, 2, 32, 546},                /* Guests */
        {5, 2, 80, 0},                  /* All Services */
        {5, DOMAIN_SID_PARTS, 21, 513}, /* Domain Users */
        {5, DOMAIN_SID_PARTS, 21, 514}, /* Domain Guests */
        {5, DOMAIN_SID_PARTS, 21, 515}, /* Domain Computers */
        {15, 2, 2, 1},                  /* All Application Packages */
        {15, 2, 2, 2},                  /* All Restricted Application Packages */
    };

    for (size_t i = 0; i < sizeof(crowds) / sizeof(crowds[0]); i++)
        if (has_form(sid, crowds[i].authority, crowds[i].first, crowds[i].parts) &&
            *GetSidSubAuthority(sid, (DWORD)crowds[i].parts - 1) == crowds[i].last)
            return true;
    return false;
}

/* Creator Owner stands for whoever may create a file, and gives nobody that right. */
bool plat_sid_is_trusted(PSID sid, apr_pool_t *scratch)
{
    return IsWellKnownSid(sid, WinLocalSystemSid) || IsWellKnownSid(sid, WinBuiltinAdministratorsSid) ||
           IsWellKnownSid(sid, WinCreatorOwnerSid) || plat_sid_is_service(sid) ||
           EqualSid(sid, plat_sid_user(scratch));
}

typedef NET_API_STATUS WINAPI get_groups_fn_t(LPCWSTR, LPCWSTR, DWORD, DWORD, LPBYTE *, DWORD, LPDWORD, LPDWORD);
typedef NET_API_STATUS WINAPI free_groups_fn_t(LPVOID);

/* Is USER in the group Administrators, also by way of a group of its domain? */
static bool ask_if_administrator(PSID user, apr_pool_t *scratch)
{
    get_groups_fn_t *get_groups = (get_groups_fn_t *)plat_win_function(L"netapi32.dll", "NetUserGetLocalGroups");
    free_groups_fn_t *free_groups = (free_groups_fn_t *)plat_win_function(L"netapi32.dll", "NetApiBufferFree");
    const char *administrators = plat_sid_name(plat_sid_administrators(scratch), scratch);
    wchar_t name[NAME_CHARS_MAX], whole[2 * NAME_CHARS_MAX];
    DWORD name_chars = NAME_CHARS_MAX, domain_chars = NAME_CHARS_MAX, count = 0, total;
    LOCALGROUP_USERS_INFO_0 *groups = NULL;
    bool is_member = false;
    SID_NAME_USE use;

    if (get_groups == NULL || free_groups == NULL ||
        !LookupAccountSidW(NULL, user, name, &name_chars, whole, &domain_chars, &use) || use != SidTypeUser)
        return false;
    whole[domain_chars] = L'\\';
    memcpy(whole + domain_chars + 1, name, (name_chars + 1) * sizeof(*name));
    if (get_groups(NULL, whole, 0, LG_INCLUDE_INDIRECT, (LPBYTE *)&groups, MAX_PREFERRED_LENGTH, &count, &total) != 0)
        count = 0;
    for (DWORD i = 0; i < count; i++)
        is_member |= strcmp(plat_win_narrow(groups[i].lgrui0_name, scratch), administrators) == 0;
    if (groups != NULL)
        free_groups(groups);
    return is_member;
}

/* The last answer is kept: it may come from a domain controller, and the files of a folder mostly have one owner.
 * Wine shows what belongs to other users of its host, such as mount points, as the anonymous user's. */
bool plat_sid_is_foreign(PSID sid, apr_pool_t *scratch)
{
    static SRWLOCK lock = SRWLOCK_INIT;
    static DWORD last[SECURITY_MAX_SID_SIZE / sizeof(DWORD)];
    static bool last_is_foreign;
    bool is_foreign;

    if (plat_sid_is_trusted(sid, scratch) || (IsWellKnownSid(sid, WinAnonymousSid) && plat_inspect_is_wine()))
        return false;
    AcquireSRWLockExclusive(&lock);
    if (!IsValidSid(last) || !EqualSid(last, sid)) {
        last_is_foreign = !ask_if_administrator(sid, scratch);
        CopySid(sizeof(last), last, sid);
    }
    is_foreign = last_is_foreign;
    ReleaseSRWLockExclusive(&lock);
    return is_foreign;
}

/* Set the privileges WANTED of this process; they are replaced by those that have changed, as they were. */
static apr_status_t exchange_privileges(void *wanted)
{
    TOKEN_PRIVILEGES before = {0};
    HANDLE token;
    DWORD bytes;

    if (OpenProcessToken(GetCurrentProcess(), TOKEN_ADJUST_PRIVILEGES | TOKEN_QUERY, &token)) {
        AdjustTokenPrivileges(token, FALSE, wanted, sizeof(before), &before, &bytes);
        CloseHandle(token);
    }
    *(TOKEN_PRIVILEGES *)wanted = before;
    return APR_SUCCESS;
}

void plat_sid_use_privilege(const wchar_t *name, apr_pool_t *pool)
{
    TOKEN_PRIVILEGES *wanted = apr_pcalloc(pool, sizeof(*wanted));

    *wanted = (TOKEN_PRIVILEGES){.PrivilegeCount = 1, .Privileges = {{.Attributes = SE_PRIVILEGE_ENABLED}}};
    if (!LookupPrivilegeValueW(NULL, name, &wanted->Privileges[0].Luid))
        return;
    (void)exchange_privileges(wanted);
    if (wanted->PrivilegeCount > 0)
        apr_pool_cleanup_register(pool, wanted, exchange_privileges, apr_pool_cleanup_null);
}

bool plat_sid_is_elevated(apr_pool_t *scratch)
{
    BOOL is_member = FALSE;

    return CheckTokenMembership(NULL, plat_sid_administrators(scratch), &is_member) && is_member;
}
