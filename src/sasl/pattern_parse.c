/* pattern_parse.c -- makes a tree of a regular expression in Java's syntax.
 *
 * Facts: the documentation of java.util.regex.Pattern. */
#include "sasl/pattern_nodes.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <apr_cstr.h>
#include <apr_lib.h>
#include <apr_strings.h>

enum { NESTING_MAX = 50, COUNT_DIGITS_MAX = 6 };

typedef struct pattern_parser {
    const char *at;
    zk_pattern_t *pattern;
    bool ignores_case;
    int nesting;
    const char *wrong; /* the first mistake; NULL: none */
    apr_pool_t *pool;
} pattern_parser_t;

/* Note WHAT, and pretend that the expression ends here. */
static void fail(pattern_parser_t *parser, const char *what)
{
    if (parser->wrong == NULL)
        parser->wrong = what;
    parser->at = "";
}

static bool take(pattern_parser_t *parser, const char *word)
{
    bool is_there = strncmp(parser->at, word, strlen(word)) == 0;

    if (is_there)
        parser->at += strlen(word);
    return is_there;
}

/* The text up to STOP, after which the parser goes on. */
static const char *take_until(pattern_parser_t *parser, const char *stop)
{
    const char *start = parser->at;
    const char *end = strstr(start, stop);

    if (end == NULL) {
        fail(parser, apr_psprintf(parser->pool, "a '%s' is missing", stop));
        return "";
    }
    parser->at = end + strlen(stop);
    return apr_pstrmemdup(parser->pool, start, (size_t)(end - start));
}

static pattern_node_t *make(pattern_parser_t *parser, pattern_kind_t kind, pattern_node_t *inner)
{
    pattern_node_t *node = apr_pcalloc(parser->pool, sizeof(*node));

    node->kind = kind;
    node->inner = inner;
    return node;
}

/* TEXT with a backslash before each sign between \Q and \E, and without those two. */
static const char *unquote(const char *text, apr_pool_t *pool)
{
    char *plain = apr_palloc(pool, 2 * strlen(text) + 1);
    char *to = plain;
    bool is_quoted = false;

    for (; *text != '\0'; text++) {
        if (text[0] == '\\' && text[1] == (is_quoted ? 'E' : 'Q')) {
            is_quoted = !is_quoted;
            text++;
            continue;
        }
        if (is_quoted && apr_isascii(*text) && !apr_isalnum(*text))
            *to++ = '\\';
        else if (!is_quoted && text[0] == '\\' && text[1] != '\0')
            *to++ = *text++;
        *to++ = *text;
    }
    *to = '\0';
    return plain;
}

/* ---- sets of letters ---- */

static void add_range(const pattern_parser_t *parser, pattern_set_t *set, int first, int last)
{
    for (int letter = first; letter <= last; letter++) {
        set->has[letter] = true;
        if (parser->ignores_case && letter < PATTERN_OTHERS && apr_isalpha(letter))
            set->has[letter ^ ('a' - 'A')] = true;
    }
}

static void add_set(pattern_set_t *set, const pattern_set_t *more, bool is_negated)
{
    for (int i = 0; i <= PATTERN_OTHERS; i++)
        set->has[i] = set->has[i] || more->has[i] != is_negated;
}

static void add_named(pattern_parser_t *parser, pattern_set_t *set, const char *name, bool is_negated)
{
    static const char *const classes[][2] = {/* the first and the last letter of each range */
                                             {"lower", "az"},       {"upper", "AZ"},
                                             {"alpha", "azAZ"},     {"digit", "09"},
                                             {"alnum", "azAZ09"},   {"word", "azAZ09__"},
                                             {"punct", "!/:@[`{~"}, {"graph", "!~"},
                                             {"print", " ~"},       {"blank", "  \t\t"},
                                             {"space", "  \t\r"},   {"xdigit", "09afAF"},
                                             {"ascii", "\001\177"}, {"cntrl", "\001\037\177\177"}};
    pattern_set_t named = {{false}};

    for (size_t i = 0; i < sizeof(classes) / sizeof(classes[0]); i++)
        if (apr_cstr_casecmp(name, classes[i][0]) == 0) {
            for (const char *range = classes[i][1]; *range != '\0'; range += 2)
                add_range(parser, &named, range[0], range[1]);
            add_set(set, &named, is_negated);
            return;
        }
    fail(parser, apr_psprintf(parser->pool, "the class '%s' is not known here", name));
}

/* Add to SET what an escape such as \d stands for; false: none is next. */
static bool take_class_escape(pattern_parser_t *parser, pattern_set_t *set)
{
    const char *at = parser->at;
    int letter = at[0] == '\\' ? apr_tolower(at[1]) : 0;

    if (letter == 'p' && at[2] == '{') {
        parser->at += 3;
        add_named(parser, set, take_until(parser, "}"), at[1] == 'P');
        return true;
    }
    if (letter != 'd' && letter != 'w' && letter != 's')
        return false;
    parser->at += 2;
    add_named(parser, set,
              letter == 'd'   ? "digit"
              : letter == 'w' ? "word"
                              : "space",
              at[1] != letter);
    return true;
}

