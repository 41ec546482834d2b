/* new_epoch.h -- chooses the epoch in which restored or imported data starts. */
#ifndef ZK_ZKTOOL_RESTORE_NEW_EPOCH_H
#define ZK_ZKTOOL_RESTORE_NEW_EPOCH_H

#include "zktool/tool.h"

/* The zxids of lower epochs are below 2^53, so they are exact as doubles. */
#define ZK_EXACT_EPOCHS (INT64_C(1) << 21)

/* A restore starts at least this many epochs above its source, to stay above elections that left no trace. */
#define ZK_RESTORE_EPOCH_STEP 20

/* Read the epoch of the option --above, or 0.  Returns ZK_TOOL_OK, or the exit code after rejecting the option. */
int zk_new_epoch_parse(int64_t *known, const zk_tool_t *tool, const zk_arguments_t *arguments);

/* The epoch for a restore at NOW_MS, if KNOWN is the highest epoch known to have been used. */
int64_t zk_new_epoch_at(int64_t known, int64_t now_ms);

/* Does a step from the epoch FROM to TO look like a restore by a machine whose clock was set? */
bool zk_new_epoch_may_be_restore(int64_t from, int64_t to);

/* The epoch for a restore into DIR.  It also exceeds old data in DIR, and the last restore recorded beside DIR. */
int64_t zk_new_epoch_choose(const zk_tool_t *tool, const char *dir, int64_t known);

/* Record a finished restore beside DIR.  Prints a warning if that fails, as when its parent is not writable. */
void zk_new_epoch_record(const zk_tool_t *tool, const char *dir, int64_t epoch);

#endif
