/* initiator_cyrus.c -- proves to a server who we are, with Cyrus SASL.
 *
 * The library answers "done" at different moments: after our last token with Kerberos, after the server's last one with
 * passwords.  A login is complete here when both hold: the library is done, and the server has answered our last token.
 *
 * The end of a login proves something only if the server took part in it.  Servers without SASL, and those that let
 * clients in whose login has failed, answer with no token at all: a failure here, because the session would have no
 * identity. */
#include <string.h>
#include <openssl/crypto.h>
#include <sasl/sasl.h>

#include "sasl/initiator_kinds.h"
#include "sasl/library.h"
#include "sasl/ticket.h"

enum { CALLBACKS = 5 };

typedef struct cyrus_initiator {
    zk_sasl_initiator_t functions;
    char *mechanism, *service, *host, *user, *ticket_cache, *key_table;
    sasl_secret_t *password;
    sasl_callback_t own[CALLBACKS];
    const sasl_callback_t *callbacks;
} cyrus_initiator_t;

typedef struct cyrus_login {
    zk_sasl_login_t functions;
    sasl_conn_t *conn;
    void *ticket; /* from a named ticket cache or keytab; else NULL */
    const char *mechanism;
    bool is_done; /* the library needs no more tokens */
} cyrus_login_t;

/* ---- what the library asks for ---- */

static int give_name(void *context, int id, const char **result, unsigned *length)
{
    const cyrus_initiator_t *initiator = context;

    (void)id;
    *result = initiator->user != NULL ? initiator->user : "";
    if (length != NULL)
        *length = (unsigned)strlen(*result);
    return SASL_OK;
}

static int give_password(sasl_conn_t *conn, void *context, int id, sasl_secret_t **secret)
{
    const cyrus_initiator_t *initiator = context;

    (void)conn;
    (void)id;
    *secret = initiator->password;
    return initiator->password != NULL ? SASL_OK : SASL_FAIL;
}

/* The realm is the server's: ZooKeeper's have exactly one. */
static int choose_realm(void *context, int id, const char **offered, const char **result)
{
    (void)context;
    (void)id;
    *result = offered != NULL && offered[0] != NULL ? offered[0] : "";
    return SASL_OK;
}

typedef void any_fn_t(void);
typedef int callback_fn_t(void);

/* The library keeps functions of several types in one. */
#define CALLBACK(function) ((callback_fn_t *)(any_fn_t *)(function))

static void set_callbacks(cyrus_initiator_t *initiator)
{
    const sasl_callback_t own[CALLBACKS] = {{SASL_CB_USER, CALLBACK(give_name), initiator},
                                            {SASL_CB_AUTHNAME, CALLBACK(give_name), initiator},
                                            {SASL_CB_PASS, CALLBACK(give_password), initiator},
                                            {SASL_CB_GETREALM, CALLBACK(choose_realm), initiator},
                                            {SASL_CB_LIST_END, NULL, NULL}};

    memcpy(initiator->own, own, sizeof(own));
    initiator->callbacks = initiator->own;
}

/* ---- the initiator ---- */

static sasl_secret_t *copy_secret(const char *password)
{
    size_t length = strlen(password);
    sasl_secret_t *secret = zk_malloc(sizeof(*secret) + length);

    secret->len = length;
    memcpy(secret->data, password, length + 1);
    return secret;
}

/* Is there a plugin for MECHANISM? */
static bool has_mechanism(const char *mechanism)
{
    const char **names = sasl_global_listmech();

    while (names != NULL && *names != NULL && strcmp(*names, mechanism) != 0)
        names++;
    return names != NULL && *names != NULL;
}

static apr_status_t check_settings(const zk_sasl_initiator_settings_t *settings, zk_note_t *note)
{
    bool is_kerberos = strcmp(settings->mechanism, "GSSAPI") == 0;
    int result = zk_sasl_library_start();

    if (result != SASL_OK)
        return zk_note(note, ZK_E_UNSUPPORTED, "cannot start the SASL library: %s",
                       sasl_errstring(result, NULL, NULL));
    if (settings->callbacks != NULL) /* they may name several mechanisms */
        return APR_SUCCESS;
    if (!has_mechanism(settings->mechanism))
        return zk_note(note, ZK_E_UNSUPPORTED,
                       "the SASL mechanism %s is not installed; Debian has it in the package %s",
                       settings->mechanism,
                       is_kerberos ? "libsasl2-modules-gssapi-mit" : "libsasl2-modules");
    if (!is_kerberos && (settings->user == NULL || settings->password == NULL))
        return zk_note(note, ZK_E_CONFIG, "%s needs a user and a password", settings->mechanism);
    return APR_SUCCESS;
}

static void destroy(zk_sasl_initiator_t *functions)
{
    cyrus_initiator_t *initiator = (cyrus_initiator_t *)functions;

    if (initiator->password != NULL)
        OPENSSL_cleanse(initiator->password->data, initiator->password->len);
    zk_free(initiator->password);
    zk_free(initiator->mechanism);
    zk_free(initiator->service);
    zk_free(initiator->host);
    zk_free(initiator->user);
    zk_free(initiator->ticket_cache);
    zk_free(initiator->key_table);
    zk_free(initiator);
}

