/* plat_service_access.c -- sets which files and folders a service may access.
 *
 * Files identify the account of a service by a number computed from its name, so rights can be
 * granted although the account is in no directory: S-1-5-80 and the SHA-1 of the name in capitals,
 * as five numbers.  The system is asked first; the number is computed only if it does not find the
 * account.
 *
 * Facts: RtlCreateServiceSid.  Only administrators can grant the right to log on (LsaOpenPolicy).  A service's account
 * owns the files that it creates (Microsoft's "Owner of a New Object").  A service needs no permission on parent
 * directories ("File security and access rights"). */
#include "plat_acl.h"

#include "base/plat_service.h"

#include <string.h>

#include <ntsecapi.h>
#include <apr_cstr.h>
#include <apr_strings.h>

#include "base/plat.h"

#define OWN_DOMAIN "NT SERVICE\\"
#define SID_BYTES_MAX 68 /* SECURITY_MAX_SID_SIZE */
#define DOMAIN_CHARS_MAX 256
#define SERVICE_SID_NUMBERS 5

const char *plat_win_own_account(const char *name, apr_pool_t *pool)
{
    return apr_pstrcat(pool, OWN_DOMAIN, name, NULL);
}

/* Is ACCOUNT that of an installed service?  If so, *NAME is the service. */
static bool is_own_account(const char *account, const char **name)
{
    size_t length = strlen(OWN_DOMAIN);
    plat_service_state_t state = PLAT_SERVICE_ABSENT;

    if (apr_cstr_casecmpn(account, OWN_DOMAIN, length) != 0)
        return false;
    *name = account + length;
    return plat_service_query(&state, NULL, *name, NULL) == APR_SUCCESS &&
           state != PLAT_SERVICE_ABSENT;
}

/* Compute the number of service NAME into SID. */
static bool make_service_sid(BYTE sid[SID_BYTES_MAX], const char *name)
{
    SID_IDENTIFIER_AUTHORITY authority = SECURITY_NT_AUTHORITY;
    uint8_t digest[PLAT_DIGEST_BYTES_MAX];
    wchar_t *wide = plat_win_wide(name);
    size_t bytes = 0;
    DWORD number;
    bool made = false;
    BYTE i;

    if (wide != NULL) {
        CharUpperBuffW(wide, (DWORD)wcslen(wide));
        made = plat_digest_kind(PLAT_DIGEST_SHA1, wide, wcslen(wide) * sizeof(*wide), digest,
                                &bytes) == APR_SUCCESS &&
               InitializeSid(sid, &authority, SERVICE_SID_NUMBERS + 1);
    }
    if (made)
        *GetSidSubAuthority(sid, 0) = SECURITY_SERVICE_ID_BASE_RID;
    for (i = 0; made && i < SERVICE_SID_NUMBERS; i++) {
        memcpy(&number, digest + sizeof(number) * i, sizeof(number));
        *GetSidSubAuthority(sid, (DWORD)i + 1) = number;
    }
    zk_free(wide);
    return made;
}

/* Find the number of ACCOUNT, into SID; returns the system's error. */
static DWORD find_sid(BYTE sid[SID_BYTES_MAX], const char *account)
{
    wchar_t domain[DOMAIN_CHARS_MAX];
    DWORD chars = DOMAIN_CHARS_MAX;
    DWORD bytes = SID_BYTES_MAX;
    wchar_t *wide = plat_win_wide(account);
    DWORD error = ERROR_INVALID_NAME;
    SID_NAME_USE use;
    const char *name;

    /* A name without a domain is searched for on this computer first, so .\ can be omitted. */
    if (wide != NULL)
        error = LookupAccountNameW(NULL, wide + (wcsncmp(wide, L".\\", 2) == 0 ? 2 : 0), sid,
                                   &bytes, domain, &chars, &use)
                    ? ERROR_SUCCESS
                    : GetLastError();
    zk_free(wide);
    if (error != ERROR_SUCCESS && is_own_account(account, &name) && make_service_sid(sid, name))
        return ERROR_SUCCESS;
    return error;
}

plat_win_add_rights_fn_t *plat_win_add_rights = LsaAddAccountRights;

