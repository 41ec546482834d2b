/* link.c -- chooses the next server, connects to it, and handles the loss of the connection.
 *
 *   link      from -> to                          [function]
 *   DOWN      -> RESOLVING   next server chosen    [zk_link_open]
 *   RESOLVING -> CONNECTING  name resolved         [zk_link_finish_lookup]
 *   RESOLVING -> CONNECTING  last known address    [zk_link_connect_first]
 *   RESOLVING -> DOWN        not resolved          [zk_link_lose]
 *   CONNECTING-> HANDSHAKE   connection opened     [begin_handshake]
 *   CONNECTING-> DOWN        no address answers    [zk_link_lose]
 *   HANDSHAKE -> LOGIN       session granted       [zk_login_begin]
 *   HANDSHAKE, LOGIN -> UP   nothing (more) to prove  [zk_client_begin_session]
 *   HANDSHAKE, LOGIN -> DOWN refused or lost       [zk_link_lose]
 *   UP        -> DOWN        lost, silent too long [zk_link_lose]
 *   any       -> DOWN        closed, expired       [zk_client_end_session]
 *
 * Names are resolved again at every attempt; all addresses of a name are tried, in overlapping
 * attempts (transport/dialer.h), before the next server.  A lookup that takes longer than the limit
 * for a server continues while others are tried, and its result is used in the next attempt at its
 * server: so there is never more than one per server, and a slow name server is given enough time in the end.
 * If a lookup fails or is slow, the last known addresses are used.  They may be outdated and drop all
 * packets, so their TCP connection gets a short timeout, which grows with each failed round.
 *
 * The pause before the next attempt is short and random, so that the clients of a failed server do
 * not all connect to another one at once; after a round without success it is a second.  calls.c
 * says which requests fail with the link. */
#include "client/handle.h"

#include <inttypes.h>
#include <apr_strings.h>

#include "base/log.h"
#include "base/plat.h"
#include "client/addresses.h"
#include "client/balance.h"
#include "client/lookup.h"
#include "client/probe.h"
#include "wire/code.h"

enum { ROUND_DELAY_MS = 1000, UNCONFIRMED_CONNECT_MS = 1000, SHARES_OF_A_NAME = 5 };

/* ---- opening ---- */

int64_t zk_link_connect_timeout_ms(const zk_client_t *client)
{
    bool awaits_tcp = client->phase == LINK_CONNECTING && !zk_client_is_securing(client);
    int addresses = zk_addresses_count(client) < SHARES_OF_A_NAME ? zk_addresses_count(client) : SHARES_OF_A_NAME;
    int64_t share_ms = client->timeout_ms / (client->hosts->count > addresses ? client->hosts->count : addresses);
    int64_t short_ms = UNCONFIRMED_CONNECT_MS * ((int64_t)client->failed_rounds + 1);

    if (client->addresses.are_unconfirmed && awaits_tcp && short_ms < share_ms)
        return short_ms;
    return share_ms;
}

static void begin_handshake(zk_client_t *client)
{
    client->phase = LINK_HANDSHAKE;
    client->heard_at_ms = plat_monotonic_ms();
    client->sent_at_ms = client->heard_at_ms;
    zk_contacts_begin(&client->contacts, client->heard_at_ms);
    zk_client_greet(client);
}

void zk_link_continue(zk_client_t *client)
{
    const zk_dialer_t *dialer = client->connection.dialer;
    apr_status_t rv = zk_connection_continue(client, &client->connection);
    char text[512];

    client->address = dialer->target.address;
    client->heard_at_ms = dialer->last_ms;
    if (rv == APR_SUCCESS) {
        zk_addresses_accepted(client, dialer->target.tag);
        begin_handshake(client);
    } else if (!APR_STATUS_IS_EAGAIN(rv)) {
        client->failure.is_layers = dialer->progress == ZK_DIALER_REJECTED;
        zk_link_lose(client,
                     client->failure.is_layers ? dialer->rejection.text : zk_status_text(rv, text, sizeof(text)));
    }
}

void zk_link_connect_next(zk_client_t *client)
{
    (void)zk_connection_watch(client, &client->connection, 0);
    zk_dialer_abandon(client->connection.dialer);
    zk_link_continue(client);
}

void zk_link_open(zk_client_t *client)
{
    zk_host_t *host = zk_balance_take(client->hosts, &client->random);

    client->host = host;
    client->tried++;
    client->failure.is_layers = false;
    client->phase = LINK_RESOLVING;
    client->heard_at_ms = plat_monotonic_ms();
    zk_client_lookup_start(client, host);
    if (client->tried == 1)
        zk_client_lookup_others(client);
    zk_link_finish_lookup(client);
}

void zk_link_finish_lookup(zk_client_t *client)
{
    if (zk_lookup_cache_poll(&client->host->cache))
        zk_link_connect_first(client);
}

