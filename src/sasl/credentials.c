/* credentials.c -- takes mechanism, users, passwords and Kerberos keys out of a section of a JAAS file. */
#include "sasl/credentials.h"

#include <string.h>
#include <apr_hash.h>
#include <apr_strings.h>
#include <apr_tables.h>

#include "base/pasted.h"
#include "base/utf8.h"
#include "base/value.h"
#include "sasl/kerberos.h"

#define DIGEST_MODULE "org.apache.zookeeper.server.auth.DigestLoginModule"
#define KERBEROS_MODULE "com.sun.security.auth.module.Krb5LoginModule"
#define IBM_KERBEROS_MODULE "com.ibm.security.auth.module.Krb5LoginModule"
#define USER_PREFIX "user_"

typedef struct user_table {
    apr_array_header_t *list; /* of zk_sasl_user_t */
    apr_hash_t *places;       /* name -> index + 1 */
} user_table_t;

static const char *text_option(const zk_jaas_section_t *section, const char *name)
{
    return zk_secret_reveal(zk_jaas_option(section, name));
}

static bool is_true(const zk_jaas_section_t *section, const char *name)
{
    const char *value = text_option(section, name);

    return value != NULL && zk_value_same_word(value, "true");
}

/* The path of a key table or ticket cache, which may begin with its type. */
static const char *file_option(const zk_jaas_section_t *section, const char *name)
{
    const char *value = text_option(section, name);

    if (value != NULL && strncmp(value, "file:///", 8) == 0)
        return value + 7;
    return value != NULL && (strncmp(value, "FILE:", 5) == 0 || strncmp(value, "file:", 5) == 0)
               ? value + 5
               : value;
}

static void warn(apr_array_header_t *warnings, const zk_jaas_section_t *section,
                 const zk_jaas_module_t *module, const char *sentence, apr_pool_t *pool)
{
    const char *prefix = "; ";

    if (warnings->nelts == 0)
        prefix = apr_psprintf(pool, "'%s', line %d, section '%s': ", section->file, module->line, section->name);
    APR_ARRAY_PUSH(warnings, const char *) = prefix;
    APR_ARRAY_PUSH(warnings, const char *) = sentence;
}

/* ---- pasted text ---- */

static apr_status_t reject_pasted(const zk_jaas_section_t *section, int line, const char *what, int32_t pasted,
                                  apr_pool_t *pool, zk_note_t *note)
{
    return zk_note(note, ZK_E_CONFIG, "'%s', line %d, section '%s': %s contains %s: type it again in ASCII",
                   section->file, line, section->name, what, zk_pasted_describe(pasted, pool));
}

/* Does NAME begin like one of the options that are read here? */
static bool is_read(const char *name)
{
    static const char *const starts[] = {"use", "password", "principal", "keyTab", "ticketCache", "mechanism"};

    for (size_t i = 0; i < sizeof(starts) / sizeof(starts[0]); i++)
        if (strncmp(name, starts[i], strlen(starts[i])) == 0)
            return true;
    return false;
}

/* The typographic quote with which VALUE begins, if it also ends with one; else ZK_PASTED_NONE. */
static int32_t find_enclosing_quote(const char *value)
{
    size_t size = strlen(value), last = size > 0 ? zk_utf8_boundary(value, size - 1) : 0;
    int32_t first = zk_pasted_in_word(value, last);
    const zk_pasted_t *opening = zk_pasted_lookup(first);
    const zk_pasted_t *closing = zk_pasted_lookup(zk_pasted_in_word(value + last, size - last));

    return opening != NULL && opening->kind == ZK_PASTED_QUOTE && closing != NULL ? first : ZK_PASTED_NONE;
}

/* Java takes a pasted character for a letter, so it would ignore the option, or read another user or password. */
static apr_status_t check_option(const zk_jaas_section_t *section, const zk_jaas_option_t *option, apr_pool_t *pool,
                                 zk_note_t *note)
{
    const size_t prefix = strlen(USER_PREFIX), size = strlen(option->name);
    char keyword[ZK_KEYWORD_BYTES];
    int32_t pasted = zk_pasted_in_keyword(keyword, option->name, size);

    if (!is_read(keyword))
        return APR_SUCCESS;
    if (strncmp(option->name, USER_PREFIX, prefix) == 0)
        pasted = zk_pasted_in_name(option->name + prefix, size - prefix);
    if (pasted != ZK_PASTED_NONE)
        return reject_pasted(section, option->line, "the name of an option", pasted, pool, note);
    pasted = option->is_quoted ? ZK_PASTED_NONE : find_enclosing_quote(zk_secret_reveal(option->value));
    return pasted == ZK_PASTED_NONE
               ? APR_SUCCESS
               : reject_pasted(section, option->line, "a value without \"quotes\"", pasted, pool, note);
}

/* ---- users ---- */

