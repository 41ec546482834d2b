/* plat_rights.c -- closes folders to other users, on Windows: the one rule for rights.
 *
 * Invariants
 *   1. The rule gives rights only to the system, the administrators and the maker.  So it never opens a folder, and
 *      leaves one alone that is in order, as below Program Files.
 *   2. Entries of services stay: several services may share a folder.
 *   3. An owner can always change the list, so what belongs to a user who is neither trusted nor an administrator
 *      is taken over, and the accounts that are named on it count for nothing. */
#include "plat_acl.h"

#include <string.h>

#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/plat.h"

#define CHANGES (FILE_ALL_ACCESS & ~PLAT_ACL_READ)
#define MOVES (DELETE | WRITE_DAC | WRITE_OWNER)

bool plat_rights_are_ours(void)
{
    return true;
}

const char *plat_rights_service_folder(apr_pool_t *pool)
{
    const char *base = plat_environment("ProgramData", pool);

    return base != NULL ? apr_pstrcat(pool, base, "\\Paddock", NULL) : NULL;
}

const char *plat_rights_system_folder(apr_pool_t *pool)
{
    wchar_t folder[MAX_PATH];
    UINT chars = GetSystemWindowsDirectoryW(folder, MAX_PATH);

    return chars > 0 && chars < MAX_PATH ? plat_win_narrow(folder, pool) : NULL;
}

bool plat_rights_are_remote(const char *path, apr_pool_t *scratch)
{
    char *whole = NULL;

    if (apr_filepath_merge(&whole, NULL, path, 0, scratch) != APR_SUCCESS)
        return false;
    if (strncmp(whole, "//?/", 4) == 0 && strncmp(whole + 4, "UNC/", 4) != 0)
        whole += 4;
    if (strncmp(whole, "//", 2) == 0)
        return true;
    return whole[0] != '\0' && whole[1] == ':' &&
           GetDriveTypeA(apr_psprintf(scratch, "%c:\\", whole[0])) == DRIVE_REMOTE;
}

/* ---- the rule ---- */

static bool has_foreign_owner(const plat_acl_t *acl)
{
    return acl->owner != NULL && plat_sid_is_foreign(acl->owner, acl->pool);
}

/* Take from the entries of ACL what KIND does not allow; with OWN_ONLY not from inherited ones.  False if there was
 * nothing. */
static bool strip(plat_acl_t *acl, plat_rights_kind_t kind, bool own_only)
{
    bool is_foreign = has_foreign_owner(acl);
    bool has_changed = false;

    for (int i = 0; i < acl->entries->nelts; i++) {
        plat_ace_t *entry = plat_acl_entry(acl, i);
        bool is_named = !plat_ace_is_inherited(entry) && !plat_sid_is_crowd(&entry->SidStart);
        DWORD forbidden = kind == PLAT_RIGHTS_PRIVATE || (is_named && is_foreign) ? MAXDWORD : CHANGES;

        if (!plat_ace_allows(entry) || plat_sid_is_trusted(&entry->SidStart, acl->pool) ||
            (own_only && plat_ace_is_inherited(entry)) || (is_named && !is_foreign && kind == PLAT_RIGHTS_PRIVATE))
            continue;
        has_changed |= (entry->Mask & forbidden) != 0;
        entry->Mask &= ~forbidden;
    }
    return has_changed;
}

/* An administrator changes programs as such, not with the rights of everyday work. */
void plat_acl_close(plat_acl_t *acl, plat_rights_kind_t kind)
{
    PSID maker = plat_sid_maker(acl->pool);

    (void)strip(acl, kind, false);
    for (int i = 0; i < acl->entries->nelts; i++) {
        plat_ace_t *entry = plat_acl_entry(acl, i);

        entry->Header.AceFlags &= (BYTE)~INHERITED_ACE;
        if (IsWellKnownSid(&entry->SidStart, WinCreatorOwnerSid))
            entry->Mask = 0;
    }
    acl->is_protected = true;
    plat_acl_allow(acl, plat_sid_system(acl->pool), FILE_ALL_ACCESS, true);
    plat_acl_allow(acl, plat_sid_administrators(acl->pool), FILE_ALL_ACCESS, true);
    if (kind == PLAT_RIGHTS_PRIVATE || !plat_sid_is_elevated(acl->pool))
        plat_acl_allow(acl, maker, plat_sid_is_service(maker) ? PLAT_ACL_MODIFY : FILE_ALL_ACCESS, true);
}

/* ---- what exists ---- */

typedef struct closing {
    plat_rights_kind_t kind;
    int taken_count; /* files and folders that were taken over */
    zk_note_t first_taken;
} closing_t;

