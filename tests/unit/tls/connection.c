/* connection.c -- makes certificates and connects two streams through TLS, for the tests of this module. */
#include "connection.h"

#include <stdio.h>
#include <string.h>
#include <apr_file_io.h>
#include <apr_strings.h>
#include <openssl/pem.h>

#include "base/plat.h"
#include "lib/zk_test.h"
#include "tls/issue.h"
#include "transport/listener.h"
#include "transport/socket.h"

zk_stream_t test_client, test_server;
apr_status_t test_client_status, test_server_status;
static char client_failure[500], server_failure[500];
static zk_tls_t *contexts[2];
static zk_listener_t listener;

/* ---- certificates ---- */

static const zk_tls_request_t authority = {
    .role = ZK_TLS_AUTHORITY, .common_name = "Test CA", .days = 30};
static const zk_tls_request_t strange_authority = {
    .role = ZK_TLS_AUTHORITY, .common_name = "Strange CA", .days = 30};

static void make(zk_tls_pair_t *pair, const zk_tls_request_t *request, const zk_tls_pair_t *issuer)
{
    static apr_pool_t *pool; /* as long as the process */
    zk_note_t note = {""};

    if (pool == NULL)
        apr_pool_create(&pool, NULL);
    if (zk_tls_issue(pair, request, issuer, pool, &note) != APR_SUCCESS)
        CU_FAIL_FATAL("no certificate");
}

const char *test_write(const char *name, const char *text)
{
    const char *path = apr_pstrcat(zk_test_pool(), zk_test_dir(), "/", name, NULL);
    apr_file_t *file;

    CU_ASSERT_EQUAL_FATAL(apr_file_open(&file, path,
                                        APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_TRUNCATE,
                                        APR_FPROT_OS_DEFAULT, zk_test_pool()),
                          APR_SUCCESS);
    CU_ASSERT_EQUAL(apr_file_write_full(file, text, strlen(text), NULL), APR_SUCCESS);
    apr_file_close(file);
    return path;
}

X509 *test_read_certificate(const char *path)
{
    BIO *bio = BIO_new_file(path, "r");
    X509 *certificate = PEM_read_bio_X509(bio, NULL, NULL, NULL);

    BIO_free(bio);
    CU_ASSERT_PTR_NOT_NULL_FATAL(certificate);
    return certificate;
}

EVP_PKEY *test_read_key(const char *path)
{
    BIO *bio = BIO_new_file(path, "r");
    EVP_PKEY *key = PEM_read_bio_PrivateKey(bio, NULL, NULL, NULL);

    BIO_free(bio);
    CU_ASSERT_PTR_NOT_NULL_FATAL(key);
    return key;
}

const char *test_pem(X509 *certificate, EVP_PKEY *key)
{
    BIO *bio = BIO_new(BIO_s_mem());
    const char *copy;
    char *text;
    long size;

    if (certificate != NULL)
        PEM_write_bio_X509(bio, certificate);
    else
        PEM_write_bio_PrivateKey(bio, key, NULL, NULL, 0, NULL, NULL);
    size = BIO_get_mem_data(bio, &text);
    copy = apr_pstrmemdup(zk_test_pool(), text, (apr_size_t)size);
    BIO_free(bio);
    return copy;
}

static void write_files(test_files_t *files, const char *name, const zk_tls_pair_t *pair)
{
    apr_pool_t *pool = zk_test_pool();

    files->key = test_write(apr_pstrcat(pool, name, ".key", NULL), pair->key);
    files->certificate = test_write(apr_pstrcat(pool, name, ".crt", NULL), pair->certificate);
    files->both = test_write(apr_pstrcat(pool, name, ".pem", NULL),
                             apr_pstrcat(pool, pair->key, pair->certificate, NULL));
}

const test_certificates_t *test_certificates(void)
{
    static const char *const local[] = {"localhost", "127.0.0.1", NULL};
    static const char *const other[] = {"other.example", NULL};
    static const zk_tls_request_t requests[] = {
        {.role = ZK_TLS_SERVER,
         .common_name = "zk1",
         .organization = "Example",
         .hosts = local,
         .days = 30},
        {.role = ZK_TLS_SERVER, .common_name = "zk2", .hosts = other, .days = 30},
        {.role = ZK_TLS_CLIENT, .common_name = "alice", .organization = "Example", .days = 30},
        {.role = ZK_TLS_CLIENT, .common_name = "old", .days = -2},
    };
    static zk_tls_pair_t issuer, strange_issuer, strange, pairs[4];
    static test_certificates_t all;
    static char dir[500];

    if (issuer.key == NULL) {
        make(&issuer, &authority, NULL);
        make(&strange_issuer, &strange_authority, NULL);
        make(&strange, &requests[2], &strange_issuer);
        for (int i = 0; i < 4; i++)
            make(&pairs[i], &requests[i], &issuer);
    }
    if (strcmp(dir, zk_test_dir()) == 0)
        return &all;
    snprintf(dir, sizeof(dir), "%s", zk_test_dir());
    write_files(&all.authority, "ca", &issuer);
    write_files(&all.strange_authority, "strange-ca", &strange_issuer);
    write_files(&all.strange_client, "strange", &strange);
    write_files(&all.server, "server", &pairs[0]);
    write_files(&all.other, "other", &pairs[1]);
    write_files(&all.client, "client", &pairs[2]);
    write_files(&all.expired, "expired", &pairs[3]);
    return &all;
}

