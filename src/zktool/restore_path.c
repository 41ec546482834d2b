/* restore_path.c -- zktool restore --path: puts one subtree of a running ensemble back to what it was
 * at some time.
 *
 * The subtree comes from logs and snapshots; the ensemble is changed by a client's ordinary writes.
 * What would change is shown first, and at a terminal nothing is written without a yes. */
#include "zktool/restore_path.h"

#include <inttypes.h>
#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "client/requests.h"
#include "history/past.h"
#include "tls/tls.h"
#include "zkcli/options.h"
#include "zkcli/security.h"
#include "zktool/at.h"
#include "zktool/history_files.h"
#include "zktool/tool.h"

enum { SESSION_MS = 30000, CONNECT_MS_MAX = 10000, AUTH_BYTES_MAX = 65536, LINES_MAX = 50 };

typedef struct words {
    const char *at, *path, *into, *auth;
    bool dry_run, yes;
    apr_array_header_t *connection; /* options of zkcli */
    apr_array_header_t *sources;    /* configurations and folders */
} words_t;

typedef struct connection {
    zk_client_t *client;
    zk_cli_security_t security;
} connection_t;

static int fail(const zk_tool_t *tool, const zk_note_t *note)
{
    fprintf(tool->err, "%s\n", note->text);
    return ZK_TOOL_FAILED;
}

/* ---- arguments ---- */

/* Whether WORD is an option of zkcli for the connection; *HAS_VALUE if another word belongs to it. */
static bool is_for_connection(const char *word, bool *has_value)
{
    static const char *const with_value[] = {
        "--tls-ca", "--tls-cert", "--tls-key", "--tls-password-file", "--user", "--password-file"};
    size_t i;

    *has_value = false;
    for (i = 0; i < sizeof(with_value) / sizeof(with_value[0]); i++)
        if (strcmp(word, with_value[i]) == 0)
            *has_value = true;
    return *has_value || strcmp(word, "--tls") == 0 || strcmp(word, "--tls-any-host") == 0;
}

/* The place in WORDS for the value of OPTION; NULL for other words. */
static const char **value_of(words_t *words, const char *option)
{
    if (strcmp(option, "--at") == 0)
        return &words->at;
    if (strcmp(option, "--path") == 0)
        return &words->path;
    if (strcmp(option, "--into") == 0)
        return &words->into;
    return strcmp(option, "--auth") == 0 ? &words->auth : NULL;
}

static bool take_words(words_t *words, int argc, const char *const *argv, apr_pool_t *pool)
{
    int i;

    *words = (words_t){.connection = apr_array_make(pool, 8, sizeof(const char *)),
                       .sources = apr_array_make(pool, 4, sizeof(const char *))};
    for (i = 0; i < argc; i++) {
        const char **value = value_of(words, argv[i]);
        bool has_value = value != NULL;

        if (has_value && i + 1 < argc)
            *value = argv[++i];
        else if (strcmp(argv[i], "--dry-run") == 0)
            words->dry_run = true;
        else if (strcmp(argv[i], "--yes") == 0)
            words->yes = true;
        else if (is_for_connection(argv[i], &has_value) && i + has_value < argc) {
            APR_ARRAY_PUSH(words->connection, const char *) = argv[i];
            if (has_value)
                APR_ARRAY_PUSH(words->connection, const char *) = argv[++i];
        } else if (argv[i][0] == '-')
            return false;
        else
            APR_ARRAY_PUSH(words->sources, const char *) = argv[i];
    }
    return !(words->dry_run && words->yes);
}

/* The option that WORDS need and lack; NULL if all are there. */
static const char *missing_option(const words_t *words)
{
    if (words->at == NULL)
        return "--at T";
    if (words->path == NULL)
        return "--path PATH";
    return words->into == NULL ? "--into HOST:PORT" : NULL;
}

/* ---- the connection ---- */

static void ignore_event(void *baton, const zk_client_event_t *event)
{
    (void)baton;
    (void)event;
}

