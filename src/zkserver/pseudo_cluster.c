/* pseudo_cluster.c -- `pseudo-cluster`: runs an ensemble on one machine with one command.
 *
 *   pseudo-cluster N [DIR] [--port P] [--data DIR] [--no-start | --services]
 *                                                  create N servers, start them, show the leader
 *   pseudo-cluster start|stop|status [DIR]         all of them
 *   pseudo-cluster restart [ID] [DIR]              one of them, or one after the other
 *   pseudo-cluster add [DIR] [--port P] [--observer] one more, which joins them
 *   pseudo-cluster remove ID [DIR] [--yes]         take one out and remove its directory
 *   pseudo-cluster check [DIR | CONFIG CONFIG ...] mistakes in their configurations
 *   pseudo-cluster destroy [DIR] [--yes]           stop them and remove their directories
 *
 * --services, on Windows, makes each a service, Paddock-1 and so on, to which the verbs then apply.
 *
 * Each server is an ordinary instance: `start` and `stop` are applied to each, and `zkServer.sh
 * status DIR/2/zoo.cfg` works for a single one as well. */
#include "zkserver/verbs_internal.h"

#include <stdlib.h>
#include <string.h>
#include <apr_env.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "base/plat_service.h"
#include "base/value.h"
#include "cli/prompt.h"
#include "zkserver/cluster.h"
#include "zkserver/cluster_change.h"
#include "zkserver/cluster_run.h"
#include "zkserver/files.h"
#include "zkserver/service.h"

enum { CLIENT_PORT_DEFAULT = 2181 };

static const char default_dir[] = "pseudo-cluster";

typedef struct cluster_words {
    const char *what;           /* a number or a word */
    const char *id;             /* of restart and remove */
    apr_array_header_t *places; /* of const char * */
    const char *data_dir;
    int port;
    bool no_start;
    bool services;
    bool yes;
    bool observer;
} cluster_words_t;

static int fail(zk_verbs_t *verbs, const zk_note_t *note)
{
    fflush(verbs->out);
    fprintf(verbs->err, "%s\n", note->text);
    return ZK_VERB_FAILED;
}

static int usage(zk_verbs_t *verbs, const char *word, const char *why)
{
    if (word != NULL)
        fprintf(verbs->err, "pseudo-cluster: '%s' %s\n", word, why);
    fputs(
        "usage: pseudo-cluster N [DIR] [--port P] [--data DIR] [--no-start | --services]\n"
        "       pseudo-cluster {start|stop|status} [DIR]\n"
        "       pseudo-cluster restart [ID] [DIR]\n"
        "       pseudo-cluster add [DIR] [--port P] [--observer]\n"
        "       pseudo-cluster remove ID [DIR] [--yes]\n"
        "       pseudo-cluster check [DIR | CONFIG CONFIG ...]\n"
        "       pseudo-cluster destroy [DIR] [--yes]\n"
        "DIR is ./pseudo-cluster where it is not given; P, the client port of server 1, is 2181.\n",
        verbs->err);
    return ZK_VERB_USAGE;
}

/* ---- words ---- */

/* A small number in WORD, to *NUMBER (which may be NULL). */
static bool take_number(const char *word, int *number)
{
    int64_t value;

    if (!zk_value_parse_int(word, &value, 0, 1000000))
        return false;
    if (number != NULL)
        *number = (int)value;
    return true;
}

static bool takes_id(const char *what)
{
    return strcmp(what, "restart") == 0 || strcmp(what, "remove") == 0;
}

