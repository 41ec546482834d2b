/* describe.c -- prints the tables of a program as lines of JSON, or how it parses a command line. */
#include "cli/program.h"

#include <string.h>

#include "base/json.h"
#include "cli/help.h"

static void write_texts(zk_json_writer_t *json, const char *key, const char *const *texts, int count)
{
    zk_json_open_array(json, key);
    for (int i = 0; i < count; i++)
        zk_json_text(json, NULL, texts[i]);
    zk_json_close(json);
}

static void write_option(zk_json_writer_t *json, const zk_option_t *option, apr_pool_t *scratch)
{
    zk_json_open_object(json, NULL);
    zk_json_text(json, "names", option->names);
    zk_json_text(json, "value", option->value);
    zk_json_text(json, "title", zk_help_option_title(option, scratch));
    zk_json_text(json, "help", zk_option_is_shown(option) ? option->help : NULL);
    zk_json_text(json, "windowsHelp", (option->flags & ZK_OPTION_WINDOWS) != 0 ? option->help : NULL);
    zk_json_bool(json, "attached", (option->flags & ZK_OPTION_ATTACHED) != 0);
    zk_json_close(json);
}

static void write_groups(zk_json_writer_t *json, const zk_command_group_t *groups)
{
    zk_json_open_array(json, "groups");
    for (const zk_command_group_t *group = groups; group->title != NULL; group++) {
        zk_json_open_object(json, NULL);
        zk_json_text(json, "title", group->title);
        zk_json_text(json, "commands", group->commands);
        zk_json_bool(json, "referenceOnly", group->is_reference_only);
        zk_json_close(json);
    }
    zk_json_close(json);
}

static void write_table(zk_buffer_t *out, const zk_program_t *program, const zk_syntax_t *syntax, apr_pool_t *scratch)
{
    const apr_array_header_t *forms = zk_help_forms(syntax, scratch);
    const zk_option_t *option;
    zk_json_writer_t json;

    zk_json_begin_line(&json, out);
    zk_json_text(&json, "name", syntax->name);
    zk_json_text(&json, "aliases", syntax->aliases);
    zk_json_bool(&json, "listed", zk_program_lists(syntax));
    zk_json_bool(&json, "windows", (syntax->flags & ZK_SYNTAX_WINDOWS) != 0);
    zk_json_bool(&json, "optionsFirst", (syntax->flags & ZK_SYNTAX_OPTIONS_FIRST) != 0);
    zk_json_text(&json, "arguments", syntax->arguments);
    write_texts(&json, "forms", (const char *const *)forms->elts, forms->nelts);
    zk_json_text(&json, "purpose", syntax->purpose);
    zk_json_text(&json, "details", syntax->details);
    zk_json_text(&json, "examples", syntax->examples);
    zk_json_open_array(&json, "options");
    for (int i = 0; (option = zk_syntax_option(syntax, i)) != NULL; i++)
        write_option(&json, option, scratch);
    zk_json_close(&json);
    if (syntax == program->syntax)
        write_groups(&json, program->groups);
    zk_json_end_line(&json);
}

/* Words that begin with no command are parsed by the program's own table. */
static void write_parsed(zk_buffer_t *out, const zk_program_t *program, int argc, const char *const *argv,
                         apr_pool_t *scratch)
{
    int taken = 0;
    int index = zk_program_find(program, argc, argv, &taken, scratch, NULL);
    const zk_syntax_t *syntax = index >= 0 ? program->command(index) : program->syntax;
    int skipped = index >= 0 ? taken : 0;
    zk_note_t note = {""};
    zk_arguments_t arguments;
    bool fits = zk_arguments_parse(&arguments, syntax, argc - skipped, argv + skipped, scratch, &note);
    zk_json_writer_t json;

    zk_json_begin_line(&json, out);
    zk_json_text(&json, "name", syntax->name);
    zk_json_text(&json, "fault", fits ? NULL : note.text);
    write_texts(&json, "arguments", arguments.words, arguments.count);
    write_texts(&json, "unknown", (const char *const *)arguments.unknown->elts, arguments.unknown->nelts);
    zk_json_open_array(&json, "options");
    for (int i = 0; i < arguments.given->nelts; i++) {
        const zk_given_option_t *given = &APR_ARRAY_IDX(arguments.given, i, zk_given_option_t);
        const char *const pair[] = {zk_option_name(given->option, scratch), given->value};

        write_texts(&json, NULL, pair, 2);
    }
    zk_json_close(&json);
    zk_json_end_line(&json);
}

bool zk_program_describe(const zk_program_t *program, int argc, const char *const *argv, FILE *out,
                         apr_pool_t *scratch)
{
    zk_buffer_t text = ZK_BUFFER_INIT;

    if (argc < 2 || strcmp(argv[1], "--describe") != 0)
        return false;
    if (argc > 2) {
        write_parsed(&text, program, argc - 2, argv + 2, scratch);
    } else {
        write_table(&text, program, program->syntax, scratch);
        for (int i = 0; program->command(i) != NULL; i++)
            write_table(&text, program, program->command(i), scratch);
    }
    fwrite(zk_buffer_bytes(&text), 1, zk_buffer_size(&text), out);
    zk_buffer_free(&text);
    return true;
}
