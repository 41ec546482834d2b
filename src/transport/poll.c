/* poll.c -- waits for sockets, and merges the results of kqueue.  See poll.h.
 *
 * Facts: poll/unix/kqueue.c of APR. */
#include "transport/poll.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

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

apr_status_t zk_poll(apr_pollset_t *pollset, apr_interval_time_t timeout_us, apr_int32_t *count,
                     const apr_pollfd_t **found)
{
    apr_status_t rv = apr_pollset_poll(pollset, timeout_us, count, found);

    /* The entries are copies, which APR does not read again. */
    if (rv == APR_SUCCESS && *count > 0 && strcmp(apr_pollset_method_name(pollset), "kqueue") == 0)
        *count = zk_poll_merge((apr_pollfd_t *)(uintptr_t)*found, *count);
    return rv;
}
