/* owner.c -- fetches the superuser's password from a local server whose data this user owns.
 *
 * The server names its data directory, so no configuration has to be found.  transport/permit.h has the exchange. */
#include "cli/owner.h"

#include <string.h>
#include <apr_lib.h>

#include "cli/permit_layer.h"
#include "client/ask.h"
#include "client/hosts.h"

enum { ASK_MS_MAX = 5000 };

/* A socket can be bound only to an address of this machine. */
static bool is_local(const apr_sockaddr_t *address, const char *digits, apr_pool_t *pool)
{
    apr_sockaddr_t *any_port;
    apr_socket_t *socket;
    apr_status_t rv;

    if (apr_sockaddr_info_get(&any_port, digits, address->family, 0, 0, pool) != APR_SUCCESS ||
        apr_socket_create(&socket, address->family, SOCK_STREAM, APR_PROTO_TCP, pool) != APR_SUCCESS)
        return false;
    rv = apr_socket_bind(socket, any_port);
    (void)apr_socket_close(socket);
    return rv == APR_SUCCESS;
}

/* Any local program can respond.  Windows would authenticate to the host of a network path. */
static bool is_usable_directory(const char *path)
{
    if (*path == '\0' || strspn(path, "/\\") > 1 || strchr(path, '?') == path + 1)
        return false;
    while (*path != '\0' && !apr_iscntrl(*path))
        path++;
    return *path == '\0';
}

static const char *password_at(apr_sockaddr_t *address, apr_pool_t *pool, zk_note_t *note)
{
    zk_ask_t ask = {.port = address->port};
    zk_permit_layer_t *permit;
    char *digits = NULL;

    if (apr_sockaddr_ip_get(&digits, address) != APR_SUCCESS || !is_local(address, digits, pool)) {
        zk_note(note, APR_SUCCESS, "it runs on another machine");
        return NULL;
    }
    ask.host = digits;
    zk_ask_servers(&ask, 1, ZK_PERMIT_MAGIC_TEXT ZK_PERMIT_ASK_DIRECTORY, ASK_MS_MAX, pool);
    if (ask.answer == NULL || ask.answer[0] != ZK_PERMIT_DENIED || !is_usable_directory(ask.answer + 1)) {
        zk_note(note, APR_SUCCESS, "%s",
                ask.is_there ? "it names no local data directory: it runs in a container, or is ZooKeeper or an "
                               "earlier release"
                             : ask.why.text);
        return NULL;
    }
    permit = zk_permit_layer_create(ask.answer + 1, ZK_PERMIT_PASSWORD, pool);
    ask.layer = &permit->functions;
    zk_ask_servers(&ask, 1, "", ASK_MS_MAX, pool);
    if (ask.answer == NULL)
        zk_note(note, APR_SUCCESS, "%s", permit->denial.text[0] != '\0' ? permit->denial.text : ask.why.text);
    return ask.answer;
}

const char *zk_owner_fetch(apr_sockaddr_t *address, apr_pool_t *pool)
{
    zk_note_t ignored;

    return password_at(address, pool, &ignored);
}

const char *zk_owner_password(const char *servers, apr_pool_t *pool, zk_note_t *note)
{
    const char *password = NULL;
    zk_note_t later;
    zk_hosts_t *hosts;

    if (zk_hosts_parse(&hosts, servers, pool, note) != APR_SUCCESS)
        return NULL;
    zk_note(note, APR_SUCCESS, "its hostname is unknown");
    for (const zk_host_t *host = hosts->items; host < hosts->items + hosts->count; host++) {
        apr_sockaddr_t *address = NULL;

        (void)apr_sockaddr_info_get(&address, host->name, APR_UNSPEC, host->port, 0, pool);
        for (; address != NULL && password == NULL; address = address->next) {
            password = password_at(address, pool, &later);
            if (password == NULL && (address->family == APR_INET || address->next == NULL))
                *note = later; /* nothing may listen at the IPv6 address of the same hostname */
        }
        if (password != NULL)
            break;
    }
    return password;
}
