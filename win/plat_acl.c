/* plat_acl.c -- reads, edits and writes the access list (DACL) of a file.
 *
 * Facts: Microsoft's "ACE Inheritance Rules", "Automatic Propagation of Inheritable ACEs" and "Order of ACEs in a
 * DACL".  New and existing files inherit entries, including CREATOR OWNER, and entries that deny come first.  A
 * protected ACL inherits nothing ("DACL for a New Object").  A moved file keeps its ACL ("File security and access
 * rights").  An administrator can take over another user's file (SetNamedSecurityInfoW, "Privilege Constants"). */
#include "plat_acl.h"

#include <stddef.h>
#include <string.h>

#include <aclapi.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/file.h"

#define PASSES_ON (OBJECT_INHERIT_ACE | CONTAINER_INHERIT_ACE)
#define DEPTH_MAX 64 /* of folders in a walk */

plat_ace_t *plat_acl_entry(const plat_acl_t *acl, int index)
{
    return APR_ARRAY_IDX(acl->entries, index, plat_ace_t *);
}

bool plat_ace_allows(const plat_ace_t *entry)
{
    return entry->Header.AceType == ACCESS_ALLOWED_ACE_TYPE ||
           entry->Header.AceType == ACCESS_ALLOWED_CALLBACK_ACE_TYPE;
}

bool plat_ace_is_inherited(const plat_ace_t *entry)
{
    return (entry->Header.AceFlags & INHERITED_ACE) != 0;
}

static bool is_for_itself(const plat_ace_t *entry)
{
    return (entry->Header.AceFlags & INHERIT_ONLY_ACE) == 0;
}

DWORD plat_acl_rights_of(const plat_acl_t *acl, PSID sid)
{
    DWORD allowed = 0, denied = 0;

    for (int i = 0; i < acl->entries->nelts; i++) {
        plat_ace_t *entry = plat_acl_entry(acl, i);

        if (!is_for_itself(entry) || !EqualSid(&entry->SidStart, sid))
            continue;
        if (plat_ace_allows(entry))
            allowed |= entry->Mask & ~denied;
        else
            denied |= entry->Mask;
    }
    return allowed;
}

PSID plat_acl_find_crowd(const plat_acl_t *acl, DWORD rights, bool below)
{
    for (int i = 0; i < acl->entries->nelts; i++) {
        plat_ace_t *entry = plat_acl_entry(acl, i);

        if (!plat_ace_allows(entry) || (entry->Mask & rights) == 0 || !plat_sid_is_crowd(&entry->SidStart))
            continue;
        if (is_for_itself(entry) ? (plat_acl_rights_of(acl, &entry->SidStart) & rights) != 0 : below)
            return &entry->SidStart;
    }
    return NULL;
}

bool plat_acl_allow(plat_acl_t *acl, PSID sid, DWORD rights, bool passes_on)
{
    BYTE flags = passes_on && acl->is_folder ? PASSES_ON : 0;
    size_t bytes = offsetof(plat_ace_t, SidStart) + GetLengthSid(sid);
    plat_ace_t *entry;

    for (int i = 0; i < acl->entries->nelts; i++) {
        entry = plat_acl_entry(acl, i);
        if (entry->Header.AceType == ACCESS_ALLOWED_ACE_TYPE && EqualSid(&entry->SidStart, sid) &&
            (entry->Header.AceFlags & (flags | INHERIT_ONLY_ACE | NO_PROPAGATE_INHERIT_ACE)) == flags &&
            (entry->Mask & rights) == rights)
            return false;
    }
    entry = apr_pcalloc(acl->pool, bytes);
    entry->Header = (ACE_HEADER){ACCESS_ALLOWED_ACE_TYPE, flags, (WORD)bytes};
    entry->Mask = rights;
    CopySid(GetLengthSid(sid), &entry->SidStart, sid);
    APR_ARRAY_PUSH(acl->entries, plat_ace_t *) = entry;
    return true;
}

