/* canned.c -- answers the requests of zkload with frames of the right sizes, without a tree and a log.
 *
 * It models a server whose work takes no time and whose disk syncs at once: a load exchanges as many frames with it as
 * with a real server, of the same sizes, and each waits for the same earlier ones.  No path is looked up.
 *
 *   get, set, exists   a value of --size bytes, and a stat of zeros
 *   ls                 the names of --keys keys, sent from one copy
 *   multi              a result for each of its writes
 *   storm              an accept, a session and a create
 *   herd               a set sends an event to all who have read with a watch since the last one
 *   registry, lock     sequential ephemeral znodes stand in one queue, which getChildren sends as it is.  A create
 *                      appends, and a delete takes the first, whatever it names: both loads delete the oldest.  Each
 *                      sends an event to all who have listed with a watch, a delete also to the watcher of that znode.
 *
 * So it serves one load at a time. */
#define _GNU_SOURCE
#include "canned.h"

#include <stdlib.h>

#include "session.h"
#include "wire.h"

enum { STAT_BYTES = 68, OPEN_ACL_BYTES = 27, QUEUE_MAX = 1 << 16, STATE_CONNECTED = 3 };
enum { EVENT_DELETED = 2, EVENT_CHANGED = 3, EVENT_CHILDREN = 4 };

struct canned {
    const options_t *options;
    uint8_t *keys; /* the answer to getChildren2 */
    size_t keys_size;
    uint8_t *names; /* of the queue, encoded, from NAMES_FIRST to NAMES_END */
    size_t names_first, names_end, names_room;
    long first, next;                /* sequence numbers of the queue */
    client_t *contenders[QUEUE_MAX]; /* by sequence number: who watches that znode */
    client_t *watchers[QUEUE_MAX];   /* of the parent */
    int watchers_count;
};

/* A request, or one write of a multi. */
typedef struct request {
    int op;
    const uint8_t *path;
    size_t path_size;
    uint32_t flags; /* of a create, or READ_WATCH */
} request_t;

canned_t *canned_new(const options_t *options)
{
    canned_t *canned = memset(resized(NULL, sizeof *canned), 0, sizeof *canned);
    uint8_t *p = canned->keys = resized(NULL, 4 + (size_t)options->keys * 32 + STAT_BYTES);
    char path[PATH_BYTES_MAX];

    canned->options = options;
    p = put32(p, (uint32_t)options->keys);
    for (long i = 0; i < options->keys; i++) {
        key_path(path, options, i);
        p = put_string(p, strrchr(path, '/') + 1);
    }
    canned->keys_size = (size_t)(put_zeros(p, STAT_BYTES) - canned->keys);
    return canned;
}

void canned_forget(canned_t *canned)
{
    canned->first = canned->next;
    canned->names_first = canned->names_end = 0;
    canned->watchers_count = 0;
}

/* ---- requests ---- */

/* The position after the string at P and MORE bytes, or NULL if that is beyond END or P is NULL. */
static const uint8_t *after_string(const uint8_t *p, const uint8_t *end, size_t more)
{
    if (p == NULL || end - p < 4 || (size_t)(end - p - 4) < get32(p) + more)
        return NULL;
    return p + 4 + get32(p) + more;
}

/* Read the fields of the request OP at P, as session_put_body() writes them.  Returns their end, or NULL. */
static const uint8_t *parse(request_t *request, int op, const uint8_t *p, const uint8_t *end)
{
    const uint8_t *after = after_string(p, end, 0);

    if (after == NULL)
        return NULL;
    *request = (request_t){.op = op, .path = p + 4, .path_size = get32(p)};
    if (op == OP_CREATE)
        after = after_string(after, end, OPEN_ACL_BYTES + 4);
    else if (op == OP_SET)
        after = after_string(after, end, 4);
    else
        after = after_string(p, end, op == OP_DELETE ? 4 : 1);
    if (after != NULL && op != OP_SET && op != OP_DELETE)
        request->flags = op == OP_CREATE ? get32(after - 4) : after[-1];
    return after;
}

static size_t parent_size(const request_t *request)
{
    const uint8_t *slash = memrchr(request->path, '/', request->path_size);

    return slash != NULL ? (size_t)(slash - request->path) : 0;
}

