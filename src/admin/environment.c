/* environment.c -- tells version, system and paths, which `envi` and the first lines of the log show.
 *
 * Keys are upstream's, because scripts search for them; a value that exists only in a Java machine is "<NA>", which is
 * what upstream itself prints for a missing one.
 *
 * Facts: upstream Environment.java, Version.java. */
#include "admin/environment.h"

#include <inttypes.h>
#include <stdio.h>

#include <apr_file_io.h>
#include <apr_pools.h>

#include "base/host_facts.h"
#include "base/plat.h"
#include "base/status.h"
#include "base/version.h"

#define NOT_AVAILABLE "<NA>"
#define MEGABYTE (1024 * 1024)

typedef struct visitor {
    void (*visit)(void *baton, const char *key, const char *value);
    void *baton;
} visitor_t;

static void put(const visitor_t *visitor, const char *key, const char *value)
{
    visitor->visit(visitor->baton, key, value != NULL ? value : NOT_AVAILABLE);
}

static const char *temp_dir(apr_pool_t *pool)
{
    const char *path = NULL;

    return apr_temp_dir_get(&path, pool) == APR_SUCCESS ? path : NULL;
}

static void put_memory(const visitor_t *visitor)
{
    char text[40] = NOT_AVAILABLE;
    int64_t bytes = plat_memory_resident_bytes();

    if (bytes >= 0)
        snprintf(text, sizeof(text), "%" PRId64 "MB", bytes / MEGABYTE);
    put(visitor, "os.memory.free", NULL);
    put(visitor, "os.memory.max", NULL);
    put(visitor, "os.memory.total", text);
}

void zk_environment_visit(void (*visit)(void *baton, const char *key, const char *value),
                          void *baton)
{
    visitor_t visitor = {visit, baton};
    zk_host_facts_t host;
    apr_pool_t *pool = NULL;

    if (apr_pool_create_ex(&pool, NULL, zk_pool_abort, NULL) != APR_SUCCESS)
        return;
    zk_host_facts_read(&host, pool);
    put(&visitor, "zookeeper.version", zk_version_line());
    put(&visitor, "host.name", host.host_name);
    put(&visitor, "java.version", NULL);
    put(&visitor, "java.vendor", NULL);
    put(&visitor, "java.home", NULL);
    put(&visitor, "java.class.path", NULL);
    put(&visitor, "java.library.path", NULL);
    put(&visitor, "java.io.tmpdir", temp_dir(pool));
    put(&visitor, "java.compiler", NULL);
    put(&visitor, "os.name", host.os_name);
    put(&visitor, "os.arch", host.os_arch);
    put(&visitor, "os.version", host.os_version);
    put(&visitor, "user.name", host.user_name);
    put(&visitor, "user.home", host.user_home);
    put(&visitor, "user.dir", host.user_dir);
    put_memory(&visitor);
    apr_pool_destroy(pool);
}
