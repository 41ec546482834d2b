/* stores.c -- reads the files that hold keys and certificates: PEM, PKCS12 and JKS.
 *
 * The content decides about the form of a file, as it does in Java between PKCS12 and JKS.  Unlike Java, each form of
 * a PEM key is read, and each certificate of a PKCS12 file is one that can be trusted. */
#include "tls/stores.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_strings.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>

#include "base/decode.h"
#include "base/file.h"
#include "base/plat_certificates.h"
#include "tls/jks.h"
#include "tls/legacy.h"
#include "tls/pem.h"
#include "tls/pkcs12.h"
#include "tls/system_store.h"

enum { PASSWORD_BYTES_MAX = 4096 };

const char *zk_tls_library_error(void)
{
    unsigned long error = ERR_get_error();
    const char *reason = error != 0 ? ERR_reason_error_string(error) : NULL;

    ERR_clear_error();
    return reason != NULL ? reason : "unknown error";
}

/* What an error message adds to its reason after zk_tls_legacy_decode has returned RV. */
static const char *legacy_hint(apr_status_t rv)
{
    if (rv != APR_ENOTIMPL)
        return "";
    return EVP_default_properties_is_fips_enabled(NULL) ? ", and OpenSSL is in FIPS mode, which forbids old ciphers"
                                                        : ", and OpenSSL's legacy provider is not available";
}

/* ---- files ---- */

apr_status_t zk_tls_file_read(const unsigned char **bytes, size_t *size, const char *path,
                              size_t size_max, apr_pool_t *pool)
{
    char *text;
    apr_status_t rv = zk_file_read(&text, size, path, size_max, pool, NULL);

    *bytes = (const unsigned char *)text;
    return rv;
}

/* A file has the password in its first line, perhaps after a byte-order mark. */
static apr_status_t read_password(zk_tls_source_t *source, apr_pool_t *pool, zk_note_t *note)
{
    const char *path = source->store->password_path;
    const unsigned char *bytes;
    const char *text;
    size_t size;
    apr_status_t rv;

    source->password = source->store->password;
    source->password_key =
        apr_pstrcat(pool, source->name, path != NULL ? ".passwordPath" : ".password", NULL);
    if (path == NULL)
        return APR_SUCCESS;
    rv = zk_tls_file_read(&bytes, &size, path, PASSWORD_BYTES_MAX, pool);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "%s: cannot read '%s'", source->password_key, path);
    text = (const char *)bytes + zk_decode_mark_size((const char *)bytes, size);
    source->password = apr_pstrmemdup(pool, text, strcspn(text, "\r\n"));
    return APR_SUCCESS;
}

/* ---- PEM ---- */

/* Without this, OpenSSL asks at the terminal. */
static int give_password(char *buffer, int size, int is_writing, void *baton)
{
    size_t length = baton != NULL ? strlen(baton) : 0;

    (void)is_writing;
    if (baton == NULL || length > (size_t)size)
        return -1;
    memcpy(buffer, baton, length);
    return (int)length;
}

static apr_status_t decode_pem_key(zk_tls_content_t *content, const zk_tls_source_t *source)
{
    BIO *bio = BIO_new_mem_buf(source->bytes, (int)source->size);
    EVP_PKEY *key =
        PEM_read_bio_PrivateKey(bio, NULL, give_password, (void *)(uintptr_t)source->password);

    BIO_free(bio);
    if (key == NULL)
        return ZK_E_MALFORMED;
    zk_tls_content_add_key(content, key);
    return APR_SUCCESS;
}

/* The same for an encrypted key in PKCS#8 only.  The call above leaks within another library context. */
static apr_status_t decode_pkcs8(zk_tls_content_t *content, const zk_tls_source_t *source)
{
    BIO *bio = BIO_new_mem_buf(source->bytes, (int)source->size);
    X509_SIG *sealed = PEM_read_bio_PKCS8(bio, NULL, give_password, NULL);
    PKCS8_PRIV_KEY_INFO *info = sealed != NULL ? PKCS8_decrypt(sealed, source->password, -1) : NULL;
    EVP_PKEY *key = info != NULL ? EVP_PKCS82PKEY(info) : NULL;

    PKCS8_PRIV_KEY_INFO_free(info);
    X509_SIG_free(sealed);
    BIO_free(bio);
    if (key == NULL)
        return ZK_E_MALFORMED;
    zk_tls_content_add_key(content, key);
    return APR_SUCCESS;
}

