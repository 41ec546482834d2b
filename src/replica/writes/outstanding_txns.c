/* outstanding_txns.c -- keeps the txns that are proposed and not yet applied, in a ring. */
#include "replica/writes/outstanding_txns.h"

#include "replica/requests/reply_order.h"
#include "wire/opcode.h"

enum { FIRST_CAPACITY = 256 };

struct zk_outstanding_txns {
    zk_outstanding_txn_t *ring;
    size_t capacity; /* a power of two */
    size_t head, tail;
};

static zk_outstanding_txn_t *slot(const zk_outstanding_txns_t *txns, size_t position)
{
    return &txns->ring[position & (txns->capacity - 1)];
}

static void set_capacity(zk_outstanding_txns_t *txns, size_t capacity)
{
    zk_outstanding_txn_t *ring = zk_malloc(capacity * sizeof(*ring));
    size_t i;

    for (i = txns->head; i != txns->tail; i++)
        ring[i & (capacity - 1)] = *slot(txns, i);
    zk_free(txns->ring);
    txns->ring = ring;
    txns->capacity = capacity;
}

zk_outstanding_txns_t *zk_outstanding_txns_create(void)
{
    zk_outstanding_txns_t *txns = zk_calloc(1, sizeof(*txns));

    set_capacity(txns, FIRST_CAPACITY);
    return txns;
}

void zk_outstanding_txns_destroy(zk_outstanding_txns_t *txns)
{
    zk_free(txns->ring);
    zk_free(txns);
}

void zk_outstanding_txns_add(zk_outstanding_txns_t *txns, const zk_outstanding_txn_t *txn,
                             zk_session_t *session)
{
    if (txns->tail - txns->head == txns->capacity)
        set_capacity(txns, txns->capacity * 2);
    *slot(txns, txns->tail) = *txn;
    txns->tail++;
    if (txn->request != NULL)
        txn->request->txn_number = txns->tail;
    if (session != NULL)
        session->last_txn_number = txns->tail;
}

void zk_outstanding_txns_set_sender(zk_outstanding_txns_t *txns, uint64_t link, int64_t bytes)
{
    zk_outstanding_txn_t *newest = slot(txns, txns->tail - 1);

    ZK_ASSERT(txns->tail != txns->head && newest->link == 0);
    newest->link = link;
    newest->bytes = bytes;
}

const zk_outstanding_txn_t *zk_outstanding_txns_first(const zk_outstanding_txns_t *txns)
{
    return txns->head == txns->tail ? NULL : slot(txns, txns->head);
}

void zk_outstanding_txns_remove_first(zk_outstanding_txns_t *txns)
{
    ZK_ASSERT(txns->head != txns->tail);
    txns->head++;
}

bool zk_outstanding_txn_matches(const zk_outstanding_txn_t *txn, const zk_txn_header_t *header)
{
    return txn->session_id == header->client_id && txn->cxid == header->cxid &&
           header->zxid > txn->zxid && (header->type == txn->type || header->type == ZK_OP_ERROR);
}

size_t zk_outstanding_txns_count(const zk_outstanding_txns_t *txns)
{
    return txns->tail - txns->head;
}

uint64_t zk_outstanding_txns_done(const zk_outstanding_txns_t *txns)
{
    return txns->head;
}

const zk_outstanding_txn_t *zk_outstanding_txns_at(const zk_outstanding_txns_t *txns, size_t index)
{
    return slot(txns, txns->head + index);
}
