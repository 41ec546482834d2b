/* relay_internal.h -- types shared by the two sides of a relay.
 *
 *   relay.c         the user's side: creation, and which streams can be used
 *   relay_stream.c  the same: a stream made of memory
 *   relay_loan.c    the same: reads without the thread while there is little traffic
 *   relay_thread.c  a thread: waits for sockets and orders
 *   relay_socket.c  the same: a real socket and its layer
 *   relay_batch.c   what one side tells the other, many items at a time
 *
 *   user    -- orders of one thread ----------> thread
 *   user    <- reports of all threads, bounded - thread
 *
 * Invariants
 *   1. Each side touches only its own part of a connection, and `written`.  As the one exception, the user may use
 *      the thread's stream while it holds that thread's lock.
 *   2. The descriptor is closed by the thread, after the user has closed the stream.
 *   3. The report CLOSED is the last one about a connection; only then is its memory used again.
 *   4. The user never waits for a thread, and a thread waits at most for one such call.  While the queue of reports
 *      is full, a thread reads no sockets; while a thread has much left to write, the user makes no more answers
 *      (zk_relay_is_behind). */
#ifndef ZK_TRANSPORT_RELAY_INTERNAL_H
#define ZK_TRANSPORT_RELAY_INTERNAL_H

#include "transport/relay.h"

#include <stdatomic.h>
#include <apr_portable.h>
#include <apr_thread_mutex.h>

#include "base/buffer.h"
#include "base/compiler.h"
#include "base/plat.h"
#include "base/queue.h"
#include "transport/outbox.h"

/* Most bytes of one read. */
#define ZK_RELAY_READ_BYTES ((size_t)64 * 1024)
/* A batch with more is handed over, and the next one begun. */
#define ZK_RELAY_BATCH_BYTES ((size_t)128 * 1024)
/* Reports that the user has not taken; above it threads keep theirs, and read nothing more. */
#define ZK_RELAY_REPORTED_MAX ((size_t)1024 * 1024)
/* The same in batches, for each thread. */
#define ZK_RELAY_BATCHES_MAX 256
/* Output of one stream that its socket has not accepted. */
#define ZK_RELAY_UNSENT_MAX ((size_t)1024 * 1024)
/* Output that the threads have not looked at yet; above it they are behind. */
#define ZK_RELAY_QUEUED_MAX ((size_t)4 * 1024 * 1024)
/* Input of one stream that the user has not read; above it the thread reads no more. */
#define ZK_RELAY_UNREAD_MAX ((size_t)64 * 1024)
/* Steps of handshakes in one pass of a thread, so that a storm of new connections does not hold up the
 * others. */
#define ZK_RELAY_HANDSHAKES_PER_PASS 4

typedef enum zk_relay_what {
    /* orders */
    ZK_ORDER_OPEN,
    ZK_ORDER_SEND,
    ZK_ORDER_SEND_BLOB, /* its bytes are a zk_relay_slice_t */
    ZK_ORDER_TELL_ROOM, /* report ROOM when all is written */
    ZK_ORDER_READ,
    ZK_ORDER_PAUSE,
    ZK_ORDER_LEND, /* pause if the user can read instead, and report LENT */
    ZK_ORDER_DISCARD,
    ZK_ORDER_END, /* shut down sending, after what was sent */
    ZK_ORDER_CLOSE,
    ZK_ORDER_STOP, /* the thread ends; of no connection */
    /* reports */
    ZK_REPORT_SECURED,     /* the handshake is over, without any input so far */
    ZK_REPORT_INPUT,       /* bytes */
    ZK_REPORT_INPUT_ENDED, /* with a status */
    ZK_REPORT_ROOM,
    ZK_REPORT_LENT,    /* with APR_EAGAIN if the thread continues to read */
    ZK_REPORT_ENDED,   /* sending is shut down */
    ZK_REPORT_BROKEN,  /* writing failed, with a status */
    ZK_REPORT_HUNG_UP, /* the connection broke while nothing was read from it */
    ZK_REPORT_CLOSED
} zk_relay_what_t;

typedef enum zk_relay_loan { ZK_LOAN_NONE, ZK_LOAN_ASKED, ZK_LOAN_CANCELLED, ZK_LOAN_HELD } zk_relay_loan_t;

typedef struct zk_relayed zk_relayed_t;

/* An item of a batch; SIZE bytes follow, and then the next item, aligned. */
typedef struct zk_relay_item {
    zk_relayed_t *conn;
    uint32_t size;
    zk_relay_what_t what;
    apr_status_t status;
} zk_relay_item_t;

typedef struct zk_relay_slice {
    zk_blob_t *blob; /* one reference */
    uint32_t from, size;
} zk_relay_slice_t;

typedef struct zk_relay_batch {
    zk_buffer_t items;
    struct zk_relay_batch *next; /* of the spare ones */
} zk_relay_batch_t;

/* Batches that were read, to be filled again. */
typedef struct zk_relay_spares {
    zk_relay_batch_t *first;
    int count;
} zk_relay_spares_t;

