/* import_decide.c -- decides what an import does with one znode, from the facts about it.
 *
 * A new znode gets the ACL of its line, else that of --default-acl, else that of its parent.  No check replaces that
 * ACL by another: only the user knows which one is right, so a check can only reject the import.
 *
 * Identities differ between ensembles, so what the input says about an ACL is compared only for world:anyone. */
#include "zkcli/transfer/import_decide.h"

#include "wire/acl.h"
#include "wire/opcode.h"

static zk_import_decision_t reject(zk_import_rejection_t rejection)
{
    return (zk_import_decision_t){.action = ZK_IMPORT_REJECT, .rejection = rejection};
}

/* Does ACL give everyone one of PERMS that ALLOWED lacks? */
static bool gives_everyone_more(const zk_acl_vector_t *acl, int32_t allowed, int32_t perms)
{
    return (zk_acl_world_perms(acl) & ~allowed & perms) != 0;
}

/* Can somebody read a znode with ACL, but not one with OTHER? */
static bool adds_a_reader(const zk_acl_vector_t *acl, const zk_acl_vector_t *other)
{
    return zk_acl_denies(other, acl, ZK_PERM_READ);
}

/* ---- a missing znode ---- */

/* A file from an open staging ensemble must not open up production.  But its ACLs may be meant, as below a parent that
 * only restricts who creates. */
static zk_import_rejection_t check_line_acl(const zk_import_facts_t *facts)
{
    bool opens_subtree = gives_everyone_more(&facts->line_acl, facts->world_perms_max, ZK_PERM_ALL);

    return opens_subtree ? ZK_IMPORT_LINE_OPENS_SUBTREE : ZK_IMPORT_ACCEPTED;
}

/* Check ACL, which the input does not have, against what the marker says about the znode. */
static zk_import_rejection_t check_against_export(const zk_import_facts_t *facts, const zk_acl_vector_t *acl)
{
    int32_t exported_perms = facts->exported.world_perms;

    if (facts->place == ZK_IMPORT_AT_TARGET && gives_everyone_more(acl, exported_perms, ZK_PERM_ALL))
        return ZK_IMPORT_TARGET_IS_MORE_OPEN;
    /* Below the target, whoever has set up the parent has decided who may write. */
    if (gives_everyone_more(acl, exported_perms, ZK_PERM_READ))
        return ZK_IMPORT_CREATE_PUBLISHES_VALUE;
    return ZK_IMPORT_ACCEPTED;
}

/* One option cannot be right for a tree with two ACLs.  The parent of the target belongs to somebody else. */
static zk_import_rejection_t check_default_acl(const zk_import_facts_t *facts, const zk_acl_vector_t *acl)
{
    bool opens_parent = gives_everyone_more(acl, zk_acl_world_perms(&facts->parent_acl), ZK_PERM_ALL) ||
                        adds_a_reader(acl, &facts->parent_acl);

    if (facts->place == ZK_IMPORT_BELOW_TARGET && opens_parent)
        return ZK_IMPORT_DEFAULT_ACL_OPENS_PARENT;
    return check_against_export(facts, acl);
}

static zk_import_rejection_t check_inherited_acl(const zk_import_facts_t *facts)
{
    zk_import_rejection_t rejection = check_against_export(facts, &facts->parent_acl);
    /* As below a parent that lets everyone create and read. */
    bool is_frozen = (zk_acl_perms(&facts->parent_acl) & (ZK_PERM_WRITE | ZK_PERM_ADMIN)) == 0;

    return rejection == ZK_IMPORT_ACCEPTED && is_frozen ? ZK_IMPORT_NOBODY_COULD_CHANGE_IT : rejection;
}

static zk_import_rejection_t check_new_acl(const zk_import_options_t *options, const zk_import_facts_t *facts)
{
    if (facts->line_acl.count > 0)
        return check_line_acl(facts);
    /* Neither the ACL of the parent nor one for all new znodes can stand for the ACL that the directory lacks. */
    if (facts->exported.is_protected)
        return ZK_IMPORT_WAS_PROTECTED;
    /* This may be the new name of that znode, which the marker does not protect. */
    if (facts->lacks_protected_file)
        return ZK_IMPORT_MAY_BE_RENAMED_SECRET;
    return options->default_acl.count > 0 ? check_default_acl(facts, &options->default_acl)
                                          : check_inherited_acl(facts);
}

