/* ensemble.c -- runs a few replicas joined by links, with clients, logs and disks in memory; see
 * ensemble.h. */
#include "ensemble_client.h"

#include <stdio.h>

#include "audit_text.h"
#include "base/random.h"
#include "lib/stored_state.h"
#include "lib/texts.h"

enum {
    EVENTS_MAX = 4096,
    LINKS_MAX = 512,
    CLIENTS_MAX = 32,
    RECORDS_MAX = 8192,
    PARTS_MAX = 8,
    STEPS_MAX = 200000
};

/* ---- state ---- */

typedef struct queued_event {
    zk_event_t event;
    uint8_t *bytes; /* owned */
    zk_str_t copy;  /* the same, for the event */
} queued_event_t;

typedef struct record {
    int64_t zxid;
    zk_blob_t *payload;
} record_t;

typedef struct member {
    bool up;
    bool isolated, listens, disk_held, drained;
    int64_t dials; /* server to which it is connecting, as its leader; 0: none */
    int64_t dial_until_ms;
    zk_replica_t *replica;
    zk_actions_t actions;
    queued_event_t queue[EVENTS_MAX];
    size_t queue_head, queue_tail;
    /* disk */
    record_t log[RECORDS_MAX];
    size_t logged, synced, reported;
    int64_t snapshot_zxid;
    zk_buffer_t snapshot; /* a complete snapshot; empty: none */
    zk_buffer_t writing;
    int64_t writing_zxid;
    bool writing_received;
    bool done_waits; /* SNAPSHOT_DONE is reported at the next sync */
    int64_t accepted, current;
    bool has_epochs;
    int received, aborted;
    zk_buffer_t audited; /* events for the audit log, as text */
} member_t;

typedef struct link {
    int from, to; /* members; `from` connected */
    bool open;
} link_t;

/* A part of a stream that has not arrived yet. */
typedef struct part {
    int from;
    uint64_t link; /* 0: none */
    int64_t due_ms;
    zk_buffer_t bytes;
} part_t;

static struct {
    int count, observers;
    zk_replica_options_t options;
    member_t *members;
    link_t links[LINKS_MAX];
    int links_count;
    ensemble_client_t clients[CLIENTS_MAX];
    int clients_count;
    int64_t now_ms;
    bool streams_held; /* only the first part of each stream arrives */
    int64_t part_ms;   /* time that each part takes */
    part_t parts[PARTS_MAX];
    void (*tamper)(uint8_t *packet, size_t size);
    zk_arena_t *arena;
} ensemble;

static member_t *at(int number)
{
    return &ensemble.members[number];
}

zk_replica_t *ensemble_replica(int number)
{
    return at(number)->replica;
}

bool ensemble_is_up(int number)
{
    return at(number)->up;
}

zk_replica_options_t *ensemble_options(void)
{
    return &ensemble.options;
}

/* ---- events that wait ---- */

static queued_event_t *post(int number, zk_event_type_t type, const void *bytes, size_t size)
{
    member_t *member = at(number);
    queued_event_t *queued = &member->queue[member->queue_tail++ % EVENTS_MAX];

    CU_ASSERT_TRUE_FATAL(member->queue_tail - member->queue_head < EVENTS_MAX);
    memset(queued, 0, sizeof(*queued));
    queued->event.type = type;
    queued->bytes = zk_malloc(size + 1);
    if (size > 0)
        memcpy(queued->bytes, bytes, size);
    queued->copy = zk_str_n((const char *)queued->bytes, size);
    return queued;
}

static void free_queued_event(queued_event_t *queued)
{
    zk_free(queued->bytes);
}

/* ---- links ---- */

static int other_end(const link_t *link, int number)
{
    return link->from == number ? link->to : link->from;
}

static void cut(uint64_t id)
{
    link_t *link = &ensemble.links[id - 1];

    if (!link->open)
        return;
    link->open = false;
    if (at(link->from)->up)
        post(link->from, ZK_EVENT_PEER_GONE, "", 0)->event.peer_gone.link = id;
    if (at(link->to)->up)
        post(link->to, ZK_EVENT_PEER_GONE, "", 0)->event.peer_gone.link = id;
}

