/* server_list.c -- takes over another list of servers while the server runs: links, files and the
 * port for clients. */
#include "server/server_list.h"

#include <string.h>
#include <apr_strings.h>

#include "base/file_in_use.h"
#include "base/host.h"
#include "base/log.h"
#include "server/settings.h"

enum { SAVE_PAUSE_MS_MIN = 1000, SAVE_PAUSE_MS_MAX = 16000 };

/* Another program has a file of the configuration open: try again later, after ever longer pauses. */
static void put_off_saving(zk_server_t *server)
{
    if (server->save_pause_ms == 0)
        server->save_pause_ms = SAVE_PAUSE_MS_MIN;
    else if (server->save_pause_ms < SAVE_PAUSE_MS_MAX)
        server->save_pause_ms *= 2;
    server->next_save_ms = server->mono_ms + server->save_pause_ms;
}

/* Write both lists to the files of the configuration.  A failure is logged: the log of transactions
 * has a proposed list too, and other servers tell this one which list is in force. */
static void save(zk_server_t *server, const zk_server_list_t *servers, const zk_server_list_t *next)
{
    zk_patience_t patience = zk_file_set_patience(ZK_PATIENCE_MOMENT);
    zk_note_t note = {""};
    apr_status_t rv = APR_SUCCESS;
    apr_pool_t *scratch;

    apr_pool_create_ex(&scratch, server->pool, zk_pool_abort, NULL);
    if (servers->version != server->saved_version)
        rv = zk_config_save_servers(server->config, servers, scratch, &note);
    if (rv == APR_SUCCESS) {
        server->saved_version = servers->version;
        rv = zk_config_save_next(server->config, next, scratch, &note);
    }
    apr_pool_destroy(scratch);
    zk_file_set_patience(patience);
    if (plat_status_is_in_use(rv)) {
        if (server->save_pause_ms == 0)
            zk_warn("The server list is saved when another program closes a file: %s", note.text);
        put_off_saving(server);
        return;
    }
    if (rv != APR_SUCCESS)
        zk_error("The server list is not saved: %s", note.text);
    else if (server->save_pause_ms != 0)
        zk_info("The server list is saved");
    server->save_pause_ms = 0;
}

/* An attempt syncs files on the main thread, so none is made while zoo.cfg, which is written last, is still open. */
void zk_server_save_servers(zk_server_t *server)
{
    if (server->save_pause_ms == 0)
        return;
    if (server->servers->version != server->saved_version && plat_file_is_in_use(server->config->file))
        put_off_saving(server);
    else
        save(server, server->servers, zk_zab_next_servers(zk_replica_zab(server->replica)));
}

/* ---- the port for clients ---- */

static apr_status_t listen_at(zk_server_t *server, const char *host, int32_t port, zk_note_t *note)
{
    return zk_net_listen(server->net, host, (uint16_t)port, server->config->listen_backlog,
                         zk_settings_client_layer(server->config), &server->port, note);
}

/* Do A and B name the same listening address?  NULL means all addresses of this machine. */
static bool is_same_host(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

/* Accept clients at the address that the list gives this server, SELF, if that is another one than
 * before.  Present connections stay. */
static void move_client_port(zk_server_t *server, const zk_member_t *self)
{
    zk_note_t note = {""};
    const char *host;

    if (self == NULL || self->client_port < 0)
        return;
    host = zk_host_is_wildcard(self->client_host) ? NULL : self->client_host;
    if (self->client_port == server->client_port && is_same_host(host, server->client_host))
        return;
    zk_info("The port for clients moves to %s:%d", self->client_host, self->client_port);
    if (server->port != 0)
        zk_net_close_port(server->net, server->port);
    if (listen_at(server, host, self->client_port, &note) == APR_SUCCESS) {
        server->client_host = apr_pstrdup(server->pool, host);
        server->client_port = self->client_port;
    } else {
        zk_error("%s; clients are accepted at port %d as before", note.text, server->client_port);
        if (listen_at(server, server->client_host, server->client_port, &note) != APR_SUCCESS)
            zk_error("%s: no client can connect", note.text);
    }
    zk_source_set_ports(server->source, server->port, server->secure_port);
    zk_source_set_client_host(server->source, server->client_host);
}

/* Links and files get the lists with the hosts that this server knows: a wildcard address in the line of another server
 * does not replace its name, and this server goes on listening on its own. */
void zk_server_use_servers(zk_server_t *server)
{
    const zk_zab_t *zab = zk_replica_zab(server->replica);
    const zk_server_list_t *proposed = zk_zab_next_servers(zab);
    int64_t self = server->config->server_id;
    zk_server_list_t *servers =
        zk_server_list_with_hosts(zk_zab_servers(zab), server->servers, &self);
    zk_server_list_t *next =
        proposed != NULL ? zk_server_list_with_hosts(proposed, server->servers, &self) : NULL;

    zk_peers_use_servers(server->peers, servers, next);
    save(server, servers, proposed);
    move_client_port(server, zk_server_list_find(servers, self));
    zk_source_set_quorum_size(server->source, servers->voters_count);
    zk_server_list_release(next);
    zk_server_list_release(server->servers);
    server->servers = servers;
}
