/* survey.c -- reads a configuration for a tool: as the server does, but past its mistakes. */
#include "config/survey.h"

#include <string.h>
#include <apr_strings.h>

#include "config/config_internal.h"
#include "config/entries.h"

apr_status_t zk_config_read_entries(apr_array_header_t **entries, zk_str_t *whole, const char *path,
                                    apr_pool_t *pool, zk_note_t *note)
{
    apr_array_header_t *all = NULL;
    char *text = NULL;
    size_t size = 0;
    apr_status_t rv = zk_config_read_whole(path, &text, &size, pool, note);

    if (APR_STATUS_IS_ENOENT(rv) || APR_STATUS_IS_ENOTDIR(rv))
        zk_note(note, APR_SUCCESS, "%s file is missing", path);
    if (rv == APR_SUCCESS && zk_config_parse(&all, text, size, NULL, pool, note) != APR_SUCCESS)
        rv = zk_note_prefix(note, ZK_E_CONFIG, "'%s'", path);
    if (rv == APR_SUCCESS && whole != NULL)
        *whole = zk_str_n(text, size);
    *entries = rv == APR_SUCCESS ? zk_properties_last(all, pool)
                                 : apr_array_make(pool, 1, sizeof(zk_property_t));
    return rv;
}

/* Set the fields that say where the server is. */
static void take_place(zk_config_t *config)
{
    static const char *const keys[] = {"clientPort", "clientPortAddress", "secureClientPort",
                                       "secureClientPortAddress", "reconfigEnabled", "leaderServes"};
    zk_note_t ignored;

    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        const config_place_t place = {.file = config->file, .key = keys[i]};
        const char *text = zk_config_text(config, keys[i]);

        if (text != NULL)
            (void)zk_config_set(config, zk_config_key_find(keys[i]), text, &place, &ignored);
    }
    config->multi_address_enabled = true;
    config->dynamic_config_file = zk_config_text(config, "dynamicConfigFile");
    config->data_dir = zk_config_text(config, "dataDir");
    config->data_log_dir = zk_config_text(config, "dataLogDir");
}

/* The value of the key server.SID among ENTRIES, however it writes the number. */
static const char *find_line(const apr_array_header_t *entries, int64_t sid)
{
    for (int i = 0; i < entries->nelts; i++) {
        const zk_property_t *entry = &APR_ARRAY_IDX(entries, i, zk_property_t);
        int64_t number;

        if (strncmp(entry->key, "server.", 7) == 0 &&
            zk_value_parse_int(entry->key + 7, &number, sid, sid))
            return entry->value;
    }
    return NULL;
}

/* This server's line counts even if another one is damaged. */
static void take_list(zk_config_survey_t *survey)
{
    zk_config_t *config = survey->config;
    apr_array_header_t *lines = config->entries;
    const zk_member_t *self = NULL;
    zk_member_t member;
    zk_note_t ignored;

    if (config->dynamic_config_file != NULL)
        (void)zk_config_read_entries(&lines, NULL, config->dynamic_config_file, config->pool,
                                     &survey->unread_dynamic);
    (void)zk_config_read_list(config, &ignored);
    if (config->data_dir == NULL || zk_config_read_my_id(config, &ignored) != APR_SUCCESS ||
        config->server_id == -1)
        return;
    survey->own_line = find_line(lines, config->server_id);
    if (survey->own_line != NULL && zk_member_parse(&member, config->server_id, survey->own_line,
                                                    true, config->pool, &ignored) == APR_SUCCESS)
        self = &member;
    else if (config->next_servers != NULL)
        self = zk_server_list_find(config->next_servers, config->server_id);
    if (self != NULL)
        (void)zk_config_join_client_ports(config, self, config->file, &ignored);
}

apr_status_t zk_config_survey(zk_config_survey_t *survey, const char *path, apr_pool_t *pool,
                              zk_note_t *note)
{
    zk_config_t *config = zk_config_create(pool);
    apr_status_t rv = zk_config_read_entries(&config->entries, &config->text, path, pool, note);

    *survey = (zk_config_survey_t){.config = config};
    config->file = apr_pstrdup(pool, path);
    zk_config_define_environment(config);
    take_place(config);
    if (zk_config_place_directories(config, note) != APR_SUCCESS)
        rv = ZK_E_CONFIG;
    if (config->entries->nelts <= CONFIG_KEYS_MAX)
        take_list(survey);
    return rv;
}

apr_array_header_t *zk_config_survey_settings(const zk_config_t *config)
{
    static const size_t prefix = sizeof(ZK_CONFIG_PROPERTY_PREFIX) - 1;
    apr_array_header_t *settings = apr_array_copy(config->pool, config->entries);

    for (int i = 0; i < config->properties->nelts; i++) {
        const zk_config_property_t *property = &APR_ARRAY_IDX(config->properties, i, zk_config_property_t);
        const char *name = property->name;
        const char *key = strncmp(name, ZK_CONFIG_PROPERTY_PREFIX, prefix) == 0 ? name + prefix : name;

        if (zk_config_text(config, key) == property->value || strncmp(name, "javax.net.ssl.", 14) == 0 ||
            strncmp(name, "jdk.tls.", 8) == 0 || strcmp(name, "java.security.properties") == 0)
            APR_ARRAY_PUSH(settings, zk_property_t) = (zk_property_t){.key = key, .value = property->value};
    }
    return settings;
}

apr_status_t zk_config_survey_values(const zk_config_t *config, zk_note_t *note)
{
    zk_config_t *fresh = zk_config_create(config->pool);

    fresh->file = config->file;
    zk_config_define_environment(fresh);
    return zk_config_apply_text(fresh, config->file, config->text.data, zk_str_size(config->text), note);
}

apr_array_header_t *zk_config_survey_scripts(const zk_config_t *config)
{
    zk_config_t copy = *config;
    zk_note_t ignored;

    copy.unread = apr_array_make(config->pool, 1, sizeof(zk_config_unread_t));
    (void)zk_config_check_scripts(&copy, &ignored);
    return copy.unread;
}

const char *zk_config_survey_mechanism(const zk_config_t *config, const char *section)
{
    zk_config_t copy = *config;
    const zk_jaas_section_t *found;
    zk_sasl_credentials_t credentials;
    zk_note_t ignored;

    copy.jaas_file = zk_config_text(config, "java.security.auth.login.config");
    if (copy.jaas_file == NULL || zk_config_read_jaas(&copy, &ignored) != APR_SUCCESS)
        return NULL;
    found = zk_jaas_find(copy.jaas, section, NULL);
    if (found == NULL || zk_sasl_credentials_read(&credentials, found, config->pool, &ignored) != APR_SUCCESS)
        return NULL;
    return credentials.mechanism;
}
