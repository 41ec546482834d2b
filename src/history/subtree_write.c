/* subtree_write.c -- writes the differences of a subtree, in as few transactions as possible.
 *
 * Operations are collected in multi requests: what fits into one is restored as a whole or not at
 * all.  Existing znodes are changed only if they still have the version that was compared, so
 * nothing that a client wrote meanwhile is lost.  Each ACL of an existing znode is a separate request, because
 * a multi cannot change ACLs; the right to do so is checked before the first write.
 *
 * If no entry of an ACL grants a permission that the writes need, such as CREATE, the entries with ADMIN get it until
 * all is written.  They could grant it to themselves anyway.
 *
 * The number of the next sequential znode is that of the children ever created.  Where it would be
 * lower than it was, a child is created and deleted as often as necessary, in the transaction that
 * creates the parent as far as there is room. */
#include "history/subtree.h"

#include <string.h>

#include "wire/code.h"
#include "wire/codec.h"
#include "wire/multi.h"
#include "wire/opcode.h"

/* The default of jute.maxbuffer is 1 MB; the transaction is a little longer than the request. */
#define MULTI_BYTES_MAX ((size_t)700 << 10)
#define COUNTER_CHILD "zktool-counter"

enum { IMPOSSIBLE_VERSION = -2 };

typedef struct writer {
    zk_subtree_t *put;
    zk_pipeline_t pipeline;
    int32_t code;  /* of the first failure */
    size_t failed; /* its item */
    zk_buffer_t body;
    zk_buffer_t owners; /* index of the item of each operation in BODY, a size_t */
    zk_buffer_t child;  /* path of the child that uses up numbers */
    zk_buffer_t acl;    /* entries of the last interim ACL */
    int64_t transactions;
} writer_t;

/* ---- requests ---- */

static void note_response(writer_t *writer, size_t item, int32_t code)
{
    if (code == ZK_CODE_OK) {
        writer->transactions++;
    } else if (writer->code == ZK_CODE_OK) {
        writer->code = code;
        writer->failed = item;
    }
}

static void on_multi(void *baton, size_t operation, int32_t code, zk_str_t body)
{
    writer_t *writer = baton;
    size_t owner;

    if (code == ZK_CODE_OK)
        code = zk_multi_failure(body, &operation);
    if (operation >= zk_buffer_size(&writer->owners) / sizeof(owner))
        operation = 0;
    memcpy(&owner, zk_buffer_bytes(&writer->owners) + operation * sizeof(owner), sizeof(owner));
    note_response(writer, owner, code);
}

/* Wait for all responses, and report the first failure. */
static apr_status_t finish(writer_t *writer, zk_note_t *note)
{
    zk_subtree_t *put = writer->put;

    zk_pipeline_finish(&writer->pipeline);
    if (writer->code == ZK_CODE_OK)
        return APR_SUCCESS;
    put->refusal = writer->code;
    return zk_note(note, APR_EGENERAL, "cannot write '%s': %s", zk_subtree_path(put, &put->items[writer->failed]),
                   zk_code_text(writer->code));
}

bool zk_subtree_was_overtaken(const zk_subtree_t *put)
{
    return put->refusal == ZK_CODE_NODE_EXISTS || put->refusal == ZK_CODE_BAD_VERSION ||
           put->refusal == ZK_CODE_NO_NODE;
}

/* Send the operations collected so far. */
static apr_status_t flush(writer_t *writer, zk_note_t *note)
{
    zk_buffer_t *body = &writer->body;
    apr_status_t rv;

    if (zk_buffer_size(body) == 0)
        return APR_SUCCESS;
    zk_multi_end_encode(body);
    zk_pipeline_send_raw(&writer->pipeline, ZK_OP_MULTI,
                         zk_str_n((const char *)zk_buffer_bytes(body), zk_buffer_size(body)), on_multi, 0);
    rv = finish(writer, note);
    zk_buffer_clear(body);
    zk_buffer_clear(&writer->owners);
    return rv;
}

/* Add an operation of ITEM that takes about SIZE bytes more than usual. */
static apr_status_t add(writer_t *writer, size_t item, int32_t type, const zk_record_desc_t *desc,
                        const void *record, size_t size, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;

    if (zk_buffer_size(&writer->body) + size > MULTI_BYTES_MAX)
        rv = flush(writer, note);
    zk_buffer_append(&writer->owners, &item, sizeof(item));
    zk_multi_header_encode(&writer->body, type, false, -1);
    zk_record_encode(desc, record, &writer->body);
    return rv;
}

