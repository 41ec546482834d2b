/* long_reads.h -- answers reads of long lists in steps, between which others are served. */
#ifndef ZK_REPLICA_REQUESTS_LONG_READS_H
#define ZK_REPLICA_REQUESTS_LONG_READS_H

#include "replica/requests/read.h"
#include "replica/sessions/clients.h"

typedef struct zk_long_reads zk_long_reads_t;

zk_long_reads_t *zk_long_reads_create(void);
void zk_long_reads_destroy(zk_long_reads_t *reads);

/* Begin to answer the read ASKED of TYPE, which takes longer than a step; BODY is that of the request. */
void zk_long_reads_begin(const zk_read_t *asked, int32_t type, zk_reader_t body);

/* Take the next step. */
void zk_long_reads_run(zk_replica_t *replica);
bool zk_long_reads_has_more(const zk_replica_t *replica);
/* True unless there is no long read, or the next one waits for a lease. */
bool zk_long_reads_can_run(const zk_replica_t *replica);

/* Whether no txn may be applied before the next step: a multiRead reads the state of one zxid. */
bool zk_long_reads_freeze(const zk_replica_t *replica);

/* Account for LENGTH more bytes in the outbox of CLIENT, behind its newest long read.  Returns false if the client has
 * exceeded the memory limit and will be disconnected. */
bool zk_long_reads_reserve_output(const zk_replica_client_t *client, size_t length);

/* CLIENT gets no more answers. */
void zk_long_reads_drop(zk_replica_t *replica, zk_replica_client_t *client);

#endif