static void cut_all(int number)
{
    int i;

    for (i = 0; i < ensemble.links_count; i++)
        if (ensemble.links[i].from == number || ensemble.links[i].to == number)
            cut((uint64_t)i + 1);
}

/* Try again to connect to the leader. */
static bool dial(int number)
{
    member_t *member = at(number);
    int to = (int)member->dials - 1;
    uint64_t id;

    if (member->dials == 0)
        return false;
    if (!at(to)->up || !at(to)->listens || at(to)->isolated || member->isolated) {
        if (ensemble.now_ms < member->dial_until_ms)
            return false;
        member->dials = 0;
        post(number, ZK_EVENT_PEER_CONNECT_FAILED, "", 0);
        return true;
    }
    CU_ASSERT_TRUE_FATAL(ensemble.links_count < LINKS_MAX);
    member->dials = 0;
    id = (uint64_t)++ensemble.links_count;
    ensemble.links[id - 1] = (link_t){number, to, true};
    post(to, ZK_EVENT_PEER_OPENED, "", 0)->event =
        (zk_event_t){.type = ZK_EVENT_PEER_OPENED, .peer_opened = {id, zk_str("127.0.0.1")}};
    post(number, ZK_EVENT_PEER_CONNECTED, "", 0)->event.peer_connected.link = id;
    return true;
}

static void deliver_part(int number, uint64_t id, const uint8_t *bytes, size_t size)
{
    static const uint8_t signature[] = "\0\0\0\nBenWasHere";
    link_t *link = &ensemble.links[id - 1];
    bool last = size >= 14 && memcmp(bytes + size - 14, signature, 14) == 0;
    queued_event_t *queued;

    if (!link->open)
        return;
    queued = post(other_end(link, number), ZK_EVENT_PEER_STREAM, bytes, last ? size - 14 : size);
    queued->event.peer_stream.link = id;
    queued->event.peer_stream.part = queued->copy;
    queued->event.peer_stream.is_last = last;
    if (!ensemble.streams_held)
        post(number, ZK_EVENT_PEER_DRAINED, "", 0)->event.peer_drained.link = id;
}

static void send_part(int number, uint64_t id, const uint8_t *bytes, size_t size)
{
    int i;

    if (ensemble.part_ms == 0) {
        deliver_part(number, id, bytes, size);
        return;
    }
    for (i = 0; i < PARTS_MAX && ensemble.parts[i].link != 0; i++)
        continue;
    CU_ASSERT_TRUE_FATAL(i < PARTS_MAX);
    ensemble.parts[i] = (part_t){number, id, ensemble.now_ms + ensemble.part_ms, ZK_BUFFER_INIT};
    zk_buffer_append(&ensemble.parts[i].bytes, bytes, size);
}

/* Deliver the parts that are due. */
static bool parts_arrive(void)
{
    bool any = false;
    int i;

    for (i = 0; i < PARTS_MAX; i++) {
        part_t part = ensemble.parts[i];

        if (part.link == 0 || ensemble.now_ms < part.due_ms)
            continue;
        ensemble.parts[i] = (part_t){.link = 0};
        deliver_part(part.from, part.link, zk_buffer_bytes(&part.bytes), zk_buffer_size(&part.bytes));
        zk_buffer_free(&part.bytes);
        any = true;
    }
    return any;
}

/* Send SIZE bytes of whole packets, or a part of a stream. */
static void transmit(int number, const zk_action_t *action, const uint8_t *bytes)
{
    size_t size = action->length;
    link_t *link = &ensemble.links[action->link - 1];
    size_t used = 0;

    if (!link->open)
        return;
    if (action->tells_drained) {
        send_part(number, action->link, bytes, size);
        return;
    }
    while (used < size) {
        zk_reader_t reader = zk_reader(bytes + used, size - used);
        zk_quorum_packet_t packet;
        queued_event_t *queued;
        size_t length;

        CU_ASSERT_TRUE_FATAL(
            zk_record_decode(&zk_record_quorum_packet, &packet, &reader, ensemble.arena));
        length = size - used - zk_reader_left(&reader);
        queued = post(other_end(link, number), ZK_EVENT_PEER_PACKET, bytes + used, length);
        queued->event.peer_packet.link = action->link;
        queued->event.peer_packet.packet = queued->copy;
        if (ensemble.tamper != NULL)
            ensemble.tamper(queued->bytes, length);
        used += length;
    }
}

