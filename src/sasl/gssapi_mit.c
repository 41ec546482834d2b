/* gssapi.c -- lets others log in by Kerberos, with a key of ours from a key table.
 *
 *     client                          server
 *     a ticket for our principal  ->
 *                                 <-  our proof, if the client asks for one; it answers with an empty token
 *                                 <-  wrapped: the layers that we offer: none, so nothing after the login is wrapped
 *     wrapped: none, and a name   ->
 *                                 <-  null
 *
 * The name comes from the ticket, with its realm.  The library of Kerberos is called directly, because Cyrus SASL
 * has one key table for the whole process, and leaves out the realm of some names.
 *
 * Facts: RFC 4752; the JDK's com.sun.security.sasl.gsskerb.GssKrb5Server. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <apr_strings.h>
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <krb5.h>

#include "sasl/kerberos.h"
#include "sasl/mechanism.h"

#define NO_LAYER 1

typedef enum stage {
    TICKET,     /* the context is not established yet */
    PROOF_SENT, /* the client has to answer our proof with an empty token */
    OFFER_SENT  /* it has to choose a layer */
} stage_t;

typedef struct login {
    stage_t stage;
    gss_ctx_id_t context;
    gss_name_t client;
} login_t;

/* ---- failures ---- */

/* Put what STATUS of type TYPE means into NOTE, after SENTENCE. */
static apr_status_t fail(zk_note_t *note, const char *sentence, OM_uint32 major, OM_uint32 minor)
{
    gss_buffer_desc text = GSS_C_EMPTY_BUFFER;
    bool has_minor = minor != 0;
    OM_uint32 ignored, more = 0;

    if (gss_display_status(&ignored, has_minor ? minor : major,
                           has_minor ? GSS_C_MECH_CODE : GSS_C_GSS_CODE, GSS_C_NO_OID, &more,
                           &text) != GSS_S_COMPLETE)
        return zk_note(note, ZK_E_CONFIG, "%s", sentence);
    (void)zk_note(note, ZK_E_CONFIG, "%s: %.*s", sentence, (int)text.length,
                  (const char *)text.value);
    gss_release_buffer(&ignored, &text);
    return ZK_E_CONFIG;
}

/* ---- our key ---- */

static apr_status_t release_key(void *key)
{
    gss_cred_id_t credential = key;
    OM_uint32 ignored;

    gss_release_cred(&ignored, &credential);
    return APR_SUCCESS;
}

/* Can the library write its cache against replays where it would by itself, or was it told of another one? */
static bool has_usual_cache(void)
{
    const char *dir = getenv("KRB5RCACHEDIR");

    if (getenv("KRB5RCACHENAME") != NULL || getenv("KRB5RCACHETYPE") != NULL)
        return true;
    if (dir == NULL)
        dir = getenv("TMPDIR");
    return access(dir != NULL ? dir : "/var/tmp", W_OK | X_OK) == 0;
}

/* Tell the library in STORE, which has room for both, where our key and that cache are. */
static void name_files(gss_key_value_set_desc *store, const zk_sasl_acceptor_t *acceptor)
{
    if (acceptor->credentials->key_table != NULL)
        store->elements[store->count++] =
            (gss_key_value_element_desc){"keytab", acceptor->credentials->key_table};
    if (acceptor->spare_dir != NULL && !has_usual_cache())
        store->elements[store->count++] = (gss_key_value_element_desc){
            "rcache",
            apr_pstrcat(acceptor->pool, "file2:", acceptor->spare_dir, "/kerberos.rcache", NULL)};
}

/* Find the key of our principal; "*" or none means any key of the table. */
static apr_status_t prepare(zk_sasl_acceptor_t *acceptor, zk_note_t *note)
{
    const zk_sasl_credentials_t *ours = acceptor->credentials;
    const char *principal = ours->principal;
    gss_key_value_element_desc elements[2];
    gss_key_value_set_desc store = {0, elements};
    gss_OID_set_desc kerberos = {1, (gss_OID)gss_mech_krb5};
    gss_name_t name = GSS_C_NO_NAME;
    gss_cred_id_t key = GSS_C_NO_CREDENTIAL;
    OM_uint32 major = GSS_S_COMPLETE;
    OM_uint32 minor = 0;
    OM_uint32 ignored;

    name_files(&store, acceptor);
    if (principal != NULL && strcmp(principal, "*") != 0) {
        gss_buffer_desc text = {strlen(principal), apr_pstrdup(acceptor->pool, principal)};

        major = gss_import_name(&minor, &text, (gss_OID)GSS_KRB5_NT_PRINCIPAL_NAME, &name);
    }
    if (major == GSS_S_COMPLETE)
        major = gss_acquire_cred_from(&minor, name, GSS_C_INDEFINITE, &kerberos, GSS_C_ACCEPT,
                                      &store, &key, NULL, NULL);
    if (name != GSS_C_NO_NAME)
        gss_release_name(&ignored, &name);
    if (major != GSS_S_COMPLETE) {
        const char *table = ours->key_table != NULL ? ours->key_table : "the system's default one";

        return fail(
            note,
            apr_psprintf(acceptor->pool,
                         "no key for the principal '%s' in the key table %s (option 'keyTab'); "
                         "klist -k shows what it has",
                         principal != NULL ? principal : "*", table),
            major, minor);
    }
    acceptor->shared = key;
    apr_pool_cleanup_register(acceptor->pool, key, release_key, apr_pool_cleanup_null);
    return APR_SUCCESS;
}

/* ---- one login ---- */

