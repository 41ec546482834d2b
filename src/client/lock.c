/* lock.c -- sends the requests of a contender for a lock.
 *
 * An answer or event only changes what is known; choose_errand derives the next request from that.  So a request that
 * is lost with its connection is chosen again, and only the create needs more: a write that it cannot follow, then
 * the list of children, which shows whether it was done. */
#include "client/lock.h"

#include <stdio.h>

#include "base/plat.h"
#include "client/handle.h"
#include "client/path.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/contenders.h"
#include "wire/multi.h"
#include "wire/opcode.h"

enum { ZNODES_MAX = 3, RETRY_MS = 100, DIGITS = 10, NUMBER_MAX = INT32_MAX - ZNODES_MAX };

/* Parts of the session timeout: between two checks; left over for clocks that differ and for stopping the work. */
enum { CHECK_PART = 8, MARGIN_PART = 16 };

/* How long a holder waits for a response and for a connection, in sixteenths of the session timeout. */
enum { RESPONSE_PARTS = 3, CONNECT_PARTS = 1, CONNECT_MS_MIN = 500 };

/* What the names end in before their number.  Curator's mutex and LeaderSelector look for "lock-", its LeaderLatch for
 * "latch-"; the last of each row is kazoo's. */
static const char *const endings[][ZNODES_MAX + 1] = {[ZK_LOCK_EXCLUSIVE] = {"lock-", "__lock__"},
                                                      [ZK_LOCK_READ] = {"__READ__", "__rlock__"},
                                                      [ZK_LOCK_WRITE] = {"__WRIT__", "__lock__"},
                                                      [ZK_LOCK_ELECTION] = {"latch-", "lock-", "__lock__"}};

typedef enum lock_errand {
    ERRAND_NONE,
    ERRAND_SETTLE,
    ERRAND_LIST,
    ERRAND_DELETE,
    ERRAND_CREATE_PARENT,
    ERRAND_CREATE,
    ERRAND_WATCH_OWN,
    ERRAND_WATCH_BLOCKER,
    ERRAND_CHECK_BLOCKER,
    ERRAND_CHECK_OWN
} lock_errand_t;

struct zk_lock {
    zk_client_t *client;
    zk_lock_options_t options; /* point into `constants` */
    zk_arena_t *constants;
    zk_str_t path; /* as the server knows it, like all paths here */
    char prefix[ZK_CONTENDER_PREFIX_BYTES + 1];
    int64_t begun_ms;
    zk_lock_status_t status;

    /* from the last list of children */
    zk_arena_t *listed;
    zk_str_t *own;
    int32_t own_count;
    zk_str_t blocker; /* the nearest znode before them that excludes them; null: none */

    bool is_unsure; /* the answer to a create was lost */
    bool must_list;
    bool must_delete; /* to leave, or to queue again because a znode is missing */
    bool watches_own;
    bool watches_blocker;
    bool watches_children; /* a blocker may not be read */
    int32_t parent_bytes;  /* so much of the path is to be created; 0: nothing */

    lock_errand_t errand; /* under way */
    int64_t promised_ms;  /* safe_until_ms if that succeeds, and is a write */
    int64_t check_at_ms;
    int64_t retry_at_ms;
};

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static void ask_for_step(zk_lock_t *lock)
{
    if (lock->options.has_news != NULL)
        *lock->options.has_news = true;
}

/* The path of the child whose name is NAME followed by ENDING, with a NUL after it. */
static zk_str_t child_path(const zk_lock_t *lock, zk_str_t name, const char *ending, zk_arena_t *arena)
{
    size_t size = zk_str_size(lock->path) + zk_str_size(name) + strlen(ending) + 2;
    char *path = zk_arena_alloc(arena, size);

    snprintf(path, size, "%.*s/%.*s%s", lock->path.length > 1 ? (int)lock->path.length : 0, lock->path.data,
             (int)name.length, name.data, ending);
    return zk_str(path);
}

/* ---- states ---- */

