/* long_reads.c -- answers reads of long lists in steps, between which others are served.
 *
 * When read.c finds that a read would take longer than a step, its names are collected here, and then they are sent.
 * For the rest of the replica the read is answered at once: whatever is sent to its client after that, replies and
 * events, is held back until the answer has gone.  So the order of everything that the client gets is that of a read
 * in one step.
 *
 * Txns are applied meanwhile: a scan of the tree (tree/scan.h) lists what was there at the start.  Only a long
 * multiRead and a list with stats or data make them wait, because they read many znodes as of one zxid, and a long
 * setWatches, because events must come in the order of changes; they are carried out before the others.
 *
 * If their responses take too much memory, the first ones are sent while txns still wait.  Those clients stay paused
 * until txns are applied again; otherwise their next multiReads could delay writes forever.
 *
 * Invariants
 *   1. Answers are sent in the order in which the reads began.
 *   2. client->long_read is the client's last read here; its later output is queued in its outbox.
 *   3. Nothing more is read from a client that has a read here. */
#include "replica/requests/long_reads.h"

#include "base/log.h"
#include "base/mutation.h"
#include "replica/actions.h"
#include "replica/diagnostics/stuck_clients.h"
#include "replica/diagnostics/traffic.h"
#include "replica/limits/client_memory.h"
#include "replica/limits/pauses.h"
#include "replica/limits/throttle.h"
#include "replica/replica_internal.h"
#include "replica/requests/client_outbox.h"
#include "replica/requests/keeper.h"
#include "replica/requests/read.h"
#include "replica/requests/reply.h"
#include "replica/requests/reply_parts.h"
#include "replica/requests/watches.h"
#include "tree/scan.h"
#include "wire/frame.h"

#define SENT_PER_STEP ((size_t)512 * 1024)

enum {
    ERR_OFFSET = 16,
    COUNT_OFFSET = 20,
    HEADER_BYTES = 20
}; /* in a reply: the error, and the record's first number */

#define COST_PER_WATCH 4 /* to set one, in the units of options.read_step_cost */

typedef enum read_phase { PHASE_READ, PHASE_SEND, PHASE_SENT } read_phase_t;

typedef struct zk_long_read {
    struct zk_long_read *next;
    zk_replica_t *replica;
    zk_replica_client_t *client;
    zk_identities_t *identities;
    zk_arrival_t received;
    uint8_t *body; /* of the request */
    size_t body_bytes;
    read_phase_t phase;
    int32_t type;
    int32_t xid;
    int64_t zxid;
    zk_scan_t *scan;
    zk_str_t path; /* in `body`; for getEphemerals a prefix */
    int32_t count; /* names or znodes so far */
    bool is_too_long;
    bool is_forbidden; /* the list has met a child that may not be read */
    int32_t list_type; /* of the request, or of the multiRead's operation whose list is read */
    zk_list_options_t list;
    zk_stat_t stat; /* of the list's parent */
    zk_reply_parts_t reply;
    zk_reply_parts_t stats, values; /* the details of the children so far; they follow all names in the reply */
    int64_t step_cost;              /* of those details, in this step */
    bool is_running; /* it has had its first turn */
    bool has_begun_to_send;
    size_t queued_bytes; /* in the client's outbox, between this response and its next long read */
    zk_buffer_t text; /* scratch */
    int64_t waiting_bytes; /* of the output that was added while it waited for its turn */

    zk_arena_t *arena; /* the decoded request of a setWatches, while it is carried out */
    bool is_broken;    /* it does not decode */

    zk_watch_setting_t setting;

    /* multiRead */
    zk_reader_t ops; /* at the next one, in `body` */
    int32_t ops_count, ops_left;
    int64_t payload_bytes; /* of the values and names so far */
    size_t count_at;    /* of that list, in the last of the kept parts */
    size_t kept_parts;  /* what the answer had before the list that is read */
    size_t kept_size;   /* of the last of them */
    int32_t invalid_at; /* of the request, as zk_multi_decode returned it */
} zk_long_read_t;

