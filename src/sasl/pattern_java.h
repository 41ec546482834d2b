/* pattern_java.h -- translates a regular expression from Java's syntax to that of PCRE2. */
#ifndef ZK_SASL_PATTERN_JAVA_H
#define ZK_SASL_PATTERN_JAVA_H

#include <stdint.h>

#include "sasl/pattern.h"

typedef struct zk_pattern_translation {
    const char *text; /* in which group N has the name gN */
    int groups;       /* with group 0 */
    const char *names[ZK_PATTERN_GROUPS_MAX];
    uint32_t unreliable; /* a bit for each group that may capture another text in Java */
    bool ignores_case;   /* in any part */
    bool has_word_boundary; /* the text then refers to a group named word, which the caller defines */
} zk_pattern_translation_t;

/* Returns NULL, or the reason why EXPRESSION is rejected.  PCRE2 finds the remaining mistakes. */
const char *zk_pattern_translate(zk_pattern_translation_t *result, const char *expression, apr_pool_t *pool);

#endif
