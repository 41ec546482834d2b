/* client.c -- simulates a client: sessions, requests and watches as in a good client library.
 *
 * Frames are real.  A client keeps its session over connections to any server, sets its watches
 * again, pings, and closes a connection that is silent for two thirds of its timeout.
 * client_check.c checks every answer. */
#include "sim/sim.h"

#include <stdio.h>
#include <string.h>

#include "session/session.h"
#include "wire/codec.h"
#include "wire/frame.h"
#include "wire/multi.h"
#include "wire/opcode.h"
#include "sim/client_check.h"
#include "sim/rules.h"
#include "sim/follow.h"
#include "sim/origins.h"
#include "sim/pages.h"
#include "sim/keeper.h"

static void think(sim_t *sim, void *object, uint64_t life, uint64_t b);
static void go_on(sim_t *sim, sim_client_t *client);

void sim_register_path(char *path, int number)
{
    snprintf(path, SIM_PATH_BYTES, "/r%d", number);
}

int sim_register_of(zk_str_t path)
{
    if (path.length != 3 || path.data[0] != '/' || path.data[1] != 'r')
        return -1;
    return path.data[2] - '0';
}

/* ---- sending ---- */

static void send_frame(sim_t *sim, sim_client_t *client, zk_buffer_t *frame)
{
    client->sent_us = sim->now_us;
    sim_origin_append(client, frame);
    sim_conn_send(sim, client->conn, 0, SIM_MESSAGE_BYTES,
                  zk_blob_copy(zk_buffer_bytes(frame), zk_buffer_size(frame)));
    zk_buffer_free(frame);
}

static void send_request(sim_t *sim, sim_client_t *client, int32_t xid, int32_t opcode,
                         const zk_record_desc_t *desc, const void *record)
{
    zk_buffer_t frame = ZK_BUFFER_INIT;

    zk_write_int(&frame, xid);
    zk_write_int(&frame, opcode);
    if (desc != NULL)
        zk_record_encode(desc, record, &frame);
    send_frame(sim, client, &frame);
}

/* With mixed clients and a tick of 2 s, the timeouts are 4, 8, 20 and 40 s, or the longer ones of these. */
static int32_t wanted_timeout_ms(const sim_t *sim, const sim_client_t *client)
{
    static const int32_t ticks[] = {2, 4, 20, 10, 10, 20, 4, 2};
    int32_t own_ms = sim->config.mixes_clients ? ticks[client->index % 8] * sim->config.tick_ms : 0;

    return own_ms > sim->config.session_timeout_ms ? own_ms : sim->config.session_timeout_ms;
}

static void send_handshake(sim_t *sim, sim_client_t *client)
{
    zk_buffer_t frame = ZK_BUFFER_INIT;

    client->conn->timeout_us = wanted_timeout_ms(sim, client) * SIM_MS;
    zk_write_int(&frame, 0);
    zk_write_long(&frame, client->last_zxid);
    zk_write_int(&frame, wanted_timeout_ms(sim, client));
    zk_write_long(&frame, client->session_id);
    zk_write_str(&frame, zk_str_n((const char *)client->password, 16));
    zk_write_bool(&frame, false);
    send_frame(sim, client, &frame);
}

/* ---- connecting ---- */

void sim_client_drop(sim_t *sim, sim_client_t *client, bool silent)
{
    if (client->conn != NULL)
        sim_conn_close(sim, client->conn, 0, silent);
    client->conn = NULL;
    client->state = SIM_CLIENT_IDLE;
    client->ops_count = 0; /* their results stay unknown */
    client->synced_floor = -1;
    client->watches_settled = false;
    zk_buffer_clear(&client->inbox);
}

