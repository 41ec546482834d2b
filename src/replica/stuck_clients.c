/* stuck_clients.c -- detects and explains why a client loses its connection at every attempt.
 *
 * Clients reconnect and retry, so each cause repeats until someone removes it.  This file only observes: it changes
 * nothing that a client receives.  Every detected incident goes to report().
 *
 * A server does not know the limit of a client, which is often the default even if the server's limit was raised.  So a
 * response is suspect if it exceeds the smaller of the two, and the client then disconnects without closing
 * its session.  Later requests prove nothing, because the client may have sent them before it saw the response.  A
 * command that has read the response and just exits looks the same, but its session does not come back.
 *
 * A client can also be ahead of a member that lags, or of a leader that was replaced.  After a sync, this server has
 * everything that was committed when the client connected, so a client that is still ahead has seen lost writes.
 *
 * Facts: upstream ClientCnxnSocket.readLength, ZooKeeperServer.processConnectRequest. */
#include "replica/stuck_clients.h"

#include <inttypes.h>

#include "base/log_limit.h"
#include "base/utf8.h"
#include "replica/receive.h"
#include "replica/replica_internal.h"
#include "replica/roles.h"
#include "replica/syncs.h"
#include "replica/traffic.h"
#include "wire/codec.h"

enum {
    LOG_INTERVAL_MS = 10 * 1000, /* for each cause */
    DISCONNECT_MS = 5 * 1000,    /* a later disconnect is not attributed to a response */
    PATH_BYTES_MAX = 256,
    MULTI_HEADER_BYTES = 9
};

typedef enum stuck_cause { CAUSE_LARGE_REQUEST, CAUSE_LARGE_RESPONSE, CAUSE_ZXID_AHEAD, CAUSES } stuck_cause_t;

/* One lost connection.  It has copies of all its text, so it can outlive the client. */
typedef struct zk_stuck_incident {
    stuck_cause_t cause;
    int64_t mono_ms; /* of the request, the response or the handshake */
    zk_sample_client_t client;
    int32_t type;                            /* of the request; ZK_OP_ERROR: unknown */
    char path[PATH_BYTES_MAX + sizeof("...")]; /* escaped; of the first operation of a multi; empty: none */
    int64_t bytes;                           /* of the request or response */
    int32_t children;                        /* -1: the response is not a child list */
    int64_t seen_zxid, reached_zxid;         /* by the client, and by the leader */
} zk_stuck_incident_t;

struct zk_stuck_clients {
    zk_log_limit_t log_limits[CAUSES];
    zk_stuck_incident_t ahead; /* with is_syncing: the client that the sync will decide about */
    bool is_syncing;
};

void zk_stuck_clients_create(zk_replica_t *replica)
{
    int32_t limit = replica->options.frame_bytes_max;

    replica->stuck_clients = zk_calloc(1, sizeof(zk_stuck_clients_t));
    replica->large_response_bytes =
        limit > 0 && limit < ZK_FRAME_BYTES_MAX_DEFAULT ? limit : ZK_FRAME_BYTES_MAX_DEFAULT;
}

void zk_stuck_clients_destroy(zk_stuck_clients_t *stuck)
{
    zk_free(stuck);
}

/* ---- explanations ---- */

static bool is_multi(int32_t type)
{
    return type == ZK_OP_MULTI || type == ZK_OP_MULTI_READ;
}

static void describe_client(zk_buffer_t *text, const zk_sample_client_t *client)
{
    zk_buffer_printf(text, "Client /%.*s:%u (session 0x%" PRIx64 ", identity ", (int)client->address_bytes,
                     client->address, (unsigned)client->port, (uint64_t)client->session_id);
    zk_log_escape(text, client->identity, client->identity_bytes, false);
    zk_buffer_printf(text, "%s)", client->identity_bytes > 0 ? "" : "none");
}

