/* history_progress.h -- shows at a terminal how far long work on logs and snapshots has come. */
#ifndef ZK_ZKTOOL_HISTORY_HISTORY_PROGRESS_H
#define ZK_ZKTOOL_HISTORY_HISTORY_PROGRESS_H

#include "history/history.h"
#include "zktool/tool.h"

typedef struct zk_tool_progress {
    FILE *err;
    int64_t next_ms; /* monotonic; when the line is written next */
    bool is_shown;
} zk_tool_progress_t;

/* From now on show the progress of work on HISTORY in one line of standard error, if that is a
 * terminal and the work takes longer than a moment.  HISTORY may be NULL. */
void zk_tool_progress_begin(zk_tool_progress_t *progress, const zk_tool_t *tool,
                            zk_history_t *history);

/* Show that WORK has come to so many ZNODES. */
void zk_tool_progress_count(zk_tool_progress_t *progress, const char *work, int64_t znodes);

/* Remove the line, before other output and at the end. */
void zk_tool_progress_clear(zk_tool_progress_t *progress);

#endif
