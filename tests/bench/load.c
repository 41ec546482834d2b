/* load.c -- sends operations over many connections and measures their answers.
 *
 * Each thread has its share of the connections.  Without a rate, every connection has WINDOW requests under way all
 * the time.  With a rate, an operation has a time at which it is due, and its latency counts from then: if the server
 * pauses, all operations that were due meanwhile have waited, and not only those that were sent. */
#define _GNU_SOURCE
#include "load.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "channel.h"
#include "inbox.h"
#include "session.h"
#include "wire.h"

enum { EVENTS = 256, IN_BYTES = 1 << 17 };
#define RETRY_NS (5 * SECOND_NS / 1000)   /* pause after a refused connection */
#define HELLO_NS (300 * SECOND_NS / 1000) /* how long a server may take to accept a session */
#define LOOK_NS (100 * SECOND_NS / 1000)  /* how often a thread looks whether it is over */

typedef enum state { READY, CLOSED, HELLO } state_t;
typedef struct pending {
    uint64_t since;
    int kind;
} pending_t;
typedef struct conn {
    int fd, id, server;
    state_t state;
    uint64_t state_until; /* CLOSED: when to try again; HELLO: when to give up */
    uint32_t xid;
    uint64_t random;
    inbox_t inbox;
    uint8_t *out;
    size_t out_size, out_sent, out_room;
    bool waits_to_write;
    pending_t *pending; /* a ring of WINDOW */
    int first, count;
    uint64_t churned;
    bool deletes_next;
} conn_t;

typedef enum phase { WARM_UP, MEASURED, OVER } phase_t;
typedef struct run {
    const options_t *options;
    _Atomic phase_t phase;
    uint64_t started_ns;
    int weights_total;
} run_t;
typedef struct worker {
    pthread_t thread;
    run_t *run;
    conn_t *conns;
    int conns_count, turn, ep, closed_count;
    uint64_t issued, began_ns, last_answer_ns;
    result_t result;
} worker_t;

static uint64_t next_random(conn_t *conn)
{
    uint64_t x = conn->random;

    x ^= x << 13;
    x ^= x >> 7;
    x ^= x << 17;
    return conn->random = x;
}

/* ---- requests ---- */

static void push(conn_t *conn, const options_t *options, int op, int kind, const char *path,
                 uint32_t flags, uint64_t since)
{
    size_t room = conn->out_size + REQUEST_BYTES_MAX + (size_t)options->size;

    if (room > conn->out_room) {
        conn->out_room = room * 2;
        conn->out = realloc(conn->out, conn->out_room);
        if (conn->out == NULL)
            die("zkload: memory");
    }
    conn->out_size += session_put_request(conn->out + conn->out_size, ++conn->xid, op, path,
                                          options->data, (size_t)options->size, flags);
    conn->pending[(conn->first + conn->count++) % options->window] = (pending_t){since, kind};
}

static int random_kind(conn_t *conn, const run_t *run)
{
    int at = (int)(next_random(conn) % (uint64_t)run->weights_total), kind = 0;

    while (at >= run->options->weights[kind])
        at -= run->options->weights[kind++];
    return kind;
}

static void push_churn(conn_t *conn, const options_t *options, uint64_t since)
{
    char path[PATH_BYTES_MAX];

    snprintf(path, sizeof path, "%s/e%d-%llu", options->root, conn->id,
             (unsigned long long)conn->churned);
    if (conn->deletes_next)
        conn->churned++;
    push(conn, options, conn->deletes_next ? OP_DELETE : OP_CREATE, KIND_CHURN, path,
         CREATE_EPHEMERAL, since);
    conn->deletes_next = !conn->deletes_next;
}

/* Append a random operation of the mix, which counts from SINCE. */
static void push_next(conn_t *conn, const run_t *run, uint64_t since)
{
    static const int ops[KINDS] = {
        [KIND_GET] = OP_GET, [KIND_SET] = OP_SET, [KIND_EXISTS] = OP_EXISTS};
    const options_t *options = run->options;
    int kind = random_kind(conn, run);
    char path[PATH_BYTES_MAX];

    switch (kind) {
    case KIND_LS:
        push(conn, options, OP_CHILDREN2, kind, options->root, 0, since);
        break;
    case KIND_CREATE:
        snprintf(path, sizeof path, "%s/c%d-", options->root, conn->id);
        push(conn, options, OP_CREATE, kind, path, CREATE_SEQUENTIAL, since);
        break;
    case KIND_CHURN:
        push_churn(conn, options, since);
        break;
    default:
        if (options->filled > 0)
            fill_path(path, options,
                      fill_leaf((long)(next_random(conn) % (uint64_t)options->filled)));
        else
            key_path(path, options, (long)(next_random(conn) % (uint64_t)options->keys));
        push(conn, options, ops[kind], kind, path, 0, since);
    }
}

