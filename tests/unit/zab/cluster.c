/* cluster.c -- runs whole ensembles in memory, with links that keep the order and disks that can be
 * slow. */
#include "cluster.h"

#include <stdio.h>
#include <string.h>
#include <CUnit/CUnit.h>

#include "base/status.h"

enum { LINKS_MAX = 512, EVENTS_MAX = 65536, STEP_MS = 10, STREAM = 1000, CONNECT_MS = 500 };

/* Tags from this one on stand for the server lists that were proposed. */
enum { LIST_TAG = 1000000, LISTS_MAX = 16 };

typedef struct pending {
    int64_t to;
    int type; /* zk_zab_event_type_t, or STREAM */
    bool is_disk;
    uint64_t link;
    int64_t sid, zxid, epoch;
    bool is_current, failed, is_granted;
    zk_blob_t *bytes;
    cluster_txns_t stream;
} pending_t;

typedef struct link {
    int64_t a, b; /* a connected to b */
    bool is_open;
} link_t;

cluster_server_t cluster_servers[CLUSTER_SERVERS_MAX];
cluster_sent_t cluster_trace[CLUSTER_TRACE_MAX];
size_t cluster_traced;
int64_t cluster_ms;

static struct {
    pending_t *events;
    size_t count;
    link_t links[LINKS_MAX];
    uint64_t links_count;
    bool cut[CLUSTER_SERVERS_MAX][CLUSTER_SERVERS_MAX];
    bool stalled[CLUSTER_SERVERS_MAX][CLUSTER_SERVERS_MAX];
    bool listens[CLUSTER_SERVERS_MAX];
    int64_t connects[CLUSTER_SERVERS_MAX], connect_until_ms[CLUSTER_SERVERS_MAX];
    char text[512];
    const zk_server_list_t *lists[LISTS_MAX];
    int64_t lists_count;
} fixture;

static zk_buffer_t bytes;

/* ---- transactions, events and links ---- */

static void add_txn(cluster_txns_t *txns, int64_t zxid, int64_t tag)
{
    if (txns->count == txns->capacity) {
        txns->capacity = txns->capacity == 0 ? 64 : txns->capacity * 2;
        txns->items = zk_realloc(txns->items, txns->capacity * sizeof(*txns->items));
    }
    txns->items[txns->count++] = (cluster_txn_t){zxid, tag};
}

static void copy_txns(cluster_txns_t *to, const cluster_txns_t *from)
{
    size_t i;

    to->count = 0;
    for (i = 0; i < from->count; i++)
        add_txn(to, from->items[i].zxid, from->items[i].tag);
}

static zk_blob_t *blob_of(int64_t tag)
{
    zk_blob_t *blob = zk_blob_create(8);

    zk_put_u64(blob->bytes, (uint64_t)tag);
    return blob;
}

static zk_server_list_t *list_in(zk_str_t payload)
{
    int64_t tag = (int64_t)zk_get_u64(payload.data);

    return tag >= LIST_TAG && tag < LIST_TAG + fixture.lists_count
               ? zk_server_list_hold(fixture.lists[tag - LIST_TAG])
               : NULL;
}

static pending_t *add_event(int64_t to, int type)
{
    pending_t *event;

    ZK_ASSERT(fixture.count < EVENTS_MAX);
    event = &fixture.events[fixture.count++];
    *event = (pending_t){.to = to, .type = type};
    return event;
}

static void drop_event(size_t i)
{
    zk_blob_release(fixture.events[i].bytes);
    zk_free(fixture.events[i].stream.items);
    memmove(&fixture.events[i], &fixture.events[i + 1],
            (fixture.count - i - 1) * sizeof(fixture.events[0]));
    fixture.count--;
}

static void drop_events_of(int64_t sid)
{
    size_t i = 0;

    while (i < fixture.count)
        if (fixture.events[i].to == sid)
            drop_event(i);
        else
            i++;
}

static int64_t other_end(uint64_t link, int64_t sid)
{
    return fixture.links[link].a == sid ? fixture.links[link].b : fixture.links[link].a;
}

static void break_link(uint64_t link)
{
    size_t i = 0;

    if (link == 0 || !fixture.links[link].is_open)
        return;
    fixture.links[link].is_open = false;
    while (i < fixture.count) /* events of the link that have not arrived are lost */
        if (fixture.events[i].link == link && !fixture.events[i].is_disk)
            drop_event(i);
        else
            i++;
    add_event(fixture.links[link].a, ZK_ZAB_PEER_GONE)->link = link;
    add_event(fixture.links[link].b, ZK_ZAB_PEER_GONE)->link = link;
}

