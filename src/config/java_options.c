/* java_options.c -- reads the options that the environment has for a JVM, and finds the properties among them.
 *
 * Facts: bin/zkServer.sh, bin/zkCli.sh; Kafka's kafka-run-class.sh and zookeeper-server-start.sh; Debian's
 * /etc/zookeeper/conf/environment; java(1), "Command-Line Argument Files"; Microsoft's "Parsing C command-line
 * arguments". */
#include "config/java_options.h"

#include <string.h>
#include <apr_env.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/buffer.h"
#include "base/pasted.h"
#include "base/plat_launcher.h"
#include "base/value.h"
#include "config/config.h"

#define BLANKS " \t\r\n\f\v"
#define OPTIONS_FILE "-XX:VMOptionsFile="

enum { BOTH = ZK_JAVA_SERVER | ZK_JAVA_CLIENT, FILES_DEEP_MAX = 2 };

typedef enum syntax {
    SYNTAX_SCRIPT, /* white space ends a word, and quotes are characters like others */
    SYNTAX_BATCH,  /* replaces SYNTAX_SCRIPT on Windows: double quotes keep white space in a word */
    SYNTAX_JVM,    /* quotes keep white space in a word */
    SYNTAX_FILE    /* also comments, and escapes between quotes */
} syntax_t;

static const struct {
    const char *name;
    int roles;
    syntax_t syntax;
    bool is_final;
} variables[] = {
    {"JAVA_TOOL_OPTIONS", BOTH, SYNTAX_JVM, false},
    {"IBM_JAVA_OPTIONS", BOTH, SYNTAX_JVM, false},
    {"OPENJ9_JAVA_OPTIONS", BOTH, SYNTAX_JVM, false},
    {"JDK_JAVA_OPTIONS", BOTH, SYNTAX_JVM, false},
    {"JAVA_OPTS", ZK_JAVA_SERVER, SYNTAX_SCRIPT, false},
    {"KAFKA_HEAP_OPTS", BOTH, SYNTAX_SCRIPT, false},
    {"KAFKA_JVM_PERFORMANCE_OPTS", BOTH, SYNTAX_SCRIPT, false},
    {"KAFKA_GC_LOG_OPTS", ZK_JAVA_SERVER, SYNTAX_SCRIPT, false},
    {"KAFKA_JMX_OPTS", BOTH, SYNTAX_SCRIPT, false},
    {"KAFKA_LOG4J_OPTS", BOTH, SYNTAX_SCRIPT, false},
    {"KAFKA_OPTS", BOTH, SYNTAX_SCRIPT, false},
    {"EXTRA_ARGS", ZK_JAVA_SERVER, SYNTAX_SCRIPT, false},
    {"SERVER_JVMFLAGS", ZK_JAVA_SERVER, SYNTAX_SCRIPT, false},
    {"CLIENT_JVMFLAGS", ZK_JAVA_CLIENT, SYNTAX_SCRIPT, false},
    {"JVMFLAGS", BOTH, SYNTAX_SCRIPT, false},
    {"ZOOMAIN", ZK_JAVA_SERVER, SYNTAX_SCRIPT, false},
    {ZK_JAVA_COMMAND_LINE, BOTH, SYNTAX_JVM, false},
    {"_JAVA_OPTIONS", BOTH, SYNTAX_JVM, true},
};

/* The reading of one variable. */
typedef struct options_reading {
    apr_array_header_t *options;
    const char *variable;
    bool is_final;
    int depth; /* of files that name files */
    zk_note_t *note;
} options_reading_t;

/* ---- words ---- */

static const char *skip_to_word(const char *at, syntax_t syntax)
{
    at += strspn(at, BLANKS);
    while (syntax == SYNTAX_FILE && *at == '#') {
        at += strcspn(at, "\r\n");
        at += strspn(at, BLANKS);
    }
    return at;
}

/* Copy what the escape at AT, after its backslash, stands for to *TO; returns its end. */
static const char *copy_escape(char **to, const char *at)
{
    static const char letters[] = "nrtf", meanings[] = "\n\r\t\f";
    const char *letter = strchr(letters, *at);

    if (*at == '\r' || *at == '\n')
        return at + strspn(at, BLANKS);
    *(*to)++ = *(letter != NULL ? meanings + (letter - letters) : at);
    return at + 1;
}

/* Copy the word at AT to WORD; returns its end, NULL if a quote is not closed.  In a file the line's end closes one. */
static const char *copy_word(char *word, const char *at, syntax_t syntax)
{
    char quote = '\0';

    while (*at != '\0' && (quote != '\0' || strchr(BLANKS, *at) == NULL)) {
        if (syntax == SYNTAX_FILE && (*at == '\r' || *at == '\n'))
            break;
        if (syntax == SYNTAX_FILE && quote != '\0' && *at == '\\' && at[1] != '\0') {
            at = copy_escape(&word, at + 1);
        } else if (*at == quote) {
            quote = '\0';
            at++;
        } else if (syntax != SYNTAX_SCRIPT && quote == '\0' && (*at == '"' || *at == '\'')) {
            quote = *at++;
        } else {
            *word++ = *at++;
        }
    }
    *word = '\0';
    return quote == '\0' || syntax == SYNTAX_FILE ? at : NULL;
}

