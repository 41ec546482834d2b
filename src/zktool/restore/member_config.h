/* member_config.h -- reads and rewrites the server list in the files of a stopped member. */
#ifndef ZK_ZKTOOL_RESTORE_MEMBER_CONFIG_H
#define ZK_ZKTOOL_RESTORE_MEMBER_CONFIG_H

#include "config/config.h"
#include "store/store.h"
#include "zktool/tool.h"

/* Read the zoo.cfg PATH without checking its addresses or certificates.  Fails if it has no server list, or is a
 * symbolic link. */
apr_status_t zk_member_config_read(const zk_config_t **config, const char *path, apr_pool_t *pool, zk_note_t *note);

/* Open the data directories, so that no server starts until POOL is destroyed.  ZK_E_LOCKED if one is running. */
apr_status_t zk_member_config_lock(zk_store_t **store, const zk_config_t *config, apr_pool_t *pool, zk_note_t *note);

/* Replace the settings of the file PATH whose keys satisfy IS_REPLACED with LINES.  The previous content is saved under
 * a new name, which is printed. */
apr_status_t zk_member_config_edit(const zk_tool_t *tool, const char *path, bool (*is_replaced)(const char *key),
                                   const char *lines, zk_note_t *note);

/* The lines of LIST without its version, in POOL. */
const char *zk_member_config_lines(const zk_server_list_t *list, apr_pool_t *pool);

#endif
