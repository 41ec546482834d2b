/* ensemble.c -- makes the settings of `zab` and `peer`, and turns events of links into events of the
 * replica.
 *
 * Facts: QuorumPeerMain.java (runFromConfig), QuorumPeer.java (getServerState, getPeerState);
 * docs/developing/quorum-protocol.md. */
#include "server/ensemble.h"

#include <apr_strings.h>

#include "base/log.h"
#include "base/plat.h"
#include "server/limits.h"
#include "zab/election.h"

enum {
    /* A new leader that has lost one of its voters gives up after this, not only after
     * initLimit. */
    EPOCH_WAIT_TICKS = 2,
    /* A leader pings every half tick; an eighth later its ping is late. */
    PING_WAIT_EIGHTHS = 5
};

/* ---- options of the replica ---- */

void zk_ensemble_settings(zk_replica_options_t *options, const zk_config_t *config)
{
    zk_zab_options_t *zab = &options->zab;

    options->server_id = config->server_id;
    options->in_ensemble = true;
    options->hold_ms = config->hold_clients_ms;
    options->leader_serves = config->leader_serves;
    options->local_sessions_enabled = config->local_sessions_enabled;
    options->local_sessions_upgrading = config->local_sessions_upgrading;
    options->read_only_mode = config->read_only_mode;
    *zab = (zk_zab_options_t){
        .self = config->server_id,
        .is_observer = config->observer,
        .servers = config->servers,
        .next_servers = config->next_servers,
        .reconfig_enabled = config->reconfig_enabled,
        .features = ZK_ZAB_FEATURE_HANDOVER | ZK_ZAB_FEATURE_MAINTENANCE | ZK_ZAB_FEATURE_SURVEY |
                    ZK_ZAB_FEATURE_BYPASS | ZK_ZAB_FEATURE_JOIN | ZK_ZAB_FEATURE_DIGEST | ZK_ZAB_FEATURE_PREFERENCE,
        .tick_ms = config->tick_ms,
        .init_limit = config->init_limit_ticks,
        .sync_limit = config->sync_limit_ticks,
        .connect_limit = config->connect_limit_ticks,
        .leader_timeout_ms = config->leader_timeout_ms,
        .notification_min_ms = config->notification_min_ms,
        .notification_max_ms = config->notification_max_ms,
        .epoch_wait_max_ms = config->epoch_wait_max_ms >= 0 ? config->epoch_wait_max_ms
                                                            : EPOCH_WAIT_TICKS * config->tick_ms,
        .observer_logs = config->observer_sync_enabled,
        .has_oracle = config->oracle_path != NULL,
        .observer_masters = config->observer_master_port > 0,
        .force_snapshot_sync = config->force_snapshot_sync,
        .avoids_log_sync = config->snapshot_size_factor < 0,
        .disk_timeout_ms = config->leader_disk_timeout_ms,
        .history_count_max = config->commit_log_count,
        .random_seed = options->random_seed + 1,
    };
}

/* ---- options and events of the links ---- */

typedef struct caller {
    void (*step)(void *baton, zk_event_t *event);
    void *baton;
} caller_t;

static void call(void *baton, zk_event_t event)
{
    caller_t *caller = baton;

    caller->step(caller->baton, &event);
}

static const char *state_name(int32_t state)
{
    static const char *const names[] = {"LOOKING", "FOLLOWING", "LEADING", "OBSERVING"};

    return state >= 0 && state <= 3 ? names[state] : "unknown";
}

/* Log a received notification as upstream does; operators read these lines to follow an
 * election. */
static void log_notification(int64_t sid, zk_str_t bytes)
{
    zk_reader_t reader = zk_reader(bytes.data, zk_str_size(bytes));
    int32_t state = zk_read_int(&reader);
    int64_t leader = zk_read_long(&reader);
    int64_t zxid = zk_read_long(&reader);
    int64_t round = zk_read_long(&reader);
    int64_t epoch = zk_read_long(&reader);
    int32_t version = zk_read_int(&reader);

    zk_info("Notification: n.sid:%" PRId64 ", n.state:%s, n.leader:%" PRId64 ", n.round:0x%" PRIx64
            ", n.peerEpoch:0x%" PRIx64 ", n.zxid:0x%" PRIx64 ", message format version:0x%" PRIx32,
            sid, state_name(state), leader, (uint64_t)round, (uint64_t)epoch, (uint64_t)zxid,
            (uint32_t)version);
}

