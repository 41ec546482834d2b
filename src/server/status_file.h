/* status_file.h -- publishes the response to `srvr` in dataDir, for local probes that have no usable certificate.
 *
 * A server keeps its certificate if the file is damaged or replaced, but a probe has only that file.  Members often
 * share it, so all of them would be reported as not ready at once.  Only a TLS-only server writes a status file. */
#ifndef ZK_SERVER_STATUS_FILE_H
#define ZK_SERVER_STATUS_FILE_H

#include "server/server.h"

typedef struct zk_status_file zk_status_file_t;

/* Update the file of SERVER if that is due.  Call once per pass of the main loop; it does not wait for the disk. */
void zk_status_file_pass(zk_server_t *server);

/* Remove the file and free STATUS.  NULL is accepted. */
void zk_status_file_stop(zk_status_file_t *status);

/* The response that the server of DATA_DIR has published in the last five seconds, in POOL; NULL if there is none. */
char *zk_status_file_read(const char *data_dir, apr_pool_t *pool);

#endif
