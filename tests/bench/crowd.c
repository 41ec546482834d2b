/* crowd.c -- runs the sessions of a shape on one thread, and measures their operations.
 *
 * The xid of a request is its operation, so an answer tells what it answers.  Sockets wait: a member has too little
 * under way to fill one. */
#define _GNU_SOURCE
#include "crowd.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "wire.h"

enum {
    EVENTS = 256,
    OPENING_MAX = 40, /* ZooKeeper's listener has a backlog of 50, and a connect beyond it waits for a second */
    SILENCE_MS_MAX = 30000,
    REQUEST_PARTS_MAX = 6, /* of a multi, with its end */
    NAME_BYTES = 16        /* of a contender for a lock in a list, with its length */
};

static void fail(const char *what, int number)
{
    fprintf(stderr, "zkload: %s: %d\n", what, number);
    exit(2);
}

void crowd_init(crowd_t *crowd, const options_t *options, const char *root, result_t *result)
{
    *crowd = (crowd_t){.options = options, .count = options->conns, .ep = epoll_create1(0), .result = result};
    snprintf(crowd->root, sizeof crowd->root, "%s", root);
    crowd->request = resized(NULL, REQUEST_PARTS_MAX * (REQUEST_BYTES_MAX + (size_t)options->size));
    crowd->members = resized(NULL, ((size_t)crowd->count + 1) * sizeof(member_t));
    for (int i = 0; i <= crowd->count; i++) {
        crowd->members[i] = (member_t){.fd = -1};
        inbox_init(&crowd->members[i].inbox, INBOX_LIST_BYTES + NAME_BYTES * (size_t)crowd->count);
    }
}

/* ---- requests ---- */

void crowd_send(crowd_t *crowd, member_t *member, size_t size)
{
    session_write(member->fd, crowd->request, size);
}

static void ask(crowd_t *crowd, member_t *member, int op, const char *path, uint32_t flags)
{
    const options_t *options = crowd->options;

    crowd_send(
        crowd, member,
        session_put_request(crowd->request, (uint32_t)op, op, path, options->data, (size_t)options->size, flags));
}

void crowd_ask(crowd_t *crowd, member_t *member, int op, const char *name, uint32_t flags)
{
    char path[PATH_BYTES_MAX];

    if (name != NULL)
        stpcpy(stpcpy(stpcpy(path, crowd->root), "/"), name);
    ask(crowd, member, op, name != NULL ? path : crowd->root, flags);
}

void crowd_delete_own(crowd_t *crowd, member_t *member)
{
    ask(crowd, member, OP_DELETE, member->path, 0);
}

/* ---- answers ---- */

static void keep_path(member_t *member, const answer_t *created)
{
    if (created->size < 4 || created->size - 4 >= sizeof member->path)
        fail("bytes in the answer to a create", (int)created->size);
    memcpy(member->path, created->body + 4, created->size - 4);
    member->path[created->size - 4] = '\0';
}

static answer_t take_frame(member_t *member, const uint8_t *frame, size_t size)
{
    if (!member->has_session) {
        if (!session_is_accepted(frame, size))
            fail("the server refused a session, with so many bytes", (int)size);
        member->has_session = true;
        return (answer_t){.op = OP_HELLO};
    }
    if (size < REPLY_HEADER_BYTES)
        fail("bytes in an answer", (int)size);
    answer_t answer = {.op = (int32_t)get32(frame),
                       .error = (int32_t)get32(frame + 12),
                       .body = frame + REPLY_HEADER_BYTES,
                       .size = size - REPLY_HEADER_BYTES};
    if (answer.error != 0 && !(answer.op == OP_GET && answer.error == ERROR_NO_NODE))
        fail("the server refused a request with the code", answer.error);
    if (answer.op == OP_CREATE)
        keep_path(member, &answer);
    return answer;
}

static void receive(crowd_t *crowd, member_t *member)
{
    const uint8_t *frame;
    size_t size;

    if (inbox_receive(&member->inbox, member->fd) <= 0)
        fail("connection lost", (int)(member - crowd->members));
    while (member->fd >= 0 && (frame = inbox_next(&member->inbox, &size)) != NULL) {
        answer_t answer = take_frame(member, frame, size);
        crowd->on_answer(crowd, member, &answer);
    }
}

/* Take answers until at most MOST are awaited. */
static void await_all_but(crowd_t *crowd, long most)
{
    struct epoll_event events[EVENTS];

    while (crowd->awaited > most) {
        int count = epoll_wait(crowd->ep, events, EVENTS, SILENCE_MS_MAX);
        if (count == 0)
            fail("milliseconds without an answer", SILENCE_MS_MAX);
        for (int i = 0; i < count; i++)
            receive(crowd, events[i].data.ptr);
    }
}

void crowd_await(crowd_t *crowd, long count)
{
    crowd->awaited = count;
    await_all_but(crowd, 0);
}

/* ---- sessions ---- */

static void count_hello(crowd_t *crowd, member_t *member, const answer_t *answer)
{
    (void)member;
    crowd->awaited -= answer->op == OP_HELLO;
}

static void open_member(crowd_t *crowd, int number)
{
    const options_t *options = crowd->options;
    member_t *member = &crowd->members[number];
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = member};

    member->since = now_ns();
    member->fd = session_connect(&options->servers[number % options->servers_count]);
    if (epoll_ctl(crowd->ep, EPOLL_CTL_ADD, member->fd, &event) < 0)
        die("zkload: epoll_ctl");
    session_put_hello(crowd->request, options->timeout_ms);
    crowd_send(crowd, member, HELLO_BYTES);
}

void crowd_open(crowd_t *crowd, int count, on_answer_t *on_answer)
{
    crowd->on_answer = on_answer != NULL ? on_answer : count_hello;
    crowd->awaited = 0;
    for (int i = 0; i < count; i++) {
        open_member(crowd, i);
        crowd->awaited++;
        await_all_but(crowd, OPENING_MAX - 1);
    }
    await_all_but(crowd, 0);
}

/* The connection is reset, because those that wait in TIME_WAIT would use up the ports within seconds. */
static void close_when_answered(crowd_t *crowd, member_t *member, const answer_t *answer)
{
    static const struct linger reset = {.l_onoff = 1, .l_linger = 0};

    if (answer->op != OP_CLOSE)
        return;
    setsockopt(member->fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    close(member->fd);
    member->fd = -1;
    member->has_session = false;
    inbox_clear(&member->inbox);
    crowd->awaited--;
}

void crowd_close(crowd_t *crowd)
{
    long count = 0;

    crowd->on_answer = close_when_answered;
    put32(put32(put32(crowd->request, 8), (uint32_t)OP_CLOSE), (uint32_t)OP_CLOSE);
    for (; count <= crowd->count && crowd->members[count].fd >= 0; count++)
        crowd_send(crowd, &crowd->members[count], 12);
    crowd_await(crowd, count);
}

/* ---- the measurement ---- */

void crowd_count(crowd_t *crowd, uint64_t since)
{
    if (crowd->is_measured)
        latencies_add(&crowd->result->all, now_ns() - since);
}

void crowd_resume(crowd_t *crowd)
{
    usage_read(&crowd->before, crowd->options);
    crowd->measured_since = now_ns();
    crowd->is_measured = true;
}

void crowd_pause(crowd_t *crowd)
{
    crowd->is_measured = false;
    crowd->result->seconds += (double)(now_ns() - crowd->measured_since) / (double)SECOND_NS;
    usage_add_since(&crowd->result->used, &crowd->before, crowd->options);
}
