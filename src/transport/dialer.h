/* dialer.h -- connects to one of several addresses, in overlapping attempts, without blocking.
 *
 * Addresses are tried in the order in which they were added.  The next attempt starts when one has failed, or
 * ZK_DIALER_STAGGER_MS after the last one started (as in RFC 8305); the first to succeed is used and the others are
 * closed.  So an address that drops packets, or that Windows takes two seconds to report as refused, delays a
 * connection only briefly.  Usually the first address works, and no other connection is opened.
 *
 * The caller waits until zk_dialer_stream(dialer, 0) is ready for APR_POLLOUT or due_ms has come, and then calls
 * zk_dialer_continue, which checks every attempt itself.  One descriptor is therefore enough, as zookeeper_interest
 * requires, and that descriptor changes only when its attempt has been closed. */
#ifndef ZK_TRANSPORT_DIALER_H
#define ZK_TRANSPORT_DIALER_H

#include <stdint.h>
#include <apr_tables.h>

#include "base/status.h"
#include "transport/stream.h"

enum {
    ZK_DIALER_STAGGER_MS = 250,
    ZK_DIALER_ATTEMPTS_MAX = 16 /* in progress; a further attempt replaces the oldest */
};

typedef struct zk_dialer_target {
    apr_sockaddr_t *address;
    const char *name; /* the host that has this address */
    int tag;          /* for the caller */
} zk_dialer_target_t;

/* How far a failed attempt got.  The dialer reports the last failure among those that got furthest. */
typedef enum zk_dialer_progress {
    ZK_DIALER_NO_RESPONSE,
    ZK_DIALER_HOST_REACHED, /* the host refused, reset or closed the connection */
    ZK_DIALER_REJECTED      /* the layer or `accepts` gave a reason */
} zk_dialer_progress_t;

typedef struct zk_dialer_options {
    const zk_layer_t *layer; /* NULL: none */
    bool keepalive;
    /* Start further attempts also while one is in the handshake of the layer.  Not for clients: they would multiply
     * the handshakes of servers that are slow because they are overloaded. */
    bool overlaps_handshakes;
    /* If not NULL: may the connected STREAM to the target with TAG be used?  If not, writes the reason to WHY. */
    bool (*accepts)(void *baton, const zk_stream_t *stream, int tag, zk_note_t *why);
    void *baton;
} zk_dialer_options_t;

typedef struct zk_dialer_attempt {
    zk_dialer_target_t target;
    zk_stream_t stream;
} zk_dialer_attempt_t;

typedef struct zk_dialer {
    /* For the caller to read. */
    zk_dialer_target_t target; /* the one that connected; else the oldest in progress; else that of `status` */
    apr_status_t status;       /* the failure to report; APR_SUCCESS: there was none */
    zk_dialer_progress_t progress;
    zk_note_t rejection; /* the reason for ZK_DIALER_REJECTED; else "" */
    int started;         /* number of attempts so far */
    int64_t first_ms;    /* when the first attempt started */
    int64_t last_ms;     /* when the last attempt started */
    int64_t due_ms;      /* when to continue, even if no stream is ready */

    zk_dialer_options_t options;
    apr_pool_t *pool;
    apr_array_header_t *targets; /* of zk_dialer_target_t */
    zk_dialer_target_t failed;   /* that of `status` */
    int64_t next_ms;             /* when the next attempt may start */
    int attempts_count;
    zk_dialer_attempt_t attempts[ZK_DIALER_ATTEMPTS_MAX]; /* in progress, oldest first */
} zk_dialer_t;

/* Create a dialer without addresses in POOL, which also holds the sockets. */
zk_dialer_t *zk_dialer_create(const zk_dialer_options_t *options, apr_pool_t *pool);

/* Add ADDRESS of the host NAME, unless it was added with TAG before.  ADDRESS must live as long as the dialer; NAME is
 * copied.  Allowed at any time, also after all addresses have failed. */
void zk_dialer_add(zk_dialer_t *dialer, apr_sockaddr_t *address, const char *name, int tag);

/* The same for the list ADDRESSES, beginning with the preferred family, which a server listens on. */
void zk_dialer_add_all(zk_dialer_t *dialer, apr_sockaddr_t *addresses, const char *name, int tag);

/* Check the attempts in progress, then start the next one if it is due; so the first call never succeeds.  Returns
 * APR_SUCCESS with the connection in STREAM, EAGAIN while an attempt is in progress, and otherwise `status`, or
 * ZK_E_NOT_FOUND without any address.  Closes and moves the streams of attempts: take them out of pollsets first. */
apr_status_t zk_dialer_continue(zk_dialer_t *dialer, int64_t now_ms, zk_stream_t *stream);

/* Close the attempts in progress, which count as timed out; the same applies to pollsets.  The remaining addresses are
 * tried if the caller continues. */
void zk_dialer_abandon(zk_dialer_t *dialer);

/* The stream of the attempt in progress with INDEX, oldest first; NULL if there are fewer. */
const zk_stream_t *zk_dialer_stream(const zk_dialer_t *dialer, int index);

/* True if an attempt has its TCP connection and is in the handshake of the layer. */
bool zk_dialer_is_in_handshake(const zk_dialer_t *dialer);

/* True if an address has not been tried yet. */
bool zk_dialer_has_untried(const zk_dialer_t *dialer);

#endif