/* ---- connections ---- */

static void lose(worker_t *worker, conn_t *conn)
{
    if (!worker->run->options->reconnect) {
        fprintf(stderr, "zkload: connection lost\n");
        exit(2);
    }
    close(conn->fd);
    worker->result.lost += (uint64_t)conn->count;
    worker->closed_count += conn->state == READY;
    conn->state = CLOSED;
    conn->state_until = now_ns() + RETRY_NS;
    conn->server = (conn->server + 1) % worker->run->options->servers_count;
    inbox_clear(&conn->inbox);
    conn->out_size = conn->out_sent = 0;
    conn->first = conn->count = 0;
    conn->deletes_next = false; /* the ephemeral znode ends with the session */
    conn->churned++;
}

static void watch(worker_t *worker, conn_t *conn, int change)
{
    struct epoll_event event = {.events = EPOLLIN | (conn->waits_to_write ? EPOLLOUT : 0u),
                                .data.ptr = conn};

    if (epoll_ctl(worker->ep, change, conn->fd, &event) < 0)
        die("zkload: epoll_ctl");
}

static void flush(worker_t *worker, conn_t *conn)
{
    while (conn->out_sent < conn->out_size) {
        ssize_t written =
            channel_write(conn->fd, conn->out + conn->out_sent, conn->out_size - conn->out_sent);
        if (written < 0 && errno == EINTR)
            continue;
        if (written < 0 && errno != EAGAIN) {
            lose(worker, conn);
            return;
        }
        if (written < 0)
            break;
        conn->out_sent += (size_t)written;
    }
    if (conn->out_sent == conn->out_size)
        conn->out_sent = conn->out_size = 0;
    if (conn->waits_to_write != (conn->out_size > 0)) {
        conn->waits_to_write = conn->out_size > 0;
        watch(worker, conn, EPOLL_CTL_MOD);
    }
}

/* Begin to replace a lost connection; the answer to its hello makes it READY. */
static void open_again(worker_t *worker, conn_t *conn)
{
    const options_t *options = worker->run->options;
    const struct sockaddr_in *server = &options->servers[conn->server];
    int one = 1;

    conn->fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (conn->fd < 0)
        die("zkload: socket");
    setsockopt(conn->fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    conn->state = HELLO;
    conn->state_until = now_ns() + HELLO_NS;
    if (connect(conn->fd, (const struct sockaddr *)server, sizeof *server) < 0 &&
        errno != EINPROGRESS) {
        lose(worker, conn);
        return;
    }
    session_put_hello(conn->out, options->timeout_ms);
    conn->out_size = HELLO_BYTES;
    conn->waits_to_write = true;
    watch(worker, conn, EPOLL_CTL_ADD);
}

static void mend_connections(worker_t *worker)
{
    uint64_t now = now_ns();

    for (int i = 0; i < worker->conns_count; i++) {
        conn_t *conn = &worker->conns[i];
        if (conn->state == HELLO && now >= conn->state_until)
            lose(worker, conn);
        else if (conn->state == CLOSED && now >= conn->state_until)
            open_again(worker, conn);
    }
}

/* ---- answers ---- */

/* Take the time since the last answer, or since the measured time began, as a time without answers. */
static void note_gap(worker_t *worker, uint64_t now)
{
    uint64_t since = worker->last_answer_ns != 0 ? worker->last_answer_ns : worker->run->started_ns;

    if (now > since && now - since > worker->result.longest_gap_ns)
        worker->result.longest_gap_ns = now - since;
    worker->last_answer_ns = now;
}

static void count_answer(worker_t *worker, const pending_t *request, int error, uint64_t now)
{
    result_t *result = &worker->result;
    uint64_t slot;

    if (atomic_load_explicit(&worker->run->phase, memory_order_acquire) != MEASURED)
        return;
    if (error != 0) {
        result->errors++;
        result->first_error = result->first_error != 0 ? result->first_error : error;
        return;
    }
    latencies_add(&result->kinds[request->kind], now - request->since);
    note_gap(worker, now);
    if (result->slots == NULL || now < worker->run->started_ns)
        return;
    slot = (now - worker->run->started_ns) /
           ((uint64_t)worker->run->options->slot_ms * SECOND_NS / 1000);
    if (slot < result->slots_count) {
        uint64_t us = (now - request->since) / 1000;
        result->slots[slot].answered++;
        if (us > result->slots[slot].max_us)
            result->slots[slot].max_us = us;
    }
}

static void take_frame(worker_t *worker, conn_t *conn, const uint8_t *frame, size_t size,
                       uint64_t now)
{
    if (conn->state == HELLO) {
        if (session_is_accepted(frame, size)) {
            conn->state = READY;
            worker->closed_count--;
        } else {
            lose(worker, conn);
        }
    } else if ((int32_t)get32(frame) >= 0) { /* others are no answers */
        count_answer(worker, &conn->pending[conn->first], (int32_t)get32(frame + 12), now);
        conn->first = (conn->first + 1) % worker->run->options->window;
        conn->count--;
    }
}

static void take_frames(worker_t *worker, conn_t *conn)
{
    uint64_t now = now_ns();
    const uint8_t *frame;
    size_t size;

    while (conn->state != CLOSED && (frame = inbox_next(&conn->inbox, &size)) != NULL)
        take_frame(worker, conn, frame, size, now);
}

static void receive(worker_t *worker, conn_t *conn)
{
    do {
        ssize_t got = inbox_receive(&conn->inbox, conn->fd);
        if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR)) {
            lose(worker, conn);
            return;
        }
        if (got > 0)
            take_frames(worker, conn);
    } while (conn->state != CLOSED && channel_has_more(conn->fd));
}

