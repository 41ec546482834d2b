/* net_internal.h -- types shared by the files of this module.
 *
 *   loop.c      one pass: poll, dispatch events, timers, flush; creation and wake-up
 *   ports.c     the ports that clients connect to, accepting, limits
 *   overflow.c  rejected local sockets that may still send a permit
 *   guest.c     sockets of other modules in the same pass
 *   conn.c      opens a connection, reads it and delivers frames
 *   activity.c  detects that a client is alive while it is not being read
 *   output.c    collects and writes answers and events
 *   threads.c   lets threads read and write the sockets
 *   relief.c    closes connections when their buffers hold too much memory
 *   handshakes.c  handshakes of layers
 *   closing.c   what a connection is polled for, and its end
 *   buffers.c   counts buffers and uses them again
 *   inside.c    connections of our own threads, without a socket
 *   slots.c     numbers of connections, lists of work and timers
 *   address.c   a peer's address as Java prints it
 *   rate_log.c  a log line that repeats is counted instead
 *
 * A file calls only files below it.  States of a connection and who moves it:
 *
 *   FREE -> OPEN         accepted                                    [zk_conn_open]
 *   OPEN -> CLOSING      we want it closed, output may be waiting    [zk_net_close]
 *   CLOSING -> LINGER    output written, sending side shut down      [zk_conn_flush]
 *   OPEN, CLOSING -> CLOSING  the same without the output            [zk_conn_abandon]
 *   OPEN, CLOSING -> BROKEN   read or write failed, bad frame, idle  [zk_conn_drop]
 *   LINGER -> BROKEN or FREE  peer closed too, or timeout            [zk_conn_end_linger]
 *   FREE -> INSIDE -> BROKEN  a connection without a socket           [inside.c]
 *   BROKEN -> FREE       `gone` was called                           [loop.c: tell_gone]
 *
 * Invariants
 *   1. `gone` is called exactly once for each `opened`, from zk_net_pass.
 *   2. A slot is released only when its socket is closed and `gone` was called; its generation is
 *      then incremented, so an older number finds nothing.
 *   3. Work lists hold numbers, not pointers: an entry of a connection that ended meanwhile finds
 *      nothing.
 *   4. An idle connection holds no buffer: both are released when they become empty. */
#ifndef ZK_NET_NET_INTERNAL_H
#define ZK_NET_NET_INTERNAL_H

#include "net/net.h"

#include <apr_network_io.h>
#include <apr_poll.h>

#include "base/buffer.h"
#include "base/log_limit.h"
#include "base/map.h"
#include "transport/listener.h"
#include "transport/outbox.h"
#include "transport/relay.h"
#include "transport/stream.h"
#include "wire/long_xids.h"

#define ZK_NET_READ_BYTES ((size_t)64 * 1024) /* shared read buffer: most bytes of one recv */
#define ZK_NET_POLL_MAX 32768      /* descriptors of a pollset (results per pass on epoll) */
#define ZK_NET_ACCEPTS_PER_PASS 64 /* so that many connects at once leave time for requests */
#define ZK_NET_LINGER_MS 2000      /* timeout after our last byte */
#define ZK_NET_LINGER_BYTES_MAX ((int64_t)1024 * 1024) /* input drained meanwhile */
#define ZK_NET_CLOSE_STALL_MS 5000 /* timeout while closing, when the peer reads nothing */
#define ZK_NET_HEAD_BYTES 512      /* of an oversized frame, for zk_net_set_oversized */
#define ZK_NET_HEAD_MS 100         /* timeout for those bytes */
#define ZK_NET_OUTPUT_HARD_MAX ((size_t)1 << 30) /* output that ends the connection */

/* Bytes that one pass reads, answers and writes; then the other connections wait for the next pass.
 * A frame counts as ZK_NET_FRAME_COST bytes more. */
#define ZK_NET_PASS_BYTES_MAX ((uint64_t)4 * 1024 * 1024)
#define ZK_NET_FRAME_COST 256
/* The same for one connection, which is called its turn; it also ends with a number of frames, or a time.  After a
 * heavy turn the connection waits longer; after a few light ones in a row it hardly ever waits. */
