/* import_write.c -- sends the changes of an import, after checking that the server accepts them.
 *
 * A single transaction fails as a whole.  A series does not, so the first pass tries what the server might reject, with
 * requests that change nothing. */
#include <inttypes.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "client/requests.h"
#include "wire/code.h"
#include "wire/opcode.h"
#include "zkcli/tools.h"
#include "zkcli/transfer/import_state.h"

enum {
    PROBES_MAX = 2,          /* a failover disconnects too */
    PROBE_BYTES = 21,        /* of a probe without padding */
    FRAMING_BYTES = 17,      /* of a multi, besides its operations */
    SERIES_REQUESTS_MAX = 32 /* in flight, so that a distant server gets 2 MB in each round trip */
};

static void on_applied(void *baton, const zk_batch_change_t *change)
{
    zk_import_report(baton, &(zk_import_change_t){.write = *change});
}

void zk_import_begin_writes(zk_import_t *import)
{
    zk_import_pass_t *pass = &import->pass;

    pass->acl_changes = apr_array_make(import->shell->scratch, 16, sizeof(zk_batch_change_t));
    pass->first_creates = apr_array_make(import->shell->scratch, 16, sizeof(zk_batch_change_t));
    pass->batch = zk_cli_batch(import->shell);
    pass->batch.is_single = pass->phase == ZK_IMPORT_PLANNING;
    pass->batch.is_series = pass->batch.splits_creates = pass->phase == ZK_IMPORT_STREAMING;
    if (pass->phase == ZK_IMPORT_STREAMING)
        pass->batch.requests_max = SERIES_REQUESTS_MAX;
    if (import->splits_long_creates)
        pass->batch.bytes_max = ZK_BATCH_PART_BYTES;
    pass->batch.applied = on_applied;
    pass->batch.baton = import;
}

void zk_import_end_writes(zk_import_t *import)
{
    zk_batch_free(&import->pass.batch);
    zk_map64_free(&import->pass.created_acls);
}

bool zk_import_goes_on(zk_import_t *import)
{
    const zk_batch_t *batch = &import->pass.batch;

    if (batch->code != ZK_CODE_OK)
        zk_import_fail(import, batch->failed.item, batch->code, batch->failed.path);
    return !import->has_failed && !plat_interrupt_seen();
}

/* ---- collecting ---- */

/* CHANGE without its data, valid until the end of the pass. */
static zk_batch_change_t keep(zk_import_pass_t *pass, zk_batch_change_t change)
{
    change.path = zk_arena_copy_str(pass->arena, change.path);
    change.data = ZK_STR_NULL;
    return change;
}

/* Remember what must be tried before a series with the change CREATE. */
static void plan_checks(zk_import_pass_t *pass, const zk_batch_change_t *create)
{
    bool is_new_acl = zk_map64_set(&pass->created_acls, (uintptr_t)create->acl.items, create->acl.items) == NULL;

    if (is_new_acl)
        APR_ARRAY_PUSH(pass->first_creates, zk_batch_change_t) = keep(pass, *create);
    if (create->flags == ZK_CREATE_TTL && pass->first_ttl.flags != ZK_CREATE_TTL)
        pass->first_ttl = keep(pass, *create);
}

void zk_import_note_length(zk_import_t *import, const zk_batch_change_t *change)
{
    zk_import_pass_t *pass = &import->pass;
    bool has_value = change->action == ZK_BATCH_CREATE || change->action == ZK_BATCH_UPDATE;
    zk_batch_change_t update = *change;
    size_t bytes;

    if (!has_value || zk_str_size(change->data) <= ZK_BATCH_PART_BYTES / 2)
        return;
    bytes = zk_batch_longest_request(&pass->batch, change);
    if (bytes > pass->whole_bytes_max)
        pass->whole_bytes_max = bytes;
    update.action = ZK_BATCH_UPDATE;
    bytes = zk_batch_longest_request(&pass->batch, &update);
    if (bytes > pass->longest_bytes) {
        pass->longest = keep(pass, *change);
        pass->longest_bytes = bytes;
    }
}

void zk_import_write(zk_import_t *import, const zk_import_change_t *change)
{
    zk_import_pass_t *pass = &import->pass;

    if (pass->phase == ZK_IMPORT_PLANNING)
        zk_import_note_length(import, &change->write);
    if (pass->phase == ZK_IMPORT_PLANNING && change->write.action == ZK_BATCH_CREATE)
        plan_checks(pass, &change->write);
    if (import->options->mode == ZK_IMPORT_DIFF)
        zk_import_report(import, change);
    else if (change->write.action == ZK_BATCH_SET_ACL)
        APR_ARRAY_PUSH(pass->acl_changes, zk_batch_change_t) = keep(pass, change->write);
    else if (zk_import_goes_on(import))
        zk_batch_add(&pass->batch, &change->write);
}

