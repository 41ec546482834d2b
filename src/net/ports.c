/* ports.c -- opens the ports for clients, accepts connections, and refuses those above a limit.
 *
 * Limits are checked before a connection gets a slot; one that is refused is closed without a byte,
 * four-letter words included; overflow.c makes an exception for administrators.  Some descriptors are
 * reserved: without one the next log file could not be opened, which ends the server.
 *
 * An accepted socket is made in scratch memory and its descriptor then moves into the slot's own
 * apr_socket_t, which is reused for later connections: a connection needs no pool of its own.
 *
 * Facts: upstream NIOServerCnxnFactory.java (doAccept, pauseAccept, limitTotalNumberOfCnxns). */
#include "net/net_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/host.h"
#include "base/log.h"
#include "base/plat.h"
#include "transport/socket.h"

static apr_status_t watch_port(zk_net_t *net, zk_net_port_t *port, bool on)
{
    apr_status_t rv = APR_SUCCESS;

    if (port->registered == on)
        return rv;
    rv = on ? apr_pollset_add(net->pollset, &port->poll)
            : apr_pollset_remove(net->pollset, &port->poll);
    port->registered = on && rv == APR_SUCCESS;
    return rv;
}

static apr_status_t open_port(zk_net_t *net, zk_net_port_t *port, const char *host, uint16_t number, int backlog,
                              zk_note_t *note)
{
    apr_status_t rv =
        zk_listener_open(&port->listener, host, number, backlog > 0 ? backlog : ZK_NET_BACKLOG_DEFAULT, net->pool);

    if (rv != APR_SUCCESS)
        return zk_listener_explain(rv, host, number, net->pool, note);
    port->kind = ZK_NET_KIND_PORT;
    port->poll.p = net->pool;
    port->poll.desc_type = APR_POLL_SOCKET;
    port->poll.desc.s = port->listener.socket;
    port->poll.reqevents = APR_POLLIN;
    port->poll.client_data = port;
    rv = watch_port(net, port, true);
    if (rv != APR_SUCCESS) {
        zk_listener_close(&port->listener);
        return zk_note(note, rv, "cannot wait for connections on port %u", number);
    }
    port->number = number != 0 ? number : zk_listener_port(&port->listener);
    port->next = net->ports;
    net->ports = port;
    return APR_SUCCESS;
}

apr_status_t zk_net_listen(zk_net_t *net, const char *host, uint16_t number, int backlog,
                           const zk_layer_t *layer, uint16_t *bound_port, zk_note_t *note)
{
    zk_net_port_t *port = apr_pcalloc(net->pool, sizeof(*port));
    apr_status_t rv = zk_net_thread_layer(&port->layer, net, layer, zk_net_completes_frame, note);

    port->has_handshake = layer != NULL;
    if (rv == APR_SUCCESS)
        rv = open_port(net, port, host, number, backlog, note);
    if (rv == APR_SUCCESS && bound_port != NULL)
        *bound_port = port->number;
    return rv;
}

apr_status_t zk_net_add_ipv6_loopback(zk_net_t *net, int backlog, zk_note_t *note)
{
    const zk_net_port_t *first = net->ports;
    zk_net_port_t *port = apr_pcalloc(net->pool, sizeof(*port));
    zk_note_t reason = {""};
    apr_status_t rv;

    *port = (zk_net_port_t){.layer = first->layer, .has_handshake = first->has_handshake, .is_additional = true};
    rv = open_port(net, port, "::1", first->number, backlog, &reason);
    if (plat_status_is_port_taken(rv)) {
        zk_net_close_port(net, first->number);
        zk_note(note, APR_SUCCESS, "%s", reason.text);
        return rv;
    }
    if (rv != APR_SUCCESS)
        zk_info("Continuing without the IPv6 loopback address: %s", reason.text);
    return APR_SUCCESS;
}

void zk_net_close_port(zk_net_t *net, uint16_t number)
{
    zk_net_port_t **at = &net->ports;

    while (*at != NULL && (*at)->number != number)
        at = &(*at)->next;
    while (*at != NULL) {
        zk_net_port_t *port = *at;

        (void)watch_port(net, port, false);
        zk_listener_close(&port->listener);
        *at = port->next;
        if (!port->is_additional)
            return;
    }
}

void zk_net_stop_listening(zk_net_t *net)
{
    for (zk_net_port_t *port = net->ports; port != NULL; port = port->next) {
        (void)watch_port(net, port, false);
        zk_listener_close(&port->listener);
    }
    net->ports = NULL;
    zk_rate_log_flush(&net->accept_log);
}