#define ZK_NET_TURN_BYTES_MAX ((uint64_t)128 * 1024)
#define ZK_NET_TURN_FRAMES_MAX 128
#define ZK_NET_TURN_NS ((int64_t)25 * 1000)
/* Turns take this long instead while no quiet client has sent a request for ZK_NET_QUIET_MS. */
#define ZK_NET_LONG_TURN_NS ((int64_t)400 * 1000)
#define ZK_NET_QUIET_MS 100
#define ZK_NET_QUIET_TURNS 15
#define ZK_NET_TURN_HEAVY ((uint64_t)64 * 1024)
#define ZK_NET_LIGHT_TURNS 3
/* The answers of several turns are written together, up to this size and for this time. */
#define ZK_NET_GATHER_BYTES ((size_t)48 * 1024)
#define ZK_NET_GATHER_MS 4

/* If the buffers of all connections hold more than this, a connection with unread answers is not
 * read until it has read them. */
#define ZK_NET_TIGHT_BYTES ((size_t)256 * 1024 * 1024)
#define ZK_NET_TIGHT_OUTPUT_MAX ((size_t)64 * 1024)
/* Larger output is offered to the socket at once instead of being copied. */
#define ZK_NET_DIRECT_BYTES ((size_t)64 * 1024)
/* A buffer for an expected answer of this size has large pages: freeing 40 MB takes milliseconds without them. */
#define ZK_NET_LARGE_BYTES ((size_t)16 * 1024 * 1024)
/* Number of spare buffers kept for reuse, and the size of each. */
#define ZK_NET_SPARES_MAX 64
#define ZK_NET_SPARE_BYTES_MAX ((size_t)64 * 1024)

#define ZK_NET_BACKLOG_DEFAULT 1024

/* The structures that client_data of an apr_pollfd_t points to begin with their kind. */
typedef enum zk_net_kind {
    ZK_NET_KIND_CONN = 0x636f6e6e,
    ZK_NET_KIND_PORT = 0x706f7274,
    ZK_NET_KIND_GUEST = 0x67756573
} zk_net_kind_t;

typedef enum zk_conn_state {
    ZK_CONN_FREE,
    ZK_CONN_OPEN,
    ZK_CONN_CLOSING,
    ZK_CONN_LINGER,
    ZK_CONN_INSIDE, /* has no socket: see inside.c */
    ZK_CONN_BROKEN
} zk_conn_state_t;

/* A peer's IP: IPv6 or v4-mapped, and the scope of a link-local one. */
typedef struct zk_net_address {
    uint8_t bytes[16];
    uint32_t scope;
} zk_net_address_t;

typedef struct zk_conn {
    zk_net_kind_t kind;
    zk_conn_state_t state;
    uint32_t slot;
    uint32_t generation;
    zk_stream_t
        stream;        /* its socket object belongs to the slot, the descriptor to the connection */
    apr_pollfd_t poll; /* the pollset keeps a pointer to it */
    zk_buffer_t in;    /* bytes of frames not yet delivered */
    zk_outbox_t out;   /* bytes not yet written; at most ZK_NET_OUTPUT_HARD_MAX */
    struct zk_conn *timer_prev, *timer_next;
    struct zk_conn_timers *timers; /* the list it is in, or NULL */
    struct zk_inside *inside;      /* while INSIDE */
    int64_t deadline_ms;
    int64_t moved_ms;        /* when its buffers last shrank: a frame was delivered, or the peer read output */
    size_t held_bytes;       /* memory of both buffers, as counted in zk_net.held_bytes */
    uint32_t asked_bytes;    /* of `out`, while stalled: up to the end of the output that paused reading */
    uint32_t expected_bytes; /* of an answer that comes in parts */
    uint32_t drained_bytes;  /* while closing */
    uint32_t unread_bytes;   /* activity.c: input that was waiting at the last check */
    uint32_t unsent_bytes;   /* activity.c: the send queue of the socket then, if was_waiting */
    apr_int16_t wanted;      /* APR_POLLIN to read, APR_POLLOUT to write; poll.reqevents serves them */
    apr_int16_t events;      /* of the socket, while the connection waits in `ready` */
    zk_long_xids_t xids;     /* with has_long_xids */
    zk_net_address_t address;
    zk_net_gone_t why;
    uint16_t port;
    bool registered : 1;             /* in the pollset, with poll.reqevents */
    bool is_relayed : 1;             /* its stream, while open, is served by a thread */
    bool passes_on : 1;              /* and its last turn had one request: its output is not collected */
    bool checked : 1;                /* the first four bytes are known to be a length */
    bool has_long_xids : 1;          /* its frames are translated: wire/long_xids.h */
    bool word : 1;                   /* a four-letter word was answered: further input is ignored */
    bool paused : 1;                 /* by zk_net_pause */
    bool stalled : 1;                /* paused because its output is above the limit */
    bool blocked : 1;                /* a write was cut short: wait for the socket */
    bool was_waiting : 1;            /* activity.c: blocked and not read at the last check */
    bool is_aborted : 1;             /* while closing: the next flush resets it */
    bool input_ended : 1;            /* while closing: nothing more to drain */
    bool shaking : 1;                /* the handshake of its layer is under way */
    bool local : 1;                  /* see zk_net_is_local */
    bool told : 1;                   /* `gone` was called */
    bool heavy : 1;                  /* its last turn cost more than ZK_NET_TURN_HEAVY, or was cut */
    bool is_cut : 1;                 /* its last turn left whole frames in `in` */
    unsigned light_turns : 2;        /* turns since then, up to ZK_NET_LIGHT_TURNS */
    unsigned small_turns : 4;        /* consecutive turns with few frames; at ZK_NET_QUIET_TURNS it is quiet */
    bool in_dirty : 1, in_ready : 1; /* in these work lists */
} zk_conn_t;

