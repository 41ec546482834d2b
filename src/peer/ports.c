/* ports.c -- opens the ports for other servers, tries again if that fails, and accepts.
 *
 * Connections to these ports cannot use up the descriptors: the last ones are reserved for files,
 * because a server that cannot open its next log or snapshot ends. */
#include "peer/peer_internal.h"

#include <string.h>

#include "base/host.h"
#include "base/log.h"
#include "transport/socket.h"

enum { BACKLOG = 128 };

static void turn_away(zk_peer_port_t *port, apr_socket_t *socket, apr_pool_t *pool)
{
    if (!port->warned)
        zk_warn("Error accepting new connection (%s port): the last open files are kept for logs "
                "and snapshots",
                port->kind);
    port->warned = true;
    (void)apr_socket_close(socket);
    apr_pool_destroy(pool);
}

/* Accepting failed with RV, and the listener pauses. */
static void pause_accepting(zk_peer_port_t *port, apr_status_t rv)
{
    char reason[128];

    if (!port->warned)
        zk_warn("Error accepting new connection (%s port): %s", port->kind,
                zk_status_text(rv, reason, sizeof(reason)));
    port->warned = true;
    zk_net_guest_want(port->guest, 0);
}

/* Make a stream of the accepted SOCKET in POOL and hand both over. */
static void admit(zk_peer_port_t *port, apr_socket_t *socket, apr_pool_t *pool)
{
    zk_stream_t stream = {0};

    if (!port->is_tested && zk_socket_tune(socket, port->keepalive) == APR_SUCCESS &&
        zk_stream_open(&stream, socket, port->peers->options.accept_layer, NULL) == APR_SUCCESS)
        port->enter(port->peers, stream, pool);
    else
        apr_pool_destroy(pool); /* closes the socket */
}

static void ready(void *baton, unsigned what)
{
    zk_peer_port_t *port = baton;
    int i;

    (void)what;
    for (i = 0; i < ZK_PEER_ACCEPTS_PER_PASS && port->listener.socket != NULL; i++) {
        apr_pool_t *pool = zk_peers_subpool(port->peers);
        apr_socket_t *socket;
        apr_status_t rv = zk_listener_accept(&port->listener, &socket, port->peers->now_ms, pool);

        if (rv != APR_SUCCESS) {
            apr_pool_destroy(pool);
            if (!APR_STATUS_IS_EAGAIN(rv))
                pause_accepting(port, rv);
            return;
        }
        if (!zk_socket_is_affordable(socket, ZK_BUDGET_RANK_MEMBER)) {
            turn_away(port, socket, pool);
            continue;
        }
        port->warned = false;
        admit(port, socket, pool);
    }
}

static void log_failure(zk_peer_port_t *port, apr_status_t rv)
{
    char shown[ZK_PEER_SHOWN_BYTES];
    char reason[128];
    char ip[ZK_IP_BYTES];
    apr_sockaddr_t *address;

    if (port->lookup == NULL || zk_lookup_result(port->lookup, 0, &address) != APR_SUCCESS ||
        apr_sockaddr_ip_getbuf(ip, sizeof(ip), address) != APR_SUCCESS)
        ip[0] = '\0';
    zk_endpoint_show(shown, port->host != NULL ? port->host : "0.0.0.0", ip, port->number);
    if (!port->warned) {
        const char *rival = zk_listener_rival(rv, port->number, port->pool);

        zk_error("Exception while listening to address %s (%s port): %s%s; trying again every second. "
                 "This server uses the line server.%" PRId64 ", because that is the id in its myid file", shown,
                 port->kind, rival != NULL ? "Address already in use by " : "",
                 rival != NULL ? rival : zk_status_text(rv, reason, sizeof(reason)), port->peers->options.self);
    }
    port->warned = true;
}

/* A member whose line names another machine than HOST, as far as its text tells; NULL: none. */
static const zk_member_t *find_elsewhere(const zk_peers_t *peers, const char *host)
{
    const zk_server_list_t *servers = peers->options.servers;
    int32_t i;

    for (i = 0; i < servers->count; i++) {
        const char *other = servers->members[i].addresses[0].host;

        if (servers->members[i].sid != peers->options.self && strcmp(other, host) != 0 &&
            !zk_host_is_loopback(other) && !zk_host_is_wildcard(other))
            return &servers->members[i];
    }
    return NULL;
}

/* Name the address that PORT is bound to: many systems give their own host name a loopback address. */
static void log_bound(const zk_peer_port_t *port)
{
    const char *host = port->host != NULL ? port->host : "0.0.0.0";
    const zk_member_t *elsewhere = find_elsewhere(port->peers, host);
    char shown[ZK_PEER_SHOWN_BYTES];
    char ip[ZK_IP_BYTES];
    apr_sockaddr_t *address;

    if (apr_socket_addr_get(&address, APR_LOCAL, port->listener.socket) != APR_SUCCESS ||
        apr_sockaddr_ip_getbuf(ip, sizeof(ip), address) != APR_SUCCESS)
        ip[0] = '\0';
    zk_endpoint_show(shown, host, ip, port->number);
    zk_info("%" PRId64 " is accepting connections now, my %s bind port: %s",
            port->peers->options.self, port->kind, shown);
    if (elsewhere != NULL && zk_host_is_loopback(ip) && strcmp(port->kind, "election") == 0)
        zk_warn("%s is a loopback address: server %" PRId64
                " cannot connect to it, unless %s is this machine too.  Let the host of this "
                "server's line lead to its address in the network (see the hosts file), or set "
                "quorumListenOnAllIPs=true",
                shown, elsewhere->sid, elsewhere->addresses[0].host);
}

