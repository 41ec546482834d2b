/* children.c -- lists the children of one znode by pages, over lost connections. */
#include "zkcli/znodes/children.h"

#include "base/plat.h"
#include "client/requests.h"
#include "wire/code.h"

enum { RETRIES_MAX = 30 }; /* of one request, about a second each */

bool zk_cli_reads_again(const zk_shell_t *shell, int32_t code, int retries)
{
    return code == ZK_CODE_CONNECTION_LOSS && zk_client_last_failure(shell->client)->refused_bytes == 0 &&
           retries < RETRIES_MAX && zk_client_is_alive(shell->client);
}

/* A copy of NAME in BUFFER; null if it is empty. */
static zk_str_t keep(zk_buffer_t *buffer, zk_str_t name)
{
    zk_buffer_clear(buffer);
    zk_buffer_append(buffer, name.data, zk_str_size(name));
    return name.length > 0 ? zk_str_n((const char *)zk_buffer_bytes(buffer), zk_str_size(name)) : ZK_STR_NULL;
}

int32_t zk_cli_list_children(zk_shell_t *shell, zk_str_t path, zk_str_t after, bool watch, zk_cli_page_fn_t *take,
                             void *baton)
{
    zk_arena_t *arena = zk_arena_create();
    zk_buffer_t cursor = ZK_BUFFER_INIT;
    bool has_begun = !zk_str_is_null(after);
    zk_children_page_response_t page;
    int retries = 0;
    int32_t code;

    after = keep(&cursor, after);
    do {
        zk_arena_reset(arena);
        code = zk_client_get_page(shell->client, path, watch && !has_begun, after, &page, arena);
        if (has_begun && zk_cli_reads_again(shell, code, retries++)) {
            code = ZK_CODE_OK;
            continue;
        }
        if (code != ZK_CODE_OK)
            break;
        take(shell, &page, baton);
        if (page.left == 0)
            break;
        if (page.children.count > 0)
            after = keep(&cursor, page.children.items[page.children.count - 1]);
        has_begun = true;
        retries = 0;
    } while (!plat_interrupt_seen() && !shell->output.has_failed);
    zk_buffer_free(&cursor);
    zk_arena_destroy(arena);
    return code;
}
