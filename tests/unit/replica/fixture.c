/* fixture.c -- runs one replica with clients, log and disk in memory; see fixture.h. */
#include "fixture.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <apr_strings.h>

#include "audit_text.h"
#include "lib/texts.h"
#include "session/session.h"
#include "wire/frame.h"

struct client {
    uint64_t handle;
    bool used, closed, aborted, gone, paused;
    int32_t next_xid;
    int blobs;
    int64_t session_id;
    const char *login_token;
    zk_buffer_t inbox;
};

#define RECORDS_MAX 200000

static struct {
    zk_replica_options_t options;
    zk_replica_t *replica;
    zk_actions_t actions;
    zk_arena_t *arena;
    int64_t wall_ms, mono_ms;
    int64_t synced;
    bool auto_sync, drained, quiet;
    zk_blob_t **records; /* by zxid */
    int64_t logged;
    int rolls;
    uint64_t follower; /* for whom the log is to be read; 0: nobody */
    zk_buffer_t follows;
    int64_t follows_upto;
    uint64_t backup_client; /* who wants a part of a snapshot; 0: nobody */
    int64_t backup_from;
    zk_buffer_t audited; /* events as text */
    client_t clients[CLIENTS_MAX];
    uint32_t generation;
    /* snapshot */
    bool snapshot_running, snapshot_waits;
    int snapshots_finished;
    zk_buffer_t snapshot;
    int64_t snapshot_zxid;
    uint64_t snapshot_digest;
    size_t snapshot_chunk_max;
} fixture;

/* ---- carrying out actions ---- */

static client_t *client_of(uint64_t handle)
{
    client_t *client = &fixture.clients[(uint32_t)handle];

    CU_ASSERT_TRUE_FATAL(client->used && client->handle == handle);
    return client;
}

static void append_log(zk_action_t *action)
{
    CU_ASSERT_TRUE_FATAL(action->zxid == fixture.logged + 1 && action->zxid < RECORDS_MAX);
    fixture.records[action->zxid] = action->blob;
    fixture.logged = action->zxid;
    action->blob = NULL;
}

static void append_chunk(const zk_action_t *action)
{
    CU_ASSERT_TRUE_FATAL(fixture.snapshot_running);
    zk_buffer_append(&fixture.snapshot, action->blob->bytes, action->blob->size);
    if (action->blob->size > fixture.snapshot_chunk_max)
        fixture.snapshot_chunk_max = action->blob->size;
}

