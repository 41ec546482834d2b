/* backup_members.c -- downloads a backup from the first member of the connect string that can send one.
 *
 * A member sends nothing until it has written its snapshot, so a large tree looks like a hung disk.  A member that
 * sends nothing in time is therefore asked again after the others, and the time for the first byte doubles.  After the
 * first byte, the timeout without another one is a failure.  The only remaining member has no time limit. */
#include "zkcli/backup/backup_members.h"

#include <apr_strings.h>

#include "base/host.h"
#include "base/plat.h"
#include "zkcli/tools.h"

enum { STEP_MS = 100 };

typedef struct member_search {
    zk_shell_t *shell;
    zk_hosts_t *untried;
    zk_hosts_t *slow;    /* the members to ask again */
    const char *servers; /* those that the current client may use */
    const char *asked;   /* the member that was asked last */
    int64_t first_byte_ms;
} member_search_t;

/* The client itself skips members that do not serve, so a failure here leaves none untried. */
static bool await_connection(member_search_t *search, zk_client_t *client)
{
    zk_shell_t *shell = search->shell;
    const int64_t deadline_ms = plat_monotonic_ms() + shell->options.timeout_ms;

    while (zk_client_state(client) == ZK_CLIENT_CONNECTING && !plat_interrupt_seen()) {
        if (plat_monotonic_ms() >= deadline_ms) {
            zk_buffer_printf(&shell->err, "%s: no connection to '%s': %s\n",
                             search->slow->count > 0 ? "warning" : "backup-job", search->servers,
                             zk_client_last_failure(client)->text);
            zk_cli_fail(shell, ZK_CLI_NO_CONNECTION);
            search->untried->count = 0;
            return false;
        }
        zk_client_step(client, STEP_MS);
    }
    return !plat_interrupt_seen();
}

/* True if TRANSFER is complete or has failed; false after a timeout or an interrupt. */
static bool await_transfer(const member_search_t *search, zk_backup_transfer_t *transfer)
{
    const bool is_last = search->untried->count + search->slow->count == 0;
    int64_t deadline_ms = plat_monotonic_ms() + search->first_byte_ms;
    int64_t bytes = 0;

    while (zk_backup_transfer_step(transfer, STEP_MS)) {
        if (zk_backup_transfer_bytes(transfer) > bytes)
            deadline_ms = plat_monotonic_ms() + search->shell->options.timeout_ms;
        bytes = zk_backup_transfer_bytes(transfer);
        if (plat_interrupt_seen() || (!is_last && plat_monotonic_ms() >= deadline_ms))
            return false;
    }
    return true;
}

/* True if the member to which CLIENT is connected has sent a backup to the file NAME. */
static bool download(member_search_t *search, zk_client_t *client, const char *name, zk_cli_backup_summary_t *summary)
{
    zk_shell_t *shell = search->shell;
    const zk_host_t *connected = zk_client_server(client);
    zk_host_t member = {0}, *host;
    zk_backup_transfer_t *transfer;

    search->asked = zk_host_with_port(connected->name, connected->port, shell->scratch);
    while ((host = zk_hosts_find(search->untried, connected)) != NULL) {
        member = *host; /* its name outlives CLIENT */
        *host = search->untried->items[--search->untried->count];
    }
    transfer = zk_backup_transfer_begin(shell, client, name, true);
    if (await_transfer(search, transfer)) {
        shell->failure = ZK_CLI_OK; /* the last member decides the exit code */
        return zk_backup_transfer_finish(transfer, summary) == ZK_CLI_OK;
    }
    if (zk_backup_transfer_bytes(transfer) == 0 && member.name != NULL) {
        search->slow->items[search->slow->count++] = member;
        search->first_byte_ms *= 2;
    }
    zk_backup_transfer_abandon(transfer);
    return false;
}

/* A client for the remaining members; NULL if the search is over.  All members share the permissions, so a denial is
 * final. */
static zk_client_t *next_client(member_search_t *search)
{
    zk_shell_t *shell = search->shell;
    const zk_client_options_t options = {.timeout_ms = shell->options.timeout_ms};
    zk_hosts_t *untried = search->untried;
    zk_client_t *client;

    if (untried->count == 0)
        while (search->slow->count > 0)
            untried->items[untried->count++] = search->slow->items[--search->slow->count];
    if (untried->count == 0 || shell->failure == ZK_CLI_NO_RIGHTS || shell->failure == ZK_CLI_LOGIN_REFUSED ||
        plat_interrupt_seen())
        return NULL;
    search->servers = "";
    for (int i = 0; i < untried->count; i++) {
        const char *address = zk_host_with_port(untried->items[i].name, untried->items[i].port, shell->scratch);

        search->servers = apr_pstrcat(shell->scratch, search->servers, i > 0 ? "," : "", address, NULL);
    }
    zk_cli_end_progress(shell);
    zk_buffer_printf(&shell->err, "warning: no backup from %s; trying %s\n", search->asked, search->servers);
    zk_shell_flush(shell);
    if (zk_connector_create_client(&client, &shell->connector, search->servers, options, shell->scratch, NULL) !=
        APR_SUCCESS)
        return NULL;
    zk_client_allow_frames(client, ZK_CLI_ANSWER_BYTES_MAX);
    zk_shell_spell_log(shell, client);
    return client;
}

int zk_backup_from_members(zk_shell_t *shell, const char *name, zk_cli_backup_summary_t *summary)
{
    member_search_t search = {.shell = shell, .servers = shell->connect, .first_byte_ms = shell->options.timeout_ms};

    ZK_ASSERT(zk_hosts_parse(&search.untried, shell->connect, shell->scratch, NULL) == APR_SUCCESS);
    ZK_ASSERT(zk_hosts_parse(&search.slow, shell->connect, shell->scratch, NULL) == APR_SUCCESS);
    search.slow->count = 0; /* with room for every member */
    for (zk_client_t *client = shell->client; client != NULL; client = next_client(&search)) {
        const bool is_written = await_connection(&search, client) && download(&search, client, name, summary);

        zk_client_close(client);
        if (client != shell->client)
            zk_client_destroy(client);
        if (is_written)
            return ZK_CLI_OK;
    }
    return ZK_CLI_FAILED;
}
