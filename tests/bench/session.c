/* session.c -- opens sessions and encodes requests for zkload. */
#define _GNU_SOURCE
#include "session.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "channel.h"
#include "wire.h"

enum { FILL_CHILDREN = 1000, IN_BYTES = 1 << 20 };

void die(const char *what)
{
    perror(what);
    exit(2);
}

void *resized(void *memory, size_t size)
{
    void *moved = realloc(memory, size);

    if (moved == NULL)
        die("zkload: memory");
    return moved;
}

void session_write(int fd, const uint8_t *bytes, size_t size)
{
    while (size > 0) {
        ssize_t written = channel_write(fd, bytes, size);
        if (written < 0 && errno == EINTR)
            continue;
        if (written <= 0)
            die("zkload: write");
        bytes += written;
        size -= (size_t)written;
    }
}

/* Wait for at least one byte, and return how many came. */
static size_t read_some(int fd, uint8_t *to, size_t size)
{
    ssize_t got;

    do
        got = channel_read(fd, to, size);
    while (got < 0 && errno == EINTR);
    if (got < 0)
        die("zkload: read");
    if (got == 0) {
        fprintf(stderr, "zkload: the server closed the connection\n");
        exit(2);
    }
    return (size_t)got;
}

static void read_all(int fd, uint8_t *to, size_t size)
{
    while (size > 0) {
        size_t got = read_some(fd, to, size);
        to += got;
        size -= got;
    }
}

void session_put_hello(uint8_t *to, int timeout_ms)
{
    static const uint8_t password[16];
    uint8_t *p = put32(to, HELLO_BYTES - 4);

    p = put32(p, 0); /* protocol version */
    p = put64(p, 0); /* last zxid seen */
    p = put32(p, (uint32_t)timeout_ms);
    p = put64(p, 0); /* session */
    p = put_bytes(p, password, sizeof password);
    *p = 0; /* read-only */
}

bool session_is_accepted(const uint8_t *answer, size_t size)
{
    return size >= 8 && get32(answer + 4) != 0; /* the timeout of a refused session is 0 */
}

int session_connect(const struct sockaddr_in *server)
{
    int fd = socket(AF_INET, SOCK_STREAM, 0), one = 1;

    if (fd < 0 || connect(fd, (const struct sockaddr *)server, sizeof *server) < 0)
        die("zkload: connect");
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    return fd;
}

/* Read one frame of at most ROOM bytes, and return its size; 0 if it is longer. */
static size_t read_frame(int fd, uint8_t *to, size_t room)
{
    read_all(fd, to, 4);
    size_t size = get32(to) <= room ? get32(to) : 0;
    read_all(fd, to, size);
    return size;
}

static bool authenticate(int fd, const char *credential)
{
    enum { XID_AUTH = -4, OP_AUTH = 100 };
    uint8_t frame[64 + CREDENTIAL_BYTES_MAX];
    uint8_t *p = put32(put32(put32(frame + 4, (uint32_t)XID_AUTH), OP_AUTH), 0);

    p = put_string(put_string(p, "digest"), credential);
    put32(frame, (uint32_t)(p - frame - 4));
    session_write(fd, frame, (size_t)(p - frame));
    return read_frame(fd, frame, sizeof frame) >= 16 && get32(frame + 12) == 0;
}

int session_open(const struct sockaddr_in *server, const options_t *options)
{
    int fd = session_connect(server);
    uint8_t hello[HELLO_BYTES], answer[1024] = {};

    channel_open(fd);
    session_put_hello(hello, options->timeout_ms);
    session_write(fd, hello, sizeof hello);
    if (!session_is_accepted(answer, read_frame(fd, answer, sizeof answer)))
        fprintf(stderr, "zkload: the server refused a session\n");
    else if (options->credential != NULL && !authenticate(fd, options->credential))
        fprintf(stderr, "zkload: authentication failed\n");
    else
        return fd;
    exit(2);
}

