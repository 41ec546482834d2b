/* signer.c -- gives OpenSSL a private key that it cannot read, by a provider of keys and signatures.
 *
 * The provider lives in a library context of its own, so that no other key of the process comes to it.  OpenSSL finds
 * the signature through the key, because no other provider has one of that name.  All that is public about a key is
 * answered by an ordinary one.
 *
 * Facts: OpenSSL's provider-keymgmt(7) and provider-signature(7); ssl/statem/statem_lib.c. */
#include "tls/signer.h"

#include <string.h>
#include <openssl/core_dispatch.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/provider.h>
#include <openssl/rsa.h>

#include "tls/stores.h"

#define PROVIDER "paddock"
#define PROPERTIES "provider=" PROVIDER
#define SIGNATURE "PADDOCK-SIGNATURE"
#define WHOLE_KEY "paddock-key" /* the parameter that has a held_t */

typedef struct held {
    EVP_PKEY *public_key;
    zk_tls_signer_t signer;
} held_t;

typedef struct signing {
    const held_t *key;
    const EVP_MD *digest;
    plat_signature_t kind;
} signing_t;

/* ---- keys ---- */

static void *key_create(void *provider)
{
    (void)provider;
    return zk_calloc(1, sizeof(held_t));
}

static void key_free(void *data)
{
    held_t *key = data;

    if (key != NULL && key->public_key != NULL) {
        key->signer.close(key->signer.key);
        EVP_PKEY_free(key->public_key);
    }
    zk_free(key);
}

static int key_has(const void *data, int selection)
{
    (void)selection;
    return data != NULL;
}

/* Takes the signer out of the parameter. */
static int key_import(void *data, int selection, const OSSL_PARAM params[])
{
    const OSSL_PARAM *whole = OSSL_PARAM_locate_const(params, WHOLE_KEY);
    held_t *given = whole != NULL ? whole->data : NULL;

    (void)selection;
    if (given == NULL || EVP_PKEY_up_ref(given->public_key) != 1)
        return 0;
    *(held_t *)data = *given;
    given->signer.close = NULL;
    return 1;
}

/* For comparing it with a certificate. */
static int key_export(void *data, int selection, OSSL_CALLBACK *take, void *baton)
{
    const held_t *key = data;

    return EVP_PKEY_export(key->public_key, selection & ~OSSL_KEYMGMT_SELECT_PRIVATE_KEY, take,
                           baton);
}

static const OSSL_PARAM *key_types(int selection)
{
    static const OSSL_PARAM types[] = {OSSL_PARAM_octet_string(WHOLE_KEY, NULL, 0), OSSL_PARAM_END};

    (void)selection;
    return types;
}

static int key_get(void *data, OSSL_PARAM params[])
{
    return EVP_PKEY_get_params(((const held_t *)data)->public_key, params);
}

static const OSSL_PARAM *key_gettable(void *provider)
{
    static const OSSL_PARAM types[] = {OSSL_PARAM_int(OSSL_PKEY_PARAM_BITS, NULL),
                                       OSSL_PARAM_int(OSSL_PKEY_PARAM_SECURITY_BITS, NULL),
                                       OSSL_PARAM_int(OSSL_PKEY_PARAM_MAX_SIZE, NULL),
                                       OSSL_PARAM_END};

    (void)provider;
    return types;
}

static const char *key_operation(int operation)
{
    return operation == OSSL_OP_SIGNATURE ? SIGNATURE : NULL;
}

/* ---- signatures ---- */

static void *signing_create(void *provider, const char *properties)
{
    (void)provider;
    (void)properties;
    return zk_calloc(1, sizeof(signing_t));
}

