/* import_write.c -- writes the changes of an import, in as few requests as possible.
 *
 * Operations are collected in a multi, with the versions that were compared.  A change is reported only after the
 * server has applied it.  A multi cannot change ACLs, so these changes come last, when they cannot deny another write.
 *
 * Facts: upstream PrepRequestProcessor checks the entries of a setACL first, then the permission, then the version. */
#include <inttypes.h>
#include <string.h>

#include "base/plat.h"
#include "client/path.h"
#include "client/requests.h"
#include "wire/code.h"
#include "wire/multi.h"
#include "wire/opcode.h"
#include "zkcli/tools.h"
#include "zkcli/transfer/import.h"

enum {
    IMPOSSIBLE_VERSION = -2,
    HEADER_BYTES = 8,       /* of a request */
    MULTI_HEADER_BYTES = 9, /* of an operation */
    SLACK_BYTES = 4096      /* a transaction is a little longer than its request */
};

/* A change that waits for its response. */
typedef struct sent_change {
    zk_import_action_t action;
    int32_t version;
    int64_t line;
    zk_str_t path;
    zk_acl_vector_t acl;
} sent_change_t;

typedef struct zk_import_writer {
    size_t request_bytes_max;
    zk_buffer_t body, operation;
    apr_array_header_t *operations; /* of sent_change_t, for those in `body` */
    zk_arena_t *arena;              /* of their paths */
    apr_array_header_t *acls;       /* of sent_change_t: changed ACLs, and the first create with each ACL */
    zk_map64_t created_acls;        /* by the address of their entries */
    bool only_checks_acls;
} import_writer_t;

void zk_import_writer_create(zk_import_t *import)
{
    apr_pool_t *pool = import->shell->scratch;

    import->writer = apr_palloc(pool, sizeof(*import->writer));
    *import->writer = (import_writer_t){.request_bytes_max = zk_cli_request_bytes_max(import->shell),
                                        .operations = apr_array_make(pool, 64, sizeof(sent_change_t)),
                                        .arena = zk_arena_create(),
                                        .acls = apr_array_make(pool, 64, sizeof(sent_change_t))};
}

void zk_import_writer_destroy(zk_import_t *import)
{
    zk_buffer_free(&import->writer->body);
    zk_buffer_free(&import->writer->operation);
    zk_arena_destroy(import->writer->arena);
    zk_map64_free(&import->writer->created_acls);
}

static sent_change_t remember(const zk_import_change_t *change, zk_import_action_t action, zk_arena_t *arena)
{
    zk_str_t path = change->znode.path;

    path.data = zk_arena_copy(arena, path.data, zk_str_size(path));
    return (sent_change_t){action, change->version, change->line, path, change->znode.acl};
}

/* Report SENT if CODE says that it was applied, or count it if that is unknown. */
static void settle(zk_import_t *import, const sent_change_t *sent, int32_t code)
{
    if (sent->action == ZK_IMPORT_ACTIONS)
        return;
    if (code == ZK_CODE_OK)
        zk_import_report(import, &(zk_import_change_t){.action = sent->action, .znode.path = sent->path});
    import->in_doubt += code == ZK_CODE_CONNECTION_LOSS || code == ZK_CODE_SESSION_EXPIRED ||
                        code == ZK_CODE_OPERATION_TIMEOUT || code == ZK_CODE_MARSHALLING_ERROR;
}

static zk_str_t absolute(zk_import_t *import, zk_str_t path)
{
    zk_arena_reset(import->shell->arena);
    return zk_client_path_absolute(zk_client_chroot(import->shell->client), path, import->shell->arena);
}

/* ---- the multi ---- */

static void on_written(void *baton, size_t is_multi, int32_t code, zk_str_t body)
{
    zk_import_t *import = baton;
    const apr_array_header_t *operations = import->writer->operations;
    const sent_change_t *sent = (const void *)operations->elts;
    size_t failed = 0;

    if (code == ZK_CODE_OK && is_multi)
        code = zk_multi_failure(body, &failed);
    for (int i = 0; i < operations->nelts; i++)
        settle(import, &sent[i], code);
    sent += failed < (size_t)operations->nelts ? failed : 0;
    if (code != ZK_CODE_OK)
        zk_import_fail(import, sent->line, code, sent->path);
}

static bool fits(const import_writer_t *writer, size_t bytes)
{
    return bytes + SLACK_BYTES <= writer->request_bytes_max;
}

