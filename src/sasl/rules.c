/* rules.c -- parses the rules of security.auth_to_local, and applies them to principals. */
#include "sasl/rules.h"

#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>
#include <apr_tables.h>

#include "sasl/pattern.h"

enum { NAME_BYTES_MAX = 1024 };

typedef struct rule {
    const char *text; /* as written, for messages */
    bool is_default;
    int components;            /* of the names that it is for; names have 1 or 2 */
    const char *format;        /* such as "$1@$0" */
    const zk_pattern_t *match; /* the whole formatted name has to match; NULL: any does */
    const zk_pattern_t *from;  /* NULL: nothing is replaced */
    const char *to;            /* may have $N and ${NAME}, and a backslash before a literal sign */
    bool replaces_all;
} rule_t;

struct zk_sasl_rules {
    apr_array_header_t *rules; /* of rule_t */
    const char *default_realm;
    bool removes_host, removes_realm;
};

/* A principal in its parts; NULL: not there. */
typedef struct name {
    const char *parts[3]; /* realm, first component, second component */
} name_t;

/* ---- parsing ---- */

/* The text from *AT to the next STOP, after which *AT continues; NULL: there is none. */
static const char *take_until(const char **at, char stop, apr_pool_t *pool)
{
    const char *end = strchr(*at, stop);
    const char *text = end != NULL ? apr_pstrmemdup(pool, *at, (size_t)(end - *at)) : NULL;

    if (end != NULL)
        *at = end + 1;
    return text;
}

/* Does every '$' of FORMAT have a digit up to MAX after it? */
static bool has_valid_numbers(const char *format, int max)
{
    for (; *format != '\0'; format++)
        if (*format == '$' && (!apr_isdigit(format[1]) || format[1] - '0' > max))
            return false;
    return true;
}

/* The group of FROM that the text at *AT, after a '$', names; *AT continues after it.  -1: it names none.  Digits
 * after the first one count while FROM has such a group. */
static int take_group(const char **at, const zk_pattern_t *from, apr_pool_t *pool)
{
    const char *name;
    int group;

    if (**at == '{') {
        ++*at;
        name = take_until(at, '}', pool);
        return name != NULL ? zk_pattern_group_named(from, name) : -1;
    }
    if (!apr_isdigit(**at))
        return -1;
    for (group = *(*at)++ - '0';
         apr_isdigit(**at) && 10 * group + (**at - '0') < zk_pattern_groups(from); ++*at)
        group = 10 * group + (**at - '0');
    return group;
}

/* The replacement of RULE, with the groups that MATCH (NULL: none) found in TEXT; NULL: a '$' in it names no usable
 * group. */
static const char *replacement(const rule_t *rule, const char *text,
                               const zk_pattern_match_t *match, apr_pool_t *pool)
{
    const char *result = "";
    const char *at = rule->to;

    while (*at != '\0') {
        const char *part;
        int group;

        if (*at != '$') {
            at += *at == '\\' && at[1] != '\0';
            result = apr_pstrcat(pool, result, apr_pstrmemdup(pool, at++, 1), NULL);
            continue;
        }
        at++;
        group = take_group(&at, rule->from, pool);
        if (group < 0 || group >= zk_pattern_groups(rule->from) || !zk_pattern_group_is_reliable(rule->from, group))
            return NULL;
        if (match == NULL || match->start[group] < 0)
            continue;
        part = apr_pstrmemdup(pool, text + match->start[group],
                              (size_t)(match->end[group] - match->start[group]));
        result = apr_pstrcat(pool, result, part, NULL);
    }
    return result;
}

/* Parse "FROM/TO/" at *AT. */
static apr_status_t parse_replacement(rule_t *rule, const char **at, apr_pool_t *pool,
                                      zk_note_t *note)
{
    const char *expression = take_until(at, '/', pool);
    apr_status_t rv;

    rule->to = take_until(at, '/', pool);
    if (expression == NULL || rule->to == NULL)
        return zk_note(note, ZK_E_CONFIG, "s/FROM/TO/ is expected");
    rule->replaces_all = **at == 'g';
    *at += rule->replaces_all;
    rv = zk_pattern_compile(&rule->from, expression, false, pool, note);
    if (rv == APR_SUCCESS && replacement(rule, "", NULL, pool) == NULL)
        return zk_note(note, ZK_E_CONFIG, "a '$' in '%s' names no group, or " ZK_PATTERN_UNRELIABLE,
                       rule->to);
    return rv;
}

