/* gssapi.c -- lets others log in by Kerberos.
 *
 *     client                          server
 *     a ticket for our principal  ->
 *                                 <-  our proof, if the client asks for one; it answers with an empty token
 *                                 <-  wrapped: the layers that we offer: none, so nothing after the login is wrapped
 *     wrapped: none, and a name   ->
 *                                 <-  null
 *
 * The name comes from the ticket, with its realm.
 *
 * Facts: RFC 4752; the JDK's com.sun.security.sasl.gsskerb.GssKrb5Server. */
#include "sasl/gssapi.h"

typedef enum gssapi_stage {
    TICKET,     /* the context is not established yet */
    PROOF_SENT, /* the client has to answer our proof with an empty token */
    OFFER_SENT  /* it has to choose a layer */
} gssapi_stage_t;

typedef struct gssapi_accept {
    gssapi_stage_t stage;
    zk_gssapi_t *context;
} gssapi_accept_t;

static void *begin(const zk_sasl_acceptor_t *acceptor)
{
    gssapi_accept_t *login = zk_calloc(1, sizeof(*login));

    (void)acceptor;
    login->context = zk_gssapi_create();
    return login;
}

static void end(void *state)
{
    gssapi_accept_t *login = state;

    zk_gssapi_destroy(login->context);
    zk_free(login);
}

/* Answer with the layers that we offer, and the size that Java's server names. */
static apr_status_t offer(zk_sasl_accept_t *accept, zk_note_t *note)
{
    static const char layers[ZK_GSSAPI_LAYERS_BYTES] = {ZK_GSSAPI_NO_LAYER, 1, 0, 0};
    gssapi_accept_t *login = accept->state;
    apr_status_t rv =
        zk_gssapi_wrap(login->context, zk_str_n(layers, sizeof(layers)), &accept->token, note);

    login->stage = OFFER_SENT;
    return rv == APR_SUCCESS ? rv : zk_note_prefix(note, rv, "cannot offer a layer");
}

static apr_status_t take_ticket(zk_sasl_accept_t *accept, zk_str_t received, zk_note_t *note)
{
    gssapi_accept_t *login = accept->state;
    bool is_established = false;
    apr_status_t rv = zk_gssapi_accept(login->context, accept->acceptor, received, &accept->token,
                                       &is_established, note);

    if (rv != APR_SUCCESS || !is_established)
        return rv;
    if (zk_buffer_size(&accept->token) == 0)
        return offer(accept, note);
    login->stage = PROOF_SENT;
    return APR_SUCCESS;
}

/* The client is the one whom the ticket names, and wants to be called WANTED. */
static apr_status_t prove(zk_sasl_accept_t *accept, zk_str_t wanted, zk_note_t *note)
{
    gssapi_accept_t *login = accept->state;
    zk_buffer_t name = ZK_BUFFER_INIT;
    apr_status_t rv = zk_gssapi_client(login->context, &name, note);

    if (rv == APR_SUCCESS && zk_buffer_size(&name) == 0)
        rv = zk_note(note, ZK_E_MALFORMED, "the ticket has no name");
    if (rv == APR_SUCCESS) {
        zk_sasl_accept_prove(
            accept, zk_buffer_str(&name), wanted);
        accept->has_no_token = true;
    }
    zk_buffer_free(&name);
    return rv;
}

static apr_status_t take_choice(zk_sasl_accept_t *accept, zk_str_t received, zk_note_t *note)
{
    gssapi_accept_t *login = accept->state;
    zk_buffer_t plain = ZK_BUFFER_INIT;
    apr_status_t rv = zk_gssapi_unwrap(login->context, received, &plain, note);
    const char *bytes = (const char *)zk_buffer_bytes(&plain);
    size_t size = zk_buffer_size(&plain);

    if (rv != APR_SUCCESS)
        (void)zk_note_prefix(note, rv, "the choice of a layer is not valid");
    else if (size < ZK_GSSAPI_LAYERS_BYTES || bytes[0] != ZK_GSSAPI_NO_LAYER)
        rv = zk_note(note, ZK_E_MALFORMED, "the client chose a layer that was not offered");
    else
        rv = prove(accept, zk_str_n(bytes + ZK_GSSAPI_LAYERS_BYTES, size - ZK_GSSAPI_LAYERS_BYTES),
                   note);
    zk_buffer_free(&plain);
    return rv;
}

static apr_status_t step(zk_sasl_accept_t *accept, zk_str_t received, zk_note_t *note)
{
    const gssapi_accept_t *login = accept->state;

    switch (login->stage) {
    case TICKET:
        return take_ticket(accept, received, note);
    case PROOF_SENT:
        if (zk_str_size(received) > 0)
            return zk_note(note, ZK_E_MALFORMED, "an empty token is expected after our proof");
        return offer(accept, note);
    case OFFER_SENT:
        return take_choice(accept, received, note);
    }
    return ZK_E_MALFORMED;
}

static bool can(zk_note_t *note)
{
    (void)note;
    return true;
}

const zk_sasl_mechanism_t zk_sasl_mechanism_gssapi = {ZK_SASL_GSSAPI,
                                                      ZK_SASL_KERBEROS_TOKEN_BYTES_MAX,
                                                      true,
                                                      can,
                                                      zk_gssapi_prepare,
                                                      begin,
                                                      step,
                                                      end};
