/* dialer.c -- connects to one of several addresses, in overlapping attempts.  See dialer.h. */
#include "transport/dialer.h"

#include <string.h>
#include <apr_strings.h>

#include "transport/family.h"
#include "transport/socket.h"

enum {
    CHECK_ONE_MS = 100,   /* not every system reports a refused connection to poll */
    CHECK_SEVERAL_MS = 10 /* the caller may be waiting for the oldest attempt only */
};

zk_dialer_t *zk_dialer_create(const zk_dialer_options_t *options, apr_pool_t *pool)
{
    zk_dialer_t *dialer = apr_pcalloc(pool, sizeof(*dialer));

    dialer->options = *options;
    dialer->pool = pool;
    dialer->targets = apr_array_make(pool, 2, sizeof(zk_dialer_target_t));
    return dialer;
}

/* ---- addresses ---- */

void zk_dialer_add(zk_dialer_t *dialer, apr_sockaddr_t *address, const char *name, int tag)
{
    for (int i = 0; i < dialer->targets->nelts; i++) {
        const zk_dialer_target_t *known = &APR_ARRAY_IDX(dialer->targets, i, zk_dialer_target_t);

        if (known->tag == tag && apr_sockaddr_equal(known->address, address))
            return;
    }
    APR_ARRAY_PUSH(dialer->targets, zk_dialer_target_t) =
        (zk_dialer_target_t){address, apr_pstrdup(dialer->pool, name), tag};
    dialer->due_ms = 0;
}

void zk_dialer_add_all(zk_dialer_t *dialer, apr_sockaddr_t *addresses, const char *name, int tag)
{
    const apr_int32_t preferred = zk_families_preferred(addresses);

    for (apr_sockaddr_t *address = addresses; address != NULL; address = address->next)
        if (address->family == preferred)
            zk_dialer_add(dialer, address, name, tag);
    for (apr_sockaddr_t *address = addresses; address != NULL; address = address->next)
        if (address->family != preferred)
            zk_dialer_add(dialer, address, name, tag);
}

bool zk_dialer_has_untried(const zk_dialer_t *dialer)
{
    return dialer->started < dialer->targets->nelts;
}

/* ---- one attempt ---- */

static void remove_attempt(zk_dialer_t *dialer, int index)
{
    zk_dialer_attempt_t *attempt = &dialer->attempts[index];

    zk_stream_close(&attempt->stream);
    dialer->attempts_count--;
    memmove(attempt, attempt + 1, (size_t)(dialer->attempts_count - index) * sizeof(*attempt));
}

/* The attempt with INDEX has failed with RV; REJECTION is the reason that a layer or the caller gave, or NULL. */
static void fail_attempt(zk_dialer_t *dialer, int index, apr_status_t rv, const char *rejection)
{
    zk_dialer_progress_t progress = ZK_DIALER_NO_RESPONSE;

    if (rejection != NULL) {
        progress = ZK_DIALER_REJECTED;
        zk_note(&dialer->rejection, APR_SUCCESS, "%s", rejection);
    } else if (APR_STATUS_IS_ECONNREFUSED(rv) || APR_STATUS_IS_ECONNRESET(rv) || APR_STATUS_IS_EOF(rv)) {
        progress = ZK_DIALER_HOST_REACHED;
    }
    if (progress >= dialer->progress) {
        dialer->progress = progress;
        dialer->status = rv;
        dialer->failed = dialer->attempts[index].target;
    }
    remove_attempt(dialer, index);
    dialer->target = dialer->failed;
    dialer->next_ms = dialer->due_ms = 0;
}

static void start_attempt(zk_dialer_t *dialer, int64_t now_ms)
{
    zk_dialer_attempt_t *attempt;
    apr_status_t rv;

    if (dialer->attempts_count == ZK_DIALER_ATTEMPTS_MAX)
        fail_attempt(dialer, 0, APR_TIMEUP, NULL);
    attempt = &dialer->attempts[dialer->attempts_count++];
    *attempt = (zk_dialer_attempt_t){.target = APR_ARRAY_IDX(dialer->targets, dialer->started, zk_dialer_target_t)};
    if (dialer->started++ == 0)
        dialer->first_ms = now_ms;
    dialer->last_ms = now_ms;
    dialer->next_ms = now_ms + ZK_DIALER_STAGGER_MS;
    rv = zk_stream_connect(&attempt->stream, attempt->target.address, dialer->options.layer, attempt->target.name,
                           dialer->pool);
    if (rv == APR_SUCCESS && dialer->options.keepalive)
        rv = zk_socket_tune(attempt->stream.socket, true);
    if (rv != APR_SUCCESS)
        fail_attempt(dialer, dialer->attempts_count - 1, rv, NULL);
}

