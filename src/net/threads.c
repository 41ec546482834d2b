/* threads.c -- lets threads read and write the sockets of connections, as ioThreads says.
 *
 * Each thread costs a wake-up for a batch of requests, which pays when the main thread's processor is the
 * limit and there are others.  Encryption costs more than that: it is done by a thread on small machines
 * too, unless ioThreads is 0. */
#include "net/net_internal.h"

#include <string.h>

#include "base/bytes.h"
#include "base/plat.h"
#include "wire/frame.h"

enum { CORES_SMALL = 2, THREADS_USUAL = 4, THREADS_MOST = 16 };

#define BYTES_PER_THREAD (INT64_C(256) << 20) /* a small container on a large machine gets no further threads */

int zk_net_automatic_threads(int cores, int64_t memory_bytes, bool has_layer)
{
    int threads = cores / 4 < THREADS_MOST ? cores / 4 : THREADS_MOST;

    if (cores <= CORES_SMALL)
        return has_layer ? 1 : 0;
    if (threads > memory_bytes / BYTES_PER_THREAD)
        threads = (int)(memory_bytes / BYTES_PER_THREAD);
    if (threads > THREADS_USUAL)
        return threads;
    return cores / 2 < THREADS_USUAL ? cores / 2 : THREADS_USUAL;
}

/* The other methods visit every socket in each pass, which is better left to the threads. */
static bool ignores_idle_sockets(apr_pollset_t *pollset)
{
    const char *method = apr_pollset_method_name(pollset);

    return strcmp(method, "epoll") == 0 || strcmp(method, "kqueue") == 0;
}

static void wake(void *baton)
{
    zk_net_wake(baton);
}

apr_status_t zk_net_thread_layer(const zk_layer_t **made, zk_net_t *net, const zk_layer_t *layer,
                                 zk_relay_completes_t *completes, zk_note_t *note)
{
    int threads = net->options.io_threads;
    apr_status_t rv = APR_SUCCESS;

    if (threads < 0)
        threads = zk_net_automatic_threads(plat_cpu_count(), plat_memory_max_bytes(), layer != NULL);
    *made = layer;
    if (threads == 0)
        return APR_SUCCESS;
    if (net->relay == NULL)
        rv = zk_relay_create(&net->relay, threads, wake, net);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot start %d threads for sockets (ioThreads)", threads);
    if (ignores_idle_sockets(net->pollset))
        zk_relay_share_pollset(net->relay, net->pollset);
    *made = zk_relay_layer(net->relay, layer, completes, net);
    return APR_SUCCESS;
}

apr_status_t zk_net_guest_layer(const zk_layer_t **made, zk_net_t *net, const zk_layer_t *layer,
                                zk_note_t *note)
{
    return zk_net_thread_layer(made, net, layer, NULL, note);
}

bool zk_net_completes_frame(const void *baton, zk_relay_place_t *place, const uint8_t *bytes,
                            size_t size)
{
    const zk_net_t *net = baton;
    bool any = place->is_lost;

    while (size > 0 && !place->is_lost) {
        bool is_head = place->head_bytes < (int)sizeof(place->head);

        if (is_head) {
            place->head = place->head << 8 | *bytes;
            if (++place->head_bytes == (int)sizeof(place->head))
                place->missing += zk_long_xids_uncounted(place->head);
        }
        if (place->missing > 0) {
            size_t part = is_head ? 1 : size < place->missing ? size : place->missing;

            bytes += part;
            size -= part;
            place->missing -= (uint32_t)part;
            any = any || place->missing == 0;
            continue;
        }
        place->prefix = place->prefix << 8 | *bytes++;
        size--;
        if (++place->prefix_bytes < ZK_FRAME_PREFIX_BYTES)
            continue;
        place->prefix_bytes = 0;
        place->missing = place->prefix;
        /* A four-letter word is no length either. */
        place->is_lost =
            (int32_t)place->prefix <= 0 || (int32_t)place->prefix > net->options.frame_bytes_max;
        any = any || place->is_lost;
    }
    return any;
}