/* Parse the rule at *AT, which begins with "RULE:[". */
static apr_status_t parse_rule(rule_t *rule, const char **at, apr_pool_t *pool, zk_note_t *note)
{
    const char *components;
    const char *expression;
    apr_status_t rv = APR_SUCCESS;

    *at += strlen("RULE:[");
    components = take_until(at, ':', pool);
    if (components == NULL || strlen(components) != 1 || !apr_isdigit(*components))
        return zk_note(note, ZK_E_CONFIG, "[1:... or [2:... is expected, the number of components");
    rule->components = *components - '0';
    rule->format = take_until(at, ']', pool);
    if (rule->format == NULL || !has_valid_numbers(rule->format, rule->components))
        return zk_note(note, ZK_E_CONFIG, "in [%d:...] there are $0 for the realm and $1%s",
                       rule->components, rule->components == 2 ? " and $2" : "");
    if (**at == '(') {
        ++*at;
        expression = take_until(at, ')', pool);
        rv = expression == NULL ? zk_note(note, ZK_E_CONFIG, "a ')' is missing")
                                : zk_pattern_compile(&rule->match, expression, true, pool, note);
    }
    if (rv != APR_SUCCESS || strncmp(*at, "s/", 2) != 0)
        return rv;
    *at += 2;
    return parse_replacement(rule, at, pool, note);
}

apr_status_t zk_sasl_rules_create(zk_sasl_rules_t **rules, const zk_sasl_rules_settings_t *settings,
                                  apr_pool_t *pool, zk_note_t *note)
{
    zk_sasl_rules_t *made = apr_pcalloc(pool, sizeof(*made));
    const char *at = apr_pstrdup(pool, settings->text != NULL ? settings->text : "DEFAULT");

    *rules = NULL;
    made->rules = apr_array_make(pool, 2, sizeof(rule_t));
    made->default_realm = apr_pstrdup(pool, settings->default_realm);
    made->removes_host = settings->removes_host;
    made->removes_realm = settings->removes_realm;
    while (at += strspn(at, " \t\r\n\f\v"), *at != '\0') {
        const char *start = at;
        rule_t rule = {.is_default = strncmp(at, "DEFAULT", 7) == 0};
        apr_status_t rv = APR_SUCCESS;

        if (rule.is_default)
            at += 7;
        else if (strncmp(at, "RULE:[", 6) != 0)
            return zk_note(note, ZK_E_CONFIG, "Invalid rule: %s: DEFAULT or RULE:[...] is expected",
                           start);
        else
            rv = parse_rule(&rule, &at, pool, note);
        if (rv != APR_SUCCESS)
            return zk_note_prefix(note, rv, "Invalid rule: %s", start);
        rule.text = apr_pstrmemdup(pool, start, (size_t)(at - start));
        APR_ARRAY_PUSH(made->rules, rule_t) = rule;
    }
    *rules = made;
    return APR_SUCCESS;
}

/* ---- applying ---- */

/* Split PRINCIPAL as "first@REALM" or "first/second@REALM"; false: it is neither. */
static bool split(name_t *name, const char *principal, apr_pool_t *pool)
{
    const char *at = strchr(principal, '@');
    const char *slash = strchr(principal, '/');

    if (at == NULL || strpbrk(at + 1, "@/") != NULL || (slash != NULL && slash > at) ||
        strlen(principal) > NAME_BYTES_MAX)
        return false;
    if (slash != NULL && memchr(slash + 1, '/', (size_t)(at - slash - 1)) != NULL)
        return false;
    name->parts[0] = at + 1;
    name->parts[1] =
        apr_pstrmemdup(pool, principal, (size_t)((slash != NULL ? slash : at) - principal));
    name->parts[2] =
        slash != NULL ? apr_pstrmemdup(pool, slash + 1, (size_t)(at - slash - 1)) : NULL;
    return *name->parts[0] != '\0' && *name->parts[1] != '\0';
}

/* FORMAT with the parts of NAME. */
static const char *format_name(const char *format, const name_t *name, apr_pool_t *pool)
{
    const char *text = "";
    const char *dollar;

    for (; (dollar = strchr(format, '$')) != NULL; format = dollar + 2)
        text = apr_pstrcat(pool, text, apr_pstrmemdup(pool, format, (size_t)(dollar - format)),
                           name->parts[dollar[1] - '0'], NULL);
    return apr_pstrcat(pool, text, format, NULL);
}

