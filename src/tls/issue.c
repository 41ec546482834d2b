/* issue.c -- makes keys and certificates: an authority, and what it issues.
 *
 * Keys are on the curve P-256, which every Java server and client reads, and which costs a server far less per
 * handshake than RSA. */
#include "tls/issue.h"

#include <string.h>
#include <apr_strings.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include "base/host.h"
#include "base/openssl.h"
#include "tls/library.h"
#include "tls/stores.h"

enum { SERIAL_BYTES = 16, SECONDS_PER_DAY = 86400, CLOCKS_DIFFER_SECONDS = 3600 };

typedef struct issuer {
    X509 *certificate;
    EVP_PKEY *key;
} issuer_t;

/* ---- PEM ---- */

static const char *take_text(BIO *bio, apr_pool_t *pool)
{
    char *bytes;
    long size = BIO_get_mem_data(bio, &bytes);
    const char *text = apr_pstrmemdup(pool, bytes, (apr_size_t)size);

    BIO_free(bio);
    return text;
}

static bool write_pair(zk_tls_pair_t *pair, const issuer_t *made, apr_pool_t *pool)
{
    BIO *key = BIO_new(BIO_s_mem());
    BIO *certificate = BIO_new(BIO_s_mem());
    bool is_written =
        PEM_write_bio_PKCS8PrivateKey(key, made->key, NULL, NULL, 0, NULL, NULL) == 1 &&
        PEM_write_bio_X509(certificate, made->certificate) == 1;

    pair->key = take_text(key, pool);
    pair->certificate = take_text(certificate, pool);
    return is_written;
}

static bool read_pair(issuer_t *issuer, const zk_tls_pair_t *pair)
{
    BIO *key = BIO_new_mem_buf(pair->key, -1);
    BIO *certificate = BIO_new_mem_buf(pair->certificate, -1);

    issuer->key = PEM_read_bio_PrivateKey(key, NULL, NULL, "");
    issuer->certificate = PEM_read_bio_X509(certificate, NULL, NULL, "");
    BIO_free(key);
    BIO_free(certificate);
    return issuer->key != NULL && issuer->certificate != NULL &&
           X509_check_private_key(issuer->certificate, issuer->key) == 1;
}

/* ---- extensions ---- */

static bool add_text(X509 *certificate, X509 *issuer, int nid, const char *value)
{
    X509V3_CTX context;
    X509_EXTENSION *extension;
    bool is_added;

    X509V3_set_ctx(&context, issuer, certificate, NULL, NULL, 0);
    extension = X509V3_EXT_conf_nid(NULL, &context, nid, value);
    is_added = extension != NULL && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return is_added;
}

static GENERAL_NAME *name_of(const char *host)
{
    GENERAL_NAME *name = GENERAL_NAME_new();
    ASN1_OCTET_STRING *address = zk_host_is_numeric(host) ? a2i_IPADDRESS(host) : NULL;
    ASN1_IA5STRING *text;

    if (address != NULL) {
        GENERAL_NAME_set0_value(name, GEN_IPADD, address);
        return name;
    }
    text = ASN1_IA5STRING_new();
    ASN1_STRING_set0(text, OPENSSL_strdup(host), (int)strlen(host));
    GENERAL_NAME_set0_value(name, GEN_DNS, text);
    return name;
}

static bool add_hosts(X509 *certificate, const char *const *hosts)
{
    GENERAL_NAMES *names = sk_GENERAL_NAME_new_null();
    bool is_added;

    for (; hosts != NULL && *hosts != NULL; hosts++)
        sk_GENERAL_NAME_push(names, name_of(*hosts));
    is_added =
        sk_GENERAL_NAME_num(names) == 0 ||
        X509_add1_ext_i2d(certificate, NID_subject_alt_name, names, 0, X509V3_ADD_DEFAULT) == 1;
    GENERAL_NAMES_free(names);
    return is_added;
}