/* Add the credentials in the file PATH: a scheme and what belongs to it on each line. */
static apr_status_t authenticate(zk_client_t *client, const char *path, apr_pool_t *pool,
                                 zk_note_t *note)
{
    char *text = apr_pcalloc(pool, AUTH_BYTES_MAX + 1);
    apr_size_t size = 0;
    apr_file_t *file;
    char *line;
    char *state;
    apr_status_t rv =
        apr_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, APR_FPROT_OS_DEFAULT, pool);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot read '%s'", path);
    rv = apr_file_read_full(file, text, AUTH_BYTES_MAX, &size);
    apr_file_close(file);
    if (!APR_STATUS_IS_EOF(rv))
        return zk_note(note, rv, "cannot read '%s', or it is too long", path);
    for (line = apr_strtok(text, "\r\n", &state); line != NULL;
         line = apr_strtok(NULL, "\r\n", &state)) {
        char *blank = strchr(line, ' ');

        if (blank == NULL)
            return zk_note(note, ZK_E_USAGE,
                           "a line of '%s' is not a scheme, a blank and what belongs to it", path);
        *blank = '\0';
        zk_client_authenticate(client, line, zk_str(blank + 1));
    }
    return zk_client_state(client) == ZK_CLIENT_AUTH_FAILED
               ? zk_note(note, ZK_E_USAGE, "the server refuses a credential in '%s'", path)
               : APR_SUCCESS;
}

