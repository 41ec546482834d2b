/* import_source.c -- reads all znodes of a running server of any kind, in the form in which a snapshot stores them.
 *
 * Work waits on a stack, and a page of children is put above the request for the next one.  So the stack holds about
 * one page for each level of the tree; a server without pages sends all children as one.
 *
 * Facts: upstream DataNode.java; ClickHouse's KeeperStorageImpl.cpp; RaftKeeper's KeeperStore.cpp. */
#include "zktool/restore/import_source.h"

#include <string.h>
#include <apr_lib.h>

#include "client/pages.h"
#include "client/requests.h"
#include "tree/path.h"
#include "tree/tree.h"
#include "wire/acl.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/opcode.h"

/* Each answer may have a megabyte, and the server keeps them until they are read. */
enum { UNDER_WAY_MAX = 128, STEP_MS = 1000 };

/* Keeper counts in 64 bits; longer runs of digits are hashes. */
enum { SEQUENCE_DIGITS_MIN = 10, SEQUENCE_DIGITS_MAX = 12 };

typedef struct source_reading {
    const zk_import_source_t *source;
    const zk_source_visitor_t *visitor;
    struct source_task *stack;
    int under_way;
    int32_t acl_code; /* the answer to the last getACL; that to its getData is the next one */
    zk_buffer_t acl_body;
    zk_arena_t *arena;
    apr_status_t status;
    zk_note_t *note;
} source_reading_t;

typedef struct source_counter {
    int32_t next;        /* the number for the next sequential child */
    bool has_overflowed; /* Keeper's cversion has, so that number is an estimate */
} source_counter_t;

/* Reads a znode, or a page of its children. */
typedef struct source_task {
    struct source_task *next;
    source_reading_t *reading;
    bool is_page;
    bool seeks_log_end; /* a page that is read before its znode is visited */
    int64_t log_end;    /* the number after the newest entry of a ClickHouse log; 0: not sought; -1: none */
    source_counter_t counter; /* for a page: of the parent */
    zk_str_t path, after; /* in `bytes` */
    char bytes[];
} source_task_t;

/* ---- failures ---- */

apr_status_t zk_source_note_change(zk_note_t *note, zk_str_t path)
{
    return zk_note(note, APR_EGENERAL, "the source has changed at '%.*s': stop its clients, wait until their sessions "
                   "have ended, and import again", (int)zk_str_size(path), path.data);
}

static apr_status_t note_code(zk_note_t *note, const zk_client_t *client, zk_str_t path, int32_t code)
{
    const zk_client_failure_t *failure = zk_client_last_failure(client);

    if (code == ZK_CODE_NO_NODE)
        return zk_source_note_change(note, path);
    return zk_note(note, APR_EGENERAL, "cannot read '%.*s': %s%s", (int)zk_str_size(path), path.data,
                   code == ZK_CODE_CONNECTION_LOSS ? failure->text : zk_code_text(code),
                   failure->refused_bytes > 0 ? "; raise jute.maxbuffer in the file of --client-configuration" : "");
}

/* Handle a CODE that is not OK. */
static void fail_task(const source_task_t *task, int32_t code)
{
    source_reading_t *reading = task->reading;

    if (code == ZK_CODE_NO_AUTH)
        reading->visitor->obstacle(reading->visitor->baton, task->path, "this client may not read it");
    else
        reading->status = note_code(reading->note, reading->source->client, task->path, code);
}

/* ---- the kind of server ---- */

static int32_t find(zk_client_t *client, const char *path, bool *is_there, zk_arena_t *arena)
{
    int32_t code = zk_client_exists(client, zk_str(path), false, NULL, arena);

    *is_there = *is_there || code == ZK_CODE_OK || code == ZK_CODE_NO_AUTH;
    return code == ZK_CODE_NO_NODE || code == ZK_CODE_NO_AUTH ? ZK_CODE_OK : code;
}

