/* prepare_operation.c -- checks one operation of a write against the pending state, and applies it there.
 *
 * The first check that fails decides.  Each function checks everything first and edits
 * the pending state last, so a failing one has changed nothing.  Requests that upstream's servers
 * would log and then crash on are refused with -8: a TTL that does not fit its opcode, a quota on
 * the root, quota texts that do not parse.
 *
 * Facts: upstream PrepRequestProcessor.java (pRequest2Txn, pRequest2TxnCreate);
 * docs/developing/client-protocol.md. */
#include "replica/writes/prepare.h"

#include <stdio.h>

#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/requests/keeper.h"
#include "replica/writes/config_node.h"
#include "tree/path.h"
#include "tree/quota.h"
#include "zab/heartbeat.h"
#include "wire/write_opcode.h"

enum { SEQUENCE_BYTES = 12, SEQUENCE_WARNED_FROM = 1 << 30 };
enum { COUNTED_ZNODES_PER_MS = 500 }; /* a low estimate, for a new quota */

static bool allows(const zk_replica_t *replica, const zk_pending_znode_t *znode, int32_t perm,
                   const zk_requester_t *requester)
{
    return zk_acl_allows(&replica->options.auth, znode->acl, perm, requester->identities);
}

static int32_t next_int(int32_t value)
{
    return (int32_t)((uint32_t)value + 1u);
}

/* ---- create ---- */

static bool is_ttl_mode(int32_t flags)
{
    return flags == ZK_CREATE_TTL || flags == ZK_CREATE_TTL_SEQUENTIAL;
}

static bool is_sequential(int32_t flags)
{
    return flags == ZK_CREATE_PERSISTENT_SEQUENTIAL || flags == ZK_CREATE_EPHEMERAL_SEQUENTIAL ||
           flags == ZK_CREATE_TTL_SEQUENTIAL;
}

static bool is_ephemeral(int32_t flags)
{
    return flags == ZK_CREATE_EPHEMERAL || flags == ZK_CREATE_EPHEMERAL_SEQUENTIAL;
}

/* The session table also has the sessions whose createSession is proposed but not yet applied to the tree. */
static bool is_session_id(const zk_replica_t *replica, int64_t owner)
{
    zk_znode_kind_t kind = zk_tree_owner_kind(replica->tree, owner, NULL);

    return kind == ZK_ZNODE_EPHEMERAL || (kind == ZK_ZNODE_TTL && zk_session_find(replica->sessions, owner) != NULL);
}

/* Do FLAGS and TTL fit opcode TYPE?  Only a TTL needs its own opcode.  Otherwise the opcode decides
 * what is made, whatever the flags say: `create` with the container flag, which Go's client sends,
 * makes a persistent znode, and `createContainer` always a container. */
static zk_code_t check_mode(zk_replica_t *replica, int32_t type, int32_t flags, int64_t ttl)
{
    if (flags < ZK_CREATE_PERSISTENT || flags > ZK_CREATE_TTL_SEQUENTIAL)
        return ZK_CODE_BAD_ARGUMENTS;
    if (is_ttl_mode(flags) && (!replica->options.extended_types_enabled || zk_prepare_rejects_ttl(replica)))
        return ZK_CODE_UNIMPLEMENTED;
    if (is_ttl_mode(flags) != (type == ZK_OP_CREATE_TTL))
        return ZK_CODE_BAD_ARGUMENTS;
    if (is_ttl_mode(flags) && (ttl < 1 || ttl > ZK_TTL_MAX_MS || is_session_id(replica, zk_owner_for_ttl(ttl))))
        return ZK_CODE_BAD_ARGUMENTS;
    return ZK_CODE_OK;
}

