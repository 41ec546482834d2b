/* log_output.h -- writes the log from a thread of its own, so that a blocked output does not stop
 * the threads that log.
 *
 * A pipe without a reader, a terminal after Ctrl+S and a Windows console in which text is marked
 * all block their writer.  Meanwhile lines wait in memory; lines for which there is no room are
 * dropped and counted, and the count is logged, whatever the level, once the output has taken the lines before them. */
#ifndef ZK_BASE_LOG_OUTPUT_H
#define ZK_BASE_LOG_OUTPUT_H

#include <stdint.h>
#include <apr_pools.h>

#include "base/log.h"

#define ZK_LOG_OUTPUT_BYTES_MAX ((size_t)1 << 20) /* of waiting lines */

typedef struct zk_log_output zk_log_output_t;

/* Start a thread that passes lines from zk_log_output_write to WRITE(BATON), some whole lines at a
 * time; WRITE may block.  At most BYTES_MAX bytes wait.  The log calls the output NAME, which has to
 * outlive it. */
apr_status_t zk_log_output_create(zk_log_output_t **output, zk_log_write_fn_t *write, void *baton,
                                  const char *name, size_t bytes_max);

/* The same for standard error, and lines of zk_log_format; NULL: there is none.  POOL has to outlive the thread. */
zk_log_output_t *zk_log_output_for_errors(size_t bytes_max, apr_pool_t *pool);

/* Before the first line: pass the line about dropped ones to WRITE, not to the log, where it might be dropped too. */
void zk_log_output_report_inline(zk_log_output_t *output);

/* A zk_log_write_fn_t whose baton is a zk_log_output_t.  Never blocks.  Several lines may come at once. */
void zk_log_output_write(void *output, const char *bytes, size_t size);

/* Have the thread call WRITE soon, without bytes.  Never blocks. */
void zk_log_output_nudge(zk_log_output_t *output);

/* Lines dropped so far. */
int64_t zk_log_output_dropped(zk_log_output_t *output);

/* Write the waiting lines and end the thread, as long as the output accepts some bytes every
 * STALL_MS. Returns true if all were written: later lines are then written by the thread that logs
 * them; otherwise they are dropped.  OUTPUT stays valid, because other threads may log until the
 * process ends. */
bool zk_log_output_close(zk_log_output_t *output, int stall_ms);

/* Free OUTPUT, after its close returned true and when no thread logs to it. */
void zk_log_output_free(zk_log_output_t *output);

/* Write the log to standard output from such a thread, unless that is a file, which does not block;
 * and end the thread before the process ends. */
void zk_log_output_start(void);
void zk_log_output_stop(void);

/* Write whole LINES where the log of this process goes, between its lines; blocks until they are taken. */
apr_status_t zk_log_output_write_through(const char *lines, size_t size);

#endif
