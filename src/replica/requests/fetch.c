/* fetch.c -- fetches the memory that the next requests or log records need, for many of them at once.
 *
 * It changes nothing but time.  In a tree of millions, a request mostly waits for the memory of its znode; among
 * hundreds of clients with one request each, for that of its client too. */
#include "base/compiler.h"
#include "replica/replica_internal.h"
#include "replica/requests/reply_order.h"
#include "replica/sessions/clients.h"
#include "replica/writes/outstanding_txns.h"
#include "tree/path.h"
#include "wire/frame.h"
#include "wire/opcode.h"

enum {
    PATHS_MAX = 2 * ZK_REPLICA_FETCH_MAX /* a creation needs its parent too */,
    TXN_TYPE_AT = 28,
    TXN_FETCHED_BYTES = 256 /* a txn with short data */
};

typedef struct paths {
    zk_str_t list[PATHS_MAX];
    size_t count;
} paths_t;

/* Add the paths that an operation looks up; READER is at its type, after which its body comes. */
static void add_operation(paths_t *paths, zk_reader_t reader)
{
    int32_t type = zk_read_int(&reader);
    zk_str_t path;

    if (!zk_opcode(type)->has_path)
        return;
    path = zk_read_str(&reader);
    if (reader.failed || path.length < 2 || path.data[0] != '/')
        return;
    paths->list[paths->count++] = path;
    if (type == ZK_OP_CREATE || type == ZK_OP_CREATE2)
        paths->list[paths->count++] = zk_path_parent(path);
}

/* Add the paths of up to COUNT requests in INPUT. */
static void add_requests(paths_t *paths, zk_str_t input, int count)
{
    const uint8_t *at = (const uint8_t *)input.data;
    size_t left = zk_str_size(input);
    zk_frame_t frame;

    for (; count > 0 && zk_frame_scan(&frame, at, left, INT32_MAX) == ZK_FRAME_WHOLE; count--) {
        zk_reader_t reader = zk_frame_reader(&frame);

        (void)zk_read_int(&reader); /* xid */
        add_operation(paths, reader);
        at += frame.bytes;
        left -= frame.bytes;
    }
}

/* Begin to fetch what the COUNT CLIENTS refer to; their own memory is on its way. */
static void fetch_sessions(zk_replica_client_t *const *clients, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        zk_prefetch(clients[i]->identities);
        if (clients[i]->session != NULL)
            zk_prefetch_all(clients[i]->session, sizeof(zk_session_t));
    }
}

void zk_replica_fetch_requests(const zk_replica_t *replica, const uint64_t *handles, const zk_str_t *inputs,
                               size_t count)
{
    zk_replica_client_t *clients[ZK_REPLICA_FETCH_MAX];
    size_t found = 0;
    paths_t paths;

    ZK_ASSERT(count <= ZK_REPLICA_FETCH_MAX);
    if (count == 1 && !zk_tree_is_large(replica->tree))
        return;
    paths.count = 0;
    for (size_t i = 0; i < count; i++) {
        clients[found] = zk_replica_client_by_slot(replica, (uint32_t)handles[i]);
        if (clients[found] != NULL)
            zk_prefetch_all(clients[found++], sizeof(zk_replica_client_t));
        add_requests(&paths, inputs[i], count == 1 ? ZK_REPLICA_FETCH_MAX : 1);
    }
    zk_tree_fetch(replica->tree, paths.list, paths.count);
    fetch_sessions(clients, found);
}

static void fetch_znodes_of(const zk_replica_t *replica, const zk_str_t *payloads, size_t count)
{
    paths_t paths;

    ZK_ASSERT(count <= ZK_REPLICA_FETCH_MAX);
    paths.count = 0;
    for (size_t i = 0; i < count; i++)
        if (zk_str_size(payloads[i]) > TXN_TYPE_AT)
            add_operation(&paths, zk_reader(payloads[i].data + TXN_TYPE_AT,
                                            zk_str_size(payloads[i]) - TXN_TYPE_AT));
    zk_tree_fetch(replica->tree, paths.list, paths.count);
}

void zk_replica_fetch_txns(const zk_replica_t *replica, const zk_str_t *payloads, size_t count)
{
    if (zk_tree_is_large(replica->tree))
        fetch_znodes_of(replica, payloads, count);
}

/* Are the next txns the writes of many clients, with one each? */
static bool are_of_many(const zk_outstanding_txns_t *txns)
{
    return zk_outstanding_txns_count(txns) > 2 &&
           zk_outstanding_txns_at(txns, 0)->session_id != zk_outstanding_txns_at(txns, 1)->session_id &&
           zk_outstanding_txns_at(txns, 1)->session_id != zk_outstanding_txns_at(txns, 2)->session_id;
}

void zk_replica_fetch_commits(const zk_replica_t *replica)
{
    const zk_request_t *requests[ZK_REPLICA_FETCH_MAX] = {};
    zk_str_t payloads[ZK_REPLICA_FETCH_MAX];
    size_t count, own = 0;

    if (!zk_tree_is_large(replica->tree) && !are_of_many(replica->outstanding_txns))
        return;
    count = zk_zab_next_payloads(replica->zab, payloads, ZK_REPLICA_FETCH_MAX);
    for (size_t i = 0; i < count; i++) {
        zk_prefetch_all(payloads[i].data, TXN_FETCHED_BYTES);
        if (i < zk_outstanding_txns_count(replica->outstanding_txns) &&
            (requests[own] = zk_outstanding_txns_at(replica->outstanding_txns, i)->request) != NULL)
            zk_prefetch_all(requests[own++], sizeof(zk_request_t));
    }
    for (size_t i = 0; i < own; i++) {
        zk_prefetch(requests[i]->identities);
        if (requests[i]->client != NULL)
            zk_prefetch_all(requests[i]->client, sizeof(zk_replica_client_t));
    }
    fetch_znodes_of(replica, payloads, count);
}