/* SID closes LINK; what it has sent still arrives. */
static void flush_link(int64_t sid, uint64_t link)
{
    pending_t *gone;

    if (link == 0 || !fixture.links[link].is_open)
        return;
    fixture.links[link].is_open = false;
    add_event(sid, ZK_ZAB_PEER_GONE)->link = link;
    gone = add_event(other_end(link, sid), ZK_ZAB_PEER_GONE);
    gone->link = link;
    gone->sid = sid;
}

uint64_t cluster_link(int64_t a, int64_t b)
{
    uint64_t i;

    for (i = fixture.links_count; i > 0; i--)
        if (fixture.links[i].is_open && ((fixture.links[i].a == a && fixture.links[i].b == b) ||
                                         (fixture.links[i].a == b && fixture.links[i].b == a)))
            return i;
    return 0;
}

static uint64_t open_link(int64_t from, int64_t to)
{
    ZK_ASSERT(fixture.links_count + 1 < LINKS_MAX);
    fixture.links[++fixture.links_count] = (link_t){from, to, true};
    return fixture.links_count;
}

static void trace(int64_t from, int64_t to, zk_str_t packet)
{
    cluster_sent_t *sent;

    ZK_ASSERT(cluster_traced < CLUSTER_TRACE_MAX);
    sent = &cluster_trace[cluster_traced++];
    sent->from = from;
    sent->to = to;
    sent->type = (int32_t)zk_get_u32(packet.data);
    sent->zxid = (int64_t)zk_get_u64(packet.data + 4);
    sent->size = zk_str_size(packet);
    memcpy(sent->bytes, packet.data,
           sent->size < sizeof(sent->bytes) ? sent->size : sizeof(sent->bytes));
}

/* ---- carrying out outputs ---- */

static void carry_send(int64_t sid, const zk_zab_output_t *output)
{
    zk_str_t packet = zk_str_n((const char *)bytes.data + output->offset, output->length);
    pending_t *event;

    if (!fixture.links[output->link].is_open)
        return;
    trace(sid, other_end(output->link, sid), packet);
    event = add_event(other_end(output->link, sid), ZK_ZAB_PEER_PACKET);
    event->link = output->link;
    event->sid = sid;
    event->bytes = zk_blob_copy(packet.data, output->length);
    if (output->tells_drained)
        add_event(sid, ZK_ZAB_STREAM_PART)->link = output->link;
}

/* Load the snapshot and the log of the server into its tree and its zab. */
static void load_disk(cluster_server_t *server)
{
    size_t i;

    copy_txns(&server->tree, &server->snapshot);
    zk_zab_load_begin(server->zab, server->snapshot_zxid);
    for (i = 0; i < server->log.count; i++) {
        zk_blob_t *blob = blob_of(server->log.items[i].tag);

        add_txn(&server->tree, server->log.items[i].zxid, server->log.items[i].tag);
        zk_zab_load_txn(server->zab, server->log.items[i].zxid, blob);
        zk_blob_release(blob);
    }
}

static void carry_truncate(int64_t sid, int64_t zxid, bool reloads)
{
    cluster_server_t *server = &cluster_servers[sid];
    pending_t *event;

    ZK_ASSERT(server->synced == server->log.count);
    while (server->log.count > 0 && server->log.items[server->log.count - 1].zxid > zxid)
        server->log.count--;
    server->synced = server->log.count;
    if (reloads)
        load_disk(server);
    event = add_event(sid, reloads ? ZK_ZAB_RELOADED : ZK_ZAB_WITHDRAWN);
    event->is_disk = true;
}

/* Try to connect to the leader for half a second, as the module peer does. */
static void try_connect(int64_t sid)
{
    int64_t to = fixture.connects[sid];
    uint64_t link;

    if (to == 0)
        return;
    if (!fixture.cut[sid][to] && (fixture.listens[to] || cluster_servers[to].is_simulated)) {
        link = open_link(sid, to);
        add_event(sid, ZK_ZAB_PEER_CONNECTED)->link = link;
        add_event(to, ZK_ZAB_PEER_OPENED)->link = link;
        fixture.connects[sid] = 0;
    } else if (cluster_ms >= fixture.connect_until_ms[sid]) {
        add_event(sid, ZK_ZAB_PEER_CONNECT_FAILED);
        fixture.connects[sid] = 0;
    }
}

