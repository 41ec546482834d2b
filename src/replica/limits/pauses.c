/* pauses.c -- stops reading from a client for as long as it has any reason to wait.
 *
 * zk_pause_reason_t lists the reasons.  Each is counted, since a client may have two syncs or long reads under way. */
#include "replica/limits/pauses.h"

#include "replica/actions.h"
#include "replica/requests/inbox.h"

static bool has_any_from(const zk_replica_client_t *client, int first)
{
    for (int why = first; why < ZK_PAUSE_REASONS; why++)
        if (client->pauses[why] > 0)
            return true;
    return false;
}

bool zk_pause_has_any(const zk_replica_client_t *client)
{
    return has_any_from(client, 0);
}

bool zk_pause_blocks(const zk_replica_client_t *client)
{
    return has_any_from(client, ZK_PAUSE_FIRST_BLOCKING);
}

void zk_pause_begin(zk_replica_t *replica, zk_replica_client_t *client, zk_pause_reason_t why)
{
    if (!zk_pause_has_any(client))
        zk_action_add(replica, ZK_ACTION_PAUSE, client->handle);
    client->pauses[why]++;
}

void zk_pause_end(zk_replica_t *replica, zk_replica_client_t *client, zk_pause_reason_t why)
{
    if (!zk_pause_has(client, why))
        return;
    client->pauses[why]--;
    if (!zk_pause_has_any(client))
        zk_action_add(replica, ZK_ACTION_RESUME, client->handle);
    if (why >= ZK_PAUSE_FIRST_BLOCKING)
        zk_inbox_wake(replica, client);
}

void zk_pause_forget(zk_replica_client_t *client)
{
    memset(client->pauses, 0, sizeof(client->pauses));
}
