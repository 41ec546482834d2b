/* system_store.c -- takes certificates and keys from the stores of Windows, by their thumbprints.
 *
 * Facts: the JDK's sun.security.mscapi.SunMSCAPI, for the names of the stores. */
#include "tls/system_store.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_lib.h>
#include <apr_strings.h>
#include <openssl/err.h>

#include "base/hex.h"
#include "base/value.h"
#include "tls/context.h"
#include "tls/signer.h"

#define PREFIX "Windows-"

enum { SHA1_DIGITS = 40, SHA256_DIGITS = 64, PLACES_MAX = 2 };

/* The stores of one type, in the order in which they are searched.  A service has its certificate in the machine's,
 * so the types without a place have both. */
typedef struct kind {
    const char *type;
    plat_store_t places[PLACES_MAX]; /* without a name: none */
} kind_t;

static const kind_t kinds[] = {{PREFIX "MY", {{"MY", true}, {"MY", false}}},
                               {PREFIX "MY-LOCALMACHINE", {{"MY", true}}},
                               {PREFIX "MY-CURRENTUSER", {{"MY", false}}},
                               {PREFIX "ROOT", {{"ROOT", true}, {"ROOT", false}}},
                               {PREFIX "ROOT-LOCALMACHINE", {{"ROOT", true}}},
                               {PREFIX "ROOT-CURRENTUSER", {{"ROOT", false}}}};

/* ---- names ---- */

static const kind_t *find_kind(const char *type, size_t length)
{
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
        if (strlen(kinds[i].type) == length && apr_cstr_casecmpn(kinds[i].type, type, length) == 0)
            return &kinds[i];
    return NULL;
}

/* The kind of STORE, and its *LOCATION; NULL: it is a file. */
static const kind_t *kind_of(const zk_tls_store_t *store, const char **location)
{
    const size_t length = strcspn(store->path, ":");
    const kind_t *kind = store->path[length] == ':' ? find_kind(store->path, length) : NULL;

    *location = kind != NULL ? store->path + length + 1 : store->path;
    return kind != NULL || store->type == NULL ? kind : find_kind(store->type, strlen(store->type));
}

bool zk_tls_is_system_store(const zk_tls_store_t *store)
{
    const char *location;

    return kind_of(store, &location) != NULL;
}

/* The digits of TEXT; NULL: it is no thumbprint.  One that is copied from a dialog of Windows has blanks, and begins
 * with an invisible character, of which an editor may have made a question mark. */
static const char *read_thumbprint(const char *text, apr_pool_t *pool)
{
    char *digits = apr_palloc(pool, strlen(text) + 1);
    size_t count = 0;

    for (; *text != '\0'; text++)
        if (apr_isxdigit(*text))
            digits[count++] = (char)apr_toupper(*text);
        else if ((unsigned char)*text < 0x80 && strchr(" \t:?\"", *text) == NULL)
            return NULL;
    digits[count] = '\0';
    return count == SHA1_DIGITS || count == SHA256_DIGITS ? digits : NULL;
}

/* ---- searching ---- */

typedef struct store_search {
    const char *thumbprint; /* NULL: every certificate that the system trusts and that has not expired */
    STACK_OF(X509) * found;
} store_search_t;

static bool has_thumbprint(const unsigned char *der, size_t size, const char *thumbprint)
{
    uint8_t digest[PLAT_DIGEST_BYTES_MAX];
    size_t length;

    if (plat_digest_kind(strlen(thumbprint) == SHA1_DIGITS ? PLAT_DIGEST_SHA1 : PLAT_DIGEST_SHA256,
                         der, size, digest, &length) != APR_SUCCESS)
        return false;
    for (size_t i = 0; i < length; i++)
        if (zk_hex_value(thumbprint[2 * i]) * 16 + zk_hex_value(thumbprint[2 * i + 1]) != digest[i])
            return false;
    return true;
}

static bool is_among(const STACK_OF(X509) * all, const X509 *certificate)
{
    for (int i = 0; i < sk_X509_num(all); i++)
        if (X509_cmp(sk_X509_value(all, i), certificate) == 0)
            return true;
    return false;
}

static void consider(void *baton, const unsigned char *der, size_t size)
{
    const store_search_t *search = baton;
    X509 *one;

    if (search->thumbprint != NULL && !has_thumbprint(der, size, search->thumbprint))
        return;
    one = d2i_X509(NULL, &der, (long)size);
    if (one == NULL || is_among(search->found, one) ||
        (search->thumbprint == NULL && zk_tls_has_expired(one)) ||
        sk_X509_push(search->found, one) <= 0)
        X509_free(one);
}

/* Add the certificates of KIND that have THUMBPRINT to FOUND. */
static void collect(STACK_OF(X509) * found, const kind_t *kind, const char *thumbprint)
{
    store_search_t search = {thumbprint, found};

    for (int i = 0; i < PLACES_MAX && kind->places[i].name != NULL; i++)
        (thumbprint != NULL ? plat_store_each : plat_store_each_trusted)(kind->places[i], consider, &search);
    ERR_clear_error();
}

