/* host_facts.c -- asks the system for host, release and user. */
#include "base/host_facts.h"

#include <apr_file_info.h>
#include <apr_network_io.h>
#include <apr_user.h>

#include "base/plat_release.h"

static const char *host_name(apr_pool_t *pool)
{
    char *name = apr_pcalloc(pool, APRMAXHOSTLEN + 1);

    return apr_gethostname(name, APRMAXHOSTLEN, pool) == APR_SUCCESS ? name : NULL;
}

static void read_user(zk_host_facts_t *facts, apr_pool_t *pool)
{
    apr_uid_t user;
    apr_gid_t group;
    char *name = NULL;
    char *home = NULL;
    char *directory = NULL;

    if (apr_uid_current(&user, &group, pool) != APR_SUCCESS ||
        apr_uid_name_get(&name, user, pool) != APR_SUCCESS)
        name = NULL;
    if (name == NULL || apr_uid_homepath_get(&home, name, pool) != APR_SUCCESS)
        home = NULL;
    if (apr_filepath_get(&directory, APR_FILEPATH_NATIVE, pool) != APR_SUCCESS)
        directory = NULL;
    facts->user_name = name;
    facts->user_home = home;
    facts->user_dir = directory;
}

void zk_host_facts_read(zk_host_facts_t *facts, apr_pool_t *pool)
{
    facts->host_name = host_name(pool);
    facts->os_name = ZK_BUILD_SYSTEM;
    facts->os_arch = ZK_BUILD_PROCESSOR;
    facts->os_version = plat_system_release(pool);
    read_user(facts, pool);
}