/* ---- ACLs ---- */

static const zk_acl_vector_t *old_acl(const zk_subtree_item_t *item)
{
    return &zk_znode_acl(item->znode)->acl;
}

/* What the writes need on the znode of ITEM. */
static int32_t needed_perms(const zk_subtree_item_t *item)
{
    return (item->created_children > 0 ? ZK_PERM_CREATE : 0) |
           (item->skipped_numbers > 0 ? ZK_PERM_CREATE | ZK_PERM_DELETE : 0) |
           (item->has_other_data ? ZK_PERM_WRITE : 0);
}

/* Is an interim ACL both necessary and possible? */
static bool needs_interim_acl(const zk_subtree_item_t *item)
{
    int32_t old = zk_subtree_perms(old_acl(item));
    int32_t needed = needed_perms(item);

    if (item->is_above && !item->is_missing)
        return false;
    return (needed & ~(item->is_missing ? old : item->perms)) != 0 &&
           ((needed & ~old) == 0 || (old & ZK_PERM_ADMIN) != 0);
}

/* What the interim ACL of ITEM has to add to the old one; 0 without one. */
static int32_t added_perms(const zk_subtree_item_t *item)
{
    return needs_interim_acl(item) ? needed_perms(item) & ~zk_subtree_perms(old_acl(item)) : 0;
}

/* The old ACL of ITEM with what an interim one adds, until the next call. */
static zk_acl_vector_t interim_acl(writer_t *writer, const zk_subtree_item_t *item)
{
    zk_acl_vector_t acl = *old_acl(item);
    size_t size = (size_t)acl.count * sizeof(*acl.items);
    int32_t added = added_perms(item);
    int32_t i;

    if (added == 0)
        return acl;
    zk_buffer_clear(&writer->acl);
    acl.items = memcpy(zk_buffer_extend(&writer->acl, size), acl.items, size);
    for (i = 0; i < acl.count; i++)
        if ((acl.items[i].perms & ZK_PERM_ADMIN) != 0)
            acl.items[i].perms |= added;
    return acl;
}

static void send_acl(writer_t *writer, size_t i, zk_acl_vector_t acl, int32_t version, zk_pipeline_done_fn_t *done)
{
    const zk_set_acl_request_t record = {zk_str(zk_subtree_path(writer->put, &writer->put->items[i])), acl, version};

    zk_pipeline_send(&writer->pipeline, ZK_OP_SET_ACL, &zk_record_set_acl_request, &record, done, i);
}

static void on_acl_set(void *baton, size_t i, int32_t code, zk_str_t body)
{
    writer_t *writer = baton;

    (void)body;
    writer->put->items[i].aversion += code == ZK_CODE_OK;
    note_response(writer, i, code);
}

static void on_acl_checked(void *baton, size_t i, int32_t code, zk_str_t body)
{
    (void)body;
    if (code != ZK_CODE_BAD_VERSION)
        note_response(baton, i, code);
}

/* May all ACLs that exist be changed?  Servers check the right before the version. */
static apr_status_t check_acl_rights(writer_t *writer, zk_note_t *note)
{
    for (size_t i = 0; i < writer->put->count && writer->code == ZK_CODE_OK; i++) {
        const zk_subtree_item_t *item = &writer->put->items[i];

        if (!item->is_missing && (item->has_other_acl || needs_interim_acl(item)))
            send_acl(writer, i, *old_acl(item), IMPOSSIBLE_VERSION, on_acl_checked);
    }
    return finish(writer, note);
}

/* Give an interim ACL to the znodes that exist and need one. */
static apr_status_t set_interim_acls(writer_t *writer, zk_note_t *note)
{
    for (size_t i = 0; i < writer->put->count && writer->code == ZK_CODE_OK; i++) {
        const zk_subtree_item_t *item = &writer->put->items[i];

        if (!item->is_missing && needs_interim_acl(item))
            send_acl(writer, i, interim_acl(writer, item), item->aversion, on_acl_set);
    }
    return finish(writer, note);
}

static apr_status_t set_old_acls(writer_t *writer, zk_note_t *note)
{
    for (size_t i = 0; i < writer->put->count && writer->code == ZK_CODE_OK; i++) {
        const zk_subtree_item_t *item = &writer->put->items[i];

        if (needs_interim_acl(item) ? added_perms(item) != 0 : item->has_other_acl)
            send_acl(writer, i, *old_acl(item), item->aversion, on_acl_set);
    }
    return finish(writer, note);
}