struct zk_long_reads {
    zk_long_read_t *first; /* in the order in which they came */
    zk_long_read_t *last;
    int32_t frozen_count; /* those that make txns wait, and are not read to their end */
    int64_t waiting_bytes; /* of all reads */
};

zk_long_reads_t *zk_long_reads_create(void)
{
    return zk_calloc(1, sizeof(zk_long_reads_t));
}

void zk_long_reads_destroy(zk_long_reads_t *reads)
{
    ZK_ASSERT(reads->first == NULL);
    zk_free(reads);
}

static bool sets_watches(const zk_long_read_t *read)
{
    return read->type == ZK_OP_SET_WATCHES || read->type == ZK_OP_SET_WATCHES2;
}

/* Do txns wait while READ is read? */
static bool freezes(const zk_long_read_t *read)
{
    return read->phase == PHASE_READ &&
           (read->type == ZK_OP_MULTI_READ || read->type == ZK_OP_DETAILED_LIST || sets_watches(read));
}

/* Count SIZE more bytes of output that READ keeps while it waits.  Returns false if its client is muted instead. */
static bool reserve(zk_long_read_t *read, size_t size)
{
    zk_replica_t *replica = read->replica;

    if (replica->long_reads->waiting_bytes + (int64_t)size > replica->options.limits.reply_bytes)
        zk_client_memory_overflow(replica, read->client, (size_t)read->waiting_bytes + size);
    if (read->client->is_muted)
        return false;
    read->waiting_bytes += (int64_t)size;
    replica->long_reads->waiting_bytes += (int64_t)size;
    return true;
}

static void put_header(zk_long_read_t *read)
{
    zk_buffer_t *part = zk_reply_parts_open(&read->reply);

    (void)zk_frame_begin(part);
    zk_write_int(part, read->xid);
    zk_write_long(part, read->zxid);
    zk_write_int(part, ZK_CODE_OK);
    zk_reply_parts_count(&read->reply, part, 0);
}

/* ---- lists ---- */

static void add_text(zk_long_read_t *read, zk_str_t text)
{
    zk_buffer_t *part;
    size_t size;

    read->is_too_long |= read->reply.bytes > read->replica->options.limits.reply_bytes;
    if (read->is_too_long)
        return;
    /* A txn adds the znodes that it deletes to all lists that wait. */
    if (!read->is_running && !reserve(read, sizeof(int32_t) + zk_str_size(text)))
        return;
    part = zk_reply_parts_open(&read->reply);
    size = zk_buffer_size(part);
    zk_write_str(part, text);
    zk_reply_parts_count(&read->reply, part, size);
    read->payload_bytes += (int64_t)(sizeof(int32_t) + zk_str_size(text));
    read->count++;
}

static void add_details(zk_long_read_t *read, const zk_znode_t *child)
{
    zk_buffer_t *part;
    size_t size;

    if (read->list.with_stat) {
        part = zk_reply_parts_open(&read->stats);
        size = zk_buffer_size(part);
        zk_reply_put_znode(part, child);
        zk_reply_parts_count(&read->stats, part, size);
    }
    if (read->list.with_data) {
        part = zk_reply_parts_open(&read->values);
        size = zk_buffer_size(part);
        zk_write_str(part, zk_znode_data(child));
        zk_reply_parts_count(&read->values, part, size);
    }
    read->is_too_long |=
        read->reply.bytes + read->stats.bytes + read->values.bytes > read->replica->options.limits.reply_bytes;
}

static void add_child(void *baton, const zk_znode_t *child)
{
    zk_long_read_t *read = baton;
    zk_code_t code = zk_read_filter(read->replica, read->identities, read->list, child);
    bool is_listed = code == ZK_CODE_OK && !read->is_forbidden;

    read->is_forbidden |= code == ZK_CODE_NO_AUTH;
    if (is_listed)
        add_text(read, zk_znode_name(child));
    if (!zk_list_has_details(read->list))
        return;
    read->step_cost += zk_read_child_cost(read->list, child);
    if (is_listed)
        add_details(read, child);
}

