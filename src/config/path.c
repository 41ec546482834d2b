/* path.c -- checks values that are paths, and reports where ZooKeeper would read them differently. */
#include "config/config_internal.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/charset.h"
#include "base/data_place.h"
#include "base/pasted.h"
#include "base/utf8.h"
#include "config/entries.h"
#include "config/java_data.h"
#include "sasl/jaas.h"

/* RAW as it was meant: with one SEPARATOR for each run of backslashes, and two at the start of a
 * share. */
static const char *spelled(const char *raw, const char *separator, apr_pool_t *pool)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    const char *text;
    const char *at = raw;

    if (raw[0] == '\\' && raw[1] == '\\')
        zk_buffer_printf(&out, "%s", separator);
    while (*at != '\0') {
        if (*at == '\\') {
            zk_buffer_printf(&out, "%s", separator);
            at += strspn(at, "\\");
        } else {
            zk_buffer_append(&out, at++, 1);
        }
    }
    zk_buffer_append(&out, "", 1);
    text = apr_pstrdup(pool, (const char *)zk_buffer_bytes(&out));
    zk_buffer_free(&out);
    return text;
}

static bool is_relative(const char *path, apr_pool_t *pool)
{
    const char *root;
    const char *rest = path;
    apr_status_t rv = apr_filepath_root(&root, &rest, 0, pool);

    /* on Windows `/data` is incomplete, but it does not depend on the current directory */
    return APR_STATUS_IS_ERELATIVE(rv);
}

/* The spelling of PATH that ZooKeeper and all releases read alike. */
static const char *portable(const char *path, apr_pool_t *pool)
{
    return zk_properties_escape(spelled(path, "/", pool), pool);
}

static apr_status_t check_java_data(zk_config_t *config, const zk_path_reading_t *reading,
                                    const config_place_t *place, zk_note_t *note)
{
    const char *found;
    bool is_new;

    if (!reading->has_single_separators ||
        (strcmp(place->key, "dataDir") != 0 && strcmp(place->key, "dataLogDir") != 0))
        return APR_SUCCESS;
    is_new = !zk_config_holds_data(zk_data_place(reading->chosen, config->pool), config->pool);
    found = zk_config_find_java_data(reading, config->file, is_new, config->pool);
    if (found != NULL && is_new)
        return zk_config_refuse(place, note,
                                "ZooKeeper drops single backslashes, and there is data under the resulting name; "
                                "write '%s' to use that data, or '%s' to start empty",
                                portable(found, config->pool), portable(reading->chosen, config->pool));
    if (found != NULL)
        zk_config_say(config, ZK_LOG_WARN, "%s in line %d: '%s', which ZooKeeper may have used, also holds data",
                      place->key, place->line, found);
    else if (is_new && strpbrk(reading->java, "\t\n\r\f") == NULL) /* Windows allows none of these in a name */
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d has no data yet; if ZooKeeper has run with this line, its data is in '%s', "
                      "relative to the directory in which it was started",
                      place->key, place->line, reading->java);
    return APR_SUCCESS;
}

static void say_reading(zk_config_t *config, const zk_path_reading_t *reading, const config_place_t *place)
{
    const char *chosen = reading->chosen;

    if (strcmp(chosen, reading->typed) != 0)
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d is read as '%s', which already exists; to use '%s', stop the server, move the "
                      "files there and write '%s'",
                      place->key, place->line, chosen, reading->typed, portable(reading->typed, config->pool));
    else if (strcmp(chosen, reading->java) != 0)
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d is read as '%s'; before a rollback to ZooKeeper or an earlier release, write '%s'",
                      place->key, place->line, chosen, portable(chosen, config->pool));
    else if (!zk_charset_is_ascii(zk_str(place->raw)))
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d is read as '%s', in ISO-8859-1; if that is wrong, save the file as UTF-8",
                      place->key, place->line, chosen);
    else if (place->has_single_backslash || strstr(place->raw, ":\\u") != NULL)
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d is written '%s' and read as '%s': a backslash in a path is written \\\\ or /",
                      place->key, place->line, zk_value_trim(place->raw, config->pool), chosen);
}

/* The first character of VALUE that an editor shows as a space or not at all, except an ASCII space; or 0. */
static uint32_t find_invisible(const char *value)
{
    for (size_t at = 0, size = strlen(value); at < size;) {
        uint32_t point = 0;
        const zk_pasted_t *pasted;

        at += zk_utf8_next(value + at, size - at, &point);
        pasted = zk_pasted_lookup((int32_t)point);
        if (pasted != NULL && (pasted->kind == ZK_PASTED_SPACE || pasted->kind == ZK_PASTED_INVISIBLE))
            return point;
    }
    return 0;
}

