/* api_sasl_cyrus.c -- creates handles that log in by SASL, and callbacks with a name and a password.
 *
 * Without Cyrus SASL the library lacks these functions, as upstream's does. */
#define HAVE_CYRUS_SASL_H 1
#include "libpaddock/session.h"

#include <errno.h>
#include <stdatomic.h>
#include <string.h>

#include <zookeeper/zookeeper_log.h>

#include "base/file.h"

enum { CALLBACKS = 5, PASSWORD_BYTES_MAX = 1024 };

/* ---- handles ---- */

static bool make_initiator(zk_sasl_initiator_t **initiator, const zoo_sasl_params_t *params,
                           log_callback_fn log)
{
    zk_sasl_initiator_settings_t settings = {.mechanism = params->mechlist,
                                             .service = params->service,
                                             .host = params->host,
                                             .callbacks = params->callbacks};
    zk_note_t note = {""};

    if (params->mechlist == NULL || params->service == NULL || params->callbacks == NULL)
        zk_note(&note, APR_SUCCESS, "service, mechlist and callbacks are needed");
    else if (zk_sasl_initiator_create(initiator, &settings, &note) == APR_SUCCESS)
        return true;
    LOG_ERROR(log, "cannot log in by SASL: %s", note.text);
    errno = EINVAL;
    return false;
}

/* CERT NULL: without TLS. */
static zhandle_t *create(zk_api_target_t *target, const char *cert, watcher_fn fn, void *context,
                         log_callback_fn log, const zoo_sasl_params_t *params)
{
    zk_api_init_library();
    if (params != NULL && !make_initiator(&target->initiator, params, log))
        return NULL;
    if (cert != NULL && !zk_api_read_cert(&target->tls, cert, target->flags, log)) {
        zk_sasl_initiator_destroy(target->initiator);
        return NULL;
    }
    return zk_api_create(target, fn, context, log);
}

zhandle_t *zookeeper_init_sasl(const char *host, watcher_fn fn, int recv_timeout,
                               const clientid_t *clientid, void *context, int flags,
                               log_callback_fn log_callback, zoo_sasl_params_t *sasl_params)
{
    zk_api_target_t target = {
        .host = host, .clientid = clientid, .timeout_ms = recv_timeout, .flags = flags};

    return create(&target, NULL, fn, context, log_callback, sasl_params);
}

zhandle_t *zookeeper_init_ssl_sasl(const char *host, const char *cert, watcher_fn fn,
                                   int recv_timeout, const clientid_t *clientid, void *context,
                                   int flags, log_callback_fn log_callback,
                                   zoo_sasl_params_t *sasl_params)
{
    zk_api_target_t target = {
        .host = host, .clientid = clientid, .timeout_ms = recv_timeout, .flags = flags};

    return create(&target, cert != NULL ? cert : "", fn, context, log_callback, sasl_params);
}

/* ---- callbacks ---- */

/* One block, because the program frees it by free(). */
typedef struct answers {
    sasl_callback_t callbacks[CALLBACKS]; /* first: the program knows the block by their address */
    zoo_sasl_password_t password;
    const char *user, *realm; /* in the texts, or NULL */
    atomic_flag busy;         /* protects the rest */
    bool is_typed;            /* the password was typed at the terminal */
    union {
        sasl_secret_t secret;
        char room[sizeof(sasl_secret_t) + PASSWORD_BYTES_MAX];
    } made;
    char texts[];
} answers_t;

static int give_name(void *context, int id, const char **result, unsigned *length)
{
    const answers_t *answers = context;

    (void)id;
    *result = answers->user;
    if (length != NULL)
        *length = answers->user != NULL ? (unsigned)strlen(answers->user) : 0;
    return SASL_OK;
}

/* Without a realm of the program, the first that the server offers. */
static int give_realm(void *context, int id, const char **offered, const char **result)
{
    const answers_t *answers = context;

    (void)id;
    *result = answers->realm;
    if (answers->realm == NULL && offered != NULL)
        *result = offered[0];
    return SASL_OK;
}