static bool add_extensions(X509 *certificate, X509 *issuer, const zk_tls_request_t *request)
{
    bool is_authority = request->role == ZK_TLS_AUTHORITY;

    return add_text(certificate, issuer, NID_basic_constraints,
                    is_authority ? "critical,CA:TRUE" : "critical,CA:FALSE") &&
           add_text(certificate, issuer, NID_key_usage,
                    is_authority ? "critical,keyCertSign,cRLSign" : "critical,digitalSignature") &&
           (is_authority ||
            add_text(certificate, issuer, NID_ext_key_usage,
                     request->role == ZK_TLS_SERVER ? "serverAuth,clientAuth" : "clientAuth")) &&
           add_text(certificate, issuer, NID_subject_key_identifier, "hash") &&
           add_text(certificate, issuer, NID_authority_key_identifier, "keyid:always") &&
           add_hosts(certificate, request->hosts);
}

/* ---- certificates ---- */

static bool set_serial(X509 *certificate)
{
    unsigned char bytes[SERIAL_BYTES];
    BIGNUM *number;
    bool is_set;

    if (RAND_bytes(bytes, sizeof(bytes)) != 1)
        return false;
    bytes[0] = (unsigned char)((bytes[0] & 0x7f) | 0x40); /* positive, always as long */
    number = BN_bin2bn(bytes, sizeof(bytes), NULL);
    is_set = BN_to_ASN1_INTEGER(number, X509_get_serialNumber(certificate)) != NULL;
    BN_free(number);
    return is_set;
}

static bool add_part(X509_NAME *name, const char *type, const char *value)
{
    return value == NULL ||
           X509_NAME_add_entry_by_txt(name, type, MBSTRING_UTF8, (const unsigned char *)value, -1,
                                      -1, 0) == 1;
}

static bool set_subject(X509 *certificate, const zk_tls_request_t *request)
{
    X509_NAME *name = X509_NAME_new();
    bool is_set = name != NULL && add_part(name, "O", request->organization) &&
                  add_part(name, "CN", request->common_name) && X509_set_subject_name(certificate, name) == 1;

    X509_NAME_free(name);
    return is_set;
}

static bool fill(X509 *certificate, const issuer_t *issuer, const zk_tls_request_t *request)
{
    long age =
        CLOCKS_DIFFER_SECONDS + (request->days < 0 ? SECONDS_PER_DAY * (1L - request->days) : 0);

    return X509_set_version(certificate, X509_VERSION_3) == 1 && set_serial(certificate) &&
           X509_gmtime_adj(X509_getm_notBefore(certificate), -age) != NULL &&
           X509_time_adj_ex(X509_getm_notAfter(certificate), request->days, 0, NULL) != NULL &&
           set_subject(certificate, request) &&
           X509_set_issuer_name(certificate, X509_get_subject_name(issuer->certificate)) == 1 &&
           add_extensions(certificate, issuer->certificate, request) &&
           X509_sign(certificate, issuer->key, EVP_sha256()) != 0;
}

static apr_status_t issue(zk_tls_pair_t *pair, const zk_tls_request_t *request,
                          const zk_tls_pair_t *authority, apr_pool_t *pool, zk_note_t *note)
{
    issuer_t made = {X509_new(), EVP_EC_gen("P-256")};
    issuer_t issuer = {NULL, NULL};
    bool has_issuer = authority == NULL || read_pair(&issuer, authority);
    bool is_made = has_issuer && made.key != NULL &&
                   X509_set_pubkey(made.certificate, made.key) == 1 &&
                   fill(made.certificate, authority == NULL ? &made : &issuer, request) &&
                   write_pair(pair, &made, pool);
    apr_status_t rv = APR_SUCCESS;

    if (!has_issuer)
        rv = zk_note(note, ZK_E_CONFIG,
                     "the key and the certificate of the authority do not belong together");
    else if (!is_made)
        rv = zk_note(note, ZK_E_CONFIG, "cannot make a certificate for '%s': %s",
                     request->common_name, zk_tls_library_error());
    X509_free(made.certificate);
    EVP_PKEY_free(made.key);
    X509_free(issuer.certificate);
    EVP_PKEY_free(issuer.key);
    return rv;
}

apr_status_t zk_tls_issue(zk_tls_pair_t *pair, const zk_tls_request_t *request,
                          const zk_tls_pair_t *authority, apr_pool_t *pool, zk_note_t *note)
{
    zk_openssl_start();
    return issue(pair, request, authority, pool, note);
}
