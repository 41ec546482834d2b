/* rule_paths.c -- finds the subtree rules whose path has no znode in the data directory.
 *
 * The tree is not built, so the memory that this needs depends only on the rules. */
#include "zkserver/control/rule_paths.h"

#include "auth/subtree_rules.h"
#include "base/log_settings.h"
#include "base/map.h"
#include "cli/output.h"
#include "server/settings.h"
#include "store/datadir.h"
#include "store/recover.h"
#include "wire/opcode.h"
#include "wire/txn.h"

enum { WARNINGS_MAX = 20 };

typedef struct rule_paths {
    const zk_subtree_rules_t *rules;
    zk_map_str_t all, missing; /* sets of paths */
    zk_arena_t *arena;
} rule_paths_t;

static apr_status_t on_begin(void *baton, int64_t)
{
    rule_paths_t *paths = baton;

    for (auto line = zk_subtree_rules_lines(paths->rules); line != nullptr; line = line->next_in_file)
        if (line->path.length > 1) { /* the root always exists */
            (void)zk_map_str_set(&paths->all, line->path, paths);
            (void)zk_map_str_set(&paths->missing, line->path, paths);
        }
    return APR_SUCCESS;
}

static apr_status_t on_node(void *baton, zk_str_t path, zk_str_t, int64_t, const zk_stat_persisted_t *)
{
    rule_paths_t *paths = baton;

    (void)zk_map_str_remove(&paths->missing, path);
    return APR_SUCCESS;
}

static apr_status_t on_txn(void *baton, const zk_txn_decoded_t *txn, zk_str_t)
{
    rule_paths_t *paths = baton;
    zk_txn_ops_t ops;
    zk_txn_op_t op;

    zk_arena_reset(paths->arena);
    for (zk_txn_ops_begin(&ops, txn, paths->arena); zk_txn_ops_next(&ops, &op);)
        if (op.kind == ZK_OP_CREATE)
            (void)zk_map_str_remove(&paths->missing, op.path);
        else if (op.kind == ZK_OP_DELETE && zk_map_str_get(&paths->all, op.path) != nullptr)
            (void)zk_map_str_set(&paths->missing, op.path, paths);
    return APR_SUCCESS;
}

static void print_missing(rule_paths_t *paths, const char *file, FILE *out)
{
    int count = 0;

    for (auto line = zk_subtree_rules_lines(paths->rules); line != nullptr; line = line->next_in_file)
        if (zk_map_str_remove(&paths->missing, line->path) != nullptr && ++count <= WARNINGS_MAX)
            fprintf(out, "warning: line %d of '%s' is for the znode %s, which does not exist. Check its spelling\n",
                    (int)line->number, file, line->path.data);
    if (count > WARNINGS_MAX)
        fprintf(out, "warning: %d more subtree rules are for znodes that do not exist\n", count - WARNINGS_MAX);
}

void zk_rule_paths_warn(const zk_config_t *config, FILE *out, apr_pool_t *scratch)
{
    rule_paths_t paths = {.rules = config->subtree_rules};
    const zk_store_sink_t sink = {.baton = &paths, .begin = on_begin, .node = on_node, .txn = on_txn};
    const zk_log_level_t level = zk_log_level();
    zk_store_loaded_t loaded = {};
    zk_store_options_t options;
    zk_store_t *store;
    zk_note_t note = {""};
    size_t files = 0;
    apr_status_t rv;

    if (config->subtree_rules == nullptr)
        return;
    zk_settings_store(&options, config);
    zk_store_describe(&store, &options, scratch);
    rv = zk_store_count_files(store, &files, scratch, &note);
    if (APR_STATUS_IS_ENOENT(rv) || (rv == APR_SUCCESS && files == 0)) /* a new server gets its znodes later */
        return;
    paths.arena = zk_arena_create();
    zk_log_set_level(ZK_LOG_ERROR); /* the store would log each file among the results */
    if (rv == APR_SUCCESS)
        rv = zk_store_rehearse(store, &sink, &loaded, scratch, &note);
    zk_log_set_level(level);
    if (rv == APR_SUCCESS)
        print_missing(&paths, config->subtree_rules_file, out);
    else
        fprintf(out, "note: the paths of the subtree rules were not compared with the data: %s\n", note.text);
    zk_map_str_free(&paths.all);
    zk_map_str_free(&paths.missing);
    zk_arena_destroy(paths.arena);
}