/* Scan for one step.  Returns whether there is more to read; there is not after a failure. */
static bool scan_on(zk_long_read_t *read)
{
    int32_t cost_max = read->replica->options.read_step_cost;
    bool has_details = zk_list_has_details(read->list), has_more;

    read->step_cost = 0;
    do /* one child at a time if it has details, because its data can cost most of a step */
        has_more = zk_scan_step(read->scan, has_details ? 1 : (uint32_t)cost_max) && !read->is_too_long &&
                   !read->is_forbidden;
    while (has_more && has_details && read->step_cost < cost_max);
    return has_more;
}

/* Append what follows the names of a child list. */
static void end_children(zk_long_read_t *read)
{
    zk_reply_parts_t *reply = &read->reply;

    if (read->list_type != ZK_OP_GET_CHILDREN)
        zk_reply_put_stat(zk_reply_parts_open(reply), &read->stat);
    if (read->list_type == ZK_OP_DETAILED_LIST) {
        zk_write_int(zk_reply_parts_open(reply), read->list.with_stat ? read->count : 0);
        zk_reply_parts_append(reply, &read->stats);
        zk_write_int(zk_reply_parts_open(reply), read->list.with_data ? read->count : 0);
        zk_reply_parts_append(reply, &read->values);
    }
    zk_reply_parts_sum(reply);
}

static void end_scan(zk_long_read_t *read)
{
    zk_scan_end(read->scan);
    read->scan = NULL;
    if (read->is_too_long || read->is_forbidden) {
        zk_reply_parts_clear(&read->stats);
        zk_reply_parts_clear(&read->values);
    }
}

static void add_path(void *baton, const zk_znode_t *znode)
{
    zk_long_read_t *read = baton;
    zk_str_t path;

    zk_buffer_clear(&read->text);
    zk_znode_path(znode, &read->text);
    path = zk_buffer_str(&read->text);
    if (zk_read_lists_ephemeral(path, read->path))
        add_text(read, path);
}

static void add_one(void *baton, const zk_znode_t *znode)
{
    zk_long_read_t *read = baton;

    (void)znode;
    read->count++;
}

static void begin_list(zk_long_read_t *read, zk_reader_t reader)
{
    zk_replica_t *replica = read->replica;
    zk_buffer_t *part = zk_reply_parts_open(&read->reply);
    const zk_znode_t *znode;

    read->path = zk_read_str(&reader);
    zk_write_int(part, 0); /* the count; end_list writes it */
    read->reply.bytes += (int64_t)sizeof(int32_t);
    if (read->type == ZK_OP_GET_EPHEMERALS) {
        read->scan = zk_scan_ephemerals(replica->tree, read->client->session_id, add_path, read);
        return;
    }
    znode = zk_tree_find(replica->tree, read->path);
    ZK_ASSERT(znode != NULL); /* read.c found it in the same step */
    if (read->type == ZK_OP_GET_ALL_CHILDREN_NUMBER) {
        read->scan = zk_scan_descendants(replica->tree, znode, add_one, read);
        return;
    }
    if (zk_read_bool(&reader))
        zk_replica_watch_add(replica, read->client, read->path, ZK_WATCH_CHILD);
    read->list_type = read->type;
    read->list = zk_keeper_read_list_options(read->type, &reader);
    zk_znode_stat(znode, &read->stat);
    read->scan = zk_scan_children(replica->tree, znode, add_child, read);
}

static void end_list(zk_long_read_t *read)
{
    zk_reply_parts_put(&read->reply, COUNT_OFFSET, read->count);
    if (zk_opcode(read->type)->family != ZK_OP_GET_CHILDREN)
        return;
    zk_read_count(read->replica, read->path,
                  (size_t)(read->reply.bytes + read->stats.bytes + read->values.bytes) - COUNT_OFFSET -
                      sizeof(int32_t) * ((size_t)read->count + 1));
    end_children(read);
}

/* ---- multiRead ---- */

