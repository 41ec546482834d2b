/* jks.c -- decodes Java's own key store format, JKS.
 *
 *   uint32 feedfeed, version (1 or 2), number of entries; then per entry
 *     uint32 tag (1 key, 2 certificate), string alias, int64 time
 *     a key: int length and an EncryptedPrivateKeyInfo, int number of certificates, the certificates
 *     a certificate: string "X.509" (version 2 only), int length and DER
 *   SHA-1 of the password, a constant and all bytes before
 *
 * A string has a length of two bytes; the password counts as UTF-16.  The algorithm that protects keys is Sun's own:
 * 20 bytes of salt, the key XOR a chain of SHA-1 sums that begins with the salt, and a sum of password and key.
 *
 * Facts: sun.security.provider.JavaKeyStore, KeyProtector. */
#include "tls/jks.h"

#include <string.h>
#include <openssl/evp.h>
#include <openssl/pkcs12.h>

#include "base/bytes.h"
#include "tls/asn1.h"

enum { SUM_BYTES = 20, TAG_KEY = 1, TAG_CERTIFICATE = 2, KEY_BYTES_MAX = 1 << 16 };

typedef struct jks_reader {
    zk_reader_t in;
    uint32_t version;
    unsigned char *password; /* in UTF-16; NULL: none, and as in Java the sum is not compared */
    int password_size;
    zk_tls_content_t *content;
    zk_tls_layout_t *layout;
    bool wants_keys;
    int keys_seen;
    const char *wrong;     /* what does not decode; NULL: nothing */
    const char *wrong_key; /* the same of a key, which counts if no other one is of use */
} jks_reader_t;

/* SUM = SHA-1 of the password, MIDDLE and the SIZE bytes at DATA. */
static bool digest(const jks_reader_t *reader, const char *middle, const uint8_t *data, size_t size,
                   uint8_t sum[SUM_BYTES])
{
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    bool is_done =
        EVP_DigestInit_ex(context, EVP_sha1(), NULL) == 1 &&
        EVP_DigestUpdate(context, reader->password, (size_t)reader->password_size) == 1 &&
        EVP_DigestUpdate(context, middle, strlen(middle)) == 1 &&
        EVP_DigestUpdate(context, data, size) == 1 && EVP_DigestFinal_ex(context, sum, NULL) == 1;

    EVP_MD_CTX_free(context);
    return is_done;
}

/* ---- keys ---- */

/* Decrypt SIZE bytes at SEALED (salt, key, check) to KEY; false if the check fails. */
static bool open_key(const jks_reader_t *reader, const uint8_t *sealed, size_t size, uint8_t *key)
{
    size_t key_size = size - 2 * SUM_BYTES;
    uint8_t sum[SUM_BYTES];

    memcpy(sum, sealed, SUM_BYTES);
    for (size_t i = 0; i < key_size; i++) {
        if (i % SUM_BYTES == 0) {
            uint8_t last[SUM_BYTES];

            memcpy(last, sum, SUM_BYTES);
            if (!digest(reader, "", last, SUM_BYTES, sum))
                return false;
        }
        key[i] = sealed[SUM_BYTES + i] ^ sum[i % SUM_BYTES];
    }
    return digest(reader, "", key, key_size, sum) &&
           memcmp(sum, sealed + size - SUM_BYTES, SUM_BYTES) == 0;
}

static const char *decode_key(jks_reader_t *reader, zk_str_t der)
{
    const unsigned char *at = (const unsigned char *)der.data;
    X509_SIG *sealed = der.length > 0 ? d2i_X509_SIG(NULL, &at, der.length) : NULL;
    const ASN1_OCTET_STRING *octets = NULL;
    uint8_t key[KEY_BYTES_MAX];
    const char *wrong = "a key is not in the format of JKS";
    int size;

    if (sealed != NULL)
        X509_SIG_get0(sealed, NULL, &octets);
    size = octets != NULL ? (int)ASN1_STRING_get_length(octets) : 0;
    if (size > 2 * SUM_BYTES && size <= KEY_BYTES_MAX) {
        wrong = "the password is wrong for the key in it";
        if (open_key(reader, ASN1_STRING_get0_data(octets), (size_t)size, key)) {
            const unsigned char *plain = key;
            EVP_PKEY *opened = d2i_AutoPrivateKey(NULL, &plain, size - 2 * SUM_BYTES);

            if (opened != NULL)
                zk_tls_content_add_key(reader->content, opened);
            wrong = opened != NULL ? NULL : "its key is of an unknown kind";
        }
        OPENSSL_cleanse(key, (size_t)size);
    }
    X509_SIG_free(sealed);
    return wrong;
}

/* ---- entries ---- */