/* Set the password of user NAME in USERS. */
static void set_user(user_table_t *users, const char *name, zk_secret_t password)
{
    intptr_t place = (intptr_t)apr_hash_get(users->places, name, APR_HASH_KEY_STRING);

    if (place == 0) {
        apr_array_push(users->list);
        place = users->list->nelts;
        apr_hash_set(users->places, name, APR_HASH_KEY_STRING, (void *)place);
    }
    APR_ARRAY_IDX(users->list, place - 1, zk_sasl_user_t) = (zk_sasl_user_t){name, password};
}

/* Add the users of MODULE to USERS; the library for SCRAM would take an '@' for the start of a realm. */
static apr_status_t read_users(zk_sasl_credentials_t *credentials, user_table_t *users, apr_array_header_t *warnings,
                               const zk_jaas_section_t *section, const zk_jaas_module_t *module,
                               zk_note_t *note)
{
    for (size_t i = 0; i < module->options_count; i++) {
        const char *name = module->options[i].name;
        apr_status_t rv = check_option(section, &module->options[i], warnings->pool, note);

        if (rv != APR_SUCCESS)
            return rv;
        if (strncmp(name, USER_PREFIX, strlen(USER_PREFIX)) != 0)
            continue;
        name += strlen(USER_PREFIX);
        if (*name == '\0') {
            warn(warnings, section, module, "'" USER_PREFIX "' names no user, and is left out",
                 warnings->pool);
            continue;
        }
        if (strpbrk(name, "@/") != NULL &&
            strcmp(credentials->mechanism, ZK_SASL_SCRAM_SHA_256) == 0)
            return zk_note(note, ZK_E_CONFIG,
                           "'%s', line %d, section '%s': '%s%s' does not name a user; with %s "
                           "names have neither '@' nor '/'",
                           section->file, module->line, section->name, USER_PREFIX, name,
                           ZK_SASL_SCRAM_SHA_256);
        if (strpbrk(name, "@/") != NULL)
            warn(warnings, section, module,
                 apr_psprintf(
                     warnings->pool,
                     "ACLs cannot tell the user '%s' from a Kerberos principal of that name", name),
                 warnings->pool);
        set_user(users, name, module->options[i].value);
    }
    return APR_SUCCESS;
}

static void take_users(zk_sasl_credentials_t *credentials, const apr_array_header_t *users)
{
    credentials->users = (const zk_sasl_user_t *)users->elts;
    credentials->users_count = (size_t)users->nelts;
}

/* ---- modules ---- */

static const zk_jaas_module_t *find_module(const zk_jaas_section_t *section, const char *class_name)
{
    for (size_t i = 0; i < section->modules_count; i++)
        if (strcmp(section->modules[i].class_name, class_name) == 0)
            return &section->modules[i];
    return NULL;
}

/* IBM's Java names the same things otherwise. */
static void read_ibm_options(zk_sasl_credentials_t *credentials, const zk_jaas_section_t *section)
{
    credentials->key_table = file_option(section, "useKeytab");
    credentials->uses_key_table =
        credentials->key_table != NULL || is_true(section, "useDefaultKeytab");
    credentials->ticket_cache = file_option(section, "useCcache");
}

/* A Kerberos key beside passwords counts, as in Java. */
static apr_status_t choose_mechanism(zk_sasl_credentials_t *credentials,
                                     const zk_jaas_section_t *section, zk_note_t *note)
{
    const zk_jaas_module_t *digest = find_module(section, DIGEST_MODULE);
    const char *wanted = digest != NULL ? text_option(section, "mechanism") : NULL;

    if (find_module(section, KERBEROS_MODULE) != NULL) {
        credentials->mechanism = ZK_SASL_GSSAPI;
    } else if (find_module(section, IBM_KERBEROS_MODULE) != NULL) {
        credentials->mechanism = ZK_SASL_GSSAPI;
        read_ibm_options(credentials, section);
    } else if (wanted == NULL || zk_value_same_word(wanted, ZK_SASL_DIGEST_MD5)) {
        credentials->mechanism = ZK_SASL_DIGEST_MD5;
    } else if (zk_value_same_word(wanted, ZK_SASL_SCRAM_SHA_256)) {
        credentials->mechanism = ZK_SASL_SCRAM_SHA_256;
    } else {
        return zk_note(note, ZK_E_CONFIG,
                       "'%s', line %d, section '%s': the option 'mechanism' must be %s or %s",
                       section->file, digest->line, section->name, ZK_SASL_DIGEST_MD5,
                       ZK_SASL_SCRAM_SHA_256);
    }
    return APR_SUCCESS;
}

