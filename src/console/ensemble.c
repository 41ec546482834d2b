/* ensemble.c -- asks all servers of the ensemble for their state, while somebody looks at it.
 *
 * Every server answers `srvr` at its port for clients, Java servers too, and no configuration forbids that.  `conf`,
 * which tells the server's own list of members, is often forbidden; without it the lists cannot be compared.
 *
 * A line of the list need not have the client port.  Then the one that the member has announced is taken
 * (membership/client_ports.h), else that of this server, unless another member has the same host.  A member whose
 * line leaves only its secure port is asked there, with this server's certificate for clients. */
#include "console/console_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "admin/environment.h"
#include "client/ask.h"
#include "membership/server_list.h"

enum { ANSWER_MS_MAX = 1000, LOOKED_MS = 10000, PAUSE_MS = 2000, COMPARE_MS = 30000 };

static void copy_text(char *to, size_t size, const char *from)
{
    snprintf(to, size, "%s", from != NULL ? from : "");
}

static int64_t number_of(const char *answer, const char *key, int base, apr_pool_t *pool)
{
    const char *text = zk_ask_line(answer, key, pool);

    return text != NULL ? (int64_t)strtoll(text, NULL, base) : 0;
}

/* Name the software of the version line TEXT: "Paddock 0.1.0", "ZooKeeper 3.9.5". */
static void name_software(zk_console_member_t *member, const char *text)
{
    const char *own = text != NULL ? strstr(text, "-paddock-") : NULL;

    if (text == NULL)
        return;
    if (own != NULL)
        text = own + strlen("-paddock-");
    snprintf(member->version, sizeof(member->version), "%s %.*s",
             own != NULL ? "Paddock" : "ZooKeeper", (int)strcspn(text, "-, "), text);
}

void zk_console_read_member(zk_console_member_t *member, const char *answer, apr_pool_t *pool)
{
    const char *mode = zk_ask_line(answer, "Mode: ", pool);
    const char *latency = zk_ask_line(answer, "Latency min/avg/max: ", pool);

    if (mode == NULL) {
        copy_text(member->why, sizeof(member->why),
                  "it runs, and does not serve clients: it looks for a leader");
        return;
    }
    member->has_answered = true;
    copy_text(member->mode, sizeof(member->mode), mode);
    name_software(member, zk_ask_line(answer, "Zookeeper version: ", pool));
    member->zxid = number_of(answer, "Zxid: ", 16, pool);
    member->connections = number_of(answer, "Connections: ", 10, pool);
    member->outstanding = number_of(answer, "Outstanding: ", 10, pool);
    member->znodes = number_of(answer, "Node count: ", 10, pool);
    member->received = number_of(answer, "Received: ", 10, pool);
    if (latency != NULL && (latency = strchr(latency, '/')) != NULL) {
        member->latency_ms = strtod(latency + 1, NULL);
        latency = strchr(latency + 1, '/');
        member->latency_max_ms = latency != NULL ? (int64_t)strtoll(latency + 1, NULL, 10) : 0;
    }
}

void zk_console_note_servers(zk_console_member_t *member, const char *text)
{
    zk_buffer_t plain = ZK_BUFFER_INIT;
    uint8_t digest[PLAT_DIGEST_BYTES_MAX];
    zk_server_list_t *list = NULL;
    size_t size = 0;
    zk_note_t note;

    if (zk_server_list_parse(&list, zk_str(text), true, &note) != APR_SUCCESS)
        return;
    for (int32_t i = 0; i < list->count; i++) {
        const zk_member_t *one = &list->members[i];

        zk_buffer_printf(&plain, "%" PRId64 " %d", one->sid, one->is_observer);
        for (int32_t j = 0; j < one->addresses_count; j++)
            zk_buffer_printf(&plain, " %s %u %u", one->addresses[j].host,
                             one->addresses[j].quorum_port, one->addresses[j].election_port);
        zk_buffer_append(&plain, "\n", 1);
    }
    zk_server_list_release(list);
    if (plat_digest_kind(PLAT_DIGEST_SHA256, zk_buffer_bytes(&plain), zk_buffer_size(&plain),
                         digest, &size) == APR_SUCCESS)
        for (size_t i = 0; i < 16; i++)
            snprintf(member->servers + 2 * i, 3, "%02x", digest[i]);
    zk_buffer_free(&plain);
}

