/* entries.c -- parses zoo.cfg, and chooses among the possible readings of each path. */
#include "config/entries.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_fnmatch.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/charset.h"
#include "base/data_place.h"
#include "base/decode.h"
#include "base/file.h"
#include "base/plat.h"
#include "base/utf8.h"
#include "config/config_internal.h"

bool zk_config_is_path(const char *key)
{
    const config_key_t *row = zk_config_key_find(key);

    return (row != NULL && row->type == CONFIG_TYPE_PATH) || apr_fnmatch("*.location", key, 0) == APR_SUCCESS ||
           apr_fnmatch("*Path", key, 0) == APR_SUCCESS || strcmp(key, "audit.file") == 0 ||
           strcmp(key, "enforce.auth.digestUsers") == 0;
}

/* Move the content of BUFFER to POOL. */
static const char *take_text(zk_buffer_t *buffer, apr_pool_t *pool)
{
    size_t size = zk_buffer_size(buffer);
    const char *text = size > 0 ? apr_pstrmemdup(pool, (const char *)zk_buffer_bytes(buffer), size) : "";

    zk_buffer_free(buffer);
    return text;
}

/* ---- backslashes ---- */

bool zk_config_is_windows_path(const char *raw)
{
    return (apr_isalpha(raw[0]) && raw[1] == ':') || raw[0] == '\\';
}

/* True if AT starts with \uXXXX. */
static bool is_code(const char *at)
{
    return at[0] == '\\' && at[1] == 'u' && strspn(at + 2, "0123456789abcdefABCDEF") >= 4;
}

/* True if AT starts with a backslash that nobody would write as an escape. */
static bool is_separator(const char *at)
{
    return at[0] == '\\' && strchr("\\ :=/", at[1]) == NULL && !is_code(at);
}

static bool is_continuation(const char *at)
{
    return at[0] == '\\' && (at[1] == '\r' || at[1] == '\n');
}

/* True if TEST holds at an unescaped position of TEXT. */
static bool contains(const char *text, bool (*test)(const char *at))
{
    for (; *text != '\0'; text += text[0] == '\\' && text[1] != '\0' ? 2 : 1)
        if (test(text))
            return true;
    return false;
}

/* True if TEXT uses single backslashes as separators.  In a relative path it can do so only on Windows. */
static bool has_separators(const char *text, apr_pool_t *pool)
{
    return contains(text, is_separator) && (zk_config_is_windows_path(text) || plat_config_root(pool) != NULL);
}

/* The value that Java reads from RAW; NULL if it is malformed. */
static const char *unescape(const char *raw, apr_pool_t *pool)
{
    const char *line = apr_pstrcat(pool, "key=", raw, NULL);
    apr_array_header_t *entries;

    return zk_properties_parse(&entries, line, strlen(line), pool, NULL) == APR_SUCCESS
               ? APR_ARRAY_IDX(entries, 0, zk_property_t).value
               : NULL;
}

/* The path that the UTF-8 TEXT means; NULL if TEXT is NULL or malformed. */
static const char *read_typed(const char *text, apr_pool_t *pool)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    bool keeps_separators;

    if (text == NULL)
        return NULL;
    keeps_separators = has_separators(text, pool) && !contains(text, is_code);
    if (keeps_separators && strspn(text, "\\") == 2) /* a share */
        zk_buffer_append(&out, "\\\\", 2);
    for (const char *end = text + strlen(text); text < end;) {
        uint32_t point;

        if (text[0] == '\\' && text[1] != '\0') {
            if (keeps_separators && is_separator(text))
                zk_buffer_append(&out, "\\\\", 2);
            else if ((uint8_t)text[1] < 0x80)
                zk_buffer_append(&out, "\\", 1);
            text++;
        }
        text += zk_utf8_next(text, (size_t)(end - text), &point);
        zk_properties_append(&out, point);
    }
    return unescape(take_text(&out, pool), pool);
}

/* ---- encodings ---- */

static const char *from_gbk(const char *raw, apr_pool_t *pool)
{
    zk_buffer_t out = ZK_BUFFER_INIT;
    bool is_valid = zk_charset_decode(&out, ZK_CHARSET_GBK, zk_str(raw));
    const char *text = take_text(&out, pool);

    return is_valid ? text : NULL;
}

