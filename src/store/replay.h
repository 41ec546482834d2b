/* replay.h -- reads the logs above a snapshot, for recover.c. */
#ifndef ZK_STORE_REPLAY_H
#define ZK_STORE_REPLAY_H

#include "store/datadir.h"

/* Records with which a repeated one can be compared. */
#define ZK_REPLAY_KNOWN_MAX 4096

/* What tells two transactions of the same zxid apart. */
typedef struct zk_replay_known {
    int64_t zxid;
    uint64_t mark;
} zk_replay_known_t;

typedef struct zk_replay {
    zk_store_t *store;
    const zk_store_sink_t *sink;
    zk_store_loaded_t *loaded;
    apr_pool_t *scratch;
    zk_note_t *note;
    bool repair;            /* may cut and remove */
    zk_data_file_t install; /* the snapshot that alone is the state while an install is unfinished;
                             * else path NULL */
    int64_t seen_zxid;      /* of the highest record read, applied or not; -1: none */
    int64_t damaged_zxid;   /* of the newest damaged snapshot that was skipped; -1: none */
    bool first_is_free;     /* any first zxid is accepted */
    const char *stopped_in; /* the file before the current one, and where its records ended */
    int64_t stopped_at;
    const char *last_path; /* the file read last, where its records end, and where the last begin */
    int64_t last_end;
    int64_t *recent; /* a ring of ZK_STORE_GROUP_RECORDS_MAX offsets */
    int64_t recent_count;
    zk_replay_known_t *known; /* a ring of the last ZK_REPLAY_KNOWN_MAX records, ascending */
    int64_t known_count;
    apr_array_header_t *padded; /* of zk_data_file_t: the logs read that are mostly padding */
} zk_replay_t;

/* Pass the records above REPLAY's snapshot to its sink.  Of several files with the same zxid only
 * the one with the fewest parts in its name is read: the others are output of a tool. */
apr_status_t zk_replay_logs(zk_replay_t *replay, const zk_data_file_t *files, size_t count);

/* Make the end of the last log durable: records that one failed sync can have covered are written
 * again before they are trusted. */
apr_status_t zk_replay_settle(zk_replay_t *replay);

#endif
