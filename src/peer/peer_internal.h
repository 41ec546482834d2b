/* peer_internal.h -- types shared by the files of this module.
 *
 *   peers.c            creation, timers, flushing: the parts in their order
 *   endpoint.c         prints addresses
 *   connect.c          connects to a server, at any of its addresses
 *   hostnames.c        keeps the last known addresses of the other servers
 *   identity.c         compares certificates with the server list
 *   origin.c           compares other certificates with the address of their connection
 *   login.c            lets servers log in to each other by SASL
 *   principal.c        compares Kerberos principals with the server list
 *   reverse_names.c    finds names of addresses in the list, if that is allowed
 *   refusals.c         logs why connections are refused, once a minute for each peer
 *   ports.c            a listening port: binds, retries, accepts
 *   link.c             what the links of both ports have in common
 *   hello.c            the initial message of the election port: bytes to fields and back
 *   remotes.c, election_*.c  the links of the election port: see election_internal.h
 *   probe.c            tests whether a new connection would succeed
 *   packet_scan.c      where a QuorumPacket ends
 *   snapshot_stream.c  where the stream after a SNAP ends
 *   learner_*.c, leader_connect.c, address_check.c, figures.c
 *                      the links of the quorum port: see learner_internal.h
 *
 * Invariants
 *   1. Handlers are called from a guest's READY and from zk_peers_tick only.
 *   2. A link's memory is freed in zk_peers_tick only, after `gone` was called, so the code that
 *      called a handler may still use the link afterwards.
 *   3. A learner link's number is never 0 and never used twice.
 *   4. Memory for input grows with the bytes received, never with an announced length. */
#ifndef ZK_PEER_PEER_INTERNAL_H
#define ZK_PEER_PEER_INTERNAL_H

#include "peer/peer.h"

#include <stdatomic.h>
#include <stdio.h>
#include <apr_network_io.h>
#include <apr_strings.h>

#include "base/buffer.h"
#include "base/log_limit.h"
#include "store/snapshot_body.h"
#include "transport/listener.h"
#include "transport/lookup_cache.h"
#include "transport/socket.h"
#include "transport/stream.h"

enum {
    ZK_PEER_ADDRESSES_MAX = 16, /* of one server; a hostname counts once */
    ZK_PEER_RESOLVE_IDLE_MS = 30000, /* between lookups of all hostnames in the lists */
    ZK_PEER_RESOLVE_DIAL_MS = 1000,  /* between lookups of a host while connecting to it */
    ZK_PEER_BIND_PAUSE_MS = 1000,
    ZK_PEER_NAMES_WAIT_MS = 1000, /* at most, for our own names at the start */
    ZK_PEER_CLOSE_MS = 1000, /* timeout for the output of a link that we end, and for the peer to
                              * close */
    ZK_PEER_TICK_MS = 50,    /* while anything is under way */
    ZK_PEER_IDLE_MS = 1000,
    ZK_PEER_REDIAL_MS = 1000, /* a link that breaks within this time after the last message is made
                               * again */
    ZK_PEER_UNANSWERED_MS = 500, /* after a vote without an answer, a server with several addresses
                                  * is connected to again */
    ZK_PEER_ANSWER_MS = 250, /* time for a server with a larger id to connect to us when asked */
    ZK_PEER_CONNECT_TRIES = 5,
    ZK_PEER_QUICK_TRIES = 4, /* quick tries before the counted ones */
    ZK_PEER_QUICK_PAUSE_MS =
        10, /* first pause between quick tries, doubling: a new leader listens shortly after its
             * election */
    ZK_PEER_REFUSALS_MAX = 64, /* refusals that were logged within the last minute */
    ZK_PEER_REFUSAL_MS = 60000,
    ZK_PEER_SILENCE_MS =
        500, /* after this, a server that need not log in is taken as one that does not */
    ZK_PEER_LOGINS_MAX = 64,    /* threads for logins with Kerberos */
    ZK_PEER_REVERSE_MS = 60000, /* until the name of an address is asked for again */
    ZK_PEER_ACCEPTS_PER_PASS = 16,
    ZK_PEER_NEWCOMERS_MAX = 64,  /* accepted on one port, before their initial message */
    ZK_PEER_STRANGERS_MAX = 256, /* servers in no list that we keep track of */
    ZK_PEER_LEARNERS_MAX = 1024,
    ZK_PEER_LOOKUPS_MAX = 512, /* names being looked up: a lookup may outlast several attempts */
    ZK_PEER_ORIGIN_LOOKUPS_MAX = 256, /* for origin.c, apart from those for members */
    ZK_PEER_READ_BYTES = 128 * 1024,
    ZK_PEER_HOST_BYTES = 256,
    ZK_PEER_SHOWN_BYTES = ZK_PEER_HOST_BYTES + ZK_IP_BYTES + 16
};

