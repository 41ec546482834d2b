/* preference.c -- supplies the rules for a preferred leader with the setting, the disk state and connection tests. */
#include "server/server_internal.h"

#include "peer/probe.h"
#include "server/space.h"
#include "zab/preference.h"

static bool lacks_storage(const zk_server_t *server)
{
    int64_t free_bytes, full_in_ms;

    zk_snapshot_thread_space(server->snapshots, &free_bytes, &full_in_ms);
    return (free_bytes >= 0 && free_bytes < ZK_SPACE_LOG_BYTES) ||
           zk_snapshot_thread_loss(server->snapshots) != ZK_FILES_COMPLETE;
}

static void probe(zk_server_t *server, zk_preference_t *preference)
{
    int64_t sid = zk_preference_probe_target(preference);
    const char *detail;

    if (sid != server->probed_sid) {
        server->probed_sid = sid;
        zk_peers_start_probe(server->peers, sid);
    } else if (sid != -1 && !zk_peers_awaits_probe(server->peers, sid, INT64_MAX)) {
        zk_probe_result_t result = zk_peers_probe_result(server->peers, sid, &detail);

        zk_preference_probed(preference, result == ZK_PROBE_OK || result == ZK_PROBE_CACHED_ADDRESS);
        server->probed_sid = -1;
    }
}

void zk_server_update_preference(zk_server_t *server)
{
    const zk_config_t *config = server->reloaded_config != NULL ? server->reloaded_config : server->config;
    zk_preference_t *preference;

    if (server->peers == NULL)
        return;
    preference = zk_replica_preference(server->replica);
    zk_preference_set(preference, config->preferred_sids, config->preferred_count);
    preference->lacks_storage = lacks_storage(server);
    probe(server, preference);
}
