/* requests.c -- implements blocking calls: submits a request, steps until its answer has come,
 * decodes it.
 *
 * The answer is copied into the caller's arena, because the callback's view ends with the callback.
 */
#include "client/requests.h"

#include <string.h>

#include "base/plat.h"
#include "client/pages.h"
#include "client/path.h"
#include "wire/code.h"
#include "wire/codec.h"
#include "wire/multi.h"
#include "wire/opcode.h"

enum { STEP_MS = 1000 };

typedef struct call_answer {
    bool arrived;
    int32_t code;
    zk_str_t body;
    zk_arena_t *arena;
} call_answer_t;

static void on_answer(void *baton, int32_t code, zk_str_t body)
{
    call_answer_t *answer = baton;

    answer->arrived = true;
    answer->code = code;
    answer->body =
        zk_str_n(zk_arena_copy(answer->arena, body.data, zk_str_size(body)), zk_str_size(body));
}

static call_answer_t send_and_wait(zk_client_t *client, const zk_client_request_t *request, zk_arena_t *arena)
{
    call_answer_t answer = {false, ZK_CODE_OK, {NULL, 0}, arena};

    zk_client_submit(client, request, on_answer, &answer);
    while (!answer.arrived)
        zk_client_step(client, STEP_MS);
    return answer;
}

/* Send REQUEST and wait.  When the answer is OK, decode it as REPLY_DESC into REPLY (NULL: nothing
 * to decode). */
static int32_t call(zk_client_t *client, const zk_client_request_t *request,
                    const zk_record_desc_t *reply_desc, void *reply, zk_arena_t *arena)
{
    call_answer_t answer = send_and_wait(client, request, arena);

    return reply_desc == NULL ? answer.code : zk_response_decode(reply_desc, reply, answer.code, answer.body, arena);
}

int32_t zk_client_call(zk_client_t *client, int32_t opcode, const zk_record_desc_t *desc, const void *record,
                       const zk_record_desc_t *reply_desc, void *reply, zk_arena_t *arena)
{
    const zk_client_request_t request = {opcode, desc, record, ZK_STR_NULL, ZK_WATCH_NONE, ZK_STR_NULL};

    return call(client, &request, reply_desc, reply, arena);
}

static void submit_encoded(void *client, int32_t opcode, zk_str_t body, zk_channel_done_fn_t *done, void *baton)
{
    const zk_client_request_t request = {.opcode = opcode, .raw = body};

    zk_client_submit(client, &request, done, baton);
}

static void step(void *client)
{
    zk_client_step(client, STEP_MS);
}

zk_channel_t zk_client_channel(zk_client_t *client)
{
    return (zk_channel_t){submit_encoded, step, client};
}

/* The read OPCODE of the absolute PATH, which leaves a watch if WATCH.  The requests of getData, exists and
 * getChildren2 have the same fields. */
static int32_t read_znode(zk_client_t *client, int32_t opcode, zk_str_t path, bool watch,
                          const zk_record_desc_t *reply_desc, void *reply, zk_arena_t *arena)
{
    const zk_get_data_request_t record = {path, watch};
    zk_client_request_t request = {opcode, &zk_record_get_data_request, &record, ZK_STR_NULL, ZK_WATCH_NONE, path};

    if (watch)
        request.watch = opcode == ZK_OP_GET_CHILDREN2 ? ZK_WATCH_CHILD : ZK_WATCH_DATA;
    return call(client, &request, reply_desc, reply, arena);
}

static zk_str_t absolute(const zk_client_t *client, zk_str_t path, zk_arena_t *arena)
{
    return zk_client_path_absolute(zk_client_chroot(client), path, arena);
}

static void put_stat(zk_stat_t *to, const zk_stat_t *from)
{
    if (to != NULL)
        *to = *from;
}

zk_acl_vector_t zk_client_acl_open(void)
{
    static zk_acl_t everything = {ZK_PERM_ALL, {{"world", 5}, {"anyone", 6}}};
    zk_acl_vector_t open = {1, &everything};

    return open;
}

