/* test_buffers.c -- tests that clients which do not read or do not finish their frames use limited
 * memory and time. */
#include <string.h>

#include "net_fixture.h"
#include "wire/keeper.h"

enum { MB = 1024 * 1024, CLIENTS = 24 };

static apr_socket_t *clients[CLIENTS];

static void setup(void)
{
    fixture_setup();
    fixture.options.buffers_bytes_max = 16 * MB;
    fixture.options.events_bytes_max = 2 * MB;
    fixture_start();
}

static void teardown(void)
{
    fixture_teardown();
    memset(clients, 0, sizeof(clients));
}

/* Return the largest total size of all buffers after any of COUNT passes. */
static size_t most_held(int count)
{
    size_t most = 0;

    for (int i = 0; i < count; i++) {
        size_t held;

        pump(1);
        held = zk_net_buffers_bytes(fixture.net);
        most = held > most ? held : most;
    }
    return most;
}

/* Check that a new client gets a reply. */
static void check_another_is_served(void)
{
    apr_socket_t *client = client_connect();
    char reply[100];

    fixture.echo_bytes = sizeof(reply);
    client_write_frame(client, "other");
    CU_ASSERT_TRUE(client_read(client, reply, sizeof(reply)));
}

ZK_TEST(clients_that_do_not_read_share_one_memory_limit)
{
    size_t held;

    fixture.echo_bytes = MB;
    for (int i = 0; i < CLIENTS; i++) {
        clients[i] = client_connect();
        for (int j = 0; j < 12; j++)
            client_write_frame(clients[i], "ask");
    }
    CU_ASSERT_TRUE(pump_until_frames(1));
    held = most_held(100);
    CU_ASSERT_TRUE(held > 0); /* there are unread replies */
    CU_ASSERT_TRUE(held <=
                   (fixture.options.io_threads > 0 ? 20 : 16) * MB); /* threads free later */
    check_another_is_served();
}

ZK_TEST(clients_that_do_not_finish_a_frame_share_one_memory_limit)
{
    char *half = zk_calloc(1, MB / 2 + 512 * 1024);

    zk_put_u32(half, 0xfffff);
    for (int i = 0; i < CLIENTS; i++) {
        clients[i] = client_connect();
        client_write(clients[i], half, 900 * 1024);
    }
    for (int i = 0; i < ZK_TEST_WAIT_MS && zk_net_dropped(fixture.net) == 0; i++)
        CU_ASSERT_TRUE(most_held(1) <= 16 * MB);
    CU_ASSERT_TRUE(most_held(100) <= 16 * MB);
    CU_ASSERT_TRUE(zk_net_dropped(fixture.net) > 0);
    CU_ASSERT_EQUAL(fixture.frames, 0);
    check_another_is_served();
    zk_free(half);
}

/* Run passes until the size of all buffers has stayed the same for a while. */
static void pump_until_buffers_settle(void)
{
    enum { QUIET_PASSES = 300 };
    int quiet = 0;

    for (int i = 0; i < ZK_TEST_WAIT_MS && quiet < QUIET_PASSES; i++) {
        size_t before = zk_net_buffers_bytes(fixture.net);

        pump(1);
        quiet = zk_net_buffers_bytes(fixture.net) == before ? quiet + 1 : 0;
    }
    CU_ASSERT_EQUAL_FATAL(quiet, QUIET_PASSES);
}

static void ignore_activity([[maybe_unused]] void *baton, [[maybe_unused]] uint64_t client)
{
}