/* As copy_word, for SYNTAX_BATCH.  Backslashes are escapes only before a quote, and "" between quotes is a quote. */
static const char *copy_batch_word(char *word, const char *at)
{
    bool is_quoted = false;

    while (*at != '\0' && (is_quoted || strchr(BLANKS, *at) == NULL)) {
        size_t backslashes = strspn(at, "\\");

        if (at[backslashes] != '"') {
            for (size_t left = backslashes > 0 ? backslashes : 1; left > 0; left--)
                *word++ = *at++;
            continue;
        }
        memset(word, '\\', backslashes / 2);
        word += backslashes / 2;
        at += backslashes + 1;
        if (backslashes % 2 == 1)
            *word++ = '"';
        else if (is_quoted && *at == '"')
            *word++ = *at++;
        else
            is_quoted = !is_quoted;
    }
    *word = '\0';
    return is_quoted ? NULL : at;
}

/* The words of TEXT, in POOL; NULL if a quote is not closed. */
static const apr_array_header_t *split(const char *text, syntax_t syntax, apr_pool_t *pool)
{
    apr_array_header_t *words = apr_array_make(pool, 8, sizeof(const char *));
    char *word = apr_palloc(pool, strlen(text) + 1);

    for (text = skip_to_word(text, syntax); *text != '\0'; text = skip_to_word(text, syntax)) {
        text = syntax == SYNTAX_BATCH ? copy_batch_word(word, text) : copy_word(word, text, syntax);
        if (text == NULL)
            return NULL;
        APR_ARRAY_PUSH(words, const char *) = apr_pstrdup(pool, word);
    }
    return words;
}

/* The content of the file PATH, in POOL; NULL, with NOTE filled, if it cannot be read as text. */
static const char *read_text(const char *path, apr_pool_t *pool, zk_note_t *note)
{
    char *text = NULL;
    size_t size = 0;

    if (zk_config_read_whole(path, &text, &size, pool, note) != APR_SUCCESS)
        return NULL;
    if (memchr(text, '\0', size) != NULL) {
        zk_note(note, ZK_E_CONFIG, "'%s' is no plain text: save it as UTF-8", path);
        return NULL;
    }
    text[size] = '\0';
    return text;
}

const apr_array_header_t *zk_java_argument_file_read(const char *path, apr_pool_t *pool)
{
    zk_note_t ignored;
    const char *text = read_text(path, pool, &ignored);

    return text != NULL ? split(text, SYNTAX_FILE, pool) : NULL;
}

/* ---- options ---- */

bool zk_java_option_parse(zk_java_option_t *option, const char *word, apr_pool_t *pool)
{
    size_t size = strcspn(word, "=");

    if (strncmp(word, "-D", 2) != 0 || size == 2)
        return false;
    option->name = apr_pstrmemdup(pool, word + 2, size - 2);
    option->value = apr_pstrdup(pool, word[size] == '=' ? word + size + 1 : "");
    return true;
}

/* Was WORD, which is no -D, meant as one?  A JVM takes it for its main class, or for an unknown option. */
static bool is_misspelt(const char *word)
{
    const char *equals = strchr(word, '=');
    const char *name = strstr(word, "zookeeper.");

    if (name == NULL)
        name = strstr(word, "java.security.");
    return name != NULL && equals != NULL && name < equals &&
           memchr(word, '/', (size_t)(equals - word)) == NULL &&
           memchr(word, ':', (size_t)(equals - word)) == NULL;
}

/* The non-ASCII character in WORD that hides a property from a JVM: a dash or quote before it, or a space that joins it
 * to the option before.  ZK_PASTED_NONE if there is none. */
static int32_t find_hidden_property(const char *word)
{
    for (const char *at = word, *end = word + strlen(word); at < end; at++) {
        char keyword[ZK_KEYWORD_BYTES];
        const char *name = keyword;
        int32_t pasted;

        if ((uint8_t)*at < 0x80)
            continue;
        pasted = zk_pasted_in_keyword(keyword, at, (size_t)(end - at));
        name += *name == '-';
        if (strncmp(name, "Dzookeeper.", 11) == 0 || strncmp(name, "Djava.security.", 15) == 0 ||
            strncmp(name, "Djava.net.", 10) == 0)
            return pasted;
        while ((uint8_t)at[1] >= 0x80 || apr_isspace(at[1]))
            at++; /* the rest of this run precedes the same keyword */
    }
    return ZK_PASTED_NONE;
}

static apr_status_t take_text(options_reading_t *reading, const char *text, syntax_t syntax);

static apr_status_t take_file(options_reading_t *reading, const char *path, syntax_t syntax)
{
    const char *text;
    apr_status_t rv;

    if (reading->depth == FILES_DEEP_MAX)
        return zk_note(reading->note, ZK_E_CONFIG,
                       "'%s' is named by a file of options that another one names", path);
    text = read_text(path, reading->options->pool, reading->note);
    if (text == NULL)
        return ZK_E_CONFIG;
    reading->depth++;
    rv = take_text(reading, text, syntax);
    reading->depth--;
    return rv;
}