static void enter(zk_lock_t *lock, zk_lock_state_t state, int32_t code)
{
    if (lock->status.state >= state)
        return;
    lock->status.state = state;
    if (lock->status.code == ZK_CODE_OK)
        lock->status.code = code;
    lock->must_delete = state == ZK_LOCK_LEAVING;
    lock->must_list = lock->must_list && lock->own_count == 0;
}

/* One of its znodes is gone: a holder has lost, a waiter queues again. */
static void miss_own(zk_lock_t *lock)
{
    if (lock->status.state == ZK_LOCK_WAITING)
        lock->must_list = true;
    else if (lock->status.state == ZK_LOCK_HELD)
        enter(lock, ZK_LOCK_LOST, ZK_CODE_NO_NODE);
}

/* A request was refused with CODE. */
static void fail(zk_lock_t *lock, int32_t code)
{
    static const zk_lock_state_t next[] = {[ZK_LOCK_WAITING] = ZK_LOCK_LEAVING, [ZK_LOCK_HELD] = ZK_LOCK_LOST,
                                           [ZK_LOCK_LOST] = ZK_LOCK_LOST,       [ZK_LOCK_LEAVING] = ZK_LOCK_GONE,
                                           [ZK_LOCK_GONE] = ZK_LOCK_GONE};

    if (lock->status.state == ZK_LOCK_LEAVING && lock->own_count > 0)
        lock->must_list = false; /* that was not the delete, which is still to be tried */
    else
        enter(lock, next[lock->status.state], code);
}

static void check_time(zk_lock_t *lock, int64_t now_ms)
{
    if (lock->status.state == ZK_LOCK_HELD && now_ms >= lock->status.safe_until_ms)
        enter(lock, ZK_LOCK_LOST, ZK_CODE_CONNECTION_LOSS);
}

/* When a waiter leaves.  One that does not know yet whether it has to wait gets time to find out. */
static int64_t give_up_at_ms(const zk_lock_t *lock)
{
    int64_t patient_ms = lock->begun_ms + zk_client_timeout_ms(lock->client);

    if (!zk_str_is_null(lock->blocker) || zk_client_failed_rounds(lock->client) > 0)
        return lock->options.give_up_ms;
    return lock->options.give_up_ms > patient_ms ? lock->options.give_up_ms : patient_ms;
}

/* A waiter becomes the holder only with time for two checks. */
static void end_waiting(zk_lock_t *lock, int64_t now_ms)
{
    bool is_blocked = !zk_str_is_null(lock->blocker);
    int64_t pause_ms = zk_client_timeout_ms(lock->client) / CHECK_PART;

    if (lock->watches_own && !is_blocked && !lock->must_list && !lock->must_delete &&
        lock->status.safe_until_ms - now_ms >= 2 * pause_ms) {
        enter(lock, ZK_LOCK_HELD, ZK_CODE_OK);
        lock->check_at_ms = now_ms + pause_ms;
    } else if (now_ms >= give_up_at_ms(lock)) {
        enter(lock, ZK_LOCK_LEAVING, is_blocked ? ZK_CODE_OPERATION_TIMEOUT : ZK_CODE_CONNECTION_LOSS);
    }
}

/* ---- answers ---- */

static void forget_list(zk_lock_t *lock)
{
    zk_arena_reset(lock->listed);
    lock->own = NULL;
    lock->own_count = 0;
    lock->blocker = ZK_STR_NULL;
    lock->watches_blocker = false;
}

/* Is NAME, one of its own, an ending and digits?  A counter that has overflowed puts a minus sign between them. */
static bool has_plain_number(const zk_lock_t *lock, zk_str_t name)
{
    zk_str_t ending = {name.data + ZK_CONTENDER_PREFIX_BYTES, name.length - ZK_CONTENDER_PREFIX_BYTES - DIGITS};

    for (const char *const *known = endings[lock->options.kind]; *known != NULL; known++)
        if (ending.length > 0 && zk_str_equal_c(ending, *known))
            return true;
    return false;
}

