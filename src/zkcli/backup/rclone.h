/* rclone.h -- runs rclone, which transfers backups to and from object stores. */
#ifndef ZK_ZKCLI_BACKUP_RCLONE_H
#define ZK_ZKCLI_BACKUP_RCLONE_H

#include <apr_file_io.h>

#include "base/bytes.h"
#include "base/status.h"

/* Receives the next BYTES of a stream.  A failure fills NOTE, and stops the stream. */
typedef apr_status_t zk_cli_consume_fn_t(void *baton, zk_str_t bytes, zk_note_t *note);

typedef struct zk_rclone_call {
    const char *config;           /* the configuration file; NULL: rclone's default */
    const char *subcommand;
    const char *options[2];       /* each may be NULL */
    const char *paths[2];         /* the second may be NULL */
    zk_cli_consume_fn_t *consume; /* receives the standard output; NULL discards it */
    void *baton;
} zk_rclone_call_t;

/* Run the rclone in PATH and wait for it.  Its messages go to our standard error.  Fails unless it exits with 0.
 * A signal that ends this process ends rclone too. */
apr_status_t zk_rclone_run(const zk_rclone_call_t *call, apr_pool_t *scratch, zk_note_t *note);

/* Pass the rest of FILE, which messages call NAME, to CONSUME.  CONSUME may be NULL. */
apr_status_t zk_cli_consume_file(apr_file_t *file, const char *name, zk_cli_consume_fn_t *consume, void *baton,
                                 apr_pool_t *scratch, zk_note_t *note);

#endif
