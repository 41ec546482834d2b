/* pod_stop.c -- `pod stop`: prepares the server of a pod for its end; the hook preStop.
 *
 *   the StatefulSet is to have    steps
 *   no pods, or is deleted        none: all servers stop, and the list stays
 *   fewer pods than this one's    handover, leave, drain
 *   this pod, or does not tell    ok-to-stop, handover, drain
 *
 * A hook cannot prevent the stop, so each step is taken even if the one before has failed.  Kubernetes shows the output
 * of a hook that fails as an event. */
#include "zkserver/pod.h"

#include "base/plat.h"
#include "zkserver/operator.h"
#include "zkserver/stop_signal.h"

enum { API_MS_MAX = 10000, LEAVE_MS_MAX = 45000, OTHERS_SECONDS_MAX = 30, PAUSE_MS = 500, NOT_KNOWN = -1 };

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

static bool take_steps(zk_pod_t *pod, zk_operator_t *op, bool leaves)
{
    /* Pods that leave at once cause elections, during which no voter seems to take clients. */
    const zk_operator_plan_t plan = {.wait_seconds = OTHERS_SECONDS_MAX, .is_forced = leaves};
    bool is_good;

    if (op->count == 1 && op->members[0].member->sid == op->own.sid)
        return true; /* the only server */
    is_good = leaves || zk_ok_to_stop(op, &plan) == ZK_VERB_OK;
    is_good = hand_over(op) && is_good;
    is_good = (!leaves || leave(pod)) && is_good;
    return zk_drain(op, &plan) == ZK_VERB_OK && is_good;
}

int zk_pod_stop(zk_pod_t *pod)
{
    const zk_instance_t *instance = zk_instance_at(pod->config_file, pod->verbs->pool);
    const zk_operator_plan_t plan = {.connect = NULL};
    bool answers = false, is_good;
    int32_t replicas;
    zk_operator_t op;

    (void)zk_verb_ask_mode(&answers, instance, pod->verbs->pool);
    replicas = answers ? await_replicas(pod) : 0;
    if (replicas == 0) {
        zk_pod_say(pod, "%s", answers ? "all pods stop: the list stays as it is" : "no server runs");
        return ZK_VERB_OK;
    }
    is_good = zk_operator_open(&op, pod->verbs, instance, &plan) == ZK_VERB_OK &&
              take_steps(pod, &op, replicas != NOT_KNOWN && pod->ordinal >= replicas);
    zk_operator_close(&op);
    return is_good && replicas != NOT_KNOWN ? ZK_VERB_OK : ZK_VERB_FAILED;
}
