/* instance.c -- finds the server for a verb: its configuration file, directories and process.
 *
 * A pid file may outlive its server, and after a restart of the machine the number in it may be
 * that of another process, even of another server of ours.  So a process counts as this instance's
 * only if
 *
 *   1. it exists, and
 *   2. it is a JVM (a Java server that was started by upstream's script on the same configuration), no server of
 *      ours has the data directory, and none has left that number there, or
 *   3. it is a zkserver or its program is unknown, as that of another user is, and it holds the lock of this
 *      instance's data directory, or was started with this pid file (dataDir may have been edited since).
 *
 * Facts: bin/zkServer.sh, bin/zkEnv.sh. */
#include "zkserver/instance.h"

#include <stdio.h>
#include <string.h>
#include <apr_file_info.h>
#include <apr_file_io.h>
#include <apr_network_io.h>
#include <apr_strings.h>
#include <apr_user.h>

#include "base/file.h"
#include "base/plat.h"
#include "base/plat_arguments.h"
#include "base/plat_windows.h"
#include "base/plat_in_use.h"
#include "base/properties.h"
#include "cli/output.h"
#include "config/config.h"
#include "store/datadir.h"
#include "store/owner.h"
#include "zkserver/control/pid_file.h"

#define PID_FILE_NAME "zookeeper_server.pid"

/* ---- directories ---- */

static bool has_directory(const char *path)
{
    return strpbrk(path, "/\\") != NULL;
}

/* NAME in DIR, with the separator that DIR uses. */
static const char *join(const char *dir, const char *name, apr_pool_t *pool)
{
    bool backslash = strchr(dir, '\\') != NULL && strchr(dir, '/') == NULL;

    return apr_pstrcat(pool, dir, backslash ? "\\" : "/", name, NULL);
}

/* The directory of PATH, without a separator at the end; empty if PATH has none. */
static const char *parent_of(const char *path, apr_pool_t *pool)
{
    const char *end = path + strlen(path);

    while (end > path && *end != '/' && *end != '\\')
        end--;
    return apr_pstrmemdup(pool, path, (apr_size_t)(end - path));
}

/* The directory of the programs. */
static const char *program_dir(apr_pool_t *pool)
{
    const char *dir = plat_environment("ZOOBINDIR", pool);
    const char *program;

    if (dir != NULL)
        return dir;
    program = plat_process_path(pool);
    return program != NULL ? parent_of(program, pool) : ".";
}

/* The configuration directory of a package, whose programs are below /usr; NULL for another installation. */
static const char *package_config_dir(apr_pool_t *pool)
{
    const char *home = join(program_dir(pool), "..", pool);
    char *dir = NULL;

    if (zk_file_exists(join(home, "conf", pool), pool) || zk_file_exists(join(home, "etc/zookeeper", pool), pool) ||
        apr_filepath_merge(&dir, NULL, join(home, "../etc/paddock/default", pool), 0, pool) != APR_SUCCESS)
        return NULL;
    return zk_file_exists(dir, pool) ? dir : NULL;
}

static const char *find_config_dir(const char *given, apr_pool_t *pool)
{
    const char *dir = given != NULL ? given : plat_environment("ZOOCFGDIR", pool);
    const char *home = join(program_dir(pool), "..", pool);

    if (dir == NULL)
        dir = package_config_dir(pool);
    if (dir != NULL)
        return dir;
    dir = join(home, "conf", pool);
    return zk_file_exists(dir, pool) ? dir : join(home, "etc/zookeeper", pool);
}

static const char *find_log_dir(apr_pool_t *pool)
{
    const char *dir = plat_environment("ZOO_LOG_DIR", pool);

    if (dir != NULL)
        return dir;
    if (package_config_dir(pool) != NULL)
        return "/var/log/paddock";
    return join(join(program_dir(pool), "..", pool), "logs", pool);
}

static const char *user_name(apr_pool_t *pool)
{
    const char *user = plat_environment("USER", pool);
    char *name = NULL;
    apr_uid_t uid;
    apr_gid_t gid;

    if (user != NULL && !has_directory(user))
        return user;
    if (apr_uid_current(&uid, &gid, pool) != APR_SUCCESS ||
        apr_uid_name_get(&name, uid, pool) != APR_SUCCESS || name == NULL || has_directory(name))
        return "";
    return name;
}

