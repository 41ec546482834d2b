/* poll.c -- waits for sockets, and normalises the results of kqueue and WSAPoll.  See poll.h.
 *
 * Facts: poll/unix/kqueue.c and poll.c of APR. */
#include "transport/poll.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/status.h"

enum { HALF_CLOSED_WAIT_US = 1000 };

/* ---- kqueue ---- */

static int compare_sockets(const void *one, const void *other)
{
    uintptr_t first = (uintptr_t)((const apr_pollfd_t *)one)->desc.s;
    uintptr_t second = (uintptr_t)((const apr_pollfd_t *)other)->desc.s;

    return (first > second) - (first < second);
}

apr_int32_t zk_poll_merge(apr_pollfd_t *found, apr_int32_t count)
{
    apr_int32_t kept = 0;

    qsort(found, (size_t)count, sizeof(*found), compare_sockets);
    for (apr_int32_t i = 0; i < count; i++) {
        if ((found[i].rtnevents & APR_POLLIN) != 0) /* the read tells an end or an error */
            found[i].rtnevents = APR_POLLIN;
        if (kept > 0 && found[kept - 1].desc.s == found[i].desc.s)
            found[kept - 1].rtnevents |= found[i].rtnevents;
        else
            found[kept++] = found[i];
    }
    return kept;
}

/* ---- WSAPoll ---- */

/* A hang-up without an error is only the end of the input.  Returns how many entries still have an event, and moves
 * them to the front.  If that is none, all COUNT entries stay in place. */
static apr_int32_t translate_hang_ups(apr_pollfd_t *found, apr_int32_t count)
{
    apr_int32_t kept = 0;

    for (apr_int32_t i = 0; i < count; i++) {
        if ((found[i].rtnevents & (APR_POLLHUP | APR_POLLERR | APR_POLLNVAL)) == APR_POLLHUP)
            found[i].rtnevents = (apr_int16_t)((found[i].rtnevents | APR_POLLIN) & found[i].reqevents);
        if (found[i].rtnevents != 0)
            found[kept++] = found[i];
    }
    return kept;
}

/* The *COUNT entries in *FOUND are half-closed and would end every wait at once: wait briefly for the others. */
static apr_status_t poll_others(apr_pollset_t *pollset, apr_int32_t *count, const apr_pollfd_t **found)
{
    size_t removed = (size_t)*count;
    apr_pollfd_t *copies = memcpy(zk_malloc(removed * sizeof(*copies)), *found, removed * sizeof(*copies));
    apr_status_t rv;

    for (size_t i = 0; i < removed; i++)
        (void)apr_pollset_remove(pollset, &copies[i]);
    rv = apr_pollset_poll(pollset, HALF_CLOSED_WAIT_US, count, found);
    for (size_t i = 0; i < removed; i++) /* this method copies the entry, and fails only when the set is full */
        (void)apr_pollset_add(pollset, &copies[i]);
    zk_free(copies);
    if (rv == APR_SUCCESS)
        *count = translate_hang_ups((apr_pollfd_t *)(uintptr_t)*found, *count);
    return rv;
}

/* ---- any system ---- */

apr_status_t zk_poll(apr_pollset_t *pollset, apr_interval_time_t timeout_us, apr_int32_t *count,
                     const apr_pollfd_t **found)
{
    apr_status_t rv = apr_pollset_poll(pollset, timeout_us, count, found);
    const char *method = apr_pollset_method_name(pollset);
    apr_pollfd_t *entries;

    if (rv != APR_SUCCESS || *count == 0)
        return rv;
    entries = (apr_pollfd_t *)(uintptr_t)*found; /* they are copies, which APR does not read again */
    if (strcmp(method, "kqueue") == 0) {
        *count = zk_poll_merge(entries, *count);
    } else if (strcmp(method, "poll") == 0) {
        apr_int32_t kept = translate_hang_ups(entries, *count);

        if (kept == 0 && timeout_us != 0)
            return poll_others(pollset, count, found);
        *count = kept;
    }
    return rv;
}