static void *begin(const zk_sasl_acceptor_t *acceptor)
{
    login_t *login = zk_calloc(1, sizeof(*login));

    (void)acceptor;
    login->context = GSS_C_NO_CONTEXT;
    login->client = GSS_C_NO_NAME;
    return login;
}

static void end(void *state)
{
    login_t *login = state;
    OM_uint32 ignored;

    if (login->context != GSS_C_NO_CONTEXT)
        gss_delete_sec_context(&ignored, &login->context, GSS_C_NO_BUFFER);
    if (login->client != GSS_C_NO_NAME)
        gss_release_name(&ignored, &login->client);
    zk_free(login);
}

static gss_buffer_desc buffer_of(zk_str_t token)
{
    gss_buffer_desc buffer = {zk_str_size(token), (void *)(uintptr_t)token.data};

    return buffer;
}

/* Answer with the layers that we offer. */
static apr_status_t offer(zk_sasl_accept_t *accept, zk_note_t *note)
{
    login_t *login = accept->state;
    uint8_t layers[4] = {NO_LAYER, 1, 0, 0}; /* and the size that Java's server names */
    gss_buffer_desc plain = {sizeof(layers), layers};
    gss_buffer_desc wrapped = GSS_C_EMPTY_BUFFER;
    OM_uint32 minor = 0;
    OM_uint32 major =
        gss_wrap(&minor, login->context, 0, GSS_C_QOP_DEFAULT, &plain, NULL, &wrapped);

    if (major != GSS_S_COMPLETE)
        return fail(note, "cannot offer a layer", major, minor);
    zk_buffer_append(&accept->token, wrapped.value, wrapped.length);
    gss_release_buffer(&minor, &wrapped);
    login->stage = OFFER_SENT;
    return APR_SUCCESS;
}

static apr_status_t take_ticket(zk_sasl_accept_t *accept, zk_str_t received, zk_note_t *note)
{
    login_t *login = accept->state;
    gss_buffer_desc input = buffer_of(received);
    gss_buffer_desc output = GSS_C_EMPTY_BUFFER;
    OM_uint32 flags = 0;
    OM_uint32 minor = 0;
    OM_uint32 ignored;
    OM_uint32 major = gss_accept_sec_context(&minor, &login->context, accept->acceptor->shared,
                                             &input, GSS_C_NO_CHANNEL_BINDINGS, &login->client,
                                             NULL, &output, &flags, NULL, NULL);

    if (GSS_ERROR(major)) {
        gss_release_buffer(&ignored, &output);
        return fail(note, "the ticket is refused", major, minor);
    }
    zk_buffer_append(&accept->token, output.value, output.length);
    gss_release_buffer(&ignored, &output);
    if ((major & GSS_S_CONTINUE_NEEDED) != 0)
        return APR_SUCCESS;
    if ((flags & GSS_C_ANON_FLAG) != 0)
        return zk_note(note, ZK_E_MALFORMED, "the ticket is anonymous");
    if (zk_buffer_size(&accept->token) == 0)
        return offer(accept, note);
    login->stage = PROOF_SENT;
    return APR_SUCCESS;
}

/* The client is the one whom the ticket names, and wants to be called WANTED. */
static apr_status_t prove(zk_sasl_accept_t *accept, zk_str_t wanted, zk_note_t *note)
{
    login_t *login = accept->state;
    gss_buffer_desc name = GSS_C_EMPTY_BUFFER;
    OM_uint32 minor = 0;
    OM_uint32 major = gss_display_name(&minor, login->client, &name, NULL);

    if (major != GSS_S_COMPLETE || name.length == 0)
        return fail(note, "the ticket has no name", major, minor);
    zk_sasl_accept_prove(accept, zk_str_n(name.value, name.length), wanted);
    gss_release_buffer(&minor, &name);
    accept->has_no_token = true;
    return APR_SUCCESS;
}

static apr_status_t take_choice(zk_sasl_accept_t *accept, zk_str_t received, zk_note_t *note)
{
    login_t *login = accept->state;
    gss_buffer_desc input = buffer_of(received);
    gss_buffer_desc plain = GSS_C_EMPTY_BUFFER;
    const char *bytes;
    apr_status_t rv;
    OM_uint32 minor = 0;
    OM_uint32 major = gss_unwrap(&minor, login->context, &input, &plain, NULL, NULL);

    if (major != GSS_S_COMPLETE)
        return fail(note, "the choice of a layer is not valid", major, minor);
    bytes = plain.value;
    if (plain.length < 4 || bytes[0] != NO_LAYER)
        rv = zk_note(note, ZK_E_MALFORMED, "the client chose a layer that was not offered");
    else
        rv = prove(accept, zk_str_n(bytes + 4, plain.length - 4), note);
    gss_release_buffer(&minor, &plain);
    return rv;
}

static apr_status_t step(zk_sasl_accept_t *accept, zk_str_t received, zk_note_t *note)
{
    const login_t *login = accept->state;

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

const zk_sasl_mechanism_t zk_sasl_mechanism_gssapi = {
    ZK_SASL_GSSAPI, ZK_SASL_KERBEROS_TOKEN_BYTES_MAX, true, can, prepare, begin, step, end};

const char *zk_sasl_default_realm(apr_pool_t *pool)
{
    krb5_context context;
    char *realm = NULL;
    const char *copy = "";

    if (krb5_init_context(&context) != 0)
        return copy;
    if (krb5_get_default_realm(context, &realm) == 0) {
        copy = apr_pstrdup(pool, realm);
        krb5_free_default_realm(context, realm);
    }
    krb5_free_context(context);
    return copy;
}
