/* api_events.c -- runs a handle from the program's own event loop.
 *
 * zookeeper_interest does the work that is due (reconnecting, pings, deadlines) and returns what to
 * wait for; zookeeper_process reads and writes, and then calls watchers and completions.
 *
 * Loops that were written for ZooKeeper's library call zookeeper_process only for events of the socket, and may set no
 * timer without a socket.  So zookeeper_interest goes on to the next server at once, and returns an idle socket during
 * the pause after all servers have failed.  If callbacks are due, it asks for a writable socket, which is ready
 * immediately; without a connection it calls them itself, as that library does. */
#include "libpaddock/session.h"

/* The header declares these only without THREADED. */
ZOOAPI int zookeeper_interest(zhandle_t *zh, ZOO_SOCKET_T_ *fd, int *interest, struct timeval *tv);
ZOOAPI int zookeeper_process(zhandle_t *zh, int events);

enum { TURNS_MAX = 16 }; /* servers that refuse at once, in one call */

static bool has_deliveries(zhandle_t *zh)
{
    bool has_any;

    zk_api_lock(zh);
    has_any = zh->outbox.first != NULL;
    zk_api_unlock(zh);
    return has_any;
}

/* False: a callback has closed ZH. */
static bool deliver(zhandle_t *zh)
{
    zk_api_deliver_all(zh);
    if (!zh->is_orphan) {
        zk_api_flush(zh);
        return true;
    }
    if (zh->delivering == 0)
        zk_api_free(zh);
    return false;
}

/* The time until the next timer is due, in ms. */
static int64_t time_to_wait_ms(const zhandle_t *zh, int64_t wait_ms)
{
    if (zh->deadline_next_ms != 0) {
        int64_t left = zh->deadline_next_ms - plat_monotonic_ms();

        if (left < wait_ms)
            wait_ms = left > 0 ? left : 0;
    }
    return wait_ms;
}

/* Is ZH connected, with no work to do before its socket is ready or WAIT_MS have passed? */
static bool can_wait(const zhandle_t *zh, int64_t wait_ms)
{
    return zh->state == ZOO_CONNECTED_STATE && zh->inbox.first == NULL && zh->claims == NULL &&
           time_to_wait_ms(zh, wait_ms) > 0;
}

/* Get a socket that never becomes readable, because it has no address. */
static bool get_idle_socket(zhandle_t *zh, apr_os_sock_t *os_socket)
{
    apr_socket_t *created;

    if (zh->idle_socket == NULL &&
        apr_socket_create(&created, APR_INET, SOCK_DGRAM, APR_PROTO_UDP, zh->pool) == APR_SUCCESS)
        zh->idle_socket = created;
    return zh->idle_socket != NULL && apr_os_sock_get(os_socket, zh->idle_socket) == APR_SUCCESS;
}

int zookeeper_interest(zhandle_t *zh, ZOO_SOCKET_T_ *fd, int *interest, struct timeval *tv)
{
    apr_os_sock_t os_socket;
    bool reads;
    bool writes;
    bool has_socket;
    int64_t wait_ms;
    int turns = 0;

    if (zh == NULL || fd == NULL || interest == NULL || tv == NULL)
        return ZBADARGUMENTS;
    if (zh->is_threaded)
        return ZINVALIDSTATE;
    has_socket = zk_client_interest(zh->client, &os_socket, &reads, &writes, &wait_ms);
    if (!can_wait(zh, wait_ms)) {
        do {
            zk_api_turn(zh, 0);
            has_socket = zk_client_interest(zh->client, &os_socket, &reads, &writes, &wait_ms);
        } while (!has_socket && wait_ms == 0 && zk_client_is_alive(zh->client) && ++turns < TURNS_MAX);
    }
    if (has_deliveries(zh)) {
        wait_ms = 0;
        if (zk_client_address(zh->client) != NULL) {
            writes = true;
        } else if (!deliver(zh)) {
            *fd = (ZOO_SOCKET_T_)-1;
            *interest = 0;
            tv->tv_sec = tv->tv_usec = 0;
            return ZINVALIDSTATE;
        } else { /* a synchronous call of a callback may have changed the connection */
            has_socket = zk_client_interest(zh->client, &os_socket, &reads, &writes, &(int64_t){0});
        }
    }
    /* ZooKeeper's library cannot connect within a timeout of 1 ms, and such loops then stop instead of retrying. */
    if (!has_socket && zk_client_is_alive(zh->client) && zh->timeout_ms > 1) {
        has_socket = get_idle_socket(zh, &os_socket);
        reads = true;
        writes = false;
    }
    *fd = has_socket ? (ZOO_SOCKET_T_)os_socket : (ZOO_SOCKET_T_)-1;
    *interest = has_socket ? (reads ? ZOOKEEPER_READ : 0) | (writes ? ZOOKEEPER_WRITE : 0) : 0;
    wait_ms = time_to_wait_ms(zh, wait_ms);
    tv->tv_sec = (int)(wait_ms / 1000);
    tv->tv_usec = (int)(wait_ms % 1000 * 1000);
    return is_unrecoverable(zh);
}

int zookeeper_process(zhandle_t *zh, int events)
{
    int rc;

    if (zh == NULL)
        return ZBADARGUMENTS;
    if (zh->is_threaded)
        return ZINVALIDSTATE;
    if ((events & ZOOKEEPER_READ) != 0) /* otherwise the client checks the socket itself */
        zk_client_expect_input(zh->client);
    zk_api_turn(zh, 0);
    rc = is_unrecoverable(zh);
    if (rc == ZOK && zh->failures_told != zh->failures_returned &&
        zk_client_last_failure(zh->client)->is_layers)
        rc = ZSSLCONNECTIONERROR;
    zh->failures_returned = zh->failures_told;
    (void)deliver(zh);
    return rc;
}