/* Only with threads does the check ask what was written, so unit.net_threads is the run that matters. */
ZK_TEST(a_client_that_does_not_read_is_closed_before_a_writer_also_after_an_activity_check)
{
    enum { FRAME_BYTES = 500'000, LAST_BYTES = 2 };
    static char frame[FRAME_BYTES];
    apr_socket_t *writer;
    uint64_t reader;

    zk_net_set_buffers_max(fixture.net, 0);
    fixture.echo_bytes = 16 * MB;
    client_write_frame(client_connect(), "ask");
    CU_ASSERT_TRUE_FATAL(pump_until_frames(1));
    reader = fixture.last_opened;
    fixture.echo_bytes = 0;
    pump_until_buffers_settle();
    zk_test_clock_advance(300);

    writer = client_connect();
    zk_put_u32(frame, FRAME_BYTES - 4);
    client_write(writer, frame, FRAME_BYTES - LAST_BYTES);
    pump_until_buffers_settle();
    zk_test_clock_advance(100);
    pump(1);
    zk_net_check_activity(fixture.net, ignore_activity);

    zk_net_set_buffers_max(fixture.net, 2 * MB);
    client_write(writer, "a", 1);
    CU_ASSERT_TRUE_FATAL(pump_until(&fixture.gone, 1));
    CU_ASSERT_EQUAL_FATAL(zk_net_dropped(fixture.net), 1);
    CU_ASSERT_EQUAL_FATAL(fixture.last_gone, reader);
    client_write(writer, "b", 1);
    CU_ASSERT_TRUE(pump_until_frames(2));
}

ZK_TEST(a_client_that_does_not_read_its_events_is_closed)
{
    char *event = zk_calloc(1, 64 * 1024);
    apr_socket_t *silent = client_connect();
    uint64_t client;
    int sent = 0;

    CU_ASSERT_TRUE(pump_until(&fixture.opened, 1));
    client = fixture.last_opened;
    while (fixture.gone == 0 && sent++ < 1000) {
        zk_net_send(fixture.net, client, event, 64 * 1024);
        pump(1);
        CU_ASSERT_TRUE(zk_net_buffers_bytes(fixture.net) <= 8 * MB);
    }
    CU_ASSERT_TRUE(pump_until(&fixture.gone, 1));
    CU_ASSERT_EQUAL(fixture.gone_by[ZK_NET_GONE_OURS], 1);
    CU_ASSERT_TRUE(sent > 3 * MB / (64 * 1024)); /* not before its limit */
    apr_socket_close(silent);
    zk_free(event);
}

ZK_TEST(a_client_that_reads_its_events_slowly_stays_connected)
{
    char *event = zk_calloc(1, 64 * 1024);
    apr_socket_t *slow = client_connect();

    CU_ASSERT_TRUE(pump_until(&fixture.opened, 1));
    for (int i = 0; i < 1000; i++) {
        zk_net_send(fixture.net, fixture.last_opened, event, 64 * 1024);
        pump(1);
        if (i >= 40) /* from here on 2.5 MB are always unread */
            CU_ASSERT_TRUE_FATAL(client_read(slow, event, 64 * 1024));
    }
    CU_ASSERT_EQUAL(fixture.gone, 0);
    zk_free(event);
}

ZK_TEST(a_reply_longer_than_all_limits_arrives)
{
    size_t size = 7 * MB;
    char *reply = zk_calloc(1, size);
    apr_socket_t *client = client_connect();

    fixture.echo_bytes = size;
    client_write_frame(client, "list");
    CU_ASSERT_TRUE(pump_until_frames(1));
    zk_net_send(fixture.net, fixture.last_opened, "event", 5);
    CU_ASSERT_TRUE(client_read(client, reply, size));
    CU_ASSERT_TRUE(client_read(client, reply, 5));
    CU_ASSERT_EQUAL(memcmp(reply, "event", 5), 0);
    CU_ASSERT_EQUAL(fixture.gone, 0);
    zk_free(reply);
}

ZK_TEST(a_long_reply_may_come_in_parts)
{
    size_t size = 7 * MB;
    size_t part = MB / 4;
    char *reply = zk_calloc(1, size);
    apr_socket_t *client = client_connect();

    CU_ASSERT_TRUE(pump_until(&fixture.opened, 1));
    memset(reply, 'r', size);
    zk_net_expect(fixture.net, fixture.last_opened, size);
    for (size_t sent = 0; sent < size; sent += part) { /* none of it is read yet */
        zk_net_send(fixture.net, fixture.last_opened, reply + sent, part);
        pump(1);
    }
    zk_net_send(fixture.net, fixture.last_opened, "event", 5);
    memset(reply, 0, size);
    CU_ASSERT_TRUE(client_read(client, reply, size));
    CU_ASSERT_EQUAL(reply[0] + reply[size - 1], 2 * 'r');
    CU_ASSERT_TRUE(client_read(client, reply, 5));
    CU_ASSERT_EQUAL(memcmp(reply, "event", 5), 0);
    CU_ASSERT_EQUAL(fixture.gone, 0);
    zk_free(reply);
}

static void check_buffers_are_given_back(void)
{
    for (int i = 0; i < ZK_TEST_WAIT_MS && zk_net_buffers_bytes(fixture.net) >= MB; i++)
        pump(1);
    CU_ASSERT_TRUE(zk_net_buffers_bytes(fixture.net) < MB);
}

ZK_TEST(a_long_reply_with_a_short_last_part_leaves_no_buffer)
{
    size_t part = 2 * MB;
    char *reply = zk_calloc(1, part);
    apr_socket_t *client = client_connect();

    CU_ASSERT_TRUE(pump_until(&fixture.opened, 1));
    zk_net_expect(fixture.net, fixture.last_opened, part + 4);
    zk_net_send(fixture.net, fixture.last_opened, reply, part);
    CU_ASSERT_TRUE(client_read(client, reply, part));
    zk_net_send(fixture.net, fixture.last_opened, "last", 4);
    CU_ASSERT_TRUE(client_read(client, reply, 4));
    check_buffers_are_given_back();
    zk_free(reply);
}

/* A client that has asked for long xids, and has read the answer. */
static apr_socket_t *connect_with_long_xids(void)
{
    char request[4 + ZK_KEEPER_CONNECT_BYTES + 1] = {0}, welcome[8] = {0, 0, 0, 4};
    apr_socket_t *client = client_connect();

    zk_put_u32(request, ZK_KEEPER_CONNECT_BYTES);
    zk_put_u32(request + 4, ZK_PROTOCOL_LONG_XIDS);
    client_write(client, request, sizeof(request));
    CU_ASSERT_TRUE(pump_until_frames(1));
    zk_net_send(fixture.net, fixture.last_opened, welcome, sizeof(welcome));
    CU_ASSERT_TRUE(client_read(client, welcome, sizeof(welcome)));
    CU_ASSERT_EQUAL(zk_get_u32(welcome + 4), ZK_PROTOCOL_LONG_XIDS);
    return client;
}

ZK_TEST(many_replies_at_once_arrive_with_long_xids_too)
{
    size_t each = 32 * 1024, count = 7 * MB / each, translated = count * (each + 4);
    char *replies = zk_calloc(1, translated);
    apr_socket_t *client = connect_with_long_xids();

    for (size_t i = 0; i < count; i++)
        zk_put_u32(replies + i * each, (uint32_t)each - 4);
    zk_net_send(fixture.net, fixture.last_opened, replies, count * each);
    CU_ASSERT_TRUE(client_read(client, replies, translated));
    CU_ASSERT_EQUAL(zk_get_u32(replies + translated - each - 4), each);
    CU_ASSERT_EQUAL(fixture.gone, 0);
    zk_free(replies);
}

ZK_TEST(a_long_reply_with_a_long_xid_leaves_no_buffer)
{
    size_t size = 2 * MB;
    char *reply = zk_calloc(1, size + 4);
    apr_socket_t *client = connect_with_long_xids();

    zk_put_u32(reply, (uint32_t)size - 4);
    zk_net_expect(fixture.net, fixture.last_opened, size);
    zk_net_send(fixture.net, fixture.last_opened, reply, size);
    CU_ASSERT_TRUE(client_read(client, reply, size + 4));
    check_buffers_are_given_back();
    zk_free(reply);
}

ZK_TEST(one_pass_answers_a_bounded_number_of_large_requests)
{
    int64_t before;
    int64_t most = 0;

    for (int i = 0; i < CLIENTS; i++)
        clients[i] = client_connect();
    CU_ASSERT_TRUE(pump_until(&fixture.opened, CLIENTS));
    fixture.echo_bytes = MB;
    for (int i = 0; i < CLIENTS; i++) {
        apr_size_t size = 7;

        CU_ASSERT_EQUAL(apr_socket_send(clients[i], "\0\0\0\3ask", &size), APR_SUCCESS);
    }
    while (fixture.frames < CLIENTS && fixture.gone == 0) {
        before = fixture.frames;
        pump(1);
        most = fixture.frames - before > most ? fixture.frames - before : most;
    }
    CU_ASSERT_TRUE(most <= 10);
    CU_ASSERT_EQUAL(fixture.frames, CLIENTS);
}

ZK_TEST(a_small_request_does_not_wait_until_all_large_ones_are_answered)
{
    int passes = 0;

    fixture.echo_bytes = MB;
    for (int i = 0; i < CLIENTS; i++) {
        clients[i] = client_connect();
        client_write_frame(clients[i], "ask");
    }
    CU_ASSERT_TRUE(pump_until_frames(CLIENTS));
    for (int i = 0; i < CLIENTS;
         i++) { /* each reads its reply, and all send a second request at once */
        char *reply = zk_malloc(MB);

        CU_ASSERT_TRUE(client_read(clients[i], reply, MB));
        zk_free(reply);
    }
    for (int i = 0; i < CLIENTS; i++) {
        apr_size_t size = 7;

        CU_ASSERT_EQUAL(apr_socket_send(clients[i], "\0\0\0\3ask", &size), APR_SUCCESS);
    }
    client_write_frame(client_connect(), "other");
    zk_buffer_clear(&fixture.received);
    for (int i = 0; strstr(received_text(), "other") == NULL && i < ZK_TEST_WAIT_MS; i++) {
        int64_t before = fixture.frames;

        pump(1);
        passes += fixture.frames > before;
    }
    /* With threads nobody knows how many passes ago it was read. */
    CU_ASSERT_TRUE(passes <= 3 || fixture.options.io_threads > 0);
}

/* Each pass answers a few requests, and no more than those are read from the socket. */
ZK_TEST(requests_that_come_too_fast_wait_in_the_socket)
{
    apr_socket_t *client = client_connect();
    size_t size = 64 * 1024 / 7 * 7;
    char *asks = zk_malloc(size);
    char *reply = zk_malloc(MB);

    for (size_t i = 0; i < size; i += 7)
        memcpy(asks + i, "\0\0\0\3ask", 7);
    fixture.keep = false;
    fixture.echo_bytes = MB / 2;
    apr_socket_timeout_set(client, 0);
    for (int i = 0, at = 0; i < 300 || (fixture.frames <= 100 && i < ZK_TEST_WAIT_MS); i++) {
        apr_size_t sent = size - (size_t)at;
        apr_size_t got = MB;

        if (apr_socket_send(client, asks + at, &sent) == APR_SUCCESS)
            at = (int)(((size_t)at + sent) % size);
        pump(1);
        CU_ASSERT_TRUE_FATAL(zk_net_buffers_bytes(fixture.net) <=
                             (fixture.options.io_threads > 0 ? 8 : 4) * MB); /* threads free later */
        while (apr_socket_recv(client, reply, &got) == APR_SUCCESS && got > 0)
            got = MB;
    }
    CU_ASSERT_TRUE(fixture.frames > 100);
    CU_ASSERT_EQUAL(fixture.gone, 0);
    zk_free(asks);
    zk_free(reply);
}

ZK_TEST_SUITE(suite_buffers, "net/buffers", setup, teardown);
