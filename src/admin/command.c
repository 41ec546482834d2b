/* command.c -- lists the AdminServer's commands, and writes what all of their answers have in common.
 *
 * An answer is an object with the command's own members, then `command` with its first name and `error` with null.
 * One that has failed has only `error` and `command`. */
#include "admin/command.h"

#include <string.h>

#include "admin/command_internal.h"
#include "admin/environment.h"

static const zk_command_row_t rows[] = {
    {"configuration", {"conf", "config"}, true, zk_command_configuration},
    {"connection_stat_reset", {"crst"}, true, zk_command_connection_stat_reset},
    {"connections", {"cons"}, true, zk_command_connections},
    {"dirs", {NULL}, true, zk_command_dirs},
    {"dump", {NULL}, true, zk_command_dump},
    {"environment", {"env", "envi"}, false, zk_command_environment},
    {"get_trace_mask", {"gtmk"}, false, zk_command_get_trace_mask},
    {"hash", {NULL}, true, zk_command_hash},
    {"initial_configuration", {"icfg"}, true, zk_command_initial_configuration},
    {"is_read_only", {"isro"}, true, zk_command_is_read_only},
    {"last_snapshot", {"lsnp"}, true, zk_command_last_snapshot},
    {"leader", {"lead"}, true, zk_command_leader},
    {"monitor", {"mntr"}, true, zk_command_monitor},
    {"observer_connection_stat_reset", {"orst"}, true, zk_command_observer_connection_stat_reset},
    {"observers", {"obsr"}, true, zk_command_observers},
    {"restore", {"rest"}, true, NULL},
    {"ruok", {NULL}, true, zk_command_ruok},
    {"server_stats", {"srvr"}, true, zk_command_server_stats},
    {"set_trace_mask", {"stmk"}, false, zk_command_set_trace_mask},
    {"shed_connections", {"shed"}, true, NULL},
    {"snapshot", {"snap"}, true, NULL},
    {"stat_reset", {"srst"}, true, zk_command_stat_reset},
    {"stats", {"stat"}, true, zk_command_stats},
    {"system_properties", {"sysp"}, false, zk_command_system_properties},
    {"voting_view", {NULL}, true, zk_command_voting_view},
    {"watch_summary", {"wchs"}, true, zk_command_watch_summary},
    {"watches", {"wchc"}, true, zk_command_watches},
    {"watches_by_path", {"wchp"}, true, zk_command_watches_by_path},
    {"zabstate", {NULL}, false, zk_command_zabstate},
};

const zk_command_row_t *zk_command_table(int *count)
{
    *count = (int)(sizeof(rows) / sizeof(rows[0]));
    return rows;
}

const zk_command_row_t *zk_command_find(const char *name)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (strcmp(rows[i].name, name) == 0)
            return &rows[i];
        for (int j = 0; j < 2; j++)
            if (rows[i].aliases[j] != NULL && strcmp(rows[i].aliases[j], name) == 0)
                return &rows[i];
    }
    return NULL;
}

/* ---- one answer ---- */

static char *copy(const char *text)
{
    size_t size = strlen(text) + 1;

    return memcpy(zk_malloc(size), text, size);
}

static void note_environment(void *baton, const char *key, const char *value)
{
    zk_buffer_append(baton, key, strlen(key) + 1);
    zk_buffer_append(baton, value, strlen(value) + 1);
}

zk_command_t *zk_command_create(const zk_command_row_t *row, const char *name, const char *argument)
{
    zk_command_t *command = zk_calloc(1, sizeof(*command));

    ZK_ASSERT(row == NULL || row->write != NULL);
    command->row = row;
    command->name = copy(name);
    command->argument = argument != NULL ? copy(argument) : NULL;
    /* Here and not in the main thread, because it may ask a directory of users, which can be slow. */
    if (row != NULL && row->write == zk_command_environment)
        zk_environment_visit(note_environment, &command->environment);
    if (row != NULL && row->write == zk_command_monitor)
        command->metrics = zk_metric_reader_create();
    return command;
}

void zk_command_destroy(zk_command_t *command)
{
    zk_free(command->name);
    zk_free(command->argument);
    zk_buffer_free(&command->environment);
    zk_expiries_free(command->expiries);
    if (command->metrics != NULL)
        zk_metric_reader_destroy(command->metrics);
    zk_free(command);
}

void zk_command_withhold_names(zk_command_t *command, const char *why)
{
    command->withheld = why;
}

void zk_command_fail(zk_command_t *command, const char *error)
{
    zk_json_text(&command->json, "error", error);
    command->has_failed = true;
}

void zk_command_write_error(const char *name, const char *error, zk_buffer_t *out)
{
    zk_json_writer_t json;

    zk_json_begin(&json, out);
    zk_json_open_object(&json, NULL);
    zk_json_text(&json, "command", name);
    zk_json_text(&json, "error", error);
    zk_json_close(&json);
}

/* The answer if the command cannot run; false: it can. */
static bool refuse(const zk_command_t *command, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    zk_buffer_t error = ZK_BUFFER_INIT;

    if (command->row != NULL && (facts->is_serving || !command->row->needs_serving))
        return false;
    if (command->row == NULL)
        zk_buffer_printf(&error, "Unknown command: %s", command->name);
    else
        zk_buffer_printf(&error, ZK_COMMAND_NOT_SERVING);
    zk_buffer_append(&error, "", 1);
    zk_command_write_error(command->name, (const char *)zk_buffer_bytes(&error), out);
    zk_buffer_free(&error);
    return true;
}

bool zk_command_step(zk_command_t *command, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    zk_json_writer_t *json = &command->json;

    if (!command->has_begun) {
        if (refuse(command, facts, out))
            return false;
        command->has_begun = true;
        zk_json_begin(json, out);
        zk_json_open_object(json, NULL);
    }
    json->out = out;
    if (command->row->write(command, facts))
        return true;
    if (command->withheld != NULL)
        zk_json_text(json, "withheld", command->withheld);
    zk_json_text(json, "command", command->row->name);
    if (!command->has_failed)
        zk_json_null(json, "error");
    zk_json_close(json);
    return false;
}

void zk_command_write_list(const char *url, zk_buffer_t *out)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        zk_buffer_printf(out, "<a href=\"%s/%s\">%s</a>\n<br/>\n", url, rows[i].name, rows[i].name);
}