/* ---- a login ---- */

/* What the library says about RESULT; it does not begin with the code. */
static apr_status_t fail(const cyrus_login_t *login, int result, zk_note_t *note)
{
    const char *detail = sasl_errdetail(login->conn);
    const char *text = detail != NULL ? strstr(detail, "): ") : NULL;

    if (text != NULL)
        text += 3;
    else
        text = sasl_errstring(result, NULL, NULL);
    return zk_note(note, ZK_E_CONFIG, "SASL login by %s: %s%s", login->mechanism, text,
                   strstr(text, "No Kerberos credentials") != NULL ? "; kinit gets a ticket" : "");
}

static void end(zk_sasl_login_t *functions)
{
    cyrus_login_t *login = (cyrus_login_t *)functions;

    if (login->conn != NULL)
        sasl_dispose(&login->conn);
    zk_sasl_ticket_free(login->ticket);
    zk_free(login);
}

static apr_status_t step(zk_sasl_login_t *functions, zk_str_t received, zk_str_t *token,
                         zk_note_t *note)
{
    cyrus_login_t *login = (cyrus_login_t *)functions;
    const char *bytes = NULL;
    unsigned size = 0;
    int result;

    if (login->is_done && zk_str_size(received) == 0)
        return APR_SUCCESS;
    if (zk_str_is_null(received))
        return zk_sasl_initiator_unproved(login->mechanism, note);
    result = sasl_client_step(login->conn, received.data, (unsigned)zk_str_size(received), NULL,
                              &bytes, &size);
    if (result != SASL_OK && result != SASL_CONTINUE)
        return fail(login, result, note);
    login->is_done = result == SASL_OK;
    if (!login->is_done || size > 0)
        *token = zk_str_n(size > 0 ? bytes : "", size);
    return APR_SUCCESS;
}

/* Make the connection of LOGIN, and the first token. */
static apr_status_t start(cyrus_login_t *login, const cyrus_initiator_t *initiator, const char *host,
                          zk_str_t *token, zk_note_t *note)
{
    const char *mechanism = NULL;
    const char *bytes = NULL;
    unsigned size = 0;
    int result;

    if ((initiator->ticket_cache != NULL || initiator->key_table != NULL) &&
        zk_sasl_ticket_get(&login->ticket, initiator->user, initiator->ticket_cache, initiator->key_table, note) !=
            APR_SUCCESS)
        return ZK_E_CONFIG;
    result = sasl_client_new(initiator->service, initiator->host != NULL ? initiator->host : host,
                             NULL, NULL, initiator->callbacks, SASL_SUCCESS_DATA, &login->conn);
    if (result == SASL_OK && login->ticket != NULL)
        result = sasl_setprop(login->conn, SASL_GSS_CREDS, login->ticket);
    if (result == SASL_OK)
        result =
            sasl_client_start(login->conn, initiator->mechanism, NULL, &bytes, &size, &mechanism);
    if (result != SASL_OK && result != SASL_CONTINUE)
        return fail(login, result, note);
    login->is_done = result == SASL_OK;
    /* In DIGEST-MD5 the server speaks first.  After an earlier login the library tries a shorter exchange, which
     * ZooKeeper's servers do not know. */
    if (bytes == NULL || strcmp(mechanism, "DIGEST-MD5") == 0)
        size = 0;
    *token = zk_str_n(size > 0 ? bytes : "", size);
    return APR_SUCCESS;
}

static apr_status_t begin(zk_sasl_login_t **login, const zk_sasl_initiator_t *functions,
                          const char *host, zk_str_t *token, zk_note_t *note)
{
    const cyrus_initiator_t *initiator = (const cyrus_initiator_t *)functions;
    cyrus_login_t *made = zk_calloc(1, sizeof(*made));
    apr_status_t rv;

    made->functions = (zk_sasl_login_t){step, end};
    made->mechanism = initiator->mechanism;
    rv = start(made, initiator, host, token, note);
    if (rv != APR_SUCCESS)
        end(&made->functions);
    else
        *login = &made->functions;
    return rv;
}

apr_status_t zk_sasl_initiator_system(zk_sasl_initiator_t **initiator,
                                      const zk_sasl_initiator_settings_t *settings, zk_note_t *note)
{
    apr_status_t rv = check_settings(settings, note);
    cyrus_initiator_t *made;

    if (rv != APR_SUCCESS)
        return rv;
    made = zk_calloc(1, sizeof(*made));
    made->functions = (zk_sasl_initiator_t){begin, destroy, settings->wants_canonical_host};
    made->mechanism = zk_sasl_copy(settings->mechanism);
    made->service = zk_sasl_copy(settings->service);
    made->host = zk_sasl_copy(settings->host);
    made->user = zk_sasl_copy(settings->user);
    made->ticket_cache = zk_sasl_copy(settings->ticket_cache);
    made->key_table = zk_sasl_copy(settings->key_table);
    if (settings->password != NULL)
        made->password = copy_secret(settings->password);
    set_callbacks(made);
    if (settings->callbacks != NULL)
        made->callbacks = settings->callbacks;
    *initiator = &made->functions;
    return APR_SUCCESS;
}
