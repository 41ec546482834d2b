/* initiator_scram.c -- proves a password by SCRAM-SHA-256, and lets the server prove that it knows it too. */
#include <string.h>

#include "base/base64.h"
#include "base/value.h"
#include "sasl/acceptor.h"
#include "sasl/initiator_kinds.h"
#include "sasl/scram_text.h"

#define LOGIN_FAILS "SASL login by SCRAM-SHA-256: "

typedef struct scram_initiator {
    zk_sasl_initiator_t functions;
    char *user, *password;
} scram_initiator_t;

typedef struct scram_login {
    zk_sasl_login_t functions;
    const scram_initiator_t *initiator;
    zk_buffer_t nonce, salt, token;
    zk_buffer_t messages; /* so far, as zk_scram_prove takes them */
    bool has_answered;
    zk_scram_proofs_t proofs;
} scram_login_t;

/* ---- a login ---- */

/* Fewer iterations would make a recorded login cheap to guess, and more would let a server stop this thread. */
static bool read_iterations(int64_t *iterations, zk_str_t text)
{
    char digits[8] = "";

    if (zk_str_size(text) == 0 || zk_str_size(text) >= sizeof(digits))
        return false;
    memcpy(digits, text.data, zk_str_size(text));
    return zk_value_parse_int(digits, iterations, ZK_SCRAM_ITERATIONS, ZK_SCRAM_ITERATIONS_MAX);
}

static bool continues(zk_str_t nonce, zk_str_t ours)
{
    return nonce.length > ours.length && memcmp(nonce.data, ours.data, zk_str_size(ours)) == 0;
}

static apr_status_t answer_challenge(scram_login_t *login, zk_str_t challenge, zk_note_t *note)
{
    zk_str_t rest = challenge;
    const zk_str_t nonce = zk_scram_take(&rest, 'r');
    int64_t iterations;
    apr_status_t rv;

    if (zk_str_size(challenge) > ZK_SASL_TOKEN_BYTES_MAX ||
        !continues(nonce, zk_scram_text(&login->nonce)) ||
        !zk_scram_read_base64(&login->salt, zk_scram_take(&rest, 's')))
        return zk_note(note, ZK_E_MALFORMED,
                       LOGIN_FAILS
                       "the server has sent something else than its challenge; it may be "
                       "configured for another mechanism");
    if (!read_iterations(&iterations, zk_scram_take(&rest, 'i')))
        return zk_note(note, ZK_E_MALFORMED,
                       LOGIN_FAILS "the server does not ask for %d to %d iterations",
                       ZK_SCRAM_ITERATIONS, ZK_SCRAM_ITERATIONS_MAX);
    zk_buffer_clear(&login->token);
    zk_buffer_printf(&login->token, "c=biws,r="); /* the base64 of our header */
    zk_buffer_append(&login->token, nonce.data, zk_str_size(nonce));
    zk_buffer_printf(&login->messages, ",");
    zk_buffer_append(&login->messages, challenge.data, zk_str_size(challenge));
    zk_buffer_printf(&login->messages, ",");
    zk_buffer_append(&login->messages, zk_buffer_bytes(&login->token),
                     zk_buffer_size(&login->token));
    rv = zk_scram_prove(&login->proofs, login->initiator->password, zk_scram_text(&login->salt),
                        (int32_t)iterations, zk_scram_text(&login->messages), note);
    if (rv != APR_SUCCESS)
        return rv;
    zk_buffer_printf(&login->token, ",p=");
    zk_base64_encode(&login->token, login->proofs.client, sizeof(login->proofs.client));
    login->has_answered = true;
    return APR_SUCCESS;
}

static apr_status_t step(zk_sasl_login_t *functions, zk_str_t received, zk_str_t *token,
                         zk_note_t *note)
{
    scram_login_t *login = (scram_login_t *)functions;
    apr_status_t rv;

    if (zk_str_is_null(received))
        return zk_sasl_initiator_unproved(ZK_SASL_SCRAM_SHA_256, note);
    if (login->has_answered)
        return zk_scram_is_proof(zk_scram_take(&received, 'v'), login->proofs.server)
                   ? APR_SUCCESS
                   : zk_note(note, ZK_E_CONFIG,
                             LOGIN_FAILS "the server does not know the password");
    rv = answer_challenge(login, received, note);
    if (rv == APR_SUCCESS)
        *token = zk_scram_text(&login->token);
    return rv;
}

static void end(zk_sasl_login_t *functions)
{
    scram_login_t *login = (scram_login_t *)functions;

    zk_buffer_free(&login->nonce);
    zk_buffer_free(&login->salt);
    zk_buffer_free(&login->token);
    zk_buffer_free(&login->messages);
    zk_free(login);
}

static apr_status_t begin(zk_sasl_login_t **login, const zk_sasl_initiator_t *functions,
                          const char *host, zk_str_t *token, zk_note_t *note)
{
    scram_login_t *made = zk_calloc(1, sizeof(*made));
    apr_status_t rv = zk_scram_write_random(&made->nonce, note);

    (void)host;
    made->functions = (zk_sasl_login_t){step, end};
    made->initiator = (const scram_initiator_t *)functions;
    if (rv != APR_SUCCESS) {
        end(&made->functions);
        return rv;
    }
    zk_buffer_printf(&made->messages, "n=");
    zk_scram_write_name(&made->messages, made->initiator->user);
    zk_buffer_printf(&made->messages, ",r=");
    zk_buffer_append(&made->messages, zk_buffer_bytes(&made->nonce), zk_buffer_size(&made->nonce));
    zk_buffer_printf(&made->token, "n,,");
    zk_buffer_append(&made->token, zk_buffer_bytes(&made->messages),
                     zk_buffer_size(&made->messages));
    *token = zk_scram_text(&made->token);
    *login = &made->functions;
    return APR_SUCCESS;
}

/* ---- the initiator ---- */

static void destroy(zk_sasl_initiator_t *functions)
{
    scram_initiator_t *initiator = (scram_initiator_t *)functions;

    zk_sasl_free_password(initiator->password);
    zk_free(initiator->user);
    zk_free(initiator);
}

apr_status_t zk_sasl_initiator_scram(zk_sasl_initiator_t **initiator,
                                     const zk_sasl_initiator_settings_t *settings, zk_note_t *note)
{
    scram_initiator_t *made;

    if (settings->user == NULL || settings->password == NULL)
        return zk_note(note, ZK_E_CONFIG, "SCRAM-SHA-256 needs a user and a password");
    made = zk_calloc(1, sizeof(*made));
    made->functions = (zk_sasl_initiator_t){.begin = begin, .destroy = destroy};
    made->user = zk_sasl_copy(settings->user);
    made->password = zk_sasl_copy(settings->password);
    *initiator = &made->functions;
    return APR_SUCCESS;
}
