/* acceptor.c -- lets others log in here: chooses the mechanism, and keeps the state of each login.
 *
 * Invariants
 *   1. A login ends with its first failure, and with its success: every further token is refused.
 *   2. A name is there only after the mechanism has called zk_sasl_accept_prove.
 *   3. A renewed acceptor lives until a newer one has taken its place and its last login has ended. */
#include "sasl/acceptor.h"

#include <string.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "base/text.h"
#include "sasl/mechanism.h"

static const zk_sasl_mechanism_t *const mechanisms[] = {
    &zk_sasl_mechanism_digest_md5, &zk_sasl_mechanism_scram, &zk_sasl_mechanism_gssapi};

static const zk_sasl_mechanism_t *find(const char *name)
{
    size_t i;

    for (i = 0; i < sizeof(mechanisms) / sizeof(mechanisms[0]); i++)
        if (strcmp(mechanisms[i]->name, name) == 0)
            return mechanisms[i];
    return NULL;
}

bool zk_sasl_acceptor_can(const char *mechanism, zk_note_t *note)
{
    const zk_sasl_mechanism_t *found = find(mechanism);

    if (found == NULL)
        (void)zk_note(note, ZK_E_UNSUPPORTED, "the SASL mechanism %s is not known", mechanism);
    return found != NULL && found->can(note);
}

/* The pool of an acceptor ends, after its logins: so does the one that was used instead. */
static apr_status_t forget_newest(void *baton)
{
    const zk_sasl_renewal_t *renewal = baton;

    if (renewal->newest != NULL)
        apr_pool_destroy(renewal->newest->pool);
    return APR_SUCCESS;
}

static apr_status_t allow_renewal(zk_sasl_acceptor_t *acceptor)
{
    zk_sasl_renewal_t *renewal = apr_pcalloc(acceptor->pool, sizeof(*renewal));

    acceptor->renewal = renewal;
    apr_pool_cleanup_register(acceptor->pool, renewal, forget_newest, apr_pool_cleanup_null);
    return apr_thread_mutex_create(&renewal->lock, APR_THREAD_MUTEX_DEFAULT, acceptor->pool);
}

apr_status_t zk_sasl_acceptor_create(zk_sasl_acceptor_t **acceptor,
                                     const zk_sasl_acceptor_settings_t *settings, apr_pool_t *pool,
                                     zk_note_t *note)
{
    const zk_sasl_credentials_t *credentials = settings->credentials;
    zk_sasl_acceptor_t *made = apr_pcalloc(pool, sizeof(*made));
    apr_status_t rv;

    *acceptor = NULL;
    if (!zk_sasl_acceptor_can(credentials->mechanism, note))
        return ZK_E_UNSUPPORTED;
    made->mechanism = find(credentials->mechanism);
    made->credentials = credentials;
    made->service = apr_pstrdup(pool, settings->service);
    made->realm = apr_pstrdup(pool, settings->realm);
    made->cache_dir = apr_pstrdup(pool, settings->cache_dir);
    made->pool = pool;
    rv = made->mechanism->prepare(made, note);
    if (rv == APR_SUCCESS)
        rv = allow_renewal(made);
    if (rv == APR_SUCCESS)
        *acceptor = made;
    return rv;
}

/* MIT's format "file2" is a random seed, followed by hash tables in which zeros are free slots. */
void zk_sasl_acceptor_reserve(const zk_sasl_acceptor_t *acceptor, apr_pool_t *scratch)
{
    enum { SEED_BYTES = 16, CACHE_BYTES = 1024 * 1024 };
    char *bytes;

    if (acceptor == NULL || acceptor->cache_path == NULL)
        return;
    bytes = zk_calloc(1, CACHE_BYTES);
    if (plat_random_bytes(bytes, SEED_BYTES) == APR_SUCCESS)
        (void)zk_file_write(acceptor->cache_path, zk_str_n(bytes, CACHE_BYTES), ZK_FILE_EXCLUSIVE | ZK_FILE_PRIVATE,
                            scratch, NULL);
    zk_free(bytes);
}

void zk_sasl_acceptor_renew(zk_sasl_acceptor_t *acceptor, zk_sasl_acceptor_t *renewed)
{
    zk_sasl_renewal_t *renewal = acceptor->renewal;
    zk_sasl_acceptor_t *former;

    ZK_ASSERT(renewed->mechanism == acceptor->mechanism);
    apr_thread_mutex_lock(renewal->lock);
    former = renewal->newest;
    renewal->newest = renewed;
    renewal->count++;
    if (former != NULL && former->logins > 0)
        former = NULL; /* its last login frees it */
    apr_thread_mutex_unlock(renewal->lock);
    if (former != NULL)
        apr_pool_destroy(former->pool);
}

int64_t zk_sasl_acceptor_renewals(const zk_sasl_acceptor_t *acceptor)
{
    int64_t count;

    apr_thread_mutex_lock(acceptor->renewal->lock);
    count = acceptor->renewal->count;
    apr_thread_mutex_unlock(acceptor->renewal->lock);
    return count;
}

