/* scram.c -- lets others log in by SCRAM-SHA-256, with the users of a JAAS file.
 *
 * Each login has a salt of its own, and an unknown user is refused only after the same work as a wrong password, so
 * that nobody can find out who exists. */
#include <string.h>

#include "base/base64.h"
#include "sasl/mechanism.h"
#include "sasl/scram_text.h"

typedef struct scram_accept {
    bool was_asked;       /* the client has begun with an empty token */
    zk_buffer_t user;     /* empty before its first message */
    zk_buffer_t wanted;   /* its authorization id */
    zk_buffer_t binding;  /* what its last message has to have as "c" */
    zk_buffer_t nonce;    /* and as "r" */
    zk_buffer_t salt;     /* the bytes */
    zk_buffer_t messages; /* so far, as zk_scram_prove takes them */
} scram_accept_t;

static apr_status_t refuse(zk_note_t *note, const char *why)
{
    return zk_note(note, ZK_E_MALFORMED, "SCRAM-SHA-256: %s", why);
}

/* ---- the first message ---- */

/* Take the header "n,," or "n,a=NAME," off *REST.  With "y" the client could bind to the channel, and knows that we
 * cannot. */
static bool take_header(scram_accept_t *login, zk_str_t *rest)
{
    const zk_str_t all = *rest;

    if (!zk_str_starts_with(all, "n,") && !zk_str_starts_with(all, "y,"))
        return false;
    *rest = zk_str_n(all.data + 2, zk_str_size(all) - 2);
    if (zk_str_starts_with(*rest, ","))
        *rest = zk_str_n(all.data + 3, zk_str_size(all) - 3);
    else if (!zk_scram_read_name(&login->wanted, zk_scram_take(rest, 'a')))
        return false;
    zk_base64_encode(&login->binding, all.data, zk_str_size(all) - zk_str_size(*rest));
    return true;
}

static void write_challenge(zk_buffer_t *out, const scram_accept_t *login)
{
    zk_buffer_printf(out, "r=");
    zk_buffer_append(out, zk_buffer_bytes(&login->nonce), zk_buffer_size(&login->nonce));
    zk_buffer_printf(out, ",s=");
    zk_base64_encode(out, zk_buffer_bytes(&login->salt), zk_buffer_size(&login->salt));
    zk_buffer_printf(out, ",i=%d", ZK_SCRAM_ITERATIONS);
}

static apr_status_t take_first(zk_sasl_accept_t *accept, zk_str_t rest, zk_note_t *note)
{
    scram_accept_t *login = accept->state;
    zk_str_t nonce;
    apr_status_t rv;

    if (!take_header(login, &rest))
        return refuse(note, "the client uses another mechanism, or demands channel binding");
    zk_buffer_append(&login->messages, rest.data, zk_str_size(rest));
    if (!zk_scram_read_name(&login->user, zk_scram_take(&rest, 'n')))
        return refuse(note, "the first message names no user");
    nonce = zk_scram_take(&rest, 'r');
    if (zk_str_size(nonce) == 0)
        return refuse(note, "the first message has no nonce");
    zk_buffer_append(&login->nonce, nonce.data, zk_str_size(nonce));
    rv = zk_scram_write_random(&login->nonce, note);
    if (rv == APR_SUCCESS)
        rv = zk_scram_write_random(&login->salt, note);
    if (rv != APR_SUCCESS)
        return rv;
    write_challenge(&accept->token, login);
    zk_buffer_printf(&login->messages, ",");
    write_challenge(&login->messages, login);
    zk_buffer_printf(&login->messages, ",");
    return APR_SUCCESS;
}

/* ---- the last message ---- */

/* The proof, which ends MESSAGE; what is before it is added to the messages.  Null: there is none. */
static zk_str_t take_proof(scram_accept_t *login, zk_str_t message)
{
    size_t start = zk_str_size(message);
    zk_str_t last;

    while (start > 0 && message.data[start - 1] != ',')
        start--;
    if (start == 0)
        return ZK_STR_NULL;
    zk_buffer_append(&login->messages, message.data, start - 1);
    last = zk_str_n(message.data + start, zk_str_size(message) - start);
    return zk_scram_take(&last, 'p');
}

static apr_status_t take_last(zk_sasl_accept_t *accept, zk_str_t rest, zk_note_t *note)
{
    scram_accept_t *login = accept->state;
    const zk_str_t user = zk_scram_text(&login->user);
    const zk_secret_t password = zk_sasl_acceptor_password(accept->acceptor, user);
    const zk_str_t proof = take_proof(login, rest);
    zk_scram_proofs_t proofs;
    apr_status_t rv;

    if (zk_str_is_null(proof) ||
        !zk_str_equal(zk_scram_take(&rest, 'c'), zk_scram_text(&login->binding)) ||
        !zk_str_equal(zk_scram_take(&rest, 'r'), zk_scram_text(&login->nonce)))
        return refuse(note, "the last message does not belong to this login");
    rv = zk_scram_prove(&proofs, zk_secret_is_set(password) ? zk_secret_reveal(password) : "none",
                        zk_scram_text(&login->salt), ZK_SCRAM_ITERATIONS,
                        zk_scram_text(&login->messages), note);
    if (rv != APR_SUCCESS)
        return rv;
    if (!zk_scram_is_proof(proof, proofs.client) || !zk_secret_is_set(password))
        return zk_sasl_accept_deny(accept, user, note);
    zk_buffer_printf(&accept->token, "v=");
    zk_base64_encode(&accept->token, proofs.server, sizeof(proofs.server));
    zk_sasl_accept_prove(accept, user, zk_scram_text(&login->wanted));
    return APR_SUCCESS;
}

/* ---- the mechanism ---- */

static apr_status_t step(zk_sasl_accept_t *accept, zk_str_t received, zk_note_t *note)
{
    scram_accept_t *login = accept->state;

    if (zk_buffer_size(&login->user) > 0)
        return take_last(accept, received, note);
    if (zk_str_size(received) > 0 || login->was_asked)
        return take_first(accept, received, note);
    login->was_asked = true;
    return APR_SUCCESS;
}

static bool can(zk_note_t *note)
{
    (void)note;
    return true;
}

static apr_status_t prepare(zk_sasl_acceptor_t *acceptor, zk_note_t *note)
{
    zk_scram_proofs_t proofs;

    (void)acceptor;
    return zk_scram_prove(&proofs, "does this system compute it?",
                          zk_str("with a salt of some length"), ZK_SCRAM_ITERATIONS, zk_str("test"),
                          note);
}

static void *begin(const zk_sasl_acceptor_t *acceptor)
{
    (void)acceptor;
    return zk_calloc(1, sizeof(scram_accept_t));
}

static void end(void *state)
{
    scram_accept_t *login = state;

    zk_buffer_free(&login->user);
    zk_buffer_free(&login->wanted);
    zk_buffer_free(&login->binding);
    zk_buffer_free(&login->nonce);
    zk_buffer_free(&login->salt);
    zk_buffer_free(&login->messages);
    zk_free(login);
}

const zk_sasl_mechanism_t zk_sasl_mechanism_scram = {
    ZK_SASL_SCRAM_SHA_256, ZK_SASL_TOKEN_BYTES_MAX, true, can, prepare, begin, step, end};