/* The request of createTTL and the response of create2 begin with the fields of a plain create. */
int32_t zk_client_create_node(zk_client_t *client, zk_str_t path, zk_str_t data,
                              zk_acl_vector_t acl, int32_t flags, int64_t ttl_ms, zk_str_t *created,
                              zk_arena_t *arena)
{
    zk_create_ttl_request_t record = {zk_client_path_to_create(zk_client_chroot(client), path, flags, arena), data, acl,
                                      flags, ttl_ms};
    int32_t opcode = flags == ZK_CREATE_TTL || flags == ZK_CREATE_TTL_SEQUENTIAL ? ZK_OP_CREATE_TTL
                     : flags == ZK_CREATE_CONTAINER                              ? ZK_OP_CREATE_CONTAINER
                                                                                 : ZK_OP_CREATE;
    zk_create_response_t reply;
    int32_t code =
        zk_client_call(client, opcode, zk_opcode(opcode)->request, &record, &zk_record_create_response, &reply, arena);

    if (code == ZK_CODE_OK && created != NULL)
        *created = zk_client_path_relative(zk_client_chroot(client), reply.path);
    return code;
}

int32_t zk_client_delete(zk_client_t *client, zk_str_t path, int32_t version, zk_arena_t *arena)
{
    /* The root is never deleted, chroot or not: the server refuses it, as for upstream's client. */
    bool is_root = zk_str_equal_c(path, "/");
    zk_delete_request_t record = {is_root ? path : absolute(client, path, arena), version};

    return zk_client_call(client, ZK_OP_DELETE, &zk_record_delete_request, &record, NULL, NULL, arena);
}

int32_t zk_client_exists(zk_client_t *client, zk_str_t path, bool watch, zk_stat_t *stat,
                         zk_arena_t *arena)
{
    zk_exists_response_t reply;
    int32_t code = read_znode(client, ZK_OP_EXISTS, absolute(client, path, arena), watch, &zk_record_exists_response,
                              &reply, arena);

    if (code == ZK_CODE_OK)
        put_stat(stat, &reply.stat);
    return code;
}

/* PATH is absolute. */
static int32_t get_data(zk_client_t *client, zk_str_t path, bool watch, zk_str_t *data, zk_stat_t *stat,
                        zk_arena_t *arena)
{
    zk_get_data_response_t reply;
    int32_t code = read_znode(client, ZK_OP_GET_DATA, path, watch, &zk_record_get_data_response, &reply, arena);

    if (code == ZK_CODE_OK) {
        *data = reply.data;
        put_stat(stat, &reply.stat);
    }
    return code;
}

int32_t zk_client_get_data(zk_client_t *client, zk_str_t path, bool watch, zk_str_t *data,
                           zk_stat_t *stat, zk_arena_t *arena)
{
    return get_data(client, absolute(client, path, arena), watch, data, stat, arena);
}

int32_t zk_client_set_data(zk_client_t *client, zk_str_t path, zk_str_t data, int32_t version,
                           zk_stat_t *stat, zk_arena_t *arena)
{
    zk_set_data_request_t record = {absolute(client, path, arena), data, version};
    zk_set_data_response_t reply;
    int32_t code = zk_client_call(client, ZK_OP_SET_DATA, &zk_record_set_data_request, &record,
                                  &zk_record_set_data_response, &reply, arena);

    if (code == ZK_CODE_OK)
        put_stat(stat, &reply.stat);
    return code;
}

int32_t zk_client_get_children(zk_client_t *client, zk_str_t path, bool watch,
                               zk_str_vector_t *children, zk_stat_t *stat, zk_arena_t *arena)
{
    zk_get_children2_response_t reply;
    int32_t code = read_znode(client, ZK_OP_GET_CHILDREN2, absolute(client, path, arena), watch,
                              &zk_record_get_children2_response, &reply, arena);

    if (code == ZK_CODE_OK) {
        *children = reply.children;
        put_stat(stat, &reply.stat);
    }
    return code;
}