static void carry_connect(int64_t sid, int64_t to)
{
    fixture.connects[sid] = to;
    fixture.connect_until_ms[sid] = cluster_ms + CONNECT_MS;
    try_connect(sid);
}

static void carry_notify(int64_t sid, const zk_zab_output_t *output)
{
    pending_t *event;

    if (fixture.cut[sid][output->sid])
        return;
    event = add_event(output->sid, ZK_ZAB_PEER_NOTIFICATION);
    event->sid = sid;
    event->bytes = zk_blob_copy(bytes.data + output->offset, output->length);
}

static void carry_snapshot(int64_t sid, uint64_t link)
{
    pending_t *event;

    cluster_servers[sid].snapshots_sent++;
    if (!fixture.links[link].is_open)
        return;
    event = add_event(other_end(link, sid), STREAM);
    event->link = link;
    event->sid = sid;
    copy_txns(&event->stream, &cluster_servers[sid].tree);
    if (!cluster_servers[sid].is_unread)
        add_event(sid, ZK_ZAB_SNAPSHOT_SENT)->link = link;
}

static void carry_append(int64_t sid, const zk_zab_output_t *output)
{
    cluster_server_t *server = &cluster_servers[sid];
    pending_t *event = add_event(sid, ZK_ZAB_LOG_SYNCED);

    event->is_disk = true;
    event->zxid = output->zxid;
    add_txn(&server->log, output->zxid, (int64_t)zk_get_u64(output->blob->bytes));
}

/* What the files of a server say follows its lists; the copies live until the test ends. */
static void carry_servers(cluster_server_t *server)
{
    const zk_server_list_t *now = zk_zab_servers(server->zab);
    const zk_server_list_t *next = zk_zab_next_servers(server->zab);
    const zk_member_t *self = zk_server_list_find(now, server->options.self);

    if (self == NULL && next != NULL)
        self = zk_server_list_find(next, server->options.self);
    server->options.servers = zk_test_servers(now->text.data);
    server->options.next_servers = next != NULL ? zk_test_servers(next->text.data) : NULL;
    server->options.is_observer = self == NULL || self->is_observer;
}

static void carry_one(int64_t sid, const zk_zab_output_t *output)
{
    cluster_server_t *server = &cluster_servers[sid];
    pending_t *event;

    switch (output->type) {
    case ZK_ZAB_NOTIFY:
        carry_notify(sid, output);
        break;
    case ZK_ZAB_LISTEN:
    case ZK_ZAB_UNLISTEN:
        fixture.listens[sid] = output->type == ZK_ZAB_LISTEN;
        break;
    case ZK_ZAB_CONNECT_LEADER:
        carry_connect(sid, output->sid);
        break;
    case ZK_ZAB_PEER_SEND:
        carry_send(sid, output);
        break;
    case ZK_ZAB_PEER_CLOSE:
        if (output->link == 0)
            fixture.connects[sid] = 0;
        if (server->flushes)
            flush_link(sid, output->link);
        break_link(output->link);
        break;
    case ZK_ZAB_SAVE_EPOCH:
        event = add_event(sid, ZK_ZAB_EPOCH_SAVED);
        event->is_disk = true;
        event->epoch = output->epoch;
        event->is_current = output->is_current;
        break;
    case ZK_ZAB_APPEND_LOG:
        carry_append(sid, output);
        break;
    case ZK_ZAB_TRUNCATE_LOG:
    case ZK_ZAB_WITHDRAW:
        carry_truncate(sid, output->zxid, output->type == ZK_ZAB_TRUNCATE_LOG);
        break;
    case ZK_ZAB_RECEIVE_SNAPSHOT:
        server->streams_on = output->link;
        server->stream_zxid = output->zxid;
        break;
    case ZK_ZAB_SEND_SNAPSHOT:
        carry_snapshot(sid, output->link);
        break;
    case ZK_ZAB_READ_LOG:
        event = add_event(sid, ZK_ZAB_LOG_READ);
        event->link = output->link;
        event->zxid = output->zxid;
        break;
    case ZK_ZAB_SERVE:
        server->serves++;
        break;
    case ZK_ZAB_STOP_SERVING:
        server->stops++;
        break;
    case ZK_ZAB_SERVERS:
        carry_servers(server);
        break;
    case ZK_ZAB_SAVE_NO_VOTE:
    case ZK_ZAB_SAVE_REFUSAL: /* tests/sim keeps both over restarts */
        break;
    case ZK_ZAB_CONFIRMED:
        server->confirmed = output->zxid;
        break;
    case ZK_ZAB_STOPPED:
        server->is_stopped = true;
        break;
    case ZK_ZAB_REPLICA_PACKET: /* the replica answers a leader's PING: no sessions */
        if (output->packet->type == ZK_PACKET_PING && output->link == 0) {
            zk_quorum_packet_t answer = *output->packet;
            zk_zab_outputs_t more = {NULL, 0, 0, &bytes};

            answer.data = zk_str_n("", 0);
            zk_zab_send_packet(server->zab, 0, &answer, &more);
            if (more.count > 0)
                carry_send(sid, &more.items[0]);
            zk_zab_outputs_free(&more);
        }
        break;
    case ZK_ZAB_LEARNER_GONE:
        break;
    }
}

