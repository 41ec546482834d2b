/* follow.c -- simulates clients that follow the changes of the tree, and the log that servers read for them.
 *
 * Each client remembers up to which zxid it has received the changes, across connections, servers and sessions.
 * Every answer must hold exactly the changes of the committed history between that zxid and its own: so each
 * change comes once and in order, and none that is not committed.  At the end of a run every client must have come to
 * the end of the history, so none is kept back. */
#include "sim/follow.h"

#include <string.h>

#include "feed/batch.h"
#include "store/continuity.h"
#include "wire/codec.h"
#include "wire/opcode.h"

enum {
    FOLLOW_EVERY = 4, /* requests of a client */
    END_SECONDS = 60  /* to get the rest of the history, after the faults */
};

/* ---- the server's log ---- */

/* The records above AFTER up to UPTO, without a gap, as src/store/log_range.c reads them. */
static void read_disk(const sim_t *sim, const sim_disk_t *disk, int64_t upto,
                      const zk_changes_request_t *request, zk_feed_batch_t *batch)
{
    int64_t before = request->after_zxid;
    bool is_known = sim_disk_find(disk, before) != NULL;
    bool has_room = true;
    size_t i;

    for (i = sim_disk_above(disk, before); i < disk->synced && has_room; i++) {
        const sim_record_t *record = &disk->records[i];
        zk_txn_decoded_t txn;

        if (record->zxid > upto)
            return;
        is_known = is_known || (before == 0 && zk_store_is_first_zxid(record->zxid));
        if (record->damaged ||
            (record->zxid != before + 1 && !(is_known && sim_begins_epoch(sim, record->zxid))))
            break;
        ZK_ASSERT(zk_txn_decode(&txn, record->blob->bytes, record->blob->size, batch->arena));
        has_room = zk_feed_batch_add(batch, request, &txn);
        before = record->zxid;
        is_known = true;
    }
    if (batch->zxid == request->after_zxid && batch->zxid < upto) {
        batch->zxid = -1;
        batch->oldest_zxid =
            i < disk->synced && !disk->records[i].damaged ? disk->records[i].zxid - 1 : -1;
    }
}

static void log_was_read(sim_t *sim, void *object, uint64_t life, uint64_t handle)
{
    sim_server_t *server = object;
    zk_event_t event = {.type = ZK_EVENT_CHANGES_READ, .changes_read.client = handle};
    zk_blob_t *asked;
    zk_changes_request_t request;
    zk_feed_batch_t batch;
    zk_reader_t reader;
    int64_t upto;

    if (sim_server_is_not_now(sim, server, life, log_was_read, handle))
        return;
    asked = server->asked[(uint32_t)handle];
    reader = zk_reader(asked->bytes, asked->size);
    upto = zk_read_long(&reader);
    zk_feed_batch_init(&batch, 0);
    ZK_ASSERT(zk_record_decode(&zk_record_changes_request, &request, &reader, batch.arena));
    batch.zxid = request.after_zxid;
    read_disk(sim, &server->disk, upto, &request, &batch);
    event.changes_read.batch = &batch;
    sim->stats.feed_reads++;
    sim_server_step(sim, server, &event);
    zk_feed_batch_free(&batch);
}

void sim_follow_read(sim_t *sim, sim_server_t *server, const zk_action_t *action)
{
    uint32_t slot = (uint32_t)action->client;
    zk_buffer_t bytes = ZK_BUFFER_INIT;

    /* An observer without a log counts what it was told as durable, and may become a voter in this step. */
    if (action->zxid > sim_disk_durable(&server->disk) &&
        (sim->config.observer_logs ||
         (!sim_server_observes(server) && !sim->config.changes_servers)))
        sim_fail(sim, "server %" PRId64 " reads its log up to 0x%" PRIx64 ", which is not durable",
                 server->sid, (uint64_t)action->zxid);
    zk_write_long(&bytes, action->zxid);
    zk_buffer_append(&bytes, server->actions.bytes.data + action->offset, action->length);
    zk_blob_release(server->asked[slot]);
    server->asked[slot] = zk_blob_copy(zk_buffer_bytes(&bytes), zk_buffer_size(&bytes));
    zk_buffer_free(&bytes);
    sim_at(sim, sim->now_us + sim->config.sync_min_us, log_was_read, server, server->life,
           action->client);
}

void sim_follow_free(sim_server_t *server)
{
    int slot;

    for (slot = 0; slot < SIM_SLOTS_MAX; slot++)
        zk_blob_release(server->asked[slot]);
}

/* ---- the clients ---- */

bool sim_follow_asks(const sim_t *sim, sim_client_t *client, zk_changes_request_t *request)
{
    if (!sim->config.follows || (++client->follow_turn % FOLLOW_EVERY != 0 && !client->stopping))
        return false;
    request->path = zk_str("/");
    request->subtree = true;
    request->after_zxid = client->followed_zxid;
    request->bytes_max = client->stopping               ? 0
                         : client->follow_turn % 3 == 0 ? 1
                                                        : 50 * client->follow_turn;
    return true;
}

