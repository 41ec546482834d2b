/* main.c -- runs the steps of an installation that a setup's script cannot do: the program zksetup.
 *
 * The setup (paddock.nsi) contains this program and runs it; it is not installed.  Each command
 * prints lines for the user, in UTF-8, and exits with 0, or with 1 and the reason as the last
 * line. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <apr_env.h>
#include <apr_file_info.h>
#include <apr_general.h>
#include <apr_strings.h>
#include <apr_tables.h>

#include "base/plat.h"
#include "base/plat_service.h"
#include "data.h"
#include "files.h"
#include "machine.h"
#include "manifest.h"
#include "programs.h"
#include "properties.h"

enum { ENDING_MS_MAX = 3000, STOPPED_SERVICE_MS_MAX = 30000 };

typedef apr_status_t run_fn_t(const char *const *words, apr_pool_t *pool, zk_note_t *note);

static const char *native(const char *home, const char *path, apr_pool_t *pool)
{
    char *full = NULL;

    return apr_filepath_merge(&full, home, path, APR_FILEPATH_NATIVE, pool) == APR_SUCCESS ? full
                                                                                           : path;
}

static apr_status_t place(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    return files_place(words[0], words[1], words[2], stdout, pool, note);
}

static apr_status_t remove_files(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    return files_remove(words[0], stdout, pool, note);
}

/* Fail if a program of HOME runs that is not a service. */
static apr_status_t check_unused(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    return programs_await_end(native(words[0], "bin", pool), ENDING_MS_MAX, pool, note);
}

/* The same after services were stopped, whose processes end a little later. */
static apr_status_t await_end(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    return programs_await_end(native(words[0], "bin", pool), STOPPED_SERVICE_MS_MAX, pool, note);
}

/* Rewrite the file PATH from UTF-8 to UTF-16. */
static apr_status_t widen(const char *path, apr_pool_t *pool, zk_note_t *note)
{
    apr_size_t size = 0;
    char *text = NULL;
    apr_status_t rv = manifest_load(&text, &size, path, pool, note);

    return rv == APR_SUCCESS ? machine_write_wide(path, text, note) : rv;
}

/* Restart the services of HOME, write what was printed to TRANSCRIPT in UTF-16, and delete the replaced programs. */
static apr_status_t restart(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    const char *printed = apr_pstrcat(pool, words[1], ".utf8", NULL);
    apr_status_t rv = programs_restart_services(native(words[0], "bin", pool), printed, pool, note);

    if (apr_file_copy(printed, words[1], APR_FPROT_OS_DEFAULT, pool) == APR_SUCCESS)
        widen(words[1], pool, NULL);
    if (!files_remove_replaced(words[0], pool) && await_end(words, pool, NULL) == APR_SUCCESS)
        files_remove_replaced(words[0], pool);
    return rv;
}

static apr_status_t check_port(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    char *end;
    long port = strtol(words[0], &end, 10);

    if (*end != '\0' || port < 1 || port > 65535)
        return zk_note(note, ZK_E_USAGE,
                       "'%s' is not a port: a number from 1 to 65535 is needed, and 2181 is usual",
                       words[0]);
    return machine_port_is_free((int)port, note, pool) ? APR_SUCCESS : APR_EGENERAL;
}

/* Write a new HOME\conf\zoo.cfg with the port and an absolute data directory. */
static apr_status_t configure(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    const char *folder = native(words[0], "conf", pool);
    const char *path = native(words[0], "conf/zoo.cfg", pool);
    const char *data = native(words[0], words[2], pool);
    apr_status_t rv = apr_dir_make_recursive(folder, APR_FPROT_OS_DEFAULT, pool);
    FILE *file = rv == APR_SUCCESS ? machine_open(path, L"wb") : NULL;

    if (file == NULL)
        return zk_note(note, rv != APR_SUCCESS ? rv : APR_EGENERAL, "cannot write '%s'", path);
    fprintf(
        file,
        "# Written by the setup. zoo_sample.cfg in this folder explains the keys, ensemble.cfg and "
        "zoo1.cfg\r\n# to zoo3.cfg show several servers. Restart the service after a change.\r\n"
        "tickTime=2000\r\ninitLimit=10\r\nsyncLimit=5\r\ndataDir=%s\r\nclientPort=%s\r\n",
        machine_escape(data, pool), words[1]);
    return fclose(file) == 0 ? APR_SUCCESS : zk_note(note, APR_EGENERAL, "cannot write '%s'", path);
}

