/* inbox.h -- receives the frames of one connection of zkload, and drops what it need not see of long ones. */
#ifndef ZK_BENCH_INBOX_H
#define ZK_BENCH_INBOX_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum {
    INBOX_HEAD_BYTES = 20,     /* what is kept of a long frame: the header of an answer, and the count of a list */
    INBOX_LIST_BYTES = 1 << 14 /* the room for one list: to copy more takes longer than a second call that drops it */
};

typedef struct inbox {
    uint8_t *bytes;
    size_t room, size;
    size_t taken;   /* bytes of frames that were returned */
    size_t to_drop; /* bytes of a long frame that have not come yet */
} inbox_t;

/* Frames that do not fit into ROOM bytes count as long. */
void inbox_init(inbox_t *inbox, size_t room);

/* Forget what has come, for a new connection. */
void inbox_clear(inbox_t *inbox);

/* Read FD once, and return as read does.  inbox_next() has returned NULL since the last call. */
ssize_t inbox_receive(inbox_t *inbox, int fd);

/* The next frame that has come to its end, without its length, or NULL.  SIZE bytes of it are valid until the next
 * call: all, or INBOX_HEAD_BYTES of a long one. */
const uint8_t *inbox_next(inbox_t *inbox, size_t *size);

#endif