static void begin_multi(zk_long_read_t *read, zk_reader_t reader)
{
    zk_arena_t *arena = zk_arena_create();

    read->ops = reader;
    read->is_broken = !zk_multi_check_reads(&read->ops_left, zk_keeper_multi_kind(read->replica, ZK_MULTI_READ),
                                            &read->invalid_at, reader, arena);
    zk_arena_destroy(arena);
    if (read->is_broken)
        read->ops_left = 0;
    read->ops_count = read->ops_left;
}

static bool exceeds_multi_limits(const zk_long_read_t *read)
{
    return read->type == ZK_OP_MULTI_READ &&
           zk_read_exceeds_multi_limits(read->replica, read->ops_count, read->payload_bytes);
}

/* Add the result of the next operation; a long list is left to a scan.  Returns the cost; -1: the
 * answer would become too long. */
static int64_t add_operation(zk_long_read_t *read)
{
    zk_buffer_t *part = zk_reply_parts_open(&read->reply);
    size_t size = zk_buffer_size(part);
    zk_read_t one = {.replica = read->replica,
                     .client = read->client,
                     .identities = read->identities,
                     .bytes = part,
                     .mark = size,
                     .earlier_bytes = read->reply.bytes};
    zk_multi_op_t op;

    zk_multi_next_read(&op, &read->ops);
    if (!zk_read_put_operation(&one, &op))
        return -1;
    if (one.long_list != NULL) {
        read->list_type = op.type;
        read->list = op.list;
        read->count = 0;
        read->count_at = zk_buffer_size(part);
        zk_write_int(part, 0);
        zk_znode_stat(one.long_list, &read->stat);
        read->scan = zk_scan_children(read->replica->tree, one.long_list, add_child, read);
        read->kept_parts = read->reply.count;
        read->kept_size = size;
    }
    zk_reply_parts_count(&read->reply, part, size);
    read->payload_bytes += one.payload_bytes;
    read->ops_left--;
    return one.cost;
}

/* The scan of an operation's list is over: complete its result, or take it back. */
static void end_operation(zk_long_read_t *read)
{
    zk_reply_parts_t *reply = &read->reply;

    end_scan(read);
    zk_put_u32(zk_buffer_bytes(&reply->parts[read->kept_parts - 1]) + read->count_at, (uint32_t)read->count);
    if (read->is_too_long || read->is_forbidden)
        zk_reply_parts_cut(reply, read->kept_parts, read->kept_size);
    else
        end_children(read);
    if (read->is_forbidden && !read->is_too_long)
        zk_read_put_failure(zk_reply_parts_open(reply), read->client, read->list_type, ZK_CODE_NO_AUTH);
    read->is_forbidden = false;
    zk_reply_parts_sum(reply);
}

/* Returns whether there is more to read. */
static bool read_multi(zk_long_read_t *read)
{
    int64_t left = read->replica->options.read_step_cost;

    if (exceeds_multi_limits(read))
        return false;
    if (read->scan != NULL) {
        if (scan_on(read))
            return true;
        end_operation(read);
        return !read->is_too_long;
    }
    while (read->ops_left > 0 && left > 0 && read->scan == NULL) {
        int64_t cost = add_operation(read);

        read->is_too_long = cost < 0;
        if (read->is_too_long)
            return false;
        left -= cost;
    }
    return read->ops_left > 0 || read->scan != NULL;
}

static void end_multi(zk_long_read_t *read)
{
    /* Clients ignore the results of a failed request, and these might not fit the connection. */
    if (read->is_too_long && read->reply.bytes > read->replica->options.limits.reply_bytes)
        zk_reply_parts_cut(&read->reply, 1, ERR_OFFSET + sizeof(int32_t));
    if (read->invalid_at >= 0 || read->is_too_long)
        zk_reply_parts_put(&read->reply, ERR_OFFSET, ZK_CODE_MARSHALLING_ERROR);
    zk_multi_end_encode(zk_reply_parts_open(&read->reply));
    zk_reply_parts_sum(&read->reply); /* a list may have been taken back */
}

