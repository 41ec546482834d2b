/* path.c -- checks values that are paths.
 *
 * zoo.cfg has the escapes of java.util.Properties, so `E:\zk\data` means `E:zkdata`: upstream then
 * starts with an empty database in an unintended directory.  We neither do that nor guess: a path
 * that was visibly written for Windows with single backslashes is refused, with both correct
 * spellings in the message. */
#include "config/config_internal.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "base/properties.h"
#include "base/utf8.h"

static bool is_letter(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* Does RAW look like `E:\zk`, `E:zk\data`, `\\srv\share` or `\zk`. */
static bool looks_like_windows(const char *raw)
{
    return (is_letter(raw[0]) && raw[1] == ':') || raw[0] == '\\';
}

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
    text = apr_pstrmemdup(pool, (const char *)zk_buffer_bytes(&out), zk_buffer_size(&out));
    zk_buffer_free(&out);
    return text;
}

static bool is_ascii(const char *text)
{
    while (*text != '\0' && (unsigned char)*text < 0x80)
        text++;
    return *text == '\0';
}

static bool is_relative(const char *path, apr_pool_t *pool)
{
    const char *root;
    const char *rest = path;
    apr_status_t rv = apr_filepath_root(&root, &rest, 0, pool);

    /* on Windows `/data` is incomplete, but it does not depend on the current directory */
    return APR_STATUS_IS_ERELATIVE(rv);
}

/* RAW, which is UTF-8, with \uXXXX for each letter beyond ASCII; NULL if it is not UTF-8. */
static const char *spelled_in_ascii(const char *raw, apr_pool_t *pool)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    size_t size = strlen(raw);
    const char *text;

    if (!zk_utf8_is_valid(raw, size))
        return NULL;
    for (size_t at = 0; at < size;) {
        uint32_t point;

        at += zk_utf8_next(raw + at, size - at, &point);
        zk_properties_append(&out, point);
    }
    text = apr_pstrmemdup(pool, (const char *)zk_buffer_bytes(&out), zk_buffer_size(&out));
    zk_buffer_free(&out);
    return text;
}

/* Report how a path with non-ASCII letters is read, and how to write it. */
static void say_letters(zk_config_t *config, const char *value, const config_place_t *place)
{
    const char *raw = zk_value_trim(place->raw, config->pool);
    const char *right = spelled_in_ascii(raw, config->pool);
    const char *cause = "";

    if (right == NULL) {
        const char *text = plat_code_page_text(raw, config->pool);

        cause = ", saved in a code page of the editor's system,";
        right = text != NULL ? spelled_in_ascii(text, config->pool) : NULL;
    }
    zk_config_say(
        config, ZK_LOG_WARN,
        "%s in line %d has letters beyond ASCII%s and is read as '%s': this file is "
        "ISO-8859-1, for Java's server as well. Where that is not the directory you mean, "
        "write %s",
        place->key, place->line, cause, value,
        right != NULL ? apr_pstrcat(config->pool, "'", right, "'", NULL)
                      : "each such letter as \\u and its code, as \\u00eb");
}

/* Report characters that are part of the path VALUE but were probably not meant to be. */
static void say_decoration(zk_config_t *config, const char *value, const config_place_t *place)
{
    size_t size = strlen(value);

    if (strstr(value, " #") != NULL || strstr(value, "\t#") != NULL)
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d is the directory '%s': a comment takes a line of its own",
                      place->key, place->line, value);
    if (size > 1 && (*value == '"' || *value == '\'') && value[size - 1] == *value)
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d is %s, quotes included: write it without them", place->key,
                      place->line, value);
}

/* Does a Windows path include the next line, because of a single backslash at its end? */
static bool swallows_a_line(const config_place_t *place)
{
    return place->joined != NULL && strpbrk(place->joined, "=:") != NULL;
}

apr_status_t zk_config_check_path(zk_config_t *config, const char *value,
                                  const config_place_t *place, zk_note_t *note)
{
    if (place->raw != NULL && looks_like_windows(zk_value_trim(place->raw, config->pool)) &&
        swallows_a_line(place)) {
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
    if (place->has_single_backslash) {
        const char *raw = zk_value_trim(place->raw, config->pool);

        if (looks_like_windows(raw))
            return zk_config_refuse(
                place, note,
                "'%s' has single backslashes and would be read as '%s'; write '%s' or '%s'", raw,
                value, spelled(raw, "\\\\", config->pool), spelled(raw, "/", config->pool));
        zk_config_say(config, ZK_LOG_WARN,
                      "%s in line %d is written '%s' and read as '%s': a backslash in a path is "
                      "written \\\\ or /",
                      place->key, place->line, raw, value);
    }
    if (place->raw != NULL) { /* it is from a file */
        say_decoration(config, value, place);
        if (!is_ascii(place->raw))
            say_letters(config, value, place);
    }
    if (*value != '\0' && is_relative(value, config->pool) && strncmp(value, "./", 2) != 0 &&
        strncmp(value, ".\\", 2) != 0)
        zk_config_say(config, ZK_LOG_WARN,
                      "%s is relative. Prepend ./ to indicate that you're sure!", value);
    return APR_SUCCESS;
}
