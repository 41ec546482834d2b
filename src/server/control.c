/* control.c -- carries out the orders of control.h on the main thread, each as an inquiry of one step. */
#include "server/control.h"

#include <string.h>

#include "membership/quorum.h"
#include "server/ensemble.h"
#include "server/server_internal.h"
#include "zab/handover.h"

static void describe(zk_control_view_t *view, const zk_server_t *server)
{
    const zk_replica_t *replica = server->replica;
    const zk_zab_t *zab = zk_replica_zab(replica);

    *view = (zk_control_view_t){.mode = "standalone",
                                .leader = 1,
                                .voters_count = 1,
                                .is_voter = true,
                                .has_admin_port = server->admin != NULL,
                                .clients = zk_replica_count_clients(replica)};
    if (!server->config->distributed)
        return;
    view->leader = zk_zab_is_serving(zab) ? zk_zab_leader(zab) : -1;
    view->mode = view->leader != -1 || zk_replica_is_serving(replica) ? zk_ensemble_role(replica) : "looking";
    view->epoch = zk_zab_current_epoch(zab);
    view->voters_count = zk_zab_servers(zab)->voters_count;
    view->is_voter = zk_quorum_place(zk_zab_servers(zab), server->config->server_id) >= 0;
    view->hands_over = zk_handover_view(zab).state == ZK_HANDOVER_UNDER_WAY;
}

static void list_session(void *baton, const zk_session_t *session)
{
    if (session->applied || session->local)
        zk_buffer_append(baton, &session->id, sizeof(session->id));
}

/* Count the sessions of CONTROL, and end them or cut their connections if it says so. */
static void visit_sessions(zk_control_t *control)
{
    bool leads = zk_zab_state(zk_replica_zab(control->server->replica)) == ZK_SERVER_LEADING;

    for (size_t at = 0; at < zk_buffer_size(control->sessions); at += sizeof(int64_t)) {
        zk_event_t event = {.type = ZK_EVENT_KICK, .kick.ends_session = control->order == ZK_CONTROL_EXPIRE};
        const zk_session_t *session;

        memcpy(&event.kick.session_id, zk_buffer_bytes(control->sessions) + at, sizeof(int64_t));
        session = zk_session_find(zk_replica_sessions(control->server->replica), event.kick.session_id);
        if (session == NULL)
            continue;
        control->view.known++;
        control->view.connected += session->attached;
        if (control->order == ZK_CONTROL_CUT || (event.kick.ends_session && (leads || session->local)))
            zk_server_step(control->server, &event);
    }
}

static void hand_over(zk_control_t *control)
{
    zk_event_t event = {.type = ZK_EVENT_HANDOVER, .handover = {control->successor}};
    zk_handover_refusal_t refusal = zk_handover_refusal(zk_replica_zab(control->server->replica), control->successor);

    if (refusal == ZK_HANDOVER_POSSIBLE)
        zk_server_step(control->server, &event);
    else
        control->view.refusal = zk_handover_refusal_text(refusal);
}

static bool step(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    zk_control_t *control = (zk_control_t *)inquiry;
    zk_server_t *server = control->server;

    (void)facts;
    (void)out;
    describe(&control->view, server);
    control->has_view = true;
    if (control->order == ZK_CONTROL_KILL) {
        server->failed = true;
        zk_net_wake(server->net);
    } else if (control->order == ZK_CONTROL_HAND_OVER) {
        hand_over(control);
    } else if (control->order == ZK_CONTROL_LIST) {
        zk_session_visit(zk_replica_sessions(server->replica), list_session, control->sessions);
    } else if (control->sessions != NULL) {
        visit_sessions(control);
    }
    return false;
}

static void take(zk_inquiry_t *inquiry, zk_buffer_t *part, bool is_last)
{
    (void)inquiry;
    (void)part;
    (void)is_last;
}

static void destroy(zk_inquiry_t *inquiry)
{
    zk_control_t *control = (zk_control_t *)inquiry;

    control->done(control);
}

bool zk_control_send(zk_control_t *control, zk_server_t *server)
{
    uint64_t id;

    control->inquiry = (zk_inquiry_t){step, take, destroy};
    control->server = server;
    control->has_view = false;
    return zk_inquiries_ask(server->inquiries, &control->inquiry, &id) == APR_SUCCESS;
}