/* Return NULL, or the invalid word. */
static const char *take_words(cluster_words_t *words, const apr_array_header_t *rest)
{
    int i;

    for (i = 0; i < rest->nelts; i++) {
        const char *word = APR_ARRAY_IDX(rest, i, const char *);
        const char *next = i + 1 < rest->nelts ? APR_ARRAY_IDX(rest, i + 1, const char *) : NULL;

        if (strcmp(word, "--no-start") == 0) {
            words->no_start = true;
        } else if (strcmp(word, "--services") == 0) {
            words->services = true;
        } else if (strcmp(word, "--yes") == 0) {
            words->yes = true;
        } else if (strcmp(word, "--observer") == 0) {
            words->observer = true;
        } else if (strcmp(word, "--port") == 0 && next != NULL && take_number(next, &words->port)) {
            i++;
        } else if (strcmp(word, "--data") == 0 && next != NULL) {
            words->data_dir = next;
            i++;
        } else if (word[0] == '-') {
            return word;
        } else if (words->what == NULL) {
            words->what = word;
        } else if (takes_id(words->what) && words->id == NULL) {
            words->id = word;
        } else if (words->places->nelts > 0 && strcmp(words->what, "check") != 0) {
            return word;
        } else {
            APR_ARRAY_PUSH(words->places, const char *) = word;
        }
    }
    return NULL;
}

/* A single word after `restart` is DIR, unless it is a number or names a server of the default one. */
static void take_id_as_place(cluster_words_t *words, apr_pool_t *pool)
{
    if (words->id == NULL || words->places->nelts > 0 || take_number(words->id, NULL) ||
        (strpbrk(words->id, "/\\") == NULL && words->id[0] != '.' &&
         zk_verb_is_directory(apr_pstrcat(pool, default_dir, "/", words->id, NULL), pool)))
        return;
    APR_ARRAY_PUSH(words->places, const char *) = words->id;
    words->id = NULL;
}

static const char *place_of(const cluster_words_t *words, apr_pool_t *pool)
{
    const char *given =
        words->places->nelts > 0 ? APR_ARRAY_IDX(words->places, 0, const char *) : default_dir;

    return zk_verb_absolute(given, pool);
}

static int install_members(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                           const zk_cluster_t *cluster)
{
    int i;

    for (i = 0; i < cluster->members->nelts; i++) {
        const zk_cluster_member_t *member =
            &APR_ARRAY_IDX(cluster->members, i, zk_cluster_member_t);
        zk_verb_arguments_t own = {.defines = words->defines,
                                   .rest = apr_array_make(verbs->pool, 1, sizeof(const char *)),
                                   .service =
                                       apr_pstrcat(verbs->pool, "Paddock-", member->name, NULL)};
        int code = zk_verb_install(verbs, &own, member->instance);

        if (code != ZK_VERB_OK)
            return code;
    }
    return ZK_VERB_OK;
}

static int lay_out(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                   const cluster_words_t *cluster_words)
{
    zk_cluster_plan_t plan = {.dir = place_of(cluster_words, verbs->pool),
                              .client_port = cluster_words->port != 0 ? cluster_words->port
                                                                      : CLIENT_PORT_DEFAULT};
    zk_cluster_t *cluster;
    zk_note_t note = {""};
    int code;

    if (cluster_words->services && !plat_service_can_install()) {
        zk_note(&note, APR_SUCCESS, "services are installed by packages on this system");
        return fail(verbs, &note);
    }
    take_number(cluster_words->what, &plan.count);
    if (cluster_words->data_dir != NULL)
        plan.data_dir = zk_verb_absolute(cluster_words->data_dir, verbs->pool);
    if (zk_cluster_lay_out(&plan, verbs->pool, &note) != APR_SUCCESS ||
        zk_cluster_find(&cluster, plan.dir, verbs->pool, &note) != APR_SUCCESS)
        return fail(verbs, &note);
    fprintf(verbs->out, "%d servers laid out below %s\n", plan.count, plan.dir);
    fflush(verbs->out);
    code = cluster_words->services ? install_members(verbs, words, cluster) : ZK_VERB_OK;
    if (code != ZK_VERB_OK || cluster_words->no_start)
        return code;
    return zk_cluster_start(verbs, words, cluster);
}

/* ---- changing the ensemble ---- */

/* Ask whether to do WHAT, unless the user has given --yes. */
static bool is_agreed(zk_verbs_t *verbs, bool yes, const char *what)
{
    if (yes)
        return true;
    if (!plat_input_is_terminal()) {
        fprintf(verbs->err, "standard input is not a terminal: use --yes to %s\n", what);
        return false;
    }
    return zk_prompt_confirm(apr_psprintf(verbs->pool, "%c%s?", what[0] - 'a' + 'A', what + 1));
}

