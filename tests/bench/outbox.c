/* outbox.c -- collects what the server of --limit has for one client, and sends it with one call. */
#include "outbox.h"

#include <sys/socket.h>

#include "session.h"
#include "wire.h"

static void make_room(outbox_t *outbox, size_t more)
{
    if (outbox->size + more <= outbox->room)
        return;
    if (outbox->sent > 0) {
        outbox->size -= outbox->sent;
        memmove(outbox->bytes, outbox->bytes + outbox->sent, outbox->size);
        outbox->sent = 0;
    }
    if (2 * (outbox->size + more) > outbox->room) {
        outbox->room = 2 * (outbox->size + more);
        outbox->bytes = resized(outbox->bytes, outbox->room);
    }
}

void outbox_unshare(outbox_t *outbox)
{
    if (outbox->shared_size == 0)
        return;
    make_room(outbox, outbox->shared_size);
    memcpy(outbox->bytes + outbox->size, outbox->shared, outbox->shared_size);
    outbox->size += outbox->shared_size;
    outbox->shared_size = 0;
}

uint8_t *outbox_begin(outbox_t *outbox, size_t most)
{
    outbox_unshare(outbox);
    make_room(outbox, 4 + most);
    return outbox->bytes + outbox->size + 4;
}

void outbox_end(outbox_t *outbox, const uint8_t *end, const uint8_t *shared, size_t shared_size)
{
    uint8_t *start = outbox->bytes + outbox->size;

    put32(start, (uint32_t)((size_t)(end - start) - 4 + shared_size));
    outbox->size += (size_t)(end - start);
    outbox->shared = shared;
    outbox->shared_size = shared_size;
}

bool outbox_send(outbox_t *outbox, int fd)
{
    size_t own = outbox->size - outbox->sent;
    ssize_t sent;

    if (own == 0 && outbox->shared_size == 0)
        return true;
    struct iovec parts[] = {{outbox->bytes + outbox->sent, own}, {(void *)outbox->shared, outbox->shared_size}};
    if (outbox->shared_size == 0)
        sent = send(fd, parts[0].iov_base, own, MSG_NOSIGNAL);
    else
        sent = sendmsg(fd, &(struct msghdr){.msg_iov = parts, .msg_iovlen = 2}, MSG_NOSIGNAL);
    if (sent < (ssize_t)own) {
        outbox->sent += sent > 0 ? (size_t)sent : 0;
        return false;
    }
    outbox->size = outbox->sent = 0;
    if (outbox->shared_size > 0) {
        outbox->shared += (size_t)sent - own;
        outbox->shared_size -= (size_t)sent - own;
    }
    return outbox->shared_size == 0;
}
