/* crowd.h -- runs the sessions of a shape on one thread, and measures their operations. */
#ifndef ZK_BENCH_CROWD_H
#define ZK_BENCH_CROWD_H

#include "inbox.h"
#include "load.h"
#include "session.h"

/* In place of an operation: the event of a watch, and the answer that accepts a session. */
enum { OP_EVENT = -1, OP_HELLO = -1000 };

typedef struct member {
    int fd; /* -1 without a connection */
    bool has_session;
    inbox_t inbox;
    uint64_t since;            /* when its operation began */
    long number;               /* for the shape */
    char path[PATH_BYTES_MAX]; /* of the sequential znode that it created last */
} member_t;

typedef struct answer {
    int op, error;
    const uint8_t *body; /* after the header */
    size_t size;
} answer_t;

typedef struct crowd crowd_t;
typedef void on_answer_t(crowd_t *crowd, member_t *member, const answer_t *answer);
struct crowd {
    const options_t *options;
    char root[PATH_BYTES_MAX]; /* a znode without children that no other run has */
    member_t *members;         /* COUNT, and one more for a shape that needs a writer */
    int count, ep;
    on_answer_t *on_answer; /* gets every frame; the only error among them is NoNode of a getData */
    long awaited;           /* for crowd_await(); ON_ANSWER counts it down */
    long changes;           /* for the shape: how many it has made, and when the last began */
    uint64_t changed_ns;
    uint8_t *request; /* room for one */
    bool is_measured;
    uint64_t measured_since;
    usage_t before;
    result_t *result;
};

/* All functions end the program if a connection is lost, a request is refused, or answers do not come. */

void crowd_init(crowd_t *crowd, const options_t *options, const char *root, result_t *result);

/* Connect the first COUNT members, a few at a time.  ON_ANSWER counts `awaited` down once for each, when it is ready;
 * with NULL it is ready when it has a session. */
void crowd_open(crowd_t *crowd, int count, on_answer_t *on_answer);

/* End all sessions, and wait until the server has removed their znodes. */
void crowd_close(crowd_t *crowd);

/* Send the request OP of the root, or of NAME below it; FLAGS as for session_put_request(). */
void crowd_ask(crowd_t *crowd, member_t *member, int op, const char *name, uint32_t flags);

/* Send the delete of the sequential znode that MEMBER created last. */
void crowd_delete_own(crowd_t *crowd, member_t *member);

/* Send the first SIZE bytes of `request`, whose xid is its operation. */
void crowd_send(crowd_t *crowd, member_t *member, size_t size);

/* Pass answers to `on_answer` until it has counted COUNT. */
void crowd_await(crowd_t *crowd, long count);

/* Count an operation that began at SINCE and ends now, unless the measurement is paused. */
void crowd_count(crowd_t *crowd, uint64_t since);

/* Begin or continue the measurement, or pause it and add its times to the result. */
void crowd_resume(crowd_t *crowd);
void crowd_pause(crowd_t *crowd);

#endif
