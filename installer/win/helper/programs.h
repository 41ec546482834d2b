/* programs.h -- waits for the running programs of an installation, and restarts its services. */
#ifndef PADDOCK_SETUP_PROGRAMS_H
#define PADDOCK_SETUP_PROGRAMS_H

#include <apr_pools.h>

#include "base/status.h"

/* Wait up to WITHIN_MS until nothing but services runs a program of the folder BIN.  NOTE names one that still runs. */
apr_status_t programs_await_end(const char *bin, int within_ms, apr_pool_t *pool, zk_note_t *note);

/* Run `zkserver restart-services` of the folder BIN, with its output in the file TRANSCRIPT.  Fails if that does. */
apr_status_t programs_restart_services(const char *bin, const char *transcript, apr_pool_t *pool, zk_note_t *note);

#endif
