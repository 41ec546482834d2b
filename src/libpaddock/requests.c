/* requests.c -- creates and checks a request, decodes its answer, and calls its completion.
 *
 * Answers are decoded on the thread that uses the result, so the I/O thread only reads and
 * writes. */
#include "libpaddock/session.h"

#include <string.h>

#include <paddock/children.h>

#include "base/text.h"
#include "client/pages.h"
#include "client/path.h"
#include "wire/codec.h"
#include "wire/opcode.h"

const char zk_api_config_path[] = ZOO_CONFIG_NODE;

zk_api_request_t *zk_api_request_create(zhandle_t *zh, int32_t opcode, zk_reply_kind_t kind)
{
    zk_api_request_t *request = zk_calloc(1, sizeof(*request));

    request->zh = zh;
    request->opcode = opcode;
    request->kind = kind;
    request->watch = ZK_WATCH_NONE;
    return request;
}

void zk_api_request_free(zk_api_request_t *request)
{
    zk_buffer_free(&request->body);
    zk_buffer_free(&request->answer);
    zk_free(request->text);
    zk_hosts_free(request->hosts);
    zk_free(request->watch_path);
    zk_free(request->types);
    zk_free(request->watchers.items);
    zk_free(request);
}

/* As in ZooKeeper's C library, the server judges the characters beyond ASCII. */
static bool is_valid_path(const char *path, int mode)
{
    zk_note_t note;
    char *ascii;
    bool is_valid;

    if (zk_client_path_check(zk_str(path), zk_client_flags_are_sequential(mode), &note))
        return true;
    ascii = zk_text_copy(path);
    for (char *at = ascii; *at != '\0'; at++)
        if ((uint8_t)*at >= 0x7f)
            *at = 'x';
    is_valid = zk_client_path_check(zk_str(ascii), zk_client_flags_are_sequential(mode), &note);
    zk_free(ascii);
    return is_valid;
}

int zk_api_request_check(zhandle_t *zh, const char *path, int mode)
{
    int rc = ZOK;

    if (zh == NULL || path == NULL || !is_valid_path(path, mode))
        return ZBADARGUMENTS;
    zk_api_lock(zh);
    if (zk_state_is_final(zh->state))
        rc = ZINVALIDSTATE;
    else if (zh->is_closing)
        rc = ZCLOSING;
    zk_api_unlock(zh);
    return rc;
}

zk_str_t zk_api_request_path_with_mode(const zhandle_t *zh, const char *path, int mode, char **owned)
{
    bool is_chroot_itself = strcmp(path, "/") == 0 && !zk_client_flags_are_sequential(mode);
    size_t root = strlen(zh->chroot);
    size_t rest = is_chroot_itself ? 0 : strlen(path);

    *owned = NULL;
    if (root == 0 || path == zk_api_config_path)
        return zk_str(path);
    *owned = zk_malloc(root + rest + 1);
    memcpy(*owned, zh->chroot, root);
    memcpy(*owned + root, path, rest);
    (*owned)[root + rest] = '\0';
    return zk_str(*owned);
}

zk_str_t zk_api_request_path(const zhandle_t *zh, const char *path, char **owned)
{
    return zk_api_request_path_with_mode(zh, path, ZK_CREATE_PERSISTENT, owned);
}

/* ---- decoding ---- */

static void put_text(zk_answer_t *answer, zk_str_t text, zk_arena_t *arena)
{
    answer->is_null = zk_str_is_null(text);
    answer->bytes = answer->is_null ? -1 : (int)zk_str_size(text);
    answer->text = answer->is_null ? NULL : zk_arena_copy(arena, text.data, zk_str_size(text));
}

static char *copy_text(zk_str_t text, zk_arena_t *arena)
{
    return zk_str_is_null(text) ? NULL : zk_arena_copy(arena, text.data, zk_str_size(text));
}

static void put_path(zk_answer_t *answer, const zhandle_t *zh, zk_str_t path, zk_arena_t *arena)
{
    put_text(answer, zk_client_path_relative(zh->chroot, path), arena);
}

static void put_acl(zk_answer_t *answer, const zk_acl_vector_t *acl, zk_arena_t *arena)
{
    int32_t count = acl->count > 0 ? acl->count : 0;
    int32_t i;

    answer->acl.count = count;
    answer->acl.data = zk_arena_calloc(arena, (size_t)count, sizeof(*answer->acl.data));
    for (i = 0; i < count; i++) {
        answer->acl.data[i].perms = acl->items[i].perms;
        answer->acl.data[i].id.scheme = copy_text(acl->items[i].id.scheme, arena);
        answer->acl.data[i].id.id = copy_text(acl->items[i].id.id, arena);
    }
}

