/* shares.c -- limits what one client has under way, so that the requests of others do not wait behind it.
 *
 * Writes are logged and applied in the order in which they begin.  So whatever a client has under way is ahead of the
 * next write of every other client, at every server.  When that fills its share, nothing more is read from it.
 *
 * The time of a commit is measured by writes during which no client had more than the least share under way.  If there
 * was no such write for a while, all have the least share until that much is measured.  The share grows while the
 * writes of busy clients take at most a quarter longer, and shrinks otherwise.  So others wait two or three times as
 * long as on an idle server, and with a slow disk or distant members the busy client still has enough under way.  In
 * case of a wrong measurement, the share stays between what a fast and a slow server can do in the time of a commit.
 *
 * Only quiet clients need this protection.  While every other active client also pipelines, or there is none, a client
 * counts as alone and has a much larger share.
 *
 * Syncs, and the reads behind them, are ahead of no write.  Up to a limit they count only behind a write.
 *
 * Invariant: a client that is paused here has a request under way, whose end resumes it. */
#include "replica/limits/shares.h"

#include "base/mutation.h"
#include "replica/limits/pauses.h"
#include "replica/replica_internal.h"

enum {
    BYTES_PER_REQUEST = 1024, /* so many count as one more request */
    FAST_US = 4,              /* what a small write costs on a fast server */
    SLOW_US = 32,
    PARTS = 4,                /* a share changes by one of so many parts in the time of a commit */
    ALONE_MS = 1000,          /* without a request of another session */
    ALONE_FACTOR = 32,
    TOGETHER_FACTOR = 4,      /* all pipelining clients together get this many of those shares */
    PIPELINES = 251,
    EXEMPT_MAX = 4096, /* syncs and reads of one client; at most half of globalOutstandingLimit */
    MEASURE_MS = 1000, /* between two measurements; and this many commits, since each costs the time of one */
    MEASURE_COMMITS = 32
};

/* A session pipelines if it has the least share in flight here, or if one pass applies over half as many txns. */
typedef struct pipeline {
    int64_t session_id;
    int64_t until_ms;
    int64_t pass_us;
    int64_t txns; /* applied in that pass */
} pipeline_t;

struct zk_shares {
    pipeline_t pipelines[PIPELINES]; /* a cache: a session that is missing counts as quiet */
    int64_t last_session;      /* the one that was active last */
    int64_t last_until_ms;     /* until when it counts as active */
    int64_t others_until_ms;   /* the same for all others */
    int64_t commit_us;         /* falls at once, and rises slowly */
    int64_t measured_until_ms; /* until when that holds */
    int64_t measured;          /* requests that were measured since then */
    int64_t share_parts;       /* the share of a client that is not alone, times PARTS */
    int64_t extras;            /* requests in process that began above the least share */
};

zk_shares_t *zk_shares_create(void)
{
    return zk_calloc(1, sizeof(zk_shares_t));
}

void zk_shares_destroy(zk_shares_t *shares)
{
    zk_free(shares);
}

static pipeline_t *slot_of(const zk_replica_t *replica, int64_t session_id)
{
    return &replica->shares->pipelines[(uint64_t)session_id % PIPELINES];
}

static pipeline_t *claim_slot(const zk_replica_t *replica, int64_t session_id)
{
    pipeline_t *pipeline = slot_of(replica, session_id);

    if (pipeline->session_id != session_id)
        *pipeline = (pipeline_t){.session_id = session_id};
    return pipeline;
}

void zk_shares_note_txn(zk_replica_t *replica, int64_t session_id)
{
    pipeline_t *pipeline = claim_slot(replica, session_id);

    pipeline->txns = pipeline->pass_us == replica->mono_us ? pipeline->txns + 1 : 1;
    pipeline->pass_us = replica->mono_us;
    if (pipeline->txns > replica->options.share_least / 2)
        pipeline->until_ms = replica->mono_ms + ALONE_MS;
    zk_shares_note(replica, session_id);
}

void zk_shares_note(zk_replica_t *replica, int64_t session_id)
{
    zk_shares_t *shares = replica->shares;
    const pipeline_t *pipeline = slot_of(replica, session_id);

    if (pipeline->session_id == session_id && replica->mono_ms < pipeline->until_ms)
        return;
    if (session_id != shares->last_session) {
        shares->last_session = session_id;
        shares->others_until_ms = shares->last_until_ms;
    }
    shares->last_until_ms = replica->mono_ms + ALONE_MS;
}

/* ---- the size of a share ---- */

static int64_t load_of(const zk_replica_client_t *client)
{
    return client->outstanding - client->share_exempt + client->inbox.throttled +
           (int64_t)((uint64_t)client->share_bytes / BYTES_PER_REQUEST);
}