/* The salt of PSS is as long as the digest, which is all that TLS asks for. */
static int signing_set(void *data, const OSSL_PARAM params[])
{
    const OSSL_PARAM *padding = OSSL_PARAM_locate_const(params, OSSL_SIGNATURE_PARAM_PAD_MODE);
    const OSSL_PARAM *salt = OSSL_PARAM_locate_const(params, OSSL_SIGNATURE_PARAM_PSS_SALTLEN);
    signing_t *signing = data;
    const char *length;
    int mode;

    if (salt != NULL && (OSSL_PARAM_get_utf8_string_ptr(salt, &length) != 1 ||
                         strcmp(length, OSSL_PKEY_RSA_PSS_SALT_LEN_DIGEST) != 0))
        return 0;
    if (padding == NULL)
        return 1;
    if (signing->kind == PLAT_SIGNATURE_ECDSA || OSSL_PARAM_get_int(padding, &mode) != 1 ||
        (mode != RSA_PKCS1_PADDING && mode != RSA_PKCS1_PSS_PADDING))
        return 0;
    signing->kind = mode == RSA_PKCS1_PADDING ? PLAT_SIGNATURE_PKCS1 : PLAT_SIGNATURE_PSS;
    return 1;
}

static const OSSL_PARAM *signing_settable(void *data, void *provider)
{
    static const OSSL_PARAM types[] = {
        OSSL_PARAM_int(OSSL_SIGNATURE_PARAM_PAD_MODE, NULL),
        OSSL_PARAM_utf8_string(OSSL_SIGNATURE_PARAM_PSS_SALTLEN, NULL, 0), OSSL_PARAM_END};

    (void)data;
    (void)provider;
    return types;
}

/* Refuses SHA-224, which Windows lacks; TLS then chooses another digest. */
static int signing_begin(void *data, const char *digest, void *key, const OSSL_PARAM params[])
{
    const EVP_MD *const digests[] = {EVP_sha1(), EVP_sha256(), EVP_sha384(), EVP_sha512()};
    EVP_MD *wanted = EVP_MD_fetch(NULL, digest != NULL ? digest : "SHA256", NULL);
    signing_t *signing = data;

    *signing = (signing_t){.key = key};
    for (size_t i = 0; wanted != NULL && i < sizeof(digests) / sizeof(digests[0]); i++)
        if (EVP_MD_get_type(wanted) == EVP_MD_get_type(digests[i]))
            signing->digest = digests[i];
    EVP_MD_free(wanted);
    if (key == NULL || signing->digest == NULL)
        return 0;
    signing->kind =
        EVP_PKEY_is_a(signing->key->public_key, "EC") ? PLAT_SIGNATURE_ECDSA : PLAT_SIGNATURE_PKCS1;
    return signing_set(signing, params);
}

/* Replace r and s, the *SIZE bytes of SIGNATURE, with their DER. */
static bool encode_pair(uint8_t *signature, size_t *size, size_t room)
{
    const int half = (int)(*size / 2);
    ECDSA_SIG *pair = ECDSA_SIG_new();
    int length = 0;

    if (pair != NULL && ECDSA_SIG_set0(pair, BN_bin2bn(signature, half, NULL),
                                       BN_bin2bn(signature + half, half, NULL)) == 1)
        length = i2d_ECDSA_SIG(pair, NULL);
    length = length > 0 && (size_t)length <= room ? i2d_ECDSA_SIG(pair, &signature) : 0;
    ECDSA_SIG_free(pair);
    *size = length > 0 ? (size_t)length : 0;
    return length > 0;
}

/* Without SIGNATURE, tell the room that it needs.  The cause of a failure is the text of OpenSSL's error. */
static int signing_sign(void *data, unsigned char *signature, size_t *size, size_t room,
                        const unsigned char *message, size_t message_size)
{
    const signing_t *signing = data;
    const zk_tls_signer_t *signer = &signing->key->signer;
    unsigned char digest[EVP_MAX_MD_SIZE];
    unsigned digest_size;
    zk_note_t note = {""};

    *size = (size_t)EVP_PKEY_get_size(signing->key->public_key);
    if (signature == NULL)
        return 1;
    if (room < *size ||
        EVP_Digest(message, message_size, digest, &digest_size, signing->digest, NULL) != 1)
        return 0;
    if (signer->sign(signer->key, signing->kind, zk_str_n((const char *)digest, digest_size),
                     signature, size, &note) != APR_SUCCESS) {
        ERR_raise_data(ERR_LIB_USER, ERR_R_OPERATION_FAIL, "%s", note.text);
        return 0;
    }
    return signing->kind != PLAT_SIGNATURE_ECDSA || encode_pair(signature, size, room);
}

