/* options.c -- parses a command line by the table of its command.
 *
 * apr_getopt is not used: it would take the time -2h for an option, and knows no words with one dash. */
#include "cli/options.h"

#include <stdlib.h>
#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/plat_service.h"
#include "base/value.h"
#include "cli/nearest.h"

static const zk_option_t help_option = {"--help -h", NULL, NULL, 0};
static const zk_option_t long_help_option = {"--help", NULL, NULL, 0};

/* ---- tables ---- */

const zk_option_t *zk_syntax_option(const zk_syntax_t *syntax, int index)
{
    for (int list = 0; list < ZK_SYNTAX_OPTION_LISTS; list++)
        for (const zk_option_t *option = syntax->options[list]; option != NULL && option->names != NULL; option++)
            if (index-- == 0)
                return option;
    return NULL;
}

bool zk_option_is_shown(const zk_option_t *option)
{
    return option->help != NULL && ((option->flags & ZK_OPTION_WINDOWS) == 0 || plat_service_can_install());
}

const char *zk_option_name(const zk_option_t *option, apr_pool_t *pool)
{
    return apr_pstrmemdup(pool, option->names, strcspn(option->names, " "));
}

static const char *skip_dashes(const char *word)
{
    return word + (word[0] != '-' ? 0 : word[1] != '-' ? 1 : 2);
}

/* Are the LENGTH bytes at NAME a spelling of OPTION without its dashes? */
static bool is_spelled(const zk_option_t *option, const char *name, size_t length)
{
    for (const char *at = option->names; *at != '\0'; at += strspn(at, " ")) {
        const char *spelling = skip_dashes(at);

        at = spelling + strcspn(spelling, " ");
        if ((size_t)(at - spelling) == length && strncmp(spelling, name, length) == 0)
            return true;
    }
    return false;
}

static bool is_commons_cli(const zk_syntax_t *syntax)
{
    return (syntax->flags & ZK_SYNTAX_COMMONS_CLI) != 0;
}

static const zk_option_t *find_option(const zk_syntax_t *syntax, const char *name, size_t length)
{
    const zk_option_t *option;

    for (int i = 0; (option = zk_syntax_option(syntax, i)) != NULL; i++)
        if (is_spelled(option, name, length))
            return option;
    option = is_commons_cli(syntax) ? &long_help_option : &help_option;
    return is_spelled(option, name, length) ? option : NULL;
}

const char *zk_syntax_nearest_option(const zk_syntax_t *syntax, const char *word, apr_pool_t *pool)
{
    const char *name = skip_dashes(word);
    zk_nearest_t nearest = {.typed = apr_pstrmemdup(pool, name, strcspn(name, "="))};
    const zk_option_t *option;

    for (int i = 0; (option = zk_syntax_option(syntax, i)) != NULL; i++)
        if (zk_option_is_shown(option))
            zk_nearest_offer_each(&nearest, option->names, pool);
    zk_nearest_offer(&nearest, "--help");
    return nearest.name;
}

/* ---- parsing ---- */

const char *const *zk_arguments_translate_help(int argc, const char *const *argv)
{
    static const char *help[] = {NULL, "--help", NULL};

    help[0] = argv[0];
    return argc == 2 && strcmp(argv[1], "/?") == 0 ? help : argv;
}

typedef struct parser {
    zk_arguments_t *arguments;
    const zk_syntax_t *syntax;
    const char *const *next; /* the word after the current one */
    const char *const *end;
    bool takes_options;
    apr_pool_t *pool;
} parser_t;

static void set_fault(parser_t *parser, zk_arguments_fault_t fault, const char *wrong)
{
    if (parser->arguments->fault != ZK_ARGUMENTS_OK)
        return;
    parser->arguments->fault = fault;
    parser->arguments->wrong = wrong;
}