static apr_status_t take_word(options_reading_t *reading, const char *word)
{
    apr_pool_t *pool = reading->options->pool;
    zk_java_option_t option = {.variable = reading->variable, .is_final = reading->is_final};
    int32_t pasted = find_hidden_property(word);

    if (pasted != ZK_PASTED_NONE)
        return zk_note(reading->note, ZK_E_CONFIG, "an option sets no property because of %s before it: type it "
                       "again in ASCII", zk_pasted_describe(pasted, pool));
    if (word[0] == '@' && word[1] != '@' && word[1] != '\0')
        return take_file(reading, word + 1, SYNTAX_FILE);
    if (strncmp(word, OPTIONS_FILE, strlen(OPTIONS_FILE)) == 0)
        return take_file(reading, word + strlen(OPTIONS_FILE), SYNTAX_JVM);
    if (!zk_java_option_parse(&option, word, pool)) {
        if (is_misspelt(word))
            return zk_note(reading->note, ZK_E_CONFIG,
                           "%.*s=... sets no property: write -DNAME=VALUE, without quotes",
                           (int)strcspn(word, "="), word);
        option.value = apr_pstrdup(pool, word);
    }
    APR_ARRAY_PUSH(reading->options, zk_java_option_t) = option;
    return APR_SUCCESS;
}

static apr_status_t take_text(options_reading_t *reading, const char *text, syntax_t syntax)
{
    const apr_array_header_t *words = split(text, syntax, reading->options->pool);
    apr_status_t rv = APR_SUCCESS;

    if (words == NULL)
        return zk_note(reading->note, ZK_E_CONFIG, "a quote is not closed");
    for (int i = 0; i < words->nelts && rv == APR_SUCCESS; i++)
        rv = take_word(reading, APR_ARRAY_IDX(words, i, const char *));
    return rv;
}

/* ---- variables ---- */

static apr_status_t take_variable(options_reading_t *reading, const char *text, syntax_t syntax)
{
    bool is_batch = syntax == SYNTAX_SCRIPT && plat_programs_split_arguments();
    apr_status_t rv = take_text(reading, text, is_batch ? SYNTAX_BATCH : syntax);

    return rv == APR_SUCCESS ? rv : zk_note_prefix(reading->note, rv, "%s", reading->variable);
}

apr_status_t zk_java_options_split(apr_array_header_t *options, const char *text,
                                   const char *variable, zk_note_t *note)
{
    options_reading_t reading = {options, variable, false, 0, note};

    return take_variable(&reading, text, SYNTAX_SCRIPT);
}

apr_status_t zk_java_options_read(apr_array_header_t *options, zk_java_role_t role, zk_note_t *note)
{
    bool is_launched = zk_java_is_launched(options->pool);
    apr_status_t rv = APR_SUCCESS;

    for (size_t i = 0; i < sizeof(variables) / sizeof(variables[0]) && rv == APR_SUCCESS; i++) {
        options_reading_t reading = {options, variables[i].name, variables[i].is_final, 0, note};
        char *text = NULL;

        if ((variables[i].roles & (int)role) != 0 && (!is_launched || variables[i].syntax == SYNTAX_JVM) &&
            apr_env_get(&text, variables[i].name, options->pool) == APR_SUCCESS)
            rv = take_variable(&reading, text, variables[i].syntax);
    }
    return rv;
}

void zk_java_options_export(const apr_array_header_t *words)
{
    zk_buffer_t text = ZK_BUFFER_INIT;

    for (int i = 0; i < words->nelts; i++) {
        zk_buffer_append(&text, " '", 2);
        for (const char *at = APR_ARRAY_IDX(words, i, const char *); *at != '\0'; at++)
            zk_buffer_append(&text, *at == '\'' ? "'\"'\"'" : at, *at == '\'' ? 5 : 1);
        zk_buffer_append(&text, "'", 1);
    }
    zk_buffer_append(&text, "", 1);
    if (apr_env_set(ZK_JAVA_COMMAND_LINE, (const char *)zk_buffer_bytes(&text), words->pool) != APR_SUCCESS)
        (void)zk_pool_abort(APR_ENOMEM); /* the options may include security settings */
    zk_buffer_free(&text);
}

bool zk_java_is_launched(apr_pool_t *scratch)
{
    char *text = NULL;

    return apr_env_get(&text, ZK_JAVA_COMMAND_LINE, scratch) == APR_SUCCESS;
}

/* ---- values ---- */

bool zk_java_value_declines(const char *value, apr_pool_t *pool)
{
    static const char *const words[] = {"", "false", "no", "off", "0"};
    const char *start = value + strspn(value, "\"'" BLANKS);
    const char *word = apr_pstrmemdup(pool, start, strcspn(start, "\"'#;" BLANKS));

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
        if (zk_value_same_word(word, words[i]))
            return true;
    return false;
}
