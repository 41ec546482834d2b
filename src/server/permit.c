/* permit.c -- verifies that a local connection belongs to an owner of the server's data. */
#include "server/permit.h"

#include <string.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "server/server_internal.h"
#include "transport/permit.h"

zk_secret_t zk_permit_create_password(apr_pool_t *pool)
{
    apr_uint64_t random[2];

    ZK_ASSERT(plat_random_bytes(random, sizeof(random)) == APR_SUCCESS);
    return zk_secret(apr_psprintf(pool, "%016" APR_UINT64_T_HEX_FMT "%016" APR_UINT64_T_HEX_FMT, random[0], random[1]));
}

static bool has_file(const zk_server_t *server, zk_permit_kind_t kind, const uint8_t *token, apr_socket_t *socket)
{
    apr_pool_t *scratch;
    const char *path;
    bool exists;

    apr_pool_create_ex(&scratch, server->pool, zk_pool_abort, NULL);
    path = zk_permit_path(server->config->data_dir_absolute, kind, token, socket, true, scratch);
    exists = path != NULL && zk_file_exists(path, scratch);
    apr_pool_destroy(scratch);
    return exists;
}

bool zk_permit_verify(void *baton, uint64_t client, apr_socket_t *socket, const uint8_t *token, zk_buffer_t *response)
{
    zk_server_t *server = baton;
    zk_event_t event = {.type = ZK_EVENT_CLIENT_PROVED, .client_proved = {.client = client, .has_permit = true}};

    if (memcmp(token, ZK_PERMIT_ASK_DIRECTORY, ZK_PERMIT_TOKEN_BYTES) == 0) {
        zk_buffer_printf(response, "%c%s", ZK_PERMIT_DENIED, server->config->data_dir_absolute);
    } else if (has_file(server, ZK_PERMIT_PASSWORD, token, socket)) {
        zk_buffer_printf(response, "%c%s", ZK_PERMIT_ACCEPTED, zk_secret_reveal(server->owner_password));
    } else if (has_file(server, ZK_PERMIT_MAINTENANCE, token, socket)) {
        zk_buffer_printf(response, "%c", ZK_PERMIT_ACCEPTED);
        zk_server_step(server, &event);
        return true;
    }
    return false;
}
