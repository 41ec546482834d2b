/* api_session.c -- creates, configures, queries and closes a handle. */
#include "libpaddock/build.h"

#include <errno.h>
#include <stdatomic.h>
#include <string.h>
#include <apr_general.h>
#include <apr_portable.h>

#include <zookeeper/zookeeper_log.h>

#include "base/log.h"
#include "base/text.h"
#include "wire/opcode.h"

enum { OUTSTANDING_MAX = 100000, RECHECK_MS_MIN = 1000 };

bool zk_library_shuffles = true;

void zk_api_init_library(void)
{
    static atomic_flag busy = ATOMIC_FLAG_INIT;
    static bool is_done;

    while (atomic_flag_test_and_set(&busy))
        ;
    if (!is_done) {
        apr_initialize();
        zk_log_setup(stderr, (zk_log_level_t)(ZK_LOG_ERROR + 1), -1);
        is_done = true;
    }
    atomic_flag_clear(&busy);
}

/* Create a handle without client and threads. */
static zhandle_t *make_handle(apr_pool_t *pool, watcher_fn fn, int recv_timeout, void *context,
                              int flags, log_callback_fn log)
{
    zhandle_t *zh = zk_calloc(1, sizeof(*zh));
    int kind;

    zh->pool = pool;
    zh->is_threaded = zk_library_is_threaded && (flags & ZOO_EVENT_LOOP) == 0;
    zh->pid = plat_process_id();
    zh->watcher = fn;
    zh->context = context;
    zh->log = log;
    zh->timeout_ms = recv_timeout;
    zh->state = ZOO_CONNECTING_STATE;
    zh->outstanding_max = OUTSTANDING_MAX;
    zh->event_zxid = -1;
    zh->inbox.end = &zh->inbox.first;
    zh->outbox.end = &zh->outbox.first;
    for (kind = 0; kind < ZK_WATCH_KINDS; kind++)
        zh->watchers[kind] = ZK_MAP_STR_INIT;
    ZK_ASSERT(apr_thread_mutex_create(&zh->lock, APR_THREAD_MUTEX_DEFAULT, pool) == APR_SUCCESS);
    ZK_ASSERT(apr_thread_cond_create(&zh->calls, pool) == APR_SUCCESS);
    ZK_ASSERT(apr_thread_cond_create(&zh->room, pool) == APR_SUCCESS);
    apr_pool_create_unmanaged_ex(&zh->waiters_pool, zk_pool_abort, NULL); /* `pool` belongs to the I/O thread */
    ZK_ASSERT(apr_thread_cond_create(&zh->deliveries, pool) == APR_SUCCESS);
    return zh;
}

/* Create the client of ZH for TARGET; on failure logs a line and returns false. */
static bool make_client(zhandle_t *zh, const zk_api_target_t *target)
{
    const clientid_t *clientid = target->clientid;
    zk_client_options_t options = {.timeout_ms = zh->timeout_ms,
                                   .read_only = (target->flags & ZOO_READONLY) != 0,
                                   .keeps_order = !zk_library_shuffles,
                                   .retries_at_once = !zh->is_threaded,
                                   .blocks_in_lookup = !zh->is_threaded,
                                   .event = zk_api_on_event,
                                   .event_baton = zh,
                                   .layer = target->tls.layer,
                                   .initiator = target->initiator};
    zk_note_t note = {0};
    apr_status_t rv;

    plat_random_bytes(&options.seed, sizeof(options.seed));
    rv = zk_client_create(&zh->client, target->host, &options, zh->pool, &note);
    if (rv != APR_SUCCESS) {
        zk_api_log(zh, ZOO_LOG_LEVEL_ERROR, "'%s' is no list of servers", target->host);
        return false;
    }
    zh->chroot = zk_text_copy(zk_client_chroot(zh->client));
    if (clientid != NULL && clientid->client_id != 0) {
        zk_client_resume(zh->client, clientid->client_id, clientid->passwd);
        zh->client_id = *clientid;
    }
    return true;
}

static void free_target(const zk_api_target_t *target)
{
    if (target->tls.destroy != NULL)
        target->tls.destroy(target->tls.state);
    zk_sasl_initiator_destroy(target->initiator);
}

zhandle_t *zk_api_create(const zk_api_target_t *target, watcher_fn fn, void *context,
                         log_callback_fn log)
{
    apr_pool_t *pool;
    zhandle_t *zh;

    zk_api_init_library();
    if (target->host == NULL || target->host[0] == '\0') {
        free_target(target);
        errno = EINVAL;
        return NULL;
    }
    apr_pool_create(&pool, NULL);
    zh = make_handle(pool, fn, target->timeout_ms, context, target->flags, log);
    zk_api_say_begin(zh, target->host, target->clientid, target->flags);
    if (!make_client(zh, target)) {
        apr_pool_destroy(zh->waiters_pool);
        zk_free(zh);
        apr_pool_destroy(pool);
        free_target(target);
        errno = EINVAL;
        return NULL;
    }
    zh->tls = target->tls;
    zh->initiator = target->initiator;
    if (zh->is_threaded && zk_threads_start(zh) != APR_SUCCESS) {
        zk_api_free(zh);
        errno = ENOMEM;
        return NULL;
    }
    return zh;
}

