/* port_notice.c -- announces this server's ports for clients with its votes, and notes those of the others.
 *
 * A server that starts sends a notification to every voter, and each answers.  So all voters know each other's ports,
 * and observers and voters too, without a packet of its own.  The notice follows the last field that any release reads,
 * the flags or a heartbeat; Java servers stop before that.  No decision depends on it.
 *
 * Protocol: docs/developing/quorum-protocol.md, "What Paddock adds". */
#include "server/port_notice.h"

#include "zab/election.h"

/* "PORT", then the plain and the secure port in 16 bits each. */
enum { NOTICE_TAG = 0x504f5254 };

/* Write the fields of VOTE to OUT, also those that may be left out; false if it has no list, which they follow. */
static bool write_all_fields(zk_buffer_t *out, zk_str_t vote)
{
    zk_notification_t notification;
    uint8_t flags;

    if (!zk_notification_decode(&notification, vote) || zk_str_is_null(notification.config_text))
        return false;
    flags = notification.flags;
    if (flags == 0) /* 0 is not written */
        notification.flags = ZK_NOTIFICATION_ASKS;
    zk_notification_encode(&notification, out);
    if (flags == 0)
        zk_buffer_bytes(out)[zk_buffer_size(out) - 1] = 0;
    return true;
}

void zk_server_send_vote(zk_server_t *server, int64_t sid, zk_str_t vote)
{
    const zk_member_t *self = zk_server_list_find(server->servers, server->config->server_id);
    zk_buffer_t whole = ZK_BUFFER_INIT;

    if (self != NULL && (self->client_port < 0 || server->secure_port != 0) && write_all_fields(&whole, vote)) {
        zk_write_int(&whole, NOTICE_TAG);
        zk_write_int(&whole, (int32_t)((uint32_t)server->port << 16 | server->secure_port));
        vote = zk_buffer_str(&whole);
    }
    zk_server_note_ports(server, server->config->server_id, vote);
    zk_peers_notify(server->peers, sid, vote.data, zk_str_size(vote));
    zk_buffer_free(&whole);
}

void zk_server_note_ports(zk_server_t *server, int64_t sid, zk_str_t vote)
{
    zk_reader_t reader = zk_reader(vote.data, zk_str_size(vote));
    zk_buffer_t fields = ZK_BUFFER_INIT;
    uint32_t both = 0;

    if (write_all_fields(&fields, vote) && zk_read_raw(&reader, zk_buffer_size(&fields)) != NULL &&
        zk_read_int(&reader) == NOTICE_TAG)
        both = (uint32_t)zk_read_int(&reader);
    zk_buffer_free(&fields);
    zk_client_ports_set(&server->client_ports, server->servers,
                        (zk_client_port_t){sid, (uint16_t)(both >> 16), (uint16_t)both});
}
