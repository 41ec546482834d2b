/* guest.c -- sockets of other modules served in the same pass: the links between servers.
 *
 * A guest is only polled; its owner reads and writes its socket.  There are tens of guests, not
 * thousands, so each is a small allocation of its own.
 *
 * A guest may be removed while the results of a wait are being processed, by its own READY or by
 * another's, and a result for it may still follow: it is then only marked, and freed at the end of
 * the pass.
 *
 * Interest in writing includes interest in errors, because select reports a failed connect that
 * way.
 *
 * The stream of a guest may need other events than those of its socket, and may hold input that poll
 * does not report (transport/stream.h).  Its owner notices neither. */
#include "net/net_internal.h"

#include "base/log.h"

#define ERRORS (APR_POLLERR | APR_POLLHUP | APR_POLLNVAL)

static apr_int16_t events_of(const zk_net_guest_t *guest)
{
    apr_int16_t events = 0;

    if ((guest->want & ZK_NET_GUEST_READ) != 0)
        events |= APR_POLLIN;
    if ((guest->want & ZK_NET_GUEST_WRITE) != 0)
        events |= APR_POLLOUT | APR_POLLERR;
    return guest->stream != NULL ? zk_stream_events(guest->stream, events) : events;
}

static void unwatch(zk_net_guest_t *guest)
{
    if (guest->registered)
        (void)apr_pollset_remove(guest->net->pollset, &guest->poll);
    guest->registered = false;
}

/* Poll for the wanted events.  Without any the socket is not polled at all, since some systems
 * would report a hang-up repeatedly. */
static apr_status_t watch(zk_net_guest_t *guest)
{
    apr_int16_t events = events_of(guest);
    apr_status_t rv = APR_SUCCESS;

    if (guest->stream != NULL && zk_relay_of(guest->stream) != NULL) {
        unwatch(guest);
        zk_relay_watch(guest->stream, events != 0 ? guest : NULL,
                       events & (APR_POLLIN | APR_POLLOUT));
        guest->relayed = true;
        return rv;
    }
    if (guest->stream != NULL && guest->stream->has_pending &&
        (guest->want & ZK_NET_GUEST_READ) != 0)
        guest->is_pending = guest->net->has_pending_guests = true;
    if (guest->registered && guest->poll.reqevents == events)
        return rv;
    unwatch(guest);
    guest->poll.reqevents = events;
    if (events != 0) {
        rv = apr_pollset_add(guest->net->pollset, &guest->poll);
        guest->registered = rv == APR_SUCCESS;
    }
    return rv;
}

static apr_status_t add(zk_net_guest_t **out, zk_net_t *net, apr_socket_t *socket,
                        const zk_stream_t *stream, unsigned want,
                        void (*ready)(void *baton, unsigned what), void *baton, zk_note_t *note)
{
    zk_net_guest_t *guest = zk_calloc(1, sizeof(*guest));
    apr_status_t rv;

    ZK_ASSERT(ready != NULL);
    guest->kind = ZK_NET_KIND_GUEST;
    guest->net = net;
    guest->stream = stream;
    guest->poll.p = net->pool;
    guest->poll.desc_type = APR_POLL_SOCKET;
    guest->poll.desc.s = socket;
    guest->poll.client_data = guest;
    guest->want = want;
    guest->ready = ready;
    guest->baton = baton;
    rv = watch(guest);
    if (rv != APR_SUCCESS) {
        zk_free(guest);
        return zk_note(note, rv, "cannot wait for a socket");
    }
    guest->next = net->guests;
    if (net->guests != NULL)
        net->guests->prev = guest;
    net->guests = guest;
    *out = guest;
    return APR_SUCCESS;
}

apr_status_t zk_net_guest_add(zk_net_guest_t **guest, zk_net_t *net, const zk_stream_t *stream,
                              unsigned want, void (*ready)(void *baton, unsigned what), void *baton,
                              zk_note_t *note)
{
    return add(guest, net, stream->socket, stream, want, ready, baton, note);
}

apr_status_t zk_net_guest_listen(zk_net_guest_t **guest, zk_net_t *net, apr_socket_t *socket,
                                 void (*ready)(void *baton, unsigned what), void *baton,
                                 zk_note_t *note)
{
    return add(guest, net, socket, NULL, ZK_NET_GUEST_READ, ready, baton, note);
}

void zk_net_guest_want(zk_net_guest_t *guest, unsigned want)
{
    ZK_ASSERT(guest->kind == ZK_NET_KIND_GUEST && !guest->removed);
    guest->want = want;
    if (watch(guest) != APR_SUCCESS)
        zk_error("a socket between servers cannot be waited for");
}

void zk_net_guest_remove(zk_net_guest_t *guest)
{
    zk_net_t *net = guest->net;

    ZK_ASSERT(guest->kind == ZK_NET_KIND_GUEST && !guest->removed);
    unwatch(guest);
    if (guest->relayed)
        zk_relay_watch(guest->stream, NULL, 0);
    guest->removed = true;
    if (guest->prev != NULL)
        guest->prev->next = guest->next;
    else
        net->guests = guest->next;
    if (guest->next != NULL)
        guest->next->prev = guest->prev;
    guest->prev = NULL;
    guest->next = net->removed_guests;
    net->removed_guests = guest;
}

void zk_guest_event(zk_net_guest_t *guest, apr_int16_t events)
{
    unsigned what = 0;

    if (guest->removed || (!guest->registered && !guest->relayed))
        return;
    if (guest->stream != NULL)
        events = zk_stream_ready(guest->stream, events);
    if ((events & (APR_POLLIN | ERRORS)) != 0)
        what |= ZK_NET_GUEST_READ;
    if ((events & APR_POLLOUT) != 0)
        what |= ZK_NET_GUEST_WRITE;
    if (what != 0)
        guest->ready(guest->baton, what);
    if (!guest->removed && guest->stream != NULL && guest->stream->layer != NULL)
        zk_net_guest_want(guest, guest->want);
}

void zk_guest_serve_pending(zk_net_t *net)
{
    zk_net_guest_t *guest;

    if (!net->has_pending_guests)
        return;
    net->has_pending_guests = false;
    for (guest = net->guests; guest != NULL; guest = guest->next) {
        guest->is_due = guest->is_pending;
        guest->is_pending = false;
    }
    do { /* from the first one again, since READY may remove any guest */
        for (guest = net->guests; guest != NULL && !guest->is_due; guest = guest->next)
            ;
        if (guest != NULL) {
            guest->is_due = false;
            guest->ready(guest->baton, ZK_NET_GUEST_READ);
            if (!guest->removed)
                zk_net_guest_want(guest, guest->want);
        }
    } while (guest != NULL);
}

void zk_guest_bury(zk_net_t *net)
{
    while (net->removed_guests != NULL) {
        zk_net_guest_t *guest = net->removed_guests;

        net->removed_guests = guest->next;
        zk_free(guest);
    }
}

void zk_guest_free_all(zk_net_t *net)
{
    zk_guest_bury(net);
    while (net->guests != NULL) {
        zk_net_guest_t *guest = net->guests;

        net->guests = guest->next;
        zk_free(guest);
    }
}