/* The number that ends the path if it is a sequential one, else -1. */
static long sequence_of(const request_t *request)
{
    long number = 0;

    if (request->path_size < SEQUENCE_DIGITS)
        return -1;
    for (size_t i = request->path_size - SEQUENCE_DIGITS; i < request->path_size; i++) {
        if (request->path[i] < '0' || request->path[i] > '9')
            return -1;
        number = number * 10 + (request->path[i] - '0');
    }
    return number;
}

/* ---- watches and the queue ---- */

static void send_event(client_t *client, uint32_t type, const uint8_t *path, size_t path_size)
{
    uint8_t *p = outbox_begin(&client->outbox, REPLY_HEADER_BYTES + 12 + path_size);

    p = put32(put64(put32(p, (uint32_t)-1), (uint64_t)-1), 0);
    p = put_bytes(put32(put32(p, type), STATE_CONNECTED), path, path_size);
    outbox_end(&client->outbox, p, NULL, 0);
    ceiling_send(client);
}

static void trigger_watchers(canned_t *canned, uint32_t type, const uint8_t *path, size_t path_size)
{
    for (int i = 0; i < canned->watchers_count; i++)
        send_event(canned->watchers[i], type, path, path_size);
    canned->watchers_count = 0;
}

/* Returns the error of the read. */
static int add_watch(canned_t *canned, client_t *client, const request_t *request)
{
    long sequence = sequence_of(request);

    if (sequence < 0 && canned->watchers_count < QUEUE_MAX)
        canned->watchers[canned->watchers_count++] = client;
    else if (sequence >= canned->first && sequence < canned->next)
        canned->contenders[sequence % QUEUE_MAX] = client;
    else
        return ERROR_NO_NODE;
    return 0;
}

/* Write SIZE bytes of TEXT and the next sequence number as one string. */
static uint8_t *put_sequential(uint8_t *p, const canned_t *canned, const uint8_t *text, size_t size)
{
    char digits[24];

    put_name(digits, "", canned->next, SEQUENCE_DIGITS);
    p = mempcpy(put32(p, (uint32_t)(size + SEQUENCE_DIGITS)), text, size);
    return mempcpy(p, digits, SEQUENCE_DIGITS);
}

static void append_name(canned_t *canned, const request_t *request)
{
    size_t parent = parent_size(request), name_size = request->path_size - parent - 1;
    size_t size = canned->names_end - canned->names_first, more = 4 + name_size + SEQUENCE_DIGITS;

    if (canned->names_end + more > canned->names_room) {
        if (size > 0)
            memmove(canned->names, canned->names + canned->names_first, size);
        canned->names_first = 0;
        canned->names_end = size;
        canned->names_room = 2 * (size + more);
        canned->names = resized(canned->names, canned->names_room);
    }
    put_sequential(canned->names + canned->names_end, canned, request->path + parent + 1, name_size);
    canned->names_end += more;
    canned->contenders[canned->next % QUEUE_MAX] = NULL;
}

static void remove_first(canned_t *canned, const request_t *request)
{
    client_t *contender = canned->contenders[canned->first++ % QUEUE_MAX];

    canned->names_first += 4 + get32(canned->names + canned->names_first);
    if (contender != NULL)
        send_event(contender, EVENT_DELETED, request->path, request->path_size);
}

static bool is_queued(const request_t *request)
{
    return request->op == OP_CREATE && request->flags == (CREATE_EPHEMERAL | CREATE_SEQUENTIAL) &&
           request->path_size > 0;
}

/* Change the queue and the watches, and send the events, which come before the answer.  Returns its error. */
static int apply(canned_t *canned, client_t *client, const request_t *request)
{
    if (is_queued(request)) {
        append_name(canned, request);
        trigger_watchers(canned, EVENT_CHILDREN, request->path, parent_size(request));
    } else if (request->op == OP_DELETE && canned->first < canned->next) {
        remove_first(canned, request);
        trigger_watchers(canned, EVENT_CHILDREN, request->path, parent_size(request));
    } else if (request->op == OP_SET) {
        trigger_watchers(canned, EVENT_CHANGED, request->path, request->path_size);
    } else if (request->op != OP_CREATE && request->flags == READ_WATCH) {
        return add_watch(canned, client, request);
    }
    return 0;
}