/* ---- the provider ---- */

typedef void any_fn_t(void);

static const OSSL_DISPATCH key_functions[] = {
    {OSSL_FUNC_KEYMGMT_NEW, (any_fn_t *)key_create},
    {OSSL_FUNC_KEYMGMT_FREE, (any_fn_t *)key_free},
    {OSSL_FUNC_KEYMGMT_HAS, (any_fn_t *)key_has},
    {OSSL_FUNC_KEYMGMT_IMPORT, (any_fn_t *)key_import},
    {OSSL_FUNC_KEYMGMT_IMPORT_TYPES, (any_fn_t *)key_types},
    {OSSL_FUNC_KEYMGMT_EXPORT, (any_fn_t *)key_export},
    {OSSL_FUNC_KEYMGMT_EXPORT_TYPES, (any_fn_t *)key_types},
    {OSSL_FUNC_KEYMGMT_GET_PARAMS, (any_fn_t *)key_get},
    {OSSL_FUNC_KEYMGMT_GETTABLE_PARAMS, (any_fn_t *)key_gettable},
    {OSSL_FUNC_KEYMGMT_QUERY_OPERATION_NAME, (any_fn_t *)key_operation},
    {0, NULL}};

static const OSSL_DISPATCH signing_functions[] = {
    {OSSL_FUNC_SIGNATURE_NEWCTX, (any_fn_t *)signing_create},
    {OSSL_FUNC_SIGNATURE_FREECTX, (any_fn_t *)zk_free},
    {OSSL_FUNC_SIGNATURE_DIGEST_SIGN_INIT, (any_fn_t *)signing_begin},
    {OSSL_FUNC_SIGNATURE_DIGEST_SIGN, (any_fn_t *)signing_sign},
    {OSSL_FUNC_SIGNATURE_SET_CTX_PARAMS, (any_fn_t *)signing_set},
    {OSSL_FUNC_SIGNATURE_SETTABLE_CTX_PARAMS, (any_fn_t *)signing_settable},
    {0, NULL}};

static const OSSL_ALGORITHM *list_algorithms(void *provider, int operation, int *is_uncached)
{
    static const OSSL_ALGORITHM keys[] = {{"RSA:rsaEncryption", PROPERTIES, key_functions, NULL},
                                          {"EC:id-ecPublicKey", PROPERTIES, key_functions, NULL},
                                          {NULL, NULL, NULL, NULL}};
    static const OSSL_ALGORITHM signatures[] = {{SIGNATURE, PROPERTIES, signing_functions, NULL},
                                                {NULL, NULL, NULL, NULL}};

    (void)provider;
    *is_uncached = 0;
    if (operation == OSSL_OP_KEYMGMT)
        return keys;
    return operation == OSSL_OP_SIGNATURE ? signatures : NULL;
}

static int start_provider(const OSSL_CORE_HANDLE *core, const OSSL_DISPATCH *offered,
                          const OSSL_DISPATCH **functions, void **provider)
{
    static const OSSL_DISPATCH ours[] = {
        {OSSL_FUNC_PROVIDER_QUERY_OPERATION, (any_fn_t *)list_algorithms}, {0, NULL}};

    (void)core;
    (void)offered;
    *functions = ours;
    *provider = NULL;
    return 1;
}

/* Made once, and kept until the process ends. */
static OSSL_LIB_CTX *library;
static OSSL_PROVIDER *loaded;

static void load_provider(void)
{
    library = OSSL_LIB_CTX_new();
    if (library != NULL && OSSL_PROVIDER_add_builtin(library, PROVIDER, start_provider) == 1)
        loaded = OSSL_PROVIDER_load(library, PROVIDER);
}

/* ---- interface ---- */

