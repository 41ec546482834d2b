/* members_command.c -- runs `members`: asks all servers of the ensemble at once for their state.
 *
 * The servers are those listed in /zookeeper/config.  If a line has no client port, the port of this
 * session is tried, unless another server on the same host may have it.  A session by TLS has a port that no line
 * has: it is tried first, with TLS, and the listed ports where it does not answer.  Servers that are still missing are
 * asked at the ports that they have announced to the server of the session (membership/client_ports.h).
 *
 * Without a leader /zookeeper/config cannot be read; then the servers given with -server are asked. */
#include <string.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "client/ask.h"
#include "client/hosts.h"
#include "client/requests.h"
#include "membership/client_ports.h"
#include "tls/tls.h"
#include "wire/code.h"
#include "zkcli/commands.h"
#include "zkcli/members.h"
#include "zkcli/tools.h"

enum { ANSWER_MS_MAX = 1000, SESSION_MS_MAX = 3000, STEP_MS = 100 };

/* Can no server but MEMBER have PORT on its host?  BY_TLS: it is a secure one. */
static bool is_alone(const zk_server_list_t *list, const zk_member_t *member, int32_t port,
                     bool by_tls)
{
    int32_t i;

    for (i = 0; i < list->count; i++) {
        const zk_member_t *other = &list->members[i];
        int32_t listed = by_tls ? other->secure_port : other->client_port;
        bool is_elsewhere = listed > 0 && listed != port;

        if (other != member && !is_elsewhere &&
            strcmp(other->addresses[0].host, member->addresses[0].host) == 0)
            return false;
    }
    return true;
}

/* Where clients reach MEMBER, with the TLS of this session or without; 0 if unknown. */
static int32_t port_of(zk_shell_t *shell, const zk_server_list_t *list, const zk_member_t *member,
                       bool by_tls)
{
    const zk_host_t *connected = zk_client_server(shell->client);
    int32_t own =
        connected != NULL && is_alone(list, member, connected->port, by_tls) ? connected->port : 0;

    if (by_tls && member->secure_port > 0)
        return zk_member_secure_host(member) != NULL ? member->secure_port : 0;
    if (by_tls)
        return member->sid < 0 ? member->client_port : own; /* below 0: as given with -server */
    if (zk_member_is_client_local(member) || zk_member_needs_tls(member))
        return 0;
    return member->client_port > 0 ? member->client_port : shell->connector.layer == NULL ? own : 0;
}

/* The port of MEMBER among those ANNOUNCED; 0 if that is unknown, or was tried already. */
static int32_t announced_port_of(zk_shell_t *shell, const zk_server_list_t *list, const zk_member_t *member,
                                 const zk_client_ports_t *announced, bool by_tls)
{
    int32_t port = zk_client_ports_find(announced, list, member, by_tls);

    if ((by_tls ? member->secure_port : member->client_port) > 0)
        return 0;
    return port != port_of(shell, list, member, by_tls) ? port : 0;
}

/* Ask the servers without an answer, BY_TLS or not; at the ports that they have ANNOUNCED, unless that is NULL. */
static void ask_rest(zk_shell_t *shell, const zk_server_list_t *list, zk_member_answer_t *answers,
                     const zk_client_ports_t *announced, bool by_tls)
{
    zk_ask_t *asks = apr_pcalloc(shell->scratch, (apr_size_t)(list->count + 1) * sizeof(*asks));
    int32_t *places = apr_palloc(shell->scratch, (apr_size_t)(list->count + 1) * sizeof(*places));
    int count = 0;
    int32_t i;

    for (i = 0; i < list->count; i++) {
        const char *secure_host = by_tls ? zk_member_secure_host(&list->members[i]) : NULL;
        const char *host = secure_host != NULL ? secure_host : zk_member_client_host(&list->members[i]);
        int32_t port = announced != NULL ? announced_port_of(shell, list, &list->members[i], announced, by_tls)
                                         : port_of(shell, list, &list->members[i], by_tls);

        if (port == 0 || answers[i].mode != NULL)
            continue;
        answers[i].address = apr_psprintf(
            shell->scratch, strchr(host, ':') != NULL ? "[%s]:%d" : "%s:%d", host, (int)port);
        asks[count].host = host;
        asks[count].port = (uint16_t)port;
        asks[count].layer = by_tls ? shell->connector.layer : NULL;
        places[count++] = i;
    }
    zk_ask_servers(asks, count, "srvr", ANSWER_MS_MAX, shell->scratch);
    for (i = 0; i < count; i++) {
        zk_member_answer_t *answer = &answers[places[i]];

        if (asks[i].answer != NULL)
            zk_cli_read_member(answer, asks[i].answer, shell->scratch);
        else
            answer->why = apr_pstrcat(shell->scratch, "unreachable: ", asks[i].why.text, NULL);
    }
}

/* Fill ANNOUNCED from the server of the session; false if it has none to tell.  A Java server is not asked: it would
 * close the connection with bytes unread. */
