/* relief.c -- closes connections while the buffers of all hold more memory than allowed.
 *
 * Those are closed first that hold the most for the longest without reading, or without finishing
 * their frame, until a quarter of the limit is free.  A client that is closed this way keeps its
 * session, connects again and sets its watches again. */
#include "net/net_internal.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/log.h"

typedef struct debtor {
    uint64_t client;
    size_t bytes;
    double weight; /* bytes times milliseconds */
} debtor_t;

static int by_weight(const void *a, const void *b)
{
    double first = ((const debtor_t *)a)->weight;
    double second = ((const debtor_t *)b)->weight;

    return first > second ? -1 : first < second ? 1 : 0;
}

/* The memory for each byte that waits in the threads; they tell only in sum how much of it is shared. */
static double relayed_share(const zk_net_t *net)
{
    double held = net->relay != NULL ? (double)zk_relay_held(net->relay) : 0;

    return held > 0 ? (double)zk_relay_memory(net->relay) / held : 0;
}

static size_t held_by(const zk_net_t *net, const zk_conn_t *conn, double share)
{
    return conn->held_bytes + zk_outbox_share(&conn->out, &net->account) +
           (zk_conn_is_relayed(conn) ? (size_t)((double)zk_relay_held_of(&conn->stream) * share) : 0);
}

/* List the connections that hold memory, the highest weight first; *COUNT receives their number, *HELD
 * their memory.  What threads still hold of connections that were given up is not counted. */
static debtor_t *find_debtors(const zk_net_t *net, size_t *count, size_t *held)
{
    debtor_t *debtors = zk_malloc(((size_t)net->slots_used + 1) * sizeof(*debtors));
    double share = relayed_share(net);

    *count = 0;
    *held = 0;
    for (uint32_t i = 0; i < net->slots_used; i++) {
        const zk_conn_t *conn = net->slots[i];
        size_t bytes = held_by(net, conn, share);

        if (bytes == 0)
            continue;
        debtors[*count] =
            (debtor_t){.client = zk_conn_number(conn),
                       .bytes = bytes,
                       .weight = (double)bytes * (double)(net->now_ms - conn->moved_ms + 1)};
        *held += bytes;
        (*count)++;
    }
    qsort(debtors, *count, sizeof(*debtors), by_weight);
    return debtors;
}

void zk_net_relieve(zk_net_t *net)
{
    size_t limit = net->options.buffers_bytes_max;
    size_t held;
    size_t left;
    char worst[ZK_NET_ADDRESS_BYTES];
    size_t closed = 0;
    size_t count;
    debtor_t *debtors;

    if (limit == 0 || zk_net_buffers_bytes(net) <= limit)
        return;
    debtors = find_debtors(net, &count, &held);
    if (held <= limit) {
        zk_free(debtors);
        return;
    }
    zk_net_address_print(&zk_conn_find(net, debtors[0].client)->address, worst);
    left = held;
    for (size_t i = 0; i < count && left > limit / 4 * 3; i++) {
        zk_conn_abandon(net, zk_conn_find(net, debtors[i].client));
        left -= debtors[i].bytes;
        closed++;
    }
    zk_free(debtors);
    net->dropped += (int64_t)closed;
    zk_warn(
        "Closed %zu connections, the first from /%s, that did not read their answers or did not "
        "finish their requests: the buffers of all connections held %zu MB, the limit is %zu MB",
        closed, worst, held >> 20, limit >> 20);
}
