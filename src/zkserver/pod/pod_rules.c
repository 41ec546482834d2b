/* pod_rules.c -- reloads the server of a pod when its subtree rules change.
 *
 * Kubernetes replaces the files of a ConfigMap or Secret in a running pod, and sends no signal.  The replacement is
 * atomic, so a partly written file is never applied.  That is not true elsewhere, so only a pod does this. */
#include "zkserver/pod/pod_rules.h"

#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/log.h"
#include "base/plat.h"
#include "zkserver/control/stop_signal.h"

enum { PAUSE_MS = 1000 };

typedef struct rules_file {
    apr_pool_t *pool; /* has this structure, and belongs to the thread */
    const char *path;
} rules_file_t;

static bool is_same(const apr_finfo_t *a, const apr_finfo_t *b)
{
    return a->inode == b->inode && a->mtime == b->mtime && a->size == b->size;
}

/* The first check always reloads, because the file may have changed while the server was loading its data.  apr_stat
 * follows symbolic links, which is how Kubernetes switches to the new file. */
static void follow(void *baton)
{
    const apr_int32_t wanted = APR_FINFO_INODE | APR_FINFO_MTIME | APR_FINFO_SIZE;
    const rules_file_t *file = baton;
    apr_finfo_t applied = {}, current;

    while (zk_stop_signal_pause(PAUSE_MS)) {
        if (apr_stat(&current, file->path, wanted, file->pool) != APR_SUCCESS || is_same(&current, &applied))
            continue;
        applied = current;
        plat_reload_raise();
    }
    apr_pool_destroy(file->pool);
}

void zk_pod_follow_rules(const zk_config_t *config)
{
    plat_thread_t thread;
    rules_file_t *file;
    apr_pool_t *pool;

    if (config->subtree_rules_file == nullptr || plat_environment("PADDOCK_POD_HOST", config->pool) == nullptr)
        return;
    apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, nullptr);
    file = apr_palloc(pool, sizeof(*file));
    *file = (rules_file_t){pool, apr_pstrdup(pool, config->subtree_rules_file)};
    if (plat_thread_start(&thread, follow, file) == APR_SUCCESS) {
        plat_thread_detach(thread);
        return;
    }
    zk_error("Cannot start the thread that checks %s: run `zkserver reload` after a change", file->path);
    apr_pool_destroy(pool);
}
