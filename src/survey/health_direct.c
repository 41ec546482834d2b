/* health_direct.c -- sends `srvr` to the client ports of members that have not reported over the links between servers.
 *
 * This covers ZooKeeper, older releases, members behind such a leader, and members without a leader.  A member's port
 * comes from its line in the server list, or else from its announcement (membership/client_ports.h).  The last resort
 * is the caller's own port number, if no other member on that host could have it. */
#include "survey/health.h"

#include <apr_strings.h>

#include "client/ask.h"

static int32_t listed_port(const zk_member_t *member, bool is_secure)
{
    return is_secure ? member->secure_port : member->client_port;
}

static bool is_ambiguous(const zk_health_t *health, const zk_member_t *member, int32_t port, bool is_secure)
{
    for (int32_t i = 0; i < health->count; i++) {
        const zk_member_t *other = health->members[i].member;
        int32_t listed = listed_port(other, is_secure);

        if (other != member && (listed <= 0 || listed == port) &&
            strcmp(other->addresses[0].host, member->addresses[0].host) == 0)
            return true;
    }
    return false;
}

/* The secure or plain client port of ITEM; 0 if it is unknown, or other machines cannot reach it. */
static int32_t find_port(const zk_health_t *health, const zk_health_member_t *item, const zk_health_access_t *access,
                         bool is_secure)
{
    const zk_member_t *member = item->member;
    int32_t port = listed_port(member, is_secure);

    if (port > 0)
        return (is_secure ? zk_member_secure_host(member) == NULL : zk_member_is_client_local(member)) ? 0 : port;
    if (access->announced != NULL && health->list != NULL &&
        (port = zk_client_ports_find(access->announced, health->list, member, is_secure)) > 0)
        return port;
    port = is_secure ? access->secure_port : zk_member_needs_tls(member) ? 0 : access->plain_port;
    return port > 0 && (item == health->origin || !is_ambiguous(health, member, port, is_secure)) ? port : 0;
}

/* Set the address of ITEM; false if it has no known port of this kind. */
static bool locate(const zk_health_t *health, zk_health_member_t *item, const zk_health_access_t *access,
                   bool is_secure)
{
    const char *secure_host = is_secure ? zk_member_secure_host(item->member) : NULL;
    int32_t port = find_port(health, item, access, is_secure);

    if (port == 0)
        return false;
    item->host = secure_host != NULL ? secure_host : zk_member_client_host(item->member);
    item->port = port;
    return true;
}

/* True if ITEM has a link to another member, but could not report. */
static bool is_connected(const zk_health_member_t *item)
{
    return item->code == ZK_SURVEY_UNABLE || item->code < 0;
}

/* Query the members for which IS_DONE is false, and set it for those that respond. */
static void query_ports(zk_health_t *health, const zk_health_access_t *access, bool is_secure, bool *is_done)
{
    zk_ask_t *asks = apr_pcalloc(health->pool, (apr_size_t)(health->count + 1) * sizeof(*asks));
    int32_t *places = apr_pcalloc(health->pool, (apr_size_t)(health->count + 1) * sizeof(*places));
    int count = 0, responded = 0;

    for (int32_t i = 0; i < health->count; i++) {
        zk_health_member_t item = health->members[i];

        if (is_done[i] || (is_secure && access->tls == NULL) || !locate(health, &item, access, is_secure))
            continue;
        asks[count] = (zk_ask_t){.host = item.host, .port = (uint16_t)item.port};
        asks[count].layer = is_secure ? access->tls : NULL;
        places[count++] = i;
    }
    if (count > 0)
        zk_ask_servers(asks, count, "srvr", access->timeout_ms, health->pool);
    for (int i = 0; i < count; i++) {
        zk_health_member_t *item = &health->members[places[i]];

        if (asks[i].answer == NULL) {
            item->is_down = !is_connected(item);
            item->why = apr_pstrcat(health->pool, "unreachable: ", asks[i].why.text, NULL);
            continue;
        }
        zk_health_read_srvr(item, asks[i].answer, health->pool);
        item->host = asks[i].host;
        item->port = asks[i].port;
        is_done[places[i]] = item->mode != NULL;
        asks[responded] = asks[i];
        places[responded++] = places[i];
    }
    if (responded == 0 || !access->reads_lists)
        return;
    zk_ask_servers(asks, responded, "conf", access->timeout_ms, health->pool);
    for (int i = 0; i < responded; i++) {
        const char *list = asks[i].answer != NULL ? strstr(asks[i].answer, "membership:") : NULL;

        if (list != NULL && (list = strchr(list, '\n')) != NULL)
            health->members[places[i]].servers = list + 1;
    }
}

void zk_health_query_direct(zk_health_t *health, const zk_health_access_t *access)
{
    bool *is_done = apr_pcalloc(health->pool, (apr_size_t)health->count + 1);

    for (int32_t i = 0; i < health->count; i++) {
        zk_health_member_t *item = &health->members[i];

        if (!locate(health, item, access, access->prefers_tls))
            (void)locate(health, item, access, !access->prefers_tls);
        if (access->announced != NULL && health->list != NULL)
            item->secure_port = zk_client_ports_find(access->announced, health->list, item->member, true);
        is_done[i] = item->code == ZK_CODE_OK;
        if (!is_done[i] && !item->is_down)
            item->why = item->port > 0 ? "cannot be asked without TLS: it has only a secure port"
                                       : "cannot be asked: its line in the server list has no reachable client port";
    }
    query_ports(health, access, access->prefers_tls, is_done);
    query_ports(health, access, !access->prefers_tls, is_done);
}
