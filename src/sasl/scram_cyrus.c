/* scram_cyrus.c -- lets others log in by SCRAM-SHA-256, with Cyrus SASL and the users of a JAAS file.
 *
 * The library asks plugins for passwords; ours finds them in the options of the connection, which the library
 * passes on to the acceptor.  An unknown user gets a random password, so that nobody can find out who exists.
 *
 * The client's choice of a mechanism is not asked for, whatever plugins are installed. */
#include <stdatomic.h>
#include <string.h>
#include <sasl/sasl.h>
#include <sasl/saslplug.h>

#include "base/plat.h"
#include "sasl/library.h"
#include "sasl/mechanism.h"

#define PLUGIN "paddock"
#define PASSWORD "userPassword"

enum { CALLBACKS = 3, RANDOM_BYTES = 32 };

typedef struct cyrus_accept {
    const zk_sasl_acceptor_t *acceptor;
    sasl_conn_t *conn;
    sasl_callback_t callbacks[CALLBACKS];
    bool is_started;
    char unknown[RANDOM_BYTES + 1]; /* the password of users who do not exist */
} cyrus_accept_t;

/* ---- passwords ---- */

/* Make a password of letters; its strength is that of the random bytes, less a fifth. */
static apr_status_t make_random(char text[RANDOM_BYTES + 1])
{
    apr_status_t rv = plat_random_bytes(text, RANDOM_BYTES);

    for (int i = 0; i < RANDOM_BYTES; i++)
        text[i] = (char)('0' + (text[i] & 63));
    text[RANDOM_BYTES] = '\0';
    return rv;
}

/* Answer the library, which asks for option NAME; of our own plugin that is the name of a user. */
static int get_option(void *context, const char *plugin, const char *name, const char **result,
                      unsigned *length)
{
    const cyrus_accept_t *login = context;
    zk_secret_t password;

    *result = NULL;
    if (plugin != NULL && strcmp(plugin, PLUGIN) == 0) {
        password = zk_sasl_acceptor_password(login->acceptor, zk_str(name));
        *result = zk_secret_is_set(password) ? zk_secret_reveal(password) : login->unknown;
    } else if (strcmp(name, "auxprop_plugin") == 0) {
        *result = PLUGIN;
    }
    if (*result != NULL && length != NULL)
        *length = (unsigned)strlen(*result);
    return *result != NULL ? SASL_OK : SASL_FAIL;
}

/* Give the library the password of USER, if that is what it looks for. */
static int look_up(void *global, sasl_server_params_t *params, unsigned flags, const char *user,
                   unsigned length)
{
    const struct propval *wanted = params->utils->prop_get(params->propctx);
    char name[ZK_SASL_TOKEN_BYTES_MAX + 1];
    const char *password = NULL;

    (void)global;
    if ((flags & SASL_AUXPROP_AUTHZID) != 0 || length >= sizeof(name))
        return SASL_OK;
    memcpy(name, user, length);
    name[length] = '\0';
    if (params->utils->getopt(params->utils->getopt_context, PLUGIN, name, &password, NULL) !=
        SASL_OK)
        return SASL_NOUSER;
    for (; wanted != NULL && wanted->name != NULL; wanted++)
        if (strcmp(wanted->name, "*" PASSWORD) == 0)
            params->utils->prop_set(params->propctx, wanted->name, password, -1);
    return SASL_OK;
}

static int make_plugin(const sasl_utils_t *utils, int max_version, int *version,
                       sasl_auxprop_plug_t **plugin, const char *name)
{
    static char own_name[] = PLUGIN;
    static sasl_auxprop_plug_t ours = {.auxprop_lookup = look_up, .name = own_name};

    (void)utils;
    (void)name;
    if (max_version < SASL_AUXPROP_PLUG_VERSION)
        return SASL_BADVERS;
    *version = SASL_AUXPROP_PLUG_VERSION;
    *plugin = &ours;
    return SASL_OK;
}

/* ---- the mechanism ---- */

static bool can(zk_note_t *note)
{
    const char **names;

    if (zk_sasl_library_start(true) != SASL_OK) {
        (void)zk_note(note, ZK_E_UNSUPPORTED, "cannot start the library of Cyrus SASL");
        return false;
    }
    for (names = sasl_global_listmech(); names != NULL && *names != NULL; names++)
        if (strcmp(*names, ZK_SASL_SCRAM_SHA_256) == 0)
            return true;
    (void)zk_note(
        note, ZK_E_UNSUPPORTED,
        "the SASL mechanism %s is not installed; Debian has it in the package libsasl2-modules",
        ZK_SASL_SCRAM_SHA_256);
    return false;
}

