/* config_node.c -- keeps /zookeeper/config, the znode from which clients read the server list, and
 * makes a txn of a request to change it.
 *
 * Each member of an ensemble writes the server list into its own tree when it begins to serve, and
 * the txn of a change writes the new one; the znode is outside the digest.  Any older content, from
 * a snapshot or another program, is replaced.  A standalone server leaves the znode as it is.
 *
 * Facts: upstream ZKDatabase.initConfigInZKDatabase, PrepRequestProcessor (reconfig). */
#include "replica/writes/config_node.h"

#include <inttypes.h>
#include <string.h>

#include "base/log.h"
#include "base/mutation.h"
#include "membership/change.h"
#include "membership/voters.h"
#include "replica/replica_internal.h"

static const char config_path[] = "/zookeeper/config";

/* Returns a reference to SERVERS as clients see it.  A static list that has the client port of every other server gets
 * this server's too: Solr fails on a list with only some ports, and Curator drops a server without one. */
static zk_server_list_t *published_list(const zk_replica_t *replica, const zk_server_list_t *servers)
{
    const zk_member_t *self = zk_server_list_find(servers, replica->options.zab.self);
    bool adds_port = self != NULL && servers->version == 0 && servers->count > 1 && replica->options.client_port > 0;
    size_t size = (size_t)servers->count * sizeof(zk_member_t);
    zk_server_list_t *list;
    zk_member_t *members;

    for (int32_t i = 0; adds_port && i < servers->count; i++)
        adds_port = zk_member_has_port(&servers->members[i], false) == (&servers->members[i] != self);
    if (!adds_port)
        return zk_server_list_hold(servers);
    members = memcpy(zk_malloc(size), servers->members, size);
    members[self - servers->members].client_host = "0.0.0.0";
    members[self - servers->members].client_port = replica->options.client_port;
    list = zk_server_list_create(members, servers->count, servers->is_hierarchical, servers->version);
    zk_free(members);
    return list;
}

void zk_config_node_write(zk_replica_t *replica)
{
    zk_server_list_t *servers;

    if (!replica->options.in_ensemble)
        return;
    servers = published_list(replica, zk_zab_servers(replica->zab));
    zk_tree_set_config(replica->tree, servers->text, servers->version, replica->wall_ms);
    zk_server_list_release(servers);
}

void zk_config_node_loaded(zk_replica_t *replica)
{
    const zk_znode_t *znode = zk_tree_find(replica->tree, zk_str(config_path));
    zk_server_list_t *list = NULL;
    zk_note_t note;

    if (!replica->options.reconfig_enabled || !replica->options.in_ensemble || znode == NULL ||
        zk_str_size(zk_znode_data(znode)) == 0 ||
        zk_server_list_parse(&list, zk_znode_data(znode), true, &note) != APR_SUCCESS)
        return;
    zk_zab_load_servers(replica->zab, list);
    zk_server_list_release(list);
}

/* Does REQUESTER have the right to change the list?  Upstream checks it last. */
static bool has_right(zk_replica_t *replica, const zk_requester_t *requester)
{
    zk_pending_znode_t znode;

    return !zk_pending_look(&replica->pending, zk_str(config_path), &znode) ||
           zk_acl_allows(&replica->options.auth, znode.acl, ZK_PERM_WRITE, requester->identities);
}

/* May NEXT have its secure client ports?  ZooKeeper before 3.10 cannot parse such a list, and a leader cannot tell it
 * from 3.10.  The first such list needs word from every voter; an observer that is not connected here cannot be
 * asked. */
