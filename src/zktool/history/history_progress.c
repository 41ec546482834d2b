/* history_progress.c -- shows at a terminal how far long work on logs and snapshots has come. */
#include "zktool/history/history_progress.h"

#include <inttypes.h>
#include <string.h>

#include "base/plat.h"
#include "zktool/text.h"

enum { AFTER_MS = 500, EVERY_MS = 200 };

/* Erase the line if it is time to write it again. */
static bool begin_line(zk_tool_progress_t *progress)
{
    int64_t now_ms = plat_monotonic_ms();

    if (now_ms < progress->next_ms)
        return false;
    progress->next_ms = now_ms + EVERY_MS;
    progress->is_shown = true;
    zk_cli_erase_line(progress->err);
    return true;
}

void zk_tool_progress_count(zk_tool_progress_t *progress, const char *work, int64_t znodes)
{
    if (!begin_line(progress))
        return;
    fprintf(progress->err, "%s: %" PRId64 " znodes", work, znodes);
    fflush(progress->err);
}

static void show(void *baton, int64_t done, int64_t total, int64_t time_ms)
{
    zk_tool_progress_t *progress = baton;

    if (total < 0) {
        zk_tool_progress_count(progress, "reading a snapshot", done);
    } else if (begin_line(progress)) {
        fprintf(progress->err, "reading logs: %" PRId64 " of %" PRId64 " MB, %s",
                done / 1000000, total / 1000000,
                zk_cli_time(time_ms, ZK_TIME_SECONDS).text);
        fflush(progress->err);
    }
}

void zk_tool_progress_begin(zk_tool_progress_t *progress, const zk_tool_t *tool,
                            zk_history_t *history)
{
    memset(progress, 0, sizeof(*progress));
    progress->err = tool->err;
    progress->next_ms = INT64_MAX;
    if (tool->err != stderr || !plat_output_takes_escapes(true))
        return;
    progress->next_ms = plat_monotonic_ms() + AFTER_MS;
    if (history == NULL)
        return;
    history->progress = show;
    history->progress_baton = progress;
}

void zk_tool_progress_clear(zk_tool_progress_t *progress)
{
    if (!progress->is_shown)
        return;
    zk_cli_erase_line(progress->err);
    fflush(progress->err);
    progress->is_shown = false;
}