/* ---- setWatches ---- */

/* Returns whether there is more to set. */
static bool set_on(zk_long_read_t *read)
{
    int32_t count = read->replica->options.read_step_cost / COST_PER_WATCH + 1;
    zk_buffer_t *part = zk_reply_parts_open(&read->reply);

    if (read->arena == NULL) {
        zk_reader_t body = zk_reader(read->body, read->body_bytes);

        read->arena = zk_arena_create();
        read->is_broken = !zk_watch_setting_begin(&read->setting, read->type, &body, read->arena);
    }
    return !read->is_broken &&
           zk_watch_setting_step(read->replica, read->client, &read->setting, count, part);
}

/* The reply comes after the events of missed changes, which are packets of their own. */
static void end_setting(zk_long_read_t *read)
{
    zk_buffer_t *part = zk_reply_parts_open(&read->reply);
    size_t mark = zk_frame_begin(part);

    zk_write_int(part, read->xid);
    zk_write_long(part, read->zxid);
    zk_write_int(part, read->is_broken ? ZK_CODE_MARSHALLING_ERROR : (int32_t)read->setting.code);
    zk_frame_end(part, mark);
    zk_reply_parts_sum(&read->reply);
    zk_arena_destroy(read->arena);
    read->arena = NULL;
}

/* ---- the phases ---- */

static void warn_of_size(const zk_long_read_t *read)
{
    int64_t limit = read->replica->options.limits.reply_bytes; /* of a list, which may have been taken back */

    zk_warn("A %s of ClickHouse failed: its response exceeds %d MiB. Give the server more memory, or "
            "remove keeper.extensions", read->type == ZK_OP_MULTI_READ ? "multi-read" : "child list",
            (int)((read->reply.bytes > limit ? read->reply.bytes : limit) >> 20));
}

static void replace_by_error(zk_long_read_t *read, zk_code_t code)
{
    zk_reply_parts_clear(&read->stats);
    zk_reply_parts_clear(&read->values);
    zk_reply_parts_clear(&read->reply);
    put_header(read);
    zk_reply_parts_put(&read->reply, ERR_OFFSET, code);
}

/* Everything is read: complete the answer. */
static void complete(zk_long_read_t *read)
{
    end_scan(read);
    if (freezes(read))
        read->replica->long_reads->frozen_count--;
    read->phase = PHASE_SEND;
    if (sets_watches(read)) {
        end_setting(read);
        return;
    }
    if (read->is_too_long && read->client->knows_keeper)
        warn_of_size(read);
    if (exceeds_multi_limits(read)) {
        replace_by_error(read, ZK_CODE_BAD_ARGUMENTS);
    } else if (read->type == ZK_OP_MULTI_READ && !read->is_broken) {
        end_multi(read);
    } else if (read->is_too_long || read->is_broken || read->is_forbidden) {
        replace_by_error(read, read->is_forbidden ? ZK_CODE_NO_AUTH : ZK_CODE_MARSHALLING_ERROR);
    } else {
        end_list(read);
    }
    zk_reply_parts_put(&read->reply, 0, (int32_t)(read->reply.bytes - ZK_FRAME_PREFIX_BYTES));
}

static void read_on(zk_long_read_t *read)
{
    bool has_more;

    read->is_running = true;
    if (read->type == ZK_OP_MULTI_READ)
        has_more = read_multi(read);
    else if (sets_watches(read))
        has_more = set_on(read);
    else
        has_more = scan_on(read);
    if (!has_more)
        complete(read);
}