static void carry_out(zk_action_t *action)
{
    client_t *client;

    switch (action->type) {
    case ZK_ACTION_SEND:
        client = client_of(action->client);
        CU_ASSERT_FALSE_FATAL(client->closed || client->gone);
        zk_buffer_append(&client->inbox, zk_buffer_bytes(&fixture.actions.bytes) + action->offset,
                         action->length);
        break;
    case ZK_ACTION_SEND_BLOB:
        client = client_of(action->client);
        CU_ASSERT_FALSE_FATAL(client->closed || client->gone);
        zk_buffer_append(&client->inbox, action->blob->bytes, action->blob->size);
        client->blobs++;
        break;
    case ZK_ACTION_SEND_LONG:
        CU_ASSERT_FALSE(client_of(action->client)->closed);
        break;
    case ZK_ACTION_CLOSE:
        client_of(action->client)->closed = true;
        client_of(action->client)->aborted |= action->discards_output;
        break;
    case ZK_ACTION_PAUSE:
        CU_ASSERT_FALSE(client_of(action->client)->paused);
        client_of(action->client)->paused = true;
        break;
    case ZK_ACTION_RESUME:
        CU_ASSERT_TRUE(client_of(action->client)->paused);
        client_of(action->client)->paused = false;
        break;
    case ZK_ACTION_LOGIN:
        client_of(action->client)->login_token = apr_pstrmemdup(
            zk_test_pool(), (char *)zk_buffer_bytes(&fixture.actions.bytes) + action->offset,
            action->length);
        break;
    case ZK_ACTION_READ_CHANGES:
        CU_ASSERT_TRUE(action->zxid <= fixture.synced);
        fixture.follower = action->client;
        fixture.follows_upto = action->zxid;
        zk_buffer_clear(&fixture.follows);
        zk_buffer_append(&fixture.follows, zk_buffer_bytes(&fixture.actions.bytes) + action->offset,
                         action->length);
        break;
    case ZK_ACTION_READ_BACKUP:
        CU_ASSERT_EQUAL(fixture.backup_client, 0);
        fixture.backup_client = action->client;
        fixture.backup_from = action->from;
        break;
    case ZK_ACTION_AUDIT:
        audit_text_append(&fixture.audited,
                          zk_buffer_bytes(&fixture.actions.bytes) + action->offset, action->length);
        break;
    case ZK_ACTION_APPEND_LOG:
        append_log(action);
        break;
    case ZK_ACTION_ROLL_LOG:
        fixture.rolls++;
        break;
    case ZK_ACTION_SNAPSHOT_BEGIN:
        CU_ASSERT_FALSE(fixture.snapshot_running);
        fixture.snapshot_running = true;
        fixture.snapshot_zxid = action->zxid;
        fixture.snapshot_chunk_max = 0;
        zk_buffer_clear(&fixture.snapshot);
        break;
    case ZK_ACTION_SNAPSHOT_CHUNK:
        append_chunk(action);
        break;
    case ZK_ACTION_SNAPSHOT_END:
        fixture.snapshot_running = false;
        fixture.snapshot_digest = action->digest;
        fixture.snapshot_waits = true;
        fixture.snapshots_finished++;
        break;
    case ZK_ACTION_SNAPSHOT_ABORT:
        fixture.snapshot_running = false;
        break;
    case ZK_ACTION_DRAINED:
        fixture.drained = true;
        break;
    default:
        break; /* of members of an ensemble */
    }
}

static void step(zk_event_t event)
{
    char text[256];
    const char *fault;
    size_t i;

    event.wall_ms = fixture.wall_ms;
    event.mono_ms = fixture.mono_ms;
    event.mono_us = fixture.mono_ms * 1000;
    zk_actions_clear(&fixture.actions);
    zk_replica_step(fixture.replica, &event, &fixture.actions);
    for (i = 0; i < fixture.actions.count; i++)
        carry_out(&fixture.actions.items[i]);
    if (fixture.quiet)
        return;
    fault = zk_replica_check(fixture.replica, text, sizeof(text));
    if (fault != NULL)
        fprintf(stderr, "replica check: %s\n", fault);
    CU_ASSERT_PTR_NULL_FATAL(fault);
}

static void step_and_sync(zk_event_t event)
{
    step(event);
    if (fixture.auto_sync)
        fixture_sync();
}

/* ---- life ---- */

static void forget_log(void)
{
    int64_t zxid;

    for (zxid = 1; zxid <= fixture.logged; zxid++)
        zk_blob_release(fixture.records[zxid]);
    fixture.logged = 0;
    fixture.synced = 0;
}

static void forget_peers(void)
{
    int i;

    for (i = 0; i < CLIENTS_MAX; i++) {
        zk_buffer_free(&fixture.clients[i].inbox);
        memset(&fixture.clients[i], 0, sizeof(fixture.clients[i]));
    }
}

static void default_options(zk_replica_options_t *options)
{
    memset(options, 0, sizeof(*options));
    options->server_id = 1;
    options->random_seed = 7;
    options->tick_ms = 2000;
    options->session_timeout_min_ms = 4000;
    options->session_timeout_max_ms = 40000;
    options->snap_count = 1000000;
    options->extended_types_enabled = true;
    options->digest_enabled = true;
    options->outstanding_max = 1000;
    options->record_bytes_max = 0xfffff * 2;
    options->apply_step_cost = INT32_MAX; /* a test sees the answer to a write without another step */
    options->large_request_threshold = -1;
    options->large_request_bytes_max = 100 * 1024 * 1024;
    options->container_check_ms = 60000;
    options->container_max_per_minute = 10000;
    options->auth.digest_enabled = true;
    options->auth.owner_password = zk_secret("of-the-owner");
    options->auth.digest_algorithm = "SHA1";
}

