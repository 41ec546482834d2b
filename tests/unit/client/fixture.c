/* fixture.c -- a client and the server that it talks to, in one thread. */
#include "fixture.h"

#include <string.h>
#include <apr_strings.h>

#include "client/lookup.h"
#include "lib/test_layer.h"
#include "lib/zk_test.h"
#include "wire/frame.h"
#include "wire/opcode.h"

apr_socket_t *listener;
zk_stream_t served;
const zk_layer_t *layer;
zk_sasl_initiator_t *initiator;
zk_client_t *client;
zk_arena_t *arena;
char events[1024];

static zk_buffer_t received;
static zk_client_ask_fn_t *ask_before;

void on_event(void *baton, const zk_client_event_t *event)
{
    size_t used = strlen(events);

    (void)baton;
    snprintf(events + used, sizeof(events) - used, "%d/%d/%.*s ", (int)event->state,
             (int)event->type, (int)zk_str_size(event->path), event->path.data);
}

void on_done(void *baton, int32_t code, zk_str_t body)
{
    outcome_t *outcome = baton;

    outcome->count++;
    outcome->code = code;
    snprintf(outcome->body, sizeof(outcome->body), "%.*s", (int)zk_str_size(body), body.data);
}

apr_port_t listen_port(void)
{
    apr_sockaddr_t *address;

    apr_sockaddr_info_get(&address, "127.0.0.1", APR_INET, 0, 0, zk_test_pool());
    CU_ASSERT_EQUAL_FATAL(
        apr_socket_create(&listener, APR_INET, SOCK_STREAM, APR_PROTO_TCP, zk_test_pool()),
        APR_SUCCESS);
    CU_ASSERT_EQUAL_FATAL(apr_socket_bind(listener, address), APR_SUCCESS);
    CU_ASSERT_EQUAL_FATAL(apr_socket_listen(listener, 5), APR_SUCCESS);
    apr_socket_timeout_set(listener, apr_time_from_msec(ZK_TEST_WAIT_MS));
    apr_socket_addr_get(&address, APR_LOCAL, listener);
    return address->port;
}

void create_client(const char *chroot)
{
    zk_client_options_t options = {
        .timeout_ms = 10000, .seed = 1, .event = on_event, .layer = layer, .initiator = initiator};
    const char *connect =
        apr_psprintf(zk_test_pool(), "127.0.0.1:%u%s", (unsigned)listen_port(), chroot);
    zk_note_t note;

    CU_ASSERT_EQUAL_FATAL(zk_client_create(&client, connect, &options, zk_test_pool(), &note),
                          APR_SUCCESS);
}

void setup(void)
{
    zk_test_clock_stop();
    arena = zk_arena_create();
    ask_before = zk_client_ask;
    received = ZK_BUFFER_INIT;
    events[0] = '\0';
    layer = NULL;
    listener = NULL;
    client = NULL;
}

void setup_layer(void)
{
    setup();
    layer = &test_layer;
}

void teardown(void)
{
    if (client != NULL)
        zk_client_destroy(client);
    zk_sasl_initiator_destroy(initiator);
    initiator = NULL;
    zk_stream_close(&served);
    CU_ASSERT_EQUAL(test_layer_open, 0);
    if (listener != NULL)
        apr_socket_close(listener);
    zk_client_ask = ask_before;
    zk_buffer_free(&received);
    zk_arena_destroy(arena);
}

void step_for(int64_t ms)
{
    for (; ms > 0; ms -= 10) {
        zk_test_clock_advance(10);
        zk_client_step(client, 10);
    }
}

/* ---- the server's side ---- */

void server_send(const void *data, size_t size)
{
    size_t sent = size;

    CU_ASSERT_EQUAL(zk_stream_send(&served, data, &sent), APR_SUCCESS);
    CU_ASSERT_EQUAL(sent, size);
}