/* Find the servers again and show them. */
static int show_again(zk_verbs_t *verbs, const char *dir)
{
    zk_cluster_t *cluster;
    zk_note_t note = {""};

    if (zk_cluster_find(&cluster, dir, verbs->pool, &note) != APR_SUCCESS)
        return fail(verbs, &note);
    return zk_cluster_show(verbs, cluster);
}

static int add_one(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_cluster_t *cluster,
                   const cluster_words_t *cluster_words)
{
    int code = zk_cluster_prepare(verbs, words, cluster);

    if (code == ZK_VERB_OK)
        code = zk_cluster_add(verbs, words, cluster, cluster_words->port, cluster_words->observer);
    return code == ZK_VERB_OK ? show_again(verbs, cluster->dir) : code;
}

/* Delete the directories of MEMBER, which has been stopped. */
static apr_status_t remove_directories(zk_verbs_t *verbs, const zk_cluster_t *cluster,
                                       const zk_cluster_member_t *member, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    if (member->instance->data_dir != NULL)
        rv = zk_verb_remove_tree(member->instance->data_dir, verbs->pool, note);
    return rv == APR_SUCCESS ? zk_verb_remove_tree(
                                   apr_pstrcat(verbs->pool, cluster->dir, "/", member->name, NULL),
                                   verbs->pool, note)
                             : rv;
}

static int remove_one(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                      const zk_cluster_t *cluster, const cluster_words_t *cluster_words)
{
    const zk_cluster_member_t *member = zk_cluster_member(verbs, cluster, cluster_words->id);
    zk_note_t note = {""};
    int code;

    if (member == NULL)
        return ZK_VERB_FAILED;
    if (!zk_cluster_is_laid_out(member, verbs->pool)) {
        fprintf(verbs->err,
                "%s was not laid out by pseudo-cluster, so it is not removed; "
                "`zkserver leave` takes it out of the ensemble\n",
                member->instance->config_file);
        return ZK_VERB_FAILED;
    }
    if (!is_agreed(verbs, cluster_words->yes,
                   apr_psprintf(verbs->pool, "stop server %s and delete its data", member->name)))
        return ZK_VERB_FAILED;
    code = zk_cluster_prepare(verbs, words, cluster);
    if (code == ZK_VERB_OK)
        code = zk_cluster_remove(verbs, words, cluster, member);
    if (code != ZK_VERB_OK)
        return code;
    if (remove_directories(verbs, cluster, member, &note) != APR_SUCCESS)
        return fail(verbs, &note);
    return show_again(verbs, cluster->dir);
}

static int destroy(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_cluster_t *cluster,
                   bool yes)
{
    zk_note_t note = {""};
    int i;

    for (i = 0; i < cluster->members->nelts; i++) {
        const zk_cluster_member_t *member =
            &APR_ARRAY_IDX(cluster->members, i, zk_cluster_member_t);

        if (!zk_cluster_is_laid_out(member, verbs->pool)) {
            fprintf(verbs->err,
                    "%s was not laid out by pseudo-cluster, so nothing here is removed\n",
                    member->instance->config_file);
            return ZK_VERB_FAILED;
        }
    }
    if (!is_agreed(verbs, yes,
                   apr_psprintf(verbs->pool, "stop %d servers and delete their data in %s",
                                cluster->members->nelts, cluster->dir)))
        return ZK_VERB_FAILED;
    if (zk_cluster_retire(verbs, words, cluster) != ZK_VERB_OK)
        return ZK_VERB_FAILED;
    for (i = 0; i < cluster->members->nelts; i++)
        if (remove_directories(verbs, cluster,
                               &APR_ARRAY_IDX(cluster->members, i, zk_cluster_member_t),
                               &note) != APR_SUCCESS)
            return fail(verbs, &note);
    apr_file_remove(apr_pstrcat(verbs->pool, cluster->dir, "/superuser", NULL), verbs->pool);
    apr_dir_remove(cluster->dir, verbs->pool); /* fails if it has other files */
    fprintf(verbs->out, "%d servers removed\n", cluster->members->nelts);
    return ZK_VERB_OK;
}

