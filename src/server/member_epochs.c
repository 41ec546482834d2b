/* member_epochs.c -- loads the epochs of a member, and tells the replica what its data is worth in elections. */
#include "server/member_epochs.h"

#include "base/file_in_use.h"
#include "base/log.h"
#include "server/past_logs.h"
#include "server/server_internal.h"
#include "store/datadir.h"
#include "store/held.h"
#include "store/standalone_run.h"
#include "zab/lacking.h"

/* The highest zxid that a server without a vote had: if the others have as much,
 * they need not wait for an operator. */
static int64_t find_held(const zk_server_t *server, int64_t last_zxid, apr_pool_t *scratch)
{
    zk_note_t note;
    int64_t held = 0;

    if (zk_store_held_zxid(server->store, &held, scratch, &note) == APR_SUCCESS)
        return held > last_zxid ? held : last_zxid;
    zk_warn("How much data this server had is not known: %s", note.text);
    return ZK_HELD_UNKNOWN;
}

/* If the epochs cannot be right this server has no vote, because it may have acknowledged a leader's
 * epoch that is now lost; a server that is the only voter has acknowledged none to others. */
apr_status_t zk_server_load_epochs(zk_server_t *server, int64_t last_zxid, zk_stored_state_t *stored,
                                   apr_pool_t *scratch, zk_note_t *note)
{
    zk_epochs_t epochs = {0};
    bool may_vote_before = true;
    apr_status_t rv;

    *stored = (zk_stored_state_t){.may_vote = true, .lacks_change = zk_past_logs_lack_change, .logs = server->store};
    stored->syncs_log = server->config->force_sync;
    zk_past_logs_load(server->store, server->replica, scratch);
    rv = zk_store_update_vote(server->store, last_zxid, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_store_may_vote(server->store, &may_vote_before, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_epoch_load(server->store, last_zxid, &epochs, scratch, note);
    if (rv == APR_SUCCESS && may_vote_before && server->config->servers->voters_count == 1)
        rv = zk_store_has_state(server->store, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_store_may_vote(server->store, &stored->may_vote, scratch, note);
    /* Data that does not load or lacks its logs keeps its record, because it may be repaired. */
    if (rv == APR_SUCCESS && (stored->may_vote || last_zxid > 0) && !atomic_load(&server->store->awaits_logs) &&
        zk_standalone_run_has_writes(server->store, last_zxid, scratch)) {
        zk_warn("This member has acknowledged writes as a standalone server: it follows only a leader that has them");
        stored->has_standalone_writes = true;
    }
    if (rv != APR_SUCCESS)
        return rv;
    stored->accepted_epoch = epochs.accepted;
    stored->current_epoch = epochs.current;
    stored->standing = epochs.is_restored ? ZK_ZAB_RESTORED : epochs.is_refused ? ZK_ZAB_REFUSED : ZK_ZAB_MEMBER;
    stored->may_vote = stored->may_vote && last_zxid >= 0;
    if (!stored->may_vote) {
        zk_warn("This server has no state that counts: it votes again once it has accepted the state of a leader");
        stored->damaged_zxid = find_held(server, last_zxid, scratch);
    } else if (epochs.is_restored) {
        zk_info("This server has restored data: it counts until a member is found that the ensemble has served with");
    } else if (epochs.is_refused) {
        zk_warn("The ensemble began again without the data of this server: it leads only members without data");
    }
    return APR_SUCCESS;
}

void zk_server_record_standalone(zk_server_t *server, int64_t last_zxid, apr_pool_t *scratch)
{
    zk_note_t note = {""};
    bool may_vote;

    if (zk_standalone_run_begin(server->store, last_zxid, scratch, &note) != APR_SUCCESS)
        zk_warn("If this server returns to its ensemble, its standalone writes may be discarded: %s", note.text);
    if (zk_store_end_repair(server->store, last_zxid, scratch, &note) != APR_SUCCESS)
        zk_warn("This server has lost data, so empty its data directory before it returns to its ensemble: %s",
                note.text);
    if (zk_store_may_vote(server->store, &may_vote, scratch, NULL) == APR_SUCCESS && !may_vote)
        zk_warn("This server runs standalone, but " ZK_STORE_NO_VOTE_HELP, zk_store_snapshot_dir(server->store));
}

/* The replica asks only once, so this waits for a file in use.  A refused server has no role that the wait delays. */
void zk_server_save_refusal(zk_server_t *server, int64_t epoch)
{
    zk_patience_t patience = zk_file_set_patience(ZK_PATIENCE_LOADING);
    zk_note_t note = {""};
    apr_pool_t *scratch;

    apr_pool_create_ex(&scratch, server->pool, zk_pool_abort, NULL);
    if (zk_store_mark_refused(server->store, epoch, scratch, &note) != APR_SUCCESS)
        zk_error("Do not restart this server with its data, which could replace the ensemble's: %s", note.text);
    apr_pool_destroy(scratch);
    zk_file_set_patience(patience);
}

void zk_server_save_no_vote(zk_server_t *server)
{
    zk_note_t note = {""};
    apr_pool_t *scratch;

    apr_pool_create_ex(&scratch, server->pool, zk_pool_abort, NULL);
    if (zk_store_mark_no_vote(server->store, scratch, &note) != APR_SUCCESS)
        zk_warn("Until this server has data, do not restart it while the leader is down: %s", note.text);
    apr_pool_destroy(scratch);
}
