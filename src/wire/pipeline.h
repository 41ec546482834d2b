/* pipeline.h -- keeps many requests in flight, so that a command on many znodes does not wait for each of them.
 *
 * Responses arrive in the order of the requests.  The caller decides what a failure means: it can stop sending, but it
 * must always call zk_pipeline_finish. */
#ifndef ZK_WIRE_PIPELINE_H
#define ZK_WIRE_PIPELINE_H

#include "base/buffer.h"
#include "wire/codec.h"

/* BODY follows the header of the response, and is valid during the call. */
typedef void zk_channel_done_fn_t(void *baton, int32_t code, zk_str_t body);

/* A session in which requests are sent. */
typedef struct zk_channel {
    /* Send the encoded BODY as OPCODE.  DONE(BATON) is called once: by this call, or by a later `step`. */
    void (*submit)(void *owner, int32_t opcode, zk_str_t body, zk_channel_done_fn_t *done, void *baton);
    void (*step)(void *owner); /* wait briefly for responses */
    void *owner;
} zk_channel_t;

/* Decode the BODY of a response with CODE as zk_record_decode does.  Returns CODE, or MARSHALLING_ERROR. */
int32_t zk_response_decode(const zk_record_desc_t *desc, void *record, int32_t code, zk_str_t body, zk_arena_t *arena);

/* The response to a request that was sent for ITEM.  It must not send another request. */
typedef void zk_pipeline_done_fn_t(void *baton, size_t item, int32_t code, zk_str_t body);

/* The caller sets the first two fields, and zeroes the others. */
typedef struct zk_pipeline {
    zk_channel_t channel;
    void *baton;
    size_t in_flight, bytes_in_flight;
    zk_buffer_t encoded;
} zk_pipeline_t;

/* Wait until there is room, and then send the encoded BODY as OPCODE. */
void zk_pipeline_send_raw(zk_pipeline_t *pipeline, int32_t opcode, zk_str_t body, zk_pipeline_done_fn_t *done,
                          size_t item);
/* The same for RECORD of kind DESC. */
void zk_pipeline_send(zk_pipeline_t *pipeline, int32_t opcode, const zk_record_desc_t *desc, const void *record,
                      zk_pipeline_done_fn_t *done, size_t item);

/* Wait for all responses, and free the memory of PIPELINE, which can then be used again. */
void zk_pipeline_finish(zk_pipeline_t *pipeline);

#endif
