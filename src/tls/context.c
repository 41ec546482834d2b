/* context.c -- makes OpenSSL's contexts, which all connections share, of settings and the files they name.
 *
 * Sessions are not resumed: connections live long, no known client tries, and each handshake then checks certificates
 * as they are at that time. */
#include "tls/context.h"

#include <string.h>
#include <apr_strings.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include "base/openssl.h"
#include "tls/library.h"
#include "tls/names.h"
#include "tls/roles.h"
#include "tls/rules.h"
#include "tls/stores.h"
#include "tls/strength.h"
#include "tls/trust.h"
#include "tls/verify.h"

/* ---- our certificate ---- */

int64_t zk_tls_time_seconds(const ASN1_TIME *time)
{
    int days = 0;
    int seconds = 0;
    ASN1_TIME *start = ASN1_TIME_set(NULL, 0);
    bool is_valid = ASN1_TIME_diff(&days, &seconds, start, time) == 1;

    ASN1_TIME_free(start);
    return is_valid ? (int64_t)days * 86400 + seconds : 0;
}

static void expire_first(int64_t *expires, const X509 *certificate)
{
    int64_t end = zk_tls_time_seconds(X509_get0_notAfter(certificate));

    if (*expires == 0 || end < *expires)
        *expires = end;
}

bool zk_tls_has_expired(const X509 *certificate)
{
    return ASN1_TIME_cmp_time_t(X509_get0_notAfter(certificate), time(NULL)) <= 0;
}

static bool is_current(const X509 *certificate)
{
    return ASN1_TIME_cmp_time_t(X509_get0_notBefore(certificate), time(NULL)) <= 0 && !zk_tls_has_expired(certificate);
}

/* Of two certificates that would do, the first one counts; but as in Java, one that is current before one that is
 * not, since stores keep what they had before a renewal. */
static bool is_better(const X509 *one, const X509 *best)
{
    return best == NULL || (is_current(one) && !is_current(best));
}

/* The certificate to show, and its *KEY; NULL: none belongs to a key. */
static X509 *find_own(const zk_tls_content_t *content, EVP_PKEY **key)
{
    X509 *best = NULL;

    for (int k = 0; k < content->keys_count; k++)
        for (int i = 0; i < sk_X509_num(content->certificates); i++) {
            X509 *one = sk_X509_value(content->certificates, i);

            if (is_better(one, best) && X509_check_private_key(one, content->keys[k]) == 1) {
                best = one;
                *key = content->keys[k];
            }
        }
    ERR_clear_error();
    return best;
}

static X509 *find_issuer(const zk_tls_content_t *content, X509 *issued)
{
    X509 *best = NULL;

    for (int i = 0; i < sk_X509_num(content->certificates); i++) {
        X509 *one = sk_X509_value(content->certificates, i);

        if (one != issued && is_better(one, best) && X509_check_issued(one, issued) == X509_V_OK)
            best = one;
    }
    return best;
}

/* The certificates above OWN, whatever their order in the file.  Free the list with sk_X509_free. */
static STACK_OF(X509) * find_chain(const zk_tls_content_t *content, X509 *own)
{
    X509 *next = own;
    STACK_OF(X509) *chain = sk_X509_new_null();

    while (sk_X509_num(chain) < sk_X509_num(content->certificates) &&
           X509_check_issued(next, next) != X509_V_OK &&
           (next = find_issuer(content, next)) != NULL)
        sk_X509_push(chain, next);
    return chain;
}

/* The earliest expiry of OWN and its issuers in CHAIN, up to the first issuer that CONTEXT trusts. */
static int64_t find_expiry(const SSL_CTX *context, const X509 *own, const STACK_OF(X509) * chain)
{
    const X509 *anchor = NULL;
    int64_t expires = 0;

    expire_first(&expires, own);
    for (int i = 0; anchor == NULL && i < sk_X509_num(chain); i++) {
        anchor = zk_tls_trust_anchor(context, sk_X509_value(chain, i));
        expire_first(&expires, anchor != NULL ? anchor : sk_X509_value(chain, i));
    }
    return expires;
}