/* Connections with the same timeout, in order of their deadlines. */
typedef struct zk_conn_timers {
    zk_conn_t *first, *last;
} zk_conn_timers_t;

/* A list of connection numbers. */
typedef struct zk_net_list {
    uint64_t *items;
    size_t count, capacity;
} zk_net_list_t;

/* A port that clients connect to. */
typedef struct zk_net_port {
    zk_net_kind_t kind;
    zk_listener_t listener;
    const zk_layer_t *layer; /* of its connections; NULL: none */
    apr_pollfd_t poll;
    uint16_t number;
    bool has_handshake;
    bool registered;
    bool is_additional; /* a second address of the port `next` */
    struct zk_net_port *next;
} zk_net_port_t;

struct zk_net_guest {
    zk_net_kind_t kind;
    zk_net_t *net;
    const zk_stream_t *stream; /* NULL: a socket that only listens */
    apr_pollfd_t poll;
    unsigned want;
    bool registered; /* in the pollset */
    bool relayed;    /* watched by the threads instead */
    bool removed;    /* freed at the end of the pass */
    bool
        is_pending; /* its stream holds input that poll does not report: serve it in the next pass */
    bool is_due;    /* the same, in this pass */
    void (*ready)(void *baton, unsigned what);
    void *baton;
    struct zk_net_guest *prev, *next;
};

#define ZK_NET_OVERFLOW_MAX 128

/* A rejected local socket that may still send a permit. */
typedef struct zk_overflow_entry {
    zk_net_guest_t *guest; /* NULL: the entry is free */
    apr_socket_t *socket;  /* the object is reused, like that of a slot */
    uint64_t sequence;     /* the order of arrival */
    int64_t deadline_ms;
    zk_net_address_t address;
    uint16_t port;
} zk_overflow_entry_t;

/* The protocol of a client that has sent an invalid length. */
typedef enum zk_net_foreign {
    ZK_NET_FOREIGN_UNKNOWN,
    ZK_NET_FOREIGN_TLS,
    ZK_NET_FOREIGN_HTTP,
    ZK_NET_FOREIGN_KINDS
} zk_net_foreign_t;

#define ZK_RATE_LOG_INTERVAL_MS 100

/* One message that is logged at once, then counted and logged once per interval. */
typedef struct zk_rate_log {
    char text[256];
    int64_t since_ms;
    int64_t count;
} zk_rate_log_t;

struct zk_net {
    apr_pool_t *pool;
    apr_pool_t *accept_scratch; /* emptied after each accept */
    zk_net_options_t options;
    zk_net_handlers_t handlers;
    apr_pollset_t *pollset;
    struct zk_insides *insides;
    zk_relay_t *relay; /* the threads that read and write sockets; NULL: none */
    volatile apr_uint32_t woken;
    zk_net_port_t *ports;
    zk_net_guest_t *guests;
    zk_net_guest_t *removed_guests; /* results for them may still follow in this pass */
    bool has_pending_guests;

