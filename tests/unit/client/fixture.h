/* fixture.h -- a client and the server that it talks to, in one thread: the test runs a step of the client, reads its
 * request, sends a reply, and runs another step. */
#ifndef ZK_TESTS_UNIT_CLIENT_FIXTURE_H
#define ZK_TESTS_UNIT_CLIENT_FIXTURE_H

#include <apr_network_io.h>

#include "client/client.h"
#include "wire/codec.h"

extern apr_socket_t *listener;
extern zk_stream_t served;             /* the accepted connection */
extern const zk_layer_t *layer;        /* of all connections; NULL: none */
extern zk_sasl_initiator_t *initiator; /* NULL: no login */
extern zk_client_t *client;
extern zk_arena_t *arena;
extern char events[1024]; /* "state/type/path " per event */

typedef struct outcome {
    int count;
    int32_t code;
    char body[64];
} outcome_t;

/* A zk_client_done_fn_t for an outcome_t. */
void on_done(void *baton, int32_t code, zk_str_t body);

/* Adds to EVENTS. */
void on_event(void *baton, const zk_client_event_t *event);

/* Of the suites that use this file. */
void setup(void);
void setup_layer(void);
void teardown(void);
/* Run steps of the client while MS pass.  Otherwise the clock stands, except in server_accept. */
void step_for(int64_t ms);

/* ---- the client's side ---- */

void create_client(const char *chroot);

/* Create it, and accept its session. */
void connect_session(const char *chroot);

void submit_get(outcome_t *outcome, const char *path, bool watch);

/* ---- the server's side ---- */

/* Listen; returns the port. */
apr_port_t listen_port(void);

void server_send(const void *data, size_t size);

/* Return the next frame that the client sends, and run steps of the client meanwhile. */
zk_reader_t server_read(void);

/* The same, and its header. */
zk_request_header_t server_read_header(zk_reader_t *reader);

/* Accept the client's connection and return its handshake. */
zk_connect_request_t server_accept(void);

/* Answer it. */
void server_send_handshake(int32_t timeout_ms, int64_t session_id, bool read_only);
void server_accept_session(int32_t timeout_ms, int64_t session_id);

void server_reply(int32_t xid, int64_t zxid, int32_t err, const zk_record_desc_t *desc,
                  const void *record);

#endif
