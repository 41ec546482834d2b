/* options.c -- describes the options of the program, and reads them from its arguments and the environment. */
#include "zkcli/options.h"

#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "base/value.h"
#include "cli/nearest.h"
#include "zkcli/commands.h"

/* Options that take_variables skips, and those whose variables give a login or weaken a protection. */
#define NOT_FOR_CONNECTION " -q -timeout -compat -log -nocolor --version "
#define ONLY_FOR_ITS_SERVERS " --auth --user --password-file --tls-cert --tls-any-host --client-configuration "

static const zk_syntax_t syntax = {
    .name = "zkcli",
    .arguments = "[COMMAND [ARGUMENT...]]",
    .purpose = "read and change the znodes of a Paddock or ZooKeeper ensemble",
    .details = "Runs COMMAND, or reads commands from standard input, with editing and completion on a terminal. "
               "Commands and output match ZooKeeper's zkCli.sh. Global options precede the command.\n"
               ZK_PROGRAM_COMMON_TASKS "\n"
               "Exit codes: 0 success, 1 failure, 2 invalid options, 127 unknown command, 130 Ctrl+C. With -q also: 2 "
               "invalid arguments, 3 no connection, 4 connection lost (a write may have been applied), 5 "
               "authentication failed, 10 no node, 11 node exists, 12 bad version, 13 not empty, 14 permission denied, "
               "15 quota exceeded, 16 read-only server.\n"
               "Each connection option has a variable for its default, such as ZKCLI_SERVER, ZKCLI_AUTH or "
               "ZKCLI_TLS_CA.\n"
               "ZKCLI_HISTORY=on, or a file name, saves the command history. Client properties can be set as "
               "-DNAME=VALUE in CLIENT_JVMFLAGS, JVMFLAGS, KAFKA_OPTS and JAVA_TOOL_OPTIONS.",
    .options = {ZK_OPTIONS({"-server", "SERVERS", "HOST:PORT[,...][/CHROOT] (default localhost:2181)", 0},
                           {"-q --quiet", NULL,
                            "for scripts: print only the result, reject extra arguments, stop at the first failure, "
                            "and use distinct exit codes",
                            0},
                           {"-timeout", "MS", "session timeout (default 30000)", 0},
                           {"-r", NULL, "allow a read-only server", 0},
                           {"-waitforconnection", NULL, "connect before the first command", 0},
                           {"-compat", "VERSION", "use the output format of this ZooKeeper release; or "
                                                  "ZKCLI_COMPAT", 0},
                           {"-log", "error|warn|info|debug|trace", "log level for standard error; or ZKCLI_LOG", 0},
                           {"-nocolor", NULL, "disable colors; or NO_COLOR", 0},
                           {"--version", NULL, "print the version and exit", 0}),
                zk_connect_option_list},
    .examples = "zkcli -server 127.0.0.1:2181\n"
                "zkcli -server 127.0.0.1:2181 create /hello world\n"
                "zkcli -q -server 127.0.0.1:2181 get /hello\n",
    .flags = ZK_SYNTAX_OPTIONS_FIRST | ZK_SYNTAX_KEEPS_UNKNOWN};

static const zk_syntax_t *command_syntax(int index)
{
    return zk_cli_commands[index].run != NULL ? &zk_cli_commands[index].syntax : NULL;
}

/* The table of commands keeps the alphabetical order of ZooKeeper's usage text. */
static const zk_command_group_t groups[] = {
    {"Read znodes", "ls,get,stat,tree,find,history,getAllChildrenNumber,getEphemerals,sync", false},
    {"Change znodes", "create,set,edit,delete,deleteall", false},
    {"Back up and copy", "backup,backup-job,list-backups,fetch-backup,export,import,cp,mv", false},
    {"Diagnose clients", "top,sessions,du,locks,kick", false},
    {"Access control", "getAcl,setAcl,addauth,whoami", false},
    {"Watches", "watch,addWatch,removewatches,printwatches", false},
    {"Run a command under a lock", "lock,elect", false},
    {"Quotas", "listquota,setquota,delquota", false},
    {"Server list", "config,reconfig", false},
    {"Shell and session", "help,quit,exit,connect,close,redo,compat,version", false},
    {"Alternative commands", "members", true},
    {NULL, NULL, false}};