/* Send the collected operations.  One that is too large for a multi becomes a request of its own. */
static void flush(zk_import_t *import)
{
    import_writer_t *writer = import->writer;
    zk_pipeline_t pipeline = {.channel = zk_client_channel(import->shell->client), .baton = import};
    bool is_multi = fits(writer, zk_buffer_size(&writer->body));
    int32_t opcode = ZK_OP_MULTI;

    if (writer->operations->nelts == 0 || import->has_failed)
        return;
    if (is_multi) {
        zk_multi_end_encode(&writer->body);
    } else {
        opcode = (int32_t)zk_get_u32(zk_buffer_bytes(&writer->body));
        zk_buffer_consume(&writer->body, MULTI_HEADER_BYTES);
    }
    zk_pipeline_send_raw(&pipeline, opcode,
                         zk_str_n((const char *)zk_buffer_bytes(&writer->body), zk_buffer_size(&writer->body)),
                         on_written, is_multi);
    while (pipeline.in_flight > 0) {
        zk_cli_show_progress(import->shell, "%s: writing, %" PRId64 " znodes", import->command, import->znodes);
        pipeline.channel.step(pipeline.channel.owner);
    }
    zk_pipeline_finish(&pipeline);
    zk_buffer_clear(&writer->body);
    apr_array_clear(writer->operations);
    zk_arena_reset(writer->arena);
}

static size_t encode(import_writer_t *writer, int32_t opcode, const zk_record_desc_t *desc, const void *record)
{
    zk_buffer_clear(&writer->operation);
    zk_multi_header_encode(&writer->operation, opcode, false, -1);
    zk_record_encode(desc, record, &writer->operation);
    return zk_buffer_size(&writer->operation);
}

/* Add the operation that was encoded last.  Its success is reported as ACTION. */
static void add(zk_import_t *import, const zk_import_change_t *change, zk_import_action_t action)
{
    import_writer_t *writer = import->writer;

    if (!fits(writer, zk_buffer_size(&writer->body) + zk_buffer_size(&writer->operation))) {
        import->is_too_large = true;
        if (import->streams)
            flush(import);
    }
    if (import->has_failed || (import->is_too_large && !import->streams))
        return;
    zk_buffer_append(&writer->body, zk_buffer_bytes(&writer->operation), zk_buffer_size(&writer->operation));
    APR_ARRAY_PUSH(writer->operations, sent_change_t) = remember(change, action, writer->arena);
}

static size_t encode_create(zk_import_t *import, const zk_export_line_t *znode, zk_str_t data)
{
    zk_create_ttl_request_t ttl = {absolute(import, znode->path), data, znode->acl, ZK_CREATE_TTL, znode->ttl_ms};
    bool is_container = znode->kind == ZK_CLI_KIND_CONTAINER;
    zk_create_request_t plain = {ttl.path, data, ttl.acl, is_container ? ZK_CREATE_CONTAINER : ZK_CREATE_PERSISTENT};

    if (znode->kind == ZK_CLI_KIND_TTL)
        return encode(import->writer, ZK_OP_CREATE_TTL, &zk_record_create_ttl_request, &ttl);
    return encode(import->writer, is_container ? ZK_OP_CREATE_CONTAINER : ZK_OP_CREATE, &zk_record_create_request,
                  &plain);
}

static void update(zk_import_t *import, const zk_import_change_t *change, int32_t version)
{
    zk_set_data_request_t request = {absolute(import, change->znode.path), change->znode.data, version};

    encode(import->writer, ZK_OP_SET_DATA, &zk_record_set_data_request, &request);
    add(import, change, change->action);
}

/* A create has an ACL too, so a value that setData accepts can be too long for it.  Such a znode is created without
 * data and then filled, or else deleted again. */
static void create(zk_import_t *import, const zk_import_change_t *change)
{
    size_t bytes = encode_create(import, &change->znode, change->znode.data) - MULTI_HEADER_BYTES + HEADER_BYTES;

    if (bytes <= import->writer->request_bytes_max || !import->streams) {
        add(import, change, ZK_IMPORT_CREATE);
        return;
    }
    encode_create(import, &change->znode, ZK_STR_NULL);
    add(import, change, ZK_IMPORT_ACTIONS);
    flush(import);
    if (import->has_failed)
        return;
    update(import, change, 0);
    flush(import);
    if (import->has_failed)
        zk_client_delete(import->shell->client, change->znode.path, 0, import->shell->arena);
}