/* The last four marks are full-width: a parenthesis, a square bracket, a number sign and a semicolon. */
static bool has_comment(const char *value)
{
    static const char *const marks[] = {"#", " //", "\t//", " ;", "\t;",
                                        "\xef\xbc\x88", "\xe3\x80\x90", "\xef\xbc\x83", "\xef\xbc\x9b"};
    const char *slashes = strrchr(value, '/');
    size_t size = strlen(value);

    for (size_t i = 0; i < sizeof(marks) / sizeof(marks[0]); i++)
        if (strstr(value, marks[i]) != NULL)
            return true;
    /* "Program Files (x86)" and a doubled separator are ordinary parts of a path. */
    return (size > 0 && value[size - 1] == ')' && strstr(value, " (") != NULL) ||
           (slashes != NULL && slashes > value && slashes[-1] == '/' &&
            (slashes[1] == ' ' || !zk_charset_is_ascii(zk_str(slashes))));
}

/* Report characters that are part of the path VALUE but were probably not meant to be.  They stay, because ZooKeeper
 * and earlier releases have stored their data under that name. */
static void say_decoration(zk_config_t *config, const char *value, const config_place_t *place)
{
    size_t size = strlen(value);

    if (has_comment(value))
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d is the directory '%s': a comment takes a line of its own",
                      place->key, place->line, value);
    if (find_invisible(value) != 0)
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d has the invisible character U+%04X, which is part of the name '%s': type the "
                      "line again, and move any files that are already there",
                      place->key, place->line, (unsigned)find_invisible(value), value);
    if (size > 1 && (*value == '"' || *value == '\'') && value[size - 1] == *value)
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d is %s, quotes included: write it without them", place->key,
                      place->line, value);
}

/* Check how the path VALUE is written in the file. */
static apr_status_t check_spelling(zk_config_t *config, const char *value, const config_place_t *place,
                                   zk_note_t *note)
{
    const zk_path_reading_t reading = zk_config_read_path(place->key, place->raw, NULL, config->pool);

    if (place->joined != NULL && zk_config_is_windows_path(place->raw) &&
        (reading.has_single_separators || strpbrk(place->joined, "=:") != NULL)) {
        const char *raw = zk_value_trim(
            apr_pstrmemdup(config->pool, place->raw, (apr_size_t)(place->joined - place->raw)),
            config->pool);

        /* Its key only: the value may be a secret. */
        return zk_config_refuse(place, note,
                                "'%s\\' ends in a single backslash, which joins the line of '%.*s' "
                                "to it; write '%s' or '%s'",
                                raw, (int)strcspn(place->joined, "=: \t"), place->joined,
                                spelled(raw, "\\\\", config->pool),
                                spelled(raw, "/", config->pool));
    }
    if (reading.is_ambiguous)
        return zk_config_refuse(place, note, "'%s' has both single backslashes and \\uXXXX; separate its parts with /",
                                place->raw);
    if (reading.is_undecodable)
        return zk_config_refuse(place, note, "the path is not valid UTF-8; save the file as UTF-8");
    say_reading(config, &reading, place);
    say_decoration(config, value, place);
    return check_java_data(config, &reading, place, note);
}

/* These settings also take a keyword, a bare file name, or the thumbprints of certificates in a store of Windows. */
static bool is_bare_name(const char *key, const char *value)
{
    enum { THUMBPRINT_DIGITS_MIN = 40 };

    if (strstr(key, "Store.location") != NULL && strpbrk(value, "./\\") == NULL)
        return strlen(value) >= THUMBPRINT_DIGITS_MIN || strchr(value, '*') != NULL;
    return (strcmp(key, "audit.file") == 0 && strpbrk(value, "/\\") == NULL) ||
           (strcmp(key, "enforce.auth.digestUsers") == 0 && zk_value_same_word(value, "jaas"));
}

apr_status_t zk_config_check_path(zk_config_t *config, const char *value,
                                  const config_place_t *place, zk_note_t *note)
{
    apr_status_t rv = place->raw != NULL ? check_spelling(config, value, place, note) : APR_SUCCESS;
    const config_key_t *row = zk_config_key_find(place->key);

    if (place->raw != NULL && row != NULL && row->type == CONFIG_TYPE_PATH && row->source == CONFIG_EITHER)
        return rv; /* it is checked again as a property */
    if (strcmp(place->key, "java.security.auth.login.config") == 0)
        value = zk_jaas_location_path(value);
    if (rv == APR_SUCCESS && *value != '\0' && strchr("~$%", *value) != NULL)
        zk_config_say(config, ZK_LOG_WARN,
                      "%s is relative, because ~ and variables are not expanded: write the full path", value);
    else if (rv == APR_SUCCESS && *value != '\0' && is_relative(value, config->pool) && strncmp(value, "./", 2) != 0 &&
             strncmp(value, ".\\", 2) != 0 && !is_bare_name(place->key, value))
        zk_config_say(config, ZK_LOG_WARN,
                      "%s is relative. Prepend ./ to indicate that you're sure!", value);
    return rv;
}
