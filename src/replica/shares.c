/* shares.c -- limits what one client has under way, so that the requests of others do not wait behind it.
 *
 * Writes are logged and applied in the order in which they begin.  So whatever a client has under way is ahead of the
 * next write of every other client, at every server.  When that fills its share, nothing more is read from it.
 *
 * A share is about as much work as can be done while one write is committed: others then wait two or three times as
 * long as on an idle server, and with a slow disk or distant members the busy client still has enough under way.  The
 * time of a commit is measured by writes that began while no client had more than the least share under way.  If there
 * was no such write for a while, all have the least share until there is one.
 *
 * A client that is the only active one has a much larger share.
 *
 * Invariant: a client that is paused here has a request under way, whose end resumes it. */
#include "replica/shares.h"

#include "base/mutation.h"
#include "replica/pauses.h"
#include "replica/replica_internal.h"

enum {
    BYTES_PER_REQUEST = 1024, /* so many count as one more request */
    REQUEST_US = 4,           /* what a small write costs */
    ALONE_MS = 1000,          /* without a request of another session */
    ALONE_FACTOR = 32,
    MEASURE_MS = 1000, /* between two measurements; and this many commits, since each costs the time of one */
    MEASURE_COMMITS = 32
};

struct zk_shares {
    int64_t last_session;      /* the one that was active last */
    int64_t last_until_ms;     /* until when it counts as active */
    int64_t others_until_ms;   /* the same for all others */
    int64_t commit_us;         /* falls at once, and rises slowly */
    int64_t measured_until_ms; /* until when that holds */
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

void zk_shares_note(zk_replica_t *replica, int64_t session_id)
{
    zk_shares_t *shares = replica->shares;

    if (session_id != shares->last_session) {
        shares->last_session = session_id;
        shares->others_until_ms = shares->last_until_ms;
    }
    shares->last_until_ms = replica->mono_ms + ALONE_MS;
}

/* ---- the size of a share ---- */

static int64_t load_of(const zk_replica_client_t *client)
{
    return client->outstanding + client->waiting + (int64_t)((uint64_t)client->share_bytes / BYTES_PER_REQUEST);
}

static bool is_alone(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    const zk_shares_t *shares = replica->shares;

    return replica->mono_ms >=
           (client->session_id == shares->last_session ? shares->others_until_ms : shares->last_until_ms);
}

static bool is_full(const zk_replica_t *replica, const zk_replica_client_t *client)
{
    const zk_shares_t *shares = replica->shares;
    int64_t least = replica->options.share_least, load = load_of(client), share;

    if (load < least || least == 0 || ZK_MUTATION(shares_without_bound))
        return false;
    share = shares->commit_us / REQUEST_US > least ? shares->commit_us / REQUEST_US : least;
    if (is_alone(replica, client))
        return load >= share * ALONE_FACTOR;
    return load >= share || replica->mono_ms >= shares->measured_until_ms;
}

void zk_shares_begin(zk_replica_t *replica, zk_request_t *request)
{
    request->is_extra = load_of(request->client) > replica->options.share_least; /* without its bytes */
    replica->shares->extras += request->is_extra;
    request->is_measured =
        replica->shares->extras == 0 && (request->kind == ZK_REQUEST_WRITE || request->kind == ZK_REQUEST_CONNECT);
    request->begun_us = replica->mono_us;
    zk_shares_add(replica, request->client, request->bytes);
}

void zk_shares_end(zk_replica_t *replica, const zk_request_t *request)
{
    zk_shares_t *shares = replica->shares;
    int64_t took_us = replica->mono_us - request->begun_us, lasts_ms;

    shares->extras -= request->is_extra;
    if (request->client != NULL)
        request->client->share_bytes -= request->bytes;
    if (!request->is_measured)
        return;
    shares->commit_us = took_us < shares->commit_us ? took_us : shares->commit_us + (took_us - shares->commit_us) / 8;
    lasts_ms = shares->commit_us * MEASURE_COMMITS / 1000;
    shares->measured_until_ms = replica->mono_ms + (lasts_ms > MEASURE_MS ? lasts_ms : MEASURE_MS);
}

/* ---- pausing ---- */

void zk_shares_add(zk_replica_t *replica, zk_replica_client_t *client, int64_t bytes)
{
    client->share_bytes += bytes;
    if (is_full(replica, client) && !zk_pause_has(client, ZK_PAUSE_SHARE))
        zk_pause_begin(replica, client, ZK_PAUSE_SHARE);
}

void zk_shares_eased(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (!is_full(replica, client))
        zk_pause_end(replica, client, ZK_PAUSE_SHARE);
}