/* PATH with the next number below its parent. */
static zk_str_t sequence_path(zk_replica_t *replica, zk_str_t path, int32_t number)
{
    size_t size = zk_str_size(path);
    char *text = zk_arena_alloc(replica->arena, size + SEQUENCE_BYTES);
    int digits;

    memcpy(text, path.data, size);
    digits = snprintf(text + size, SEQUENCE_BYTES, "%010d", number);
    ZK_ASSERT(digits >= 10 && digits < SEQUENCE_BYTES);
    return zk_str_n(text, size + (size_t)digits);
}

static zk_code_t check_quota(zk_replica_t *replica, zk_str_t path, int64_t count_delta,
                             int64_t bytes_delta)
{
    zk_code_t code;

    if (!replica->options.enforce_quota)
        return ZK_CODE_OK;
    zk_buffer_clear(&replica->text);
    code = zk_quota_check(replica->tree, path, count_delta, bytes_delta, true, &replica->text);
    if (zk_buffer_size(&replica->text) > 0)
        zk_log_message_quota(replica, &replica->text);
    if (code == ZK_CODE_QUOTA_EXCEEDED) {
        replica->stats.quota_exceeded++;
        zk_replica_count_usage(replica, ZK_USAGE_QUOTA_EXCEEDED, path, 0);
    }
    return code;
}

void zk_replica_enforce_quota(zk_replica_t *replica, bool is_enforced)
{
    replica->options.enforce_quota = is_enforced;
}

static void warn_of_idle_quota(zk_replica_t *replica, zk_str_t path, zk_str_t data)
{
    if (!replica->options.enforce_quota && zk_quota_sets_hard_limit(path, data))
        zk_log_message_idle_quota(replica, path);
}

/* Quotas have a reserve of their own, because writes in flight can take a tree far beyond its limit. */
static bool takes_quota_reserve(zk_replica_t *replica, zk_str_t path, size_t bytes, const zk_acl_vector_t *acl)
{
    enum { RESERVE_WRITES = 1000, WRITE_BYTES_MAX = 4096 };

    for (int32_t i = 0; acl != NULL && i < acl->count; i++)
        bytes += sizeof(zk_acl_t) + zk_str_size(acl->items[i].id.id);
    if (!zk_str_starts_with(path, "/zookeeper/quota/") || bytes > WRITE_BYTES_MAX ||
        replica->quota_reserve_used >= RESERVE_WRITES)
        return false;
    replica->quota_reserve_used++;
    return true;
}

/* May a write to PATH add to the memory of the znodes, with a name and data of BYTES, and ACL (may be NULL)?  Only a
 * leader asks, so all members agree.  A full tree still accepts an ACL alone, and quotas: its repair may need them. */
static zk_code_t check_memory(zk_replica_t *replica, zk_str_t path, size_t bytes, const zk_acl_vector_t *acl)
{
    int64_t max = replica->options.limits.tree_bytes;

    if (max <= 0 || zk_tree_has_room(replica->tree, max)) {
        replica->quota_reserve_used = 0;
        return ZK_CODE_OK;
    }
    if ((bytes == 0 && zk_tree_has_room(replica->tree, max + max / 16)) ||
        takes_quota_reserve(replica, path, bytes, acl))
        return ZK_CODE_OK;
    replica->stats.tree_full_refusals++;
    return ZK_CODE_QUOTA_EXCEEDED;
}

bool zk_prepare_is_ephemeral(const zk_replica_t *replica, const zk_pending_znode_t *znode)
{
    return is_session_id(replica, znode->stat.ephemeral_owner);
}

