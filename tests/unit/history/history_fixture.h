/* history_fixture.h -- writes logs with known transactions, for the tests of the module history. */
#ifndef HISTORY_FIXTURE_H
#define HISTORY_FIXTURE_H

#include <apr_strings.h>

#include "history/past.h"
#include "lib/texts.h"
#include "lib/untar.h"
#include "lib/zk_test.h"

/* The time of record ZXID: one second after the one before. */
#define FIXTURE_TIME(zxid) (INT64_C(1700000000000) + ((zxid)&INT64_C(0xffffffff)) * 1000)

/* Write log.<FROM> with the records FROM..TO into the folder NAME of the test's directory, and return
 * the folder.  Record n sets the data of /n to "n"; the first one of all creates it. */
const char *fixture_log(const char *name, int64_t from, int64_t to);

/* Like fixture_log, with a new log after every RECORDS_PER_LOG records.  Each call examines all files
 * of the folder, so a loop over fixture_log takes quadratic time. */
const char *fixture_logs(const char *name, int64_t from, int64_t to, int64_t records_per_log);

/* Replace FILE of FOLDER by the same packed with gzip, named FILE.gz. */
void fixture_pack(const char *folder, const char *file);

/* The history of the folders DIRS (ended by NULL), which must open. */
zk_history_t *fixture_history(const char *dir, ...);

/* What a reader returns from after AFTER on: ranges of zxids, and "!" for each failure, such as
 * "1-5 ! 8-9".  The last failure is in NOTE (may be NULL). */
const char *fixture_read(const zk_history_t *history, int64_t after, zk_note_t *note);

#endif