/* ---- answers ---- */

/* Begin the answer to FRAME, with room for a value, a stat, and results that are longer than the SIZE of the frame. */
static uint8_t *begin_answer(const canned_t *canned, client_t *client, const uint8_t *frame, size_t size, int error)
{
    uint8_t *p = outbox_begin(&client->outbox, 128 + (size_t)canned->options->size + 4 * size);

    return put32(put64(put32(p, get32(frame)), 1), (uint32_t)error);
}

static uint8_t *put_result(uint8_t *p, const canned_t *canned, const request_t *request)
{
    if (request->op == OP_GET)
        p = put_bytes(p, canned->options->data, (size_t)canned->options->size);
    if (request->op == OP_GET || request->op == OP_SET || request->op == OP_EXISTS)
        return put_zeros(p, STAT_BYTES);
    if (request->op == OP_CREATE && (request->flags & CREATE_SEQUENTIAL) != 0)
        return put_sequential(p, canned, request->path, request->path_size);
    return request->op == OP_CREATE ? put_bytes(p, request->path, request->path_size) : p;
}

static void end_with_queue(const canned_t *canned, client_t *client, uint8_t *p)
{
    size_t size = canned->names_end - canned->names_first;

    p = put32(p, (uint32_t)(canned->next - canned->first));
    outbox_end(&client->outbox, p, size > 0 ? canned->names + canned->names_first : NULL, size);
    ceiling_send(client);
    outbox_unshare(&client->outbox); /* the next request may change the queue */
}

static bool answer_single(canned_t *canned, client_t *client, const uint8_t *frame, size_t size)
{
    request_t request;

    if (parse(&request, (int32_t)get32(frame + 4), frame + 8, frame + size) == NULL)
        return false;
    int error = apply(canned, client, &request);
    uint8_t *p = begin_answer(canned, client, frame, request.path_size, error);
    if (error != 0)
        outbox_end(&client->outbox, p, NULL, 0);
    else if (request.op == OP_CHILDREN2)
        outbox_end(&client->outbox, p, canned->keys, canned->keys_size);
    else if (request.op == OP_CHILDREN)
        end_with_queue(canned, client, p);
    else
        outbox_end(&client->outbox, put_result(p, canned, &request), NULL, 0);
    canned->next += is_queued(&request);
    return true;
}

static bool answer_multi(const canned_t *canned, client_t *client, const uint8_t *frame, size_t size)
{
    const uint8_t *in = frame + 8, *end = frame + size;
    uint8_t *p = begin_answer(canned, client, frame, size, 0);
    request_t write;

    while (end - in > MULTI_HEADER_BYTES) {
        int op = (int32_t)get32(in);
        in = parse(&write, op, in + MULTI_HEADER_BYTES, end);
        if (in == NULL || (op != OP_CREATE && op != OP_SET && op != OP_DELETE))
            return false;
        p = put_result(put_multi_header(p, op, 0), canned, &write);
    }
    outbox_end(&client->outbox, put_multi_header(p, MULTI_END, -1), NULL, 0);
    return true;
}

static void accept_session(client_t *client)
{
    uint8_t *p = put64(put32(put32(outbox_begin(&client->outbox, 64), 0), 30000), 0x1234567890ull);

    outbox_end(&client->outbox, put_zeros(put32(p, 16), 17), NULL, 0); /* password, read-only */
    client->has_session = true;
}

bool canned_answer(canned_t *canned, client_t *client, const uint8_t *frame, size_t size)
{
    if (size < 8)
        return false;
    if (!client->has_session)
        accept_session(client);
    else if (size == 8) /* a ping, or the end of the session */
        outbox_end(&client->outbox, begin_answer(canned, client, frame, 0, 0), NULL, 0);
    else if (get32(frame + 4) == OP_MULTI)
        return answer_multi(canned, client, frame, size);
    else
        return answer_single(canned, client, frame, size);
    return true;
}
