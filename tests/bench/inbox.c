/* inbox.c -- receives the frames of one connection of zkload, and drops what it need not see of long ones.
 *
 * A client that copied every list of a megabyte would need as much processor time as the server that sends it, and the
 * figure would be the client's. */
#include "inbox.h"

#include <stdlib.h>

#include "channel.h"
#include "session.h"
#include "wire.h"

void inbox_init(inbox_t *inbox, size_t room)
{
    *inbox = (inbox_t){.bytes = resized(NULL, room), .room = room};
}

void inbox_clear(inbox_t *inbox)
{
    inbox->size = inbox->taken = inbox->to_drop = 0;
}

ssize_t inbox_receive(inbox_t *inbox, int fd)
{
    ssize_t got;

    if (inbox->to_drop > 0) {
        got = channel_drop(fd, inbox->to_drop);
        inbox->to_drop -= got > 0 ? (size_t)got : 0;
    } else {
        got = channel_read(fd, inbox->bytes + inbox->size, inbox->room - inbox->size);
        inbox->size += got > 0 ? (size_t)got : 0;
    }
    return got;
}

/* Move the part of a frame that has come to the front.  If the frame is long, make it one that is only its head. */
static void keep_part(inbox_t *inbox)
{
    uint8_t *part = inbox->bytes + inbox->taken;
    size_t size = inbox->size - inbox->taken;

    if (size >= 4 + INBOX_HEAD_BYTES && 4 + (size_t)get32(part) > inbox->room) {
        inbox->to_drop = 4 + (size_t)get32(part) - size;
        put32(part, INBOX_HEAD_BYTES);
        size = 4 + INBOX_HEAD_BYTES;
    }
    memmove(inbox->bytes, part, size);
    inbox->size = size;
    inbox->taken = 0;
}

const uint8_t *inbox_next(inbox_t *inbox, size_t *size)
{
    const uint8_t *frame = inbox->bytes + inbox->taken;
    size_t left = inbox->size - inbox->taken;

    if (inbox->to_drop > 0)
        return NULL;
    if (left < 4 || left - 4 < get32(frame)) {
        keep_part(inbox);
        return NULL;
    }
    *size = get32(frame);
    inbox->taken += 4 + *size;
    return frame + 4;
}