#define ZK_PEER_FRAME_BYTES_MAX 524288 /* of the election port */
#define ZK_PEER_HELLO_BYTES_MAX 2048   /* of the address text in the initial message */

/* ---- endpoint.c ---- */

typedef struct zk_endpoint {
    char host[ZK_PEER_HOST_BYTES];
    uint16_t port;
} zk_endpoint_t;

typedef enum zk_port_kind { ZK_PORT_ELECTION, ZK_PORT_QUORUM, ZK_PORT_OBSERVERS } zk_port_kind_t;

/* The addresses of MEMBER that can be connected to, with the ports of KIND; returns how many. */
int zk_endpoints_of(const zk_peers_t *peers, zk_endpoint_t to[ZK_PEER_ADDRESSES_MAX],
                    const zk_member_t *member, zk_port_kind_t kind);

/* As Java prints an InetSocketAddress: name/ip:port.  IP may be NULL or empty. */
const char *zk_endpoint_show(char text[ZK_PEER_SHOWN_BYTES], const char *host, const char *ip,
                             uint16_t port);

/* ---- hostnames.c ---- */

typedef struct zk_peer_hostname zk_peer_hostname_t;

/* Start lookups of the hostnames of all other listed servers, and forget those that are no longer listed. */
void zk_hostnames_refresh(zk_peers_t *peers);
/* The cache of HOST, valid until the next refresh; NULL if HOST is numeric or not listed. */
zk_lookup_cache_t *zk_hostnames_find(zk_peers_t *peers, const char *host);
/* Start a lookup of HOST for CACHE, unless one is in progress. */
void zk_hostnames_resolve(zk_peers_t *peers, const char *host, zk_lookup_cache_t *cache);
/* The same for each hostname of MEMBER. */
void zk_hostnames_resolve_member(zk_peers_t *peers, const zk_member_t *member);
void zk_hostnames_free(zk_peer_hostname_t *list);

/* ---- connect.c ---- */

typedef struct zk_dial zk_dial_t;

typedef enum zk_dial_state { ZK_DIAL_UNDER_WAY, ZK_DIAL_CONNECTED, ZK_DIAL_FAILED } zk_dial_state_t;

/* Begin to connect to server SID at one of COUNT endpoints.  DONE(BATON) is called from a guest's READY
 * or from zk_dial_tick, never from here. */
zk_dial_t *zk_dial_start(zk_peers_t *peers, int64_t sid, const zk_endpoint_t *targets, int count,
                         bool keepalive, int64_t deadline_ms, void (*done)(void *baton),
                         void *baton);
void zk_dial_tick(zk_dial_t *dial, int64_t now_ms);
zk_dial_state_t zk_dial_state(const zk_dial_t *dial);
/* Connected: the caller takes over the stream and the pool of its socket.  Only zk_dial_drop may follow. */
zk_stream_t zk_dial_take(zk_dial_t *dial, apr_pool_t **pool);
/* Connected: the host as it was given. */
const char *zk_dial_host(const zk_dial_t *dial);
/* The address that connected, or whose attempt got furthest, and why that failed. */
const char *zk_dial_show(const zk_dial_t *dial, char text[ZK_PEER_SHOWN_BYTES]);
apr_status_t zk_dial_status(const zk_dial_t *dial);
/* True if no address has accepted the TCP connection within connect_timeout_ms. */
bool zk_dial_is_unanswered(const zk_dial_t *dial);
/* True if a host has accepted or actively refused a TCP connection. */
bool zk_dial_has_reached_host(const zk_dial_t *dial);
/* True if a host has accepted a TCP connection, even if it has closed it since. */
bool zk_dial_was_accepted(const zk_dial_t *dial);
/* Why a layer or a certificate made an attempt fail; "" if none did. */
const char *zk_dial_refusal(const zk_dial_t *dial);
/* If a layer or a certificate made an attempt fail, log that and return true. */
bool zk_dial_log_refusal(const zk_dial_t *dial);
/* Allowed inside DONE. */
void zk_dial_drop(zk_dial_t *dial);

