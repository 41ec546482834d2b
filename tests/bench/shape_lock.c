/* shape_lock.c -- lets all sessions contend for one lock, by the usual recipe.
 *
 * A contender creates a sequential ephemeral znode and lists the children.  It watches the one before its own, and
 * lists again when that is gone.  Without one it has the lock, releases it at once, and contends again.  An operation
 * is one taking of the lock; its latency counts from the create. */
#include "shapes.h"
#include "wire.h"

enum { NAME_BYTES = 2 + SEQUENCE_DIGITS };

static void contend(crowd_t *crowd, member_t *member)
{
    member->since = now_ns();
    crowd_ask(crowd, member, OP_CREATE, "l-", CREATE_EPHEMERAL | CREATE_SEQUENTIAL);
}

/* The greatest name in LIST that is less than OWN, or NULL.  All have NAME_BYTES, and no end mark. */
static const uint8_t *name_before(const answer_t *list, const char *own)
{
    const uint8_t *before = NULL;

    for (size_t at = 4; at + 4 + NAME_BYTES <= list->size; at += 4 + NAME_BYTES) {
        const uint8_t *name = list->body + at + 4;
        if (memcmp(name, own, NAME_BYTES) < 0 && (before == NULL || memcmp(name, before, NAME_BYTES) > 0))
            before = name;
    }
    return before;
}

static void take_or_wait(crowd_t *crowd, member_t *member, const answer_t *list)
{
    const uint8_t *before = name_before(list, strrchr(member->path, '/') + 1);
    char name[NAME_BYTES + 1] = "";

    if (before != NULL) {
        memcpy(name, before, NAME_BYTES);
        crowd_ask(crowd, member, OP_GET, name, READ_WATCH);
    } else {
        crowd_count(crowd, member->since);
        crowd->awaited--;
        crowd_delete_own(crowd, member);
    }
}

static void on_answer(crowd_t *crowd, member_t *member, const answer_t *answer)
{
    if (answer->op == OP_CREATE || answer->op == OP_EVENT || answer->error == ERROR_NO_NODE)
        crowd_ask(crowd, member, OP_CHILDREN, NULL, 0);
    else if (answer->op == OP_CHILDREN)
        take_or_wait(crowd, member, answer);
    else if (answer->op == OP_DELETE)
        contend(crowd, member);
}

static void begin(crowd_t *crowd)
{
    crowd_open(crowd, crowd->count, NULL);
    crowd->on_answer = on_answer;
    for (int i = 0; i < crowd->count; i++)
        contend(crowd, &crowd->members[i]);
}

static void step(crowd_t *crowd)
{
    crowd_await(crowd, 1);
}

const shape_t shape_lock = {"lock", begin, step};
