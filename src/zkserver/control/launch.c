/* launch.c -- builds what a server is started with: its command line, and its configuration as the
 * server would read it. */
#include "zkserver/verbs_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "base/plat_terminal.h"
#include "config/java_options.h"

/* The command line of the server of INSTANCE, with PID_FILE unless that is NULL; ended by NULL. */
static apr_array_header_t *make_command(const zk_verb_arguments_t *words, const zk_instance_t *instance,
                                        const char *pid_file, apr_pool_t *pool)
{
    apr_array_header_t *argv = apr_array_make(pool, 8, sizeof(const char *));
    const char *program = plat_process_path(pool);

    APR_ARRAY_PUSH(argv, const char *) = program != NULL ? program : "zkserver";
    if (pid_file != NULL) {
        APR_ARRAY_PUSH(argv, const char *) = "--pidfile";
        APR_ARRAY_PUSH(argv, const char *) = pid_file;
    }
    APR_ARRAY_PUSH(argv, const char *) = ZK_MAIN_CLASS_OPTION;
    apr_array_cat(argv, words->defines);
    if (instance->config_file[0] == '-')
        APR_ARRAY_PUSH(argv, const char *) = "--";
    APR_ARRAY_PUSH(argv, const char *) = instance->config_file;
    APR_ARRAY_PUSH(argv, const char *) = NULL;
    return argv;
}

const char *const *zk_verb_command(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                                   const zk_instance_t *instance)
{
    return (const char *const *)make_command(words, instance, instance->pid_file, verbs->pool)->elts;
}

int zk_verb_start_foreground(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance)
{
    const apr_array_header_t *argv = make_command(words, instance, NULL, verbs->pool);

    fflush(verbs->err);
    return verbs->serve(argv->nelts - 1, (const char *const *)argv->elts);
}

/* Print WORD in double quotes, as a shell reads it. */
static void print_quoted(FILE *to, const char *word)
{
    zk_buffer_t text = ZK_BUFFER_INIT;

    zk_buffer_append(&text, "\"", 1);
    for (; *word != '\0'; word++) {
        if (strchr("\"$`", *word) != NULL || (*word == '\\' && strchr("\"$`\\", word[1]) != NULL))
            zk_buffer_append(&text, "\\", 1);
        zk_buffer_append(&text, word, 1);
    }
    zk_buffer_append(&text, "\"", 1);
    zk_cli_put_buffer(to, &text);
}

/* WORD, with *** for its value if it defines a property that may not be shown. */
static const char *mask_secret(const char *word, apr_pool_t *pool)
{
    zk_java_option_t option;

    if (!zk_java_option_parse(&option, word, pool) || *option.value == '\0' ||
        zk_config_may_show(option.name) || strcmp(word, ZK_MAIN_CLASS_OPTION) == 0)
        return word;
    return apr_pstrcat(pool, "-D", option.name, "=***", NULL);
}

/* Secrets are masked only on a terminal: a script may run what is printed. */
int zk_verb_print_command(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance)
{
    const char *const *argv = zk_verb_command(verbs, words, instance);
    bool is_terminal = plat_is_terminal(verbs->out);
    size_t i;

    for (i = 0; argv[i] != NULL; i++) {
        print_quoted(verbs->out, is_terminal ? mask_secret(argv[i], verbs->pool) : argv[i]);
        fputc(' ', verbs->out);
    }
    fputs(">> ", verbs->out);
    print_quoted(verbs->out, instance->output_file);
    fputs(" 2>&1 < /dev/null\n", verbs->out);
    return ZK_VERB_OK;
}

zk_config_t *zk_verb_define(zk_verbs_t *verbs, const zk_verb_arguments_t *words)
{
    zk_config_t *config = zk_config_create(verbs->pool);
    int i;

    zk_config_define_environment(config);
    for (i = 0; i < words->defines->nelts; i++)
        zk_config_define_argument(config, APR_ARRAY_IDX(words->defines, i, const char *));
    return config;
}

apr_status_t zk_verb_load(zk_config_t **config, zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                          const zk_instance_t *instance, zk_note_t *note)
{
    *config = zk_verb_define(verbs, words);
    return zk_config_load_file(*config, instance->config_file, note);
}

int zk_verb_check_unit_restart(zk_verbs_t *verbs, const plat_unit_process_t *unit, const zk_instance_t *instance)
{
    zk_verb_arguments_t words = {.defines = apr_array_make(verbs->pool, 4, sizeof(const char *)),
                                 .service = unit->name};

    for (const char *const *word = unit->argv; *word != NULL; word++)
        if (strncmp(*word, "-D", 2) == 0)
            APR_ARRAY_PUSH(words.defines, const char *) = *word;
    return zk_verb_check_restart(verbs, &words, instance);
}

void zk_verb_print_warnings(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance)
{
    zk_note_t note = {""};
    zk_config_t *config;

    (void)zk_verb_load(&config, verbs, words, instance, &note);
    fflush(verbs->out);
    if (words->service == NULL && plat_environment("ZOO_SCRIPT", verbs->pool) != NULL &&
        plat_environment("KAFKA_OPTS", verbs->pool) != NULL)
        fputs("warning: KAFKA_OPTS applies to this server; unset it if it is meant for Kafka\n", verbs->err);
    zk_config_print_warnings(config, verbs->err);
    fflush(verbs->err);
}