static bool admits_secure_ports(const zk_replica_t *replica, const zk_server_list_t *next, zk_note_t *note)
{
    bool is_first = !zk_server_list_has_secure_ports(zk_zab_servers(replica->zab));

    if (!zk_server_list_has_secure_ports(next))
        return true;
    for (int32_t i = 0; i < next->count; i++) {
        const zk_member_t *member = &next->members[i];
        uint32_t features = 0;
        uint64_t link;
        bool follows = zk_zab_find_learner(replica->zab, member->sid, &link, &features);

        if (member->sid == replica->options.zab.self || (follows ? features != 0 : !is_first || member->is_observer))
            continue;
        zk_note(note, APR_SUCCESS, "server %" PRId64 " %s, so it may not understand secure client ports in the list",
                member->sid, follows ? "runs ZooKeeper" : "does not follow this leader");
        return false;
    }
    return true;
}

/* Check that the ensemble can change to NEXT now, and fill the txn's BODY. */
static zk_code_t approve(zk_replica_t *replica, const zk_requester_t *requester,
                         const zk_server_list_t *next, zk_txn_body_t *body, zk_note_t *note)
{
    size_t size = zk_str_size(next->text);

    if (!zk_voters_fit(zk_zab_servers(replica->zab), next)) {
        zk_note(note, APR_SUCCESS, "the old and the new list together have more than %d voters",
                ZK_VOTERS_MAX);
        return ZK_CODE_BAD_ARGUMENTS;
    }
    if (!zk_zab_has_synced(replica->zab, next)) {
        zk_note(note, APR_SUCCESS,
                "Reconfig failed - there must be a connected and synced quorum "
                "in new configuration");
        return ZK_CODE_NEW_CONFIG_NO_QUORUM;
    }
    if (!has_right(replica, requester)) {
        zk_note(note, APR_SUCCESS, "no permission to write %s", config_path);
        return ZK_CODE_NO_AUTH;
    }
    if (!admits_secure_ports(replica, next, note))
        return ZK_CODE_BAD_ARGUMENTS;
    body->set_data.path = zk_str(config_path);
    body->set_data.data = zk_str_n(zk_arena_copy(replica->arena, next->text.data, size), size);
    body->set_data.version = -1;
    return ZK_CODE_OK;
}

zk_code_t zk_config_node_change(zk_replica_t *replica, const zk_requester_t *requester,
                                const zk_reconfig_request_t *request, zk_txn_body_t *body)
{
    const zk_change_rules_t rules = {replica->options.voters_min, replica->options.multi_address};
    zk_server_list_t *next = NULL;
    zk_note_t note = {""};
    zk_code_t code;

    if (!replica->options.reconfig_enabled)
        return ZK_CODE_RECONFIG_DISABLED;
    if (!replica->options.in_ensemble)
        return ZK_CODE_UNIMPLEMENTED;
    if (zk_zab_next_servers(replica->zab) != NULL && !ZK_MUTATION(changes_overlap))
        return ZK_CODE_RECONFIG_IN_PROGRESS;
    code = zk_change_apply(&next, zk_zab_servers(replica->zab), request, &rules,
                           zk_zab_next_zxid(replica->zab), &note);
    if (code == ZK_CODE_OK)
        code = approve(replica, requester, next, body, &note);
    zk_server_list_release(next);
    if (code != ZK_CODE_OK)
        zk_warn("A reconfiguration is refused: %s", note.text);
    return code;
}

enum { TXN_TYPE_AT = 28 }; /* in a txn: after session, cxid, zxid and time */

zk_server_list_t *zk_config_node_list_in(zk_str_t payload)
{
    zk_reader_t reader = zk_reader(payload.data, zk_str_size(payload));
    zk_server_list_t *list = NULL;
    zk_note_t note;

    zk_read_raw(&reader, TXN_TYPE_AT);
    if (zk_read_int(&reader) != ZK_OP_RECONFIG)
        return NULL;
    zk_read_str(&reader); /* the path */
    if (zk_server_list_parse(&list, zk_read_str(&reader), true, &note) == APR_SUCCESS)
        return list;
    zk_error("a reconfiguration sets a server list that does not parse: %s", note.text);
    return NULL;
}
