/* log_settings.h -- chooses the level and the format of the log; implemented in log.c.
 *
 * A line of JSON has the parts of a line of text as members:
 *
 *   {"time":"2026-11-22T10:21:12.104+01:00","level":"INFO","myid":2,"thread":"main","source":"config/check@177",
 *    "message":"..."} */
#ifndef ZK_BASE_LOG_SETTINGS_H
#define ZK_BASE_LOG_SETTINGS_H

#include "base/log.h"

#define ZK_LOG_LEVEL_NAMES "TRACE, DEBUG, INFO, WARN or ERROR"

enum { ZK_LOG_TIME_BYTES = 64 };

/* The lowest level that is written; any thread, at any time. */
zk_log_level_t zk_log_level(void);
void zk_log_set_level(zk_log_level_t lowest);

const char *zk_log_level_name(zk_log_level_t level);

/* Is TEXT, in any case, the name of a level?  Other names of Log4j mean the nearest one: ALL, WARNING, FATAL, OFF. */
bool zk_log_level_parse(zk_log_level_t *level, const char *text);

/* Start-up: write each line as an object of JSON. */
void zk_log_use_json(bool json);

/* Write WALL_MS into TEXT as local time, in the form that lines of text have, or those of JSON. */
void zk_log_time(char text[ZK_LOG_TIME_BYTES], int64_t wall_ms, bool is_json);

/* Append the line that zk_log_write would write for MESSAGE to OUT. */
void zk_log_format(zk_buffer_t *out, zk_log_level_t level, const char *file, int line, const char *message);

#endif