static void begin_life(void)
{
    fixture.replica = zk_replica_create(&fixture.options);
    zk_replica_load_begin(fixture.replica, 0);
}

void fixture_setup(void)
{
    memset(&fixture, 0, sizeof(fixture));
    default_options(&fixture.options);
    zk_actions_init(&fixture.actions);
    fixture.arena = zk_arena_create();
    fixture.records = zk_calloc(RECORDS_MAX, sizeof(zk_blob_t *));
    fixture.wall_ms = INT64_C(1700000000000);
    fixture.mono_ms = 1000000;
    fixture.auto_sync = true;
    begin_life();
    zk_replica_start(fixture.replica, fixture.wall_ms, fixture.mono_ms);
}

void fixture_teardown(void)
{
    forget_peers();
    zk_replica_destroy(fixture.replica);
    zk_actions_free(&fixture.actions);
    forget_log();
    zk_free(fixture.records);
    zk_buffer_free(&fixture.snapshot);
    zk_buffer_free(&fixture.audited);
    zk_buffer_free(&fixture.follows);
    zk_arena_destroy(fixture.arena);
}

bool fixture_read_backup(int64_t *from, const char *bytes)
{
    zk_event_t event = {.type = ZK_EVENT_BACKUP_READ, .backup_read = {fixture.backup_client, zk_str(bytes)}};

    if (fixture.backup_client == 0)
        return false;
    *from = fixture.backup_from;
    fixture.backup_client = 0;
    step(event);
    return true;
}

bool fixture_read_changes(int64_t oldest_zxid)
{
    zk_event_t event = {.type = ZK_EVENT_CHANGES_READ, .changes_read.client = fixture.follower};
    zk_reader_t reader =
        zk_reader(zk_buffer_bytes(&fixture.follows), zk_buffer_size(&fixture.follows));
    zk_changes_request_t request;
    zk_feed_batch_t batch;
    int64_t zxid;

    if (fixture.follower == 0)
        return false;
    fixture.follower = 0;
    zk_feed_batch_init(&batch, 0);
    CU_ASSERT_TRUE_FATAL(
        zk_record_decode(&zk_record_changes_request, &request, &reader, batch.arena));
    batch.zxid = request.after_zxid;
    for (zxid = request.after_zxid + 1; zxid <= fixture.follows_upto; zxid++) {
        zk_txn_decoded_t txn = fixture_record(zxid);

        if (!zk_feed_batch_add(&batch, &request, &txn))
            break;
    }
    if (request.after_zxid < oldest_zxid) {
        batch.count = 0;
        batch.zxid = -1;
        batch.oldest_zxid = oldest_zxid;
    }
    event.changes_read.batch = &batch;
    fixture_step(event);
    zk_feed_batch_free(&batch);
    return true;
}

const char *fixture_take_audited(void)
{
    return zk_test_take_buffer(&fixture.audited);
}

zk_replica_options_t *fixture_options(void)
{
    return &fixture.options;
}

static void end_life(void)
{
    forget_peers();
    zk_replica_destroy(fixture.replica);
    fixture.snapshot_running = false;
    fixture.snapshot_waits = false;
    fixture.snapshots_finished = 0;
    fixture.rolls = 0;
}

void fixture_restart(void)
{
    end_life();
    forget_log();
    begin_life();
    zk_replica_start(fixture.replica, fixture.wall_ms, fixture.mono_ms);
}

void fixture_recover(void)
{
    int64_t zxid;

    end_life();
    begin_life();
    for (zxid = 1; zxid <= fixture.logged; zxid++) {
        zk_txn_decoded_t txn = fixture_record(zxid);

        CU_ASSERT_TRUE(zk_replica_load_txn(fixture.replica, &txn, zk_str_n(NULL, 0)));
    }
    fixture.synced = fixture.logged;
    zk_replica_start(fixture.replica, fixture.wall_ms, fixture.mono_ms);
}

zk_replica_t *fixture_replica(void)
{
    return fixture.replica;
}

void fixture_auto_sync(bool on)
{
    fixture.auto_sync = on;
}

