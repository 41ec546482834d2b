/* probe.c -- while connected to a read-only server, looks for a read-write one.
 *
 * A probe uses a second socket in the client's pollset, and has one second in all for name lookup,
 * connection and answer.  The pause between probes doubles, to limit the load on an ensemble that
 * is partitioned for a long time. */
#include "client/probe.h"

#include <string.h>

#include "base/log.h"
#include "base/plat.h"
#include "client/lookup.h"

enum { PAUSE_MS_MIN = 500, PAUSE_MS_MAX = 60000, QUESTION_MS = 1000 };

static bool is_wanted(const zk_client_t *client)
{
    return client->phase == LINK_UP && client->state == ZK_CLIENT_CONNECTED_READ_ONLY &&
           client->hosts->count > 1 && !client->is_closing;
}

static zk_host_t *probed_host(const zk_client_t *client)
{
    return &client->hosts->items[client->probe.turn];
}

static void end_question(zk_client_t *client)
{
    zk_probe_t *probe = &client->probe;

    zk_connection_close(client, &probe->connection);
    if (probe->pool != NULL)
        apr_pool_destroy(probe->pool);
    probe->pool = NULL;
}

void zk_probe_reset(zk_client_t *client)
{
    end_question(client);
    client->probe.pause_ms = PAUSE_MS_MIN;
    client->probe.due_ms = plat_monotonic_ms() + PAUSE_MS_MIN;
}

/* End this probe; the next one, after a pause, is for another server. */
static void pause_probing(zk_client_t *client)
{
    zk_probe_t *probe = &client->probe;

    end_question(client);
    probe->due_ms = plat_monotonic_ms() + probe->pause_ms;
    probe->pause_ms = probe->pause_ms * 2 < PAUSE_MS_MAX ? probe->pause_ms * 2 : PAUSE_MS_MAX;
}

static void begin_question(zk_client_t *client)
{
    zk_probe_t *probe = &client->probe;

    probe->turn = (probe->turn + 1) % client->hosts->count;
    if (&client->hosts->items[probe->turn] == client->host)
        probe->turn = (probe->turn + 1) % client->hosts->count;
    apr_pool_create(&probe->pool, client->pool);
    probe->due_ms = plat_monotonic_ms() + QUESTION_MS;
    probe->is_asked = false;
    zk_client_lookup_start(client, probed_host(client));
}

static bool is_resolving(const zk_probe_t *probe)
{
    return probe->pool != NULL && !zk_connection_stream(&probe->connection)->is_open;
}

static bool create_dialer(zk_client_t *client)
{
    zk_probe_t *probe = &client->probe;
    apr_sockaddr_t *addresses;
    const zk_host_t *host = probed_host(client);

    if (zk_lookup_cache_copy(&host->cache, host->port, &addresses, probe->pool) != APR_SUCCESS)
        return false;
    probe->connection.dialer = zk_dialer_create(&(zk_dialer_options_t){.layer = client->options.layer}, probe->pool);
    zk_dialer_add_all(probe->connection.dialer, addresses, host->name, 0);
    return true;
}

/* Send the question once the connection is made.  EAGAIN: it is not. */
static apr_status_t ask(zk_client_t *client)
{
    zk_connection_t *connection = &client->probe.connection;
    size_t size = 4;
    apr_status_t rv = connection->dialer != NULL ? zk_connection_continue(client, connection) : APR_SUCCESS;

    if (rv == APR_SUCCESS)
        rv = zk_stream_send(&connection->stream, "isro", &size);
    return rv == APR_SUCCESS && size != 4 ? APR_EGENERAL : rv;
}

/* Connect and send the question, or read the answer.  Returns false when the probe has ended, with *WRITES set if the
 * server is read-write. */
static bool go_on(zk_client_t *client, bool *writes)
{
    zk_probe_t *probe = &client->probe;
    char answer[4] = {0};
    size_t size = sizeof(answer) - 1;
    apr_status_t rv;

    if (probe->is_asked) {
        rv = zk_stream_receive(&probe->connection.stream, answer, &size);
        *writes = rv == APR_SUCCESS && size >= 2 && memcmp(answer, "rw", 2) == 0;
        return APR_STATUS_IS_EAGAIN(rv) &&
               zk_connection_watch(client, &probe->connection, APR_POLLIN) == APR_SUCCESS;
    }
    rv = ask(client);
    probe->is_asked = rv == APR_SUCCESS;
    return (rv == APR_SUCCESS || APR_STATUS_IS_EAGAIN(rv)) &&
           zk_connection_watch(client, &probe->connection,
                               probe->is_asked ? APR_POLLIN : APR_POLLOUT) == APR_SUCCESS;
}

void zk_probe_step(zk_client_t *client, bool ready)
{
    zk_probe_t *probe = &client->probe;
    bool writes = false;
    bool goes_on = true;

    if (!is_wanted(client)) {
        end_question(client);
        return;
    }
    if (probe->pool == NULL) {
        if (plat_monotonic_ms() < probe->due_ms)
            return;
        begin_question(client);
    }
    if (is_resolving(probe) && zk_lookup_cache_is_ready(&probed_host(client)->cache, plat_monotonic_ms()))
        goes_on = create_dialer(client) && go_on(client, &writes);
    else if (probe->connection.dialer != NULL || (probe->connection.stream.is_open && ready))
        goes_on = go_on(client, &writes);
    if (writes) {
        int turn = probe->turn;

        end_question(client);
        client->hosts->next = turn;
        zk_link_lose(client, "another server writes");
    } else if (!goes_on || plat_monotonic_ms() >= probe->due_ms) {
        pause_probing(client);
    }
}

int64_t zk_probe_due_ms(const zk_client_t *client)
{
    const zk_probe_t *probe = &client->probe;
    int64_t next_ms = INT64_MAX;

    if (!is_wanted(client))
        return INT64_MAX;
    if (is_resolving(probe))
        next_ms = zk_lookup_cache_fallback_ms(&probed_host(client)->cache);
    else if (probe->connection.dialer != NULL)
        next_ms = probe->connection.dialer->due_ms;
    return next_ms < probe->due_ms ? next_ms : probe->due_ms;
}
