/* http_internal.h -- types shared by the files of the HTTP server.
 *
 *   server.c      creates a server and runs its thread: accepts, waits, ends connections that are too slow
 *   connection.c  reads requests from one connection and sends the answers
 *   parser.c      cuts bytes into requests
 *   request.c     keeps the texts of a request and finds them by name
 *   route.c       chooses the handler of a request, or refuses it
 *   exchange.c    takes answers from any thread
 *   events.c      writes answers as Server-Sent Events
 *
 * The thread of a server owns its connections.  Other threads reach only the fields of an exchange that its
 * server's lock protects. */
#ifndef ZK_HTTP_HTTP_INTERNAL_H
#define ZK_HTTP_HTTP_INTERNAL_H

#include <stdatomic.h>
#include <apr_poll.h>
#include <apr_thread_mutex.h>

#include "base/plat.h"
#include "http/http.h"
#include "http/parser.h"
#include "transport/listener.h"
#include "transport/socket.h"

enum {
    ZK_HTTP_ROUTES_MAX = 96,
    ZK_HTTP_READ_BYTES = 16 * 1024, /* taken from a connection in one turn */
    ZK_HTTP_HEAD_MS = 10 * 1000,    /* for a head, from its first byte */
    ZK_HTTP_LINGER_MS = 2 * 1000    /* for a client to read the answer to a request that was cut */
};

typedef struct zk_http_conn zk_http_conn_t;

/* Texts of a request, each ended by NUL: name, value, name, value. */
typedef struct zk_http_pairs {
    zk_buffer_t texts;
} zk_http_pairs_t;

/* A part of an answer on its way to the server's thread. */
typedef struct zk_http_part {
    struct zk_http_part *next;
    zk_buffer_t bytes;
    bool is_head; /* the status line and the headers, or an answer before the real one */
} zk_http_part_t;

struct zk_http_exchange {
    zk_http_t *http; /* counted */

    /* Set before the handler is called, and never changed. */
    const zk_http_route_t *route; /* NULL: refused before one was chosen */
    zk_http_method_t method;
    char *path;
    const char *below; /* within PATH */
    zk_http_pairs_t query;
    zk_http_pairs_t fields;
    char client[ZK_IP_BYTES];
    zk_proof_t *proof;  /* NULL: none */
    bool is_old;        /* HTTP/1.0 */
    int64_t body_bytes; /* announced; -1: unknown */

    /* Protected by the server's lock. */
    uint32_t references;           /* of everybody */
    uint32_t holders;              /* of users */
    zk_buffer_t headers;           /* of the answer, added before it begins */
    zk_http_part_t *first, **last; /* not yet taken by the thread */
    int64_t left;                  /* of the announced length; -1: unknown */
    bool keeps_alive;              /* the connection is used again after this answer */
    bool is_begun, is_ended, is_aborted;
    bool is_chunked;
    bool is_stream;  /* zk_http_begin_events was called */
    bool is_gone;    /* nothing more can be sent */
    bool is_resumed; /* zk_http_go_on was called */
    bool is_posted;  /* in the list of the server */
    struct zk_http_exchange *next_posted;

    /* Of the server's thread. */
    zk_http_conn_t *conn;
    zk_http_take_fn_t *take;
    void *take_baton;
    bool is_paused;      /* TAKE wants no more for the time being */
    bool has_body;       /* the last part of it was given to TAKE, or dropped */
    zk_buffer_t waiting; /* of the body, while paused */
    bool is_last_waiting;
    int64_t body_received;
    const zk_http_events_t *events;
    void *events_baton;
    bool tells_sent; /* something was written since `sent` was called */
};

/* A connection.  It has an exchange from the end of a head until the answer has been sent and the whole
 * request was read. */