static const char *find_output_file(const char *log_dir, apr_pool_t *pool)
{
    const char *name = plat_environment("ZOO_LOG_FILE", pool);
    char host[APRMAXHOSTLEN + 1] = "";

    if (name == NULL) {
        if (apr_gethostname(host, APRMAXHOSTLEN, pool) != APR_SUCCESS)
            memcpy(host, "localhost", sizeof("localhost"));
        name = apr_psprintf(pool, "zookeeper-%s-server-%s.out", user_name(pool), host);
    }
    if (has_directory(name))
        return name;
    return join(log_dir, name, pool);
}

const char *zk_instance_audit_file(const char *name, const char *log_file, apr_pool_t *pool)
{
    const char *dir = plat_environment("ZOO_LOG_DIR", pool);

    if (strcmp(name, ZK_CONFIG_STDOUT) == 0)
        return name;
    if (!has_directory(name) && dir != NULL)
        name = join(dir, name, pool);
    else if (!has_directory(name) && log_file != NULL && has_directory(log_file))
        name = join(parent_of(log_file, pool), name, pool);
    return zk_file_absolute(NULL, name, pool);
}

const char *zk_instance_config_file(const char *config_dir, const char *config, apr_pool_t *pool)
{
    const char *name = config != NULL ? config : plat_environment("ZOOCFG", pool);

    if (name != NULL && config == NULL && config_dir != NULL && has_directory(name))
        name = NULL; /* a directory given later overrides it */
    if (name == NULL)
        name = "zoo.cfg";
    return has_directory(name) ? name : join(find_config_dir(config_dir, pool), name, pool);
}

/* ---- the file ---- */

const char *zk_instance_entry(const apr_array_header_t *entries, const char *key)
{
    const char *value = NULL;
    int i;

    for (i = 0; i < entries->nelts; i++) {
        const zk_property_t *entry = &APR_ARRAY_IDX(entries, i, zk_property_t);

        if (strcmp(entry->key, key) == 0)
            value = entry->value;
    }
    return value != NULL && *value != '\0' ? value : NULL;
}

const char *zk_instance_value(const zk_instance_t *instance, const char *key)
{
    return zk_config_text(instance->survey.config, key);
}

zk_instance_t *zk_instance_at(const char *file, apr_pool_t *pool)
{
    zk_instance_t *instance = apr_pcalloc(pool, sizeof(*instance));

    instance->pool = pool;
    instance->config_file = file;
    instance->log_dir = find_log_dir(pool);
    instance->output_file = find_output_file(instance->log_dir, pool);
    (void)zk_config_survey(&instance->survey, file, pool, &instance->unreadable);
    instance->data_dir = instance->survey.config->data_dir;
    instance->data_log_dir = instance->survey.config->data_log_dir;
    instance->pid_file = plat_environment("ZOOPIDFILE", pool);
    if (instance->pid_file == NULL)
        instance->pid_file = zk_instance_value(instance, "pidFile");
    if (instance->pid_file == NULL && instance->data_dir != NULL)
        instance->pid_file = join(instance->data_dir, PID_FILE_NAME, pool);
    return instance;
}

zk_instance_t *zk_instance_find(const char *config_dir, const char *config, apr_pool_t *pool)
{
    return zk_instance_at(zk_instance_config_file(config_dir, config, pool), pool);
}

const char *zk_instance_default_file(apr_pool_t *pool)
{
    const char *file = zk_instance_config_file(NULL, NULL, pool);
    const char *other;
    bool is_meant;

    if (plat_environment("ZOOCFG", pool) != NULL || zk_file_exists(file, pool))
        return file;
    other = zk_config_beside(file, &is_meant, pool);
    if (other != NULL && plat_environment("ZOOCFGDIR", pool) != NULL)
        return file;
    return is_meant ? file : NULL;
}

/* May a script that found no zoo.cfg start the server without configuration, whose state is in DIR?
 * The script's user expects the server of a configuration file, and this one would have other data.
 * So only if the server was used before, and no misnamed file explains the missing zoo.cfg. */
static bool script_may_go_without(const char *dir, apr_pool_t *pool)
{
    const char *named = plat_environment("ZOOCFG", pool);
    const char *folder = plat_environment("ZOOCFGDIR", pool);
    const char *usual = zk_instance_config_file(NULL, NULL, pool);
    bool is_meant;

    if (named != NULL && (folder == NULL || strcmp(named, join(folder, "zoo.cfg", pool)) != 0))
        return false;
    zk_config_beside(usual, &is_meant, pool);
    return dir != NULL && !zk_file_exists(usual, pool) && !is_meant &&
           zk_file_exists(apr_pstrcat(pool, dir, "/data/version-2", NULL), pool);
}

