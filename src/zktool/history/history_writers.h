/* history_writers.h -- finds who has made a change, by the notes in the folders of a history. */
#ifndef ZK_ZKTOOL_HISTORY_HISTORY_WRITERS_H
#define ZK_ZKTOOL_HISTORY_HISTORY_WRITERS_H

#include "audit/writers.h"
#include "history/history.h"

typedef struct zk_tool_writers {
    zk_writers_t *folders;
    size_t count;
} zk_tool_writers_t;

/* Read the notes of all folders of HISTORY; they are freed with POOL.  After a failure WRITERS has the others. */
apr_status_t zk_tool_read_writers(zk_tool_writers_t *writers, const zk_history_t *history, apr_pool_t *pool,
                                  zk_note_t *note);

zk_writer_t zk_tool_find_writer(const zk_tool_writers_t *writers, int64_t session_id, int64_t zxid);

#endif
