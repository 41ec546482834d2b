/* ceiling.c -- serves the loads of zkload with their frames and no other work: the ceiling that sockets set.
 *
 * One thread waits with epoll, and for a client that is ready it makes one read and one send.  An event is one send
 * more.  canned.c has the answers, and says what they model. */
#define _GNU_SOURCE
#include "ceiling.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "canned.h"
#include "session.h"
#include "wire.h"

enum { IN_BYTES = 2 << 20, EVENTS = 256 };

static void watch(client_t *client, int change)
{
    struct epoll_event event = {.events = EPOLLIN | (client->waits_to_write ? EPOLLOUT : 0u), .data.ptr = client};

    epoll_ctl(client->ep, change, client->fd, &event);
}

void ceiling_send(client_t *client)
{
    bool waits = !outbox_send(&client->outbox, client->fd);

    if (client->waits_to_write != waits) {
        client->waits_to_write = waits;
        watch(client, EPOLL_CTL_MOD);
    }
}

static void accept_clients(int listener, int ep)
{
    for (int fd; (fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK)) >= 0;) {
        client_t *client = resized(NULL, sizeof *client);
        *client = (client_t){.fd = fd, .ep = ep};
        watch(client, EPOLL_CTL_ADD);
    }
}

static void remove_client(canned_t *canned, client_t *client)
{
    canned_forget(canned);
    close(client->fd);
    free(client->part);
    free(client->outbox.bytes);
    free(client);
}

/* Read once and answer the whole frames.  Returns false if the client is gone, or has sent what zkload does not. */
static bool receive(canned_t *canned, client_t *client)
{
    static uint8_t in[IN_BYTES];
    size_t at = 0, size = client->part_size;
    ssize_t got = read(client->fd, in + size, IN_BYTES - size);

    if (got <= 0)
        return got < 0 && errno == EAGAIN;
    if (size > 0)
        memcpy(in, client->part, size);
    for (size += (size_t)got; size - at >= 4 && size - at - 4 >= get32(in + at); at += 4 + get32(in + at))
        if (!canned_answer(canned, client, in + at + 4, get32(in + at)))
            return false;
    client->part_size = size - at;
    if (client->part_size > 0) {
        client->part = resized(client->part, client->part_size);
        memcpy(client->part, in + at, client->part_size);
    }
    return true;
}

static int open_listener(int port)
{
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), one = 1;
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};

    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
    setsockopt(listener, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one); /* its connections inherit it */
    if (bind(listener, (struct sockaddr *)&address, sizeof address) < 0 || listen(listener, 1024) < 0)
        die("zkload: bind");
    return listener;
}

void ceiling_serve(const options_t *options, int port)
{
    canned_t *canned = canned_new(options);
    int listener = open_listener(port), ep = epoll_create1(0);
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = NULL}, events[EVENTS];

    epoll_ctl(ep, EPOLL_CTL_ADD, listener, &event);
    for (;;) {
        int count = epoll_wait(ep, events, EVENTS, -1);
        for (int i = 0; i < count; i++) {
            client_t *client = events[i].data.ptr;
            if (client == NULL)
                accept_clients(listener, ep);
            else if (events[i].events == EPOLLOUT || receive(canned, client))
                ceiling_send(client);
            else
                remove_client(canned, client);
        }
    }
}