static void dial(sim_t *sim, sim_client_t *client)
{
    if (sim->now_us < client->dials_us)
        return;
    if (client->dials_us != 0)
        client->dials_us = INT64_MAX;
    client->server = (int)zk_random_below(&sim->client_random, (uint64_t)sim->servers_count);
    if (client->server + 1 == client->avoids)
        client->server = (client->server + 1) % sim->servers_count;
    if (client->only_knows != 0)
        client->server = client->only_knows - 1;
    client->conn =
        sim_connect(sim, SIM_CONN_CLIENT, sim_client_place(client->index), client->server);
    client->state = SIM_CLIENT_CONNECTING;
    client->heard_us = sim->now_us;
    if (client->index % 2 == 0) /* like kazoo; the Java client keeps counting */
        client->next_xid = 1;
    send_handshake(sim, client);
}

/* ---- requests ---- */

static sim_op_t *begin_op(sim_t *sim, sim_client_t *client, sim_op_kind_t kind)
{
    sim_op_t *op = &client->ops[client->ops_count++];

    memset(op, 0, sizeof(*op));
    op->kind = kind;
    op->xid = client->next_xid++;
    op->number = ++client->requests;
    op->asked_us = sim->now_us;
    op->floor_zxid = sim->history.acknowledged;
    return op;
}

static void make_value(sim_client_t *client, char value[40])
{
    snprintf(value, 40, "c%d-%" PRId64, client->index, client->values++);
}

static zk_acl_vector_t open_acl(void)
{
    static zk_acl_t acl;

    acl.perms = ZK_PERM_ALL;
    acl.id.scheme = zk_str("world");
    acl.id.id = zk_str("anyone");
    return (zk_acl_vector_t){1, &acl};
}

static void ask_create(sim_t *sim, sim_client_t *client, sim_op_t *op, int32_t flags)
{
    char value[40];
    zk_create_request_t request = {zk_str(op->path), ZK_STR_NULL, open_acl(), flags};

    make_value(client, value);
    request.data = zk_str(value);
    send_request(sim, client, op->xid, ZK_OP_CREATE, &zk_record_create_request, &request);
}

static void ask_set(sim_t *sim, sim_client_t *client, sim_op_t *op, int32_t version)
{
    char *value = zk_calloc(40 + (size_t)sim->config.value_bytes, 1);
    zk_set_data_request_t request = {zk_str(op->path), ZK_STR_NULL, version};

    make_value(client, value);
    request.data = zk_str(value);
    if (request.data.length < sim->config.value_bytes)
        request.data.length = sim->config.value_bytes;
    send_request(sim, client, op->xid, ZK_OP_SET_DATA, &zk_record_set_data_request, &request);
    zk_free(value);
}

static void ask_multi(sim_t *sim, sim_client_t *client, sim_op_t *op, int32_t version)
{
    zk_buffer_t frame = ZK_BUFFER_INIT;
    char value[40];
    zk_set_data_request_t set = {zk_str(op->path), ZK_STR_NULL, version};
    zk_set_data_request_t other = {zk_str(op->path2), ZK_STR_NULL, -1};

    make_value(client, value);
    set.data = other.data = zk_str(value);
    zk_write_int(&frame, op->xid);
    zk_write_int(&frame, ZK_OP_MULTI);
    zk_multi_header_encode(&frame, ZK_OP_SET_DATA, false, -1);
    zk_record_encode(&zk_record_set_data_request, &set, &frame);
    zk_multi_header_encode(&frame, ZK_OP_SET_DATA, false, -1);
    zk_record_encode(&zk_record_set_data_request, &other, &frame);
    zk_multi_end_encode(&frame);
    send_frame(sim, client, &frame);
}

static void ask_delete(sim_t *sim, sim_client_t *client, sim_op_t *op, int32_t version)
{
    zk_delete_request_t request = {zk_str(op->path), version};

    send_request(sim, client, op->xid, ZK_OP_DELETE, &zk_record_delete_request, &request);
}

