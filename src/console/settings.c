/* settings.c -- lists the configuration: each line, property and value in effect, with its source. */
#include "console/console_internal.h"

#include <string.h>
#include <apr_file_info.h>

#include "base/log_settings.h"
#include "config/listing.h"

/* What the main thread knows about the configuration. */
typedef struct settings_state {
    zk_console_question_t question;
    zk_buffer_t reloaded, servers; /* each ends with a NUL, or is empty if there is none */
    bool has_failed_reload;
} settings_state_t;

static void copy_text(zk_buffer_t *to, zk_str_t text)
{
    if (zk_str_is_null(text))
        return;
    zk_buffer_append(to, text.data, zk_str_size(text));
    zk_buffer_append(to, "", 1);
}

static bool read_state(zk_console_question_t *question, const zk_admin_facts_t *facts)
{
    settings_state_t *state = (settings_state_t *)question;

    if (facts->reloaded_config != NULL)
        copy_text(&state->reloaded, *facts->reloaded_config);
    if (facts->peer_state != NULL)
        copy_text(&state->servers, zk_zab_servers(zk_replica_zab(facts->replica))->text);
    state->has_failed_reload = facts->has_failed_reload;
    return false;
}

static void clear_state(zk_console_question_t *question)
{
    zk_buffer_free(&((settings_state_t *)question)->reloaded);
    zk_buffer_free(&((settings_state_t *)question)->servers);
}

/* True if the file no longer has the text that the server last accepted. */
static bool has_file_changed(const zk_config_t *config, const zk_config_changes_t *changes, apr_pool_t *scratch)
{
    zk_str_t accepted = changes->reloaded != NULL ? zk_str_n(changes->reloaded, changes->reloaded_size) : config->text;
    apr_finfo_t info;
    zk_note_t note;
    char *text;
    size_t size;

    if (config->file == NULL || apr_stat(&info, config->file, APR_FINFO_TYPE, scratch) != APR_SUCCESS ||
        info.filetype != APR_REG) /* reading a pipe would block */
        return false;
    return zk_config_read_whole(config->file, &text, &size, scratch, &note) == APR_SUCCESS &&
           (size != zk_str_size(accepted) || memcmp(text, accepted.data, size) != 0);
}

static void write_row(zk_json_writer_t *json, const zk_config_row_t *row)
{
    static const char *const sources[] = {"default", "file", "property", "startup", "servers", "derived", "command"};
    static const char *const effects[] = {"applied", "pending", "ignored"};

    zk_json_open_object(json, NULL);
    zk_json_text(json, "key", row->key);
    zk_json_text(json, "value", row->text);
    zk_json_bool(json, "secret", row->is_secret);
    zk_json_text(json, "source", sources[row->from]);
    zk_json_integer(json, "line", row->line);
    zk_json_text(json, "property", row->property);
    zk_json_text(json, "effect", effects[row->effect]);
    zk_json_text(json, "remark", row->remark);
    zk_json_close(json);
}

static void write_settings(zk_buffer_t *out, const zk_config_t *config, const settings_state_t *state)
{
    size_t size = zk_buffer_size(&state->reloaded);
    const zk_config_changes_t changes = {
        .reloaded = size > 0 ? (const char *)zk_buffer_bytes(&state->reloaded) : NULL,
        .reloaded_size = size > 0 ? size - 1 : 0,
        .servers = zk_buffer_size(&state->servers) > 0 ? (const char *)zk_buffer_bytes(&state->servers) : NULL,
        .log_level = zk_log_level_name(zk_log_level()),
    };
    const apr_array_header_t *rows;
    zk_json_writer_t json;
    apr_pool_t *scratch;

    apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL);
    rows = zk_config_list_rows(config, &changes, scratch);
    zk_json_begin(&json, out);
    zk_json_open_object(&json, NULL);
    zk_json_text(&json, "file", config->file);
    zk_json_bool(&json, "file_changed", has_file_changed(config, &changes, scratch));
    zk_json_bool(&json, "reload_failed", state->has_failed_reload);
    zk_json_open_array(&json, "settings");
    for (int i = 0; i < rows->nelts; i++)
        write_row(&json, &APR_ARRAY_IDX(rows, i, zk_config_row_t));
    zk_json_close(&json);
    zk_json_close(&json);
    apr_pool_destroy(scratch);
}

void zk_console_answer_settings(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    settings_state_t *state = zk_calloc(1, sizeof(*state));
    zk_buffer_t out = ZK_BUFFER_INIT;

    (void)body;
    state->question.read = read_state;
    state->question.clear = clear_state;
    if (zk_console_ask(console, &state->question)) {
        write_settings(&out, console->config, state);
        zk_console_answer_json(exchange, &out);
    } else {
        zk_http_refuse(exchange, 503, "the server is too busy; try again later");
    }
    zk_console_release(&state->question);
}