bool plat_acl_allow_creator(plat_acl_t *acl, DWORD rights)
{
    PSID creator = plat_sid_parse("S-1-3-0", acl->pool);

    for (int i = 0; i < acl->entries->nelts; i++) {
        plat_ace_t *entry = plat_acl_entry(acl, i);

        if (plat_ace_allows(entry) && EqualSid(&entry->SidStart, creator) && (entry->Mask & rights) == rights &&
            (entry->Header.AceFlags & (PASSES_ON | NO_PROPAGATE_INHERIT_ACE)) == PASSES_ON)
            return false;
    }
    if (!plat_acl_allow(acl, creator, rights, true))
        return false;
    plat_acl_entry(acl, acl->entries->nelts - 1)->Header.AceFlags |= INHERIT_ONLY_ACE;
    return true;
}

/* ---- reading ---- */

/* No LIST at all, as on FAT, allows everybody everything. */
static void take_entries(plat_acl_t *acl, PACL list)
{
    GENERIC_MAPPING files = {FILE_GENERIC_READ, FILE_GENERIC_WRITE, FILE_GENERIC_EXECUTE, FILE_ALL_ACCESS};
    void *found;

    if (list == NULL)
        plat_acl_allow(acl, plat_sid_parse("S-1-1-0", acl->pool), FILE_ALL_ACCESS, true);
    for (DWORD i = 0; list != NULL && i < list->AceCount && GetAce(list, i, &found); i++) {
        plat_ace_t *entry = apr_pmemdup(acl->pool, found, ((ACE_HEADER *)found)->AceSize);

        MapGenericMask(&entry->Mask, &files);
        APR_ARRAY_PUSH(acl->entries, plat_ace_t *) = entry;
    }
}

DWORD plat_acl_read(plat_acl_t *acl, const char *path, apr_pool_t *pool)
{
    wchar_t *wide = plat_win_wide_path(path);
    PSECURITY_DESCRIPTOR descriptor = NULL;
    SECURITY_DESCRIPTOR_CONTROL control = 0;
    DWORD error = ERROR_INVALID_NAME;
    DWORD revision;
    PSID owner = NULL;
    PACL list = NULL;

    *acl = (plat_acl_t){.path = path, .entries = apr_array_make(pool, 8, sizeof(plat_ace_t *)), .pool = pool};
    if (wide != NULL)
        error = GetNamedSecurityInfoW(wide, SE_FILE_OBJECT, OWNER_SECURITY_INFORMATION | DACL_SECURITY_INFORMATION,
                                      &owner, NULL, &list, NULL, &descriptor);
    if (error == ERROR_SUCCESS) {
        DWORD attributes = GetFileAttributesW(wide);

        acl->is_folder = attributes != INVALID_FILE_ATTRIBUTES && (attributes & FILE_ATTRIBUTE_DIRECTORY) != 0;
        acl->is_protected =
            GetSecurityDescriptorControl(descriptor, &control, &revision) && (control & SE_DACL_PROTECTED) != 0;
        acl->owner = owner != NULL ? apr_pmemdup(pool, owner, GetLengthSid(owner)) : NULL;
        take_entries(acl, list);
        LocalFree(descriptor);
    }
    zk_free(wide);
    return error;
}

/* Other reparse points, such as files in a cloud, lead nowhere. */
bool plat_acl_is_link(PSID *owner, const char *path, apr_pool_t *pool)
{
    wchar_t *wide = plat_win_wide_path(path);
    DWORD attributes = wide != NULL ? GetFileAttributesW(wide) : INVALID_FILE_ATTRIBUTES;
    bool is_link = attributes != INVALID_FILE_ATTRIBUTES && (attributes & FILE_ATTRIBUTE_REPARSE_POINT) != 0;
    HANDLE link = INVALID_HANDLE_VALUE;
    PSECURITY_DESCRIPTOR descriptor;
    FILE_ATTRIBUTE_TAG_INFO info;
    PSID found = NULL;

    *owner = NULL;
    if (is_link)
        link = CreateFileW(wide, READ_CONTROL | FILE_READ_ATTRIBUTES,
                           FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, NULL, OPEN_EXISTING,
                           FILE_FLAG_BACKUP_SEMANTICS | FILE_FLAG_OPEN_REPARSE_POINT, NULL);
    zk_free(wide);
    if (link == INVALID_HANDLE_VALUE)
        return is_link;
    if (GetFileInformationByHandleEx(link, FileAttributeTagInfo, &info, sizeof(info)) && info.ReparseTag != 0)
        is_link = IsReparseTagNameSurrogate(info.ReparseTag) != 0;
    if (GetSecurityInfo(link, SE_FILE_OBJECT, OWNER_SECURITY_INFORMATION, &found, NULL, NULL, NULL, &descriptor) ==
        ERROR_SUCCESS) {
        *owner = found != NULL ? apr_pmemdup(pool, found, GetLengthSid(found)) : NULL;
        LocalFree(descriptor);
    }
    CloseHandle(link);
    return is_link;
}