static int check(zk_verbs_t *verbs, const zk_cluster_t *cluster)
{
    int mistakes = zk_cluster_check(cluster, verbs->out, verbs->pool);

    if (mistakes == 0)
        fprintf(verbs->out, "%d configurations, no mistakes found\n", cluster->members->nelts);
    return mistakes == 0 ? ZK_VERB_OK : ZK_VERB_FAILED;
}

/* ---- the verb ---- */

static int on_cluster(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                      const cluster_words_t *cluster_words)
{
    const apr_array_header_t *places = cluster_words->places;
    const char *what = cluster_words->what;
    zk_cluster_t *cluster;
    zk_note_t note = {""};
    int code;

    if (strcmp(what, "check") == 0 && places->nelts > 0 &&
        !zk_verb_is_directory(APR_ARRAY_IDX(places, 0, const char *), verbs->pool))
        return check(verbs, zk_cluster_of_files((const char *const *)places->elts, places->nelts,
                                                verbs->pool));
    if (zk_cluster_find(&cluster, place_of(cluster_words, verbs->pool), verbs->pool, &note) !=
        APR_SUCCESS)
        return fail(verbs, &note);
    if (strcmp(what, "check") == 0)
        return check(verbs, cluster);
    if (strcmp(what, "start") == 0)
        return zk_cluster_start(verbs, words, cluster);
    if (strcmp(what, "stop") == 0)
        return zk_cluster_stop(verbs, words, cluster);
    if (strcmp(what, "status") == 0)
        return zk_cluster_show(verbs, cluster);
    if (strcmp(what, "destroy") == 0)
        return destroy(verbs, words, cluster, cluster_words->yes);
    if (strcmp(what, "add") == 0)
        return add_one(verbs, words, cluster, cluster_words);
    if (strcmp(what, "remove") == 0)
        return remove_one(verbs, words, cluster, cluster_words);
    code = cluster_words->id != NULL ? zk_cluster_restart(verbs, words, cluster, cluster_words->id)
                                     : zk_cluster_restart_all(verbs, words, cluster);
    return code == ZK_VERB_OK ? zk_cluster_show(verbs, cluster) : code;
}

int zk_verb_cluster(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                    const zk_instance_t *instance)
{
    static const char *const known[] = {"start", "stop",   "status", "restart",
                                        "add",   "remove", "check",  "destroy"};
    cluster_words_t cluster_words = {.port = 0};
    const char *wrong;
    size_t i;

    (void)instance;
    (void)apr_env_delete("ZOO_LOG_DIR", verbs->pool); /* each server has its own, also for its audit log */
    cluster_words.places = apr_array_make(verbs->pool, 3, sizeof(const char *));
    wrong = take_words(&cluster_words, words->rest);
    if (wrong != NULL)
        return usage(verbs, wrong,
                     strcmp(wrong, "--port") == 0   ? "needs a port's number behind it"
                     : strcmp(wrong, "--data") == 0 ? "needs a directory behind it"
                                                    : "has no meaning here");
    if (cluster_words.what == NULL)
        return usage(verbs, NULL, NULL);
    if (take_number(cluster_words.what, NULL))
        return lay_out(verbs, words, &cluster_words);
    for (i = 0; i < sizeof(known) / sizeof(known[0]); i++)
        if (strcmp(known[i], cluster_words.what) == 0)
            break;
    if (i == sizeof(known) / sizeof(known[0]))
        return usage(verbs, cluster_words.what,
                     "is neither a number of servers nor a verb of these");
    if (strcmp(cluster_words.what, "restart") == 0)
        take_id_as_place(&cluster_words, verbs->pool);
    else if (takes_id(cluster_words.what) && cluster_words.id == NULL)
        return usage(verbs, cluster_words.what, "needs the number of a server");
    return on_cluster(verbs, words, &cluster_words);
}
