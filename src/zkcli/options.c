/* options.c -- reads the options of the program from its arguments and the environment. */
#include "zkcli/options.h"

#include <string.h>
#include <apr_env.h>
#include <apr_strings.h>

#include "zkcli/tools.h"

/* The argument of option ARGV[*AT], or NULL with a message in NOTE. */
static const char *take_argument(int argc, const char *const *argv, int *at, zk_note_t *note)
{
    if (*at + 1 < argc)
        return argv[++*at];
    zk_note(note, APR_SUCCESS, "Error: no argument found for option %s", argv[*at]);
    return NULL;
}

static bool take_timeout(zk_cli_options_t *options, const char *text, zk_note_t *note)
{
    int64_t timeout_ms;

    if (text == NULL)
        return false;
    if (!zk_cli_parse_number(&timeout_ms, text, INT32_MIN, INT32_MAX)) {
        zk_note(note, APR_SUCCESS, "Invalid value for -timeout: %s", text);
        return false;
    }
    options->timeout_ms = (int32_t)timeout_ms;
    return true;
}

static bool take_dialect(zk_cli_options_t *options, const char *name, const char *text,
                         zk_note_t *note)
{
    if (text == NULL)
        return false;
    if (!zk_dialect_parse(&options->dialect, text)) {
        zk_note(note, APR_SUCCESS, "Invalid value for %s: %s", name, text);
        return false;
    }
    options->dialect_name = text;
    return true;
}

static bool take_log_level(zk_cli_options_t *options, const char *name, const char *text,
                           zk_note_t *note)
{
    static const char *const names[] = {"trace", "debug", "info", "warn", "error"};
    int i;

    if (text == NULL)
        return false;
    for (i = 0; i < 5 && !zk_cli_equal_ignoring_case(names[i], text); i++)
        ;
    if (i == 5) {
        zk_note(note, APR_SUCCESS, "Invalid value for %s: %s", name, text);
        return false;
    }
    options->log_level = (zk_log_level_t)i; /* the names are in the order of the levels */
    options->has_log_level = true;
    return true;
}

/* Read options from the environment; those on the command line override them. */
static bool take_environment(zk_cli_options_t *options, apr_pool_t *pool, zk_note_t *note)
{
    char *text;

    if (apr_env_get(&text, "ZKCLI_COMPAT", pool) == APR_SUCCESS &&
        !take_dialect(options, "ZKCLI_COMPAT", text, note))
        return false;
    return apr_env_get(&text, "ZKCLI_LOG", pool) != APR_SUCCESS ||
           take_log_level(options, "ZKCLI_LOG", text, note);
}

/* Read ARGV[*AT] if it is an option for TLS or SASL; *IS_TAKEN tells whether it is. */
static bool take_security_option(zk_connect_options_t *security, int argc,
                                 const char *const *argv, int *at, bool *is_taken, zk_note_t *note)
{
    const struct {
        const char *name;
        const char **value;
    } rows[] = {{"-tls-ca", &security->ca},   {"-tls-cert", &security->cert},
                {"-tls-key", &security->key}, {"-tls-password-file", &security->key_password_file},
                {"-user", &security->user},   {"-password-file", &security->password_file},
                {"-auth", &security->auth_file}};
    const char *name = argv[*at] + (argv[*at][1] == '-' ? 1 : 0); /* one dash or two */
    size_t i;

    *is_taken = true;
    security->tls = security->tls || strcmp(name, "-tls") == 0 || strncmp(name, "-tls-", 5) == 0;
    for (i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        if (strcmp(name, rows[i].name) == 0) {
            *rows[i].value = take_argument(argc, argv, at, note);
            return *rows[i].value != NULL;
        }
    if (strcmp(name, "-tls-any-host") == 0)
        security->any_host = true;
    else
        *is_taken = strcmp(name, "-tls") == 0;
    return true;
}

/* Is the unknown option NAME a misspelt one for TLS, or a property, which is no option? */
static bool may_protect(const char *name)
{
    static const char *const parts[] = {"tls", "ssl", "secure", "client-conf", "java.security."};

    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++)
        if (strstr(name, parts[i]) != NULL)
            return true;
    return false;
}

static bool refuse_unknown(const char *name, zk_note_t *note)
{
    zk_note(note, APR_SUCCESS,
            "Unknown option: %.*s; it seems to ask for a protection, so nothing is sent. --help "
            "lists the options; properties belong in CLIENT_JVMFLAGS",
            (int)strcspn(name, "="), name);
    return false;
}

/* Read option ARGV[*AT] and its argument. */
static bool take_program_option(zk_cli_options_t *options, int argc, const char *const *argv,
                                int *at, zk_buffer_t *complaints, zk_note_t *note)
{
    const char *name = argv[*at];
    bool is_taken;

    if (!take_security_option(&options->connection, argc, argv, at, &is_taken, note))
        return false;
    if (is_taken)
        return true;
    if (strcmp(name, "-server") == 0) {
        options->connect = take_argument(argc, argv, at, note);
        return options->connect != NULL;
    }
    if (strcmp(name, "-timeout") == 0)
        return take_timeout(options, take_argument(argc, argv, at, note), note);
    if (strcmp(name, "-compat") == 0)
        return take_dialect(options, name, take_argument(argc, argv, at, note), note);
    if (strcmp(name, "-log") == 0)
        return take_log_level(options, name, take_argument(argc, argv, at, note), note);
    if (strcmp(name, "-client-configuration") == 0 || strcmp(name, "-zk-tls-config-file") == 0) {
        options->connection.configuration = take_argument(argc, argv, at, note);
        return options->connection.configuration != NULL;
    }
    if (strcmp(name, "-r") == 0)
        options->read_only = true;
    else if (strcmp(name, "-waitforconnection") == 0)
        options->wait_for_connection = true;
    else if (strcmp(name, "-q") == 0 || strcmp(name, "--quiet") == 0)
        options->is_quiet = true;
    else if (strcmp(name, "-nocolor") == 0)
        options->no_colour = true;
    else if (strcmp(name, "-h") == 0 || strcmp(name, "--help") == 0)
        options->help = true;
    else if (may_protect(name))
        return refuse_unknown(name, note);
    else
        zk_buffer_printf(complaints, "Unknown option: %s\n", name);
    return true;
}

bool zk_cli_parse_options(zk_cli_options_t *options, int argc, const char *const *argv,
                          zk_buffer_t *complaints, apr_pool_t *pool, zk_note_t *note)
{
    int at;

    memset(options, 0, sizeof(*options));
    options->connect = "localhost:2181";
    options->timeout_ms = 30000;
    options->dialect = ZK_DIALECT_DEFAULT;
    options->dialect_name = "3.9";
    if (!take_environment(options, pool, note))
        return false;
    for (at = 1; at < argc && argv[at][0] == '-'; at++)
        if (!take_program_option(options, argc, argv, &at, complaints, note))
            return false;
    options->command.count = argc - at;
    options->command.items = apr_palloc(pool, sizeof(char *) * ((size_t)(argc - at) + 1));
    for (; at < argc; at++)
        options->command.items[options->command.count - (argc - at)] = argv[at];
    return true;
}
