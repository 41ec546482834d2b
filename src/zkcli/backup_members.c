/* backup_members.c -- downloads a backup from the first member of the connect string that can send one.
 *
 * A member sends nothing until it has written its snapshot, so a large tree looks like a hung disk.  The requests are
 * therefore hedged: after the timeout the next member is asked too, and the first one that sends bytes is used.  From
 * then on, the same time without a byte is a failure, unless no other member is left.
 *
 * A member whose request was cancelled is asked again.  That ends, because the member that caused it never is. */
#include "zkcli/backup_members.h"

#include <string.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "zkcli/tools.h"

enum { STEP_MS = 100 };

typedef struct member_attempt {
    zk_client_t *client;
    const char *servers;            /* those that the client may use */
    zk_host_t member;               /* once it is connected */
    zk_backup_transfer_t *transfer; /* the same */
    int64_t bytes, progress_ms;     /* when it began, or last received bytes */
    bool is_over;
    struct member_attempt *next;
} member_attempt_t;

typedef struct member_search {
    zk_shell_t *shell;
    const char *name;
    zk_hosts_t *untried;
    member_attempt_t *attempts; /* the latest first */
    int active;
    const char *awaited; /* the member that was asked last, or that has begun to send */
} member_search_t;

static const char *address_of(const zk_host_t *host, apr_pool_t *pool)
{
    return apr_psprintf(pool, strchr(host->name, ':') != NULL ? "[%s]:%d" : "%s:%d", host->name, (int)host->port);
}

static void begin_attempt(member_search_t *search, zk_client_t *client, const char *servers)
{
    member_attempt_t *attempt = apr_palloc(search->shell->scratch, sizeof(*attempt));

    *attempt = (member_attempt_t){
        .client = client, .servers = servers, .progress_ms = plat_monotonic_ms(), .next = search->attempts};
    search->attempts = attempt;
    search->active++;
}

static void end_attempt(member_search_t *search, member_attempt_t *attempt)
{
    if (attempt->transfer != NULL)
        zk_backup_transfer_abandon(attempt->transfer);
    attempt->transfer = NULL;
    search->active -= attempt->is_over ? 0 : 1;
    attempt->is_over = true;
}

static void try_next(member_search_t *search)
{
    zk_shell_t *shell = search->shell;
    const zk_client_options_t options = {.timeout_ms = shell->options.timeout_ms};
    const zk_host_t *hosts = search->untried->items;
    const char *servers = address_of(&hosts[0], shell->scratch);
    zk_client_t *client;

    for (int i = 1; i < search->untried->count; i++)
        servers = apr_pstrcat(shell->scratch, servers, ",", address_of(&hosts[i], shell->scratch), NULL);
    zk_cli_end_progress(shell);
    zk_buffer_printf(&shell->err, "warning: no backup from %s; trying %s\n", search->awaited, servers);
    zk_shell_flush(shell);
    if (zk_connector_create_client(&client, &shell->connector, servers, options, shell->scratch, NULL) != APR_SUCCESS) {
        search->untried->count = 0;
        return;
    }
    zk_client_allow_frames(client, ZK_CLI_ANSWER_BYTES_MAX);
    zk_shell_spell_log(shell, client);
    begin_attempt(search, client, servers);
}

/* The client itself skips members that do not serve, so a failure here leaves none to try. */
static void connect_step(member_search_t *search, member_attempt_t *attempt, int64_t wait_ms)
{
    zk_shell_t *shell = search->shell;
    zk_hosts_t *untried = search->untried;
    zk_host_t *host;

    zk_client_step(attempt->client, wait_ms);
    if (zk_client_state(attempt->client) == ZK_CLIENT_CONNECTING) {
        if (plat_monotonic_ms() - attempt->progress_ms < shell->options.timeout_ms)
            return;
        zk_buffer_printf(&shell->err, "%s: no connection to '%s': %s\n", search->active > 1 ? "warning" : "backup-job",
                         attempt->servers, zk_client_last_failure(attempt->client)->text);
        zk_cli_fail(shell, ZK_CLI_NO_CONNECTION);
        end_attempt(search, attempt);
        untried->count = 0;
        return;
    }
    search->awaited = address_of(zk_client_server(attempt->client), shell->scratch);
    while ((host = zk_hosts_find(untried, zk_client_server(attempt->client))) != NULL) {
        attempt->member = *host;
        *host = untried->items[--untried->count];
    }
    attempt->transfer = zk_backup_transfer_begin(shell, attempt->client, search->name, true);
    attempt->progress_ms = plat_monotonic_ms();
}