/* All checks after that of the mode; *PATH becomes the final path. */
static zk_code_t check_create(zk_replica_t *replica, const zk_requester_t *requester,
                              const zk_create_ttl_request_t *create, zk_str_t *path,
                              zk_acl_vector_t *acl, int32_t *parent_cversion)
{
    zk_pending_znode_t parent;
    zk_pending_znode_t znode;
    zk_code_t code;

    if (zk_str_is_null(create->path))
        return ZK_CODE_MARSHALLING_ERROR;
    if (!zk_path_has_parent_form(create->path) || zk_keeper_reserves(replica, create->path))
        return ZK_CODE_BAD_ARGUMENTS;
    code = zk_auth_fix_acl(&replica->options.auth, acl, &create->acl, requester->identities,
                           replica->arena);
    if (code != ZK_CODE_OK)
        return code;
    if (!zk_pending_look(&replica->pending, zk_path_parent(create->path), &parent))
        return ZK_CODE_NO_NODE;
    if (!allows(replica, &parent, ZK_PERM_CREATE, requester))
        return ZK_CODE_NO_AUTH;
    *path = create->path;
    if (is_sequential(create->flags)) {
        *path = sequence_path(replica, create->path, parent.stat.cversion);
        if (parent.stat.cversion >= SEQUENCE_WARNED_FROM)
            zk_log_message_sequence(replica, zk_path_parent(create->path), parent.stat.cversion);
    }
    if (!zk_path_is_valid(*path))
        return ZK_CODE_BAD_ARGUMENTS;
    if (zk_pending_look(&replica->pending, *path, &znode))
        return ZK_CODE_NODE_EXISTS;
    if (zk_prepare_is_ephemeral(replica, &parent))
        return ZK_CODE_NO_CHILDREN_FOR_EPHEMERALS;
    if (zk_quota_refuses(*path, create->data, true))
        return ZK_CODE_BAD_ARGUMENTS;
    if (zk_quota_counts_at(*path))
        zk_heartbeat_announce_pause(replica->zab, zk_tree_count(replica->tree) / COUNTED_ZNODES_PER_MS,
                                    &replica->outputs);
    *parent_cversion = next_int(parent.stat.cversion);
    code = check_quota(replica, *path, 1, (int64_t)zk_str_size(create->data));
    if (code != ZK_CODE_OK)
        return code;
    return check_memory(replica, *path, zk_str_size(*path) + zk_str_size(create->data), acl);
}

static int64_t owner_of(const zk_requester_t *requester, int32_t type,
                        const zk_create_ttl_request_t *create)
{
    if (type == ZK_OP_CREATE_CONTAINER)
        return ZK_OWNER_CONTAINER;
    if (type == ZK_OP_CREATE_TTL)
        return zk_owner_for_ttl(create->ttl);
    return is_ephemeral(create->flags) ? requester->session_id : 0;
}

static void fill_create(zk_txn_body_t *body, int32_t type, const zk_create_ttl_request_t *create,
                        zk_str_t path, const zk_acl_vector_t *acl, int32_t parent_cversion)
{
    if (type == ZK_OP_CREATE_CONTAINER) {
        body->create_container.path = path;
        body->create_container.data = create->data;
        body->create_container.acl = *acl;
        body->create_container.parent_cversion = parent_cversion;
    } else if (type == ZK_OP_CREATE_TTL) {
        body->create_ttl.path = path;
        body->create_ttl.data = create->data;
        body->create_ttl.acl = *acl;
        body->create_ttl.parent_cversion = parent_cversion;
        body->create_ttl.ttl = create->ttl;
    } else {
        body->create.path = path;
        body->create.data = create->data;
        body->create.acl = *acl;
        body->create.ephemeral = is_ephemeral(create->flags);
        body->create.parent_cversion = parent_cversion;
    }
}

zk_code_t zk_prepare_create(zk_replica_t *replica, const zk_requester_t *requester, int32_t type,
                            const zk_create_ttl_request_t *create, zk_txn_body_t *body,
                            int32_t *txn_type)
{
    zk_acl_vector_t acl;
    zk_str_t path;
    int32_t parent_cversion;
    zk_code_t code;

    code = check_mode(replica, type, create->flags, create->ttl);
    if (code == ZK_CODE_OK)
        code = check_create(replica, requester, create, &path, &acl, &parent_cversion);
    if (code != ZK_CODE_OK)
        return code;
    zk_pending_create(&replica->pending, path, create->data, &acl,
                      owner_of(requester, type, create), parent_cversion);
    warn_of_idle_quota(replica, path, create->data);
    fill_create(body, type, create, path, &acl, parent_cversion);
    *txn_type = type;
    return ZK_CODE_OK;
}