static void put_infos(zk_answer_t *answer, const zk_client_info_vector_t *infos, zk_arena_t *arena)
{
    int32_t count = infos->count > 0 ? infos->count : 0;
    int32_t i;

    answer->infos.count = count;
    answer->infos.data = zk_arena_calloc(arena, (size_t)count, sizeof(*answer->infos.data));
    for (i = 0; i < count; i++) {
        answer->infos.data[i].auth_scheme = copy_text(infos->items[i].auth_scheme, arena);
        answer->infos.data[i].user = copy_text(infos->items[i].user, arena);
    }
}

/* All records that answers consist of. */
typedef union reply {
    zk_set_data_response_t stat;
    zk_get_data_response_t data;
    zk_get_children_response_t children;
    zk_get_children2_response_t children2;
    zk_get_ephemerals_response_t ephemerals;
    zk_create_response_t create;
    zk_create2_response_t create2;
    zk_get_acl_response_t acl;
    zk_get_all_children_number_response_t number;
    zk_whoami_response_t whoami;
} reply_t;

static const zk_record_desc_t *record_of(zk_reply_kind_t kind)
{
    switch (kind) {
    case ZK_REPLY_STAT:
        return &zk_record_set_data_response;
    case ZK_REPLY_DATA:
        return &zk_record_get_data_response;
    case ZK_REPLY_STRINGS:
        return &zk_record_get_children_response;
    case ZK_REPLY_STRINGS_STAT:
        return &zk_record_get_children2_response;
    case ZK_REPLY_EPHEMERALS:
        return &zk_record_get_ephemerals_response;
    case ZK_REPLY_PATH:
        return &zk_record_create_response;
    case ZK_REPLY_PATH_OF_STAT:
    case ZK_REPLY_PATH_STAT:
        return &zk_record_create2_response;
    case ZK_REPLY_ACL:
        return &zk_record_get_acl_response;
    case ZK_REPLY_NUMBER:
        return &zk_record_get_all_children_number_response;
    case ZK_REPLY_CLIENT_INFOS:
        return &zk_record_whoami_response;
    default:
        return NULL;
    }
}

static void convert(zk_answer_t *answer, const zk_api_request_t *request, const reply_t *reply,
                    zk_arena_t *arena)
{
    const zhandle_t *zh = request->zh;

    switch (request->kind) {
    case ZK_REPLY_STAT:
        zk_copy_stat(&answer->stat, &reply->stat.stat);
        break;
    case ZK_REPLY_DATA:
        put_text(answer, reply->data.data, arena);
        zk_copy_stat(&answer->stat, &reply->data.stat);
        break;
    case ZK_REPLY_STRINGS:
        answer->strings = zk_copy_strings(&reply->children.children, NULL, arena);
        break;
    case ZK_REPLY_STRINGS_STAT:
        answer->strings = zk_copy_strings(&reply->children2.children, NULL, arena);
        zk_copy_stat(&answer->stat, &reply->children2.stat);
        break;
    case ZK_REPLY_EPHEMERALS:
        answer->strings = zk_copy_strings(&reply->ephemerals.ephemerals, zh->chroot, arena);
        break;
    case ZK_REPLY_PATH:
        put_path(answer, zh, reply->create.path, arena);
        break;
    case ZK_REPLY_PATH_OF_STAT:
    case ZK_REPLY_PATH_STAT:
        put_path(answer, zh, reply->create2.path, arena);
        zk_copy_stat(&answer->stat, &reply->create2.stat);
        break;
    case ZK_REPLY_ACL:
        put_acl(answer, &reply->acl.acl, arena);
        zk_copy_stat(&answer->stat, &reply->acl.stat);
        break;
    case ZK_REPLY_NUMBER:
        answer->number = reply->number.total_number;
        break;
    case ZK_REPLY_CLIENT_INFOS:
        put_infos(answer, &reply->whoami.client_info, arena);
        break;
    default:
        break;
    }
}

zk_reader_t zk_api_request_reader(const zk_api_request_t *request)
{
    size_t size = zk_buffer_size(&request->answer);

    return zk_reader(size > 0 ? (const void *)zk_buffer_bytes(&request->answer) : "", size);
}

