/* help.c -- writes the usage and the --help of a command from its table. */
#include "cli/help.h"

#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/value.h"

enum {
    COLUMNS = 80,
    TITLE_COLUMNS_MAX = 24,  /* a longer title gets a line of its own */
    USAGE_OPTIONS_MAX = 4    /* more optional ones are shown as [OPTION...] */
};

/* The length of the word at TEXT; blanks inside brackets belong to it. */
static int word_length(const char *text)
{
    int length = 0;

    for (int depth = 0; text[length] != '\0' && (text[length] != ' ' || depth > 0); length++)
        depth += (text[length] == '[') - (text[length] == ']');
    return length;
}

/* Append TEXT and a line break to a line that has INDENT columns already; further lines are indented as far. */
static void write_wrapped(zk_buffer_t *out, int indent, const char *text)
{
    int column = indent;

    while (*text != '\0') {
        int length = word_length(text);

        if (column > indent && column + 1 + length > COLUMNS) {
            zk_buffer_printf(out, "\n%*s", indent, "");
            column = indent;
        }
        zk_buffer_printf(out, "%s%.*s", column > indent ? " " : "", length, text);
        column += length + (column > indent);
        text += length;
        text += strspn(text, " ");
    }
    zk_buffer_append(out, "\n", 1);
}

void zk_help_write_row(zk_buffer_t *out, const char *title, int width, const char *text)
{
    if ((int)strlen(title) > width) {
        zk_buffer_printf(out, "  %s\n", title);
        title = "";
    }
    zk_buffer_printf(out, "  %-*s  ", width, title);
    write_wrapped(out, width + 4, text);
}

/* NAMES, followed by the value of OPTION if it takes one. */
static const char *with_value(const char *names, const zk_option_t *option, apr_pool_t *pool)
{
    if (option->value == NULL)
        return names;
    return apr_pstrcat(pool, names, (option->flags & ZK_OPTION_ATTACHED) != 0 ? "" : " ", option->value, NULL);
}

const char *zk_help_option_title(const zk_option_t *option, apr_pool_t *pool)
{
    const apr_array_header_t *names = zk_value_split(option->names, ' ', pool);
    const char *title = APR_ARRAY_IDX(names, 0, const char *);

    for (int i = 1; i < names->nelts; i++)
        title = apr_pstrcat(pool, title, ", ", APR_ARRAY_IDX(names, i, const char *), NULL);
    return with_value(title, option, pool);
}

apr_array_header_t *zk_help_forms(const zk_syntax_t *syntax, apr_pool_t *pool)
{
    const char *required = "";
    const char *optional = "";
    const char *form = syntax->usage;
    const zk_option_t *option;
    int count = 0;

    for (int i = 0; (option = zk_syntax_option(syntax, i)) != NULL; i++) {
        const char *text = with_value(zk_option_name(option, pool), option, pool);
        const char *more = (option->flags & ZK_OPTION_REPEATS) != 0 ? "... " : " ";

        if ((option->flags & ZK_OPTION_REQUIRED) != 0)
            required = apr_pstrcat(pool, required, text, more, NULL);
        else if (zk_option_is_shown(option))
            optional =
                ++count > USAGE_OPTIONS_MAX ? "[OPTION...] " : apr_pstrcat(pool, optional, "[", text, "]", more, NULL);
    }
    if (form == NULL)
        form = zk_value_trim(apr_pstrcat(pool, required, optional, syntax->arguments, NULL), pool);
    return zk_value_split(form, '\n', pool);
}

void zk_help_write_usage(zk_buffer_t *out, const char *program, const zk_syntax_t *syntax, apr_pool_t *scratch)
{
    const apr_array_header_t *forms = zk_help_forms(syntax, scratch);
    const char *name = program != NULL ? apr_pstrcat(scratch, program, " ", syntax->name, NULL) : syntax->name;

    for (int i = 0; i == 0 || i < forms->nelts; i++) {
        const char *form = i < forms->nelts ? APR_ARRAY_IDX(forms, i, const char *) : "";
        const char *start = apr_pstrcat(scratch, i == 0 ? "usage: " : "       ", name, *form != '\0' ? " " : "", NULL);

        zk_buffer_printf(out, "%s", start);
        write_wrapped(out, strlen(start) <= COLUMNS / 2 ? (int)strlen(start) : COLUMNS / 2, form);
    }
}

void zk_help_write_options(zk_buffer_t *out, const zk_syntax_t *syntax, apr_pool_t *scratch)
{
    const zk_option_t *option;
    int width = 0;

    for (int i = 0; (option = zk_syntax_option(syntax, i)) != NULL; i++) {
        int length = zk_option_is_shown(option) ? (int)strlen(zk_help_option_title(option, scratch)) : 0;

        if (length > width && length <= TITLE_COLUMNS_MAX)
            width = length;
    }
    for (int i = 0; (option = zk_syntax_option(syntax, i)) != NULL; i++)
        if (zk_option_is_shown(option))
            zk_help_write_row(out, zk_help_option_title(option, scratch), width > 0 ? width : 4, option->help);
}

static bool shows_options(const zk_syntax_t *syntax)
{
    const zk_option_t *option;

    for (int i = 0; (option = zk_syntax_option(syntax, i)) != NULL; i++)
        if (zk_option_is_shown(option))
            return true;
    return false;
}

static void write_details(zk_buffer_t *out, const char *details, apr_pool_t *scratch)
{
    const apr_array_header_t *lines = zk_value_split(details, '\n', scratch);

    for (int i = 0; i < lines->nelts; i++) {
        const char *line = APR_ARRAY_IDX(lines, i, const char *);

        if (line[0] == ' ') {
            zk_buffer_printf(out, "%s\n", line);
        } else {
            zk_buffer_append(out, "\n", 1);
            write_wrapped(out, 0, line);
        }
    }
}

void zk_help_write(zk_buffer_t *out, const char *program, const zk_syntax_t *syntax, apr_pool_t *scratch)
{
    const apr_array_header_t *examples = zk_value_split(syntax->examples, '\n', scratch);

    zk_help_write_usage(out, program, syntax, scratch);
    zk_buffer_append(out, "\n", 1);
    write_wrapped(out, 0, apr_psprintf(scratch, "%c%s.", apr_toupper(syntax->purpose[0]), syntax->purpose + 1));
    if (syntax->details != NULL)
        write_details(out, syntax->details, scratch);
    if (shows_options(syntax)) {
        zk_buffer_printf(out, "\nOptions:\n");
        zk_help_write_options(out, syntax, scratch);
    }
    zk_buffer_printf(out, "\nExample%s:\n", examples->nelts > 1 ? "s" : "");
    for (int i = 0; i < examples->nelts; i++)
        zk_buffer_printf(out, "  %s\n", APR_ARRAY_IDX(examples, i, const char *));
}
