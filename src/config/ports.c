/* ports.c -- finds ports of one server that cannot be opened: two that collide, or one of an excluded address family.
 *
 * A server opens its ports in the order of port_kind_t, so of two that collide it loses the later one.  That is refused
 * if the server cannot run without it, and a warning otherwise.  No name is looked up. */
#include "config/config_internal.h"

#include <inttypes.h>
#include <string.h>
#include <apr_cstr.h>
#include <apr_strings.h>

#include "base/host.h"
#include "transport/family.h"

typedef enum port_kind {
    PORT_CLIENT,
    PORT_SECURE,
    PORT_ADMIN,
    PORT_ELECTION,
    PORT_METRICS, /* with TLS and without: they may share a number */
    PORT_EXPORTER,
    PORT_LEARNERS /* of a leader and of an observer master: a server is never both */
} port_kind_t;

typedef struct own_port {
    port_kind_t kind;
    const char *key;  /* that sets it */
    const char *what; /* its name in a message */
    const char *host; /* NULL: every address */
    int32_t number;
} own_port_t;

static const char *spell_host(const char *host, apr_pool_t *pool)
{
    return apr_cstr_casecmp(host, "localhost") == 0
               ? "127.0.0.1"
               : zk_host_in_full(zk_host_plain(host, pool), pool);
}

static bool is_everywhere(const char *host)
{
    return host == NULL || zk_host_is_wildcard(host) || strcmp(host, "*") == 0;
}

bool zk_config_hosts_meet(const char *a, const char *b, apr_pool_t *pool)
{
    return is_everywhere(a) || is_everywhere(b) ||
           apr_cstr_casecmp(spell_host(a, pool), spell_host(b, pool)) == 0;
}

/* Add a port unless it is not set, or the system chooses it.  WHAT is NULL if KEY names it. */
static void add(apr_array_header_t *ports, port_kind_t kind, const char *key, const char *what,
                const char *host, int32_t number)
{
    if (number > 0)
        APR_ARRAY_PUSH(ports, own_port_t) =
            (own_port_t){kind, key, what != NULL ? what : key, host, number};
}

static void add_member(apr_array_header_t *ports, const zk_config_t *config, const zk_member_t *me)
{
    apr_pool_t *pool = ports->pool;
    const char *key = apr_psprintf(pool, "server.%" APR_INT64_T_FMT, (apr_int64_t)me->sid);
    const char *election = apr_pstrcat(pool, "the election port of ", key, NULL);
    const char *quorum = apr_pstrcat(pool, "the quorum port of ", key, NULL);

    for (int32_t i = 0; i < me->addresses_count; i++) {
        const zk_member_address_t *address = &me->addresses[i];
        const char *host = config->quorum_listen_on_all ? NULL : address->host;

        add(ports, PORT_ELECTION, key, election, host, address->election_port);
        add(ports, PORT_LEARNERS, key, quorum, host, address->quorum_port);
        add(ports, PORT_LEARNERS, "observerMasterPort", NULL, host, config->observer_master_port);
    }
}

static const apr_array_header_t *list_ports(const zk_config_t *config)
{
    apr_array_header_t *ports = apr_array_make(config->pool, 8, sizeof(own_port_t));
    const zk_member_t *me = zk_config_own_member(config);
    bool is_listed = me != NULL && me->client_port >= 0;

    add(ports, PORT_CLIENT, "clientPort",
        is_listed ? apr_psprintf(config->pool, "the client port of server.%" APR_INT64_T_FMT,
                                 (apr_int64_t)me->sid)
                  : NULL,
        config->client_address, config->client_port);
    add(ports, PORT_SECURE, "secureClientPort",
        me != NULL && me->secure_host != NULL
            ? apr_psprintf(config->pool, "the secure client port of server.%" APR_INT64_T_FMT, (apr_int64_t)me->sid)
            : NULL,
        config->secure_client_address, config->secure_client_port);
    if (config->admin_enabled)
        add(ports, PORT_ADMIN, "admin.serverPort", NULL, config->admin_address, config->admin_port);
    if (zk_config_has_prometheus(config)) {
        add(ports, PORT_METRICS, "metricsProvider.httpPort", NULL, config->metrics_host,
            zk_config_metrics_port(config));
        add(ports, PORT_METRICS, "metricsProvider.httpsPort", NULL, config->metrics_host,
            config->metrics_https_port);
    }
    add(ports, PORT_EXPORTER, "-javaagent", "the port of the JMX exporter", config->exporter.host,
        config->exporter.port);
    if (config->distributed && me != NULL && zk_member_is_reached(me))
        add_member(ports, config, me);
    return ports;
}

/* Refuse, or warn, that LOST cannot be opened because of KEPT. */
static apr_status_t report(zk_config_t *config, const own_port_t *kept, const own_port_t *lost,
                           const char *name, zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, lost->key);
    const char *text =
        apr_psprintf(config->pool, "%s and %s are both %d, at the same address: give one another port",
                     kept->what, lost->what, (int)lost->number);

    if (lost->kind == PORT_SECURE || (lost->kind == PORT_ELECTION && config->election_bind_retries > 0))
        return zk_config_refuse(&place, note, "%s", text);
    zk_config_say(config, ZK_LOG_WARN, "%s, or %s stays closed", text, lost->what);
    return APR_SUCCESS;
}

/* Refuse an IPv6 address of PORTS on a server that uses only IPv4, and warn of the members that it cannot reach. */
static apr_status_t check_ipv4_only(zk_config_t *config, const own_port_t *ports, int count, const char *name,
                                    zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, ZK_PREFER_IPV4_STACK);

    for (int i = 0; i < count; i++)
        if (ports[i].host != NULL && strchr(ports[i].host, ':') != NULL)
            return zk_config_refuse(&place, note,
                                    "%s has the IPv6 address %s: use an IPv4 address, or remove " ZK_PREFER_IPV4_STACK,
                                    ports[i].what, ports[i].host);
    for (int32_t i = 0; i < config->servers->count; i++) {
        const zk_member_t *member = &config->servers->members[i];

        for (int32_t j = 0; j < member->addresses_count; j++)
            if (strchr(member->addresses[j].host, ':') != NULL)
                zk_config_say(config, ZK_LOG_WARN,
                              "server.%" PRId64 " is unreachable at the IPv6 address %s because of "
                              ZK_PREFER_IPV4_STACK, member->sid, member->addresses[j].host);
    }
    if (config->client_ipv6_loopback)
        zk_config_say(config, ZK_LOG_WARN, "listenOnIPv6Loopback has no effect because of " ZK_PREFER_IPV4_STACK);
    return APR_SUCCESS;
}

apr_status_t zk_config_check_own_ports(zk_config_t *config, const char *name, zk_note_t *note)
{
    const apr_array_header_t *list = list_ports(config);
    const own_port_t *ports = (const own_port_t *)list->elts;
    apr_status_t rv = config->ipv4_only ? check_ipv4_only(config, ports, list->nelts, name, note) : APR_SUCCESS;

    for (int lost = 0; lost < list->nelts && rv == APR_SUCCESS; lost++)
        for (int kept = 0; kept < list->nelts; kept++)
            if (ports[kept].kind < ports[lost].kind && ports[kept].number == ports[lost].number &&
                zk_config_hosts_meet(ports[kept].host, ports[lost].host, config->pool)) {
                rv = report(config, &ports[kept], &ports[lost], name, note);
                break;
            }
    return rv;
}
