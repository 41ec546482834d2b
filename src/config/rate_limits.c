/* rate_limits.c -- checks the keys rateLimit.NAME, and makes a rule of each. */
#include "config/config_internal.h"

#include <string.h>

#include "auth/rate_rule.h"

#define PREFIX ZK_CONFIG_PROPERTY_PREFIX "rateLimit."
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-."

enum { RULES_MAX = 1000 };

static apr_status_t add_rule(zk_config_t *config, const zk_config_property_t *property, const char *name,
                             zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, property->name + strlen(ZK_CONFIG_PROPERTY_PREFIX));
    zk_rate_rule_t rule = {.name = property->name + strlen(PREFIX)};
    const char *fault = zk_rate_rule_parse(&rule, zk_value_trim(property->value, config->pool));

    if (*rule.name == '\0' || rule.name[strspn(rule.name, NAME_CHARACTERS)] != '\0')
        return zk_config_refuse(&place, note, "the name of a limit consists of letters, digits, '_', '-' and '.'");
    if (fault != NULL)
        return zk_config_refuse(&place, note, "%s (such as '500/s ip:*' or '500/s 2MB/s sasl:bob' is expected)", fault);
    if (config->rate_rules->nelts == RULES_MAX)
        return zk_config_refuse(&place, note, "there are more than %d limits of rate", RULES_MAX);
    for (int i = 0; i < config->rate_rules->nelts; i++) {
        const zk_rate_rule_t *other = &APR_ARRAY_IDX(config->rate_rules, i, zk_rate_rule_t);

        if (zk_str_equal(other->who.scheme, rule.who.scheme) && zk_str_equal(other->who.id, rule.who.id))
            return zk_config_refuse(&place, note, "rateLimit.%s is for the same clients", other->name);
    }
    APR_ARRAY_PUSH(config->rate_rules, zk_rate_rule_t) = rule;
    return APR_SUCCESS;
}

apr_status_t zk_config_check_rate_limits(zk_config_t *config, const char *name, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    for (int i = 0; rv == APR_SUCCESS && i < config->properties->nelts; i++) {
        const zk_config_property_t *property = &APR_ARRAY_IDX(config->properties, i, zk_config_property_t);

        if (strncmp(property->name, PREFIX, strlen(PREFIX)) == 0)
            rv = add_rule(config, property, name, note);
    }
    return rv;
}