const zk_program_t zk_cli_program = {&syntax, command_syntax, groups};

/* ---- values ---- */

/* The value of OPTION, or else of VARIABLE; *SOURCE is the one that has it. */
static const char *find_value(const zk_arguments_t *arguments, const char *option, const char *variable,
                              const char **source, apr_pool_t *pool)
{
    *source = zk_arguments_has(arguments, option) ? option : variable;
    return *source == option ? zk_arguments_value(arguments, option) : plat_environment(variable, pool);
}

static bool parse_log_level(zk_log_level_t *level, const char *text)
{
    static const char *const names[] = {"trace", "debug", "info", "warn", "error"}; /* in the order of the levels */

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        if (zk_value_same_word(names[i], text)) {
            *level = (zk_log_level_t)i;
            return true;
        }
    return false;
}

static bool refuse_value(const char *source, const char *text, zk_note_t *note)
{
    zk_note(note, APR_SUCCESS, "Invalid value for %s: %s", source, text);
    return false;
}

static bool take_values(zk_cli_options_t *options, const zk_arguments_t *arguments, apr_pool_t *pool, zk_note_t *note)
{
    int64_t timeout_ms = ZK_CONNECT_SESSION_MS;
    const char *source;
    const char *text = find_value(arguments, "-timeout", "ZKCLI_TIMEOUT", &source, pool);

    if (text != NULL && !zk_value_parse_int(text, &timeout_ms, INT32_MIN, INT32_MAX))
        return refuse_value(source, text, note);
    options->timeout_ms = (int32_t)timeout_ms;
    text = find_value(arguments, "-compat", "ZKCLI_COMPAT", &source, pool);
    if (text != NULL && !zk_dialect_parse(&options->dialect, text))
        return refuse_value(source, text, note);
    options->dialect_name = text != NULL ? text : "3.9";
    text = find_value(arguments, "-log", "ZKCLI_LOG", &source, pool);
    options->has_log_level = text != NULL;
    return text == NULL || parse_log_level(&options->log_level, text) || refuse_value(source, text, note);
}

/* Add the connection options that ARGUMENTS lack and a variable gives: ZKCLI_TLS_CA stands for --tls-ca. */
static bool take_variables(zk_cli_options_t *options, zk_arguments_t *arguments, apr_pool_t *pool, zk_note_t *note)
{
    const zk_option_t *option;

    for (int i = 0; (option = zk_syntax_option(&syntax, i)) != NULL; i++) {
        const char *name = zk_option_name(option, pool), *word = apr_pstrcat(pool, " ", name, " ", NULL), *text;
        char *variable = apr_pstrcat(pool, "ZKCLI_", strcmp(name, "-r") == 0 ? "READ_ONLY" : name + strspn(name, "-"),
                                     NULL);

        for (char *at = variable; *at != '\0'; at++)
            *at = *at == '-' ? '_' : (char)apr_toupper(*at);
        text = plat_environment(variable, pool);
        if (text == NULL || zk_arguments_has(arguments, name) || strstr(NOT_FOR_CONNECTION, word) != NULL ||
            (option->value == NULL && (zk_value_same_word(text, "false") || strcmp(text, "0") == 0)))
            continue;
        if (option->value == NULL && !zk_value_same_word(text, "true") && strcmp(text, "1") != 0)
            return refuse_value(variable, text, note);
        if (strcmp(name, "--auth") == 0 && strcmp(text, "-") != 0 && zk_file_find(text, pool, NULL) != APR_SUCCESS)
            return refuse_value(variable, "it must name a file with credentials", note); /* TEXT may be a password */
        APR_ARRAY_PUSH(arguments->given, zk_given_option_t) = (zk_given_option_t){option, text};
        options->variables = apr_pstrcat(pool, options->variables ? options->variables : "", " ", variable, NULL);
        if (strstr(ONLY_FOR_ITS_SERVERS, word) != NULL)
            options->login_variable = variable;
    }
    return true;
}