apr_status_t plat_service_allow_logon(const char *account, zk_note_t *note)
{
    static wchar_t right[] = L"SeServiceLogonRight";
    LSA_UNICODE_STRING rights = {sizeof(right) - sizeof(*right), sizeof(right), right};
    LSA_OBJECT_ATTRIBUTES attributes;
    LSA_HANDLE policy = NULL;
    BYTE sid[SID_BYTES_MAX];
    DWORD error = find_sid(sid, account);

    memset(&attributes, 0, sizeof(attributes));
    if (error == ERROR_SUCCESS)
        error = LsaNtStatusToWinError(
            LsaOpenPolicy(NULL, &attributes, POLICY_LOOKUP_NAMES | POLICY_CREATE_ACCOUNT, &policy));
    if (error == ERROR_SUCCESS)
        error = LsaNtStatusToWinError(plat_win_add_rights(policy, sid, &rights, 1));
    if (policy != NULL)
        LsaClose(policy);
    if (error != ERROR_SUCCESS)
        return zk_note(note, plat_win_status(error),
                       "cannot give '%s' the right to log on as a service", account);
    return APR_SUCCESS;
}

#define TARGET_CHARS_MAX 1024

/* The system's own drives are devices; those of `subst` and `net use` point to another place. */
bool plat_service_sees(const char *path)
{
    wchar_t letter[3] = {L'\0', L':', L'\0'};
    wchar_t root[4] = {L'\0', L':', L'\\', L'\0'};
    wchar_t target[TARGET_CHARS_MAX];

    if (path[0] == '\0' || path[1] != ':')
        return true;
    letter[0] = root[0] = (wchar_t)(unsigned char)path[0];
    if (GetDriveTypeW(root) == DRIVE_REMOTE)
        return false;
    return QueryDosDeviceW(letter, target, TARGET_CHARS_MAX) == 0 ||
           wcsncmp(target, L"\\??\\", 4) != 0;
}

DWORD plat_sid_find(PSID *sid, const char *name, apr_pool_t *pool)
{
    *sid = plat_sid_parse(name, pool);
    if (*sid != NULL)
        return ERROR_SUCCESS;
    *sid = apr_pcalloc(pool, SID_BYTES_MAX);
    return find_sid(*sid, name);
}

typedef struct grant {
    PSID sid;
    plat_access_t access;
} grant_t;

/* Remove the entries of ACL that allow SID something; false without any. */
static bool remove_entries(plat_acl_t *acl, PSID sid)
{
    bool has_changed = false;

    for (int i = 0; i < acl->entries->nelts; i++) {
        plat_ace_t *entry = plat_acl_entry(acl, i);

        if (plat_ace_allows(entry) && !plat_ace_is_inherited(entry) && EqualSid(&entry->SidStart, sid)) {
            entry->Mask = 0;
            has_changed = true;
        }
    }
    return has_changed;
}

/* Nothing is needed in a folder that SID was given as a whole. */
static bool allow_adding(plat_acl_t *acl, PSID sid)
{
    bool has_changed;

    if ((plat_acl_rights_of(acl, sid) & PLAT_ACL_MODIFY) == PLAT_ACL_MODIFY)
        return false;
    has_changed = plat_acl_allow(acl, sid, PLAT_ACL_ADD, false);
    return plat_acl_allow_creator(acl, PLAT_ACL_MODIFY) || has_changed;
}

static DWORD change_access(plat_acl_t *acl, const grant_t *grant)
{
    DWORD rights = grant->access == PLAT_ACCESS_MODIFY ? PLAT_ACL_MODIFY : PLAT_ACL_READ;
    bool has_changed;

    if (grant->access == PLAT_ACCESS_NONE)
        has_changed = remove_entries(acl, grant->sid);
    else if (grant->access == PLAT_ACCESS_ADD)
        has_changed = allow_adding(acl, grant->sid);
    else
        has_changed = plat_acl_allow(acl, grant->sid, rights, grant->access != PLAT_ACCESS_ENTER);
    return has_changed ? plat_acl_write(acl, NULL) : ERROR_SUCCESS;
}

static DWORD change_below(void *baton, plat_acl_t *acl, bool *enters)
{
    *enters = true;
    return acl->is_protected ? change_access(acl, baton) : ERROR_SUCCESS;
}

apr_status_t plat_rights_grant(const char *account, const char *path, plat_access_t access, bool is_deep,
                               apr_pool_t *scratch, zk_note_t *note)
{
    grant_t grant = {.access = access};
    plat_acl_t acl = {.is_folder = false};
    DWORD error = plat_sid_find(&grant.sid, account, scratch);

    if (error == ERROR_SUCCESS)
        error = plat_acl_read(&acl, path, scratch);
    if (error == ERROR_SUCCESS)
        error = change_access(&acl, &grant);
    if (error != ERROR_SUCCESS)
        return zk_note(note, plat_win_status(error), "cannot set the access of '%s' to '%s'", account, path);
    return is_deep && acl.is_folder ? plat_acl_walk(path, change_below, &grant, scratch, note) : APR_SUCCESS;
}
