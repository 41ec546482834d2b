/* traffic.c -- notes for `top` what clients ask and get: samples of it, and the slowest requests.
 *
 * A sample has copies of all its text, cut to fixed sizes, so that memory does not depend on what clients send. */
#include "replica/diagnostics/traffic.h"

#include "base/utf8.h"
#include "replica/diagnostics/survey_kinds.h"

enum {
    ANSWERS_PER_SECOND = 256,
    FAILURES_PER_SECOND = 64,
    TICK_MS = 50,
    MULTI_HEADER_BYTES = 9
};

zk_traffic_t *zk_traffic_create(uint64_t seed)
{
    zk_traffic_t *traffic = zk_calloc(1, sizeof(*traffic));

    zk_samples_init(&traffic->answers, ANSWERS_PER_SECOND, seed);
    zk_samples_init(&traffic->failures, FAILURES_PER_SECOND, seed + 1);
    return traffic;
}

void zk_traffic_destroy(zk_traffic_t *traffic)
{
    zk_samples_free(&traffic->answers);
    zk_samples_free(&traffic->failures);
    zk_buffer_free(&traffic->text);
    zk_free(traffic);
}

void zk_traffic_tick(zk_replica_t *replica)
{
    zk_traffic_t *traffic = replica->traffic;

    if (replica->mono_ms < traffic->next_tick_ms)
        return;
    traffic->next_tick_ms = replica->mono_ms + TICK_MS;
    zk_samples_leak(&traffic->answers, replica->mono_ms);
    zk_samples_leak(&traffic->failures, replica->mono_ms);
    if (replica->mono_ms / ZK_TRAFFIC_PERIOD_MS == traffic->period)
        return;
    traffic->period = replica->mono_ms / ZK_TRAFFIC_PERIOD_MS;
    traffic->slow_us = 0;
    for (int i = 0; i < ZK_TOP_SLOWEST_MAX; i++)
        traffic->slowest[(uint64_t)traffic->period % ZK_TRAFFIC_PERIODS][i].took_us = 0;
}

/* ---- paths ---- */

zk_str_t zk_traffic_path_in(int32_t type, zk_str_t body)
{
    size_t at = type == ZK_OP_MULTI || type == ZK_OP_MULTI_READ ? MULTI_HEADER_BYTES : 0;
    zk_reader_t reader;
    zk_str_t path;

    if (zk_str_size(body) <= at || type == ZK_OP_SET_WATCHES || type == ZK_OP_SET_WATCHES2 || type == ZK_OP_RECONFIG)
        return ZK_STR_NULL;
    reader = zk_reader(body.data + at, zk_str_size(body) - at);
    path = zk_read_str(&reader);
    return reader.failed ? ZK_STR_NULL : path;
}

void zk_traffic_hold_path(zk_request_t *request, zk_reader_t body)
{
    zk_str_t path;

    if (request->body != NULL)
        return;
    path = zk_traffic_path_in(request->type, zk_str_n((const char *)body.at, zk_reader_left(&body)));
    if (path.length > 0) /* one byte more than is kept shows that it has to be cut */
        request->path = zk_blob_copy(path.data, path.length > ZK_SAMPLE_PATH_BYTES ? ZK_SAMPLE_PATH_BYTES + 1
                                                                                   : zk_str_size(path));
}

zk_str_t zk_traffic_path_of(const zk_request_t *request)
{
    if (request->path != NULL)
        return zk_str_n((const char *)request->path->bytes, request->path->size);
    if (request->body != NULL)
        return zk_traffic_path_in(request->type, zk_str_n((const char *)request->body->bytes, request->body->size));
    return ZK_STR_NULL;
}

zk_str_t zk_traffic_cut_path(zk_str_t path)
{
    if (path.length <= 0 || path.data[0] != '/')
        return ZK_STR_NULL;
    if (path.length == 1)
        path.length = 0;
    if (path.length > ZK_SAMPLE_PATH_BYTES)
        for (path.length = ZK_SAMPLE_PATH_BYTES; path.data[path.length - 1] != '/';)
            path.length--;
    return path;
}

/* ---- samples ---- */

/* Copy TEXT to the SIZE bytes at TO, with dots for what does not fit; returns its length there. */
static uint8_t copy_text(char *to, size_t size, zk_str_t text)
{
    size_t kept = zk_str_size(text) <= size ? zk_str_size(text) : zk_utf8_boundary(text.data, size - 3);

    if (kept > 0)
        memcpy(to, text.data, kept);
    if (kept == zk_str_size(text))
        return (uint8_t)kept;
    memset(to + kept, '.', 3);
    return (uint8_t)(kept + 3);
}

void zk_traffic_name_client(zk_traffic_t *traffic, zk_sample_client_t *named, const zk_replica_client_t *client)
{
    named->handle = client->handle;
    named->session_id = client->session_id;
    named->port = client->port;
    named->address_bytes = copy_text(named->address, sizeof(named->address), zk_replica_client_address(client));
    zk_buffer_clear(&traffic->text);
    zk_survey_identity(client->identities, &traffic->text);
    named->identity_bytes =
        copy_text(named->identity, sizeof(named->identity), zk_buffer_str(&traffic->text));
}

static void fill(zk_replica_t *replica, zk_sample_t *sample, const zk_exchange_t *exchange)
{
    zk_str_t path = zk_traffic_cut_path(exchange->path);

    sample->mono_ms = replica->mono_ms;
    sample->type = exchange->type;
    sample->code = zk_traffic_is_failure(exchange->type, exchange->code) ? exchange->code : ZK_CODE_OK;
    sample->bytes = exchange->bytes < INT32_MAX ? (int32_t)exchange->bytes : INT32_MAX;
    sample->path_bytes = path.length;
    if (path.length > 0)
        memcpy(sample->path, path.data, zk_str_size(path));
    zk_traffic_name_client(replica->traffic, &sample->client, exchange->client);
}

static zk_slow_request_t *fastest_of(zk_slow_request_t *slowest)
{
    zk_slow_request_t *fastest = slowest;

    for (int i = 1; i < ZK_TOP_SLOWEST_MAX; i++)
        if (slowest[i].took_us < fastest->took_us)
            fastest = &slowest[i];
    return fastest;
}

static void keep_slow(zk_replica_t *replica, const zk_exchange_t *exchange, int64_t took_us)
{
    zk_traffic_t *traffic = replica->traffic;
    zk_slow_request_t *slowest = traffic->slowest[(uint64_t)traffic->period % ZK_TRAFFIC_PERIODS];
    zk_slow_request_t *place = fastest_of(slowest);

    place->took_us = took_us;
    fill(replica, &place->sample, exchange);
    traffic->slow_us = fastest_of(slowest)->took_us;
}

void zk_traffic_keep(zk_replica_t *replica, zk_exchange_t exchange)
{
    zk_traffic_t *traffic = replica->traffic;
    zk_samples_t *samples =
        zk_traffic_is_failure(exchange.type, exchange.code) ? &traffic->failures : &traffic->answers;
    int64_t took_us = replica->mono_us - exchange.received_us;

    if (samples->left < 0)
        fill(replica, zk_samples_take(samples, exchange.bytes), &exchange);
    if (took_us > traffic->slow_us && exchange.type != ZK_OP_SURVEY) /* `top` would mostly show itself */
        keep_slow(replica, &exchange, took_us);
}
