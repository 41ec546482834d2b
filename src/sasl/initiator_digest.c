/* initiator_digest.c -- proves a password by DIGEST-MD5.
 *
 *     (empty)                     ->
 *                                 <-   realm="zk-sasl-md5",nonce="...",charset=utf-8,algorithm=md5-sess
 *     username="bob",response=... ->
 *                                 <-   rspauth=...      proves that the server knows the password, too
 *
 * Facts: RFC 2831; the JDK's com.sun.security.sasl.digest.DigestMD5Client. */
#include <string.h>

#include "base/hex.h"
#include "base/plat.h"
#include "sasl/credentials.h"
#include "sasl/digest_text.h"
#include "sasl/initiator_kinds.h"

enum { CNONCE_BYTES = 20, CNONCE_CHARS = 2 * CNONCE_BYTES };

typedef struct digest_initiator {
    zk_sasl_initiator_t functions;
    char *service, *host, *user, *password;
} digest_initiator_t;

typedef struct digest_login {
    zk_sasl_login_t functions;
    const digest_initiator_t *initiator;
    const char *host; /* NULL: that of the initiator */
    zk_buffer_t token;
    char proof[ZK_DIGEST_CHARS + 1]; /* the server's has to be this; empty before our answer */
} digest_login_t;

/* ---- the initiator ---- */

static void destroy(zk_sasl_initiator_t *functions)
{
    digest_initiator_t *initiator = (digest_initiator_t *)functions;

    zk_sasl_free_password(initiator->password);
    zk_free(initiator->service);
    zk_free(initiator->host);
    zk_free(initiator->user);
    zk_free(initiator);
}

/* ---- a login ---- */

/* Append NAME="TEXT", with the characters that end a quoted text marked. */
static void put_quoted(zk_buffer_t *out, const char *name, zk_str_t text)
{
    zk_buffer_printf(out, "%s=\"", name);
    for (size_t i = 0; i < zk_str_size(text); i++) {
        if (text.data[i] == '"' || text.data[i] == '\\')
            zk_buffer_append(out, "\\", 1);
        zk_buffer_append(out, text.data + i, 1);
    }
    zk_buffer_append(out, "\",", 2);
}

static void write_answer(zk_buffer_t *out, const zk_digest_t *answer, const char *response)
{
    zk_buffer_clear(out);
    if (!zk_str_is_null(answer->fields[ZK_DIGEST_CHARSET]))
        zk_buffer_printf(out, "charset=utf-8,");
    put_quoted(out, "username", answer->fields[ZK_DIGEST_USERNAME]);
    put_quoted(out, "realm", answer->fields[ZK_DIGEST_REALM]);
    put_quoted(out, "nonce", answer->fields[ZK_DIGEST_NONCE]);
    put_quoted(out, "cnonce", answer->fields[ZK_DIGEST_CNONCE]);
    put_quoted(out, "digest-uri", answer->fields[ZK_DIGEST_URI]);
    zk_buffer_printf(out, "nc=00000001,qop=auth,maxbuf=65536,response=%s", response);
}

/* Answer the CHALLENGE, which is changed into our answer. */
static apr_status_t answer_challenge(digest_login_t *login, zk_digest_t *challenge, zk_note_t *note)
{
    const digest_initiator_t *initiator = login->initiator;
    uint8_t bytes[CNONCE_BYTES];
    char cnonce[CNONCE_CHARS + 1], response[ZK_DIGEST_CHARS + 1];
    zk_buffer_t uri = ZK_BUFFER_INIT;
    apr_status_t rv = plat_random_bytes(bytes, sizeof(bytes));

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot make a nonce");
    zk_hex_write(cnonce, bytes, sizeof(bytes));
    zk_buffer_printf(&uri, "%s/%s", initiator->service, login->host);
    if (zk_str_is_null(challenge->fields[ZK_DIGEST_REALM]))
        challenge->fields[ZK_DIGEST_REALM] = zk_str("");
    challenge->fields[ZK_DIGEST_USERNAME] = zk_str(initiator->user);
    challenge->fields[ZK_DIGEST_CNONCE] = zk_str(cnonce);
    challenge->fields[ZK_DIGEST_AUTHZID] = ZK_STR_NULL;
    challenge->fields[ZK_DIGEST_URI] = zk_buffer_str(&uri);
    zk_digest_respond(response, challenge, initiator->password, "AUTHENTICATE");
    zk_digest_respond(login->proof, challenge, initiator->password, "");
    write_answer(&login->token, challenge, response);
    zk_buffer_free(&uri);
    return APR_SUCCESS;
}

