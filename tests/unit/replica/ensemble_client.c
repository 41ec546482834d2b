/* ensemble_client.c -- runs the clients of ensemble.h. */
#include "ensemble_client.h"

ensemble_client_t *ensemble_client_open(int number)
{
    ensemble_client_t *client = ensemble_new_client(number);
    zk_event_t event = {.type = ZK_EVENT_CLIENT_OPENED, .client_opened.client = client->handle};

    event.client_opened.address = zk_str("127.0.0.1");
    ensemble_step(number, &event);
    return client;
}

static void send_frame(ensemble_client_t *client, const zk_buffer_t *frame)
{
    zk_event_t event = {.type = ZK_EVENT_CLIENT_FRAME, .client_frame.client = client->handle};

    if (client->closed || client->gone)
        return;
    event.client_frame.frame = zk_str_n((const char *)zk_buffer_bytes(frame), zk_buffer_size(frame));
    ensemble_step(client->member, &event);
}

static void hello(ensemble_client_t *client, int64_t session_id, int64_t seen, bool read_only)
{
    zk_buffer_t frame = ZK_BUFFER_INIT;

    zk_write_int(&frame, 0);
    zk_write_long(&frame, seen);
    zk_write_int(&frame, 10000);
    zk_write_long(&frame, session_id);
    zk_session_password(session_id, client->password);
    zk_write_str(&frame, zk_str_n((const char *)client->password, 16));
    zk_write_raw(&frame, read_only ? "\1" : "\0", 1);
    send_frame(client, &frame);
    zk_buffer_free(&frame);
}

void ensemble_client_hello(ensemble_client_t *client, int64_t session_id, bool read_only)
{
    hello(client, session_id, 0, read_only);
}

void ensemble_client_hello_seen(ensemble_client_t *client, int64_t session_id, int64_t zxid)
{
    hello(client, session_id, zxid, false);
}

/* Read the next frame without its length. */
static zk_reader_t next_frame(ensemble_client_t *client, bool *present)
{
    const uint8_t *bytes = zk_buffer_bytes(&client->inbox);
    size_t left = zk_buffer_size(&client->inbox) - client->taken;
    size_t size;

    *present = left >= 4;
    if (!*present)
        return zk_reader("", 0);
    size = zk_get_u32(bytes + client->taken);
    CU_ASSERT_TRUE_FATAL(left >= 4 + size);
    client->taken += 4 + size;
    return zk_reader(bytes + client->taken - size, size);
}

bool ensemble_client_is_welcome(ensemble_client_t *client)
{
    bool present;
    zk_reader_t reader;

    if (!client->answered) {
        reader = next_frame(client, &present);
        if (!present)
            return false;
        client->answered = true;
        (void)zk_read_int(&reader);
        (void)zk_read_int(&reader);
        client->session = zk_read_long(&reader);
        (void)zk_read_str(&reader);
        client->read_only = reader.at[0] != 0;
    }
    return client->session != 0;
}

ensemble_client_t *ensemble_client_connect(int number)
{
    ensemble_client_t *client = ensemble_client_open(number);

    ensemble_client_hello(client, 0, false);
    ensemble_move();
    return ensemble_client_is_welcome(client) ? client : NULL;
}

ensemble_client_t *ensemble_client_renew(int number, const ensemble_client_t *old)
{
    ensemble_client_t *client = ensemble_client_open(number);

    ensemble_client_hello(client, old->session, false);
    ensemble_move();
    return client;
}

bool ensemble_client_is_read_only(const ensemble_client_t *client)
{
    return client->read_only;
}

bool ensemble_client_is_closed(const ensemble_client_t *client)
{
    return client->closed;
}

void ensemble_client_leave(ensemble_client_t *client)
{
    zk_event_t event = {.type = ZK_EVENT_CLIENT_GONE, .client_gone.client = client->handle};

    if (client->gone)
        return;
    client->gone = client->closed = true;
    ensemble_step(client->member, &event);
}

int64_t ensemble_client_session(const ensemble_client_t *client)
{
    return client->session;
}

int32_t ensemble_client_post_raw(ensemble_client_t *client, int32_t op, const void *body,
                                 size_t size)
{
    zk_buffer_t frame = ZK_BUFFER_INIT;
    int32_t xid = op == ZK_OP_PING ? ZK_XID_PING : ++client->xid;

    zk_write_int(&frame, xid);
    zk_write_int(&frame, op);
    zk_write_raw(&frame, body, size);
    send_frame(client, &frame);
    zk_buffer_free(&frame);
    return xid;
}

int32_t ensemble_client_post(ensemble_client_t *client, int32_t op, const zk_record_desc_t *desc,
                             const void *record)
{
    zk_buffer_t body = ZK_BUFFER_INIT;
    int32_t xid;

    zk_record_encode(desc, record, &body);
    xid = ensemble_client_post_raw(client, op, zk_buffer_bytes(&body), zk_buffer_size(&body));
    zk_buffer_free(&body);
    return xid;
}

int32_t ensemble_client_post_create(ensemble_client_t *client, const char *path, const char *data,
                                    int32_t flags)
{
    zk_acl_t open = {31, {zk_str("world"), zk_str("anyone")}};
    zk_create_request_t request = {zk_str(path), zk_str(data), {1, &open}, flags};

    return ensemble_client_post(client, ZK_OP_CREATE2, &zk_record_create_request, &request);
}

int32_t ensemble_client_post_get(ensemble_client_t *client, const char *path)
{
    zk_get_data_request_t request = {zk_str(path), false};

    return ensemble_client_post(client, ZK_OP_GET_DATA, &zk_record_get_data_request, &request);
}

int32_t ensemble_client_post_sync(ensemble_client_t *client, const char *path)
{
    zk_sync_request_t request = {zk_str(path)};

    return ensemble_client_post(client, ZK_OP_SYNC, &zk_record_sync_request, &request);
}

int32_t ensemble_client_post_close(ensemble_client_t *client)
{
    return ensemble_client_post_raw(client, ZK_OP_CLOSE_SESSION, "", 0);
}

int32_t ensemble_client_post_ping(ensemble_client_t *client)
{
    return ensemble_client_post_raw(client, ZK_OP_PING, "", 0);
}

answer_t ensemble_client_next(ensemble_client_t *client)
{
    answer_t answer = {.err = INT32_MIN};
    zk_reader_t reader = next_frame(client, &answer.present);

    if (!answer.present)
        return answer;
    answer.xid = zk_read_int(&reader);
    answer.zxid = zk_read_long(&reader);
    answer.err = zk_read_int(&reader);
    answer.body = reader.at;
    answer.size = zk_reader_left(&reader);
    return answer;
}

answer_t ensemble_client_create(ensemble_client_t *client, const char *path, const char *data,
                                int32_t flags)
{
    ensemble_client_post_create(client, path, data, flags);
    ensemble_move();
    return ensemble_client_next(client);
}

answer_t ensemble_client_get(ensemble_client_t *client, const char *path)
{
    ensemble_client_post_get(client, path);
    ensemble_move();
    return ensemble_client_next(client);
}

answer_t ensemble_client_sync(ensemble_client_t *client)
{
    ensemble_client_post_sync(client, "/");
    ensemble_move();
    return ensemble_client_next(client);
}