/* Writing hidden hashes would lock out their users.  A diff writes nothing, so it can show them as they are. */
static bool can_inherit(const zk_import_options_t *options, const zk_acl_vector_t *parent_acl)
{
    return parent_acl->count > 0 && (options->mode == ZK_IMPORT_DIFF || !zk_acl_is_masked(parent_acl));
}

static zk_import_decision_t decide_missing(const zk_import_options_t *options, const zk_import_facts_t *facts)
{
    zk_import_decision_t decision = {.action = ZK_IMPORT_CREATE, .world_perms_max = facts->world_perms_max};

    if (!facts->has_line && !options->makes_parents)
        return reject(ZK_IMPORT_PARENT_IS_MISSING);
    if (facts->line_acl.count > 0)
        decision.acl = facts->line_acl;
    else if (options->default_acl.count > 0)
        decision.acl = options->default_acl;
    else if (can_inherit(options, &facts->parent_acl))
        decision.acl = facts->parent_acl;
    else
        return reject(ZK_IMPORT_PARENT_ACL_IS_HIDDEN);
    if (!options->accepts_acls)
        decision.rejection = check_new_acl(options, facts);
    return decision.rejection == ZK_IMPORT_ACCEPTED ? decision : reject(decision.rejection);
}

/* ---- an existing znode ---- */

/* What a line may give everyone below a znode that keeps its ACL.  If that ACL is stricter than its own line, it was
 * protected after the export, or only in this ensemble.  A znode without an ACL in the input counts if it is private.
 * The root of the whole tree is often restricted for its own sake. */
static int32_t world_perms_max_below(const zk_import_facts_t *facts)
{
    int32_t expected = facts->line_acl.count > 0 ? zk_acl_world_perms(&facts->line_acl) : ZK_PERM_READ;
    int32_t actual = zk_acl_world_perms(&facts->acl);
    bool is_stricter = (expected & ~actual) != 0;

    return is_stricter && !facts->is_tree_root ? actual : ZK_PERM_ALL;
}

/* A directory without _value stands for null data.  But only an export leaves that file out on purpose, and only
 * --prune asks to remove what the input lacks. */
static bool needs_update(const zk_import_options_t *options, const zk_import_facts_t *facts)
{
    bool lacks_value_file = options->origin == ZK_IMPORT_FROM_DIRECTORY && zk_str_is_null(facts->data);
    bool may_erase = facts->has_marker && options->pruning != ZK_IMPORT_NO_PRUNE;

    if (facts->is_quota_usage) /* the server counts it, and would go on from a wrong number */
        return false;
    return facts->has_other_data && (!lacks_value_file || may_erase);
}

static bool update_publishes_value(const zk_import_facts_t *facts)
{
    int32_t exported_perms =
        facts->line_acl.count > 0 ? zk_acl_world_perms(&facts->line_acl) : facts->exported.world_perms;

    return facts->data.length > 0 && gives_everyone_more(&facts->acl, exported_perms, ZK_PERM_READ);
}

static zk_import_decision_t decide_overwrite(const zk_import_options_t *options, const zk_import_facts_t *facts,
                                             zk_import_decision_t decision)
{
    bool wants_line_acl = options->existing == ZK_IMPORT_OVERWRITE_ACL_TOO && facts->line_acl.count > 0;
    bool has_other_acl = facts->line_acl.count > 0 && !zk_acl_matches(&facts->line_acl, &facts->acl);
    bool sets_acl = wants_line_acl && has_other_acl, updates = needs_update(options, facts);

    if (wants_line_acl && zk_acl_is_masked(&facts->acl)) /* the hashes may differ */
        return reject(ZK_IMPORT_ACL_IS_HIDDEN);
    if (updates && !sets_acl && !options->accepts_acls && update_publishes_value(facts))
        return reject(ZK_IMPORT_UPDATE_PUBLISHES_VALUE);
    if (updates && facts->is_ephemeral && !options->takes_ephemerals)
        return reject(ZK_IMPORT_IS_EPHEMERAL);
    if (sets_acl)
        return (zk_import_decision_t){.action = updates ? ZK_IMPORT_UPDATE_AND_SET_ACL : ZK_IMPORT_SET_ACL,
                                      .acl = facts->line_acl,
                                      .world_perms_max = ZK_PERM_ALL};
    decision.action = updates ? ZK_IMPORT_UPDATE : ZK_IMPORT_KEEP;
    decision.keeps_other_acl = has_other_acl;
    return decision;
}

