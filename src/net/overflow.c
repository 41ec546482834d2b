/* overflow.c -- lets an administrator of this machine connect when a connection limit is reached.
 *
 * A socket does not identify its user, and all local accounts share one address.  A rejected local socket therefore
 * stays open until its first bytes arrive, and becomes a connection only if they are a permit (transport/permit.h).
 * Until then it has no slot and no layer, and counts toward no limit.  The oldest socket makes room for a new one, so
 * idle sockets cannot block the queue. */
#include "net/net_internal.h"

#include "transport/permit.h"
#include "transport/socket.h"

enum {
    TIMEOUT_MS = 2000,
    /* The length of the queue when clients have used up their descriptors, and it borrows from the reserve. */
    BORROWED_MAX = 2
};

/* Read from the socket of ENTRY, and pass it on or close it.  If MAY_WAIT, a socket without input stays. */
static void settle(zk_overflow_entry_t *entry, bool may_wait)
{
    zk_net_t *net = entry->guest->net;
    apr_size_t size = ZK_NET_READ_BYTES;
    apr_status_t rv = apr_socket_recv(entry->socket, (char *)net->input, &size);

    if (may_wait && APR_STATUS_IS_EAGAIN(rv))
        return;
    zk_net_guest_remove(entry->guest);
    entry->guest = NULL;
    net->overflow_count--;
    if (rv == APR_SUCCESS && size == ZK_PERMIT_BYTES && zk_get_u32(net->input) == ZK_PERMIT_MAGIC)
        zk_conn_open_with_permit(net, entry->socket, &entry->address, entry->port, net->input);
    else
        (void)apr_socket_close(entry->socket);
}

static void on_readable(void *baton, unsigned what)
{
    (void)what;
    settle(baton, true);
}

/* The queue must not be empty. */
static zk_overflow_entry_t *find_oldest(zk_net_t *net)
{
    zk_overflow_entry_t *oldest = net->overflow;

    for (zk_overflow_entry_t *entry = oldest + 1; entry < net->overflow + ZK_NET_OVERFLOW_MAX; entry++)
        if (entry->guest != NULL && (oldest->guest == NULL || entry->sequence < oldest->sequence))
            oldest = entry;
    return oldest;
}

/* Linux connects to a secondary address from the primary one, which only the second check recognizes. */
static bool is_from_this_machine(zk_net_t *net, apr_socket_t *accepted, const zk_net_address_t *address)
{
    return zk_conn_comes_from_here(accepted, address) || zk_socket_remote_is_own(accepted, net->pool);
}

void zk_overflow_add(zk_net_t *net, apr_socket_t *accepted, const zk_net_address_t *address, uint16_t port)
{
    int count_max = zk_socket_is_affordable(accepted, ZK_BUDGET_RANK_CLIENT) ? ZK_NET_OVERFLOW_MAX : BORROWED_MAX;
    zk_overflow_entry_t *entry = net->overflow;
    zk_note_t ignored;

    if (net->verify_permit == NULL || !zk_socket_is_affordable(accepted, ZK_BUDGET_RANK_HTTP) ||
        !is_from_this_machine(net, accepted, address)) {
        (void)apr_socket_close(accepted);
        return;
    }
    while (net->overflow_count >= count_max)
        settle(find_oldest(net), false);
    while (entry->guest != NULL)
        entry++;
    *entry = (zk_overflow_entry_t){.socket = entry->socket,
                                   .sequence = net->overflow_sequence++,
                                   .deadline_ms = net->now_ms + TIMEOUT_MS,
                                   .address = *address,
                                   .port = port};
    if (zk_socket_tune(accepted, net->options.tcp_keepalive) != APR_SUCCESS ||
        zk_socket_move(&entry->socket, accepted, net->pool) != APR_SUCCESS)
        (void)apr_socket_close(accepted);
    else if (zk_net_guest_listen(&entry->guest, net, entry->socket, on_readable, entry, &ignored) != APR_SUCCESS)
        (void)apr_socket_close(entry->socket);
    else
        net->overflow_count++;
}

int64_t zk_overflow_expire(zk_net_t *net)
{
    while (net->overflow_count > 0) {
        zk_overflow_entry_t *oldest = find_oldest(net);

        if (oldest->deadline_ms > net->now_ms)
            return oldest->deadline_ms - net->now_ms;
        settle(oldest, false);
    }
    return -1;
}

void zk_overflow_close_all(zk_net_t *net)
{
    for (int i = 0; i < ZK_NET_OVERFLOW_MAX; i++)
        if (net->overflow[i].guest != NULL)
            (void)apr_socket_close(net->overflow[i].socket);
}