static void note_takeover(closing_t *closing, const plat_acl_t *acl)
{
    const char *named = "";

    if (closing->taken_count++ > 0)
        return;
    for (int i = 0; i < acl->entries->nelts; i++) {
        plat_ace_t *entry = plat_acl_entry(acl, i);

        if (plat_ace_allows(entry) && !plat_ace_is_inherited(entry) && !plat_sid_is_crowd(&entry->SidStart) &&
            !plat_sid_is_trusted(&entry->SidStart, acl->pool))
            named = apr_pstrcat(acl->pool, named, *named == '\0' ? ", without the entries of " : ", ",
                                plat_sid_name(&entry->SidStart, acl->pool), NULL);
    }
    zk_note(&closing->first_taken, APR_SUCCESS, "'%s' is taken over from %s%s", acl->path,
            plat_sid_name(acl->owner, acl->pool), named);
}

/* Apply the rule to ACL and its file, which IS_TOP or lies below what has been closed. */
static DWORD close_one(closing_t *closing, plat_acl_t *acl, bool is_top, bool *has_changed)
{
    plat_rights_kind_t kind = closing->kind;
    bool is_elevated = plat_sid_is_elevated(acl->pool);
    bool takes_over = is_elevated && has_foreign_owner(acl);

    if (takes_over)
        note_takeover(closing, acl);
    *has_changed = strip(acl, kind, !is_top) || takes_over;
    if (!*has_changed)
        return ERROR_SUCCESS;
    if (!is_elevated && (acl->owner == NULL || !EqualSid(acl->owner, plat_sid_user(acl->pool))))
        return ERROR_ACCESS_DENIED;
    if (is_top || acl->is_protected)
        plat_acl_close(acl, kind);
    return plat_acl_write(acl, takes_over ? plat_sid_administrators(acl->pool) : NULL);
}

/* Private folders may lie among programs, and keep the accounts that are named on them. */
static DWORD close_below(void *baton, plat_acl_t *acl, bool *enters)
{
    closing_t *closing = baton;
    bool has_changed;

    *enters = closing->kind == PLAT_RIGHTS_PRIVATE || !acl->is_folder || !acl->is_protected ||
              plat_acl_find_crowd(acl, FILE_ALL_ACCESS, true) != NULL || has_foreign_owner(acl);
    return *enters ? close_one(closing, acl, false, &has_changed) : ERROR_SUCCESS;
}

static apr_status_t close_all(closing_t *closing, const char *path, bool insists, apr_pool_t *scratch, zk_note_t *note)
{
    bool has_changed = false;
    plat_acl_t acl;
    DWORD error = plat_acl_read(&acl, path, scratch);

    if (error == ERROR_SUCCESS && (insists || !acl.is_protected))
        error = close_one(closing, &acl, true, &has_changed);
    if (error != ERROR_SUCCESS)
        return zk_note(note, plat_win_status(error), "cannot close '%s' to other users", path);
    return acl.is_folder && (insists || has_changed) ? plat_acl_walk(path, close_below, closing, scratch, note)
                                                     : APR_SUCCESS;
}

/* The list of what a user has prepared may deny the administrators everything; their privileges override it. */
apr_status_t plat_rights_close(const char *path, plat_rights_kind_t kind, bool insists, apr_pool_t *scratch,
                               zk_note_t *note)
{
    static const wchar_t *const privileges[] = {L"SeTakeOwnershipPrivilege", L"SeBackupPrivilege",
                                                L"SeRestorePrivilege"};
    closing_t closing = {.kind = kind};
    apr_pool_t *pool;
    apr_status_t rv;

    apr_pool_create(&pool, scratch);
    for (size_t i = 0; plat_sid_is_elevated(pool) && i < sizeof(privileges) / sizeof(privileges[0]); i++)
        plat_sid_use_privilege(privileges[i], pool);
    rv = close_all(&closing, path, insists, pool, note);
    if (rv == APR_SUCCESS && closing.taken_count > 0)
        zk_note(note, rv, closing.taken_count > 1 ? "%s; %d more of other users too" : "%s", closing.first_taken.text,
                closing.taken_count - 1);
    apr_pool_destroy(pool);
    return rv;
}

/* ---- what is new ---- */

