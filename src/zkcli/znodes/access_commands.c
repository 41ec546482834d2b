/* access_commands.c -- runs addauth, getAcl, setAcl and whoami. */
#include <stdlib.h>
#include <stdatomic.h>
#include <string.h>
#include <apr_strings.h>
#include <apr_thread_proc.h>
#include <apr_tables.h>

#include "cli/print.h"
#include "cli/prompt.h"
#include "client/path.h"
#include "client/requests.h"
#include "zkcli/commands.h"
#include "zkcli/print.h"
#include "zkcli/tools.h"
#include "zkcli/znodes/walk.h"
#include "wire/code.h"
#include "wire/opcode.h"

/* BATON is the command's arguments. */
static bool print_acl_of(zk_shell_t *shell, const zk_cli_znode_t *znode, void *baton)
{
    bool is_recursive = zk_arguments_has(baton, "R");
    zk_json_writer_t json;

    if (zk_cli_finish(shell, znode->code, znode->path.data) != ZK_CLI_OK)
        return true;
    if (zk_arguments_has(baton, "json")) {
        zk_cli_begin_json(&json, &shell->out, znode->path);
        zk_cli_json_acl(&json, "acl", &znode->acl);
        zk_cli_end_json(&json, &znode->stat);
        return true;
    }
    if (is_recursive)
        zk_buffer_printf(&shell->out, "%s\t", znode->path.data);
    if (is_recursive || shell->options.is_quiet) {
        zk_cli_print_acl_entries(&shell->out, &znode->acl);
        zk_buffer_append(&shell->out, "\n", 1);
    } else {
        zk_cli_print_acl(&shell->out, &znode->acl);
    }
    zk_cli_print_stat_if_asked(shell, baton, &znode->stat);
    return true;
}

int zk_cli_run_get_acl(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const zk_cli_walk_t walk = {.wants_acl = true, .depth_max = -1, .title = "getAcl"};
    const char *path = arguments->words[0];
    zk_cli_znode_t znode = {.path = zk_str(path)};
    zk_arguments_t baton = *arguments;
    int32_t code;

    if (zk_arguments_has(arguments, "R"))
        code = zk_cli_walk(shell, path, &walk, print_acl_of, &baton, &path);
    else if ((code = zk_client_get_acl(shell->client, znode.path, &znode.acl, &znode.stat, shell->arena)) == ZK_CODE_OK)
        print_acl_of(shell, &znode, &baton);
    zk_cli_finish(shell, code, path);
    return shell->failure == ZK_CLI_OK ? ZK_CLI_OK : ZK_CLI_FAILED;
}

static void keep_path(zk_shell_t *shell, zk_str_t path, void *baton)
{
    APR_ARRAY_PUSH((apr_array_header_t *)baton, const char *) =
        apr_pstrdup(shell->scratch, path.data);
}

static void on_acl_set(void *codes, size_t item, int32_t code, zk_str_t body)
{
    (void)body;
    ((int32_t *)codes)[item] = code;
}

/* Report the response CODE for PATH.  A lost request is repeated first, by itself, so that a failed attempt to
 * reconnect skips only one znode. */
static void finish_acl(zk_shell_t *shell, const char *path, zk_acl_vector_t acl, int32_t version, int32_t code)
{
    if (code == ZK_CODE_CONNECTION_LOSS) {
        code = zk_client_set_acl(shell->client, zk_str(path), acl, version, NULL, shell->arena);
        if (code == ZK_CODE_NO_AUTH || code == ZK_CODE_BAD_VERSION) /* the first request may be the cause */
            code = ZK_CODE_CONNECTION_LOSS;
    }
    if (shell->options.is_quiet)
        zk_cli_finish(shell, code, path);
    else if (code != ZK_CODE_OK) /* no line end, as in upstream */
        zk_cli_print_code(&shell->out, code, path);
}

/* setAcl -R: PATH and everything below it; znodes that refuse are named and skipped.  The whole
 * subtree is listed before the first change, because a change may forbid listing. */
static int set_acl_below(zk_shell_t *shell, const char *path, zk_acl_vector_t acl, int32_t version)
{
    apr_array_header_t *paths = apr_array_make(shell->scratch, 64, sizeof(const char *));
    zk_pipeline_t pipeline = {.channel = zk_client_channel(shell->client)};
    int32_t code = zk_cli_list_subtree(shell, path, false, keep_path, paths, &path);
    int i;

    pipeline.baton = apr_pcalloc(shell->scratch, (size_t)paths->nelts * sizeof(code));
    for (i = 0; i < paths->nelts && code == ZK_CODE_OK; i++) {
        zk_set_acl_request_t request = {zk_str(APR_ARRAY_IDX(paths, i, const char *)), acl, version};

        zk_cli_show_progress(shell, "setAcl: %d of %d znodes", i, paths->nelts);
        request.path = zk_client_path_absolute(zk_client_chroot(shell->client), request.path, shell->arena);
        zk_pipeline_send(&pipeline, ZK_OP_SET_ACL, &zk_record_set_acl_request, &request, on_acl_set, (size_t)i);
    }
    zk_pipeline_finish(&pipeline);
    for (i = 0; i < paths->nelts && code == ZK_CODE_OK; i++)
        finish_acl(shell, APR_ARRAY_IDX(paths, i, const char *), acl, version, ((int32_t *)pipeline.baton)[i]);
    return zk_cli_finish(shell, code, path);
}

