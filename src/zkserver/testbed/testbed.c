/* testbed.c -- `test`: runs throw-away servers until its input or its parent ends, and answers each line of input.
 *
 *   make the folder, reserve the ports, write the configurations     [zk_verb_test, prepare]
 *   start the servers, wait until they serve, print the first line   [serve]
 *   obey and answer lines                                            [converse]
 *   kill the servers, remove the folder
 *
 * The first member of a line is `connect` or `error`, for readers that have no parser of JSON. */
#include "zkserver/testbed/testbed.h"

#include <apr_env.h>
#include <apr_strings.h>

#include "base/json.h"
#include "base/log_file.h"
#include "base/log_settings.h"
#include "store/disk.h"
#include "transport/reservation.h"
#include "zkserver/files.h"

enum { WAIT_SECONDS = 120, PARENT_LOOK_MS = 100 };

/* ---- answers ---- */

static void write_connect(zk_json_writer_t *json, const char *key, const zk_testbed_t *bed, zk_testbed_port_t port)
{
    zk_buffer_t text = ZK_BUFFER_INIT;

    for (int i = 0; i < bed->count; i++)
        zk_buffer_printf(&text, "%s" ZK_RESERVATION_HOST ":%d", i > 0 ? "," : "", bed->members[i].ports[port]);
    zk_json_string(json, key, zk_buffer_str(&text));
    zk_buffer_free(&text);
}

static void write_member(zk_json_writer_t *json, const zk_testbed_t *bed, const zk_testbed_member_t *member)
{
    zk_json_open_object(json, NULL);
    zk_json_integer(json, "id", member->id);
    zk_json_text(json, "mode", member->server != NULL ? member->view.mode : "stopped");
    zk_json_integer(json, "clients", member->server != NULL ? member->view.clients : 0);
    zk_json_integer(json, "port", member->ports[ZK_TESTBED_PORT_CLIENT]);
    if (bed->has_secure_port)
        zk_json_integer(json, "secure_port", member->ports[ZK_TESTBED_PORT_SECURE]);
    if (member->view.has_admin_port)
        zk_json_integer(json, "admin_port", member->ports[ZK_TESTBED_PORT_ADMIN]);
    zk_json_text(json, "data", member->dir);
    zk_json_close(json);
}

static void write_state(zk_json_writer_t *json, zk_testbed_t *bed)
{
    const zk_testbed_member_t *leader = zk_testbed_leader(bed);

    write_connect(json, "connect", bed, ZK_TESTBED_PORT_CLIENT);
    if (bed->has_secure_port)
        write_connect(json, "secure_connect", bed, ZK_TESTBED_PORT_SECURE);
    if (leader != NULL)
        zk_json_integer(json, "leader", leader->id);
    else
        zk_json_null(json, "leader");
    zk_json_open_array(json, "servers");
    for (int i = 0; i < bed->count; i++)
        write_member(json, bed, &bed->members[i]);
    zk_json_close(json);
    zk_json_text(json, "log", bed->log_path);
}

/* Print the state, or ERROR unless that is NULL.  False: nobody reads it. */
static bool answer(zk_testbed_t *bed, const char *error)
{
    zk_buffer_t line = ZK_BUFFER_INIT;
    zk_json_writer_t json;

    zk_json_begin_line(&json, &line);
    if (error != NULL)
        zk_json_text(&json, "error", error);
    else
        write_state(&json, bed);
    zk_json_end_line(&json);
    zk_cli_put_buffer(bed->verbs->out, &line);
    return fflush(bed->verbs->out) == 0;
}

/* ---- the run ---- */

static void converse(zk_testbed_t *bed)
{
    bool is_read = true;
    char *line;

    while (is_read && !zk_testbed_must_end() && zk_testbed_take_line(&line)) {
        zk_note_t note = {""};

        for (int i = 0; i < bed->count; i++)
            zk_testbed_reap(bed, &bed->members[i]);
        if (line == NULL) {
            zk_testbed_sleep(PARENT_LOOK_MS);
            continue;
        }
        zk_info("Command of the test: %s", line);
        is_read = answer(bed, zk_testbed_obey(bed, line, &note) ? NULL : note.text);
        zk_free(line);
    }
}

