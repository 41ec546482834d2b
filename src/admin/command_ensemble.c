/* command_ensemble.c -- writes the answers about the ensemble and this server's part in it.
 *
 * Upstream probes which addresses of a server answer.  Here every address counts as reachable, because an answer must
 * not wait for a network. */
#include "admin/command_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/host.h"

static void write_address(zk_json_writer_t *json, const char *key, const char *host, int32_t port)
{
    char text[ZK_HOST_PORT_BYTES];

    zk_json_text(json, key, zk_host_write(text, sizeof(text), zk_str(host), port));
}

static int32_t port_of(const zk_member_address_t *address, bool is_election)
{
    return is_election ? address->election_port : address->quorum_port;
}

/* ---- leader, observers ---- */

bool zk_command_leader(zk_command_t *command, const zk_admin_facts_t *facts)
{
    const zk_zab_t *zab = zk_replica_zab(facts->replica);
    const zk_member_t *leader;
    char hosts[1000] = "";
    size_t used = 0;

    if (facts->peer_state == NULL) {
        zk_command_fail(command, "server is not initialized");
        return false;
    }
    leader = zk_server_list_find(zk_zab_servers(zab), zk_zab_leader(zab));
    for (int32_t i = 0; leader != NULL && i < leader->addresses_count && used < sizeof(hosts); i++)
        used += (size_t)snprintf(hosts + used, sizeof(hosts) - used, "%s%s", i > 0 ? "|" : "",
                                 leader->addresses[i].host);
    zk_json_bool(&command->json, "is_leader", strcmp(facts->server_state, "leader") == 0);
    zk_json_integer(&command->json, "leader_id", zk_zab_leader(zab));
    zk_json_text(&command->json, "leader_ip", hosts);
    return false;
}

bool zk_command_observer_connection_stat_reset(zk_command_t *command, const zk_admin_facts_t *facts)
{
    (void)command;
    facts->reset_observers(facts->baton);
    return false;
}

static void write_observer(zk_json_writer_t *json, const zk_zab_observer_t *observer,
                           const zk_admin_observer_t *view)
{
    char address[ZK_HOST_PORT_BYTES] = "/";

    zk_host_write(address + 1, sizeof(address) - 1, zk_str(view->ip), view->port);
    zk_json_open_object(json, NULL);
    zk_json_text(json, "remote_socket_address", address);
    zk_json_integer(json, "sid", observer->sid);
    zk_json_integer(json, "established", view->established_wall_ms);
    zk_json_integer(json, "queued_packets", view->waiting_packets);
    zk_json_integer(json, "queued_packets_size", view->waiting_bytes);
    zk_json_integer(json, "packets_received", view->packets_received);
    zk_json_integer(json, "packets_sent", view->packets_sent);
    zk_json_integer(json, "requests", view->requests);
    zk_json_integer(json, "last_zxid", observer->last_zxid);
    zk_json_close(json);
}

bool zk_command_observers(zk_command_t *command, const zk_admin_facts_t *facts)
{
    const zk_zab_t *zab = zk_replica_zab(facts->replica);
    zk_zab_observer_t observer;
    zk_admin_observer_t view;
    size_t index = 0;

    zk_json_integer(&command->json, "synced_observers",
                    facts->peer_state == NULL ? 0 : zk_zab_observers(zab));
    zk_json_open_array(&command->json, "observers");
    while (facts->peer_state != NULL && zk_zab_next_observer(zab, &index, &observer))
        if (facts->view_observer(facts->baton, observer.link, &view))
            write_observer(&command->json, &observer, &view);
    zk_json_close(&command->json);
    return false;
}

/* ---- voting_view ---- */

static void write_addresses(zk_json_writer_t *json, const char *key, const zk_member_t *member,
                            bool is_election)
{
    zk_json_open_array(json, key);
    for (int32_t i = 0; i < member->addresses_count; i++)
        write_address(json, NULL, member->addresses[i].host,
                      port_of(&member->addresses[i], is_election));
    zk_json_close(json);
}

static void write_client_address(zk_json_writer_t *json, const zk_admin_facts_t *facts,
                                 const zk_member_t *member)
{
    if (member != NULL && member->client_host != NULL)
        write_address(json, "client_address", member->client_host, member->client_port);
    else
        zk_json_text(json, "client_address",
                     member == NULL || member->sid == facts->server_id ? facts->client_address
                                                                       : "");
}

