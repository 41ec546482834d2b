/* shape_registry.c -- lets sessions register and leave, while all of them list the registered ones at each change.
 *
 * Half of the sessions are registered, each with an ephemeral znode whose name is a URL.  Whenever all have the current
 * list, the next session registers or the one that was first leaves, in turn, so the list keeps its length however
 * fast the server is.  An operation is one list; its latency counts from the change. */
#include "shapes.h"
#include "wire.h"

static const char service[] = "rpc%3A%2F%2F192.0.2.1%3A20880%2Forg.example.OrderService%3Fversion%3D1.0-";

static long registered(const crowd_t *crowd)
{
    return crowd->count / 2 + crowd->changes % 2;
}

/* A member's number is the last change that it has seen.  A follower may answer with an older list first. */
static void on_answer(crowd_t *crowd, member_t *member, const answer_t *answer)
{
    if (answer->op == OP_EVENT) {
        crowd_ask(crowd, member, OP_CHILDREN, NULL, READ_WATCH);
    } else if (answer->op != OP_CHILDREN) {
        crowd->awaited--; /* the change itself */
    } else if (get32(answer->body) == registered(crowd) && member->number != crowd->changes) {
        member->number = crowd->changes;
        crowd_count(crowd, crowd->changed_ns);
        crowd->awaited--;
    }
}

static void join(crowd_t *crowd, long number)
{
    crowd_ask(crowd, &crowd->members[number % crowd->count], OP_CREATE, service, CREATE_EPHEMERAL | CREATE_SEQUENTIAL);
}

static void begin(crowd_t *crowd)
{
    crowd_open(crowd, crowd->count, NULL);
    crowd->on_answer = on_answer;
    for (long i = 0; i < registered(crowd); i++)
        join(crowd, i);
    crowd_await(crowd, registered(crowd));
    for (int i = 0; i < crowd->count; i++) {
        crowd->members[i].number = -1;
        crowd_ask(crowd, &crowd->members[i], OP_CHILDREN, NULL, READ_WATCH);
    }
    crowd_await(crowd, crowd->count);
}

static void step(crowd_t *crowd)
{
    long first = crowd->changes / 2;

    crowd->changed_ns = now_ns();
    if (++crowd->changes % 2 == 1)
        join(crowd, first + crowd->count / 2);
    else
        crowd_delete_own(crowd, &crowd->members[first % crowd->count]);
    crowd_await(crowd, crowd->count + 1);
}

const shape_t shape_registry = {"registry", begin, step};
