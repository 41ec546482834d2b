/* fetch.c -- gets a list of revoked certificates from its address, and waits for it.
 *
 * OpenSSL's X509_CRL_load_http takes DER only, and in version 3.0 no more than 100 KiB. */
#include "tls/fetch.h"

#include <string.h>
#include <time.h>
#include <apr_cstr.h>
#include <apr_escape.h>
#include <apr_lib.h>
#include <openssl/http.h>
#include <openssl/pem.h>

#include "base/buffer.h"
#include "tls/pem.h"
#include "tls/stores.h"

enum { CHUNK_BYTES = 16384, NAP_MS = 20 };

/* The path in URL, with its escapes; NULL: it does not name a file of this machine. */
static const char *path_of(const char *url)
{
    if (apr_cstr_casecmpn(url, "file:", 5) != 0)
        return NULL;
    url += 5;
    if (apr_cstr_casecmpn(url, "//localhost/", 12) == 0)
        url += 11;
    else if (strncmp(url, "///", 3) == 0)
        url += 2;
    if (strspn(url, "/\\") > 1) /* a share of another one */
        return NULL;
    return url[0] == '/' && apr_isalpha(url[1]) && url[2] == ':' ? url + 1 : url; /* "/C:/" */
}

bool zk_tls_fetch_can(const char *url)
{
    return strncmp(url, "http://", 7) == 0 || path_of(url) != NULL;
}

static X509_CRL *decode(const unsigned char *bytes, size_t size, apr_pool_t *pool)
{
    const unsigned char *at = bytes;
    X509_CRL *list = d2i_X509_CRL(NULL, &at, (long)size);
    BIO *text;

    if (list != NULL)
        return list;
    text = BIO_new_mem_buf(zk_tls_pem_tidy(bytes, size, pool), -1);
    list = PEM_read_bio_X509_CRL(text, NULL, NULL, (char[]){""}); /* never ask for a password */
    BIO_free(text);
    return list;
}

/* Receive the document at URL, until its server closes the connection or the time is over. */
static void download(zk_buffer_t *body, const char *url, int timeout_s)
{
    time_t end = time(NULL) + timeout_s;
    BIO *bio = OSSL_HTTP_get(url, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL, NULL, 0,
                             ZK_TLS_FILE_BYTES_MAX, timeout_s);
    char chunk[CHUNK_BYTES];

    while (bio != NULL && zk_buffer_size(body) < ZK_TLS_FILE_BYTES_MAX && time(NULL) <= end) {
        int size = BIO_read(bio, chunk, sizeof(chunk));

        if (size > 0)
            zk_buffer_append(body, chunk, (size_t)size);
        else if (!BIO_should_retry(bio) || BIO_wait(bio, end, NAP_MS) <= 0)
            break;
    }
    BIO_free_all(bio);
}

X509_CRL *zk_tls_fetch_list(const char *url, int timeout_s, size_t *size)
{
    const char *path = path_of(url);
    zk_buffer_t body = ZK_BUFFER_INIT;
    const unsigned char *bytes = NULL;
    X509_CRL *list;
    apr_pool_t *pool;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL) == APR_SUCCESS);
    if (path == NULL) {
        download(&body, url, timeout_s);
        bytes = zk_buffer_bytes(&body);
        *size = zk_buffer_size(&body);
    } else if ((path = apr_punescape_url(pool, path, NULL, NULL, 0)) == NULL ||
               zk_tls_file_read(&bytes, size, path, ZK_TLS_FILE_BYTES_MAX, pool) != APR_SUCCESS) {
        *size = 0;
    }
    list = *size > 0 ? decode(bytes, *size, pool) : NULL;
    zk_buffer_free(&body);
    apr_pool_destroy(pool);
    return list;
}