/* Is the open PORT accepting, perhaps again? */
static bool resume(zk_peer_port_t *port, int64_t now_ms)
{
    if (!zk_listener_resume(&port->listener, now_ms))
        return false;
    zk_net_guest_want(port->guest, ZK_NET_GUEST_READ);
    return true;
}

void zk_peer_port_look_up(zk_peer_port_t *port)
{
    const zk_lookup_name_t name = {port->host, port->number};

    if (port->host != NULL && port->lookup == NULL)
        port->lookup = zk_lookup_start(port->peers->resolver, zk_lookup_ask_system, &name, 1);
}

/* Listen on the host of PORT, which is looked up. */
static apr_status_t bind_port(zk_peer_port_t *port)
{
    apr_sockaddr_t *addresses;
    apr_status_t rv;

    if (port->host == NULL)
        return zk_listener_open(&port->listener, NULL, port->number, BACKLOG, port->pool);
    rv = zk_lookup_result(port->lookup, 0, &addresses);
    return rv == APR_SUCCESS ? zk_listener_open_at(&port->listener, addresses, BACKLOG, port->pool)
                             : rv;
}

static bool lacks_name(const zk_peer_port_t *port)
{
    apr_sockaddr_t *addresses;

    return port->host != NULL && !zk_host_is_numeric(port->host) &&
           zk_lookup_result(port->lookup, 0, &addresses) != APR_SUCCESS;
}

/* Orchestrators publish a name only after its server has started, so this uses up no try. */
static void await_name(zk_peer_port_t *port, int64_t now_ms)
{
    if (!port->lacked_name)
        zk_warn("The name of this server, %s, has no address (%s port): waiting until it has one", port->host,
                port->kind);
    port->lacked_name = true;
    zk_peer_port_end(port);
    port->next_try_ms = now_ms + ZK_PEER_BIND_PAUSE_MS;
}

/* The closed ports among PORTS have looked up the host of LATE before it had its address. */
static void look_up_again(zk_peer_port_t *ports, const zk_peer_port_t *late)
{
    for (; ports != NULL; ports = ports->next) {
        if (ports->listener.socket != NULL || ports->host == NULL || late->host == NULL ||
            strcmp(ports->host, late->host) != 0)
            continue;
        zk_peer_port_end(ports);
        zk_peer_port_look_up(ports);
    }
}

static void finish_opening(zk_peer_port_t *port)
{
    if (!port->is_tested)
        log_bound(port);
    if (port->warned || port->lacked_name) {
        look_up_again(port->peers->quorum_ports, port);
        look_up_again(port->peers->observer_ports, port);
    }
    port->warned = port->lacked_name = false;
}

bool zk_peer_port_open(zk_peer_port_t *port, int64_t now_ms)
{
    apr_status_t rv;

    if (port->listener.socket != NULL)
        return resume(port, now_ms);
    if (port->tries_left == 0 || now_ms < port->next_try_ms)
        return false;
    zk_peer_port_look_up(port);
    if (port->lookup != NULL && !zk_lookup_is_done(port->lookup))
        return false;
    if (lacks_name(port)) {
        await_name(port, now_ms);
        return false;
    }
    port->pool = zk_peers_subpool(port->peers);
    rv = bind_port(port);
    if (rv == APR_SUCCESS)
        rv = zk_net_guest_listen(&port->guest, port->peers->net, port->listener.socket, ready, port,
                                 NULL);
    if (rv == APR_SUCCESS) {
        finish_opening(port);
        return true;
    }
    log_failure(port, rv);
    port->guest = NULL;
    zk_peer_port_end(port); /* the host may have another address by the next try */
    port->next_try_ms = now_ms + ZK_PEER_BIND_PAUSE_MS;
    if (port->tries_left > 0)
        port->tries_left--;
    return false;
}

void zk_peer_port_close(zk_peer_port_t *port)
{
    if (port->guest != NULL)
        zk_net_guest_remove(port->guest);
    port->guest = NULL;
    zk_listener_close(&port->listener);
    if (port->pool != NULL)
        apr_pool_destroy(port->pool);
    port->pool = NULL;
}

void zk_peer_port_end(zk_peer_port_t *port)
{
    zk_peer_port_close(port);
    zk_lookup_drop(port->lookup);
    port->lookup = NULL;
}

bool zk_peer_port_gave_up(const zk_peer_port_t *port)
{
    return port->listener.socket == NULL && port->tries_left == 0;
}
