/* command_http.h -- serves the AdminServer's commands by HTTP. */
#ifndef ZK_ADMIN_COMMAND_HTTP_H
#define ZK_ADMIN_COMMAND_HTTP_H

#include <apr_pools.h>

#include "admin/access.h"
#include "admin/inquiry.h"
#include "http/http.h"

/* Serve the list of commands at URL, and each command below it.  `snapshot` and `restore` need routes of their own,
 * which are longer.  INQUIRIES must live as long as HTTP, and so must POOL. */
void zk_command_add_routes(zk_http_t *http, const char *url, zk_inquiries_t *inquiries,
                           const zk_access_rules_t *rules, apr_pool_t *pool);

/* URL with a slash before it and none after it, in POOL. */
const char *zk_command_url(const char *url, apr_pool_t *pool);

#endif
