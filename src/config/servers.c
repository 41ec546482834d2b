/* servers.c -- reads the list of servers from zoo.cfg or from the dynamic file, and says where a
 * wrong line is. */
#include "config/config_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/hex.h"

static apr_status_t release(void *list)
{
    zk_server_list_release(list);
    return APR_SUCCESS;
}

/* Release LIST with CONFIG. */
static void keep(zk_config_t *config, zk_server_list_t *list)
{
    apr_pool_cleanup_register(config->pool, list, release, apr_pool_cleanup_null);
}

void zk_config_set_servers(zk_config_t *config, zk_server_list_t *list)
{
    keep(config, list);
    config->servers = list;
}

/* The version in the name of a dynamic file: `zoo.cfg.dynamic.100000000` is 0x100000000; 0 without
 * one. */
static int64_t version_in_name(const char *path)
{
    const char *dot = strrchr(path, '.');
    int64_t version = 0;

    if (dot == NULL || dot[1] == '\0' || strlen(dot + 1) > 16)
        return 0;
    for (dot++; *dot != '\0'; dot++) {
        int digit = zk_hex_value(*dot);

        if (digit < 0 || version > (INT64_MAX >> 4))
            return 0;
        version = version * 16 + digit;
    }
    return version;
}

static apr_status_t refuse(const char *name, const zk_property_t *culprit, zk_note_t *note)
{
    const config_place_t place = {name,
                                  culprit != NULL ? culprit->line : 0,
                                  culprit != NULL ? culprit->key : NULL,
                                  NULL,
                                  false,
                                  NULL};
    const zk_note_t said = *note;

    return zk_config_refuse(&place, note, "%s", said.text);
}

apr_status_t zk_config_read_servers(zk_config_t *config, const apr_array_header_t *entries,
                                    const char *name, zk_note_t *note)
{
    apr_array_header_t *lines = apr_array_make(config->pool, 8, sizeof(zk_property_t));
    const zk_property_t *culprit = NULL;
    zk_server_list_t *list;
    int i;

    for (i = 0; i < entries->nelts; i++) {
        const zk_property_t *entry = &APR_ARRAY_IDX(entries, i, zk_property_t);

        if (zk_server_list_is_key(entry->key) || strcmp(entry->key, "version") == 0)
            APR_ARRAY_PUSH(lines, zk_property_t) = *entry;
    }
    if (zk_server_list_read(&list, lines, config->multi_address_enabled, &culprit, note) !=
        APR_SUCCESS)
        return refuse(name, culprit, note);
    zk_config_set_servers(config, list);
    return APR_SUCCESS;
}

apr_status_t zk_config_read_dynamic(zk_config_t *config, const char *path, const char *text,
                                    size_t size, zk_note_t *note)
{
    const zk_property_t *culprit = NULL;
    apr_array_header_t *lines;
    zk_server_list_t *list;
    apr_status_t rv = zk_properties_parse(&lines, text, size, config->pool, note);
    int i;

    if (rv != APR_SUCCESS)
        return zk_note_prefix(note, rv, "'%s'", path);
    if (lines->nelts > CONFIG_KEYS_MAX)
        return zk_note(note, ZK_E_CONFIG, "'%s': more than %d keys", path, CONFIG_KEYS_MAX);
    for (i = 0; i < lines->nelts; i++) {
        culprit = &APR_ARRAY_IDX(lines, i, zk_property_t);
        if (strcmp(culprit->key, "version") == 0) {
            zk_note(note, ZK_E_CONFIG, "dynamic file shouldn't have version inside");
            return refuse(path, culprit, note);
        }
    }
    rv = zk_server_list_read(&list, zk_properties_last(lines, config->pool),
                             config->multi_address_enabled, &culprit, note);
    if (rv != APR_SUCCESS)
        return refuse(path, culprit, note);
    zk_config_set_servers(config, zk_server_list_with_version(list, version_in_name(path)));
    zk_server_list_release(list);
    return APR_SUCCESS;
}

void zk_config_read_next(zk_config_t *config)
{
    const char *path = apr_pstrcat(config->pool, config->file, ".dynamic.next", NULL);
    zk_server_list_t *list = NULL;
    zk_note_t note = {""};
    char *text;
    size_t size;

    if (!config->reconfig_enabled ||
        !zk_file_exists(path, config->pool))
        return;
    if (zk_config_read_whole(path, &text, &size, config->pool, &note) == APR_SUCCESS &&
        zk_server_list_parse(&list, zk_str_n(text, size), true, &note) == APR_SUCCESS) {
        keep(config, list);
        config->next_servers = list;
        return;
    }
    zk_config_say(config, ZK_LOG_WARN, "The proposed server list in '%s' is ignored: %s", path,
                  note.text);
}