static void notify(int number, const zk_action_t *action, const uint8_t *bytes)
{
    int to = (int)action->sid - 1;
    queued_event_t *queued;

    if (to < 0 || to >= ensemble.count || to == number || !at(to)->up || at(to)->isolated ||
        at(number)->isolated)
        return;
    queued = post(to, ZK_EVENT_PEER_NOTIFICATION, bytes, action->length);
    queued->event.peer_notification.sid = number + 1;
    queued->event.peer_notification.frame = queued->copy;
}

/* ---- disk ---- */

static void drop_records(member_t *member, size_t from)
{
    while (member->logged > from)
        zk_blob_release(member->log[--member->logged].payload);
    if (member->synced > from)
        member->synced = from;
    if (member->reported > from)
        member->reported = from;
}

static bool load_body(void *baton, zk_reader_t *reader)
{
    zk_replica_t *replica = baton;
    int32_t count = zk_read_int(reader);
    int32_t i;

    for (i = 0; i < count; i++) {
        int64_t id = zk_read_long(reader);

        if (!zk_replica_load_session(replica, id, zk_read_int(reader)))
            return false;
    }
    count = zk_read_int(reader);
    for (i = 0; i < count; i++) {
        int64_t id = zk_read_long(reader);
        zk_set_acl_request_t acl; /* path, acl, version: only the list is used */
        zk_acl_vector_t list;
        int32_t entries = zk_read_int(reader);
        int32_t j;

        (void)acl;
        list.count = entries;
        list.items = zk_arena_calloc(ensemble.arena, (size_t)entries + 1, sizeof(*list.items));
        for (j = 0; j < entries; j++)
            if (!zk_record_decode(&zk_record_acl, &list.items[j], reader, ensemble.arena))
                return false;
        if (!zk_replica_load_acl(replica, id, &list))
            return false;
    }
    for (;;) {
        zk_str_t path = zk_read_str(reader);
        zk_str_t data;
        int64_t acl_id;
        zk_stat_persisted_t stat;

        if (reader->failed)
            return false;
        if (zk_str_equal_c(path, "/"))
            return true;
        data = zk_read_str(reader);
        acl_id = zk_read_long(reader);
        if (!zk_record_decode(&zk_record_stat_persisted, &stat, reader, ensemble.arena) ||
            !zk_replica_load_znode(replica, path, data, acl_id, &stat))
            return false;
    }
}

/* Load what is on disk; return the last zxid. */
static int64_t load(member_t *member)
{
    int64_t last = member->snapshot_zxid;
    bool digest_ok;
    size_t i;

    zk_replica_load_begin(member->replica, member->snapshot_zxid);
    if (zk_buffer_size(&member->snapshot) > 0) {
        zk_reader_t reader = zk_reader(zk_buffer_bytes(&member->snapshot), zk_buffer_size(&member->snapshot));

        CU_ASSERT_TRUE_FATAL(load_body(member->replica, &reader));
        CU_ASSERT_TRUE_FATAL(zk_replica_load_snapshot_end(member->replica, member->snapshot_zxid, 0, 0, 0, &digest_ok));
    }
    for (i = 0; i < member->synced; i++) {
        zk_blob_t *payload = member->log[i].payload;
        zk_txn_decoded_t txn;

        if (member->log[i].zxid <= member->snapshot_zxid)
            continue;
        CU_ASSERT_TRUE_FATAL(zk_txn_decode(&txn, payload->bytes, payload->size, ensemble.arena));
        zk_replica_load_txn(member->replica, &txn, zk_str_n((const char *)payload->bytes, payload->size));
        last = member->log[i].zxid;
    }
    return last;
}