/* Any doubt counts for Keeper, whose rule gives the higher sequence numbers. */
apr_status_t zk_source_open(zk_import_source_t *source, zk_client_t *client, zk_note_t *note)
{
    zk_arena_t *arena = zk_arena_create();
    zk_acl_vector_t root_acl = {0, NULL};
    bool has_zookeeper = false;
    zk_stat_t stat;
    int32_t code = zk_client_get_acl(client, zk_str("/"), &root_acl, &stat, arena);

    *source = (zk_import_source_t){.client = client};
    if (code == ZK_CODE_OK)
        code = find(client, "/zookeeper", &has_zookeeper, arena);
    if (code == ZK_CODE_OK)
        code = find(client, "/keeper/api_version", &source->has_keeper_znodes, arena);
    if (code == ZK_CODE_OK)
        code = find(client, "/keeper/feature_flags", &source->has_keeper_znodes, arena);
    source->counts_as_keeper = source->has_keeper_znodes || !has_zookeeper || root_acl.count <= 0;
    zk_arena_destroy(arena);
    return code == ZK_CODE_OK ? APR_SUCCESS : note_code(note, client, zk_str("/"), code);
}

apr_status_t zk_source_sync(const zk_import_source_t *source, int64_t *zxid, zk_note_t *note)
{
    zk_arena_t *arena = zk_arena_create();
    int32_t code = zk_client_sync(source->client, zk_str("/"), arena);

    zk_arena_destroy(arena);
    *zxid = zk_client_last_zxid(source->client);
    return code == ZK_CODE_OK ? APR_SUCCESS : note_code(note, source->client, zk_str("/"), code);
}

/* ---- a znode ---- */

/* Derives the number for the next sequential child.
 *
 * ZooKeeper and RaftKeeper show twice that number, less the present children, in 32 bits.  Keeper shows creations,
 * deletions and changes of children, but only the creations from the time before a conversion from ZooKeeper's files:
 * no less than the whole cversion is safe.  But ClickHouse never deletes the newest entry of a table's log, so there
 * LOG_END shows the number. */
static source_counter_t counter_of(const zk_import_source_t *source, const zk_stat_t *stat, int64_t log_end)
{
    uint32_t twice = (uint32_t)stat->cversion + (uint32_t)stat->num_children;
    int32_t half = (int32_t)((twice + 1) / 2);

    if (!source->counts_as_keeper)
        return (source_counter_t){half, false};
    if ((int64_t)stat->cversion + stat->num_children < 0)
        return (source_counter_t){half, true};
    if (log_end > 0 && log_end <= stat->cversion)
        return (source_counter_t){log_end > half ? (int32_t)log_end : half, false};
    return (source_counter_t){stat->cversion > half ? stat->cversion : half, false};
}

/* The sequence number at the end of *NAME, which becomes the rest; -1: none. */
static int64_t take_number(zk_str_t *name)
{
    int64_t number = 0, scale = 1;
    int digits = 0;

    for (; name->length > 0 && apr_isdigit(name->data[name->length - 1]); scale *= 10) {
        if (++digits > SEQUENCE_DIGITS_MAX)
            return -1;
        number += scale * (name->data[--name->length] - '0');
    }
    return digits >= SEQUENCE_DIGITS_MIN ? number : -1;
}

/* Does the child NAME prove that COUNTER is too low?  A cversion that has wrapped around looks like an ordinary one,
 * and many names end in digits, so without a visible overflow only ClickHouse's sequential names count. */
static bool contradicts(source_counter_t counter, zk_str_t name)
{
    static const char *const prefixes[] = {"log-", "queue-", "block-", "query-"};
    bool is_sequential = counter.has_overflowed;
    int64_t number = take_number(&name);

    for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++)
        is_sequential = is_sequential || zk_str_equal_c(name, prefixes[i]);
    return is_sequential && number >= 0 && number >= counter.next;
}