/* Make the replacements of RULE in *TEXT. */
static apr_status_t replace(const rule_t *rule, const char **text, apr_pool_t *pool)
{
    const char *result = "";
    zk_pattern_match_t match;
    int copied = 0;
    int from = 0;
    apr_status_t rv;

    while ((rv = zk_pattern_find(rule->from, *text, from, &match)) == APR_SUCCESS) {
        bool is_empty = match.end[0] == match.start[0];

        result = apr_pstrcat(
            pool, result, apr_pstrmemdup(pool, *text + copied, (size_t)(match.start[0] - copied)),
            replacement(rule, *text, &match, pool), NULL);
        copied = match.end[0];
        if (!rule->replaces_all || (is_empty && (*text)[copied] == '\0'))
            break;
        from = copied + (is_empty ? zk_pattern_letter_bytes(*text + copied) : 0);
    }
    *text = apr_pstrcat(pool, result, *text + copied, NULL);
    return rv == ZK_E_NOT_FOUND ? APR_SUCCESS : rv;
}

/* The *SHORT_NAME that RULE gives NAME.  ZK_E_NOT_FOUND: it does not apply; other errors: that is not known. */
static apr_status_t apply(const zk_sasl_rules_t *rules, const rule_t *rule, const name_t *name,
                          const char **short_name, apr_pool_t *pool)
{
    zk_pattern_match_t match;
    apr_status_t rv = APR_SUCCESS;

    *short_name = name->parts[1];
    if (rule->is_default)
        return strcmp(name->parts[0], rules->default_realm) == 0 ? APR_SUCCESS : ZK_E_NOT_FOUND;
    if (rule->components != (name->parts[2] != NULL ? 2 : 1))
        return ZK_E_NOT_FOUND;
    *short_name = format_name(rule->format, name, pool);
    if (rule->match != NULL)
        rv = zk_pattern_find(rule->match, *short_name, 0, &match);
    return rv == APR_SUCCESS && rule->from != NULL ? replace(rule, short_name, pool) : rv;
}

apr_status_t zk_sasl_rules_apply(const zk_sasl_rules_t *rules, const char **identity,
                                 const char *principal, apr_pool_t *pool, zk_note_t *note)
{
    const char *short_name = NULL;
    const rule_t *rule = NULL;
    apr_status_t rv = ZK_E_NOT_FOUND;
    name_t name;
    int i;

    if (!split(&name, principal, pool))
        return zk_note(note, ZK_E_NOT_FOUND,
                       "the principal has neither the form NAME@REALM nor NAME/HOST@REALM");
    for (i = 0; i < rules->rules->nelts && rv == ZK_E_NOT_FOUND; i++) {
        rule = &APR_ARRAY_IDX(rules->rules, i, rule_t);
        rv = apply(rules, rule, &name, &short_name, pool);
    }
    if (rv == ZK_E_TOO_LARGE)
        return zk_note(note, ZK_E_NOT_FOUND,
                       "the auth_to_local rule %s takes too many steps for %s: simplify it",
                       rule->text, principal);
    if (rv == ZK_E_UNSUPPORTED)
        return zk_note(note, ZK_E_NOT_FOUND,
                       "the auth_to_local rule %s cannot be applied: the principal is not UTF-8, has a line end, "
                       "U+017F or U+212A, or has word boundaries that depend on the version of Java",
                       rule->text);
    if (rv != APR_SUCCESS)
        return zk_note(
            note, ZK_E_NOT_FOUND,
            "No rules applied to %s; the default realm is '%s', and security.auth_to_local "
            "needs a RULE for others",
            principal, rules->default_realm);
    if (*short_name == '\0' || strpbrk(short_name, "/@") != NULL)
        return zk_note(note, ZK_E_NOT_FOUND, "Non-simple name '%s' after auth_to_local rule %s",
                       short_name, rule->text);
    *identity = apr_pstrcat(
        pool, short_name, name.parts[2] != NULL && !rules->removes_host ? "/" : "",
        name.parts[2] != NULL && !rules->removes_host ? name.parts[2] : "",
        rules->removes_realm ? "" : "@", rules->removes_realm ? "" : name.parts[0], NULL);
    return APR_SUCCESS;
}
