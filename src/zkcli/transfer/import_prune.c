/* import_prune.c -- collects the facts about the znodes that the input of an import lacks, and deletes them. */
#include <apr_strings.h>

#include "client/path.h"
#include "tree/path.h"
#include "wire/acl.h"
#include "wire/code.h"
#include "wire/opcode.h"
#include "zkcli/transfer/import_state.h"
#include "zkcli/znodes/delete_walk.h"

#define SYSTEM_PATH "/zookeeper"

enum { SECRET_BYTES_MIN = 6 }; /* longer than "false" */

/* The most open znode to which the import writes a value. */
typedef struct new_value {
    zk_str_t path;
    const zk_acl_vector_t *acl;
} new_value_t;

typedef struct pruning {
    zk_import_t *import;
    zk_map_str_t rejections;   /* by path; one counts only at the deletion, because an ephemeral may save the znode */
    const char *child;         /* of the target, which is being visited; NULL if the input has it */
    const char *first_emptied; /* such a child, at or below which something is deleted */
    bool has_common_child;     /* the input has one of the children of the target */
    const char *first_rejected; /* of the deletions */
    const char *first_moved;    /* a znode whose value is written where more can read it */
    zk_str_t moved_to;          /* that place */
} pruning_t;

/* ---- moved values ---- */

static uint64_t hash_of_value(const zk_import_t *import, zk_str_t data)
{
    return zk_hash_bytes(data.data, zk_str_size(data), import->pass.parents.seed);
}

static new_value_t *find_new_value(const zk_import_t *import, zk_str_t data)
{
    return zk_map64_get(&import->pass.new_values, hash_of_value(import, data));
}

void zk_import_note_new_value(zk_import_t *import, zk_import_action_t action, const zk_export_line_t *line,
                              const zk_acl_vector_t *acl)
{
    const zk_import_options_t *options = import->options;
    /* Without --prune, applications keep their own znodes here.  A plain edit may repeat one of their values, and so
     * may a new file with a flag or a small number. */
    bool is_new_secret = action == ZK_IMPORT_CREATE && line->data.length >= SECRET_BYTES_MIN;
    bool is_written = (action == ZK_IMPORT_CREATE || action == ZK_IMPORT_UPDATE) && line->data.length > 0;
    bool may_be_moved = options->pruning == ZK_IMPORT_NO_PRUNE ? is_new_secret : is_written;
    new_value_t *value;

    import->pass.creates_without_acl |= action == ZK_IMPORT_CREATE;
    if (!may_be_moved || options->accepts_acls || import->pass.phase != ZK_IMPORT_PLANNING)
        return;
    value = find_new_value(import, line->data);
    if (value != NULL && !zk_acl_denies(value->acl, acl, ZK_PERM_READ))
        return;
    value = zk_arena_alloc(import->pass.arena, sizeof(*value));
    *value = (new_value_t){zk_arena_copy_str(import->pass.arena, line->path), acl};
    zk_map64_set(&import->pass.new_values, hash_of_value(import, line->data), value);
}

/* ---- the walk ---- */

static bool input_lacks_acls(const zk_import_t *import)
{
    return import->options->origin == ZK_IMPORT_FROM_DIRECTORY || import->pass.creates_without_acl;
}

static zk_import_surplus_t collect_facts(const zk_import_t *import, const zk_cli_znode_t *znode)
{
    zk_str_t relative_path = zk_import_relative_path(import, znode->path);
    const new_value_t *value = find_new_value(import, znode->data);

    return (zk_import_surplus_t){
        .is_ephemeral = znode->stat.ephemeral_owner != 0,
        .has_ignored_file = zk_map_str_get(&import->input->directory.ignored, relative_path) != NULL,
        .may_be_renamed = import->pass.first_creates->nelts > 0,
        .input_lacks_acls = input_lacks_acls(import),
        .acl = znode->acl,
        .parent_acl = znode->parent_acl,
        .moved_to = value != NULL ? value->acl : NULL};
}

static bool is_in_input(const zk_import_t *import, const zk_cli_znode_t *znode)
{
    return zk_import_parents_get(&import->pass.parents, znode->path) != NULL;
}

static void note_move(pruning_t *pruning, const zk_cli_znode_t *znode, const zk_import_surplus_t *surplus)
{
    zk_import_t *import = pruning->import;

    if (pruning->first_moved != NULL || zk_import_check_moved_value(import->options, surplus) == ZK_IMPORT_ACCEPTED)
        return;
    pruning->first_moved = apr_pstrdup(import->shell->scratch, znode->path.data);
    pruning->moved_to = find_new_value(import, znode->data)->path;
}

static bool look_for_move(zk_shell_t *shell, const zk_cli_znode_t *znode, void *baton)
{
    pruning_t *pruning = baton;

    (void)shell;
    if (znode->code == ZK_CODE_OK && !is_in_input(pruning->import, znode)) {
        zk_import_surplus_t surplus = collect_facts(pruning->import, znode);

        note_move(pruning, znode, &surplus);
    }
    return pruning->first_moved == NULL;
}

