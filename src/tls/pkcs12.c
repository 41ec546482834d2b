/* pkcs12.c -- decodes the format PKCS12.
 *
 * OpenSSL's PKCS12_parse gives the first key only, and fails for a key that a trust store does not need, and for a
 * file without a checksum if a password is set.  Java reads all these.
 *
 * Facts: RFC 7292; the JDK's sun.security.pkcs12.PKCS12KeyStore. */
#include "tls/pkcs12.h"

#include <openssl/pkcs12.h>

typedef struct pkcs12_reader {
    zk_tls_content_t *content;
    const char *password;
    bool wants_keys;
    bool has_locked_key; /* one that the password does not open */
    zk_tls_layout_t *layout;
} pkcs12_reader_t;

/* The attribute with which keytool marks a trusted certificate. */
#define JAVA_TRUSTED_USAGE "2.16.840.1.113894.746875.1.1"

/* A second attempt with the legacy ciphers starts here again. */
static void record_file(zk_tls_layout_t *layout, const PKCS12 *file)
{
    const X509_ALGOR *digest = NULL;

    layout->format = "PKCS12";
    apr_array_clear(layout->roles);
    PKCS12_get0_mac(NULL, &digest, NULL, NULL, file);
    if (digest != NULL)
        zk_tls_layout_add_algorithm(layout, digest);
}

static void record_bag(const pkcs12_reader_t *reader, const PKCS12_SAFEBAG *bag)
{
    int kind = PKCS12_SAFEBAG_get_nid(bag);

    if (kind == NID_certBag && PKCS12_SAFEBAG_get_bag_nid(bag) == NID_x509Certificate) {
        ASN1_OBJECT *usage = OBJ_txt2obj(JAVA_TRUSTED_USAGE, 1);
        int role = PKCS12_SAFEBAG_get0_attr(bag, NID_localKeyID) != NULL ? ZK_TLS_ROLE_OWN : ZK_TLS_ROLE_CHAIN;

        if (X509at_get_attr_by_OBJ(PKCS12_SAFEBAG_get0_attrs(bag), usage, -1) >= 0)
            role = ZK_TLS_ROLE_TRUSTED;
        zk_tls_layout_add_role(reader->layout, role);
        ASN1_OBJECT_free(usage);
    } else if (kind == NID_pkcs8ShroudedKeyBag) {
        const X509_ALGOR *cipher;

        X509_SIG_get0(PKCS12_SAFEBAG_get0_pkcs8(bag), &cipher, NULL);
        zk_tls_layout_add_algorithm(reader->layout, cipher);
    } else {
        APR_ARRAY_PUSH(reader->layout->algorithms, int) = kind;
    }
}

static void read_key(pkcs12_reader_t *reader, const PKCS12_SAFEBAG *bag)
{
    const PKCS8_PRIV_KEY_INFO *plain = PKCS12_SAFEBAG_get0_p8inf(bag);
    PKCS8_PRIV_KEY_INFO *opened =
        plain == NULL ? PKCS12_decrypt_skey(bag, reader->password, -1) : NULL;
    EVP_PKEY *key =
        plain != NULL || opened != NULL ? EVP_PKCS82PKEY(plain != NULL ? plain : opened) : NULL;

    if (key != NULL)
        zk_tls_content_add_key(reader->content, key);
    else
        reader->has_locked_key = true;
    PKCS8_PRIV_KEY_INFO_free(opened);
}

/* The depth of bags in bags is bounded by OpenSSL's decoder. */
static bool read_bags(pkcs12_reader_t *reader, const STACK_OF(PKCS12_SAFEBAG) * bags)
{
    bool is_read = bags != NULL;

    for (int i = 0; is_read && i < sk_PKCS12_SAFEBAG_num(bags); i++) {
        const PKCS12_SAFEBAG *bag = sk_PKCS12_SAFEBAG_value(bags, i);
        int kind = PKCS12_SAFEBAG_get_nid(bag);

        if (reader->layout != NULL)
            record_bag(reader, bag);
        if (kind == NID_certBag && PKCS12_SAFEBAG_get_bag_nid(bag) == NID_x509Certificate) {
            X509 *certificate = PKCS12_SAFEBAG_get1_cert(bag);

            is_read =
                certificate != NULL && sk_X509_push(reader->content->certificates, certificate) > 0;
        } else if (kind == NID_safeContentsBag) {
            is_read = read_bags(reader, PKCS12_SAFEBAG_get0_safes(bag));
        } else if ((kind == NID_keyBag || kind == NID_pkcs8ShroudedKeyBag) && reader->wants_keys) {
            read_key(reader, bag);
        }
    }
    return is_read;
}

static bool read_safes(pkcs12_reader_t *reader, const PKCS12 *file)
{
    STACK_OF(PKCS7) *safes = PKCS12_unpack_authsafes(file);
    bool is_read = safes != NULL;

    for (int i = 0; is_read && i < sk_PKCS7_num(safes); i++) {
        PKCS7 *safe = sk_PKCS7_value(safes, i);
        STACK_OF(PKCS12_SAFEBAG) *bags = PKCS7_type_is_data(safe)
                                             ? PKCS12_unpack_p7data(safe)
                                             : PKCS12_unpack_p7encdata(safe, reader->password, -1);

        if (bags != NULL && PKCS7_type_is_encrypted(safe))
            zk_tls_layout_add_algorithm(reader->layout, safe->d.encrypted->enc_data->algorithm);
        is_read = read_bags(reader, bags);
        sk_PKCS12_SAFEBAG_pop_free(bags, PKCS12_SAFEBAG_free);
    }
    sk_PKCS7_pop_free(safes, PKCS7_free);
    return is_read && (reader->content->keys_count > 0 || !reader->has_locked_key);
}

/* No password and an empty one are two in this format, and one in a configuration. */
static bool check_password(pkcs12_reader_t *reader, PKCS12 *file)
{
    if (!PKCS12_mac_present(file) || PKCS12_verify_mac(file, reader->password, -1) == 1)
        return true;
    if (reader->password != NULL && *reader->password != '\0')
        return false;
    reader->password = reader->password == NULL ? "" : NULL;
    return PKCS12_verify_mac(file, reader->password, 0) == 1;
}

apr_status_t zk_tls_pkcs12_read(zk_tls_content_t *content, const zk_tls_source_t *source)
{
    pkcs12_reader_t reader = {content, source->password, source->wants_keys, false, source->layout};
    const unsigned char *at = source->bytes;
    PKCS12 *file = d2i_PKCS12(NULL, &at, (long)source->size);
    apr_status_t rv = ZK_E_MALFORMED;

    if (file != NULL && source->layout != NULL)
        record_file(source->layout, file);
    if (file != NULL && !check_password(&reader, file))
        rv = APR_EMISMATCH;
    else if (file != NULL && read_safes(&reader, file))
        rv = APR_SUCCESS;
    PKCS12_free(file);
    return rv;
}

bool zk_tls_pkcs12_has_pbmac1(const zk_tls_source_t *source)
{
    const unsigned char *at = source->bytes;
    PKCS12 *file = d2i_PKCS12(NULL, &at, (long)source->size);
    const X509_ALGOR *algorithm = NULL;
    bool has_it;

    if (file != NULL)
        PKCS12_get0_mac(NULL, &algorithm, NULL, NULL, file);
    has_it = algorithm != NULL && OBJ_obj2nid(algorithm->algorithm) == NID_pbmac1;
    PKCS12_free(file);
    return has_it;
}
