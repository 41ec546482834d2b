/* prepare_keeper.c -- checks one write of ClickHouse Keeper against the pending state, and does it there.
 *
 * Each becomes entries of an ordinary multi, which any ZooKeeper applies.  A check changes nothing there, whether its
 * znode exists or not, so it stands for an operation without an effect:
 *
 *   checkNotExists      a check
 *   checkStat           a check
 *   createIfNotExists   a create, or a check
 *   removeRecursive     a delete for each znode, children first, and then a check, which shows where they end
 *
 * Facts: ClickHouse's KeeperStorageImpl.cpp; upstream DataTree.processTxn. */
#include "replica/writes/prepare.h"

#include "replica/replica_internal.h"
#include "tree/path.h"
#include "wire/codec.h"

static bool allows(const zk_replica_t *replica, const zk_requester_t *requester, const zk_pending_znode_t *znode,
                   int32_t perm)
{
    return zk_acl_allows(&replica->options.auth, znode->acl, perm, requester->identities);
}

static zk_code_t fill_check(zk_str_t path, zk_txn_body_t *body, int32_t *txn_type)
{
    body->check.path = path;
    body->check.version = -1;
    *txn_type = ZK_OP_CHECK;
    return ZK_CODE_OK;
}

zk_code_t zk_prepare_check_not_exists(zk_replica_t *replica, const zk_requester_t *requester,
                                      const zk_check_version_request_t *request, zk_txn_body_t *body,
                                      int32_t *txn_type)
{
    zk_code_t code = zk_prepare_check(replica, requester, request, body);

    if (code == ZK_CODE_NO_NODE || code == ZK_CODE_BAD_VERSION)
        return fill_check(request->path, body, txn_type);
    return code == ZK_CODE_OK ? ZK_CODE_NODE_EXISTS : code;
}

static bool matches(int64_t wanted, int64_t actual)
{
    return wanted == -1 || wanted == actual;
}

/* Compare WANTED with the stat that exists would return for ZNODE. */
static bool has_stat(const zk_replica_t *replica, const zk_pending_znode_t *znode, const zk_stat_t *wanted)
{
    const zk_stat_persisted_t *stored = &znode->stat;

    return matches(wanted->czxid, stored->czxid) && matches(wanted->mzxid, stored->mzxid) &&
           matches(wanted->ctime, stored->ctime) && matches(wanted->mtime, stored->mtime) &&
           matches(wanted->version, stored->version) &&
           matches(wanted->cversion, zk_client_cversion(stored->cversion, znode->num_children)) &&
           matches(wanted->aversion, stored->aversion) &&
           matches(wanted->ephemeral_owner, zk_prepare_is_ephemeral(replica, znode) ? stored->ephemeral_owner : 0) &&
           matches(wanted->data_length, znode->data_length) && matches(wanted->num_children, znode->num_children) &&
           matches(wanted->pzxid, stored->pzxid);
}

zk_code_t zk_prepare_check_stat(zk_replica_t *replica, const zk_requester_t *requester,
                                const zk_check_stat_request_t *request, zk_txn_body_t *body, int32_t *txn_type)
{
    zk_code_t code = zk_prepare_check(replica, requester, &request->check, body);
    zk_reader_t reader = zk_reader(request->stat, ZK_STAT_BYTES);
    zk_pending_znode_t znode;
    zk_stat_t wanted;

    if (code != ZK_CODE_OK)
        return code;
    ZK_ASSERT(zk_record_decode(&zk_record_stat, &wanted, &reader, NULL));
    ZK_ASSERT(zk_pending_look(&replica->pending, request->check.path, &znode));
    return has_stat(replica, &znode, &wanted) ? fill_check(request->check.path, body, txn_type) : ZK_CODE_BAD_VERSION;
}