apr_status_t zk_instance_load_default(zk_config_t *config, apr_pool_t *pool, zk_note_t *note)
{
    const char *file = zk_instance_default_file(pool);
    const char *dir = plat_state_dir("paddock", pool);

    if (plat_environment("ZOO_SCRIPT", pool) != NULL) {
        file = zk_instance_config_file(NULL, NULL, pool);
        if (script_may_go_without(dir, pool)) {
            fprintf(stderr,
                    "%s is missing: starting on port 2181 with the data that a server without "
                    "configuration left in %s\n",
                    file, dir);
            file = NULL;
        }
    }
    if (file != NULL)
        return zk_config_load_file(config, file, note);
    if (dir == NULL)
        return zk_note(note, ZK_E_CONFIG,
                       "no configuration given, and this user has no home directory for the data: "
                       "name a configuration file, or a port and a data directory");
    zk_config_say_beside(config, zk_instance_config_file(NULL, NULL, pool));
    config->client_address = "127.0.0.1";
    config->client_ipv6_loopback = true;
    return zk_config_default(config, apr_pstrcat(pool, dir, "/data", NULL), note);
}

/* ---- the process ---- */

static bool is_named(const char *program, const char *name)
{
    const char *base = program + strlen(program);

    while (base > program && base[-1] != '/' && base[-1] != '\\')
        base--;
    return strlen(base) >= strlen(name) && memcmp(base, name, strlen(name)) == 0;
}

/* For a file system without locks: is the server that opened DIR last still running? */
static bool is_owner_running(const char *dir, apr_pool_t *scratch)
{
    int64_t pid = zk_owner_process(apr_pstrcat(scratch, dir, "/" ZK_STORE_VERSION_DIR, NULL), scratch);
    const char *program;

    if (pid <= 0 || pid == plat_process_id() || !plat_process_alive(pid))
        return false;
    program = plat_process_program(pid, scratch);
    return program == NULL || is_named(program, "zkserver");
}

bool zk_instance_holds_lock(const char *dir, apr_pool_t *scratch)
{
    const char *path =
        apr_pstrcat(scratch, dir, "/" ZK_STORE_VERSION_DIR "/" ZK_STORE_LOCK_NAME, NULL);
    apr_file_t *file;
    apr_status_t rv;

    rv = apr_file_open(&file, path, APR_FOPEN_READ, APR_FPROT_OS_DEFAULT, scratch);
    if (plat_status_is_in_use(rv)) /* no program can forbid reading while a server has the file open for that */
        return false;
    if (rv != APR_SUCCESS)
        return !APR_STATUS_IS_ENOENT(rv) && !APR_STATUS_IS_ENOTDIR(rv); /* exists, but we may not
                                                                         * open it */
    rv = apr_file_lock(file, APR_FLOCK_SHARED | APR_FLOCK_NONBLOCK);
    apr_file_close(file);
    return plat_status_is_lock_unsupported(rv) ? is_owner_running(dir, scratch) : rv != APR_SUCCESS;
}

/* The process that has locked the data directory last; 0: unknown. */
static int64_t last_owner(const zk_instance_t *instance)
{
    return zk_owner_process(
        apr_pstrcat(instance->pool, instance->data_dir, "/" ZK_STORE_VERSION_DIR, NULL),
        instance->pool);
}

int64_t zk_instance_owner(const zk_instance_t *instance)
{
    return instance->data_dir != NULL && zk_instance_holds_lock(instance->data_dir, instance->pool)
               ? last_owner(instance)
               : 0;
}

static bool has_pid_file(const zk_instance_t *instance, int64_t pid)
{
    const char *const *arguments = plat_process_arguments(pid, instance->pool);

    return arguments[0] != NULL && arguments[1] != NULL && strcmp(arguments[0], "--pidfile") == 0 &&
           strcmp(arguments[1], instance->pid_file) == 0;
}

static bool is_process_of(const zk_instance_t *instance, int64_t pid)
{
    const char *program;
    bool is_java;
    int64_t last;

    if (pid == 0 || !plat_process_alive(pid))
        return false;
    program = plat_process_program(pid, instance->pool);
    is_java = program != NULL && is_named(program, "java");
    if (program != NULL && !is_java && !is_named(program, "zkserver"))
        return false;
    if (instance->data_dir == NULL || has_pid_file(instance, pid))
        return true;
    last = last_owner(instance);
    if (is_java)
        return last != pid && !zk_instance_holds_lock(instance->data_dir, instance->pool);
    return (last == 0 || last == pid) && zk_instance_holds_lock(instance->data_dir, instance->pool);
}

