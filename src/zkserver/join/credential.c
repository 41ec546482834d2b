/* credential.c -- reads the credential with which a command changes an ensemble. */
#include "zkserver/join/credential.h"

#include <string.h>
#include <apr_strings.h>

#include "auth/scheme.h"
#include "base/arena.h"
#include "base/plat.h"
#include "base/value.h"
#include "cli/auth_file.h"
#include "cli/prompt.h"
#include "zkserver/instance.h"

apr_status_t zk_credential_find(const char **credential, const char *file, apr_pool_t *pool, zk_note_t *note)
{
    const char *line = plat_environment(ZK_CREDENTIAL_VARIABLE, pool);

    *credential = NULL;
    if (file != NULL)
        return zk_auth_file_read_superuser(credential, file, pool, note);
    if (line != NULL && *zk_value_trim(line, pool) == '\0')
        return zk_note(note, ZK_E_USAGE, ZK_CREDENTIAL_VARIABLE " is empty; it must be super:PASSWORD");
    if (line != NULL)
        *credential = zk_auth_line_superuser(line, pool);
    return APR_SUCCESS;
}

/* The credential for the typed PASSWORD, which may be NULL.  It is trimmed like the line of a file. */
static const char *from_typed(const char *password, apr_pool_t *pool)
{
    if (password == NULL)
        return NULL;
    password = zk_value_trim(password, pool);
    return strncmp(password, "super:", 6) == 0 ? password : apr_pstrcat(pool, "super:", password, NULL);
}

const char *zk_credential_ask(zk_verbs_t *verbs, const char *prompt, const char **other)
{
    const char *line = zk_prompt_secret(apr_psprintf(verbs->pool, "%s (not shown as you type): ", prompt), verbs->pool);
    const char *credential = from_typed(line, verbs->pool);

    *other = line != NULL ? zk_auth_line_superuser(line, verbs->pool) : NULL;
    if (*other != NULL && strcmp(*other, credential) == 0)
        *other = NULL;
    return credential;
}

apr_status_t zk_credential_ask_new(const char **credential, apr_pool_t *pool, zk_note_t *note)
{
    const char *line = zk_prompt_secret("New password for the ensemble's superuser (not shown as you type): ", pool);

    *credential = from_typed(line, pool);
    return line != NULL ? zk_prompt_repeat(line, pool, note) : APR_SUCCESS;
}

const char *zk_credential_digest(const char *credential, apr_pool_t *pool)
{
    const zk_auth_config_t usual = {.digest_enabled = true};
    zk_arena_t *arena = zk_arena_create();
    zk_str_t digest = zk_auth_digest_id(&usual, zk_str(credential), arena);
    const char *text = apr_pstrmemdup(pool, digest.data, zk_str_size(digest));

    zk_arena_destroy(arena);
    return text;
}