/* Put the first of its znodes in front, and find the blocker among CHILDREN. */
static void find_place(zk_lock_t *lock, const zk_str_vector_t *children, zk_arena_t *scratch)
{
    zk_contender_t *queue = zk_arena_calloc(scratch, (size_t)children->count, sizeof(*queue));
    int32_t count = zk_contenders_order(queue, children);
    int32_t place = 0;
    zk_str_t first;

    while (place < count && !zk_str_starts_with(queue[place].name, lock->prefix))
        place++;
    if (place == count || queue[place].number > NUMBER_MAX || !has_plain_number(lock, queue[place].name)) {
        fail(lock, ZK_CODE_NODE_EXISTS); /* the numbers do not rise any more */
        return;
    }
    first = child_path(lock, queue[place].name, "", lock->listed);
    for (int32_t i = 1; i < lock->own_count; i++)
        if (zk_str_equal(lock->own[i], first))
            lock->own[i] = lock->own[0];
    lock->own[0] = first;
    while (--place >= 0 && queue[place].is_reader && lock->options.kind == ZK_LOCK_READ)
        continue;
    lock->check_at_ms = 0;
    if (place < 0)
        return;
    lock->blocker = child_path(lock, queue[place].name, "", lock->listed);
    lock->status.safe_until_ms = 0; /* it checks its znodes when its turn comes */
}

static void take_list(zk_lock_t *lock, const zk_str_vector_t *children, zk_arena_t *scratch)
{
    size_t count = 0;
    int32_t expected = 0;

    forget_list(lock);
    lock->must_list = false;
    for (int32_t i = 0; i < children->count; i++)
        count += zk_str_starts_with(children->items[i], lock->prefix);
    lock->own = zk_arena_calloc(lock->listed, count + 1, sizeof(*lock->own));
    for (int32_t i = 0; i < children->count; i++)
        if (zk_str_starts_with(children->items[i], lock->prefix))
            lock->own[lock->own_count++] = child_path(lock, children->items[i], "", lock->listed);
    while (endings[lock->options.kind][expected] != NULL)
        expected++;
    if (lock->status.state != ZK_LOCK_WAITING)
        return;
    lock->must_delete = lock->own_count != expected;
    if (lock->must_delete)
        lock->watches_own = false;
    else
        find_place(lock, children, scratch);
}

static int32_t on_list(zk_lock_t *lock, int32_t code, zk_reader_t *reader)
{
    zk_get_children_response_t answer = {{0, NULL}};
    zk_arena_t *scratch = zk_arena_create();

    if (code == ZK_CODE_OK && !zk_record_decode(&zk_record_get_children_response, &answer, reader, scratch))
        code = ZK_CODE_MARSHALLING_ERROR;
    if (code == ZK_CODE_OK || code == ZK_CODE_NO_NODE)
        take_list(lock, &answer.children, scratch);
    zk_arena_destroy(scratch);
    return code == ZK_CODE_NO_NODE ? ZK_CODE_OK : code;
}

/* Go up the path while parents are missing, then down again. */
static int32_t on_create_parent(zk_lock_t *lock, int32_t code)
{
    const char *path = lock->path.data;
    int32_t at = lock->parent_bytes;

    if (code == ZK_CODE_NO_NODE) {
        while (path[--at] != '/')
            continue;
        lock->parent_bytes = at;
        return (size_t)at > strlen(lock->options.chroot) ? ZK_CODE_OK : code;
    }
    if (code != ZK_CODE_OK && code != ZK_CODE_NODE_EXISTS)
        return code;
    lock->parent_bytes = at < lock->path.length ? at + 1 + (int32_t)strcspn(path + at + 1, "/") : 0;
    return ZK_CODE_OK;
}

/* With these names it can leave even where it may not list the children. */
static void take_created(zk_lock_t *lock, zk_reader_t *reader)
{
    zk_multi_header_t header;
    zk_create_response_t created;

    forget_list(lock);
    lock->own = zk_arena_calloc(lock->listed, ZNODES_MAX, sizeof(*lock->own));
    while (lock->own_count < ZNODES_MAX && zk_record_decode(&zk_record_multi_header, &header, reader, NULL) &&
           !header.done && zk_record_decode(&zk_record_create_response, &created, reader, NULL))
        lock->own[lock->own_count++] = zk_arena_copy_str(lock->listed, created.path);
    lock->must_list = lock->status.state == ZK_LOCK_WAITING;
    lock->status.safe_until_ms = lock->promised_ms;
}