const char *plat_acl_parent(const char *path, apr_pool_t *pool)
{
    char *whole = NULL, *parent = NULL;

    if (apr_filepath_merge(&whole, NULL, path, APR_FILEPATH_NATIVE, pool) != APR_SUCCESS ||
        apr_filepath_merge(&parent, whole, "..", APR_FILEPATH_NATIVE, pool) != APR_SUCCESS)
        return NULL;
    return strlen(parent) < strlen(whole) ? parent : NULL;
}

DWORD plat_acl_foresee(plat_acl_t *acl, const char *path, bool is_folder, apr_pool_t *pool)
{
    const char *parent = plat_acl_parent(path, pool);
    DWORD error = plat_acl_read(acl, parent != NULL ? parent : path, pool);

    for (int i = 0; i < acl->entries->nelts; i++) {
        plat_ace_t *entry = plat_acl_entry(acl, i);
        BYTE flags = entry->Header.AceFlags;
        bool applies = (flags & (is_folder ? CONTAINER_INHERIT_ACE : OBJECT_INHERIT_ACE)) != 0;
        BYTE further = is_folder && (flags & NO_PROPAGATE_INHERIT_ACE) == 0 ? flags & PASSES_ON : 0;

        entry->Header.AceFlags = (BYTE)(INHERITED_ACE | further | (applies ? 0 : INHERIT_ONLY_ACE));
        if (!applies && further == 0)
            entry->Mask = 0;
    }
    *acl = (plat_acl_t){.path = path, .entries = acl->entries, .is_folder = is_folder, .pool = pool};
    return error;
}

/* ---- writing ---- */

/* The entries of ACL that are its own, those that deny first. */
static PACL build_list(const plat_acl_t *acl)
{
    DWORD bytes = sizeof(ACL);
    PACL list;

    for (int i = 0; i < acl->entries->nelts; i++)
        bytes += plat_acl_entry(acl, i)->Header.AceSize;
    bytes = bytes < MAXWORD ? bytes : MAXWORD & ~3u;
    list = apr_pcalloc(acl->pool, bytes);
    InitializeAcl(list, bytes, ACL_REVISION);
    for (int allows = 0; allows < 2; allows++)
        for (int i = 0; i < acl->entries->nelts; i++) {
            plat_ace_t *entry = plat_acl_entry(acl, i);

            if (entry->Mask != 0 && !plat_ace_is_inherited(entry) && plat_ace_allows(entry) == (allows == 1))
                AddAce(list, ACL_REVISION, MAXDWORD, entry, entry->Header.AceSize);
        }
    return list;
}

static bool keeps_no_rights(const wchar_t *path)
{
    wchar_t root[MAX_PATH];
    DWORD flags = 0;

    return GetVolumePathNameW(path, root, MAX_PATH) &&
           GetVolumeInformationW(root, NULL, 0, NULL, NULL, &flags, NULL, 0) && (flags & FILE_PERSISTENT_ACLS) == 0;
}