/* ---- identity.c ---- */

struct zk_peer_link;

/* The certificate that the other side of STREAM has shown, or NULL.  The layer decides whether one is required, so the
 * checks below pass without one.  If they fail, NOTE says what helps. */
const zk_proof_t *zk_peer_certificate(const zk_stream_t *stream);
/* Is the certificate of STREAM, which we have opened to HOST, for a host of server SID?  HOST counts only if SID is in
 * no list. */
bool zk_peer_is_server(zk_peers_t *peers, const zk_stream_t *stream, int64_t sid, const char *host, zk_note_t *note);
/* Does the certificate of LINK allow the other side to be server SID? */
bool zk_peer_link_is_certified(const struct zk_peer_link *link, int64_t sid, zk_note_t *note);
/* Is that certificate for a host of MEMBER, a line that is in no list yet? */
bool zk_peer_link_matches(const struct zk_peer_link *link, const zk_member_t *member, zk_note_t *note);
/* Is PROOF for a host of any listed server? */
bool zk_peers_lists_host_of(const zk_peers_t *peers, const zk_proof_t *proof);
/* Does the usage of PROOF exclude servers, in an ensemble whose servers do not connect with such certificates? */
bool zk_peers_is_client_certificate(const zk_peers_t *peers, const zk_proof_t *proof);

/* ---- origin.c ---- */

typedef struct zk_peer_origin {
    bool has_begun;
    bool is_verified;               /* the other side is a host that its certificate names */
    zk_lookup_t *forward, *reverse; /* in progress: of the certificate's names, and of the connection's address */
    int names_count;                /* in `forward` */
} zk_peer_origin_t;

/* Begin or continue to verify LINK, which is open and has received data.  False while lookups are in progress: the
 * caller then keeps that data, reads no more, and calls this again in each tick. */
bool zk_peer_origin_continue(struct zk_peer_link *link);
/* True if the last such call has returned false. */
bool zk_peer_origin_is_pending(const struct zk_peer_link *link);
void zk_peer_origin_drop(struct zk_peer_link *link);

/* ---- reverse_names.c ---- */

/* The name of an address in the server list. */
typedef struct zk_reverse_name {
    char ip[ZK_PEER_HOST_BYTES];
    zk_lookup_cache_t cache;
    struct zk_reverse_name *next;
} zk_reverse_name_t;

/* Begin to look up the names of the addresses in LIST (may be NULL), if the options say so. */
void zk_peers_ask_names(zk_peers_t *peers, const zk_server_list_t *list);
/* The same for the address IP of a server that has been admitted, and that a new list may have. */
void zk_peers_ask_name(zk_peers_t *peers, const char *ip);
/* The name of HOST, an address of the list; NULL: none, or not known yet. */
const char *zk_peers_reverse_name(const zk_peers_t *peers, const char *host);
void zk_peers_free_names(zk_peers_t *peers);

/* ---- refusals.c ---- */

typedef struct zk_peer_refusal {
    char who[ZK_IP_BYTES];
    bool dialled;
    int64_t until_ms; /* no further line about it is logged before */
} zk_peer_refusal_t;

/* Log WHY a connection with WHO, "server N" or an address, is refused, unless one with it in the same direction
 * was logged within the last minute.  DIALLED: this server opened it.  WHERE is its address or our port.
 * IS_KEPT: it is accepted all the same. */
void zk_peers_log_refusal(zk_peers_t *peers, const char *who, bool dialled, const char *where, bool is_kept,
                          const char *why);

/* ---- ports.c ---- */

/* A port that other servers connect to. */
typedef struct zk_peer_port {
    zk_peers_t *peers;
    const char *kind; /* "election" or "quorum", for the log */
    const char *host; /* NULL: every address */
    uint16_t number;
    bool keepalive;     /* of its connections */
    int32_t tries_left; /* -1: for ever */
    int64_t next_try_ms;
    bool warned;
    bool is_tested;      /* it is open only for probes, and closes each connection */
    bool lacked_name;    /* the host had no address at the last try */
    zk_lookup_t *lookup; /* of the host, and its result for as long as it can be bound */
    apr_pool_t *pool;    /* of the listener; NULL: not bound */
    zk_listener_t listener;
    zk_net_guest_t *guest;
    /* Receives an accepted STREAM and its POOL, and takes over both. */
    void (*enter)(zk_peers_t *peers, zk_stream_t stream, apr_pool_t *pool);
    struct zk_peer_port *next;
} zk_peer_port_t;

