/* plat_acl.h -- reads, edits and writes the access list (DACL) of a file, for the files of this folder.
 *
 * Functions that can fail return the system's error.  `Trusted` and `crowd` are as in base/plat_rights.h. */
#ifndef ZK_WIN_PLAT_ACL_H
#define ZK_WIN_PLAT_ACL_H

#include "plat_win.h"

#include <apr_tables.h>

#include "base/plat_rights.h"

#define PLAT_ACL_READ (FILE_GENERIC_READ | FILE_GENERIC_EXECUTE)
#define PLAT_ACL_ADD (PLAT_ACL_READ | FILE_GENERIC_WRITE)
#define PLAT_ACL_MODIFY (PLAT_ACL_READ | FILE_GENERIC_WRITE | DELETE | FILE_DELETE_CHILD)

/* Every kind of entry on a file begins like this one. */
typedef ACCESS_ALLOWED_ACE plat_ace_t;

typedef struct plat_acl {
    const char *path;
    apr_array_header_t *entries; /* of plat_ace_t *, without generic rights; one whose mask is 0 is not written */
    PSID owner;                  /* NULL: none, as on FAT, or the file is yet to be created */
    bool is_protected;           /* it inherits nothing */
    bool is_folder;
    apr_pool_t *pool;
} plat_acl_t;

/* ---- accounts ---- */

/* The account of TEXT, such as "S-1-5-18", in POOL; NULL if TEXT is no such number. */
PSID plat_sid_parse(const char *text, apr_pool_t *pool);

/* The account NAME, as for plat_rights_grant, in POOL. */
DWORD plat_sid_find(PSID *sid, const char *name, apr_pool_t *pool);

/* The name of SID, or else its number, in POOL. */
const char *plat_sid_name(PSID sid, apr_pool_t *pool);

/* The user of this process; and who makes its files: its service, whatever the account, or else that user. */
PSID plat_sid_user(apr_pool_t *pool);
PSID plat_sid_maker(apr_pool_t *pool);

PSID plat_sid_administrators(apr_pool_t *pool);
PSID plat_sid_system(apr_pool_t *pool);

bool plat_sid_is_service(PSID sid);
bool plat_sid_is_crowd(PSID sid);
bool plat_sid_is_trusted(PSID sid, apr_pool_t *scratch);

/* Is SID neither trusted nor a user among the administrators of this machine? */
bool plat_sid_is_foreign(PSID sid, apr_pool_t *scratch);

/* Has this process the rights of an administrator? */
bool plat_sid_is_elevated(apr_pool_t *scratch);

/* Enable the privilege NAME of this process, if it has that, until POOL is cleared. */
void plat_sid_use_privilege(const wchar_t *name, apr_pool_t *pool);

/* ---- lists ---- */

/* Read the list of PATH into POOL. */
DWORD plat_acl_read(plat_acl_t *acl, const char *path, apr_pool_t *pool);

/* The list that a new file or folder PATH would inherit. */
DWORD plat_acl_foresee(plat_acl_t *acl, const char *path, bool is_folder, apr_pool_t *pool);

plat_ace_t *plat_acl_entry(const plat_acl_t *acl, int index);
bool plat_ace_allows(const plat_ace_t *entry);
bool plat_ace_is_inherited(const plat_ace_t *entry);

/* What the entries that name SID allow on the file itself, less what they deny. */
DWORD plat_acl_rights_of(const plat_acl_t *acl, PSID sid);

/* A crowd that has one of RIGHTS on the file itself, or with BELOW on what inherits from it; NULL: none. */
PSID plat_acl_find_crowd(const plat_acl_t *acl, DWORD rights, bool below);

/* Allow SID RIGHTS, and with PASSES_ON the same on what is in a folder.  False if an entry does that already. */
bool plat_acl_allow(plat_acl_t *acl, PSID sid, DWORD rights, bool passes_on);

/* Allow RIGHTS to whoever creates something in the folder of ACL, on that.  False if an entry does that already. */
bool plat_acl_allow_creator(plat_acl_t *acl, DWORD rights);

/* Write ACL to its file, with OWNER unless that is NULL.  The system passes it on to all that inherits from it.
 * Succeeds on a file system without rights. */
DWORD plat_acl_write(const plat_acl_t *acl, PSID owner);

/* ACL, which is protected, for the creation of its file; in its pool. */
SECURITY_ATTRIBUTES *plat_acl_attributes(const plat_acl_t *acl);

/* Call VISIT for all below the folder PATH, but not for links; it goes into a folder if VISIT leaves *ENTERS true.
 * Goes on after a failure, and returns the first, with a sentence in NOTE. */
typedef DWORD plat_acl_visit_fn_t(void *baton, plat_acl_t *acl, bool *enters);
apr_status_t plat_acl_walk(const char *path, plat_acl_visit_fn_t *visit, void *baton, apr_pool_t *scratch,
                           zk_note_t *note);

/* Is PATH a junction or a symbolic link?  Then *OWNER is that of the link itself, in POOL; NULL if unknown. */
bool plat_acl_is_link(PSID *owner, const char *path, apr_pool_t *pool);

/* The folder that holds PATH, absolute, in POOL; NULL for a root. */
const char *plat_acl_parent(const char *path, apr_pool_t *pool);

/* ---- the rule, in plat_rights.c ---- */

/* Make ACL one of KIND, with full rights for the system, the administrators and the maker, and without inheritance. */
void plat_acl_close(plat_acl_t *acl, plat_rights_kind_t kind);

#endif
