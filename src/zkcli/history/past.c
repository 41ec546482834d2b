/* past.c -- finds the data that a znode had at an earlier moment, for `get --at`.
 *
 * The last change up to that moment has the data.  If the log holds none, the first change after it tells whether
 * the znode existed; only if nothing has changed since, its present data is also that of then.  Data that was written
 * before the log begins and replaced since is in snapshots only, which a server does not read for its clients.
 *
 * The log can only be read forwards.  To find that change without reading all of the log, the search first reads the
 * transactions just before the moment, and goes further back in growing steps. */
#include "zkcli/history/past.h"

#include <inttypes.h>
#include <string.h>

#include "base/moment.h"
#include "base/plat.h"
#include "client/requests.h"
#include "wire/code.h"
#include "wire/opcode.h"
#include "zkcli/history/feed.h"
#include "zkcli/history/feed_print.h"
#include "zkcli/tools.h"

enum { FIRST_STEP_TXNS = 1000, STEP_FACTOR = 8, STEPS_MAX = 7 };

bool zk_cli_take_moment(zk_shell_t *shell, const char *option, const char *text,
                        zk_cli_moment_t *moment)
{
    int64_t now_ms = plat_wall_ms();
    zk_moment_t read;

    if (!zk_moment_read(&read, text, now_ms)) {
        zk_buffer_printf(&shell->err, "%s '%s' %s\n", option, text, read.why);
        zk_cli_fail(shell, ZK_CLI_USAGE);
        return false;
    }
    if (!read.is_zxid && read.time_ms > now_ms) {
        zk_buffer_printf(&shell->err, "%s: '%s' is in the future\n", option, text);
        zk_cli_fail(shell, ZK_CLI_USAGE);
        return false;
    }
    moment->zxid = read.is_zxid ? read.zxid : -1;
    moment->time_ms = read.is_zxid ? 0 : read.time_ms;
    return true;
}

bool zk_cli_is_after(const zk_cli_moment_t *moment, int64_t zxid, int64_t time_ms)
{
    return moment->zxid >= 0 ? zxid > moment->zxid : time_ms > moment->time_ms;
}

/* What the changes of one znode say of it. */
typedef struct past_search {
    zk_cli_moment_t moment;
    int32_t last;     /* operation that decided its data last, up to the moment; 0: none */
    int32_t next;     /* the first one after it; 0: none */
    bool is_withheld; /* the data of `last` */
    zk_buffer_t data;
    bool is_null;
    bool knows_owner; /* the log has the creation */
    int64_t owner;    /* 0: it is not ephemeral */
    bool has_gap;     /* a session that may have owned it was closed between `last` and `next` */
} past_search_t;

static void look_at(past_search_t *search, const zk_znode_change_t *change)
{
    int32_t type = change->type;

    if (type == ZK_OP_SET_ACL && !change->withheld) /* else it stands for any change */
        return;
    if (zk_cli_feed_is_gap(change)) {
        bool is_after = zk_cli_is_after(&search->moment, change->zxid, change->time);

        /* A later close matters only if nothing shows that the znode existed; an earlier one only if it did. */
        search->has_gap |= !search->knows_owner && search->next == 0 && is_after == (search->last == 0);
        if (change->session_id != search->owner)
            return;
        type = ZK_OP_DELETE;
    }
    if (zk_cli_is_after(&search->moment, change->zxid, change->time)) {
        search->next = search->next == 0 ? type : search->next;
        return;
    }
    if (type != ZK_OP_SET_DATA) {
        search->knows_owner = true;
        search->owner = change->flags == ZK_CREATE_EPHEMERAL ? change->session_id : 0;
    }
    search->has_gap = false;
    search->last = type;
    search->is_withheld = change->withheld;
    search->is_null = zk_str_is_null(change->data);
    zk_buffer_clear(&search->data);
    zk_buffer_append(&search->data, change->data.data, zk_str_size(change->data));
}

/* Look at the changes of the znode after AFTER_ZXID, until one comes after the moment or UNTIL_ZXID is reached. */
static int32_t search_log(zk_cli_feed_t *feed, past_search_t *search, int64_t after_zxid, int64_t until_zxid)
{
    zk_changes_response_t response;
    int32_t code = ZK_CODE_OK;

    *search = (past_search_t){.moment = search->moment, .data = search->data};
    feed->consumer.zxid = after_zxid;
    feed->consumer.skipped_zxid = 0;
    feed->consumer.may_begin_later = true;
    feed->consumer.is_end = false;
    while (code == ZK_CODE_OK && !feed->consumer.is_end && feed->consumer.zxid < until_zxid && search->next == 0 &&
           !plat_interrupt_seen()) {
        int32_t i;

        code = zk_cli_feed_next(feed, &response);
        for (i = 0; code == ZK_CODE_OK && i < response.changes.count; i++)
            look_at(search, &response.changes.items[i]);
    }
    return code;
}

/* True if the znode has not changed since the moment.  *DATA is then its data. */
static bool is_unchanged(zk_shell_t *shell, const char *path, const zk_cli_moment_t *moment, zk_str_t *data)
{
    zk_stat_t stat;

    return zk_client_get_data(shell->client, zk_str(path), false, data, &stat, shell->arena) == ZK_CODE_OK &&
           !zk_cli_is_after(moment, stat.mzxid, stat.mtime);
}