/* The changes from after CLIENT's zxid up to ZXID, by the committed history. */
static void expect(sim_t *sim, const sim_client_t *client, int64_t zxid, zk_feed_batch_t *batch)
{
    const zk_changes_request_t all = {zk_str("/"), true, 0, 0};
    const sim_history_t *history = &sim->history;
    size_t i;

    for (i = 0; i < history->count; i++) {
        const sim_proposal_t *proposal;
        zk_txn_decoded_t txn;

        if (history->txns[i].zxid <= client->followed_zxid || history->txns[i].zxid > zxid)
            continue;
        proposal = zk_map64_get(&history->proposals, (uint64_t)history->txns[i].zxid + 1);
        ZK_ASSERT(zk_txn_decode(&txn, proposal->blob->bytes, proposal->blob->size, batch->arena));
        (void)zk_feed_batch_add(batch, &all, &txn);
    }
}

static void compare(sim_t *sim, const sim_client_t *client, const zk_changes_response_t *response)
{
    zk_feed_batch_t batch;
    int32_t i;

    zk_feed_batch_init(&batch, 0);
    expect(sim, client, response->zxid, &batch);
    if ((size_t)response->changes.count != batch.count)
        sim_fail(sim,
                 "client %d follows from 0x%" PRIx64 " to 0x%" PRIx64
                 " and gets %d changes instead of %zu",
                 client->index, (uint64_t)client->followed_zxid, (uint64_t)response->zxid,
                 response->changes.count, batch.count);
    for (i = 0; i < response->changes.count && !sim->failed; i++) {
        if (response->changes.items[i].withheld && batch.changes[i].record.data.length >= 0) {
            batch.changes[i].record.data = ZK_STR_NULL; /* of a znode that is deleted by now */
            batch.changes[i].record.withheld = true;
        }
        if (!zk_record_equal(&zk_record_znode_change, &response->changes.items[i],
                             &batch.changes[i].record))
            sim_fail(sim, "client %d follows and gets another change than that of 0x%" PRIx64,
                     client->index, (uint64_t)batch.changes[i].record.zxid);
    }
    zk_feed_batch_free(&batch);
}

void sim_follow_answered(sim_t *sim, sim_client_t *client, int64_t zxid, int32_t err,
                         zk_reader_t *body)
{
    zk_changes_response_t response;

    if (err != 0) {
        if (err != ZK_CODE_SESSION_EXPIRED && err != ZK_CODE_SESSION_MOVED)
            sim_fail(sim, "client %d is told %d when it follows", client->index, err);
        return;
    }
    if (!zk_record_decode(&zk_record_changes_response, &response, body, sim->arena)) {
        sim_fail(sim, "client %d got changes that do not decode", client->index);
        return;
    }
    if (response.zxid == -1) {
        if (response.oldest_zxid <= client->followed_zxid)
            sim_fail(sim, "client %d cannot follow from 0x%" PRIx64 ", but from 0x%" PRIx64,
                     client->index, (uint64_t)client->followed_zxid,
                     (uint64_t)response.oldest_zxid);
        client->followed_zxid = response.oldest_zxid;
        sim->stats.feed_gaps++;
        return;
    }
    if (response.zxid < client->followed_zxid ||
        (response.zxid > client->followed_zxid &&
         sim_history_find(&sim->history, response.zxid) == NULL))
        sim_fail(sim,
                 "client %d follows from 0x%" PRIx64 " to 0x%" PRIx64 ", which is not committed",
                 client->index, (uint64_t)client->followed_zxid, (uint64_t)response.zxid);
    if (response.is_end != (response.zxid >= zxid))
        sim_fail(
            sim,
            "client %d is told that 0x%" PRIx64 " is %sthe end, and the server is at 0x%" PRIx64,
            client->index, (uint64_t)response.zxid, response.is_end ? "" : "not ", (uint64_t)zxid);
    if (!sim->failed)
        compare(sim, client, &response);
    sim->stats.followed += response.changes.count;
    client->followed_zxid = response.zxid;
}

/* The first client that has not come to LAST, or NULL. */
static const sim_client_t *find_late(const sim_t *sim, int64_t last)
{
    int i;

    for (i = 0; i < sim->clients_count; i++)
        if (sim->clients[i].followed_zxid < last)
            return &sim->clients[i];
    return NULL;
}

void sim_follow_to_end(sim_t *sim)
{
    int64_t last = sim_history_last(&sim->history);
    int64_t end_us = sim->now_us + END_SECONDS * SIM_SECOND;
    const sim_client_t *late;

    if (!sim->config.follows)
        return;
    while (!sim->failed && find_late(sim, last) != NULL && sim->now_us < end_us)
        sim_run_until(sim, sim->now_us + 50 * SIM_MS);
    late = find_late(sim, last);
    if (!sim->failed && late != NULL)
        sim_fail(sim,
                 "client %d has followed to 0x%" PRIx64 " only, and 0x%" PRIx64 " is committed",
                 late->index, (uint64_t)late->followed_zxid, (uint64_t)last);
}