static void carry(int64_t sid, zk_zab_outputs_t *outputs)
{
    size_t i;

    for (i = 0; i < outputs->count; i++) {
        zk_zab_output_t output = outputs->items[i];

        carry_one(sid, &output);
    }
    zk_zab_outputs_clear(outputs);
}

static void carry_and_deliver(int64_t sid, zk_zab_outputs_t *outputs)
{
    cluster_server_t *server = &cluster_servers[sid];
    const char *fault;
    zk_blob_t *payload;
    int64_t zxid;

    carry(sid, outputs);
    while (zk_zab_deliver(server->zab, &zxid, &payload, outputs)) {
        add_txn(&server->tree, zxid, (int64_t)zk_get_u64(payload->bytes));
        zk_blob_release(payload);
    }
    carry(sid, outputs);
    fault = zk_zab_check(server->zab, fixture.text, sizeof(fixture.text));
    if (fault != NULL)
        fprintf(stderr, "server %d: %s\n", (int)sid, fault);
    CU_ASSERT_PTR_NULL(fault);
    zk_zab_outputs_free(outputs);
    zk_buffer_clear(&bytes);
}

/* ---- events ---- */

static void step(int64_t sid, const zk_zab_event_t *event)
{
    zk_zab_outputs_t outputs = {NULL, 0, 0, &bytes};

    zk_zab_step(cluster_servers[sid].zab, event, &outputs);
    carry_and_deliver(sid, &outputs);
}

static void step_log_read(int64_t sid, zk_zab_event_t *event)
{
    const cluster_txns_t *log = &cluster_servers[sid].log;
    int64_t zxids[1024];
    zk_blob_t *payloads[1024];
    zk_zab_log_part_t part = {.zxids = zxids, .payloads = payloads};
    size_t i;

    for (i = 0; i < log->count && part.count < 1024; i++) {
        part.usable |= log->items[i].zxid == event->zxid ||
                       (zk_zxid_counter(event->zxid) == 0 && log->items[i].zxid == event->zxid + 1);
        if (log->items[i].zxid <= event->zxid)
            continue;
        zxids[part.count] = log->items[i].zxid;
        payloads[part.count++] = blob_of(log->items[i].tag);
    }
    event->log = &part;
    step(sid, event);
    for (i = 0; i < part.count; i++)
        zk_blob_release(payloads[i]);
}

static void take_stream(int64_t sid, const pending_t *pending)
{
    cluster_server_t *server = &cluster_servers[sid];

    ZK_ASSERT(server->streams_on == pending->link);
    copy_txns(&server->tree, &pending->stream);
    copy_txns(&server->snapshot, &pending->stream);
    server->snapshot_zxid = server->stream_zxid;
    server->log.count = server->synced = 0;
    server->streams_on = 0;
    zk_zab_load_begin(server->zab, server->snapshot_zxid);
    add_event(sid, ZK_ZAB_STREAMED)->is_disk = true;
}

