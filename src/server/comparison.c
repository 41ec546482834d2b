/* comparison.c -- compares the effect of each txn here with that at the leader, by digests.
 *
 * Facts: upstream DataTree.java (compareDigest), DigestCalculator.java. */
#include "server/comparison.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "server/server_internal.h"
#include "tree/acl.h"
#include "tree/digest.h"
#include "wire/opcode.h"

/* The path that TXN changes, of a multi the first; null: none. */
static zk_str_t path_of(const zk_txn_decoded_t *txn)
{
    const zk_multi_txn_t *multi = &txn->body.multi;
    zk_reader_t reader;

    switch (txn->header.type) {
    case ZK_OP_CREATE_SESSION:
    case ZK_OP_CLOSE_SESSION:
    case ZK_OP_ERROR:
        return ZK_STR_NULL;
    case ZK_OP_MULTI:
        if (multi->txns.count <= 0 || multi->txns.items[0].type == ZK_OP_ERROR)
            return ZK_STR_NULL;
        reader = zk_reader(multi->txns.items[0].data.data, zk_str_size(multi->txns.items[0].data));
        return zk_read_str(&reader);
    default:
        return txn->body.create.path; /* every other body begins with its path */
    }
}

static void note_wrong(zk_comparison_t *comparison, const zk_txn_decoded_t *txn)
{
    zk_str_t path = path_of(txn);
    const char *operation = zk_opcode_name(txn->header.type);

    comparison->wrong.zxid = txn->header.zxid;
    comparison->wrong.operation = operation != NULL ? operation : "transaction";
    if (zk_str_is_null(path))
        snprintf(comparison->wrong.path, sizeof(comparison->wrong.path), "0x%" PRIx64,
                 (uint64_t)txn->header.client_id);
    else
        snprintf(comparison->wrong.path, sizeof(comparison->wrong.path), "%.*s", path.length,
                 path.data);
}

void zk_comparison_measure(zk_comparison_t *comparison, const zk_txn_header_t *header,
                           int64_t wall_ms)
{
    int64_t took_ms = wall_ms - header->time;
    int64_t epoch = header->zxid >> 32;

    if (comparison->epoch != epoch) { /* another leader, whose clock differs */
        comparison->epoch = epoch;
        comparison->quickest_ms = comparison->slowest_ms = took_ms;
    }
    if (took_ms < comparison->quickest_ms)
        comparison->quickest_ms = took_ms;
    if (took_ms > comparison->slowest_ms)
        comparison->slowest_ms = took_ms;
    if (comparison->slowest_ms - comparison->quickest_ms > comparison->lag_ms)
        comparison->lag_ms = comparison->slowest_ms - comparison->quickest_ms;
}

/* The error in a Java leader's digest if the request for this operation had the container flag, which the txn does not
 * record: the leader creates a persistent znode, but counts a container (PrepRequestProcessor.pRequest2TxnCreate). */
static uint64_t create_error(const zk_txn_header_t *header, int32_t type, const zk_txn_body_t *body)
{
    const zk_stat_persisted_t persistent = {.czxid = header->zxid, .mzxid = header->zxid, .pzxid = header->zxid,
                                            .ctime = header->time, .mtime = header->time};
    zk_stat_persisted_t container = persistent;
    uint32_t base;

    if ((type != ZK_OP_CREATE && type != ZK_OP_CREATE2) || body->create.ephemeral || zk_str_is_null(body->create.path))
        return 0;
    container.ephemeral_owner = ZK_OWNER_CONTAINER;
    base = zk_digest_base(body->create.path, body->create.data);
    return (uint64_t)zk_digest_znode(base, &container) - zk_digest_znode(base, &persistent);
}

/* Check TXN, after which the leader's digest is off by DRIFT; false if TXN had another effect here.  A Java leader
 * carries the error of a create forward until it has no txn in flight.  Meanwhile, writes to that znode change the
 * error, so other differences prove nothing until the digests agree again. */
static bool accept_drift(zk_comparison_t *comparison, const zk_txn_decoded_t *txn, uint64_t drift)
{
    uint64_t error = drift == 0 ? 0 : create_error(&txn->header, txn->header.type, &txn->body);

    if (drift == error)
        comparison->unverified_zxid = 0;
    else if (comparison->drift == 0)
        return false;
    else if (drift != comparison->drift && drift != comparison->drift + error && comparison->unverified_zxid == 0)
        comparison->unverified_zxid = txn->header.zxid;
    comparison->drift = drift;
    return true;
}

/* True if TXN is a multi that may have had such a create.  Its error cannot be predicted: any subset of the creates may
 * have had the flag. */
static bool is_multi_with_create(const zk_txn_decoded_t *txn)
{
    const zk_multi_txn_t *multi = &txn->body.multi;

    for (int32_t i = 0; txn->header.type == ZK_OP_MULTI && i < multi->txns.count; i++)
        if (multi->txns.items[i].type == ZK_OP_CREATE || multi->txns.items[i].type == ZK_OP_CREATE2)
            return true;
    return false;
}