/* Add the certificate whose thumbprint is TEXT to CONTENT. */
static apr_status_t add_one(zk_tls_content_t *content, const kind_t *kind, const char *text,
                            apr_pool_t *scratch, zk_note_t *note)
{
    const char *thumbprint = read_thumbprint(text, scratch);
    STACK_OF(X509) * found;
    X509 *one;

    if (thumbprint == NULL)
        return zk_note(note, ZK_E_CONFIG,
                       "'%s' is no thumbprint, which the type %s needs: 40 hexadecimal digits, or "
                       "the 64 of SHA-256",
                       text, kind->type);
    found = sk_X509_new_null();
    collect(found, kind, thumbprint);
    one = sk_X509_shift(found);
    sk_X509_pop_free(found, X509_free);
    if (one == NULL)
        return zk_note(note, ZK_E_CONFIG,
                       "%s has no certificate with the thumbprint %s; certutil %s-store %s lists "
                       "them",
                       kind->type, thumbprint, kind->places[0].is_machines ? "" : "-user ",
                       kind->places[0].name);
    sk_X509_push(content->certificates, one);
    return APR_SUCCESS;
}

/* ---- keys ---- */

/* Add the key of OWN, from the first place that lets us use it; else NOTE is of the first that has OWN. */
static apr_status_t add_key(zk_tls_content_t *content, const kind_t *kind, X509 *own,
                            zk_note_t *note)
{
    unsigned char *bytes = NULL;
    const int size = i2d_X509(own, &bytes);
    const zk_str_t der = zk_str_n((const char *)bytes, size > 0 ? (size_t)size : 0);
    zk_tls_signer_t signer = {NULL, plat_key_sign, plat_key_close};
    apr_status_t rv = zk_note(note, ZK_E_NOT_FOUND, "the certificate has been removed");
    EVP_PKEY *key;

    for (int i = 0; i < PLACES_MAX && kind->places[i].name != NULL && rv != APR_SUCCESS; i++) {
        apr_status_t result =
            plat_key_open(&signer.key, kind->places[i], der, rv == ZK_E_NOT_FOUND ? note : NULL);

        rv = result == APR_SUCCESS || rv == ZK_E_NOT_FOUND ? result : rv;
    }
    OPENSSL_free(bytes);
    if (rv == APR_SUCCESS)
        rv = zk_tls_signer_key(&key, X509_get0_pubkey(own), signer, note);
    if (rv == APR_SUCCESS)
        zk_tls_content_add_key(content, key);
    return rv;
}

static apr_status_t read_own(zk_tls_content_t *content, const kind_t *kind, const char *location,
                             apr_pool_t *scratch, zk_note_t *note)
{
    static const kind_t intermediate = {PREFIX "CA", {{"CA", true}, {"CA", false}}};
    apr_status_t rv = add_one(content, kind, location, scratch, note);

    if (rv == APR_SUCCESS)
        rv = add_key(content, kind, sk_X509_value(content->certificates, 0), note);
    if (rv == APR_SUCCESS)
        collect(content->certificates, &intermediate, NULL);
    return rv;
}

/* NONE and NUL are what Java is given as the file of such a store. */
static apr_status_t read_trusted(zk_tls_content_t *content, const kind_t *kind,
                                 const char *location, apr_pool_t *scratch, zk_note_t *note)
{
    const apr_array_header_t *thumbprints = zk_value_split(location, ',', scratch);
    apr_status_t rv = APR_SUCCESS;

    if (strcmp(location, "*") == 0 || zk_value_same_word(location, "NONE") ||
        zk_value_same_word(location, "NUL")) {
        collect(content->certificates, kind, NULL);
        return rv;
    }
    for (int i = 0; i < thumbprints->nelts && rv == APR_SUCCESS; i++)
        rv = add_one(content, kind, APR_ARRAY_IDX(thumbprints, i, const char *), scratch, note);
    return rv;
}

apr_status_t zk_tls_system_store_read(zk_tls_content_t *content, const zk_tls_source_t *source,
                                      apr_pool_t *scratch, zk_note_t *note)
{
    const zk_tls_store_t *store = source->store;
    const char *location;
    const kind_t *kind = kind_of(store, &location);
    apr_status_t rv;

    if (!plat_has_stores())
        return zk_note(note, ZK_E_CONFIG,
                       "%s.type: only Windows has the store %s; name a file of PEM, PKCS12 or JKS",
                       source->name, kind->type);
    if ((store->password != NULL && *store->password != '\0') || store->password_path != NULL)
        return zk_note(note, ZK_E_CONFIG, "%s.password%s: the store %s has no password; remove it",
                       source->name, store->password_path != NULL ? "Path" : "", kind->type);
    rv = source->wants_keys ? read_own(content, kind, location, scratch, note)
                            : read_trusted(content, kind, location, scratch, note);
    return rv == APR_SUCCESS ? rv : zk_note_prefix(note, ZK_E_CONFIG, "%s.location", source->name);
}