static void happen(pending_t *pending)
{
    cluster_server_t *server = &cluster_servers[pending->to];
    zk_zab_event_t event = {.type = (zk_zab_event_type_t)pending->type,
                            .mono_ms = cluster_ms,
                            .sid = pending->sid,
                            .link = pending->link,
                            .zxid = pending->zxid,
                            .epoch = pending->epoch,
                            .is_current = pending->is_current,
                            .failed = pending->failed,
                            .is_granted = pending->is_granted};

    if (server->zab == NULL)
        return;
    if (pending->bytes != NULL)
        event.bytes = zk_str_n((const char *)pending->bytes->bytes, pending->bytes->size);
    if (pending->type == STREAM) {
        take_stream(pending->to, pending);
        return;
    }
    if (pending->type == ZK_ZAB_LOG_SYNCED)
        while (server->synced < server->log.count &&
               server->log.items[server->synced].zxid <= pending->zxid)
            server->synced++;
    if (pending->type == ZK_ZAB_EPOCH_SAVED)
        *(pending->is_current ? &server->current_epoch : &server->accepted_epoch) = pending->epoch;
    if (pending->type == ZK_ZAB_PEER_GONE && server->streams_on == pending->link) {
        pending_t *streamed = add_event(pending->to, ZK_ZAB_STREAMED);

        streamed->failed = true;
        server->streams_on = 0;
    }
    if (pending->type == ZK_ZAB_LOG_READ)
        step_log_read(pending->to, &event);
    else
        step(pending->to, &event);
}

static bool waits(const pending_t *event)
{
    if (event->is_disk)
        return cluster_servers[event->to].holds_disk;
    if (event->type == ZK_ZAB_STREAM_PART && cluster_servers[event->to].holds_drained)
        return true;
    return event->link != 0 && event->sid != 0 && fixture.stalled[event->sid][event->to];
}

void cluster_grant(int64_t sid, bool is_granted)
{
    add_event(sid, ZK_ZAB_ORACLE)->is_granted = is_granted;
}

void cluster_hand_over(int64_t sid, int64_t successor)
{
    step(sid, &(zk_zab_event_t){.type = ZK_ZAB_HANDOVER, .mono_ms = cluster_ms, .sid = successor});
}

void cluster_lose_address(int64_t sid)
{
    int64_t leader = zk_zab_leader(cluster_servers[sid].zab);

    add_event(sid, ZK_ZAB_PEER_ADDRESS_LOST)->link = cluster_link(sid, leader);
}

void cluster_settle(void)
{
    size_t i = 0;

    while (i < fixture.count) {
        pending_t event = fixture.events[i];

        if (waits(&event)) {
            i++;
            continue;
        }
        fixture.events[i].bytes = NULL;
        fixture.events[i].stream.items = NULL;
        drop_event(i);
        happen(&event);
        zk_blob_release(event.bytes);
        zk_free(event.stream.items);
        i = 0;
    }
}

void cluster_run(int64_t duration_ms)
{
    int64_t end_ms = cluster_ms + duration_ms;
    int64_t sid;

    cluster_settle();
    while (cluster_ms < end_ms) {
        cluster_ms += STEP_MS;
        for (sid = 1; sid < CLUSTER_SERVERS_MAX; sid++)
            if (cluster_servers[sid].zab != NULL) {
                try_connect(sid);
                step(sid, &(zk_zab_event_t){.type = ZK_ZAB_TICK, .mono_ms = cluster_ms});
            }
        cluster_settle();
    }
}

/* ---- start and stop ---- */

void cluster_setup(void)
{
    memset(&fixture, 0, sizeof(fixture));
    memset(cluster_servers, 0, sizeof(cluster_servers));
    fixture.events = zk_malloc(EVENTS_MAX * sizeof(*fixture.events));
    cluster_traced = 0;
    cluster_ms = 1000;
    bytes = ZK_BUFFER_INIT;
}

void cluster_teardown(void)
{
    int64_t sid;

    while (fixture.count > 0)
        drop_event(fixture.count - 1);
    for (sid = 0; sid < CLUSTER_SERVERS_MAX; sid++) {
        zk_zab_destroy(cluster_servers[sid].zab);
        zk_free(cluster_servers[sid].tree.items);
        zk_free(cluster_servers[sid].snapshot.items);
        zk_free(cluster_servers[sid].log.items);
    }
    zk_free(fixture.events);
    zk_buffer_free(&bytes);
}

zk_zab_options_t *cluster_add(int64_t sid, int32_t voters)
{
    zk_zab_options_t *options = &cluster_servers[sid].options;

    *options = (zk_zab_options_t){.self = sid,
                                  .is_observer = sid > voters,
                                  .servers = zk_test_voters(voters, 0),
                                  .servers_in = list_in,
                                  .tick_ms = CLUSTER_TICK_MS,
                                  .init_limit = 10,
                                  .sync_limit = 5,
                                  .notification_min_ms = 200,
                                  .notification_max_ms = 1600,
                                  .observer_logs = true,
                                  .history_count_max = 100};
    cluster_servers[sid].may_vote = true;
    return options;
}