static apr_status_t read_pem_key(zk_tls_content_t *content, const zk_tls_source_t *source,
                                 zk_note_t *note)
{
    bool is_encrypted = strstr((const char *)source->bytes, "ENCRYPTED") != NULL;
    const char *error;
    apr_status_t rv;

    if (!source->wants_keys || strstr((const char *)source->bytes, "PRIVATE KEY-----") == NULL ||
        decode_pem_key(content, source) == APR_SUCCESS)
        return APR_SUCCESS;
    error = zk_tls_library_error();
    if (!is_encrypted)
        return zk_note(note, ZK_E_CONFIG, "%s.location: cannot read the key in '%s': %s",
                       source->name, source->store->path, error);
    if (source->password == NULL)
        return zk_note(
            note, ZK_E_CONFIG,
            "%s.location: the key in '%s' is encrypted; set %s.password or %s.passwordPath",
            source->name, source->store->path, source->name, source->name);
    rv = zk_tls_legacy_decode(content, source, decode_pkcs8);
    if (rv == APR_SUCCESS)
        return APR_SUCCESS;
    return zk_note(note, ZK_E_CONFIG,
                   "%s.location: cannot read the key in '%s' with %s (%s%s); is the password right? "
                   "If so, and its cipher is DES, 3DES, RC2 or RC4, encrypt it again: openssl pkcs8 "
                   "-topk8 -provider legacy -provider default -in OLD -out NEW",
                   source->name, source->store->path, source->password_key, error, legacy_hint(rv));
}

static void read_pem_lists(zk_tls_content_t *content, const zk_tls_source_t *source)
{
    BIO *bio = BIO_new_mem_buf(source->bytes, (int)source->size);
    X509_CRL *list;

    while ((list = PEM_read_bio_X509_CRL(bio, NULL, give_password, NULL)) != NULL)
        sk_X509_CRL_push(content->lists, list);
    BIO_free(bio);
}

static apr_status_t read_pem(zk_tls_content_t *content, const zk_tls_source_t *source,
                             zk_note_t *note)
{
    BIO *bio = BIO_new_mem_buf(source->bytes, (int)source->size);
    apr_status_t rv = APR_SUCCESS;
    X509 *certificate;

    ERR_clear_error();
    while ((certificate = PEM_read_bio_X509_AUX(bio, NULL, give_password, NULL)) != NULL)
        sk_X509_push(content->certificates, certificate);
    if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
        rv = zk_note(note, ZK_E_CONFIG, "%s.location: certificate %d in '%s' is damaged: %s",
                     source->name, sk_X509_num(content->certificates) + 1, source->store->path,
                     zk_tls_library_error());
    BIO_free(bio);
    read_pem_lists(content, source);
    ERR_clear_error();
    return rv == APR_SUCCESS ? read_pem_key(content, source, note) : rv;
}

/* ---- PKCS12 ---- */

static apr_status_t read_pkcs12(zk_tls_content_t *content, const zk_tls_source_t *source,
                                zk_note_t *note)
{
    const char *error;
    apr_status_t rv;

    ERR_clear_error();
    rv = zk_tls_pkcs12_read(content, source);
    error = zk_tls_library_error();
    if (rv == APR_SUCCESS)
        return rv;
    if (rv == APR_EMISMATCH && EVP_default_properties_is_fips_enabled(NULL) && !zk_tls_pkcs12_has_pbmac1(source))
        return zk_note(note, ZK_E_CONFIG,
                       "%s.location: OpenSSL is in FIPS mode, and cannot verify the MAC of '%s'; convert the file "
                       "to PEM, or write it with PBMAC1: openssl pkcs12 -export -pbmac1_pbkdf2",
                       source->name, source->store->path);
    if (rv == APR_EMISMATCH)
        return zk_note(note, ZK_E_CONFIG, "%s is wrong for '%s'%s", source->password_key,
                       source->store->path,
                       source->password == NULL ? ": none is set"
                       : source->store->password_path == NULL
                           ? "; blanks at its ends count only in a file that passwordPath names"
                           : "; the first line of its file counts, with all blanks");
    zk_tls_content_free(content);
    zk_tls_content_init(content);
    rv = zk_tls_legacy_decode(content, source, zk_tls_pkcs12_read);
    if (rv == APR_SUCCESS)
        return APR_SUCCESS;
    return zk_note(note, ZK_E_CONFIG,
                   "%s.location: cannot read '%s' as PKCS12: %s%s; write it again with a current "
                   "keytool: keytool "
                   "-importkeystore -srckeystore OLD -destkeystore NEW.p12 -deststoretype PKCS12",
                   source->name, source->store->path, error, legacy_hint(rv));
}

/* ---- all forms ---- */

