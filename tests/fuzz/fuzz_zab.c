/* fuzz_zab.c -- sends packets and votes to a server that looks for a leader, follows or leads.
 *
 * The first byte chooses the server's initial role, its protocol extensions and its leader timeout;
 * the rest is a script of small operations, so that inputs get past the first packet: packets of any
 * type with zxids close to those in use, raw bytes, election messages, ticks, links that open and
 * close, a disk that does not sync.  Disk and tree are simulated.  After each step the server's
 * invariants are checked. */
#include "fuzz.h"

#include <stdio.h>
#include <string.h>
#include <apr_general.h>

#include "base/log.h"
#include "wire/packet.h"
#include "zab/election.h"
#include "zab/outputs.h"
#include "zab/zab.h"

enum { SELF = 3, LEADER = 2, TICK_MS = 100, EVENTS_MAX = 256, STEPS_MAX = 4096, LINKS = 4 };

typedef struct fixture {
    zk_zab_t *zab;
    zk_buffer_t bytes;
    zk_zab_event_t events[EVENTS_MAX]; /* results of the disk and of links, in order */
    int head, tail;
    bool holds_disk, fails;
    uint64_t to_leader; /* link; 0: none */
    uint64_t links[LINKS];
    uint64_t next_link;
    int64_t now_ms, steps;
} fixture_t;

typedef struct script {
    const uint8_t *at;
    size_t left;
} script_t;

static uint8_t take(script_t *script)
{
    if (script->left == 0)
        return 0;
    script->left--;
    return *script->at++;
}

/* ---- the disk, the tree and the links ---- */

static void queue_event(fixture_t *fixture, zk_zab_event_t event)
{
    ZK_ASSERT(fixture->tail - fixture->head < EVENTS_MAX);
    fixture->events[fixture->tail++ % EVENTS_MAX] = event;
}

static void close_link(fixture_t *fixture, uint64_t link)
{
    int i;

    if (fixture->to_leader == link)
        fixture->to_leader = 0;
    for (i = 0; i < LINKS; i++)
        if (fixture->links[i] == link)
            fixture->links[i] = 0;
    queue_event(fixture, (zk_zab_event_t){.type = ZK_ZAB_PEER_GONE, .link = link});
}

static void carry_out(fixture_t *fixture, const zk_zab_output_t *output)
{
    switch (output->type) {
    case ZK_ZAB_CONNECT_LEADER:
        fixture->to_leader = fixture->next_link++;
        queue_event(fixture,
                    (zk_zab_event_t){.type = ZK_ZAB_PEER_CONNECTED, .link = fixture->to_leader});
        break;
    case ZK_ZAB_PEER_CLOSE:
        if (output->link != 0)
            close_link(fixture, output->link);
        break;
    case ZK_ZAB_SAVE_EPOCH:
        queue_event(fixture, (zk_zab_event_t){.type = ZK_ZAB_EPOCH_SAVED,
                                              .epoch = output->epoch,
                                              .is_current = output->is_current});
        break;
    case ZK_ZAB_APPEND_LOG:
        queue_event(fixture, (zk_zab_event_t){.type = ZK_ZAB_LOG_SYNCED, .zxid = output->zxid});
        break;
    case ZK_ZAB_TRUNCATE_LOG:
        queue_event(fixture, (zk_zab_event_t){.type = ZK_ZAB_RELOADED, .zxid = output->zxid});
        break;
    case ZK_ZAB_WITHDRAW:
        queue_event(fixture, (zk_zab_event_t){.type = ZK_ZAB_WITHDRAWN, .failed = fixture->fails});
        break;
    case ZK_ZAB_RECEIVE_SNAPSHOT:
        queue_event(
            fixture,
            (zk_zab_event_t){.type = ZK_ZAB_STREAMED, .link = output->link, .zxid = output->zxid});
        break;
    case ZK_ZAB_SEND_SNAPSHOT:
        queue_event(fixture, (zk_zab_event_t){.type = ZK_ZAB_SNAPSHOT_SENT, .link = output->link});
        break;
    case ZK_ZAB_READ_LOG:
        queue_event(fixture, (zk_zab_event_t){.type = ZK_ZAB_LOG_READ, .link = output->link});
        break;
    default:
        break;
    }
}

