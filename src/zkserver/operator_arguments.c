/* operator_arguments.c -- reads the arguments of `handover`, `drain`, `undrain`, `rebalance` and `ok-to-stop`. */
#include "zkserver/operator.h"

#include <string.h>

#include "base/plat_service.h"
#include "base/value.h"
#include "zkserver/files.h"
#include "zkserver/join.h"
#include "zkserver/service.h"

typedef struct command {
    const char *name;
    zk_operator_fn_t *run;
    const char *words; /* of its own, for the usage */
    const char *help;
} command_t;

static const command_t commands[] = {
    {"handover", zk_handover, " [ID]",
     "Let server ID lead, or the one that the leader chooses.  Any member can be asked.\n"},
    {"drain", zk_drain, " [--force]",
     "Let this server take no clients, and move those that it has to the others, a few at a time.\n"
     "  --force          also if no other voter takes clients\n"},
    {"undrain", zk_undrain, "", "Let a drained server take clients again.  A restart does the same.\n"},
    {"rebalance", zk_rebalance, " [--servers ID,ID...]",
     "Even out the clients of the ensemble with the fewest moves.  Any member can be asked.\n"
     "  --servers IDS    only among these\n"},
    {"ok-to-stop", zk_ok_to_stop, " [--wait SECONDS]",
     "Tell whether the other voters are a quorum without this server.\n"
     "  --wait SECONDS   wait so long for a yes\n"},
};

static int print_usage(FILE *to, const command_t *command, int code)
{
    fprintf(to,
            "usage: %s%s [--auth FILE] [HOST:PORT] [CONFIG]\n%s%s"
            "  HOST:PORT        the server to ask, at its port for clients; else that of CONFIG\n"
            "  --auth FILE      has super:PASSWORD, for a server on another machine; - reads standard input;\n"
            "                   else the environment's ZKSERVER_AUTH, or a question at the terminal\n"
            "Exit code 0: done, or yes; 1: refused, failed, or no; 2: wrong arguments; 3: the server cannot be\n"
            "asked, or cannot tell.\n",
            command->name, command->words, command->help,
            plat_service_can_install() ? "  -n NAME          the service to ask\n" : "");
    return code;
}

static bool take_sids(zk_operator_plan_t *plan, const char *text, apr_pool_t *pool)
{
    const apr_array_header_t *parts = zk_value_split(text, ',', pool);
    apr_array_header_t *sids = apr_array_make(pool, parts->nelts + 1, sizeof(int64_t));

    for (int i = 0; i < parts->nelts; i++)
        if (!zk_value_parse_int(APR_ARRAY_IDX(parts, i, const char *), apr_array_push(sids), 0, INT64_MAX))
            return false;
    plan->sids = sids;
    return sids->nelts > 0;
}

/* Take the option WORD of COMMAND with its VALUE; false: it is none, or VALUE is invalid. */
static bool take_option(zk_operator_plan_t *plan, const command_t *command, const char *word, const char *value,
                        apr_pool_t *pool)
{
    if (strcmp(word, "--auth") == 0)
        return *(plan->auth_file = value) != '\0';
    if (strcmp(word, "-n") == 0 && plat_service_can_install())
        return *(plan->service = value) != '\0';
    if (strcmp(word, "--wait") == 0 && command->run == zk_ok_to_stop)
        return zk_value_parse_int(value, &plan->wait_seconds, 0, 86400);
    return strcmp(word, "--servers") == 0 && command->run == zk_rebalance && take_sids(plan, value, pool);
}

/* Read REST into PLAN and *CONFIG; returns NULL, or the invalid word. */
static const char *take_words(zk_operator_plan_t *plan, const char **config, const command_t *command,
                              const apr_array_header_t *rest)
{
    for (int i = 0; i < rest->nelts; i++) {
        const char *word = APR_ARRAY_IDX(rest, i, const char *);
        int64_t number;

        if (strcmp(word, "--force") == 0 && command->run == zk_drain) {
            plan->is_forced = true;
        } else if (word[0] == '-') {
            if (++i == rest->nelts ||
                !take_option(plan, command, word, APR_ARRAY_IDX(rest, i, const char *), rest->pool))
                return word;
        } else if (zk_value_parse_int(word, &number, 0, INT64_MAX)) {
            if (command->run != zk_handover || plan->has_successor)
                return word;
            plan->has_successor = true;
            plan->successor = number;
        } else if (zk_join_names_servers(word)) {
            if (plan->connect != NULL || strchr(word, ',') != NULL)
                return word;
            plan->connect = word;
        } else if (*config == NULL) {
            *config = word;
        } else {
            return zk_verb_is_there(word, rest->pool) && !zk_verb_is_there(*config, rest->pool) ? *config : word;
        }
    }
    return NULL;
}

int zk_verb_operate(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance)
{
    const command_t *command = commands;
    zk_operator_plan_t plan = {.connect = NULL};
    zk_verb_arguments_t named = *words;
    const char *config = NULL;
    const char *wrong;
    zk_operator_t op;
    int code;

    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
        if (strcmp(commands[i].name, words->verb) == 0)
            command = &commands[i];
    wrong = take_words(&plan, &config, command, words->rest);
    if (wrong != NULL && (strcmp(wrong, "--help") == 0 || strcmp(wrong, "-h") == 0))
        return print_usage(verbs->out, command, ZK_VERB_OK);
    if (wrong != NULL) {
        fprintf(verbs->err, "%s: '%s' has no meaning here%s\n", command->name, wrong,
                wrong[0] == '-' ? ", or lacks a valid value" : "");
        return print_usage(verbs->err, command, ZK_VERB_USAGE);
    }
    if (config != NULL)
        instance = zk_instance_find(words->config_dir, config, verbs->pool);
    named.service = plan.service;
    if (plan.service != NULL && zk_service_find(verbs, &named, &instance, true) != ZK_VERB_OK)
        return ZK_VERB_UNDECIDED;
    code = zk_operator_open(&op, verbs, instance, &plan);
    if (code == ZK_VERB_OK)
        code = command->run(&op, &plan);
    zk_operator_close(&op);
    return code;
}
