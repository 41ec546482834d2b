/* connect.c -- connects a program to an ensemble and logs it in: by TLS, by SASL, with the credentials of --auth. */
#include "cli/connect.h"

#include <string.h>

#include "base/file.h"
#include "base/plat.h"
#include "cli/auth_file.h"
#include "cli/prompt.h"
#include "client/requests.h"

enum { HEAD_BYTES = 64 * 1024, STEP_MS = 100 };

/* ---- options ---- */

const zk_option_t zk_connect_option_list[] = {
    {"--auth", "FILE", "authenticate with USER:PASSWORD or addauth arguments from FILE; - is standard input",
     ZK_OPTION_NOT_EMPTY},
    {"--user", "NAME", "authenticate as NAME with SASL", 0},
    {"--password-file", "FILE", "read the user's password from this file instead of prompting", 0},
    {"--tls", NULL, "connect with TLS; implied by the other TLS options", 0},
    {"--tls-ca", "FILE", "trusted CA certificates", 0},
    {"--tls-cert", "FILE", "client certificate and key: PEM, PKCS12 or JKS", 0},
    {"--tls-key", "FILE", "private key, if it is in a separate file", 0},
    {"--tls-password-file", "FILE", "read the key's password from this file instead of prompting", 0},
    {"--tls-any-host", NULL, "skip hostname verification", 0},
    {"--client-configuration -zk-tls-config-file", "FILE", "file with ZooKeeper client properties", 0},
    {NULL, NULL, NULL, 0}};

zk_connect_options_t zk_connect_options_of(const zk_arguments_t *arguments)
{
    return (zk_connect_options_t){.configuration = zk_arguments_value(arguments, "--client-configuration"),
                                  .tls = zk_arguments_has(arguments, "--tls"),
                                  .any_host = zk_arguments_has(arguments, "--tls-any-host"),
                                  .ca = zk_arguments_value(arguments, "--tls-ca"),
                                  .cert = zk_arguments_value(arguments, "--tls-cert"),
                                  .key = zk_arguments_value(arguments, "--tls-key"),
                                  .key_password_file = zk_arguments_value(arguments, "--tls-password-file"),
                                  .user = zk_arguments_value(arguments, "--user"),
                                  .password_file = zk_arguments_value(arguments, "--password-file"),
                                  .auth_file = zk_arguments_value(arguments, "--auth")};
}

bool zk_connect_options_demand_tls(const zk_connect_options_t *options)
{
    return options->tls || options->any_host || options->ca != NULL || options->cert != NULL || options->key != NULL ||
           options->key_password_file != NULL;
}

/* ---- TLS ---- */

/* Is file PATH encrypted?  PEM files say so; PKCS12 and JKS always are. */
static bool is_encrypted(const char *path, apr_pool_t *pool)
{
    char *text;
    size_t size;

    (void)zk_file_read(&text, &size, path, HEAD_BYTES, pool, NULL); /* loading the store reports an unreadable file */
    return size > 0 && /* Java names NUL as the file of a store of Windows */
           (strstr(text, "-----BEGIN") == NULL || strstr(text, "ENCRYPTED") != NULL);
}

static zk_tls_store_t store_of_file(const char *path)
{
    const char *end = strrchr(path, '.');

    if (end != NULL && (strcmp(end, ".p12") == 0 || strcmp(end, ".pfx") == 0))
        return (zk_tls_store_t){.path = path, .type = "PKCS12"};
    return (zk_tls_store_t){.path = path, .type = end != NULL && strcmp(end, ".jks") == 0 ? "JKS" : "PEM"};
}

static void take_tls_options(zk_tls_settings_t *settings, const zk_connect_options_t *options)
{
    if (options->cert != NULL)
        settings->key = store_of_file(options->cert);
    if (options->ca != NULL)
        settings->trust = store_of_file(options->ca);
    settings->key_path = options->key;
    if (options->key_password_file != NULL)
        settings->key.password_path = options->key_password_file;
    settings->verifies_server = settings->verifies_server && !options->any_host;
}

