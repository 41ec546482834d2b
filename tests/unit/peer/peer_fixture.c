/* peer_fixture.c -- runs servers on loopback in one thread: each has a zk_net_t and its
 * zk_peers_t. */
#include "peer_fixture.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <apr_strings.h>

#include "base/plat.h"
#include "lib/servers.h"
#include "lib/test_layer.h"
#include "lib/texts.h"

fixture_server_t servers[FIXTURE_SERVERS + 1];
static const zk_layer_t *layer;
static zk_lookup_ask_fn_t *resolve;
static zk_peers_sasl_t sasl;
static bool checks_hosts, asks_reverse_dns;
static int64_t pass_ms; /* that the clock advances by in a pass */

/* Return the list of servers 1 to COUNT; server 2 is listed by name. */
static const zk_server_list_t *list_servers(int count)
{
    char text[512] = "";
    size_t used = 0;
    int sid;

    for (sid = 1; sid <= count; sid++)
        used += (size_t)snprintf(text + used, sizeof(text) - used, "server.%d=%s:%d:%d\n", sid,
                                 sid == 2 ? "localhost" : "127.0.0.1", QUORUM_PORT(sid),
                                 ELECTION_PORT(sid));
    return zk_test_servers(text);
}

static void record_event(fixture_server_t *server, const char *text)
{
    size_t used = strlen(server->received);

    snprintf(server->received + used, sizeof(server->received) - used, "%s;", text);
}

static void on_notification(void *baton, int64_t sid, zk_str_t bytes)
{
    fixture_server_t *server = baton;
    char text[200];

    server->notifications++;
    snprintf(text, sizeof(text), "%d:%.*s", (int)sid, bytes.length > 100 ? 100 : bytes.length,
             bytes.data);
    record_event(server, text);
}

static void on_connected(void *baton, uint64_t link)
{
    fixture_server_t *server = baton;

    server->connected++;
    server->link = link;
}

static void on_connect_failed(void *baton)
{
    ((fixture_server_t *)baton)->connect_failed++;
}

static void on_opened(void *baton, uint64_t link, zk_str_t address)
{
    fixture_server_t *server = baton;

    (void)address;
    server->opened++;
    server->link = link;
}

static void on_packet(void *baton, uint64_t link, zk_str_t bytes)
{
    fixture_server_t *server = baton;
    char text[40];

    (void)link;
    server->packets++;
    snprintf(text, sizeof(text), "P%d:%d", (int)zk_get_u32(bytes.data), (int)bytes.length);
    record_event(server, text);
}

static void on_stream(void *baton, uint64_t link, zk_str_t bytes, bool last)
{
    fixture_server_t *server = baton;

    server->stream_bytes += bytes.length;
    server->streams_done += last;
    if (server->pause_streams)
        zk_peers_pause(server->peers, link);
}

static void on_drained(void *baton, uint64_t link)
{
    (void)link;
    ((fixture_server_t *)baton)->drained++;
}

static void on_refused(void *baton, int64_t sid)
{
    fixture_server_t *server = baton;

    server->refused++;
    server->refused_sid = sid;
}

static void on_address_lost(void *baton, uint64_t link)
{
    (void)link;
    ((fixture_server_t *)baton)->addresses_lost++;
}

static void on_gone(void *baton, uint64_t link)
{
    (void)link;
    ((fixture_server_t *)baton)->gone++;
}

static void no_client(void *baton, uint64_t client, zk_str_t address, uint16_t port)
{
    (void)baton;
    (void)client;
    (void)address;
    (void)port;
}

static void no_frame(void *baton, uint64_t client, zk_str_t bytes)
{
    (void)baton;
    (void)client;
    (void)bytes;
}

static bool no_word(void *baton, uint64_t client, uint32_t word, zk_str_t argument)
{
    (void)baton;
    (void)client;
    (void)word;
    (void)argument;
    return false;
}

static void no_gone(void *baton, uint64_t client, zk_net_gone_t why)
{
    (void)baton;
    (void)client;
    (void)why;
}

void peer_setup(void)
{
    memset(servers, 0, sizeof(servers));
    layer = NULL;
    resolve = NULL;
    sasl = (zk_peers_sasl_t){0};
    checks_hosts = asks_reverse_dns = false;
    zk_test_clock_stop();
    pass_ms = 1;
}

void peer_hold_time(void)
{
    pass_ms = 0;
}

void peer_setup_layer(void)
{
    peer_setup();
    layer = &test_layer;
}

void peer_setup_with(const zk_layer_t *other)
{
    peer_setup();
    layer = other;
    checks_hosts = true;
}

void peer_log_in_with(const zk_peers_sasl_t *other)
{
    sasl = *other;
}

void peer_ask_reverse_dns(void)
{
    asks_reverse_dns = true;
}

void peer_resolve_with(zk_lookup_ask_fn_t *ask)
{
    resolve = ask;
}

