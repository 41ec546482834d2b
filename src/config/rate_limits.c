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
        return zk_config_refuse(&place, note, "there are more than %d rate limits", RULES_MAX);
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

/* ---- rules that match nobody ---- */

static bool may_be_sasl_user(const zk_sasl_credentials_t *credentials, zk_str_t name)
{
    for (size_t i = 0; i < credentials->users_count; i++)
        if (zk_str_equal_c(name, credentials->users[i].name))
            return true;
    return strcmp(credentials->mechanism, ZK_SASL_GSSAPI) == 0;
}

static bool is_digest_of(const char *id, zk_str_t name)
{
    return id != NULL && zk_str_equal(name, zk_str_n(id, strcspn(id, ":")));
}

static bool may_be_digest_user(const zk_config_t *config, zk_str_t name)
{
    for (int i = 0; config->digest_ids != NULL && i < config->digest_ids->nelts; i++)
        if (is_digest_of(APR_ARRAY_IDX(config->digest_ids, i, const char *), name))
            return true;
    return config->digest_ids == NULL || is_digest_of(config->super_digest, name);
}

static bool has_space_after_separator(const char *subject)
{
    for (const char *at = subject; (at = strstr(at + 1, ", ")) != NULL;)
        if (at[-1] != '\\')
            return true;
    return false;
}

const char *zk_config_explain_no_match(const zk_config_t *config, const zk_id_t *who)
{
    bool is_sasl = zk_str_equal_c(who->scheme, "sasl"), is_digest = zk_str_equal_c(who->scheme, "digest");
    bool is_x509 = zk_str_equal_c(who->scheme, "x509");

    if ((is_sasl && config->sasl_credentials == NULL) || (is_digest && !config->digest_auth_enabled) ||
        (is_x509 && config->client_tls == NULL))
        return "clients of this server cannot authenticate with that scheme";
    if (zk_str_equal_c(who->id, "*"))
        return NULL;
    if (is_x509)
        return has_space_after_separator(who->id.data) ? "write the subject without spaces after its commas" : NULL;
    if (*who->id.data == '"' || *who->id.data == '\'')
        return "write the name without quotes";
    if (strchr(who->id.data, '*') != NULL)
        return "* works only in place of a whole name";
    if ((is_sasl && !may_be_sasl_user(config->sasl_credentials, who->id)) ||
        (is_digest && !may_be_digest_user(config, who->id)))
        return "there is no such user";
    return NULL;
}

void zk_config_warn_of_unused_rates(zk_config_t *config)
{
    for (int i = 0; i < config->rate_rules->nelts; i++) {
        const zk_rate_rule_t *rule = &APR_ARRAY_IDX(config->rate_rules, i, zk_rate_rule_t);
        const char *reason = zk_config_explain_no_match(config, &rule->who);

        if (reason != NULL)
            zk_config_say(config, ZK_LOG_WARN, "rateLimit.%s has no effect: %s", rule->name, reason);
    }
}
