/* feed_command.c -- implements `watch --from ZXID` and `history PATH`: the changes below a path since a zxid. */
#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "client/client.h"
#include "client/requests.h"
#include "survey/writers.h"
#include "wire/code.h"
#include "wire/opcode.h"
#include "zkcli/diagnostics/survey_commands.h"
#include "zkcli/history/feed.h"
#include "zkcli/history/feed_command.h"
#include "zkcli/history/feed_print.h"
#include "zkcli/history/past.h"
#include "zkcli/tools.h"

/* What the options say. */
typedef struct request {
    zk_cli_feed_printer_t printer;
    int64_t left;     /* changes still to print */
    int64_t until_ms; /* when to end, by the monotonic clock */
    int64_t since_ms; /* older changes are left out */
    int64_t printed;
    bool names_clients;
    bool wants_clients; /* by --clients: say why some are not named */
} request_t;

bool zk_cli_take_limits(int64_t *left, int64_t *until_ms, zk_shell_t *shell, const zk_arguments_t *arguments,
                        const char *items)
{
    int64_t seconds = 0;

    *left = INT64_MAX;
    if (!zk_cli_take_number(shell, arguments, "n", 1, INT64_MAX, left,
                            apr_psprintf(shell->scratch, "-n must be a number of %s, at least 1", items)) ||
        !zk_cli_take_number(shell, arguments, "t", 1, INT32_MAX, &seconds,
                            "-t must be a number of seconds, at least 1"))
        return false;
    *until_ms = seconds > 0 ? plat_monotonic_ms() + seconds * 1000 : INT64_MAX;
    return true;
}

static bool take_request(zk_cli_feed_t *feed, const zk_arguments_t *arguments,
                         request_t *request)
{
    request->printer.shell = feed->shell;
    request->printer.as_json = zk_arguments_has(arguments, "json");
    if (!zk_cli_take_limits(&request->left, &request->until_ms, feed->shell, arguments, "changes"))
        return false;
    if (request->until_ms != INT64_MAX)
        feed->until_ms = request->until_ms;
    return true;
}

/* Where `--from TEXT` begins: FEED after a zxid, or REQUEST at a time.  Returns an exit code. */
static int take_from(zk_cli_feed_t *feed, const char *text, request_t *request)
{
    zk_cli_moment_t from;

    if (strcmp(text, "end") == 0)
        return zk_cli_feed_finish(feed, zk_cli_feed_reach(feed, 0, &feed->consumer.zxid));
    if (strcmp(text, "0") == 0) /* the first change; the only zxid without 0x */
        return ZK_CLI_OK;
    if (!zk_cli_take_moment(feed->shell, "--from", text, &from))
        return ZK_CLI_FAILED;
    feed->consumer.zxid =
        from.zxid >= 0 ? from.zxid : zk_cli_feed_search(feed, (zk_log_search_t){true, from.time_ms - 1, false});
    feed->consumer.may_begin_later = from.zxid < 0;
    request->since_ms = from.zxid >= 0 ? 0 : from.time_ms;
    return ZK_CLI_OK;
}

/* Who has made the COUNT CHANGES; NULL: the server does not tell.  One that never will is not asked again. */
static const zk_writer_t *find_writers(zk_shell_t *shell, const zk_znode_change_t *changes, int32_t count,
                                       request_t *request)
{
    zk_survey_asker_t asker = zk_cli_asker(shell);
    zk_change_id_t *ids = zk_arena_calloc(asker.arena, (size_t)count, sizeof(*ids));
    zk_writer_t *writers = zk_arena_calloc(asker.arena, (size_t)count, sizeof(*writers));
    zk_survey_t survey;
    int32_t code;

    for (int32_t i = 0; i < count; i++)
        ids[i] = (zk_change_id_t){changes[i].session_id, changes[i].zxid};
    code = zk_survey_writers(&asker, ids, count, writers, &survey);
    if (code == ZK_CODE_NO_AUTH || code == ZK_CODE_UNIMPLEMENTED)
        request->names_clients = false;
    if (request->wants_clients && code != ZK_CODE_OK)
        zk_buffer_printf(&shell->err, "history: clients are not named: the server %s\n",
                         code == ZK_CODE_CONNECTION_LOSS ? "was lost" : zk_survey_why(code));
    for (int32_t i = 0; request->wants_clients && request->printed == 0 && i < survey.count; i++)
        if (survey.members[i].answer == NULL)
            zk_buffer_printf(&shell->err, "history: some clients may not be named: server %" PRId64 " %s\n",
                             survey.members[i].sid, zk_survey_why(survey.members[i].code));
    return code == ZK_CODE_OK ? writers : NULL;
}