static void start(int sid, const zk_server_list_t *list, int32_t check_ms)
{
    fixture_server_t *server = &servers[sid];
    const char *threads = getenv("ZK_TEST_IO_THREADS");
    const zk_net_options_t net_options = {
        .frame_bytes_max = 1000,
        .io_threads = threads != NULL ? (int32_t)strtol(threads, NULL, 10) : 0};
    const zk_net_handlers_t net_handlers = {NULL, no_client, no_frame, no_word, no_gone, NULL};
    const zk_peers_options_t options = {.self = sid,
                                        .servers = list,
                                        .multi_address = check_ms > 0,
                                        .address_check_ms = check_ms,
                                        .ping_wait_ms = 100,
                                        .connect_timeout_ms = PEER_LIMIT_MS,
                                        .handshake_timeout_ms = PEER_LIMIT_MS,
                                        .leader_connect_ms = LEADER_LIMIT_MS,
                                        .leader_retry_delay_ms = 20,
                                        .bind_retries = 3,
                                        .record_bytes_max = 1 << 20,
                                        .output_bytes_max = 64 << 20,
                                        .dial_layer = layer,
                                        .accept_layer = layer,
                                        .sasl = sasl,
                                        .resolve = resolve,
                                        .asks_reverse_dns = asks_reverse_dns,
                                        .checks_dialled = checks_hosts,
                                        .checks_accepted = checks_hosts};
    const zk_peers_handlers_t handlers = {
        server,    on_notification, on_connected, on_connect_failed, on_opened,       on_packet,
        on_stream, on_drained,      on_gone,      on_refused,        on_address_lost, NULL};
    zk_note_t note = {""};

    memset(server, 0, sizeof(*server));
    apr_pool_create_ex(&server->pool, NULL, zk_pool_abort, NULL);
    CU_ASSERT_EQUAL_FATAL(
        zk_net_create(&server->net, &net_options, &net_handlers, server->pool, &note), APR_SUCCESS);
    CU_ASSERT_EQUAL_FATAL(
        zk_peers_create(&server->peers, &options, &handlers, server->net, server->pool, &note),
        APR_SUCCESS);
}

void peer_start(int sid, int listed)
{
    start(sid, list_servers(sid > listed ? FIXTURE_SERVERS : listed), 0);
}

void peer_start_in(int sid, const char *text, int32_t check_ms)
{
    start(sid, zk_test_servers(text), check_ms);
}

void peer_stop(int sid)
{
    if (servers[sid].pool != NULL)
        apr_pool_destroy(servers[sid].pool);
    servers[sid].pool = NULL;
}

void peer_teardown(void)
{
    int sid;

    for (sid = 1; sid <= FIXTURE_SERVERS; sid++)
        peer_stop(sid);
}

void peer_pump(void)
{
    int sid;

    zk_test_clock_advance(pass_ms);
    for (sid = 1; sid <= FIXTURE_SERVERS; sid++) {
        if (servers[sid].pool == NULL)
            continue;
        zk_peers_flush(servers[sid].peers);
        zk_net_pass(servers[sid].net, 1);
        zk_peers_tick(servers[sid].peers, plat_monotonic_ms());
    }
}

void peer_pump_for(int passes)
{
    while (passes-- > 0)
        peer_pump();
}

bool peer_pump_until(const int *value, int wanted)
{
    int64_t deadline = zk_test_deadline();

    while (*value < wanted && zk_test_is_before(deadline))
        peer_pump();
    return *value >= wanted;
}

bool peer_pump_until_logged(const char *text)
{
    int64_t deadline = zk_test_deadline();

    while (strstr(zk_test_logged(), text) == NULL && zk_test_is_before(deadline))
        peer_pump();
    return strstr(zk_test_logged(), text) != NULL;
}

void peer_notify(int from, int to, const char *text)
{
    zk_peers_notify(servers[from].peers, to, text, strlen(text));
}

apr_socket_t *peer_plain(uint16_t port)
{
    apr_pool_t *pool = zk_test_pool();
    apr_sockaddr_t *address;
    apr_socket_t *socket;

    apr_sockaddr_info_get(&address, "127.0.0.1", APR_INET, port, 0, pool);
    apr_socket_create(&socket, APR_INET, SOCK_STREAM, APR_PROTO_TCP, pool);
    CU_ASSERT_EQUAL_FATAL(apr_socket_connect(socket, address), APR_SUCCESS);
    apr_socket_timeout_set(socket, 0);
    return socket;
}

apr_socket_t *peer_plain_accept(apr_socket_t *listener)
{
    int64_t deadline = zk_test_deadline();
    apr_socket_t *accepted;

    while (zk_test_is_before(deadline)) {
        if (apr_socket_accept(&accepted, listener, zk_test_pool()) == APR_SUCCESS) {
            apr_socket_timeout_set(accepted, 0);
            return accepted;
        }
        peer_pump();
    }
    return NULL;
}

size_t peer_plain_read(apr_socket_t *socket, void *bytes, size_t size)
{
    int64_t deadline = zk_test_deadline();
    size_t got = 0;

    while (got < size && zk_test_is_before(deadline)) {
        apr_size_t length = size - got;
        apr_status_t rv = apr_socket_recv(socket, (char *)bytes + got, &length);

        if (APR_STATUS_IS_EAGAIN(rv)) {
            peer_pump();
            continue;
        }
        if (rv != APR_SUCCESS || length == 0)
            break;
        got += length;
    }
    CU_ASSERT_TRUE(zk_test_is_before(deadline));
    return got;
}
