/* counter.c -- raises the counters of sequential names by creating and deleting children.
 *
 * Facts: upstream PrepRequestProcessor.pRequest2TxnCreate (each create raises the parent's
 * counter), DataNode.copyStat (the value that clients see). */
#include "zkcli/transfer/counter.h"

#include <apr_strings.h>

#include "base/plat.h"
#include "cli/export.h"
#include "client/path.h"
#include "client/requests.h"
#include "zkcli/tools.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/multi.h"
#include "wire/opcode.h"

/* Pairs in one transaction, and bytes of their paths. */
enum { PAIRS_MAX = 500, BATCH_BYTES_MAX = 256 * 1024 };

static void on_stat(void *baton, size_t item, int32_t code, zk_str_t body)
{
    zk_cli_counter_t *counter = (zk_cli_counter_t *)baton + item;
    zk_reader_t reader = zk_reader(body.data, zk_str_size(body));
    zk_stat_t stat;

    counter->code = code;
    if (code != ZK_CODE_OK)
        return;
    if (zk_record_decode(&zk_record_stat, &stat, &reader, NULL))
        counter->found = zk_cli_next_sequence(&stat);
    else
        counter->code = ZK_CODE_MARSHALLING_ERROR;
}

static void on_raised(void *baton, size_t item, int32_t code, zk_str_t body)
{
    zk_cli_counter_t *counter = (zk_cli_counter_t *)baton + item;

    if (counter->code == ZK_CODE_OK)
        counter->code = code == ZK_CODE_OK ? zk_multi_code(body) : code;
}

/* Create and delete CHILD, a path with the chroot, COUNT times. */
static void create_and_delete(zk_pipeline_t *pipeline, size_t item, zk_str_t child, int64_t count)
{
    zk_create_request_t create = {child, zk_str(""), zk_client_acl_open(), ZK_CREATE_PERSISTENT};
    zk_delete_request_t delete_ = {child, -1};
    zk_buffer_t body = ZK_BUFFER_INIT;

    for (int64_t i = 0; i < count; i++) {
        zk_multi_header_encode(&body, ZK_OP_CREATE, false, -1);
        zk_record_encode(&zk_record_create_request, &create, &body);
        zk_multi_header_encode(&body, ZK_OP_DELETE, false, -1);
        zk_record_encode(&zk_record_delete_request, &delete_, &body);
    }
    zk_multi_end_encode(&body);
    zk_pipeline_send_raw(pipeline, ZK_OP_MULTI, zk_str_n((const char *)zk_buffer_bytes(&body), zk_buffer_size(&body)),
                         on_raised, item);
    zk_buffer_free(&body);
}

/* PATH with the chroot, until the next call. */
static zk_str_t absolute(zk_shell_t *shell, const char *path)
{
    zk_arena_reset(shell->arena);
    return zk_client_path_absolute(zk_client_chroot(shell->client), zk_str(path), shell->arena);
}

/* Send the transactions that raise counter number ITEM.  UNUSED makes a name that no child has. */
static void raise_one(zk_shell_t *shell, zk_pipeline_t *pipeline, size_t item, uint32_t unused)
{
    const zk_cli_counter_t *counter = (zk_cli_counter_t *)pipeline->baton + item;
    zk_str_t child = absolute(shell, apr_psprintf(shell->scratch, "%s/counter-%08x",
                                                  counter->path[1] == '\0' ? "" : counter->path, (unsigned)unused));
    int64_t gap = (int64_t)counter->target - counter->found;
    int64_t pairs = (int64_t)(BATCH_BYTES_MAX / (2 * zk_str_size(child) + 100));

    pairs = pairs > PAIRS_MAX ? PAIRS_MAX : pairs < 1 ? 1 : pairs;
    for (int64_t done = 0; done < gap && counter->code == ZK_CODE_OK && !plat_interrupt_seen(); done += pairs) {
        zk_cli_show_progress(shell, "import: raising a counter, %ld of %ld", (long)done, (long)gap);
        create_and_delete(pipeline, item, child, gap - done < pairs ? gap - done : pairs);
    }
}

void zk_cli_raise_counters(zk_shell_t *shell, zk_cli_counter_t *counters, size_t count, int32_t gap_max)
{
    zk_pipeline_t pipeline = {.channel = zk_client_channel(shell->client), .baton = counters};
    uint32_t unused = 0;

    for (size_t i = 0; i < count && !plat_interrupt_seen(); i++) {
        const zk_exists_request_t request = {absolute(shell, counters[i].path), false};

        zk_pipeline_send(&pipeline, ZK_OP_EXISTS, &zk_record_exists_request, &request, on_stat, i);
    }
    zk_pipeline_finish(&pipeline);
    plat_random_bytes(&unused, sizeof(unused));
    for (size_t i = 0; i < count; i++)
        if ((int64_t)counters[i].target - counters[i].found <= gap_max)
            raise_one(shell, &pipeline, i, unused);
    zk_pipeline_finish(&pipeline);
}
