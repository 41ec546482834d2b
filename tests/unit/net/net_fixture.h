/* net_fixture.h -- runs a zk_net_t on loopback that records its events, and clients made of plain
 * sockets.
 *
 * Everything runs in the test's thread: clients connect and write into the kernel's buffers, then
 * the test runs passes until the expected event has come.  The number of passes is limited, so that
 * a test fails instead of waiting for ever. */
#ifndef NET_FIXTURE_H
#define NET_FIXTURE_H

#include "net/net.h"

#include <apr_network_io.h>

#include "base/buffer.h"
#include "lib/zk_test.h"

#define FIXTURE_CLIENTS_MAX 4096
#define FIXTURE_ANNOUNCED_MAX 64

typedef struct net_fixture {
    zk_net_t *net;
    uint16_t port;
    zk_net_options_t options;
    const zk_layer_t *layer; /* of the port; NULL: none */
    zk_buffer_t received;    /* "frame;frame;" in order, if `keep` */
    bool keep;
    int64_t frames;
    int64_t frame_bytes;
    int opened, gone;
    int gone_by[5]; /* closed connections by zk_net_gone_t */
    uint64_t last_opened, last_gone;
    char address[64]; /* of the last connection opened */
    uint16_t peer_port;
    size_t echo_bytes; /* length of the reply to each frame; 0: no reply */
    bool pause_each;   /* pause after each frame */
    int busy_ms;       /* how long each frame takes */
    bool close_each;   /* reply "bye" and close after each frame */
    int aheads;        /* how often frames were announced */
    int foreseen;      /* how often the next frame was the first of them */
    char next[32];     /* that one; empty: it has come */
    int words;         /* four-letter words that were answered */
    char argument[16];
    /* clients that were announced together with others, and the last byte of each one's input */
    uint64_t announced[FIXTURE_ANNOUNCED_MAX];
    char announced_ends[FIXTURE_ANNOUNCED_MAX];
    int announced_count;
} net_fixture_t;

extern net_fixture_t fixture;

/* Set options to permissive defaults; a test may change them before fixture_start. */
void fixture_setup(void);
void fixture_start(void);
void fixture_teardown(void);

/* Run passes until *VALUE >= WANTED; false when that does not happen. */
bool pump_until(const int *value, int wanted);
bool pump_until_frames(int64_t wanted);
/* Run COUNT passes that do not wait for long. */
void pump(int count);

/* Return a connected client socket, which blocks with a time limit. */
apr_socket_t *client_connect(void);
void client_write(apr_socket_t *client, const void *bytes, size_t size);
/* Write one frame: a length and TEXT. */
void client_write_frame(apr_socket_t *client, const char *text);
/* Read SIZE bytes and run passes meanwhile; false when the connection ends before. */
bool client_read(apr_socket_t *client, void *bytes, size_t size);
/* Return the status of the next read and run passes meanwhile; APR_EOF means an orderly end. */
apr_status_t client_read_end(apr_socket_t *client);

const char *received_text(void);

#endif
