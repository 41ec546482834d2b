/* handshakes.c -- follows the handshakes of connections to a port with a layer, such as TLS: limits how many run at
 * once, passes on what they have proved, and logs why they failed.
 *
 * A handshake is under way from the accept until the layer has a proof, or until the first bytes of a
 * client that turns out to be plain where its port takes both.
 *
 * Facts: upstream NettyServerCnxnFactory.java (CnxnChannelHandler, CertificateVerifier). */
#include "net/net_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/budget.h"
#include "base/log.h"

/* Lines about failed handshakes: this many at once, and one per interval. */
enum { LOG_LINES_MAX = 10, LOG_INTERVAL_MS = 1000 };

enum {
    /* What a handshake holds at most: buffers for a record each way, a message, keys and certificates. */
    HANDSHAKE_BYTES = 96 * 1024,
    /* One that has taken this long makes room for another. */
    SLOW_MS = 1000
};

static bool is_loopback(const zk_net_address_t *address)
{
    static const uint8_t v4[13] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 127};
    static const uint8_t v6[16] = {[15] = 1};

    return memcmp(address->bytes, v4, sizeof(v4)) == 0 ||
           memcmp(address->bytes, v6, sizeof(v6)) == 0;
}

static void count_plain(zk_net_t *net, const zk_conn_t *conn)
{
    if (is_loopback(&conn->address))
        net->handshakes.plain_local++;
    else
        net->handshakes.plain_remote++;
}

bool zk_handshakes_end_slowest(zk_net_t *net)
{
    int64_t due_ms = net->now_ms - SLOW_MS + net->options.sessionless_timeout_ms;
    zk_conn_t *conn = net->sessionless.first;

    for (; conn != NULL && conn->deadline_ms <= due_ms; conn = conn->timer_next)
        if (conn->shaking) {
            net->handshakes.exceeded++;
            zk_conn_drop(net, conn, ZK_NET_GONE_OURS);
            return true;
        }
    return false;
}

bool zk_handshakes_admit(zk_net_t *net)
{
    int32_t max = net->options.handshakes_max;

    if (net->refuses_handshakes) {
        net->handshakes.refused++;
        return false;
    }
    if ((max <= 0 || net->handshakes.under_way < max) &&
        (net->handshakes.under_way < zk_budget_bytes(ZK_BUDGET_HANDSHAKES) / HANDSHAKE_BYTES ||
         zk_handshakes_end_slowest(net)))
        return true;
    net->handshakes.exceeded++;
    return false;
}

void zk_net_handshake_begin(zk_net_t *net, zk_conn_t *conn, bool has_layer)
{
    conn->shaking = has_layer;
    if (has_layer)
        net->handshakes.under_way++;
    else
        count_plain(net, conn);
}

void zk_net_handshake_step(zk_net_t *net, zk_conn_t *conn, bool has_input)
{
    zk_proof_t *proof = zk_stream_proof(&conn->stream);

    if (proof == NULL && !has_input)
        return;
    conn->shaking = false;
    net->handshakes.under_way--;
    if (proof == NULL)
        count_plain(net, conn);
    else if (net->proved != NULL)
        net->proved(net->handlers.baton, zk_conn_number(conn), zk_proof_facts(proof));
}

/* May another line be logged?  Else it is counted. */
static bool may_log(zk_net_t *net)
{
    int64_t earliest_ms = net->now_ms - (int64_t)LOG_LINES_MAX * LOG_INTERVAL_MS;

    if (net->handshake_log_ms < earliest_ms)
        net->handshake_log_ms = earliest_ms;
    if (net->handshake_log_ms + LOG_INTERVAL_MS > net->now_ms) {
        net->handshakes_unlogged++;
        return false;
    }
    net->handshake_log_ms += LOG_INTERVAL_MS;
    return true;
}

static void log_failure(zk_net_t *net, const zk_conn_t *conn, const char *cause)
{
    char address[ZK_NET_ADDRESS_BYTES];
    char left_out[64] = "";

    if (!may_log(net))
        return;
    zk_net_address_print(&conn->address, address);
    if (net->handshakes_unlogged > 0)
        snprintf(left_out, sizeof(left_out), " (%" PRId64 " such lines left out)",
                 net->handshakes_unlogged);
    net->handshakes_unlogged = 0;
    zk_error("Unsuccessful handshake with session 0x0: /%s:%u: %s%s", address, conn->port, cause,
             left_out);
}

bool zk_net_handshake_end(zk_net_t *net, zk_conn_t *conn, zk_net_gone_t why)
{
    const char *cause = zk_stream_failure(&conn->stream);

    conn->shaking = false;
    net->handshakes.under_way--;
    if (why != ZK_NET_GONE_PEER && why != ZK_NET_GONE_IDLE)
        return false;
    net->handshakes.failed++;
    if (cause != NULL)
        log_failure(net, conn, cause);
    else if (why == ZK_NET_GONE_IDLE)
        log_failure(net, conn, "the client was silent for too long (nio.sessionlessCnxnTimeout)");
    return cause != NULL;
}

void zk_net_set_proved(zk_net_t *net,
                       void (*proved)(void *baton, uint64_t client, const zk_proof_facts_t *facts))
{
    net->proved = proved;
}

void zk_net_refuse_handshakes(zk_net_t *net, bool refuses)
{
    net->refuses_handshakes = refuses;
}

const zk_net_handshakes_t *zk_net_handshakes(const zk_net_t *net)
{
    return &net->handshakes;
}