/* Ask for the password of STORE, whose key is in KEY_PATH (NULL: in the store itself), if it has none. */
static void ask_store_password(zk_tls_store_t *store, const char *key_path, apr_pool_t *pool)
{
    const char *path = key_path != NULL ? key_path : store->path;

    if (path != NULL && store->password == NULL && store->password_path == NULL && is_encrypted(path, pool))
        store->password = zk_prompt_password(path, pool);
}

static apr_status_t destroy_tls(void *tls)
{
    zk_tls_destroy(tls);
    return APR_SUCCESS;
}

apr_status_t zk_connect_make_layer(const zk_layer_t **layer, const zk_tls_settings_t *settings, apr_pool_t *pool,
                                   zk_note_t *note)
{
    zk_tls_t *tls;
    apr_status_t rv = zk_tls_create(&tls, settings, note);

    if (rv != APR_SUCCESS)
        return rv;
    apr_pool_cleanup_register(pool, tls, destroy_tls, apr_pool_cleanup_null);
    *layer = zk_tls_layer(tls);
    return APR_SUCCESS;
}

apr_status_t zk_connector_use_tls(zk_connector_t *connector, zk_tls_settings_t settings,
                                  const zk_connect_options_t *options, zk_buffer_t *complaints, apr_pool_t *pool,
                                  zk_note_t *note)
{
    take_tls_options(&settings, options);
    if (settings.key.path == NULL && (options->key != NULL || options->key_password_file != NULL))
        zk_buffer_printf(complaints, "note: --tls-key and --tls-password-file have no effect without --tls-cert\n");
    settings.trusts_system = settings.trust.path == NULL;
    ask_store_password(&settings.key, settings.key_path, pool);
    ask_store_password(&settings.trust, NULL, pool);
    return zk_connect_make_layer(&connector->layer, &settings, pool, note);
}

/* ---- SASL ---- */

static apr_status_t destroy_initiator(void *initiator)
{
    zk_sasl_initiator_destroy(initiator);
    return APR_SUCCESS;
}

static bool keep_initiator(zk_connector_t *connector, zk_sasl_initiator_t *initiator, apr_pool_t *pool)
{
    apr_pool_cleanup_register(pool, initiator, destroy_initiator, apr_pool_cleanup_null);
    connector->initiator = initiator;
    return true;
}

bool zk_connector_log_in_as(zk_connector_t *connector, const char *user, const char *password, apr_pool_t *pool,
                            zk_note_t *note)
{
    zk_sasl_initiator_t *initiator = NULL;

    return zk_client_config_login_as(&initiator, user, password, note) == APR_SUCCESS &&
           keep_initiator(connector, initiator, pool);
}

/* The password of the user of OPTIONS; NULL with a sentence in NOTE. */
static const char *find_password(const zk_connect_options_t *options, apr_pool_t *pool, zk_note_t *note)
{
    const char *password = NULL;

    if (options->password_file != NULL)
        return zk_password_file_read(&password, options->password_file, pool, note) == APR_SUCCESS ? password : NULL;
    password = zk_prompt_password(options->user, pool);
    if (password == NULL)
        zk_note(note, APR_SUCCESS, "--user %s needs a password, typed at a terminal or in the file of --password-file",
                options->user);
    return password;
}

bool zk_connector_log_in(zk_connector_t *connector, const zk_connect_options_t *options, zk_buffer_t *complaints,
                         apr_pool_t *pool, zk_note_t *note)
{
    zk_sasl_initiator_t *initiator = NULL;
    const char *password;

    if (options->user != NULL) {
        password = find_password(options, pool, note);
        return password != NULL && zk_connector_log_in_as(connector, options->user, password, pool, note);
    }
    if (options->password_file != NULL)
        zk_buffer_printf(complaints, "note: --password-file has no effect without --user\n");
    return zk_client_config_login(&initiator, &connector->properties, zk_prompt_password, complaints, pool, note) &&
           keep_initiator(connector, initiator, pool);
}

/* ---- both ---- */

