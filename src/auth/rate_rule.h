/* rate_rule.h -- reads the limits of rate that an operator has set, and finds the one for an identity. */
#ifndef ZK_AUTH_RATE_RULE_H
#define ZK_AUTH_RATE_RULE_H

#include "auth/scheme.h"

typedef enum zk_rate_measure { ZK_RATE_REQUESTS, ZK_RATE_BYTES, ZK_RATE_MEASURES } zk_rate_measure_t;

typedef struct zk_rate_rule {
    const char *name;
    zk_id_t who;                          /* its id is as in an ACL, the user's name for `digest`, or "*" */
    int64_t per_second[ZK_RATE_MEASURES]; /* 0: no limit */
} zk_rate_rule_t;

/* Fill RULE, but for its name, from TEXT, such as "500/s 2MB/s sasl:bob"; RULE points into TEXT.  Returns NULL, or what
 * is wrong with TEXT. */
const char *zk_rate_rule_parse(zk_rate_rule_t *rule, const char *text);

/* The index of the rule for IDENTITY among COUNT RULES, -1: there is none.  Of several the narrowest counts. */
int32_t zk_rate_rule_find(const zk_rate_rule_t *rules, int32_t count, const zk_id_t *identity);

#endif