/* Below a folder that is closed already, inheritance is kept: a service that is let in there later gets in here. */
static DWORD create_folder(const char *path, plat_rights_kind_t kind, apr_pool_t *scratch)
{
    wchar_t *wide = plat_win_wide_path(path);
    SECURITY_ATTRIBUTES *attributes = NULL;
    DWORD error = ERROR_INVALID_NAME;
    plat_acl_t acl;

    if (!plat_rights_are_remote(path, scratch) && plat_acl_foresee(&acl, path, true, scratch) == ERROR_SUCCESS &&
        plat_acl_find_crowd(&acl, kind == PLAT_RIGHTS_PRIVATE ? FILE_ALL_ACCESS : CHANGES, true) != NULL) {
        plat_acl_close(&acl, kind);
        attributes = plat_acl_attributes(&acl);
    }
    if (wide != NULL)
        error = CreateDirectoryW(wide, attributes) ? ERROR_SUCCESS : GetLastError();
    zk_free(wide);
    return error == ERROR_ALREADY_EXISTS ? ERROR_SUCCESS : error;
}

apr_status_t plat_rights_make_folder(const char *path, plat_rights_kind_t kind, apr_pool_t *scratch)
{
    const char *parent = plat_acl_parent(path, scratch);
    apr_status_t rv = APR_SUCCESS;
    apr_finfo_t info;
    DWORD error;

    if (apr_stat(&info, path, APR_FINFO_TYPE, scratch) == APR_SUCCESS)
        return APR_SUCCESS;
    if (parent != NULL && plat_acl_parent(parent, scratch) != NULL)
        rv = plat_rights_make_folder(parent, PLAT_RIGHTS_PROGRAMS, scratch);
    if (rv != APR_SUCCESS)
        return rv;
    error = create_folder(path, kind, scratch);
    return error == ERROR_SUCCESS ? APR_SUCCESS : plat_win_status(error);
}

/* ---- reports ---- */

/* Who has one of RIGHTS on PATH, or with BELOW on what inherits from it; NULL: nobody of the kind that is sought. */
typedef PSID find_fn_t(const char *path, DWORD rights, bool below, apr_pool_t *pool);

static PSID find_crowd_at(const char *path, DWORD rights, bool below, apr_pool_t *pool)
{
    plat_acl_t acl;

    return plat_acl_read(&acl, path, pool) == ERROR_SUCCESS ? plat_acl_find_crowd(&acl, rights, below) : NULL;
}

static PSID find_user_at(const char *path, DWORD rights, bool below, apr_pool_t *pool)
{
    plat_acl_t acl;

    (void)below;
    if (plat_acl_read(&acl, path, pool) != ERROR_SUCCESS)
        return NULL;
    if (has_foreign_owner(&acl))
        return acl.owner;
    for (int i = 0; i < acl.entries->nelts; i++) {
        PSID sid = &plat_acl_entry(&acl, i)->SidStart;

        if ((plat_acl_rights_of(&acl, sid) & rights) != 0 && plat_sid_is_foreign(sid, pool))
            return sid;
    }
    return NULL;
}

static const char *find_name(find_fn_t *find, const char *path, plat_rights_use_t use, apr_pool_t *pool)
{
    const char *parent = plat_acl_parent(path, pool);
    PSID found = NULL;

    if (use != PLAT_RIGHTS_REPLACE) {
        found = find(path, use == PLAT_RIGHTS_READ ? FILE_READ_DATA : CHANGES, true, pool);
    } else if (parent != NULL) {
        found = find(path, MOVES, false, pool);
        if (found == NULL)
            found = find(parent, FILE_DELETE_CHILD, false, pool);
    }
    return found != NULL ? plat_sid_name(found, pool) : NULL;
}

const char *plat_rights_find_crowd(const char *path, plat_rights_use_t use, apr_pool_t *pool)
{
    return find_name(find_crowd_at, path, use, pool);
}

const char *plat_rights_find_user(const char *path, plat_rights_use_t use, apr_pool_t *pool)
{
    return plat_rights_are_remote(path, pool) ? NULL : find_name(find_user_at, path, use, pool);
}

const char *plat_rights_foreign_owner(const char *path, apr_pool_t *pool)
{
    plat_acl_t acl;

    return plat_acl_read(&acl, path, pool) == ERROR_SUCCESS && has_foreign_owner(&acl) ? plat_sid_name(acl.owner, pool)
                                                                                       : NULL;
}

const char *plat_rights_find_link(const char *path, apr_pool_t *pool)
{
    const char *parent;
    PSID owner;

    if (plat_rights_are_remote(path, pool))
        return NULL;
    for (; (parent = plat_acl_parent(path, pool)) != NULL; path = parent) {
        size_t length = strlen(path);

        if (strchr("/\\", path[length - 1]) != NULL) /* with it, the name may be that of the target */
            path = apr_pstrmemdup(pool, path, length - 1);
        if (plat_acl_is_link(&owner, path, pool) &&
            (owner == NULL || plat_sid_is_service(owner) || plat_sid_is_foreign(owner, pool)))
            return path;
    }
    return NULL;
}
