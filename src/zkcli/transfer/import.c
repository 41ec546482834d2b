/* import.c -- runs the passes of an import over its input. */
#include "zkcli/transfer/import.h"

#include "base/plat.h"
#include "base/value.h"
#include "client/requests.h"
#include "zkcli/tools.h"

enum { GAP_DEFAULT = 1000000 };

bool zk_import_take_gap(zk_import_t *import, const zk_arguments_t *arguments)
{
    const char *text = zk_arguments_value(arguments, "g");
    int64_t gap = GAP_DEFAULT;

    if (text != NULL && !zk_value_parse_int(text, &gap, 0, INT32_MAX)) {
        zk_cli_refuse(import->shell, "-g argument must be an int value");
        return false;
    }
    import->gap_max = (int32_t)gap;
    return true;
}

static bool goes_on(const zk_import_t *import)
{
    return !import->has_failed && !plat_interrupt_seen();
}

static void remove_source(zk_import_t *import)
{
    for (int i = import->removals->nelts - 1; i >= 0; i--) {
        const zk_import_removal_t *removal = &APR_ARRAY_IDX(import->removals, i, zk_import_removal_t);

        zk_import_write(import, &(zk_import_change_t){.action = ZK_IMPORT_DELETE,
                                                      .znode.path = removal->path,
                                                      .version = removal->version});
    }
    if (import->is_too_large)
        zk_import_reject(import, 0, ZK_IMPORT_MOVE_TOO_LARGE ", or -g 0 if a sequence counter is the cause");
}

static void run_pass(zk_import_t *import)
{
    bool writes = !import->only_checks && !import->only_shows;

    import->root = NULL;
    import->has_first = import->has_last = import->has_root = false;
    import->znodes = import->unchanged = import->kept_acls = import->ephemerals = 0;
    import->known = ZK_MAP64_INIT;
    import->arena = zk_arena_create();
    zk_import_writer_create(import);
    zk_import_compare(import);
    if (goes_on(import) && import->prunes && import->has_root)
        zk_import_prune(import);
    if (goes_on(import) && import->removals != NULL)
        remove_source(import);
    if (goes_on(import) && writes && !import->streams)
        zk_import_check_acls(import);
    if (goes_on(import) && writes && (import->streams || !import->is_too_large))
        zk_import_commit(import);
    zk_import_writer_destroy(import);
    zk_arena_destroy(import->arena);
    zk_map64_free(&import->known);
}

int zk_import_run(zk_import_t *import)
{
    plat_random_bytes(&import->seed, sizeof(import->seed));
    if (!import->only_checks)
        zk_client_sync(import->shell->client, zk_str("/"), import->shell->arena); /* see all earlier writes */
    run_pass(import);
    if (goes_on(import) && import->is_too_large) {
        import->streams = true;
        zk_cli_lines_rewind(&import->lines);
        run_pass(import);
    }
    zk_cli_lines_close(&import->lines);
    return zk_import_finish(import);
}
