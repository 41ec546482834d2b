/* setting_values.c -- compares the values that two members report for a setting by their effect.
 *
 * Members report numbers and booleans in one form, but text as it was typed.  Earlier releases compare that text, so
 * the reader interprets it, not the sender. */
#include "survey/setting_values.h"

#include <apr_cstr.h>
#include <apr_strings.h>

/* The name of a digest algorithm without the optional hyphens. */
static const char *algorithm(const char *value, apr_pool_t *scratch)
{
    value = apr_array_pstrcat(scratch, apr_cstr_split(value, "-", false, scratch), '\0');
    return apr_cstr_casecmp(value, "SHA") == 0 ? "SHA1" : value;
}

static const char *client_auth(const char *value)
{
    return *value == '\0' || apr_cstr_casecmp(value, "not set") == 0 ? "need" : value;
}

/* True if the comma-separated LIST has every item of ITEMS. */
static bool has_all(const char *list, const char *items, apr_pool_t *scratch)
{
    const apr_array_header_t *present = apr_cstr_split(list, ",", true, scratch);
    const apr_array_header_t *wanted = apr_cstr_split(items, ",", true, scratch);

    for (int i = 0; i < wanted->nelts; i++)
        if (!apr_cstr_match_list(APR_ARRAY_IDX(wanted, i, const char *), present))
            return false;
    return true;
}

bool zk_setting_values_match(zk_str_t name, zk_str_t a, zk_str_t b, apr_pool_t *scratch)
{
    const char *first = zk_str_size(a) > 0 ? apr_pstrmemdup(scratch, a.data, zk_str_size(a)) : "";
    const char *second = zk_str_size(b) > 0 ? apr_pstrmemdup(scratch, b.data, zk_str_size(b)) : "";

    if (zk_str_equal(a, b))
        return true;
    if (zk_str_equal_c(name, "ssl.clientAuth") || zk_str_equal_c(name, "ssl.quorum.clientAuth"))
        return apr_cstr_casecmp(client_auth(first), client_auth(second)) == 0;
    if (zk_str_equal_c(name, "enforce.auth.schemes") || zk_str_equal_c(name, "ensembleAuthName") ||
        zk_str_equal_c(name, "quorum.auth.kerberos.accounts") || zk_str_equal_c(name, "preferredLeaders"))
        return has_all(first, second, scratch) && has_all(second, first, scratch);
    return zk_str_equal_c(name, "DigestAuthenticationProvider.digestAlg") &&
           apr_cstr_casecmp(algorithm(first, scratch), algorithm(second, scratch)) == 0;
}
