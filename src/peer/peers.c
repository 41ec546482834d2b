/* peers.c -- creates the links of a server, and runs their timers and output in order. */
#include "peer/peer_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "base/host.h"
#include "base/log.h"
#include "base/plat.h"

const zk_member_t *zk_peers_find(const zk_peers_t *peers, int64_t sid)
{
    const zk_member_t *member = zk_server_list_find(peers->options.servers, sid);

    return member == NULL && peers->options.next_servers != NULL
               ? zk_server_list_find(peers->options.next_servers, sid)
               : member;
}

/* ---- creation ---- */

static apr_status_t release(void *baton)
{
    zk_peers_t *peers = baton;
    zk_peer_port_t *port;

    for (port = peers->election_ports; port != NULL; port = port->next)
        zk_peer_port_end(port);
    for (port = peers->quorum_ports; port != NULL; port = port->next)
        zk_peer_port_end(port);
    for (port = peers->observer_ports; port != NULL; port = port->next)
        zk_peer_port_end(port);
    zk_peers_election_destroy(peers);
    zk_peers_learner_destroy(peers);
    zk_peers_probe_destroy(peers);
    zk_peers_free_names(peers);
    zk_hostnames_free(peers->hostnames);
    zk_peers_await_logins(peers);
    zk_resolver_destroy(peers->resolver);
    zk_resolver_destroy(peers->origin_resolver);
    zk_buffer_free(&peers->hello);
    zk_free(peers->input);
    zk_server_list_release(peers->options.servers);
    zk_server_list_release(peers->options.next_servers);
    return APR_SUCCESS;
}

/* A lookup is done: its thread ends the wait of the net, and the next tick takes the result. */
static void wake(void *baton)
{
    zk_net_wake(baton);
}

/* Add a listening port for one of our addresses, or one per port if it listens on every address;
 * two addresses may share a port. */
static void add_port(zk_peers_t *peers, zk_peer_port_t **ports, const char *host, uint16_t number,
                     zk_peer_port_t settings)
{
    zk_peer_port_t *port;

    if (peers->options.listen_on_all_ips || zk_host_is_wildcard(host))
        host = NULL;
    for (port = *ports; port != NULL; port = port->next)
        if (port->number == number &&
            (port->host == NULL || host == NULL || strcmp(port->host, host) == 0))
            return;
    port = apr_pcalloc(peers->pool, sizeof(*port));
    *port = settings;
    port->peers = peers;
    port->host = apr_pstrdup(peers->pool, host);
    port->number = number;
    port->next = *ports;
    *ports = port;
    zk_peer_port_look_up(port);
}

static void add_ports(zk_peers_t *peers, const zk_member_t *self)
{
    const zk_peer_port_t election = {
        .kind = "election",
        .keepalive = peers->options.tcp_keepalive,
        .tries_left = peers->options.bind_retries > 0 ? peers->options.bind_retries : -1,
        .enter = zk_peers_election_enter};
    const zk_peer_port_t quorum = {
        .kind = "quorum", .tries_left = -1, .enter = zk_peers_learner_enter};
    const zk_peer_port_t observers = {
        .kind = "observer", .tries_left = -1, .enter = zk_peers_learner_enter};
    int32_t i;

    for (i = 0; i < self->addresses_count && zk_member_is_reached(self); i++) {
        const zk_member_address_t *address = &self->addresses[i];

        add_port(peers, &peers->election_ports, address->host, address->election_port, election);
        add_port(peers, &peers->quorum_ports, address->host, address->quorum_port, quorum);
        if (peers->options.observer_port != 0)
            add_port(peers, &peers->observer_ports, address->host, peers->options.observer_port,
                     observers);
    }
}

/* Most names are in a file and looked up at once: wait for those of PORTS, so that they are open when
 * zk_peers_create or zk_peers_listen returns.  One that takes longer is waited for in the ticks. */
static void await_names(const zk_peer_port_t *port)
{
    int waits = 0;

    for (; port != NULL; port = port->next)
        while (port->lookup != NULL && !zk_lookup_is_done(port->lookup) &&
               waits++ < ZK_PEER_NAMES_WAIT_MS)
            apr_sleep(1000);
}

