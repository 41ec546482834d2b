/* unapplied.c -- refuses a configuration that asks for a protection in a way that has no effect.
 *
 * A Java server starts without the protection then, and most often without a word.  Three ways lead there:
 *
 *   - the name has an invisible or full-width character, as in text that is pasted from a web page;
 *   - a switch has a value that is not `true`, such as "true" with its quotes, or a name that is almost right;
 *   - the setting is in a file for the scripts, such as java.env, which was not run or has failed. */
#include "config/config_internal.h"

#include <string.h>
#include <apr_env.h>
#include <apr_file_info.h>
#include <apr_fnmatch.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/decode.h"
#include "base/pasted.h"
#include "config/java_options.h"

#define USERS_KEY "enforce.auth.digestUsers"

/* Keys that protect when they are true. */
static const char *const switches[] = {"sessionRequireClientSASLAuth",
                                       "enforce.auth.enabled",
                                       "sslQuorum",
                                       "quorum.auth.enableSasl",
                                       "quorum.auth.learnerRequireSasl",
                                       "quorum.auth.serverRequireSasl",
                                       "ssl.crl",
                                       "ssl.ocsp",
                                       "ssl.hostnameVerification",
                                       "ssl.clientHostnameVerification",
                                       "ssl.quorum.crl",
                                       "ssl.quorum.ocsp",
                                       "ssl.quorum.hostnameVerification",
                                       "ssl.quorum.clientHostnameVerification",
                                       "admin.forceHttps",
                                       "admin.needClientAuth",
                                       "metricsProvider.ssl.need.client.auth"};

/* Beginnings of other keys that protect. */
static const char *const families[] = {"ssl.", "authProvider.", "enforce.auth.",
                                       "java.security.auth.login.config",
                                       "4lw.commands.whitelist", "admin.enableServer",
                                       "admin.serverAddress"};

static bool begins_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

static const char *without_prefixes(const char *name)
{
    while (begins_with(name, ZK_CONFIG_PROPERTY_PREFIX) || begins_with(name, "-D"))
        name += *name == '-' ? 2 : strlen(ZK_CONFIG_PROPERTY_PREFIX);
    return name;
}

/* The switch that NAME is, or is meant to be; NULL if none. */
static const config_key_t *find_switch(const char *name, apr_pool_t *pool)
{
    name = without_prefixes(name);
    if (zk_config_key_find(name) == NULL)
        name = zk_config_name_like(name, pool);
    for (size_t i = 0; name != NULL && i < sizeof(switches) / sizeof(switches[0]); i++)
        if (strcmp(switches[i], name) == 0)
            return zk_config_key_find(name);
    return NULL;
}

/* ---- switches ---- */

/* True if NAME is USERS_KEY, or is meant to be. */
static bool is_users_key(const char *name, apr_pool_t *pool)
{
    const char *like = zk_config_name_like(without_prefixes(name), pool);

    return (like != NULL && strcmp(like, USERS_KEY) == 0) ||
           apr_fnmatch("*auth.digestUser*", name, APR_FNM_CASE_BLIND) == APR_SUCCESS ||
           apr_fnmatch("enforce.auth.*user*", without_prefixes(name), APR_FNM_CASE_BLIND) == APR_SUCCESS;
}

/* Check NAME=VALUE at PLACE.  RAW is the value as it is written. */
static apr_status_t check_switch(const zk_config_t *config, const char *name, const char *value, const char *raw,
                                 const config_place_t *place, zk_note_t *note)
{
    const config_key_t *key = find_switch(name, config->pool);
    char word[ZK_KEYWORD_BYTES];
    int32_t pasted;
    const char *in_force;

    if (config->digest_users_source == NULL && is_users_key(name, config->pool))
        return zk_config_refuse(place, note,
                                "this has no effect, and the server would accept any password: "
                                "set " USERS_KEY " in zoo.cfg to a file or to jaas, or remove it");
    if (key == NULL || *((const bool *)(const void *)((const char *)config + key->offset)) ||
        zk_java_value_declines(value, config->pool))
        return APR_SUCCESS;
    in_force = zk_config_text(config, key->key);
    if (in_force != NULL && zk_java_value_declines(in_force, config->pool))
        return APR_SUCCESS;
    pasted = zk_pasted_in_keyword(word, raw, strlen(raw));
    return zk_config_refuse(place, note,
                            "this has no effect%s%s, and the server would run without the protection: "
                            "write %s=true in zoo.cfg, without quotes or a comment after it, or "
                            "remove it",
                            pasted != ZK_PASTED_NONE ? " because of " : "",
                            pasted != ZK_PASTED_NONE ? zk_pasted_describe(pasted, config->pool) : "", key->key);
}