/* The password that the file holds now, in PASSWORD. */
static int read_password(const zoo_sasl_password_t *from, char password[PASSWORD_BYTES_MAX],
                         size_t *length)
{
    char content[PASSWORD_BYTES_MAX];
    apr_pool_t *pool;
    char *text;
    size_t size;
    apr_status_t rv;

    apr_pool_create(&pool, NULL);
    rv = zk_file_read(&text, &size, from->password_file, sizeof(content) - 1, pool, NULL);
    memcpy(content, text, size + 1);
    memset(text, 0, size);
    apr_pool_destroy(pool);
    if (rv != APR_SUCCESS && rv != ZK_E_TOO_LARGE)
        return SASL_FAIL;
    if (from->callback != NULL)
        return from->callback(content, size, from->context, password, PASSWORD_BYTES_MAX - 1,
                              length);
    *length = strcspn(content, "\r\n");
    memcpy(password, content, *length);
    return SASL_OK;
}

/* Ask at the terminal, the first time. */
static int ask_password(answers_t *answers, char password[PASSWORD_BYTES_MAX], size_t *length)
{
    *length = answers->made.secret.len;
    if (answers->is_typed) {
        memcpy(password, answers->made.secret.data, *length);
        return SASL_OK;
    }
    if (!plat_input_is_terminal())
        return SASL_FAIL;
    answers->is_typed = plat_input_ask_secret("Password: ", password, PASSWORD_BYTES_MAX);
    fputs("\n", stderr);
    *length = strlen(password);
    return answers->is_typed ? SASL_OK : SASL_FAIL;
}

static int give_password(sasl_conn_t *conn, void *context, int id, sasl_secret_t **secret)
{
    answers_t *answers = context;
    sasl_secret_t *made = &answers->made.secret;
    char password[PASSWORD_BYTES_MAX];
    size_t length = 0;
    int result;

    (void)conn;
    (void)id;
    while (atomic_flag_test_and_set(&answers->busy))
        ;
    result = answers->password.password_file != NULL
                 ? read_password(&answers->password, password, &length)
                 : ask_password(answers, password, &length);
    if (result == SASL_OK && length < PASSWORD_BYTES_MAX &&
        (made->len != length || memcmp(made->data, password, length) != 0)) {
        memcpy(made->data, password,
               length); /* if it is the same, another handle may be reading it */
        made->data[length] = '\0';
        made->len = length;
    }
    atomic_flag_clear(&answers->busy);
    *secret = made;
    return length < PASSWORD_BYTES_MAX ? result : SASL_BUFOVER;
}

typedef void any_fn_t(void);
typedef int callback_fn_t(void);

/* Cyrus SASL keeps functions of several types in one. */
#define CALLBACK(function) ((callback_fn_t *)(any_fn_t *)(function))

/* Copy TEXT to *AT, which moves behind it; NULL stays NULL. */
static const char *put_text(char **at, const char *text)
{
    char *copy = *at;

    if (text == NULL)
        return NULL;
    memcpy(copy, text, strlen(text) + 1);
    *at += strlen(text) + 1;
    return copy;
}

static size_t text_bytes(const char *text)
{
    return text != NULL ? strlen(text) + 1 : 0;
}

sasl_callback_t *zoo_sasl_make_password_callbacks(const char *user, const char *realm,
                                                  zoo_sasl_password_t *password)
{
    answers_t *made;
    char *at;

    if (password == NULL) {
        errno = EINVAL;
        return NULL;
    }
    made = zk_calloc(1, sizeof(*made) + text_bytes(user) + text_bytes(realm) +
                            text_bytes(password->password_file));
    at = made->texts;
    made->user = put_text(&at, user);
    made->realm = put_text(&at, realm);
    made->password = *password;
    made->password.password_file = put_text(&at, password->password_file);
    atomic_flag_clear(&made->busy);
    made->callbacks[0] = (sasl_callback_t){SASL_CB_GETREALM, CALLBACK(give_realm), made};
    made->callbacks[1] = (sasl_callback_t){SASL_CB_USER, CALLBACK(give_name), made};
    made->callbacks[2] = (sasl_callback_t){SASL_CB_AUTHNAME, CALLBACK(give_name), made};
    made->callbacks[3] = (sasl_callback_t){SASL_CB_PASS, CALLBACK(give_password), made};
    made->callbacks[4] = (sasl_callback_t){SASL_CB_LIST_END, NULL, NULL};
    return made->callbacks;
}

sasl_callback_t *zoo_sasl_make_basic_callbacks(const char *user, const char *realm,
                                               const char *password_file)
{
    zoo_sasl_password_t password = {password_file, NULL, NULL};

    return zoo_sasl_make_password_callbacks(user, realm, &password);
}