    zk_conn_t **slots; /* every slot ever used, by number */
    uint32_t slots_used, slots_capacity;
    uint32_t *free_slots; /* stack */
    uint32_t free_count;
    zk_map_str_t by_address; /* 16 bytes -> number of connections, as a pointer */
    int32_t count;           /* OPEN and CLOSING */

    zk_net_list_t dirty; /* connections with output or a close to carry out */
    /* waiting for their turn: input in `in` may be delivered, or the socket has `events` */
    zk_net_list_t ready;
    zk_net_list_t ready_heavy; /* those whose last turn was heavy */
    zk_net_list_t gone;        /* `gone` is to be called */
    zk_conn_timers_t sessionless;
    zk_conn_timers_t awaiting_head; /* their input begins with the length of an oversized frame */
    zk_conn_timers_t lingering;
    zk_conn_timers_t closing;

    uint8_t *input; /* ZK_NET_READ_BYTES, shared */
    zk_buffer_t spares[ZK_NET_SPARES_MAX];
    size_t spares_count;
    int64_t now_ms; /* as of this pass */
    bool in_pass;
    size_t held_bytes;      /* memory of the buffers of all connections */
    zk_outbox_account_t account; /* of the blobs in their output */
    size_t small_bytes;     /* output of a connection below this is under every limit */
    size_t tight_bytes;     /* above it connections must read their answers first; 0: no limit */
    uint64_t handled_bytes; /* read, answered and written so far, with ZK_NET_FRAME_COST */
    uint64_t frames;        /* delivered so far */
    uint64_t pass_bytes;    /* handled_bytes when this pass began to serve */
    int64_t short_turns_until_ms;
    int64_t activity_checked_ms;
    int64_t gathered_ms;    /* since when answers of several turns may have been gathered */
    zk_conn_t *delivering;  /* its own buffer is being read by a handler */
    int64_t bytes_received;
    int64_t rejected;
    int64_t sessionless_expired;
    int64_t dropped;
    void (*woke)(void *baton);
    void (*proved)(void *baton, uint64_t client, const zk_proof_facts_t *facts);
    zk_net_permit_fn_t *verify_permit;
    void (*oversized)(void *baton, uint64_t client, int32_t length, zk_str_t head);
    zk_net_handshakes_t handshakes;
    bool refuses_handshakes;
    int64_t handshake_log_ms;    /* how far the lines about failed ones have used up their time */
    int64_t handshakes_unlogged; /* since the last one */
    zk_rate_log_t accept_log;
    zk_log_limit_t length_log_limits[ZK_NET_FOREIGN_KINDS]; /* for connections without a session */
    int overflow_count;
    uint64_t overflow_sequence;
    zk_overflow_entry_t overflow[ZK_NET_OVERFLOW_MAX];
};

/* Is CONN served by a thread? */
static inline bool zk_conn_is_relayed(const zk_conn_t *conn)
{
    return conn->is_relayed && conn->stream.is_open;
}

/* ---- slots.c ---- */

static inline uint64_t zk_conn_number(const zk_conn_t *conn)
{
    return (uint64_t)conn->generation << 32 | conn->slot;
}

/* The connection in a slot, whatever its state, if its present connection is CLIENT. */
zk_conn_t *zk_conn_find(const zk_net_t *net, uint64_t client);
/* A FREE slot for a new connection. */
zk_conn_t *zk_conn_take_slot(zk_net_t *net);
/* Return CONN (BROKEN, `gone` called) to the free slots. */
void zk_conn_release(zk_net_t *net, zk_conn_t *conn);
/* Number of connections from ADDRESS; add and remove CONN. */
int32_t zk_conn_count_from(const zk_net_t *net, const zk_net_address_t *address);
void zk_conn_count_in(zk_net_t *net, const zk_conn_t *conn);
void zk_conn_count_out(zk_net_t *net, const zk_conn_t *conn);
/* Put CONN at the end of TIMERS with DEADLINE_MS, out of any other list; NULL: only out. */
void zk_conn_set_timer(zk_conn_t *conn, zk_conn_timers_t *timers, int64_t deadline_ms);
void zk_net_list_push(zk_net_list_t *list, uint64_t client);
/* Put CONN into these work lists. */
void zk_conn_mark_dirty(zk_net_t *net, zk_conn_t *conn);
void zk_conn_mark_ready(zk_net_t *net, zk_conn_t *conn);

