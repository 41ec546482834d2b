/* shape_multi.c -- lets each session commit one multi after the other, as a replicated table does for a new part.
 *
 * An operation is one multi of five writes: it creates an entry of a log, a part, and a znode below the part, sets the
 * root, and deletes that znode again.  So the tree grows by two znodes with each, which stay. */
#define _GNU_SOURCE
#include "shapes.h"

#include <stdio.h>
#include <stdlib.h>

#include "wire.h"

static uint8_t *put_write(uint8_t *p, const crowd_t *crowd, int op, const char *path, uint32_t flags)
{
    const options_t *options = crowd->options;

    return session_put_body(put_multi_header(p, op, -1), op, path, options->data, (size_t)options->size, flags);
}

static void commit(crowd_t *crowd, member_t *member)
{
    char entry[PATH_BYTES_MAX], part[PATH_BYTES_MAX], below[PATH_BYTES_MAX];
    uint8_t *p = put32(put32(crowd->request + 4, OP_MULTI), OP_MULTI);

    stpcpy(stpcpy(entry, crowd->root), "/log-");
    put_name(stpcpy(part, crowd->root), "/part-", crowd->changes++, SEQUENCE_DIGITS);
    stpcpy(stpcpy(below, part), "/checksums");
    p = put_write(p, crowd, OP_CREATE, entry, CREATE_SEQUENTIAL);
    p = put_write(p, crowd, OP_CREATE, part, 0);
    p = put_write(p, crowd, OP_CREATE, below, 0);
    p = put_write(p, crowd, OP_SET, crowd->root, 0);
    p = put_write(p, crowd, OP_DELETE, below, 0);
    p = put_multi_header(p, MULTI_END, -1);
    put32(crowd->request, (uint32_t)(p - crowd->request - 4));
    member->since = now_ns();
    crowd_send(crowd, member, (size_t)(p - crowd->request));
}

static void on_answer(crowd_t *crowd, member_t *member, const answer_t *answer)
{
    if (answer->size < 4 || get32(answer->body) != OP_CREATE) { /* all results of a failed one are errors */
        fprintf(stderr, "zkload: a multi failed\n");
        exit(2);
    }
    crowd_count(crowd, member->since);
    crowd->awaited--;
    commit(crowd, member);
}

static void begin(crowd_t *crowd)
{
    crowd_open(crowd, crowd->count, NULL);
    crowd->on_answer = on_answer;
    for (int i = 0; i < crowd->count; i++)
        commit(crowd, &crowd->members[i]);
}

static void step(crowd_t *crowd)
{
    crowd_await(crowd, 1);
}

const shape_t shape_multi = {"multi", begin, step};
