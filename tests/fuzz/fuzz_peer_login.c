/* fuzz_peer_login.c -- sends a server the packets by which others log in, or by which they answer its own login.
 *
 * The first byte selects the direction.  The other side does not know the password, so nothing may log in.  The rest is
 * read twice, once whole and once byte by byte as from a slow peer: both must end in the same way. */
#include "fuzz.h"

#include <string.h>
#include <apr_general.h>

#include "peer/peer_internal.h"

static zk_peers_t peers;

static void prepare(void)
{
    static const zk_sasl_user_t user = {"zkq", {"a password that no input has"}};
    static const zk_sasl_credentials_t credentials = {
        .mechanism = ZK_SASL_DIGEST_MD5, .users = &user, .users_count = 1};
    const zk_sasl_acceptor_settings_t theirs = {&credentials, ZK_SASL_QUORUM_SERVICE,
                                                ZK_SASL_QUORUM_DIGEST_HOST, NULL};
    const zk_sasl_initiator_settings_t ours = {.mechanism = ZK_SASL_DIGEST_MD5,
                                               .service = ZK_SASL_QUORUM_SERVICE,
                                               .host = ZK_SASL_QUORUM_DIGEST_HOST,
                                               .user = "zkq",
                                               .password = "a password that no input has"};
    zk_sasl_acceptor_t *acceptor;
    zk_sasl_initiator_t *initiator;
    apr_pool_t *pool;

    ZK_ASSERT(apr_initialize() == APR_SUCCESS);
    apr_pool_create(&pool, NULL);
    ZK_ASSERT(zk_sasl_acceptor_create(&acceptor, &theirs, pool, NULL) == APR_SUCCESS);
    ZK_ASSERT(zk_sasl_initiator_create(&initiator, &ours, NULL) == APR_SUCCESS);
    peers.options.sasl = (zk_peers_sasl_t){.initiator = initiator,
                                           .initiator_section = "QuorumLearner",
                                           .acceptor = acceptor,
                                           .is_required = true};
}

static zk_peer_login_state_t log_in(const char *host, const uint8_t *data, size_t size, size_t step)
{
    zk_peer_link_t link = {.peers = &peers, .ip = "127.0.0.1"};
    zk_buffer_t in = ZK_BUFFER_INIT;
    zk_peer_login_state_t state;

    zk_peer_login_begin(&link, host);
    state = zk_peer_login_continue(&link, &in, -1, "election");
    while (size > 0 && state == ZK_PEER_LOGIN_UNDER_WAY) {
        size_t part = size < step ? size : step;

        zk_buffer_append(&in, data, part);
        data += part;
        size -= part;
        state = zk_peer_login_continue(&link, &in, -1, "election");
    }
    ZK_ASSERT(state != ZK_PEER_LOGIN_OVER && link.principal == NULL);
    zk_peer_login_drop(&link);
    zk_buffer_free(&link.out);
    zk_buffer_free(&in);
    return state;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *host = size > 0 && data[0] % 2 == 1 ? "zk1" : NULL;

    if (peers.options.sasl.acceptor == NULL)
        prepare();
    if (size > 1)
        ZK_ASSERT(log_in(host, data + 1, size - 1, size) == log_in(host, data + 1, size - 1, 1));
    return 0;
}
