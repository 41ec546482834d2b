/* channel.h -- reads and writes the connections of zkload, plain or through TLS. */
#ifndef ZK_BENCH_CHANNEL_H
#define ZK_BENCH_CHANNEL_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Use TLS for all connections: FILE has our certificate and its key, AUTHORITY those that we trust, in PEM.  Ends
 * the program if they cannot be read. */
void channel_use_tls(const char *file, const char *authority);

/* Carry out the handshake of the connected socket FD, which waits.  Does nothing without TLS. */
void channel_open(int fd);

/* Receive many TLS records with one system call.  The caller must then read while channel_has_more is true. */
void channel_read_ahead(int fd);

/* As read and write. */
ssize_t channel_read(int fd, void *bytes, size_t size);
ssize_t channel_write(int fd, const void *bytes, size_t size);

/* As read, of up to SIZE bytes that nobody needs.  Without TLS they are not copied. */
ssize_t channel_drop(int fd, size_t size);

/* Has FD received bytes that the system does not report? */
bool channel_has_more(int fd);

#endif
