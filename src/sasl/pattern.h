/* pattern.h -- matches regular expressions as java.util.regex does, for the rules of security.auth_to_local.
 *
 * Known: classes with ranges, unions and &&; \d \w \s and their opposites; \p{Alpha} and the other names of POSIX,
 * also as [:alpha:] within a class; \Q...\E; \t \xHH \uHHHH; ^ $ \A \z \Z \b \B; greedy, lazy and possessive
 * quantifiers; groups that capture, have names, are atomic, or look ahead or behind; \1; the flags i, s, m and d.
 * Everything else is refused, not misread.  Texts are UTF-8 without line ends; classes name letters of ASCII only. */
#ifndef ZK_SASL_PATTERN_H
#define ZK_SASL_PATTERN_H

#include <stdbool.h>
#include <apr_pools.h>

#include "base/status.h"

enum {
    ZK_PATTERN_GROUPS_MAX = 32,     /* with the whole match, which is group 0 */
    ZK_PATTERN_STEPS_MAX = 1000000, /* of one search */
    ZK_PATTERN_DEPTH_MAX = 500      /* of the choices that it can take back */
};

typedef struct zk_pattern zk_pattern_t;

/* Where the groups are in the text; -1: that one took no part. */
typedef struct zk_pattern_match {
    int start[ZK_PATTERN_GROUPS_MAX], end[ZK_PATTERN_GROUPS_MAX];
} zk_pattern_match_t;

/* ZK_E_CONFIG with a NOTE if TEXT is wrong, or has what is not known here. */
apr_status_t zk_pattern_compile(const zk_pattern_t **pattern, const char *text, apr_pool_t *pool,
                                zk_note_t *note);

/* How many groups PATTERN has, with group 0. */
int zk_pattern_groups(const zk_pattern_t *pattern);

/* The number of the group NAME; -1: there is none. */
int zk_pattern_group_named(const zk_pattern_t *pattern, const char *name);

/* Find the first match in TEXT from byte FROM on.  ZK_E_NOT_FOUND: none.  ZK_E_TOO_LARGE: beyond the limits. */
apr_status_t zk_pattern_find(const zk_pattern_t *pattern, const char *text, int from,
                             zk_pattern_match_t *match);

/* The same for a match that is all of TEXT. */
apr_status_t zk_pattern_match_whole(const zk_pattern_t *pattern, const char *text);

/* The bytes of the letter at AT; 0 at the end. */
int zk_pattern_letter_bytes(const char *at);

#endif