bool zk_cli_login_is_for(const zk_cli_options_t *options, const char *servers, apr_pool_t *pool, zk_note_t *note)
{
    const char *listed = options->login_variable != NULL ? plat_environment("ZKCLI_SERVER", pool) : NULL;
    char *rest;

    if (listed == NULL)
        return true;
    listed = apr_psprintf(pool, ",%.*s,", (int)strcspn(listed, "/"), listed);
    for (const char *server = apr_strtok(apr_pstrndup(pool, servers, strcspn(servers, "/")), ",", &rest);
         server != NULL; server = apr_strtok(NULL, ",", &rest))
        if (strstr(listed, apr_pstrcat(pool, ",", server, ",", NULL)) == NULL) {
            zk_note(note, APR_SUCCESS, "%s is only for the servers in ZKCLI_SERVER; to connect to '%s', unset it or "
                    "pass its option", options->login_variable, server);
            return false;
        }
    return true;
}

/* ---- unknown options ---- */

/* Is the unknown option NAME a misspelt one for TLS, or a property, which is no option? */
static bool may_protect(const char *name)
{
    static const char *const parts[] = {"tls", "ssl", "secure", "client-conf", "java.security."};

    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++)
        if (strstr(name, parts[i]) != NULL)
            return true;
    return false;
}

/* Report the unknown option WORD; false with a sentence in NOTE if it cannot be ignored. */
static bool pass_unknown(const char *word, bool is_quiet, zk_buffer_t *complaints, apr_pool_t *pool, zk_note_t *note)
{
    const char *hint = zk_nearest_hint(zk_syntax_nearest_option(&syntax, word, pool), pool);
    int length = (int)strcspn(word, "="); /* the rest may be a password */

    if (may_protect(word))
        zk_note(note, APR_SUCCESS,
                "Unknown option: %.*s; it seems to ask for a protection, so nothing is sent. --help lists the options; "
                "properties belong in CLIENT_JVMFLAGS%s",
                length, word, hint);
    else if (is_quiet)
        zk_note(note, APR_SUCCESS, "Unknown option: %.*s%s", length, word, hint);
    else
        zk_buffer_printf(complaints, "Unknown option: %.*s%s\n", length, word, hint);
    return !may_protect(word) && !is_quiet;
}

bool zk_cli_parse_options(zk_cli_options_t *options, int argc, const char *const *argv, zk_buffer_t *complaints,
                          apr_pool_t *pool, zk_note_t *note)
{
    zk_arguments_t arguments;

    if (!zk_arguments_parse(&arguments, &syntax, argc - 1, argv + 1, pool, note)) {
        if (arguments.fault == ZK_ARGUMENTS_MISSING_VALUE) /* upstream's words */
            zk_note(note, APR_SUCCESS, "Error: no argument found for option %s", arguments.wrong);
        return false;
    }
    *options = (zk_cli_options_t){.help = arguments.wants_help,
                                  .version = zk_arguments_has(&arguments, "--version"),
                                  .no_colour = zk_arguments_has(&arguments, "-nocolor"),
                                  .is_quiet = zk_arguments_has(&arguments, "-q"),
                                  .dialect = ZK_DIALECT_DEFAULT,
                                  .command = {arguments.count, arguments.words}};
    if (!options->help && !options->version && !take_variables(options, &arguments, pool, note))
        return false;
    options->connect = zk_arguments_value(&arguments, "-server");
    options->read_only = zk_arguments_has(&arguments, "-r");
    options->wait_for_connection = zk_arguments_has(&arguments, "-waitforconnection");
    options->connection = zk_connect_options_of(&arguments);
    if (options->connect == NULL)
        options->connect = "localhost:2181";
    if (options->help)
        return true;
    for (int i = 0; i < arguments.unknown->nelts; i++)
        if (!pass_unknown(APR_ARRAY_IDX(arguments.unknown, i, const char *), options->is_quiet, complaints, pool, note))
            return false;
    return take_values(options, &arguments, pool, note);
}
