/* trial_data.c -- discards the history of a standalone server that has no znodes.
 *
 * Every standalone server numbers its transactions from 1, so the longest trial would win the election against a
 * server with znodes.  A history without znodes is therefore dropped before the server takes part in an election.
 *
 * No ensemble commits a transaction in epoch 0, so nothing that a quorum has acknowledged is dropped.  The epoch files
 * stay as they are. */
#include "server/trial_data.h"

#include <inttypes.h>

#include "base/log.h"

/* True if TREE has only the built-in znodes, and no client has changed their data or ACLs. */
static bool is_empty(const zk_tree_t *tree)
{
    static const char *const built_in[] = {"/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config"};
    int32_t found = 0, children = 0;

    for (size_t i = 0; i < sizeof(built_in) / sizeof(built_in[0]); i++) {
        const zk_znode_t *znode = zk_tree_find(tree, zk_str(built_in[i]));
        zk_stat_t stat;

        if (znode == NULL)
            continue;
        zk_znode_stat(znode, &stat);
        if (stat.version > 0 || stat.aversion > 0)
            return false;
        found++;
        children += zk_znode_num_children(znode);
    }
    return children == found - 1;
}

apr_status_t zk_trial_data_prepare(zk_store_t *store, zk_replica_t *replica, zk_source_t *source, int64_t *last_zxid,
                                   zk_note_t *note)
{
    apr_pool_t *scratch;
    apr_status_t rv;

    if (*last_zxid <= 0 || *last_zxid >> 32 != 0 || !is_empty(zk_replica_tree(replica)))
        return APR_SUCCESS;
    apr_pool_create_ex(&scratch, NULL, zk_pool_abort, NULL);
    zk_warn("This server ran standalone up to zxid 0x%" PRIx64 " and has no znodes: it discards that history and its "
            "sessions, and joins the ensemble as a new member",
            (uint64_t)*last_zxid);
    zk_replica_load_begin(replica, 0);
    rv = zk_save_snapshot(store, replica, true, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_store_install(store, 0, scratch, note); /* atomic across a crash */
    apr_pool_destroy(scratch);
    return rv == APR_SUCCESS ? zk_load(store, replica, source, last_zxid, note) : rv;
}