static apr_status_t check_switches(const zk_config_t *config, const char *name, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    for (int i = 0; i < config->entries->nelts && rv == APR_SUCCESS; i++) {
        const zk_property_t *entry = &APR_ARRAY_IDX(config->entries, i, zk_property_t);
        const config_place_t place = {.file = name, .line = entry->line, .key = entry->key};

        rv = check_switch(config, entry->key, entry->value, entry->raw_value, &place, note);
    }
    for (int i = 0; i < config->properties->nelts && rv == APR_SUCCESS; i++) {
        const zk_config_property_t *property =
            &APR_ARRAY_IDX(config->properties, i, zk_config_property_t);
        const config_place_t place = {.key = property->name};

        if (property->line == 0)
            rv = check_switch(config, property->name, property->value, property->value, &place, note);
    }
    return rv;
}

static bool is_of_a_family(const char *name)
{
    for (size_t i = 0; i < sizeof(families) / sizeof(families[0]); i++)
        if (begins_with(without_prefixes(name), families[i]))
            return true;
    return false;
}

/* ---- pasted text ---- */

static bool begins_with_protection(const char *text)
{
    for (size_t i = 0; i < sizeof(switches) / sizeof(switches[0]); i++)
        if (begins_with(without_prefixes(text), switches[i]))
            return true;
    return is_of_a_family(text);
}

/* Reject the SIZE bytes of TEXT if they name a protection only without the characters that no name has. */
static apr_status_t check_name(const char *text, size_t size, config_place_t place, apr_pool_t *pool, zk_note_t *note)
{
    char name[ZK_KEYWORD_BYTES];
    int32_t pasted = zk_pasted_in_keyword(name, text, size);

    if (pasted == ZK_PASTED_NONE || !begins_with_protection(name))
        return APR_SUCCESS;
    place.key = name;
    return zk_config_refuse(&place, note,
                            "the line contains %s, and the server would run without the protection: type the line "
                            "again in ASCII",
                            zk_pasted_describe(pasted, pool));
}

static apr_status_t check_names(const zk_config_t *config, const char *name, zk_note_t *note)
{
    const char *at = config->text.data, *end;
    size_t size = zk_str_size(config->text);
    apr_status_t rv = APR_SUCCESS;

    for (int i = 0; i < config->properties->nelts && rv == APR_SUCCESS; i++) {
        const zk_config_property_t *property = &APR_ARRAY_IDX(config->properties, i, zk_config_property_t);

        if (property->line == 0)
            rv = check_name(property->name, strlen(property->name), (config_place_t){0}, config->pool, note);
    }
    if (size == 0)
        return rv;
    zk_decode_text(&at, &size, config->pool);
    end = at + size;
    for (int line = 1; at < end && rv == APR_SUCCESS; line++) {
        const char *stop = at;

        while (stop < end && *stop != '\n' && *stop != '\r')
            stop++;
        rv = check_name(at, (size_t)(stop - at), (config_place_t){.file = name, .line = line}, config->pool, note);
        at = stop + (stop < end) + (end - stop > 1 && stop[0] == '\r' && stop[1] == '\n');
    }
    return rv;
}

/* ---- files for the scripts ---- */

static bool protects(const char *name, const char *value, apr_pool_t *pool)
{
    return find_switch(name, pool) != NULL ? !zk_java_value_declines(value, pool) : is_of_a_family(name);
}

/* The error that zkEnv.sh has passed in VARIABLE; NULL if there is none. */
static const char *script_error(const char *variable, apr_pool_t *pool)
{
    char *value = NULL;

    return apr_env_get(&value, variable, pool) == APR_SUCCESS && *value != '\0' ? value : NULL;
}

/* Reject the security setting KEY at PLACE in a script.  A failed line may have changed a later condition. */
static apr_status_t refuse_script_line(const config_place_t *place, const char *key, apr_pool_t *pool, zk_note_t *note)
{
    const char *failure = script_error("ZOO_ENV_FAILED", pool);

    if (failure != NULL)
        return zk_note(note, ZK_E_CONFIG,
                       "%s. Fix that error, which may be why the security setting %s in line %d of '%s' is not applied",
                       failure, key, place->line, place->file);
    return zk_config_refuse(place, note,
                            "no script has read this file, and the server would run without the protection: "
                            "set %s in zoo.cfg, or in java.env and start by zkServer.sh",
                            key);
}

