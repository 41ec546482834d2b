/* import_send.c -- creates the znodes of an import, overwrites them, or creates and then fills
 * them.
 *
 * A create has path, data and ACL in one request, a setData has no ACL: so a value that was just
 * short enough for setData may be too long for a create.  Such a znode is created without data and
 * filled at once.  The server does not report its limit: it closes the connection after a longer
 * request, so a large znode with which the connection was lost is also tried in two requests. */
#include "zkcli/transfer/import.h"

#include <string.h>
#include <apr_strings.h>

#include "client/path.h"
#include "client/requests.h"
#include "zkcli/tools.h"
#include "wire/code.h"
#include "wire/opcode.h"

/* A znode under way. */
struct zk_cli_import_item {
    zk_cli_import_t *import;
    int64_t line;
    int waiting;
    int32_t code;
    bool is_in_two; /* created without data, which follows with a setData */
    bool was_lost;  /* its connection was lost when it was sent in one request */
    zk_cli_kind_t kind;
    int64_t ttl_ms;
    zk_buffer_t text; /* the line, if it may be needed again */
    size_t bytes;
    char *path;
};

void zk_cli_import_fail(zk_cli_import_t *import, int64_t line, int32_t code, const char *path)
{
    if (import->has_failed && import->failed_line <= line)
        return;
    import->has_failed = true;
    import->failed_line = line;
    import->failed_code = code;
    import->failed_path = apr_pstrdup(import->shell->scratch, path);
}

static void free_item(zk_cli_import_item_t *item)
{
    item->import->waiting--;
    item->import->waiting_bytes -= item->bytes;
    zk_buffer_free(&item->text);
    zk_free(item->path);
    zk_free(item);
}

static void submit(zk_cli_import_item_t *item, int32_t opcode, const zk_record_desc_t *desc,
                   const void *record, zk_client_done_fn_t *done)
{
    zk_client_request_t request = {opcode, desc, record, ZK_STR_NULL, ZK_WATCH_NONE, ZK_STR_NULL};

    item->waiting++;
    zk_client_submit(item->import->shell->client, &request, done, item);
}

static void on_overwritten(void *baton, int32_t code, zk_str_t body)
{
    zk_cli_import_item_t *item = baton;

    (void)body;
    if (code != ZK_CODE_OK && item->code == ZK_CODE_OK)
        item->code = code;
    if (--item->waiting > 0)
        return;
    if (item->code == ZK_CODE_OK)
        item->import->overwritten++;
    else
        zk_cli_import_fail(item->import, item->line, item->code, item->path);
    free_item(item);
}

/* Read the line of ITEM once more. */
static void read_again(const zk_cli_import_item_t *item, zk_export_line_t *dump, zk_arena_t *arena)
{
    zk_note_t note;
    bool is_read = zk_export_read(
        dump, zk_str_n((const char *)zk_buffer_bytes(&item->text), zk_buffer_size(&item->text)),
        arena, &note);

    ZK_ASSERT(is_read); /* it was valid before */
}

static zk_str_t path_of(const zk_cli_import_item_t *item, zk_arena_t *arena)
{
    return zk_client_path_absolute(zk_client_chroot(item->import->shell->client),
                                   zk_str(item->path), arena);
}

/* The znode of ITEM exists: set data and ACL from its line. */
static void overwrite(zk_cli_import_item_t *item)
{
    zk_arena_t *arena = zk_arena_create();
    zk_str_t path = path_of(item, arena);
    zk_set_data_request_t data = {path, ZK_STR_NULL, -1};
    zk_set_acl_request_t acl = {path, {0, NULL}, -1};
    zk_export_line_t dump;

    read_again(item, &dump, arena);
    data.data = dump.data;
    acl.acl = dump.acl;
    item->waiting = 1; /* until both are sent */
    submit(item, ZK_OP_SET_DATA, &zk_record_set_data_request, &data, on_overwritten);
    submit(item, ZK_OP_SET_ACL, &zk_record_set_acl_request, &acl, on_overwritten);
    zk_arena_destroy(arena);
    on_overwritten(item, ZK_CODE_OK, zk_str(""));
}

/* ---- values too long for a create ---- */

static void on_removed(void *baton, int32_t code, zk_str_t body)
{
    zk_cli_import_item_t *item = baton;

    (void)code; /* the earlier failure is reported */
    (void)body;
    free_item(item);
}

/* The data of ITEM was refused: delete the empty znode. */
static void remove_empty(zk_cli_import_item_t *item)
{
    zk_arena_t *arena = zk_arena_create();
    zk_delete_request_t request = {path_of(item, arena), 0};

    submit(item, ZK_OP_DELETE, &zk_record_delete_request, &request, on_removed);
    zk_arena_destroy(arena);
}

static void on_filled(void *baton, int32_t code, zk_str_t body)
{
    zk_cli_import_item_t *item = baton;

    (void)body;
    if (code != ZK_CODE_OK) {
        zk_cli_import_fail(item->import, item->line, code, item->path);
        remove_empty(item);
        return;
    }
    item->import->created++;
    free_item(item);
}

