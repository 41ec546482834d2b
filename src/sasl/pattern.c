/* pattern.c -- follows the tree of a regular expression through a text, and takes choices back in Java's order.
 *
 * The system's regexec would not do: it knows less, and takes the longest alternative where Java takes the first, so
 * that a principal would get another name here than on a Java server. */
#include "sasl/pattern_nodes.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_lib.h>

#include "base/utf8.h"

enum { ANYWHERE = -1 };

/* What is to be done when a sequence has matched. */
typedef struct rest {
    const pattern_node_t *node; /* that has the sequence inside; NULL: the match ends */
    int start; /* of the sequence; without NODE where the match has to end, or ANYWHERE */
    int count; /* of the rounds of a repetition, with this one */
    const struct rest *then;
} rest_t;

typedef struct pattern_search {
    const char *text;
    zk_pattern_match_t *match;
    int end; /* of the last match */
    int steps, depth;
    bool is_undecided;
} pattern_search_t;

static bool follow(pattern_search_t *search, const pattern_node_t *node, int at, const rest_t *rest);

int zk_pattern_letter_bytes(const char *at)
{
    int bytes = *at != '\0';

    while (!apr_isascii(*at) && zk_utf8_is_continuation(at[bytes]))
        bytes++;
    return bytes;
}

/* ---- nodes without a choice ---- */

static bool is_word(char letter)
{
    return !apr_isascii(letter) || apr_isalnum(letter) || letter == '_';
}

static int match_reference(const pattern_search_t *search, const pattern_node_t *node, const char *here)
{
    int start = search->match->start[node->group];
    size_t size = (size_t)(search->match->end[node->group] - start);

    if (start < 0 || (node->ignores_case ? apr_cstr_casecmpn(here, search->text + start, size)
                                         : strncmp(here, search->text + start, size)) != 0)
        return -1;
    return (int)size;
}

static bool is_behind(pattern_search_t *search, const pattern_node_t *node, int at)
{
    const rest_t here = {.start = at};

    for (int from = at; from >= 0; from--)
        if (!zk_utf8_is_continuation(search->text[from]) && follow(search, node->inner, from, &here))
            return true;
    return false;
}

/* How many bytes NODE takes at AT; -1: it does not match. */
static int match_simple(pattern_search_t *search, const pattern_node_t *node, int at)
{
    static const rest_t anywhere = {.start = ANYWHERE};
    const char *here = search->text + at;
    bool holds;

    switch (node->kind) {
    case PATTERN_SET:
        holds = *here != '\0' && node->set.has[apr_isascii(*here) ? *here : PATTERN_OTHERS];
        return holds ? zk_pattern_letter_bytes(here) : -1;
    case PATTERN_LETTER:
        return strncmp(here, node->letter, strlen(node->letter)) == 0 ? (int)strlen(node->letter)
                                                                      : -1;
    case PATTERN_REFERENCE:
        return match_reference(search, node, here);
    case PATTERN_ATOMIC:
        return follow(search, node->inner, at, &anywhere) ? search->end - at : -1;
    case PATTERN_AHEAD:
        holds = follow(search, node->inner, at, &anywhere);
        break;
    case PATTERN_BEHIND:
        holds = is_behind(search, node, at);
        break;
    case PATTERN_BOUNDARY:
        holds = (at > 0 && is_word(here[-1])) != is_word(*here);
        break;
    default:
        holds = node->kind == PATTERN_START ? at == 0 : *here == '\0';
    }
    return holds != node->is_negated ? 0 : -1;
}

/* ---- choices ---- */

/* As many letters of a set as there are, then fewer: this needs no depth for each. */
static bool repeat_set(pattern_search_t *search, const pattern_node_t *node, int at, const rest_t *rest)
{
    const int start = at;
    int count = 0;
    int bytes;

    for (; count < node->max && (bytes = match_simple(search, node->inner, at)) > 0; count++)
        at += bytes;
    search->steps += count;
    for (; count >= node->min; count--) {
        if (follow(search, node->next, at, rest))
            return true;
        /* Undo zk_pattern_letter_bytes.  In invalid UTF-8, a character can start with a continuation byte. */
        at--;
        while (at > start && zk_utf8_is_continuation(search->text[at]) && !apr_isascii(search->text[at - 1]))
            at--;
    }
    return false;
}

