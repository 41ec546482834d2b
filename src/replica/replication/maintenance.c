/* maintenance.c -- takes an operator's orders for planned work, and passes them to the member that they are for.
 *
 * An operator's connection has no session, so a server grants it whatever its role is, also when it is drained.  It
 * logs in as any other, unless it has a permit (transport/permit.h).  Its rights are checked here, once; the members
 * trust each other, as they do for writes.
 *
 *     zkserver -> [observer ->] follower -> leader -> follower [-> observer]       and the answer the same way back
 *
 * A message has all that is needed to pass it on, so no server between keeps anything.  It goes up, then down, and
 * never up again.  If it is lost with a link, the operator connects again.  A connection has one under way at most.
 *
 * Protocol: docs/developing/client-protocol.md, quorum-protocol.md. */
#include "replica/replication/maintenance.h"

#include "audit/event.h"
#include "base/log_settings.h"
#include "replica/actions.h"
#include "replica/diagnostics/audit_requests.h"
#include "replica/diagnostics/surveys.h"
#include "replica/replica_internal.h"
#include "replica/replication/roles.h"
#include "replica/replication/zab_events.h"
#include "replica/requests/reply.h"
#include "replica/requests/reply_order.h"
#include "replica/sessions/shedding.h"
#include "wire/codec.h"
#include "wire/frame.h"
#include "wire/maintenance.h"
#include "wire/packet.h"
#include "zab/disk_watch.h"
#include "zab/handover.h"
#include "zab/preference.h"

enum { SILENT_MS_MAX = 30000, LOOK_MS = 1000 };

struct zk_maintenance {
    bool has_operators; /* or has had since the last look */
    bool hands_over;    /* at the end of this step, to `successor` */
    int64_t successor;
    int64_t next_look_ms;
    zk_buffer_t learners; /* of zk_maintenance_learner_t, for the status being made */
    zk_buffer_t body, packet;
};

zk_maintenance_t *zk_maintenance_create(void)
{
    return zk_calloc(1, sizeof(zk_maintenance_t));
}

void zk_maintenance_destroy(zk_maintenance_t *maintenance)
{
    zk_buffer_free(&maintenance->learners);
    zk_buffer_free(&maintenance->body);
    zk_buffer_free(&maintenance->packet);
    zk_free(maintenance);
}

zk_preference_t *zk_replica_preference(zk_replica_t *replica)
{
    return zk_zab_preference(replica->zab);
}

/* ---- the status ---- */

static const char *mode_of(const zk_replica_t *replica)
{
    if (!replica->options.in_ensemble)
        return "standalone";
    if (replica->role == ZK_ROLE_LEADER)
        return "leader";
    if (replica->role == ZK_ROLE_LEARNER)
        return zk_zab_state(replica->zab) == ZK_SERVER_OBSERVING ? "observer" : "follower";
    return "looking";
}

static void add_learner(void *baton, const zk_zab_learner_t *learner)
{
    const zk_maintenance_learner_t item = {learner->sid, learner->is_synced, learner->lag_ms};

    zk_buffer_append(baton, &item, sizeof(item));
}

static void describe_learners(zk_replica_t *replica, zk_maintenance_status_t *status)
{
    zk_buffer_t *list = &replica->maintenance->learners;
    const zk_zab_learner_t own = {.sid = status->sid, .is_synced = true, .lag_ms = zk_disk_watch_lag_ms(replica->zab)};
    zk_zab_observer_t observer;
    size_t index = 0;

    zk_buffer_clear(list);
    zk_zab_visit_learners(replica->zab, add_learner, list);
    if (replica->role == ZK_ROLE_LEADER && own.lag_ms > 0) /* without a follower, writes would wait for this disk */
        add_learner(list, &own);
    while (zk_zab_is_observer_master(replica->zab) && zk_zab_next_observer(replica->zab, &index, &observer))
        add_learner(list, &(zk_zab_learner_t){.sid = observer.sid, .is_synced = true});
    status->learners.count = (int32_t)(zk_buffer_size(list) / sizeof(zk_maintenance_learner_t));
    if (status->learners.count > 0)
        status->learners.items = memcpy(zk_arena_alloc(replica->arena, zk_buffer_size(list)), zk_buffer_bytes(list),
                                        zk_buffer_size(list));
}

