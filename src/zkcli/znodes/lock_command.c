/* lock_command.c -- runs a command while zkcli holds a lock: lock and elect.
 *
 * client/lock.h has the lock's rules, and says until when it is safe.  That time is the command's deadline, which
 * base/plat_command.h keeps without this thread. */
#include <apr_strings.h>

#include "base/plat_command.h"
#include "base/value.h"
#include "client/lock.h"
#include "client/requests.h"
#include "wire/code.h"
#include "zkcli/commands.h"
#include "zkcli/tools.h"

/* Exit codes beside the command's own, as those of timeout(1) and the shells. */
enum { EXIT_TIMED_OUT = 124, EXIT_LOST = 125, EXIT_NOT_STARTED = 126, EXIT_NOT_FOUND = 127 };

enum { STEP_MS = 200, RELEASE_MS = 5000, SECONDS_MAX = 366 * 24 * 3600 };

/* Sixteenths of the session timeout.  A command begins only with time for a report to the leader (client/contacts.h), a
 * check and its grace. */
enum { GRACE_PARTS = 2, START_PARTS = 7 };

typedef struct holding {
    zk_shell_t *shell;
    const char *const *argv;
    zk_lock_options_t options;
    zk_lock_t *lock;
    const zk_lock_status_t *status;
    int64_t patience_ms; /* -t; negative: no limit */
    int64_t min_hold_ms;
    bool skips;
    bool stands_again;
    bool waits_for_servers;
    bool is_repeated; /* this attempt is to be followed by another */
} holding_t;

static int64_t parts_ms(const holding_t *holding, int parts)
{
    return (int64_t)zk_client_timeout_ms(holding->shell->client) * parts / 16;
}

static void begin_patience(holding_t *holding)
{
    holding->options.give_up_ms = holding->patience_ms < 0 ? INT64_MAX : plat_monotonic_ms() + holding->patience_ms;
}

static bool on_event(void *baton, const zk_client_event_t *event)
{
    zk_lock_take_event(((holding_t *)baton)->lock, event);
    return true;
}

static void wake(void *client)
{
    zk_client_wake(client);
}

/* Wait for the server, and let the lock act on what has come. */
static void step(holding_t *holding)
{
    zk_client_t *client = holding->shell->client;
    zk_lock_state_t state = holding->status->state;
    int64_t left_ms = zk_lock_step(holding->lock) - plat_monotonic_ms();

    if (holding->status->state != state)
        return;
    zk_client_step(client, left_ms < 0 ? 0 : left_ms < STEP_MS ? left_ms : STEP_MS);
    holding->waits_for_servers = holding->waits_for_servers || zk_client_session_id(client) != 0;
    zk_lock_skip_silent_server(holding->lock);
}

/* ---- one attempt ---- */

static bool may_start(const holding_t *holding)
{
    return holding->status->state == ZK_LOCK_HELD &&
           holding->status->safe_until_ms - plat_monotonic_ms() >= parts_ms(holding, START_PARTS);
}

/* Report why the command has not begun; returns the exit code. */
static int fail_waiting(holding_t *holding, bool was_held)
{
    zk_shell_t *shell = holding->shell;
    int32_t code = holding->status->state == ZK_LOCK_WAITING ? ZK_CODE_CONNECTION_LOSS : holding->status->code;

    holding->is_repeated = (was_held || code == ZK_CODE_SESSION_EXPIRED) && code != ZK_CODE_AUTH_FAILED &&
                           plat_monotonic_ms() < holding->options.give_up_ms;
    if (holding->is_repeated)
        return ZK_CLI_OK;
    if (code == ZK_CODE_OPERATION_TIMEOUT) {
        const char *blocker = zk_lock_blocker(holding->lock);

        if (holding->skips)
            return ZK_CLI_OK;
        zk_buffer_printf(&shell->err, "%s is held by another client%s%s\n", holding->options.path,
                         blocker != NULL ? "; waited for " : "", blocker != NULL ? blocker : "");
        return EXIT_TIMED_OUT;
    }
    if (code != ZK_CODE_NODE_EXISTS)
        return zk_cli_finish(shell, code, holding->options.path);
    return zk_cli_complain(shell, "the sequence numbers of this lock are used up; delete its znode while it is free");
}