static apr_status_t step(zk_sasl_login_t *functions, zk_str_t received, zk_str_t *token,
                         zk_note_t *note)
{
    static const char proof[] = "rspauth=";
    digest_login_t *login = (digest_login_t *)functions;
    zk_digest_t *challenge;
    apr_status_t rv;

    if (zk_str_is_null(received))
        return zk_sasl_initiator_unproved(ZK_SASL_DIGEST_MD5, note);
    if (login->proof[0] != '\0') {
        if (received.length == (int32_t)sizeof(proof) - 1 + ZK_DIGEST_CHARS &&
            zk_str_starts_with(received, proof) &&
            memcmp(received.data + sizeof(proof) - 1, login->proof, ZK_DIGEST_CHARS) == 0)
            return APR_SUCCESS;
        return zk_note(note, ZK_E_CONFIG,
                       "SASL login by DIGEST-MD5: the server does not know the password");
    }
    if (zk_str_size(received) > ZK_SASL_TOKEN_BYTES_MAX)
        return zk_note(note, ZK_E_MALFORMED, "SASL login by DIGEST-MD5: the challenge is too long");
    challenge = zk_malloc(sizeof(*challenge));
    if (!zk_digest_parse(challenge, received) || zk_str_is_null(challenge->fields[ZK_DIGEST_NONCE]))
        rv = zk_note(note, ZK_E_MALFORMED,
                     "SASL login by DIGEST-MD5: the server has sent something else than its "
                     "challenge; it may be configured for another mechanism");
    else
        rv = answer_challenge(login, challenge, note);
    zk_free(challenge);
    if (rv == APR_SUCCESS)
        *token = zk_buffer_str(&login->token);
    return rv;
}

static void end(zk_sasl_login_t *functions)
{
    digest_login_t *login = (digest_login_t *)functions;

    zk_buffer_free(&login->token);
    zk_free(login);
}

static apr_status_t begin(zk_sasl_login_t **login, const zk_sasl_initiator_t *functions,
                          const char *host, zk_str_t *token, zk_note_t *note)
{
    const digest_initiator_t *initiator = (const digest_initiator_t *)functions;
    digest_login_t *made = zk_calloc(1, sizeof(*made));

    (void)note;
    made->functions = (zk_sasl_login_t){step, end};
    made->initiator = initiator;
    made->host = initiator->host != NULL ? initiator->host : host;
    *token = zk_str("");
    *login = &made->functions;
    return APR_SUCCESS;
}

apr_status_t zk_sasl_initiator_digest(zk_sasl_initiator_t **initiator,
                                      const zk_sasl_initiator_settings_t *settings, zk_note_t *note)
{
    uint8_t digest[PLAT_DIGEST_BYTES_MAX];
    digest_initiator_t *made;
    size_t size;

    if (settings->user == NULL || settings->password == NULL)
        return zk_note(note, ZK_E_CONFIG, "DIGEST-MD5 needs a user and a password");
    if (plat_digest_kind(PLAT_DIGEST_MD5, "", 0, digest, &size) != APR_SUCCESS)
        return zk_note(
            note, ZK_E_UNSUPPORTED,
            "this system's OpenSSL refuses MD5, so there is no DIGEST-MD5; use Kerberos");
    made = zk_calloc(1, sizeof(*made));
    made->functions = (zk_sasl_initiator_t){.begin = begin, .destroy = destroy};
    made->service = zk_sasl_copy(settings->service);
    made->host = zk_sasl_copy(settings->host);
    made->user = zk_sasl_copy(settings->user);
    made->password = zk_sasl_copy(settings->password);
    *initiator = &made->functions;
    return APR_SUCCESS;
}
