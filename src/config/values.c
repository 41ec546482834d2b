/* values.c -- lists every key with the value in force, without secrets. */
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

const char *zk_config_field_text(const zk_config_t *config, const config_key_t *key, apr_pool_t *pool)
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

void zk_config_visit_values(const zk_config_t *config,
                            void (*visit)(void *baton, const zk_config_value_t *value), void *baton,
                            apr_pool_t *pool)
{
    size_t count;
    const config_key_t *keys = zk_config_keys(&count);

    for (size_t i = 0; i < count; i++) {
        zk_config_value_t value = {
            .key = keys[i].key, .text = zk_config_field_text(config, &keys[i], pool), .mark = keys[i].mark};

        value.is_secret = value.text != NULL && !zk_config_may_show(keys[i].key);
        if (value.is_secret)
            value.text = NULL;
        visit(baton, &value);
    }
}
