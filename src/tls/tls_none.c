/* tls_none.c -- refuses TLS in builds without OpenSSL. */
#include "tls/inspect.h"
#include "tls/issue.h"
#include "tls/java_stores.h"
#include "tls/tls.h"

bool zk_tls_is_available(void)
{
    return false;
}

apr_status_t zk_tls_create(zk_tls_t **tls, const zk_tls_settings_t *settings, zk_note_t *note)
{
    (void)settings;
    *tls = NULL;
    return zk_note(note, ZK_E_UNSUPPORTED,
                   "this build has no TLS: OpenSSL 3 was missing when it was made");
}

void zk_tls_destroy(zk_tls_t *tls)
{
    (void)tls;
}

const zk_layer_t *zk_tls_layer(const zk_tls_t *tls)
{
    (void)tls;
    return NULL;
}

const zk_layer_t *zk_tls_layer_or_plain(const zk_tls_t *tls)
{
    (void)tls;
    return NULL;
}

const zk_layer_t *zk_tls_framed_layer(const zk_tls_t *tls, bool may_be_plain)
{
    (void)tls;
    (void)may_be_plain;
    return NULL;
}

apr_status_t zk_tls_reload(zk_tls_t *tls, bool *has_changed, zk_note_t *note)
{
    (void)tls;
    *has_changed = false;
    return zk_note(note, ZK_E_UNSUPPORTED,
                   "this build has no TLS: OpenSSL 3 was missing when it was made");
}

void zk_tls_set_judge(zk_tls_t *tls, zk_tls_judge_t *judge, const void *baton)
{
    (void)tls;
    (void)judge;
    (void)baton;
}

apr_status_t zk_tls_check(zk_tls_t *tls, zk_note_t *note)
{
    bool has_changed;

    return zk_tls_reload(tls, &has_changed, note);
}

int64_t zk_tls_expires(const zk_tls_t *tls)
{
    (void)tls;
    return 0;
}

apr_status_t zk_tls_issue(zk_tls_pair_t *pair, const zk_tls_request_t *request,
                          const zk_tls_pair_t *authority, apr_pool_t *pool, zk_note_t *note)
{
    (void)request;
    (void)authority;
    (void)pool;
    *pair = (zk_tls_pair_t){NULL, NULL};
    return zk_note(note, ZK_E_UNSUPPORTED, "this build has no TLS, and cannot make certificates");
}

void zk_tls_describe(zk_tls_report_t *report, const zk_tls_t *tls, apr_pool_t *pool)
{
    (void)tls;
    (void)pool;
    *report = (zk_tls_report_t){.own = NULL};
}

apr_status_t zk_tls_inspect(zk_tls_report_t *report, const zk_tls_settings_t *settings,
                            apr_pool_t *pool, zk_note_t *note)
{
    (void)settings;
    (void)pool;
    *report = (zk_tls_report_t){.own = NULL};
    return zk_note(note, ZK_E_UNSUPPORTED,
                   "this build has no TLS: OpenSSL 3 was missing when it was made");
}

const char *zk_tls_check_java_store(const zk_tls_store_t *store, const char *name, bool is_key_store, int release,
                                    apr_pool_t *pool)
{
    (void)store;
    (void)name;
    (void)is_key_store;
    (void)release;
    (void)pool;
    return "this build has no TLS, and cannot read key stores or trust stores";
}

bool zk_tls_is_system_store(const zk_tls_store_t *store)
{
    (void)store;
    return false;
}

zk_tls_expiry_t zk_tls_expiry(const zk_tls_t *tls, zk_tls_role_t role)
{
    (void)tls;
    (void)role;
    return (zk_tls_expiry_t){.store = ""};
}
