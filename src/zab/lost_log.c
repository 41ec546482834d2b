/* lost_log.c -- lets the ensemble continue without a member whose log is no longer in a file.
 *
 * Safety does not depend on this file: the caller never reports a client's write as synced while the log is gone, so
 * the member behaves as if its disk hung.  But the loss is certain, so nobody needs to wait for a timeout.
 *
 * Until the first such write, the member keeps taking part, because it may have the only copy of the tree. */
#include "zab/lost_log.h"

#include "base/log.h"
#include "base/mutation.h"
#include "zab/machine.h"

zk_log_state_t zk_zab_log_state(const zk_zab_t *zab)
{
    return zab->log_state;
}

bool zk_zab_is_log_blocked(const zk_zab_t *zab)
{
    return zab->log_state.is_lost && zab->log_state.has_waiting_write;
}

void zk_lost_log_progress(zk_zab_t *zab, zk_zab_outputs_t *outputs)
{
    const bool is_blocked = zk_zab_is_log_blocked(zab);

    if (!zab->log_state.is_lost || !zk_machine_has_role(zab) || ZK_MUTATION(lost_log_ignored))
        return;
    if (zab->state != ZK_SERVER_LEADING && is_blocked) {
        zk_warn("Leaving the leader: this server cannot store writes");
        zk_machine_leave(zab, outputs);
    } else if (zk_handover_refusal(zab, ZK_HANDOVER_ANY) == ZK_HANDOVER_POSSIBLE && zk_disk_watch_is_dispensable(zab) &&
               (is_blocked || zk_handover_wait_ms(zab, ZK_HANDOVER_HUNG_DISK) == 0)) {
        zk_handover_begin(zab, ZK_HANDOVER_ANY, ZK_HANDOVER_HUNG_DISK, outputs);
    }
}
