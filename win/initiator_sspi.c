/* initiator_sspi.c -- logs in by Kerberos as the account under which the process runs.
 *
 * src/sasl/gssapi.c shows the exchange.  We ask to be nobody but the owner of the ticket. */
#include "plat_win.h"

#include <string.h>
#include <apr_cstr.h>

#include "gssapi_sspi.h"
#include "sasl/initiator_kinds.h"

typedef struct sspi_initiator {
    zk_sasl_initiator_t functions;
    char *service, *host, *user;
} sspi_initiator_t;

typedef enum sspi_stage {
    TICKET,      /* the server has not proved who it is */
    ESTABLISHED, /* its offer of layers is next */
    CHOICE_SENT
} sspi_stage_t;

typedef struct sspi_login {
    zk_sasl_login_t functions;
    const sspi_initiator_t *initiator;
    sspi_stage_t stage;
    zk_gssapi_t *context;
    zk_buffer_t target; /* SERVICE/HOST and a NUL */
    zk_buffer_t token;
} sspi_login_t;

/* ---- a login ---- */

/* A principal that was asked for has to be the account's; the realm may be left out.  A system that does not tell
 * the name leaves that to the server's ACLs. */
static apr_status_t check_user(const sspi_login_t *login, zk_note_t *note)
{
    const char *user = login->initiator->user;
    zk_buffer_t own = ZK_BUFFER_INIT;
    apr_status_t rv = APR_SUCCESS;
    zk_note_t unused;

    if (user != NULL && zk_gssapi_client(login->context, &own, &unused) == APR_SUCCESS) {
        const size_t length = strlen(user);
        const char *name;

        zk_buffer_append(&own, "", 1);
        name = (const char *)zk_buffer_bytes(&own);
        if (apr_cstr_casecmpn(name, user, length) != 0 ||
            (name[length] != '\0' && name[length] != '@'))
            rv = zk_note(note, ZK_E_CONFIG,
                         "this account is '%s', not '%s': remove the option 'principal', or run as "
                         "that account",
                         name, user);
    }
    zk_buffer_free(&own);
    return rv;
}

static apr_status_t establish(sspi_login_t *login, zk_str_t received, zk_note_t *note)
{
    bool is_established = false;
    apr_status_t rv =
        zk_gssapi_initiate(login->context, (const char *)zk_buffer_bytes(&login->target), received,
                           &login->token, &is_established, note);

    if (rv != APR_SUCCESS || !is_established)
        return rv;
    login->stage = ESTABLISHED;
    return check_user(login, note);
}

static apr_status_t choose_layer(sspi_login_t *login, zk_str_t received, zk_note_t *note)
{
    static const char choice[ZK_GSSAPI_LAYERS_BYTES] = {ZK_GSSAPI_NO_LAYER, 0, 0, 0};
    zk_buffer_t offer = ZK_BUFFER_INIT;
    apr_status_t rv = zk_gssapi_unwrap(login->context, received, &offer, note);

    if (rv == APR_SUCCESS && (zk_buffer_size(&offer) != ZK_GSSAPI_LAYERS_BYTES ||
                              (zk_buffer_bytes(&offer)[0] & ZK_GSSAPI_NO_LAYER) == 0))
        rv = zk_note(note, ZK_E_MALFORMED, "the server demands a security layer");
    zk_buffer_free(&offer);
    if (rv != APR_SUCCESS)
        return rv;
    login->stage = CHOICE_SENT;
    return zk_gssapi_wrap(login->context, zk_str_n(choice, sizeof(choice)), &login->token, note);
}

static apr_status_t make_token(sspi_login_t *login, zk_str_t received, zk_str_t *token, zk_note_t *note)
{
    apr_status_t rv;
    size_t size;

    zk_buffer_clear(&login->token);
    if (zk_str_size(received) > ZK_SASL_KERBEROS_TOKEN_BYTES_MAX || login->stage == CHOICE_SENT)
        rv = zk_note(note, ZK_E_MALFORMED, "the server's token is too long, or one too many");
    else if (login->stage == TICKET)
        rv = establish(login, received, note);
    else
        rv = choose_layer(login, received, note);
    if (rv != APR_SUCCESS)
        return zk_note_prefix(note, rv, "SASL login by GSSAPI to %s",
                              (const char *)zk_buffer_bytes(&login->target));
    size = zk_buffer_size(&login->token);
    *token = zk_str_n(size > 0 ? (const char *)zk_buffer_bytes(&login->token) : "", size);
    return APR_SUCCESS;
}

static apr_status_t step(zk_sasl_login_t *functions, zk_str_t received, zk_str_t *token,
                         zk_note_t *note)
{
    sspi_login_t *login = (sspi_login_t *)functions;

    if (zk_str_size(received) > 0)
        return make_token(login, received, token, note);
    return login->stage == CHOICE_SENT ? APR_SUCCESS
                                       : zk_sasl_initiator_unproved(ZK_SASL_GSSAPI, note);
}

static void end(zk_sasl_login_t *functions)
{
    sspi_login_t *login = (sspi_login_t *)functions;

    zk_gssapi_destroy(login->context);
    zk_buffer_free(&login->target);
    zk_buffer_free(&login->token);
    zk_free(login);
}

static apr_status_t begin(zk_sasl_login_t **login, const zk_sasl_initiator_t *functions,
                          const char *host, zk_str_t *token, zk_note_t *note)
{
    const sspi_initiator_t *initiator = (const sspi_initiator_t *)functions;
    sspi_login_t *made = zk_calloc(1, sizeof(*made));
    apr_status_t rv;

    made->functions = (zk_sasl_login_t){step, end};
    made->initiator = initiator;
    made->context = zk_gssapi_create();
    zk_buffer_printf(&made->target, "%s/%s", initiator->service,
                     initiator->host != NULL ? initiator->host : host);
    zk_buffer_append(&made->target, "", 1);
    rv = make_token(made, ZK_STR_NULL, token, note);
    if (rv != APR_SUCCESS)
        end(&made->functions);
    else
        *login = &made->functions;
    return rv;
}

/* ---- the initiator ---- */

static void destroy(zk_sasl_initiator_t *functions)
{
    sspi_initiator_t *initiator = (sspi_initiator_t *)functions;

    zk_free(initiator->service);
    zk_free(initiator->host);
    zk_free(initiator->user);
    zk_free(initiator);
}

apr_status_t zk_sasl_initiator_system(zk_sasl_initiator_t **initiator,
                                      const zk_sasl_initiator_settings_t *settings, zk_note_t *note)
{
    sspi_initiator_t *made;

    if (strcmp(settings->mechanism, ZK_SASL_GSSAPI) != 0)
        return zk_note(note, ZK_E_UNSUPPORTED,
                       "this build has no %s: of the mechanisms of SASL it has DIGEST-MD5, "
                       "SCRAM-SHA-256 and GSSAPI",
                       settings->mechanism);
    ZK_ASSERT(settings->key_table == NULL); /* zk_sasl_credentials_check_files refuses one */
    made = zk_calloc(1, sizeof(*made));
    made->functions = (zk_sasl_initiator_t){begin, destroy, settings->wants_canonical_host};
    made->service = zk_sasl_copy(settings->service);
    made->host = zk_sasl_copy(settings->host);
    made->user = zk_sasl_copy(settings->user);
    *initiator = &made->functions;
    return APR_SUCCESS;
}