/* Look up the host of PORT, so that it can be bound without delay.  Binding must not depend on a name
 * server that answers at that moment. */
void zk_peer_port_look_up(zk_peer_port_t *port);
/* Retry binding, or resume accepting, when due; true when the port is open. */
bool zk_peer_port_open(zk_peer_port_t *port, int64_t now_ms);
void zk_peer_port_close(zk_peer_port_t *port);
/* The same for good. */
void zk_peer_port_end(zk_peer_port_t *port);
bool zk_peer_port_gave_up(const zk_peer_port_t *port);

/* ---- link.c ---- */

/* What links of both ports have in common: a connection, and output that waits for it. */
typedef struct zk_peer_link {
    zk_peers_t *peers;
    apr_pool_t *pool; /* of the stream's socket */
    zk_stream_t stream;
    zk_net_guest_t *guest;
    zk_buffer_t out;
    struct zk_peer_login *login; /* under way; NULL: none is */
    char *principal;             /* what the other side has proved by SASL to be; NULL: nothing */
    bool dialled;                /* this server opened the connection */
    bool has_received;
    bool is_blocked;  /* the stream accepts no more output at present */
    bool checks_host; /* a certificate has to be for a host of the server that we are linked with */
    zk_peer_origin_t origin;
    char ip[ZK_IP_BYTES];
    uint16_t port;
} zk_peer_link_t;

/* Make LINK (all zeros) of STREAM, whose socket lives in POOL, and takes over both.  READY(BATON)
 * is called as by zk_net_guest_add.  If the stream cannot be polled, both are gone. */
apr_status_t zk_peer_link_open(zk_peer_link_t *link, zk_peers_t *peers, zk_stream_t stream,
                               apr_pool_t *pool, void (*ready)(void *baton, unsigned what),
                               void *baton);
/* Read once into peers->input; APR_EOF at the end. */
apr_status_t zk_peer_link_receive(zk_peer_link_t *link, size_t *size);
/* Write as much of the output as the stream accepts. */
apr_status_t zk_peer_link_write(zk_peer_link_t *link);
/* Close the connection at once.  The memory remains until zk_peer_link_free, so that the code that
 * called a handler may still use the link. */
void zk_peer_link_close(zk_peer_link_t *link);
/* LINK with server SID (-1: not known) has failed: if its layer ended it, log that and return true. */
bool zk_peer_link_log_refusal(const zk_peer_link_t *link, int64_t sid, const char *port);
/* Log WHY the connection with server SID is refused, or IS_KEPT for the time being. */
void zk_peer_link_refuse(const zk_peer_link_t *link, int64_t sid, const char *port, bool is_kept,
                         const char *why);
/* The SIZE bytes at DATA, which LINK received, make no sense: if they are TLS, log that and return true. */
bool zk_peer_link_log_tls(const zk_peer_link_t *link, int64_t sid, const char *port,
                          const uint8_t *data, size_t size);
/* May the other side of LINK be server SID, by its certificate and by its login?  Logs it if not. */
bool zk_peer_link_is_with(const zk_peer_link_t *link, int64_t sid, const char *port);
void zk_peer_link_free(zk_peer_link_t *link);
/* Make a pool for one connection. */
apr_pool_t *zk_peers_subpool(zk_peers_t *peers);

/* ---- login.c ---- */

typedef struct zk_peer_login zk_peer_login_t;

typedef enum zk_peer_login_state {
    ZK_PEER_LOGIN_UNDER_WAY,
    ZK_PEER_LOGIN_OVER, /* or there was none, and none is needed */
    ZK_PEER_LOGIN_FAILED
} zk_peer_login_state_t;

/* Begin to log in over LINK to the server HOST; NULL: let the other side log in.  Sets LINK->login, or not if the
 * options want none. */
void zk_peer_login_begin(zk_peer_link_t *link, const char *host);
/* Continue with what was received, IN, from which the login takes its packets, and add answers to the output.  To be
 * called after input, and in each tick.  SID as far as it is known, else -1. */
zk_peer_login_state_t zk_peer_login_continue(zk_peer_link_t *link, zk_buffer_t *in, int64_t sid,
                                             const char *port);