static const char *from_latin1(const char *raw, apr_pool_t *pool)
{
    zk_buffer_t out = ZK_BUFFER_INIT;

    for (; *raw != '\0'; raw++)
        zk_utf8_append(&out, (uint8_t)*raw);
    return take_text(&out, pool);
}

/* Two Chinese characters are four non-ASCII bytes in a row, which words in ISO-8859-1 do not have. */
static bool is_unlike_latin1(const char *raw)
{
    int run = 0;

    for (; *raw != '\0' && run < 4; raw++)
        run = (uint8_t)*raw >= 0x80 ? run + 1 : 0;
    return run == 4;
}

/* RAW as UTF-8; NULL if it is not in UTF-8, the code page of Windows or ISO-8859-1. */
static const char *decode(const char *raw, apr_pool_t *pool)
{
    const char *text = zk_charset_is_likely_utf8(zk_str(raw)) ? raw : plat_code_page_text(raw, pool);

    return text != NULL || is_unlike_latin1(raw) ? text : from_latin1(raw, pool);
}

/* The name under which a JVM without a locale creates PATH on Unix. */
static const char *without_locale(const char *path, apr_pool_t *pool)
{
    zk_buffer_t out = ZK_BUFFER_INIT;

    zk_charset_encode(&out, ZK_CHARSET_ASCII, zk_str(path));
    return take_text(&out, pool);
}

/* ---- choosing ---- */

/* What is found at a path, from the weakest sign of use to the strongest. */
typedef enum path_use { USE_NONE, USE_PARENT, USE_EMPTY, USE_FILES, USE_DATA } path_use_t;

/* True if DIR has an entry other than version-2, or cannot be listed. */
static bool has_files(const char *dir, apr_pool_t *pool)
{
    const char *const *names;
    apr_status_t rv = zk_dir_list(&names, dir, pool, NULL);

    if (rv != APR_SUCCESS) /* a wrong reading of a path can also be an invalid name */
        return APR_STATUS_IS_EACCES(rv) || zk_file_is_dir(dir, pool);
    while (*names != NULL && (**names == '.' || strcmp(*names, "version-2") == 0))
        names++;
    return *names != NULL;
}

bool zk_config_holds_data(const char *dir, apr_pool_t *pool)
{
    return has_files(apr_pstrcat(pool, dir, "/version-2", NULL), pool);
}

static path_use_t find_use(const char *key, const char *path, const char *home, apr_pool_t *pool)
{
    bool is_data = strcmp(key, "dataDir") == 0 || strcmp(key, "dataLogDir") == 0;
    const char *name;
    char *merged;
    apr_finfo_t info;

    if (path == NULL)
        return USE_NONE;
    if (home != NULL && apr_filepath_merge(&merged, home, path, APR_FILEPATH_NATIVE, pool) == APR_SUCCESS)
        path = merged;
    else if (is_data)
        path = zk_data_place(path, pool);
    if (is_data && zk_config_holds_data(path, pool))
        return USE_DATA;
    if (apr_stat(&info, path, APR_FINFO_TYPE, pool) == APR_SUCCESS)
        return info.filetype != APR_DIR || has_files(path, pool) ? USE_FILES : USE_EMPTY;
    name = apr_filepath_name_get(path);
    path = apr_pstrmemdup(pool, path, (apr_size_t)(name - path));
    return !zk_charset_is_ascii(zk_str(path)) && !is_data && apr_stat(&info, path, APR_FINFO_TYPE, pool) == APR_SUCCESS
               ? USE_PARENT
               : USE_NONE;
}

/* Choose the reading with the strongest sign of use.  Among directories with data Java's wins, because earlier releases
 * used it; but an existing key or password file is never overridden.  Those releases rejected single separators, where
 * Java's reading depends on its working directory: see path.c.  NULL if there is no typed reading and no other one is
 * in use. */