/* ---- delete, setData, setACL, check ---- */

static bool version_fits(int32_t wanted, int32_t current)
{
    return wanted == -1 || wanted == current;
}

static zk_code_t prepare_delete(zk_replica_t *replica, const zk_requester_t *requester,
                                const zk_delete_request_t *request, zk_txn_body_t *body)
{
    zk_pending_znode_t parent;
    zk_pending_znode_t znode;

    if (zk_str_is_null(request->path))
        return ZK_CODE_MARSHALLING_ERROR;
    if (!zk_path_has_parent_form(request->path) || zk_path_is_special(request->path))
        return ZK_CODE_BAD_ARGUMENTS;
    if (!zk_pending_look(&replica->pending, zk_path_parent(request->path), &parent))
        return ZK_CODE_NO_NODE;
    if (!allows(replica, &parent, ZK_PERM_DELETE, requester))
        return ZK_CODE_NO_AUTH;
    if (!zk_pending_look(&replica->pending, request->path, &znode))
        return ZK_CODE_NO_NODE;
    if (!version_fits(request->version, znode.stat.version))
        return ZK_CODE_BAD_VERSION;
    if (znode.num_children > 0)
        return ZK_CODE_NOT_EMPTY;
    zk_pending_delete(&replica->pending, request->path);
    body->delete_.path = request->path;
    return ZK_CODE_OK;
}

static zk_code_t prepare_set_data(zk_replica_t *replica, const zk_requester_t *requester,
                                  const zk_set_data_request_t *request, zk_txn_body_t *body)
{
    zk_pending_znode_t znode;
    zk_code_t code;

    if (!zk_path_is_valid(request->path)) /* false for a null path, too */
        return ZK_CODE_BAD_ARGUMENTS;
    if (!zk_pending_look(&replica->pending, request->path, &znode))
        return ZK_CODE_NO_NODE;
    if (!allows(replica, &znode, ZK_PERM_WRITE, requester))
        return ZK_CODE_NO_AUTH;
    if (zk_quota_refuses(request->path, request->data, false))
        return ZK_CODE_BAD_ARGUMENTS;
    code = check_quota(replica, request->path, 0,
                       (int64_t)zk_str_size(request->data) - znode.data_length);
    if (code != ZK_CODE_OK)
        return code;
    if (!version_fits(request->version, znode.stat.version))
        return ZK_CODE_BAD_VERSION;
    if ((int64_t)zk_str_size(request->data) > (znode.data_length > 0 ? znode.data_length : 0))
        code = check_memory(replica, request->path, zk_str_size(request->data), NULL);
    if (code != ZK_CODE_OK)
        return code;
    warn_of_idle_quota(replica, request->path, request->data);
    body->set_data.path = request->path;
    body->set_data.data = request->data;
    body->set_data.version = next_int(znode.stat.version);
    zk_pending_set_data(&replica->pending, request->path, request->data, body->set_data.version);
    return ZK_CODE_OK;
}

static zk_code_t prepare_set_acl(zk_replica_t *replica, const zk_requester_t *requester,
                                 const zk_set_acl_request_t *request, zk_txn_body_t *body)
{
    zk_pending_znode_t znode;
    zk_code_t code;

    if (!zk_path_is_valid(request->path)) /* false for a null path, too */
        return ZK_CODE_BAD_ARGUMENTS;
    code = zk_auth_fix_acl(&replica->options.auth, &body->set_acl.acl, &request->acl,
                           requester->identities, replica->arena);
    if (code != ZK_CODE_OK)
        return code;
    if (!zk_pending_look(&replica->pending, request->path, &znode))
        return ZK_CODE_NO_NODE;
    if (!allows(replica, &znode, ZK_PERM_ADMIN, requester))
        return ZK_CODE_NO_AUTH;
    if (!version_fits(request->version, znode.stat.aversion))
        return ZK_CODE_BAD_VERSION;
    if (!zk_acl_is_known(zk_tree_acls(replica->tree), &body->set_acl.acl))
        code = check_memory(replica, request->path, 0, &body->set_acl.acl);
    if (code != ZK_CODE_OK)
        return code;
    body->set_acl.path = request->path;
    body->set_acl.version = next_int(znode.stat.aversion);
    zk_pending_set_acl(&replica->pending, request->path, &body->set_acl.acl, body->set_acl.version);
    return ZK_CODE_OK;
}