/* Find the last change up to the moment.  END_ZXID is the server's last record up to then, or 0 if unknown. */
static int32_t search_backwards(zk_cli_feed_t *feed, past_search_t *search, int64_t end_zxid)
{
    int64_t start = end_zxid, step = FIRST_STEP_TXNS;
    /* This server may lack the records that follow END_ZXID, and the moment may lie among them. */
    int64_t until_zxid = search->moment.zxid >= 0 ? search->moment.zxid : end_zxid + 1;

    for (int i = 0; i < STEPS_MAX && start > step; i++, step *= STEP_FACTOR) {
        int32_t code;

        start = zk_cli_feed_search(feed, (zk_log_search_t){.limit = start - step});
        if (start == 0)
            break;
        code = search_log(feed, search, start, until_zxid);
        if (code != ZK_CODE_OK)
            return code;
        if (feed->consumer.skipped_zxid > 0)
            break;
        if (search->last != 0 && search->has_gap) /* only the creation tells whether the znode was ephemeral */
            break;
        if (search->last != 0)
            return ZK_CODE_OK;
    }
    return search_log(feed, search, 0, INT64_MAX);
}

static int refuse(zk_shell_t *shell, int kind, const char *path, const char *why)
{
    zk_buffer_printf(&shell->err, "get: %s %s\n", path, why);
    return zk_cli_fail(shell, kind);
}

/* Could the znode have been an ephemeral whose deletion is not in the log? */
static bool may_be_deleted_in_gap(zk_shell_t *shell, const char *path, const past_search_t *search)
{
    zk_str_t data;
    zk_stat_t stat;

    if (!search->has_gap)
        return false;
    if (search->next != 0)
        return search->next == ZK_OP_CREATE;
    return zk_client_get_data(shell->client, zk_str(path), false, &data, &stat, shell->arena) == ZK_CODE_NO_NODE;
}

/* The log has no change up to the moment. */
static int find_older(zk_shell_t *shell, const char *path, const past_search_t *search, zk_str_t *data)
{
    zk_stat_t stat;
    int32_t code;

    if (search->next == ZK_OP_CREATE)
        return refuse(shell, ZK_CLI_NO_NODE, path, "did not exist then");
    if (search->next == 0) {
        code = zk_client_get_data(shell->client, zk_str(path), false, data, &stat, shell->arena);
        if (code != ZK_CODE_OK)
            return zk_cli_finish(shell, code, path);
        if (!zk_cli_is_after(&search->moment, stat.mzxid, stat.mtime))
            return ZK_CLI_OK;
    }
    return refuse(
        shell, ZK_CLI_FAILED, path,
        "had data that was written before the server's log begins; on the server's machine, "
        "`zktool get --at` looks into snapshots too");
}

int zk_cli_find_past(zk_shell_t *shell, const char *path, const char *text, zk_str_t *data)
{
    zk_cli_feed_t feed;
    past_search_t search = {.data = ZK_BUFFER_INIT};
    int exit_code;
    int32_t code;

    if (!zk_cli_take_moment(shell, "--at", text, &search.moment))
        return ZK_CLI_FAILED;
    zk_cli_feed_begin(&feed, shell, "get", path);
    feed.is_single = true;
    code = search.moment.zxid < 0 ? ZK_CODE_OK : zk_cli_feed_reach(&feed, search.moment.zxid, NULL);
    if (code == ZK_CODE_OK) {
        bool is_time = search.moment.zxid < 0;
        int64_t limit = is_time ? search.moment.time_ms : search.moment.zxid;
        int64_t end_zxid = zk_cli_feed_search(&feed, (zk_log_search_t){is_time, limit, true});

        if (end_zxid > 0 && is_unchanged(shell, path, &search.moment, data))
            return ZK_CLI_OK;
        code = search_backwards(&feed, &search, end_zxid);
    }
    if (code != ZK_CODE_OK) {
        exit_code = zk_cli_feed_finish(&feed, code);
    } else if (search.last == 0 && search.next == ZK_OP_CREATE && feed.consumer.skipped_zxid > 0 &&
               search.moment.zxid < feed.consumer.skipped_zxid) {
        exit_code = refuse(shell, ZK_CLI_FAILED, path,
                           "did not exist then, unless it was deleted before the server's log begins");
    } else if (feed.consumer.skipped_zxid > 0 && may_be_deleted_in_gap(shell, path, &search)) {
        exit_code = refuse(shell, ZK_CLI_FAILED, path,
                           "may have been deleted with a session whose ephemerals the log does not list; "
                           "use `zktool get --at` on the server's machine");
    } else if (search.last == 0) {
        exit_code = find_older(shell, path, &search, data);
    } else if (search.last == ZK_OP_DELETE) {
        exit_code = refuse(shell, ZK_CLI_NO_NODE, path, "did not exist then");
    } else if (search.is_withheld) {
        exit_code = refuse(shell, ZK_CLI_NO_RIGHTS, path,
                           "had data that is withheld: it is only for who could read it from then until now");
    } else {
        size_t size = zk_buffer_size(&search.data);

        *data =
            search.is_null
                ? ZK_STR_NULL
                : zk_str_n(zk_arena_copy(shell->arena, zk_buffer_bytes(&search.data), size), size);
        exit_code = ZK_CLI_OK;
    }
    zk_buffer_free(&search.data);
    return exit_code;
}
