/* restore.h -- serves the AdminServer's command `restore`: replaces the whole tree by an uploaded snapshot.
 *
 * Only on a server that runs alone: a member of an ensemble gets its state from the leader. */
#ifndef ZK_SERVER_RESTORE_H
#define ZK_SERVER_RESTORE_H

#include "http/http.h"
#include "server/disk_thread.h"
#include "server/server.h"

typedef struct zk_restore zk_restore_t;

/* Serve `restore` below URL for SERVER. */
void zk_restore_add_routes(zk_server_t *server, zk_http_t *http, const char *url);

/* ---- the main thread ---- */

/* Are clients refused at present, because the tree is about to be replaced?  Then no timer may change it. */
bool zk_restore_is_freezing(const zk_server_t *server);
/* True in the first part of that time, while the replica finishes the work that it has accepted. */
bool zk_restore_is_draining(const zk_server_t *server);
/* To be called once a pass. */
void zk_restore_pass(zk_server_t *server);
/* If REPORT is about the uploaded snapshot, begin to serve it.  False: it is not. */
bool zk_restore_installed(zk_server_t *server, const zk_disk_report_t *report);
/* The server ends: break off. */
void zk_restore_stop(zk_server_t *server);

#endif