/* The znode of ITEM was created without data. */
static void fill(zk_cli_import_item_t *item)
{
    zk_arena_t *arena = zk_arena_create();
    zk_set_data_request_t request = {path_of(item, arena), ZK_STR_NULL, 0};
    zk_export_line_t dump;

    read_again(item, &dump, arena);
    request.data = dump.data;
    submit(item, ZK_OP_SET_DATA, &zk_record_set_data_request, &request, on_filled);
    zk_arena_destroy(arena);
}

/* ---- creating ---- */

static void on_created(void *baton, int32_t code, zk_str_t body);

/* Send the create of ITEM with DATA and ACL. */
static void create(zk_cli_import_item_t *item, zk_str_t data, zk_acl_vector_t acl,
                   zk_arena_t *arena)
{
    zk_create_ttl_request_t ttl = {path_of(item, arena), data, acl, ZK_CREATE_TTL, item->ttl_ms};
    zk_create_request_t request = {ttl.path, data, acl, ZK_CREATE_PERSISTENT};

    if (item->kind == ZK_CLI_KIND_TTL) {
        submit(item, ZK_OP_CREATE_TTL, &zk_record_create_ttl_request, &ttl, on_created);
    } else if (item->kind == ZK_CLI_KIND_CONTAINER) {
        request.flags = ZK_CREATE_CONTAINER;
        submit(item, ZK_OP_CREATE_CONTAINER, &zk_record_create_request, &request, on_created);
    } else {
        submit(item, ZK_OP_CREATE, &zk_record_create_request, &request, on_created);
    }
}

void zk_cli_import_resend(zk_cli_import_t *import)
{
    zk_cli_import_item_t *item = import->lost;
    zk_arena_t *arena;
    zk_export_line_t dump;

    if (item == NULL)
        return;
    import->lost = NULL;
    arena = zk_arena_create();
    read_again(item, &dump, arena);
    create(item, ZK_STR_NULL, dump.acl, arena);
    zk_arena_destroy(arena);
}

static void on_created(void *baton, int32_t code, zk_str_t body)
{
    zk_cli_import_item_t *item = baton;
    zk_cli_import_t *import = item->import;
    bool exists = code == ZK_CODE_NODE_EXISTS;

    (void)body;
    if (code == ZK_CODE_CONNECTION_LOSS && !item->is_in_two && zk_buffer_size(&item->text) > 0 &&
        item->bytes > ZK_CLI_IMPORT_LARGE_BYTES && zk_client_is_alive(import->shell->client)) {
        /* Large ones are sent alone, so there is no other. */
        item->is_in_two = item->was_lost = true;
        import->lost = item;
        return;
    }
    if (exists && import->overwrites) {
        overwrite(item);
        return;
    }
    if (code == ZK_CODE_OK && item->is_in_two) {
        fill(item);
        return;
    }
    if (code == ZK_CODE_OK)
        import->created++;
    else if (exists && (import->skips || item->path[1] == '\0')) /* the root always exists */
        import->skipped++;
    else /* our first attempt may have created it, if its answer was lost */
        zk_cli_import_fail(import, item->line,
                           exists && item->was_lost ? ZK_CODE_CONNECTION_LOSS : code, item->path);
    free_item(item);
}

/* The size of the frame that creates PATH with the values of DUMP. */
static size_t create_bytes(const zk_export_line_t *dump, zk_str_t path)
{
    size_t bytes = 8 + 4 + zk_str_size(path) + 4 + zk_str_size(dump->data) + 4 + 4 + 8;
    int32_t i;

    for (i = 0; i < dump->acl.count; i++)
        bytes +=
            12 + zk_str_size(dump->acl.items[i].id.scheme) + zk_str_size(dump->acl.items[i].id.id);
    return bytes;
}

void zk_cli_import_send(zk_cli_import_t *import, const zk_export_line_t *dump, const char *path,
                        zk_str_t line)
{
    zk_cli_import_item_t *item = zk_calloc(1, sizeof(*item));

    item->import = import;
    item->line = import->lines.number;
    item->kind = dump->kind;
    item->ttl_ms = dump->ttl_ms;
    item->text = ZK_BUFFER_INIT;
    item->bytes = zk_str_size(line);
    item->path = zk_malloc(strlen(path) + 1);
    memcpy(item->path, path, strlen(path) + 1);
    item->is_in_two = create_bytes(dump, path_of(item, import->arena)) > ZK_CLI_REQUEST_BYTES_USUAL;
    if (import->overwrites || item->bytes > ZK_CLI_IMPORT_LARGE_BYTES)
        zk_buffer_append(&item->text, line.data, zk_str_size(line));
    import->waiting++;
    import->waiting_bytes += item->bytes;
    create(item, item->is_in_two ? ZK_STR_NULL : dump->data, dump->acl, import->arena);
}