static bool is_option(const zk_syntax_t *syntax, const char *word)
{
    char *end;

    if (word[0] != '-' || word[1] == '\0')
        return false;
    if (!is_commons_cli(syntax))
        return !apr_isdigit(word[1]);
    if (!apr_isdigit(word[1]) && word[1] != '.')
        return true;
    (void)strtod(word, &end);
    return *end != '\0';
}

/* Can WORD be the value of the option before it? */
static bool is_value(const zk_syntax_t *syntax, const char *word)
{
    const char *name = skip_dashes(word);
    const zk_option_t *option = find_option(syntax, name, strcspn(name, "="));

    if (!is_option(syntax, word) || option == &long_help_option)
        return true;
    return option == NULL && !(is_commons_cli(syntax) && *name != '\0' && find_option(syntax, name, 1) != NULL);
}

static bool was_given(const zk_arguments_t *arguments, const zk_option_t *option)
{
    for (int i = 0; i < arguments->given->nelts; i++)
        if (APR_ARRAY_IDX(arguments->given, i, zk_given_option_t).option == option)
            return true;
    return false;
}

static bool replaces_data(const parser_t *parser, const zk_option_t *option, const char *value)
{
    const char *arguments = parser->syntax->arguments;

    return parser->arguments->count == 1 && arguments != NULL && strstr(arguments, "PATH [DATA") == arguments &&
           ((option->flags & ZK_OPTION_NOT_DATA) != 0 || is_spelled(option, "help", 4)) &&
           (option->value == NULL || value != NULL);
}

/* Add OPTION, which was typed as TYPED; VALUE is NULL unless it was in the same word. */
static void add_option(parser_t *parser, const zk_option_t *option, const char *typed, const char *value)
{
    zk_arguments_t *arguments = parser->arguments;

    if (replaces_data(parser, option, value)) {
        if (option->value != NULL || is_spelled(option, "help", 4)) {
            set_fault(parser, ZK_ARGUMENTS_UNKNOWN_OPTION, typed);
            return;
        }
        arguments->flag_for_data = typed;
    }
    if (option->value != NULL && value == NULL) {
        if (parser->next == parser->end || !is_value(parser->syntax, *parser->next)) {
            set_fault(parser, ZK_ARGUMENTS_MISSING_VALUE, typed);
            return;
        }
        value = *parser->next++;
    }
    if (value != NULL && *value == '\0' && (option->flags & ZK_OPTION_NOT_EMPTY) != 0)
        set_fault(parser, ZK_ARGUMENTS_MISSING_VALUE, zk_option_name(option, parser->pool));
    if (is_spelled(option, "help", 4))
        arguments->wants_help = true;
    if ((option->flags & ZK_OPTION_ONCE) != 0 && was_given(arguments, option))
        set_fault(parser, ZK_ARGUMENTS_REPEATED_OPTION, zk_option_name(option, parser->pool));
    APR_ARRAY_PUSH(arguments->given, zk_given_option_t) = (zk_given_option_t){option, value != NULL ? value : ""};
}

/* Is LETTERS a row of options of one letter, of which only the last has a value?  -dataa is not: it is a mistyped
 * -data, even where -d takes a value. */
static bool is_cluster(const zk_syntax_t *syntax, const char *letters, apr_pool_t *scratch)
{
    for (const char *at = letters; *at != '\0'; at++) {
        const zk_option_t *option = find_option(syntax, at, 1);

        if (option == NULL)
            return false;
        if (option->value != NULL)
            return at[1 + strspn(at + 1, "0123456789")] == '\0' ||
                   (is_commons_cli(syntax) && zk_syntax_nearest_option(syntax, letters, scratch) == NULL);
    }
    return true;
}

static void take_cluster(parser_t *parser, const char *letters)
{
    for (; *letters != '\0'; letters++) {
        const zk_option_t *option = find_option(parser->syntax, letters, 1);
        const char *value = option->value != NULL && letters[1] != '\0' ? letters + 1 : NULL;

        add_option(parser, option, apr_psprintf(parser->pool, "-%c", *letters), value);
        if (option->value != NULL)
            return;
    }
}

