/* stop_signal.c -- receives the request to stop this process. */
#include "zkserver/control/stop_signal.h"

#include <stdlib.h>
#include <apr_time.h>

#include "base/file_in_use.h"
#include "base/log.h"
#include "base/plat.h"
#include "base/plat_exit.h"

enum { POLL_MS = 100 };

/* A signal may come after all pools are destroyed. */
static zk_stopper_t stopper = ZK_STOPPER_INIT;
static atomic_bool has_come;
static atomic_bool needs_timer;

static void run_detached(void (*run)(void *baton))
{
    plat_thread_t thread;

    if (plat_thread_start(&thread, run, NULL) == APR_SUCCESS)
        plat_thread_detach(thread);
}

/* Unlike apr_sleep, this does not return early after a signal. */
static void sleep_seconds(int seconds)
{
    int64_t end_ms = plat_monotonic_ms() + (int64_t)seconds * 1000;

    while (plat_monotonic_ms() < end_ms)
        apr_sleep((apr_interval_time_t)POLL_MS * 1000);
}

static void log_timeout(void *baton)
{
    (void)baton;
    zk_log_name_thread("shutdown");
    zk_error("The shutdown did not finish within %d s, possibly because a disk hangs: exiting", ZK_STOP_TIMEOUT_S);
}

/* Exiting at any point is safe, because every acknowledged write is in the transaction log. */
static void exit_after_timeout(void *baton)
{
    (void)baton;
    sleep_seconds(ZK_STOP_TIMEOUT_S);
    run_detached(log_timeout); /* the log file may be on the disk that hangs */
    sleep_seconds(1);
    plat_exit_now(ZK_EXIT_UNEXPECTED);
}

static void on_stop(void *baton, const char *reason)
{
    (void)baton;
    if (atomic_exchange(&needs_timer, false))
        run_detached(exit_after_timeout);
    zk_stopper_stop(&stopper, reason);
    zk_file_set_stopping(true);
    atomic_store(&has_come, true);
}

void zk_stop_signal_listen(void)
{
    (void)plat_stop_listen(on_stop, NULL);
}

void zk_stop_signal_enable_timeout(void)
{
    atomic_store(&needs_timer, true);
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