/* Encode the status of this server into `body`. */
static void describe(zk_replica_t *replica, const char *refusal)
{
    bool has_leader = replica->role == ZK_ROLE_LEADER || replica->role == ZK_ROLE_LEARNER;
    zk_buffer_t *body = &replica->maintenance->body;
    zk_maintenance_status_t status = {.sid = replica->options.server_id,
                                      .mode = zk_str(mode_of(replica)),
                                      .leader = ZK_NO_SERVER,
                                      .serves_clients = has_leader && zk_role_takes_clients(replica),
                                      .servers = ZK_STR_NULL,
                                      .refusal = zk_str(refusal)};

    zk_shedding_describe(replica, &status);
    if (replica->options.in_ensemble) {
        status.leader = has_leader ? zk_zab_leader(replica->zab) : ZK_NO_SERVER;
        status.servers = zk_zab_servers(replica->zab)->text;
        status.is_changing = zk_zab_next_servers(replica->zab) != NULL;
        status.hands_over = zk_handover_view(replica->zab).state == ZK_HANDOVER_UNDER_WAY;
        describe_learners(replica, &status);
    }
    zk_buffer_clear(body);
    zk_record_encode(&zk_record_maintenance_status, &status, body);
}

/* ---- orders ---- */

static const char *order_handover(zk_replica_t *replica, int64_t successor)
{
    zk_handover_refusal_t refusal = zk_handover_refusal(replica->zab, successor);

    if (refusal != ZK_HANDOVER_POSSIBLE)
        return zk_handover_refusal_text(refusal);
    replica->maintenance->hands_over = true; /* zab cannot be stepped while its packet is handled */
    replica->maintenance->successor = successor;
    return NULL;
}

static bool is_log_level(int64_t number)
{
    return number >= ZK_LOG_TRACE && number <= ZK_LOG_ERROR;
}

static const char *order_log_level(int64_t level)
{
    if (!is_log_level(level))
        return "there is no such level";
    zk_log_write(ZK_LOG_INFO, __FILE__, __LINE__, "An administrator changes the level of this log from %s to %s",
                 zk_log_level_name(zk_log_level()), zk_log_level_name((zk_log_level_t)level));
    zk_log_set_level((zk_log_level_t)level);
    return NULL;
}

/* Carry out REQUEST, which is for this server; returns why not, or NULL. */
static const char *carry_out(zk_replica_t *replica, const zk_maintenance_request_t *request)
{
    switch (request->order) {
    case ZK_ORDER_STATUS:
    case ZK_ORDER_GET_LOG_LEVEL:
        return NULL;
    case ZK_ORDER_SET_LOG_LEVEL:
        return order_log_level(request->argument);
    case ZK_ORDER_HANDOVER:
        return order_handover(replica, request->argument);
    case ZK_ORDER_DRAIN:
    case ZK_ORDER_UNDRAIN:
        zk_shedding_drain(replica, request->order == ZK_ORDER_DRAIN);
        return NULL;
    case ZK_ORDER_LIMIT:
        if (request->argument < 0)
            return "the limit is negative";
        zk_shedding_limit(replica, request->argument);
        return NULL;
    case ZK_ORDER_SHED:
        zk_shedding_to_limit(replica);
        return NULL;
    case ZK_ORDER_KEEP_LIMIT:
        zk_shedding_keep_limit(replica);
        return NULL;
    case ZK_ORDER_END_LIMIT:
        zk_shedding_end_limit(replica);
        return NULL;
    default:
        return "this release does not know the order";
    }
}

/* Carry out REQUEST, and make its answer, which is valid until the next status is made. */
static zk_str_t obey(zk_replica_t *replica, const zk_maintenance_request_t *request)
{
    const char *log_level = zk_log_level_name(zk_log_level());

    describe(replica, carry_out(replica, request));
    if (request->order == ZK_ORDER_GET_LOG_LEVEL || request->order == ZK_ORDER_SET_LOG_LEVEL)
        zk_buffer_printf(&replica->maintenance->body, "%s", log_level);
    return zk_buffer_str(&replica->maintenance->body);
}

void zk_maintenance_run(zk_replica_t *replica)
{
    zk_zab_event_t event;

    if (!replica->maintenance->hands_over)
        return;
    replica->maintenance->hands_over = false;
    event = (zk_zab_event_t){.type = ZK_ZAB_HANDOVER, .sid = replica->maintenance->successor};
    zk_zab_events_step(replica, &event);
}

/* ---- messages ---- */