zk_tls_settings_t test_settings(const test_files_t *files)
{
    return (zk_tls_settings_t){.prefix = "ssl.",
                               .key.path = files != NULL ? files->both : NULL,
                               .trust.path = test_certificates()->authority.certificate,
                               .verifies_server = true};
}

/* ---- connections ---- */

static void open_streams(const zk_layer_t *client, const zk_layer_t *server, const char *host)
{
    apr_sockaddr_t *address;
    apr_socket_t *accepted;

    CU_ASSERT_EQUAL_FATAL(zk_listener_open(&listener, "127.0.0.1", 0, 5, zk_test_pool()),
                          APR_SUCCESS);
    CU_ASSERT_EQUAL_FATAL(apr_sockaddr_info_get(&address, "127.0.0.1", APR_INET,
                                                zk_listener_port(&listener), 0, zk_test_pool()),
                          APR_SUCCESS);
    CU_ASSERT_EQUAL_FATAL(zk_stream_connect(&test_client, address, client, host, zk_test_pool()),
                          APR_SUCCESS);
    CU_ASSERT_EQUAL_FATAL(zk_listener_accept(&listener, &accepted, 0, zk_test_pool()), APR_SUCCESS);
    zk_socket_tune(accepted, false);
    CU_ASSERT_EQUAL_FATAL(zk_stream_open(&test_server, accepted, server, NULL), APR_SUCCESS);
}

/* Keep why STREAM has failed, and close it, so that the other side learns of it. */
static void give_up(zk_stream_t *stream, char *failure, size_t size)
{
    const char *text = zk_stream_failure(stream);

    snprintf(failure, size, "%s", text != NULL ? text : "");
    zk_stream_close(stream);
}

/* Connect, send a byte, and read: a refused certificate may be reported no earlier. */
static apr_status_t step_client(bool *is_connected, bool *is_sent)
{
    apr_status_t rv = APR_SUCCESS;
    size_t size = 1;
    char byte;

    if (!*is_connected)
        rv = zk_stream_continue(&test_client, APR_POLLOUT);
    *is_connected = rv == APR_SUCCESS;
    if (*is_connected && !*is_sent) {
        rv = zk_stream_send(&test_client, "x", &size);
        *is_sent = rv == APR_SUCCESS;
    } else if (*is_sent) {
        rv = zk_stream_receive(&test_client, &byte, &size);
    }
    return rv;
}

/* Until the server has the byte, or both sides have failed. */
static bool exchange(void)
{
    int64_t deadline = zk_test_deadline();
    bool is_connected = false;
    bool is_sent = false;
    char byte = 0;

    while ((test_client.is_open || test_server.is_open) && zk_test_is_before(deadline)) {
        size_t size = 1;

        if (test_client.is_open) {
            test_client_status = step_client(&is_connected, &is_sent);
            if (test_client_status != APR_SUCCESS && !APR_STATUS_IS_EAGAIN(test_client_status))
                give_up(&test_client, client_failure, sizeof(client_failure));
        }
        if (test_server.is_open) {
            test_server_status = zk_stream_receive(&test_server, &byte, &size);
            if (test_server_status == APR_SUCCESS)
                return byte == 'x';
            if (!APR_STATUS_IS_EAGAIN(test_server_status))
                give_up(&test_server, server_failure, sizeof(server_failure));
        }
        apr_sleep(200);
    }
    return false;
}

bool test_connect_layers(const zk_layer_t *client, const zk_layer_t *server, const char *host)
{
    open_streams(client, server, host);
    client_failure[0] = server_failure[0] = '\0';
    return exchange();
}

bool test_connect(const zk_tls_settings_t *client, const zk_tls_settings_t *server)
{
    zk_note_t note = {""};

    if (zk_tls_create(&contexts[0], client, &note) != APR_SUCCESS ||
        zk_tls_create(&contexts[1], server, &note) != APR_SUCCESS) {
        puts(note.text);
        CU_FAIL_FATAL("a context");
    }
    return test_connect_layers(zk_tls_layer(contexts[0]), zk_tls_layer(contexts[1]), "localhost");
}

const char *test_client_failure(void)
{
    return client_failure;
}

const char *test_server_failure(void)
{
    return server_failure;
}

void test_disconnect(void)
{
    zk_stream_close(&test_client);
    zk_stream_close(&test_server);
    zk_listener_close(&listener);
    for (int i = 0; i < 2; i++) {
        zk_tls_destroy(contexts[i]);
        contexts[i] = NULL;
    }
}