static void snapshot_done(int number, int64_t zxid, bool failed)
{
    queued_event_t *queued = post(number, ZK_EVENT_SNAPSHOT_DONE, "", 0);

    queued->event.snapshot_done.zxid = zxid;
    queued->event.snapshot_done.failed = failed;
}

static void sync_disk(int number)
{
    member_t *member = at(number);

    if (member->disk_held)
        return;
    if (member->done_waits)
        snapshot_done(number, member->writing_zxid, false);
    member->done_waits = false;
    member->synced = member->logged;
    if (member->reported == member->synced)
        return;
    member->reported = member->synced;
    post(number, ZK_EVENT_LOG_SYNCED, "", 0)->event.log_synced.zxid = member->log[member->synced - 1].zxid;
}

static void save_epoch(int number, const zk_action_t *action)
{
    queued_event_t *queued = post(number, ZK_EVENT_EPOCH_SAVED, "", 0);

    *(action->is_current ? &at(number)->current : &at(number)->accepted) = action->epoch;
    queued->event.epoch_saved.epoch = action->epoch;
    queued->event.epoch_saved.is_current = action->is_current;
}

static void reloaded(int number)
{
    int64_t last = load(at(number));

    post(number, ZK_EVENT_RELOADED, "", 0)->event.reloaded.zxid = last;
}

static void truncate_log(int number, int64_t zxid)
{
    member_t *member = at(number);
    size_t keep = member->logged;

    while (keep > 0 && member->log[keep - 1].zxid > zxid)
        keep--;
    drop_records(member, keep);
}

static void read_log(int number, const zk_action_t *action)
{
    static const zk_zab_log_part_t unusable = {.usable = false};
    queued_event_t *queued = post(number, ZK_EVENT_LOG_READ, "", 0);

    queued->event.log_read.link = action->link;
    queued->event.log_read.part = &unusable;
}

static void finish_snapshot(int number)
{
    member_t *member = at(number);

    zk_buffer_clear(&member->snapshot);
    zk_buffer_append(&member->snapshot, zk_buffer_bytes(&member->writing),
                     zk_buffer_size(&member->writing));
    member->snapshot_zxid = member->writing_zxid;
    member->received += member->writing_received ? 1 : 0;
    if (member->disk_held)
        member->done_waits = true;
    else
        snapshot_done(number, member->writing_zxid, false);
}

/* ---- actions ---- */

static ensemble_client_t *ensemble_client_of(uint64_t handle)
{
    return &ensemble.clients[handle - 1];
}

static void carry_out_disk(int number, zk_action_t *action)
{
    member_t *member = at(number);

    switch (action->type) {
    case ZK_ACTION_APPEND_LOG:
        CU_ASSERT_TRUE_FATAL(member->logged < RECORDS_MAX);
        CU_ASSERT_TRUE(member->logged == 0 || member->log[member->logged - 1].zxid < action->zxid);
        member->log[member->logged++] = (record_t){action->zxid, action->blob};
        action->blob = NULL;
        break;
    case ZK_ACTION_SNAPSHOT_BEGIN:
        zk_buffer_clear(&member->writing);
        member->writing_zxid = action->zxid;
        member->writing_received = action->is_received;
        break;
    case ZK_ACTION_SNAPSHOT_CHUNK:
        zk_buffer_append(&member->writing, action->blob->bytes, action->blob->size);
        break;
    case ZK_ACTION_SNAPSHOT_END:
        finish_snapshot(number);
        break;
    case ZK_ACTION_SNAPSHOT_ABORT:
        member->aborted++;
        member->done_waits = false;
        snapshot_done(number, action->zxid, true);
        break;
    case ZK_ACTION_SAVE_EPOCH:
        save_epoch(number, action);
        break;
    case ZK_ACTION_TRUNCATE_LOG:
        truncate_log(number, action->zxid);
        reloaded(number);
        break;
    case ZK_ACTION_WITHDRAW:
        truncate_log(number, action->zxid);
        (void)post(number, ZK_EVENT_WITHDRAWN, "", 0);
        break;
    case ZK_ACTION_INSTALL_SNAPSHOT:
        CU_ASSERT_EQUAL(action->zxid, member->snapshot_zxid);
        drop_records(member, 0);
        reloaded(number);
        break;
    case ZK_ACTION_READ_LOG:
        read_log(number, action);
        break;
    default:
        break;
    }
}

