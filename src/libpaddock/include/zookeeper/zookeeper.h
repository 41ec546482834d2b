/* zookeeper.h -- declares ZooKeeper's C API, as implemented by libpaddock.
 *
 * A program that uses ZooKeeper's header of this name (3.9.5) compiles unchanged; additional
 * functions also begin with zoo_ and are at the end of the file.
 *
 * Two styles of use
 *   threaded (link with paddock, or zookeeper_mt)
 *       zookeeper_init starts two threads: one sends and receives, the other calls watchers and
 *       completions, one at a time, in the order of the server's messages.
 *   event loop (link with paddock_st, or zookeeper_st)
 *       no threads: the program waits for the events that zookeeper_interest returns and calls
 *       zookeeper_process, which calls watchers and completions.  Use only one thread.
 *
 * Rules
 *   1. A completion is called exactly once for each asynchronous call that returned ZOK.  If no
 *      response can arrive, it gets ZCONNECTIONLOSS, ZSESSIONEXPIRED, ZAUTHFAILED or ZCLOSING.
 *   2. A request that was sent and not answered when the connection is lost is never sent again:
 *      its outcome is unknown.
 *   3. Every function may be called from a watcher or completion, zookeeper_close and the
 *      synchronous calls too.  Threaded handles may be used from any number of threads.
 *   4. Arguments of watchers and completions are valid during the call only.
 *   5. Paths are absolute, and below the chroot of the connect string if there is one.
 *   6. Calls return ZBADARGUMENTS for a missing handle or bad path, ZINVALIDSTATE once the session
 *      is over, and ZCLOSING while the handle is being closed, without calling the completion. */
#ifndef ZOOKEEPER_H_
#define ZOOKEEPER_H_

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <ctype.h>

/* The synchronous calls are declared with THREADED.  pkg-config and CMake give PADDOCK_THREADED for the threaded
 * library instead, because -DTHREADED would clash with programs that define THREADED themselves. */
#if defined(PADDOCK_THREADED) && !defined(THREADED)
#define THREADED
#endif

#if defined(WIN32) || defined(__MINGW32__) || defined(_MSC_VER)
#define ZOO_SOCKET_T_ SOCKET
#include <winsock2.h> /* before ws2tcpip.h */
#include <ws2tcpip.h>
#else
#define ZOO_SOCKET_T_ int
#include <sys/socket.h>
#include <sys/time.h>
#endif

/* As in ZooKeeper, define HAVE_OPENSSL_H to get the OpenSSL types, and HAVE_CYRUS_SASL_H to get the SASL functions. */
#ifdef HAVE_OPENSSL_H
#include <openssl/ossl_typ.h>
#endif
#ifdef HAVE_CYRUS_SASL_H
#include <sasl/sasl.h>
#endif

#include "proto.h"
#include "recordio.h"
#include "zookeeper.jute.h"
#include "zookeeper_version.h"

/* Return codes.  Positive values are errno values. */
enum ZOO_ERRORS {
    ZOK = 0,
    ZSYSTEMERROR = -1,          /* codes from here to ZAPIERROR are system errors */
    ZRUNTIMEINCONSISTENCY = -2, /* in a multi: an operation after the one that failed */
    ZDATAINCONSISTENCY = -3,
    ZCONNECTIONLOSS = -4,   /* no response; the outcome is unknown */
    ZMARSHALLINGERROR = -5, /* a message does not decode */
    ZUNIMPLEMENTED = -6,
    ZOPERATIONTIMEOUT = -7,
    ZBADARGUMENTS = -8,
    ZINVALIDSTATE = -9, /* the session is over, or the call is not allowed in its state */
    ZUNKNOWNSESSION = -12,
    ZNEWCONFIGNOQUORUM = -13,
    ZRECONFIGINPROGRESS = -14,
    ZSSLCONNECTIONERROR = -15,
    ZAPIERROR = -100, /* lower codes are API errors */
    ZNONODE = -101,
    ZNOAUTH = -102,
    ZBADVERSION = -103,
    ZNOCHILDRENFOREPHEMERALS = -108,
    ZNODEEXISTS = -110,
    ZNOTEMPTY = -111,
    ZSESSIONEXPIRED = -112,
    ZINVALIDCALLBACK = -113,
    ZINVALIDACL = -114,
    ZAUTHFAILED = -115,
    ZCLOSING = -116, /* the handle is being closed */
    ZNOTHING = -117, /* not a failure: there was nothing to process */
    ZSESSIONMOVED = -118,
    ZNOTREADONLY = -119, /* a write, sent to a read-only server */
    ZEPHEMERALONLOCALSESSION = -120,
    ZNOWATCHER = -121,
    ZREQUESTTIMEOUT = -122, /* zoo_set_request_timeout */
    ZRECONFIGDISABLED = -123,
    ZSESSIONCLOSEDREQUIRESASLAUTH = -124,
    ZQUOTAEXCEEDED = -125,
    ZTHROTTLEDOP = -127 /* not executed; try again later */
};

