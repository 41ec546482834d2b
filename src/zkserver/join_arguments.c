/* join_arguments.c -- reads the arguments of `join` and `leave`.
 *
 *   join HOST:PORT[,HOST:PORT...] [options] [CONFIG]
 *   leave [HOST:PORT...] [--auth FILE] [CONFIG]
 *
 * A word that ends in a port and is no path names servers. */
#include "zkserver/join.h"

#include <stddef.h>
#include <string.h>

#include "base/plat_service.h"
#include "base/value.h"

typedef struct option {
    const char *name;
    enum { OPTION_TEXT, OPTION_PORT, OPTION_SWITCH } kind;
    size_t offset; /* of the field in the plan */
} option_t;

static const option_t options[] = {
    {"--address", OPTION_TEXT, offsetof(zk_join_plan_t, host)},
    {"--data", OPTION_TEXT, offsetof(zk_join_plan_t, data_dir)},
    {"--service", OPTION_TEXT, offsetof(zk_join_plan_t, service)},
    {"--auth", OPTION_TEXT, offsetof(zk_join_plan_t, auth_file)},
    {"--port", OPTION_PORT, offsetof(zk_join_plan_t, client_port)},
    {"--quorum-port", OPTION_PORT, offsetof(zk_join_plan_t, quorum_port)},
    {"--election-port", OPTION_PORT, offsetof(zk_join_plan_t, election_port)},
    {"--observer", OPTION_SWITCH, offsetof(zk_join_plan_t, is_observer)},
    {"--first", OPTION_SWITCH, offsetof(zk_join_plan_t, is_first)},
    {"--set-aside", OPTION_SWITCH, offsetof(zk_join_plan_t, sets_aside)},
    {"--replace", OPTION_SWITCH, offsetof(zk_join_plan_t, replaces)},
    {"--no-start", OPTION_SWITCH, offsetof(zk_join_plan_t, no_start)},
};

static const option_t *find_option(const char *word)
{
    size_t i;

    for (i = 0; i < sizeof(options) / sizeof(options[0]); i++)
        if (strcmp(options[i].name, word) == 0)
            return &options[i];
    return NULL;
}

/* Set OPTION to VALUE (NULL: none follows); false if it is invalid. */
static bool take_option(zk_join_plan_t *plan, const option_t *option, const char *value)
{
    void *field = (char *)plan + option->offset;
    int64_t port;

    if (option->kind == OPTION_SWITCH) {
        *(bool *)field = true;
        return true;
    }
    if (value == NULL || *value == '\0')
        return false;
    if (option->kind == OPTION_TEXT) {
        *(const char **)field = value;
        return true;
    }
    if (!zk_value_parse_int(value, &port, 1, 65535))
        return false;
    *(int32_t *)field = (int32_t)port;
    return true;
}

bool zk_join_names_servers(const char *word)
{
    const char *colon = strrchr(word, ':');

    return colon != NULL && colon[1] >= '0' && colon[1] <= '9' && strpbrk(word, "/\\") == NULL;
}

/* Read REST into PLAN; returns NULL, or the invalid word.  `leave` has no option but --auth. */
static const char *take_words(zk_join_plan_t *plan, const apr_array_header_t *rest, bool leaves)
{
    int i;

    for (i = 0; i < rest->nelts; i++) {
        const char *word = APR_ARRAY_IDX(rest, i, const char *);
        const char *next = i + 1 < rest->nelts ? APR_ARRAY_IDX(rest, i + 1, const char *) : NULL;
        const option_t *option = find_option(word);

        if (option != NULL && (!leaves || strcmp(word, "--auth") == 0)) {
            if (!take_option(plan, option, next))
                return word;
            i += option->kind == OPTION_SWITCH ? 0 : 1;
        } else if (word[0] == '-') {
            return word;
        } else if (plan->connect == NULL && zk_join_names_servers(word)) {
            plan->connect = word;
        } else if (plan->config_file == NULL) {
            plan->config_file = word;
        } else {
            return word;
        }
    }
    return NULL;
}

static int print_join_usage(FILE *to, int code)
{
    fputs(
        "usage: join HOST:PORT[,HOST:PORT...] [CONFIG]   make this server a member of the ensemble "
        "there\n"
        "       join --first [CONFIG]                    make it the first of a new one\n"
        "  --observer           without a vote\n"
        "  --address HOST       by which the other servers reach this machine\n"
        "  --port P             for clients (2181)\n"
        "  --quorum-port P      for followers (2888)\n"
        "  --election-port P    for elections (3888)\n"
        "  --data DIR           its data directory\n"
        "  --set-aside          rename data that is there\n"
        "  --replace            take this address's place in the list, because its data is lost\n"
        "  --auth FILE          has super:PASSWORD; - reads standard input; else the environment's "
        "ZKSERVER_AUTH,\n"
        "                       or a question at the terminal\n"
        "  --no-start           only write the files; run the same command again after the start\n",
        to);
    if (plat_service_can_install())
        fputs("  --service NAME       install it as that service, with its data below ProgramData\n", to);
    return code;
}

static int refuse_word(zk_verbs_t *verbs, const char *verb, const char *word)
{
    fprintf(verbs->err, "%s: '%s' %s\n", verb, word,
            find_option(word) != NULL ? "needs a value after it" : "has no meaning here");
    return ZK_VERB_USAGE;
}

int zk_verb_join(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance)
{
    zk_join_plan_t plan = {.connect = NULL};
    const char *wrong = take_words(&plan, words->rest, false);

    if (wrong != NULL && (strcmp(wrong, "--help") == 0 || strcmp(wrong, "-h") == 0))
        return print_join_usage(verbs->out, ZK_VERB_OK);
    if (wrong != NULL)
        return print_join_usage(verbs->err, refuse_word(verbs, "join", wrong));
    if (plan.connect == NULL && !plan.is_first && plan.config_file != NULL)
        fprintf(verbs->err,
                "join: '%s' has no port, so it is taken for a configuration file; name a server of "
                "the ensemble with its port for clients, as in zk1:2181\n",
                plan.config_file);
    if (plan.connect != NULL && plan.is_first)
        fprintf(verbs->err,
                "join: --first begins a new ensemble, and %s is one: give one of them\n",
                plan.connect);
    if ((plan.connect == NULL) != plan.is_first)
        return print_join_usage(verbs->err, ZK_VERB_USAGE);
    return zk_join(verbs, words, instance, &plan);
}

int zk_verb_leave(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                  const zk_instance_t *instance)
{
    zk_join_plan_t plan = {.connect = NULL};
    const char *wrong = take_words(&plan, words->rest, true);
    int code;
    bool is_help = wrong != NULL && (strcmp(wrong, "--help") == 0 || strcmp(wrong, "-h") == 0);

    if (wrong != NULL) {
        if (!is_help)
            refuse_word(verbs, "leave", wrong);
        fputs("usage: leave [HOST:PORT] [--auth FILE] [CONFIG]   remove this server from its "
              "ensemble and stop it\n"
              "HOST:PORT is another server of the ensemble; its files know some.\n",
              is_help ? verbs->out : verbs->err);
        return is_help ? ZK_VERB_OK : ZK_VERB_USAGE;
    }
    if (plan.config_file != NULL)
        instance = zk_instance_find(words->config_dir, plan.config_file, verbs->pool);
    code = zk_leave(verbs, words, instance, &plan);
    if (code == ZK_VERB_OK)
        fprintf(verbs->out, "its data stays in %s\n", instance->data_dir);
    return code;
}
