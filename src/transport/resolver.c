/* resolver.c -- looks up the addresses of names without blocking the caller.
 *
 * Threads are detached, so that one with a slow name server may outlive everything else.  What a
 * thread uses is therefore counted: the lookup has references of its caller and of its thread, the
 * resolver those of its owner and of all threads, and whoever drops the last one frees the memory.
 * Both have pools of their own, without a parent that could be destroyed meanwhile.  A mutex
 * prevents a thread from waking an owner that is gone. */
#include "transport/resolver.h"

#include <stdatomic.h>
#include <string.h>
#include <apr_strings.h>
#include <apr_thread_mutex.h>

#include "base/host.h"
#include "base/log.h"
#include "base/plat.h"
#include "base/status.h"
#include "transport/family.h"

struct zk_resolver {
    atomic_int references; /* the owner's and one per thread */
    apr_pool_t *pool;
    int threads_max;
    apr_thread_mutex_t *mutex;
    void (*wake)(void *baton); /* NULL: destroyed; protected by the mutex */
    void *baton;
};

typedef struct lookup_answer {
    zk_lookup_name_t name;
    apr_status_t status;
    apr_sockaddr_t *addresses;
} lookup_answer_t;

struct zk_lookup {
    atomic_int references; /* the caller's and the thread's */
    atomic_bool is_done;
    apr_pool_t *pool;
    zk_resolver_t *resolver; /* for the thread alone */
    zk_lookup_ask_fn_t *ask;
    int count;
    lookup_answer_t answers[]; /* only the thread uses them until it is done */
};

static apr_pool_t *make_pool(void)
{
    apr_pool_t *pool;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL) == APR_SUCCESS);
    return pool;
}

/* ---- the resolver ---- */

zk_resolver_t *zk_resolver_create(int threads_max, void (*wake)(void *baton), void *baton)
{
    apr_pool_t *pool = make_pool();
    zk_resolver_t *resolver = apr_pcalloc(pool, sizeof(*resolver));

    ZK_ASSERT(wake != NULL);
    resolver->pool = pool;
    resolver->threads_max = threads_max;
    resolver->wake = wake;
    resolver->baton = baton;
    ZK_ASSERT(apr_thread_mutex_create(&resolver->mutex, APR_THREAD_MUTEX_DEFAULT, pool) ==
              APR_SUCCESS);
    atomic_init(&resolver->references, 1);
    return resolver;
}

static void release_resolver(zk_resolver_t *resolver)
{
    if (atomic_fetch_sub(&resolver->references, 1) == 1)
        apr_pool_destroy(resolver->pool);
}

void zk_resolver_destroy(zk_resolver_t *resolver)
{
    ZK_ASSERT(apr_thread_mutex_lock(resolver->mutex) == APR_SUCCESS);
    resolver->wake = NULL;
    ZK_ASSERT(apr_thread_mutex_unlock(resolver->mutex) == APR_SUCCESS);
    release_resolver(resolver);
}

/* ---- lookups ---- */

/* The list ADDRESSES with those of FAMILY first, and otherwise in the same order. */
static apr_sockaddr_t *move_to_front(apr_sockaddr_t *addresses, apr_int32_t family)
{
    apr_sockaddr_t *front = NULL, *back = NULL, **front_end = &front, **back_end = &back;

    for (; addresses != NULL; addresses = addresses->next) {
        apr_sockaddr_t ***end = addresses->family == family ? &front_end : &back_end;

        **end = addresses;
        *end = &addresses->next;
    }
    *back_end = NULL;
    *front_end = back;
    return front;
}

apr_status_t zk_lookup_ask_system(apr_sockaddr_t **address, const char *name, uint16_t port,
                                  apr_pool_t *pool)
{
    const zk_families_t families = zk_families_get();
    apr_status_t rv;

    if (families == ZK_FAMILIES_IPV4_ONLY && strchr(name, ':') != NULL)
        return APR_EAFNOSUPPORT;
    rv = apr_sockaddr_info_get(address, name, families == ZK_FAMILIES_IPV4_ONLY ? APR_INET : APR_UNSPEC, port, 0, pool);
    /* A listener on localhost takes the preferred address, and Windows is slow to refuse the other one. */
    if (rv == APR_SUCCESS && (families == ZK_FAMILIES_IPV6_FIRST || zk_host_is_loopback(name)))
        *address = move_to_front(*address, zk_families_preferred(*address));
    return rv;
}

static zk_lookup_t *make_lookup(zk_lookup_ask_fn_t *ask, const zk_lookup_name_t *names, int count)
{
    apr_pool_t *pool = make_pool();
    zk_lookup_t *lookup =
        apr_pcalloc(pool, sizeof(*lookup) + (size_t)count * sizeof(lookup->answers[0]));
    int i;

    lookup->pool = pool;
    lookup->ask = ask;
    lookup->count = count;
    for (i = 0; i < count; i++)
        lookup->answers[i].name =
            (zk_lookup_name_t){apr_pstrdup(pool, names[i].host), names[i].port};
    atomic_init(&lookup->references, 1);
    atomic_init(&lookup->is_done, false);
    return lookup;
}

