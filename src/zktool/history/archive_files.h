/* archive_files.h -- finds the archived logs and snapshots that belong to a data directory. */
#ifndef ZK_ZKTOOL_HISTORY_ARCHIVE_FILES_H
#define ZK_ZKTOOL_HISTORY_ARCHIVE_FILES_H

#include <apr_tables.h>

#include "history/history.h"

/* Strings are NULL where there is nothing to say. */
typedef struct zk_tool_archive {
    const char *folder;  /* with files of the data directory */
    const char *trouble; /* why files that were archived cannot be read */
    const char *older;   /* folders with files from before it was emptied or restored, "'a', 'b'" */
} zk_tool_archive_t;

/* Find the archive of DATA_DIR.  CONFIGURED is the archive.dir of its configuration, or NULL. */
void zk_tool_find_archive(zk_tool_archive_t *archive, const char *data_dir, const char *configured,
                          apr_pool_t *pool);

/* Is DIR a server's subdirectory of an archive? */
bool zk_tool_is_archived(const char *dir, apr_pool_t *pool);

/* The subdirectories of DIR (const char *) if it is an archive.dir, or else DIR alone. */
const apr_array_header_t *zk_tool_list_archive(const char *dir, apr_pool_t *pool);

/* The other subdirectories of the archive from which HISTORY reads, or the archive if it cannot be listed. */
const apr_array_header_t *zk_tool_list_neighbors(const zk_history_t *history, apr_pool_t *pool);

/* If *DIR is an archive.dir, which has no files but folders of servers, replace it by the only one.
 * ZK_E_USAGE, with their names, when there are several. */
apr_status_t zk_tool_enter_archive(const char **dir, apr_pool_t *pool, zk_note_t *note);

#endif
