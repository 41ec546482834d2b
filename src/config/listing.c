/* listing.c -- lists every line of zoo.cfg, every property and every value in effect, with its source.
 *
 * Two versions of the file matter.  The latest one sets the reloadable settings, and has the line numbers that the
 * operator sees.  The one read at startup still sets all others. */
#include "config/listing.h"

#include <string.h>
#include <apr_hash.h>
#include <apr_strings.h>

#include "config/config_internal.h"
#include "config/entries.h"

#define PREFIX ZK_CONFIG_PROPERTY_PREFIX

typedef struct row_lister {
    const zk_config_t *config;
    const zk_config_t *defaults;
    const zk_config_changes_t *changes;
    const apr_array_header_t *defines;     /* of zk_config_property_t */
    apr_hash_t *started, *latest;          /* key -> zk_property_t: the two versions of zoo.cfg */
    apr_hash_t *started_servers, *servers; /* the same for the server list */
    apr_hash_t *listed;                    /* the keys whose value in effect has a row */
    apr_hash_t *used;                      /* the names of the properties that have a row */
    apr_array_header_t *rows;
    apr_pool_t *pool;
} row_lister_t;

/* ---- lines ---- */

/* The lines (zk_property_t) of TEXT, which the server has accepted before. */
static const apr_array_header_t *parse(zk_str_t text, apr_pool_t *pool)
{
    apr_array_header_t *lines;
    zk_note_t note;

    if (zk_str_is_null(text) || zk_config_parse(&lines, text.data, zk_str_size(text), NULL, pool, &note) != APR_SUCCESS)
        return apr_array_make(pool, 0, sizeof(zk_property_t));
    return lines;
}

static apr_hash_t *index_lines(const apr_array_header_t *lines, apr_pool_t *pool)
{
    apr_hash_t *index = apr_hash_make(pool);

    for (int i = 0; i < lines->nelts; i++) {
        const zk_property_t *line = &APR_ARRAY_IDX(lines, i, zk_property_t);

        apr_hash_set(index, line->key, APR_HASH_KEY_STRING, line);
    }
    return index;
}

static const zk_property_t *find_line(apr_hash_t *index, const char *key)
{
    return apr_hash_get(index, key, APR_HASH_KEY_STRING);
}