void fixture_sync_to(int64_t zxid)
{
    zk_event_t event = {.type = ZK_EVENT_LOG_SYNCED, .log_synced.zxid = zxid};

    fixture.synced = zxid;
    step(event);
}

void fixture_sync(void)
{
    while (fixture.synced < fixture.logged)
        fixture_sync_to(fixture.logged);
}

int64_t fixture_logged(void)
{
    return fixture.logged;
}

int64_t fixture_synced(void)
{
    return fixture.synced;
}

zk_txn_decoded_t fixture_record(int64_t zxid)
{
    zk_txn_decoded_t txn;
    const zk_blob_t *blob;

    CU_ASSERT_TRUE_FATAL(zxid > 0 && zxid <= fixture.logged);
    blob = fixture.records[zxid];
    CU_ASSERT_TRUE_FATAL(zk_txn_decode(&txn, blob->bytes, blob->size, fixture.arena));
    return txn;
}

size_t fixture_record_bytes(int64_t zxid)
{
    return fixture.records[zxid]->size;
}

void fixture_pass(int64_t ms)
{
    while (ms > 0) {
        int64_t part = ms < 500 ? ms : 500;

        fixture.wall_ms += part;
        fixture.mono_ms += part;
        ms -= part;
        step_and_sync((zk_event_t){.type = ZK_EVENT_TICK});
    }
}

void fixture_sleep(int64_t ms)
{
    fixture.wall_ms += ms;
    fixture.mono_ms += ms;
}

void fixture_set_wall(int64_t wall_ms)
{
    fixture.wall_ms = wall_ms;
}

int64_t fixture_mono(void)
{
    return fixture.mono_ms;
}

int64_t fixture_wall(void)
{
    return fixture.wall_ms;
}

void fixture_step(zk_event_t event)
{
    step_and_sync(event);
}

void fixture_event(zk_event_type_t type)
{
    step_and_sync((zk_event_t){.type = type});
}

zk_arena_t *fixture_arena(void)
{
    return fixture.arena;
}

bool fixture_drained(void)
{
    return fixture.drained;
}

int fixture_rolls(void)
{
    return fixture.rolls;
}

void fixture_check_every_step(bool on)
{
    fixture.quiet = !on;
}

/* ---- snapshots ---- */

bool fixture_snapshot_running(void)
{
    return fixture.snapshot_running;
}

int fixture_snapshots_finished(void)
{
    return fixture.snapshots_finished;
}

bool fixture_snapshot_waits(void)
{
    return fixture.snapshot_waits;
}

void fixture_snapshot_room(void)
{
    step_and_sync((zk_event_t){.type = ZK_EVENT_SNAPSHOT_ROOM});
}

void fixture_snapshot_done(bool failed)
{
    fixture.snapshot_waits = false;
    step_and_sync((zk_event_t){.type = ZK_EVENT_SNAPSHOT_DONE, .snapshot_done = {fixture.snapshot_zxid, failed}});
}

const zk_buffer_t *fixture_snapshot_bytes(void)
{
    return &fixture.snapshot;
}

int64_t fixture_snapshot_zxid(void)
{
    return fixture.snapshot_zxid;
}

uint64_t fixture_snapshot_digest(void)
{
    return fixture.snapshot_digest;
}

size_t fixture_snapshot_chunk_max(void)
{
    return fixture.snapshot_chunk_max;
}

/* ---- clients ---- */

client_t *client_open(void)
{
    return client_open_from(ZK_ORIGIN_REMOTE);
}

client_t *client_open_from(zk_origin_t origin)
{
    uint32_t slot = 0;
    client_t *client;
    zk_event_t event = {.type = ZK_EVENT_CLIENT_OPENED, .client_opened = {.port = 4711, .origin = origin}};

    while (slot < CLIENTS_MAX && fixture.clients[slot].used)
        slot++;
    CU_ASSERT_TRUE_FATAL(slot < CLIENTS_MAX);
    client = &fixture.clients[slot];
    memset(client, 0, sizeof(*client));
    client->used = true;
    client->handle = (uint64_t)++fixture.generation << 32 | slot;
    client->next_xid = 1;
    event.client_opened.client = client->handle;
    event.client_opened.address = zk_str("127.0.0.1");
    step_and_sync(event);
    if (origin == ZK_ORIGIN_PERMIT)
        step_and_sync((zk_event_t){.type = ZK_EVENT_CLIENT_PROVED,
                                   .client_proved = {.client = client->handle, .has_permit = true}});
    return client;
}

