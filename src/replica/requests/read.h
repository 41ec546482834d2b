/* read.h -- answers reads from the tree. */
#ifndef ZK_REPLICA_REQUESTS_READ_H
#define ZK_REPLICA_REQUESTS_READ_H

#include "replica/sessions/clients.h"
#include "wire/multi.h"

/* A multiRead stops when its answer exceeds this. */
#define ZK_MULTI_READ_BYTES_MAX (INT64_C(64) * 1024 * 1024)
/* The same for ClickHouse, which never splits a read; below the limit on the output of one connection. */
#define ZK_KEEPER_READ_BYTES_MAX (INT64_C(896) * 1024 * 1024)
/* The shortest operation of a multiRead: header, path of one byte, flag. */
#define ZK_READ_OPERATION_BYTES_MIN 15

/* Answer a read of CLIENT made with IDENTITIES.  False if that takes longer than a step: then long_reads.c answers and
 * counts it. */
bool zk_replica_read_answer(zk_replica_t *replica, zk_replica_client_t *client,
                            zk_identities_t *identities, int32_t xid, int32_t type,
                            zk_reader_t *reader);
/* Go on with the lists of children that are being sorted or encoded, and forget those that nobody asks for. */
void zk_replica_read_tick(zk_replica_t *replica);

/* ---- shared with long_reads.c ---- */

/* A read that is being answered. */
typedef struct zk_read {
    zk_replica_t *replica;
    zk_replica_client_t *client;
    zk_identities_t *identities;
    int32_t xid;
    int64_t zxid;
    zk_buffer_t *bytes;          /* the answer is appended here */
    size_t mark;                 /* multiRead: where it begins */
    int64_t earlier_bytes;       /* of the answer, which are elsewhere */
    int64_t payload_bytes;       /* multiRead: of the values and lists that were appended to `bytes` */
    int64_t cost;                /* so far, in the units of options.read_step_cost */
    bool is_long;                /* it costs more than one step may */
    const zk_znode_t *long_list; /* multiRead: the list of its children has to follow */
} zk_read_t;

/* Append the result of OP, part of a multiRead.  False, and nothing appended, if the multiRead ends here with an
 * error. */
bool zk_read_put_operation(zk_read_t *read, const zk_multi_op_t *op);

/* Does a multiRead of OPERATIONS, whose values and lists have PAYLOAD_BYTES, exceed a configured limit? */
bool zk_read_exceeds_multi_limits(const zk_replica_t *replica, int32_t operations, int64_t payload_bytes);

/* Append the result of an operation of TYPE in a multiRead of CLIENT that has failed with CODE. */
void zk_read_put_failure(zk_buffer_t *bytes, const zk_replica_client_t *client, int32_t type, zk_code_t code);

/* Does a list with OPTIONS have CHILD?  -101 if not.  -102: the list is denied, because it would show more than the
 * name of a child that IDENTITIES may not read. */
zk_code_t zk_read_filter(const zk_replica_t *replica, const zk_identities_t *identities, zk_list_options_t options,
                         const zk_znode_t *child);

/* The cost of CHILD in a list with OPTIONS, in the units of options.read_step_cost. */
int64_t zk_read_child_cost(zk_list_options_t options, const zk_znode_t *child);

/* Does getEphemerals with PREFIX list PATH? */
bool zk_read_lists_ephemeral(zk_str_t path, zk_str_t prefix);

/* PATH was read, with BYTES of data or names, to which the size of a stat is added as upstream does. */
void zk_read_count(zk_replica_t *replica, zk_str_t path, size_t bytes);

#endif