static void take_argument(parser_t *parser, const char *word)
{
    parser->arguments->words[parser->arguments->count++] = word;
    if ((parser->syntax->flags & ZK_SYNTAX_OPTIONS_FIRST) != 0)
        parser->takes_options = false;
}

static void take_option(parser_t *parser, const char *word)
{
    const zk_syntax_t *syntax = parser->syntax;
    const char *name = skip_dashes(word);
    const char *equals = strchr(name, '=');
    const zk_option_t *option = find_option(syntax, name, strcspn(name, "="));
    const zk_option_t *first = find_option(syntax, word + 1, 1);

    if (first != NULL && (first->flags & ZK_OPTION_ATTACHED) != 0)
        add_option(parser, first, word, word + 2);
    else if (option != NULL && option->value == NULL && equals != NULL)
        set_fault(parser, ZK_ARGUMENTS_SURPLUS_VALUE, word);
    else if (option != NULL)
        add_option(parser, option, word, equals != NULL ? equals + 1 : NULL);
    else if ((word[1] != '-' || is_commons_cli(syntax)) && is_cluster(syntax, name, parser->pool))
        take_cluster(parser, name);
    else if ((syntax->flags & ZK_SYNTAX_KEEPS_UNKNOWN) != 0)
        APR_ARRAY_PUSH(parser->arguments->unknown, const char *) = word;
    else if ((syntax->flags & ZK_SYNTAX_UNKNOWN_IS_ARGUMENT) != 0)
        take_argument(parser, word);
    else
        set_fault(parser, ZK_ARGUMENTS_UNKNOWN_OPTION, word);
}

/* Compare the number of arguments with the words of the table. */
static void check_count(parser_t *parser)
{
    const zk_arguments_t *arguments = parser->arguments;
    const char *all = parser->syntax->arguments != NULL ? parser->syntax->arguments : "";
    int depth = 0;
    int count = 0;

    for (const char *at = all; *at != '\0'; at += strspn(at, " "), count++) {
        size_t length = strcspn(at, " ");

        if (count >= arguments->count && depth == 0 && *at != '[' && *at != '.')
            set_fault(parser, ZK_ARGUMENTS_MISSING_ARGUMENT, apr_pstrmemdup(parser->pool, at, strcspn(at, " .")));
        for (; length > 0; length--, at++)
            depth += (*at == '[') - (*at == ']');
    }
    if (arguments->count > count && strstr(all, "...") == NULL)
        set_fault(parser, ZK_ARGUMENTS_SURPLUS_ARGUMENT, arguments->words[count]);
}

static void check_required(parser_t *parser)
{
    const zk_option_t *option;

    for (int i = 0; (option = zk_syntax_option(parser->syntax, i)) != NULL; i++)
        if ((option->flags & ZK_OPTION_REQUIRED) != 0 && !was_given(parser->arguments, option))
            set_fault(parser, ZK_ARGUMENTS_MISSING_OPTION, zk_option_name(option, parser->pool));
}

/* What follows '=' is not repeated: it may be a password. */
static void describe_fault(const zk_arguments_t *arguments, apr_pool_t *pool, zk_note_t *note)
{
    const char *wrong = arguments->wrong;
    int length = (int)strcspn(wrong, "=");

    switch (arguments->fault) {
    case ZK_ARGUMENTS_UNKNOWN_OPTION:
        zk_note(note, APR_SUCCESS, "unknown option '%.*s'%s", length, wrong,
                zk_nearest_hint(zk_syntax_nearest_option(arguments->syntax, wrong, pool), pool));
        break;
    case ZK_ARGUMENTS_MISSING_VALUE:
        zk_note(note, APR_SUCCESS, "option '%s' needs a value", wrong);
        break;
    case ZK_ARGUMENTS_SURPLUS_VALUE:
        zk_note(note, APR_SUCCESS, "option '%.*s' takes no value", length, wrong);
        break;
    case ZK_ARGUMENTS_REPEATED_OPTION:
        zk_note(note, APR_SUCCESS, "option '%s' is given twice", wrong);
        break;
    case ZK_ARGUMENTS_MISSING_OPTION:
        zk_note(note, APR_SUCCESS, "option '%s' is missing", wrong);
        break;
    case ZK_ARGUMENTS_MISSING_ARGUMENT:
        zk_note(note, APR_SUCCESS, "%s is missing", wrong);
        break;
    case ZK_ARGUMENTS_SURPLUS_ARGUMENT:
        zk_note(note, APR_SUCCESS, "unexpected argument '%s'", wrong);
        break;
    case ZK_ARGUMENTS_OK:
        break;
    }
}

