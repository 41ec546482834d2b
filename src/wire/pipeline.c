/* pipeline.c -- keeps many requests in flight, so that a command on many znodes does not wait for each of them. */
#include "wire/pipeline.h"

#include "base/status.h"
#include "wire/code.h"

enum { REQUESTS_MAX = 1000, BYTES_MAX = 4 * 1024 * 1024 };

typedef struct pipeline_request {
    zk_pipeline_t *pipeline;
    zk_pipeline_done_fn_t *done;
    size_t item, bytes;
} pipeline_request_t;

int32_t zk_response_decode(const zk_record_desc_t *desc, void *record, int32_t code, zk_str_t body, zk_arena_t *arena)
{
    zk_reader_t reader = zk_reader(body.data, zk_str_size(body));

    return code != ZK_CODE_OK || zk_record_decode(desc, record, &reader, arena) ? code : ZK_CODE_MARSHALLING_ERROR;
}

static void on_response(void *baton, int32_t code, zk_str_t body)
{
    pipeline_request_t *request = baton;
    zk_pipeline_t *pipeline = request->pipeline;

    pipeline->in_flight--;
    pipeline->bytes_in_flight -= request->bytes;
    request->done(pipeline->baton, request->item, code, body);
    zk_free(request);
}

void zk_pipeline_send_raw(zk_pipeline_t *pipeline, int32_t opcode, zk_str_t body, zk_pipeline_done_fn_t *done,
                          size_t item)
{
    pipeline_request_t *request = zk_malloc(sizeof(*request));

    while (pipeline->in_flight >= REQUESTS_MAX || pipeline->bytes_in_flight >= BYTES_MAX)
        pipeline->channel.step(pipeline->channel.owner);
    *request = (pipeline_request_t){pipeline, done, item, zk_str_size(body)};
    pipeline->in_flight++;
    pipeline->bytes_in_flight += request->bytes;
    pipeline->channel.submit(pipeline->channel.owner, opcode, body, on_response, request);
}

void zk_pipeline_send(zk_pipeline_t *pipeline, int32_t opcode, const zk_record_desc_t *desc, const void *record,
                      zk_pipeline_done_fn_t *done, size_t item)
{
    zk_buffer_t *body = &pipeline->encoded;

    zk_buffer_clear(body);
    zk_record_encode(desc, record, body);
    zk_pipeline_send_raw(pipeline, opcode, zk_buffer_str(body), done,
                         item);
}

void zk_pipeline_finish(zk_pipeline_t *pipeline)
{
    while (pipeline->in_flight > 0)
        pipeline->channel.step(pipeline->channel.owner);
    zk_buffer_free(&pipeline->encoded);
}