/* What poll reports now about the TCP connection that STREAM is opening. */
static apr_int16_t connect_events(const zk_stream_t *stream)
{
    apr_pollfd_t fd = {.desc_type = APR_POLL_SOCKET, .desc.s = stream->socket, .reqevents = APR_POLLOUT};
    apr_int32_t count = 0;

    if (!stream->is_connecting || apr_poll(&fd, 1, &count, 0) != APR_SUCCESS || count == 0)
        return 0;
    return fd.rtnevents;
}

/* Continue the attempt with INDEX, as zk_stream_continue; it is removed if it fails. */
static apr_status_t continue_attempt(zk_dialer_t *dialer, int index)
{
    const zk_dialer_options_t *options = &dialer->options;
    zk_dialer_attempt_t *attempt = &dialer->attempts[index];
    apr_status_t rv = zk_stream_continue(&attempt->stream, connect_events(&attempt->stream));
    zk_note_t why = {""};

    if (rv == APR_SUCCESS && options->accepts != NULL &&
        !options->accepts(options->baton, &attempt->stream, attempt->target.tag, &why)) {
        rv = APR_EACCES;
        fail_attempt(dialer, index, rv, why.text);
    } else if (rv != APR_SUCCESS && !APR_STATUS_IS_EAGAIN(rv)) {
        fail_attempt(dialer, index, rv, zk_stream_failure(&attempt->stream));
    }
    return rv;
}

/* ---- all attempts ---- */

const zk_stream_t *zk_dialer_stream(const zk_dialer_t *dialer, int index)
{
    return index < dialer->attempts_count ? &dialer->attempts[index].stream : NULL;
}

bool zk_dialer_is_in_handshake(const zk_dialer_t *dialer)
{
    for (int i = 0; dialer->options.layer != NULL && i < dialer->attempts_count; i++)
        if (!dialer->attempts[i].stream.is_connecting)
            return true;
    return false;
}

void zk_dialer_abandon(zk_dialer_t *dialer)
{
    while (dialer->attempts_count > 0)
        fail_attempt(dialer, 0, APR_TIMEUP, NULL);
}

/* When the next attempt starts; INT64_MAX: there is none, or it waits for a handshake. */
static int64_t next_start_ms(const zk_dialer_t *dialer)
{
    if (!zk_dialer_has_untried(dialer) || (!dialer->options.overlaps_handshakes && zk_dialer_is_in_handshake(dialer)))
        return INT64_MAX;
    return dialer->next_ms;
}

/* Move the connection of the attempt with INDEX to STREAM, and close the others. */
static void take_attempt(zk_dialer_t *dialer, int index, zk_stream_t *stream)
{
    dialer->target = dialer->attempts[index].target;
    *stream = dialer->attempts[index].stream;
    dialer->attempts[index].stream = (zk_stream_t){0};
    while (dialer->attempts_count > 0)
        remove_attempt(dialer, 0);
}

apr_status_t zk_dialer_continue(zk_dialer_t *dialer, int64_t now_ms, zk_stream_t *stream)
{
    for (int i = 0; i < dialer->attempts_count;) {
        apr_status_t rv = continue_attempt(dialer, i);

        if (rv == APR_SUCCESS) {
            take_attempt(dialer, i, stream);
            return rv;
        }
        if (APR_STATUS_IS_EAGAIN(rv))
            i++;
    }
    while (now_ms >= next_start_ms(dialer))
        start_attempt(dialer, now_ms);
    if (dialer->attempts_count == 0)
        return dialer->status != APR_SUCCESS ? dialer->status : ZK_E_NOT_FOUND;
    dialer->target = dialer->attempts[0].target;
    dialer->due_ms = now_ms + (dialer->attempts_count > 1 ? CHECK_SEVERAL_MS : CHECK_ONE_MS);
    if (next_start_ms(dialer) < dialer->due_ms)
        dialer->due_ms = next_start_ms(dialer);
    return APR_EAGAIN;
}
