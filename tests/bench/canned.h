/* canned.h -- answers the requests of zkload with frames of the right sizes, without a tree and a log. */
#ifndef ZK_BENCH_CANNED_H
#define ZK_BENCH_CANNED_H

#include "ceiling.h"

typedef struct canned canned_t;

/* Values have the size that OPTIONS name, and the list of getChildren2 their number of keys. */
canned_t *canned_new(const options_t *options);

/* Put the answer to FRAME, SIZE bytes after its length, into the outbox of CLIENT, and send the events that it causes.
 * Returns false if it is malformed. */
bool canned_answer(canned_t *canned, client_t *client, const uint8_t *frame, size_t size);

/* Drop all watches and ephemeral znodes, because a client is gone: those of a load go together. */
void canned_forget(canned_t *canned);

#endif
