/* command_server.c -- writes the answers about one server: its configuration, environment, digests, files and
 * switches. */
#include "admin/command_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "zab/refusal.h"

enum { DIGESTS_MAX = 1024, DIGESTS_PER_STEP = 200 };

/* ---- configuration ---- */

/* The value of KEY in TEXT, which has lines "key=value". */
static zk_str_t value_in(zk_str_t text, const char *key)
{
    const char *at = text.data;
    const char *end = text.data + zk_str_size(text);
    size_t length = strlen(key);

    while (at < end) {
        const char *stop = memchr(at, '\n', (size_t)(end - at));

        stop = stop != NULL ? stop : end;
        if ((size_t)(stop - at) > length && at[length] == '=' && memcmp(at, key, length) == 0)
            return zk_str_n(at + length + 1, (size_t)(stop - at) - length - 1);
        at = stop + 1;
    }
    return ZK_STR_NULL;
}

/* What the four-letter word `conf` prints, by other names. */
bool zk_command_configuration(zk_command_t *command, const zk_admin_facts_t *facts)
{
    static const struct {
        const char *name, *word;
        bool is_text;
    } members[] = {
        {"client_port", "clientPort", false},
        {"data_dir", "dataDir", true},
        {"data_log_dir", "dataLogDir", true},
        {"tick_time", "tickTime", false},
        {"max_client_cnxns", "maxClientCnxns", false},
        {"min_session_timeout", "minSessionTimeout", false},
        {"max_session_timeout", "maxSessionTimeout", false},
        {"server_id", "serverId", false},
        {"client_port_listen_backlog", "clientPortListenBacklog", false},
    };
    zk_buffer_t text = ZK_BUFFER_INIT;

    facts->print_config(facts->baton, &text);
    for (size_t i = 0; i < sizeof(members) / sizeof(members[0]); i++) {
        zk_str_t value = value_in(
            zk_buffer_str(&text), members[i].word);

        if (members[i].is_text || zk_str_is_null(value))
            zk_json_string(&command->json, members[i].name, value);
        else
            zk_json_raw(&command->json, members[i].name, value);
    }
    zk_buffer_free(&text);
    return false;
}

bool zk_command_initial_configuration(zk_command_t *command, const zk_admin_facts_t *facts)
{
    zk_json_text(&command->json, "initial_configuration", facts->initial_config);
    return false;
}

bool zk_command_system_properties(zk_command_t *command, const zk_admin_facts_t *facts)
{
    for (int32_t i = 0; i < facts->properties_count; i++)
        zk_json_text(&command->json, facts->properties[i].name, facts->properties[i].value);
    return false;
}

bool zk_command_environment(zk_command_t *command, const zk_admin_facts_t *facts)
{
    const char *at = (const char *)zk_buffer_bytes(&command->environment);
    const char *end = at + zk_buffer_size(&command->environment);

    (void)facts;
    while (at < end) {
        const char *value = at + strlen(at) + 1;

        zk_json_text(&command->json, at, value);
        at = value + strlen(value) + 1;
    }
    return false;
}

/* ---- state ---- */

bool zk_command_ruok(zk_command_t *command, const zk_admin_facts_t *facts)
{
    if (zk_zab_has_lasting_refusal(zk_replica_zab(facts->replica))) /* in read-only mode */
        zk_command_fail(command, "This server refuses to follow its leader");
    return false;
}

bool zk_command_is_read_only(zk_command_t *command, const zk_admin_facts_t *facts)
{
    zk_json_bool(&command->json, "read_only", facts->is_read_only);
    return false;
}

bool zk_command_dirs(zk_command_t *command, const zk_admin_facts_t *facts)
{
    int64_t data_bytes = 0;
    int64_t log_bytes = 0;

    facts->directory_bytes(facts->baton, &data_bytes, &log_bytes);
    zk_json_integer(&command->json, "datadir_size", data_bytes);
    zk_json_integer(&command->json, "logdir_size", log_bytes);
    return false;
}

bool zk_command_last_snapshot(zk_command_t *command, const zk_admin_facts_t *facts)
{
    int64_t wall_ms = facts->last_snapshot_wall_ms;
    char zxid[20];

    snprintf(zxid, sizeof(zxid), "%" PRIx64, (uint64_t)facts->last_snapshot_zxid);
    zk_json_text(&command->json, "zxid", zxid);
    zk_json_integer(&command->json, "timestamp", wall_ms < 0 ? -1 : wall_ms / 1000);
    return false;
}

bool zk_command_hash(zk_command_t *command, const zk_admin_facts_t *facts)
{
    zk_digest_entry_t entries[DIGESTS_MAX];
    size_t count = zk_tree_digest_history(zk_replica_tree(facts->replica), entries, DIGESTS_MAX);
    zk_json_writer_t *json = &command->json;
    int written = 0;

    if (command->part++ == 0)
        zk_json_open_array(json, "digests");
    for (size_t i = 0; i < count && written < DIGESTS_PER_STEP; i++) {
        if (entries[i].zxid <= command->last)
            continue;
        zk_json_open_object(json, NULL);
        zk_json_integer(json, "zxid", entries[i].zxid);
        zk_json_integer(json, "digest", (int64_t)entries[i].digest);
        zk_json_integer(json, "digest_version", 2);
        zk_json_close(json);
        command->last = entries[i].zxid;
        written++;
    }
    if (written == DIGESTS_PER_STEP)
        return true;
    zk_json_close(json);
    return false;
}

/* ---- switches ---- */

bool zk_command_get_trace_mask(zk_command_t *command, const zk_admin_facts_t *facts)
{
    zk_json_integer(&command->json, "tracemask", *facts->trace_mask);
    return false;
}

/* As Java's Long.parseLong: a sign and decimal digits, nothing else. */
static bool parse_long(const char *text, int64_t *value)
{
    size_t sign = *text == '-' || *text == '+';

    if (text[sign] == '\0' || text[sign + strspn(text + sign, "0123456789")] != '\0')
        return false;
    errno = 0;
    *value = strtoll(text, NULL, 10);
    return errno == 0;
}

bool zk_command_set_trace_mask(zk_command_t *command, const zk_admin_facts_t *facts)
{
    const char *wanted = "setTraceMask requires long traceMask argument";
    zk_buffer_t error = ZK_BUFFER_INIT;
    int64_t mask = 0;

    if (command->argument == NULL) {
        zk_command_fail(command, wanted);
    } else if (!parse_long(command->argument, &mask)) {
        zk_buffer_printf(&error, "%s, got %s", wanted, command->argument);
        zk_buffer_append(&error, "", 1);
        zk_command_fail(command, (const char *)zk_buffer_bytes(&error));
        zk_buffer_free(&error);
    } else {
        *facts->trace_mask = mask;
        zk_info("Set text trace mask to 0x%" PRIx64, (uint64_t)mask);
        zk_json_integer(&command->json, "tracemask", mask);
    }
    return false;
}

bool zk_command_connection_stat_reset(zk_command_t *command, const zk_admin_facts_t *facts)
{
    (void)command;
    zk_replica_reset_client_stats(facts->replica);
    return false;
}

bool zk_command_stat_reset(zk_command_t *command, const zk_admin_facts_t *facts)
{
    (void)command;
    zk_replica_reset_stats(facts->replica);
    zk_metrics_reset(facts->metrics, facts);
    return false;
}
