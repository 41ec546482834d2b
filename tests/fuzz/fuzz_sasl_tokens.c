/* fuzz_sasl_tokens.c -- sends the tokens of a client that does not know the password.
 *
 * The input is the client's answer to the challenge, in which each '@' stands for the server's nonce.  Nothing
 * may log in, and each refusal has a sentence. */
#include "fuzz.h"

#include <string.h>
#include <apr_general.h>

#include "sasl/acceptor.h"

enum { NONCE_AT = 27, NONCE_CHARS = 40 }; /* in the challenge */

static zk_sasl_acceptor_t *make_acceptor(void)
{
    static const zk_sasl_user_t user = {"bob", {"a password that no input has"}};
    static const zk_sasl_credentials_t credentials = {
        .mechanism = ZK_SASL_DIGEST_MD5, .users = &user, .users_count = 1};
    const zk_sasl_acceptor_settings_t settings = {&credentials, "zookeeper", "zk-sasl-md5", NULL};
    zk_sasl_acceptor_t *acceptor;
    apr_pool_t *pool;

    ZK_ASSERT(apr_initialize() == APR_SUCCESS);
    apr_pool_create(&pool, NULL);
    ZK_ASSERT(zk_sasl_acceptor_create(&acceptor, &settings, pool, NULL) == APR_SUCCESS);
    return acceptor;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static zk_sasl_acceptor_t *acceptor;
    zk_buffer_t answer = ZK_BUFFER_INIT;
    zk_sasl_accept_t *login;
    zk_str_t token;
    zk_note_t note = {""};

    if (acceptor == NULL)
        acceptor = make_acceptor();
    login = zk_sasl_accept_begin(acceptor);
    ZK_ASSERT(zk_sasl_accept_step(login, ZK_STR_NULL, &token, &note) == APR_SUCCESS);
    for (size_t i = 0; i < size; i++)
        if (data[i] == '@')
            zk_buffer_append(&answer, token.data + NONCE_AT, NONCE_CHARS);
        else
            zk_buffer_append(&answer, &data[i], 1);
    ZK_ASSERT(zk_sasl_accept_step(
                  login, zk_str_n((const char *)zk_buffer_bytes(&answer), zk_buffer_size(&answer)),
                  &token, &note) != APR_SUCCESS);
    ZK_ASSERT(note.text[0] != '\0' && zk_sasl_accept_name(login) == NULL);
    zk_sasl_accept_end(login);
    zk_buffer_free(&answer);
    return 0;
}
