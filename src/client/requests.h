/* requests.h -- provides a blocking call for each operation, based on submit and step.
 *
 * Paths are relative to the chroot, in arguments and results.  Each call returns the server's code
 * (ZK_CODE_OK, NO_NODE,
 * ...), ZK_CODE_CONNECTION_LOSS and the like if no answer will come, or ZK_CODE_MARSHALLING_ERROR
 * if the answer does not decode.  Results are views into ARENA, valid until it is reset; result
 * pointers may be NULL.  The caller must have checked the paths (client/path.h). */
#ifndef ZK_CLIENT_REQUESTS_H
#define ZK_CLIENT_REQUESTS_H

#include "base/arena.h"
#include "client/client.h"
#include "wire/pipeline.h"

/* For many requests at a time.  The chroot does not apply. */
zk_channel_t zk_client_channel(zk_client_t *client);

/* Any operation without a watch: send RECORD of kind DESC, and decode the answer as REPLY_DESC (NULL: not at all).  The
 * chroot does not apply. */
int32_t zk_client_call(zk_client_t *client, int32_t opcode, const zk_record_desc_t *desc, const void *record,
                       const zk_record_desc_t *reply_desc, void *reply, zk_arena_t *arena);

/* The ACL that allows everything to everyone. */
zk_acl_vector_t zk_client_acl_open(void);

/* FLAGS are ZK_CREATE_*; TTL_MS is used in the TTL modes only.  *CREATED is the path with its
 * sequence number. */
int32_t zk_client_create_node(zk_client_t *client, zk_str_t path, zk_str_t data,
                              zk_acl_vector_t acl, int32_t flags, int64_t ttl_ms, zk_str_t *created,
                              zk_arena_t *arena);
int32_t zk_client_delete(zk_client_t *client, zk_str_t path, int32_t version, zk_arena_t *arena);
int32_t zk_client_exists(zk_client_t *client, zk_str_t path, bool watch, zk_stat_t *stat,
                         zk_arena_t *arena);
int32_t zk_client_get_data(zk_client_t *client, zk_str_t path, bool watch, zk_str_t *data,
                           zk_stat_t *stat, zk_arena_t *arena);
int32_t zk_client_set_data(zk_client_t *client, zk_str_t path, zk_str_t data, int32_t version,
                           zk_stat_t *stat, zk_arena_t *arena);
int32_t zk_client_get_children(zk_client_t *client, zk_str_t path, bool watch,
                               zk_str_vector_t *children, zk_stat_t *stat, zk_arena_t *arena);
/* The children after the name AFTER (null: the first ones); client/pages.h. */
int32_t zk_client_get_page(zk_client_t *client, zk_str_t path, bool watch, zk_str_t after,
                           zk_children_page_response_t *page, zk_arena_t *arena);
int32_t zk_client_get_acl(zk_client_t *client, zk_str_t path, zk_acl_vector_t *acl, zk_stat_t *stat,
                          zk_arena_t *arena);
int32_t zk_client_set_acl(zk_client_t *client, zk_str_t path, zk_acl_vector_t acl, int32_t version,
                          zk_stat_t *stat, zk_arena_t *arena);
int32_t zk_client_sync(zk_client_t *client, zk_str_t path, zk_arena_t *arena);

/* MODE is ZK_ADD_WATCH_*. */
int32_t zk_client_add_watch(zk_client_t *client, zk_str_t path, int32_t mode, zk_arena_t *arena);

/* The next changes after AFTER_ZXID of PATH, and of what is below it if SUBTREE (docs/change-feed.md).  UNIMPLEMENTED
 * from servers that cannot tell. */
int32_t zk_client_get_changes(zk_client_t *client, zk_str_t path, bool subtree, int64_t after_zxid,
                              zk_changes_response_t *response, zk_arena_t *arena);

/* The zxid of the last transaction in the server's log up to SEARCH; 0 if there is none, or the server cannot tell. */
int64_t zk_client_search_log(zk_client_t *client, zk_log_search_t search, zk_arena_t *arena);

/* Count all descendants of PATH. */
int32_t zk_client_count_descendants(zk_client_t *client, zk_str_t path, int32_t *count,
                                    zk_arena_t *arena);

/* List this session's ephemerals whose path begins with PREFIX. */
int32_t zk_client_get_ephemerals(zk_client_t *client, zk_str_t prefix, zk_str_vector_t *paths,
                                 zk_arena_t *arena);
int32_t zk_client_whoami(zk_client_t *client, zk_client_info_vector_t *identities,
                         zk_arena_t *arena);

/* Remove the watches of TYPE (ZK_WATCHER_*) on PATH; events report the removed ones.  LOCAL: also
 * if the server cannot be reached.  NO_WATCHER when there was none. */
int32_t zk_client_remove_watches(zk_client_t *client, zk_str_t path, int32_t type, bool local,
                                 zk_arena_t *arena);

/* The membership of the ensemble as text; the chroot does not apply to it. */
int32_t zk_client_get_config(zk_client_t *client, bool watch, zk_str_t *data, zk_stat_t *stat,
                             zk_arena_t *arena);

/* Change the membership: JOINING and LEAVING, or MEMBERS, the others null; only from configuration
 * VERSION unless that is -1.  *CONFIG is the new membership; CONFIG may be NULL. */
int32_t zk_client_reconfig(zk_client_t *client, zk_str_t joining, zk_str_t leaving,
                           zk_str_t members, int64_t version, zk_str_t *config, zk_stat_t *stat,
                           zk_arena_t *arena);

/* Add a credential and wait until the server has answered, or every server was tried without
 * success; the result shows in the client's state. */
void zk_client_authenticate(zk_client_t *client, const char *scheme, zk_str_t auth);

/* Wait until there is a session, until TIMEOUT_MS have passed, or until the client is closed or
 * expired; true when connected. */
bool zk_client_wait_connected(zk_client_t *client, int64_t timeout_ms);

#endif