static void settle_outputs(fixture_t *fixture, zk_zab_outputs_t *outputs)
{
    char text[256];
    zk_blob_t *payload;
    int64_t zxid;
    int64_t before = zk_zab_last_delivered(fixture->zab);
    size_t i;

    for (;;) {
        for (i = 0; i < outputs->count; i++)
            carry_out(fixture, &outputs->items[i]);
        zk_zab_outputs_clear(outputs);
        if (!zk_zab_deliver(fixture->zab, &zxid, &payload, outputs))
            break;
        ZK_ASSERT(zxid > before);
        before = zxid;
        zk_blob_release(payload);
    }
    for (i = 0; i < outputs->count; i++)
        carry_out(fixture, &outputs->items[i]);
    zk_zab_outputs_free(outputs);
    zk_buffer_clear(&fixture->bytes);
    ZK_ASSERT(zk_zab_check(fixture->zab, text, sizeof(text)) == NULL);
}

static void step(fixture_t *fixture, zk_zab_event_t event)
{
    zk_zab_outputs_t outputs = {NULL, 0, 0, &fixture->bytes};

    event.mono_ms = fixture->now_ms;
    fixture->steps++;
    zk_zab_step(fixture->zab, &event, &outputs);
    settle_outputs(fixture, &outputs);
}

/* Handle the results of disk and links; each may cause more. */
static void settle(fixture_t *fixture)
{
    while (!fixture->holds_disk && fixture->head < fixture->tail && fixture->steps < STEPS_MAX) {
        zk_zab_event_t event = fixture->events[fixture->head++ % EVENTS_MAX];

        if (event.type == ZK_ZAB_RELOADED || event.type == ZK_ZAB_STREAMED) {
            event.failed = fixture->fails;
            if (!event.failed)
                zk_zab_load_begin(fixture->zab, event.zxid);
        }
        step(fixture, event);
    }
}

/* ---- packets of other servers ---- */

static void send_packet(fixture_t *fixture, uint64_t link, int32_t type, int64_t zxid,
                        zk_str_t data)
{
    zk_buffer_t packet = ZK_BUFFER_INIT;

    zk_write_int(&packet, type);
    zk_write_long(&packet, zxid);
    zk_write_str(&packet, data);
    zk_write_int(&packet, -1);
    step(fixture, (zk_zab_event_t){.type = ZK_ZAB_PEER_PACKET,
                                   .link = link,
                                   .bytes = zk_str_n((const char *)packet.data, packet.length)});
    zk_buffer_free(&packet);
    settle(fixture);
}

static void vote(fixture_t *fixture, int64_t from, zk_server_state_t state, int64_t leader)
{
    zk_notification_t notification = {
        .state = state, .vote = {leader, 0, 1, 0}, .config_text = zk_str("version=0")};
    zk_buffer_t frame = ZK_BUFFER_INIT;

    zk_notification_encode(&notification, &frame);
    step(fixture, (zk_zab_event_t){.type = ZK_ZAB_PEER_NOTIFICATION,
                                   .sid = from,
                                   .bytes = zk_str_n((const char *)frame.data, frame.length)});
    zk_buffer_free(&frame);
    settle(fixture);
}

static void tick(fixture_t *fixture, int64_t ms)
{
    fixture->now_ms += ms;
    step(fixture, (zk_zab_event_t){.type = ZK_ZAB_TICK});
    settle(fixture);
}

static uint64_t open_link(fixture_t *fixture, int place)
{
    uint64_t link = fixture->next_link++;

    fixture->links[place] = link;
    step(fixture, (zk_zab_event_t){.type = ZK_ZAB_PEER_OPENED, .link = link});
    settle(fixture);
    return link;
}