struct zk_http_conn {
    zk_http_t *http;
    zk_http_conn_t *next, **link; /* in the list of the server */
    apr_pool_t *pool;             /* of the socket */
    zk_stream_t stream;
    apr_pollfd_t entry; /* reqevents 0: not in the pollset */
    zk_http_parser_t *parser;
    zk_buffer_t in;               /* read, not parsed */
    zk_buffer_t out;              /* written, not sent */
    zk_http_exchange_t *exchange; /* NULL: waiting for a request */
    char client[ZK_IP_BYTES];
    int64_t since_ms;      /* the last progress in what the connection waits for */
    int refusal;           /* status for a request that was none; 0: none */
    bool is_request_whole; /* the parser waits for the next request */
    bool has_begun;        /* a part of a head has come */
    bool is_input_over;    /* the client sends nothing more */
    bool is_lingering;     /* the answer was sent; only wait until the client has read it */
    bool has_stream;       /* the answer never ends: only a client that has gone ends it */
    bool is_lost;
};

struct zk_http {
    apr_pool_t *pool; /* its own, freed with the last reference */
    zk_http_options_t options;
    char machine[256]; /* the name of this machine */
    zk_http_route_t routes[ZK_HTTP_ROUTES_MAX];
    size_t routes_count;
    bool is_early[ZK_HTTP_ROUTES_MAX]; /* by route */
    zk_listener_t listener;
    apr_pollfd_t listener_entry;
    apr_pollset_t *pollset;
    plat_thread_t thread;
    bool has_thread;
    atomic_bool is_ready;
    atomic_int_least64_t plain_requests; /* see zk_http_plain_requests */

    apr_thread_mutex_t *lock;
    uint32_t references;        /* the owner's and those of exchanges */
    zk_http_exchange_t *posted; /* something was written, or released */
    bool is_asleep;
    bool is_stopping;

    /* Of the thread. */
    zk_http_conn_t *conns;
    int32_t conns_count;
    int64_t now_ms, next_look_ms;
    int64_t failure_ms; /* when the failure of a connection was logged last; 0: never */
    bool has_pending;   /* a layer holds input that poll does not report */
    bool has_warned;    /* of connections that could not be accepted */
};

/* ---- request.c ---- */

/* The target of HEAD and its fields, as texts of EXCHANGE.  Returns 0, or the status that refuses them. */
int zk_http_read_head(zk_http_exchange_t *exchange, zk_http_head_t *head);

/* Decode the escapes of SIZE bytes of TEXT into OUT, which needs SIZE + 1 bytes; IS_QUERY: a plus is a blank.
 * False: a bad escape, an escaped NUL, or no UTF-8. */
bool zk_http_decode(char *out, const char *text, size_t size, bool is_query);

/* Do the headers of EXCHANGE have one meaning (RFC 9112)?  If not, it is answered. */
bool zk_http_check_headers(zk_http_exchange_t *exchange);

/* Free the texts. */
void zk_http_free_texts(zk_http_exchange_t *exchange);

/* ---- route.c ---- */

/* Call the handler for EXCHANGE, whose request came as METHOD, or refuse it. */
void zk_http_dispatch(zk_http_exchange_t *exchange, const char *method);

/* ---- exchange.c ---- */

zk_http_exchange_t *zk_http_exchange_create(zk_http_t *http);

/* Give up one reference that is not a user's. */
void zk_http_exchange_drop(zk_http_exchange_t *exchange);

/* Tell the thread to look at EXCHANGE.  To be called with the lock. */
void zk_http_post(zk_http_exchange_t *exchange);

void zk_http_lock(zk_http_t *http);
void zk_http_unlock(zk_http_t *http);

/* Give up a reference; the last one frees HTTP. */
void zk_http_drop(zk_http_t *http);

/* ---- connection.c ---- */

/* Serve the accepted SOCKET, which lives in POOL, as does the connection's stream. */
void zk_http_conn_open(zk_http_t *http, apr_socket_t *socket, apr_pool_t *pool);

/* Poll has reported EVENTS; 0: only the layer may hold input. */
void zk_http_conn_serve(zk_http_conn_t *conn, apr_int16_t events);

/* Something has changed about EXCHANGE of CONN. */
void zk_http_conn_go_on(zk_http_conn_t *conn);

/* Once a second: end CONN if it has waited too long, otherwise tell its exchange the time. */
void zk_http_conn_look(zk_http_conn_t *conn);

/* How long CONN has waited for its client, for the choice of the one that makes room; -1: it does not. */
int64_t zk_http_conn_idle_ms(const zk_http_conn_t *conn);

void zk_http_conn_close(zk_http_conn_t *conn);

#endif
