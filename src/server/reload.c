/* reload.c -- applies the settings that can change while the server runs.
 *
 * The requesting thread reads and checks the file.  The main thread applies it, and keeps the result until the next
 * reload, because the rate limits point into it. */
#include "server/server_internal.h"

#include <apr_strings.h>

#include "base/log_settings.h"
#include "config/reload.h"

static void discard(const zk_config_t *config)
{
    if (config != NULL)
        apr_pool_destroy(config->pool);
}

void zk_server_reload(zk_server_t *server, zk_config_t *fresh)
{
    zk_certificates_look(server->certificates);
    zk_audit_log_reopen(server->audit);
    if (fresh == NULL)
        return;
    discard(atomic_exchange(&server->pending_config, fresh));
    zk_net_wake(server->net);
}

static void log_changes(const zk_server_t *server, const zk_config_t *previous, const zk_config_t *fresh)
{
    const apr_array_header_t *applied = zk_config_list_changes(previous, fresh, true);
    const apr_array_header_t *pending = zk_config_list_changes(server->config, fresh, false);

    for (int i = 0; i < fresh->messages->nelts; i++)
        if (APR_ARRAY_IDX(fresh->messages, i, zk_config_message_t).level >= ZK_LOG_WARN)
            zk_warn("Reload: %s", APR_ARRAY_IDX(fresh->messages, i, zk_config_message_t).text);
    if (pending->nelts > 0)
        zk_warn("Reload: these changes require a restart: %s", apr_array_pstrcat(fresh->pool, pending, ' '));
    zk_info("Reload: %s is in order; applied changes: %s", fresh->file,
            applied->nelts > 0 ? apr_array_pstrcat(fresh->pool, applied, ' ') : "none");
}

void zk_server_apply_reload(zk_server_t *server)
{
    const zk_config_t *previous = server->reloaded_config != NULL ? server->reloaded_config : server->config;
    zk_config_t *fresh;

    if (atomic_load(&server->pending_config) == NULL)
        return;
    fresh = atomic_exchange(&server->pending_config, NULL);
    zk_replica_set_rate_rules(server->replica, (const void *)fresh->rate_rules->elts, fresh->rate_rules->nelts);
    zk_net_limit_connections(server->net, fresh->connections_per_ip_max, fresh->connections_max);
    zk_config_adopt(server->config, fresh);
    log_changes(server, previous, fresh);
    if (fresh->log_lowest != previous->log_lowest) /* a log rotation must not undo `zkserver log-level` */
        zk_log_set_level(fresh->log_lowest);
    discard(server->reloaded_config);
    server->reloaded_config = fresh;
}

void zk_server_release_reloads(zk_server_t *server)
{
    discard(atomic_load(&server->pending_config));
    discard(server->reloaded_config);
}
