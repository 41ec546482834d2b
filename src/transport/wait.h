/* wait.h -- connects, writes and reads while the caller waits: for commands with nothing else to do. */
#ifndef ZK_TRANSPORT_WAIT_H
#define ZK_TRANSPORT_WAIT_H

#include <stdint.h>

#include "transport/stream.h"

/* Connect STREAM to one of the list ADDRESSES, as dialer.h describes, through LAYER (NULL: none).  NAME is the host
 * that has them.  Each address has at least TIMEOUT_MS; APR_TIMEUP after that. */
apr_status_t zk_stream_connect_wait(zk_stream_t *stream, apr_sockaddr_t *addresses, const zk_layer_t *layer,
                                    const char *name, int32_t timeout_ms, apr_pool_t *pool);

/* Write all SIZE bytes; APR_TIMEUP if nothing can be written for TIMEOUT_MS. */
apr_status_t zk_stream_send_wait(zk_stream_t *stream, const void *bytes, size_t size,
                                 int32_t timeout_ms);

/* Read as zk_stream_receive, at least a byte; APR_TIMEUP if none comes for TIMEOUT_MS. */
apr_status_t zk_stream_receive_wait(zk_stream_t *stream, void *bytes, size_t *size,
                                    int32_t timeout_ms);

#endif