static apr_status_t use_chain(SSL_CTX *context, X509 *own, EVP_PKEY *key, STACK_OF(X509) * chain,
                              const zk_tls_settings_t *settings, zk_tls_role_t role, zk_note_t *note)
{
    const char *name = zk_tls_key_name(settings, role), *path = zk_tls_key_store(settings, role)->path;
    const char *weakness = settings->allows_weak ? NULL : zk_tls_strength_check(context, own, chain);
    int level = SSL_CTX_get_security_level(context);
    bool is_used;

    if (weakness != NULL)
        return zk_note(note, ZK_E_CONFIG,
                       "%s%s.location: a certificate in '%s' is weak (%s): replace it, or set "
                       "%sallowWeakCertificates=true",
                       settings->prefix, name, path, weakness, settings->prefix);
    SSL_CTX_set_security_level(context, 0); /* OpenSSL's own check differs between versions */
    is_used = SSL_CTX_use_cert_and_key(context, own, key, chain, 1) == 1;
    SSL_CTX_set_security_level(context, level);
    if (is_used)
        return APR_SUCCESS;
    return zk_note(note, ZK_E_CONFIG, "%s%s.location: cannot use the certificate in '%s': %s",
                   settings->prefix, name, path, zk_tls_library_error());
}

static apr_status_t use_key(zk_tls_contexts_t *contexts, zk_tls_role_t role, const zk_tls_content_t *content,
                            const zk_tls_settings_t *settings, apr_array_header_t *warnings,
                            zk_note_t *note)
{
    const char *prefix = settings->prefix;
    const char *name = zk_tls_key_name(settings, role), *path = zk_tls_key_store(settings, role)->path;
    EVP_PKEY *key = NULL;
    X509 *own = find_own(content, &key);
    STACK_OF(X509) *chain;
    apr_status_t rv;

    if (own == NULL)
        return zk_note(note, ZK_E_CONFIG,
                       "%s%s.location: no certificate in '%s' belongs to the key", prefix, name, path);
    if (content->keys_count > 1)
        APR_ARRAY_PUSH(warnings, const char *) =
            apr_psprintf(warnings->pool,
                         "%s%s.location: '%s' has %d keys, and only that of '%s' is used: "
                         "remove the others",
                         prefix, name, path, content->keys_count,
                         zk_tls_name_text(X509_get_subject_name(own), warnings->pool));
    chain = find_chain(content, own);
    contexts->expires_s[role] = find_expiry(contexts->of[zk_tls_peer_role(role)], own, chain);
    rv = use_chain(contexts->of[role], own, key, chain, settings, role, note);
    sk_X509_free(chain);
    return rv;
}

/* KEY may be in a file of its own. */
static apr_status_t read_separate_key(zk_tls_content_t *content, const zk_tls_settings_t *settings,
                                      const char *name, apr_pool_t *scratch, zk_note_t *note)
{
    zk_tls_store_t store = settings->key;
    zk_tls_content_t other;
    apr_status_t rv;

    store.path = settings->key_path;
    rv = zk_tls_store_read(&other, &store, name, scratch, note);
    for (int i = 0; rv == APR_SUCCESS && i < other.keys_count; i++)
        if (EVP_PKEY_up_ref(other.keys[i]) == 1)
            zk_tls_content_add_key(content, other.keys[i]);
    zk_tls_content_free(&other);
    return rv;
}

static apr_status_t load_key(zk_tls_contexts_t *contexts, zk_tls_role_t role, const zk_tls_settings_t *settings,
                             apr_array_header_t *warnings, zk_note_t *note)
{
    apr_pool_t *scratch = warnings->pool;
    const char *name = apr_pstrcat(scratch, settings->prefix, zk_tls_key_name(settings, role), NULL);
    const zk_tls_store_t *store = zk_tls_key_store(settings, role);
    const char *path = settings->key_path != NULL ? settings->key_path : store->path;
    zk_tls_content_t content;
    apr_status_t rv = zk_tls_store_read(&content, store, name, scratch, note);

    if (rv == APR_SUCCESS && settings->key_path != NULL)
        rv = read_separate_key(&content, settings, name, scratch, note);
    if (rv == APR_SUCCESS && content.keys_count == 0)
        rv = zk_note(note, ZK_E_CONFIG, "%s.location: '%s' has no private key in it", name, path);
    if (rv == APR_SUCCESS)
        rv = use_key(contexts, role, &content, settings, warnings, note);
    zk_tls_content_free(&content);
    return rv;
}