static apr_status_t check_type(const zk_tls_source_t *source, zk_note_t *note)
{
    const char *type = source->store->type;
    size_t length = strlen(source->store->path);

    if (type == NULL)
        type =
            length > 6 && strcmp(source->store->path + length - 6, ".bcfks") == 0 ? "BCFKS" : "PEM";
    if (apr_cstr_casecmp(type, "BCFKS") == 0)
        return zk_note(
            note, ZK_E_CONFIG,
            "%s.location: '%s' is of type BCFKS, which needs a Java provider; convert "
            "it to PKCS12 with keytool -importkeystore -srckeystore OLD -srcstoretype "
            "BCFKS -destkeystore NEW.p12 -deststoretype PKCS12 -providerpath bc-fips.jar "
            "-providerclass org.bouncycastle.jcajce.provider.BouncyCastleFipsProvider",
            source->name, source->store->path);
    if (apr_cstr_casecmp(type, "PEM") == 0 || apr_cstr_casecmp(type, "PKCS12") == 0 ||
        apr_cstr_casecmp(type, "JKS") == 0)
        return APR_SUCCESS;
    return zk_note(note, ZK_E_CONFIG, "%s.type: '%s' is none of PEM, PKCS12 and JKS%s",
                   source->name, type, plat_has_stores() ? ", nor Windows-MY or Windows-ROOT" : "");
}

static bool is_utf16(const zk_tls_source_t *source)
{
    const unsigned char *at = source->bytes;

    return source->size >= 4 &&
           ((at[0] == 0xff && at[1] == 0xfe) || (at[0] == 0xfe && at[1] == 0xff) ||
            (at[0] == '-' && at[1] == 0) || (at[0] == 0 && at[1] == '-'));
}

static apr_status_t read_any(zk_tls_content_t *content, zk_tls_source_t *source,
                             apr_pool_t *scratch, zk_note_t *note)
{
    static const unsigned char jks[] = {0xfe, 0xed, 0xfe, 0xed};
    const char *blocks;

    if (source->size >= sizeof(jks) && memcmp(source->bytes, jks, sizeof(jks)) == 0)
        return zk_tls_jks_read(content, source, note);
    blocks = zk_tls_pem_tidy(source->bytes, source->size, scratch);
    if (*blocks != '\0') {
        if (source->layout != NULL) {
            source->layout->format = "PEM";
            source->layout->text = (const char *)source->bytes;
        }
        source->bytes = (const unsigned char *)blocks;
        source->size = strlen(blocks);
        return read_pem(content, source, note);
    }
    if (source->size > 0 && source->bytes[0] == 0x30) /* a sequence in DER */
        return read_pkcs12(content, source, note);
    if (is_utf16(source))
        return zk_note(note, ZK_E_CONFIG,
                       "%s.location: '%s' is text in UTF-16, as Windows PowerShell writes it with "
                       "`>`; save it as UTF-8 or ASCII",
                       source->name, source->store->path);
    return zk_note(note, ZK_E_CONFIG, "%s.location: '%s' is neither PEM nor PKCS12 nor JKS",
                   source->name, source->store->path);
}

apr_status_t zk_tls_source_read(zk_tls_content_t *content, zk_tls_source_t *source,
                                apr_pool_t *scratch, zk_note_t *note)
{
    const char *path = source->store->path;
    apr_status_t rv;

    zk_tls_content_init(content);
    if (zk_tls_is_system_store(source->store))
        return zk_tls_system_store_read(content, source, scratch, note);
    rv = check_type(source, note);
    if (rv == APR_SUCCESS)
        rv = read_password(source, scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    rv = zk_tls_file_read(&source->bytes, &source->size, path, ZK_TLS_FILE_BYTES_MAX, scratch);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "%s.location: cannot read '%s'", source->name, path);
    return read_any(content, source, scratch, note);
}

apr_status_t zk_tls_store_read(zk_tls_content_t *content, const zk_tls_store_t *store,
                               const char *name, apr_pool_t *scratch, zk_note_t *note)
{
    zk_tls_source_t source = {.store = store, .name = name, .wants_keys = true};

    return zk_tls_source_read(content, &source, scratch, note);
}

apr_status_t zk_tls_store_read_trusted(zk_tls_content_t *content, const zk_tls_store_t *store,
                                       const char *name, apr_pool_t *scratch, zk_note_t *note)
{
    zk_tls_source_t source = {.store = store, .name = name};

    return zk_tls_source_read(content, &source, scratch, note);
}

/* ---- what was read ---- */

void zk_tls_content_init(zk_tls_content_t *content)
{
    *content =
        (zk_tls_content_t){.certificates = sk_X509_new_null(), .lists = sk_X509_CRL_new_null()};
}

void zk_tls_content_add_key(zk_tls_content_t *content, EVP_PKEY *key)
{
    content->keys =
        zk_realloc(content->keys, (size_t)(content->keys_count + 1) * sizeof(EVP_PKEY *));
    content->keys[content->keys_count++] = key;
}

void zk_tls_content_free(zk_tls_content_t *content)
{
    for (int i = 0; i < content->keys_count; i++)
        EVP_PKEY_free(content->keys[i]);
    zk_free(content->keys);
    sk_X509_pop_free(content->certificates, X509_free);
    sk_X509_CRL_pop_free(content->lists, X509_CRL_free);
    *content = (zk_tls_content_t){.keys = NULL};
}
