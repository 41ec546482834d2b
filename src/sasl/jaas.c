/* jaas.c -- parses a JAAS file into sections, modules and options.
 *
 *     file    = { section }
 *     section = name "{" { class flag { key "=" value } ";" } "}" ";"
 *
 * What the JDK refuses is refused, and nothing else.  Messages never quote a word of the file other than names
 * of sections: where a quote or a blank is wrong, any word may be a part of a password. */
#include "sasl/jaas.h"

#include <string.h>
#include <apr_hash.h>
#include <apr_strings.h>
#include <apr_tables.h>

#include "base/decode.h"
#include "base/file.h"
#include "base/pasted.h"
#include "base/value.h"
#include "sasl/jaas_words.h"

enum { FILE_BYTES_MAX = 1024 * 1024 };

struct zk_jaas {
    const char *file;
    apr_array_header_t *sections; /* of zk_jaas_section_t */
};

typedef struct jaas_parser {
    zk_jaas_words_t words;
    zk_jaas_word_t word; /* the next one */
    bool has_hash;       /* there was a '#' outside quotes */
    bool is_inside;      /* between the braces of a section */
    int open_line;       /* of the last quoted text that was not closed; 0: none */
    int32_t pasted;      /* the last pasted character outside quotes */
    int pasted_line;     /* its line; 0: none */
    apr_hash_t *section_lines; /* name -> line */
    apr_hash_t *option_places; /* in the current module: name -> index + 1 */
    zk_jaas_t *jaas;
    zk_jaas_property_t property;
    void *baton;
    apr_pool_t *pool;
    zk_note_t *note;
} jaas_parser_t;

static void advance(jaas_parser_t *parser)
{
    int32_t pasted = ZK_PASTED_NONE;

    parser->word = zk_jaas_words_next(&parser->words);
    if (parser->word.kind == ZK_JAAS_WORD)
        pasted = zk_pasted_in_word(parser->word.text, strlen(parser->word.text));
    if (pasted != ZK_PASTED_NONE) {
        parser->pasted = pasted;
        parser->pasted_line = parser->word.line;
    }
    if (parser->word.is_open)
        parser->open_line = parser->word.line;
    parser->has_hash |= parser->word.kind == ZK_JAAS_SIGN && parser->word.sign == '#';
}

static bool is_sign(const jaas_parser_t *parser, char sign)
{
    return parser->word.kind == ZK_JAAS_SIGN && parser->word.sign == (uint32_t)sign;
}

/* ---- messages ---- */

/* What helps where the next word is not what the grammar wants. */
static const char *cure(const jaas_parser_t *parser)
{
    if (parser->open_line > 0)
        return apr_psprintf(parser->pool, "; the quote that begins in line %d is not closed there",
                            parser->open_line);
    if (parser->word.is_after_comment)
        return "; a '/' outside quotes begins a comment, so put the value in \"quotes\"";
    if (parser->word.kind == ZK_JAAS_APOSTROPHIZED)
        return "; use \"quotes\" instead of apostrophes";
    if (parser->word.kind == ZK_JAAS_NUMBER)
        return "; put values in \"quotes\"";
    if (is_sign(parser, ','))
        return "; separate options by blanks, without commas";
    if (parser->has_hash)
        return "; comments begin with //";
    if (parser->is_inside && is_sign(parser, '}'))
        return "; the last option of a login module needs a ';' after it";
    if (parser->is_inside && is_sign(parser, '='))
        return "; options stand between 'required' and the ';' of their login module";
    return "";
}

/* Refuse the next word where WANTED is expected. */
static apr_status_t unexpected(const jaas_parser_t *parser, const char *wanted)
{
    const zk_jaas_word_t *word = &parser->word;
    const char *found = "a word", *pasted = "";

    if (parser->pasted_line > 0)
        pasted = apr_psprintf(parser->pool, "; line %d contains %s", parser->pasted_line,
                              zk_pasted_describe(parser->pasted, parser->pool));
    if (word->kind == ZK_JAAS_END)
        found = "the end of the file";
    else if (word->kind == ZK_JAAS_NUMBER)
        found = "a number";
    else if (word->kind == ZK_JAAS_QUOTED || word->kind == ZK_JAAS_APOSTROPHIZED)
        found = "a quoted text";
    else if (word->kind == ZK_JAAS_SIGN && word->sign < 128)
        found = apr_psprintf(parser->pool, "'%c'", (char)word->sign);
    else if (word->kind == ZK_JAAS_SIGN)
        found = "an unknown character";
    return zk_note(parser->note, ZK_E_CONFIG, "'%s', line %d: expected %s, found %s%s%s",
                   parser->jaas->file, word->line, wanted, found, pasted, cure(parser));
}

