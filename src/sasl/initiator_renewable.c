/* initiator_renewable.c -- lets new logins use other credentials while earlier ones still use theirs.
 *
 * Credentials are counted: they are freed when others have taken their place and their last login has ended. */
#include <apr_pools.h>
#include <apr_thread_mutex.h>

#include "sasl/initiator.h"

typedef struct credentials {
    zk_sasl_initiator_t *initiator;
    int users; /* logins, and the renewable initiator */
} credentials_t;

typedef struct renewable {
    zk_sasl_initiator_t functions;
    apr_pool_t *pool;
    apr_thread_mutex_t *lock; /* of all below */
    credentials_t *newest;
} renewable_t;

typedef struct renewable_login {
    zk_sasl_login_t functions;
    renewable_t *renewable;
    credentials_t *credentials;
    zk_sasl_login_t *inner; /* NULL: it could not begin */
} renewable_login_t;

static credentials_t *count(zk_sasl_initiator_t *initiator)
{
    credentials_t *counted = zk_calloc(1, sizeof(*counted));

    counted->initiator = initiator;
    counted->users = 1;
    return counted;
}

static void release(renewable_t *renewable, credentials_t *credentials)
{
    bool is_last;

    apr_thread_mutex_lock(renewable->lock);
    is_last = --credentials->users == 0;
    apr_thread_mutex_unlock(renewable->lock);
    if (!is_last)
        return;
    zk_sasl_initiator_destroy(credentials->initiator);
    zk_free(credentials);
}

/* ---- a login ---- */

static apr_status_t step(zk_sasl_login_t *functions, zk_str_t received, zk_str_t *token,
                         zk_note_t *note)
{
    return zk_sasl_login_step(((renewable_login_t *)functions)->inner, received, token, note);
}

static void end(zk_sasl_login_t *functions)
{
    renewable_login_t *login = (renewable_login_t *)functions;

    zk_sasl_login_end(login->inner);
    release(login->renewable, login->credentials);
    zk_free(login);
}

static apr_status_t begin(zk_sasl_login_t **made, const zk_sasl_initiator_t *functions,
                          const char *host, zk_str_t *token, zk_note_t *note)
{
    renewable_t *renewable = (renewable_t *)(uintptr_t)functions;
    renewable_login_t *login = zk_calloc(1, sizeof(*login));

    login->functions = (zk_sasl_login_t){step, end};
    login->renewable = renewable;
    apr_thread_mutex_lock(renewable->lock);
    login->credentials = renewable->newest;
    login->credentials->users++;
    apr_thread_mutex_unlock(renewable->lock);
    *made = &login->functions;
    return zk_sasl_login_begin(&login->inner, login->credentials->initiator, host, token, note);
}

/* ---- the initiator ---- */

static void destroy(zk_sasl_initiator_t *functions)
{
    renewable_t *renewable = (renewable_t *)functions;

    release(renewable, renewable->newest);
    apr_pool_destroy(renewable->pool);
}

apr_status_t zk_sasl_initiator_renewable(zk_sasl_initiator_t **made, zk_sasl_initiator_t *first)
{
    apr_pool_t *pool;
    renewable_t *renewable;
    apr_status_t rv;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL) == APR_SUCCESS);
    renewable = apr_pcalloc(pool, sizeof(*renewable));
    renewable->functions = (zk_sasl_initiator_t){.begin = begin, .destroy = destroy};
    renewable->pool = pool;
    rv = apr_thread_mutex_create(&renewable->lock, APR_THREAD_MUTEX_DEFAULT, pool);
    if (rv != APR_SUCCESS) {
        apr_pool_destroy(pool);
        return rv;
    }
    renewable->newest = count(first);
    *made = &renewable->functions;
    return APR_SUCCESS;
}

void zk_sasl_initiator_renew(zk_sasl_initiator_t *functions, zk_sasl_initiator_t *renewed)
{
    renewable_t *renewable = (renewable_t *)functions;
    credentials_t *newest = count(renewed);
    credentials_t *former;

    apr_thread_mutex_lock(renewable->lock);
    former = renewable->newest;
    renewable->newest = newest;
    apr_thread_mutex_unlock(renewable->lock);
    release(renewable, former);
}