zhandle_t *zookeeper_init(const char *host, watcher_fn fn, int recv_timeout,
                          const clientid_t *clientid, void *context, int flags)
{
    return zookeeper_init2(host, fn, recv_timeout, clientid, context, flags, NULL);
}

zhandle_t *zookeeper_init2(const char *host, watcher_fn fn, int recv_timeout,
                           const clientid_t *clientid, void *context, int flags,
                           log_callback_fn log_callback)
{
    const zk_api_target_t target = {
        .host = host, .clientid = clientid, .timeout_ms = recv_timeout, .flags = flags};

    return zk_api_create(&target, fn, context, log_callback);
}

int zookeeper_close(zhandle_t *zh)
{
    bool was_closing;

    if (zh == NULL)
        return ZBADARGUMENTS;
    /* A forked child has none of the threads, which may have held the lock.  It shares the socket and the pollset with
     * its parent, so it must not clean up either. */
    if (zh->is_threaded && zh->pid != plat_process_id())
        return ZOK;
    zk_api_lock(zh);
    was_closing = zh->is_closing;
    zh->is_closing = true;
    if (zh->is_threaded && !was_closing)
        zk_client_wake(zh->client);
    zk_api_wake_all(zh);
    zk_api_unlock(zh);
    if (was_closing)
        return ZINVALIDSTATE;
    zk_api_say_end(zh);
    if (zh->is_threaded) {
        zk_threads_close(zh);
        return ZOK;
    }
    zk_api_end(zh);
    zh->is_orphan = zh->delivering > 0; /* then the loop that runs the callback does the rest */
    if (!zh->is_orphan) {
        zk_api_deliver_all(zh);
        zk_api_free(zh);
    }
    return ZOK;
}

/* Close a system socket through APR, which works on every system. */
static void close_socket(ZOO_SOCKET_T_ socket)
{
    apr_os_sock_t os_socket = (apr_os_sock_t)socket;
    apr_socket_t *wrapped = NULL;
    apr_pool_t *pool;

    zk_api_init_library();
    apr_pool_create(&pool, NULL);
    if (apr_os_sock_put(&wrapped, &os_socket, pool) == APR_SUCCESS)
        apr_socket_close(wrapped);
    apr_pool_destroy(pool);
}

void close_zsock(zsock_t *zsock)
{
    if (zsock == NULL)
        return;
    close_socket(zsock->sock);
    zsock->sock = (ZOO_SOCKET_T_)-1;
}

/* ---- queries ---- */

const clientid_t *zoo_client_id(zhandle_t *zh)
{
    zk_api_lock(zh); /* so that this thread sees the last change */
    zk_api_unlock(zh);
    return &zh->client_id;
}

int zoo_recv_timeout(zhandle_t *zh)
{
    int timeout_ms;

    zk_api_lock(zh);
    timeout_ms = zh->timeout_ms;
    zk_api_unlock(zh);
    return timeout_ms;
}

const void *zoo_get_context(zhandle_t *zh)
{
    const void *context;

    zk_api_lock(zh);
    context = zh->context;
    zk_api_unlock(zh);
    return context;
}

void zoo_set_context(zhandle_t *zh, void *context)
{
    if (zh == NULL)
        return;
    zk_api_lock(zh);
    zh->context = context;
    zk_api_unlock(zh);
}

watcher_fn zoo_set_watcher(zhandle_t *zh, watcher_fn newFn)
{
    watcher_fn before;

    zk_api_lock(zh);
    before = zh->watcher;
    zh->watcher = newFn;
    zk_api_unlock(zh);
    return before;
}

int zoo_state(zhandle_t *zh)
{
    int state;

    if (zh == NULL)
        return 0;
    zk_api_lock(zh);
    state = zh->state;
    zk_api_unlock(zh);
    return state;
}

int is_unrecoverable(zhandle_t *zh)
{
    return zk_state_is_final(zoo_state(zh)) ? ZINVALIDSTATE : ZOK;
}

struct sockaddr *zookeeper_get_connected_host(zhandle_t *zh, struct sockaddr *addr,
                                              socklen_t *addr_len)
{
    bool known;

    if (zh == NULL || addr == NULL || addr_len == NULL)
        return NULL;
    zk_api_lock(zh);
    known = zh->address_bytes > 0 && zh->address_bytes <= *addr_len;
    if (known) {
        memcpy(addr, &zh->address, (size_t)zh->address_bytes);
        *addr_len = zh->address_bytes;
    }
    zk_api_unlock(zh);
    return known ? addr : NULL;
}