/* ---- threads ---- */

static uint64_t due_at(const worker_t *worker, uint64_t number)
{
    const options_t *options = worker->run->options;

    return worker->began_ns +
           (uint64_t)((double)number * (double)SECOND_NS * options->threads / options->rate);
}

/* Send what is due, to one connection after the other. */
static void issue_due(worker_t *worker)
{
    uint64_t now = now_ns(), due;
    int full = 0;

    while (full < worker->conns_count && (due = due_at(worker, worker->issued)) <= now) {
        conn_t *conn = &worker->conns[worker->turn];
        worker->turn = (worker->turn + 1) % worker->conns_count;
        if (conn->state != READY || conn->count == worker->run->options->window) {
            full++;
            continue;
        }
        full = 0;
        push_next(conn, worker->run, due);
        worker->issued++;
    }
    for (int i = 0; i < worker->conns_count; i++)
        if (worker->conns[i].state == READY && worker->conns[i].out_size > 0 &&
            !worker->conns[i].waits_to_write)
            flush(worker, &worker->conns[i]);
}

/* Wait for events, but only until the next operation is due or a connection is to be replaced. */
static int await_events(worker_t *worker, struct epoll_event *events)
{
    struct pollfd ready = {.fd = worker->ep, .events = POLLIN};
    uint64_t now = now_ns(), wait = LOOK_NS, due = now + wait;

    if (worker->run->options->rate <= 0 && worker->closed_count == 0)
        return epoll_wait(worker->ep, events, EVENTS, (int)(LOOK_NS * 1000 / SECOND_NS));
    if (worker->run->options->rate > 0 && worker->closed_count < worker->conns_count)
        due = due_at(worker, worker->issued);
    wait = due <= now ? 0 : due - now < wait ? due - now : wait;
    /* What is due and was not sent finds all windows full, and waits for an answer. */
    if (wait == 0)
        wait = RETRY_NS;
    if (worker->closed_count > 0 && wait > RETRY_NS)
        wait = RETRY_NS;
    ppoll(&ready, 1, &(struct timespec){.tv_sec = 0, .tv_nsec = (long)wait}, NULL);
    return epoll_wait(worker->ep, events, EVENTS, 0);
}

static void handle(worker_t *worker, conn_t *conn, uint32_t events)
{
    const run_t *run = worker->run;

    if (conn->state != CLOSED && (events & (EPOLLIN | EPOLLHUP | EPOLLERR)))
        receive(worker, conn);
    if (conn->state == READY && run->options->rate <= 0)
        while (conn->count < run->options->window)
            push_next(conn, run, now_ns());
    if (conn->state != CLOSED)
        flush(worker, conn);
}

static void *work(void *argument)
{
    worker_t *worker = argument;
    struct epoll_event events[EVENTS];

    prctl(PR_SET_TIMERSLACK, 1ul); /* operations that are due are sent on time */
    worker->ep = epoll_create1(0);
    worker->began_ns = now_ns();
    for (int i = 0; i < worker->conns_count; i++) {
        fcntl(worker->conns[i].fd, F_SETFL, O_NONBLOCK);
        channel_read_ahead(worker->conns[i].fd);
        watch(worker, &worker->conns[i], EPOLL_CTL_ADD);
        handle(worker, &worker->conns[i], 0);
    }
    while (atomic_load_explicit(&worker->run->phase, memory_order_acquire) != OVER) {
        int count = await_events(worker, events);
        for (int i = 0; i < count; i++)
            handle(worker, events[i].data.ptr, events[i].events);
        if (worker->run->options->rate > 0)
            issue_due(worker);
        if (worker->closed_count > 0)
            mend_connections(worker);
    }
    note_gap(worker, now_ns());
    close(worker->ep);
    return NULL;
}