bool zk_command_voting_view(zk_command_t *command, const zk_admin_facts_t *facts)
{
    const zk_server_list_t *servers =
        facts->peer_state == NULL ? NULL : zk_zab_servers(zk_replica_zab(facts->replica));
    zk_json_writer_t *json = &command->json;
    char sid[24];

    zk_json_open_object(json, "current_config");
    for (int32_t i = 0; servers != NULL && i < servers->voters_count; i++) {
        const zk_member_t *voter = servers->voters[i];

        snprintf(sid, sizeof(sid), "%" PRId64, voter->sid);
        zk_json_open_object(json, sid);
        write_addresses(json, "server_addresses", voter, false);
        write_addresses(json, "election_addresses", voter, true);
        write_client_address(json, facts, voter);
        zk_json_text(json, "learner_type", "participant");
        zk_json_close(json);
    }
    zk_json_close(json);
    return false;
}

/* ---- zabstate ---- */

/* A set of addresses as Java's MultipleAddresses shows itself. */
static void write_address_set(zk_json_writer_t *json, const char *key, const zk_member_t *member,
                              bool is_election)
{
    const zk_member_address_t *first = &member->addresses[0];
    int32_t port = port_of(first, is_election);

    zk_json_open_object(json, key);
    zk_json_bool(json, "empty", false);
    write_addresses(json, "all_addresses", member, is_election);
    write_addresses(json, "all_reachable_addresses", member, is_election);
    write_address(json, "one", first->host, port);
    write_address(json, "reachable_address", first->host, port);
    zk_json_open_array(json, "wildcard_addresses");
    for (int32_t i = 0; i < member->addresses_count; i++)
        write_address(json, NULL, "0.0.0.0", port_of(&member->addresses[i], is_election));
    zk_json_close(json);
    zk_json_open_array(json, "all_ports");
    for (int32_t i = 0; i < member->addresses_count; i++)
        zk_json_integer(json, NULL, port_of(&member->addresses[i], is_election));
    zk_json_close(json);
    zk_json_open_array(json, "all_host_strings");
    for (int32_t i = 0; i < member->addresses_count; i++)
        zk_json_text(json, NULL, member->addresses[i].host);
    zk_json_close(json);
    write_addresses(json, "all_reachable_addresses_or_all", member, is_election);
    write_address(json, "reachable_or_one", first->host, port);
    zk_json_close(json);
}

static const char *phase_name(zk_zab_phase_t phase)
{
    switch (phase) {
    case ZK_ZAB_DISCOVERY:
        return "discovery";
    case ZK_ZAB_SYNCHRONIZATION:
        return "synchronization";
    case ZK_ZAB_BROADCAST:
        return "broadcast";
    default:
        return "election";
    }
}

bool zk_command_zabstate(zk_command_t *command, const zk_admin_facts_t *facts)
{
    const zk_zab_t *zab = zk_replica_zab(facts->replica);
    int64_t zxid = zk_replica_shown_zxid(facts->replica);
    zk_json_writer_t *json = &command->json;
    const zk_member_t *self = NULL;
    char text[24];

    if (facts->peer_state != NULL && facts->is_serving)
        self = zk_server_list_find(zk_zab_servers(zab), facts->server_id);
    if (self == NULL) {
        zk_json_bool(json, "voting", false);
        zk_json_text(json, "zabstate", "");
        return false;
    }
    snprintf(text, sizeof(text), "0x%" PRIx64, (uint64_t)zxid);
    zk_json_integer(json, "myid", facts->server_id);
    zk_json_bool(json, "is_leader", strcmp(facts->server_state, "leader") == 0);
    write_address_set(json, "quorum_address", self, false);
    write_address_set(json, "election_address", self, true);
    write_client_address(json, facts, self);
    zk_json_bool(json, "voting", !self->is_observer);
    zk_json_text(json, "last_zxid", text);
    zk_json_integer(json, "zab_epoch", (int64_t)((uint64_t)zxid >> 32));
    zk_json_integer(json, "zab_counter", zxid & INT64_C(0xffffffff));
    zk_json_text(json, "zabstate", phase_name(zk_zab_phase(zab)));
    return false;
}
