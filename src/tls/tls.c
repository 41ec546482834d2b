/* tls.c -- keeps the context that new connections use, and exchanges it when its files have changed. */
#include "tls/tls.h"

#include <string.h>
#include <apr_strings.h>

#include "tls/context.h"
#include "tls/inspect.h"
#include "tls/roles.h"
#include "tls/side.h"

enum { READS_MAX = 3 };

/* ---- settings ---- */

static void copy_text(const char **text, apr_pool_t *pool)
{
    *text = apr_pstrdup(pool, *text);
}

static void copy_store(zk_tls_store_t *store, apr_pool_t *pool)
{
    copy_text(&store->path, pool);
    copy_text(&store->type, pool);
    copy_text(&store->password, pool);
    copy_text(&store->password_path, pool);
}

static void copy_settings(zk_tls_settings_t *copy, const zk_tls_settings_t *settings,
                          apr_pool_t *pool)
{
    *copy = *settings;
    copy_text(&copy->prefix, pool);
    copy_text(&copy->client_auth_cause, pool);
    copy_store(&copy->key, pool);
    copy_store(&copy->trust, pool);
    copy_store(&copy->client_key, pool);
    copy_store(&copy->server_trust, pool);
    copy_text(&copy->key_path, pool);
    copy_text(&copy->protocol, pool);
    copy_text(&copy->protocols, pool);
    copy_text(&copy->ciphersuites, pool);
}

/* ---- creating ---- */

static void init_layer(zk_tls_layer_t *layer, zk_tls_t *tls, bool may_be_plain, bool is_framed)
{
    layer->functions = zk_tls_layer_functions;
    layer->tls = tls;
    layer->may_be_plain = may_be_plain;
    layer->is_framed = is_framed;
}

/* Read the files, and again if they have changed meanwhile: a key and its certificate may be exchanged one after the
 * other. */
static apr_status_t load(zk_tls_contexts_t *contexts, zk_tls_t *tls, zk_note_t *note)
{
    zk_tls_stamp_t after;
    apr_array_header_t *warnings;
    apr_pool_t *scratch;
    apr_status_t rv;
    bool is_stable = false;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL) == APR_SUCCESS);
    warnings = apr_array_make(scratch, 2, sizeof(const char *));
    for (int reads = 1; !is_stable; reads++) {
        apr_array_clear(warnings);
        zk_tls_stamp_take(&tls->stamp, &tls->settings, scratch);
        rv = zk_tls_contexts_create(contexts, &tls->settings, warnings, note);
        zk_tls_stamp_take(&after, &tls->settings, scratch);
        is_stable = reads == READS_MAX || zk_tls_stamp_is_equal(&tls->stamp, &after);
        if (!is_stable)
            zk_tls_contexts_free(contexts);
    }
    if (tls->warnings == NULL) {
        tls->warnings = apr_array_copy(tls->pool, warnings);
        for (int i = 0; i < warnings->nelts; i++)
            copy_text(&APR_ARRAY_IDX(tls->warnings, i, const char *), tls->pool);
    }
    apr_pool_destroy(scratch);
    return rv;
}

apr_status_t zk_tls_create(zk_tls_t **made, const zk_tls_settings_t *settings, zk_note_t *note)
{
    zk_tls_t *tls;
    apr_pool_t *pool;
    apr_status_t rv;

    *made = NULL;
    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL) == APR_SUCCESS);
    tls = apr_pcalloc(pool, sizeof(*tls));
    tls->pool = pool;
    copy_settings(&tls->settings, settings, pool);
    init_layer(&tls->layer, tls, false, false);
    init_layer(&tls->layer_or_plain, tls, true, false);
    init_layer(&tls->framed, tls, false, true);
    init_layer(&tls->framed_or_plain, tls, true, true);
    rv = apr_thread_mutex_create(&tls->lock, APR_THREAD_MUTEX_DEFAULT, pool);
    if (rv == APR_SUCCESS)
        rv = load(&tls->contexts, tls, note);
    if (rv != APR_SUCCESS) {
        apr_pool_destroy(pool);
        return rv;
    }
    tls->checked = tls->stamp;
    tls->socket_method = zk_tls_socket_method();
    if (settings->crl || settings->ocsp) {
        tls->published = zk_tls_published_create();
        if (tls->published == NULL) { /* without it, revoked certificates would be accepted */
            zk_tls_destroy(tls);
            return zk_note(note, ZK_E_CONFIG,
                           "%s%s: cannot start the thread that asks for revoked certificates",
                           settings->prefix, settings->ocsp ? "ocsp" : "crl");
        }
    }
    *made = tls;
    return APR_SUCCESS;
}