static void ask_read(sim_t *sim, sim_client_t *client, sim_op_t *op)
{
    zk_get_data_request_t request = {zk_str(op->path), op->watch}; /* all three have path and
                                                                    * watch */
    int32_t opcode = op->kind == SIM_OP_EXISTS     ? ZK_OP_EXISTS
                     : op->kind == SIM_OP_CHILDREN ? ZK_OP_GET_CHILDREN
                                                   : ZK_OP_GET_DATA;
    zk_children_page_request_t page;

    /* A standalone server always answers reads from the latest state; in an ensemble that is
     * guaranteed only after a sync. */
    if (sim->config.in_ensemble)
        op->floor_zxid = client->synced_floor;
    if (op->kind == SIM_OP_CHILDREN && sim_pages_ask(client, op, &page))
        send_request(sim, client, op->xid, ZK_OP_CHILDREN_PAGE, &zk_record_children_page_request, &page);
    else
        send_request(sim, client, op->xid, opcode, &zk_record_get_data_request, &request);
}

static void ask_sync(sim_t *sim, sim_client_t *client, sim_op_t *op)
{
    zk_sync_request_t request = {zk_str("/")};

    send_request(sim, client, op->xid, ZK_OP_SYNC, &zk_record_sync_request, &request);
    client->synced_floor = op->floor_zxid; /* for requests after it */
}

static void ask_add_watch(sim_t *sim, sim_client_t *client, sim_op_t *op)
{
    zk_add_watch_request_t request = {zk_str(op->path), op->mode};

    send_request(sim, client, op->xid, ZK_OP_ADD_WATCH, &zk_record_add_watch_request, &request);
}

bool sim_client_change(sim_t *sim, sim_client_t *client, const zk_reconfig_request_t *request)
{
    sim_op_t *op;

    if (client->state != SIM_CLIENT_CONNECTED || client->ops_count == SIM_OPS_MAX ||
        (client->ops_count > 0 && client->ops[client->ops_count - 1].kind == SIM_OP_CLOSE))
        return false;
    op = begin_op(sim, client, SIM_OP_RECONFIG);
    send_request(sim, client, op->xid, ZK_OP_RECONFIG, &zk_record_reconfig_request, request);
    return true;
}

static int draw_kind(sim_t *sim)
{
    int sum = 0, i;
    uint64_t drawn;

    for (i = 0; i < SIM_OP_KINDS; i++)
        sum += sim->config.op_weights[i];
    drawn = zk_random_below(&sim->client_random, (uint64_t)sum);
    for (i = 0; i < SIM_OP_KINDS; i++) {
        if (drawn < (uint64_t)sim->config.op_weights[i])
            return i;
        drawn -= (uint64_t)sim->config.op_weights[i];
    }
    return SIM_OP_GET;
}

static void close_session(sim_t *sim, sim_client_t *client)
{
    sim_op_t *op = begin_op(sim, client, SIM_OP_CLOSE);

    send_request(sim, client, op->xid, ZK_OP_CLOSE_SESSION, NULL, NULL);
}

static void draw_paths(sim_t *sim, sim_op_t *op)
{
    static const char *const parents[] = {"/", "/s", "/e"};

    sim_register_path(op->path, (int)zk_random_below(&sim->client_random, SIM_REGISTERS));
    do
        sim_register_path(op->path2, (int)zk_random_below(&sim->client_random, SIM_REGISTERS));
    while (strcmp(op->path, op->path2) == 0);
    if (op->kind == SIM_OP_CHILDREN)
        snprintf(op->path, sizeof(op->path), "%s",
                 parents[zk_random_below(&sim->client_random, 3)]);
    if (op->kind == SIM_OP_CREATE && sim_percent(&sim->client_random, 20))
        snprintf(op->path, sizeof(op->path), "%s",
                 sim_percent(&sim->client_random, 50) ? "/s" : "/e");
    if (op->kind == SIM_OP_SEQUENTIAL)
        snprintf(op->path, sizeof(op->path), "/s/x-");
    op->watch = sim_percent(&sim->client_random, 40);
    op->mode =
        sim_percent(&sim->client_random, 50) ? ZK_ADD_WATCH_PERSISTENT : ZK_ADD_WATCH_RECURSIVE;
}