client_t *client_connect(void)
{
    client_t *client = client_open();
    zk_connect_response_t response;

    client_send_connect(client, 0, NULL, 10000, 0);
    CU_ASSERT_TRUE_FATAL(client_next_response(client, &response));
    CU_ASSERT_TRUE_FATAL(response.session_id != 0);
    client->session_id = response.session_id;
    return client;
}

bool client_is_closed(const client_t *client)
{
    return client->closed;
}

uint64_t client_handle(const client_t *client)
{
    return client->handle;
}

const char *client_take_login_token(client_t *client)
{
    const char *token = client->login_token;

    client->login_token = NULL;
    return token;
}

bool client_is_aborted(const client_t *client)
{
    return client->aborted;
}

bool client_is_paused(const client_t *client)
{
    return client->paused;
}

int64_t client_session(const client_t *client)
{
    return client->session_id;
}

int client_take_blobs(client_t *client)
{
    int blobs = client->blobs;

    client->blobs = 0;
    return blobs;
}

uint32_t client_slot(const client_t *client)
{
    return (uint32_t)client->handle;
}

void client_hang_up(client_t *client)
{
    zk_event_t event = {.type = ZK_EVENT_CLIENT_GONE, .client_gone.client = client->handle};

    zk_buffer_free(&client->inbox);
    client->gone = true;
    step_and_sync(event);
    client->used = false;
}

void client_send_bytes(client_t *client, const void *bytes, size_t size)
{
    zk_event_t event = {.type = ZK_EVENT_CLIENT_FRAME, .client_frame.client = client->handle};
    char *copy = zk_malloc(size); /* of this size, so that a sanitizer sees any overrun */

    memcpy(copy, bytes, size);
    event.client_frame.frame = zk_str_n(copy, size);
    step(event);
    memset(copy, 0xdd, size); /* and anything that is kept too long is garbage */
    zk_free(copy);
    if (fixture.auto_sync)
        fixture_sync();
}

static uint8_t *unhex(const char *text, size_t *size)
{
    uint8_t *bytes = apr_palloc(zk_test_pool(), strlen(text) / 2 + 1);
    int half = -1;

    *size = 0;
    for (; *text != '\0'; text++) {
        const char *digits = "0123456789abcdef";
        const char *at = strchr(digits, *text);

        if (at == NULL)
            continue;
        if (half < 0) {
            half = (int)(at - digits);
        } else {
            bytes[(*size)++] = (uint8_t)(half * 16 + (int)(at - digits));
            half = -1;
        }
    }
    return bytes;
}

void client_send_hex(client_t *client, const char *text)
{
    size_t size;
    uint8_t *bytes = unhex(text, &size);

    CU_ASSERT_EQUAL_FATAL(zk_get_u32(bytes) + 4, size);
    client_send_bytes(client, bytes + 4, size - 4);
}

int32_t client_send_raw(client_t *client, int32_t op, const void *body, size_t size)
{
    zk_buffer_t frame = ZK_BUFFER_INIT;
    int32_t xid = op == ZK_OP_PING ? ZK_XID_PING : client->next_xid++;

    zk_write_int(&frame, xid);
    zk_write_int(&frame, op);
    zk_write_raw(&frame, body, size);
    client_send_bytes(client, zk_buffer_bytes(&frame), zk_buffer_size(&frame));
    zk_buffer_free(&frame);
    return xid;
}

int32_t client_send(client_t *client, int32_t op, const zk_record_desc_t *desc, const void *record)
{
    zk_buffer_t body = ZK_BUFFER_INIT;
    int32_t xid;

    if (desc != NULL)
        zk_record_encode(desc, record, &body);
    xid = client_send_raw(client, op, zk_buffer_bytes(&body), zk_buffer_size(&body));
    zk_buffer_free(&body);
    return xid;
}

