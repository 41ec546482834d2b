/* check.c -- checks keys that depend on each other: ports and addresses, limits, the server list.
 *
 * Messages are upstream's if it has one, followed by the values. */
#include "config/config_internal.h"

#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/host.h"
#include "membership/quorum.h"

#define PREALLOC_KB_MAX (256 * 1024)
#define SNAP_RETAIN_MIN 3
#define EXTRA_BYTES_MIN 1024
#define BIND_RETRIES_DEFAULT 3
#define SNAPSHOT_FACTOR_DEFAULT 0.33
#define TTL_SERVER_ID_MAX 254
#define NAMES_MAX 9 /* most members that a message lists */

apr_status_t zk_config_check_entry(const config_key_t *key, const char *value,
                                   const config_place_t *place, zk_note_t *note)
{
    static const char *const metrics[] = {
        "org.apache.zookeeper.metrics.impl.DefaultMetricsProvider",
        "org.apache.zookeeper.metrics.impl.NullMetricsProvider",
        "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider"};
    int64_t algorithm;

    if (strcmp(key->key, "electionAlg") == 0 && !zk_value_parse_int(value, &algorithm, 3, 3))
        return zk_config_refuse(place, note, "Invalid electionAlg value. Only 3 is supported.");
    if (strcmp(key->key, "peerType") == 0 && !zk_value_same_word(value, "participant") &&
        !zk_value_same_word(value, "observer"))
        return zk_config_refuse(place, note,
                                "Unrecognised peertype: %s ('participant' or 'observer' is "
                                "expected)",
                                value);
    if (strcmp(key->key, "metricsProvider.className") == 0) {
        size_t i = 0;

        while (i < 3 && strcmp(metrics[i], value) != 0)
            i++;
        if (i == 3)
            return zk_config_refuse(place, note,
                                    "metrics provider class was not found: '%s' ('%s', '%s' or "
                                    "'%s' is expected)",
                                    value, metrics[0], metrics[1], metrics[2]);
    }
    return APR_SUCCESS;
}

/* ---- one server ---- */

static apr_status_t check_quorum_sasl(zk_config_t *config, const char *name, zk_note_t *note)
{
    config_place_t server = zk_config_place(config, name, "quorum.auth.serverRequireSasl");
    config_place_t learner = zk_config_place(config, name, "quorum.auth.learnerRequireSasl");

    if (!config->quorum_sasl && config->quorum_server_sasl)
        return zk_config_refuse(
            &server, note, "quorum.auth.enableSasl is disabled, so cannot enable %s", server.key);
    if (!config->quorum_sasl && config->quorum_learner_sasl)
        return zk_config_refuse(
            &learner, note, "quorum.auth.enableSasl is disabled, so cannot enable %s", learner.key);
    if (!config->quorum_learner_sasl && config->quorum_server_sasl)
        return zk_config_refuse(&server, note,
                                "quorum.auth.learnerRequireSasl is disabled, so cannot enable %s",
                                server.key);
    return APR_SUCCESS;
}

static apr_status_t check_directories(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t nowhere = {name, 0, NULL, NULL, false, NULL};

    if (config->data_dir == NULL || *config->data_dir == '\0')
        return zk_config_refuse(&nowhere, note, "dataDir is not set%s",
                                zk_config_hint(config, "dataDir"));
    if (config->data_log_dir == NULL || *config->data_log_dir == '\0')
        config->data_log_dir = config->data_dir;
    config->data_dir_absolute = zk_file_absolute(NULL, config->data_dir, config->pool);
    config->data_log_dir_absolute = zk_file_absolute(NULL, config->data_log_dir, config->pool);
    return APR_SUCCESS;
}

static apr_status_t check_port(zk_config_t *config, const char *name, int32_t port,
                               const char *port_key, const char *address, const char *address_key,
                               zk_note_t *note)
{
    if (port >= 0) {
        zk_config_say(config, ZK_LOG_INFO, "%s is %s:%" PRId32, address_key,
                      address != NULL ? address : "0.0.0.0", port);
        return APR_SUCCESS;
    }
    zk_config_say(config, ZK_LOG_INFO, "%s is not set", port_key);
    if (address != NULL) {
        const config_place_t place = zk_config_place(config, name, address_key);

        return zk_config_refuse(&place, note, "%s is set but %s is not set", address_key, port_key);
    }
    return APR_SUCCESS;
}

