/* handle.h -- defines the state of a client, shared by the files of this module.
 *
 *   handle.c        creates, sets up and frees a client
 *   step.c          one step: sockets and timers
 *   link.c          the link: next server, connecting, loss
 *   addresses.c     the addresses of the server's name
 *   connection.c    what the link and the probe have in common
 *   session.c       the session: request, confirmation, end
 *   login.c         the login by SASL on a new connection
 *   incoming.c      reads the server's frames and dispatches them
 *   calls.c         requests under way
 *   credentials.c   the client's credentials
 *   events.c        events for the caller
 *   probe.c         while connected to a read-only server: looks for a read-write one
 *
 * A step reads and writes; incoming.c passes a frame to the file that handles it.  zk_link_lose and
 * zk_client_end_session decide which requests and credentials fail; calls.c and credentials.c only
 * know whether the link is up.
 *
 * Rule: the comment of a function says whether it may call back the caller or lose the link; after
 * such a call, check the state of the client again. */
#ifndef ZK_CLIENT_HANDLE_H
#define ZK_CLIENT_HANDLE_H

#include <apr_network_io.h>
#include <apr_poll.h>

#include "base/buffer.h"
#include "base/random.h"
#include "client/client.h"
#include "client/contacts.h"
#include "client/hosts.h"
#include "transport/dialer.h"
#include "transport/resolver.h"

enum { PASSWORD_BYTES = 16, SESSION_TIMEOUT_MIN_MS = 30 };

typedef enum link_phase {
    LINK_DOWN,
    LINK_RESOLVING,
    LINK_CONNECTING,
    LINK_HANDSHAKE,
    LINK_LOGIN,
    LINK_UP
} link_phase_t;

/* Does the server of the link list children by pages? */
typedef enum link_pages { PAGES_UNKNOWN, PAGES_ASKED, PAGES_OFFERED, PAGES_MISSING } link_pages_t;

typedef struct call call_t; /* calls.c */

typedef struct call_list {
    call_t *first;
    call_t **end;
} call_list_t;

typedef struct credential credential_t; /* credentials.c */

/* A connection in the client's pollset. */
typedef struct zk_connection {
    zk_dialer_t *dialer; /* while connecting; else NULL */
    zk_stream_t stream;  /* open once the dialer has connected */
    apr_int16_t polled; /* events that its socket is registered for; 0: none */
} zk_connection_t;

/* A probe: asks another server whether it is read-write, see probe.h. */
typedef struct zk_probe {
    apr_pool_t *pool; /* NULL: no probe is under way */
    zk_connection_t connection;
    bool is_asked;    /* the question was sent */
    int turn;         /* the probed server, as an index in hosts */
    int64_t due_ms;   /* when to begin the next probe, or when to abandon this one */
    int64_t pause_ms; /* pause after the next probe */
} zk_probe_t;

/* The addresses of the server in use, see addresses.h. */
typedef struct zk_addresses {
    apr_array_header_t *items; /* of apr_sockaddr_t *, in this client's order; NULL: none */
    int64_t pause_ms;          /* between lookups while connected; 0: there are none */
    int64_t due_ms;            /* when to begin the next lookup; 0: not known */
    bool is_rechecking;        /* such a lookup is in progress */
    bool are_unconfirmed;      /* the items are the last known addresses: the lookup failed or was slow */
} zk_addresses_t;

struct zk_client {
    apr_pool_t *pool;
    zk_hosts_t *hosts;
    zk_client_options_t options;
    zk_random_t random;
    zk_client_state_t state;
    bool is_closing;
    int32_t frame_bytes_max;
    const char *session_word; /* text for "session id" in the log */

    /* the session */
    int64_t session_id;
    char password[PASSWORD_BYTES];
    int64_t last_zxid;
    bool seen_read_write; /* else only read-only servers know the session */
    int32_t timeout_ms;   /* negotiated, or requested */
    int32_t next_xid;
    credential_t *credentials;
    credential_t *judged_next; /* the credential whose answer comes next on this link */
    zk_client_password_fn_t *fetch_password; /* NULL: the client does not act as an owner */
    bool is_owner;             /* on this link */
    zk_watches_t watches;
    call_list_t waiting;
    call_list_t pending;

    /* the link */
    link_phase_t phase;
    link_pages_t pages;
    zk_host_t *host;     /* in hosts; NULL before the first, and after its removal from the list */
    apr_sockaddr_t *address; /* the one of host in use */
    zk_addresses_t addresses;
    apr_pool_t *link_pool;
    zk_connection_t connection;
    apr_pollset_t *pollset;
    zk_resolver_t *resolver;
    bool is_paused; /* answers are not read */
    bool expects_input; /* zk_client_expect_input */
    zk_buffer_t in;
    zk_buffer_t out;
    int auth_waiting;
    zk_sasl_login_t *login; /* under way, or NULL */
    int32_t login_xid;      /* of the packet that the server has to answer */
    bool is_read_only;      /* the server that granted the session */
    int tried;              /* servers tried since the last session */
    int failed_rounds;      /* the same in whole rounds */
    int64_t retry_at_ms;
    int64_t heard_at_ms;
    int64_t sent_at_ms;
    zk_contacts_t contacts;
    zk_client_failure_t failure;
    zk_probe_t probe;
};

