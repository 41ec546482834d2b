/* unit_install.c -- `install` on a system with systemd: makes a unit for a server.
 *
 *   choose its user -> make its folders -> test the configuration as that user -> write and enable the unit
 *
 * Users and rights are left to the system's programs, which know the users of LDAP too.
 *
 * Invariants
 *   1. No unit is installed whose user cannot run the program, read the configuration and write the data.
 *   2. A folder changes its owner only if it is root's and holds nothing but a server's files.
 *   3. The folder of the configuration never does: root runs the scripts in it. */
#include "zkserver/service/service_internal.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "base/plat_unit.h"
#include "config/java_options.h"
#include "store/datadir.h"
#include "zkserver/files.h"
#include "zkserver/service/places.h"
#include "zkserver/service/unit_text.h"

#define OWN_USER "paddock"
#define OWN_USER_LINE "u " OWN_USER " - \"Paddock coordination service\" /var/lib/paddock" /* unix/paddock.sysusers */

static bool fail(zk_note_t *note, const char *what, const char *name, const zk_note_t *said)
{
    zk_note(note, APR_SUCCESS, "%s '%s': %s", what, name, said->text);
    return false;
}

/* ---- what the unit runs ---- */

/* Where zkServer.sh has called this program, the unit runs that script, which reads zookeeper-env.sh and java.env.
 * Its path keeps the links that the user has named, so that an upgrade can point them to another version. */
static void find_programs(zk_unit_t *unit, apr_pool_t *pool)
{
    const char *bin = plat_environment("ZOOBINDIR", pool);
    const char *env_dir = plat_environment("ZOO_ENV_READ", pool);
    const char *log_dir = plat_environment("ZOO_LOG_DIR", pool);

    unit->program = plat_process_path(pool);
    if (bin != NULL && env_dir != NULL && zk_file_exists(apr_pstrcat(pool, bin, "/zkServer.sh", NULL), pool)) {
        const char *beside = zk_verb_absolute(apr_pstrcat(pool, bin, "/zkserver", NULL), pool);

        unit->script = zk_verb_absolute(apr_pstrcat(pool, bin, "/zkServer.sh", NULL), pool);
        unit->env_dir = zk_verb_absolute(env_dir, pool);
        if (zk_file_exists(beside, pool))
            unit->program = beside;
    }
    unit->log_dir = log_dir != NULL ? zk_verb_absolute(log_dir, pool) : NULL;
    unit->home = zk_verb_absolute(apr_pstrcat(pool, unit->program, "/../..", NULL), pool);
}

static void list_places(zk_unit_t *unit, const zk_config_t *config, const apr_array_header_t *places, apr_pool_t *pool)
{
    const char *conf = zk_verb_directory_of(unit->config_file, pool);
    const char *archive = zk_config_text(config, "archive.dir");

    unit->needed = apr_array_make(pool, 4, sizeof(const char *));
    unit->optional = apr_array_make(pool, 2, sizeof(const char *));
    unit->read = apr_array_make(pool, 4, sizeof(const char *));
    for (int i = 0; i < places->nelts; i++) {
        const zk_place_t *place = &APR_ARRAY_IDX(places, i, zk_place_t);

        if (place->is_file)
            APR_ARRAY_PUSH(unit->read, const char *) = place->path;
        else if (place->is_needed && (place->is_data || strcmp(place->path, conf) != 0))
            APR_ARRAY_PUSH(unit->needed, const char *) = place->path;
    }
    APR_ARRAY_PUSH(unit->optional, const char *) = conf;
    if (archive != NULL) { /* systemd can look at the folder above a mount that is missing or hangs */
        const char *path = zk_verb_absolute(archive, pool);
        const char *above = zk_places_parent(path, pool);

        APR_ARRAY_PUSH(unit->optional, const char *) = above != NULL && strcmp(above, "/") != 0 ? above : path;
    }
}

/* ---- its user ---- */

static bool is_owned_by_root(const char *path)
{
    zk_note_t said = {""};

    return PLAT_UNIT_RUN(&said, "stat", "-c", "%u", path) == APR_SUCCESS && strcmp(said.text, "0") == 0;
}

/* The user of -user; else the owner of the data, unless that is root; else our own. */
static const char *choose_user(const char *wanted, const zk_config_t *config, apr_pool_t *pool)
{
    zk_note_t said = {""};

    if (wanted != NULL)
        return wanted;
    if (PLAT_UNIT_RUN(&said, "stat", "-L", "-c", "%U", config->data_dir_absolute) != APR_SUCCESS ||
        strcmp(said.text, "root") == 0 || strcmp(said.text, "UNKNOWN") == 0)
        return OWN_USER;
    return apr_pstrdup(pool, said.text);
}

