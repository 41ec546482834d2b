/* acl_update.c -- adds permissions to ACLs and removes them: setAcl --add and --remove.
 *
 * All ACLs are read and checked before the first write.  Each write has the version of the ACL that was read; after a
 * conflict or a lost connection, that znode is read again. */
#include <string.h>
#include <apr_strings.h>

#include "auth/scheme.h"
#include "base/plat.h"
#include "client/path.h"
#include "client/requests.h"
#include "wire/acl.h"
#include "wire/opcode.h"
#include "zkcli/commands.h"
#include "zkcli/print.h"
#include "zkcli/tools.h"
#include "zkcli/znodes/walk.h"

enum {
    ROUNDS_MAX = 20,
    HASH_CHARACTERS_MIN = 24 /* MD5, the shortest digest, in base64 */
};

/* With another digest algorithm, the caller's entries are not recognized, so a safe change may need --force. */
static const zk_auth_config_t schemes = {
    .digest_enabled = true, .digest_algorithm = "SHA1", .x509_enabled = true, .sasl_enabled = true};

typedef struct acl_write {
    const char *path;
    zk_str_t request; /* encoded */
    int32_t code;
} acl_write_t;

typedef struct acl_update {
    zk_shell_t *shell;
    zk_acl_vector_t add, remove;
    zk_acl_vector_t expanded; /* ADD with the caller's identities for `auth` */
    const char *like;         /* SCHEME:ID, or NULL */
    bool is_forced, has_found_like;
    bool *has_found_removal; /* for each entry of REMOVE: does an ACL give its identity one of its permissions? */
    zk_identities_t *caller;
    zk_arena_t *arena;          /* for one znode */
    apr_array_header_t *writes; /* of acl_write_t */
    int exit_code;
} acl_update_t;

static bool is_same_id(const zk_id_t *a, const zk_id_t *b)
{
    return zk_str_equal(a->scheme, b->scheme) && zk_str_equal(a->id, b->id);
}

static int32_t permissions_of(const zk_acl_vector_t *acl, const zk_id_t *id)
{
    int32_t permissions = 0;

    for (int32_t i = 0; i < acl->count; i++)
        permissions |= is_same_id(&acl->items[i].id, id) ? acl->items[i].perms : 0;
    return permissions;
}

static zk_acl_vector_t apply(acl_update_t *update, const zk_acl_vector_t *old, const zk_acl_vector_t *add)
{
    zk_acl_vector_t acl = {.items = zk_arena_calloc(update->arena, (size_t)old->count + (size_t)add->count + 1,
                                                    sizeof(zk_acl_t))};
    int32_t limit = ~0;

    if (update->like != NULL) {
        const char *colon = strchr(update->like, ':');

        limit = permissions_of(old, &(zk_id_t){zk_str_n(update->like, (size_t)(colon - update->like)),
                                               zk_str(colon + 1)});
        update->has_found_like |= limit != 0;
    }
    for (int32_t i = 0; i < old->count + add->count; i++) {
        zk_acl_t entry = i < old->count ? old->items[i] : add->items[i - old->count];
        int32_t added = permissions_of(add, &entry.id) & limit;

        entry.perms = i < old->count ? entry.perms & ~(permissions_of(&update->remove, &entry.id) & ~added) : 0;
        entry.perms |= added & ~(permissions_of(old, &entry.id) | permissions_of(&acl, &entry.id));
        if (entry.perms != 0 || (i < old->count && old->items[i].perms == 0))
            acl.items[acl.count++] = entry;
    }
    return acl;
}

static bool locks_out(const acl_update_t *update, const zk_acl_vector_t *old, const zk_acl_vector_t *acl)
{
    bool removes_admin = false;

    for (int32_t i = 0; i < acl->count; i++)
        if ((acl->items[i].perms & ZK_PERM_ADMIN) != 0 && zk_auth_matches(&schemes, &acl->items[i].id, update->caller))
            return false;
    for (int32_t i = 0; i < old->count; i++)
        removes_admin |= (old->items[i].perms & ~permissions_of(acl, &old->items[i].id) & ZK_PERM_ADMIN) != 0;
    return removes_admin && !zk_identities_is_super(update->caller);
}