static bool is_silent(const member_search_t *search, const member_attempt_t *attempt)
{
    return plat_monotonic_ms() - attempt->progress_ms >= search->shell->options.timeout_ms;
}

static void cancel_others(member_search_t *search, const member_attempt_t *sender)
{
    search->awaited = address_of(&sender->member, search->shell->scratch);
    for (member_attempt_t *other = search->attempts; other != NULL; other = other->next) {
        if (other != sender && other->transfer != NULL)
            search->untried->items[search->untried->count++] = other->member;
        if (other != sender)
            end_attempt(search, other);
    }
}

/* True if ATTEMPT has written the backup. */
static bool transfer_step(member_search_t *search, member_attempt_t *attempt, int64_t wait_ms,
                          zk_cli_backup_summary_t *summary)
{
    zk_backup_transfer_t *transfer = attempt->transfer;
    const bool continues = zk_backup_transfer_step(transfer, wait_ms);

    if (zk_backup_transfer_bytes(transfer) > attempt->bytes) {
        if (attempt->bytes == 0)
            cancel_others(search, attempt);
        attempt->bytes = zk_backup_transfer_bytes(transfer);
        attempt->progress_ms = plat_monotonic_ms();
    }
    if (!continues) {
        attempt->transfer = NULL;
        end_attempt(search, attempt);
        search->shell->failure = ZK_CLI_OK; /* the last member decides the exit code */
        return zk_backup_transfer_finish(transfer, summary) == ZK_CLI_OK;
    }
    if (attempt->bytes > 0 && is_silent(search, attempt) && search->untried->count > 0)
        end_attempt(search, attempt);
    return false;
}

/* All members share the permissions, so a denial is final. */
static bool needs_next(const member_search_t *search)
{
    const int failure = search->shell->failure;

    for (const member_attempt_t *one = search->attempts; one != NULL; one = one->next)
        if (!one->is_over && (one->transfer == NULL || one->bytes > 0 || !is_silent(search, one)))
            return false;
    return search->untried->count > 0 && failure != ZK_CLI_NO_RIGHTS && failure != ZK_CLI_LOGIN_REFUSED;
}

int zk_backup_from_members(zk_shell_t *shell, const char *name, zk_cli_backup_summary_t *summary)
{
    member_search_t search = {.shell = shell, .name = name};
    bool is_written = false;

    ZK_ASSERT(zk_hosts_parse(&search.untried, shell->connect, shell->scratch, NULL) == APR_SUCCESS);
    begin_attempt(&search, shell->client, shell->connect);
    while (search.active > 0 && !plat_interrupt_seen()) {
        for (member_attempt_t *one = search.attempts; one != NULL && !is_written; one = one->next) {
            if (one->transfer != NULL)
                is_written = transfer_step(&search, one, STEP_MS / search.active, summary);
            else if (!one->is_over)
                connect_step(&search, one, STEP_MS / search.active);
        }
        if (!is_written && needs_next(&search) && !plat_interrupt_seen())
            try_next(&search);
    }
    for (member_attempt_t *one = search.attempts; one != NULL; one = one->next) {
        end_attempt(&search, one);
        zk_client_close(one->client);
        if (one->client != shell->client)
            zk_client_destroy(one->client);
    }
    return is_written ? ZK_CLI_OK : ZK_CLI_FAILED;
}
