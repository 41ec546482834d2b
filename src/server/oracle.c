/* oracle.c -- reads the file that says whether this server may go on without the other one of two.
 *
 * The thread is detached, because it may wait for the file for ever.  The memory is freed when both
 * the thread and the owner have released it.
 *
 * Facts: upstream QuorumOracleMaj.java (askOracle). */
#include "server/oracle.h"

#include <stdatomic.h>
#include <string.h>
#include <apr_time.h>

#include "base/file.h"
#include "base/plat.h"
#include "base/status.h"

struct zk_oracle {
    atomic_int references; /* the owner's and the thread's */
    atomic_bool is_stopped;
    _Atomic(int64_t) valid_until_ms; /* monotonic; 0: nothing is granted */
    char path[];
};

static bool reads_one(const char *path)
{
    apr_pool_t *pool;
    char *text;
    bool is_one;

    apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL);
    (void)zk_file_read(&text, NULL, path, 1, pool, NULL); /* an unreadable file grants nothing */
    is_one = text[0] == '1';
    apr_pool_destroy(pool);
    return is_one;
}

static void release(zk_oracle_t *oracle)
{
    if (atomic_fetch_sub(&oracle->references, 1) == 1)
        zk_free(oracle);
}

static void run(void *baton)
{
    zk_oracle_t *oracle = baton;

    plat_thread_set_name("zk-oracle");
    while (!atomic_load(&oracle->is_stopped)) {
        int64_t asked_ms = plat_monotonic_ms();
        bool grants = reads_one(oracle->path);

        atomic_store(&oracle->valid_until_ms, grants ? asked_ms + ZK_ORACLE_VALID_MS : 0);
        apr_sleep((apr_interval_time_t)ZK_ORACLE_READ_MS * 1000);
    }
    release(oracle);
}

apr_status_t zk_oracle_start(zk_oracle_t **out, const char *path)
{
    size_t path_bytes = strlen(path) + 1;
    zk_oracle_t *oracle = zk_malloc(sizeof(*oracle) + path_bytes);
    plat_thread_t thread;
    apr_status_t rv;

    memcpy(oracle->path, path, path_bytes);
    atomic_init(&oracle->references, 2);
    atomic_init(&oracle->is_stopped, false);
    atomic_init(&oracle->valid_until_ms, 0);
    rv = plat_thread_start(&thread, run, oracle);
    if (rv != APR_SUCCESS) {
        zk_free(oracle);
        return rv;
    }
    plat_thread_detach(thread);
    *out = oracle;
    return APR_SUCCESS;
}

bool zk_oracle_grants(const zk_oracle_t *oracle, int64_t mono_ms)
{
    return mono_ms < atomic_load(&oracle->valid_until_ms);
}

void zk_oracle_stop(zk_oracle_t *oracle)
{
    if (oracle == NULL)
        return;
    atomic_store(&oracle->is_stopped, true);
    release(oracle);
}