/* The library has one list of plugins for the whole process, and takes the same one again. */
static int register_plugin(void)
{
    static atomic_bool is_registered;

    return atomic_exchange(&is_registered, true) ? SASL_OK
                                                 : sasl_auxprop_add_plugin(PLUGIN, make_plugin);
}

static apr_status_t prepare(zk_sasl_acceptor_t *acceptor, zk_note_t *note)
{
    int result = register_plugin();

    if (result != SASL_OK)
        return zk_note(note, ZK_E_UNSUPPORTED, "cannot register users with Cyrus SASL: %s",
                       sasl_errstring(result, NULL, NULL));
    return zk_sasl_mechanism_digest_md5.prepare(acceptor, note);
}

/* Any name may be asked for, because the one that was proved is taken. */
static int allow_any(sasl_conn_t *conn, void *context, const char *wanted, unsigned wanted_length,
                     const char *name, unsigned name_length, const char *realm,
                     unsigned realm_length, struct propctx *properties)
{
    (void)conn;
    (void)context;
    (void)wanted;
    (void)wanted_length;
    (void)name;
    (void)name_length;
    (void)realm;
    (void)realm_length;
    (void)properties;
    return SASL_OK;
}

typedef void any_fn_t(void);
typedef int callback_fn_t(void);

/* The library keeps functions of several types in one. */
#define CALLBACK(function) ((callback_fn_t *)(any_fn_t *)(function))

static void *begin(const zk_sasl_acceptor_t *acceptor)
{
    cyrus_accept_t *login = zk_calloc(1, sizeof(*login));
    const sasl_callback_t callbacks[CALLBACKS] = {
        {SASL_CB_GETOPT, CALLBACK(get_option), login},
        {SASL_CB_PROXY_POLICY, CALLBACK(allow_any), login},
        {SASL_CB_LIST_END, NULL, NULL}};

    login->acceptor = acceptor;
    memcpy(login->callbacks, callbacks, sizeof(callbacks));
    return login;
}

static int start(cyrus_accept_t *login, zk_str_t received, const char **token, unsigned *size)
{
    const char *bytes = zk_str_size(received) > 0 ? received.data : NULL;
    int result;

    login->is_started = true;
    if (make_random(login->unknown) != APR_SUCCESS)
        return SASL_FAIL;
    result = sasl_server_new(login->acceptor->service, login->acceptor->realm, NULL, NULL, NULL,
                             login->callbacks, SASL_SUCCESS_DATA, &login->conn);
    return result != SASL_OK ? result
                             : sasl_server_start(login->conn, ZK_SASL_SCRAM_SHA_256, bytes,
                                                 (unsigned)zk_str_size(received), token, size);
}

static apr_status_t step(zk_sasl_accept_t *accept, zk_str_t received, zk_note_t *note)
{
    cyrus_accept_t *login = accept->state;
    const char *token = NULL;
    const void *name = NULL;
    const void *wanted = NULL;
    unsigned size = 0;
    int result = !login->is_started
                     ? start(login, received, &token, &size)
                     : sasl_server_step(login->conn, received.data, (unsigned)zk_str_size(received),
                                        &token, &size);

    if (result != SASL_OK && result != SASL_CONTINUE)
        return zk_note(note, ZK_E_MALFORMED, "SCRAM-SHA-256: %s",
                       sasl_errstring(result, NULL, NULL));
    zk_buffer_append(&accept->token, token, token != NULL ? size : 0);
    if (result == SASL_CONTINUE)
        return APR_SUCCESS;
    if (sasl_getprop(login->conn, SASL_AUTHUSER, &name) != SASL_OK || name == NULL ||
        sasl_getprop(login->conn, SASL_USERNAME, &wanted) != SASL_OK)
        return zk_note(note, ZK_E_MALFORMED, "SCRAM-SHA-256: the login has no name");
    zk_sasl_accept_prove(accept, zk_str(name), zk_str(wanted != NULL ? wanted : ""));
    return APR_SUCCESS;
}

static void end(void *state)
{
    cyrus_accept_t *login = state;

    if (login->conn != NULL)
        sasl_dispose(&login->conn);
    memset(login->unknown, 0, sizeof(login->unknown));
    zk_free(login);
}

const zk_sasl_mechanism_t zk_sasl_mechanism_scram = {
    ZK_SASL_SCRAM_SHA_256, ZK_SASL_TOKEN_BYTES_MAX, true, can, prepare, begin, step, end};
