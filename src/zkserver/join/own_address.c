/* own_address.c -- finds the address of this machine that other servers can use, and tests ports. */
#include "zkserver/join/own_address.h"

#include <string.h>
#include <apr_strings.h>

#include "base/host.h"
#include "base/log.h"
#include "base/plat.h"
#include "base/value.h"
#include "transport/listener.h"
#include "transport/resolver.h"
#include "zkserver/control/stop_signal.h"

enum { NAME_PAUSE_MS = 1000 };

const char *zk_own_address_towards(const apr_sockaddr_t *peer, apr_pool_t *pool)
{
    apr_sockaddr_t *own = NULL;
    apr_sockaddr_t *to = NULL;
    apr_socket_t *socket;
    char *ip = NULL;

    /* Connecting a datagram socket chooses the address, and sends nothing. */
    if (apr_sockaddr_ip_get(&ip, (apr_sockaddr_t *)(uintptr_t)peer) != APR_SUCCESS ||
        apr_sockaddr_info_get(&to, ip, peer->family, peer->port, 0, pool) != APR_SUCCESS ||
        apr_socket_create(&socket, to->family, SOCK_DGRAM, APR_PROTO_UDP, pool) != APR_SUCCESS)
        return NULL;
    ip = NULL;
    if (apr_socket_connect(socket, to) == APR_SUCCESS &&
        apr_socket_addr_get(&own, APR_LOCAL, socket) == APR_SUCCESS &&
        apr_sockaddr_ip_get(&ip, own) == APR_SUCCESS)
        ip = apr_pstrdup(pool, ip);
    apr_socket_close(socket);
    return ip;
}

const char *zk_own_address_of_name(apr_pool_t *pool)
{
    char *name = apr_palloc(pool, APRMAXHOSTLEN + 1);
    apr_sockaddr_t *address = NULL;
    char *ip = NULL;

    if (apr_gethostname(name, APRMAXHOSTLEN, pool) != APR_SUCCESS || *name == '\0' ||
        zk_own_address_is_loopback(name) ||
        zk_lookup_ask_system(&address, name, 0, pool) != APR_SUCCESS ||
        apr_sockaddr_ip_get(&ip, address) != APR_SUCCESS || zk_own_address_is_loopback(ip))
        return NULL;
    return apr_pstrdup(pool, ip);
}

bool zk_own_address_is_loopback(const char *host)
{
    return zk_value_same_word(host, "localhost") || strncmp(host, "127.", 4) == 0 ||
           strcmp(host, "::1") == 0 || strcmp(host, "0:0:0:0:0:0:0:1") == 0;
}

bool zk_own_address_is_same(const char *a, const char *b, apr_pool_t *pool)
{
    apr_sockaddr_t *of_a = NULL;
    apr_sockaddr_t *of_b = NULL;
    const apr_sockaddr_t *at;

    if (zk_value_same_word(a, b))
        return true;
    if (zk_lookup_ask_system(&of_a, a, 0, pool) != APR_SUCCESS ||
        zk_lookup_ask_system(&of_b, b, 0, pool) != APR_SUCCESS)
        return false;
    for (; of_a != NULL; of_a = of_a->next)
        for (at = of_b; at != NULL; at = at->next)
            if (apr_sockaddr_equal(of_a, at))
                return true;
    return false;
}

apr_status_t zk_own_address_test(const char *host, int32_t port, const char *option,
                                 apr_pool_t *pool, zk_note_t *note)
{
    zk_listener_t listener = {0};
    apr_status_t rv = zk_listener_open(&listener, host, (uint16_t)port, 1, pool);

    if (rv == APR_SUCCESS) {
        zk_listener_close(&listener);
        return APR_SUCCESS;
    }
    if (plat_status_is_port_taken(rv)) {
        const char *rival = zk_listener_rival(rv, (uint16_t)port, pool);

        zk_note(note, rival != NULL ? APR_SUCCESS : rv, "port %d of this machine is taken; choose another with %s%s%s",
                port, option, rival != NULL ? ", or stop " : "", rival != NULL ? rival : "");
        return rv;
    }
    if (APR_STATUS_IS_EACCES(rv))
        return zk_note(note, rv, "port %d is not available to this user; choose another with %s", port, option);
    return zk_note(note, rv,
                   "this machine cannot listen on %s:%d; --address must be an address of its own",
                   host, port);
}

/* Is HOST, which may be NULL, a name in the line of the server of CONFIG? */
static bool is_own_name(const zk_config_t *config, const char *host)
{
    const zk_member_t *self = config->distributed ? zk_server_list_find(config->servers, config->server_id) : NULL;

    for (int32_t i = 0; self != NULL && host != NULL && i < self->addresses_count; i++)
        if (zk_value_same_word(self->addresses[i].host, host))
            return !zk_host_is_numeric(host);
    return false;
}

static bool await_name(const char *host, apr_pool_t *pool)
{
    apr_sockaddr_t *address;
    apr_pool_t *scratch;
    bool goes_on = true, has_warned = false;

    apr_pool_create(&scratch, pool);
    while (goes_on && zk_lookup_ask_system(&address, host, 0, scratch) != APR_SUCCESS) {
        if (!has_warned)
            zk_warn("The name of this server, %s, has no address (client port): waiting until it has one", host);
        has_warned = true;
        apr_pool_clear(scratch);
        goes_on = zk_stop_signal_pause(NAME_PAUSE_MS);
    }
    apr_pool_destroy(scratch);
    return goes_on;
}

bool zk_own_address_await(const zk_config_t *config, apr_pool_t *pool)
{
    const char *const hosts[] = {config->client_address, config->secure_client_address};

    for (size_t i = 0; i < sizeof(hosts) / sizeof(hosts[0]); i++)
        if (is_own_name(config, hosts[i]) && !await_name(hosts[i], pool))
            return false;
    return true;
}
