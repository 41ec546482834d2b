/* restore_subtree.h -- shows how a past subtree differs from a running ensemble, asks, and writes it. */
#ifndef ZK_ZKTOOL_HISTORY_RESTORE_SUBTREE_H
#define ZK_ZKTOOL_HISTORY_RESTORE_SUBTREE_H

#include "cli/connect.h"
#include "history/past.h"
#include "zktool/tool.h"

typedef struct zk_tool_subtree {
    const char *path, *into;
    bool dry_run, yes;
    /* NULL, or what to say if existing znodes differ from the past; they are then left as they are. */
    const char *if_kept;
    zk_connect_options_t connection;
    zk_connector_t connector;
} zk_tool_subtree_t;

/* Fill WORDS from ARGUMENTS and PATH, and ask for any password.  Returns an exit code. */
int zk_tool_read_subtree(zk_tool_subtree_t *words, zk_tool_t *tool, const zk_arguments_t *arguments, const char *path);

/* Restore the subtree from PAST.  Returns an exit code. */
int zk_tool_put_back(const zk_tool_t *tool, const zk_tool_subtree_t *words, const zk_past_t *past);

#endif