/* Take SIZE bytes of the script, or fewer at its end, without copying them. */
static zk_str_t take_bytes(script_t *script, size_t size)
{
    zk_str_t bytes;

    if (size > script->left)
        size = script->left;
    bytes = zk_str_n((const char *)script->at, size);
    script->at += size;
    script->left -= size;
    return bytes;
}

static void send_any_packet(fixture_t *fixture, script_t *script, uint64_t link)
{
    uint8_t type = take(script);
    uint8_t zxid = take(script);
    uint8_t size = take(script);
    int64_t epoch = (zxid >> 5) & 3;
    zk_str_t data = size == 255 ? ZK_STR_NULL : take_bytes(script, size % 32);

    send_packet(fixture, link, type < ZK_PACKET_HANDOVER_ASK || type > ZK_PACKET_KEEPER ? type % 21 : type,
                zxid == 255 ? -1 : epoch << 32 | (zxid & 31), data);
}

static void propose(fixture_t *fixture)
{
    int64_t zxid;
    zk_zab_outputs_t outputs = {NULL, 0, 0, &fixture->bytes};
    zk_blob_t *blob;

    if (zk_zab_state(fixture->zab) != ZK_SERVER_LEADING || !zk_zab_is_serving(fixture->zab))
        return;
    zxid = zk_zab_next_zxid(fixture->zab);
    blob = zk_blob_copy("12345678", 8);
    zk_zab_propose(fixture->zab, zxid, blob, &outputs);
    zk_blob_release(blob);
    queue_event(fixture, (zk_zab_event_t){.type = ZK_ZAB_LOG_SYNCED, .zxid = zxid});
    settle_outputs(fixture, &outputs);
    settle(fixture);
}

static void act(fixture_t *fixture, script_t *script)
{
    uint8_t what = take(script);
    int place = what >> 4 & (LINKS - 1);
    uint64_t link = fixture->to_leader != 0 ? fixture->to_leader : fixture->links[place];

    switch (what & 15) {
    case 0:
        tick(fixture, take(script) * 10);
        break;
    case 1: {
        zk_str_t frame = take_bytes(script, take(script) % 64);

        step(fixture, (zk_zab_event_t){
                          .type = ZK_ZAB_PEER_NOTIFICATION, .sid = 1 + place % 2, .bytes = frame});
        settle(fixture);
        break;
    }
    case 2:
        if (link != 0) {
            zk_str_t bytes = take_bytes(script, take(script) % 64);

            step(fixture,
                 (zk_zab_event_t){.type = ZK_ZAB_PEER_PACKET, .link = link, .bytes = bytes});
            settle(fixture);
        }
        break;
    case 3:
        if (fixture->links[place] == 0)
            open_link(fixture, place);
        break;
    case 4:
        if (link != 0) {
            close_link(fixture, link);
            settle(fixture);
        }
        break;
    case 5:
        fixture->holds_disk =
            fixture->tail - fixture->head < EVENTS_MAX / 2 && !fixture->holds_disk;
        settle(fixture);
        break;
    case 6:
        fixture->fails = !fixture->fails;
        break;
    case 7:
        vote(fixture, 1 + place % 2, (zk_server_state_t)(place % 4), 1 + take(script) % 4);
        break;
    case 8:
        propose(fixture);
        break;
    default:
        if (link != 0)
            send_any_packet(fixture, script, link);
        break;
    }
    if (fixture->tail - fixture->head > EVENTS_MAX / 2) { /* the queue must not overflow */
        fixture->holds_disk = false;
        settle(fixture);
    }
}

/* ---- the three roles ---- */

static zk_server_list_t *list_servers(void)
{
    zk_server_list_t *servers = NULL;
    zk_note_t note;
    apr_status_t rv = zk_server_list_parse(
        &servers, zk_str("server.1=h:1:2\nserver.2=h:1:2\nserver.3=h:1:2\nversion=0"), true, &note);

    ZK_ASSERT(rv == APR_SUCCESS);
    return servers;
}

