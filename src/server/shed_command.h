/* shed_command.h -- serves the AdminServer's command `shed_connections`. */
#ifndef ZK_SERVER_SHED_COMMAND_H
#define ZK_SERVER_SHED_COMMAND_H

#include "http/http.h"
#include "server/server.h"

/* Serve it below URL. */
void zk_shed_command_add_routes(zk_server_t *server, zk_http_t *http, const char *url);

#endif