static void carry_out(int number, zk_action_t *action)
{
    member_t *member = at(number);
    const uint8_t *bytes = zk_buffer_bytes(&member->actions.bytes) + action->offset;

    switch (action->type) {
    case ZK_ACTION_SEND:
    case ZK_ACTION_SEND_BLOB:
        CU_ASSERT_FALSE(ensemble_client_of(action->client)->closed || ensemble_client_of(action->client)->gone);
        zk_buffer_append(&ensemble_client_of(action->client)->inbox, action->blob ? action->blob->bytes : bytes,
                         action->blob ? action->blob->size : action->length);
        break;
    case ZK_ACTION_CLOSE:
        ensemble_client_of(action->client)->closed = true;
        break;
    case ZK_ACTION_AUDIT:
        audit_text_append(&member->audited, bytes, action->length);
        break;
    case ZK_ACTION_NOTIFY:
        notify(number, action, bytes);
        break;
    case ZK_ACTION_DRAINED:
        CU_ASSERT_FALSE(member->drained);
        CU_ASSERT_EQUAL(member->synced, member->logged);
        member->drained = true;
        break;
    case ZK_ACTION_LISTEN:
        member->listens = true;
        break;
    case ZK_ACTION_UNLISTEN:
        member->listens = false;
        break;
    case ZK_ACTION_USE_SERVERS: /* the test's links are by number, and files are not simulated */
        break;
    case ZK_ACTION_CONNECT_LEADER:
        member->dials = action->sid;
        member->dial_until_ms = ensemble.now_ms + 500;
        break;
    case ZK_ACTION_PEER_SEND:
        transmit(number, action, bytes);
        break;
    case ZK_ACTION_PEER_CLOSE:
        if (action->link != 0)
            cut(action->link);
        else
            member->dials = 0;
        break;
    default:
        carry_out_disk(number, action);
        break;
    }
}

static void carry_out_all(int number)
{
    member_t *member = at(number);
    char text[256];
    const char *fault;
    size_t i;

    for (i = 0; i < member->actions.count; i++)
        carry_out(number, &member->actions.items[i]);
    zk_actions_clear(&member->actions);
    fault = zk_replica_check(member->replica, text, sizeof(text));
    if (fault != NULL)
        fprintf(stderr, "member %d: %s\n", number, fault);
    CU_ASSERT_PTR_NULL_FATAL(fault);
}

void ensemble_step(int number, zk_event_t *event)
{
    event->wall_ms = 1700000000000 + ensemble.now_ms;
    event->mono_ms = ensemble.now_ms;
    zk_replica_step(at(number)->replica, event, &at(number)->actions);
    carry_out_all(number);
}

/* ---- start and stop ---- */

static void default_options(void)
{
    zk_replica_options_t *options = &ensemble.options;

    memset(options, 0, sizeof(*options));
    options->tick_ms = 1000;
    options->session_timeout_min_ms = 2000;
    options->session_timeout_max_ms = 20000;
    options->snap_count = 100000;
    options->extended_types_enabled = true;
    options->digest_enabled = true;
    options->outstanding_max = 1000;
    options->record_bytes_max = 1024 * 1024;
    options->large_request_threshold = -1;
    options->container_check_ms = 60000;
    options->auth.digest_enabled = true;
    options->auth.digest_algorithm = "SHA1";
    options->in_ensemble = true;
    options->leader_serves = true;
    options->zab.tick_ms = options->tick_ms;
    options->zab.init_limit = 10;
    options->zab.sync_limit = 5;
    options->zab.notification_min_ms = 200;
    options->zab.notification_max_ms = 5000;
    options->zab.observer_logs = true;
    options->zab.servers = zk_test_voters(ensemble.count - ensemble.observers, 0);
}

