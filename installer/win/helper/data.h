/* data.h -- finds and deletes the configurations and data of an installation.
 *
 * The files to delete are first written to a plan, which names each path; deleting follows the
 * plan, so only files that were shown are deleted.  The plan contains only names that servers give
 * to their files. */
#ifndef PADDOCK_SETUP_DATA_H
#define PADDOCK_SETUP_DATA_H

#include <stdio.h>
#include <apr_pools.h>
#include <apr_tables.h>

#include "base/status.h"

#define DATA_ADMIN_PORT 8080 /* the default of admin.serverPort */

/* The values of a configuration, without the checks of a server; NULL if a key is missing. */
typedef struct data_config {
    const char *client_port;
    const char *client_address;
    const char *data_dir; /* absolute */
    const char *data_log_dir;
    const char *dynamic_file;
    const char *console_url; /* for this machine; NULL if the console is disabled, or has no fixed port */
} data_config_t;

/* Read configuration FILE; its relative directories begin in HOME. */
apr_status_t data_read_config(data_config_t *config, const char *file, const char *home,
                              apr_pool_t *pool, zk_note_t *note);

/* Write to PLAN each configuration in FILES (const char *), its dynamic files and backups, and the files of its data.
 * OUT receives a line for each file of a configuration and each directory. */
apr_status_t data_plan(FILE *plan, const apr_array_header_t *files, const char *home, FILE *out,
                       apr_pool_t *pool);

/* Delete the files of PLAN.  OUT receives a line for each file that could not be deleted. */
void data_purge(FILE *plan, FILE *out, apr_pool_t *pool);

#endif