bool zk_connector_read_properties(zk_connector_t *connector, bool *uses_tls, const zk_connect_options_t *options,
                                  zk_buffer_t *complaints, apr_pool_t *pool, zk_note_t *note)
{
    zk_client_config_t *properties = &connector->properties;

    *uses_tls = zk_connect_options_demand_tls(options);
    return zk_client_config_read_environment(properties, pool, note) &&
           (options->configuration == NULL ||
            zk_client_config_read_file(properties, options->configuration, complaints, pool, note)) &&
           zk_client_config_check(properties, uses_tls, complaints, pool, note);
}

bool zk_connector_prepare(zk_connector_t *connector, const zk_connect_options_t *options, zk_buffer_t *complaints,
                          apr_pool_t *pool, zk_note_t *note)
{
    zk_tls_settings_t settings;
    bool uses_tls = false;

    if (!zk_connector_read_properties(connector, &uses_tls, options, complaints, pool, note))
        return false;
    zk_client_config_tls(&settings, &connector->properties, pool);
    if (uses_tls && zk_connector_use_tls(connector, settings, options, complaints, pool, note) != APR_SUCCESS)
        return false;
    if (!zk_connector_log_in(connector, options, complaints, pool, note))
        return false;
    if (options->auth_file == NULL)
        return true;
    if (zk_auth_file_read(&connector->credentials, options->auth_file, pool, note) != APR_SUCCESS)
        return false;
    if (connector->credentials->nelts == 0)
        zk_buffer_printf(complaints, "note: --auth '%s' has no credential, so none is sent\n", options->auth_file);
    return true;
}

/* ---- clients ---- */

static void ignore_event(void *baton, const zk_client_event_t *event)
{
    (void)baton;
    (void)event;
}

apr_status_t zk_connector_create_client(zk_client_t **client, const zk_connector_t *connector, const char *servers,
                                        zk_client_options_t options, apr_pool_t *pool, zk_note_t *note)
{
    apr_status_t rv;

    plat_random_bytes(&options.seed, sizeof(options.seed));
    options.layer = connector->layer;
    options.initiator = connector->initiator;
    if (options.event == NULL)
        options.event = ignore_event;
    rv = zk_client_create(client, servers, &options, pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    zk_client_allow_frames(*client, connector->properties.frame_bytes_max);
    for (int i = 0; connector->credentials != NULL && i < connector->credentials->nelts; i++) {
        const zk_auth_line_t *line = &APR_ARRAY_IDX(connector->credentials, i, zk_auth_line_t);

        zk_client_add_auth(*client, line->scheme, zk_str(line->text));
    }
    return APR_SUCCESS;
}

static apr_status_t await_session(zk_client_t *client, const zk_connector_t *connector, const char *servers,
                                  zk_note_t *note)
{
    bool is_connected = zk_client_wait_connected(client, ZK_CONNECT_WAIT_MS);

    while (is_connected && zk_client_auth_waiting(client) > 0)
        zk_client_step(client, STEP_MS);
    if (zk_client_state(client) == ZK_CLIENT_AUTH_FAILED && is_connected && connector->credentials != NULL)
        return zk_note(note, ZK_E_USAGE, "'%s' refuses %sa credential of --auth; " ZK_AUTH_FILE_FORMS, servers,
                       connector->initiator != NULL ? "the login, or " : "");
    if (zk_client_state(client) == ZK_CLIENT_AUTH_FAILED)
        return zk_note(note, ZK_E_USAGE, "'%s' refuses the login", servers);
    return is_connected ? APR_SUCCESS
                        : zk_note(note, ZK_E_CLOSED, "no connection to '%s': %s", servers,
                                  zk_client_last_failure(client)->text);
}

apr_status_t zk_connector_open(zk_client_t **client, const zk_connector_t *connector, const char *servers,
                               apr_pool_t *pool, zk_note_t *note)
{
    const zk_client_options_t options = {.timeout_ms = ZK_CONNECT_SESSION_MS};
    zk_client_t *made = NULL;
    apr_status_t rv = zk_connector_create_client(&made, connector, servers, options, pool, note);

    if (rv == APR_SUCCESS && (rv = await_session(made, connector, servers, note)) != APR_SUCCESS)
        zk_client_destroy(made);
    *client = rv == APR_SUCCESS ? made : NULL;
    return rv;
}