int32_t zk_client_get_page(zk_client_t *client, zk_str_t path, bool watch, zk_str_t after,
                           zk_children_page_response_t *page, zk_arena_t *arena)
{
    zk_children_page_request_t record = {absolute(client, path, arena), watch, after, 0};
    zk_client_request_t request = {ZK_OP_CHILDREN_PAGE, &zk_record_children_page_request, &record, ZK_STR_NULL,
                                   watch ? ZK_WATCH_CHILD : ZK_WATCH_NONE, record.path};
    call_answer_t answer = send_and_wait(client, &request, arena);

    if (answer.code != ZK_CODE_OK)
        return answer.code;
    return zk_client_decode_page(page, answer.body, after, arena) ? ZK_CODE_OK : ZK_CODE_MARSHALLING_ERROR;
}

int32_t zk_client_get_acl(zk_client_t *client, zk_str_t path, zk_acl_vector_t *acl, zk_stat_t *stat,
                          zk_arena_t *arena)
{
    zk_get_acl_request_t record = {absolute(client, path, arena)};
    zk_get_acl_response_t reply;
    int32_t code = zk_client_call(client, ZK_OP_GET_ACL, &zk_record_get_acl_request, &record,
                                  &zk_record_get_acl_response, &reply, arena);

    if (code == ZK_CODE_OK) {
        *acl = reply.acl;
        put_stat(stat, &reply.stat);
    }
    return code;
}

int32_t zk_client_set_acl(zk_client_t *client, zk_str_t path, zk_acl_vector_t acl, int32_t version,
                          zk_stat_t *stat, zk_arena_t *arena)
{
    zk_set_acl_request_t record = {absolute(client, path, arena), acl, version};
    zk_set_acl_response_t reply;
    int32_t code = zk_client_call(client, ZK_OP_SET_ACL, &zk_record_set_acl_request, &record,
                                  &zk_record_set_acl_response, &reply, arena);

    if (code == ZK_CODE_OK)
        put_stat(stat, &reply.stat);
    return code;
}

int32_t zk_client_sync(zk_client_t *client, zk_str_t path, zk_arena_t *arena)
{
    zk_sync_request_t record = {absolute(client, path, arena)};

    return zk_client_call(client, ZK_OP_SYNC, &zk_record_sync_request, &record, NULL, NULL, arena);
}

int32_t zk_client_add_watch(zk_client_t *client, zk_str_t path, int32_t mode, zk_arena_t *arena)
{
    zk_add_watch_request_t record = {absolute(client, path, arena), mode};
    zk_watch_kind_t kind = mode == ZK_ADD_WATCH_RECURSIVE ? ZK_WATCH_RECURSIVE : ZK_WATCH_PERSISTENT;
    zk_client_request_t request = {
        ZK_OP_ADD_WATCH, &zk_record_add_watch_request, &record, ZK_STR_NULL, kind, record.path};

    return call(client, &request, NULL, NULL, arena);
}

int64_t zk_client_search_log(zk_client_t *client, zk_log_search_t search, zk_arena_t *arena)
{
    const zk_search_request_t record = {{zk_str("/"), false, -1, 0}, search};
    zk_changes_response_t response;
    int32_t code = zk_client_call(client, ZK_OP_CHANGES, &zk_record_search_request, &record,
                                  &zk_record_changes_response, &response, arena);

    return code == ZK_CODE_OK && response.zxid > 0 ? response.zxid : 0;
}

int32_t zk_client_get_changes(zk_client_t *client, zk_str_t path, bool subtree, int64_t after_zxid,
                              zk_changes_response_t *response, zk_arena_t *arena)
{
    zk_changes_request_t record = {absolute(client, path, arena), subtree, after_zxid, 0};
    int32_t code = zk_client_call(client, ZK_OP_CHANGES, &zk_record_changes_request, &record,
                                  &zk_record_changes_response, response, arena);
    int32_t i;

    for (i = 0; code == ZK_CODE_OK && i < response->changes.count; i++)
        response->changes.items[i].path =
            zk_client_path_relative(zk_client_chroot(client), response->changes.items[i].path);
    return code;
}

