/* places.c -- lists the files and folders of an installation and of a server, with the rights that each is to have.
 *
 * A configuration may name a folder that other programs use too: `dataDir=E:/`, a zoo.cfg on the desktop, a folder for
 * all logs.  Closing it would lock them out.  So a folder is the server's own only if it lies in the installation, or
 * has nothing but files of a server; in any other, only the server's files are closed. */
#include "zkserver/places.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_file_info.h>
#include <apr_fnmatch.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "base/value.h"
#include "store/datadir.h"
#include "tls/inspect.h"
#include "zkserver/files.h"
#include "zkserver/instance.h"

/* ---- paths ---- */

static bool is_separator(char c)
{
    return c == '/' || c == '\\';
}

/* PATH from the root, without `..` and without a separator at its end, unless it is a root. */
static const char *tidy(const char *path, apr_pool_t *pool)
{
    char *whole = NULL;
    const char *root, *rest;
    size_t length;

    if (apr_filepath_merge(&whole, NULL, path, APR_FILEPATH_NATIVE, pool) != APR_SUCCESS)
        return path;
    rest = whole;
    length = strlen(whole);
    if (apr_filepath_root(&root, &rest, 0, pool) == APR_SUCCESS && *rest != '\0' && is_separator(whole[length - 1]))
        whole[length - 1] = '\0';
    return whole;
}

static const char *below(const char *folder, const char *name, apr_pool_t *pool)
{
    return tidy(apr_pstrcat(pool, folder, is_separator(folder[strlen(folder) - 1]) ? "" : "/", name, NULL), pool);
}

const char *zk_places_parent(const char *path, apr_pool_t *pool)
{
    const char *parent = below(path, "..", pool);

    return strlen(parent) < strlen(path) ? parent : NULL;
}

/* Is PATH in FOLDER, or that itself? */
static bool lies_in(const char *path, const char *folder)
{
    size_t length = strlen(folder);

    return apr_cstr_casecmpn(path, folder, length) == 0 && (path[length] == '\0' || is_separator(path[length]));
}

/* The same without a link on the way, which could lead anywhere. */
static bool really_lies_in(const char *path, const char *folder, apr_pool_t *pool)
{
    apr_finfo_t info;

    if (!lies_in(path, folder))
        return false;
    for (; path != NULL && strlen(path) > strlen(folder); path = zk_places_parent(path, pool))
        if (apr_stat(&info, path, APR_FINFO_TYPE | APR_FINFO_LINK, pool) == APR_SUCCESS && info.filetype == APR_LNK)
            return false;
    return true;
}

/* ---- whose a folder is ---- */

static bool matches(const char *pattern, const char *name)
{
    return apr_fnmatch(pattern, name, APR_FNM_CASE_BLIND) == APR_SUCCESS;
}

typedef bool name_test_fn_t(const char *folder, const char *name, apr_pool_t *scratch);

/* Is TEST true of something in FOLDER? */
static bool has_any(const char *folder, name_test_fn_t *test, apr_pool_t *scratch)
{
    bool is_found = false;
    apr_finfo_t info;
    apr_pool_t *pass;
    apr_dir_t *dir;

    if (apr_dir_open(&dir, folder, scratch) != APR_SUCCESS)
        return false;
    apr_pool_create(&pass, scratch);
    while (!is_found && apr_dir_read(&info, APR_FINFO_NAME, dir) == APR_SUCCESS) {
        is_found = strcmp(info.name, ".") != 0 && strcmp(info.name, "..") != 0 && test(folder, info.name, pass);
        apr_pool_clear(pass);
    }
    apr_dir_close(dir);
    apr_pool_destroy(pass);
    return is_found;
}

static bool is_anything(const char *folder, const char *name, apr_pool_t *scratch)
{
    (void)folder;
    (void)name;
    (void)scratch;
    return true;
}

static bool is_other_program(const char *folder, const char *name, apr_pool_t *scratch)
{
    (void)folder;
    (void)scratch;
    return matches("*.exe", name) && !matches("zk*", name) && !matches("uninstall.exe", name);
}

static bool has_other_program(const char *folder, const char *name, apr_pool_t *scratch)
{
    return is_other_program(folder, name, scratch) || has_any(below(folder, name, scratch), is_other_program, scratch);
}