void ensemble_begin(int count, int observers)
{
    memset(&ensemble, 0, sizeof(ensemble));
    ensemble.count = count;
    ensemble.observers = observers;
    ensemble.now_ms = 100000;
    ensemble.arena = zk_arena_create();
    ensemble.members = zk_calloc((size_t)count, sizeof(*ensemble.members));
    default_options();
}

void ensemble_begin_three(void)
{
    ensemble_begin(3, 0);
}

void ensemble_start(int number)
{
    member_t *member = at(number);
    zk_replica_options_t options = ensemble.options;

    CU_ASSERT_FALSE_FATAL(member->up);
    options.zab.self = number + 1;
    options.zab.is_observer = number >= ensemble.count - ensemble.observers;
    options.random_seed = (uint64_t)number + 7;
    options.zab.random_seed = (uint64_t)number + 70;
    member->replica = zk_replica_create(&options);
    zk_actions_init(&member->actions);
    member->up = true;
    member->drained = false;
    load(member);
    zk_test_join(member->replica, member->accepted, member->current, ensemble.now_ms, &member->actions);
    carry_out_all(number);
}

static void empty_queue(member_t *member)
{
    for (; member->queue_head != member->queue_tail; member->queue_head++)
        free_queued_event(&member->queue[member->queue_head % EVENTS_MAX]);
}

void ensemble_stop(int number)
{
    member_t *member = at(number);
    int i;

    member->up = false;
    member->listens = false;
    member->dials = 0;
    cut_all(number);
    empty_queue(member);
    zk_replica_destroy(member->replica);
    zk_actions_free(&member->actions);
    member->replica = NULL;
    drop_records(member, member->synced);
    for (i = 0; i < ensemble.clients_count; i++)
        if (ensemble.clients[i].member == number)
            ensemble.clients[i].closed = ensemble.clients[i].gone = true;
}

void ensemble_wipe(int number)
{
    member_t *member = at(number);

    CU_ASSERT_FALSE_FATAL(member->up);
    drop_records(member, 0);
    zk_buffer_clear(&member->snapshot);
    member->snapshot_zxid = 0;
    member->accepted = member->current = 0;
}

void ensemble_shut_down(int number)
{
    zk_event_t event = {.type = ZK_EVENT_SHUTDOWN};

    ensemble_step(number, &event);
}

bool ensemble_is_drained(int number)
{
    return at(number)->drained;
}

void ensemble_end(void)
{
    int i;

    for (i = 0; i < ensemble.count; i++) {
        member_t *member = at(i);

        if (member->up)
            ensemble_stop(i);
        drop_records(member, 0);
        zk_buffer_free(&member->snapshot);
        zk_buffer_free(&member->writing);
        zk_buffer_free(&member->audited);
    }
    for (i = 0; i < ensemble.clients_count; i++)
        zk_buffer_free(&ensemble.clients[i].inbox);
    for (i = 0; i < PARTS_MAX; i++)
        zk_buffer_free(&ensemble.parts[i].bytes);
    zk_free(ensemble.members);
    zk_arena_destroy(ensemble.arena);
}

const char *ensemble_take_audited(int number)
{
    return zk_test_take_buffer(&at(number)->audited);
}

void ensemble_isolate(int number)
{
    at(number)->isolated = true;
    cut_all(number);
}

void ensemble_reconnect(int number)
{
    at(number)->isolated = false;
}

void ensemble_hold_disk(int number, bool on)
{
    at(number)->disk_held = on;
}

void ensemble_hold_streams(bool on)
{
    ensemble.streams_held = on;
}

void ensemble_slow_streams(int64_t ms)
{
    ensemble.part_ms = ms;
}

void ensemble_tamper(void (*hook)(uint8_t *packet, size_t size))
{
    ensemble.tamper = hook;
}

int ensemble_snapshots_aborted(int number)
{
    return at(number)->aborted;
}

int ensemble_snapshots_received(int number)
{
    return at(number)->received;
}

/* ---- time and events ---- */