static int decode_page(const zk_api_request_t *request, zk_answer_t *answer, zk_arena_t *arena)
{
    zk_reader_t reader = zk_api_request_reader(request);
    zk_children_page_response_t page;

    if (!zk_client_decode_page(&page, zk_str_n((const char *)reader.at, zk_reader_left(&reader)),
                               request->text != NULL ? zk_str(request->text) : ZK_STR_NULL, arena))
        return ZMARSHALLINGERROR;
    answer->strings = zk_copy_strings(&page.children, NULL, arena);
    zk_copy_stat(&answer->stat, &page.stat);
    answer->number = page.left;
    return ZOK;
}

void zk_api_request_decode(zk_api_request_t *request, zk_answer_t *answer, zk_arena_t *arena)
{
    const zk_record_desc_t *desc = record_of(request->kind);
    zk_reader_t reader = zk_api_request_reader(request);
    reply_t reply;

    memset(answer, 0, sizeof(*answer));
    answer->rc = request->code;
    if (request->kind == ZK_REPLY_MULTI) {
        answer->rc = zk_multi_answer(request);
    } else if (request->kind == ZK_REPLY_READS) {
        answer->rc = zk_reads_answer(request, answer, arena);
    } else if (request->code == ZOK && request->kind == ZK_REPLY_PAGE) {
        answer->rc = decode_page(request, answer, arena);
    } else if (request->code == ZOK && desc != NULL) {
        if (zk_record_decode(desc, &reply, &reader, arena))
            convert(answer, request, &reply, arena);
        else
            answer->rc = ZMARSHALLINGERROR;
    }
}

/* ---- completions ---- */

static void call(const zk_api_request_t *request, zk_answer_t *answer)
{
    const void *data = request->data;
    int rc = answer->rc;
    bool ok = rc == ZOK;
    struct Stat *stat = ok ? &answer->stat : NULL;
    const struct String_vector *strings = ok ? &answer->strings : NULL;

    switch (request->kind) {
    case ZK_REPLY_VOID:
    case ZK_REPLY_MULTI:
        ((void_completion_t)request->completion)(rc, data);
        break;
    case ZK_REPLY_STAT:
        ((stat_completion_t)request->completion)(rc, stat, data);
        break;
    case ZK_REPLY_DATA:
        ((data_completion_t)request->completion)(rc, answer->text, ok ? answer->bytes : 0, stat,
                                                 data);
        break;
    case ZK_REPLY_STRINGS:
    case ZK_REPLY_EPHEMERALS:
        ((strings_completion_t)request->completion)(rc, strings, data);
        break;
    case ZK_REPLY_STRINGS_STAT:
        ((strings_stat_completion_t)request->completion)(rc, strings, stat, data);
        break;
    case ZK_REPLY_PAGE:
        ((paddock_page_completion_t *)request->completion)(rc, strings, stat, answer->number, data);
        break;
    case ZK_REPLY_PATH:
    case ZK_REPLY_PATH_OF_STAT:
        ((string_completion_t)request->completion)(rc, answer->text, data);
        break;
    case ZK_REPLY_PATH_STAT:
        ((string_stat_completion_t)request->completion)(rc, answer->text, stat, data);
        break;
    case ZK_REPLY_ACL:
        ((acl_completion_t)request->completion)(rc, ok ? &answer->acl : NULL, stat, data);
        break;
    case ZK_REPLY_READS:
        ((reads_completion_t)request->completion)(rc, ok ? request->count : 0, answer->reads, data);
        break;
    case ZK_REPLY_NUMBER:
        ((number_completion_t)request->completion)(rc, answer->number, data);
        break;
    case ZK_REPLY_CLIENT_INFOS:
        ((client_infos_completion_t)request->completion)(rc, ok ? &answer->infos : NULL, data);
        break;
    case ZK_REPLY_EVENT:
        break;
    }
}

void zk_api_request_complete(zk_api_request_t *request)
{
    zk_arena_t *arena = zk_arena_create();
    zk_answer_t decoded, answer;

    zk_api_request_decode(request, &decoded, arena);
    if (request->completion != NULL) {
        /* As with ZooKeeper's library, the completion may deallocate the vectors, or take their contents. */
        answer = decoded;
        zk_own_strings(&answer.strings, &decoded.strings);
        zk_own_acl(&answer.acl, &decoded.acl);
        call(request, &answer);
        deallocate_String_vector(&answer.strings);
        deallocate_ACL_vector(&answer.acl);
    }
    zk_arena_destroy(arena);
}
