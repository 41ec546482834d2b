/* history_text.c -- describes changes and znodes of the past to the printers of cli. */
#include "zktool/history/history_text.h"

#include "cli/change.h"
#include "wire/opcode.h"

zk_cli_kind_t zk_tool_kind(zk_znode_kind_t kind)
{
    static const zk_cli_kind_t kinds[] = {[ZK_ZNODE_PERSISTENT] = ZK_CLI_KIND_PERSISTENT,
                                          [ZK_ZNODE_EPHEMERAL] = ZK_CLI_KIND_EPHEMERAL,
                                          [ZK_ZNODE_CONTAINER] = ZK_CLI_KIND_CONTAINER,
                                          [ZK_ZNODE_TTL] = ZK_CLI_KIND_TTL};

    return kinds[kind];
}

/* Why the server itself deleted a znode; NULL when a client asked for it.  A session that a client
 * closes has the number of that request, one that expired has none. */
static const char *cause_of(const zk_change_t *change)
{
    if (change->type == ZK_OP_CLOSE_SESSION)
        return change->header->cxid == 0 ? "session expired" : "session closed";
    if (change->type == ZK_OP_DELETE_CONTAINER)
        return change->before != NULL && zk_znode_kind(change->before, NULL) == ZK_ZNODE_TTL
                   ? "time to live ended"
                   : "empty container";
    return NULL;
}

void zk_tool_put_change(FILE *to, const zk_change_t *change, const zk_writer_t *writer, bool as_json)
{
    bool has_old = change->before != NULL && change->is_before_known;
    zk_str_t old_data = has_old ? zk_znode_data(change->before) : ZK_STR_NULL;
    zk_buffer_t line = ZK_BUFFER_INIT;
    zk_cli_change_t shown = {.time_ms = change->header->time,
                             .zxid = change->header->zxid,
                             .session_id = change->header->client_id,
                             .type = change->kind,
                             .path = change->path,
                             .kind = zk_tool_kind(change->znode_kind),
                             .version = change->version,
                             .cause = cause_of(change),
                             .address = writer->address,
                             .identity = writer->identity,
                             .is_old_lost = change->before != NULL && !change->is_before_known};

    if (change->kind == ZK_OP_SET_ACL) {
        shown.old_acl = has_old ? &zk_znode_acl(change->before)->acl : NULL;
        shown.acl = change->acl;
    } else {
        shown.old_data = has_old ? &old_data : NULL;
        shown.data = change->kind != ZK_OP_DELETE ? &change->data : NULL;
    }
    if (as_json)
        zk_cli_print_change_json(&line, &shown);
    else
        zk_cli_print_change(&line, &shown, ZK_TOOL_VALUE_BYTES_MAX, true);
    zk_cli_put_buffer(to, &line);
}