/* ---- link.c ---- */

/* Begin to connect to the next server.  May lose the link. */
void zk_link_open(zk_client_t *client);

/* Begin to connect if the name of the server has been looked up.  May lose the link. */
void zk_link_finish_lookup(zk_client_t *client);

/* Begin to connect to the known addresses of the server, without waiting for a lookup.  May lose the link. */
void zk_link_connect_first(zk_client_t *client);

/* Continue to connect.  May lose the link. */
void zk_link_continue(zk_client_t *client);

/* The connection attempts in progress have taken too long: try the host's next address, or lose the link. */
void zk_link_connect_next(zk_client_t *client);

/* The time limit for connecting, from the start of the last attempt. */
int64_t zk_link_connect_timeout_ms(const zk_client_t *client);

/* The link failed because of WHY (for the log); another will be tried, unless the client is
 * closing.  May fail requests, and so calls back. */
void zk_link_lose(zk_client_t *client, const char *why);

/* Close the connection without callbacks; discard unread input and unsent output. */
void zk_link_close(zk_client_t *client);

/* ---- connection.c ---- */

/* The stream to wait for: that of CONNECTION, or of its oldest attempt while it is connecting. */
const zk_stream_t *zk_connection_stream(const zk_connection_t *connection);

/* Continue to connect, as zk_dialer_continue.  Unless the result is EAGAIN, CONNECTION has no dialer afterwards. */
apr_status_t zk_connection_continue(zk_client_t *client, zk_connection_t *connection);

/* Wait in the next step until CONNECTION can do what is WANTED: APR_POLLIN to read, APR_POLLOUT to
 * write or connect, 0 nothing. */
apr_status_t zk_connection_watch(zk_client_t *client, zk_connection_t *connection,
                                 apr_int16_t wanted);

/* Why CONNECTION has failed with RV: what its layer says, or the text of RV, in BUFFER. */
const char *zk_connection_why(const zk_connection_t *connection, apr_status_t rv, char *buffer,
                              size_t size);

/* Close CONNECTION, if it is open or connecting. */
void zk_connection_close(zk_client_t *client, zk_connection_t *connection);

/* ---- session.c ---- */

/* Queue the handshake: to continue a session, or to request a new one. */
void zk_client_greet(zk_client_t *client);

/* Handle the reply to the handshake, whose body is in READER: the link is up, or the session has
 * expired, or the link is lost.  Calls back. */
void zk_client_take_grant(zk_client_t *client, zk_reader_t *reader);

/* The server has granted the session, and knows who we are if that was to be proved: the link is up.
 * Calls back. */
void zk_client_begin_session(zk_client_t *client);

/* End the session: STATE is its state from now on, EVENT (ZK_CLIENT_EVENT_*) is reported to the
 * caller, and requests and credentials fail with CODE.  Calls back. */
void zk_client_end_session(zk_client_t *client, zk_client_state_t state, int32_t event,
                           int32_t code);

/* The code of a request or credential that comes after the end of the session. */
int32_t zk_client_end_code(const zk_client_t *client);

/* ---- login.c ---- */

/* Send the first token of a login.  Calls back, and may end the session. */
void zk_login_begin(zk_client_t *client);

/* Handle the server's answer: HEADER, and the body in READER.  The same. */
void zk_login_continue(zk_client_t *client, const zk_reply_header_t *header, zk_reader_t *reader);

/* ---- incoming.c ---- */

/* Read the available input, once, and handle the complete frames.  The socket must be connected.
 * Calls back, and may lose the link or end the session. */
void zk_incoming_read(zk_client_t *client);

/* ---- calls.c ---- */

void zk_calls_init(zk_client_t *client);

/* The number of the next request. */
int32_t zk_calls_take_xid(zk_client_t *client);

/* Queue the waiting requests for output; the link must be up. */
void zk_calls_send(zk_client_t *client);

/* Handle an answer: HEADER, and the body in READER.  Calls back.  Does nothing and returns false
 * when it is not for the oldest pending request. */
bool zk_calls_answer(zk_client_t *client, const zk_reply_header_t *header, zk_reader_t *reader);

/* Fail all requests with CODE, beginning with those that were sent.  Calls back. */
void zk_calls_fail(zk_client_t *client, int32_t code);

/* Fail those that were not sent.  Calls back. */
void zk_calls_fail_unsent(zk_client_t *client, int32_t code);

/* Free all requests without callbacks. */
void zk_calls_free(zk_client_t *client);

/* ---- credentials.c ---- */

/* Queue all credentials for output, on a new link. */
void zk_credentials_send(zk_client_t *client);

/* Handle the server's CODE for the oldest unanswered credential.  Calls back.  Does nothing and
 * returns false when there is none. */
bool zk_credentials_judge(zk_client_t *client, int32_t code);

/* Complete all unanswered credentials with CODE.  Calls back. */
void zk_credentials_tell(zk_client_t *client, int32_t code);

/* ---- events.c ---- */

/* Report that the session is in STATE (ZK_CLIENT_EVENT_*).  Calls back. */
void zk_events_tell_session(zk_client_t *client, int32_t state);

/* Report the event in READER, of the change ZXID, if there is a watch for it.  Calls back. */
void zk_events_take(zk_client_t *client, int64_t zxid, zk_reader_t *reader);

#endif
