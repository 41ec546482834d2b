/* election_internal.h -- the state of the election port, shared by the files that handle it.
 *
 *   election_link.c     one connection per pair of servers, its output and its end
 *   election_connect.c  when to connect to another server
 *   election_input.c    initial messages, logins and votes that come
 *   remotes.c           the other servers */
#ifndef ZK_PEER_ELECTION_INTERNAL_H
#define ZK_PEER_ELECTION_INTERNAL_H

#include "peer/peer_internal.h"

/* One connection of the election port. */
struct zk_election_link {
    zk_peer_link_t base;
    zk_remote_t *remote; /* NULL: accepted, and the other server not known or not logged in yet */
    zk_hello_t *hello;   /* the initial message while the other server logs in */
    zk_buffer_t in;
    bool only_hello;     /* our id is smaller: end the link when our message is written */
    bool is_ending;      /* that message is written, and nothing more is sent */
    bool dead;           /* freed by the next tick */
    int64_t deadline_ms; /* of the handshake; 0: done */
    struct zk_election_link *next;
};

/* The state of the election port for one other server. */
struct zk_remote {
    zk_peers_t *peers;
    int64_t sid;
    const zk_member_t *member;                 /* NULL: not in our list */
    zk_endpoint_t told[ZK_PEER_ADDRESSES_MAX]; /* the addresses in its last initial message */
    int told_count;
    bool is_told_anew;        /* these addresses are tried before the configured ones, once */
    zk_election_link_t *link; /* the one that is kept; NULL: none */
    zk_dial_t *dial;
    zk_election_link_t *pending; /* connected, and we still log in; NULL: none */
    zk_buffer_t queued, last;
    bool has_queued, has_last;
    bool is_asked;       /* our last message to it was of a server that looks for a leader */
    bool unreachable;    /* the last attempt failed */
    bool wanted;         /* make a link at awaited_until_ms, unless the server with the larger
                          * id connects first */
    int64_t notified_ms; /* time of the last message to it */
    int64_t asked_ms;    /* since when our current vote has had no response on this link; 0: none is expected */
    int64_t dialled_ms;  /* start of the last connection attempt */
    int64_t awaited_until_ms; /* a server with a larger id has until then to connect to us */
    struct zk_remote *next;
};

/* ---- election_link.c ---- */

/* Make a link of STREAM in POOL; NULL when it cannot be polled. */
zk_election_link_t *zk_election_link_make(zk_peers_t *peers, zk_stream_t stream, apr_pool_t *pool);
/* Make LINK the connection with REMOTE. */
void zk_election_link_settle(zk_election_link_t *link, zk_remote_t *remote);
/* Write the output of LINK, and then the message that is queued for its server. */
void zk_election_link_write(zk_election_link_t *link);
/* Reading or writing failed with RV, or the other side has ended LINK: close it, and find out whether its server is
 * down. */
void zk_election_link_broke(zk_election_link_t *link, apr_status_t rv);
/* Close the socket at once; the next tick frees the memory. */
void zk_election_link_close(zk_election_link_t *link);

/* ---- election_connect.c ---- */

/* Connect to REMOTE, unless that is under way. */
void zk_remote_connect(zk_remote_t *remote);
/* REMOTE has a larger id and was asked to connect to us: give it time to do so. */
void zk_remote_await(zk_remote_t *remote);
/* Make a new link to REMOTE: connect, or wait for a server that was just asked to connect to us. */
void zk_remote_want_link(zk_remote_t *remote);
/* LINK broke, so a recent message may not have arrived: connect again to send it once more, or to
 * find out that the server is down.  If the layer ended it, it would do so again.  A server that has sent
 * nothing may refuse each connection, so that one more has to be enough until the next message. */
void zk_election_link_reconnect(zk_election_link_t *link, bool is_refused);
/* REMOTE reset our connection before it has read our initial message: its process has probably just ended, and another
 * attempt shows it. */
void zk_remote_went_down(zk_remote_t *remote);
/* Run the timers of REMOTE; returns whether a connection to it is under way. */
bool zk_remote_tick(zk_remote_t *remote);

/* ---- election_input.c ---- */

/* Handle what LINK has received, as far as a login allows. */
void zk_election_link_continue(zk_election_link_t *link);
/* Where logins are not required, a server with a larger id that has nothing to send must not be waited for: we may
 * have something to send. */
void zk_election_link_end_silence(zk_election_link_t *link);
/* The end of LINK has come while the other server could have logged in.  One with a smaller id that does not, sends
 * only its initial message. */
void zk_election_link_welcome_silent(zk_election_link_t *link);

/* ---- remotes.c ---- */

/* The remote SID, or NULL. */
zk_remote_t *zk_remote_find(const zk_peers_t *peers, int64_t sid);
/* The same, which is created; NULL if it is in no list, and there are too many such ones. */
zk_remote_t *zk_remote_get(zk_peers_t *peers, int64_t sid);
/* Make room for one more unknown server: if there are too many, remove one without a link, so that
 * earlier ones do not keep out a new member.  Not to be called during an iteration over the
 * remotes, as in the tick. */
void zk_remotes_make_room(zk_peers_t *peers);
void zk_remote_free(zk_remote_t *remote);

#endif
