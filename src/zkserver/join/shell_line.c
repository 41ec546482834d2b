/* shell_line.c -- writes commands that the user can paste into a POSIX shell or, on Windows, into cmd. */
#include "zkserver/join/shell_line.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_lib.h>
#include <apr_strings.h>
#include <apr_user.h>

#include "base/file.h"
#include "base/plat.h"
#include "base/plat_launcher.h"
#include "zkserver/files.h"

static bool is_cmd(void)
{
    return plat_programs_split_arguments();
}

/* TEXT with BEFORE and AFTER around each character that is in SPECIAL. */
static const char *escape(const char *text, const char *special, const char *before, const char *after,
                          apr_pool_t *pool)
{
    const char *escaped = "";

    for (size_t plain; text[plain = strcspn(text, special)] != '\0'; text += plain + 1)
        escaped = apr_psprintf(pool, "%s%.*s%s%c%s", escaped, (int)plain, text, before, text[plain], after);
    return apr_pstrcat(pool, escaped, text, NULL);
}

static const char *account_name(apr_uid_t uid, const char *number_prefix, apr_pool_t *pool)
{
    char *name;

    return apr_uid_name_get(&name, uid, pool) == APR_SUCCESS
               ? name
               : apr_psprintf(pool, "%s%" APR_UINT64_T_FMT, number_prefix, (apr_uint64_t)(uintptr_t)uid);
}

const char *zk_shell_place(void)
{
    return is_cmd() ? " in cmd.exe" : "";
}

const char *zk_shell_word(const char *text, apr_pool_t *pool)
{
    const char *plain = is_cmd() ? "._-:\\" : "._-:/=";
    const char *at = text;

    while (*at != '\0' && (apr_isalnum(*at) || strchr(plain, *at) != NULL))
        at++;
    if (*at == '\0' && at != text)
        return text;
    return is_cmd() ? apr_pstrcat(pool, "\"", text, "\"", NULL)
                    : apr_pstrcat(pool, "'", escape(text, "'", "'\\", "'", pool), "'", NULL);
}

const char *zk_shell_sudo(apr_pool_t *pool)
{
    apr_uid_t uid;
    apr_gid_t gid;

    if (is_cmd() || plat_environment("SUDO_USER", pool) == NULL || apr_uid_current(&uid, &gid, pool) != APR_SUCCESS)
        return "";
    if (uid == 0)
        return "sudo ";
    return apr_pstrcat(pool, "sudo -u ", zk_shell_word(account_name(uid, "#", pool), pool), " ", NULL);
}

/* Only a package keeps it in another directory than zkserver, and that one is in the PATH. */
const char *zk_shell_zktool(apr_pool_t *pool)
{
    const char *program = plat_process_path(pool);
    const char *beside;

    if (program == NULL)
        return "zktool";
    beside = apr_pstrcat(pool, zk_verb_directory_of(program, pool), is_cmd() ? "\\zktool.exe" : "/zktool", NULL);
    return zk_file_exists(beside, pool) ? zk_shell_word(beside, pool) : "zktool";
}

const char *zk_shell_foreign_owner(const char *path, apr_pool_t *pool)
{
    apr_finfo_t info;
    apr_uid_t uid;
    apr_gid_t gid;

    if (is_cmd() || apr_uid_current(&uid, &gid, pool) != APR_SUCCESS || uid != 0 ||
        apr_stat(&info, path, APR_FINFO_USER, pool) != APR_SUCCESS || info.user == 0)
        return NULL;
    return account_name(info.user, "", pool);
}

const char *zk_shell_append(const char *file, const apr_array_header_t *lines, apr_pool_t *pool)
{
    const char *target = zk_shell_word(file, pool);
    const char *command = is_cmd() ? apr_pstrcat(pool, "echo.>>", target, NULL) : "printf '%s\\n' ''";

    for (int i = 0; i < lines->nelts; i++) {
        const char *line = APR_ARRAY_IDX(lines, i, const char *);

        if (is_cmd())
            command = apr_psprintf(pool, "%s& echo %s>>%s", command, escape(line, "^&|<>()", "^", "", pool), target);
        else
            command = apr_pstrcat(pool, command, " ", zk_shell_word(line, pool), NULL);
    }
    return is_cmd() ? command : apr_pstrcat(pool, command, " | ", zk_shell_sudo(pool), "tee -a ", target, NULL);
}