/* Take READ out of the queue, and free it. */
static void end(zk_replica_t *replica, zk_long_read_t *read)
{
    zk_long_reads_t *reads = replica->long_reads;
    zk_long_read_t *before = NULL;
    zk_long_read_t *at;

    for (at = reads->first; at != read; at = at->next) {
        ZK_ASSERT(at != NULL);
        before = at;
    }
    if (before == NULL)
        reads->first = read->next;
    else
        before->next = read->next;
    if (reads->last == read)
        reads->last = before;
    if (read->client->long_read == read)
        read->client->long_read = NULL;
    if (freezes(read))
        reads->frozen_count--;
    reads->waiting_bytes -= read->waiting_bytes;
    zk_throttle_hold_ends(replica, read->body_bytes);
    zk_throttle_eased(replica, read->client);
    zk_identities_release(read->identities);
    zk_free(read->body);
    zk_scan_end(read->scan);
    zk_reply_parts_free(&read->reply);
    zk_reply_parts_free(&read->stats);
    zk_reply_parts_free(&read->values);
    zk_client_outbox_take_queued(&read->client->outbox, read->queued_bytes, NULL);
    zk_buffer_free(&read->text);
    zk_arena_destroy(read->arena);
    zk_free(read);
}

static void count_answered(const zk_long_read_t *read)
{
    zk_replica_t *replica = read->replica;
    zk_str_t body = zk_str_n((const char *)read->body, read->body_bytes);
    int32_t code = read->is_too_long || read->is_broken ? ZK_CODE_MARSHALLING_ERROR : ZK_CODE_OK;

    zk_reply_count_bytes(replica, read->client, sets_watches(read) ? HEADER_BYTES : read->reply.bytes);
    zk_reply_count_executed(replica, read->client, read->type, read->xid, read->zxid, read->received);
    zk_traffic_count(replica, (zk_exchange_t){read->client, read->type, code, zk_traffic_path_in(read->type, body),
                                              body.length + read->reply.bytes, read->received.us});
}

/* The answer is sent: send what came after it. */
static void send_queued(zk_long_read_t *read)
{
    zk_replica_t *replica = read->replica;
    zk_buffer_t *bytes = &replica->actions->bytes;
    size_t mark = zk_buffer_size(bytes);

    if (read->queued_bytes > 0) {
        zk_client_outbox_take_queued(&read->client->outbox, read->queued_bytes, bytes);
        zk_action_send_part(replica, read->client, mark, read->queued_bytes);
        read->queued_bytes = 0;
    }
}

/* Everything is sent: resume or close the client. */
static void answered(zk_long_read_t *read)
{
    zk_replica_t *replica = read->replica;
    zk_replica_client_t *client = read->client;

    count_answered(read);
    zk_action_note_response(replica, client);
    end(replica, read);
    if (client->state != ZK_REPLICA_CLIENT_CLOSED)
        zk_pause_end(replica, client, ZK_PAUSE_LONG_READ);
    else if (client->long_read == NULL)
        zk_action_add(replica, ZK_ACTION_CLOSE, client->handle);
}

/* A client may disconnect as soon as it has read the length, so this cannot wait until everything is sent. */
static void note_size(const zk_long_read_t *read)
{
    zk_str_t body = zk_str_n((const char *)read->body, read->body_bytes);
    int64_t bytes = read->reply.bytes - ZK_FRAME_PREFIX_BYTES;

    if (!sets_watches(read) && bytes > read->replica->large_response_bytes)
        zk_stuck_clients_large_response(read->replica, read->client, read->type, zk_traffic_path_in(read->type, body),
                                        bytes);
}

static void send_on(zk_long_read_t *read)
{
    zk_replica_t *replica = read->replica;
    zk_reply_parts_t *reply = &read->reply;
    zk_buffer_t *bytes = &replica->actions->bytes;
    size_t left = SENT_PER_STEP;

    if (!read->has_begun_to_send) {
        read->has_begun_to_send = true;
        note_size(read);
        zk_action_count_packet(replica, read->client);
        if (reply->bytes > (int64_t)SENT_PER_STEP && !read->client->is_muted)
            zk_action_add(replica, ZK_ACTION_SEND_LONG, read->client->handle)->size = reply->bytes;
    }
    while (left > 0 && reply->sent < reply->count) {
        zk_buffer_t *part = &reply->parts[reply->sent];
        size_t size = zk_buffer_size(part) < left ? zk_buffer_size(part) : left;
        size_t mark = zk_buffer_size(bytes);

        zk_buffer_append(bytes, zk_buffer_bytes(part), size);
        zk_action_send_part(replica, read->client, mark, size);
        zk_buffer_consume(part, size);
        left -= size;
        if (zk_buffer_size(part) == 0) {
            zk_buffer_free(part);
            reply->sent++;
        }
    }
    if (reply->sent < reply->count)
        return;
    send_queued(read);
    read->phase = PHASE_SENT;
    if (!zk_long_reads_freeze(replica))
        answered(read);
}

