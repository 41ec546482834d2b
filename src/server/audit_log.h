/* audit_log.h -- writes the audit log: a file with each change, and who made it.
 *
 * A thread of its own writes the file, so a slow disk does not stop the server.  If it cannot be
 * written, the server goes on, and its log says so and gets the events.  In place of a file the events may go to
 * standard output, between the lines of the log. */
#ifndef ZK_SERVER_AUDIT_LOG_H
#define ZK_SERVER_AUDIT_LOG_H

#include <stdint.h>

#include "base/bytes.h"
#include "config/config.h"

typedef struct zk_audit_log zk_audit_log_t;

/* Start the thread, which opens the file.  *LOG is NULL, which the functions below accept, if CONFIG has
 * no audit log.  CONFIG has to outlive it.  Fails, with a NOTE, only without a thread. */
apr_status_t zk_audit_log_start(zk_audit_log_t **log, const zk_config_t *config, zk_note_t *note);

/* Write what the lines so far need, for a limited time, and end the thread. */
void zk_audit_log_stop(zk_audit_log_t *log);

/* The events that are in no log, because there was no room for them or standard output failed. */
int64_t zk_audit_log_lost(zk_audit_log_t *log);

/* Count EVENTS that the replica has omitted. */
void zk_audit_log_count_lost(zk_audit_log_t *log, int64_t events);
/* Write the EVENTS that a ZK_ACTION_AUDIT has, which happened at WALL_MS. */
void zk_audit_log_write(zk_audit_log_t *log, zk_str_t events, int64_t wall_ms);

/* Pass the lines so far to the thread, once per pass of the server's loop. */
void zk_audit_log_flush(zk_audit_log_t *log);

/* Write that the server itself did OPERATION, with RESULT (ZK_AUDIT_SUCCESS...). */
void zk_audit_log_server(zk_audit_log_t *log, const char *operation, const char *result);

/* Write that USER, who asked from ADDRESS, had the server do OPERATION, with RESULT. */
void zk_audit_log_admin(zk_audit_log_t *log, const char *user, const char *address,
                        const char *operation, const char *result);

/* Write that a server with CONFIG could not be started, if it was to have an audit log. */
void zk_audit_log_start_failed(const zk_config_t *config);

/* From any thread: have the file opened by its name again, because it may have been renamed. */
void zk_audit_log_reopen(zk_audit_log_t *log);

#endif
