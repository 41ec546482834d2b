/* ceiling.h -- serves the loads of zkload with their frames and no other work: the ceiling that sockets set. */
#ifndef ZK_BENCH_CEILING_H
#define ZK_BENCH_CEILING_H

#include "options.h"
#include "outbox.h"

typedef struct client {
    int fd, ep;
    bool has_session, waits_to_write;
    uint8_t *part; /* of a request whose end has not come */
    size_t part_size;
    outbox_t outbox;
} client_t;

/* Serve PORT of 127.0.0.1 as canned.c describes.  Does not return. */
void ceiling_serve(const options_t *options, int port);

/* Send the outbox of CLIENT now, and what its socket does not take later. */
void ceiling_send(client_t *client);

#endif