/* The owner comes first, because an owner may write a list that denies it. */
DWORD plat_acl_write(const plat_acl_t *acl, PSID owner)
{
    wchar_t *wide = plat_win_wide_path(acl->path);
    SECURITY_INFORMATION parts = DACL_SECURITY_INFORMATION;
    DWORD error = wide != NULL ? ERROR_SUCCESS : ERROR_INVALID_NAME;

    parts |= acl->is_protected ? PROTECTED_DACL_SECURITY_INFORMATION : UNPROTECTED_DACL_SECURITY_INFORMATION;
    if (error == ERROR_SUCCESS && owner != NULL)
        error = SetNamedSecurityInfoW(wide, SE_FILE_OBJECT, OWNER_SECURITY_INFORMATION, owner, NULL, NULL, NULL);
    if (error == ERROR_SUCCESS)
        error = SetNamedSecurityInfoW(wide, SE_FILE_OBJECT, parts, NULL, NULL, build_list(acl), NULL);
    if (error != ERROR_SUCCESS && wide != NULL && keeps_no_rights(wide))
        error = ERROR_SUCCESS;
    zk_free(wide);
    return error;
}

SECURITY_ATTRIBUTES *plat_acl_attributes(const plat_acl_t *acl)
{
    SECURITY_ATTRIBUTES *attributes = apr_pcalloc(acl->pool, sizeof(*attributes));
    SECURITY_DESCRIPTOR *descriptor = apr_pcalloc(acl->pool, sizeof(*descriptor));

    ZK_ASSERT(acl->is_protected);
    InitializeSecurityDescriptor(descriptor, SECURITY_DESCRIPTOR_REVISION);
    SetSecurityDescriptorDacl(descriptor, TRUE, build_list(acl), FALSE);
    SetSecurityDescriptorControl(descriptor, SE_DACL_PROTECTED, SE_DACL_PROTECTED);
    attributes->nLength = sizeof(*attributes);
    attributes->lpSecurityDescriptor = descriptor;
    return attributes;
}

/* ---- all below a folder ---- */

typedef struct acl_walk {
    plat_acl_visit_fn_t *visit;
    void *baton;
    apr_status_t failure; /* the first */
    zk_note_t *note;
} acl_walk_t;

/* A running server deletes files meanwhile. */
static void note_failure(acl_walk_t *walk, apr_status_t rv, const char *path)
{
    if (walk->failure == APR_SUCCESS && !APR_STATUS_IS_ENOENT(rv))
        walk->failure = zk_note(walk->note, rv, "cannot set the rights of '%s'", path);
}

static bool is_reparse_point(const char *path)
{
    wchar_t *wide = plat_win_wide_path(path);
    DWORD attributes = wide != NULL ? GetFileAttributesW(wide) : INVALID_FILE_ATTRIBUTES;

    zk_free(wide);
    return attributes != INVALID_FILE_ATTRIBUTES && (attributes & FILE_ATTRIBUTE_REPARSE_POINT) != 0;
}

static void walk_folder(acl_walk_t *walk, const char *folder, int depth, apr_pool_t *scratch)
{
    const char *separator = strchr("/\\", folder[strlen(folder) - 1]) != NULL ? "" : "\\";
    const char *const *names = NULL;
    apr_pool_t *pass;
    apr_status_t rv = depth < DEPTH_MAX ? zk_dir_list(&names, folder, scratch, NULL) : APR_ENAMETOOLONG;

    if (rv != APR_SUCCESS) {
        note_failure(walk, rv, folder);
        return;
    }
    apr_pool_create(&pass, scratch);
    for (; *names != NULL; names++) {
        const char *path;
        bool enters = true;
        plat_acl_t acl;
        DWORD error;

        apr_pool_clear(pass);
        path = apr_pstrcat(pass, folder, separator, *names, NULL);
        if (is_reparse_point(path))
            continue;
        error = plat_acl_read(&acl, path, pass);
        if (error == ERROR_SUCCESS)
            error = walk->visit(walk->baton, &acl, &enters);
        if (error != ERROR_SUCCESS)
            note_failure(walk, plat_win_status(error), path);
        else if (acl.is_folder && enters)
            walk_folder(walk, path, depth + 1, pass);
    }
    apr_pool_destroy(pass);
}

apr_status_t plat_acl_walk(const char *path, plat_acl_visit_fn_t *visit, void *baton, apr_pool_t *scratch,
                           zk_note_t *note)
{
    acl_walk_t walk = {visit, baton, APR_SUCCESS, note};

    walk_folder(&walk, path, 0, scratch);
    return walk.failure;
}