/* ---- sending ---- */

bool zk_import_await(zk_import_t *import)
{
    zk_pipeline_t *pipeline = &import->pass.batch.pipeline;

    while (pipeline->in_flight > 0) {
        zk_cli_show_progress(import->shell, "%s: writing, %" PRId64 " znodes",
                             zk_import_command_name(import->options->command), import->pass.znodes);
        pipeline->channel.step(pipeline->channel.owner);
    }
    return zk_import_goes_on(import);
}

/* A server does not tell its jute.maxbuffer, and disconnects after a longer request.  So send a read that is padded to
 * a request of BYTES. */
static bool server_accepts(zk_import_t *import, size_t bytes)
{
    zk_shell_t *shell = import->shell;
    zk_set_data_request_t padded = {zk_str("/"), ZK_STR_NULL, 0};

    if (bytes <= ZK_BATCH_PART_BYTES)
        return true;
    padded.data = zk_str_n(apr_pcalloc(shell->scratch, bytes), bytes - PROBE_BYTES);
    for (int probe = 0; probe < PROBES_MAX; probe++)
        if (zk_client_call(shell->client, ZK_OP_GET_ACL, &zk_record_set_data_request, &padded, NULL, NULL,
                           shell->arena) != ZK_CODE_CONNECTION_LOSS)
            return true;
    return false;
}

static void reject_longest(zk_import_t *import)
{
    const zk_import_pass_t *pass = &import->pass;
    int32_t code = zk_client_sync(import->shell->client, zk_str("/"), import->shell->arena);

    if (code != ZK_CODE_OK) /* the length was not the cause */
        zk_import_fail(import, pass->longest.item, code, pass->longest.path);
    else
        zk_import_reject(import, pass->longest.item,
                         "%s needs a request of %" APR_SIZE_T_FMT " bytes, which the server does "
                         "not accept. Shorten its value, or raise jute.maxbuffer on all servers",
                         pass->longest.path.data, pass->longest_bytes);
}

static void check_acls(zk_import_t *import, const apr_array_header_t *changes)
{
    for (int i = 0; i < changes->nelts && zk_import_goes_on(import); i++)
        zk_batch_check_acl(&import->pass.batch, &APR_ARRAY_IDX(changes, i, zk_batch_change_t));
}

/* End the first pass: find out whether the changes need a series, and try what could stop them midway. */
static void check_plan(zk_import_t *import)
{
    zk_import_pass_t *pass = &import->pass;
    zk_batch_t *batch = &pass->batch;

    if (!server_accepts(import, pass->whole_bytes_max)) {
        bool splitting_helps =
            pass->longest_bytes < pass->whole_bytes_max && server_accepts(import, pass->longest_bytes);

        if (!splitting_helps) {
            reject_longest(import);
            return;
        }
        import->splits_long_creates = true;
        batch->is_too_large = import->options->mode == ZK_IMPORT_WRITE;
    }
    if (!batch->is_too_large && batch->count > 1)
        batch->is_too_large = !server_accepts(import, zk_buffer_size(&batch->body) + FRAMING_BYTES);
    if (batch->is_too_large && import->options->command == ZK_IMPORT_MOVE)
        zk_import_reject(import, 0, ZK_IMPORT_MOVE_TOO_LARGE ", or -g 0 if a sequence counter is the cause");
    check_acls(import, pass->acl_changes); /* these are never part of the transaction */
    if (batch->is_too_large)
        check_acls(import, pass->first_creates);
    if (batch->is_too_large && pass->first_ttl.flags == ZK_CREATE_TTL && zk_import_goes_on(import))
        zk_batch_check_ttl(batch, &pass->first_ttl);
}

void zk_import_commit(zk_import_t *import)
{
    zk_import_pass_t *pass = &import->pass;

    if (pass->phase == ZK_IMPORT_PLANNING && zk_import_goes_on(import))
        check_plan(import);
    if (!zk_import_await(import) || pass->batch.is_too_large)
        return;
    zk_batch_send(&pass->batch);
    if (!zk_import_await(import))
        return;
    for (int i = 0; i < pass->acl_changes->nelts && zk_import_goes_on(import); i++)
        zk_batch_add(&pass->batch, &APR_ARRAY_IDX(pass->acl_changes, i, zk_batch_change_t));
    zk_import_await(import);
}