static void on_notification(void *baton, int64_t sid, zk_str_t bytes)
{
    zk_notification_t notification;

    if (!zk_notification_decode(&notification, bytes) || (notification.flags & ZK_NOTIFICATION_HEARTBEAT) == 0)
        log_notification(sid, bytes);
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_NOTIFICATION, .peer_notification = {sid, bytes}});
}

static void on_connected(void *baton, uint64_t link)
{
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_CONNECTED, .peer_connected = {link}});
}

static void on_connect_failed(void *baton)
{
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_CONNECT_FAILED});
}

static void on_opened(void *baton, uint64_t link, zk_str_t address)
{
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_OPENED, .peer_opened = {link, address}});
}

static void on_packet(void *baton, uint64_t link, zk_str_t bytes)
{
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_PACKET, .peer_packet = {link, bytes}});
}

static void on_stream(void *baton, uint64_t link, zk_str_t bytes, bool last)
{
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_STREAM, .peer_stream = {link, bytes, last}});
}

static void on_drained(void *baton, uint64_t link)
{
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_DRAINED, .peer_drained = {link}});
}

static void on_refused(void *baton, int64_t sid)
{
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_REFUSED, .peer_refused = {sid}});
}

static void on_waiting(void *baton, int64_t sid)
{
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_WAITING, .peer_waiting = {sid}});
}

static void on_address_lost(void *baton, uint64_t link)
{
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_ADDRESS_LOST, .peer_address_lost = {link}});
}

static void on_gone(void *baton, uint64_t link)
{
    call(baton, (zk_event_t){.type = ZK_EVENT_PEER_GONE, .peer_gone = {link}});
}

static int32_t ticks_ms(int32_t ticks, int32_t tick_ms)
{
    int64_t ms = (int64_t)ticks * tick_ms;

    return ms > INT32_MAX ? INT32_MAX : (int32_t)ms;
}

/* Log how other servers connect, in upstream's words. */
static void log_security(const zk_config_t *config)
{
    zk_info(config->ssl_quorum ? "Using TLS encrypted quorum communication"
                               : "Using insecure (non-TLS) quorum communication");
    zk_info("Port unification %s", config->ssl_quorum_port_unification ? "enabled" : "disabled");
    if (zk_config_has_quorum_sasl(config))
        zk_info("quorum.auth.enableSasl set to true: this server %s, and others %s",
                config->quorum_learner_sasl ? "logs in to others" : "does not log in to others",
                config->quorum_server_sasl ? "have to" : "may");
    else
        zk_info("QuorumPeer communication is not secured! (SASL auth disabled)");
}