uint8_t *session_put_body(uint8_t *to, int op, const char *path, const uint8_t *data, size_t size, uint32_t flags)
{
    uint8_t *p = put_string(to, path);

    if (op == OP_GET || op == OP_EXISTS || op == OP_CHILDREN || op == OP_CHILDREN2)
        *p++ = flags == READ_WATCH;
    if (op == OP_SET || op == OP_CREATE)
        p = put_bytes(p, data, size);
    if (op == OP_SET || op == OP_DELETE)
        p = put32(p, (uint32_t)-1); /* any version */
    if (op == OP_CREATE) {
        p = put32(put32(p, 1), 31); /* one entry of the access list, all permissions */
        p = put_string(put_string(p, "world"), "anyone");
        p = put32(p, flags);
    }
    return p;
}

size_t session_put_request(uint8_t *to, uint32_t xid, int op, const char *path, const uint8_t *data,
                           size_t size, uint32_t flags)
{
    uint8_t *p = session_put_body(put32(put32(to + 4, xid), (uint32_t)op), op, path, data, size, flags);

    put32(to, (uint32_t)(p - to - 4));
    return (size_t)(p - to);
}

/* snprintf would take a sixth of a load's processor time, which a server on the same machine then lacks. */
char *put_name(char *to, const char *prefix, long number, int width)
{
    char digits[20];
    int count = 0;

    for (; number > 0 || count < width; number /= 10)
        digits[count++] = (char)('0' + number % 10);
    to = stpcpy(to, prefix);
    while (count > 0)
        *to++ = digits[--count];
    *to = '\0';
    return to;
}

bool key_path(char *path, const options_t *options, long number)
{
    put_name(stpcpy(path, options->root), "/k", number, 7);
    return true;
}

bool fill_path(char *path, const options_t *options, long number)
{
    long parent = number / (FILL_CHILDREN + 1), child = number % (FILL_CHILDREN + 1);
    char *end = put_name(stpcpy(path, options->root), "/", parent, 6);

    if (child != 0)
        put_name(end, "/k", child - 1, 6);
    return child != 0;
}

long fill_total(long leaves)
{
    return leaves + (leaves + FILL_CHILDREN - 1) / FILL_CHILDREN;
}

long fill_leaf(long leaf)
{
    return leaf / FILL_CHILDREN * (FILL_CHILDREN + 1) + leaf % FILL_CHILDREN + 1;
}

/* Count the answers among the SIZE bytes at IN, and those that refuse.  Returns how many bytes they take. */
static size_t count_answers(const uint8_t *in, size_t size, long *answered, long *refused)
{
    size_t at = 0;

    while (size - at >= 4 && size - at - 4 >= get32(in + at)) {
        int32_t error = (int32_t)get32(in + at + 16);
        (*answered)++;
        *refused += error != 0 && error != ERROR_NODE_EXISTS;
        at += 4 + get32(in + at);
    }
    return at;
}

long session_create_all(int fd, const options_t *options, long count, int window,
                        path_of_t *path_of)
{
    size_t request_bytes = REQUEST_BYTES_MAX + (size_t)options->size, in_size = 0, taken;
    uint8_t *out = malloc(request_bytes * (size_t)window), *in = malloc(IN_BYTES);
    long sent = 0, answered = 0, refused = 0;
    int op = options->updates ? OP_SET : OP_CREATE;
    char path[PATH_BYTES_MAX];

    if (out == NULL || in == NULL)
        die("zkload: memory");
    while (answered < count) {
        size_t out_size = 0;
        for (; sent < count && sent - answered < window; sent++) {
            size_t size = path_of(path, options, sent) ? (size_t)options->size : 0;
            out_size +=
                session_put_request(out + out_size, 1, op, path, options->data, size, 0);
        }
        session_write(fd, out, out_size);
        in_size += read_some(fd, in + in_size, IN_BYTES - in_size);
        taken = count_answers(in, in_size, &answered, &refused);
        in_size -= taken;
        memmove(in, in + taken, in_size);
    }
    free(out);
    free(in);
    return refused;
}