static apr_status_t want_sign(jaas_parser_t *parser, char sign, const char *wanted)
{
    if (!is_sign(parser, sign))
        return unexpected(parser, wanted);
    advance(parser);
    return APR_SUCCESS;
}

static apr_status_t want_word(jaas_parser_t *parser, const char **text, const char *wanted)
{
    if (parser->word.kind != ZK_JAAS_WORD && parser->word.kind != ZK_JAAS_QUOTED)
        return unexpected(parser, wanted);
    if (parser->word.has_nul)
        return zk_note(parser->note, ZK_E_CONFIG, "'%s', line %d: a text has a NUL in it",
                       parser->jaas->file, parser->word.line);
    *text = parser->word.text;
    advance(parser);
    return APR_SUCCESS;
}

/* ---- ${name} in values ---- */

/* Append the value of the property whose name is the LENGTH bytes at NAME. */
static apr_status_t expand_one(jaas_parser_t *parser, apr_array_header_t *parts, const char *name, size_t length,
                               int line)
{
    const char *copy = apr_pstrmemdup(parser->pool, name, length);
    const char *value = strcmp(copy, "/") == 0 ? "/" : NULL;

    if (value == NULL && parser->property != NULL)
        value = parser->property(parser->baton, copy);
    if (value == NULL)
        return zk_note(
            parser->note, ZK_E_CONFIG,
            "'%s', line %d: a value names the system property '%s', which is not set; set it "
            "with -D%s=..., or write the value itself",
            parser->jaas->file, line, copy, copy);
    APR_ARRAY_PUSH(parts, const char *) = apr_pstrdup(parser->pool, value);
    return APR_SUCCESS;
}

/* Replace ${NAME} in *VALUE; "${{...}}" and what is not closed stay. */
static apr_status_t expand(jaas_parser_t *parser, const char **value, int line)
{
    const char *rest = *value;
    const char *start = strstr(rest, "${");
    apr_array_header_t *parts;
    char *text;

    if (start == NULL)
        return APR_SUCCESS;
    parts = apr_array_make(parser->pool, 4, sizeof(const char *));
    for (; start != NULL; start = strstr(rest, "${")) {
        bool is_kept = start[2] == '{';
        const char *stop = is_kept ? strstr(start + 2, "}}") : strchr(start + 2, '}');
        apr_status_t rv = APR_SUCCESS;

        if (stop == NULL)
            break;
        stop += is_kept ? 2 : 1;
        APR_ARRAY_PUSH(parts, const char *) =
            apr_pstrmemdup(parser->pool, rest, (size_t)((is_kept ? stop : start) - rest));
        if (!is_kept)
            rv = expand_one(parser, parts, start + 2, (size_t)(stop - start) - 3, line);
        if (rv != APR_SUCCESS)
            return rv;
        rest = stop;
    }
    APR_ARRAY_PUSH(parts, const char *) = rest;
    text = apr_array_pstrcat(parser->pool, parts, '\0');
    if (*text == '\0')
        return zk_note(parser->note, ZK_E_CONFIG,
                       "'%s', line %d: a value is empty after its ${...} were replaced",
                       parser->jaas->file, line);
    *value = text;
    return APR_SUCCESS;
}

/* ---- the grammar ---- */

/* Of options with equal names, the last one counts. */
static void set_option(apr_hash_t *places, apr_array_header_t *options, zk_jaas_option_t option)
{
    intptr_t place = (intptr_t)apr_hash_get(places, option.name, APR_HASH_KEY_STRING);

    if (place == 0) {
        apr_array_push(options);
        place = options->nelts;
        apr_hash_set(places, option.name, APR_HASH_KEY_STRING, (void *)place);
    }
    APR_ARRAY_IDX(options, place - 1, zk_jaas_option_t) = option;
}