static int take_code(pattern_parser_t *parser, size_t digits)
{
    const char *text = apr_pstrndup(parser->pool, parser->at, digits);
    long code = strtol(text, NULL, 16);

    if (strspn(text, "0123456789abcdefABCDEF") != digits || code >= PATTERN_OTHERS) {
        fail(parser, "\\x and \\u need the code of a letter of ASCII here");
        return 0;
    }
    parser->at += digits;
    return (int)code;
}

/* One letter of ASCII, perhaps escaped. */
static int take_letter(pattern_parser_t *parser)
{
    static const char names[] = "tnrfae";
    bool is_escaped = take(parser, "\\");
    char letter = *parser->at;

    if (letter == '\0' || !apr_isascii(letter)) {
        fail(parser,
             letter == '\0' ? "it ends too early" : "a class can only name letters of ASCII here");
        return 0;
    }
    parser->at++;
    if (!is_escaped || !apr_isalnum(letter))
        return letter;
    if (letter == 'x' || letter == 'u')
        return take_code(parser, letter == 'x' ? 2 : 4);
    if (strchr(names, letter) != NULL)
        return "\t\n\r\f\a\033"[strchr(names, letter) - names];
    fail(parser, apr_psprintf(parser->pool, "\\%c is not known here", letter));
    return 0;
}

static void parse_class(pattern_parser_t *parser, pattern_set_t *set);

static void parse_member(pattern_parser_t *parser, pattern_set_t *set)
{
    const char *at = parser->at;
    int first, last;

    if (strncmp(at, "[:", 2) == 0 &&
        strncmp(at + 2 + strspn(at + 2, "abcdefghijklmnopqrstuvwxyz"), ":]", 2) == 0) {
        parser->at += 2;
        add_named(parser, set, take_until(parser, ":]"), false);
    } else if (take(parser, "[")) {
        parse_class(parser, set);
    } else if (!take_class_escape(parser, set)) {
        first = last = take_letter(parser);
        if (parser->at[0] == '-' && parser->at[1] != ']' && parser->at[1] != '[' &&
            take(parser, "-"))
            last = take_letter(parser);
        if (last < first)
            fail(parser, "a range ends before it begins");
        add_range(parser, set, first, last);
    }
}

/* Add to SET the class whose '[' was taken: the letters that all its parts between "&&" have. */
static void parse_class(pattern_parser_t *parser, pattern_set_t *set)
{
    bool is_negated = take(parser, "^");
    pattern_set_t lacking = {{false}};

    if (++parser->nesting > NESTING_MAX)
        fail(parser, "it is nested too deeply");
    do {
        pattern_set_t part = {{false}};

        do
            parse_member(parser, &part);
        while (*parser->at != '\0' && *parser->at != ']' && strncmp(parser->at, "&&", 2) != 0);
        add_set(&lacking, &part, true);
    } while (take(parser, "&&"));
    if (!take(parser, "]"))
        fail(parser, "a ']' is missing");
    parser->nesting--;
    add_set(set, &lacking, !is_negated);
}

/* ---- groups ---- */

static pattern_node_t *parse_choice(pattern_parser_t *parser);

/* Take flags such as "i-s"; those about line ends change nothing. */
static void take_flags(pattern_parser_t *parser)
{
    bool is_on = true;

    for (; *parser->at != '\0' && strchr("-ismd", *parser->at) != NULL; parser->at++)
        if (*parser->at == '-')
            is_on = false;
        else if (*parser->at == 'i')
            parser->ignores_case = is_on;
}

static void number_group(pattern_parser_t *parser, pattern_node_t *node, const char *name)
{
    if (parser->pattern->groups == ZK_PATTERN_GROUPS_MAX) {
        fail(parser, "it has too many groups");
        return;
    }
    node->group = parser->pattern->groups++;
    parser->pattern->names[node->group] = name;
}

/* The group whose '(' was taken.  Flags hold until the end of the group that they are in. */
static pattern_node_t *parse_group(pattern_parser_t *parser)
{
    pattern_node_t *node = make(parser, PATTERN_GROUP, NULL);
    bool ignored_case = parser->ignores_case;

    if (take(parser, "?=") || take(parser, "?!") || take(parser, "?<=") || take(parser, "?<!")) {
        node->kind = parser->at[-2] == '<' ? PATTERN_BEHIND : PATTERN_AHEAD;
        node->is_negated = parser->at[-1] == '!';
    } else if (take(parser, "?>")) {
        node->kind = PATTERN_ATOMIC;
    } else if (take(parser, "?<")) {
        number_group(parser, node, take_until(parser, ">"));
    } else if (take(parser, "?")) {
        take_flags(parser);
        if (take(parser, ")"))
            return node;
        if (!take(parser, ":"))
            fail(parser, "what follows '(?' is not known here");
    } else {
        number_group(parser, node, NULL);
    }
    if (++parser->nesting > NESTING_MAX)
        fail(parser, "it is nested too deeply");
    node->inner = parse_choice(parser);
    parser->nesting--;
    parser->ignores_case = ignored_case;
    if (!take(parser, ")"))
        fail(parser, "a ')' is missing");
    return node;
}