/* ---- all of it ---- */

static void set_habits(SSL_CTX *context)
{
    SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE |
                                     SSL_OP_NO_TICKET | SSL_OP_IGNORE_UNEXPECTED_EOF);
    SSL_CTX_set_num_tickets(context, 0);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                                  SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
    SSL_CTX_set_read_ahead(context, 1);
    SSL_CTX_set_dh_auto(context, 1);
}

/* Create the context of ROLE without its certificate.  The caller frees it, also after a failure. */
static apr_status_t create_context(zk_tls_contexts_t *contexts, zk_tls_role_t role, const zk_tls_settings_t *settings,
                                   apr_array_header_t *warnings, zk_note_t *note)
{
    SSL_CTX *made = SSL_CTX_new(TLS_method());
    apr_status_t rv;

    contexts->of[role] = made;
    if (made == NULL)
        return zk_note(note, APR_EGENERAL, "cannot start OpenSSL: %s", zk_tls_library_error());
    set_habits(made);
    if (settings->allows_weak) /* no other level has SHA-1; trust.c and rules.c set the bounds */
        SSL_CTX_set_security_level(made, 0);
    zk_tls_verify_install(made);
    rv = zk_tls_rules_apply(made, settings, warnings, note);
    return rv == APR_SUCCESS ? zk_tls_trust_load(made, settings, role, warnings, note) : rv;
}

/* Both roles warn about the settings that they share. */
static void remove_duplicates(apr_array_header_t *warnings)
{
    const char **texts = (const char **)(void *)warnings->elts;
    int count = 0;

    for (int i = 0; i < warnings->nelts; i++) {
        int k = 0;

        while (k < count && strcmp(texts[k], texts[i]) != 0)
            k++;
        if (k == count)
            texts[count++] = texts[i];
    }
    warnings->nelts = count;
}

apr_status_t zk_tls_contexts_create(zk_tls_contexts_t *contexts, const zk_tls_settings_t *settings,
                                    apr_array_header_t *warnings, zk_note_t *note)
{
    bool is_shared = settings->client_key.path == NULL && settings->server_trust.path == NULL;
    zk_tls_role_t last = is_shared ? ZK_TLS_AS_SERVER : ZK_TLS_AS_CLIENT;
    apr_status_t rv = APR_SUCCESS;

    memset(contexts, 0, sizeof(*contexts));
    zk_openssl_start();
    for (zk_tls_role_t role = ZK_TLS_AS_SERVER; rv == APR_SUCCESS && role <= last; role++)
        rv = create_context(contexts, role, settings, warnings, note);
    if (is_shared)
        contexts->of[ZK_TLS_AS_CLIENT] = contexts->of[ZK_TLS_AS_SERVER];
    for (zk_tls_role_t role = ZK_TLS_AS_SERVER; rv == APR_SUCCESS && role <= last; role++)
        if (zk_tls_key_store(settings, role)->path != NULL)
            rv = load_key(contexts, role, settings, warnings, note);
    remove_duplicates(warnings);
    if (rv != APR_SUCCESS)
        zk_tls_contexts_free(contexts);
    return rv;
}

void zk_tls_contexts_free(zk_tls_contexts_t *contexts)
{
    if (contexts->of[ZK_TLS_AS_CLIENT] != contexts->of[ZK_TLS_AS_SERVER])
        SSL_CTX_free(contexts->of[ZK_TLS_AS_CLIENT]);
    SSL_CTX_free(contexts->of[ZK_TLS_AS_SERVER]);
    memset(contexts, 0, sizeof(*contexts));
}