#ifdef __cplusplus
extern "C" {
#endif

typedef enum {
    ZOO_LOG_LEVEL_ERROR = 1,
    ZOO_LOG_LEVEL_WARN = 2,
    ZOO_LOG_LEVEL_INFO = 3,
    ZOO_LOG_LEVEL_DEBUG = 4
} ZooLogLevel;

/* ---- constants ---- */

/* Permissions of an ACL, which can be combined with |. */
extern ZOOAPI const int ZOO_PERM_READ;
extern ZOOAPI const int ZOO_PERM_WRITE;
extern ZOOAPI const int ZOO_PERM_CREATE;
extern ZOOAPI const int ZOO_PERM_DELETE;
extern ZOOAPI const int ZOO_PERM_ADMIN;
extern ZOOAPI const int ZOO_PERM_ALL;

/* The znode with the ensemble's membership. */
#define ZOO_CONFIG_NODE "/zookeeper/config"

/* Flags of zookeeper_init, in order: allow a read-only server; do not log the environment; use no threads, with any
 * of the libraries; skip TLS hostname verification.  The last two are Paddock extensions. */
#define ZOO_READONLY 1
#define ZOO_NO_LOG_CLIENTENV 2
#define ZOO_EVENT_LOOP 4
#define ZOO_SSL_ANY_HOST 8

extern ZOOAPI struct Id ZOO_ANYONE_ID_UNSAFE;        /* every client */
extern ZOOAPI struct Id ZOO_AUTH_IDS;                /* in an ACL: the identities of this session */
extern ZOOAPI struct ACL_vector ZOO_OPEN_ACL_UNSAFE; /* all clients may do everything */
extern ZOOAPI struct ACL_vector ZOO_READ_ACL_UNSAFE; /* all clients may read */
extern ZOOAPI struct ACL_vector ZOO_CREATOR_ALL_ACL; /* the creator may do everything */

/* Socket events, which zookeeper_interest returns and zookeeper_process takes. */
extern ZOOAPI const int ZOOKEEPER_WRITE;
extern ZOOAPI const int ZOOKEEPER_READ;

/* Kinds of node to create. */
extern ZOOAPI const int ZOO_PERSISTENT;
extern ZOOAPI const int ZOO_EPHEMERAL; /* deleted with the session */
extern ZOOAPI const int ZOO_PERSISTENT_SEQUENTIAL;
extern ZOOAPI const int ZOO_EPHEMERAL_SEQUENTIAL;
extern ZOOAPI const int ZOO_CONTAINER;           /* deleted after its last child was deleted */
extern ZOOAPI const int ZOO_PERSISTENT_WITH_TTL; /* deleted when it was not changed and had no
                                                  * children for its time to live */
extern ZOOAPI const int ZOO_PERSISTENT_SEQUENTIAL_WITH_TTL;
extern ZOOAPI const int ZOO_SEQUENCE; /* legacy flag; combine it with one of the first two modes */

/* Connection states, which zoo_state returns and a watcher receives as STATE. */
extern ZOOAPI const int ZOO_EXPIRED_SESSION_STATE;
extern ZOOAPI const int ZOO_AUTH_FAILED_STATE;
extern ZOOAPI const int ZOO_CONNECTING_STATE;
extern ZOOAPI const int ZOO_ASSOCIATING_STATE;
extern ZOOAPI const int ZOO_CONNECTED_STATE;
extern ZOOAPI const int ZOO_READONLY_STATE;
extern ZOOAPI const int ZOO_SSL_CONNECTING_STATE;
extern ZOOAPI const int ZOO_NOTCONNECTED_STATE;

/* Event types, which a watcher receives as TYPE. */
extern ZOOAPI const int ZOO_CREATED_EVENT; /* for a watch set by zoo_exists */
extern ZOOAPI const int ZOO_DELETED_EVENT;
extern ZOOAPI const int ZOO_CHANGED_EVENT;     /* its data */
extern ZOOAPI const int ZOO_CHILD_EVENT;       /* the set of its children */
extern ZOOAPI const int ZOO_SESSION_EVENT;     /* STATE has changed; all watchers are called */
extern ZOOAPI const int ZOO_NOTWATCHING_EVENT; /* no longer sent by any server */

/* ---- types ---- */

/* A session with an ensemble. */
typedef struct _zhandle zhandle_t;

/* Files for TLS, as zookeeper_init_ssl takes them in one string; no function takes this structure. */
typedef struct _zcert {
    char *certstr;
    char *ca;
    char *cert;
    char *key;
    char *passwd;
} zcert_t;

typedef struct _zsock {
    ZOO_SOCKET_T_ sock;
    zcert_t *cert;
#ifdef HAVE_OPENSSL_H
    SSL *ssl_sock;
    SSL_CTX *ssl_ctx;
#endif
} zsock_t;

/* Identifies a session: keep both parts to continue it from another process. */
typedef struct {
    int64_t client_id;
    char passwd[16];
} clientid_t;

/* One operation of a multi; fill it with the functions below. */
typedef struct zoo_op {
    int type;
    union {
        struct {
            const char *path;
            const char *data;
            int datalen;
            char *buf;
            int buflen;
            const struct ACL_vector *acl;
            int flags;
            int64_t ttl;
        } create_op;
        struct {
            const char *path;
            int version;
        } delete_op;
        struct {
            const char *path;
            const char *data;
            int datalen;
            int version;
            struct Stat *stat;
        } set_op;
        struct {
            const char *path;
            int version;
        } check_op;
    };
} zoo_op_t;

/* The result of an operation. */
typedef struct zoo_op_result {
    int err;
    char *value;       /* create: the buffer given, now with the path; NULL if the multi has failed */
    int valuelen;      /* bytes in it, the NUL included */
    struct Stat *stat; /* set: the structure given, now filled; NULL if the multi has failed */
} zoo_op_result_t;

/* Called for an event: TYPE is ZOO_*_EVENT, STATE ZOO_*_STATE, PATH the node or "" for the session.
 * WATCHERCTX is the context that was set with the function. */
typedef void (*watcher_fn)(zhandle_t *zh, int type, int state, const char *path, void *watcherCtx);

/* Receives one log line, without a newline. */
typedef void (*log_callback_fn)(const char *message);

/* Completion callbacks.  RC is the return code.  The results are valid if RC is ZOK, and otherwise NULL or 0.  DATA
 * is the pointer that was passed to the asynchronous call. */
typedef void (*void_completion_t)(int rc, const void *data);
typedef void (*stat_completion_t)(int rc, const struct Stat *stat, const void *data);
typedef void (*data_completion_t)(int rc, const char *value, int value_len, const struct Stat *stat,
                                  const void *data);
typedef void (*strings_completion_t)(int rc, const struct String_vector *strings, const void *data);
typedef void (*strings_stat_completion_t)(int rc, const struct String_vector *strings,
                                          const struct Stat *stat, const void *data);
typedef void (*string_completion_t)(int rc, const char *value, const void *data);
typedef void (*string_stat_completion_t)(int rc, const char *string, const struct Stat *stat,
                                         const void *data);
typedef void (*acl_completion_t)(int rc, struct ACL_vector *acl, struct Stat *stat,
                                 const void *data);

/* ---- the session ---- */

/* Create a handle for the servers of HOST, "host:port,host:port/chroot"; it connects in the
 * background, or in zookeeper_interest and zookeeper_process.  FN (may be NULL) is called with
 * CONTEXT for session events, and for watches set with a WATCH argument.  RECV_TIMEOUT is the requested
 * session timeout in ms.  CLIENTID resumes a session; NULL creates a new session.  FLAGS: ZOO_READONLY and
 * so on. Returns NULL with errno EINVAL for an invalid HOST, ENOMEM if a thread cannot be
 * created. */
ZOOAPI zhandle_t *zookeeper_init(const char *host, watcher_fn fn, int recv_timeout,
                                 const clientid_t *clientid, void *context, int flags);

/* Like zookeeper_init, but the handle logs to LOG_CALLBACK unless that is NULL. */
ZOOAPI zhandle_t *zookeeper_init2(const char *host, watcher_fn fn, int recv_timeout,
                                  const clientid_t *clientid, void *context, int flags,
                                  log_callback_fn log_callback);

/* Like zookeeper_init, over TLS.  CERT is a comma-separated list of PEM files: "ca.pem" adds trusted CAs to the
 * system's, and "ca.pem,client.crt,client.key" also supplies a client certificate.  An optional fourth part is the
 * key's password.  "" trusts only the system's CAs.  Changed files are reloaded after a connection loss.
 *
 * The server's certificate must match its name in HOST.  ZOO_SSL_ANY_HOST in FLAGS, or ZOO_SSL_VERIFY_HOSTNAME=false
 * in the environment, disables this check; anyone with a certificate from the same CA can then impersonate the
 * server.
 *
 * During a handshake the state is ZOO_SSL_CONNECTING_STATE.  If it fails, the library logs the reason and tries the
 * next server, and zookeeper_process returns ZSSLCONNECTIONERROR once.  If CERT is invalid, logs the reason and
 * returns NULL with errno EINVAL. */
ZOOAPI zhandle_t *zookeeper_init_ssl(const char *host, const char *cert, watcher_fn fn,
                                     int recv_timeout, const clientid_t *clientid, void *context,
                                     int flags);

#ifdef HAVE_CYRUS_SASL_H

/* SASL parameters: the arguments of Cyrus SASL's sasl_client_new and sasl_client_start.  The strings are copied;
 * the callbacks have to live as long as the handle. */
typedef struct zoo_sasl_params {
    const char *service;  /* "zookeeper" */
    const char *host;     /* for DIGEST-MD5 "zk-sasl-md5"; NULL: the name of the server, as Kerberos needs it */
    const char *mechlist; /* "DIGEST-MD5", "GSSAPI" */
    const sasl_callback_t *callbacks;
} zoo_sasl_params_t;

/* Extract the password from the CONTENT_LEN bytes of a password file.  Write it to PASSWD_BUF, which has BUF_LEN
 * bytes, store its length in *PASSWD_LEN, and return SASL_OK. */
typedef int (*zoo_sasl_password_callback_t)(const char *content, size_t content_len, void *context,
                                            char *passwd_buf, size_t buf_len, size_t *passwd_len);

typedef struct zoo_sasl_password {
    const char *password_file; /* NULL: ask at the terminal, once */
    void *context;             /* for CALLBACK */
    zoo_sasl_password_callback_t callback; /* NULL: the password is the first line of the file */
} zoo_sasl_password_t;

/* Like zookeeper_init2, but each connection first authenticates with SASL_PARAMS, unless that is NULL.  If
 * authentication fails, the state becomes ZOO_AUTH_FAILED_STATE and the reason is logged. */
ZOOAPI zhandle_t *zookeeper_init_sasl(const char *host, watcher_fn fn, int recv_timeout,
                                      const clientid_t *clientid, void *context, int flags,
                                      log_callback_fn log_callback, zoo_sasl_params_t *sasl_params);

/* Like zookeeper_init_sasl over TLS, with CERT as in zookeeper_init_ssl.  A Paddock extension. */
ZOOAPI zhandle_t *zookeeper_init_ssl_sasl(const char *host, const char *cert, watcher_fn fn,
                                          int recv_timeout, const clientid_t *clientid,
                                          void *context, int flags, log_callback_fn log_callback,
                                          zoo_sasl_params_t *sasl_params);

/* Callbacks that supply USER, REALM (NULL: the server's) and a password, which the second form can decrypt.  Call
 * free() on the result after closing the handle. */
ZOOAPI sasl_callback_t *zoo_sasl_make_basic_callbacks(const char *user, const char *realm,
                                                      const char *password_file);
ZOOAPI sasl_callback_t *zoo_sasl_make_password_callbacks(const char *user, const char *realm,
                                                         zoo_sasl_password_t *password);
#endif

/* Close the session and free ZH, waiting at most a few seconds for the server.  Outstanding requests complete with
 * ZCLOSING before this returns.  If a callback of ZH makes this call, the remaining callbacks run after that one has
 * returned, so their data must stay valid until then.  Must be the last call for ZH. */
ZOOAPI int zookeeper_close(zhandle_t *zh);

/* Close the socket of ZSOCK. */
ZOOAPI void close_zsock(zsock_t *zsock);

/* Return the session id and password.  The id is 0 until a session exists.  The result is valid until ZH is closed. */
ZOOAPI const clientid_t *zoo_client_id(zhandle_t *zh);

/* Return the negotiated session timeout in ms, or the requested timeout before the first connection. */
ZOOAPI int zoo_recv_timeout(zhandle_t *zh);

ZOOAPI const void *zoo_get_context(zhandle_t *zh);
ZOOAPI void zoo_set_context(zhandle_t *zh, void *context);

/* Replace the handle's watcher, and return the previous watcher.  Existing watches keep the previous watcher. */
ZOOAPI watcher_fn zoo_set_watcher(zhandle_t *zh, watcher_fn newFn);

/* Store the address of the connected server in ADDR, which has *ADDR_LEN bytes.  Returns NULL if ZH is not
 * connected. */
ZOOAPI struct sockaddr *zookeeper_get_connected_host(zhandle_t *zh, struct sockaddr *addr,
                                                     socklen_t *addr_len);

/* Replace the list of servers by HOSTS, whose chroot is ignored.  A handle connects to another server
 * if its own is not in the new list.  If the list grew, it may also do so at random, with a
 * probability that gives every server an equal share of the handles.  The session continues.  Names
 * are looked up before the call returns; if none has an address, it returns ZSYSTEMERROR and changes
 * nothing. */
ZOOAPI int zoo_set_servers(zhandle_t *zh, const char *hosts);

/* While connected, resolve the server's hostname every DELAY_MS (at least 1000), and reconnect if it no longer has
 * the address in use.  -1, the default, disables this.  Hostnames are also resolved at every connection attempt. */
ZOOAPI int zoo_set_servers_resolution_delay(zhandle_t *zh, int delay_ms);

/* Skip one server at the next connection attempt. */
ZOOAPI void zoo_cycle_next_server(zhandle_t *zh);

/* Return "host:port" of the current or last tried server, or "" before the first attempt.  The string is valid until
 * the next call of this function for ZH. */
ZOOAPI const char *zoo_get_current_server(zhandle_t *zh);

/* ZOO_VERSION of the library that is loaded, such as "3.9.5": the ZooKeeper whose C API it offers. */
ZOOAPI const char *zoo_version_str(void);

/* With 1, handles created afterwards try the servers in the listed order.  With 0, they use a random order. */
ZOOAPI void zoo_deterministic_conn_order(int yesOrNo);

/* One of ZOO_*_STATE. */
ZOOAPI int zoo_state(zhandle_t *zh);

/* Return ZINVALIDSTATE if the session has expired or authentication has failed, and otherwise ZOK. */
ZOOAPI int is_unrecoverable(zhandle_t *zh);

/* Add the CERTLEN bytes at CERT as a credential of SCHEME; sent again on every new connection.
 * COMPLETION (may be NULL) is called with the server's answer. */
ZOOAPI int zoo_add_auth(zhandle_t *zh, const char *scheme, const char *cert, int certLen,
                        void_completion_t completion, const void *data);

/* Return a description of the return code C. */
ZOOAPI const char *zerror(int c);

/* Set the log level and the log stream (stderr by default) for the whole process. */
ZOOAPI void zoo_set_debug_level(ZooLogLevel logLevel);
ZOOAPI void zoo_set_log_stream(FILE *logStream);

/* Get or set a callback that receives the log lines of one handle, in place of the log stream. */
ZOOAPI log_callback_fn zoo_get_log_callback(const zhandle_t *zh);
ZOOAPI void zoo_set_log_callback(zhandle_t *zh, log_callback_fn callback);

/* ---- event loop ----
 *
 * The threaded library also supports these functions, for handles created with ZOO_EVENT_LOOP. */
#if !defined(THREADED) || defined(PADDOCK_THREADED)

/* Report what the event loop must wait for.  *FD receives the socket, or -1 if there is none.  *INTEREST receives
 * ZOOKEEPER_READ and ZOOKEEPER_WRITE, and *TV the longest time until this function must be called again.  While there
 * is no connection, it may call watchers and completions.  Between connection attempts, *FD is a socket that never
 * becomes ready. */
ZOOAPI int zookeeper_interest(zhandle_t *zh, ZOO_SOCKET_T_ *fd, int *interest, struct timeval *tv);

/* Process the socket's EVENTS, which are 0 after a timeout, and call watchers and completions. */
ZOOAPI int zookeeper_process(zhandle_t *zh, int events);

#endif

/* ---- asynchronous calls ----
 *
 * Return ZOK when the request was queued.  VALUE may be NULL with VALUELEN -1 for null data. MODE
 * is one of the kinds of node, TTL its time to live in ms for the two modes that have one, else -1.
 * A VERSION of -1 matches any version.  A non-zero WATCH sets a watch with the handle's watcher and context; the
 * functions with a WATCHER argument set a watch with WATCHER and WATCHERCTX unless WATCHER is NULL. */

/* Create a znode.  Errors: ZNODEEXISTS, ZNONODE (the parent), ZNOAUTH, ZNOCHILDRENFOREPHEMERALS, ZINVALIDACL. */
ZOOAPI int zoo_acreate(zhandle_t *zh, const char *path, const char *value, int valuelen,
                       const struct ACL_vector *acl, int mode, string_completion_t completion,
                       const void *data);
ZOOAPI int zoo_acreate_ttl(zhandle_t *zh, const char *path, const char *value, int valuelen,
                           const struct ACL_vector *acl, int mode, int64_t ttl,
                           string_completion_t completion, const void *data);
ZOOAPI int zoo_acreate2(zhandle_t *zh, const char *path, const char *value, int valuelen,
                        const struct ACL_vector *acl, int mode, string_stat_completion_t completion,
                        const void *data);
ZOOAPI int zoo_acreate2_ttl(zhandle_t *zh, const char *path, const char *value, int valuelen,
                            const struct ACL_vector *acl, int mode, int64_t ttl,
                            string_stat_completion_t completion, const void *data);

/* Delete a znode.  Errors: ZNONODE, ZNOAUTH, ZBADVERSION, ZNOTEMPTY. */
ZOOAPI int zoo_adelete(zhandle_t *zh, const char *path, int version, void_completion_t completion,
                       const void *data);

/* If RC is ZNONODE, the watch is still set, and fires when the znode is created. */
ZOOAPI int zoo_aexists(zhandle_t *zh, const char *path, int watch, stat_completion_t completion,
                       const void *data);
ZOOAPI int zoo_awexists(zhandle_t *zh, const char *path, watcher_fn watcher, void *watcherCtx,
                        stat_completion_t completion, const void *data);

/* Read the data of a znode.  Errors: ZNONODE, ZNOAUTH. */
ZOOAPI int zoo_aget(zhandle_t *zh, const char *path, int watch, data_completion_t completion,
                    const void *data);
ZOOAPI int zoo_awget(zhandle_t *zh, const char *path, watcher_fn watcher, void *watcherCtx,
                     data_completion_t completion, const void *data);

/* Read the membership of the ensemble as text; the chroot does not apply. */
ZOOAPI int zoo_agetconfig(zhandle_t *zh, int watch, data_completion_t completion, const void *data);
ZOOAPI int zoo_awgetconfig(zhandle_t *zh, watcher_fn watcher, void *watcherCtx,
                           data_completion_t completion, const void *data);

/* Change the membership.  Pass either JOINING and LEAVING, or the complete list in MEMBERS, and NULL for the unused
 * arguments.  VERSION must match the current configuration, unless it is -1.  The completion receives the new
 * membership. */
ZOOAPI int zoo_areconfig(zhandle_t *zh, const char *joining, const char *leaving,
                         const char *members, int64_t version, data_completion_t dc,
                         const void *data);

/* Set the data of a znode.  Errors: ZNONODE, ZNOAUTH, ZBADVERSION. */
ZOOAPI int zoo_aset(zhandle_t *zh, const char *path, const char *buffer, int buflen, int version,
                    stat_completion_t completion, const void *data);

/* List the names of the children, unsorted.  Errors: ZNONODE, ZNOAUTH. */
ZOOAPI int zoo_aget_children(zhandle_t *zh, const char *path, int watch,
                             strings_completion_t completion, const void *data);
ZOOAPI int zoo_awget_children(zhandle_t *zh, const char *path, watcher_fn watcher, void *watcherCtx,
                              strings_completion_t completion, const void *data);
ZOOAPI int zoo_aget_children2(zhandle_t *zh, const char *path, int watch,
                              strings_stat_completion_t completion, const void *data);
ZOOAPI int zoo_awget_children2(zhandle_t *zh, const char *path, watcher_fn watcher,
                               void *watcherCtx, strings_stat_completion_t completion,
                               const void *data);

/* Wait until this session's server has applied everything that the leader had committed at the time
 * of the request. */
ZOOAPI int zoo_async(zhandle_t *zh, const char *path, string_completion_t completion,
                     const void *data);

ZOOAPI int zoo_aget_acl(zhandle_t *zh, const char *path, acl_completion_t completion,
                        const void *data);

/* VERSION is the stat's aversion. */
ZOOAPI int zoo_aset_acl(zhandle_t *zh, const char *path, int version, struct ACL_vector *acl,
                        void_completion_t completion, const void *data);

/* Execute COUNT operations atomically.  RC is the error of the operation that failed.  OPS, RESULTS and the memory
 * that they point to must stay valid until the completion. */
ZOOAPI int zoo_amulti(zhandle_t *zh, int count, const zoo_op_t *ops, zoo_op_result_t *results,
                      void_completion_t completion, const void *data);

/* Fill OP.  PATH_BUFFER receives the created path, cut to PATH_BUFFER_LEN bytes. */
ZOOAPI void zoo_create_op_init(zoo_op_t *op, const char *path, const char *value, int valuelen,
                               const struct ACL_vector *acl, int mode, char *path_buffer,
                               int path_buffer_len);
ZOOAPI void zoo_create2_op_init(zoo_op_t *op, const char *path, const char *value, int valuelen,
                                const struct ACL_vector *acl, int mode, char *path_buffer,
                                int path_buffer_len);
ZOOAPI void zoo_delete_op_init(zoo_op_t *op, const char *path, int version);
ZOOAPI void zoo_set_op_init(zoo_op_t *op, const char *path, const char *buffer, int buflen,
                            int version, struct Stat *stat);
ZOOAPI void zoo_check_op_init(zoo_op_t *op, const char *path, int version);

/* Watch types: child, data (including existence), any, and the two types of zoo_add_watch, which are Paddock
 * extensions. */
typedef enum {
    ZWATCHTYPE_CHILD = 1,
    ZWATCHTYPE_DATA = 2,
    ZWATCHTYPE_ANY = 3,
    ZWATCHTYPE_PERSISTENT = 4,
    ZWATCHTYPE_PERSISTENT_RECURSIVE = 5
} ZooWatcherType;

/* Remove WATCHER with WATCHERCTX, or all watchers, from the watches of WTYPE on PATH.  If LOCAL is not 0, this
 * happens immediately, without contacting the server.  Returns ZNOWATCHER if there is no such watch.  Pass the
 * function itself as COMPLETION, although ZooKeeper declares a pointer to a function pointer. */
ZOOAPI int zoo_aremove_watches(zhandle_t *zh, const char *path, ZooWatcherType wtype,
                               watcher_fn watcher, void *watcherCtx, int local,
                               void_completion_t *completion, const void *data);
ZOOAPI int zoo_aremove_all_watches(zhandle_t *zh, const char *path, ZooWatcherType wtype, int local,
                                   void_completion_t *completion, const void *data);

/* The synchronous form of zoo_aremove_all_watches. */
ZOOAPI int zoo_remove_all_watches(zhandle_t *zh, const char *path, ZooWatcherType wtype, int local);

/* ---- synchronous calls ----
 *
 * These functions work like the asynchronous calls, but wait for the result and return it.  PATH_BUFFER receives the
 * created path, truncated to PATH_BUFFER_LEN bytes including the NUL.  PATH_BUFFER and STAT may be NULL.  *BUFFER_LEN
 * is the size of BUFFER.  It receives the number of bytes written, or -1 for null data.  Data that does not fit is
 * truncated; the stat has its full length.  Free strings by deallocate_String_vector and ACLs by
 * deallocate_ACL_vector. */
#ifdef THREADED

ZOOAPI int zoo_create(zhandle_t *zh, const char *path, const char *value, int valuelen,
                      const struct ACL_vector *acl, int mode, char *path_buffer,
                      int path_buffer_len);
ZOOAPI int zoo_create_ttl(zhandle_t *zh, const char *path, const char *value, int valuelen,
                          const struct ACL_vector *acl, int mode, int64_t ttl, char *path_buffer,
                          int path_buffer_len);
ZOOAPI int zoo_create2(zhandle_t *zh, const char *path, const char *value, int valuelen,
                       const struct ACL_vector *acl, int mode, char *path_buffer,
                       int path_buffer_len, struct Stat *stat);
ZOOAPI int zoo_create2_ttl(zhandle_t *zh, const char *path, const char *value, int valuelen,
                           const struct ACL_vector *acl, int mode, int64_t ttl, char *path_buffer,
                           int path_buffer_len, struct Stat *stat);
ZOOAPI int zoo_delete(zhandle_t *zh, const char *path, int version);
ZOOAPI int zoo_exists(zhandle_t *zh, const char *path, int watch, struct Stat *stat);
ZOOAPI int zoo_wexists(zhandle_t *zh, const char *path, watcher_fn watcher, void *watcherCtx,
                       struct Stat *stat);
ZOOAPI int zoo_get(zhandle_t *zh, const char *path, int watch, char *buffer, int *buffer_len,
                   struct Stat *stat);
ZOOAPI int zoo_wget(zhandle_t *zh, const char *path, watcher_fn watcher, void *watcherCtx,
                    char *buffer, int *buffer_len, struct Stat *stat);
ZOOAPI int zoo_getconfig(zhandle_t *zh, int watch, char *buffer, int *buffer_len,
                         struct Stat *stat);
ZOOAPI int zoo_wgetconfig(zhandle_t *zh, watcher_fn watcher, void *watcherCtx, char *buffer,
                          int *buffer_len, struct Stat *stat);
ZOOAPI int zoo_reconfig(zhandle_t *zh, const char *joining, const char *leaving,
                        const char *members, int64_t version, char *buffer, int *buffer_len,
                        struct Stat *stat);
ZOOAPI int zoo_set(zhandle_t *zh, const char *path, const char *buffer, int buflen, int version);
ZOOAPI int zoo_set2(zhandle_t *zh, const char *path, const char *buffer, int buflen, int version,
                    struct Stat *stat);
ZOOAPI int zoo_get_children(zhandle_t *zh, const char *path, int watch,
                            struct String_vector *strings);
ZOOAPI int zoo_wget_children(zhandle_t *zh, const char *path, watcher_fn watcher, void *watcherCtx,
                             struct String_vector *strings);
ZOOAPI int zoo_get_children2(zhandle_t *zh, const char *path, int watch,
                             struct String_vector *strings, struct Stat *stat);
ZOOAPI int zoo_wget_children2(zhandle_t *zh, const char *path, watcher_fn watcher, void *watcherCtx,
                              struct String_vector *strings, struct Stat *stat);
ZOOAPI int zoo_get_acl(zhandle_t *zh, const char *path, struct ACL_vector *acl, struct Stat *stat);
ZOOAPI int zoo_set_acl(zhandle_t *zh, const char *path, int version, const struct ACL_vector *acl);
ZOOAPI int zoo_multi(zhandle_t *zh, int count, const zoo_op_t *ops, zoo_op_result_t *results);
ZOOAPI int zoo_remove_watches(zhandle_t *zh, const char *path, ZooWatcherType wtype,
                              watcher_fn watcher, void *watcherCtx, int local);

#endif

/* ==== Paddock extensions ====
 *
 * The synchronous functions in this section work on event-loop handles too: they process events until their
 * response arrives. */

typedef void (*number_completion_t)(int rc, int number, const void *data);
typedef void (*client_infos_completion_t)(int rc, const struct ClientInfo_vector *infos,
                                          const void *data);

/* Modes of a persistent watch: PATH and its child list, or the whole subtree. */
typedef enum { ZOO_ADD_WATCH_PERSISTENT = 0, ZOO_ADD_WATCH_RECURSIVE = 1 } ZooAddWatchMode;

ZOOAPI int zoo_aadd_watch(zhandle_t *zh, const char *path, ZooAddWatchMode mode, watcher_fn watcher,
                          void *watcherCtx, void_completion_t completion, const void *data);
ZOOAPI int zoo_add_watch(zhandle_t *zh, const char *path, ZooAddWatchMode mode, watcher_fn watcher,
                         void *watcherCtx);

/* List this session's ephemerals whose paths begin with PREFIX. */
ZOOAPI int zoo_aget_ephemerals(zhandle_t *zh, const char *prefix, strings_completion_t completion,
                               const void *data);
ZOOAPI int zoo_get_ephemerals(zhandle_t *zh, const char *prefix, struct String_vector *paths);

/* Count all nodes below PATH, at any depth. */
ZOOAPI int zoo_aget_all_children_number(zhandle_t *zh, const char *path,
                                        number_completion_t completion, const void *data);
ZOOAPI int zoo_get_all_children_number(zhandle_t *zh, const char *path, int *number);

/* The identities of this session on the server. */
ZOOAPI int zoo_awhoami(zhandle_t *zh, client_infos_completion_t completion, const void *data);
ZOOAPI int zoo_whoami(zhandle_t *zh, struct ClientInfo_vector *infos);

/* One read of a multiRead: TYPE is ZOO_GETDATA_OP or ZOO_GETCHILDREN_OP. */
typedef struct zoo_read_op {
    int type;
    const char *path;
} zoo_read_op_t;

/* The result of one read, with its own ERR: DATA (length -1 if null) and STAT, or CHILDREN. */
typedef struct zoo_read_result {
    int err;
    char *data;
    int data_len;
    struct Stat stat;
    struct String_vector children;
} zoo_read_result_t;

typedef void (*reads_completion_t)(int rc, int count, const zoo_read_result_t *results,
                                   const void *data);

/* Perform COUNT reads on one consistent state of the tree.  Free RESULTS with zoo_free_read_results. */
ZOOAPI int zoo_amulti_read(zhandle_t *zh, int count, const zoo_read_op_t *ops,
                           reads_completion_t completion, const void *data);
ZOOAPI int zoo_multi_read(zhandle_t *zh, int count, const zoo_read_op_t *ops,
                          zoo_read_result_t *results);
ZOOAPI void zoo_free_read_results(int count, zoo_read_result_t *results);

/* Synchronous forms of zoo_async and zoo_add_auth. */
ZOOAPI int zoo_sync(zhandle_t *zh, const char *path);
ZOOAPI int zoo_add_auth_sync(zhandle_t *zh, const char *scheme, const char *cert, int certLen);

/* Later requests complete with ZREQUESTTIMEOUT if they get no response within TIMEOUT_MS; the server may still
 * execute them.  With 0, the default, they wait as long as the connection lasts. */
ZOOAPI int zoo_set_request_timeout(zhandle_t *zh, int timeout_ms);

/* Limit the requests in flight (default 100000; 0 is unlimited).  At the limit, a call blocks on a threaded handle,
 * and returns ZTHROTTLEDOP on an event-loop handle. */
ZOOAPI int zoo_set_outstanding_limit(zhandle_t *zh, int limit);

/* In a watcher: the zxid of the change, -1 if the server does not send it. */
ZOOAPI int64_t zoo_event_zxid(zhandle_t *zh);

#ifdef __cplusplus
}
#endif

#endif