static apr_status_t parse_option(jaas_parser_t *parser, apr_array_header_t *options)
{
    const char *name = NULL;
    const char *value = NULL;
    apr_status_t rv = want_word(parser, &name, "the name of an option, or ';'");
    bool is_quoted;
    int line;

    if (rv == APR_SUCCESS)
        rv = want_sign(parser, '=', "'=' after the name of an option");
    line = parser->word.line;
    is_quoted = parser->word.kind == ZK_JAAS_QUOTED;
    if (rv == APR_SUCCESS)
        rv = want_word(parser, &value, "the value of an option");
    if (rv == APR_SUCCESS)
        rv = expand(parser, &value, line);
    if (rv == APR_SUCCESS)
        set_option(parser->option_places, options, (zk_jaas_option_t){name, zk_secret(value), line, is_quoted});
    return rv;
}

/* The flag says what other modules of the section are tried; with one module it has no effect. */
static apr_status_t parse_flag(jaas_parser_t *parser)
{
    static const char *const flags[] = {"required", "requisite", "sufficient", "optional"};
    static const char wanted[] = "'required' after the class of a login module";
    const zk_jaas_word_t word = parser->word;
    const char *flag = NULL;
    apr_status_t rv = want_word(parser, &flag, wanted);
    size_t i;

    if (rv != APR_SUCCESS)
        return rv;
    for (i = 0; i < sizeof(flags) / sizeof(flags[0]); i++)
        if (zk_value_same_word(flag, flags[i]))
            return APR_SUCCESS;
    parser->word = word;
    return unexpected(parser, wanted);
}

static apr_status_t parse_module(jaas_parser_t *parser, apr_array_header_t *modules)
{
    zk_jaas_module_t module = {.line = parser->word.line};
    apr_array_header_t *options = apr_array_make(parser->pool, 4, sizeof(zk_jaas_option_t));
    apr_status_t rv = want_word(parser, &module.class_name, "the class of a login module, or '}'");

    parser->option_places = apr_hash_make(parser->pool);
    if (rv == APR_SUCCESS)
        rv = parse_flag(parser);
    while (rv == APR_SUCCESS && !is_sign(parser, ';'))
        rv = parse_option(parser, options);
    if (rv != APR_SUCCESS)
        return rv;
    advance(parser);
    module.options = (const zk_jaas_option_t *)options->elts;
    module.options_count = (size_t)options->nelts;
    APR_ARRAY_PUSH(modules, zk_jaas_module_t) = module;
    return APR_SUCCESS;
}

static apr_status_t add_section(jaas_parser_t *parser, const zk_jaas_section_t *section)
{
    const char *name = section->name != NULL ? section->name : "";
    apr_ssize_t key_bytes = section->name != NULL ? (apr_ssize_t)strlen(name) + 1 : 0; /* no name differs from "" */
    int line = (int)(intptr_t)apr_hash_get(parser->section_lines, name, key_bytes);

    if (line != 0)
        return zk_note(parser->note, ZK_E_CONFIG,
                       "'%s', line %d: section '%s' is there already, in line %d; remove one of them",
                       section->file, section->line, name, line);
    apr_hash_set(parser->section_lines, name, key_bytes, (void *)(intptr_t)section->line);
    APR_ARRAY_PUSH(parser->jaas->sections, zk_jaas_section_t) = *section;
    return APR_SUCCESS;
}

/* Java takes anything for a name; a sign or number gives a section that no program can find. */
static apr_status_t parse_section(jaas_parser_t *parser)
{
    zk_jaas_section_t section = {
        .file = parser->jaas->file, .name = parser->word.text, .line = parser->word.line};
    apr_array_header_t *modules = apr_array_make(parser->pool, 1, sizeof(zk_jaas_module_t));
    apr_status_t rv;

    advance(parser);
    rv = want_sign(parser, '{', "'{' after the name of a section");
    parser->is_inside = rv == APR_SUCCESS;
    while (rv == APR_SUCCESS && !is_sign(parser, '}'))
        rv = parse_module(parser, modules);
    parser->is_inside = false;
    if (rv == APR_SUCCESS)
        rv = want_sign(parser, '}', "'}'");
    if (rv == APR_SUCCESS)
        rv = want_sign(parser, ';', "';' after the '}' of a section");
    if (rv != APR_SUCCESS)
        return rv;
    section.modules = (const zk_jaas_module_t *)modules->elts;
    section.modules_count = (size_t)modules->nelts;
    return add_section(parser, &section);
}