/* Folders such as `data` and `logs` are the server's if what is in them is. */
static bool is_stranger(const char *folder, const char *name, apr_pool_t *scratch)
{
    static const char *const ours[] = {ZK_STORE_VERSION_DIR "*", "before-restore-*", "myid", "initialize", "joining",
                                       "zoo*", "*jaas*"};

    for (size_t i = 0; i < sizeof(ours) / sizeof(ours[0]); i++)
        if (matches(ours[i], name))
            return false;
    return !(matches("data*", name) || matches("log*", name)) ||
           !zk_verb_is_directory(below(folder, name, scratch), scratch) ||
           has_any(below(folder, name, scratch), is_stranger, scratch);
}

static bool is_own_home(const char *home, apr_pool_t *pool)
{
    if (zk_places_parent(home, pool) == NULL)
        return false;
    if (!zk_verb_is_directory(below(home, "conf", pool), pool))
        return !has_any(home, is_anything, pool);
    return !has_any(home, has_other_program, pool);
}

/* ---- the list ---- */

typedef struct list {
    apr_array_header_t *places;
    const char *home; /* NULL: unknown, or shared with other programs */
    const char *bin;  /* NULL: unknown */
    const zk_config_t *config;
    apr_pool_t *pool;
} list_t;

static zk_place_t *add(list_t *list, const char *path, plat_rights_kind_t kind, plat_access_t access, bool is_own)
{
    zk_place_t place = {
        .path = tidy(path, list->pool), .kind = kind, .access = access, .is_own = is_own, .is_deep = is_own};

    for (int i = 0; i < list->places->nelts; i++) {
        const zk_place_t *earlier = &APR_ARRAY_IDX(list->places, i, zk_place_t);

        place.is_covered |= earlier->is_own && earlier->kind == kind &&
                            really_lies_in(place.path, earlier->path, list->pool);
    }
    return memcpy(apr_array_push(list->places), &place, sizeof(place));
}

static zk_place_t *add_file(list_t *list, const char *path, plat_access_t access, bool is_secret)
{
    zk_place_t *place = add(list, path, PLAT_RIGHTS_PRIVATE, access, is_secret);

    place->is_file = true;
    return place;
}

/* A folder that the server writes to. */
static zk_place_t *add_folder(list_t *list, const char *given)
{
    const char *path = tidy(given, list->pool);
    const char *of_services = plat_rights_service_folder(list->pool);
    bool is_own = zk_places_parent(path, list->pool) != NULL && (list->bin == NULL || !lies_in(list->bin, path)) &&
                  ((list->home != NULL && really_lies_in(path, list->home, list->pool)) ||
                   !has_any(path, is_stranger, list->pool));
    zk_place_t *place;

    if (of_services != NULL && lies_in(path, of_services)) /* any user may have created it */
        add(list, of_services, PLAT_RIGHTS_PROGRAMS, PLAT_ACCESS_NONE, true);
    place = add(list, path, PLAT_RIGHTS_PRIVATE, PLAT_ACCESS_MODIFY, is_own);
    place->is_needed = true;
    return place;
}

static void add_home(list_t *list, const char *home)
{
    static const char *const closed[] = {"conf", "logs"};
    bool is_own = is_own_home(home, list->pool);

    list->home = is_own ? home : NULL;
    if (zk_places_parent(home, list->pool) != NULL)
        add(list, home, PLAT_RIGHTS_PROGRAMS, PLAT_ACCESS_ENTER, is_own)->is_deep = false;
    add(list, list->bin, PLAT_RIGHTS_PROGRAMS, PLAT_ACCESS_READ,
        zk_value_same_word(apr_filepath_name_get(list->bin), "bin") && really_lies_in(list->bin, home, list->pool) &&
            !has_any(list->bin, is_other_program, list->pool));
    for (size_t i = 0; is_own && i < sizeof(closed) / sizeof(closed[0]); i++) {
        const char *path = below(home, closed[i], list->pool);

        if (really_lies_in(path, home, list->pool))
            add(list, path, PLAT_RIGHTS_PRIVATE, PLAT_ACCESS_NONE, true);
    }
}

static void add_data(list_t *list, const char *dir)
{
    if (dir == NULL)
        return;
    add_folder(list, dir)->is_data = true;
    add(list, below(dir, ZK_STORE_VERSION_DIR, list->pool), PLAT_RIGHTS_PRIVATE, PLAT_ACCESS_MODIFY, true);
}

static const char *folder_of(const char *file, apr_pool_t *pool)
{
    return below(tidy(file, pool), "..", pool);
}