/* Queue the write that ZNODE needs, if any.  False after printing an error. */
static bool plan(zk_shell_t *shell, const zk_cli_znode_t *znode, void *baton)
{
    acl_update_t *update = baton;
    zk_set_acl_request_t request = {.version = znode->stat.aversion};
    zk_buffer_t bytes = ZK_BUFFER_INIT;
    const char *path = znode->path.data;
    zk_acl_vector_t acl;

    zk_arena_reset(update->arena);
    acl = apply(update, &znode->acl, &update->expanded);
    for (int32_t i = 0; i < update->remove.count; i++) {
        const zk_acl_t *removal = &update->remove.items[i];

        update->has_found_removal[i] |= (permissions_of(&znode->acl, &removal->id) & removal->perms) != 0;
    }
    if (znode->code != ZK_CODE_OK) {
        update->exit_code = zk_cli_finish(shell, znode->code, path);
    } else if (zk_acl_is_masked(&acl)) {
        update->exit_code = zk_cli_finish(shell, ZK_CODE_NO_AUTH, path);
        zk_cli_hint(shell, "the ACL would have an entry digest:USER:x, which is how a server hides a hash");
    } else if (zk_acl_matches(&acl, &znode->acl) && !zk_acl_is_masked(&znode->acl)) {
        return true;
    } else if (acl.count == 0 || (!update->is_forced && locks_out(update, &znode->acl, &acl))) {
        zk_buffer_printf(&shell->err, "%s: %s\n", path, acl.count == 0 ? "the last entry of an ACL cannot be removed"
                         : "you would lose the permission to change this ACL; --force allows that");
        update->exit_code = ZK_CLI_FAILED;
    } else {
        request.path = zk_client_path_absolute(zk_client_chroot(shell->client), znode->path, update->arena);
        request.acl = acl;
        for (int32_t i = 0; i < acl.count; i++) /* only the server knows the hash for a new entry of `auth` */
            if ((permissions_of(&znode->acl, &acl.items[i].id) | permissions_of(&update->add, &acl.items[i].id)) == 0)
                request.acl = apply(update, &znode->acl, &update->add);
        zk_record_encode(&zk_record_set_acl_request, &request, &bytes);
        APR_ARRAY_PUSH(update->writes, acl_write_t) = (acl_write_t){
            apr_pstrdup(shell->scratch, path),
            zk_str_n(apr_pmemdup(shell->scratch, zk_buffer_bytes(&bytes), zk_buffer_size(&bytes)),
                     zk_buffer_size(&bytes)), ZK_CODE_OK};
        zk_buffer_free(&bytes);
        return true;
    }
    return false;
}

static void read_and_plan(acl_update_t *update, const char *path, bool may_be_deleted)
{
    zk_cli_znode_t znode = {.path = zk_str(path)};

    znode.code = zk_client_get_acl(update->shell->client, znode.path, &znode.acl, &znode.stat, update->shell->arena);
    if (znode.code != ZK_CODE_NO_NODE || !may_be_deleted)
        plan(update->shell, &znode, update);
}

static void on_written(void *baton, size_t item, int32_t code, zk_str_t body)
{
    (void)body;
    ((acl_write_t *)baton)[item].code = code;
}

/* Send the queued writes, and queue those that must be repeated. */
static void write_round(acl_update_t *update, const char *root, bool is_last)
{
    zk_shell_t *shell = update->shell;
    acl_write_t *writes = (acl_write_t *)update->writes->elts;
    zk_pipeline_t pipeline = {.channel = zk_client_channel(shell->client), .baton = writes};
    int count = update->writes->nelts;

    for (int i = 0; i < count; i++) {
        zk_cli_show_progress(shell, "setAcl: %d of %d znodes", i, count);
        zk_pipeline_send_raw(&pipeline, ZK_OP_SET_ACL, writes[i].request, on_written, (size_t)i);
    }
    zk_pipeline_finish(&pipeline);
    update->writes = apr_array_make(shell->scratch, 1, sizeof(acl_write_t));
    for (int i = 0; i < count; i++) {
        bool is_below = strcmp(writes[i].path, root) != 0;

        if (!is_last && (writes[i].code == ZK_CODE_BAD_VERSION || writes[i].code == ZK_CODE_CONNECTION_LOSS))
            read_and_plan(update, writes[i].path, is_below);
        else if (writes[i].code != ZK_CODE_OK && (writes[i].code != ZK_CODE_NO_NODE || !is_below))
            update->exit_code = zk_cli_finish(shell, writes[i].code, writes[i].path);
    }
}

/* Could a client have the identity of ENTRY?  A server also stores a digest with a password in place of its hash. */
static bool is_possible_identity(const acl_update_t *update, zk_acl_t entry)
{
    int32_t hash_length = entry.id.id.length - zk_auth_user_name(&entry.id).length - 1;
    bool has_hash = hash_length >= HASH_CHARACTERS_MIN && hash_length % 4 == 0;
    zk_acl_vector_t fixed;

    if (zk_str_equal_c(entry.id.scheme, "digest") && !has_hash)
        return false;
    return zk_auth_fix_acl(&schemes, &fixed, &(zk_acl_vector_t){1, &entry}, update->caller, update->arena) ==
           ZK_CODE_OK;
}

/* An operator who revokes access must not believe that it is gone.  So name each entry of --remove that has matched
 * nothing, and reject one that is mistyped.  A message has no hash, because it may be a password. */
static void check_removals(acl_update_t *update)
{
    zk_shell_t *shell = update->shell;

    for (int32_t i = 0; i < update->remove.count; i++) {
        const zk_id_t *id = &update->remove.items[i].id;
        zk_str_t user = zk_auth_user_name(id);
        const char *name = apr_psprintf(shell->scratch, "%.*s:%.*s", (int)id->scheme.length, id->scheme.data,
                                        (int)user.length, user.data);

        if (update->has_found_removal[i])
            continue;
        if (is_possible_identity(update, update->remove.items[i]))
            zk_buffer_printf(&shell->err, "no ACL matches the entry of --remove for %s, so it revokes nothing\n", name);
        else
            update->exit_code = zk_cli_refuse(
                shell, apr_psprintf(shell->scratch,
                                    "the entry of --remove for %s can match nothing; copy it from getAcl, "
                                    "as in digest:USER:HASH:cdrwa",
                                    name));
    }
}

