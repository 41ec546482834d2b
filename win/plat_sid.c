/* plat_sid.c -- finds the numbers (SIDs) of accounts, and tells the trusted from the crowds.
 *
 * Facts: Microsoft's list of well-known SIDs.  Numbers are used because names differ with the system's language. */
#include "plat_acl.h"

#include <string.h>

#include <sddl.h>
#include <apr_strings.h>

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

bool plat_sid_is_elevated(apr_pool_t *scratch)
{
    BOOL is_member = FALSE;

    return CheckTokenMembership(NULL, plat_sid_administrators(scratch), &is_member) && is_member;
}