int32_t zk_client_count_descendants(zk_client_t *client, zk_str_t path, int32_t *count,
                                    zk_arena_t *arena)
{
    zk_get_all_children_number_request_t record = {absolute(client, path, arena)};
    zk_get_all_children_number_response_t reply;
    int32_t code = zk_client_call(client, ZK_OP_GET_ALL_CHILDREN_NUMBER, &zk_record_get_all_children_number_request,
                                  &record, &zk_record_get_all_children_number_response, &reply, arena);

    if (code == ZK_CODE_OK)
        *count = reply.total_number;
    return code;
}

int32_t zk_client_get_ephemerals(zk_client_t *client, zk_str_t prefix, zk_str_vector_t *paths,
                                 zk_arena_t *arena)
{
    zk_get_ephemerals_request_t record = {absolute(client, prefix, arena)};
    zk_get_ephemerals_response_t reply;
    int32_t code = zk_client_call(client, ZK_OP_GET_EPHEMERALS, &zk_record_get_ephemerals_request, &record,
                                  &zk_record_get_ephemerals_response, &reply, arena);
    int32_t i;

    if (code != ZK_CODE_OK)
        return code;
    for (i = 0; i < reply.ephemerals.count; i++)
        reply.ephemerals.items[i] =
            zk_client_path_relative(zk_client_chroot(client), reply.ephemerals.items[i]);
    *paths = reply.ephemerals;
    return code;
}

int32_t zk_client_whoami(zk_client_t *client, zk_client_info_vector_t *identities,
                         zk_arena_t *arena)
{
    zk_whoami_response_t reply;
    int32_t code = zk_client_call(client, ZK_OP_WHO_AM_I, NULL, NULL, &zk_record_whoami_response, &reply, arena);

    if (code == ZK_CODE_OK)
        *identities = reply.client_info;
    return code;
}

int32_t zk_client_remove_watches(zk_client_t *client, zk_str_t path, int32_t type, bool local,
                                 zk_arena_t *arena)
{
    zk_remove_watches_request_t record = {absolute(client, path, arena), type};
    int32_t code = zk_client_call(client, ZK_OP_REMOVE_WATCHES, &zk_record_remove_watches_request, &record, NULL, NULL,
                                  arena);

    if (code != ZK_CODE_OK && !local)
        return code;
    return zk_client_forget_watches(client, record.path, type) ? ZK_CODE_OK : ZK_CODE_NO_WATCHER;
}

int32_t zk_client_get_config(zk_client_t *client, bool watch, zk_str_t *data, zk_stat_t *stat,
                             zk_arena_t *arena)
{
    return get_data(client, zk_str("/zookeeper/config"), watch, data, stat, arena);
}

int32_t zk_client_reconfig(zk_client_t *client, zk_str_t joining, zk_str_t leaving,
                           zk_str_t members, int64_t version, zk_str_t *config, zk_stat_t *stat,
                           zk_arena_t *arena)
{
    zk_reconfig_request_t record = {joining, leaving, members, version};
    zk_get_data_response_t reply;
    int32_t code = zk_client_call(client, ZK_OP_RECONFIG, &zk_record_reconfig_request, &record,
                                  &zk_record_get_data_response, &reply, arena);

    if (code == ZK_CODE_OK && config != NULL)
        *config = reply.data;
    if (code == ZK_CODE_OK)
        put_stat(stat, &reply.stat);
    return code;
}

void zk_client_authenticate(zk_client_t *client, const char *scheme, zk_str_t auth)
{
    int rounds = zk_client_failed_rounds(client);

    zk_client_add_auth(client, scheme, auth);
    while (zk_client_state(client) == ZK_CLIENT_CONNECTING &&
           zk_client_failed_rounds(client) == rounds)
        zk_client_step(client, STEP_MS);
    while (zk_client_auth_waiting(client) > 0)
        zk_client_step(client, STEP_MS);
}

bool zk_client_wait_connected(zk_client_t *client, int64_t timeout_ms)
{
    int64_t until = plat_monotonic_ms() + timeout_ms;

    while (zk_client_state(client) == ZK_CLIENT_CONNECTING) {
        int64_t left = until - plat_monotonic_ms();

        if (left <= 0)
            return false;
        zk_client_step(client, left);
    }
    return zk_client_is_alive(client);
}