int64_t zk_instance_process(const zk_instance_t *instance, int64_t *stale)
{
    int64_t pid =
        instance->pid_file != NULL ? zk_pid_file_read(instance->pid_file, instance->pool) : 0;
    bool running = is_process_of(instance, pid);

    if (stale != NULL)
        *stale = running ? 0 : pid;
    return running ? pid : 0;
}

bool zk_instance_may_be(const zk_instance_t *instance, int64_t pid)
{
    const char *program;

    if (pid == 0 || pid == plat_process_id() || !plat_process_alive(pid) || instance->data_dir == NULL ||
        strcmp(instance->pid_file, join(instance->data_dir, PID_FILE_NAME, instance->pool)) == 0)
        return false;
    program = plat_process_program(pid, instance->pool);
    return program != NULL && is_named(program, "zkserver");
}

const char *zk_instance_detached_dir(const zk_instance_t *instance, int64_t pid)
{
    const char *const dirs[] = {instance->data_dir, instance->data_log_dir};
    const char *program = plat_process_program(pid, instance->pool);

    for (size_t i = 0; i < 2 && program != NULL && is_named(program, "zkserver"); i++)
        if (dirs[i] != NULL && *dirs[i] != '\0' && !zk_instance_holds_lock(dirs[i], instance->pool) &&
            !zk_instance_holds_lock(plat_process_resolve(pid, dirs[i], instance->pool), instance->pool))
            return dirs[i];
    return NULL;
}

int64_t zk_instance_server(const zk_instance_t *instance)
{
    int64_t pid = zk_instance_owner(instance);

    return is_process_of(instance, pid) ? pid : 0;
}

int64_t zk_instance_running(const zk_instance_t *instance)
{
    int64_t pid = zk_instance_process(instance, NULL);

    return pid != 0 ? pid : zk_instance_owner(instance);
}

/* True if process PID is a server with the configuration file of CONFIG. */
static bool was_started_with(int64_t pid, const apr_finfo_t *config, apr_pool_t *pool)
{
    const char *program = plat_process_program(pid, pool);
    const char *const *first, *const *last;
    apr_finfo_t info;
    bool has_class;

    if (program == NULL || (!is_named(program, "zkserver") && !is_named(program, "java")))
        return false;
    first = last = plat_process_arguments(pid, pool);
    if (*first == NULL)
        return false;
    while (last[1] != NULL)
        last++;
    has_class = first != last && (strcmp(last[-1], ZK_MAIN_CLASS) == 0 || strcmp(last[-1], ZK_STANDALONE_CLASS) == 0);
    if (!has_class && is_named(program, "java"))
        return false;
    if (!has_class && first != last && strcmp(*first, "--pidfile") != 0 && strncmp(*first, "-D", 2) != 0 &&
        strcmp(*first, "start-foreground") != 0)
        return false; /* another subcommand */
    return apr_stat(&info, plat_process_resolve(pid, *last, pool), APR_FINFO_IDENT, pool) == APR_SUCCESS &&
           info.device == config->device && info.inode == config->inode;
}

int64_t zk_instance_search(const zk_instance_t *instance)
{
    apr_finfo_t config;

    if (apr_stat(&config, instance->config_file, APR_FINFO_IDENT, instance->pool) != APR_SUCCESS)
        return 0;
    for (const int64_t *pid = plat_process_list(instance->pool); *pid != 0; pid++)
        if (*pid != plat_process_id() && was_started_with(*pid, &config, instance->pool))
            return *pid;
    return plat_process_find_announced(instance->config_file);
}

int64_t zk_instance_rival(const zk_instance_t *instance, uint16_t port)
{
    const char *program;
    int64_t owner;

    if (instance->data_dir == NULL || zk_instance_holds_lock(instance->data_dir, instance->pool) ||
        zk_instance_running(instance) != 0 || zk_instance_search(instance) != 0)
        return 0;
    owner = plat_port_owner(port);
    program = owner > 0 ? plat_process_program(owner, instance->pool) : NULL;
    return program != NULL && is_named(program, "zkserver") ? owner : 0;
}
