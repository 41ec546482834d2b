/* permit.c -- verifies that a local connection belongs to an administrator of this machine. */
#include "server/permit.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "server/server_internal.h"
#include "store/datadir.h"
#include "transport/permit.h"

const char *zk_permit_path(const char *data_dir, const uint8_t *token, uint16_t client_port, apr_pool_t *pool)
{
    uint8_t input[ZK_PERMIT_TOKEN_BYTES + sizeof(uint32_t)], hash[PLAT_DIGEST_BYTES_MAX];
    size_t size = 0;

    memcpy(input, token, ZK_PERMIT_TOKEN_BYTES);
    zk_put_u32(input + ZK_PERMIT_TOKEN_BYTES, client_port);
    if (plat_digest_kind(PLAT_DIGEST_SHA256, input, sizeof(input), hash, &size) != APR_SUCCESS)
        return NULL;
    return apr_psprintf(pool,
                        "%s/" ZK_STORE_VERSION_DIR "/paddock.permit.%016" APR_UINT64_T_HEX_FMT
                        "%016" APR_UINT64_T_HEX_FMT,
                        data_dir, (apr_uint64_t)zk_get_u64(hash), (apr_uint64_t)zk_get_u64(hash + sizeof(uint64_t)));
}

bool zk_permit_verify(void *baton, uint64_t client, const uint8_t *token)
{
    zk_server_t *server = baton;
    zk_event_t event = {.type = ZK_EVENT_CLIENT_PROVED, .client_proved = {.client = client, .has_permit = true}};
    apr_pool_t *scratch;
    apr_finfo_t info;
    const char *path;
    bool is_valid;

    apr_pool_create_ex(&scratch, server->pool, zk_pool_abort, NULL);
    path = zk_permit_path(server->config->data_dir_absolute, token, zk_net_peer_port(server->net, client), scratch);
    is_valid = path != NULL && apr_stat(&info, path, APR_FINFO_TYPE, scratch) == APR_SUCCESS;
    apr_pool_destroy(scratch);
    if (is_valid)
        zk_server_step(server, &event);
    return is_valid;
}
