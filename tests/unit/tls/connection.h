/* connection.h -- makes certificates and connects two streams through TLS, for the tests of this module. */
#ifndef ZK_TESTS_TLS_CONNECTION_H
#define ZK_TESTS_TLS_CONNECTION_H

#include <openssl/x509.h>

#include "tls/tls.h"

/* Files of one certificate, in PEM. */
typedef struct test_files {
    const char *both; /* key and certificate */
    const char *key, *certificate;
} test_files_t;

/* Authorities and what they have issued, made once: "server" is for localhost and 127.0.0.1, "other" for
 * other.example. */
typedef struct test_certificates {
    test_files_t authority, server, other, client, expired;
    test_files_t strange_authority, strange_client;
} test_certificates_t;

const test_certificates_t *test_certificates(void);

/* Write TEXT to the new file NAME of the test's folder; its path. */
const char *test_write(const char *name, const char *text);

/* The first certificate, or the key, of the PEM file PATH; the caller frees it. */
X509 *test_read_certificate(const char *path);
EVP_PKEY *test_read_key(const char *path);

/* CERTIFICATE, or without one KEY, as PEM. */
const char *test_pem(X509 *certificate, EVP_PKEY *key);

/* Settings with the key of FILES (NULL: none) that trust the authority. */
zk_tls_settings_t test_settings(const test_files_t *files);

/* The two ends of a connection. */
extern zk_stream_t test_client, test_server;
extern apr_status_t test_client_status, test_server_status; /* of the last calls */

/* Connect them through the layers of two settings, as far as that goes: false if a side has failed. */
bool test_connect(const zk_tls_settings_t *client, const zk_tls_settings_t *server);

/* The same with layers; NULL: plain.  HOST is the name that the client uses. */
bool test_connect_layers(const zk_layer_t *client, const zk_layer_t *server, const char *host);

/* Why the connection has failed, as the side tells it; "" if it does not. */
const char *test_client_failure(void);
const char *test_server_failure(void);

void test_disconnect(void);

#endif