typedef struct zk_relay_layer {
    zk_layer_t layer;
    zk_relay_t *relay;
    const zk_layer_t *inner;
    zk_relay_completes_t *completes;
    const void *baton;
} zk_relay_layer_t;

typedef struct zk_relay_thread {
    zk_relay_t *relay;
    plat_thread_t thread;
    apr_pool_t *pool; /* used by this thread only, once it runs */
    apr_pollset_t *pollset;
    zk_queue_t *orders;
    apr_thread_mutex_t *lock;        /* of its streams and spare batches */
    zk_relay_batch_t *unsent_orders; /* the user's; NULL: none */
    zk_relayed_t *free;              /* the user's: connections to use again */
    char gap[ZK_CACHE_LINE_BYTES];   /* the rest is the thread's own, but for the last */
    zk_relay_batch_t *reports; /* not handed over yet; NULL: none */
    zk_relay_spares_t spares;
    zk_relayed_t *pending; /* their layers hold input that poll does not report */
    size_t written;        /* to be taken off relay->unsent */
    size_t taken;          /* to be taken off relay->queued */
    bool is_due;           /* `reports` are worth a wake-up */
    bool is_stopping;
    zk_outbox_account_t account;
    size_t blob_total;    /* blob bytes taken from orders so far; wraps around */
    size_t written_total; /* bytes written or discarded so far; wraps around */
    /* The memory of its blobs minus the copied bytes that it has written so far.  It is a single value, so that the
     * user never sees half of an update. */
    _Atomic(size_t) memory_offset;
    char end_gap[ZK_CACHE_LINE_BYTES];
} zk_relay_thread_t;

/* What each side writes is in cache lines of its own: to take one from another processor costs as much as a small
 * request. */
struct zk_relayed {
    struct {
        zk_relay_thread_t *thread;
        apr_socket_t *socket; /* for its options; the thread has an object of its own */
        void *data;           /* NULL: not watched */
        apr_int16_t wanted;
        zk_buffer_t unread;
        size_t counted;       /* memory of `unread`, as in relay->unread */
        const uint8_t *fresh; /* received after `unread`, in the batch that is being read */
        size_t fresh_size;
        uint64_t sent, moved; /* so far; `written` at the last call of zk_relay_has_moved */
        uint64_t seen;        /* `written`, when it was last read */
        apr_status_t input_status, output_status; /* APR_SUCCESS: open */
        bool is_handed_over, is_secured,
            is_proved; /* the thread has it; it can be used; see `proof` */
        bool is_read;  /* the thread reads it, or has lent it */
        bool is_news;  /* the handshake is over: reported as input, so that the user looks at it */
        bool is_full, is_ending, is_ended, is_hung_up, is_discarded, is_closed;
        bool is_listed; /* to be looked at in the next pass */
        uint8_t quiet_inputs; /* since its last loan */
        zk_relay_loan_t loan;
        zk_relayed_t *next;
    } user;
    apr_pollfd_t loan_poll; /* the user's too, but seldom used */
    char user_gap[ZK_CACHE_LINE_BYTES];

    zk_relay_thread_t *thread;
    zk_relayed_t *next_of_all;
    const zk_relay_layer_t *layer;
    char *name; /* that we connect to; NULL: the other side does */
    apr_os_sock_t descriptor;
    _Atomic(uint64_t) written; /* bytes that the socket accepted, or that were given up */

    struct {
        apr_socket_t *socket; /* its memory is used again */
        zk_stream_t stream;
        apr_pollfd_t poll;
        zk_outbox_t out;
        uint32_t sends_left; /* in the batch that is being carried out */
        zk_relay_place_t place;
        bool is_registered;
        bool has_begun;  /* the handshake has had a step */
        bool is_secured; /* the handshake is over */
        bool is_read, is_ended, is_broken, is_hung_up;
        bool is_blocked; /* the socket has not accepted all of `out` */
        bool is_asked_for_room, is_ending;
        bool is_pending;
        zk_relayed_t *next_pending;
    } own; /* of the thread */

    /* Set by the thread before the first report INPUT or SECURED, or that of a failure, and not changed
     * afterwards. */
    zk_proof_t *proof;
    char *failure;
    char end_gap[ZK_CACHE_LINE_BYTES];
};

struct zk_relay {
    apr_pool_t *pool;
    int threads_count;
    zk_relay_thread_t threads[ZK_RELAY_THREADS_MAX];
    zk_queue_t *reports;
    _Atomic(size_t) unsent; /* bytes that no socket has accepted */
    _Atomic(size_t) reported;
    _Atomic(size_t) queued; /* those in orders that were not carried out */
    char gap[ZK_CACHE_LINE_BYTES]; /* the rest is the user's */
    size_t ordered; /* bytes that were sent since the last flush, and are not yet in the sums above */
    size_t copied_total; /* bytes copied for the threads so far; wraps around */
    size_t unread; /* memory of what was received and not read */
    int next_thread;
    apr_pollset_t *pollset; /* the user's; NULL: there are no loans */
    size_t load;            /* the cost of recent input: see relay_loan.c */
    bool has_input;         /* in this pass */
    zk_relayed_t *all;
    zk_relayed_t *listed, **listed_end; /* for the next pass */
    zk_relayed_t *due;                  /* those of this pass */
    zk_relayed_t *current;              /* reported last */
    bool is_in_pass;
    zk_relay_batch_t *batches[ZK_RELAY_THREADS_MAX];
    size_t batches_count, batch;
    size_t foreseen; /* up to here in that batch zk_relay_ahead has looked */
    zk_relay_spares_t spares;
};

