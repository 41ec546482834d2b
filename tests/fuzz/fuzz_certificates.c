/* fuzz_certificates.c -- reads names from certificates, and keys and certificates from JKS and PEM files.
 *
 * The first byte selects: 0 for a certificate in DER, 1 for a JKS file without the sum at its end, which is added
 * here, so that what follows the check of the sum is reached, 2 for a PEM file, 3 for the URL of a CRL, which is
 * only parsed. */
#include "fuzz.h"

#include <string.h>
#include <apr_general.h>
#include <apr_strings.h>
#include <openssl/evp.h>

#include "tls/fetch.h"
#include "tls/jks.h"
#include "tls/names.h"
#include "tls/pem.h"

enum { SUM_BYTES = 20 };

#define PASSWORD "changeit"
#define SALT "\0c\0h\0a\0n\0g\0e\0i\0tMighty Aphrodite"

static void read_names(const uint8_t *data, size_t size, apr_pool_t *pool)
{
    X509 *certificate = d2i_X509(NULL, &data, (long)size);
    zk_proof_facts_t facts = {.protocol = "", .cipher = ""};
    zk_proof_t *proof;

    if (certificate == NULL)
        return;
    zk_tls_names_read(&facts, certificate, pool);
    ZK_ASSERT(facts.subject != NULL && facts.dns_names != NULL && facts.addresses != NULL);
    ZK_ASSERT(zk_tls_names_line(certificate, pool)[0] != '\0');
    proof = zk_proof_create(&facts);
    for (const char *const *name = facts.dns_names; *name != NULL; name++)
        (void)zk_proof_is_for(proof, *name);
    for (const char *const *address = facts.addresses; *address != NULL; address++)
        ZK_ASSERT(zk_proof_is_for(proof, *address));
    zk_proof_release(proof);
    X509_free(certificate);
}

static void read_jks(const uint8_t *data, size_t size, apr_pool_t *pool)
{
    zk_tls_content_t content = {.certificates = sk_X509_new_null()};
    uint8_t *file = apr_palloc(pool, size + SUM_BYTES);
    const zk_tls_store_t store = {.path = "fuzz.jks"};
    const zk_tls_source_t source = {.store = &store,
                                    .name = "ssl.keyStore",
                                    .password = PASSWORD,
                                    .password_key = "ssl.keyStore.password",
                                    .wants_keys = true,
                                    .bytes = file,
                                    .size = size + SUM_BYTES};
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    zk_note_t note = {""};
    apr_status_t rv;

    if (size > 0)
        memcpy(file, data, size);
    EVP_DigestInit_ex(context, EVP_sha1(), NULL);
    EVP_DigestUpdate(context, SALT, sizeof(SALT) - 1);
    EVP_DigestUpdate(context, data, size);
    EVP_DigestFinal_ex(context, file + size, NULL);
    EVP_MD_CTX_free(context);
    rv = zk_tls_jks_read(&content, &source, &note);
    ZK_ASSERT((rv == APR_SUCCESS) == (note.text[0] == '\0'));
    zk_tls_content_free(&content);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static apr_pool_t *root;
    apr_pool_t *pool;

    if (root == NULL) {
        ZK_ASSERT(apr_initialize() == APR_SUCCESS);
        apr_pool_create(&root, NULL);
    }
    if (size == 0)
        return 0;
    apr_pool_create(&pool, root);
    if (data[0] == 0)
        read_names(data + 1, size - 1, pool);
    else if (data[0] == 2)
        ZK_ASSERT(zk_tls_pem_tidy(data + 1, size - 1, pool) != NULL);
    else if (data[0] == 3)
        (void)zk_tls_fetch_can(apr_pstrmemdup(pool, (const char *)data + 1, size - 1));
    else
        read_jks(data + 1, size - 1, pool);
    apr_pool_destroy(pool);
    return 0;
}
