/* link.c -- reads, writes and ends a connection between servers, of either port. */
#include "peer/peer_internal.h"

#include "base/log.h"
#include "transport/socket.h"

apr_pool_t *zk_peers_subpool(zk_peers_t *peers)
{
    apr_pool_t *pool;

    apr_pool_create_ex(&pool, peers->pool, zk_pool_abort, NULL);
    return pool;
}

apr_status_t zk_peer_link_open(zk_peer_link_t *link, zk_peers_t *peers, zk_stream_t stream,
                               apr_pool_t *pool, void (*ready)(void *baton, unsigned what),
                               void *baton)
{
    apr_status_t rv;

    link->peers = peers;
    link->pool = pool;
    link->stream = stream;
    zk_socket_remote(stream.socket, link->ip, &link->port);
    rv = zk_net_guest_add(&link->guest, peers->net, &link->stream, ZK_NET_GUEST_READ, ready, baton,
                          NULL);
    if (rv != APR_SUCCESS) {
        link->guest = NULL;
        zk_peer_link_close(link);
        zk_peer_link_free(link);
    }
    return rv;
}

/* Log how the connection of LINK, which has received its first bytes, is encrypted. */
static void log_secure(const zk_peer_link_t *link)
{
    const zk_proof_t *proof = zk_stream_proof(&link->stream);

    if (proof != NULL)
        zk_info("TLS connection with /%s:%u - %s - %s", link->ip, (unsigned)link->port,
                zk_proof_facts(proof)->protocol, zk_proof_facts(proof)->cipher);
}

apr_status_t zk_peer_link_receive(zk_peer_link_t *link, size_t *size)
{
    apr_status_t rv;

    *size = ZK_PEER_READ_BYTES;
    rv = zk_stream_receive(&link->stream, link->peers->input, size);
    if (rv == APR_SUCCESS && !link->has_received) {
        link->has_received = true;
        log_secure(link);
    }
    return rv;
}

apr_status_t zk_peer_link_write(zk_peer_link_t *link)
{
    size_t size = zk_buffer_size(&link->out);
    apr_status_t rv;

    link->is_blocked = false;
    if (size == 0)
        return APR_SUCCESS;
    rv = zk_stream_send(&link->stream, zk_buffer_bytes(&link->out), &size);
    if (rv != APR_SUCCESS && !APR_STATUS_IS_EAGAIN(rv) && !APR_STATUS_IS_EINTR(rv))
        return rv;
    zk_buffer_consume(&link->out, size);
    link->is_blocked = zk_buffer_size(&link->out) > 0;
    if (!link->is_blocked)
        zk_buffer_shrink(&link->out, ZK_PEER_READ_BYTES);
    return APR_SUCCESS;
}

void zk_peer_link_close(zk_peer_link_t *link)
{
    if (link->guest != NULL)
        zk_net_guest_remove(link->guest);
    link->guest = NULL;
    zk_peer_origin_drop(link);
    zk_stream_close(&link->stream);
}

void zk_peer_link_refuse(const zk_peer_link_t *link, int64_t sid, const char *port, bool is_kept,
                         const char *why)
{
    char who[ZK_IP_BYTES];
    char where[ZK_IP_BYTES + 32];

    snprintf(who, sizeof(who), "server %" PRId64, sid);
    snprintf(where, sizeof(where), "/%s:%u, %s port", link->ip, (unsigned)link->port, port);
    zk_peers_log_refusal(link->peers, sid >= 0 ? who : link->ip, link->dialled, where, is_kept, why);
}

bool zk_peer_link_log_refusal(const zk_peer_link_t *link, int64_t sid, const char *port)
{
    const char *why = zk_stream_failure(&link->stream);

    if (why != NULL)
        zk_peer_link_refuse(link, sid, port, false, why);
    return why != NULL;
}

/* The records of TLS begin with their type and the version 3.x, where numbers between servers never do,
 * but would pass for the id of a server before 3.5. */
bool zk_peer_link_log_tls(const zk_peer_link_t *link, int64_t sid, const char *port,
                          const uint8_t *data, size_t size)
{
    if (link->stream.layer != NULL || size < 2 || data[0] < 0x14 || data[0] > 0x18 || data[1] != 3)
        return false;
    zk_peer_link_refuse(
        link, sid, port, false,
        "it speaks TLS, and this server does not: set portUnification=true, and the "
        "certificates with ssl.quorum.*");
    return true;
}

bool zk_peer_link_is_with(const zk_peer_link_t *link, int64_t sid, const char *port)
{
    const zk_peers_sasl_t *sasl = &link->peers->options.sasl;
    zk_note_t note;

    if (link->checks_host && !zk_peer_link_is_certified(link, sid, &note)) {
        zk_peer_link_refuse(link, sid, port, false, note.text);
        return false;
    }
    if (link->principal == NULL || sasl->realm == NULL ||
        zk_peer_principal_is_server(link->peers, link->principal, sid, &note))
        return true;
    zk_peer_link_refuse(link, sid, port, !sasl->is_required, note.text);
    return !sasl->is_required;
}

void zk_peer_link_free(zk_peer_link_t *link)
{
    zk_peer_login_drop(link);
    zk_free(link->principal);
    zk_buffer_free(&link->out);
    apr_pool_destroy(link->pool);
}