const char *zk_sasl_acceptor_mechanism(const zk_sasl_acceptor_t *acceptor)
{
    return acceptor->mechanism->name;
}

bool zk_sasl_acceptor_is_slow(const zk_sasl_acceptor_t *acceptor)
{
    return acceptor->mechanism->is_slow;
}

zk_secret_t zk_sasl_acceptor_password(const zk_sasl_acceptor_t *acceptor, zk_str_t name)
{
    const zk_sasl_credentials_t *credentials = acceptor->credentials;
    size_t i;

    for (i = 0; i < credentials->users_count; i++)
        if (zk_str_equal_c(name, credentials->users[i].name))
            return credentials->users[i].password;
    return zk_secret(NULL);
}

/* ---- one login ---- */

/* The acceptor that a new login with FIRST uses. */
static const zk_sasl_acceptor_t *hold(const zk_sasl_acceptor_t *first)
{
    zk_sasl_acceptor_t *newest;

    apr_thread_mutex_lock(first->renewal->lock);
    newest = first->renewal->newest;
    if (newest != NULL)
        newest->logins++;
    apr_thread_mutex_unlock(first->renewal->lock);
    return newest != NULL ? newest : first;
}

static void release(zk_sasl_accept_t *login)
{
    zk_sasl_renewal_t *renewal = login->first->renewal;
    zk_sasl_acceptor_t *used = (zk_sasl_acceptor_t *)(uintptr_t)login->acceptor;
    bool is_unused;

    if (used == login->first)
        return;
    apr_thread_mutex_lock(renewal->lock);
    is_unused = --used->logins == 0 && used != renewal->newest;
    apr_thread_mutex_unlock(renewal->lock);
    if (is_unused)
        apr_pool_destroy(used->pool);
}

zk_sasl_accept_t *zk_sasl_accept_begin(const zk_sasl_acceptor_t *acceptor)
{
    zk_sasl_accept_t *login = zk_calloc(1, sizeof(*login));

    login->first = acceptor;
    login->acceptor = hold(acceptor);
    login->token = ZK_BUFFER_INIT;
    login->state = login->acceptor->mechanism->begin(login->acceptor);
    return login;
}

apr_status_t zk_sasl_accept_step(zk_sasl_accept_t *login, zk_str_t received, zk_str_t *token,
                                 zk_note_t *note)
{
    const zk_sasl_mechanism_t *mechanism = login->acceptor->mechanism;
    apr_status_t rv;

    *token = ZK_STR_NULL;
    if (login->is_over)
        return zk_note(note, ZK_E_MALFORMED, "a further token after the end of the login");
    zk_buffer_clear(&login->token);
    login->has_no_token = false;
    if (zk_str_size(received) > mechanism->token_bytes_max)
        rv = zk_note(note, ZK_E_TOO_LARGE, "a token of %zu bytes, at most %zu are accepted",
                     zk_str_size(received), mechanism->token_bytes_max);
    else
        rv = mechanism->step(login, received, note);
    login->is_over |= rv != APR_SUCCESS;
    if (rv == APR_SUCCESS && !login->has_no_token)
        *token = zk_buffer_str(&login->token);
    return rv;
}

void zk_sasl_accept_prove(zk_sasl_accept_t *login, zk_str_t name, zk_str_t wanted)
{
    ZK_ASSERT(!login->is_over && login->name == NULL && zk_str_size(name) > 0);
    login->name = zk_text_copy_n(name.data, zk_str_size(name));
    login->wanted = zk_text_copy_n(wanted.data, zk_str_size(wanted));
    login->is_over = true;
}

apr_status_t zk_sasl_accept_deny(const zk_sasl_accept_t *login, zk_str_t user, zk_note_t *note)
{
    enum { USER_BYTES_MAX = 128 };
    bool is_known = zk_secret_is_set(zk_sasl_acceptor_password(login->acceptor, user));
    int shown = user.length < USER_BYTES_MAX ? (int)zk_str_size(user) : USER_BYTES_MAX;

    atomic_fetch_add(&login->first->renewal->wrong_passwords, 1);
    return zk_note(note, ZK_E_MALFORMED, "%s: %s user '%.*s'", login->acceptor->mechanism->name,
                   is_known ? "wrong password for" : "unknown", shown, shown > 0 ? user.data : "");
}

int64_t zk_sasl_acceptor_wrong_passwords(const zk_sasl_acceptor_t *acceptor)
{
    return acceptor != NULL ? atomic_load(&acceptor->renewal->wrong_passwords) : 0;
}

const char *zk_sasl_accept_name(const zk_sasl_accept_t *login)
{
    return login->name;
}

const char *zk_sasl_accept_wanted(const zk_sasl_accept_t *login)
{
    return login->wanted;
}

void zk_sasl_accept_end(zk_sasl_accept_t *login)
{
    if (login == NULL)
        return;
    if (login->state != NULL)
        login->acceptor->mechanism->end(login->state);
    release(login);
    zk_buffer_free(&login->token);
    zk_free(login->name);
    zk_free(login->wanted);
    zk_free(login);
}