/* NULL: OpenSSL refuses. */
static EVP_PKEY *make_key(held_t *held, const char *type)
{
    static CRYPTO_ONCE once = CRYPTO_ONCE_STATIC_INIT;
    OSSL_PARAM params[] = {OSSL_PARAM_octet_string(WHOLE_KEY, held, sizeof(*held)), OSSL_PARAM_END};
    EVP_PKEY_CTX *maker = NULL;
    EVP_PKEY *key = NULL;

    if (CRYPTO_THREAD_run_once(&once, load_provider) == 1 && loaded != NULL)
        maker = EVP_PKEY_CTX_new_from_name(library, type, PROPERTIES);
    if (maker != NULL && EVP_PKEY_fromdata_init(maker) == 1)
        (void)EVP_PKEY_fromdata(maker, &key, EVP_PKEY_KEYPAIR, params);
    EVP_PKEY_CTX_free(maker);
    return key;
}

static bool use_pss(EVP_PKEY_CTX *operation, const EVP_PKEY *key)
{
    return !EVP_PKEY_is_a(key, "RSA") ||
           (EVP_PKEY_CTX_set_rsa_padding(operation, RSA_PKCS1_PSS_PADDING) > 0 &&
            EVP_PKEY_CTX_set_rsa_pss_saltlen(operation, RSA_PSS_SALTLEN_DIGEST) > 0);
}

/* The signer's own words, if it is the one that has failed. */
static apr_status_t fail(zk_note_t *note)
{
    const char *text = "";
    unsigned long error = ERR_peek_error_data(&text, NULL);

    if (ERR_GET_LIB(error) == ERR_LIB_USER)
        return zk_note(note, ZK_E_CONFIG, "%s", text);
    return zk_note(note, ZK_E_CONFIG, "cannot sign with the key: %s", zk_tls_library_error());
}

/* Sign as TLS 1.3 does, so that a key which cannot is refused here and not in each handshake. */
static apr_status_t try_key(EVP_PKEY *key, EVP_PKEY *public_key, zk_note_t *note)
{
    static const unsigned char text[] = "does this key belong to its certificate?";
    size_t size = (size_t)EVP_PKEY_get_size(public_key);
    unsigned char *signature = zk_malloc(size);
    EVP_MD_CTX *signing = EVP_MD_CTX_new(), *checking = EVP_MD_CTX_new();
    EVP_PKEY_CTX *operation;
    apr_status_t rv = APR_SUCCESS;

    if (EVP_DigestSignInit_ex(signing, &operation, "SHA256", NULL, NULL, key, NULL) != 1 ||
        !use_pss(operation, key) ||
        EVP_DigestSign(signing, signature, &size, text, sizeof(text)) != 1)
        rv = fail(note);
    else if (EVP_DigestVerifyInit_ex(checking, &operation, "SHA256", NULL, NULL, public_key,
                                     NULL) != 1 ||
             !use_pss(operation, public_key) ||
             EVP_DigestVerify(checking, signature, size, text, sizeof(text)) != 1)
        rv = zk_note(note, ZK_E_CONFIG,
                     "the key's signature is not valid for the certificate: it is another key, or "
                     "its provider does not sign as TLS needs it");
    EVP_MD_CTX_free(signing);
    EVP_MD_CTX_free(checking);
    zk_free(signature);
    return rv;
}

apr_status_t zk_tls_signer_key(EVP_PKEY **key, EVP_PKEY *public_key, zk_tls_signer_t signer,
                               zk_note_t *note)
{
    const bool is_rsa = public_key != NULL && EVP_PKEY_is_a(public_key, "RSA");
    const bool is_ec = public_key != NULL && EVP_PKEY_is_a(public_key, "EC");
    held_t held = {public_key, signer};
    apr_status_t rv;

    ERR_clear_error();
    *key = is_rsa || is_ec ? make_key(&held, is_rsa ? "RSA" : "EC") : NULL;
    if (held.signer.close != NULL)
        signer.close(signer.key);
    if (!is_rsa && !is_ec)
        return zk_note(note, ZK_E_CONFIG, "the key is neither of RSA nor of an elliptic curve");
    rv = *key != NULL ? try_key(*key, public_key, note) : fail(note);
    ERR_clear_error();
    if (rv != APR_SUCCESS) {
        EVP_PKEY_free(*key);
        *key = NULL;
    }
    return rv;
}