static zk_import_decision_t decide_existing(const zk_import_options_t *options, const zk_import_facts_t *facts)
{
    zk_import_decision_t keep = {
        .action = ZK_IMPORT_KEEP, .acl = facts->acl, .world_perms_max = world_perms_max_below(facts)};

    if (!facts->has_line)
        return keep;
    if (zk_import_overwrites(options))
        return decide_overwrite(options, facts, keep);
    return options->existing == ZK_IMPORT_SKIP || facts->is_root ? keep : reject(ZK_IMPORT_EXISTS);
}

zk_import_decision_t zk_import_decide(const zk_import_options_t *options, const zk_import_facts_t *facts)
{
    return facts->exists ? decide_existing(options, facts) : decide_missing(options, facts);
}

/* ---- a znode that the input lacks ---- */

/* After a rename or a revert in git, the znode would return with the ACL of its parent, or with the default one. */
static bool would_lose_protection(const zk_import_options_t *options, const zk_import_surplus_t *surplus)
{
    bool default_protects =
        options->default_acl.count > 0 && !zk_acl_denies(&surplus->acl, &options->default_acl, ZK_PERM_ALL);

    return zk_acl_denies(&surplus->acl, &surplus->parent_acl, ZK_PERM_ALL) && !default_protects;
}

static bool has_auth_entry(const zk_acl_vector_t *acl)
{
    for (int32_t i = 0; i < acl->count; i++)
        if (zk_str_equal_c(acl->items[i].id.scheme, "auth"))
            return true;
    return false;
}

/* Under a new name, the znode would lack what its ACL adds to that of its parent, such as the entry of an application.
 * Only the server knows what an entry of the scheme auth allows. */
static bool would_lose_permissions(const zk_import_options_t *options, const zk_import_surplus_t *surplus)
{
    const zk_acl_vector_t *default_acl = &options->default_acl;
    bool default_allows = default_acl->count > 0 &&
                          (has_auth_entry(default_acl) || !zk_acl_denies(default_acl, &surplus->acl, ZK_PERM_ALL));

    return zk_acl_denies(&surplus->parent_acl, &surplus->acl, ZK_PERM_ALL) && !default_allows;
}

zk_import_decision_t zk_import_decide_surplus(const zk_import_options_t *options, const zk_import_surplus_t *surplus)
{
    bool checks_acls = surplus->input_lacks_acls && !options->accepts_acls;

    if (surplus->is_ephemeral) /* it belongs to a running client */
        return (zk_import_decision_t){.action = ZK_IMPORT_KEEP};
    if (surplus->has_ignored_file)
        return reject(ZK_IMPORT_HAS_IGNORED_FILE);
    if (checks_acls && would_lose_protection(options, surplus))
        return reject(ZK_IMPORT_PRUNE_LOSES_PROTECTION);
    if (checks_acls && surplus->may_be_renamed && would_lose_permissions(options, surplus))
        return reject(ZK_IMPORT_RENAME_LOSES_PERMISSIONS);
    return (zk_import_decision_t){.action = ZK_IMPORT_DELETE};
}

zk_import_rejection_t zk_import_check_moved_value(const zk_import_options_t *options,
                                                  const zk_import_surplus_t *surplus)
{
    bool had_a_file = !surplus->is_ephemeral; /* an export leaves ephemerals out */
    bool gets_more_readers = surplus->moved_to != NULL && adds_a_reader(surplus->moved_to, &surplus->acl);

    return had_a_file && gets_more_readers && !options->accepts_acls ? ZK_IMPORT_MOVES_TO_MORE_READERS
                                                                     : ZK_IMPORT_ACCEPTED;
}

/* Either case is what a wrong directory, a wrong target or an unset variable looks like. */
zk_import_rejection_t zk_import_check_pruned_child(const zk_import_options_t *options, bool is_target_tree_root,
                                                   bool has_common_child)
{
    if (options->pruning == ZK_IMPORT_PRUNE_FORCED)
        return ZK_IMPORT_ACCEPTED;
    if (is_target_tree_root)
        return ZK_IMPORT_PRUNES_TOP_OF_TREE;
    return has_common_child ? ZK_IMPORT_ACCEPTED : ZK_IMPORT_PRUNES_ALL_CHILDREN;
}
