/* stop_signal.c -- receives the request to stop this process. */
#include "zkserver/stop_signal.h"

#include <apr_time.h>

#include "base/file_in_use.h"
#include "base/plat.h"

enum { POLL_MS = 100 };

/* A signal may come after all pools are destroyed. */
static zk_stopper_t stopper = ZK_STOPPER_INIT;
static atomic_bool has_come;

static void on_stop(void *baton, const char *reason)
{
    (void)baton;
    zk_stopper_stop(&stopper, reason);
    zk_file_set_stopping(true);
    atomic_store(&has_come, true);
}

void zk_stop_signal_listen(void)
{
    (void)plat_stop_listen(on_stop, NULL);
}

zk_stopper_t *zk_stop_signal_stopper(void)
{
    return &stopper;
}

bool zk_stop_signal_pause(int64_t ms)
{
    int64_t end_ms = plat_monotonic_ms() + ms;

    while (!atomic_load(&has_come) && plat_monotonic_ms() < end_ms)
        apr_sleep((apr_interval_time_t)POLL_MS * 1000);
    return !atomic_load(&has_come);
}