static bool is_alone(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    const zk_shares_t *shares = replica->shares;

    return replica->mono_ms >=
           (client->session_id == shares->last_session ? shares->others_until_ms : shares->last_until_ms);
}

/* What a server does in the time of a commit, at REQUEST_US for each; at least the least share. */
static int64_t work_of_a_commit(const zk_replica_t *replica, int64_t request_us)
{
    int64_t work = replica->shares->commit_us / request_us;

    return work > replica->options.share_least ? work : replica->options.share_least;
}

static void change_share(const zk_replica_t *replica, int64_t parts)
{
    int64_t least = work_of_a_commit(replica, SLOW_US) * PARTS, most = work_of_a_commit(replica, FAST_US) * PARTS;

    parts += replica->shares->share_parts;
    replica->shares->share_parts = parts < least ? least : parts > most ? most : parts;
}

static bool is_full(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    const zk_shares_t *shares = replica->shares;
    int64_t least = replica->options.share_least, load = load_of(client);

    if (load < least || least == 0 || ZK_MUTATION(shares_without_bound))
        return false;
    if (client->inbox.slow_requests > 0) /* its further requests are held, and its pings have to be read */
        return false;
    if (is_alone(replica, client)) {
        int64_t share = work_of_a_commit(replica, FAST_US) * ALONE_FACTOR;

        return load >= share || shares->extras >= share * TOGETHER_FACTOR;
    }
    return load >= shares->share_parts / PARTS || replica->mono_ms >= shares->measured_until_ms;
}

void zk_shares_begin(zk_replica_t *replica, zk_request_t *request)
{
    zk_replica_client_t *client = request->client;

    request->is_exempt = (request->kind == ZK_REQUEST_SYNC || request->kind == ZK_REQUEST_READ) &&
                         client->share_exempt == client->outstanding - 1 && client->share_exempt < EXEMPT_MAX &&
                         client->share_exempt < replica->options.outstanding_max / 2;
    if (request->is_exempt) {
        client->share_exempt++;
        return;
    }
    request->is_extra = load_of(client) > replica->options.share_least; /* without its bytes */
    replica->shares->extras += request->is_extra;
    request->is_measured =
        replica->shares->extras == 0 && (request->kind == ZK_REQUEST_WRITE || request->kind == ZK_REQUEST_CONNECT);
    request->begun_us = replica->mono_us;
    zk_shares_add(replica, client, request->bytes);
}

/* The first of many writes may have a sync to itself, so one write does not renew a measurement that has run out. */
static void measure(const zk_replica_t *replica, int64_t took_us, int64_t weight)
{
    zk_shares_t *shares = replica->shares;
    int64_t lasts_ms;

    shares->commit_us = took_us < shares->commit_us ? took_us : shares->commit_us + (took_us - shares->commit_us) / 8;
    shares->measured += weight;
    if (replica->mono_ms >= shares->measured_until_ms && shares->measured < replica->options.share_least)
        return;
    shares->measured = 0;
    lasts_ms = shares->commit_us * MEASURE_COMMITS / 1000;
    shares->measured_until_ms = replica->mono_ms + (lasts_ms > MEASURE_MS ? lasts_ms : MEASURE_MS);
}

void zk_shares_end(zk_replica_t *replica, const zk_request_t *request)
{
    zk_shares_t *shares = replica->shares;
    zk_replica_client_t *client = request->client;
    int64_t took_us = replica->mono_us - request->begun_us, weight = 1 + request->bytes / BYTES_PER_REQUEST;

    if (request->is_exempt) {
        if (client != NULL)
            client->share_exempt--;
        return;
    }
    shares->extras -= request->is_extra;
    if (client != NULL)
        client->share_bytes -= request->bytes;
    if (request->is_measured && shares->extras == 0)
        measure(replica, took_us, weight);
    if (request->is_extra || (client != NULL && zk_pause_has(client, ZK_PAUSE_SHARE)))
        change_share(replica, took_us <= shares->commit_us + shares->commit_us / 4 ? weight : -weight);
    else if (request->is_measured)
        change_share(replica, 0);
}

/* ---- pausing ---- */

void zk_shares_add(zk_replica_t *replica, zk_replica_client_t *client, int64_t bytes)
{
    client->share_bytes += bytes;
    if (load_of(client) >= replica->options.share_least && client->outstanding > replica->options.share_least / 2)
        claim_slot(replica, client->session_id)->until_ms = replica->mono_ms + ALONE_MS;
    if (is_full(replica, client) && !zk_pause_has(client, ZK_PAUSE_SHARE))
        zk_pause_begin(replica, client, ZK_PAUSE_SHARE);
}

void zk_shares_eased(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (!is_full(replica, client))
        zk_pause_end(replica, client, ZK_PAUSE_SHARE);
}