/* ---- who is to be asked ---- */

static bool is_alone(const zk_server_list_t *list, const zk_member_t *member)
{
    for (int32_t i = 0; i < list->count; i++)
        if (&list->members[i] != member &&
            strcmp(list->members[i].addresses[0].host, member->addresses[0].host) == 0)
            return false;
    return true;
}

static void add_member(zk_console_ensemble_t *ensemble, const zk_server_list_t *list,
                       const zk_member_t *from, const zk_console_server_t *server, int32_t own_port)
{
    int32_t announced = zk_client_ports_find(&server->client_ports, list, from, false);
    zk_console_member_t *member = &ensemble->members[ensemble->count++];

    member->sid = from->sid;
    member->is_self = from->sid == server->sid;
    member->is_voter = !from->is_observer;
    copy_text(member->host, sizeof(member->host), zk_member_client_host(from));
    member->port = from->client_port;
    if (zk_member_needs_tls(from) && (announced == 0 || from->client_port >= 0)) {
        copy_text(member->host, sizeof(member->host), zk_member_secure_host(from));
        member->port = from->secure_port;
        member->is_secure = true;
    } else if (zk_member_is_client_local(from) && !member->is_self)
        member->port = 0;
    else if (member->port <= 0 && announced != 0)
        member->port = announced;
    else if (member->port <= 0)
        member->port = own_port > 0 && (member->is_self || is_alone(list, from)) ? own_port : 0;
}

/* Enter the members of the list in force. */
static void list_members(zk_console_t *console, const zk_console_server_t *server,
                         zk_console_ensemble_t *ensemble)
{
    zk_server_list_t *list = NULL;
    int32_t port = console->config->client_port;
    zk_note_t note;

    if (server->servers == NULL ||
        zk_server_list_parse(&list, zk_str(server->servers), true, &note) != APR_SUCCESS) {
        ensemble->members[ensemble->count++] = (zk_console_member_t){
            .sid = -1, .host = "localhost", .port = port, .is_self = true, .is_voter = true};
        ensemble->voters = 1;
        return;
    }
    for (int32_t i = 0; i < list->count && ensemble->count < ZK_CONSOLE_MEMBERS_MAX; i++)
        add_member(ensemble, list, &list->members[i], server, port);
    ensemble->voters = list->voters_count;
    ensemble->is_hierarchical = list->is_hierarchical;
    zk_server_list_release(list);
}

/* ---- asking ---- */

/* What the others would hear from this server. */
static void describe_self(zk_console_member_t *member, const zk_console_server_t *server)
{
    if (server->servers != NULL)
        zk_console_note_servers(member, server->servers);
    if (!server->is_serving) {
        copy_text(member->why, sizeof(member->why), "it looks for a leader");
        return;
    }
    member->has_answered = true;
    copy_text(member->mode, sizeof(member->mode), server->role);
    name_software(member, zk_environment_version());
    member->zxid = server->zxid;
    member->connections = server->connections;
    member->outstanding = server->outstanding;
    member->znodes = server->znodes;
    member->received = server->received;
    member->latency_max_ms = server->latency_max_ms;
    if (server->latency_count > 0)
        member->latency_ms = (double)server->latency_total_ms / (double)server->latency_count;
}

