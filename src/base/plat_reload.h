/* plat_reload.h -- asks another process to reload its configuration; it listens with plat_reload_listen. */
#ifndef ZK_BASE_PLAT_RELOAD_H
#define ZK_BASE_PLAT_RELOAD_H

#include <stdint.h>

#include "base/status.h"

/* Sends SIGHUP, or on Windows sets an event that is named after PID. */
apr_status_t plat_process_reload(int64_t pid);

/* Asks the service manager.  Fills NOTE. */
apr_status_t plat_service_reload(const char *name, zk_note_t *note);

#endif
