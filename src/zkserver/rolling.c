/* rolling.c -- restarts the servers of one machine one after the other; see rolling.h.
 *
 * The servers may belong to several ensembles, and these may have members elsewhere.  The next one is chosen again for
 * each turn, because a leader may change meanwhile. */
#include "zkserver/rolling.h"

#include <string.h>
#include <apr_time.h>

#include "base/plat.h"
#include "zkserver/operator.h"
#include "zkserver/service.h"

enum { POLL_MS = 100, ROLL_CALL_MS = 1000, ASKS_MAX = 3 };

/* A silent server does not answer `srvr`: it may hang, or serve at a port that cannot be asked. */
typedef enum turn { TURN_NOT_RUNNING, TURN_NOT_SERVING, TURN_SILENT, TURN_LEARNER, TURN_LEADER, TURN_NONE } turn_t;

typedef struct rolling {
    zk_verbs_t *verbs;
    const zk_verb_arguments_t *words;
    zk_rolling_server_t *servers;
    int count;
    int wait_seconds;
    apr_pool_t *scratch;
} rolling_t;

/* ---- the state of the servers ---- */

static turn_t turn_of(const rolling_t *rolling, const zk_rolling_server_t *server)
{
    const char *mode = NULL;
    bool answers = false;

    if (!server->runs)
        return TURN_NOT_RUNNING;
    apr_pool_clear(rolling->scratch);
    for (int i = 0; i < ASKS_MAX && !answers; i++)
        mode = zk_verb_ask_mode(&answers, server->instance, rolling->scratch);
    if (!answers)
        return TURN_SILENT;
    if (mode == NULL || strcmp(mode, "read-only") == 0)
        return TURN_NOT_SERVING;
    return strcmp(mode, "leader") == 0 ? TURN_LEADER : TURN_LEARNER;
}

/* The server whose turn it is, and in *FIRST why; NULL: all are done. */
static zk_rolling_server_t *choose_next(const rolling_t *rolling, turn_t *first)
{
    zk_rolling_server_t *next = NULL;

    *first = TURN_NONE;
    for (int i = 0; i < rolling->count; i++) {
        zk_rolling_server_t *server = &rolling->servers[i];
        turn_t turn = turn_of(rolling, server);

        server->must_serve |= turn >= TURN_LEARNER;
        if (!server->is_done && turn < *first) {
            *first = turn;
            next = server;
        }
    }
    return next;
}

/* A server that has to serve and does not; NULL: there is none. */
static const zk_rolling_server_t *find_missing(const rolling_t *rolling)
{
    for (int i = 0; i < rolling->count; i++)
        if (rolling->servers[i].must_serve && turn_of(rolling, &rolling->servers[i]) < TURN_LEARNER)
            return &rolling->servers[i];
    return NULL;
}

static int await_serving(const rolling_t *rolling)
{
    int64_t end_ms = plat_monotonic_ms() + (int64_t)rolling->wait_seconds * 1000;
    const zk_rolling_server_t *missing;

    while ((missing = find_missing(rolling)) != NULL) {
        if (plat_monotonic_ms() >= end_ms) {
            fflush(rolling->verbs->out);
            fprintf(rolling->verbs->err, "after %d seconds %s has not found a leader\n", rolling->wait_seconds,
                    missing->label);
            return ZK_VERB_FAILED;
        }
        apr_sleep((apr_interval_time_t)POLL_MS * 1000);
    }
    return ZK_VERB_OK;
}

/* ---- one server ---- */

static int run_verb(const rolling_t *rolling, const zk_rolling_server_t *server, zk_verb_fn_t *run,
                    zk_verb_fn_t *of_service)
{
    zk_verb_arguments_t named = *rolling->words;

    named.service = server->service;
    return zk_service_run(rolling->verbs, &named, server->instance, run, of_service);
}