static void describe_operation(zk_buffer_t *text, const zk_stuck_incident_t *incident)
{
    const char *name = incident->type != ZK_OP_ERROR ? zk_opcode_name(incident->type) : NULL;

    zk_buffer_printf(text, "%s", name != NULL ? name : "unknown operation");
    if (incident->path[0] != '\0')
        zk_buffer_printf(text, " %s%s", is_multi(incident->type) ? "starting with " : "", incident->path);
    zk_buffer_printf(text, ", %" PRId64 " bytes", incident->bytes);
    if (incident->children >= 0)
        zk_buffer_printf(text, ", %" PRId32 " children", incident->children);
}

/* Append who is affected, the cause, and the cure. */
static void explain(zk_buffer_t *text, const zk_replica_t *replica, const zk_stuck_incident_t *incident)
{
    describe_client(text, &incident->client);
    if (incident->cause == CAUSE_LARGE_REQUEST) {
        zk_buffer_printf(text, " was disconnected because its request is too large: ");
        describe_operation(text, incident);
        zk_buffer_printf(text, ", jute.maxbuffer=%" PRId32 ". Send less data in one request, or raise jute.maxbuffer "
                         "on all servers and clients.", replica->options.frame_bytes_max);
    } else if (incident->cause == CAUSE_LARGE_RESPONSE) {
        zk_buffer_printf(text, " disconnected after a large response: ");
        describe_operation(text, incident);
        zk_buffer_printf(text, ". If that size exceeds jute.maxbuffer in the client, raise it there, or %s.",
                         incident->children >= 0 ? "delete children" : "request less data");
    } else {
        zk_buffer_printf(text, " cannot connect because it has seen zxid 0x%" PRIx64 ", and %s has only reached 0x%"
                         PRIx64 ". The data was reset or replaced by an older copy. Restart the application, or "
                         "restore the newer data.", (uint64_t)incident->seen_zxid,
                         replica->options.in_ensemble ? "the leader" : "this server", (uint64_t)incident->reached_zxid);
    }
}

static void report(zk_replica_t *replica, const zk_stuck_incident_t *incident)
{
    zk_buffer_t text = ZK_BUFFER_INIT;
    char tail[ZK_LOG_LIMIT_TAIL_BYTES];

    if (!zk_log_limit_allows(&replica->stuck_clients->log_limits[incident->cause], replica->mono_ms, LOG_INTERVAL_MS,
                             tail))
        return;
    explain(&text, replica, incident);
    zk_warn("%.*s%s", (int)zk_buffer_size(&text), (const char *)zk_buffer_bytes(&text), tail);
    zk_buffer_free(&text);
}

/* ---- incidents ---- */

static void begin_incident(zk_stuck_incident_t *incident, zk_replica_t *replica, stuck_cause_t cause,
                           const zk_replica_client_t *client)
{
    *incident = (zk_stuck_incident_t){.cause = cause, .mono_ms = replica->mono_ms, .type = ZK_OP_ERROR, .children = -1};
    zk_traffic_name_client(replica->traffic, &incident->client, client);
}

/* Store PATH, unless it is not a path.  IS_PARTIAL: its end is missing. */
static void set_path(zk_stuck_incident_t *incident, zk_str_t path, bool is_partial)
{
    zk_buffer_t escaped = ZK_BUFFER_INIT;
    const size_t examined_max = 2 * PATH_BYTES_MAX;
    const char *text;
    size_t size;

    if (path.length <= 0 || path.data[0] != '/')
        return;
    zk_log_escape(&escaped, path.data, zk_str_size(path) < examined_max ? zk_str_size(path) : examined_max, false);
    text = (const char *)zk_buffer_bytes(&escaped);
    size = zk_buffer_size(&escaped);
    if (size > PATH_BYTES_MAX) {
        size = zk_utf8_boundary(text, PATH_BYTES_MAX);
        is_partial = true;
    }
    memcpy(incident->path, text, size);
    memset(incident->path + size, '.', is_partial ? 3 : 0);
    zk_buffer_free(&escaped);
}

/* ---- large requests ---- */

