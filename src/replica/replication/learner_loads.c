/* learner_loads.c -- counts the requests that each learner has under way at its leader.
 *
 * A learner cannot be read more slowly: its acks come on the same link, and without them nothing is
 * committed.  One that keeps sending although commits stall loses its link.  Questions about
 * sessions are not counted, because they leave nothing in memory. */
#include "replica/replication/learner_loads.h"

#include <inttypes.h>
#include <stdio.h>

#include "replica/actions.h"
#include "replica/replica_internal.h"
#include "replica/replication/syncs.h"
#include "replica/writes/outstanding_txns.h"

typedef struct load {
    uint64_t link;
    int64_t requests; /* syncs included */
    int64_t bytes;
    bool is_closed; /* it exceeded the limit */
} load_t;

struct zk_learner_loads {
    load_t *items;
    size_t count, capacity;
};

zk_learner_loads_t *zk_learner_loads_create(void)
{
    return zk_calloc(1, sizeof(zk_learner_loads_t));
}

void zk_learner_loads_destroy(zk_learner_loads_t *loads)
{
    zk_free(loads->items);
    zk_free(loads);
}

static load_t *find(const zk_learner_loads_t *loads, uint64_t link)
{
    size_t i;

    for (i = 0; i < loads->count; i++)
        if (loads->items[i].link == link)
            return &loads->items[i];
    return NULL;
}

static load_t *find_or_add(zk_learner_loads_t *loads, uint64_t link)
{
    load_t *load = find(loads, link);

    if (load != NULL)
        return load;
    if (loads->count == loads->capacity) {
        loads->capacity = loads->capacity == 0 ? 8 : loads->capacity * 2;
        loads->items = zk_realloc(loads->items, loads->capacity * sizeof(*loads->items));
    }
    load = &loads->items[loads->count++];
    *load = (load_t){.link = link};
    return load;
}

bool zk_learner_loads_admit(zk_replica_t *replica, int64_t sid, uint64_t link, size_t bytes)
{
    load_t *load = find_or_add(replica->learner_loads, link);
    int64_t limit = replica->options.limits.refuse_bytes;

    if (load->is_closed)
        return false;
    if (load->requests < replica->options.learner_requests_max &&
        load->bytes + (int64_t)bytes <= ZK_LEARNER_BYTES_MAX && (limit <= 0 || load->bytes <= limit)) {
        load->requests++;
        load->bytes += (int64_t)bytes;
        return true;
    }
    zk_warn("Server %" PRId64 " has %" PRId64 " requests of %" PRId64
            " bytes under way and sends more: its connection ends",
            sid, load->requests, load->bytes);
    load->is_closed = true;
    zk_action_add(replica, ZK_ACTION_PEER_CLOSE, 0)->link = link;
    return false;
}

void zk_learner_loads_done(zk_replica_t *replica, uint64_t link, int64_t bytes)
{
    load_t *load = find(replica->learner_loads, link);

    if (load == NULL)
        return;
    load->requests--;
    load->bytes -= bytes;
}

void zk_learner_loads_forget(zk_replica_t *replica, uint64_t link)
{
    zk_learner_loads_t *loads = replica->learner_loads;
    load_t *load = find(loads, link);

    if (link == 0)
        loads->count = 0;
    else if (load != NULL)
        *load = loads->items[--loads->count];
}

/* Does LOAD agree with the requests of its learner that are under way? */
static bool is_right(const zk_replica_t *replica, const load_t *load)
{
    int64_t requests = (int64_t)zk_syncs_count_for(replica, load->link);
    int64_t bytes = 0;
    size_t i;

    for (i = 0; i < zk_outstanding_txns_count(replica->outstanding_txns); i++) {
        const zk_outstanding_txn_t *txn = zk_outstanding_txns_at(replica->outstanding_txns, i);

        requests += txn->link == load->link ? 1 : 0;
        bytes += txn->link == load->link ? txn->bytes : 0;
    }
    return requests == load->requests && bytes == load->bytes;
}

const char *zk_learner_loads_check(const zk_replica_t *replica, char *text, size_t size)
{
    const zk_learner_loads_t *loads = replica->learner_loads;
    size_t i;

    for (i = 0; i < loads->count; i++)
        if (!is_right(replica, &loads->items[i])) {
            snprintf(text, size, "what link %" PRIu64 " has under way is miscounted",
                     loads->items[i].link);
            return text;
        }
    return NULL;
}