/* ---- buffers.c ---- */

/* The buffers of CONN have changed: count their memory. */
void zk_buffers_count(zk_net_t *net, zk_conn_t *conn);
/* Empty the output of CONN, and keep its memory as a spare. */
void zk_buffers_give_output(zk_net_t *net, zk_conn_t *conn);
/* Output that may wait for one connection before reading from it stops. */
size_t zk_buffers_output_max(const zk_net_t *net);
/* Give an empty BUFFER spare memory if there is some; empty BUFFER and keep its memory as a
 * spare. */
void zk_buffers_take(zk_net_t *net, zk_buffer_t *buffer);
void zk_buffers_give(zk_net_t *net, zk_buffer_t *buffer);

/* ---- closing.c ---- */

/* Poll until CONN can do what is WANTED; with 0 a broken connection is still reported. */
apr_status_t zk_conn_watch(zk_net_t *net, zk_conn_t *conn, apr_int16_t wanted);
/* Change what is wanted; if the pollset refuses, the connection is lost. */
void zk_conn_set_interest(zk_net_t *net, zk_conn_t *conn, apr_int16_t add, apr_int16_t drop);
/* The stream of CONN holds input that poll does not report: read it in the next pass. */
void zk_conn_mark_pending(zk_net_t *net, zk_conn_t *conn);
/* Resume reading from CONN. */
void zk_conn_read_on(zk_net_t *net, zk_conn_t *conn);
/* End CONN at once; WHY is passed to the handler. */
void zk_conn_drop(zk_net_t *net, zk_conn_t *conn, zk_net_gone_t why);
/* Close CONN without the output that waits.  Safe in a handler that still uses its input. */
void zk_conn_abandon(zk_net_t *net, zk_conn_t *conn);
/* All output is written and sending is shut down: wait a little for the peer to close. */
void zk_conn_begin_linger(zk_net_t *net, zk_conn_t *conn);
void zk_conn_end_linger(zk_net_t *net, zk_conn_t *conn);

/* ---- relief.c ---- */
/* Close connections while all buffers together are above their limit. */
void zk_net_relieve(zk_net_t *net);

/* ---- output.c ---- */
/* Write the collected output; carry out a close once all is written. */
void zk_conn_flush(zk_net_t *net, zk_conn_t *conn);

/* ---- conn.c ---- */
/* Give the freshly accepted ACCEPTED (options set), through LAYER if there is one, a slot and
 * register it; its descriptor is moved away or closed.  Fails with the pollset's or layer's
 * status. */
apr_status_t zk_conn_open(zk_net_t *net, apr_socket_t *accepted, const zk_layer_t *layer,
                          bool has_handshake, const zk_net_address_t *address, uint16_t port);
/* The same for a plaintext socket above the limits, from which PERMIT was read.  It is closed unless that is valid. */
void zk_conn_open_with_permit(zk_net_t *net, apr_socket_t *accepted, const zk_net_address_t *address, uint16_t port,
                              const uint8_t *permit);
/* Is ADDRESS, the peer of ACCEPTED, this machine? */
bool zk_conn_comes_from_here(apr_socket_t *accepted, const zk_net_address_t *address);
/* The socket of CONN reported EVENTS (APR_POLLIN and the like). */
void zk_conn_event(zk_net_t *net, zk_conn_t *conn, apr_int16_t events);
/* Deliver frames that wait in CONN's own buffer. */
void zk_conn_deliver_waiting(zk_net_t *net, zk_conn_t *conn);
/* Close CONN, whose timer in `awaiting_head` is due. */
void zk_conn_head_timed_out(zk_net_t *net, zk_conn_t *conn);

