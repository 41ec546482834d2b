/* recover_at.h -- restores the state at a point in time. */
#ifndef ZK_ZKTOOL_RESTORE_RECOVER_AT_H
#define ZK_ZKTOOL_RESTORE_RECOVER_AT_H

#include "zktool/restore/new_dirs.h"

/* Find the state at the option --at in the sources of ARGUMENTS, and write it to DIRS if they have a `to`. */
apr_status_t zk_tool_recover_at(zk_tool_t *tool, const zk_arguments_t *arguments, zk_new_dirs_t *dirs, zk_note_t *note);

#endif
