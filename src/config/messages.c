/* messages.c -- collects messages for the log, and writes the errors that prevent a start.
 *
 * Messages are collected because the configuration says where the log is.  Each message names the
 * place of its key: file and line, or the -D property. */
#include "config/config_internal.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <apr_strings.h>

#include "base/mask.h"

void zk_config_say(zk_config_t *config, zk_log_level_t level, const char *format, ...)
{
    zk_config_message_t message = {level, NULL};
    zk_buffer_t text = ZK_BUFFER_INIT;
    va_list arguments;

    va_start(arguments, format);
    zk_buffer_vprintf(&text, format, arguments); /* APR's own printf knows no PRId64 on Windows */
    va_end(arguments);
    message.text =
        apr_pstrmemdup(config->pool, (const char *)zk_buffer_bytes(&text), zk_buffer_size(&text));
    zk_buffer_free(&text);
    APR_ARRAY_PUSH(config->messages, zk_config_message_t) = message;
}

void zk_config_keep_for_health(zk_config_t *config)
{
    config->ignored_setting = APR_ARRAY_IDX(config->messages, config->messages->nelts - 1, zk_config_message_t).text;
}

void zk_config_log(zk_config_t *config)
{
    int i;

    for (i = 0; i < config->messages->nelts; i++) {
        const zk_config_message_t *message =
            &APR_ARRAY_IDX(config->messages, i, zk_config_message_t);

        zk_log(message->level, "%s", message->text);
    }
    apr_array_clear(config->messages);
}

void zk_config_print_warnings(const zk_config_t *config, FILE *out)
{
    int i;

    for (i = 0; i < config->messages->nelts; i++) {
        const zk_config_message_t *message =
            &APR_ARRAY_IDX(config->messages, i, zk_config_message_t);
        const char *line;

        if (message->level < ZK_LOG_WARN)
            continue;
        line = apr_pstrcat(config->pool, message->level == ZK_LOG_WARN ? "warning: " : "error: ", message->text, "\n",
                           NULL);
        zk_mask_write(out, line, strlen(line));
    }
}

apr_status_t zk_config_refuse(const config_place_t *place, zk_note_t *note, const char *format, ...)
{
    char sentence[ZK_NOTE_BYTES];
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(sentence, sizeof(sentence), format, arguments);
    va_end(arguments);
    if (place->file == NULL)
        return zk_note(note, ZK_E_CONFIG, "-D%s: %s", place->key, sentence);
    if (place->key == NULL)
        return zk_note(note, ZK_E_CONFIG, "'%s': %s", place->file, sentence);
    if (place->line == 0)
        return zk_note(note, ZK_E_CONFIG, "'%s', key '%s': %s", place->file, place->key, sentence);
    return zk_note(note, ZK_E_CONFIG, "'%s', line %d, key '%s': %s", place->file, place->line,
                   place->key, sentence);
}

/* ---- where a key was written ---- */

const zk_config_property_t *zk_config_property_find(const zk_config_t *config, const char *name)
{
    int i;

    for (i = 0; i < config->properties->nelts; i++) {
        const zk_config_property_t *property =
            &APR_ARRAY_IDX(config->properties, i, zk_config_property_t);

        if (strcmp(property->name, name) == 0)
            return property;
    }
    return NULL;
}

const char *zk_config_property(const zk_config_t *config, const char *name)
{
    const zk_config_property_t *property = zk_config_property_find(config, name);

    return property != NULL ? property->value : NULL;
}

int zk_config_line(const zk_config_t *config, const char *key)
{
    int i;

    for (i = 0; i < config->entries->nelts; i++) {
        const zk_property_t *entry = &APR_ARRAY_IDX(config->entries, i, zk_property_t);

        if (strcmp(entry->key, key) == 0)
            return entry->line;
    }
    return 0;
}

config_place_t zk_config_place(const zk_config_t *config, const char *name, const char *key)
{
    config_place_t place = {name, zk_config_line(config, key), key, NULL, false, NULL};
    const zk_config_property_t *property;

    if (place.line > 0)
        return place;
    property = zk_config_property_find(
        config, apr_pstrcat(config->pool, ZK_CONFIG_PROPERTY_PREFIX, key, NULL));
    if (property != NULL) {
        place.file = NULL;
        place.key = property->name;
    }
    return place;
}
