/* permit_layer.h -- opens connections to a local server as an owner of its data; see transport/permit.h. */
#ifndef ZK_CLI_PERMIT_LAYER_H
#define ZK_CLI_PERMIT_LAYER_H

#include "base/status.h"
#include "transport/permit.h"
#include "transport/stream.h"

typedef struct zk_permit_layer {
    zk_layer_t functions;
    const char *data_dir;
    zk_permit_kind_t kind;
    /* The results of the last attempt. */
    bool is_unsupported; /* the server has rejected the protocol, as earlier releases and ZooKeeper do */
    zk_note_t denial;    /* why this user has no permit; "": it has, or the server was not reached */
} zk_permit_layer_t;

/* A layer in POOL for the server of DATA_DIR.  Its streams have no layer once they are connected. */
zk_permit_layer_t *zk_permit_layer_create(const char *data_dir, zk_permit_kind_t kind, apr_pool_t *pool);

#endif
