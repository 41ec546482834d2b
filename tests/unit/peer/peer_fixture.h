/* peer_fixture.h -- runs servers on loopback in one thread: each has a zk_net_t and its
 * zk_peers_t. */
#ifndef PEER_FIXTURE_H
#define PEER_FIXTURE_H

#include "lib/zk_test.h"
#include "peer/peer.h"

enum { FIXTURE_SERVERS = 3 };
/* The time limit for connecting and for a handshake: no test reaches it by waiting. */
enum { PEER_LIMIT_MS = 10 * ZK_TEST_WAIT_MS, LEADER_LIMIT_MS = 2 * PEER_LIMIT_MS };

typedef struct fixture_server {
    zk_net_t *net;
    zk_peers_t *peers;
    apr_pool_t *pool;
    char received[4096]; /* "sid:text;" per notification, "Ptype:size;" per packet */
    int notifications, connected, connect_failed, opened, gone, packets, drained, refused;
    int64_t refused_sid;
    int64_t stream_bytes;
    int streams_done;
    int addresses_lost;
    bool pause_streams; /* pause after each part */
    uint64_t link;      /* the last link connected or opened */
} fixture_server_t;

extern fixture_server_t servers[FIXTURE_SERVERS + 1]; /* by sid; 0 is not used */

/* Ports of server SID. */
#define QUORUM_PORT(sid) ((uint16_t)(22000 + (sid)))
#define ELECTION_PORT(sid) ((uint16_t)(22010 + (sid)))

void peer_setup(void);
/* Like peer_setup, but all connections use the layer of lib/test_layer.h. */
void peer_setup_layer(void);
/* The same with LAYER, whose certificates are compared with the server list. */
void peer_setup_with(const zk_layer_t *layer);
/* Servers that start from now on log in as SASL says. */
void peer_log_in_with(const zk_peers_sasl_t *sasl);
/* With the layer above: servers that start from now on ask reverse DNS. */
void peer_ask_reverse_dns(void);
/* Servers that start from now on resolve the hosts of the others with ASK. */
void peer_resolve_with(zk_lookup_ask_fn_t *ask);
void peer_teardown(void);
/* Start server SID; its list has the first LISTED servers. */
void peer_start(int sid, int listed);
/* The same with the server list TEXT, while silent addresses are checked for CHECK_MS. */
void peer_start_in(int sid, const char *text, int32_t check_ms);
void peer_stop(int sid);
/* Run one pass of each server.  The clock stands, and advances by a millisecond for each. */
void peer_pump(void);
void peer_pump_for(int passes);
/* From now on passes take no time. */
void peer_hold_time(void);
/* Run passes until *VALUE >= WANTED, or until the log has TEXT; false if that never comes. */
bool peer_pump_until(const int *value, int wanted);
bool peer_pump_until_logged(const char *text);
void peer_notify(int from, int to, const char *text);
/* Return a plain connection to PORT on loopback, with a time limit. */
apr_socket_t *peer_plain(uint16_t port);
/* Accept a connection at LISTENER, and run passes meanwhile; NULL if none arrives in time. */
apr_socket_t *peer_plain_accept(apr_socket_t *listener);
/* Read SIZE bytes, or fewer when the other side closes, and run passes meanwhile; return how
 * many. */
size_t peer_plain_read(apr_socket_t *socket, void *bytes, size_t size);

#endif