void cluster_start(int64_t sid)
{
    cluster_server_t *server = &cluster_servers[sid];
    zk_zab_outputs_t outputs = {NULL, 0, 0, &bytes};

    ZK_ASSERT(server->zab == NULL);
    server->zab = zk_zab_create(&server->options);
    load_disk(server);
    if (server->is_held_known && !server->may_vote)
        zk_zab_held(server->zab, server->held_zxid);
    zk_zab_start(server->zab, server->accepted_epoch, server->current_epoch, server->may_vote,
                 cluster_ms, &outputs);
    carry_and_deliver(sid, &outputs);
}

void cluster_start_all(int32_t servers, int32_t voters)
{
    int64_t sid;

    for (sid = 1; sid <= servers; sid++)
        cluster_add(sid, voters);
    for (sid = 1; sid <= servers; sid++)
        cluster_start(sid);
    cluster_run(1000);
}

void cluster_crash(int64_t sid)
{
    cluster_server_t *server = &cluster_servers[sid];
    uint64_t i;

    zk_zab_destroy(server->zab);
    server->zab = NULL;
    server->log.count = server->synced;
    server->streams_on = 0;
    server->holds_disk = false;
    fixture.listens[sid] = false;
    fixture.connects[sid] = 0;
    for (i = 1; i <= fixture.links_count; i++)
        if (fixture.links[i].a == sid || fixture.links[i].b == sid)
            break_link(i);
    drop_events_of(sid);
}

void cluster_empty(int64_t sid)
{
    cluster_server_t *server = &cluster_servers[sid];

    server->tree.count = server->snapshot.count = server->log.count = server->synced = 0;
    server->snapshot_zxid = 0;
    server->accepted_epoch = server->current_epoch = 0;
}

void cluster_shut_down(int64_t sid)
{
    step(sid, &(zk_zab_event_t){.type = ZK_ZAB_SHUTDOWN, .mono_ms = cluster_ms});
}

void cluster_cut(int64_t a, int64_t b, bool is_cut)
{
    fixture.cut[a][b] = fixture.cut[b][a] = is_cut;
    while (is_cut && cluster_link(a, b) != 0)
        break_link(cluster_link(a, b));
}

void cluster_isolate(int64_t sid, bool is_cut)
{
    int64_t i;

    for (i = 1; i < CLUSTER_SERVERS_MAX; i++)
        if (i != sid)
            cluster_cut(sid, i, is_cut);
}

void cluster_stall(int64_t a, int64_t b, bool is_stalled)
{
    fixture.stalled[a][b] = is_stalled;
}

void cluster_hold_disk(int64_t sid, bool holds)
{
    cluster_servers[sid].holds_disk = holds;
}

/* ---- writes ---- */

int64_t cluster_leader(void)
{
    int64_t sid;

    for (sid = CLUSTER_SERVERS_MAX - 1; sid > 0; sid--)
        if (cluster_servers[sid].zab != NULL && zk_zab_is_serving(cluster_servers[sid].zab) &&
            zk_zab_state(cluster_servers[sid].zab) == ZK_SERVER_LEADING)
            return sid;
    return 0;
}

int64_t cluster_propose(int64_t tag)
{
    int64_t sid = cluster_leader();
    zk_zab_outputs_t outputs = {NULL, 0, 0, &bytes};
    zk_zab_output_t append = {.type = ZK_ZAB_APPEND_LOG};

    ZK_ASSERT(sid != 0);
    append.zxid = zk_zab_next_zxid(cluster_servers[sid].zab);
    append.blob = blob_of(tag);
    zk_zab_propose(cluster_servers[sid].zab, append.zxid, append.blob, &outputs);
    carry_append(sid, &append);
    zk_blob_release(append.blob);
    carry_and_deliver(sid, &outputs);
    return append.zxid;
}

int64_t cluster_reconfigure(const char *text)
{
    int64_t zxid = zk_zab_next_zxid(cluster_servers[cluster_leader()].zab);
    zk_server_list_t *list = zk_server_list_with_version(zk_test_servers(text), zxid);

    ZK_ASSERT(fixture.lists_count < LISTS_MAX);
    fixture.lists[fixture.lists_count++] = zk_test_servers(list->text.data);
    zk_server_list_release(list);
    return cluster_propose(LIST_TAG + fixture.lists_count - 1);
}

