/* records.h -- decrypts the TLS 1.3 records that zkload receives, without authenticating them. */
#ifndef ZK_BENCH_RECORDS_H
#define ZK_BENCH_RECORDS_H

#include <stdbool.h>
#include <sys/types.h>

#include <openssl/ssl.h>

typedef struct records records_t;

/* A reader for all records after the handshake of SSL, if LINE of its key log has the server's traffic secret and the
 * cipher is AES-GCM; otherwise NULL. */
records_t *records_new(const SSL *ssl, const char *line);

/* As read, of the application data on the socket FD. */
ssize_t records_read(records_t *records, int fd, void *bytes, size_t size);

/* True if records_read has data without reading the socket. */
bool records_has_more(const records_t *records);

#endif