/* Each path has watches of one kind only, so that the expected events are unambiguous. */
static bool watches_persistently(const sim_client_t *client, const char *path)
{
    int i;

    for (i = 0; i < client->watches_count; i++)
        if (client->watches[i].kind >= SIM_WATCH_PERSISTENT &&
            strcmp(client->watches[i].path, path) == 0)
            return true;
    for (i = 0; i + 1 < client->ops_count; i++)
        if (client->ops[i].kind == SIM_OP_ADD_WATCH && strcmp(client->ops[i].path, path) == 0)
            return true;
    return false;
}

/* Ask for changes, if it is time for that. */
static bool ask_changes(sim_t *sim, sim_client_t *client)
{
    zk_changes_request_t request;
    int i;

    for (i = 0; i < client->ops_count; i++)
        if (client->ops[i].kind == SIM_OP_CHANGES)
            return false; /* the next request depends on its answer */
    if (!sim_follow_asks(sim, client, &request))
        return false;
    send_request(sim, client, begin_op(sim, client, SIM_OP_CHANGES)->xid, ZK_OP_CHANGES,
                 &zk_record_changes_request, &request);
    return true;
}

static bool ask_survey(sim_t *sim, sim_client_t *client)
{
    zk_buffer_t argument = ZK_BUFFER_INIT;
    zk_survey_request_t request;
    sim_op_t *op;

    if (!sim_survey_asks(sim, &request, &argument))
        return false;
    op = begin_op(sim, client, SIM_OP_SURVEY);
    op->mode = request.kind;
    send_request(sim, client, op->xid, ZK_OP_SURVEY, &zk_record_survey_request, &request);
    zk_buffer_free(&argument);
    return true;
}

/* Ask for an operation of ClickHouse Keeper, if that is drawn. */
static bool ask_keeper(sim_t *sim, sim_client_t *client)
{
    zk_buffer_t frame = ZK_BUFFER_INIT;
    sim_op_t *op;

    if (!sim_keeper_asks(sim, client))
        return false;
    op = begin_op(sim, client, SIM_OP_KEEPER_WRITE);
    zk_write_int(&frame, op->xid);
    sim_keeper_draw(sim, op, &frame);
    send_frame(sim, client, &frame);
    return true;
}

static bool ask_denied(sim_t *sim, sim_client_t *client)
{
    zk_buffer_t frame = ZK_BUFFER_INIT;
    sim_op_t *op;

    if (!sim_rules_asks(sim))
        return false;
    op = begin_op(sim, client, SIM_OP_DENIED);
    zk_write_int(&frame, op->xid);
    sim_rules_draw(sim, op, &frame);
    send_frame(sim, client, &frame);
    return true;
}