static int32_t on_create(zk_lock_t *lock, int32_t code, zk_reader_t *reader)
{
    lock->is_unsure = false;
    if (code == ZK_CODE_OK)
        take_created(lock, reader);
    if (code != ZK_CODE_NO_NODE || strcmp(lock->options.path, "/") == 0)
        return code;
    lock->parent_bytes = lock->path.length;
    return ZK_CODE_OK;
}

static int32_t on_own(zk_lock_t *lock, int32_t code, zk_reader_t *reader)
{
    zk_get_data_response_t answer;

    if (code == ZK_CODE_NO_NODE) {
        miss_own(lock);
        return ZK_CODE_OK;
    }
    if (code != ZK_CODE_OK)
        return code;
    if (lock->errand == ERRAND_CHECK_OWN) {
        lock->status.safe_until_ms = lock->promised_ms;
        return ZK_CODE_OK;
    }
    if (!zk_record_decode(&zk_record_get_data_response, &answer, reader, NULL))
        return ZK_CODE_MARSHALLING_ERROR;
    lock->status.token = answer.stat.czxid;
    lock->watches_own = true;
    return ZK_CODE_OK;
}

static int32_t on_blocker(zk_lock_t *lock, int32_t code)
{
    if (code == ZK_CODE_NO_NODE || (code == ZK_CODE_NO_AUTH && !lock->watches_children))
        lock->must_list = true;
    if (code == ZK_CODE_NO_AUTH)
        lock->watches_children = true;
    if (lock->errand == ERRAND_WATCH_BLOCKER)
        lock->watches_blocker = true;
    return code == ZK_CODE_NO_NODE || code == ZK_CODE_NO_AUTH ? ZK_CODE_OK : code;
}

/* Returns the code of a refusal that ends the lock, or OK. */
static int32_t take_answer(zk_lock_t *lock, int32_t code, zk_str_t body)
{
    zk_reader_t reader = zk_reader(body.data, zk_str_size(body));

    switch (lock->errand) {
    case ERRAND_SETTLE:
        lock->is_unsure = false;
        lock->must_list = true;
        return ZK_CODE_OK;
    case ERRAND_LIST:
        return on_list(lock, code, &reader);
    case ERRAND_DELETE:
        forget_list(lock);
        lock->must_list = code == ZK_CODE_NO_NODE;
        return lock->must_list ? ZK_CODE_OK : code;
    case ERRAND_CREATE_PARENT:
        return on_create_parent(lock, code);
    case ERRAND_CREATE:
        return on_create(lock, code, &reader);
    case ERRAND_WATCH_OWN:
    case ERRAND_CHECK_OWN:
        return on_own(lock, code, &reader);
    default:
        return on_blocker(lock, code);
    }
}

static bool is_multi(lock_errand_t errand)
{
    return errand == ERRAND_SETTLE || errand == ERRAND_DELETE || errand == ERRAND_CREATE || errand == ERRAND_CHECK_OWN;
}

static void on_answer(void *baton, int32_t code, zk_str_t body)
{
    zk_lock_t *lock = baton;
    int64_t now_ms = plat_monotonic_ms();

    check_time(lock, now_ms);
    if (code == ZK_CODE_OK && is_multi(lock->errand))
        code = zk_multi_code(body, &(size_t){0});
    if (code == ZK_CODE_CONNECTION_LOSS || code == ZK_CODE_OPERATION_TIMEOUT || code == ZK_CODE_SESSION_MOVED ||
        code == ZK_CODE_NOT_READ_ONLY || code == ZK_CODE_THROTTLED_OP) {
        lock->retry_at_ms = now_ms + RETRY_MS;
    } else {
        if (lock->errand >= ERRAND_WATCH_BLOCKER)
            lock->check_at_ms = now_ms + zk_client_timeout_ms(lock->client) / CHECK_PART;
        code = take_answer(lock, code, body);
        if (code != ZK_CODE_OK)
            fail(lock, code);
    }
    lock->errand = ERRAND_NONE;
    lock->status.asked_ms = 0;
    ask_for_step(lock);
}