static bool stays(zk_shell_t *shell, const zk_cli_znode_t *znode, void *baton)
{
    pruning_t *pruning = baton;
    bool has_line = is_in_input(pruning->import, znode);
    zk_import_surplus_t surplus;
    zk_import_decision_t decision;

    if (znode->depth == 1) {
        pruning->child = has_line ? NULL : apr_pstrdup(shell->scratch, znode->path.data);
        pruning->has_common_child |= has_line;
    }
    if (has_line)
        return true;
    surplus = collect_facts(pruning->import, znode);
    note_move(pruning, znode, &surplus);
    decision = zk_import_decide_surplus(pruning->import->options, &surplus);
    if (decision.action == ZK_IMPORT_REJECT)
        zk_map_str_set(&pruning->rejections, znode->path, (void *)(uintptr_t)decision.rejection);
    return decision.action == ZK_IMPORT_KEEP;
}

static zk_import_rejection_t rejection_of(const pruning_t *pruning, zk_str_t path)
{
    uintptr_t rejection = (uintptr_t)zk_map_str_get(&pruning->rejections, path);

    return (zk_import_rejection_t)rejection;
}

/* Name the topmost rejected znode at or above PATH, because one mv or deleteall of that znode settles all of them. */
static void reject_topmost(const pruning_t *pruning, zk_str_t path)
{
    zk_str_t topmost = path;

    for (zk_str_t at = path; at.length > 1; at = zk_path_above(at))
        if (rejection_of(pruning, at) != ZK_IMPORT_ACCEPTED)
            topmost = at;
    zk_import_explain(pruning->import, 0, rejection_of(pruning, topmost), topmost, ZK_STR_NULL);
}

static bool delete_znode(void *baton, zk_batch_change_t *deletion)
{
    pruning_t *pruning = baton;

    if (pruning->first_emptied == NULL)
        pruning->first_emptied = pruning->child;
    if (pruning->first_rejected == NULL && rejection_of(pruning, deletion->path) != ZK_IMPORT_ACCEPTED)
        pruning->first_rejected =
            apr_pstrmemdup(pruning->import->shell->scratch, deletion->path.data, zk_str_size(deletion->path));
    if (pruning->first_rejected == NULL)
        zk_import_write(pruning->import, &(zk_import_change_t){.write = *deletion});
    return zk_import_goes_on(pruning->import);
}

/* Only the first pass checks this, because the second one has already created the children of the input. */
static void check_emptied_child(const pruning_t *pruning, bool is_tree_root)
{
    zk_import_t *import = pruning->import;
    zk_import_rejection_t rejection =
        zk_import_check_pruned_child(import->options, is_tree_root, pruning->has_common_child);

    if (import->pass.phase == ZK_IMPORT_PLANNING && pruning->first_emptied != NULL && rejection != ZK_IMPORT_ACCEPTED)
        zk_import_explain(import, 0, rejection, zk_str(pruning->first_emptied), ZK_STR_NULL);
}

/* Only the first rejection is printed.  A wrong target comes first, because the advice for the others would then delete
 * or move the znodes of somebody else. */
static void report_rejections(const pruning_t *pruning, bool is_tree_root)
{
    check_emptied_child(pruning, is_tree_root);
    if (pruning->first_rejected != NULL)
        reject_topmost(pruning, zk_str(pruning->first_rejected));
    if (pruning->first_moved != NULL)
        zk_import_explain(pruning->import, 0, ZK_IMPORT_MOVES_TO_MORE_READERS, zk_str(pruning->first_moved),
                          pruning->moved_to);
}

static void walk_target(zk_import_t *import, bool is_tree_root)
{
    bool prunes = import->options->pruning != ZK_IMPORT_NO_PRUNE;
    zk_cli_walk_t options = {.needs_all = prunes,
                             .wants_acl = input_lacks_acls(import) || zk_map64_count(&import->pass.new_values) > 0,
                             .wants_data = zk_map64_count(&import->pass.new_values) > 0,
                             .depth_max = -1,
                             .without = is_tree_root ? SYSTEM_PATH : NULL,
                             .title = "import"};
    const char *target = zk_import_target(import).data, *where = target;
    pruning_t pruning = {.import = import};
    int32_t code = prunes
                       ? zk_cli_walk_to_delete(import->shell, target, &options, stays, delete_znode, &pruning, &where)
                       : zk_cli_walk(import->shell, target, &options, look_for_move, &pruning, &where);

    if (code != ZK_CODE_OK)
        zk_import_fail(import, 0, code, zk_str(where));
    else if (import->shell->output.has_failed) /* that ends a walk */
        zk_import_reject(import, 0, "the changes cannot be printed");
    else
        report_rejections(&pruning, is_tree_root);
    zk_map_str_free(&pruning.rejections);
}

/* Nothing is below a new target. */
static bool target_exists(const zk_import_t *import)
{
    const zk_import_parent_t *state = zk_import_parents_get(&import->pass.parents, zk_import_target(import));

    return state != NULL && state->presence == ZK_IMPORT_PRESENT;
}

void zk_import_check_moves(zk_import_t *import)
{
    if (zk_map64_count(&import->pass.new_values) > 0 && target_exists(import))
        walk_target(import, zk_import_target(import).length == 1 && *import->chroot == '\0');
}

void zk_import_prune(zk_import_t *import)
{
    zk_str_t absolute = zk_client_path_absolute(import->chroot, zk_import_target(import), import->pass.arena);

    if (!target_exists(import))
        return;
    if (!zk_import_await(import)) /* a series must not delete the old name of a value that it could not create */
        return;
    if (zk_path_is_within(absolute, zk_str(SYSTEM_PATH)))
        zk_import_reject(import, 0, "--prune does not delete below " SYSTEM_PATH);
    else
        walk_target(import, absolute.length == 1);
}