static void reject(zk_net_t *net, const char *text)
{
    net->rejected++;
    zk_rate_log_warn(&net->accept_log, net->now_ms, text);
}

bool zk_net_admits(zk_net_t *net, const zk_net_address_t *address)
{
    char text[200];
    char ip[ZK_NET_ADDRESS_BYTES];

    if (net->options.connections_max > 0 && net->count >= net->options.connections_max) {
        snprintf(text, sizeof(text),
                 "Error accepting new connection: Too many connections max allowed is %" PRId32,
                 net->options.connections_max);
        if (strcmp(net->accept_log.text, text) != 0)
            zk_error("Too many connections %" PRId32 " - max is %" PRId32, net->count,
                     net->options.connections_max);
        reject(net, text);
        return false;
    }
    if (net->options.per_address_max > 0 &&
        zk_conn_count_from(net, address) >= net->options.per_address_max) {
        zk_net_address_print(address, ip);
        snprintf(text, sizeof(text),
                 "Error accepting new connection: Too many connections from /%s - max is %" PRId32,
                 ip, net->options.per_address_max);
        reject(net, text);
        return false;
    }
    return true;
}

static bool has_descriptor(zk_net_t *net, apr_socket_t *accepted)
{
    if (zk_socket_is_affordable(accepted, ZK_BUDGET_RANK_CLIENT))
        return true;
    (void)zk_handshakes_end_slowest(net); /* its descriptor is for the next one */
    reject(net, "Error accepting new connection: the rest of the limit of open files is for the server's own; "
                "raise it (ulimit -n, LimitNOFILE)");
    return false;
}

/* Admit ACCEPTED, which came to PORT, or close it.  Either way its descriptor is no longer
 * ACCEPTED's. */
static void admit(zk_net_t *net, const zk_net_port_t *port, apr_socket_t *accepted)
{
    zk_net_address_t address;
    apr_sockaddr_t *remote = NULL;
    char text[200];
    char reason[120];
    apr_status_t rv = apr_socket_addr_get(&remote, APR_REMOTE, accepted);

    if (rv == APR_SUCCESS) {
        zk_net_address_from(&address, remote);
        if (!has_descriptor(net, accepted) || !zk_net_admits(net, &address) ||
            (port->has_handshake && !zk_handshakes_admit(net))) {
            zk_overflow_add(net, accepted, &address, remote->port);
            return;
        }
        rv = zk_socket_tune(accepted, net->options.tcp_keepalive);
    }
    if (rv == APR_SUCCESS)
        rv = zk_conn_open(net, accepted, port->layer, port->has_handshake, &address, remote->port);
    else
        (void)apr_socket_close(accepted);
    if (rv != APR_SUCCESS) {
        snprintf(text, sizeof(text), "Error accepting new connection: %s",
                 zk_status_text(rv, reason, sizeof(reason)));
        reject(net, text);
        return;
    }
    if (net->accept_log.text[0] != '\0')
        zk_rate_log_flush(&net->accept_log);
}

void zk_net_port_accept(zk_net_t *net, zk_net_port_t *port)
{
    char text[200];
    char reason[120];

    for (int i = 0; i < ZK_NET_ACCEPTS_PER_PASS; i++) {
        apr_socket_t *accepted;
        apr_status_t rv =
            zk_listener_accept(&port->listener, &accepted, net->now_ms, net->accept_scratch);

        if (rv == APR_SUCCESS) {
            admit(net, port, accepted);
            apr_pool_clear(net->accept_scratch);
            continue;
        }
        if (APR_STATUS_IS_EAGAIN(rv))
            return;
        snprintf(text, sizeof(text), "Error accepting new connection: %s",
                 zk_status_text(rv, reason, sizeof(reason)));
        zk_rate_log_warn(&net->accept_log, net->now_ms, text);
        (void)watch_port(net, port, false);
        return;
    }
}

int64_t zk_net_ports_resume(zk_net_t *net)
{
    int64_t wait_ms = -1;

    for (zk_net_port_t *port = net->ports; port != NULL; port = port->next) {
        int64_t left_ms = port->listener.paused_until_ms - net->now_ms;

        if (port->registered)
            continue;
        if (zk_listener_resume(&port->listener, net->now_ms))
            (void)watch_port(net, port, true);
        else if (wait_ms < 0 || left_ms < wait_ms)
            wait_ms = left_ms;
    }
    return wait_ms;
}

void zk_net_limit_connections(zk_net_t *net, int32_t per_address_max, int32_t connections_max)
{
    net->options.per_address_max = per_address_max;
    net->options.connections_max = connections_max;
}
