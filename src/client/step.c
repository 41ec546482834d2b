/* step.c -- one step of a client: does what is due, then waits for sockets and timers.
 *
 *   open a link when due, or continue its lookup -> write -> wait -> connected, or read -> timers
 *   -> the probe of another server, the name of this one -> write the queued output
 *
 * This is the only place that waits, and the only one that writes to the socket: the other files
 * queue bytes and set times, which a step handles.  With zk_client_interest the caller waits
 * instead; the step after that is the same.
 *
 * Invariants
 *   1. Callbacks run inside a step, or inside the call that causes them: closing, removing watches,
 *      changing the servers, a request to a session that has ended.
 *   2. Before each wait the socket is registered in the pollset for the events needed now.
 *
 * Facts: upstream ClientCnxn.java: read timeout 2/3 of the session's, a ping when nothing was sent
 * for half of that. */
#include "client/handle.h"

#include <apr_poll.h>
#include <apr_portable.h>

#include "base/plat.h"
#include "client/addresses.h"
#include "client/probe.h"
#include "transport/poll.h"
#include "wire/frame.h"
#include "wire/opcode.h"

enum { PING_MS_MAX = 10000, LOOKUP_POLL_MS = 20 };

/* ---- the socket ---- */

static apr_status_t send_output(zk_client_t *client)
{
    while (zk_buffer_size(&client->out) > 0) {
        size_t size = zk_buffer_size(&client->out);
        apr_status_t rv =
            zk_stream_send(&client->connection.stream, zk_buffer_bytes(&client->out), &size);

        if (rv != APR_SUCCESS)
            return rv;
        client->sent_at_ms = plat_monotonic_ms();
        zk_buffer_consume(&client->out, size);
    }
    return APR_SUCCESS;
}

static void write_socket(zk_client_t *client)
{
    apr_status_t rv = send_output(client);
    char text[512];

    if (rv != APR_SUCCESS && !APR_STATUS_IS_EAGAIN(rv) && !APR_STATUS_IS_EINTR(rv))
        zk_link_lose(client, zk_connection_why(&client->connection, rv, text, sizeof(text)));
}

void zk_client_flush(zk_client_t *client)
{
    if (client->phase == LINK_UP)
        (void)send_output(client);
}

static bool may_read(const zk_client_t *client)
{
    return client->phase == LINK_HANDSHAKE || client->phase == LINK_LOGIN ||
           (client->phase == LINK_UP && !client->is_paused);
}

/* What the connection has to do next: connect or write output (APR_POLLOUT), read unless paused. */
static apr_int16_t wanted(const zk_client_t *client)
{
    bool writes = client->phase == LINK_CONNECTING || zk_buffer_size(&client->out) > 0;

    return (apr_int16_t)((may_read(client) ? APR_POLLIN : 0) | (writes ? APR_POLLOUT : 0));
}

static void watch_link(zk_client_t *client)
{
    apr_status_t rv = zk_connection_watch(client, &client->connection, wanted(client));

    ZK_ASSERT(rv == APR_SUCCESS);
}

/* Input is there that poll does not report. */
static bool has_pending(const zk_client_t *client)
{
    return client->connection.stream.has_pending && may_read(client);
}

/* ---- timers ---- */

/* When to stop waiting for a lookup, a connection or a frame. */
static int64_t silent_at_ms(const zk_client_t *client)
{
    if (client->phase != LINK_UP) {
        int64_t limit_ms = client->heard_at_ms + zk_link_connect_timeout_ms(client);
        int64_t fallback_ms =
            client->phase == LINK_RESOLVING ? zk_lookup_cache_fallback_ms(&client->host->cache) : INT64_MAX;

        return fallback_ms < limit_ms ? fallback_ms : limit_ms;
    }
    return client->heard_at_ms + client->timeout_ms * (int64_t)2 / 3;
}

static int64_t ping_at_ms(const zk_client_t *client)
{
    int64_t idle_ms = client->timeout_ms / 3;

    return client->sent_at_ms + (idle_ms < PING_MS_MAX ? idle_ms : PING_MS_MAX);
}

static void send_ping(zk_client_t *client, int64_t now_ms)
{
    zk_contacts_send(&client->contacts, ZK_XID_PING, client->timeout_ms, now_ms);
    zk_frame_append_request(&client->out, ZK_XID_PING, ZK_OP_PING, NULL, NULL);
}