/* ---- handshakes.c ---- */
/* Close the connection whose handshake has taken longest, if that is too long; returns whether there was one. */
bool zk_handshakes_end_slowest(zk_net_t *net);
/* May another handshake begin? */
bool zk_handshakes_admit(zk_net_t *net);
/* CONN was accepted, at a port with a layer or without. */
void zk_net_handshake_begin(zk_net_t *net, zk_conn_t *conn, bool has_layer);
/* The stream of CONN, which is shaking, was read: has the handshake ended?  HAS_INPUT: there were bytes. */
void zk_net_handshake_step(zk_net_t *net, zk_conn_t *conn, bool has_input);
/* CONN, which is shaking, ends because of WHY; its stream is still open.  Returns whether its layer gave a reason,
 * which is then logged. */
bool zk_net_handshake_end(zk_net_t *net, zk_conn_t *conn, zk_net_gone_t why);

/* ---- threads.c ---- */
/* Set *MADE to the layer with which threads serve connections that have LAYER (NULL: none), or to LAYER if
 * there are to be none.  COMPLETES is as for zk_relay_layer, with the net as baton. */
apr_status_t zk_net_thread_layer(const zk_layer_t **made, zk_net_t *net, const zk_layer_t *layer,
                                 zk_relay_completes_t *completes, zk_note_t *note);
/* The number of threads on a machine with CORES and MEMORY_BYTES (-1: unknown), unless ioThreads is set. */
int zk_net_automatic_threads(int cores, int64_t memory_bytes, bool has_layer);
/* Do SIZE more bytes complete a request?  For zk_relay_layer. */
bool zk_net_completes_frame(const void *baton, zk_relay_place_t *place, const uint8_t *bytes,
                            size_t size);

/* ---- ports.c ---- */
/* Accept connections waiting at PORT, a limited number. */
void zk_net_port_accept(zk_net_t *net, zk_net_port_t *port);
/* Resume accepting where a pause is over; returns ms until the next one, -1: there is none. */
int64_t zk_net_ports_resume(zk_net_t *net);

/* Is one more connection from ADDRESS within the limits?  Logs if not. */
bool zk_net_admits(zk_net_t *net, const zk_net_address_t *address);

/* ---- overflow.c ---- */
/* Close ACCEPTED, which a limit has rejected, or take its descriptor and wait for a permit. */
void zk_overflow_add(zk_net_t *net, apr_socket_t *accepted, const zk_net_address_t *address, uint16_t port);
/* Close the sockets that have timed out; returns ms until the next timeout, -1: there is none. */
int64_t zk_overflow_expire(zk_net_t *net);
/* Close the waiting sockets when NET is destroyed. */
void zk_overflow_close_all(zk_net_t *net);

/* ---- inside.c ---- */
apr_status_t zk_insides_create(zk_net_t *net);
void zk_insides_free(zk_net_t *net);
/* Is there something to serve, so that a pass must not wait? */
bool zk_insides_are_due(const zk_net_t *net);
/* Deliver the frames of connections without a socket, and end those that are closed. */
void zk_insides_serve(zk_net_t *net);
/* What zk_net_send, _close, _pause and _resume do for CONN, which is INSIDE. */
void zk_inside_answer(zk_net_t *net, zk_conn_t *conn, const void *bytes, size_t size);
void zk_inside_end(zk_net_t *net, zk_conn_t *conn);
void zk_inside_pause(zk_net_t *net, zk_conn_t *conn, bool pauses);

/* ---- guest.c ---- */
/* The socket of GUEST reported EVENTS. */
void zk_guest_event(zk_net_guest_t *guest, apr_int16_t events);
/* Let guests read what their streams hold already. */
void zk_guest_serve_pending(zk_net_t *net);
/* Free removed guests. */
void zk_guest_bury(zk_net_t *net);
void zk_guest_free_all(zk_net_t *net);

/* ---- address.c ---- */
/* Fill ADDRESS from SOCKADDR; the port is SOCKADDR->port. */
void zk_net_address_from(zk_net_address_t *address, const apr_sockaddr_t *sockaddr);
/* Java's text form in TEXT; returns its length. */
size_t zk_net_address_print(const zk_net_address_t *address, char text[ZK_NET_ADDRESS_BYTES]);

/* ---- rate_log.c ---- */
/* Log TEXT as a warning now, or count it when it was the last one too and its interval is not over.
 */
void zk_rate_log_warn(zk_rate_log_t *log, int64_t now_ms, const char *text);
/* Log the count of repetitions and reset it. */
void zk_rate_log_flush(zk_rate_log_t *log);

#endif
