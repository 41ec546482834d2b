/* relay_loan.c -- lets the user read sockets itself while there is little traffic.
 *
 * A thread pays only if it delivers many messages for one wake-up.  Otherwise it lends its connections to the user:
 *
 *   none -> asked        input has come, and the recent passes were quiet                [zk_relay_count_input]
 *   asked -> held        the thread has reported all earlier input, and reads no more    [zk_relay_begin_loan]
 *   asked -> cancelled   the user has paused or closed the stream; the report ends that  [zk_relay_end_loan]
 *   held -> none         the same, or traffic has grown, or a read needs the thread      [zk_relay_end_loan]
 *
 * Handshakes, and output that a socket does not accept at once, always stay with the thread. */
#include "transport/relay_internal.h"

enum {
    PASSES = 16,             /* `load` is about the cost of so many passes with input */
    BYTES_PER_COST = 512,    /* in addition to 1 for each read */
    QUIET_LOAD = 3 * PASSES, /* below it, loans begin */
    BUSY_LOAD = 6 * PASSES,  /* above it, they end */
    LOAD_MAX = 16 * PASSES,  /* so that a burst is soon forgotten */
    INPUTS_MIN = 4,          /* before each loan, which costs about as much as that many reads */
    READ_BYTES = 16 * 1024   /* a whole TLS record */
};

void zk_relay_share_pollset(zk_relay_t *relay, apr_pollset_t *pollset)
{
    relay->pollset = pollset;
}

bool zk_relay_is_busy(const zk_relay_t *relay)
{
    return relay->load > BUSY_LOAD;
}

void zk_relay_count_input(zk_relayed_t *conn, size_t size)
{
    zk_relay_t *relay = conn->user.thread->relay;

    if (!relay->has_input)
        relay->load -= relay->load / PASSES;
    relay->has_input = true;
    relay->load += 1 + size / BYTES_PER_COST;
    if (relay->load > LOAD_MAX)
        relay->load = LOAD_MAX;
    if (relay->load >= QUIET_LOAD || relay->pollset == NULL || conn->user.loan != ZK_LOAN_NONE || !conn->user.is_read ||
        ++conn->user.quiet_inputs < INPUTS_MIN)
        return;
    conn->user.quiet_inputs = 0;
    conn->user.loan = ZK_LOAN_ASKED;
    zk_relay_order(conn, ZK_ORDER_LEND, 0);
}

void zk_relay_begin_loan(zk_relayed_t *conn, bool is_granted)
{
    const zk_relay_t *relay = conn->user.thread->relay;
    bool is_wanted = conn->user.loan == ZK_LOAN_ASKED;

    conn->user.loan = ZK_LOAN_NONE;
    if (!is_wanted || !is_granted)
        return;
    conn->loan_poll = (apr_pollfd_t){.p = relay->pool, /* by which zk_relay_take_polled knows it */
                                     .desc_type = APR_POLL_SOCKET,
                                     .reqevents = APR_POLLIN,
                                     .desc.s = conn->user.socket,
                                     .client_data = conn};
    if (apr_pollset_add(relay->pollset, &conn->loan_poll) == APR_SUCCESS)
        conn->user.loan = ZK_LOAN_HELD;
    else
        zk_relay_order(conn, ZK_ORDER_READ, 0);
}

void zk_relay_end_loan(zk_relayed_t *conn)
{
    if (conn->user.loan == ZK_LOAN_ASKED) {
        conn->user.loan = ZK_LOAN_CANCELLED;
    } else if (conn->user.loan == ZK_LOAN_HELD) {
        (void)apr_pollset_remove(conn->user.thread->relay->pollset, &conn->loan_poll);
        conn->user.loan = ZK_LOAN_NONE;
    }
}

bool zk_relay_take_polled(zk_relay_t *relay, const apr_pollfd_t *polled)
{
    zk_relayed_t *conn = polled->client_data;
    uint8_t bytes[READ_BYTES];
    bool continues = false;
    size_t size = 0;

    if (polled->p != relay->pool)
        return false;
    if (conn->user.loan != ZK_LOAN_HELD) /* it has ended since the poll */
        return true;
    if (!zk_relay_is_busy(relay) && apr_thread_mutex_trylock(conn->thread->lock) == APR_SUCCESS) {
        size = sizeof(bytes);
        continues = zk_relay_read_lent(conn, bytes, &size, &conn->user.input_status);
        apr_thread_mutex_unlock(conn->thread->lock);
        zk_relay_count_input(conn, size);
    }
    if (!continues) {
        zk_relay_end_loan(conn);
        zk_relay_order(conn, ZK_ORDER_READ, 0);
    }
    if (size > 0)
        zk_relay_keep(conn, bytes, size);
    zk_relay_list(conn);
    return true;
}