void zk_link_connect_first(zk_client_t *client)
{
    zk_dialer_t *dialer = zk_dialer_create(&(zk_dialer_options_t){.layer = client->options.layer}, client->link_pool);
    char text[512];
    apr_status_t rv;

    (void)zk_lookup_cache_poll(&client->host->cache);
    rv = zk_addresses_begin(client, dialer);
    if (rv != APR_SUCCESS) {
        zk_link_lose(client, zk_status_text(rv, text, sizeof(text)));
        return;
    }
    client->phase = LINK_CONNECTING;
    client->connection.dialer = dialer;
    zk_link_continue(client);
}

/* ---- loss and closing ---- */

void zk_link_close(zk_client_t *client)
{
    zk_connection_close(client, &client->connection);
    client->phase = LINK_DOWN;
    client->pages = PAGES_UNKNOWN;
    zk_addresses_end(client);
    client->judged_next = NULL;
    client->auth_waiting = 0;
    client->is_owner = false;
    zk_sasl_login_end(client->login);
    client->login = NULL;
    zk_buffer_clear(&client->in);
    zk_buffer_clear(&client->out);
    apr_pool_clear(client->link_pool);
}

void zk_link_lose(zk_client_t *client, const char *why)
{
    link_phase_t phase = client->phase;
    uint64_t delay = client->options.retries_at_once ? 0 : zk_random_below(&client->random, ROUND_DELAY_MS / 4);

    client->failure.count++;
    client->failure.refused_bytes = 0;
    if (zk_stream_failure(&client->connection.stream) != NULL)
        client->failure.is_layers = true;
    apr_cpystrn(client->failure.text, why, sizeof(client->failure.text));
    zk_link_close(client);
    if (client->is_closing)
        return;
    zk_warn("session 0x%" PRIx64 ", server %s:%u: %s, reconnecting", (uint64_t)client->session_id,
            client->host->name, (unsigned)client->host->port, client->failure.text);
    client->state = ZK_CLIENT_CONNECTING;
    if (phase == LINK_UP) {
        zk_events_tell_session(client, ZK_CLIENT_EVENT_DISCONNECTED);
        zk_calls_fail(client, ZK_CODE_CONNECTION_LOSS);
    } else if (phase == LINK_HANDSHAKE && client->hosts->count == 1 && client->host->next_address != 0) {
        client->tried--; /* the round goes on with the next address */
    } else if (client->tried % client->hosts->count == 0) {
        client->failed_rounds++;
        delay = ROUND_DELAY_MS;
        zk_calls_fail_unsent(client, ZK_CODE_CONNECTION_LOSS);
    }
    client->retry_at_ms = plat_monotonic_ms() + (int64_t)delay;
}

/* ---- the list of servers ---- */

/* The server of HOSTS that CLIENT uses or tried last, or NULL. */
static zk_host_t *find_used(const zk_client_t *client, const zk_hosts_t *hosts)
{
    zk_host_t *host = client->host != NULL ? zk_hosts_find(hosts, client->host) : NULL;
    int i;

    for (i = 0; host == NULL && client->address != NULL && i < hosts->count; i++)
        if (zk_host_has_address(&hosts->items[i], client->address))
            host = &hosts->items[i];
    return host;
}

void zk_client_set_servers(zk_client_t *client, zk_hosts_t *hosts)
{
    zk_hosts_t *before = client->hosts;
    zk_host_t *host;
    bool moves;

    if (!client->options.keeps_order)
        zk_hosts_shuffle(hosts, &client->random);
    hosts->chroot = apr_pstrdup(hosts->pool, before->chroot);
    host = find_used(client, hosts);
    moves = zk_balance_begin(hosts, before, client->host, host, &client->random);
    if (client->phase != LINK_DOWN && moves)
        zk_link_lose(client, "the list of servers has changed");
    zk_hosts_inherit_addresses(hosts, before);
    zk_probe_reset(client); /* its index was for the old list */
    client->probe.turn = 0;
    client->hosts = hosts;
    client->host = host;
    client->tried = 0;
    if (client->phase == LINK_DOWN)
        client->retry_at_ms = plat_monotonic_ms(); /* try the new servers without a pause */
    zk_hosts_free(before);
}

void zk_client_leave_server(zk_client_t *client, const char *why)
{
    if (client->phase == LINK_UP)
        zk_link_lose(client, why);
}

void zk_client_next_server(zk_client_t *client)
{
    zk_balance_take(client->hosts, &client->random);
}

bool zk_client_is_securing(const zk_client_t *client)
{
    return client->connection.dialer != NULL && zk_dialer_is_in_handshake(client->connection.dialer);
}

const zk_client_failure_t *zk_client_last_failure(const zk_client_t *client)
{
    return &client->failure;
}

int zk_client_failed_rounds(const zk_client_t *client)
{
    return client->failed_rounds;
}

const zk_host_t *zk_client_server(const zk_client_t *client)
{
    return client->host;
}

apr_sockaddr_t *zk_client_address(const zk_client_t *client)
{
    return client->phase == LINK_UP ? client->address : NULL;
}