static bool learn_ports(zk_shell_t *shell, const zk_server_list_t *list, zk_client_ports_t *announced)
{
    const zk_host_t *connected = zk_client_server(shell->client);
    zk_ask_t first = {.layer = shell->connector.layer};
    zk_ask_t second;

    if (connected == NULL)
        return false;
    first.host = connected->name;
    first.port = connected->port;
    second = first;
    zk_ask_servers(&first, 1, "srvr", ANSWER_MS_MAX, shell->scratch);
    if (first.answer == NULL || strstr(first.answer, "-paddock-") == NULL)
        return false;
    zk_ask_servers(&second, 1, ZK_CLIENT_PORTS_QUESTION, ANSWER_MS_MAX, shell->scratch);
    zk_client_ports_parse(announced, list, second.answer != NULL ? second.answer : "");
    return announced->count > 0;
}

/* Is a server without an answer one that may have announced a port? */
static bool may_find_more(const zk_shell_t *shell, const zk_server_list_t *list, const zk_member_answer_t *answers)
{
    for (int32_t i = 0; i < list->count; i++)
        if (answers[i].mode == NULL && list->members[i].sid >= 0 &&
            (list->members[i].client_port < 0 || shell->connector.layer != NULL))
            return true;
    return false;
}

static void ask_members(zk_shell_t *shell, const zk_server_list_t *list,
                        zk_member_answer_t *answers)
{
    zk_client_ports_t announced;

    for (int32_t i = 0; i < list->count; i++)
        answers[i].why = zk_member_needs_tls(&list->members[i])
                             ? "its line in the list has only a secure port; ask with --tls"
                             : "its line in the list has no address at which clients reach it";
    if (shell->connector.layer != NULL)
        ask_rest(shell, list, answers, NULL, true);
    ask_rest(shell, list, answers, NULL, false);
    if (!may_find_more(shell, list, answers) || !learn_ports(shell, list, &announced))
        return;
    if (shell->connector.layer != NULL)
        ask_rest(shell, list, answers, &announced, true);
    ask_rest(shell, list, answers, &announced, false);
}

/* Wait for a session until every server was tried twice, SESSION_MS_MAX at most. */
static bool await_session(zk_shell_t *shell)
{
    zk_client_t *client = shell->client;
    int64_t end_ms = plat_monotonic_ms() + SESSION_MS_MAX;

    while (zk_client_state(client) == ZK_CLIENT_CONNECTING && zk_client_failed_rounds(client) < 2 &&
           plat_monotonic_ms() < end_ms)
        zk_client_step(client, STEP_MS);
    return zk_cli_is_connected(shell);
}

/* Make a list of the servers given with -server.  Their ids are unknown, and they are entered as
 * observers, so that no quorum is computed from them. */
static zk_server_list_t *list_connected(zk_shell_t *shell)
{
    zk_hosts_t *hosts = NULL;
    zk_member_t *members;
    zk_note_t note;
    int i;

    if (zk_hosts_parse(&hosts, shell->connect, shell->scratch, &note) != APR_SUCCESS)
        return NULL;
    members = apr_pcalloc(shell->scratch, (apr_size_t)hosts->count * sizeof(*members));
    for (i = 0; i < hosts->count; i++) {
        zk_member_address_t *address = apr_pcalloc(shell->scratch, sizeof(*address));

        address->host = hosts->items[i].name;
        members[i] = (zk_member_t){.sid = i - hosts->count,
                                   .is_observer = true,
                                   .addresses_count = 1,
                                   .addresses = address,
                                   .client_host = hosts->items[i].name,
                                   .client_port = hosts->items[i].port};
    }
    return zk_server_list_create(members, hosts->count, false, 0);
}

static int show(zk_shell_t *shell, const zk_arguments_t *arguments,
                const zk_server_list_t *list, bool is_whole)
{
    zk_member_answer_t *answers =
        apr_pcalloc(shell->scratch, (apr_size_t)(list->count + 1) * sizeof(*answers));

    ask_members(shell, list, answers);
    if (zk_arguments_has(arguments, "json"))
        zk_cli_print_members_json(&shell->out, list, answers, shell->scratch);
    else
        zk_cli_print_members(&shell->out, list, answers, shell->scratch);
    if (is_whole) {
        zk_cli_warn_of_members(&shell->err, list, answers);
        return ZK_CLI_OK;
    }
    zk_cli_complain(shell, "no session, so the list of servers is not known: "
                           "these are the servers that zkcli was given");
    return zk_cli_fail_unconnected(shell);
}

int zk_cli_run_members(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    bool has_session = await_session(shell);
    zk_server_list_t *list = NULL;
    zk_note_t note = {""};
    zk_str_t data;
    int32_t code;
    int exit_code;

    if (has_session) {
        code = zk_client_get_config(shell->client, false, &data, NULL, shell->arena);
        if (code != ZK_CODE_OK)
            return zk_cli_finish(shell, code, "/zookeeper/config");
        if (zk_str_size(data) == 0)
            return zk_cli_complain(shell, "this server runs alone: there is no list of servers");
        if (zk_server_list_parse(&list, data, true, &note) != APR_SUCCESS)
            return zk_cli_complain(shell, note.text);
    } else {
        list = list_connected(shell);
        if (list == NULL)
            return zk_cli_finish(shell, ZK_CODE_CONNECTION_LOSS, "/zookeeper/config");
    }
    exit_code = show(shell, arguments, list, has_session);
    zk_server_list_release(list);
    return exit_code;
}