/* Let MEMBER handle its next event, or sync its disk when there is none. */
static bool handle_next_event(int number)
{
    member_t *member = at(number);
    queued_event_t queued;

    if (!member->up)
        return false;
    if (member->queue_head == member->queue_tail)
        sync_disk(number);
    if (member->queue_head == member->queue_tail)
        return false;
    queued = member->queue[member->queue_head++ % EVENTS_MAX];
    ensemble_step(number, &queued.event);
    free_queued_event(&queued);
    return true;
}

/* Report the end of connections that the replica has closed. */
static void close_clients(void)
{
    int i;

    for (i = 0; i < ensemble.clients_count; i++) {
        ensemble_client_t *client = &ensemble.clients[i];
        zk_event_t event = {.type = ZK_EVENT_CLIENT_GONE, .client_gone.client = client->handle};

        if (!client->closed || client->gone)
            continue;
        client->gone = true;
        ensemble_step(client->member, &event);
    }
}

void ensemble_move(void)
{
    bool moved = true;
    int steps = 0;
    int i;

    while (moved) {
        moved = parts_arrive();
        for (i = 0; i < ensemble.count; i++)
            if (at(i)->up) {
                bool dialled = dial(i);

                moved = handle_next_event(i) || dialled || moved;
            }
        close_clients();
        CU_ASSERT_TRUE_FATAL(++steps < STEPS_MAX);
    }
    zk_arena_reset(ensemble.arena);
}

void ensemble_run(int64_t ms)
{
    int64_t end_ms = ensemble.now_ms + ms;
    int i;

    while (ensemble.now_ms < end_ms) {
        ensemble.now_ms += 50;
        for (i = 0; i < ensemble.count; i++) {
            zk_event_t event = {.type = ZK_EVENT_TICK};

            if (at(i)->up)
                ensemble_step(i, &event);
        }
        ensemble_move();
    }
}

int ensemble_leader(void)
{
    int i;

    for (i = 0; i < ensemble.count; i++)
        if (at(i)->up && zk_replica_is_serving(at(i)->replica) &&
            zk_zab_state(zk_replica_zab(at(i)->replica)) == ZK_SERVER_LEADING)
            return i;
    return -1;
}

int ensemble_follower(int number)
{
    int i;

    for (i = 0; i < ensemble.count; i++)
        if (at(i)->up && zk_replica_is_serving(at(i)->replica) &&
            !zk_replica_is_read_only(at(i)->replica) &&
            zk_zab_state(zk_replica_zab(at(i)->replica)) != ZK_SERVER_LEADING && number-- == 0)
            return i;
    return -1;
}

bool ensemble_settle(int count)
{
    int64_t end_ms = ensemble.now_ms + 60000;
    int serving;
    int i;

    do {
        ensemble_run(50);
        serving = 0;
        for (i = 0; i < ensemble.count; i++)
            serving += at(i)->up && zk_zab_is_serving(zk_replica_zab(at(i)->replica)) ? 1 : 0;
    } while (serving != count && ensemble.now_ms < end_ms);
    return serving == count;
}

void ensemble_start_all(void)
{
    int i;

    for (i = 0; i < ensemble.count; i++)
        ensemble_start(i);
    CU_ASSERT_TRUE_FATAL(ensemble_settle(ensemble.count));
}

bool ensemble_has(int number, const char *path)
{
    return zk_tree_find(zk_replica_tree(ensemble_replica(number)), zk_str(path)) != NULL;
}

bool ensemble_all_have(const char *path)
{
    int i;

    for (i = 0; i < ensemble.count; i++)
        if (!ensemble_has(i, path))
            return false;
    return true;
}

ensemble_client_t *ensemble_new_client(int number)
{
    ensemble_client_t *client;

    CU_ASSERT_TRUE_FATAL(ensemble.clients_count < CLIENTS_MAX);
    client = &ensemble.clients[ensemble.clients_count++];
    memset(client, 0, sizeof(*client));
    client->member = number;
    client->handle = (uint64_t)ensemble.clients_count;
    return client;
}