static void ask(sim_t *sim, sim_client_t *client)
{
    int kind = !client->only_reads                    ? draw_kind(sim)
               : sim_percent(&sim->client_random, 50) ? SIM_OP_SYNC
                                                      : SIM_OP_GET;
    sim_op_t *op;
    int32_t version;

    if (sim->config.changes_servers && !client->only_reads && !sim->keeps_list &&
        sim_percent(&sim->client_random, sim->config.change_percent)) {
        sim_change_request_t request;

        sim_changes_draw(sim, &request);
        sim_client_change(sim, client, &request.record);
        return;
    }
    if (kind == SIM_OP_MOVE) {
        sim_client_drop(sim, client, sim_percent(&sim->client_random, 20));
        return;
    }
    if (kind == SIM_OP_CLOSE) {
        close_session(sim, client);
        return;
    }
    if (kind == SIM_OP_DELETE_OWN && client->own_count == 0)
        kind = SIM_OP_EPHEMERAL;
    if ((kind == SIM_OP_SEQUENTIAL || kind == SIM_OP_EPHEMERAL) &&
        client->own_count >= SIM_OWN_MAX - 4)
        kind = SIM_OP_DELETE_OWN;
    op = begin_op(sim, client, (sim_op_kind_t)kind);
    draw_paths(sim, op);
    version =
        client->versions[sim_register_of(zk_str(op->path)) >= 0 ? sim_register_of(zk_str(op->path))
                                                                : 0];
    if (op->kind == SIM_OP_ADD_WATCH && watches_persistently(client, op->path))
        op->kind = SIM_OP_GET;
    switch (op->kind) {
    case SIM_OP_CREATE:
        ask_create(sim, client, op, ZK_CREATE_PERSISTENT);
        break;
    case SIM_OP_SEQUENTIAL:
        ask_create(sim, client, op,
                   sim_percent(&sim->client_random, 50) ? ZK_CREATE_PERSISTENT_SEQUENTIAL
                                                        : ZK_CREATE_EPHEMERAL_SEQUENTIAL);
        break;
    case SIM_OP_EPHEMERAL:
        snprintf(op->path, sizeof(op->path), "/e/c%d-%" PRId64, client->index, client->values);
        ask_create(sim, client, op, ZK_CREATE_EPHEMERAL);
        break;
    case SIM_OP_SET:
        ask_set(sim, client, op, version);
        break;
    case SIM_OP_SET_ANY:
        ask_set(sim, client, op, -1);
        break;
    case SIM_OP_DELETE:
        ask_delete(sim, client, op, sim_percent(&sim->client_random, 50) ? version : -1);
        break;
    case SIM_OP_DELETE_OWN:
        memcpy(op->path, client->own[--client->own_count], SIM_PATH_BYTES);
        ask_delete(sim, client, op, -1);
        break;
    case SIM_OP_MULTI:
        ask_multi(sim, client, op, sim_percent(&sim->client_random, 70) ? version : -1);
        break;
    case SIM_OP_SYNC:
        ask_sync(sim, client, op);
        break;
    case SIM_OP_ADD_WATCH:
        ask_add_watch(sim, client, op);
        break;
    default:
        ask_read(sim, client, op);
        break;
    }
}

bool sim_client_set(sim_t *sim, sim_client_t *client)
{
    sim_op_t *op;

    if (client->state != SIM_CLIENT_CONNECTED || client->ops_count == SIM_OPS_MAX)
        return false;
    op = begin_op(sim, client, SIM_OP_SET_ANY);
    draw_paths(sim, op);
    ask_set(sim, client, op, -1);
    return true;
}

bool sim_client_get(sim_t *sim, sim_client_t *client)
{
    sim_op_t *op;

    if (client->state != SIM_CLIENT_CONNECTED || client->ops_count == SIM_OPS_MAX)
        return false;
    op = begin_op(sim, client, SIM_OP_GET);
    sim_register_path(op->path, 0);
    ask_read(sim, client, op);
    return true;
}

void sim_client_watch(sim_t *sim, sim_client_t *client)
{
    sim_op_t *op = begin_op(sim, client, SIM_OP_ADD_WATCH);

    sim_register_path(op->path, 0);
    op->mode = client->index % 4 == 0 ? ZK_ADD_WATCH_RECURSIVE : ZK_ADD_WATCH_PERSISTENT;
    ask_add_watch(sim, client, op);
}

void sim_client_create_registers(sim_t *sim, sim_client_t *client)
{
    for (int i = 0; i < SIM_REGISTERS; i++) {
        sim_op_t *op = begin_op(sim, client, SIM_OP_CREATE);

        sim_register_path(op->path, i);
        ask_create(sim, client, op, ZK_CREATE_PERSISTENT);
    }
}

/* ---- timers ---- */

