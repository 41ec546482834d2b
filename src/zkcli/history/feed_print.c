/* feed_print.c -- prints changes of znodes as lines, with the data that was there before where it is known.
 *
 * A log has new data only, so what was there before is known if the change that wrote it was seen. */
#include "zkcli/history/feed_print.h"

#include <string.h>

#include "cli/change.h"
#include "wire/opcode.h"

/* ---- what was there before ---- */

typedef struct value {
    int32_t length; /* -1: null */
    char bytes[];
} value_t;

static zk_str_t data_of(const value_t *value)
{
    return value->length < 0 ? ZK_STR_NULL : zk_str_n(value->bytes, (size_t)value->length);
}

static size_t weigh(zk_str_t path, const value_t *value)
{
    return sizeof(*value) + zk_str_size(path) + (value->length > 0 ? (size_t)value->length : 0);
}

static void forget(zk_cli_feed_printer_t *printer, zk_str_t path)
{
    value_t *value = zk_map_str_remove(&printer->values, path);

    if (value != NULL)
        printer->bytes -= weigh(path, value);
    zk_free(value);
}

void zk_cli_feed_printer_free(zk_cli_feed_printer_t *printer)
{
    zk_map_str_entry_t *entry;
    uint32_t cursor = 0;

    while ((entry = zk_map_str_next(&printer->values, &cursor)) != NULL)
        zk_free(entry->value);
    zk_map_str_free(&printer->values);
    printer->values = ZK_MAP_STR_INIT;
    printer->bytes = 0;
}

static bool has_data(const zk_znode_change_t *change)
{
    return change->type == ZK_OP_CREATE || change->type == ZK_OP_SET_DATA;
}

static void remember(zk_cli_feed_printer_t *printer, const zk_znode_change_t *change)
{
    size_t size = zk_str_size(change->data);
    value_t *value;

    if (!printer->wants_old || change->type == ZK_OP_SET_ACL)
        return;
    forget(printer, change->path);
    if (!has_data(change) || change->withheld)
        return;
    value = zk_malloc(sizeof(*value) + size + 1);
    value->length = change->data.length;
    if (size > 0)
        memcpy(value->bytes, change->data.data, size);
    if (printer->bytes + weigh(change->path, value) > ZK_CLI_FEED_OLD_BYTES_MAX)
        zk_cli_feed_printer_free(printer);
    printer->bytes += weigh(change->path, value);
    (void)zk_map_str_set(&printer->values, change->path, value);
}

/* ---- printing ---- */

bool zk_cli_feed_is_gap(const zk_znode_change_t *change)
{
    return change->type == ZK_OP_SET_ACL && change->withheld && change->session_id != 0;
}

static zk_cli_kind_t kind_of(int32_t flags)
{
    return flags == ZK_CREATE_EPHEMERAL   ? ZK_CLI_KIND_EPHEMERAL
           : flags == ZK_CREATE_CONTAINER ? ZK_CLI_KIND_CONTAINER
           : flags == ZK_CREATE_TTL       ? ZK_CLI_KIND_TTL
                                          : ZK_CLI_KIND_PERSISTENT;
}

static void print(const zk_cli_feed_printer_t *printer, const zk_znode_change_t *change, const zk_writer_t *writer)
{
    bool has_old = change->type == ZK_OP_SET_DATA || change->type == ZK_OP_DELETE;
    const value_t *old = has_old ? zk_map_str_get(&printer->values, change->path) : NULL;
    zk_str_t old_data = old != NULL ? data_of(old) : ZK_STR_NULL;
    bool shows_data = has_data(change) && !change->withheld && (printer->wants_data || printer->as_json);
    zk_shell_t *shell = printer->shell;
    zk_cli_change_t shown = {.time_ms = change->time,
                             .zxid = change->zxid,
                             .session_id = change->session_id,
                             .type = change->type,
                             .path = change->path,
                             .kind = kind_of(change->flags),
                             .version = change->version,
                             .address = writer != NULL ? writer->address : ZK_STR_NULL,
                             .identity = writer != NULL ? writer->identity : ZK_STR_NULL,
                             .old_data = old != NULL ? &old_data : NULL,
                             .data = shows_data ? &change->data : NULL,
                             .is_withheld = change->withheld};

    if (zk_cli_feed_is_gap(change))
        shown.cause = "session closed; deletes of its ephemerals may be missing";
    if (printer->as_json)
        zk_cli_print_change_json(&shell->out, &shown);
    else
        zk_cli_colour_word(shell, zk_cli_print_change(&shell->out, &shown, 0, false),
                           change->type == ZK_OP_CREATE   ? ZK_CLI_GREEN
                           : change->type == ZK_OP_DELETE ? ZK_CLI_RED
                                                          : ZK_CLI_YELLOW);
}

void zk_cli_feed_print(zk_cli_feed_printer_t *printer, const zk_znode_change_t *change, const zk_writer_t *writer,
                       bool is_silent)
{
    if (!is_silent)
        print(printer, change, writer);
    remember(printer, change);
}
