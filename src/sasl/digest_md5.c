/* digest_md5.c -- lets others log in by DIGEST-MD5, as the JDK's server does it.
 *
 *     client                           server
 *     (any token, usually empty)  ->
 *                                 <-   realm="zk-sasl-md5",nonce="...",charset=utf-8,algorithm=md5-sess
 *     username="bob",response=... ->
 *                                 <-   rspauth=...
 *
 * The mechanism is part of ZooKeeper's protocol: its clients depend on the form of the challenge, and its servers
 * are stricter than the standard.  It needs no library, so every build has it.
 *
 * Facts: RFC 2831; the JDK's com.sun.security.sasl.digest.DigestMD5Server and DigestMD5Base. */
#include <string.h>

#include "base/hex.h"
#include "base/plat.h"
#include "sasl/digest_text.h"
#include "sasl/mechanism.h"

enum {
    NONCE_BYTES = 20,
    NONCE_CHARS = 2 * NONCE_BYTES /* as many as Java's */
};

typedef struct digest_accept {
    char nonce[NONCE_CHARS + 1]; /* empty before the challenge */
} digest_accept_t;

/* ---- the client's answer ---- */

/* Is FIELD there, and TEXT? */
static bool has(const zk_digest_t *answer, zk_digest_field_t field, const char *text)
{
    return zk_str_equal_c(answer->fields[field], text);
}

static bool has_or_lacks(const zk_digest_t *answer, zk_digest_field_t field, const char *text)
{
    return zk_str_is_null(answer->fields[field]) || has(answer, field, text);
}

/* SERVICE/ZK_DIGEST_REALM in any case. */
static bool is_our_uri(const zk_sasl_acceptor_t *acceptor, zk_str_t uri)
{
    size_t length = strlen(acceptor->service);

    return zk_str_size(uri) > length && uri.data[length] == '/' &&
           zk_digest_same_letters(zk_str_n(uri.data, length), acceptor->service) &&
           zk_digest_same_letters(zk_str_n(uri.data + length + 1, zk_str_size(uri) - length - 1),
                                  acceptor->realm);
}

/* Why ANSWER is refused whatever the password is; NULL: it is not. */
static const char *find_fault(const zk_sasl_acceptor_t *acceptor, const zk_digest_t *answer,
                              const char *nonce)
{
    static const char *const missing[] = {"no username", "", "no nonce", "no cnonce"};

    for (zk_digest_field_t i = ZK_DIGEST_USERNAME; i <= ZK_DIGEST_CNONCE; i++)
        if (i != ZK_DIGEST_REALM && zk_str_is_null(answer->fields[i]))
            return missing[i];
    if (!has(answer, ZK_DIGEST_REALM, acceptor->realm))
        return "another realm than ours";
    if (!has(answer, ZK_DIGEST_NONCE, nonce))
        return "a nonce that is not ours";
    if (!has_or_lacks(answer, ZK_DIGEST_COUNT, "00000001"))
        return "the nonce was used before";
    if (!has_or_lacks(answer, ZK_DIGEST_QOP, "auth"))
        return "a quality of protection other than 'auth'";
    if (!has_or_lacks(answer, ZK_DIGEST_CHARSET, "utf-8"))
        return "a character set other than utf-8";
    if (!is_our_uri(acceptor, answer->fields[ZK_DIGEST_URI]))
        return "a digest-uri that names another service or realm";
    return NULL;
}

/* Compare in a time that does not depend on where the difference is. */
static bool is_response(zk_str_t response, const char *expected)
{
    int difference = 0;

    if (zk_str_size(response) != ZK_DIGEST_CHARS)
        return false;
    for (size_t i = 0; i < ZK_DIGEST_CHARS; i++)
        difference |= response.data[i] ^ expected[i];
    return difference == 0;
}

static apr_status_t check_answer(zk_sasl_accept_t *login, zk_digest_t *answer, const char *nonce,
                                 zk_str_t token, zk_note_t *note)
{
    const zk_sasl_acceptor_t *acceptor = login->acceptor;
    const char *fault = !zk_digest_parse(answer, token) ? "it is not a list of directives"
                                                        : find_fault(acceptor, answer, nonce);
    char expected[ZK_DIGEST_CHARS + 1];
    zk_secret_t password;

    if (fault != NULL)
        return zk_note(note, ZK_E_MALFORMED, "DIGEST-MD5, answer of the client: %s", fault);
    password = zk_sasl_acceptor_password(acceptor, answer->fields[ZK_DIGEST_USERNAME]);
    /* Without a user we take as long as with one. */
    zk_digest_respond(expected, answer,
                      zk_secret_is_set(password) ? zk_secret_reveal(password) : "", "AUTHENTICATE");
    if (!is_response(answer->fields[ZK_DIGEST_RESPONSE], expected) || !zk_secret_is_set(password))
        return zk_sasl_accept_deny(login, answer->fields[ZK_DIGEST_USERNAME], note);
    zk_digest_respond(expected, answer, zk_secret_reveal(password), "");
    zk_buffer_printf(&login->token, "rspauth=%s", expected);
    zk_sasl_accept_prove(login, answer->fields[ZK_DIGEST_USERNAME],
                         answer->fields[ZK_DIGEST_AUTHZID]);
    return APR_SUCCESS;
}

/* ---- the mechanism ---- */

static bool can(zk_note_t *note)
{
    uint8_t digest[PLAT_DIGEST_BYTES_MAX];
    size_t size;

    if (plat_digest_kind(PLAT_DIGEST_MD5, "", 0, digest, &size) == APR_SUCCESS)
        return true;
    (void)zk_note(note, ZK_E_UNSUPPORTED,
                  "this system's OpenSSL refuses MD5, so there is no DIGEST-MD5; use "
                  "mechanism=\"" ZK_SASL_SCRAM_SHA_256 "\" or Kerberos");
    return false;
}

static apr_status_t prepare(zk_sasl_acceptor_t *acceptor, zk_note_t *note)
{
    (void)acceptor;
    (void)note;
    return APR_SUCCESS;
}

static void *begin(const zk_sasl_acceptor_t *acceptor)
{
    (void)acceptor;
    return zk_calloc(1, sizeof(digest_accept_t));
}

static apr_status_t step(zk_sasl_accept_t *accept, zk_str_t received, zk_note_t *note)
{
    digest_accept_t *login = accept->state;
    uint8_t bytes[NONCE_BYTES];
    zk_digest_t *answer;
    apr_status_t rv;

    if (login->nonce[0] != '\0') {
        answer = zk_malloc(sizeof(*answer));
        rv = check_answer(accept, answer, login->nonce, received, note);
        zk_free(answer);
        return rv;
    }
    rv = plat_random_bytes(bytes, sizeof(bytes));
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot make a nonce");
    zk_hex_write(login->nonce, bytes, sizeof(bytes));
    zk_buffer_printf(&accept->token, "realm=\"%s\",nonce=\"%s\",charset=utf-8,algorithm=md5-sess",
                     accept->acceptor->realm, login->nonce);
    return APR_SUCCESS;
}

static void end(void *state)
{
    zk_free(state);
}

const zk_sasl_mechanism_t zk_sasl_mechanism_digest_md5 = {
    ZK_SASL_DIGEST_MD5, ZK_SASL_TOKEN_BYTES_MAX, false, can, prepare, begin, step, end};
