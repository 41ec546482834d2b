/* threads.c -- starts, runs and ends the two threads of a threaded handle.
 *
 * The I/O thread runs the session until the handle is closing, then closes the client, which
 * completes all outstanding requests, and ends.  The deliverer thread calls watchers and
 * completions until the I/O thread has ended and the outbox is empty.
 *
 * The thread that closes the handle joins both.  If that is the deliverer itself, inside a
 * callback, it is detached.  When the callback has returned, it delivers the rest and frees the handle. */
#include "libpaddock/session.h"

enum { TURN_MS = 1000 };

static void run_io(void *baton)
{
    zhandle_t *zh = baton;
    bool is_closing = false;

    plat_thread_set_name("zk-io");
    while (!is_closing) {
        zk_api_turn(zh, TURN_MS);
        zk_api_lock(zh);
        is_closing = zh->is_closing;
        zk_api_unlock(zh);
    }
    zk_api_end(zh);
    zk_api_lock(zh);
    zh->is_io_done = true;
    apr_thread_cond_broadcast(zh->deliveries);
    apr_thread_cond_broadcast(zh->calls);
    zk_api_unlock(zh);
}

/* Wait for an item to deliver; false when no more will come. */
static bool wait_for_delivery(zhandle_t *zh)
{
    bool found;

    zk_api_lock(zh);
    while (zh->outbox.first == NULL && !zh->is_io_done)
        apr_thread_cond_wait(zh->deliveries, zh->lock);
    found = zh->outbox.first != NULL;
    zk_api_unlock(zh);
    return found;
}

/* Free ZH as soon as no other thread is inside one of its calls. */
static void free_when_unused(zhandle_t *zh)
{
    zk_api_lock(zh);
    while (zh->callers > 0)
        apr_thread_cond_wait(zh->calls, zh->lock);
    zk_api_unlock(zh);
    zk_api_free(zh);
}

static void run_deliverer(void *baton)
{
    zhandle_t *zh = baton;

    plat_thread_set_name("zk-callbacks");
    while (!zh->is_orphan && wait_for_delivery(zh))
        zk_api_deliver_all(zh);
    if (zh->is_orphan) {
        plat_thread_t self = zh->deliverer; /* callbacks and callers use it until now */

        free_when_unused(zh);
        plat_thread_detach(self);
    }
}

apr_status_t zk_threads_start(zhandle_t *zh)
{
    apr_status_t rv = plat_thread_start(&zh->io_thread, run_io, zh);

    if (rv != APR_SUCCESS)
        return rv;
    rv = plat_thread_start(&zh->deliverer, run_deliverer, zh);
    if (rv != APR_SUCCESS) {
        zk_api_lock(zh);
        zh->is_closing = true;
        zk_client_wake(zh->client);
        zk_api_unlock(zh);
        plat_thread_join(zh->io_thread);
    }
    return rv;
}

void zk_threads_close(zhandle_t *zh)
{
    plat_thread_join(zh->io_thread);
    if (plat_thread_is_current(zh->deliverer)) {
        zh->is_orphan = true;
        return;
    }
    plat_thread_join(zh->deliverer);
    free_when_unused(zh);
}
