/* id_pattern.c -- reads and matches the identities that an operator names in rate limits and subtree rules. */
#include "auth/id_pattern.h"

#include <stdlib.h>
#include <string.h>

#include "auth/provider.h"

#define BLANKS " \t"

enum { WHOLE_IDENTITY = 1000 }; /* narrower than any prefix of an address */

bool zk_id_pattern_is_word(zk_str_t word, const char *lower)
{
    for (size_t i = 0; i < zk_str_size(word); i++)
        if ((word.data[i] >= 'A' && word.data[i] <= 'Z' ? word.data[i] - 'A' + 'a' : word.data[i]) != lower[i])
            return false;
    return lower[zk_str_size(word)] == '\0';
}

const char *zk_id_pattern_parse(zk_id_t *who, const char *text)
{
    static const char *const schemes[] = {"ip", "digest", "sasl", "x509"};
    const char *colon = strchr(text, ':');

    if (colon == NULL || colon[1] == '\0')
        return "it does not end in SCHEME:ID";
    *who = (zk_id_t){zk_str_n(text, (size_t)(colon - text)), zk_str(colon + 1)};
    for (size_t i = 0; i < sizeof(schemes) / sizeof(schemes[0]); i++)
        if (zk_id_pattern_is_word(who->scheme, schemes[i]))
            who->scheme = zk_str(schemes[i]);
    if (zk_str_equal_c(who->scheme, "x509") ? strstr(colon, "x509:") != NULL : strpbrk(colon, BLANKS ",") != NULL)
        return "it has more than one address or identity, or something after it; each needs a line of its own";
    if (zk_str_equal_c(who->scheme, "ip"))
        return zk_str_equal_c(who->id, "*") || zk_ip_is_valid(who->id) ? NULL : "ip: needs ADDRESS, ADDRESS/BITS or *";
    if (zk_str_equal_c(who->scheme, "digest"))
        return strchr(colon + 1, ':') == NULL ? NULL : "digest: needs the name of a user alone";
    if (zk_str_equal_c(who->scheme, "x509"))
        return zk_str_equal_c(who->id, "*") || zk_x509_id_is_valid(who->id) ? NULL : "x509: needs a subject or *";
    return zk_str_equal_c(who->scheme, "sasl") ? NULL : "the scheme is not ip, digest, sasl or x509";
}

long zk_id_pattern_match(const zk_id_t *who, const zk_id_t *identity)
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
