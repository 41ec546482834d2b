/* security.c -- prepares TLS and the login by SASL for all connections of zkcli. */
#include "zkcli/security.h"

#include <stdio.h>
#include <string.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/plat.h"

enum { PASSWORD_BYTES_MAX = 1024, LOOK_BYTES = 64 * 1024 };

/* ---- passwords ---- */

const char *zk_cli_ask_password(const char *what, apr_pool_t *pool)
{
    char *password = apr_palloc(pool, PASSWORD_BYTES_MAX);
    bool is_typed;

    if (!plat_input_is_terminal())
        return NULL;
    is_typed = plat_input_ask_secret(apr_pstrcat(pool, "Password of ", what, ": ", NULL), password,
                                     PASSWORD_BYTES_MAX);
    fputs("\n", stderr);
    return is_typed && password[0] != '\0' ? password : NULL;
}

/* The beginning of file PATH, *SIZE bytes, and a NUL; NULL if it cannot be read. */
static const char *read_beginning(const char *path, apr_size_t *size, apr_pool_t *pool)
{
    char *text = apr_palloc(pool, LOOK_BYTES + 1);
    apr_file_t *file;

    *size = LOOK_BYTES;
    if (apr_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, APR_FPROT_OS_DEFAULT, pool) !=
        APR_SUCCESS)
        return NULL;
    (void)apr_file_read_full(file, text, *size, size);
    apr_file_close(file);
    text[*size] = '\0';
    return text;
}

/* The first line of file PATH, without a byte-order mark; NULL with a sentence in NOTE if there is none. */
static const char *read_password(const char *path, apr_pool_t *pool, zk_note_t *note)
{
    apr_size_t size;
    const char *text = read_beginning(path, &size, pool);

    if (text == NULL) {
        zk_note(note, APR_SUCCESS, "cannot read the password in '%s': is the file there?", path);
        return NULL;
    }
    if (strncmp(text, "\xef\xbb\xbf", 3) == 0)
        text += 3;
    if (strcspn(text, "\r\n") == 0) {
        zk_note(note, APR_SUCCESS, "there is no password in the first line of '%s'", path);
        return NULL;
    }
    return apr_pstrmemdup(pool, text, strcspn(text, "\r\n"));
}

/* Is file PATH encrypted?  PEM files say so; PKCS12 and JKS always are. */
static bool is_encrypted(const char *path, apr_pool_t *pool)
{
    apr_size_t size;
    const char *text = read_beginning(path, &size, pool);

    return text != NULL && size > 0 && /* Java names NUL as the file of a store of Windows */
           (strstr(text, "-----BEGIN") == NULL || strstr(text, "ENCRYPTED") != NULL);
}

/* ---- TLS ---- */

/* Use file PATH of an option instead of what the properties say. */
static void take_file(zk_tls_store_t *store, const char *path)
{
    const char *end = strrchr(path, '.');

    *store = (zk_tls_store_t){.path = path, .type = "PEM"};
    if (end != NULL && (strcmp(end, ".p12") == 0 || strcmp(end, ".pfx") == 0))
        store->type = "PKCS12";
    else if (end != NULL && strcmp(end, ".jks") == 0)
        store->type = "JKS";
}

/* Ask for the password of STORE, whose key is in KEY_PATH (NULL: in the store itself), if it has none. */
static void ask_store_password(zk_tls_store_t *store, const char *key_path, apr_pool_t *pool)
{
    const char *path = key_path != NULL ? key_path : store->path;

    if (path != NULL && store->password == NULL && store->password_path == NULL &&
        is_encrypted(path, pool))
        store->password = zk_cli_ask_password(path, pool);
}

static bool prepare_tls(zk_tls_t **tls, const zk_cli_options_t *options, apr_pool_t *pool,
                        zk_note_t *note)
{
    const zk_cli_security_options_t *given = &options->security;
    zk_tls_settings_t settings;

    zk_client_config_tls(&settings, &options->properties, pool);
    if (given->cert != NULL)
        take_file(&settings.key, given->cert);
    if (given->ca != NULL)
        take_file(&settings.trust, given->ca);
    settings.key_path = given->key;
    if (given->key_password_file != NULL)
        settings.key.password_path = given->key_password_file;
    settings.trusts_system = settings.trust.path == NULL;
    settings.verifies_server = settings.verifies_server && !given->any_host;
    ask_store_password(&settings.key, settings.key_path, pool);
    ask_store_password(&settings.trust, NULL, pool);
    return zk_tls_create(tls, &settings, note) == APR_SUCCESS;
}

/* ---- SASL ---- */

/* Log in as the user of the options. */
static bool prepare_user(zk_sasl_initiator_t **initiator, const zk_cli_security_options_t *given,
                         apr_pool_t *pool, zk_note_t *note)
{
    const char *password = given->password_file != NULL
                               ? read_password(given->password_file, pool, note)
                               : zk_cli_ask_password(given->user, pool);

    if (password != NULL)
        return zk_client_config_login_as(initiator, given->user, password, note) == APR_SUCCESS;
    if (given->password_file != NULL)
        return false;
    zk_note(note, APR_SUCCESS,
            "--user %s needs a password, typed at a terminal or in the file of --password-file",
            given->user);
    return false;
}

/* ---- both ---- */

bool zk_cli_security_prepare(zk_cli_security_t *security, const zk_cli_options_t *options,
                             zk_buffer_t *complaints, apr_pool_t *pool, zk_note_t *note)
{
    bool uses_tls = options->security.tls;

    *security = (zk_cli_security_t){NULL, NULL};
    if (!zk_client_config_check(&options->properties, &uses_tls, complaints, pool, note) ||
        (uses_tls && !prepare_tls(&security->tls, options, pool, note)))
        return false;
    if (options->security.user != NULL)
        return prepare_user(&security->initiator, &options->security, pool, note);
    return zk_client_config_login(&security->initiator, &options->properties, zk_cli_ask_password,
                                  complaints, pool, note);
}

void zk_cli_security_free(zk_cli_security_t *security)
{
    if (security->tls != NULL)
        zk_tls_destroy(security->tls);
    zk_sasl_initiator_destroy(security->initiator);
    *security = (zk_cli_security_t){NULL, NULL};
}