static bool same_text(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static bool differs(apr_hash_t *before, apr_hash_t *after, const char *key)
{
    const zk_property_t *a = find_line(before, key), *b = find_line(after, key);

    return !same_text(a != NULL ? a->value : NULL, b != NULL ? b->value : NULL);
}

/* ---- what a key does ---- */

static bool is_server_key(const char *key)
{
    return zk_server_list_is_key(key) || strcmp(key, "version") == 0;
}

static bool is_unknown(const char *key)
{
    const char *effective;
    config_name_t kind = zk_config_name_find(key, &effective);

    return zk_config_key_find(key) == NULL && !is_server_key(key) &&
           (kind == CONFIG_NAME_UNKNOWN || (kind == CONFIG_NAME_KNOWN && zk_config_has_unknown_end(key)));
}

/* Why no value of KEY has an effect; NULL: KEY is a setting. */
static const char *explain_name(const char *key, apr_pool_t *pool)
{
    const char *other;

    if (is_unknown(key)) {
        other = zk_config_name_like(key, pool);
        return other != NULL ? apr_psprintf(pool, "Unknown setting. Did you mean %s?", other) : "Unknown setting.";
    }
    if (zk_config_name_find(key, &other) == CONFIG_NAME_IDLE)
        return "Paddock accepts this setting, and does not use it.";
    return other != NULL ? apr_psprintf(pool, "Use %s instead.", other) : NULL;
}

/* True if the server has moved its list to a dynamic file, and the line of KEY changed with that. */
static bool is_saved_by_server(const row_lister_t *lister, const char *key)
{
    return lister->config->reconfig_enabled && differs(lister->started, lister->latest, "dynamicConfigFile") &&
           zk_config_is_rewritten(key, find_line(lister->latest, key) != NULL);
}

/* True if the file has changed KEY since startup, and only a restart applies that. */
static bool is_pending(const row_lister_t *lister, const char *key)
{
    return differs(lister->started, lister->latest, key) && !zk_config_is_reloadable(key) &&
           !is_saved_by_server(lister, key) && explain_name(key, lister->pool) == NULL;
}

static const zk_config_property_t *find_define(const row_lister_t *lister, const char *name)
{
    for (int i = 0; i < lister->defines->nelts; i++)
        if (strcmp(APR_ARRAY_IDX(lister->defines, i, zk_config_property_t).name, name) == 0)
            return &APR_ARRAY_IDX(lister->defines, i, zk_config_property_t);
    return NULL;
}

/* True if a property sets KEY whose name HAS_PREFIX, or lacks it. */
static bool takes_property(const char *key, bool has_prefix)
{
    const config_key_t *field = zk_config_key_find(key);
    config_source_t source = field != NULL ? field->source : is_server_key(key) ? CONFIG_FILE : CONFIG_PROPERTY;

    return source == CONFIG_EITHER || (source != CONFIG_FILE && has_prefix != (source == CONFIG_DEFINE));
}

/* The property that sets KEY if the file does not; NULL: none. */
static const zk_config_property_t *define_of(const row_lister_t *lister, const char *key)
{
    const zk_config_property_t *define = find_define(lister, apr_pstrcat(lister->pool, PREFIX, key, NULL));

    if (define != NULL && takes_property(key, true))
        return define;
    return takes_property(key, false) ? find_define(lister, key) : NULL;
}

static bool takes_line(const char *key)
{
    const config_key_t *field = zk_config_key_find(key);

    return field == NULL || field->source != CONFIG_DEFINE;
}

/* ---- rows ---- */

/* Every row passes through here, which removes its secrets. */
static void add_row(row_lister_t *lister, zk_config_row_t row)
{
    bool is_list_version = row.from == ZK_CONFIG_FROM_SERVERS && strcmp(row.key, "version") == 0;

    if (row.from == ZK_CONFIG_FROM_FILE && row.text != NULL && zk_config_is_stray(row.key, row.text, lister->pool))
        row.key = "***";
    if (row.text != NULL && !is_list_version) {
        row.text = zk_config_show_value(row.property != NULL ? row.property : row.key, row.text, lister->pool);
        row.is_secret = row.text == NULL;
    }
    APR_ARRAY_PUSH(lister->rows, zk_config_row_t) = row;
}

static void add_line(row_lister_t *lister, const zk_property_t *line, zk_config_effect_t effect, const char *remark)
{
    add_row(lister, (zk_config_row_t){.key = line->key, .text = line->value, .from = ZK_CONFIG_FROM_FILE,
                                       .line = line->line, .effect = effect, .remark = remark});
}

/* Fill ROW with the line or property that sets its key, and the text that is written there. */
static void find_source(row_lister_t *lister, zk_config_row_t *row)
{
    bool is_old = takes_line(row->key) && is_pending(lister, row->key);
    const zk_property_t *line = find_line(is_old ? lister->started : lister->latest, row->key);
    const zk_config_property_t *define = define_of(lister, row->key);

    if (line != NULL && takes_line(row->key)) {
        row->from = is_old ? ZK_CONFIG_FROM_STARTUP : ZK_CONFIG_FROM_FILE;
        row->line = is_old ? 0 : line->line;
        row->text = line->value;
    } else if (define != NULL) {
        row->from = ZK_CONFIG_FROM_PROPERTY;
        row->property = define->name;
        row->text = define->value;
        apr_hash_set(lister->used, define->name, APR_HASH_KEY_STRING, define);
    }
    if (is_old)
        row->remark = apr_pstrcat(lister->pool, find_line(lister->latest, row->key) ? "" : "Removed from the file. ",
                                  "In effect until a restart.", NULL);
}

/* Replace the written text of ROW with the value of FIELD. */
static void read_field(const row_lister_t *lister, zk_config_row_t *row, const config_key_t *field)
{
    const char *text = zk_config_field_text(lister->config, field, lister->pool);
    const char *written = row->text != NULL ? zk_config_show_value(row->key, row->text, lister->pool) : NULL;

    if (row->text == NULL && !same_text(text, zk_config_field_text(lister->defaults, field, lister->pool)))
        row->from = ZK_CONFIG_FROM_DERIVED;
    if (row->remark == NULL && written != NULL && (text == NULL || !zk_value_same_word(text, row->text)))
        row->remark = apr_psprintf(lister->pool, "Written as \"%s\".", written);
    row->text = text;
}

/* The value of KEY if the running server has changed it, and not its field; *FROM says how.  Otherwise NULL. */
static const char *find_override(const row_lister_t *lister, const char *key, zk_config_from_t *from)
{
    const char *own = apr_psprintf(lister->pool, "server.%" APR_INT64_T_FMT, (apr_int64_t)lister->config->server_id);
    const char *text = NULL;
    zk_server_list_t *list;
    const zk_member_t *me;
    zk_note_t note;

    *from = strcmp(key, "log.level") == 0 ? ZK_CONFIG_FROM_COMMAND : ZK_CONFIG_FROM_SERVERS;
    if (*from == ZK_CONFIG_FROM_COMMAND)
        return lister->changes->log_level;
    if (!zk_config_is_rewritten(key, false) || !differs(lister->started_servers, lister->servers, own) ||
        lister->changes->servers == NULL ||
        zk_server_list_parse(&list, zk_str(lister->changes->servers), true, &note) != APR_SUCCESS)
        return NULL;
    me = zk_server_list_find(list, lister->config->server_id);
    if (me != NULL && strcmp(key, "peerType") == 0)
        text = me->is_observer ? "observer" : "participant";
    else if (me != NULL && me->client_port > 0 && strcmp(key, "clientPort") == 0)
        text = apr_itoa(lister->pool, me->client_port);
    else if (me != NULL && me->client_port > 0 && strcmp(key, "clientPortAddress") == 0)
        text = apr_pstrdup(lister->pool, me->client_host);
    else if (me != NULL && me->secure_port > 0 && strcmp(key, "secureClientPort") == 0)
        text = apr_itoa(lister->pool, me->secure_port);
    else if (me != NULL && me->secure_port > 0 && strcmp(key, "secureClientPortAddress") == 0)
        text = apr_pstrdup(lister->pool, me->secure_host);
    zk_server_list_release(list);
    return text;
}

/* Add ROW as replaced while the server runs, and then the new TEXT, which came FROM elsewhere; NULL: it was removed. */
static void add_replaced(row_lister_t *lister, zk_config_row_t row, const char *text, zk_config_from_t from)
{
    row.effect = ZK_CONFIG_IGNORED;
    row.remark = from == ZK_CONFIG_FROM_COMMAND ? "Replaced by zkserver log-level." : "Replaced by a reconfiguration.";
    if (row.from == ZK_CONFIG_FROM_FILE || row.from == ZK_CONFIG_FROM_PROPERTY)
        add_row(lister, row);
    if (text != NULL)
        add_row(lister, (zk_config_row_t){.key = row.key, .text = text, .from = from});
}

static void add_server(row_lister_t *lister, zk_config_row_t row)
{
    const zk_property_t *line = find_line(lister->servers, row.key);

    if (row.from == ZK_CONFIG_FROM_DEFAULT || differs(lister->started_servers, lister->servers, row.key))
        add_replaced(lister, row, line != NULL ? line->value : NULL, ZK_CONFIG_FROM_SERVERS);
    else
        add_row(lister, row);
}

/* Add the value in effect of KEY, once. */
static void add_setting(row_lister_t *lister, const char *key)
{
    const config_key_t *field = zk_config_key_find(key);
    zk_config_row_t row = {.key = key};
    const char *why, *override;
    zk_config_from_t from;

    if (apr_hash_get(lister->listed, key, APR_HASH_KEY_STRING) != NULL)
        return;
    apr_hash_set(lister->listed, key, APR_HASH_KEY_STRING, key);
    find_source(lister, &row);
    if (is_server_key(key) && lister->changes->servers != NULL) {
        add_server(lister, row);
        return;
    }
    if (field == NULL && row.text == NULL)
        return;
    why = row.text != NULL ? zk_config_why_idle(lister->config, key, row.text) : NULL;
    why = why != NULL ? apr_psprintf(lister->pool, "Not used, because %s.", why) : explain_name(key, lister->pool);
    if (why != NULL) {
        row.effect = ZK_CONFIG_IGNORED;
        row.remark = why;
    } else if (field != NULL && strcmp(key, "root.logger") != 0 && strcmp(key, "dynamicConfigFile") != 0) {
        read_field(lister, &row, field); /* the fields of those two keep the value at startup */
    }
    override = find_override(lister, key, &from);
    if (override != NULL && !same_text(override, row.text))
        add_replaced(lister, row, override, from);
    else
        add_row(lister, row);
}

static void add_file(row_lister_t *lister, const apr_array_header_t *lines)
{
    for (int i = 0; i < lines->nelts; i++) {
        const zk_property_t *line = &APR_ARRAY_IDX(lines, i, zk_property_t);
        const zk_property_t *last = find_line(lister->latest, line->key);

        if (last != line)
            add_line(lister, line, ZK_CONFIG_IGNORED, apr_psprintf(lister->pool, "Line %d replaces it.", last->line));
        else if (!takes_line(line->key))
            add_line(lister, line, ZK_CONFIG_IGNORED, apr_psprintf(lister->pool, "Use -D%s instead.", line->key));
        else if (is_pending(lister, line->key))
            add_line(lister, line, ZK_CONFIG_PENDING, NULL);
        if (last == line)
            add_setting(lister, line->key);
    }
}

static void add_settings(row_lister_t *lister, const apr_array_header_t *lines)
{
    for (int i = 0; i < lines->nelts; i++)
        add_setting(lister, APR_ARRAY_IDX(lines, i, zk_property_t).key);
}

/* Why the property for KEY, whose name HAS_PREFIX or lacks it, does not set KEY. */
static const char *explain_define(const char *key, bool has_prefix, apr_pool_t *pool)
{
    if (takes_property(key, has_prefix))
        return "The file or another property replaces it.";
    if (is_unknown(key))
        return "Not a setting of Paddock.";
    if (takes_property(key, !has_prefix))
        return apr_psprintf(pool, "Use -D%s%s instead.", has_prefix ? "" : PREFIX, key);
    return apr_psprintf(pool, "Set %s in the file instead.", key);
}

static void add_define(row_lister_t *lister, const zk_config_property_t *define)
{
    bool has_prefix = strncmp(define->name, PREFIX, strlen(PREFIX)) == 0;
    const char *key = has_prefix ? define->name + strlen(PREFIX) : define->name;
    zk_config_row_t row = {.key = define->name, .text = define->value, .from = ZK_CONFIG_FROM_PROPERTY,
                           .property = define->name};

    if (strcmp(define->name, "sun.java.command") == 0) /* the start scripts add it, for process lists */
        return;
    if (takes_property(key, has_prefix))
        add_setting(lister, key);
    if (apr_hash_get(lister->used, define->name, APR_HASH_KEY_STRING) != NULL)
        return;
    if (!zk_config_applies_java_property(define->name, lister->pool)) {
        row.key = apr_pstrcat(lister->pool, "-D", define->name, NULL);
        row.effect = ZK_CONFIG_IGNORED;
        row.remark = explain_define(key, has_prefix, lister->pool);
    }
    add_row(lister, row);
}

const apr_array_header_t *zk_config_list_rows(const zk_config_t *config, const zk_config_changes_t *changes,
                                              apr_pool_t *pool)
{
    const apr_array_header_t *lines =
        parse(changes->reloaded != NULL ? zk_str_n(changes->reloaded, changes->reloaded_size) : config->text, pool);
    const apr_array_header_t *servers = parse(changes->servers != NULL ? zk_str(changes->servers) : ZK_STR_NULL, pool);
    row_lister_t lister = {
        .config = config,
        .defaults = zk_config_create(pool),
        .changes = changes,
        .defines = config->defines != NULL ? config->defines : config->properties,
        .started = index_lines(config->entries, pool),
        .latest = index_lines(lines, pool),
        .started_servers = index_lines(parse(config->servers->text, pool), pool),
        .servers = index_lines(servers, pool),
        .listed = apr_hash_make(pool),
        .used = apr_hash_make(pool),
        .rows = apr_array_make(pool, 512, sizeof(zk_config_row_t)),
        .pool = pool,
    };
    size_t count;
    const config_key_t *fields = zk_config_keys(&count);

    add_file(&lister, lines);
    add_settings(&lister, servers);
    add_settings(&lister, config->entries);
    for (int i = 0; i < lister.defines->nelts; i++)
        add_define(&lister, &APR_ARRAY_IDX(lister.defines, i, zk_config_property_t));
    for (size_t i = 0; i < count; i++)
        add_setting(&lister, fields[i].key);
    return lister.rows;
}