static void begin(fixture_t *fixture, bool may_vote, uint32_t features, int32_t leader_timeout_ms)
{
    zk_server_list_t *servers = list_servers();
    zk_zab_options_t options = {.self = SELF,
                                .servers = servers,
                                .features = features,
                                .tick_ms = TICK_MS,
                                .init_limit = 10,
                                .sync_limit = 5,
                                .leader_timeout_ms = leader_timeout_ms,
                                .notification_min_ms = 200,
                                .notification_max_ms = 1600,
                                .trunc_peers = true,
                                .history_count_max = 8,
                                .link_bytes_max = 4096};
    zk_zab_outputs_t outputs = {NULL, 0, 0, &fixture->bytes};

    fixture->next_link = 1;
    fixture->now_ms = 1000;
    fixture->zab = zk_zab_create(&options);
    zk_server_list_release(servers);
    zk_zab_load_begin(fixture->zab, 0);
    zk_zab_start(fixture->zab, 0, 0, may_vote, fixture->now_ms, &outputs);
    settle_outputs(fixture, &outputs);
    settle(fixture);
}

static void begin_following(fixture_t *fixture)
{
    static const char version[] = "\0\1\0\0\0\xff\xff\xff\xff"; /* and all features */

    vote(fixture, 1, ZK_SERVER_FOLLOWING, LEADER);
    vote(fixture, LEADER, ZK_SERVER_LEADING, LEADER);
    tick(fixture, 10);
    if (fixture->to_leader != 0)
        send_packet(fixture, fixture->to_leader, ZK_PACKET_LEADERINFO, INT64_C(1) << 32,
                    zk_str_n(version, sizeof(version) - 1));
}

static void begin_leading(fixture_t *fixture)
{
    static const char nothing[4];
    char info[25] = {0};
    uint64_t link;

    vote(fixture, 1, ZK_SERVER_LOOKING, SELF);
    vote(fixture, 2, ZK_SERVER_LOOKING, SELF);
    tick(fixture, 300);
    info[7] = 1;
    zk_put_u32(info + 21, UINT32_MAX); /* all features */
    link = open_link(fixture, 0);
    send_packet(fixture, link, ZK_PACKET_FOLLOWERINFO, 0, zk_str_n(info, sizeof(info)));
    send_packet(fixture, link, ZK_PACKET_ACKEPOCH, 0, zk_str_n(nothing, 4));
    send_packet(fixture, link, ZK_PACKET_ACK, INT64_C(1) << 32, ZK_STR_NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const int32_t leader_timeouts_ms[] = {100, 0, 1, 1000}; /* the last exceeds sync_limit */
    static bool is_quiet;
    fixture_t fixture = {.bytes = ZK_BUFFER_INIT};
    script_t script = {data, size};
    uint8_t kind = take(&script);
    bool has_extensions = (kind & 8) != 0;

    if (!is_quiet && apr_initialize() == APR_SUCCESS)
        zk_log_setup(fopen("/dev/null", "w"), ZK_LOG_ERROR, -1);
    is_quiet = true;
    begin(&fixture, (kind & 4) == 0, has_extensions ? UINT32_MAX : 0,
          has_extensions ? leader_timeouts_ms[kind >> 4 & 3] : 0);
    if (kind % 4 == 1)
        begin_following(&fixture);
    else if (kind % 4 == 2)
        begin_leading(&fixture);
    ZK_ASSERT(kind % 8 != 1 || fixture.to_leader != 0);
    ZK_ASSERT(kind % 8 != 2 || zk_zab_is_serving(fixture.zab));
    while (script.left > 0 && fixture.steps < STEPS_MAX / 2)
        act(&fixture, &script);
    zk_zab_destroy(fixture.zab);
    zk_buffer_free(&fixture.bytes);
    return 0;
}