zk_code_t zk_prepare_create_if_not_exists(zk_replica_t *replica, const zk_requester_t *requester,
                                          const zk_create_request_t *request, zk_txn_body_t *body, int32_t *txn_type)
{
    zk_create_ttl_request_t create = {request->path, request->data, request->acl, request->flags, -1};
    zk_code_t code;

    if (request->flags != ZK_CREATE_PERSISTENT && request->flags != ZK_CREATE_EPHEMERAL &&
        request->flags != ZK_CREATE_CONTAINER)
        return ZK_CODE_BAD_ARGUMENTS;
    code = zk_prepare_create(replica, requester,
                             request->flags == ZK_CREATE_CONTAINER ? ZK_OP_CREATE_CONTAINER : ZK_OP_CREATE, &create,
                             body, txn_type);
    return code == ZK_CODE_NODE_EXISTS ? fill_check(request->path, body, txn_type) : code;
}

/* ---- removeRecursive ---- */

typedef struct removal {
    zk_arena_t *arena;
    zk_str_vector_t *paths; /* parents first */
    int32_t capacity;
    int64_t bytes_left; /* of the record */
} removal_t;

static bool add_path(void *baton, zk_str_t path)
{
    removal_t *removal = baton;
    zk_str_vector_t *paths = removal->paths;
    size_t size = zk_str_size(path);

    removal->bytes_left -= ZK_MULTI_ENTRY_BYTES + (int64_t)(sizeof(int32_t) + size);
    if (removal->bytes_left < 0)
        return false;
    if (paths->count == removal->capacity) {
        zk_str_t *items;

        removal->capacity = removal->capacity * 2 + 1;
        items = zk_arena_alloc(removal->arena, (size_t)removal->capacity * sizeof(*items));
        if (paths->count > 0)
            memcpy(items, paths->items, (size_t)paths->count * sizeof(*items));
        paths->items = items;
    }
    paths->items[paths->count++] = zk_str_n(zk_arena_copy(removal->arena, path.data, size), size);
    return true;
}

/* List PATH, which exists, and all below it; no more than COUNT_MAX znodes. */
static zk_code_t list_subtree(zk_replica_t *replica, const zk_requester_t *requester, removal_t *removal,
                              zk_str_t path, int64_t count_max)
{
    const zk_str_vector_t *paths = removal->paths;
    zk_pending_znode_t znode;

    if (!add_path(removal, path))
        return ZK_CODE_NOT_EMPTY;
    for (int32_t i = 0; i < paths->count; i++) {
        ZK_ASSERT(zk_pending_look(&replica->pending, paths->items[i], &znode));
        if (!allows(replica, requester, &znode, ZK_PERM_DELETE))
            return ZK_CODE_NO_AUTH;
        if ((int64_t)paths->count + znode.num_children > count_max)
            return ZK_CODE_NOT_EMPTY;
        if (znode.num_children > 0 && !zk_pending_visit_children(&replica->pending, paths->items[i], znode.num_children,
                                                                 &replica->text, add_path, removal))
            return ZK_CODE_NOT_EMPTY;
    }
    return ZK_CODE_OK;
}

zk_code_t zk_prepare_remove_recursive(zk_replica_t *replica, const zk_requester_t *requester,
                                      const zk_delete_request_t *request, int64_t bytes_max, zk_str_vector_t *deleted,
                                      zk_txn_body_t *body, int32_t *txn_type)
{
    int64_t check_bytes = ZK_MULTI_ENTRY_BYTES + (int64_t)(2 * sizeof(int32_t) + zk_str_size(request->path));
    removal_t removal = {replica->arena, deleted, 0, bytes_max - check_bytes};
    zk_pending_znode_t znode;
    zk_code_t code = ZK_CODE_OK;

    *deleted = (zk_str_vector_t){0, NULL};
    if (!zk_path_is_valid(request->path) || zk_path_is_special(request->path))
        return ZK_CODE_BAD_ARGUMENTS;
    if (zk_pending_look(&replica->pending, zk_path_parent(request->path), &znode) &&
        !allows(replica, requester, &znode, ZK_PERM_DELETE))
        return ZK_CODE_NO_AUTH;
    if (zk_pending_look(&replica->pending, request->path, &znode))
        code = list_subtree(replica, requester, &removal, request->path, (uint32_t)request->version);
    if (code != ZK_CODE_OK)
        return code;
    for (int32_t i = deleted->count - 1; i >= 0; i--)
        zk_pending_delete(&replica->pending, deleted->items[i]);
    return fill_check(request->path, body, txn_type);
}