static const char *choose(const zk_path_reading_t *reading, const char *key, const char *raw, const char *home,
                          apr_pool_t *pool)
{
    const char *java = reading->has_single_separators ? NULL : reading->java;
    const char *const others[] = {zk_utf8_is_valid(raw, strlen(raw)) ? read_typed(raw, pool) : NULL,
                                  read_typed(from_gbk(raw, pool), pool), read_typed(from_latin1(raw, pool), pool),
                                  java != NULL && plat_config_root(pool) == NULL ? without_locale(java, pool) : NULL,
                                  java};
    bool is_directory = apr_fnmatch("*[Dd]ir", key, 0) == APR_SUCCESS;
    const char *chosen = reading->typed;
    path_use_t best = find_use(key, chosen, home, pool);

    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        path_use_t use = find_use(key, others[i], home, pool);

        if (use > best || (use == best && use >= USE_FILES && others[i] == java && is_directory)) {
            best = use;
            chosen = others[i];
        }
    }
    return chosen;
}

zk_path_reading_t zk_config_read_path(const char *key, const char *raw, const char *home, apr_pool_t *pool)
{
    const char *text = decode(raw, pool);
    zk_path_reading_t reading = {.java = unescape(raw, pool), .typed = read_typed(text, pool)};

    ZK_ASSERT(reading.java != NULL);
    if (reading.typed == NULL && text != NULL)
        reading.typed = reading.java;
    reading.has_single_separators = zk_config_is_windows_path(raw) && contains(raw, is_separator);
    reading.is_ambiguous = reading.has_single_separators && contains(text != NULL ? text : raw, is_code);
    if (zk_charset_is_ascii(zk_str(raw)) && reading.typed != NULL && strcmp(reading.typed, reading.java) == 0)
        reading.chosen = reading.java;
    else
        reading.chosen = choose(&reading, key, raw, home, pool);
    reading.is_undecodable = reading.chosen == NULL;
    if (reading.typed == NULL)
        reading.typed = reading.chosen = reading.is_undecodable ? reading.java : reading.chosen;
    return reading;
}

/* ---- parsing ---- */

/* Append the SIZE bytes of LINE.  In a path such as `C:\users`, double the backslash that Java's format rejects. */
static void append_repaired(zk_buffer_t *out, const char *line, size_t size, apr_pool_t *pool)
{
    const char *text = apr_pstrmemdup(pool, line, size);
    const char *key = text + strspn(text, " \t\f");
    size_t key_size = strcspn(key, "=: \t\f");
    const char *value = key + key_size + strspn(key + key_size, "=: \t\f");

    if (strstr(value, "\\u") == NULL || strlen(text) != size || contains(value, is_code) ||
        contains(value, is_continuation) || !zk_config_is_path(apr_pstrmemdup(pool, key, key_size)) ||
        !has_separators(value, pool)) {
        zk_buffer_append(out, line, size);
        return;
    }
    for (const char *at = text; *at != '\0'; at++) {
        if (at == value && strspn(value, "\\") == 2) /* a share */
            zk_buffer_append(out, "\\\\", 2);
        if (at[0] == '\\' && (at[1] == 'u' || at[1] == '\\')) {
            zk_buffer_append(out, "\\", 1);
            at += at[1] == '\\';
        }
        zk_buffer_append(out, at, 1);
    }
}

static apr_status_t parse_repaired(apr_array_header_t **entries, const char *text, size_t size, apr_pool_t *pool,
                                   zk_note_t *note)
{
    zk_buffer_t out = ZK_BUFFER_INIT;

    zk_decode_text(&text, &size, pool);
    for (size_t length; size > 0; text += length, size -= length) {
        length = zk_properties_line_size(text, size);
        append_repaired(&out, text, length, pool);
    }
    size = zk_buffer_size(&out);
    return zk_properties_parse(entries, take_text(&out, pool), size, pool, note);
}

apr_status_t zk_config_parse(apr_array_header_t **entries, const char *text, size_t size, const char *home,
                             apr_pool_t *pool, zk_note_t *note)
{
    apr_status_t rv = zk_properties_parse(entries, text, size, pool, NULL);

    if (rv != APR_SUCCESS)
        rv = parse_repaired(entries, text, size, pool, note);
    for (int i = 0; rv == APR_SUCCESS && i < (*entries)->nelts && i < CONFIG_KEYS_MAX; i++) {
        zk_property_t *entry = &APR_ARRAY_IDX(*entries, i, zk_property_t);

        if ((entry->has_single_backslash || !zk_charset_is_ascii(zk_str(entry->raw_value))) &&
            zk_config_is_path(entry->key))
            entry->value = zk_config_read_path(entry->key, entry->raw_value, home, pool).chosen;
    }
    return rv;
}