/* Take the operation and the path from HEAD, which may end anywhere.  No other field is read: it could be a secret. */
static void decode_head(zk_stuck_incident_t *incident, zk_str_t head)
{
    size_t size = zk_str_size(head), at = ZK_REQUEST_HEADER_BYTES, length;
    int32_t type;

    if (size < at)
        return;
    type = incident->type = (int32_t)zk_get_u32(head.data + sizeof(int32_t));
    if (is_multi(type) && size >= at + MULTI_HEADER_BYTES) {
        type = (int32_t)zk_get_u32(head.data + at);
        at += MULTI_HEADER_BYTES;
    }
    if (!zk_opcode(type)->has_path || size < at + sizeof(int32_t) || zk_get_u32(head.data + at) > INT32_MAX)
        return;
    length = zk_get_u32(head.data + at);
    at += sizeof(int32_t);
    set_path(incident, zk_str_n(head.data + at, length < size - at ? length : size - at), length > size - at);
}

void zk_stuck_clients_large_request(zk_replica_t *replica, uint64_t handle, int32_t bytes, zk_str_t head)
{
    zk_replica_client_t *client = zk_replica_client_find(replica, handle);
    zk_stuck_incident_t incident;

    if (client == NULL || client->session_id == 0)
        return;
    zk_free(client->large_response); /* it is not the cause of this disconnect */
    client->large_response = NULL;
    begin_incident(&incident, replica, CAUSE_LARGE_REQUEST, client);
    incident.bytes = bytes;
    decode_head(&incident, head);
    report(replica, &incident);
}

/* ---- large responses ---- */

void zk_stuck_clients_large_response(zk_replica_t *replica, zk_replica_client_t *client, int32_t type, zk_str_t path,
                                     int64_t bytes)
{
    bool is_list = zk_opcode(type)->family == ZK_OP_GET_CHILDREN && !zk_str_is_null(path);
    const zk_znode_t *parent = is_list ? zk_tree_find(replica->tree, path) : NULL;
    zk_stuck_incident_t *incident;

    if (client->origin == ZK_ORIGIN_CONSOLE)
        return;
    if (client->large_response == NULL)
        client->large_response = zk_malloc(sizeof(*incident));
    incident = client->large_response;
    begin_incident(incident, replica, CAUSE_LARGE_RESPONSE, client);
    incident->type = type;
    incident->bytes = bytes;
    if (parent != NULL)
        incident->children = zk_znode_num_children(parent);
    set_path(incident, path, false);
}

void zk_stuck_clients_gone(zk_replica_t *replica, uint64_t handle)
{
    const zk_replica_client_t *client = zk_replica_client_find(replica, handle);

    if (client == NULL || client->large_response == NULL)
        return;
    if (client->state != ZK_REPLICA_CLIENT_CLOSED && !client->ends_session && !replica->shutting_down &&
        replica->mono_ms - client->large_response->mono_ms <= DISCONNECT_MS)
        report(replica, client->large_response);
}

/* ---- clients that are ahead ---- */

/* One sync at a time limits the work that clients can cause.  A client that is skipped will try again. */
void zk_stuck_clients_ahead(zk_replica_t *replica, zk_replica_client_t *client, const zk_connect_request_t *request)
{
    zk_stuck_clients_t *stuck = replica->stuck_clients;

    if (stuck->is_syncing || replica->role == ZK_ROLE_READ_ONLY)
        return;
    begin_incident(&stuck->ahead, replica, CAUSE_ZXID_AHEAD, client);
    stuck->ahead.client.session_id = request->session_id;
    stuck->ahead.seen_zxid = request->last_zxid_seen;
    stuck->is_syncing = true;
    if (zk_syncs_wait(replica))
        zk_syncs_ask_for_stuck_client(replica, client);
    else
        zk_stuck_clients_synced(replica, true);
}

void zk_stuck_clients_synced(zk_replica_t *replica, bool is_complete)
{
    zk_stuck_clients_t *stuck = replica->stuck_clients;

    stuck->is_syncing = false;
    if (!is_complete)
        return;
    stuck->ahead.reached_zxid = zk_role_reached_zxid(replica);
    if (stuck->ahead.seen_zxid > stuck->ahead.reached_zxid)
        report(replica, &stuck->ahead);
}
