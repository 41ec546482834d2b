/* handle.c -- creates, sets up and frees a client.
 *
 * handle.h lists the other files of a client.  Memory has two owners: data that lives as long as
 * the client, and credentials, which are few and never removed, come from the caller's pool;
 * requests, watches and buffers, whose number follows traffic, are freed one by one.  A link has a
 * pool of its own, cleared when it is lost.
 *
 * The pollset has room for two sockets: that of the link, and that of the probe (probe.h). */
#include "client/handle.h"

#include <apr_poll.h>

#include "base/plat.h"
#include "client/probe.h"

enum { LOOKUPS_MAX = 512 };

/* A lookup is done. */
static void wake(void *baton)
{
    apr_pollset_wakeup(baton);
}

apr_status_t zk_client_create(zk_client_t **client, const char *connect,
                              const zk_client_options_t *options, apr_pool_t *pool, zk_note_t *note)
{
    zk_client_t *made = apr_pcalloc(pool, sizeof(*made));
    apr_status_t rv = zk_hosts_parse(&made->hosts, connect, pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    made->pool = pool;
    made->options = *options;
    zk_random_seed(&made->random, options->seed);
    if (!options->keeps_order)
        zk_hosts_shuffle(made->hosts, &made->random);
    made->state = ZK_CLIENT_CONNECTING;
    made->timeout_ms = options->timeout_ms > 0 ? options->timeout_ms : SESSION_TIMEOUT_MIN_MS;
    made->frame_bytes_max = ZK_CLIENT_ANSWER_BYTES_MAX;
    made->session_word = "session id";
    made->watches = ZK_WATCHES_INIT;
    zk_calls_init(made);
    made->in = ZK_BUFFER_INIT;
    made->out = ZK_BUFFER_INIT;
    made->retry_at_ms = plat_monotonic_ms();
    apr_pool_create(&made->link_pool, pool);
    rv = apr_pollset_create(&made->pollset, 2, pool, APR_POLLSET_WAKEABLE);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create a pollset");
    made->resolver = zk_resolver_create(LOOKUPS_MAX, wake, made->pollset);
    *client = made;
    return APR_SUCCESS;
}

void zk_client_allow_frames(zk_client_t *client, int32_t bytes)
{
    if (bytes > client->frame_bytes_max)
        client->frame_bytes_max = bytes;
}

void zk_client_spell_session(zk_client_t *client, const char *word)
{
    client->session_word = word;
}

const char *zk_client_chroot(const zk_client_t *client)
{
    return client->hosts->chroot;
}

void zk_client_destroy(zk_client_t *client)
{
    zk_link_close(client);
    zk_probe_reset(client);
    zk_hosts_free(client->hosts);
    zk_resolver_destroy(client->resolver);
    zk_calls_free(client);
    zk_watches_free(&client->watches);
    zk_buffer_free(&client->in);
    zk_buffer_free(&client->out);
    apr_pollset_destroy(client->pollset);
    apr_pool_destroy(client->link_pool);
}