apr_status_t zk_peers_create(zk_peers_t **out, const zk_peers_options_t *options,
                             const zk_peers_handlers_t *handlers, zk_net_t *net, apr_pool_t *pool,
                             zk_note_t *note)
{
    zk_peers_t *peers = apr_pcalloc(pool, sizeof(*peers));
    const zk_member_t *self;
    zk_peer_port_t *port;

    ZK_ASSERT(handlers->notification != NULL && handlers->packet != NULL);
    peers->options = *options;
    peers->handlers = *handlers;
    peers->net = net;
    self = zk_peers_find(peers, options->self);
    if (self == NULL)
        return zk_note(note, ZK_E_CONFIG, "My id %" PRId64 " not in the peer list", options->self);
    if (zk_net_guest_layer(&peers->options.dial_layer, net, options->dial_layer, note) !=
            APR_SUCCESS ||
        zk_net_guest_layer(&peers->options.accept_layer, net, options->accept_layer, note) !=
            APR_SUCCESS)
        return APR_EGENERAL;
    zk_server_list_hold(options->servers);
    if (options->next_servers != NULL)
        zk_server_list_hold(options->next_servers);
    apr_pool_create_ex(&peers->pool, pool, zk_pool_abort, NULL);
    peers->resolver = zk_resolver_create(ZK_PEER_LOOKUPS_MAX, wake, net);
    peers->origin_resolver = zk_resolver_create(ZK_PEER_ORIGIN_LOOKUPS_MAX, wake, net);
    peers->input = zk_malloc(ZK_PEER_READ_BYTES);
    peers->now_ms = plat_monotonic_ms();
    peers->next_number = 1;
    zk_hostnames_refresh(peers);
    zk_peers_ask_names(peers, options->servers);
    zk_peers_ask_names(peers, options->next_servers);
    zk_hello_write(&peers->hello, options->self, self->addresses, self->addresses_count,
                   options->multi_address);
    apr_pool_pre_cleanup_register(peers->pool, peers, release);
    add_ports(peers, self);
    await_names(peers->election_ports);
    await_names(peers->quorum_ports);
    for (port = peers->election_ports; port != NULL; port = port->next)
        zk_peer_port_open(port, peers->now_ms);
    *out = peers;
    return APR_SUCCESS;
}

/* ---- another list ---- */

static void close_ports(zk_peer_port_t **ports)
{
    zk_peer_port_t *port;

    for (port = *ports; port != NULL; port = port->next)
        zk_peer_port_end(port);
    *ports = NULL;
}

/* Listen at the addresses of SELF instead of the former ones. */
static void move_ports(zk_peers_t *peers, const zk_member_t *self)
{
    zk_peer_port_t *port;

    close_ports(&peers->election_ports);
    close_ports(&peers->quorum_ports);
    close_ports(&peers->observer_ports);
    zk_buffer_clear(&peers->hello);
    zk_hello_write(&peers->hello, self->sid, self->addresses, self->addresses_count,
                   peers->options.multi_address);
    add_ports(peers, self);
    for (port = peers->election_ports; port != NULL; port = port->next)
        zk_peer_port_open(port, peers->now_ms);
    if (peers->listening == &peers->observer_ports)
        zk_peers_listen_for_observers(peers);
    else if (peers->listening != NULL)
        zk_peers_listen(peers);
}

void zk_peers_use_servers(zk_peers_t *peers, const zk_server_list_t *servers,
                          const zk_server_list_t *next)
{
    const zk_server_list_t *before = peers->options.servers;
    const zk_server_list_t *next_before = peers->options.next_servers;
    const zk_member_t *old_self = zk_server_list_find(before, peers->options.self);
    const zk_member_t *self = zk_server_list_find(servers, peers->options.self);

    peers->options.servers = zk_server_list_hold(servers);
    peers->options.next_servers = next != NULL ? zk_server_list_hold(next) : NULL;
    zk_peers_limit_port_test(peers);
    zk_hostnames_refresh(peers);
    zk_peers_ask_names(peers, servers);
    zk_peers_ask_names(peers, next);
    zk_peers_election_refresh(peers);
    zk_peers_learner_refresh(peers);
    if (self != NULL && old_self != NULL && !zk_member_has_same_addresses(self, old_self))
        move_ports(peers, self);
    zk_server_list_release(before);
    zk_server_list_release(next_before);
}

/* ---- flush and timers ---- */

void zk_peers_flush(zk_peers_t *peers)
{
    zk_peers_election_flush(peers);
    zk_peers_learner_flush(peers);
}

int32_t zk_peers_tick(zk_peers_t *peers, int64_t mono_ms)
{
    bool busy;

    peers->now_ms = mono_ms;
    if (mono_ms >= peers->hostnames_due_ms)
        zk_hostnames_refresh(peers);
    busy = zk_peers_election_tick(peers);
    busy = zk_peers_learner_tick(peers) || busy;
    busy = zk_peers_probe_tick(peers) || busy;
    if (peers->leader.active && peers->leader.dial == NULL &&
        peers->leader.next_try_ms < mono_ms + ZK_PEER_TICK_MS)
        return peers->leader.next_try_ms > mono_ms ? (int32_t)(peers->leader.next_try_ms - mono_ms)
                                                   : 1;
    return busy ? ZK_PEER_TICK_MS : ZK_PEER_IDLE_MS;
}

bool zk_peers_is_idle(const zk_peers_t *peers)
{
    return zk_peers_election_is_idle(peers) && zk_peers_learner_is_idle(peers);
}

bool zk_peers_listen_failed(const zk_peers_t *peers)
{
    const zk_peer_port_t *port;

    for (port = peers->election_ports; port != NULL; port = port->next)
        if (!zk_peer_port_gave_up(port))
            return false;
    return peers->election_ports != NULL;
}
