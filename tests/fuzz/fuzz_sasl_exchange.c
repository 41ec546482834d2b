/* fuzz_sasl_exchange.c -- replaces one token in an exchange between our SASL client and our SASL server.
 *
 * The first byte selects the mechanism, the second the token, and the third how many bytes of that token are kept,
 * so that an input can contain the nonce.  The rest is appended.  Each failure must have an error message. */
#include "fuzz.h"

#include <string.h>
#include <apr_general.h>

#include "sasl/acceptor.h"
#include "sasl/initiator.h"

enum { MECHANISMS = 2, TOKENS = 4, HEADER_BYTES = 3 };

static zk_sasl_acceptor_t *acceptors[MECHANISMS];
static zk_sasl_initiator_t *initiators[MECHANISMS];

static void set_up(void)
{
    static const zk_sasl_user_t user = {"bob", {"secret"}};
    static const zk_sasl_credentials_t credentials[MECHANISMS] = {
        {.mechanism = ZK_SASL_DIGEST_MD5, .users = &user, .users_count = 1},
        {.mechanism = ZK_SASL_SCRAM_SHA_256, .users = &user, .users_count = 1}};
    apr_pool_t *pool;

    ZK_ASSERT(apr_initialize() == APR_SUCCESS && apr_pool_create(&pool, NULL) == APR_SUCCESS);
    for (int i = 0; i < MECHANISMS; i++) {
        const zk_sasl_acceptor_settings_t server = {&credentials[i], ZK_SASL_SERVICE, ZK_SASL_DIGEST_HOST, NULL};
        const zk_sasl_initiator_settings_t client = {
            .mechanism = credentials[i].mechanism, .service = ZK_SASL_SERVICE, .user = "bob", .password = "secret"};

        ZK_ASSERT(zk_sasl_acceptor_create(&acceptors[i], &server, pool, NULL) == APR_SUCCESS);
        ZK_ASSERT(zk_sasl_initiator_create(&initiators[i], &client, NULL) == APR_SUCCESS);
    }
}

/* Replace *TOKEN by its first KEPT bytes and TAIL.  The caller frees the result. */
static char *replace(zk_str_t *token, size_t kept, const uint8_t *tail, size_t size)
{
    char *bytes;

    kept = kept < zk_str_size(*token) ? kept : zk_str_size(*token);
    bytes = zk_calloc(1, kept + size > 0 ? kept + size : 1);
    if (kept > 0)
        memcpy(bytes, token->data, kept);
    memcpy(bytes + kept, tail, size);
    *token = zk_str_n(bytes, kept + size);
    return bytes;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    zk_sasl_accept_t *server;
    zk_sasl_login_t *client;
    zk_note_t note = {""};
    char *replaced = NULL;
    zk_str_t token;
    apr_status_t rv;

    if (size < HEADER_BYTES)
        return 0;
    if (acceptors[0] == NULL)
        set_up();
    server = zk_sasl_accept_begin(acceptors[data[0] % MECHANISMS]);
    rv = zk_sasl_login_begin(&client, initiators[data[0] % MECHANISMS], ZK_SASL_DIGEST_HOST, &token, &note);
    for (int i = 0; i < TOKENS && rv == APR_SUCCESS; i++) {
        if (i == data[1] % TOKENS)
            replaced = replace(&token, data[2], data + HEADER_BYTES, size - HEADER_BYTES);
        rv = i % 2 == 0 ? zk_sasl_accept_step(server, token, &token, &note)
                        : zk_sasl_login_step(client, token, &token, &note);
    }
    ZK_ASSERT(replaced != NULL); /* the unchanged tokens were accepted */
    ZK_ASSERT(rv == APR_SUCCESS ? strcmp(zk_sasl_accept_name(server), "bob") == 0 : note.text[0] != '\0');
    zk_sasl_login_end(client);
    zk_sasl_accept_end(server);
    zk_free(replaced);
    return 0;
}