static bool is_at(const zk_lock_t *lock, const zk_client_event_t *event, zk_str_t path)
{
    return !zk_str_is_null(path) && zk_str_equal(event->path, zk_client_path_relative(lock->options.chroot, path));
}

void zk_lock_take_event(zk_lock_t *lock, const zk_client_event_t *event)
{
    if (event->type == ZK_EVENT_TYPE_NONE) {
        lock->check_at_ms = 0;
    } else if (lock->own_count > 0 && is_at(lock, event, lock->own[0])) {
        lock->watches_own = false;
        if (event->type == ZK_EVENT_TYPE_DELETED)
            miss_own(lock);
    } else if (!zk_str_is_null(lock->blocker) &&
               (is_at(lock, event, lock->blocker) || (lock->watches_children && is_at(lock, event, lock->path)))) {
        lock->must_list = true;
    } else {
        return;
    }
    ask_for_step(lock);
}

/* ---- requests ---- */

static void add_op(zk_buffer_t *body, int32_t opcode, const zk_record_desc_t *desc, const void *record)
{
    zk_multi_header_encode(body, opcode, false, -1);
    zk_record_encode(desc, record, body);
}

static void encode_multi(const zk_lock_t *lock, zk_buffer_t *body, zk_arena_t *scratch)
{
    const zk_lock_options_t *options = &lock->options;

    if (lock->errand == ERRAND_SETTLE)
        add_op(body, ZK_OP_CHECK, &zk_record_check_version_request, &(zk_check_version_request_t){lock->path, -1});
    for (int i = 0; lock->errand == ERRAND_CREATE && endings[options->kind][i] != NULL; i++)
        add_op(body, ZK_OP_CREATE, &zk_record_create_request,
               &(zk_create_request_t){child_path(lock, zk_str(lock->prefix), endings[options->kind][i], scratch),
                                      options->data, options->acl, ZK_CREATE_EPHEMERAL_SEQUENTIAL});
    for (int32_t i = 0; lock->errand == ERRAND_CHECK_OWN && i < lock->own_count; i++)
        add_op(body, ZK_OP_CHECK, &zk_record_check_version_request, &(zk_check_version_request_t){lock->own[i], -1});
    for (int32_t i = 0; lock->errand == ERRAND_DELETE && i < lock->own_count; i++)
        add_op(body, ZK_OP_DELETE, &zk_record_delete_request, &(zk_delete_request_t){lock->own[i], -1});
    zk_multi_end_encode(body);
}

static void send_multi(zk_lock_t *lock)
{
    zk_client_request_t request = {ZK_OP_MULTI, NULL, NULL, ZK_STR_NULL, ZK_WATCH_NONE, ZK_STR_NULL};
    zk_arena_t *scratch = zk_arena_create();
    zk_buffer_t body = ZK_BUFFER_INIT;

    encode_multi(lock, &body, scratch);
    request.raw = zk_buffer_str(&body);
    zk_client_submit(lock->client, &request, on_answer, lock);
    zk_buffer_free(&body);
    zk_arena_destroy(scratch);
}

/* The requests of getData, exists and getChildren have the same fields. */
static void send_read(zk_lock_t *lock, int32_t opcode, zk_str_t path, zk_watch_kind_t watch)
{
    zk_get_data_request_t record = {path, watch != ZK_WATCH_NONE};
    zk_client_request_t request = {opcode, &zk_record_get_data_request, &record, ZK_STR_NULL, watch, path};

    zk_client_submit(lock->client, &request, on_answer, lock);
}

static void send_create_parent(zk_lock_t *lock)
{
    zk_create_request_t record = {zk_str_n(lock->path.data, (size_t)lock->parent_bytes), zk_str(""), lock->options.acl,
                                  ZK_CREATE_CONTAINER};

    zk_client_send(lock->client, ZK_OP_CREATE_CONTAINER, &zk_record_create_request, &record, on_answer, lock);
}