const char *zoo_get_current_server(zhandle_t *zh)
{
    zk_api_lock(zh);
    memcpy(zh->server_shown, zh->server, sizeof(zh->server_shown));
    zk_api_unlock(zh);
    return zh->server_shown;
}

const char *zoo_version_str(void)
{
    return ZOO_VERSION;
}

int64_t zoo_event_zxid(zhandle_t *zh)
{
    return zh->event_zxid;
}

/* ---- settings ---- */

int zoo_set_servers(zhandle_t *zh, const char *hosts)
{
    zk_api_request_t *errand;
    zk_answer_t answer;
    zk_hosts_t *made;
    zk_note_t note;

    if (zh == NULL || hosts == NULL || zk_hosts_create(&made, hosts, &note) != APR_SUCCESS)
        return ZBADARGUMENTS;
    if (!zk_hosts_look_up(made)) {
        zk_api_log(zh, ZOO_LOG_LEVEL_ERROR, "no server of '%s' has an address", hosts);
        zk_hosts_free(made);
        return ZSYSTEMERROR;
    }
    errand = zk_api_request_create(zh, 0, ZK_REPLY_VOID);
    errand->errand = ZK_ERRAND_SERVERS;
    errand->hosts = made;
    return zk_build_call(zh, errand, &answer, NULL);
}

int zoo_set_servers_resolution_delay(zhandle_t *zh, int delay_ms)
{
    zk_api_request_t *errand;

    if (zh == NULL || delay_ms < -1)
        return ZBADARGUMENTS;
    errand = zk_api_request_create(zh, 0, ZK_REPLY_VOID);
    errand->errand = ZK_ERRAND_RECHECK;
    errand->count = delay_ms == -1 ? 0 : delay_ms < RECHECK_MS_MIN ? RECHECK_MS_MIN : delay_ms;
    return zk_api_submit(zh, errand, NULL, NULL);
}

void zoo_cycle_next_server(zhandle_t *zh)
{
    zk_api_request_t *errand = zk_api_request_create(zh, 0, ZK_REPLY_VOID);

    errand->errand = ZK_ERRAND_NEXT_SERVER;
    zk_api_submit(zh, errand, NULL, NULL);
}

void zoo_deterministic_conn_order(int yesOrNo)
{
    zk_library_shuffles = yesOrNo == 0;
}

static int build_auth(zhandle_t *zh, const char *scheme, const char *cert, int certLen,
                      zk_api_request_t **made)
{
    int rc = scheme == NULL ? ZBADARGUMENTS : zk_api_request_check(zh, "/", 0);
    zk_str_t credential = zk_build_bytes(cert, certLen);

    if (rc != ZOK)
        return rc;
    *made = zk_api_request_create(zh, ZK_OP_AUTH, ZK_REPLY_VOID);
    (*made)->errand = ZK_ERRAND_AUTH;
    (*made)->text = zk_text_copy(scheme);
    (*made)->body_is_null = zk_str_is_null(credential);
    zk_buffer_append(&(*made)->body, credential.data, zk_str_size(credential));
    return ZOK;
}

int zoo_add_auth(zhandle_t *zh, const char *scheme, const char *cert, int certLen,
                 void_completion_t completion, const void *data)
{
    zk_api_request_t *request;
    int rc = build_auth(zh, scheme, cert, certLen, &request);

    return rc != ZOK ? rc : zk_api_submit(zh, request, (zk_completion_fn_t *)completion, data);
}

int zoo_add_auth_sync(zhandle_t *zh, const char *scheme, const char *cert, int certLen)
{
    zk_api_request_t *request;
    zk_answer_t answer;
    int rc = build_auth(zh, scheme, cert, certLen, &request);

    return rc != ZOK ? rc : zk_build_call(zh, request, &answer, NULL);
}

int zoo_set_request_timeout(zhandle_t *zh, int timeout_ms)
{
    if (zh == NULL || timeout_ms < 0)
        return ZBADARGUMENTS;
    zk_api_lock(zh);
    zh->request_timeout_ms = timeout_ms;
    zk_api_unlock(zh);
    return ZOK;
}

int zoo_set_outstanding_limit(zhandle_t *zh, int limit)
{
    if (zh == NULL || limit < 0)
        return ZBADARGUMENTS;
    zk_api_lock(zh);
    zh->outstanding_max = limit;
    zk_api_wake_all(zh);
    zk_api_unlock(zh);
    return ZOK;
}

log_callback_fn zoo_get_log_callback(const zhandle_t *zh)
{
    zhandle_t *locked = (zhandle_t *)(uintptr_t)zh; /* the API has const here, but a lock must
                                                     * change */
    log_callback_fn log;

    if (zh == NULL)
        return NULL;
    zk_api_lock(locked);
    log = zh->log;
    zk_api_unlock(locked);
    return log;
}

void zoo_set_log_callback(zhandle_t *zh, log_callback_fn callback)
{
    if (zh == NULL)
        return;
    zk_api_lock(zh);
    zh->log = callback;
    zk_api_unlock(zh);
}
