/* shape_storm.c -- lets all sessions connect and register an ephemeral znode, as after the restart of a fleet.
 *
 * An operation is one session, from its connect to the answer to its create.  Before the next storm all sessions end,
 * which is not measured. */
#include "shapes.h"
#include "wire.h"

static void on_answer(crowd_t *crowd, member_t *member, const answer_t *answer)
{
    if (answer->op == OP_HELLO) {
        crowd_ask(crowd, member, OP_CREATE, "e-", CREATE_EPHEMERAL | CREATE_SEQUENTIAL);
    } else {
        crowd_count(crowd, member->since);
        crowd->awaited--;
    }
}

static void step(crowd_t *crowd)
{
    bool is_measured = crowd->is_measured;

    crowd_open(crowd, crowd->count, on_answer);
    if (is_measured)
        crowd_pause(crowd);
    crowd_close(crowd);
    if (is_measured)
        crowd_resume(crowd);
}

const shape_t shape_storm = {"storm", NULL, step};