static bool provide_user(const char *user, zk_note_t *note)
{
    zk_note_t said = {""};

    if (PLAT_UNIT_RUN(&said, "id", "--", user) == APR_SUCCESS)
        return true;
    return (strcmp(user, OWN_USER) == 0 &&
            PLAT_UNIT_RUN(&said, "systemd-sysusers", "--inline", OWN_USER_LINE) == APR_SUCCESS) ||
           fail(note, "cannot use the user", user, &said);
}

/* The unit leaves root no capability, so for root only its own files count. */
static bool may_write(const char *user, const char *path)
{
    zk_note_t said = {""};

    if (strcmp(user, "root") == 0)
        return is_owned_by_root(path);
    return PLAT_UNIT_RUN(&said, "runuser", "-u", user, "--", "test", "-w", path) == APR_SUCCESS;
}

/* Can USER write FOLDER, and the data in it? */
static bool may_use(const char *user, const char *folder, apr_pool_t *pool)
{
    const char *store = apr_pstrcat(pool, folder, "/" ZK_STORE_VERSION_DIR, NULL);

    return may_write(user, folder) && (!zk_file_exists(store, pool) || may_write(user, store));
}

static bool is_ours_to_give(const zk_unit_t *unit, const char *folder, const apr_array_header_t *places)
{
    if (strncmp(unit->config_file, folder, strlen(folder)) == 0 && unit->config_file[strlen(folder)] == '/')
        return false;
    for (int i = 0; i < places->nelts; i++)
        if (strcmp(APR_ARRAY_IDX(places, i, zk_place_t).path, folder) == 0)
            return APR_ARRAY_IDX(places, i, zk_place_t).is_own && is_owned_by_root(folder);
    return false;
}

static bool provide_folder(zk_verbs_t *verbs, const zk_unit_t *unit, const char *folder,
                           const apr_array_header_t *places, zk_note_t *note)
{
    const char *owner = apr_pstrcat(verbs->pool, unit->user, ":", NULL);
    bool is_new = !zk_file_exists(folder, verbs->pool);
    zk_note_t said = {""};

    if (is_new && PLAT_UNIT_RUN(&said, "install", "-d", "-m", "0750", folder) != APR_SUCCESS)
        return fail(note, "cannot create", folder, &said);
    if (is_new || (!may_use(unit->user, folder, verbs->pool) && is_ours_to_give(unit, folder, places))) {
        if (PLAT_UNIT_RUN(&said, "chown", "-R", "-h", "--", owner, folder) != APR_SUCCESS)
            return fail(note, "cannot change the owner of", folder, &said);
        fprintf(verbs->out, "%s is given to the user %s\n", folder, unit->user);
    }
    if (may_use(unit->user, folder, verbs->pool))
        return true;
    zk_note(note, APR_SUCCESS, "the user %s cannot write '%s' or the data in it: change their owner, or name another "
            "user with -user", unit->user, folder);
    return false;
}

static bool may_read(const char *user, const char *path)
{
    zk_note_t said = {""};

    return PLAT_UNIT_RUN(&said, "runuser", "-u", user, "--", "test", "-r", path) == APR_SUCCESS;
}

/* `join --no-start` closes zoo.cfg to other accounts before the service has a user. */
static bool provide_config(zk_verbs_t *verbs, const zk_unit_t *unit, const zk_config_t *config, zk_note_t *note)
{
    const char *text = apr_pstrmemdup(verbs->pool, config->text.data, zk_str_size(config->text));
    bool is_joined = text != NULL && strstr(text, ZK_CONFIG_JOIN_MARK) != NULL;
    zk_note_t said = {""};

    if (!is_joined || !is_owned_by_root(unit->config_file) || may_read(unit->user, unit->config_file))
        return true;
    if (PLAT_UNIT_RUN(&said, "chown", "-h", "--", unit->user, unit->config_file) != APR_SUCCESS)
        return fail(note, "cannot change the owner of", unit->config_file, &said);
    fprintf(verbs->out, "%s is given to the user %s\n", unit->config_file, unit->user);
    return true;
}