static void print_changes(zk_shell_t *shell, const zk_changes_response_t *response,
                          request_t *request)
{
    const zk_writer_t *writers = NULL;
    int32_t first = 0, end = 0; /* of the changes that they are of */
    int32_t i;

    for (i = 0; i < response->changes.count && request->left > 0; i++) {
        const zk_znode_change_t *change = &response->changes.items[i];
        bool is_notice = i == 0 && change->type == ZK_OP_SET_ACL && change->withheld &&
                         !zk_cli_feed_is_gap(change); /* for all of the answer */
        bool is_older = change->time < request->since_ms && !is_notice;

        if (request->names_clients && !is_older && i >= end) {
            first = i;
            end = response->changes.count - i < ZK_SURVEY_CHANGES_MAX ? response->changes.count
                                                                      : i + ZK_SURVEY_CHANGES_MAX;
            writers = find_writers(shell, change, end - first, request);
        }
        zk_cli_feed_print(&request->printer, change, writers != NULL && i < end ? &writers[i - first] : NULL, is_older);
        request->left -= is_older ? 0 : 1;
        request->printed += is_older ? 0 : 1;
    }
    zk_shell_flush(shell);
}

/* Say if the log begins later than what was asked for; RESPONSE has its first changes. */
static void tell_skipped(zk_cli_feed_t *feed, const zk_changes_response_t *response, const request_t *request)
{
    bool begins_earlier = response->changes.count > 0 && response->changes.items[0].time < request->since_ms;

    if (feed->consumer.skipped_zxid > 0 && !begins_earlier)
        zk_buffer_printf(&feed->shell->err, "%s: changes up to zxid 0x%" PRIx64 " are not in the server's log\n",
                         feed->command, (uint64_t)feed->consumer.skipped_zxid);
    feed->consumer.skipped_zxid = 0;
}

/* Print changes until REQUEST is fulfilled, or, if ENDS, there are no more. */
static int run(zk_cli_feed_t *feed, request_t *request, bool ends)
{
    zk_shell_t *shell = feed->shell;
    int32_t code = ZK_CODE_OK;

    while (code == ZK_CODE_OK && request->left > 0 && !plat_interrupt_seen() &&
           !shell->output.has_failed && plat_monotonic_ms() < request->until_ms) {
        zk_changes_response_t response;

        code = zk_cli_feed_next(feed, &response);
        if (code != ZK_CODE_OK)
            break;
        tell_skipped(feed, &response, request);
        print_changes(shell, &response, request);
        if (feed->consumer.is_end && ends)
            break;
        if (feed->consumer.is_end && request->left > 0)
            zk_cli_feed_wait(feed, request->until_ms - plat_monotonic_ms());
    }
    zk_cli_feed_end(feed);
    zk_cli_feed_printer_free(&request->printer);
    return zk_cli_feed_finish(feed, code);
}

int zk_cli_follow_from(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    zk_cli_feed_t feed;
    request_t request = {.printer = {.wants_data = zk_arguments_has(arguments, "d")}};

    zk_cli_feed_begin(&feed, shell, "watch", arguments->words[0]);
    feed.is_following = true;
    if (!take_request(&feed, arguments, &request) ||
        take_from(&feed, zk_arguments_value(arguments, "from"), &request) != ZK_CLI_OK)
        return ZK_CLI_FAILED;
    return run(&feed, &request, false);
}

int zk_cli_show_past(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    zk_cli_feed_t feed;
    request_t request = {.printer = {.wants_data = true, .wants_old = true}};
    int exit_code;

    zk_cli_feed_begin(&feed, shell, "history", arguments->words[0]);
    feed.consumer.may_begin_later = true;
    if (!take_request(&feed, arguments, &request) || !zk_cli_path_is_valid(shell, feed.path, false))
        return ZK_CLI_FAILED;
    request.wants_clients = zk_arguments_has(arguments, "clients");
    request.names_clients = request.wants_clients || request.printer.as_json || shell->output.out_is_terminal;
    if (zk_arguments_has(arguments, "from") &&
        take_from(&feed, zk_arguments_value(arguments, "from"), &request) != ZK_CLI_OK)
        return ZK_CLI_FAILED;
    exit_code = run(&feed, &request, true);
    if (exit_code == ZK_CLI_OK && request.printed == 0 && !plat_interrupt_seen())
        zk_buffer_printf(&shell->err, "history: the server's log has no change of %s%s that you may read\n",
                         feed.path, zk_arguments_has(arguments, "from") ? " since then" : "");
    return exit_code;
}
