/* channel.c -- reads and writes the connections of zkload with OpenSSL, or directly. */
#include "channel.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "records.h"

enum { DESCRIPTORS_MAX = 65536 };

static SSL_CTX *context;
static SSL *channels[DESCRIPTORS_MAX]; /* by descriptor; each is used by one thread */
static records_t *readers[DESCRIPTORS_MAX]; /* NULL where OpenSSL decrypts */

static void fail(const char *what)
{
    fprintf(stderr, "zkload: %s\n", what);
    ERR_print_errors_fp(stderr);
    exit(2);
}

static void take_secret(const SSL *ssl, const char *line)
{
    if (readers[SSL_get_fd(ssl)] == NULL)
        readers[SSL_get_fd(ssl)] = records_new(ssl, line);
}

void channel_use_tls(const char *file, const char *authority)
{
    context = SSL_CTX_new(TLS_client_method());
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_CTX_set_keylog_callback(context, take_secret);
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
    if (SSL_CTX_use_certificate_chain_file(context, file) != 1 ||
        SSL_CTX_use_PrivateKey_file(context, file, SSL_FILETYPE_PEM) != 1 ||
        SSL_CTX_load_verify_locations(context, authority, NULL) != 1)
        fail("the files for TLS cannot be used");
}

void channel_open(int fd)
{
    if (context == NULL)
        return;
    if (fd >= DESCRIPTORS_MAX)
        fail("too many connections");
    channels[fd] = SSL_new(context);
    if (SSL_set_fd(channels[fd], fd) != 1 || SSL_connect(channels[fd]) != 1)
        fail("the handshake failed");
}

void channel_read_ahead(int fd)
{
    if (context != NULL)
        SSL_set_read_ahead(channels[fd], 1);
}

/* RESULT of a call of OpenSSL, as read and write return theirs. */
static ssize_t judge(const SSL *ssl, int result)
{
    int error = SSL_get_error(ssl, result);

    if (result > 0)
        return result;
    if (error == SSL_ERROR_ZERO_RETURN)
        return 0;
    if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE)
        errno = EAGAIN;
    else if (error != SSL_ERROR_SYSCALL || errno == 0)
        errno = EIO;
    return -1;
}

ssize_t channel_read(int fd, void *bytes, size_t size)
{
    if (context == NULL)
        return read(fd, bytes, size);
    if (readers[fd] != NULL)
        return records_read(readers[fd], fd, bytes, size);
    ERR_clear_error();
    return judge(channels[fd], SSL_read(channels[fd], bytes, (int)size));
}

ssize_t channel_drop(int fd, size_t size)
{
    char record[SSL3_RT_MAX_PLAIN_LENGTH];

    if (context == NULL)
        return recv(fd, NULL, size, MSG_TRUNC);
    return channel_read(fd, record, size < sizeof record ? size : sizeof record);
}

ssize_t channel_write(int fd, const void *bytes, size_t size)
{
    if (context == NULL)
        return write(fd, bytes, size);
    ERR_clear_error();
    return judge(channels[fd], SSL_write(channels[fd], bytes, (int)size));
}

bool channel_has_more(int fd)
{
    if (context != NULL && readers[fd] != NULL)
        return records_has_more(readers[fd]);
    return context != NULL && SSL_has_pending(channels[fd]) && !SSL_want_read(channels[fd]);
}
