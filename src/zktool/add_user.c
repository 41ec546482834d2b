/* add_user.c -- adds a user to a file of enforce.auth.digestUsers: `zktool add-user`.
 *
 * Existing lines are never changed.  A second line for a user is how a password is replaced without downtime. */
#include "zktool/tool.h"

#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "auth/scheme.h"
#include "base/arena.h"
#include "base/decode.h"
#include "base/file.h"
#include "base/pasted.h"
#include "base/utf8.h"
#include "base/value.h"
#include "cli/auth_file.h"
#include "cli/prompt.h"
#include "config/config.h"

/* Punctuation at the start of a line could be read as a comment. */
static bool is_user_name(const char *name)
{
    for (const char *at = name; *at != '\0'; at++)
        if (*at == ':' || (unsigned char)*at <= ' ' || *at == 0x7f)
            return false;
    return (apr_isalnum(*name) || *name == '_' || (unsigned char)*name >= 0x80) && zk_utf8_is_valid(name, strlen(name));
}

static apr_status_t read_password(const char **password, const char *file, const char *user, apr_pool_t *pool,
                                  zk_note_t *note)
{
    const char *repeated;

    if (file != NULL)
        return zk_password_file_read(password, file, pool, note);
    *password = zk_prompt_password(user, pool);
    if (*password == NULL)
        return zk_note(note, ZK_E_USAGE, "no password: type it at a terminal, or use --password-file");
    repeated = zk_prompt_secret("Password again: ", pool);
    return repeated != NULL && strcmp(repeated, *password) == 0 ? APR_SUCCESS
                                                                : zk_note(note, ZK_E_USAGE, "the passwords differ");
}

/* USER:HASH in POOL; NULL if ALGORITHM is unknown. */
static const char *digest_of(const char *user, const char *password, const char *algorithm, apr_pool_t *pool)
{
    const zk_auth_config_t auth = {.digest_algorithm = algorithm};
    zk_arena_t *arena = zk_arena_create();
    zk_str_t id = zk_auth_digest_id(&auth, zk_str(apr_pstrcat(pool, user, ":", password, NULL)), arena);
    const char *copy = zk_str_is_null(id) ? NULL : apr_pstrmemdup(pool, id.data, zk_str_size(id));

    zk_arena_destroy(arena);
    return copy;
}

static int append(const zk_tool_t *tool, const char *path, const char *user, const char *id)
{
    size_t size = 0, user_size = strlen(user) + 1;
    bool has_user = false, is_new;
    char *text, *state = NULL;
    const char *content, *line_end;
    zk_note_t note = {""};
    apr_status_t rv = zk_file_read(&text, &size, path, ZK_CONFIG_FILE_BYTES_MAX - strlen(id) - 4, tool->pool, &note);

    is_new = APR_STATUS_IS_ENOENT(rv);
    if (rv == APR_SUCCESS && (strlen(text) != size || zk_encoding_of(text, size) == ZK_ENCODING_UTF16))
        rv = zk_note(&note, ZK_E_USAGE, "'%s' is not UTF-8: convert it first", path);
    if (rv != APR_SUCCESS && !is_new)
        return zk_tool_report(tool, &note);
    line_end = strstr(text, "\r\n") != NULL ? "\r\n" : "\n";
    content =
        apr_pstrcat(tool->pool, text, *text != '\0' && text[size - 1] != '\n' ? line_end : "", id, line_end, NULL);
    if (zk_encoding_of(text, strlen(text)) == ZK_ENCODING_MARKED)
        text += 3;
    for (const char *line = apr_strtok(text, "\r\n", &state); line != NULL; line = apr_strtok(NULL, "\r\n", &state)) {
        line = zk_value_trim(line, tool->pool);
        if (strcmp(line, id) == 0) {
            fprintf(tool->out, "%s is already in %s.\n", id, path);
            return ZK_TOOL_OK;
        }
        has_user = has_user || strncmp(line, id, user_size) == 0;
    }
    if (zk_file_write(path, zk_str(content), is_new ? ZK_FILE_PRIVATE : 0, tool->pool, &note) != APR_SUCCESS)
        return zk_tool_report(tool, &note);
    fprintf(tool->out, "Added %s to %s. Servers read the file at their next reload.\n", id, path);
    if (has_user)
        fprintf(tool->out, "The previous password of %s stays valid until you remove its line.\n", user);
    return ZK_TOOL_OK;
}

int zk_tool_add_user(zk_tool_t *tool, const zk_arguments_t *arguments)
{
    const char *path = arguments->words[0], *user = arguments->words[1];
    const char *algorithm = zk_arguments_value(arguments, "--algorithm");
    const char *password = NULL, *id;
    int32_t pasted = zk_pasted_in_name(user, strlen(user));
    zk_note_t note = {""};

    if (algorithm == NULL)
        algorithm = "SHA1";
    if (pasted != ZK_PASTED_NONE)
        return zk_tool_refuse(tool, arguments, "USER contains %s", zk_pasted_describe(pasted, tool->pool));
    if (!is_user_name(user))
        return zk_tool_refuse(tool, arguments, "USER must begin with a letter, digit or _, and have no colon or space");
    if (digest_of(user, "", algorithm, tool->pool) == NULL)
        return zk_tool_refuse(tool, arguments, "unknown algorithm '%s'", algorithm);
    if (read_password(&password, zk_arguments_value(arguments, "--password-file"), user, tool->pool, &note) !=
        APR_SUCCESS)
        return zk_tool_report(tool, &note);
    id = digest_of(user, password, algorithm, tool->pool);
    if (strcmp(path, "-") != 0)
        return append(tool, path, user, id);
    fprintf(tool->out, "%s\n", id);
    return ZK_TOOL_OK;
}