/* Put a task on the stack; it gets FIRST, SEPARATOR and SECOND as its bytes. */
static source_task_t *push(source_reading_t *reading, zk_str_t first, const char *separator, zk_str_t second)
{
    size_t second_at = zk_str_size(first) + strlen(separator);
    source_task_t *task = zk_malloc(sizeof(*task) + second_at + zk_str_size(second));

    *task = (source_task_t){.next = reading->stack, .reading = reading, .after = ZK_STR_NULL,
                            .path = zk_str_n(task->bytes, second_at + zk_str_size(second))};
    memcpy(task->bytes, first.data, zk_str_size(first));
    memcpy(task->bytes + zk_str_size(first), separator, strlen(separator));
    if (second.length > 0)
        memcpy(task->bytes + second_at, second.data, zk_str_size(second));
    reading->stack = task;
    return task;
}

static source_task_t *push_page(source_reading_t *reading, zk_str_t path, zk_str_t after, source_counter_t counter)
{
    source_task_t *task = push(reading, path, "", after);

    task->is_page = true;
    task->counter = counter;
    task->path.length = path.length;
    if (!zk_str_is_null(after))
        task->after = zk_str_n(task->bytes + path.length, zk_str_size(after));
    return task;
}

static void visit(const source_task_t *task, const zk_get_data_response_t *got, zk_acl_vector_t acl)
{
    source_reading_t *reading = task->reading;
    const zk_source_visitor_t *visitor = reading->visitor;
    const zk_stat_t *stat = &got->stat;
    const source_counter_t counter = counter_of(reading->source, stat, task->log_end);
    const zk_source_znode_t znode = {
        task->path, got->data, acl.count > 0 ? acl : zk_client_acl_open(), /* Keeper's "no ACL" */
        {.czxid = stat->czxid, .mzxid = stat->mzxid, .pzxid = stat->pzxid, .ctime = stat->ctime, .mtime = stat->mtime,
         .version = stat->version, .aversion = stat->aversion, .cversion = counter.next},
        counter.has_overflowed};

    if (stat->ephemeral_owner != 0)
        visitor->ephemeral(visitor->baton, task->path);
    else if (zk_acl_is_masked(&acl))
        visitor->obstacle(visitor->baton, task->path, "the digests in its ACL are hidden from a client without ADMIN");
    else if (counter.has_overflowed && stat->num_children == 0) /* as the parent of ClickHouse's block numbers */
        visitor->obstacle(visitor->baton, task->path, "its cversion has overflowed, so its sequence number is unknown");
    else if (reading->source->counts_as_keeper && task->log_end == 0 && stat->num_children > 0 &&
             zk_str_equal_c(zk_path_name(task->path), "log"))
        push_page(reading, task->path, ZK_STR_NULL, counter)->seeks_log_end = true;
    else if (!visitor->znode(visitor->baton, &znode))
        reading->status = zk_source_note_change(reading->note, task->path);
    else if (stat->num_children != 0 || task->path.length == 1)
        push_page(reading, task->path, ZK_STR_NULL, counter);
}

static int32_t take_znode(const source_task_t *task, zk_str_t body)
{
    source_reading_t *reading = task->reading;
    zk_get_data_response_t data;
    zk_get_acl_response_t acl;
    int32_t code = zk_response_decode(&zk_record_get_acl_response, &acl, reading->acl_code,
                                      zk_buffer_str(&reading->acl_body), reading->arena);

    code = zk_response_decode(&zk_record_get_data_response, &data, code, body, reading->arena);
    if (code == ZK_CODE_OK)
        visit(task, &data, acl.acl);
    return code;
}

/* ---- children ---- */

static void push_child(source_reading_t *reading, zk_str_t parent, zk_str_t name)
{
    const zk_source_visitor_t *visitor = reading->visitor;
    source_task_t *task = push(reading, parent, parent.length > 1 ? "/" : "", name);

    if (visitor->wants(visitor->baton, task->path)) {
        if (zk_path_is_valid(task->path) && name.length > 0 && zk_str_equal(zk_path_name(task->path), name))
            return;
        visitor->obstacle(visitor->baton, task->path, "ZooKeeper's rules for paths forbid its name");
    }
    reading->stack = task->next;
    zk_free(task);
}

