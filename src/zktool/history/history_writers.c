/* history_writers.c -- finds who has made a change, by the notes in the folders of a history. */
#include "zktool/history/history_writers.h"

#include "store/writers_file.h"

static apr_status_t free_notes(void *writers)
{
    zk_writers_free(writers);
    return APR_SUCCESS;
}

apr_status_t zk_tool_read_writers(zk_tool_writers_t *writers, const zk_history_t *history, apr_pool_t *pool,
                                  zk_note_t *note)
{
    apr_status_t failure = APR_SUCCESS;

    writers->count = history->dirs_count;
    writers->folders = apr_pcalloc(pool, writers->count * sizeof(*writers->folders));
    for (size_t i = 0; i < writers->count; i++) {
        zk_buffer_t lines = ZK_BUFFER_INIT;
        apr_status_t rv = zk_writers_file_read(&lines, history->dirs[i], ZK_WRITERS_GENERATION_BYTES, pool, note);

        failure = rv != APR_SUCCESS ? rv : failure;
        zk_writers_add_lines(&writers->folders[i], zk_buffer_str(&lines));
        apr_pool_cleanup_register(pool, &writers->folders[i], free_notes, apr_pool_cleanup_null);
        zk_buffer_free(&lines);
    }
    return failure;
}

zk_writer_t zk_tool_find_writer(const zk_tool_writers_t *writers, int64_t session_id, int64_t zxid)
{
    zk_writer_t known = {session_id, 0, ZK_STR_NULL, ZK_STR_NULL};

    for (size_t i = 0; i < writers->count; i++) {
        zk_writer_t other = zk_writers_find(&writers->folders[i], session_id, zxid);

        zk_writer_merge(&known, &other);
    }
    return known;
}