/* Run the timers of an open link. */
static void check_timers(zk_client_t *client)
{
    int64_t now = plat_monotonic_ms();

    if (client->phase == LINK_DOWN)
        return;
    if (client->is_paused && client->phase == LINK_UP)
        client->heard_at_ms = now;
    if (now >= silent_at_ms(client) && client->phase == LINK_RESOLVING && client->host->cache.known != NULL)
        zk_link_connect_first(client);
    else if (now >= silent_at_ms(client) && client->phase == LINK_RESOLVING)
        zk_link_lose(client, "its name has not been resolved in time");
    else if (now >= silent_at_ms(client) && client->phase == LINK_CONNECTING)
        zk_link_connect_next(client);
    else if (now >= silent_at_ms(client))
        zk_link_lose(client, "the server has been silent too long");
    else if (client->phase == LINK_UP && now >= ping_at_ms(client))
        send_ping(client, now);
}

static int64_t time_to_wait_ms(const zk_client_t *client, int64_t timeout_ms)
{
    int64_t now = plat_monotonic_ms();
    int64_t until = now + timeout_ms;

    if (has_pending(client))
        return 0;
    if (client->phase == LINK_DOWN) {
        if (zk_client_is_alive(client) && client->retry_at_ms < until)
            until = client->retry_at_ms;
    } else {
        if (silent_at_ms(client) < until)
            until = silent_at_ms(client);
        if (client->phase == LINK_CONNECTING && client->connection.dialer->due_ms < until)
            until = client->connection.dialer->due_ms;
        if (client->phase == LINK_UP && ping_at_ms(client) < until)
            until = ping_at_ms(client);
        if (zk_probe_due_ms(client) < until)
            until = zk_probe_due_ms(client);
        if (zk_addresses_due_ms(client) < until)
            until = zk_addresses_due_ms(client);
    }
    return until > now ? until - now : 0;
}

/* ---- the step ---- */

void zk_client_step(zk_client_t *client, int64_t timeout_ms)
{
    const apr_pollfd_t *ready = NULL;
    apr_int32_t count = 0;
    apr_int32_t i;
    apr_int16_t events = 0;
    bool is_probed = false;

    if (client->phase == LINK_DOWN && zk_client_is_alive(client) &&
        plat_monotonic_ms() >= client->retry_at_ms) {
        zk_link_open(client);
        timeout_ms = client->phase == LINK_DOWN ? 0 : timeout_ms; /* return at once, so that the
                                                                   * caller sees the change */
    } else if (client->phase == LINK_RESOLVING) {
        zk_link_finish_lookup(client);
        timeout_ms = client->phase == LINK_DOWN ? 0 : timeout_ms;
    }
    if (client->connection.stream.is_open)
        write_socket(client);
    if (zk_connection_stream(&client->connection)->is_open)
        watch_link(client);
    if (client->expects_input && client->phase == LINK_UP && client->probe.pool == NULL)
        events = APR_POLLIN;
    else if (zk_poll(client->pollset, time_to_wait_ms(client, timeout_ms) * 1000, &count, &ready) != APR_SUCCESS)
        count = 0;
    client->expects_input = false;
    for (i = 0; i < count; i++) {
        if (ready[i].desc.s == client->connection.stream.socket)
            events |= ready[i].rtnevents;
        else
            is_probed = true;
    }
    events = zk_stream_ready(&client->connection.stream, events);
    if (client->phase == LINK_CONNECTING)
        zk_link_continue(client);
    else if (client->connection.stream.is_open &&
             ((events & ~APR_POLLOUT) != 0 || has_pending(client)))
        zk_incoming_read(client);
    check_timers(client);
    zk_probe_step(client, is_probed);
    zk_addresses_step(client);
    if (client->connection.stream.is_open)
        write_socket(client);
}

void zk_client_expect_input(zk_client_t *client)
{
    client->expects_input = true;
}

void zk_client_wake(zk_client_t *client)
{
    apr_pollset_wakeup(client->pollset);
}

void zk_client_pause(zk_client_t *client, bool pauses)
{
    client->is_paused = pauses;
}

bool zk_client_interest(zk_client_t *client, apr_os_sock_t *os_socket, bool *reads, bool *writes,
                        int64_t *wait_ms)
{
    const zk_stream_t *stream = zk_connection_stream(&client->connection);
    apr_int16_t events;

    *wait_ms = time_to_wait_ms(client, client->timeout_ms);
    if (client->phase == LINK_RESOLVING && *wait_ms > LOOKUP_POLL_MS)
        *wait_ms = LOOKUP_POLL_MS; /* the lookup wakes our pollset, not the caller's */
    if (client->probe.pool != NULL && *wait_ms > LOOKUP_POLL_MS)
        *wait_ms = LOOKUP_POLL_MS; /* nor can the caller wait for the socket of a probe */
    events = wanted(client);
    if (client->phase == LINK_UP)
        events |= APR_POLLIN; /* paused or not: the caller is to come back when there is input */
    events = zk_stream_events(stream, events);
    *reads = (events & APR_POLLIN) != 0;
    *writes = (events & APR_POLLOUT) != 0;
    return stream->is_open && apr_os_sock_get(os_socket, stream->socket) == APR_SUCCESS;
}
