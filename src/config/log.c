/* log.c -- checks the keys of the log and of the audit log, and finds the level among the places that may set it.
 *
 * Variables and root.logger are written for Log4j, and may have anything: what is wrong there refuses no start.
 *
 * Facts: bin/zkEnv.sh and conf/log4j.properties of ZooKeeper 3.4 to 3.7 (ZOO_LOG4J_PROP); Bitnami's image
 * (ZOO_LOG_LEVEL). */
#include "config/config_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "base/log_settings.h"
#include "base/plat.h"

#define ROOT_LOGGER "root.logger (or ZOO_LOG4J_PROP)"

void zk_config_define_log_variables(zk_config_t *config)
{
    const char *root = plat_environment("ZOO_LOG4J_PROP", config->pool);

    if (root != NULL)
        zk_config_define(config, ZK_CONFIG_PROPERTY_PREFIX "root.logger", root);
    config->log_level_variable = plat_environment("ZOO_LOG_LEVEL", config->pool);
}

/* TEXT without the blanks and quotes that a file of variables may have left around it. */
static const char *bare(const char *text, apr_pool_t *pool)
{
    static const char around[] = "\"' \t\r\n";
    size_t size;

    text += strspn(text, around);
    size = strlen(text);
    while (size > 0 && strchr(around, text[size - 1]) != NULL)
        size--;
    return apr_pstrmemdup(pool, text, size);
}

static void take_level(zk_config_t *config, const char *source, const char *text)
{
    const char *word = bare(text, config->pool);

    if (*word != '\0' && !zk_log_level_parse(&config->log_lowest, word))
        zk_config_say(config, ZK_LOG_WARN, "%s has no effect: '%s' is no level (" ZK_LOG_LEVEL_NAMES ")", source, word);
}

/* TEXT is LEVEL,APPENDER,APPENDER... */
static void take_root_logger(zk_config_t *config, const char *text)
{
    const apr_array_header_t *parts = zk_value_split(text, ',', config->pool);

    for (int i = 0; i < parts->nelts; i++) {
        const char *part = bare(APR_ARRAY_IDX(parts, i, const char *), config->pool);

        if (i == 0)
            take_level(config, ROOT_LOGGER, part);
        else if (!zk_value_same_word(part, "CONSOLE") && !zk_value_same_word(part, "stdout"))
            zk_config_say(config, ZK_LOG_WARN,
                          "the appender '%s' in " ROOT_LOGGER " has no effect: there is only this log", part);
    }
}

static apr_status_t find_level(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, "log.level");

    if (config->log_root_logger != NULL)
        take_root_logger(config, config->log_root_logger);
    if (config->log_level_variable != NULL)
        take_level(config, "ZOO_LOG_LEVEL", config->log_level_variable);
    if (zk_config_text(config, "log.level") != NULL && !zk_log_level_parse(&config->log_lowest, config->log_level))
        return zk_config_refuse(&place, note, "Invalid option %s (" ZK_LOG_LEVEL_NAMES " is expected)",
                                config->log_level);
    config->log_level = zk_log_level_name(config->log_lowest);
    return APR_SUCCESS;
}

static apr_status_t check_format(const zk_config_t *config, const char *key, const char **value, const char *name,
                                 zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, key);

    if (!zk_value_same_word(*value, "text") && !zk_value_same_word(*value, "json"))
        return zk_config_refuse(&place, note, "Invalid option %s ('text' or 'json' is expected)", *value);
    *value = zk_value_same_word(*value, "json") ? "json" : "text";
    return APR_SUCCESS;
}

apr_status_t zk_config_check_logs(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t file = zk_config_place(config, name, "audit.file");
    apr_status_t rv = find_level(config, name, note);

    if (rv == APR_SUCCESS)
        rv = check_format(config, "log.format", &config->log_format, name, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (*config->audit_file == '\0')
        return zk_config_refuse(&file, note, "the name of a file is expected");
    if (strcmp(config->audit_file, ZK_CONFIG_STDOUT) == 0 && zk_config_text(config, "audit.format") == NULL)
        config->audit_format = config->log_format;
    return check_format(config, "audit.format", &config->audit_format, name, note);
}

bool zk_config_logs_json(const zk_config_t *config)
{
    const char *text = zk_config_text(config, "log.format");

    return zk_value_same_word(text != NULL ? zk_value_trim(text, config->pool) : config->log_format, "json");
}
