/* wait.c -- connects, writes and reads while the caller waits: for commands with nothing else to
 * do. */
#include "transport/wait.h"

#include "base/plat.h"
#include "transport/dialer.h"

enum { POLL_MS_MAX = 100 }; /* not every system reports a broken connection to poll */

/* Poll STREAM until it can do what is WANTED or END_MS has come, but not for long. */
static void poll_until(const zk_stream_t *stream, apr_int16_t wanted, int64_t end_ms)
{
    apr_pollfd_t fd = {.desc_type = APR_POLL_SOCKET,
                       .desc.s = stream->socket,
                       .reqevents = zk_stream_events(stream, wanted)};
    int64_t left_ms = end_ms - plat_monotonic_ms();
    apr_int32_t count = 0;

    left_ms = left_ms < 0 ? 0 : left_ms < POLL_MS_MAX ? left_ms : POLL_MS_MAX;
    (void)apr_poll(&fd, 1, &count, left_ms * 1000);
}

/* EAGAIN or EINTR: try again, unless END_MS has come. */
static bool goes_on(apr_status_t *rv, int64_t end_ms)
{
    if (!APR_STATUS_IS_EAGAIN(*rv) && !APR_STATUS_IS_EINTR(*rv))
        return false;
    if (plat_monotonic_ms() < end_ms)
        return true;
    *rv = APR_TIMEUP;
    return false;
}

apr_status_t zk_stream_connect_wait(zk_stream_t *stream, apr_sockaddr_t *addresses, const zk_layer_t *layer,
                                    const char *name, int32_t timeout_ms, apr_pool_t *pool)
{
    zk_dialer_t *dialer = zk_dialer_create(&(zk_dialer_options_t){.layer = layer}, pool);

    zk_dialer_add_all(dialer, addresses, name, 0);
    for (;;) {
        int64_t now_ms = plat_monotonic_ms();
        apr_status_t rv = zk_dialer_continue(dialer, now_ms, stream);
        int64_t end_ms = dialer->last_ms + timeout_ms;

        if (!APR_STATUS_IS_EAGAIN(rv))
            return rv;
        if (now_ms >= end_ms)
            zk_dialer_abandon(dialer);
        else
            poll_until(zk_dialer_stream(dialer, 0), APR_POLLOUT, dialer->due_ms < end_ms ? dialer->due_ms : end_ms);
    }
}

apr_status_t zk_stream_send_wait(zk_stream_t *stream, const void *bytes, size_t size,
                                 int32_t timeout_ms)
{
    int64_t end_ms = plat_monotonic_ms() + timeout_ms;
    apr_status_t rv = APR_SUCCESS;

    while (size > 0) {
        size_t part = size;

        rv = zk_stream_send(stream, bytes, &part);
        bytes = (const char *)bytes + part;
        size -= part;
        if (rv == APR_SUCCESS)
            end_ms = plat_monotonic_ms() + timeout_ms;
        else if (goes_on(&rv, end_ms))
            poll_until(stream, APR_POLLOUT, end_ms);
        else
            break;
    }
    return rv;
}

apr_status_t zk_stream_receive_wait(zk_stream_t *stream, void *bytes, size_t *size,
                                    int32_t timeout_ms)
{
    int64_t end_ms = plat_monotonic_ms() + timeout_ms;
    size_t most = *size;
    apr_status_t rv = zk_stream_receive(stream, bytes, size);

    while (goes_on(&rv, end_ms)) {
        poll_until(stream, APR_POLLIN, end_ms);
        *size = most;
        rv = zk_stream_receive(stream, bytes, size);
    }
    return rv;
}