/* Go on with the repetition NODE after COUNT rounds. */
static bool repeat(pattern_search_t *search, const pattern_node_t *node, int count, int at,
                   const rest_t *rest)
{
    const rest_t again = {node, at, count + 1, rest};
    bool may_end = count >= node->min;

    if (node->inner->kind == PATTERN_SET && !node->is_lazy)
        return repeat_set(search, node, at, rest);
    return (may_end && node->is_lazy && follow(search, node->next, at, rest)) ||
           (count < node->max && follow(search, node->inner, at, &again)) ||
           (may_end && !node->is_lazy && follow(search, node->next, at, rest));
}

static bool close_group(pattern_search_t *search, int at, const rest_t *rest)
{
    int group = rest->node->group;
    int start = search->match->start[group];
    int end = search->match->end[group];

    search->match->start[group] = rest->start; /* group 0 is set again when all has matched */
    search->match->end[group] = at;
    if (follow(search, rest->node->next, at, rest->then))
        return true;
    search->match->start[group] = start;
    search->match->end[group] = end;
    return false;
}

/* A sequence has matched up to AT.  A round that took nothing ends its repetition. */
static bool go_on(pattern_search_t *search, int at, const rest_t *rest)
{
    if (rest->node == NULL) {
        search->end = at;
        return rest->start == ANYWHERE || rest->start == at;
    }
    if (rest->node->kind == PATTERN_GROUP)
        return close_group(search, at, rest);
    if (at == rest->start)
        return follow(search, rest->node->next, at, rest->then);
    return repeat(search, rest->node, rest->count, at, rest->then);
}

static bool follow_within_limits(pattern_search_t *search, const pattern_node_t *node, int at,
                                 const rest_t *rest)
{
    while (node != NULL) {
        int bytes;

        if (node->kind == PATTERN_REPEAT)
            return repeat(search, node, 0, at, rest);
        if (node->kind == PATTERN_GROUP)
            return follow(search, node->inner, at, &(rest_t){node, at, 0, rest});
        if (node->kind == PATTERN_CHOICE) { /* which is alone in its sequence */
            if (follow(search, node->inner, at, rest))
                return true;
            node = node->other;
            continue;
        }
        search->steps++;
        bytes = match_simple(search, node, at);
        if (bytes < 0)
            return false;
        at += bytes;
        node = node->next;
    }
    return go_on(search, at, rest);
}

/* Does the sequence NODE match at AT, and REST after it? */
static bool follow(pattern_search_t *search, const pattern_node_t *node, int at, const rest_t *rest)
{
    bool is_found;

    if (search->is_undecided || ++search->steps > ZK_PATTERN_STEPS_MAX ||
        search->depth == ZK_PATTERN_DEPTH_MAX) {
        search->is_undecided = true;
        return false;
    }
    search->depth++;
    is_found = follow_within_limits(search, node, at, rest);
    search->depth--;
    return is_found;
}

/* ---- the interface ---- */

/* Match at AT, and up to END. */
static apr_status_t try_at(pattern_search_t *search, const zk_pattern_t *pattern, int at, int end)
{
    bool is_found;

    for (int i = 0; i < ZK_PATTERN_GROUPS_MAX; i++)
        search->match->start[i] = search->match->end[i] = -1;
    is_found = follow(search, pattern->first, at, &(rest_t){.start = end});
    search->match->start[0] = at;
    search->match->end[0] = search->end;
    return search->is_undecided ? ZK_E_TOO_LARGE : is_found ? APR_SUCCESS : ZK_E_NOT_FOUND;
}

apr_status_t zk_pattern_find(const zk_pattern_t *pattern, const char *text, int from,
                             zk_pattern_match_t *match)
{
    pattern_search_t search = {.text = text, .match = match};
    apr_status_t rv;

    while ((rv = try_at(&search, pattern, from, ANYWHERE)) == ZK_E_NOT_FOUND && text[from] != '\0')
        from += zk_pattern_letter_bytes(text + from);
    return rv;
}

apr_status_t zk_pattern_match_whole(const zk_pattern_t *pattern, const char *text)
{
    zk_pattern_match_t match;
    pattern_search_t search = {.text = text, .match = &match};

    return try_at(&search, pattern, 0, (int)strlen(text));
}

int zk_pattern_groups(const zk_pattern_t *pattern)
{
    return pattern->groups;
}

int zk_pattern_group_named(const zk_pattern_t *pattern, const char *name)
{
    for (int i = 1; i < pattern->groups; i++)
        if (pattern->names[i] != NULL && strcmp(pattern->names[i], name) == 0)
            return i;
    return -1;
}
