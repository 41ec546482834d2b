/* keys.c -- holds the table of keys, and stores values in their fields.
 *
 * Invariants
 *   1. Every row of config.def with a field is one element of `keys`; no other code maps keys to
 *      fields.
 *   2. A field changes only through zk_config_set, which has checked the value, or by a check that
 *      logs it. */
#include "config/config_internal.h"

#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "base/pasted.h"

#define FIELD(name) offsetof(zk_config_t, name)
#define ROW(kind, from, name, field, marked, ...)                                                  \
    {.type = CONFIG_TYPE_##kind, .source = CONFIG_##from, .key = name,                             \
     .offset = FIELD(field), .mark = ZK_MARK_##marked, __VA_ARGS__},

static const config_key_t keys[] = {
#define ZK_CONFIG_INT(source, key, field, def, low, high, mark, help)                              \
    ROW(INT, source, key, field, mark, .number = (def), .min = (low), .max = (high))
#define ZK_CONFIG_LONG(source, key, field, def, low, high, mark, help)                             \
    ROW(LONG, source, key, field, mark, .number = (def), .min = (low), .max = (high))
#define ZK_CONFIG_INTERVAL(source, key, field, def, mark, help)                                    \
    ROW(INTERVAL, source, key, field, mark, .number = (def) * CONFIG_HOUR_MS, .min = INT32_MIN, .max = INT32_MAX)
#define ZK_CONFIG_DECODED(source, key, field, def, low, high, mark, help)                          \
    ROW(DECODED, source, key, field, mark, .number = (def), .min = (low), .max = (high))
#define ZK_CONFIG_DECODED_LONG(source, key, field, def, low, high, mark, help)                     \
    ROW(DECODED_LONG, source, key, field, mark, .number = (def), .min = (low), .max = (high))
#define ZK_CONFIG_REAL(source, key, field, def, mark, help) ROW(REAL, source, key, field, mark, .real = (def))
#define ZK_CONFIG_REAL_LENIENT(source, key, field, def, mark, help)                                \
    ROW(REAL_LENIENT, source, key, field, mark, .real = (def))
#define ZK_CONFIG_BOOL(source, key, field, def, mark, help)                                        \
    ROW(BOOL, source, key, field, mark, .number = (def), .max = 1)
#define ZK_CONFIG_LENIENT(source, key, field, def, mark, help)                                     \
    ROW(LENIENT, source, key, field, mark, .number = (def), .max = 1)
#define ZK_CONFIG_EXACT(source, key, field, def, exact, truth, mark, help)                         \
    ROW(EXACT, source, key, field, mark, .number = (def), .max = 1, .word = (exact), .meaning = (truth))
#define ZK_CONFIG_TEXT(source, key, field, def, mark, help) ROW(TEXT, source, key, field, mark, .text = (def))
#define ZK_CONFIG_PATH(source, key, field, def, mark, help) ROW(PATH, source, key, field, mark, .text = (def))
#include "config/config.def"
};

typedef struct name_row {
    const char *key;
    config_name_t is;
    const char *effective;
} name_row_t;

static const name_row_t names[] = {
#define ZK_CONFIG_KNOWN(key) {key, CONFIG_NAME_KNOWN, NULL},
#define ZK_CONFIG_IDLE(key) {key, CONFIG_NAME_IDLE, NULL},
#define ZK_CONFIG_RENAMED(key, effective) {key, CONFIG_NAME_RENAMED, effective},
#include "config/config.def"
};

static const char *const prefixes[] = {
#define ZK_CONFIG_KNOWN_PREFIX(prefix, mark) prefix,
#include "config/config.def"
};

const config_key_t *zk_config_keys(size_t *count)
{
    *count = sizeof(keys) / sizeof(keys[0]);
    return keys;
}

const config_key_t *zk_config_key_find(const char *key)
{
    size_t i;

    for (i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
        if (strcmp(keys[i].key, key) == 0)
            return &keys[i];
    return NULL;
}

config_name_t zk_config_name_find(const char *key, const char **effective)
{
    size_t i;

    *effective = NULL;
    for (i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        if (strcmp(names[i].key, key) == 0) {
            *effective = names[i].effective;
            return names[i].is;
        }
    for (i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++)
        if (strncmp(prefixes[i], key, strlen(prefixes[i])) == 0)
            return CONFIG_NAME_KNOWN;
    return CONFIG_NAME_UNKNOWN;
}

/* Do A and B differ only in letter case, or in one letter that is missing, added, changed or
 * swapped with its neighbour. */
static bool is_near(const char *a, const char *b)
{
    size_t na = strlen(a);
    size_t nb = strlen(b);
    size_t head = 0;
    size_t tail = 0;

    if (zk_value_same_word(a, b))
        return true;
    if (na < 5 || nb < 5 || na > nb + 1 || nb > na + 1)
        return false;
    while (a[head] != '\0' && a[head] == b[head])
        head++;
    while (tail < na - head && tail < nb - head && a[na - 1 - tail] == b[nb - 1 - tail])
        tail++;
    if (na - head - tail <= 1 && nb - head - tail <= 1)
        return true;
    return na == nb && na - head - tail == 2 && a[head] == b[head + 1] && a[head + 1] == b[head];
}

/* Correct misspelt keys of members: `Server.1` and `sever.1` become `server.1`. */
static const char *member_like(const char *key, apr_pool_t *pool)
{
    static const char *const kinds[] = {"server", "weight", "group"};
    const char *dot = strchr(key, '.');
    const char *kind;
    size_t i;

    if (dot == NULL || dot[1] == '\0' || dot[1 + strspn(dot + 1, "0123456789")] != '\0')
        return NULL;
    kind = apr_pstrmemdup(pool, key, (apr_size_t)(dot - key));
    for (i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
        if (is_near(kind, kinds[i]))
            return apr_pstrcat(pool, kinds[i], dot, NULL);
    return NULL;
}

const char *zk_config_name_like(const char *key, apr_pool_t *pool)
{
    size_t i;

    if (strncmp(key, ZK_CONFIG_PROPERTY_PREFIX, strlen(ZK_CONFIG_PROPERTY_PREFIX)) == 0)
        key += strlen(ZK_CONFIG_PROPERTY_PREFIX);
    for (i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
        if (keys[i].source != CONFIG_DEFINE && is_near(key, keys[i].key))
            return keys[i].key;
    if (zk_value_same_word(key, "4lw.command.whitelist") ||
        zk_value_same_word(key, "4lw.whitelist"))
        return "4lw.commands.whitelist";
    for (i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        if (names[i].is == CONFIG_NAME_KNOWN && is_near(key, names[i].key))
            return names[i].key;
    return member_like(key, pool);
}

const char *zk_config_hint(const zk_config_t *config, const char *key)
{
    int i;

    for (i = 0; i < config->entries->nelts; i++) {
        const zk_property_t *entry = &APR_ARRAY_IDX(config->entries, i, zk_property_t);
        const char *like = zk_config_key_find(entry->key) == NULL
                               ? zk_config_name_like(entry->key, config->pool)
                               : NULL;

        if (like != NULL && strcmp(like, key) == 0)
            return apr_psprintf(config->pool, "; line %d has '%s': did you mean '%s'?", entry->line,
                                entry->key, key);
    }
    return "";
}

/* ---- fields ---- */

static void store_number(zk_config_t *config, const config_key_t *key, int64_t value)
{
    char *field = (char *)config + key->offset;

    switch (key->type) {
    case CONFIG_TYPE_INT:
    case CONFIG_TYPE_DECODED:
        *(int32_t *)(void *)field = (int32_t)value;
        break;
    case CONFIG_TYPE_LONG:
    case CONFIG_TYPE_INTERVAL:
    case CONFIG_TYPE_DECODED_LONG:
        *(int64_t *)(void *)field = value;
        break;
    case CONFIG_TYPE_BOOL:
    case CONFIG_TYPE_LENIENT:
    case CONFIG_TYPE_EXACT:
        *(bool *)(void *)field = value != 0;
        break;
    default: /* a field that holds no number */
        ZK_ASSERT(key->type == CONFIG_TYPE_INT);
    }
}

static void store_real(zk_config_t *config, const config_key_t *key, double value)
{
    *(double *)(void *)((char *)config + key->offset) = value;
}

static void store_text(zk_config_t *config, const config_key_t *key, const char *value)
{
    *(const char **)(void *)((char *)config + key->offset) = value;
}

void zk_config_set_defaults(zk_config_t *config)
{
    size_t i;

    for (i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        const config_key_t *key = &keys[i];

        if (key->type == CONFIG_TYPE_TEXT || key->type == CONFIG_TYPE_PATH)
            store_text(config, key, key->text);
        else if (key->type == CONFIG_TYPE_REAL || key->type == CONFIG_TYPE_REAL_LENIENT)
            store_real(config, key, key->real);
        else
            store_number(config, key, key->number);
    }
}

/* ---- values ---- */

static bool is_port(const config_key_t *key)
{
    return key->type == CONFIG_TYPE_INT && key->max == 65535;
}

/* Explain why VALUE is not a number, for common forms that Java's servers do not accept. */
static const char *explain_value(const char *value)
{
    if (strchr(value, '#') != NULL || strstr(value, "//") != NULL)
        return "; a comment takes a line of its own";
    if (*value == '"' || *value == '\'')
        return "; write it without quotes";
    return "";
}

static apr_status_t set_strict(zk_config_t *config, const config_key_t *key, const char *value,
                               const config_place_t *place, zk_note_t *note)
{
    bool is_long = key->type == CONFIG_TYPE_LONG;
    int64_t number = 0;

    if (!zk_value_parse_int(value, &number, is_long ? INT64_MIN : INT32_MIN,
                            is_long ? INT64_MAX : INT32_MAX))
        return zk_config_refuse(place, note,
                                "For input string: \"%s\" (a whole number from %" PRId64
                                " to %" PRId64 " is expected%s)",
                                value, key->min, key->max, explain_value(value));
    if (number >= key->min && number <= key->max) {
        store_number(config, key, number);
        return APR_SUCCESS;
    }
    if (is_port(key))
        return zk_config_refuse(place, note,
                                "port out of range:%s (%" PRId64 " to %" PRId64 " is allowed)",
                                value, key->min, key->max);
    if (number == 0 && strcmp(key->key, "tickTime") == 0)
        return zk_config_refuse(place, note,
                                "tickTime is not set (%" PRId64 " to %" PRId64 " is allowed)",
                                key->min, key->max);
    return zk_config_refuse(place, note,
                            "%s is out of range (%" PRId64 " to %" PRId64 " is allowed)", value,
                            key->min, key->max);
}

/* Facts: upstream Time.parseTimeInterval at 3.10. */
static apr_status_t set_interval(zk_config_t *config, const config_key_t *key, const char *value,
                                 const config_place_t *place, zk_note_t *note)
{
    static const struct {
        const char *name;
        int64_t ms;
    } units[] = {{"", CONFIG_HOUR_MS}, {"ms", 1}, {"s", 1000}, {"m", 60000}, {"h", CONFIG_HOUR_MS},
                 {"d", 24 * CONFIG_HOUR_MS}};
    size_t length = strspn(value, "+-0123456789");
    int64_t number = 0;

    for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++)
        if (zk_value_same_word(value + length, units[i].name) &&
            zk_value_parse_int(apr_pstrmemdup(config->pool, value, length), &number, key->min, key->max)) {
            store_number(config, key, number * units[i].ms);
            return APR_SUCCESS;
        }
    return zk_config_refuse(place, note,
                            "For input string: \"%s\" (a whole number up to %" PRId64 " is expected: of hours, or "
                            "with ms, s, m, h or d right after it%s)",
                            value, key->max, explain_value(value));
}

static void set_decoded(zk_config_t *config, const config_key_t *key, const char *value)
{
    bool is_long = key->type == CONFIG_TYPE_DECODED_LONG;
    int64_t number = 0;
    int64_t nearest;

    if (!zk_value_decode_int(value, &number, is_long ? INT64_MIN : INT32_MIN,
                             is_long ? INT64_MAX : INT32_MAX)) {
        zk_config_say(config, ZK_LOG_WARN,
                      "%s is not a valid value for %s, which keeps its default of %" PRId64, value,
                      key->key, key->number);
        store_number(config, key, key->number);
        return;
    }
    nearest = number < key->min ? key->min : number > key->max ? key->max : number;
    if (nearest != number && strcmp(key->key, "snapCount") == 0)
        zk_config_say(config, ZK_LOG_WARN,
                      "SnapCount should be 2 or more. Now, snapCount is reset to 2");
    else if (nearest != number)
        zk_config_say(config, ZK_LOG_WARN,
                      "%s=%s is out of range (%" PRId64 " to %" PRId64 " is allowed), %" PRId64
                      " is used",
                      key->key, value, key->min, key->max, nearest);
    store_number(config, key, nearest);
}

static apr_status_t set_real(zk_config_t *config, const config_key_t *key, const char *value,
                             const config_place_t *place, zk_note_t *note)
{
    double number = 0;

    if (zk_value_parse_real(value, &number)) {
        store_real(config, key, number);
        return APR_SUCCESS;
    }
    if (key->type == CONFIG_TYPE_REAL)
        return zk_config_refuse(place, note,
                                "For input string: \"%s\" (a decimal fraction is expected)", value);
    zk_config_say(config, ZK_LOG_ERROR,
                  "%s is not a valid value for %s, which keeps its default of %g", value, key->key,
                  key->real);
    store_real(config, key, key->real);
    return APR_SUCCESS;
}

static void set_lenient(zk_config_t *config, const config_key_t *key, const char *value)
{
    bool yes = zk_value_same_word(value, "true");

    if (!yes && !zk_value_same_word(value, "false"))
        zk_config_say(config, ZK_LOG_WARN, "%s=%s is neither true nor false and counts as false",
                      key->key, value);
    store_number(config, key, yes);
}

static apr_status_t set_bool(zk_config_t *config, const config_key_t *key, const char *value,
                             const config_place_t *place, zk_note_t *note)
{
    bool yes = zk_value_same_word(value, "true");
    char word[ZK_KEYWORD_BYTES];
    int32_t pasted = place->raw != NULL ? zk_pasted_in_keyword(word, place->raw, strlen(place->raw)) : ZK_PASTED_NONE;

    if (place->file == NULL) { /* -D: Boolean.parseBoolean */
        set_lenient(config, key, value);
        return APR_SUCCESS;
    }
    if (!yes && !zk_value_same_word(value, "false") && pasted != ZK_PASTED_NONE)
        return zk_config_refuse(place, note, "the value contains %s: write true or false",
                                zk_pasted_describe(pasted, config->pool));
    if (!yes && !zk_value_same_word(value, "false"))
        return zk_config_refuse(place, note, "Invalid option %s for %s. Choose 'true' or 'false.'",
                                value, key->key);
    store_number(config, key, yes);
    return APR_SUCCESS;
}

static bool means(const char *value, bool truth)
{
    static const char *const words[2][4] = {{"false", "no", "off", "0"}, {"true", "yes", "on", "1"}};

    for (size_t i = 0; i < 4; i++)
        if (zk_value_same_word(value, words[truth][i]))
            return true;
    return false;
}

/* ZooKeeper ignores synonyms of the word.  Applying one could weaken an installation, unless it closes a port. */
static void set_exact(zk_config_t *config, const config_key_t *key, const char *value)
{
    bool is_word = strcmp(value, key->word) == 0 || (key->offset == FIELD(admin_enabled) && means(value, false));

    if (!is_word && !means(value, !key->meaning))
        zk_config_say(config, ZK_LOG_WARN, "%s=%s is ignored: only exactly %s=%s has an effect", key->key, value,
                      key->key, key->word);
    store_number(config, key, is_word ? key->meaning : !key->meaning);
}

apr_status_t zk_config_set(zk_config_t *config, const config_key_t *key, const char *value,
                           const config_place_t *place, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    switch (key->type) {
    case CONFIG_TYPE_INT:
    case CONFIG_TYPE_LONG:
        return set_strict(config, key, value, place, note);
    case CONFIG_TYPE_INTERVAL:
        return set_interval(config, key, value, place, note);
    case CONFIG_TYPE_DECODED:
    case CONFIG_TYPE_DECODED_LONG:
        set_decoded(config, key, value);
        break;
    case CONFIG_TYPE_REAL:
    case CONFIG_TYPE_REAL_LENIENT:
        return set_real(config, key, value, place, note);
    case CONFIG_TYPE_BOOL:
        return set_bool(config, key, value, place, note);
    case CONFIG_TYPE_LENIENT:
        set_lenient(config, key, value);
        break;
    case CONFIG_TYPE_EXACT:
        set_exact(config, key, value);
        break;
    case CONFIG_TYPE_PATH:
        rv = zk_config_check_path(config, value, place, note);
        if (rv != APR_SUCCESS)
            return rv;
        store_text(config, key, apr_pstrdup(config->pool, value));
        break;
    case CONFIG_TYPE_TEXT:
        store_text(config, key, apr_pstrdup(config->pool, value));
        break;
    }
    return APR_SUCCESS;
}