zk_code_t zk_prepare_check(zk_replica_t *replica, const zk_requester_t *requester,
                           const zk_check_version_request_t *request, zk_txn_body_t *body)
{
    zk_pending_znode_t znode;

    if (!zk_path_is_valid(request->path)) /* false for a null path, too */
        return ZK_CODE_BAD_ARGUMENTS;
    if (!zk_pending_look(&replica->pending, request->path, &znode))
        return ZK_CODE_NO_NODE;
    if (!allows(replica, &znode, ZK_PERM_READ, requester))
        return ZK_CODE_NO_AUTH;
    if (!version_fits(request->version, znode.stat.version))
        return ZK_CODE_BAD_VERSION;
    body->check.path = request->path;
    body->check.version = next_int(znode.stat.version);
    return ZK_CODE_OK;
}

/* ---- any operation ---- */

/* The switch below has no default, so a write without a case does not compile. */
#pragma GCC diagnostic error "-Wswitch"

zk_code_t zk_prepare_operation(zk_replica_t *replica, const zk_requester_t *requester, const zk_multi_op_t *op,
                               zk_txn_body_t *body, int32_t *txn_type)
{
    zk_create_ttl_request_t ttl;

    *txn_type = op->type;
    if (zk_prepare_is_too_new(replica, op->type))
        return ZK_CODE_UNIMPLEMENTED;
    switch ((zk_write_opcode_t)op->type) {
    case ZK_OP_CREATE_WRITE:
    case ZK_OP_CREATE2_WRITE:
    case ZK_OP_CREATE_CONTAINER_WRITE:
        ttl = (zk_create_ttl_request_t){op->request.create.path, op->request.create.data, op->request.create.acl,
                                        op->request.create.flags, -1};
        return zk_prepare_create(replica, requester, op->type, &ttl, body, txn_type);
    case ZK_OP_CREATE_TTL_WRITE:
        return zk_prepare_create(replica, requester, op->type, &op->request.create_ttl, body, txn_type);
    case ZK_OP_DELETE_WRITE:
        return prepare_delete(replica, requester, &op->request.delete_, body);
    case ZK_OP_SET_DATA_WRITE:
        return prepare_set_data(replica, requester, &op->request.set_data, body);
    case ZK_OP_SET_ACL_WRITE:
        return prepare_set_acl(replica, requester, &op->request.set_acl, body);
    case ZK_OP_CHECK_WRITE:
        return zk_prepare_check(replica, requester, &op->request.check, body);
    case ZK_OP_RECONFIG_WRITE:
        return zk_config_node_change(replica, requester, &op->request.reconfig, body);
    case ZK_OP_CHECK_NOT_EXISTS_WRITE:
        return zk_prepare_check_not_exists(replica, requester, &op->request.check, body, txn_type);
    case ZK_OP_CHECK_STAT_WRITE:
        return zk_prepare_check_stat(replica, requester, &op->request.check_stat, body, txn_type);
    case ZK_OP_CREATE_IF_NOT_EXISTS_WRITE:
        return zk_prepare_create_if_not_exists(replica, requester, &op->request.create, body, txn_type);
    case ZK_OP_MULTI_WRITE:
    case ZK_OP_REMOVE_RECURSIVE_WRITE:
        break; /* these have several entries: prepare_multi.c */
    }
    return ZK_CODE_UNIMPLEMENTED;
}