/* The server writes its lists of servers beside FILE; a whole drive is not handed to it for that. */
static void add_configuration(list_t *list, const char *file)
{
    const char *folder = folder_of(file, list->pool);

    if (zk_places_parent(folder, list->pool) != NULL)
        add_folder(list, folder);
    add_file(list, file, PLAT_ACCESS_MODIFY, true);
}

/* Is LOCATION, the value of KEY, a certificate in a store of Windows? */
static bool is_in_system_store(const list_t *list, const char *key, const char *location)
{
    const char *type_key;

    if (!matches("*Store.location", key))
        return false;
    type_key = apr_psprintf(list->pool, "%.*s.type", (int)(strrchr(key, '.') - key), key);
    return zk_tls_is_system_store(&(zk_tls_store_t){.path = location, .type = zk_config_text(list->config, type_key)});
}

/* Add the file that the key of VALUE names, if the server reads one by it. */
static void add_named_file(void *baton, const zk_config_value_t *value)
{
    static const struct {
        const char *keys;
        bool is_secret;
    } files[] = {{"*.keyStore.location", true}, {"*.passwordPath", true}, {"dynamicConfigFile", true},
                 {"java.security.auth.login.config", true}, {"*.trustStore.location", false},
                 {"java.security.krb5.conf", false}, {"oraclePath", false}};
    list_t *list = baton;
    const char *path = zk_config_text(list->config, value->key);

    if (path != NULL && list->config->jaas != NULL && matches("*.login.config", value->key))
        path = zk_jaas_path(list->config->jaas);
    if (path == NULL)
        return;
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        if (!matches(files[i].keys, value->key) || is_in_system_store(list, value->key, path))
            continue;
        path = tidy(zk_value_trim(path, list->pool), list->pool);
        if (!zk_verb_is_directory(path, list->pool)) /* that is a mistake, and may be anybody's folder */
            add_file(list, path, PLAT_ACCESS_READ, files[i].is_secret);
    }
}

static void add_logs(list_t *list, const char *log_file)
{
    const char *audits = zk_config_text(list->config, "audit.enable");
    const char *audit = zk_config_text(list->config, "audit.file");

    if (log_file != NULL) {
        bool is_shared = !add_folder(list, folder_of(log_file, list->pool))->is_own;

        add_file(list, log_file, PLAT_ACCESS_MODIFY, true)->is_needed = is_shared;
    }
    if (audits == NULL || !zk_value_same_word(zk_value_trim(audits, list->pool), "true"))
        return;
    audit = zk_instance_audit_file(audit != NULL ? zk_value_trim(audit, list->pool) : list->config->audit_file,
                                   log_file, list->pool);
    add_folder(list, folder_of(audit, list->pool));
    add_file(list, audit, PLAT_ACCESS_MODIFY, true);
}

static list_t begin_list(apr_pool_t *pool)
{
    return (list_t){.places = apr_array_make(pool, 16, sizeof(zk_place_t)), .pool = pool};
}

const char *zk_places_home(apr_pool_t *pool)
{
    const char *home = plat_config_root(pool);

    return home != NULL ? tidy(home, pool) : NULL;
}

apr_array_header_t *zk_places_of_home(const char *home, apr_pool_t *pool)
{
    list_t list = begin_list(pool);

    if (home != NULL) {
        list.bin = below(home, "bin", pool);
        add_home(&list, tidy(home, pool));
    }
    return list.places;
}

apr_array_header_t *zk_places_of_server(const zk_config_t *config, const char *log_file, apr_pool_t *pool)
{
    const char *home = zk_places_home(pool);
    const char *archive = zk_config_text(config, "archive.dir");
    const char *pid_file = zk_config_text(config, "pidFile");
    list_t list = begin_list(pool);

    list.config = config;
    if (home != NULL) {
        list.bin = folder_of(plat_process_path(pool), pool);
        add_home(&list, home);
    }
    if (config->file != NULL)
        add_configuration(&list, config->file);
    add_data(&list, config->data_dir_absolute);
    add_data(&list, config->data_log_dir_absolute);
    add_logs(&list, log_file);
    if (pid_file != NULL)
        add_folder(&list, folder_of(pid_file, pool));
    /* Servers share an archive, and each closes its folder in it; one that is missing may be a disk that is. */
    if (archive != NULL)
        add(&list, archive, PLAT_RIGHTS_PRIVATE, PLAT_ACCESS_MODIFY, !has_any(archive, is_anything, pool) &&
            zk_places_parent(tidy(archive, pool), pool) != NULL)->is_deep = true;
    zk_config_visit_values(config, add_named_file, &list, pool);
    return list.places;
}