/* ADDRESS, or NULL for every address if it is empty. */
static const char *plain_address(const zk_config_t *config, const char *address)
{
    return address != NULL && *address != '\0' ? zk_host_plain(address, config->pool) : NULL;
}

static apr_status_t check_ports(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t admin = zk_config_place(config, name, "admin.serverPort");
    apr_status_t rv;

    config->client_address = plain_address(config, config->client_address);
    config->secure_client_address = plain_address(config, config->secure_client_address);
    rv = check_port(config, name, config->client_port, "clientPort", config->client_address,
                    "clientPortAddress", note);
    if (rv == APR_SUCCESS)
        rv = check_port(config, name, config->secure_client_port, "secureClientPort",
                        config->secure_client_address, "secureClientPortAddress", note);
    if (rv != APR_SUCCESS)
        return rv;
    if (config->admin_enabled && (config->admin_port < 0 || config->admin_port > 65535))
        return zk_config_refuse(&admin, note,
                                "port out of range:%" PRId32 " (0 to 65535 is allowed)",
                                config->admin_port);
    if (config->observer_master_port <= 0)
        zk_config_say(config, ZK_LOG_INFO, "observerMasterPort is not set");
    else
        zk_config_say(config, ZK_LOG_INFO, "observerMasterPort is %" PRId32,
                      config->observer_master_port);
    return APR_SUCCESS;
}

static apr_status_t check_timeouts(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t tick = zk_config_place(config, name, "tickTime");
    const config_place_t min = zk_config_place(config, name, "minSessionTimeout");
    int64_t ticks_max = INT32_MAX / config->tick_ms;

    if (config->session_timeout_max_ms == -1) {
        if (ticks_max < 20)
            return zk_config_refuse(&tick, note,
                                    "%" PRId32 " is out of range: 20 ticks, the default of "
                                    "maxSessionTimeout, are more than %d ms (1 to %d is allowed)",
                                    config->tick_ms, INT32_MAX, INT32_MAX / 20);
        config->session_timeout_max_ms = config->tick_ms * 20;
    }
    if (config->session_timeout_min_ms == -1)
        config->session_timeout_min_ms = ticks_max < 2 ? INT32_MAX : config->tick_ms * 2;
    if (config->session_timeout_min_ms > config->session_timeout_max_ms)
        return zk_config_refuse(&min, note,
                                "minSessionTimeout must not be larger than maxSessionTimeout "
                                "(%" PRId32 " ms and %" PRId32 " ms)",
                                config->session_timeout_min_ms, config->session_timeout_max_ms);
    return APR_SUCCESS;
}

static apr_status_t check_authentication(zk_config_t *config, const char *name, zk_note_t *note)
{
    static const char *const schemes[] = {"digest", "ip", "x509", "sasl", "ensemble", "key"};
    const config_place_t place = zk_config_place(config, name, "enforce.auth.schemes");
    const config_place_t enabled = zk_config_place(config, name, "enforce.auth.enabled");
    apr_array_header_t *pieces;
    int i;

    if (config->require_sasl) {
        config->enforce_auth_enabled = true;
        config->enforce_auth_schemes = "sasl";
    }
    if (!config->enforce_auth_enabled)
        return APR_SUCCESS;
    if (config->enforce_auth_schemes == NULL || *config->enforce_auth_schemes == '\0')
        return zk_config_refuse(&enabled, note,
                                "zookeeper.enforce.auth.enabled is true "
                                "zookeeper.enforce.auth.schemes must be  configured.");
    pieces = zk_value_split(config->enforce_auth_schemes, ',', config->pool);
    for (i = 0; i < pieces->nelts; i++) {
        const char *scheme = zk_value_trim(APR_ARRAY_IDX(pieces, i, const char *), config->pool);
        size_t known = 0;

        while (known < 6 && strcmp(schemes[known], scheme) != 0)
            known++;
        if (known == 6)
            return zk_config_refuse(&place, note, "Authentication scheme %s is not available.",
                                    scheme);
    }
    return APR_SUCCESS;
}

static apr_status_t check_threads(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, "nio.numSelectorThreads");

    if (config->selector_threads < 1 &&
        zk_config_property(config, "zookeeper.nio.numSelectorThreads") != NULL)
        return zk_config_refuse(&place, note, "numSelectorThreads must be at least 1");
    return APR_SUCCESS;
}