static void look_after(sim_t *sim, sim_client_t *client)
{
    int64_t timeout_us =
        (int64_t)(client->timeout_ms > 0 ? client->timeout_ms : wanted_timeout_ms(sim, client)) *
        SIM_MS;

    if (client->state == SIM_CLIENT_IDLE) {
        dial(sim, client);
    } else if (sim->now_us - client->heard_us > timeout_us * 2 / 3) {
        sim_trace(sim, "client %d gives up its connection", client->index);
        sim_client_drop(sim, client, false);
    } else if (client->state == SIM_CLIENT_CONNECTED &&
               sim->now_us - client->sent_us > timeout_us / 3) {
        client->ping_us = sim->now_us;
        send_request(sim, client, ZK_XID_PING, ZK_OP_PING, NULL, NULL);
    }
}

static void go_on(sim_t *sim, sim_client_t *client)
{
    int64_t pause_us =
        (int64_t)sim_between(&sim->client_random, 1, (uint64_t)sim->config.think_us * 2);

    sim_at(sim, sim->now_us + pause_us, think, client, client->life, 0);
}

static void think(sim_t *sim, void *object, uint64_t life, uint64_t b)
{
    sim_client_t *client = object;

    (void)b;
    if (client->life != life)
        return;
    look_after(sim, client);
    if (client->state == SIM_CLIENT_CONNECTED &&
        client->ops_count < sim->config.outstanding_max && client->ops_count < SIM_OPS_MAX &&
        (client->ops_count == 0 || client->ops[client->ops_count - 1].kind != SIM_OP_CLOSE) &&
        !ask_changes(sim, client) && !client->stopping && !ask_survey(sim, client) && !ask_keeper(sim, client) &&
        !ask_denied(sim, client))
        ask(sim, client);
    go_on(sim, client);
}

/* ---- watches after a reconnection ---- */

static void set_watches_again(sim_t *sim, sim_client_t *client)
{
    zk_str_t paths[5][SIM_WATCHES_MAX];
    zk_set_watches2_t record = {.relative_zxid = client->last_zxid};
    zk_str_vector_t *const vectors[5] = {&record.data_watches, &record.exist_watches,
                                         &record.child_watches, &record.persistent_watches,
                                         &record.persistent_recursive_watches};
    int i;

    if (client->watches_count == 0) {
        client->watches_settled = true;
        return;
    }
    for (i = 0; i < 5; i++)
        *vectors[i] = (zk_str_vector_t){0, paths[i]};
    for (i = 0; i < client->watches_count; i++) {
        sim_watch_t *watch = &client->watches[i];
        zk_str_vector_t *vector = vectors[watch->kind];

        vector->items[vector->count++] = zk_str(watch->path);
    }
    send_request(sim, client, ZK_XID_SET_WATCHES, ZK_OP_SET_WATCHES2, &zk_record_set_watches2,
                 &record);
}

/* ---- answers ---- */

static void begin_session_anew(sim_client_t *client)
{
    client->session_id = 0;
    memset(client->password, 0, sizeof(client->password));
    client->watches_count = 0;
    client->own_count = 0;
}

static void connected(sim_t *sim, sim_client_t *client, const uint8_t *bytes, size_t size)
{
    zk_reader_t reader = zk_reader(bytes, size);
    zk_connect_response_t response;

    zk_arena_reset(sim->arena);
    if (!zk_record_decode(&zk_record_connect_response, &response, &reader, sim->arena)) {
        sim_fail(sim, "client %d got a handshake that does not decode", client->index);
        return;
    }
    sim_trace(sim, "client %d has session 0x%" PRIx64 " at server %d", client->index,
              (uint64_t)response.session_id, client->server + 1);
    if (response.session_id == 0) {
        sim_check_told_expired(sim, client);
        sim->stats.expired++;
        begin_session_anew(client);
        sim_client_drop(sim, client, false);
        return;
    }
    if (client->session_id != 0 && response.session_id != client->session_id)
        sim_fail(sim, "client %d asked for session 0x%" PRIx64 " and was given 0x%" PRIx64,
                 client->index, (uint64_t)client->session_id, (uint64_t)response.session_id);
    client->session_id = response.session_id;
    client->timeout_ms = response.time_out;
    if (response.passwd.length == 16)
        memcpy(client->password, response.passwd.data, 16);
    client->state = SIM_CLIENT_CONNECTED;
    set_watches_again(sim, client);
}

