/* relay.h -- lets threads read and write the sockets of streams, and carry out their layers.
 *
 * The user of the streams is one thread, here called the user.  It calls the functions of stream.h as for
 * any other stream, and none of them makes a system call: received bytes are taken from memory, and
 * sent ones are put there.  Handshakes, encryption and the checks of certificates are the work of the
 * relay's threads.  Both sides hand over in batches, so that a pass of the user's loop costs at most
 * one wake-up for each thread, however many connections it served.
 *
 * A relay also takes the place of a pollset for its streams:
 *
 *   zk_relay_watch        as apr_pollset_add, for input and room for output
 *   zk_relay_may_sleep    before the wait; the relay then ends the wait with WAKE
 *   zk_relay_next         as apr_pollset_poll: which streams can be read or written
 *   zk_relay_flush        hands over what was sent
 *
 * As with poll, what is wanted and possible is reported again in each pass. */
#ifndef ZK_TRANSPORT_RELAY_H
#define ZK_TRANSPORT_RELAY_H

#include "base/bytes.h"
#include "base/status.h"
#include "transport/stream.h"

enum { ZK_RELAY_THREADS_MAX = 64 };

typedef struct zk_relay zk_relay_t;

/* How far a stream was followed; all zeros at its beginning. */
typedef struct zk_relay_place {
    uint32_t missing; /* bytes until the message ends */
    uint32_t prefix;  /* the part of its length that has come */
    int prefix_bytes;
    uint64_t head; /* the first bytes of the stream */
    int head_bytes;
    bool is_lost; /* no message begins here */
} zk_relay_place_t;

/* Tells whether SIZE more bytes complete a message, so that the user is not woken for a part of one.
 * Called on the relay's threads. */
typedef bool zk_relay_completes_t(const void *baton, zk_relay_place_t *place, const uint8_t *bytes,
                                  size_t size);

/* Start THREADS threads.  They call WAKE(BATON) when something has come while the user sleeps. */
apr_status_t zk_relay_create(zk_relay_t **relay, int threads, void (*wake)(void *baton),
                             void *baton);

/* Carry out what was sent as far as that is possible at once, stop the threads, and close what is still
 * open.  The user closes its streams before that. */
void zk_relay_destroy(zk_relay_t *relay);

/* A layer for streams of this relay, whose threads carry out INNER (NULL: plain sockets).  COMPLETES
 * may be NULL: all bytes are reported at once.  INNER and BATON must live as long as the relay. */
const zk_layer_t *zk_relay_layer(zk_relay_t *relay, const zk_layer_t *inner,
                                 zk_relay_completes_t *completes, const void *baton);

/* The relay that serves STREAM.  NULL: none, or not yet, because its socket is still connecting and has
 * to be polled for. */
zk_relay_t *zk_relay_of(const zk_stream_t *stream);

/* Report when WANTED (APR_POLLIN, APR_POLLOUT) can be done with STREAM, together with DATA, and if its
 * connection breaks.  DATA NULL: report nothing. */
void zk_relay_watch(const zk_stream_t *stream, void *data, apr_int16_t wanted);

/* Hand over what was sent, and other changes. */
void zk_relay_flush(zk_relay_t *relay);

/* To be called before the user sleeps; false: there is something to do, so it must not sleep. */
bool zk_relay_may_sleep(zk_relay_t *relay);

/* The next stream of this pass that can do what it is watched for, by its DATA; false: no more.  To be
 * called until then.  Bytes that were received and not read are kept. */
bool zk_relay_next(zk_relay_t *relay, void **data, apr_int16_t *events);

/* May be called before each zk_relay_next, so that the user can fetch memory ahead: from time to time it returns the
 * DATA and INPUTS of up to COUNT_MAX streams that come next.  Returns their number. */
size_t zk_relay_ahead(zk_relay_t *relay, void **data, zk_str_t *inputs, size_t count_max);

/* Allow the relay to add sockets to the user's POLLSET while there is little traffic, which saves wake-ups. */
void zk_relay_share_pollset(zk_relay_t *relay, apr_pollset_t *pollset);
/* To be called for each result of that pollset, before the pass of zk_relay_next.  False: it is the user's own. */
bool zk_relay_take_polled(zk_relay_t *relay, const apr_pollfd_t *polled);

/* Have the threads so much left to write that the user should serve nobody for a millisecond? */
bool zk_relay_is_behind(const zk_relay_t *relay);

/* ---- memory ---- */

/* Bytes sent on all streams, and not yet accepted by their sockets. */
size_t zk_relay_unsent(const zk_relay_t *relay);
/* These plus the memory of received bytes that were not read, of all streams or of STREAM. */
size_t zk_relay_held(const zk_relay_t *relay);
size_t zk_relay_held_of(const zk_stream_t *stream);
/* The memory that these bytes occupy.  A blob counts once for each thread, however many streams send it, and only when
 * the thread has taken it from its queue; zk_relay_is_behind limits that queue. */
size_t zk_relay_memory(const zk_relay_t *relay);
/* The bytes that the thread has received on STREAM and that were not read yet. */
size_t zk_relay_unread_of(const zk_stream_t *stream);
/* Forget what was sent on STREAM and not yet accepted by its socket. */
void zk_relay_discard(const zk_stream_t *stream);
/* Has the socket of STREAM accepted anything since the last call? */
bool zk_relay_has_moved(const zk_stream_t *stream);

#endif
