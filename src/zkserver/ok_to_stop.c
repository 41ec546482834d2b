/* ok_to_stop.c -- `ok-to-stop`: tells whether the other voters are a quorum without this server.
 *
 * A voter counts if it is in sync with the leader, answers now, and is not drained: somebody is about to stop that
 * one.  The leader knows the first.  Where it does not tell, or there is none, the voters are sent `srvr`.
 *
 * The script postinst of the Debian package reads the line that is printed. */
#include "zkserver/operator.h"

#include <string.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "client/ask.h"
#include "membership/quorum.h"
#include "zkserver/own_tls.h"

enum { LAG_MS_MAX = 2000, ASK_MS_MAX = 3000, POLL_MS = 200 };

static const char port_unknown[] = "cannot be asked: its line in the list names no port for clients";

/* Why ITEM does not count, by what the leader and it have said; NULL: it does. */
static const char *judge_by_leader(const zk_surveyed_t *item)
{
    if (!item->is_linked)
        return "does not follow the leader";
    if (!item->is_synced || item->lag_ms > LAG_MS_MAX)
        return "is behind the leader";
    if (item->code != ZK_CODE_OK && item->code != ZK_CODE_UNIMPLEMENTED)
        return "does not answer";
    return item->code == ZK_CODE_OK && item->status.is_drained ? "is drained" : NULL;
}

bool zk_operator_shares_host(const zk_server_list_t *list, const zk_member_t *member)
{
    for (int32_t i = 0; i < list->count; i++)
        if (&list->members[i] != member &&
            strcmp(zk_member_client_host(&list->members[i]), zk_member_client_host(member)) == 0)
            return true;
    return false;
}

/* Where MEMBER takes clients: as its line says, or else at the same port as this server; false: not known. */
static bool find_port(zk_ask_t *ask, const zk_operator_t *op, const zk_member_t *member)
{
    const zk_host_t *own = zk_client_server(op->remote->client);
    zk_tls_settings_t settings;
    zk_note_t note;

    ask->host = zk_member_client_host(member);
    if (member->client_port > 0 && !zk_member_is_client_local(member)) {
        ask->port = (uint16_t)member->client_port;
        return true;
    }
    if (zk_member_needs_tls(member)) {
        ask->host = zk_member_secure_host(member);
        ask->port = (uint16_t)member->secure_port;
    } else if (own == NULL || zk_operator_shares_host(op->servers, member)) {
        return false;
    } else {
        ask->port = own->port;
    }
    ask->layer = op->remote->connector.layer;
    if (ask->layer == NULL ? !zk_member_needs_tls(member) : zk_remote_list_needs_address(&op->remote->options))
        return true;
    settings = zk_other_tls_settings(&op->remote->connector.properties, op->instance, op->scratch);
    ask->layer = NULL; /* that of the connection may trust this server alone */
    return settings.trust.path == NULL ||
           zk_connect_make_layer(&ask->layer, &settings, op->scratch, &note) == APR_SUCCESS;
}

/* The same as judge_by_leader, by the answer of ITEM to `srvr`. */
static const char *judge_by_word(const zk_operator_t *op, const zk_surveyed_t *item)
{
    zk_ask_t ask = {.host = NULL};
    const char *mode;

    if (item == op->leader && item->code == ZK_CODE_UNIMPLEMENTED)
        return NULL; /* this server follows it */
    if (!find_port(&ask, op, item->member))
        return port_unknown;
    zk_ask_servers(&ask, 1, "srvr", ASK_MS_MAX, op->scratch);
    if (ask.answer == NULL)
        return apr_psprintf(op->scratch, "does not answer at %s:%d", ask.host, ask.port);
    mode = zk_ask_line(ask.answer, "Mode: ", op->scratch);
    if (mode == NULL || (strcmp(mode, "leader") != 0 && strcmp(mode, "follower") != 0))
        return "does not follow a leader";
    return zk_ask_line(ask.answer, "Drained: ", op->scratch) != NULL ? "is drained" : NULL;
}

bool zk_operator_is_indispensable(const zk_operator_t *op)
{
    bool agrees[ZK_VOTERS_MAX] = {false};

    for (int32_t i = 0; op->servers != NULL && i < op->servers->voters_count; i++)
        agrees[i] = op->servers->voters[i]->sid != op->own.sid;
    return op->servers == NULL || !zk_quorum_reached(op->servers, agrees);
}

/* The exit code by the last survey, and in *WHY the reason. */
static int judge(const zk_operator_t *op, const char **why)
{
    bool has_leaders_view = op->leader != NULL && op->leader->code == ZK_CODE_OK && op->leader->status.leader ==
                            op->own.leader;
    bool counts[ZK_VOTERS_MAX] = {false}, might_count[ZK_VOTERS_MAX] = {false};
    const char *missing = "", *present = "";

    *why = "the list of servers is being changed";
    if (op->own.is_changing || (has_leaders_view && op->leader->status.is_changing))
        return ZK_VERB_FAILED;
    *why = "it has no vote";
    if (op->servers != NULL && zk_quorum_place(op->servers, op->own.sid) < 0)
        return ZK_VERB_OK;
    *why = op->servers == NULL ? "it runs alone" : "even all other voters are no quorum";
    if (zk_operator_is_indispensable(op))
        return ZK_VERB_FAILED;
    for (int32_t i = 0; i < op->servers->voters_count; i++) {
        int64_t sid = op->servers->voters[i]->sid;
        const zk_surveyed_t *item = zk_operator_find(op, sid);
        const char *fault;

        if (sid == op->own.sid)
            continue;
        fault = has_leaders_view ? judge_by_leader(item) : judge_by_word(op, item);
        counts[i] = fault == NULL;
        might_count[i] = fault == NULL || fault == port_unknown;
        if (fault != NULL)
            missing = apr_psprintf(op->scratch, "%s; server %" APR_INT64_T_FMT " %s", missing, sid, fault);
        else
            present = apr_psprintf(op->scratch, "%s, %" APR_INT64_T_FMT, present, sid);
    }
    if (zk_quorum_reached(op->servers, counts)) {
        *why = apr_pstrcat(op->scratch, "a quorum remains: ", present + 2, missing, NULL);
        return ZK_VERB_OK;
    }
    *why = missing + 2;
    return zk_quorum_reached(op->servers, might_count) ? ZK_VERB_UNDECIDED : ZK_VERB_FAILED;
}

int zk_ok_to_stop(zk_operator_t *op, const zk_operator_plan_t *plan)
{
    int64_t end_ms = plat_monotonic_ms() + plan->wait_seconds * 1000;
    const char *why;
    int code;

    for (;; zk_remote_list_wait(op->remote, POLL_MS)) {
        if (!zk_operator_survey(op, ZK_ORDER_STATUS))
            return zk_operator_lost(op);
        code = judge(op, &why);
        if (code == ZK_VERB_OK || zk_operator_is_indispensable(op) || plat_monotonic_ms() >= end_ms)
            break;
    }
    fprintf(op->verbs->out, "%s to stop server %" PRId64 ": %s\n",
            code == ZK_VERB_OK ? "ok" : code == ZK_VERB_FAILED ? "not ok" : "unknown whether it is ok", op->own.sid,
            why);
    return code;
}