/* ---- sequences ---- */

static pattern_node_t *parse_atom(pattern_parser_t *parser)
{
    const char *at = parser->at;
    pattern_node_t *node;

    if (take(parser, "("))
        return parse_group(parser);
    node = make(parser, PATTERN_SET, NULL);
    if (take(parser, "^") || take(parser, "\\A")) {
        node->kind = PATTERN_START;
    } else if (take(parser, "$") || take(parser, "\\z") || take(parser, "\\Z")) {
        node->kind = PATTERN_END;
    } else if (take(parser, "\\b") || take(parser, "\\B")) {
        node->kind = PATTERN_BOUNDARY;
        node->is_negated = at[1] == 'B';
    } else if (at[0] == '\\' && at[1] >= '1' && at[1] <= '9' && !apr_isdigit(at[2])) {
        *node = (pattern_node_t){
            .kind = PATTERN_REFERENCE, .group = at[1] - '0', .ignores_case = parser->ignores_case};
        parser->at += 2;
    } else if (!apr_isascii(*at)) {
        node->kind = PATTERN_LETTER;
        node->letter = apr_pstrmemdup(parser->pool, at, (size_t)zk_pattern_letter_bytes(at));
        parser->at += strlen(node->letter);
    } else if (take(parser, ".")) {
        add_range(parser, &node->set, 0, PATTERN_OTHERS);
    } else if (take(parser, "[")) {
        parse_class(parser, &node->set);
    } else if (strchr("*+?{", *at) != NULL) {
        fail(parser, apr_psprintf(parser->pool, "nothing is before '%c' to be repeated", *at));
    } else if (!take_class_escape(parser, &node->set)) {
        int letter = take_letter(parser);

        add_range(parser, &node->set, letter, letter);
    }
    return node;
}

/* The number that is next; NONE without one. */
static int take_count(pattern_parser_t *parser, int none)
{
    int count = 0;
    int digits = 0;

    for (; digits < COUNT_DIGITS_MAX && apr_isdigit(*parser->at); digits++)
        count = 10 * count + (*parser->at++ - '0');
    return digits > 0 ? count : none;
}

/* ATOM with the quantifier that follows, if any. */
static pattern_node_t *parse_repeat(pattern_parser_t *parser, pattern_node_t *atom)
{
    char sign = *parser->at;
    pattern_node_t *node;

    if (sign == '\0' || strchr("*+?{", sign) == NULL)
        return atom;
    parser->at++;
    node = make(parser, PATTERN_REPEAT, atom);
    node->min = sign == '+';
    node->max = sign == '?' ? 1 : INT_MAX;
    if (sign == '{') {
        bool is_empty = *parser->at == '}';

        node->min = take_count(parser, 0);
        node->max = take(parser, ",") ? take_count(parser, INT_MAX) : node->min;
        if (is_empty || node->max < node->min || !take(parser, "}"))
            fail(parser, "{N}, {N,} or {N,M} is expected");
    }
    node->is_lazy = take(parser, "?");
    return !node->is_lazy && take(parser, "+") ? make(parser, PATTERN_ATOMIC, node) : node;
}

static pattern_node_t *parse_sequence(pattern_parser_t *parser)
{
    pattern_node_t *first = NULL;

    for (pattern_node_t **link = &first; strchr("|)", *parser->at) == NULL; link = &(*link)->next)
        *link = parse_repeat(parser, parse_atom(parser));
    return first;
}

static pattern_node_t *parse_choice(pattern_parser_t *parser)
{
    pattern_node_t *first = parse_sequence(parser);

    for (pattern_node_t **last = &first; take(parser, "|"); last = &(*last)->other) {
        *last = make(parser, PATTERN_CHOICE, *last);
        (*last)->other = parse_sequence(parser);
    }
    return first;
}

apr_status_t zk_pattern_compile(const zk_pattern_t **pattern, const char *text, apr_pool_t *pool,
                                zk_note_t *note)
{
    zk_pattern_t *made = apr_pcalloc(pool, sizeof(*made));
    pattern_parser_t parser = {.at = unquote(text, pool), .pattern = made, .pool = pool};

    made->groups = 1;
    made->first = parse_choice(&parser);
    if (*parser.at != '\0')
        fail(&parser, "a '(' is missing");
    *pattern = made;
    if (parser.wrong == NULL)
        return APR_SUCCESS;
    return zk_note(note, ZK_E_CONFIG, "the regular expression '%s' cannot be used: %s", text,
                   parser.wrong);
}
