/* rules.c -- sets which versions of TLS and which ciphers a context uses, by Java's names.
 *
 * Java's ciphers are those of the IANA, or the same with the prefix SSL_ instead of TLS_.  It separates them by commas
 * without blanks, and refuses each connection if there is one; here blanks do no harm. */
#include "tls/rules.h"

#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>

/* Every client since ZooKeeper 3.5 has one of these, and all have forward secrecy. */
#define USUAL_CIPHERS                                                                              \
    "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:"     \
    "ECDHE-RSA-AES256-GCM-SHA384:ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305"

typedef struct rules {
    bool has_12, has_13;
    apr_array_header_t *warnings;
} rules_t;

/* The next word of the list at *AT, in POOL; NULL: none. */
static const char *next_word(const char **at, apr_pool_t *pool)
{
    const char *start = *at;
    const char *end;

    while (*start == ',' || apr_isspace(*start))
        start++;
    if (*start == '\0')
        return NULL;
    end = start + strcspn(start, ",");
    *at = end;
    while (apr_isspace(end[-1]))
        end--;
    return apr_pstrmemdup(pool, start, (size_t)(end - start));
}

static void add_name(const char **list, const char *separator, const char *name, apr_pool_t *pool)
{
    *list = *list == NULL ? name : apr_pstrcat(pool, *list, separator, name, NULL);
}

/* ---- versions ---- */

static bool is_old(const char *name)
{
    return strcmp(name, "TLSv1") == 0 || strcmp(name, "TLSv1.1") == 0 ||
           strncmp(name, "SSLv", 4) == 0;
}

/* False: NAME is not a version that is served. */
static bool add_protocol(rules_t *rules, const char *name)
{
    bool is_any = strcmp(name, "TLS") == 0 || strcmp(name, "SSL") == 0;
    bool is_12 = is_any || strcmp(name, "TLSv1.2") == 0;
    bool is_13 = is_any || strcmp(name, "TLSv1.3") == 0;

    rules->has_12 = rules->has_12 || is_12;
    rules->has_13 = rules->has_13 || is_13;
    return is_12 || is_13;
}

static apr_status_t read_protocols(rules_t *rules, const zk_tls_settings_t *settings,
                                   apr_pool_t *scratch, zk_note_t *note)
{
    const char *list = settings->protocols != NULL ? settings->protocols : settings->protocol;
    const char *key = settings->protocols != NULL ? "enabledProtocols" : "protocol";
    const char *old = NULL;
    const char *name;

    while (list != NULL && (name = next_word(&list, scratch)) != NULL)
        if (is_old(name))
            add_name(&old, ", ", name, scratch);
        else if (!add_protocol(rules, name))
            return zk_note(note, ZK_E_CONFIG, "%s%s: '%s' is neither TLSv1.2 nor TLSv1.3",
                           settings->prefix, key, name);
    if (old != NULL && !rules->has_12 && !rules->has_13)
        return zk_note(note, ZK_E_CONFIG, "%s%s: %s is not secure; use TLSv1.2 or TLSv1.3",
                       settings->prefix, key, old);
    if (old != NULL)
        APR_ARRAY_PUSH(rules->warnings, const char *) = apr_psprintf(
            scratch, "%s%s: versions that are not secure are left out, as current Java does: %s",
            settings->prefix, key, old);
    if (!rules->has_12 && !rules->has_13)
        rules->has_12 = rules->has_13 = true;
    return APR_SUCCESS;
}

/* ---- ciphers ---- */

static bool is_for_13(const char *name)
{
    return strstr(name, "_WITH_") == NULL;
}

/* OpenSSL's name of the cipher IANA; NULL: it has none, or the cipher does not protect and Java does not use it. */
static const char *find_cipher(const char *iana)
{
    const char *ours = OPENSSL_cipher_name(iana);

    if (strcmp(ours, "(NONE)") == 0 || strstr(iana, "_NULL_") != NULL ||
        strstr(iana, "_anon_") != NULL)
        return NULL;
    return is_for_13(iana) ? iana : ours;
}

static apr_status_t apply_ciphers(SSL_CTX *context, rules_t *rules,
                                  const zk_tls_settings_t *settings, apr_pool_t *scratch,
                                  zk_note_t *note)
{
    const char *at = settings->ciphersuites;
    const char *for_12 = NULL;
    const char *for_13 = NULL;
    const char *unknown = NULL;
    const char *name;

    while ((name = next_word(&at, scratch)) != NULL) {
        const char *iana =
            strncmp(name, "SSL_", 4) == 0 ? apr_pstrcat(scratch, "TLS_", name + 4, NULL) : name;
        const char *ours = find_cipher(iana);

        if (strstr(iana, "_SCSV") != NULL) /* a signal in Java's lists, and no cipher */
            continue;
        if (ours != NULL)
            add_name(is_for_13(iana) ? &for_13 : &for_12, ":", ours, scratch);
        else
            add_name(&unknown, ", ", name, scratch);
    }
    if (for_12 == NULL && for_13 == NULL && unknown != NULL)
        return zk_note(note, ZK_E_CONFIG, "%sciphersuites: '%s' is not known here",
                       settings->prefix, unknown);
    if (for_12 == NULL && for_13 == NULL)
        return zk_note(note, ZK_E_CONFIG, "%sciphersuites has no name in it", settings->prefix);
    if (unknown != NULL)
        APR_ARRAY_PUSH(rules->warnings, const char *) = apr_psprintf(
            scratch,
            "%sciphersuites: ciphers that are not secure, or not known here, are left out: %s",
            settings->prefix, unknown);
    rules->has_12 = rules->has_12 && for_12 != NULL;
    rules->has_13 = rules->has_13 && for_13 != NULL;
    if (!rules->has_12 && !rules->has_13)
        return zk_note(note, ZK_E_CONFIG,
                       "%sciphersuites has none for the enabled version of TLS: those of TLSv1.3 "
                       "are TLS_AES_256_GCM_SHA384, "
                       "TLS_AES_128_GCM_SHA256 and TLS_CHACHA20_POLY1305_SHA256, and no other "
                       "version has them",
                       settings->prefix);
    if ((for_12 != NULL && SSL_CTX_set_cipher_list(context, for_12) != 1) ||
        (for_13 != NULL && SSL_CTX_set_ciphersuites(context, for_13) != 1))
        return zk_note(note, ZK_E_CONFIG, "%sciphersuites: this system's OpenSSL has none of them",
                       settings->prefix);
    return APR_SUCCESS;
}

apr_status_t zk_tls_rules_apply(SSL_CTX *context, const zk_tls_settings_t *settings,
                                apr_array_header_t *warnings, zk_note_t *note)
{
    apr_pool_t *scratch = warnings->pool;
    rules_t rules = {false, false, warnings};
    apr_status_t rv = read_protocols(&rules, settings, scratch, note);

    if (rv == APR_SUCCESS && settings->ciphersuites != NULL)
        rv = apply_ciphers(context, &rules, settings, scratch, note);
    else if (rv == APR_SUCCESS)
        (void)SSL_CTX_set_cipher_list(context, USUAL_CIPHERS);
    SSL_CTX_set_min_proto_version(context, rules.has_12 ? TLS1_2_VERSION : TLS1_3_VERSION);
    SSL_CTX_set_max_proto_version(context, rules.has_13 ? TLS1_3_VERSION : TLS1_2_VERSION);
    return rv;
}
