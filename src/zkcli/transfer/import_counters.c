/* import_counters.c -- raises the counters of sequential names to those of the input.
 *
 * A server counts the children ever created under a znode, and names sequential children after that counter.  A client
 * can raise it only by creating and deleting children.  The children of the input count too, so a counter is raised
 * after them, by what it still lacks. */
#include <inttypes.h>

#include "tree/path.h"
#include "zkcli/tools.h"
#include "zkcli/transfer/import_state.h"

enum {
    GAP_DEFAULT = 1000000,
    WAITING_MAX = 100000 /* counters that wait for the end of the input */
};

bool zk_import_take_gap(zk_import_options_t *options, zk_shell_t *shell, const zk_arguments_t *arguments)
{
    options->gap_max = GAP_DEFAULT;
    return zk_cli_take_number(shell, arguments, "g", 0, INT32_MAX, &options->gap_max,
                              "-g argument must be an int value");
}

/* A server deletes an empty container after the first step, so its counter can be raised only if it gets a child. */
void zk_import_counter_lags(zk_import_t *import, zk_str_t path, int64_t increase, bool is_empty_container)
{
    zk_map_str_t *map = is_empty_container ? &import->pass.containers : &import->pass.counters;

    if (increase > 0 && import->options->gap_max > 0)
        zk_map_str_set(map, path, (void *)(intptr_t)(increase < INT32_MAX ? increase : INT32_MAX));
    else
        zk_map_str_remove(map, path);
}

void zk_import_count_child(zk_import_t *import, zk_str_t parent)
{
    intptr_t increase = (intptr_t)zk_map_str_get(&import->pass.counters, parent) +
                        (intptr_t)zk_map_str_remove(&import->pass.containers, parent);

    zk_import_counter_lags(import, parent, increase - 1, false);
}

/* Raise all counters, except those at or above CURRENT, unless that is null. */
static void raise_counters(zk_import_t *import, zk_str_t current)
{
    const zk_map_str_entry_t *counter;
    uint32_t cursor = 0;

    while (!import->has_failed && (counter = zk_map_str_next(&import->pass.counters, &cursor)) != NULL) {
        zk_str_t path = zk_str(counter->key);
        int32_t increase = (int32_t)(intptr_t)counter->value;
        zk_batch_change_t raise = {.action = ZK_BATCH_RAISE_COUNTER, .path = path, .increase = increase};

        if (!zk_str_is_null(current) && zk_path_is_within(current, path))
            continue;
        if (increase > import->options->gap_max)
            zk_import_reject(import, 0, "the counter of sequential names of %s is far behind: -g %" PRId32
                             " would be needed to raise it, and -g 0 leaves all counters alone", path.data, increase);
        else
            zk_import_write(import, &(zk_import_change_t){.write = raise});
        zk_map_str_remove(&import->pass.counters, path);
    }
}

void zk_import_limit_counters(zk_import_t *import, zk_str_t current)
{
    if (zk_map_str_count(&import->pass.counters) > WAITING_MAX)
        raise_counters(import, current);
}

void zk_import_raise_counters(zk_import_t *import)
{
    raise_counters(import, ZK_STR_NULL);
}