/* ---- relay_batch.c ---- */

/* An empty batch, one of SPARES if there is any; give a batch (NULL is allowed) back to them. */
zk_relay_batch_t *zk_relay_batch_get(zk_relay_spares_t *spares);
void zk_relay_batch_give(zk_relay_spares_t *spares, zk_relay_batch_t *batch);
void zk_relay_batch_free(zk_relay_batch_t *batch); /* NULL is allowed */
void zk_relay_spares_free(zk_relay_spares_t *spares);
/* Append an item with room for SIZE bytes, and return it. */
zk_relay_item_t *zk_relay_batch_add(zk_relay_batch_t *batch, zk_relayed_t *conn,
                                    zk_relay_what_t what, size_t size);
/* Shorten ITEM, the last of BATCH, to SIZE bytes; remove it if that is 0. */
void zk_relay_batch_cut(zk_relay_batch_t *batch, zk_relay_item_t *item, size_t size);
/* Take the first item out of BATCH; valid until BATCH is changed.  NULL: there is none. */
zk_relay_item_t *zk_relay_batch_take(zk_relay_batch_t *batch);

/* The item at the offset *AT of BATCH's memory, which moves on to the next.  NULL: there is none. */
zk_relay_item_t *zk_relay_batch_next(const zk_relay_batch_t *batch, size_t *at);

/* Remove the first SIZE bytes of the first item of BATCH, which has more. */
void zk_relay_batch_skip(zk_relay_batch_t *batch, size_t size);

static inline uint8_t *zk_relay_item_bytes(zk_relay_item_t *item)
{
    return (uint8_t *)(item + 1);
}

/* ---- relay.c ---- */

/* Add an order for the thread of CONN with room for SIZE bytes. */
zk_relay_item_t *zk_relay_order(zk_relayed_t *conn, zk_relay_what_t what, size_t size);
/* Look at CONN again in the next pass. */
void zk_relay_list(zk_relayed_t *conn);

/* ---- relay_stream.c ---- */

/* Apply the report ITEM; returns its connection, NULL if that is closed. */
zk_relayed_t *zk_relay_apply(zk_relay_item_t *item);
/* What CONN is watched for and can do. */
apr_int16_t zk_relay_possible(const zk_relayed_t *conn);
/* Keep SIZE BYTES that the user has not read, in place of the fresh ones. */
void zk_relay_keep(zk_relayed_t *conn, const uint8_t *bytes, size_t size);

/* ---- relay_loan.c ---- */

/* SIZE bytes have come on CONN.  Asks for a loan if that pays. */
void zk_relay_count_input(zk_relayed_t *conn, size_t size);
/* Is there so much input that the threads should do all that they can? */
bool zk_relay_is_busy(const zk_relay_t *relay);
/* Apply the report LENT. */
void zk_relay_begin_loan(zk_relayed_t *conn, bool is_granted);
/* The user no longer reads the socket.  The caller then orders READ, PAUSE or CLOSE. */
void zk_relay_end_loan(zk_relayed_t *conn);

/* ---- relay_thread.c ---- */

/* Start a thread, whose `relay` is set. */
apr_status_t zk_relay_thread_start(zk_relay_thread_t *thread);
/* Add a report with room for SIZE bytes. */
zk_relay_item_t *zk_relay_report(zk_relayed_t *conn, zk_relay_what_t what, size_t size);
/* Do the reports of THREAD fill a batch? */
bool zk_relay_has_much(const zk_relay_thread_t *thread);
/* Hand over the reports if they are worth a wake-up, or many.  If the user has not taken the earlier ones,
 * they are kept. */
void zk_relay_hand_over(zk_relay_thread_t *thread);

/* ---- relay_socket.c ---- */

/* Note the orders of BATCH, before they are carried out: those that send to one connection become one write. */
void zk_relay_expect(const zk_relay_batch_t *batch);
/* Carry out the order ITEM for its connection. */
void zk_relay_carry_out(zk_relay_item_t *item);
/* The socket of CONN can do EVENTS. */
void zk_relay_serve(zk_relayed_t *conn, apr_int16_t events);
/* For the user, with the thread's lock: read up to *SIZE BYTES of a lent connection, and set *STATUS if its input has
 * ended.  False: the thread has to continue. */
bool zk_relay_read_lent(zk_relayed_t *conn, uint8_t *bytes, size_t *size, apr_status_t *status);
/* Free the thread's part of CONN, after the thread has ended. */
void zk_relay_forget(zk_relayed_t *conn);

#endif