static void answer_operator(zk_replica_t *replica, const zk_maintenance_message_t *message)
{
    zk_replica_client_t *client = zk_replica_client_find(replica, (uint64_t)message->client);
    size_t mark;

    if (client == NULL || client->state == ZK_REPLICA_CLIENT_CLOSED || !client->awaits_member)
        return;
    client->awaits_member = false;
    mark = zk_reply_begin(replica, message->xid, 0, message->code);
    zk_write_raw(&replica->actions->bytes, message->status.data, zk_str_size(message->status));
    zk_reply_end(replica, client, mark);
}

/* Send MESSAGE one link further; MAY_GO_UP: also to the server that this one follows.  Returns why it cannot be. */
static zk_code_t pass_on(zk_replica_t *replica, const zk_maintenance_message_t *message, bool may_go_up)
{
    zk_buffer_t *packet = &replica->maintenance->packet;
    uint64_t link = 0;
    uint32_t features;

    if (!zk_zab_events_find_way(replica, message->request.sid, message->request.via, may_go_up, &link, &features))
        return ZK_CODE_NO_NODE;
    if ((features & ZK_ZAB_FEATURE_MAINTENANCE) == 0)
        return ZK_CODE_UNIMPLEMENTED;
    zk_buffer_clear(packet);
    zk_record_encode(&zk_record_maintenance_message, message, packet);
    zk_zab_events_send(replica, link, ZK_PACKET_MAINTENANCE, 0, zk_buffer_str(packet), NULL);
    return ZK_CODE_OK;
}

/* Bring the answer MESSAGE to its operator, or nearer. */
static void route_answer(zk_replica_t *replica, const zk_maintenance_message_t *message, bool may_go_up)
{
    if (message->request.sid == replica->options.server_id)
        answer_operator(replica, message);
    else
        (void)pass_on(replica, message, may_go_up);
}

/* Carry out the order in MESSAGE, or bring it nearer to its server. */
static void route_order(zk_replica_t *replica, const zk_maintenance_message_t *message, bool may_go_up)
{
    zk_maintenance_message_t answer = *message;

    if (message->request.sid == replica->options.server_id)
        answer.status = obey(replica, &message->request);
    else if ((answer.code = pass_on(replica, message, may_go_up)) == ZK_CODE_OK)
        return;
    answer.is_answer = true;
    answer.request.sid = message->from;
    answer.request.via = message->from_via;
    route_answer(replica, &answer, true);
}

void zk_maintenance_packet(zk_replica_t *replica, uint64_t link, zk_str_t data)
{
    zk_reader_t reader = zk_reader(data.data, zk_str_size(data));
    zk_maintenance_message_t message;

    if (!zk_record_decode(&zk_record_maintenance_message, &message, &reader, replica->arena))
        zk_warn("A packet for maintenance does not decode, and is ignored");
    else if (message.is_answer)
        route_answer(replica, &message, link != 0);
    else
        route_order(replica, &message, link != 0);
}

/* ---- operators ---- */

void zk_maintenance_permit(zk_replica_t *replica, uint64_t handle)
{
    zk_replica_client_t *client = zk_replica_client_find(replica, handle);

    if (client == NULL || client->state != ZK_REPLICA_CLIENT_NEW)
        return;
    client->origin = ZK_ORIGIN_PERMIT;
    (void)zk_auth_set_owner(&client->identities, true);
}

bool zk_maintenance_connect(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    zk_reader_t reader = zk_reader(frame.data, zk_str_size(frame));
    zk_connect_response_t response = {.time_out = SILENT_MS_MAX, .passwd = zk_str(ZK_OPERATOR_PASSWORD)};
    zk_connect_request_t request;
    size_t mark;

    if (!zk_connect_request_decode(&request, &client->has_read_only, &reader) || request.session_id != 0 ||
        !zk_str_equal_c(request.passwd, ZK_OPERATOR_PASSWORD))
        return false;
    client->is_operator = true;
    client->last_response_mono_ms = replica->mono_ms;
    replica->maintenance->has_operators = true;
    mark = zk_frame_begin(&replica->actions->bytes);
    zk_connect_response_encode(&response, client->has_read_only, &replica->actions->bytes);
    zk_reply_end(replica, client, mark);
    return true;
}