int zk_cli_run_set_acl(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    zk_acl_vector_t acl;
    const char *path;
    zk_stat_t stat;
    int32_t version;
    int32_t code;

    if (zk_arguments_has(arguments, "add") || zk_arguments_has(arguments, "remove") ||
        zk_arguments_has(arguments, "like") || zk_arguments_has(arguments, "force"))
        return zk_cli_update_acl(shell, arguments);
    if (arguments->count < 2)
        return zk_cli_usage(shell, "setAcl");
    path = arguments->words[0];
    if (!zk_cli_take_acl(shell, &acl, arguments->words[1]) ||
        !zk_cli_take_version(shell, arguments, 2, &version) || !zk_cli_path_is_valid(shell, path, false))
        return ZK_CLI_FAILED;
    if (acl.count == 0) {
        zk_cli_finish(shell, ZK_CODE_INVALID_ACL, "null");
        if (arguments->count > 2)
            zk_cli_complain(shell, "hint: the ACL must be one argument: scheme:id:perm");
        return ZK_CLI_FAILED;
    }
    if (zk_arguments_has(arguments, "R"))
        return set_acl_below(shell, path, acl, version);
    code = zk_client_set_acl(shell->client, zk_str(path), acl, version, &stat, shell->arena);
    if (code == ZK_CODE_OK)
        zk_cli_print_stat_of_era(shell, arguments, &stat);
    return zk_cli_finish(shell, code, path);
}

typedef struct password_prompt {
    const char *user, *password;
    apr_pool_t *pool; /* only for the thread that asks */
    atomic_bool is_answered;
} password_prompt_t;

static void *APR_THREAD_FUNC ask_password(apr_thread_t *thread, void *baton)
{
    password_prompt_t *prompt = baton;

    (void)thread;
    prompt->password = zk_prompt_password(prompt->user, prompt->pool);
    atomic_store(&prompt->is_answered, true);
    return NULL;
}

/* Ask for the password of USER in another thread, so that the session stays alive.  Returns USER:PASSWORD or NULL. */
static const char *ask_credential(zk_shell_t *shell, const char *user)
{
    enum { STEP_MS = 50 };
    password_prompt_t prompt = {.user = user};
    const char *credential = NULL;
    apr_thread_t *thread;
    apr_status_t ignored;

    apr_pool_create_ex(&prompt.pool, NULL, zk_pool_abort, NULL);
    if (apr_thread_create(&thread, NULL, ask_password, &prompt, shell->scratch) == APR_SUCCESS) {
        while (!atomic_load(&prompt.is_answered) && zk_client_is_alive(shell->client))
            zk_client_step(shell->client, STEP_MS);
        apr_thread_join(&ignored, thread);
    }
    if (prompt.password != NULL)
        credential = apr_pstrcat(shell->scratch, user, ":", prompt.password, NULL);
    apr_pool_destroy(prompt.pool);
    return credential;
}

/* At a terminal "digest NAME" is enough: NAME and the password that is typed now, without being shown. */
static const char *complete_auth(zk_shell_t *shell, const char *scheme, const char *auth)
{
    if (auth == NULL || !shell->is_terminal || strcmp(scheme, "digest") != 0 ||
        strchr(auth, ':') != NULL)
        return auth;
    zk_shell_flush(shell);
    return ask_credential(shell, auth);
}

int zk_cli_run_add_auth(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const char *given = arguments->count > 1 ? arguments->words[1] : NULL;
    const char *auth;

    auth = complete_auth(shell, arguments->words[0], given);
    if (auth == NULL && given != NULL)
        return ZK_CLI_FAILED; /* no password was typed */
    zk_client_authenticate(shell->client, arguments->words[0], zk_str(auth));
    if (shell->options.is_quiet && !zk_cli_is_connected(shell)) {
        bool is_refused = zk_client_state(shell->client) == ZK_CLIENT_AUTH_FAILED;

        return zk_cli_finish(shell, is_refused ? ZK_CODE_AUTH_FAILED : ZK_CODE_CONNECTION_LOSS, "");
    }
    return ZK_CLI_OK;
}

int zk_cli_run_whoami(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    zk_client_info_vector_t identities;
    int32_t code = zk_client_whoami(shell->client, &identities, shell->arena);
    int32_t i;

    (void)arguments;
    if (code != ZK_CODE_OK)
        return zk_cli_finish(shell, code, "");
    if (!shell->options.is_quiet)
        zk_buffer_printf(&shell->out, "Auth scheme: User\n");
    for (i = 0; i < identities.count; i++)
        zk_buffer_printf(&shell->out, "%.*s: %.*s\n", (int)identities.items[i].auth_scheme.length,
                         identities.items[i].auth_scheme.data, (int)identities.items[i].user.length,
                         identities.items[i].user.data);
    return ZK_CLI_OK;
}
