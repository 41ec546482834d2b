/* show.c -- shows the text of zoo.cfg without its secrets.
 *
 * The text is shown as it is, comments included, with *** in place of some values.  A value is shown only if its key is
 * one that this server knows, and does not have the form of a secret: a mistyped key hides its value too.  A comment
 * may hold a password that was in use before, so a key there counts as well. */
#include "config/config_internal.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_strings.h>

static const char *const prefixes[] = {
#define ZK_CONFIG_KNOWN_PREFIX(prefix, mark) prefix,
#include "config/config.def"
};

static bool is_among(char c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

static bool begins_with(const char *at, const char *stop, const char *word)
{
    size_t size = strlen(word);

    return (size_t)(stop - at) >= size && apr_cstr_casecmpn(at, word, size) == 0;
}

/* Does the word from AT to STOP name a secret, and not the file that holds one? */
static bool names_secret(const char *at, const char *stop)
{
    static const char *const stems[] = {"pass",       "pasw",        "pwd",        "secret", "token",
                                        "credential", "superDigest", "jaas.config"};

    if (stop - at > 4 && (begins_with(stop - 4, stop, "path") || begins_with(stop - 4, stop, "file")))
        return false;
    for (; at < stop; at++)
        for (size_t i = 0; i < sizeof(stems) / sizeof(stems[0]); i++)
            if (begins_with(at, stop, stems[i]))
                return true;
    return false;
}

bool zk_config_has_unknown_end(const char *name)
{
    for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++)
        if (strncmp(name, prefixes[i], strlen(prefixes[i])) == 0)
            return strcmp(prefixes[i], "authProvider.") != 0 &&
                   strcmp(prefixes[i], "superUser.") != 0 && strcmp(prefixes[i], "rateLimit.") != 0;
    return false;
}

bool zk_config_names_secret(const char *key)
{
    return names_secret(key, key + strlen(key)) && !zk_config_may_show(key);
}

bool zk_config_may_show(const char *key)
{
    size_t prefix = strlen(ZK_CONFIG_PROPERTY_PREFIX);
    const char *name = strncmp(key, ZK_CONFIG_PROPERTY_PREFIX, prefix) == 0 ? key + prefix : key;
    const config_key_t *row = zk_config_key_find(name);
    const char *effective;
    config_name_t kind;

    if (row != NULL && row->type != CONFIG_TYPE_TEXT)
        return true; /* a number, a switch, a path */
    if (names_secret(name, name + strlen(name)))
        return false;
    if (row != NULL)
        return true;
    if (zk_server_list_is_key(name)) /* only by how it begins */
        return is_among(name[strlen(name) - 1], "0123456789");
    kind = zk_config_name_find(name, &effective);
    return kind != CONFIG_NAME_UNKNOWN && (kind != CONFIG_NAME_KNOWN || !zk_config_has_unknown_end(name));
}

bool zk_config_is_stray(const char *key, const char *value, apr_pool_t *pool)
{
    return value[strspn(value, "=")] == '\0' /* or the padding of base64 */ && !zk_config_may_show(key) &&
           zk_config_name_like(key, pool) == NULL;
}

/* The end of the line that begins at AT, before its line end. */
static const char *line_end(const char *at, const char *end)
{
    while (at < end && *at != '\n' && *at != '\r')
        at++;
    return at;
}

static const char *next_line(const char *at, const char *end)
{
    if (at < end && *at == '\r')
        at++;
    return at < end && *at == '\n' ? at + 1 : at;
}

/* Does the line from AT to STOP go on in the next one: does it end with an odd number of backslashes? */
static bool is_continued(const char *at, const char *stop)
{
    size_t count = 0;

    while (stop > at && *--stop == '\\')
        count++;
    return count % 2 == 1;
}

#define BLANKS " \t\f"
#define SEPARATORS "=:" BLANKS

static const char *skip(const char *at, const char *stop, const char *set)
{
    while (at < stop && is_among(*at, set))
        at++;
    return at;
}