static void send_errand(zk_lock_t *lock, lock_errand_t errand, int64_t now_ms)
{
    int32_t timeout_ms = zk_client_timeout_ms(lock->client);

    lock->errand = errand;
    lock->status.asked_ms = now_ms;
    lock->promised_ms =
        zk_contacts_reported_ms(&lock->client->contacts, timeout_ms, now_ms) + timeout_ms - timeout_ms / MARGIN_PART;
    if (errand == ERRAND_CREATE) {
        lock->is_unsure = true;
        lock->must_delete = lock->watches_own = false;
    }
    if (is_multi(errand))
        send_multi(lock);
    else if (errand == ERRAND_CREATE_PARENT)
        send_create_parent(lock);
    else if (errand == ERRAND_LIST)
        send_read(lock, ZK_OP_GET_CHILDREN, lock->path, lock->watches_children ? ZK_WATCH_CHILD : ZK_WATCH_NONE);
    else if (errand == ERRAND_CHECK_BLOCKER)
        send_read(lock, ZK_OP_EXISTS, lock->blocker, ZK_WATCH_NONE);
    else /* not exists, which would leave a watch behind where the znode is gone */
        send_read(lock, ZK_OP_GET_DATA, errand == ERRAND_WATCH_OWN ? lock->own[0] : lock->blocker, ZK_WATCH_DATA);
}

/* A waiter checks its blocker as often as a holder its znodes: that gives contacts.h the answers that it needs when
 * the waiter's turn comes. */
static lock_errand_t choose_errand(const zk_lock_t *lock, int64_t now_ms)
{
    bool is_blocked = !zk_str_is_null(lock->blocker);

    if (lock->status.state == ZK_LOCK_LOST)
        return ERRAND_NONE;
    if (lock->is_unsure)
        return ERRAND_SETTLE;
    if (lock->must_list)
        return ERRAND_LIST;
    if (lock->must_delete && lock->own_count > 0)
        return ERRAND_DELETE;
    if (lock->own_count == 0)
        return lock->parent_bytes > 0 ? ERRAND_CREATE_PARENT : ERRAND_CREATE;
    if (!lock->watches_own)
        return ERRAND_WATCH_OWN;
    if (is_blocked && !lock->watches_blocker)
        return ERRAND_WATCH_BLOCKER;
    if (now_ms < lock->check_at_ms)
        return ERRAND_NONE;
    return is_blocked ? ERRAND_CHECK_BLOCKER : ERRAND_CHECK_OWN;
}

/* Returns when another request is due, unless an answer or event comes before. */
static int64_t send_due(zk_lock_t *lock, int64_t now_ms)
{
    lock_errand_t errand;

    if (lock->status.state == ZK_LOCK_LEAVING && !lock->is_unsure && !lock->must_list && lock->own_count == 0)
        enter(lock, ZK_LOCK_GONE, ZK_CODE_OK);
    if (lock->status.state == ZK_LOCK_GONE || zk_client_state(lock->client) != ZK_CLIENT_CONNECTED)
        return INT64_MAX;
    if (now_ms < lock->retry_at_ms)
        return lock->retry_at_ms;
    errand = choose_errand(lock, now_ms);
    if (errand != ERRAND_NONE)
        send_errand(lock, errand, now_ms);
    return errand != ERRAND_NONE || lock->status.state == ZK_LOCK_LOST ? INT64_MAX : lock->check_at_ms;
}

int64_t zk_lock_step(zk_lock_t *lock)
{
    int64_t now_ms = plat_monotonic_ms();
    int64_t next_ms = INT64_MAX;

    if (!zk_client_is_alive(lock->client))
        enter(lock, ZK_LOCK_GONE, zk_client_end_code(lock->client));
    check_time(lock, now_ms);
    if (lock->status.state == ZK_LOCK_WAITING)
        end_waiting(lock, now_ms);
    if (lock->errand == ERRAND_NONE)
        next_ms = send_due(lock, now_ms);
    if (lock->status.state == ZK_LOCK_HELD)
        return earlier(next_ms, lock->status.safe_until_ms);
    if (lock->status.state != ZK_LOCK_WAITING)
        return next_ms;
    /* No event tells that a round over the servers has failed. */
    return earlier(next_ms, now_ms < lock->options.give_up_ms ? lock->options.give_up_ms : now_ms + RETRY_MS);
}

