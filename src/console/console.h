/* console.h -- serves the web console: the page at "/", and the JSON API below "/api/v1/" that the page uses.
 *
 * docs/console.md describes both.  Worker threads of the console handle the requests.  They read the state of the
 * server through the main thread (admin/inquiry.h), read and write znodes as ordinary clients do, over connections
 * within the process (net/inside.h), and send four-letter words to the other servers of the ensemble. */
#ifndef ZK_CONSOLE_CONSOLE_H
#define ZK_CONSOLE_CONSOLE_H

#include <apr_pools.h>

#include "admin/access.h"
#include "admin/inquiry.h"
#include "base/status.h"
#include "config/config.h"
#include "http/http.h"
#include "net/net.h"

typedef struct zk_console zk_console_t;

/* Create a console.  Its threads start with the first request of the API, and end when POOL is destroyed.  All
 * arguments must outlive it, or be in POOL. */
apr_status_t zk_console_create(zk_console_t **console, const zk_config_t *config,
                               const zk_access_rules_t *rules, zk_net_t *net,
                               zk_inquiries_t *inquiries, apr_pool_t *pool, zk_note_t *note);

/* Add the routes of the page and the API to HTTP, which has not been started yet. */
void zk_console_add_routes(zk_console_t *console, zk_http_t *http);

/* Take a sample of FACTS for the charts, if one is due; the main thread calls this in each pass. */
void zk_console_sample(zk_console_t *console, const zk_admin_facts_t *facts);

#endif