apr_status_t zk_ensemble_open(zk_peers_t **peers, const zk_config_t *config, zk_net_t *net,
                              void (*step)(void *baton, zk_event_t *event), void *baton,
                              apr_pool_t *pool, zk_note_t *note)
{
    caller_t *caller = apr_pcalloc(pool, sizeof(*caller));
    const zk_peers_handlers_t handlers = {
        caller,    on_notification, on_connected, on_connect_failed, on_opened,       on_packet,
        on_stream, on_drained,      on_gone,      on_refused,        on_address_lost, on_waiting};
    int32_t connect_ticks =
        config->connect_limit_ticks > 0 ? config->connect_limit_ticks : config->init_limit_ticks;
    int32_t extra =
        config->record_extra_bytes < 0 ? config->frame_bytes_max : config->record_extra_bytes;
    zk_peers_options_t options = {
        .self = config->server_id,
        .servers = config->servers,
        .next_servers = config->next_servers,
        .listen_on_all_ips = config->quorum_listen_on_all,
        .multi_address = config->multi_address_enabled,
        .address_check_ms = config->multi_address_enabled && config->reachability_check
                                ? config->reachability_timeout_ms
                                : 0,
        .ping_wait_ms = config->tick_ms * PING_WAIT_EIGHTHS / 8,
        .connect_timeout_ms = config->election_connect_timeout_ms,
        .handshake_timeout_ms = config->election_read_timeout_ms >= 0
                                    ? config->election_read_timeout_ms
                                    : ticks_ms(config->sync_limit_ticks, config->tick_ms),
        .leader_connect_ms = ticks_ms(connect_ticks, config->tick_ms),
        .leader_retry_delay_ms = config->leader_retry_ms,
        .bind_retries = config->election_bind_retries,
        .tcp_keepalive = config->election_keepalive,
        .observer_port =
            (uint16_t)(config->observer_master_port > 0 ? config->observer_master_port : 0),
        .record_bytes_max = (int64_t)config->frame_bytes_max + (extra < 1024 ? 1024 : extra),
        .output_bytes_max = (size_t)zk_limits_link_bytes(),
        .outputs_bytes_max = (size_t)zk_limits_links_bytes(),
        .asks_reverse_dns = config->quorum_ssl_reverse_lookup,
        .checks_dialled = config->quorum_ssl_verifies,
        .checks_accepted = config->quorum_ssl_verifies && config->quorum_ssl_verifies_accepted,
        .has_client_key_store =
            config->quorum_ssl_client_key_store != NULL && config->quorum_ssl_client_key_store[0] != '\0',
    };

    if (config->ssl_quorum)
        options.dial_layer = zk_tls_layer(config->quorum_tls);
    if (config->ssl_quorum_port_unification)
        options.accept_layer = zk_tls_layer_or_plain(config->quorum_tls);
    else
        options.accept_layer = options.dial_layer;
    if (zk_config_has_quorum_sasl(config))
        options.sasl = (zk_peers_sasl_t){.initiator = config->quorum_initiator,
                                         .initiator_section = config->quorum_learner_context,
                                         .initiator_is_slow = config->quorum_initiator_waits,
                                         .acceptor = config->quorum_acceptor,
                                         .is_required = config->quorum_server_sasl,
                                         .realm = config->quorum_realm,
                                         .services = config->quorum_services,
                                         .accounts = config->quorum_accounts};
    log_security(config);
    caller->step = step;
    caller->baton = baton;
    return zk_peers_create(peers, &options, &handlers, net, pool, note);
}

/* ---- text for operators ---- */

const char *zk_ensemble_role(const zk_replica_t *replica)
{
    if (zk_replica_is_serving(replica) && zk_replica_is_read_only(replica))
        return "read-only";
    switch (zk_zab_state(zk_replica_zab(replica))) {
    case ZK_SERVER_LEADING:
        return "leader";
    case ZK_SERVER_FOLLOWING:
        return "follower";
    case ZK_SERVER_OBSERVING:
        return "observer";
    case ZK_SERVER_LOOKING:
        break;
    }
    return "leaderelection";
}

const char *zk_ensemble_peer_state(const zk_replica_t *replica)
{
    /* Indexed by state and phase. */
    static const char *const texts[4][3] = {
        {"looking", "looking", "looking"},
        {"following - discovery", "following - synchronization", "following - broadcast"},
        {"leading - discovery", "leading - synchronization", "leading - broadcast"},
        {"observing - discovery", "observing - synchronization", "observing - broadcast"}};
    const zk_zab_t *zab = zk_replica_zab(replica);

    switch (zk_zab_phase(zab)) {
    case ZK_ZAB_DISCOVERY:
        return texts[zk_zab_state(zab)][0];
    case ZK_ZAB_SYNCHRONIZATION:
        return texts[zk_zab_state(zab)][1];
    case ZK_ZAB_BROADCAST:
        return texts[zk_zab_state(zab)][2];
    case ZK_ZAB_ELECTION:
    case ZK_ZAB_LEAVING:
        break;
    }
    return texts[0][0];
}