/* Values of fractions were without effect in earlier releases, so a wrong one does not refuse a start. */
static void correct_fraction(zk_config_t *config, const char *key, double *value)
{
    double nearest = *value > 1 ? 1 : *value > 0 ? *value : 0; /* also of no number */

    if (nearest == *value)
        return;
    zk_config_say(config, ZK_LOG_WARN, "%s=%g is out of range (0 to 1 is allowed), %g is used", key,
                  *value, nearest);
    *value = nearest;
}

static void correct_weight(zk_config_t *config, const char *key, int32_t *weight)
{
    if (*weight >= config->connection_weight_local)
        return;
    zk_config_say(config, ZK_LOG_WARN,
                  "%s=%" PRId32 " is less than connection_throttle_local_session_weight, %" PRId32
                  " is used",
                  key, *weight, config->connection_weight_local);
    *weight = config->connection_weight_local;
}

static void correct_connection_throttle(zk_config_t *config)
{
    correct_weight(config, "connection_throttle_global_session_weight",
                   &config->connection_weight_global);
    correct_weight(config, "connection_throttle_renew_session_weight",
                   &config->connection_weight_renew);
    correct_fraction(config, "connection_throttle_drop_increase",
                     &config->connection_drop_increase);
    correct_fraction(config, "connection_throttle_drop_decrease",
                     &config->connection_drop_decrease);
    correct_fraction(config, "connection_throttle_decrease_ratio",
                     &config->connection_decrease_ratio);
}

/* Correct values that upstream corrects, too, instead of refusing them. */
static void correct_values(zk_config_t *config)
{
    const char *method = config->snapshot_compression;

    if (config->snap_retain_count < SNAP_RETAIN_MIN) {
        zk_config_say(config, ZK_LOG_WARN,
                      "Invalid autopurge.snapRetainCount: %" PRId32 ". Defaulting to %d",
                      config->snap_retain_count, SNAP_RETAIN_MIN);
        config->snap_retain_count = SNAP_RETAIN_MIN;
    }
    if (config->log_prealloc_kb > PREALLOC_KB_MAX) { /* a start reads the padding */
        zk_config_say(config, ZK_LOG_WARN, "preAllocSize=%" PRId64 " is in KiB, not in bytes: the limit of %d is used",
                      config->log_prealloc_kb, PREALLOC_KB_MAX);
        config->log_prealloc_kb = PREALLOC_KB_MAX;
    }
    if (config->election_bind_retries < 0) {
        zk_config_say(config, ZK_LOG_INFO,
                      "electionPortBindRetry=%" PRId32 " is negative, the default of %d is used",
                      config->election_bind_retries, BIND_RETRIES_DEFAULT);
        config->election_bind_retries = BIND_RETRIES_DEFAULT;
    }
    if (config->snapshot_size_factor > 1) {
        zk_config_say(config, ZK_LOG_WARN,
                      "snapshotSizeFactor=%g is above 1, the default of %g is used",
                      config->snapshot_size_factor, SNAPSHOT_FACTOR_DEFAULT);
        config->snapshot_size_factor = SNAPSHOT_FACTOR_DEFAULT;
    }
    if (config->record_extra_bytes < 0)
        config->record_extra_bytes = config->frame_bytes_max;
    if (config->record_extra_bytes < EXTRA_BYTES_MIN)
        config->record_extra_bytes = EXTRA_BYTES_MIN;
    if (config->write_queue_poll_ms < 0)
        config->write_queue_poll_ms = config->flush_delay_ms / 3;
    correct_connection_throttle(config);
    if (zk_value_same_word(method, "gz"))
        config->compression = ZK_CONFIG_COMPRESS_GZIP;
    else if (zk_value_same_word(method, "snappy"))
        config->compression = ZK_CONFIG_COMPRESS_SNAPPY;
    else if (*method != '\0')
        zk_config_say(config, ZK_LOG_WARN,
                      "snapshot.compression.method=%s is neither 'gz' nor 'snappy', snapshots are "
                      "not compressed",
                      method);
}

