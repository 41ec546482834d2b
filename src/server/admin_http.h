/* admin_http.h -- serves administration by HTTP, as the keys admin.* say, from before the data is loaded until the
 * end. */
#ifndef ZK_SERVER_ADMIN_HTTP_H
#define ZK_SERVER_ADMIN_HTTP_H

#include "admin/access.h"
#include "server/server.h"

typedef struct zk_admin_http zk_admin_http_t;

/* Listen and serve.  SERVER has its source of facts and its inquiries.  NULL: there is no administration, because it
 * is switched off, or the reason was logged. */
zk_admin_http_t *zk_admin_http_start(zk_server_t *server);

/* What requests of HTTP have to show for znodes; lives as long as ADMIN. */
const zk_access_rules_t *zk_admin_http_rules(const zk_admin_http_t *admin);

/* The functions below accept NULL. */

/* The number of wrong `digest` passwords in HTTP headers so far. */
int64_t zk_admin_http_wrong_passwords(const zk_admin_http_t *admin);

/* The client ports have changed. */
void zk_admin_http_follow_ports(zk_admin_http_t *admin);

/* The main thread has begun a pass of its loop.  The first call ends the time of loading. */
void zk_admin_http_pass(zk_admin_http_t *admin);

/* To be called before the inquiries of the server are destroyed. */
void zk_admin_http_stop(zk_admin_http_t *admin);

#endif