bool zk_arguments_parse(zk_arguments_t *arguments, const zk_syntax_t *syntax, int argc, const char *const *argv,
                        apr_pool_t *pool, zk_note_t *note)
{
    parser_t parser = {arguments, syntax, argv, argc > 0 ? argv + argc : argv, true, pool};

    *arguments = (zk_arguments_t){.syntax = syntax,
                                  .words = apr_pcalloc(pool, ((size_t)argc + 1) * sizeof(const char *)),
                                  .given = apr_array_make(pool, 4, sizeof(zk_given_option_t)),
                                  .unknown = apr_array_make(pool, 1, sizeof(const char *))};
    while (parser.next != parser.end) {
        const char *word = *parser.next++;

        if (parser.takes_options && strcmp(word, "--") == 0)
            parser.takes_options = false;
        else if (parser.takes_options && is_option(syntax, word))
            take_option(&parser, word);
        else
            take_argument(&parser, word);
    }
    check_required(&parser);
    if ((syntax->flags & ZK_SYNTAX_ANY_COUNT) == 0)
        check_count(&parser);
    if (arguments->wants_help)
        arguments->fault = ZK_ARGUMENTS_OK;
    if (arguments->fault != ZK_ARGUMENTS_OK)
        describe_fault(arguments, pool, note);
    return arguments->fault == ZK_ARGUMENTS_OK;
}

/* ---- results ---- */

static bool is_named(const zk_given_option_t *given, const char *name)
{
    return is_spelled(given->option, skip_dashes(name), strlen(skip_dashes(name)));
}

const char *zk_arguments_value(const zk_arguments_t *arguments, const char *name)
{
    const zk_given_option_t *given = (const zk_given_option_t *)arguments->given->elts;
    const char *value = NULL;

    for (int i = 0; i < arguments->given->nelts; i++)
        if (is_named(&given[i], name) && (value == NULL || !is_commons_cli(arguments->syntax)))
            value = given[i].value;
    return value;
}

apr_array_header_t *zk_arguments_values(const zk_arguments_t *arguments, const char *name)
{
    const zk_given_option_t *given = (const zk_given_option_t *)arguments->given->elts;
    apr_array_header_t *values = apr_array_make(arguments->given->pool, 4, sizeof(const char *));

    for (int i = 0; i < arguments->given->nelts; i++)
        if (is_named(&given[i], name))
            APR_ARRAY_PUSH(values, const char *) = given[i].value;
    return values;
}

bool zk_argument_read_number(int64_t *number, const char *word, int64_t min, int64_t max)
{
    return zk_value_parse_int(word + strspn(word, " \t"), number, min, max);
}

bool zk_arguments_number(int64_t *number, const zk_arguments_t *arguments, const char *name, int64_t min, int64_t max,
                         zk_note_t *note)
{
    const char *text = zk_arguments_value(arguments, name);

    if (text == NULL || zk_argument_read_number(number, text, min, max))
        return true;
    zk_note(note, APR_SUCCESS, "option '%s' needs a number from %" PRId64 " to %" PRId64 ", not '%s'", name, min, max,
            text);
    return false;
}
