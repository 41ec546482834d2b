/* checkpoint.h -- records in a server's archive directory how recent its contents are.
 *
 * Logs alone cannot show whether there were no later writes, or whether later writes were not archived. */
#ifndef ZK_ARCHIVE_CHECKPOINT_H
#define ZK_ARCHIVE_CHECKPOINT_H

#include <stdint.h>
#include <apr_pools.h>

#include "base/status.h"

typedef struct zk_archive_checkpoint {
    int64_t zxid;    /* of the newest archived change */
    int64_t time_ms; /* the directory has every change that the server had applied at this time */
} zk_archive_checkpoint_t;

/* The checkpoint of FOLDER; zeros if it is missing or unreadable. */
zk_archive_checkpoint_t zk_archive_checkpoint_read(const char *folder, apr_pool_t *scratch);

/* Replace it.  The file is as private as SOURCE. */
[[nodiscard]] apr_status_t zk_archive_checkpoint_save(const zk_archive_checkpoint_t *checkpoint, const char *folder,
                                                      const char *source, apr_pool_t *scratch, zk_note_t *note);

#endif