void zk_comparison_take(zk_comparison_t *comparison, const zk_txn_decoded_t *txn, uint64_t digest,
                        bool is_exact)
{
    bool has_digest = txn->has_digest && txn->digest.version == ZK_DIGEST_VERSION;
    uint64_t offset = (uint64_t)txn->digest.tree_digest - digest;

    /* The leader's first digest may have been wrong if the difference disappears, or if clients send such creates. */
    if (comparison->began_different && has_digest && is_exact && (offset == 0 || comparison->drift != 0))
        comparison->is_ambiguous = true;
    if (comparison->wrong.zxid != 0)
        return;
    comparison->applied++;
    if (!has_digest && txn->header.type != ZK_OP_ERROR)
        comparison->undigested++;
    if (!has_digest || !is_exact)
        return;
    if (!comparison->has_compared) {
        comparison->has_compared = true;
        comparison->first_zxid = txn->header.zxid;
        comparison->began_different = !accept_drift(comparison, txn, offset);
        comparison->offset = comparison->began_different ? offset : 0;
        comparison->is_ambiguous = comparison->began_different && is_multi_with_create(txn);
    } else if (!accept_drift(comparison, txn, offset - comparison->offset)) {
        note_wrong(comparison, txn);
        comparison->is_ambiguous |= is_multi_with_create(txn);
        return;
    }
    comparison->equal++;
}

/* ---- in a server ---- */

static void applied(void *baton, const zk_txn_decoded_t *txn, uint64_t digest, bool is_exact)
{
    const zk_server_t *server = baton;

    zk_comparison_take(server->comparison, txn, digest, is_exact);
    if (server->comparison->is_following) /* earlier ones waited for the snapshot */
        zk_comparison_measure(server->comparison, &txn->header, server->wall_ms);
}

void zk_server_compare(zk_server_t *server, zk_comparison_t *comparison)
{
    server->comparison = comparison;
    comparison->leader = -1;
    zk_replica_set_applied(server->replica, applied, server);
}

void zk_comparison_look(zk_comparison_t *comparison, const zk_server_t *server)
{
    const zk_zab_t *zab = zk_replica_zab(server->replica);
    const zk_tree_t *tree = zk_replica_tree(server->replica);

    comparison->mono_ms = server->mono_ms;
    comparison->is_following =
        zk_replica_is_serving(server->replica) && zk_zab_state(zab) == ZK_SERVER_OBSERVING;
    comparison->is_loading = zk_zab_phase(zab) == ZK_ZAB_SYNCHRONIZATION;
    comparison->leader = zk_zab_leader(zab);
    comparison->znodes = zk_tree_count(tree);
    comparison->ttls = zk_tree_ttls_count(tree);
    comparison->sessions = zk_session_count(zk_replica_sessions(server->replica));
    comparison->look(comparison->baton);
}

/* ---- at the end ---- */

static void add_scheme(zk_comparison_t *comparison, zk_str_t scheme)
{
    char *all = comparison->schemes;
    size_t length = strlen(all), size = zk_str_size(scheme);
    const char *at, *end;

    if (size == 0)
        return;
    for (at = all; (end = strchr(at, ' ')) != NULL; at = end + 1)
        if ((size_t)(end - at) == size && memcmp(at, scheme.data, size) == 0)
            return;
    if (length + size + 1 < sizeof(comparison->schemes))
        snprintf(all + length, sizeof(comparison->schemes) - length, "%.*s ", scheme.length,
                 scheme.data);
}

static void list_schemes(zk_comparison_t *comparison, zk_tree_t *tree)
{
    zk_buffer_t lists = ZK_BUFFER_INIT;
    zk_reader_t reader;
    int32_t count, entries;

    zk_acl_table_encode(zk_tree_acls(tree), &lists);
    reader = zk_reader(zk_buffer_bytes(&lists), zk_buffer_size(&lists));
    for (count = zk_read_int(&reader); count > 0 && !reader.failed; count--) {
        (void)zk_read_long(&reader); /* its id */
        for (entries = zk_read_int(&reader); entries > 0 && !reader.failed; entries--) {
            (void)zk_read_int(&reader); /* the permissions */
            add_scheme(comparison, zk_read_str(&reader));
            (void)zk_read_str(&reader);
        }
    }
    zk_buffer_free(&lists);
}

static void find_longest(zk_comparison_t *comparison, const zk_tree_t *tree)
{
    const zk_znode_t *longest = zk_tree_find(tree, zk_str("/"));
    const zk_znode_t *znode;
    zk_buffer_t path = ZK_BUFFER_INIT;

    for (znode = longest; znode != NULL; znode = zk_znode_next_below(NULL, znode))
        if (zk_str_size(zk_znode_data(znode)) > zk_str_size(zk_znode_data(longest)))
            longest = znode;
    zk_znode_path(longest, &path);
    comparison->longest_bytes = (int64_t)zk_str_size(zk_znode_data(longest));
    snprintf(comparison->longest_path, sizeof(comparison->longest_path), "%.*s",
             (int)zk_buffer_size(&path), (const char *)zk_buffer_bytes(&path));
    zk_buffer_free(&path);
}

void zk_server_compared(zk_server_t *server)
{
    zk_tree_t *tree = zk_replica_tree(server->replica);

    list_schemes(server->comparison, tree);
    find_longest(server->comparison, tree);
}