/* ---- the run ---- */

static void sleep_seconds(double seconds)
{
    struct timespec time = {.tv_sec = (time_t)seconds,
                            .tv_nsec = (long)((seconds - (double)(time_t)seconds) * 1e9)};

    while (nanosleep(&time, &time) < 0 && errno == EINTR) {
    }
}

/* Wait until standard input is closed, at most SECONDS. */
static void await_end_of_input(double seconds)
{
    struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
    uint64_t end = now_ns() + (uint64_t)(seconds * (double)SECOND_NS);
    char ignored[256];

    for (uint64_t now = now_ns(); now < end; now = now_ns())
        if (poll(&input, 1, (int)((end - now) * 1000 / SECOND_NS) + 1) > 0 &&
            read(STDIN_FILENO, ignored, sizeof ignored) <= 0)
            return;
}

static conn_t *open_connections(const options_t *options)
{
    conn_t *conns = calloc((size_t)options->conns, sizeof *conns);

    for (int i = 0; i < options->conns; i++) {
        conn_t *conn = &conns[i];
        conn->server = i % options->servers_count;
        conn->fd = session_open(&options->servers[conn->server], options);
        conn->random = (options->seed + (uint64_t)i + 1) * 0x9E3779B97F4A7C15ull;
        conn->id = i;
        inbox_init(&conn->inbox, options->weights[KIND_LS] > 0 && options->window == 1 ? INBOX_LIST_BYTES : IN_BYTES);
        conn->out_room = REQUEST_BYTES_MAX;
        conn->out = malloc(conn->out_room);
        conn->pending = calloc((size_t)options->window, sizeof *conn->pending);
    }
    return conns;
}

static slot_t *new_slots(const options_t *options, size_t *count)
{
    if (options->slot_ms == 0)
        return NULL;
    *count = (size_t)(options->seconds * 1000 / options->slot_ms);
    *count += *count == 0;
    return calloc(*count, sizeof(slot_t));
}

static void add_result(result_t *all, const result_t *one)
{
    for (int kind = 0; kind < KINDS; kind++) {
        latencies_merge(&all->kinds[kind], &one->kinds[kind]);
        latencies_merge(&all->all, &one->kinds[kind]);
    }
    all->errors += one->errors;
    all->lost += one->lost;
    if (one->longest_gap_ns > all->longest_gap_ns)
        all->longest_gap_ns = one->longest_gap_ns;
    all->first_error = all->first_error != 0 ? all->first_error : one->first_error;
    for (size_t i = 0; i < all->slots_count; i++) {
        all->slots[i].answered += one->slots[i].answered;
        if (one->slots[i].max_us > all->slots[i].max_us)
            all->slots[i].max_us = one->slots[i].max_us;
    }
}

void load_run(const options_t *options, result_t *result)
{
    worker_t *workers = calloc((size_t)options->threads, sizeof *workers);
    conn_t *conns = open_connections(options);
    run_t run = {.options = options, .phase = WARM_UP};
    usage_t before;

    for (int kind = 0; kind < KINDS; kind++)
        run.weights_total += options->weights[kind];
    for (int i = 0, first = 0; i < options->threads; i++) {
        worker_t *worker = &workers[i];
        worker->run = &run;
        worker->conns = conns + first;
        worker->conns_count =
            options->conns / options->threads + (i < options->conns % options->threads);
        worker->result.slots = new_slots(options, &worker->result.slots_count);
        first += worker->conns_count;
        pthread_create(&worker->thread, NULL, work, worker);
    }
    sleep_seconds(options->warmup);
    usage_read(&before, options);
    run.started_ns = now_ns();
    atomic_store_explicit(&run.phase, MEASURED, memory_order_release);
    if (options->announces) {
        printf("measuring\n");
        fflush(stdout);
    }
    if (options->follows_input)
        await_end_of_input(options->seconds);
    else
        sleep_seconds(options->seconds);
    usage_add_since(&result->used, &before, options);
    atomic_store_explicit(&run.phase, OVER, memory_order_release);
    result->started_ns = run.started_ns;
    result->seconds = (double)(now_ns() - run.started_ns) / (double)SECOND_NS;
    result->slots = new_slots(options, &result->slots_count);
    for (int i = 0; i < options->threads; i++) {
        pthread_join(workers[i].thread, NULL);
        add_result(result, &workers[i].result);
    }
}
