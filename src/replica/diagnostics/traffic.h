/* traffic.h -- notes for `top` what clients ask and get: samples of it, and the slowest requests.
 *
 * Failed requests are sampled apart from the others, so that a few of them are still seen in a flood. */
#ifndef ZK_REPLICA_DIAGNOSTICS_TRAFFIC_H
#define ZK_REPLICA_DIAGNOSTICS_TRAFFIC_H

#include "replica/diagnostics/samples.h"
#include "replica/replica_internal.h"
#include "replica/requests/reply_order.h"
#include "wire/frame.h"
#include "wire/top.h"

enum {
    ZK_TRAFFIC_HEADER_BYTES = 8,  /* of a request */
    ZK_TRAFFIC_PERIOD_MS = 10000, /* the slowest requests are kept for each period */
    ZK_TRAFFIC_PERIODS = ZK_TOP_SLOWEST_MS / ZK_TRAFFIC_PERIOD_MS
};

typedef struct zk_slow_request {
    int64_t took_us; /* 0: the place is empty */
    zk_sample_t sample;
} zk_slow_request_t;

typedef struct zk_traffic {
    zk_samples_t answers; /* and events */
    zk_samples_t failures;
    int64_t slow_us;      /* a request that takes longer is among the slowest of this period */
    int64_t next_tick_ms;
    int64_t period; /* its number on the monotonic clock */
    zk_slow_request_t slowest[ZK_TRAFFIC_PERIODS][ZK_TOP_SLOWEST_MAX];
    zk_buffer_t text; /* scratch */
} zk_traffic_t;

/* A request and its answer, or an event. */
typedef struct zk_exchange {
    const zk_replica_client_t *client;
    int32_t type;
    int32_t code;
    zk_str_t path; /* may be null */
    int64_t bytes; /* of both */
    int64_t received_us;
} zk_exchange_t;

zk_traffic_t *zk_traffic_create(uint64_t seed);
void zk_traffic_destroy(zk_traffic_t *traffic);
void zk_traffic_tick(zk_replica_t *replica);

/* The path in the BODY of a request of TYPE, or that of its first operation; null: it has none. */
zk_str_t zk_traffic_path_in(int32_t type, zk_str_t body);

/* REQUEST is a write whose txn may not name its path, because it fails or is a multi: keep that from its BODY. */
void zk_traffic_hold_path(zk_request_t *request, zk_reader_t body);
/* The path of REQUEST, as far as that has it; else null. */
zk_str_t zk_traffic_path_of(const zk_request_t *request);

/* ---- counting: inline, because nearly always it ends after a subtraction and two comparisons ---- */

/* `exists` answers a question with NoNode. */
static inline bool zk_traffic_is_failure(int32_t type, int32_t code)
{
    return code != ZK_CODE_OK && (type != ZK_OP_EXISTS || code != ZK_CODE_NO_NODE);
}

/* Pass an exchange by.  True: it is to be kept, and zk_traffic_keep has to follow at once. */
static inline bool zk_traffic_pass(zk_replica_t *replica, int32_t type, int32_t code, int64_t bytes,
                                   int64_t received_us)
{
    zk_traffic_t *traffic = replica->traffic;

    return (zk_traffic_is_failure(type, code) ? zk_samples_pass(&traffic->failures, bytes)
                                              : zk_samples_pass(&traffic->answers, bytes)) ||
           replica->mono_us - received_us > traffic->slow_us;
}
void zk_traffic_keep(zk_replica_t *replica, zk_exchange_t exchange);

static inline void zk_traffic_count(zk_replica_t *replica, zk_exchange_t exchange)
{
    if (zk_traffic_pass(replica, exchange.type, exchange.code, exchange.bytes, exchange.received_us))
        zk_traffic_keep(replica, exchange);
}

/* Count the last reply, and its request with BODY, which may be left empty. */
static inline void zk_traffic_count_reply(zk_replica_t *replica, const zk_replica_client_t *client, int32_t type,
                                          int64_t received_us, zk_str_t body)
{
    int64_t bytes = ZK_TRAFFIC_HEADER_BYTES + (int64_t)body.length + replica->stats.response_last_bytes;
    int32_t code = replica->reply_code;

    if (zk_traffic_pass(replica, type, code, bytes, received_us))
        zk_traffic_keep(replica,
                        (zk_exchange_t){client, type, code, zk_traffic_path_in(type, body), bytes, received_us});
}

/* Count REQUEST, which ended with CODE, and its reply from MARK on.  PATH is that in its txn, or NULL. */
static inline void zk_traffic_count_write(zk_replica_t *replica, const zk_request_t *request, size_t mark,
                                          int32_t code, const zk_str_t *path)
{
    int64_t bytes = request->bytes + (int64_t)(zk_buffer_size(&replica->actions->bytes) - mark) - ZK_FRAME_PREFIX_BYTES;

    if (zk_traffic_pass(replica, request->type, code, bytes, request->received.us))
        zk_traffic_keep(replica, (zk_exchange_t){request->client, request->type, code,
                                                 path != NULL ? *path : zk_traffic_path_of(request), bytes,
                                                 request->received.us});
}

/* ---- for survey_top.c ---- */

/* PATH as samples have it: a long one is cut after a slash, the root is empty, and what is no path is null. */
zk_str_t zk_traffic_cut_path(zk_str_t path);
void zk_traffic_name_client(zk_traffic_t *traffic, zk_sample_client_t *named, const zk_replica_client_t *client);

#endif