static bool check_as_user(const zk_unit_t *unit, apr_pool_t *pool, zk_note_t *note)
{
    const char *const first[] = {"runuser", "-u", unit->user, "--", unit->program, "--check", unit->config_file};
    apr_array_header_t *argv = apr_array_make(pool, 16, sizeof(const char *));
    zk_note_t said = {""};

    for (size_t i = 0; i < sizeof(first) / sizeof(first[0]); i++)
        APR_ARRAY_PUSH(argv, const char *) = first[i];
    apr_array_cat(argv, unit->defines);
    APR_ARRAY_PUSH(argv, const char *) = NULL;
    if (plat_unit_run((const char *const *)(void *)argv->elts, &said) != APR_SUCCESS)
        return fail(note, "the server would not start as the user", unit->user, &said);
    return true;
}

/* zkEnv.sh skips a file that it cannot see, and that may be the one that requires logins. */
static bool check_env_files(const zk_unit_t *unit, apr_pool_t *pool, zk_note_t *note)
{
    static const char *const names[] = {"/zookeeper-env.sh", "/java.env"};

    for (size_t i = 0; unit->script != NULL && i < sizeof(names) / sizeof(names[0]); i++) {
        const char *path = apr_pstrcat(pool, unit->env_dir, names[i], NULL);

        if (zk_file_exists(path, pool) && !may_read(unit->user, path)) {
            zk_note(note, APR_SUCCESS, "the user %s cannot read '%s'", unit->user, path);
            return false;
        }
    }
    return true;
}

/* ---- install ---- */

static void warn(zk_verbs_t *verbs, const zk_unit_t *unit, const zk_config_t *config)
{
    const char *conf = zk_verb_directory_of(unit->config_file, verbs->pool);

    for (int i = 0; i < unit->defines->nelts; i++) {
        zk_java_option_t option;

        if (zk_java_option_parse(&option, APR_ARRAY_IDX(unit->defines, i, const char *), verbs->pool) &&
            !zk_config_may_show(option.name))
            fprintf(verbs->err, "Warning: every user can read -D%s in the unit; put a secret into zoo.cfg.\n",
                    option.name);
    }
    if (config->reconfig_enabled && !may_write(unit->user, conf))
        fprintf(verbs->err, "Warning: a change of the list of servers writes to %s, which the user %s cannot.\n", conf,
                unit->user);
}

static bool prepare(zk_verbs_t *verbs, const zk_unit_t *unit, const zk_config_t *config,
                    const apr_array_header_t *places, zk_note_t *note)
{
    if (zk_instance_holds_lock(config->data_dir_absolute, verbs->pool)) {
        zk_note(note, APR_SUCCESS, "a server uses '%s': stop it first", config->data_dir_absolute);
        return false;
    }
    if (zk_verb_check_data(config, verbs->pool, note) != APR_SUCCESS || !provide_user(unit->user, note))
        return false;
    for (int i = 0; i < unit->needed->nelts; i++)
        if (!provide_folder(verbs, unit, APR_ARRAY_IDX(unit->needed, i, const char *), places, note))
            return false;
    return provide_config(verbs, unit, config, note) && check_as_user(unit, verbs->pool, note) &&
           check_env_files(unit, verbs->pool, note);
}

void zk_unit_begin(zk_unit_t *unit, const plat_service_t *service, const plat_service_parameters_t *parameters,
                   const apr_array_header_t *defines, apr_pool_t *pool)
{
    *unit = (zk_unit_t){.name = service->name, .title = service->title, .user = service->account,
                        .recovery = service->recovery, .config_file = parameters->config_file, .defines = defines};
    find_programs(unit, pool);
}

int zk_unit_install(zk_verbs_t *verbs, zk_unit_t *unit, const zk_config_t *config, bool is_enabled)
{
    const apr_array_header_t *places = zk_places_of_server(config, NULL, verbs->pool);
    zk_note_t note = {""};
    const char *text;

    unit->user = choose_user(unit->user, config, verbs->pool);
    list_places(unit, config, places, verbs->pool);
    text = zk_unit_text(unit, verbs->pool, &note);
    if (text == NULL || !prepare(verbs, unit, config, places, &note) ||
        plat_unit_install(unit->name, text, is_enabled, verbs->pool, &note) != APR_SUCCESS)
        return zk_service_refused(verbs, APR_EGENERAL, &note);
    fprintf(verbs->out, "It runs as the user %s, with its data in %s\n", unit->user, config->data_dir_absolute);
    fflush(verbs->out);
    warn(verbs, unit, config);
    return ZK_VERB_OK;
}
