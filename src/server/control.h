/* control.h -- lets another thread of this process examine a server and disturb it, for `zkserver test`.
 *
 * No connection is involved, so it works whatever the server demands of its clients, and no rights are checked. */
#ifndef ZK_SERVER_CONTROL_H
#define ZK_SERVER_CONTROL_H

#include "admin/inquiry.h"
#include "server/server.h"

typedef enum zk_control_order {
    ZK_CONTROL_LOOK,
    ZK_CONTROL_LIST,      /* append the sessions that it knows to `sessions` */
    ZK_CONTROL_EXPIRE,    /* end those of `sessions` that are its to end: the leader's, or local ones */
    ZK_CONTROL_CUT,       /* close the connections that `sessions` have there */
    ZK_CONTROL_HAND_OVER, /* to `successor`; -1: to any */
    ZK_CONTROL_KILL       /* leave zk_server_run without a word to clients or members */
} zk_control_order_t;

/* The state of a server before an order. */
typedef struct zk_control_view {
    const char *mode; /* static: leader, follower, observer, standalone, read-only or looking */
    int64_t leader;   /* under which it serves, which may be itself; -1: none */
    int64_t epoch;
    int32_t voters_count;
    bool is_voter;
    bool hands_over;
    bool has_admin_port;
    int32_t clients;
    int32_t known;       /* of `sessions` */
    int32_t connected;   /* of these, to this server */
    const char *refusal; /* static: why HAND_OVER is not carried out; NULL: it is */
} zk_control_view_t;

typedef struct zk_control {
    zk_inquiry_t inquiry;
    zk_server_t *server;
    /* The caller sets these four. */
    zk_control_order_t order;
    int64_t successor;
    zk_buffer_t *sessions; /* of int64_t; may be NULL */
    /* Called last, when the order is carried out or the server is destroyed; CONTROL is then the caller's again. */
    void (*done)(struct zk_control *control);
    bool has_view;
    zk_control_view_t view;
} zk_control_t;

/* Pass CONTROL to the main thread of SERVER.  False: it is too busy, and `done` is not called. */
bool zk_control_send(zk_control_t *control, zk_server_t *server);

#endif