/* The name of ORDER in the audit log; NULL: it is only a part of what is there, or changes nothing. */
static const char *operation_of(int32_t order)
{
    static const char *const names[] = {[ZK_ORDER_HANDOVER] = "handover",
                                        [ZK_ORDER_DRAIN] = "drain",
                                        [ZK_ORDER_UNDRAIN] = "undrain",
                                        [ZK_ORDER_LIMIT] = "rebalance",
                                        [ZK_ORDER_SET_LOG_LEVEL] = "logLevel"};

    return order >= 0 && (size_t)order < sizeof(names) / sizeof(names[0]) ? names[order] : NULL;
}

/* A local connection may ask for the state, so that `health` works when dataDir is gone or hangs. */
static bool may_order(const zk_replica_client_t *client, int32_t order)
{
    return zk_identities_is_super(client->identities) ||
           (client->origin == ZK_ORIGIN_LOCAL && (order == ZK_ORDER_STATUS || order == ZK_ORDER_GET_LOG_LEVEL));
}

static zk_code_t take_order(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid, zk_reader_t *reader)
{
    zk_maintenance_message_t message = {.from = replica->options.server_id,
                                        .from_via = zk_zab_master(replica->zab),
                                        .client = (int64_t)client->handle,
                                        .xid = xid,
                                        .status = ZK_STR_NULL};
    const char *operation;

    if (!zk_record_decode(&zk_record_maintenance_request, &message.request, reader, replica->arena))
        return ZK_CODE_MARSHALLING_ERROR;
    operation = operation_of(message.request.order);
    if (!may_order(client, message.request.order)) {
        zk_audit_order(replica, client, operation != NULL ? operation : "maintenance", ZK_AUDIT_FAILURE);
        return ZK_CODE_NO_AUTH;
    }
    if (operation != NULL)
        zk_audit_order(replica, client, operation, ZK_AUDIT_INVOKED);
    if (message.request.sid == ZK_NO_SERVER)
        message.request.sid = message.from;
    client->awaits_member = true;
    route_order(replica, &message, true);
    return ZK_CODE_OK;
}

static zk_code_t take_query(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid, zk_reader_t *reader)
{
    zk_survey_request_t request;

    if (!zk_record_decode(&zk_record_survey_request, &request, reader, replica->arena))
        return ZK_CODE_MARSHALLING_ERROR;
    if (request.kind != ZK_SURVEY_HEALTH)
        return ZK_CODE_UNIMPLEMENTED;
    if (!may_order(client, ZK_ORDER_STATUS)) {
        zk_audit_order(replica, client, "maintenance", ZK_AUDIT_FAILURE);
        return ZK_CODE_NO_AUTH;
    }
    client->awaits_member = zk_surveys_begin_health(replica, client, xid, request.argument);
    return client->awaits_member ? ZK_CODE_OK : ZK_CODE_THROTTLED_OP;
}

void zk_maintenance_receive(zk_replica_t *replica, zk_replica_client_t *client, int32_t xid, int32_t type,
                            zk_reader_t *reader)
{
    zk_code_t code = type == ZK_OP_PING || type == ZK_OP_CLOSE_SESSION ? ZK_CODE_OK : ZK_CODE_UNIMPLEMENTED;

    client->last_response_mono_ms = replica->mono_ms;
    if (client->awaits_member && type != ZK_OP_PING) {
        zk_replica_client_finish(replica, client);
        return;
    }
    if (type == ZK_OP_MAINTENANCE && (code = take_order(replica, client, xid, reader)) == ZK_CODE_OK)
        return;
    if (type == ZK_OP_SURVEY && (code = take_query(replica, client, xid, reader)) == ZK_CODE_OK)
        return;
    zk_reply_plain(replica, client, xid, 0, code);
    if (type == ZK_OP_CLOSE_SESSION)
        zk_replica_client_finish(replica, client);
}

void zk_maintenance_tick(zk_replica_t *replica)
{
    zk_maintenance_t *maintenance = replica->maintenance;
    zk_replica_client_t *client;
    uint32_t slot = 0;

    if (!maintenance->has_operators || replica->mono_ms < maintenance->next_look_ms)
        return;
    maintenance->next_look_ms = replica->mono_ms + LOOK_MS;
    maintenance->has_operators = false;
    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        if (client->is_operator && replica->mono_ms - client->last_response_mono_ms > SILENT_MS_MAX)
            zk_replica_client_finish(replica, client);
        maintenance->has_operators |= client->is_operator;
    }
}