/* Check the properties in LINE of a script, which is at PLACE and was not run. */
static apr_status_t check_script_line(zk_config_t *config, const char *line, config_place_t *place,
                                      bool may_refuse, zk_note_t *note)
{
    const char *failure = script_error("ZOO_ENV_FAILED", config->pool);
    const char *comment = strstr(line, " #");

    for (const char *at = strstr(line, "-D"); at != NULL && (comment == NULL || at < comment);
         at = strstr(at + 2, "-D")) {
        size_t size = strspn(at + 2, ZK_KEYWORD_LETTERS);
        const char *key;

        place->key = apr_pstrmemdup(config->pool, at + 2, size);
        key = without_prefixes(place->key);
        if (at[2 + size] != '=' || zk_config_text(config, key) != NULL ||
            (zk_config_key_find(key) == NULL && !begins_with(key, "authProvider.")))
            continue;
        if (may_refuse && protects(place->key, at + 3 + size, config->pool))
            return refuse_script_line(place, key, config->pool, note);
        zk_config_say(config, ZK_LOG_WARN, "-D%s in line %d of '%s' has no effect: %s", place->key, place->line,
                      place->file,
                      failure != NULL ? failure
                                      : "only zkServer.sh reads settings of the shell, from java.env and "
                                        "zookeeper-env.sh in the folder of --config");
    }
    return APR_SUCCESS;
}

static apr_status_t check_script(zk_config_t *config, const char *path, bool may_refuse,
                                 zk_note_t *note)
{
    config_place_t place = {.file = path};
    bool is_for_clients = false;
    apr_status_t rv = APR_SUCCESS;
    zk_note_t why = {""};
    apr_finfo_t info;
    char *text = NULL;
    size_t size = 0;

    if (apr_stat(&info, path, APR_FINFO_TYPE, config->pool) != APR_SUCCESS ||
        info.filetype != APR_REG)
        return APR_SUCCESS;
    if (zk_config_read_whole(path, &text, &size, config->pool, &why) != APR_SUCCESS) {
        zk_config_say(config, ZK_LOG_WARN, "%s; what it sets has no effect", why.text);
        return APR_SUCCESS;
    }
    text[size] = '\0';
    while (*text != '\0' && rv == APR_SUCCESS) {
        char *line = text + strspn(text, " \t");

        text += strcspn(text, "\r\n");
        text += text[0] == '\r' && text[1] == '\n';
        if (*text != '\0')
            *text++ = '\0';
        place.line++;
        if (*line != '-' && *line != '"') /* else it goes on with the variable of the line before */
            is_for_clients = strstr(line, "CLIENT_JVMFLAGS") != NULL;
        if (*line != '#' && !is_for_clients)
            rv = check_script_line(config, line, &place, may_refuse, note);
    }
    return rv;
}

/* Has zkEnv.sh read the file PATH, in a folder that is ZOO_ENV_READ? */
static bool was_read(const char *path, const char *folder, apr_pool_t *pool)
{
    const char *other = apr_pstrcat(pool, folder, "/", apr_filepath_name_get(path), NULL);
    apr_finfo_t one, two;

    return apr_stat(&one, path, APR_FINFO_IDENT, pool) == APR_SUCCESS &&
           apr_stat(&two, other, APR_FINFO_IDENT, pool) == APR_SUCCESS &&
           one.device == two.device && one.inode == two.inode;
}

/* ZooKeeper's scripts do not read the files of another folder than their own either, so after ours there is only a
 * warning. */
static apr_status_t check_scripts(zk_config_t *config, zk_note_t *note)
{
    static const char *const names[] = {"zookeeper-env.sh", "java.env", "environment"};
    const char *name = apr_filepath_name_get(config->file);
    const char *dir = apr_pstrmemdup(config->pool, config->file, (size_t)(name - config->file));
    char *folder = NULL, *script = NULL;
    bool has_read = apr_env_get(&folder, "ZOO_ENV_READ", config->pool) == APR_SUCCESS;
    bool by_script = has_read || apr_env_get(&script, "ZOO_SCRIPT", config->pool) == APR_SUCCESS;
    apr_status_t rv = APR_SUCCESS;

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]) && rv == APR_SUCCESS; i++) {
        const char *path = apr_pstrcat(config->pool, dir, names[i], NULL);

        /* No script of ours reads Debian's `environment`. */
        if (strcmp(names[i], "environment") == 0 || script_error("ZOO_ENV_FAILED", config->pool) != NULL)
            rv = check_script(config, path, true, note);
        else if (!has_read || !was_read(path, folder, config->pool))
            rv = check_script(config, path, !by_script, note);
    }
    return rv;
}

apr_status_t zk_config_check_applied(zk_config_t *config, const char *name, zk_note_t *note)
{
    const char *broken = script_error("ZOO_ENV_BROKEN", config->pool);
    apr_status_t rv;

    if (broken != NULL)
        return zk_note(note, ZK_E_CONFIG, "%s. Fix this file, because it may contain security settings", broken);
    if (config->bad_options != NULL)
        return zk_note(note, ZK_E_CONFIG, "%s", config->bad_options);
    rv = check_names(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_switches(config, name, note);
    return rv == APR_SUCCESS && config->file != NULL ? check_scripts(config, note) : rv;
}
