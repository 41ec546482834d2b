/* roll_call.c -- counts the voters that serve, for a restart of a server that `ok-to-stop` cannot ask.
 *
 * The list of servers is that of its files.  A voter counts if `srvr` says that it leads or follows.  Where no port for
 * that is known, as with the tutorials' lines on one host, it counts if its election port takes a connection. */
#include "zkserver/rolling.h"

#include <string.h>
#include <apr_strings.h>

#include "client/ask.h"
#include "membership/quorum.h"
#include "transport/resolver.h"
#include "transport/wait.h"
#include "zkserver/operator.h"

enum { ASK_MS_MAX = 3000 };

static bool votes(const char *mode)
{
    return mode != NULL && (strcmp(mode, "leader") == 0 || strcmp(mode, "follower") == 0);
}

static bool is_member(const zk_rolling_server_t *server, const zk_member_t *member)
{
    const zk_config_t *config = server->instance->survey.config;
    const zk_member_t *own = config->servers != NULL ? zk_server_list_find(config->servers, config->server_id) : NULL;

    return own != NULL && own->sid == member->sid && !zk_member_has_moved(own, member);
}

static bool takes_votes(const zk_member_t *member, apr_pool_t *scratch)
{
    for (int32_t i = 0; i < member->addresses_count; i++) {
        const zk_member_address_t *place = &member->addresses[i];
        apr_sockaddr_t *address = NULL;
        zk_stream_t stream = {0};

        if (zk_lookup_ask_system(&address, place->host, place->election_port, scratch) == APR_SUCCESS &&
            zk_stream_connect_wait(&stream, address, NULL, place->host, ASK_MS_MAX, scratch) == APR_SUCCESS) {
            zk_stream_close(&stream);
            return true;
        }
    }
    return false;
}

/* Does MEMBER count, which is none of the servers that are restarted?  CONFIG is that of one of them. */
static bool counts_elsewhere(const zk_member_t *member, const zk_config_t *config, apr_pool_t *scratch)
{
    bool has_port = member->client_port > 0 && !zk_member_is_client_local(member);
    int32_t port = has_port ? member->client_port : config->client_port;
    zk_ask_t ask = {.host = zk_member_client_host(member), .port = (uint16_t)port};

    if (port > 0 && (has_port || !zk_operator_shares_host(config->servers, member)))
        zk_ask_servers(&ask, 1, "srvr", ASK_MS_MAX, scratch);
    if (ask.answer != NULL || has_port)
        return votes(zk_ask_line(ask.answer, "Mode: ", scratch)) &&
               zk_ask_line(ask.answer, "Drained: ", scratch) == NULL;
    return takes_votes(member, scratch);
}

const char *zk_rolling_call_roll(const zk_rolling_server_t *server, const zk_rolling_server_t *servers, int count,
                                 apr_pool_t *pool)
{
    const zk_config_t *config = server->instance->survey.config;
    const zk_server_list_t *list = config->servers;
    bool counts[ZK_VOTERS_MAX] = {false};
    const char *missing = "";

    if (list == NULL || zk_quorum_place(list, config->server_id) < 0)
        return NULL;
    for (int32_t i = 0; i < list->voters_count; i++)
        counts[i] = list->voters[i]->sid != config->server_id;
    if (!zk_quorum_reached(list, counts))
        return NULL;
    for (int32_t i = 0; i < list->voters_count; i++) {
        const zk_member_t *voter = list->voters[i];
        int place = 0;

        if (!counts[i])
            continue;
        while (place < count && !is_member(&servers[place], voter))
            place++;
        counts[i] = place < count ? votes(zk_verb_mode(servers[place].instance, pool))
                                  : counts_elsewhere(voter, config, pool);
        if (!counts[i])
            missing = apr_psprintf(pool, "%s, server %" APR_INT64_T_FMT, missing, (apr_int64_t)voter->sid);
    }
    return zk_quorum_reached(list, counts) ? NULL : missing + 2;
}