static bool serve(zk_testbed_t *bed, const zk_testbed_folder_t *folder, apr_pool_t *pool, zk_note_t *note)
{
    char start[] = "start all";
    bool has_served = zk_testbed_obey(bed, start, note);

    if (has_served && zk_testbed_leader(bed) == NULL) {
        zk_note(note, APR_SUCCESS, "the servers have failed; --log keeps their log");
        has_served = false;
    }
    if (has_served && answer(bed, NULL)) {
        zk_testbed_folder_sweep(folder, pool);
        converse(bed);
    }
    for (int i = 0; i < bed->count; i++)
        zk_testbed_stop(bed, &bed->members[i], false);
    return has_served;
}

/* Check the settings, and apply those that are the process's.  The log lives in POOL. */
static int prepare(zk_testbed_t *bed, const zk_testbed_folder_t *folder, apr_pool_t *pool, zk_note_t *note)
{
    zk_log_file_t *log;
    zk_config_t *config;

    plat_open_files_raise();
    if (zk_testbed_lay_out(bed, folder->content, pool, note) != APR_SUCCESS)
        return ZK_VERB_FAILED;
    if (zk_testbed_load(&config, bed, &bed->members[0], pool, note) != APR_SUCCESS)
        return ZK_VERB_USAGE;
    zk_config_print_warnings(config, bed->verbs->err);
    fflush(bed->verbs->err);
    if (bed->has_secure_port && config->client_tls == NULL) {
        zk_note(note, APR_SUCCESS, "secureClientPort=0 cannot be opened with these settings");
        return ZK_VERB_USAGE;
    }
    if (!config->force_sync)
        zk_disk_omit_syncs();
    bed->log_path = zk_verb_absolute(
        bed->log_path != NULL ? bed->log_path : apr_pstrcat(pool, folder->content, "/zookeeper.log", NULL), pool);
    if (zk_log_file_open(&log, bed->log_path, ZK_LOG_FILE_BYTES_MAX, ZK_LOG_FILES_KEPT, pool, note) != APR_SUCCESS)
        return ZK_VERB_FAILED;
    zk_log_setup(stderr, config->log_lowest, -1);
    zk_log_use_json(zk_config_logs_json(config));
    zk_log_send(zk_log_file_write, log);
    (void)apr_env_delete("NOTIFY_SOCKET", pool); /* of a service that runs the tests */
    return ZK_VERB_OK;
}

static int run(zk_testbed_t *bed, zk_note_t *note)
{
    zk_testbed_folder_t folder;
    zk_note_t left = {""};
    apr_pool_t *pool;
    apr_status_t rv = zk_testbed_listen();
    int code;

    if (rv != APR_SUCCESS)
        zk_note(note, rv, "cannot wait for input and signals");
    if (rv != APR_SUCCESS || zk_testbed_folder_make(&folder, bed->verbs->pool, note) != APR_SUCCESS)
        return ZK_VERB_FAILED;
    apr_pool_create_ex(&pool, bed->verbs->pool, zk_pool_abort, NULL);
    code = prepare(bed, &folder, pool, note);
    if (code == ZK_VERB_OK && !serve(bed, &folder, pool, note))
        code = ZK_VERB_FAILED;
    zk_log_send(NULL, NULL);
    apr_pool_destroy(pool);
    if (zk_testbed_folder_remove(&folder, bed->verbs->pool, &left) != APR_SUCCESS)
        fprintf(bed->verbs->err, "zkserver test: %s\n", left.text);
    return code;
}

int zk_verb_test(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance)
{
    zk_testbed_t bed = {.verbs = verbs, .log_path = zk_arguments_value(words->given, "--log")};
    int64_t seconds = WAIT_SECONDS;
    zk_note_t note = {""};
    int code;

    (void)instance;
    if (!zk_arguments_number(&seconds, words->given, "--wait", 1, INT32_MAX, &note) ||
        !zk_testbed_read_settings(&bed, words, &note))
        return zk_verb_refuse(verbs, words, "%s", note.text);
    bed.wait_ms = seconds * 1000;
    plat_output_keep_bytes();
    code = run(&bed, &note);
    if (code != ZK_VERB_OK)
        fprintf(verbs->err, "zkserver test: %s\n", note.text);
    return code;
}