zk_reader_t server_read(void)
{
    zk_frame_t frame;
    uint8_t *copy;
    int tries;

    for (tries = 0; tries < ZK_TEST_WAIT_MS / 10; tries++) {
        size_t size = 4096;
        uint8_t *at;

        if (zk_frame_scan(&frame, zk_buffer_bytes(&received), zk_buffer_size(&received), 65536) ==
            ZK_FRAME_WHOLE)
            break;
        zk_client_step(client, 10);
        at = zk_buffer_extend(&received, size);
        (void)zk_stream_receive(&served, at, &size);
        received.length -= 4096 - size;
    }
    CU_ASSERT_PTR_NOT_NULL_FATAL(frame.body);
    copy = zk_arena_alloc(arena, (size_t)frame.length);
    memcpy(copy, frame.body, (size_t)frame.length);
    zk_buffer_consume(&received, frame.bytes);
    return zk_reader(copy, (size_t)frame.length);
}

zk_connect_request_t server_accept(void)
{
    zk_connect_request_t request;
    apr_socket_t *accepted = NULL;
    zk_reader_t reader;
    int tries;

    zk_stream_close(&served);
    zk_buffer_clear(&received);
    apr_socket_timeout_set(listener, 0);
    for (tries = 0; accepted == NULL && tries < ZK_TEST_WAIT_MS / 10; tries++) {
        step_for(10);
        apr_socket_accept(&accepted, listener, zk_test_pool());
    }
    CU_ASSERT_PTR_NOT_NULL_FATAL(accepted);
    apr_socket_timeout_set(accepted, 10000);
    apr_socket_opt_set(accepted, APR_TCP_NODELAY, 1);
    CU_ASSERT_EQUAL_FATAL(zk_stream_open(&served, accepted, layer, NULL), APR_SUCCESS);
    reader = server_read();
    CU_ASSERT_TRUE(zk_record_decode(&zk_record_connect_request, &request, &reader, arena));
    return request;
}

void server_send_handshake(int32_t timeout_ms, int64_t session_id, bool read_only)
{
    zk_connect_response_t response = {0, timeout_ms, session_id, zk_str("0123456789abcdef"),
                                      read_only};
    zk_buffer_t frame = ZK_BUFFER_INIT;
    size_t mark = zk_frame_begin(&frame);

    zk_connect_response_encode(&response, true, &frame);
    zk_frame_end(&frame, mark);
    server_send(zk_buffer_bytes(&frame), zk_buffer_size(&frame));
    zk_buffer_free(&frame);
    zk_client_step(client, 1000);
}

void server_accept_session(int32_t timeout_ms, int64_t session_id)
{
    server_send_handshake(timeout_ms, session_id, false);
}

void server_reply(int32_t xid, int64_t zxid, int32_t err, const zk_record_desc_t *desc,
                  const void *record)
{
    zk_buffer_t frame = ZK_BUFFER_INIT;

    zk_frame_append_reply(&frame, xid, zxid, err, desc, record);
    server_send(zk_buffer_bytes(&frame), zk_buffer_size(&frame));
    zk_buffer_free(&frame);
    zk_client_step(client, 1000);
}

zk_request_header_t server_read_header(zk_reader_t *reader)
{
    zk_request_header_t header = {0, 0};

    *reader = server_read();
    CU_ASSERT_TRUE(zk_record_decode(&zk_record_request_header, &header, reader, arena));
    return header;
}

void connect_session(const char *chroot)
{
    create_client(chroot);
    server_accept();
    server_accept_session(10000, 0x1234);
    CU_ASSERT_EQUAL_FATAL(zk_client_state(client), ZK_CLIENT_CONNECTED);
}

void submit_get(outcome_t *outcome, const char *path, bool watch)
{
    zk_get_data_request_t record = {zk_str(path), watch};
    zk_client_request_t request = {
        ZK_OP_GET_DATA, &zk_record_get_data_request,           &record,
        ZK_STR_NULL,    watch ? ZK_WATCH_DATA : ZK_WATCH_NONE, record.path};

    zk_client_submit(client, &request, on_done, outcome);
}