/* whoami omits the hashes of passwords, so they are computed from the session's credentials. */
static zk_identities_t *identify_caller(zk_shell_t *shell, bool asks_server)
{
    zk_identities_t *caller = zk_identities_for_address(zk_str("")), *before;
    zk_client_info_vector_t known = {0};
    zk_id_t id;

    if (asks_server && zk_client_whoami(shell->client, &known, shell->arena) != ZK_CODE_OK)
        known.count = 0; /* before ZooKeeper 3.7 */
    for (int32_t i = 0; i < known.count || zk_client_credential(shell->client, i - known.count, &id); i++) {
        if (i < known.count)
            id = (zk_id_t){known.items[i].auth_scheme, known.items[i].user};
        if (zk_str_equal_c(id.scheme, "digest") != (i >= known.count))
            continue;
        before = caller;
        caller = zk_identities_with(before, id.scheme,
                                    i < known.count ? id.id : zk_auth_digest_id(&schemes, id.id, shell->arena));
        zk_identities_release(before);
    }
    return caller;
}

/* Unlike upstream's setAcl, this tolerates no mistake in TEXT, which may be NULL. */
static bool take_entries(zk_shell_t *shell, zk_acl_vector_t *acl, const char *text)
{
    if (text != NULL && !zk_cli_parse_acl(acl, text, &shell->err, shell->arena))
        return false;
    for (int32_t i = 0; i < acl->count; i++)
        if (acl->items[i].perms == 0)
            return false;
    return true;
}

int zk_cli_update_acl(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    const zk_cli_walk_t walk = {.wants_acl = true, .depth_max = -1, .title = "setAcl"};
    const zk_id_t auth = {zk_str("auth"), zk_str("")};
    const char *path = arguments->words[0], *where = path;
    acl_update_t update = {.shell = shell, .like = zk_arguments_value(arguments, "like"),
                           .is_forced = zk_arguments_has(arguments, "force"),
                           .writes = apr_array_make(shell->scratch, 1, sizeof(acl_write_t))};
    int32_t code;

    if (!take_entries(shell, &update.add, zk_arguments_value(arguments, "add")) ||
        !take_entries(shell, &update.remove, zk_arguments_value(arguments, "remove")))
        return zk_cli_refuse(shell, "an entry is scheme:id:permissions, such as world:anyone:cdrwa; nothing was sent");
    if (arguments->count > 1 || zk_arguments_has(arguments, "v") || zk_arguments_has(arguments, "s") ||
        update.add.count + update.remove.count == 0 || (update.like != NULL && strchr(update.like, ':') == NULL))
        return zk_cli_refuse(shell, "setAcl [-R] [--add acl [--like scheme:id]] [--remove acl] [--force] path");
    for (int32_t i = 0; i < update.remove.count; i++)
        if (zk_str_equal(update.remove.items[i].id.scheme, auth.scheme))
            return zk_cli_refuse(shell, "no ACL stores the scheme auth; remove the entry that getAcl prints");
    if (!zk_cli_path_is_valid(shell, path, false))
        return ZK_CLI_FAILED;
    update.arena = zk_arena_create();
    update.has_found_removal = apr_pcalloc(shell->scratch, (size_t)update.remove.count * sizeof(bool));
    update.caller = identify_caller(shell, update.remove.count > 0 || permissions_of(&update.add, &auth) != 0);
    if (zk_auth_fix_acl(&schemes, &update.expanded, &update.add, update.caller, shell->arena) != ZK_CODE_OK)
        update.expanded = update.add; /* the server decides */
    code = zk_client_sync(shell->client, zk_str(path), shell->arena);
    if (code == ZK_CODE_OK && zk_arguments_has(arguments, "R"))
        code = zk_cli_walk(shell, path, &walk, plan, &update, &where);
    else if (code == ZK_CODE_OK)
        read_and_plan(&update, path, false);
    if (code == ZK_CODE_OK && update.exit_code == ZK_CLI_OK && update.like != NULL && !update.has_found_like)
        update.exit_code = zk_cli_complain(shell, "no ACL has the identity of --like");
    if (code == ZK_CODE_OK && update.exit_code == ZK_CLI_OK && !plat_interrupt_seen())
        check_removals(&update);
    if (zk_cli_finish(shell, code, where) != ZK_CLI_OK || update.exit_code != ZK_CLI_OK || shell->output.has_failed)
        update.exit_code = zk_cli_complain(shell, "no ACL was changed");
    else
        for (int round = 1; update.writes->nelts > 0; round++)
            write_round(&update, path, round == ROUNDS_MAX);
    zk_identities_release(update.caller);
    zk_arena_destroy(update.arena);
    return update.exit_code;
}