static const char *word_end(const char *at, const char *stop)
{
    while (at < stop && !is_among(*at, SEPARATORS))
        at += *at == '\\' && stop - at > 1 ? 2 : 1;
    return at;
}

static bool is_comment(const char *at, const char *stop)
{
    at = skip(at, stop, BLANKS);
    return at < stop && is_among(*at, "#!");
}

/* True if the text from AT to STOP is the rest of a URL after its scheme, and has a user or password. */
static bool has_user(const char *at, const char *stop)
{
    if (!begins_with(at, stop, "://"))
        return false;
    while (at < stop && !is_among(*at, "@" BLANKS))
        at++;
    return at < stop && *at == '@';
}

/* Where the first secret begins in the text from AT to STOP; STOP: there is none.  A secret follows a word that names
 * one, or the class of a JAAS login module, or is the user of a URL. */
static const char *find_secret(const char *at, const char *stop)
{
    while (at < stop) {
        const char *word = at;

        at = word_end(word, stop);
        if (names_secret(word, at) || (at - word >= 11 && begins_with(at - 11, at, "LoginModule")))
            return skip(at, stop, SEPARATORS);
        for (const char *colon = word; colon <= at; colon++) /* it may be escaped */
            if (has_user(colon, stop))
                return colon + 3;
        at = skip(at, stop, SEPARATORS);
    }
    return stop;
}

const char *zk_config_show_value(const char *key, const char *value, apr_pool_t *pool)
{
    const char *hidden = find_secret(value, value + strlen(value));

    if (!zk_config_may_show(key))
        return NULL;
    return *hidden == '\0' ? value : apr_psprintf(pool, "%.*s***", (int)(hidden - value), value);
}

/* Where the part begins that is hidden of the setting or comment from AT to STOP; STOP: all is shown.  Even a line that
 * may be shown can have a secret further on: in prose, or because a backslash has joined two settings. */
static const char *find_hidden(const char *at, const char *stop, apr_pool_t *pool)
{
    const char *key = skip(at, stop, BLANKS "#!");
    const char *key_end = word_end(key, stop);
    const char *value = skip(key_end, stop, SEPARATORS);
    bool is_prose = is_comment(at, stop) && memchr(key, '=', (size_t)(stop - key)) == NULL &&
                    memchr(key, '.', (size_t)(key_end - key)) == NULL;

    if (is_prose)
        return find_secret(key, stop);
    if (zk_config_may_show(apr_pstrmemdup(pool, key, (apr_size_t)(key_end - key))))
        return find_secret(value, stop);
    /* A word alone may be a password that has slipped into a line of its own. */
    return key_end == stop && !is_comment(at, stop) ? key : value;
}

/* The end of what belongs to the line at AT.  A backslash continues a setting, also one that is commented out; a
 * setting after a comment is one of its own. */
static const char *entry_end(const char *at, const char *end)
{
    const char *stop = line_end(at, end);
    bool in_comment = is_comment(at, stop);

    while (is_continued(at, stop) && stop < end) {
        at = next_line(stop, end);
        if (in_comment && !is_comment(at, line_end(at, end)))
            break;
        stop = line_end(at, end);
    }
    return stop;
}

const char *zk_config_show_text(const zk_config_t *config, apr_pool_t *pool)
{
    const char *at = config->text.data;
    const char *end;
    zk_buffer_t shown = ZK_BUFFER_INIT;
    const char *text;

    if (zk_str_is_null(config->text))
        return NULL;
    end = at + zk_str_size(config->text);
    while (at < end) {
        const char *stop = entry_end(at, end);
        const char *hidden = find_hidden(at, stop, pool);

        zk_buffer_append(&shown, at, (size_t)(hidden - at));
        if (hidden < stop)
            zk_buffer_append(&shown, "***", 3);
        at = next_line(stop, end);
        zk_buffer_append(&shown, stop, (size_t)(at - stop));
    }
    text = apr_pstrmemdup(pool, (const char *)zk_buffer_bytes(&shown), zk_buffer_size(&shown));
    zk_buffer_free(&shown);
    return text;
}
