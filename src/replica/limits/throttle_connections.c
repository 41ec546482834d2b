/* throttle_connections.c -- limits how fast new connections begin or renew sessions.
 *
 * A bucket of tokens is filled at a constant rate, and each connection takes one, or as many as its
 * kind of session weighs.  An empty bucket refuses.
 *
 * Clients that come back after an outage try again at once, so those that come last would never find
 * a token.  Therefore connections can also be refused at random: each freeze time the chance grows if
 * the bucket is empty, and falls if it is nearly full.  The clients that are left then fit the rate.
 *
 * Facts: upstream BlueThrottle.java, ZooKeeperServer.processConnectRequest. */
#include "replica/limits/throttle_connections.h"

#include "replica/replica_internal.h"

struct zk_throttle_connections {
    int64_t size; /* of the bucket; 0: every connection is admitted */
    int64_t fill_count;
    int64_t tokens;
    int64_t filled_ms;
    int64_t frozen_ms; /* when the chance was last looked at */
};

zk_throttle_connections_t *zk_throttle_connections_create(const zk_replica_options_t *options)
{
    zk_throttle_connections_t *throttle = zk_calloc(1, sizeof(*throttle));
    /* the configured numbers are meant for global sessions */
    int64_t weight =
        options->connection_weights.global > 0 ? options->connection_weights.global : 1;

    throttle->size = weight * options->connection_tokens;
    throttle->fill_count = weight * options->connection_fill_count;
    throttle->tokens = throttle->size;
    return throttle;
}

void zk_throttle_connections_destroy(zk_throttle_connections_t *throttle)
{
    zk_free(throttle);
}

void zk_throttle_connections_start(zk_replica_t *replica)
{
    replica->throttle_connections->filled_ms = replica->mono_ms;
    replica->throttle_connections->frozen_ms = replica->mono_ms;
}

static void fill(zk_replica_t *replica, zk_throttle_connections_t *throttle)
{
    int64_t fill_ms =
        replica->options.connection_fill_ms > 0 ? replica->options.connection_fill_ms : 1;
    int64_t rounds = (replica->mono_ms - throttle->filled_ms) / fill_ms;

    if (rounds <= 0)
        return;
    throttle->filled_ms += rounds * fill_ms;
    if (throttle->fill_count > 0 &&
        rounds > (throttle->size - throttle->tokens) / throttle->fill_count)
        throttle->tokens = throttle->size;
    else
        throttle->tokens += rounds * throttle->fill_count;
}

/* Adapt the chance of being refused to how many tokens are missing. */
static void adapt(zk_replica_t *replica, zk_throttle_connections_t *throttle)
{
    const zk_replica_options_t *options = &replica->options;
    double *chance = &replica->stats.connection_drop_probability;
    int64_t missing = throttle->size - throttle->tokens;

    if (replica->mono_ms - throttle->frozen_ms <= options->connection_freeze_ms)
        return;
    throttle->frozen_ms = replica->mono_ms;
    if (missing == throttle->size)
        *chance += options->connection_drop_increase;
    else if ((double)missing <= (double)throttle->size * options->connection_decrease_ratio + 0.5)
        *chance -= options->connection_drop_decrease;
    *chance = *chance < 0 ? 0 : *chance > 1 ? 1 : *chance;
}

static bool is_unlucky(zk_replica_t *replica)
{
    double chance = replica->stats.connection_drop_probability;

    return chance > 0 && (double)(zk_random_next(&replica->random) >> 11) * 0x1p-53 < chance;
}

static int64_t price_of(const zk_replica_options_t *options, bool renews)
{
    if (options->connection_weights.global <= 0)
        return 1;
    if (renews)
        return options->connection_weights.renewed;
    return options->local_sessions_enabled ? options->connection_weights.local
                                           : options->connection_weights.global;
}

bool zk_throttle_connections_admit(zk_replica_t *replica, bool renews)
{
    zk_throttle_connections_t *throttle = replica->throttle_connections;
    int64_t price = price_of(&replica->options, renews);

    if (throttle->size > 0) {
        fill(replica, throttle);
        if (replica->options.connection_freeze_ms >= 0) {
            adapt(replica, throttle);
            if (is_unlucky(replica))
                return false;
        }
        if (throttle->tokens < price)
            return false;
        throttle->tokens -= price;
    }
    zk_summary_add(&replica->stats.token_deficit, throttle->size - throttle->tokens);
    return true;
}