/* Each child is created and deleted in one transaction, so that no other client can read it. */
static void raise_counter(zk_import_t *import, const zk_import_change_t *change)
{
    import_writer_t *writer = import->writer;
    zk_str_t parent = absolute(import, change->znode.path);
    zk_buffer_t child = ZK_BUFFER_INIT;
    zk_create_request_t creation = {.data = zk_str(""), .acl = zk_client_acl_open()};
    zk_delete_request_t deletion = {.version = -1};

    zk_buffer_printf(&child, "%.*s/counter-%08" PRIx32, parent.length > 1 ? (int)parent.length : 0, parent.data,
                     (uint32_t)import->seed);
    creation.path = deletion.path = zk_str_n((const char *)zk_buffer_bytes(&child), zk_buffer_size(&child));
    encode(writer, ZK_OP_CREATE, &zk_record_create_request, &creation);
    zk_multi_header_encode(&writer->operation, ZK_OP_DELETE, false, -1);
    zk_record_encode(&zk_record_delete_request, &deletion, &writer->operation);
    for (int32_t i = 0; i < change->znode.next_sequence && !import->has_failed && !plat_interrupt_seen(); i++) {
        add(import, change, i == 0 ? ZK_IMPORT_RAISE_COUNTER : ZK_IMPORT_ACTIONS);
        if (import->is_too_large && !import->streams)
            break;
        APR_ARRAY_PUSH(writer->operations, sent_change_t) = remember(change, ZK_IMPORT_ACTIONS, writer->arena);
    }
    zk_buffer_free(&child);
}

void zk_import_write(zk_import_t *import, const zk_import_change_t *change)
{
    import_writer_t *writer = import->writer;

    if (import->only_shows) {
        zk_import_report(import, change);
    } else if (change->action == ZK_IMPORT_CREATE) {
        if (!import->streams && zk_map64_set(&writer->created_acls, (uintptr_t)change->znode.acl.items, writer) == NULL)
            APR_ARRAY_PUSH(writer->acls, sent_change_t) = remember(change, change->action, import->arena);
        create(import, change);
    } else if (change->action == ZK_IMPORT_UPDATE) {
        update(import, change, change->version);
    } else if (change->action == ZK_IMPORT_DELETE) {
        zk_delete_request_t request = {absolute(import, change->znode.path), change->version};

        encode(writer, ZK_OP_DELETE, &zk_record_delete_request, &request);
        add(import, change, ZK_IMPORT_DELETE);
    } else if (change->action == ZK_IMPORT_SET_ACL) {
        APR_ARRAY_PUSH(writer->acls, sent_change_t) = remember(change, change->action, import->arena);
    } else {
        raise_counter(import, change);
    }
}

/* ---- ACLs ---- */

static void on_acl_set(void *baton, size_t item, int32_t code, zk_str_t body)
{
    zk_import_t *import = baton;
    const sent_change_t *sent = &APR_ARRAY_IDX(import->writer->acls, item, sent_change_t);
    int32_t expected = sent->action == ZK_IMPORT_CREATE ? ZK_CODE_NO_NODE : ZK_CODE_BAD_VERSION;

    (void)body;
    if (!import->writer->only_checks_acls)
        settle(import, sent, code);
    if (code != (import->writer->only_checks_acls ? expected : ZK_CODE_OK))
        zk_import_fail(import, sent->line, code, sent->path);
}

/* A check is a setACL that cannot succeed: the version is impossible, or the znode is missing. */
static void send_acls(zk_import_t *import, bool only_checks)
{
    import_writer_t *writer = import->writer;
    zk_pipeline_t pipeline = {.channel = zk_client_channel(import->shell->client), .baton = import};

    writer->only_checks_acls = only_checks;
    for (int i = 0; i < writer->acls->nelts && !import->has_failed && !plat_interrupt_seen(); i++) {
        const sent_change_t *sent = &APR_ARRAY_IDX(writer->acls, i, sent_change_t);
        zk_set_acl_request_t request = {absolute(import, sent->path), sent->acl,
                                        only_checks ? IMPOSSIBLE_VERSION : sent->version};

        if (sent->action == ZK_IMPORT_SET_ACL || (only_checks && import->is_too_large))
            zk_pipeline_send(&pipeline, ZK_OP_SET_ACL, &zk_record_set_acl_request, &request, on_acl_set, (size_t)i);
    }
    zk_pipeline_finish(&pipeline);
}

void zk_import_check_acls(zk_import_t *import)
{
    send_acls(import, true);
}

void zk_import_commit(zk_import_t *import)
{
    flush(import);
    send_acls(import, false);
}