/* After the last page, the znode itself is read again. */
static void seek_log_end(const source_task_t *task, const zk_children_page_response_t *page)
{
    int32_t count = page->children.count;
    int64_t end = task->log_end;
    source_task_t *next;

    for (int32_t i = 0; i < count; i++) {
        zk_str_t name = page->children.items[i];
        int64_t number = take_number(&name);

        if (zk_str_equal_c(name, "log-") && number >= end)
            end = number + 1;
    }
    if (page->left > 0 && count > 0)
        next = push_page(task->reading, task->path, page->children.items[count - 1], task->counter);
    else
        next = push(task->reading, task->path, "", ZK_STR_NULL);
    next->seeks_log_end = next->is_page;
    next->log_end = end > 0 ? end : -1;
}

static int32_t take_page(const source_task_t *task, zk_str_t body)
{
    const zk_source_visitor_t *visitor = task->reading->visitor;
    zk_children_page_response_t page;
    int32_t count;

    if (!zk_client_decode_page(&page, body, task->after, task->reading->arena))
        return ZK_CODE_MARSHALLING_ERROR;
    if (task->seeks_log_end) {
        seek_log_end(task, &page);
        return ZK_CODE_OK;
    }
    count = page.children.count;
    for (int32_t i = 0; i < count && task->reading->source->counts_as_keeper; i++)
        if (contradicts(task->counter, page.children.items[i])) {
            visitor->obstacle(visitor->baton, task->path, "its cversion has overflowed, and its sequence numbers "
                              "cannot continue above those of its children");
            return ZK_CODE_OK;
        }
    if (page.left > 0)
        push_page(task->reading, task->path, count > 0 ? page.children.items[count - 1] : task->after, task->counter);
    while (count > 0)
        push_child(task->reading, task->path, page.children.items[--count]);
    return ZK_CODE_OK;
}

/* ---- requests ---- */

static void on_acl(void *baton, int32_t code, zk_str_t body)
{
    source_reading_t *reading = baton;

    reading->acl_code = code;
    zk_buffer_clear(&reading->acl_body);
    zk_buffer_append(&reading->acl_body, body.data, zk_str_size(body));
}

static void on_answer(void *baton, int32_t code, zk_str_t body)
{
    source_task_t *task = baton;
    source_reading_t *reading = task->reading;

    reading->under_way--;
    if (reading->status == APR_SUCCESS) {
        if (code == ZK_CODE_OK)
            code = task->is_page ? take_page(task, body) : take_znode(task, body);
        if (code != ZK_CODE_OK)
            fail_task(task, code);
    }
    zk_arena_reset(reading->arena);
    zk_free(task);
}

static void begin_task(source_reading_t *reading, source_task_t *task)
{
    const zk_children_page_request_t page = {task->path, false, task->after, 0};
    const zk_get_data_request_t data = {task->path, false};
    const zk_get_acl_request_t acl = {task->path};
    zk_client_t *client = reading->source->client;

    reading->under_way++;
    if (task->is_page) {
        zk_client_send(client, ZK_OP_CHILDREN_PAGE, &zk_record_children_page_request, &page, on_answer, task);
    } else {
        zk_client_send(client, ZK_OP_GET_ACL, &zk_record_get_acl_request, &acl, on_acl, reading);
        zk_client_send(client, ZK_OP_GET_DATA, &zk_record_get_data_request, &data, on_answer, task);
    }
}

apr_status_t zk_source_read(const zk_import_source_t *source, const zk_source_visitor_t *visitor, zk_note_t *note)
{
    source_reading_t reading = {.source = source, .visitor = visitor, .arena = zk_arena_create(), .note = note};

    push(&reading, zk_str("/"), "", ZK_STR_NULL);
    while (reading.stack != NULL || reading.under_way > 0) {
        source_task_t *task = reading.stack;

        if (task == NULL || reading.under_way >= UNDER_WAY_MAX) {
            zk_client_step(source->client, STEP_MS);
            continue;
        }
        reading.stack = task->next;
        if (reading.status == APR_SUCCESS)
            begin_task(&reading, task);
        else
            zk_free(task);
    }
    zk_buffer_free(&reading.acl_body);
    zk_arena_destroy(reading.arena);
    return reading.status;
}