static void skip_string(jks_reader_t *reader)
{
    const uint8_t *length = zk_read_raw(&reader->in, 2);

    if (length != NULL)
        (void)zk_read_raw(&reader->in, (size_t)length[0] << 8 | length[1]);
}

static void read_certificate(jks_reader_t *reader, int role, bool is_wanted)
{
    const unsigned char *at;
    X509 *certificate;
    zk_str_t der;

    if (reader->version == 2)
        skip_string(reader);
    der = zk_read_str(&reader->in);
    if (reader->in.failed || !is_wanted)
        return;
    at = (const unsigned char *)der.data;
    certificate = der.length > 0 ? d2i_X509(NULL, &at, der.length) : NULL;
    zk_tls_layout_add_role(reader->layout, role);
    if (certificate != NULL)
        sk_X509_push(reader->content->certificates, certificate);
    else
        reader->wrong = "a certificate is damaged";
}

/* A trust store trusts the certificate of each key, as in Java, and the whole chain of the first one. */
static void read_key(jks_reader_t *reader)
{
    zk_str_t der = zk_read_str(&reader->in);
    int32_t count = zk_read_int(&reader->in);
    bool wants_chain = reader->wants_keys || reader->keys_seen++ == 0;

    if (!reader->in.failed && reader->wants_keys)
        reader->wrong_key = decode_key(reader, der);
    for (int32_t i = 0; i < count && !reader->in.failed && reader->wrong == NULL; i++)
        read_certificate(reader, i == 0 ? ZK_TLS_ROLE_OWN : ZK_TLS_ROLE_CHAIN, i == 0 || wants_chain);
}

static void read_entries(jks_reader_t *reader)
{
    int32_t count = zk_read_int(&reader->in);

    for (; count > 0 && !reader->in.failed && reader->wrong == NULL; count--) {
        int32_t tag = zk_read_int(&reader->in);

        skip_string(reader);
        (void)zk_read_long(&reader->in);
        if (tag == TAG_KEY)
            read_key(reader);
        else if (tag == TAG_CERTIFICATE)
            read_certificate(reader, ZK_TLS_ROLE_TRUSTED, true);
        else
            reader->in.failed = true;
    }
}

static const char *read_all(jks_reader_t *reader, const unsigned char *bytes, size_t size)
{
    uint8_t sum[SUM_BYTES];

    if (size < 3 * sizeof(uint32_t) + SUM_BYTES)
        return "it is cut off";
    if (reader->password != NULL &&
        (!digest(reader, "Mighty Aphrodite", bytes, size - SUM_BYTES, sum) ||
         memcmp(sum, bytes + size - SUM_BYTES, SUM_BYTES) != 0))
        return "the password is wrong, or it is damaged";
    reader->in = zk_reader(bytes, size - SUM_BYTES);
    (void)zk_read_int(&reader->in);
    reader->version = (uint32_t)zk_read_int(&reader->in);
    if (reader->version != 1 && reader->version != 2)
        return "its version is unknown";
    read_entries(reader);
    if (reader->wrong == NULL && reader->content->keys_count == 0)
        reader->wrong = reader->wrong_key;
    return reader->in.failed ? "it is damaged" : reader->wrong;
}

apr_status_t zk_tls_jks_read(zk_tls_content_t *content, const zk_tls_source_t *source,
                             zk_note_t *note)
{
    jks_reader_t reader = {.content = content, .layout = source->layout, .wants_keys = source->wants_keys};
    const char *name = source->name;
    const char *path = source->store->path;
    const char *wrong;

    if (source->password == NULL && source->wants_keys)
        return zk_note(note, ZK_E_CONFIG,
                       "%s.location: '%s' is of type JKS and needs %s.password or %s.passwordPath",
                       name, path, name, name);
    if (source->password != NULL &&
        OPENSSL_utf82uni(source->password, -1, &reader.password, &reader.password_size) == NULL)
        return zk_note(note, ZK_E_CONFIG, "%s is not valid UTF-8", source->password_key);
    if (reader.password != NULL)
        reader.password_size -= 2; /* it ends with a NUL */
    wrong = read_all(&reader, source->bytes, source->size);
    if (source->layout != NULL)
        source->layout->format = "JKS";
    OPENSSL_clear_free(reader.password, (size_t)reader.password_size);
    if (wrong != NULL)
        return zk_note(
            note, ZK_E_CONFIG,
            "%s.location: cannot read '%s' as JKS with %s: %s; it can be converted: keytool "
            "-importkeystore "
            "-srckeystore %s -destkeystore NEW.p12 -deststoretype PKCS12",
            name, path, source->password_key, wrong, path);
    return APR_SUCCESS;
}
