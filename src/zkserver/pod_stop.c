/* pod_stop.c -- `pod stop`: prepares the server of a pod for its end; the hook preStop.
 *
 *   the StatefulSet is to have    steps
 *   no pods, or is deleted        none: all servers stop, and the list stays
 *   fewer pods than this one's    handover, leave, drain
 *   this pod, or does not tell    ok-to-stop, handover, drain
 *
 * A hook cannot prevent the stop, but it can delay it for the chart's grace period.  It does so while the ensemble
 * serves and needs this server.  After that, each step is taken even if the previous one failed.  Kubernetes shows the
 * output of a hook that fails as an event. */
#include "zkserver/pod.h"

#include <string.h>

#include "base/plat.h"
#include "zkserver/operator.h"
#include "zkserver/stop_signal.h"

enum { API_MS_MAX = 10000, LEAVE_MS_MAX = 45000, OTHERS_SECONDS_MAX = 30, ELECTION_MS_MAX = 20000, PAUSE_MS = 500 };
enum { NOT_KNOWN = -1, STILL_NEEDED = -1 };

static int32_t await_replicas(zk_pod_t *pod)
{
    int64_t end_ms = plat_monotonic_ms() + API_MS_MAX;
    zk_note_t note = {""};
    int32_t replicas = 0;

    do {
        if (zk_pod_ask_replicas(pod, &replicas, pod->verbs->pool, &note) == APR_SUCCESS)
            return replicas;
    } while (plat_monotonic_ms() < end_ms && zk_stop_signal_pause(PAUSE_MS));
    zk_pod_say(pod, "this server stays in the list: %s", note.text);
    return NOT_KNOWN;
}

static bool leave(zk_pod_t *pod)
{
    int64_t end_ms = plat_monotonic_ms() + LEAVE_MS_MAX;

    do {
        if (zk_pod_change_list(pod, pod->ordinal, false))
            return true;
    } while (plat_monotonic_ms() < end_ms && zk_stop_signal_pause(PAUSE_MS));
    return false;
}

static bool hand_over(zk_operator_t *op)
{
    const zk_operator_plan_t plan = {.connect = NULL};

    return zk_operator_look(op) && (op->own.leader != op->own.sid || zk_handover(op, &plan) == ZK_VERB_OK);
}

static bool take_steps(zk_pod_t *pod, zk_operator_t *op, bool leaves, bool is_good)
{
    /* Pods that leave at once cause elections, during which no voter seems to take clients. */
    const zk_operator_plan_t plan = {.wait_seconds = OTHERS_SECONDS_MAX, .is_forced = leaves};

    if (op->count == 1 && op->members[0].member->sid == op->own.sid)
        return true; /* the only server */
    /* Another pod that leaves may interrupt the handover, or hand back.  A removed leader is replaced anyway. */
    is_good = (hand_over(op) || leaves) && is_good;
    is_good = (!leaves || leave(pod)) && is_good;
    return zk_drain(op, &plan) == ZK_VERB_OK && is_good;
}

/* Is the server part of a quorum, now or after an election? */
static bool has_quorum(const zk_instance_t *instance, apr_pool_t *scratch)
{
    int64_t end_ms = plat_monotonic_ms() + ELECTION_MS_MAX;

    do {
        const char *mode = zk_verb_mode(instance, scratch);

        if (mode != NULL && strcmp(mode, "read-only") != 0)
            return true;
    } while (plat_monotonic_ms() < end_ms && zk_stop_signal_pause(PAUSE_MS));
    return false;
}

/* Returns the exit code, or STILL_NEEDED if the pod MAY_WAIT and its stop would break the quorum. */
static int prepare(zk_pod_t *pod, const zk_instance_t *instance, bool leaves, bool may_wait)
{
    const zk_operator_plan_t plan = {.wait_seconds = OTHERS_SECONDS_MAX};
    zk_operator_t op;
    int code = ZK_VERB_FAILED;

    if (zk_operator_open(&op, pod->verbs, instance, &plan) == ZK_VERB_OK) {
        bool has_redundancy = !zk_operator_is_indispensable(&op);
        bool is_ok = leaves || zk_ok_to_stop(&op, &plan) == ZK_VERB_OK;

        if (!is_ok && has_redundancy && may_wait && has_quorum(instance, op.scratch))
            code = STILL_NEEDED;
        else if (take_steps(pod, &op, leaves, is_ok))
            code = ZK_VERB_OK;
    }
    zk_operator_close(&op);
    return code;
}

int zk_pod_stop(zk_pod_t *pod)
{
    apr_pool_t *pool = pod->verbs->pool;
    const zk_instance_t *instance = zk_instance_at(pod->config_file, pool);
    /* `helm uninstall` revokes access to the API, and then the pods must not wait for each other. */
    bool answers = false, knows_replicas = false;
    int32_t replicas;
    int code;

    (void)zk_verb_ask_mode(&answers, instance, pool);
    apr_pool_create(&pod->verbs->pool, pool);
    do {
        apr_pool_clear(pod->verbs->pool);
        replicas = answers ? await_replicas(pod) : 0;
        knows_replicas |= replicas != NOT_KNOWN;
        code = replicas == 0 ? ZK_VERB_OK
                             : prepare(pod, instance, replicas > 0 && pod->ordinal >= replicas, knows_replicas);
    } while (code == STILL_NEEDED && zk_stop_signal_pause(PAUSE_MS));
    pod->verbs->pool = pool;
    if (replicas == 0)
        zk_pod_say(pod, "%s", answers ? "all pods stop: the list stays as it is" : "no server runs");
    return code == ZK_VERB_OK && replicas != NOT_KNOWN ? ZK_VERB_OK : ZK_VERB_FAILED;
}