/* Other classes cannot be run.  Where the rest of the section does not tell who logs in, only they could. */
static apr_status_t check_classes(zk_sasl_credentials_t *credentials, apr_array_header_t *warnings,
                                  const zk_jaas_section_t *section, apr_pool_t *pool,
                                  zk_note_t *note)
{
    bool has_mechanism = text_option(section, "mechanism") != NULL;
    bool is_enough = credentials->users_count > 0 || credentials->user != NULL ||
                     strcmp(credentials->mechanism, ZK_SASL_GSSAPI) == 0;

    for (size_t i = 0; i < section->modules_count; i++) {
        const zk_jaas_module_t *module = &section->modules[i];
        char keyword[ZK_KEYWORD_BYTES];
        int32_t pasted = zk_pasted_in_keyword(keyword, module->class_name, strlen(module->class_name));

        if (strcmp(module->class_name, DIGEST_MODULE) == 0 ||
            strcmp(module->class_name, KERBEROS_MODULE) == 0 ||
            strcmp(module->class_name, IBM_KERBEROS_MODULE) == 0)
            continue;
        if (pasted != ZK_PASTED_NONE && (!is_enough || has_mechanism))
            return reject_pasted(section, module->line, "the class of the login module", pasted, pool, note);
        if (!is_enough)
            return zk_note(
                note, ZK_E_CONFIG,
                "'%s', line %d, section '%s': the login module '%s' is a Java class that is not "
                "known here, and its options name no user; use %s for passwords or %s for Kerberos",
                section->file, module->line, section->name, module->class_name, DIGEST_MODULE,
                KERBEROS_MODULE);
        if (pasted != ZK_PASTED_NONE)
            warn(warnings, section, module,
                 apr_pstrcat(pool, "the class contains ", zk_pasted_describe(pasted, pool), NULL), pool);
        warn(warnings, section, module,
             apr_psprintf(pool,
                          "the Java class '%s' is not run; its options count for logins by %s, as "
                          "in ZooKeeper",
                          module->class_name, credentials->mechanism),
             pool);
    }
    return APR_SUCCESS;
}

apr_status_t zk_sasl_credentials_read(zk_sasl_credentials_t *credentials,
                                      const zk_jaas_section_t *section, apr_pool_t *pool,
                                      zk_note_t *note)
{
    user_table_t users = {apr_array_make(pool, 4, sizeof(zk_sasl_user_t)), apr_hash_make(pool)};
    apr_array_header_t *warnings = apr_array_make(pool, 0, sizeof(const char *));
    apr_status_t rv;

    *credentials = (zk_sasl_credentials_t){
        .principal = text_option(section, "principal"),
        .key_table = file_option(section, "keyTab"),
        .ticket_cache = file_option(section, "ticketCache"),
        .uses_key_table = is_true(section, "useKeyTab"),
        .user = text_option(section, "username"),
        .password = zk_jaas_option(section, "password"),
    };
    if (section->modules_count == 0)
        return zk_note(note, ZK_E_CONFIG, "'%s', line %d: section '%s' has no login module",
                       section->file, section->line, section->name);
    rv = choose_mechanism(credentials, section, note);
    for (size_t i = 0; i < section->modules_count && rv == APR_SUCCESS; i++)
        rv = read_users(credentials, &users, warnings, section, &section->modules[i], note);
    take_users(credentials, users.list);
    if (rv == APR_SUCCESS)
        rv = check_classes(credentials, warnings, section, pool, note);
    if (warnings->nelts > 0)
        credentials->warning = apr_array_pstrcat(pool, warnings, '\0');
    return rv;
}

apr_status_t zk_sasl_credentials_check_files(const zk_sasl_credentials_t *credentials, zk_note_t *note)
{
    if (!zk_sasl_kerberos_is_by_account() || strcmp(credentials->mechanism, ZK_SASL_GSSAPI) != 0)
        return APR_SUCCESS;
    if (credentials->uses_key_table || credentials->key_table != NULL)
        return zk_note(note, ZK_E_UNSUPPORTED,
                       "the key table '%s' cannot be used: on Windows, Kerberos has the keys of the "
                       "account that runs the program; remove the options 'useKeyTab' and 'keyTab'",
                       credentials->key_table != NULL ? credentials->key_table : "krb5.keytab");
    if (credentials->ticket_cache != NULL)
        return zk_note(note, ZK_E_UNSUPPORTED,
                       "the ticket cache '%s' cannot be used: on Windows, Kerberos has the tickets of the "
                       "account that runs the program; remove the option 'ticketCache'",
                       credentials->ticket_cache);
    return APR_SUCCESS;
}

void zk_sasl_credentials_set_user(zk_sasl_credentials_t *credentials, const char *name,
                                  zk_secret_t password, apr_pool_t *pool)
{
    user_table_t users = {apr_array_make(pool, 4, sizeof(zk_sasl_user_t)), apr_hash_make(pool)};

    for (size_t i = 0; i < credentials->users_count; i++)
        set_user(&users, credentials->users[i].name, credentials->users[i].password);
    set_user(&users, name, password);
    take_users(credentials, users.list);
}
