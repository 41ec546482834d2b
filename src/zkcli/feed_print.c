/* feed_print.c -- prints changes of znodes as lines, with the data that was there before where it is known.
 *
 * A log has new data only, so what was there before is known if the change that wrote it was seen. */
#include "zkcli/feed_print.h"

#include <inttypes.h>
#include <string.h>

#include "base/base64.h"
#include "wire/opcode.h"
#include "zkcli/dump.h"
#include "zkcli/json.h"
#include "zkcli/print.h"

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

static const char *kind_of(int32_t flags)
{
    return zk_cli_kind_name(flags == ZK_CREATE_EPHEMERAL   ? ZK_CLI_KIND_EPHEMERAL
                            : flags == ZK_CREATE_CONTAINER ? ZK_CLI_KIND_CONTAINER
                            : flags == ZK_CREATE_TTL       ? ZK_CLI_KIND_TTL
                                                           : ZK_CLI_KIND_PERSISTENT);
}

static void print_json(zk_buffer_t *out, const zk_znode_change_t *change, const value_t *old)
{
    zk_buffer_printf(out,
                     "{\"time\":%" PRId64 ",\"zxid\":\"0x%" PRIx64 "\",\"session\":\"0x%" PRIx64
                     "\",\"op\":\"%s\",\"path\":",
                     change->time, (uint64_t)change->zxid, (uint64_t)change->session_id,
                     zk_opcode_name(change->type));
    zk_cli_json_string(out, change->path);
    if (change->type == ZK_OP_CREATE)
        zk_buffer_printf(out, ",\"kind\":\"%s\"", kind_of(change->flags));
    else if (change->type != ZK_OP_DELETE)
        zk_buffer_printf(out, ",\"version\":%" PRId32, change->version);
    if (old != NULL) {
        zk_buffer_printf(out, ",");
        zk_cli_json_bytes(out, "old", data_of(old), false);
    }
    if (change->withheld) {
        zk_buffer_printf(out, ",\"withheld\":true");
    } else if (has_data(change)) {
        zk_buffer_printf(out, ",");
        zk_cli_json_data(out, change->data, false);
    }
    zk_buffer_printf(out, "}\n");
}

static void print_value(zk_buffer_t *out, zk_str_t data)
{
    if (zk_str_is_null(data)) {
        zk_buffer_printf(out, " null");
    } else if (zk_cli_is_text(data)) { /* escaped as in JSON, so that it stays one line */
        zk_buffer_printf(out, " ");
        zk_cli_json_string(out, data);
    } else {
        zk_buffer_printf(out, " base64:");
        zk_base64_encode(out, data.data, zk_str_size(data));
    }
}

static void print_plain(const zk_cli_feed_printer_t *printer, const zk_znode_change_t *change,
                        const value_t *old)
{
    zk_shell_t *shell = printer->shell;
    zk_buffer_t *out = &shell->out;

    zk_cli_print_time(out, change->time);
    zk_buffer_printf(out, " 0x%" PRIx64 " 0x%" PRIx64 " ", (uint64_t)change->zxid,
                     (uint64_t)change->session_id);
    zk_cli_set_colour(shell, change->type == ZK_OP_CREATE   ? ZK_CLI_GREEN
                             : change->type == ZK_OP_DELETE ? ZK_CLI_RED
                                                            : ZK_CLI_YELLOW);
    zk_buffer_printf(out, "%s", zk_opcode_name(change->type));
    zk_cli_set_colour(shell, ZK_CLI_PLAIN);
    zk_buffer_printf(out, " %.*s", (int)change->path.length, change->path.data);
    if (old != NULL)
        print_value(out, data_of(old));
    if (old != NULL && has_data(change))
        zk_buffer_printf(out, " ->");
    if (change->withheld)
        zk_buffer_printf(out, " (withheld)");
    else if (printer->wants_data && has_data(change))
        print_value(out, change->data);
    zk_buffer_printf(out, "\n");
}

void zk_cli_feed_print(zk_cli_feed_printer_t *printer, const zk_znode_change_t *change,
                       bool is_silent)
{
    const value_t *old =
        change->type == ZK_OP_SET_ACL ? NULL : zk_map_str_get(&printer->values, change->path);

    if (!is_silent && printer->as_json)
        print_json(&printer->shell->out, change, old);
    else if (!is_silent)
        print_plain(printer, change, old);
    remember(printer, change);
}