/* Write the values of HOME\conf\zoo.cfg as an .ini file. */
static apr_status_t describe(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    data_config_t config;
    apr_status_t rv =
        data_read_config(&config, native(words[0], "conf/zoo.cfg", pool), words[0], pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    return machine_write_wide(words[1],
                              apr_psprintf(pool, "[zoo]\r\nport=%s\r\ndata=%s\r\n",
                                           config.client_port != NULL ? config.client_port : "",
                                           config.data_dir != NULL ? config.data_dir : ""),
                              note);
}

/* Print PATH, which is relative to HOME, as an absolute path without a separator at the end. */
static apr_status_t print_absolute(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    char *path = apr_pstrdup(pool, native(words[0], words[1], pool));
    size_t length = strlen(path);

    (void)note;
    while (length > 3 && path[length - 1] == '\\')
        path[--length] = '\0';
    fputs(path, stdout);
    return APR_SUCCESS;
}

/* Write the properties on the command line in the environment's PADDOCK_SETUP_LINE as an .ini file,
 * and print a line for each unknown one. */
static apr_status_t read_properties(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    setup_property_t properties[] = {{"PORT", NULL},     {"DATA", NULL},  {"SERVICE", NULL},
                                     {"ACCOUNT", NULL},  {"START", NULL}, {"PATH", NULL},
                                     {"FIREWALL", NULL}, {"MSI", NULL},   {"PURGE", NULL},
                                     {"REMOVE", NULL},   {"FOLDER", NULL}, {NULL, NULL}};
    const char *text = "[given]\r\n";
    apr_array_header_t *others;
    char *line = NULL;
    size_t i;
    int at;

    if (apr_env_get(&line, "PADDOCK_SETUP_LINE", pool) != APR_SUCCESS)
        line = "";
    others = properties_find(properties, line, pool);
    for (at = 0; at < others->nelts; at++)
        printf("%s is no property of this setup and is ignored\n",
               APR_ARRAY_IDX(others, at, const char *));
    for (i = 0; properties[i].name != NULL; i++)
        if (properties[i].value != NULL)
            text =
                apr_pstrcat(pool, text, properties[i].name, "=", properties[i].value, "\r\n", NULL);
    return machine_write_wide(words[0], text, note);
}

static void add_once(apr_array_header_t *files, const char *file)
{
    apr_finfo_t info;
    int i;

    for (i = 0; i < files->nelts; i++)
        if (strcmp(APR_ARRAY_IDX(files, i, const char *), file) == 0)
            return;
    if (apr_stat(&info, file, APR_FINFO_TYPE, files->pool) == APR_SUCCESS)
        APR_ARRAY_PUSH(files, const char *) = file;
}

/* Write a plan to PLAN that deletes the configurations of HOME's services, its conf\zoo.cfg, and
 * their data; write the same for the user to LIST, in UTF-16. */
static apr_status_t plan_purge(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    apr_array_header_t *files = apr_array_make(pool, 4, sizeof(const char *));
    const char *program = native(words[0], "bin/zkserver.exe", pool);
    plat_service_parameters_t parameters;
    const char *const *names = NULL;
    FILE *list = machine_open(words[2], L"wb");
    FILE *plan = machine_open(words[1], L"wb");
    apr_status_t rv = plat_service_list(&names, program, pool, note);

    for (; rv == APR_SUCCESS && *names != NULL; names++)
        if (plat_service_parameters(&parameters, *names, pool, NULL) == APR_SUCCESS)
            add_once(files, native(words[0], parameters.config_file, pool));
    add_once(files, native(words[0], "conf/zoo.cfg", pool));
    if (rv == APR_SUCCESS)
        rv = list != NULL && plan != NULL
                 ? data_plan(plan, files, words[0], list, pool)
                 : zk_note(note, APR_EGENERAL, "cannot write '%s'", words[1]);
    if (list != NULL)
        fclose(list);
    if (plan != NULL)
        fclose(plan);
    return rv == APR_SUCCESS ? widen(words[2], pool, note) : rv;
}

static apr_status_t purge(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    FILE *plan = machine_open(words[0], L"rb");

    if (plan == NULL)
        return zk_note(note, APR_ENOENT, "cannot read '%s'", words[0]);
    data_purge(plan, stdout, pool);
    fclose(plan);
    return APR_SUCCESS;
}

static apr_status_t add_path(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    (void)pool;
    return machine_change_path(words[0], true, note);
}

static apr_status_t remove_path(const char *const *words, apr_pool_t *pool, zk_note_t *note)
{
    (void)pool;
    return machine_change_path(words[0], false, note);
}

static const struct {
    const char *name;
    int words_count;
    run_fn_t *run;
    const char *usage;
} commands[] = {
    {"place", 3, place, "STAGE RELEASED HOME"},
    {"remove", 1, remove_files, "HOME"},
    {"unused", 1, check_unused, "HOME"},
    {"await-end", 1, await_end, "HOME"},
    {"restart", 2, restart, "HOME TRANSCRIPT"},
    {"port", 1, check_port, "PORT"},
    {"absolute", 2, print_absolute, "HOME PATH"},
    {"configure", 3, configure, "HOME PORT DATA"},
    {"properties", 1, read_properties, "INI-FILE"},
    {"describe", 2, describe, "HOME INI-FILE"},
    {"plan-purge", 3, plan_purge, "HOME PLAN LIST"},
    {"purge", 1, purge, "PLAN"},
    {"add-path", 1, add_path, "DIR"},
    {"remove-path", 1, remove_path, "DIR"},
};

static int run(int argc, const char *const *argv)
{
    zk_note_t note = {""};
    apr_pool_t *pool;
    apr_status_t rv;
    size_t i;

    apr_pool_create_ex(&pool, NULL, zk_pool_abort, NULL);
    for (i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        if (argc < 2 || strcmp(argv[1], commands[i].name) != 0 ||
            argc != 2 + commands[i].words_count)
            continue;
        rv = commands[i].run(argv + 2, pool, &note);
        if (rv != APR_SUCCESS)
            printf("%s\n", note.text);
        return fflush(stdout) == 0 && rv == APR_SUCCESS ? 0 : 1;
    }
    for (i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
        printf("zksetup %s %s\n", commands[i].name, commands[i].usage);
    return 2;
}

int main(int argc, const char *const *argv, const char *const *env)
{
    int code;

    plat_process_init();
    if (apr_app_initialize(&argc, &argv, &env) != APR_SUCCESS)
        return 1;
    plat_output_keep_bytes();
    code = run(argc, argv);
    apr_terminate();
    return code;
}
