/* import_decide.h -- decides what an import does with one znode, from the facts about it.
 *
 * An import never guesses.  Where it might expose, lock out or wipe something unasked, it is rejected.  The functions
 * are pure: they neither read from the server nor print. */
#ifndef ZK_ZKCLI_TRANSFER_IMPORT_DECIDE_H
#define ZK_ZKCLI_TRANSFER_IMPORT_DECIDE_H

#include "zkcli/transfer/import_options.h"
#include "zkcli/transfer/marker.h"

typedef enum zk_import_action {
    ZK_IMPORT_KEEP,
    ZK_IMPORT_CREATE,
    ZK_IMPORT_UPDATE,
    ZK_IMPORT_SET_ACL,
    ZK_IMPORT_UPDATE_AND_SET_ACL,
    ZK_IMPORT_DELETE,
    ZK_IMPORT_REJECT
} zk_import_action_t;

/* import_report.c has the message for each. */
typedef enum zk_import_rejection {
    ZK_IMPORT_ACCEPTED,
    /* A missing znode. */
    ZK_IMPORT_PARENT_IS_MISSING,
    ZK_IMPORT_PARENT_ACL_IS_HIDDEN,
    ZK_IMPORT_LINE_OPENS_SUBTREE,
    ZK_IMPORT_WAS_PROTECTED,
    ZK_IMPORT_MAY_BE_RENAMED_SECRET,
    ZK_IMPORT_DEFAULT_ACL_OPENS_PARENT,
    ZK_IMPORT_TARGET_IS_MORE_OPEN,
    ZK_IMPORT_CREATE_PUBLISHES_VALUE,
    ZK_IMPORT_NOBODY_COULD_CHANGE_IT,
    /* An existing one. */
    ZK_IMPORT_EXISTS,
    ZK_IMPORT_ACL_IS_HIDDEN,
    ZK_IMPORT_UPDATE_PUBLISHES_VALUE,
    ZK_IMPORT_IS_EPHEMERAL,
    /* One that the input lacks. */
    ZK_IMPORT_HAS_IGNORED_FILE,
    ZK_IMPORT_PRUNE_LOSES_PROTECTION,
    ZK_IMPORT_RENAME_LOSES_PERMISSIONS,
    ZK_IMPORT_MOVES_TO_MORE_READERS,
    ZK_IMPORT_PRUNES_TOP_OF_TREE,
    ZK_IMPORT_PRUNES_ALL_CHILDREN,
    ZK_IMPORT_REJECTIONS
} zk_import_rejection_t;

typedef enum zk_import_place { ZK_IMPORT_ABOVE_TARGET, ZK_IMPORT_AT_TARGET, ZK_IMPORT_BELOW_TARGET } zk_import_place_t;

/* A znode of the input, or an ancestor of one. */
typedef struct zk_import_facts {
    zk_import_place_t place;
    bool is_tree_root; /* the real "/", and not a chroot */
    bool is_quota_usage;
    bool is_root;      /* "/" of this session, which always exists */

    /* From the input. */
    bool has_line;              /* false for an ancestor that the input omits */
    zk_str_t data;
    zk_acl_vector_t line_acl;   /* no entries: none */
    bool has_marker;            /* it is a directory that an export wrote */
    zk_export_marker_entry_t exported; /* from that marker */
    bool lacks_protected_file;  /* the marker lists a protected znode that has no file */

    /* From the server. */
    bool exists;
    bool has_other_data;
    bool is_ephemeral;
    zk_acl_vector_t acl; /* no entries: the server does not show it */

    /* Of the parent, after its own changes. */
    zk_acl_vector_t parent_acl; /* no entries: the server does not show it */
    int32_t world_perms_max;    /* as in the decision about the parent */
} zk_import_facts_t;

typedef struct zk_import_decision {
    zk_import_action_t action;
    zk_import_rejection_t rejection;
    zk_acl_vector_t acl;     /* that the znode has afterwards; a view into the facts or the options */
    int32_t world_perms_max; /* what a line may give everyone below the znode */
    bool keeps_other_acl;    /* its line has another ACL, which was not asked for */
} zk_import_decision_t;

zk_import_decision_t zk_import_decide(const zk_import_options_t *options, const zk_import_facts_t *facts);

/* A znode that the input lacks. */
typedef struct zk_import_surplus {
    bool is_ephemeral;
    bool has_ignored_file; /* a hidden file has its name */
    bool may_be_renamed;   /* the import creates a znode */
    bool input_lacks_acls; /* it is a directory, or a file that creates a znode without an ACL */
    zk_acl_vector_t acl, parent_acl;
    const zk_acl_vector_t *moved_to; /* the most open ACL under which the import writes its value; NULL: it does not */
} zk_import_surplus_t;

/* KEEP, DELETE or REJECT.  The caller also keeps the ancestors of a znode that is kept. */
zk_import_decision_t zk_import_decide_surplus(const zk_import_options_t *options, const zk_import_surplus_t *surplus);

/* Has the file of this znode left a private directory?  That counts even if the znode is kept. */
zk_import_rejection_t zk_import_check_moved_value(const zk_import_options_t *options,
                                                  const zk_import_surplus_t *surplus);

/* May --prune delete at or below a child of the target that the input lacks? */
zk_import_rejection_t zk_import_check_pruned_child(const zk_import_options_t *options, bool is_target_tree_root,
                                                   bool has_common_child);

#endif
