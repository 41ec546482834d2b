/* import_options.h -- describes what the user has asked of an import.  The options do not change while it runs. */
#ifndef ZK_ZKCLI_TRANSFER_IMPORT_OPTIONS_H
#define ZK_ZKCLI_TRANSFER_IMPORT_OPTIONS_H

#include "wire/records.h"

typedef enum zk_import_command { ZK_IMPORT_IMPORT, ZK_IMPORT_COPY, ZK_IMPORT_MOVE } zk_import_command_t;

typedef enum zk_import_origin {
    ZK_IMPORT_FROM_FILE,      /* the user knows its line numbers */
    ZK_IMPORT_FROM_DIRECTORY, /* it has no ACLs */
    ZK_IMPORT_FROM_SUBTREE    /* cp and mv */
} zk_import_origin_t;

typedef enum zk_import_mode {
    ZK_IMPORT_WRITE,
    ZK_IMPORT_DIFF,    /* --diff: show the changes */
    ZK_IMPORT_VALIDATE /* -n: only check the input */
} zk_import_mode_t;

/* What happens to a znode that exists. */
typedef enum zk_import_existing {
    ZK_IMPORT_FAIL,
    ZK_IMPORT_SKIP,             /* -s */
    ZK_IMPORT_OVERWRITE,        /* -o */
    ZK_IMPORT_OVERWRITE_ACL_TOO /* --set-acls */
} zk_import_existing_t;

/* --force and --accept-acls are two options, so that a job that always needs one keeps the checks of the other. */
typedef enum zk_import_pruning {
    ZK_IMPORT_NO_PRUNE,
    ZK_IMPORT_PRUNE,       /* --prune */
    ZK_IMPORT_PRUNE_FORCED /* and --force */
} zk_import_pruning_t;

typedef struct zk_import_options {
    zk_import_command_t command;
    zk_import_origin_t origin;
    zk_import_mode_t mode;
    zk_import_existing_t existing;
    zk_import_pruning_t pruning;
    const char *target;          /* replaces the root of the input; NULL: the same path */
    zk_acl_vector_t default_acl; /* --default-acl; no entries: that of the parent */
    int64_t gap_max;             /* -g */
    bool accepts_acls;           /* --accept-acls */
    bool takes_ephemerals;       /* -e */
    bool makes_parents;          /* -p */
    bool prints_json;            /* --json */
} zk_import_options_t;

static inline bool zk_import_overwrites(const zk_import_options_t *options)
{
    return options->existing == ZK_IMPORT_OVERWRITE || options->existing == ZK_IMPORT_OVERWRITE_ACL_TOO;
}

#endif