/* Only the first round over the servers is hurried: all of them may be slow. */
void zk_lock_skip_silent_server(zk_lock_t *lock)
{
    zk_client_t *client = lock->client;
    int64_t part_ms = zk_client_timeout_ms(client) / 16;
    int64_t now_ms = plat_monotonic_ms();
    int64_t silent_ms = now_ms - client->heard_at_ms;
    bool has_choice =
        client->hosts->count > 1 || (client->addresses.items != NULL && client->addresses.items->nelts > 1);
    bool is_slow =
        has_choice && client->failed_rounds == 0 && silent_ms > CONNECT_PARTS * part_ms && silent_ms > CONNECT_MS_MIN;

    if (lock->status.state != ZK_LOCK_HELD)
        return;
    if (lock->status.asked_ms != 0 && now_ms - lock->status.asked_ms > RESPONSE_PARTS * part_ms)
        zk_client_leave_server(client, "it does not confirm the lock");
    else if (is_slow && client->phase == LINK_CONNECTING)
        zk_link_connect_next(client);
    else if (is_slow && client->phase == LINK_HANDSHAKE)
        zk_link_lose(client, "it does not respond in time to keep the lock");
}

/* ---- the object ---- */

static bool make_prefix(char prefix[ZK_CONTENDER_PREFIX_BYTES + 1])
{
    uint16_t words[8];

    if (plat_random_bytes(words, sizeof(words)) != APR_SUCCESS)
        return false;
    snprintf(prefix, ZK_CONTENDER_PREFIX_BYTES + 1,
             ZK_CONTENDER_BEFORE_UUID "%04x%04x-%04x-%04x-%04x-%04x%04x%04x" ZK_CONTENDER_AFTER_UUID, words[0],
             words[1], words[2], words[3], words[4], words[5], words[6], words[7]);
    return true;
}

zk_lock_t *zk_lock_create(zk_client_t *client, const zk_lock_options_t *options)
{
    zk_lock_t *lock = zk_calloc(1, sizeof(*lock));
    zk_arena_t *arena;
    zk_acl_t *acl;

    if (!make_prefix(lock->prefix)) {
        zk_free(lock);
        return NULL;
    }
    lock->client = client;
    lock->constants = arena = zk_arena_create();
    lock->listed = zk_arena_create();
    lock->options = *options;
    lock->options.chroot = zk_arena_copy_str(arena, zk_str(options->chroot)).data;
    lock->options.path = zk_arena_copy_str(arena, zk_str(options->path)).data;
    lock->options.data = zk_arena_copy_str(arena, options->data);
    lock->options.acl.items = acl = zk_arena_calloc(arena, (size_t)options->acl.count, sizeof(*acl));
    for (int32_t i = 0; i < options->acl.count; i++) {
        const zk_acl_t *from = &options->acl.items[i];

        acl[i] = (zk_acl_t){from->perms,
                            {zk_arena_copy_str(arena, from->id.scheme), zk_arena_copy_str(arena, from->id.id)}};
    }
    lock->path = zk_arena_copy_str(arena, zk_client_path_absolute(options->chroot, zk_str(options->path), arena));
    lock->blocker = ZK_STR_NULL;
    lock->begun_ms = plat_monotonic_ms();
    return lock;
}

void zk_lock_release(zk_lock_t *lock)
{
    enter(lock, ZK_LOCK_LEAVING, ZK_CODE_OK);
}

const zk_lock_status_t *zk_lock_status(const zk_lock_t *lock)
{
    return &lock->status;
}

const char *zk_lock_znode(const zk_lock_t *lock)
{
    return zk_client_path_relative(lock->options.chroot, lock->own[0]).data;
}

const char *zk_lock_blocker(const zk_lock_t *lock)
{
    return zk_str_is_null(lock->blocker) ? NULL : zk_client_path_relative(lock->options.chroot, lock->blocker).data;
}

void zk_lock_destroy(zk_lock_t *lock)
{
    ZK_ASSERT(lock->errand == ERRAND_NONE);
    zk_arena_destroy(lock->constants);
    zk_arena_destroy(lock->listed);
    zk_free(lock);
}