/* The read to work on while txns wait: the first that makes them wait, unless responses must be sent to free memory. */
static zk_long_read_t *next_while_frozen(const zk_replica_t *replica)
{
    zk_long_read_t *oldest = replica->long_reads->first;
    zk_long_read_t *read;
    int64_t bytes = 0;

    while (oldest->phase == PHASE_SENT && oldest->queued_bytes == 0)
        oldest = oldest->next;
    for (read = oldest; !freezes(read); read = read->next)
        bytes += read->phase == PHASE_SEND ? read->reply.bytes : 0;
    return bytes > replica->options.limits.reply_bytes / 2 ? oldest : read;
}

/* The read to work on, or NULL.  A response without a lease waits here, where it needs no second copy. */
static zk_long_read_t *next_read(const zk_replica_t *replica)
{
    zk_long_read_t *read = replica->long_reads->first;

    if (read != NULL && zk_long_reads_freeze(replica))
        read = next_while_frozen(replica);
    return read == NULL || (read->phase != PHASE_READ && zk_lease_withholds(replica, read->client)) ? NULL : read;
}

void zk_long_reads_run(zk_replica_t *replica)
{
    zk_long_read_t *read = next_read(replica);

    if (read == NULL || zk_actions_are_full(replica))
        return;
    if (read->phase == PHASE_READ)
        read_on(read);
    else
        send_on(read);
}

/* ---- the queue ---- */

void zk_long_reads_begin(const zk_read_t *asked, int32_t type, zk_reader_t body)
{
    zk_replica_t *replica = asked->replica;
    zk_long_reads_t *reads = replica->long_reads;
    zk_long_read_t *read = zk_calloc(1, sizeof(*read));
    size_t size = zk_reader_left(&body);

    if (reads->last == NULL)
        reads->first = read;
    else
        reads->last->next = read;
    reads->last = read;
    read->replica = replica;
    read->client = asked->client;
    read->client->long_read = read;
    read->identities = zk_identities_hold(asked->identities);
    read->received = replica->came;
    read->type = type;
    read->xid = asked->xid;
    read->zxid = asked->zxid;
    read->body = zk_malloc(size);
    read->body_bytes = size;
    memcpy(read->body, body.at, size);
    zk_pause_begin(replica, read->client, ZK_PAUSE_LONG_READ);
    zk_throttle_hold_begins(replica, read->client, size);
    body = zk_reader(read->body, size);
    if (freezes(read))
        reads->frozen_count++;
    if (sets_watches(read))
        return;
    put_header(read);
    if (type == ZK_OP_MULTI_READ)
        begin_multi(read, body);
    else
        begin_list(read, body);
}

bool zk_long_reads_has_more(const zk_replica_t *replica)
{
    return replica->long_reads->first != NULL;
}

bool zk_long_reads_can_run(const zk_replica_t *replica)
{
    return next_read(replica) != NULL;
}

bool zk_long_reads_freeze(const zk_replica_t *replica)
{
    return replica->long_reads->frozen_count > 0;
}

bool zk_long_reads_reserve_output(const zk_replica_client_t *client, size_t length)
{
    if (!reserve(client->long_read, length))
        return false;
    client->long_read->queued_bytes += length;
    return true;
}

void zk_long_reads_drop(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_long_read_t *read = replica->long_reads->first;

    while (client->long_read != NULL) {
        zk_long_read_t *next = read->next;

        if (read->client == client)
            end(replica, read);
        read = next;
    }
}