/* For a SERVER that cannot tell whether the quorum needs it. */
static int await_others(const rolling_t *rolling, const zk_rolling_server_t *server)
{
    int64_t end_ms = plat_monotonic_ms() + (int64_t)rolling->wait_seconds * 1000;
    const char *missing;

    fflush(rolling->verbs->out);
    while ((missing = zk_rolling_call_roll(server, rolling->servers, rolling->count, rolling->scratch)) != NULL) {
        if (plat_monotonic_ms() >= end_ms) {
            fprintf(rolling->verbs->err, "not ok to stop %s: not found serving: %s\n", server->label, missing);
            return ZK_VERB_FAILED;
        }
        apr_pool_clear(rolling->scratch);
        apr_sleep((apr_interval_time_t)ROLL_CALL_MS * 1000);
    }
    fprintf(rolling->verbs->err, "%s is restarted without a drain\n", server->label);
    fflush(rolling->verbs->err);
    return ZK_VERB_OK;
}

/* Fails only if the quorum needs SERVER now, and would not if all others were well. */
static int prepare_stop(const rolling_t *rolling, const zk_rolling_server_t *server)
{
    const zk_operator_plan_t plan = {.wait_seconds = rolling->wait_seconds};
    zk_operator_t op;
    int code = zk_operator_open(&op, rolling->verbs, server->instance, &plan);

    if (code == ZK_VERB_OK)
        code = zk_ok_to_stop(&op, &plan);
    if (code == ZK_VERB_OK)
        (void)zk_drain(&op, &plan); /* without it the stop moves the clients */
    else if (code == ZK_VERB_FAILED && zk_operator_is_indispensable(&op))
        code = zk_operator_fail(&op, ZK_VERB_OK, "it is restarted without a drain");
    zk_operator_close(&op);
    return code == ZK_VERB_OK || code == ZK_VERB_FAILED ? code : await_others(rolling, server);
}

/* A server that was drained and then could not be stopped would refuse clients for good. */
static void undo_drain(const rolling_t *rolling, const zk_rolling_server_t *server)
{
    const zk_operator_plan_t plan = {.connect = NULL};
    zk_operator_t op;

    if (zk_operator_open(&op, rolling->verbs, server->instance, &plan) == ZK_VERB_OK)
        (void)zk_undrain(&op, &plan);
    zk_operator_close(&op);
}

static int restart_one(const rolling_t *rolling, zk_rolling_server_t *server, turn_t turn)
{
    bool ran = server->runs;
    int code = ZK_VERB_OK;

    if (turn == TURN_SILENT)
        code = await_others(rolling, server);
    else if (ran && server->must_serve)
        code = prepare_stop(rolling, server);
    if (code == ZK_VERB_OK && ran) {
        fprintf(rolling->verbs->out, "%s: ", server->label);
        code = run_verb(rolling, server, zk_verb_stop, zk_service_stop);
        if (code != ZK_VERB_OK)
            undo_drain(rolling, server);
    }
    if (code != ZK_VERB_OK)
        return code;
    fprintf(rolling->verbs->out, "%s: ", server->label);
    code = run_verb(rolling, server, zk_verb_start, zk_service_start);
    server->is_done = true;
    server->runs = code == ZK_VERB_OK;
    return code == ZK_VERB_OK && ran ? await_serving(rolling) : code;
}

int zk_rolling_restart(zk_verbs_t *verbs, const zk_verb_arguments_t *words, zk_rolling_server_t *servers, int count,
                       int wait_seconds)
{
    rolling_t rolling = {verbs, words, servers, count, wait_seconds, NULL};
    zk_rolling_server_t *next;
    turn_t turn;
    int code = ZK_VERB_OK;

    apr_pool_create(&rolling.scratch, verbs->pool);
    for (int i = 0; i < count && code == ZK_VERB_OK; i++)
        code = run_verb(&rolling, &servers[i], zk_verb_check_restart, zk_verb_check_restart);
    while (code == ZK_VERB_OK && (next = choose_next(&rolling, &turn)) != NULL)
        code = restart_one(&rolling, next, turn);
    apr_pool_destroy(rolling.scratch);
    return code;
}
