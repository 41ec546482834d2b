/* port_notice.h -- announces this server's ports for clients with its votes, and notes those of the others. */
#ifndef ZK_SERVER_PORT_NOTICE_H
#define ZK_SERVER_PORT_NOTICE_H

#include "server/server_internal.h"

/* Send the notification VOTE to the server SID, with our ports unless the list has them. */
void zk_server_send_vote(zk_server_t *server, int64_t sid, zk_str_t vote);

/* Note the ports in the notification VOTE of the server SID; without any, forget those that it had. */
void zk_server_note_ports(zk_server_t *server, int64_t sid, zk_str_t vote);

#endif