apr_status_t zk_jaas_parse(zk_jaas_t **jaas, const char *name, const char *text, size_t size,
                           zk_jaas_property_t property, void *baton, apr_pool_t *pool,
                           zk_note_t *note)
{
    const uint8_t *bytes = (const uint8_t *)text;
    zk_jaas_t *made = apr_pcalloc(pool, sizeof(*made));
    jaas_parser_t parser = {.words = {bytes, bytes + size, bytes, 1, pool},
                       .section_lines = apr_hash_make(pool),
                       .jaas = made,
                       .property = property,
                       .baton = baton,
                       .pool = pool,
                       .note = note};
    apr_status_t rv = APR_SUCCESS;

    *jaas = NULL;
    made->file = apr_pstrdup(pool, name);
    made->sections = apr_array_make(pool, 4, sizeof(zk_jaas_section_t));
    if (zk_encoding_of(text, size) == ZK_ENCODING_UTF16)
        return zk_note(note, ZK_E_CONFIG, "'%s' is UTF-16; save it as UTF-8", name);
    advance(&parser);
    while (rv == APR_SUCCESS && parser.word.kind != ZK_JAAS_END)
        rv = parse_section(&parser);
    if (rv == APR_SUCCESS)
        *jaas = made;
    return rv;
}

/* ---- the file ---- */

const char *zk_jaas_location_path(const char *location)
{
    if (*location == '=')
        location++;
    if (strncmp(location, "file:", 5) != 0)
        return location;
    location += 5;
    return strncmp(location, "///", 3) == 0 ? location + 2 : location;
}

apr_status_t zk_jaas_read(zk_jaas_t **jaas, const char *path, zk_jaas_property_t property,
                          void *baton, apr_pool_t *pool, zk_note_t *note)
{
    const char *name = zk_jaas_location_path(path);
    char *text;
    size_t size;
    apr_status_t rv = zk_file_read(&text, &size, name, FILE_BYTES_MAX, pool, NULL);

    *jaas = NULL;
    if (rv == ZK_E_TOO_LARGE)
        return zk_note(note, ZK_E_CONFIG, "the JAAS file '%s' has more than %d bytes", name, FILE_BYTES_MAX);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot read the JAAS file '%s'", name);
    rv = zk_jaas_parse(jaas, name, text, size, property, baton, pool, note);
    memset(text, 0, size); /* passwords */
    return rv;
}

/* ---- afterwards ---- */

const char *zk_jaas_path(const zk_jaas_t *jaas)
{
    return jaas->file;
}

static apr_status_t explain_missing(const zk_jaas_t *jaas, const char *name, zk_note_t *note)
{
    zk_note_t others = {""};
    int i;

    for (i = 0; i < jaas->sections->nelts; i++) {
        const char *other = APR_ARRAY_IDX(jaas->sections, i, zk_jaas_section_t).name;
        size_t length = strlen(others.text);
        char keyword[ZK_KEYWORD_BYTES];
        int32_t pasted = other != NULL ? zk_pasted_in_keyword(keyword, other, strlen(other)) : ZK_PASTED_NONE;

        if (pasted != ZK_PASTED_NONE && strcmp(keyword, name) == 0)
            return zk_note(note, ZK_E_NOT_FOUND, "'%s' has no section '%s': that name contains %s; remove it",
                           jaas->file, name, zk_pasted_describe(pasted, jaas->sections->pool));
        if (other != NULL)
            apr_snprintf(others.text + length, sizeof(others.text) / 2 - length, "%s'%s'",
                         length > 0 ? ", " : "", other);
    }
    return zk_note(note, ZK_E_NOT_FOUND, "'%s' has no section '%s'%s%s", jaas->file, name,
                   *others.text != '\0' ? ", only " : "; it has none at all", others.text);
}

const zk_jaas_section_t *zk_jaas_find(const zk_jaas_t *jaas, const char *name, zk_note_t *note)
{
    int i;

    for (i = 0; i < jaas->sections->nelts; i++) {
        const zk_jaas_section_t *section = &APR_ARRAY_IDX(jaas->sections, i, zk_jaas_section_t);

        if (section->name != NULL && strcmp(section->name, name) == 0)
            return section;
    }
    (void)explain_missing(jaas, name, note);
    return NULL;
}

zk_secret_t zk_jaas_option(const zk_jaas_section_t *section, const char *name)
{
    size_t module, option;

    for (module = 0; module < section->modules_count; module++)
        for (option = 0; option < section->modules[module].options_count; option++)
            if (strcmp(section->modules[module].options[option].name, name) == 0)
                return section->modules[module].options[option].value;
    return zk_secret(NULL);
}