void client_send_connect(client_t *client, int64_t session_id, const uint8_t *password,
                         int32_t timeout_ms, int64_t last_zxid_seen)
{
    static const uint8_t zeros[16];
    zk_buffer_t frame = ZK_BUFFER_INIT;

    zk_write_int(&frame, 0);
    zk_write_long(&frame, last_zxid_seen);
    zk_write_int(&frame, timeout_ms);
    zk_write_long(&frame, session_id);
    zk_write_str(&frame, zk_str_n((const char *)(password == NULL ? zeros : password), 16));
    zk_write_bool(&frame, false);
    client->session_id = session_id;
    client_send_bytes(client, zk_buffer_bytes(&frame), zk_buffer_size(&frame));
    zk_buffer_free(&frame);
}

bool client_has_frame(const client_t *client)
{
    return zk_buffer_size(&client->inbox) > 0;
}

/* The bytes of the next frame, which leave the inbox; good until the test ends. */
static bool take(client_t *client, const uint8_t **bytes, size_t *size)
{
    zk_frame_t frame;

    if (zk_frame_scan(&frame, zk_buffer_bytes(&client->inbox), zk_buffer_size(&client->inbox),
                      INT32_MAX) != ZK_FRAME_WHOLE)
        return false;
    *bytes = apr_pmemdup(zk_test_pool(), frame.body, (size_t)frame.length);
    *size = (size_t)frame.length;
    zk_buffer_consume(&client->inbox, frame.bytes);
    return true;
}

frame_t client_next(client_t *client)
{
    frame_t frame;

    memset(&frame, 0, sizeof(frame));
    if (!take(client, &frame.bytes, &frame.size))
        return frame;
    CU_ASSERT_TRUE_FATAL(frame.size >= 16);
    frame.present = true;
    frame.body = zk_reader(frame.bytes, frame.size);
    frame.xid = zk_read_int(&frame.body);
    frame.zxid = zk_read_long(&frame.body);
    frame.err = zk_read_int(&frame.body);
    return frame;
}

static void print_hex(const char *what, const uint8_t *bytes, size_t size)
{
    size_t i;

    fprintf(stderr, "%s ", what);
    for (i = 0; i < size; i++)
        fprintf(stderr, "%02x", bytes[i]);
    fprintf(stderr, "\n");
}

bool client_next_is(client_t *client, const char *text)
{
    size_t expected_size;
    uint8_t *expected = unhex(text, &expected_size);
    const uint8_t *bytes = NULL;
    size_t size = 0;

    if (take(client, &bytes, &size) && size + 4 == expected_size && zk_get_u32(expected) == size &&
        memcmp(bytes, expected + 4, size) == 0)
        return true;
    print_hex("expected", expected, expected_size);
    print_hex("got   ....", bytes, size);
    return false;
}

bool client_next_is_event(client_t *client, int type, const char *path)
{
    frame_t frame = client_next(client);
    zk_watcher_event_t event;

    if (!frame.present || frame.xid != ZK_XID_NOTIFICATION || frame.err != 0)
        return false;
    CU_ASSERT_TRUE_FATAL(
        zk_record_decode(&zk_record_watcher_event, &event, &frame.body, fixture.arena));
    return event.type == type && event.state == ZK_STATE_SYNC_CONNECTED &&
           zk_str_equal_c(event.path, path);
}

bool client_next_response(client_t *client, zk_connect_response_t *response)
{
    const uint8_t *bytes;
    size_t size;
    zk_reader_t reader;

    if (!take(client, &bytes, &size))
        return false;
    reader = zk_reader(bytes, size);
    return zk_record_decode(&zk_record_connect_response, response, &reader, fixture.arena);
}

frame_t client_answer(client_t *client, int32_t xid)
{
    frame_t frame = client_next(client);

    while (frame.present && frame.xid == ZK_XID_NOTIFICATION)
        frame = client_next(client);
    CU_ASSERT_TRUE_FATAL(frame.present);
    CU_ASSERT_EQUAL_FATAL(frame.xid, xid);
    return frame;
}
