/* certificates.c -- lets new connections use certificates and a JAAS file that were replaced on disk, and warns before
 * certificates expire.
 *
 * The files are compared often enough for a replaced certificate to be in use after five seconds.  One
 * that cannot be read is reported once, and the former one stays in use: whoever replaces a key and
 * a certificate one after the other causes such a moment.
 *
 * Facts: upstream FileChangeWatcher.java, X509Util.java (enableCertFileReloading), which watch directories. */
#include "server/certificates.h"

#include <stdio.h>
#include <string.h>
#include <apr_strings.h>
#include <apr_thread_cond.h>
#include <apr_time.h>

#include "base/log.h"
#include "base/plat.h"
#include "base/thresholds.h"
#include "tls/inspect.h"

enum { ITEMS_MAX = 4, LOOK_MS = 4000 };

#define DAY_MS ((int64_t)24 * 3600 * 1000)

typedef struct item {
    zk_certificates_item_t is;
    char failure[ZK_NOTE_BYTES]; /* the last one that was reported; "": none since */
    int64_t warn_ms[ZK_TLS_ROLES]; /* of its end no warning is due before, monotonic */
} item_t;

struct zk_certificates {
    item_t items[ITEMS_MAX];
    int count;
    const zk_config_t *config;    /* whose JAAS file is looked after; NULL: none is */
    zk_config_stamp_t jaas_stamp; /* of the file that was read last */
    char jaas_failure[ZK_NOTE_BYTES]; /* why that file is unusable; "": it is not */
    plat_thread_t thread;
    apr_thread_mutex_t *lock;
    apr_thread_cond_t *changed;
    /* Under LOCK. */
    bool is_stopped, is_asked, is_responding;
    char unusable[ZK_NOTE_BYTES]; /* see zk_certificates_find_unusable; "": none */
};

/* ---- the thread ---- */

static void reload(item_t *item)
{
    zk_note_t note = {""};
    bool has_changed = false;

    if (zk_tls_reload(item->is.tls, &has_changed, &note) != APR_SUCCESS) {
        if (strcmp(item->failure, note.text) != 0)
            zk_error("Changed certificates cannot be used, and the former ones stay in use: %s",
                     note.text);
        apr_cpystrn(item->failure, note.text, sizeof(item->failure));
        return;
    }
    item->failure[0] = '\0';
    if (!has_changed)
        return;
    zk_info(
        "The certificates of %skeyStore.location and %strustStore.location were read again: new "
        "connections use them",
        item->is.prefix, item->is.prefix);
    memset(item->warn_ms, 0, sizeof(item->warn_ms));
}

static void renew_logins(zk_certificates_t *certificates)
{
    const char *file = certificates->config->jaas_file;
    zk_note_t note = {""};
    bool has_changed = false;

    if (certificates->jaas_failure[0] != '\0') /* corrected permissions do not change the stamp */
        memset(&certificates->jaas_stamp, 0, sizeof(certificates->jaas_stamp));
    if (zk_config_renew_logins(certificates->config, &certificates->jaas_stamp, &has_changed,
                               &note) != APR_SUCCESS) {
        if (strcmp(certificates->jaas_failure, note.text) != 0)
            zk_error("The changed JAAS file '%s' cannot be used, and the former users and keys stay in use: %s", file,
                     note.text);
        apr_cpystrn(certificates->jaas_failure, note.text, sizeof(certificates->jaas_failure));
    } else if (has_changed) {
        certificates->jaas_failure[0] = '\0';
        zk_info("The JAAS file '%s' was read again: new logins use it", file);
    }
}

#define UNUSABLE "the file of %.*s%s is unusable, so the server could not restart"

/* If a file of ITEM is unusable, describe that in PROBLEM.  The reason of a failed load may quote the file. */
static void check(const item_t *item, zk_note_t *problem)
{
    const char *prefix = item->is.prefix;
    zk_note_t note = {""};
    apr_status_t rv = zk_tls_check(item->is.tls, &note);

    if (rv == ZK_E_TLS)
        zk_note(problem, APR_SUCCESS, "%s, so the previous one is used until a restart", note.text);
    else if (rv != APR_SUCCESS && strncmp(note.text, prefix, strlen(prefix)) == 0)
        zk_note(problem, APR_SUCCESS, UNUSABLE, (int)strcspn(note.text, ": "), note.text, "");
    else if (rv != APR_SUCCESS)
        zk_note(problem, APR_SUCCESS, UNUSABLE, (int)strlen(prefix), prefix, "keyStore.location");
}

static void warn_of_end(item_t *item, zk_tls_role_t role)
{
    zk_tls_expiry_t expiry = zk_tls_expiry(item->is.tls, role);
    int64_t expires_ms = expiry.expires_s * 1000;
    int64_t left_ms = expires_ms - plat_wall_ms();
    const char *cure = expiry.is_system
                           ? "put the thumbprint of a new one into the configuration, and restart"
                           : "replace the file, which needs no restart";
    apr_size_t length = 0;
    apr_time_exp_t time;
    char text[40];

    if (expires_ms == 0 || !zk_is_near_expiry(left_ms / 1000) || plat_monotonic_ms() < item->warn_ms[role])
        return;
    item->warn_ms[role] = plat_monotonic_ms() + DAY_MS;
    apr_time_exp_gmt(&time, apr_time_from_msec(expires_ms));
    apr_strftime(text, &length, sizeof(text), "%Y-%m-%d %H:%M", &time);
    if (left_ms > 0)
        zk_warn("The certificate of %s%s.location expires on %s UTC, in %d days: %s",
                item->is.prefix, expiry.store, text, (int)(left_ms / DAY_MS), cure);
    else
        zk_error(
            "The certificate of %s%s.location has expired on %s UTC, and others refuse it "
            "unless their trust store has that very one: %s",
            item->is.prefix, expiry.store, text, cure);
}

