/* values.c -- lists every key with the value in force and where it comes from, without secrets. */
#include "config/config_internal.h"

#include <stdatomic.h>
#include <string.h>
#include <apr_strings.h>

/* MS as zoo.cfg may have it: whole hours without a unit. */
static const char *interval_text(apr_int64_t ms, apr_pool_t *pool)
{
    if (ms % CONFIG_HOUR_MS == 0)
        return apr_psprintf(pool, "%" APR_INT64_T_FMT, (apr_int64_t)(ms / CONFIG_HOUR_MS));
    if (ms % 60000 == 0)
        return apr_psprintf(pool, "%" APR_INT64_T_FMT "m", ms / 60000);
    return ms % 1000 == 0 ? apr_psprintf(pool, "%" APR_INT64_T_FMT "s", ms / 1000)
                          : apr_psprintf(pool, "%" APR_INT64_T_FMT "ms", ms);
}

/* The value of KEY in the fields of CONFIG, in POOL; NULL: none.  zk_config_adopt may be writing the field. */
static const char *text_of(const zk_config_t *config, const config_key_t *key, apr_pool_t *pool)
{
    const void *field = (const char *)config + key->offset;

    switch (key->type) {
    case CONFIG_TYPE_INT:
    case CONFIG_TYPE_DECODED:
        return apr_psprintf(pool, "%d", atomic_load((_Atomic(int32_t) *)(uintptr_t)field));
    case CONFIG_TYPE_LONG:
    case CONFIG_TYPE_DECODED_LONG:
        return apr_psprintf(pool, "%" APR_INT64_T_FMT, (apr_int64_t)atomic_load((_Atomic(int64_t) *)(uintptr_t)field));
    case CONFIG_TYPE_INTERVAL:
        return interval_text(*(const int64_t *)field, pool);
    case CONFIG_TYPE_REAL:
    case CONFIG_TYPE_REAL_LENIENT:
        return apr_psprintf(pool, "%g", *(const double *)field);
    case CONFIG_TYPE_BOOL:
    case CONFIG_TYPE_LENIENT:
        return atomic_load((atomic_bool *)(uintptr_t)field) ? "true" : "false";
    case CONFIG_TYPE_EXACT: /* WORD or its opposite */
        if (*(const bool *)field == key->meaning)
            return key->word;
        return strcmp(key->word, "no") == 0 ? "yes" : strcmp(key->word, "yes") == 0 ? "no" : "true";
    default: {
        _Atomic(const char *) *text = (void *)(uintptr_t)field;

        return atomic_load(text);
    }
    }
}

/* The entry of zoo.cfg that sets KEY; NULL: none. */
static const zk_property_t *find_entry(const zk_config_t *config, const config_key_t *key)
{
    for (int i = 0; config->entries != NULL && i < config->entries->nelts; i++) {
        const zk_property_t *entry = &APR_ARRAY_IDX(config->entries, i, zk_property_t);

        if (key->source != CONFIG_DEFINE && strcmp(entry->key, key->key) == 0)
            return entry;
    }
    return NULL;
}

/* Does the command line or the environment set KEY? */
static bool is_defined(const zk_config_t *config, const config_key_t *key)
{
    size_t prefix = strlen(ZK_CONFIG_PROPERTY_PREFIX);

    for (int i = 0; key->source != CONFIG_FILE && i < config->properties->nelts; i++) {
        const zk_config_property_t *property =
            &APR_ARRAY_IDX(config->properties, i, zk_config_property_t);
        const char *name = property->name;
        bool has_prefix = strncmp(name, ZK_CONFIG_PROPERTY_PREFIX, prefix) == 0;

        if (property->line != 0 || (key->source == CONFIG_DEFINE && has_prefix) ||
            (key->source != CONFIG_DEFINE && key->source != CONFIG_EITHER && !has_prefix))
            continue;
        if (strcmp(has_prefix ? name + prefix : name, key->key) == 0)
            return true;
    }
    return false;
}

void zk_config_visit_values(const zk_config_t *config,
                            void (*visit)(void *baton, const zk_config_value_t *value), void *baton,
                            apr_pool_t *pool)
{
    size_t count;
    const config_key_t *keys = zk_config_keys(&count);

    for (size_t i = 0; i < count; i++) {
        const zk_property_t *entry = find_entry(config, &keys[i]);
        zk_config_value_t value = {.key = keys[i].key, .text = text_of(config, &keys[i], pool), .mark = keys[i].mark};

        value.is_secret = value.text != NULL && !zk_config_may_show(keys[i].key);
        if (value.is_secret)
            value.text = NULL;
        value.from = is_defined(config, &keys[i]) ? ZK_CONFIG_FROM_PROPERTY
                     : entry != NULL              ? ZK_CONFIG_FROM_FILE
                                                  : ZK_CONFIG_FROM_DEFAULT;
        value.line = value.from == ZK_CONFIG_FROM_FILE ? entry->line : 0;
        visit(baton, &value);
    }
}