static int fail_starting(const holding_t *holding, apr_status_t rv)
{
    zk_note_t note;

    zk_note(&note, rv, "cannot run '%s'", holding->argv[0]);
    zk_buffer_printf(&holding->shell->err, "%s\n", note.text);
    return APR_STATUS_IS_ENOENT(rv) ? EXIT_NOT_FOUND : EXIT_NOT_STARTED;
}

static int fail_holding(holding_t *holding)
{
    int32_t code = holding->status->code;
    const char *why = code == ZK_CODE_NO_NODE           ? "its znode was deleted"
                      : code == ZK_CODE_SESSION_EXPIRED ? "the session has ended"
                      : code == ZK_CODE_OK || code == ZK_CODE_CONNECTION_LOSS
                          ? "no server has confirmed it in time"
                          : apr_psprintf(holding->shell->scratch, "a server has answered %d", (int)code);

    zk_buffer_printf(&holding->shell->err, "%s is lost: %s; the command was stopped\n", holding->options.path, why);
    holding->is_repeated = holding->stands_again;
    begin_patience(holding);
    return EXIT_LOST;
}

static int run_command(holding_t *holding)
{
    zk_shell_t *shell = holding->shell;
    const char *token = apr_psprintf(shell->scratch, "%" APR_INT64_T_FMT, (apr_int64_t)holding->status->token);
    const char *const variables[] = {"PADDOCK_FENCING_TOKEN", token, "PADDOCK_LOCK_ZNODE", zk_lock_znode(holding->lock),
                                     NULL};
    plat_command_options_t options = {holding->argv,  variables, holding->status->safe_until_ms,
                                      parts_ms(holding, GRACE_PARTS), wake, shell->client};
    apr_status_t rv = plat_command_start(&options, shell->scratch);
    int64_t hold_until_ms = plat_monotonic_ms() + holding->min_hold_ms;
    plat_command_end_t end;

    if (rv != APR_SUCCESS)
        return fail_starting(holding, rv);
    while (!plat_command_has_ended(&end)) {
        int64_t deadline_ms;

        step(holding);
        deadline_ms = holding->status->state == ZK_LOCK_HELD ? holding->status->safe_until_ms : 0;
        if (deadline_ms != options.deadline_ms)
            plat_command_set_deadline(options.deadline_ms = deadline_ms);
    }
    if (end.was_stopped)
        return fail_holding(holding);
    while (plat_monotonic_ms() < hold_until_ms && holding->status->state == ZK_LOCK_HELD && plat_command_caught() == 0)
        step(holding);
    return end.exit_code;
}

/* A server that has lost data rejects our session without reporting its expiry.  So a session that has had no
 * connection for its whole timeout is abandoned, and the next attempt creates a new one. */
static int wait_and_run(holding_t *holding)
{
    zk_client_t *client = holding->shell->client;
    int64_t connected_ms = plat_monotonic_ms();
    bool was_held = false;

    while (plat_command_caught() == 0) {
        if (may_start(holding))
            return run_command(holding);
        was_held = was_held || holding->status->state == ZK_LOCK_HELD;
        if (holding->status->state > ZK_LOCK_HELD ||
            (!holding->waits_for_servers && zk_client_failed_rounds(client) > 0))
            return fail_waiting(holding, was_held);
        if (zk_client_state(client) != ZK_CLIENT_CONNECTING || zk_client_session_id(client) == 0)
            connected_ms = plat_monotonic_ms();
        else if (plat_monotonic_ms() - connected_ms > zk_client_timeout_ms(client))
            zk_client_close(client);
        step(holding);
    }
    return plat_command_caught();
}

/* Without a server the znodes go when the session expires. */
static void release(holding_t *holding)
{
    int64_t until_ms = plat_monotonic_ms() + RELEASE_MS;

    zk_shell_flush(holding->shell);
    zk_lock_release(holding->lock);
    while (holding->status->state != ZK_LOCK_GONE && plat_monotonic_ms() < until_ms)
        step(holding);
    zk_client_close(holding->shell->client);
}

static int attempt(holding_t *holding)
{
    zk_shell_t *shell = holding->shell;
    int exit_code;

    holding->is_repeated = false;
    holding->options.chroot = zk_client_chroot(shell->client);
    holding->lock = zk_lock_create(shell->client, &holding->options);
    if (holding->lock == NULL)
        return zk_cli_complain(shell, "the system has no random numbers for the name of the lock");
    holding->status = zk_lock_status(holding->lock);
    shell->tap = on_event;
    shell->tap_baton = holding;
    exit_code = wait_and_run(holding);
    release(holding);
    shell->tap = NULL;
    zk_lock_destroy(holding->lock);
    return exit_code;
}

