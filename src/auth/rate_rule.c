/* rate_rule.c -- reads the limits of rate that an operator has set, and finds the one for an identity. */
#include "auth/rate_rule.h"

#include <stdlib.h>
#include <string.h>

#include "auth/provider.h"

#define BLANKS " \t"

enum { AMOUNT_MAX = 10 * 1000 * 1000, WHOLE_IDENTITY = 1000 /* narrower than any prefix of an address */ };

/* ---- reading ---- */

/* Is WORD the text LOWER, in any letter case? */
static bool is_word(zk_str_t word, const char *lower)
{
    for (size_t i = 0; i < zk_str_size(word); i++)
        if ((word.data[i] >= 'A' && word.data[i] <= 'Z' ? word.data[i] - 'A' + 'a' : word.data[i]) != lower[i])
            return false;
    return lower[zk_str_size(word)] == '\0';
}

/* Take WORD, such as "2MB/s", which begins with a digit. */
static const char *parse_rate(zk_rate_rule_t *rule, zk_str_t word)
{
    static const struct {
        const char *name;
        zk_rate_measure_t measure;
        int64_t factor;
    } units[] = {{"/s", ZK_RATE_REQUESTS, 1}, {"kb/s", ZK_RATE_BYTES, 1 << 10}, {"mb/s", ZK_RATE_BYTES, 1 << 20},
                 {"gb/s", ZK_RATE_BYTES, 1 << 30}};
    char *unit;
    long amount = strtol(word.data, &unit, 10);

    for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
        if (!is_word(zk_str_n(unit, zk_str_size(word) - (size_t)(unit - word.data)), units[i].name))
            continue;
        if (amount < 1 || amount > AMOUNT_MAX)
            return "a rate has a number from 1 to 10000000";
        if (rule->per_second[units[i].measure] != 0)
            return "it has two rates of one kind";
        rule->per_second[units[i].measure] = amount * units[i].factor;
        return NULL;
    }
    return "a rate is a whole number, and ends in /s, KB/s, MB/s or GB/s";
}

static const char *parse_who(zk_id_t *who, const char *text)
{
    static const char *const schemes[] = {"ip", "digest", "sasl", "x509"};
    const char *colon = strchr(text, ':');

    if (colon == NULL || colon[1] == '\0')
        return "it does not end in SCHEME:ID";
    *who = (zk_id_t){zk_str_n(text, (size_t)(colon - text)), zk_str(colon + 1)};
    for (size_t i = 0; i < sizeof(schemes) / sizeof(schemes[0]); i++)
        if (is_word(who->scheme, schemes[i]))
            who->scheme = zk_str(schemes[i]);
    if (zk_str_equal_c(who->scheme, "x509") ? strstr(colon, "x509:") != NULL : strpbrk(colon, BLANKS ",") != NULL)
        return "it has more than one address or identity, or something after it; each needs a key of its own";
    if (zk_str_equal_c(who->scheme, "ip"))
        return zk_str_equal_c(who->id, "*") || zk_ip_is_valid(who->id) ? NULL : "ip: needs ADDRESS, ADDRESS/BITS or *";
    if (zk_str_equal_c(who->scheme, "digest"))
        return strchr(colon + 1, ':') == NULL ? NULL : "digest: needs the name of a user alone";
    if (zk_str_equal_c(who->scheme, "x509"))
        return zk_str_equal_c(who->id, "*") || zk_x509_id_is_valid(who->id) ? NULL : "x509: needs a subject or *";
    return zk_str_equal_c(who->scheme, "sasl") ? NULL : "the scheme is not ip, digest, sasl or x509";
}

const char *zk_rate_rule_parse(zk_rate_rule_t *rule, const char *text)
{
    zk_str_t word = zk_str_n(text, strcspn(text, BLANKS));

    rule->per_second[ZK_RATE_REQUESTS] = rule->per_second[ZK_RATE_BYTES] = 0;
    if (is_word(word, "unlimited"))
        return parse_who(&rule->who, text + word.length + strspn(text + word.length, BLANKS));
    if (*text < '0' || *text > '9')
        return "it does not begin with a rate or `unlimited`";
    while (*text >= '0' && *text <= '9') {
        size_t size = strcspn(text, BLANKS);
        const char *fault = parse_rate(rule, zk_str_n(text, size));

        if (fault != NULL)
            return fault;
        text += size + strspn(text + size, BLANKS);
    }
    return parse_who(&rule->who, text);
}

/* ---- finding ---- */

/* How narrowly WHO describes IDENTITY; -1: it does not. */
static long narrowness(const zk_id_t *who, const zk_id_t *identity)
{
    const char *bits;

    if (!zk_str_equal(who->scheme, identity->scheme))
        return -1;
    if (zk_str_equal_c(who->id, "*"))
        return 0;
    if (!zk_str_equal_c(who->scheme, "ip"))
        return zk_str_equal(who->id, zk_auth_user_name(identity)) ? WHOLE_IDENTITY : -1;
    if (!zk_ip_matches(identity->id, who->id))
        return -1;
    bits = strchr(who->id.data, '/');
    return bits != NULL ? 1 + strtol(bits + 1, NULL, 10) : WHOLE_IDENTITY;
}

int32_t zk_rate_rule_find(const zk_rate_rule_t *rules, int32_t count, const zk_id_t *identity)
{
    int32_t found = -1;
    long best = -1;

    for (int32_t i = 0; i < count; i++) {
        long fit = narrowness(&rules[i].who, identity);

        if (fit > best) {
            best = fit;
            found = i;
        }
    }
    return found;
}