static apr_status_t open_connection(connection_t *connection, const words_t *words, FILE *err,
                                    apr_pool_t *pool, zk_note_t *note)
{
    const char **argv = apr_pcalloc(pool, (size_t)(words->connection->nelts + 4) * sizeof(*argv));
    zk_client_options_t options = {.timeout_ms = SESSION_MS, .event = ignore_event};
    zk_buffer_t complaints = ZK_BUFFER_INIT;
    zk_cli_options_t parsed;
    bool is_ready;
    apr_status_t rv;

    argv[0] = "zktool";
    argv[1] = "-server";
    argv[2] = words->into;
    memcpy((void *)(argv + 3), words->connection->elts,
           (size_t)words->connection->nelts * sizeof(*argv));
    is_ready = zk_cli_parse_options(&parsed, words->connection->nelts + 3, argv, &complaints, pool,
                                    note) &&
               zk_cli_security_prepare(&connection->security, &parsed, &complaints, pool, note);
    if (zk_buffer_size(&complaints) > 0)
        fwrite(zk_buffer_bytes(&complaints), 1, zk_buffer_size(&complaints), err);
    zk_buffer_free(&complaints);
    if (!is_ready)
        return ZK_E_USAGE;
    plat_random_bytes(&options.seed, sizeof(options.seed));
    options.initiator = connection->security.initiator;
    if (connection->security.tls != NULL)
        options.layer = zk_tls_layer(connection->security.tls);
    rv = zk_client_create(&connection->client, words->into, &options, pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (*zk_client_chroot(connection->client) != '\0')
        return zk_note(note, ZK_E_USAGE, "--into takes servers, without a path after them");
    if (!zk_client_wait_connected(connection->client, CONNECT_MS_MAX))
        return zk_note(note, ZK_E_CLOSED, "no connection to '%s': %s", words->into,
                       zk_client_last_failure(connection->client)->text);
    return words->auth == NULL ? APR_SUCCESS
                               : authenticate(connection->client, words->auth, pool, note);
}

static void close_connection(connection_t *connection)
{
    if (connection->client != NULL) {
        zk_client_close(connection->client);
        zk_client_destroy(connection->client);
    }
    zk_cli_security_free(&connection->security);
}

/* ---- what would change ---- */

static void show_item(const zk_tool_t *tool, zk_put_t *put, const zk_put_item_t *item)
{
    zk_stat_persisted_t stat;

    if (item->is_missing)
        fprintf(tool->out, "create %s (%zu bytes)\n", zk_put_path(put, item),
                zk_str_size(zk_znode_data(item->znode)));
    else if (item->has_other_data || item->has_other_acl)
        fprintf(tool->out, "change %s (%s%s%s)\n", zk_put_path(put, item),
                item->has_other_data ? "data" : "",
                item->has_other_data && item->has_other_acl ? ", " : "",
                item->has_other_acl ? "ACL" : "");
    if (item->skipped_numbers == 0)
        return;
    zk_znode_stat_persisted(item->znode, &stat);
    fprintf(tool->out, "number the next sequential child of %s %010" PRId32 "\n",
            zk_put_path(put, item), stat.cversion);
}

/* Show the changes; at a terminal only the first ones. */
static void show(const zk_tool_t *tool, zk_put_t *put, bool is_short)
{
    int64_t shown = 0;
    size_t i;

    for (i = 0; i < put->count; i++) {
        const zk_put_item_t *item = &put->items[i];

        if (!item->is_missing && !item->has_other_data && !item->has_other_acl &&
            item->skipped_numbers == 0)
            continue;
        if (!is_short || shown < LINES_MAX)
            show_item(tool, put, item);
        shown++;
    }
    if (is_short && shown > LINES_MAX)
        fprintf(tool->out, "... and %" PRId64 " more, which --dry-run shows\n", shown - LINES_MAX);
    fprintf(tool->out,
            "%" PRId64 " to create, %" PRId64 " with other data, %" PRId64
            " with another ACL; znodes that are newer stay\n",
            put->missing, put->other_data, put->other_acl);
    if (put->ephemerals > 0)
        fprintf(tool->out, "%" PRId64 " ephemeral znodes are left to their clients\n",
                put->ephemerals);
    if (put->low_counters > 0)
        fprintf(tool->out,
                "%" PRId64 " znodes had more than %d children in their life: their next sequential "
                "child gets a lower number than before\n",
                put->low_counters, ZK_PUT_NUMBERS_MAX);
}

/* Ask at the terminal. */
static bool is_agreed(const zk_tool_t *tool, const words_t *words)
{
    char answer[16] = "";

    fprintf(tool->out, "Write this to %s? (y/N) ", words->into);
    fflush(tool->out);
    return fgets(answer, sizeof(answer), tool->in) != NULL &&
           (answer[0] == 'y' || answer[0] == 'Y');
}

static int write_all(const zk_tool_t *tool, zk_put_t *put)
{
    int64_t transactions = 0;
    zk_note_t note = {""};

    if (zk_put_write(put, &transactions, &note) == APR_SUCCESS) {
        fprintf(tool->out, "restored in %" PRId64 " transaction%s\n", transactions,
                transactions == 1 ? "" : "s");
        return ZK_TOOL_OK;
    }
    fprintf(tool->err, "%s\n", note.text);
    if (transactions == 0)
        fputs("nothing was changed\n", tool->err);
    else
        fprintf(tool->err,
                "%" PRId64 " transaction%s written before; with the cause removed, the same command does the rest\n",
                transactions, transactions == 1 ? " was" : "s were");
    return ZK_TOOL_FAILED;
}

/* ---- the command ---- */

static int put_back(const zk_tool_t *tool, const words_t *words, const zk_past_t *past,
                    zk_client_t *client)
{
    zk_note_t note = {""};
    zk_put_t put;
    int code = ZK_TOOL_OK;

    if (zk_put_compare(&put, past->tree, zk_str(words->path), client, &note) != APR_SUCCESS) {
        code = fail(tool, &note);
    } else if (put.missing + put.other_data + put.other_acl + put.raised == 0) {
        fprintf(tool->out, "'%s' is as it was\n", words->path);
    } else {
        show(tool, &put, !words->dry_run && plat_input_is_terminal());
        if (!words->dry_run && !words->yes && !plat_input_is_terminal()) {
            fputs("nothing is written without --yes\n", tool->err);
            code = ZK_TOOL_FAILED;
        } else if (words->yes || (!words->dry_run && is_agreed(tool, words))) {
            code = write_all(tool, &put);
        }
    }
    zk_put_free(&put);
    return code;
}

static int connect_and_put_back(const zk_tool_t *tool, const words_t *words, const zk_past_t *past)
{
    connection_t connection = {.client = NULL};
    zk_note_t note = {""};
    int code;

    if (open_connection(&connection, words, tool->err, tool->pool, &note) == APR_SUCCESS)
        code = put_back(tool, words, past, connection.client);
    else
        code = fail(tool, &note);
    close_connection(&connection);
    return code;
}

int zk_tool_restore_path(zk_tool_t *tool, int argc, const char *const *argv)
{
    zk_past_t *past;
    zk_history_t *history;
    zk_note_t note = {""};
    words_t words;
    zk_str_t scope;
    int code;
    apr_status_t rv;

    if (!take_words(&words, argc, argv, tool->pool))
        return zk_tool_restore_use(tool, NULL);
    if (missing_option(&words) != NULL)
        return zk_tool_restore_use(tool, missing_option(&words));
    if (zk_tool_take_path(&words.path, tool->pool, &note) != APR_SUCCESS)
        return fail(tool, &note);
    rv = zk_tool_open_history(&history, (const char *const *)(void *)words.sources->elts,
                              words.sources->nelts, tool->pool, &note);
    scope = zk_put_scope(zk_str(words.path));
    if (rv == APR_SUCCESS)
        rv = zk_tool_open_past(&past, history, "--at", words.at,
                               apr_pstrmemdup(tool->pool, scope.data, zk_str_size(scope)), tool->pool, &note);
    if (rv != APR_SUCCESS)
        return fail(tool, &note);
    code = connect_and_put_back(tool, &words, past);
    zk_past_close(past);
    return code;
}
