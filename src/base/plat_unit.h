/* plat_unit.h -- installs units of systemd; plat_service.h starts, stops, lists and removes them.
 *
 * A unit of ours is /etc/systemd/system/NAME.service.  Its last section, which systemd ignores, says what it runs. */
#ifndef ZK_BASE_PLAT_UNIT_H
#define ZK_BASE_PLAT_UNIT_H

#include <stdbool.h>
#include <apr_pools.h>

#include "base/status.h"

#define PLAT_UNIT_SECTION "[X-Paddock]"
#define PLAT_UNIT_PROGRAM "Program="   /* the path of zkserver */
#define PLAT_UNIT_CONFIG "Config="     /* that of its configuration */
#define PLAT_UNIT_ARGUMENT "Argument=" /* one line for each -D word */

enum { PLAT_UNIT_BYTES_MAX = 64 * 1024 };

/* May this process install a unit NAME: does systemd run, is the name valid, and is this root?  Fills NOTE. */
apr_status_t plat_unit_check(const char *name, zk_note_t *note);

/* Write TEXT as the new unit NAME, which starts with the system if IS_ENABLED.  Fills NOTE. */
apr_status_t plat_unit_install(const char *name, const char *text, bool is_enabled, apr_pool_t *scratch,
                               zk_note_t *note);

/* Run a program of the system: ARGV, ended by NULL, by the PATH.  Succeeds if it ends with 0.  SAID receives the
 * beginning of its output and errors without the last line end, or why it cannot be run. */
apr_status_t plat_unit_run(const char *const *argv, zk_note_t *said);

#define PLAT_UNIT_RUN(said, ...) plat_unit_run((const char *const[]){__VA_ARGS__, NULL}, said)

#endif
