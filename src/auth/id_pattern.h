/* id_pattern.h -- reads and matches the identities that an operator names in rate limits and subtree rules.
 *
 * A pattern is SCHEME:ID as in an ACL, except that a digest has only its user, and that "*" stands for any id. */
#ifndef ZK_AUTH_ID_PATTERN_H
#define ZK_AUTH_ID_PATTERN_H

#include "wire/records.h"

/* Fill WHO with views into TEXT.  Returns NULL, or what is wrong with TEXT. */
const char *zk_id_pattern_parse(zk_id_t *who, const char *text);

/* How narrowly WHO describes IDENTITY: 0 or more, and higher for a narrower pattern; -1 if it does not match. */
long zk_id_pattern_match(const zk_id_t *who, const zk_id_t *identity);

/* Is WORD the text LOWER, in any letter case? */
bool zk_id_pattern_is_word(zk_str_t word, const char *lower);

#endif