static void look_up(zk_lookup_t *lookup)
{
    int i;

    for (i = 0; i < lookup->count; i++) {
        lookup_answer_t *answer = &lookup->answers[i];

        answer->status =
            lookup->ask(&answer->addresses, answer->name.host, answer->name.port, lookup->pool);
    }
    atomic_store(&lookup->is_done, true);
}

static void run(void *baton)
{
    zk_lookup_t *lookup = baton;
    zk_resolver_t *resolver = lookup->resolver;

    plat_thread_set_name("zk-resolver");
    look_up(lookup);
    zk_lookup_drop(lookup);
    ZK_ASSERT(apr_thread_mutex_lock(resolver->mutex) == APR_SUCCESS);
    if (resolver->wake != NULL)
        resolver->wake(resolver->baton);
    ZK_ASSERT(apr_thread_mutex_unlock(resolver->mutex) == APR_SUCCESS);
    release_resolver(resolver);
}

/* Begin LOOKUP on a thread of its own. */
static apr_status_t start_thread(zk_resolver_t *resolver, zk_lookup_t *lookup)
{
    plat_thread_t thread;
    apr_status_t rv;

    if (atomic_load(&resolver->references) > resolver->threads_max) {
        zk_warn("'%s' is not looked up: %d lookups are waiting for an answer already",
                lookup->answers[0].name.host, resolver->threads_max);
        return ZK_E_FULL;
    }
    lookup->resolver = resolver;
    atomic_fetch_add(&lookup->references, 1);
    atomic_fetch_add(&resolver->references, 1);
    rv = plat_thread_start(&thread, run, lookup);
    if (rv == APR_SUCCESS) {
        plat_thread_detach(thread);
        return rv;
    }
    zk_warn("no thread could be started to look up '%s'", lookup->answers[0].name.host);
    atomic_fetch_sub(&lookup->references, 1);
    release_resolver(resolver);
    return rv;
}

apr_status_t zk_lookup_ask_reverse(apr_sockaddr_t **address, const char *name, uint16_t port,
                                   apr_pool_t *pool)
{
    apr_sockaddr_t *found;
    apr_sockaddr_t *back;
    char *host;
    apr_status_t rv = apr_sockaddr_info_get(&found, name, APR_UNSPEC, port, 0, pool);

    if (rv == APR_SUCCESS)
        rv = apr_getnameinfo(&host, found, 0);
    if (rv == APR_SUCCESS)
        rv = apr_sockaddr_info_get(&back, host, APR_UNSPEC, port, 0, pool);
    if (rv != APR_SUCCESS)
        return rv;
    while (back != NULL && !apr_sockaddr_equal(found, back))
        back = back->next;
    found->hostname = host;
    *address = found;
    return back != NULL ? APR_SUCCESS : ZK_E_NOT_FOUND;
}

static bool are_numeric(const zk_lookup_name_t *names, int count)
{
    int i;

    for (i = 0; i < count; i++)
        if (!zk_host_is_numeric(names[i].host))
            return false;
    return true;
}

zk_lookup_t *zk_lookup_wait(zk_lookup_ask_fn_t *ask, const zk_lookup_name_t *names, int count)
{
    zk_lookup_t *lookup = make_lookup(ask, names, count);

    look_up(lookup);
    return lookup;
}

zk_lookup_t *zk_lookup_start(zk_resolver_t *resolver, zk_lookup_ask_fn_t *ask,
                             const zk_lookup_name_t *names, int count)
{
    zk_lookup_t *lookup;
    apr_status_t rv;
    int i;

    if (ask != zk_lookup_ask_reverse && are_numeric(names, count))
        return zk_lookup_wait(ask, names, count);
    lookup = make_lookup(ask, names, count);
    rv = start_thread(resolver, lookup);
    if (rv == APR_SUCCESS)
        return lookup;
    for (i = 0; i < count; i++)
        lookup->answers[i].status = rv;
    atomic_store(&lookup->is_done, true);
    return lookup;
}

bool zk_lookup_is_done(const zk_lookup_t *lookup)
{
    return atomic_load(&lookup->is_done);
}

const char *zk_lookup_host(const zk_lookup_t *lookup, int index)
{
    return lookup->answers[index].name.host;
}

apr_status_t zk_lookup_result(const zk_lookup_t *lookup, int index, apr_sockaddr_t **addresses)
{
    const lookup_answer_t *answer;

    ZK_ASSERT(zk_lookup_is_done(lookup) && index >= 0 && index < lookup->count);
    answer = &lookup->answers[index];
    *addresses = answer->status == APR_SUCCESS ? answer->addresses : NULL;
    return answer->status;
}

void zk_lookup_drop(zk_lookup_t *lookup)
{
    if (lookup != NULL && atomic_fetch_sub(&lookup->references, 1) == 1)
        apr_pool_destroy(lookup->pool);
}
