/* shape_herd.c -- lets all sessions watch one znode, and read it again after each change.
 *
 * One more session writes, whenever all have read.  An operation is one read; its latency counts from the write. */
#include "shapes.h"
#include "wire.h"

static void on_answer(crowd_t *crowd, member_t *member, const answer_t *answer)
{
    if (answer->op == OP_EVENT) {
        crowd_ask(crowd, member, OP_GET, NULL, READ_WATCH);
    } else if (answer->op == OP_GET) {
        crowd_count(crowd, crowd->changed_ns);
        crowd->awaited--;
    }
}

static void begin(crowd_t *crowd)
{
    crowd_open(crowd, crowd->count + 1, NULL);
    crowd->on_answer = on_answer;
    for (int i = 0; i < crowd->count; i++)
        crowd_ask(crowd, &crowd->members[i], OP_GET, NULL, READ_WATCH);
    crowd_await(crowd, crowd->count);
}

static void step(crowd_t *crowd)
{
    crowd->changed_ns = now_ns();
    crowd_ask(crowd, &crowd->members[crowd->count], OP_SET, NULL, 0);
    crowd_await(crowd, crowd->count);
}

const shape_t shape_herd = {"herd", begin, step};