/* The other side of LINK may log in, and has not begun to. */
bool zk_peer_login_is_awaited(const zk_peer_link_t *link);
/* True while the result of a step has not been handled. */
bool zk_peer_login_is_busy(const zk_peer_link_t *link);
void zk_peer_login_drop(zk_peer_link_t *link);
/* Wait until no thread uses PEERS. */
void zk_peers_await_logins(zk_peers_t *peers);

/* ---- principal.c ---- */

/* May PRINCIPAL, proved with Kerberos, be server SID?  NOTE says why not. */
bool zk_peer_principal_is_server(const zk_peers_t *peers, const char *principal, int64_t sid,
                                 zk_note_t *note);

/* ---- hello.c ---- */

/* Precedes the initial message of a probe. */
#define ZK_HELLO_PROBE INT64_C(-7005)

typedef enum zk_hello_scan { ZK_HELLO_PARTIAL, ZK_HELLO_WHOLE, ZK_HELLO_REFUSED } zk_hello_scan_t;

typedef struct zk_hello {
    int64_t sid;
    size_t bytes;                              /* how long the message was */
    zk_endpoint_t from[ZK_PEER_ADDRESSES_MAX]; /* the addresses in the message */
    int from_count;
    bool has_addresses; /* false: a server from before 3.5 */
    bool is_probe;
} zk_hello_t;

void zk_hello_write(zk_buffer_t *out, int64_t sid, const zk_member_address_t *addresses, int count,
                    bool multi_address);
zk_hello_scan_t zk_hello_read(zk_hello_t *hello, const uint8_t *data, size_t size);

/* ---- probe.c ---- */

typedef struct zk_peer_probe zk_peer_probe_t;

/* Tell the sender of a probe on LINK that it has passed all checks. */
void zk_peer_probe_respond(zk_peer_link_t *link);
/* Returns whether a probe is in progress. */
bool zk_peers_probe_tick(zk_peers_t *peers);
void zk_peers_probe_destroy(zk_peers_t *peers);
/* Close the quorum ports that are open for probes, if their time is over or this server may soon lead. */
void zk_peers_limit_port_test(zk_peers_t *peers);

/* ---- packet_scan.c ---- */

typedef enum zk_packet_scan {
    ZK_PACKET_PARTIAL, /* offer at least *NEEDED bytes next time */
    ZK_PACKET_WHOLE,   /* *NEEDED bytes long */
    ZK_PACKET_REFUSED  /* a negative length, or one above the limit */
} zk_packet_scan_t;

/* Find the end of the QuorumPacket at DATA.  RECORD_BYTES_MAX limits its data, each string, and all
 * its identities together. */
zk_packet_scan_t zk_packet_scan(const uint8_t *data, size_t size, int64_t record_bytes_max,
                                size_t *needed);

/* ---- snapshot_frames.c ---- */

/* Append SIZE bytes at DATA to OUT as compressed frames. */
void zk_peer_frames_pack(const uint8_t *data, size_t size, zk_buffer_t *out);
/* Is DATA, the first byte of a stream, that of a frame? */
bool zk_peer_frames_begin(const uint8_t *data);
/* Append the content of the frame at DATA to OUT.  *USED is 0 if it is incomplete.  False: it is damaged. */
bool zk_peer_frames_unpack(const uint8_t *data, size_t size, size_t *used, zk_buffer_t *out);

/* ---- snapshot_stream.c ---- */

typedef struct zk_peer_snapshot {
    zk_snapshot_body_t body;
    bool begun;
    bool has_input, is_packed;
    zk_buffer_t unpacked; /* of a compressed stream: what has not been used yet */
    size_t held; /* bytes of the body's last part, held back until the signature has come */
} zk_peer_snapshot_t;

typedef enum zk_peer_snapshot_scan {
    ZK_PEER_SNAPSHOT_MORE, /* *PART bytes of body can be delivered; then more input is needed */
    ZK_PEER_SNAPSHOT_LAST, /* *PART bytes of body are the last; *USED bytes were used */
    ZK_PEER_SNAPSHOT_REFUSED
} zk_peer_snapshot_scan_t;

void zk_peer_snapshot_begin(zk_peer_snapshot_t *snapshot, int64_t record_bytes_max);
void zk_peer_snapshot_end(zk_peer_snapshot_t *snapshot);
/* Read SIZE bytes at DATA, beginning with those not yet used.  *PART of them are body to be
 * delivered now, *USED of them (PART, and after the last part the signature) were used. */
