/* reply_estimate.c -- estimates the sizes of replies to reads that wait for writes. */
#include "replica/limits/reply_estimate.h"

#include "replica/replica_internal.h"
#include "replica/requests/keeper.h"
#include "replica/requests/read.h"
#include "wire/pages.h"

enum { ANSWER_BYTES = 128, CHILD_BYTES = 64 }; /* of a small answer; of a name in a list */

/* Operations of a multiRead that are looked at: decoding more would take longer than a few reads. */
enum { ESTIMATED_MAX = 1000 };

static int64_t estimate_in_tree(const zk_replica_t *replica, int32_t type, zk_str_t path)
{
    const zk_znode_t *znode = zk_tree_find(replica->tree, path);

    if (znode == NULL)
        return ANSWER_BYTES;
    if (type == ZK_OP_GET_DATA)
        return ANSWER_BYTES + (int64_t)zk_str_size(zk_znode_data(znode));
    return ANSWER_BYTES + (int64_t)zk_znode_num_children(znode) * CHILD_BYTES;
}

/* Estimate the size of the answer to a read of TYPE at PATH, once the writes now pending are
 * applied. */
static int64_t estimate_at(zk_replica_t *replica, int32_t type, zk_str_t path)
{
    zk_pending_znode_t znode;

    if (zk_str_is_null(path) || type == ZK_OP_EXISTS)
        return ANSWER_BYTES;
    if (replica->role != ZK_ROLE_LEADER) /* only a leader has the pending changes */
        return estimate_in_tree(replica, type, path);
    if (!zk_pending_look(&replica->pending, path, &znode))
        return ANSWER_BYTES;
    if (type == ZK_OP_GET_DATA)
        return ANSWER_BYTES + (int64_t)znode.data_length;
    return ANSWER_BYTES + (int64_t)znode.num_children * CHILD_BYTES;
}

/* The same for a read with OPTIONS.  The sizes of the children's data are unknown, so assume what one step can copy: a
 * larger response is built by long_reads.c, which pauses the client. */
static int64_t estimate_with(zk_replica_t *replica, int32_t type, zk_str_t path, zk_list_options_t options)
{
    int64_t bytes = estimate_at(replica, type, path);

    if (options.with_stat)
        bytes += (bytes - ANSWER_BYTES) / CHILD_BYTES * ZK_STAT_BYTES;
    if (options.with_data && bytes > ANSWER_BYTES)
        bytes += (int64_t)replica->options.read_step_cost * ZK_READ_BYTES_PER_COST;
    return bytes;
}

int64_t zk_reply_estimate(zk_replica_t *replica, const zk_replica_client_t *client, int32_t type,
                          zk_reader_t reader)
{
    zk_multi_request_t multi;
    int64_t bytes = ANSWER_BYTES;
    zk_str_t path;
    int32_t i;

    switch (type) {
    case ZK_OP_GET_DATA:
    case ZK_OP_GET_CHILDREN:
    case ZK_OP_GET_CHILDREN2:
    case ZK_OP_FILTERED_LIST:
        return estimate_at(replica, type, zk_read_str(&reader));
    case ZK_OP_DETAILED_LIST:
        path = zk_read_str(&reader);
        (void)zk_read_bool(&reader);
        return estimate_with(replica, type, path, zk_keeper_read_list_options(type, &reader));
    case ZK_OP_CHILDREN_PAGE:
        bytes = estimate_at(replica, type, zk_read_str(&reader));
        return bytes < ZK_PAGE_BYTES_MAX ? bytes : ZK_PAGE_BYTES_MAX;
    case ZK_OP_GET_EPHEMERALS:
        return ANSWER_BYTES +
               (int64_t)zk_tree_session_ephemerals_count(replica->tree, client->session_id) *
                   CHILD_BYTES;
    case ZK_OP_MULTI_READ:
        if (zk_reader_left(&reader) / ZK_READ_OPERATION_BYTES_MIN > ESTIMATED_MAX)
            return (int64_t)zk_reader_left(&reader) * 8;
        if (!zk_multi_decode(&multi, zk_keeper_multi_kind(replica, ZK_MULTI_READ), &i, &reader, replica->arena))
            return ANSWER_BYTES;
        for (i = 0; i < multi.count && bytes < ZK_MULTI_READ_BYTES_MAX; i++)
            bytes += estimate_with(replica, multi.ops[i].type, multi.ops[i].request.get_data.path, multi.ops[i].list);
        return bytes;
    default:
        return ANSWER_BYTES;
    }
}