int64_t cluster_confirm(int64_t sid)
{
    zk_zab_outputs_t outputs = {NULL, 0, 0, &bytes};
    int64_t ticket = zk_zab_confirm(cluster_servers[sid].zab, &outputs);

    carry_and_deliver(sid, &outputs);
    return ticket;
}

bool cluster_has(int64_t sid, int64_t tag)
{
    size_t i;

    for (i = 0; i < cluster_servers[sid].tree.count; i++)
        if (cluster_servers[sid].tree.items[i].tag == tag)
            return true;
    return false;
}

bool cluster_agree(int32_t servers)
{
    const cluster_txns_t *first = &cluster_servers[1].tree;
    int64_t sid;

    for (sid = 2; sid <= servers; sid++) {
        const cluster_txns_t *tree = &cluster_servers[sid].tree;

        if (tree->count != first->count ||
            (first->count > 0 &&
             memcmp(tree->items, first->items, first->count * sizeof(first->items[0])) != 0))
            return false;
    }
    return true;
}

/* ---- simulated servers ---- */

void cluster_vote(int64_t from, int64_t to, zk_server_state_t state, int64_t leader, int64_t zxid,
                  int64_t epoch)
{
    zk_notification_t notification = {.state = state,
                                      .vote = {leader, zxid, 1, epoch},
                                      .config_text = zk_str("version=0"),
                                      .held_zxid = ZK_HELD_UNKNOWN};
    zk_buffer_t frame = ZK_BUFFER_INIT;
    pending_t *event = add_event(to, ZK_ZAB_PEER_NOTIFICATION);

    zk_notification_encode(&notification, &frame);
    event->sid = from;
    event->bytes = zk_blob_copy(frame.data, frame.length);
    zk_buffer_free(&frame);
    cluster_settle();
}

uint64_t cluster_open(int64_t from, int64_t to)
{
    uint64_t link = open_link(from, to);

    add_event(to, ZK_ZAB_PEER_OPENED)->link = link;
    cluster_settle();
    return link;
}

void cluster_send(uint64_t link, int64_t from, int32_t type, int64_t zxid, zk_str_t data)
{
    zk_buffer_t packet = ZK_BUFFER_INIT;
    pending_t *event;

    if (!fixture.links[link].is_open)
        return;
    zk_write_int(&packet, type);
    zk_write_long(&packet, zxid);
    zk_write_str(&packet, data);
    zk_write_int(&packet, -1);
    event = add_event(other_end(link, from), ZK_ZAB_PEER_PACKET);
    event->link = link;
    event->sid = from;
    event->bytes = zk_blob_copy(packet.data, packet.length);
    zk_buffer_free(&packet);
    cluster_settle();
}

void cluster_send_stream(uint64_t link, int64_t from)
{
    pending_t *event = add_event(other_end(link, from), STREAM);

    event->link = link;
    copy_txns(&event->stream, &cluster_servers[from].tree);
    cluster_settle();
}

uint64_t cluster_follow(int64_t epoch)
{
    char version[4];
    uint64_t link;

    cluster_vote(2, 1, ZK_SERVER_FOLLOWING, 3, 0, 0);
    cluster_vote(3, 1, ZK_SERVER_LEADING, 3, 0, 0);
    cluster_run(100);
    link = cluster_link(1, 3);
    CU_ASSERT_NOT_EQUAL_FATAL(link, 0);
    zk_put_u32(version, 0x10000);
    cluster_send(link, 3, ZK_PACKET_LEADERINFO, epoch << 32, zk_str_n(version, 4));
    return link;
}

size_t cluster_count(int64_t from, int64_t to, int32_t type)
{
    size_t i, count = 0;

    for (i = 0; i < cluster_traced; i++)
        count += cluster_trace[i].from == from && cluster_trace[i].to == to &&
                 cluster_trace[i].type == type;
    return count;
}

size_t cluster_find(size_t at, int64_t from, int64_t to, int32_t type, int64_t zxid)
{
    size_t i;

    for (i = at; i < cluster_traced; i++)
        if (cluster_trace[i].from == from && cluster_trace[i].to == to &&
            cluster_trace[i].type == type && (zxid == -2 || cluster_trace[i].zxid == zxid))
            return i;
    return SIZE_MAX;
}