/* Wait until it is time to look, or somebody asks for it; false: stop.  Publishes UNUSABLE first. */
static bool sleep_until_due(zk_certificates_t *certificates, const char *unusable, bool *is_asked)
{
    bool is_stopped;

    apr_thread_mutex_lock(certificates->lock);
    apr_cpystrn(certificates->unusable, unusable, sizeof(certificates->unusable));
    certificates->is_responding = false;
    if (!certificates->is_stopped && !certificates->is_asked)
        (void)apr_thread_cond_timedwait(certificates->changed, certificates->lock,
                                        (apr_interval_time_t)LOOK_MS * 1000);
    *is_asked = certificates->is_responding = certificates->is_asked;
    certificates->is_asked = false;
    is_stopped = certificates->is_stopped;
    apr_thread_mutex_unlock(certificates->lock);
    return !is_stopped;
}

static void run(void *baton)
{
    zk_certificates_t *certificates = baton;
    zk_note_t unusable;
    bool is_asked = false;

    plat_thread_set_name("zk-certificates");
    zk_log_name_thread("certificates");
    do {
        unusable.text[0] = '\0';
        for (int i = 0; i < certificates->count; i++) {
            item_t *item = &certificates->items[i];

            check(item, &unusable);
            if (is_asked || item->is.is_automatic)
                reload(item);
            warn_of_end(item, ZK_TLS_AS_SERVER);
            warn_of_end(item, ZK_TLS_AS_CLIENT);
        }
        if (certificates->config != NULL)
            renew_logins(certificates);
        if (certificates->jaas_failure[0] != '\0')
            zk_note(&unusable, APR_SUCCESS, UNUSABLE, 0, "", "java.security.auth.login.config");
    } while (sleep_until_due(certificates, unusable.text, &is_asked));
}

/* ---- interface ---- */

static apr_status_t stop(void *baton)
{
    zk_certificates_t *certificates = baton;

    apr_thread_mutex_lock(certificates->lock);
    certificates->is_stopped = true;
    apr_thread_cond_signal(certificates->changed);
    apr_thread_mutex_unlock(certificates->lock);
    plat_thread_join(certificates->thread);
    return APR_SUCCESS;
}

apr_status_t zk_certificates_start(zk_certificates_t **out, const zk_certificates_item_t *items,
                                   int count, const zk_config_t *config, apr_pool_t *pool,
                                   zk_note_t *note)
{
    zk_certificates_t *certificates = apr_pcalloc(pool, sizeof(*certificates));
    apr_status_t rv;

    *out = NULL;
    for (int i = 0; i < count; i++) {
        if (items[i].tls == NULL)
            continue;
        ZK_ASSERT(certificates->count < ITEMS_MAX);
        certificates->items[certificates->count++].is = items[i];
    }
    if (config != NULL && config->jaas != NULL) {
        certificates->config = config;
        certificates->jaas_stamp = config->jaas_stamp;
    }
    if (certificates->count == 0 && certificates->config == NULL)
        return APR_SUCCESS;
    rv = apr_thread_mutex_create(&certificates->lock, APR_THREAD_MUTEX_DEFAULT, pool);
    if (rv == APR_SUCCESS)
        rv = apr_thread_cond_create(&certificates->changed, pool);
    if (rv == APR_SUCCESS)
        rv = plat_thread_start(&certificates->thread, run, certificates);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv,
                       "no thread could be started to look after certificates and the JAAS file");
    apr_pool_cleanup_register(pool, certificates, stop, apr_pool_cleanup_null);
    *out = certificates;
    return APR_SUCCESS;
}

void zk_certificates_look(zk_certificates_t *certificates)
{
    if (certificates == NULL)
        return;
    apr_thread_mutex_lock(certificates->lock);
    certificates->is_asked = true;
    apr_thread_cond_signal(certificates->changed);
    apr_thread_mutex_unlock(certificates->lock);
}

bool zk_certificates_are_pending(zk_certificates_t *certificates)
{
    bool is_pending;

    if (certificates == NULL)
        return false;
    apr_thread_mutex_lock(certificates->lock);
    is_pending = certificates->is_asked || certificates->is_responding;
    apr_thread_mutex_unlock(certificates->lock);
    return is_pending;
}

const char *zk_certificates_find_unusable(zk_certificates_t *certificates, apr_pool_t *pool)
{
    const char *problem;

    if (certificates == NULL)
        return NULL;
    apr_thread_mutex_lock(certificates->lock);
    problem = certificates->unusable[0] != '\0' ? apr_pstrdup(pool, certificates->unusable) : NULL;
    apr_thread_mutex_unlock(certificates->lock);
    return problem;
}