static void take_reply(sim_t *sim, sim_client_t *client, const uint8_t *bytes, size_t size)
{
    zk_reader_t reader = zk_reader(bytes, size);
    int32_t xid = zk_read_int(&reader);
    int64_t zxid = zk_read_long(&reader);
    int32_t err = zk_read_int(&reader);
    sim_op_t op;

    if (reader.failed) {
        sim_fail(sim, "client %d got a frame of %zu bytes", client->index, size);
        return;
    }
    if (xid == ZK_XID_NOTIFICATION) {
        sim_client_event(sim, client, zxid, &reader);
        return;
    }
    sim_client_saw(sim, client, xid, zxid);
    if (xid == ZK_XID_PING) {
        client->touched_us =
            client->ping_us > client->touched_us ? client->ping_us : client->touched_us;
        return;
    }
    if (xid == ZK_XID_SET_WATCHES) {
        sim_client_watches_set(sim, client, zxid);
        return;
    }
    if (client->ops_count == 0 || client->ops[0].xid != xid) {
        sim_fail(sim, "I14: client %d expects an answer to %d and gets one to %d", client->index,
                 client->ops_count > 0 ? client->ops[0].xid : 0, xid);
        return;
    }
    op = client->ops[0];
    memmove(client->ops, client->ops + 1, (size_t)--client->ops_count * sizeof(op));
    client->answers++;
    client->touched_us = op.asked_us > client->touched_us ? op.asked_us : client->touched_us;
    sim->stats.answers++;
    sim_client_answered(sim, client, &op, zxid, err, &reader);
    if (op.kind == SIM_OP_CLOSE) {
        begin_session_anew(client);
        sim_client_drop(sim, client, false);
    }
}

void sim_client_receive(sim_t *sim, sim_client_t *client, sim_conn_t *conn,
                        const sim_message_t *message)
{
    zk_frame_t frame;

    if (conn != client->conn)
        return;
    if (message->kind == SIM_MESSAGE_END) {
        sim_client_drop(sim, client, true);
        return;
    }
    if (message->kind != SIM_MESSAGE_BYTES)
        return;
    client->heard_us = sim->now_us;
    zk_buffer_append(&client->inbox, message->bytes->bytes, message->bytes->size);
    while (!sim->failed && conn == client->conn &&
           zk_frame_scan(&frame, zk_buffer_bytes(&client->inbox), zk_buffer_size(&client->inbox),
                         INT32_MAX) == ZK_FRAME_WHOLE) {
        zk_blob_t *copy = zk_blob_copy(frame.body, (size_t)frame.length);

        zk_buffer_consume(&client->inbox, frame.bytes);
        if (client->state == SIM_CLIENT_CONNECTING)
            connected(sim, client, copy->bytes, copy->size);
        else
            take_reply(sim, client, copy->bytes, copy->size);
        zk_blob_release(copy);
    }
    sim_belief_received(sim, client, message);
}

void sim_client_create(sim_t *sim, int index)
{
    sim_client_t *client = &sim->clients[index];

    client->index = index;
    client->next_xid = 1;
    client->synced_floor = -1;
    client->life = 1;
    go_on(sim, client);
}

void sim_client_forget(sim_t *sim, sim_client_t *client)
{
    uint64_t life = client->life;
    int index = client->index;

    sim_client_drop(sim, client, true);
    sim_client_free(client);
    memset(client, 0, sizeof(*client));
    sim_client_create(sim, index);
    client->life = life + 1;
    go_on(sim, client);
}

void sim_client_free(sim_client_t *client)
{
    zk_buffer_free(&client->inbox);
}