void zk_tls_destroy(zk_tls_t *tls)
{
    if (tls == NULL)
        return;
    zk_tls_published_destroy(tls->published);
    zk_tls_contexts_free(&tls->contexts);
    BIO_meth_free(tls->socket_method);
    apr_pool_destroy(tls->pool);
}

/* ---- using ---- */

const zk_layer_t *zk_tls_layer(const zk_tls_t *tls)
{
    return &tls->layer.functions;
}

const zk_layer_t *zk_tls_layer_or_plain(const zk_tls_t *tls)
{
    return &tls->layer_or_plain.functions;
}

const zk_layer_t *zk_tls_framed_layer(const zk_tls_t *tls, bool may_be_plain)
{
    return may_be_plain ? &tls->framed_or_plain.functions : &tls->framed.functions;
}

zk_tls_expiry_t zk_tls_expiry(const zk_tls_t *tls, zk_tls_role_t role)
{
    zk_tls_expiry_t expiry = {.store = ""};

    if (tls == NULL || (role == ZK_TLS_AS_SERVER ? tls->settings.key.path : tls->settings.client_key.path) == NULL)
        return expiry;
    expiry.store = zk_tls_key_name(&tls->settings, role);
    expiry.is_system = zk_tls_is_system_store(zk_tls_key_store(&tls->settings, role));
    apr_thread_mutex_lock(tls->lock);
    expiry.expires_s = tls->contexts.expires_s[role];
    apr_thread_mutex_unlock(tls->lock);
    return expiry;
}

int64_t zk_tls_expires(const zk_tls_t *tls)
{
    return zk_tls_expiry(tls, ZK_TLS_AS_SERVER).expires_s;
}

/* ---- reloading ---- */

static bool are_changed(const zk_tls_t *tls)
{
    zk_tls_stamp_t stamp;
    apr_pool_t *scratch;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL) == APR_SUCCESS);
    zk_tls_stamp_take(&stamp, &tls->settings, scratch);
    apr_pool_destroy(scratch);
    return !zk_tls_stamp_is_equal(&stamp, &tls->stamp);
}

apr_status_t zk_tls_check(zk_tls_t *tls, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;
    zk_tls_contexts_t contexts = {.of = {NULL}};
    zk_tls_stamp_t stamp;
    apr_pool_t *scratch;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL) == APR_SUCCESS);
    zk_tls_stamp_take(&stamp, &tls->settings, scratch);
    if (tls->is_unusable || !zk_tls_stamp_is_equal(&stamp, &tls->checked)) {
        rv = zk_tls_contexts_create(&contexts, &tls->settings, apr_array_make(scratch, 2, sizeof(const char *)), note);
        if (rv == APR_SUCCESS)
            rv = zk_tls_judge_renewal(tls, &contexts, note);
    }
    zk_tls_contexts_free(&contexts);
    apr_pool_destroy(scratch);
    if (rv == APR_SUCCESS && tls->is_unusable) /* corrected permissions do not change the stamp */
        memset(&tls->stamp, 0, sizeof(tls->stamp));
    tls->checked = stamp;
    tls->is_unusable = rv != APR_SUCCESS;
    return rv;
}

apr_status_t zk_tls_reload(zk_tls_t *tls, bool *has_changed, zk_note_t *note)
{
    zk_tls_contexts_t contexts, former;
    apr_status_t rv;

    *has_changed = are_changed(tls);
    if (!*has_changed)
        return APR_SUCCESS;
    rv = load(&contexts, tls, note);
    if (rv != APR_SUCCESS)
        return rv;
    rv = zk_tls_judge_renewal(tls, &contexts, note);
    if (rv != APR_SUCCESS) {
        zk_tls_contexts_free(&contexts);
        return rv;
    }
    apr_thread_mutex_lock(tls->lock);
    former = tls->contexts;
    tls->contexts = contexts;
    apr_thread_mutex_unlock(tls->lock);
    zk_tls_contexts_free(&former);
    return APR_SUCCESS;
}