/* ---- one znode ---- */

static apr_status_t create(writer_t *writer, size_t i, zk_note_t *note)
{
    const zk_znode_t *znode = writer->put->items[i].znode;
    zk_create_ttl_request_t request = {.path =
                                           zk_str(zk_subtree_path(writer->put, &writer->put->items[i])),
                                       .data = zk_znode_data(znode),
                                       .acl = interim_acl(writer, &writer->put->items[i])};
    zk_create_request_t plain = {request.path, request.data, request.acl, ZK_CREATE_PERSISTENT};
    zk_znode_kind_t kind = zk_znode_kind(znode, &request.ttl);
    size_t size = zk_str_size(request.data);

    if (kind == ZK_ZNODE_TTL) {
        request.flags = ZK_CREATE_TTL;
        return add(writer, i, ZK_OP_CREATE_TTL, &zk_record_create_ttl_request, &request, size,
                   note);
    }
    if (kind == ZK_ZNODE_CONTAINER)
        plain.flags = ZK_CREATE_CONTAINER;
    return add(writer, i, kind == ZK_ZNODE_CONTAINER ? ZK_OP_CREATE_CONTAINER : ZK_OP_CREATE,
               &zk_record_create_request, &plain, size, note);
}

/* Create and delete children until the next sequential one gets the number that it would have. */
static apr_status_t use_up_numbers(writer_t *writer, size_t i, zk_note_t *note)
{
    static const zk_acl_t everyone = {ZK_PERM_ALL, {{"world", 5}, {"anyone", 6}}};
    const zk_subtree_item_t *item = &writer->put->items[i];
    zk_create_request_t create_request = {.acl = {1, (zk_acl_t *)(uintptr_t)&everyone}};
    zk_delete_request_t delete_request = {.version = -1};
    apr_status_t rv = APR_SUCCESS;
    int32_t n;

    zk_buffer_clear(&writer->child);
    zk_znode_path(item->znode, &writer->child);
    if (zk_buffer_size(&writer->child) > 1)
        zk_buffer_append(&writer->child, "/", 1);
    zk_buffer_append(&writer->child, COUNTER_CHILD, sizeof(COUNTER_CHILD) - 1);
    create_request.path = delete_request.path =
        zk_str_n((const char *)zk_buffer_bytes(&writer->child), zk_buffer_size(&writer->child));
    for (n = 0; n < item->skipped_numbers && rv == APR_SUCCESS; n++) {
        rv = add(writer, i, ZK_OP_CREATE, &zk_record_create_request, &create_request,
                 4 * zk_str_size(create_request.path) + 256, note);
        if (rv == APR_SUCCESS)
            rv = add(writer, i, ZK_OP_DELETE, &zk_record_delete_request, &delete_request, 0, note);
    }
    return rv;
}

static apr_status_t set_data(writer_t *writer, size_t i, zk_note_t *note)
{
    const zk_subtree_item_t *item = &writer->put->items[i];
    const zk_set_data_request_t request = {zk_str(zk_subtree_path(writer->put, item)),
                                           zk_znode_data(item->znode), item->version};

    return add(writer, i, ZK_OP_SET_DATA, &zk_record_set_data_request, &request,
               zk_str_size(request.data), note);
}

apr_status_t zk_subtree_write(zk_subtree_t *put, int64_t *transactions, zk_note_t *note)
{
    writer_t writer = {.put = put, .pipeline = {.channel = put->session, .baton = &writer}};
    apr_status_t rv = check_acl_rights(&writer, note);
    size_t i;

    if (rv == APR_SUCCESS)
        rv = set_interim_acls(&writer, note);
    for (i = 0; i < put->count && rv == APR_SUCCESS; i++) {
        if (put->items[i].is_missing)
            rv = create(&writer, i, note);
        else if (put->items[i].has_other_data)
            rv = set_data(&writer, i, note);
        if (rv == APR_SUCCESS)
            rv = use_up_numbers(&writer, i, note);
    }
    if (rv == APR_SUCCESS)
        rv = flush(&writer, note);
    if (rv == APR_SUCCESS)
        rv = set_old_acls(&writer, note);
    *transactions = writer.transactions;
    zk_buffer_free(&writer.body);
    zk_buffer_free(&writer.owners);
    zk_buffer_free(&writer.child);
    zk_buffer_free(&writer.acl);
    return rv;
}