/* TLS (NULL: none) is for the secure ports. */
static void ask_others(zk_console_ensemble_t *ensemble, zk_tls_t *tls, bool compares, apr_pool_t *pool)
{
    zk_ask_t asks[ZK_CONSOLE_MEMBERS_MAX];
    zk_console_member_t *asked[ZK_CONSOLE_MEMBERS_MAX];
    int count = 0;

    memset(asks, 0, sizeof(asks));
    for (int32_t i = 0; i < ensemble->count; i++) {
        zk_console_member_t *member = &ensemble->members[i];

        if (member->port == 0)
            copy_text(member->why, sizeof(member->why),
                      "its line in the list of servers has no port at which clients reach it");
        if (member->port == 0 || (member->is_self && ensemble->count == 1))
            continue;
        if (member->is_secure && tls == NULL) {
            copy_text(member->why, sizeof(member->why), "it takes only TLS, for which this server has no certificate");
            continue;
        }
        asks[count].layer = member->is_secure ? zk_tls_layer(tls) : NULL;
        asks[count].host = member->host;
        asks[count].port = (uint16_t)member->port;
        asked[count++] = member;
    }
    zk_ask_servers(asks, count, "srvr", ANSWER_MS_MAX, pool);
    for (int i = 0; i < count; i++) {
        if (asks[i].answer != NULL && !asked[i]->is_self)
            zk_console_read_member(asked[i], asks[i].answer, pool);
        else if (!asked[i]->is_self)
            copy_text(asked[i]->why, sizeof(asked[i]->why), asks[i].why.text);
    }
    if (!compares)
        return;
    zk_ask_servers(asks, count, "conf", ANSWER_MS_MAX, pool);
    for (int i = 0; i < count; i++) {
        const char *list = asks[i].answer != NULL ? strstr(asks[i].answer, "membership:") : NULL;

        if (list != NULL && (list = strchr(list, '\n')) != NULL)
            zk_console_note_servers(asked[i], list + 1);
    }
}

/* Take the digests of lists over from the last state, if they are new enough; else returns true. */
static bool must_compare(zk_console_t *console, zk_console_ensemble_t *ensemble)
{
    const zk_console_ensemble_t *last = &console->ensemble; /* only this thread changes it */
    int64_t now_ms = plat_monotonic_ms();

    if (last->compared_ms == 0 || now_ms - last->compared_ms > COMPARE_MS ||
        last->count != ensemble->count) {
        ensemble->compared_ms = now_ms;
        return true;
    }
    ensemble->compared_ms = last->compared_ms;
    for (int32_t i = 0; i < ensemble->count; i++)
        memcpy(ensemble->members[i].servers, last->members[i].servers,
               sizeof(last->members[i].servers));
    return false;
}

void zk_console_ask_ensemble(zk_console_t *console)
{
    zk_console_ensemble_t *ensemble = zk_calloc(1, sizeof(*ensemble));
    zk_console_server_t *server = zk_console_ask_server(console);
    apr_pool_t *pool;

    if (server != NULL) {
        apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL);
        list_members(console, server, ensemble);
        ask_others(ensemble, console->config->client_tls, must_compare(console, ensemble), pool);
        for (int32_t i = 0; i < ensemble->count; i++)
            if (ensemble->members[i].is_self)
                describe_self(&ensemble->members[i], server);
        ensemble->asked_ms = plat_monotonic_ms();
        apr_pool_destroy(pool);
        zk_console_release(&server->question);
        zk_console_lock(console);
        console->ensemble = *ensemble;
        (void)apr_thread_cond_broadcast(console->changed);
        zk_console_unlock(console);
    }
    zk_free(ensemble);
}

void zk_console_tend_ensemble(zk_console_t *console)
{
    int64_t now_ms = plat_monotonic_ms();
    bool is_due;

    zk_console_lock(console);
    is_due = console->looked_ms != 0 && now_ms - console->looked_ms < LOOKED_MS &&
             (console->ensemble.asked_ms == 0 ||
              now_ms - console->ensemble.asked_ms >= PAUSE_MS - PAUSE_MS / 10);
    zk_console_unlock(console);
    if (is_due)
        zk_console_ask_ensemble(console);
}
