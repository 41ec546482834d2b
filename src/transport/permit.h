/* permit.h -- defines the exchange with which an administrator of the server's machine opens a connection.
 *
 * The client sends ZK_PERMIT_MAGIC and a random token, and the server responds with one byte.  This exchange and the
 * rest of the connection are plaintext, also on a TLS port.  server/permit.h describes how the token is verified.
 *
 * The first byte starts no TLS record, no four-letter word and no valid frame.  A connection that begins with it is
 * therefore closed unless it has a valid permit. */
#ifndef ZK_TRANSPORT_PERMIT_H
#define ZK_TRANSPORT_PERMIT_H

#define ZK_PERMIT_MAGIC 0xa5504d54u

enum {
    ZK_PERMIT_FIRST_BYTE = ZK_PERMIT_MAGIC >> 24,
    ZK_PERMIT_MAGIC_BYTES = 4,
    ZK_PERMIT_TOKEN_BYTES = 16,
    ZK_PERMIT_BYTES = ZK_PERMIT_MAGIC_BYTES + ZK_PERMIT_TOKEN_BYTES,
    ZK_PERMIT_ACCEPTED = 'Y',
    ZK_PERMIT_DENIED = 'N'
};

#endif