apr_status_t zk_config_check(zk_config_t *config, const char *name, zk_note_t *note)
{
    apr_status_t rv = check_quorum_sasl(config, name, note);

    if (rv == APR_SUCCESS)
        rv = check_directories(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_ports(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_timeouts(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_authentication(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_threads(config, name, note);
    if (rv == APR_SUCCESS)
        rv = zk_config_check_logs(config, name, note);
    if (rv == APR_SUCCESS)
        rv = zk_config_check_archive(config, name, note);
    if (rv == APR_SUCCESS)
        rv = zk_config_check_rate_limits(config, name, note);
    if (rv == APR_SUCCESS)
        correct_values(config);
    return rv;
}

/* ---- the ensemble ---- */

static apr_status_t check_voters(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t place = {name, 0, NULL, NULL, false, NULL};
    const zk_server_list_t *servers = config->servers;

    if (servers->voters_count == 0) {
        if (!config->standalone_enabled)
            return zk_config_refuse(&place, note,
                                    "standaloneEnabled = false then number of participants should "
                                    "be >0");
        if (servers->count > servers->voters_count)
            return zk_config_refuse(&place, note,
                                    "Observers w/o participants is an invalid configuration");
        return APR_SUCCESS;
    }
    /* A leader has sent this list, after zktool force-new-ensemble. */
    if (servers->voters_count == 1 && servers->count > 1 && servers->version > 0 && config->reconfig_enabled)
        config->standalone_enabled = false;
    if (servers->voters_count == 1 && config->standalone_enabled) {
        zk_config_say(config, ZK_LOG_ERROR,
                      "Invalid configuration, only one server specified (ignoring)");
        if (servers->count > servers->voters_count)
            return zk_config_refuse(&place, note,
                                    "Observers w/o quorum is an invalid configuration");
        return APR_SUCCESS;
    }
    if (servers->voters_count <= 2)
        zk_config_say(config, ZK_LOG_WARN,
                      "No server failure will be tolerated. You need at least 3 servers.");
    else if (servers->voters_count % 2 == 0)
        zk_config_say(config, ZK_LOG_WARN,
                      "Non-optimal configuration, consider an odd number of servers.");
    return APR_SUCCESS;
}

static bool is_any_address(const char *host)
{
    return host == NULL || strcmp(host, "0.0.0.0") == 0 || strcmp(host, "::") == 0 ||
           strcmp(host, "0:0:0:0:0:0:0:0") == 0;
}

/* Take the SECURE or plain port for clients from ME, if that has it and the keys of the file do not contradict. */
static apr_status_t join_port(zk_config_t *config, const zk_member_t *me, bool secure, const char *name,
                              zk_note_t *note)
{
    const char *key = secure ? "secureClientPort" : "clientPort";
    const char *what = secure ? "secure client address" : "client address";
    const char *listed_host = secure ? me->secure_host : me->client_host;
    int32_t listed_port = secure ? me->secure_port : me->client_port;
    const char **host = secure ? &config->secure_client_address : &config->client_address;
    int32_t *port = secure ? &config->secure_client_port : &config->client_port;
    const config_place_t place = zk_config_place(config, name, key);

    if (!zk_member_has_port(me, secure))
        return APR_SUCCESS;
    if (*port >= 0 && (*port != listed_port || (!is_any_address(*host) && strcmp(*host, listed_host) != 0)))
        return zk_config_refuse(&place, note,
                                "%s for this server (id = %" PRId64 ") in static config file is %s:%" PRId32
                                " is different from %s found in dynamic file: %s:%" PRId32
                                "; remove %s and %sAddress, and change the part after the %ssemicolon of this "
                                "server's line (in a running ensemble: zkcli reconfig -add)",
                                what, me->sid, *host != NULL ? *host : "0.0.0.0", *port, what, listed_host,
                                listed_port, key, key, secure ? "second " : "");
    *port = listed_port;
    *host = is_any_address(listed_host) ? NULL : listed_host;
    return APR_SUCCESS;
}

apr_status_t zk_config_join_client_ports(zk_config_t *config, const zk_member_t *me, const char *name, zk_note_t *note)
{
    apr_status_t rv = join_port(config, me, false, name, note);

    return rv == APR_SUCCESS ? join_port(config, me, true, name, note) : rv;
}

static void settle_role(zk_config_t *config, const zk_member_t *me)
{
    bool by_type = zk_value_same_word(config->peer_type, "observer");

    config->observer = me != NULL && me->is_observer;
    if (config->observer != by_type)
        zk_config_say(config, ZK_LOG_WARN,
                      "Peer type from servers list (%s) doesn't match peerType (%s). Defaulting to "
                      "servers list.",
                      config->observer ? "OBSERVER" : "PARTICIPANT",
                      by_type ? "OBSERVER" : "PARTICIPANT");
}

static apr_status_t check_limit(zk_config_t *config, const char *name, const char *key,
                                int32_t ticks, zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, key);

    if (ticks == 0)
        return zk_config_refuse(&place, note, "%s is not set (1 to %d is allowed)%s", key,
                                INT32_MAX / config->tick_ms, zk_config_hint(config, key));
    if (ticks > INT32_MAX / config->tick_ms)
        return zk_config_refuse(&place, note,
                                "%" PRId32 " ticks are more than %d ms (1 to %d is allowed)", ticks,
                                INT32_MAX, INT32_MAX / config->tick_ms);
    return APR_SUCCESS;
}

/* The names of the first members, for a message. */
static const char *list_names(const zk_config_t *config)
{
    const zk_server_list_t *servers = config->servers;
    const char *text = "";
    int32_t i;

    for (i = 0; i < servers->count && i < NAMES_MAX; i++)
        text = apr_psprintf(config->pool, "%s%sserver.%" APR_INT64_T_FMT, text, i > 0 ? ", " : "",
                            (apr_int64_t)servers->members[i].sid);
    return i < servers->count ? apr_pstrcat(config->pool, text, ", ...", NULL) : text;
}

/* Return what an operator can do about a missing myid file. */
static const char *missing_id(const zk_config_t *config)
{
    if (zk_file_exists(apr_pstrcat(config->pool, config->data_dir, "/myid.txt", NULL), config->pool))
        return "; 'myid.txt' is there: rename it (a file manager may hide the end of a name)";
    return "";
}

static apr_status_t check_server_id(zk_config_t *config, const zk_member_t *me, const char *name,
                                    zk_note_t *note)
{
    const config_place_t place = {name, 0, NULL, NULL, false, NULL};
    const config_place_t types = zk_config_place(config, name, "extendedTypesEnabled");

    if (config->server_id == -1)
        return zk_config_refuse(&place, note,
                                "myid file is missing: '%s/myid' must hold the number N of this "
                                "server's line server.N%s",
                                config->data_dir, missing_id(config));
    if (me == NULL && config->servers->version > 0) /* saved by a server that ran */
        return zk_config_refuse(&place, note,
                                "My id %" PRId64 " not in the peer list (%s): this server was "
                                "removed from it; `zkserver join HOST:PORT --set-aside` brings it "
                                "back",
                                config->server_id, list_names(config));
    if (me == NULL)
        return zk_config_refuse(&place, note,
                                "My id %" PRId64 " not in the peer list (%s): '%s/myid' must hold "
                                "the number N of this server's line server.N",
                                config->server_id, list_names(config), config->data_dir);
    if (!config->extended_types_enabled || config->server_id <= TTL_SERVER_ID_MAX)
        return APR_SUCCESS;
    if (zk_config_property(config, "zookeeper.extendedTypesEnabled") != NULL)
        return zk_config_refuse(&types, note,
                                "extendedTypesEnabled is true but Server ID is too large. Cannot "
                                "be larger than %d",
                                TTL_SERVER_ID_MAX);
    zk_config_say(config, ZK_LOG_WARN,
                  "server id %" PRId64 " is larger than %d, so extendedTypesEnabled is off",
                  config->server_id, TTL_SERVER_ID_MAX);
    config->extended_types_enabled = false;
    return APR_SUCCESS;
}

const zk_member_t *zk_config_own_member(const zk_config_t *config)
{
    const zk_member_t *me = NULL;

    if (config->server_id != -1)
        me = zk_server_list_find(config->servers, config->server_id);
    if (me == NULL && config->next_servers != NULL) /* it was joining when it ended */
        me = zk_server_list_find(config->next_servers, config->server_id);
    return me;
}

/* Five heartbeats are sent in that time, and a member's timers run every 50 ms. */
static apr_status_t check_leader_timeout(zk_config_t *config, const char *name, zk_note_t *note)
{
    enum { LEAST_MS = 250 };
    const config_place_t place = zk_config_place(config, name, "leaderTimeoutMs");

    if (config->leader_timeout_ms == 0 || config->leader_timeout_ms >= LEAST_MS)
        return APR_SUCCESS;
    return zk_config_refuse(&place, note, "%" PRId32 " ms are too short (0, or %d and more is allowed)",
                            config->leader_timeout_ms, LEAST_MS);
}

/* An id that is not a voter is no error, because a reconfiguration may add or remove that server. */
static apr_status_t check_preferred_leaders(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t place = zk_config_place(config, name, "preferredLeaders");
    const apr_array_header_t *pieces;

    if (config->preferred_leaders == NULL || *config->preferred_leaders == '\0') {
        config->preferred_leaders = NULL;
        return APR_SUCCESS;
    }
    pieces = zk_value_split(config->preferred_leaders, ',', config->pool);
    if (pieces->nelts == 0 || pieces->nelts > ZK_VOTERS_MAX)
        return zk_config_refuse(&place, note, "1 to %d server ids are expected", ZK_VOTERS_MAX);
    for (int i = 0; i < pieces->nelts; i++) {
        const char *piece = zk_value_trim(APR_ARRAY_IDX(pieces, i, const char *), config->pool);

        if (!zk_value_parse_int(piece, &config->preferred_sids[i], 0, INT64_MAX))
            return zk_config_refuse(&place, note, "'%s' is not a server id (a list such as 1,2 is expected)", piece);
        if (zk_quorum_weight(config->servers, config->preferred_sids[i]) == 0)
            zk_config_say(config, ZK_LOG_WARN, "preferredLeaders names server %s, which is not a voter", piece);
    }
    config->preferred_count = pieces->nelts;
    return APR_SUCCESS;
}

/* Up to ZooKeeper 3.8, the value 0 turns a port off.  It selects a free port only if no client port is fixed. */
static void close_zero_ports(zk_config_t *config, const zk_member_t *me)
{
    int32_t *const ports[] = {&config->client_port, &config->secure_client_port};

    if (*ports[0] <= 0 && *ports[1] <= 0 && (me == NULL || (me->client_port <= 0 && me->secure_port <= 0)))
        return;
    for (int i = 0; i < 2; i++)
        if (*ports[i] == 0) {
            zk_config_say(config, ZK_LOG_WARN, "%s=0 opens no port, because another client port is fixed: remove it",
                          i == 0 ? "clientPort" : "secureClientPort");
            *ports[i] = -1;
        }
}

apr_status_t zk_config_check_ensemble(zk_config_t *config, const char *name, zk_note_t *note)
{
    const zk_server_list_t *servers = config->servers;
    const zk_member_t *me = zk_config_own_member(config);
    apr_status_t rv = check_voters(config, name, note);

    if (rv != APR_SUCCESS)
        return rv;
    config->distributed =
        servers->voters_count > 1 || (!config->standalone_enabled && servers->count > 0);
    close_zero_ports(config, me);
    if (me != NULL)
        rv = zk_config_join_client_ports(config, me, name, note);
    if (rv == APR_SUCCESS)
        settle_role(config, me);
    if (rv != APR_SUCCESS || !config->distributed)
        return rv;
    if (zk_config_text(config, "initLimit") == NULL && *zk_config_hint(config, "initLimit") == '\0')
        config->init_limit_ticks = ZK_CONFIG_INIT_LIMIT_DEFAULT;
    if (zk_config_text(config, "syncLimit") == NULL && *zk_config_hint(config, "syncLimit") == '\0')
        config->sync_limit_ticks = ZK_CONFIG_SYNC_LIMIT_DEFAULT;
    rv = check_limit(config, name, "initLimit", config->init_limit_ticks, note);
    if (rv == APR_SUCCESS)
        rv = check_limit(config, name, "syncLimit", config->sync_limit_ticks, note);
    if (rv == APR_SUCCESS && config->connect_limit_ticks > 0)
        rv = check_limit(config, name, "connectToLearnerMasterLimit", config->connect_limit_ticks,
                         note);
    if (rv == APR_SUCCESS)
        rv = check_leader_timeout(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_preferred_leaders(config, name, note);
    if (rv == APR_SUCCESS)
        rv = check_server_id(config, me, name, note);
    return rv;
}