/* ---- the commands ---- */

static const char *own_name(apr_pool_t *pool)
{
    char host[APRMAXHOSTLEN + 1] = "";

    apr_gethostname(host, sizeof(host), pool);
    return apr_psprintf(pool, "%s:%" APR_INT64_T_FMT, host, (apr_int64_t)plat_process_id());
}

/* Without "--" before it, an option of COMMAND could be taken for one of ours. */
static const char *find_misuse(const zk_shell_t *shell, const zk_arguments_t *arguments, const char *name)
{
    const zk_command_words_t *words = &shell->options.command;

    if (words->count == 0)
        return "it runs only from the command line of zkcli, since COMMAND gets the input and the signals";
    if (strcmp(words->items[words->count - arguments->count], "--") != 0)
        return "put -- between PATH and COMMAND";
    if (zk_arguments_has(arguments, "read") && zk_arguments_has(arguments, "write"))
        return "--read and --write exclude each other";
    return strlen(name) > ZK_LOCK_DATA_BYTES_MAX ? "--name may have 65536 bytes" : NULL;
}

/* Leaves *MS unchanged if the option NAME is not given. */
static bool read_seconds(int64_t *ms, const zk_arguments_t *arguments, const char *name, zk_note_t *note)
{
    const char *text = zk_arguments_value(arguments, name);
    double seconds;

    if (text == NULL)
        return true;
    if (!zk_value_parse_real(text, &seconds) || seconds < 0 || seconds > (double)SECONDS_MAX) {
        zk_note(note, APR_SUCCESS, "option '%s' needs a number from 0 to %d, not '%s'", name, SECONDS_MAX, text);
        return false;
    }
    *ms = (int64_t)(seconds * 1000);
    return true;
}

static int hold(zk_shell_t *shell, const zk_arguments_t *arguments, zk_lock_kind_t kind)
{
    const char *acl = zk_arguments_value(arguments, "acl");
    const char *given = zk_arguments_value(arguments, "name");
    const char *name = given != NULL ? given : own_name(shell->scratch);
    const char *misuse = find_misuse(shell, arguments, name);
    holding_t holding = {.shell = shell,
                         .argv = arguments->words + 1,
                         .options = {.kind = kind, .path = arguments->words[0], .data = zk_str(name)},
                         .skips = zk_arguments_has(arguments, "skip"),
                         .stands_again = zk_arguments_has(arguments, "again")};
    zk_note_t note;
    int exit_code;

    holding.patience_ms = holding.skips ? 0 : -1;
    holding.waits_for_servers = holding.stands_again;
    if (misuse != NULL || !read_seconds(&holding.patience_ms, arguments, "-t", &note) ||
        !read_seconds(&holding.min_hold_ms, arguments, "--min-hold", &note))
        return zk_cli_refuse(shell, misuse != NULL ? misuse : note.text);
    holding.options.acl = zk_client_acl_open();
    if (!zk_cli_path_is_valid(shell, holding.options.path, false) ||
        (acl != NULL && !zk_cli_take_acl(shell, &holding.options.acl, acl)))
        return ZK_CLI_FAILED;
    begin_patience(&holding);
    plat_command_catch_signals(kind == ZK_LOCK_ELECTION);
    do
        exit_code = attempt(&holding);
    while (holding.is_repeated && plat_command_caught() == 0 && zk_shell_connect(shell, shell->options.connect));
    if (holding.is_repeated)
        exit_code = plat_command_caught() != 0 ? plat_command_caught() : ZK_CLI_FAILED;
    plat_command_raise_interrupt(exit_code);
    return exit_code;
}

int zk_cli_run_lock(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    return hold(shell, arguments,
                zk_arguments_has(arguments, "read")    ? ZK_LOCK_READ
                : zk_arguments_has(arguments, "write") ? ZK_LOCK_WRITE
                                                       : ZK_LOCK_EXCLUSIVE);
}

int zk_cli_run_elect(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    return hold(shell, arguments, ZK_LOCK_ELECTION);
}