zk_peer_snapshot_scan_t zk_peer_snapshot_feed(zk_peer_snapshot_t *snapshot, const uint8_t *data,
                                              size_t size, size_t *part, size_t *used,
                                              zk_note_t *note);

/* ---- remotes.c ---- */

typedef struct zk_remote zk_remote_t;

/* ---- election_link.c ---- */

typedef struct zk_election_link zk_election_link_t;

void zk_peers_election_enter(zk_peers_t *peers, zk_stream_t stream, apr_pool_t *pool);
void zk_peers_election_flush(zk_peers_t *peers);
/* Returns whether timers run. */
bool zk_peers_election_tick(zk_peers_t *peers);
bool zk_peers_election_is_idle(const zk_peers_t *peers);
void zk_peers_election_destroy(zk_peers_t *peers);

/* ---- leader_connect.c ---- */

typedef struct zk_learner_link zk_learner_link_t;

/* The attempt to connect to the leader. */
typedef struct zk_leader_dial {
    bool active;
    bool failed; /* connect_failed must be called */
    int64_t sid;
    zk_port_kind_t kind;
    int tries;
    int quick_tries;
    int64_t deadline_ms; /* of all tries */
    int64_t next_try_ms; /* 0: a try is under way */
    zk_dial_t *dial;
    zk_learner_link_t *pending; /* connected, and we still log in; NULL: none */
} zk_leader_dial_t;

/* ---- learner_link.c ---- */

void zk_peers_learner_enter(zk_peers_t *peers, zk_stream_t stream, apr_pool_t *pool);
void zk_peers_learner_flush(zk_peers_t *peers);
bool zk_peers_learner_tick(zk_peers_t *peers);
bool zk_peers_learner_is_idle(const zk_peers_t *peers);
void zk_peers_learner_destroy(zk_peers_t *peers);

/* ---- address_check.c ---- */

typedef struct zk_address_check {
    zk_dial_t *present, *any; /* NULL: no check is under way */
} zk_address_check_t;

/* Check the address of LINK, ours to the leader, while no pings come; returns whether this must be
 * called again soon. */
bool zk_address_check_tick(zk_peers_t *peers, zk_learner_link_t *link);
void zk_address_check_end(zk_address_check_t *check);

/* ---- all links ---- */

struct zk_peers {
    apr_pool_t *pool;
    zk_peers_options_t options;
    zk_peers_handlers_t handlers;
    zk_net_t *net;
    zk_resolver_t *resolver, *origin_resolver;
    int64_t now_ms;
    bool is_settled; /* see zk_peers_set_settled */
    zk_peer_port_t *election_ports, *quorum_ports, *observer_ports;
    zk_peer_port_t **listening; /* for learners: one of the last two; NULL: none */
    int64_t port_test_end_ms;   /* when the quorum ports that are open for probes close; 0: none is */
    zk_buffer_t hello;
    zk_remote_t *remotes;
    int strangers;
    zk_election_link_t *election_links; /* all election links, identified or not */
    int newcomers;
    bool election_dirty;
    zk_learner_link_t *learners;
    int learners_count;
    uint64_t next_number;
    bool learner_dirty;
    zk_leader_dial_t leader;
    zk_address_check_t check; /* of our link to the leader */
    zk_peer_probe_t *probes;  /* at most one for each listed server */
    bool has_probe_results;
    int64_t unreached_leader;
    zk_note_t leader_failure; /* of the last connection to that leader; empty once this server connects or settles */
    zk_peer_hostname_t *hostnames;
    int64_t hostnames_due_ms; /* of the next periodic refresh */
    zk_reverse_name_t *reverse_names;
    atomic_int login_threads;
    zk_peer_refusal_t refusals[ZK_PEER_REFUSALS_MAX];
    uint8_t *input; /* ZK_PEER_READ_BYTES, shared */
    struct {
        zk_log_limit_t unlisted, own_id, too_many, bad_length, bad_hello, no_hello, broken, bad_packet;
    } log_limits; /* of the lines that any connection to our ports can cause */
};

/* The server SID of the list in force or of the proposed one, or NULL. */
const zk_member_t *zk_peers_find(const zk_peers_t *peers, int64_t sid);
/* The lists were replaced: take over the addresses of the others, and end the links whose certificate is
 * not for them. */
void zk_peers_election_refresh(zk_peers_t *peers);
void zk_peers_learner_refresh(zk_peers_t *peers);

#endif
